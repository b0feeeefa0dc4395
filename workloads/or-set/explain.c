/*
 * Why an element is in a set, or is not: what clients last did about it, and whether the node that answered could know.
 */
#include <string.h>

#include "harness/explain/carriers.h"
#include "harness/explain/why.h"
#include "or_set.h"

const struct meaning or_set_meanings[] = {
    /* Errors. */
    {"kept-element", "A remove left an add that its node had shown."},
    {"missing-element",
	"A final read lacks an element that was added, with an acknowledgement, after every remove of it had ended."},
    {"removed-element",
	"A final read returned an element although each node that had added it removed it later, or nobody added it."},
    {"unequal-reads", "Final reads returned different elements."},

    /* Other keys of the result. */
    {"element-count", "How many elements clients added, removed or read."},
    {"must-be-gone-count", "How many elements no final read may return."},
    {"must-be-there-count", "How many elements every final read must return."},
    {0},
};

#define TAGS "A node must store a change before it answers, and must not give out a tag again after a restart."

const struct advice or_set_advice[] = {
    {.error = "own-write-unseen", .promised = "A client sees its own changes at once.", .after_kill = TAGS},
    {.error = "unseen-write", .promised = "Without faults, every node soon has every change.", .after_kill = TAGS},
    {0},
};

static const struct element_protocol protocol = {
    .request = "add", .removal = "remove", .element = "element", .elements = "value"};

/* A final read that is wrong about an element. */
struct finding {
	const struct evidence *evidence;
	struct story *story;
	const struct value *element;
	const char *name;              /* the element as text */
	const struct op *add, *remove; /* completions: the last that were acknowledged; NULL: there is none */
	const struct op *read;         /* completion */
};

/* ---- operations ---------------------------------------------------------------------- */

static bool
is_change(const struct finding *f, const struct op *op, const char *name)
{
	return op->type == OP_OK && op_is_client(op) && op->node != NULL && strcmp(op->f, name) == 0 &&
	       value_equal(op->value, f->element);
}

/* The operation on the element that was acknowledged last, or NULL. `node` may be NULL for any node. */
static const struct op *
last_change(const struct finding *f, const char *name, const char *node)
{
	const struct history *h = f->evidence->history;
	const struct op *last = NULL;

	for (size_t i = 0; i < h->count; i++)
		if (is_change(f, &h->ops[i], name) && (node == NULL || strcmp(h->ops[i].node, node) == 0))
			last = &h->ops[i];
	return last;
}

/* The acknowledged add that was asked for last, or NULL. If any add began after all removes, this one did. */
static const struct op *
last_add(const struct finding *f)
{
	const struct history *h = f->evidence->history;
	const struct op *last = NULL;

	for (size_t i = 0; i < h->count; i++)
		if (is_change(f, &h->ops[i], "add") && (last == NULL || h->ops[i].pair > last->pair))
			last = &h->ops[i];
	return last;
}

/* A remove at another node may not have known of the last add, so one at the same node is the better proof. */
static const struct op *
cancelling_remove(const struct finding *f)
{
	const struct op *there = f->add != NULL ? last_change(f, "remove", f->add->node) : NULL;

	return there != NULL && there > f->add ? there : last_change(f, "remove", NULL);
}

static bool
is_final_read(const struct op *op)
{
	return op->final && op->type == OP_OK && op->node != NULL && strcmp(op->f, "read") == 0;
}

static bool
holds(const struct finding *f, const struct op *read)
{
	for (size_t i = 0; value_is_sequence(read->value) && i < read->value->count; i++)
		if (value_equal(value_at(read->value, i), f->element))
			return true;
	return false;
}

/* ---- messages -------------------------------------------------------------------------- */

/* Returns whether a message is a reply that only repeats members of its request. */
static bool
is_acknowledgement(const struct trace *trace, const struct trace_message *m)
{
	const struct trace_message *request = trace_request(trace, m);

	for (size_t i = 0; request != NULL && i + 1 < m->body->count; i += 2) {
		const char *key = m->body->items[i]->text;
		const struct value *asked = value_get(request->body, key);

		if (!trace_is_envelope(key) && (asked == NULL || !value_equal(asked, m->body->items[i + 1])))
			return false;
	}
	return request != NULL;
}

/* The last message with the element that tells a node something. */
struct news {
	const struct trace_message *message;
	size_t place;        /* TRACE_NEVER: there is none */
	const char *proviso; /* words for the acknowledgements that were passed over, or "" */
};

