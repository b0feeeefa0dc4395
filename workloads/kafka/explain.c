/* Why a log is wrong: messages that nobody polls, offsets that are used twice, polls that leap. */
#include <inttypes.h>
#include <string.h>

#include "harness/explain/signature.h"
#include "harness/explain/why.h"
#include "kafka.h"
#include "node.h"

const struct meaning kafka_meanings[] = {
    /* Errors. */
    {"duplicate", "A message is at several offsets of a log."},
    {"inconsistent-offsets", "Several messages are at the same offset of a log."},
    {"int-nonmonotonic-poll", "A single poll returned messages out of order, or a message twice."},
    {"int-nonmonotonic-send", "A transaction sent messages, and a later one got a lower offset."},
    {"int-poll-skip", "A single poll left out a message between two that it returned."},
    {"int-send-skip", "Between the messages of a transaction, there is one of another transaction. This is allowed."},
    {"lost-write", "A message was acknowledged, and clients read later ones of the same log, but nobody ever read it."},
    {"nonmonotonic-poll", "A client went back in a log: it polled a message again, or an earlier one."},
    {"nonmonotonic-send", "A client sent two messages one after the other, and the second one got a lower offset."},
    {"poll-skip", "A client left out a message between one poll and the next."},
    {"precommitted-read", "A transaction polled a message that it had sent itself and not committed yet."},
    {"unseen", "Some messages were acknowledged, but no poll returned them."},

    /* Other keys of the result. */
    {"error-types", "The names of all errors that were found, whether they are allowed or not."},
    {"info-txn-causes", "The errors that left the outcome of operations open."},
    {"worst-realtime-lag", "The oldest data that a client got: how many seconds old it was, when, and of which key."},
    {0},
};

/* In the order in which they are told: the first ones bring the later ones about. A duplicate shifts later offsets. */
static const struct {
	const char *name, *promised;
} errors[] = {
    {"duplicate", "A message is in the log once."},
    {"inconsistent-offsets", "An offset of a key always has the same message."},
    {"lost-write", "A client that polls past the offset of an acknowledged message gets that message."},
    {"nonmonotonic-send", "A client's sends to a key get increasing offsets."},
    {"unseen", "The final polls return every acknowledged message."},
    {"G1a", "Polls never return a message whose send was refused."},
    {"int-nonmonotonic-send", "Sends get increasing offsets."},
    {"int-nonmonotonic-poll", "A poll returns the messages of a key in the order of their offsets."},
    {"nonmonotonic-poll", "A poll returns messages from the requested offset on."},
    {"int-poll-skip", "A poll leaves no message out."},
    {"poll-skip", "A poll returns messages from the requested offset on, and leaves none out."},
    {"int-send-skip", "Sends in one operation get adjacent offsets."},
};

static const struct value *
first_error(const struct value *result)
{
	const struct value *errs = value_get(result, "errs");

	return errs != NULL && (errs->type == VALUE_LIST || errs->type == VALUE_VECTOR) && errs->count > 0
		   ? errs->items[0]
		   : NULL;
}

/* ---- operations on a message ----------------------------------------------------------- */

static bool
is_pair_list(const struct value *value)
{
	return value != NULL && value->type == VALUE_VECTOR;
}

/* The offset that an operation says a message has, or nil; NULL: it says nothing of it. */
static const struct value *
offset_in(const struct op *op, const struct value *key, const struct value *message)
{
	for (size_t i = 0; is_pair_list(op->value) && i < op->value->count; i++) {
		const struct value *mop = op->value->items[i],
				   *what = is_pair_list(mop) && mop->count > 1 ? mop->items[1] : NULL;
		const struct value *pairs;

		if (what == NULL)
			continue;
		if (value_is_keyword(mop->items[0], "send") && mop->count > 2 && value_equal(what, key)) {
			const struct value *sent = mop->items[2];

			if (value_equal(sent, message))
				return &value_nil;
			if (is_pair_list(sent) && sent->count == 2 && value_equal(sent->items[1], message))
				return sent->items[0];
		}
		pairs = what->type == VALUE_MAP ? value_find(what, key) : NULL;
		for (size_t k = 0; is_pair_list(pairs) && k < pairs->count; k++)
			if (is_pair_list(pairs->items[k]) && value_equal(pairs->items[k]->items[1], message))
				return pairs->items[k]->items[0];
	}
	return NULL;
}

