/*
 * What the nodes did while a client waited. Nothing is known of their protocol, so messages are grouped by their type,
 * and a request is paired with the reply that names its msg_id.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"
#include "replies.h"
#include "why_internal.h"

#define GROUPS_MAX   32 /* further kinds of messages are not counted */
#define GROUPS_TOLD  2
#define PEERS_MAX    32
#define REPEATS_MIN  3   /* messages of a kind that count as repeating */
#define LOOP_MIN     20  /* and as a loop */
#define PROMPT_SHARE 100 /* a request is refused at once if the whole stall is so many times as long as its wait */
#define BUSY_SHARE   80  /* percent of a client's wait in which round trips must be under way to get the blame */

/* The messages of one sender with the same type, and the same answer. */
struct group {
	const struct trace_message *last, *answer; /* the answer to `last`; NULL: there is none */
	bool under_way;                            /* the messages or their answers had not arrived in the end */
	size_t count, lost;
	int64_t round_trips_ns; /* their sum */
	const char *peers[PEERS_MAX];
	const struct trace_message *elsewhere; /* the last one to another peer than that of `last`, or NULL */
	size_t peer_count;
};

struct groups {
	struct group items[GROUPS_MAX];
	size_t count;
};

struct activity {
	struct story *story;
	const struct evidence *evidence;
	const struct trace *trace;
	const struct trace_message *request; /* the client's */
	int node;
	const char *name; /* of the node */
	int64_t since, until;
	const struct trace_message **answers; /* by the index of a message: the first reply that was sent to it */
	bool faults;
};

static bool
is_a_service(const struct activity *a, int endpoint)
{
	return a->trace->endpoints[endpoint].kind == ENDPOINT_SERVICE;
}

static const struct trace_message *
answer_to(const struct activity *a, const struct trace_message *m)
{
	return a->answers[m - a->trace->messages];
}

static bool
is_reply(const struct trace_message *m)
{
	return value_get(m->body, "in_reply_to") != NULL;
}

/* A member that is false sets a reply apart, but not a request. */
static const char *
kind_of(const struct activity *a, const struct trace_message *m)
{
	return is_reply(m) || reply_code(m) >= 0 ? reply_kind(a->story->arena, m) : m->type;
}

/* ---- exchanges that repeat --------------------------------------------------------------- */

static bool
is_like(const struct trace_message *a, const struct trace_message *b)
{
	return strcmp(a->type, b->type) == 0 && reply_code(a) == reply_code(b);
}

static bool
is_late(const struct activity *a, const struct trace_message *m)
{
	return m != NULL && m->dropped == NULL && (m->ended == TRACE_NEVER || m->ended_ns > a->until);
}

static bool
has_peer(const struct group *g, const char *peer)
{
	for (size_t i = 0; i < g->peer_count; i++)
		if (g->peers[i] == peer)
			return true;
	return false;
}

static void
count_message(const struct activity *a, struct groups *groups, const struct trace_message *m)
{
	const struct trace_message *answer = answer_to(a, m);
	const char *peer = trace_name(a->trace, m->dest);
	bool under_way = is_late(a, m) || is_late(a, answer);
	struct group *g = groups->items;

	while (g < groups->items + groups->count && (g->last->src != m->src || g->under_way != under_way ||
							!is_like(g->last, m) || !replies_are_alike(g->answer, answer)))
		g++;
	if (g == groups->items + GROUPS_MAX)
		return;
	groups->count += g->count == 0;
	if (g->last != NULL && g->last->dest != m->dest)
		g->elsewhere = g->last;
	g->last = m;
	g->answer = answer;
	g->under_way = under_way;
	g->count++;
	g->lost += m->dropped != NULL || (answer != NULL && answer->dropped != NULL);
	if (answer != NULL && answer->copies > 0)
		g->round_trips_ns += answer->ended_ns - m->sent_ns;
	if (!has_peer(g, peer) && g->peer_count < PEERS_MAX)
		g->peers[g->peer_count++] = peer;
}

