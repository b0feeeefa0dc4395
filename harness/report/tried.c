/* Counts operations and faults, and says which flag gives more of them. */
#include "tried.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>
#include <sys/param.h>

#include "harness/run/judge/judge.h"
#include "harness/run/judge/liveness.h"
#include "harness/run/judge/proof.h"
#include "harness/run/workload/workload.h"

#define SUCCESSES_FEW    100
#define WAITED_SHARE     3 /* workers that spend more than one part in so many on time-outs are too few */
#define MORE_WORKERS     5 /* times as many */
#define WORKERS_MANY     200
#define OVERLAP_FEW      10 /* percent of the successes */
#define INTERVALS_ENOUGH 6  /* of --nemesis-interval in a run, as by default */

const char *
tried_kind_name(const struct workload *workload, int number)
{
	return liveness_kind(workload, number).name;
}

static void
count_operation(struct tried *tried, const struct workload *workload, const struct op *asked, const struct op *end)
{
	const bool has_succeeded = end->type == OP_OK;

	tried->operations++;
	tried->refusals += !has_succeeded && workload != NULL && liveness_is_answer(workload, end);
	tried->successes += has_succeeded;
	for (int i = 0; workload != NULL && liveness_kind(workload, i).name != NULL; i++) {
		const struct subkind kind = liveness_kind(workload, i);

		if (liveness_kind_has(&kind, asked)) {
			tried->kinds[i].operations++;
			tried->kinds[i].successes += has_succeeded;
		}
	}
}

/* Final reads all begin at once, and change nothing. */
static uint64_t
count_overlapping(const struct op *ops, size_t end)
{
	uint64_t count = 0, open = 0, together = 0;

	for (size_t i = 0; i < end; i++) {
		if (!op_is_client(&ops[i]) || ops[i].pair < 0)
			continue;
		if (ops[ops[i].pair].type == OP_OK) {
			open++;
			together++;
		} else if (ops[i].type == OP_OK && --open == 0) {
			count += together > 1 ? together : 0;
			together = 0;
		}
	}
	return count;
}

/* Returns for how long the clients of the main phase waited for answers that never came. */
static double
count_waited(const struct run *run, double limit_s)
{
	const struct op *ops = run->history.ops;
	double waited = 0;

	for (size_t i = 0; i < run->history.count && i < run->final_from; i++)
		if (ops[i].timed_out && ops[i].pair >= 0)
			waited +=
			    fmax(0, fmin((double)ops[i].time / S_NS, limit_s) - (double)ops[ops[i].pair].time / S_NS);
	return waited;
}

/* Counts those that begin before the place `end`. */
static void
count_operations(struct tried *tried, const struct history *history, const struct workload *workload, size_t end)
{
	tried->operations = tried->successes = tried->refusals = 0;
	memset(tried->kinds, 0, sizeof(tried->kinds));
	for (size_t i = 0; i < end; i++) {
		const struct op *op = &history->ops[i];

		if (op_is_client(op) && op->type == OP_INVOKE && op->pair >= 0)
			count_operation(tried, workload, op, &history->ops[op->pair]);
	}
}

void
tried_count_test(struct tried *tried, const struct history *history, const struct workload *workload, size_t final_from)
{
	size_t end = 0;

	for (; end < history->count && !review_is_question(&history->ops[end]); end++)
		if (history->ops[end].final)
			final_from = MIN(final_from, end);
	count_operations(tried, history, workload, end);
	tried->overlapping = count_overlapping(history->ops, MIN(final_from, end));
}

/* Conflicts may defeat every operation of a subkind, so only rechecks (rechecks.h) can blame the program for those. */
static void
count_blame(struct tried *tried, const struct run *run, const struct test_options *o)
{
	const struct check_options options = judge_options(o);

	for (int i = 0; liveness_kind(o->workload, i).name != NULL; i++)
		if (tried->kinds[i].operations > 0 && tried->kinds[i].successes == 0 &&
		    liveness_kind(o->workload, i).includes == NULL)
			tried->kinds[i].blame =
			    proof_blame(&run->history, o->workload, &options, tried_kind_name(o->workload, i));
}

struct tried
tried_of_run(const struct run *run, const struct test_options *o)
{
	struct tried tried = {
	    .overlapping = count_overlapping(run->history.ops, MIN(run->history.count, run->final_from)),
	    .seconds = (double)o->concurrency * (double)o->schedule.time_limit_s,
	    .waited = count_waited(run, (double)o->schedule.time_limit_s),
	    .unjudged = run_exit_status(run) == 0 && verdict_of(value_get(run->results, "workload")) != VERDICT_VALID,
	    .has_links = o->cluster.node_count > 1,
	    .threaded = run->threaded,
	    .raced = run->raced,
	    .uses_services = run->net.to_services > 0,
	    .places = run->claims.places};

	count_operations(&tried, &run->history, o->workload, run->history.count);
	count_blame(&tried, run, o);
	for (int kind = 0; kind < FAULT_ROWS; kind++)
		tried.faults += run->touching[kind];
	for (const struct fault_event *event = run->faults; event < run->faults + run->fault_count; event++)
		if (fault_event_hits(event))
			tried.begun |= FAULT_BIT(event->kind) | faults[event->kind].case_of;
	return tried;
}

void
tried_add(struct tried *sum, const struct tried *more)
{
	sum->operations += more->operations;
	sum->successes += more->successes;
	sum->refusals += more->refusals;
	sum->unjudged += more->unjudged;
	sum->overlapping += more->overlapping;
	sum->seconds += more->seconds;
	sum->waited += more->waited;
	sum->faults += more->faults;
	sum->begun |= more->begun;
	sum->has_links |= more->has_links;
	sum->threaded |= more->threaded;
	sum->raced |= more->raced;
	sum->uses_services |= more->uses_services;
	places_add(&sum->places, &more->places);
	for (int kind = 0; kind < TRIED_KINDS_MAX; kind++) {
		sum->kinds[kind].operations += more->kinds[kind].operations;
		sum->kinds[kind].successes += more->kinds[kind].successes;
		sum->kinds[kind].blame += more->kinds[kind].blame;
	}
}

