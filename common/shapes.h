/*
 * Building blocks for a program's describe() (node.h), in the shapes that eddy's pages draw: sets, vectors, tables
 * and logs. They keep a description small, however large the state is. But choosing among keys means looking at all
 * of them, so eddy asks less often for a description that leaves out many items.
 *
 * Results are new references. Arguments are borrowed, unless a function says that it steals them.
 */
#ifndef SHAPES_H
#define SHAPES_H

#include "node.h"

/* How many items are shown. */
#define SHAPE_ITEMS   20 /* of a set */
#define SHAPE_CELLS   8  /* of a vector of keys */
#define SHAPE_ROWS    4  /* of a table */
#define SHAPE_ENTRIES 10 /* of a log */

/* Returns the id of the node with that index, or null if there is no such node. */
json_t *shape_node(const struct node *, int index);
/*
 * Both take an array with an item per node. shape_nodes() returns the ids of the nodes whose item is true, and
 * shape_vector() returns {id: number, ...}.
 */
json_t *shape_nodes(const struct node *, const bool *);
json_t *shape_vector(const struct node *, const int64_t *);

/* Returns any value as a short scalar, and null for NULL. A long list loses its beginning, and a long text its end. */
json_t *shape_brief(json_t *);
/* Returns the time of day of a hybrid clock's time (clocks.h), as "12:00:03.250". It leaves out the count. */
json_t *shape_hybrid(int64_t time);
/* Returns four hexadecimal digits that stand for a digest or a random number. */
json_t *shape_digest(uint64_t);
/*
 * Returns a short text for a command of kv_machine.h ("cas 0 3→4") or a transaction of txn.h ("r 1, w 2 5"), which may
 * be the member "txn" of an object. Any other object is named by its first member. NULL is "no-op".
 */
json_t *shape_command(json_t *);
/* The same for a command of kv_register.h, whose key is passed separately. */
json_t *shape_command_at(const char *key, json_t *command);
/* The same for the first of `count` commands: "write 0 3 +2", or "empty". */
json_t *shape_batch(json_t *first, size_t count);
/* The same for an array of requests that each have a "command". */
json_t *shape_requests(json_t *);

/* Returns the index of the first entry to show, for a log with the entries from `first` to `last`. */
int64_t shape_log_first(int64_t first, int64_t last);
/* Returns a log. Steals the array of its entries, which begins at index `first`. */
json_t *shape_log(json_t *entries, int64_t first, int64_t committed);

struct shape_key {
	const char *text;
	size_t length;
	void *item;
};

/*
 * Chooses the highest of many keys. Longer keys are higher, so numbers are in order. The workloads count their keys
 * upwards, so these are the newest, and all nodes choose the same ones. Set `most`, and zero the other members.
 */
struct shape_keys {
	size_t most; /* from 1 to SHAPE_CELLS */
	size_t offered, count;
	struct shape_key chosen[SHAPE_CELLS]; /* the lowest one first */
};

/* Offers a key, with whatever belongs to it. Neither is copied. */
void shape_keys_offer(struct shape_keys *, const char *key, void *item);

/*
 * The following functions add the member `name` to a description, and return that same description. If they leave
 * something out, a further member "NAME_omitted" says how many items were left out.
 */

/* Adds an array or object (stolen) that has some of `total` items. */
json_t *shape_add_some(json_t *description, const char *name, json_t *some, size_t total);
/* Adds the last items of an array, as a set. */
json_t *shape_add_set(json_t *description, const char *name, json_t *array);

/* Returns what to show for one member of an object. */
typedef json_t *shape_member_fn(void *arg, const char *key, json_t *value);
/* Adds the `most` highest keys of an object, as struct shape_keys chooses them. A NULL object has no keys. */
json_t *shape_add_keys(
    json_t *description, const char *name, json_t *object, size_t most, shape_member_fn *, void *arg);
/* The same as a vector of brief values. If `values` is not an object, it is added as one brief value. */
json_t *shape_add_values(json_t *description, const char *name, json_t *values);

/*
 * `eddy play` draws two members of a description as lines between the nodes. "neighbours" are fixed, and decide
 * where the nodes are placed. "links" are the connections that the algorithm has chosen, such as a parent. It is
 * enough that one end names the other.
 */
typedef bool shape_peer_fn(struct node *, int peer);
/* Adds "neighbours": the peers that pass the test. */
json_t *shape_add_neighbours(json_t *description, struct node *, shape_peer_fn *);
/* Adds "neighbours" for a star around the node with this index. */
json_t *shape_add_star(json_t *description, const struct node *, int hub);
/* Adds "links", with one peer. The list is empty unless `peer` is the index of another node. */
json_t *shape_add_link(json_t *description, const struct node *, int peer);

#endif
