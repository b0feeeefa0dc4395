/* Each function has a part for either format. */
#include "canvas.h"

#include <math.h>
#include <string.h>

#include "markup.h"

#define SCALE       2 /* pixels of a PNG for each unit of the canvas */
#define DASH_LENGTH 4 /* numbers in a pattern of dashes */

static const char style[] =
    "<style>.chart{font:12px system-ui,sans-serif;color:#222;background:#fff}.chart text{fill:currentColor}"
    ".chart .grid{opacity:.15}.chart .fault{fill:#c60;opacity:.14}.chart text.fail{font-weight:700}"
    ".chart path{fill:none;stroke:currentColor;stroke-width:1.5}.chart .area{fill:currentColor;stroke:none}"
    ".chart .dots{stroke-width:3;stroke-linecap:round;opacity:.7}"
    ".chart .ok{color:#2878b8}.chart .info{color:#d89000}.chart .fail{color:#c03040}.chart .other{color:#30a060}"
    ".chart .violet{color:#9060d0}.chart .teal{color:#20b8c0}.chart .pink{color:#e880c0}.chart .grey{color:#999}"
    "@media(prefers-color-scheme:dark){.chart{color:#ddd;background:#181a1c}.chart .ok{color:#6ab0e8}"
    ".chart .fail{color:#f06070}}</style>\n";

static const char *const classes[INKS] = {
    [INK_GRID] = "grid",
    [INK_OK] = "ok",
    [INK_FAIL] = "fail",
    [INK_INFO] = "info",
    [INK_OTHER] = "other",
    [INK_VIOLET] = "violet",
    [INK_TEAL] = "teal",
    [INK_PINK] = "pink",
    [INK_GREY] = "grey",
    [INK_TEXT] = "",
};

enum colour { COLOUR_PAPER, COLOUR_TEXT, COLOUR_SHADE, COLOUR_INK, COLOURS = COLOUR_INK + INKS };

static const uint32_t palette[COLOURS] = {
    [COLOUR_PAPER] = 0xffffff,
    [COLOUR_TEXT] = 0x222222,
    [COLOUR_SHADE] = 0xe4e4e4,
    [COLOUR_INK + INK_GRID] = 0xcccccc,
    [COLOUR_INK + INK_OK] = 0x2878b8,
    [COLOUR_INK + INK_FAIL] = 0xc03040,
    [COLOUR_INK + INK_INFO] = 0xd89000,
    [COLOUR_INK + INK_OTHER] = 0x30a060,
    [COLOUR_INK + INK_VIOLET] = 0x9060d0,
    [COLOUR_INK + INK_TEAL] = 0x20b8c0,
    [COLOUR_INK + INK_PINK] = 0xe880c0,
    [COLOUR_INK + INK_GREY] = 0x999999,
    [COLOUR_INK + INK_TEXT] = 0x222222,
};

/* The lengths of a dash, a gap, a dash and a gap. */
static const int patterns[PEN_DASHES][DASH_LENGTH] = {{1, 0, 1, 0}, {6, 3, 6, 3}, {2, 3, 2, 3}, {9, 3, 2, 3}};

static int
pixels(double units)
{
	return (int)lround(units * SCALE);
}

struct pen
canvas_pen(int number)
{
	const int colours = INK_TEXT - INK_OK;

	return (struct pen){.ink = INK_OK + number % colours, .dashes = number / colours % PEN_DASHES};
}

void
canvas_begin(struct canvas *canvas, enum picture_format format, int width, int height, const char *title, FILE *out)
{
	*canvas = (struct canvas){.format = format, .out = out};
	if (format == PICTURE_PNG) {
		raster_init(&canvas->raster, pixels(width), pixels(height));
		return;
	}
	fprintf(out, "<svg xmlns=\"http://www.w3.org/2000/svg\" class=\"chart\" viewBox=\"0 0 %d %d\" ", width, height);
	fputs("role=\"img\" aria-label=\"", out);
	markup_text(out, title);
	fprintf(out, "\">\n%s", style);
}

void
canvas_end(struct canvas *canvas)
{
	if (canvas->format == PICTURE_PNG)
		raster_write_png(&canvas->raster, palette, COLOURS, canvas->out);
	else
		fputs("</svg>\n", canvas->out);
	raster_free(&canvas->raster);
}