static int
by_count(const void *left, const void *right)
{
	const struct group *a = left, *b = right;

	if (a->count != b->count)
		return a->count < b->count ? 1 : -1;
	return (a->last > b->last) - (a->last < b->last);
}

/* Groups what the node sent to servers and services, or else what the other nodes sent. The most frequent is first. */
static void
find_groups(const struct activity *a, bool own, struct groups *groups)
{
	for (size_t i = 0; i < a->trace->message_count && a->trace->messages[i].sent_ns <= a->until; i++) {
		const struct trace_message *m = &a->trace->messages[i];

		if (m->sent_ns >= a->since && (m->src == a->node) == own && !trace_is_client(a->trace, m->src) &&
		    !trace_is_client(a->trace, m->dest) && !is_reply(m))
			count_message(a, groups, m);
	}
	qsort(groups->items, groups->count, sizeof(groups->items[0]), by_count);
}

/* Counts the messages of the group's kind to its peers. Those under way count only beside a group of such. */
static size_t
count_alike(const struct activity *a, const struct group *g)
{
	size_t count = 0;

	for (const struct trace_message *m = a->trace->messages;
	     m < a->trace->messages + a->trace->message_count && m->sent_ns <= a->until; m++)
		count += m->sent_ns >= a->since && m->src == g->last->src && is_like(m, g->last) && !is_reply(m) &&
			 has_peer(g, trace_name(a->trace, m->dest)) &&
			 (g->under_way || !(is_late(a, m) || is_late(a, answer_to(a, m))));
	return count;
}

/* What became of the messages of a group that are all of their kind. */
static const char *
outcome_of_all(const struct activity *a, const struct group *g)
{
	struct arena *arena = a->story->arena;

	if (g->under_way)
		return arena_printf(arena, "; %s were still under way", g->answer != NULL ? "the answers" : "they");
	if (g->answer != NULL && g->lost == 0)
		return arena_printf(arena, ", and got %s each time", kind_of(a, g->answer));
	if (g->answer != NULL)
		return arena_printf(arena, "; %zu of the answers (%s) %s lost", g->lost, kind_of(a, g->answer),
		    g->lost == 1 ? "was" : "were");
	if (g->lost > 0)
		return arena_printf(arena, "; %s of them %s lost",
		    g->lost == g->count ? "all" : arena_printf(arena, "%zu", g->lost), g->lost == 1 ? "was" : "were");
	return value_get(g->last->body, "msg_id") != NULL ? ", and got no reply" : "";
}

/* The same for a group that has only some of them. */
static const char *
outcome_of_some(const struct activity *a, const struct group *g)
{
	struct arena *arena = a->story->arena;
	const char *fate;

	if (g->under_way)
		fate = g->answer != NULL ? "had answers that were still under way" : "were still under way";
	else if (g->answer != NULL && g->lost == 0)
		fate = arena_printf(arena, "got %s", kind_of(a, g->answer));
	else if (g->answer != NULL)
		fate = arena_printf(
		    arena, "were answered (%s), but %zu answers were lost", kind_of(a, g->answer), g->lost);
	else
		fate = g->lost == g->count ? "were lost" : "got no reply";
	return arena_printf(arena, "; %zu of them %s", g->count, fate);
}

/* All messages of a group were lost. If other peers have answered the same call, the node wants more than theirs. */
static void
hint_at_lost_calls(const struct activity *a, const struct groups *own, const struct group *lost)
{
	for (const struct group *g = own->items; g < own->items + own->count; g++)
		if (is_like(g->last, lost->last) && g->answer != NULL && g->count - g->lost >= REPEATS_MIN) {
			story_printf(a->story, hint,
			    "Some of %s's %s messages were answered, but it probably waits for the lost ones, too. Any "
			    "peer can be cut off: ask all of them, and wait only for a majority. A node that must stay "
			    "available waits for none.",
			    a->name, lost->last->type);
			return;
		}
	story_printf(a->story, hint,
	    "%s probably answers the client only after a peer has replied to its %s. A node that must stay "
	    "available answers first, and repeats such messages in the background.",
	    a->name, lost->last->type);
}

