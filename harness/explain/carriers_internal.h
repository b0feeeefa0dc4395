/* What the inference of carriers.h knows, and how it looks through messages. */
#ifndef CARRIERS_INTERNAL_H
#define CARRIERS_INTERNAL_H

#include "carriers.h"

#define FIELDS_MAX 512 /* different fields; what has more is no protocol that can be read here */

struct field {
	uint64_t name; /* a digest of the message's type and the keys that lead to it */
	size_t count;  /* elements in it */
	bool out;      /* it cannot carry elements */
	bool taken;    /* it carries them */
	bool possible; /* it breaks no rule, but need not be taken */
};

struct carriers {
	const struct trace *trace;
	const struct element_protocol *protocol;
	struct value_table elements;
	struct field fields[FIELDS_MAX];
	size_t field_count;
	struct field beyond; /* stands for all fields that are too many */
	uint32_t *learned;   /* the place for each endpoint and element; NEVER: not at all */
	uint32_t *shown;     /* the first reply to a client with it, until it is explained */
	bool complete;
};

/* Called for each integer in a message's body, and each text that is an element; VALUE_TABLE_NONE: it is no element. */
typedef void element_fn(struct carriers *, const struct trace_message *, struct field *, size_t element, void *arg);
void carriers_walk(struct carriers *, const struct trace_message *, element_fn *, void *arg);

#endif
