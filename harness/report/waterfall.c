/* A row may have thousands of hops. So each column of the picture gets the phase that has most of its time. */
#include "waterfall.h"

#include <math.h>

#include "canvas.h"
#include "chart_frame.h"
#include "harness/network/loop.h"

/* Units of the picture. */
#define LINE       18
#define MARGIN     12
#define BAR_LEFT   250
#define BAR_WIDTH  440
#define BAR_HEIGHT 11
#define KEY_WIDTH  110 /* of an entry of the legend */

#define TICKS_MAX 6
#define NONE      (-1)

static const enum ink inks[COST_PHASES] = {
    [COST_KEPT] = INK_INFO, [COST_RESENDING] = INK_FAIL, [COST_UNDER_WAY] = INK_OK, [COST_QUEUED] = INK_VIOLET};

static bool
is_drawn(const struct cost_path *path)
{
	return path->hop_count > 0 && path->whole_ns > 0;
}

bool
waterfall_has_paths(const struct costs *costs)
{
	for (size_t i = 0; costs != NULL && i < costs->path_count; i++)
		if (is_drawn(&costs->paths[i]))
			return true;
	return false;
}

/* y is the baseline of its row. */
static void
draw_bar(struct canvas *canvas, int left, int right, int y, int phase)
{
	canvas_path_begin(canvas, (struct pen){.ink = inks[phase], .fills = true});
	canvas_path_point(canvas, left, y + 1 - BAR_HEIGHT);
	canvas_path_point(canvas, right, y + 1 - BAR_HEIGHT);
	canvas_path_point(canvas, right, y + 1);
	canvas_path_point(canvas, left, y + 1);
	canvas_path_end(canvas);
}

/* Adds how much of each column the hops of a row cover. The times of a damaged log may lie outside the path. */
static void
cover(double shares[BAR_WIDTH][COST_PHASES], const struct cost_path *path, size_t row)
{
	double x = 0;

	for (const struct cost_hop *hop = path->hops; hop < path->hops + path->hop_count; hop++)
		for (int phase = 0; phase < COST_PHASES; phase++) {
			const double end =
			    fmin(x + fmax((double)hop->ns[phase], 0) * BAR_WIDTH / (double)path->whole_ns, BAR_WIDTH);

			for (int column = (int)x; hop->row == row && column < end; column++)
				shares[column][phase] += fmin(end, column + 1) - fmax(x, column);
			x = end;
		}
}

static int
chief_phase(const double shares[COST_PHASES])
{
	int chief = 0;

	for (int phase = 1; phase < COST_PHASES; phase++)
		if (shares[phase] > shares[chief])
			chief = phase;
	return shares[chief] > 0 ? chief : NONE;
}

static void
draw_bars(struct canvas *canvas, const struct cost_path *path, size_t row, int y)
{
	double shares[BAR_WIDTH][COST_PHASES] = {0};

	cover(shares, path, row);
	for (int left = 0, right; left < BAR_WIDTH; left = right) {
		const int phase = chief_phase(shares[left]);

		for (right = left + 1; right < BAR_WIDTH && chief_phase(shares[right]) == phase;)
			right++;
		if (phase != NONE)
			draw_bar(canvas, BAR_LEFT + left, BAR_LEFT + right, y, phase);
	}
}

/* Each path has its own scale. The labels stand on the line below the grid. */
static void
draw_axis(struct canvas *canvas, struct arena *arena, const struct cost_path *path, int top, int bottom)
{
	const bool is_long = path->whole_ns >= S_NS;
	const double whole = (double)path->whole_ns / (is_long ? S_NS : MS_NS),
		     step = chart_round_step(whole, TICKS_MAX);

	for (int i = 0; i * step <= whole; i++) {
		const double x = BAR_LEFT + BAR_WIDTH * i * step / whole;

		canvas_line(canvas, (struct pen){.ink = INK_GRID}, x, top, x, bottom);
		canvas_text(canvas, x, bottom + LINE - 4, ANCHOR_MIDDLE,
		    arena_printf(arena, "%g %s", i * step, is_long ? "s" : "ms"));
	}
}

/* The results count how long a value was missing, which is less than it needs to get everywhere. */
static const char *
heading_of(struct arena *arena, const struct cost_path *path)
{
	const char *whole = words_duration(arena, path->whole_ns);

	if (!path->is_of_value)
		return arena_printf(arena, "%s: %s", path->name, whole);
	return arena_printf(
	    arena, "%s: stable after %lld ms. Its whole path took %s", path->name, (long long)path->lacked_ms, whole);
}

/* Returns the baseline of its axis. */
static int
draw_path(struct canvas *canvas, struct arena *arena, const struct costs *costs, const struct cost_path *path, int y)
{
	const int bottom = y + (int)path->row_count * LINE + 4;

	canvas_text(canvas, MARGIN, y, ANCHOR_START, heading_of(arena, path));
	draw_axis(canvas, arena, path, y + 5, bottom);
	for (size_t i = 0; i < path->row_count; i++) {
		const struct cost_row *row = &path->rows[i];
		const char *place = costs_place(costs, row->example);
		int64_t ns = 0;

		for (int phase = 0; phase < COST_PHASES; phase++)
			ns += row->ns[phase];
		y += LINE;
		canvas_text(
		    canvas, BAR_LEFT - MARGIN, y, ANCHOR_END, arena_printf(arena, "%s, %s", row->what, row->who));
		draw_bars(canvas, path, i, y);
		canvas_text(canvas, BAR_LEFT + BAR_WIDTH + 70, y, ANCHOR_END,
		    arena_printf(arena, "%.1f ms", (double)ns / MS_NS));
		if (place != NULL)
			canvas_text(canvas, BAR_LEFT + BAR_WIDTH + 70 + MARGIN, y, ANCHOR_START, place);
	}
	return y + LINE;
}

void
waterfall_write(const struct costs *costs, FILE *out)
{
	const struct cost_path *end = costs->paths + costs->path_count;
	struct arena arena = {0};
	struct canvas canvas;
	int height = LINE + MARGIN, y = LINE;

	for (const struct cost_path *path = costs->paths; path < end; path++)
		height += is_drawn(path) ? MARGIN + (2 + (int)path->row_count) * LINE : 0;
	canvas_begin(&canvas, PICTURE_SVG, CHART_WIDTH, height, "Where the time goes", out);
	for (int phase = 0; phase < COST_PHASES; phase++) {
		const int x = BAR_LEFT + phase * KEY_WIDTH;

		draw_bar(&canvas, x, x + BAR_HEIGHT, y, phase);
		canvas_text(&canvas, x + BAR_HEIGHT + 5, y, ANCHOR_START, cost_phase_names[phase]);
	}
	for (const struct cost_path *path = costs->paths; path < end; path++)
		if (is_drawn(path))
			y = draw_path(&canvas, &arena, costs, path, y + MARGIN + LINE);
	canvas_end(&canvas);
	arena_free(&arena);
}
