/*
 * Says which operations of a workload are valid. An operation that a user has typed or written into a scenario is
 * refused unless it fits, since a correct node may reject it, and the checker would then blame that node.
 *
 *	{"write", "[0 3]", {OP_TUPLE({OP_ORDERED("a key")}, {OP_INTEGER("a value", 0, 9)})}}
 */
#ifndef SCHEMA_H
#define SCHEMA_H

#include "harness/value/value.h"

enum op_schema_type {
	OP_SCHEMA_ANY = 1, /* 0 ends a list of parts */
	OP_SCHEMA_NIL,
	OP_SCHEMA_BOOL,
	OP_SCHEMA_INTEGER,
	OP_SCHEMA_STRING,
	OP_SCHEMA_JSON,    /* any value that comes back equal from a node */
	OP_SCHEMA_ORDERED, /* checkers sort these, so those of one name are all integers or all strings */
	OP_SCHEMA_KEYWORD,
	OP_SCHEMA_TUPLE,  /* a vector with an item for each part */
	OP_SCHEMA_LIST,   /* a vector of any number of its one part */
	OP_SCHEMA_RECORD, /* a map with a member for each part, and no others */
	OP_SCHEMA_CHOICE, /* that one of its tuples which begins with the same keyword */
};

struct op_schema {
	enum op_schema_type type;
	const char
	    *name; /* for messages, as in "a key". A keyword and a record's member have their text, as in ":to" */
	int64_t min,
	    max; /* of an integer. Also of the bytes of a string and the items of a list, where max 0 is no limit */
	const struct op_schema *parts;
	bool is_optional; /* a member may be missing, and a whole value may be nil */
	/* Gets a value that fits the rest. Returns the further rule that it breaks, or NULL. May be NULL. */
	const char *(*broken_rule)(const struct value *);
};

/* Each of these goes between the braces of a struct op_schema, where further members may follow it. */
#define OP_NIL                      .type = OP_SCHEMA_NIL
#define OP_BOOL(text)               .type = OP_SCHEMA_BOOL, .name = (text)
#define OP_INTEGER(text, low, high) .type = OP_SCHEMA_INTEGER, .name = (text), .min = (low), .max = (high)
#define OP_STRING(text)             .type = OP_SCHEMA_STRING, .name = (text)
#define OP_JSON(text)               .type = OP_SCHEMA_JSON, .name = (text)
#define OP_ORDERED(text)            .type = OP_SCHEMA_ORDERED, .name = (text)
#define OP_KEYWORD(text)            .type = OP_SCHEMA_KEYWORD, .name = (text)
#define OP_TUPLE(...)               .type = OP_SCHEMA_TUPLE, .parts = OP_PARTS(__VA_ARGS__)
#define OP_LIST(...)                .type = OP_SCHEMA_LIST, .parts = OP_PARTS(__VA_ARGS__)
#define OP_RECORD(...)              .type = OP_SCHEMA_RECORD, .parts = OP_PARTS(__VA_ARGS__)
#define OP_CHOICE(...)              .type = OP_SCHEMA_CHOICE, .parts = OP_PARTS(__VA_ARGS__)
#define OP_PARTS(...)               ((const struct op_schema[]){__VA_ARGS__, {0}})

/* A kind of operation of a workload. Lists end with a NULL f. */
struct op_kind {
	const char *f;
	const char *example; /* a valid value, in EDN */
	struct op_schema value;
};

/* Returns a value in EDN, as its user has typed it, for a message. A long one loses its end. */
const char *op_value_text(struct arena *, const struct value *);
/* Returns the kind named `f`, or NULL. */
const struct op_kind *op_kind_find(const struct op_kind *, const char *f);
/*
 * Returns why a value is not valid, as a clause in the arena, or NULL if it is valid. `firsts` is a map, which is empty
 * for the first operation of a run. It keeps the first ordered value of each name.
 */
const char *op_kind_refusal(struct arena *, const struct op_kind *, const struct value *, struct value *firsts);
/*
 * Returns whether a value has the vectors, maps and keywords of a valid one, whatever its other parts are. A vector may
 * have further items, as in a completion.
 */
bool op_kind_has_outline(const struct op_kind *, const struct value *);

#endif
