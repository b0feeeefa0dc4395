/* Several short changes share a line. None is left out under a row. */
#include "state_rows.h"

#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "state_places.h"

#define COLUMNS    92 /* of a line with its place */
#define OTHER_ROWS 2  /* a step with more other inputs only counts them */
#define NEED_LINES 4  /* of the changes under a need. Its row has them all */

struct line {
	const char *who; /* NULL: it continues a step */
	const char *text, *place;
};

/* Writes the lines under one row, or under one need. */
struct writer {
	struct explanation *e;
	struct arena *arena;
	bool has_one_file; /* all the code that has run is in it */
	struct line *lines;
	size_t count, capacity;
	size_t step, last_step; /* the first line of the step that is being written, and of the one before it */
	bool is_last_plain;     /* that one is the first arrival of the row's message */
};

/* ---- lines -------------------------------------------------------------------------- */

/* Adds a line to the step that is being written. */
static void
add_line(struct writer *w, const char *text, const char *place)
{
	ARRAY_GROW(w->lines, w->count, w->capacity);
	w->lines[w->count++] = (struct line){.text = text, .place = place};
}

/* Returns whether the lines of the step that is being written are those of the step before it. */
static bool
repeats_last_step(const struct writer *w)
{
	const size_t count = w->count - w->step;

	if (w->step - w->last_step != count)
		return false;
	for (const struct line *line = w->lines + w->step; line < w->lines + w->count; line++)
		if (strcmp(line->text, (line - count)->text) != 0 || strcmp(line->place, (line - count)->place) != 0)
			return false;
	return true;
}

/* Plain steps that have changed the same share their lines, as "n0, n2: term = 2, was 1". */
static void
end_step(struct writer *w, const char *who, bool is_plain)
{
	if (w->count == w->step)
		return;
	if (is_plain && w->is_last_plain && repeats_last_step(w)) {
		w->lines[w->last_step].who = words_join(w->arena, w->lines[w->last_step].who, ", ", who);
		w->count = w->step;
		return;
	}
	w->lines[w->step].who = who;
	w->last_step = w->step;
	w->step = w->count;
	w->is_last_plain = is_plain;
}

/* Returns the lines, and begins anew. */
static const struct explanation_change *
take_lines(struct writer *w)
{
	const struct explanation_change *next = NULL;

	for (size_t i = w->count; i-- > 0;) {
		const struct line *line = &w->lines[i];
		struct explanation_change *change = arena_alloc(w->arena, sizeof(*change));
		const char *text = line->who != NULL ? arena_printf(w->arena, "%s: %s", line->who, line->text)
						     : arena_printf(w->arena, "    %s", line->text);

		*change = (struct explanation_change){text, *line->place != '\0' ? line->place : NULL, next};
		next = change;
	}
	w->count = w->step = w->last_step = 0;
	w->is_last_plain = false;
	return next;
}

/*
 * Returns "node.c:12, 14" for "node.c:12" and "node.c:14". Returns NULL if two changes cannot share a line. One that
 * several lines have made shares only with its like.
 */
static const char *
join_places(struct arena *arena, const char *places, const char *place)
{
	const size_t file = strcspn(place, ":") + 1;
	const char *last = strrchr(places, ' ') != NULL ? strrchr(places, ' ') + 1 : places + MIN(file, strlen(places));

	if (*places == '\0' || *place == '\0' || file > strlen(place) || strchr(place + file, ',') != NULL)
		return strcmp(places, place) == 0 ? places : NULL;
	if (strncmp(places, place, file) != 0)
		return NULL;
	return strcmp(last, place + file) == 0 ? places : arena_printf(arena, "%s, %s", places, place + file);
}

/* Returns the places without their file, if that can only be the one of the rows. */
static const char *
shortest(const struct writer *w, const char *places)
{
	return w->has_one_file ? places + strcspn(places, ":") : places;
}

/* Adds one line with the changes from `*next` on. Its place gets the file and the function if there is room. */
static void
add_packed(struct writer *w, size_t margin, const struct value *changes, size_t *next)
{
	const struct value *first = evidence_item(changes, (*next)++);
	const char *text = evidence_text(first, "text"), *places = evidence_text(first, "place");
	const char *function = evidence_text(first, "function"), *whole;
	const size_t room = COLUMNS - MIN(margin + strlen(":   "), COLUMNS);

	for (; *next < evidence_length(changes); ++*next) {
		const struct value *change = evidence_item(changes, *next);
		const char *longer = words_join(w->arena, text, "; ", evidence_text(change, "text"));
		const char *joined = join_places(w->arena, places, evidence_text(change, "place"));

		if (joined == NULL || strlen(longer) + strlen(shortest(w, joined)) > room)
			break;
		text = longer;
		places = joined;
		function = strcmp(function, evidence_text(change, "function")) == 0 ? function : "";
	}
	whole = *function != '\0' ? words_join(w->arena, function, ", ", places) : places;
	if (strlen(text) + strlen(whole) <= room)
		add_line(w, text, whole);
	else
		add_line(w, text, strlen(text) + strlen(places) <= room ? places : shortest(w, places));
}

