/* A naive bank: a transfer is a debit at one node, and then a credit at another. README.md shows how it fails. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "node.h"
#include "task.h"

#define ACCOUNTS 10

static int balances[ACCOUNTS]; /* only those of the accounts that this node keeps count */

/* A question to one node for its balances. */
struct question {
	const char *node;
	json_t *seen; /* the balances of all nodes that have answered */
};

static int
home(struct node *n, int account)
{
	return account % node_count(n);
}

static void
start(struct node *)
{
	for (int account = 0; account < ACCOUNTS; account++)
		balances[account] = 10;
}

/* Asks the account's node to change it, and waits. Returns TASK_OK, or why that has failed. */
static int
change(struct node *n, int account, int by)
{
	json_t *body = json_pack("{s:s, s:i, s:i}", "type", "change", "account", account, "by", by);
	json_auto_t *reply = NULL;

	return task_call(n, node_peer(n, home(n, account)), body, 1000, &reply);
}

static json_t *
transfer(struct node *n, json_t *request)
{
	int from, to, amount, result;

	json_unpack(request, "{s:i, s:i, s:i}", "from", &from, "to", &to, "amount", &amount);
	result = change(n, from, -amount);
	if (result == TASK_OK)
		result = change(n, to, amount);
	if (result == TASK_OK)
		return json_pack("{s:s}", "type", "transfer_ok");
	return json_pack("{s:s, s:i}", "type", "error", "code", result == 22 ? 22 : 13);
}

static void
handle_transfer(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, transfer, json_incref(m->body));
}

static void
handle_change(struct node *n, const struct message *m)
{
	int account, by;

	if (!node_unpack(n, m, "{s:i, s:i}", "account", &account, "by", &by))
		return;
	if (balances[account] + by < 0) {
		node_reply(n, m, json_pack("{s:s, s:i}", "type", "error", "code", 22));
	} else {
		balances[account] += by;
		node_reply_type(n, m, "change_ok");
	}
}

static void
collect(struct node *n, void *arg)
{
	struct question *question = arg;
	json_auto_t *reply = NULL;

	if (task_call(n, question->node, json_pack("{s:s}", "type", "show"), 1000, &reply) == TASK_OK)
		json_object_update(question->seen, json_object_get(reply, "balances"));
}

static json_t *
read_all(struct node *n, json_t *type)
{
	struct question *questions = memory_zero((size_t)node_count(n) * sizeof(*questions));
	json_auto_t *seen = json_object();

	for (int i = 0; i < node_count(n); i++)
		questions[i] = (struct question){.node = node_peer(n, i), .seen = seen};
	task_each(n, collect, questions, (size_t)node_count(n), sizeof(*questions));
	free(questions);
	if (json_object_size(seen) < ACCOUNTS)
		return NULL;
	if (strcmp(json_string_value(type), "snapshot") == 0)
		return json_pack("{s:s, s:O, s:{}}", "type", "snapshot_ok", "value", seen, "under_way");
	return json_pack("{s:s, s:O}", "type", "read_ok", "value", seen);
}

static void
handle_read(struct node *n, const struct message *m)
{
	node_answer_by_task(n, m, read_all, json_string(m->type));
}

static void
handle_show(struct node *n, const struct message *m)
{
	json_t *own = json_object();
	char name[16];

	for (int account = 0; account < ACCOUNTS; account++) {
		snprintf(name, sizeof(name), "%d", account);
		if (home(n, account) == node_index(n))
			json_object_set_new(own, name, json_integer(balances[account]));
	}
	node_reply(n, m, json_pack("{s:s, s:o}", "type", "show_ok", "balances", own));
}

static const struct route routes[] = {
    {"transfer", handle_transfer},
    {"change", handle_change},
    {"read", handle_read},
    {"snapshot", handle_read},
    {"show", handle_show},
    {},
};

const struct program naive_program = {.name = "naive", .summary = "a naive bank", .start = start, .routes = routes};
