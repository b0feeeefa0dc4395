/* Chooses steps, and the line that the screen points at. */
#include "episode.h"

#include "common/toolkit/array.h"
#include "harness/explain/words.h"

#define DISPATCH_LINES 1 /* with which a main loop calls a handler */

static void
add_step(struct episode *e, const struct execution *x, size_t number)
{
	for (size_t i = x->steps[number].first; i < x->steps[number].end; i++) {
		ARRAY_GROW(e->visits, e->count, e->capacity);
		e->visits[e->count++] = i;
	}
}

static bool
is_brief(const struct strand *strand)
{
	return !strand->is_lasting && strand->steps <= EPISODE_STRAND_STEPS;
}

static const char *
row_words(const struct episodes *all, const struct trace_message *m)
{
	const struct transcript_entry *entry = transcript_entry(all->transcript, m);

	if (entry->row == 0)
		return m->type;
	return arena_printf(
	    &all->execution->arena, "%srow %zu", entry->request != NULL ? "the reply in " : "", entry->row);
}

/* ---- anchors ---------------------------------------------------------------------- */

/* The line at which its strand waits says most. A line that was noted as often as allowed may hide later ones. */
static void
anchor_at_end(struct episode *e, struct execution *x, size_t number)
{
	const struct code_step *step = &x->steps[number];
	const struct code_stack *wait = &step->strand->wait;
	const struct code_function *function = NULL;
	const struct code_line *last = NULL;
	size_t times = 0;

	for (const struct code_visit *v = x->visits + step->first; v < x->visits + step->end; v++) {
		if (v->values != NULL || execution_is_bare(v->line))
			continue;
		if (!execution_is_plumbing(v->line) || (last == NULL ? e->anchor == NULL : execution_is_plumbing(last)))
			function = v->line->function;
		if (v->line->function == function &&
		    (last == NULL || !v->line->is_routine || last->is_routine || v->line->number > last->number))
			last = v->line;
	}
	if (last == NULL)
		return;
	for (size_t i = step->first; i < step->end; i++)
		times += x->visits[i].line == last && x->visits[i].values == NULL;
	e->step = number;
	e->anchor = last;
	e->label =
	    times >= EXECUTION_REPEATS || !step->turn.is_watched ? "runs again and again" : "gets as far as here";
	if (execution_own_frame(wait) != NULL && (is_brief(step->strand) || execution_own_frame(wait) == last)) {
		e->anchor = execution_own_frame(wait);
		e->label = arena_printf(&x->arena, "waits here at %s", words_time(&x->arena, x->waits_ns));
	}
}

/* ---- episodes --------------------------------------------------------------------- */

struct episode
episode_of_sending(const struct episodes *all, const struct trace_message *m)
{
	struct execution *x = all->execution;
	const struct sender *sender = m != NULL ? &all->senders[m - x->trace->messages] : NULL;
	const struct code_step *own;
	struct episode e = {0};

	if (sender == NULL || sender->line == NULL)
		return e;
	own = &x->steps[sender->step];
	e = (struct episode){.node = m->src,
	    .anchor = sender->line,
	    .step = sender->step,
	    .creator = execution_sending(x, m)->stack.creator};
	e.label = arena_printf(&x->arena, sender->is_before ? "then it sends %s" : "sends %s", row_words(all, m));
	e.occasion = arena_printf(&x->arena, "for row %zu", transcript_entry(all->transcript, m)->row);
	for (size_t i = 1; i <= x->step_count; i++)
		if (x->steps[i].strand == own->strand &&
		    (is_brief(own->strand) || x->steps[i].turn.number == own->turn.number))
			add_step(&e, x, i);
	return e;
}

struct episode
episode_of_arrival(const struct episodes *all, const struct trace_message *m)
{
	struct execution *x = all->execution;
	struct episode e = episode_of_sending(all, transcript_entry(all->transcript, m)->reply);
	struct number_map begun = {0}; /* whether each strand has begun after the arrival */

	if (e.anchor != NULL && e.node == m->dest &&
	    (x->steps[e.step].turn.after == m || is_brief(x->steps[e.step].strand)))
		return e;
	e = (struct episode){
	    .node = m->dest, .occasion = arena_printf(&x->arena, "after %s arrived", row_words(all, m))};
	for (size_t i = 1; i <= x->step_count; i++) {
		const struct code_step *step = &x->steps[i];
		const bool is_its_own = *number_map_add(&begun, (uintptr_t)step->strand, step->turn.after == m) != 0;

		if (step->turn.after != m && !(is_its_own && is_brief(step->strand)))
			continue;
		add_step(&e, x, i);
		if (e.anchor == NULL || is_its_own || execution_is_plumbing(e.anchor))
			anchor_at_end(&e, x, i);
	}
	number_map_free(&begun);
	return e;
}

struct episode
episode_of_moment(const struct episodes *all, int node, int64_t time_ns)
{
	struct execution *x = all->execution;
	struct episode e = {.node = node};
	size_t i = x->step_count;

	while (i > 0 && (x->steps[i].strand->node != node || x->steps[i].turn.time_ns > time_ns))
		i--;
	if (i == 0)
		return e;
	time_ns = x->steps[i].turn.time_ns;
	e.occasion = time_ns < 0 ? "in the set-up" : arena_printf(&x->arena, "at %s", words_time(&x->arena, time_ns));
	add_step(&e, x, i);
	anchor_at_end(&e, x, i);
	return e;
}

/* A function's arguments cannot be read at its head yet. */
static bool
can_stop(const struct code_visit *visit)
{
	return visit->values == NULL && !execution_is_bare(visit->line);
}

/* Returns the first function that runs more than routine, or more than a dispatch if it is the main loop. */
static const struct code_function *
find_handler(const struct execution *x, const struct episode *e)
{
	const struct code_function *outermost = x->visits[e->visits[0]].line->function;

	for (size_t i = 0, lines = 0; i < e->count; i++) {
		const struct code_visit *v = &x->visits[e->visits[i]];

		if (can_stop(v) && !v->line->is_routine &&
		    (v->line->function != outermost || !outermost->is_routine || ++lines > DISPATCH_LINES))
			return v->line->function;
	}
	return e->anchor->function;
}

size_t
episode_beginning(const struct execution *x, const struct episode *e)
{
	const struct code_function *function = find_handler(x, e);

	for (size_t i = 0; i < e->count; i++)
		if (can_stop(&x->visits[e->visits[i]]) && x->visits[e->visits[i]].line->function == function)
			return e->visits[i];
	return e->visits[0];
}
