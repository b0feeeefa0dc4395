/* Compares the figures and anomalies in results with a test case. */
#include "case_judge.h"

enum outcome
outcome_of_status(int exit_status)
{
	switch (exit_status) {
	case 0:
		return OUTCOME_VALID;
	case 1:
		return OUTCOME_INVALID;
	case 2:
		return OUTCOME_UNKNOWN;
	case 255:
		return OUTCOME_CRASH;
	default:
		return OUTCOME_FAILED;
	}
}

const struct figure *
case_first_missed(const struct test_case *c, const struct value *results)
{
	for (const struct figure *figure = c->figures; figure < c->figures + c->figure_count; figure++)
		if (!figure_is_met(figure, results))
			return figure;
	return NULL;
}

bool
case_figures(const struct test_case *c, const struct value *results, struct buffer *missed)
{
	size_t before = missed->length;

	for (size_t i = 0; i < c->figure_count; i++) {
		const struct figure *figure = &c->figures[i];
		const char *separator = missed->length > before ? "; " : "";
		double number;

		if (!results_number(results, figure->name, &number))
			buffer_printf(missed, "%sthe results have no %s", separator, figure->name);
		else if (!figure_is_met(figure, results))
			buffer_printf(missed, "%s%s is %g, expected %s", separator, figure->name, number, figure->text);
	}
	return missed->length == before;
}

bool
case_judge(const struct test_case *c, enum outcome outcome, const struct value *results, struct buffer *why)
{
	if (outcome != c->expected) {
		buffer_printf(why, "%s, expected %s", outcome_name(outcome), outcome_name(c->expected));
		return false;
	}
	if (outcome == OUTCOME_CRASH)
		return true;
	if (results == NULL) {
		buffer_append_string(why, "left no results");
		return false;
	}
	if (outcome == OUTCOME_VALID && results_have_late_replies(results)) {
		buffer_append_string(why, "valid, but " CASE_LATE_REPLY);
		return false;
	}
	for (char **word = c->anomalies; *word != NULL; word++) {
		if (!results_anomaly(results, *word)) {
			buffer_printf(why, "%s, but not for :%s", outcome_name(outcome), *word);
			return false;
		}
	}
	return true;
}
