/* Lays out an explanation as the lines of a screen, with its rows in columns. */
#include <sys/param.h>

#include <unistd.h>

#include "harness/os/home.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"
#include "harness/source/source.h"
#include "harness/value/sentence.h"
#include "screen.h"
#include "utf8.h"

/* Longer texts do not widen their column. */
#define WHO_WIDTH  14
#define WHAT_WIDTH 42

#define CHANGE_MARGIN 18

struct columns {
	int number, who, what;
};

static int
width_of(const char *text)
{
	return (int)utf8_count(text, strlen(text));
}

static const char *
padded(struct arena *arena, const char *text, int width)
{
	return arena_printf(arena, "%s%*s", text, MAX(width - width_of(text), 0), "");
}

static struct columns
measure(const struct explanation *e)
{
	struct columns widths = {.number = snprintf(NULL, 0, "%2zu",
				     e->transcript.shows_indices ? e->transcript.history->count : e->transcript.count)};

	for (const struct explanation_row *row = e->rows; row < e->rows + e->row_count; row++) {
		if (width_of(row->who) <= WHO_WIDTH)
			widths.who = MAX(widths.who, width_of(row->who));
		if (width_of(row->what) <= WHAT_WIDTH && *row->who != '\0' && row->step == NULL)
			widths.what = MAX(widths.what, width_of(row->what));
	}
	return widths;
}

/*
 * Returns the place of a row without its file, if the last place has named only that one. The set-up has long rows, and
 * gets a place only if it has failed.
 */
static const char *
short_place(struct arena *arena, const struct explanation_row *row, const char **last)
{
	const char *before = *last, *file;
	size_t length;

	if (row->place == NULL || *row->place == '\0' || (row->time_ns < 0 && !explanation_is_witness(row)))
		return NULL;
	*last = file = row->place + (strncmp(row->place, "after ", strlen("after ")) == 0 ? strlen("after ") : 0);
	length = strcspn(file, ":");
	if (strncmp(before, file, length + 1) != 0 || strchr(before, ':') != strrchr(before, ':'))
		return row->place;
	return arena_printf(arena, "%.*s%s", (int)(file - row->place), row->place, file + length);
}

static void
add_row(struct screen *screen, struct arena *arena, const struct transcript *t, const struct explanation_row *row,
    struct columns widths, const char *place)
{
	const bool is_marked = explanation_is_witness(row), is_event = *row->who == '\0';
	const char *notes = *row->notes != '\0' ? arena_printf(arena, "(%s)", row->notes) : "";
	const char *rest = words_join(arena, row->outcome, "  ", notes), *text = row->what;
	char *line;

	if (row->step != NULL)
		text = arena_printf(arena, "%s: %s", row->who, row->what);
	else if (!is_event)
		text = arena_printf(arena, "%s  %s", padded(arena, row->who, widths.who),
		    padded(arena, row->what, *rest != '\0' ? widths.what : 0));
	line = arena_printf(arena, "%c %*s %9s  %s", is_marked ? '>' : ' ', widths.number,
	    row->shown != NULL ? arena_printf(arena, "%zu", transcript_number(t, row->shown->number)) : "",
	    row->time_ns >= 0 ? words_time(arena, row->time_ns)
	    : row->is_untimed ? ""
			      : "set-up",
	    words_join(arena, text, "  ", rest));
	for (char *tab = line; (tab = strchr(tab, '\t')) != NULL;)
		*tab = ' ';
	text = words_join(arena, line, "\t", place);
	if (is_marked)
		screen_add_at(screen, SCREEN_WITNESS, row->time_ns, text);
	else
		screen_add_at(screen, is_event ? SCREEN_FAULT : SCREEN_MESSAGE, row->time_ns, text);
}

/* The place may be NULL. */
static void
add_indented(struct screen *screen, struct arena *arena, struct screen_line line, int margin, const char *place)
{
	char *text = arena_printf(arena, "%*s%s", margin, "", line.text);

	for (char *tab = text; (tab = strchr(tab, '\t')) != NULL;)
		*tab = ' ';
	screen_add_at(screen, line.kind, line.time, words_join(arena, text, "\t", place));
}

