/*
 * A node's own command-line options: a table, which the member `options` of its struct program points to.
 *
 * node.h includes this header.
 */
#ifndef NODE_OPTIONS_H
#define NODE_OPTIONS_H

#include <stddef.h>
#include <stdint.h>

enum option_type {
	OPTION_INT,  /* an int64_t from min to max */
	OPTION_FLAG, /* a bool, false unless the option is given; takes no value */
	OPTION_TEXT, /* a const char * that lives as long as the node */
};

/*
 * A command-line option --name. The runtime checks its value and stores it in
 * the node's state, `offset` bytes from the beginning (use offsetof), before it
 * calls start(). A table of options ends with a NULL name.
 */
struct option_spec {
	const char *name, *help;
	enum option_type type;
	size_t offset;
	int64_t initial, min, max; /* OPTION_INT: the default and the range */
	const char *text;          /* OPTION_TEXT: the default; may be NULL */
};

#endif
