/* The addresses of the network: every id that was ever mentioned, and which of them are registered now. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/runtime/short_name.h"
#include "encode.h"
#include "fnv.h"
#include "harness/value/digest.h"
#include "ip/ip.h"
#include "memory.h"
#include "net_internal.h"

/* ---- endpoints ----------------------------------------------------------- */

static int
endpoint_compare(const struct endpoint *a, const struct endpoint *b)
{
	return strcmp(a->id, b->id);
}

RB_GENERATE_INTERNAL(endpoint_tree, endpoint, entry, endpoint_compare, static __attribute__((unused)))

static struct endpoint *
endpoint_find(const struct endpoint_tree *tree, const char *id)
{
	struct endpoint *endpoint = RB_ROOT(tree);

	while (endpoint != NULL) {
		int order = strcmp(id, endpoint->id);

		if (order == 0)
			break;
		endpoint = order < 0 ? RB_LEFT(endpoint, entry) : RB_RIGHT(endpoint, entry);
	}
	return endpoint;
}

const char *
net_service(const char *id)
{
	static const char *const services[] = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};

	for (size_t i = 0; i < sizeof(services) / sizeof(services[0]); i++)
		if (short_name_equal(services[i], id))
			return services[i];
	return NULL;
}

struct endpoint *
net_lookup(struct net *net, const char *id)
{
	struct endpoint **cached = &net->cache[fnv_text(FNV_BASIS, id) % CACHE_SIZE];

	if (*cached == NULL || !short_name_equal((*cached)->id, id)) {
		struct endpoint *found = endpoint_find(&net->endpoints, id);

		if (found == NULL)
			return NULL;
		*cached = found;
	}
	return *cached;
}

/* Creates an endpoint with its id and the prepared texts for its messages; all else is zero. */
static struct endpoint *
endpoint_new(const char *id)
{
	size_t length = strlen(id), src_end;
	struct buffer text = {0};
	struct endpoint *endpoint;

	buffer_append(&text, id, length + 1);
	buffer_append_string(&text, "\"src\":");
	encode_string(&text, id, length);
	buffer_append_char(&text, ',');
	src_end = text.length;
	buffer_append_string(&text, "\"dest\":");
	encode_string(&text, id, length);
	buffer_append_string(&text, ",\"body\":");
	endpoint = memory_zero(sizeof(*endpoint) + text.length);
	memcpy(endpoint->id, text.bytes, text.length);
	endpoint->src = (struct beginning){endpoint->id + length + 1, src_end - length - 1};
	endpoint->dest = (struct beginning){endpoint->id + src_end, text.length - src_end};
	buffer_free(&text);
	return endpoint;
}

struct endpoint *
net_endpoint(struct net *net, const char *id)
{
	struct endpoint *endpoint = net_lookup(net, id);

	if (endpoint != NULL)
		return endpoint;
	endpoint = endpoint_new(id);
	endpoint->net = net;
	endpoint->hash = fnv_text(FNV_BASIS, id);
	endpoint->number = net->endpoint_count++;
	endpoint->is_client = id[0] == 'c';
	endpoint->is_node = !endpoint->is_client && net_service(id) == NULL;
	RB_INSERT(endpoint_tree, &net->endpoints, endpoint);
	return endpoint;
}

const char *
endpoint_id(const struct endpoint *endpoint)
{
	return endpoint->id;
}

uint64_t
endpoint_incarnation(const struct endpoint *endpoint)
{
	return endpoint->registered - 1;
}

/* ---- registering and removing -------------------------------------------------- */

struct net *
net_new(struct loop *loop, const struct latency *latency, uint64_t seed)
{
	struct net *net = memory_zero(sizeof(*net));

	assert(latency->mean_ms >= 0);
	net->loop = loop;
	net->latency = *latency;
	net->seed = seed;
	random_seed(&net->random, seed, "network", 0);
	for (int i = 0; i < CHANCES; i++)
		random_seed(&net->chances[i], seed, "network fault", (uint64_t)i);
	RB_INIT(&net->endpoints);
	net_limit(net, NET_ENDPOINT_BYTES_MAX, NET_BYTES_MAX);
	return net;
}

