/* A table of names and what they mean. Names that belong together have the same wording. */
#include "meanings.h"

#include <string.h>

#include "harness/value/excerpt.h"

#define VALUE_MAX_BYTES 100 /* longer values in an example are shortened */

static const struct {
	const char *name, *meaning;
} meanings[] = {
    /* Keys of the workloads' results. */
    {"acceptable", "The ranges of sums that a counter may have in the end."},
    {"acknowledged-count", "How many ids the nodes gave out."},
    {"also-not", "Stronger consistency models, which the history therefore cannot have either."},
    {"anomalies", "For each anomaly, the transactions that show it."},
    {"anomaly-types", "The names of all anomalies that were found and that the consistency model forbids."},
    {"attempt-count", "How many elements clients tried to add."},
    {"attempted-count", "How many ids clients asked for."},
    {"bad-error-types", "The names of all errors that were found and are not allowed."},
    {"duplicated", "Values that were returned more than once, although each may be returned only once."},
    {"duplicated-count", "How many values were returned more than once."},
    {"eddy/duplicated", "Elements that a single read returned more than once, and how often."},
    {"eddy/duplicated-count", "How many elements a single read returned more than once."},
    {"eddy/explanation", "What is wrong, in words."},
    {"eddy/warning", "What the verdict does not tell."},
    {"error", "Why the history could not be judged."},
    {"error-types", "The names of all errors that were found, whether they are allowed or not."},
    {"errors", "Operations with a result that is not possible."},
    {"failures", "Keys whose operations fit no order in which each takes effect at one moment."},
    {"final-reads", "What each client read in the end."},
    {"info-txn-causes", "The errors that left the outcome of operations open."},
    {"loose-count", "How many transfers of a bank were not tried in every order, since too many were open."},
    {"lost", "Elements that were acknowledged, or read once, and that are missing in all later reads."},
    {"lost-count", "How many elements were lost."},
    {"lost-latencies", "How long lost elements could be read, in ms, as quantiles."},
    {"never-read", "Elements that no read returned, and that no read had to return."},
    {"never-read-count", "How many elements were never read."},
    {"not", "The weakest consistency models that the history cannot have."},
    {"range", "The smallest and the largest id."},
    {"results", "The result of each key."},
    {"stable-count", "How many elements were in every read from some moment on."},
    {"stable-latencies", "How long it took until every read returned an element, in ms, as quantiles."},
    {"stale", "Elements that some reads missed after they had been acknowledged, but that later reads returned."},
    {"stale-count", "How many elements were missed for a while."},
    {"valid?", "The verdict: true, false, or :unknown if the history does not tell."},
    {"worst-realtime-lag", "The oldest data that a client got: how many seconds old it was, when, and of which key."},
    {"worst-stale", "The elements that took longest until every read returned them."},

    /* Ids that must be in order. */
    {"unordered-ids", "An id is not greater than one that was answered long enough before."},

    /* Sets from which elements can be removed. */
    {"element-count", "How many elements clients added, removed or read."},
    {"missing-element",
	"A final read lacks an element that was added, with an acknowledgement, after every remove of it had ended."},
    {"must-be-gone-count", "How many elements no final read may return."},
    {"must-be-there-count", "How many elements every final read must return."},
    {"removed-element",
	"A final read returned an element although each node that had added it removed it later, or nobody added it."},
    {"unequal-reads", "Final reads returned different elements."},

    /* Registers that must agree in the end. */
    {"diverged", "Final reads of a key returned different values."},
    {"key-count", "How many keys clients read or wrote."},
    {"overwritten-value",
	"A final read returned what had been overwritten. A client had read it before it wrote, or it is nil."},
    {"unwritten-value", "A final read returned a value that nobody had written, or whose write had been refused."},

    /* Banks. */
    {"negative-value", "An account was overdrawn."},
    {"read-count", "How many reads were judged."},
    {"snapshot-count", "How many snapshots were judged."},
    {"under-way-count", "How many snapshots found money under way."},
    {"wrong-balance", "A final balance does not follow from the transfers."},
    {"wrong-snapshot", "The balances of a snapshot and its money under way do not add up to the total."},
    {"wrong-total", "The balances of a read do not add up to the total."},

    /* Posts that answer each other. */
    {"early-answer", "A read returned a post before one that it answers, or without it."},
    {"forgotten-post", "A read lacks a post that the same client had read before."},
    {"lost-post", "A final read lacks a post that was acknowledged."},
    {"other-order", "Two reads returned posts in different orders, or one left out what the other began with."},
    {"post-count", "How many posts there were."},
    {"repeated-post", "A read returned a post more than once."},
    {"unasked-post", "A read returned a post that nobody had asked for, or that had been refused."},

    /* Errors of locks. */
    {"claim-count", "How often a client got the lock."},
    {"old-token", "An acquire was asked after another one was answered, and got no greater token."},
    {"overlap", "Two clients held the lock at the same time."},
    {"stale-write", "A write was acknowledged, although one with a greater token had been acknowledged before."},
    {"write-count", "How many writes were acknowledged."},

    /* Elections. */
    {"absent-leader", "In the end a node was named as the leader that did not name one itself."},
    {"no-leader", "In the end a node did not say who leads."},
    {"other-leader", "In the end nodes named different leaders, or changed their minds."},
    {"term-count", "How many terms clients were told of."},
    {"two-leaders", "Two nodes were named as the leader of the same term."},

    /* Members, in quiet stretches. */
    {"dead-member", "A node was named as alive that had been dead for 10 s or more."},
    {"judged-count", "How many requests could be judged, since no fault had begun or ended for 10 s."},
    {"missing-member", "A node that was alive was not named."},
    {"no-answer", "A node that was alive did not say who else is."},
    {"unknown-member", "A node was named that is not in the cluster."},

    /* Rate limits. */
    {"needless-refusal", "A take was not granted, although no fault stood in the way and demand had been low for 2 s."},
    {"over-limit", "Within some window, more tokens were granted than the burst and the rate allow."},
    {"steady-count", "How many takes had to be granted, since there was no fault and demand had been low for 2 s."},

    /* Caches. */
    {"eager-probe", "A node sent a silent service more than one request a second."},
    {"hidden-key", "A get found no value, although the key had had one for more than 2 s."},
    {"invented-value", "A get returned a value that nobody had put, or whose put was refused."},
    {"probe-count", "How many requests went to a silent service from nodes that could know of its silence."},
    {"stale-value", "A get returned a value that had been replaced more than 2 s before."},
    {"wrong-error", "A get was refused with another error than 11."},

    /* Anomalies of logs. */
    {"duplicate", "A message is at several offsets of a log."},
    {"inconsistent-offsets", "Several messages are at the same offset of a log."},
    {"int-nonmonotonic-poll", "A single poll returned messages out of order, or a message twice."},
    {"int-nonmonotonic-send", "A transaction sent messages, and a later one got a lower offset."},
    {"int-poll-skip", "A single poll left out a message between two that it returned."},
    {"int-send-skip", "Between the messages of a transaction, there is one of another transaction. This is allowed."},
    {"lost-write", "A message was acknowledged, and clients read later ones of the same log, but nobody ever read it."},
    {"nonmonotonic-poll", "A client went back in a log: it polled a message again, or an earlier one."},
    {"nonmonotonic-send", "A client sent two messages one after the other, and the second one got a lower offset."},
    {"poll-skip", "A client left out a message between one poll and the next."},
    {"precommitted-read", "A transaction polled a message that it had sent itself and not committed yet."},
    {"unseen", "Messages that were acknowledged, but that nobody ever read."},

    /* Anomalies of transactions that need no cycle. */
    {"G1a", "An operation read what a failed one had written (aborted read)."},
    {"G1b", "A transaction read a value that the writing transaction replaced before it ended (intermediate read)."},
    {"cyclic-versions", "The values of a key replaced each other in a circle, so their order makes no sense."},
    {"dirty-update", "A successful transaction changed a value that a failed one had written."},
    {"duplicate-elements", "A list has an element twice that was appended only once."},
    {"future-read", "A transaction read an element before it appended the element itself."},
    {"incompatible-order", "Two reads of a list returned its elements in different orders."},
    {"internal", "A transaction contradicts itself: it did not read what it had written or read before."},
    {"lost-update",
	"Several transactions read the same value and replaced it, so all but one of the updates were lost."},
    {"predicate-read-miss", "A query did not return an item that matches it."},

    /* Cycles: no order of the transactions explains what they read and wrote. */
    {"G0", "Transactions replaced each other's writes in a circle, so each came before the other (dirty write)."},
    {"G0-process", "Writes took effect in an order that contradicts the order within a client."},
    {"G0-realtime", "Writes took effect in an order that contradicts real time."},
    {"G1", "A transaction read aborted, intermediate or circular data (G1a, G1b or G1c)."},
    {"G1-process", "The same as G1, or a contradiction between reads and the order within a client."},
    {"G1-realtime", "The same as G1, or a contradiction between reads and real time."},
    {"G1c", "Operations saw each other's writes in a circle, so each came before the other."},
    {"G1c-process", "An operation read what was written only later, judging by the order within a client."},
    {"G1c-realtime", "An operation read what was written only later in real time."},
    {"G-single", "A transaction saw some effects of another one, but missed others (read skew)."},
    {"G-single-process", "A transaction missed a write that came before it, judging by the order within a client."},
    {"G-single-realtime", "A transaction missed a write that came before it in real time (stale read)."},
    {"G-single-item", "A transaction saw some effects of another one, but missed others (read skew)."},
    {"G-single-item-process",
	"A transaction missed a write that came before it, judging by the order within a client."},
    {"G-single-item-realtime", "A transaction missed a write that came before it in real time (stale read)."},
    {"G-nonadjacent", "Transactions saw the same writes in different orders (long fork)."},
    {"G-nonadjacent-process", "Transactions saw writes in orders that contradict the order within a client."},
    {"G-nonadjacent-realtime", "Transactions saw writes in orders that contradict real time."},
    {"G-nonadjacent-item", "Transactions saw the same writes in different orders (long fork)."},
    {"G-nonadjacent-item-process", "Transactions saw writes in orders that contradict the order within a client."},
    {"G-nonadjacent-item-realtime", "Transactions saw writes in orders that contradict real time."},
    {"G2", "Transactions missed each other's writes, so each came before the other (write skew)."},
    {"G2-process", "Transactions missed writes in a way that no order explains if the order within a client counts."},
    {"G2-realtime", "Transactions missed writes in a way that no order explains if real time counts."},
    {"G2-item", "Transactions missed each other's writes, so each came before the other (write skew)."},
    {"G2-item-process",
	"Transactions missed writes in a way that no order explains if the order within a client counts."},
    {"G2-item-realtime", "Transactions missed writes in a way that no order explains if real time counts."},
    {"write-skew", "Two transactions read the same data and wrote different keys, and neither saw the other's write."},

    /* Anomalies that weaker models than serializability forbid. */
    {"G-MSR", "The reads of a transaction do not come from snapshots that only move forward."},
    {"G-SI", "The transactions do not behave as if each had read from one snapshot."},
    {"G-SIb", "The snapshot of a transaction lacks a write that it must contain (missed effects)."},
    {"GSI", "The transactions do not behave as if each had read from one snapshot."},
    {"GSIa", "A transaction saw a write of one that had not ended when its snapshot was taken (interference)."},
    {"GSIb", "The snapshot of a transaction lacks a write that it must contain (missed effects)."},
    {"G-cursor", "Two transactions read an item through a cursor and both replaced it, so an update was lost."},
    {"G-monotonic", "A transaction saw a write of another one, and then read a state from before that write."},
    {"G-update", "A transaction read a state that no order of the transactions that wrote can produce."},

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
    {"always-refused", "One kind of operation kept failing without any fault."},
    {"changing-leader", "A majority did not keep to one leader."},
    {"kept-element", "A remove left an add that its node had shown."},
    {"dead-leader", "A majority did not replace a leader that it had lost."},
    {"falling-term", "A client was told of an earlier term than before."},
    {"false-refusal", "A transfer was refused for lack of money that was there."},
    {"free-lock-refused", "A free lock was not granted."},
    {"holder-refused", "The holder of the lock could not write, or not release it."},
    {"impossible-balance", "A balance does not follow from the transfers."},
    {"invented-read", "A read returned a value that nobody had written."},
    {"leaderless", "A majority found no leader."},
    {"lock-stuck", "Nobody got the lock for a long time, without any fault."},
    {"no-order", "The bank is not strict serializable."},
    {"own-write-unseen", "A client did not see its own write."},
    {"release-ignored", "Releases do not free the lock."},
    {"unseen-write", "A write was still not seen after a long time without faults."},
    {"unstored-value", "A put was acknowledged, but never reached the store."},

    /* Reasons why there is no verdict. */
    {"cycle-search-timeout", "The search for cycles took too long and was given up, so there may be more anomalies."},
    {"empty-transaction-graph",
	"No transaction depends on another one, so the history proves nothing. It may be too short."},

    /* Consistency models. */
    {"1SR", "One-copy serializable: replicas behave like a single copy on which transactions run one after the other."},
    {"PRAM", "All clients see the writes of one client in the order in which it made them."},
    {"causal", "If one operation may have influenced another, all clients see them in this order."},
    {"causal-cerone", "Read atomic; and if a transaction sees another one, it also sees all that the other one saw."},
    {"consistent-view",
	"A transaction that sees another one also sees everything that the other one wrote or had seen."},
    {"cursor-stability", "Read committed; and no update is lost that was made through a cursor."},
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
    {"prefix", "Each transaction sees a beginning of one order of all transactions."},
    {"read-atomic", "A transaction sees all effects of another one or none."},
    {"read-committed", "A transaction sees only what successful transactions left in the end."},
    {"read-uncommitted", "Transactions do not mix their writes: all keys agree on the order in which they wrote."},
    {"read-your-writes", "A client sees everything that it has written itself."},
    {"repeatable-read", "Serializable for single keys, but not for queries that search for items."},
    {"sequential", "All operations take effect one after the other, in the order within each client."},
    {"serializable", "Transactions behave as if they had run one after the other, in any order."},
    {"session-serializable", "One-copy serializable, in the order within each client."},
    {"snapshot-isolation",
	"Each transaction reads from one snapshot, and fails if a key that it writes was changed since then."},
    {"strong-read-committed", "Read committed, in an order that agrees with real time."},
    {"strong-read-uncommitted", "Read uncommitted, in an order that agrees with real time."},
    {"strong-serializable", "Strict serializable: as serializable, and in an order that agrees with real time."},
    {"strong-session-read-committed", "Read committed, in the order within each client."},
    {"strong-session-read-uncommitted", "Read uncommitted, in the order within each client."},
    {"strong-session-serializable", "Serializable, in the order within each client."},
    {"strong-session-snapshot-isolation", "Snapshot isolation, in the order within each client."},
    {"strong-snapshot-isolation", "Snapshot isolation, in an order that agrees with real time."},
    {"update-atomic", "Read atomic; and if two transactions change the same key, one of them sees the other."},
    {"update-serializable",
	"Transactions that write are serializable, and all others read a state that these can produce."},
    {"view-serializable", "All reads return what they would return if transactions had run one after the other."},
    {"writes-follow-reads", "If a client read a value and then wrote, nobody sees its write without that value."},
};

