/*
 * The network between nodes, services and clients, modelled on maelstrom.net.
 *
 * Each receiver has a queue, ordered by the time at which messages are due. Its reader works as
 * Maelstrom's does:
 * 1. It takes the message that is due first.
 * 2. It drops the message if a partition separates sender and receiver at this moment.
 * 3. It waits until the message is due and delivers it, even if a partition has begun meanwhile.
 *
 * While it waits, no other message to this receiver can overtake. Latency applies only to messages
 * between servers, which are nodes and services; an id that begins with 'c' is a client's. Message
 * bodies are passed on byte by byte, as they were sent.
 */
#ifndef NET_H
#define NET_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

#include "buffer.h"
#include "harness/value/random.h"
#include "invariants.h"
#include "loop.h"

/*
 * Memory that waiting messages may take, with their book-keeping: per receiver, and in total.
 * net_send() refuses a message that would exceed it with NET_FLOODED.
 */
#define NET_ENDPOINT_BYTES_MAX ((size_t)512 << 20)
#define NET_BYTES_MAX          ((size_t)1 << 30)

/*
 * How the latency of a message is drawn.
 * - Constant: always the mean.
 * - Uniform: a whole number of milliseconds from 0 up to, but not including, twice the mean, as
 *   Maelstrom's library incanter draws it.
 * - Exponential: rounded down to whole milliseconds.
 */
enum latency_dist { LATENCY_CONSTANT, LATENCY_UNIFORM, LATENCY_EXPONENTIAL };

struct latency {
	int64_t mean_ms;
	enum latency_dist dist;
};

struct net;
struct endpoint; /* an address in the network: a node, a service or a client */

/* A message on its way. All pointers are valid only during the call that passes it. */
struct envelope {
	int64_t id;
	int64_t session; /* see net_open_session(); 0: none */
	const char *src, *dest;
	const char *body; /* JSON, without a newline */
	size_t length;
	const char *text; /* the whole message as JSON, from "src" on: without the opening brace and the id */
	size_t text_length;
	bool untrue; /* the fault `lie` has made it up */
	const char
	    *cargo; /* NULL, or it is a segment of TCP or UDP, which is for ip_receive() and not for the program */
};

/* Appends the message as Maelstrom writes it to a node's stdin, without the newline. */
void envelope_write(struct buffer *, const struct envelope *);

/*
 * Called with each message when it is due. Return false if the receiver cannot take more at the
 * moment: the message then stays first in the queue, and is offered again after endpoint_resume().
 */
typedef bool deliver_fn(void *arg, const struct envelope *);

/* Counted as by Maelstrom's net checker: once when a message is sent, and once when its receiver takes it. */
struct net_count {
	uint64_t sent, received;
};

/* The faults that act on messages. */
enum net_touch {
	TOUCH_PARTITION,
	TOUCH_LOSS,
	TOUCH_DUPLICATE,
	TOUCH_SLOW,
	TOUCH_SERVICE,
	TOUCH_LAG,
	TOUCH_LIE,
	TOUCH_RETRY,
	TOUCH_INTERCEPTION,
	NET_TOUCHES
};

struct net_stats {
	struct net_count all, clients, servers; /* clients: messages to or from a client */
	uint64_t dropped;                       /* by partitions and other faults */
	uint64_t duplicated;                    /* copies made by faults; they count as received, but not as sent */
	uint64_t untrue;                        /* made up for liars; they count as sent */
	uint64_t to_services;                   /* of those that were sent */
	uint64_t touched[NET_TOUCHES];          /* the messages that each kind of fault has acted on */
	uint64_t client_bytes, server_bytes;    /* of the bodies that were sent */
};

struct net *net_new(struct loop *, const struct latency *, uint64_t seed);
void net_free(struct net *);
int64_t net_latency_mean_ms(const struct net *);

/*
 * Writes every message sent or received to the file, as lines of JSON (message_log.h). NULL stops
 * it. The file is borrowed, and its owner checks ferror(3).
 */
