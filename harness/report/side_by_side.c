/* The table knows no checker. It shows the fields that are short by their form: numbers, and lists of plain values. */
#include "side_by_side.h"

#include "harness/check/recognition.h"
#include "harness/explain/finding.h"
#include "harness/value/excerpt.h"

#define LABEL_WIDTH 28
#define CELL_WIDTH  24
#define FIGURES_MAX 5   /* a map with more entries is no group of figures */
#define VALUE_SHOWN 200 /* bytes */

struct table {
	struct buffer *out;
	struct arena arena;
};

/* ---- the table --------------------------------------------------------------------------- */

static void
add_line(struct table *t, const char *label, const char *theirs, const char *ours)
{
	buffer_printf(t->out, "  %-*s %-*s %s\n", LABEL_WIDTH, label, CELL_WIDTH, theirs, ours);
}

static const char *
cell_of(struct table *t, const struct value *value)
{
	struct buffer text = {0};

	if (value == NULL)
		return "-";
	edn_write(&text, value);
	if (text.length <= CELL_WIDTH || evidence_length(value) == 0)
		return words_take(&t->arena, &text);
	buffer_free(&text);
	return words_count(&t->arena, value->count, "item");
}

static const char *
verdict_cell(const struct value *result)
{
	return result != NULL ? verdict_name(verdict_of(result)) : "-";
}

static bool
is_number(const struct value *value)
{
	return value->type == VALUE_INT || value->type == VALUE_REAL;
}

/* Each name gets a line. */
static void
add_names(struct table *t, const char *label, const struct value *theirs, const struct value *ours)
{
	for (size_t i = 0; i < evidence_length(theirs) + evidence_length(ours); i++) {
		const bool is_theirs = i < evidence_length(theirs);
		const struct value *name =
		    is_theirs ? evidence_item(theirs, i) : evidence_item(ours, i - evidence_length(theirs));

		if (is_theirs || evidence_occurrences(theirs, name) == 0)
			add_line(t, i == 0 ? label : "", is_theirs ? evidence_name(name) : "-",
			    evidence_occurrences(ours, name) > 0 ? evidence_name(name) : "-");
	}
}

static void add_fields(struct table *, const char *group, const struct value *theirs, const struct value *ours);

static void
add_field(
    struct table *t, const char *group, const struct value *key, const struct value *theirs, const struct value *ours)
{
	const struct value *either = theirs == NULL || evidence_length(ours) > evidence_length(theirs) ? ours : theirs;
	const char *name = key->type == VALUE_KEYWORD ? key->text : check_text(&t->arena, key);
	const char *label = arena_printf(&t->arena, "  %s", words_join(&t->arena, group, " ", name));

	if (strchr(name, '/') != NULL || recognition_lists(FUNCTIONS("also-not", "bad-error-types", "msg-count"), name))
		return; /* it is eddy's own, or follows from another one */
	if (group == NULL && evidence_item(either, 0)->type == VALUE_KEYWORD)
		add_names(t, label, theirs, ours);
	else if (is_number(either) || (group == NULL && evidence_length(either) > 0))
		add_line(t, label, cell_of(t, theirs), cell_of(t, ours));
	else if (group == NULL && either->type == VALUE_MAP && either->count <= 2 * FIGURES_MAX)
		add_fields(t, name, theirs, ours);
}

static void
add_fields(struct table *t, const char *group, const struct value *theirs, const struct value *ours)
{
	for (size_t i = 0; ours != NULL && ours->type == VALUE_MAP && i < ours->count; i += 2)
		add_field(t, group, ours->items[i], value_find(theirs, ours->items[i]), ours->items[i + 1]);
	for (size_t i = 0; theirs != NULL && theirs->type == VALUE_MAP && i < theirs->count; i += 2)
		if (value_find(ours, theirs->items[i]) == NULL)
			add_field(t, group, theirs->items[i], theirs->items[i + 1], NULL);
}

void
side_by_side_table(struct buffer *out, const struct comparison *c)
{
	static const char *const checkers[] = {
	    "workload", "stats", "availability", "exceptions", "net", "perf", "timeline"};
	struct table t = {.out = out};

	add_line(&t, "", "Maelstrom", "eddy");
	add_line(&t, "verdict", verdict_cell(c->theirs), verdict_cell(c->ours));
	for (size_t i = 0; i < sizeof(checkers) / sizeof(checkers[0]); i++) {
		const struct value *theirs = value_get(c->theirs, checkers[i]), *ours = value_get(c->ours, checkers[i]);

		if (ours == NULL && (theirs == NULL || verdict_of(theirs) == VERDICT_VALID))
			continue;
		if (c->net_caveat != NULL && strcmp(checkers[i], "net") == 0)
			ours = NULL; /* its counts are Maelstrom's */
		add_line(&t, checkers[i], verdict_cell(theirs), verdict_cell(ours));
		add_fields(&t, NULL, theirs, ours);
	}
	arena_free(&t.arena);
}

/* ---- the differences --------------------------------------------------------------------- */

static void
add_side(struct buffer *out, const char *who, const struct difference *d, const struct value *value, bool all)
{
	if (d->is_of_items && value->count == 0)
		return;
	buffer_printf(out, "    %s%-10s ", d->is_of_items ? "only " : "", who);
	if (value == NULL)
		buffer_append_string(out, "has no such field");
	else if (all)
		edn_write(out, value);
	else
		excerpt_edn(out, value, VALUE_SHOWN);
	buffer_append_char(out, '\n');
}

/* Counts the differences before `end` that have the kind and the path of this one. */
static size_t
count_alike(const struct comparison *c, const struct difference *d, size_t end)
{
	size_t count = 0;

	for (size_t i = 0; i < end; i++)
		count += c->differences[i].kind == d->kind && strcmp(c->differences[i].path, d->path) == 0;
	return count;
}

/* A path without its values is only printed once. */
static void
add_differences(struct buffer *out, const struct comparison *c, enum difference_kind kind, const char *title, bool all)
{
	const bool has_values = kind != DIFFERENCE_EXAMPLE || all;
	size_t count = 0;

	for (size_t i = 0; i < c->count; i++) {
		const struct difference *d = &c->differences[i];

		if (d->kind != kind || (!has_values && count_alike(c, d, i) > 0) ||
		    (++count > SIDE_BY_SIDE_DIFFERENCES && !all))
			continue;
		buffer_printf(out, "%s  %s", count == 1 ? title : "", d->path);
		if (!has_values && count_alike(c, d, c->count) > 1)
			buffer_printf(out, " (%zu times)", count_alike(c, d, c->count));
		buffer_append_char(out, '\n');
		if (has_values) {
			add_side(out, "Maelstrom", d, d->theirs, all);
			add_side(out, "eddy", d, d->ours, all);
		}
	}
	if (count > SIDE_BY_SIDE_DIFFERENCES && !all)
		buffer_printf(out, "  and %zu more, which -v shows\n", count - SIDE_BY_SIDE_DIFFERENCES);
}

void
side_by_side_differences(struct buffer *out, const struct comparison *c, bool all)
{
	add_differences(out, c, DIFFERENCE_REAL, "These fields differ:\n", all);
	add_differences(out, c, DIFFERENCE_UNDECIDED,
	    "These fields differ, perhaps because one of Maelstrom's checkers stopped earlier than eddy's:\n", all);
	add_differences(
	    out, c, DIFFERENCE_EXAMPLE, "These fields differ, but only illustrate the same findings:\n", all);
}
