/* The finding for transactions that are not isolated: the shortest of Elle's anomalies. A step is [f key value]. */
#include "finding.h"
#include "harness/check/elle/consistency.h"
#include "harness/check/elle/elle_shorten.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

/* ---- transactions ----------------------------------------------------------------------- */

enum access { READS, WRITES };

static enum access
access_of(const struct value *mop)
{
	return value_is_keyword(evidence_item(mop, 0), "r") ? READS : WRITES;
}

/* The first transaction that wrote this value to the key, or that read it, alone or in a list; or NULL. */
static const struct op *
txn_that(const struct evidence *evidence, enum access access, const struct value *key, const struct value *value)
{
	const struct history *h = evidence->history;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++) {
		if (!op_is_client(op) || op->type == OP_INVOKE || (access == READS && op->type != OP_OK))
			continue;
		for (size_t i = 0; i < evidence_length(op->value); i++) {
			const struct value *mop = evidence_item(op->value, i);

			if (access_of(mop) == access && value_equal(evidence_item(mop, 1), key) &&
			    evidence_contains(evidence_item(mop, 2), value))
				return op;
		}
	}
	return NULL;
}

/* ---- cycles ----------------------------------------------------------------------------- */

/* Why the transaction with the number `from` has to come before `to`. */
static const char *
edge_text(struct arena *arena, size_t from, size_t to, const struct value *edge)
{
	const char *type = evidence_text(edge, "type"), *key = words_value(arena, evidence_field(edge, "key"));
	const char *value = words_value(arena, evidence_field(edge, "value"));
	const char *next = words_value(arena, evidence_field(edge, "value'"));

	if (strcmp(type, "realtime") == 0)
		return arena_printf(
		    arena, SENTENCE("txn-ended-before first second", "T%zu ended before T%zu began"), from, to);
	if (strcmp(type, "process") == 0)
		return arena_printf(arena, "one client ran T%zu, and then T%zu", from, to);
	if (strcmp(type, "wr") == 0)
		return arena_printf(arena, "T%zu read %s from key %s, which T%zu wrote", to, value, key, from);
	if (strcmp(type, "rw") == 0)
		return arena_printf(arena,
		    SENTENCE(
			"txn-read-without reader key value writer", "T%zu read key %s without %s, which T%zu wrote"),
		    from, key, next, to);
	return arena_printf(arena, "T%zu wrote %s to key %s, after the %s of T%zu", to, next, key, value, from);
}

static const char *
relation_of(const struct value *edge)
{
	static const char *const words[][2] = {
	    {"realtime", "ended before"}, {"process", "ran before"}, {"wr", "was read by"}, {"rw", "did not see"}};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (strcmp(evidence_text(edge, "type"), words[i][0]) == 0)
			return words[i][1];
	return "wrote before";
}

void
finding_cycle(struct finding *finding, const struct evidence *evidence, const struct value *anomaly)
{
	const struct value *brief = elle_shorten(finding->arena, evidence->history, anomaly);
	const struct value *cycle = value_get(brief, "cycle"), *edges = value_get(brief, "steps");
	const size_t count = evidence_length(edges);

	finding_printf(finding, seen,
	    SENTENCE("txn-cycle count last",
		"%zu transactions form a cycle: each must come before the next, and T%zu before T1."),
	    count, count);
	finding->cycle = arena_zero(finding->arena, count * sizeof(*finding->cycle));
	finding->cycle_length = count;
	for (size_t i = 0; i < count; i++) {
		const struct value *edge = evidence_item(edges, i), *written = value_get(edge, "value'");
		const struct op *op = evidence_op(evidence, evidence_item(cycle, i));
		const size_t from = i + 1, to = from % count + 1;

		finding->cycle[i] = (struct finding_link){op, relation_of(edge), value_get(edge, "key")};
		finding_printf(finding, seen, "%s\nT%zu%s comes before T%zu: %s.", finding->seen, from,
		    finding_cite(finding, op), to, edge_text(finding->arena, from, to, edge));
		finding_subject(finding, written != NULL ? written : value_get(edge, "value"));
	}
	for (size_t i = 0; i < count && i < FINDING_OPS; i++) {
		const struct value *edge = evidence_item(edges, i), *key = value_get(edge, "key");

		finding_subject(finding, key);
		if (key != NULL &&
		    strcmp(evidence_text(edge, "type"), "ww") == 0) /* a read shows the order of writes */
			finding_op(finding, txn_that(evidence, READS, key, evidence_field(edge, "value'")));
	}
}

