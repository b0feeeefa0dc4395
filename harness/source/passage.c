/*
 * Chooses the functions that a screen shows.
 *
 * The first point with code and the witnesses always get their passages. Any other point gets them if they fit into a
 * short listing. No function is cut to make room.
 */
#include "passage.h"

#include <sys/param.h>

#include <stdlib.h>

#include "calls.h"
#include "common/toolkit/array.h"

#define SHORT_LISTING 100 /* lines */

bool
passage_has(const struct passage *p, const struct code_line *line)
{
	return p->line->function->file == line->function->file && p->first <= line->number && line->number <= p->last;
}

static void
append(struct passages *to, struct passage p)
{
	ARRAY_GROW(to->items, to->count, to->capacity);
	to->items[to->count++] = p;
}

/* ---- the functions of one step -------------------------------------------------------- */

/* Returns whether a line tells a step from the others. */
static bool
is_distinctive(const struct execution *x, const struct code_line *line)
{
	return !line->is_routine && !execution_is_bare(line) &&
	       (line->requests != x->requests || __builtin_popcountll(x->requests) < 2);
}

/* One function may handle all messages with the same lines. Then nothing tells it from plumbing. */
static bool
has_distinctive(const struct execution *x, const struct episode_lines *ran)
{
	for (size_t i = 0; i < ran->count; i++)
		if (is_distinctive(x, ran->items[i]))
			return true;
	return false;
}

/* Every step runs the main loop. But it is the handler, too, if it does more for this step than to call one. */
static bool
is_shared(const struct execution *x, const struct episode_lines *ran, const struct code_function *f)
{
	size_t distinctive = 0;

	for (size_t i = 0; i < ran->count; i++)
		distinctive += ran->items[i]->function == f && is_distinctive(x, ran->items[i]);
	return (f->is_common || (f->is_routine && f->requests == x->requests)) && distinctive <= EPISODE_DISPATCH_LINES;
}

/* A handler may have returned before the main loop sends its reply. It counts as a part of the stack all the same. */
static bool
is_deep(const struct execution *x, const struct episode_lines *ran, const struct called *c)
{
	const struct called *middle = c->caller, *outer = middle != NULL ? middle->caller : NULL;

	return outer != NULL && (outer->caller != NULL || !is_shared(x, ran, outer->line->function) ||
				    middle->line->function->is_routine);
}

static bool
is_called_from_stack(const struct called *c)
{
	return c->caller != NULL && (c->caller->is_on_stack || is_called_from_stack(c->caller));
}

static struct passage
passage_of(const struct code_line *line)
{
	return (struct passage){.line = line, .first = execution_head(line), .last = execution_end(line)};
}

/* A closure and the function around it become one passage. */
static void
add_function(struct passages *step, struct passage new)
{
	size_t kept = 0, place = SIZE_MAX;

	for (size_t i = 0; i < step->count; i++) {
		const struct passage old = step->items[i];

		if (old.line->function->file != new.line->function->file || old.last < new.first ||
		    new.last < old.first || old.is_shared != new.is_shared) {
			step->items[kept++] = old;
			continue;
		}
		new = (struct passage){.line = old.first <= new.first ? old.line : new.line,
		    .first = MIN(old.first, new.first),
		    .last = MAX(old.last, new.last),
		    .is_shared = new.is_shared,
		    .is_only_named = old.is_only_named &&new.is_only_named};
		if (place == SIZE_MAX)
			place = kept++;
	}
	step->count = kept;
	if (place == SIZE_MAX)
		append(step, new);
	else
		step->items[place] = new;
}

/*
 * Returns the functions that a point has run, as yet without the point. An anchor that is not on the real stack is only
 * the last line that ran, perhaps in an encoder. Then the functions that init has not run come first. If it has run
 * them all, those of the thread that sends come last.
 */
