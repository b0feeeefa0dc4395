/* The layout of a type in C, as debugging information describes it. */
#ifndef C_TYPE_H
#define C_TYPE_H

#include <stdint.h>

#include "harness/value/arena.h"

enum c_kind {
	C_UNKNOWN, /* also void */
	C_SIGNED,
	C_UNSIGNED,
	C_CHAR,
	C_BOOL,
	C_REAL,
	C_ENUM,
	C_POINTER,
	C_ARRAY,
	C_STRUCT,
	C_UNION,
	C_FUNCTION,
	C_JSON,    /* jansson's json_t */
	C_MACHINE, /* no part of the node's own state: a lock, a FILE, or a struct of eddy's runtime or libraries */
};

struct c_member {
	const char *name;          /* empty for an anonymous struct or union */
	const struct c_type *type; /* NULL in an enum */
	uint64_t offset;           /* in bits; in an enum, its value */
	unsigned width;            /* of a bit-field; otherwise 0 */
	int subscripts;            /* the most that follow its name in the program's source: 2 for "name[i][k]" */
};

struct c_type {
	enum c_kind kind;
	const char *name;
	uint64_t size;               /* in bytes; 0 for an array of an unknown length */
	const struct c_type *target; /* of a pointer, the items of an array, or the integer of an enum */
	struct c_member *members;
	size_t count;
	bool is_library; /* a C_MACHINE that holds the private state of one of eddy's libraries */
};

/* A variable, or what node_state() returns. */
struct c_variable {
	const char *name; /* empty for a struct whose members stand for themselves */
	const struct c_type *type;
	uint64_t address; /* 0: it cannot be read */
};

/* Returns whether two types are the same. */
bool c_type_is(const struct c_type *, const struct c_type *);
/* Returns whether a type ends with an array that has no length. */
bool c_type_ends_open(const struct c_type *);
/* Returns the type of an array, in the arena. */
const struct c_type *c_type_array(struct arena *, const struct c_type *item, uint64_t count);
/*
 * Returns the way from an object with `room` bytes to its part at an offset, such as "[1].term". Returns NULL unless a
 * part of the wanted type begins there, or an array of such parts ends there. Any part will do for void.
 */
const char *c_type_place(
    struct arena *, const struct c_type *, uint64_t room, uint64_t offset, const struct c_type *wanted);

#endif
