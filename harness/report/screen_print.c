/* Lays out the lines of a screen. */
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "harness/network/loop.h"
#include "harness/os/safe_output.h"
#include "screen_internal.h"

#define WIDTH_MIN   60
#define WIDTH_MAX   110                   /* also that of a pipe */
#define TIME_WIDTH  13                    /* columns before the text of a row */
#define HEIGHT_MAX  (SCREEN_ROWS_MAX + 2) /* lines of a timeline that has messages */
#define FAULTS_MIN  4                     /* rows that faults keep in a timeline that is too long, ... */
#define CLIENTS_MIN 4                     /* ... and rows that clients keep */

#define BOLD   "\033[1m"
#define FAINT  "\033[2m"
#define RED    "\033[1;31m"
#define GREEN  "\033[1;32m"
#define YELLOW "\033[33m"
#define CYAN   "\033[36m"
#define PLAIN  "\033[0m"

/* An empty line stands between two parts. */
enum part { PART_WHAT, PART_TIMELINE, PART_PRINTED, PART_WHY, PART_NEXT };

static const struct {
	enum part part;
	const char *label, *label_colour, *text_colour;
} styles[SCREEN_KINDS] = {
    [SCREEN_TITLE] = {PART_WHAT, "", NULL, BOLD},
    [SCREEN_SEEN] = {PART_WHAT, "", NULL, NULL},
    [SCREEN_EXPECTED] = {PART_WHAT, "Expected: ", FAINT, FAINT},
    [SCREEN_FAULT] = {PART_TIMELINE, NULL, FAINT, YELLOW},
    [SCREEN_FACT] = {PART_TIMELINE, NULL, FAINT, NULL},
    [SCREEN_CLIENT] = {PART_TIMELINE, NULL, FAINT, NULL},
    [SCREEN_MESSAGE] = {PART_TIMELINE, NULL, FAINT, NULL},
    [SCREEN_PRINTED] = {PART_PRINTED, "  | ", FAINT, NULL},
    [SCREEN_CAUSE] = {PART_WHY, "", NULL, NULL},
    [SCREEN_HINT] = {PART_WHY, "Hint: ", CYAN, NULL},
    [SCREEN_DIAGRAM] = {PART_NEXT, "Diagram  ", BOLD, NULL},
    [SCREEN_LOGS] = {PART_NEXT, "Logs     ", BOLD, NULL},
    [SCREEN_REPLAY] = {PART_NEXT, "Replay   ", BOLD, NULL},
    [SCREEN_SHRINK] = {PART_NEXT, "Shrink   ", BOLD, NULL},
};

struct printer {
	FILE *out;
	int width;
	bool coloured;
};

/* ---- the terminal ------------------------------------------------------------------ */

static struct printer
printer_for(FILE *out)
{
	const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
	const int fd = safe_output_descriptor(out);
	struct printer p = {.out = out, .width = WIDTH_MAX};
	struct winsize size;

	if (fd == -1 || isatty(fd) != 1)
		return p;
	p.coloured = (no_color == NULL || *no_color == '\0') && (term == NULL || strcmp(term, "dumb") != 0);
	if (ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0)
		p.width = MAX(WIDTH_MIN, MIN(size.ws_col, WIDTH_MAX));
	return p;
}

static void
begin_colour(const struct printer *p, const char *colour)
{
	if (p->coloured && colour != NULL)
		safe_output_control(p->out, colour);
}

static void
end_colour(const struct printer *p, const char *colour)
{
	begin_colour(p, colour != NULL ? PLAIN : NULL);
}

/* ---- which lines, in which order --------------------------------------------------- */

static bool
is_row(const struct screen_line *line)
{
	return styles[line->kind].part == PART_TIMELINE;
}

static bool
comes_before(const struct screen_line *a, const struct screen_line *b)
{
	if (!is_row(a) || !is_row(b))
		return a->kind < b->kind;
	return a->time != b->time ? a->time < b->time : a->kind == SCREEN_FAULT && b->kind != SCREEN_FAULT;
}

/* Lines of one kind keep their order, and so do rows of one time, but for faults. */
static void
sort(struct screen_line *lines, size_t count)
{
	for (size_t i = 1; i < count; i++) {
		const struct screen_line line = lines[i];
		size_t at = i;

		for (; at > 0 && comes_before(&line, &lines[at - 1]); at--)
			lines[at] = lines[at - 1];
		lines[at] = line;
	}
}

/* Removes the earliest rows of a kind while the timeline is too long, but for the last `spared`. Returns how many. */
static size_t
leave_out(struct screen_line *lines, size_t *count, enum screen_kind kind, size_t spared)
{
	size_t rows = 0, of_kind = 0, kept = 0, removed = 0;

	for (size_t i = 0; i < *count; i++) {
		rows += is_row(&lines[i]);
		of_kind += lines[i].kind == kind;
	}
	for (size_t i = 0; i < *count; i++) {
		if (lines[i].kind == kind && rows - removed > SCREEN_ROWS_MAX && of_kind - removed > spared)
			removed++;
		else
			lines[kept++] = lines[i];
	}
	*count = kept;
	return removed;
}

