/*
 * Counts words as Spark does: a graph of datasets, whose lost parts are computed again.
 *
 * A dataset (RDD) has partitions, and is defined by a function of its parent. The
 * chain of these definitions is its lineage. With a narrow dependency a partition
 * needs one partition of the parent. With a wide one, a shuffle, it needs a share of
 * each. The graph is cut into stages at its shuffles, and one task computes one
 * partition of a stage. This job adds up in two steps, so that no task gets a
 * frequent word from every split:
 *
 *	splits -> words -> salt  =>  sum -> unsalt  =>  sum
 *	        stage 0                 stage 1       stage 2
 *
 * The node that a client asks is the job's driver. It and the next few nodes are the
 * workers. They keep each task's output in memory, where the next stage fetches it.
 * If a worker is silent or lacks an output, the driver continues without that
 * worker. It follows the lineage back, and runs the tasks whose output is lost and
 * still needed.
 *
 * Why it works: the functions are deterministic, so all attempts of a task have the
 * same output, wherever and whenever they run. A second output replaces the first,
 * and a task reads each partition of its parent exactly once. So it does no harm to
 * give up on a worker that was only slow. Each failed round costs the job a worker,
 * and the driver alone needs no network, so the job ends.
 *
 * Messages:
 *	job {ms, splits}       client to driver; job_ok {counts}
 *	run {stage, partition, job, ms, split or holders}
 *	                       driver to worker; run_ok, with {pairs} in the last stage,
 *	                       or fetch_failed {parent}
 *	fetch {output, share}  worker to the holder of an output; fetch_ok {pairs}
 *
 * Promises: a job's result is the same as if the words were counted one after
 * another, whatever happens to nodes and messages. No disk is needed. A job ends
 * with its driver.
 *
 * Assumes: the functions are deterministic, which --random-salt violates. A job
 * finishes within a request's deadline of 4 s. Each silent worker may cost one of
 * these seconds.
 *
 * The lesson: a job has four splits, and n1 is killed after it has done one of them.
 * The task for that split is the only one of stage 0 that runs again, at n3. The
 * driver does partition 0 itself.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/mapreduce/lineage --transcript \
 *	      | grep -o 'n. *run .stage: 0, partition: .'
 *	n1  run {stage: 0, partition: 1
 *	n2  run {stage: 0, partition: 2
 *	n3  run {stage: 0, partition: 3
 *	n3  run {stage: 0, partition: 1
 *
 * The code waits for replies in the coroutines of task.h, which are not Spark's tasks.
 *
 * Unlike in Spark, a dataset has one parent, and no output outlives its job for long
 * or goes to a disk. A worker runs all its tasks side by side. mapreduce.c has only
 * two stages, but queues its tasks, and starts backups for slow ones.
 *
 * Source: Zaharia et al., Resilient Distributed Datasets: A Fault-Tolerant Abstraction
 * for In-Memory Cluster Computing (NSDI 2012), sections 4 and 5.1.
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "fnv.h"
#include "memory.h"
#include "node.h"
#include "shapes.h"
#include "task.h"

constexpr int WORKERS = 4;    /* of a job, with its driver */
constexpr int PARTITIONS = 2; /* after a shuffle */
constexpr int SALTS = 2;      /* at most 10, since a salt is one digit */
constexpr uint64_t JOB_IDS = (uint64_t)1 << 48;
constexpr int SPLITS_MAX = 256;
constexpr int TEXT_BYTES_MAX = 1 << 20; /* of all splits together */
constexpr int FETCH_TIMEOUT_MS = 500;
constexpr int RUN_TIMEOUT_MS = 1000; /* besides the time that a split takes */

struct spark {
	bool random_salt;
	json_t *outputs;       /* from "job/stage/partition" to the pairs that this worker has computed */
	json_int_t tasks_done; /* only for describe() */
};

/* ---- the job's graph ---------------------------------------------------------- */

/* A partition is an object from keys to counts. The job's functions get one pair of it at a time. */
struct pair {
	const char *key;
	json_int_t count;
	int salt; /* follows from the partition's number */
};