/* ---- one wrong read --------------------------------------------------------------------- */

/* Begins `seen` with a read. `element` is the part of its value in question. */
static void
tell_read(struct finding *finding, const struct op *op, const struct value *mop, const struct value *element)
{
	finding->actual = evidence_item(mop, 2);
	finding_printf(finding, seen, "A transaction read %s from key %s%s.",
	    words_value(finding->arena, finding->actual), words_value(finding->arena, evidence_item(mop, 1)),
	    finding_cite_wrong(finding, op));
	finding_subject(finding, element->type != VALUE_NIL ? element : NULL);
	finding_subject(finding, evidence_item(mop, 1));
}

/* In a result, [... 2] stands for any list that ends with 2. */
static void
tell_expected(struct finding *finding, const struct value *expected)
{
	const bool is_suffix = evidence_item(expected, 0)->type == VALUE_SYMBOL;
	struct value *suffix = value_collection(finding->arena, VALUE_VECTOR);

	for (size_t i = 1; i < evidence_length(expected); i++)
		value_push(finding->arena, suffix, evidence_item(expected, i));
	finding->expected = is_suffix ? NULL : expected;
	finding_printf(finding, seen, "%s Given its own earlier operations, it should have read %s%s.", finding->seen,
	    is_suffix ? "a list that ends with " : "", words_value(finding->arena, is_suffix ? suffix : expected));
}

static void
tell_wrong_read(struct finding *finding, const struct evidence *evidence, const char *name, const struct value *anomaly)
{
	const struct value *mop = value_get(anomaly, "mop"), *element = value_get(anomaly, "element");
	const struct value *duplicates = evidence_field(anomaly, "duplicates");
	const struct op *writer = evidence_op(evidence, value_get(anomaly, "writer"));
	const char *text;

	if (element == NULL)
		element = duplicates->type == VALUE_MAP && duplicates->count > 0 ? duplicates->items[0]
										 : evidence_item(mop, 2);
	text = words_value(finding->arena, element);
	tell_read(finding, evidence_op(evidence, value_get(anomaly, "op")), mop, element);
	if (strcmp(name, "G1a") == 0)
		finding_printf(finding, seen,
		    SENTENCE("txn-aborted-read",
			"%s The transaction that wrote %s got a definite error%s, so it must have no effect."),
		    finding->seen, text, finding_cite(finding, writer));
	else if (strcmp(name, "G1b") == 0)
		finding_printf(finding, seen, "%s The transaction that wrote %s then wrote to the key again%s.",
		    finding->seen, text, finding_cite(finding, writer));
	else if (strcmp(name, "internal") == 0)
		tell_expected(finding, evidence_field(anomaly, "expected"));
	else if (strcmp(name, "future-read") == 0)
		finding_printf(finding, seen,
		    SENTENCE("txn-future-read before value", "%s It appended %s only afterwards."), finding->seen,
		    text);
	else if (strcmp(name, "duplicate-elements") == 0)
		finding_printf(finding, seen, SENTENCE("txn-repeated before value", "%s %s appears more than once."),
		    finding->seen, text);
	if (duplicates->type == VALUE_MAP)
		finding_op(finding, txn_that(evidence, WRITES, evidence_item(mop, 1), element));
}

/* Tells of a transaction's first read of a value that is not among the pairs [key value]. */
static bool
tell_unwritten(
    struct finding *finding, const struct op *op, const struct value_table *written, const struct value *initial)
{
	for (size_t i = 0; i < evidence_length(op->value); i++) {
		const struct value *mop = evidence_item(op->value, i), *read = evidence_item(mop, 2);

		if (read->type == VALUE_NIL || (initial != NULL && value_equal(read, initial)))
			continue;
		for (size_t k = 0; k < (value_is_sequence(read) ? read->count : 1); k++) {
			const struct value *element = value_is_sequence(read) ? value_at(read, k) : read;

			if (value_table_find(written, value_pair(finding->arena, evidence_item(mop, 1), element)) !=
			    VALUE_TABLE_NONE)
				continue;
			finding->title = "A transaction read a value that nobody wrote";
			finding->promised = "A read returns only what transactions have written to its key.";
			tell_read(finding, op, mop, element);
			finding_printf(finding, seen,
			    SENTENCE("txn-unwritten before value", "%s No transaction wrote %s to that key."),
			    finding->seen, words_value(finding->arena, element));
			return true;
		}
	}
	return false;
}

