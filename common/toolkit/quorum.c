/* A round has an RPC for each node that was asked, and one timer, which owns the round. */
#include "quorum.h"

#include <assert.h>
#include <stdlib.h>

#include "memory.h"
#include "task.h"

constexpr int TICK_MS = 500;

static const struct retry retry = {.initial_ms = 500, .cap_ms = 1000};

/* A member of the quorum, or a stand-in. */
struct candidate {
	int node;
	uint64_t rpc; /* 0: it was not asked, or it is this node */
};

/* A task in task_majority(). It lies on that task's stack. */
struct waiter {
	struct task *task;
	json_t *answers; /* a new reference, or NULL if too few came */
	bool is_over;
};

/* One question, from quorum_ask() until no more answers are awaited. */
struct round {
	struct quorum quorum;  /* with `count` and `needed` filled in */
	quorum_late_fn *late;  /* NULL: the round ends with done() */
	struct waiter *waiter; /* it gets the answers in place of done(); may be NULL */
	struct request *request;
	json_t *question;
	json_t *answers; /* by the ids of their nodes */
	int64_t began_ms;
	int64_t linger_until_ms; /* 0 until done() is called */
	uint64_t timer;
	int asked;                     /* how many candidates were asked so far */
	struct candidate candidates[]; /* in the order in which they are asked */
};

static int
candidate_count(const struct quorum *q)
{
	return q->count + q->stand_ins;
}

static int
missing_answers(const struct round *r)
{
	return r->quorum.needed - (int)json_object_size(r->answers);
}

static void
drop_round(void *arg)
{
	struct round *r = arg;

	json_decref(r->question);
	json_decref(r->answers);
	free(r);
}

static bool
all_have_answered(const struct round *r)
{
	return (int)json_object_size(r->answers) == r->asked;
}

/* Stops asking, and frees the round. */
static void
end_round(struct node *n, struct round *r)
{
	for (int i = 0; i < r->asked; i++)
		node_cancel(n, r->candidates[i].rpc);
	node_cancel(n, r->timer);
}

/* Hands done() the answers, or NULL if too few came. The round ends unless it lingers. */
static void
finish(struct node *n, struct round *r, json_t *answers)
{
	r->linger_until_ms = node_now_ms(n) + QUORUM_LINGER_MS;
	if (r->waiter != NULL) {
		r->waiter->answers = json_incref(answers);
		r->waiter->is_over = true;
		task_wake(r->waiter->task);
	} else {
		r->quorum.done(n, r->request, r->question, answers);
	}
	if (answers == NULL || r->late == NULL || all_have_answered(r))
		end_round(n, r);
}

static void
finish_if_enough(struct node *n, struct round *r)
{
	if (missing_answers(r) <= 0)
		finish(n, r, r->answers);
}

static void
answered(struct node *n, const struct message *reply, void *arg)
{
	struct round *r = arg;

	if (message_error(reply) != -1)
		return;
	json_object_set(r->answers, reply->src, reply->body);
	if (r->linger_until_ms == 0) {
		finish_if_enough(n, r);
		return;
	}
	r->late(n, r->question, r->answers);
	if (all_have_answered(r))
		end_round(n, r);
}

static void
ask(struct node *n, struct round *r, struct candidate *candidate)
{
	const char *id = node_peer(n, candidate->node);

	if (candidate->node == node_index(n))
		json_object_set_new(r->answers, id, r->quorum.answer(n, r->question));
	else
		candidate->rpc = node_rpc_retry(n, id, json_incref(r->question), &retry, answered, r, NULL);
}

/* Asks `count` more candidates, or all that are left. This node's own answer may finish the round. */
static void
ask_more(struct node *n, struct round *r, int count)
{
	for (int i = 0; i < count && r->asked < candidate_count(&r->quorum); i++) {
		ask(n, r, &r->candidates[r->asked]);
		r->asked++;
	}
	finish_if_enough(n, r);
}

static void
tick(struct node *n, void *arg)
{
	struct round *r = arg;
	int64_t waited_ms = node_now_ms(n) - r->began_ms;

	if (r->linger_until_ms != 0) {
		if (node_now_ms(n) >= r->linger_until_ms)
			end_round(n, r);
		return;
	}
	assert(missing_answers(r) > 0);
	if (waited_ms >= QUORUM_GIVE_UP_MS)
		finish(n, r, NULL);
	else if (waited_ms >= QUORUM_ANYBODY_MS)
		ask_more(n, r, r->quorum.stand_ins);
	else if (waited_ms >= QUORUM_STAND_IN_MS)
		ask_more(n, r, missing_answers(r));
}

/* Returns a copy in which the members that were left out have their defaults. */
static struct quorum
with_defaults(const struct node *n, const struct quorum *given)
{
	struct quorum q = *given;

	if (q.nodes == NULL)
		q.count = node_count(n);
	if (q.needed <= 0)
		q.needed = q.count / 2 + 1;
	return q;
}

/* Returns a round that has asked nobody yet. Steals the question. */
static struct round *
new_round(struct node *n, const struct quorum *given, json_t *question)
{
	struct quorum q = with_defaults(n, given);
	struct round *r = memory_alloc(sizeof(*r) + (size_t)candidate_count(&q) * sizeof(struct candidate));

	*r = (struct round){.quorum = q, .question = question, .answers = json_object(), .began_ms = node_now_ms(n)};
	for (int i = 0; i < candidate_count(&q); i++)
		r->candidates[i] = (struct candidate){.node = q.nodes != NULL ? q.nodes[i] : i};
	r->timer = node_every(n, TICK_MS, tick, r, drop_round);
	return r;
}

void
quorum_ask(struct node *n, const struct quorum *given, struct request *request, json_t *question)
{
	quorum_ask_and_linger(n, given, request, question, NULL);
}

void
quorum_ask_and_linger(
    struct node *n, const struct quorum *given, struct request *request, json_t *question, quorum_late_fn *late)
{
	struct round *r = new_round(n, given, question);

	r->late = late;
	r->request = request;
	ask_more(n, r, r->quorum.count);
}

/* A task is cancelled only when its node ends. The runtime then drops the round without calling back. */
json_t *
task_majority(struct node *n, quorum_answer_fn *answer, json_t *question)
{
	const struct quorum majority = {.answer = answer};
	struct round *r = new_round(n, &majority, question);
	struct waiter waiter = {.task = NULL};

	r->waiter = &waiter;
	ask_more(n, r, r->quorum.count);
	if (!waiter.is_over)
		task_wait(n, &waiter.task);
	return waiter.answers;
}

void
quorum_serve(struct node *n, const struct message *m, quorum_answer_fn *answer)
{
	bool from_node = node_find(n, m->src) != -1;
	json_t *body = from_node ? answer(n, m->body) : NULL;

	if (body != NULL)
		node_reply(n, m, body);
	else
		node_error(n, m, ERROR_MALFORMED_REQUEST, "this is no %s of a node of the cluster", m->type);
}
