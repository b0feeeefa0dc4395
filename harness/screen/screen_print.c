/* Lays out the lines of a screen. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "harness/os/safe_output.h"
#include "harness/os/trouble.h"
#include "memory.h"
#include "screen.h"
#include "utf8.h"

#define WIDTH_MIN   60
#define WIDTH_MAX   110 /* also that of a pipe */
#define ROW_MARGIN  20  /* of the further lines of a row */
#define CODE_MARGIN 13  /* and of a line of code, */
#define CODE_LINES  3   /* which is cut after so many */

/* The playground's stdout passes for a terminal, but its page shows plain text. */
#ifdef __EMSCRIPTEN__
#define HAS_COLOURS false
#else
#define HAS_COLOURS true
#endif

#define BOLD   "\033[1m"
#define FAINT  "\033[2m"
#define RED    "\033[1;31m"
#define GREEN  "\033[1;32m"
#define YELLOW "\033[33m"
#define CYAN   "\033[36m"
#define PLAIN  "\033[0m"

/* An empty line stands between two parts. */
enum part { PART_CAVEAT, PART_SOURCE, PART_COST, PART_ROWS, PART_NEEDS, PART_CAUSE, PART_WHAT, PART_NEXT };

static const struct {
	enum part part;
	const char *label, *label_colour, *text_colour;
} styles[SCREEN_KINDS] = {
    [SCREEN_CAVEAT] = {PART_CAVEAT, "", NULL, YELLOW},
    [SCREEN_SOURCE] = {PART_SOURCE, "", NULL, NULL},
    [SCREEN_COST] = {PART_COST, "", NULL, NULL},
    [SCREEN_EXTENT] = {PART_ROWS, "", NULL, FAINT},
    [SCREEN_FAULT] = {PART_ROWS, "", NULL, YELLOW},
    [SCREEN_WITNESS] = {PART_ROWS, "", NULL, BOLD},
    [SCREEN_CHANGE] = {PART_ROWS, "", NULL, CYAN},
    [SCREEN_GAP] = {PART_ROWS, "", NULL, FAINT},
    [SCREEN_MESSAGE] = {PART_ROWS, "", NULL, NULL},
    [SCREEN_NEED] = {PART_NEEDS, "", NULL, NULL},
    [SCREEN_CAUSE] = {PART_CAUSE, "", NULL, NULL},
    [SCREEN_TITLE] = {PART_WHAT, "", NULL, BOLD},
    [SCREEN_SEEN] = {PART_WHAT, "", NULL, NULL},
    [SCREEN_EXPECTED] = {PART_WHAT, "Expected: ", FAINT, FAINT},
    [SCREEN_TRAIL] = {PART_WHAT, "", NULL, NULL},
    [SCREEN_PRINTED] = {PART_WHAT, "  | ", FAINT, NULL},
    [SCREEN_HINT] = {PART_WHAT, "Hint: ", CYAN, NULL},
    [SCREEN_DIAGRAM] = {PART_NEXT, "Diagram  ", BOLD, NULL},
    [SCREEN_LOGS] = {PART_NEXT, "Logs     ", BOLD, NULL},
    [SCREEN_MISTAKES] = {PART_NEXT, "Mistakes ", BOLD, NULL},
    [SCREEN_AGAIN] = {PART_NEXT, "Again    ", BOLD, NULL},
    [SCREEN_REPLAY] = {PART_NEXT, "Replay   ", BOLD, NULL},
    [SCREEN_DEBUG] = {PART_NEXT, "Debug    ", BOLD, NULL},
    [SCREEN_SHRINK] = {PART_NEXT, "Shrink   ", BOLD, NULL},
    [SCREEN_NEXT] = {PART_NEXT, "Next: ", BOLD, NULL},
};

struct printer {
	FILE *out;
	int width, edge;       /* the places of the rows end at the edge */
	struct winsize window; /* zero: it is unknown */
	bool coloured;
};

/* ---- the terminal ------------------------------------------------------------------ */

static struct printer
printer_for(FILE *out)
{
	const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
	const int fd = safe_output_descriptor(out);
	struct printer p = {.out = out, .width = WIDTH_MAX};

	if (fd == -1 || isatty(fd) != 1)
		return p;
	p.coloured =
	    HAS_COLOURS && (no_color == NULL || *no_color == '\0') && (term == NULL || strcmp(term, "dumb") != 0);
	if (ioctl(fd, TIOCGWINSZ, &p.window) == 0 && p.window.ws_col > 0)
		p.width = MAX(WIDTH_MIN, MIN(p.window.ws_col, WIDTH_MAX));
	return p;
}

