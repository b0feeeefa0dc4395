/* Keeps track of the members, chooses the next change, and judges the answers. */
#include "administrator.h"

#include <stdlib.h>
#include <sys/param.h>

#include "harness/cluster/cluster.h"
#include "harness/explain/words.h"
#include "memory.h"
#include "node_errors.h"

constexpr int TIMEOUT_MS = 1000;          /* of an attempt, or else... */
constexpr int TIMEOUT_LATENCIES = 10;     /* ...this many times the latency, if that is longer */
constexpr int64_t PAUSE_NS = 100 * MS_NS; /* after an attempt that was turned away */

static const struct rpc removal = {.request = "remove_member", .reply = "remove_member_ok"};
static const struct rpc addition = {.request = "add_member", .reply = "add_member_ok"};

/* What the administrator knows of a node, and what it plans for it. */
struct seat {
	bool is_removed;
	bool is_to_go, is_to_wipe; /* see administrator_remove() */
	bool is_to_return;         /* see administrator_restore() */
	bool was_refused, was_wiped;
};

struct administrator {
	struct clients *clients;
	struct client *client; /* NULL: it has sent nothing yet */
	struct fault_world world;
	const bool *spared;
	struct arena *arena;
	struct administrator_events events;
	struct random random;
	struct seat *seats;
	struct administration report;
	bool was_asked; /* for any removal */
	uint64_t timer;

	/* The open change. */
	const struct rpc *change; /* NULL: there is none */
	int node, receiver;
	bool wipes;
	const struct value *answer;

	int64_t patience_ns; /* 0: it is not concluding */
	int64_t deadline;
};

static void advance(void *arg);

static void
call_after(struct administrator *a, int64_t ns, loop_fn *fn)
{
	loop_cancel(a->clients->loop, a->timer);
	a->timer = loop_after(a->clients->loop, ns, fn, a);
}

static const char *
change_words(const struct administrator *a)
{
	return arena_printf(a->arena, "%s %s", a->change->request, a->world.nodes[a->node]);
}

static struct value *
members(const struct administrator *a)
{
	struct value *names = value_collection(a->arena, VALUE_VECTOR);

	for (int node = 0; node < a->world.node_count; node++)
		if (!a->seats[node].is_removed)
			value_push(a->arena, names, value_string(a->arena, a->world.nodes[node]));
	return names;
}

/* ---- the end of a change ------------------------------------------------- */

static bool
has_name(const struct value *names, const char *name)
{
	for (size_t i = 0; i < names->count; i++)
		if (value_is_string(value_at(names, i), name))
			return true;
	return false;
}

/* Returns whether the open change concerns a node, according to the answer. */
static bool
concerns(const struct administrator *a, int node)
{
	const struct value *group = value_get(a->answer, "node_ids");

	return group != NULL ? has_name(group, a->world.nodes[node]) : node == a->node;
}

/* Returns what is wrong with an answer that is no error, or NULL. */
static const char *
misfit(const struct administrator *a)
{
	const struct value *group = value_get(a->answer, "node_ids");
	size_t known = 0;

	if (!value_is_string(value_get(a->answer, "type"), a->change->reply))
		return arena_printf(a->arena, "its type is not %s", a->change->reply);
	if (group == NULL)
		return NULL;
	if (group->type != VALUE_VECTOR || !concerns(a, a->node))
		return "\"node_ids\" is not an array that includes the request's node_id";
	for (int node = 0; node < a->world.node_count; node++)
		known += concerns(a, node);
	return known == group->count ? NULL : "\"node_ids\" has an unknown node, or a node twice";
}

static void
wipe_group(struct administrator *a)
{
	const struct value *remaining = members(a);

	for (int node = 0; node < a->world.node_count; node++) {
		if (!concerns(a, node) || a->spared[node])
			continue;
		a->events.tell(a->events.arg,
		    arena_printf(a->arena, "%s has left the cluster, so eddy kills it and wipes its disk",
			a->world.nodes[node]));
		cluster_wipe(a->world.cluster, node, remaining);
		a->report.wiped += !a->seats[node].was_wiped;
		a->seats[node].was_wiped = true;
	}
}

