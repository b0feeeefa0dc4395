/* A function counts as a caller if one of its lines that ran has the other one's name. That decides only the order. */
#include "code_order.h"

#include <sys/param.h>

#include <stdlib.h>

#include "memory.h"

struct function {
	struct passage passage;
	size_t rank;    /* among those that have no callers left */
	size_t callers; /* that have no place yet */
	bool *calls;    /* by the indices of the others */
	bool is_placed;
};

/* Returns "Append" for "(*Log).Append". */
static const char *
last_word(const char *name)
{
	const char *word = name + strlen(name);

	while (word > name && code_name_length(word - 1) > 0)
		word--;
	return word;
}

static bool
has_call(const char *text, const char *word)
{
	while ((text = code_find_name(text, word)) != NULL)
		if (*text == '(')
			return true;
	return false;
}

/* Finds what a function calls, and when it first ran. */
static void
examine(struct code_listing *l, struct function *all, struct function *f)
{
	f->rank = SIZE_MAX - 1;
	for (int number = f->passage.first; number <= f->passage.last; number++) {
		const struct code_mark *mark = code_listing_find(l, &f->passage, number);

		if (mark == NULL)
			continue;
		if (mark->line->first_visit != 0)
			f->rank = MIN(f->rank, mark->line->first_visit);
		for (size_t i = 0; i < l->count; i++) {
			if (&all[i] == f || f->calls[i] ||
			    !has_call(execution_text(mark->line), last_word(all[i].passage.outer->function->name)))
				continue;
			f->calls[i] = true;
			all[i].callers++;
		}
	}
}

/* Where functions call each other, all that are left may have callers. */
static struct function *
next_of(struct function *all, size_t count)
{
	struct function *next = NULL;

	for (struct function *f = all; f < all + count; f++)
		if (!f->is_placed &&
		    (next == NULL ||
			((f->callers == 0) != (next->callers == 0) ? f->callers == 0 : f->rank < next->rank)))
			next = f;
	return next;
}

void
code_order(struct code_listing *l, const struct code_line *deciding)
{
	struct function *all;
	bool *calls;

	if (l->count < 2)
		return;
	all = memory_alloc(l->count * sizeof(*all));
	calls = memory_zero(l->count * l->count * sizeof(*calls));
	for (size_t i = 0; i < l->count; i++)
		all[i] = (struct function){.passage = l->passages[i], .calls = calls + i * l->count};
	for (struct function *f = all; f < all + l->count; f++) {
		examine(l, all, f);
		if (deciding != NULL && passage_has(&f->passage, deciding))
			f->rank = SIZE_MAX;
	}
	for (size_t place = 0; place < l->count; place++) {
		struct function *next = next_of(all, l->count);

		next->is_placed = true;
		l->passages[place] = next->passage;
		for (size_t i = 0; i < l->count; i++)
			all[i].callers -= next->calls[i];
	}
	free(calls);
	free(all);
}