/* Adds at most so many lines with the changes of a step, and counts the rest. */
static void
add_changes(struct writer *w, const struct value *step, const char *who, size_t max)
{
	const struct value *changes = evidence_field(step, "changed");
	size_t next = 0, more;

	for (size_t line = 0; next < evidence_length(changes) && line < max; line++)
		add_packed(w, strlen(line == 0 ? who : "  "), changes, &next);
	more = evidence_length(changes) - next + (size_t)evidence_number(step, "more");
	if (more > 0 && next > 0)
		w->lines[w->count - 1].text =
		    arena_printf(w->arena, "%s; and %zu more", w->lines[w->count - 1].text, more);
}

/* ---- who has made a change, and when -------------------------------------------------- */

/* Returns the other inputs that a step may have worked on, as "row 9 or a timer", or NULL. */
static const char *
others_of(const struct writer *w, const struct placed_step *p)
{
	const struct value *ids = evidence_field(p->step, "or-after");
	const struct transcript *t = &w->e->transcript;
	const size_t count = evidence_length(ids) + (size_t)evidence_number(p->step, "or-earlier");
	const char *others = NULL;

	for (size_t i = 0; i < evidence_length(ids) && count <= OTHER_ROWS; i++) {
		const struct trace_message *m = state_places_message(t->trace, evidence_item(ids, i));
		const size_t row = m != NULL ? transcript_entry(t, m)->row : 0;

		others =
		    words_join(w->arena, others, " or ", row != 0 ? arena_printf(w->arena, "row %zu", row) : "init");
	}
	if (count > OTHER_ROWS)
		others = arena_printf(w->arena, "%zu earlier messages", count);
	if (value_get(p->step, "or-timer") != NULL)
		others = words_join(w->arena, others, " or ", "a timer");
	return others;
}

/* A step that does not stand under its own row names that. */
static const char *
occasion_of(const struct writer *w, const struct placed_step *p)
{
	const struct transcript *t = &w->e->transcript;
	const size_t number = p->row != STATE_NO_ROW ? w->e->rows[p->row].shown->number : 0;
	const char *row = p->row != p->under ? arena_printf(w->arena, "row %zu", number) : NULL;

	if (p->role == ROLE_TIMER)
		return "on a timer";
	if (p->role == ROLE_RESTART)
		return t->rows[number].kind != TRANSCRIPT_RESTART || row != NULL ? "after its restart" : NULL;
	if (p->role != ROLE_REPLY)
		return row != NULL ? words_join(w->arena, "for", " ", row) : NULL;
	return words_join(w->arena,
	    t->rows[number].message_count > 1
		? arena_printf(w->arena, "at %s's reply", trace_name(t->trace, p->message->src))
		: "at the reply",
	    " in ", row);
}

/* Returns "n0", "n0 for row 13 at 1.187 s" or "n0 at the reply, 9 more times until 2.000 s". */
static const char *
who_of(const struct writer *w, const struct placed_step *p)
{
	const char *who = words_join(w->arena, p->node, " ", occasion_of(w, p)), *others = others_of(w, p);
	const char *time = words_time(w->arena, p->time_ns);
	const bool is_later =
	    p->row != p->under && strcmp(time, words_time(w->arena, w->e->rows[p->under].time_ns)) != 0;

	if (p->times > 1)
		who = arena_printf(
		    w->arena, "%s, %zu %stimes until %s", who, p->times, p->role == ROLE_TIMER ? "" : "more ", time);
	else if (p->time_ns >= 0 && (p->is_repeat || p->role == ROLE_TIMER || is_later))
		who = arena_printf(w->arena, "%s at %s", who, time);
	return others != NULL ? arena_printf(w->arena, "%s (for this or %s)", who, others) : who;
}

/* ---- the rows ----------------------------------------------------------------------- */

/* Only a peer's message can be meant to change something. A bare question, a bare reply and one that is passed on are
 * not. */
static bool
brings_news(const struct transcript *t, const struct placed_step *p)
{
	bool has_fields = false;

	if ((p->role != ROLE_REQUEST && p->role != ROLE_REPLY) ||
	    t->trace->endpoints[p->message->src].kind != ENDPOINT_NODE)
		return false;
	for (size_t i = 0; i < trace_field_count(p->message); i++)
		has_fields |= !trace_is_envelope(trace_field_name(p->message, i)->text);
	if (p->role == ROLE_REPLY)
		return has_fields && value_get(p->step, "sent") == NULL;
	return has_fields || transcript_entry(t, p->message)->reply == NULL;
}

static void
write_step(struct writer *w, const struct placed_step *p)
{
	const char *who = who_of(w, p), *quiet = evidence_text(p->step, "quiet");

	add_changes(w, p->step, who, SIZE_MAX);
	if (*quiet != '\0' && brings_news(&w->e->transcript, p))
		add_line(w, quiet, "");
	end_step(w, who, p->role == ROLE_REQUEST && strcmp(who, p->node) == 0);
}

