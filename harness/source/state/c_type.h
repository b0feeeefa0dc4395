/* The layout of a type in C, as debugging information describes it. */
#ifndef C_TYPE_H
#define C_TYPE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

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
	C_MACHINE, /* no part of the node's own state: a lock, a FILE, or a struct of eddy's runtime */
};

struct c_member {
	const char *name;          /* empty for an anonymous struct or union */
	const struct c_type *type; /* NULL in an enum */
	uint64_t offset;           /* in bits; in an enum, its value */
	unsigned width;            /* of a bit-field; otherwise 0 */
};

struct c_type {
	enum c_kind kind;
	const char *name;
	uint64_t size;               /* in bytes; 0 for an array of an unknown length */
	const struct c_type *target; /* of a pointer, the items of an array, or the integer of an enum */
	struct c_member *members;
	size_t count;
	uint64_t *holders; /* the sizes of the structs that begin with this one */
	size_t holder_count;
};

/* A variable, or what node_state() returns. */
struct c_variable {
	const char *name; /* empty for a struct whose members stand for themselves */
	const struct c_type *type;
	uint64_t address; /* 0: it cannot be read */
};

#endif