void net_message_log(struct net *, FILE *);
/* Lets that log end if the nodes flood it (message_log.h). */
void net_end_log_at_flood(struct net *);
/* Counts bytes that are stored beside the log. Returns false once it has ended, and then the other files end, too. */
bool net_stores(struct net *, size_t bytes);
/* Operations can begin at that time of the loop: times in the log count from there (message_log.h). */
void net_message_log_begin(struct net *, int64_t time_ns);
/* Gives the log a line of a node's stderr, which it keeps if that is a step (step_line.h). */
void net_message_log_printed(struct net *, const char *node, const char *line, size_t length);
/* Returns how many lines about messages the log has, with those that wait for the beginning. */
size_t net_message_log_lines(const struct net *);
/* Shows sent, or received, messages on stderr (--log-net-send, --log-net-recv). */
void net_log(struct net *, bool send, bool receive);
/* Gives those lines to a function instead, without their newlines. */
typedef void net_show_fn(void *arg, const char *line, size_t length);
void net_log_to(struct net *, net_show_fn *, void *arg);

/*
 * Announces that `id` will be registered later. From now on messages to it are accepted, and wait
 * until then (NET_EARLY).
 */
void net_announce(struct net *, const char *id);
/*
 * Registers a receiver, so that messages from and to `id` are accepted. The id is copied, and must
 * not be registered already. Messages that waited for it are delivered after those sent to it in
 * the current turn of the loop.
 */
struct endpoint *net_add(struct net *, const char *id, deliver_fn *, void *arg);
/* Unregisters a receiver. Messages in its queue are lost. */
void net_remove(struct net *, struct endpoint *);
/* Whether the id is registered now. */
bool net_knows(const struct net *, const char *id);
/* Whether the id is that of a node, dead or alive. */
bool net_has_node(const struct net *, const char *id);
/* Continues delivery after endpoint_pause(), or after the receiver refused a message. */
void endpoint_resume(struct endpoint *);
/* Stops delivery until endpoint_resume(). Messages wait meanwhile, and do not count as received yet. */
void endpoint_pause(struct endpoint *);
/* Returns whether a message is on its way to the endpoint. */
bool endpoint_has_mail(const struct endpoint *);
/*
 * Drops all messages that were already due but still wait for this receiver, as when a process dies
 * with unread input. The message log calls what arrives later dropped, too, until endpoint_revive(). A receiver that
 * was revived and is not ready yet also loses all that clients have sent it, since its init is among that.
 */
void endpoint_lose(struct endpoint *);
/*
 * The next message that is sent to the receiver becomes the first that it gets, before all that are under way. Send it
 * at once: they wait for it.
 */
void endpoint_revive(struct endpoint *);

/*
 * From now on the network treats nodes that are down as Maelstrom does: NET_KEPT_MAX messages wait for each, and
 * further ones are dropped. A node is down after endpoint_suspend() or endpoint_lose(), which then keeps what is under
 * way. Without this call endpoint_suspend() does nothing, and no messages are kept.
 */
#define NET_KEPT_MAX 10
void net_keep_for_down_nodes(struct net *);
/* Says that a pause of the node begins or ends. endpoint_lose() ends it, too. */
void endpoint_suspend(struct endpoint *, bool suspended);
/* Says that a revived node has answered init. It gets the messages that were kept for it. */
void endpoint_ready(struct endpoint *);

/* Finds a message in flight to a service, and returns whether there is one. The ids live as long as the network. */
bool net_find_service_request(struct net *, const char **src, const char **service);

const char *endpoint_id(const struct endpoint *);
/* How often this id had been registered before: 0 the first time. */
uint64_t endpoint_incarnation(const struct endpoint *);

