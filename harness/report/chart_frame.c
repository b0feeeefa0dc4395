/* Scales and labels the axes of a chart. */
#include "chart_frame.h"

#include <math.h>

#include "bands.h"
#include "harness/network/loop.h"

#define ABOVE     24 /* room for the title */
#define BELOW     28 /* for the labels of times */
#define LABEL_MAX 64

/* Not with fmax(3): gcc 12 for arm64 crashes when it vectorises a loop over that. */
void
chart_make_room(struct chart *chart, double value)
{
	if (value > chart->high)
		chart->high = value;
}

static double
within_frame(double share)
{
	return share < 0 ? 0 : share > 1 ? 1 : share;
}

double
chart_x(const struct chart *chart, int64_t ns)
{
	return CHART_LEFT + (CHART_RIGHT - CHART_LEFT) * within_frame((double)ns / (double)chart->end);
}

double
chart_y(const struct chart *chart, double value)
{
	double share;

	value = value < chart->low ? chart->low : value;
	share = chart->log ? log(value / chart->low) / log(chart->high / chart->low)
			   : (value - chart->low) / (chart->high - chart->low);
	return chart->top + ABOVE + (chart->height - ABOVE - BELOW) * (1 - within_frame(share));
}

double
chart_round_step(double range, int count)
{
	double step = pow(10, floor(log10(range / count)));

	return range / step > 5 * count   ? 10 * step
	       : range / step > 2 * count ? 5 * step
	       : range / step > count     ? 2 * step
					  : step;
}

static void
draw_line_of_grid(struct chart *chart, double value)
{
	const double y = chart_y(chart, value);
	char label[LABEL_MAX];

	snprintf(label, sizeof(label), "%g", value);
	canvas_line(chart->canvas, (struct pen){.ink = INK_GRID}, CHART_LEFT, y, CHART_RIGHT, y);
	canvas_text(chart->canvas, CHART_LEFT - 6, y + 4, ANCHOR_END, label);
}

void
chart_draw_frame(struct chart *chart, const struct history *history, const char *title)
{
	const double top = chart_y(chart, chart->high), bottom = chart_y(chart, chart->low);
	struct band bands[BANDS_MAX];
	size_t count = bands_find(history, bands);
	double seconds = (double)chart->end / S_NS, step = chart_round_step(seconds, 8);
	char label[LABEL_MAX];

	canvas_text(chart->canvas, CHART_LEFT, chart->top + 14, ANCHOR_START, title);
	for (size_t i = 0; i < count; i++)
		canvas_shade(chart->canvas, chart_x(chart, bands[i].from), top,
		    chart_x(chart, bands[i].to) - chart_x(chart, bands[i].from), bottom - top, bands[i].name);
	for (int i = 0; i * step <= seconds; i++) {
		snprintf(label, sizeof(label), "%g s", i * step);
		canvas_text(
		    chart->canvas, chart_x(chart, (int64_t)(i * step * S_NS)), bottom + 18, ANCHOR_MIDDLE, label);
	}
	if (chart->log) {
		for (int power = (int)ceil(log10(chart->low)); pow(10, power) <= chart->high; power++)
			draw_line_of_grid(chart, pow(10, power));
		return;
	}
	step = chart_round_step(chart->high - chart->low, 4);
	for (int i = 0; chart->low + i * step <= chart->high; i++)
		draw_line_of_grid(chart, chart->low + i * step);
}

void
chart_name_pen(struct chart *chart, double x, double y, const char *name, struct pen pen)
{
	canvas_line(chart->canvas, pen, x, y - 4, x + 14, y - 4);
	canvas_text(chart->canvas, x + 18, y, ANCHOR_START, name);
}
