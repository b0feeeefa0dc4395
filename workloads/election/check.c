/*
 * Checks who leads, by what clients were told.
 *
 * - A term has one leader, whoever is asked, and whenever.
 * - In the end every node names a leader: the same one each time, which is a node that answers itself.
 * - Once a majority has lasted (majority.h), its nodes agree on one of themselves, and their terms do not fall.
 * - With the consistency model "monotonic-reads" the terms that a client is told never fall.
 *
 * An example that is wrong:
 *
 *	process 0  leader	ok, ["n1" 4]
 *	process 1  leader	ok, ["n2" 4]
 *
 * What it cannot see: whether a leader still is one when it is named. Two nodes may lead at the same time,
 * in different terms. While faults keep changing, a node may name any old leader, or none.
 */
#include "election.h"

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/check/named_errors.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "majority.h"

#define REST_NS (2 * S_NS)

enum { TWO_LEADERS, OTHER_LEADER, NO_LEADER, ABSENT_LEADER, DEAD_LEADER, LEADERLESS, RESTLESS, FALLING_TERM, ERRORS };

struct election {
	struct arena *arena;
	const struct history *history;
	struct value_table terms;
	const struct op **first; /* by number of the term: the first answer with it */
	size_t capacity;
	struct value_table present;  /* the nodes that named a leader in the end */
	const struct op *first_last; /* the first answer in the end; NULL: there is none */
	struct majority majority;
	bool monotonic;
	const struct op *named;                 /* the last answer of a lasting majority; NULL: there is none */
	const struct op *first_change, *change; /* the answers that began and last continued a series of other names */
	struct value_table clients;
	struct asker {
		const struct op *told;  /* its last answer with a leader; NULL: there is none */
		const struct op *waits; /* the first of its answers without one, since then and in a majority */
	} * askers;                     /* by number of the client */
	size_t asker_capacity;
	struct named_error errors[ERRORS];
};

/* `other` is the answer that the operation contradicts, or NULL. */
static void
complain(struct election *election, int error, const struct op *other, const struct op *op)
{
	struct value *map = value_collection(election->arena, VALUE_MAP);
	struct value *ops = value_collection(election->arena, VALUE_VECTOR);

	if (other != NULL)
		value_push(election->arena, ops, op_value(election->arena, other));
	value_push(election->arena, ops, op_value(election->arena, op));
	value_put_keyword(election->arena, map, "ops", ops);
	named_error_add(election->arena, &election->errors[error], map);
}

static bool
agree(const struct op *a, const struct op *b)
{
	return value_equal(election_node(a->value), election_node(b->value));
}

static void
judge_term(struct election *election, const struct op *op)
{
	size_t known = election->terms.count, number = value_table_add(&election->terms, election_term(op->value));

	ARRAY_GROW(election->first, number, election->capacity);
	if (number == known)
		election->first[number] = op;
	else if (!agree(election->first[number], op))
		complain(election, TWO_LEADERS, election->first[number], op);
}

static void
judge_end(struct election *election, const struct op *op)
{
	if (op->type != OP_OK) {
		complain(election, NO_LEADER, NULL, op);
		return;
	}
	if (op->node != NULL)
		value_table_add(&election->present, value_string(election->arena, op->node));
	if (election->first_last == NULL)
		election->first_last = op;
	else if (!agree(election->first_last, op))
		complain(election, OTHER_LEADER, election->first_last, op);
}

static struct asker *
asker_of(struct election *election, const struct op *op)
{
	size_t known = election->clients.count;
	size_t number = value_table_add(&election->clients, value_int(election->arena, op->process));

	ARRAY_GROW(election->askers, number, election->asker_capacity);
	if (number == known)
		election->askers[number] = (struct asker){0};
	return &election->askers[number];
}

/* Returns whether an operation asked a node of a majority that had lasted, and still lasts. */
static bool
is_settled(struct election *election, const struct op *op)
{
	const struct majority *m = &election->majority;

	if (op->pair < 0 || !majority_has_lasted(m, election->history->ops[op->pair].time))
		return false;
	if (op->node == NULL) /* a node that answers is at least running */
		return m->deaf == NULL && (op->type == OP_OK || m->fault_free.lasting == 0);
	return majority_absence(m, value_string(election->arena, op->node)) == NULL;
}

/*
 * A late heartbeat can start an election at any time. So a node may know no leader for a moment, but not for long, and
 * it must say so.
 */
static void
judge_refusal(struct election *election, const struct op *op)
{
	struct asker *asker = asker_of(election, op);

	if (op->final || !is_settled(election, op))
		return;
	if (op_error_is(op, "net-timeout"))
		named_error_tell(election->arena, &election->errors[LEADERLESS], NULL, op,
		    SENTENCE("election-no-answer process from to since",
			"Process %lld had no answer from %.3f s to %.3f s. "
			"Its node had been in a majority since %.3f s."),
		    (long long)op->process, named_error_seconds(&election->history->ops[op->pair]),
		    named_error_seconds(op), (double)election->majority.fault_free.changed / (double)S_NS);
	else if (asker->waits == NULL || !is_settled(election, asker->waits))
		asker->waits = op;
	else if (op->time >= 0 && op->time - election->majority.fault_free.settle_ns / 2 >= asker->waits->time)
		named_error_tell(election->arena, &election->errors[LEADERLESS], asker->waits, op,
		    SENTENCE("election-no-leader-named process from to since",
			"Process %lld was not given a leader from %.3f s to %.3f s. Its node had been in a majority "
			"since %.3f s."),
		    (long long)op->process, named_error_seconds(asker->waits), named_error_seconds(op),
		    (double)election->majority.fault_free.changed / (double)S_NS);
}

