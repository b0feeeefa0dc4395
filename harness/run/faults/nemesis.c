/* Schedules faults, applies them, and writes them to the history. */
#include "nemesis.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "harness/network/loop.h"
#include "harness/network/net_retry.h"
#include "single_fault.h"

#define NEVER INT64_MAX

/* ---- reporting ----------------------------------------------------------- */

static void
note(struct history *history, int64_t now, const char *f, const struct value *value)
{
	struct op op = {.time = now, .type = OP_INFO, .process = PROCESS_NEMESIS, .f = f, .value = value};

	history_append(history, &op);
}

/* Writes an outcome, and before it an intent that says nothing. */
static void
note_twice(struct history *history, int64_t now, const char *f, const struct value *value)
{
	note(history, now, f, &value_nil);
	note(history, now, f, value);
}

void
nemesis_unanswered(struct nemesis *nemesis, int64_t now, const char *node)
{
	if (nemesis->unanswered++ >= UNANSWERED_MAX)
		return;
	note_twice(nemesis->history, now, "unanswered", value_string(&nemesis->history->arena, node));
}

void
nemesis_aftermath(struct nemesis *nemesis, int64_t now, const char *text)
{
	if (nemesis->is_applying)
		buffer_append(&nemesis->aftermath, text, strlen(text) + 1);
	else
		note_twice(nemesis->history, now, "aftermath", value_string(&nemesis->history->arena, text));
}

static void
end_applying(struct nemesis *nemesis, int64_t now)
{
	struct buffer *texts = &nemesis->aftermath;

	nemesis->is_applying = false;
	for (size_t at = 0; at < texts->length; at += strlen(texts->bytes + at) + 1)
		nemesis_aftermath(nemesis, now, texts->bytes + at);
	texts->length = 0;
}

void
nemesis_stored(struct nemesis *nemesis, const char *json)
{
	for (char *end; (json = strpbrk(json, "0123456789")) != NULL; json = end) {
		const struct value number = {.type = VALUE_INT, .integer = strtoll(json, &end, 10)};

		if (value_table_find(&nemesis->stored, &number) == VALUE_TABLE_NONE)
			value_table_add(&nemesis->stored, value_int(&nemesis->history->arena, number.integer));
	}
}

void
nemesis_tell_stored(struct nemesis *nemesis, int64_t now)
{
	struct value *numbers = value_collection(&nemesis->history->arena, VALUE_VECTOR);

	for (size_t i = 0; i < nemesis->stored.count; i++)
		value_push(&nemesis->history->arena, numbers, nemesis->stored.values[i]);
	note_twice(nemesis->history, now, "stored", numbers);
}

void
nemesis_describe(const struct nemesis *nemesis, struct buffer *text)
{
	const char *separator = "";

	for (int kind = 0; kind < FAULT_KINDS; kind++) {
		const struct fault_event *event = nemesis->streams[kind].event;

		if (event == NULL)
			continue;
		buffer_printf(text, "%s%s %s", separator, faults[kind].name, event->spec != NULL ? event->spec : "any");
		separator = ", ";
	}
}

int64_t
nemesis_fault_free_for(const struct nemesis *nemesis, int64_t now)
{
	for (int kind = 0; kind < FAULT_KINDS; kind++)
		if (nemesis->streams[kind].event != NULL)
			return 0;
	return nemesis->done.count > 0 ? now - nemesis->changed : INT64_MAX;
}

/* ---- events -------------------------------------------------------------- */

static void
perform_whole(struct nemesis *nemesis, const struct fault_event *event, int64_t now)
{
	const struct fault *fault = &faults[event->kind];
	const char *f = event->start ? fault->start_f : fault->stop_f;
	struct arena *arena = &nemesis->history->arena;

	note(nemesis->history, now, f, fault_intent(event, arena));
	note(nemesis->history, now, f, fault_apply(&nemesis->world, event, arena));
	touches_after(&nemesis->touches, &nemesis->world, event);
	if (event->start || nemesis->streams[event->kind].event != NULL)
		nemesis->changed = now;
	nemesis->streams[event->kind].event = event->start ? event : NULL;
}

