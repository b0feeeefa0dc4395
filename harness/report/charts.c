/* Draws the three charts that every run has. */
#include "charts.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "bands.h"
#include "chart_frame.h"
#include "harness/check/check.h"
#include "harness/network/loop.h"
#include "memory.h"

#define PANEL_HEIGHT 170
#define PANELS_MAX   16
#define WINDOWS      60 /* for what is counted over time */
#define LABEL_MAX    64
#define LINES        12 /* of the chart of rates */

/* The part of a latency chart that has one kind of operation. Of too many kinds, the last panel has all the rest. */
struct panel {
	struct chart chart;
	const struct history *history;
	const char *kinds[PANELS_MAX]; /* of all panels */
	int number, count;
	unsigned char *of_op; /* by the index in the history: the number of its panel, or PANELS_MAX */
};

/* Names a pen, as the `index`th entry from the right. */
static void
name_line(struct chart *chart, int index, const char *name, struct pen pen)
{
	chart_name_pen(chart, CHART_RIGHT - 108 * (index + 1), chart->top + 14, name, pen);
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
	if (op->type == OP_INVOKE || !op_is_client(op) || op->pair < 0)
		return -1;
	if (op->time < 0 || history->ops[op->pair].time < 0)
		return -1;
	return (double)(op->time - history->ops[op->pair].time) / MS_NS;
}

/* Returns the number of the operation's panel, or `count` if its kind needs a new one. */
static int
panel_of(const struct panel *panel, const struct op *op)
{
	int number = 0;

	while (number < panel->count && number < PANELS_MAX - 1 && strcmp(panel->kinds[number], op->f) != 0)
		number++;
	return number;
}

/* The crash of a client is no request, so it has no latency to show. */
static bool
needs_panel(const struct history *history, const struct op *op)
{
	return latency_ms(history, op) >= 0 && !stats_may_fail(op->f);
}

static bool
is_in_panel(const struct panel *panel, size_t index, enum op_type type)
{
	return panel->of_op[index] == panel->number && panel->history->ops[index].type == type;
}

/* All panels have the same scale. */
static void
draw_panels(const struct history *history, const char *title, void (*draw)(struct panel *), enum picture_format format,
    FILE *out)
{
	struct canvas canvas;
	struct panel panel = {
	    .chart = {.canvas = &canvas, .end = history_end(history), .low = 0.1, .high = 10, .log = true},
	    .history = history,
	    .of_op = memory_alloc(history->count + 1),
	};

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		chart_make_room(&panel.chart, latency_ms(history, op));
		panel.of_op[i] = (unsigned char)(needs_panel(history, op) ? panel_of(&panel, op) : PANELS_MAX);
		if (panel.of_op[i] < PANELS_MAX && panel.of_op[i] == panel.count)
			panel.kinds[panel.count++] = op->f;
	}
	if (panel.count == 0)
		panel.kinds[panel.count++] = "none";
	panel.kinds[PANELS_MAX - 1] = "all others";
	panel.chart.height = panel.count > 1 ? PANEL_HEIGHT : CHART_HEIGHT;

	canvas_begin(&canvas, format, CHART_WIDTH, panel.count * panel.chart.height, title, out);
	for (; panel.number < panel.count; panel.number++) {
		struct buffer heading = {0};

		buffer_printf(&heading, "%s: %s", title, panel.kinds[panel.number]);
		panel.chart.top = panel.number * panel.chart.height;
		chart_draw_frame(&panel.chart, history, buffer_string(&heading));
		draw(&panel);
		buffer_free(&heading);
	}
	canvas_end(&canvas);
	free(panel.of_op);
}

/* Dots at the same place are drawn once, so the picture stays small, however many operations there are. */
static void
draw_dots(struct panel *panel, enum op_type type)
{
	const struct history *history = panel->history;
	struct chart *chart = &panel->chart;
	struct number_map taken = {0};

	canvas_path_begin(chart->canvas, (struct pen){.ink = ink_of(type), .dots = true});
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		int x, y;

		if (!is_in_panel(panel, i, type))
			continue;
		x = (int)chart_x(chart, history->ops[op->pair].time);
		y = (int)chart_y(chart, latency_ms(history, op));
		if ((*number_map_add(&taken, (uint64_t)y * CHART_WIDTH + (uint64_t)x, 0))++ == 0)
			canvas_path_point(chart->canvas, x, y);
	}
	canvas_path_end(chart->canvas);
	number_map_free(&taken);
}

static void
draw_outcomes(struct panel *panel)
{
	for (enum op_type type = OP_OK; type <= OP_INFO; type++) {
		draw_dots(panel, type);
		if (panel->number == 0)
			name_line(
			    &panel->chart, OP_INFO - (int)type, op_type_name(type), (struct pen){.ink = ink_of(type)});
	}
}

