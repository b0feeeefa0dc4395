/*
 * Tells from the operations of clients what a history is about. The names of the functions say most of it. Where
 * several workloads share them, the values decide.
 */
#include <string.h>

#include "harness/value/value_table.h"
#include "models.h"

/* ---- the names of functions ----------------------------------------------------------------- */

/* A set of these functions has a bit for each. */
enum function {
	F_ACQUIRE,
	F_ADD,
	F_ASSIGN,
	F_BROADCAST,
	F_CAS,
	F_DEQUEUE,
	F_ECHO,
	F_ENQUEUE,
	F_GENERATE,
	F_GET,
	F_LEADER,
	F_MEMBERS,
	F_POLL,
	F_POST,
	F_PUT,
	F_READ,
	F_RELEASE,
	F_REMOVE,
	F_SEND,
	F_SUBSCRIBE,
	F_TAKE,
	F_TRANSFER,
	F_TXN,
	F_WRITE,
	F_COUNT
};

#define F(name) (1U << F_##name)

static const char *const names[F_COUNT] = {"acquire", "add", "assign", "broadcast", "cas", "dequeue", "echo", "enqueue",
    "generate", "get", "leader", "members", "poll", "post", "put", "read", "release", "remove", "send", "subscribe",
    "take", "transfer", "txn", "write"};

static unsigned
function_of(const char *f)
{
	for (int i = 0; i < F_COUNT; i++)
		if (names[i][0] == f[0] && strcmp(names[i], f) == 0)
			return 1U << i;
	return 0;
}

/* The functions that each workload or model has, among those above. Several may have the same. */
static const struct {
	const char *name;
	unsigned functions;
} vocabularies[] = {
    {"bank", F(READ) | F(TRANSFER)},
    {"broadcast", F(BROADCAST) | F(READ)},
    {"cache", F(GET) | F(PUT)},
    {"cas-register", F(CAS) | F(READ) | F(WRITE)},
    {"causal", F(POST) | F(READ)},
    {"comments", F(READ) | F(WRITE)},
    {"counter", F(ADD) | F(READ)},
    {"echo", F(ECHO)},
    {"election", F(LEADER)},
    {"fifo-queue", F(DEQUEUE) | F(ENQUEUE)},
    {"g-counter", F(ADD) | F(READ)},
    {"g-set", F(ADD) | F(READ)},
    {"kafka", F(ASSIGN) | F(POLL) | F(SEND) | F(SUBSCRIBE) | F(TXN)},
    {"limit", F(TAKE)},
    {"lin-kv", F(CAS) | F(READ) | F(WRITE)},
    {"lock", F(ACQUIRE) | F(RELEASE) | F(WRITE)},
    {"long-fork", F(READ) | F(WRITE)},
    {"members", F(MEMBERS)},
    {"multi-register", F(TXN)},
    {"mutex", F(ACQUIRE) | F(RELEASE)},
    {"or-set", F(ADD) | F(READ) | F(REMOVE)},
    {"pn-counter", F(ADD) | F(READ)},
    {"register", F(CAS) | F(READ) | F(WRITE)},
    {"sequential", F(READ) | F(WRITE)},
    {"set", F(ADD) | F(READ)},
    {"set-full", F(ADD) | F(READ)},
    {"unique-ids", F(GENERATE)},
};

/* ---- what the values look like ------------------------------------------------------------------ */

/* What was seen of the operations of clients. */
struct shape {
	unsigned functions;
	const struct value *txn;  /* a transaction with more than reads, or else any; NULL: none */
	const struct value *read; /* what a successful read returned, other than nil; NULL: none did */
	const struct value *written;
	bool writes;  /* `txn` has more than reads */
	bool final;   /* some operation has :final? */
	bool unkeyed; /* some value is not a pair */
	bool expires; /* some acquire has a number: a time to live, or a token */
};

static bool
is_pair(const struct value *value)
{
	return value_is_sequence(value) && value->count == 2;
}

