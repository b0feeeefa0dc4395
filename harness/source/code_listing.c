/* Lists source code, with marks, values and labels beside its lines. */
#include "code_listing.h"

#include <sys/param.h>

#include <stdlib.h>

#include "harness/explain/words.h"
#include "last_pass.h"

#define COLUMNS   110 /* a label that would go beyond them gets a line of its own */
#define CONTEXT   2   /* folding keeps at least so many lines around one that ran */
#define WAITS_MAX 3
#define NAMES_MAX 20 /* of the functions that lie deeper */
#define ROWS_MAX  8  /* that are named for a function */

#define CALLBACK_MARK '~'

static const char other_marks[PASSAGE_OTHERS] = {'+', 'x', 'o'};

/* Returns a line with its number. It has no column for stars if the language does not tell what ran. */
static const char *
line_words(struct execution *x, const struct code_file *file, int number, char mark, int margin)
{
	const char *text = code_unindented(file->lines[number]);
	const char column[] = {mark == ' ' && execution_is_codeless(x, file, number) ? '.' : mark, ' ', '\0'};

	return arena_printf(&x->arena, " %4d %s|%*s%s", number, x->visit_count > 0 ? column : "",
	    *text != '\0' ? 1 + code_indentation(file->lines[number]) - margin : 0, "", text);
}

/* ---- a passage -------------------------------------------------------------------- */

/* A line of a passage. */
struct listed {
	int distance; /* from the nearest one that ran */
	char mark;
	const char *values, *label;
};

/* The numbers of a piece of the outline, as offsets in the listing. */
struct piece {
	size_t start, code, anchor, code_end, end;
};

static int
length_of(const struct passage *p)
{
	return p->last - p->first + 1;
}

/* Marks the lines that an episode has run, unless they have a mark. */
static void
mark_lines(struct execution *x, const struct passage *p, struct listed *lines, const struct episode *e, char mark)
{
	const struct episode_lines ran = episode_lines(x, e);
	const char **values = last_pass_values(x, e->visits, e->count);

	for (size_t j = 0; j < ran.count; j++)
		for (int i = 0; i < length_of(p) && passage_has(p, ran.items[j]); i++)
			lines[i].distance = MIN(lines[i].distance, abs(p->first + i - ran.items[j]->number));
	for (int i = 0; i < length_of(p); i++)
		if (lines[i].distance == 0 && lines[i].mark == ' ')
			lines[i].mark = mark;
	for (size_t i = 0; i < e->count; i++) {
		const struct code_line *line = x->visits[e->visits[i]].line;

		if (values[i] != NULL && passage_has(p, line) && lines[line->number - p->first].mark == mark)
			lines[line->number - p->first].values = values[i];
	}
	if (passage_has(p, e->anchor) && lines[e->anchor->number - p->first].mark == mark)
		lines[e->anchor->number - p->first].label = e->label;
}

/* Returns whether an episode has run any line of a function. */
static bool
has_entered(const struct execution *x, const struct episode *e, const struct code_function *function)
{
	for (size_t i = 0; i < e->count; i++)
		if (x->visits[e->visits[i]].line->function == function)
			return true;
	return false;
}

/* A callback stands inside the function that hands it over, but runs in a step of its own. */
static void
mark_callbacks(const struct execution *x, const struct passage *p, struct listed *lines)
{
	for (const struct code_line *line = p->line->function->file->known; line != NULL; line = line->next)
		if (line->function->first > p->first && passage_has(p, line) &&
		    lines[line->number - p->first].mark == ' ' && execution_has_run(x, p->episode->node, line) &&
		    !has_entered(x, p->episode, line->function))
			lines[line->number - p->first] = (struct listed){.mark = CALLBACK_MARK};
}

/* Returns the lines from the passage's first on. The head of a function counts as run, with its decorators. */
static struct listed *
list_lines(struct execution *x, const struct passage *p)
{
	struct listed *lines = arena_zero(&x->arena, (size_t)length_of(p) * sizeof(*lines));
	int head = 0;

	while (p->first + head < p->last && *code_unindented(p->line->function->file->lines[p->first + head]) == '@')
		head++;
	for (int i = 0; i < length_of(p); i++)
		lines[i] = (struct listed){.distance = MAX(i - head, 0), .mark = ' '};
	mark_lines(x, p, lines, p->episode, '*');
	for (size_t i = 0; i < p->other_count; i++)
		mark_lines(x, p, lines, p->others[i], other_marks[i]);
	mark_callbacks(x, p, lines);
	return lines;
}

/* Returns the distance beyond which lines are folded: the largest one at which the passage is not too long. */
static int
context_of(const struct passage *p, const struct listed *lines)
{
	int context = CONTEXT;

	for (; context < PASSAGE_LINES; context++) {
		int height = 0;

		for (int i = 0; i < length_of(p); i++)
			height += lines[i].distance <= context + 1;
		if (height > PASSAGE_LINES)
			break;
	}
	return context;
}

