/*
 * The command `view`. The run goes at full speed up to the period that the page asks for. The answer begins with how
 * things stand at that moment, and then has each change. Its times are those of the loop's clock.
 */
#include <stdlib.h>

#include "array.h"
#include "handlers.h"
#include "harness/explain/fault_words.h"
#include "harness/explain/single_words.h"
#include "harness/explain/words.h"
#include "harness/run/run.h"
#include "harness/run/spectator.h"
#include "harness/value/excerpt.h"
#include "memory.h"
#include "play_internal.h"
#include "traffic.h"
#include "writes.h"

#define ANSWER_BYTES   ((size_t)2 << 20) /* then the period ends early */
#define ENTRIES_BEFORE 40                /* of the history, from before the period */
#define VALUE_MAX      2000              /* bytes */

/* A node or a service. */
struct speaker {
	char *name;
	struct buffer state, line; /* the last ones before the period */
	struct writes writes;
	int64_t timer_since, timer_due; /* its next timer; INT64_MAX: none is due */
};

struct view {
	struct spectator spectator; /* it looks away before the period */
	struct answer_writer *answer;
	const struct test_options *test;
	struct world world; /* all NULL while the nodes are set up */
	int64_t from, to, origin, time_told;
	bool is_full;
	struct traffic traffic;
	size_t entries_told;
	struct speaker *speakers;
	size_t speaker_count, speaker_capacity;
};

/* ---- what is told -------------------------------------------------------- */

static void
tell_time(struct view *v, const char *type, int64_t time)
{
	answer_begin(v->answer, type);
	answer_number(v->answer, "time", time);
	answer_end(v->answer);
	v->time_told = time;
}

static void
tell_remark(struct view *v, enum remark_kind kind, struct remark_origin at, const char *text, size_t length)
{
	struct answer_writer *a = v->answer;
	struct buffer excerpt = {0};

	excerpt_text(
	    &excerpt, text, length, kind == REMARK_STATE && length <= REMARK_STATE_MAX ? length : REMARK_LINE_MAX);
	answer_begin(a, kind == REMARK_STATE ? "state" : "print");
	answer_number(a, "time", at.time);
	answer_text(a, "node", at.node);
	answer_text(a, "text", words_take(&a->arena, &excerpt));
	answer_end(a);
}

static void
tell_timer(struct view *v, const struct speaker *s)
{
	answer_begin(v->answer, "timer");
	answer_number(v->answer, "time", s->timer_since);
	answer_text(v->answer, "node", s->name);
	if (s->timer_due != INT64_MAX)
		answer_number(v->answer, "wait", s->timer_due - s->timer_since);
	answer_end(v->answer);
}

static void
tell_last_remarks(struct view *v, const struct speaker *s)
{
	const struct remark_origin at = {.node = s->name, .time = loop_now(v->world.loop)};

	if (s->state.length > 0)
		tell_remark(v, REMARK_STATE, at, s->state.bytes, s->state.length);
	if (s->line.length > 0)
		tell_remark(v, REMARK_PRINT, at, s->line.bytes, s->line.length);
}

static void
tell_outage(struct view *v)
{
	const struct cluster_options *cluster = &v->test->cluster;
	struct answer_writer *a = v->answer;
	struct arena *arena = &a->arena;
	struct value *dead = value_collection(arena, VALUE_VECTOR), *paused = value_collection(arena, VALUE_VECTOR);
	struct value *cuts = value_collection(arena, VALUE_VECTOR), *lying = value_collection(arena, VALUE_VECTOR);

	for (int src = 0; src < cluster->node_count; src++) {
		const struct value *name = value_string(arena, cluster->nodes[src]);

		if (cluster_is_dead(v->world.cluster, src))
			value_push(arena, dead, name);
		else if (cluster_is_paused(v->world.cluster, src))
			value_push(arena, paused, name);
		if (net_lies(v->world.net, cluster->nodes[src]))
			value_push(arena, lying, name);
		for (int dest = 0; dest < cluster->node_count; dest++)
			if (net_separates(v->world.net, cluster->nodes[src], cluster->nodes[dest]))
				value_push(
				    arena, cuts, value_pair(arena, name, value_string(arena, cluster->nodes[dest])));
	}
	answer_begin(a, "outage");
	answer_number(a, "time", loop_now(v->world.loop));
	answer_value(a, "dead", dead);
	answer_value(a, "paused", paused);
	answer_value(a, "cuts", cuts);
	answer_value(a, "lying", lying);
	answer_end(a);
}