/*
 * Why a message was not accepted. Under Maelstrom an unknown address makes a node deaf for the rest
 * of the run, and a flood of messages exhausts Maelstrom's memory. A client that existed but was
 * closed has an error of its own. NET_EARLY is no error: the receiver is announced but not
 * registered yet, and the message waits for it.
 */
enum net_fault { NET_OK, NET_EARLY, NET_UNKNOWN_SRC, NET_CLOSED_SRC, NET_UNKNOWN_DEST, NET_CLOSED_CLIENT, NET_FLOODED };
/*
 * Sends a message; the body is copied. Nothing was sent unless it returns NET_OK or NET_EARLY. The
 * receiver's callback runs later, from the loop, never during this call.
 */
enum net_fault net_send(struct net *, const char *src, const char *dest, const char *body, size_t length);

/* How an experiment limits net_order_links(). All zero: it does not. */
struct link_trial {
	int64_t first;     /* only the messages from this id on are ordered */
	bool first_yields; /* those that have waited for this first one then go ahead of it after all */
};

/*
 * From now on what one node sends to another travels as on a connection that is made anew whenever it breaks. Messages
 * arrive in order, and never twice. If one is lost, or the receiver is killed, so are all later ones that are under
 * way.
 */
void net_order_links(struct net *, struct link_trial);
#define NET_RESET "reset" /* why those are dropped, in the log of messages */

/*
 * A partition: until net_heal(), `dest` drops this many per thousand of the messages from `src`.
 * Neither needs to be registered yet. A receiver has only one rate: the last one set holds for all
 * its senders.
 */
void net_drop(struct net *, const char *src, const char *dest, int permille);
/* Until net_heal(), `dest` drops all messages from `src`, whatever its rate for other senders is. */
void net_cut(struct net *, const char *src, const char *dest);
/* Undoes net_drop() and net_cut() for one sender and receiver. Returns whether there was anything to undo. */
bool net_join(struct net *, const char *src, const char *dest);
/* Returns whether net_drop() or net_cut() is in force for them. */
bool net_separates(struct net *, const char *src, const char *dest);
/* Ends all partitions and cuts. Loss, duplicates and delays stay. */
void net_heal(struct net *);

/*
 * Faults on messages from and to a node, each until it is set to 0. If both ends of a message have
 * a rate, the higher one counts.
 * - net_lose() loses this many per thousand of the messages between nodes, as soon as they are
 *   sent.
 * - net_duplicate() delivers this many per thousand of the messages between nodes twice. The copy
 *   arrives later, by a random time with the given mean.
 * - net_slow() delays messages between nodes, and between nodes and services, by a random time with
 *   the given mean.
 *
 * A message of a node to itself is never lost or duplicated.
 *
 * Random times are exponentially distributed, and cut off at four times the mean. A delayed message
 * waits outside the receiver's queue, so it does not block others.
 */
void net_lose(struct net *, const char *node, int permille);
void net_duplicate(struct net *, const char *node, int permille, int64_t delay_ms);
void net_slow(struct net *, const char *node, int64_t delay_ms);
/*
 * Silent services lose what this node sends them, and do not act on it. Otherwise its requests and
 * their replies are delayed, as by net_slow(). false and 0 end the fault.
 */
void net_disturb_services(struct net *, const char *node, bool silent, int64_t delay_ms);
/* The requests that net_lag() waits for. Scenarios have these numbers. */
enum net_lag_type { NET_LAG_ANY, NET_LAG_WRITE, NET_LAG_CAS };
#define NET_LAG_TYPES 3
/* Delays the node's next request of this type to a service by exactly so long, and no other. 0 cancels that. */
void net_lag(struct net *, const char *node, int64_t delay_ms, enum net_lag_type);
/*
 * Lets each message of a simulation take about so long before its latency begins, as pipes and the scheduler do between
 * real processes. It applies to clients, too. The messages of one sender leave in their order.
 */
