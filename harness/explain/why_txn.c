/* Why transactions are not isolated: the anomaly in Elle's terms, its meaning, and its cycle as a short story. */
#include <stdint.h>
#include <string.h>

#include "harness/check/elle/consistency.h"
#include "why.h"

static bool
is_list(const struct value *value)
{
	return value != NULL && (value->type == VALUE_LIST || value->type == VALUE_VECTOR);
}

/* The operations' requests and replies. */
static void
show_messages(struct story *story, const struct evidence *evidence)
{
	for (size_t i = 0; i < story->op_count; i++) {
		const struct exchange exchange = trace_exchange(evidence->trace, evidence->history, story->ops[i]);

		story_message(story, exchange.request);
		story_message(story, exchange.reply);
	}
}

/* ---- the story of a cycle ------------------------------------------------------------- */

/* Why the transaction with the number `from` has to come before `to`. */
static const char *
step_text(struct arena *arena, int from, int to, const struct value *step)
{
	const struct value *key = value_get(step, "key"), *value = value_get(step, "value"),
			   *next = value_get(step, "value'");
	const struct value *type = value_get(step, "type");
	const char *of = key != NULL ? story_value(arena, key) : "?";

	if (type == NULL || type->type != VALUE_KEYWORD)
		return "";
	if (strcmp(type->text, "realtime") == 0)
		return arena_printf(arena, "T%d ended before T%d began.", from, to);
	if (strcmp(type->text, "process") == 0)
		return arena_printf(arena, "one client ran T%d, and then T%d.", from, to);
	if (strcmp(type->text, "wr") == 0)
		return arena_printf(arena, "T%d read %s from key %s, which T%d wrote.", to,
		    value != NULL ? story_value(arena, value) : "a value", of, from);
	if (strcmp(type->text, "rw") == 0)
		return arena_printf(arena, "T%d read key %s without %s, which T%d wrote.", from, of,
		    next != NULL ? story_value(arena, next) : "the value", to);
	return arena_printf(arena, "T%d wrote %s to key %s, after what T%d wrote.", to,
	    next != NULL ? story_value(arena, next) : "a value", of, from);
}

/* A transaction has missed another one's write: messages show whether its node could know of that. */
static void
explain_miss(struct story *story, const struct evidence *evidence, const struct op *reader, const struct op *writer)
{
	if (writer->type == OP_OK && reader->pair >= 0 && writer->time <= evidence->history->ops[reader->pair].time)
		story_contact(story, evidence, writer, reader);
}

static void
tell_cycle(struct story *story, const struct evidence *evidence, const struct value *found)
{
	const struct value *cycle = value_get(found, "cycle"), *steps = value_get(found, "steps");
	int count = (int)cycle->count - 1; /* the last transaction is the first one again */

	for (int i = 0; i < count; i++)
		story_op(story, evidence_op(evidence, cycle->items[i]));
	if (!is_list(steps) || (int)steps->count < count || (int)story->op_count < count) {
		story_printf(story, seen, "%d transactions form a cycle. results.edn has them all.", count);
		return;
	}
	story_printf(story, seen, "%d transactions form a cycle: each must come before the next, and T%d before T1.",
	    count, count);
	for (int i = 0; i < count; i++)
		story_add(story, "T%d comes before T%d: %s", i + 1, (i + 1) % count + 1,
		    step_text(story->arena, i + 1, (i + 1) % count + 1, steps->items[i]));
	for (int i = 0; i < count; i++)
		if (value_is_keyword(value_get(steps->items[i], "type"), "rw")) {
			explain_miss(story, evidence, story->ops[i], story->ops[(i + 1) % count]);
			break;
		}
}

/* ---- other anomalies -------------------------------------------------------------------- */

/* The first transaction with such a step ("r" or "append") of that key and value. A read must have succeeded. */
static const struct op *
txn_with(const struct evidence *evidence, const char *f, const struct value *key, const struct value *value)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		const bool counts = strcmp(f, "r") == 0 ? op->type == OP_OK : op->type != OP_INVOKE;

		for (size_t k = 0; counts && op_is_client(op) && is_list(op->value) && k < op->value->count; k++) {
			const struct value *mop = op->value->items[k];

			if (is_list(mop) && mop->count > 2 && value_is_keyword(mop->items[0], f) &&
			    value_equal(mop->items[1], key) && value_equal(mop->items[2], value))
				return op;
		}
	}
	return NULL;
}

/* Adds the transaction that appended an element. Returns the element with its name: "5 (appended by T3)". */
static const char *
name_element(struct story *story, const struct evidence *evidence, const struct value *key, const struct value *element)
{
	const struct op *writer = txn_with(evidence, "append", key, element);
	const char *text = story_value(story->arena, element);

	story_op(story, writer);
	for (size_t i = 0; i < story->op_count; i++)
		if (story->ops[i] == writer)
			return arena_printf(story->arena, "%s (appended by T%zu)", text, i + 1);
	return text;
}

