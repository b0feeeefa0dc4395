/* The findings for operations that did not succeed: which ones, how they failed, and since when. */
#include <inttypes.h>

#include "finding_run.h"
#include "harness/explain/silence.h"
#include "harness/value/op_error.h"
#include "harness/value/sentence.h"
#include "transcript.h"

/* The failed operations of one kind that follow its last success. */
struct stall {
	const struct op *succeeded; /* NULL: none ever did */
	const struct op *first, *last;
	size_t count;
};

/* ---- one operation ----------------------------------------------------------------------- */

static const struct value *
exception_data(const struct op *op, const char *key)
{
	return value_get(value_get(op->exception, "data"), key);
}

static bool
is_malformed(const struct op *op)
{
	return value_is_keyword(exception_data(op, "type"), "malformed-rpc-response");
}

bool
evidence_is_unhandled(const struct op *op)
{
	const char *error = op_error_name(op) != NULL ? op_error_name(op) : "";

	return is_malformed(op) || strcmp(error, "not-supported") == 0 || strcmp(error, "malformed-request") == 0 ||
	       op_error_is_like_crash(op);
}

/* Says in a clause how an operation failed. That may be at a further request, such as the commit behind a poll. */
static const char *
failure_of(const struct finding *finding, const struct op *op)
{
	const struct transcript *t = finding->transcript;
	const struct trace_message *request = t != NULL ? t->rows[transcript_row_of(t, op)].message : NULL;
	const char *what = words_article(finding->arena, request != NULL ? request->type : op->f);

	if (request != NULL && request->dropped != NULL)
		return arena_printf(finding->arena, SENTENCE("never-reached request node", "%s never reached %s"), what,
		    evidence_node(op));
	if (evidence_timed_out(op) || unanswered_way_of(op) == UNANSWERED_DEFERRED)
		return arena_printf(finding->arena, SENTENCE("timed-out operation node", "%s at %s timed out"), what,
		    evidence_node(op));
	if (op_error_name(op) != NULL)
		return arena_printf(finding->arena,
		    SENTENCE("got-error operation node error", "%s at %s got an error (%s)"), what, evidence_node(op),
		    op_error_words(finding->arena, op));
	return arena_printf(finding->arena, "%s at %s ended with %s", what, evidence_node(op),
	    op->error != NULL ? words_value(finding->arena, op->error) : op_type_name(op->type));
}

/* Returns the first of a node's unbroken series of time-outs that ends with this one. */
static const struct op *
first_time_out(const struct history *h, const struct op *last)
{
	const struct op *first = last;

	for (const struct op *op = last; op-- > h->ops;) {
		if (op->type == OP_INVOKE || op->node == NULL || strcmp(op->node, evidence_node(last)) != 0 ||
		    stats_may_fail(op->f))
			continue;
		if (!evidence_timed_out(op))
			break;
		first = op;
	}
	return first;
}

bool
finding_of_failed(struct finding *finding, const struct evidence *evidence, const struct op *op, const char *summary)
{
	if (op == NULL)
		return false;
	finding_op(finding, op);
	if (op->node != NULL &&
	    ((is_malformed(op) && finding_of_rule(finding, evidence, "schema", op->node)) ||
		(evidence_timed_out(op) && finding_of_rule(finding, evidence, "in-reply-to", op->node))))
		return true;
	finding->failed = op;
	finding_printf(finding, title, "%s: %s", summary, failure_of(finding, op));
	if (evidence_timed_out(op)) {
		const struct op *first = first_time_out(evidence->history, op);

		finding_op(finding, first);
		if (finding->from_ns == finding->to_ns)
			finding->from_ns = evidence_began(evidence, first);
		finding->to_ns = op->time;
	}
	return true;
}

bool
finding_of_silence(struct finding *finding, const struct evidence *evidence)
{
	const struct op *op = evidence_op(evidence, value_get(value_get(evidence->results, "workload"), SILENCE_KEY));

	if (!finding_of_failed(finding, evidence, op, "The first time-out that no fault explains"))
		return false;
	finding_prefer_unanswered(finding, evidence);
	return true;
}

void
finding_final_failure(struct finding *finding, const struct evidence *evidence, const struct op *op, const char *result)
{
	finding_printf(finding, promised, "At the end of the test, every node answers a final %s in time.", op->f);
	finding->seen = result;
	finding_of_failed(finding, evidence, op,
	    arena_printf(finding->arena, SENTENCE("final-failed kind", "The final %s failed"), op->f));
}

