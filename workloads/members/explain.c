/* Why a node named a dead one, or left out one that was alive: what it had heard of it, and from whom. */
#include <string.h>

#include "harness/explain/why.h"
#include "members.h"

const struct meaning members_meanings[] = {
    /* Errors. */
    {"dead-member", "A node was reported alive, although it had been dead for 10 s or more."},
    {"missing-member", "A live node is missing from the list of members."},
    {"no-answer", "A live node did not answer with a list of members."},
    {"unknown-member", "A list of members has a node that is not in the cluster."},

    /* Other keys of the result. */
    {"judged-count", "How many requests could be judged, since no fault had begun or ended for 10 s."},
    {0},
};

/* What a node had heard of another one before it answered. */
struct news {
	const struct trace_message *direct; /* the last message of the other one; NULL: there was none */
	const struct trace_message *told;   /* the last one since then in which anybody else named it, or NULL */
	int count;                          /* how many of those there were */
	const struct value *entry;          /* what the last one has under the other one's name, or NULL */
	int repeats;                        /* how many in a row had that entry */
};

/* Returns the first value with the member's name as its key, at any depth, or NULL. */
static const struct value *
entry_of(const struct value *body, const struct value *member)
{
	const struct value *entry = value_get(body, member->text);

	for (size_t i = 0; entry == NULL && (body->type == VALUE_MAP || body->type == VALUE_VECTOR) && i < body->count;
	     i++)
		entry = entry_of(body->items[i], member);
	return entry;
}

static struct news
find_news(const struct trace *trace, const char *node, const struct value *member, size_t end)
{
	int dest = trace_endpoint(trace, node), source = trace_endpoint(trace, member->text);
	struct news news = {0};

	for (size_t i = 0; i < end && i < trace->event_count; i++) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what != TRACE_RECEIVE || m->dest != dest ||
		    trace->endpoints[m->src].kind != ENDPOINT_NODE)
			continue;
		if (m->src == source) {
			news = (struct news){.direct = m};
		} else if (evidence_contains(m->body, member)) {
			const struct value *entry = entry_of(m->body, member);

			news.repeats = entry != NULL && news.entry != NULL && value_equal(entry, news.entry)
					   ? news.repeats + 1
					   : 1;
			news.entry = entry;
			news.told = m;
			news.count++;
		}
	}
	return news;
}

/* Returns the last message that one node sent to another before a place, or NULL. */
static const struct trace_message *
last_sent(const struct trace *trace, const char *from, const char *to, size_t end)
{
	const int src = trace_endpoint(trace, from), dest = trace_endpoint(trace, to);

	for (const struct trace_message *m = trace->messages + trace->message_count; m-- > trace->messages;)
		if (m->src == src && m->dest == dest && m->sent < end)
			return m;
	return NULL;
}

/* A node that has restarted may count from the beginning, and its peers may take that for old news. */
static void
tell_earlier_incarnation(struct story *story, const struct evidence *evidence, const char *node,
    const struct value *member, const struct trace_message *latest)
{
	const struct trace *trace = evidence->trace;
	const struct op *kill = evidence_kill(evidence, member->text, 0, latest->sent_ns - 1);
	const struct trace_message *earlier;
	size_t place = 0;

	if (kill == NULL)
		return;
	while (trace->events[place].time_ns < kill->time)
		place++;
	if ((earlier = find_news(trace, node, member, place).direct) != NULL)
		story_arrived(story, trace, trace_last_arrival(trace, earlier, place),
		    "%s last heard from %s before the kill: %s.", node, member->text,
		    story_body(story->arena, earlier, NULL));
}

static void
explain_news(
    struct story *story, const struct evidence *evidence, const char *node, const struct value *member, size_t end)
{
	const struct trace *trace = evidence->trace;
	const struct news news = find_news(trace, node, member, end);
	const struct trace_message *last = last_sent(trace, member->text, node, end);

	if (last != NULL && last->dropped != NULL)
		story_sent(story, last, "%s sent its last message to %s before the answer (%s), which was %s.",
		    member->text, node, last->type, story_lost(story->arena, last));
	story_message(story, news.direct);
	story_message(story, news.told);
	if (news.direct != NULL) {
		story_arrived(story, trace, trace_last_arrival(trace, news.direct, end),
		    "%s last heard from %s itself: %s.", node, member->text,
		    story_body(story->arena, news.direct, NULL));
		tell_earlier_incarnation(story, evidence, node, member, news.direct);
	} else {
		story_add(story, "%s had never heard from %s itself.", node, member->text);
	}
	if (news.told != NULL)
		story_arrived(story, trace, trace_last_arrival(trace, news.told, end),
		    "%s got the last of %d further messages that named %s (%s of %s).", node, news.count, member->text,
		    news.told->type, trace_name(trace, news.told->src));
	if (news.repeats > 1)
		story_add(story, "The last %d of these had the same entry for %s: %s.", news.repeats, member->text,
		    story_value(story->arena, news.entry));
}

static void
explain_answer(struct story *story, const struct evidence *evidence, const char *name, const struct op *op,
    const struct value *member)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, op);
	const struct op *kill = evidence_kill(evidence, member->text, 0, op->time);
	const char *when = story_time(story->arena, op->time);

	story_message(story, exchange.reply);
	if (strcmp(name, "unknown-member") == 0) {
		story_printf(story, seen, "%s named %s at %s.", op->node, member->text, when);
		return;
	}
	if (strcmp(name, "missing-member") == 0)
		story_printf(
		    story, seen, "%s left out %s at %s, although that node was alive.", op->node, member->text, when);
	else if (kill != NULL)
		story_printf(story, seen, "%s named %s at %s, although that node was killed at %s.", op->node,
		    member->text, when, story_time(story->arena, kill->time));
	if (exchange.reply != NULL && strcmp(op->node, member->text) != 0)
		explain_news(story, evidence, op->node, member, exchange.reply->sent);
}

static void
explain_silence(struct story *story, const struct evidence *evidence, const struct op *op)
{
	const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, op);
	const char *when = story_time(story->arena, op->time);

	story_message(story, exchange.request);
	story_message(story, exchange.reply);
	if (exchange.reply != NULL)
		story_printf(story, seen, "%s answered with %s at %s.", op->node, exchange.reply->type, when);
	else
		story_printf(story, seen, "%s had not answered by %s.", op->node, when);
}

bool
why_members(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *member = value_get(error, "member");
	const struct op *op = evidence_op(evidence, value_get(error, "op"));

	if (subject != NULL || op == NULL || op->node == NULL || (member != NULL && member->type != VALUE_STRING))
		return false;
	story_op(story, op);
	story->culprit = op->node;
	story_title_of_error(story, evidence, name);
	story->promised = "From 10 s after the last fault on, every node names exactly the nodes that are alive.";
	if (member != NULL)
		explain_answer(story, evidence, name, op, member);
	else
		explain_silence(story, evidence, op);
	return true;
}
