/*
 * The rule `end` (harness/run/workload/rules.h) of both transactional workloads. Models that know no real time allow
 * any read to be stale, so nodes that never replicate satisfy them, and so do nodes that store nothing.
 *
 * Once faults have ended, no node reads a key as empty if a write to it was acknowledged, a list has all acknowledged
 * appends, and all nodes read the same. Which write to a register wins is left open.
 */
#include "accesses.h"
#include "harness/explain/words.h"
#include "harness/value/sentence.h"
#include "txn.h"

#define VISIBLE "Once faults have ended, an acknowledged write becomes visible at every node."

/* The write is missing at the node that has acknowledged it, or at another one. */
static const struct error_kind forgotten = {"forgotten-write", VISIBLE};
static const struct error_kind unreplicated = {"unreplicated-write", VISIBLE};
static const struct error_kind diverged = {
    "diverged-key", "Once faults have ended, all nodes have the same value under each key."};

/* Under a model that respects real time, a read that misses an acknowledged write is an anomaly. */
bool
txn_checker_is_blind(const struct check_options *options)
{
	const char *const *models = options->consistency_models;

	if (models == NULL || models[0] == NULL)
		return false;
	return !check_has_model(options, "strict-serializable") && !check_has_model(options, "strong-serializable") &&
	       !check_has_model(options, "strong-snapshot-isolation");
}

static bool
is_empty(const struct value *value)
{
	return value->type == VALUE_NIL || (value_is_sequence(value) && value->count == 0);
}

static void
witness_read(const struct accesses *all, const struct access *read)
{
	struct review *r = all->review;

	review_witness(r, read->txn,
	    SENTENCE("txn-read-returned time key node value", "At %s, a read of key %s at %s returned %s"),
	    words_time(&r->arena, read->txn->time), accesses_key_text(all, read), review_name(r, read->txn),
	    review_text(r, read->value));
}

static bool
share_node(const struct review *r, const struct access *one, const struct access *other)
{
	return review_node(r, one->txn) == review_node(r, other->txn);
}

/* A register with a value that nobody has written shows no more of the writes than an empty one. */
static bool
shows_a_write(const struct accesses *all, const struct access *read)
{
	for (const struct access *write = all->writes[read->key]; write != NULL; write = write->next_write)
		if (value_equal(write->value, read->value))
			return true;
	return false;
}

/* Returns an acknowledged write that a final read has missed, or NULL. It prefers one at the node that has read. */
static const struct access *
missed_by(const struct accesses *all, const struct access *read)
{
	const struct access *missed = NULL;
	struct value_table elements = {0};

	if (!is_empty(read->value) && (all->review->only_missing || (!all->has_lists && shows_a_write(all, read))))
		return NULL;
	for (size_t i = 0; value_is_sequence(read->value) && i < read->value->count; i++)
		value_table_add(&elements, read->value->items[i]);
	for (const struct access *write = all->writes[read->key]; write != NULL; write = write->next_write) {
		if (!all->has_lists && is_empty(write->value)) /* a scenario may write nil */
			return NULL;
		if (write->txn->type != OP_OK || value_table_find(&elements, write->value) != VALUE_TABLE_NONE)
			continue;
		all->review->lacking++;
		if (missed == NULL || share_node(all->review, write, read))
			missed = write;
	}
	value_table_free(&elements);
	return missed;
}

static void
tell_missed(const struct accesses *all, const struct access *write, const struct access *read)
{
	struct review *r = all->review;

	if (!review_error(
		r, share_node(r, write, read) ? &forgotten : &unreplicated, all->keys.values[read->key], write->value))
		return;
	review_title(r, SENTENCE("txn-invisible-write key writer node", "a write to key %s at %s is not visible at %s"),
	    accesses_key_text(all, read), review_name(r, write->txn), review_name(r, read->txn));
	review_witness(r, write->txn, SENTENCE("txn-write-acknowledged", "A write of %s to key %s was acknowledged"),
	    review_text(r, write->value), accesses_key_text(all, read));
	witness_read(all, read);
	review_accepted_in(r, "txn");
}

static void
tell_diverged(const struct accesses *all, const struct access *one, const struct access *other)
{
	struct review *r = all->review;

	if (!review_error(r, &diverged, all->keys.values[one->key], NULL))
		return;
	review_title(r, "the value of key %s differs between %s and %s", accesses_key_text(all, one),
	    review_name(r, one->txn), review_name(r, other->txn));
	for (const struct access *write = all->writes[one->key]; write != NULL; write = write->next_write)
		if (value_equal(write->value, one->value) || value_equal(write->value, other->value))
			review_witness(r, write->txn, "A transaction at %s wrote %s", review_name(r, write->txn),
			    review_text(r, write->value));
	witness_read(all, one);
	witness_read(all, other);
}

static void
judge_key(const struct accesses *all, size_t key)
{
	const struct access *first = NULL, *other = NULL, *missed;
	const size_t nodes = all->review->nodes.count;
	bool is_complete = true;

	for (size_t node = 0; node < nodes; node++) {
		const struct access *read = accesses_final(all, key, node);

		if (read == NULL || (missed = missed_by(all, read)) != NULL) {
			if (read != NULL)
				tell_missed(all, missed, read);
			accesses_ask(all, key, node);
			is_complete = false;
		} else if (first == NULL) {
			first = read;
		} else if (!value_equal(read->value, first->value) &&
			   !(is_empty(read->value) && is_empty(first->value))) {
			other = read;
		}
	}
	if (other == NULL || !is_complete || all->review->only_missing)
		return;
	tell_diverged(all, first, other);
	for (size_t node = 0; node < nodes; node++)
		accesses_ask(all, key, node);
}

void
txn_judge_end(struct review *r)
{
	struct accesses all;

	if (!r->can_ask && r->from == r->history->count)
		return;
	all = accesses_of(r);
	for (size_t key = 0; key < all.keys.count; key++)
		if (all.writes[key] != NULL && (r->can_ask || all.finals != NULL))
			judge_key(&all, key);
	accesses_free(&all);
}
