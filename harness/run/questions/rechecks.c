/* The client stays open throughout, so that a late reply to it breaks no rule. */
#include "rechecks.h"

#include <string.h>
#include <sys/param.h>

#include "harness/check/fault_free.h"
#include "harness/run/generator/generator_internal.h"
#include "harness/run/judge/judge.h"
#include "harness/run/workload/workload.h"
#include "harness/value/op_error.h"

#define ROUND_NS S_NS /* in which each node of a series is asked once */

static void try_once(void *);

static int
node_count(const struct rechecks *r)
{
	return r->series->node != NULL ? 1 : r->test->cluster.node_count;
}

static int64_t
settle_ns(const struct rechecks *r)
{
	const struct check_options options = judge_options(r->test);

	return fault_free_begin(&options).settle_ns;
}

/* Some clients take certain errors for results. Of their errors, only the one that has ended the series counts. */
static bool
is_served(const struct rechecks *r, enum answer answer, const struct value *body)
{
	const struct check_options options = judge_options(r->test);
	const struct workload *workload = r->test->workload;
	const char *error;
	bool definite;

	if (answer != ANSWER_ERROR)
		return answer == ANSWER_REPLY;
	error = error_body_name(body, &definite);
	if (workload->client.expects_error != NULL &&
	    strcmp(error, op_error_name(&r->history->ops[r->series->last])) != 0)
		return true;
	return !refusing_counts(workload, &options, error, loop_now(r->loop) - r->sent);
}

static void
on_answer(void *arg, enum answer answer, const struct value *body)
{
	struct rechecks *r = arg;
	const int64_t now = loop_now(r->loop);

	if (is_served(r, answer, body)) {
		r->tries = 0;
		r->series++;
	} else if (r->tries >= REFUSING_MIN * node_count(r) &&
		   now >= MAX(r->began, r->origin + settle_ns(r)) + settle_ns(r)) {
		r->series->retried_ns = now - r->began;
		r->proof = r->series;
	}
	if (r->series->count == 0 || r->proof != NULL)
		loop_stop(r->loop);
	else
		loop_at(r->loop, MAX(now, r->sent + ROUND_NS / node_count(r)), try_once, r);
}

static void
try_once(void *arg)
{
	struct rechecks *r = arg;
	const char *node = r->series->node != NULL ? r->series->node : r->test->cluster.nodes[r->tries % node_count(r)];

	r->sent = loop_now(r->loop);
	if (r->tries++ == 0)
		r->began = r->sent;
	client_request(r->client, node, &r->history->arena, r->history->ops[r->series->last].refused,
	    settle_ns(r) / MS_NS, on_answer, r);
}

void
rechecks_begin(struct rechecks *r, struct clients *clients, struct generator *g, struct run *run,
    const struct test_options *test, struct refusal_series *all)
{
	*r = (struct rechecks){.loop = clients->loop,
	    .client = client_open(clients),
	    .history = &run->history,
	    .test = test,
	    .series = all,
	    .origin = run->remarks.origin};
	generator_heal(g, 0); /* a partition that has dropped nothing so far */
	loop_after(r->loop, 0, try_once, r);
}

void
rechecks_end(struct rechecks *r)
{
	client_close(r->client);
	r->client = NULL;
}
