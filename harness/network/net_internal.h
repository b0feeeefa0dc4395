/*
 * What the parts of the network share. net.c sends and delivers, net_endpoint.c keeps the
 * addresses, net_fault.c applies partitions, loss, duplicates and delays, net_intercept.c takes
 * back messages that are under way, net_down.c keeps messages for nodes that are down, and
 * net_hold.c keeps them for the controlled scheduler. net_link.c keeps them in order. storm.c
 * follows what causes what, and flood.c watches the size of the traffic.
 */
#ifndef NET_INTERNAL_H
#define NET_INTERNAL_H

#include <sys/tree.h>

#include "liar.h"
#include "message_log.h"
#include "net.h"
#include "net_retry.h"
#include "packet.h"

/* Faults that need a random draw. Each has a stream of its own, so that one fault does not change another's draws. */
enum chance { CHANCE_FLAKY, CHANCE_LOSS, CHANCE_DUPLICATE, CHANCE_SLOW };
#define CHANCES 4

/* Endpoints found lately, by a hash of their id. This only saves time: no order depends on it. */
#define CACHE_SIZE 512

/* An address that is or was registered, or that a partition names. It exists until the network is freed. */
struct endpoint {
	/*
	 * These come first because every delivery reads them. With many nodes they are no longer in
	 * the processor's cache by then, so they should share few cache lines.
	 */
	struct net *net;
	deliver_fn *deliver; /* NULL: not registered */
	void *arg;
	/* The message the reader has taken; it waits until it is due, or for endpoint_resume(). */
	struct packet *taken;
	struct packet_queue queue;
	size_t bytes;        /* memory of the queue and of `taken` */
	uint64_t event;      /* the handle of the event that delivers `taken`; 0: none */
	uint64_t registered; /* how many times */
	size_t drop_words;   /* the length of `drops` */
	bool delivering;     /* the callback is running */
	bool blocked;        /* the callback has refused `taken` */
	bool paused;         /* the callback must not be called */
	bool dead;           /* the receiver takes messages, but nobody reads them */
	bool suspended;      /* by endpoint_suspend() */
	bool announced;      /* not registered yet, but net_announce() was called */
	/*
	 * In simulation: the node's reader has slept until a message was due, and others may have
	 * queued up behind it.
	 */
	bool slept;
	int64_t postponed_id, postponed_ns; /* the last message whose deadline that has moved, and by how much */
	bool is_client, is_node;            /* neither: a service */
	struct beginning src, dest;
	int64_t departure;         /* of its last message; see net_transit() */
	int64_t sent_at, first_id; /* when it last sent, and the first message that it sent at that time */

	int64_t last_addressed; /* the id of the last message to it; only while storms are watched for */

	RB_ENTRY(endpoint) entry;
	uint64_t hash;   /* of the id */
	unsigned number; /* in order of creation */

	uint64_t digest; /* what it received since net_hold() */

	/* Messages not in the queue yet: delayed by faults, or sent before it was registered. */
	struct packet_queue late;
	uint64_t late_event;   /* the handle of the event for the first of them; 0: none */
	int loss, duplication; /* per thousand messages from and to it */
	int64_t duplicate_ms, slow_ms;
	int64_t services_ms; /* net_disturb_services() */
	bool services_silent;
	int64_t lag_ms; /* net_lag(); 0: no request is waited for */
	enum net_lag_type lag_type;
	struct net_retry retry; /* of a node: net_set_retry(); of a client: net_hit_next() */
	int lies;               /* per thousand messages from it */
	struct liar *liar;      /* NULL: it has never lied */

	struct packet_queue withheld; /* by net_intercept() */

	/* See net_keep_for_down_nodes(). */
	struct packet_queue kept; /* for the next incarnation */
	bool starting;            /* revived, but not ready yet */

	struct link *links; /* to it, by the number of the sender; see net_order_links() */
	size_t link_count;

	uint64_t *drops;   /* a bit for each endpoint, by number: whether messages from it are dropped */
	int drop_permille; /* how many of those, per thousand */
	bool *cuts;        /* by the number of a sender in `drops`: all its messages are dropped */
	size_t cut_count;

	char id[]; /* followed by the texts of `src` and `dest` */
};

RB_HEAD(endpoint_tree, endpoint);

/* A message that waits for the controlled scheduler. */
struct held {
	struct endpoint *dest;
	struct packet *packet;
	bool delayed;
};

struct net {
	struct loop *loop;
	struct latency latency;
	uint64_t seed;
	struct random random, chances[CHANCES];
	int64_t transit_ns;
	struct random transit;
	bool keeps;  /* net_keep_for_down_nodes() was called */
	bool orders; /* net_order_links() was called */
	struct link_trial trial;
	bool shaped; /* loss, duplicates or delays are, or were, switched on */
	struct endpoint_tree endpoints;
	struct endpoint *cache[CACHE_SIZE];
	unsigned endpoint_count;
	int64_t next_id;
	int64_t last_session;   /* net_open_session(); 0: there is none */
	int64_t marked_session; /* net_mark_session() */
	struct net_stats stats;
	size_t bytes, endpoint_bytes_max, bytes_max;
	struct packet_pool pool;
	struct message_log message_log;
	struct invariants invariants;
	void (*unanswered)(void *arg, const char *node); /* may be NULL */
	void *unanswered_arg;
	void (*stored)(void *arg, const char *service, const char *json); /* may be NULL */
	void *stored_arg;
	struct net_onlooker onlooker;
	struct net_watcher watcher; /* all NULL: there is none */

