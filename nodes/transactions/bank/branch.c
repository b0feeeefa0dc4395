/* A branch: its accounts, the requests that wait for other branches, and its state on the channels. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "bank_internal.h"
#include "memory.h"

/* A client's request that waits for an operation. */
struct waiting {
	LIST_ENTRY(waiting) entry;
	json_t *id;
	struct request *request;
};

/* ---- accounts and money ----------------------------------------------------------------- */

/* Wraps around, so that no number in a message or a record can overflow. */
static json_int_t
plus(json_int_t a, json_int_t b)
{
	uint64_t sum = (uint64_t)a + (uint64_t)b;

	return (json_int_t)sum;
}

/* An account that the money does not name has 0. */
static json_int_t
amount_in(json_t *money, const char *account)
{
	return json_integer_value(json_object_get(money, account));
}

int
branch_of(const struct node *n, int account)
{
	return (int)((unsigned)account % (unsigned)node_count(n));
}

json_t *
branch_money(int account, int amount)
{
	char name[16];

	snprintf(name, sizeof(name), "%d", account);
	return json_pack("{s:i}", name, amount);
}

void
branch_add(json_t *sum, json_t *money)
{
	const char *account;
	json_t *amount;

	json_object_foreach (money, account, amount) {
		json_int_t total = plus(amount_in(sum, account), json_integer_value(amount));

		json_object_set_new(sum, account, json_integer(total));
	}
}

json_t *
branch_opening_balances(const struct node *n)
{
	json_t *balances = json_object();

	for (int account = 0; account < BRANCH_ACCOUNTS; account++)
		if (branch_of(n, account) == node_index(n))
			json_object_update_new(balances, branch_money(account, BRANCH_BALANCE));
	return balances;
}

bool
branch_fits_into(json_t *balances, json_t *money, int64_t least, int64_t most)
{
	const char *account;
	json_t *amount;

	json_object_foreach (money, account, amount) {
		json_int_t balance = plus(amount_in(balances, account), json_integer_value(amount));

		if (balance < least || balance > most)
			return false;
	}
	return true;
}

bool
branch_fits(struct node *n, json_t *money, int64_t least, int64_t most)
{
	return branch_fits_into(branch_part(n, "balances"), money, least, most);
}

/* ---- clients ---------------------------------------------------------------------------- */

static bool
is_account(json_int_t number)
{
	return number >= 0 && number < BRANCH_ACCOUNTS;
}

bool
branch_decode_transfer(json_t *object, struct transfer *t)
{
	json_int_t from, to, amount;

	if (json_unpack(object, "{s:I, s:I, s:I}", "from", &from, "to", &to, "amount", &amount) == -1)
		return false;
	if (!is_account(from) || !is_account(to) || from == to || amount <= 0 || amount > INT32_MAX)
		return false;
	*t = (struct transfer){.from = (int)from, .to = (int)to, .amount = (int)amount};
	return true;
}

json_t *
branch_encode_transfer(const struct transfer *t)
{
	return json_pack("{s:i, s:i, s:i}", "from", t->from, "to", t->to, "amount", t->amount);
}

bool
branch_transfer(struct node *n, const struct message *m, struct transfer *t)
{
	json_int_t number;

	if (branch_decode_transfer(m->body, t))
		return true;
	/* node_unpack() names a member that is missing or no number. */
	if (node_unpack(n, m, "{s:I, s:I, s:I}", "from", &number, "to", &number, "amount", &number))
		node_error(n, m, ERROR_MALFORMED_REQUEST,
		    "expected two different accounts from 0 to %d, and an amount from 1 to %d", BRANCH_ACCOUNTS - 1,
		    INT32_MAX);
	return false;
}

json_t *
branch_new_id(struct node *n)
{
	json_int_t last = json_integer_value(branch_part(n, "ids"));
	json_int_t number = plus(last, 1);

	json_object_set_new(channel_state(n), "ids", json_integer(number));
	return json_sprintf("%s %" JSON_INTEGER_FORMAT, node_id(n), number);
}

static void
forget(struct waiting *w)
{
	LIST_REMOVE(w, entry);
	json_decref(w->id);
	free(w);
}

/* An operation may take as long as another branch is away. Its client does not wait for so long. */
static void
forget_closed(struct branch *b)
{
	struct waiting *w, *next;

	LIST_FOREACH_SAFE (w, &b->waiting, entry, next)
		if (request_closed(w->request)) {
			request_error(w->request, ERROR_TIMEOUT, "another branch does not answer");
			forget(w);
		}
}

void
branch_defer(struct node *n, const struct message *m, json_t *id)
{
	struct branch *b = node_state(n);
	struct waiting *w = memory_alloc(sizeof(*w));

	assert(json_is_string(id));
	forget_closed(b);
	*w = (struct waiting){.id = json_incref(id), .request = node_defer(n, m)};
	LIST_INSERT_HEAD(&b->waiting, w, entry);
}

void
branch_reply(struct node *n, const char *id, json_t *body)
{
	struct branch *b = node_state(n);
	struct waiting *w, *next;

	LIST_FOREACH_SAFE (w, &b->waiting, entry, next)
		if (strcmp(json_string_value(w->id), id) == 0) {
			request_reply(w->request, json_incref(body));
			forget(w);
		}
	json_decref(body);
}

void
branch_error(struct node *n, const char *id, enum error code, const char *text)
{
	branch_reply(n, id, node_error_body(code, "%s", text));
}

/* ---- the node --------------------------------------------------------------------------- */

static void
deliver(struct node *n, int from, json_t *message)
{
	const struct branch *b = node_state(n);
	const char *type, *id;

	if (json_unpack(message, "{s:s, s:s}", "type", &type, "id", &id) == -1)
		return;
	branch_observe(n, from, type, id, message);
	for (const struct branch_route *route = b->routes; route->type != NULL; route++)
		if (strcmp(route->type, type) == 0)
			route->take(n, from, id, message);
}

json_t *
branch_part(struct node *n, const char *name)
{
	return json_object_get(channel_state(n), name);
}

/* Returns the whole state as a new object: the parts that are JSON anyway, and those that are kept in structs. */
static json_t *
save(struct node *n)
{
	const struct branch *b = node_state(n);
	json_t *state = json_copy(channel_state(n));

	if (b->save != NULL)
		json_object_update_new(state, b->save(n));
	branch_snapshots_save(n, state);
	return state;
}

void
branch_save_with(struct node *n, channel_save_fn *save_parts)
{
	struct branch *b = node_state(n);

	b->save = save_parts;
}

json_t *
branch_describe(struct node *n)
{
	json_auto_t *state = save(n);

	return json_deep_copy(state);
}

void
branch_start(struct node *n, json_t *state, const struct branch_route *routes)
{
	struct branch *b = node_state(n);

	b->routes = routes;
	json_object_set_new(state, "balances", branch_opening_balances(n));
	json_object_set_new(state, "recordings", json_object());
	channel_start(n, state, deliver);
	branch_snapshots_start(n);
	channel_save_with(n, save);
}

void
branch_stop(struct node *n)
{
	struct branch *b = node_state(n);
	struct waiting *w, *next;

	LIST_FOREACH_SAFE (w, &b->waiting, entry, next)
		forget(w);
	branch_snapshots_stop(n);
	channel_stop(n);
}
