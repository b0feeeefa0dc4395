/* A naive store: read from a majority, then write to a majority, with no promises. README.md shows how it fails. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "node.h"
#include "task.h"

static json_t *copies; /* by key: [[time, writer], value]. The pair is its stamp */

/* A question to all nodes. */
struct round {
	json_t *replies;     /* an array */
	int waiting;         /* the users of this round: its task, and each request in flight */
	struct task *waiter; /* its task, while that waits for a majority */
};

static void
start(struct node *n)
{
	copies = node_keep(n, json_object());
}

static json_int_t
time_of(json_t *copy)
{
	return json_integer_value(json_array_get(json_array_get(copy, 0), 0));
}

static const char *
writer_of(json_t *copy)
{
	return json_string_value(json_array_get(json_array_get(copy, 0), 1));
}

static bool
is_newer(json_t *a, json_t *b)
{
	return time_of(a) != time_of(b) ? time_of(a) > time_of(b) : strcmp(writer_of(a), writer_of(b)) > 0;
}

/* Returns the reply to a get, or to a put, which has a copy. */
static json_t *
serve(json_t *question)
{
	json_t *offered = json_object_get(question, "copy");
	char key[32];

	snprintf(key, sizeof(key), "%lld", (long long)json_integer_value(json_object_get(question, "key")));
	if (json_object_get(copies, key) == NULL)
		json_object_set_new(copies, key, json_pack("[[i, s], n]", 0, ""));
	if (offered == NULL)
		return json_pack("{s:s, s:O}", "type", "get_ok", "copy", json_object_get(copies, key));
	if (is_newer(offered, json_object_get(copies, key)))
		json_object_set(copies, key, offered);
	return json_pack("{s:s}", "type", "put_ok");
}

static void
leave_round(void *arg)
{
	struct round *round = arg;

	if (--round->waiting == 0) {
		json_decref(round->replies);
		free(round);
	}
}

static void
on_reply(struct node *, const struct message *reply, void *arg)
{
	struct round *round = arg;

	if (message_error(reply) < 0)
		json_array_append(round->replies, reply->body);
	task_wake(round->waiter);
	leave_round(round);
}

/* Asks all nodes, and waits for a majority. Steals the question. Returns their replies, or NULL if too few come. */
static json_t *
ask_majority(struct node *n, json_t *question)
{
	struct round *round = memory_zero(sizeof(*round));
	size_t majority = (size_t)node_count(n) / 2 + 1;
	json_t *replies;

	*round = (struct round){.replies = json_pack("[o]", serve(question)), .waiting = node_count(n)};
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n))
			node_rpc(n, node_peer(n, i), json_copy(question), 1000, on_reply, round, leave_round);
	json_decref(question);
	while (json_array_size(round->replies) < majority && round->waiting > 1)
		if (task_wait(n, &round->waiter) == TASK_CANCELLED)
			break;
	replies = json_array_size(round->replies) >= majority ? json_copy(round->replies) : NULL;
	leave_round(round);
	return replies;
}

static json_t *
newest_copy(json_t *replies)
{
	json_t *newest = NULL, *reply;
	size_t i;

	json_array_foreach (replies, i, reply)
		if (newest == NULL || is_newer(json_object_get(reply, "copy"), newest))
			newest = json_object_get(reply, "copy");
	return newest;
}

/* Makes *value the new value, which is borrowed. Returns the reply. */
static json_t *
execute(json_t *request, json_t **value)
{
	const char *type = json_string_value(json_object_get(request, "type"));

	if (strcmp(type, "write") == 0) {
		*value = json_object_get(request, "value");
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (json_is_null(*value))
		return json_pack("{s:s, s:i}", "type", "error", "code", 20);
	if (strcmp(type, "read") == 0)
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", *value);
	if (!json_equal(*value, json_object_get(request, "from")))
		return json_pack("{s:s, s:i}", "type", "error", "code", 22);
	*value = json_object_get(request, "to");
	return json_pack("{s:s}", "type", "cas_ok");
}

static json_t *
change(struct node *n, json_t *request)
{
	json_t *key = json_object_get(request, "key");
	json_auto_t *gets = ask_majority(n, json_pack("{s:s, s:O}", "type", "get", "key", key));

	if (gets == NULL)
		return NULL;

	json_t *old = newest_copy(gets), *value = json_array_get(old, 1);
	json_auto_t *reply = execute(request, &value);
	json_t *new = json_pack("[[I, s], O]", time_of(old) + 1, node_id(n), value);
	json_auto_t *puts = ask_majority(n, json_pack("{s:s, s:O, s:o}", "type", "put", "key", key, "copy", new));

	return puts != NULL ? json_incref(reply) : NULL;
}

static void
handle_operation(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, change, json_incref(m->body));
}

static void
handle_question(struct node *n, const struct message *m)
{
	node_reply(n, m, serve(m->body));
}

static const struct route routes[] = {
    {"get", handle_question},
    {"put", handle_question},
    {"read", handle_operation},
    {"write", handle_operation},
    {"cas", handle_operation},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive store", .start = start, .routes = routes};