/* Returns whether single events have left nothing of a kind that had begun. */
static bool
is_used_up(const struct nemesis *nemesis, enum fault_kind kind)
{
	if (nemesis->streams[kind].event == NULL)
		return false;
	if (kind == FAULT_HOLD)
		return !net_withholds(nemesis->world.net);
	return (nemesis->outage.open & FAULT_BIT(kind)) == 0;
}

static void
perform_single(struct nemesis *nemesis, const struct fault_event *event, int64_t now)
{
	struct arena *arena = &nemesis->history->arena;
	const struct single_outcome outcome = single_fault_apply(&nemesis->world, event, arena);

	if (outcome.f != NULL)
		note_twice(nemesis->history, now, outcome.f, outcome.value);
	if (!outcome.has_effect)
		return;
	touches_after(&nemesis->touches, &nemesis->world, event);
	nemesis->changed = now;
	if (event->start)
		nemesis->streams[event->kind].event = event;
	for (enum fault_kind kind = 0; kind < FAULT_ROWS; kind++) {
		if (!is_used_up(nemesis, kind))
			continue;
		for (int i = 0; i < 2; i++) /* as intent and as outcome */
			note(nemesis->history, now, faults[kind].stop_f, value_keyword(arena, "none-left"));
		nemesis->streams[kind].event = NULL;
	}
}

/* Returns the kinds that are in force and may keep a cluster from recovering. */
static unsigned
hampering(const struct nemesis *nemesis)
{
	unsigned kinds = 0;

	for (int kind = 0; kind <= FAULT_HOLD; kind++)
		if (kind != FAULT_RETRY && nemesis->streams[kind].event != NULL)
			kinds |= FAULT_BIT(kind);
	return kinds;
}

/* Applies an event, and writes it to the history. */
static void
perform(struct nemesis *nemesis, const struct fault_event *event, int64_t now)
{
	nemesis->is_applying = true;
	touches_before(&nemesis->touches, &nemesis->world, nemesis->history, event, now);
	if (event->single != NULL)
		perform_single(nemesis, event, now);
	else
		perform_whole(nemesis, event, now);
	touches_mark(&nemesis->touches, nemesis->history, event, nemesis->streams[event->kind].event != NULL);
	fault_bounds_note(&nemesis->bounds, event, now, hampering(nemesis) == 0);
	end_applying(nemesis, now);
}

void
nemesis_end_wait(struct nemesis *nemesis, int64_t now)
{
	const struct fault_event *kill = aim_end_wait(&nemesis->aim);

	if (kill != NULL)
		perform(nemesis, kill, now);
}

/* Draws the next start or stop of a kind. */
static void
draw_event(struct nemesis *nemesis, struct fault_event *event, enum fault_kind kind, int64_t now)
{
	struct arena *arena = &nemesis->history->arena;

	if (nemesis->streams[kind].event != NULL)
		event->kind = kind;
	else if (kind == FAULT_KILL && nemesis->aim.is_at_recovery)
		*event = *nemesis->aim.last;
	else if (kind == FAULT_LIE)
		fault_draw_lies(
		    event, nemesis->liars, nemesis->world.node_count, &nemesis->streams[kind].random, arena);
	else
		fault_draw(
		    event, kind, nemesis->partitions, nemesis->world.node_count, &nemesis->streams[kind].random, arena);
	if (!(kind == FAULT_KILL && nemesis->aim.is_at_recovery))
		fault_bounds_redraw(&nemesis->bounds, event, arena);
	if (kind == FAULT_KILL && event->start)
		aim_draw(&nemesis->aim, event, arena);
	event->time = now;
}

/* Returns the kind whose event comes next, the first among equals; -1: none. */
static int
next_kind(const struct nemesis *nemesis)
{
	int next = -1;

	for (int kind = 0; kind < FAULT_KINDS; kind++)
		if ((nemesis->clocked & FAULT_BIT(kind)) != 0 &&
		    (next < 0 || nemesis->streams[kind].due < nemesis->streams[next].due))
			next = kind;
	return next;
}

static int64_t
listed_due(const struct nemesis *nemesis)
{
	return nemesis->next < nemesis->list->count ? nemesis->list->events[nemesis->next].time : NEVER;
}

