/* Why posts stand in an order that cannot be: which of two messages came first. */
#include <string.h>

#include "causal.h"
#include "harness/explain/carriers.h"
#include "harness/explain/why.h"

const struct meaning causal_meanings[] = {
    /* Errors. */
    {"early-answer", "A read returned a post before one that it answers, or without it."},
    {"forgotten-post", "A read lacks a post that the same client had read before."},
    {"lost-post", "A final read lacks a post that was acknowledged."},
    {"other-order", "Two reads returned posts in different orders, or one left out what the other began with."},
    {"repeated-post", "A read returned a post more than once."},
    {"unasked-post", "A read returned a post that nobody had asked for, or that had been refused."},

    /* Other keys of the result. */
    {"post-count", "How many posts there were."},
    {0},
};

static const struct element_protocol protocol = {
    .request = "post", .element = "post", .elements = "posts", .added = causal_post};

/* A read that shows something wrong about a post. */
struct finding {
	const struct evidence *evidence;
	struct story *story;
	struct carriers *carriers;
	const struct value *error; /* the checker's example */
	const struct value *post;
	const char *name;                  /* the post as text */
	const struct op *read;             /* completion */
	const struct trace_message *reply; /* to the read */
	int reader;                        /* the node that sent it */
};

/* ---- operations and messages ----------------------------------------------------------------- */

/* The completion of the request for a post, or NULL. */
static const struct op *
find_post(const struct evidence *evidence, const struct value *post)
{
	const struct history *h = evidence->history;

	for (size_t i = 0; i < h->count; i++)
		if (op_is_client(&h->ops[i]) && h->ops[i].type != OP_INVOKE && strcmp(h->ops[i].f, "post") == 0 &&
		    value_equal(causal_post(h->ops[i].value), post))
			return &h->ops[i];
	return NULL;
}

/* Where a post stands in a read, or SIZE_MAX. */
static size_t
place_in(const struct op *read, const struct value *post)
{
	for (size_t i = 0; i < read->value->count; i++)
		if (value_equal(value_at(read->value, i), post))
			return i;
	return SIZE_MAX;
}

/* The message by which the node that answered the read had got to know the post, or NULL. */
static const struct trace_message *
arrival(const struct finding *f, const struct value *post)
{
	const struct trace *trace = f->evidence->trace;
	size_t learned = carriers_learned(f->carriers, post, f->reader);

	return learned < f->reply->sent ? &trace->messages[trace->events[learned].message] : NULL;
}

/* Messages with a post to one node, until it answered. */
struct search {
	int dest;
	size_t end;
	const struct trace_message *last, *received; /* the last one of all, and of those that arrived */
	const struct trace_message *lost;            /* the first one that was lost */
	int copies;                                  /* how often the post arrived */
};

static void
note_sent(void *arg, const struct trace_message *m)
{
	struct search *search = arg;

	if (m->dest != search->dest || m->sent > search->end)
		return;
	search->last = m;
	if (search->lost == NULL && m->dropped != NULL)
		search->lost = m;
	if (m->copies == 0 || m->ended > search->end)
		return;
	search->received = m;
	search->copies += m->copies;
}

static struct search
search_post(const struct finding *f, const struct value *post)
{
	struct search search = {.dest = f->reader, .end = f->reply->sent};

	carriers_each(f->carriers, post, note_sent, &search);
	return search;
}

/* Says what became of a post that the node did not have yet. */
static void
tell_missing(const struct finding *f, const struct value *post, const char *name)
{
	const struct trace_message *last = search_post(f, post).last;
	const char *node = trace_name(f->evidence->trace, f->reader);

	story_message(f->story, last);
	if (last == NULL)
		story_add(f->story, "No message had carried %s to %s yet.", name, node);
	else
		story_sent(f->story, last, "%s sent %s to %s, but that message %s.",
		    trace_name(f->evidence->trace, last->src), name, node,
		    last->dropped != NULL ? "was lost" : "was still under way when the node answered");
}

/* ---- an answer before its question -------------------------------------------------------------- */

