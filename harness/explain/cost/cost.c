/* Chooses the requests and the values whose paths are shown. */
#include <inttypes.h>
#include <stdlib.h>

#include "cost_internal.h"
#include "harness/check/check.h"

static const char *const ranks[] = {"slowest", "median"};

/* ---- values ------------------------------------------------------------------------------ */

/* Returns the request of an operation if it has arrived, or else NULL. */
static const struct trace_message *
request_of(const struct transcript *t, const struct op *op)
{
	const struct trace_message *request = t->rows[transcript_row_of(t, op)].message;

	return request != NULL && request->copies > 0 ? request : NULL;
}

/* A message may only mention a value, as an offer does. Returns words for a read that suggests that, or else "". */
static const char *
doubt_words(
    struct arena *arena, const struct transcript *t, const struct trail_spread *spread, const struct op *lacking)
{
	const struct trace_message *read = lacking != NULL ? request_of(t, lacking) : NULL;
	const struct trace_message *brought = read != NULL ? spread->brought[read->dest] : NULL;

	if (brought == NULL || brought->ended > read->ended)
		return "";
	return arena_printf(arena,
	    " But %s still lacked it %s after a message containing it had arrived, so its path may be longer.",
	    cost_word(arena, trace_name(t->trace, read->dest)),
	    words_duration(arena, read->ended_ns - brought->ended_ns));
}

static void
add_value(struct arena *arena, struct costs *costs, const char *rank, const struct spreading *value)
{
	const struct transcript *t = costs->transcript;
	const struct trace_message *request = request_of(t, value->write);
	struct cost_path *path = &costs->paths[costs->path_count];
	struct buffer text = {0};
	struct trail_spread spread;
	size_t unseen;

	if (request == NULL)
		return;
	spread = trail_spread(arena, t, value->value, request);
	unseen = cost_follow_value(arena, path, t->trace, &spread, request);
	if (path->hop_count == 0 && unseen == 0)
		return; /* there is only one node */
	costs->path_count++;
	cost_fold(arena, path, t);
	path->is_of_value = true;
	path->lacked_ms = value->lacked_ms;
	path->name = arena_printf(arena, "The %s value, %s", rank, words_value(arena, value->value));
	if (value->lacked_ms > 0)
		buffer_printf(&text, "%s, was last seen missing after %" PRId64 " ms.", path->name, value->lacked_ms);
	else
		buffer_printf(&text, "%s, was in all later reads.", path->name);
	if (path->hop_count > 0)
		buffer_printf(&text, " From %s to %s, %s, it took %s",
		    cost_word(arena, trace_name(t->trace, request->dest)),
		    unseen == 0 ? "the last node" : "the last node that was seen to get it",
		    cost_word(arena, trace_name(t->trace, path->hops[path->hop_count - 1].message->dest)),
		    cost_path_words(arena, path, t));
	buffer_append_string(&text, doubt_words(arena, t, &spread, value->lacking));
	if (unseen > 0)
		buffer_printf(&text, " Its path to %s is unknown: eddy cannot tell which message carries the value.",
		    words_count(arena, unseen, "node"));
	path->words = words_take(arena, &text);
}

/* Only all messages show which is the first that has brought a value. */
static void
add_values(struct arena *arena, struct costs *costs, const struct evidence *evidence)
{
	struct spreadings all;

	if (evidence->explainer->spreads == NULL || !trace_is_whole(costs->transcript->trace))
		return;
	all = evidence->explainer->spreads(arena, evidence->history);
	cost_count_values(arena, costs, &all);
	if (all.complete > 0)
		add_value(arena, costs, ranks[0], &all.items[all.complete - 1]);
	if (all.complete > 2)
		add_value(arena, costs, ranks[1], &all.items[all.complete / 2]);
}

/* ---- requests ---------------------------------------------------------------------------- */

struct answered {
	const struct trace_message *request;
	int64_t ns;
};

static int
by_duration(const void *a, const void *b)
{
	const struct answered *x = a, *y = b;

	if (x->ns != y->ns)
		return (x->ns > y->ns) - (x->ns < y->ns);
	return (x->request > y->request) - (x->request < y->request);
}

