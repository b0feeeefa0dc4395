/* The costs of a run add up: its messages to the network's count, and the hops of each path to its time. */
#include "runs.h"

#include <inttypes.h>

#include "harness/explain/cost/cost_internal.h"

#define SEEDS 3

struct costed {
	struct run run;
	struct trace trace;
	struct transcript transcript;
	const struct costs *costs;
	uint64_t server_bytes;
};

/* What the runs of a test have had, so that it cannot pass for lack of it. */
static struct {
	size_t lost, resent, queued, doubled, folded, values;
} seen;

/* With `forgets_causes` the run looks like one in real time. */
static void
cost(struct costed *c, const char *flags, int seed, bool forgets_causes)
{
	struct evidence evidence = {.history = &c->run.history};
	struct buffer error = {0};
	struct line line;
	struct run plain;
	char text[512];

	snprintf(text, sizeof(text), "%s --rate 30 --time-limit 3 --nemesis-interval 0.5 --seed %d -q", flags, seed);
	parse(&line, COMMAND_SIM, text);
	assert_non_null(line.options.test.messages = tmpfile());
	*c = (struct costed){0};
	run_test(&c->run, &line.options.test);
	rewind(line.options.test.messages);
	assert_true(trace_read(&c->trace, line.options.test.messages, &error));
	for (size_t i = 0; forgets_causes && i < c->trace.message_count; i++)
		c->trace.messages[i].cause = TRACE_UNKNOWN;
	evidence.results = c->run.results;
	evidence.explainer = &line.options.test.workload->checker.explain;
	c->transcript = transcript_make(&c->trace.arena, &c->run.history, &c->trace);
	c->costs = costs_make(&c->trace.arena, &c->transcript, &evidence);
	fclose(line.options.test.messages);
	line.options.test.messages = NULL;
	line.options.test.schedule.inspects = INSPECTS_NOTHING; /* its messages do not count */
	run_test(&plain, &line.options.test);
	c->server_bytes = plain.net.server_bytes;
	run_free(&plain);
	options_free(&line.options);
}

static void
check_messages(const struct costed *c)
{
	const struct cost_item *all = &c->costs->all;
	size_t messages = 0;
	uint64_t bytes = 0;

	for (size_t i = 0; i < all->part_count; i++) {
		const struct cost_item *origin = all->parts[i];
		size_t of_origin = 0;

		for (size_t k = 0; k < origin->part_count; k++) {
			const struct cost_item *type = origin->parts[k];
			size_t of_type = type->count;

			for (size_t r = 0; r < type->part_count; r++)
				of_type += type->parts[r]->count;
			assert_int_equal(of_type, type->messages);
			of_origin += of_type;
			bytes += type->bytes;
			seen.lost += type->lost;
		}
		assert_int_equal(of_origin, origin->messages);
		messages += of_origin;
	}
	assert_int_equal(messages, value_get(result(&c->run, "net", "servers"), "send-count")->integer);
	assert_int_equal(messages, all->messages);
	assert_int_equal(bytes, c->server_bytes);
	assert_int_equal(bytes, all->bytes);
	seen.doubled += c->run.net.duplicated;
}

/* Each hop begins where the last one has ended, and no part of it is negative. */
static void
check_path(const struct cost_path *path, int64_t from_ns)
{
	int64_t now = from_ns, in_rows = 0;

	for (size_t i = 0; i < path->hop_count; i++) {
		const struct cost_hop *hop = &path->hops[i];

		assert_true(i == 0 || hop->before == hop[-1].message);
		assert_true(hop->message->copies > 0 && hop->row < path->row_count);
		for (int phase = 0; phase < COST_PHASES; phase++) {
			assert_true(hop->ns[phase] >= 0);
			now += hop->ns[phase];
		}
		assert_int_equal(now, hop->message->ended_ns);
		seen.resent += hop->lost > 0 && hop->ns[COST_RESENDING] > 0;
		seen.queued += hop->ns[COST_QUEUED] > 0;
	}
	for (size_t i = 0; i < path->row_count; i++)
		for (int phase = 0; phase < COST_PHASES; phase++)
			in_rows += path->rows[i].ns[phase];
	assert_int_equal(now - from_ns, path->whole_ns);
	assert_int_equal(in_rows, path->whole_ns);
	seen.folded += path->row_count < path->hop_count;
}

