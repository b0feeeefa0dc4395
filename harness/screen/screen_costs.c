/* Lays out the costs of a run as sentences and tables. Whatever is left out of a table is summed up in a last row. */
#include <sys/param.h>

#include <inttypes.h>

#include "harness/network/loop.h"
#include "screen.h"

#define NAME_WIDTH    40           /* longer names do not widen their column */
#define LONG_QUEUE_NS (10 * MS_NS) /* gets a sentence */
#define REPLIES_MAX   3
#define NEEDLESS_MAX  3 /* types of repeats, or of quiet messages */

/* Of COSTS_LARGEST. */
#define LARGEST_ORIGINS 3
#define LARGEST_TYPES   2

struct layout {
	struct screen *screen;
	struct arena *arena;
	const struct costs *costs;
	size_t origins_max, types_max;
	bool has_begun;
	bool has_sample; /* a row has the places of only some of its messages */
};

static void
add_paragraph(struct layout *l, const char *text)
{
	screen_add(l->screen, SCREEN_COST, l->has_begun ? "\n" : NULL);
	screen_add(l->screen, SCREEN_COST, text);
	l->has_begun = true;
}

/* The notes and the places may be NULL. */
static void
add_row(struct layout *l, const char *columns, const char *notes, const char *places)
{
	const char *text = words_join(l->arena, columns, "  ", notes);

	screen_add(l->screen, SCREEN_COST, words_join(l->arena, text, "\t", places));
}

static int
widen(int width, const char *name, int indent)
{
	return strlen(name) <= NAME_WIDTH ? MAX(width, indent + (int)strlen(name)) : width;
}

/* ---- messages ---------------------------------------------------------------------------- */

static const char *
bytes_words(struct arena *arena, uint64_t bytes)
{
	if (bytes < 10000)
		return arena_printf(arena, "%" PRIu64 " B", bytes);
	return bytes < 1000000 ? arena_printf(arena, "%.0f kB", (double)bytes / 1e3)
			       : arena_printf(arena, "%.1f MB", (double)bytes / 1e6);
}

static const char *
label_of(struct arena *arena, const struct cost_item *item)
{
	return item->count > 0 ? arena_printf(arena, "%zu %s", item->count, item->name) : item->name;
}

/* Returns the sum of an item's parts from this one on. */
static struct cost_item
rest_of(struct arena *arena, const struct cost_item *whole, size_t first)
{
	struct cost_item rest = {.name = words_count(arena, whole->part_count - first, "other kind")};

	for (size_t i = first; i < whole->part_count; i++) {
		rest.messages += whole->parts[i]->messages;
		rest.bytes += whole->parts[i]->bytes;
	}
	return rest;
}

/* Returns "9421 cas_ok, 163 error 22", or NULL. */
static const char *
parts_words(struct arena *arena, const struct cost_item *whole, size_t most)
{
	const char *text = NULL;

	for (size_t i = 0; i < MIN(whole->part_count, most); i++)
		text = words_join(arena, text, ", ", label_of(arena, whole->parts[i]));
	if (whole->part_count > most)
		text = arena_printf(arena, "%s, %zu others", text, rest_of(arena, whole, most).messages);
	return text;
}

static const char *
outcome_words(struct arena *arena, const struct cost_item *type)
{
	size_t lost = type->lost;

	for (size_t i = 0; i < type->part_count; i++)
		lost += type->parts[i]->lost;
	return words_join(arena, parts_words(arena, type, REPLIES_MAX), "; ",
	    lost > 0 ? arena_printf(arena, "%zu lost", lost) : NULL);
}

static void
add_item(struct layout *l, const struct cost_item *item, int indent, int width, const char *notes, const char *places)
{
	add_row(l,
	    arena_printf(l->arena, "  %*s%-*s  %8zu  %3.0f %%  %8s", indent, "", width - indent,
		label_of(l->arena, item), item->messages,
		100.0 * (double)item->messages / (double)l->costs->all.messages, bytes_words(l->arena, item->bytes)),
	    notes, places);
}

static void
add_rest(struct layout *l, const struct cost_item *whole, size_t first, int indent, int width)
{
	struct cost_item rest;

	if (whole->part_count <= first)
		return;
	rest = first + 1 < whole->part_count ? rest_of(l->arena, whole, first) : *whole->parts[first];
	add_item(l, &rest, indent, width, NULL, NULL);
}

