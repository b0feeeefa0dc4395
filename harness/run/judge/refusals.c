/* Finds refusals and missing final reads. Each rule is one pass over the history. */
#include "refusals.h"

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "followers.h"
#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/explain/words.h"
#include "harness/run/workload/workload.h"
#include "harness/value/excerpt.h"
#include "harness/value/op_error.h"
#include "harness/value/sentence.h"
#include "liveness.h"
#include "refusing.h"

#define OCCASIONS_MIN 5   /* refusals are systematic if they come so often, */
#define ONE_IN        100 /* and hit one in so many operations */

/* Refusals within this time are one occasion. An outage, as during an election, may last longer. */
#define OCCASION_NS (S_NS / 4)
#define OUTAGE_NS   S_NS
#define LATE_MS     10 /* beyond a round trip, for the time that nodes and messages take besides the latency */

#define REQUEST_SHOWN 200 /* bytes */

/* ---- groups of operations ---------------------------------------------------------- */

/* The operations of one kind at one node. */
struct group {
	const char *node, *f;     /* the node is "" for all of them */
	const struct op *success; /* NULL: there was none */
	const struct op *last;
};

struct groups {
	struct group *items;
	size_t count, capacity;
};

/* The result is valid until the next call. A NULL node counts as "". */
static struct group *
group_of(struct groups *groups, const char *node, const char *f)
{
	node = node != NULL ? node : "";
	for (size_t i = 0; i < groups->count; i++)
		if (strcmp(groups->items[i].node, node) == 0 && strcmp(groups->items[i].f, f) == 0)
			return &groups->items[i];
	ARRAY_GROW(groups->items, groups->count, groups->capacity);
	groups->items[groups->count] = (struct group){.node = node, .f = f};
	return &groups->items[groups->count++];
}

/* ---- errors ------------------------------------------------------------------------ */

struct tally {
	size_t count, occasions;
	const struct op *first, *occasion; /* the first refusal of all, and of the present occasion */
};

struct refusals {
	struct fault_free faults; /* a cluster may need their settling time to start */
	int64_t timeout_ns;       /* an outage that is reported this late is a time-out */
	struct groups kinds;      /* each with its first success */
	size_t open, operations;  /* in flight, and completed */
	size_t judged;            /* of those: the ones before the first fault, and the refusals after it */
	struct groups nodes;      /* with a success, and the last request that was shed */
	struct tally all, firm;   /* the firm ones have not shed load */
	size_t given_up;        /* operations that got an outage after a second or more, once the cluster had started */
	int64_t first_given_up; /* its index */
	const char *excuse;     /* see fault_free_words() */
};

/* Returns Maelstrom's name of the error that a node has answered, or NULL if the operation has ended otherwise. */
static const char *
error_of(const struct op *op)
{
	const char *name = op_error_name(op);

	return name != NULL && error_is_named(name) ? name : NULL;
}

static bool
has_code(const struct op *op, enum error code)
{
	bool definite;

	if (code == ERROR_CRASH)
		return op_error_is_like_crash(op) || has_code(op, ERROR_TIMEOUT);
	return strcmp(error_of(op), error_name(code, &definite)) == 0;
}

/* Returns whether the error says "not now" rather than "not this". */
static bool
is_outage(const struct op *op)
{
	return has_code(op, ERROR_TEMPORARILY_UNAVAILABLE) || has_code(op, ERROR_CRASH);
}

static bool
is_allowed(const struct workload *workload, const struct op *op, bool overlaps)
{
	for (const struct allowed_error *allowed = workload->checker.allowed_errors;
	     allowed != NULL && allowed->code != 0; allowed++)
		if (has_code(op, allowed->code) && (allowed->f == NULL || strcmp(allowed->f, op->f) == 0) &&
		    (overlaps || !allowed->if_busy))
			return true;
	return false;
}

/* Any cluster may need time to start. And a node that gives up after a long try has timed out, not refused. */
static bool
is_excused(struct refusals *refusals, const struct op *invocation, const struct op *op)
{
	const struct op *success = group_of(&refusals->kinds, "", op->f)->success;
	bool is_starting = success == NULL ? invocation->time < refusals->faults.settle_ns
					   : invocation->time - success->time < OUTAGE_NS;

	return is_outage(op) && (is_starting || op->time - invocation->time >= refusals->timeout_ns);
}

static void
tally_add(struct tally *tally, const struct op *op)
{
	if (tally->count++ == 0)
		tally->first = op;
	else if (op->time - tally->occasion->time < (is_outage(op) ? OUTAGE_NS : OCCASION_NS))
		return;
	tally->occasion = op;
	tally->occasions++;
}

static bool
is_systematic(const struct refusals *refusals, const struct tally *tally)
{
	return tally->occasions >= OCCASIONS_MIN && tally->count * ONE_IN >= refusals->judged;
}

