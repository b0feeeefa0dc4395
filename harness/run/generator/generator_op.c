/* Operations: which worker does the next one, its client, its entries in the history, and its outcome. */
#include <assert.h>

#include "generator_internal.h"
#include "harness/run/spectator.h"

/* ---- one operation ------------------------------------------------------------------ */

int64_t
generator_elapsed(const struct generator *g)
{
	return loop_now(g->loop) - g->progress.started;
}

void
generator_trace(struct generator *g)
{
	struct buffer text = {0};

	for (; loop_is_traced(g->loop) && g->traced < g->history->count; g->traced++) {
		const struct op *op = &g->history->ops[g->traced];

		text.length = 0;
		edn_write(&text, op->value);
		if (op_is_client(op))
			loop_trace(g->loop, "op      process %lld %s %s %s", (long long)op->process,
			    op_type_name(op->type), op->f, buffer_string(&text));
		else
			loop_trace(g->loop, "fault   %s %s", op->f, buffer_string(&text));
	}
	buffer_free(&text);
	if (g->options->spectator != NULL)
		g->options->spectator->recorded(g->options->spectator->arg);
}

void
generator_note_touches(struct generator *g, int64_t now)
{
	touches_look(&g->nemesis.touches, &g->nemesis.world, g->history, now);
}

bool
generator_excuses(struct generator *g, enum excuse excuse)
{
	generator_note_touches(g, generator_elapsed(g));
	return history_excuses(g->history, excuse);
}

/* Returns the copy in the history. */
static const struct op *
record(struct generator *g, const struct op *op)
{
	struct op *kept = history_append(g->history, op);

	generator_note_touches(g, op->time);
	generator_trace(g);
	loop_mix_number(g->loop, (uint64_t)kept->time);
	loop_mix_number(g->loop, (uint64_t)kept->type << 32 | (uint32_t)kept->process);
	return kept;
}

static void
count_completion(struct generator *g, const struct worker *worker, const struct op *op)
{
	if (op->timed_out)
		g->answers[worker->node].unanswered++;
	else
		g->answers[worker->node].answered++;
	if (op->type == OP_OK)
		g->progress.ok++;
	else if (op->type == OP_FAIL)
		g->progress.fail++;
	else
		g->progress.info++;
}

/* A list with final operations leaves nothing to draw, except for probes that it turns out to lack. */
static bool
may_draw_again(const struct generator *g)
{
	if (list_has_finals(g))
		return g->options->schedule.liveness_s > 0 && g->progress.phase <= PHASE_LIVENESS;
	return g->progress.phase != PHASE_DONE;
}

static void
completed(void *arg, const struct op *completion)
{
	struct worker *worker = arg;
	struct generator *g = worker->generator;
	struct op op = *completion;

	op.time = generator_elapsed(g);
	op.index = -1;
	op = *record(g, &op);
	count_completion(g, worker, &op);
	if (g->asking.source != NULL && g->asking.source->learn != NULL)
		g->asking.source->learn(g->asking.arg, worker, &op);
	if (g->options->workload->generator.update != NULL && may_draw_again(g))
		g->options->workload->generator.update(g->state, &g->history->arena, worker->index, &op);
	reaction_to_answer(g, worker, &op);
	if (op.type == OP_INFO) {
		g->processes[worker->index] += g->options->concurrency;
		worker->replace = !g->options->workload->client.reusable;
	}
	g->free[g->free_count++] = worker->index;
	g->is_free[worker->index] = true;
	generator_advance(g);
}

/* Like Jepsen's worker, a worker replaces its client only when it needs one again. */
void
generator_prepare(struct generator *g, struct worker *worker)
{
	if (worker->replace) {
		client_close(worker->client);
		worker->client = NULL;
		worker->replace = false;
	}
	if (worker->client == NULL)
		worker->client = client_open(g->clients);
}

static void
keep_op(struct generator *g, const struct worker *worker, const struct op *op)
{
	const struct listed_op kept = {
	    .time = op->time,
	    .worker = worker->index,
	    .final_phase = g->progress.phase == PHASE_FINAL,
	    .flagged = op->final,
	    .f = op->f,
	    .value = op->value,
	    .extra = op->extra,
	};

	if (g->options->schedule.recorder != NULL && (g->asking.source == NULL || g->asking.source->is_listed))
		g->options->schedule.recorder->op(g->options->schedule.recorder->arg, &kept);
}