static bool
is_send(const struct op *op)
{
	return is_pair_list(op->value) && op->value->count > 0 && is_pair_list(op->value->items[0]) &&
	       op->value->items[0]->count > 0 && value_is_keyword(op->value->items[0]->items[0], "send");
}

/* The messages of a key that a poll returned, or NULL. */
static const struct value *
polled_log(const struct op *op, const struct value *key)
{
	const struct value *logs;

	if (!is_pair_list(op->value) || op->value->count == 0 || !value_is_pair(op->value->items[0]))
		return NULL;
	logs = op->value->items[0]->items[1];
	return logs->type == VALUE_MAP ? value_find(logs, key) : NULL;
}

/* Who acknowledged the message, or NULL. */
static const struct op *
find_send(const struct evidence *evidence, const struct value *key, const struct value *message)
{
	for (size_t i = 0; i < evidence->history->count; i++) {
		const struct op *op = &evidence->history->ops[i];

		if (op->type != OP_INVOKE && op_is_client(op) && is_send(op) && offset_in(op, key, message) != NULL)
			return op;
	}
	return NULL;
}

static void
show_exchange(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct exchange exchange =
	    op != NULL ? trace_exchange(evidence->trace, evidence->history, op) : (struct exchange){0};

	story_op(story, op);
	story_message(story, exchange.request);
	story_message(story, exchange.reply);
}

/* ---- observations -------------------------------------------------------------------------- */

/* The offset from which a poll asks for a key, or NULL. */
static const struct value *
start_of(const struct trace_message *poll, const struct value *key)
{
	const struct value *offsets = value_get(poll->body, "offsets");
	const struct value *from = offsets != NULL && offsets->type == VALUE_MAP ? value_find(offsets, key) : NULL;

	return from != NULL && from->type == VALUE_INT ? from : NULL;
}

/* Whether the answer leaps over the offset: it has later ones, and not this one. */
static bool
leaps(const struct value *pairs, int64_t offset)
{
	bool later = false;

	for (size_t i = 0; pairs != NULL && pairs->type == VALUE_VECTOR && i < pairs->count; i++) {
		const struct value *at = pairs->items[i]->count > 0 ? pairs->items[i]->items[0] : &value_nil;

		if (at->type == VALUE_INT && at->integer == offset)
			return false;
		later = later || (at->type == VALUE_INT && at->integer > offset);
	}
	return later;
}

/* Whether a service told the node that a key does not exist, while the node worked on a request. */
static bool
found_gap(const struct trace *trace, struct exchange poll)
{
	for (const struct trace_message *m = poll.request; m < poll.reply; m++) {
		const struct value *code = value_get(m->body, "code");

		if (m->dest == poll.reply->src && trace->endpoints[m->src].kind == ENDPOINT_SERVICE && code != NULL &&
		    code->type == VALUE_INT && code->integer == ERROR_KEY_DOES_NOT_EXIST)
			return true;
	}
	return false;
}

/* Whether any poll has returned the message at the very offset that it asked for. */
static bool
polls_include_start(const struct trace *trace)
{
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++) {
		const struct value *logs = strcmp(m->type, "poll_ok") == 0 ? value_get(m->body, "msgs") : NULL;
		const struct trace_message *request;

		if (logs == NULL || logs->type != VALUE_MAP || logs->count == 0 ||
		    (request = trace_request(trace, m)) == NULL)
			continue;
		for (size_t i = 0; i + 1 < logs->count; i += 2) {
			const struct value *log = logs->items[i + 1], *from = start_of(request, logs->items[i]);

			if (from != NULL && is_pair_list(log) && log->count > 0 && value_is_pair(log->items[0]) &&
			    value_equal(log->items[0]->items[0], from))
				return true;
		}
	}
	return false;
}

