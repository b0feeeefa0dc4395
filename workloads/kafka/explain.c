/* The findings for a log: messages that nobody polls, offsets that are used twice, polls that leap or go back. */
#include "harness/explain/abridge.h"
#include "harness/explain/signature.h"
#include "harness/explain/transcript.h"
#include "harness/value/sentence.h"
#include "kafka.h"

#define LOG_BYTES 60 /* of a poll's messages in a sentence */

const struct meaning kafka_meanings[] = {
    /* Errors. */
    {"duplicate", "A message appears at several offsets of a log."},
    {"inconsistent-offsets", "Several messages are at the same offset of a log."},
    {"int-nonmonotonic-poll", "A single poll returned messages out of order, or a message twice."},
    {"int-nonmonotonic-send", "A transaction sent messages, and a later one got a lower offset."},
    {"int-poll-skip", "A single poll left out a message between two that it returned."},
    {"int-send-skip",
	"A message from another transaction lies between the messages of a transaction. This is allowed."},
    {"lost-write",
	"A message was acknowledged, and successful polls returned later messages from its log, but never this one."},
    {"nonmonotonic-poll", "A client went back in a log: it polled a message again, or an earlier one."},
    {"nonmonotonic-send", "A client sent two messages one after the other, and the second one got a lower offset."},
    {"poll-skip", "A client left out a message between one poll and the next."},
    {"precommitted-read", "A transaction polled a message that it had sent itself and not committed yet."},
    {"unseen", "Some messages were acknowledged, but no successful poll returned them."},

    /* Other keys of the result. */
    {"error-types", "The names of all errors that were found, whether they are allowed or not."},
    {"info-txn-causes", "The errors that left the outcome of operations unknown."},
    {"worst-realtime-lag", "The oldest data that a client got: its age in seconds, when it was polled, and its key."},
    {0},
};

/* ---- operations on a message ----------------------------------------------------------- */

/* The messages of a key that a poll returned, or NULL. */
static const struct value *
polled_log(const struct op *op, const struct value *key)
{
	const struct value *logs;

	if (!value_is_sequence(op->value) || op->value->count == 0 || !value_is_pair(op->value->items[0]))
		return NULL;
	logs = op->value->items[0]->items[1];
	return logs->type == VALUE_MAP ? value_find(logs, key) : NULL;
}

/* What a send says of a key: [offset message], or only the message unless it succeeded. NULL: it is no such send. */
static const struct value *
sent_to(const struct op *op, const struct value *key)
{
	const struct value *mop = evidence_item(op->value, 0);

	if (!value_is_keyword(evidence_item(mop, 0), "send") || !value_equal(evidence_item(mop, 1), key))
		return NULL;
	return evidence_item(mop, 2);
}

/* The completion of a message's send, or NULL. */
static const struct op *
find_send(const struct history *h, const struct value *key, const struct value *message)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct value *sent = op->type != OP_INVOKE ? sent_to(op, key) : NULL;

		if (sent != NULL && value_equal(value_is_pair(sent) ? sent->items[1] : sent, message))
			return op;
	}
	return NULL;
}

static void
add_sentence(struct finding *finding, const char *sentence)
{
	finding->seen = words_join(finding->arena, finding->seen, " ", sentence);
}

/* Adds a sentence about what a send or a poll says of a key. It ignores NULL. */
static void
tell_op(struct finding *finding, const struct op *op, const struct value *key)
{
	struct arena *arena = finding->arena;
	const struct value *sent, *log;
	const char *what;

	if (op == NULL)
		return;
	sent = sent_to(op, key);
	log = polled_log(op, key);
	if (value_is_pair(sent))
		what = arena_printf(arena, SENTENCE("kafka-got-offset offset message", "got offset %s for message %s"),
		    words_value(arena, sent->items[0]), words_value(arena, sent->items[1]));
	else if (sent != NULL)
		what = arena_printf(arena, "%s for message %s",
		    op->type == OP_FAIL ? "got a definite error" : "has an unknown outcome", words_value(arena, sent));
	else if (strcmp(op->f, "poll") == 0)
		what = arena_printf(arena, SENTENCE("kafka-returned messages key", "returned %s for key %s"),
		    evidence_length(log) > 0 ? abridge_value(finding, log, LOG_BYTES) : "nothing",
		    words_value(arena, key));
	else
		what = arena_printf(arena, "ended with %s", words_value(arena, op->value));
	add_sentence(finding, arena_printf(arena, SENTENCE("kafka-operation kind node outcome", "A %s at %s %s%s."),
				  op->f, evidence_node(op), what, finding_cite(finding, op)));
}

