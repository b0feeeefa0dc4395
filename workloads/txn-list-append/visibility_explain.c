/* Why a node still reads a key as empty: follows the messages that the writer sent after the write. */
#include <string.h>

#include "harness/explain/why.h"
#include "visibility.h"

const struct meaning txn_meanings[] = {
    {FORGOTTEN_WRITE, "A node acknowledged a write, but kept reading its key as empty."},
    {UNREPLICATED_WRITE, "A node acknowledged a write, but another node kept reading its key as empty."},
    {0},
};

/* The messages that the writer sent to nodes and services, from when it got the write. */
struct sent {
	size_t to_reader, elsewhere;
	size_t dropped; /* of those to the reader */
	/* The first ones to the reader that have the key and the value in them, and so may carry the write. */
	const struct trace_message *lost, *arrived;
};

/* As a key of a JSON object, the write's key is a string. */
static bool
mentions(struct arena *arena, const struct trace_message *m, const struct value *error)
{
	const struct value *key = value_get(error, "key");

	return evidence_contains(m->body, value_get(error, "value")) &&
	       (evidence_contains(m->body, key) ||
		   evidence_contains(m->body, value_string(arena, story_value(arena, key))));
}

static struct sent
sent_after(struct arena *arena, const struct trace *trace, const struct trace_message *request, int reader,
    const struct value *error)
{
	struct sent sent = {0};

	for (const struct trace_message *m = request; m < trace->messages + trace->message_count; m++) {
		const struct trace_message **first = m->dropped != NULL ? &sent.lost : &sent.arrived;

		if (m->src != request->dest || m->sent < request->ended ||
		    trace->endpoints[m->dest].kind == ENDPOINT_CLIENT)
			continue;
		if (m->dest != reader) {
			sent.elsewhere++;
			continue;
		}
		sent.to_reader++;
		sent.dropped += m->dropped != NULL;
		if (*first == NULL && m->ended != TRACE_NEVER && mentions(arena, m, error))
			*first = m;
	}
	return sent;
}

static const char *
type_of(const struct trace_message *m)
{
	return *m->type != '\0' ? m->type : "a message";
}

/* Small numbers may be in a message by chance. So an arrival after a loss supports no hint. */
static void
tell_link(struct story *story, const struct sent *sent, const char *writer, const char *reader)
{
	story_message(story, sent->lost);
	story_message(story, sent->arrived);
	if (sent->lost != NULL)
		story_sent(story, sent->lost, "%s sent %s to %s, and the network dropped it (%s).", writer,
		    type_of(sent->lost), reader, sent->lost->dropped);
	if (sent->arrived != NULL)
		story_ended(story, sent->arrived, "%s got %s from %s, in which the key and the value occur.", reader,
		    type_of(sent->arrived), writer);
	if (sent->lost != NULL && sent->arrived == NULL) {
		story_add(story, "%s never got that write from %s in a later message.", reader, writer);
		story->hint = "A dropped message is gone for good. Keep each write until the other node has "
			      "acknowledged it, and send it again from a timer.";
	} else if (sent->arrived != NULL && sent->dropped == 0) {
		story->culprit = reader;
		story->hint = "Check that the receiver stores the write, and under the same key. The keys of a JSON "
			      "object are strings, but those of a transaction are numbers.";
	} else {
		story_add(story, "After the write %s sent %s %zu message%s, and the network dropped %zu.", writer,
		    reader, sent->to_reader, sent->to_reader == 1 ? "" : "s", sent->dropped);
	}
}

static void
tell_messages(struct story *story, const struct evidence *evidence, const struct value *error, const struct op *write,
    const struct op *read)
{
	const struct trace *trace = evidence->trace;
	const struct trace_message *request = trace_exchange(trace, evidence->history, write).request;
	struct sent sent;

	if (request == NULL || trace_exchange(trace, evidence->history, read).reply == NULL)
		return; /* the messages are unknown, or all but the first ones are */
	sent = sent_after(story->arena, trace, request, trace_endpoint(trace, read->node), error);
	if (sent.to_reader > 0) {
		tell_link(story, &sent, write->node, read->node);
	} else if (sent.elsewhere > 0) {
		story_add(story, "After the write %s sent no message to %s, and %zu to other nodes or services.",
		    write->node, read->node, sent.elsewhere);
	} else {
		story_add(story, "After the write %s sent no message to any node or service.", write->node);
		story->hint = "The write never left its node. Send the writes of each transaction to the other nodes, "
			      "and repeat that until they acknowledge them.";
	}
}

static void
tell_miss(struct story *story, const struct evidence *evidence, const struct value *error, const struct op *write,
    const struct op *read)
{
	const char *key = story_value(story->arena, value_get(error, "key"));
	const char *value = story_value(story->arena, value_get(error, "value"));

	story->promised = "Once faults have ended, an acknowledged write becomes visible at every node.";
	story_printf(story, seen,
	    "%s acknowledged a write of %s to key %s. After %s s without any fault, %s still read that key as empty.",
	    write->node, value, key, story_value(story->arena, value_get(error, "waited-s")), read->node);
	story->culprit = write->node;
	story_op(story, write);
	story_op(story, read);
	story_message(story, trace_exchange(evidence->trace, evidence->history, write).reply);
	story_message(story, trace_exchange(evidence->trace, evidence->history, read).reply);
	story_done(story, write, "%s acknowledged the write of %s to key %s.", write->node, value, key);
	story_done(story, read, "%s answered a read of key %s with nothing.", read->node, key);
	if (strcmp(write->node, read->node) == 0) {
		story_printf(story, title, "%s acknowledged a write to key %s, but cannot read it", write->node, key);
		if (value_get(error, "never-read?") != NULL)
			story->hint =
			    "No read has found any write. Keep the writes in a map that outlives the transaction, and "
			    "put the value from that map into each read of the reply.";
	} else {
		story_printf(
		    story, title, "A write to key %s at %s never became visible at %s", key, write->node, read->node);
		tell_messages(story, evidence, error, write, read);
	}
}

bool
why_txn_or_visibility(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name);
	const struct op *write = evidence_op(evidence, value_get(error, "write"));
	const struct op *read = evidence_op(evidence, value_get(error, "read"));

	if (subject != NULL || write == NULL || read == NULL || write->node == NULL || read->node == NULL)
		return why_txn(story, evidence, subject);
	tell_miss(story, evidence, error, write, read);
	return true;
}
