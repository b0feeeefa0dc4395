/*
 * Runs the operations and faults of a test, like Maelstrom's generator under
 * Jepsen's interpreter (maelstrom.core, jepsen.generator), and writes the
 * history. In the main phase operations of the workload are spread over all
 * workers, beside the nemesis, until the time limit. Then all faults end, and
 * after a silent recovery the workers do the final operations. A message
 * budget can end the main phase early.
 *
 * With the fault `membership`, the administrator first adds all nodes back (administrator.h).
 *
 * With --liveness eddy adds a phase before the recovery: faults end, and
 * operations go on until every node has done every kind of operation
 * (liveness.h), or for a limited time. They are in the history like any
 * others.
 *
 * With --core the main phase goes on for a while with faults that last (healthy_core.h).
 * The liveness phase then comes twice: for the nodes of the cores while these
 * faults stay in place, and for all nodes after they have ended. The check of the
 * survivors (survivors.h) surrounds the first of these.
 */
#ifndef GENERATOR_H
#define GENERATOR_H

#include "client_patterns.h"
#include "harness/check/fault_free.h"
#include "harness/cluster/client.h"
#include "harness/network/loop.h"
#include "harness/network/net.h"
#include "harness/run/faults/administrator.h"
#include "harness/run/faults/nemesis.h"
#include "harness/value/history.h"
#include "op_list.h"

struct generator;
struct test_options;
struct cluster;

/* Callbacks for every operation and fault, called as it begins. All arguments are borrowed. */
struct recorder {
	void (*op)(void *arg, const struct listed_op *);
	void (*fault)(void *arg, const struct fault_event *, const char *const *nodes);
	void (*end)(void *arg, int64_t time); /* the main phase has ended at this time */
	void *arg;
};

/* Whether a test applies the workload's rules (rules.h). Labs have figures instead, and a scenario may say no. */
enum inspects { INSPECTS_ALL, INSPECTS_NOTHING };

/* When clients do operations. */
struct schedule {
	double rate; /* operations per second, on average; 0: none */
	int64_t time_limit_s;
	double recovery_s;       /* the pause before the final operations */
	double liveness_s;       /* the longest duration of the liveness phase; 0: there is no such phase */
	uint64_t message_budget; /* the main phase ends after this many deliveries; 0: only with the time limit */
	uint64_t message_limit;  /* so many deliveries cut the run short; 0: see budget_message_limit() */
	unsigned patterns;       /* a set of CLIENT_PATTERN_BIT */
	int64_t opening_ms;      /* when clients begin, with the workload's `opening`; 0: at once, and without it */
	enum inspects inspects;

	/*
	 * The operations come from one of these. `operations`: a given list. draw_ops: a list of this many, drawn from
	 * the workload in advance. Neither (NULL and 0): the workload, one by one.
	 */
	const struct op_list *operations;
	int64_t draw_ops;
	const struct recorder *recorder; /* may be NULL */
};

/* The progress of a run, to be shown to people. */
struct generator_progress {
	enum { PHASE_MAIN, PHASE_MEMBERS, PHASE_LIVENESS, PHASE_RECOVERY, PHASE_FINAL, PHASE_DONE } phase;
	int64_t started; /* when the generator started, on the loop's clock */
	uint64_t invoked, ok, fail, info;
	size_t final_from; /* index in the history where the final phase begins; SIZE_MAX: it has not begun */

	/* Maelstrom's final phase ends after a failed or late operation, and ours goes on. These note that moment. */
	bool is_past_maelstrom;
	const char *asker, *service; /* of a request to a service that was in flight then; NULL: none was */
};

/* How many operations of one node's workers ended with and without an answer. */
struct generator_answers {
	uint64_t answered, unanswered;
};

/*
 * Starts the generator at once. Calls done(arg) when the last operation has completed. The caller owns the history.
 * `cluster` is what faults of nodes act on; it may be NULL if there are none. Free it with generator_free().
 */
struct generator *generator_start(
    struct clients *, struct cluster *, const struct test_options *, struct history *, loop_fn *done, void *arg);
/* These show the generator's state. Pointers are valid until it is freed. */
const struct generator_progress *generator_progress(const struct generator *);
struct generator_answers generator_answers(const struct generator *, int node);
const struct nemesis *generator_nemesis(const struct generator *);
/* Returns whether any fault so far gives this excuse. */
bool generator_excuses(struct generator *, enum excuse);
/* Calls nemesis_aftermath(). */
void generator_note_aftermath(struct generator *, const char *text);
/* Returns how many of the listed operations have not begun. */
size_t generator_ops_left(const struct generator *);

/*
 * For a controlled scheduler, right after generator_start(), with listed operations. generator_hold() opens the
 * workers' clients and stops the generator. From then on a worker begins its next operation only by generator_do(),
 * which generator_can() must allow. After generator_release() the generator continues by itself.
 */
void generator_hold(struct generator *);
bool generator_can(struct generator *, int worker);
void generator_do(struct generator *, int worker);
void generator_release(struct generator *);

/* Returns the result of the liveness phase, {:valid? ...}, in the arena; NULL if there was none. */
const struct value *generator_liveness(const struct generator *, struct arena *);
/* Returns what the administrator has achieved. It is all zero without the fault `membership`. */
struct administration generator_administration(const struct generator *);
/* Closes the workers' clients and frees the generator. Operations under way are dropped. NULL is allowed. */
void generator_free(struct generator *);

#endif