/* Replies need not name a msg_id. Returns what the peer sent back right after the group's last message, or NULL. */
static const struct trace_message *
last_reaction(const struct activity *a, const struct group *g)
{
	const struct trace *trace = a->trace;

	for (const struct trace_message *m = g->last + 1;
	     g->last->copies > 0 && m < trace->messages + trace->message_count &&
	     m->sent_ns - g->last->ended_ns < REACTION_NS;
	     m++)
		if (m->src == g->last->dest && m->dest == g->last->src && m->sent > g->last->ended)
			return m;
	return NULL;
}

/* Returns whether story_retries() has told of these messages, or of a retry beside which a bare count is only noise. */
static bool
yields_to_retry(const struct activity *a, const struct group *g)
{
	const struct trace_message *retry = a->story->in_vain;

	if (retry == NULL || g->lost > 0 || g->under_way)
		return false;
	if (value_get(g->last->body, "msg_id") == NULL)
		return true;
	return retry->src == g->last->src && is_like(retry, g->last) && g->peer_count == 1 &&
	       g->last->dest == retry->dest;
}

static void
tell_group(const struct activity *a, const struct groups *groups, const struct group *g)
{
	struct arena *arena = a->story->arena;
	const size_t alike = g->peer_count < PEERS_MAX ? count_alike(a, g) : g->count;

	if (yields_to_retry(a, g))
		return;
	story_add(a->story, "%s %s sent %s to %s %zu times%s.",
	    a->since < a->request->sent_ns ? arena_printf(arena, "Since %s", story_time(arena, a->since)) : "Meanwhile",
	    trace_name(a->trace, g->last->src), kind_of(a, g->last), story_list(arena, g->peers, g->peer_count), alike,
	    alike > g->count ? outcome_of_some(a, g) : outcome_of_all(a, g));
	story_message(a->story, g->last);
	story_message(a->story, g->answer != NULL ? g->answer : last_reaction(a, g));
	if (g->answer == NULL && g->elsewhere != NULL && trace_content(g->elsewhere) != trace_content(g->last))
		story_message(a->story, g->elsewhere);
	if (a->story->hint == NULL && g->last->src == a->node && g->answer == NULL && g->lost == g->count &&
	    g->last > a->request && !is_a_service(a, g->last->dest))
		hint_at_lost_calls(a, groups, g);
}

/*
 * Returns whether the node sends such messages for each request that it refuses at once. Their number then says no more
 * than the number of requests does, unless they were lost or answered.
 */
static bool
is_routine(const struct activity *a, const struct group *g)
{
	if (g->answer != NULL || g->lost > 0 || (a->until - a->request->sent_ns) * PROMPT_SHARE > a->until - a->since)
		return false;
	for (const struct trace_message *m = a->request;
	     m < a->trace->messages + a->trace->message_count && m->sent_ns <= a->until; m++)
		if (m->src == g->last->src && is_like(m, g->last))
			return true;
	return false;
}

/* Tells of calls that the node keeps denying, or else of a loop among the other nodes. */
static void
tell_others(const struct activity *a, const struct groups *own, const struct groups *others)
{
	const struct group *most = &others->items[0];

	for (const struct group *g = others->items; g < others->items + others->count; g++)
		if (g->count >= REPEATS_MIN && *reply_denial(g->answer) != '\0' && g->answer->src == a->node) {
			tell_group(a, others, g);
			return;
		}
	if (most->count >= LOOP_MIN && most->count > 2 * own->items[0].count && !is_routine(a, most))
		tell_group(a, others, most);
}

/* The node kept waiting for answers that did come. */
static void
tell_round_trips(const struct activity *a, const struct groups *own)
{
	struct story *story = a->story;
	int64_t total_ns = 0, latency_ms = a->evidence->latency_ms;
	size_t count = 0;

	for (const struct group *g = own->items; g < own->items + own->count; g++)
		if (g->answer != NULL && g->lost == 0 && !g->under_way) {
			total_ns += g->round_trips_ns;
			count += g->count;
		}
	if (count == 0 || total_ns / BUSY_SHARE < (a->until - a->since) / 100)
		return;
	story_add(story, "A round trip took %s on average%s.", story_duration(story->arena, total_ns / (int64_t)count),
	    latency_ms > 0 ? arena_printf(story->arena, ": the test adds latency (--latency %" PRId64 ")", latency_ms)
			   : "");
	if (count >= LOOP_MIN && !a->faults && is_a_service(a, own->items[0].last->dest) && story->hint == NULL)
		story_printf(story, hint,
		    "%s probably makes too many round trips to %s for one %s, one after the other. Do less for one "
		    "request, keep more under one key, or send the requests at once.",
		    a->name, trace_name(a->trace, own->items[0].last->dest), a->request->type);
}