/* It follows every request, not only those that are shown. */
static void
check_requests(struct costed *c)
{
	for (const struct trace_message *m = c->trace.messages; m < c->trace.messages + c->trace.message_count; m++) {
		const struct trace_message *reply = transcript_entry(&c->transcript, m)->reply;
		struct cost_path path = {0};

		if (!trace_is_client(&c->trace, m->src) || reply == NULL || reply->copies == 0)
			continue;
		cost_follow_request(&c->trace.arena, &path, &c->transcript, c->costs->attempts, m);
		cost_fold(&c->trace.arena, &path, &c->transcript);
		assert_ptr_equal(path.hops[0].message, m);
		assert_ptr_equal(path.hops[path.hop_count - 1].message, reply);
		check_path(&path, m->sent_ns);
	}
}

static void
check_values(const struct costs *costs)
{
	for (const struct cost_path *path = costs->paths; path < costs->paths + costs->path_count; path++) {
		if (!path->is_of_value || path->hop_count == 0)
			continue;
		assert_true(trace_is_client(costs->transcript->trace, path->hops[0].before->src));
		for (size_t i = 0; i < path->hop_count; i++)
			assert_int_equal(path->hops[i].before->dest, path->hops[i].message->src);
		check_path(path, path->hops[0].before->ended_ns);
		seen.values++;
	}
}

static void
check_runs(const char *nemesis, bool forgets_causes)
{
	static const char *const tests[] = {
	    "-w broadcast --node broadcast-plain --node-count 4 --latency 20",
	    "-w broadcast --node broadcast-flood --node-count 16 --topology line --latency 5 --latency-dist uniform",
	    "-w g-set --node g-set --node-count 3 --latency 10",
	    "-w kafka --node kafka-plain --node-count 3 --concurrency 2n --latency 10 --latency-dist uniform",
	    "-w kafka --node kafka-lin-kv --node-count 2 --concurrency 3n --key-count 1 --latency 5",
	    "-w kafka --node kafka-isr --node-count 3 --concurrency 4n --latency 5",
	    "-w lin-kv --node lin-kv-plain --node-count 3 --concurrency 2n --latency 5 --latency-dist exponential",
	};
	char flags[256];

	memset(&seen, 0, sizeof(seen));
	for (size_t i = 0; i < sizeof(tests) / sizeof(*tests); i++)
		for (int seed = 1; seed <= SEEDS; seed++) {
			struct costed c;

			snprintf(flags, sizeof(flags), "%s %s", tests[i], nemesis);
			cost(&c, flags, seed, forgets_causes);
			check_messages(&c);
			check_requests(&c);
			check_values(c.costs);
			if (forgets_causes)
				assert_int_equal(c.costs->unknown, c.costs->all.messages);
			trace_free(&c.trace);
			run_free(&c.run);
		}
	assert_true(seen.queued > 0 && seen.values > 0);
}

static void
the_sums_hold_without_faults(void **state)
{
	(void)state;
	check_runs("", false);
	assert_true(seen.lost == 0 && seen.resent == 0 && seen.folded > 0);
}

static void
the_sums_hold_with_loss_duplicates_and_kills(void **state)
{
	(void)state;
	check_runs("--nemesis loss,duplicate,kill,partition", false);
	assert_true(seen.lost > 0);
	assert_true(seen.doubled > 0);
	check_runs("--nemesis loss", false); /* with kills, few resent messages lead to an answer */
	assert_true(seen.resent > 0);
}

static void
without_causes_they_hold_and_all_is_unknown(void **state)
{
	(void)state;
	check_runs("--nemesis loss,duplicate,kill", true);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(the_sums_hold_without_faults),
	    cmocka_unit_test(the_sums_hold_with_loss_duplicates_and_kills),
	    cmocka_unit_test(without_causes_they_hold_and_all_is_unknown),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