static void
compare_arrivals(const struct finding *f, const struct value *question, const char *asked)
{
	struct story *story = f->story;
	const struct trace *trace = f->evidence->trace;
	const struct trace_message *first = arrival(f, question), *second = arrival(f, f->post);
	const char *node = trace_name(trace, f->reader);

	story->culprit = node;
	story_message(story, second);
	story_message(story, first);
	if (second == NULL || !carriers_complete(f->carriers))
		return;
	story_ended(story, second, "%s reached %s, from %s.", f->name, node, trace_name(trace, second->src));
	if (first == NULL) {
		tell_missing(f, question, asked);
		return;
	}
	story_ended(story, first, "%s reached %s, from %s.", asked, node, trace_name(trace, first->src));
	story_message(story, search_post(f, question).lost);
}

static void
tell_early_answer(const struct finding *f)
{
	const struct value *question = value_get(f->error, "answers");
	const struct op *post = find_post(f->evidence, f->post);
	const char *asked = story_value(f->story->arena, question);
	bool there = place_in(f->read, question) != SIZE_MAX;

	story_op(f->story, find_post(f->evidence, question));
	story_op(f->story, post);
	story_op(f->story, f->read);
	story_printf(
	    f->story, title, "%s was shown %s %s, which it answers", f->name, there ? "before" : "without", asked);
	f->story->promised = "Nobody sees an answer before the question.";
	if (post != NULL && post->node != NULL && f->read->node != NULL)
		story_printf(f->story, seen,
		    "A client had read %s at %s, and answered with %s. At %s %s returned %s %s %s.", asked, post->node,
		    f->name, story_time(f->story->arena, f->read->time), f->read->node, f->name,
		    there ? "before" : "without", asked);
	if (f->reply != NULL)
		compare_arrivals(f, question, asked);
}

/* ---- other errors ---------------------------------------------------------------------------------- */

/* The client's last read before this one that had the post. */
static const struct op *
last_with(const struct finding *f)
{
	const struct history *h = f->evidence->history;
	const struct op *last = NULL;

	for (const struct op *op = h->ops; op < f->read; op++)
		if (op->type == OP_OK && strcmp(op->f, "read") == 0 && op->client == f->read->client &&
		    place_in(op, f->post) != SIZE_MAX)
			last = op;
	return last;
}

static void
tell_forgotten(const struct finding *f)
{
	const struct op *before = last_with(f);

	story_op(f->story, before);
	story_op(f->story, f->read);
	story_printf(f->story, title, "Post %s was read, but a later read lacks it", f->name);
	f->story->promised = "What a client has read stays in all that it reads later.";
	f->story->culprit = f->read->node;
	if (before == NULL || f->read->node == NULL)
		return;
	story_printf(f->story, seen, "%s returned %s at %s, and left it out at %s.", f->read->node, f->name,
	    story_time(f->story->arena, before->time), story_time(f->story->arena, f->read->time));
}

static void
tell_repeated(const struct finding *f)
{
	struct search search;

	story_op(f->story, f->read);
	story_printf(f->story, title, "A read returned post %s more than once", f->name);
	f->story->promised = "A read returns each post once.";
	f->story->culprit = f->read->node;
	if (f->reply == NULL)
		return;
	search = search_post(f, f->post);
	story_message(f->story, arrival(f, f->post));
	story_message(f->story, search.received);
	if (search.copies > 0 && carriers_complete(f->carriers))
		story_add(f->story, "%s had received it from other nodes %s.", f->read->node,
		    search.copies == 1 ? "once" : arena_printf(f->story->arena, "%d times", search.copies));
}

