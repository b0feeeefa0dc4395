/* Explains verdicts that point at no operation: the run was too short, or only the checker's own words are known. */
#include <inttypes.h>
#include <string.h>

#include "why_internal.h"

#define SOON_NS              500000000 /* a right node may need so long for an answer */
#define SHORT_TRIES_MAX      40        /* a right node does not refuse more operations of a kind by chance */
#define SHORT_OPERATIONS_MAX 50        /* some of more transactions depend on each other */

static int64_t
count_of(const struct value *stats, const char *key)
{
	const struct value *count = value_get(stats, key);

	return count != NULL && count->type == VALUE_INT ? count->integer : 0;
}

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

	for (size_t i = 0; by_f != NULL && i + 1 < by_f->count; i += 2) {
		const char *f = by_f->items[i]->text;

		if (verdict_of(by_f->items[i + 1]) == VERDICT_VALID || stats_may_fail(f))
			continue;
		if (count_of(by_f->items[i + 1], "count") > SHORT_TRIES_MAX || !all_answered(evidence, f))
			return NULL;
		kind = kind != NULL ? kind : f;
	}
	return kind;
}

bool
why_is_too_short(const struct evidence *evidence)
{
	const struct value *results = evidence->results;

	if (verdict_of(results) == VERDICT_VALID || evidence_is_invalid(evidence, "protocol") ||
	    evidence_is_invalid(evidence, "availability") || evidence_is_invalid(evidence, "liveness") ||
	    results_warning(results) != NULL)
		return false;
	if (results_lack_transactions(results))
		return count_of(value_get(results, "stats"), "count") <= SHORT_OPERATIONS_MAX &&
		       value_get(value_get(results, "protocol"), "warnings") == NULL && all_answered(evidence, NULL);
	return verdict_of(value_get(results, "workload")) == VERDICT_VALID && refused_kind(evidence) != NULL;
}

bool
why_too_short(struct story *story, const struct evidence *evidence)
{
	const struct value *stats = value_get(evidence->results, "stats");
	const char *f = refused_kind(evidence);
	int64_t count = count_of(f != NULL ? value_get(value_get(stats, "by-f"), f) : stats, "count"), down = 0;

	if (!why_is_too_short(evidence))
		return false;
	story->hint = "The run shows no bug in the node. Run it again with a higher --time-limit or --rate.";
	if (f == NULL) {
		story->title = "The run was too short: no transaction depends on another one";
		story->promised = "Jepsen's checker needs transactions that read or overwrite each other's writes.";
		story_printf(story, seen, "The run had only %" PRId64 " operation%s.", count, count == 1 ? "" : "s");
		return true;
	}
	story_printf(story, title, "The run was too short: no %s happened to succeed", f);
	story->promised = "Jepsen demands that at least one operation of each kind succeeds.";
	for (const struct op *op = evidence->history->ops; op < evidence->history->ops + evidence->history->count; op++)
		if (evidence_has_failed(op) && strcmp(op->f, f) == 0) {
			story_op(story, op);
			down += was_down(evidence, op);
		}
	if (down > 0)
		story_printf(story, seen,
		    "Clients tried only %" PRId64 ", and %" PRId64 " went to a node that was killed.%s", count, down,
		    down < count ? " The checker found the refusals of the others correct." : "");
	else
		story_printf(story, seen, "Clients tried only %" PRId64 ", and the checker found %s refusal correct.",
		    count, count == 1 ? "the" : "each");
	return true;
}

bool
why_verdict(struct story *story, const struct evidence *evidence)
{
	const struct value *results = evidence->results, *stats = value_get(results, "stats");
	const struct value *lines = value_get(value_get(results, "workload"), "eddy/explanation");
	const char *undecided = results_unknown_reason(results);

	if (evidence_is_invalid(evidence, "workload") && value_is_sequence(lines) && lines->count > 0) {
		const char *first = lines->items[0]->text;

		story_printf(story, title, "The checker rejects the history: %.*s",
		    (int)(strlen(first) - (first[0] != '\0' && first[strlen(first) - 1] == '.')), first);
		for (size_t i = 1; i < lines->count; i++)
			story_add(story, "%s", lines->items[i]->text);
	} else if (evidence_is_invalid(evidence, "workload")) {
		story->title = "The checker rejects the history";
		story_add(story, "results.edn has its reasons, under :workload.");
	} else if (undecided != NULL) {
		story_printf(story, title, "The run cannot be judged: %s", undecided);
	} else {
		return false;
	}
	if (stats != NULL)
		story_printf(story, seen, "%" PRId64 " of %" PRId64 " operations succeeded.",
		    count_of(stats, "ok-count"), count_of(stats, "count"));
	if (results_warning(results) != NULL)
		story_add(story, "The checker warns: %s.", results_warning(results));
	return true;
}
