/* Goes through the steps by the messages that they got and sent. */
#include "code_ran.h"

#include <stdlib.h>

#include "array.h"
#include "code_order.h"
#include "harness/value/digest.h"

#define ROWS_MAX 8 /* that are named for a function */

/* Which functions are listed, from the most to the fewest. */
enum extent {
	WITH_START,
	IN_ROWS,
	IN_CITED_ROWS,
	ACTIVE_IN_CITED_ROWS, /* they have changed the state or sent a message */
};

struct gathering {
	const struct episodes *all;
	const struct slice *slice; /* NULL: everything counts */
	const bool *is_cited;      /* by the numbers of rows; NULL without a slice */
	enum extent extent;
	struct code_listing listing;
	struct use {
		const struct code_line *line;
		size_t row;
	} * uses; /* one for each function and row */
	size_t use_count, use_capacity;
	struct number_map known; /* the keys of those */
	bool is_partial;         /* a step was too long to watch it all */
};

/* ---- what has run ------------------------------------------------------------------- */

/* Returns the number under which a message is shown, or 0. */
static size_t
row_of(const struct gathering *g, const struct trace_message *m)
{
	const size_t row = transcript_entry(g->all->transcript, m)->row;

	return g->slice != NULL ? g->slice->shown_as[row] : row;
}

/* The row 0 stands for none. Outside of the rows, a screen lists no statement without a function. */
static void
note_line(struct gathering *g, const struct code_line *line, size_t row, bool is_start)
{
	const uint64_t key = digest_number(
	    digest_number(digest_number(1, (uintptr_t)line->function), row), (uint64_t)execution_head(line));

	if (g->slice != NULL && (line->function->is_copied || (is_start && line->function->first == 0)))
		return;
	code_listing_mark(&g->listing, line)->matters |= g->extent == IN_CITED_ROWS && g->is_cited[row];
	if (row != 0 && (*number_map_add(&g->known, key, 0))++ == 0) {
		ARRAY_GROW(g->uses, g->use_count, g->use_capacity);
		g->uses[g->use_count++] = (struct use){line, row};
	}
}

static void
note_step(struct gathering *g, const struct code_step *step, size_t row)
{
	for (size_t i = step->first; i < step->end; i++)
		note_line(g, g->all->execution->visits[i].line, row, step->turn.is_start);
	if (g->extent == ACTIVE_IN_CITED_ROWS && g->is_cited[row])
		code_listing_note_changes(&g->listing, step);
	g->is_partial |= step->turn.visits + (step->end - step->first) >= EXECUTION_TURN_VISITS;
}

/* The line that has sent a message says so for the first row that is shown. */
static void
note_sending(struct gathering *g, const struct trace_message *m, size_t row)
{
	const struct execution *x = g->all->execution;
	const struct sender *sender = &g->all->senders[m - x->trace->messages];
	const struct code_stack *stack = &execution_sending(x, m)->stack;
	struct code_mark *mark;

	note_step(g, &x->steps[sender->step], row);
	for (size_t i = 0; i < stack->count; i++) {
		const struct code_line *frame = stack->frames[i];

		note_line(g, frame, row, false);
		if (g->extent == ACTIVE_IN_CITED_ROWS && g->is_cited[row] && !execution_is_plumbing(frame) &&
		    !frame->function->is_copied)
			code_listing_mark(&g->listing, frame)->matters = true;
	}
	if (g->slice == NULL || row != transcript_entry(g->all->transcript, m)->row || m->sent_ns < 0 ||
	    sender->line->function->is_copied)
		return;
	mark = code_listing_mark(&g->listing, sender->line);
	mark->matters |= g->is_cited[row];
	if (mark->label == NULL || slice_is_witness(g->slice, row))
		mark->label = episode_sending_label(g->all, m);
}

static struct gathering
gather(const struct episodes *all, const struct slice *slice, const bool *is_cited, enum extent extent)
{
	struct execution *x = all->execution;
	struct gathering g = {
	    .all = all, .slice = slice, .is_cited = is_cited, .extent = extent, .listing.execution = x};
	bool *has_sent = arena_zero(&x->arena, x->step_count + 1);

	for (size_t i = 0; i < x->trace->message_count; i++) {
		const size_t row = row_of(&g, &x->trace->messages[i]);

		has_sent[all->senders[i].step] = true;
		if (all->senders[i].line != NULL && (row != 0 || slice == NULL))
			note_sending(&g, &x->trace->messages[i], row);
	}
	for (size_t i = 1; i <= x->step_count; i++) {
		const struct code_turn *turn = &x->steps[i].turn;
		const size_t row = turn->after != NULL ? row_of(&g, turn->after) : 0;

		if (row != 0 || slice == NULL ||
		    (turn->is_start ? extent == WITH_START : turn->after == NULL && !has_sent[i]))
			note_step(&g, &x->steps[i], row);
	}
	if (extent >= IN_CITED_ROWS)
		code_listing_keep_what_matters(&g.listing);
	return g;
}