/* Tells of a message's send. Returns it, or NULL. */
static const struct op *
tell_send(struct finding *finding, const struct history *h, const struct value *key, const struct value *message)
{
	const struct op *send = find_send(h, key, message);

	tell_op(finding, send, key);
	finding_subject(finding, message);
	return send;
}

/* Tells of an operation that has the message at this offset: its send, or else the first poll. */
static void
tell_place(struct finding *finding, const struct history *h, const struct value *key, const struct value *offset,
    const struct value *message)
{
	const struct value *pair = value_pair(finding->arena, offset, message);
	const struct op *send = find_send(h, key, message);

	finding_op(finding, send);
	finding_subject(finding, message);
	if (send != NULL && value_equal(sent_to(send, key), pair)) {
		tell_op(finding, send, key);
		return;
	}
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_occurrences(polled_log(op, key), pair) > 0) {
			add_sentence(finding, arena_printf(finding->arena,
						  SENTENCE("kafka-poll-returned node message offset",
						      "A poll at %s returned message %s at offset %s%s."),
						  evidence_node(op), words_value(finding->arena, message),
						  words_value(finding->arena, offset), finding_cite(finding, op)));
			return;
		}
}

/* Each key numbers its messages from 1. One can only be followed if no other key has got the same number. */
static void
follow(struct finding *finding, const struct history *h, const struct value *message, const struct op *send,
    const struct op *poll)
{
	size_t count = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		count += op->type == OP_INVOKE && value_equal(evidence_item(evidence_item(op->value, 0), 2), message);
	if (send != NULL)
		finding->followed =
		    (struct finding_followed){.value = count == 1 ? message : NULL, .write = send, .read = poll};
}

/* ---- messages that no poll returned ------------------------------------------------------ */

/* What the final polls made of a key. All are completions, or NULL. */
struct final_polls {
	const struct op *empty;  /* the last one that returned no message of the key */
	const struct op *failed; /* the first one that failed */
	const struct op *full;   /* the last one that returned messages of the key */
	size_t failures;
};

static void
note_poll(struct final_polls *polls, const struct op *op, const struct value *key)
{
	if (op->type != OP_OK)
		polls->failed = polls->failures++ == 0 ? op : polls->failed;
	else if (polled_log(op, key) != NULL)
		polls->full = op;
	else
		polls->empty = op;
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

static bool
has_polled_anything(const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const struct value *logs = evidence_item(evidence_item(op->value, 0), 1);

		for (size_t i = 1; logs->type == VALUE_MAP && i < logs->count; i += 2)
			if (evidence_length(logs->items[i]) > 0)
				return true;
	}
	return false;
}

/* A client commits what it has polled. If that fails, the history has the poll as failed, without its messages. */
static void
tell_failed_poll(struct finding *finding, const struct value *key, const struct value *pair)
{
	const struct transcript *t = finding->transcript;

	for (size_t i = 1; t != NULL && i <= t->count; i++) {
		const struct transcript_row *row = &t->rows[i];
		const struct trace_message *reply =
		    row->message != NULL && row->op != NULL ? transcript_entry(t, row->message)->reply : NULL;
		const struct op *end = reply != NULL ? op_partner(t->history, row->op) : NULL;

		if (end == NULL || end->type == OP_OK ||
		    evidence_occurrences(value_find(value_get(reply->body, "msgs"), key), pair) == 0)
			continue;
		finding_message(finding, row->message);
		add_sentence(
		    finding, arena_printf(finding->arena,
				 SENTENCE("kafka-failed-poll node row reason",
				     "The reply to a poll at %s had it (row %zu). That does not count, since %s."),
				 evidence_node(end), i,
				 transcript_row_of(t, end) != i ? "the client's commit after it failed"
								: "the client did not get it, or could not use it"));
		return;
	}
}

/* The result lists only the first messages of each key, but has their full number beside them. */
static size_t
count_unseen(const struct evidence *evidence, const struct value *messages)
{
	const struct value *counts = value_get(value_get(value_get(evidence->results, "workload"), "unseen"), "unseen");
	size_t total = 0;

	for (size_t i = 0; i + 1 < messages->count; i += 2) {
		const struct value *count = value_find(counts, messages->items[i]);

		total += count != NULL && count->type == VALUE_INT && count->integer > 0
			     ? (size_t)count->integer
			     : evidence_length(messages->items[i + 1]);
	}
	return total;
}

