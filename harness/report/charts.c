/* Draws the three charts in one frame: seconds to the right, a value upwards. */
#include "charts.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "bands.h"
#include "harness/network/loop.h"
#include "markup.h"
#include "memory.h"

/* Units of the picture. */
#define WIDTH  900
#define HEIGHT 260
#define LEFT   64
#define RIGHT  (WIDTH - 8)
#define TOP    24
#define BOTTOM (HEIGHT - 28)
#define CELLS  ((size_t)WIDTH * HEIGHT)

#define WINDOWS 60 /* for what is counted over time */
#define LINES   12 /* of the chart of rates */

struct chart {
	FILE *out;
	int64_t end;      /* of the run, in nanoseconds */
	double low, high; /* values at the bottom and at the top */
	bool log;         /* the scale is logarithmic; low is above 0 */
};

static const char style[] =
    "<style>.chart{font:12px system-ui,sans-serif;color:#222;background:#fff}.chart text{fill:currentColor}"
    ".chart .grid{stroke:currentColor;opacity:.15}.chart .fault{fill:#c60;opacity:.14}"
    ".chart path{fill:none;stroke-width:1.5}.chart .dots{stroke-width:3;stroke-linecap:round;opacity:.7}"
    ".chart .ok{stroke:#2878b8}.chart .info{stroke:#d89000}.chart .fail{stroke:#c03040}"
    "@media(prefers-color-scheme:dark){.chart{color:#ddd;background:#181a1c}.chart .ok{stroke:#6ab0e8}"
    ".chart .fail{stroke:#f06070}}</style>\n";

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
draw_line_of_grid(const struct chart *chart, double value)
{
	double y = y_of(chart, value);

	fprintf(chart->out,
	    "<path class=\"grid\" d=\"M%d %.1fH%d\"/><text x=\"%d\" y=\"%.1f\" text-anchor=\"end\">%g</text>\n", LEFT,
	    y, RIGHT, LEFT - 6, y + 4, value);
}

static void
begin(const struct chart *chart, const struct history *history, const char *title)
{
	struct band bands[BANDS_MAX];
	size_t count = bands_find(history, bands);
	double seconds = (double)chart->end / S_NS, step = round_step(seconds, 8);

	fprintf(chart->out,
	    "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"chart\" viewBox=\"0 0 %d %d\" role=\"img\" "
	    "aria-label=\"%s\">\n%s",
	    WIDTH, HEIGHT, title, style);
	fprintf(chart->out, "<text x=\"%d\" y=\"14\">%s</text>\n", LEFT, title);
	for (size_t i = 0; i < count; i++)
		fprintf(chart->out,
		    "<rect class=\"fault\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"><title>%s</title></rect>\n",
		    x_of(chart, bands[i].from), TOP, x_of(chart, bands[i].to) - x_of(chart, bands[i].from),
		    BOTTOM - TOP, bands[i].name);
	for (int i = 0; i * step <= seconds; i++)
		fprintf(chart->out, "<text x=\"%.1f\" y=\"%d\" text-anchor=\"middle\">%g s</text>\n",
		    x_of(chart, (int64_t)(i * step * S_NS)), BOTTOM + 18, i * step);
	if (chart->log) {
		for (int power = (int)ceil(log10(chart->low)); pow(10, power) <= chart->high; power++)
			draw_line_of_grid(chart, pow(10, power));
		return;
	}
	step = round_step(chart->high - chart->low, 4);
	for (int i = 0; chart->low + i * step <= chart->high; i++)
		draw_line_of_grid(chart, chart->low + i * step);
}

/* Names a colour, as the `index`th entry from the right. */
static void
name_line(const struct chart *chart, int index, const char *name, const char *class, const char *colour)
{
	fprintf(chart->out, "<path class=\"%s\" style=\"%s\" d=\"M%d 10h14\"/><text x=\"%d\" y=\"14\">", class, colour,
	    RIGHT - 108 * (index + 1), RIGHT - 108 * (index + 1) + 18);
	markup_text(chart->out, name);
	fputs("</text>\n", chart->out);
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
latency_chart(const struct history *history, FILE *out)
{
	struct chart chart = {out, history_end(history), 0.1, 10, true};

	for (size_t i = 0; i < history->count; i++)
		make_room(&chart, latency_ms(history, &history->ops[i]));
	return chart;
}

/* Dots at the same place are drawn once, so the picture stays small, however many operations there are. */
static void
draw_dots(const struct chart *chart, const struct history *history, enum op_type type)
{
	bool *taken = memory_zero(CELLS);

	fprintf(chart->out, "<path class=\"dots %s\" d=\"", op_type_name(type));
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
		fprintf(chart->out, "M%d %dh0", x, y);
	}
	fputs("\"/>\n", chart->out);
	free(taken);
}

