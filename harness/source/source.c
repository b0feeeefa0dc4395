/* Plans the replays, and takes their results from the child. */
#include "source.h"

#include <sys/param.h>

#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "code_ran.h"
#include "code_steps.h"
#include "code_waits.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/explain/finding_run.h"
#include "harness/options/checked_options.h"
#include "harness/os/file_read.h"
#include "harness/os/status_line.h"
#include "harness/os/stopwatch.h"
#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/source/state/state_rows.h"
#include "harness/value/bisect.h"
#include "image.h"
#include "memory.h"
#include "node_limits.h"
#include "open_request.h"
#include "row_code.h"
#include "source_data.h"
#include "source_replay.h"

/*
 * All steps are watched if there are no more messages up to the last row. Linked nodes are so fast that watching them
 * costs most.
 */
#define SMALL_RUN        500
#define SMALL_LINKED_RUN 50
#define SMALL_WHOLE_RUN  3000 /* with --transcript */
#define ROWS_WATCHED_MAX 500
#define HUNG_LIMIT_S     1           /* in place of --turn-limit, for a run that is known to hang */
#define TIMER_WITHIN_NS  (10 * S_NS) /* so long a node is watched for POINT_TIMER */
#define REPLY_WITHIN_NS  S_NS        /* and for POINT_ARRIVAL */
#define REPLAY_SHARE     0.8         /* of the time that is left. The rest is for the pages */

constexpr int EXAMPLE_NEIGHBOURS = 200; /* a flood is watched for this many messages on each side of an example */

struct plan {
	struct source_replay replay; /* first */
	struct explanation *explanation;
	const struct deciding_point *points;
	size_t point_count;
	const struct trace_message *const *examples; /* whose places are wanted, up to NULL */
	FILE *result;                                /* gets a map as JSON */
};

/* ---- before the replay -------------------------------------------------------------- */

/* Only without threads and slow disks does a node handle a message and send at the very time of its arrival. */
static int64_t
slack_of(const struct test_options *test)
{
	const struct node_options *node = &test->cluster.node;

	if (node->races != RACES_NONE)
		return 2 * RACES_DELAY_MS * MS_NS;
	if (server_is_traced(node) || (test->nemesis.faults & FAULT_BIT(FAULT_DISK)) != 0)
		return EXPLANATION_SOON_NS;
	return node->slow_stores ? MS_NS / 10 : 0;
}

/* A node's startup queue is open from its init to the next request of a client. So it may have written `m` then. */
static void
watch_startup(struct follower *f, const struct trace_message *m)
{
	for (const struct trace_message *request = m; request > f->trace->messages;) {
		if ((--request)->dest != m->src || !trace_is_client(f->trace, request->src) ||
		    request->ended_ns >= m->sent_ns - f->slack_ns)
			continue;
		if (strcmp(request->type, "init") == 0 &&
		    m->sent_ns - request->ended_ns <= (NODE_STARTUP_MS + 1) * MS_NS)
			follower_watch(f, m->src, request->ended_ns, m->sent_ns);
		return;
	}
}

static void
watch_exchange(struct plan *p, const struct trace_message *m)
{
	struct follower *f = &p->replay.follower;

	if (m == NULL)
		return;
	follower_watch_message(f, m);
	follower_watch_message(f, transcript_entry(&p->explanation->transcript, m)->reply);
	if (trace_is_inside(f->trace, m) && !m->is_segment)
		watch_startup(f, m);
}

/* The steps between a request and its reply may be callbacks of its handler. */
static void
watch_until_reply(struct plan *p, const struct trace_message *m)
{
	const struct trace_message *reply = transcript_entry(&p->explanation->transcript, m)->reply;

	if (reply != NULL)
		follower_watch(
		    &p->replay.follower, m->dest, m->ended_ns, MIN(reply->sent_ns, m->ended_ns + REPLY_WITHIN_NS));
}

static void
begin_replay(struct source_replay *r, const struct test_options *test, const struct trace *trace)
{
	const struct node_options *node = &test->cluster.node;

	r->test = *test;
	r->stop = SOURCE_REPLAY_NO_STOP;
	r->follower.trace = trace;
	r->follower.slack_ns = slack_of(test);
	r->follower.reacts_late = server_is_traced(node) && (node->races != RACES_NONE || server_processors(node) == 1);
	r->follower.may_be_longer = !trace_is_whole(trace);
}

