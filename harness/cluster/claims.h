/*
 * What programs in any language say on stderr to be checked (docs/reference/claims.md):
 *
 *	@claim KEY = VALUE		all nodes that ever speak of this key name the same value
 *	@monotonic KEY = NUMBERS	at this node the value never decreases, until the node is started again
 *	@durable KEY = NUMBERS		the same, across restarts too
 *	@assert TEXT = true or false	this must hold
 *	@place PLACE			the program has this place
 *	@reached PLACE			it has come to this place
 *	@state JSON			this is the node's state from now on; it is shown, and not checked
 *
 * Each may stand behind a logger's prefix. Keys and values are taken without the blanks around them.
 */
#ifndef CLAIMS_H
#define CLAIMS_H

#include "harness/value/value_table.h"

#define CLAIMS_MAX     262144 /* keys that are kept; then all are forgotten, and collecting starts again */
#define CLAIM_SHOWN    300    /* bytes of a value that are kept for people; all of it is compared */
#define CLAIM_NUMBERS  4      /* of a value that never decreases; they are compared in their order */
#define PLACES_MAX     64     /* further places are only counted together */
#define PLACE_NAME_MAX 80     /* bytes of a name, with the NUL; the rest is cut off */

/* Plain data, so that worker processes can send it. All zero: no place was reached. */
struct places {
	struct place {
		char name[PLACE_NAME_MAX];
		uint64_t times, runs; /* 0: it was only declared */
	} items[PLACES_MAX];          /* sorted by name */
	size_t count;
	uint64_t others; /* how often places beyond PLACES_MAX were reached */
};

void places_add(struct places *sum, const struct places *);

enum claim_kind { CLAIM_EQUAL, CLAIM_MONOTONIC, CLAIM_DURABLE, CLAIM_ASSERTION };

/* Who says something, and when. */
struct claimant {
	const char *node;
	int incarnation; /* how often the node was started again */
	int64_t time;
};

/* One side of a claim. */
struct claim {
	struct claimant by;
	const char *value;
	uint64_t hash;                  /* of the whole value, if all must be equal ... */
	int64_t numbers[CLAIM_NUMBERS]; /* ... and these, if it must not decrease */
	int number_count;
	size_t number; /* it was the first text that claims_take() got, or the second, and so on */
};

/* Zero-initialise it before use. */
struct claims {
	struct arena arena;
	struct value_table keys;
	struct claim *standing; /* by number of the key: its first claim, or the last one if it must not decrease */
	size_t capacity, taken;
	const char *broken;    /* the key whose claim was broken; NULL: there is none */
	enum claim_kind kind;  /* of that claim */
	struct claim sides[2]; /* the earlier one first; both are the same for an assertion */
	struct places places;
};

/* Returns where a claim, a place or a state begins in a line, or NULL if the line has none. */
const char *claims_find(const char *line, size_t length);
/* The same, but not for a place or a state. */
const char *claims_find_claim(const char *line, size_t length);
/* Returns where the JSON begins if claims_find() has found a state, and otherwise NULL. */
const char *claims_state(const char *text, size_t length);

enum claim_outcome { CLAIM_TAKEN, CLAIM_MALFORMED, CLAIM_BROKEN };
/* Takes a claim or a place, from where claims_find() points. Once a claim is broken, it takes nothing more. */
enum claim_outcome claims_take(struct claims *, struct claimant, const char *text, size_t length);

/* Says what is wrong with a text for which claims_take() has returned CLAIM_MALFORMED, and how to write it. */
const char *claims_advice(const char *text, size_t length);

/* For a broken claim: {:valid? false :kind :equal :key "..." :sides [{:node :time :value} ...]}, in the arena. */
const struct value *claims_result(const struct claims *, struct arena *);
/* Appends the same as lines for people. */
void claims_describe(const struct claims *, struct buffer *);
/* Returns whether a value has decreased, and its node was started again in between. */
bool claims_span_restart(const struct claims *);
void claims_free(struct claims *);

#endif
