/* Decides when a round begins and which questions it has, and gives these to the workers. */
#include "inspection.h"

#include <sys/param.h>

#include "generator_internal.h"
#include "harness/check/calm.h"

/* While the nodes get no further, the pause between two rounds doubles within these limits, ... */
#define FIRST_PAUSE_NS (100 * MS_NS)
#define PAUSE_MAX_NS   (2 * S_NS)
/* ... and a round has only so many questions for each node. The last round has all of them again. */
#define WAITING_QUESTIONS 2

#define ROUNDS_MAX 2000 /* a node may show a long log message by message */

/* Simulated time is cheap, so nodes that back off for long get so many times the settling time. */
#define SIMULATED_PATIENCE 6

/* The faults after which the line `inspect` of a scenario has no effect. */
#define DESTRUCTIVE                                                                                      \
	(FAULT_BIT(FAULT_KILL) | FAULT_BIT(FAULT_DISK) | FAULT_BIT(FAULT_CLOCK) | FAULT_BIT(FAULT_LIE) | \
	    FAULT_BIT(FAULT_TIMER))

/* ---- whether there is one ------------------------------------------------------------------ */

bool
inspection_is_wanted(const struct test_options *o)
{
	const struct workload_rules *rules = &o->workload->rules;

	if (o->schedule.inspects == INSPECTS_MISSING)
		return test_checker_is_blind(o);
	return o->schedule.inspects == INSPECTS_ALL && (rules->answers.apply != NULL || rules->end.apply != NULL);
}

static bool
had_fault(const struct nemesis *nemesis, unsigned kinds)
{
	for (size_t i = 0; i < nemesis->done.count; i++)
		if (nemesis->done.events[i].start && (FAULT_BIT(nemesis->done.events[i].kind) & kinds) != 0)
			return true;
	return false;
}

/* Under the name `maelstrom` a test takes no longer than it does there. And it is of no use to ask a liar. */
static bool
may_ask(const struct generator *g)
{
	const struct test_options *o = g->options;

	return inspection_is_wanted(o) && g->progress.phase == PHASE_DONE && o->scheduler == NULL &&
	       (o->check.strict || !o->called_maelstrom) &&
	       !had_fault(&g->nemesis, o->schedule.inspects == INSPECTS_ALL ? FAULT_BIT(FAULT_LIE) : DESTRUCTIVE);
}

/* ---- rounds -------------------------------------------------------------------------------- */

static void
review(struct inspection *in, const struct generator *g)
{
	review_free(&in->review);
	review_begin(&in->review, g->history, &in->options, in->from);
	in->review.only_missing = in->only_missing;
	review_final_state(&in->review, &g->options->workload->rules);
	in->asked = in->review.question_count;
	in->next = review_array(&in->review, in->review.nodes.count, sizeof(*in->next));
	in->ended = generator_elapsed(g);
	if (in->asked == 0)
		in->outcome = INSPECTION_FINISHED;
}

/*
 * Nodes may agree now, and differ once the messages of the test have arrived. So where reads may be stale, a simulation
 * waits for the recovery first. In real time every test would take that much longer.
 */
bool
inspection_prepare(struct inspection *in, struct generator *g, bool has_failed)
{
	const struct test_options *o = g->options;
	const bool is_simulated = loop_is_virtual(g->loop);

	if (!may_ask(g))
		return false;
	in->options = run_check_options(o);
	in->options.nodes = o->cluster.nodes;
	in->only_missing = has_failed || o->schedule.inspects == INSPECTS_MISSING;
	in->patience_ns = calm_begin(&in->options).settle_ns * (is_simulated ? SIMULATED_PATIENCE : 1);
	in->due = generator_elapsed(g);
	in->quiet_since = g->progress.final_from != SIZE_MAX ? g->recovery_began : in->due;
	in->from = MIN(g->progress.final_from, g->history->count);
	if (test_checker_is_blind(o) && is_simulated && !in->only_missing) {
		in->due = MAX(in->due, in->quiet_since + (int64_t)(o->schedule.recovery_s * (double)S_NS));
		in->from = g->history->count;
	}
	in->deadline = in->due + in->patience_ns;
	review(in, g);
	return in->asked > 0;
}

