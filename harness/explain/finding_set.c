/* The findings for a set that only grows: an element that is missing, repeated or invented. And the slow ones. */
#include <stdlib.h>

#include "finding.h"
#include "harness/check/set_elements.h"
#include "harness/value/sentence.h"

/* ---- operations ------------------------------------------------------------------------- */

static bool
is_add(const struct op *op)
{
	return op_is_client(op) && strcmp(op->f, "read") != 0;
}

/* What the workload calls an add, such as "broadcast". */
static const char *
name_of_add(const struct history *h)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (is_add(op))
			return op->f;
	return "add";
}

/* The completion of an element's add, or NULL. */
static const struct op *
find_add(const struct history *h, const struct value *element)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (is_add(op) && op->type != OP_INVOKE && value_equal(op->value, element))
			return op;
	return NULL;
}

/* The first read that returned an element at least so many times, or NULL. */
static const struct op *
find_read(const struct history *h, const struct value *element, size_t times)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_is_ok(op, "read") && evidence_occurrences(op->value, element) >= times)
			return op;
	return NULL;
}

/* Notes that all reads are wrong which return an element at least so many times. */
static void
object_to_reads(struct finding *finding, const struct history *h, const struct value *element, size_t times)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_is_ok(op, "read") && evidence_occurrences(op->value, element) >= times)
			finding_alike(finding, h, op);
}

/* The completion of each node's last read. The array ends with NULL. */
static const struct op **
last_reads(struct arena *arena, const struct history *h)
{
	const struct op **reads = arena_zero(arena, (h->count + 1) * sizeof(*reads));

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		size_t i = 0;

		if (!op_is_client(op) || is_add(op) || op->type == OP_INVOKE || op->node == NULL)
			continue;
		while (reads[i] != NULL && strcmp(reads[i]->node, op->node) != 0)
			i++;
		reads[i] = op;
	}
	return reads;
}

/* ---- a missing element ------------------------------------------------------------------ */

/* If all last reads have failed, returns the one at this node; otherwise NULL. */
static const struct op *
failed_last_read(const struct op **reads, const char *node)
{
	const struct op *failed = NULL;

	for (; *reads != NULL; reads++) {
		if ((*reads)->type == OP_OK)
			return NULL;
		if (strcmp((*reads)->node, node) == 0)
			failed = *reads;
	}
	return failed;
}

/* How many elements a read lacks that were acknowledged before it began. */
static size_t
count_lacking(const struct history *h, const struct op *read)
{
	struct value_table returned = {0};
	size_t count = 0;

	for (size_t i = 0; i < evidence_length(read->value); i++)
		value_table_add(&returned, value_at(read->value, i));
	for (const struct op *op = h->ops; op < h->ops + read->pair; op++)
		count += is_add(op) && op->type == OP_OK && value_table_find(&returned, op->value) == VALUE_TABLE_NONE;
	value_table_free(&returned);
	return count;
}

/* Adds how many values each node lacks, if more than one is missing. */
static void
tell_extent(struct finding *finding, const struct history *h, const struct op **reads)
{
	struct arena *arena = finding->arena;
	const char **parts = arena_zero(arena, h->count * sizeof(*parts));
	size_t count = 0, total = 0, acknowledged = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		acknowledged += is_add(op) && op->type == OP_OK;
	for (; *reads != NULL; reads++) {
		const size_t lacking = (*reads)->type == OP_OK ? count_lacking(h, *reads) : 0;

		if (lacking > 0)
			parts[count++] =
			    arena_printf(arena, "%s at %s", words_count(arena, lacking, "value"), (*reads)->node);
		total += lacking;
	}
	if (total > 1)
		finding_printf(finding, seen,
		    SENTENCE("set-extent before count lacking",
			"%s Out of %zu acknowledged values, the last reads lack %s."),
		    finding->seen, acknowledged, words_list(arena, parts, count));
}

/* Digits look alike with and without quotes. */
static void
add_spelling(struct finding *finding, const char *number)
{
	finding_printf(finding, seen,
	    SENTENCE("set-spelled before number", "%s The number %s was added, and came back as a string."),
	    finding->seen, number);
}

