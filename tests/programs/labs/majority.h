/* Replicas under keys, and tasks that ask a majority of them. The file that includes it defines serve() and perform().
 */
#ifndef MAJORITY_H
#define MAJORITY_H

#include "perform.h"

#define MAJORITY_TIMEOUT_MS 120
#define MAJORITY_AVOID_MS   1500

/* The node's state. */
struct replica {
	int64_t bug;
	json_t *keys;  /* an object with what is stored under each key */
	int quorum;    /* replicas that must answer, with this one */
	int first;     /* the node to ask first: the one behind the last that was silent ... */
	int64_t until; /* ... up to this time */

	/* For bugs. */
	bool diskless, hoards, stubborn;
};

/* Returns the body of the reply to a node's question. */
static json_t *serve(struct node *, json_t *question);

static json_t *
replica_get(struct node *n, const json_t *body)
{
	return json_object_get(((struct replica *)node_state(n))->keys, key_of(body).text);
}

/* Stores a value (stolen) under the body's key. */
static void
replica_set(struct node *n, const json_t *body, json_t *value)
{
	struct replica *r = node_state(n);

	json_object_set_new(r->keys, key_of(body).text, value);
	if (r->diskless)
		return;
	if (r->hoards)
		node_append(n, json_incref(r->keys));
	else
		node_rewrite(n, json_pack("[O]", r->keys));
	node_sync(n);
}

static void
replica_start(struct node *n)
{
	struct replica *r = node_state(n);
	json_t *record;

	r->keys = json_object();
	r->quorum = node_count(n) / 2 + 1;
	while ((record = node_next_record(n)) != NULL)
		json_object_update(r->keys, record);
}

static void
replica_stop(struct node *n)
{
	json_decref(((struct replica *)node_state(n))->keys);
}

static void
replica_handle(struct node *n, const struct message *m)
{
	node_reply(n, m, serve(n, m->body));
}

struct round {
	json_t *question, *answers;
	int first, asked;
};

/* Gets one more answer. It only asks a further node if one is silent. */
static void
majority_ask_one(struct node *n, void *arg)
{
	struct replica *r = node_state(n);
	struct round *round = arg;
	json_t *answer = NULL;

	while (answer == NULL && round->asked < node_count(n)) {
		int peer = (round->first + round->asked++) % node_count(n);

		if (peer == node_index(n))
			continue;
		if (task_call(n, node_peer(n, peer), json_copy(round->question), MAJORITY_TIMEOUT_MS, &answer) !=
			ERROR_TIMEOUT ||
		    r->stubborn)
			break;
		r->first = peer + 1;
		r->until = node_now_ms(n) + MAJORITY_AVOID_MS;
	}
	if (answer != NULL)
		json_array_append_new(round->answers, answer);
}

/* Returns the answers of a quorum to a question (stolen), or NULL. This replica answers before the task waits. */
static json_t *
majority_ask(struct node *n, json_t *question)
{
	struct replica *r = node_state(n);
	struct round round = {
	    question, json_pack("[o]", serve(n, question)), node_now_ms(n) < r->until ? r->first : 0, 0};

	task_each(n, majority_ask_one, &round, (size_t)r->quorum - 1, 0);
	json_decref(question);
	if (json_array_size(round.answers) == (size_t)r->quorum)
		return round.answers;
	json_decref(round.answers);
	return NULL;
}

#endif