static void
add_gap(struct screen *screen, struct arena *arena, size_t count, struct columns widths)
{
	if (count > 0)
		screen_add(screen, SCREEN_GAP,
		    arena_printf(
			arena, "%*s  %s left out", widths.number + 2, "...", words_count(arena, count, "row")));
}

static void
add_rows(struct screen *screen, struct arena *arena, const struct explanation *e)
{
	const struct columns widths = measure(e);
	const char *last_place = "";

	for (const struct explanation_row *row = e->rows; row < e->rows + e->row_count; row++) {
		add_gap(screen, arena, row->shown != NULL ? row->shown->gap : 0, widths);
		add_row(screen, arena, &e->transcript, row, widths, short_place(arena, row, &last_place));
		for (const struct explanation_change *change = row->changes; change != NULL; change = change->next)
			add_indented(screen, arena, (struct screen_line){SCREEN_CHANGE, row->time_ns, change->text},
			    CHANGE_MARGIN, change->place);
	}
	add_gap(screen, arena, e->slice.last_gap, widths);
}

static void
add_needs(struct screen *screen, struct arena *arena, const struct needs *needs)
{
	const int width = needs->count > 0 ? snprintf(NULL, 0, "row %zu", needs->items[needs->count - 1].row) : 0;

	screen_add(screen, SCREEN_NEED, needs->count > 0 ? "It needs:" : NULL);
	for (const struct need *need = needs->items; need < needs->items + needs->count; need++) {
		const bool is_first = need == needs->items || need[-1].row != need->row;
		const char *text = arena_printf(
		    arena, "%-*s  %s", width, is_first ? arena_printf(arena, "row %zu", need->row) : "", need->text);

		add_indented(screen, arena, (struct screen_line){SCREEN_NEED, SCREEN_UNTIMED, text}, 2, need->place);
		for (const struct explanation_change *change = need->changes; change != NULL; change = change->next)
			add_indented(screen, arena, (struct screen_line){SCREEN_NEED, SCREEN_UNTIMED, change->text},
			    width + 4, change->place);
	}
}

const char *
screen_cause_text(struct arena *arena, const struct screen *screen)
{
	const char *text =
	    words_join(arena, screen_text(arena, screen, SCREEN_NEED), "\n", screen_text(arena, screen, SCREEN_CAUSE));
	char *plain;

	if (text == NULL)
		return NULL;
	plain = arena_printf(arena, "%s", text);
	for (char *tab = strchr(plain, '\t'); tab != NULL; tab = strchr(tab, '\t'))
		*tab = ' ';
	return plain;
}

/* Returns what a run with steps has beside its rows, or NULL. */
static const char *
omission_words(struct arena *arena, const struct slice *slice)
{
	const char *parts[2];
	size_t count = 0;

	if (slice->segments_left_out > 0)
		parts[count++] = arena_printf(
		    arena, "%s between nodes", words_count(arena, slice->segments_left_out, "TCP or UDP segment"));
	if (slice->steps_left_out > 0)
		parts[count++] =
		    arena_printf(arena, "%s of these rows", words_count(arena, slice->steps_left_out, "step"));
	return count > 0 ? arena_printf(arena, "Only --transcript shows %s.", words_list(arena, parts, count)) : NULL;
}

static const char *
extent_words(struct arena *arena, const struct explanation *e)
{
	const struct trace *trace = e->transcript.trace;
	const struct slice *slice = &e->slice;
	const char *extent = trace_is_whole(trace) ? "This is the whole run:" : "These are all rows:";

	if (omission_words(arena, slice) != NULL)
		extent = "This is the rest of the run:";
	if (slice->later > 0)
		extent = arena_printf(arena, "%.*s, up to %s:", (int)strlen(extent) - 1, extent,
		    words_time(arena, finding_end(&e->finding)));
	if (slice->left_out > 0)
		extent = arena_printf(arena, "These are the nearest rows. %zu of %zu are left out%s:", slice->left_out,
		    e->transcript.count - slice->background_rows,
		    slice->faults_left_out > 0
			? arena_printf(arena, ", with %s", words_count(arena, slice->faults_left_out, "fault"))
			: "");
	if (trace->message_count == 0)
		return arena_printf(arena, "There is no log of messages, only the history. %s", extent);
	if (trace->has_gaps)
		return arena_printf(arena, "The log of messages has gaps. %s", extent);
	if (!trace_is_whole(trace))
		return arena_printf(arena, "Only the first %zu messages were read. %s", trace->message_count, extent);
	return extent;
}

