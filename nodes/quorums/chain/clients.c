/*
 * Client requests. A command goes to the head, and its client is answered when this node applies the update. A read is
 * answered here, from the committed values (CRAQ's apportioned queries).
 *
 * A request that cannot go on waits, and is tried again at each poll, until its deadline answers it.
 */
#include <stdlib.h>
#include <sys/param.h>

#include "canonical.h"
#include "chain_internal.h"
#include "memory.h"

static void
forget(struct chain *c, struct chain_request *request)
{
	TAILQ_REMOVE(&c->requests, request, entry);
	c->request_count--;
	json_decref(request->command);
	free(request->key);
	free(request);
}

static void
answer(struct chain *c, struct chain_request *request, json_t *reply)
{
	request_reply(request->client, reply);
	forget(c, request);
}

/* Returns the waiting request that was sent on in that epoch with that id, or NULL. */
static struct chain_request *
find(struct chain *c, int64_t epoch, int64_t id)
{
	struct chain_request *request;

	TAILQ_FOREACH (request, &c->requests, entry)
		if (request->epoch == epoch && request->id == id)
			return request;
	return NULL;
}

/* ---- commands ------------------------------------------------------------ */

/*
 * A command is only repeated within its epoch: another head could not tell whether it has happened. While the chain
 * waits for old leases the command stays here, where it can still get a definite error.
 */
static void
try_command(struct chain *c, struct chain_request *request)
{
	const struct chain_message forward = {
	    .peer = node_index(c->node), .id = request->id, .key = request->key, .command = request->command};

	assert(!request->reads);
	if (!chain_may_commit(c))
		return;
	if (request->epoch != -1 && request->epoch != c->epoch)
		return;
	request->epoch = c->epoch;
	request_deadline(request->client, NODE_DEADLINE_MS, ERROR_TIMEOUT);
	if (chain_is_head(c))
		chain_on_forward(c, &forward);
	else
		chain_send(c, c->head, CHAIN_FORWARD, &forward);
}

void
chain_clients_committed(struct chain *c, const struct chain_origin *origin, json_t *reply)
{
	struct chain_request *request = NULL;

	if (origin->node == node_index(c->node))
		request = find(c, origin->epoch, origin->id);
	if (request != NULL)
		answer(c, request, reply);
	else
		json_decref(reply);
}

/* ---- reads --------------------------------------------------------------- */

static void
answer_read(struct chain *c, struct chain_request *request)
{
	json_t *value = json_object_get(c->registers.values, request->key);
	json_auto_t *change = NULL;

	assert(request->reads && chain_may_read(c, request->came_ms));
	answer(c, request, c->apply(request->command, value, &change));
}

/* Every committed update has passed this node. So if none of the key is pending, the value here is the latest. */
static void
try_read(struct chain *c, struct chain_request *request)
{
	if (!chain_may_read(c, request->came_ms))
		return;
	request->epoch = c->epoch;
	if (!chain_replica_is_dirty(c, request->key))
		answer_read(c, request);
	else if (!chain_is_tail(c))
		chain_send(c, c->tail, CHAIN_VERSION, &(struct chain_message){.id = request->id});
}

/* A new tail that still has pending updates cannot answer: the old tail may have committed them. */
void
chain_on_version(struct chain *c, const struct chain_message *m)
{
	if (chain_is_tail(c) && chain_has_copy(c) && c->pending_count == 0)
		chain_send(
		    c, m->peer, CHAIN_VERSION_OK, &(struct chain_message){.id = m->id, .committed = c->committed});
}

/* Once this node has committed as far as the tail had when it was asked, its values are new enough for the read. */
void
chain_on_version_ok(struct chain *c, const struct chain_message *m)
{
	struct chain_request *request;

	if (m->peer != c->tail)
		return;
	chain_commit(c, m->committed);
	request = find(c, c->epoch, m->id);
	if (request != NULL && request->reads && chain_may_read(c, request->came_ms))
		answer_read(c, request);
}

/* ---- both ---------------------------------------------------------------- */

static void
try_request(struct chain *c, struct chain_request *request)
{
	if (request_closed(request->client))
		answer(c, request, json_object()); /* only frees it */
	else if (request->reads)
		try_read(c, request);
	else
		try_command(c, request);
}

void
chain_submit(struct chain *c, struct request *client, const json_t *key, json_t *command, bool reads)
{
	int64_t patience_ms = MAX(CHAIN_PATIENCE_MS, CHAIN_PATIENCE_TRIPS * rtt_mean(&c->polls));
	struct chain_request *request;

	if (c->request_count >= node_limit(c->node, "chain requests", CHAIN_REQUESTS_MAX, 3)) {
		request_error(client, ERROR_TEMPORARILY_UNAVAILABLE, "%zu requests are waiting", c->request_count);
		json_decref(command);
		return;
	}
	request = memory_alloc(sizeof(*request));
	c->last_id++;
	*request = (struct chain_request){
	    .client = client,
	    .key = canonical_text(key),
	    .command = command,
	    .reads = reads,
	    .id = c->last_id,
	    .came_ms = node_now_ms(c->node),
	    .epoch = -1,
	};
	TAILQ_INSERT_TAIL(&c->requests, request, entry);
	c->request_count++;
	request_deadline(client, patience_ms, ERROR_TEMPORARILY_UNAVAILABLE);
	try_request(c, request);
}

void
chain_clients_retry(struct chain *c)
{
	struct chain_request *request, *next;

	chain_commit_at_tail(c); /* now a request that is tried can end no other one */
	TAILQ_FOREACH_SAFE (request, &c->requests, entry, next)
		try_request(c, request);
}

void
chain_clients_free(struct chain *c)
{
	struct chain_request *request, *next;

	TAILQ_FOREACH_SAFE (request, &c->requests, entry, next)
		forget(c, request);
}