static void
tell_unseen(struct finding *finding, const struct evidence *evidence, const struct value *messages)
{
	const struct history *h = evidence->history;
	struct arena *arena = finding->arena;
	bool unread;
	const size_t place = choose_unseen(h, messages, &unread);
	const struct value *key = messages->items[place], *message = evidence_item(messages->items[place + 1], 0);
	const struct final_polls polls = find_final_polls(h, key);
	const struct op *send, *poll;
	const size_t total = count_unseen(evidence, messages);

	if (unread) {
		finding_final_failure(finding, evidence, polls.failed,
		    arena_printf(arena,
			SENTENCE("kafka-polls-failed", "%s failed, so no successful one returned %s. Jepsen calls that "
						       "unseen, and the run invalid; "
						       "it does not show that data was lost."),
			words_count(arena, polls.failures, "final poll"),
			words_count(arena, total, "acknowledged message")));
		return;
	}
	send = tell_send(finding, h, key, message);
	finding_subject(finding, key);
	if (send == NULL || send->type != OP_OK) { /* see mistaken_for_unseen() */
		finding_printf(finding, title, "Jepsen's checker counts message %s of key %s as unseen",
		    words_value(arena, message), words_value(arena, key));
		return;
	}
	finding_printf(finding, title,
	    SENTENCE(
		"kafka-lost message key", "Message %s of key %s was acknowledged, but no successful poll returned it"),
	    words_value(arena, message), words_value(arena, key));
	poll = polls.empty != NULL ? polls.empty : polls.full;
	follow(finding, h, message, send, poll);
	tell_op(finding, poll, key);
	if (!has_polled_anything(h))
		add_sentence(finding,
		    SENTENCE("kafka-nothing-polled", "No successful poll of the whole run returned any message."));
	else if (polls.empty == NULL && polls.full != NULL)
		add_sentence(finding, "That was the key's last final poll.");
	tell_failed_poll(finding, key, sent_to(send, key));
	if (total > 1)
		add_sentence(
		    finding, arena_printf(arena,
				 SENTENCE("kafka-unseen-count count", "In all, %zu messages are unseen."), total));
	if (finding_is_late(finding, evidence))
		finding_printf(finding, title,
		    SENTENCE(
			"kafka-late", "Message %s of key %s was acknowledged, but came too late for the final polls"),
		    words_value(arena, message), words_value(arena, key));
}

/* ---- the other errors -------------------------------------------------------------------- */

static void
tell_duplicate(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct value *key = evidence_field(error, "key"), *message = evidence_field(error, "value");

	finding_printf(finding, title,
	    SENTENCE("kafka-two-offsets", "Message %s of key %s was reported at two offsets"),
	    words_value(finding->arena, message), words_value(finding->arena, key));
	for (size_t i = 0; i < 2; i++)
		tell_place(finding, evidence->history, key, evidence_item(value_get(error, "offsets"), i), message);
}

static void
tell_shared_offset(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct value *key = evidence_field(error, "key"), *offset = evidence_field(error, "offset");
	const struct value *messages = value_get(error, "values");

	finding_printf(finding, title,
	    SENTENCE("kafka-same-offset one other offset key", "Messages %s and %s both have offset %s of key %s"),
	    words_value(finding->arena, evidence_item(messages, 0)),
	    words_value(finding->arena, evidence_item(messages, 1)), words_value(finding->arena, offset),
	    words_value(finding->arena, key));
	for (size_t i = 0; i < 2; i++)
		tell_place(finding, evidence->history, key, offset, evidence_item(messages, i));
}

/* The first [offset message] of a log with a greater offset, or NULL. */
static const struct value *
first_past(const struct value *log, const struct value *offset)
{
	for (size_t i = 0; offset->type == VALUE_INT && i < evidence_length(log); i++) {
		const struct value *later = evidence_item(evidence_item(log, i), 0);

		if (later->type == VALUE_INT && later->integer > offset->integer)
			return evidence_item(log, i);
	}
	return NULL;
}

/* The first poll that returned a later offset of the key than a send has got, or NULL. */
static const struct op *
first_poll_past(const struct history *h, const struct value *key, const struct op *send)
{
	for (const struct op *op = h->ops; send != NULL && op < h->ops + h->count; op++)
		if (first_past(polled_log(op, key), evidence_item(sent_to(send, key), 0)) != NULL)
			return op;
	return NULL;
}

