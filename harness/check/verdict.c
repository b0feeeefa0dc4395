/* Verdicts: their names, and how several become one (jepsen.checker/merge-valid). */
#include <stdarg.h>
#include <string.h>

#include "check.h"
#include "harness/value/excerpt.h"

static const struct value unknown = {.type = VALUE_KEYWORD, .text = "unknown", .length = 7};

enum verdict
verdict_of(const struct value *result)
{
	const struct value *valid = value_get(result, "valid?");

	if (valid == NULL || valid->type != VALUE_BOOL)
		return VERDICT_UNKNOWN;
	return valid->boolean ? VERDICT_VALID : VERDICT_INVALID;
}

const struct value *
verdict_value(enum verdict verdict)
{
	return verdict == VERDICT_UNKNOWN ? &unknown : value_bool(verdict == VERDICT_VALID);
}

enum verdict
verdict_worse(enum verdict a, enum verdict b)
{
	return a > b ? a : b;
}

int
verdict_exit_status(enum verdict verdict)
{
	static const int statuses[] = {[VERDICT_VALID] = 0, [VERDICT_UNKNOWN] = 2, [VERDICT_INVALID] = 1};

	return statuses[verdict];
}

const char *
verdict_name(enum verdict verdict)
{
	static const char *const names[] = {
	    [VERDICT_VALID] = "valid",
	    [VERDICT_UNKNOWN] = "unknown",
	    [VERDICT_INVALID] = "invalid",
	};

	return names[verdict];
}

const struct value *
check_failed(struct arena *arena, const char *fmt, ...)
{
	struct value *result = value_collection(arena, VALUE_MAP);
	va_list ap;

	va_start(ap, fmt);
	value_put_keyword(arena, result, "valid?", &unknown);
	value_put_keyword(arena, result, "error", value_string(arena, arena_vprintf(arena, fmt, ap)));
	va_end(ap);
	return result;
}

void
check_say(struct arena *arena, struct value *lines, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (lines->count < CHECK_LINES_MAX)
		value_push(arena, lines, value_string(arena, arena_vprintf(arena, fmt, ap)));
	else if (lines->count == CHECK_LINES_MAX)
		value_push(arena, lines, value_string(arena, "and more"));
	va_end(ap);
}

const struct value *
check_with(struct arena *arena, const struct value *result, const char *key, const struct value *value)
{
	struct value *copy = value_collection(arena, VALUE_MAP);
	bool found = false;

	for (size_t i = 0; i < result->count; i += 2) {
		bool is_it = value_is_keyword(result->items[i], key);

		if (!is_it || value != NULL)
			value_put(arena, copy, result->items[i], is_it ? value : result->items[i + 1]);
		found |= is_it;
	}
	if (!found && value != NULL)
		value_put_keyword(arena, copy, key, value);
	return copy;
}

/* A workload of the user's may have written lines without kinds. */
static const struct value *
with_kind(struct arena *arena, const struct value *result, const char *kind, bool is_first)
{
	const struct value *lines = value_get(result, "eddy/warning"), *before = value_get(result, RANKS_KINDS_KEY);
	struct value *kinds = value_collection(arena, VALUE_VECTOR);
	size_t i = 0;

	if (is_first)
		value_push(arena, kinds, value_keyword(arena, kind));
	for (const char *at = lines != NULL && *lines->text != '\0' ? lines->text : NULL; at != NULL;
	     at = strchr(at + 1, '\n'), i++)
		value_push(
		    arena, kinds, value_is_sequence(before) && i < before->count ? value_at(before, i) : &value_nil);
	if (!is_first)
		value_push(arena, kinds, value_keyword(arena, kind));
	return check_with(arena, result, RANKS_KINDS_KEY, kinds);
}

const struct value *
check_warn(struct arena *arena, const struct value *result, const char *warning)
{
	const struct value *before = value_get(result, "eddy/warning");

	return check_with(arena, result, "eddy/warning",
	    before != NULL ? value_printf(arena, "%s\n%s", before->text, warning) : value_string(arena, warning));
}

const struct value *
check_warn_of(struct arena *arena, const struct value *result, const char *kind, const char *warning)
{
	return check_warn(arena, kind != NULL ? with_kind(arena, result, kind, false) : result, warning);
}

const struct value *
check_warn_first(struct arena *arena, const struct value *result, const char *kind, const char *warning)
{
	const struct value *others = value_get(result, "eddy/warning");

	result = check_with(arena, with_kind(arena, result, kind, true), "eddy/warning", value_string(arena, warning));
	return others != NULL ? check_warn(arena, result, others->text) : result;
}

const struct value *
check_warn_overlooked(struct arena *arena, const struct value *result, const char *kind, const char *what)
{
	return check_warn_of(arena, result, kind, arena_printf(arena, "%s. Jepsen ignores that", what));
}

const struct value *
check_beside_jepsen(struct arena *arena, const struct value *result, const struct value *jepsen, const char *what)
{
	struct value *note = value_collection(arena, VALUE_MAP);

	if (result_is_failure(jepsen) || value_get(jepsen, CHECK_OVERLOOKED) != NULL)
		return result;
	value_put_keyword(arena, note, "valid-for-jepsen?", value_bool(verdict_of(jepsen) == VERDICT_VALID));
	value_put_keyword(arena, note, "but", value_string(arena, what));
	return check_with(arena, result, CHECK_OVERLOOKED, note);
}

