/*
 * Commands and queries of the program itself. A task takes the place of the client, and gets the same answers
 * (requests.c). So a program can ask several groups one after the other, in straight-line code.
 */
#include "raft_internal.h"
#include "task.h"

/* On the stack of the task that waits. */
struct raft_call {
	struct task *task;
	json_t *reply;
};

void
raft_call_answer(struct raft_call *call, json_t *body)
{
	call->reply = body;
	task_wake(call->task);
}

/* The task was cancelled, and its stack ends. The request must not be answered any more. */
static void
withdraw(struct raft *r, const struct raft_call *call)
{
	struct raft_request *request, *next;

	for (int stage = 0; stage < REQUEST_STAGES; stage++)
		TAILQ_FOREACH_SAFE (request, &r->clients.requests[stage], entry, next)
			if (request->client.call == call)
				raft_request_free(r, request);
}

json_t *
raft_call(struct raft *r, bool is_query, json_t *command, json_t *tag)
{
	struct raft_call call = {};

	raft_request_submit(r, is_query, (struct raft_client){.call = &call}, command, tag);
	raft_finish(r);
	if (call.reply != NULL || task_wait(r->node, &call.task) == TASK_OK)
		return call.reply;
	if (call.reply == NULL) /* otherwise the group may be gone */
		withdraw(r, &call);
	json_decref(call.reply);
	return NULL;
}

json_t *
task_raft_propose(struct raft *r, json_t *command)
{
	return raft_call(r, false, command, NULL);
}

json_t *
task_raft_query(struct raft *r, json_t *query)
{
	return raft_call(r, true, query, NULL);
}
