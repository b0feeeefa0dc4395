/* Makes a listing for each episode, and moves each function to the last one that has it. */
#include "code_steps.h"

#include "code_order.h"
#include "harness/explain/words.h"
#include "last_pass.h"

struct step {
	const struct episode *episode;
	struct code_listing listing;
};

/* ---- choosing ----------------------------------------------------------------------- */

/* A library for nodes counts only if it has the anchor. */
static struct code_listing
listing_of(struct execution *x, const struct episode *e)
{
	const char **values = last_pass_values(x, e->visits, e->count);
	struct code_listing l = {.execution = x};
	struct code_mark *anchor = code_listing_mark(&l, e->anchor);

	anchor->label = e->label;
	anchor->matters = true;
	for (size_t i = e->stack != NULL ? e->stack->count : 0; i-- > 0;)
		if (!e->stack->frames[i]->function->is_copied)
			code_listing_mark(&l, e->stack->frames[i]);
	for (size_t i = 0; i < e->count; i++) {
		const struct code_line *line = x->visits[e->visits[i]].line;
		struct code_mark *mark;

		if (line->function->is_copied && line->function != e->anchor->function)
			continue;
		mark = code_listing_mark(&l, line);
		mark->values = values[i] != NULL ? values[i] : mark->values;
	}
	return l;
}

static void
note_changes(struct step *step)
{
	const struct execution *x = step->listing.execution;
	const struct episode *e = step->episode;

	for (size_t i = 0, number = 1; i < e->count && number <= x->step_count; number++) {
		if (x->steps[number].end > e->visits[i])
			code_listing_note_changes(&step->listing, &x->steps[number]);
		while (i < e->count && e->visits[i] < x->steps[number].end)
			i++;
	}
}

static bool
overlaps(const struct step *step, const struct passage *p)
{
	for (size_t i = 0; i < step->listing.count; i++)
		if (passage_has(&step->listing.passages[i], p->outer) ||
		    passage_has(p, step->listing.passages[i].outer))
			return true;
	return false;
}

/* Values stay behind: beside those of the other step, they would show a state that never existed. */
static void
hand_over(struct step *from, const struct passage *p, struct step *to)
{
	struct execution *x = from->listing.execution;
	const char *node = trace_name(x->trace, from->episode->node);

	for (int number = p->first; number <= p->last; number++) {
		const struct code_mark *old = code_listing_find(&from->listing, p, number);
		const bool is_new = code_listing_find(&to->listing, p, number) == NULL;
		const char *label = old != NULL ? old->label : NULL;
		struct code_mark *mark;

		if (old == NULL)
			continue;
		mark = code_listing_mark(&to->listing, old->line);
		mark->matters |= old->matters;
		if (label != NULL && from->episode->node != to->episode->node)
			label = arena_printf(&x->arena, "%s: %s", node, label);
		if (label != NULL && mark->label != NULL && strstr(mark->label, label) != NULL)
			label = NULL;
		if (label != NULL)
			mark->label = words_join(&x->arena, mark->label, "; ", label);
		if (is_new)
			mark->other_step = arena_printf(&x->arena, "%s ran %s", node, from->episode->occasion);
	}
}

static void
drop_repetitions(struct step *step, struct step *last)
{
	struct code_listing *l = &step->listing;
	size_t kept = 0;

	for (size_t i = 0; i < l->count; i++) {
		struct step *later = last;

		while (later > step && !overlaps(later, &l->passages[i]))
			later--;
		if (later > step)
			hand_over(step, &l->passages[i], later);
		else
			l->passages[kept++] = l->passages[i];
	}
	l->count = kept;
}

/* ---- the text ----------------------------------------------------------------------- */

/* A single frame is in the heading of its function. */
static void
write_stack(struct buffer *to, struct execution *x, const struct episode *e)
{
	size_t own = 0;

	for (size_t i = 0; e->stack != NULL && i < e->stack->count; i++)
		own += !e->stack->frames[i]->function->is_copied;
	if (own < 2)
		return;
	buffer_printf(to, "The stack of %s %s:\n", trace_name(x->trace, e->node), e->occasion);
	if (e->stack->count == EXECUTION_FRAMES)
		buffer_append_string(to, "    ...\n");
	for (size_t i = e->stack->count; i-- > 0;) {
		const struct code_line *frame = e->stack->frames[i];

		if (!frame->function->is_copied)
			buffer_printf(to, "    %s (%s)\n", frame->function->name, execution_place(x, frame));
	}
}

static void
write_other_steps(struct buffer *to, struct code_listing *l, const struct passage *p)
{
	const char *others = NULL;

	for (int number = p->first; number <= p->last; number++) {
		const struct code_mark *mark = code_listing_find(l, p, number);

		if (mark != NULL && mark->other_step != NULL &&
		    (others == NULL || strstr(others, mark->other_step) == NULL))
			others = words_join(&l->execution->arena, others, " and ", mark->other_step);
	}
	if (others != NULL)
		buffer_printf(to, ", with some that only %s", others);
}

static void
write_function(struct buffer *to, struct step *step, const struct passage *p, bool is_first)
{
	struct execution *x = step->listing.execution;
	const struct episode *e = step->episode;

	if (is_first)
		buffer_printf(to, "%s ran %s %s,", trace_name(x->trace, e->node),
		    x->visit_count > 0 ? "the lines with *" : "the marked line", e->occasion);
	else
		buffer_append_string(to, "and");
	buffer_printf(to, " in %s (%s)", p->line->function->name, execution_place(x, p->line));
	write_other_steps(to, &step->listing, p);
	buffer_append_string(to, ":\n");
	code_listing_write(to, &step->listing, p);
}

static void
write_step(struct buffer *to, struct step *step)
{
	struct code_listing *l = &step->listing;
	const struct passage *anchored = NULL;
	size_t written = 0;

	code_order(l, step->episode->anchor);
	for (const struct passage *p = l->passages; p < l->passages + l->count; p++)
		if (passage_has(p, step->episode->anchor))
			anchored = p;
	if (anchored != NULL)
		write_stack(to, l->execution, step->episode);
	for (const struct passage *p = l->passages; p < l->passages + l->count; p++)
		if (p != anchored)
			write_function(to, step, p, written++ == 0);
	if (anchored != NULL)
		write_function(to, step, anchored, written == 0);
}

void
code_steps_write(struct buffer *to, struct execution *x, const struct episode *episodes, size_t count, size_t max)
{
	struct step *steps = arena_alloc(&x->arena, count * sizeof(*steps)), *end = steps;
	bool has_dot = false, is_partial = false;
	size_t length = 0;

	for (const struct episode *e = episodes; e < episodes + count; e++)
		if (e->anchor != NULL)
			*end++ = (struct step){e, listing_of(x, e)};
	for (struct step *step = steps; step < end; step++) {
		if (max != SIZE_MAX)
			note_changes(step);
		drop_repetitions(step, end - 1);
		length += code_listing_length(&step->listing);
	}
	for (struct step *step = steps; step < end; step++) {
		if (length > max)
			code_listing_keep_what_matters(&step->listing);
		write_step(to, step);
		has_dot |= step->listing.has_dot;
		is_partial |= step->episode->is_partial;
	}
	code_listing_write_legend(to, is_partial, has_dot);
}
