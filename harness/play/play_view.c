/*
 * The command `view`. The run goes at full speed up to the period that the page asks for. The answer begins with how
 * things stand at that moment, and then has each change. Its times are those of the loop's clock.
 */
#include <stdlib.h>

#include "array.h"
#include "handlers.h"
#include "harness/explain/abridge.h"
#include "harness/explain/fault_words.h"
#include "harness/explain/single_words.h"
#include "harness/explain/words.h"
#include "harness/run/faults/single_fault.h"
#include "harness/run/run.h"
#include "harness/run/spectator.h"
#include "harness/value/excerpt.h"
#include "memory.h"
#include "play_internal.h"
#include "queued.h"
#include "traffic.h"
#include "writes.h"

#define ANSWER_BYTES   ((size_t)2 << 20) /* then the period ends early */
#define ENTRIES_BEFORE 40                /* of the history, from before the period */
#define VALUE_MAX      2000              /* bytes */

constexpr size_t NAMED_BODY_BYTES = 48; /* of a message that a fault names */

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
	struct queued_lines queued;
	/* By the ids of messages that a single fault may have hit: the index of their words. */
	struct number_map aimed_at;
	const char **aimed_words;
	size_t aimed_capacity;
	struct arena arena;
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
	const struct nemesis *nemesis = generator_nemesis(v->world.generator);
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
	answer_value(a, "retries", value_bool(nemesis->streams[FAULT_RETRY].event != NULL));
	answer_value(a, "removes", value_bool(nemesis->streams[FAULT_MEMBERSHIP].event != NULL));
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

static const char *
words_of_fault(struct view *v, const struct op *op)
{
	struct arena *arena = &v->answer->arena;
	uint64_t id;

	if (single_form_of(op) != FORM_MESSAGE ||
	    !number_map_has(&v->aimed_at, id = (uint64_t)single_message_id(op)->integer))
		return fault_words(arena, v->world.history, op);
	return single_message_words(arena, op, v->aimed_words[*number_map_add(&v->aimed_at, id, 0)]);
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
		answer_text(a, "text", words_of_fault(v, op));
		answer_end(a);
	}
}

/* Tells the messages that have waited in a startup queue during the period. */
static void
tell_waits(struct view *v)
{
	struct answer_writer *a = v->answer;

	for (size_t i = 0; i < v->queued.count; i++) {
		const struct queued_line *line = &v->queued.lines[i];
		const char *json = arena_printf(&a->arena, "{%s", line->text);
		const char *error;
		const struct value *message;

		if (line->left < v->origin + v->from)
			continue;
		message = json_read(&a->arena, &json, json + strlen(json), &error);
		answer_begin(a, "wait");
		answer_number(a, "from", line->written - v->origin);
		if (line->left != INT64_MAX)
			answer_number(a, "to", line->left - v->origin);
		answer_text(a, "src", line->node);
		answer_text(a, "dest", evidence_text(message, "dest"));
		answer_text(a, "kind", traffic_kind(&a->arena, value_get(message, "body")));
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

/* Returns whether the scenario has a fault of a single message on this link, and at this moment. */
static bool
may_be_aimed_at(const struct view *v, const struct envelope *e, int64_t now)
{
	const struct fault_list *listed = v->test->nemesis.list;

	for (size_t i = 0; listed != NULL && i < listed->count; i++) {
		const struct single_fault *single = listed->events[i].single;

		if (single != NULL && single->verb->object == SINGLE_MESSAGE &&
		    listed->events[i].time == now - v->origin && strcmp(single->src, e->src) == 0 &&
		    strcmp(single->dest, e->dest) == 0)
			return true;
	}
	return false;
}

/* The history has only the id of such a message. */
static void
keep_words(struct view *v, const struct envelope *e)
{
	const size_t count = v->aimed_at.count;
	const char *at = e->body;
	const char *error;
	struct trace_message m = {.body = json_read(&v->arena, &at, at + e->length, &error)};

	if (m.body == NULL || m.body->type != VALUE_MAP ||
	    (size_t)*number_map_add(&v->aimed_at, (uint64_t)e->id, (int64_t)count) != count)
		return;
	m.type = evidence_text(m.body, "type");
	ARRAY_GROW(v->aimed_words, count, v->aimed_capacity);
	v->aimed_words[count] = abridge_message(&(struct finding){.arena = &v->arena}, &m, NAMED_BODY_BYTES);
}

static void
on_queued(void *arg, int64_t now, const char *node, const char *line, size_t length)
{
	struct view *v = arg;

	queued_note_line(&v->queued, now, node, line, length);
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
	if (happening.fate != FATE_SENT && happening.fate != FATE_RECEIVED &&
	    may_be_aimed_at(v, envelope, happening.now))
		keep_words(v, envelope);
	queued_note_message(&v->queued, envelope, happening);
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
	queued_free(&v->queued);
	number_map_free(&v->aimed_at);
	free(v->aimed_words);
	arena_free(&v->arena);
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
	r->test->onlooker = (struct net_onlooker){
	    .see = on_sight, .follow = on_message, .stored = on_stored, .queued = on_queued, .arg = &v};
	run_test(&run, r->test);
	tell_waits(&v);
	answer_begin(r->answer, v.spectator.has_left ? "more" : "over");
	answer_number(r->answer, "time", v.spectator.has_left ? run.duration_ns - 1 : run.duration_ns);
	answer_text(r->answer, "crashed", run.crashed ? run.mishap.node : NULL);
	answer_end(r->answer);
	run_free(&run);
	view_free(&v);
}
