/*
 * Inside the replication engine: entries.c says what a node learns and stores,
 * link.c what two nodes tell each other, schedule.c when. relay.c passes on the
 * copy of a suspected peer's log.
 */
#ifndef REPLICATION_INTERNAL_H
#define REPLICATION_INTERNAL_H

#include "common/toolkit/reorder.h"
#include "entry_log.h"
#include "replication.h"

#define NEVER INT64_MAX

/* What a node knows of a peer. Places are counted from 0. */
struct replication_link {
	bool linked;

	/* Our log, as far as the peer is concerned. */
	int64_t acked;  /* the peer has all before this place */
	int64_t stored; /* at most `acked`: the disk says so, too */
	int64_t sent;   /* ... and all before this one, once what is on its way arrives */
	int64_t next;   /* at least `sent`: nothing before it is news to the peer */
	int64_t told;   /* the peer was told entries up to here, and must acknowledge them */
	int64_t base;   /* the peer may have forgotten what it told us, if that stands before this place */

	/* The peer's log, as far as we are concerned. */
	int64_t incarnation;    /* of the peer; 0: we never heard from it */
	int64_t received;       /* we have all before this place */
	struct entry_log *copy; /* with `copies`: the entries that we can pass on; NULL: none */
	struct reorder early;   /* messages that overtook others */
	int64_t safe;           /* a majority has all before this place, says the peer */
	bool doubtful; /* its last message was from another incarnation than the one before: a new one, or an old
			  one whose message came late */

	/* What a majority has of our log. */
	int64_t told_safe;              /* the peer was told that a majority has all before this place */
	int64_t first_await, end_await; /* it waits to hear that of places from the first to before the second */

	/* When to talk. */
	int64_t news_due; /* news may wait until then; NEVER: there are none that we know of */
	int64_t last_news, last_sent;
	int64_t last_heard;  /* when the peer last showed that it keeps us up to date */
	int64_t ack_due;     /* NEVER: there is nothing to acknowledge */
	int64_t mark, since; /* our log before `mark` has waited for an acknowledgement since then */
	bool asked, silent;  /* the peer did not answer in time: once, more than once */
	bool holding;        /* there is much news, and it waits until the peer answers */
};

static inline struct replication *
replication_of(struct node *n)
{
	return node_state(n);
}

/* ---- entries.c -------------------------------------------------------------- */

/* Applies an entry of a node's log. If it is new, appends it to ours, and to what is to be stored. */
void replication_take(struct node *, int writer, int64_t place, json_t *entry);
/* Stores as one record what was learned since the last call. */
void replication_write(struct node *);
/* Now and then stores how much of our log the peer has, so that a restart does not make us tell it all again. */
void replication_store_acked(struct node *, int peer);

/* ---- copies.c: what is stored by nodes that keep copies of their peers' logs ---- */

/* Returns an entry as it is stored. */
json_t *replication_copy(struct node *, const struct replication_entry *);
void replication_load_copies(struct node *);

/* ---- relay.c ---------------------------------------------------------------- */

/* Adds a peer's entry to our copy of its log. */
void replication_keep(struct node *, const struct replication_entry *);
/* Asks a peer for what we lack of the logs of all suspected nodes. */
void replication_ask_relay(struct node *, int peer);
/* Handles such a question, or its answer. Ignores any other body. */
void replication_receive_relay(struct node *, int peer, json_t *body);

/* ---- link.c ----------------------------------------------------------------- */

/* Returns what we know of a peer; makes it if there is nothing yet. */
struct replication_link *replication_link_of(struct node *, int peer);
/* Returns whether our log has anything that is news to the peer. */
bool replication_has_news(struct node *, int peer);
/* Tells the peer this news, and how much of its log we have. */
void replication_tell(struct node *, int peer);
/* The same, when all that the peer has not acknowledged counts as lost. The peer answers in the same way, at once. */
void replication_ask(struct node *, int peer);
/* Shows the peer that this node is alive. The peer does not answer. */
void replication_heartbeat(struct node *, int peer);
/* Takes the "entries" of a body, which continue the peer's log without a gap, to before the place `to`. */
void replication_take_part(struct node *, int peer, int64_t to, json_t *body);

/* ---- majority.c ------------------------------------------------------------- */

/* After entries were appended or acknowledged: peers that wait for it will hear what a majority has by now. */
void replication_count(struct node *);

/* ---- schedule.c ------------------------------------------------------------- */

/* An entry was appended to our log. */
void replication_announce(struct node *, json_t *entry);
/* Returns whether this node relies on the peer for news, and may not get them. */
bool replication_suspects(struct node *, int peer);
/* Sets the timer for what must be said next. To be called after anything has happened. */
void replication_schedule(struct node *);

#endif
