/* Compares what the survivors have answered for a key, and words the errors. */
#include <sys/param.h>

#include <inttypes.h>

#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "survivors_keys.h"

#define ARRIVES "While a fault lasts, all survivors eventually show whatever one of them has acknowledged or shown."

static const struct error_kind stuck = {"stuck-key", "While a fault lasts, every key works at every survivor."};
static const struct error_kind missing = {"missing-at-survivor", ARRIVES};
static const struct error_kind diverged = {"diverged-survivors", ARRIVES};
static const struct error_kind undetected = {"undetected-death", "In the end, no survivor names a node that is gone."};

static const struct op *
op_at(const struct review *r, size_t place)
{
	return &r->history->ops[place];
}

static const char *
name_of(struct review *r, const struct checked_key *key)
{
	return words_join(&r->arena, key->kind->noun, " ", key->key != NULL ? review_text(r, key->key) : NULL);
}

static void
witness_state(struct review *r, const struct key_view *view)
{
	const struct op *read = op_at(r, view->read);

	review_witness(r, read, "At %s, %s returned %s", words_time(&r->arena, read->time), read->node,
	    review_text(r, view->state));
}

void
survivors_tell_stuck(struct review *r, const struct checked_key *key, size_t first, size_t last, int tries)
{
	const struct op *op = op_at(r, last);

	if (!review_error(r, &stuck, key->key, NULL))
		return;
	review_title(r, SENTENCE("survivor-fails kind subject node", "every %s for %s fails at the survivor %s"), op->f,
	    name_of(r, key), op->node);
	review_witness(r, op_at(r, first), "The first try failed at %s", words_time(&r->arena, op_at(r, first)->time));
	review_witness(r, op, "All %d tries failed, the last one at %s", tries, words_time(&r->arena, op->time));
}

/* ---- one survivor ---------------------------------------------------------- */

static void
tell_missing_item(struct review *r, const struct checked_key *key, const struct key_view *view, size_t item)
{
	const struct op *origin = op_at(r, key->origins[item].op), *read = op_at(r, view->read);
	const char *what;

	if (!review_error(r, &missing, key->key, key->items.values[item]))
		return;
	what = words_join(&r->arena, key->kind->item, " ", review_text(r, key->items.values[item]));
	what = words_join(&r->arena, what, " of ", key->key != NULL ? name_of(r, key) : NULL);
	review_title(
	    r, SENTENCE("survivor-lacks-value value node", "%s is missing at the survivor %s"), what, read->node);
	review_witness(r, origin, "The survivor %s %s %s", origin->node,
	    key->origins[item].is_shown ? "showed" : words_join(&r->arena, "acknowledged", " ", key->kind->cause),
	    what);
	review_witness(r, read, "At %s, %s still lacked it", words_time(&r->arena, read->time), read->node);
	if (!key->origins[item].is_shown)
		review_accepted_in(r, origin->f);
}

static uint64_t
judge_items(struct review *r, const struct checked_key *key, const struct key_view *view)
{
	uint64_t lacking = 0;

	for (size_t item = 0; item < key->items.count; item++)
		if (value_table_find(&view->items, key->items.values[item]) == VALUE_TABLE_NONE && lacking++ == 0)
			tell_missing_item(r, key, view, item);
	return lacking;
}

static uint64_t
judge_sum(struct review *r, const struct checked_key *key, const struct key_view *view)
{
	const int64_t sum = view->state->integer, bound = MIN(MAX(sum, key->least), key->most);

	if (sum != bound && review_error(r, &missing, key->key, NULL)) {
		review_title(r,
		    SENTENCE("survivor-counter counter value node limit sum",
			"%s is %" PRId64 " at the survivor %s, but the adds sum to at %s %" PRId64),
		    name_of(r, key), sum, op_at(r, view->read)->node, sum < bound ? "least" : "most", bound);
		if (key->written > 0)
			review_witness(r, op_at(r, key->written), "The survivors' last add was acknowledged by %s",
			    op_at(r, key->written)->node);
		witness_state(r, view);
	}
	return MIN((uint64_t)MAX(sum, bound) - (uint64_t)MIN(sum, bound), UINT32_MAX);
}

static uint64_t
judge_overwrite(struct review *r, const struct checked_key *key, const struct key_view *view)
{
	const struct replaced_state *old = &key->replaced;

	if (old->state == NULL || view->read < old->write || !value_equal(view->state, old->state) ||
	    value_table_find(&key->repeated, old->state) != VALUE_TABLE_NONE)
		return 0;
	if (review_error(r, &missing, key->key, NULL)) {
		review_title(r,
		    SENTENCE("survivor-lacks-overwrite key node", "a write to %s is missing at the survivor %s"),
		    name_of(r, key), op_at(r, view->read)->node);
		review_witness(r, op_at(r, old->read), "The survivor %s showed %s", op_at(r, old->read)->node,
		    review_text(r, old->state));
		review_witness(r, op_at(r, old->write), "Then it acknowledged a write of another value");
		witness_state(r, view);
	}
	return 1;
}

static uint64_t
judge_state(struct review *r, const struct checked_key *key, const struct key_view *view)
{
	const char *node = op_at(r, view->read)->node;

	if (key->is_counter && view->state->type == VALUE_INT)
		return judge_sum(r, key, view);
	if (view->dead != NULL) {
		if (review_error(r, &undetected, NULL, NULL)) {
			review_title(r, "the survivor %s still names %s, which is gone", node, view->dead->text);
			witness_state(r, view);
		}
		return 1;
	}
	if (key->written == 0 || view->state->type != VALUE_NIL)
		return judge_overwrite(r, key, view);
	if (review_error(r, &missing, key->key, NULL)) {
		review_title(r,
		    SENTENCE("survivor-lacks-write key node", "a write to %s is missing at the survivor %s"),
		    name_of(r, key), node);
		review_witness(
		    r, op_at(r, key->written), "The survivor %s acknowledged a write", op_at(r, key->written)->node);
		witness_state(r, view);
	}
	return 1;
}

/* ---- all survivors --------------------------------------------------------- */

static uint64_t
compare(struct review *r, const struct checked_key *key, const struct key_view *one, const struct key_view *other)
{
	if (value_equal(one->state, other->state))
		return 0;
	if (review_error(r, &diverged, key->key, NULL)) {
		review_title(r, SENTENCE("survivors-disagree one other key", "the survivors %s and %s disagree on %s"),
		    op_at(r, one->read)->node, op_at(r, other->read)->node, name_of(r, key));
		witness_state(r, one);
		witness_state(r, other);
	}
	return 1;
}

uint64_t
survivors_judge_key(struct review *r, const struct effects *e, const struct checked_key *key)
{
	const struct key_view *first = NULL;
	uint64_t wrong = 0;

	for (const struct key_view *view = key->views; view < key->views + e->outage.node_count; view++) {
		if (view->read == 0)
			continue;
		wrong += judge_items(r, key, view);
		if (view->state == NULL)
			continue;
		first = first != NULL ? first : view;
		wrong += judge_state(r, key, view);
		wrong += compare(r, key, first, view);
	}
	return wrong;
}