int
screen_window_height(FILE *out)
{
	return printer_for(out).window.ws_row;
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

/* ---- printing ------------------------------------------------------------------------ */

void
screen_print_plain(FILE *out, const char *text, size_t length)
{
	for (size_t i = 0; i < length; i++)
		putc(text[i] == '\t' ? ' ' : iscntrl((unsigned char)text[i]) ? '?' : text[i], out);
}

/* A time stays together with its unit. */
static size_t
word_length(const char *text)
{
	size_t length = strcspn(text, " \n");

	if (strncmp(text + length, " s", 2) == 0 && !isalpha((unsigned char)text[length + 2]))
		length += 1 + strcspn(text + length + 1, " \n");
	return length;
}

void
screen_print_wrapped(FILE *out, const char *text, int column, int margin, int width)
{
	for (bool first = true; *text != '\0'; first = false) {
		const size_t word = word_length(text);
		const int columns = (int)utf8_count(text, word);

		if (!first && column + 1 + columns > width) {
			fprintf(out, "\n%*s", margin, "");
			column = margin;
		} else if (!first) {
			putc(' ', out);
			column++;
		}
		screen_print_plain(out, text, word);
		column = text[word] == '\n' ? width : column + columns;
		text += word + (text[word] != '\0');
	}
}

/* Returns the bytes of a row that go on a line. It breaks between two columns if it can, or at a space or a comma. */
static size_t
row_break(const char *text, size_t columns)
{
	const size_t room = utf8_prefix(text, columns);

	if (strlen(text) <= room)
		return strlen(text);
	for (size_t at = room; at > room / 3; at--)
		if (strncmp(text + at, "  ", 2) == 0 && text[at - 1] != ' ')
			return at;
	for (size_t at = room; at > room / 3; at--)
		if (text[at] == ' ' || text[at - 1] == ',')
			return at;
	return room + strcspn(text + room, " ");
}

/* The place stands at the edge of the first line that has room for it, or else on a line of its own. */
static void
print_row(const struct printer *p, const char *row)
{
	char *copy = memory_copy(row, strcspn(row, "\t"));
	const char *text = copy, *place = row[strlen(copy)] != '\0' ? row + strlen(copy) + 1 : NULL;

	for (int margin = 0; *text != '\0' || place != NULL; margin = ROW_MARGIN) {
		const size_t length = row_break(text, (size_t)(p->width - margin));
		const int room = p->edge - margin - (int)utf8_count(text, length) -
				 (place != NULL ? (int)utf8_count(place, strlen(place)) : 0);

		fprintf(p->out, "%s%*s", margin > 0 ? "\n" : "", margin, "");
		screen_print_plain(p->out, text, length);
		if (place != NULL && (room >= 2 || length == 0)) {
			fprintf(p->out, "%*s", MAX(room, 0), "");
			screen_print_plain(p->out, place, strlen(place));
			place = NULL;
		}
		text += length + strspn(text + length, " ");
	}
	free(copy);
}

/* Returns how much code goes on a line. It breaks as in a row, or else between two characters of UTF-8. */
static size_t
code_break(const char *text, size_t columns)
{
	return MIN(row_break(text, columns), utf8_prefix(text, columns));
}

static void
print_code(const struct printer *p, const char *text)
{
	const char *bar = text + strspn(text, " 0123456789");
	const char *colour = *bar == '|' && bar - text >= 2 && bar[-2] == ' ' ? FAINT : NULL;

	begin_colour(p, colour);
	for (int line = 1, margin = 0; line <= CODE_LINES && *text != '\0'; line++, margin = CODE_MARGIN) {
		const size_t length =
		    code_break(text, (size_t)(p->width - margin) - (line == CODE_LINES ? strlen("...") : 0));

		fprintf(p->out, "%s%*s", margin > 0 ? "\n" : "", margin, "");
		screen_print_plain(p->out, text, length);
		text += length + strspn(text + length, " ");
	}
	fputs(*text != '\0' ? "..." : "", p->out);
	end_colour(p, colour);
}

/* It breaks only between two commands. */
static void
print_commands(const struct printer *p, const char *text, int margin)
{
	for (int column = margin; *text != '\0';) {
		const char *next = strstr(text, "), ");
		const int length = next != NULL ? (int)(next - text) + 2 : (int)strlen(text);

		if (column > margin && column + 1 + length > p->width)
			fprintf(p->out, "\n%*s", column = margin, "");
		else if (column > margin)
			column += fprintf(p->out, " ");
		screen_print_plain(p->out, text, (size_t)length);
		column += length;
		text += length + (next != NULL);
	}
}

/* A hint that ends with a command has no full stop, and must not be broken. */
static bool
may_end_in_command(const struct screen_line *line)
{
	return line->kind == SCREEN_HINT && *line->text != '\0' && line->text[strlen(line->text) - 1] != '.';
}

static bool
is_in_table(const struct screen_line *line)
{
	return screen_is_row(line->kind) ||
	       ((line->kind == SCREEN_COST || line->kind == SCREEN_NEED) && *line->text == ' ');
}

static void
print_line(const struct printer *p, const struct screen_line *line, bool continues)
{
	const enum part part = styles[line->kind].part;
	const char *label = styles[line->kind].label;

	begin_colour(p, styles[line->kind].label_colour);
	fprintf(p->out, "%*s", (int)strlen(label), continues ? "" : label);
	end_colour(p, styles[line->kind].label_colour);
	begin_colour(p, styles[line->kind].text_colour);
	if (is_in_table(line))
		print_row(p, line->text);
	else if (part == PART_SOURCE && *line->text == ' ')
		print_code(p, line->text);
	else if (line->kind == SCREEN_NEXT)
		print_commands(p, line->text, (int)strlen(label));
	else if (line->kind == SCREEN_PRINTED || part == PART_NEXT || may_end_in_command(line))
		screen_print_plain(p->out, line->text, strlen(line->text));
	else
		screen_print_wrapped(p->out, line->text, (int)strlen(label), (int)strlen(label), p->width);
	end_colour(p, styles[line->kind].text_colour);
	putc('\n', p->out);
}

static void
print_screen(struct printer p, const struct screen *screen)
{
	struct arena arena = {0};
	size_t count;
	struct screen_line *lines = screen_lines(&arena, screen, &count);

	while (count > 0 && lines[count - 1].kind >= SCREEN_SUMMARY)
		count--;
	for (size_t i = 0; i < count; i++)
		if (is_in_table(&lines[i]) && strchr(lines[i].text, '\t') != NULL)
			p.edge = (int)MIN(
			    (size_t)p.width, MAX((size_t)p.edge, utf8_count(lines[i].text, strlen(lines[i].text)) + 1));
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
		if (!is_last && styles[next->kind].part != styles[line->kind].part)
			putc('\n', p.out);
	}
	fflush(p.out);
	arena_free(&arena);
}

