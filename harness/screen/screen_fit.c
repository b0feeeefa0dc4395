/* Chooses the code for which a window has room, and lists the steps of the rest. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "harness/source/code_listing.h"
#include "screen.h"

/* A function that is cut keeps at least so many lines on each side of the one that its step points at. */
#define NEEDED_RADIUS 2
#define USEFUL_RADIUS 3

#define HIDDEN (-1) /* a radius */
#define WHOLE  INT_MAX

#define STEP_FUNCTIONS 6 /* that are listed for a step */

/* An entry of the outline (code_listing.h). The numbers are indices of the lines of the source. */
struct piece {
	const char *role, *step, *function;
	int start, code, anchor, code_end, end;
	int radius;
};

struct fitting {
	struct arena arena;
	const struct screen *screen;
	const struct screen_line *lines; /* those of the source */
	int line_count;
	struct piece *pieces;
	size_t piece_count;
	bool is_stored, lists_steps;
	bool has_mark[UCHAR_MAX + 1]; /* in the code of the screen that is being composed */
};

/* ---- the outline -------------------------------------------------------------------- */

/* The text may come from a damaged file. */
static bool
read_piece(struct fitting *f, const char *text, struct piece *p)
{
	int *const numbers[] = {&p->start, &p->code, &p->anchor, &p->code_end, &p->end};
	char *rest = arena_copy(&f->arena, text, strlen(text));
	int least = 0;

	p->role = strsep(&rest, "\t");
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++) {
		const char *error = "missing";

		if (rest != NULL)
			least = *numbers[i] = (int)strtonum(strsep(&rest, "\t"), least, f->line_count, &error);
		if (error != NULL)
			return false;
	}
	p->step = strsep(&rest, "\t");
	p->function = rest;
	p->radius = HIDDEN;
	return rest != NULL;
}

static void
read_outline(struct fitting *f)
{
	size_t count;
	const struct screen_line *all = screen_lines(&f->arena, f->screen, &count);

	f->pieces = arena_zero(&f->arena, (count + 1) * sizeof(*f->pieces));
	for (const struct screen_line *line = all; line < all + count; line++) {
		if (line->kind == SCREEN_SOURCE && f->line_count++ == 0)
			f->lines = line;
		if (line->kind == SCREEN_OUTLINE && read_piece(f, line->text, &f->pieces[f->piece_count]))
			f->piece_count++;
	}
}

static bool
has_role(const struct piece *p, const char *role)
{
	return strcmp(p->role, role) == 0;
}

static bool
has_code(const struct piece *p)
{
	return has_role(p, "needed") || has_role(p, "function");
}

/* ---- a screen with some of the pieces ------------------------------------------------- */

/* Returns the mark that a line explains, or 0. */
static unsigned char
explained_mark(const char *text)
{
	if (strncmp(text, CODE_LISTING_LEGEND, strlen(CODE_LISTING_LEGEND)) == 0)
		return (unsigned char)text[strlen(CODE_LISTING_LEGEND)];
	return strncmp(text, CODE_LISTING_DOT_LEGEND, strlen(CODE_LISTING_DOT_LEGEND)) == 0 ? '.' : 0;
}

/* It leaves out the legend of a mark that no line above has. */
static void
add_lines(struct screen *to, struct fitting *f, int start, int end)
{
	for (int i = start; i < end; i++) {
		const char *text = f->lines[i].text, *bar = strchr(text, '|');

		if (*text == ' ' && bar != NULL && bar >= text + 2)
			f->has_mark[(unsigned char)bar[-2]] = true;
		if (explained_mark(text) == 0 || f->has_mark[explained_mark(text)])
			screen_add_line(to, &f->lines[i]);
	}
}

/* A single line takes no more room than the note that it is missing. */
static void
add_gap(struct screen *to, struct fitting *f, const struct piece *p, int start, int end)
{
	if (end - start > 1)
		screen_add(to, SCREEN_SOURCE,
		    arena_printf(
			&f->arena, "%*s| (%d more lines)", (int)strcspn(f->lines[p->code].text, "|"), "", end - start));
	else
		add_lines(to, f, start, end);
}

static void
add_piece(struct screen *to, struct fitting *f, const struct piece *p)
{
	const int first = p->anchor - p->code > p->radius ? p->anchor - p->radius : p->code;
	const int end = p->code_end - p->anchor > p->radius ? p->anchor + p->radius + 1 : p->code_end;

	add_lines(to, f, p->start, p->code);
	add_gap(to, f, p, p->code, first);
	add_lines(to, f, first, end);
	add_gap(to, f, p, end, p->code_end);
	add_lines(to, f, p->code_end, p->end);
}

static bool
is_listed(const struct piece *p)
{
	return p->radius == HIDDEN && !has_role(p, "note");
}

/* Returns the line for the step of a piece, or NULL if an earlier piece has it. */
static const char *
step_words(struct fitting *f, const struct piece *first)
{
	const char *functions = NULL;
	int count = 0;

	for (const struct piece *p = f->pieces; p < f->pieces + f->piece_count; p++) {
		if (!is_listed(p) || strcmp(p->step, first->step) != 0)
			continue;
		if (p < first)
			return NULL;
		if (count++ < STEP_FUNCTIONS)
			functions = words_join(&f->arena, functions, ", ", p->function);
	}
	if (count > STEP_FUNCTIONS)
		functions = arena_printf(&f->arena, "%s and %d more", functions, count - STEP_FUNCTIONS);
	return arena_printf(&f->arena, "    %s: %s", first->step, functions);
}

