/*
 * Looks for elements that were added to a set and later disappeared. An element is known as soon as
 * its add is acknowledged or a read returns it; if a read that begins later misses it, and no read
 * begun after that one returns it, it is lost.
 *
 * An example that is wrong:
 *
 *	add 5  ok
 *	read   ok, [5]
 *	read   ok, []
 *
 * 5 was known, and the last read does not return it.
 *
 * The method is that of jepsen.checker/set-full: for each element it keeps the last read that
 * returned it and the last one that did not. An element is stable if the later of these two
 * returned it. A broadcast is checked in the same way, with "broadcast" instead of "add".
 *
 * What it cannot see: an element that no read had to return, because none began after it was known,
 * is only counted as never read. An element that is missing for a while is counted as stale, which
 * is not an error. An element that nobody added, or whose add failed, is a warning, and in eddy's way
 * an error.
 *
 * The final reads begin together, and only the last of them decides whether an element is lost.
 * So a node can lack it for good, and it only counts as stale. :eddy/left-behind lists the elements
 * that an earlier final read lacks. They are a warning, and in eddy's way an error.
 *
 * Jepsen's own test for duplicates finds none. So there is an additional result:
 * :eddy/duplicated has the elements that a single read returned more than once. They are a warning,
 * and in eddy's way an error.
 */
#include <stdlib.h>
#include <string.h>

#include "check.h"
#include "harness/value/sentence.h"
#include "memory.h"
#include "set_elements.h"

#define WORST_SHOWN 8

/* What became of an element that was added. The values are bits, so that several can be asked for at once. */
enum outcome {
	STABLE = 1 << 0,     /* every read returned it from the beginning */
	STALE = 1 << 1,      /* every read returned it after a while */
	LOST = 1 << 2,       /* the last reads did not return it */
	NEVER_READ = 1 << 3, /* no read had to return it */
};

/* An element with what became of it. */
struct judged {
	const struct set_element *element;
	enum outcome outcome;
	int64_t latency;  /* in ms: until all reads returned it, or as long as they did if it was lost */
	bool *comparable; /* becomes false if elements cannot be sorted */
};

struct set {
	struct arena *arena;
	const struct set_elements *elements;
	struct judged *added; /* in order of their values */
	size_t count;
	bool lacks_end; /* of the history: then only a final read shows that an element is lost */
};

/* ---- outcomes ------------------------------------------------------------------------ */

static int64_t
index_of(const struct op *op)
{
	return op != NULL ? op->index : -1;
}

static struct judged
judge(const struct set *set, const struct set_element *element)
{
	struct judged judged = {.element = element, .outcome = NEVER_READ};
	int64_t present = index_of(element->last_present), absent = index_of(element->last_absent);

	if (set_element_is_stable(element)) {
		judged.latency = set_latency_ms(element->known, element->last_absent);
		judged.outcome = judged.latency > 0 ? STALE : STABLE;
	} else if (element->known != NULL && element->last_absent != NULL && present < absent &&
		   element->known->index < absent && (!set->lacks_end || element->last_absent->final)) {
		judged.outcome = LOST;
		judged.latency = set_latency_ms(element->known, element->last_present);
	}
	return judged;
}

static int
by_value(const void *a, const void *b)
{
	const struct judged *x = a, *y = b;
	int order = value_compare(x->element->value, y->element->value, x->comparable);

	if (order == 0 && x->element != y->element)
		*x->comparable = false; /* for instance 1 and 1.0 */
	return order;
}

/*
 * Judges the elements that were added, and sorts them. Jepsen cannot sort elements that do not compare: then the result
 * is false.
 */
static bool
judge_added(struct set *set)
{
	bool comparable = true;

	set->added = memory_alloc(set->elements->table.count * sizeof(*set->added));
	for (size_t i = 0; i < set->elements->table.count; i++) {
		if (!set->elements->elements[i].added)
			continue;
		set->added[set->count] = judge(set, &set->elements->elements[i]);
		set->added[set->count++].comparable = &comparable;
	}
	qsort(set->added, set->count, sizeof(*set->added), by_value);
	return comparable;
}

/* ---- the report ------------------------------------------------------------------------ */

/* Lists the elements with one of these outcomes. */
static struct value *
list(struct set *set, int outcomes)
{
	struct value *items = value_collection(set->arena, VALUE_LIST);
	size_t i;

	for (i = 0; i < set->count; i++)
		if ((set->added[i].outcome & outcomes) != 0)
			value_push(set->arena, items, set->added[i].element->value);
	return items;
}