static void
tell_missing(struct finding *finding, const struct history *h, const struct set_element *element)
{
	const struct op *read = op_partner(h, element->last_absent), *add = find_add(h, element->value);
	const struct op *known = add != NULL && add->type == OP_OK && add < element->last_absent ? add : element->known;
	const char *name = words_value(finding->arena, element->value), *node = evidence_node(read);
	const char *how = is_add(known) ? "acknowledged" : "read once";

	finding_op(finding, add);
	finding_subject(finding, element->value);
	if (add != NULL)
		finding->followed = (struct finding_followed){.value = element->value, .write = add, .read = read};
	finding->seen_says_all = true;
	finding_printf(finding, title,
	    SENTENCE("missing-value value how node", "Value %s was %s, but is missing at %s"), name, how, node);
	finding->promised = "Every acknowledged value eventually appears in every node's reads.";
	finding_printf(finding, seen,
	    SENTENCE(
		"missing-value-seen value how read node row", "Value %s was %s%s, but the %s read at %s lacks it%s."),
	    name, how, finding_cite(finding, known), read->final ? "final" : "last successful", node,
	    finding_cite_wrong(finding, read));
	if (element->value->type == VALUE_INT &&
	    evidence_occurrences(read->value, value_string(finding->arena, name)) > 0)
		add_spelling(finding, name);
	for (const struct op *op = element->last_absent; read->node != NULL && op > known; op--)
		if (evidence_is_ok(op, "read") && strcmp(evidence_node(op), node) == 0 &&
		    evidence_occurrences(op->value, element->value) > 0) {
			finding_printf(finding, seen,
			    SENTENCE("missing-value-earlier before node row", "%s An earlier read at %s had it%s."),
			    finding->seen, node, finding_cite(finding, op));
			return;
		}
}

static bool
find_missing(struct finding *finding, const struct evidence *evidence, const struct set_elements *set)
{
	const struct value *result = value_get(evidence->results, "workload"),
			   *behind = value_get(result, "eddy/left-behind");
	const struct value *lost = behind != NULL ? behind : value_get(result, "lost");
	const size_t number = value_table_find(&set->table, evidence_item(lost, 0));
	const struct set_element *element = number != VALUE_TABLE_NONE ? &set->elements[number] : NULL;
	const struct op **reads, *failed, *add;

	if (evidence_length(lost) == 0 || element == NULL || element->known == NULL || element->last_absent == NULL ||
	    element->last_absent->pair < 0)
		return false;
	reads = last_reads(finding->arena, evidence->history);
	if ((failed = failed_last_read(reads, evidence_node(element->last_absent))) != NULL) {
		finding_final_failure(finding, evidence, failed,
		    arena_printf(finding->arena,
			SENTENCE("set-no-final-read count what",
			    "No final read succeeded, so the checker counts %s as lost that earlier reads lacked. "
			    "That does not show that the nodes lost %s."),
			words_count(finding->arena, lost->count, "value"), lost->count == 1 ? "it" : "them"));
		return true;
	}
	tell_missing(finding, evidence->history, element);
	tell_extent(finding, evidence->history, reads);
	for (const struct op **read = reads; *read != NULL; read++)
		if ((*read)->final && (*read)->type == OP_OK && op_partner(evidence->history, *read) > element->known &&
		    evidence_occurrences((*read)->value, element->value) == 0)
			finding_alike(finding, evidence->history, *read);
	add = find_add(evidence->history, element->value);
	if (add != NULL && add->type == OP_OK && finding_is_late(finding, evidence))
		finding_printf(finding, title,
		    SENTENCE("late-value value node", "Value %s was acknowledged, but is late at %s"),
		    words_value(finding->arena, element->value), evidence_node(element->last_absent));
	return true;
}

/* ---- an element too many ---------------------------------------------------------------- */

static bool
find_repeated(struct finding *finding, const struct history *h, const struct set_element *element)
{
	const struct op *read = element->multiplicity > 1 ? find_read(h, element->value, 2) : NULL;
	const char *name;

	if (read == NULL)
		return false;
	name = words_value(finding->arena, element->value);
	finding_op(finding, find_add(h, element->value));
	finding_subject(finding, element->value);
	object_to_reads(finding, h, element->value, 2);
	finding_printf(finding, title, "A read returned %s more than once", name);
	finding->seen_says_all = true;
	finding->promised = "A read returns each value once.";
	finding_printf(finding, seen,
	    SENTENCE(
		"set-repeats node read value count", "A read at %s returned %s%s. Value %s appears in it %zu times."),
	    evidence_node(read), words_value(finding->arena, read->value), finding_cite_wrong(finding, read), name,
	    evidence_occurrences(read->value, element->value));
	return true;
}

