/*
 * Makes up what a lying node sends. It knows no protocol: its lies are made of bodies that were really sent, and keep
 * their form. What the liar had signed (node_sign()) is signed again with the liar's key, and never with another.
 *
 * A liar sticks to its story for a while: it deceives the same nodes, and changes the same member in the same way. So
 * they find false news confirmed, which independent changes would hardly ever do. The story follows from the seed and
 * the time alone. So all liars tell the same one, and it stays when a run is made smaller.
 */
#ifndef LIAR_H
#define LIAR_H

#include "buffer.h"
#include "net.h"

#define LIAR_RARITY       10            /* a type is rare while fewer than one in so many messages have it */
#define LIAR_VARIANTS     6             /* of a rare message */
#define LIAR_MEMORY       32            /* earlier messages that lies are made of */
#define LIAR_STORY_NS     (200 * MS_NS) /* how long a story lasts */
#define LIAR_TWIN_STORIES 10 /* a twin's story lasts as long as so many others: it must span a protocol's rounds */
#define LIAR_TYPES        32 /* types of message that are kept for replays ... */
#define LIAR_OF_TYPE      8  /* ... and messages of each */
/* Of one liar in one story. Where nodes pass on all news at once, lies would otherwise breed without end. */
#define LIAR_STORY_LIES 1000

/* Scenario files have these numbers. */
enum liar_tactic {
	LIAR_GARBLE, /* changes one thing somewhere in a message, or withholds it */
	LIAR_TWIN,   /* tells the deceived nodes another story, which is coherent across messages (twin.h) */
	LIAR_REPLAY, /* sends earlier messages again, unchanged: its own, and signed ones of others */
	LIAR_RARE,   /* it replaces each message of a rare type with several altered ones, and is honest otherwise */
	LIAR_TACTICS,
};

enum lie {
	LIE_NONE,     /* the message is delivered as it is */
	LIE_WITHHOLD, /* the message is not delivered */
	LIE_ALTER,    /* a changed copy is delivered in its place */
	LIE_FORGE,    /* it is delivered, and so is a false or an earlier one */
};

struct liar;

struct liar *liar_new(uint64_t seed);
void liar_free(struct liar *); /* NULL is allowed */

void liar_set_tactic(struct liar *, enum liar_tactic); /* at first it is LIAR_GARBLE */

/* Shows the liar a message that is sent to it. */
void liar_hear(struct liar *, const struct envelope *);

/*
 * Decides whether and how the sender lies about a message. A story deceives `permille` of a thousand receivers. For
 * LIE_ALTER and LIE_FORGE one or more false bodies are appended to `bodies`, with newlines between them.
 */
enum lie liar_lie(struct liar *, int64_t now_ns, int permille, const struct envelope *, struct buffer *bodies);

#endif