/* Whether it is a list of micro-operations such as [:r 1 nil]. */
static bool
is_txn(const struct value *value)
{
	const struct value *first;

	if (!value_is_sequence(value) || value->count == 0)
		return false;
	first = value->items[0];
	return value_is_sequence(first) && first->count > 0 && first->items[0]->type == VALUE_KEYWORD;
}

static bool
has_mop(const struct value *txn, const char *name)
{
	for (size_t i = 0; txn != NULL && i < txn->count; i++) {
		const struct value *mop = txn->items[i];

		if (value_is_sequence(mop) && mop->count > 0 && value_is_keyword(mop->items[0], name))
			return true;
	}
	return false;
}

static bool
only_reads(const struct value *txn)
{
	for (size_t i = 0; txn != NULL && i < txn->count; i++) {
		const struct value *mop = txn->items[i];

		if (!value_is_sequence(mop) || mop->count == 0 || !value_is_keyword(mop->items[0], "r"))
			return false;
	}
	return true;
}

static bool
is_keyed(const struct op *op)
{
	return is_pair(op->value) && (strcmp(op->f, "cas") != 0 || is_pair(op->value->items[1]));
}

static void
look_at(struct shape *shape, const struct op *op, unsigned function)
{
	shape->functions |= function;
	shape->final |= op->final;
	if ((function & (F(READ) | F(WRITE) | F(CAS) | F(GET) | F(PUT))) != 0)
		shape->unkeyed |= !is_keyed(op);
	shape->expires |= function == F(ACQUIRE) && value_is_integer(op->value);
	if (!shape->writes && is_txn(op->value)) {
		shape->writes = !only_reads(op->value);
		if (shape->txn == NULL || shape->writes)
			shape->txn = op->value;
	}
	if (function == F(READ) && op->type == OP_OK && op->value->type != VALUE_NIL && shape->read == NULL)
		shape->read = op->value;
	if (function == F(WRITE) && shape->written == NULL)
		shape->written = op->value;
}

static struct shape
shape_of(const struct history *history)
{
	struct shape shape = {0};
	const char *f = NULL; /* equal names mostly are the same text, so each is looked up only once in a while */
	unsigned function = 0;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op))
			continue;
		if (op->f != f)
			function = function_of(f = op->f);
		look_at(&shape, op, function);
	}
	return shape;
}

/* ---- deciding ---------------------------------------------------------------------------------------- */

static const char *
guess_txn(const struct history *history, const struct value *txn)
{
	if (has_mop(txn, "append"))
		return "list-append";
	if (has_mop(txn, "read") || has_mop(txn, "write"))
		return "multi-register";
	if (has_mop(txn, "send") || has_mop(txn, "poll"))
		return "kafka";
	/* If nobody wrote, the reads tell: a list, or one value. */
	for (size_t i = 0; !has_mop(txn, "w") && i < history->count; i++) {
		const struct value *read = history->ops[i].value;

		for (size_t k = 0; is_txn(read) && k < read->count; k++)
			if (value_is_sequence(read->items[k]) && read->items[k]->count > 2 &&
			    read->items[k]->items[2]->type == VALUE_VECTOR)
				return "list-append";
	}
	return "rw-register";
}

/* Whether anything was added twice: a set gets each element once. */
static bool
adds_again(const struct history *history)
{
	struct value_table added = {0};
	bool again = false;

	for (size_t i = 0; i < history->count && !again; i++) {
		const struct op *op = &history->ops[i];
		size_t before = added.count;

		if (op->type != OP_INVOKE || strcmp(op->f, "add") != 0)
			continue;
		value_table_add(&added, op->value);
		again = added.count == before;
	}
	value_table_free(&added);
	return again;
}

static const char *
guess_sum_or_set(const struct history *history, const struct shape *shape)
{
	if (shape->read != NULL ? value_is_integer(shape->read) : adds_again(history))
		return shape->final ? "pn-counter" : "counter";
	return shape->final ? "g-set" : "set-full";
}

