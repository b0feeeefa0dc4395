/*
 * The retries that keep a stall going: a node sends a message again and again, each one arrives, and the receiver
 * ignores or refuses all of them. Such a series is often small beside the heartbeats, and need not involve the node
 * whose client waits. So this looks at every link, and goes by what the receiver does and not by numbers.
 */
#include <string.h>

#include "answers.h"
#include "node.h"
#include "why_internal.h"

#define SERIES_MAX  256 /* of copies, and as many of types; those that ended earlier are not looked at */
#define SERIES_TOLD 2
#define COPIES_MIN  3
#define VARIED_MIN  8 /* a few different messages may all be refused by chance */
#define SPAN_SHARE  4 /* a series lasts at least one in so many parts of the stall */

/* How much a series says about the stall. */
enum weight {
	WEIGHT_NONE,
	WEIGHT_UNANSWERED, /* no message of its type ever got an answer: it may be a heartbeat */
	WEIGHT_IGNORED,    /* others of its type got one */
	WEIGHT_REFUSED,
};

/* The last messages on one link that have the same content, or else the same type, as far back as they had one fate. */
struct series {
	const struct trace_message *first, *last;
	bool identical;   /* the content is the same */
	uint64_t content; /* of the last one */
	size_t count;
	const struct trace_message *precedent; /* a message of this type that was answered and not refused, or NULL */
	const struct trace_message *last_back; /* the receiver's last message to the sender meanwhile, or NULL */
	bool one_refusal;                      /* all refusals have the same content */
	enum weight weight;
};

struct retries {
	struct story *story;
	const struct trace *trace;
	const struct trace_message **answers;
	int64_t worked_ns; /* when an operation last succeeded at the stuck node before the stall; 0: none did */
	struct series items[2 * SERIES_MAX];
	size_t count;
};

static const struct trace_message *
answer_to(const struct retries *r, const struct trace_message *m)
{
	return r->answers[m - r->trace->messages];
}

/* ---- finding them -------------------------------------------------------------------- */

/* Errors about the value of a key are results, and no refusals. NULL is none either. */
static bool
is_refusal(const struct trace_message *answer)
{
	static const char *const words[] = {"abort", "busy", "denied", "deny", "fail", "nack", "refus", "reject"};
	const int64_t code = answer_code(answer);

	if (code >= 0)
		return code < ERROR_KEY_DOES_NOT_EXIST || code > ERROR_PRECONDITION_FAILED;
	for (size_t i = 0; answer != NULL && i < sizeof(words) / sizeof(words[0]); i++)
		if (strcasestr(answer->type, words[i]) != NULL)
			return true;
	return *answer_denial(answer) != '\0';
}

/* Returns whether a message has gone from one node to another, and is no reply. */
static bool
is_try(const struct trace *trace, const struct trace_message *m)
{
	return m->copies > 0 && m->src != m->dest && trace->endpoints[m->src].kind == ENDPOINT_NODE &&
	       trace->endpoints[m->dest].kind == ENDPOINT_NODE && value_get(m->body, "in_reply_to") == NULL;
}

static bool
belongs_to(const struct series *s, const struct trace_message *m)
{
	return m->src == s->last->src && m->dest == s->last->dest && strcmp(m->type, s->last->type) == 0 &&
	       (!s->identical || trace_content(m) == s->content);
}

