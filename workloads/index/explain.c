/* The finding for answers that fit no order of a record's puts. The checker puts the other errors into words itself. */
#include "harness/explain/finding.h"
#include "harness/value/sentence.h"
#include "secondary_index.h"

const struct meaning index_meanings[] = {
    /* Errors. */
    {"contradicting-answers", "Answers about one record contradict each other."},
    {"missing-entry", "A find lacks a key that has the attribute."},
    {"outdated-entry", "A find lists a key that no longer has the attribute."},
    {"outdated-record", "A get missed an acknowledged put."},
    {"repeated-entry", "A find lists a key more than once."},

    /* Other keys of the result. */
    {"find-count", "How many finds were answered."},
    {"key-count", "How many keys the operations and their answers name."},
    {0},
};

const struct meaning index_promises[] = {
    {"invented-read", "A record gets its attribute from a put."},
    {"repeated-entry", "A find lists each key once, however often it was put."},
    {0},
};

/* Returns what an operation says about the key, as a sentence without its first words: "get of ... returned ...". */
static const char *
said_by(struct arena *arena, const struct op *op, const struct value *key)
{
	const struct value *second = evidence_item(op->value, 1);
	const char *asked = words_value(arena, evidence_item(op->value, 0));

	if (strcmp(op->f, "put") == 0)
		return arena_printf(arena, SENTENCE("index-put key attribute", "put of %s with %s was acknowledged"),
		    asked, words_value(arena, second));
	if (strcmp(op->f, "get") == 0)
		return arena_printf(arena, SENTENCE("index-get key node value", "get of %s at %s returned %s"), asked,
		    evidence_node(op), words_value(arena, second));
	return arena_printf(arena, SENTENCE("index-find attribute node verb key", "find of %s at %s %s %s"), asked,
	    evidence_node(op), evidence_occurrences(second, key) > 0 ? "lists" : "lacks", words_value(arena, key));
}

/* Adds a sentence for each of the operations. */
static void
tell(struct finding *finding, const struct evidence *evidence, const struct value *ops, const struct value *key)
{
	for (size_t i = 0; i < evidence_length(ops) && finding->op_count < FINDING_OPS; i++) {
		const struct op *op = evidence_op(evidence, evidence_item(ops, i));
		const struct op *before = finding->op_count > 0 ? finding->ops[finding->op_count - 1] : NULL;
		bool is_later;

		if (op == NULL)
			continue;
		is_later = before != NULL && before - evidence->history->ops < op->pair;
		finding->seen = words_join(finding->arena, finding->seen, " ",
		    arena_printf(finding->arena, "%s %s%s%s.", is_later ? SENTENCE("index-then", "Then a") : "A",
			op->final ? "final " : "", said_by(finding->arena, op, key), finding_cite(finding, op)));
	}
}

static const char *
promise_of(const struct evidence *evidence, const struct value *error)
{
	const struct value *answers = value_get(error, "ops");

	for (size_t i = 0; i < evidence_length(answers); i++) {
		const struct op *op = evidence_op(evidence, evidence_item(answers, i));

		if (op == NULL || strcmp(op->f, "find") != 0)
			continue;
		if (value_get(error, "eventual?") != NULL)
			return "The index agrees with a record once its puts have had time to spread.";
		return "A find is as up to date as a get. Only --consistency-models eventual lets the index lag "
		       "behind.";
	}
	return "Each put takes effect at one moment, and a get returns the last one.";
}

bool
index_finding(struct finding *finding, const struct evidence *evidence)
{
	const char *name;
	const struct value *error = evidence_error(evidence, &name), *key = value_get(error, "key");
	const struct value *puts = value_get(error, "puts"), *answers = value_get(error, "ops");

	if (key == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	finding_subject(finding, key);
	finding->promised = promise_of(evidence, error);
	if (evidence_length(answers) == 1) {
		tell(finding, evidence, puts, key);
		tell(finding, evidence, answers, key);
		return true;
	}
	tell(finding, evidence, answers, key);
	finding->seen = words_join(finding->arena, finding->seen, " ",
	    SENTENCE("index-no-order", "No order of the key's puts fits all answers."));
	for (size_t i = 0; i < evidence_length(puts); i++)
		finding_op(finding, evidence_op(evidence, evidence_item(puts, i)));
	return true;
}
