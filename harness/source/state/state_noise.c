/* All items of a collection count as one variable, and so does one variable at all nodes. */
#include "state_noise.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

#include "common/toolkit/array.h"
#include "fnv.h"
#include "harness/value/digest.h"
#include "harness/value/number_map.h"

#define ITEMS_MAX 100 /* of a collection in the finding */

struct variable {
	const char *name;
	size_t steps, values;
	const struct value *last_step;
	bool is_message; /* it holds one, and is left out in any case */
	bool only_grows; /* it is a number, which passes through the values of any finding by chance */
	bool counts;     /* it grows by 1 each time */
	bool had_value;  /* of the finding, at any time */
	bool has_value;  /* when a witness ended */
};

struct tally {
	struct variable *variables;
	size_t count, capacity;
	struct number_map indices; /* by names */
	struct number_map values;  /* by names and new values */
	struct number_map latest;  /* the time of the next change, by nodes and the names with their indices */
};

/* ---- the values of the finding -------------------------------------------------------- */

static bool
has_word(const char *text, const char *word, bool takes_keys)
{
	for (const char *at = text; *word != '\0' && (at = strstr(at, word)) != NULL; at++)
		if ((at == text || !(isalnum((unsigned char)at[-1]) || at[-1] == '_')) &&
		    !isalnum((unsigned char)at[strlen(word)]) && (takes_keys || at[strlen(word)] != ':'))
			return true;
	return false;
}

/* The value may be NULL. */
static bool
mentions(const char *text, const struct value *value, bool takes_keys)
{
	char number[24];

	if (value == NULL)
		return false;
	if (value->type == VALUE_INT) {
		snprintf(number, sizeof(number), "%" PRId64, value->integer);
		return has_word(text, number, takes_keys);
	}
	for (size_t i = 0; i < evidence_length(value) && i < ITEMS_MAX; i++)
		if (mentions(text, evidence_item(value, i), takes_keys))
			return true;
	for (size_t i = 0; value->type == VALUE_MAP && i < value->count && i < ITEMS_MAX; i++)
		if (mentions(text, value->items[i], takes_keys))
			return true;
	return has_word(text, evidence_name(value), takes_keys);
}

static bool
is_result(const struct finding *finding, const struct value *value)
{
	return (finding->expected != NULL && value_equal(value, finding->expected)) ||
	       (finding->actual != NULL && value_equal(value, finding->actual));
}

static bool
mentions_subject(const struct finding *finding, const char *text)
{
	for (size_t i = 0; i < finding->subject_count; i++)
		if (!is_result(finding, finding->subjects[i]) && mentions(text, finding->subjects[i], true))
			return true;
	return mentions(text, finding->followed.value, true);
}

bool
state_noise_has_value(const struct finding *finding, const char *text)
{
	return mentions_subject(finding, text) || mentions(text, finding->expected, false) ||
	       mentions(text, finding->actual, false);
}

/* ---- changes -------------------------------------------------------------------------- */

/* Returns the text of a change behind its name. */
static const char *
rest_of(const struct value *change)
{
	const char *text = evidence_text(change, "text"), *name = evidence_text(change, "name");

	return strncmp(text, name, strlen(name)) == 0 ? text + strlen(name) : "";
}

/* An element or a key of the finding may also be a key of the variable. A mere result may not. */
static bool
holds_value(const struct finding *finding, const struct value *change)
{
	return mentions_subject(finding, evidence_text(change, "name")) ||
	       state_noise_has_value(finding, rest_of(change));
}

/* Returns by how much it makes a number larger, or 0. Then it also tells whether the new one is in the finding. */
static unsigned long long
growth_of(const struct finding *finding, const struct value *change, bool *is_value)
{
	const char *rest = rest_of(change);
	long long old, new;
	char *end, text[24];

	*is_value = false;
	if (strncmp(rest, " = ", strlen(" = ")) != 0)
		return 0;
	new = strtoll(rest + strlen(" = "), &end, 10);
	if (strncmp(end, ", was ", strlen(", was ")) != 0)
		return 0;
	old = strtoll(end + strlen(", was "), &end, 10);
	if (*end != '\0' || new <= old)
		return 0;
	snprintf(text, sizeof(text), "%lld", new);
	*is_value = state_noise_has_value(finding, text);
	return (unsigned long long)new - (unsigned long long)old;
}

