/*
 * Transactions that read and append to lists (maelstrom.workload.txn-list-append,
 * with elle.list-append's generator). As nothing is appended twice, a list says
 * in which order all its appends took effect: that is what makes the check sharp.
 *
 * The code that both transactional workloads share is here too (txn.h).
 */
#include "txn.h"

#include <string.h>

#include "harness/explain/finding.h"
#include "harness/explain/signature.h"
#include "harness/explain/words.h"
#include "harness/run/generator/client_patterns.h"
#include "harness/value/sentence.h"

#define LENGTH_MAX 65536 /* operations in a transaction */

/* ---- transactions ----------------------------------------------------------------- */

static const struct value *
make_mop(struct arena *arena, const char *f, const struct value *key, const struct value *value)
{
	struct value *vector = value_collection(arena, VALUE_VECTOR);

	value_push(arena, vector, value_keyword(arena, f));
	value_push(arena, vector, key);
	value_push(arena, vector, value);
	return vector;
}

static const struct value *
draw_mop(const struct txn_kind *kind, struct txn_state *state, struct random *random, struct arena *arena)
{
	struct key_draw draw = key_pool_draw(&state->keys, random);
	const struct value *key = value_int(arena, draw.key);

	return draw.writes ? make_mop(arena, kind->write, key, value_int(arena, draw.value))
			   : make_mop(arena, "r", key, &value_nil);
}

static void
begin(struct txn_state *state, struct arena *arena, const struct test_options *options)
{
	if (state->keys.count > 0)
		return;
	key_pool_init(&state->keys, arena, options->key_count, options->max_writes_per_key);
	state->keys.scrambles = has_client_pattern(options, CLIENT_PATTERN_SCRAMBLE);
}

bool
txn_generate(const struct txn_kind *kind, struct txn_state *state, struct random *random, struct arena *arena,
    const struct test_options *options, struct op_template *next)
{
	uint64_t length = 1 + random_below(random, (uint64_t)options->max_txn_length);
	struct value *txn = value_collection(arena, VALUE_VECTOR);

	begin(state, arena, options);
	while (txn->count < length)
		value_push(arena, txn, draw_mop(kind, state, random, arena));
	next->f = "txn";
	next->value = txn;
	return true;
}

/* Reads have no value. */
void
txn_skip(void *state, struct arena *arena, const struct test_options *options, const char *, const struct value *txn)
{
	struct txn_state *s = state;

	begin(s, arena, options);
	for (size_t i = 0; i < txn->count; i++) {
		const struct value *key = txn->items[i]->items[1], *value = txn->items[i]->items[2];

		if (key->type == VALUE_INT && value->type == VALUE_INT)
			key_pool_skip(&s->keys, key->integer, value->integer);
	}
}

const struct value *
txn_of_one(struct arena *arena, const char *f, const struct value *key, const struct value *value)
{
	struct value *txn = value_collection(arena, VALUE_VECTOR);

	value_push(arena, txn, make_mop(arena, f, key, value));
	return txn;
}

/* A node's answer may have any form, so the key is taken only if it is one that a client could have sent. */
bool
txn_read_back(struct arena *arena, const struct op *op, struct op_template *next)
{
	const struct value *key = NULL;

	for (size_t i = 0; value_is_sequence(op->value) && i < evidence_length(op->value); i++) {
		const struct value *mop = op->value->items[i];

		if (value_is_sequence(mop) && mop->count == 3 && mop->items[1]->type == VALUE_INT &&
		    (key == NULL || !value_is_keyword(mop->items[0], "r")))
			key = mop->items[1];
	}
	if (key == NULL)
		return false;
	next->f = "txn";
	next->value = txn_of_one(arena, "r", key, &value_nil);
	return true;
}

const char *
txn_refuse(struct arena *arena, const struct test_options *options)
{
	if (options->key_count > KEY_POOL_COUNT_MAX)
		return arena_printf(
		    arena, "transactions cannot draw from more than %d keys: lower --key-count", KEY_POOL_COUNT_MAX);
	if (options->max_txn_length > LENGTH_MAX)
		return arena_printf(
		    arena, "transactions cannot have more than %d operations: lower --max-txn-length", LENGTH_MAX);
	return NULL;
}

/* ---- the client --------------------------------------------------------------------- */

