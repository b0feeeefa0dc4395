/*
 * Checks the operations that a user gives, in a scenario or through a page. Each must be valid by itself (schema.h),
 * and must be able to follow those before it. Otherwise no checker can judge the run.
 */
#ifndef TYPED_OPS_H
#define TYPED_OPS_H

#include "harness/value/value_table.h"

struct op;
struct op_kind;
struct workload;

/* The operations of one run so far. Zero-initialise it. */
struct typed_ops {
	struct value *firsts;   /* for op_kind_refusal() */
	struct value *patterns; /* those of `client.unique` */
	struct value_table unique;
	struct op *ops; /* for `client.refuse_after` */
	size_t count, capacity;
};

struct typed_op {
	const char *refusal; /* why it is not valid; NULL: it is */
	bool is_known;       /* the workload has an operation of this name */
	bool can_be_sent;    /* the workload's client can make a request of it, whether or not it is valid */
};

/* Takes the next operation. Always give the same arena, which has the value. */
struct typed_op typed_ops_add(
    struct typed_ops *, struct arena *, const struct workload *, const char *f, const struct value *);
void typed_ops_free(struct typed_ops *);

/*
 * Returns whether the workload's client can make a request of a value. The clients of Maelstrom's workloads need only
 * the outline of a valid value.
 */
bool typed_ops_can_send(struct arena *, const struct workload *, const struct op_kind *, const struct value *);

#endif