void
generator_invoke(struct generator *g, struct worker *worker, const struct op_template *next, bool final)
{
	struct op op = {
	    .index = -1,
	    .time = generator_elapsed(g),
	    .type = OP_INVOKE,
	    .process = g->processes[worker->index],
	    .f = next->f,
	    .value = next->value != NULL ? next->value : &value_nil,
	    .final = final,
	    .extra = next->extra,
	    .node = g->options->cluster.nodes[worker->node],
	};

	generator_prepare(g, worker);
	op.client = client_number(worker->client);
	/* The time of an operation stays the same when others are left out, and then so does its fate. */
	if ((g->nemesis.faults & FAULT_BIT(FAULT_RETRY)) != 0 && g->progress.phase == PHASE_MAIN)
		client_allow_retries(worker->client, g->options->seed, (uint64_t)op.time);
	else
		client_forbid_retries(worker->client);
	record(g, &op);
	keep_op(g, worker, &op);
	g->progress.invoked++;
	call_start(worker->client, g->options->workload, g->options->cluster.nodes[worker->node], &g->history->arena,
	    &op, completed, worker);
}

void
generator_ask(struct generator *g, struct worker *worker, const struct question *question, const char *mark)
{
	static const struct value none = {.type = VALUE_MAP};
	struct arena *arena = &g->history->arena;
	const struct value *extra = question->extra != NULL ? value_copy(arena, question->extra) : &none;
	const struct op_template next = {.f = question->f,
	    .value = question->value != NULL ? value_copy(arena, question->value) : NULL,
	    .extra = check_with(arena, extra, mark, &value_true)};

	if (question->needs_new_process || worker->node != (int)question->node)
		g->processes[worker->index] += g->options->concurrency;
	worker->node = (int)question->node;
	generator_invoke(g, generator_take(g, generator_place_of(g, worker)), &next, false);
}

bool
generator_draw_for(struct generator *g, const struct worker *worker, struct op_template *next)
{
	const struct workers workers = {g->options->concurrency, g->alone, g->processes};
	bool drawn;

	*next = (struct op_template){.workers = &workers, .now = generator_elapsed(g)};
	g->alone[worker->index] = true;
	drawn = g->options->workload->generator.generate(g->state, &g->random, &g->history->arena, g->options, next);
	g->alone[worker->index] = false;
	next->workers = NULL;
	return drawn;
}

/* ---- turns ---------------------------------------------------------------------------- */

/* Jepsen: jepsen.generator.context/busy-thread. */
void
generator_next_turn(struct generator *g)
{
	g->turn = (g->turn + 1) % (g->options->concurrency + 1);
}

/* Returns how many turns pass until it is the turn of this worker. */
static int
turns_to(const struct generator *g, int worker)
{
	return worker >= g->turn ? worker - g->turn : worker - g->turn + g->options->concurrency + 1;
}

int
op_template_choose_worker(struct op_template *next, struct random *random)
{
	uint64_t seen = 0;

	next->first = 0;
	next->count = 1;
	for (int i = 0; i < next->workers->count; i++)
		if (next->workers->free[i] && random_below(random, ++seen) == 0)
			next->first = i;
	return next->first;
}

bool
generator_may_do(const struct op_template *next, int worker)
{
	return next->count == 0 || (worker >= next->first && worker < next->first + next->count);
}

int
generator_place(const struct generator *g, const struct op_template *next)
{
	int best = -1;

	for (int i = 0; i < g->free_count; i++)
		if (generator_may_do(next, g->free[i]) &&
		    (best < 0 || turns_to(g, g->free[i]) < turns_to(g, g->free[best])))
			best = i;
	assert(best >= 0);
	return best;
}

int
generator_any_place(struct generator *g)
{
	return (int)random_below(&g->random, (uint64_t)g->free_count);
}

int
generator_place_of(const struct generator *g, const struct worker *worker)
{
	int place = 0;

	while (g->free[place] != worker->index)
		place++;
	return place;
}

struct worker *
generator_take(struct generator *g, int place)
{
	struct worker *worker = &g->workers[g->free[place]];

	g->is_free[worker->index] = false;
	g->free[place] = g->free[--g->free_count];
	generator_next_turn(g);
	return worker;
}
