/* Decides when a round begins and which questions it has, and gives these to the workers. */
#include "inspection.h"

#include <sys/param.h>

#include "harness/check/fault_free.h"
#include "harness/run/generator/generator_internal.h"
#include "harness/run/judge/followers.h"
#include "harness/run/judge/judge.h"

/* While the nodes get no further, the pause between two rounds doubles, up to this part of the patience. */
#define FIRST_PAUSE_NS (100 * MS_NS)
#define PAUSE_MAX_PART 30
/*
 * Such a round has only this many questions for each node. After a failed test it has this many in all, since only the
 * time matters at which the last node catches up. The last round has all questions again.
 */
#define WAITING_QUESTIONS 2

#define CONFIRMING_QUESTIONS 16 /* for each node, at least */

/* Simulated time is cheap, so nodes that back off for long get so many times the settling time. */
#define SIMULATED_PATIENCE 6

/* ---- whether there is one ------------------------------------------------------------------ */

/* It is of no use to ask a liar. Under the name `maelstrom` a test takes no longer than it does there. */
static bool
may_ask(const struct generator *g)
{
	const struct test_options *o = g->options;

	return test_has_rules(o) && o->scheduler == NULL && (judging_is_strict(&o->check) || !o->called_maelstrom) &&
	       g->progress.phase == PHASE_DONE && !history_excuses(g->history, EXCUSE_ANYTHING);
}

/* ---- rounds -------------------------------------------------------------------------------- */

static int64_t
recovery_ns(const struct inspection *in)
{
	return (int64_t)(in->options.recovery_s * (double)S_NS);
}

/* Only a new low counts, so that nodes whose answers go back and forth come to an end. */
static bool
is_new_low(uint64_t *least, uint64_t amount)
{
	const bool is_lower = amount < *least;

	if (is_lower || *least == 0)
		*least = amount;
	return is_lower;
}

/* The errors may grow in spite of progress, if a node answers what it has rejected before. The questions do not. */
static void
note_progress(struct inspection *in)
{
	uint64_t wrong = in->review.error_count > 0 ? in->review.lacking : 0;

	for (size_t i = 0; i < in->review.error_count; i++)
		wrong += in->review.errors[i].count;
	if (is_new_low(&in->least_wrong, wrong))
		in->progressed = generator_elapsed(in->generator);
	if (is_new_low(&in->least_open, wrong > 0 ? in->review.question_count : 0))
		in->progressed = generator_elapsed(in->generator);
}

static void
review(struct inspection *in)
{
	review_free(&in->review);
	review_begin(&in->review, in->generator->history, &in->options, in->from);
	in->review.only_missing = in->has_failed;
	review_final_state(&in->review, &in->generator->options->workload->rules);
	note_progress(in);
	in->asked = in->review.question_count;
	in->next = review_array(&in->review, in->review.nodes.count, sizeof(*in->next));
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
	in->options = judge_options(o);
	in->options.nodes = o->cluster.nodes;
	in->generator = g;
	in->has_failed = has_failed;
	in->least_wrong = in->least_open = 0;
	in->patience_ns = fault_free_begin(&in->options).settle_ns * (is_simulated ? SIMULATED_PATIENCE : 1);
	in->pace = (struct pace){
	    .due = generator_elapsed(g), .least_ns = FIRST_PAUSE_NS, .most_ns = in->patience_ns / PAUSE_MAX_PART};
	in->recovery_began = g->progress.final_from != SIZE_MAX ? g->recovery_began : in->pace.due;
	in->from = MIN(g->progress.final_from, g->history->count);
	if (test_checker_is_blind(o) && is_simulated && !in->has_failed) {
		in->pace.due = MAX(in->pace.due, in->recovery_began + recovery_ns(in));
		in->from = g->history->count;
	}
	in->pace.deadline = in->pace.due + in->patience_ns;
	review(in);
	in->outcome = in->asked > 0 ? INSPECTION_NONE : INSPECTION_FINISHED;
	return in->asked > 0;
}

/* Notes how long after the last fault or write the review still has an error, and when that is gone. */
static void
note_delay(struct inspection *in)
{
	const struct review_error *error = review_gravest(&in->review);
	const int64_t delay = in->pace.due - MAX(in->recovery_began, in->review.written);

	if (error == NULL) {
		if (in->caught_up == 0 && in->silent == NULL && (!in->has_failed || in->review.question_count == 0))
			in->caught_up = generator_elapsed(in->generator);
		return;
	}
	if (in->late == NULL || in->has_failed)
		in->caught_up = 0;
	if (in->late == NULL && delay >= fault_free_begin(&in->options).settle_ns)
		in->late = value_copy(&in->generator->history->arena, error->example);
	if (in->doubt == DOUBT_NONE && delay >= recovery_ns(in))
		in->doubt = DOUBT_OPEN;
}

/* Forgets all answers so far, and asks for everything at this time. */
static void
begin_anew(struct inspection *in, int64_t time)
{
	in->from = in->generator->history->count;
	in->pace.due = time;
	in->pace.deadline = time + in->patience_ns;
	review(in);
}

