/*
 * The reference of the lab bank: two-phase commit with presumed abort. An account is [balance, version, transfer that
 * has locked it, its change]. A read locks nothing: it collects all accounts twice, and they must be the same.
 *
 * A coordinator remembers for each account only the last transfer that it has committed. That account has voted for
 * it, so it has learned the outcome of all earlier ones.
 */
#include "../perform.h"

#define ACCOUNTS   10
#define OPENING    10
#define TIMEOUT_MS 100
#define DOUBT_MS   300 /* how often a locked account asks for the outcome */

enum { BUG_READS_ONCE = 2, BUG_ABORTS_ALONE = 3, BUG_FORGETS_COMMITS = 4, BUG_HOARDS = 7 };
enum { BALANCE, VERSION, TRANSFER, CHANGE };

struct branch {
	int64_t bug;
	json_t *accounts, *committed; /* durable arrays, by account */
	json_int_t undecided;         /* the one transfer that this node coordinates now; 0: none */
	json_int_t doubted[ACCOUNTS]; /* what had locked each account at the last tick */
};

/* The keeper of an account, or the coordinator of a transfer. */
static const char *
home(struct node *n, json_int_t number)
{
	return node_peer(n, (int)(number % node_count(n)));
}

static void
save(struct node *n, struct branch *b)
{
	if (bug(n, BUG_HOARDS))
		node_append(n, json_pack("[O, O]", b->accounts, b->committed));
	else
		node_rewrite(n, json_pack("[[O, O]]", b->accounts, b->committed));
	node_sync(n);
}

static json_t *
about(const char *type, json_int_t account, json_int_t transfer, json_int_t change)
{
	return json_pack(
	    "{s:s, s:I, s:I, s:I}", "type", type, "account", account, "transfer", transfer, "change", change);
}

/* ---- accounts ------------------------------------------------------------------ */

static void
handle_prepare(struct node *n, const struct message *m)
{
	struct branch *b = node_state(n);
	json_t *account = json_array_get(b->accounts, (size_t)member(m->body, "account"));

	if (item(account, TRANSFER) != 0) {
		node_reply(n, m, error_body(ERROR_TXN_CONFLICT));
	} else if (item(account, BALANCE) + member(m->body, "change") < 0) {
		node_reply(n, m, error_body(ERROR_PRECONDITION_FAILED));
	} else {
		json_array_append(account, json_object_get(m->body, "transfer"));
		json_array_append(account, json_object_get(m->body, "change"));
		save(n, b);
		node_reply_type(n, m, "yes");
	}
}

static void
handle_outcome(struct node *n, const struct message *m)
{
	struct branch *b = node_state(n);
	size_t number = (size_t)member(m->body, "account");
	json_t *account = json_array_get(b->accounts, number);
	json_int_t change = strcmp(m->type, "commit") == 0 ? item(account, CHANGE) : 0;

	if (item(account, TRANSFER) != member(m->body, "transfer"))
		return;
	json_array_set_new(
	    b->accounts, number, json_pack("[I, I]", item(account, BALANCE) + change, item(account, VERSION) + 1));
	save(n, b);
}

static void
handle_show(struct node *n, const struct message *m)
{
	node_reply(
	    n, m, json_pack("{s:s, s:O}", "type", "show_ok", "accounts", ((struct branch *)node_state(n))->accounts));
}

static void
doubt(struct node *n, void *arg)
{
	struct branch *b = arg;

	for (int i = 0; i < ACCOUNTS; i++) {
		json_int_t transfer = item(json_array_get(b->accounts, (size_t)i), TRANSFER);
		bool alone = bug(n, BUG_ABORTS_ALONE);

		if (transfer != 0 && transfer == b->doubted[i])
			node_send(n, alone ? node_id(n) : home(n, transfer),
			    about(alone ? "abort" : "doubt", i, transfer, 0));
		b->doubted[i] = transfer;
	}
}

/* ---- the coordinator ----------------------------------------------------------- */

static void
tell_outcome(struct node *n, json_int_t account, json_int_t transfer)
{
	struct branch *b = node_state(n);

	if (transfer != b->undecided)
		node_send(n, home(n, account),
		    about(item(b->committed, (size_t)account) == transfer ? "commit" : "abort", account, transfer, 0));
}

