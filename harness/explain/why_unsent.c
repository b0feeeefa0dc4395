/* Why no message carried an element to the nodes that lack it: who kept it, and which receivers the others chose. */
#include <string.h>

#include "harness/network/loop.h"
#include "replies.h"
#include "why_set_internal.h"

#define NAMES_MAX 64
#define LISTS_MAX 32 /* messages that are examined for an answer to a pull */

/* ---- who passed it on ------------------------------------------------------------------ */

static bool
has_passed_on(const struct quest *q, int endpoint)
{
	for (size_t i = 0; i < q->carried_count; i++)
		if (q->carried[i]->src == endpoint)
			return true;
	return false;
}

/* The last node that got it from another node and kept it to itself, or -1. */
static int
dead_end(const struct quest *q)
{
	for (size_t i = q->carried_count; i-- > 0;) {
		int node = q->carried[i]->dest;

		if (q->trace->endpoints[node].kind == ENDPOINT_NODE && quest_knew(q, node) && !has_passed_on(q, node))
			return node;
	}
	return -1;
}

/* Whether any node has passed it on, besides the one that a client had told. */
static bool
was_relayed(const struct quest *q)
{
	for (size_t i = 0; i < q->carried_count; i++)
		if (q->carried[i]->src != q->told->dest)
			return true;
	return false;
}

static bool
has_sent_to_itself(const struct quest *q)
{
	for (size_t i = 0; i < q->carried_count; i++)
		if (q->carried[i]->src == q->carried[i]->dest)
			return true;
	return false;
}

/* The first message that a node sent to a peer after the client had given it the element, or NULL. */
static const struct trace_message *
next_gossip(const struct quest *q)
{
	for (const struct trace_message *m = q->told; m < q->answer; m++)
		if (m->src == q->told->dest && m->sent > q->told->ended && trace_is_inside(q->trace, m) &&
		    value_get(m->body, "in_reply_to") == NULL)
			return m;
	return NULL;
}

static bool
has_list(const struct trace_message *m)
{
	for (size_t i = 0; m->body->type == VALUE_MAP && i + 1 < m->body->count; i += 2)
		if (value_is_sequence(m->body->items[i + 1]))
			return true;
	return false;
}

/* A question with a list of its own is more likely gossip, and the message its acknowledgement. */
const struct trace_message *
quest_pull_for(const struct trace *trace, const struct trace_message *list)
{
	const struct trace_message *question;

	if (value_get(list->body, "in_reply_to") != NULL)
		question = trace_request(trace, list);
	else if ((question = trace_last_heard(trace, list->src, list->sent)) != NULL &&
		 !reply_is_prompt(list, question))
		return NULL;
	if (question == NULL || question->src != list->dest || value_get(question->body, "in_reply_to") != NULL ||
	    has_list(question))
		return NULL;
	return question;
}

/* Returns the first list between nodes that answers a pull, or NULL. `node` must have sent it, unless that is -1. */
static const struct trace_message *
first_pulled(const struct quest *q, int node, size_t since)
{
	size_t count = 0;

	for (const struct trace_message *m = q->trace->messages; m < q->answer && count < LISTS_MAX; m++) {
		const struct trace_message *pull;

		if ((node >= 0 && m->src != node) || m->sent < since || !trace_is_between_nodes(q->trace, m) ||
		    !has_list(m))
			continue;
		count++;
		if ((pull = quest_pull_for(q->trace, m)) != NULL && pull->ended >= since)
			return m;
	}
	return NULL;
}

/* Returns the first message of a type that the client's node has received since it had the element, or NULL. */
static const struct trace_message *
next_received(const struct quest *q, const char *type)
{
	for (const struct trace_message *m = q->told; m < q->answer; m++)
		if (m->dest == q->told->dest && trace_is_between_nodes(q->trace, m) && m->copies > 0 &&
		    m->ended > q->told->ended && m->ended < q->end && strcmp(m->type, type) == 0)
			return m;
	return NULL;
}