/* `was_first`: the poll asked for that very offset. `is_own`: its node had acknowledged the message itself. */
static void
hint_at_skip(struct story *story, const struct trace *trace, struct exchange poll, bool was_first, bool is_own)
{
	if (was_first && !polls_include_start(trace))
		story->hint =
		    "In this run no poll returned the offset that it asked for, which must be included. Do polls begin "
		    "one too late, or does a limit on their size keep the last messages in place of the first?";
	else if (found_gap(trace, poll))
		story->hint =
		    "The poll probably skips an offset that is reserved, but whose message is not written yet. "
		    "A poll must stop at the first gap.";
	else if (!is_own)
		story->hint =
		    "A client never asks again for what a poll has skipped. If the node does not have an offset "
		    "yet, the poll must stop there.";
}

/* The poll that was asked for the message's offset or an earlier one, and answered with later ones only. */
static bool
explain_leap(
    struct story *story, const struct evidence *evidence, const char *writer, const struct value *key, int64_t offset)
{
	const struct trace *trace = evidence->trace;

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *reply = &trace->messages[i], *request;
		const struct value *answer = value_get(reply->body, "msgs"), *from;

		if (strcmp(reply->type, "poll_ok") != 0 || answer == NULL || answer->type != VALUE_MAP ||
		    !leaps(value_find(answer, key), offset) || (request = trace_request(trace, reply)) == NULL)
			continue;
		if ((from = start_of(request, key)) == NULL || from->integer > offset)
			continue;
		story_message(story, request);
		story_message(story, reply);
		story->culprit = trace_name(trace, reply->src);
		story_sent(story, reply,
		    "%s answered a poll of key %s from offset %" PRId64 ", and left out offset %" PRId64 ": %s.",
		    story->culprit, story_value(story->arena, key), from->integer, offset,
		    story_value(story->arena, value_find(answer, key)));
		hint_at_skip(story, trace, (struct exchange){request, reply}, from->integer == offset,
		    strcmp(story->culprit, writer) == 0);
		return true;
	}
	return false;
}

/* A message that was acknowledged, and is missing in what another operation read. */
static void
explain_missing(struct story *story, const struct evidence *evidence, const struct op *writer, const struct op *reader,
    const struct value *key, const struct value *message)
{
	const struct value *offset = writer != NULL ? offset_in(writer, key, message) : NULL;

	if (writer == NULL || writer->node == NULL)
		return;
	story->culprit = writer->node;
	if (writer->type != OP_INFO)
		story_done(story, writer, "%s %s message %s%s.", writer->node,
		    writer->type == OP_OK ? "acknowledged" : "refused", story_value(story->arena, message),
		    offset != NULL && offset->type == VALUE_INT
			? arena_printf(story->arena, " with offset %" PRId64, offset->integer)
			: "");
	if (offset != NULL && offset->type == VALUE_INT &&
	    explain_leap(story, evidence, writer->node, key, offset->integer))
		return;
	if (reader != NULL && writer->type == OP_OK)
		story_contact(story, evidence, writer, reader);
}

/* Two sends got the same offset, without the help of a service. */
static void
hint_at_offsets(struct story *story, const struct evidence *evidence, const struct op *first, const struct op *second)
{
	if (evidence_kill(evidence, NULL, evidence_began(evidence, first), second->time) != NULL)
		story->hint =
		    "A node was killed between the two sends, and probably forgot an offset that it had assigned.";
	else if (strcmp(first->node, second->node) != 0)
		story->hint =
		    "Each node probably assigns offsets on its own. The offsets of a key must come from one place: "
		    "a single node that owns the key, or a cas on lin-kv. If keys have owners, do all nodes compute "
		    "the same one?";
	else if (evidence_began(evidence, second) <= first->time)
		story->hint =
		    "The two sends overlapped. Their handlers probably read the next offset before either raised it.";
}

/* Then its node cannot have asked anybody. */
static bool
is_answered_at_once(const struct evidence *evidence, const struct op *op)
{
	const struct exchange e = trace_exchange(evidence->trace, evidence->history, op);

	if (e.reply == NULL)
		return false;
	for (const struct trace_message *m = e.request; m < e.reply; m++)
		if (m->src == e.reply->src && m->sent > e.request->ended && trace_is_inside(evidence->trace, m))
			return false;
	return true;
}