static void
add_steps(struct screen *to, struct fitting *f, bool shows_code)
{
	const char *steps = NULL;

	for (const struct piece *p = f->pieces; p < f->pieces + f->piece_count; p++)
		if (is_listed(p))
			steps = words_join(&f->arena, steps, "\n", step_words(f, p));
	if (steps == NULL || *steps == '\0')
		return;
	screen_add(to, SCREEN_SOURCE,
	    arena_printf(&f->arena, "%s that ran (%s):", shows_code ? "Other functions" : "Functions",
		f->is_stored ? "eddy why --code ROW prints a row's code" : "a pipe gets their code"));
	screen_add(to, SCREEN_SOURCE, steps);
}

/* Lines that belong to no piece, such as those about waiting threads, always stay. */
static struct screen
compose(struct fitting *f)
{
	struct screen screen = {0};
	bool shows_code = false;
	int next = 0;

	memset(f->has_mark, 0, sizeof(f->has_mark));
	screen_add_all(&screen, f->screen);
	screen_remove(&screen, SCREEN_SOURCE);
	for (struct piece *p = f->pieces; p < f->pieces + f->piece_count; p++) {
		if (has_role(p, "also") && p > f->pieces)
			p->radius = p[-1].radius;
		if (has_role(p, "note"))
			p->radius = shows_code ? WHOLE : HIDDEN;
		shows_code |= p->radius != HIDDEN;
		if (p->start < next)
			continue;
		add_lines(&screen, f, next, p->start);
		if (p->radius != HIDDEN)
			add_piece(&screen, f, p);
		next = p->end;
	}
	add_lines(&screen, f, next, f->line_count);
	if (f->lists_steps)
		add_steps(&screen, f, shows_code);
	return screen;
}

/* ---- choosing them -------------------------------------------------------------------- */

/* Gives a piece this radius if there is room for it. */
static bool
try_radius(struct fitting *f, struct piece *p, int radius, int room, FILE *out)
{
	const int before = p->radius;
	struct screen screen;
	bool fits;

	p->radius = radius;
	screen = compose(f);
	if (!(fits = screen_height(&screen, out) <= room))
		p->radius = before;
	screen_free(&screen);
	return fits;
}

/* Functions come in their order until one is too long. That one is cut if it is the first, or must be shown. */
static void
choose(struct fitting *f, int room, FILE *out)
{
	struct piece *p, *end = f->pieces + f->piece_count;

	for (p = f->pieces; p < end; p++)
		if (has_role(p, "needed"))
			p->radius = NEEDED_RADIUS;
	for (p = f->pieces; p < end; p++)
		if (has_code(p) && !try_radius(f, p, WHOLE, room, out))
			break;
	if (p == end || (p > f->pieces && p->radius == HIDDEN))
		return;
	for (int radius = USEFUL_RADIUS; radius < p->code_end - p->code; radius++)
		if (!try_radius(f, p, radius, room, out))
			break;
}

void
screen_fit(struct screen *screen, int room, bool is_stored, FILE *out)
{
	struct fitting f = {.screen = screen, .is_stored = is_stored, .lists_steps = true};

	read_outline(&f);
	if (f.piece_count > 0 && screen_height(screen, out) > room) {
		struct screen fitted;

		choose(&f, room, out);
		fitted = compose(&f);
		screen_free(screen);
		*screen = fitted;
	}
	arena_free(&f.arena);
}

/* ---- details -------------------------------------------------------------------------- */

/* The further lines of a step are indented more than its first one. */
static bool
continues_step(const struct screen_line *line)
{
	return line->kind == SCREEN_DETAIL && strspn(line->text, " ") > SCREEN_CHANGE_MARGIN;
}

/* Returns the screen without the details before the line with this index. */
static struct screen
without_details(const struct screen_line *lines, size_t count, size_t end)
{
	struct screen screen = {0};

	screen_add(&screen, SCREEN_EXTENT, "Minor changes are left out to fit the window. A pipe gets them.");
	for (size_t i = 0; i < count; i++)
		if (i >= end || lines[i].kind != SCREEN_DETAIL)
			screen_add_line(&screen, &lines[i]);
	return screen;
}

void
screen_fit_rows(struct screen *screen, int room, FILE *out)
{
	struct fitting f = {.screen = screen};
	struct screen least;
	const struct screen_line *lines;
	size_t count;

	read_outline(&f);
	for (struct piece *p = f.pieces; p < f.pieces + f.piece_count; p++)
		p->radius = has_role(p, "needed") ? NEEDED_RADIUS : HIDDEN;
	least = compose(&f);
	if (screen_has(&least, SCREEN_DETAIL) && screen_height(&least, out) > room) {
		screen_remove(&least, SCREEN_OUTLINE);
		lines = screen_lines(&f.arena, &least, &count);
		for (size_t end = 1; end <= count && screen_height(screen, out) > room; end++) {
			if (lines[end - 1].kind != SCREEN_DETAIL || (end < count && continues_step(&lines[end])))
				continue;
			screen_free(screen);
			*screen = without_details(lines, count, end);
		}
	}
	screen_free(&least);
	arena_free(&f.arena);
}
