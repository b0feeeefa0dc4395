/*
 * Messages as they wait for delivery: each is one piece of memory from sending to delivery. And a
 * queue of them, ordered by the time at which they are due.
 */
#ifndef PACKET_H
#define PACKET_H

#include <stddef.h>
#include <stdint.h>

struct cascade;
struct endpoint;

struct packet {
	int64_t deadline, id; /* when it is due, in nanoseconds of the loop's clock; its id in the network */
	union {
		struct endpoint *src;
		struct packet *next; /* while it is in a pool */
	};
	int64_t session;           /* see struct envelope */
	uint32_t body;             /* where the body begins in the text; it ends one byte before the text does */
	uint32_t cargo;            /* bytes behind the text: see struct envelope */
	struct cascade *cascade;   /* that it belongs to (storm.h); NULL: nothing has caused it, or followed from it */
	uint32_t length;           /* of the text */
	uint32_t repeats;          /* how many repeats in a row end with it */
	uint32_t key, steps, mark; /* for the search for a circle in the chain of its causes; 0 steps: there is none */
	bool has_come_back;        /* that chain has one, and has said nothing new since */
	bool between_servers;      /* neither end is a client */
	bool untrue;               /* the fault `lie` has made it up */
	char text[];               /* the message without its id: "src":..,"dest":..,"body":..} */
};

/* A prepared part of a message: "src":.., for its sender, or "dest":..,"body": for its receiver. */
struct beginning {
	const char *text;
	size_t length;
};

/*
 * Most packets fit into this many bytes. They get exactly that, so that their memory can be reused,
 * and are prefetched with memory_fetch().
 */
#define PACKET_SMALL 192

/*
 * Memory of freed small packets, for the next ones: what was delivered a moment ago is still in the
 * processor's cache. Zero-initialise before use.
 */
struct packet_pool {
	struct packet *first;
	size_t count;
};

/*
 * Copies `src`, `dest` and `body` into a new packet's text, and closes it with a brace. The other
 * members are for the caller to set. Free it with packet_free().
 */
struct packet *packet_new(
    struct packet_pool *, const struct beginning *src, const struct beginning *dest, const char *body, size_t length);
/* Returns a packet that has these bytes behind the text of the given one, and frees that. */
struct packet *packet_load(struct packet_pool *, struct packet *, const char *cargo, size_t length);
/* A copy with the same id and deadline, but of no cascade; free it with packet_free(), too. */
struct packet *packet_copy(struct packet_pool *, const struct packet *);
void packet_free(struct packet_pool *, struct packet *);
/* Frees the pool's memory. Packets in use are not touched. */
void packet_pool_free(struct packet_pool *);
size_t packet_size(size_t length); /* bytes that a packet with a text of that length takes */

/* Returns the bytes that this one takes. */
static inline size_t
packet_weight(const struct packet *packet)
{
	return packet_size(packet->length + packet->cargo);
}

static inline const char *
packet_body(const struct packet *packet)
{
	return packet->text + packet->body;
}

static inline size_t
packet_body_length(const struct packet *packet)
{
	return packet->length - packet->body - 1;
}

/* The keys are in the heap itself, so that sorting reads no packet. */
struct queued {
	int64_t deadline, id;
	struct packet *packet;
};

/* A heap ordered by deadline, then id. Zero-initialise before use. */
struct packet_queue {
	struct queued *heap;
	size_t count, capacity;
};

void packet_push(struct packet_queue *, struct packet *);
struct packet *packet_pop(struct packet_queue *); /* the first one; the queue must not be empty */
/* The queue must be empty. */
void packet_queue_free(struct packet_queue *);

#endif
