/*
 * The sequencer (Calvin §3.1): it collects this node's requests for an epoch, and puts them into the log as one batch.
 * It also keeps the clients until the scheduler has their results.
 *
 * This and input_log.c are the only places that refuse a transaction. Once it has a position, it will happen.
 */
#include <stdlib.h>

#include "calvin_internal.h"
#include "capacity.h"
#include "encode.h"
#include "memory.h"
#include "ordinal.h"
#include "task.h"
#include "txn.h"

constexpr uint64_t FIRST_ID_MAX = (uint64_t)1 << 52;

/* ---- clients ------------------------------------------------------------- */

struct calvin_client *
calvin_client_find(struct calvin *c, const struct calvin_input *input)
{
	struct calvin_client *client;

	if (input->sequencer != c->self)
		return NULL;
	TAILQ_FOREACH (client, &c->sequencer.submitted, entry)
		if (client->id == input->id)
			return client;
	return NULL;
}

void
calvin_client_attach(struct calvin *c, struct calvin_client *client, struct calvin_txn *txn)
{
	TAILQ_REMOVE(&c->sequencer.submitted, client, entry);
	TAILQ_INSERT_TAIL(&c->sequencer.scheduled, client, entry);
	client->txn = txn;
	txn->client = client;
}

static void
client_free(struct calvin_sequencer *s, struct calvin_client *client)
{
	struct calvin_clients *list = client->txn != NULL ? &s->scheduled : &s->submitted;

	TAILQ_REMOVE(list, client, entry);
	if (client->txn != NULL)
		client->txn->client = NULL;
	s->client_count--;
	free(client);
}

void
calvin_client_answer(struct calvin *c, struct calvin_client *client, json_t *body)
{
	request_reply(client->request, body);
	client_free(&c->sequencer, client);
}

/* ---- epochs -------------------------------------------------------------- */

/* Answers the clients of a batch with an error. Their ids are the `count` last ones below `end_id`. */
static void
refuse(struct calvin *c, int64_t end_id, size_t count, json_t *error)
{
	struct calvin_client *client, *next;

	TAILQ_FOREACH_SAFE (client, &c->sequencer.submitted, entry, next)
		if (client->id >= end_id - (int64_t)count && client->id < end_id)
			calvin_client_answer(c, client, json_copy(error));
}

/* Returns the command for input_log.c. It also carries this node's news of checkpoints. */
static json_t *
compile_batch(struct calvin *c, json_t *inputs)
{
	json_t *batch = json_pack(
	    "{s:i, s:O, s:I}", "sequencer", c->self, "inputs", inputs, "checkpoint", (json_int_t)c->checkpoint);

	if (calvin_log_wants_round(c))
		json_object_set_new(batch, "round_after", json_integer(c->log.point));
	capacity_bound(c->node, batch, CAPACITY_MESSAGE_BYTES);
	return batch;
}

static json_t *
take_inputs(struct calvin_sequencer *s)
{
	json_t *inputs = s->batch;

	s->batch = json_array();
	s->batch_bytes = 0;
	return inputs;
}

/* A task. After an indefinite error the clients go on waiting: the batch may still turn up in the log. */
static void
propose(struct node *, void *arg)
{
	struct calvin *c = arg;
	json_auto_t *inputs = take_inputs(&c->sequencer), *reply = NULL;
	int64_t end_id = c->sequencer.next_id;

	c->sequencer.proposals++;
	reply = task_raft_propose(c->raft, compile_batch(c, inputs));
	if (reply == NULL)
		return;
	c->sequencer.proposals--;
	if (error_is_definite((int)ordinal(reply, "code")))
		refuse(c, end_id, json_array_size(inputs), reply);
}

static void
end_epoch(struct node *n, void *arg)
{
	struct calvin *c = arg;

	node_cancel(n, c->sequencer.epoch_timer);
	c->sequencer.epoch_timer = 0;
	if (!node_task(n, propose, c)) {
		json_auto_t *inputs = take_inputs(&c->sequencer);
		json_auto_t *error = node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "too many batches are waiting");

		refuse(c, c->sequencer.next_id, json_array_size(inputs), error);
	}
}