static void
handle_doubt(struct node *n, const struct message *m)
{
	tell_outcome(n, member(m->body, "account"), member(m->body, "transfer"));
}

static json_t *
transfer(struct node *n, struct branch *b, const json_t *request)
{
	const json_int_t accounts[] = {member(request, "from"), member(request, "to")},
			 amount = member(request, "amount");
	json_int_t id = (1 + (json_int_t)node_random(n, UINT64_C(1) << 40)) * node_count(n) + node_index(n);
	int status = TASK_OK;

	if (b->undecided != 0)
		return error_body(ERROR_TXN_CONFLICT);
	b->undecided = id;
	for (int i = 0; i < 2 && status == TASK_OK; i++) {
		json_auto_t *vote = NULL;

		status = task_call(n, home(n, accounts[i]),
		    about("prepare", accounts[i], id, i == 0 ? -amount : amount), TIMEOUT_MS, &vote);
	}
	b->undecided = 0;
	for (int i = 0; i < 2; i++) {
		if (status == TASK_OK)
			json_array_set_new(b->committed, (size_t)accounts[i], json_integer(id));
		tell_outcome(n, accounts[i], id);
	}
	if (status != TASK_OK)
		return error_body(status > 0 ? (enum error)status : ERROR_TEMPORARILY_UNAVAILABLE);
	save(n, b);
	return json_pack("{s:s}", "type", "transfer_ok");
}

/* Sets all balances. Returns the sum of the versions, or -1 if an account is locked or out of reach. */
static json_int_t
collect(struct node *n, json_t *balances)
{
	json_int_t versions = 0;

	for (int peer = 0; peer < node_count(n); peer++) {
		json_auto_t *shown = NULL;

		if (task_call(n, node_peer(n, peer), json_pack("{s:s}", "type", "show"), TIMEOUT_MS, &shown) != TASK_OK)
			return -1;
		for (int i = peer; i < ACCOUNTS; i += node_count(n)) {
			json_t *account = json_array_get(json_object_get(shown, "accounts"), (size_t)i);

			if (item(account, TRANSFER) != 0 && !bug(n, BUG_READS_ONCE))
				return -1;
			versions += item(account, VERSION);
			json_object_set(balances, (char[]){(char)('0' + i), '\0'}, json_array_get(account, BALANCE));
		}
	}
	return versions;
}

static json_t *
perform(struct node *n, json_t *request)
{
	const char *type = json_string_value(json_object_get(request, "type"));
	json_auto_t *balances = json_object();
	json_int_t versions;

	if (strcmp(type, "transfer") == 0)
		return transfer(n, node_state(n), request);
	if ((versions = collect(n, balances)) == -1 || (!bug(n, BUG_READS_ONCE) && collect(n, balances) != versions))
		return error_body(ERROR_TXN_CONFLICT);
	return json_pack("{s:s+, s:O, s:o*}", "type", type, "_ok", "value", balances, "under_way",
	    strcmp(type, "snapshot") == 0 ? json_object() : NULL);
}

static void
start(struct node *n)
{
	struct branch *b = node_state(n);
	json_auto_t *stored = NULL;

	for (json_t *record; (record = node_next_record(n)) != NULL; stored = json_incref(record))
		json_decref(stored);
	b->accounts = json_array();
	b->committed = json_array();
	json_array_extend(b->accounts, json_array_get(stored, 0));
	for (size_t i = 0; i < ACCOUNTS; i++) {
		if (stored == NULL)
			json_array_append_new(b->accounts, json_pack("[i, i]", OPENING, 0));
		json_array_append_new(
		    b->committed, json_integer(bug(n, BUG_FORGETS_COMMITS) ? 0 : item(json_array_get(stored, 1), i)));
	}
	node_every(n, DOUBT_MS, doubt, b, NULL);
}

static void
stop(struct node *n)
{
	struct branch *b = node_state(n);

	json_decref(b->accounts);
	json_decref(b->committed);
}

static const struct route routes[] = {{"transfer", handle_in_task}, {"read", handle_in_task},
    {"snapshot", handle_in_task}, {"prepare", handle_prepare}, {"commit", handle_outcome}, {"abort", handle_outcome},
    {"doubt", handle_doubt}, {"show", handle_show}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct branch), .start = start, .stop = stop};
