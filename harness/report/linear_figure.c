/* Only the order of invocations and completions matters here, so each of them gets a column of the same width. */
#include "linear_figure.h"

#include <inttypes.h>
#include <stdlib.h>

#include "harness/check/check.h"
#include "markup.h"

#define BARS_MAX  40
#define VALUE_MAX 24

/* Units of the picture. */
#define LEFT      100
#define TOP       50
#define COLUMN    90
#define TRACK     48
#define BAR       26
#define WIDTH_MIN 700

static const char style[] =
    "<style>svg{font:13px system-ui,sans-serif;background:#fff}text{fill:#222}.ok{fill:#a8d0f0}.info{fill:#f8d088}"
    ".fail{fill:#f8c0cc}.misfit{stroke:#c03040;stroke-width:2}path{stroke:#444;stroke-width:2}"
    "path.illegal{stroke:#c03040}path:hover{stroke-width:5}</style>\n";

struct figure {
	const struct history *history;
	const struct op *bars[BARS_MAX]; /* invocations; the first is of the operation that does not fit */
	size_t count;
	FILE *out;
};

/* ---- which operations are shown ------------------------------------------------------------ */

static int
by_index(const void *index, const void *op)
{
	int64_t one = *(const int64_t *)index, other = ((const struct op *)op)->index;

	return (one > other) - (one < other);
}

/* Returns the invocation of an operation that the result shows as a map, or NULL. */
static const struct op *
invocation_of(const struct history *history, const struct value *map)
{
	const struct value *index = value_get(map, "index");
	const struct op *op;

	if (index == NULL || index->type != VALUE_INT || history->count == 0)
		return NULL;
	op = bsearch(&index->integer, history->ops, history->count, sizeof(*op), by_index);
	if (op == NULL || op->type == OP_INVOKE)
		return op;
	return op->pair >= 0 ? &history->ops[op->pair] : NULL;
}

/* Returns NULL if nobody knows when, or whether, the operation took effect. */
static const struct op *
completion_of(const struct figure *f, const struct op *invocation)
{
	const struct op *end = invocation->pair >= 0 ? &f->history->ops[invocation->pair] : NULL;

	return end != NULL && end->type != OP_INFO ? end : NULL;
}

static bool
has_bar(const struct figure *f, const struct op *invocation)
{
	for (size_t i = 0; i < f->count; i++)
		if (f->bars[i] == invocation)
			return true;
	return false;
}

static void
add_bar(struct figure *f, const struct value *map)
{
	const struct op *invocation = invocation_of(f->history, map);

	if (invocation != NULL && f->count < BARS_MAX && !has_bar(f, invocation))
		f->bars[f->count++] = invocation;
}

static size_t
length_of(const struct value *sequence)
{
	return sequence != NULL && value_is_sequence(sequence) ? sequence->count : 0;
}

static void
choose_bars(struct figure *f, const struct value *result)
{
	const struct value *paths = value_get(result, "final-paths");

	add_bar(f, value_get(result, "op"));
	add_bar(f, value_get(result, "previous-ok"));
	for (size_t i = 0; i < length_of(paths); i++)
		for (size_t k = 0; k < length_of(paths->items[i]); k++)
			add_bar(f, value_get(paths->items[i]->items[k], "op"));
}

/* ---- where they are -------------------------------------------------------------------------- */

/* Returns the x of an invocation or a completion. NULL is later than all. */
static int
x_of(const struct figure *f, const struct op *event)
{
	int earlier = 0;

	for (size_t i = 0; i < f->count; i++) {
		const struct op *end = completion_of(f, f->bars[i]);

		earlier += event == NULL || f->bars[i] < event;
		earlier += end != NULL && (event == NULL || end < event);
	}
	return LEFT + COLUMN * earlier;
}

static bool
is_first_of_process(const struct figure *f, size_t bar)
{
	for (size_t i = 0; i < bar; i++)
		if (f->bars[i]->process == f->bars[bar]->process)
			return false;
	return true;
}

/* Returns the top of a process's track. */
static int
y_of(const struct figure *f, int64_t process)
{
	int above = 0;

	for (size_t i = 0; i < f->count; i++)
		above += f->bars[i]->process < process && is_first_of_process(f, i);
	return TOP + TRACK * above;
}

/* ---- drawing ---------------------------------------------------------------------------------- */

