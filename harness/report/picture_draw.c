/* Lays out plots, grids and pairs of boxes. */
#include "picture_draw.h"

#include <math.h>
#include <sys/param.h>

#include "bands.h"
#include "chart_frame.h"

/* Units of the picture. */
#define LINE      18
#define LETTER    8 /* few letters are wider */
#define MARGIN    12
#define ARROWS    150 /* the gap between two boxes */
#define ARROW_TIP 9

#define NOTE_LETTERS   120 /* in a line */
#define LEGEND_COLUMNS 5

static int
text_width(const char *text)
{
	return text != NULL ? LETTER * (int)strlen(text) : 0;
}

/* Returns how much of a note fits into one line. */
static size_t
line_length(const char *note)
{
	size_t length = strnlen(note, NOTE_LETTERS);

	while (length > 1 && note[length] != '\0' && note[length - 1] != ' ')
		length--;
	return length;
}

/* Begins a canvas with this much room, and writes the note below that. */
static void
begin(struct canvas *canvas, const struct picture *picture, int width, int height, FILE *out)
{
	char line[NOTE_LETTERS + 1];
	int whole = height + MARGIN;

	for (const char *rest = picture->note; *rest != '\0'; rest += line_length(rest))
		whole += LINE;
	canvas_begin(canvas, PICTURE_SVG, MAX(width, CHART_WIDTH), whole, picture->title, out);
	for (const char *rest = picture->note; *rest != '\0'; rest += line_length(rest)) {
		snprintf(line, sizeof(line), "%.*s", (int)line_length(rest), rest);
		canvas_text(canvas, CHART_LEFT, height += LINE, ANCHOR_START, line);
	}
}

/* ---- plots ---------------------------------------------------------------------------------- */

static double
x_of_step(size_t step)
{
	return CHART_LEFT + (CHART_RIGHT - CHART_LEFT) * ((double)step + 0.5) / PLOT_STEPS;
}

/* Returns a value of a series, with all that is stacked below it. */
static double
level(const struct plot *plot, size_t series, size_t step)
{
	double sum = 0;

	for (size_t i = plot->is_stacked ? 0 : series; i <= series; i++)
		sum += plot->series[i].values[step];
	return sum;
}

/* An area reaches down to the axis, so draw the highest one first. */
static void
draw_series(struct chart *chart, const struct plot *plot, size_t series, struct pen pen)
{
	canvas_path_begin(chart->canvas, pen);
	for (size_t step = 0; step < PLOT_STEPS; step++)
		if (level(plot, series, step) >= 0)
			canvas_path_point(chart->canvas, x_of_step(step), chart_y(chart, level(plot, series, step)));
	if (pen.fills) {
		canvas_path_point(chart->canvas, x_of_step(PLOT_STEPS - 1), chart_y(chart, 0));
		canvas_path_point(chart->canvas, x_of_step(0), chart_y(chart, 0));
	}
	canvas_path_end(chart->canvas);
}

static void
draw_event(struct chart *chart, const struct plot *plot)
{
	const double x = chart_x(chart, plot->event_ns), top = chart_y(chart, chart->high);

	canvas_line(chart->canvas, (struct pen){.ink = INK_TEXT, .dashes = 2}, x, top, x, chart_y(chart, 0));
	canvas_text(chart->canvas, x - 4, top + 12, ANCHOR_END, plot->event);
}

static void
draw_plot(struct canvas *canvas, const struct picture *picture, const struct history *history, FILE *out)
{
	const struct plot *plot = &picture->plot;
	const int legend_rows = howmany((int)plot->count, LEGEND_COLUMNS);
	struct chart chart = {.canvas = canvas, .height = CHART_HEIGHT, .end = history_end(history), .high = 1};

	for (size_t i = 0; i < plot->count; i++)
		for (size_t step = 0; step < PLOT_STEPS; step++)
			chart_make_room(&chart, 1.1 * level(plot, i, step)); /* the event's name goes above */
	begin(canvas, picture, CHART_WIDTH, CHART_HEIGHT + legend_rows * LINE, out);
	chart_draw_frame(&chart, history, picture->title);
	for (int i = (int)plot->count - 1; i >= 0; i--) {
		const int x = CHART_LEFT + i % LEGEND_COLUMNS * (CHART_RIGHT - CHART_LEFT) / LEGEND_COLUMNS;
		const int y = CHART_HEIGHT + MARGIN + i / LEGEND_COLUMNS * LINE;
		const struct pen pen = canvas_pen(i);

		chart_name_pen(&chart, x, y, plot->series[i].name, pen);
		if (plot->is_stacked) {
			draw_series(&chart, plot, (size_t)i, (struct pen){.ink = pen.ink, .fills = true});
		} else {
			draw_series(&chart, plot, (size_t)i, pen);
			draw_series(&chart, plot, (size_t)i, (struct pen){.ink = pen.ink, .dots = true});
		}
	}
	if (plot->event != NULL)
		draw_event(&chart, plot);
}

/* ---- grids ---------------------------------------------------------------------------------- */

static int
column_width(const struct grid *grid, size_t column)
{
	int width = 2 * LETTER;

	for (size_t row = 0; row < grid->rows; row++)
		width = MAX(width, text_width(grid->cells[row * grid->columns + column].text));
	return width + MARGIN;
}

