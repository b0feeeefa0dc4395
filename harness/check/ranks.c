/* The table of kinds, and the sorted list of a run's findings. */
#include "ranks.h"

#include <string.h>

#include "check.h"

#define DIGITS "0123456789"

/* The names are those of the protocol's rules (protocol.h), of the rules' errors (rules.h), and of check_overlooked().
 */
static const struct kind {
	const char *name;
	enum severity severity;
} kinds[] = {
    {"json", SEVERITY_CUT_OFF},
    {"stdout", SEVERITY_CUT_OFF},
    {"src", SEVERITY_CUT_OFF},
    {"dest", SEVERITY_CUT_OFF},
    {"late-reply", SEVERITY_CUT_OFF},
    {"init-twice", SEVERITY_CUT_OFF},
    {"glued", SEVERITY_CUT_OFF},
    {"schema", SEVERITY_FAILURE},
    {"line-length", SEVERITY_FAILURE},

    {RANKS_UNANSWERED, SEVERITY_FORGOTTEN},
    {RANKS_NO_REPLY, SEVERITY_FORGOTTEN},
    {"forgotten-write", SEVERITY_FORGOTTEN},
    {"final-anomaly", SEVERITY_MISSING},
    {"left-behind", SEVERITY_MISSING},
    {"missing-value", SEVERITY_MISSING},
    {"missing-message", SEVERITY_MISSING},
    {"missing-commit", SEVERITY_MISSING},
    {"unreplicated-write", SEVERITY_MISSING},
    {"wrong-sum", SEVERITY_MISSING},
    {"reply", SEVERITY_WRONG},
    {"wrong-answer", SEVERITY_WRONG},
    {"impossible-read", SEVERITY_WRONG},
    {"misplaced-poll", SEVERITY_WRONG},
    {"misread-own-write", SEVERITY_WRONG},
    {"wrong-final-value", SEVERITY_WRONG},
    {"diverged-key", SEVERITY_DIVERGED},
    {"diverged-reads", SEVERITY_DIVERGED},
    {"diverged-commits", SEVERITY_DIVERGED},
    {"G0", SEVERITY_ORDER},
    {"G1c", SEVERITY_ORDER},
    {"hidden-own-write", SEVERITY_ORDER},
    {"nonmonotonic-read", SEVERITY_ORDER},
    {"nonmonotonic-commit", SEVERITY_ORDER},
    {RANKS_UNWRITTEN, SEVERITY_SLIGHT},
    {"repeated-value", SEVERITY_SLIGHT},
    {"invented-commit", SEVERITY_SLIGHT},
    {"in-reply-to", SEVERITY_SLIGHT},
    {"reply-twice", SEVERITY_SLIGHT},
    {"trailing-text", SEVERITY_SLIGHT},
    {RANKS_REFUSED, SEVERITY_SLIGHT},
    {RANKS_GIVEN_UP, SEVERITY_SLIGHT},
    {RANKS_UNCHECKED, SEVERITY_SLIGHT},

    {RANKS_LATE, SEVERITY_NOTE},
    {"error", SEVERITY_NOTE},
    {"early", SEVERITY_NOTE},
    {"uncommitted-zero", SEVERITY_NOTE},
    {0},
};

static const struct kind *
find_kind(const char *name)
{
	for (const struct kind *kind = kinds; name != NULL && kind->name != NULL; kind++)
		if (strcmp(kind->name, name) == 0)
			return kind;
	return NULL;
}

enum severity
ranks_severity(const char *kind)
{
	const struct kind *found = find_kind(kind);

	return found != NULL ? found->severity : SEVERITY_FAILURE;
}

bool
ranks_can_choose(const char *kind)
{
	return find_kind(kind) != NULL;
}

void
ranks_write_kinds(struct buffer *text)
{
	for (const struct kind *kind = kinds; kind->name != NULL; kind++)
		buffer_printf(text, "%s%s", kind > kinds ? ", " : "", kind->name);
}

/* ---- the findings in results ---------------------------------------------------------------- */

static size_t
length_of(const struct value *list)
{
	return value_is_sequence(list) ? list->count : 0;
}

static const char *
text_under(const struct value *map, const char *key)
{
	const struct value *text = value_get(map, key);

	return text != NULL && (text->type == VALUE_STRING || text->type == VALUE_KEYWORD) ? text->text : "";
}

static struct value *
new_entry(struct arena *arena, const char *kind, const char *title)
{
	struct value *entry = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, entry, "kind", value_keyword(arena, kind));
	value_put_keyword(arena, entry, "title", value_string(arena, title));
	return entry;
}

static const struct value *
with_entry(struct arena *arena, const struct value *result, const char *key, const struct value *entry)
{
	const struct value *before = value_get(result, key);
	struct value *all = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; i < length_of(before); i++)
		value_push(arena, all, value_at(before, i));
	value_push(arena, all, entry);
	return check_with(arena, result, key, all);
}

const struct value *
ranks_record(struct arena *arena, const struct value *result, const char *kind, const char *title, bool fails)
{
	struct value *entry = new_entry(arena, kind, title);

	value_put_keyword(arena, entry, "fails?", value_bool(fails));
	return with_entry(arena, result, RANKS_KEY, entry);
}

const struct value *
ranks_name_warning(
    struct arena *arena, const struct value *result, const char *kind, const char *title, const struct value *witnesses)
{
	struct value *entry = new_entry(arena, kind, title);

	value_put_keyword(arena, entry, "witnesses", witnesses);
	return with_entry(arena, result, RANKS_WARNED_KEY, entry);
}