static size_t
height_of(const struct screen_line *line, int width)
{
	return is_row(line)
		   ? 1 + strlen(line->text) / (size_t)(width > 2 * TIME_WIDTH ? width - TIME_WIDTH : TIME_WIDTH)
		   : 0;
}

/* Removes the earliest messages while too many rows take more than one line. Returns how many. */
static size_t
leave_out_long(struct screen_line *lines, size_t *count, int width)
{
	size_t height = 0, kept = 0;
	const size_t all = *count;

	for (size_t i = 0; i < all; i++)
		height += height_of(&lines[i], width);
	for (size_t i = 0; i < all; i++) {
		if (lines[i].kind == SCREEN_MESSAGE && height > HEIGHT_MAX)
			height -= height_of(&lines[i], width);
		else
			lines[kept++] = lines[i];
	}
	*count = kept;
	return all - kept;
}

/* Returns a sentence on the rows that had to go, or NULL if none had to. */
static const char *
shorten(struct arena *arena, struct screen_line *lines, size_t *count, int width)
{
	size_t others = leave_out(lines, count, SCREEN_MESSAGE, 0);
	size_t faults = leave_out(lines, count, SCREEN_FAULT, FAULTS_MIN);

	others += leave_out(lines, count, SCREEN_CLIENT, CLIENTS_MIN);
	others += leave_out(lines, count, SCREEN_FACT, 0);
	others += leave_out_long(lines, count, width);
	if (faults + others == 0)
		return NULL;
	return arena_printf(arena, "(-v shows %zu more event%s%s)", faults + others, faults + others > 1 ? "s" : "",
	    faults > 0 ? arena_printf(arena, ", with %zu earlier fault%s", faults, faults > 1 ? "s" : "") : "");
}

/* ---- printing ------------------------------------------------------------------------ */

static void
print_line(const struct printer *p, const struct screen_line *line, bool continues)
{
	const enum part part = styles[line->kind].part;
	const char *label = styles[line->kind].label;
	char time[32];

	if (label == NULL) {
		snprintf(time, sizeof(time), "%9.3f s  ", (double)line->time / S_NS);
		label = time;
		continues = line->time == STORY_UNTIMED;
		if (continues)
			label = "             ";
	}
	begin_colour(p, styles[line->kind].label_colour);
	fprintf(p->out, "%*s", (int)strlen(label), continues ? "" : label);
	end_colour(p, styles[line->kind].label_colour);
	begin_colour(p, styles[line->kind].text_colour);
	if (part == PART_PRINTED || part == PART_NEXT)
		story_print_plain(p->out, line->text, strlen(line->text));
	else
		story_print_wrapped(p->out, line->text, (int)strlen(label), (int)strlen(label), p->width);
	end_colour(p, styles[line->kind].text_colour);
	putc('\n', p->out);
}

void
screen_print(const struct screen *screen, FILE *out)
{
	const struct printer p = printer_for(out);
	struct arena arena = {0};
	size_t count;
	struct screen_line *lines = screen_lines(&arena, screen, &count);
	const char *left_out;

	sort(lines, count);
	left_out = shorten(&arena, lines, &count, p.width);
	for (size_t i = 0; i < count; i++) {
		struct screen_line *line = &lines[i], *next = line + 1;
		const bool is_last = i + 1 == count;

		if (!is_last && line->kind == SCREEN_CAUSE && next->kind == SCREEN_CAUSE) {
			next->text = arena_printf(&arena, "%s %s", line->text, next->text);
			continue;
		}
		print_line(&p, line,
		    i > 0 && line[-1].kind == line->kind &&
			(line->kind == SCREEN_EXPECTED || line->kind == SCREEN_HINT));
		if (left_out != NULL && is_row(line) && (is_last || !is_row(next)))
			print_line(&p, &(struct screen_line){SCREEN_FACT, STORY_UNTIMED, left_out}, false);
		if (!is_last && styles[next->kind].part != styles[line->kind].part)
			putc('\n', out);
	}
	fflush(out);
	arena_free(&arena);
}

void
screen_print_verdict(const char *subject, enum screen_mood mood, const char *word, const char *rest, FILE *out)
{
	static const char *const colours[] = {
	    [SCREEN_GOOD] = GREEN, [SCREEN_DOUBTFUL] = BOLD YELLOW, [SCREEN_BAD] = RED};
	const struct printer p = printer_for(out);

	story_print_plain(out, subject, strlen(subject));
	fputs(": ", out);
	begin_colour(&p, colours[mood]);
	fputs(word, out);
	end_colour(&p, colours[mood]);
	story_print_wrapped(out, rest, (int)(strlen(subject) + strlen(": ") + strlen(word)), 0, p.width);
	putc('\n', out);
}
