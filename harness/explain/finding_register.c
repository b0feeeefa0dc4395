/*
 * The finding for a register that is not linearizable. The checker names the misfit: the first answer that no order of
 * the operations explains. Values are [key value], or [key [from to]] for a cas.
 */
#include "finding.h"
#include "harness/value/sentence.h"

struct misfit {
	const struct history *history;
	const struct op *op;
	const struct value *key;
	const struct value *wanted; /* what a read returned, or a cas expected */
};

/* ---- operations ------------------------------------------------------------------------- */

static bool
is_read(const struct op *op)
{
	return strcmp(op->f, "read") == 0;
}

static bool
is_cas(const struct op *op)
{
	return strcmp(op->f, "cas") == 0;
}

/* What the key holds before a read or a cas that succeeds. */
static const struct value *
value_before(const struct op *op)
{
	const struct value *value = evidence_item(op->value, 1);

	return is_cas(op) ? evidence_item(value, 0) : value;
}

/* What the key holds after any operation that succeeds. */
static const struct value *
value_after(const struct op *op)
{
	const struct value *value = evidence_item(op->value, 1);

	return is_cas(op) ? evidence_item(value, 1) : value;
}

static const struct op *
invocation(const struct misfit *m, const struct op *op)
{
	return op->type != OP_INVOKE && op->pair >= 0 ? &m->history->ops[op->pair] : op;
}

/* Whether the first operation had succeeded before the second one began. */
static bool
precedes(const struct misfit *m, const struct op *first, const struct op *second)
{
	return first->type == OP_OK && first < invocation(m, second);
}

/* Goes backwards through the key's other operations that began before the misfit ended. Begins and ends with NULL. */
static const struct op *
previous(const struct misfit *m, const struct op *op)
{
	const struct op *ops = m->history->ops;

	for (size_t i = op != NULL ? (size_t)(op - ops) : m->history->count; i-- > 0;)
		if (&ops[i] != m->op && op_is_client(&ops[i]) && (ops[i].type != OP_INVOKE || ops[i].pair < 0) &&
		    invocation(m, &ops[i]) < m->op && value_equal(evidence_item(ops[i].value, 0), m->key))
			return &ops[i];
	return NULL;
}

static bool
may_have_written(const struct op *op)
{
	return !is_read(op) && op->type != OP_FAIL;
}

/* The last operation that may have written a value, or NULL. */
static const struct op *
writer_of(const struct misfit *m, const struct value *value)
{
	for (const struct op *op = previous(m, NULL); op != NULL; op = previous(m, op))
		if (may_have_written(op) && value_equal(value_after(op), value))
			return op;
	return NULL;
}

/* The last refused operation after a change, which may be NULL, that tried to write the misfit's value; or NULL. */
static const struct op *
refused_writer(const struct misfit *m, const struct op *change)
{
	for (const struct op *op = previous(m, NULL); op != NULL && op != change; op = previous(m, op))
		if (!is_read(op) && op->type == OP_FAIL && !op_error_is(op, "precondition-failed") &&
		    value_equal(value_after(op), m->wanted))
			return op;
	return NULL;
}

/* The last write or cas that precedes the misfit, or NULL. */
static const struct op *
last_change(const struct misfit *m)
{
	for (const struct op *op = previous(m, m->op); op != NULL; op = previous(m, op))
		if (!is_read(op) && precedes(m, op, m->op))
			return op;
	return NULL;
}

/* Whether no other value can have replaced that of a change until the misfit ended. */
static bool
is_undisputed(const struct misfit *m, const struct op *change)
{
	for (const struct op *op = previous(m, NULL); op != NULL; op = previous(m, op))
		if (may_have_written(op) && !precedes(m, op, change) &&
		    !value_equal(value_after(op), value_after(change)))
			return false;
	return true;
}

/* ---- words ------------------------------------------------------------------------------ */