/* Two messages at one offset: who gave it out. */
static void
explain_offsets(
    struct story *story, const struct evidence *evidence, const struct value *key, const struct value *values)
{
	const struct op *sends[2] = {NULL, NULL};
	size_t count = 0;

	for (size_t i = 0; values != NULL && values->type == VALUE_SET && i < values->count && i < 2; i++) {
		const struct op *send = find_send(evidence, key, values->items[i]);

		show_exchange(story, evidence, send);
		if (send == NULL || send->node == NULL || send->type != OP_OK)
			continue;
		sends[count++] = send;
		story_done(story, send, "%s acknowledged message %s with offset %s.", send->node,
		    story_value(story->arena, values->items[i]),
		    story_value(story->arena, offset_in(send, key, values->items[i])));
	}
	if (evidence_sends_to(evidence, ENDPOINT_SERVICE) &&
	    (count < 2 || !is_answered_at_once(evidence, sends[0]) || !is_answered_at_once(evidence, sends[1])))
		story_ignored_cas(story, evidence, "send_ok");
	else if (count == 2 &&
		 value_equal(offset_in(sends[0], key, values->items[0]), offset_in(sends[1], key, values->items[1])))
		hint_at_offsets(story, evidence, sends[sends[1] < sends[0]], sends[sends[1] > sends[0]]);
	else if (count == 2)
		story->hint = "A poll returned a message at another offset than its send_ok had named.";
}

/* How often a poll returned the message. */
static size_t
count_in_poll(const struct op *op, const struct value *key, const struct value *message)
{
	const struct value *log = polled_log(op, key);
	size_t count = 0;

	for (size_t i = 0; is_pair_list(log) && i < log->count; i++)
		count += value_is_pair(log->items[i]) && value_equal(log->items[i]->items[1], message);
	return count;
}

/* Says at which offset an operation has the message. */
static void
tell_place(struct story *story, const struct evidence *evidence, const struct op *op, const struct value *key,
    const struct value *message)
{
	const struct trace_message *request = trace_exchange(evidence->trace, evidence->history, op).request;
	const struct value *offset = offset_in(op, key, message),
			   *from = request != NULL ? start_of(request, key) : NULL;

	story_done(story, op, "%s answered a %s%s with message %s at offset %s.", op->node, op->f,
	    from != NULL ? arena_printf(story->arena, " from offset %" PRId64, from->integer) : "",
	    story_value(story->arena, message), story_value(story->arena, offset));
	if (from != NULL && offset->type == VALUE_INT && offset->integer < from->integer)
		story->hint =
		    "The poll returned a lower offset than it was asked to begin at. It probably numbers the part "
		    "of the log that it returns, not the whole log.";
}

/* A message at several offsets is in one log twice, or at different places in the logs of two nodes. */
static void
explain_duplicate(
    struct story *story, const struct evidence *evidence, const struct value *key, const struct value *message)
{
	const struct history *h = evidence->history;
	const char *name = story_value(story->arena, message);
	const struct op *first = NULL, *other = NULL;
	bool is_confirmed = false; /* a poll has the message where `first` has */

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (op->type != OP_OK || op->node == NULL || offset_in(op, key, message) == NULL)
			continue;
		if (count_in_poll(op, key, message) > 1) {
			show_exchange(story, evidence, op);
			story_done(story, op, "%s answered a poll with message %s at several offsets.", op->node, name);
			story->hint =
			    "A send that is retried, forwarded again or duplicated is probably appended each time.";
			return;
		}
		first = first != NULL ? first : op;
		if (value_equal(offset_in(op, key, message), offset_in(first, key, message)))
			is_confirmed |= !is_send(op);
		else if (other == NULL)
			other = op;
	}
	if (other == NULL)
		return;
	show_exchange(story, evidence, other);
	tell_place(story, evidence, first, key, message);
	tell_place(story, evidence, other, key, message);
	if (story->hint == NULL && is_confirmed && strcmp(first->node, other->node) != 0 &&
	    !evidence_sends_to(evidence, ENDPOINT_SERVICE))
		story->hint =
		    "Each node probably appends in the order in which messages reach it, or appends one twice. "
		    "A message needs one offset, assigned in one place.";
	else if (story->hint == NULL && is_send(first))
		story->hint =
		    "A poll must return a message at the offset that its send_ok has named. Check that both count "
		    "alike, and that the offset of a send cannot change before the reply.";
}