/* Partitions need two nodes. */
static const char *
hardship(const struct test_options *o)
{
	if (o->workload->flags.faults != NULL)
		return o->workload->flags.faults;
	return o->cluster.node_count > 1 ? "--nemesis partition" : "--nemesis pause";
}

/*
 * Operations only overlap if several workers do them, and often enough. And a run must outlast several faults: if one
 * lasts throughout, even a right node may have no success.
 */
static void
suggest(const struct tried *tried, const struct test_options *o, struct buffer *flags)
{
	bool is_serial = tried->overlapping * 100 < tried->successes * OVERLAP_FEW;
	bool needs_faults = tried->faults == 0 && o->nemesis.faults == 0;
	double seconds = (double)o->schedule.time_limit_s;

	/* A higher rate does not help workers that wait. */
	if (tried->waited * WAITED_SHARE > tried->seconds && o->concurrency < WORKERS_MANY)
		buffer_printf(flags, " --concurrency %lld", (long long)o->concurrency * MORE_WORKERS);
	else if (is_serial && o->concurrency == 1 && !(needs_faults && strstr(hardship(o), "--concurrency") != NULL))
		buffer_append_string(flags, " --concurrency 4");
	if (is_serial || o->schedule.rate == 0)
		buffer_printf(flags, " --rate %.0f", o->schedule.rate < 10 ? 100 : 10 * o->schedule.rate);
	else if (tried->successes < SUCCESSES_FEW)
		seconds *= 5;
	if (needs_faults && seconds < INTERVALS_ENOUGH * o->nemesis.interval_s)
		seconds = INTERVALS_ENOUGH * o->nemesis.interval_s;
	if (seconds > (double)o->schedule.time_limit_s)
		buffer_printf(flags, " --time-limit %.0f", ceil(seconds));
	if (needs_faults)
		buffer_printf(flags, " %s", hardship(o));
}

static void
print_places(const struct places *places)
{
	size_t reached = 0;

	for (size_t i = 0; i < places->count; i++) {
		if (places->items[i].times == 0)
			continue;
		if (reached++ == 0)
			printf("Reached:\n  %10s %8s  place\n", "times", "runs");
		printf("  %10" PRIu64 " %8" PRIu64 "  %s\n", places->items[i].times, places->items[i].runs,
		    places->items[i].name);
	}
	if (places->others > 0)
		printf("  %10" PRIu64 " %8s  places beyond the first %d\n", places->others, "", PLACES_MAX);
	if (reached < places->count)
		printf("Never reached:\n");
	for (size_t i = 0; i < places->count; i++)
		if (places->items[i].times == 0)
			printf("  %s\n", places->items[i].name);
}

/* A lag stands out only if other messages are quick. */
static void
print_untried_lag(const struct test_options *o)
{
	const char *contention = o->workload->flags.contention;

	printf("Not tried: a request to a service that is held back. For that: --nemesis lag --nemesis-interval "
	       "0.04%s%s%s\n",
	    o->latency.mean_ms > 0 ? " --latency 0" : "", contention != NULL ? " " : "",
	    contention != NULL ? contention : "");
}

/* No flag changes what a scenario lists. */
static bool
advises(const struct test_options *options)
{
	return options != NULL && options->schedule.operations == NULL;
}

void
tried_suggest(const struct tried *tried, const struct test_options *options, struct buffer *flags)
{
	if (advises(options))
		suggest(tried, options, flags);
}

void
tried_print(const struct tried *tried, const struct test_options *options)
{
	struct buffer flags = {0};

	tried_suggest(tried, options, &flags);
	printf("Tried: %" PRIu64 " of %" PRIu64 " operations succeeded, %" PRIu64 " of them overlapping; ",
	    tried->successes, tried->operations, tried->overlapping);
	if (tried->refusals > 0)
		printf("%" PRIu64 " correct refusal%s; ", tried->refusals, tried->refusals == 1 ? "" : "s");
	printf("%" PRIu64 " fault%s.%s%s\n", tried->faults, tried->faults == 1 ? "" : "s",
	    flags.length > 0 ? " For more:" : "", buffer_string(&flags));
	buffer_free(&flags);
	tried_print_gaps(tried, options);
}

void
tried_print_gaps(const struct tried *tried, const struct test_options *options)
{
	if (tried->threaded && !tried->raced && advises(options))
		puts("Not tried: races between the threads of a node. For those: --races calls, or --swarm");
	if (tried->uses_services && tried->faults == 0 && advises(options))
		print_untried_lag(options);
	print_places(&tried->places);
}

bool
tried_in_vain(const struct tried *tried, const struct workload *workload, const char *where, struct buffer *text)
{
	size_t before = text->length;

	for (int i = 0; liveness_kind(workload, i).name != NULL; i++)
		if (tried->kinds[i].operations > 0 && tried->kinds[i].successes == 0)
			buffer_printf(text, "no %s succeeded in %s, of %" PRIu64 " that were tried\n",
			    liveness_kind(workload, i).name, where, tried->kinds[i].operations);
	return text->length > before;
}

bool
tried_proves_failure(const struct tried *tried)
{
	for (int i = 0; i < TRIED_KINDS_MAX; i++)
		if (tried->kinds[i].successes == 0 && tried->kinds[i].blame >= PROOF_BLAME)
			return true;
	return false;
}
