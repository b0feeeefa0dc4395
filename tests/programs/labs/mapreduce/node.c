/*
 * The reference of the lab mapreduce. Map outputs stay at their workers, and two reduce tasks fetch them. A job gives
 * each worker one task at a time, and avoids the workers that have let it wait.
 */
#include <sys/queue.h>

#include "../planted.h"
#include "fnv.h"

enum { BUG_NO_WAIT = 2, BUG_ADDS_AGAIN = 3, BUG_NO_TIMEOUT = 4, BUG_NAMES_FROM_ZERO = 5, BUG_NO_SHUFFLE = 6 };

#define REDUCERS   2
#define SPLITS_MAX 64
#define TICK_MS    20
#define OVERDUE_MS 200 /* beyond a task's own time */
#define FETCH_MS   100
#define KEEP_MS    10000
#define NOBODY     (-1)

struct task {
	int worker; /* of the latest attempt, or the one that has completed it */
	int64_t began;
	bool done;
};

struct job {
	LIST_ENTRY(job) entry;
	json_t *name, *splits, *counts;
	struct request *client;
	int ms, maps;
	struct task tasks[SPLITS_MAX + REDUCERS]; /* the map tasks come first */
	bool avoided[PEERS_MAX];
};

struct state {
	int64_t bug;
	int64_t next_name;
	LIST_HEAD(, job)
	jobs;
	int64_t free_at; /* when the worker has done all that it has got */
	json_t *outputs; /* by the key of a map task: its regions */
};

static void
drop_json(void *json)
{
	json_decref(json);
}

static void
add_count(json_t *counts, const char *word, json_int_t count)
{
	json_object_set_new(counts, word, json_integer(member(counts, word) + count));
}

static void
add_counts(json_t *counts, json_t *more)
{
	const char *word;
	json_t *count;

	json_object_foreach (more, word, count)
		add_count(counts, word, json_integer_value(count));
}

/* ---- the worker ---------------------------------------------------------------- */

static json_t *
output_key(const json_t *job, json_int_t task)
{
	return json_sprintf("%s/%" JSON_INTEGER_FORMAT, json_is_string(job) ? json_string_value(job) : "", task);
}

static json_t *
count_words(const char *text)
{
	json_t *regions = json_pack("[{}, {}]");

	while (text != NULL && *(text += strspn(text, " ")) != '\0') {
		char *word = memory_copy(text, strcspn(text, " "));

		add_count(json_array_get(regions, fnv_text(FNV_BASIS, word) % REDUCERS), word, 1);
		text += strlen(word);
		free(word);
	}
	return regions;
}

static void
report(struct node *n, const json_t *order, const char *type, json_int_t task, json_t *counts)
{
	node_send(n, json_string_value(json_object_get(order, "coordinator")),
	    json_pack("{s:s, s:O?, s:I, s:O*}", "type", type, "job", json_object_get(order, "job"), "task", task,
		"counts", counts));
}

static void
forget_output(struct node *n, void *key)
{
	json_object_del(((struct state *)node_state(n))->outputs, json_string_value(key));
	json_decref(key);
}

static void
finish_map(struct node *n, void *order)
{
	struct state *s = node_state(n);
	json_t *key = output_key(json_object_get(order, "job"), member(order, "task"));

	if (json_object_get(s->outputs, json_string_value(key)) == NULL)
		json_object_set_new(
		    s->outputs, json_string_value(key), count_words(json_string_value(json_object_get(order, "text"))));
	node_after(n, KEEP_MS, forget_output, key, drop_json);
	report(n, order, "done", member(order, "task"), NULL);
	json_decref(order);
}

static json_t *
order_of(const struct message *m)
{
	json_t *order = json_copy(m->body);

	json_object_set_new(order, "coordinator", json_string(m->src));
	return order;
}

static void
handle_map(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);

	s->free_at = MAX(s->free_at, node_now_ms(n)) + (bug(n, BUG_NO_WAIT) ? 0 : member(m->body, "ms"));
	node_after(n, s->free_at - node_now_ms(n), finish_map, order_of(m), drop_json);
}