static void
tell_lost(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct value *key = evidence_field(error, "key"), *message = evidence_field(error, "value");
	const struct op *send = tell_send(finding, evidence->history, key, message);
	const struct op *poll = first_poll_past(evidence->history, key, send);

	finding_printf(finding, title,
	    SENTENCE("kafka-passed-over message key", "Message %s of key %s was acknowledged, but polls skipped it"),
	    words_value(finding->arena, message), words_value(finding->arena, key));
	follow(finding, evidence->history, message, send, poll);
	if (poll != NULL) /* so that no row elides the gap */
		finding_subject(finding, first_past(polled_log(poll, key), evidence_item(sent_to(send, key), 0)));
	tell_op(finding, poll != NULL ? poll : evidence_op(evidence, value_get(error, "max-read")), key);
	if (send != NULL)
		tell_failed_poll(finding, key, sent_to(send, key));
}

static void
tell_refused(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct value *key = evidence_field(error, "key"), *message = evidence_field(error, "value");

	finding_printf(finding, title,
	    SENTENCE("kafka-refused", "Message %s of key %s was refused, but a poll returned it"),
	    words_value(finding->arena, message), words_value(finding->arena, key));
	tell_send(finding, evidence->history, key, message);
	tell_op(finding, evidence_op(evidence, value_get(error, "reader")), key);
}

/* A step through the log leaps or goes back: within one operation, or between two of the same client. */
static void
tell_step(struct finding *finding, const struct evidence *evidence, const struct value *error)
{
	const struct value *key = evidence_field(error, "key"), *skipped = value_get(error, "skipped");

	if (evidence_length(skipped) > 0) {
		finding_printf(finding, title, SENTENCE("kafka-skipped", "A poll of key %s skipped message %s"),
		    words_value(finding->arena, key), words_value(finding->arena, evidence_item(skipped, 0)));
		tell_send(finding, evidence->history, key, evidence_item(skipped, 0));
	}
	for (size_t i = 0; i < evidence_length(value_get(error, "values")); i++)
		finding_subject(finding, evidence_item(value_get(error, "values"), i));
	tell_op(finding, evidence_op(evidence, value_get(error, "op")), key);
	for (size_t i = 0; i < 2; i++)
		tell_op(finding, evidence_op(evidence, evidence_item(value_get(error, "ops"), i)), key);
}

/* In the order in which they are told: the first ones bring the later ones about. A duplicate shifts later offsets. */
static const struct {
	const char *name;
	void (*tell)(struct finding *, const struct evidence *, const struct value *error);
	const char *promised;
} errors[] = {
    {"duplicate", tell_duplicate, "Each message appears in the log only once."},
    {"inconsistent-offsets", tell_shared_offset, "An offset of a key always has the same message."},
    {"lost-write", tell_lost, "A client that polls past the offset of an acknowledged message gets that message."},
    {"nonmonotonic-send", tell_step, "A client's sends to a key get increasing offsets."},
    {"unseen", tell_unseen, "The final polls return every acknowledged message."},
    {"G1a", tell_refused, "Polls never return a message whose send was refused."},
    {"int-nonmonotonic-send", tell_step, "Sends get increasing offsets."},
    {"int-nonmonotonic-poll", tell_step, "A poll returns the messages of a key in the order of their offsets."},
    {"nonmonotonic-poll", tell_step, "A poll returns messages from the requested offset on."},
    {"int-poll-skip", tell_step, "A poll leaves no message out."},
    {"poll-skip", tell_step, "A poll returns messages from the requested offset on, and leaves none out."},
    {"precommitted-read", tell_step, "A poll returns only committed messages."},
    {"G1c", finding_cycle, "A poll returns only committed messages."},
    {"G1c-realtime", finding_cycle, "A poll returns only messages that have been sent."},
};

bool
kafka_finding(struct finding *finding, const struct evidence *evidence)
{
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		const struct value *result = value_get(value_get(evidence->results, "workload"), errors[i].name);
		const struct value *error = errors[i].tell == tell_unseen
						? unseen_messages(result)
						: evidence_earliest(value_get(result, "errs"));

		if (error == NULL || error->type != VALUE_MAP)
			continue;
		finding_title_of_error(finding, evidence, errors[i].name);
		finding->promised = errors[i].promised;
		errors[i].tell(finding, evidence, error);
		finding_subject(finding, value_get(error, "key"));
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