/* Returns for each row whether it is a witness, or is named below the rows. */
static const bool *
cited_rows(struct arena *arena, const struct explanation *e)
{
	const struct transcript *t = &e->transcript;
	const size_t *shown_as = e->slice.shown_as;
	bool *is_cited = arena_zero(arena, (t->count + 1) * sizeof(*is_cited));

	for (size_t i = 0; i < e->slice.count; i++)
		is_cited[e->slice.rows[i].number] = e->slice.rows[i].is_witness;
	for (const struct need *need = e->needs.items; need < e->needs.items + e->needs.count; need++)
		is_cited[shown_as[need->message != NULL ? transcript_entry(t, need->message)->row : need->row]] = true;
	if (e->trail.message != NULL)
		is_cited[shown_as[transcript_entry(t, e->trail.message)->row]] = true;
	if (e->cause != NULL && e->cause->parting.row <= t->count)
		is_cited[shown_as[e->cause->parting.row]] = true;
	is_cited[0] = false;
	return is_cited;
}

/* ---- the text ----------------------------------------------------------------------- */

static int
by_place(const void *first, const void *second)
{
	const struct passage *a = first, *b = second;
	const size_t file = a->line->function->file->number, other = b->line->function->file->number;

	return file != other ? (file > other) - (file < other) : (a->first > b->first) - (a->first < b->first);
}

static int
by_row(const void *first, const void *second)
{
	const struct use *a = first, *b = second;

	return (a->row > b->row) - (a->row < b->row);
}

/* A passage has the name of its outermost function. The uses are in the order of their rows. */
static void
write_heading(struct buffer *to, const struct gathering *g, const struct passage *p)
{
	const struct code_line *named = p->outer;
	const char *rows = NULL;
	size_t count = 0, last = 0;

	for (size_t i = 0; i < g->use_count; i++) {
		const struct use *use = &g->uses[i];

		if (!passage_has(p, use->line) || use->row == last)
			continue;
		if (count++ < ROWS_MAX)
			rows = words_join(&g->all->execution->arena, rows, ", ",
			    arena_printf(&g->all->execution->arena, "%zu", use->row));
		last = use->row;
	}
	buffer_printf(to, "%s (%s:%d) ran", named->function->name, named->function->file->name, execution_head(named));
	if (count > 0)
		buffer_printf(to, " at row%s %s%s", count > 1 ? "s" : "", rows, count > ROWS_MAX ? " and more" : "");
	buffer_append_string(to, ":\n");
}

static void
sort_by_place(struct code_listing *l)
{
	if (l->count > 0)
		qsort(l->passages, l->count, sizeof(*l->passages), by_place);
}

static void
write_functions(struct buffer *to, struct gathering *g, const char *gap)
{
	struct code_listing *l = &g->listing;

	if (g->use_count > 0)
		qsort(g->uses, g->use_count, sizeof(*g->uses), by_row);
	for (size_t i = 0; i < l->count; i++) {
		buffer_append_string(to, gap);
		write_heading(to, g, &l->passages[i]);
		code_listing_write(to, l, &l->passages[i]);
	}
	code_listing_write_legend(to, g->is_partial, l->has_dot);
}

/* `length` is that of all functions that ran in the rows. */
static void
write_introduction(struct buffer *to, const struct gathering *g, size_t length)
{
	const bool has_stars = g->all->execution->visit_count > 0;

	if (g->extent >= IN_CITED_ROWS)
		buffer_printf(to,
		    "The functions that ran have %zu lines. eddy why --code ROW prints the functions for one row.\n",
		    length);
	if (g->listing.count == 0)
		return;
	if (g->extent == ACTIVE_IN_CITED_ROWS)
		buffer_append_string(
		    to, "These changed the state or sent a message in the rows that the explanation cites");
	else if (g->extent == IN_CITED_ROWS)
		buffer_append_string(to, "These ran in the rows that the explanation cites");
	else
		buffer_append_string(to, has_stars ? "The functions that ran" : "The functions that sent the rows");
	buffer_append_string(to, has_stars ? ", with * before each line that any node ran:\n" : ":\n");
}

void
code_ran_write_rows(
    struct buffer *to, const struct episodes *all, const struct explanation *e, const struct code_line *deciding)
{
	const bool *is_cited = cited_rows(&all->execution->arena, e);
	struct gathering g = gather(all, &e->slice, is_cited, WITH_START);
	size_t length = 0;

	while (code_listing_length(&g.listing) > CODE_LISTING_LINES && g.extent != ACTIVE_IN_CITED_ROWS) {
		if (g.extent == IN_ROWS)
			length = code_listing_length(&g.listing);
		g = gather(all, &e->slice, is_cited, g.extent + 1);
	}
	sort_by_place(&g.listing);
	code_order(&g.listing, deciding);
	write_introduction(to, &g, length);
	if (g.listing.count > 0)
		write_functions(to, &g, "");
}

void
code_ran_write_all(struct buffer *to, const struct episodes *all)
{
	struct gathering g = gather(all, NULL, NULL, WITH_START);

	sort_by_place(&g.listing);
	write_functions(to, &g, "\n");
}
