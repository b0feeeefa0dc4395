/* Asks the survivors, in rounds. In a round, the first worker of each survivor goes through the keys in order. */
#include "survivors.h"

#include <sys/param.h>

#include <stdlib.h>

#include "harness/run/generator/generator_internal.h"
#include "harness/run/judge/judge.h"
#include "memory.h"
#include "survivors_keys.h"

#define NEW_KEYS    16 /* a lost node is likely to own one of these, however few keys the clients have used */
#define SHARED_KEYS 4  /* all survivors write the last so many keys; for the others they take turns */

#define FRESH_STEP 1000000 /* fresh values begin so far above those of the clients, who go on afterwards */

/* After a failure or a disagreement the pause doubles, up to this part of the time of --liveness. */
#define FIRST_PAUSE_NS (200 * MS_NS)
#define PAUSE_MAX_PART 8

#define ROUNDS_MAX 400 /* a node may make up new items for ever */

/* The client of one survivor. Times are on the clock of the history. */
struct asker {
	size_t key; /* it has finished the keys before this one */
	struct pace pace;
	int failures; /* of its current question */
	size_t first_failure;
	size_t pages; /* the reads of its current log */
};

struct survivor_check {
	struct generator *generator;
	struct effects effects;
	struct asker *askers; /* by node */
	struct random random;
	int64_t patience_ns;
	size_t pages_max; /* a log with more pages than there were operations may never end */
	int64_t fresh;
	int64_t questions;

	bool is_writing;
	void (*plan_writes)(struct survivor_check *); /* for when the survivors agree; NULL: the step ends then */
	int rounds;
	struct pace pace; /* of the rounds */
	uint64_t least_wrong;
	size_t item_count;

	struct review review;
	bool has_failed; /* the review says how */
};

static int
node_count_of(const struct survivor_check *s)
{
	return s->effects.outage.node_count;
}

static void
renew_review(struct survivor_check *s)
{
	review_free(&s->review);
	review_begin(&s->review, s->effects.history, &s->effects.options, 0);
}

/* ---- rounds ---------------------------------------------------------------- */

/* Explanations tell requests apart by their times, so no two begin together. */
static void
begin_round(struct survivor_check *s, int64_t time)
{
	s->pace.due = time;
	for (int node = 0; node < node_count_of(s); node++)
		s->askers[node] = (struct asker){
		    .pace = {
			.due = time + (1 + node) * MS_NS, .least_ns = s->pace.least_ns, .most_ns = s->pace.most_ns}};
}

static void
plan_reads(struct survivor_check *s, int64_t time)
{
	const struct effects *e = &s->effects;

	for (size_t key = 0; key < e->names.count; key++)
		for (int node = 0; node < node_count_of(s); node++)
			if (e->survivors[node] && !e->keys[key].is_settled && e->keys[key].kind->read != NULL)
				e->keys[key].views[node].ask = ASK_READ;
	begin_round(s, time);
}

static void
begin_reading(struct survivor_check *s, int64_t time)
{
	survivors_note(&s->effects);
	s->is_writing = false;
	s->rounds = 0;
	s->pace.pause_ns = 0;
	s->least_wrong = UINT64_MAX;
	s->pages_max = s->effects.history->count;
	plan_reads(s, time);
}

static int
next_survivor(const struct survivor_check *s, int node)
{
	do
		node = (node + 1) % node_count_of(s);
	while (!s->effects.survivors[node]);
	return node;
}

static void
plan_write(struct survivor_check *s, size_t key, int node)
{
	s->effects.keys[key].views[node].ask =
	    s->generator->options->nemesis.core.read_only ? ASK_WRITE_ONCE : ASK_WRITE;
}

static void
plan_one_write(struct survivor_check *s)
{
	const int node = next_survivor(s, (int)random_below(&s->random, (uint64_t)node_count_of(s)));
	struct effects *e = &s->effects;

	survivors_add_keys(e, 1);
	if (e->names.count > 0 && e->keys[e->names.count - 1].kind->write != NULL)
		plan_write(s, e->names.count - 1, node);
}

static void
plan_all_writes(struct survivor_check *s)
{
	struct effects *e = &s->effects;
	int turn = 0, shared = SHARED_KEYS;

	survivors_add_keys(e, NEW_KEYS);
	for (size_t key = e->names.count; key-- > 0;) {
		if (e->keys[key].kind->write == NULL)
			continue;
		turn = next_survivor(s, turn);
		for (int node = 0; node < node_count_of(s); node++)
			if (e->survivors[node] && (node == turn || shared > 0))
				plan_write(s, key, node);
		shared--;
	}
}

