/* Collects a run's pictures, and words their labels. */
#include "picture.h"

#include <inttypes.h>

#include "harness/value/excerpt.h"
#include "words.h"

#define LABEL_MAX 24

void
gallery_add(struct gallery *gallery, const struct picture *picture)
{
	struct picture *copy = arena_alloc(gallery->arena, sizeof(*copy));

	*copy = *picture;
	*(gallery->last != NULL ? &gallery->last->next : &gallery->first) = copy;
	gallery->last = copy;
}

size_t
plot_step(int64_t ns, int64_t end_ns)
{
	const double step = (double)ns / (double)end_ns * PLOT_STEPS;

	return step < 0 ? 0 : step < PLOT_STEPS ? (size_t)step : PLOT_STEPS - 1;
}

const char *
picture_client(struct arena *arena, const struct op *op)
{
	return words_join(arena, arena_printf(arena, "process %" PRId64, op->process), " at ", op->node);
}

const char *
picture_label(struct arena *arena, const struct value *value)
{
	struct buffer text = {0};

	excerpt_edn(&text, value, LABEL_MAX);
	return words_take(arena, &text);
}
