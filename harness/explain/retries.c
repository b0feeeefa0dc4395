/* Follows each message that recurs late in a stall back in time, and sorts out heartbeats and polls. */
#include "retries.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "harness/value/digest.h"
#include "node.h"
#include "replies.h"

#define COPIES_MIN 3
#define VARIED_MIN 8 /* a few different messages may all be refused by chance */
#define SPAN_SHARE 4 /* a series lasts at least one in so many parts of the stall */
#define GAPS_MAX   3 /* it has ended if nothing has followed it for so many of its longest pauses */

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

struct finder {
	struct arena arena;
	const struct trace *trace;
	struct retry_window window;
	const struct trace_message **answers;
	struct retry_series *found;
	size_t count;
};

static const struct trace_message *
answer_to(const struct finder *f, const struct trace_message *m)
{
	return f->answers[m - f->trace->messages];
}

/* ---- single messages ----------------------------------------------------------------- */

static bool
has_word(const char *text, const char *const *words, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strcasestr(text, words[i]) != NULL)
			return true;
	return false;
}

/* Errors about the value of a key are results, and no refusals. Neither are NULL and pong {suspected: false}. */
static bool
is_refusal(const struct trace_message *answer)
{
	static const char *const no[] = {"abort", "busy", "denied", "deny", "fail", "nack", "refus", "reject"};
	static const char *const yes[] = {"accept", "ack", "grant", "ok", "promis", "succe", "vote", "yes"};
	const int64_t code = reply_code(answer);

	if (code >= 0)
		return code < ERROR_KEY_DOES_NOT_EXIST || code > ERROR_PRECONDITION_FAILED;
	return answer != NULL &&
	       (has_word(answer->type, no, COUNT(no)) || has_word(reply_denial(answer), yes, COUNT(yes)));
}

/* Returns whether a message has gone from one node to another, and is no reply. */
static bool
is_try(const struct trace *trace, const struct trace_message *m)
{
	return m->copies > 0 && m->src != m->dest && trace_is_between_nodes(trace, m) &&
	       value_get(m->body, "in_reply_to") == NULL;
}

/* Returns whether the receiver of a message has reacted with a message to anybody. */
static bool
has_effect(const struct trace *trace, const struct trace_message *m)
{
	for (const struct trace_event *e = &trace->events[m->ended + 1];
	     e < trace->events + trace->event_count && e->time_ns - m->ended_ns < REACTION_NS; e++) {
		const struct trace_message *next = &trace->messages[e->message];

		if (e->what == TRACE_RECEIVE && next->dest == m->dest)
			return false;
		if (e->what == TRACE_SEND && next->src == m->dest && reply_is_prompt(next, m))
			return true;
	}
	return false;
}

static bool
is_an_answer(const struct finder *f, const struct trace_message *m)
{
	const struct trace_message *heard = trace_last_heard(f->trace, m->src, m->sent);

	return heard != NULL && answer_to(f, heard) == m;
}

/* ---- one series ---------------------------------------------------------------------- */

/* Returns the last message of the same type that was answered and not refused, on the same link if there is one. */
static const struct trace_message *
find_precedent(const struct finder *f, const struct trace_message *last)
{
	const struct trace_message *elsewhere = NULL;

	for (const struct trace_message *m = last; m-- > f->trace->messages;) {
		if (answer_to(f, m) == NULL || strcmp(m->type, last->type) != 0 || !trace_is_inside(f->trace, m) ||
		    is_refusal(answer_to(f, m)) || strcmp(answer_to(f, m)->type, m->type) == 0)
			continue;
		if (m->src == last->src && m->dest == last->dest)
			return m;
		elsewhere = elsewhere != NULL ? elsewhere : m;
	}
	return elsewhere;
}

/*
 * An answer need not come at once. Returns whether a message of the receiver may be a late one. If answers are known to
 * repeat a member of their question, one of the right type may still be about other copies than these.
 */