void
screen_print(const struct screen *screen, FILE *out)
{
	print_screen(printer_for(out), screen);
}

void
screen_write(struct buffer *to, const struct screen *screen)
{
	char *text = NULL;
	size_t length = 0;
	FILE *stream = open_memstream(&text, &length);

	if (stream == NULL)
		trouble_err("memory");
	print_screen((struct printer){.out = stream, .width = WIDTH_MAX}, screen);
	fclose(stream);
	buffer_append(to, text, length);
	free(text);
}

void
screen_print_apart(const struct screen *screen)
{
	if (screen->lines.length == 0)
		return;
	putchar('\n');
	screen_print(screen, stdout);
	putchar('\n');
}

void
screen_print_verdict(const char *subject, enum screen_mood mood, const char *word, const char *rest, FILE *out)
{
	static const char *const colours[] = {
	    [SCREEN_GOOD] = GREEN, [SCREEN_DOUBTFUL] = BOLD YELLOW, [SCREEN_BAD] = RED};
	const struct printer p = printer_for(out);

	screen_print_plain(out, subject, strlen(subject));
	fputs(": ", out);
	begin_colour(&p, colours[mood]);
	fputs(word, out);
	end_colour(&p, colours[mood]);
	screen_print_wrapped(out, rest, (int)(strlen(subject) + strlen(": ") + strlen(word)), 0, p.width);
	putc('\n', out);
}
