/* Makes a listing for each episode, and leaves out what the earlier ones have shown. */
#include "code_steps.h"

#include "last_pass.h"

struct step {
	const struct episode *episode;
	struct code_listing listing;
};

/* The anchor comes first, and then its stack. A library for nodes counts only if it has the anchor. */
static struct code_listing
listing_of(struct execution *x, const struct episode *e)
{
	const char **values = last_pass_values(x, e->visits, e->count);
	struct code_listing l = {.execution = x};

	code_listing_mark(&l, e->anchor)->label = e->label;
	for (size_t i = 0; e->stack != NULL && i < e->stack->count; i++)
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

/* Returns whether an earlier step has all marks of a passage, and for the anchor also its node and line. */
static bool
repeats(const struct step *step, const struct passage *p, const struct step *earlier)
{
	const struct code_file *file = p->line->function->file;

	if (p == step->listing.passages &&
	    (earlier->episode->node != step->episode->node || earlier->episode->anchor != step->episode->anchor))
		return false;
	for (int number = p->first; number <= p->last; number++)
		if (code_listing_has(&step->listing, file, number) &&
		    !code_listing_has(&earlier->listing, file, number))
			return false;
	return true;
}

static bool
is_new(const struct step *steps, const struct step *step, const struct passage *p)
{
	for (const struct step *earlier = steps; earlier < step; earlier++)
		if (repeats(step, p, earlier))
			return false;
	return true;
}

static size_t
total_length(const struct step *steps, size_t count)
{
	size_t length = 0;

	for (const struct step *step = steps; step < steps + count; step++)
		for (const struct passage *p = step->listing.passages; p < step->listing.passages + step->listing.count;
		     p++)
			length += is_new(steps, step, p) ? (size_t)(p->last - p->first + 1) : 0;
	return length;
}

/* A single frame stands in the heading of its function. */
static void
write_stack(struct buffer *to, struct execution *x, const struct episode *e)
{
	size_t own = 0;

	for (size_t i = 0; e->stack != NULL && i < e->stack->count; i++)
		own += !e->stack->frames[i]->function->is_copied;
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
write_step(struct buffer *to, const struct step *steps, struct step *step, bool only_anchor)
{
	struct execution *x = step->listing.execution;
	const struct episode *e = step->episode;
	bool has_begun = false;

	for (size_t i = 0; i < (only_anchor ? 1 : step->listing.count); i++) {
		const struct passage *p = &step->listing.passages[i];

		if (!is_new(steps, step, p))
			continue;
		if (i == 0)
			write_stack(to, x, e);
		if (has_begun)
			buffer_append_string(to, "and");
		else
			buffer_printf(to, "%s ran %s %s,", trace_name(x->trace, e->node),
			    x->visit_count > 0 ? "the lines with *" : "the marked line", e->occasion);
		buffer_printf(to, " in %s (%s):\n", p->line->function->name, execution_place(x, p->line));
		code_listing_write(to, &step->listing, p);
		has_begun = true;
	}
}

void
code_steps_write(struct buffer *to, struct execution *x, const struct episode *episodes, size_t count, size_t max)
{
	struct step *steps = arena_alloc(&x->arena, count * sizeof(*steps));
	bool has_dot = false, is_partial = false, is_long;
	size_t step_count = 0;

	for (const struct episode *e = episodes; e < episodes + count; e++)
		if (e->anchor != NULL)
			steps[step_count++] = (struct step){e, listing_of(x, e)};
	is_long = total_length(steps, step_count) > max;
	for (struct step *step = steps; step < steps + step_count; step++) {
		write_step(to, steps, step, is_long);
		has_dot |= step->listing.has_dot;
		is_partial |= step->episode->is_partial;
	}
	code_listing_write_legend(to, is_partial, has_dot);
}
