/*
 * Finds anomalies of transactions through dependency graphs, as Elle does (Kingsbury and Alvaro,
 * "Elle: Inferring Isolation Anomalies from Experimental Observations", VLDB 2020).
 *
 * The idea: from what transactions wrote and read, one can often tell that one of them must have
 * come before another. Each such fact is an edge of a graph, and there are three types of them:
 *
 *	ww	the second one replaced what the first one wrote
 *	wr	the second one read what the first one wrote
 *	rw	the second one replaced what the first one read
 *
 * If the transactions behave as if they had run one after the other, no edge leads back in time, so
 * there is no cycle. A cycle proves that no such order exists. Its types of edges tell which weaker
 * models are broken, too. For example, a cycle of ww edges only is G0, which even read uncommitted
 * forbids, and one with two rw edges in a row is G2, which only serializability forbids. The names
 * are Adya's ("Weak Consistency", 1999). Stronger models also forbid cycles with edges for the order
 * within a process, or for real time.
 *
 * This is the part that all kinds of transactions share: it reads them from the history, keeps the
 * graph, adds process and realtime order, searches for cycles and makes the result. list_append.c
 * and rw_register.c infer which transactions depend on which.
 *
 * A checker calls these functions in this order:
 *
 *	elle_init()	chooses the consistency models
 *	elle_read()	reads transactions from the history
 *	elle_report()	adds an anomaly that needs no graph; call it for each one
 *	elle_link()	adds a dependency between two transactions
 *	elle_search()	adds process or realtime order where a model needs it,
 *			searches for cycles and reports them
 *	elle_result()	returns the result in Elle's form
 *	elle_free()
 *
 * It looks only for anomalies of single keys, not for those of predicates.
 */
#ifndef ELLE_H
#define ELLE_H

#include <stddef.h>
#include <stdint.h>

#include "consistency.h"
#include "harness/check/check.h"
#include "harness/check/graph.h"

#define ELLE_NONE      UINT32_MAX
#define ELLE_EDGES_MAX ((size_t)1 << 26) /* a power of two, as the capacity of their array is */

/* ---- transactions -------------------------------------------------------------- */

/*
 * A micro-operation: one read or write of a transaction. A version is a key together with a value;
 * versions are numbered from 0. A write has one version. A read of a list has a version for each
 * element, and a read of a register has one, or none if it returned nil.
 */
struct elle_mop {
	uint32_t key;        /* numbered from 0 */
	uint32_t first;      /* its versions are elle->elements[first] ... elements[first + count - 1] */
	uint32_t count : 30; /* a history's text has no room for more */
	bool write : 1;
	bool nil : 1; /* a read that returned nil; for lists, that differs from [] */
};

/* The micro-operations of one operation in the history: elle->mops[first] ... mops[first + count - 1]. */
struct elle_mops {
	uint32_t first, count;
};

/*
 * A transaction is one operation of a client, and one vertex of the graph. Transactions are
 * numbered in the order of their completions. Those that never completed come last, in the order of
 * their invocations.
 */
struct elle_txn {
	enum op_type type; /* the completion's type; OP_INVOKE: it never completed */
	int64_t process;
	uint32_t invoke, complete; /* positions in history->ops, or ELLE_NONE */
	struct elle_mops asked;    /* as invoked */
	struct elle_mops done;     /* as completed; none if it was not */
};

/* ---- dependencies ---------------------------------------------------------------- */

/* Types of edges. Each edge has a set of them. */
enum elle_type {
	ELLE_WW = 1 << 0, /* `to` wrote the version that follows one that `from` wrote */
	ELLE_WR = 1 << 1, /* `to` read what `from` wrote */
	ELLE_RW = 1 << 2, /* `to` wrote the version that follows one that `from` read (an anti-dependency) */
	ELLE_PROCESS = 1 << 3,
	ELLE_REALTIME = 1 << 4,
};
#define ELLE_DATA (ELLE_WW | ELLE_WR | ELLE_RW)

/* What differs between lists and registers. */
struct elle;
struct elle_workload {
	const char *write; /* the name of a write, "append" or "w"; a read is always "r" */
	bool lists;        /* a read returns a list of everything written, not just the last value */
	/* If an edge has several types, the first of these explains it. Process and realtime come after them. */
	enum elle_type priority[3];
	/*
	 * Explains why `to` depends on `from` by an edge of this type. The result is a map with
	 * :type and what Elle adds to it: :key, :value, :value', :a-mop-index and :b-mop-index.
	 */
	const struct value *(*explain)(struct elle *, uint32_t from, uint32_t to, enum elle_type);
	/*
	 * Writes such an explanation in words, such as "T2 appended 4 after T1 appended 3 to 5".
	 * `from` and `to` are the transactions' names.
	 */
	void (*render)(struct buffer *, const struct value *step, const char *from, const char *to);
};

/* ---- an analysis ------------------------------------------------------------------- */

struct elle {
	struct arena *arena; /* the result is allocated here */
	const struct history *history;
	const struct elle_workload *workload;
	void *state; /* for the workload's functions */
	const char *directory;
	bool latest;         /* options->latest_elle */
	uint64_t prohibited; /* anomalies that must not occur: those asked for, and those that the models forbid */
	uint64_t reportable; /* anomalies that the result shows: those, and ANOMALIES_UNKNOWN */

