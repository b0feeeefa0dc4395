/*
 * The lost messages that may have left a cluster stuck: a commit is lost, its lock stays, and every later request is
 * refused. A loss counts only if no later message has made up for it.
 */
#include <string.h>

#include "harness/check/calm.h"
#include "harness/network/net.h"
#include "why_internal.h"

#define LOSSES_MAX  256 /* only the last ones before the stall are looked at */
#define LOSSES_TOLD 3
#define LOSSES_MANY 7 /* none of so many stands out, so a retry that gets nowhere says more */

struct loss {
	const struct trace_message *message; /* the last copy that was sent */
	uint64_t gist;
	size_t tries; /* the copies that were sent up to then, and lost */
};

struct losses {
	struct loss items[LOSSES_MAX]; /* the latest first */
	size_t count;
};

/* ---- finding them ------------------------------------------------------------------- */

/* What a liar withholds, or a killed node could not send, is no loss that a sender could make up for. */
static bool
is_lost(const struct trace *trace, const struct trace_message *m)
{
	return m->dropped != NULL && m->copies == 0 && !m->untrue && strcmp(m->dropped, "lie") != 0 &&
	       strcmp(m->dropped, NET_UNSENT) != 0 && trace_is_inside(trace, m);
}

/* Returns the place of a message that says the same on the same link, or `count`. */
static size_t
find_repeat(const struct losses *losses, const struct trace_message *m)
{
	const uint64_t gist = trace_gist(m);
	size_t i = 0;

	while (i < losses->count && losses->items[i].gist != gist)
		i++;
	return i;
}

static void
find_losses(struct losses *losses, const struct trace *trace, int64_t until)
{
	for (const struct trace_message *m = trace->messages + trace->message_count; m-- > trace->messages;) {
		size_t i;

		if (m->sent_ns > until || !is_lost(trace, m) || (i = find_repeat(losses, m)) == LOSSES_MAX)
			continue;
		if (i == losses->count)
			losses->items[losses->count++] = (struct loss){.message = m, .gist = trace_gist(m)};
		losses->items[i].tries++;
	}
}

/* A later copy makes up for a loss. A series of copies that began to arrive before the losses is a heartbeat. */
static void
remove_repeated(struct losses *losses, const struct trace *trace)
{
	for (const struct trace_message *m = trace->messages;
	     losses->count > 0 && m < trace->messages + trace->message_count; m++) {
		const size_t i = find_repeat(losses, m);

		if (i < losses->count &&
		    (m > losses->items[i].message || (m->copies > 0 && losses->items[i].tries > 1)))
			memmove(&losses->items[i], &losses->items[i + 1], (--losses->count - i) * sizeof(struct loss));
	}
}

/*
 * Returns whether a later loss has the same type. Heartbeats and the like are lost by the dozen, and must not crowd out
 * the one message of another type.
 */
static bool
is_outdone(const struct losses *losses, size_t place)
{
	for (size_t i = 0; i < place; i++)
		if (strcmp(losses->items[i].message->type, losses->items[place].message->type) == 0)
			return true;
	return false;
}

/* ---- telling them ------------------------------------------------------------------- */

/* The operation that began last of those whose clients were waiting at that time, or NULL. */
static const struct op *
op_pending_at(const struct evidence *evidence, int64_t time)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops + h->count; op-- > h->ops;)
		if (op_is_client(op) && op->type == OP_INVOKE && op->time <= time && op->pair >= 0 &&
		    h->ops[op->pair].time >= time)
			return &h->ops[op->pair];
	return NULL;
}

static bool
has_only_lossy_faults(const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (calm_is_disturbed_by(op) && strstr(op->f, "partition") == NULL && strstr(op->f, "loss") == NULL &&
		    strcmp(op->f, "drop") != 0)
			return false;
	return true;
}

