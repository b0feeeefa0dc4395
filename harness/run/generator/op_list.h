/*
 * Lists of operations, used in place of the workload's generator: recorded
 * from a run, drawn in advance, or read from a scenario. Each operation
 * belongs to a worker. A worker does its own in order, each at its time, or
 * later if the one before is still under way.
 */
#ifndef OP_LIST_H
#define OP_LIST_H

#include "harness/value/value.h"

#define OP_LIST_MAX 1000000 /* operations in a list */

struct listed_op {
	int64_t time; /* nanoseconds since the generator's start */
	int worker;
	bool final_phase; /* it belongs to the final phase */
	bool flagged;     /* :final? true */
	const char *f;    /* without the colon */
	const struct value *value;
	const struct value *extra; /* NULL: none */
};

/* Zero-initialise it before use. It owns the array, but not what the operations point to. */
struct op_list {
	struct listed_op *ops; /* in order of their times */
	size_t count, capacity;
	/* The earliest end of the main phase, in nanoseconds; -1: it ends with its last operation. */
	int64_t end;
	/*
	 * As in the run that was recorded, the main phase waits for `end` even if only operations of the liveness phase
	 * are left, faults precede the operations of their time, and a failing liveness phase lasts until its deadline.
	 */
	bool is_exact;
	bool lists_finals; /* the operations of the final phase are listed, too; false: the workload generates them */
	bool continues;    /* after the listed operations the workload generates those of the liveness phase */
	/* A vector with a sentence for each operation that is not valid (typed_ops.h); NULL: all are.
	 */
	const struct value *refusals;
};

/* Appends a copy of an operation. Returns false if the list is full. */
bool op_list_add(struct op_list *, const struct listed_op *);
void op_list_free(struct op_list *);

/* The position of each worker in a list. */
struct op_cursor {
	const struct op_list *list;
	size_t *places; /* by worker */
	int workers;
	size_t taken; /* operations that op_cursor_advance() has passed */
};

/* The list is borrowed. Free the cursor with op_cursor_free(). */
void op_cursor_init(struct op_cursor *, const struct op_list *, int workers);
void op_cursor_free(struct op_cursor *);
/* Returns the worker's next operation in the final phase (`final_phase`) or before it, or NULL. */
const struct listed_op *op_cursor_peek(struct op_cursor *, int worker, bool final_phase);
/* Moves the worker past that operation. */
void op_cursor_advance(struct op_cursor *, int worker);

#endif
