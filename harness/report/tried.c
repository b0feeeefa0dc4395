/* Counts operations and faults, and says which flag gives more of them. */
#include "tried.h"

#include <inttypes.h>
#include <string.h>

#include "harness/run/workload.h"

#define SUCCESSES_FEW 100
#define OVERLAP_FEW   10 /* percent of the successes */

static const char *
kind_name(const struct workload *workload, int kind)
{
	return workload->alive.kinds != NULL && kind < TRIED_KINDS_MAX ? workload->alive.kinds[kind] : NULL;
}

/* Final reads all begin at once, and change nothing. */
static uint64_t
count_overlapping(const struct run *run)
{
	const struct op *ops = run->history.ops;
	uint64_t count = 0, open = 0, together = 0;

	for (size_t i = 0; i < run->history.count && i < run->final_from; i++) {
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

struct tried
tried_of_run(const struct run *run, const struct workload *workload)
{
	struct tried tried = {.overlapping = count_overlapping(run)};

	for (size_t i = 0; i < run->history.count; i++) {
		const struct op *op = &run->history.ops[i];

		if (!op_is_client(op) || op->type == OP_INVOKE)
			continue;
		tried.operations++;
		tried.successes += op->type == OP_OK;
		for (int kind = 0; kind_name(workload, kind) != NULL; kind++)
			if (strcmp(op->f, kind_name(workload, kind)) == 0) {
				tried.kinds[kind].operations++;
				tried.kinds[kind].successes += op->type == OP_OK;
			}
	}
	for (size_t i = 0; i < run->fault_count; i++)
		tried.faults += run->faults[i].start;
	return tried;
}

void
tried_add(struct tried *sum, const struct tried *more)
{
	sum->operations += more->operations;
	sum->successes += more->successes;
	sum->overlapping += more->overlapping;
	sum->faults += more->faults;
	for (int kind = 0; kind < TRIED_KINDS_MAX; kind++) {
		sum->kinds[kind].operations += more->kinds[kind].operations;
		sum->kinds[kind].successes += more->kinds[kind].successes;
	}
}

/* Operations only overlap if several workers do them, and often enough. Partitions need two nodes. */
static void
suggest(const struct tried *tried, const struct test_options *o, struct buffer *flags)
{
	bool is_serial = tried->overlapping * 100 < tried->successes * OVERLAP_FEW;

	if (is_serial && o->concurrency == 1)
		buffer_append_string(flags, " --concurrency 4");
	if (is_serial || o->schedule.rate == 0)
		buffer_printf(flags, " --rate %.0f", o->schedule.rate < 10 ? 100 : 10 * o->schedule.rate);
	else if (tried->successes < SUCCESSES_FEW)
		buffer_printf(flags, " --time-limit %" PRId64, 5 * o->schedule.time_limit_s);
	if (tried->faults == 0 && o->nemesis.faults == 0)
		buffer_append_string(flags, o->cluster.node_count > 1 ? " --nemesis partition" : " --nemesis pause");
}

/* No flag changes what a scenario lists. */
void
tried_print(const struct tried *tried, const struct test_options *options)
{
	struct buffer flags = {0};

	if (options->schedule.operations == NULL)
		suggest(tried, options, &flags);
	printf("Tried: %" PRIu64 " of %" PRIu64 " operations succeeded, %" PRIu64 " of them overlapping; %" PRIu64
	       " fault%s.%s%s\n",
	    tried->successes, tried->operations, tried->overlapping, tried->faults, tried->faults == 1 ? "" : "s",
	    flags.length > 0 ? " For more:" : "", buffer_string(&flags));
	buffer_free(&flags);
}

bool
tried_in_vain(const struct tried *tried, const struct workload *workload, struct buffer *text)
{
	size_t before = text->length;

	for (int kind = 0; kind_name(workload, kind) != NULL; kind++)
		if (tried->kinds[kind].operations > 0 && tried->kinds[kind].successes == 0)
			buffer_printf(text, "no %s succeeded in any seed, of %" PRIu64 " that were tried\n",
			    kind_name(workload, kind), tried->kinds[kind].operations);
	return text->length > before;
}