/* Returns whether a node has got a message of this row, or its reply, while eddy did not watch. */
static bool
is_unwatched(const struct transcript *t, const struct transcript_row *row, const struct number_map *watched)
{
	for (size_t i = 0; i < 2 * row->message_count; i++) {
		const struct trace_message *m =
		    i % 2 == 0 ? &row->message[i / 2] : transcript_entry(t, &row->message[i / 2])->reply;

		if (m != NULL && m->copies > 0 && t->trace->endpoints[m->dest].kind == ENDPOINT_NODE &&
		    !number_map_has(watched, (uint64_t)m->id))
			return true;
	}
	return false;
}

/* Repetitions after the last row do not count. */
static void
write_unwatched(struct writer *w, size_t number, const struct number_map *watched)
{
	const struct explanation *e = w->e;
	size_t row = number;

	while (row != 0 && !is_unwatched(&e->transcript, &e->transcript.rows[row], watched))
		row = e->slice.next[row];
	if (row == 0 || (!e->is_whole && row > e->slice.rows[e->slice.count - 1].number))
		return;
	add_line(w, row == number ? "this row may have more changes" : "its repetitions may have more changes", "");
	end_step(w, "not watched", false);
}

/* `ids` has those of the messages that were watched, or is NULL if the file does not tell. */
static void
write_rows(struct writer *w, const struct placed_steps *steps, const struct value *ids)
{
	const struct placed_step *p = steps->items;
	struct number_map watched = {0};

	for (size_t i = 0; i < evidence_length(ids); i++)
		if (evidence_item(ids, i)->type == VALUE_INT)
			number_map_add(&watched, (uint64_t)evidence_item(ids, i)->integer, 0);
	for (size_t i = 0; i < w->e->row_count; i++) {
		if (ids != NULL && w->e->rows[i].shown != NULL)
			write_unwatched(w, w->e->rows[i].shown->number, &watched);
		for (; p < steps->items + steps->count && p->under == i; p++)
			if (p->times > 0)
				write_step(w, p);
		w->e->rows[i].changes = take_lines(w);
	}
	number_map_free(&watched);
}

/* ---- the needs ---------------------------------------------------------------------- */

/* Returns the step in which the message of a need, or its last copy, has arrived. NULL: none is known. */
static const struct placed_step *
arrival_of(const struct trace *trace, const struct placed_steps *steps, const struct need *need)
{
	const struct placed_step *last = NULL;

	for (const struct placed_step *p = steps->items; p < steps->items + steps->count; p++) {
		if (p->message != need->message || p->role == ROLE_SENDS)
			continue;
		if (need->kind != NEED_DOUBLED)
			return p;
		if (last != NULL && p->time_ns >= trace_last_arrival(trace, p->message))
			return p;
		last = p;
	}
	return NULL;
}

/* What a release lets arrive stands under the hold or the copy. */
static void
write_need(struct writer *w, const struct placed_steps *steps, struct need *need)
{
	const struct placed_step *p = need->message != NULL && need->kind != NEED_RELEASED
					  ? arrival_of(w->e->transcript.trace, steps, need)
					  : NULL;
	const bool is_late = need->kind != NEED_OPERATION && need->kind != NEED_RESTART;
	const char *who;

	if (p == NULL)
		return;
	who = is_late ? words_join(w->arena, "when it arrives", ", ", p->node) : p->node;
	if (others_of(w, p) != NULL)
		who = arena_printf(w->arena, "%s (for this or %s)", who, others_of(w, p));
	add_changes(w, p->step, who, NEED_LINES);
	if (is_late && *evidence_text(p->step, "quiet") != '\0')
		add_line(w, evidence_text(p->step, "quiet"), "");
	end_step(w, who, false);
	need->changes = take_lines(w);
}

/* ---- all of them -------------------------------------------------------------------- */

static bool
has_one_file(const struct value *files)
{
	size_t count = 0;

	for (size_t i = 0; i < evidence_length(files); i++)
		count += evidence_length(evidence_field(evidence_item(files, i), "lines")) > 0;
	return count == 1;
}

void
state_rows_attach(struct explanation *e, const struct value *source)
{
	struct writer w = {.e = e, .arena = &e->arena, .has_one_file = has_one_file(value_get(source, "files"))};
	struct placed_steps steps;

	e->state_note = words_join(
	    &e->arena, evidence_text(source, "limit"), " ", e->is_whole ? evidence_text(source, "minor-limit") : NULL);
	if (evidence_length(value_get(source, "changes")) == 0)
		return;
	steps = state_places_find(e, value_get(source, "changes"));
	write_rows(&w, &steps, value_get(source, "watched"));
	for (size_t i = 0; i < e->needs.count; i++)
		write_need(&w, &steps, &e->needs.items[i]);
	free(w.lines);
}