static const struct rpc run_txn = {"txn", "txn_ok", {{"txn", SCHEMA_ARRAY}}};

/* These four also get the operations of a stored history, which may have any value. */
static bool
is_read(const struct value *mop)
{
	return value_is_keyword(evidence_item(mop, 0), "r") || value_is_string(evidence_item(mop, 0), "r");
}

static size_t
count_reads(const struct value *txn)
{
	size_t count = 0;

	for (size_t i = 0; i < evidence_length(txn); i++)
		count += is_read(evidence_item(txn, i));
	return count;
}

static bool
reads(const struct op *op)
{
	return count_reads(op->value) > 0;
}

static bool
writes(const struct op *op)
{
	return count_reads(op->value) < op->value->count;
}

const struct subkind txn_subkinds[] = {{"txn that reads", reads}, {"txn that writes", writes}, {0}};

void
txn_invoke(struct call *call, call_fn *answered)
{
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);
	const struct value *txn = call_op(call)->value;

	for (size_t i = 0; i < txn->count; i++)
		if (!is_read(txn->items[i]))
			call_writes(call, txn->items[i]->items[1], txn->items[i]->items[2]);
	value_put_string(call_arena(call), fields, "txn", txn);
	call_rpc(call, &run_txn, fields, 0, answered);
}

static bool
mop_fits(const struct txn_kind *kind, const struct value *mop)
{
	const struct value *result;

	if (mop->type != VALUE_VECTOR || mop->count != 3)
		return false;
	if (value_is_string(mop->items[0], kind->write))
		return true;
	result = mop->items[2];
	return value_is_string(mop->items[0], "r") &&
	       (!kind->lists || result->type == VALUE_VECTOR || result->type == VALUE_NIL);
}

/* Reports the first difference between what was asked for and what was answered. False: there is one. */
static bool
compare_mop(struct call *call, const struct value *reply, const struct value *asked, const struct value *answered)
{
	const struct value *const *a = asked->items, *const *b = answered->items;

	if (strcmp(a[0]->text, b[0]->text) != 0)
		call_breach(call, reply, "was-asked-for",
		    SENTENCE("txn-other-operation asked answered", "was asked for %s, answered %s"),
		    call_text(call, asked), call_text(call, answered));
	else if (!value_equal(a[1], b[1]))
		call_breach(call, reply, "was-asked-for-key",
		    SENTENCE("txn-other-key asked answered", "was asked for key %s, answered key %s"),
		    call_text(call, a[1]), call_text(call, b[1]));
	else if (!is_read(asked) && !value_equal(a[2], b[2]))
		call_breach(call, reply, "was-asked-to-write-to-key",
		    SENTENCE("txn-other-write value key answered", "was asked to write %s to key %s, answered %s"),
		    call_text(call, a[2]), call_text(call, a[1]), call_text(call, b[2]));
	else
		return true;
	return false;
}

static void
compare(const struct txn_kind *kind, struct call *call, const struct value *reply, const struct value *answered)
{
	const struct value *asked = call_op(call)->value;

	if (asked->count != answered->count) {
		call_breach(call, reply, "was-asked-operations",
		    SENTENCE("txn-other-length sent asked", "sent a txn_ok with %s, but the request had %zu"),
		    words_count(call_arena(call), answered->count, "operation"), asked->count);
		return;
	}
	for (size_t i = 0; i < asked->count; i++) {
		const struct value *const *mop = answered->items[i]->items;

		if (!compare_mop(call, reply, asked->items[i], answered->items[i]))
			return;
		if (!is_read(answered->items[i]))
			continue;
		if (kind->lists)
			call_have_read(call, reply, mop[1], mop[2]);
		else
			call_has_read(call, reply, mop[1], mop[2]);
	}
}

/*
 * The checker gets the transaction that was answered, as in Maelstrom, even if it is not the one that was asked for:
 * but that is a breach.
 */
void
txn_answered(const struct txn_kind *kind, struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	const struct value *txn = value_get(reply, "txn");
	struct value *completed = value_collection(arena, VALUE_VECTOR);

	for (size_t i = 0; txn->type == VALUE_VECTOR && i < txn->count; i++) {
		const struct value *m = txn->items[i];

		if (!mop_fits(kind, m)) {
			call_malformed(call, reply,
			    arena_printf(arena,
				"operation %zu of \"txn\" is neither [\"r\", key, %s] nor [\"%s\", key, value]", i,
				kind->lists ? "list" : "value", kind->write));
			return;
		}
		value_push(arena, completed, make_mop(arena, m->items[0]->text, m->items[1], m->items[2]));
	}
	compare(kind, call, reply, completed);
	call_ok(call, completed);
}

