/* Ranks the lines of an episode, takes as many as fit, and prints them function by function. */
#include "code_listing.h"

#include <sys/param.h>

#include <stdlib.h>

#include "harness/explain/words.h"

#define TAB_COLUMNS   4
#define GAP_MAX       3   /* lines between two that are shown, which are then shown too */
#define CONTEXT       2   /* lines around the anchor, if there is room */
#define BLIND_CONTEXT 8   /* the same if the language does not tell which lines ran */
#define COLUMNS       100 /* if a line and its values are longer, the values get a line of their own */
#define REST_MAX      4   /* functions */

struct entry {
	const struct code_line *line;
	const char *values;
	size_t first;    /* among the episode's visits, from 1; 0: it has not run */
	size_t distance; /* from the anchor: in lines within its function, and else in visits */
	bool is_shown;
};

struct listing {
	struct execution *execution;
	const struct episode *episode;
	struct entry *entries;
	size_t count;
	int room;
};

static struct entry *
entry_of(struct listing *l, const struct code_line *line)
{
	for (size_t i = 0; i < l->count; i++)
		if (l->entries[i].line == line)
			return &l->entries[i];
	l->entries[l->count] = (struct entry){.line = line};
	return &l->entries[l->count++];
}

static int
by_rank(const void *first, const void *second)
{
	const struct entry *a = first, *b = second;

	if (a->line->steps != b->line->steps)
		return a->line->steps < b->line->steps ? -1 : 1;
	if ((a->values != NULL) != (b->values != NULL))
		return a->values != NULL ? -1 : 1;
	if (a->distance != b->distance)
		return a->distance < b->distance ? -1 : 1;
	return (a->first > b->first) - (a->first < b->first);
}

static struct listing
rank_lines(struct execution *x, const struct episode *e, int room)
{
	struct listing l = {.execution = x, .episode = e, .room = room};
	size_t anchor;

	l.entries = arena_alloc(&x->arena, (e->count + (size_t)room + 1) * sizeof(*l.entries));
	for (size_t i = 0; i < e->count; i++) {
		const struct code_visit *visit = &x->visits[e->visits[i]];
		struct entry *entry = entry_of(&l, visit->line);

		if (entry->first == 0)
			entry->first = i + 1;
		if (visit->values != NULL)
			entry->values = *visit->values != '\0' ? visit->values : NULL;
	}
	anchor = entry_of(&l, e->anchor)->first;
	for (struct entry *entry = l.entries; entry < l.entries + l.count; entry++) {
		if (entry->line->function == e->anchor->function)
			entry->distance = (size_t)abs(entry->line->number - e->anchor->number);
		else
			entry->distance = MAX(entry->first, anchor) - MIN(entry->first, anchor);
	}
	qsort(l.entries, l.count, sizeof(*l.entries), by_rank);
	return l;
}

/* ---- choosing --------------------------------------------------------------------- */

/* Returns the first entry that is shown of a function, from this line on, or NULL. */
static struct entry *
next_shown(const struct listing *l, const struct code_function *function, int number)
{
	struct entry *next = NULL;

	for (struct entry *e = l->entries; e < l->entries + l->count; e++)
		if (e->is_shown && e->line->function == function && e->line->number >= number &&
		    (next == NULL || e->line->number < next->line->number))
			next = e;
	return next;
}

static bool
has_substance(const struct entry *entry)
{
	return !execution_is_plumbing(entry->line) && !execution_is_bare(entry->line);
}

/* A single line in the main loop, or in another function that init has run, only passes the message on. */
static bool
matters(const struct listing *l, const struct entry *entry)
{
	const struct code_function *f = entry->line->function;
	size_t lines = 0;

	for (size_t i = 0; i < l->count; i++)
		lines += l->entries[i].line->function == f && has_substance(&l->entries[i]);
	return has_substance(entry) && (lines > 1 || !f->is_routine);
}

static bool
has_values_apart(const struct entry *entry)
{
	return entry->values != NULL && strlen(execution_text(entry->line)) + strlen(entry->values) > COLUMNS;
}

/* A new function needs a heading, too. */
static void
show(struct listing *l, struct entry *entry)
{
	const int cost = 1 + has_values_apart(entry) + (next_shown(l, entry->line->function, 0) == NULL);

	if (!entry->is_shown && cost <= l->room) {
		entry->is_shown = true;
		l->room -= cost;
	}
}

static void
show_number(struct listing *l, const struct code_function *f, int number)
{
	const struct code_line *line = execution_line(l->execution, f->file->path, number, f->name, f->first);

	if (line != NULL && l->room > 0 && number >= f->first &&
	    execution_text(line)[strspn(execution_text(line), " \t")] != '\0')
		show(l, entry_of(l, line));
}