static bool
may_answer(const struct retry_series *s, const struct trace_message *m)
{
	if (strcmp(m->type, s->last->type) != 0 && trace_are_related(m, s->last))
		return true;
	return s->usual != NULL && strcmp(m->type, s->usual->type) == 0 &&
	       !(s->identical && trace_are_related(s->usual, s->precedent));
}

static bool
belongs_to(const struct retry_series *s, uint64_t content, const struct trace_message *m)
{
	return m <= s->last && m->src == s->last->src && m->dest == s->last->dest &&
	       strcmp(m->type, s->last->type) == 0 && value_get(m->body, "in_reply_to") == NULL &&
	       (!s->identical || trace_content(m) == content);
}

/* Follows a series back from its last message. Returns its longest pause. */
static int64_t
follow(const struct finder *f, struct retry_series *s)
{
	const uint64_t content = trace_content(s->last);
	const struct trace_message *last_back = NULL;
	int64_t pause = 0;
	size_t lost = 0;

	s->one_refusal = s->refusal != NULL;
	for (const struct trace_message *m = f->trace->messages + f->trace->message_count; m-- > f->trace->messages;) {
		const struct trace_message *answer = answer_to(f, m);

		if (m->src == s->last->dest && m->dest == s->last->src) {
			if (s->refusal == NULL && may_answer(s, m))
				break;
			if (last_back == NULL && m->sent_ns <= f->window.to_ns)
				last_back = m;
		}
		if (!belongs_to(s, content, m))
			continue;
		if (m->copies > 0 &&
		    (!replies_are_alike(answer, s->refusal) || (answer == NULL && has_effect(f->trace, m))))
			break;
		if (m->copies == 0 || (answer != NULL && answer->copies == 0)) {
			if ((m->copies == 0 ? m : answer)->dropped == NULL)
				break; /* it was still under way in the end */
			lost++;
			continue;
		}
		pause = s->first != NULL ? MAX(pause, s->first->sent_ns - m->sent_ns) : 0;
		s->first = m;
		s->count++;
		s->lost = lost;
		s->last_back = last_back;
		s->one_refusal = s->one_refusal && trace_content(answer) == trace_content(s->refusal);
	}
	return pause;
}

/* Returns whether the series has a member in common with something that its receiver had sent to its sender. */
static bool
is_follow_up(const struct finder *f, const struct retry_series *s)
{
	for (const struct trace_message *m = s->first; m-- > f->trace->messages;)
		if (m->src == s->last->dest && m->dest == s->last->src && strcmp(m->type, s->last->type) != 0 &&
		    trace_are_related(m, s->last))
			return true;
	return false;
}

/*
 * Heartbeats go without an answer by design, and so do polls that find no news. Returns whether messages of the series'
 * type mostly went without one before it began, or never got one and go to several nodes alike.
 */
static bool
is_routine(const struct finder *f, const struct retry_series *s)
{
	size_t answered = 0, unanswered = 0;

	for (const struct trace_message *m = f->trace->messages; m <= s->last; m++) {
		if (strcmp(m->type, s->last->type) != 0 || !is_try(f->trace, m))
			continue;
		if (m < s->first) {
			answered += answer_to(f, m) != NULL;
			unanswered += answer_to(f, m) == NULL;
		} else if (s->precedent == NULL && m->src == s->last->src && m->dest != s->last->dest &&
			   trace_content(m) == trace_content(s->last)) {
			return true;
		}
	}
	return unanswered >= COPIES_MIN && unanswered >= answered && !is_follow_up(f, s);
}

