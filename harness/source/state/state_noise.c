/* All items of a collection count as one variable, and so does one variable at all nodes. */
#include "state_noise.h"

#include <stdlib.h>

#include "common/toolkit/array.h"
#include "datum_changes.h"
#include "fnv.h"

struct variable {
	const char *name;
	size_t steps, values;
	const struct value *last_step;
	bool counts;    /* it grows by 1 each time, so it passes through the values of any finding by chance */
	bool had_value; /* of the finding */
};

struct tally {
	struct arena *arena;
	const struct state_values *wanted;
	struct variable *variables;
	size_t count, capacity;
	struct number_map indices; /* by names */
	struct number_map values;  /* by names and new values */
};

static bool
is_routine(const struct value *change)
{
	return evidence_number(change, "weight") == CHANGE_ROUTINE || value_get(change, "holds-message") != NULL;
}

/* Returns the text of a change behind its name, such as " = 2, was 1". */
static const char *
rest_of(const struct value *change)
{
	const char *text = evidence_text(change, "text"), *name = evidence_text(change, "name");

	return strncmp(text, name, strlen(name)) == 0 ? text + strlen(name) : "";
}

/* Returns whether it makes a number larger by 1. `text` then gets the new one. */
static bool
adds_one(const struct value *change, char text[24])
{
	char old[24];

	return sscanf(rest_of(change), " = %18[0-9], was %18[0-9]", text, old) == 2 &&
	       strtoll(text, NULL, 10) == strtoll(old, NULL, 10) + 1;
}

bool
state_noise_has(const struct value *noise, const struct state_values *wanted, const struct value *change)
{
	char text[24];

	if (evidence_occurrences(noise, evidence_field(change, "variable")) == 0)
		return is_routine(change);
	return !adds_one(change, text) || !state_values_in_text(wanted, text);
}

static void
count_change(struct tally *t, const struct value *step, const struct value *change)
{
	const char *name = evidence_text(change, "variable"), *rest = rest_of(change), *was = strstr(rest, ", was ");
	const char *new = was != NULL ? arena_copy(t->arena, rest, (size_t)(was - rest)) : rest;
	const size_t index = (size_t)*number_map_add(&t->indices, fnv_text(FNV_BASIS, name), (int64_t)t->count);
	struct variable *v;

	if (index == t->count) {
		ARRAY_GROW(t->variables, t->count, t->capacity);
		t->variables[t->count++] = (struct variable){.name = name, .counts = true};
	}
	v = &t->variables[index];
	v->steps += v->last_step != step;
	v->values +=
	    (*number_map_add(&t->values, fnv_text(fnv_text(FNV_BASIS, evidence_text(change, "name")), new), 0))++ == 0;
	v->last_step = step;
	v->counts &= adds_one(change, (char[24]){0});
	v->had_value |= state_values_in_text(t->wanted, new) || evidence_number(change, "weight") >= CHANGE_HOLDS;
}

const struct value *
state_noise_find(struct arena *arena, const struct state_values *wanted, const struct value *steps)
{
	struct value *noise = value_collection(arena, VALUE_VECTOR);
	struct tally t = {.arena = arena, .wanted = wanted};
	size_t changing = 0;

	for (size_t i = 0; i < steps->count; i++) {
		const struct value *changes = evidence_field(steps->items[i], "changed");
		bool has_change = false;

		for (size_t k = 0; k < evidence_length(changes); k++) {
			if (!is_routine(evidence_item(changes, k))) {
				count_change(&t, steps->items[i], evidence_item(changes, k));
				has_change = true;
			}
		}
		changing += has_change;
	}
	for (size_t i = 0; i < t.count; i++) {
		const struct variable *v = &t.variables[i];

		if (*v->name != '\0' && v->steps >= STATE_NOISE_STEPS && v->values >= STATE_NOISE_VALUES &&
		    2 * v->steps > changing && (v->counts || !v->had_value))
			value_push(arena, noise, value_string(arena, v->name));
	}
	if (noise->count == t.count)
		noise->count = 0;
	free(t.variables);
	number_map_free(&t.indices);
	number_map_free(&t.values);
	return noise;
}
