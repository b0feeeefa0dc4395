/*
 * Finds message storms: messages that cause each other without end, and say nothing new.
 *
 * In a simulation a server handles one message at a time, so what it sends meanwhile is caused by that message. All
 * that follows from one request of a client, or from one message that a timer has sent, is a cascade. A message is a
 * repeat if its cascade has already sent the same normalised body (normal_body.h) from this sender to this receiver.
 * Heartbeats, gossip and retries after a pause come from timers, so each begins a new cascade.
 *
 * A storm needs a proof: in one chain of causes, a message has come back unchanged, and has caused the same again. A
 * token that circles by design does that too, in one endless cascade. In a storm the repeats multiply, or ever more
 * cascades are endless. Any other flood only reaches a limit, such as those of flood.h.
 */
#ifndef STORM_H
#define STORM_H

#include "net.h"

#define STORM_BODY_MAX    128 /* bytes that are kept of a body, with the NUL */
#define STORM_SERVERS_MAX 256

/* Names last as long as the network. */
struct storm_message {
	int64_t time; /* when it was sent, on the loop's clock; of `cause`: when it was delivered */
	const char *src, *dest;
	char body[STORM_BODY_MAX];
};

/* What most repeats are. */
enum storm_kind {
	STORM_FORWARDS, /* a message that is no reply, sent because of another such message */
	STORM_ANSWERS,  /* a reply to a reply */
	STORM_RETRIES,  /* a request, sent because of a reply */
};
#define STORM_KINDS 3

/* A storm, as one of its cascades shows it. */
struct storm {
	enum storm_kind kind;
	bool multiplies;
	bool from_client, answered;             /* a request of a client began it; the client has its answer */
	struct storm_message root;              /* what began the cascade */
	struct storm_message first;             /* an early repeat */
	struct storm_message cause, latest;     /* the repeat that showed the storm, and why it was sent */
	uint64_t sent, under_way;               /* messages of the cascade */
	uint64_t cascades;                      /* that are endless, with this one; 0 if it only multiplies */
	const char *servers[STORM_SERVERS_MAX]; /* who passes the repeats on */
	size_t server_count;
};

struct storm_events {
	/* Returns for how long no fault has been in force, in nanoseconds; INT64_MAX if there has been none. */
	int64_t (*fault_free_for)(void *arg);
	/* Called once. The storm is borrowed. */
	void (*found)(void *arg, const struct storm *);
	void *arg;
};

/* Begins to watch, before the nodes start. The events are copied; in real time none is called. */
void storm_watch(struct net *, int node_count, const struct storm_events *);
/* Says that the nodes are set up. No storm is reported before. */
void storm_begin(struct net *);
/* Ends the watch: no more events are called. */
void storm_end(struct net *);
/* Says that the message which a node handles is not the only cause of what it sends: a timer is due, say. */
void storm_has_other_cause(struct net *);

/* ---- in real time, where causes are unknown: see harness/run/judge/storm_probe.h ---------------- */

/* Returns whether servers have sent so much that their repeats are counted. */
bool storm_is_possible(const struct net *);
/* Stops all deliveries for good. */
void storm_freeze(struct net *);
/*
 * Returns whether more than `least` messages between servers wait, most of them repeats. If so, it sets `latest` to the
 * one that was repeated most, `sent` to how often, and `under_way` and the servers.
 */
bool storm_is_waiting(struct net *, uint64_t least, struct storm *);

#endif