#define NET_TRANSIT_US 200 /* the usual mean */
void net_transit(struct net *, int64_t mean_us);
/* Calls fn(arg, service, json) with each value that a service takes, which the service reports by net_stored(). */
void net_on_stored(struct net *, void (*fn)(void *arg, const char *service, const char *json), void *arg);
void net_stored(struct net *, const char *service, const char *key, const char *json);
/* While it is set, the log of messages marks what is sent as a service's answer from an old state. */
void net_mark_old(struct net *, bool);
/* The same for a client's request that is not the first one of its operation. */
enum net_request { REQUEST_FIRST, REQUEST_SEQUEL, REQUEST_REPEATED };
void net_mark_request(struct net *, enum net_request);
/*
 * Returns the identifier of a new client session. Identifiers increase. In real time they begin at the microseconds
 * since 1970, so they also increase from one test to the next. In a simulation they begin at 1.
 */
int64_t net_open_session(struct net *);
/* Returns whether that was called. Only then may a line have the key "session", which Maelstrom does not know. */
bool net_has_sessions(const struct net *);
/* While it is not 0, the messages that are sent have this "session" next to their "src". */
void net_mark_session(struct net *, int64_t session);
/* Why a simulated node has got a turn. A zeroed one is unknown. */
struct net_trigger {
	enum { TRIGGER_UNKNOWN, TRIGGER_DELIVERY, TRIGGER_TIMER } kind;
	int64_t delivered; /* TRIGGER_DELIVERY: the id of the message */
};
/* Returns the trigger that stands for the latest delivery. */
struct net_trigger net_delivery_trigger(const struct net *);
/* Tells that log why a simulated node sends what it sends from now on. */
void net_mark_trigger(struct net *, struct net_trigger);
/* Calls fn(arg, node) whenever a node sends something to a silent service. */
void net_on_unanswered(struct net *, void (*fn)(void *arg, const char *node), void *arg);
/* Until it is set to 0, the node lies in this many per thousand of its messages to other nodes (liar.h). */
void net_lie(struct net *, const char *node, int permille, int tactic); /* an enum liar_tactic */
/* Returns whether that is in force. */
bool net_lies(struct net *, const char *node);

/* What can be done to the messages that are under way from one node to another at this moment. */
enum interception {
	INTERCEPT_HOLD,    /* they wait for INTERCEPT_RELEASE, while later ones pass */
	INTERCEPT_COPY,    /* they go on, and copies of them wait */
	INTERCEPT_DROP,    /* they are lost */
	INTERCEPT_RELEASE, /* those that wait go on */
};
/* No copies are made for a receiver while so many messages wait for it: copies of copies would multiply. */
#define NET_COPIES_MAX 32
/* Never call it while a receiver handles a message. It neither copies nor drops what a node sends to itself. */
void net_intercept(struct net *, const char *src, const char *dest, enum interception);
/*
 * The same for one message. `number` counts from 0, by ascending id: the held messages for INTERCEPT_RELEASE, and
 * otherwise the others that `dest` has yet to get. Returns the id of the message, or one of these two.
 */
#define NET_NO_MESSAGE (-1)
#define NET_NO_COPY    (-2) /* the link is ordered, or the receiver has no room */
int64_t net_intercept_one(struct net *, const char *src, const char *dest, size_t number, enum interception);
/* Returns whether any message waits for INTERCEPT_RELEASE. */
bool net_withholds(struct net *);
/* Releases all such messages. */
void net_release_withheld(struct net *);
/*
 * For a node that dies in the middle of a turn: takes back the messages that it has just sent, from the one with this
 * number on (1 is the first). It does nothing once the first of them may have left (net_transit()). The same
 * restriction applies as above.
 */
void net_unsend(struct net *, const char *node, int64_t from);
#define NET_UNSENT "sender-killed" /* why they are dropped, in the log of messages */

/* Sees each message that a node sends, and each one just before a running node gets it. */
struct net_watcher {
	void (*sent)(void *arg, const struct envelope *);
	void (*received)(void *arg, const struct envelope *);
	void *arg;
};
/* The watcher is copied. NULL: nobody watches any more. */
void net_watch(struct net *, const struct net_watcher *);