/* The review has an error that nodes have shown at this time. */
static void
note_lateness(struct inspection *in, const struct generator *g, int64_t time)
{
	const struct review_error *error = review_gravest(&in->review);

	if (error != NULL && time - in->quiet_since >= calm_begin(&in->options).settle_ns)
		in->late = arena_printf(&g->history->arena, "%s", value_get(error->example, "title")->text);
}

void
inspection_begin(struct inspection *in, struct generator *g, struct history *history)
{
	in->outcome = INSPECTION_UNFINISHED;
	g->inspection = in;
	g->history = g->nemesis.history = history;
	note_lateness(in, g, in->ended);
	generator_heal(g, 0);
	generator_wake_at(g, loop_now(g->loop));
}

/* Reviews the answers of a round, and plans the next one. Returns false if there is none. */
static bool
next_round(struct inspection *in, const struct generator *g)
{
	const size_t were_open = in->review.question_count;
	const int64_t now = generator_elapsed(g);

	review(in, g);
	note_lateness(in, g, in->due);
	if (++in->rounds == ROUNDS_MAX || in->outcome == INSPECTION_FINISHED)
		return false;
	if (in->review.error_count == 0 && in->silent == NULL) {
		in->deadline = now + in->patience_ns;
		in->pause_ns = 0;
		in->due = now;
	} else if (in->review.question_count < were_open) {
		in->due = now;
	} else if (in->due < in->deadline) {
		in->pause_ns = MIN(MAX(2 * in->pause_ns, FIRST_PAUSE_NS), PAUSE_MAX_NS);
		in->due = MAX(now, MIN(now + in->pause_ns, in->deadline));
		if (in->due < in->deadline)
			in->asked = MIN(in->asked, WAITING_QUESTIONS * in->review.nodes.count);
	} else {
		in->outcome = in->silent != NULL ? INSPECTION_UNANSWERED : INSPECTION_FINISHED;
		return false;
	}
	in->silent = NULL;
	return true;
}

void
inspection_free(struct inspection *in)
{
	review_free(&in->review);
}

/* ---- workers ------------------------------------------------------------------------------- */

/* A worker asks its own node. If there are more nodes than workers, they share the others. */
static const struct question *
take_question(struct inspection *in, const struct generator *g, const struct worker *worker)
{
	const size_t nodes = in->review.nodes.count;

	for (size_t node = (size_t)worker->index % nodes; node < nodes; node += (size_t)g->options->concurrency)
		while (in->next[node] < in->asked)
			if (in->review.questions[in->next[node]++].node == node)
				return &in->review.questions[in->next[node] - 1];
	return NULL;
}

static void
ask(struct generator *g, struct worker *worker, const struct question *question)
{
	static const struct value none = {.type = VALUE_MAP};
	struct arena *arena = &g->history->arena;
	const struct value *extra = question->extra != NULL ? value_copy(arena, question->extra) : &none;
	const struct op_template next = {.f = question->f,
	    .value = question->value != NULL ? value_copy(arena, question->value) : NULL,
	    .extra = check_with(arena, extra, RULES_QUESTION_KEY, &value_true)};

	if (question->needs_new_process || worker->node != (int)question->node)
		g->processes[worker->index] += g->options->concurrency;
	worker->node = (int)question->node;
	if (question->writes)
		g->inspection->quiet_since = generator_elapsed(g);
	generator_invoke(g, generator_take(g, generator_place_of(g, worker)), &next, false);
}

/* A node that fails one question is spared the others of that round, since each might take as long as a time-out. */
void
inspection_learn(struct generator *g, const struct worker *worker, const struct op *op)
{
	if (op->type == OP_OK)
		return;
	g->inspection->silent = op->node;
	g->inspection->next[worker->node] = g->inspection->asked;
}

bool
inspection_is_over(struct generator *g)
{
	struct inspection *in = g->inspection;
	const struct question *question;

	do {
		if (generator_elapsed(g) < in->due)
			return generator_wake_at(g, g->progress.started + in->due);
		for (int i = 0; i < g->options->concurrency; i++)
			while (g->is_free[i] && (question = take_question(in, g, &g->workers[i])) != NULL)
				ask(g, &g->workers[i], question);
		if (g->free_count < g->options->concurrency)
			return generator_wake_at(g, NEVER);
	} while (next_round(in, g));
	return true;
}
