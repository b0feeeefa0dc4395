/* Lists the steps of each row in their order: the sending and the arrival of its message, and then of the reply. */
#include "row_code.h"

#include <sys/param.h>

#include "code_steps.h"

#define ROWS_MAX 500 /* of the explanation */

static const char *
listing_of(const struct episodes *all, const struct trace_message *request)
{
	const struct trace_message *const messages[] = {request, transcript_entry(all->transcript, request)->reply};
	struct buffer listing = {0};
	struct episode episodes[4];
	size_t count = 0;

	for (size_t i = 0; i < 2 && messages[i] != NULL; i++) {
		episodes[count++] = episode_of_sending(all, messages[i]);
		if (deciding_kind_of(all->transcript->trace, messages[i]) == POINT_ARRIVAL)
			episodes[count++] = episode_of_arrival(all, messages[i]);
	}
	code_steps_write(&listing, all->execution, episodes, count, SIZE_MAX);
	return listing.length > 0 ? words_take(&all->execution->arena, &listing) : NULL;
}

static void
add_row(struct value *rows, struct number_map *known, const struct episodes *all, size_t number)
{
	struct arena *arena = &all->execution->arena;
	const struct trace_message *m = number != 0 ? all->transcript->rows[number].message : NULL;
	const char *listing = m != NULL && (*number_map_add(known, number, 0))++ == 0 ? listing_of(all, m) : NULL;
	struct value *map;

	if (listing == NULL)
		return;
	map = value_collection(arena, VALUE_MAP);
	value_put_string(arena, map, "row", value_int(arena, (int64_t)number));
	value_put_string(arena, map, "listing", value_string(arena, listing));
	value_push(arena, rows, map);
}

const struct value *
row_code_of(
    const struct episodes *all, const struct explanation *e, const struct deciding_point *points, size_t point_count)
{
	struct value *rows = value_collection(&all->execution->arena, VALUE_VECTOR);
	struct number_map known = {0};

	for (size_t i = 0; i < MIN(e->slice.count, ROWS_MAX); i++)
		add_row(rows, &known, all, e->slice.rows[i].number);
	for (size_t i = 0; i < MIN(point_count, ROWS_MAX); i++)
		if (points[i].message != NULL)
			add_row(rows, &known, all, transcript_entry(all->transcript, points[i].message)->row);
	number_map_free(&known);
	return rows;
}