static void
explain_orders(
    struct story *story, const struct evidence *evidence, const struct value *key, const struct value *values)
{
	const struct value *a = values->items[0], *b = values->items[1];
	const char *one, *other;
	size_t same = 0;

	story_op(story, txn_with(evidence, "r", key, a));
	story_op(story, txn_with(evidence, "r", key, b));
	story_printf(story, seen, "Key %s was read as %s and as %s: neither is a prefix of the other.",
	    story_value(story->arena, key), story_value(story->arena, a), story_value(story->arena, b));
	if (!is_list(a) || !is_list(b))
		return;
	while (same < a->count && same < b->count && value_equal(a->items[same], b->items[same]))
		same++;
	if (same == a->count || same == b->count)
		return;
	one = name_element(story, evidence, key, a->items[same]);
	other = name_element(story, evidence, key, b->items[same]);
	story_add(story, "One list %s %s, and the other with %s.",
	    same == 0
		? "begins with"
		: arena_printf(story->arena, "goes on after %s with", story_value(story->arena, a->items[same - 1])),
	    one, other);
}

/* What a transaction should have read, as it is in results.edn: [... 2] is a list that ends in 2. */
static const char *
expected_text(struct arena *arena, const struct value *expected)
{
	struct value rest;

	if (!is_list(expected) || expected->count < 2 || expected->items[0]->type != VALUE_SYMBOL)
		return story_value(arena, expected);
	rest = *expected;
	rest.items++;
	rest.count--;
	return arena_printf(arena, "a list that ends with %s", story_value(arena, &rest));
}

static void
explain_txns(struct story *story, const struct evidence *evidence, const char *name, const struct value *found)
{
	struct arena *arena = story->arena;
	const struct value *mop = value_get(found, "mop"), *key = value_get(found, "key"),
			   *value = value_get(found, "value"), *values = value_get(found, "values"),
			   *expected = value_get(found, "expected"), *duplicates = value_get(found, "duplicates");
	const struct value *of = is_list(mop) && mop->count > 1 ? mop->items[1] : &value_nil;
	const char *read = is_list(mop) && mop->count > 2
			       ? arena_printf(arena, "T1 read %s from key %s.", story_value(arena, mop->items[2]),
				     story_value(arena, of))
			       : "";

	if (strcmp(name, "G1a") == 0)
		story_printf(story, seen,
		    "%s T2 wrote that, but was answered with an error: it must leave nothing behind.", read);
	else if (strcmp(name, "G1b") == 0)
		story_printf(
		    story, seen, "%s T2 wrote that, and then wrote to the key again: T1 saw half of it.", read);
	else if (strcmp(name, "internal") == 0 && expected != NULL)
		story_printf(story, seen, "%s After its own operations before that, it should have been %s.", read,
		    expected_text(arena, expected));
	else if (strcmp(name, "future-read") == 0 && value_get(found, "element") != NULL)
		story_printf(story, seen, "%s It appended %s only afterwards.", read,
		    story_value(arena, value_get(found, "element")));
	else if (strcmp(name, "duplicate-elements") == 0 && duplicates != NULL && duplicates->count > 1)
		story_printf(story, seen, "%s %s is there more than once, though it was appended once.", read,
		    story_value(arena, duplicates->items[0]));
	else if (strcmp(name, "lost-update") == 0 && key != NULL && value != NULL)
		story_printf(story, seen,
		    "Each read %s from key %s, and then wrote to it. One had to see what the other wrote.",
		    story_value(arena, value), story_value(arena, key));
	else if (strcmp(name, "incompatible-order") == 0 && key != NULL && is_list(values) && values->count == 2)
		explain_orders(story, evidence, key, values);
	else if (strcmp(name, "dirty-update") == 0 && key != NULL && values != NULL)
		story_printf(story, seen,
		    "Key %s held %s: what T1 wrote was refused, and what T2 wrote was built on it.",
		    story_value(arena, key), story_value(arena, values));
}

static void
tell_txns(struct story *story, const struct evidence *evidence, const char *name, const struct value *found)
{
	const struct value *txns = value_get(found, "txns");

	story_op(story, evidence_op(evidence, value_get(found, "op")));
	story_op(story, evidence_op(evidence, value_get(found, "writer")));
	for (size_t i = 0; is_list(txns) && i < txns->count; i++)
		story_op(story, evidence_op(evidence, txns->items[i]));
	explain_txns(story, evidence, name, found);
}