static void
begin_plan(struct plan *p, const struct test_options *test)
{
	const struct explanation *e = p->explanation;
	struct follower *f = &p->replay.follower;

	begin_replay(&p->replay, test, e->transcript.trace);
	f->may_be_longer |= e->has_hung;
	if (e->has_hung)
		p->replay.test.cluster.node.turn_limit_s = HUNG_LIMIT_S;
	for (const struct deciding_point *point = p->points; point < p->points + p->point_count; point++) {
		if (point->kind == POINT_MOMENT)
			follower_watch(f, point->node, point->time_ns, point->time_ns);
		if (point->kind == POINT_TIMER)
			follower_watch(f, point->message->dest, point->message->ended_ns,
			    point->message->ended_ns + TIMER_WITHIN_NS);
		if (point->kind == POINT_ARRIVAL)
			watch_until_reply(p, point->message);
		watch_exchange(p, point->message);
	}
}

static int
replay_in_child(void *plan)
{
	source_replay_run(plan);
}

/* Returns what `finish` has written, or NULL. */
static const struct value *
carry_out(struct arena *arena, struct plan *p, void (*finish)(struct source_replay *))
{
	const struct value *result = NULL;
	struct buffer text = {0};

	if ((p->result = tmpfile()) == NULL)
		trouble_err("a temporary file");
	p->replay.finish = finish;
	status_set(STATUS_STEP, "finding the lines of the source");
	if (in_child_run(replay_in_child, p, true) == 0) {
		const char *at, *error;

		rewind(p->result);
		file_read_stream(&text, p->result, FILE_READ_ALL);
		at = buffer_string(&text);
		result = json_read(arena, &at, at + text.length, &error);
	}
	status_clear(STATUS_STEP);
	fclose(p->result);
	buffer_free(&text);
	return result;
}

/* ---- after it, in the child --------------------------------------------------------- */

/* Returns why nothing of a replay may be shown, or NULL. */
static const char *
find_obstacle(struct source_replay *r)
{
	struct arena *arena = &r->execution.arena;
	const struct image *image = r->image;
	const bool is_blind = r->execution.step_count == 0;

	if (r->obstacle != NULL)
		return r->obstacle;
	if (is_blind && image != NULL && image->answers == NULL)
		return "eddy lacks libdw. Install libdw-dev, and build eddy again if it was built without";
	if (is_blind && image != NULL && image->count == 0)
		return "the program has no symbols, or its source is gone. Build it with -g (Go: without -ldflags=-s "
		       "and -trimpath; Cargo: without --release), or give eddy the source";
	if (image != NULL && image->newer != NULL)
		return arena_printf(arena, "%s has changed since the program was built. Build it again", image->newer);
	if (budget_time_left() <= 0)
		return SOURCE_NO_TIME;
	if (r->has_departed)
		return arena_printf(
		    arena, "the program did not repeat the run while eddy watched it: %s", r->difference);
	return NULL;
}

static void
write_result(struct plan *p, struct value *map, const char *key, const char *text)
{
	struct buffer json = {0};

	value_put_string(&p->replay.execution.arena, map, key, value_string(&p->replay.execution.arena, text));
	json_write(&json, map);
	fwrite(json.bytes, 1, json.length, p->result);
	buffer_free(&json);
}

static const char *
all_code(const struct source_replay *r, const struct episodes *all)
{
	struct buffer code = {0};

	if (r->execution.visit_count == 0)
		buffer_append_string(&code, "In this language eddy sees only the functions that send.\n");
	else if (r->follower.watches_all)
		buffer_append_string(&code, "Up to the last row, the nodes ran the lines with *.\n");
	else
		buffer_append_string(
		    &code, "This run is long. Around the rows that are shown, the nodes ran the lines with *.\n");
	code_ran_write_all(&code, all);
	return words_take(&all->execution->arena, &code);
}

/*
 * Returns whether a replay has lines. If not, it writes why. But it says nothing where the user could do nothing: for
 * other languages, and for the nodes of an installed eddy.
 */
