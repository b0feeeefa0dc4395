/*
 * Draws the tutorial's chart of messages against latency, on eddy's canvas, and prints it as SVG. Each run takes three
 * arguments: its name, its median latency in milliseconds, and its messages per operation.
 */
#include <math.h>
#include <stdlib.h>

#include "harness/report/canvas.h"

#define WIDTH  760
#define HEIGHT 340
#define LEFT   50
#define RIGHT  (WIDTH - 110)
#define TOP    40
#define BOTTOM (HEIGHT - 50)
#define STEPS  5 /* of the grid, each way */
#define MARK   4

/* Returns a round step, so that the grid reaches beyond this column of the arguments. */
static double
step_of(int argc, char **argv, int column)
{
	double least = 0, unit = 1;

	for (int i = column; i < argc; i += 3)
		least = fmax(least, strtod(argv[i], NULL) / STEPS);
	while (10 * unit < least)
		unit *= 10;
	return unit * (floor(least / unit) + 1);
}

static double
x_of(double steps)
{
	return LEFT + (RIGHT - LEFT) * steps / STEPS;
}

static double
y_of(double steps)
{
	return BOTTOM - (BOTTOM - TOP) * steps / STEPS;
}

static void
draw_grid(struct canvas *canvas, double ms_step, double messages_step)
{
	const struct pen grid = {.ink = INK_GRID};
	char label[32];

	for (int i = 0; i <= STEPS; i++) {
		canvas_line(canvas, grid, x_of(i), TOP, x_of(i), BOTTOM);
		snprintf(label, sizeof(label), "%g ms", i * ms_step);
		canvas_text(canvas, x_of(i), BOTTOM + 18, ANCHOR_MIDDLE, label);
		canvas_line(canvas, grid, LEFT, y_of(i), RIGHT, y_of(i));
		snprintf(label, sizeof(label), "%g", i * messages_step);
		canvas_text(canvas, LEFT - 8, y_of(i) + 4, ANCHOR_END, label);
	}
	canvas_text(canvas, LEFT, TOP - 18, ANCHOR_START, "messages between servers per operation");
	canvas_text(canvas, RIGHT, HEIGHT - 10, ANCHOR_END, "median time until all reads have a value");
}

static void
draw_mark(struct canvas *canvas, double x, double y)
{
	canvas_path_begin(canvas, (struct pen){.ink = INK_OK, .fills = true});
	canvas_path_point(canvas, x - MARK, y);
	canvas_path_point(canvas, x, y - MARK);
	canvas_path_point(canvas, x + MARK, y);
	canvas_path_point(canvas, x, y + MARK);
	canvas_path_end(canvas);
}

int
main(int argc, char **argv)
{
	double ms_step = step_of(argc, argv, 2), messages_step = step_of(argc, argv, 3);
	struct canvas canvas;

	canvas_begin(&canvas, PICTURE_SVG, WIDTH, HEIGHT, "Messages against latency", stdout);
	draw_grid(&canvas, ms_step, messages_step);
	for (int i = 1; i + 2 < argc; i += 3) {
		double x = x_of(strtod(argv[i + 1], NULL) / ms_step),
		       y = y_of(strtod(argv[i + 2], NULL) / messages_step);

		draw_mark(&canvas, x, y);
		/* Successive runs may be close, so their names stand above and below in turn. */
		canvas_text(&canvas, x + MARK, i % 2 == 1 ? y - 7 : y + 15, ANCHOR_START, argv[i]);
	}
	canvas_end(&canvas);
	return fflush(stdout) != 0;
}