/* Returns whether a peer has pulled from the client's node without getting the element, and tells it if so. */
static bool
tell_pull(struct quest *q)
{
	struct story *story = q->story;
	const struct trace_message *answer = first_pulled(q, q->told->dest, q->told->ended);
	const struct trace_message *list = answer != NULL ? answer : first_pulled(q, -1, 0), *pull;
	const char *asker;

	if (list == NULL)
		return false;
	pull = quest_pull_for(q->trace, list);
	if (answer == NULL && (pull = next_received(q, pull->type)) == NULL)
		return false;
	asker = trace_name(q->trace, pull->src);
	if (answer != NULL)
		story_sent(story, answer, "%s answered %s from %s with %s, without %s.", story->culprit,
		    story_body(story->arena, pull, NULL), asker, story_body(story->arena, answer, NULL), q->name);
	else
		story_ended(story, pull, "%s received %s from %s, but did not send %s.", story->culprit,
		    story_body(story->arena, pull, NULL), asker, q->name);
	story_printf(story, hint,
	    "If values are meant to spread by %s, then either %s asks for the wrong thing, for example from too late a "
	    "position, or %s leaves %s out of its %s.",
	    pull->type, asker, story->culprit, q->name, list->type);
	return true;
}

/* Returns whether the client's node lacks the element itself in the end, and tells it if so. */
static bool
tell_own_lack(struct quest *q)
{
	const char *node = q->story->culprit;

	for (const struct trace_message *m = q->trace->messages + q->trace->message_count; --m > q->told;) {
		const struct value *list = value_get(m->body, q->protocol->elements);

		if (m->src != q->told->dest || !trace_is_client(q->trace, m->dest) || !value_is_sequence(list))
			continue;
		if (m->sent_ns <= q->add->time || evidence_contains(list, q->element))
			return false;
		story_sent(q->story, m, "%s itself answered a read without %s.", node, q->name);
		story_printf(q->story, hint,
		    "%s does not return %s itself. It probably never added it to its set, or has replaced the set "
		    "instead of merging into it.",
		    node, q->name);
		return true;
	}
	return false;
}

/* Returns whether the element came while a list of its node waited for a reply, and gives a hint if so. */
static bool
tell_crossed_reply(struct quest *q)
{
	const struct trace_message *batch = q->told, *reply;

	while (batch > q->trace->messages &&
	       (batch->src != q->told->dest || !trace_is_between_nodes(q->trace, batch) || !has_list(batch)))
		batch--;
	if (batch->src != q->told->dest || (reply = trace_reply(q->trace, batch)) == NULL || reply->copies == 0 ||
	    reply->ended < q->told->ended)
		return false;
	story_message(q->story, batch);
	story_message(q->story, reply);
	story_printf(q->story, hint,
	    "%s got %s between sending %s and receiving its %s, and never passed it on. Does that reply clear values "
	    "that were queued later? If not, check that a timer repeats.",
	    q->story->culprit, q->name, batch->type, reply->type);
	return true;
}

/* Returns whether a node's last message of this type to the same peer had another content. */
static bool
has_changed(const struct trace *trace, const struct trace_message *m)
{
	for (const struct trace_message *before = m; before-- > trace->messages;)
		if (before->src == m->src && before->dest == m->dest && strcmp(before->type, m->type) == 0)
			return trace_content(before) != trace_content(m);
	return false;
}

/* Returns the last message of a type that a node has sent before the answer, or NULL. */
static const struct trace_message *
last_sent(const struct quest *q, int node, const char *type)
{
	for (const struct trace_message *m = q->answer; m > q->told; m--)
		if (m->src == node && strcmp(m->type, type) == 0)
			return m;
	return NULL;
}

/*
 * A message without a list or a null that has changed with the element, and has come to rest, probably sums up a set.
 * Returns whether the reader says the same in the end, and tells it if so.
 */
