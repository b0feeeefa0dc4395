/* Tells how far a run was shrunk. */
#include "harness/cluster/interrupt.h"
#include "harness/explain/words.h"
#include "shrink.h"

static const char *
size_words(struct arena *arena, const struct shrunk *shrunk)
{
	const struct shrunk_size *before = &shrunk->before, *after = &shrunk->after;
	const char *sizes[] = {words_count(arena, after->nodes, "node"),
	    words_count(arena, after->operations, "operation"), words_count(arena, after->faults, "fault")};
	size_t count = after->faults > 0 ? 3 : 2;
	const char *size;

	if (after->operations == 0) /* those of the liveness phase are not counted */
		sizes[1] = sizes[--count];
	size = words_list(arena, sizes, count);
	if (after->nodes + after->operations + after->faults < before->nodes + before->operations + before->faults)
		return arena_printf(arena, "The run was shrunk to %s.", size);
	if (shrunk->ended)
		return SHRUNK_NO_TIME;
	return arena_printf(arena, "The run has %s, and cannot be shrunk.", size);
}

void
shrunk_describe(const struct shrunk *shrunk, struct screen *screen)
{
	struct arena arena = {0};

	screen_add(screen, SCREEN_CAUSE, size_words(&arena, shrunk));
	/* A run that has stayed large may cost too much for experiments. But the last fault that it needs is known. */
	if (shrunk->damage_known && shrunk->ended)
		screen_add(screen, SCREEN_CAUSE,
		    arena_printf(
			&arena, "The last fault that it needs begins at %s.", words_time(&arena, shrunk->damage_time)));
	arena_free(&arena);
}

void
shrunk_print_sizes(const struct shrunk *shrunk)
{
	const struct shrunk_size *before = &shrunk->before, *after = &shrunk->after;

	printf("minimised in %zu runs: %zu of %zu nodes, %zu of %zu operations, %zu of %zu faults", shrunk->runs,
	    after->nodes, before->nodes, after->operations, before->operations, after->faults, before->faults);
	if (before->choices > 0)
		printf(", %zu of %zu choices", after->choices, before->choices);
	printf(": still %s%s\n", shrunk->failure,
	    !shrunk->ended            ? ""
	    : interrupt_signal() != 0 ? " (interrupted: it may be smaller)"
				      : " (out of time: it may be smaller)");
}