static struct passages
functions_of(struct execution *x, const struct episode *e, bool is_exact, bool is_first)
{
	const struct episode_lines ran = episode_lines(x, e);
	const struct calls calls = calls_of(x, e);
	const bool has_stack = episode_anchor_frame(e) != SIZE_MAX;
	const bool lacks_handler = is_first && !has_distinctive(x, &ran);
	struct passages step = {0}, routine = {0};

	for (const struct called *c = calls.items; c < calls.items + calls.count; c++) {
		const struct code_function *f = c->line->function;
		const bool is_needed = c == calls.items && (is_first || is_exact || is_distinctive(x, c->line));
		const bool is_last = f->is_routine && (!has_stack || (lacks_handler && is_called_from_stack(c)));
		struct passage p = passage_of(c->line);

		p.is_shared = !is_needed && !(e->is_stuck && c->is_on_stack) && is_shared(x, &ran, f) &&
			      (!lacks_handler || c->is_on_stack);
		p.is_only_named = is_deep(x, &ran, c);
		if (is_needed || (!f->is_copied && (!p.is_shared || (is_first && c->is_on_stack))))
			add_function(is_last ? &routine : &step, p);
	}
	for (size_t i = 0; i < routine.count; i++)
		add_function(&step, routine.items[i]);
	free(routine.items);
	return step;
}

/* ---- the steps of a screen ------------------------------------------------------------ */

static int
total_height(const struct passages *all)
{
	int height = 0;

	for (const struct passage *p = all->items; p < all->items + all->count; p++)
		height += 1 + MIN(p->last - p->first + 1, PASSAGE_LINES);
	return height;
}

/* Returns the passage that has the function of this one, or NULL. */
static struct passage *
find_earlier(const struct passages *chosen, const struct passage *p)
{
	for (size_t i = 0; i < chosen->count; i++)
		if (passage_has(&chosen->items[i], p->line) && chosen->items[i].first <= p->first)
			return &chosen->items[i];
	return NULL;
}

/* Returns whether a passage has run a line that the earlier one does not mark. */
static bool
runs_other_lines(struct execution *x, const struct passage *earlier, const struct passage *p)
{
	const struct episode_lines ran = episode_lines(x, p->episode);

	for (size_t i = 0; i < ran.count; i++) {
		bool is_new = passage_has(p, ran.items[i]) && !execution_is_bare(ran.items[i]) &&
			      !episode_has_run(x, earlier->episode, ran.items[i]);

		for (size_t j = 0; is_new && j < earlier->other_count; j++)
			is_new = !episode_has_run(x, earlier->others[j], ran.items[i]);
		if (is_new)
			return true;
	}
	return false;
}

/* A main() may have all handlers in it as closures. */
static bool
contains_any(const struct passage *p, const struct passages *others)
{
	for (size_t i = 0; i < others->count; i++)
		if (passage_has(p, others->items[i].line))
			return true;
	return false;
}

/* Passages that are shared or only named go to `later`. */
static void
add_point(struct passages *chosen, struct passages *later, struct execution *x, const struct deciding_point *point,
    const struct episode *e)
{
	const struct passages step = functions_of(x, e, point->weight == WEIGHT_EXACT, chosen->count == 0);
	const size_t before = chosen->count, later_before = later->count;

	for (size_t i = 0; i < step.count; i++) {
		struct passage p = step.items[i], *earlier = find_earlier(chosen, &p);

		p.point = point;
		p.episode = e;
		p.line = passage_has(&p, e->anchor) && !p.is_shared ? e->anchor : p.line;
		if (earlier == NULL)
			append(p.is_shared || p.is_only_named ? later : chosen, p);
		else if (earlier->other_count < PASSAGE_OTHERS && point->is_witness && runs_other_lines(x, earlier, &p))
			earlier->others[earlier->other_count++] = e;
	}
	if (before > 0 && !point->is_witness && total_height(chosen) > SHORT_LISTING) {
		chosen->count = before;
		later->count = later_before;
	}
	free(step.items);
}

struct passages
passages_choose(const struct episodes *all, const struct deciding_point *points, size_t count)
{
	struct episode *episodes = arena_zero(&all->execution->arena, count * sizeof(*episodes));
	struct passages chosen = {0}, later = {0};

	for (size_t i = 0; i < count; i++)
		if ((episodes[i] = deciding_episode(all, points[i])).anchor != NULL)
			add_point(&chosen, &later, all->execution, &points[i], &episodes[i]);
	for (size_t i = 0; i < later.count; i++)
		if (find_earlier(&chosen, &later.items[i]) == NULL && !contains_any(&later.items[i], &chosen))
			append(&chosen, later.items[i]);
	free(later.items);
	return chosen;
}