/* Adds a pair to a partition. Equal keys add up. The sum is unsigned, so a forged count cannot make it overflow. */
static void
emit(json_t *out, const char *key, json_int_t count)
{
	uint64_t sum = (uint64_t)json_integer_value(json_object_get(out, key)) + (uint64_t)count;

	json_object_set_new(out, key, json_integer((json_int_t)sum));
}

static void
words(struct pair split, json_t *out)
{
	char *text = memory_copy(split.key, strlen(split.key)), *rest;

	for (const char *word = strtok_r(text, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest))
		emit(out, word, split.count);
	free(text);
}

/* Puts a digit before a word, so that its counts from different splits go to different tasks. */
static void
salt(struct pair word, json_t *out)
{
	json_auto_t *salted = json_sprintf("%d%s", word.salt, word.key);

	emit(out, json_string_value(salted), word.count);
}

static void
unsalt(struct pair salted, json_t *out)
{
	if (salted.key[0] != '\0')
		emit(out, salted.key + 1, salted.count);
}

/* Each dataset is the parent of the next. The parent of the first one is the client's splits. */
static const struct rdd {
	enum { NARROW, WIDE } dependency;
	void (*function)(struct pair, json_t *out); /* a shuffle needs none: it sums by key */
} lineage[] = {{NARROW, words}, {NARROW, salt}, {WIDE, NULL}, {NARROW, unsalt}, {WIDE, NULL}};

/* ---- stages ------------------------------------------------------------------- */

constexpr size_t RDDS = sizeof(lineage) / sizeof(lineage[0]);
#define LAST_STAGE stage_of(RDDS - 1)

/* Each shuffle begins a new stage. */
static int
stage_of(size_t rdd)
{
	int stage = 0;

	for (size_t i = 0; i <= rdd; i++)
		if (lineage[i].dependency == WIDE)
			stage++;
	return stage;
}

/* Passes a partition (stolen) through the functions of a stage, and returns the output. */
static json_t *
pipeline(int stage, int digit, json_t *pairs)
{
	for (size_t i = 0; i < RDDS; i++) {
		json_t *in = pairs, *count;
		const char *key;

		if (stage_of(i) != stage || lineage[i].dependency == WIDE)
			continue;
		pairs = json_object();
		json_object_foreach (in, key, count)
			lineage[i].function(
			    (struct pair){.key = key, .count = json_integer_value(count), .salt = digit}, pairs);
		json_decref(in);
	}
	return pairs;
}

/* ---- a worker ----------------------------------------------------------------- */

/* Sends a request (stolen), and waits for the reply. NULL is a peer's silence or error. A node asks itself directly. */
static json_t *
call(struct node *n, const char *dest, task_answer_fn *answer, json_t *request, int64_t timeout_ms)
{
	json_auto_t *body = request;
	json_t *reply;

	if (strcmp(dest, node_id(n)) == 0)
		return answer(n, body);
	task_call(n, dest, json_incref(body), timeout_ms, &reply);
	return reply;
}

/* The message `run`. A task of stage 0 has a split, and any other has the holder of each parent partition. */
struct run {
	json_int_t job, ms;
	int stage, partition;
	json_t *split, *holders;
};

/* What a task needs of one partition of the stage before. */
struct fetch {
	const struct run *run;
	int parent;
	json_t *input; /* gets the pairs */
	bool failed;   /* the holder is silent, or lacks them */
};

static json_t *
output_name(json_int_t job, int stage, int partition)
{
	return json_sprintf("%lld/%d/%d", (long long)job, stage, partition);
}

/* Answers `fetch` with those pairs of an output whose keys belong to one partition of the next stage. */
static json_t *
answer_fetch(struct node *n, json_t *request)
{
	const struct spark *s = node_state(n);
	json_t *output = json_object_get(s->outputs, json_string_value(json_object_get(request, "output")));
	json_int_t share = json_integer_value(json_object_get(request, "share"));
	json_t *pairs, *count;
	const char *key;

	if (output == NULL)
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "this worker has no such output");
	pairs = json_object();
	json_object_foreach (output, key, count)
		if (fnv_text(FNV_BASIS, key) % PARTITIONS == (uint64_t)share)
			json_object_set(pairs, key, count);
	return json_pack("{s:s, s:o}", "type", "fetch_ok", "pairs", pairs);
}