/* No question is left. Returns whether there is another round all the same. */
static bool
confirm(struct inspection *in)
{
	if (in->doubt == DOUBT_NONE || in->review.error_count > 0)
		return false;
	if (in->doubt == DOUBT_OPEN) {
		in->doubt = DOUBT_CONFIRMING;
		in->confirmed_from = in->generator->history->count;
	}
	if ((in->generator->history->count - in->confirmed_from) / 2 >= CONFIRMING_QUESTIONS * in->review.nodes.count)
		return false;
	begin_anew(in, generator_elapsed(in->generator));
	return in->asked > 0;
}

/* An error has come back. Returns whether the nodes get time for another try. */
static bool
forgive_relapse(struct inspection *in)
{
	if (in->doubt == DOUBT_LAST_CHANCE)
		return false;
	in->doubt = DOUBT_LAST_CHANCE;
	in->confirmed_from = in->generator->history->count;
	in->caught_up = 0;
	begin_anew(in, generator_elapsed(in->generator) + in->patience_ns);
	return true;
}

/* While nodes make progress, nothing is lost. Progress right at the start has had nearly all of the patience since. */
static void
extend_deadline(struct inspection *in)
{
	const int64_t deadline = in->progressed + in->patience_ns;

	if (deadline - in->pace.deadline > in->pace.most_ns)
		in->pace.deadline = deadline;
}

/* Plans the next round, after one that had so many questions open. Returns false if there is none. */
static bool
plan_round(struct inspection *in, size_t were_open)
{
	const int64_t now = generator_elapsed(in->generator);

	if (in->review.question_count == 0)
		return confirm(in);
	if (in->review.error_count > 0 && in->doubt >= DOUBT_CONFIRMING)
		return forgive_relapse(in);
	extend_deadline(in);
	if (in->review.error_count == 0 && in->silent == NULL) {
		in->pace.deadline = now + in->patience_ns;
		in->pace.pause_ns = 0;
		in->pace.due = now;
	} else if (in->review.question_count < were_open) {
		in->pace.due = now;
	} else if (pace_repeat(&in->pace, now)) {
		in->pace.due = MAX(now, MIN(in->pace.due, in->pace.deadline));
		if (in->pace.due < in->pace.deadline)
			in->asked = MIN(in->asked, WAITING_QUESTIONS * (in->has_failed ? 1 : in->review.nodes.count));
	} else {
		return false;
	}
	return true;
}

static int64_t
end_round(void *arg)
{
	struct inspection *in = arg;
	const size_t were_open = in->review.question_count;

	in->rounds++;
	review(in);
	note_delay(in);
	if (!plan_round(in, were_open)) {
		in->outcome = in->silent != NULL && in->asked > 0 ? INSPECTION_UNANSWERED : INSPECTION_FINISHED;
		return NEVER;
	}
	in->silent = NULL;
	return in->rounds < INSPECTION_ROUNDS_MAX ? in->pace.due : NEVER;
}

void
inspection_free(struct inspection *in)
{
	review_free(&in->review);
}

/* ---- workers ------------------------------------------------------------------------------- */

/* A worker asks its own node. If there are more nodes than workers, they share the others. */
static const struct question *
take_question(struct inspection *in, const struct worker *worker)
{
	const size_t nodes = in->review.nodes.count;

	for (size_t node = (size_t)worker->index % nodes; node < nodes;
	     node += (size_t)in->generator->options->concurrency)
		while (in->next[node] < in->asked)
			if (in->review.questions[in->next[node]++].node == node)
				return &in->review.questions[in->next[node] - 1];
	return NULL;
}

/*
 * A node that fails one question is spared the others of that round, since each might take as long as a time-out. But a
 * mere rejection does not end the round at the deadline, which must see any progress.
 */
static void
learn(void *arg, struct worker *worker, const struct op *op)
{
	struct inspection *in = arg;

	if (op->type == OP_OK)
		return;
	in->silent = op->node;
	in->has_asked_follower = followers_refuse(in->generator->options->workload, op);
	in->unanswered = op->index;
	if (op->type != OP_FAIL || op->timed_out || in->review.error_count == 0 || in->pace.due < in->pace.deadline)
		in->next[worker->node] = in->asked;
}

static int64_t
ask(void *arg)
{
	struct inspection *in = arg;
	struct generator *g = in->generator;
	const struct question *question;

	for (int i = 0; i < g->options->concurrency; i++)
		while (g->is_free[i] && (question = take_question(in, &g->workers[i])) != NULL)
			generator_ask(g, &g->workers[i], question, CHECK_QUESTION_KEY);
	return NEVER;
}

void
inspection_begin(struct inspection *in, struct history *history)
{
	static const struct question_source source = {.ask = ask, .learn = learn, .end_round = end_round};
	struct generator *g = in->generator;

	in->outcome = INSPECTION_UNFINISHED;
	g->history = g->nemesis.history = history;
	note_delay(in);
	generator_heal(g, 0);
	asking_begin(g, &source, in, in->pace.due);
	asking_wake_at(g, 0);
}
