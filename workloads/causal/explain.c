/* The finding for a read that is wrong about a post. */
#include "causal.h"
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"

const struct meaning causal_meanings[] = {
    /* Errors. */
    {"early-answer", "A read returned an answer before the post that it answers, or without that post."},
    {"forgotten-post", "A read lacks a post that the same client had read before."},
    {"lost-post", "A final read lacks a post that was acknowledged."},
    {"other-order",
	"Two reads returned posts in different orders, or one left out a post from the start of the other."},
    {"repeated-post", "A read returned a post more than once."},
    {"stranded-post", "A final read lacks a post that an earlier read had returned."},
    {"unasked-post", "A read returned a post that no client had sent, or that had been refused."},

    /* Other keys of the result. */
    {"post-count", "How many posts there were."},
    {0},
};

struct wrong_read {
	const struct evidence *evidence;
	const struct value *error, *post; /* the checker's example, and its post */
	const char *name;                 /* the post as text */
	const struct op *read;
	const struct op *posted; /* NULL: no client asked for the post */
};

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

/* The last read before an operation in which the same client got the post, or NULL. */
static const struct op *
last_read_with(const struct history *h, const struct op *later, const struct value *post)
{
	for (const struct op *op = later; op != NULL && op-- > h->ops;)
		if (evidence_is_ok(op, "read") &&
		    (later->node != NULL ? op->client == later->client : op->process == later->process) &&
		    evidence_occurrences(op->value, post) > 0)
			return op;
	return NULL;
}

static void
tell_unasked(struct finding *finding, const struct wrong_read *w)
{
	finding->promised = "A read returns only what clients have posted.";
	finding_printf(finding, seen, "A read at %s returned %s%s.", evidence_node(w->read), w->name,
	    finding_cite(finding, w->read));
	if (w->posted != NULL && w->posted->type == OP_FAIL) {
		finding_printf(finding, title, "Post %s was refused, but a read returned it", w->name);
		finding_printf(finding, seen, "%s That post got a definite error%s.", finding->seen,
		    finding_cite(finding, w->posted));
	} else {
		finding_printf(finding, title,
		    SENTENCE("causal-unposted value verb", "A read returned %s, which no client %s"), w->name,
		    w->posted == NULL ? "posted" : "had posted yet");
	}
}

static void
tell_repeated(struct finding *finding, const struct wrong_read *w)
{
	finding_printf(finding, title, "A read returned post %s more than once", w->name);
	finding->promised = "A read returns each post once.";
	finding_printf(finding, seen, "Post %s%s appears %zu times in a read at %s%s.", w->name,
	    finding_cite(finding, w->posted), evidence_occurrences(w->read->value, w->post), evidence_node(w->read),
	    finding_cite(finding, w->read));
}

static void
tell_forgotten(struct finding *finding, const struct wrong_read *w)
{
	finding_printf(
	    finding, title, SENTENCE("causal-post-vanished", "Post %s was read, but a later read lacks it"), w->name);
	finding->promised = "Once a client has read a post, all its later reads contain that post.";
	finding_printf(finding, seen, "A client read %s%s, but its later read at %s lacks it%s.", w->name,
	    finding_cite(finding, last_read_with(w->evidence->history, w->read, w->post)), evidence_node(w->read),
	    finding_cite(finding, w->read));
}

static void
tell_early_answer(struct finding *finding, const struct wrong_read *w)
{
	const struct value *question = evidence_field(w->error, "answers");
	const char *asked = words_value(finding->arena, question);
	const char *how = evidence_occurrences(w->read->value, question) > 0 ? "before" : "without";

	finding_op(finding, find_post(w->evidence, question));
	finding_subject(finding, question);
	finding_printf(finding, title, "%s was shown %s %s, which it answers", w->name, how, asked);
	finding->promised = "Nobody sees an answer before the question.";
	finding_printf(finding, seen,
	    SENTENCE("causal-early-answer question answer node first relation second",
		"A client read %s%s, and answered with %s%s. A read at %s returned %s %s %s%s."),
	    asked, finding_cite(finding, last_read_with(w->evidence->history, w->posted, question)), w->name,
	    finding_cite(finding, w->posted), evidence_node(w->read), w->name, how, asked,
	    finding_cite(finding, w->read));
}

static void
tell_other_order(struct finding *finding, const struct wrong_read *w)
{
	const struct op *other = evidence_op(w->evidence, value_get(w->error, "other"));
	const struct value *posts = w->read->value, *rival;
	size_t place = 0;

	finding_printf(
	    finding, title, SENTENCE("causal-other-order", "Two reads disagree on the position of post %s"), w->name);
	finding->promised = "For any two reads, one is a prefix of the other.";
	if (other == NULL)
		return;
	while (place < evidence_length(posts) && !value_equal(evidence_item(posts, place), w->post))
		place++;
	rival = evidence_item(other->value, place);
	finding_op(finding, find_post(w->evidence, rival));
	finding_subject(finding, rival);
	finding_printf(finding, seen,
	    SENTENCE("causal-other-order-seen place node post other-node other-post",
		"At position %zu, a read at %s has post %s%s, but a read at %s has post %s%s."),
	    place + 1, evidence_node(other), words_value(finding->arena, rival), finding_cite(finding, other),
	    evidence_node(w->read), w->name, finding_cite(finding, w->read));
}

static void
tell_lost(struct finding *finding, const struct wrong_read *w)
{
	finding_printf(
	    finding, title, "Post %s was acknowledged, but is missing at %s", w->name, evidence_node(w->read));
	finding->followed =
	    (struct finding_followed){.value = w->posted != NULL ? w->post : NULL, .write = w->posted, .read = w->read};
	finding->seen_says_all = true;
	finding->promised = "Every acknowledged post eventually appears in every node's reads.";
	finding_printf(finding, seen, "Post %s was acknowledged%s, but the final read at %s lacks it%s.", w->name,
	    finding_cite(finding, w->posted), evidence_node(w->read), finding_cite(finding, w->read));
}

/* The first one that there is gets told: what has been forgotten is missing before its answers, too. */
static const struct {
	const char *error;
	void (*tell)(struct finding *, const struct wrong_read *);
} kinds[] = {
    {"unasked-post", tell_unasked},
    {"repeated-post", tell_repeated},
    {"forgotten-post", tell_forgotten},
    {"early-answer", tell_early_answer},
    {"other-order", tell_other_order},
    {"lost-post", tell_lost},
};

bool
causal_finding(struct finding *finding, const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "workload");
	struct wrong_read w = {.evidence = evidence};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		w.error = evidence_item(value_get(value_get(result, kinds[i].error), "errs"), 0);
		if ((w.read = evidence_op(evidence, value_get(w.error, "op"))) == NULL)
			continue;
		w.post = evidence_field(w.error, "post");
		w.name = words_value(finding->arena, w.post);
		w.posted = find_post(evidence, w.post);
		finding_op(finding, w.posted);
		finding_subject(finding, w.post);
		kinds[i].tell(finding, &w);
		return true;
	}
	return false;
}
