/* The finding for two times that contradict each other, or for a node that tells none precisely. */
#include <inttypes.h>

#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "true_time.h"

const struct meaning clock_meanings[] = {
    /* Errors. */
    {"imprecise", "A node kept answering with wide intervals, late or not at all, while most clocks were right."},
    {"wrong-date", "An interval does not contain the true time."},
    {"wrong-time", "Two intervals cannot both contain the true time."},

    /* Other keys of the result. */
    {"excused-count", "How many answers were not judged, because half of the clocks or more had been wrong."},
    {"judged-count", "How many answers had to contain the true time."},
    {0},
};

static void
find_gap(struct finding *finding, const struct value *error, const struct op *ahead, const struct op *behind)
{
	const struct op *first = ahead < behind ? ahead : behind, *second = ahead < behind ? behind : ahead;
	const char *first_row = finding_cite(finding, first), *second_row = finding_cite(finding, second);
	int64_t gap_ms = evidence_number(error, "gap-ms");

	finding->title = SENTENCE("clock-disjoint", "Two intervals cannot both contain the true time");
	finding->promised = "Every interval contains the true time, as long as fewer than half of the clocks have been "
			    "wrong since the last fault-free period.";
	finding_printf(finding, seen,
	    "The time was %s at %s%s, and %s later %s at %s%s. If the first is right, the second is %stoo %s.",
	    words_value(finding->arena, first->value), evidence_node(first), first_row,
	    words_duration(finding->arena, second->time - first->time), words_value(finding->arena, second->value),
	    evidence_node(second), second_row,
	    gap_ms > 0 ? arena_printf(finding->arena, "at least %" PRId64 " ms ", gap_ms) : "",
	    second == ahead ? "late" : "early");
}

static void
find_streak(struct finding *finding, const struct value *error, const struct op *first, const struct op *last)
{
	const char *first_row = finding_cite(finding, first), *last_row = finding_cite(finding, last);

	finding->title = "A node does not tell the time precisely";
	finding->promised = "Every node answers with narrow intervals, even if a minority of the clocks is wrong.";
	finding_printf(finding, seen,
	    SENTENCE("clock-imprecise duration first last node count width",
		"In the %s from one operation%s to another%s, %s answered none of %" PRId64
		" with an interval of at most "
		"%" PRId64 " ms, counting the wait for it."),
	    words_duration(finding->arena, last->time - first->time), first_row, last_row, evidence_node(last),
	    evidence_number(error, "requests"), evidence_number(error, "allowed-ms"));
}

bool
clock_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *ops = value_get(error, "ops");
	const struct op *one = evidence_op(evidence, evidence_item(ops, 0));
	const struct op *other = evidence_op(evidence, evidence_item(ops, 1));

	if (one == NULL || other == NULL || one->time < 0 || other->time < 0)
		return false;
	if (strcmp(name, "wrong-time") == 0)
		find_gap(finding, error, one, other);
	else
		find_streak(finding, error, one, other);
	return true;
}