/* Clients avoid these nodes from the start of the run (nemesis.h). */
static void
tell_liars(struct view *v)
{
	const struct fault_list *listed = v->test->nemesis.list;

	for (int node = 0; listed != NULL && node < v->test->cluster.node_count; node++) {
		if (!fault_list_lies(listed, node))
			continue;
		answer_begin(v->answer, "liar");
		answer_number(v->answer, "time", v->origin);
		answer_text(v->answer, "node", v->test->cluster.nodes[node]);
		answer_end(v->answer);
	}
}

static void
tell_operation(struct view *v, const struct op *op)
{
	struct answer_writer *a = v->answer;

	answer_begin(a, "op");
	answer_number(a, "time", v->origin + op->time);
	answer_number(a, "worker", op->process % v->test->concurrency);
	answer_text(a, "node", op->node);
	answer_text(a, "outcome", op_type_name(op->type));
	answer_text(a, "f", op->f);
	answer_edn(a, "value", op->value, VALUE_MAX);
	if (op->error != NULL)
		answer_edn(a, "error", op->error, VALUE_MAX);
	answer_end(a);
}

/* The nemesis also stops faults that it has never started, or has stopped before. */
static bool
ends_a_fault(const struct history *history, const struct op *stop)
{
	for (int64_t i = stop->pair - 1; i >= 0; i--) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op) && fault_is_ended_by(op, stop) && (fault_is_start(op) || fault_is_stop(op)))
			return fault_is_start(op);
	}
	return false;
}

/* The nemesis writes each fault twice, the second time with its outcome. A stop with none left only sums up. */
static bool
is_news(const struct history *history, const struct op *op)
{
	return op->pair >= 0 && op->pair < op->index && !value_is_keyword(op->value, "none-left") &&
	       (fault_is_start(op) || single_is_stop(op) || (fault_is_stop(op) && ends_a_fault(history, op)));
}

static void
tell_entry(struct view *v, const struct op *op)
{
	struct answer_writer *a = v->answer;

	if (op_is_client(op)) {
		tell_operation(v, op);
	} else if (is_news(v->world.history, op)) {
		answer_begin(a, "fault");
		answer_number(a, "time", v->origin + op->time);
		answer_text(a, "text", fault_words(&a->arena, v->world.history, op));
		answer_end(a);
	}
}

/* ---- the period ---------------------------------------------------------- */

static void
begin_period(void *arg)
{
	struct view *v = arg;
	const struct history *history = v->world.history;

	v->spectator.looks_away = false;
	traffic_begin(&v->traffic, v->answer);
	for (; v->entries_told < history->count; v->entries_told++)
		if (v->entries_told + ENTRIES_BEFORE >= history->count || history->ops[v->entries_told].pair < 0)
			tell_entry(v, &history->ops[v->entries_told]);
	tell_outage(v);
	for (size_t i = 0; i < v->speaker_count; i++) {
		if (v->speakers[i].timer_due != INT64_MAX)
			tell_timer(v, &v->speakers[i]);
		tell_last_remarks(v, &v->speakers[i]);
	}
	for (int node = 0; v->test->cluster.node.program != NULL && node < v->test->cluster.node_count; node++)
		server_describe(cluster_server(v->world.cluster, node));
}

static void
end_period(void *arg)
{
	struct view *v = arg;

	v->spectator.has_left = true;
	loop_stop(v->world.loop);
}

/* The choices of a search count the loop's events, so such a run must get no others, and is shown whole. */
static bool
may_set_events(const struct view *v)
{
	return v->world.loop != NULL && v->test->scheduler == NULL;
}

/* All events of the present moment still belong to the period. */
static void
end_if_full(struct view *v)
{
	if (v->is_full || v->answer->bytes < ANSWER_BYTES || !may_set_events(v))
		return;
	v->is_full = true;
	loop_after(v->world.loop, 1, end_period, v);
}

/* ---- what the run tells -------------------------------------------------- */

static void
on_ready(void *arg, const struct world *world)
{
	struct view *v = arg;

	v->world = *world;
	v->origin = loop_now(world->loop);
	tell_time(v, "ready", v->origin);
	tell_liars(v);
	if (v->spectator.looks_away)
		loop_after(world->loop, v->from, begin_period, v);
	if (may_set_events(v))
		loop_after(world->loop, v->to + 1, end_period, v);
}