/* An epoch begins with its first request, so an idle node logs nothing. Returns the id of the input. */
static int64_t
add_input(struct calvin *c, json_t *ops)
{
	struct calvin_sequencer *s = &c->sequencer;
	struct calvin_input input = {.sequencer = c->self, .id = s->next_id, .ops = ops};
	size_t bytes = encode_length(ops);

	if (s->epoch_timer != 0 &&
	    s->batch_bytes + bytes > node_limit(c->node, "calvin batch", CALVIN_MESSAGE_BYTES, 64))
		end_epoch(c->node, c);
	json_array_append_new(s->batch, calvin_input_encode(&input));
	s->batch_bytes += bytes;
	if (s->epoch_timer == 0)
		s->epoch_timer = node_after(c->node, CALVIN_EPOCH_MS, end_epoch, c, NULL);
	return s->next_id++;
}

/* ---- admission ----------------------------------------------------------- */

/*
 * Returns whether an earlier client of this node has given up on a transaction that still waits for one of these keys.
 *
 * Nothing leaves the log unexecuted. If clients could add to it faster than a key's lock is passed on, or while the
 * key's partition is down, the queue would grow until no transaction is answered in time any more.
 */
static bool
touches_stalled_key(struct calvin *c, json_t *ops)
{
	json_auto_t *stalled = json_object();
	const struct calvin_client *client;
	bool touches = false;

	TAILQ_FOREACH (client, &c->sequencer.scheduled, entry) {
		if (!request_closed(client->request))
			break;
		for (size_t i = 0; i < client->txn->access_count; i++)
			if (!client->txn->accesses[i].is_read)
				json_object_set_new(stalled, client->txn->accesses[i].key, json_true());
	}
	for (size_t i = 0; json_object_size(stalled) > 0 && i < json_array_size(ops) && !touches; i++) {
		char *key = txn_key(txn_op(ops, i).key);

		touches = json_object_get(stalled, key) != NULL;
		free(key);
	}
	return touches;
}

/* Returns why a transaction cannot be taken now, or NULL. */
static const char *
obstacle(struct calvin *c, json_t *ops)
{
	if (c->sequencer.client_count >= node_limit(c->node, "calvin clients", CALVIN_CLIENTS_MAX, 8))
		return "too many transactions are waiting";
	if (calvin_is_behind(c))
		return "this node is waiting for a checkpoint";
	if (touches_stalled_key(c, ops))
		return "an earlier transaction has timed out, and is still waiting for one of these keys";
	return NULL;
}

void
calvin_submit(struct calvin *c, struct request *request, json_t *txn)
{
	struct calvin_sequencer *s = &c->sequencer;
	const char *why = obstacle(c, txn);
	struct calvin_client *client;

	if (why != NULL) {
		request_error(request, ERROR_TEMPORARILY_UNAVAILABLE, "%s", why);
		return;
	}
	client = memory_zero(sizeof(*client));
	client->request = request;
	client->id = add_input(c, txn);
	TAILQ_INSERT_TAIL(&s->submitted, client, entry);
	s->client_count++;
}

/* ---- time, beginning and end --------------------------------------------- */

/* News of checkpoints that has no batch to travel with gets an empty one, until the log shows it. */
void
calvin_sequencer_tick(struct calvin *c)
{
	struct calvin_sequencer *s = &c->sequencer;
	struct calvin_client *client, *next;

	TAILQ_FOREACH_SAFE (client, &s->submitted, entry, next)
		if (request_closed(client->request))
			calvin_client_answer(c, client, node_error_body(ERROR_TIMEOUT, "it was not seen in the log"));
	if (s->epoch_timer == 0 && s->proposals == 0 &&
	    (c->checkpoint > c->log.checkpoint[c->self] || calvin_log_wants_round(c)))
		end_epoch(c->node, c);
}

/* Ids begin at random, so that a node that replays the log takes no old input for that of a new client. */
void
calvin_sequencer_init(struct calvin *c)
{
	TAILQ_INIT(&c->sequencer.submitted);
	TAILQ_INIT(&c->sequencer.scheduled);
	c->sequencer.next_id = (int64_t)node_random(c->node, FIRST_ID_MAX);
	c->sequencer.batch = json_array();
}

void
calvin_sequencer_free(struct calvin *c)
{
	struct calvin_sequencer *s = &c->sequencer;
	struct calvin_client *client, *next;

	TAILQ_FOREACH_SAFE (client, &s->submitted, entry, next)
		client_free(s, client);
	TAILQ_FOREACH_SAFE (client, &s->scheduled, entry, next)
		client_free(s, client);
	node_cancel(c->node, s->epoch_timer);
	json_decref(s->batch);
}
