/*
 * Checks a set from which elements can be removed, by what clients read. In the end:
 *
 * - An element must be there if an add of it was acknowledged that had been asked for after every
 *   remove of it had ended. A remove without an answer never ends.
 * - It must not be there if each add of it that may have taken effect was acknowledged, and the node
 *   that did so was later asked for a remove, and acknowledged that, too.
 * - All final reads must return the same elements.
 *
 * The first two rules also hold for earlier reads, with the changes that they must know of: those of their own client,
 * and those that have had time to spread (fault_free.h).
 *
 * A remove also takes away an add of another node, if its own node has shown that add to a client before.
 *
 * An example that is wrong:
 *
 *	add 5     ok, by n1
 *	remove 5  ok, by n1
 *	read      ok, [5]
 *
 * What it cannot see: where an add and a remove overlap, or different nodes did them, the element
 * may be there or not, as long as all nodes agree.
 */
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/named_errors.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"
#include "or_set.h"

/* An add or a remove that may have taken effect. */
struct change {
	struct change *next; /* of the same element */
	const struct op *asked;
	const struct op *acknowledged; /* NULL: it was not */
};

/* A read that returned an element while there was only one add of it. */
struct sighting {
	struct sighting *next;
	const struct op *read;
};

struct element {
	struct change *adds, *removes;
	struct sighting *sightings; /* the first at each node */
	uint64_t read;              /* the number of the last read that returned it */
	bool in_first;              /* the first final read returned it */
};

enum { MISSING, REMOVED, UNEQUAL, OWN_UNSEEN, UNSEEN, INVENTED, KEPT, REPEATED, REFUSED, ERRORS };

struct set {
	struct arena *arena;
	const struct history *history;
	struct value_table table;
	struct element *elements; /* by number in the table */
	size_t capacity;
	uint64_t reads, final_reads;
	bool keeps_result;
	struct fault_free fault_free;
	struct named_error errors[ERRORS];
};

/* ---- adds and removes ------------------------------------------------------------------ */

static struct element *
element_of(struct set *set, const struct value *value)
{
	size_t known = set->table.count, number = value_table_add(&set->table, value);

	ARRAY_GROW(set->elements, number, set->capacity);
	if (number == known)
		set->elements[number] = (struct element){0};
	return &set->elements[number];
}

static void
note_change(struct set *set, const struct op *asked)
{
	const struct op *end = asked->pair >= 0 ? &set->history->ops[asked->pair] : NULL;
	struct element *element = element_of(set, asked->value);
	struct change **list = strcmp(asked->f, "add") == 0 ? &element->adds : &element->removes, *change;

	if (end != NULL && end->type == OP_FAIL)
		return;
	change = arena_zero(set->arena, sizeof(*change));
	*change = (struct change){*list, asked, end != NULL && end->type == OP_OK ? end : NULL};
	*list = change;
}

static bool
is_after_all(const struct change *add, const struct change *remove)
{
	for (; remove != NULL; remove = remove->next)
		if (remove->acknowledged == NULL || remove->acknowledged->index > add->asked->index)
			return false;
	return true;
}

/* Returns whether a read must know of a change. A final read, or NULL for one, must know of all. */
static bool
is_known(const struct set *set, const struct change *change, const struct op *read)
{
	const struct op *done = change->acknowledged;

	if (done == NULL || read == NULL || read->final)
		return done != NULL;
	return done->process == read->process ||
	       (read->pair >= 0 && fault_free_has_spread(&set->fault_free, done, &set->history->ops[read->pair]));
}

/* Returns the add for which the read must return the element, or NULL. */
static const struct op *
must_be_there(const struct set *set, const struct element *element, const struct op *read)
{
	for (const struct change *add = element->adds; add != NULL; add = add->next)
		if (is_known(set, add, read) && is_after_all(add, element->removes))
			return add->acknowledged;
	return NULL;
}

/* A history from elsewhere may not name nodes. But a process stays with its node. */
static bool
is_same_node(const struct op *a, const struct op *b)
{
	return a->node != NULL && b->node != NULL ? strcmp(a->node, b->node) == 0 : a->process == b->process;
}

/* Returns whether the node of a remove had given this answer before. It may be NULL. */
static bool
has_observed(const struct change *remove, const struct op *answer)
{
	return answer != NULL && answer->index < remove->asked->index && is_same_node(answer, remove->asked);
}

/* Returns a remove that the read must know of, and that has undone the add that an answer told of; or NULL. */
static const struct op *
undone_by(const struct set *set, const struct op *answer, const struct change *remove, const struct op *read)
{
	for (; remove != NULL; remove = remove->next)
		if (is_known(set, remove, read) && has_observed(remove, answer))
			return remove->acknowledged;
	return NULL;
}

static bool
must_be_gone(const struct set *set, const struct element *element, const struct op *read)
{
	for (const struct change *add = element->adds; add != NULL; add = add->next)
		if (undone_by(set, add->acknowledged, element->removes, read) == NULL)
			return false;
	return true;
}

/* ---- reads --------------------------------------------------------------------------------- */

static void
complain(struct set *set, int error, size_t element, const struct op *read)
{
	struct value *map = value_collection(set->arena, VALUE_MAP);

	value_put_keyword(set->arena, map, "element", set->table.values[element]);
	value_put_keyword(set->arena, map, "op", op_value(set->arena, read));
	named_error_add(set->arena, &set->errors[error], map);
}

static void
judge_final(struct set *set, size_t number, bool there, const struct op *read)
{
	struct element *element = &set->elements[number];

	if (!there && must_be_there(set, element, read) != NULL)
		complain(set, MISSING, number, read);
	if (there && must_be_gone(set, element, read))
		complain(set, REMOVED, number, read);
	if (set->final_reads == 1)
		element->in_first = there;
	else if (there != element->in_first)
		complain(set, UNEQUAL, number, read);
}