/* Reads and writes: of registers, of keys one after the other, or of rows of a table. */
static const char *
guess_register(const struct shape *shape)
{
	bool several = shape->read != NULL && (value_is_sequence(shape->read) || shape->read->type == VALUE_SET);

	if (shape->txn != NULL && (shape->functions & F(CAS)) == 0)
		return "long-fork";
	if (shape->read != NULL && shape->read->type == VALUE_MAP && shape->functions == F(READ))
		return "bank";
	if (!shape->unkeyed)
		return shape->final && (shape->functions & F(CAS)) == 0 ? "register" : "lin-kv";
	if (several && (shape->functions & F(CAS)) == 0 && shape->written != NULL && !value_is_sequence(shape->written))
		return is_pair(shape->read) && value_is_sequence(shape->read->items[1]) ? "sequential" : "comments";
	return "cas-register";
}

const char *
check_model_guess(const struct history *history)
{
	static const struct {
		unsigned functions;
		const char *name;
	} sure[] = {
	    {F(BROADCAST), "broadcast"},
	    {F(ECHO), "echo"},
	    {F(GENERATE), "unique-ids"},
	    {F(LEADER), "election"},
	    {F(MEMBERS), "members"},
	    {F(ASSIGN) | F(POLL) | F(SEND) | F(SUBSCRIBE), "kafka"},
	    {F(ACQUIRE) | F(RELEASE), "mutex"},
	    {F(ENQUEUE) | F(DEQUEUE), "fifo-queue"},
	    {F(TRANSFER), "bank"},
	    {F(POST), "causal"},
	    {F(REMOVE), "or-set"},
	    {F(TAKE), "limit"},
	};
	const struct shape shape = shape_of(history);

	if (shape.expires)
		return "lock";
	for (size_t i = 0; i < sizeof(sure) / sizeof(sure[0]); i++)
		if ((shape.functions & sure[i].functions) != 0)
			return sure[i].name;
	if ((shape.functions & (F(GET) | F(PUT))) != 0 && !shape.unkeyed)
		return "cache";
	if ((shape.functions & F(TXN)) != 0)
		return guess_txn(history, shape.txn);
	if ((shape.functions & F(ADD)) != 0)
		return guess_sum_or_set(history, &shape);
	return (shape.functions & (F(READ) | F(WRITE) | F(CAS))) != 0 ? guess_register(&shape) : NULL;
}

/* ---- histories of another workload ------------------------------------------------------------------------ */

/* The functions of a workload or model. Those of one that is not in the table may be any. */
static unsigned
functions_of(const char *name)
{
	for (size_t i = 0; i < sizeof(vocabularies) / sizeof(vocabularies[0]); i++)
		if (name != NULL && strcmp(vocabularies[i].name, name) == 0)
			return vocabularies[i].functions;
	return ~0U;
}

/* Whether the values are not those of this workload, though the functions are. Other checkers notice that themselves.
 */
static bool
has_other_values(const struct history *history, const char *name)
{
	bool kafka = strcmp(name, "kafka") == 0;
	struct shape shape;

	if (!kafka && strcmp(name, "g-counter") != 0 && strcmp(name, "pn-counter") != 0)
		return false;
	shape = shape_of(history);
	if (kafka)
		return shape.txn != NULL && !has_mop(shape.txn, "send") && !has_mop(shape.txn, "poll");
	return value_is_sequence(shape.read) || (shape.read != NULL && shape.read->type == VALUE_SET);
}

const char *
check_model_misfit(struct arena *arena, const struct history *history, const char *name)
{
	unsigned expected = functions_of(name);
	const char *f = NULL;

	for (size_t i = 0; i < history->count && (f == NULL || expected != ~0U); i++) {
		const struct op *op = &history->ops[i];

		if (!op_is_client(op))
			continue;
		if (op->f != f && (function_of(f = op->f) & ~expected) != 0)
			return arena_printf(arena, "nothing was judged: operation %lld (:%s) is none of %s",
			    (long long)op->index, op->f, name);
	}
	if (f == NULL)
		return history->count == 0 ? "nothing was judged: the history is empty"
					   : "nothing was judged: no client did anything";
	if (name == NULL)
		return "nothing was judged: the operations are those of no known workload (see `eddy check --help`)";
	if (has_other_values(history, name))
		return arena_printf(arena, "nothing was judged: the values are none of %s", name);
	return NULL;
}
