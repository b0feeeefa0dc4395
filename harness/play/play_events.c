/* The commands that make up events for the page to put into its scenario. */
#include "harness/explain/words.h"
#include "harness/run/faults/single_fault.h"
#include "harness/run/run.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/scenario.h"
#include "harness/value/digest.h"
#include "play_internal.h"

#define OFFER_MAX   100000 /* bytes of a value */
#define OFFER_SEEDS 10
#define OFFER_DRAWS 200 /* enough to meet a rare kind of operation */

/* ---- events as lines ----------------------------------------------------- */

static void
tell_op(void *arg, const struct listed_op *op)
{
	struct answer_writer *a = arg;
	struct buffer line = {0};

	scenario_write_op(&line, op);
	answer_say(a, "event", words_take(&a->arena, &line));
}

static void
tell_fault(void *arg, const struct fault_event *event, const char *const *nodes)
{
	struct answer_writer *a = arg;
	struct buffer line = {0};

	scenario_write_fault(&line, event, nodes);
	answer_say(a, "event", words_take(&a->arena, &line));
}

static void
tell_end(void *arg, int64_t time)
{
	struct answer_writer *a = arg;
	struct buffer line = {0};

	scenario_write_end(&line, time, false);
	answer_say(a, "event", words_take(&a->arena, &line));
}

void
play_record(struct play_request *r)
{
	const struct recorder recorder = {.op = tell_op, .fault = tell_fault, .end = tell_end, .arg = r->answer};
	struct test_options test = *r->test;
	struct buffer end = {0};
	struct run run;

	test.schedule.operations = NULL;
	test.nemesis.list = NULL;
	test.schedule.recorder = &recorder;
	scenario_record_first_end(&end, &test);
	answer_say(r->answer, "event", words_take(&r->scenario.arena, &end));
	run_test(&run, &test);
	if (run.crashed && run.history.count == 0 && !run.mishap.at_work)
		answer_say(r->answer, "error", buffer_string(&run.report));
	run_free(&run);
}

/* ---- operations ---------------------------------------------------------- */

/* The workload's generator, outside a run. To it all workers are always free. */
struct source {
	const struct test_options *test;
	struct arena *arena;
	struct random random;
	struct workers workers;
	void *state;
};

static uint64_t
digest_of(const struct op_list *list)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < list->count; i++)
		digest = digest_number(digest, value_hash(list->ops[i].value));
	return digest;
}

/* The generator learns of the scenario's operations, so that it writes none of their values again. */
static struct source
source_after(struct scenario *scenario, uint64_t seed)
{
	const struct test_options *test = &scenario->options.test;
	const struct workload_generator *generator = &test->workload->generator;
	const struct op_list *listed = &scenario->operations;
	struct source s = {.test = test, .arena = &scenario->arena};
	bool *is_free = arena_alloc(s.arena, (size_t)test->concurrency * sizeof(*is_free));
	int64_t *processes = arena_alloc(s.arena, (size_t)test->concurrency * sizeof(*processes));

	for (int i = 0; i < test->concurrency; i++) {
		is_free[i] = true;
		processes[i] = i;
	}
	s.workers = (struct workers){test->concurrency, is_free, processes};
	s.state = arena_zero(s.arena, generator->state_size);
	random_seed(&s.random, seed, "play", digest_of(listed));
	if (generator->begin != NULL)
		generator->begin(s.state, s.arena, test);
	for (size_t i = 0; generator->skip != NULL && i < listed->count; i++)
		generator->skip(s.state, s.arena, test, listed->ops[i].f, listed->ops[i].value);
	if (generator->branch != NULL)
		generator->branch(s.state, &s.random);
	return s;
}

/* Sets all of `op` but its time. Returns false if the workload has no operation left. */
static bool
draw_op(struct source *s, struct listed_op *op)
{
	struct op_template next = {.workers = &s->workers, .now = op->time};

	if (!s->test->workload->generator.generate(s->state, &s->random, s->arena, s->test, &next))
		return false;
	op->worker =
	    next.first + (int)random_below(&s->random, (uint64_t)(next.count > 0 ? next.count : s->workers.count));
	op->f = next.f;
	op->value = next.value != NULL ? next.value : &value_nil;
	op->extra = next.extra;
	return true;
}

