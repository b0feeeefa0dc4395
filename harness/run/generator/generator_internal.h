/* What the modules of the generator share. */
#ifndef GENERATOR_INTERNAL_H
#define GENERATOR_INTERNAL_H

#include "generator.h"
#include "harness/run/adversary/adversary.h"
#include "harness/run/faults/lasting.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/judge/liveness.h"
#include "harness/run/questions/asking.h"
#include "harness/run/questions/survivors.h"
#include "harness/run/test.h"
#include "harness/run/workload/workload.h"
#include "harness/value/random.h"

/* Lasting faults get so long to do their harm before the liveness phase begins: more than an election takes. */
#define CORE_SETTLE_NS (5 * S_NS)

struct worker {
	struct generator *generator;
	int index, node;
	struct client *client;
	bool replace; /* its client is replaced before the next operation */
	bool chases;  /* its operation chases another one, and is not chased in turn */
	bool crowds;  /* it begins an operation at `reaction_due` */
	/* For its one final operation: how often that has failed, and when it is due; NEVER: it is done. */
	int final_failures;
	int64_t final_due;
};

/* How far the main phase has come with the faults that last. */
struct lasting_progress {
	bool has_begun;
	struct random random;
	enum lasting_kind kind;
	int left;              /* so many faults are yet to be ordered */
	int64_t sent, sent_at; /* the messages in the last turn of a node that is about to be killed, and its time */
};

struct generator {
	struct clients *clients;
	struct loop *loop;
	struct net *net;
	const struct test_options *options;
	struct history *history;
	loop_fn *done;
	void *arg;

	struct generator_progress progress;
	struct random random;
	void *state; /* the workload's generator state */
	int64_t cutoff, gap_ns, due;
	int64_t reaction_due; /* NEVER: no reaction waits */
	int64_t recovery_began, final_cutoff;
	int64_t first_cutoff;    /* of the final phase, before any extension */
	uint64_t message_budget; /* of the main phase; 0: it has none */
	bool advancing;          /* generator_advance() is running */
	unsigned healed;         /* the kinds of faults that have ended for good */
	bool exhausted, over;    /* the workload has no operation left; the main phase is over */
	struct nemesis nemesis;
	struct adversary *adversary; /* NULL: there is none, or the main phase has ended */
	struct lasting_progress lasting;
	struct liveness liveness;
	struct survivor_check *survivors; /* NULL: there are no survivors to check */
	enum { STEP_PROBES, STEP_BEFORE_PROBES, STEP_AFTER_PROBES } liveness_step;
	struct asking asking;
	struct client_patterns patterns;
	const struct opening_op *opening; /* the next one; may be NULL */
	bool has_outlasted_list;          /* the liveness phase has needed more probes than were recorded */
	int probed;                       /* the worker that the liveness phase asks next */
	uint64_t timer;

	struct worker *workers;
	int *free, free_count; /* the numbers of the workers without an operation under way */
	bool *is_free;
	bool *alone; /* all false, except within generator_draw_for() */
	int64_t *processes;
	int turn; /* whose turn it is: the number of a worker, or `concurrency` for the nemesis */
	struct generator_answers *answers;

	struct op_list drawn;    /* the operations that were drawn in advance */
	struct op_cursor listed; /* its list is NULL if operations come from the workload */
	size_t traced;           /* how many entries of the history have been traced */
	bool held;               /* between generator_hold() and generator_release() */
};

/* ---- generator.c ------------------------------------------------------------------- */

/* Does everything that is due. Called after each timer and completion. */
void generator_advance(void *);
/*
 * Calls generator_advance() at this time, unless an operation completes before. Returns false always, for "the phase is
 * not over".
 */
bool generator_wake_at(struct generator *, int64_t time);
/* Ends all faults but those of the kinds in `lasting` (FAULT_BIT), unless it has done that already. */
void generator_heal(struct generator *, unsigned lasting);
/* Stops the adversary, if there is one. */
void generator_end_adversary(struct generator *);

/* ---- generator_op.c ------------------------------------------------------------------ */

int64_t generator_elapsed(const struct generator *); /* nanoseconds since the start */
/* Notes in the history which faults have acted by now. */
void generator_note_touches(struct generator *, int64_t now);
/* Traces the new entries of the history, if tracing is on, and tells the spectator of them. */
void generator_trace(struct generator *);
void generator_prepare(struct generator *, struct worker *); /* opens its client if it needs a new one */
void generator_invoke(struct generator *, struct worker *, const struct op_template *, bool final);
/* Gives a free worker a copy of a question. In the history the operation has the key `mark`. */
void generator_ask(struct generator *, struct worker *, const struct question *, const char *mark);
/* Draws an operation as if only this worker were free. Returns false if the workload has none left. */
bool generator_draw_for(struct generator *, const struct worker *, struct op_template *);

/* Moves the turn on by one. Called for every operation and fault, whoever does it. */
void generator_next_turn(struct generator *);
bool generator_may_do(const struct op_template *, int worker);
/* Indexes in `free`: of the next worker in turn that may do the operation, of a random one, and of a given one. */
int generator_place(const struct generator *, const struct op_template *);
int generator_any_place(struct generator *);
int generator_place_of(const struct generator *, const struct worker *);
/* Removes the worker at this index from the free ones and returns it, since it gets an operation. */
struct worker *generator_take(struct generator *, int place);

/* ---- generator_list.c ---------------------------------------------------------------- */

void list_begin(struct generator *);
bool list_is_given(const struct generator *);
bool list_has_probes(const struct generator *); /* the operations of the liveness phase are listed, too */
bool list_has_finals(const struct generator *); /* the operations of the final phase are listed, too */
/* Returns the index in `free` of the worker that has the first listed operation; -1: none has one. */
int list_place(struct generator *, bool final_phase);
int64_t list_due(struct generator *); /* when the next listed operation is due; NEVER: none is left */
bool list_is_due(struct generator *);
bool list_is_done(struct generator *);
void list_invoke(struct generator *, struct worker *, bool final_phase);

/* ---- generator_opening.c -------------------------------------------------------------- */

void opening_begin(struct generator *);
/* Begins the next operation of the opening, or postpones it. Returns false if none is left. */
bool opening_act(struct generator *);

/* ---- generator_reaction.c ------------------------------------------------------------- */

/* These may set `reaction_due`, when reaction_act() is to be called. */
void reaction_to_answer(struct generator *, struct worker *, const struct op *);
void reaction_to_fault(struct generator *, const struct fault_event *);
void reaction_act(struct generator *);

/* ---- generator_lasting.c -------------------------------------------------------------- */

/* For when the main phase would be over. Returns whether it goes on, with faults that last. */
bool lasting_prolong(struct generator *);

/* ---- questions/probes.c ---------------------------------------------------------------- */

void probing_begin(struct generator *); /* also ends the faults that do not last */
/* For when a step of the phase has asked its last question. Returns whether another step has begun. */
bool probing_continues(struct generator *);

/* ---- questions/finals.c ---------------------------------------------------------------- */

void final_begin(void *);

#endif