void
chart_latencies(const struct history *history, FILE *out)
{
	const struct chart chart = latency_chart(history, out);

	begin(&chart, history, "Latency of each operation, ms");
	for (enum op_type type = OP_OK; type <= OP_INFO; type++) {
		draw_dots(&chart, history, type);
		name_line(&chart, OP_INFO - (int)type, op_type_name(type), op_type_name(type), "");
	}
	fputs("</svg>\n", out);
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
chart_quantiles(const struct history *history, FILE *out)
{
	static const struct {
		double share;
		const char *name, *colour;
	} quantiles[] = {{1, "longest", "stroke:#c03040"}, {0.99, "99 %", "stroke:#d89000"},
	    {0.95, "95 %", "stroke:#30a060"}, {0.5, "median", "stroke:#2878b8"}};
	const struct chart chart = latency_chart(history, out);
	double *sorted = memory_alloc((history->count + 1) * sizeof(*sorted));

	begin(&chart, history, "Latency of operations that succeeded, ms");
	for (size_t q = 0; q < sizeof(quantiles) / sizeof(quantiles[0]); q++) {
		char command = 'M';

		name_line(&chart, (int)q, quantiles[q].name, "", quantiles[q].colour);
		fprintf(out, "<path style=\"%s\" d=\"", quantiles[q].colour);
		for (size_t i = 0, count = 0; i < history->count; i++) {
			const struct op *op = &history->ops[i];
			int window = window_of(&chart, op->time);

			if (op->type == OP_OK && latency_ms(history, op) >= 0)
				sorted[count++] = latency_ms(history, op);
			if (count == 0 ||
			    (i + 1 < history->count && window_of(&chart, history->ops[i + 1].time) == window))
				continue;
			qsort(sorted, count, sizeof(*sorted), by_number);
			fprintf(out, "%c%.1f %.1f", command,
			    x_of(&chart, (int64_t)((window + 0.5) / WINDOWS * (double)chart.end)),
			    y_of(&chart, sorted[(size_t)ceil(quantiles[q].share * (double)count) - 1]));
			command = 'L';
			count = 0;
		}
		fputs("\"/>\n", out);
	}
	fputs("</svg>\n", out);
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
chart_rate(const struct history *history, FILE *out)
{
	static const char *const dashes[] = {
	    "", "stroke-dasharray:6 3", "stroke-dasharray:2 3", "stroke-dasharray:9 3 2 3"};
	struct chart chart = {out, history_end(history), 0, 1, false};
	double window_s = (double)chart.end / S_NS / WINDOWS;
	struct rate rates[LINES];
	size_t count = count_rates(&chart, history, rates);

	for (size_t k = 0; k < count; k++)
		for (int w = 0; w < WINDOWS; w++)
			make_room(&chart, rates[k].counts[w] / window_s);
	begin(&chart, history, "Completions a second");
	for (size_t k = 0; k < count; k++) {
		const char *dash = dashes[k % (sizeof(dashes) / sizeof(dashes[0]))],
			   *type = op_type_name(rates[k].type);
		char name[64];

		snprintf(name, sizeof(name), "%s %s", rates[k].f, type);
		if (k < 6)
			name_line(&chart, (int)k, name, type, dash);
		fprintf(out, "<path class=\"%s\" style=\"%s\" d=\"", type, dash);
		for (int w = 0; w < WINDOWS; w++)
			fprintf(out, "%c%.1f %.1f", w == 0 ? 'M' : 'L',
			    x_of(&chart, (int64_t)((w + 0.5) / WINDOWS * (double)chart.end)),
			    y_of(&chart, rates[k].counts[w] / window_s));
		fputs("\"/>\n", out);
	}
	fputs("</svg>\n", out);
}