static bool
tell_equal_digests(struct quest *q, const struct trace_message *next)
{
	const struct trace_message *own = last_sent(q, next->src, next->type),
				   *other = last_sent(q, q->reader, next->type);

	if (own == NULL || other == NULL || evidence_contains(own->body, &value_nil) || !has_changed(q->trace, next) ||
	    has_changed(q->trace, own) || trace_content(own) != trace_content(other))
		return false;
	story_printf(q->story, hint,
	    "In the end %s and %s both send %s, although their sets differ. If that is how nodes compare their sets, "
	    "it cannot tell these two apart.",
	    q->story->culprit, trace_name(q->trace, q->reader), story_body(q->story->arena, own, NULL));
	return true;
}

/* The client's node has kept it to itself, although nodes do exchange messages. */
static void
tell_kept(struct quest *q)
{
	struct story *story = q->story;
	const struct trace_message *next = next_gossip(q);

	if (quest_tell_dropped(q, q->told->dest))
		return;
	if (next != NULL && !has_list(next) ? tell_equal_digests(q, next) : tell_own_lack(q))
		return;
	if ((next == NULL || !has_list(next) || quest_pull_for(q->trace, next) != NULL) && tell_pull(q))
		return;
	if (next == NULL) {
		if (!tell_crossed_reply(q))
			story_printf(story, hint,
			    "%s never passed %s on, and sent nothing after it. Check that a new value leads to a "
			    "message, and "
			    "that a timer repeats.",
			    story->culprit, q->name);
		return;
	}
	story_sent(story, next, "%s sent %s to %s, without %s.", story->culprit, story_body(story->arena, next, NULL),
	    trace_name(q->trace, next->dest), q->name);
	story_printf(story, hint,
	    "%s never passed %s on. Check what it puts into a %s: whether a field gets lost on the way to JSON, "
	    "whether it clears its queue before it has sent all of it, or sends too little to keep up.",
	    story->culprit, q->name, next->type);
}

/* ---- the topology ------------------------------------------------------------------------ */

/* Returns the list of neighbours that a client gave to the node, or NULL. */
static const struct value *
neighbours_of(const struct quest *q, int node)
{
	const char *topology = q->protocol->topology;

	for (const struct trace_message *m = q->trace->messages; topology != NULL && m < q->answer; m++)
		if (m->dest == node && trace_is_client(q->trace, m->src) && strcmp(m->type, topology) == 0) {
			const struct value *list = value_get(value_get(m->body, topology), trace_name(q->trace, node));

			return value_is_sequence(list) ? list : NULL;
		}
	return NULL;
}

static bool
is_neighbour(const struct quest *q, int node, int other)
{
	const struct value *list = neighbours_of(q, node);

	for (size_t i = 0; list != NULL && i < list->count; i++)
		if (list->items[i]->type == VALUE_STRING &&
		    strcmp(list->items[i]->text, trace_name(q->trace, other)) == 0)
			return true;
	return false;
}

/* Returns the names of a node's neighbours that never had the element, or NULL if there is none. */
static const char *
lacking_neighbours(const struct quest *q, int node)
{
	const char *names[NAMES_MAX];
	size_t count = 0;

	for (int other = 0; other < (int)q->trace->endpoint_count && count < NAMES_MAX; other++)
		if (q->trace->endpoints[other].kind == ENDPOINT_NODE && !quest_knew(q, other) &&
		    is_neighbour(q, node, other))
			names[count++] = trace_name(q->trace, other);
	return count > 0 ? story_list(q->story->arena, names, count) : NULL;
}

/* Whether the element went only from neighbour to neighbour. If not, the nodes use a graph of their own. */
static bool
follows_topology(const struct quest *q)
{
	for (size_t i = 0; i < q->carried_count; i++)
		if (!is_neighbour(q, q->carried[i]->src, q->carried[i]->dest))
			return false;
	return true;
}

/* ---- the explanation ---------------------------------------------------------------------- */

