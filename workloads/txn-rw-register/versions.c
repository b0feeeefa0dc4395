/* Finds the dependencies between transactions, and the errors that need no cycle. */
#include "versions.h"

#include "harness/check/elle/consistency.h"
#include "txn_rw_register.h"

static const struct error_kind misread = {"misread-own-write",
    "The operations of a transaction take effect in their order, so a read sees the earlier writes and no later one."};
static const struct error_kind not_last = {"wrong-final-value",
    "In the end a key holds the last write of a committed transaction, and no other writer came "
    "after that transaction."};

struct versions {
	struct accesses all;
	uint64_t forbidden; /* a set of anomalies */
	struct value_table values;
	struct number_map writes; /* by version_of(): the place of its write among the accesses, or one of these: */
#define UNWRITTEN (-1)
#define AMBIGUOUS (-2)
	const struct access **replaced; /* by the place of a write: the write that its transaction had read, or NULL */
	struct dependency *dependencies;
	size_t count;
};

static uint64_t
forbidden_by(const struct check_options *options)
{
	uint64_t models = options->consistency_models == NULL ? SET_OF(MODEL_STRONG_SERIALIZABLE) : 0, anomalies = 0;

	for (const char *const *name = options->consistency_models; name != NULL && *name != NULL; name++)
		model_find(*name, &models);
	for (const char *const *name = options->anomalies; name != NULL && *name != NULL; name++)
		anomaly_find(*name, &anomalies);
	return anomalies_prohibited_by(models) | anomalies_implying(anomalies);
}

static bool
forbids(const struct versions *v, enum anomaly anomaly)
{
	return (v->forbidden & SET_OF(anomaly)) != 0;
}

static int64_t *
version_of(struct versions *v, const struct access *access)
{
	return number_map_add(
	    &v->writes, (uint64_t)access->key << 32 | value_table_add(&v->values, access->value), UNWRITTEN);
}

static bool
is_initial(const struct versions *v, const struct value *value)
{
	const struct value *initial = v->all.review->options->initial;

	return value->type == VALUE_NIL || (initial != NULL && value_equal(value, initial));
}

/* Returns the write whose value a read has returned, or NULL unless that is certain. */
static const struct access *
source_of(struct versions *v, const struct access *read)
{
	const int64_t place = *version_of(v, read);

	return place >= 0 ? &v->all.items[place] : NULL;
}

/* An access is the reason for at most two dependencies. */
static struct versions
versions_of(struct review *r)
{
	struct versions v = {.all = accesses_of(r), .forbidden = forbidden_by(r->options)};

	v.replaced = review_array(r, v.all.count, sizeof(const struct access *));
	v.dependencies = arena_alloc(&r->arena, (2 * v.all.count + 1) * sizeof(*v.dependencies));
	for (size_t i = 0; i < v.all.count; i++) {
		int64_t *place = v.all.items[i].is_write ? version_of(&v, &v.all.items[i]) : NULL;

		if (place != NULL)
			*place = *place == UNWRITTEN && !is_initial(&v, v.all.items[i].value) ? (int64_t)i : AMBIGUOUS;
	}
	return v;
}

static void
versions_free(struct versions *v)
{
	number_map_free(&v->writes);
	value_table_free(&v->values);
	accesses_free(&v->all);
}

static void
depend(struct versions *v, struct dependency d)
{
	if (d.from == NULL || d.to == NULL || d.from->txn == d.to->txn ||
	    !forbids(v, d.reason == READ ? ANOMALY_G1C : ANOMALY_G0))
		return;
	if (d.from->txn->type == OP_OK && d.to->txn->type == OP_OK)
		v->dependencies[v->count++] = d;
}

/* ---- within transactions --------------------------------------------------------------------- */

/* `own` is the transaction's last write to the key before the read, or NULL. */
static void
judge_read(struct versions *v, const struct access *own, const struct access *read)
{
	const struct access *source = source_of(v, read);
	const bool is_other_own = source != NULL && source->txn == read->txn && source != own;
	const bool is_empty = own != NULL && is_initial(v, read->value) && *version_of(v, read) == UNWRITTEN;
	struct review *r = v->all.review;

	if ((!is_other_own && !is_empty) || !review_error(r, &misread, v->all.keys.values[read->key], NULL))
		return;
	if (own != NULL) {
		review_title(r, "a transaction did not read its own write to key %s", accesses_key_text(&v->all, read));
		review_witness(r, read->txn, "It wrote %s, and then read %s", review_text(r, own->value),
		    review_text(r, read->value));
	} else {
		review_title(r, "a transaction read its own later write to key %s", accesses_key_text(&v->all, read));
		review_witness(r, read->txn, "It read %s before it wrote that", review_text(r, read->value));
	}
}

