/*
 * The rules for committed offsets, which Jepsen's checker never sees.
 *
 * A right node may keep the highest commit of a key, or the latest one. Of two commits at different nodes, either may
 * count as the later one. So a commit has certainly replaced another one only if it is higher, and has followed it at
 * the same node. With the model monotonic-reads the highest one must win, and a node never lists less than before.
 */
#include <inttypes.h>

#include "harness/explain/words.h"
#include "harness/value/sentence.h"
#include "kafka.h"
#include "logs.h"

#define KEYS_IN_QUESTION 3 /* a node may need a round trip for each */

static const struct error_kind invented = {
    "invented-commit", "A node lists only offsets that clients have committed, and leaves out other keys."};
static const struct error_kind zero = {"uncommitted-zero",
    "A node may leave out a key without a commit. If it lists 0, a client cannot distinguish that from a commit of 0."};
static const struct error_kind nonmonotonic = {
    "nonmonotonic-commit", "With monotonic reads, a node never lists a lower offset than before."};
static const struct error_kind missing = {"missing-commit",
    "Once faults have ended, every node lists an acknowledged commit, unless another one has replaced it."};
static const struct error_kind diverged = {
    "diverged-commits", "Once faults have ended, all nodes list the same committed offsets."};

/* ---- listings ------------------------------------------------------------------------------ */

size_t
commits_listed(const struct op *op)
{
	return kafka_notes_of(op).listed != NULL ? op->value->count : 0;
}

struct listing
commits_listing(const struct known_logs *logs, const struct op *op, size_t place)
{
	const struct value *key = op->value->items[place], *offset = value_find(kafka_notes_of(op).listed, key);
	struct listing l = {.op = op, .log = logs_find(logs, key), .offset = NO_OFFSET, .highest = NO_OFFSET};

	if (offset != NULL)
		l.offset = offset->type == VALUE_INT ? offset->integer : INT64_MAX;
	for (size_t i = 0; i < l.log->commit_count; i++) {
		const struct known_commit *commit = &l.log->commits[i];

		if (commit->poll->pair > op->index || kafka_notes_of(commit->poll).time > kafka_notes_of(op).time)
			continue;
		if (commit->offset == l.offset)
			l.same = commit;
		if (commit->offset > l.highest)
			l.highest = commit->offset;
		if (commit->poll->type == OP_OK && commit->poll->index < op->pair &&
		    (l.acknowledged == NULL || commit->offset > l.acknowledged->offset))
			l.acknowledged = commit;
	}
	return l;
}

/*
 * The protocol allows a node to leave out a key without a commit, but does not demand it. So -1, or a 0 that nobody has
 * committed, is another way to say that no message has been processed.
 */
static int64_t
offset_of(const struct listing *l)
{
	return l->offset <= 0 && l->same == NULL ? NO_OFFSET : l->offset;
}

static void
witness_listing(struct review *r, const struct listing *l)
{
	const struct value *offset = value_find(kafka_notes_of(l->op).listed, l->log->key);

	review_witness(r, l->op, SENTENCE("kafka-listed time node offset key", "At %s, %s listed %s for key %s"),
	    words_time(&r->arena, l->op->time), l->op->node, offset != NULL ? review_text(r, offset) : "no offset",
	    review_text(r, l->log->key));
}

/* Returns a listing for each key and node, all without an operation. */
static struct listing *
make_table(struct review *r, const struct known_logs *logs)
{
	return review_array(r, logs->keys.count * r->nodes.count, sizeof(struct listing));
}

static size_t
place_in_table(const struct review *r, const struct known_logs *logs, const struct listing *l)
{
	return (size_t)(l->log - logs->items) * r->nodes.count + review_node(r, l->op);
}

/* ---- every answer -------------------------------------------------------------------------- */

static void
judge_answer(struct review *r, const struct listing *l, const struct listing *highest)
{
	if (offset_of(l) != NO_OFFSET && l->same == NULL && review_error(r, &invented, l->log->key, NULL)) {
		review_title(r,
		    SENTENCE("kafka-never-committed key",
			"an offset of key %s was listed, although no client had committed it"),
		    review_text(r, l->log->key));
		witness_listing(r, l);
	}
	if (l->offset == 0 && l->same == NULL && logs_place(l->log, 1) > 0 &&
	    review_error(r, &zero, l->log->key, NULL)) {
		review_title(r,
		    SENTENCE("kafka-listed-zero",
			"offset 0 was listed for key %s before any such commit, which is allowed, but ambiguous"),
		    review_text(r, l->log->key));
		witness_listing(r, l);
	}
	if (check_wants_monotonic_reads(r->options) && highest->op != NULL && highest->op->index < l->op->pair &&
	    offset_of(l) < offset_of(highest) && review_error(r, &nonmonotonic, l->log->key, NULL)) {
		review_title(
		    r, "the committed offset of key %s went back at %s", review_text(r, l->log->key), l->op->node);
		witness_listing(r, highest);
		witness_listing(r, l);
	}
}