/* The node kept getting the same error from a service. */
static void
hint_at_errors(const struct activity *a, const struct groups *own)
{
	const struct group *failing = NULL;
	size_t reads = 0, changes = 0;

	for (const struct group *g = own->items; g < own->items + own->count; g++) {
		if (g->answer == NULL || !is_a_service(a, g->last->dest))
			continue;
		if (strcmp(g->last->type, "cas") == 0 && reply_code(g->answer) >= 0)
			failing = failing != NULL ? failing : g;
		else if (strcmp(g->last->type, "read") == 0)
			reads += g->count;
		else
			changes += g->count;
	}
	if (failing == NULL || failing->count < LOOP_MIN ||
	    (10 * changes > failing->count && reply_code(failing->answer) != ERROR_KEY_DOES_NOT_EXIST))
		return;
	if (failing >= own->items + GROUPS_TOLD)
		tell_group(a, own, failing);
	if (reply_code(failing->answer) == ERROR_KEY_DOES_NOT_EXIST)
		a->story->hint = "Error 20 says that the key does not exist. A cas creates it only with "
				 "create_if_not_exists.";
	else if (reply_code(failing->answer) == ERROR_PRECONDITION_FAILED && 2 * reads < failing->count)
		story_printf(a->story, hint,
		    "%s probably repeats a failed cas with the same old value. Read the key again before each attempt.",
		    a->name);
	else if (reply_code(failing->answer) == ERROR_PRECONDITION_FAILED)
		story_printf(a->story, hint,
		    "The cas keeps failing although %s reads again. Check that `from` is exactly what the read "
		    "returned.",
		    a->name);
}

/* ---- messages that were never answered, and silence -------------------------------------------- */

static const struct trace_message *
last_sent(const struct activity *a)
{
	for (const struct trace_message *m = a->trace->messages + a->trace->message_count; m-- > a->trace->messages;)
		if (m->src == a->node && m->sent_ns <= a->until)
			return m;
	return NULL;
}

/* Whether the message asks a server or a service for a reply that had not arrived in the end. */
static bool
is_unanswered(const struct activity *a, const struct trace_message *m)
{
	const struct trace_message *answer = answer_to(a, m);

	return !trace_is_client(a->trace, m->dest) && !is_reply(m) &&
	       (m->dropped != NULL || (value_get(m->body, "msg_id") != NULL && m->copies > 0 &&
					  m->ended_ns < a->until && (answer == NULL || answer->dropped != NULL)));
}

/* Whether a later message of the same type has reached the receiver in time. */
static bool
is_repeated(const struct activity *a, const struct trace_message *sent)
{
	for (const struct trace_message *m = sent + 1; m < a->trace->messages + a->trace->message_count; m++)
		if (m->src == sent->src && m->dest == sent->dest && is_like(m, sent) && m->copies > 0 && !is_late(a, m))
			return true;
	return false;
}

static void
tell_unanswered(const struct activity *a, const struct trace_message *m)
{
	struct story *story = a->story;
	const struct trace_message *answer = answer_to(a, m), *lost = answer != NULL ? answer : m;
	const char *peer = trace_name(a->trace, m->dest);

	story_message(story, m);
	story_message(story, answer);
	if (lost->dropped == NULL) {
		story_sent(story, m, "%s sent %s to %s, which received it but did not reply.", a->name, m->type, peer);
		if (!a->faults && story->hint == NULL)
			story_printf(story, hint,
			    "%s probably waits for that reply. Either %s does not reply to %s, or it is blocked "
			    "itself, for example by a lock that it holds during a call.",
			    a->name, peer, m->type);
		return;
	}
	story_sent(story, m, "%s sent %s to %s, but %s was %s.", a->name, m->type, peer,
	    answer != NULL ? "the reply" : "the message", story_lost(story->arena, lost));
	if (story->hint == NULL && !is_repeated(a, m))
		story_printf(story, hint,
		    "%s probably waits for a reply from %s before it answers the client. Any message can be lost, so "
		    "that reply may never come.",
		    a->name, peer);
}

