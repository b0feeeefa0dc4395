/*
 * Plays a stored run back from its journal. First each thread tries the beginnings of the workers of its node. Then the
 * whole history is played once.
 */
#include "playback.h"

#include <sys/param.h>

#include <stdlib.h>

#include "harness/cluster/client.h"
#include "harness/explain/finding.h"
#include "harness/run/workload/typed_ops.h"
#include "harness/run/workload/workload.h"
#include "harness/value/bisect.h"
#include "net_journal.h"

#define TRIAL_OPS 32 /* so many operations tell one worker from another */

/* One of Jepsen's workers. */
struct player {
	const struct op *first;             /* its first invocation; NULL: it has none */
	const struct client_thread *thread; /* NULL: none is known */
	size_t next;                        /* the place of the thread's next event */
	bool is_astray;                     /* a request did not fit, so the later events mean nothing */

	struct client *client;
	int64_t process;          /* for which the client was opened */
	bool is_done, has_doubts; /* about a message of its last operation */
	struct op outcome;        /* of its last operation, once that is done */
};

/* What the players of one playback share. */
struct stage {
	const struct workload *workload;
	struct clients clients;
	struct protocol *protocol; /* may be NULL */
	struct arena *arena, scratch;
};

struct playback {
	struct history *history;
	const struct test_options *test;
	struct arena arena;
	struct player *players;
	const struct op **following; /* by the place of an invocation: the next one of its worker, or NULL */
	int64_t *answered;           /* by the place of a completion: the time of its last event, or INT64_MIN */
	int64_t origin;              /* the latest one that all operations allow; INT64_MAX: none tells */
	struct playback_outcome outcome;
};

/* ---- one operation ----------------------------------------------------------------------- */

static const struct client_event *
next_event(const struct player *player)
{
	return player->thread != NULL && player->next < player->thread->count ? &player->thread->events[player->next]
									      : NULL;
}

static void
keep_outcome(void *arg, const struct op *completion)
{
	struct player *player = arg;

	player->outcome = *completion;
	player->is_done = true;
}

/* Maelstrom's early releases sent values that a scenario may not have, such as numbers as the keys of logs. */
static bool
is_playable(struct stage *stage, const struct op *op)
{
	const struct op_kind *kind = op_kind_find(stage->workload->client.ops, op->f);

	return kind != NULL && typed_ops_can_send(stage->arena, stage->workload, kind, op->value);
}

static void
begin_op(struct stage *stage, struct player *player, const struct op *invocation)
{
	if (player->client == NULL || client_pending(player->client) != NULL ||
	    (player->process != invocation->process && !stage->workload->client.reusable)) {
		client_close(player->client);
		player->client = client_open(&stage->clients);
		player->process = invocation->process;
	}
	player->is_done = player->has_doubts = false;
	if (next_event(player) != NULL)
		stage->clients.now = next_event(player)->time;
	if (is_playable(stage, invocation))
		call_start(
		    player->client, stage->workload, invocation->node, stage->arena, invocation, keep_outcome, player);
}

static bool
is_same_json(struct arena *scratch, const char *a, const char *b)
{
	const struct value *one, *other;
	const char *error;

	arena_clear(scratch);
	one = json_read(scratch, &a, a + strlen(a), &error);
	other = json_read(scratch, &b, b + strlen(b), &error);
	return one != NULL && other != NULL && value_equal(one, other);
}

/* Clients rely on what JSON allows, such as strings for keys, but an exception is EDN. Returns NULL if it is too deep.
 */
static const struct value *
as_json(struct arena *arena, const struct value *value)
{
	struct buffer text = {0};
	const char *at, *error;

	json_write(&text, value);
	at = buffer_string(&text);
	value = json_read(arena, &at, at + text.length, &error);
	buffer_free(&text);
	return value;
}

/* The exception of an operation quotes the error or the malformed reply that has caused it. Returns that, or NULL. */
static const struct value *
quoted_reply(struct arena *arena, const struct op *completion)
{
	const struct value *body = evidence_field(value_get(completion->exception, "data"), "body");

	return body->type == VALUE_MAP ? as_json(arena, body) : NULL;
}

