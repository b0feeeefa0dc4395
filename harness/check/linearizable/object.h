/*
 * Judges an object, such as a register, a lock or a queue: whether its operations are linearizable. decide.h has the
 * methods. Values have numbers, and so have states.
 *
 * To Knossos a read of nil may have read anything, and an error tells nothing. But nil and error 20 say that there is
 * no value, and error 22 that there is another than the expected one. A second, exact pass takes them at their word.
 * What it finds is a warning, or in eddy's way the result.
 */
#ifndef OBJECT_H
#define OBJECT_H

#include "decide.h"
#include "harness/value/value_table.h"

#define OBJECT_NIL 0 /* the number of nil in objects whose states are lists */

struct object {
	const char *tag;        /* the model's name in Knossos */
	const char *held;       /* the beginning of "register held 5" */
	const char *operations; /* what they must be, if the object can be one of many: "a read, a write or a cas" */
	/*
	 * Says what an operation does, given its completion, or its invocation if it did not succeed, and the value of
	 * that without the key. Returns false if the object has no such operation.
	 */
	bool (*translate)(struct object *, const struct op *, const struct value *, struct register_op *);
	/* The state with this number, for people. NULL: it is a value. */
	const struct value *(*show)(struct object *, struct arena *, uint32_t state);
	void (*release)(struct object *); /* frees what model->forget() does not; may be NULL */
	struct register_model *model;     /* NULL: it behaves like a register */
	bool learns_from_errors;          /* errors 20 and 22 tell something of its state */

	bool is_keyed;   /* it is one of many, and values in the history are [key value] */
	bool exact;      /* this is the exact pass, or the history is exact (struct history) */
	bool tells_more; /* the exact pass would know more of some operation */
	struct value_table values;
	struct register_op *ops;
	size_t count, capacity;
};

/* Makes an object without operations in the arena. object_free() frees the rest of it. */
typedef struct object *object_fn(struct arena *, const struct check_options *);
object_fn object_register, object_mutex, object_queue, object_multi_register, object_string;

/* Judges a history of one object. The result is that of knossos.linear, with :eddy/explanation. */
const struct value *object_check(struct arena *, const struct history *, const struct check_options *, object_fn *);
/* The same with an object for each key (linearizable.c). */
const struct value *object_check_keys(
    struct arena *, const struct history *, const struct check_options *, object_fn *);

/* ---- what these two share ---- */

/* One pass over a history. */
struct object_pass {
	struct arena *arena;
	const struct history *history;
	const struct check_options *options;
	object_fn *make;
	bool exact;
	bool tells_more; /* of any object */
	struct budget budget;
};

/* Calls `judge` for the first pass, and for the exact one if that can find more. */
const struct value *object_run_passes(struct object_pass *, const struct value *(*judge)(struct object_pass *));
/*
 * Adds the operation that is invoked at this position, unless it had no effect and tells nothing. Returns NULL, or the
 * part of it that the object does not know.
 */
const struct op *object_add(struct object *, const struct history *, size_t at);
/* The result of knossos.linear. Sets the lines of the explanation if it is invalid. `key` may be NULL. */
const struct value *object_judge(
    struct object *, struct object_pass *, const struct value *key, const struct value **explanation);
void object_free(struct object *);

/* `show` for an object whose model is a struct lists of its values. */
const struct value *object_show_list(struct object *, struct arena *, uint32_t state);

#endif
