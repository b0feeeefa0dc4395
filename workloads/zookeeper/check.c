/*
 * Checks ZooKeeper's promises. Every answer names its place in the order of all changes, its zxid, so the checker need
 * not search for that order. This file checks that the order agrees with real time and with each session, and that
 * sessions last as long as they should. replay.c checks that each answer is right at its place.
 *
 * An example that is wrong, since a session goes back:
 *
 *	set {:path "/k", :data 2}	ok {:session 1, :zxid 8}
 *	get {:path "/k"}		ok {:session 1, :zxid 7, :data 1}
 */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "harness/check/always_refused.h"
#include "harness/network/loop.h"
#include "harness/value/value_table.h"
#include "znodes.h"

/* Reads must keep a session alive if they come twice in a time-out, and this many latencies fit between two of them. */
#define PING_LATENCIES 20

struct client {
	struct session *session;    /* NULL: no answer has named its present one */
	int64_t unanswered_ns;      /* when its first operation since the last answer began; -1: there is none */
	int64_t longest_timeout_ms; /* that it has asked for so far */
	struct step open;           /* its operation under way */
};

struct pass {
	struct judgement *judgement;
	const struct check_options *options;
	struct fault_free fault_free;
	struct value_table processes, ids;
	struct client **clients;   /* by their number in `processes` */
	struct session **sessions; /* by their number in `ids` */
	const struct step *latest; /* the answer with the highest zxid */
	const struct step *spread; /* the same among the changes that have had time to reach all nodes */
	size_t unspread;           /* the first step that has not had that time */
};

bool
step_is_change(const struct step *step)
{
	return step->zxid != -1 && step->refusal == NOT_REFUSED && (step->kind <= SET || step->kind == CLOSE);
}

const char *
step_text(struct arena *arena, const struct step *step)
{
	const char *what = step->kind == CHILDREN ? "listing" : zookeeper_ops[step->kind].f;
	const struct value *path = step->created != NULL ? step->created : step->path;

	return arena_printf(arena, "%s %s%s%s%s at %s (%.3f s, zxid %" PRId64 ")",
	    step->refusal != NOT_REFUSED && step->kind <= SET ? "the refused" : "the", what, path != NULL ? " of " : "",
	    path != NULL ? check_text(arena, path) : "", step->syncs ? " after a sync" : "",
	    step->done->node != NULL ? step->done->node : "a node", named_error_seconds(step->done), step->zxid);
}

/* ---- reading operations ----------------------------------------------------------- */

/* Returns a member that is an integer from 0 on, or -1. */
static int64_t
natural(const struct value *map, const char *name)
{
	const struct value *number = value_get(map, name);

	return number != NULL && number->type == VALUE_INT && number->integer >= 0 ? number->integer : -1;
}

static struct client *
client_of(struct pass *pass, const struct op *op)
{
	struct arena *arena = pass->judgement->arena;
	size_t count = pass->processes.count, i = value_table_add(&pass->processes, value_int(arena, op->process));

	if (i == count) {
		pass->clients[i] = arena_zero(arena, sizeof(struct client));
		pass->clients[i]->unanswered_ns = -1;
	}
	return pass->clients[i];
}

/* Returns the session that a member of an :ok names, or NULL if no earlier one has named it. */
static struct session *
find_session(const struct pass *pass, const struct op *op, const char *member)
{
	const struct value *id = value_get(op->value, member);
	size_t i = id != NULL ? value_table_find(&pass->ids, id) : VALUE_TABLE_NONE;

	return i != VALUE_TABLE_NONE ? pass->sessions[i] : NULL;
}

/* The client has opened the session at some time after its last answer. */
static struct session *
add_session(struct pass *pass, const struct client *client, const struct op *op)
{
	struct session *session = arena_zero(pass->judgement->arena, sizeof(*session));

	*session = (struct session){.id = natural(op->value, "session"),
	    .process = op->process,
	    .timeout_ms = zookeeper_timeout_ms(op->value, "session-timeout"),
	    .heard_ns = client->unanswered_ns,
	    .pinged_ns = client->unanswered_ns};
	pass->sessions[value_table_add(&pass->ids, value_get(op->value, "session"))] = session;
	return session;
}