/* A message that repeats the one before it at the same moment, or NULL. */
static const struct trace_message *
doubled(const struct quest *q, int node)
{
	for (size_t i = 1; i < q->carried_count; i++) {
		const struct trace_message *m = q->carried[i], *before = q->carried[i - 1];

		if (m->src == node && before->src == node && m->dest == before->dest &&
		    m->sent_ns - before->sent_ns < MS_NS)
			return m;
	}
	return NULL;
}

/* Whether a node has sent the element to the peer that it got it from, and to no other. */
static bool
has_sent_back(const struct quest *q, int node)
{
	const size_t learned = carriers_learned(q->carriers, q->element, node);

	for (size_t i = 0; i < q->carried_count; i++)
		if (q->carried[i]->src == node &&
		    (learned == TRACE_NEVER ||
			q->carried[i]->dest != q->trace->messages[q->trace->events[learned].message].src))
			return false;
	return true;
}

/* Looks for a node that has sent the element to some of its neighbours only. Returns whether there is one. */
static bool
tell_skipped(struct quest *q)
{
	struct story *story = q->story;

	for (size_t i = 0; i < q->carried_count; i++) {
		const int node = q->carried[i]->src;
		const char *skipped = lacking_neighbours(q, node);
		const struct trace_message *twice;

		if (skipped == NULL)
			continue;
		story->culprit = trace_name(q->trace, node);
		story_add(story, "%s passed %s on, but not to %s, which the topology gives it as a neighbour.",
		    story->culprit, q->name, skipped);
		if ((twice = doubled(q, node)) != NULL)
			story_printf(story, hint,
			    "%s sent several copies to %s at once, and none to %s. The goroutines, closures or "
			    "messages that its loop creates probably share the variable for the receiver.",
			    story->culprit, trace_name(q->trace, twice->dest), skipped);
		else if (has_sent_back(q, node))
			story_printf(story, hint,
			    "%s sent %s back to where it came from, and not to %s. Is its test for the sender the "
			    "wrong way round, or do the goroutines or closures of its loop share the variable for the "
			    "receiver?",
			    story->culprit, q->name, skipped);
		else
			story_printf(story, hint,
			    "%s leaves out %s. Check that its loop reaches every neighbour, and that sending to one "
			    "does not empty the queue for the others.",
			    story->culprit, skipped);
		return true;
	}
	return false;
}

static void
tell_silent(struct quest *q)
{
	const char *neighbours = lacking_neighbours(q, q->told->dest);

	if (neighbours == NULL) {
		q->story->hint = "No node sent any message to another node. A node must pass each new value on.";
		return;
	}
	story_printf(q->story, hint,
	    "No node sent any message to another node, although the topology links %s to %s. If there is code that "
	    "forwards values, its list of neighbours is probably empty: check how the topology handler stores it.",
	    q->story->culprit, neighbours);
}

/* Whether all messages with the element went to one node. */
static bool
has_one_receiver(const struct quest *q)
{
	for (size_t i = 1; i < q->carried_count; i++)
		if (q->carried[i]->dest != q->carried[0]->dest)
			return false;
	return true;
}

/* Shows the first message that a node has sent to the reader after it had got the element. Returns whether it has. */
static bool
tell_without(struct quest *q, int node)
{
	const size_t learned = carriers_learned(q->carriers, q->element, node);

	for (const struct trace_message *m = q->told; m < q->answer; m++)
		if (m->src == node && m->dest == q->reader && m->sent > learned &&
		    value_get(m->body, "in_reply_to") == NULL) {
			story_sent(q->story, m, "%s sent %s to %s, without %s.", trace_name(q->trace, node),
			    story_body(q->story->arena, m, NULL), trace_name(q->trace, q->reader), q->name);
			return true;
		}
	return false;
}