static bool
has_lines(struct plan *p, struct value *map)
{
	struct source_replay *r = &p->replay;
	const char *obstacle = find_obstacle(r);

	if (r->execution.step_count == 0 && budget_time_left() > 0 &&
	    (r->image == NULL || (r->test.cluster.node.program != NULL && node_source_path == NULL)))
		return false;
	if (obstacle != NULL)
		write_result(p, map, "listing", arena_printf(&r->execution.arena, "No source lines: %s.", obstacle));
	return obstacle == NULL;
}

/* Notes what the first point with any code tells: where a debugger is to stop, and the line of a crash. */
static void
put_deciding(struct value *map, struct execution *x, const struct deciding_point *point, const struct episode *e)
{
	if (x->visit_count > 0 && !x->lacks_debugger)
		value_put_string(&x->arena, map, "deciding", source_data_of_point(x, point));
	if (e->has_crashed)
		value_put_string(&x->arena, map, "crashed-at", value_string(&x->arena, execution_place(x, e->anchor)));
}

/* Appends the code for the screen. The points begin with the most important one, and the screen ends with it. */
static void
write_code(struct buffer *listing, struct value *map, const struct plan *p, const struct episodes *all)
{
	struct execution *x = all->execution;
	const size_t room = p->point_count + 2;
	struct episode *known = arena_zero(&x->arena, room * sizeof(*known));
	const struct code_line *deciding = NULL;
	size_t last = room - 2, first = last + 1; /* those of the points. One place on each side stays free */

	for (const struct deciding_point *point = p->points; point < p->points + p->point_count; point++) {
		const struct episode e = deciding_episode(all, *point);

		if (e.anchor == NULL)
			continue;
		if (deciding == NULL) {
			deciding = e.anchor;
			put_deciding(map, x, point, &e);
		}
		if (point->is_known || e.is_stuck)
			known[--first] = e;
	}
	if (first <= last) {
		known[0] = episode_of_definitions(x, &known[last]);
		known[last + 1] = episode_of_longer_wait(x, &known[last]);
		code_steps_write(listing, x, known, room, CODE_LISTING_LINES);
	} else {
		code_ran_write_rows(listing, all, p->explanation, deciding);
	}
	code_waits_write(listing, all);
}

static void
finish_observing(struct source_replay *r)
{
	struct plan *p = (struct plan *)r;
	struct execution *x = &r->execution;
	const struct episodes all = {x, &p->explanation->transcript, senders_find(x)};
	struct value *map = value_collection(&x->arena, VALUE_MAP);
	struct buffer listing = {0};

	if (r->is_stand_in && (r->difference != NULL || x->step_count == 0 || find_obstacle(r) != NULL))
		return;
	if (!has_lines(p, map))
		return;
	source_data_put(map, &all);
	open_request_put(map, x, &p->explanation->finding);
	write_code(&listing, map, p, &all);
	value_put_string(&x->arena, map, "rows", row_code_of(&all, p->explanation, p->points, p->point_count));
	if (r->difference != NULL)
		buffer_append_string(&listing,
		    "These lines are from a replay with the same rows and failure, but with some other values.\n");
	value_put_string(&x->arena, map, "code", value_string(&x->arena, all_code(r, &all)));
	write_result(p, map, "listing", words_take(&x->arena, &listing));
}

/* The debugger's replay watches the same turns as this one, so its visits have the same numbers. */
static void
finish_aiming(struct source_replay *r)
{
	struct plan *p = (struct plan *)r;
	struct execution *x = &r->execution;
	const struct episodes all = {x, &p->explanation->transcript, senders_find(x)};
	struct value *map = value_collection(&x->arena, VALUE_MAP);
	const char *obstacle = find_obstacle(r);
	struct episode e = {0};

	for (size_t i = 0; i < p->point_count && (e.anchor == NULL || e.count == 0); i++)
		e = deciding_episode(&all, p->points[i]);
	if (e.anchor != NULL && e.count > 0 && (r->image == NULL || r->image->newer == NULL)) {
		value_put_int(&x->arena, map, "stop", (int64_t)episode_beginning(x, &e));
		write_result(p, map, "text",
		    arena_printf(&x->arena,
			"%s is stopped just before the code that it ran %s. Simulated time does not pass while it is "
			"stopped.",
			trace_name(x->trace, e.node), e.occasion));
	} else if (obstacle == NULL && x->visit_count == 0) {
		write_result(
		    p, map, "text", "it has seen none of your code. It needs C, C++, Rust, Go, or Python 3.7 or later");
	} else {
		write_result(
		    p, map, "text", obstacle != NULL ? obstacle : "none of your code ran for that row: name another");
	}
}