static void
read_arguments(struct arena *arena, struct step *step, const struct op *op)
{
	*step = (struct step){.asked = op, .kind = zookeeper_kind(op->f), .zxid = -1};
	if (step->kind <= CHILDREN)
		step->path =
		    op->value->type == VALUE_NIL ? value_string(arena, SERVICES) : value_get(op->value, "path");
	step->data = value_get(op->value, "data");
	step->watches = zookeeper_has_flag(op->value, "watch") && (step->kind == GET || step->kind == CHILDREN);
	step->syncs = zookeeper_has_flag(op->value, "sync");
	step->is_ephemeral = zookeeper_has_flag(op->value, "ephemeral");
	step->is_sequential = zookeeper_has_flag(op->value, "sequential") && step->kind == CREATE;
}

/* Returns false if the value lacks something, or has it in another form. */
static bool
read_answer(struct step *step, const struct value *answer)
{
	for (enum refusal refusal = NO_NODE; refusal < REFUSALS; refusal++)
		if (value_is_keyword(value_get(answer, "refused"), zookeeper_refusals[refusal]))
			step->refusal = refusal;
	step->zxid = natural(answer, "zxid");
	step->version = natural(answer, "version");
	step->expected = natural(answer, "expected");
	step->events = value_get(answer, "events");
	if (step->zxid == -1 || natural(answer, "session") == -1)
		return false;
	if (step->events != NULL && !zookeeper_are_events(step->events))
		return false;
	if (step->refusal != NOT_REFUSED)
		return step->kind <= CHILDREN;
	if (step->is_sequential) {
		step->created = value_get(answer, "created");
		return step->created != NULL && step->created->type == VALUE_STRING && step->created->text[0] == '/' &&
		       zookeeper_sequence(step->created) != -1;
	}
	if (step->kind == CHILDREN)
		return zookeeper_are_names(step->children = value_get(answer, "children"));
	if (step->kind == GET)
		step->data = value_get(answer, "data");
	return (step->kind != GET && step->kind != SET) || (step->data != NULL && step->version != -1);
}

/* ---- the order of zxids ------------------------------------------------------------ */

static void
report_order(struct pass *pass, enum zookeeper_error error, const struct step *earlier, const struct step *step,
    const char *relation)
{
	struct arena *arena = pass->judgement->arena;

	named_error_tell(arena, &pass->judgement->errors[error], earlier->done, step->done,
	    "After %s was answered, %s %s, but got %s zxid. That operation began at %.3f s.", step_text(arena, earlier),
	    relation, step_text(arena, step), step->zxid == earlier->zxid ? "the same" : "a lower",
	    named_error_seconds(step->asked));
}

static void
check_order(struct pass *pass, const struct step *step)
{
	const struct step *floor = step->floor, *last = step->session->last;
	bool is_read = step->kind == GET || step->kind == CHILDREN;
	bool is_stale = floor != NULL && step->zxid < floor->zxid;

	if (step->kind <= SET || step->kind == CLOSE) {
		if (is_stale || (floor != NULL && step->zxid == floor->zxid && step_is_change(step)))
			report_order(pass, WRITE_ORDER, floor, step, "a client began");
		return;
	}
	pass->judgement->stale_reads += is_read && is_stale;
	if (last != NULL && step->zxid < last->zxid)
		report_order(pass, WENT_BACK, last, step, "the same session began");
	else if (is_read && is_stale && (step->syncs || check_has_model(pass->options, "linearizable")))
		report_order(pass, STALE_READ, floor, step, "a client began");
	else if (step->spread != NULL && step->zxid < step->spread->zxid)
		report_order(pass, UNSEEN_WRITE, step->spread, step, "and a long time to catch up, a client began");
}

/* Moves on to the changes that every node must know when this operation begins. */
static void
note_spread(struct pass *pass, const struct op *asked)
{
	for (; pass->unspread < pass->judgement->count; pass->unspread++) {
		const struct step *step = &pass->judgement->steps[pass->unspread];

		if (!fault_free_has_spread(&pass->fault_free, step->done, asked))
			return;
		if (step_is_change(step) && (pass->spread == NULL || step->zxid > pass->spread->zxid))
			pass->spread = step;
	}
}

/* ---- the life of a session ----------------------------------------------------------- */

/* Returns whether a session cannot have expired between two times. A node's clock may run fast by a tenth. */
static bool
is_within_timeout(int64_t timeout_ms, int64_t from_ns, int64_t to_ns)
{
	return from_ns >= 0 && to_ns >= from_ns && to_ns - from_ns < timeout_ms * MS_NS / 10 * 9;
}