/* A node that went back in the log, from the first of two messages to the second: in a poll, or in numbering them. */
static void
explain_backwards(struct story *story, const struct evidence *evidence, const struct op *op, const struct value *key,
    const struct value *values)
{
	const struct trace_message *request = trace_exchange(evidence->trace, evidence->history, op).request;
	const struct value *offset, *offsets, *from = NULL;
	const struct op *earlier;

	if (request == NULL || !is_pair_list(values) || values->count != 2)
		return;
	offset = offset_in(op, key, values->items[1]);
	offsets = value_get(request->body, "offsets");
	if (offsets != NULL && offsets->type == VALUE_MAP)
		from = value_find(offsets, key);
	else if (is_send(op) && (earlier = find_send(evidence, key, values->items[0])) != NULL)
		from = offset_in(earlier, key, values->items[0]);
	if (offset == NULL || from == NULL || offset->type != VALUE_INT || from->type != VALUE_INT ||
	    offset->integer >= from->integer)
		return;
	story->culprit = op->node;
	story_done(story, op, "%s answered with offset %" PRId64 ", although %s offset %" PRId64 ".", op->node,
	    offset->integer, is_send(op) ? "an earlier send had got" : "it was asked to begin at", from->integer);
	if (!is_send(op))
		story->hint = "The poll probably ignores the requested offset, or takes it for an index into the log.";
}

/* ---- the story --------------------------------------------------------------------------------- */

/* What the final polls made of a key. All are completions, or NULL. */
struct final_polls {
	const struct op *empty;  /* the last one that returned no message of the key */
	const struct op *failed; /* the first one that failed */
	const struct op *full;   /* the last one that returned messages of the key */
	size_t failures, successes;
};

static void
note_poll(struct final_polls *polls, const struct op *op, const struct value *key)
{
	if (op->type != OP_OK) {
		polls->failed = polls->failures++ == 0 ? op : polls->failed;
	} else if (polled_log(op, key) != NULL) {
		polls->full = op;
		polls->successes++;
	} else {
		polls->empty = op;
	}
}

/*
 * The final polls are those of a client that has assigned itself the key from its beginning. After a failure its worker
 * goes on with a new client, whose polls ask for nothing.
 */
static struct final_polls
find_final_polls(const struct history *h, const struct value *key)
{
	struct final_polls polls = {0};

	for (const struct op *assign = h->ops; assign < h->ops + h->count; assign++) {
		if (assign->type != OP_OK || value_get(assign->extra, "seek-to-beginning?") == NULL ||
		    !evidence_contains(assign->value, key))
			continue;
		for (const struct op *op = assign + 1; op < h->ops + h->count; op++) {
			if (op->process != assign->process || op->type == OP_INVOKE)
				continue;
			if (strcmp(op->f, "poll") != 0)
				break;
			note_poll(&polls, op, key);
		}
	}
	return polls;
}

/* Returns the map from keys to their unseen messages, or NULL if it is empty. */
static const struct value *
unseen_messages(const struct value *unseen)
{
	const struct value *messages = value_get(unseen, "messages");

	return messages != NULL && messages->type == VALUE_MAP && messages->count >= 2 ? messages : NULL;
}

/*
 * Returns the place of the key that is to be explained. `*unread` is set if the final polls of every key have failed
 * before they reached its end, so that nothing shows a message to be lost.
 */
static size_t
choose_unseen(const struct history *h, const struct value *messages, bool *unread)
{
	*unread = false;
	for (size_t i = 0; i + 1 < messages->count; i += 2) {
		const struct final_polls polls = find_final_polls(h, messages->items[i]);

		if (polls.empty != NULL || polls.failed == NULL)
			return i;
	}
	*unread = true;
	return 0;
}