/* Such a quotation proves that the only copy of a reply in the journal is not damaged. */
static bool
is_quoted(struct arena *scratch, const struct client_event *event, const struct op *completion)
{
	const struct value *quoted = quoted_reply(scratch, completion), *body;
	const char *at = event->body, *error;

	return quoted != NULL && (body = json_read(scratch, &at, at + strlen(at), &error)) != NULL &&
	       value_equal(body, quoted);
}

/* Gives the quoted reply to the client, unless it answers a later request of the operation. */
static void
answer_from_exception(struct stage *stage, struct player *player, const struct op *completion)
{
	const char *request = client_pending(player->client), *type, *error;
	const struct value *body = request != NULL ? quoted_reply(stage->arena, completion) : NULL;

	if (body == NULL)
		return;
	type = evidence_text(json_read(&stage->scratch, &request, request + strlen(request), &error), "type");
	stage->clients.protocol = stage->protocol;
	if (value_is_string(value_get(body, "type"), "error") ||
	    strstr(evidence_text(completion->exception, "cause"), arena_printf(&stage->scratch, "\"%s\"", type)) !=
		NULL)
		client_answer(player->client, body);
}

/* Gives the client all that its thread has received before its next request. Returns whether any of that answers. */
static bool
answer_request(struct stage *stage, struct player *player, const struct op *completion)
{
	for (const struct client_event *event; (event = next_event(player)) != NULL && !event->is_request;) {
		player->next++;
		player->has_doubts |= event->is_doubtful;
		stage->clients.protocol =
		    player->has_doubts && !is_quoted(&stage->scratch, event, completion) ? NULL : stage->protocol;
		stage->clients.now = event->time;
		if (client_deliver(player->client, event->node, event->body))
			return true;
	}
	return false;
}

/* Returns whether the operation has made the thread's requests, and has succeeded just if the history says so. */
static bool
end_op(struct stage *stage, struct player *player, const struct op *completion)
{
	for (const char *request; !player->is_astray && (request = client_pending(player->client)) != NULL;) {
		const struct client_event *event = next_event(player);

		player->is_astray =
		    event == NULL || !event->is_request || !is_same_json(&stage->scratch, request, event->body);
		if (player->is_astray)
			break;
		player->next++;
		if (answer_request(stage, player, completion))
			continue;
		answer_from_exception(stage, player, completion);
		if (!player->is_done)
			client_time_out(player->client);
	}
	answer_from_exception(stage, player, completion);
	return !player->is_astray && player->is_done &&
	       (player->outcome.type == OP_OK) == (completion->type == OP_OK) &&
	       strcmp(player->outcome.f, completion->f) == 0;
}

static void
stage_free(struct stage *stage)
{
	clients_free(&stage->clients);
	arena_free(&stage->scratch);
}

/* ---- workers and threads ----------------------------------------------------------------- */

/* After a crash, a worker goes on as process + concurrency. Workers are dealt out to the nodes in turn. */
static struct player *
player_of(const struct playback *p, const struct op *op)
{
	return &p->players[op->process % p->test->concurrency];
}

static void
name_nodes(struct playback *p)
{
	const struct cluster_options *cluster = &p->test->cluster;

	for (size_t i = p->history->count; i-- > 0;) {
		struct op *op = &p->history->ops[i];

		if (!op_is_client(op))
			continue;
		op->node = cluster->nodes[(player_of(p, op) - p->players) % cluster->node_count];
		op->client = -1;
		op->timed_out = evidence_timed_out(op);
		if (op->type == OP_INVOKE) {
			p->following[i] = player_of(p, op)->first;
			player_of(p, op)->first = op;
		}
	}
}

