/* Draws the three charts in one frame: seconds to the right, a value upwards. */
#include "charts.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "bands.h"
#include "harness/network/loop.h"
#include "memory.h"

/* Units of the picture. */
#define WIDTH  900
#define HEIGHT 260
#define LEFT   64
#define RIGHT  (WIDTH - 8)
#define TOP    24
#define BOTTOM (HEIGHT - 28)
#define CELLS  ((size_t)WIDTH * HEIGHT)

#define WINDOWS   60 /* for what is counted over time */
#define LABEL_MAX 64
#define LINES     12 /* of the chart of rates */

struct chart {
	struct canvas canvas;
	int64_t end;      /* of the run, in nanoseconds */
	double low, high; /* values at the bottom and at the top */
	bool log;         /* the scale is logarithmic; low is above 0 */
};

static double
x_of(const struct chart *chart, int64_t time)
{
	return LEFT + (double)(RIGHT - LEFT) * (double)time / (double)chart->end;
}

static double
y_of(const struct chart *chart, double value)
{
	double share;

	value = value < chart->low ? chart->low : value;
	share = chart->log ? log(value / chart->low) / log(chart->high / chart->low)
			   : (value - chart->low) / (chart->high - chart->low);
	return BOTTOM - (BOTTOM - TOP) * share;
}

/* ---- the frame ------------------------------------------------------------------------- */

/* 1, 2 or 5 times a power of ten, so that about `count` of them fill the range. */
static double
round_step(double range, int count)
{
	double step = pow(10, floor(log10(range / count)));

	return range / step > 5 * count   ? 10 * step
	       : range / step > 2 * count ? 5 * step
	       : range / step > count     ? 2 * step
					  : step;
}

static void
draw_level_line(struct chart *chart, struct pen pen, double from, double to, double y)
{
	canvas_path_begin(&chart->canvas, pen);
	canvas_path_point(&chart->canvas, from, y);
	canvas_path_point(&chart->canvas, to, y);
	canvas_path_end(&chart->canvas);
}

static void
draw_line_of_grid(struct chart *chart, double value)
{
	char label[LABEL_MAX];

	snprintf(label, sizeof(label), "%g", value);
	draw_level_line(chart, (struct pen){.ink = INK_GRID}, LEFT, RIGHT, y_of(chart, value));
	canvas_text(&chart->canvas, LEFT - 6, y_of(chart, value) + 4, ANCHOR_END, label);
}

static void
begin(struct chart *chart, const struct history *history, const char *title, enum picture_format format, FILE *out)
{
	struct band bands[BANDS_MAX];
	size_t count = bands_find(history, bands);
	double seconds = (double)chart->end / S_NS, step = round_step(seconds, 8);
	char label[LABEL_MAX];

	canvas_begin(&chart->canvas, format, WIDTH, HEIGHT, title, out);
	canvas_text(&chart->canvas, LEFT, 14, ANCHOR_START, title);
	for (size_t i = 0; i < count; i++)
		canvas_shade(&chart->canvas, x_of(chart, bands[i].from), TOP,
		    x_of(chart, bands[i].to) - x_of(chart, bands[i].from), BOTTOM - TOP, bands[i].name);
	for (int i = 0; i * step <= seconds; i++) {
		snprintf(label, sizeof(label), "%g s", i * step);
		canvas_text(&chart->canvas, x_of(chart, (int64_t)(i * step * S_NS)), BOTTOM + 18, ANCHOR_MIDDLE, label);
	}
	if (chart->log) {
		for (int power = (int)ceil(log10(chart->low)); pow(10, power) <= chart->high; power++)
			draw_line_of_grid(chart, pow(10, power));
		return;
	}
	step = round_step(chart->high - chart->low, 4);
	for (int i = 0; chart->low + i * step <= chart->high; i++)
		draw_line_of_grid(chart, chart->low + i * step);
}

/* Names a pen, as the `index`th entry from the right. */
static void
name_line(struct chart *chart, int index, const char *name, struct pen pen)
{
	int x = RIGHT - 108 * (index + 1);

	draw_level_line(chart, pen, x, x + 14, 10);
	canvas_text(&chart->canvas, x + 18, 14, ANCHOR_START, name);
}

static enum ink
ink_of(enum op_type type)
{
	return type == OP_OK ? INK_OK : type == OP_FAIL ? INK_FAIL : INK_INFO;
}

/* ---- operations ------------------------------------------------------------------------- */

/* How long a completed operation took, or -1. */
static double
latency_ms(const struct history *history, const struct op *op)
{
	return op->type != OP_INVOKE && op_is_client(op) && op->pair >= 0 && op->time >= 0
		   ? (double)(op->time - history->ops[op->pair].time) / MS_NS
		   : -1;
}

/* Not with fmax(3): gcc 12 for arm64 crashes when it vectorises a loop over that. */
static void
make_room(struct chart *chart, double value)
{
	if (value > chart->high)
		chart->high = value;
}

static struct chart
latency_chart(const struct history *history)
{
	struct chart chart = {.end = history_end(history), .low = 0.1, .high = 10, .log = true};

	for (size_t i = 0; i < history->count; i++)
		make_room(&chart, latency_ms(history, &history->ops[i]));
	return chart;
}