static const char *
holder_of(const struct run *run, int parent)
{
	return json_string_value(json_array_get(run->holders, (size_t)parent));
}

static void
fetch(struct node *n, void *arg)
{
	struct fetch *f = arg;
	json_t *request = json_pack("{s:s, s:o, s:i}", "type", "fetch", "output",
	    output_name(f->run->job, f->run->stage - 1, f->parent), "share", f->run->partition);
	json_auto_t *reply = call(n, holder_of(f->run, f->parent), answer_fetch, request, FETCH_TIMEOUT_MS);
	json_t *pairs = json_object_get(reply, "pairs"), *count;
	const char *key;

	f->failed = pairs == NULL;
	json_object_foreach (pairs, key, count)
		emit(f->input, key, json_integer_value(count));
}

/* Adds the task's share of each parent partition to `input`. Returns a parent that it could not fetch, or -1. */
static int
shuffle(struct node *n, const struct run *run, json_t *input)
{
	int parents = (int)json_array_size(run->holders);
	struct fetch fetches[SPLITS_MAX];

	for (int i = 0; i < parents; i++)
		fetches[i] = (struct fetch){.run = run, .parent = i, .input = input};
	task_each(n, fetch, fetches, (size_t)parents, sizeof(*fetches));
	for (int i = 0; i < parents; i++)
		if (fetches[i].failed)
			return i;
	return -1;
}

static void
forget(struct node *n, void *name)
{
	struct spark *s = node_state(n);

	json_object_del(s->outputs, name);
	free(name);
}

/* Keeps an output for as long as a job can last. It replaces the output of an earlier attempt. */
static void
keep(struct node *n, const struct run *run, json_t *pairs)
{
	struct spark *s = node_state(n);
	json_auto_t *name = output_name(run->job, run->stage, run->partition);

	json_object_set(s->outputs, json_string_value(name), pairs);
	node_after(n, NODE_DEADLINE_MS, forget, memory_copy(json_string_value(name), json_string_length(name)), free);
}

static bool
unpack_run(const struct node *n, json_t *request, struct run *run)
{
	json_t *holder;
	size_t i;

	if (json_unpack(request, "{s:I, s:i, s:i, s:I, s?o, s?o}", "job", &run->job, "stage", &run->stage, "partition",
		&run->partition, "ms", &run->ms, "split", &run->split, "holders", &run->holders) == -1)
		return false;
	if (run->stage == 0)
		return json_is_string(run->split) && run->ms >= 0 && run->ms < NODE_DEADLINE_MS;
	json_array_foreach (run->holders, i, holder)
		if (i == SPLITS_MAX || !json_is_string(holder) || node_find(n, json_string_value(holder)) == -1)
			return false;
	return run->stage > 0 && run->stage <= LAST_STAGE;
}

/* Answers `run`: computes one partition. Only the output of the last stage goes to the driver. */
static json_t *
answer_run(struct node *n, json_t *request)
{
	struct spark *s = node_state(n);
	json_auto_t *pairs = json_object();
	struct run run = {};
	int failed;

	if (!unpack_run(n, request, &run))
		return node_error_body(ERROR_MALFORMED_REQUEST, "this is no task of the job's graph");
	if (run.stage == 0) {
		if (task_sleep(n, run.ms) == TASK_CANCELLED) /* this stands for real work */
			return NULL;
		emit(pairs, json_string_value(run.split), 1);
	} else if ((failed = shuffle(n, &run, pairs)) != -1) {
		return json_pack("{s:s, s:i}", "type", "fetch_failed", "parent", failed);
	}
	pairs = pipeline(run.stage, s->random_salt ? (int)node_random(n, SALTS) : run.partition % SALTS, pairs);
	s->tasks_done++;
	if (run.stage == LAST_STAGE)
		return json_pack("{s:s, s:O}", "type", "run_ok", "pairs", pairs);
	keep(n, &run, pairs);
	return json_pack("{s:s}", "type", "run_ok");
}