static void
judge_early(struct set *set, size_t number, bool there, const struct op *read)
{
	const struct element *element = &set->elements[number];
	const struct op *missed = NULL;

	if (!there)
		missed = must_be_there(set, element, read);
	else if (element->adds == NULL)
		named_error_tell(set->arena, &set->errors[INVENTED], NULL, read,
		    SENTENCE(
			"or-set-not-yet-added value", "A read returned %s. No add of it can have happened by then."),
		    check_text(set->arena, set->table.values[number]));
	else if (must_be_gone(set, element, read))
		missed = undone_by(set, element->adds->acknowledged, element->removes, read);
	if (missed != NULL)
		named_error_tell(set->arena, &set->errors[missed->process == read->process ? OWN_UNSEEN : UNSEEN],
		    missed, read,
		    SENTENCE("or-set-unseen kind element writer time reader verb read-time",
			"The %s of %s by process %lld was acknowledged at %.3f s. A read of process %lld %s it at %.3f "
			"s."),
		    missed->f, check_text(set->arena, missed->value), (long long)missed->process,
		    named_error_seconds(missed), (long long)read->process, there ? "still had" : "lacked",
		    named_error_seconds(read));
}

/* A read has returned the element. If there is only one add, it has shown that one. */
static void
judge_sighting(struct set *set, struct element *element, const struct op *read)
{
	struct sighting *seen;
	bool is_new = true;

	if (element->adds == NULL || element->adds->next != NULL || must_be_gone(set, element, read))
		return;
	for (seen = element->sightings; seen != NULL; seen = seen->next) {
		const struct op *remove = undone_by(set, seen->read, element->removes, read);

		is_new &= !is_same_node(seen->read, read);
		if (remove == NULL)
			continue;
		named_error_tell(set->arena, &set->errors[KEPT], remove, read,
		    "%s was added once. A node showed it at %.3f s and removed it at %.3f s. It was still read at %.3f "
		    "s.",
		    check_text(set->arena, remove->value), named_error_seconds(seen->read), named_error_seconds(remove),
		    named_error_seconds(read));
		return;
	}
	if (is_new) {
		seen = arena_alloc(set->arena, sizeof(*seen));
		*seen = (struct sighting){.next = element->sightings, .read = read};
		element->sightings = seen;
	}
}

static void
judge_read(struct set *set, const struct op *read)
{
	set->reads++;
	set->final_reads += read->final;
	for (size_t i = 0; i < read->value->count; i++) {
		struct element *element = element_of(set, value_at(read->value, i));

		if (element->read == set->reads && !set->keeps_result)
			named_error_tell(set->arena, &set->errors[REPEATED], NULL, read,
			    "A read returned %s more than once.", check_text(set->arena, value_at(read->value, i)));
		element->read = set->reads;
		judge_sighting(set, element, read);
	}
	for (size_t i = 0; i < set->table.count; i++)
		(read->final ? judge_final : judge_early)(set, i, set->elements[i].read == set->reads, read);
}

/* ---- the result ---------------------------------------------------------------------------- */

static const struct value *
report(struct set *set)
{
	struct value *result = value_collection(set->arena, VALUE_MAP);
	int64_t there = 0, gone = 0;

	for (size_t i = 0; i < set->table.count; i++) {
		there += must_be_there(set, &set->elements[i], NULL) != NULL;
		gone += must_be_gone(set, &set->elements[i], NULL);
	}
	named_errors_put(
	    set->arena, result, set->errors, ERRORS, set->final_reads > 0 ? NULL : "no final read succeeded");
	value_put_int(set->arena, result, "element-count", (int64_t)set->table.count);
	value_put_int(set->arena, result, "must-be-there-count", there);
	value_put_int(set->arena, result, "must-be-gone-count", gone);
	return result;
}

/* Returns why the history cannot be judged, or NULL. */
static const char *
judge(struct set *set)
{
	const struct history *history = set->history;

	if (history->fault != NULL)
		return history->fault;
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		bool reads = strcmp(op->f, "read") == 0;

		if (!op_is_client(op))
			fault_free_note(&set->fault_free, op);
		else if (!reads && op->type == OP_INVOKE)
			note_change(set, op);
		else if (reads && op->type == OP_OK && !value_is_sequence(op->value))
			return "a read of something that is not a list";
		else if (reads && op->type == OP_OK)
			judge_read(set, op);
	}
	return NULL;
}

const struct value *
check_or_set(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct set set = {
	    .arena = arena,
	    .history = history,
	    .errors = {[MISSING] = {.name = "missing-element"},
		[REMOVED] = {.name = "removed-element"},
		[UNEQUAL] = {.name = "unequal-reads"},
		[OWN_UNSEEN] = {.name = "own-write-unseen"},
		[UNSEEN] = {.name = "unseen-write"},
		[INVENTED] = {.name = "invented-read"},
		[KEPT] = {.name = "kept-element"},
		[REPEATED] = {.name = "repeated-element"},
		[REFUSED] = {.name = ALWAYS_REFUSED_ERROR}},
	    .keeps_result = options->keeps_result,
	    .fault_free = fault_free_begin(options),
	};
	const char *error = judge(&set);
	const struct value *result;

	always_refused_judge(arena, history, options, NULL, &set.errors[REFUSED]);
	result = error != NULL ? check_failed(arena, "%s", error) : report(&set);
	free(set.elements);
	value_table_free(&set.table);
	return result;
}
