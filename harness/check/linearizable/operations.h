/*
 * What the searches for a linearization work on: the operations on one object, and the object's model. Values and
 * states are given as numbers. The state of a register is the number of its value.
 */
#ifndef OPERATIONS_H
#define OPERATIONS_H

#include <stddef.h>
#include <stdint.h>

#include "harness/check/check.h"

#define REGISTER_ANY     UINT32_MAX /* as `from`: any value; as `to`: the value stays as it is */
#define REGISTER_INITIAL 0          /* the number of the register's first value */
#define REGISTER_NEVER   SIZE_MAX

/*
 * What an operation does: it needs the value `from` and leaves `to`. A read of v goes from v to v,
 * a write of v from any value to v, and a compare-and-set from u to v.
 */
struct register_op {
	uint32_t from, to;
	bool differs;     /* it needs any value but `from`, and changes nothing: a compare-and-set that failed */
	size_t invoked;   /* its position in the history */
	size_t completed; /* the same; REGISTER_NEVER: it crashed, and may take effect at any later time or never */

	/* chronology_init() fills in the rest. */
	uint32_t slot; /* of an operation that completes: its bit in a configuration while it is open */
	uint32_t kind; /* of a crashed operation: all of one kind do the same */
	uint32_t rank; /* its place among those of its kind */
	bool idle;     /* a crashed operation that changes nothing, so it is ignored */
};

/* A read or a write of one of several registers. REGISTER_INITIAL stands for a value that is not yet known. */
struct register_part {
	uint32_t key, from, to;
};

struct linearization;
struct register_ops;

/*
 * The searches can judge other objects than registers, if their states have numbers and the first one is
 * REGISTER_INITIAL. Then `to` of an operation says what it does, and `from` is 0.
 */
struct register_model {
	/* The state after an operation, or REGISTER_ANY if the operation is impossible. */
	uint32_t (*step)(struct register_model *, uint32_t what, uint32_t state);
	/* Whether an operation leaves every state as it is. */
	bool (*is_pure)(struct register_model *, uint32_t what);
	bool full; /* step() could not keep a state, so the search must be given up */

	/* The rest is optional, and only for decide.h. */
	size_t bytes_max; /* for its states; decide() sets it */
	/* Frees all states but the first, and clears `full`. */
	void (*forget)(struct register_model *);
	/* An algorithm for this model that needs no search, as zones_order() is for registers. */
	enum verdict (*order)(const struct register_ops *, struct linearization *);
	/* For several registers: gives the read or write with this index in an operation. Returns false past its end.
	 */
	bool (*project)(struct register_model *, uint32_t what, size_t index, struct register_part *);
	/* Whether an operation only reads, though it may turn an unknown part of the state into a known one. */
	bool (*is_read)(struct register_model *, uint32_t what);
	/* Whether an operation is of no use to any other in the history, since none reads what it writes. */
	bool (*is_unseen)(struct register_model *, uint32_t what);
	/* One state that stands for all those which no operation of the history can tell from this one. */
	uint32_t (*blur)(struct register_model *, uint32_t state);
	bool begins_unknown; /* the first state allows all that any other state allows */
};

struct register_ops {
	struct register_model *model; /* NULL: a register */
	struct register_op *ops;      /* in order of invocation; borrowed */
	size_t count;
};

/* The state after an operation, or REGISTER_ANY if the operation is impossible in this state. */
static inline uint32_t
operation_step(struct register_model *model, const struct register_op *op, uint32_t state)
{
	if (model != NULL)
		return model->step(model, op->to, state);
	if (op->from != REGISTER_ANY && (op->from == state) == op->differs)
		return REGISTER_ANY;
	return op->to == REGISTER_ANY ? state : op->to;
}

/* Whether the operation never changes the state. */
static inline bool
operation_is_pure(struct register_model *model, const struct register_op *op)
{
	return model != NULL ? model->is_pure(model, op->to) : op->to == REGISTER_ANY || op->from == op->to;
}

static inline bool
operation_is_crashed(const struct register_op *op)
{
	return op->completed == REGISTER_NEVER;
}

/* Makes the model forget its states, and gives it room for new ones. */
static inline void
operations_renew(const struct register_ops *all, size_t bytes)
{
	if (all->model == NULL)
		return;
	all->model->forget(all->model);
	all->model->bytes_max = bytes;
}

/* For a register: a number above those of all values that its operations mention. */
static inline uint32_t
operations_value_count(const struct register_ops *all)
{
	uint32_t count = REGISTER_INITIAL + 1;

	for (size_t i = 0; i < all->count; i++) {
		const struct register_op *op = &all->ops[i];

		if (op->from != REGISTER_ANY && op->from >= count)
			count = op->from + 1;
		if (op->to != REGISTER_ANY && op->to >= count)
			count = op->to + 1;
	}
	return count;
}

#endif
