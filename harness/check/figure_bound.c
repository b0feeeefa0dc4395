/* Parses bounds, and looks up figures and anomalies in results. */
#include "figure_bound.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const relation_signs[] = {
    [RELATION_LT] = "<",
    [RELATION_LE] = "<=",
    [RELATION_GT] = ">",
    [RELATION_GE] = ">=",
    [RELATION_EQ] = "=",
};

bool
figure_parse(struct arena *arena, const char *word, struct figure *figure)
{
	size_t name = strcspn(word, "<>="), sign = strspn(word + name, "<>=");
	const char *number = word + name + sign;
	char *end;

	if (name == 0 || *number == '\0')
		return false;
	figure->text = word;
	figure->name = arena_copy(arena, word, name);
	errno = 0;
	figure->bound = strtod(number, &end);
	if (*end != '\0' || errno != 0)
		return false;
	for (size_t i = 0; i < sizeof(relation_signs) / sizeof(*relation_signs); i++) {
		if (strlen(relation_signs[i]) == sign && memcmp(relation_signs[i], word + name, sign) == 0) {
			figure->relation = (enum relation)i;
			return true;
		}
	}
	return false;
}

/* ---- looking up results ------------------------------------------------------ */

/* Jepsen's ratios have single precision, in which 9 of 10 would miss the bound 0.9. */
static double
as_printed(const struct value *value)
{
	struct buffer text = {};
	double number;

	edn_write(&text, value);
	number = strtod(buffer_string(&text), NULL);
	buffer_free(&text);
	return number;
}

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
		*number = value->real;
		return true;
	case VALUE_FLOAT:
		*number = as_printed(value);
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
results_have_late_replies(const struct value *results)
{
	return is_anomaly(follow(results, "protocol.late-replies"));
}

bool
figure_allows(const struct figure *figure, double number)
{
	const double bound = figure->bound;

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

bool
figure_is_met(const struct figure *figure, const struct value *results)
{
	double number;

	return results_number(results, figure->name, &number) && figure_allows(figure, number);
}