/* The story may have told the loss already, as that of a call for which the node waits. */
static void
tell_loss(struct story *story, const struct trace *trace, const struct loss *loss)
{
	const struct trace_message *m = loss->message;
	const char *src = trace_name(trace, m->src), *dest = trace_name(trace, m->dest);
	const char *body = story_body(story->arena, m, NULL), *lost = story_lost(story->arena, m);

	if (story_tells(story, m))
		return;
	if (loss->tries == 1)
		story_sent(story, m, "%s sent %s to %s, but it was %s and never sent again.", src, body, dest, lost);
	else
		story_sent(story, m, "%s sent %s to %s for the last time; %zu copies were %s.", src, body, dest,
		    loss->tries, lost);
}

/* Returns the message that one may be the answer to: by its msg_id, or else the last one about the same thing. */
static const struct trace_message *
question_of(const struct trace *trace, const struct trace_message *answer)
{
	if (value_get(answer->body, "in_reply_to") != NULL)
		return trace_request(trace, answer);
	for (const struct trace_message *m = answer; m-- > trace->messages;)
		if (m->src == answer->dest && m->dest == answer->src && m->copies > 0 && m->ended < answer->sent &&
		    trace_are_related(m, answer))
			return m;
	return NULL;
}

/* If the lost message was an answer, and its question came again but got no more of them, returns that question. */
static const struct trace_message *
asked_again(const struct trace *trace, const struct trace_message *lost)
{
	const struct trace_message *question = question_of(trace, lost), *again = NULL;

	if (question == NULL)
		return NULL;
	for (const struct trace_message *m = lost + 1; m < trace->messages + trace->message_count; m++) {
		if (m->src == lost->src && m->dest == lost->dest && strcmp(m->type, lost->type) == 0)
			return NULL;
		if (again == NULL && m->src == question->src && m->copies > 0 && trace_gist(m) == trace_gist(question))
			again = m;
	}
	return again;
}

static void
hint_at_loss(struct story *story, const struct trace *trace, const struct loss *loss)
{
	const struct trace_message *m = loss->message, *again = asked_again(trace, m);

	if (again != NULL)
		story_printf(story, hint,
		    "%s repeated its %s, but %s did not repeat its %s%s. An answer can be lost, too, so a node must "
		    "also answer a duplicate, even if it does not act on it.",
		    trace_name(trace, m->dest), again->type, trace_name(trace, m->src), m->type,
		    loss->tries > 1 ? " after these losses" : "");
	else if (story->in_vain != NULL)
		return; /* a node that keeps sending does not just wait */
	else if (loss->tries == 1)
		story_printf(story, hint,
		    "A node probably still waits for the lost %s, or for an answer to it. Any message can be lost: "
		    "repeat it until it is acknowledged, or let the node that waits ask again or time out.",
		    m->type);
	else
		story_printf(story, hint,
		    "%s gave up on its %s. That probably leaves something behind: a lock or a counter at %s, or a gap "
		    "that %s waits to be filled.",
		    trace_name(trace, m->src), m->type, trace_name(trace, m->src), trace_name(trace, m->dest));
}

bool
story_losses(struct story *story, const struct evidence *evidence, int64_t until)
{
	const struct trace *trace = evidence->trace;
	struct losses *losses = arena_zero(story->arena, sizeof(*losses));
	size_t told = 0;

	find_losses(losses, trace, until);
	remove_repeated(losses, trace);
	if (losses->count == 0 || (losses->count >= LOSSES_MANY && story->in_vain != NULL))
		return false;
	for (size_t i = 0; i < losses->count && told < LOSSES_TOLD; i++) {
		if (losses->count > LOSSES_TOLD && is_outdone(losses, i))
			continue;
		tell_loss(story, trace, &losses->items[i]);
		told++;
	}
	story_op(story, op_pending_at(evidence, losses->items[0].message->sent_ns));
	if (told == losses->count && story->hint == NULL && has_only_lossy_faults(evidence->history))
		hint_at_loss(story, trace, &losses->items[0]);
	return told == losses->count;
}