/* Error 11 may just shed load, if the node serves other requests of the kind. */
static void
count_refusal(struct refusals *refusals, const struct workload *workload, const struct op *op)
{
	struct group *group = group_of(&refusals->nodes, op->node, op->f);

	tally_add(&refusals->all, op);
	if (has_code(op, ERROR_TEMPORARILY_UNAVAILABLE) && group->success != NULL &&
	    !refusing_shares_resource(workload))
		group->last = op;
	else
		tally_add(&refusals->firm, op);
}

/* Judges a completion before the first fault. */
static void
judge_untouched(
    struct refusals *refusals, const struct workload *workload, const struct op *invocation, const struct op *op)
{
	struct group *kind = group_of(&refusals->kinds, "", op->f);

	refusals->judged++;
	if (op->type == OP_OK && kind->success == NULL)
		kind->success = op;
	if (refusals->given_up == 0)
		refusals->first_given_up = op->index;
	refusals->given_up += error_of(op) != NULL && is_outage(op) && kind->success != NULL &&
			      kind->success < invocation && op->time - invocation->time >= OUTAGE_NS;
	if (error_of(op) != NULL && !is_allowed(workload, op, refusals->open > 0 || invocation + 1 < op) &&
	    !is_excused(refusals, invocation, op))
		count_refusal(refusals, workload, op);
}

/* No fault but a lie can make a valid request look unknown or malformed. */
static bool
is_inexplicable(const struct op *op)
{
	return error_of(op) != NULL && (has_code(op, ERROR_NOT_SUPPORTED) || has_code(op, ERROR_MALFORMED_REQUEST));
}

static void
count_refusals(struct refusals *refusals, const struct history *history, const struct workload *workload)
{
	for (const struct op *op = history->ops; op < history->ops + history->count; op++)
		if (op->type == OP_OK && op_is_client(op))
			group_of(&refusals->nodes, op->node, op->f)->success = op;
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *invocation = op_partner(history, op);

		if (review_is_question(op)) /* the inspection has its own rule */
			return;
		fault_free_note(&refusals->faults, op);
		if (!op_is_client(op) || invocation == NULL)
			continue;
		if (op->type == OP_INVOKE) {
			refusals->open++;
			continue;
		}
		refusals->open--;
		refusals->operations++;
		if (fault_excuses(&refusals->faults, EXCUSE_ANYTHING, invocation->time, op->time))
			continue;
		if (!fault_excuses(&refusals->faults, EXCUSE_ERROR, invocation->time, op->time)) {
			judge_untouched(refusals, workload, invocation, op);
		} else if (is_inexplicable(op) && !is_allowed(workload, op, true)) {
			refusals->judged++;
			count_refusal(refusals, workload, op);
		}
	}
}

static bool
has_errors(const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].error != NULL)
			return true;
	return false;
}

/* A history from a file has no messages, so there the operation stands for its request. */
static const char *
tell(struct arena *arena, const struct refusals *refusals)
{
	const struct op *op = refusals->all.first;
	struct buffer request = {0};
	const char *text;

	if (op->refused != NULL) {
		excerpt_json(&request, op->refused, REQUEST_SHOWN);
	} else {
		buffer_printf(&request, "%s ", op->f);
		excerpt_edn(&request, op->value, REQUEST_SHOWN);
	}
	text = arena_printf(arena,
	    SENTENCE("request-refused node request error excuse count total",
		"%s refused %s with the error %s, %s. %zu of %zu operations got an error that this workload does not "
		"allow"),
	    op->node != NULL ? op->node : "A node", buffer_string(&request), op_error_words(arena, op),
	    refusals->excuse, refusals->all.count, refusals->operations);
	buffer_free(&request);
	if (!has_code(op, ERROR_TEMPORARILY_UNAVAILABLE))
		return text;
	return arena_printf(arena,
	    SENTENCE("may-shed-load before", "%s. A node may shed load with error 11 if it serves other requests of "
					     "that kind, and accepts a refused one when eddy repeats it"),
	    text);
}

const struct value *
refusals_evidence(struct arena *arena, const struct named_error *error, const char *seen)
{
	struct value *found = value_collection(arena, VALUE_MAP), *lines = value_collection(arena, VALUE_VECTOR);

	named_errors_put(arena, found, error, 1, NULL);
	check_say(arena, lines, "%s.", seen);
	value_put_keyword(arena, found, "eddy/explanation", lines);
	return found;
}

static const struct value *
mark_first(struct arena *arena, int64_t index)
{
	return ranks_witness(arena, index, "The first of them is marked");
}

/* The checker's own complaint comes first, even if it only lacks transactions. */
static void
add_refusals(struct facts *facts, const struct refusals *refusals, enum fact_kind if_systematic)
{
	const struct value *result = facts_workload(facts);
	struct arena *arena = facts->arena;
	struct named_error error = {.name = REFUSALS_ERROR};
	struct fact fact = {.kind = FACT_SOME_REFUSALS,
	    .signature = RANKS_REFUSED,
	    .text = tell(arena, refusals),
	    .witnesses = mark_first(arena, refusals->all.first->index),
	    .yields = result_is_failure(result) || result_lacks_transactions(result)};

	if (is_systematic(refusals, &refusals->firm)) {
		named_error_tell(arena, &error, NULL, refusals->all.first, "%s.", fact.text);
		error.count = refusals->all.count;
		fact.kind = if_systematic;
		fact.evidence = refusals_evidence(arena, &error, fact.text);
		fact.overlooked =
		    arena_printf(arena, "nodes refused %s", words_count(arena, refusals->all.count, "valid request"));
	}
	facts_add(facts, fact);
}