const struct value *
check_note(struct arena *arena, const struct value *result, const char *kind, const char *what)
{
	return check_warn_of(arena, ranks_record(arena, result, kind, what, false), kind, what);
}

const struct value *
check_overlooked(struct arena *arena, const struct value *result, const struct check_options *options, const char *kind,
    const char *what)
{
	return check_finding(arena, result, kind, what, judging_fails(options, kind));
}

const struct value *
check_finding(struct arena *arena, const struct value *result, const char *kind, const char *what, bool is_proof)
{
	const bool fails = is_proof && verdict_of(result) != VERDICT_INVALID;
	struct value *lines;

	result = ranks_record(arena, check_beside_jepsen(arena, result, result, what), kind, what, fails);
	if (!fails)
		return check_warn_overlooked(arena, result, kind, what);
	lines = value_collection(arena, VALUE_VECTOR);
	check_say(arena, lines, "%s", what);
	result = check_with(arena, check_with(arena, result, "error", NULL), "valid?", &value_false);
	return check_with(arena, result, "eddy/explanation", lines);
}

const char *
results_overlooked(struct arena *arena, const struct value *results)
{
	static const char *const parts[] = {"stats", "availability", "protocol", "run", NULL};
	const struct value *note = value_get(value_get(results, "workload"), CHECK_OVERLOOKED);
	const struct value *what = value_get(note, "but"), *valid = value_get(note, "valid-for-jepsen?");
	bool is_valid = valid != NULL && value_equal(valid, &value_true);

	if (what == NULL || what->type != VALUE_STRING)
		return NULL;
	for (const char *const *part = parts; *part != NULL; part++)
		is_valid &= value_get(results, *part) == NULL || verdict_of(value_get(results, *part)) == VERDICT_VALID;
	return arena_printf(arena, "%s for Maelstrom, but %s", is_valid ? "valid" : "no anomaly", what->text);
}

const char *
check_text(struct arena *arena, const struct value *value)
{
	struct buffer text = {0};
	const char *copy;

	excerpt_edn(&text, value, CHECK_TEXT_MAX);
	copy = arena_copy(arena, text.bytes, text.length);
	buffer_free(&text);
	return copy;
}

static bool
is_only(const struct value *list, const char *name)
{
	return value_is_sequence(list) && list->count == 1 && value_is_keyword(list->items[0], name);
}

bool
result_lacks_transactions(const struct value *result)
{
	return is_only(value_get(result, "anomaly-types"), "empty-transaction-graph") ||
	       is_only(value_get(result, "bad-error-types"), "empty-transaction-graph");
}

bool
result_is_failure(const struct value *result)
{
	return verdict_of(result) == VERDICT_INVALID && !result_lacks_transactions(result);
}

bool
results_lack_transactions(const struct value *results)
{
	return result_lacks_transactions(value_get(results, "workload"));
}

bool
check_has_model(const struct check_options *options, const char *name)
{
	for (const char *const *model = options->consistency_models; model != NULL && *model != NULL; model++)
		if (strcmp(*model, name) == 0)
			return true;
	return false;
}

bool
check_wants_monotonic_reads(const struct check_options *options)
{
	return check_has_model(options, "monotonic-reads");
}

/* Results in Jepsen's form have no place for a reason, so it is read from their figures. */
static const char *
unknown_reason(const struct value *result)
{
	const struct value *error = value_get(result, "error"), *keys = value_get(result, "results");
	const struct value *anomalies = value_get(result, "anomaly-types");

	if (error != NULL && error->type == VALUE_STRING)
		return error->text;
	for (size_t i = 1; keys != NULL && keys->type == VALUE_MAP && i < keys->count; i += 2)
		if (verdict_of(keys->items[i]) == VERDICT_UNKNOWN)
			return unknown_reason(value_get(keys->items[i], "linearizable"));
	if (value_get(result, "stable-count") != NULL)
		return "no read returned an element that was added, and none had to";
	for (size_t i = 0; value_is_sequence(anomalies) && i < anomalies->count; i++)
		if (value_is_keyword(anomalies->items[i], "empty-transaction-graph"))
			return "no transaction depends on another one, so the history proves nothing";
	if (anomalies != NULL)
		return "the search for cycles reached its limit: a shorter history has fewer";
	return "the search for an order reached its limit: too many operations overlap or have no answer";
}

const char *
results_unknown_reason(const struct value *results)
{
	for (size_t i = 1; i < results->count; i += 2)
		if (value_is_keyword(value_get(results->items[i], "valid?"), "unknown"))
			return unknown_reason(results->items[i]);
	return NULL;
}

const char *
results_warning(const struct value *results)
{
	const struct value *warning = value_get(value_get(results, "workload"), "eddy/warning");

	return warning != NULL && warning->type == VALUE_STRING ? warning->text : NULL;
}

void
results_print_warnings(const struct value *results, const char *before, const char *after, FILE *out)
{
	for (const char *line = results_warning(results); line != NULL && *line != '\0';) {
		int length = (int)strcspn(line, "\n");

		fprintf(out, "%s%.*s%s", before, length, line, after);
		line += length + (line[length] == '\n');
	}
}