static void
follow_transactions(struct versions *v, bool judges_reads)
{
	struct last {
		const struct op *txn;
		const struct access *write, *source; /* its last write to the key, and that of what it has read since */
	} *lasts = review_array(v->all.review, v->all.keys.count, sizeof(*lasts));

	for (const struct access *a = v->all.items; a < v->all.items + v->all.count; a++) {
		struct last *last = &lasts[a->key];

		if (last->txn != a->txn)
			*last = (struct last){.txn = a->txn};
		if (a->is_write) {
			v->replaced[a - v->all.items] = last->source;
			depend(v, (struct dependency){.reason = OVERWROTE, .from = last->source, .to = a});
			*last = (struct last){.txn = a->txn, .write = a};
			continue;
		}
		last->source = source_of(v, a);
		depend(v, (struct dependency){.reason = READ_INSTEAD, .from = last->write, .to = last->source});
		depend(v, (struct dependency){.reason = READ, .from = last->source, .to = a});
		if (judges_reads && forbids(v, ANOMALY_G0))
			judge_read(v, last->write, a);
	}
}

void
txn_rw_register_judge_answers(struct review *r)
{
	struct versions v = versions_of(r);

	follow_transactions(&v, true);
	if (!r->has_evidence)
		versions_judge_cycles(&v.all, v.dependencies, v.count);
	versions_free(&v);
}

/* ---- the final state ------------------------------------------------------------------------- */

/* Returns how another write is known to be later than the final one, as the subject of a sentence. NULL: it is not. */
static const char *
why_later(const struct versions *v, const struct access *final, const struct access *other)
{
	const struct review *r = v->all.review;
	const struct op *began = op_partner(r->history, other->txn);

	if (final->txn->type != OP_OK || other->txn->type != OP_OK || other <= final)
		return NULL;
	if (other->txn == final->txn)
		return "The same transaction then";
	if (other->txn->process == final->txn->process && forbids(v, ANOMALY_G0_PROCESS))
		return "The same client then";
	if (began == NULL || began < final->txn)
		return NULL;
	if (v->replaced[other - v->all.items] == final && review_node(r, other->txn) == review_node(r, final->txn))
		return "A later one at the same node read that, and";
	return forbids(v, ANOMALY_G0_REALTIME) ? "A transaction that began after it ended" : NULL;
}

/* `later` is NULL if the transaction of the final value has failed. */
static void
tell_not_last(struct versions *v, const struct access *read, const struct access *final, const struct access *later)
{
	struct review *r = v->all.review;

	for (size_t node = 0; node < r->nodes.count; node++)
		accesses_ask(&v->all, read->key, node);
	if (!review_error(r, &not_last, v->all.keys.values[read->key], read->value))
		return;
	review_title(r, "key %s has a value that %s", accesses_key_text(&v->all, read),
	    later != NULL ? "a later write should have replaced" : "only a failed transaction wrote");
	review_witness(r, final->txn, "A transaction wrote %s%s", review_text(r, final->value),
	    later != NULL ? "" : ", and got a definite error");
	if (later != NULL)
		review_witness(r, later->txn, "%s wrote %s", why_later(v, final, later), review_text(r, later->value));
	review_witness(r, read->txn, "In the end every node reads %s", review_text(r, read->value));
}

/* Returns a final read of a key if every node has one, and otherwise NULL. The rule `end` has compared them. */
static const struct access *
agreed_read(const struct accesses *all, size_t key)
{
	for (size_t node = 0; node < all->review->nodes.count; node++)
		if (accesses_final(all, key, node) == NULL)
			return NULL;
	return accesses_final(all, key, 0);
}

static void
follow_key(struct versions *v, size_t key)
{
	const struct access *read = agreed_read(&v->all, key), *later = NULL;
	const struct access *final = read != NULL ? source_of(v, read) : NULL;

	if (final == NULL)
		return;
	for (const struct access *write = v->all.writes[key]; write != NULL; write = write->next_write) {
		depend(v, (struct dependency){.reason = OUTLASTED, .from = write, .to = final});
		if (why_later(v, final, write) != NULL)
			later = write;
	}
	if (later != NULL || final->txn->type == OP_FAIL)
		tell_not_last(v, read, final, later);
}

void
txn_rw_register_judge_evidence(struct review *r)
{
	struct versions v = versions_of(r);

	follow_transactions(&v, false);
	for (size_t key = 0; key < v.all.keys.count; key++)
		follow_key(&v, key);
	versions_judge_cycles(&v.all, v.dependencies, v.count);
	versions_free(&v);
}