/* ---- the driver --------------------------------------------------------------- */

struct job {
	json_int_t id, ms;
	json_t *splits, *counts;
	const char *workers[WORKERS]; /* those that it has not given up; the driver is the first */
	int worker_count;             /* 0: even the driver has failed */
	json_t *holders[RDDS]; /* for each stage, an array with the worker that has computed each partition, or null */
};

struct attempt {
	struct job *job;
	struct run run;
	const char *worker;
};

/* Returns the place of a node among the job's workers, or -1. */
static int
find_worker(const struct job *job, const char *id)
{
	for (int i = 0; id != NULL && i < job->worker_count; i++)
		if (strcmp(job->workers[i], id) == 0)
			return i;
	return -1;
}

/* Returns whether a partition has to be computed: it has no holder yet, or is lost with that worker. */
static bool
is_missing(const struct job *job, const json_t *holder)
{
	return find_worker(job, json_string_value(holder)) == -1;
}

static bool
is_complete(const struct job *job, int stage)
{
	for (size_t i = 0; i < json_array_size(job->holders[stage]); i++)
		if (is_missing(job, json_array_get(job->holders[stage], i)))
			return false;
	return true;
}

static void
give_up(struct job *job, const char *worker)
{
	int place = find_worker(job, worker);

	if (place == 0)
		job->worker_count = 0;
	else if (place > 0)
		job->workers[place] = job->workers[--job->worker_count];
}

/* A fetch can fail at either end, so the driver tries it, too. Returns the worker to give up. */
static const char *
blame(struct node *n, const struct attempt *a, int parent)
{
	json_auto_t *ignored = json_object();
	struct fetch again = {.run = &a->run, .parent = parent, .input = ignored};
	const char *holder = holder_of(&a->run, parent);

	if (strcmp(a->worker, node_id(n)) == 0)
		return holder; /* the driver has tried already */
	if (holder != NULL)
		fetch(n, &again);
	return again.failed ? holder : a->worker;
}

/* Sends a task to its worker, waits for the reply, and notes who has the output. */
static void
launch(struct node *n, void *arg)
{
	const struct attempt *a = arg;
	const struct run *run = &a->run;
	json_t *holders = a->job->holders[run->stage];
	json_t *request = json_pack("{s:s, s:i, s:i, s:I, s:I, s:O*, s:O*}", "type", "run", "stage", run->stage,
	    "partition", run->partition, "job", run->job, "ms", run->ms, "split", run->split, "holders", run->holders);
	json_auto_t *reply = call(n, a->worker, answer_run, request, run->ms + RUN_TIMEOUT_MS);
	int parent;

	if (reply == NULL) {
		give_up(a->job, a->worker);
	} else if (json_unpack(reply, "{s:i}", "parent", &parent) == 0) {
		give_up(a->job, blame(n, a, parent));
	} else if (run->stage == LAST_STAGE) {
		json_object_update(a->job->counts, json_object_get(reply, "pairs"));
		json_array_set_new(holders, (size_t)run->partition, json_string(node_id(n)));
	} else {
		json_array_set_new(holders, (size_t)run->partition, json_string(a->worker));
	}
}

/* One round: runs a task for each missing partition of a stage, all at the same time. */
static void
run_missing(struct node *n, struct job *job, int stage)
{
	struct attempt attempts[SPLITS_MAX];
	size_t i, count = 0;
	json_t *holder;

	json_array_foreach (job->holders[stage], i, holder) {
		struct run run = {.job = job->id, .stage = stage, .partition = (int)i};
		const char *worker = job->workers[(stage + run.partition) % job->worker_count];

		if (stage == 0) {
			run.split = json_array_get(job->splits, i);
			run.ms = job->ms;
		} else {
			run.holders = job->holders[stage - 1];
		}
		if (is_missing(job, holder))
			attempts[count++] = (struct attempt){.job = job, .run = run, .worker = worker};
	}
	task_each(n, launch, attempts, count, sizeof(*attempts));
}