	struct storm_watch *storms; /* NULL: nobody watches for them */
	struct packet *cause;       /* the message that is being handled; NULL: none */
	struct endpoint *handler;   /* its receiver */
	bool frozen;                /* by storm_freeze() */

	struct flood_watch *floods; /* NULL: nobody watches for them; from malloc(3) */
	bool is_flooded;            /* that watch has found one */

	struct ip_host *hosts; /* of all nodes, or of none */
	size_t host_count;

	bool holds;
	struct held *held; /* in the order of sending, except for delayed ones */
	size_t held_count, held_capacity;
};

/* ---- net_endpoint.c -------------------------------------------------------- */

/* The endpoint with that id; NULL if there never was one. */
struct endpoint *net_lookup(struct net *, const char *id);
/* The same, but creates it if needed. */
struct endpoint *net_endpoint(struct net *, const char *id);

/* The endpoint after this one in the order of ids, or the first after NULL. */
struct endpoint *net_next_endpoint(struct net *, struct endpoint *);

/* ---- net.c --------------------------------------------------------------- */

/* Passes a message on to the receiver's reader, or to its queue if the reader is busy. */
void packet_post(struct endpoint *dest, struct packet *);
/* Returns the message that the reader has taken, and lets it take the next one. */
struct packet *packet_untake(struct endpoint *dest);
/* Counts and logs a message as dropped, and frees it. */
void packet_lose(struct endpoint *dest, struct packet *, const char *why);
void packet_forget(struct endpoint *dest, struct packet *); /* frees it without a word */
/*
 * Creates a message with a new id, due after the latency drawn for it. Its memory is counted
 * towards the receiver's limit.
 */
struct packet *packet_make(
    struct net *, int64_t now, struct endpoint *src, struct endpoint *dest, const char *body, size_t length);
/* Returns whether the receiver has room for a further packet of this size. */
bool packet_fits(const struct endpoint *dest, size_t size);
/* Sends a message with a cargo, like net_send(). Returns false if the receiver is gone or has no room for it. */
bool net_send_cargo(struct endpoint *src, struct endpoint *dest, const struct buffer *body, const struct buffer *cargo);
/* Tells the onlooker what has happened to a message. */
void packet_show(const struct endpoint *dest, const struct packet *, enum net_fate, const char *why);
/* Counts and logs a message as sent. */
void packet_sent(struct endpoint *dest, const struct packet *, int64_t now);
struct envelope packet_envelope(const struct packet *, const struct endpoint *dest);
uint64_t packet_digest(uint64_t digest, const struct packet *);

/* ---- net_fault.c ----------------------------------------------------------- */

/* Whether a partition drops this message. Call it once a message: it may draw a random number. */
bool net_drops(struct endpoint *dest, const struct endpoint *src);
/* Applies lies, loss, duplicates and delays to a message, and posts what is left of it, now or later. */
void packet_shape(struct endpoint *dest, struct packet *);
/* Returns a copy with the same id, counted as a duplicate; NULL if it cannot have one, or there is no room. */
struct packet *packet_duplicate(struct endpoint *dest, const struct packet *);
/* Sets the event that posts the receiver's late messages when they are due. */
void packet_await_late(struct endpoint *dest);
/* Posts a message this much later. It waits outside the receiver's queue. */
void packet_postpone(struct endpoint *dest, struct packet *, int64_t ns);

/* ---- net_retry.c ----------------------------------------------------------- */

/* Applies net_hit_next() to a message from or to a client. Returns false if the message is left alone. */
bool retry_takes(struct endpoint *dest, struct packet *);

/* ---- net_down.c ------------------------------------------------------------ */

/* Keeps or drops a message for a node that is down. Returns false if the message must join the queue as usual. */
bool down_takes(struct endpoint *dest, struct packet *);
/* Moves the messages that are under way to a node that was just killed to those that are kept, or drops them. */
void down_take_queue(struct endpoint *dest);

/* ---- net_hold.c ------------------------------------------------------------ */

/* Keeps a message until the controlled scheduler picks it. */
void packet_hold(struct endpoint *dest, struct packet *);

/* ---- net_link.c ------------------------------------------------------------ */

/* Returns whether a message travels on an ordered link. The next three functions take only those. */
bool link_carries(const struct endpoint *dest, const struct packet *);
void link_sent(struct endpoint *dest, const struct packet *);
void link_lost(struct endpoint *dest, const struct packet *);
/* Returns whether it is the turn of a message that has arrived. If not, it keeps or drops the message. */
bool link_admits(struct endpoint *dest, struct packet *);
/* Calls visit() with the place of each message from `src` that has come too early. Storing NULL there takes it back. */
void link_each_early(
    struct endpoint *dest, const struct endpoint *src, void (*visit)(void *arg, struct packet **), void *arg);
/* Resets all links to a receiver that has been killed. */
void link_reset_all(struct endpoint *dest);
void link_free_all(struct endpoint *dest);

/* ---- storm.c --------------------------------------------------------------- */

/* Takes note of a new message, while storms are watched for. */
void storm_sent(struct packet *, struct endpoint *dest);
/* Takes note that a message of a cascade is no longer under way. */
void storm_forget(struct net *, const struct packet *);
/* Returns how many repeats of repeats are under way. It is 0 in real time, and without a watch. */
uint64_t storm_repeats_under_way(const struct net *);
/* Frees the watch, after all messages. NULL is allowed. */
void storm_free(struct storm_watch *);

/* ---- flood.c --------------------------------------------------------------- */

/* Takes note of a new message, while floods are watched for. */
void flood_sent(struct net *, const struct packet *);

#endif
