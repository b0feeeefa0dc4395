/*
 * The rules for messages. Jepsen's checker is content if any node returns a message, so it passes nodes that never
 * replicate. And it does not know from which offset a poll has asked.
 */
#include <inttypes.h>

#include "harness/explain/words.h"
#include "kafka.h"
#include "logs.h"

/* A history from a file cannot be asked again. There a consumer must have tried for nearly all of the final phase. */
#define TRIED_NS (9 * S_NS)

static const struct error_kind misplaced = {
    "misplaced-poll", GRAVITY_WRONG, "A poll returns messages from the requested offset on, and leaves none out."};
static const struct error_kind missing = {
    "missing-message", GRAVITY_MISSING, "Once faults have ended, every node returns every message."};

static void
witness_message(struct review *r, const struct known_log *log, const struct known_message *message)
{
	review_witness(r, message->op, "Message %s of key %s was %s at %s, with offset %" PRId64,
	    review_text(r, message->value), review_text(r, log->key),
	    logs_polled(message->op) != NULL ? "polled" : "acknowledged", review_name(r, message->op), message->offset);
}

/* ---- every answer -------------------------------------------------------------------------- */

static void
judge_beginning(struct review *r, const struct op *poll, const struct known_log *log, int64_t asked, int64_t first)
{
	const size_t place = logs_place(log, asked);

	if ((first >= asked && log->messages[place].offset == first) || !review_error(r, &misplaced, log->key, NULL))
		return;
	review_title(r, "a poll of key %s began too %s", review_text(r, log->key), first < asked ? "early" : "late");
	if (first > asked)
		witness_message(r, log, &log->messages[place]);
	review_witness(r, poll,
	    "A poll at %s asked from offset %" PRId64 " on, and its first message had offset %" PRId64,
	    review_name(r, poll), asked, first);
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
				judge_beginning(r, poll, logs_find(logs, polled->items[k]), asked->integer,
				    logs_offset_of(polled->items[k + 1]->items[0]));
		}
	}
}

/* ---- the end ------------------------------------------------------------------------------- */

/* What one node has shown of one log. */
struct copy {
	size_t count;           /* so many messages from the beginning, without a gap */
	const struct op *stuck; /* the last poll, if it has asked for the next message and brought nothing new */
};

struct copies {
	struct review *review;
	const struct known_logs *logs;
	struct copy **of_nodes;    /* each by the number of the key; NULL: the node has no final poll */
	struct number_map rewinds; /* by process: the place of the assign that has set it to the beginning; -1: none */
};

static struct copy *
copy_of(struct copies *c, size_t node, const struct known_log *log)
{
	if (c->of_nodes[node] == NULL)
		c->of_nodes[node] = review_array(c->review, c->logs->keys.count, sizeof(struct copy));
	return &c->of_nodes[node][log - c->logs->items];
}

/* Returns whether the poll has brought anything new. A node may return as few messages as it likes. */
static bool
take_messages(struct copies *c, size_t node, const struct value *polled)
{
	bool is_new = false;

	for (size_t i = 0; i < polled->count; i += 2) {
		const struct known_log *log = logs_find(c->logs, polled->items[i]);
		const struct value *pairs = polled->items[i + 1];
		struct copy *copy = copy_of(c, node, log);

		for (size_t k = 0; value_is_sequence(pairs) && k < pairs->count && copy->count < log->message_count;
		     k++) {
			const struct known_message *next = &log->messages[copy->count];

			if (logs_offset_of(pairs->items[k]) == next->offset &&
			    value_equal(pairs->items[k]->items[1], next->value)) {
				*copy = (struct copy){.count = copy->count + 1};
				is_new = true;
			}
		}
	}
	return is_new;
}

static void
note_stuck(struct copies *c, const struct op *poll, const struct value *key)
{
	const struct known_log *log = logs_find(c->logs, key);
	struct copy *copy = log != NULL ? copy_of(c, review_node(c->review, poll), log) : NULL;

	if (copy != NULL && copy->count < log->message_count &&
	    log->messages[copy->count].op < op_partner(c->review->history, poll))
		copy->stuck = poll;
}

/* The final polls are those of the inspection, and those of a consumer that has begun anew and missed no answer. */
static void
take_completion(struct copies *c, const struct op *op)
{
	int64_t *rewind = number_map_add(&c->rewinds, (uint64_t)op->process, -1);
	const struct op *assign = *rewind >= 0 ? &c->review->history->ops[*rewind] : NULL;
	const struct value *polled = logs_polled(op), *from = kafka_poll_from(op);

	if (polled == NULL) {
		const bool rewinds = review_is_ok(op, "assign") && value_is_sequence(op->value) &&
				     value_get(op->extra, "seek-to-beginning?") != NULL;

		*rewind = rewinds ? op - c->review->history->ops : -1;
		return;
	}
	if ((from == NULL && assign == NULL) || take_messages(c, review_node(c->review, op), polled))
		return;
	if (from != NULL)
		note_stuck(c, op, from->items[0]);
	else if (polled->count == 0 && assign->time >= 0 && op->time >= TRIED_NS && op->time - TRIED_NS >= assign->time)
		for (size_t i = 0; i < assign->value->count; i++)
			note_stuck(c, op, assign->value->items[i]);
}

static void
tell_missing(struct review *r, const struct known_log *log, const struct copy *copy)
{
	const struct known_message *message = &log->messages[copy->count];

	if (!review_error(r, &missing, log->key, message->value))
		return;
	review_title(r, "message %s of key %s is missing at %s", review_text(r, message->value),
	    review_text(r, log->key), review_name(r, copy->stuck));
	witness_message(r, log, message);
	review_witness(r, copy->stuck, "The polls at %s had not returned it by %s", review_name(r, copy->stuck),
	    words_time(&r->arena, copy->stuck->time));
}

/* It asks for one key at a time, since a node may need a round trip for each message. */
void
messages_ask(struct review *r, size_t node, const struct known_log *log, size_t count, bool commits)
{
	struct arena *arena = &r->arena;
	struct value *extra = value_collection(arena, VALUE_MAP);
	const int64_t from = count > 0 ? log->messages[count - 1].offset + 1 : 0;

	value_put_keyword(arena, extra, "from", value_pair(arena, log->key, value_int(arena, from)));
	value_put_keyword(arena, extra, "commit?", value_bool(commits));
	review_ask(r, (struct question){.node = node,
			  .f = "poll",
			  .value = kafka_operation(arena, &(struct key_draw){.writes = false}),
			  .extra = extra,
			  .needs_new_process = true,
			  .writes = commits});
}

void
messages_judge_end(struct review *r, const struct known_logs *logs)
{
	struct copies c = {
	    .review = r, .logs = logs, .of_nodes = review_array(r, r->nodes.count, sizeof(struct copy *))};

	for (size_t i = r->can_ask ? r->from : 0; i < r->history->count; i++) /* files do not mark the final polls */
		if (r->history->ops[i].type != OP_INVOKE && op_is_client(&r->history->ops[i]))
			take_completion(&c, &r->history->ops[i]);
	for (size_t key = 0; key < logs->keys.count; key++) {
		for (size_t node = 0; node < r->nodes.count; node++) {
			const struct copy copy = c.of_nodes[node] != NULL ? c.of_nodes[node][key] : (struct copy){0};

			if (copy.stuck != NULL)
				tell_missing(r, &logs->items[key], &copy);
			if (r->can_ask && copy.count < logs->items[key].message_count)
				messages_ask(r, node, &logs->items[key], copy.count, false);
		}
	}
	number_map_free(&c.rewinds);
}