static void
tell_empty_poll(struct story *story, const struct evidence *evidence, const struct op *poll, const struct op *writer,
    const struct value *key, const struct value *offset)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, poll);
	const struct value *from = exchange.reply != NULL ? start_of(exchange.request, key) : NULL;

	show_exchange(story, evidence, poll);
	if (from == NULL)
		return;
	story_sent(story, exchange.reply,
	    "%s answered a final poll from offset %" PRId64 " with no message of that key.", poll->node, from->integer);
	if (story->hint == NULL && offset != NULL && value_equal(offset, from) &&
	    !polls_include_start(evidence->trace) && strcmp(poll->node, writer->node) == 0 &&
	    !evidence_has_faults(evidence))
		hint_at_skip(story, evidence->trace, exchange, true, true);
}

static void
tell_unseen(struct story *story, const struct evidence *evidence, const struct value *result)
{
	const struct value *messages = unseen_messages(result), *key, *message;
	struct final_polls polls;
	const struct op *writer;
	const char *count;
	size_t place, total = 0;
	bool unread;

	if (messages == NULL)
		return;
	for (size_t i = 1; i < messages->count; i += 2)
		total += messages->items[i]->count;
	count = arena_printf(story->arena, "%zu acknowledged message%s", total, total == 1 ? "" : "s");
	place = choose_unseen(evidence->history, messages, &unread);
	key = messages->items[place];
	polls = find_final_polls(evidence->history, key);
	if (unread) {
		story_final_failure(story, evidence, polls.failed,
		    arena_printf(story->arena,
			"%zu final poll%s failed, so no successful one returned %s. Jepsen calls that unseen, and the "
			"run "
			"invalid; it does not show that data was lost.",
			polls.failures, polls.failures == 1 ? "" : "s", count));
		return;
	}
	if (messages->items[place + 1]->count == 0)
		return;
	message = messages->items[place + 1]->items[0];
	writer = find_send(evidence, key, message);
	show_exchange(story, evidence, writer);
	story_printf(story, title, "Message %s of key %s was acknowledged, but no poll returned it",
	    story_value(story->arena, message), story_value(story->arena, key));
	story_printf(story, seen, "No client read %s (unseen).", count);
	explain_missing(story, evidence, writer, polls.empty, key, message);
	if (polls.empty != NULL && writer != NULL && writer->node != NULL) {
		tell_empty_poll(story, evidence, polls.empty, writer, key, offset_in(writer, key, message));
	} else if (polls.empty == NULL && polls.full != NULL) {
		story_at(story, polls.full->time, "the last of %zu final polls still returned messages of that key.",
		    polls.successes);
		story->hint = "The final polls ran out of time before they reached the end of the log. A poll probably "
			      "returns too few messages, or takes too long.";
	}
}

/* The error's own fields, in a sentence. */
static void
tell_title(struct story *story, const char *name, const struct value *error)
{
	struct arena *arena = story->arena;
	const struct value *skipped = value_get(error, "skipped"), *values = value_get(error, "values"),
			   *message = value_get(error, "value"), *offset = value_get(error, "offset");
	const char *key = story_value(arena, value_get(error, "key"));

	if (strcmp(name, "inconsistent-offsets") == 0 && offset != NULL && values != NULL && values->count >= 2)
		story_printf(story, title, "Messages %s and %s both have offset %s of key %s",
		    story_value(arena, values->items[0]), story_value(arena, values->items[1]),
		    story_value(arena, offset), key);
	else if (strcmp(name, "duplicate") == 0 && message != NULL)
		story_printf(
		    story, title, "Message %s of key %s was reported at two offsets", story_value(arena, message), key);
	else if (strcmp(name, "lost-write") == 0 && message != NULL)
		story_printf(story, title, "Message %s of key %s was acknowledged, but polls returned only later ones",
		    story_value(arena, message), key);
	else if (strcmp(name, "G1a") == 0 && message != NULL)
		story_printf(story, title, "Message %s of key %s was refused, but a poll returned it",
		    story_value(arena, message), key);
	else if (strstr(name, "poll-skip") != NULL && skipped != NULL && skipped->count > 0)
		story_printf(
		    story, title, "A poll of key %s skipped message %s", key, story_value(arena, skipped->items[0]));
}