static void
accept_change(struct administrator *a)
{
	const bool is_removal = a->change == &removal;
	const bool returns = is_removal && a->seats[a->node].is_to_return;

	a->report.changes++;
	a->report.additions += !is_removal;
	for (int node = 0; node < a->world.node_count; node++) {
		if (!concerns(a, node))
			continue;
		a->seats[node].is_removed = is_removal;
		a->seats[node].is_to_return = returns;
		a->seats[node].is_to_go &= !is_removal;
	}
	if (is_removal && a->wipes)
		wipe_group(a);
}

static void
note_refusal(struct administrator *a)
{
	a->seats[a->node].was_refused = true;
	a->seats[a->node].is_to_return = false;
	a->report.refusal = arena_printf(a->arena, "%s was answered with %s", change_words(a),
	    value_get(a->answer, "code") != NULL
		? arena_printf(a->arena, "error %s", words_value(a->arena, value_get(a->answer, "code")))
		: "a malformed reply");
	if (a->change == &addition && a->patience_ns > 0)
		a->report.refused_addition = a->report.refusal;
}

static void
report_misfit(struct administrator *a, const char *why)
{
	client_report(a->client, a->world.nodes[a->receiver], a->answer,
	    (struct breach){.rule = "schema",
		.signature = arena_printf(a->arena, "answered-%s-with-a-reply-that-does-not", a->change->request),
		.cause = arena_printf(a->arena, "answered %s with a malformed reply: %s", a->change->request, why)});
}

/* This has a turn of its own, since no node may be killed while the network delivers a message. */
static void
end_change(void *arg)
{
	struct administrator *a = arg;
	const bool is_error = value_is_string(value_get(a->answer, "type"), "error");
	const char *why = is_error ? NULL : misfit(a);

	if (why != NULL)
		report_misfit(a, why);
	if (is_error || why != NULL)
		note_refusal(a);
	else
		accept_change(a);
	a->change = NULL;
	a->deadline = loop_now(a->clients->loop) + a->patience_ns;
	advance(a);
}

/* ---- attempts ------------------------------------------------------------ */

static void
end_conclusion(struct administrator *a)
{
	a->patience_ns = 0;
	a->events.concluded(a->events.arg);
}

static void
repeat(void *arg)
{
	struct administrator *a = arg;

	a->timer = 0;
	if (a->patience_ns > 0 && loop_now(a->clients->loop) >= a->deadline) {
		a->report.stuck = change_words(a);
		end_conclusion(a);
		return;
	}
	a->receiver = (a->receiver + 1) % a->world.node_count;
	client_repeat(a->client, a->world.nodes[a->receiver]);
}

/* Returns whether an error says nothing of the change, but only that another node or a later attempt may do better. */
static bool
is_worth_repeating(const struct value *error)
{
	const struct value *code = value_get(error, "code");

	return code != NULL && code->type == VALUE_INT &&
	       (code->integer == ERROR_TIMEOUT || code->integer == ERROR_TEMPORARILY_UNAVAILABLE ||
		   code->integer == ERROR_CRASH || code->integer == ERROR_NOT_A_MEMBER);
}

static void
answered(void *arg, enum answer answer, const struct value *body)
{
	struct administrator *a = arg;

	a->answer = body;
	if (answer == ANSWER_TIMEOUT)
		call_after(a, 0, repeat);
	else if (answer == ANSWER_ERROR && is_worth_repeating(body))
		call_after(a, PAUSE_NS, repeat);
	else
		call_after(a, 0, end_change);
}

