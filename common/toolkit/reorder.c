/* The reorder buffer is a sorted array. The message that is needed next stands last, so taking it moves nothing. */
#include "reorder.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"

static void
drop(struct reorder *r, size_t i)
{
	json_decref(r->messages[i].body);
	r->count--;
	memmove(&r->messages[i], &r->messages[i + 1], (r->count - i) * sizeof(*r->messages));
}

void
reorder_keep(struct reorder *r, size_t limit, int64_t from, int64_t to, json_t *body)
{
	size_t i = 0;

	assert(limit > 0);
	while (i < r->count && r->messages[i].from > from)
		i++;
	if (i < r->count && r->messages[i].from == from) {
		if (r->messages[i].to >= to)
			return;
		drop(r, i);
	}
	r->messages = memory_resize(r->messages, r->count + 1, sizeof(*r->messages));
	memmove(&r->messages[i + 1], &r->messages[i], (r->count - i) * sizeof(*r->messages));
	r->messages[i] = (struct reorder_message){.from = from, .to = to, .body = json_incref(body)};
	if (++r->count > limit)
		drop(r, 0);
}

json_t *
reorder_take(struct reorder *r, int64_t reached)
{
	json_t *body;

	if (r->count == 0 || r->messages[r->count - 1].from > reached)
		return NULL;
	body = r->messages[--r->count].body;
	if (r->count == 0)
		reorder_clear(r);
	return body;
}

void
reorder_clear(struct reorder *r)
{
	while (r->count > 0)
		json_decref(r->messages[--r->count].body);
	free(r->messages);
	r->messages = NULL;
}
