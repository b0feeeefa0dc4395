/* A naive word count: overdue splits go to the next worker, and all answers are added. README.md shows how it fails. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "node.h"
#include "task.h"

#define OVERDUE_MS 300
#define JOBS_MAX   1000
#define SPLITS_MAX 100 /* of a job */

static struct job {
	struct request *request;
	json_t *splits, *total;
	int ms; /* the time that a split takes */
	size_t answers;
	bool answered[SPLITS_MAX];
} jobs[JOBS_MAX];
static int job_count;

/* A split of a job, and how often it has been handed out. */
struct order {
	int job, split, attempt;
};

/* The workers are the other nodes, if there are any. */
static const char *
worker(struct node *n, int turn)
{
	int i = node_count(n) > 1 ? turn % (node_count(n) - 1) : -1;

	return node_peer(n, i >= 0 && i < node_index(n) ? i : i + 1);
}

static void
hand_out(struct node *n, void *arg)
{
	struct order *order = arg;
	struct job *job = &jobs[order->job];

	if (job->answered[order->split]) {
		free(order);
		return;
	}
	node_send(n, worker(n, order->split + order->attempt++),
	    json_pack("{s:s, s:i, s:i, s:i, s:O}", "type", "map", "job", order->job, "split", order->split, "ms",
		job->ms, "text", json_array_get(job->splits, (size_t)order->split)));
	node_after(n, OVERDUE_MS, hand_out, order, free);
}

static void
handle_job(struct node *n, const struct message *m)
{
	json_t *splits;
	int ms;

	if (!node_unpack(n, m, "{s:o, s:i}", "splits", &splits, "ms", &ms))
		return;
	assert(job_count < JOBS_MAX && json_array_size(splits) <= SPLITS_MAX);
	jobs[job_count] = (struct job){.request = node_defer(n, m),
	    .splits = node_keep(n, json_incref(splits)),
	    .total = node_keep(n, json_object()),
	    .ms = ms};
	for (int i = 0; i < (int)json_array_size(splits); i++) {
		struct order *order = memory_zero(sizeof(*order));

		*order = (struct order){.job = job_count, .split = i};
		hand_out(n, order);
	}
	job_count++;
}

static void
add_count(json_t *counts, const char *word, json_int_t count)
{
	json_object_set_new(counts, word, json_integer(json_integer_value(json_object_get(counts, word)) + count));
}

static json_t *
count_words(const char *text)
{
	char *words = memory_copy(text, strlen(text));
	json_t *counts = json_object();

	for (const char *word = strtok(words, " \n"); word != NULL; word = strtok(NULL, " \n"))
		add_count(counts, word, 1);
	free(words);
	return counts;
}

/* A task. Its message is valid only until it waits. */
static void
map(struct node *n, void *arg)
{
	const struct message *m = arg;
	int coordinator = node_find(n, m->src), job, split, ms;
	json_auto_t *counts = NULL;
	const char *text;

	if (!node_unpack(n, m, "{s:i, s:i, s:i, s:s}", "job", &job, "split", &split, "ms", &ms, "text", &text))
		return;
	counts = count_words(text);
	task_sleep(n, ms);
	node_send(n, node_peer(n, coordinator),
	    json_pack("{s:s, s:i, s:i, s:O}", "type", "mapped", "job", job, "split", split, "counts", counts));
}

static void
handle_map(struct node *n, const struct message *m)
{
	struct message copy = *m;

	node_task(n, map, &copy);
}

static void
handle_mapped(struct node *n, const struct message *m)
{
	json_t *counts, *count;
	const char *word;
	int number, split;

	if (!node_unpack(n, m, "{s:i, s:i, s:o}", "job", &number, "split", &split, "counts", &counts))
		return;

	struct job *job = &jobs[number];

	job->answered[split] = true;
	json_object_foreach (counts, word, count)
		add_count(job->total, word, json_integer_value(count));
	if (++job->answers == json_array_size(job->splits))
		request_reply(job->request, json_pack("{s:s, s:O}", "type", "job_ok", "counts", job->total));
}

static const struct route routes[] = {
    {"job", handle_job},
    {"map", handle_map},
    {"mapped", handle_mapped},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive word count", .routes = routes};