/* Follows the lineage back from the result, up to a stage that has all its input. Earlier losses do not matter. */
static int
next_stage(const struct job *job)
{
	int stage = LAST_STAGE;

	while (stage > 0 && !is_complete(job, stage - 1))
		stage--;
	return stage;
}

static bool
unpack_job(json_t *request, struct job *job)
{
	size_t i, bytes = 0;
	json_t *split;

	if (json_unpack(request, "{s:I, s:o}", "ms", &job->ms, "splits", &job->splits) == -1)
		return false;
	json_array_foreach (job->splits, i, split) {
		if (i == SPLITS_MAX || !json_is_string(split) ||
		    json_string_length(split) != strlen(json_string_value(split)))
			return false;
		bytes += json_string_length(split);
	}
	return json_is_array(job->splits) && bytes <= TEXT_BYTES_MAX && job->ms >= 0 && job->ms < NODE_DEADLINE_MS;
}

/* Runs rounds until the result is complete. Fails if the node is ending, or the job has outlasted its outputs. */
static bool
drive(struct node *n, struct job *job)
{
	job->worker_count = MIN(WORKERS, node_count(n));
	for (int i = 0; i < job->worker_count; i++)
		job->workers[i] = node_peer(n, (node_index(n) + i) % node_count(n));
	for (int stage = 0; stage <= LAST_STAGE; stage++) {
		job->holders[stage] = json_array();
		for (size_t i = 0; i < (stage == 0 ? json_array_size(job->splits) : PARTITIONS); i++)
			json_array_append_new(job->holders[stage], json_null());
	}
	while (job->worker_count > 0 && !is_complete(job, LAST_STAGE))
		run_missing(n, job, next_stage(job));
	for (int stage = 0; stage <= LAST_STAGE; stage++)
		json_decref(job->holders[stage]);
	return job->worker_count > 0;
}

/* The job's id is random, so that a driver that was started again does not reuse one. */
static json_t *
answer_job(struct node *n, json_t *request)
{
	json_auto_t *counts = json_object();
	struct job job = {.id = (json_int_t)node_random(n, JOB_IDS), .counts = counts};

	if (!unpack_job(request, &job))
		return node_error_body(ERROR_MALFORMED_REQUEST,
		    "a job needs ms from 0 to %d, and up to %d splits: strings without NUL, of up to %d bytes in all",
		    NODE_DEADLINE_MS - 1, SPLITS_MAX, TEXT_BYTES_MAX);
	return drive(n, &job) ? json_pack("{s:s, s:O}", "type", "job_ok", "counts", counts) : NULL;
}

/* ---- the program -------------------------------------------------------------- */

static void
handle_job(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, answer_job, json_incref(m->body));
}

static void
handle_run(struct node *n, const struct message *m)
{
	if (node_sender(n, m) != -1)
		node_answer_by_task(n, m, answer_run, json_incref(m->body));
}

static void
handle_fetch(struct node *n, const struct message *m)
{
	node_reply(n, m, answer_fetch(n, m->body));
}

static void
start(struct node *n)
{
	struct spark *s = node_state(n);

	s->outputs = node_keep(n, json_object());
}

/* The state as the report of a simulated run shows it. */
static json_t *
describe(struct node *n)
{
	const struct spark *s = node_state(n);

	return shape_add_values(json_pack("{s:I}", "tasks_done", s->tasks_done), "outputs", s->outputs);
}

static const struct route routes[] = {
    {"job", handle_job},
    {"run", handle_run},
    {"fetch", handle_fetch},
    {},
};

static const struct option_spec options[] = {
    {.name = "random-salt",
	.help = "unsafe: draw a task's salt at random, so that two attempts may differ",
	.type = OPTION_FLAG,
	.offset = offsetof(struct spark, random_salt)},
    {},
};

const struct program mapreduce_spark_program = {
    .name = "mapreduce-spark",
    .summary = "counts words in three stages, and computes lost partitions again from their lineage",
    .state_size = sizeof(struct spark),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("mapreduce-spark"),
};