static void
put_list(struct set *set, struct value *result, const char *name, const struct value *items)
{
	struct buffer count_name = {0};

	buffer_printf(&count_name, "%s-count", name);
	value_put_int(set->arena, result, buffer_string(&count_name), (int64_t)items->count);
	value_put_keyword(set->arena, result, name, items);
	buffer_free(&count_name);
}

static int
by_number(const void *a, const void *b)
{
	const int64_t *x = a, *y = b;

	return (*x > *y) - (*x < *y);
}

static void
put_latencies(struct set *set, struct value *result, const char *name, int outcomes)
{
	static const double points[] = {0, 0.5, 0.95, 0.99, 1};
	struct value *map = value_collection(set->arena, VALUE_MAP);
	int64_t *latencies = memory_alloc(set->count * sizeof(*latencies));
	size_t n = 0, i, at;

	for (i = 0; i < set->count; i++)
		if ((set->added[i].outcome & outcomes) != 0)
			latencies[n++] = set->added[i].latency;
	qsort(latencies, n, sizeof(*latencies), by_number);
	for (i = 0; n > 0 && i < sizeof(points) / sizeof(points[0]); i++) {
		at = (size_t)((double)n * points[i]);
		value_put(set->arena, map,
		    points[i] == 0 || points[i] == 1 ? value_int(set->arena, (int64_t)points[i])
						     : value_real(set->arena, points[i]),
		    value_int(set->arena, latencies[at < n ? at : n - 1]));
	}
	if (n > 0)
		value_put_keyword(set->arena, result, name, map);
	free(latencies);
}

/* An operation as a set's checker shows it: a broadcast appears as an add. */
static const struct value *
op_or_nil(struct set *set, const struct op *op)
{
	struct op named;

	if (op == NULL)
		return &value_nil;
	named = *op;
	if (strcmp(op->f, set->elements->add) == 0)
		named.f = "add";
	return op_value(set->arena, &named);
}

static const struct value *
stale_report(struct set *set, const struct judged *judged)
{
	struct value *map = value_collection(set->arena, VALUE_MAP);

	value_put_keyword(set->arena, map, "element", judged->element->value);
	value_put_keyword(set->arena, map, "outcome", value_keyword(set->arena, "stable"));
	value_put_int(set->arena, map, "stable-latency", judged->latency);
	value_put_keyword(set->arena, map, "lost-latency", &value_nil);
	value_put_keyword(set->arena, map, "known", op_or_nil(set, judged->element->known));
	value_put_keyword(set->arena, map, "last-absent", op_or_nil(set, judged->element->last_absent));
	return map;
}

/*
 * The elements that took longest to appear in all reads, the slowest first. Of equal ones, the
 * higher element comes first.
 */
static const struct value *
worst_stale(struct set *set)
{
	struct value *worst = value_collection(set->arena, VALUE_LIST);
	const struct judged *shown[WORST_SHOWN];
	size_t n = 0, i, at;

	for (i = 0; i < set->count; i++) {
		if (set->added[i].outcome != STALE)
			continue;
		for (at = n; at > 0 && shown[at - 1]->latency <= set->added[i].latency; at--)
			if (at < WORST_SHOWN)
				shown[at] = shown[at - 1];
		if (at < WORST_SHOWN)
			shown[at] = &set->added[i];
		n += n < WORST_SHOWN;
	}
	for (i = 0; i < n; i++)
		value_push(set->arena, worst, stale_report(set, shown[i]));
	return worst;
}

/* The elements that one read returned more than once, with the most that it did. */
static const struct value *
duplicated(struct set *set)
{
	struct value *map = value_collection(set->arena, VALUE_MAP);
	struct judged *repeated = memory_alloc(set->elements->table.count * sizeof(*repeated));
	size_t count = 0, i;
	bool comparable;

	for (i = 0; i < set->elements->table.count; i++)
		if (set->elements->elements[i].multiplicity > 1)
			repeated[count++] =
			    (struct judged){.element = &set->elements->elements[i], .comparable = &comparable};
	qsort(repeated, count, sizeof(*repeated), by_value);
	for (i = 0; i < count; i++)
		value_put(set->arena, map, repeated[i].element->value,
		    value_int(set->arena, repeated[i].element->multiplicity));
	free(repeated);
	return map;
}