/* The last transactions with a key. */
static bool
tell_key(struct story *story, const struct evidence *evidence, const struct value *key)
{
	const struct history *h = evidence->history;
	size_t count = 0;

	for (size_t i = h->count; i-- > 0;) {
		const struct op *op = &h->ops[i];
		bool has = false;

		for (size_t k = 0;
		     op_is_client(op) && op->type != OP_INVOKE && is_list(op->value) && k < op->value->count; k++)
			has = has || (is_list(op->value->items[k]) && op->value->items[k]->count > 1 &&
					 value_equal(op->value->items[k]->items[1], key));
		if (has)
			story_op(story, op);
		count += has;
	}
	if (count == 0) {
		story_add(story, "No transaction used key %s.", story_value(story->arena, key));
		return false;
	}
	story_printf(story, title, "Key %s: the last of %zu transactions, the latest first",
	    story_value(story->arena, key), count);
	return true;
}

/* How much there is to read before one understands it. */
static size_t
length_of(const char *name, const struct value *found)
{
	const struct value *cycle = value_get(found, "cycle");

	if (is_list(cycle))
		return cycle->count; /* one more than it has transactions, since a cycle is harder to read */
	if (found->type != VALUE_MAP || strstr(name, "-exists") != NULL || strcmp(name, "cycle-search-timeout") == 0 ||
	    strcmp(name, "empty-transaction-graph") == 0)
		return SIZE_MAX - 1;
	return value_get(found, "writer") != NULL || value_get(found, "txns") != NULL ? 2 : 1;
}

/* Of all anomalies the one that is told the quickest. */
static const struct value *
shortest(const struct value *anomalies, const char **name)
{
	const struct value *best = NULL;
	size_t least = SIZE_MAX;

	for (size_t i = 0; i + 1 < anomalies->count; i += 2) {
		const struct value *found = anomalies->items[i + 1];

		for (size_t k = 0; k < (is_list(found) ? found->count : 1); k++) {
			const struct value *one = is_list(found) ? found->items[k] : found;
			size_t length = length_of(anomalies->items[i]->text, one);

			if (length >= least)
				continue;
			least = length;
			best = one;
			*name = anomalies->items[i]->text;
		}
	}
	return best;
}

/* ---- what the test asked for -------------------------------------------------------------- */

/* The first model that the test asked for and that forbids the anomaly, or NULL. */
static const char *
violated_model(const struct evidence *evidence, const char *name)
{
	const char *const *asked = evidence->check != NULL ? evidence->check->consistency_models : NULL;
	uint64_t anomaly = 0;

	for (; asked != NULL && *asked != NULL && anomaly_find(name, &anomaly); asked++) {
		uint64_t model = 0;

		if (model_find(*asked, &model) && (anomalies_prohibited_by(model) & anomaly) != 0)
			return *asked;
	}
	return NULL;
}

static void
tell_model(struct story *story, const struct evidence *evidence, const char *name)
{
	const char *model = violated_model(evidence, name);
	char *words;

	story->promised = "Transactions are isolated as the test's consistency model demands.";
	if (model == NULL)
		return;
	words = arena_copy(story->arena, model, strlen(model));
	for (char *dash = words; strncmp(model, "PL-", 3) != 0 && (dash = strchr(dash, '-')) != NULL;)
		*dash = ' ';
	story_printf(story, promised, "Transactions are isolated as the model \"%s\" demands.", words);
	story_printf(story, seen, "%s%sThis violates %s.", story->seen != NULL ? story->seen : "",
	    story->seen != NULL ? " " : "", words);
}

/* "A transaction ... (read skew, G-single)" */
static void
tell_title(struct story *story, const struct evidence *evidence, const char *name)
{
	const char *meaning = evidence_meaning(evidence, name);
	int length = meaning != NULL ? (int)strlen(meaning) - 1 : 0;

	if (length < 1)
		story_printf(story, title, "Transactions show the anomaly %s", name);
	else if (meaning[length - 1] == ')')
		story_printf(story, title, "%.*s, %s)", length - 1, meaning, name);
	else
		story_printf(story, title, "%.*s (%s)", length, meaning, name);
}

/* ---- hints ---------------------------------------------------------------------------------- */

#define READS_ENOUGH 20 /* so many do not all find nothing by chance */

/* Returns how many reads were answered if none of them returned a value, or else 0. */
static size_t
count_unfilled(const struct history *h)
{
	size_t count = 0;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		for (size_t k = 0; op->type == OP_OK && op_is_client(op) && is_list(op->value) && k < op->value->count;
		     k++) {
			const struct value *mop = op->value->items[k];

			if (!is_list(mop) || mop->count < 3 || !value_is_keyword(mop->items[0], "r"))
				continue;
			if (mop->items[2]->type != VALUE_NIL)
				return 0;
			count++;
		}
	return count;
}

