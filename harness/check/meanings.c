/* The names that several checkers use, and what they mean. Names that belong together have the same wording. */
#include "meanings.h"

#include <string.h>

#include "harness/value/excerpt.h"

#define VALUE_MAX_BYTES 100 /* longer values in an example are shortened */

static const struct meaning shared[] = {
    /* Keys of the workloads' results. */
    {"acceptable", "The ranges of sums that a counter may have in the end."},
    {"also-not", "Stronger consistency models, which the history therefore violates too."},
    {"anomalies", "For each anomaly, the transactions that show it."},
    {"anomaly-types", "The names of all anomalies that were found and that the consistency model forbids."},
    {"attempt-count", "How many elements clients tried to add."},
    {"bad-error-types", "The names of all errors that were found and are not allowed."},
    {"duplicated", "Values that were returned more than once, although each may be returned only once."},
    {"duplicated-count", "How many values were returned more than once."},
    {"eddy/duplicated", "Elements that a single read returned more than once, and how often."},
    {"eddy/duplicated-count", "How many elements a single read returned more than once."},
    {"eddy/explanation", "What is wrong, in words."},
    {"eddy/findings", "What eddy has found beyond Jepsen's checker, each with its kind."},
    {"eddy/late", "When all nodes had caught up after the test, in nanoseconds."},
    {"eddy/left-behind", "Elements that a final read lacks, although another one returned them."},
    {"eddy/overlooked", "A broken promise that Jepsen's checker overlooks, reported next to Jepsen's verdict."},
    {"eddy/unused", "Fields of operations that no checker has read."},
    {"eddy/unanswered", "The first time-out of an operation that no fault explains."},
    {"eddy/warned", "The warnings that --fail-on can explain, each with its kind and its witnesses."},
    {"eddy/warning", "Warnings about things that the verdict does not show."},
    {"eddy/warning-kinds", "The kind of each line of that warning, if it has one."},
    {"error", "Why the history could not be judged."},
    {"errors", "Operations with a result that is not possible."},
    {"failures", "Keys whose operations fit no order in which each takes effect at one moment."},
    {"final-reads", "What each client read in the end."},
    {"lost", "Elements that were acknowledged or read, but are missing from all later reads."},
    {"lost-count", "How many elements were lost."},
    {"lost-latencies", "How long lost elements could be read, in ms, as quantiles."},
    {"never-read", "Elements that no read returned, and that no read had to return."},
    {"never-read-count", "How many elements were never read."},
    {"not", "The weakest consistency models that the history violates."},
    {"results", "The result of each key."},
    {"stable-count", "How many elements were in every read from some moment on."},
    {"stable-latencies", "How long it took until every read returned an element, in ms, as quantiles."},
    {"stale", "Elements that some reads missed after they had been acknowledged, but that later reads returned."},
    {"stale-count", "How many elements were missed for a while."},
    {"valid?", "The verdict: true, false, or :unknown if the history is inconclusive."},
    {"worst-stale", "The elements that took longest to appear in every read."},

    /* Anomalies of transactions that need no cycle. */
    {"G1a", "An operation read what a failed one had written (aborted read)."},
    {"G1b", "A transaction read a value that the writing transaction replaced before it ended (intermediate read)."},
    {"cyclic-versions", "The values of a key replaced each other in a cycle, so their order makes no sense."},
    {"dirty-update", "A successful transaction changed a value that a failed one had written."},
    {"duplicate-elements", "An element appears twice in a list, although it was appended only once."},
    {"future-read", "A transaction read an element before it appended the element itself."},
    {"incompatible-order", "Two reads of a list contradict each other."},
    {"internal", "A transaction contradicts itself: it did not read what it had written or read before."},
    {"lost-update",
	"Several transactions read the same value and replaced it, so all but one of the updates were lost."},
    {"predicate-read-miss", "A query did not return an item that matches it."},

    /* Cycles: no order of the transactions explains what they read and wrote. */
    {"G0", "Transactions replaced each other's writes in a cycle, so each came before the other (dirty write)."},
    {"G0-process", "Writes took effect in an order that contradicts a client's own order."},
    {"G0-realtime", "Writes took effect in an order that contradicts real time."},
    {"G1", "A transaction read aborted, intermediate or circular data (G1a, G1b or G1c)."},
    {"G1-process", "The same as G1, or a contradiction between reads and a client's own order."},
    {"G1-realtime", "The same as G1, or a contradiction between reads and real time."},
    {"G1c", "Operations saw each other's writes in a cycle, so each came before the other."},
    {"G1c-process", "An operation read what was written only later in a client's own order."},
    {"G1c-realtime", "An operation read what was written only later in real time."},
    {"G-single", "A transaction saw some effects of another one, but missed others (read skew)."},
    {"G-single-process", "A transaction missed a write that came before it in a client's own order."},
    {"G-single-realtime", "A transaction missed a write that came before it in real time (stale read)."},
    {"G-single-item", "A transaction saw some effects of another one, but missed others (read skew)."},
    {"G-single-item-process", "A transaction missed a write that came before it in a client's own order."},
    {"G-single-item-realtime", "A transaction missed a write that came before it in real time (stale read)."},
    {"G-nonadjacent", "Transactions saw the same writes in different orders (long fork)."},
    {"G-nonadjacent-process", "Transactions saw writes in orders that contradict a client's own order."},
    {"G-nonadjacent-realtime", "Transactions saw writes in orders that contradict real time."},
    {"G-nonadjacent-item", "Transactions saw the same writes in different orders (long fork)."},
    {"G-nonadjacent-item-process", "Transactions saw writes in orders that contradict a client's own order."},
    {"G-nonadjacent-item-realtime", "Transactions saw writes in orders that contradict real time."},
    {"G2", "Transactions missed each other's writes, so each came before the other (write skew)."},
    {"G2-process", "Transactions missed writes in a way that no order explains once each client's own order is taken "
		   "into account."},
    {"G2-realtime", "Transactions missed writes in a way that no order explains once real time is taken into account."},
    {"G2-item", "Transactions missed each other's writes, so each came before the other (write skew)."},
    {"G2-item-process", "Transactions missed writes in a way that no order explains once each client's own order is "
			"taken into account."},
    {"G2-item-realtime",
	"Transactions missed writes in a way that no order explains once real time is taken into account."},
    {"write-skew", "Two transactions read the same data and wrote different keys, and neither saw the other's write."},

    /* Anomalies that weaker models than serializability forbid. */
    {"G-MSR", "The reads of a transaction do not come from snapshots that only move forward."},
    {"G-SI", "The transactions do not behave as if each had read from one snapshot."},
    {"G-SIb", "The snapshot of a transaction lacks a write that it must contain (missed effects)."},
    {"GSI", "The transactions do not behave as if each had read from one snapshot."},
    {"GSIa",
	"A transaction saw a write from a transaction that had not ended when its snapshot was taken (interference)."},
    {"GSIb", "The snapshot of a transaction lacks a write that it must contain (missed effects)."},
    {"G-cursor", "Two transactions read an item through a cursor and both replaced it, so an update was lost."},
    {"G-monotonic", "A transaction saw a write of another one, and then read a state from before that write."},
    {"G-update", "A transaction read a state that no order of the writing transactions can produce."},

    /* Cycles that are known to exist, but were not found one by one. */
    {"PL-1-cycle-exists", "Some cycle of transactions rules out read-uncommitted."},
    {"PL-2-cycle-exists", "Some cycle of transactions rules out read-committed."},
    {"PL-2.99-cycle-exists", "Some cycle of transactions rules out repeatable-read."},
    {"PL-3-cycle-exists", "Some cycle of transactions rules out serializable."},
    {"PL-SI-cycle-exists", "Some cycle of transactions rules out snapshot-isolation."},
    {"PL-SS-cycle-exists", "Some cycle of transactions rules out strong-serializable."},
    {"strong-PL-1-cycle-exists", "Some cycle of transactions rules out strong-read-uncommitted."},
    {"strong-PL-2-cycle-exists", "Some cycle of transactions rules out strong-read-committed."},
    {"strong-session-PL-1-cycle-exists", "Some cycle of transactions rules out strong-session-read-uncommitted."},
    {"strong-session-PL-2-cycle-exists", "Some cycle of transactions rules out strong-session-read-committed."},
    {"strong-session-serializable-cycle-exists", "Some cycle of transactions rules out strong-session-serializable."},
    {"strong-session-snapshot-isolation-cycle-exists",
	"Some cycle of transactions rules out strong-session-snapshot-isolation."},
    {"strong-snapshot-isolation-cycle-exists", "Some cycle of transactions rules out strong-snapshot-isolation."},

    /* Errors of nodes that do too little. */
    {"always-refused", "One kind of operation kept failing, and no fault explains it."},
    {"invented-read", "A read returned a value that nobody had written."},
    {"own-write-unseen", "A client did not see its own write."},
    {"refused-request", "Valid requests were refused, and no fault explains it."},
    {"unseen-write", "A write was still not seen after the nodes had a long time to catch up."},

    /* Reasons why there is no verdict. */
    {"cycle-search-timeout", "The search for cycles reached its limit, so there may be more anomalies."},
    {"empty-transaction-graph", "No transaction depends on another one, so the history proves nothing."},

    /* Consistency models. */
    {"1SR", "One-copy serializable: replicas behave like a single copy on which transactions run one after the other."},
    {"PRAM", "All clients see the writes of one client in the order in which it made them."},
    {"causal", "If one operation may have influenced another, all clients see them in this order."},
    {"causal-cerone",
	"Read atomic; and if a transaction sees another one, it also sees everything that the other one saw."},
    {"consistent-view",
	"A transaction that sees another one also sees everything that the other one wrote or had seen."},
    {"cursor-stability", "Read committed; and no update made through a cursor is lost."},
    {"forward-consistent-view",
	"Consistent view; and a transaction misses nothing that was committed before it began."},
    {"linearizable", "Each operation on a single object takes effect at one moment between its start and its end."},
    {"monotonic-atomic-view", "Once a transaction has seen one effect of another one, it sees all of them."},
    {"monotonic-reads", "A client never reads an older state than it has read before."},
    {"monotonic-snapshot-read", "Each read of a transaction comes from a snapshot, and these never go back."},
    {"monotonic-view", "Read committed; and within a transaction, no read returns an older state than the one before."},
    {"monotonic-writes", "The writes of a client take effect everywhere in the order in which it made them."},
    {"parallel-snapshot-isolation",
	"Like snapshot isolation, but replicas may apply independent transactions in different orders."},
    {"prefix", "Each transaction sees a prefix of a single order of all transactions."},
    {"read-atomic", "A transaction sees all effects of another one or none."},
    {"read-committed", "A transaction sees only the final writes of successful transactions."},
    {"read-uncommitted", "Transactions do not mix their writes: all keys agree on the order in which they wrote."},
    {"read-your-writes", "A client sees everything that it has written itself."},
    {"repeatable-read", "Serializable for single keys, but not for queries that search for items."},
    {"sequential",
	"All operations take effect one after the other, in an order that agrees with each client's own order."},
    {"serializable", "Transactions behave as if they had run one after the other, in any order."},
    {"session-serializable", "One-copy serializable, in an order that agrees with each client's own order."},
    {"snapshot-isolation",
	"Each transaction reads from one snapshot, and fails if a key that it writes was changed since then."},
    {"strong-read-committed", "Read committed, in an order that agrees with real time."},
    {"strong-read-uncommitted", "Read uncommitted, in an order that agrees with real time."},
    {"strong-serializable", "Strict serializable: as serializable, and in an order that agrees with real time."},
    {"strong-session-read-committed", "Read committed, in an order that agrees with each client's own order."},
    {"strong-session-read-uncommitted", "Read uncommitted, in an order that agrees with each client's own order."},
    {"strong-session-serializable", "Serializable, in an order that agrees with each client's own order."},
    {"strong-session-snapshot-isolation", "Snapshot isolation, in an order that agrees with each client's own order."},
    {"strong-snapshot-isolation", "Snapshot isolation, in an order that agrees with real time."},
    {"update-atomic", "Read atomic; and if two transactions change the same key, one of them sees the other."},
    {"update-serializable",
	"Transactions that write are serializable, and all others read a state that these can produce."},
    {"view-serializable", "All reads return what they would return if transactions had run one after the other."},
    {"writes-follow-reads", "If a client read a value and then wrote, nobody sees its write without that value."},
    {0},
};