static void
tell_error(struct story *story, const struct evidence *evidence, const char *name, const struct value *error)
{
	static const char *const facts[] = {"value", "offset", "offsets", "values", "skipped"};
	const struct value *key = value_get(error, "key"), *message = value_get(error, "value"),
			   *skipped = value_get(error, "skipped"), *ops = value_get(error, "ops");
	const struct op *reader = evidence_op(evidence, value_get(error, "max-read"));

	if (key == NULL)
		return;
	tell_title(story, name, error);
	story_printf(story, seen, "The checker reports %s: key %s", name, story_value(story->arena, key));
	for (size_t i = 0; i < sizeof(facts) / sizeof(facts[0]); i++)
		if (value_get(error, facts[i]) != NULL)
			story_printf(story, seen, "%s, %s %s", story->seen, facts[i],
			    story_value(story->arena, value_get(error, facts[i])));
	story_printf(story, seen, "%s.", story->seen);
	if (strcmp(name, "inconsistent-offsets") == 0) {
		explain_offsets(story, evidence, key, value_get(error, "values"));
		return;
	}
	if (reader == NULL)
		reader = evidence_op(evidence, value_get(error, "op"));
	if (ops != NULL && ops->type == VALUE_VECTOR && ops->count > 0) {
		show_exchange(story, evidence, evidence_op(evidence, ops->items[0]));
		reader = evidence_op(evidence, ops->items[ops->count - 1]);
	}
	if (message == NULL && skipped != NULL && skipped->count > 0)
		message = skipped->items[0];
	if (message != NULL) {
		const struct op *writer = find_send(evidence, key, message);

		show_exchange(story, evidence, writer);
		show_exchange(story, evidence, reader);
		if (strcmp(name, "duplicate") != 0)
			explain_missing(story, evidence, writer, reader, key, message);
		else
			explain_duplicate(story, evidence, key, message);
	} else {
		show_exchange(story, evidence, reader);
		if (reader != NULL && reader->node != NULL)
			explain_backwards(story, evidence, reader, key, value_get(error, "values"));
	}
}

/* The operations that show a key. */
static bool
tell_key(struct story *story, const struct evidence *evidence, const struct value *key)
{
	const struct history *h = evidence->history;
	size_t count = 0;

	for (size_t i = 0; i < h->count; i++) {
		const struct op *op = &h->ops[i];

		if (op->type != OP_OK || !op_is_client(op) || !is_send(op) || op->value->items[0]->count < 2 ||
		    !value_equal(op->value->items[0]->items[1], key))
			continue;
		story_op(story, op);
		count++;
	}
	if (count == 0) {
		story_add(story, "Nothing was sent to key %s.", story_value(story->arena, key));
		return false;
	}
	story_printf(story, title, "Key %s: the first of %zu messages", story_value(story->arena, key), count);
	return true;
}

bool
why_kafka(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct value *workload = value_get(evidence->results, "workload");

	if (subject != NULL)
		return tell_key(story, evidence, subject);
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		const struct value *result = value_get(workload, errors[i].name), *first = first_error(result);
		bool unseen = strcmp(errors[i].name, "unseen") == 0;

		if (result == NULL || (first == NULL && !unseen))
			continue;
		story_title_of_error(story, evidence, errors[i].name);
		story->promised = errors[i].promised;
		if (unseen)
			tell_unseen(story, evidence, result);
		else
			tell_error(story, evidence, errors[i].name, first);
		return true;
	}
	return false;
}

void
signature_of_kafka(struct signature *signature)
{
	static const char *const gravest[] = {"lost-write", "inconsistent-offsets", "duplicate", "G1a", NULL};
	const struct value *messages = unseen_messages(value_get(signature->result, "unseen"));
	const struct value *names = signature_errors(signature, "bad-error-types");
	bool unread = false;

	if (messages != NULL && names != NULL && names->count == 1)
		choose_unseen(signature->history, messages, &unread);
	if (unread)
		signature_add(signature, "final-polls-failed");
	signature_add_names(signature, gravest);
}