static const struct value *
report(struct set *set)
{
	struct value *result = value_collection(set->arena, VALUE_MAP);
	const struct value *lost = list(set, LOST), *repeated = duplicated(set);
	size_t stable = list(set, STABLE | STALE)->count;
	enum verdict verdict = lost->count > 0 ? VERDICT_INVALID : stable == 0 ? VERDICT_UNKNOWN : VERDICT_VALID;

	value_put_keyword(set->arena, result, "valid?", verdict_value(verdict));
	value_put_int(set->arena, result, "attempt-count", (int64_t)set->count);
	value_put_int(set->arena, result, "stable-count", (int64_t)stable);
	put_list(set, result, "lost", lost);
	put_list(set, result, "never-read", list(set, NEVER_READ));
	put_list(set, result, "stale", list(set, STALE));
	value_put_keyword(set->arena, result, "worst-stale", worst_stale(set));
	put_latencies(set, result, "stable-latencies", STABLE | STALE);
	put_latencies(set, result, "lost-latencies", LOST);
	value_put_int(set->arena, result, "duplicated-count", 0);
	value_put_keyword(set->arena, result, "duplicated", value_collection(set->arena, VALUE_MAP));
	value_put_int(set->arena, result, "eddy/duplicated-count", (int64_t)repeated->count / 2);
	value_put_keyword(set->arena, result, "eddy/duplicated", repeated);
	return result;
}

static const struct value *
with_repeats(struct set *set, const struct value *result, const struct check_options *options)
{
	const struct value *repeated = value_get(result, "eddy/duplicated");

	if (repeated->count == 0)
		return result;
	return check_overlooked(set->arena, result, options, "repeated-value",
	    arena_printf(set->arena, SENTENCE("set-repeated-value", "a read returned %s more than once"),
		check_text(set->arena, repeated->items[0])));
}

/* Adds the elements that are not lost, although a final read lacks them. */
static const struct value *
with_left_behind(struct set *set, const struct value *result, const struct check_options *options)
{
	struct value *items = value_collection(set->arena, VALUE_LIST);
	const struct op *first = NULL;
	size_t others = 0; /* that it lacks, too */

	for (const struct judged *judged = set->added; judged < set->added + set->count; judged++) {
		const struct set_element *element = judged->element;
		const struct op *read = element->last_absent;

		if (judged->outcome == LOST || read == NULL || !read->final || element->known == NULL ||
		    element->known->index > read->index)
			continue;
		first = first != NULL ? first : read;
		others += read == first && items->count > 0;
		value_push(set->arena, items, element->value);
	}
	if (first == NULL || verdict_of(result) == VERDICT_INVALID)
		return result;
	return check_overlooked(set->arena, check_with(set->arena, result, "eddy/left-behind", items), options,
	    "left-behind",
	    arena_printf(set->arena,
		SENTENCE(
		    "set-left-behind place value more", "the final read%s%s lacks %s, which another final read has%s"),
		first->node != NULL ? " at " : "", first->node != NULL ? first->node : "",
		check_text(set->arena, items->items[0]),
		others > 0 ? arena_printf(set->arena, ", and at least %zu more", others) : ""));
}

/* Says that a read returned an element that cannot be in the set; NULL: none did. */
static const char *
invented(const struct set *set)
{
	for (size_t i = 0; i < set->elements->table.count; i++) {
		const struct set_element *element = &set->elements->elements[i];

		if (element->tries == 0 && (!element->added || element->last_present != NULL))
			return arena_printf(set->arena, "a read returned %s, which %s",
			    check_text(set->arena, element->value),
			    element->added ? SENTENCE("set-only-failed-adds", "only failed operations tried to add")
					   : "nobody added");
	}
	return NULL;
}

const struct value *
check_set_full_of(
    struct arena *arena, const struct history *history, const struct check_options *options, const char *add)
{
	struct set_elements elements = {.arena = arena, .add = add};
	struct set set = {.arena = arena, .elements = &elements, .lacks_end = history->lacks_end};
	const struct value *result;
	const char *wrong;

	if (!set_elements_scan(&elements, history))
		result = check_failed(arena, "%s", elements.error);
	else if (!judge_added(&set))
		result = check_failed(arena, "the elements cannot be compared: they are of different types");
	else
		result = with_repeats(&set, with_left_behind(&set, report(&set), options), options);
	if (elements.error == NULL && (wrong = invented(&set)) != NULL)
		result = check_overlooked(arena, result, options, RANKS_UNWRITTEN, wrong);
	free(set.added);
	set_elements_free(&elements);
	return result;
}

const struct value *
check_set_full(struct arena *arena, const struct history *history, const struct check_options *options)
{
	return check_set_full_of(arena, history, options, "add");
}
