/*
 * Counts words with MapReduce. This file has the two functions of the paper's section 2.1, and handles the client's
 * request. mapreduce.h says how they are run on the cluster.
 *
 * Promises: a job's result is the same as if the words were counted one after another, whatever happens to nodes and
 * messages. Every running node finishes its jobs, even if it has to do all tasks itself, as long as that fits into
 * the 4 s of a request's deadline. A job ends with its coordinator. No disk is needed.
 *
 * Source: Dean and Ghemawat, MapReduce: Simplified Data Processing on Large Clusters (OSDI 2004).
 */
#include <stdlib.h>
#include <string.h>

#include "mapreduce.h"
#include "memory.h"

struct word_count {
	int64_t reducers;
	bool no_backups, no_atomic_commit;
	const char *straggler;
	struct mapreduce *engine;
};

/* ---- the user's functions ----------------------------------------------------- */

static void
map(const char *split, struct mapreduce_output *output)
{
	while (*(split += strspn(split, " ")) != '\0') {
		size_t length = strcspn(split, " ");
		char *word = memory_copy(split, length);

		mapreduce_emit(output, word, json_integer(1));
		free(word);
		split += length;
	}
}

/* The sum is unsigned, so that a forged count cannot make it overflow. */
static json_t *
reduce(const char *, const json_t *counts)
{
	uint64_t sum = 0;

	for (size_t i = 0; i < json_array_size(counts); i++)
		sum += (uint64_t)json_integer_value(json_array_get(counts, i));
	return json_integer((json_int_t)sum);
}

/* ---- clients -------------------------------------------------------------------- */

static struct mapreduce *
engine_of(struct node *n)
{
	struct word_count *s = node_state(n);

	return s->engine;
}

static void
on_result(struct request *client, json_t *counts)
{
	request_reply(client, json_pack("{s:s, s:O}", "type", "job_ok", "counts", counts));
}

static void
handle_job(struct node *n, const struct message *m)
{
	json_t *splits;
	json_int_t ms;

	if (node_unpack(n, m, "{s:I, s:o}", "ms", &ms, "splits", &splits))
		mapreduce_run(engine_of(n), m, splits, ms);
}

/* ---- the program ---------------------------------------------------------------- */

static void
handle_engine(struct node *n, const struct message *m)
{
	mapreduce_receive(engine_of(n), m);
}

static void
start(struct node *n)
{
	struct word_count *s = node_state(n);
	const struct mapreduce_config config = {
	    .map = map,
	    .reduce = reduce,
	    .on_result = on_result,
	    .reducers = (int)s->reducers,
	    .no_backups = s->no_backups,
	    .no_atomic_commit = s->no_atomic_commit,
	    .is_straggler = s->straggler != NULL && strcmp(s->straggler, node_id(n)) == 0,
	};

	if (s->straggler != NULL && node_find(n, s->straggler) == -1)
		node_log(n, LOG_LEVEL_WARN, "--straggler %s names no node of this cluster", s->straggler);
	s->engine = mapreduce_new(n, &config);
}

static void
stop(struct node *n)
{
	mapreduce_free(engine_of(n));
}

static json_t *
describe(struct node *n)
{
	return mapreduce_describe(engine_of(n));
}

static const struct route routes[] = {
    {"job", handle_job},
    MAPREDUCE_ROUTES(handle_engine),
    {},
};

static const struct option_spec options[] = {
    {.name = "reducers",
	.help = "reduce tasks of a job",
	.type = OPTION_INT,
	.offset = offsetof(struct word_count, reducers),
	.initial = 2,
	.min = 1,
	.max = MAPREDUCE_REDUCERS_MAX},
    {.name = "straggler",
	.help = "the id of a node whose tasks take ten times as long",
	.type = OPTION_TEXT,
	.offset = offsetof(struct word_count, straggler)},
    {.name = "no-backups",
	.help = "start no backup tasks",
	.type = OPTION_FLAG,
	.offset = offsetof(struct word_count, no_backups)},
    {.name = "no-atomic-commit",
	.help = "unsafe: append the output of every attempt of a reduce task",
	.type = OPTION_FLAG,
	.offset = offsetof(struct word_count, no_atomic_commit)},
    {},
};

const struct program mapreduce_program = {
    .name = "mapreduce",
    .summary = "counts words with MapReduce: re-execution, backup tasks, and an atomic commit",
    .state_size = sizeof(struct word_count),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("mapreduce"),
};