static const char *
find(const struct meaning *table, const char *name)
{
	for (const struct meaning *row = table; row != NULL && row->name != NULL; row++)
		if (strcmp(row->name, name) == 0)
			return row->text;
	return NULL;
}

const char *
meaning_of(const struct meaning *own, const char *name)
{
	const char *text = find(own, name);

	return text != NULL ? text : find(shared, name);
}

/* ---- results --------------------------------------------------------------------------------------- */

void
meanings_add(struct arena *arena, struct value *lines, const struct meaning *own, const char *name)
{
	const char *meaning = meaning_of(own, name);

	if (meaning != NULL)
		value_push(arena, lines, value_printf(arena, "%s: %s", name, meaning));
}

/* Writes a value of an example. Returns false if it is not an operation, or a sequence of operations. */
static bool
write_ops(struct buffer *text, const struct value *value)
{
	if (value_is_sequence(value) && value->count > 0 && value->items[0]->type == VALUE_TAGGED) {
		for (size_t i = 0; i < value->count; i++) {
			buffer_append_string(text, i > 0 ? " and " : "");
			if (!write_ops(text, value->items[i]))
				edn_write(text, value->items[i]);
		}
		return true;
	}
	if (value->type != VALUE_TAGGED || value_get(value->items[0], "index") == NULL)
		return false;
	buffer_append_string(text, "operation ");
	edn_write(text, value_get(value->items[0], "index"));
	return true;
}

