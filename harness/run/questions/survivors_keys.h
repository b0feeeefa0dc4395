/* What the check of the survivors (survivors.h) knows of each key. Operations are places in the history, where 0 is no
 * completion. */
#ifndef SURVIVORS_KEYS_H
#define SURVIVORS_KEYS_H

#include "harness/run/workload/workload.h"

/* One key at one survivor. */
struct key_view {
	size_t read;               /* the check's last successful read */
	const struct value *state; /* what it has returned; NULL: nothing to compare */
	const struct value *dead;  /* a dead node that it takes to be alive, or NULL */
	struct value_table items;  /* the items of that read, or of all reads of a log */
	int64_t offset;            /* where the next read of a log begins */

	enum { ASK_NOTHING, ASK_READ, ASK_WRITE, ASK_WRITE_ONCE } ask;
	bool has_refused; /* the one try of ASK_WRITE_ONCE has failed */
};

struct checked_key {
	const struct key_kind *kind;
	const struct value *key; /* NULL: its kind has none */
	struct key_view *views;  /* by node */
	bool is_settled;         /* the survivors agree, and no other operation has named it since */
	int writer;              /* the last node at which a write of the check has succeeded, or -1 */

	struct value_table items; /* all survivors must show these */
	struct item_origin {
		size_t op;
		bool is_shown;
	} * origins; /* by item */
	size_t origin_capacity;
	size_t written;                      /* the last write or add that a survivor has acknowledged */
	struct value_table values, repeated; /* that may have been written to a register: at all, and more than once */
	struct replaced_state {
		const struct value *state; /* a survivor has shown it, and then acknowledged a write; NULL: none has */
		size_t read, write;
	} replaced;
	bool is_counter;
	int64_t least, most; /* the bounds of a counter */
};

/* Set the first members, and zero the rest. */
struct effects {
	struct history *history;
	const struct workload_effects *workload;
	struct check_options options; /* with `nodes` */
	struct outage outage;
	const bool *survivors; /* by node */

	struct value_table names; /* [noun key] for each of `keys` */
	struct checked_key *keys;
	size_t key_capacity;
	size_t item_count; /* of all keys */
	size_t noted;      /* so much of the history has been taken into account */
	int64_t greatest;  /* the greatest integer in the clients' requests, apart from huge ones */

	/* The operation that is being described. */
	const struct op *op;
	bool counts;           /* it has succeeded at a survivor */
	size_t key;            /* see effects_key() */
	struct key_view *view; /* gets its answer, if it is a read of the check; otherwise NULL */
	size_t viewed;         /* the key of that view */
};

/* ---- survivors_keys.c ---- */

/* Takes the new operations of the history into account. */
void survivors_note(struct effects *);
/* The same if the last one is the check's successful read of a key at a node. */
void survivors_note_read(struct effects *, size_t key, int node);
/* Adds up to so many keys that no operation has named. */
void survivors_add_keys(struct effects *, size_t count);
/* Frees what the functions above have collected. */
void survivors_free_keys(struct effects *);

/* ---- survivors_errors.c ---- */

/* Adds the errors in the last reads of a key to the review. Returns how much is wrong, or 0. */
uint64_t survivors_judge_key(struct review *, const struct effects *, const struct checked_key *);
/* Adds the error that so many tries of one question have failed, from the first to the last. */
void survivors_tell_stuck(struct review *, const struct checked_key *, size_t first, size_t last, int tries);

#endif