/* "returned 1", "from 1 to 2 succeeded", "of 3 succeeded" */
static const char *
outcome(struct arena *arena, const struct op *op)
{
	const char *before = words_value(arena, value_before(op)), *after = words_value(arena, value_after(op));
	const char *end =
	    op->type == OP_OK ? "succeeded" : SENTENCE("register-unknown-outcome", "has an unknown outcome");

	if (op_error_is(op, "key-does-not-exist"))
		end = "got error 20";
	else if (op_error_is(op, "precondition-failed"))
		end = "got error 22";
	else if (op->type == OP_FAIL)
		end = "got a definite error";
	if (is_read(op))
		return op->type == OP_OK
			   ? arena_printf(arena, SENTENCE("register-returned value", "returned %s"), after)
			   : end;
	if (is_cas(op))
		return arena_printf(arena, "from %s to %s %s", before, after, end);
	return arena_printf(arena, "of %s %s", after, end);
}

/* "At n1, a read returned 1 (row 4)." */
static const char *
sentence(struct finding *finding, const struct op *op)
{
	return arena_printf(finding->arena, SENTENCE("register-operation node kind outcome", "At %s, a %s %s%s."),
	    evidence_node(op), op->f, outcome(finding->arena, op), finding_cite(finding, op));
}

/* The first half of a title. */
static const char *
headline(struct arena *arena, const struct misfit *m)
{
	const char *key = words_value(arena, m->key), *wanted = words_value(arena, m->wanted);

	if (m->op->type == OP_FAIL)
		return arena_printf(arena, SENTENCE("register-error kind key code", "A %s of key %s got error %d"),
		    m->op->f, key, op_error_is(m->op, "key-does-not-exist") ? 20 : 22);
	if (is_read(m->op))
		return arena_printf(
		    arena, SENTENCE("register-read key value", "A read of key %s returned %s"), key, wanted);
	return arena_printf(arena, SENTENCE("register-cas key from", "A cas of key %s from %s succeeded"), key, wanted);
}

/* ---- the finding ------------------------------------------------------------------------ */

/* Nothing can have written the misfit's value. Tells of the refused operations that tried. */
static void
tell_unwritten(struct finding *finding, const struct misfit *m)
{
	const struct op *spelled = NULL;
	const char *kind = NULL;

	for (const struct op *op = previous(m, NULL); op != NULL; op = previous(m, op)) {
		if (!is_read(op) && op->type == OP_OK && value_after(op)->type == VALUE_INT && spelled == NULL &&
		    value_is_string(m->wanted, words_value(finding->arena, value_after(op))))
			spelled = op;
		if (is_read(op) || !value_equal(value_after(op), m->wanted))
			continue;
		if (kind == NULL)
			finding_printf(finding, seen,
			    SENTENCE("register-only-refused before value after",
				"%s\nOnly refused operations had tried to write %s. %s"),
			    finding->seen, words_value(finding->arena, m->wanted), sentence(finding, op));
		kind = kind == NULL || strcmp(kind, op->f) == 0 ? op->f : "operation";
		finding_op(finding, op);
	}
	if (kind == NULL && spelled != NULL)
		finding_printf(finding, seen,
		    SENTENCE("register-spelled before number row",
			"%s\nThe number %s was written%s, and came back as a string."),
		    finding->seen, m->wanted->text, finding_cite(finding, spelled));
	else if (kind == NULL)
		finding_printf(finding, seen,
		    SENTENCE(
			"register-no-writer before value", "%s\nNo other operation had tried to write %s to that key."),
		    finding->seen, words_value(finding->arena, m->wanted));
	else
		finding_printf(finding, title,
		    SENTENCE("register-refused-writer before kind", "%s, which only a refused %s could have written"),
		    headline(finding->arena, m), kind);
}

