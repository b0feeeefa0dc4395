/* Collects what the rules of a workload find, and adds that to the result of its checker. */
#include "rules.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "array.h"
#include "harness/explain/words.h"

/* ---- writing a rule ---------------------------------------------------------------------- */

static struct value
node_of(const struct op *op)
{
	if (op->node == NULL)
		return (struct value){.type = VALUE_INT, .integer = op->process};
	return (struct value){.type = VALUE_STRING, .text = op->node, .length = strlen(op->node)};
}

size_t
review_node(const struct review *review, const struct op *op)
{
	const struct value node = node_of(op);

	return value_table_find(&review->nodes, &node);
}

const char *
review_name(struct review *review, const struct op *op)
{
	return op->node != NULL ? op->node : arena_printf(&review->arena, "the node of process %" PRId64, op->process);
}

const char *
review_text(struct review *review, const struct value *value)
{
	return words_value(&review->arena, value);
}

void *
review_array(struct review *review, size_t count, size_t size)
{
	return arena_zero(&review->arena, (count + 1) * size);
}

bool
review_is_ok(const struct op *op, const char *f)
{
	return op->type == OP_OK && op_is_client(op) && op->pair >= 0 && strcmp(op->f, f) == 0;
}

const struct op **
review_last_answers(struct review *review, const char *f)
{
	const struct op **last = review_array(review, review->nodes.count, sizeof(const struct op *));

	for (size_t i = review->from; i < review->history->count; i++) {
		const struct op *op = &review->history->ops[i];

		if (review_is_ok(op, f) && (size_t)op->pair >= review->from)
			last[review_node(review, op)] = op;
	}
	return last;
}

void
review_ask(struct review *review, struct question question)
{
	if (!review->can_ask)
		return;
	ARRAY_GROW(review->questions, review->question_count, review->question_capacity);
	review->questions[review->question_count++] = question;
}

void
review_ask_batched(struct review *review, size_t node, const char *f, const struct value *item, size_t most)
{
	if (review->batches == NULL)
		review->batches = review_array(review, review->nodes.count, sizeof(struct value *));
	if (review->batches[node] == NULL || review->batches[node]->count >= most) {
		review->batches[node] = value_collection(&review->arena, VALUE_VECTOR);
		review_ask(review, (struct question){.node = node, .f = f, .value = review->batches[node]});
	}
	value_push(&review->arena, review->batches[node], item);
}

bool
review_is_question(const struct op *op)
{
	return value_get(op->extra, CHECK_QUESTION_KEY) != NULL;
}

bool
review_error(struct review *review, const struct error_kind *kind, const struct value *key, const struct value *value)
{
	struct arena *arena = &review->arena;
	struct review_error *error = review->errors;

	while (error < review->errors + review->error_count && error->kind != kind)
		error++;
	assert(error < review->errors + REVIEW_KINDS_MAX);
	if (error->count++ > 0)
		return false;
	review->error_count++;
	error->kind = kind;
	error->example = value_collection(arena, VALUE_MAP);
	error->witnesses = value_collection(arena, VALUE_VECTOR);
	if (key != NULL)
		value_put_keyword(arena, error->example, "key", key);
	if (value != NULL)
		value_put_keyword(arena, error->example, "value", value);
	value_put_keyword(arena, error->example, "witnesses", error->witnesses);
	value_put_keyword(arena, error->example, "promise", value_string(arena, kind->promise));
	return true;
}

void
review_title(struct review *review, const char *fmt, ...)
{
	struct arena *arena = &review->arena;
	va_list ap;

	va_start(ap, fmt);
	value_put_keyword(arena, review->errors[review->error_count - 1].example, "title",
	    value_string(arena, arena_vprintf(arena, fmt, ap)));
	va_end(ap);
}

void
review_witness(struct review *review, const struct op *op, const char *fmt, ...)
{
	struct arena *arena = &review->arena;
	struct value *witness = value_collection(arena, VALUE_MAP);
	va_list ap;

	value_put_int(arena, witness, "index", op->index);
	va_start(ap, fmt);
	value_put_keyword(arena, witness, "seen", value_string(arena, arena_vprintf(arena, fmt, ap)));
	va_end(ap);
	value_push(arena, review->errors[review->error_count - 1].witnesses, witness);
}

void
review_accepted_in(struct review *review, const char *request)
{
	value_put_keyword(&review->arena, review->errors[review->error_count - 1].example, "accepted-in",
	    value_string(&review->arena, request));
}

/* ---- applying the rules ------------------------------------------------------------------ */

void
review_begin(struct review *review, const struct history *history, const struct check_options *options, size_t from)
{
	*review = (struct review){.history = history, .options = options, .from = from};
	review->can_ask = options->nodes != NULL;
	for (int64_t i = 0; options->nodes != NULL && i < options->node_count; i++)
		value_table_add(&review->nodes, value_string(&review->arena, options->nodes[i]));
	for (size_t i = 0; options->nodes == NULL && i < history->count; i++) {
		const struct value node = node_of(&history->ops[i]);

		if (op_is_client(&history->ops[i]) && value_table_find(&review->nodes, &node) == VALUE_TABLE_NONE)
			value_table_add(&review->nodes, value_copy(&review->arena, &node));
	}
}

void
review_free(struct review *review)
{
	free(review->questions);
	value_table_free(&review->nodes);
	arena_free(&review->arena);
	*review = (struct review){0};
}

void
review_final_state(struct review *review, const struct workload_rules *rules)
{
	if (rules->end.apply != NULL)
		rules->end.apply(review);
	review->has_evidence = rules->evidence.apply != NULL && review->from < review->history->count &&
			       !review->only_missing && review->question_count + review->error_count == 0;
	if (review->has_evidence)
		rules->evidence.apply(review);
}

static enum severity
severity_of(const struct review_error *error)
{
	return ranks_severity(error->kind->name);
}

const struct review_error *
review_gravest(const struct review *review)
{
	const struct review_error *gravest = NULL;

	for (const struct review_error *e = review->errors; e < review->errors + review->error_count; e++)
		if (gravest == NULL || severity_of(e) < severity_of(gravest))
			gravest = e;
	return gravest;
}

void
review_add_facts(const struct review *review, struct facts *facts, bool yield)
{
	for (enum severity severity = 0; severity <= SEVERITY_NOTE; severity++)
		for (const struct review_error *e = review->errors; e < review->errors + review->error_count; e++) {
			const struct value *example =
			    severity_of(e) == severity ? value_copy(facts->arena, e->example) : NULL;

			if (example != NULL)
				facts_add(facts, (struct fact){.kind = FACT_BROKEN_RULE,
						     .signature = e->kind->name,
						     .text = value_get(example, "title")->text,
						     .evidence = example,
						     .count = (int64_t)e->count,
						     .yields = yield});
		}
}

bool
rules_are_moot(const struct value *result)
{
	return ranks_checker_fails(result) || ranks_gravest(result).severity <= SEVERITY_MISSING;
}

void
rules_check_file(struct facts *facts, const struct history *history, const struct workload_rules *rules,
    const struct check_options *options)
{
	const struct value *result = facts_workload(facts);
	struct review review;
	size_t from = 0;

	assert(options->nodes == NULL);
	if (rules_are_moot(result) || value_get(result, "error") != NULL)
		return;
	while (from < history->count && !history->ops[from].final && !review_is_question(&history->ops[from]))
		from++;
	review_begin(&review, history, options, from);
	review_final_state(&review, rules);
	if (rules->answers.apply != NULL)
		rules->answers.apply(&review);
	review_add_facts(&review, facts, false);
	review_free(&review);
}