static void
handle_fetch(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	json_auto_t *key = output_key(json_object_get(m->body, "job"), member(m->body, "task"));
	json_t *regions = json_object_get(s->outputs, json_string_value(key));

	node_reply(n, m,
	    json_pack(
		"{s:s, s:O*}", "type", "region", "counts", json_array_get(regions, (size_t)member(m->body, "region"))));
}

/* `arg` is [order, map task]. The order collects the sums, and counts the regions that it has. */
static void
on_region(struct node *n, const struct message *reply, void *arg)
{
	json_t *order = json_array_get(arg, 0), *counts = reply != NULL ? json_object_get(reply->body, "counts") : NULL;

	if (counts == NULL) {
		report(n, order, "lost", item(arg, 1), NULL);
	} else {
		add_counts(json_object_get(order, "sums"), counts);
		add_count(order, "got", 1);
		if ((size_t)member(order, "got") == json_array_size(json_object_get(order, "holders")))
			report(n, order, "done", member(order, "task"), json_object_get(order, "sums"));
	}
	json_decref(arg);
}

static void
handle_reduce(struct node *n, const struct message *m)
{
	json_auto_t *order = order_of(m);
	json_t *holders = json_object_get(order, "holders");
	json_int_t maps = (json_int_t)json_array_size(holders);

	json_object_set_new(order, "sums", json_object());
	for (json_int_t i = 0; i < maps; i++)
		node_rpc(n, node_peer(n, (int)item(holders, (size_t)i)),
		    json_pack("{s:s, s:O?, s:I, s:I}", "type", "fetch", "job", json_object_get(order, "job"), "task", i,
			"region", member(order, "task") - maps),
		    FETCH_MS, on_region, json_pack("[O, I]", order, i), drop_json);
	if (maps == 0)
		report(n, order, "done", member(order, "task"), json_object_get(order, "sums"));
}

/* ---- the coordinator ------------------------------------------------------------- */

static void
free_job(struct job *job)
{
	LIST_REMOVE(job, entry);
	json_decref(job->name);
	json_decref(job->splits);
	json_decref(job->counts);
	free(job);
}

static bool
are_done(const struct job *job, int first, int end)
{
	for (int i = first; i < end; i++)
		if (!job->tasks[i].done)
			return false;
	return true;
}

static bool
is_busy(const struct job *job, int worker)
{
	for (int i = 0; i < job->maps + REDUCERS; i++)
		if (job->tasks[i].worker == worker && !job->tasks[i].done)
			return true;
	return false;
}

/* If the job avoids all workers, it gives them another chance. */
static int
choose_worker(struct node *n, struct job *job)
{
	int count = node_count(n);
	bool has_workers = false;

	for (int step = 0; step < count; step++) {
		int i = (node_index(n) + step) % count;

		if ((i == node_index(n) && count > 1) || job->avoided[i])
			continue;
		has_workers = true;
		if (!is_busy(job, i))
			return i;
	}
	if (!has_workers)
		memset(job->avoided, 0, sizeof(job->avoided));
	return NOBODY;
}

static void
hand_out(struct node *n, struct job *job, int number)
{
	int worker = number >= job->maps && bug(n, BUG_NO_SHUFFLE) ? node_index(n) : choose_worker(n, job);
	json_t *order, *holders;

	if (worker == NOBODY)
		return;
	job->tasks[number] = (struct task){.worker = worker, .began = node_now_ms(n)};
	if (number < job->maps) {
		order = json_pack("{s:s, s:i, s:O}", "type", "map", "ms", node_count(n) > 1 ? job->ms : 0, "text",
		    json_array_get(job->splits, (size_t)number));
	} else {
		holders = json_array();
		for (int i = 0; i < job->maps; i++)
			json_array_append_new(holders, json_integer(job->tasks[i].worker));
		order = json_pack("{s:s, s:o}", "type", "reduce", "holders", holders);
	}
	json_object_set(order, "job", job->name);
	json_object_set_new(order, "task", json_integer(number));
	node_send(n, node_peer(n, worker), order);
}