/*
 * Sees each message that anybody sends, and each turn of a node before it begins: for a message, or without one. Of a
 * linked node it also sees the end of the turn, and that of any timers which the turn runs before its message.
 */
enum net_sight { SIGHT_SENT, SIGHT_RECEIVED, SIGHT_WOKEN, SIGHT_TIMERS_DONE, SIGHT_DONE };
typedef void net_onlooker_fn(void *arg, enum net_sight, const char *node, int64_t now, const struct envelope *);
/* All that can happen to a message. A copy has the id of its original, and fates of its own. */
enum net_fate { FATE_SENT, FATE_RECEIVED, FATE_DROPPED, FATE_COPIED, FATE_HELD, FATE_RELEASED };
struct net_happening {
	enum net_fate fate;
	int64_t now, due; /* `due`: when the message would arrive if nothing were in its way */
	const char *why;  /* it is dropped, as in the log of messages: a constant; otherwise NULL */
	bool untrue;      /* a liar has made it up */
};
struct net_onlooker {
	net_onlooker_fn *see;                                                     /* NULL: nobody looks on */
	void (*follow)(void *arg, const struct envelope *, struct net_happening); /* each message; may be NULL */
	/* Each call of net_stored(); may be NULL. */
	void (*stored)(void *arg, int64_t now, const char *service, const char *key, const char *json);
	/* Each call of net_show_queued(); may be NULL. */
	void (*queued)(void *arg, int64_t now, const char *node, const char *line, size_t length);
	void *arg;
};
void net_look_on(struct net *, struct net_onlooker);
/* Tells it of a sight that has no message. */
void net_show_turn(struct net *, enum net_sight, const char *node);
/* Tells it of a line that a linked node has put into its startup queue. */
void net_show_queued(struct net *, const char *node, const char *line, size_t length);

/* If the id is one of Maelstrom's services, returns its name as a constant that is never freed; else NULL. */
const char *net_service(const char *id);

/* ---- delivery chosen message by message, for the controlled scheduler ---------- */

/*
 * From now on messages between servers wait, in the order of sending, until one of the functions
 * below picks them. Any of them may be next, and latency does not apply. Messages from and to
 * clients are delivered at once. Each server's digest begins to record what the server receives
 * (see net_digest()).
 */
void net_hold(struct net *);
/* Delivers everything that waits and returns to normal operation. */
void net_release(struct net *);
/* The number of waiting messages. Their places are numbered from 0. */
size_t net_held(const struct net *);
/* The message in that place. */
struct envelope net_held_at(const struct net *, size_t place);
/* Moves a message behind all others. */
void net_held_delay(struct net *, size_t place);
/* Whether net_held_delay() has moved this message. */
bool net_held_is_delayed(const struct net *, size_t place);
/* Delivers a message now. */
void net_held_deliver(struct net *, size_t place);
/* Delivers a copy now; the message itself keeps waiting. */
void net_held_duplicate(struct net *, size_t place);
/* Loses a message. */
void net_held_drop(struct net *, size_t place);

/* Adds to a server's digest that something other than a message has reached it, such as a timer. */
void endpoint_note(struct endpoint *, uint64_t);
/*
 * A hash of all waiting messages, in any order, and of everything that each server has received
 * since net_hold(). Since servers are deterministic, equal digests mean equal servers. Message ids
 * are left out, because no server reads them.
 */
uint64_t net_digest(struct net *);

struct invariants *net_invariants(struct net *); /* those of this network's nodes */
const struct net_stats *net_stats(const struct net *);
size_t net_queued_bytes(const struct net *); /* memory as the limits above count it */
/* Sets smaller limits than those above, for tests. */
void net_limit(struct net *, size_t endpoint_bytes, size_t bytes);

#endif