/* Fills in a series of which only the last message and the sort are known. Returns whether it is worth telling. */
static bool
examine(const struct finder *f, struct retry_series *s)
{
	const struct retry_window *w = &f->window;
	int64_t pause;

	s->refusal = answer_to(f, s->last);
	s->precedent = find_precedent(f, s->last);
	s->usual = s->precedent != NULL ? answer_to(f, s->precedent) : NULL;
	s->fate = s->refusal != NULL ? RETRY_REFUSED : s->precedent != NULL ? RETRY_IGNORED : RETRY_UNANSWERED;
	pause = follow(f, s);
	if (s->count < (s->identical ? COPIES_MIN : VARIED_MIN) ||
	    s->last->sent_ns - s->first->sent_ns < (w->to_ns - w->from_ns) / SPAN_SHARE ||
	    w->to_ns - s->last->ended_ns > GAPS_MAX * pause)
		return false;
	/* A message without members of its own is related to nothing, not even to itself. It is a mere sign of life. */
	if (s->fate == RETRY_UNANSWERED &&
	    (s->first->sent_ns < w->worked_ns || !trace_are_related(s->last, s->last) || is_an_answer(f, s->last)))
		return false;
	return s->fate == RETRY_REFUSED || !is_routine(f, s);
}

/* ---- all of them --------------------------------------------------------------------- */

struct sighting {
	uint64_t key; /* the same for all messages of a series */
	const struct trace_message *message;
};

static int
by_recency(const void *left, const void *right)
{
	const struct sighting *a = left, *b = right;

	return (a->message < b->message) - (a->message > b->message);
}

static int
by_key(const void *left, const void *right)
{
	const struct sighting *a = left, *b = right;

	return a->key != b->key ? (a->key > b->key ? 1 : -1) : by_recency(left, right);
}

static uint64_t
key_of(const struct trace_message *m, bool identical)
{
	return identical ? trace_gist(m)
			 : digest_bytes(digest_number((uint64_t)m->src, (uint64_t)m->dest), m->type, strlen(m->type));
}

/* Lists the tries of the stall's second half whose fate is known. Returns their number. */
static size_t
list_tries(const struct finder *f, struct sighting *seen, bool identical)
{
	const int64_t to = f->window.to_ns - REACTION_NS, midway = to - (to - f->window.from_ns) / 2;
	size_t count = 0;

	for (const struct trace_message *m = f->trace->messages + f->trace->message_count;
	     m-- > f->trace->messages && m->sent_ns >= midway;)
		if (is_try(f->trace, m) && m->ended_ns <= to &&
		    (answer_to(f, m) == NULL || answer_to(f, m)->copies > 0))
			seen[count++] = (struct sighting){key_of(m, identical), m};
	return count;
}

/* Examines what recurs in the second half of the stall, unless it got a proper answer the last time. */
static void
find_series(struct finder *f, bool identical)
{
	struct sighting *seen = arena_alloc(&f->arena, f->trace->message_count * sizeof(*seen));
	const size_t count = list_tries(f, seen, identical);
	size_t ends = 0;

	qsort(seen, count, sizeof(*seen), by_key);
	for (size_t i = 0, next; i < count; i = next) {
		const struct trace_message *answer = answer_to(f, seen[i].message);

		for (next = i + 1; next < count && seen[next].key == seen[i].key;)
			next++;
		if (next - i > 1 && (answer == NULL || is_refusal(answer)))
			seen[ends++] = seen[i];
	}
	qsort(seen, ends, sizeof(*seen), by_recency);
	for (size_t i = 0; i < ends && i < RETRIES_MAX / 2; i++) {
		f->found[f->count] = (struct retry_series){.last = seen[i].message, .identical = identical};
		f->count += examine(f, &f->found[f->count]);
	}
}

size_t
retries_find(struct retry_series found[RETRIES_MAX], const struct trace *trace, struct retry_window window)
{
	struct finder f = {.trace = trace, .window = window, .found = found};

	if (trace->message_count == 0)
		return 0;
	f.answers = replies_find(&f.arena, trace, INT64_MAX);
	replies_add_reactions(f.answers, trace);
	find_series(&f, true);
	find_series(&f, false);
	arena_free(&f.arena);
	return f.count;
}
