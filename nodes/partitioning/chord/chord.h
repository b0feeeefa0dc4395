/*
 * Chord, a distributed hash table: any node finds a key in O(log n) hops, although it keeps track of only O(log n)
 * other nodes. nodes/partitioning/register-chord.c says why it works and what it promises, and
 *nodes/partitioning/chord/README.md is a tour of the files.
 *
 * The table holds a version for each key: the array [time, value]. Of two versions the later one stays.
 *
 *	s->chord = chord_new(n, true);		in start(), after tables_start()
 *	chord_receive(s->chord, m);		in the handler that you give to CHORD_ROUTES
 *	chord_put(s->chord, key, version, node_defer(n, m), done);
 *	chord_free(s->chord);			in stop()
 *
 * The node's state must begin with a struct tables (tables.h). The table "versions" belongs to this module.
 */
#ifndef CHORD_H
#define CHORD_H

#include "node.h"

#define CHORD_ENTRY_BYTES ((size_t)1 << 20) /* give it no key and value that are larger together */

struct chord; /* one node's part in the protocol */

/*
 * Takes this node's place in the initial ring, or joins if the disk shows that it has run before. With `merges` false
 * it follows the papers alone, and rings that a partition has left stay apart.
 */
struct chord *chord_new(struct node *, bool merges);
/* Call it in stop(), and only there. Does nothing with NULL. */
void chord_free(struct chord *);

/* Takes a message of any type in CHORD_ROUTES. One that is malformed, or not from a peer, gets error 12. */
void chord_receive(struct chord *, const struct message *);

/* clang-format off */
#define CHORD_ROUTES(handler)                                                                                  \
	{"query", handler}, {"notify", handler}, {"find_predecessor", handler}, {"get", handler}, {"put", handler}, \
	{"copy", handler}, {"found", handler}, {"transfer", handler}
/* clang-format on */

/* Must answer the request. `version` is borrowed. It is NULL after a put, and for a key that was not found. */
typedef void chord_done_fn(struct node *, struct request *, json_t *version);

/*
 * Read and write a key at its successor; key and version are borrowed. `done` may be called before they return. If it
 * is never called, they answer the request themselves: with error 11 if this node is still joining or has too many
 * lookups under way, and with error 0 if no answer comes.
 */
void chord_get(struct chord *, const char *key, struct request *, chord_done_fn *done);
void chord_put(struct chord *, const char *key, json_t *version, struct request *, chord_done_fn *done);

/* Return the parts of a version: 0 and NULL if it is NULL. The value is borrowed. */
int64_t chord_version_time(json_t *version);
json_t *chord_version_value(json_t *version);

/* Returns a new object with this node's view of the ring, its pointers and its keys, for a program's describe(). */
json_t *chord_describe(const struct chord *);

#endif