const struct op *
evidence_first_failure(const struct evidence *evidence, bool (*counts)(const struct op *))
{
	const struct history *h = evidence->history;
	const struct op *first = NULL;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (!evidence_has_failed(op) || !counts(op))
			continue;
		if (!evidence_is_refusal(evidence, op) &&
		    evidence_kill(evidence, op->node, evidence_began(evidence, op), op->time) == NULL)
			return op;
		first = first != NULL ? first : op;
	}
	return first;
}

/* ---- stalls ----------------------------------------------------------------------------- */

/* Looks at one node or, with NULL, at all of them. It ignores what ends after the time `until`. */
static struct stall
find_stall(const struct history *h, const char *node, const char *f, int64_t until)
{
	struct stall stall = {0};

	for (const struct op *op = h->ops + h->count; op-- > h->ops && stall.succeeded == NULL;) {
		if (!op_is_client(op) || op->time > until || strcmp(op->f, f) != 0 ||
		    (node != NULL && (op->node == NULL || strcmp(op->node, node) != 0)))
			continue;
		if (op->type == OP_OK) {
			stall.succeeded = op;
		} else if (evidence_has_failed(op)) {
			stall.first = op;
			stall.last = stall.last != NULL ? stall.last : op;
			stall.count++;
		}
	}
	return stall;
}

static void
tell_stall(
    struct finding *finding, const struct evidence *evidence, struct stall stall, const char *node, const char *summary)
{
	struct arena *arena = finding->arena;
	const char *where = node != NULL ? arena_printf(arena, " at %s", node) : "", *f = stall.last->f;
	const char *since = "";

	finding->from_ns = evidence_began(evidence, stall.first);
	finding->to_ns = stall.last->time;
	if (stall.succeeded != NULL)
		since = arena_printf(arena, SENTENCE("stall-since row", " since the last success%s"),
		    finding_cite(finding, stall.succeeded));
	finding_printf(finding, seen,
	    SENTENCE(
		"stall-seen operations since count from until", "Every %s%s failed%s: %zu in all, from %s%s until %s."),
	    f, where, since, stall.count, words_time(arena, finding->from_ns), finding_cite(finding, stall.first),
	    words_time(arena, finding->to_ns));
	finding_of_failed(finding, evidence, stall.last, summary);
}

bool
finding_of_never(struct finding *finding, const struct evidence *evidence, bool (*counts)(const struct op *))
{
	const struct value *by_f = value_get(value_get(evidence->results, "stats"), "by-f");
	struct stall chosen = {0};

	for (size_t i = 0; by_f != NULL && by_f->type == VALUE_MAP && i + 1 < by_f->count; i += 2) {
		struct stall stall;

		if (verdict_of(by_f->items[i + 1]) != VERDICT_INVALID || stats_may_fail(evidence_name(by_f->items[i])))
			continue;
		stall = find_stall(evidence->history, NULL, evidence_name(by_f->items[i]), INT64_MAX);
		/* Reads are rightly refused for ever if writes do not work. */
		if (stall.count > 0 && counts(stall.last) &&
		    (chosen.count == 0 ||
			(evidence_is_refusal(evidence, chosen.last) && !evidence_is_refusal(evidence, stall.last))))
			chosen = stall;
	}
	if (chosen.count == 0)
		return false;
	finding->promised = "At least one operation of each kind succeeds.";
	tell_stall(finding, evidence, chosen, NULL,
	    arena_printf(finding->arena, SENTENCE("never-succeeded kind", "No %s ever succeeded"), chosen.last->f));
	return true;
}

/* See harness/run/questions/survivors.h. */
static bool
find_survivors(struct finding *finding, const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "liveness");
	const struct value *nodes = value_get(value_get(result, "survivors"), "nodes");

	if (!value_is_sequence(nodes) ||
	    !finding_of_example(finding, evidence, evidence_item(value_get(result, "errors"), 0)))
		return false;
	finding_printf(finding, promised, SENTENCE("stall-survivors before who nodes", "%s The %s %s."),
	    finding->promised,
	    nodes->count == 1 ? "only survivor was" : SENTENCE("stall-survivors-were", "survivors were"),
	    words_names(finding->arena, nodes));
	return true;
}