/* Elle has no anomaly for a value that nobody wrote, but eddy's way rejects it. */
static bool
find_unwritten(struct finding *finding, const struct evidence *evidence)
{
	const struct history *h = evidence->history;
	struct value_table written = {0};
	bool found = false;

	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		for (size_t i = 0; op_is_client(op) && i < evidence_length(op->value); i++) {
			const struct value *mop = evidence_item(op->value, i);

			if (access_of(mop) == WRITES)
				value_table_add(
				    &written, value_pair(finding->arena, evidence_item(mop, 1), evidence_item(mop, 2)));
		}
	for (const struct op *op = h->ops; op < h->ops + h->count && !found; op++)
		if (evidence_is_ok(op, "txn"))
			found = tell_unwritten(
			    finding, op, &written, evidence->check != NULL ? evidence->check->initial : NULL);
	value_table_free(&written);
	return found;
}

/* ---- the versions of one key ------------------------------------------------------------ */

static void
tell_orders(
    struct finding *finding, const struct evidence *evidence, const struct value *key, const struct value *lists)
{
	const struct value *a = evidence_item(lists, 0), *b = evidence_item(lists, 1);
	struct arena *arena = finding->arena;
	size_t same = 0;

	finding_printf(finding, seen, "Key %s was read as %s%s and as %s%s: neither is a prefix of the other.",
	    words_value(arena, key), words_value(arena, a), finding_cite(finding, txn_that(evidence, READS, key, a)),
	    words_value(arena, b), finding_cite(finding, txn_that(evidence, READS, key, b)));
	while (same < evidence_length(a) && value_equal(evidence_item(a, same), evidence_item(b, same)))
		same++;
	a = evidence_item(a, same);
	b = evidence_item(b, same);
	finding_printf(finding, seen,
	    SENTENCE("txn-first-difference before one other", "%s They first differ in the elements %s%s and %s%s."),
	    finding->seen, words_value(arena, a), finding_cite(finding, txn_that(evidence, WRITES, key, a)),
	    words_value(arena, b), finding_cite(finding, txn_that(evidence, WRITES, key, b)));
	finding_subject(finding, a);
	finding_subject(finding, b);
}

static void
tell_versions(struct finding *finding, const struct evidence *evidence, const char *name, const struct value *anomaly)
{
	const struct value *key = evidence_field(anomaly, "key"), *values = evidence_field(anomaly, "values");
	const struct value *txns = value_get(anomaly, "txns"), *circle = evidence_field(anomaly, "scc");
	const struct op *first = evidence_op(evidence, evidence_item(txns, 0));
	const struct op *last = evidence_op(evidence, evidence_item(txns, evidence_length(txns) - 1));
	struct arena *arena = finding->arena;

	if (strcmp(name, "incompatible-order") == 0) {
		tell_orders(finding, evidence, key, values);
	} else if (strcmp(name, "lost-update") == 0) {
		finding_printf(finding, seen,
		    SENTENCE("txn-lost-update value key row other-row",
			"A transaction read %s from key %s and then wrote to it%s, and so did another%s. One of them "
			"should have seen the other's write."),
		    words_value(arena, evidence_field(anomaly, "value")), words_value(arena, key),
		    finding_cite(finding, first), finding_cite(finding, last));
	} else if (strcmp(name, "dirty-update") == 0) {
		finding_op(finding, txn_that(evidence, READS, key, evidence_item(values, 0)));
		finding_printf(finding, seen,
		    "A read of key %s had the elements %s. The append of the first was refused%s, but the append of "
		    "the last succeeded%s.",
		    words_value(arena, key), words_value(arena, values), finding_cite(finding, first),
		    finding_cite(finding, last));
	} else if (strcmp(name, "cyclic-versions") == 0) {
		finding_printf(finding, seen,
		    "No order of the values %s of key %s fits the transactions that wrote and read them.",
		    words_value(arena, circle), words_value(arena, key));
		for (size_t i = 0; i < evidence_length(circle); i++) {
			finding_op(finding, txn_that(evidence, WRITES, key, evidence_item(circle, i)));
			finding_op(finding, txn_that(evidence, READS, key, evidence_item(circle, i)));
		}
	}
	finding_subject(finding, key);
}

