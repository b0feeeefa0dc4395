/* Pictures of lost updates: two transactions have read the same version of a key, and both have replaced it. */
#include "finding.h"
#include "picture.h"
#include "words.h"

#define UPDATES_MAX 8
#define STEPS_MAX   12 /* of a longer transaction, only the read and the write are shown */

/* Returns the place of the first read or write of the key, or the number of steps if there is none. */
static size_t
find_step(const struct value *steps, const struct value *key, bool is_read)
{
	for (size_t i = 0; i < evidence_length(steps); i++) {
		const struct value *step = evidence_item(steps, i);

		if (value_equal(evidence_item(step, 1), key) &&
		    value_is_keyword(evidence_item(step, 0), "r") == is_read)
			return i;
	}
	return evidence_length(steps);
}

static const char *
step_words(struct arena *arena, const struct value *step)
{
	const char *key = picture_label(arena, evidence_item(step, 1));
	const char *value = picture_label(arena, evidence_item(step, 2));

	if (value_is_keyword(evidence_item(step, 0), "r"))
		return arena_printf(arena, "read %s from key %s", value, key);
	return arena_printf(
	    arena, "%s %s to key %s", value_is_keyword(evidence_item(step, 0), "w") ? "write" : "append", value, key);
}

/* Returns false unless the transaction has both read and written the key. */
static bool
fill_box(struct arena *arena, struct picture_box *box, const struct op *txn, const struct value *key)
{
	const size_t count = evidence_length(txn->value);
	const size_t read = find_step(txn->value, key, true), write = find_step(txn->value, key, false);

	box->title = arena_printf(arena, "%s, ended at %s", picture_client(arena, txn), words_time(arena, txn->time));
	box->lines = arena_zero(arena, STEPS_MAX * sizeof(*box->lines));
	for (size_t i = 0; i < count; i++) {
		if (i == read)
			box->from = box->count;
		else if (i == write)
			box->to = box->count;
		else if (count > STEPS_MAX)
			continue;
		box->lines[box->count++] = step_words(arena, evidence_item(txn->value, i));
	}
	if (count > STEPS_MAX)
		box->lines[box->count++] = arena_printf(arena, "(and %zu other steps)", count - 2);
	return read < count && write < count;
}

void
pictures_of_txn(struct gallery *gallery, const struct evidence *evidence)
{
	const struct value *anomalies = value_get(value_get(evidence->results, "workload"), "anomalies");
	const struct value *updates = value_get(anomalies, "lost-update");
	struct arena *arena = gallery->arena;

	for (size_t i = 0; i < evidence_length(updates) && i < UPDATES_MAX; i++) {
		const struct value *update = evidence_item(updates, i);
		const struct value *key = evidence_field(update, "key"), *txns = value_get(update, "txns");
		const struct op *first = evidence_op(evidence, evidence_item(txns, 0));
		const struct op *last = evidence_op(evidence, evidence_item(txns, evidence_length(txns) - 1));
		struct picture picture = {
		    .name = arena_printf(arena, "lost-update-%zu", i + 1),
		    .title = arena_printf(arena, "Lost update %zu of %zu: both transactions read %s from key %s", i + 1,
			evidence_length(updates), picture_label(arena, evidence_field(update, "value")),
			picture_label(arena, key)),
		    .note = "An arrow leads from a read to a write that it did not see. So each transaction would have "
			    "to come before the other.",
		    .kind = PICTURE_BOXES,
		    .boxes = {{0}, {0}},
		};

		if (first != NULL && last != NULL && fill_box(arena, &picture.boxes[0], first, key) &&
		    fill_box(arena, &picture.boxes[1], last, key))
			gallery_add(gallery, &picture);
	}
}
