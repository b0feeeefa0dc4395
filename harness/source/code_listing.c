/* Lists source code, with marks, values and labels beside its lines. */
#include "code_listing.h"

#include <sys/param.h>

#include "array.h"
#include "harness/explain/words.h"

#define COLUMNS 110 /* a label that would go beyond them gets a line of its own */

/* ---- marks and passages ------------------------------------------------------------- */

bool
passage_has(const struct passage *p, const struct code_line *line)
{
	return p->line->function->file == line->function->file && p->first <= line->number && line->number <= p->last;
}

/* The statement that defines a function in Python begins in the same line as that function, and is no name for it. */
static bool
is_outside(const struct passage *a, const struct passage *b)
{
	return a->first != b->first ? a->first < b->first : b->outer->function->first == 0;
}

/* A closure and the function around it become one passage. */
static void
add_passage(struct code_listing *l, const struct code_line *line)
{
	struct passage new = {line, line, execution_head(line), execution_end(line)};
	size_t kept = 0, place = SIZE_MAX;

	for (size_t i = 0; i < l->count; i++) {
		const struct passage old = l->passages[i];

		if (old.line->function->file != line->function->file || old.last < new.first || new.last < old.first) {
			l->passages[kept++] = old;
			continue;
		}
		new = (struct passage){.line = place == SIZE_MAX ? old.line : new.line,
		    .outer = is_outside(&new, &old) ? new.outer : old.outer,
		    .first = MIN(old.first, new.first),
		    .last = MAX(old.last, new.last)};
		if (place == SIZE_MAX)
			place = kept++;
	}
	l->count = kept;
	ARRAY_GROW(l->passages, l->count, l->capacity);
	l->passages[place != SIZE_MAX ? place : l->count++] = new;
}

static uint64_t
key_of(const struct code_file *file, int number)
{
	return (uint64_t)(file->number + 1) << 32 | (uint32_t)number;
}

static struct code_mark *
find_mark(struct code_listing *l, const struct code_file *file, int number)
{
	const uint64_t key = key_of(file, number);

	return number_map_has(&l->marks, key) ? (struct code_mark *)(intptr_t)*number_map_add(&l->marks, key, 0) : NULL;
}

struct code_mark *
code_listing_mark(struct code_listing *l, const struct code_line *line)
{
	struct code_mark *mark = find_mark(l, line->function->file, line->number);

	if (mark != NULL)
		return mark;
	mark = arena_alloc(&l->execution->arena, sizeof(*mark));
	*mark = (struct code_mark){.line = line};
	number_map_add(&l->marks, key_of(line->function->file, line->number), (int64_t)(intptr_t)mark);
	add_passage(l, line);
	return mark;
}

/* The callers count too, since they decide about the change. The main loop does not. */
void
code_listing_note_changes(struct code_listing *l, const struct code_step *step)
{
	for (const struct code_change *change = step->change; change != NULL; change = change->earlier) {
		for (size_t i = 0; i < change->stack.count; i++) {
			const struct code_line *line = change->stack.frames[i];
			struct code_mark *mark = find_mark(l, line->function->file, line->number);

			if (mark != NULL && (i == 0 || !line->is_routine))
				mark->matters = true;
		}
	}
}

struct code_mark *
code_listing_find(struct code_listing *l, const struct passage *p, int number)
{
	return find_mark(l, p->line->function->file, number);
}

static bool
matters(struct code_listing *l, const struct passage *p)
{
	for (int number = p->first; number <= p->last; number++)
		if (code_listing_find(l, p, number) != NULL && code_listing_find(l, p, number)->matters)
			return true;
	return false;
}

void
code_listing_keep_what_matters(struct code_listing *l)
{
	size_t kept = 0;

	for (size_t i = 0; i < l->count; i++)
		if (matters(l, &l->passages[i]))
			l->passages[kept++] = l->passages[i];
	l->count = kept;
}

size_t
code_listing_length(const struct code_listing *l)
{
	size_t length = 0;

	for (size_t i = 0; i < l->count; i++)
		length += (size_t)(l->passages[i].last - l->passages[i].first + 1);
	return length;
}

/* ---- lines -------------------------------------------------------------------------- */

static int
margin_of(const struct passage *p)
{
	const char **lines = p->line->function->file->lines;
	int margin = INT32_MAX;

	for (int number = p->first; number <= p->last; number++)
		if (*code_unindented(lines[number]) != '\0')
			margin = MIN(margin, code_indentation(lines[number]));
	return margin;
}

/* Returns the last line of a function's head, which begins with its decorators. These lines count as run. */
static int
head_end(const struct passage *p)
{
	int number = p->first;

	while (number < p->last && *code_unindented(p->line->function->file->lines[number]) == '@')
		number++;
	return number;
}

static void
write_marked(struct buffer *to, struct arena *arena, const char *text, const struct code_mark *mark)
{
	text = words_join(arena, text, "  => ", mark->values);
	if (mark->label != NULL && strlen(text) + strlen("  <- ") + strlen(mark->label) > COLUMNS)
		buffer_printf(to, "%s\n%*s ^ %s\n", text, (int)strcspn(text, "|") + 1, "", mark->label);
	else
		buffer_printf(to, "%s\n", words_join(arena, text, "  <- ", mark->label));
}

/* There is no column for stars if the language does not tell what ran. */
void
code_listing_write(struct buffer *to, struct code_listing *l, const struct passage *p)
{
	struct execution *x = l->execution;
	const struct code_file *file = p->line->function->file;
	const int margin = margin_of(p), head = head_end(p);

	for (int number = p->first; number <= p->last; number++) {
		const struct code_mark *mark = find_mark(l, file, number);
		const bool has_run = mark != NULL || number <= head;
		const bool is_codeless = !has_run && execution_is_codeless(x, file, number);
		const char *code = code_unindented(file->lines[number]);
		const char *column = has_run ? "* " : is_codeless ? ". " : "  ";
		const char *text = arena_printf(&x->arena, " %4d %s|%*s%s", number, x->visit_count > 0 ? column : "",
		    *code != '\0' ? 1 + code_indentation(file->lines[number]) - margin : 0, "", code);

		l->has_dot |= is_codeless;
		write_marked(to, &x->arena, text, mark != NULL ? mark : &(struct code_mark){});
	}
}

void
code_listing_write_legend(struct buffer *to, bool is_partial, bool has_dot)
{
	if (is_partial)
		buffer_append_string(
		    to, "A step was too long to watch completely, so lines without a star may have run, too.\n");
	if (has_dot)
		buffer_append_string(
		    to, "A line with a dot has no code of its own, so eddy cannot tell whether it ran.\n");
}
