/*
 * A link is what a node knows of one peer. It is always in exactly one state, and only link_step() changes that state.
 * README.md has the diagram.
 */
#ifndef LINK_INTERNAL_H
#define LINK_INTERNAL_H

#include "entry_log.h"
#include "node.h"
#include "reorder.h"

constexpr int64_t NEVER = INT64_MAX;

enum link_state {
	LINK_NEW,       /* the peer's incarnation is unknown or unconfirmed; only few news are told */
	LINK_ASKED,     /* the same, while a question is in flight */
	LINK_OPEN,      /* the peer hears us; news are told as they come */
	LINK_HOLDING,   /* there is much news; the next part waits for the peer's answer */
	LINK_SUSPECTED, /* an answer or a heartbeat is overdue; the peer has been asked */
	LINK_SILENT,    /* that question is overdue, too; the peer is probed at intervals */
	LINK_STATES,
};

enum link_event {
	LINK_ON_QUESTION,  /* we ask the peer although nothing is overdue */
	LINK_ON_MUCH_NEWS, /* we hold back much news, or have sent a large part */
	LINK_ON_ANSWER,    /* a message shows that the peer hears us */
	LINK_ON_TIMEOUT,   /* an answer or a heartbeat is overdue */
	LINK_ON_RESTART,   /* a message comes from another incarnation than the one before */
	LINK_EVENTS,
};

/* Places are counted from 0. */
struct replication_link {
	enum link_state state;
	bool linked;       /* news go to the peer without a question */
	bool has_answered; /* since our start the peer has answered the inquiry (empty_start.c) */

	/* Our log, as far as the peer is concerned: stored <= acked <= sent <= next. */
	int64_t stored;    /* our disk says that the peer has all before this place */
	int64_t acked;     /* the peer has all before this place ... */
	int64_t sent;      /* ... and all before this one, once the messages in flight arrive */
	int64_t next;      /* nothing before this place is news to the peer */
	int64_t told;      /* the peer was told entries up to here, and must acknowledge them */
	int64_t base;      /* the peer may have forgotten what it told us, if that stands before this place */
	size_t part_bytes; /* the size of the next part */

	/* The peer's log, as far as we are concerned. */
	int64_t incarnation;    /* of the peer; 0: we never heard from it */
	int64_t received;       /* we have all before this place */
	struct reorder early;   /* messages that overtook others */
	struct entry_log *copy; /* with `copies`: the entries that we can pass on; NULL: none */

	/* Only for majority.c. */
	struct {
		int64_t safe;                   /* a majority has the peer's log before this place */
		int64_t told_safe;              /* the peer was told the same of our log */
		int64_t first_await, end_await; /* it waits to hear that of these places of our log */
	} majority;

	/* When to talk, by node_now_ms(). */
	struct {
		int64_t news_due;   /* news may wait until then; NEVER: there are none that we know of */
		int64_t ack_due;    /* NEVER: there is nothing to acknowledge */
		int64_t last_news;  /* our last message with entries */
		int64_t last_sent;  /* our last message of any kind */
		int64_t last_heard; /* the peer's last answer or heartbeat */
		int64_t since;      /* the start of the wait for an answer */
	} time;
	int64_t mark; /* that answer must acknowledge our log up to this place */
};

/* Returns a link in the state LINK_NEW. */
struct replication_link *link_new(struct node *);
/* Frees a link, which may be NULL. */
void link_free(struct replication_link *);

/* Takes the link with a peer to its next state. */
void link_step(struct node *, int peer, enum link_event);

/* Counts all that the peer has not acknowledged as lost, so that it is news again. */
void link_rewind(struct replication_link *);
/* Notes that the peer has all of our log before this place. The farthest place counts. */
void link_acknowledge(struct replication_link *, int64_t place);
/* Starts the wait for an answer to all that the peer was told so far. */
void link_await(const struct node *, struct replication_link *);
/* Returns the size of a first part, in bytes. */
size_t link_first_part_bytes(const struct node *);

/* Returns whether the peer has failed to answer in time, once or more often. */
static inline bool
link_is_lost(const struct replication_link *link)
{
	return link->state == LINK_SUSPECTED || link->state == LINK_SILENT;
}

/* Returns whether news are told as they come. Otherwise they wait for an answer, or for the next question. */
static inline bool
link_takes_news(const struct replication_link *link)
{
	return link->state != LINK_HOLDING && !link_is_lost(link);
}

/* Returns whether the peer owes us an answer or an acknowledgement. */
static inline bool
link_is_waiting(const struct replication_link *link)
{
	return link->state != LINK_OPEN || link->acked < link->told;
}

/* Returns whether a large part is in flight. No other entries are sent until it is acknowledged or overdue. */
static inline bool
link_is_busy(const struct replication_link *link)
{
	return link->state == LINK_HOLDING && link->acked < link->sent;
}

#endif