void
chart_latencies(const struct history *history, enum picture_format format, FILE *out)
{
	draw_panels(history, "Latency of each operation, ms", draw_outcomes, format, out);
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
	const double window = (double)time / (double)chart->end * WINDOWS;

	return window < 0 ? 0 : window < WINDOWS ? (int)window : WINDOWS - 1;
}

/* Only neighbouring windows are joined. One without a neighbour gets a dot, and one with a negative value nothing. */
static void
draw_windows(struct chart *chart, struct pen pen, const double values[WINDOWS])
{
	for (int first = 0, end; first < WINDOWS; first = end + 1) {
		for (end = first; end < WINDOWS && values[end] >= 0;)
			end++;
		if (end == first)
			continue;
		pen.dots = end == first + 1;
		canvas_path_begin(chart->canvas, pen);
		for (int w = first; w < end; w++)
			canvas_path_point(chart->canvas,
			    chart_x(chart, (int64_t)((w + 0.5) / WINDOWS * (double)chart->end)),
			    chart_y(chart, values[w]));
		canvas_path_end(chart->canvas);
	}
}

static void
draw_quantiles(struct panel *panel)
{
	static const struct {
		double share;
		const char *name;
		enum ink ink;
	} quantiles[] = {
	    {1, "longest", INK_FAIL}, {0.99, "99 %", INK_INFO}, {0.95, "95 %", INK_OTHER}, {0.5, "median", INK_OK}};
	constexpr size_t count = sizeof(quantiles) / sizeof(quantiles[0]);
	const struct history *history = panel->history;
	struct chart *chart = &panel->chart;
	double *sorted = memory_alloc((history->count + 1) * sizeof(*sorted)), values[count][WINDOWS];

	for (size_t q = 0; q < count; q++)
		for (int w = 0; w < WINDOWS; w++)
			values[q][w] = -1;
	for (size_t i = 0, taken = 0; i < history->count; i++) {
		const int window = window_of(chart, history->ops[i].time);

		if (is_in_panel(panel, i, OP_OK))
			sorted[taken++] = latency_ms(history, &history->ops[i]);
		if (taken == 0 || (i + 1 < history->count && window_of(chart, history->ops[i + 1].time) == window))
			continue;
		qsort(sorted, taken, sizeof(*sorted), by_number);
		for (size_t q = 0; q < count; q++)
			values[q][window] = sorted[(size_t)ceil(quantiles[q].share * (double)taken) - 1];
		taken = 0;
	}
	for (size_t q = 0; q < count; q++) {
		const struct pen pen = {.ink = quantiles[q].ink};

		if (panel->number == 0)
			name_line(chart, (int)q, quantiles[q].name, pen);
		draw_windows(chart, pen, values[q]);
	}
	free(sorted);
}

void
chart_quantiles(const struct history *history, enum picture_format format, FILE *out)
{
	draw_panels(history, "Latency of operations that succeeded, ms", draw_quantiles, format, out);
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
	const char *title = "Completions a second";
	struct canvas canvas;
	struct chart chart = {
	    .canvas = &canvas, .height = CHART_HEIGHT, .end = history_end(history), .low = 0, .high = 1};
	double window_s = (double)chart.end / S_NS / WINDOWS;
	struct rate rates[LINES];
	size_t count = count_rates(&chart, history, rates);

	for (size_t k = 0; k < count; k++)
		for (int w = 0; w < WINDOWS; w++)
			chart_make_room(&chart, rates[k].counts[w] / window_s);
	canvas_begin(&canvas, format, CHART_WIDTH, CHART_HEIGHT, title, out);
	chart_draw_frame(&chart, history, title);
	for (size_t k = 0; k < count; k++) {
		const struct pen pen = {.ink = ink_of(rates[k].type), .dashes = (int)(k % PEN_DASHES)};
		char name[LABEL_MAX];
		double values[WINDOWS];

		snprintf(name, sizeof(name), "%s %s", rates[k].f, op_type_name(rates[k].type));
		if (k < 6)
			name_line(&chart, (int)k, name, pen);
		for (int w = 0; w < WINDOWS; w++)
			values[w] = rates[k].counts[w] / window_s;
		draw_windows(&chart, pen, values);
	}
	canvas_end(&canvas);
}

const struct chart_file chart_files[CHART_FILES] = {
    {{"latency-raw.svg", "latency-raw.png"}, chart_latencies},
    {{"latency-quantiles.svg", "latency-quantiles.png"}, chart_quantiles},
    {{"rate.svg", "rate.png"}, chart_rate},
};
