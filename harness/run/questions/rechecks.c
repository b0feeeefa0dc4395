/* One client goes through the series in order, until one of them is proven. */
#include "rechecks.h"

#include <string.h>
#include <sys/param.h>

#include "harness/check/fault_free.h"
#include "harness/run/generator/generator_internal.h"
#include "harness/run/judge/judge.h"
#include "harness/run/workload/workload.h"
#include "harness/value/op_error.h"

#define ROUND_NS S_NS /* in which each node of a series is asked once */

static int
node_count(const struct rechecks *r)
{
	return r->series->node != NULL ? 1 : r->generator->options->cluster.node_count;
}

/* Some clients take certain errors for results. Of their errors, only the one that has ended the series counts. */
static bool
is_served(const struct rechecks *r, enum answer answer, const struct value *body)
{
	const struct workload *workload = r->generator->options->workload;
	const char *error;
	bool definite;

	if (answer != ANSWER_ERROR)
		return answer == ANSWER_REPLY;
	error = error_body_name(body, &definite);
	if (workload->client.expects_error != NULL &&
	    strcmp(error, op_error_name(&r->generator->history->ops[r->series->last])) != 0)
		return true;
	return !refusing_counts(workload, &r->options, error, generator_elapsed(r->generator) - r->sent);
}

static bool
is_over(const struct rechecks *r)
{
	return r->series->count == 0 || r->proof != NULL;
}

static void
on_answer(void *arg, enum answer answer, const struct value *body)
{
	struct rechecks *r = arg;
	const int64_t now = generator_elapsed(r->generator), settle_ns = fault_free_begin(&r->options).settle_ns;

	if (is_served(r, answer, body)) {
		r->tries = 0;
		r->series++;
	} else if (r->tries >= REFUSING_MIN * node_count(r) && now >= MAX(r->began, settle_ns) + settle_ns) {
		r->series->retried_ns = now - r->began;
		r->proof = r->series;
	}
	r->generator->asking.is_waiting = false;
	if (is_over(r))
		generator_advance(r->generator);
	else
		asking_wake_at(r->generator, r->sent + ROUND_NS / node_count(r));
}

static int64_t
ask(void *arg)
{
	struct rechecks *r = arg;
	struct generator *g = r->generator;
	const char *node;

	if (is_over(r) || g->asking.is_waiting)
		return NEVER;
	node = r->series->node != NULL ? r->series->node : g->options->cluster.nodes[r->tries % node_count(r)];
	r->sent = generator_elapsed(g);
	if (r->tries++ == 0)
		r->began = r->sent;
	g->asking.is_waiting = true;
	client_request(r->client, node, &g->history->arena, g->history->ops[r->series->last].refused,
	    fault_free_begin(&r->options).settle_ns / MS_NS, on_answer, r);
	return NEVER;
}

void
rechecks_begin(struct rechecks *r, struct generator *g, struct refusal_series *all)
{
	static const struct question_source source = {.ask = ask};

	*r = (struct rechecks){
	    .generator = g, .options = judge_options(g->options), .client = asking_open_client(g), .series = all};
	generator_heal(g, 0); /* a fault that has touched nothing so far */
	asking_begin(g, &source, r, 0);
	asking_wake_at(g, 0);
}