/* Returns the last message of the same type that was answered and not refused, on the same link if there is one. */
static const struct trace_message *
find_precedent(const struct retries *r, const struct trace_message *last)
{
	const struct trace_message *elsewhere = NULL;

	for (const struct trace_message *m = last; m-- > r->trace->messages;) {
		if (answer_to(r, m) == NULL || strcmp(m->type, last->type) != 0 || !trace_is_inside(r->trace, m) ||
		    is_refusal(answer_to(r, m)) || strcmp(answer_to(r, m)->type, m->type) == 0)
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
may_answer(const struct retries *r, const struct series *s, const struct trace_message *m)
{
	const struct trace_message *usual = s->precedent != NULL ? answer_to(r, s->precedent) : NULL;

	if (strcmp(m->type, s->last->type) != 0 && trace_are_related(m, s->last))
		return true;
	return usual != NULL && strcmp(m->type, usual->type) == 0 &&
	       !(s->identical && trace_are_related(usual, s->precedent));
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
		if (e->what == TRACE_SEND && next->src == m->dest && answer_is_prompt(next, m))
			return true;
	}
	return false;
}

/* Follows a series back from its last message. */
static void
follow(const struct retries *r, struct series *s)
{
	const struct trace_message *const refusal = answer_to(r, s->last);
	const struct trace_message *last_back = NULL;

	for (const struct trace_message *m = r->trace->messages + r->trace->message_count; m-- > r->trace->messages;) {
		const struct trace_message *answer = answer_to(r, m);

		if (m->src == s->last->dest && m->dest == s->last->src) {
			if (refusal == NULL && may_answer(r, s, m))
				return;
			if (last_back == NULL && m->sent_ns <= r->story->to_ns)
				last_back = m;
		}
		if (m > s->last || !belongs_to(s, m) || !is_try(r->trace, m))
			continue;
		if (!answers_are_alike(answer, refusal) ||
		    (answer != NULL ? answer->dropped != NULL : has_effect(r->trace, m)))
			return;
		s->first = m;
		s->last_back = last_back;
		s->one_refusal = answer != NULL && (s->count == 0 || s->one_refusal) &&
				 trace_content(answer) == trace_content(refusal);
		s->count++;
	}
}

/* Returns whether the series has a member in common with something that its receiver had sent to its sender. */
static bool
is_follow_up(const struct retries *r, const struct series *s)
{
	for (const struct trace_message *m = s->first; m-- > r->trace->messages;)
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
is_routine(const struct retries *r, const struct series *s)
{
	size_t answered = 0, unanswered = 0;

	for (const struct trace_message *m = r->trace->messages; m <= s->last; m++) {
		if (strcmp(m->type, s->last->type) != 0 || !is_try(r->trace, m))
			continue;
		if (m < s->first) {
			answered += answer_to(r, m) != NULL;
			unanswered += answer_to(r, m) == NULL;
		} else if (s->precedent == NULL && m->src == s->last->src && m->dest != s->last->dest &&
			   trace_content(m) == s->content) {
			return true;
		}
	}
	return unanswered >= COPIES_MIN && unanswered >= answered && !is_follow_up(r, s);
}

static bool
is_an_answer(const struct retries *r, const struct trace_message *m)
{
	const struct trace_message *heard = trace_last_heard(r->trace, m->src, m->sent);

	return heard != NULL && answer_to(r, heard) == m;
}

static enum weight
weigh(const struct retries *r, const struct series *s)
{
	if (s->count < (s->identical ? COPIES_MIN : VARIED_MIN) ||
	    s->last->sent_ns - s->first->sent_ns < (r->story->to_ns - r->story->from_ns) / SPAN_SHARE)
		return WEIGHT_NONE;
	if (answer_to(r, s->last) != NULL)
		return WEIGHT_REFUSED;
	if (is_routine(r, s))
		return WEIGHT_NONE;
	if (s->precedent != NULL)
		return WEIGHT_IGNORED;
	/* A message without members of its own is related to nothing, not even to itself. It is a mere sign of life. */
	if (s->first->sent_ns < r->worked_ns || !trace_are_related(s->last, s->last) || is_an_answer(r, s->last))
		return WEIGHT_NONE;
	return WEIGHT_UNANSWERED;
}

static bool
is_in_any(const struct series *begin, const struct series *end, const struct trace_message *m)
{
	const uint64_t content = trace_content(m);

	for (const struct series *s = begin; s < end; s++)
		if ((!s->identical || s->content == content) && belongs_to(s, m))
			return true;
	return false;
}

/* Looks at each series of one sort that still arrives in the second half of the stall. */
static void
find_series(struct retries *r, bool identical)
{
	const int64_t to = r->story->to_ns - REACTION_NS, midway = to - (to - r->story->from_ns) / 2;
	const struct series *const begin = &r->items[r->count];

	for (const struct trace_message *m = r->trace->messages + r->trace->message_count;
	     m-- > r->trace->messages && m->sent_ns >= midway && &r->items[r->count] < begin + SERIES_MAX;) {
		struct series *s = &r->items[r->count];

		if (!is_try(r->trace, m) || m->ended_ns > to || is_in_any(begin, s, m))
			continue;
		*s = (struct series){.last = m, .identical = identical, .content = trace_content(m)};
		r->count++;
		if (answer_to(r, m) != NULL && !is_refusal(answer_to(r, m)))
			continue;
		s->precedent = find_precedent(r, m);
		follow(r, s);
		s->weight = weigh(r, s);
	}
}

/* ---- telling them -------------------------------------------------------------------- */

/* Copies of one message say more than different ones, and what the stuck node sends more than what others send. */
static int
rank(const struct retries *r, const struct series *s)
{
	const char *stuck = r->story->culprit;
	const bool is_own = stuck != NULL && strcmp(trace_name(r->trace, s->last->src), stuck) == 0;

	return 8 * (s->weight > WEIGHT_UNANSWERED) + 4 * s->identical + 2 * (s->weight == WEIGHT_REFUSED) + is_own;
}

/*
 * Returns the series that says most, the earliest among equals, or one of no weight. It rules out the others of its
 * type, but for those of its receiver, which may be stuck for that reason.
 */
static struct series
take_best(struct retries *r)
{
	struct series best = {0};

	for (const struct series *s = r->items; s < r->items + r->count; s++)
		if (s->weight != WEIGHT_NONE && (best.weight == WEIGHT_NONE || rank(r, s) > rank(r, &best) ||
						    (rank(r, s) == rank(r, &best) && s->first < best.first)))
			best = *s;
	for (struct series *s = r->items; best.weight != WEIGHT_NONE && s < r->items + r->count; s++)
		if (strcmp(s->last->type, best.last->type) == 0 && s->last->src != best.last->dest)
			s->weight = WEIGHT_NONE;
	return best;
}

static const char *
fate_of(const struct retries *r, const struct series *s)
{
	struct arena *arena = r->story->arena;
	const struct trace_message *refusal = answer_to(r, s->last);
	const char *dest = trace_name(r->trace, s->last->dest);

	if (refusal != NULL)
		return arena_printf(arena, ", and got %s each time",
		    s->one_refusal ? story_body(arena, refusal, NULL) : answer_kind(arena, refusal));
	if (s->precedent != NULL)
		return arena_printf(
		    arena, "; %s received each, but answered none with %s", dest, answer_to(r, s->precedent)->type);
	return arena_printf(arena, "; %s received each, but %s", dest,
	    s->last_back != NULL ? "gave no direct answer" : "sent nothing back");
}

static void
tell_series(const struct retries *r, const struct series *s)
{
	struct story *story = r->story;
	const char *src = trace_name(r->trace, s->last->src), *dest = trace_name(r->trace, s->last->dest);
	const struct trace_message *earlier = s->precedent;

	story_sent(story, s->first, "%s sent %s to %s, then %zu %s until %s%s.", src,
	    story_body(story->arena, s->first, NULL), dest, s->count - 1, s->identical ? "copies" : "more of this type",
	    story_time(story->arena, s->last->sent_ns), fate_of(r, s));
	if (!s->identical)
		story_message(story, s->last);
	story_message(story, s->weight == WEIGHT_UNANSWERED ? s->last_back : answer_to(r, s->last));
	if (s->weight == WEIGHT_IGNORED && earlier->dest == s->last->dest && earlier < s->first)
		story_sent(story, answer_to(r, earlier), "%s answered %s from %s with %s.", dest,
		    story_body(story->arena, earlier, NULL), trace_name(r->trace, earlier->src),
		    story_body(story->arena, answer_to(r, earlier), NULL));
}

/* Returns NULL unless the sender repeats one message. Different ones may be rightly ignored, or be forwarded requests.
 */
static const char *
hint_at(const struct retries *r, const struct series *s)
{
	struct arena *arena = r->story->arena;
	const char *src = trace_name(r->trace, s->last->src), *dest = trace_name(r->trace, s->last->dest);

	if (!s->identical || s->weight == WEIGHT_UNANSWERED)
		return NULL;
	if (s->weight == WEIGHT_REFUSED)
		return arena_printf(arena,
		    "%s repeats its %s unchanged, and %s keeps refusing it. Probably %s learns nothing from the "
		    "refusal, "
		    "or %s holds something that is never released.",
		    src, s->last->type, dest, src, dest);
	return arena_printf(arena,
	    "%s probably waits for an answer to its %s. Look where the handler of %s returns without one: it may take "
	    "the message for a duplicate or for outdated, and %s never learns that.",
	    src, s->last->type, dest, src);
}

static int64_t
last_success(const struct story *story, const struct history *h)
{
	for (const struct op *op = h->ops + h->count; story->culprit != NULL && op-- > h->ops;)
		if (op->type == OP_OK && op->time <= story->from_ns && op->node != NULL &&
		    strcmp(op->node, story->culprit) == 0)
			return op->time;
	return 0;
}

const char *
story_retries(struct story *story, const struct evidence *evidence)
{
	const struct trace *trace = evidence->trace;
	const char *hint = NULL;
	struct retries *r;

	if (trace->has_segments || trace->message_count == 0 || trace->message_count >= trace->limit)
		return NULL;
	r = arena_zero(story->arena, sizeof(*r));
	r->story = story;
	r->trace = trace;
	r->worked_ns = last_success(story, evidence->history);
	r->answers = answers_find(story->arena, trace, INT64_MAX);
	answers_add_reactions(r->answers, trace);
	find_series(r, true);
	find_series(r, false);
	for (size_t told = 0; told < SERIES_TOLD; told++) {
		const struct series s = take_best(r);

		if (s.weight == WEIGHT_NONE || (s.weight == WEIGHT_UNANSWERED && told > 0))
			break;
		tell_series(r, &s);
		if (told == 0) {
			story->in_vain = s.last;
			hint = hint_at(r, &s);
		}
	}
	return hint;
}