/* Returns the first drawn operation of a kind. It has no value if the workload draws that only after some answer. */
static struct listed_op
example_of(struct scenario *scenario, const char *f)
{
	for (uint64_t seed = 0; seed < OFFER_SEEDS; seed++) {
		struct source source = source_after(scenario, seed);
		struct listed_op op = {0};

		for (int i = 0; i < OFFER_DRAWS && draw_op(&source, &op); i++)
			if (strcmp(op.f, f) == 0)
				return op;
	}
	return (struct listed_op){.f = f};
}

void
play_offer(struct play_request *r)
{
	for (const struct op_kind *kind = r->test->workload->client.ops; kind->f != NULL; kind++) {
		const struct listed_op op = example_of(&r->scenario, kind->f);

		answer_begin(r->answer, "offer");
		answer_text(r->answer, "f", op.f);
		if (op.value == NULL && kind->value.type != OP_SCHEMA_NIL)
			answer_text(r->answer, "value", kind->example);
		else if (op.value != NULL && op.value->type != VALUE_NIL)
			answer_edn(r->answer, "value", op.value, OFFER_MAX);
		if (op.extra != NULL)
			answer_edn(r->answer, "extra", op.extra, OFFER_MAX);
		answer_end(r->answer);
	}
}

/* ---- a random future ----------------------------------------------------- */

/*
 * Returns the faults of --nemesis, or else those that the node claims to tolerate. Lies are left out, since clients
 * avoid a liar from the start of the run.
 */
static unsigned
faults_to_try(const struct play_request *r)
{
	const struct node_about *promise = promise_find(r->test->workload, r->test->program_name);
	unsigned claimed = 0;

	for (int kind = 0; kind < FAULT_KINDS; kind++)
		if (promise_includes(promise, faults[kind].name) &&
		    (promise->unless == NULL || strcmp(promise->unless, faults[kind].name) != 0))
			claimed |= FAULT_BIT(kind);
	if (play_lacks_disks(r->test))
		claimed &= ~FAULT_BIT(FAULT_KILL);
	claimed &= ~FAULT_BIT(FAULT_DISK); /* it needs its flag */
	return (r->test->nemesis.faults != 0 ? r->test->nemesis.faults : claimed) & ~FAULT_BIT(FAULT_LIE);
}

/* Without --nemesis, only a line for one node excuses the late replies that follow a kill or a pause. */
static void
tell_singly(struct play_request *r, struct fault_event event)
{
	struct single_fault single = {.verb = single_verb_find(faults[event.kind].name)};

	event.single = &single;
	for (int i = 0; i < event.target_count; i++) {
		single.src = single.dest = r->test->cluster.nodes[event.targets[i].node];
		tell_fault(r->answer, &event, r->test->cluster.nodes);
	}
}

/* The fault begins and ends a few times. */
static void
draw_faults(struct play_request *r, enum fault_kind kind, struct random *random, int64_t from, int64_t span)
{
	const struct test_options *test = r->test;
	const uint64_t gap_max = (uint64_t)(span / ONE_OF(random, 1, 2, 4));
	struct fault_event event = {0};

	for (int64_t time = from; time < from + span; time += (int64_t)random_below(random, gap_max)) {
		if (event.start)
			event = (struct fault_event){.kind = kind};
		else
			fault_draw(&event, kind, test->nemesis.partitions, test->cluster.node_count, random,
			    &r->scenario.arena);
		event.time = time;
		if (event.start && (kind == FAULT_KILL || kind == FAULT_PAUSE))
			tell_singly(r, event);
		else
			tell_fault(r->answer, &event, test->cluster.nodes);
	}
}

/* As in a swarm, each seed has its own length, load and kinds of faults. */
void
play_draw(struct play_request *r)
{
	struct source source = source_after(&r->scenario, (uint64_t)r->numbers[0]);
	struct random *random = &source.random;
	const int64_t from = r->numbers[1], span = ONE_OF(random, 1, 4, 15) * S_NS;
	const uint64_t gap_max = (uint64_t)(2 * span / ONE_OF(random, 8, 30, 100));
	const unsigned kinds = faults_to_try(r);
	const uint64_t usual = (uint64_t)__builtin_popcount(kinds & ~FAULTS_EXTENDING);

	for (struct listed_op op = {.time = from}; op.time < from + span && draw_op(&source, &op);
	     op.time += (int64_t)random_below(random, gap_max))
		tell_op(r->answer, &op);
	for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++)
		if ((kinds & FAULT_BIT(kind)) != 0 && random_below(random, usual + 2) < 2)
			draw_faults(
			    r, kind, random, from + (int64_t)random_below(random, (uint64_t)span / 2), span / 2);
	tell_end(r->answer, from + span);
}