/* ---- txn-list-append ------------------------------------------------------------------ */

static const struct txn_kind appends = {"append", true};

static bool
generate(void *state, struct random *random, struct arena *arena, const struct test_options *options,
    struct op_template *next)
{
	return txn_generate(&appends, state, random, arena, options, next);
}

static void
answered(struct call *call, const struct value *reply)
{
	txn_answered(&appends, call, reply);
}

static void
invoke(struct call *call)
{
	txn_invoke(call, answered);
}

static const char *const kinds[] = {"txn", NULL};
static const char *const collisions[] = {"txn-conflict", NULL};

static const struct op_kind ops[] = {
    {"txn", "[[:r 1 nil] [:append 1 7]]", {TXN_SCHEMA(":append")}},
    {0},
};

static const struct phrase phrases[] = {
    {"txn", "$steps", "$steps", "$steps"},
    {"$steps", "[:r $key $value]", "reads key $key", "reads key $key = $value"},
    {"$steps", "[:append $key $value]", "appends $value to key $key", "appends $value to key $key"},
    {0},
};

const struct meaning txn_promises[] = {
    {"reply", "txn_ok must repeat every operation of the request, writes too, with the value of each read filled in."},
    {RANKS_UNWRITTEN, SENTENCE("txn-unwritten-promise",
			  "A read returns only what clients wrote to its key. An empty key reads as null.")},
    {0},
};

const struct allowed_error txn_allowed_errors[] = {
    {.code = ERROR_TEMPORARILY_UNAVAILABLE}, /* the node does not lead */
    {.code = ERROR_TXN_CONFLICT},            /* another transaction was in the way */
    {.code = ERROR_ABORT},                   /* the same */
    {.code = ERROR_PRECONDITION_FAILED},     /* the same, if a cas on a service has shown it */
    ALLOWED_IN_COLLISIONS,
    {0},
};

static const struct opening_op opening[] = {
    {.worker = 0, .f = "txn", .value = "[[:append 1 1] [:append 2 1]]"},
    {.worker = 1, .f = "txn", .value = "[[:r 1 nil] [:r 2 nil]]"},
    {.f = NULL},
};

const struct checked_promise txn_checked[] = {
    {.text = "no anomaly violates", .f = "txn", .noun = "transaction", .names_models = true},
    {.text = "all nodes have the same values in the end", .judge = JUDGE_END},
    {0},
};

static const struct phrase unique[] = {{"txn", "[:append $key $value]", NULL, NULL}, {0}};

const struct workload txn_list_append_workload = {
    .name = "txn-list-append",
    .summary = "transactions that read lists and append to them: strict serializable, unless a weaker model is chosen",
    .refuse = txn_refuse,

    .generator.state_size = sizeof(struct txn_state),
    .generator.generate = generate,
    .generator.opening = opening,
    .generator.skip = txn_skip,
    .generator.read_back = txn_read_back,

    .client.ops = ops,
    .client.unique = unique,
    .client.phrases = phrases,
    .client.invoke = invoke,
    .client.asks_any_node = true,
    .client.catches_errors = true,
    .client.reusable = true,

    .checker.check = check_list_append,
    .checker.promises = txn_checked,
    .checker.allowed_errors = txn_allowed_errors,
    .checker.explain = {.find = finding_of_txn, .promises = txn_promises, .signature = signature_of_txn},
    .checker.explain.pictures = pictures_of_txn,
    .checker.histories.flags = FUNCTIONS("anomalies", "consistency-models", "elle"),

    .rules.answers.otherwise = "the client compares a reply with its request, and Elle judges each list",
    .rules.end.apply = txn_judge_end,
    .rules.evidence.otherwise = "Elle takes the order of all appends from the final lists",
    .rules.checker_is_blind = txn_checker_is_blind,

    .liveness.kinds = kinds,
    .liveness.effects = &txn_list_effects,
    .liveness.collisions = collisions,
    .liveness.subkinds = txn_subkinds,
};