const struct value *
ranks_witness(struct arena *arena, int64_t index, const char *seen)
{
	struct value *all = value_collection(arena, VALUE_VECTOR), *witness = value_collection(arena, VALUE_MAP);

	value_put_int(arena, witness, "index", index);
	value_put_keyword(arena, witness, "seen", value_string(arena, seen));
	value_push(arena, all, witness);
	return all;
}

const struct value *
ranks_warning(const struct value *result, const char *kind)
{
	const struct value *all = value_get(result, RANKS_WARNED_KEY);

	for (size_t i = 0; kind != NULL && i < length_of(all); i++)
		if (strcmp(text_under(value_at(all, i), "kind"), kind) == 0)
			return value_at(all, i);
	return NULL;
}

/* Warnings without a name are of one kind if only their numbers differ. */
static bool
is_same_kind(const struct ranked *one, const struct ranked *other)
{
	const char *a = one->title, *b = other->title;

	if (one->kind != NULL && other->kind != NULL)
		return strcmp(one->kind, other->kind) == 0;
	for (;; a++, b++) {
		a += strspn(a, DIGITS);
		b += strspn(b, DIGITS);
		if (*a != *b || *a == '\0')
			return *a == *b;
	}
}

const struct ranked *
ranks_find(const struct ranked_list *list, const struct ranked *finding)
{
	for (const struct ranked *known = list->items; known < list->items + list->count; known++)
		if (is_same_kind(known, finding))
			return known;
	return NULL;
}

void
ranks_insert(struct ranked_list *list, struct ranked finding)
{
	size_t place = 0;

	for (struct ranked *known = list->items; known < list->items + list->count; known++) {
		if (is_same_kind(known, &finding)) {
			known->fails |= finding.fails;
			known->is_violation |= finding.is_violation;
			return;
		}
		place += known->severity <= finding.severity;
	}
	if (place == RANKED_MAX)
		return;
	list->count += list->count < RANKED_MAX;
	for (size_t i = list->count - 1; i > place; i--)
		list->items[i] = list->items[i - 1];
	list->items[place] = finding;
}

void
ranks_insert_all(struct ranked_list *list, const struct ranked_list *more)
{
	for (size_t i = 0; i < more->count; i++)
		ranks_insert(list, more->items[i]);
}

static void
collect_recorded(struct ranked_list *list, const struct value *result)
{
	const struct value *all = value_get(result, RANKS_KEY);

	for (size_t i = 0; i < length_of(all); i++) {
		const struct value *entry = value_at(all, i), *fails = value_get(entry, "fails?");

		ranks_insert(list, (struct ranked){.kind = text_under(entry, "kind"),
				       .title = text_under(entry, "title"),
				       .severity = ranks_severity(text_under(entry, "kind")),
				       .fails = fails != NULL && value_equal(fails, &value_true)});
	}
}

struct ranked
ranks_gravest(const struct value *result)
{
	struct ranked_list list = {0};

	collect_recorded(&list, result);
	return list.count > 0 ? list.items[0] : (struct ranked){.severity = SEVERITY_NOTE};
}

bool
ranks_checker_fails(const struct value *result)
{
	struct ranked_list list = {0};

	collect_recorded(&list, result);
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].fails)
			return false;
	return result != NULL && result_is_failure(result);
}

const char *
ranks_kind_of_violation(const struct value *entry)
{
	return text_under(entry, value_get(entry, "kind") != NULL ? "kind" : "rule");
}

static void
collect_violations(struct ranked_list *list, struct arena *arena, const struct value *entries, bool fail)
{
	for (size_t i = 0; i < length_of(entries); i++) {
		const struct value *entry = value_at(entries, i);
		const char *kind = ranks_kind_of_violation(entry);

		ranks_insert(list,
		    (struct ranked){.kind = kind,
			.title = arena_printf(arena, "%s %s", text_under(entry, "node"), text_under(entry, "cause")),
			.severity = fail || find_kind(kind) != NULL ? ranks_severity(kind) : SEVERITY_SLIGHT,
			.fails = fail,
			.is_violation = true});
	}
}

/* The warning for a recorded finding has its kind, so the list keeps only the finding. */
static void
collect_warnings(struct ranked_list *list, char *lines, const struct value *their_kinds)
{
	for (size_t i = 0; lines != NULL; i++) {
		const struct value *kind = i < length_of(their_kinds) ? value_at(their_kinds, i) : &value_nil;
		const char *name = kind->type == VALUE_KEYWORD || kind->type == VALUE_STRING ? kind->text : NULL;

		ranks_insert(list, (struct ranked){.kind = name,
				       .title = strsep(&lines, "\n"),
				       .severity = name != NULL ? ranks_severity(name) : SEVERITY_SLIGHT,
				       .is_warning = true});
	}
}

void
ranks_collect(struct ranked_list *list, struct arena *arena, const struct value *results)
{
	const struct value *result = value_get(results, "workload"), *protocol = value_get(results, "protocol");

	collect_recorded(list, result);
	if (results_warning(results) != NULL)
		collect_warnings(
		    list, arena_printf(arena, "%s", results_warning(results)), value_get(result, RANKS_KINDS_KEY));
	collect_violations(list, arena, value_get(protocol, "errors"), true);
	collect_violations(list, arena, value_get(protocol, "warnings"), false);
}

bool
ranks_has(const struct ranked_list *list, const char *kind)
{
	for (size_t i = 0; i < list->count; i++)
		if (list->items[i].kind != NULL && strcmp(list->items[i].kind, kind) == 0)
			return true;
	return false;
}