static void
begin_writing(struct survivor_check *s)
{
	s->is_writing = true;
	s->fresh = MAX(s->fresh, (s->effects.greatest / FRESH_STEP + 2) * FRESH_STEP);
	s->plan_writes(s);
	s->plan_writes = NULL;
	begin_round(s, generator_elapsed(s->generator));
}

/*
 * Returns whether a node can talk with every running node that may have helped the writer. A link in only one direction
 * may have done so by luck.
 */
static bool
reaches_as_far(const struct outage *outage, int node, int writer)
{
	for (int peer = 0; peer < outage->node_count; peer++) {
		const bool is_linked = outage_hears(outage, writer, peer) || outage_hears(outage, peer, writer);

		if (outage_runs(outage, peer) && is_linked && !outage_can_talk(outage, node, peer))
			return false;
	}
	return true;
}

/* A key is not read-only if another survivor has written it. Returns whether any refused write is asked again. */
static bool
insist_on_writes(struct survivor_check *s)
{
	const struct effects *e = &s->effects;
	bool any = false;

	for (size_t key = 0; key < e->names.count; key++) {
		for (int node = 0; node < node_count_of(s); node++) {
			struct key_view *view = &e->keys[key].views[node];

			if (!view->has_refused || e->keys[key].writer == -1 ||
			    !reaches_as_far(&e->outage, node, e->keys[key].writer))
				continue;
			view->has_refused = false;
			view->ask = ASK_WRITE;
			any = true;
		}
	}
	return any;
}

/* Returns whether anything is still wrong. Only a new low is progress, so answers that go back and forth are none. */
static bool
judge_round(struct survivor_check *s)
{
	const struct effects *e = &s->effects;
	uint64_t all = 0;

	renew_review(s);
	for (size_t key = 0; key < e->names.count; key++) {
		const uint64_t wrong = e->keys[key].is_settled ? 0 : survivors_judge_key(&s->review, e, &e->keys[key]);

		e->keys[key].is_settled = wrong == 0;
		all += wrong;
	}
	if (++s->rounds < ROUNDS_MAX && (all < s->least_wrong || e->item_count > s->item_count)) {
		s->least_wrong = all;
		s->item_count = e->item_count;
		s->pace.deadline = generator_elapsed(s->generator) + s->patience_ns;
	}
	return all > 0;
}

static int64_t
end_round(void *arg)
{
	struct survivor_check *s = arg;
	const int64_t now = generator_elapsed(s->generator);

	if (s->has_failed)
		return NEVER;
	if (s->is_writing && insist_on_writes(s)) {
		begin_round(s, now);
	} else if (s->is_writing) {
		begin_reading(s, now);
	} else if (!judge_round(s)) {
		if (s->plan_writes == NULL)
			return NEVER;
		begin_writing(s);
	} else if (pace_repeat(&s->pace, now)) {
		plan_reads(s, s->pace.due);
	} else {
		s->has_failed = true;
		return NEVER;
	}
	return s->pace.due;
}

/* ---- questions ------------------------------------------------------------- */

static void
ask_key(struct survivor_check *s, int node, const struct checked_key *key)
{
	struct generator *g = s->generator;
	struct key_request request = {.arena = &g->history->arena, .key = key->key, .offset = key->views[node].offset};

	if (key->views[node].ask == ASK_READ) {
		key->kind->read(&request);
	} else {
		request.fresh = value_int(request.arena, ++s->fresh);
		key->kind->write(&request);
	}
	s->questions++;
	generator_ask(g, &g->workers[node],
	    &(struct question){.node = (size_t)node,
		.f = request.f,
		.value = request.value,
		.extra = request.extra,
		.needs_new_process = request.needs_new_process},
	    CHECK_SURVIVORS_KEY);
}

/* Asks a node what is due. Returns when its next question is due; NEVER: it is busy, or has finished the round. */
static int64_t
advance(struct survivor_check *s, int node)
{
	struct asker *asker = &s->askers[node];
	const struct effects *e = &s->effects;

	while (s->generator->is_free[node] && asker->key < e->names.count && !s->has_failed) {
		if (e->keys[asker->key].views[node].ask == ASK_NOTHING) {
			asker->key++;
			asker->pages = 0;
		} else if (asker->pace.due > generator_elapsed(s->generator)) {
			return asker->pace.due;
		} else {
			ask_key(s, node, &e->keys[asker->key]);
		}
	}
	return NEVER;
}

static int64_t
ask(void *arg)
{
	int64_t due = NEVER;

	for (int node = 0; node < node_count_of(arg); node++) {
		const int64_t next = advance(arg, node);

		due = MIN(due, next);
	}
	return due;
}