bool
state_noise_has(const struct value *noise, const struct finding *finding, const struct value *change)
{
	bool is_value;

	growth_of(finding, change, &is_value);
	return !is_value && evidence_occurrences(noise, evidence_field(change, "variable")) > 0;
}

/* Returns a digest of a change without the old value. */
static uint64_t
digest_of_value(const struct value *change)
{
	const char *text = evidence_text(change, "text"), *was = strstr(text, ", was ");

	return digest_bytes(0, text, was != NULL ? (size_t)(was - text) : strlen(text));
}

static struct variable *
variable_of(struct tally *t, const struct value *change)
{
	const char *name = evidence_text(change, "variable");
	const size_t index = (size_t)*number_map_add(&t->indices, fnv_text(FNV_BASIS, name), (int64_t)t->count);

	if (index == t->count) {
		ARRAY_GROW(t->variables, t->count, t->capacity);
		t->variables[t->count++] = (struct variable){.name = name, .only_grows = true, .counts = true};
	}
	return &t->variables[index];
}

/* Returns whether a witness has ended between two times. */
static bool
has_witness(const struct explanation *e, int64_t from_ns, int64_t to_ns)
{
	for (size_t i = 0; i < e->finding.op_count; i++)
		if (from_ns <= e->finding.ops[i]->time && e->finding.ops[i]->time <= to_ns)
			return true;
	return to_ns == INT64_MAX;
}

/* It goes through the steps backwards, so it knows until when each value has lasted. Returns whether one has a change.
 */
static bool
count_step(struct tally *t, const struct explanation *e, const struct value *step)
{
	const struct value *changes = evidence_field(step, "changed");
	const int64_t time_ns = evidence_number(step, "time");
	bool has_change = false;

	for (size_t i = 0; i < evidence_length(changes); i++) {
		const struct value *change = evidence_item(changes, i);
		const uint64_t key =
		    fnv_text(fnv_text(FNV_BASIS, evidence_text(step, "node")), evidence_text(change, "name"));
		int64_t *until_ns = number_map_add(&t->latest, key, INT64_MAX);
		struct variable *v = variable_of(t, change);
		bool is_value;
		const unsigned long long growth = growth_of(&e->finding, change, &is_value);

		v->steps += v->last_step != step;
		v->values += (*number_map_add(&t->values, digest_of_value(change), 0))++ == 0;
		v->is_message |= value_get(change, "holds-message") != NULL;
		v->last_step = step;
		v->only_grows &= growth > 0;
		v->counts &= growth == 1;
		v->had_value |= holds_value(&e->finding, change);
		v->has_value |= is_value && has_witness(e, time_ns, *until_ns);
		*until_ns = time_ns;
		has_change |= !v->is_message;
	}
	return has_change;
}

const struct value *
state_noise_find(struct explanation *e, const struct value *steps)
{
	struct value *noise = value_collection(&e->arena, VALUE_VECTOR);
	struct tally t = {0};
	size_t changing = 0, others = 0;

	for (size_t i = steps->count; i-- > 0;)
		changing += count_step(&t, e, steps->items[i]);
	for (size_t i = t.count; i-- > 0;) {
		const struct variable *v = &t.variables[i];

		others += !v->is_message;
		if (!v->is_message && *v->name != '\0' && v->steps >= STATE_NOISE_STEPS &&
		    v->values >= STATE_NOISE_VALUES && 2 * v->steps > changing &&
		    (v->counts || !(v->only_grows ? v->has_value : v->had_value)))
			value_push(&e->arena, noise, value_string(&e->arena, v->name));
	}
	if (noise->count == others)
		noise->count = 0;
	free(t.variables);
	number_map_free(&t.indices);
	number_map_free(&t.values);
	number_map_free(&t.latest);
	return noise;
}