/* Says which of two posts a node got to know first. */
static void
tell_first(const struct finding *f, const struct op *read, const struct value *a, const struct value *b)
{
	const struct trace *trace = f->evidence->trace;
	int node = read->node != NULL ? trace_endpoint(trace, read->node) : -1;
	size_t first = node >= 0 ? carriers_learned(f->carriers, a, node) : TRACE_NEVER;
	size_t second = node >= 0 ? carriers_learned(f->carriers, b, node) : TRACE_NEVER;

	if (first >= second || !carriers_complete(f->carriers))
		return;
	story_message(f->story, &trace->messages[trace->events[first].message]);
	story_at(f->story, trace->messages[trace->events[first].message].ended_ns, "%s got %s, before it had %s.",
	    read->node, story_value(f->story->arena, a), story_value(f->story->arena, b));
}

static void
tell_other_order(const struct finding *f)
{
	const struct op *other = evidence_op(f->evidence, value_get(f->error, "other"));
	const struct value *there;
	size_t place = place_in(f->read, f->post);

	story_op(f->story, other);
	story_op(f->story, f->read);
	story_printf(f->story, title, "Two reads have post %s at different places", f->name);
	f->story->promised = "Of any two reads, one is a prefix of the other.";
	if (other == NULL || place >= other->value->count || other->node == NULL || f->read->node == NULL)
		return;
	there = value_at(other->value, place);
	story_printf(f->story, seen, "After the same %zu posts, %s returned %s at %s, but %s returned %s at %s.", place,
	    other->node, story_value(f->story->arena, there), story_time(f->story->arena, other->time), f->read->node,
	    f->name, story_time(f->story->arena, f->read->time));
	tell_first(f, other, there, f->post);
	tell_first(f, f->read, f->post, there);
}

static void
tell_unasked(const struct finding *f)
{
	const struct op *post = find_post(f->evidence, f->post);

	story_op(f->story, post);
	story_op(f->story, f->read);
	f->story->promised = "A read returns only what clients have posted.";
	f->story->culprit = f->read->node;
	if (post == NULL) {
		story_printf(f->story, title, "A read returned %s, which no client posted", f->name);
		return;
	}
	story_printf(f->story, title, "Post %s was refused, but a read returned it", f->name);
	story_printf(f->story, seen, "%s answered with an error that says that nothing was posted.",
	    post->node != NULL ? post->node : "The node");
}

/* ---- the story ---------------------------------------------------------------------------------------- */

/* The first one that there is gets told: what has been forgotten is missing before its answers, too. */
static const struct {
	const char *error;
	void (*tell)(const struct finding *);
} kinds[] = {
    {"unasked-post", tell_unasked},
    {"repeated-post", tell_repeated},
    {"forgotten-post", tell_forgotten},
    {"early-answer", tell_early_answer},
    {"other-order", tell_other_order},
};

/* The first example of an error, or NULL. */
static const struct value *
example_of(const struct evidence *evidence, const char *error)
{
	const struct value *found = value_get(value_get(evidence->results, "workload"), error);
	const struct value *examples = found != NULL ? value_get(found, "errs") : NULL;

	return examples != NULL && examples->count > 0 ? examples->items[0] : NULL;
}

static void
tell(struct finding *f, void (*tell_kind)(const struct finding *))
{
	const struct exchange exchange = trace_exchange(f->evidence->trace, f->evidence->history, f->read);

	f->post = value_get(f->error, "post");
	f->name = story_value(f->story->arena, f->post);
	f->reply = exchange.reply;
	f->reader = exchange.reply != NULL ? exchange.reply->src : -1;
	f->carriers = carriers_find(f->evidence->trace, &protocol);
	tell_kind(f);
	story_message(f->story, exchange.reply);
	carriers_free(f->carriers);
}

bool
why_causal(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct value *lost = example_of(evidence, "lost-post");
	struct finding finding = {.evidence = evidence, .story = story};

	for (size_t i = 0; subject == NULL && i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		finding.error = example_of(evidence, kinds[i].error);
		finding.read = finding.error != NULL ? evidence_op(evidence, value_get(finding.error, "op")) : NULL;
		if (finding.read == NULL)
			continue;
		tell(&finding, kinds[i].tell);
		return true;
	}
	if (subject == NULL && lost != NULL)
		subject = value_get(lost, "post");
	return subject != NULL && why_set(story, evidence, subject, &protocol);
}