/* Dots at the same place are drawn once, so the picture stays small, however many operations there are. */
static void
draw_dots(struct chart *chart, const struct history *history, enum op_type type)
{
	bool *taken = memory_zero(CELLS);

	canvas_path_begin(&chart->canvas, (struct pen){.ink = ink_of(type), .dots = true});
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		double latency = latency_ms(history, op);
		int x, y;

		if (op->type != type || latency < 0)
			continue;
		x = (int)x_of(chart, history->ops[op->pair].time);
		y = (int)y_of(chart, latency);
		if (taken[(size_t)y * WIDTH + (size_t)x])
			continue;
		taken[(size_t)y * WIDTH + (size_t)x] = true;
		canvas_path_point(&chart->canvas, x, y);
	}
	canvas_path_end(&chart->canvas);
	free(taken);
}

void
chart_latencies(const struct history *history, enum picture_format format, FILE *out)
{
	struct chart chart = latency_chart(history);

	begin(&chart, history, "Latency of each operation, ms", format, out);
	for (enum op_type type = OP_OK; type <= OP_INFO; type++) {
		draw_dots(&chart, history, type);
		name_line(&chart, OP_INFO - (int)type, op_type_name(type), (struct pen){.ink = ink_of(type)});
	}
	canvas_end(&chart.canvas);
}

/* ---- quantiles ------------------------------------------------------------------------------ */

static int
by_number(const void *a, const void *b)
{
	const double *one = a, *other = b;

	return (*one > *other) - (*one < *other);
}

static int
window_of(const struct chart *chart, int64_t time)
{
	int window = (int)((double)time / (double)chart->end * WINDOWS);

	return window < 0 ? 0 : window < WINDOWS ? window : WINDOWS - 1;
}

void
chart_quantiles(const struct history *history, enum picture_format format, FILE *out)
{
	static const struct {
		double share;
		const char *name;
		enum ink ink;
	} quantiles[] = {
	    {1, "longest", INK_FAIL}, {0.99, "99 %", INK_INFO}, {0.95, "95 %", INK_OTHER}, {0.5, "median", INK_OK}};
	struct chart chart = latency_chart(history);
	double *sorted = memory_alloc((history->count + 1) * sizeof(*sorted));

	begin(&chart, history, "Latency of operations that succeeded, ms", format, out);
	for (size_t q = 0; q < sizeof(quantiles) / sizeof(quantiles[0]); q++) {
		const struct pen pen = {.ink = quantiles[q].ink};

		name_line(&chart, (int)q, quantiles[q].name, pen);
		canvas_path_begin(&chart.canvas, pen);
		for (size_t i = 0, count = 0; i < history->count; i++) {
			const struct op *op = &history->ops[i];
			int window = window_of(&chart, op->time);

			if (op->type == OP_OK && latency_ms(history, op) >= 0)
				sorted[count++] = latency_ms(history, op);
			if (count == 0 ||
			    (i + 1 < history->count && window_of(&chart, history->ops[i + 1].time) == window))
				continue;
			qsort(sorted, count, sizeof(*sorted), by_number);
			canvas_path_point(&chart.canvas,
			    x_of(&chart, (int64_t)((window + 0.5) / WINDOWS * (double)chart.end)),
			    y_of(&chart, sorted[(size_t)ceil(quantiles[q].share * (double)count) - 1]));
			count = 0;
		}
		canvas_path_end(&chart.canvas);
	}
	canvas_end(&chart.canvas);
	free(sorted);
}

/* ---- rates ------------------------------------------------------------------------------------ */

struct rate {
	const char *f;
	enum op_type type;
	int counts[WINDOWS];
};

static size_t
count_rates(const struct chart *chart, const struct history *history, struct rate rates[LINES])
{
	size_t count = 0;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		size_t k = 0;

		if (latency_ms(history, op) < 0)
			continue;
		while (k < count && (rates[k].type != op->type || strcmp(rates[k].f, op->f) != 0))
			k++;
		if (k == LINES)
			continue;
		if (k == count)
			rates[count++] = (struct rate){.f = op->f, .type = op->type};
		rates[k].counts[window_of(chart, op->time)]++;
	}
	return count;
}

void
chart_rate(const struct history *history, enum picture_format format, FILE *out)
{
	struct chart chart = {.end = history_end(history), .low = 0, .high = 1};
	double window_s = (double)chart.end / S_NS / WINDOWS;
	struct rate rates[LINES];
	size_t count = count_rates(&chart, history, rates);

	for (size_t k = 0; k < count; k++)
		for (int w = 0; w < WINDOWS; w++)
			make_room(&chart, rates[k].counts[w] / window_s);
	begin(&chart, history, "Completions a second", format, out);
	for (size_t k = 0; k < count; k++) {
		const struct pen pen = {.ink = ink_of(rates[k].type), .dashes = (int)(k % PEN_DASHES)};
		char name[LABEL_MAX];

		snprintf(name, sizeof(name), "%s %s", rates[k].f, op_type_name(rates[k].type));
		if (k < 6)
			name_line(&chart, (int)k, name, pen);
		canvas_path_begin(&chart.canvas, pen);
		for (int w = 0; w < WINDOWS; w++)
			canvas_path_point(&chart.canvas,
			    x_of(&chart, (int64_t)((w + 0.5) / WINDOWS * (double)chart.end)),
			    y_of(&chart, rates[k].counts[w] / window_s));
		canvas_path_end(&chart.canvas);
	}
	canvas_end(&chart.canvas);
}