static void
advance(struct node *n, struct job *job)
{
	int end = job->maps + (are_done(job, 0, job->maps) ? REDUCERS : 0);

	if (are_done(job, job->maps, job->maps + REDUCERS) || request_closed(job->client)) {
		request_reply(job->client, request_closed(job->client)
					       ? error_body(ERROR_TIMEOUT)
					       : json_pack("{s:s, s:O}", "type", "job_ok", "counts", job->counts));
		free_job(job);
		return;
	}
	for (int i = 0; i < end; i++)
		if (job->tasks[i].worker == NOBODY)
			hand_out(n, job, i);
}

static struct job *
job_of(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	json_int_t task = member(m->body, "task");
	struct job *job;

	LIST_FOREACH (job, &s->jobs, entry)
		if (json_equal(job->name, json_object_get(m->body, "job")))
			return task >= 0 && task < job->maps + REDUCERS && node_find(n, m->src) != NOBODY ? job : NULL;
	return NULL;
}

static void
handle_done(struct node *n, const struct message *m)
{
	struct job *job = job_of(n, m);
	struct task *task = job != NULL ? &job->tasks[member(m->body, "task")] : NULL;

	if (task == NULL || (task->done && !bug(n, BUG_ADDS_AGAIN)))
		return;
	*task = (struct task){.worker = node_find(n, m->src), .done = true};
	add_counts(job->counts, json_object_get(m->body, "counts"));
	advance(n, job);
}

/* All map outputs of that holder are made again, and the reduce task begins anew. */
static void
handle_lost(struct node *n, const struct message *m)
{
	struct job *job = job_of(n, m);
	int holder;

	if (job == NULL || !job->tasks[member(m->body, "task")].done)
		return;
	holder = job->tasks[member(m->body, "task")].worker;
	job->avoided[holder] = true;
	for (int i = 0; i < job->maps + REDUCERS; i++)
		if (i < job->maps ? job->tasks[i].worker == holder : !job->tasks[i].done)
			job->tasks[i] = (struct task){.worker = NOBODY};
	advance(n, job);
}

static void
tick(struct node *n, void *unused)
{
	struct state *s = node_state(n);
	struct job *job, *next;

	(void)unused;
	LIST_FOREACH_SAFE (job, &s->jobs, entry, next) {
		for (struct task *task = job->tasks; task < job->tasks + job->maps + REDUCERS; task++) {
			if (task->done || task->worker == NOBODY || bug(n, BUG_NO_TIMEOUT) ||
			    node_now_ms(n) - task->began < job->ms + OVERDUE_MS)
				continue;
			job->avoided[task->worker] = true;
			task->worker = NOBODY;
		}
		advance(n, job);
	}
}

static void
handle_job(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	json_t *splits = json_object_get(m->body, "splits");
	struct job *job;

	if (!json_is_array(splits) || json_array_size(splits) > SPLITS_MAX) {
		node_reply(n, m, error_body(ERROR_MALFORMED_REQUEST));
		return;
	}
	job = memory_zero(sizeof(*job));
	job->name = json_sprintf("%s-%lld", node_id(n), (long long)s->next_name++);
	job->splits = json_incref(splits);
	job->counts = json_object();
	job->client = node_defer(n, m);
	job->ms = (int)MIN(MAX(member(m->body, "ms"), 0), KEEP_MS);
	job->maps = (int)json_array_size(splits);
	for (int i = 0; i < job->maps + REDUCERS; i++)
		job->tasks[i].worker = NOBODY;
	LIST_INSERT_HEAD(&s->jobs, job, entry);
	advance(n, job);
}

static void
start(struct node *n)
{
	struct state *s = node_state(n);

	s->next_name = bug(n, BUG_NAMES_FROM_ZERO) ? 0 : (int64_t)node_random(n, 1000000000);
	s->outputs = json_object();
	node_every(n, TICK_MS, tick, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct state *s = node_state(n);
	struct job *job, *next;

	LIST_FOREACH_SAFE (job, &s->jobs, entry, next)
		free_job(job);
	json_decref(s->outputs);
}

static const struct route routes[] = {{"job", handle_job}, {"map", handle_map}, {"reduce", handle_reduce},
    {"fetch", handle_fetch}, {"done", handle_done}, {"lost", handle_lost}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct state), .start = start, .stop = stop};