int64_t
nemesis_due(const struct nemesis *nemesis)
{
	int kind = next_kind(nemesis);

	return kind >= 0 && nemesis->streams[kind].due < listed_due(nemesis) ? nemesis->streams[kind].due
									     : listed_due(nemesis);
}

void
nemesis_order(struct nemesis *nemesis, const struct fault_event *event)
{
	fault_list_add(&nemesis->ordered, event);
}

/* Makes the kill that begins now a long one: the other faults end at once. */
static void
keep_quiet(struct nemesis *nemesis, int64_t now)
{
	nemesis->quiet_until = now + LONG_KILL_S * S_NS;
	for (int kind = 0; kind < FAULT_KINDS; kind++)
		if (nemesis->streams[kind].event != NULL)
			nemesis->streams[kind].due = now;
		else if (nemesis->streams[kind].due < nemesis->quiet_until)
			nemesis->streams[kind].due = nemesis->quiet_until;
}

/* Draws when the next event of a kind happens, after the one that has happened now. */
static void
schedule(struct nemesis *nemesis, const struct fault_event *event, int64_t now)
{
	struct random *random = &nemesis->streams[event->kind].random;
	int64_t due;

	if (event->start)
		nemesis->streams[event->kind].last_start = now;
	if (event->kind == FAULT_KILL && nemesis->aim.is_at_recovery) {
		nemesis->streams[FAULT_KILL].due = aim_pass_recovery(&nemesis->aim, event, now);
		return;
	}
	due = now + (nemesis->gap_ns > 0 ? (int64_t)random_below(random, (uint64_t)nemesis->gap_ns) : 0);
	if (nemesis->long_kills && event->kind == FAULT_KILL && event->start && random_below(random, 4) == 0)
		keep_quiet(nemesis, now);
	if (event->kind == FAULT_KILL && !event->start && nemesis->bounds.gap_ns == 0)
		due = aim_draw_recovery(&nemesis->aim, now, due);
	if (nemesis->bounds.gap_ns == 0)
		due = MAX(due, nemesis->quiet_until);
	else if (event->kind != FAULT_RETRY && now < nemesis->quiet_until)
		due += nemesis->quiet_until - now;
	nemesis->streams[event->kind].due = due;
}

/* Ends the other faults, and lets the next event of this kind come once the cluster has rested. */
static void
begin_rest(struct nemesis *nemesis, enum fault_kind waiting, int64_t now)
{
	const unsigned in_force = hampering(nemesis);
	const int64_t end = in_force != 0 ? now + nemesis->bounds.gap_ns : fault_bounds_rested_at(&nemesis->bounds);

	nemesis->quiet_until = end + 1;
	for (enum fault_kind kind = 0; kind <= FAULT_HOLD; kind++) {
		int64_t *due = &nemesis->streams[kind].due;

		if ((in_force & ~nemesis->clocked & FAULT_BIT(kind)) != 0)
			nemesis_order(nemesis, &(struct fault_event){.time = now + 1, .kind = kind});
		else if ((in_force & FAULT_BIT(kind)) != 0)
			*due = now;
		else if (kind != FAULT_RETRY && *due <= end)
			*due = kind == waiting ? end : end + 1 + MAX(*due - now, 0);
	}
}

/* Returns the kind that gets its turn after a rest: the one that is due, and has not begun for the longest time. */
static enum fault_kind
longest_waiting(const struct nemesis *nemesis, enum fault_kind first, int64_t now)
{
	for (enum fault_kind kind = 0; kind < FAULT_KINDS; kind++)
		if ((nemesis->clocked & FAULTS_DOWNING & FAULT_BIT(kind)) != 0 && nemesis->streams[kind].due <= now &&
		    nemesis->streams[kind].last_start < nemesis->streams[first].last_start)
			first = kind;
	return first;
}

