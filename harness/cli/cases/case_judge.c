/* Looks up figures and anomalies in results, and compares them with a test case. */
#include "case_judge.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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

/* ---- looking up results ------------------------------------------------------ */

static bool
to_number(const struct value *value, double *number)
{
	if (value == NULL)
		return false;
	switch (value->type) {
	case VALUE_INT:
		*number = (double)value->integer;
		return true;
	case VALUE_REAL:
	case VALUE_FLOAT:
		*number = value->real;
		return true;
	default:
		return false;
	}
}

/* Returns the value at a path of keys, "servers.msgs-per-op", or NULL. `map` may be NULL. */
static const struct value *
follow(const struct value *map, const char *path)
{
	char name[64];

	while (map != NULL && *path != '\0') {
		size_t length = strcspn(path, ".");

		if (map->type != VALUE_MAP || length >= sizeof(name))
			return NULL;
		memcpy(name, path, length);
		name[length] = '\0';
		map = value_get(map, name);
		path += length + (path[length] == '.');
	}
	return map;
}

/* Finds "p95" or "max" among the quantiles in :workload :stable-latencies, whose keys are numbers from 0 to 1. */
static bool
stable_latency(const struct value *results, const char *name, double *number)
{
	const struct value *map = follow(results, "workload.stable-latencies");
	double wanted = strcmp(name, "max") == 0 ? 1 : *name == 'p' ? strtod(name + 1, NULL) / 100 : -1, key;

	if (map == NULL || map->type != VALUE_MAP)
		return false;
	for (size_t i = 0; i + 1 < map->count; i += 2)
		if (to_number(map->items[i], &key) && key == wanted)
			return to_number(map->items[i + 1], number);
	return false;
}

bool
results_number(const struct value *results, const char *name, double *number)
{
	static const char *const sections[] = {"workload", "net", "availability", "stats"};

	if (strncmp(name, "stable.", 7) == 0)
		return stable_latency(results, name + 7, number);
	for (size_t i = 0; i < sizeof(sections) / sizeof(*sections); i++)
		if (to_number(follow(follow(results, sections[i]), name), number))
			return true;
	return to_number(follow(results, name), number);
}

static bool
is_anomaly(const struct value *value)
{
	const struct value *valid;
	double number;

	if (value == NULL)
		return false;
	if (to_number(value, &number))
		return number > 0;
	switch (value->type) {
	case VALUE_BOOL:
		return value->boolean;
	case VALUE_MAP:
		valid = value_get(value, "valid?");
		return valid == NULL ? value->count > 0 : !(valid->type == VALUE_BOOL && valid->boolean);
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_SET:
		return value->count > 0;
	default:
		return false;
	}
}

bool
results_anomaly(const struct value *results, const char *word)
{
	const struct value *workload = follow(results, "workload");
	char counted[64];

	snprintf(counted, sizeof(counted), "%s-count", word);
	return is_anomaly(follow(workload, word)) || is_anomaly(follow(workload, counted)) ||
	       is_anomaly(follow(follow(workload, "anomalies"), word)) || is_anomaly(follow(results, word));
}

bool
figure_is_met(const struct figure *figure, const struct value *results)
{
	const double bound = figure->bound;
	double number;

	if (!results_number(results, figure->name, &number))
		return false;
	switch (figure->relation) {
	case RELATION_LT:
		return number < bound;
	case RELATION_LE:
		return number <= bound;
	case RELATION_GT:
		return number > bound;
	case RELATION_GE:
		return number >= bound;
	default:
		return number == bound;
	}
}

/* ---- comparing them with a case ------------------------------------------------ */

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
	if (outcome == OUTCOME_VALID && is_anomaly(follow(results, "protocol.late-replies"))) {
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
