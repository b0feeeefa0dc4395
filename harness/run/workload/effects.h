/*
 * What the survivors of a lasting fault (lasting.h) must do, while that fault stays in place:
 *
 * - Every key works: each survivor can read it, and it can be written.
 * - Effects arrive: whatever one survivor has acknowledged or shown, all survivors show in the end.
 *
 * What only a lost node has acknowledged may be missing, but then at all survivors.
 *
 * A workload describes its keys and operations with this header. The harness asks and judges (survivors.h).
 */
#ifndef EFFECTS_H
#define EFFECTS_H

#include "harness/check/check.h"

struct effects;

/* An operation on one key. The harness sets the first members, and the workload the others. */
struct key_request {
	struct arena *arena;
	const struct value *key;
	int64_t offset;            /* where the read of a log begins: 0, or what effects_next() has said */
	const struct value *fresh; /* for a write: a positive integer that no other operation has */

	const char *f;
	const struct value *value, *extra; /* either may be NULL */
	bool needs_new_process;            /* it does not continue what its worker did before */
};

/* A kind of thing that clients read or write. */
struct key_kind {
	const char *noun;  /* before the key, as in "partition" 3; or for a thing without a key, "the set" */
	const char *item;  /* before one of its items, as in "message" 7; NULL: it has none */
	const char *cause; /* what clients write, if that is not the item itself: "the record for" */
	void (*read)(struct key_request *);  /* NULL: it cannot be read */
	void (*write)(struct key_request *); /* NULL: it cannot be written */
	bool is_log;                         /* a read continues where the last one has ended */
};

struct workload_effects {
	/* Describes a client's completed operation with the functions below, whatever its outcome and its node. */
	void (*describe)(struct effects *, const struct op *);
	/*
	 * Calls effects_key() for the key with this number, from 0 on. So the survivors are also asked for keys that no
	 * client has used. If there are only a few keys, the numbers wrap around.
	 */
	void (*enumerate)(struct effects *, int64_t number);
};

/* Returns an arena that lives as long as the history. So must all values that the functions below get. */
struct arena *effects_arena(struct effects *);
/* Returns the options of the checker. */
const struct check_options *effects_options(const struct effects *);
/* Returns whether the harness has added this operation to check the survivors. */
bool effects_is_question(const struct op *);

/* Says that the operation is about this key, which is NULL if its kind has none. The next calls refer to it. */
void effects_key(struct effects *, const struct key_kind *, const struct value *key);
/* Says that it adds to a counter, whose state is the sum. */
void effects_add(struct effects *, int64_t delta);
/* Says that it writes this value to a register. Its state is then never nil again, nor one that its node has shown. */
void effects_written(struct effects *, const struct value *);

/* The remaining functions ignore an operation that has not succeeded. */

/* Says that it has added an item for good. */
void effects_acknowledged(struct effects *, const struct value *item);
/* Says that it has returned such an item, or a collection of them. */
void effects_shown(struct effects *, const struct value *item);
void effects_shown_all(struct effects *, const struct value *items);
/* Says that the next read of a log begins at this offset. */
void effects_next(struct effects *, int64_t offset);

/* Says that it has returned the key's state, on which all must agree. A collection has the acknowledged items. */
void effects_state(struct effects *, const struct value *);
/* The same for a collection whose order means nothing. */
void effects_state_unordered(struct effects *, const struct value *items);
/* Says that its answer takes the node with this name to be alive. */
void effects_alive(struct effects *, const struct value *node);

/* A `read` for a kind without keys: the operation "read", which has no value. */
void effects_plain_read(struct key_request *);
/* A `read` and a `write` for registers: the operations "read" and "write", with the value [key value]. */
void effects_register_read(struct key_request *);
void effects_register_write(struct key_request *);

#endif