/* Returns whether the next event of a kind would take nodes down too early, and then puts it off. */
static bool
must_rest(struct nemesis *nemesis, enum fault_kind kind, int64_t now)
{
	const unsigned down = hampering(nemesis) & FAULTS_DOWNING;

	if (nemesis->bounds.gap_ns == 0 || (FAULT_BIT(kind) & FAULTS_DOWNING & ~down) == 0 ||
	    fault_bounds_rested_at(&nemesis->bounds) <= now)
		return false;
	if (down != 0)
		nemesis->streams[kind].due = MAX(now, nemesis->streams[__builtin_ctz(down)].due) + 1;
	else
		begin_rest(nemesis, longest_waiting(nemesis, kind, now), now);
	return true;
}

/* Returns when a kind that the clock starts has first begun, or else when it is due. */
static int64_t
first_start(const struct nemesis *nemesis, enum fault_kind kind)
{
	for (size_t i = 0; i < nemesis->done.count; i++)
		if (nemesis->done.events[i].kind == kind)
			return nemesis->done.events[i].time;
	return nemesis->streams[kind].due;
}

int64_t
nemesis_needed_until(const struct nemesis *nemesis, int64_t time_limit_ns)
{
	int64_t until = 0;

	for (enum fault_kind kind = 0; kind < FAULT_KINDS && nemesis->bounds.gap_ns > 0; kind++)
		if ((nemesis->clocked & FAULTS_DOWNING & FAULT_BIT(kind)) != 0)
			until = MAX(until, first_start(nemesis, kind) + MIN(time_limit_ns, nemesis->bounds.gap_ns));
	return until;
}

/* Takes the next event of the list, within the bounds. Returns false if nothing is left of it. */
static bool
take_listed(struct nemesis *nemesis, struct fault_event *event, int64_t now)
{
	const bool is_ordered = nemesis->list == &nemesis->ordered;
	struct arena *arena = &nemesis->history->arena;
	const char *why;

	*event = nemesis->list->events[nemesis->next++];
	if (is_ordered && event->start && nemesis->bounds.gap_ns > 0 && now < nemesis->quiet_until)
		return false;
	why = fault_bounds_trim(&nemesis->bounds, event, now, arena);
	if (why != NULL && !is_ordered)
		note_twice(nemesis->history, now, SINGLE_NO_EFFECT,
		    value_printf(arena, "the fault %s %s", faults[event->kind].name, why));
	return why == NULL || event->target_count > 0;
}

bool
nemesis_act(struct nemesis *nemesis, int64_t now)
{
	struct fault_event *event = arena_zero(&nemesis->history->arena, sizeof(*event));
	bool listed = listed_due(nemesis) == nemesis_due(nemesis);

	nemesis_end_wait(nemesis, now);
	if (listed ? !take_listed(nemesis, event, now) : must_rest(nemesis, (enum fault_kind)next_kind(nemesis), now))
		return false;
	if (!listed)
		draw_event(nemesis, event, (enum fault_kind)next_kind(nemesis), now);
	if (nemesis->announce != NULL)
		nemesis->announce(nemesis->arg, event);
	outage_note(&nemesis->outage, event);
	if (!aim_begin_wait(&nemesis->aim, event, nemesis->aim_reached, nemesis->arg))
		perform(nemesis, event, now);
	fault_list_add(&nemesis->done, event);
	nemesis->faults |= FAULT_BIT(event->kind);
	if (!listed)
		schedule(nemesis, event, now);
	return true;
}

void
nemesis_heal(struct nemesis *nemesis, unsigned kinds, int64_t now)
{
	for (int kind = 0; kind < FAULT_ROWS; kind++) {
		const struct fault_event stop = {.time = now, .kind = (enum fault_kind)kind};

		if ((nemesis->faults & kinds & FAULT_BIT(kind)) != 0 && faults[kind].stop_f != NULL)
			perform(nemesis, &stop, now);
	}
	if ((nemesis->faults & kinds & FAULT_BIT(FAULT_RETRY)) != 0)
		net_hurry_retries(nemesis->world.net);
}

/* ---- faults that last ---------------------------------------------------- */

struct outage
nemesis_outage(const struct nemesis *nemesis)
{
	struct outage outage = outage_none(nemesis->world.node_count, nemesis->liars, &nemesis->history->arena);

	for (size_t i = 0; i < nemesis->done.count; i++)
		outage_note(&outage, &nemesis->done.events[i]);
	return outage;
}

