/*
 * What the two transactional workloads share: the generator (elle.txn/wr-txns)
 * and the client (maelstrom.workload.txn-list-append, txn-rw-register). They
 * differ in what a write is called and in what a read may return.
 */
#ifndef TXN_WORKLOAD_H
#define TXN_WORKLOAD_H

#include "harness/run/workload/key_pool.h"
#include "harness/run/workload/workload.h"

/* What the generator remembers. */
struct txn_state {
	struct key_pool keys;
};

struct txn_kind {
	const char *write; /* "append" or "w" */
	bool lists;        /* a read returns a list, or null */
};

/* The schema of a transaction whose writes have this keyword. */
#define TXN_SCHEMA(write)                                                                   \
	OP_LIST({OP_CHOICE({OP_TUPLE({OP_KEYWORD(":r")}, {OP_ORDERED("a key")}, {OP_NIL})}, \
	    {OP_TUPLE({OP_KEYWORD(write)}, {OP_ORDERED("a key")}, {OP_ORDERED("a value")})})})

/* A transaction of one operation to --max-txn-length of them. */
bool txn_generate(const struct txn_kind *, struct txn_state *, struct random *, struct arena *,
    const struct test_options *, struct op_template *);
/* A `skip` of a workload. */
void txn_skip(void *state, struct arena *, const struct test_options *, const char *f, const struct value *txn);
/* Returns the transaction [[f key value]]. */
const struct value *txn_of_one(struct arena *, const char *f, const struct value *key, const struct value *);
/* A `read_back` of a workload: reads the key of the last write, or else of the first read. */
bool txn_read_back(struct arena *, const struct op *, struct op_template *);
/* Limits of --key-count and --max-txn-length; a `refuse` of a workload. */
const char *txn_refuse(struct arena *, const struct test_options *);
/* Transactions that read, and those that write. Either alone shows no anomaly. */
extern const struct subkind txn_subkinds[];
/* The errors that a right node may give without faults. */
extern const struct allowed_error txn_allowed_errors[];

/* Sends the operation's transaction; `answered` is called with a reply and passes it on to txn_answered(). */
void txn_invoke(struct call *, call_fn *answered);
void txn_answered(const struct txn_kind *, struct call *, const struct value *reply);
/* What a reply promises, for the explainer. */
extern const struct meaning txn_promises[];
/* What a pass has shown. */
extern const struct checked_promise txn_checked[];

/* ---- final_state.c ---- */

/* The rule `end` and the `checker_is_blind` of both workloads (harness/run/workload/rules.h). */
rule_fn txn_judge_end;
bool txn_checker_is_blind(const struct check_options *);

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects txn_list_effects, txn_register_effects;

#endif
