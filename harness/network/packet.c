/*
 * The queue in front of a receiver. With constant latency messages arrive in order, and adding one
 * costs a single comparison.
 */
#include "packet.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "memory.h"

#define POOL_MAX 4096 /* packets kept for reuse: 768 KiB */

/* ---- memory -------------------------------------------------------------- */

size_t
packet_size(size_t length)
{
	size_t size = sizeof(struct packet) + length;

	return size > PACKET_SMALL ? size : PACKET_SMALL;
}

/* Memory for a packet with a text of that length. */
static struct packet *
take_memory(struct packet_pool *pool, size_t length)
{
	struct packet *packet = pool->first;

	if (MEMORY_WATCHED)
		return memory_alloc(sizeof(*packet) + length);
	if (packet_size(length) > PACKET_SMALL || packet == NULL)
		return memory_alloc(packet_size(length));
	pool->first = packet->next;
	pool->count--;
	if (pool->first != NULL)
		memory_fetch(pool->first, PACKET_SMALL);
	return packet;
}

void
packet_free(struct packet_pool *pool, struct packet *packet)
{
	if (MEMORY_WATCHED || pool->count == POOL_MAX || packet_weight(packet) > PACKET_SMALL) {
		free(packet);
		return;
	}
	packet->next = pool->first;
	pool->first = packet;
	pool->count++;
}

void
packet_pool_free(struct packet_pool *pool)
{
	struct packet *packet;

	while ((packet = pool->first) != NULL) {
		pool->first = packet->next;
		free(packet);
	}
}

struct packet *
packet_new(struct packet_pool *pool, const struct beginning *src, const struct beginning *dest, const char *body,
    size_t length)
{
	size_t head = src->length + dest->length;
	struct packet *packet = take_memory(pool, head + length + 1);

	packet->cascade = NULL;
	packet->repeats = packet->key = packet->steps = packet->mark = 0;
	packet->has_come_back = false;
	packet->body = (uint32_t)head;
	packet->cargo = 0;
	packet->length = head + length + 1;
	memcpy(packet->text, src->text, src->length);
	memcpy(packet->text + src->length, dest->text, dest->length);
	memcpy(packet->text + head, body, length);
	packet->text[head + length] = '}';
	return packet;
}

struct packet *
packet_load(struct packet_pool *pool, struct packet *packet, const char *cargo, size_t length)
{
	struct packet *loaded = take_memory(pool, packet->length + length);

	memcpy(loaded, packet, offsetof(struct packet, text) + packet->length);
	memcpy(loaded->text + loaded->length, cargo, length);
	loaded->cargo = (uint32_t)length;
	packet_free(pool, packet);
	return loaded;
}

struct packet *
packet_copy(struct packet_pool *pool, const struct packet *packet)
{
	struct packet *copy = take_memory(pool, packet->length + packet->cargo);

	memcpy(copy, packet, sizeof(*packet) + packet->length + packet->cargo);
	copy->cascade = NULL;
	copy->repeats = copy->key = copy->steps = copy->mark = 0;
	copy->has_come_back = false;
	return copy;
}

/* ---- the queue ----------------------------------------------------------- */

static bool
due_before(const struct queued *a, const struct queued *b)
{
	return a->deadline != b->deadline ? a->deadline < b->deadline : a->id < b->id;
}

void
packet_push(struct packet_queue *queue, struct packet *packet)
{
	const struct queued queued = {packet->deadline, packet->id, packet};
	size_t place = queue->count++;

	ARRAY_GROW(queue->heap, place, queue->capacity);
	while (place > 0 && due_before(&queued, &queue->heap[(place - 1) / 2])) {
		queue->heap[place] = queue->heap[(place - 1) / 2];
		place = (place - 1) / 2;
	}
	queue->heap[place] = queued;
}

struct packet *
packet_pop(struct packet_queue *queue)
{
	struct packet *first = queue->heap[0].packet;
	const struct queued last = queue->heap[--queue->count];
	size_t place = 0;

	for (;;) {
		size_t child = 2 * place + 1;

		if (child + 1 < queue->count && due_before(&queue->heap[child + 1], &queue->heap[child]))
			child++;
		if (child >= queue->count || !due_before(&queue->heap[child], &last))
			break;
		queue->heap[place] = queue->heap[child];
		place = child;
	}
	queue->heap[place] = last;
	if (queue->count > 0)
		memory_fetch(queue->heap[0].packet, PACKET_SMALL);
	return first;
}

void
packet_queue_free(struct packet_queue *queue)
{
	assert(queue->count == 0);
	free(queue->heap);
	*queue = (struct packet_queue){0};
}