/* The history leaves one right value: the value of a change, or none if that is NULL. */
static void
tell_held(struct finding *finding, const struct misfit *m, const struct op *change)
{
	struct arena *arena = finding->arena;
	const char *held = change != NULL ? words_value(arena, value_after(change)) : "no value";

	if (m->op->type == OP_FAIL)
		held = op_error_is(m->op, "key-does-not-exist") ? "a value" : "the expected value";
	finding_printf(finding, title,
	    SENTENCE("register-should-hold before value", "%s, but the key should have held %s"), headline(arena, m),
	    held);
	if (change == NULL) {
		finding->seen = sentence(finding, m->op);
		return;
	}
	finding->expected = value_after(change);
	finding_subject(finding, finding->expected);
	finding_printf(finding, seen,
	    SENTENCE("register-after-that before node kind outcome", "%s After that, at %s, a %s %s%s."),
	    sentence(finding, change), evidence_node(m->op), m->op->f, outcome(arena, m->op),
	    finding_cite(finding, m->op));
}

/* Adds a witness, which may be NULL, and the writer of what it has read. */
static void
add_with_writer(struct finding *finding, const struct misfit *m, const struct op *op)
{
	if (op == NULL)
		return;
	finding_op(finding, op);
	if (is_read(op))
		finding_op(finding, writer_of(m, value_after(op)));
	if (value_after(op)->type != VALUE_NIL)
		finding_subject(finding, value_after(op));
}

/* Writes overlap, so no single value is the right one. Lists the last operations that have shown another value. */
static void
tell_disputed(struct finding *finding, const struct misfit *m, const struct op *change)
{
	const struct history *h = m->history;
	const struct op *shown = NULL;

	add_with_writer(finding, m, change);
	for (const struct op *op = previous(m, m->op); op != NULL; op = previous(m, op)) {
		if (op->type != OP_OK || (m->op->type == OP_OK && value_equal(value_after(op), m->wanted)))
			continue;
		if (shown == NULL || !is_read(op) || precedes(m, op, m->op))
			add_with_writer(finding, m, op);
		if (precedes(m, op, m->op))
			break;
		shown = op;
	}
	finding_printf(finding, title,
	    SENTENCE("register-no-order before", "%s, which fits no order of the operations"),
	    headline(finding->arena, m));
	finding->seen = "No order of the key's operations explains all their answers. Among them:";
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		for (size_t i = 0; i < finding->op_count; i++)
			if (finding->ops[i] == op)
				finding->seen = words_join(finding->arena, finding->seen, "\n", sentence(finding, op));
}

static bool
has_writer(const struct misfit *m)
{
	for (const struct op *op = previous(m, NULL); op != NULL; op = previous(m, op))
		if (may_have_written(op))
			return true;
	return false;
}

bool
finding_of_register(struct finding *finding, const struct evidence *evidence)
{
	const struct value *workload = value_get(evidence->results, "workload");
	const struct value *key = evidence_item(value_get(workload, "failures"), 0);
	const struct value *result = value_get(value_find(value_get(workload, "results"), key), "linearizable");
	struct misfit m = {
	    .history = evidence->history, .key = key, .op = evidence_op(evidence, value_get(result, "op"))};
	const bool begins_empty = evidence->check == NULL || evidence->check->initial == NULL;
	const struct op *change, *writer;
	bool found_value;

	if (m.op == NULL)
		return false;
	m.wanted = value_before(m.op);
	found_value = m.op->type == OP_OK && m.wanted->type != VALUE_NIL;
	writer = found_value ? writer_of(&m, m.wanted) : NULL;
	change = last_change(&m);
	finding->promised = "Each key is linearizable: an operation sees every write that ended before it began.";
	finding->actual = m.op->type == OP_OK ? m.wanted : NULL;
	finding->wrong = m.op;
	finding_op(finding, m.op);
	finding_op(finding, writer);
	if (change != NULL ? is_undisputed(&m, change) : begins_empty && found_value && !has_writer(&m))
		tell_held(finding, &m, change);
	else
		tell_disputed(finding, &m, change);
	if (found_value && writer == NULL && begins_empty)
		tell_unwritten(finding, &m);
	else if (found_value)
		finding_op(finding, refused_writer(&m, change));
	finding_subject(finding, found_value ? m.wanted : NULL);
	finding_subject(finding, key);
	return true;
}