/* For a request without a reply, the first line only adds the row to the title. */
static const char *
seen_below_title(const struct finding *finding)
{
	const char *seen = finding->seen;

	if (finding->unanswered.way == UNANSWERED_NOT)
		return seen;
	return strchr(seen, '\n') != NULL ? strchr(seen, '\n') + 1 : NULL;
}

/* Returns the finding for a command's last lines, or NULL if the title says it all. */
static const char *
closing_sentence(struct arena *arena, const struct finding *finding)
{
	const char *error = finding->error, *place = finding->error_place, *text = finding->title;

	if (finding->survived != NULL && strstr(text, finding->survived) == NULL)
		return words_join(arena, text, ", and ", finding->survived);
	if (error == NULL && place == NULL)
		return NULL;
	if (error != NULL)
		text = arena_printf(arena, SENTENCE("crash-quoted title error", "%s: \"%s\""), text, error);
	if (place != NULL && (error == NULL || strstr(error, place) == NULL))
		text = arena_printf(arena, SENTENCE("crash-placed title place", "%s, at %s"), text, place);
	return text;
}

void
screen_add_explanation(struct screen *screen, const struct explanation *e, const struct workload *workload)
{
	struct arena arena = {0};

	screen_add(screen, SCREEN_CAVEAT, e->caveat);
	screen_add(screen, SCREEN_TITLE, e->finding.title);
	screen_add(screen, SCREEN_SEEN, seen_below_title(&e->finding));
	screen_add(screen, SCREEN_EXPECTED, e->finding.promised);
	screen_add(screen, SCREEN_SUMMARY, e->finding.seen_says_all ? e->finding.seen : NULL);
	screen_add(screen, SCREEN_SENTENCE, closing_sentence(&arena, &e->finding));
	if (e->costs != NULL)
		screen_add_costs(
		    screen, e->costs, e->finding.misses == MISSES_TIME ? COSTS_TIME_FIRST : COSTS_MESSAGES_FIRST);
	screen_add(screen, SCREEN_EXTENT, e->state_note);
	screen_add(screen, SCREEN_EXTENT, omission_words(&arena, &e->slice));
	if (e->transcript.count > 0 && (e->costs == NULL || e->is_whole))
		screen_add(screen, SCREEN_EXTENT, extent_words(&arena, e));
	add_rows(screen, &arena, e);
	add_needs(screen, &arena, &e->needs);
	screen_add(screen, SCREEN_PRINTED, e->finding.printed);
	screen_add(screen, SCREEN_CAUSE, e->cause != NULL ? cause_words(&arena, e->cause) : NULL);
	screen_add(screen, SCREEN_TRAIL, e->trail.words);
	screen_add(screen, SCREEN_HINT, e->advice);
	screen_add(screen, SCREEN_SOURCE, evidence_text(e->source, "listing"));
	for (const struct workload *const *own = workloads; *own != NULL; own++) {
		const char *page = arena_printf(&arena, "%s/%s/README.md", home_path(HOME_WORKLOADS), (*own)->name);

		if (*own == workload && access(page, R_OK) == 0)
			screen_add(screen, SCREEN_MISTAKES, arena_printf(&arena, "%s#usual-mistakes", page));
	}
	arena_free(&arena);
}

void
screen_observe(struct screen *screen, struct explanation *e, const struct test_options *test, const char *folder)
{
	struct buffer command = {0};

	if (e->costs != NULL) {
		source_place_costs(&e->arena, e->costs, test);
		return;
	}
	source_attach(e, source_observe(e, test));
	if (folder == NULL || value_get(e->source, "deciding") == NULL)
		return;
	own_command_begin(&command);
	shell_words_quote_all(&command, (const char *const[]){"debug", folder, NULL});
	screen_add(screen, SCREEN_DEBUG, words_take(&e->arena, &command));
}