static void
begin_change(struct administrator *a, const struct rpc *change, int node)
{
	struct value *fields = value_collection(a->arena, VALUE_MAP);
	struct seat *seat = &a->seats[node];

	if (a->client == NULL) {
		a->client = client_open(a->clients);
		client_keep_session(a->client);
	}
	a->change = change;
	a->node = node;
	a->receiver = (int)random_below(&a->random, (uint64_t)a->world.node_count);
	a->report.requests++;
	if (change == &removal) {
		a->wipes = seat->is_to_wipe;
		seat->is_to_go = false;
		seat->is_to_return = a->patience_ns > 0;
	}
	value_put_string(a->arena, fields, "node_id", value_string(a->arena, a->world.nodes[node]));
	client_request(a->client, a->world.nodes[a->receiver], a->arena, rpc_body(a->arena, change, fields),
	    MAX(TIMEOUT_MS, TIMEOUT_LATENCIES * client_latency_ms(a->client)), answered, a);
}

/* ---- the next change ----------------------------------------------------- */

static int
member_count(const struct administrator *a)
{
	int count = 0;

	for (int node = 0; node < a->world.node_count; node++)
		count += !a->seats[node].is_removed;
	return count;
}

/* Returns a node whose removal is worth a try, if the run has had no change at all. Otherwise it returns -1. */
static int
last_resort(const struct administrator *a)
{
	if (!a->was_asked || a->report.changes > 0 || a->world.node_count == 1)
		return -1;
	for (int node = a->world.node_count - 1; node >= 0; node--)
		if (!a->spared[node] && !a->seats[node].was_refused)
			return node;
	return -1;
}

static void
advance(void *arg)
{
	struct administrator *a = arg;

	a->timer = 0;
	for (int node = 0; node < a->world.node_count && a->change == NULL; node++)
		if (a->seats[node].is_removed && a->seats[node].is_to_return)
			begin_change(a, &addition, node);
	for (int node = 0; node < a->world.node_count && a->change == NULL; node++)
		if (!a->seats[node].is_removed && a->seats[node].is_to_go && member_count(a) > 1)
			begin_change(a, &removal, node);
	if (a->change != NULL || a->patience_ns == 0)
		return;
	if (last_resort(a) >= 0)
		begin_change(a, &removal, last_resort(a));
	else
		end_conclusion(a);
}

/* An event may name several nodes, so nothing is sent before it is complete. */
static void
advance_soon(struct administrator *a)
{
	if (a->change == NULL)
		call_after(a, 0, advance);
}

void
administrator_remove(struct administrator *a, int node, bool wipes)
{
	a->was_asked = a->seats[node].is_to_go = true;
	a->seats[node].is_to_wipe = wipes;
	advance_soon(a);
}

void
administrator_restore(struct administrator *a, int node)
{
	a->seats[node].is_to_go = false;
	a->seats[node].is_to_return = true;
	advance_soon(a);
}

bool
administrator_is_settled(const struct administrator *a)
{
	for (int node = 0; node < a->world.node_count; node++)
		if (a->seats[node].is_removed || (a->seats[node].is_to_go && a->world.node_count > 1))
			return false;
	return a->change == NULL && (a->report.changes > 0 || !a->was_asked || a->world.node_count == 1);
}

/* A node may have refused a change only because of a fault, so each one gets another chance. */
void
administrator_conclude(struct administrator *a, int64_t patience_ns)
{
	a->patience_ns = patience_ns;
	a->deadline = loop_now(a->clients->loop) + patience_ns;
	for (int node = 0; node < a->world.node_count; node++) {
		a->seats[node].was_refused = false;
		administrator_restore(a, node);
	}
}

/* ---- beginning and end --------------------------------------------------- */

struct administrator *
administrator_new(struct clients *clients, const struct fault_world *world, const bool *spared, uint64_t seed,
    struct arena *arena, const struct administrator_events *events)
{
	struct administrator *a = memory_alloc(sizeof(*a));

	*a = (struct administrator){.clients = clients,
	    .world = *world,
	    .spared = spared,
	    .arena = arena,
	    .events = *events,
	    .seats = arena_zero(arena, (size_t)world->node_count * sizeof(*a->seats))};
	random_seed(&a->random, seed, "administrator", 0);
	return a;
}

struct administration
administrator_report(const struct administrator *a)
{
	return a->report;
}

void
administrator_free(struct administrator *a)
{
	if (a == NULL)
		return;
	loop_cancel(a->clients->loop, a->timer);
	client_close(a->client);
	free(a);
}