/* ---- the screen ------------------------------------------------------------------- */

static void
watch_rows(struct plan *p)
{
	const struct explanation *e = p->explanation;
	struct source_replay *r = &p->replay;
	const struct trace *trace = r->follower.trace;
	const size_t small = r->test.cluster.node.program != NULL && !r->is_stand_in ? SMALL_LINKED_RUN : SMALL_RUN;
	size_t count;

	for (size_t i = 0; i < MIN(e->slice.count, ROWS_WATCHED_MAX); i++) {
		const struct transcript_row *row = &e->transcript.rows[e->slice.rows[i].number];

		watch_exchange(p, row->message);
	}
	if ((r->unanswered = deciding_unanswered(e, &r->waits_ns)) != NULL)
		r->follower.end_ns = MAX(r->follower.end_ns, r->waits_ns);
	if (e->is_whole || e->slice.left_out + e->slice.later == 0)
		count = trace->message_count;
	else
		BISECT(count, 0, trace->message_count, trace->messages[count].sent_ns > r->follower.end_ns);
	r->follower.watches_all = count <= (e->is_whole ? SMALL_WHOLE_RUN : small);
	if (r->follower.watches_all && e->slice.left_out + e->slice.later == 0)
		r->follower.end_ns = INT64_MAX;
}

/* Returns when the message was sent that is so many before or after a time, or else the first or the last one. */
static int64_t
time_beside(const struct trace *trace, int64_t time_ns, ptrdiff_t messages)
{
	size_t place;

	BISECT(place, 0, trace->message_count, trace->messages[place].sent_ns >= time_ns);
	return trace->messages[MIN(MAX((ptrdiff_t)place + messages, 0), (ptrdiff_t)trace->message_count - 1)].sent_ns;
}

/* Where messages multiply, even a millisecond has too many steps. Each window keeps the moment that it is for. */
static void
narrow_windows(struct follower *f)
{
	f->end_ns = 0;
	for (struct follower_window *w = f->windows; w < f->windows + f->window_count; w++) {
		const int64_t moment = w->to_ns - f->slack_ns;
		const int64_t from = time_beside(f->trace, moment, -EXAMPLE_NEIGHBOURS);
		const int64_t to = time_beside(f->trace, moment, EXAMPLE_NEIGHBOURS);

		if (from > f->trace->messages[0].sent_ns)
			w->from_ns = MAX(w->from_ns, MIN(from, moment));
		if (to < f->trace->messages[f->trace->message_count - 1].sent_ns)
			w->to_ns = MIN(w->to_ns, MAX(to, moment));
		f->end_ns = MAX(f->end_ns, w->to_ns);
	}
}

/* Each millisecond of a storm has hundreds of steps. So it watches only the examples, and what leads to the first. */
static void
watch_only_examples(struct plan *p)
{
	const struct finding *finding = &p->explanation->finding;
	const struct trace_message *first = finding->messages[0];
	struct follower *f = &p->replay.follower;

	f->window_count = 0;
	f->end_ns = 0;
	f->slack_ns = MIN(f->slack_ns, MS_NS);
	for (size_t i = 0; i < finding->message_count; i++)
		follower_watch_message(f, finding->messages[i]);
	follower_watch(f, first->src, first->sent_ns - EXPLANATION_SOON_NS / 2, first->sent_ns);
	narrow_windows(f);
}

bool
source_is_observable(const struct test_options *test)
{
	const char *setting = getenv(SOURCE_VARIABLE);

	return (setting == NULL || strcmp(setting, "off") != 0) && server_is_simulated(&test->cluster.node);
}

