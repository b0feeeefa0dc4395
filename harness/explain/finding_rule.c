/* The findings for what the rules of a workload have found (harness/run/workload/rules.h), and for a value that came
 * late. */
#include <ctype.h>

#include "finding.h"
#include "harness/value/sentence.h"

/* Returns how often a value is anywhere in another. */
static size_t
count_in(const struct value *whole, const struct value *part)
{
	size_t count = value_equal(whole, part);

	for (size_t i = 0; i < evidence_length(whole); i++)
		count += count_in(evidence_item(whole, i), part);
	return count;
}

/* A value can only be followed through the messages if clients have sent it just once, as a key or otherwise. */
static struct finding_followed
followed_of(const struct evidence *evidence, const struct value *error)
{
	const struct value *witnesses = value_get(error, "witnesses");
	struct finding_followed followed = {.value = value_get(error, "value"),
	    .write = evidence_op(evidence, evidence_item(witnesses, 0)),
	    .read = evidence_op(evidence, evidence_item(witnesses, 1)),
	    .request = evidence_text(error, "accepted-in")};
	size_t count = 0;

	for (size_t i = 0; followed.value != NULL && i < evidence->history->count; i++)
		if (evidence->history->ops[i].type == OP_INVOKE)
			count += count_in(evidence->history->ops[i].value, followed.value);
	if (count != 1 || followed.write == NULL)
		followed.value = NULL;
	return followed;
}

bool
finding_of_example(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct value *witnesses = value_get(error, "witnesses");
	const char *title = evidence_text(error, "title");

	if (*title == '\0' || evidence_length(witnesses) == 0)
		return false;
	finding->title = title;
	if (!isdigit((unsigned char)title[1])) /* the name of a node stays as it is */
		finding_printf(finding, title, "%c%s", toupper((unsigned char)title[0]), title + 1);
	finding->promised = evidence_text(error, "promise");
	if (value_get(error, "accepted-in") != NULL)
		finding->followed = followed_of(evidence, error);
	for (size_t i = 0; i < evidence_length(witnesses); i++) {
		const struct value *witness = evidence_item(witnesses, i);
		const char *row = i < FINDING_OPS ? finding_cite(finding, evidence_op(evidence, witness)) : "";

		finding->seen = words_join(finding->arena, finding->seen, " ",
		    arena_printf(finding->arena, "%s%s.", evidence_text(witness, "seen"), row));
	}
	finding_subject(finding, value_get(error, "value"));
	finding_subject(finding, value_get(error, "key"));
	return true;
}

bool
finding_of_review(struct finding *finding, const struct evidence *evidence)
{
	const char *name;

	return finding_of_example(finding, evidence, evidence_error(evidence, &name));
}

bool
finding_is_late(struct finding *finding, const struct evidence *evidence)
{
	const struct value *late = value_get(value_get(evidence->results, "workload"), "eddy/late");

	if (late == NULL || late->type != VALUE_INT)
		return false;
	finding->seen = words_join(finding->arena, finding->seen, " ",
	    arena_printf(finding->arena,
		SENTENCE("late-not-lost time", "Later reads caught up by %s, so it is late, not lost."),
		words_time(finding->arena, late->integer)));
	return true;
}