/* The last call of an endpoint that its receiver has got and never answered, or NULL. */
static const struct trace_message *
ignored_call(const struct activity *a, int caller)
{
	for (const struct trace_message *m = a->trace->messages + a->trace->message_count; m-- > a->trace->messages;)
		if (m->src == caller && m->sent_ns <= a->until && m->dropped == NULL && answer_to(a, m) == NULL &&
		    is_unanswered(a, m))
			return m;
	return NULL;
}

/* Whether the endpoint has replied to anybody since that place. */
static bool
has_replied(const struct activity *a, int endpoint, size_t since)
{
	for (const struct trace_message *m = a->trace->messages; m < a->trace->messages + a->trace->message_count; m++)
		if (m->src == endpoint && m->sent > since && m->sent_ns <= a->until && is_reply(m))
			return true;
	return false;
}

/* The first of the ignored calls with which the sender of this one has waited for the same peer, in silence. */
static const struct trace_message *
first_ignored(const struct activity *a, const struct trace_message *last)
{
	const struct trace_message *first = last;

	for (const struct trace_message *m = last; m-- > a->trace->messages;) {
		if (m->src == last->src && is_reply(m))
			break;
		if (m->src == last->src && m->dest == last->dest && is_like(m, last) && m->dropped == NULL)
			first = m;
	}
	return first;
}

/* Follows who waits for whom, from the client's node. Returns whether that leads in a circle, and tells it if so. */
static bool
tell_deadlock(const struct activity *a)
{
	const struct trace_message *calls[PEERS_MAX], *call;
	const char *names[PEERS_MAX];
	size_t count = 0, begin = 0;

	for (int node = a->node; begin == count; node = call->dest) {
		if (count == PEERS_MAX || (call = ignored_call(a, node)) == NULL || has_replied(a, node, call->sent) ||
		    evidence_kill(a->evidence, trace_name(a->trace, node), call->sent_ns, a->until) != NULL)
			return false;
		names[count] = trace_name(a->trace, node);
		calls[count++] = call;
		for (begin = 0; begin < count && calls[begin]->src != call->dest;)
			begin++;
	}
	for (size_t i = 0; i < count; i++) {
		call = first_ignored(a, calls[i]);
		story_sent(a->story, call, "%s sent %s to %s, which received it but never replied.", names[i],
		    story_body(a->story->arena, call, NULL), trace_name(a->trace, call->dest));
	}
	story_printf(a->story, hint,
	    "This looks like a deadlock: %s %s. A node probably holds a lock, or blocks its only thread, while it "
	    "waits for a reply, so it cannot handle other requests.",
	    story_list(a->story->arena, names + begin, count - begin),
	    count - begin == 1 ? "waits for itself" : "wait for each other");
	return true;
}

/*
 * If the node had stopped answering clients before this request, tells what it answered last, and what it did not.
 * Returns the request with which that began.
 */
static const struct trace_message *
tell_onset(const struct activity *a)
{
	const struct trace_message *answered = NULL, *first = NULL;
	size_t count = 0;

	for (const struct trace_message *m = a->trace->messages; m < a->trace->messages + a->trace->message_count;
	     m++) {
		if (m->dest != a->node || !trace_is_client(a->trace, m->src) || m->copies == 0 ||
		    m->ended_ns > a->until)
			continue;
		if (answer_to(a, m) != NULL) {
			answered = m;
			count = 0;
		} else if (count++ == 0) {
			first = m;
		}
	}
	if (count == 0 || first >= a->request)
		return a->request;
	if (answered != NULL && answered->sent_ns >= 0)
		story_sent(a->story, answer_to(a, answered), "%s answered %s with %s.", a->name,
		    story_body(a->story->arena, answered, NULL),
		    story_body(a->story->arena, answer_to(a, answered), NULL));
	story_ended(a->story, first, "%s received %s, the first of %zu requests in a row that it did not answer.",
	    a->name, story_body(a->story->arena, first, NULL), count);
	return first;
}