static int
measure_origins(const struct layout *l)
{
	const struct cost_item *all = &l->costs->all;
	int width = (int)strlen("  10 other kinds");

	for (size_t i = 0; i < MIN(all->part_count, l->origins_max); i++) {
		width = widen(width, label_of(l->arena, all->parts[i]), 0);
		for (size_t k = 0; k < MIN(all->parts[i]->part_count, l->types_max); k++)
			width = widen(width, label_of(l->arena, all->parts[i]->parts[k]), 2);
	}
	return width;
}

static void
add_origin(struct layout *l, const struct cost_item *origin, int width)
{
	add_item(l, origin, 0, width,
	    origin->count > 0
		? arena_printf(l->arena, "%.1f for each", (double)origin->messages / (double)origin->count)
		: NULL,
	    NULL);
	for (size_t i = 0; i < MIN(origin->part_count, l->types_max); i++) {
		const struct cost_item *type = origin->parts[i];
		const char *places = costs_type_places(l->arena, l->costs, type);

		add_item(l, type, 2, width, outcome_words(l->arena, type), places);
		l->has_sample |= places != NULL && type->count > COST_SAMPLE && !l->costs->has_all_places;
	}
	add_rest(l, origin, l->types_max, 2, width);
}

static void
add_needless(struct layout *l, const char *words, const struct cost_item *item)
{
	if (item->messages > 0)
		screen_add(l->screen, SCREEN_COST,
		    arena_printf(l->arena, "%s: %s.", words, parts_words(l->arena, item, NEEDLESS_MAX)));
}

static void
add_known_values(struct layout *l, const struct cost_values *values)
{
	const char *text;

	if (values->known == 0)
		return;
	text = arena_printf(
	    l->arena, "Values that reached a node which already had them: %zu of %zu", values->known, values->count);
	if (values->returned > 0)
		text = arena_printf(l->arena, "%s; %zu went back to where they came from", text, values->returned);
	screen_add(l->screen, SCREEN_COST, arena_printf(l->arena, "%s.", text));
	add_needless(l, "Messages with only such values", &values->stale);
}

static void
add_messages(struct layout *l)
{
	const struct costs *costs = l->costs;
	const int width = measure_origins(l);

	if (costs->all.messages == 0) {
		add_paragraph(l, "Servers sent no messages to each other.");
		return;
	}
	add_paragraph(
	    l, arena_printf(l->arena, "Servers sent %s to each other, with %s:",
		   words_count(l->arena, costs->all.messages, "message"), bytes_words(l->arena, costs->all.bytes)));
	add_row(l, arena_printf(l->arena, "  %-*s  %8s  %5s  %8s", width, "caused by", "messages", "share", "bytes"),
	    NULL, NULL);
	for (size_t i = 0; i < MIN(costs->all.part_count, l->origins_max); i++)
		add_origin(l, costs->all.parts[i], width);
	add_rest(l, &costs->all, l->origins_max, 0, width);
	if (l->has_sample)
		screen_add(l->screen, SCREEN_COST,
		    arena_printf(l->arena, "For more than %d messages of a type, the source lines come from a sample.",
			COST_SAMPLE));
	add_needless(l, "Repeats of messages that were already answered", &costs->repeats);
	add_needless(l, "Repeats that were sent before a reply could arrive", &costs->early_repeats);
	add_known_values(l, &costs->values);
	add_needless(l,
	    arena_printf(l->arena, "Sent after %.0f s without a client request", (double)COST_QUIET_NS / S_NS),
	    &costs->quiet);
	if (2 * costs->unknown > costs->all.messages)
		screen_add(l->screen, SCREEN_COST,
		    "eddy knows causes only in a simulation, and not with --races or for sockets.");
	else if (costs->unknown > 0)
		screen_add(l->screen, SCREEN_COST,
		    "A cause is unknown if a node has sent the message after several things woke it at once, such as a "
		    "timer and another message.");
}

/* ---- time -------------------------------------------------------------------------------- */

struct path_columns {
	int who, what;
	bool has_phase[COST_PHASES];
};

/* `ns` is NULL for the headings. */
static const char *
phases_text(struct arena *arena, const struct path_columns *columns, const int64_t *ns)
{
	struct buffer text = {0};

	for (int phase = 0; phase < COST_PHASES; phase++) {
		const int width = MAX(7, (int)strlen(cost_phase_names[phase]));

		if (columns->has_phase[phase] && ns == NULL)
			buffer_printf(&text, "  %*s", width, cost_phase_names[phase]);
		else if (columns->has_phase[phase] && ns[phase] == 0)
			buffer_printf(&text, "  %*s", width, "-");
		else if (columns->has_phase[phase])
			buffer_printf(&text, "  %*.1f", width, (double)ns[phase] / MS_NS);
	}
	return words_take(arena, &text);
}