static void
write_text(struct canvas *canvas, double x, double y, enum text_anchor anchor, const char *text, bool is_marked)
{
	static const struct {
		const char *name;
		double before; /* the share of the text that is left of x */
	} anchors[] = {[ANCHOR_START] = {"start", 0}, [ANCHOR_MIDDLE] = {"middle", 0.5}, [ANCHOR_END] = {"end", 1}};

	if (canvas->format == PICTURE_PNG) {
		x -= anchors[anchor].before * (double)strlen(text) * RASTER_LETTER_WIDTH;
		raster_text(&canvas->raster, pixels(x), pixels(y - RASTER_LETTER_HEIGHT), SCALE, text, COLOUR_TEXT);
		return;
	}
	fprintf(canvas->out, "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\"%s>", x, y, anchors[anchor].name,
	    is_marked ? " class=\"fail\"" : "");
	markup_text(canvas->out, text);
	fputs("</text>\n", canvas->out);
}

void
canvas_text(struct canvas *canvas, double x, double y, enum text_anchor anchor, const char *text)
{
	write_text(canvas, x, y, anchor, text, false);
}

void
canvas_marked_text(struct canvas *canvas, double x, double y, enum text_anchor anchor, const char *text)
{
	write_text(canvas, x, y, anchor, text, true);
}

void
canvas_shade(struct canvas *canvas, double x, double y, double width, double height, const char *name)
{
	if (canvas->format == PICTURE_PNG)
		raster_fill(&canvas->raster, pixels(x), pixels(y), pixels(width), pixels(height), COLOUR_SHADE);
	else
		fprintf(canvas->out,
		    "<rect class=\"fault\" x=\"%.1f\" y=\"%g\" width=\"%.1f\" height=\"%g\"><title>%s</title></rect>\n",
		    x, y, width, height, name);
}

/* ---- paths -------------------------------------------------------------------------------- */

/* Touches the PNG with the tip of the pen. */
static void
touch(struct canvas *canvas, double x, double y)
{
	int width = pixels(canvas->pen.dots ? 3 : canvas->pen.ink == INK_GRID ? 0.5 : 1.5);

	raster_fill(&canvas->raster, pixels(x) - width / 2, pixels(y) - width / 2, width, width,
	    (uint8_t)(COLOUR_INK + canvas->pen.ink));
}

static bool
is_in_dash(const int pattern[DASH_LENGTH], double length)
{
	double at = fmod(length, pattern[0] + pattern[1] + pattern[2] + pattern[3]);
	int part = 0;

	while (part < DASH_LENGTH - 1 && at >= pattern[part])
		at -= pattern[part++];
	return part % 2 == 0;
}

/* Moves the pen over the PNG, a pixel at a time. */
static void
draw_line_to(struct canvas *canvas, double x, double y)
{
	double right = x - canvas->x, down = y - canvas->y, length = hypot(right, down);
	int steps = pixels(length) + 1;

	for (int step = 0; step <= steps; step++) {
		double share = (double)step / steps;

		if (is_in_dash(patterns[canvas->pen.dashes], canvas->length + share * length))
			touch(canvas, canvas->x + share * right, canvas->y + share * down);
	}
	canvas->length += length;
}

void
canvas_path_begin(struct canvas *canvas, struct pen pen)
{
	const int *pattern = patterns[pen.dashes];

	canvas->pen = pen;
	canvas->points = 0;
	canvas->length = 0;
	if (canvas->format == PICTURE_PNG)
		return;
	fprintf(canvas->out, "<path class=\"%s%s\"", pen.dots ? "dots " : pen.fills ? "area " : "", classes[pen.ink]);
	if (pen.dashes != 0)
		fprintf(
		    canvas->out, " stroke-dasharray=\"%d %d %d %d\"", pattern[0], pattern[1], pattern[2], pattern[3]);
	fputs(" d=\"", canvas->out);
}

void
canvas_path_point(struct canvas *canvas, double x, double y)
{
	if (canvas->format == PICTURE_PNG && (canvas->pen.dots || canvas->points == 0))
		touch(canvas, x, y);
	else if (canvas->format == PICTURE_PNG)
		draw_line_to(canvas, x, y);
	else if (canvas->pen.dots)
		fprintf(canvas->out, "M%d %dh0", (int)x, (int)y);
	else
		fprintf(canvas->out, "%c%.1f %.1f", canvas->points == 0 ? 'M' : 'L', x, y);
	canvas->x = x;
	canvas->y = y;
	canvas->points++;
}

void
canvas_path_end(struct canvas *canvas)
{
	if (canvas->format == PICTURE_SVG)
		fputs("\"/>\n", canvas->out);
}

void
canvas_line(struct canvas *canvas, struct pen pen, double from_x, double from_y, double to_x, double to_y)
{
	canvas_path_begin(canvas, pen);
	canvas_path_point(canvas, from_x, from_y);
	canvas_path_point(canvas, to_x, to_y);
	canvas_path_end(canvas);
}