/* ---- the finding ------------------------------------------------------------------------ */

/* How much there is to read before one understands it. */
static size_t
length_of(const char *name, const struct value *found)
{
	const struct value *cycle = value_get(found, "cycle");

	if (value_is_sequence(cycle))
		return cycle->count; /* one more than it has transactions, since a cycle is harder to read */
	if (found->type != VALUE_MAP || strstr(name, "-exists") != NULL || strcmp(name, "cycle-search-timeout") == 0 ||
	    strcmp(name, "empty-transaction-graph") == 0)
		return SIZE_MAX - 1;
	return value_get(found, "writer") != NULL || value_get(found, "txns") != NULL ? 2 : 1;
}

/* Of all anomalies, or of those with the wanted name, the one that is told the quickest. */
static const struct value *
shortest(struct arena *arena, const struct evidence *evidence, const struct value *anomalies, const char **name)
{
	const char *wanted = evidence->anomaly;
	const struct value *best = NULL;
	size_t least = SIZE_MAX;

	for (size_t i = 0; i + 1 < anomalies->count; i += 2) {
		const struct value *found = anomalies->items[i + 1];

		if (wanted != NULL && strcmp(evidence_name(anomalies->items[i]), wanted) != 0)
			continue;
		for (size_t k = 0; k < (value_is_sequence(found) ? found->count : 1); k++) {
			const struct value *one = value_is_sequence(found) ? found->items[k] : found;
			size_t length =
			    length_of(evidence_name(anomalies->items[i]), elle_shorten(arena, evidence->history, one));

			if (length >= least)
				continue;
			least = length;
			best = one;
			*name = evidence_name(anomalies->items[i]);
		}
	}
	return best;
}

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
tell_model(struct finding *finding, const struct evidence *evidence, const char *name)
{
	const char *model = violated_model(evidence, name);
	char *words;

	finding->promised = "Transactions are isolated as the test's consistency model demands.";
	if (model == NULL)
		return;
	words = arena_copy(finding->arena, model, strlen(model));
	for (char *dash = words; strncmp(model, "PL-", 3) != 0 && (dash = strchr(dash, '-')) != NULL;)
		*dash = ' ';
	finding_printf(finding, promised, "Transactions are isolated as the model \"%s\" demands.", words);
	finding->seen = words_join(finding->arena, finding->seen, "\n",
	    arena_printf(finding->arena, SENTENCE("txn-violates model", "This violates %s."), words));
}

/* "A transaction ... (read skew, G-single)" */
static void
tell_title(struct finding *finding, const struct evidence *evidence, const char *name)
{
	const char *meaning = evidence_meaning(evidence, name);
	int length = meaning != NULL ? (int)strlen(meaning) - 1 : 0;

	if (length < 1)
		finding_printf(finding, title, "Transactions show the anomaly %s", name);
	else if (meaning[length - 1] == ')')
		finding_printf(finding, title, "%.*s, %s)", length - 1, meaning, name);
	else
		finding_printf(finding, title, "%.*s (%s)", length, meaning, name);
}

bool
finding_of_txn(struct finding *finding, const struct evidence *evidence)
{
	const struct value *anomalies = evidence_field(value_get(evidence->results, "workload"), "anomalies");
	const char *name = NULL;
	const struct value *anomaly =
	    anomalies->type == VALUE_MAP ? shortest(finding->arena, evidence, anomalies, &name) : NULL;

	if (anomaly == NULL)
		return find_unwritten(finding, evidence);
	tell_title(finding, evidence, name);
	if (value_get(anomaly, "cycle") != NULL)
		finding_cycle(finding, evidence, anomaly);
	else if (value_get(anomaly, "mop") != NULL)
		tell_wrong_read(finding, evidence, name, anomaly);
	else if (value_get(anomaly, "key") != NULL)
		tell_versions(finding, evidence, name, anomaly);
	if (!results_lack_transactions(evidence->results))
		tell_model(finding, evidence, name);
	return true;
}