/* `end` got the element from another node, and kept it. */
static void
tell_dead_end(struct quest *q, int end)
{
	const char *name = trace_name(q->trace, end), *reader = trace_name(q->trace, q->reader);
	const char *origin = q->story->culprit;

	if (tell_without(q, q->told->dest)) {
		story_printf(q->story, hint,
		    "%s sends to %s, but left %s out. It probably dropped it from that peer's queue unsent: does the "
		    "acknowledgement of an earlier batch clear values that were queued later?",
		    origin, reader, q->name);
		return;
	}
	if (tell_without(q, end)) {
		story_printf(q->story, hint,
		    "%s sends to %s, but did not forward what it got from %s. Check whether it queues only the values "
		    "of its own clients, whether peers share one set of known values, and whether an acknowledgement "
		    "clears values that were queued after its batch.",
		    name, reader, origin);
		return;
	}
	if (follows_topology(q) || has_one_receiver(q)) {
		story_printf(q->story, hint,
		    "%s did not forward what it got from %s. Nodes that send only to their neighbours must pass every "
		    "new value on, wherever it came from.",
		    name, origin);
		return;
	}
	story_printf(q->story, hint,
	    "%s does not follow the topology, and sent nothing more to %s. Check how it picks its receivers, and the "
	    "bounds of that loop. If %s is meant to get values through another node, then %s did not forward what it "
	    "got.",
	    origin, reader, reader, name);
}

/* Returns the longest time between two nodes' getting the element, on its way to this place. */
static int64_t
longest_hop(const struct quest *q, size_t place)
{
	const struct trace_event *events = q->trace->events;
	int64_t longest = 0;

	for (;;) {
		const int sender = q->trace->messages[events[place].message].src;
		const size_t before = carriers_learned(q->carriers, q->element, sender);

		if (before >= place)
			return longest;
		if (events[place].time_ns - events[before].time_ns > longest)
			longest = events[place].time_ns - events[before].time_ns;
		place = before;
	}
}

/* Gives a hint, and returns true, if `end` had less time to pass the element on than an earlier hop had taken. */
static bool
tell_slow(struct quest *q, int end)
{
	const struct trace *trace = q->trace;
	const size_t got = carriers_learned(q->carriers, q->element, end);
	const int64_t left = q->answer->sent_ns - trace->events[got].time_ns, hop = longest_hop(q, got);

	if (hop <= left || evidence_has_faults(q->evidence))
		return false;
	story_printf(q->story, hint,
	    "%s was probably still spreading: a hop took up to %s, and %s got it only %s before the read. Pass values "
	    "on sooner, or to more nodes. A longer --recovery shows whether it would arrive.",
	    q->name, story_time(q->story->arena, hop), trace_name(trace, end), story_time(q->story->arena, left));
	return true;
}

void
quest_tell_unsent(struct quest *q)
{
	struct story *story = q->story;
	size_t count;
	const char *names = quest_knowing(q, &count), *reader = trace_name(q->trace, q->reader);
	const int end = dead_end(q);

	story->culprit = trace_name(q->trace, q->told->dest);
	if (end >= 0)
		quest_tell_received(q, end);
	if (count > 1)
		story_add(story, "Only %s had it: no message of theirs carried %s to %s.", names, q->name, reader);
	else
		story_add(story, "Until %s answered, no message of %s carried %s to another node.", reader,
		    story->culprit, q->name);
	if (quest_was_killed(q, NULL, q->told->ended_ns))
		story->hint =
		    "A node that is killed probably forgets what it still had to send. It must store that, or "
		    "send all that it has after a restart.";
	else if (!evidence_sends_to(q->evidence, ENDPOINT_NODE) && !evidence_sends_to(q->evidence, ENDPOINT_SERVICE))
		tell_silent(q);
	else if (count <= 1 && has_sent_to_itself(q))
		story_printf(story, hint,
		    "%s sent %s only to itself. Check how it picks the receivers, and that each message gets its own.",
		    story->culprit, q->name);
	else if (count <= 1)
		tell_kept(q);
	else if ((end >= 0 && was_relayed(q) && tell_slow(q, end)) || (follows_topology(q) && tell_skipped(q)))
		return;
	else if (end >= 0 && !was_relayed(q))
		tell_dead_end(q, end);
	else
		story_printf(story, hint, "No node even tried to send %s to %s. Check which nodes each one sends to.",
		    q->name, reader);
}