/*
 * Optimisation merges and moves lines. The checked build of a program in C has none, and is made to repeat its runs.
 * Returns whether the replay has one now. Its nodes tell no claims, so they may go on beyond the end of the run.
 */
static bool
use_unoptimised(struct source_replay *r)
{
	r->follower.may_be_longer |= r->test.cluster.node.program != NULL;
	return checked_options_use_in_test(&r->test);
}

/* What a restart has forgotten is known only if the node was watched from its last message on. */
static void
watch_restarts(struct follower *f)
{
	const struct trace *trace = f->trace;
	const int64_t end_ns = f->end_ns;
	int64_t *last_ns = memory_zero(trace->endpoint_count * sizeof(*last_ns));

	for (size_t i = 0; i < trace->event_count && trace->events[i].time_ns <= end_ns; i++) {
		const struct trace_event *event = &trace->events[i];
		const struct trace_message *m = &trace->messages[event->message];

		if (event->what != TRACE_RECEIVE)
			continue;
		if (event->time_ns > 0 && trace_is_client(trace, m->src) && strcmp(m->type, "init") == 0)
			follower_watch(f, m->dest, last_ns[m->dest], event->time_ns);
		last_ns[m->dest] = event->time_ns;
	}
	f->end_ns = end_ns;
	free(last_ns);
}

/* With `is_stand_in` it watches an unoptimised build, and returns NULL unless that has repeated the run exactly. */
static const struct value *
observe(struct explanation *e, const struct test_options *test, bool is_stand_in)
{
	struct plan p = {.explanation = e, .replay.is_stand_in = is_stand_in};
	const struct value *source = NULL;

	p.points = deciding_points(&e->arena, e, &p.point_count);
	begin_plan(&p, test);
	if (e->finding.is_of_traffic && e->transcript.trace->message_count > SMALL_WHOLE_RUN)
		watch_only_examples(&p);
	else
		watch_rows(&p);
	watch_restarts(&p.replay.follower);
	p.replay.follower.failure = e->failure != NULL ? e->failure : "";
	if (budget_time_left() > 0 && (!is_stand_in || use_unoptimised(&p.replay)))
		source = carry_out(&e->arena, &p, finish_observing);
	free(p.replay.follower.windows);
	return source;
}

const struct value *
source_observe(struct explanation *e, const struct test_options *test)
{
	const double deadline = budget_deadline();
	const struct value *source;

	if (!source_is_observable(test) || e->transcript.trace->message_count == 0)
		return NULL;
	budget_set_deadline(stopwatch_seconds() + budget_time_left() * REPLAY_SHARE);
	if ((source = observe(e, test, true)) == NULL)
		source = observe(e, test, false);
	if (source == NULL && budget_time_left() <= 0) {
		struct value *map = value_collection(&e->arena, VALUE_MAP);

		value_put_string(&e->arena, map, "listing", value_string(&e->arena, SOURCE_TOO_LATE));
		source = map;
	}
	budget_set_deadline(deadline);
	return source;
}

/* Returns nil if it is unknown. The message may be NULL. */
static const struct value *
sender_of(const struct value *senders, const struct trace_message *m)
{
	size_t i;

	if (m == NULL)
		return &value_nil;
	BISECT(i, 0, evidence_length(senders), evidence_number(evidence_item(senders, i), "message") >= m->id);
	return evidence_number(evidence_item(senders, i), "message") == m->id ? evidence_item(senders, i) : &value_nil;
}

static void
note_queue(struct arena *arena, struct explanation_row *row, const struct value *sender)
{
	const int64_t written_ns = evidence_number(sender, "queued");
	const char *when =
	    written_ns < 0 ? "in the set-up" : arena_printf(arena, "at %s", words_time(arena, written_ns));

	if (value_get(sender, "queued") != NULL && written_ns < row->time_ns)
		row->notes = words_join(
		    arena, arena_printf(arena, "written %s, waited in the startup queue", when), "; ", row->notes);
}

/* Leaves out the file if it is that of the request. An "after" before the request then holds for both. */
static const char *
reply_place(struct arena *arena, const char *request, const char *reply)
{
	const size_t file = strcspn(request, ":") + 1, after = strncmp(reply, "after ", 6) == 0 ? 6 : 0;

	if (strchr(request, ':') == NULL)
		return reply;
	if (strncmp(request, reply, file) == 0)
		return reply + file;
	return strncmp(request, reply + after, file) == 0 ? arena_printf(arena, "after %s", reply + after + file)
							  : reply;
}

