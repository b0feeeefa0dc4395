/* Recognises a run that Jepsen rejects only because it was too short. */
#include <inttypes.h>
#include <string.h>

#include "finding_run.h"
#include "harness/value/sentence.h"

#define SOON_NS              500000000 /* a right node may need so long for an answer */
#define SHORT_TRIES_MAX      40        /* a right node does not refuse more operations of a kind by chance */
#define SHORT_OPERATIONS_MAX 50        /* some of more transactions depend on each other */

/* Whether an operation has timed out at a node that was dead when it began, or was killed right then. */
static bool
was_down(const struct evidence *evidence, const struct op *op)
{
	const int64_t began = evidence_began(evidence, op);
	const struct op *kill = op->node != NULL ? evidence_kill(evidence, op->node, 0, began + SOON_NS) : NULL;

	if (kill == NULL || !evidence_timed_out(op))
		return false;
	for (const struct op *later = kill; later < op && later->time < began; later++)
		if (later->process == PROCESS_NEMESIS && value_is_keyword(value_get(later->value, op->node), "started"))
			return false;
	return true;
}

/* Whether every operation of a kind (NULL: of any kind) succeeded, was rightly refused, or went to a dead node. */
static bool
all_answered(const struct evidence *evidence, const char *f)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_has_failed(op) && (f == NULL || strcmp(op->f, f) == 0) &&
		    !evidence_is_refusal(evidence, op) && !was_down(evidence, op))
			return false;
	return true;
}

/* Returns the first kind of operation that never succeeded, if all such kinds were rightly refused a few times. */
static const char *
refused_kind(const struct evidence *evidence)
{
	const struct value *by_f = value_get(value_get(evidence->results, "stats"), "by-f");
	const char *kind = NULL;

	for (size_t i = 0; by_f != NULL && by_f->type == VALUE_MAP && i + 1 < by_f->count; i += 2) {
		const char *f = evidence_name(by_f->items[i]);

		if (verdict_of(by_f->items[i + 1]) == VERDICT_VALID || stats_may_fail(f))
			continue;
		if (evidence_number(by_f->items[i + 1], "count") > SHORT_TRIES_MAX || !all_answered(evidence, f))
			return NULL;
		kind = kind != NULL ? kind : f;
	}
	return kind;
}

bool
evidence_is_too_short(const struct evidence *evidence)
{
	const struct value *results = evidence->results;

	if (verdict_of(results) == VERDICT_VALID || evidence_is_invalid(evidence, "protocol") ||
	    evidence_is_invalid(evidence, FINDING_BUDGETS_KEY) || evidence_is_invalid(evidence, "availability") ||
	    evidence_is_invalid(evidence, "liveness") || evidence_is_invalid(evidence, "membership") ||
	    results_warning(results) != NULL)
		return false;
	if (results_lack_transactions(results))
		return evidence_number(value_get(results, "stats"), "count") <= SHORT_OPERATIONS_MAX &&
		       value_get(value_get(results, "protocol"), "warnings") == NULL && all_answered(evidence, NULL);
	return verdict_of(value_get(results, "workload")) == VERDICT_VALID && refused_kind(evidence) != NULL;
}

bool
finding_of_short_run(struct finding *finding, const struct evidence *evidence)
{
	const struct value *stats = value_get(evidence->results, "stats");
	const char *f = refused_kind(evidence);
	int64_t count = evidence_number(f != NULL ? value_get(value_get(stats, "by-f"), f) : stats, "count"), down = 0;

	if (!evidence_is_too_short(evidence))
		return false;
	finding->fact = "too-short";
	if (f == NULL) {
		finding->title = SENTENCE(
		    "too-short-for-dependency", "The run was too short: no transaction depends on another one");
		finding->promised = "Jepsen's checker needs transactions that read or overwrite each other's writes.";
		finding_printf(
		    finding, seen, "The run had only %" PRId64 " operation%s.", count, count == 1 ? "" : "s");
		return true;
	}
	finding_printf(finding, title,
	    SENTENCE("too-short-for-success kind", "The run was too short: no %s happened to succeed"), f);
	finding->promised = "Jepsen demands that at least one operation of each kind succeeds.";
	for (const struct op *op = evidence->history->ops; op < evidence->history->ops + evidence->history->count; op++)
		if (evidence_has_failed(op) && strcmp(op->f, f) == 0) {
			finding_op(finding, op);
			down += was_down(evidence, op);
		}
	if (down > 0)
		finding_printf(finding, seen,
		    SENTENCE("too-short-killed tried count after",
			"Clients tried only %" PRId64 ", and %" PRId64 " went to a node that was killed.%s"),
		    count, down, down < count ? " The checker found that the others were correctly refused." : "");
	else
		finding_printf(finding, seen,
		    "Clients tried only %" PRId64 ", and the checker found %s refusal correct.", count,
		    count == 1 ? "the" : "each");
	return true;
}