/* Returns how well a thread fits a worker: 0 for not at all, and SIZE_MAX if nothing differs. */
static size_t
try_thread(const struct playback *p, const struct op *op, const struct client_thread *thread)
{
	struct arena arena = {0};
	struct stage stage = {.workload = p->test->workload, .arena = &arena};
	struct player player = {.thread = thread};
	size_t tried = 0, same = 0;

	for (; op != NULL && op->pair >= 0 && tried < TRIAL_OPS && !player.is_astray; tried++) {
		const struct op *completion = op_partner(p->history, op);

		begin_op(&stage, &player, op);
		same += end_op(&stage, &player, completion) && value_equal(player.outcome.value, completion->value);
		op = p->following[op - p->history->ops];
	}
	client_close(player.client);
	stage_free(&stage);
	arena_free(&arena);
	if (player.next == 0)
		return 0;
	return same == tried && (op != NULL || next_event(&player) == NULL) ? SIZE_MAX : player.next + same;
}

/* Of workers that fit equally well, the first to begin gets the thread. A thread of the set-up fits none. */
static void
assign_thread(struct playback *p, struct player *const *by_start, const struct client_thread *thread)
{
	struct player *best = NULL;
	size_t best_fit = 0;

	for (; *by_start != NULL && best_fit < SIZE_MAX; by_start++) {
		struct player *player = *by_start;
		const bool is_candidate =
		    player->thread == NULL && strcmp(player->first->node, thread->events->node) == 0;
		const size_t fit = is_candidate ? try_thread(p, player->first, thread) : 0;

		if (fit > best_fit) {
			best = player;
			best_fit = fit;
		}
	}
	if (best != NULL)
		best->thread = thread;
}

static int
by_first_event(const void *a, const void *b)
{
	const struct client_thread *x = a, *y = b;

	return (x->events->time > y->events->time) - (x->events->time < y->events->time);
}

static void
assign_threads(struct playback *p, const struct survey *survey)
{
	struct player **by_start = arena_zero(&p->arena, ((size_t)p->test->concurrency + 1) * sizeof(struct player *));
	struct client_thread *threads = arena_zero(&p->arena, survey->thread_count * sizeof(*threads));
	size_t started = 0, count = 0;

	for (size_t i = 0; i < p->history->count; i++) {
		const struct op *op = &p->history->ops[i];

		if (op_is_client(op) && player_of(p, op)->first == op)
			by_start[started++] = player_of(p, op);
	}
	for (size_t i = 0; i < survey->thread_count; i++)
		if (survey->threads[i].count > 0)
			threads[count++] = survey->threads[i];
	qsort(threads, count, sizeof(*threads), by_first_event);
	for (size_t i = 0; i < count; i++)
		assign_thread(p, by_start, &threads[i]);
}

/* ---- the whole history ------------------------------------------------------------------- */

static const struct op *
earlier(const struct op *a, const struct op *b)
{
	return a == NULL || (b != NULL && b < a) ? b : a;
}

static bool
is_timed(const struct op *op)
{
	return op->time >= 0 && op->time <= NET_JOURNAL_TIME_MAX / 2;
}

/* A client sends its request right after the invocation. So the shortest gap between the two gives the origin. */
static void
play_completion(struct playback *p, struct stage *stage, struct op *op)
{
	const struct op *invocation = op_partner(p->history, op);
	struct player *player = player_of(p, op);
	const struct client_event *first = next_event(player);

	if (!end_op(stage, player, op)) {
		const struct op **failed = next_event(player) == NULL ? &p->outcome.missing : &p->outcome.misfit;

		*failed = earlier(*failed, invocation);
		return;
	}
	if (player->has_doubts)
		p->outcome.missing = earlier(p->outcome.missing, invocation);
	op->refused = player->outcome.refused;
	op->overdue = player->outcome.overdue;
	op->notes = is_playable(stage, op) ? player->outcome.notes : NULL;
	if (first == NULL || first == next_event(player) || !is_timed(invocation) || !is_timed(op))
		return;
	p->answered[op - p->history->ops] = player->thread->events[player->next - 1].time;
	p->origin = MIN(p->origin, first->time - invocation->time);
}

static void
note_time(void *arg, struct protocol_entry *entry)
{
	entry->time = (*(const struct op **)arg)->time;
}

