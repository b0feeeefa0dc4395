/*
 * Finds out how elements travel between nodes: which fields of their messages carry them. Nodes may be written by
 * anybody in any language, so this is inferred from the messages alone:
 *
 * 1. A field that carries elements holds nothing else, and a node sends only elements that it knows: from a client, or
 *    from a field that carries elements. Fields that break this rule are out, until none does.
 * 2. Of the others, the fewest are taken that explain how nodes came to know the elements that they showed to clients.
 * 3. Elements that none of these carries, perhaps because they were lost on their way, are looked for in the rest.
 */
#ifndef CARRIERS_H
#define CARRIERS_H

#include "trace.h"

/* How clients tell and ask: the names of fields in a workload's protocol. */
struct element_protocol {
	const char *request, *element; /* the request that adds an element, and its field: "broadcast", "message" */
	const char *removal;           /* a request that names an element in the same field; may be NULL */
	const char *elements;          /* the field of a reply that lists elements: "messages" */
	const char *topology;          /* the request and field that name each node's neighbours; may be NULL */
	/* Returns the element in the value of an operation that adds it. NULL: the value is the element. */
	const struct value *(*added)(const struct value *);
};

struct carriers;

/* Never NULL. Free it with carriers_free(). The trace is borrowed. */
struct carriers *carriers_find(const struct trace *, const struct element_protocol *);
void carriers_free(struct carriers *);

/*
 * Returns whether messages explain everything that nodes have shown. If not, elements also travel in ways that nobody
 * can read here (as ranges, compressed, or over sockets), and that no message carries an element proves nothing.
 */
bool carriers_complete(const struct carriers *);

/* The place at which an endpoint got to know the element, or TRACE_NEVER. */
size_t carriers_learned(const struct carriers *, const struct value *element, int endpoint);

/* Calls visit() for each message between nodes and services that carries the element, in the order of sending. */
void carriers_each(
    struct carriers *, const struct value *element, void (*visit)(void *arg, const struct trace_message *), void *arg);

/*
 * The last place before `end` at which a message with the element reached an endpoint, or with `lost` was lost on its
 * way there; or TRACE_NEVER. All fields count that rule 1 has left, so that no later message has it.
 */
size_t carriers_last(struct carriers *, const struct value *element, int endpoint, size_t end, bool lost);

#endif
