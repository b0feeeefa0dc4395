/*
 * The rules for messages. Jepsen's checker is content if any node returns a message, so it passes nodes that never
 * replicate. And it does not know from which offset a poll has asked.
 */
#include <inttypes.h>

#include "harness/explain/words.h"
#include "harness/value/sentence.h"
#include "kafka.h"
#include "logs.h"

/* A history from a file cannot be asked again. There a consumer must have tried for nearly all of the final phase. */
#define TRIED_NS (9 * S_NS)

static const struct error_kind misplaced = {
    "misplaced-poll", "A poll returns messages from the requested offset on, and leaves none out."};
static const struct error_kind missing = {
    "missing-message", "Once faults have ended, every node returns every message."};

static void
witness_message(struct review *r, const struct known_log *log, const struct known_message *message)
{
	review_witness(r, message->op, "Message %s of key %s was %s at %s, with offset %" PRId64,
	    review_text(r, message->value), review_text(r, log->key),
	    logs_polled(message->op) != NULL ? "polled" : "acknowledged", review_name(r, message->op), message->offset);
}

/* Returns whether the pair [offset message] is at this place of the log. */
static bool
is_at(const struct known_log *log, size_t place, const struct value *pair)
{
	return place < log->message_count && logs_offset_of(pair) == log->messages[place].offset &&
	       value_equal(pair->items[1], log->messages[place].value);
}

/* ---- every answer -------------------------------------------------------------------------- */

static void
judge_log(
    struct review *r, const struct op *poll, const struct known_log *log, int64_t asked, const struct value *pairs)
{
	size_t place = logs_place(log, asked), i = 0;

	while (i < pairs->count && is_at(log, place + i, pairs->items[i]))
		i++;
	if (i == pairs->count || !review_error(r, &misplaced, log->key, pairs->items[i]))
		return;
	review_title(
	    r, "a poll of key %s did not return the log from the requested offset on", review_text(r, log->key));
	if (place + i < log->message_count)
		witness_message(r, log, &log->messages[place + i]);
	review_witness(r, poll, "A poll at %s asked from offset %" PRId64 " on, and got %s", review_name(r, poll),
	    asked, review_text(r, pairs));
}

void
messages_judge_answers(struct review *r, const struct known_logs *logs)
{
	for (size_t i = 0; i < r->history->count; i++) {
		const struct op *poll = &r->history->ops[i];
		const struct value *polled = poll->notes != NULL ? logs_polled(poll) : NULL;

		for (size_t k = 0; polled != NULL && k < polled->count; k += 2) {
			const struct value *asked = value_find(kafka_notes_of(poll).asked, polled->items[k]);

			if (asked != NULL)
				judge_log(
				    r, poll, logs_find(logs, polled->items[k]), asked->integer, polled->items[k + 1]);
		}
	}
}

/* ---- the end ------------------------------------------------------------------------------- */

/* What the nodes have shown in their final polls. */
struct copies {
	struct review *review;
	const struct known_logs *logs;
	struct number_map counts;  /* see count_of() */
	struct number_map rewinds; /* by process: the place of the assign that has set it to the beginning; -1: none */
	struct copy {
		const struct op *stuck; /* a poll that has brought nothing new, and nor has any since; or NULL */
		const struct known_log *lacking; /* a log whose next message it has asked for */
		bool has_failed;                 /* one of its polls */
	} * of_nodes;
};

/* How many messages of a log a node has shown, from the beginning and without a gap. */
static int64_t *
count_of(struct copies *c, size_t node, const struct known_log *log)
{
	return number_map_add(&c->counts, node * c->logs->keys.count + (size_t)(log - c->logs->items), 0);
}

/* Returns the message behind these, or NULL. */
static const struct known_message *
next_of(struct copies *c, size_t node, const struct known_log *log)
{
	const size_t count = (size_t)*count_of(c, node, log);

	return count < log->message_count ? &log->messages[count] : NULL;
}

/* Returns whether the poll has brought anything new. A node may return as few messages as it likes. */
static bool
take_messages(struct copies *c, size_t node, const struct value *polled)
{
	bool is_new = false;

	for (size_t i = 0; i < polled->count; i += 2) {
		const struct known_log *log = logs_find(c->logs, polled->items[i]);
		const struct value *pairs = polled->items[i + 1];
		int64_t *count = count_of(c, node, log);

		for (size_t k = 0; value_is_sequence(pairs) && k < pairs->count; k++) {
			if (is_at(log, (size_t)*count, pairs->items[k])) {
				++*count;
				is_new = true;
			}
		}
	}
	return is_new;
}

/* The poll has asked for these keys, which are a sequence or those of a map. */
static void
note_stuck(struct copies *c, size_t node, const struct op *poll, const struct value *keys)
{
	for (size_t i = 0; i < keys->count; i += keys->type == VALUE_MAP ? 2 : 1) {
		const struct known_log *log = logs_find(c->logs, keys->items[i]);
		const struct known_message *next = log != NULL ? next_of(c, node, log) : NULL;

		if (next != NULL && next->op < op_partner(c->review->history, poll)) {
			c->of_nodes[node].stuck = poll;
			c->of_nodes[node].lacking = log;
			return;
		}
	}
}