/* The pauses are random, so that requests which have collided do not meet again. */
static void
learn_failure(struct survivor_check *s, struct asker *asker, const struct op *op)
{
	const struct history *history = s->effects.history;

	if (s->has_failed)
		return;
	if (asker->failures++ == 0) {
		asker->first_failure = history->count - 1;
		asker->pace.deadline = op->time + s->patience_ns;
	}
	asker->pace.due = op_partner(history, op)->time;
	if (pace_repeat(&asker->pace, op->time)) {
		asker->pace.due = op->time + MS_NS + (int64_t)random_below(&s->random, (uint64_t)asker->pace.pause_ns);
		return;
	}
	s->has_failed = true;
	renew_review(s);
	survivors_tell_stuck(
	    &s->review, &s->effects.keys[asker->key], asker->first_failure, history->count - 1, asker->failures);
}

static void
learn(void *arg, struct worker *worker, const struct op *op)
{
	struct survivor_check *s = arg;
	const int node = worker->node;
	struct effects *e = &s->effects;
	struct asker *asker = &s->askers[node];
	struct key_view *view = &e->keys[asker->key].views[node];
	const bool is_answer = liveness_is_answer(s->generator->options->workload, op);
	const int64_t offset = view->offset;

	if (!is_answer && view->ask != ASK_WRITE_ONCE) {
		learn_failure(s, asker, op);
		return;
	}
	asker->failures = 0;
	asker->pace.due = op->time + MS_NS;
	asker->pace.pause_ns = 0;
	if (view->ask == ASK_READ)
		survivors_note_read(e, asker->key, node);
	else if (is_answer)
		e->keys[asker->key].writer = node;
	else
		view->has_refused = true;
	if (view->offset == offset || asker->pages++ > s->pages_max)
		view->ask = ASK_NOTHING;
}

static const struct question_source source = {.ask = ask, .learn = learn, .end_round = end_round};

/* ---- beginning and end ----------------------------------------------------- */

struct survivor_check *
survivors_begin(struct generator *g, const struct outage *outage, const bool *survivors, int64_t time)
{
	const struct test_options *o = g->options;
	struct survivor_check *s = memory_zero(sizeof(*s));

	s->generator = g;
	s->effects = (struct effects){.history = g->history,
	    .workload = o->workload->liveness.effects,
	    .options = judge_options(o),
	    .outage = *outage,
	    .survivors = survivors};
	s->effects.options.nodes = o->cluster.nodes;
	s->askers = memory_zero((size_t)outage->node_count * sizeof(*s->askers));
	s->patience_ns = (int64_t)(o->schedule.liveness_s * (double)S_NS);
	s->pace = (struct pace){.least_ns = FIRST_PAUSE_NS, .most_ns = s->patience_ns / PAUSE_MAX_PART};
	random_seed(&s->random, o->seed, "survivors", 0);
	s->plan_writes = plan_one_write;
	begin_reading(s, time);
	asking_begin(g, &source, s, time);
	return s;
}

void
survivors_resume(struct survivor_check *s)
{
	s->plan_writes = plan_all_writes;
	begin_reading(s, generator_elapsed(s->generator));
	asking_begin(s->generator, &source, s, s->pace.due);
}

bool
survivors_have_failed(const struct survivor_check *s)
{
	return s->has_failed;
}

static const struct value *
errors_of(const struct review *review, struct arena *arena)
{
	struct value *errors = value_collection(arena, VALUE_VECTOR);

	for (const struct review_error *e = review->errors; e < review->errors + review->error_count; e++)
		value_push(arena, errors,
		    check_with(arena, value_copy(arena, e->example), "kind", value_keyword(arena, e->kind->name)));
	return errors;
}

const struct value *
survivors_result(const struct survivor_check *s, struct arena *arena, const struct value *liveness)
{
	struct value *map = value_collection(arena, VALUE_MAP), *nodes = value_collection(arena, VALUE_VECTOR);

	for (int node = 0; s != NULL && node < node_count_of(s); node++)
		if (s->effects.survivors[node])
			value_push(arena, nodes, value_string(arena, s->effects.options.nodes[node]));
	value_put_keyword(arena, map, "nodes", nodes);
	value_put_int(arena, map, "key-count", s != NULL ? (int64_t)s->effects.names.count : 0);
	value_put_int(arena, map, "questions", s != NULL ? s->questions : 0);
	liveness = check_with(arena, liveness, "survivors", map);
	if (s == NULL || !s->has_failed)
		return liveness;
	liveness = check_with(arena, liveness, "unproven", value_collection(arena, VALUE_VECTOR));
	liveness = check_with(arena, liveness, "errors", errors_of(&s->review, arena));
	return check_with(arena, liveness, "valid?", &value_false);
}

void
survivors_free(struct survivor_check *s)
{
	if (s == NULL)
		return;
	survivors_free_keys(&s->effects);
	review_free(&s->review);
	free(s->askers);
	free(s);
}
