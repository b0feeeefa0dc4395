/*
 * Transactions over registers: what the files of this checker share. It knows which transactions
 * read and wrote each version of a key, and which versions are known to follow each other.
 *
 * A version is a value that was written to a key or read from it, or the key's initial state nil. No
 * value is written to a key twice, so a read tells which transaction wrote the value. But unlike a
 * list, it does not tell which values came before. That has to be inferred, and often it cannot be.
 */
#ifndef RW_REGISTER_H
#define RW_REGISTER_H

#include "elle_internal.h"

/* What a transaction did to a key, as far as it matters to others. */
struct rw_access {
	uint32_t key;
	uint32_t read;  /* the version that it read before it wrote one; ELLE_NONE: none, or the outcome is unknown */
	uint32_t write; /* the last version that it wrote; ELLE_NONE: none */
};

/* Transactions by version. Those of version v are txns[first[v]] ... txns[first[v + 1] - 1]. */
struct rw_index {
	size_t *first;
	uint32_t *txns;
};

struct rw_register {
	struct elle *elle;
	bool sequential_keys, linearizable_keys;
	const struct value *first_value; /* what every key holds at first, beside nil; NULL: nothing */
	uint32_t initial;  /* the initial version of key k has the number initial + k; other numbers are Elle's */
	uint32_t versions; /* how many versions there are, with the initial ones */

	/*
	 * What transaction t did: accesses[access_first[t]] ... accesses[access_first[t + 1] - 1], sorted by
	 * key. A transaction that failed has none.
	 */
	struct rw_access *accesses;
	size_t *access_first;
	struct rw_index readers, writers; /* only transactions that succeeded */

	struct graph order; /* of versions: an edge leads from a version to a later one */
};

/*
 * Reads the history of rw->elle and fills in everything but `order`. Returns false and sets
 * rw->elle->error if the history is not one of registers.
 */
bool rw_read(struct rw_register *);
void rw_free(struct rw_register *);

/* The version that a micro-operation wrote or read. */
uint32_t rw_version(const struct rw_register *, const struct elle_mop *);
static inline bool
rw_is_initial(const struct rw_register *rw, uint32_t version)
{
	return version >= rw->initial && version != ELLE_NONE;
}
const struct value *rw_version_value(const struct rw_register *, uint32_t version);
/* What a transaction did to a key. NULL: nothing. */
const struct rw_access *rw_access_of(const struct rw_register *, uint32_t txn, uint32_t key);

/* ---- rw_register_reads.c: anomalies that need no graph ------------------------------------------ */

void rw_find_internal(const struct rw_register *);     /* :internal (elle.rw-register/internal-cases) */
void rw_find_dirty_reads(const struct rw_register *);  /* :G1a and :G1b (g1a-cases, g1b-cases) */
void rw_find_lost_updates(const struct rw_register *); /* :lost-update (elle.txn/lost-update-cases) */

/* ---- rw_register_versions.c: the order of versions ------------------------------------------- */

/* Links from one version to a later one. */
struct rw_links {
	struct graph_edge *items;
	size_t count, capacity;
};
void rw_link(struct rw_links *, uint32_t from, uint32_t to);

/* Infers rw->order. If an inference contradicts the ones before it, it is reported as :cyclic-versions and not used. */
void rw_order_versions(struct rw_register *);
/* Whether rw->order has a link from a version to the other one. */
bool rw_is_before(const struct rw_register *, uint32_t version, uint32_t other);

/* ---- rw_register_keys.c: the order of versions from the order of transactions ------------------- */

/* Adds what follows if each key by itself is sequentially consistent. */
void rw_link_sequential_keys(const struct rw_register *, struct rw_links *);
/* Adds what follows if each key by itself is linearizable. */
void rw_link_linearizable_keys(const struct rw_register *, struct rw_links *);

/* ---- rw_register_explain.c: why one transaction depends on another ------------------------------- */

extern const struct elle_workload rw_register_workload;

#endif