static void
on_recorded(void *arg)
{
	struct view *v = arg;
	const struct history *history = v->world.history;

	if (v->spectator.looks_away || v->entries_told == history->count)
		return;
	while (v->entries_told < history->count)
		tell_entry(v, &history->ops[v->entries_told++]);
	if (!op_is_client(&history->ops[history->count - 1]))
		tell_outage(v);
}

static struct speaker *
speaker_named(struct view *v, const char *name)
{
	for (size_t i = 0; i < v->speaker_count; i++)
		if (strcmp(v->speakers[i].name, name) == 0)
			return &v->speakers[i];
	ARRAY_GROW(v->speakers, v->speaker_count, v->speaker_capacity);
	v->speakers[v->speaker_count] =
	    (struct speaker){.name = memory_copy(name, strlen(name)), .timer_due = INT64_MAX};
	return &v->speakers[v->speaker_count++];
}

static void
on_remark(void *arg, enum remark_kind kind, struct remark_origin at, const char *text, size_t length)
{
	struct view *v = arg;
	struct speaker *s = speaker_named(v, at.node);
	struct buffer *last = kind == REMARK_STATE ? &s->state : &s->line;

	if (kind == REMARK_CLAIM || v->spectator.has_left)
		return;
	if (v->spectator.looks_away) {
		last->length = 0;
		buffer_append(last, text, length);
	} else {
		tell_remark(v, kind, at, text, length);
		end_if_full(v);
	}
}

static void
on_timer(void *arg, const char *node, int64_t now, int64_t due)
{
	struct view *v = arg;
	struct speaker *s = speaker_named(v, node);

	if (due == s->timer_due || v->spectator.has_left)
		return;
	s->timer_since = now;
	s->timer_due = due;
	if (!v->spectator.looks_away) {
		tell_timer(v, s);
		end_if_full(v);
	}
}

static void
on_stored(void *arg, int64_t now, const char *service, const char *key, const char *json)
{
	struct writes *writes = &speaker_named(arg, service)->writes;
	struct buffer state = {0};

	writes_note(writes, key, json);
	writes_describe(writes, &state);
	on_remark(arg, REMARK_STATE, (struct remark_origin){.node = service, .time = now}, state.bytes, state.length);
	buffer_free(&state);
}

static void
on_message(void *arg, const struct envelope *envelope, struct net_happening happening)
{
	struct view *v = arg;

	if (v->spectator.has_left)
		return;
	/* If a linked node ends the process before the period, the page learns about when that was. */
	if (v->spectator.looks_away && happening.now >= v->time_told + S_NS)
		tell_time(v, "passed", happening.now);
	traffic_note(&v->traffic, envelope, happening);
	end_if_full(v);
}

static void
on_sight(void *arg, enum net_sight sight, const char *node, int64_t now, const struct envelope *envelope)
{
	struct view *v = arg;

	if (!v->spectator.looks_away && !v->spectator.has_left)
		handlers_note(v->answer, sight, node, now, envelope);
}

/* ---- the command --------------------------------------------------------- */

static void
view_free(struct view *v)
{
	for (size_t i = 0; i < v->speaker_count; i++) {
		free(v->speakers[i].name);
		buffer_free(&v->speakers[i].state);
		buffer_free(&v->speakers[i].line);
		writes_free(&v->speakers[i].writes);
	}
	free(v->speakers);
	traffic_free(&v->traffic);
}

void
play_view(struct play_request *r)
{
	struct view v = {.answer = r->answer, .test = r->test, .from = r->numbers[0], .to = r->numbers[1]};
	struct run run;

	/* A period from 0 includes the time in which the nodes are set up. */
	v.spectator = (struct spectator){.ready = on_ready,
	    .recorded = on_recorded,
	    .remark = on_remark,
	    .timer = on_timer,
	    .arg = &v,
	    .looks_away = v.from > 0 && r->test->scheduler == NULL};
	if (!v.spectator.looks_away)
		traffic_begin(&v.traffic, r->answer);
	test_silence(r->test, TEST_NEEDS_VERDICT);
	r->test->spectator = &v.spectator;
	r->test->onlooker =
	    (struct net_onlooker){.see = on_sight, .follow = on_message, .stored = on_stored, .arg = &v};
	run_test(&run, r->test);
	answer_begin(r->answer, v.spectator.has_left ? "more" : "over");
	answer_number(r->answer, "time", v.spectator.has_left ? run.duration_ns - 1 : run.duration_ns);
	answer_text(r->answer, "crashed", run.crashed ? run.mishap.node : NULL);
	answer_end(r->answer);
	run_free(&run);
	view_free(&v);
}