static const char *
hint_of(const char *name)
{
	static const struct meaning hints[] = {
	    {"G0", "Nodes probably apply concurrent writes in different orders, or one key at a time. All keys of a "
		   "transaction need the same place in one order."},
	    {"G1a", "A transaction probably writes to the store before it is sure to commit, or a node answers with a "
		    "definite error although the outcome is open."},
	    {"G1b",
		"Writes probably become visible, or are replicated, one by one. Apply all writes of a transaction at "
		"once, when it commits, and let the last write to a key win, also where their versions are equal."},
	    {"internal", "A read must see the earlier writes of its own transaction, and nothing may change the key in "
			 "between."},
	    {0},
	};

	for (const struct meaning *hint = hints; hint->name != NULL; hint++)
		if (strcmp(hint->name, name) == 0)
			return hint->text;
	return NULL;
}

static void
tell_hint(struct story *story, const struct evidence *evidence, const char *name)
{
	size_t unfilled = count_unfilled(evidence->history);

	if (unfilled >= READS_ENOUGH || (unfilled > 0 && strcmp(name, "internal") == 0)) {
		story_add(story, "No read in the whole run returned a value (%zu returned null).", unfilled);
		story->hint = "The node probably sends the request's operations back unchanged, or stores no write. In "
			      "txn_ok, each read must have the value of its key in place of null.";
		return;
	}
	if (story->hint == NULL)
		story->hint = hint_of(name);
	story_ignored_cas(story, evidence, "txn_ok");
}

bool
why_txn(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct value *anomalies = value_get(value_get(evidence->results, "workload"), "anomalies"), *found;
	const char *name = NULL;

	if (subject != NULL)
		return tell_key(story, evidence, subject);
	if (anomalies == NULL || anomalies->type != VALUE_MAP || anomalies->count < 2 ||
	    (found = shortest(anomalies, &name)) == NULL)
		return false;
	tell_title(story, evidence, name);
	story->numbered = "T";
	if (is_list(value_get(found, "cycle")))
		tell_cycle(story, evidence, found);
	else if (found->type == VALUE_MAP)
		tell_txns(story, evidence, name, found);
	if (!results_lack_transactions(evidence->results))
		tell_model(story, evidence, name);
	show_messages(story, evidence);
	tell_hint(story, evidence, name);
	return true;
}

/* ---- replies that do not repeat their request ------------------------------------------------- */

static bool
is_mop(const struct value *mop)
{
	return is_list(mop) && mop->count == 3;
}

static size_t
count_reads(const struct value *txn)
{
	size_t count = 0;

	for (size_t i = 0; i < txn->count; i++)
		count += is_mop(txn->items[i]) && value_is_keyword(txn->items[i]->items[0], "r");
	return count;
}

/* Sets the title and the hint if the answer differs from the request in more than the values of its reads. */
static bool
tell_difference(struct story *story, const char *node, const struct value *asked, const struct value *answered)
{
	struct arena *arena = story->arena;

	if (asked->count != answered->count) {
		story_printf(story, title,
		    "txn_ok must repeat every operation of the request, writes too, but %s returned %zu of %zu", node,
		    answered->count, asked->count);
		if (answered->count == count_reads(asked) && answered->count == count_reads(answered))
			story->hint =
			    "The reply leaves out the writes. Copy each write into it unchanged, at its place.";
		return true;
	}
	for (size_t i = 0; i < asked->count && is_mop(asked->items[i]) && is_mop(answered->items[i]); i++) {
		const struct value *const *a = asked->items[i]->items, *const *b = answered->items[i]->items;

		if (value_equal(a[0], b[0]) && value_equal(a[1], b[1]) &&
		    (value_is_keyword(a[0], "r") || value_equal(a[2], b[2])))
			continue;
		story_printf(story, title,
		    "txn_ok must repeat every operation of the request, but %s returned %s for %s", node,
		    story_value(arena, answered->items[i]), story_value(arena, asked->items[i]));
		if (a[1]->type != b[1]->type || (value_equal(a[1], b[1]) && !value_is_keyword(a[0], "r") &&
						    a[2]->type != b[2]->type && b[2]->type != VALUE_NIL))
			story->hint = "Keys and values must keep their JSON type: 1, 1.0 and \"1\" all differ.";
		return true;
	}
	return false;
}

bool
why_txn_reply(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; subject == NULL && op < h->ops + h->count; op++) {
		if (op->type != OP_OK || op->pair < 0 || op->node == NULL || !is_list(op->value) ||
		    !is_list(h->ops[op->pair].value) ||
		    !tell_difference(story, op->node, h->ops[op->pair].value, op->value))
			continue;
		story->promised =
		    "txn_ok has the request's operations in their order, with the value of each read filled in.";
		story_printf(story, seen, "A client sent %s, and got %s back.",
		    story_value(story->arena, h->ops[op->pair].value), story_value(story->arena, op->value));
		story->culprit = op->node;
		story_op(story, op);
		story_exchange(story, evidence, trace_exchange(evidence->trace, h, op));
		return true;
	}
	return false;
}
