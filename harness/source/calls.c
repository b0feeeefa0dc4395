/* Follows the visits with a stack of its own. Recursion counts as one call. */
#include "calls.h"

/* A call, as it stands at a visit. */
struct frame {
	const struct code_visit *visit; /* its latest */
	int64_t entry_depth;            /* that of its first visit */
	const struct frame *caller;     /* NULL: none is known */
};

/*
 * A function has returned if the stack is less deep than at its latest line. On some processors a call leaves the stack
 * as it is, and so does an inlined one. Then the depth at which the function began tells.
 */
static struct frame
frame_at(const struct code_visit *visit, const struct frame *top)
{
	for (const struct frame *f = top; f != NULL; f = f->caller)
		if (f->visit->line->function == visit->line->function)
			return (struct frame){visit, f->entry_depth, f->caller};
	while (top != NULL && (top->visit->depth > visit->depth || top->entry_depth >= visit->depth))
		top = top->caller;
	return (struct frame){visit, visit->depth, top};
}

/* Returns a frame for each visit of the episode. A strand keeps its calls from one step to the next. */
static const struct frame *
frames_of(struct execution *x, const struct episode *e)
{
	struct frame *frames = arena_zero(&x->arena, e->count * sizeof(*frames));
	struct number_map tops = {0}; /* by strands */
	size_t step = 1;

	for (size_t i = 0; i < e->count; i++) {
		int64_t *top;

		while (x->steps[step].end <= e->visits[i])
			step++;
		top = number_map_add(&tops, (uintptr_t)x->steps[step].strand, -1);
		frames[i] = frame_at(&x->visits[e->visits[i]], *top >= 0 ? &frames[*top] : NULL);
		*top = (int64_t)i;
	}
	number_map_free(&tops);
	return frames;
}

static void
add(struct calls *calls, struct called called)
{
	for (size_t i = 0; i < calls->count; i++)
		if (calls->items[i].line->function == called.line->function)
			return;
	calls->items[calls->count++] = called;
}

/* The frames inside of the anchor are helpers, so they come last. */
static void
add_stack(struct calls *calls, const struct episode *e, const struct frame *frames)
{
	const size_t place = episode_anchor_frame(e);
	const struct frame *last = NULL;

	add(calls, (struct called){e->anchor, .is_on_stack = true});
	for (size_t i = 0; place != SIZE_MAX && i < e->stack->count; i++)
		add(calls, (struct called){e->stack->frames[(place + i) % e->stack->count], .is_on_stack = true});
	for (size_t i = 0; place == SIZE_MAX && i < e->count; i++)
		if (frames[i].visit->line == e->anchor)
			last = &frames[i];
	for (; last != NULL; last = last->caller)
		add(calls, (struct called){.line = last->visit->line});
}

/* `caller` may be NULL. */
static void
add_callees(struct calls *calls, const struct frame *frames, size_t count, const struct called *caller)
{
	for (const struct frame *f = frames; f < frames + count; f++) {
		if (caller == NULL && f->caller == NULL)
			add(calls, (struct called){.line = f->visit->line});
		else if (caller != NULL && f->caller != NULL &&
			 f->caller->visit->line->function == caller->line->function)
			add(calls, (struct called){f->visit->line, .caller = caller});
	}
}

struct calls
calls_of(struct execution *x, const struct episode *e)
{
	const struct frame *frames = frames_of(x, e);
	struct calls calls = {
	    .items = arena_alloc(&x->arena, (e->count + EXECUTION_FRAMES + 1) * sizeof(*calls.items))};

	add_stack(&calls, e, frames);
	add_callees(&calls, frames, e->count, NULL);
	for (size_t i = 0; i < calls.count; i++)
		add_callees(&calls, frames, e->count, &calls.items[i]);
	return calls;
}