static int
margin_of(const struct passage *p)
{
	const char **lines = p->line->function->file->lines;
	int margin = INT32_MAX;

	for (int number = p->first; number <= p->last; number++)
		if (*code_unindented(lines[number]) != '\0')
			margin = MIN(margin, code_indentation(lines[number]));
	return margin;
}

static void
write_line(struct buffer *to, struct execution *x, const struct passage *p, int number, struct listed line)
{
	const char *label = line.label;
	const char *text = line_words(x, p->line->function->file, number, line.mark, margin_of(p));

	text = words_join(&x->arena, text, "  => ", line.values);
	if (label != NULL && strlen(text) + strlen("  <- ") + strlen(label) > COLUMNS)
		buffer_printf(to, "%s\n%*s ^ %s\n", text, (int)strcspn(text, "|") + 1, "", label);
	else
		buffer_printf(to, "%s\n", words_join(&x->arena, text, "  <- ", label));
}

/* Returns whether a line has got a dot. It sets the piece's `anchor` and `code_end`. */
static bool
write_lines(struct buffer *to, struct execution *x, const struct passage *p, struct piece *piece)
{
	const struct listed *lines = list_lines(x, p);
	const int context = context_of(p, lines);
	bool has_dot = false, has_callback = false;

	for (int i = 0; i < length_of(p); i++) {
		int folded = 0;

		if (p->first + i <= p->line->number)
			piece->anchor = to->length;
		while (i + folded < length_of(p) && lines[i + folded].distance > context)
			folded++;
		if (folded > CONTEXT) {
			buffer_printf(to, "      %s| ... %d lines\n", x->visit_count > 0 ? "  " : "", folded);
			i += folded - 1;
		} else {
			write_line(to, x, p, p->first + i, lines[i]);
			has_dot |=
			    lines[i].distance > 0 && execution_is_codeless(x, p->line->function->file, p->first + i);
			has_callback |= lines[i].mark == CALLBACK_MARK;
		}
	}
	piece->code_end = to->length;
	if (has_callback)
		buffer_printf(to,
		    CODE_LISTING_LEGEND "%c are those of an inner function, and ran in another step of %s.\n",
		    CALLBACK_MARK, trace_name(x->trace, p->episode->node));
	return has_dot;
}

/* Only the first step gets a stack that has nothing but a handler and plumbing. */
static void
write_stack(struct buffer *to, struct execution *x, const struct episode *e, bool is_first)
{
	size_t own = 0;

	for (size_t i = 0; e->stack != NULL && i < e->stack->count; i++)
		own += !e->stack->frames[i]->function->is_copied &&
		       (is_first || !execution_is_plumbing(e->stack->frames[i]));
	if (own < 2)
		return;
	buffer_printf(to, "The stack of %s %s:\n", trace_name(x->trace, e->node), e->occasion);
	for (struct code_line *const *frame = e->stack->frames; frame < e->stack->frames + e->stack->count; frame++)
		if (!(*frame)->function->is_copied)
			buffer_printf(to, "    %s (%s)\n", (*frame)->function->name, execution_place(x, *frame));
	if (e->stack->count == EXECUTION_FRAMES)
		buffer_append_string(to, "    ...\n");
}

static void
write_heading(struct buffer *to, struct execution *x, const struct passage *p, bool is_first)
{
	if (!is_first && p[-1].point == p->point) {
		buffer_append_string(to, "and");
	} else if (p->is_shared) {
		buffer_append_string(to, "The first stack is also");
	} else {
		if (is_first || p->line == p->episode->anchor)
			write_stack(to, x, p->episode, is_first);
		buffer_printf(to, "%s ran %s %s,", trace_name(x->trace, p->episode->node),
		    x->visit_count > 0 ? "the lines with *" : "the marked line", p->episode->occasion);
	}
	buffer_printf(to, " in %s (%s):\n", p->line->function->name, execution_place(x, p->line));
}

static void
write_names(struct buffer *to, const struct passages *all)
{
	size_t count = 0;

	for (size_t i = 0; i < all->count; i++)
		if (all->items[i].is_only_named && count++ < NAMES_MAX)
			buffer_printf(to, "%s%s", count == 1 ? "These steps also ran " : ", ",
			    all->items[i].line->function->name);
	if (count > NAMES_MAX)
		buffer_printf(to, " and %zu more", count - NAMES_MAX);
	if (count > 0)
		buffer_append_string(to, ".\n");
}

/* ---- the outline -------------------------------------------------------------------- */

static struct piece
piece_without_code(size_t start, size_t end)
{
	return (struct piece){.start = start, .code = end, .anchor = end, .code_end = end, .end = end};
}