/* A write has been at the leader. Any other request only tells the client's own node, which may be cut off. */
static void
note_life(const struct pass *pass, struct session *session, const struct step *step)
{
	bool is_quick = pass->options->latency_ms <= SESSION_TIMEOUT_MS / 2 / PING_LATENCIES;

	if (step_is_change(step) && step->asked->time > session->heard_ns)
		session->heard_ns = session->pinged_ns = step->asked->time;
	else if (is_quick && step->done->time - session->pinged_ns <= session->timeout_ms * MS_NS / 2)
		session->pinged_ns = step->asked->time;
	session->last = step;
	session->last_zxid = step->zxid > session->last_zxid ? step->zxid : session->last_zxid;
}

int64_t
session_recent_use_ns(const struct session *session, const struct step *step)
{
	int64_t alive_ns = step->fault_free.disturbed ? session->heard_ns : session->pinged_ns;

	return is_within_timeout(session->timeout_ms, alive_ns, step->done->time) ? alive_ns : -1;
}

static void
check_expiry(struct pass *pass, const struct step *step)
{
	struct judgement *judgement = pass->judgement;
	const struct session *session = step->expired;
	int64_t alive_ns = session_recent_use_ns(session, step);

	judgement->expiries++;
	if (alive_ns != -1)
		named_error_tell(judgement->arena, &judgement->errors[EARLY_EXPIRY], session->last->done, step->done,
		    "Session %" PRId64
		    " has a time-out of %g s, and was in use at %.3f s. But by %.3f s its client was "
		    "told that it had expired.",
		    session->id, (double)session->timeout_ms / 1000, (double)alive_ns / (double)S_NS,
		    named_error_seconds(step->done));
}

/* No :ok names a session that has expired within the operation that opened it. */
static void
check_failure(struct judgement *judgement, const struct step *step)
{
	int64_t timeout_ms = zookeeper_timeout_ms(step->asked->value, "timeout");

	if (op_error_is(step->done, NEW_SESSION_EXPIRED) &&
	    is_within_timeout(timeout_ms, step->asked->time, step->done->time))
		named_error_tell(judgement->arena, &judgement->errors[EARLY_EXPIRY], NULL, step->done,
		    "A client asked for a new session with a time-out of %g s, at %.3f s or later. But by %.3f s it "
		    "was told that this session had expired.",
		    (double)timeout_ms / 1000, named_error_seconds(step->asked), named_error_seconds(step->done));
}

/* ---- one pass through the history ------------------------------------------------------ */

static void
take_answer(struct pass *pass, struct client *client, struct step *step)
{
	struct judgement *judgement = pass->judgement;

	step->expired = find_session(pass, step->done, "expired");
	step->session = find_session(pass, step->done, "session");
	if (step->session == NULL)
		step->session = add_session(pass, client, step->done);
	else if (step->session != client->session)
		named_error_tell(judgement->arena, &judgement->errors[SHARED_SESSION], step->session->last->done,
		    step->done,
		    "A client asked for a new session, and got %" PRId64 " for %s. That was the session of %s.",
		    step->session->id, step_text(judgement->arena, step),
		    step_text(judgement->arena, step->session->last));
	check_order(pass, step);
	if (step->expired != NULL && step->expired != step->session)
		check_expiry(pass, step);
	note_life(pass, step->session, step);
	step->session->last_used = step->done;
	client->session = step->kind != CLOSE ? step->session : NULL;
	client->unanswered_ns = -1;
	if (pass->latest == NULL || step->zxid > pass->latest->zxid)
		pass->latest = step;
}

/* Returns false if the operation is an :ok with a value of another form. */
static bool
take_end(struct pass *pass, struct client *client, const struct op *op)
{
	struct judgement *judgement = pass->judgement;
	struct step *step = &judgement->steps[judgement->count];

	*step = client->open;
	step->done = op;
	step->fault_free = pass->fault_free;
	if (step->kind == CRASH) {
		client->session = NULL;
		return true;
	}
	if (client->session != NULL)
		client->session->last_used = op;
	if (op->type == OP_FAIL)
		check_failure(judgement, step);
	if (op->type == OP_FAIL || (op->type != OP_OK && step->kind > SET))
		return true;
	if (op->type == OP_OK && !read_answer(step, op->value))
		return false;
	judgement->count++;
	if (op->type == OP_OK)
		take_answer(pass, client, step);
	return true;
}