static void
fill_gaps(struct listing *l, int gap)
{
	for (size_t i = 0; i < l->count; i++) {
		const struct code_line *line = l->entries[i].line;
		const struct entry *next =
		    l->entries[i].is_shown ? next_shown(l, line->function, line->number + 1) : NULL;

		if (next != NULL && next->line->number == line->number + gap + 1 && gap <= l->room)
			for (int j = 1; j <= gap; j++)
				show_number(l, line->function, line->number + j);
	}
}

static int
indentation(const struct code_line *line)
{
	int columns = 0;

	for (const char *c = execution_text(line); *c == ' ' || *c == '\t'; c++)
		columns += *c == '\t' ? TAB_COLUMNS : 1;
	return columns;
}

/* Shows the further lines of a statement. */
static void
show_continuation(struct listing *l, const struct code_line *line)
{
	const struct code_function *f = line->function;

	for (int number = line->number + 1; number <= line->number + CONTEXT; number++) {
		const struct code_line *next = execution_line(l->execution, f->file->path, number, f->name, f->first);

		if (next == NULL || indentation(next) <= indentation(line))
			return;
		show_number(l, f, number);
	}
}

static void
choose(struct listing *l)
{
	const struct code_line *anchor = l->episode->anchor;

	l->room--; /* for the label */
	if (l->room < CODE_LISTING_LINES_MIN && has_values_apart(entry_of(l, anchor)))
		entry_of(l, anchor)->values = NULL;
	show(l, entry_of(l, anchor));
	for (size_t i = 0, own = 0; i < l->count; i++)
		if (l->entries[i].line->function == anchor->function && matters(l, &l->entries[i]) && own++ <= CONTEXT)
			show(l, &l->entries[i]);
	for (size_t i = 0; i < l->count; i++)
		if (matters(l, &l->entries[i]))
			show(l, &l->entries[i]);
	show_continuation(l, anchor);
	for (int gap = 1; gap <= GAP_MAX; gap++)
		fill_gaps(l, gap);
	for (int i = 1; i <= (l->episode->count > 0 ? CONTEXT : BLIND_CONTEXT); i++)
		show_number(l, anchor->function, anchor->number - i);
}

/* ---- printing --------------------------------------------------------------------- */

static void
write_entry(struct buffer *to, const struct listing *l, const struct entry *entry, int indent)
{
	const char *text = execution_text(entry->line);

	buffer_printf(to, " %4d %c | %*s%s", entry->line->number,
	    entry->first != 0 || entry->line == l->episode->anchor ? '*' : ' ', indent, "", text + strspn(text, " \t"));
	if (has_values_apart(entry))
		buffer_printf(to, "\n        | %*s", indent, "");
	if (entry->values != NULL)
		buffer_printf(to, "  => %s", entry->values);
	if (entry->line == l->episode->anchor)
		buffer_printf(to, "\n        | %*s^^^ %s", indent, "", l->episode->label);
	buffer_append_char(to, '\n');
}

static void
write_function(struct buffer *to, const struct listing *l, struct code_function *f)
{
	const struct episode *episode = l->episode;
	const bool has_anchor = episode->anchor->function == f;
	struct entry *e = next_shown(l, f, 0);
	int margin = INT32_MAX;

	f->is_named = true;
	buffer_printf(
	    to, "    --> %s, in %s", execution_place(l->execution, has_anchor ? episode->anchor : e->line), f->name);
	if (has_anchor && episode->creator != NULL)
		buffer_printf(to, " (started at %s, in %s)", execution_place(l->execution, episode->creator),
		    episode->creator->function->name);
	buffer_append_char(to, '\n');
	for (; e != NULL; e = next_shown(l, f, e->line->number + 1))
		margin = MIN(margin, indentation(e->line));
	for (; (e = next_shown(l, f, 0)) != NULL; e->is_shown = false)
		write_entry(to, l, e, indentation(e->line) - margin);
}

int
code_listing_write(struct buffer *to, struct execution *x, const struct episode *e, int room)
{
	struct listing l = rank_lines(x, e, room);

	choose(&l);
	for (size_t i = 0; i <= e->count; i++) { /* in the order in which the functions have begun */
		const struct code_line *line = i < e->count ? x->visits[e->visits[i]].line : e->anchor;

		if (next_shown(&l, line->function, 0) != NULL)
			write_function(to, &l, line->function);
	}
	return room - l.room;
}

const char *
code_listing_rest(struct execution *x, const struct episode *e)
{
	const struct listing l = rank_lines(x, e, 0);
	const struct code_file *last = NULL;
	const char *names[REST_MAX];
	size_t count = 0;

	for (const struct entry *entry = l.entries; entry < l.entries + l.count && count < REST_MAX; entry++) {
		struct code_function *f = entry->line->function;

		if (f->is_named || !matters(&l, entry))
			continue;
		f->is_named = true;
		names[count++] = arena_printf(&x->arena, "%s (%s)", f->name,
		    execution_place(x, entry->line) + (last != NULL && f->file == last ? strlen(f->file->name) : 0));
		last = f->file;
	}
	return count > 0 ? words_list(&x->arena, names, count) : NULL;
}