/* A failure makes a node prove all kinds of operation anew, so only some of the unproven ones may have failed last. */
static bool
find_liveness(struct finding *finding, const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "liveness"),
			   *unproven = value_get(result, "unproven");
	const int64_t until = value_get(result, "until") != NULL ? evidence_number(result, "until") : INT64_MAX;
	const struct value *core = NULL;
	struct stall chosen = {0};

	if (!evidence_is_invalid(evidence, "liveness"))
		return false;
	for (size_t i = 0; value_is_sequence(unproven) && i < unproven->count; i++) {
		const struct value *item = unproven->items[i];
		const struct stall stall =
		    find_stall(evidence->history, evidence_text(item, "node"), evidence_text(item, "f"), until);

		if (stall.count > 0 && (chosen.count == 0 || evidence_is_refusal(evidence, chosen.last))) {
			chosen = stall;
			core = value_get(item, "core");
		}
	}
	finding->title = SENTENCE("not-live", "A node fails the liveness check");
	finding->promised = "While there are no faults, every node completes every kind of operation.";
	if (*evidence_text(result, "core") != '\0') {
		finding->title = SENTENCE("healthy-node-stuck", "A healthy node is stuck while faults last elsewhere");
		finding_printf(finding, promised,
		    "While faults last, every node of a healthy core completes every kind of operation (--core %s).",
		    evidence_text(result, "core"));
	}
	if (value_is_sequence(core))
		finding_printf(finding, promised, SENTENCE("stall-core before nodes", "%s The core was %s."),
		    finding->promised, words_names(finding->arena, core));
	if (chosen.count > 0)
		tell_stall(finding, evidence, chosen, chosen.last->node, finding->title);
	return true;
}

static bool
find_availability(struct finding *finding, const struct evidence *evidence)
{
	const struct value *stats = value_get(evidence->results, "stats");

	if (!evidence_is_invalid(evidence, "availability"))
		return false;
	finding->title = SENTENCE("too-few-succeeded", "Too few operations succeeded");
	if (evidence->check != NULL && evidence->check->availability == AVAILABILITY_TOTAL)
		finding->promised = "Every request succeeds, even during faults (--availability total).";
	else
		finding->promised = "As many requests succeed as --availability demands.";
	finding_printf(finding, seen,
	    SENTENCE("succeeded-count count total", "%" PRId64 " of %" PRId64 " operations succeeded."),
	    evidence_number(stats, "ok-count"), evidence_number(stats, "count"));
	if (!finding_of_failed(
		finding, evidence, evidence_first_failure(evidence, evidence_has_failed), finding->title))
		finding_printf(finding, seen,
		    SENTENCE("no-request-failed before",
			"%s No request failed, but Jepsen also counts the crashes of its clients."),
		    finding->seen);
	return true;
}

/* A checker that has no final read to judge cannot decide. */
static bool
find_unjudged(struct finding *finding, const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops + h->count;
	     result != NULL && verdict_of(result) == VERDICT_UNKNOWN && op-- > h->ops;) {
		if (!op->final || !evidence_has_failed(op) || find_stall(h, op->node, op->f, INT64_MAX).count == 0)
			continue;
		finding_final_failure(finding, evidence, op,
		    arena_printf(finding->arena, "The checker cannot judge the run without the final %ss.", op->f));
		return true;
	}
	return false;
}

/* See harness/run/judge/membership_result.h. The administrator's requests are not in the history. */
static bool
find_membership(struct finding *finding, const struct evidence *evidence)
{
	const struct value *errors = value_get(value_get(evidence->results, "membership"), "errors");

	if (!evidence_is_invalid(evidence, "membership"))
		return false;
	finding->title = SENTENCE("members-unchanged", "The cluster fails to change its members");
	finding->promised = "Once the faults have ended, every change of members gets an answer, and some node can "
			    "leave and join again.";
	finding_printf(
	    finding, seen, "The administrator found that %s.", evidence_text(evidence_item(errors, 0), "title"));
	return true;
}

bool
finding_of_stall(struct finding *finding, const struct evidence *evidence)
{
	return find_survivors(finding, evidence) || find_liveness(finding, evidence) ||
	       find_membership(finding, evidence) ||
	       (!evidence->ignores_stats && finding_of_never(finding, evidence, evidence_has_failed)) ||
	       find_availability(finding, evidence) || find_unjudged(finding, evidence);
}