void
net_announce(struct net *net, const char *id)
{
	struct endpoint *endpoint = net_endpoint(net, id);

	endpoint->announced = endpoint->deliver == NULL;
}

struct endpoint *
net_add(struct net *net, const char *id, deliver_fn *deliver, void *arg)
{
	struct endpoint *endpoint = net_endpoint(net, id);

	assert(endpoint->deliver == NULL && deliver != NULL);
	endpoint->deliver = deliver;
	endpoint->arg = arg;
	endpoint->registered++;
	endpoint->announced = false;
	if (endpoint->late.count > 0)
		packet_await_late(endpoint);
	return endpoint;
}

static void
forget_queue(struct endpoint *endpoint, struct packet_queue *queue)
{
	while (queue->count > 0)
		packet_forget(endpoint, packet_pop(queue));
	packet_queue_free(queue);
}

/* Frees all that waits for an endpoint. It need not be registered: messages also wait for a node yet to start. */
static void
forget_messages(struct endpoint *endpoint)
{
	loop_cancel(endpoint->net->loop, endpoint->event);
	loop_cancel(endpoint->net->loop, endpoint->late_event);
	endpoint->event = endpoint->late_event = 0;
	if (endpoint->taken != NULL)
		packet_forget(endpoint, endpoint->taken);
	endpoint->taken = NULL;
	forget_queue(endpoint, &endpoint->queue);
	forget_queue(endpoint, &endpoint->late);
	forget_queue(endpoint, &endpoint->withheld);
	forget_queue(endpoint, &endpoint->kept);
	link_free_all(endpoint);
}

void
net_remove(struct net *net, struct endpoint *endpoint)
{
	assert(endpoint->net == net && endpoint->deliver != NULL);
	endpoint->deliver = NULL;
	forget_messages(endpoint);
	endpoint->delivering = endpoint->blocked = endpoint->paused = endpoint->suspended = false;
}

bool
net_knows(const struct net *net, const char *id)
{
	const struct endpoint *endpoint = endpoint_find(&net->endpoints, id);

	return endpoint != NULL && endpoint->deliver != NULL;
}

bool
net_has_node(const struct net *net, const char *id)
{
	const struct endpoint *endpoint = endpoint_find(&net->endpoints, id);

	return endpoint != NULL && endpoint->is_node && endpoint->registered > 0;
}

static void
endpoint_free(struct net *net, struct endpoint *endpoint)
{
	forget_messages(endpoint);
	RB_REMOVE(endpoint_tree, &net->endpoints, endpoint);
	liar_free(endpoint->liar);
	free(endpoint->drops);
	free(endpoint->cuts);
	free(endpoint);
}

void
net_free(struct net *net)
{
	struct endpoint *endpoint, *next;

	if (net == NULL)
		return;
	for (size_t i = 0; i < net->held_count; i++)
		packet_forget(net->held[i].dest, net->held[i].packet);
	free(net->held);
	ip_free(net);
	RB_FOREACH_SAFE (endpoint, endpoint_tree, &net->endpoints, next)
		endpoint_free(net, endpoint);
	storm_free(net->storms);
	free(net->floods);
	packet_pool_free(&net->pool);
	message_log_free(&net->message_log);
	invariants_free(&net->invariants);
	free(net);
}

/* ---- over all endpoints -------------------------------------------------------- */

struct endpoint *
net_next_endpoint(struct net *net, struct endpoint *endpoint)
{
	return endpoint == NULL ? RB_MIN(endpoint_tree, &net->endpoints)
				: RB_NEXT(endpoint_tree, &net->endpoints, endpoint);
}