static void
draw_bar(const struct figure *f, size_t bar)
{
	const struct op *invocation = f->bars[bar], *end = completion_of(f, invocation);
	int x = x_of(f, invocation), y = y_of(f, invocation->process);

	if (is_first_of_process(f, bar))
		fprintf(f->out, "<text x=\"8\" y=\"%d\">process %" PRId64 "</text>\n", y + 18, invocation->process);
	fprintf(f->out, "<rect class=\"%s%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"4\"/>\n",
	    op_type_name(end != NULL ? end->type : OP_INFO), bar == 0 ? " misfit" : "", x, y, x_of(f, end) - x, BAR);
	fprintf(f->out, "<text x=\"%d\" y=\"%d\">", x + 14, y + 18);
	markup_text(f->out, invocation->f);
	putc(' ', f->out);
	markup_value(f->out, (end != NULL && end->type == OP_OK ? end : invocation)->value, VALUE_MAX);
	fputs("</text>\n", f->out);
}

/* Returns what a step's model has under this key: its :value, or the :msg that says why there is none. */
static const struct value *
of_model(const struct value *step, const char *key)
{
	const struct value *model = value_get(step, "model");

	return model != NULL && model->type == VALUE_TAGGED ? value_get(model->items[0], key) : NULL;
}

/* Returns why a step is impossible, or NULL. */
static const char *
objection_to(const struct value *step)
{
	const struct value *message = of_model(step, "msg");

	return message != NULL && message->type == VALUE_STRING ? message->text : NULL;
}

/* Draws the line from one step of a path to the next. */
static void
draw_step(const struct figure *f, const struct value *before, const struct value *step)
{
	const struct op *from = invocation_of(f->history, value_get(before, "op"));
	const struct op *to = invocation_of(f->history, value_get(step, "op"));
	const char *objection = objection_to(step);

	if (from == NULL || to == NULL || !has_bar(f, from) || !has_bar(f, to))
		return;
	fprintf(f->out, "<path class=\"%s\" d=\"M%d %dL%d %d\"><title>", objection != NULL ? "illegal" : "legal",
	    x_of(f, from) + COLUMN - 8, y_of(f, from->process) + BAR / 2, x_of(f, to) + 6,
	    y_of(f, to->process) + BAR / 2);
	if (objection != NULL) {
		markup_text(f->out, objection);
	} else if (of_model(step, "value") != NULL) {
		fputs("then the register holds ", f->out);
		markup_value(f->out, of_model(step, "value"), VALUE_MAX);
	}
	fputs("</title></path>\n", f->out);
}

static void
draw_caption(const struct figure *f, const struct value *paths)
{
	const struct value *path = length_of(paths) > 0 ? paths->items[0] : NULL;
	const char *objection = length_of(path) > 0 ? objection_to(path->items[path->count - 1]) : NULL;

	fputs("<text x=\"8\" y=\"18\">No order explains the operation in the red frame", f->out);
	if (objection != NULL) {
		fputs(length_of(paths) > 1 ? ". In one of them: " : ": ", f->out);
		markup_text(f->out, objection);
	}
	fputs(".</text>\n<text x=\"8\" y=\"36\">Each line is an order that was tried. Hover over one to read "
	      "it.</text>\n",
	    f->out);
}

bool
linear_figure_fits(const struct history *history, const struct value *result)
{
	return invocation_of(history, value_get(result, "op")) != NULL && verdict_of(result) == VERDICT_INVALID;
}

void
linear_figure_write(const struct history *history, const struct value *result, FILE *out)
{
	const struct value *paths = value_get(result, "final-paths");
	struct figure f = {.history = history, .out = out};

	choose_bars(&f, result);
	fprintf(out, "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\">\n%s",
	    x_of(&f, NULL) > WIDTH_MIN ? x_of(&f, NULL) : WIDTH_MIN, y_of(&f, INT64_MAX), style);
	draw_caption(&f, paths);
	for (size_t i = 0; i < f.count; i++)
		draw_bar(&f, i);
	for (size_t i = 0; i < length_of(paths); i++)
		for (size_t k = 1; k < length_of(paths->items[i]); k++)
			draw_step(&f, paths->items[i]->items[k - 1], paths->items[i]->items[k]);
	fputs("</svg>\n", out);
}
