/* Chooses the steps that stand between the rows of a slice. */
#include <sys/param.h>

#include "slice.h"

static size_t
steps_of(const struct transcript *t, const struct slice_row *shown)
{
	const struct trace_message *request = t->rows[shown->number].message;

	return request != NULL ? request->step_count : 0;
}

/* Returns how many steps each row may show, by its number. If they are too many, only the witnesses get any. */
static size_t *
share_room(struct arena *arena, const struct slice *slice, const struct transcript *t, bool whole)
{
	size_t *room = arena_zero(arena, (t->count + 1) * sizeof(*room)), wanted = 0;

	for (size_t i = 0; i < slice->count; i++)
		wanted += MIN(steps_of(t, &slice->rows[i]), SLICE_ROW_STEPS);
	for (size_t i = 0; i < slice->count; i++)
		if (whole || wanted <= SLICE_STEPS || slice->rows[i].is_witness)
			room[slice->rows[i].number] = whole ? SIZE_MAX : SLICE_ROW_STEPS;
	return room;
}

/* The last step of a request tells how it has ended, so that one stays if there are too many. */
void
slice_add_steps(struct arena *arena, struct slice *slice, const struct transcript *t, bool whole)
{
	const size_t *room = share_room(arena, slice, t, whole);

	slice->steps = arena_zero(arena, t->trace->step_count * sizeof(*slice->steps));
	for (size_t i = 0; i < t->trace->step_count; i++) {
		const struct trace_step *step = &t->trace->steps[i];
		const size_t row = t->entries[step->request].row;
		const bool is_last = step->number == t->trace->messages[step->request].step_count;

		if (step->number < room[row] || (is_last && room[row] > 0))
			slice->steps[slice->step_count++] = *step;
		else if (row != 0 && slice->shown_as[row] == row)
			slice->steps_left_out++;
	}
}