static void
write_numbers(struct buffer *outline, const char *role, const struct buffer *listing, struct piece piece)
{
	const size_t offsets[] = {piece.start, piece.code, piece.anchor, piece.code_end, piece.end};

	buffer_append_string(outline, role);
	for (size_t i = 0, at = 0, line = 0; i < sizeof(offsets) / sizeof(offsets[0]); i++) {
		for (; at < offsets[i]; at++)
			line += listing->bytes[at] == '\n';
		buffer_printf(outline, "\t%zu", line);
	}
}

static void
write_step(struct buffer *outline, struct execution *x, const struct episode *e, const struct code_line *line)
{
	buffer_printf(outline, "\t%s %s\t%s (%s)\n", trace_name(x->trace, e->node), e->occasion, line->function->name,
	    execution_place(x, line));
}

/* Returns how many passages it takes to show the line of a failure that is in one step. */
static size_t
count_needed(const struct passages *all)
{
	const struct passage *first = all->items;

	for (size_t i = 0; i < all->count && first->point->weight == WEIGHT_EXACT && first[i].point == first->point;
	     i++)
		if (first[i].line == first->episode->anchor)
			return i + 1;
	return 0;
}

/* The first one that is only named gets the line with all their names, which begins at `start`. */
static void
outline_names(
    struct buffer *outline, struct execution *x, const struct passages *all, const struct buffer *listing, size_t start)
{
	for (const struct passage *p = all->items; p < all->items + all->count; p++) {
		if (!p->is_only_named)
			continue;
		write_numbers(outline, "named", listing, piece_without_code(start, listing->length));
		write_step(outline, x, p->episode, p->line);
		start = listing->length;
	}
}

static void
outline_passage(struct buffer *outline, struct execution *x, const struct passage *p, const char *role,
    const struct buffer *listing, struct piece piece)
{
	write_numbers(outline, role, listing, piece);
	write_step(outline, x, p->episode, p->line);
	for (size_t k = 0; k < p->other_count; k++) {
		const struct episode *other = p->others[k];

		write_numbers(outline, "also", listing, piece_without_code(piece.end, piece.end));
		write_step(outline, x, other, passage_has(p, other->anchor) ? other->anchor : p->line);
	}
}

/* ---- all passages ------------------------------------------------------------------- */

void
code_listing_write(struct buffer *to, struct buffer *outline, struct execution *x, const struct passages *all)
{
	const size_t needed = count_needed(all);
	bool has_dot = false, is_partial = false;
	size_t start;

	for (size_t i = 0; i < all->count; i++) {
		const struct passage *p = &all->items[i];
		struct piece piece = {.start = to->length};

		if (p->is_only_named)
			continue;
		write_heading(to, x, p, i == 0);
		piece.code = piece.anchor = to->length;
		has_dot |= write_lines(to, x, p, &piece);
		for (size_t k = 0; k < MIN(p->other_count, PASSAGE_OTHERS) && x->visit_count > 0; k++)
			buffer_printf(to, CODE_LISTING_LEGEND "%c ran in another step: at %s %s.\n", other_marks[k],
			    trace_name(x->trace, p->others[k]->node), p->others[k]->occasion);
		piece.end = to->length;
		outline_passage(outline, x, p, i < needed ? "needed" : "function", to, piece);
		is_partial |= p->episode->is_partial;
	}
	start = to->length;
	write_names(to, all);
	outline_names(outline, x, all, to, start);
	start = to->length;
	if (is_partial)
		buffer_append_string(
		    to, "A step was too long to watch it all, so lines without a star may have run, too.\n");
	if (has_dot)
		buffer_append_string(
		    to, CODE_LISTING_DOT_LEGEND "has no code of its own, so eddy cannot tell whether it ran.\n");
	write_numbers(outline, "note", to, piece_without_code(start, to->length));
	buffer_append_string(outline, "\t\t\n");
}

/* ---- where strands wait ------------------------------------------------------------- */

/* Returns "node.go:32 in learn, from node.go:61 in handle". */
static const char *
wait_words(struct execution *x, const struct strand *strand)
{
	const struct code_stack *stack = &strand->wait;
	const struct code_file *file = stack->frames[0]->function->file;
	const char *words = NULL;
	size_t i = 0;

	while (stack->frames[i] != execution_wait(strand))
		i++;
	for (size_t j = 0; j < MIN(stack->count, MAX(i, 1) + 1); j++)
		if (j == 0 || j >= i)
			words = words_join(&x->arena, words, ", from ",
			    arena_printf(&x->arena, "%s in %s",
				execution_place(x, stack->frames[j]) +
				    (j > 0 && stack->frames[j]->function->file == file ? strlen(file->name) : 0),
				stack->frames[j]->function->name));
	return words;
}