void
net_heal(struct net *net)
{
	struct endpoint *endpoint;

	RB_FOREACH (endpoint, endpoint_tree, &net->endpoints)
		endpoint->drop_words = endpoint->cut_count = 0;
}

/* Everything is summed up, so that order does not matter. */
uint64_t
net_digest(struct net *net)
{
	struct endpoint *endpoint;
	uint64_t sum = 0;

	RB_FOREACH (endpoint, endpoint_tree, &net->endpoints)
		if (!endpoint->is_client)
			sum += digest_number(endpoint->hash, endpoint->digest);
	for (size_t i = 0; i < net->held_count; i++)
		sum += packet_digest(net->held[i].dest->hash, net->held[i].packet);
	return sum;
}

/* ---- settings and figures ------------------------------------------------------ */

void
net_message_log(struct net *net, FILE *file)
{
	if (file == NULL && net->message_log.file != NULL)
		net_message_log_begin(net, 0); /* what waits is not lost if operations never began */
	net->message_log.file = file;
}

void
net_end_log_at_flood(struct net *net)
{
	net->message_log.ends_at_flood = true;
}

bool
net_stores(struct net *net, size_t bytes)
{
	net->message_log.beside += bytes;
	return !net->message_log.is_ended;
}

void
net_message_log_begin(struct net *net, int64_t time_ns)
{
	message_log_begin(&net->message_log, time_ns);
}

void
net_message_log_printed(struct net *net, const char *node, const char *line, size_t length)
{
	message_log_printed(&net->message_log, loop_now(net->loop), node, line, length);
}

size_t
net_message_log_lines(const struct net *net)
{
	return net->message_log.lines;
}

void
net_log(struct net *net, bool send, bool receive)
{
	net->message_log.show_sent = send;
	net->message_log.show_received = receive;
}

void
net_log_to(struct net *net, net_show_fn *show, void *arg)
{
	net->message_log.show = show;
	net->message_log.show_arg = arg;
}

void
net_transit(struct net *net, int64_t mean_us)
{
	net->transit_ns = mean_us * 1000;
	random_seed(&net->transit, net->seed, "transit", 0);
}

void
net_on_stored(struct net *net, void (*fn)(void *, const char *, const char *), void *arg)
{
	net->stored = fn;
	net->stored_arg = arg;
}

void
net_stored(struct net *net, const char *service, const char *key, const char *json)
{
	if (net->onlooker.stored != NULL)
		net->onlooker.stored(net->onlooker.arg, loop_now(net->loop), service, key, json);
	if (net->stored != NULL)
		net->stored(net->stored_arg, service, json);
}

void
net_show_queued(struct net *net, const char *node, const char *line, size_t length)
{
	if (net->onlooker.queued != NULL)
		net->onlooker.queued(net->onlooker.arg, loop_now(net->loop), node, line, length);
}

void
net_mark_old(struct net *net, bool old)
{
	net->message_log.old = old;
}

void
net_mark_request(struct net *net, enum net_request request)
{
	net->message_log.request = request;
}

struct net_trigger
net_delivery_trigger(const struct net *net)
{
	return (struct net_trigger){.kind = TRIGGER_DELIVERY, .delivered = net->message_log.delivered};
}

void
net_mark_trigger(struct net *net, struct net_trigger trigger)
{
	net->message_log.trigger = trigger;
}

struct invariants *
net_invariants(struct net *net)
{
	return &net->invariants;
}

const struct net_stats *
net_stats(const struct net *net)
{
	return &net->stats;
}

size_t
net_queued_bytes(const struct net *net)
{
	return net->bytes;
}

int64_t
net_latency_mean_ms(const struct net *net)
{
	return net->latency.mean_ms;
}

void
net_limit(struct net *net, size_t endpoint_bytes, size_t bytes)
{
	net->endpoint_bytes_max = endpoint_bytes;
	net->bytes_max = bytes;
}