/* Returns the y of the line above a row. */
static int
row_top(size_t row)
{
	return LINE + MARGIN + (int)row * LINE;
}

static void
draw_cell(struct canvas *canvas, int x, size_t row, enum text_anchor anchor, struct picture_cell cell)
{
	if (cell.text != NULL)
		(cell.is_marked ? canvas_marked_text : canvas_text)(canvas, x, row_top(row + 1) - 5, anchor, cell.text);
}

static void
draw_grid(struct canvas *canvas, const struct picture *picture, FILE *out)
{
	const struct grid *grid = &picture->grid;
	int right = MARGIN, x = MARGIN;

	for (size_t column = 0; column < grid->columns; column++)
		right += column_width(grid, column);
	begin(canvas, picture, right + MARGIN, row_top(grid->rows) + MARGIN / 2, out);
	canvas_text(canvas, CHART_LEFT, 14, ANCHOR_START, picture->title);
	for (size_t column = 0; column < grid->columns; column++) {
		const int width = column_width(grid, column), end = x + width - MARGIN / 2;

		if (grid->cells[column].is_marked)
			canvas_shade(
			    canvas, x + 1, row_top(0), width - 2, (int)grid->rows * LINE, grid->cells[column].text);
		for (size_t row = 0; row < grid->rows; row++)
			draw_cell(canvas, end, row, ANCHOR_END, grid->cells[row * grid->columns + column]);
		x += width;
	}
	for (size_t row = 1; row <= grid->rows; row++)
		canvas_line(canvas, (struct pen){.ink = row == 1 ? INK_TEXT : INK_GRID}, MARGIN, row_top(row), right,
		    row_top(row));
}

/* ---- boxes ---------------------------------------------------------------------------------- */

static int
box_width(const struct picture_box *box)
{
	int width = text_width(box->title);

	for (size_t i = 0; i < box->count; i++)
		width = MAX(width, text_width(box->lines[i]));
	return width + 2 * MARGIN;
}

/* The lines of a box are two rows apart, which leaves room for the arrows. */
static size_t
row_of_line(size_t line)
{
	return 2 + 2 * line;
}

static void
draw_box(struct canvas *canvas, const struct picture_box *box, int left, int right)
{
	const int top = row_top(1), bottom = row_top(row_of_line(box->count)), middle = (left + right) / 2;

	draw_cell(canvas, middle, 0, ANCHOR_MIDDLE, (struct picture_cell){.text = box->title});
	for (size_t i = 0; i < box->count; i++)
		draw_cell(canvas, middle, row_of_line(i), ANCHOR_MIDDLE,
		    (struct picture_cell){.text = box->lines[i], .is_marked = i == box->from || i == box->to});
	canvas_path_begin(canvas, (struct pen){.ink = INK_TEXT});
	canvas_path_point(canvas, left, top);
	canvas_path_point(canvas, right, top);
	canvas_path_point(canvas, right, bottom);
	canvas_path_point(canvas, left, bottom);
	canvas_path_point(canvas, left, top);
	canvas_path_end(canvas);
}

static void
draw_arrow(struct canvas *canvas, double from_x, size_t from_line, double x, size_t line)
{
	const double from_y = row_top(row_of_line(from_line)) + LINE / 2.0, y = row_top(row_of_line(line)) + LINE / 2.0;
	const double back = atan2(from_y - y, from_x - x), spread = M_PI / 7;

	canvas_line(canvas, (struct pen){.ink = INK_FAIL}, from_x, from_y, x, y);
	canvas_path_begin(canvas, (struct pen){.ink = INK_FAIL, .fills = true});
	canvas_path_point(canvas, x + ARROW_TIP * cos(back - spread), y + ARROW_TIP * sin(back - spread));
	canvas_path_point(canvas, x, y);
	canvas_path_point(canvas, x + ARROW_TIP * cos(back + spread), y + ARROW_TIP * sin(back + spread));
	canvas_path_end(canvas);
}

static void
draw_boxes(struct canvas *canvas, const struct picture *picture, FILE *out)
{
	const struct picture_box *left = &picture->boxes[0], *right = &picture->boxes[1];
	const int gap = CHART_LEFT + box_width(left), end = gap + ARROWS + box_width(right);

	begin(canvas, picture, end + MARGIN, row_top(row_of_line(MAX(left->count, right->count))) + MARGIN / 2, out);
	canvas_text(canvas, CHART_LEFT, 14, ANCHOR_START, picture->title);
	draw_box(canvas, left, CHART_LEFT, gap);
	draw_box(canvas, right, gap + ARROWS, end);
	draw_arrow(canvas, gap, left->from, gap + ARROWS, right->to);
	draw_arrow(canvas, gap + ARROWS, right->from, gap, left->to);
}

void
picture_draw(const struct picture *picture, const struct history *history, FILE *out)
{
	struct canvas canvas;

	switch (picture->kind) {
	case PICTURE_PLOT:
		draw_plot(&canvas, picture, history, out);
		break;
	case PICTURE_GRID:
		draw_grid(&canvas, picture, out);
		break;
	case PICTURE_BOXES:
		draw_boxes(&canvas, picture, out);
		break;
	}
	canvas_end(&canvas);
}
