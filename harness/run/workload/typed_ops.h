/*
 * Admits the operations that a user gives, in a scenario or through a page. Each must be valid by itself (schema.h),
 * and must be able to follow those before it.
 */
#ifndef TYPED_OPS_H
#define TYPED_OPS_H

#include "harness/value/value_table.h"

struct op;
struct workload;

/* The operations of one run so far. Zero-initialise it. */
struct typed_ops {
	struct value *firsts;   /* for op_kind_refusal() */
	struct value *patterns; /* those of `client.unique` */
	struct value_table unique;
	struct op *ops; /* for `client.refuse_after` */
	size_t count, capacity;
};

/* Takes the next operation. Returns NULL, or why it is refused. Always give the same arena, which has the value. */
const char *typed_ops_add(
    struct typed_ops *, struct arena *, const struct workload *, const char *f, const struct value *);
void typed_ops_free(struct typed_ops *);

#endif