/* A request that a node answers at once needs no table. */
static bool
needs_table(const struct layout *l, const struct cost_path *path)
{
	if (path->is_of_value || path->hop_count > 2)
		return path->hop_count > 0;
	return path->rows[1].ns[COST_KEPT] > 0 || costs_place(l->costs, path->rows[1].example) != NULL;
}

static void
add_path(struct layout *l, const struct cost_path *path)
{
	const struct cost_row *end = path->rows + path->row_count;
	struct path_columns columns = {.has_phase = {[COST_KEPT] = true, [COST_UNDER_WAY] = true}};

	add_paragraph(l, path->words);
	if (!needs_table(l, path))
		return;
	for (const struct cost_row *row = path->rows; row < end; row++) {
		columns.who = widen(columns.who, row->who, 0);
		columns.what = widen(columns.what, row->what, 0);
		for (int phase = 0; phase < COST_PHASES; phase++)
			columns.has_phase[phase] |= row->ns[phase] != 0;
	}
	add_row(l,
	    arena_printf(
		l->arena, "  %*s%s", columns.who + 2 + columns.what, "in ms:", phases_text(l->arena, &columns, NULL)),
	    NULL, NULL);
	for (const struct cost_row *row = path->rows; row < end; row++)
		add_row(l,
		    arena_printf(l->arena, "  %-*s  %-*s%s", columns.who, row->who, columns.what, row->what,
			phases_text(l->arena, &columns, row->ns)),
		    row->notes, costs_place(l->costs, row->example));
}

static void
add_time(struct layout *l, size_t paths_max)
{
	bool has_queue = false;

	for (size_t i = 0; i < MIN(l->costs->path_count, paths_max); i++) {
		add_path(l, &l->costs->paths[i]);
		for (size_t k = 0; k < l->costs->paths[i].row_count; k++)
			has_queue |= l->costs->paths[i].rows[k].ns[COST_QUEUED] >= LONG_QUEUE_NS;
	}
	if (has_queue)
		add_paragraph(
		    l, "A receiver takes one message at a time. The others are queued, even if they are due earlier.");
	if (l->costs->unanswered > 0)
		add_paragraph(l, arena_printf(l->arena, "%s got no reply, so there is no path to show.",
				     words_count(l->arena, l->costs->unanswered, "request")));
}

/* ---- both -------------------------------------------------------------------------------- */

void
screen_add_costs(struct screen *screen, const struct costs *costs, enum costs_view view)
{
	const struct trace *trace = costs->transcript->trace;
	struct arena arena = {0};
	struct layout l = {.screen = screen,
	    .arena = &arena,
	    .costs = costs,
	    .origins_max = view == COSTS_LARGEST ? LARGEST_ORIGINS : COST_ORIGINS_MAX,
	    .types_max = view == COSTS_LARGEST ? LARGEST_TYPES : COST_TYPES_MAX};

	if (trace->message_count == 0)
		return;
	if (trace->has_gaps)
		add_paragraph(&l, "The log of messages has gaps, so the costs may be higher.");
	else if (!trace_is_whole(trace))
		add_paragraph(&l,
		    arena_printf(&arena, "These costs cover only the first %zu messages, up to %s.",
			trace->message_count, words_time(&arena, trace->messages[trace->message_count - 1].sent_ns)));
	if (view != COSTS_TIME_FIRST)
		add_messages(&l);
	add_time(&l, view == COSTS_LARGEST ? 1 : COST_PATHS_MAX);
	if (view == COSTS_TIME_FIRST)
		add_messages(&l);
	if (costs->no_places != NULL)
		add_paragraph(&l, costs->no_places);
	arena_free(&arena);
}

const char *
screen_endless_repeats(struct arena *arena, const struct costs *costs)
{
	if (costs->quiet_repeats.messages == 0)
		return NULL;
	return arena_printf(arena,
	    "after %.0f s without a client request, nodes were still resending messages that had been answered: %s",
	    (double)COST_QUIET_NS / S_NS, parts_words(arena, &costs->quiet_repeats, NEEDLESS_MAX));
}
