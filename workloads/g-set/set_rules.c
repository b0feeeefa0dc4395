/* Compares reads with the elements of earlier operations. */
#include "set_rules.h"

#include <sys/param.h>

#include "harness/explain/words.h"
#include "harness/value/sentence.h"

static const struct error_kind nonmonotonic = {
    "nonmonotonic-read", "With monotonic reads, a node never drops a value that it has shown."};
static const struct error_kind repeated = {"repeated-value", "A read returns each value once."};
static const struct error_kind missing = {"missing-value", "Once faults have ended, every node has every value."};

static size_t
size_of(const struct op *read)
{
	return read != NULL && (value_is_sequence(read->value) || read->value->type == VALUE_SET) ? read->value->count
												  : 0;
}

static void
add_elements(struct value_table *set, const struct op *read)
{
	for (size_t i = 0; i < size_of(read); i++)
		value_table_add(set, value_at(read->value, i));
}

/* Returns the first element of the set that a read lacks, or NULL. */
static const struct value *
first_lacking(const struct value_table *set, const struct op *read)
{
	const struct value *lacking = NULL;
	struct value_table has = {0};

	add_elements(&has, read);
	for (size_t i = 0; lacking == NULL && i < set->count; i++)
		if (value_table_find(&has, set->values[i]) == VALUE_TABLE_NONE)
			lacking = set->values[i];
	value_table_free(&has);
	return lacking;
}

static bool
is_acknowledged_add(const struct op *op)
{
	return op->type == OP_OK && op_is_client(op) && strcmp(op->f, "read") != 0;
}

/* Makes a witness of the operation and returns true, if it has acknowledged or returned the element. */
static bool
witness_element(struct review *r, const struct op *op, const struct value *element)
{
	bool has = is_acknowledged_add(op) && value_equal(op->value, element);

	for (size_t i = 0; !has && review_is_ok(op, "read") && i < size_of(op); i++)
		has = value_equal(value_at(op->value, i), element);
	if (has)
		review_witness(r, op, "Value %s was %s at %s", review_text(r, element),
		    is_acknowledged_add(op) ? "acknowledged" : "read", review_name(r, op));
	return has;
}

/* ---- every answer -------------------------------------------------------------------------- */

static void
judge_order(struct review *r, const struct op *before, const struct op *read)
{
	struct value_table shown = {0};
	const struct value *element;

	add_elements(&shown, before);
	if ((element = first_lacking(&shown, read)) != NULL && review_error(r, &nonmonotonic, NULL, element)) {
		review_title(
		    r, "value %s disappeared from the reads at %s", review_text(r, element), review_name(r, read));
		witness_element(r, before, element);
		review_witness(r, read, "A later read there lacks it");
	}
	value_table_free(&shown);
}

static void
judge_repeats(struct review *r, const struct op *read)
{
	struct value_table seen = {0};
	size_t i = 0;

	while (i < size_of(read) && value_table_add(&seen, value_at(read->value, i)) == i)
		i++;
	if (i < size_of(read) && review_error(r, &repeated, NULL, value_at(read->value, i))) {
		review_title(r, "a read returned %s more than once", review_text(r, value_at(read->value, i)));
		review_witness(r, read, "A read at %s returned %s", review_name(r, read), review_text(r, read->value));
	}
	value_table_free(&seen);
}

void
set_judge_answers(struct review *r)
{
	const struct op **last = review_array(r, r->nodes.count, sizeof(const struct op *));
	const bool is_monotonic = check_wants_monotonic_reads(r->options);

	for (size_t i = 0; r->can_ask && i < r->history->count; i++)
		if (review_is_question(&r->history->ops[i]))
			judge_repeats(r, &r->history->ops[i]);
	for (size_t i = 0; is_monotonic && i < r->history->count; i++) {
		const struct op *op = &r->history->ops[i], *end = op_partner(r->history, op);

		if (review_is_ok(op, "read"))
			last[review_node(r, op)] = op;
		else if (end != NULL && review_is_ok(end, "read") && last[review_node(r, end)] != NULL)
			judge_order(r, last[review_node(r, end)], end);
	}
}

/* ---- the end ------------------------------------------------------------------------------- */

static void
tell_missing(struct review *r, const struct value *element, const struct op *read)
{
	const struct op *op = r->history->ops;

	if (!review_error(r, &missing, NULL, element))
		return;
	review_title(
	    r, SENTENCE("set-missing-value", "value %s is missing at %s"), review_text(r, element), read->node);
	while (!witness_element(r, op, element))
		op++;
	if (op < read)
		review_witness(r, read, SENTENCE("set-still-lacked node time", "A read at %s still lacked it at %s"),
		    read->node, words_time(&r->arena, read->time));
	else
		review_witness(r, read,
		    SENTENCE("set-last-read-lacked node time", "The last read at %s had ended without it, at %s"),
		    read->node, words_time(&r->arena, read->time));
	if (is_acknowledged_add(op))
		review_accepted_in(r, op->f);
}

/*
 * Adds the elements of a read to the set, as far as clients have tried to add them. Returns the lowest number that none
 * of them has there.
 */
static size_t
add_until_gap(struct review *r, struct value_table *set, const struct value_table *tried, const struct op *read)
{
	const size_t size = size_of(read);
	bool *has = review_array(r, size + 1, sizeof(*has));
	size_t gap = 0;

	for (size_t i = 0; i < size; i++) {
		const struct value *element = value_at(read->value, i);
		const size_t number =
		    value_table_find(tried, element) != VALUE_TABLE_NONE ? value_table_add(set, element) : size;

		if (number < size)
			has[number] = true;
	}
	while (has[gap])
		gap++;
	return gap;
}

void
set_judge_end(struct review *r)
{
	const struct op **last = review_last_answers(r, "read");
	size_t *gaps = review_array(r, r->nodes.count, sizeof(*gaps));
	struct value_table all = {0}, tried = {0};

	if (!r->can_ask) /* the checker compares the final reads of a file */
		return;
	for (size_t i = 0; i < r->from; i++)
		if (is_acknowledged_add(&r->history->ops[i]))
			value_table_add(&all, r->history->ops[i].value);
	for (const struct op *op = r->history->ops; op < r->history->ops + r->history->count; op++)
		if (op_is_client(op) && op->type == OP_INVOKE && strcmp(op->f, "read") != 0)
			value_table_add(&tried, op->value);
	for (size_t node = 0; node < r->nodes.count; node++)
		gaps[node] = add_until_gap(r, &all, &tried, last[node]);
	for (size_t node = 0; node < r->nodes.count; node++) {
		const struct value *element = gaps[node] < all.count ? all.values[gaps[node]] : NULL;

		r->lacking += all.count - MIN(all.count, size_of(last[node]));
		if (element != NULL)
			review_ask(r, (struct question){.node = node, .f = "read"});
		if (element != NULL && last[node] != NULL)
			tell_missing(r, element, last[node]);
	}
	value_table_free(&all);
	value_table_free(&tried);
}