/* Whether the node had ever answered a client's request of this type. */
static bool
has_ever_answered(const struct activity *a)
{
	for (const struct trace_message *m = a->trace->messages; m < a->trace->messages + a->trace->message_count; m++)
		if (m->dest == a->node && trace_is_client(a->trace, m->src) && strcmp(m->type, a->request->type) == 0 &&
		    answer_to(a, m) != NULL)
			return true;
	return false;
}

/* The node has sent nothing since the client's request. `last` is its last message. */
static void
tell_silence(const struct activity *a, const struct trace_message *last)
{
	struct story *story = a->story;

	if (strcmp(last->type, "init_ok") == 0) {
		story_add(story, "%s had sent nothing at all since its init_ok.", a->name);
		return;
	}
	story_sent(story, last, "%s sent %s to %s, and then nothing at all until the time-out.", a->name,
	    kind_of(a, last), trace_is_client(a->trace, last->dest) ? "a client" : trace_name(a->trace, last->dest));
	if (!a->faults && story->hint == NULL && has_ever_answered(a))
		story_printf(story, hint,
		    "%s had answered %s before, so it is probably blocked: look for a lock that is never released, or "
		    "a wait without a time-out.",
		    a->name, story_article(story->arena, a->request->type));
}

/* The node's last call did not go unanswered. `is_last` says that the node sent nothing behind it. */
static void
tell_last_call(const struct activity *a, const struct trace_message *call, bool is_last)
{
	struct story *story = a->story;
	const struct trace_message *answer = answer_to(a, call);
	const char *peer = trace_name(a->trace, call->dest);

	story_message(story, call);
	story_message(story, answer);
	if (answer == NULL || is_late(a, answer)) {
		story_sent(story, call, "%s sent %s to %s%s.", a->name, call->type, peer,
		    is_late(a, call) || answer != NULL ? ", but the network was too slow for an answer in time" : "");
		return;
	}
	story_ended(story, answer, "%s answered the last call of %s (%s) with %s.", peer, a->name, call->type,
	    kind_of(a, answer));
	/* A partition keeps no node from reacting to a reply that has arrived. Other faults may. */
	if (!evidence_has_only(a->evidence, "partition") || story->hint != NULL)
		return;
	/* A node that only mishandles an error would have made a call for the next request. */
	if (reply_code(answer) >= 0 && !(is_last && call->sent < a->request->ended))
		story_printf(story, hint, "%s probably does not handle %s, and so never answers the client.", a->name,
		    kind_of(a, answer));
	else if (is_last)
		story_printf(story, hint,
		    "%s sent nothing after that reply, so it probably never processed it. Check whether the code that "
		    "reads stdin waits, or whether a lock is held during the call.",
		    a->name);
}

/* The node has sent only a few messages, and the last one is `last`. */
static void
tell_last(const struct activity *a, const struct trace_message *last, const struct groups *own)
{
	const struct trace_message *call = NULL, *open = is_unanswered(a, last) ? last : NULL;

	for (const struct group *g = own->items; g < own->items + own->count; g++) {
		if (call == NULL || g->last > call)
			call = g->last;
		if (is_unanswered(a, g->last) && (open == NULL || g->last > open))
			open = g->last;
	}
	if (open != NULL)
		tell_unanswered(a, open);
	else if (call != NULL || answer_to(a, last) != NULL)
		tell_last_call(a, call != NULL ? call : last, call == NULL || call == last);
	if (last->sent < a->request->ended)
		tell_silence(a, last);
	else if (own->count == 0)
		story_add(a->story, "Meanwhile %s answered other messages, but made no call of its own.", a->name);
	if (!a->faults && a->story->hint == NULL && own->count == 0 && !has_ever_answered(a))
		story_printf(a->story, hint,
		    "%s never answered any %s. It probably has no handler for it, or the handler ends early without a "
		    "reply, or waits for a lock: one that it holds itself, or that an earlier request did not release.",
		    a->name, a->request->type);
}