struct outage
nemesis_ordered_outage(const struct nemesis *nemesis)
{
	struct outage outage = nemesis_outage(nemesis);

	for (size_t i = nemesis->next; i < nemesis->ordered.count; i++)
		outage_note(&outage, &nemesis->ordered.events[i]);
	return outage;
}

void
nemesis_leave_core(
    struct nemesis *nemesis, struct core_promise promise, unsigned allowed, struct random *random, int64_t time)
{
	const struct outage outage = nemesis_ordered_outage(nemesis);
	struct fault_list *ordered = &nemesis->ordered;
	size_t first = ordered->count;

	nemesis->clocked = 0;
	nemesis->quiet_until = 0;
	core_draw(ordered, &outage, promise, allowed, random, &nemesis->history->arena);
	for (size_t i = first; i < ordered->count; i++)
		ordered->events[i].time = time;
}

/* ---- liars --------------------------------------------------------------- */

/* They are the same for the whole run: what a node has signed falsely stays in the world when it stops lying. */
static void
choose_liars(struct nemesis *nemesis, const struct nemesis_plan *plan)
{
	int n = nemesis->world.node_count;

	nemesis->liars = arena_zero(&nemesis->history->arena, (size_t)n * sizeof(*nemesis->liars));
	if ((nemesis->faults & FAULT_BIT(FAULT_LIE)) == 0)
		return;
	if (plan->list == NULL)
		fault_draw_liars(nemesis->liars, plan->liars > 0 ? (int)plan->liars : (n - 1) / 3, n,
		    &nemesis->streams[FAULT_LIE].random);
	else
		for (int node = 0; node < n; node++)
			nemesis->liars[node] = fault_list_lies(plan->list, node);
}

int
nemesis_honest(const struct nemesis *nemesis, int node)
{
	for (int left = nemesis->world.node_count; left > 0 && nemesis->liars[node]; left--)
		node = (node + 1) % nemesis->world.node_count;
	return node;
}

/* ---- beginning and end --------------------------------------------------- */

static void
seed_stream(struct nemesis *nemesis, enum fault_kind kind, uint64_t seed)
{
	char name[32];

	snprintf(name, sizeof(name), kind == FAULT_PARTITION ? "nemesis" : "nemesis %s", faults[kind].name);
	random_seed(&nemesis->streams[kind].random, seed, name, 0);
}

void
nemesis_init(struct nemesis *nemesis, const struct fault_world *world, const struct nemesis_plan *plan,
    struct history *history, uint64_t seed)
{
	const struct fault_list *list = plan->list;

	*nemesis = (struct nemesis){
	    .world = *world,
	    .faults = plan->faults,
	    .partitions = plan->partitions,
	    .gap_ns = (int64_t)(2 * plan->interval_s * (double)S_NS),
	    .clocked = list == NULL ? plan->faults : 0,
	    .long_kills = plan->long_kills && plan->adversary == TACTIC_NONE && plan->limits.max_down == 0,
	    .list = list != NULL ? list : &nemesis->ordered,
	    .history = history,
	};
	for (int kind = 0; kind < FAULT_KINDS; kind++)
		seed_stream(nemesis, (enum fault_kind)kind, seed);
	for (size_t i = 0; list != NULL && i < list->count; i++)
		nemesis->faults |= FAULT_BIT(list->events[i].kind);
	aim_init(&nemesis->aim, &nemesis->world, seed);
	fault_bounds_init(&nemesis->bounds, &plan->limits, world, seed, &history->arena);
	/* Otherwise some faults would begin at once, and the first rest would end them in the same instant. */
	if (nemesis->bounds.gap_ns > 0 && (nemesis->clocked & FAULTS_DOWNING) != 0)
		begin_rest(nemesis, (enum fault_kind)__builtin_ctz(nemesis->clocked & FAULTS_DOWNING), 0);
	choose_liars(nemesis, plan);
	nemesis->outage = outage_none(world->node_count, nemesis->liars, &history->arena);
}

void
nemesis_free(struct nemesis *nemesis)
{
	value_table_free(&nemesis->stored);
	buffer_free(&nemesis->aftermath);
	free(nemesis->ordered.events);
	free(nemesis->done.events);
}