void
meanings_add_example(struct arena *arena, struct value *lines, const struct value *errors)
{
	struct buffer text = {0};
	const struct value *map;
	const char *key;

	if (!value_is_sequence(errors) || errors->count == 0 || errors->items[0]->type != VALUE_MAP ||
	    value_get(errors->items[0], "type") != NULL)
		return;
	map = errors->items[0];
	if (value_get(map, "seen") != NULL) {
		value_push(arena, lines, value_printf(arena, "  for example: %s", value_get(map, "seen")->text));
		return;
	}
	buffer_append_string(&text, "  for example");
	for (size_t i = 0; i < map->count; i += 2) {
		key = map->items[i]->text;
		buffer_append_string(&text, i > 0 ? ", " : ": ");
		if (strcmp(key, "op") != 0 && strcmp(key, "ops") != 0)
			buffer_printf(&text, "%s ", key);
		if (!write_ops(&text, map->items[i + 1]))
			excerpt_edn(&text, map->items[i + 1], VALUE_MAX_BYTES);
	}
	value_push(arena, lines, value_string_n(arena, text.bytes, text.length));
	buffer_free(&text);
}

const struct value *
meanings_of_result(struct arena *arena, const struct meaning *own, const struct value *result)
{
	static const char *const lists_of_names[] = {"anomaly-types", "bad-error-types"};
	static const char *const problems[] = {"lost", "duplicated", "errors"};
	struct value *lines = value_collection(arena, VALUE_VECTOR);
	const struct value *found;
	size_t i, k;

	for (i = 0; i < sizeof(lists_of_names) / sizeof(lists_of_names[0]); i++) {
		found = value_get(result, lists_of_names[i]);
		for (k = 0; found != NULL && k < found->count; k++) {
			meanings_add(arena, lines, own, found->items[k]->text);
			meanings_add_example(arena, lines, value_get(value_get(result, found->items[k]->text), "errs"));
		}
	}
	for (i = 0; i < sizeof(problems) / sizeof(problems[0]); i++) {
		found = value_get(result, problems[i]);
		if (found != NULL && found->type != VALUE_NIL && found->count > 0)
			meanings_add(arena, lines, own, problems[i]);
	}
	return lines->count > 0 ? lines : NULL;
}