/* The node keeps sending. Its first message behind the client's request is most likely the call that it waits for. */
static void
tell_first_call(const struct activity *a, const struct trace_message *request)
{
	for (const struct trace_message *m = request; m < a->trace->messages + a->trace->message_count; m++) {
		if (m->src != a->node || m->sent < request->ended)
			continue;
		if (m->sent_ns - request->ended_ns < REACTION_NS && value_get(m->body, "msg_id") != NULL &&
		    is_unanswered(a, m))
			tell_unanswered(a, m);
		return;
	}
}

/* If the node sent its error in reaction to a message, that message shows who has refused, and perhaps why. */
static void
tell_refuser(const struct activity *a, const struct trace_message *error)
{
	const struct trace_message *heard = trace_last_heard(a->trace, a->node, error->sent);

	if (heard != NULL && heard->sent > a->request->ended && error->sent_ns - heard->ended_ns < REACTION_NS)
		story_message(a->story, heard);
}

/* The node has answered with a time-out of its own, although the reply to its last call had long been there. */
static void
hint_at_unread_reply(const struct activity *a, const struct trace_message *error)
{
	const struct trace_message *call = NULL, *answer;

	for (const struct trace_message *m = a->request; m < error; m++)
		if (m->src == a->node && trace_is_inside(a->trace, m) && !is_reply(m))
			call = m;
	if (a->story->hint != NULL || reply_code(error) != ERROR_TIMEOUT || call == NULL ||
	    (answer = answer_to(a, call)) == NULL || answer->copies == 0 ||
	    error->sent_ns - answer->ended_ns < (error->sent_ns - a->request->ended_ns) / 2)
		return;
	story_printf(a->story, hint,
	    "%s reported a time-out %s after the reply to its %s had arrived. It probably never saw that reply: does "
	    "the handler block the thread that reads standard input, or is in_reply_to matched wrongly?",
	    a->name, story_duration(a->story->arena, error->sent_ns - answer->ended_ns), call->type);
}

void
story_activity(
    struct story *story, const struct evidence *evidence, struct exchange exchange, int64_t since, int64_t until)
{
	const struct trace *trace = evidence->trace;
	struct activity a = {.story = story,
	    .evidence = evidence,
	    .trace = trace,
	    .request = exchange.request,
	    .node = exchange.request->dest,
	    .name = trace_name(trace, exchange.request->dest),
	    .since = since,
	    .until = until,
	    .faults = evidence_has_faults(evidence)};
	struct groups *own = arena_zero(story->arena, sizeof(*own)), *others = arena_zero(story->arena, sizeof(*own));
	const struct trace_message *last = last_sent(&a), *onset;

	if (last == NULL || trace->message_count >= trace->limit)
		return; /* later messages were not read */
	if (trace->has_segments) {
		story_socket_trouble(story, trace, a.node, since, until);
		return;
	}
	a.answers = replies_find(story->arena, trace, until);
	find_groups(&a, true, own);
	find_groups(&a, false, others);
	for (size_t i = 0; i < own->count && i < GROUPS_TOLD && own->items[i].count >= REPEATS_MIN; i++)
		if (!is_routine(&a, &own->items[i]))
			tell_group(&a, own, &own->items[i]);
	tell_others(&a, own, others);
	hint_at_errors(&a, own);
	if (exchange.reply != NULL) {
		tell_refuser(&a, exchange.reply);
		hint_at_unread_reply(&a, exchange.reply);
		return;
	}
	onset = tell_onset(&a);
	if (tell_deadlock(&a))
		return;
	tell_round_trips(&a, own);
	if (own->items[0].count < REPEATS_MIN)
		tell_last(&a, last, own);
	else
		tell_first_call(&a, a.request);
	if (story->hint == NULL && onset != a.request)
		tell_first_call(&a, onset);
}
