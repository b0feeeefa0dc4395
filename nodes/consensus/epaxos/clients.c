/*
 * The requests of this node's clients: they wait for an instance, and are answered when it is executed.
 *
 * Execution can livelock: while a command waits for a dependency, that one may come to depend on a newer command, and
 * so on without end. As the paper suggests, old commands go first. A replica holds a command back while one of its own
 * that interferes is committed and not executed. So each replica soon stops adding to such a chain.
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "encode.h"
#include "epaxos_internal.h"
#include "memory.h"
#include "ordinal.h"

/* ---- waiting for an instance --------------------------------------------- */

static void
enqueue(struct epaxos *e, struct request *client, const struct epaxos_command *command)
{
	struct epaxos_waiting *waiting = memory_zero(sizeof(*waiting));

	waiting->client = client;
	epaxos_keep_command(&waiting->command, command);
	TAILQ_INSERT_TAIL(&e->waiting, waiting, link);
	e->waiting_count++;
}

static void
dequeue(struct epaxos *e, struct epaxos_waiting *waiting)
{
	TAILQ_REMOVE(&e->waiting, waiting, link);
	e->waiting_count--;
	json_decref(waiting->command.json);
	free(waiting);
}

void
epaxos_free_waiting(struct epaxos *e)
{
	struct epaxos_waiting *waiting, *next;

	TAILQ_FOREACH_SAFE (waiting, &e->waiting, link, next)
		dequeue(e, waiting);
}

/* A command also stays behind an interfering one that waits, or else a stream of reads could starve a write. */
static bool
is_held_back(const struct epaxos *e, const struct epaxos_waiting *waiting)
{
	const struct epaxos_waiting *earlier;

	if (e->known.at[e->self] >= MIN(e->executed.at[e->self] + e->window, ORDINAL_MAX))
		return true;
	for (int64_t i = e->executed.at[e->self] + 1; i <= e->known.at[e->self]; i++) {
		const struct epaxos_instance *own = epaxos_find(e, (struct epaxos_id){e->self, i});

		if (own != NULL && own->status == EPAXOS_COMMITTED && epaxos_conflicts(own, &waiting->command))
			return true;
	}
	for (earlier = TAILQ_FIRST(&e->waiting); earlier != waiting; earlier = TAILQ_NEXT(earlier, link))
		if (epaxos_interfere(&earlier->command, &waiting->command))
			return true;
	return false;
}

void
epaxos_propose_waiting(struct epaxos *e)
{
	struct epaxos_waiting *waiting, *next;

	TAILQ_FOREACH_SAFE (waiting, &e->waiting, link, next) {
		if (request_closed(waiting->client))
			request_error(waiting->client, ERROR_TIMEOUT, "no instance in time");
		else if (is_held_back(e, waiting))
			continue;
		else
			epaxos_propose(e, waiting->client, &waiting->command);
		dequeue(e, waiting);
	}
}

/* ---- requests ------------------------------------------------------------ */

/* Returns whether a request can be taken. If not, it has been answered. */
static bool
admits(struct epaxos *e, struct request *client, size_t bytes)
{
	if (e->incarnations.is_fenced)
		request_error(client, ERROR_TEMPORARILY_UNAVAILABLE, "restarted without --data-dir: ask another node");
	else if (bytes > EPAXOS_COMMAND_BYTES)
		request_error(
		    client, ERROR_MALFORMED_REQUEST, "too long: send at most %zu bytes", EPAXOS_COMMAND_BYTES);
	else if (e->waiting_count >= node_limit(e->node, "epaxos waiting", EPAXOS_WAITING_MAX, 3))
		request_error(client, ERROR_TEMPORARILY_UNAVAILABLE, "too many requests wait already: try again later");
	else
		return true;
	return false;
}

void
epaxos_submit(struct epaxos *e, struct request *client, json_t *key, json_t *operation, bool reads)
{
	int64_t room = MAX((int64_t)node_state_limit(e->node, EPAXOS_STATE_BYTES) - e->bytes, 0);
	char *name = canonical_text(key);
	struct epaxos_command command = {
	    .key = name, .operation = operation, .room = reads ? -1 : MIN(room, ORDINAL_MAX)};
	json_auto_t *json = wire_encode(e->node, epaxos_command_members, &command);
	size_t bytes = strlen(name) + encode_length(operation);

	assert(json_is_object(operation));
	free(name);
	json_decref(operation);
	epaxos_propose_waiting(e); /* to drop the requests whose clients have given up */
	if (!admits(e, client, bytes))
		return;
	incarnations_announce(&e->incarnations);
	(void)wire_decode(e->node, epaxos_command_members, json, &command); /* so that it points into its JSON */
	enqueue(e, client, &command);
	epaxos_propose_waiting(e);
	epaxos_advance(e);
}

/* A command that has lost its instance to a no-op has not happened, and never will there. So it can get another. */
void
epaxos_finish_request(struct epaxos *e, struct epaxos_instance *instance, json_t *result)
{
	struct request *client = instance->client;

	instance->client = NULL;
	if (client == NULL)
		json_decref(result);
	else if (result != NULL)
		request_reply(client, result);
	else if (instance->is_noop && instance->status == EPAXOS_EXECUTED)
		enqueue(e, client, &instance->command);
	else
		request_error(client, ERROR_TIMEOUT, "the result is not known: this node has caught up by a snapshot");
}