	struct elle_txn *txns;
	uint32_t *txn_at; /* by position in history->ops; ELLE_NONE: not an operation of a client */
	uint32_t txn_count;
	uint32_t completed; /* how many have completed; they are the first ones */
	struct elle_mop *mops;
	uint32_t mop_count;
	uint32_t *elements; /* the versions of all micro-operations */
	uint32_t element_count;

	const struct value *const *keys;
	uint32_t key_count;
	uint32_t *version_keys;
	const struct value **version_values;
	uint32_t version_count;

	struct graph_edge *edges; /* collected by elle_link(); elle_search() makes the graph of them */
	size_t edge_count, edge_capacity;
	bool has_dependencies; /* the graph does not count as empty, even without edges */
	struct graph graph;    /* made by elle_search(), if there is a cycle */

	/* For each anomaly, a list with a map for each occurrence; NULL: none. */
	struct value *anomalies[ANOMALY_COUNT];
	const char *error;          /* why the history cannot be judged; NULL: it can. In the arena */
	struct elle_reader *reader; /* for elle_read() */
};

/*
 * Prepares an analysis. All arguments are borrowed until elle_free(), the arena for as long as the
 * result is used. Without options->consistency_models the model is strict serializable. An unknown
 * name is an error, which makes elle_read() return false.
 */
void elle_init(struct elle *, struct arena *, const struct history *, const struct check_options *,
    const struct elle_workload *, void *state);
void elle_free(struct elle *);

/*
 * Reads all operations of clients. Returns false and sets elle->error where Elle would throw an
 * exception:
 * - a process invokes an operation while another one of it is open,
 * - a value is not a sequence of [f key value], or f is neither a read nor a write,
 * - a read of a list returned something that is neither a vector nor nil,
 * - the history is so long that numbers of 32 bits might not count everything in it.
 */
bool elle_read(struct elle *);
/* Whether the transaction took effect, or may have. */
static inline bool
elle_is_possible(const struct elle_txn *txn)
{
	return txn->type == OP_OK || txn->type == OP_INFO;
}
/* A new array in which every uint32_t is ELLE_NONE. Free it with free(). */
void *elle_array(size_t count, size_t size);
/* Sets elle->error, unless it is already set. Always returns false. */
bool elle_fail(struct elle *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* The result after an error: :valid? is :unknown, and :error has elle->error. */
const struct value *elle_failed(struct elle *);

static inline const struct elle_mop *
elle_mop(const struct elle *elle, struct elle_mops mops, uint32_t i)
{
	return &elle->mops[mops.first + i];
}
/* The transaction's completion as Jepsen shows it, or its invocation if it never completed. */
const struct value *elle_txn_value(const struct elle *, uint32_t txn);
const struct value *elle_mop_value(const struct elle *, uint32_t txn, uint32_t mop);

/*
 * Elle does not ask where a value came from. This applies check_overlooked() to the result if a transaction read a
 * value that no operation tried to write, and that is not options->initial. elle_read() must have succeeded.
 */
const struct value *elle_find_unwritten(const struct elle *, const struct value *result, const struct check_options *);

/* Adds an occurrence of an anomaly to the result. The value must live in the arena. */
void elle_report(struct elle *, enum anomaly, const struct value *);
/* Whether the result will show this anomaly. Other anomalies matter only because of the models that they rule out. */
bool elle_is_reportable(const struct elle *, enum anomaly);

void elle_link_slowly(struct elle *, uint32_t from, uint32_t to, enum elle_type); /* only for elle_link() */
/*
 * Adds a dependency: `to` depends on `from`. Does nothing if both are the same. More than
 * ELLE_EDGES_MAX dependencies are an error, which elle_result() reports.
 */
static inline void
elle_link(struct elle *elle, uint32_t from, uint32_t to, enum elle_type type)
{
	if (elle->edge_count < elle->edge_capacity) {
		elle->edges[elle->edge_count] = (struct graph_edge){from, to, type};
		elle->edge_count += from != to;
	} else if (from != to) {
		elle_link_slowly(elle, from, to, type);
	}
}
/*
 * Adds a dependency of a transaction on itself. By Elle's rules, such an edge only counts if the
 * transaction is also in a cycle with others.
 */
void elle_link_loop(struct elle *, uint32_t txn, enum elle_type);

/*
 * Searches the graph for cycles and reports them. The work is limited; if the limit is reached, the
 * result has a :cycle-search-timeout. Also writes the files of elle_write_files() if
 * elle->directory is set.
 */
void elle_search(struct elle *);

/*
 * The result: {:valid? true}; or elle_failed() after an error; or a map that has :anomaly-types,
 * :anomalies, :not, :also-not and :eddy/explanation, too.
 */
const struct value *elle_result(struct elle *);
/*
 * Explains the :anomalies of a result in words, as a vector of lines. For each kind of cycle, the
 * shortest one is explained as an example.
 */
const struct value *elle_explanation(const struct elle *, const struct value *anomalies);

#endif