/* One election may happen at any time. Names that keep changing mean that the nodes do not agree, or never rest. */
static void
judge_change(struct election *e, const struct op *op)
{
	const struct op *before = e->named;

	e->named = op;
	if (before == NULL || !is_settled(e, before) || agree(before, op) || op->time < 0)
		return;
	if (e->change == NULL || op->time - e->change->time > REST_NS)
		e->first_change = op;
	e->change = op;
	if (op->time - e->first_change->time >= e->majority.fault_free.settle_ns / 2)
		named_error_tell(e->arena, &e->errors[RESTLESS], before, op,
		    "From %.3f s to %.3f s the nodes of a lasting majority never named one leader for %d s.",
		    named_error_seconds(e->first_change), named_error_seconds(op), (int)(REST_NS / S_NS));
}

static void
judge_leader(struct election *election, const struct op *op)
{
	struct arena *arena = election->arena;
	struct asker *asker = asker_of(election, op);
	const struct op *before = asker->told;
	const char *absence = majority_absence(&election->majority, election_node(op->value));
	bool comparable = true;

	*asker = (struct asker){.told = op};
	if (!op->final && is_settled(election, op))
		judge_change(election, op);
	if (absence != NULL && is_settled(election, op))
		named_error_tell(arena, &election->errors[DEAD_LEADER], NULL, op,
		    "At %.3f s a node of the majority named %s, which was %s. Nothing had changed since %.3f s.",
		    named_error_seconds(op), check_text(arena, election_node(op->value)), absence,
		    (double)election->majority.fault_free.changed / (double)S_NS);
	if (before == NULL || !(election->monotonic || is_settled(election, before)))
		return;
	if (value_compare(election_term(op->value), election_term(before->value), &comparable) < 0 && comparable)
		named_error_tell(arena, &election->errors[FALLING_TERM], before, op,
		    "Process %lld was given term %s, and then term %s.", (long long)op->process,
		    check_text(arena, election_term(before->value)), check_text(arena, election_term(op->value)));
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
judge(struct election *election)
{
	const struct history *h = election->history;

	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i];

		majority_note(&election->majority, op);
		if (!op_is_client(op) || op->type == OP_INVOKE)
			continue;
		if (op->type == OP_OK && election_node(op->value) == NULL)
			return "the value of an answer is not [node term]";
		if (op->type == OP_OK) {
			judge_term(election, op);
			judge_leader(election, op);
		} else {
			judge_refusal(election, op);
		}
		if (op->final)
			judge_end(election, op);
	}
	return NULL;
}

/* A history from elsewhere may not say which node answered. */
static void
find_absent(struct election *election)
{
	const struct history *h = election->history;

	for (const struct op *op = h->ops; election->present.count > 0 && op < h->ops + h->count; op++)
		if (op_is_client(op) && op->type == OP_OK && op->final &&
		    value_table_find(&election->present, election_node(op->value)) == VALUE_TABLE_NONE)
			complain(election, ABSENT_LEADER, NULL, op);
}

static const struct value *
report(struct election *election)
{
	struct value *result = value_collection(election->arena, VALUE_MAP);

	named_errors_put(election->arena, result, election->errors, ERRORS, NULL);
	value_put_int(election->arena, result, "term-count", (int64_t)election->terms.count);
	return result;
}

const struct value *
check_election(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct election election = {
	    .arena = arena,
	    .history = history,
	    .errors = {[TWO_LEADERS] = {.name = "two-leaders"},
		[OTHER_LEADER] = {.name = "other-leader"},
		[NO_LEADER] = {.name = "no-leader"},
		[ABSENT_LEADER] = {.name = "absent-leader"},
		[DEAD_LEADER] = {.name = "dead-leader"},
		[LEADERLESS] = {.name = "leaderless"},
		[RESTLESS] = {.name = "changing-leader"},
		[FALLING_TERM] = {.name = "falling-term"}},
	    .monotonic = check_has_model(options, "monotonic-reads"),
	};
	const struct value *result;
	const char *fault = history->fault;

	majority_begin(&election.majority, arena, history, options);
	if (fault == NULL)
		fault = judge(&election);
	if (fault == NULL)
		find_absent(&election);
	result = fault != NULL ? check_failed(arena, "%s", fault) : report(&election);
	value_table_free(&election.terms);
	value_table_free(&election.present);
	free(election.first);
	free(election.askers);
	value_table_free(&election.clients);
	majority_free(&election.majority);
	return result;
}