static bool
find_invented(struct finding *finding, const struct history *h, const struct set_element *element)
{
	const bool was_read = !element->added || element->last_present != NULL;
	const struct op *read = element->tries == 0 && was_read ? find_read(h, element->value, 1) : NULL, *add;
	const char *name;

	if (read == NULL)
		return false;
	name = words_value(finding->arena, element->value);
	finding_subject(finding, element->value);
	object_to_reads(finding, h, element->value, 1);
	finding->seen_says_all = true;
	finding->promised = "A read returns only values that clients have added.";
	if ((add = find_add(h, element->value)) != NULL) {
		finding_printf(finding, title, "Value %s was refused, but a read returned it", name);
		finding_printf(finding, seen, "The %s of %s got a definite error%s, but a read at %s returned it%s.",
		    add->f, name, finding_cite(finding, add), evidence_node(read), finding_cite_wrong(finding, read));
	} else {
		finding->followed = (struct finding_followed){.value = element->value, .read = read};
		finding_printf(finding, title, "A read returned %s, which no client added", name);
		finding_printf(finding, seen,
		    SENTENCE("set-never-sent node read value", "A read at %s returned %s%s, but no client sent %s."),
		    evidence_node(read), words_value(finding->arena, read->value), finding_cite_wrong(finding, read),
		    name);
		if (element->value->type == VALUE_STRING) {
			const char *error;
			const int64_t number = strtonum(element->value->text, INT64_MIN, INT64_MAX, &error);

			if (error == NULL && find_add(h, value_int(finding->arena, number)) != NULL)
				add_spelling(finding, element->value->text);
		}
	}
	return true;
}

/* ---- the findings ----------------------------------------------------------------------- */

bool
finding_of_set(struct finding *finding, const struct evidence *evidence)
{
	const struct history *h = evidence->history;
	struct set_elements set = {.arena = finding->arena, .add = name_of_add(h)};
	bool found = false;

	if (set_elements_scan(&set, h)) {
		found = find_missing(finding, evidence, &set);
		for (size_t i = 0; !found && i < set.table.count; i++)
			found =
			    find_repeated(finding, h, &set.elements[i]) || find_invented(finding, h, &set.elements[i]);
	}
	set_elements_free(&set);
	return found;
}

/* ---- a valid run ------------------------------------------------------------------------ */

static int
by_lack(const void *a, const void *b)
{
	const struct spreading *x = a, *y = b;

	if (x->lacked_ms != y->lacked_ms)
		return (x->lacked_ms > y->lacked_ms) - (x->lacked_ms < y->lacked_ms);
	return (x->write > y->write) - (x->write < y->write);
}

/* Adds either the values that have spread, or the others. */
static void
add_spreadings(struct spreadings *all, const struct history *h, const struct set_elements *set, bool are_complete)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const size_t number =
		    is_add(op) && op->type == OP_INVOKE ? value_table_find(&set->table, op->value) : VALUE_TABLE_NONE;
		const struct set_element *element = number != VALUE_TABLE_NONE ? &set->elements[number] : NULL;

		if (element != NULL && set_element_is_stable(element) == are_complete)
			all->items[all->count++] = (struct spreading){op->value, op, element->last_absent,
			    are_complete ? set_latency_ms(element->known, element->last_absent) : 0};
	}
}

struct spreadings
spreads_of_set(struct arena *arena, const struct history *h)
{
	struct set_elements set = {.arena = arena, .add = name_of_add(h)};
	struct spreadings all = {.items = arena_alloc(arena, h->count * sizeof(*all.items))};

	if (set_elements_scan(&set, h)) {
		add_spreadings(&all, h, &set, true);
		all.complete = all.count;
		add_spreadings(&all, h, &set, false);
	}
	set_elements_free(&set);
	if (all.complete > 1)
		qsort(all.items, all.complete, sizeof(*all.items), by_lack);
	return all;
}

const char *
measures_of_set(struct arena *arena, const struct value *result)
{
	const struct value *latencies = value_get(result, "stable-latencies");
	const struct value *median = value_find(latencies, value_real(arena, 0.5));
	const struct value *longest = value_find(latencies, value_int(arena, 1));

	if (median == NULL || longest == NULL)
		return NULL;
	return arena_printf(arena, "A value took a median of %s ms to appear in all reads, and at most %s ms.",
	    words_value(arena, median), words_value(arena, longest));
}
