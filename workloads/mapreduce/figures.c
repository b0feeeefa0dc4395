/* The checker sees only results. These figures see how the work was done, whatever a program's messages are called. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "harness/explain/finding.h"
#include "harness/explain/trace.h"
#include "harness/network/loop.h"
#include "harness/run/run.h"
#include "node_limits.h"
#include "word_count.h"

#define CLIENT_WAITS_MS 5000

/* A job that has succeeded, with the messages that were sent while it ran. */
struct job {
	struct finding *finding;
	const struct trace *trace;
	const struct op *asked, *answered;
	const struct value *splits;
	const struct trace_message *request, *reply;
	int coordinator;
};

/* Returns false if the operation is not the success of a job, or its messages are unknown. */
static bool
find_job(
    struct job *job, struct finding *finding, const struct run *run, const struct trace *trace, const struct op *op)
{
	struct exchange exchange;

	if (!op_is_client(op) || op->type != OP_OK)
		return false;
	exchange = trace_exchange(trace, &run->history, op);
	*job = (struct job){.finding = finding,
	    .trace = trace,
	    .asked = &run->history.ops[op->pair],
	    .answered = op,
	    .splits = job_splits(&run->history.ops[op->pair]),
	    .request = exchange.request,
	    .reply = exchange.reply,
	    .coordinator = exchange.request != NULL ? exchange.request->dest : -1};
	return job->splits != NULL && job->request != NULL && job->reply != NULL;
}

/* Returns whether a message went from node to node, and arrived before the job's answer left. */
static bool
has_arrived(const struct job *job, const struct trace_message *m)
{
	return trace_is_inside(job->trace, m) && m->copies > 0 && m->ended < job->reply->sent;
}

/* ---- rushed-jobs ---------------------------------------------------------------- */

/* What a worker can have done for a job. */
struct shift {
	const struct trace_message *last; /* its last message from which news reaches the coordinator; NULL: none */
	int64_t first_ns;                 /* when it first got a split that it had time for */
	int64_t splits;                   /* how many it had time for, each taken alone */
};

static void
find_last_messages(const struct job *job, struct shift *shifts)
{
	shifts[job->coordinator].last = job->reply;
	for (const struct trace_message *m = job->reply; m > job->request; m--) {
		const struct trace_message *onward = shifts[m->dest].last;

		if (has_arrived(job, m) && shifts[m->src].last == NULL && onward != NULL && m->ended < onward->sent)
			shifts[m->src].last = m;
	}
}

static bool
has_text(const struct value *value, const struct value *text)
{
	if (value->type != VALUE_MAP && !value_is_sequence(value))
		return value_equal(value, text);
	for (size_t i = 0; i < value->count; i++)
		if (has_text(value_at(value, i), text))
			return true;
	return false;
}

/* Adds a split to the shift of each worker that had the time for it. Returns whether there is one. */
static bool
add_split(const struct job *job, const struct value *split, int64_t split_ns, struct shift *shifts)
{
	bool *has_it = arena_zero(job->finding->arena, job->trace->endpoint_count * sizeof(*has_it)), is_done = false;

	for (const struct trace_message *m = job->request; m < job->reply; m++) {
		struct shift *shift = &shifts[m->dest];

		if (m->dest == job->coordinator || shift->last == NULL || !has_arrived(job, m) ||
		    m->ended_ns + split_ns > shift->last->sent_ns || !has_text(m->body, split))
			continue;
		shift->first_ns = shift->splits == 0 ? m->ended_ns : MIN(shift->first_ns, m->ended_ns);
		shift->splits += !has_it[m->dest];
		has_it[m->dest] = is_done = true;
	}
	return is_done;
}

/* Returns why the workers cannot have mapped all splits that have words, or NULL. Timers may be early by a tenth. */
static const char *
find_rush(const struct job *job)
{
	struct arena *arena = job->finding->arena;
	struct shift *shifts = arena_zero(arena, job->trace->endpoint_count * sizeof(*shifts));
	int64_t split_ns = MAX(MIN(job_ms(job->asked), CLIENT_WAITS_MS) * MS_NS / 10 * 9, 1), needed = 0, possible = 0;

	find_last_messages(job, shifts);
	for (size_t i = 0; i < job->splits->count; i++) {
		if (job->splits->items[i]->length == 0)
			continue;
		needed++;
		if (!add_split(job, job->splits->items[i], split_ns, shifts))
			return arena_printf(arena,
			    "No other node got the text of split %zu, and sent anything back %" PRId64 " ms later.", i,
			    job_ms(job->asked));
	}
	for (const struct shift *shift = shifts; shift < shifts + job->trace->endpoint_count; shift++)
		if (shift->splits > 0)
			possible += MIN(shift->splits, (shift->last->sent_ns - shift->first_ns) / split_ns);
	if (possible >= needed)
		return NULL;
	return arena_printf(arena,
	    "Its workers had time for %" PRId64 " of its %" PRId64 " splits, at %" PRId64 " ms each.", possible, needed,
	    job_ms(job->asked));
}

static int64_t
rushed_jobs(struct finding *finding, const struct run *run, const struct trace *trace)
{
	int64_t count = 0;
	struct job job;

	for (const struct op *op = run->history.ops; op < run->history.ops + run->history.count; op++) {
		const char *rush = find_job(&job, finding, run, trace, op) ? find_rush(&job) : NULL;

		if (rush == NULL || count++ > 0)
			continue;
		finding->promised =
		    "Other nodes map the splits. Each node maps one split at a time, and spends the job's ms on it.";
		finding_printf(
		    finding, seen, "%s answered a job at %s. %s", op->node, words_time(finding->arena, op->time), rush);
		finding_op(finding, op);
	}
	return count;
}