/* Free its `nodes` afterwards. */
static struct refusals
refusals_of(const struct history *history, const struct workload *workload, const struct check_options *options)
{
	struct refusals refusals = {
	    .faults = fault_free_begin(options), .timeout_ns = OUTAGE_NS, .excuse = fault_free_words(history)};

	/* A node that has waited for more than a round trip may have met a slow message. */
	if (options->latency_ms > 0 && options->latency_ms < OUTAGE_NS / MS_NS / 2 - LATE_MS)
		refusals.timeout_ns = (2 * options->latency_ms + LATE_MS) * MS_NS;
	if (has_errors(history))
		count_refusals(&refusals, history, workload);
	free(refusals.kinds.items);
	return refusals;
}

const struct op **
refusals_find_shed(struct arena *arena, const struct history *history, const struct workload *workload,
    const struct check_options *options)
{
	const struct refusals refusals = refusals_of(history, workload, options);
	const struct op **all = arena_zero(arena, (refusals.nodes.count + 1) * sizeof(*all)), **next = all;

	for (size_t i = 0; i < refusals.nodes.count && is_systematic(&refusals, &refusals.all); i++)
		if (refusals.nodes.items[i].last != NULL && refusals.nodes.items[i].last->refused != NULL)
			*next++ = refusals.nodes.items[i].last;
	free(refusals.nodes.items);
	return all;
}

void
refusals_check_errors(struct facts *facts, const struct history *history, const struct workload *workload,
    const struct check_options *options, enum fact_kind if_systematic)
{
	const struct refusals refusals = refusals_of(history, workload, options);

	free(refusals.nodes.items);
	if (refusals.given_up >= OCCASIONS_MIN)
		facts_add(facts, (struct fact){.kind = FACT_WARNING,
				     .signature = RANKS_GIVEN_UP,
				     .text = arena_printf(facts->arena,
					 SENTENCE("requests-given-up count total excuse",
					     "nodes gave up %zu of %zu operations after a second or more, %s"),
					 refusals.given_up, refusals.operations, refusals.excuse),
				     .witnesses = mark_first(facts->arena, refusals.first_given_up)});
	if (refusals.all.count > 0)
		add_refusals(facts, &refusals, if_systematic);
}

/* ---- the final state ----------------------------------------------------------------- */

void
refusals_add_unchecked(struct facts *facts, enum fact_kind kind, const char *why, int64_t failed, bool is_minor)
{
	facts_add(facts, (struct fact){.kind = kind,
			     .signature = RANKS_UNCHECKED,
			     .text = why,
			     .witnesses = ranks_witness(facts->arena, failed, "The last try is marked"),
			     .is_minor = is_minor});
}

/* Returns whether the node is a follower, and another node has shown the final state in its place. */
static bool
is_stood_in_for(const struct group *group, const struct groups *groups, const struct workload *workload)
{
	for (size_t i = 0; workload != NULL && followers_refuse(workload, group->last) && i < groups->count; i++)
		if (groups->items[i].success != NULL && strcmp(groups->items[i].f, group->f) == 0)
			return true;
	return false;
}

void
refusals_check_finals(struct facts *facts, const struct history *history, const struct workload *workload,
    size_t final_from, bool has_followers)
{
	struct groups groups = {0};
	const char *why = NULL;
	int64_t failed = 0;

	for (size_t i = 0; i < history->count && !review_is_question(&history->ops[i]); i++) {
		const struct op *op = &history->ops[i];
		bool is_final = op->final || (op->pair >= 0 && (size_t)op->pair >= final_from);
		struct group *group;

		if (!is_final || !op_is_client(op) || op->type == OP_INVOKE || stats_may_fail(op->f))
			continue;
		group = group_of(&groups, op->node, op->f);
		group->last = op;
		if (workload != NULL ? liveness_is_answer(workload, op) : op->type == OP_OK)
			group->success = op;
	}
	for (size_t i = 0; why == NULL && i < groups.count; i++) {
		const struct group *group = &groups.items[i];

		failed = group->last->index;
		if (group->success == NULL && !(has_followers && is_stood_in_for(group, &groups, workload)))
			why = arena_printf(facts->arena,
			    "no final %s succeeded%s%s, so the final state could not be checked", group->f,
			    group->node[0] != '\0' ? " at " : "", group->node);
	}
	free(groups.items);
	if (why != NULL)
		refusals_add_unchecked(facts, FACT_NO_FINAL_READ, why, failed, false);
}