/* A player without messages still begins its operations, so that all that was written is known. */
static void
play_history(struct playback *p, struct protocol *protocol)
{
	struct stage stage = {.workload = p->test->workload, .protocol = protocol, .arena = &p->history->arena};
	const struct op *op = NULL;

	stage.clients.replies.arena = stage.workload->client.replies_grow ? stage.arena : NULL;
	stage.clients.late = stage.arena;
	protocol->notice = note_time;
	protocol->arg = &op;
	for (size_t i = 0; i < p->history->count; i++) {
		op = &p->history->ops[i];
		p->answered[i] = INT64_MIN;
		if (!op_is_client(op))
			continue;
		if (op->pair < 0)
			p->outcome.misfit = earlier(p->outcome.misfit, op);
		if (op->type == OP_INVOKE)
			begin_op(&stage, player_of(p, op), op);
		else if (op->pair >= 0)
			play_completion(p, &stage, &p->history->ops[i]);
	}
	protocol->notice = NULL;
	protocol->arg = NULL;
	for (int i = 0; i < p->test->concurrency; i++)
		client_close(p->players[i].client);
	stage_free(&stage);
}

/* An operation that loses its notes is in doubt from its invocation on, so those that overlap it lose theirs, too. */
static void
drop_doubtful_notes(struct playback *p)
{
	const struct op *doubt = earlier(p->outcome.missing, p->outcome.misfit);

	for (size_t i = p->history->count; doubt != NULL && i-- > 0 && &p->history->ops[i] > doubt;) {
		struct op *op = &p->history->ops[i];

		if (op->notes != NULL)
			doubt = earlier(doubt, op_partner(p->history, op));
		op->notes = NULL;
	}
}

/* ---- the clocks -------------------------------------------------------------------------- */

/* Without a common event, the two clocks are only made to end together. */
static int64_t
find_origin(const struct playback *p, const struct survey *survey)
{
	const struct op *last = p->history->count > 0 ? &p->history->ops[p->history->count - 1] : NULL;

	if (p->origin != INT64_MAX)
		return p->origin;
	return survey->last_time - (last != NULL && is_timed(last) ? last->time : -1);
}

/* A log has only whole milliseconds, so an operation may seem to end before its answer. */
static void
refine_times(struct playback *p)
{
	int64_t time = INT64_MIN;

	for (size_t i = 0; i < p->history->count; i++) {
		if (p->answered[i] != INT64_MIN)
			time = MAX(time, p->answered[i] - p->outcome.origin);
		p->history->ops[i].time = MAX(time, p->history->ops[i].time);
	}
}

/* An operation has the client of its thread's next event. */
static void
name_clients(struct playback *p)
{
	for (size_t i = 0; i < p->history->count; i++) {
		struct op *op = &p->history->ops[i];
		const struct client_thread *thread = op_is_client(op) ? player_of(p, op)->thread : NULL;
		size_t next;

		if (thread == NULL || op->type != OP_INVOKE)
			continue;
		BISECT(next, 0, thread->count - 1, thread->events[next].time - p->outcome.origin >= op->time);
		op->client = thread->events[next].client;
		if (op->pair >= 0)
			p->history->ops[op->pair].client = op->client;
	}
}

struct playback_outcome
playback_run(struct run *run, const struct test_options *test, const struct survey *survey)
{
	struct playback p = {.history = &run->history, .test = test, .origin = INT64_MAX};

	p.players = arena_zero(&p.arena, (size_t)test->concurrency * sizeof(*p.players));
	p.following = arena_zero(&p.arena, p.history->count * sizeof(const struct op *));
	p.answered = arena_zero(&p.arena, p.history->count * sizeof(*p.answered));
	name_nodes(&p);
	assign_threads(&p, survey);
	play_history(&p, &run->protocol);
	drop_doubtful_notes(&p);
	p.outcome.origin = find_origin(&p, survey);
	if (p.history->lacks_fields)
		refine_times(&p);
	name_clients(&p);
	arena_free(&p.arena);
	return p.outcome;
}
