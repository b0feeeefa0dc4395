/* Explains cycles in words. */
#include <stdio.h>

#include "elle_internal.h"
#include "elle_shorten.h"
#include "harness/check/meanings.h"
#include "harness/value/excerpt.h"

#define NAME_MAX_BYTES 24  /* room for a transaction's name: T1, T2, ... */
#define TXNS_SHOWN     8   /* in a result, cycles with more transactions are not explained */
#define TXN_MAX_BYTES  160 /* in a result, longer transactions are shortened */

/* ---- all of a cycle, for files --------------------------------------------------------------- */

bool
elle_are_cycles(const struct value *occurrences)
{
	return occurrences != NULL && occurrences->type == VALUE_VECTOR && occurrences->count > 0 &&
	       value_get(occurrences->items[0], "cycle") != NULL;
}

static void
name_txn(char name[NAME_MAX_BYTES], size_t i, size_t count)
{
	snprintf(name, NAME_MAX_BYTES, "T%zu", i % count + 1);
}

static double
seconds_between(const struct value *from, const struct value *to)
{
	return (double)(value_get(to, "time")->integer - value_get(from, "time")->integer) / 1e9;
}

const struct value *
elle_op_map(const struct value *op)
{
	return op->type == VALUE_TAGGED ? op->items[0] : op;
}

/* Says why one transaction comes before another. */
static void
render_step(const struct elle *elle, struct buffer *text, const struct value *step, const char *from, const char *to)
{
	const struct value *type = value_get(step, "type"), *a, *b;

	if (value_is_keyword(type, "process")) {
		buffer_printf(text, "process ");
		edn_write(text, value_get(step, "process"));
		buffer_printf(text, " completed %s before it invoked %s", from, to);
	} else if (value_is_keyword(type, "realtime")) {
		a = elle_op_map(value_get(step, "a'"));
		b = elle_op_map(value_get(step, "b"));
		buffer_printf(text, "%s completed at index %lld, %.3f s before %s was invoked at index %lld", from,
		    (long long)value_get(a, "index")->integer, seconds_between(a, b), to,
		    (long long)value_get(b, "index")->integer);
	} else {
		elle->workload->render(text, step, from, to);
	}
}

void
elle_write_words(const struct elle *elle, struct buffer *text, const struct value *cycle)
{
	const struct value *txns = value_get(cycle, "cycle"), *steps = value_get(cycle, "steps");
	char from[NAME_MAX_BYTES], to[NAME_MAX_BYTES];
	size_t i;

	buffer_append_string(text, "Let:\n");
	for (i = 0; i < steps->count; i++) {
		name_txn(from, i, steps->count);
		buffer_printf(text, "  %s = ", from);
		edn_write(text, elle_op_map(txns->items[i]));
		buffer_append_char(text, '\n');
	}
	buffer_append_string(text, "\nThen:\n");
	for (i = 0; i < steps->count; i++) {
		name_txn(from, i, steps->count);
		name_txn(to, i + 1, steps->count);
		buffer_printf(text, "  - %s%s < %s, because ", i + 1 == steps->count ? "However, " : "", from, to);
		render_step(elle, text, steps->items[i], from, to);
		buffer_append_string(text, i + 1 == steps->count ? ": a contradiction!\n\n\n" : ".\n");
	}
}

/* ---- in short, for results ---------------------------------------------------------------------- */

static const struct value *
shortest(const struct elle *elle, const struct value *cycles)
{
	const struct value *best = NULL;

	for (size_t i = 0; i < cycles->count; i++) {
		const struct value *one = elle_shorten(elle->arena, elle->history, cycles->items[i]);

		if (best == NULL || value_get(one, "steps")->count < value_get(best, "steps")->count)
			best = one;
	}
	return best;
}

static void
push_line(struct arena *arena, struct value *lines, struct buffer *text)
{
	value_push(arena, lines, value_string_n(arena, text->bytes, text->length));
	text->length = 0;
}

static void
explain_cycle(const struct elle *elle, struct value *lines, const struct value *cycle)
{
	const struct value *txns = value_get(cycle, "cycle"), *steps = value_get(cycle, "steps"), *op;
	char from[NAME_MAX_BYTES], to[NAME_MAX_BYTES];
	struct buffer text = {0};
	size_t i;

	for (i = 0; i < steps->count; i++) {
		op = elle_op_map(txns->items[i]);
		buffer_printf(&text, "  T%zu is operation %lld: ", i + 1, (long long)value_get(op, "index")->integer);
		excerpt_edn(&text, value_get(op, "value"), TXN_MAX_BYTES);
		push_line(elle->arena, lines, &text);
	}
	for (i = 0; i < steps->count; i++) {
		name_txn(from, i, steps->count);
		name_txn(to, i + 1, steps->count);
		buffer_printf(&text, "  %s came before %s: ", from, to);
		render_step(elle, &text, steps->items[i], from, to);
		push_line(elle->arena, lines, &text);
	}
	buffer_free(&text);
}

const struct value *
elle_explanation(const struct elle *elle, const struct value *anomalies)
{
	struct value *lines = value_collection(elle->arena, VALUE_VECTOR);
	const struct value *found;

	for (size_t i = 0; i < anomalies->count; i += 2) {
		meanings_add(elle->arena, lines, NULL, anomalies->items[i]->text);
		meanings_add_example(elle->arena, lines, anomalies->items[i + 1]);
		if (!elle_are_cycles(anomalies->items[i + 1]))
			continue;
		found = shortest(elle, anomalies->items[i + 1]);
		if (value_get(found, "steps")->count <= TXNS_SHOWN)
			explain_cycle(elle, lines, found);
	}
	return lines;
}