static void
count_wait(struct execution *x, const struct strand *strand, struct value_table *places, struct number_map *counts)
{
	++*number_map_add(counts, value_table_add(places, value_string(&x->arena, wait_words(x, strand))), 0);
}

/* All that wait for a lock come first, in the order in which they began to wait. Then come the oldest of the others. */
void
code_listing_write_waits(struct buffer *to, struct execution *x)
{
	struct value_table places = {0}; /* in the reverse order */
	struct number_map counts = {0};
	size_t others, shown;
	int node = -1;

	for (const struct strand *s = x->strands; s != NULL; s = s->next) {
		if (execution_wait(s) == NULL)
			continue;
		node = s->node;
		if (!execution_waits_for_lock(s))
			count_wait(x, s, &places, &counts);
	}
	others = places.count;
	for (size_t i = x->step_count; i > 0; i--)
		if (x->steps[i].strand->last_step == i && execution_waits_for_lock(x->steps[i].strand))
			count_wait(x, x->steps[i].strand, &places, &counts);
	shown = MAX(WAITS_MAX, places.count - others);
	for (size_t i = 0; i < MIN(places.count, shown); i++) {
		const size_t place = places.count - 1 - i, count = (size_t)*number_map_add(&counts, place, 0);

		buffer_printf(to, "At %s, %s of %s wait%s at %s.", words_time(&x->arena, x->waits_ns),
		    words_count(&x->arena, count, x->strand_word), trace_name(x->trace, node), count == 1 ? "s" : "",
		    places.values[place]->text);
		if (i + 1 == shown && place > 0)
			buffer_printf(to, " Others wait at %s.", words_count(&x->arena, place, "more place"));
		buffer_append_char(to, '\n');
	}
}

/* ---- all functions ------------------------------------------------------------------ */

/* What is known of a line of a file. */
struct use {
	bool has_run;
	/* Only at the head of a function. */
	const struct code_line *last; /* that it has run */
	size_t rows[ROWS_MAX + 1];    /* the first ones, ascending, and 0 behind them */
};

static struct use *
uses_of(struct execution *x, const struct code_file *file)
{
	return execution_object(x, (uintptr_t)file, ((size_t)file->count + 1) * sizeof(struct use));
}

/* The message may be NULL. */
static void
note_use(const struct episodes *all, const struct code_line *line, const struct trace_message *m)
{
	struct use *uses = uses_of(all->execution, line->function->file), *head = &uses[execution_head(line)];
	size_t row = m != NULL ? transcript_entry(all->transcript, m)->row : 0;

	uses[line->number].has_run = true;
	if (head->last == NULL || head->last->number < line->number)
		head->last = line;
	for (size_t i = 0; i <= ROWS_MAX && row != 0 && row != head->rows[i]; i++) {
		const size_t other = head->rows[i];

		if (other == 0 || other > row) {
			head->rows[i] = row;
			row = other;
		}
	}
}

static void
note_step(const struct episodes *all, const struct code_step *step, const struct trace_message *m)
{
	for (size_t i = step->first; i < step->end; i++)
		note_use(all, all->execution->visits[i].line, m);
}

static void
write_file(struct buffer *to, struct execution *x, const struct code_file *file)
{
	const struct use *uses = uses_of(x, file);

	for (int number = 1, end = 0; number <= file->count; number++) {
		const struct use *use = &uses[number];

		if (use->last != NULL) {
			end = MAX(end, execution_end(use->last));
			buffer_printf(to, "\n%s (%s:%d) ran", use->last->function->name, file->name, number);
			if (use->rows[0] != 0)
				buffer_printf(to, " at row%s %zu", use->rows[1] != 0 ? "s" : "", use->rows[0]);
			for (size_t i = 1; i < ROWS_MAX && use->rows[i] != 0; i++)
				buffer_printf(to, ", %zu", use->rows[i]);
			buffer_append_string(to, use->rows[ROWS_MAX] != 0 ? " and more:\n" : ":\n");
		}
		if (number <= end)
			buffer_printf(to, "%s\n", line_words(x, file, number, use->has_run ? '*' : ' ', 0));
	}
}

void
code_listing_write_all(struct buffer *to, const struct episodes *all)
{
	struct execution *x = all->execution;

	for (size_t i = 1; i <= x->step_count; i++)
		note_step(all, &x->steps[i], x->steps[i].turn.after);
	for (size_t i = 0; i < x->trace->message_count; i++) {
		if (all->senders[i].line == NULL)
			continue;
		note_step(all, &x->steps[all->senders[i].step], &x->trace->messages[i]);
		for (size_t k = 0; k < x->sendings[i]->stack.count; k++)
			note_use(all, x->sendings[i]->stack.frames[k], &x->trace->messages[i]);
	}
	for (const struct code_file *file = x->files; file != NULL; file = file->next)
		write_file(to, x, file);
}