void
commits_judge_answers(struct review *r, const struct known_logs *logs)
{
	struct listing *table = make_table(r, logs);

	for (size_t i = 0; i < r->history->count; i++) {
		for (size_t k = 0; k < commits_listed(&r->history->ops[i]); k++) {
			const struct listing l = commits_listing(logs, &r->history->ops[i], k);
			struct listing *highest = &table[place_in_table(r, logs, &l)];

			judge_answer(r, &l, highest);
			if (highest->op == NULL || l.offset > highest->offset)
				*highest = l;
		}
	}
}

/* ---- the end ------------------------------------------------------------------------------- */

/* Returns a commit that has certainly replaced this one, or NULL. One without an answer may take effect at any time. */
static const struct known_commit *
replacement_of(const struct known_log *log, const struct known_commit *old)
{
	for (const struct known_commit *c = old + 1; old->poll->type == OP_OK && c < log->commits + log->commit_count;
	     c++)
		if (c->poll->type == OP_OK && c->offset > old->offset && c->poll->pair > old->poll->index &&
		    strcmp(c->poll->node, old->poll->node) == 0)
			return c;
	return NULL;
}

/* Returns an acknowledged commit that a final listing has missed, or NULL. */
static const struct known_commit *
missed_by(const struct review *r, const struct listing *l)
{
	const struct known_commit *missed = l->acknowledged;

	if (missed == NULL || missed->offset <= l->offset)
		return NULL;
	for (size_t i = 0; !check_wants_monotonic_reads(r->options) && missed != NULL && i < l->log->commit_count; i++)
		if (l->log->commits[i].offset == l->offset)
			missed = replacement_of(l->log, &l->log->commits[i]);
	return missed;
}

static void
tell_missing(struct review *r, const struct listing *l, const struct known_commit *missed)
{
	if (!review_error(r, &missing, l->log->key, NULL))
		return;
	review_title(r, SENTENCE("kafka-missing-commit", "a commit for key %s is missing at %s"),
	    review_text(r, l->log->key), l->op->node);
	review_witness(r, missed->poll,
	    SENTENCE("kafka-commit-acknowledged offset node", "A commit of offset %" PRId64 " was acknowledged at %s"),
	    missed->offset, missed->poll->node);
	witness_listing(r, l);
	review_accepted_in(r, "commit_offsets");
}

/* `last` has a listing for each node. Returns whether they are right, as far as there are any. */
static bool
judge_key(struct review *r, const struct listing *last)
{
	const struct listing *first = NULL, *other = NULL;
	const struct known_commit *missed;

	for (const struct listing *l = last; l < last + r->nodes.count; l++) {
		if (l->op == NULL)
			continue;
		if ((missed = missed_by(r, l)) != NULL) {
			tell_missing(r, l, missed);
			return false;
		}
		if (first == NULL)
			first = l;
		if (offset_of(l) != offset_of(first))
			other = l;
	}
	if (other != NULL && review_error(r, &diverged, first->log->key, NULL)) {
		review_title(r, "the committed offset of key %s differs between %s and %s",
		    review_text(r, first->log->key), first->op->node, other->op->node);
		witness_listing(r, first);
		witness_listing(r, other);
	}
	return other == NULL;
}

void
commits_judge_end(struct review *r, const struct known_logs *logs)
{
	struct listing *table = make_table(r, logs);

	for (size_t i = r->from; i < r->history->count; i++) {
		for (size_t k = 0; k < commits_listed(&r->history->ops[i]); k++) {
			const struct listing l = commits_listing(logs, &r->history->ops[i], k);

			if (l.log->commit_count == 0 ||
			    l.log->commits[l.log->commit_count - 1].poll->index < l.op->pair)
				table[place_in_table(r, logs, &l)] = l;
		}
	}
	for (size_t key = 0; key < logs->keys.count; key++) {
		const struct listing *last = &table[key * r->nodes.count];
		const bool is_right = judge_key(r, last);

		for (size_t node = 0; node < r->nodes.count; node++)
			if (!is_right || last[node].op == NULL)
				review_ask_batched(r, node, "assign", logs->items[key].key, KEYS_IN_QUESTION);
	}
}