static struct news
last_news(
    const struct finding *f, struct carriers *carriers, size_t from, const struct trace_message *answer, bool lost)
{
	const struct trace *trace = f->evidence->trace;
	struct news news = {.place = answer->sent, .proviso = ""};

	while ((news.place = carriers_last(carriers, f->element, answer->src, news.place, lost)) != TRACE_NEVER &&
	       news.place >= from) {
		news.message = &trace->messages[trace->events[news.place].message];
		if (!is_acknowledgement(trace, news.message))
			return news;
		news.proviso = " (acknowledgements aside)";
	}
	return (struct news){.place = TRACE_NEVER};
}

/*
 * Tells of the last message with the element that reached a node between the request for a change and its answer to a
 * read, or else of the last one that was lost on its way. Returns whether there is one.
 */
static bool
tell_last(const struct finding *f, struct carriers *carriers, size_t from, const struct trace_message *answer)
{
	const struct trace *trace = f->evidence->trace;
	const char *node = trace_name(trace, answer->src);
	struct news news = last_news(f, carriers, from, answer, false);

	if (news.place != TRACE_NEVER) {
		story_arrived(f->story, trace, news.place, "%s last got a message with %s%s, %s of %s.", node, f->name,
		    news.proviso, news.message->type, trace_name(trace, news.message->src));
		f->story->usual = "Changes can arrive late, twice or out of order. Give each add a unique tag, let a "
				  "remove name the tags that it has seen, and keep removed tags.";
		return true;
	}
	news = last_news(f, carriers, from, answer, true);
	if (news.place == TRACE_NEVER)
		return false;
	story_ended(f->story, news.message, "the last message with %s for %s%s, %s of %s, was %s.", f->name, node,
	    news.proviso, news.message->type, trace_name(trace, news.message->src),
	    story_lost(f->story->arena, news.message));
	f->story->usual = "A node must send a change again until each peer has acknowledged that very change.";
	return true;
}

/* Says what the node that answered a read knew of a change, and whether others told it of the element since. */
static void
tell_news(const struct finding *f, const struct op *change, const struct op *read)
{
	const struct trace *trace = f->evidence->trace;
	const struct exchange asked = trace_exchange(trace, f->evidence->history, change);
	const struct trace_message *answer = trace_exchange(trace, f->evidence->history, read).reply;
	struct carriers *carriers;

	story_message(f->story, asked.reply);
	story_message(f->story, answer);
	if (asked.request == NULL || answer == NULL)
		return;
	f->story->culprit = read->node;
	carriers = carriers_find(trace, &protocol);
	if (!carriers_complete(carriers) || !tell_last(f, carriers, asked.request->ended, answer))
		story_contact(f->story, f->evidence, change, read);
	carriers_free(carriers);
}

/* ---- each error -------------------------------------------------------------------------- */

static void
tell_missing(const struct finding *f)
{
	story_printf(f->story, title, "Element %s was added, but a read lacks it", f->name);
	f->story->promised = "An element stays if it was added after every remove of it had ended.";
	if (f->add == NULL)
		return;
	story_printf(f->story, seen, "%s acknowledged an add of %s at %s%s. %s returned a set without it at %s.",
	    f->add->node, f->name, story_time(f->story->arena, f->add->time),
	    f->remove == NULL ? ", and nobody removed it"
			      : arena_printf(f->story->arena, "; the last remove had ended at %s",
				    story_time(f->story->arena, f->remove->time)),
	    f->read->node, story_time(f->story->arena, f->read->time));
	tell_news(f, f->add, f->read);
	if (evidence_kill(f->evidence, f->add->node, 0, f->read->time) != NULL)
		f->story->usual = TAGS;
}

static void
tell_removed(const struct finding *f)
{
	f->story->promised = "An element is gone once each node that added it has removed it.";
	if (f->remove == NULL) {
		story_printf(f->story, title, "A read returned %s, which no client added", f->name);
		f->story->culprit = f->read->node;
		return;
	}
	story_printf(f->story, title, "Element %s was removed, but a read returned it", f->name);
	story_printf(f->story, seen, "%s acknowledged a remove of %s at %s. %s returned it at %s.", f->remove->node,
	    f->name, story_time(f->story->arena, f->remove->time), f->read->node,
	    story_time(f->story->arena, f->read->time));
	tell_news(f, f->remove, f->read);
}