static void
add_request(struct arena *arena, struct costs *costs, const char *rank, const struct trace_message *request)
{
	const struct transcript *t = costs->transcript;
	const struct op *time_out = transcript_time_out(t, &t->rows[transcript_entry(t, request)->row]);
	struct cost_path *path = &costs->paths[costs->path_count++];

	cost_follow_request(arena, path, t, costs->attempts, request);
	cost_fold(arena, path, t);
	path->name = arena_printf(arena, "The %s request, %s at %s", rank,
	    words_article(arena, cost_type(arena, request)), words_time(arena, request->sent_ns));
	path->words = arena_printf(arena, "%s, took %s", path->name, cost_path_words(arena, path, t));
	if (time_out != NULL)
		path->words = arena_printf(arena, "%s Its client had given up after %s.", path->words,
		    words_duration(arena, time_out->time - request->sent_ns));
}

/* The set-up and the init of a node that restarts are no work of the clients. */
static void
add_requests(struct arena *arena, struct costs *costs)
{
	const struct transcript *t = costs->transcript;
	struct answered *all = arena_alloc(arena, t->trace->message_count * sizeof(*all));
	size_t count = 0;

	for (size_t i = 0; i < t->trace->message_count && t->trace->messages[i].sent < costs->end; i++) {
		const struct trace_message *m = &t->trace->messages[i], *reply = t->entries[i].reply;

		if (!trace_is_client(t->trace, m->src) || m->sent_ns < 0 || strcmp(m->type, "init") == 0)
			continue;
		if (reply != NULL && reply->copies > 0)
			all[count++] = (struct answered){m, reply->ended_ns - m->sent_ns};
		else
			costs->unanswered += trace_is_whole(t->trace);
	}
	if (count == 0)
		return;
	qsort(all, count, sizeof(*all), by_duration);
	add_request(arena, costs, ranks[0], all[count - 1].request);
	if (count / 2 < count - 1)
		add_request(arena, costs, ranks[1], all[count / 2].request);
}

/* ---- all of it --------------------------------------------------------------------------- */

/* What follows the test does not count, as in the results: the inspection, the wait before it, and reminders. */
static size_t
find_end(const struct transcript *t, const struct value *results)
{
	const size_t sent = (size_t)evidence_number(value_get(value_get(results, "net"), "all"), "send-count");

	for (const struct transcript_row *row = t->rows + 1; sent == 0 && row <= t->rows + t->count; row++)
		if (row->message != NULL && row->op != NULL && value_get(row->op->extra, CHECK_QUESTION_KEY) != NULL)
			return row->message->sent;
	return sent > 0 && sent < t->trace->message_count ? t->trace->messages[sent].sent : t->trace->event_count;
}

static void
find_attempts(struct arena *arena, struct costs *costs)
{
	const struct trace *trace = costs->transcript->trace;

	costs->attempts = cost_earlier_attempts(arena, costs->transcript);
	costs->first_attempts = arena_alloc(arena, trace->message_count * sizeof(struct trace_message *));
	for (size_t i = 0; i < trace->message_count; i++)
		costs->first_attempts[i] = costs->attempts[i] != NULL
					       ? costs->first_attempts[costs->attempts[i] - trace->messages]
					       : &trace->messages[i];
}

struct costs *
costs_make(struct arena *arena, const struct transcript *t, const struct evidence *evidence)
{
	struct costs *costs = arena_zero(arena, sizeof(*costs));
	struct counting counting = {.arena = arena, .t = t};

	costs->transcript = t;
	costs->end = find_end(t, evidence->results);
	costs->places = arena_zero(arena, t->trace->message_count * sizeof(*costs->places));
	find_attempts(arena, costs);
	cost_count_messages(&counting, costs);
	cost_count_repeats(&counting, costs);
	add_values(arena, costs, evidence);
	add_requests(arena, costs);
	number_map_free(&counting.items);
	return costs;
}