void
source_attach(struct explanation *e, const struct value *source)
{
	const struct value *senders = value_get(source, "senders");

	e->source = source;
	finding_name_handler(&e->finding, evidence_text(source, "handler"), evidence_text(source, "deferred-at"));
	if (*evidence_text(source, "crashed-at") != '\0' && e->finding.has_crashed)
		e->finding.error_place = evidence_text(source, "crashed-at");
	state_rows_attach(e, source);
	for (struct explanation_row *row = e->rows; row < e->rows + e->row_count; row++) {
		const struct transcript_row *own = row->shown != NULL ? &e->transcript.rows[row->shown->number] : NULL;
		const char *request, *reply;

		if (own == NULL || own->kind != TRANSCRIPT_MESSAGE)
			continue;
		note_queue(&e->arena, row, sender_of(senders, own->message));
		request = evidence_text(sender_of(senders, own->message), "place");
		reply =
		    evidence_text(sender_of(senders, transcript_entry(&e->transcript, own->message)->reply), "place");
		reply = reply_place(&e->arena, request, reply);
		if (*request != '\0' || e->transcript.trace->endpoints[own->message->src].kind != ENDPOINT_NODE)
			row->place = words_join(&e->arena, request, " -> ", reply);
	}
	for (struct need *need = e->needs.items; need < e->needs.items + e->needs.count; need++)
		if (need->kind != NEED_OPERATION && need->kind != NEED_RESTART)
			need->place = evidence_text(sender_of(senders, need->message), "place");
}

/* ---- costs ------------------------------------------------------------------------ */

/* The "turns" of the result have the "node" and the "time" of each turn whose lines a second replay must watch. */
static void
add_turn(struct value *turns, struct execution *x, const struct trace_message *m)
{
	struct value *turn = value_collection(&x->arena, VALUE_MAP);

	value_put_int(&x->arena, turn, "node", m->src);
	value_put_int(&x->arena, turn, "time", x->steps[execution_sending(x, m)->step].turn.time_ns);
	value_push(&x->arena, turns, turn);
}

/* The first reply of each type tells senders.h which file is a library. */
static const struct value *
turns_for_lines(struct plan *p, const struct sender *senders)
{
	struct execution *x = &p->replay.execution;
	struct value *turns = value_collection(&x->arena, VALUE_VECTOR);
	const struct trace *trace = x->trace;
	struct number_map types = {0};

	for (const struct trace_message *const *m = p->examples; *m != NULL; m++)
		if (senders[*m - trace->messages].needs_lines)
			add_turn(turns, x, *m);
	for (const struct trace_message *m = trace->messages;
	     turns->count > 0 && m < trace->messages + trace->message_count; m++)
		if (execution_sending(x, m) != NULL && trace_is_client(trace, m->dest) &&
		    ++*number_map_add(&types, trace_type(m), 0) == 1)
			add_turn(turns, x, m);
	number_map_free(&types);
	return turns;
}

static void
finish_placing(struct source_replay *r)
{
	struct plan *p = (struct plan *)r;
	struct execution *x = &r->execution;
	struct value *map = value_collection(&x->arena, VALUE_MAP);
	const struct sender *senders;

	if (!has_lines(p, map))
		return;
	source_data_put_senders(map, x, senders = senders_find(x));
	value_put_string(&x->arena, map, "turns", turns_for_lines(p, senders));
	write_result(p, map, "listing", "");
}

/* Replays for the places that are still unknown. Returns the turns that need another replay. */
static const struct value *
place_examples(struct arena *arena, struct costs *costs, struct plan *p)
{
	const struct value *source = carry_out(arena, p, finish_placing);

	free(p->replay.follower.windows);
	if (*evidence_text(source, "listing") != '\0')
		costs->no_places = evidence_text(source, "listing");
	for (const struct trace_message *const *m = p->examples; *m != NULL; m++) {
		const char *place = evidence_text(sender_of(value_get(source, "senders"), *m), "place");
		const char **known = &costs->places[*m - p->replay.follower.trace->messages];

		if (*known == NULL && *place != '\0')
			*known = place;
	}
	return value_get(source, "turns");
}