/* Another final read that differs about the element, or NULL. */
static const struct op *
other_read(const struct finding *f)
{
	const struct history *h = f->evidence->history;

	for (size_t i = 0; i < h->count; i++)
		if (is_final_read(&h->ops[i]) && holds(f, &h->ops[i]) != holds(f, f->read))
			return &h->ops[i];
	return NULL;
}

static void
tell_unequal(const struct finding *f)
{
	const struct op *other = other_read(f), *with, *without, *last = last_change(f, "add", NULL);

	if (f->remove != NULL && (last == NULL || f->remove > last))
		last = f->remove;
	story_printf(f->story, title, "Nodes disagree about %s", f->name);
	f->story->promised = "In the end all nodes have the same set.";
	if (other == NULL)
		return;
	story_op(f->story, other);
	with = holds(f, other) ? other : f->read;
	without = with == other ? f->read : other;
	story_printf(f->story, seen, "%s returned %s at %s; %s returned a set without it at %s.", with->node, f->name,
	    story_time(f->story->arena, with->time), without->node, story_time(f->story->arena, without->time));
	if (last == NULL)
		return;
	story_done(f->story, last, "%s acknowledged the last change, %s %s.", last->node, last->f, f->name);
	tell_news(f, last, last == f->remove ? with : without);
}

/* ---- the story ----------------------------------------------------------------------------- */

static const struct {
	const char *error;
	void (*tell)(const struct finding *);
} kinds[] = {
    {"missing-element", tell_missing},
    {"removed-element", tell_removed},
    {"unequal-reads", tell_unequal},
};

/* What clients did about an element, and which nodes have it in the end. */
static bool
tell_element(struct finding *f)
{
	const struct history *h = f->evidence->history;
	const char *names[64];
	size_t adds = 0, removes = 0, count = 0, first = h->count;

	for (size_t i = h->count; i-- > 0;) {
		bool is_add = is_change(f, &h->ops[i], "add"), is_remove = is_change(f, &h->ops[i], "remove");

		adds += is_add;
		removes += is_remove;
		if ((is_add || is_remove) && adds + removes <= STORY_OPS)
			first = i;
	}
	for (size_t i = 0; i < h->count; i++) {
		if (i >= first && (is_change(f, &h->ops[i], "add") || is_change(f, &h->ops[i], "remove")))
			story_op(f->story, &h->ops[i]);
		if (is_final_read(&h->ops[i]) && holds(f, &h->ops[i]) && count < sizeof(names) / sizeof(names[0]))
			names[count++] = h->ops[i].node;
	}
	if (adds + removes == 0) {
		story_add(f->story, "No node acknowledged an add or a remove of it.");
		return false;
	}
	story_printf(f->story, title, "What became of %s", f->name);
	story_add(f->story, "Nodes acknowledged %zu add%s and %zu remove%s of it. In the end %s.", adds,
	    adds == 1 ? "" : "s", removes, removes == 1 ? "" : "s",
	    count == 0 ? "no node had it"
		       : arena_printf(f->story->arena, "it was at %s", story_list(f->story->arena, names, count)));
	return true;
}

/* Finds the first example of the first error. */
static bool
find_error(struct finding *f, size_t *kind)
{
	const struct value *result = value_get(f->evidence->results, "workload"), *errors = NULL;

	for (*kind = 0; *kind < sizeof(kinds) / sizeof(kinds[0]); ++*kind)
		if ((errors = value_get(value_get(result, kinds[*kind].error), "errs")) != NULL)
			break;
	if (errors == NULL || errors->count == 0)
		return false;
	f->element = value_get(errors->items[0], "element");
	f->read = evidence_op(f->evidence, value_get(errors->items[0], "op"));
	return f->element != NULL && f->read != NULL && f->read->node != NULL;
}

bool
why_or_set(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	struct finding f = {.evidence = evidence, .story = story, .element = subject};
	bool removed_last;
	size_t kind;

	if (subject == NULL && !find_error(&f, &kind))
		return false;
	f.name = story_value(story->arena, f.element);
	if (subject != NULL)
		return tell_element(&f);
	f.add = last_add(&f);
	f.remove = kinds[kind].tell == tell_removed ? cancelling_remove(&f) : last_change(&f, "remove", NULL);
	removed_last = f.add != NULL && f.remove != NULL && f.remove > f.add;
	story_op(story, removed_last ? f.add : f.remove);
	story_op(story, removed_last ? f.remove : f.add);
	story_op(story, f.read);
	kinds[kind].tell(&f);
	return true;
}