/* Returns the first operation that is not one of this workload, or NULL. One without an end counts as an :info. */
static const struct op *
take_history(struct pass *pass, const struct history *history)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *end = op->type == OP_INVOKE ? op_partner(history, op) : op;
		struct client *client;

		fault_free_note(&pass->fault_free, op);
		if (!op_is_client(op))
			continue;
		if (zookeeper_kind(op->f) == KINDS || (op->type != OP_INVOKE && op->pair < 0))
			return op;
		client = client_of(pass, op);
		if (op->type == OP_INVOKE) {
			if (!zookeeper_has_arguments(zookeeper_kind(op->f), op->value) &&
			    (end == NULL || end->type != OP_FAIL))
				return op;
			note_spread(pass, op);
			read_arguments(pass->judgement->arena, &client->open, op);
			client->longest_timeout_ms =
			    MAX(client->longest_timeout_ms, zookeeper_timeout_ms(op->value, "timeout"));
			client->open.longest_timeout_ms = client->longest_timeout_ms;
			client->open.floor = pass->latest;
			client->open.spread = pass->spread;
			client->unanswered_ns = client->unanswered_ns == -1 ? op->time : client->unanswered_ns;
		}
		if ((end == op || end == NULL) && !take_end(pass, client, op))
			return op;
	}
	return NULL;
}

/* Returns a name for an operation that uses a feature which most of its kind do without, or NULL. */
static const char *
feature_of(const struct op *op)
{
	if (zookeeper_has_flag(op->value, "sequential"))
		return "create of a sequential znode";
	if (zookeeper_has_flag(op->value, "ephemeral"))
		return "create of an ephemeral znode";
	return zookeeper_has_flag(op->value, "sync") ? "read after a sync" : NULL;
}

/* A node must not get by without such a feature. So each counts as a kind of its own, in a copy of the history. */
static void
check_refusals(struct judgement *judgement, const struct history *history, const struct check_options *options)
{
	static const char *const excused[] = {INVALID_PATH, NULL};
	struct history features = *history;

	always_refused_judge(judgement->arena, history, options, excused, &judgement->errors[ALWAYS_REFUSED]);
	if (judgement->errors[ALWAYS_REFUSED].count > 0)
		return;
	features.ops = arena_zero(judgement->arena, (history->count + 1) * sizeof(*features.ops));
	for (size_t i = 0; i < history->count; i++) {
		struct op *op = &features.ops[i];

		*op = history->ops[i];
		if (op_is_client(op) && feature_of(op) != NULL)
			op->f = feature_of(op);
		else if (op_is_client(op))
			op->pair = -1; /* so it does not count */
	}
	always_refused_judge(judgement->arena, &features, options, excused, &judgement->errors[ALWAYS_REFUSED]);
}

static const struct value *
result_of(const struct judgement *judgement)
{
	struct arena *arena = judgement->arena;
	struct value *result = value_collection(arena, VALUE_MAP);

	named_errors_put(arena, result, judgement->errors, ZOOKEEPER_ERRORS, NULL);
	value_put_int(arena, result, "event-count", judgement->events);
	value_put_int(arena, result, "expired-count", judgement->expiries);
	value_put_int(arena, result, "stale-read-count", judgement->stale_reads);
	return result;
}

const struct value *
check_zookeeper(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct judgement judgement = {.arena = arena};
	struct pass pass = {.judgement = &judgement, .options = options, .fault_free = fault_free_begin(options)};
	size_t most = history->count + 1;
	const struct op *odd;

	if (history->fault != NULL)
		return check_failed(arena, "%s", history->fault);
	for (int i = 0; i < UNSEEN_WRITE; i++)
		judgement.errors[i].name = zookeeper_meanings[i].name;
	judgement.errors[UNSEEN_WRITE].name = "unseen-write";
	judgement.errors[ALWAYS_REFUSED].name = ALWAYS_REFUSED_ERROR;
	judgement.steps = arena_zero(arena, most * sizeof(struct step));
	pass.clients = arena_zero(arena, most * sizeof(struct client *));
	pass.sessions = arena_zero(arena, most * sizeof(struct session *));
	odd = take_history(&pass, history);
	value_table_free(&pass.processes);
	value_table_free(&pass.ids);
	if (odd != NULL)
		return check_failed(arena, "operation %" PRId64 " does not have the form of the workload zookeeper: %s",
		    odd->index, check_text(arena, odd->value));
	replay_steps(&judgement);
	check_refusals(&judgement, history, options);
	return result_of(&judgement);
}