/* The final polls are those of the inspection, and those of a consumer that has begun anew and missed no answer. */
static void
take_completion(struct copies *c, const struct op *op)
{
	int64_t *rewind = number_map_add(&c->rewinds, (uint64_t)op->process, -1);
	const struct op *assign = *rewind >= 0 ? &c->review->history->ops[*rewind] : NULL;
	const struct value *polled = logs_polled(op), *from = review_is_question(op) ? kafka_poll_from(op) : NULL;
	const size_t node = review_node(c->review, op);

	if (polled == NULL) {
		const bool rewinds = review_is_ok(op, "assign") && value_is_sequence(op->value) &&
				     value_get(op->extra, "seek-to-beginning?") != NULL;

		*rewind = rewinds ? op - c->review->history->ops : -1;
		c->of_nodes[node].has_failed |= strcmp(op->f, "poll") == 0;
	} else if (from == NULL && assign == NULL) {
		return;
	} else if (take_messages(c, node, polled)) {
		c->of_nodes[node].stuck = NULL;
	} else if (from != NULL) {
		note_stuck(c, node, op, from);
	} else if (polled->count == 0 && assign->time >= 0 && op->time >= TRIED_NS &&
		   op->time - TRIED_NS >= assign->time) {
		note_stuck(c, node, op, assign->value);
	}
}

static void
tell_missing(struct review *r, const struct copy *copy, const struct known_message *message)
{
	const struct known_log *log = copy->lacking;

	if (!review_error(r, &missing, log->key, message->value))
		return;
	review_title(r, SENTENCE("kafka-missing-message message key node", "message %s of key %s is missing at %s"),
	    review_text(r, message->value), review_text(r, log->key), review_name(r, copy->stuck));
	witness_message(r, log, message);
	review_witness(r, copy->stuck,
	    SENTENCE("kafka-nothing-new time node", "At %s, a poll at %s asked for it, and got nothing new"),
	    words_time(&r->arena, copy->stuck->time), review_name(r, copy->stuck));
	if (logs_polled(message->op) == NULL)
		review_accepted_in(r, "send");
}

const struct value *
messages_poll_extra(struct arena *arena, const struct value *offsets, bool commits)
{
	struct value *extra = value_collection(arena, VALUE_MAP);

	value_put_keyword(arena, extra, "from", offsets);
	value_put_keyword(arena, extra, "commit?", value_bool(commits));
	return extra;
}

static void
ask_from(struct review *r, size_t node, const struct value *offsets, bool commits)
{
	const struct value *extra = messages_poll_extra(&r->arena, offsets, commits);
	const struct value *poll = kafka_operation(&r->arena, &(struct key_draw){.writes = false});

	review_ask(
	    r, (struct question){.node = node, .f = "poll", .value = poll, .extra = extra, .needs_new_process = true});
}

void
messages_ask(struct review *r, size_t node, const struct known_log *log, int64_t offset, bool commits)
{
	struct value *offsets = value_collection(&r->arena, VALUE_MAP);

	value_put(&r->arena, offsets, log->key, value_int(&r->arena, offset));
	ask_from(r, node, offsets, commits);
}

/* Goes on as the final polls would, with all keys at once. A node that has failed such a poll gets single keys. */
static void
ask_for_rest(struct copies *c, size_t node)
{
	struct review *r = c->review;
	struct value *offsets = value_collection(&r->arena, VALUE_MAP);
	bool is_complete = true;

	for (size_t key = 0; key < c->logs->keys.count; key++) {
		const struct known_log *log = &c->logs->items[key];
		const int64_t count = *count_of(c, node, log),
			      offset = count > 0 ? log->messages[count - 1].offset + 1 : 0;

		r->lacking += log->message_count - (size_t)count;
		if (log->message_count > 0)
			value_put(&r->arena, offsets, log->key, value_int(&r->arena, offset));
		if ((size_t)count < log->message_count && c->of_nodes[node].has_failed)
			messages_ask(r, node, log, offset, false);
		else if ((size_t)count < log->message_count)
			is_complete = false;
	}
	if (!is_complete)
		ask_from(r, node, offsets, false);
}

void
messages_judge_end(struct review *r, const struct known_logs *logs)
{
	struct copies c = {.review = r, .logs = logs, .of_nodes = review_array(r, r->nodes.count, sizeof(struct copy))};

	for (size_t i = r->can_ask ? r->from : 0; i < r->history->count; i++) /* files do not mark the final polls */
		if (r->history->ops[i].type != OP_INVOKE && op_is_client(&r->history->ops[i]))
			take_completion(&c, &r->history->ops[i]);
	for (size_t node = 0; node < r->nodes.count; node++) {
		if (c.of_nodes[node].stuck != NULL)
			tell_missing(r, &c.of_nodes[node], next_of(&c, node, c.of_nodes[node].lacking));
		if (r->can_ask)
			ask_for_rest(&c, node);
	}
	number_map_free(&c.counts);
	number_map_free(&c.rewinds);
}