/* ---- word-repeats ---------------------------------------------------------------- */

/* Returns how often a message has told the coordinator of a word. */
static int64_t
mentions(const struct job *job, const struct trace_message *m, const struct value *word)
{
	if (m->dest != job->coordinator || !has_arrived(job, m))
		return 0;
	return word_mentions(m->body, word) - value_is_string(word, m->type);
}

static void
tell_repeats(const struct job *job, const struct value *word, int64_t count)
{
	struct finding *finding = job->finding;

	finding->promised = "Workers add up the counts of a word, so the coordinator gets only the sum.";
	finding_printf(finding, seen,
	    "%s received the word %s %" PRId64 " times during the job that it answered at %s.", job->answered->node,
	    words_value(finding->arena, word), count, words_time(finding->arena, job->answered->time));
	finding_op(finding, job->answered);
	for (const struct trace_message *m = job->request; m < job->reply; m++)
		if (mentions(job, m, word) > 0)
			finding_message(finding, m);
}

static int64_t
word_repeats(struct finding *finding, const struct run *run, const struct trace *trace)
{
	const struct value *repeated = NULL;
	struct job job, worst = {0};
	int64_t most = 0;

	for (const struct op *op = run->history.ops; op < run->history.ops + run->history.count; op++) {
		if (!find_job(&job, finding, run, trace, op))
			continue;
		for (size_t i = 0; i < op->value->count; i += 2) {
			int64_t count = 0;

			for (const struct trace_message *m = job.request; m < job.reply; m++)
				count += mentions(&job, m, op->value->items[i]);
			if (count <= most)
				continue;
			most = count;
			worst = job;
			repeated = op->value->items[i];
		}
	}
	if (repeated != NULL)
		tell_repeats(&worst, repeated, most);
	return most;
}

/* ---- job-ms ------------------------------------------------------------------------ */

/*
 * Returns whether a node was killed or paused at any time between two operations. That includes a while after its
 * start, when it may hold back messages, and after a pause, when it may take a request for an old one (node.h).
 */
static bool
was_out(const struct history *history, const char *node, const struct op *from, const struct op *to)
{
	bool is_killed = false, is_paused = false;
	int64_t ready_ns = NODE_STARTUP_MS * MS_NS;

	for (const struct op *op = history->ops; op < to; op++) {
		const struct value *what = op->process == PROCESS_NEMESIS ? value_get(op->value, node) : NULL;

		if (value_is_keyword(what, "started"))
			ready_ns = op->time + NODE_STARTUP_MS * MS_NS;
		else if (value_is_keyword(what, "resumed"))
			ready_ns = MAX(ready_ns, op->time + 2 * NODE_RESUME_MS * MS_NS);
		is_killed = value_is_keyword(what, "killed") || (is_killed && !value_is_keyword(what, "started"));
		is_paused = value_is_keyword(what, "paused") || (is_paused && !value_is_keyword(what, "resumed"));
		if (op >= from && (is_killed || is_paused))
			return true;
	}
	return from->time < ready_ns;
}

/* Returns whether the job's own node and more than half of all nodes were running all the time. */
static bool
had_workers(const struct run *run, const struct trace *trace, const struct op *asked, const struct op *ended)
{
	int balance = 0;

	for (const struct trace_endpoint *e = trace->endpoints; e < trace->endpoints + trace->endpoint_count; e++)
		if (e->kind == ENDPOINT_NODE)
			balance += was_out(&run->history, e->name, asked, ended) ? -1 : 1;
	return balance > 0 && !was_out(&run->history, asked->node, asked, ended);
}

static int64_t
job_duration_ms(struct finding *finding, const struct run *run, const struct trace *trace)
{
	const struct op *ops = run->history.ops, *worst = NULL;
	int64_t longest = 0;

	for (const struct op *op = ops; op < ops + run->history.count; op++) {
		int64_t ms;

		if (!op_is_client(op) || op->type == OP_INVOKE)
			continue;
		ms = op->type == OP_OK ? (op->time - ops[op->pair].time) / MS_NS : CLIENT_WAITS_MS;
		if (ms > longest && had_workers(run, trace, &ops[op->pair], op)) {
			longest = ms;
			worst = op;
		}
	}
	if (worst == NULL)
		return 0;
	finding->promised =
	    "A job succeeds quickly as long as its own node and more than half of all nodes are running.";
	finding_printf(finding, seen, "%s got a job at %s, which %s at %s%s.", worst->node,
	    words_time(finding->arena, ops[worst->pair].time), worst->type == OP_OK ? "succeeded" : "failed",
	    words_time(finding->arena, worst->time),
	    worst->type == OP_OK ? "" : ". A failure counts as 5000 milliseconds");
	finding_op(finding, worst);
	for (const struct trace_endpoint *e = trace->endpoints; e < trace->endpoints + trace->endpoint_count; e++)
		if (e->kind == ENDPOINT_NODE && was_out(&run->history, e->name, &ops[worst->pair], worst))
			finding_printf(finding, seen, "%s %s was down or paused in that time, or had just come back.",
			    finding->seen, e->name);
	return longest;
}

const struct workload_figure mapreduce_figures[] = {
    {"rushed-jobs", "of the jobs were answered before workers could have mapped their splits", rushed_jobs, true},
    {"word-repeats", "times a coordinator received the same word during one job", word_repeats, true},
    {"job-ms", "milliseconds for a job while enough nodes were running", job_duration_ms, true},
    {0},
};