const char *
meaning_of(const char *name)
{
	for (size_t i = 0; i < sizeof(meanings) / sizeof(meanings[0]); i++)
		if (strcmp(meanings[i].name, name) == 0)
			return meanings[i].meaning;
	return NULL;
}

/* ---- results --------------------------------------------------------------------------------------- */

void
meanings_add(struct arena *arena, struct value *lines, const char *name)
{
	const char *meaning = meaning_of(name);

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
meanings_of_result(struct arena *arena, const struct value *result)
{
	static const char *const lists_of_names[] = {"anomaly-types", "bad-error-types"};
	static const char *const problems[] = {"lost", "duplicated", "errors"};
	struct value *lines = value_collection(arena, VALUE_VECTOR);
	const struct value *found;
	size_t i, k;

	for (i = 0; i < sizeof(lists_of_names) / sizeof(lists_of_names[0]); i++) {
		found = value_get(result, lists_of_names[i]);
		for (k = 0; found != NULL && k < found->count; k++) {
			meanings_add(arena, lines, found->items[k]->text);
			meanings_add_example(arena, lines, value_get(value_get(result, found->items[k]->text), "errs"));
		}
	}
	for (i = 0; i < sizeof(problems) / sizeof(problems[0]); i++) {
		found = value_get(result, problems[i]);
		if (found != NULL && found->type != VALUE_NIL && found->count > 0)
			meanings_add(arena, lines, problems[i]);
	}
	return lines->count > 0 ? lines : NULL;
}