/* A second replay of processes costs more than the lines of these few turns. One of linked nodes costs less. */
static void
watch_paths(struct follower *f, const struct costs *costs)
{
	for (const struct cost_path *path = costs->paths; path < costs->paths + costs->path_count; path++)
		for (size_t i = 0; i < path->row_count; i++)
			follower_watch_lines(f, path->rows[i].example);
}

/* The stack names the sender of most messages. Only those that a library or a main loop sends need the lines before. */
void
source_place_costs(struct arena *arena, struct costs *costs, const struct test_options *test)
{
	const struct trace *trace = costs->transcript->trace;
	struct plan stacks = {.examples = costs_examples(arena, costs), .replay.detail = WATCH_SENDS};
	struct plan lines = {.examples = stacks.examples, .replay.detail = WATCH_LINES};
	const struct value *turns;

	if (!source_is_observable(test) || *stacks.examples == NULL)
		return;
	begin_replay(&stacks.replay, test, trace);
	if (test->cluster.node.program == NULL)
		watch_paths(&stacks.replay.follower, costs);
	for (const struct trace_message *const *m = stacks.examples; *m != NULL; m++)
		follower_watch(&stacks.replay.follower, (*m)->src, (*m)->sent_ns, (*m)->sent_ns);
	if (evidence_length(turns = place_examples(arena, costs, &stacks)) == 0)
		return;
	begin_replay(&lines.replay, test, trace);
	lines.replay.follower.slack_ns = 0;
	for (size_t i = 0; i < evidence_length(turns); i++) {
		const int64_t time_ns = evidence_number(evidence_item(turns, i), "time");

		follower_watch(
		    &lines.replay.follower, (int)evidence_number(evidence_item(turns, i), "node"), time_ns, time_ns);
	}
	lines.replay.follower.end_ns += stacks.replay.follower.slack_ns + NODE_STARTUP_MS * MS_NS;
	place_examples(arena, costs, &lines);
}

/* ---- the debugger ----------------------------------------------------------------- */

static void
finish_too_early(struct source_replay *r)
{
	fprintf(stderr, "eddy debug: %s\n",
	    find_obstacle(r) != NULL ? find_obstacle(r) : "the program ran different lines than in the last replay");
	in_child_exit(1);
}

static struct deciding_point
point_of_target(const struct transcript *t, struct source_target target)
{
	const struct trace_message *request = t->rows[target.row].message;
	const struct trace_message *m = target.at_reply ? transcript_entry(t, request)->reply : request;
	const enum point_kind kind = target.at_timer ? POINT_TIMER : deciding_kind_of(t->trace, m);

	return (struct deciding_point){.kind = target.at_sender ? POINT_SENDING : kind, .message = m};
}

int
source_debug(
    struct explanation *e, const struct test_options *test, const struct value *source, struct source_target target)
{
	struct deciding_point point;
	struct plan p = {.explanation = e, .points = &point, .point_count = 1};
	const struct value *aim;
	int status = 1;

	if (target.row != 0) {
		point = point_of_target(&e->transcript, target);
	} else if (!source_data_point(&point, e->transcript.trace, value_get(source, "deciding"))) {
		p.points = deciding_points(&e->arena, e, &p.point_count);
	}
	begin_plan(&p, test);
	aim = carry_out(&e->arena, &p, finish_aiming);
	if (value_get(aim, "stop") != NULL) {
		puts(evidence_text(aim, "text"));
		status_mute();
		signal(SIGINT, SIG_IGN); /* it is for the debugger */
		p.replay.stop = (size_t)evidence_number(aim, "stop");
		p.replay.port = target.port;
		p.replay.test = *test;
		p.replay.follower.end_ns = INT64_MAX;
		p.replay.finish = finish_too_early;
		status = in_child_run(replay_in_child, &p, false);
	} else {
		fprintf(stderr, "eddy debug: %s\n", aim != NULL ? evidence_text(aim, "text") : "the replay has failed");
	}
	free(p.replay.follower.windows);
	return status;
}
