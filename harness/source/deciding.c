/* The first points get a listing, as far as there is room. Of the others only the functions are named. */
#include "deciding.h"

#include <sys/param.h>

#include "code_listing.h"

#define LISTING_ROOM 7  /* a second listing needs so many lines */
#define FIRST_ROOM   11 /* and leaves so many to the first */
#define RESTS_MAX    2
#define WAITS_MAX    3

/* ---- points ----------------------------------------------------------------------- */

struct deciding_point
deciding_point_of(const struct trace *trace, const struct trace_message *m)
{
	const bool is_handled = m->copies > 0 && trace->endpoints[m->dest].kind == ENDPOINT_NODE;

	return (struct deciding_point){.kind = is_handled ? POINT_ARRIVAL : POINT_SENDING, .message = m};
}

/* If a later witness has its reply, the time-out is no failure: it only leaves open what the operation did. */
const struct trace_message *
deciding_unanswered(const struct explanation *e, int64_t *until_ns)
{
	const struct transcript *t = &e->transcript;
	const struct trace_message *first = NULL;

	for (size_t i = e->slice.count; i-- > 0;) {
		const struct transcript_row *row = &t->rows[e->slice.rows[i].number];
		const struct op *time_out = transcript_time_out(t, row);
		const struct trace_message *m = row->message;

		if (!e->slice.rows[i].is_witness || m == NULL || m->copies == 0 || !trace_is_client(t->trace, m->src))
			continue;
		if (time_out == NULL && transcript_entry(t, m)->reply != NULL)
			break;
		*until_ns = time_out != NULL ? time_out->time : INT64_MAX;
		first = m;
	}
	return first;
}

/* A reply may come from a later step than the one that has handled the request. */
static struct deciding_point *
add_row(struct deciding_point *point, const struct transcript *t, size_t number)
{
	const struct trace_message *m = number != 0 && number <= t->count ? t->rows[number].message : NULL;

	if (m == NULL)
		return point;
	*point++ = (struct deciding_point){.kind = POINT_SENDING, .message = m};
	*point++ = (struct deciding_point){.kind = POINT_SENDING, .message = transcript_entry(t, m)->reply};
	*point++ = deciding_point_of(t->trace, m);
	return point;
}

/* Returns the end of the exchange that nodes repeat most in a stall, or NULL. */
static const struct trace_message *
most_repeated(const struct explanation *e)
{
	const struct trace_message *most = NULL;
	size_t times = 1;

	for (const struct slice_row *row = e->slice.rows; row < e->slice.rows + e->slice.count; row++) {
		const struct trace_message *m = e->transcript.rows[row->number].message;

		if (row->times > times && m != NULL && trace_is_inside(e->transcript.trace, m) &&
		    e->finding.from_ns <= m->sent_ns && m->sent_ns < e->finding.to_ns) {
			most = transcript_entry(&e->transcript, m)->reply != NULL
				   ? transcript_entry(&e->transcript, m)->reply
				   : m;
			times = row->times;
		}
	}
	return most;
}

static bool
is_passed_on(const struct trace *trace, const struct trace_message *request)
{
	for (const struct trace_message *m = request; m < trace->messages + trace->message_count; m++)
		if (trace_cause(trace, m) == request)
			return true;
	return false;
}

struct deciding_point *
deciding_points(struct arena *arena, const struct explanation *e, size_t *count)
{
	const struct transcript *t = &e->transcript;
	const struct trace_message *unanswered = deciding_unanswered(e, &(int64_t){0}), *repeated = most_repeated(e);
	const size_t rows = 2 + 2 * e->slice.count + CAUSE_TRIED_MAX;
	struct deciding_point *first = arena_alloc(arena, (FINDING_MOMENTS + 3 * rows) * sizeof(*first)),
			      *point = first;

	for (size_t i = e->finding.moment_count; i-- > 0;) {
		const struct finding_moment *moment = &e->finding.moments[i];
		const int node = moment->node != NULL ? trace_endpoint(t->trace, moment->node) : -1;

		if (node >= 0)
			*point++ =
			    (struct deciding_point){.kind = POINT_MOMENT, .node = node, .time_ns = moment->time_ns};
	}
	if (unanswered != NULL && (repeated == NULL || !is_passed_on(t->trace, unanswered)))
		*point++ = deciding_point_of(t->trace, unanswered);
	if (repeated != NULL)
		*point++ = deciding_point_of(t->trace, repeated);
	if (e->cause != NULL && e->slice.left_out == 0) /* in a large run, that row is mostly a lost heartbeat */
		point = add_row(point, t, e->cause->parting.row);
	for (size_t i = e->slice.count; i-- > 0;)
		if (e->slice.rows[i].is_witness)
			point = add_row(point, t, e->slice.rows[i].number);
	for (size_t i = e->cause != NULL ? e->cause->operations.count : 0; i-- > 0;)
		point = add_row(point, t, e->cause->operations.rows[i]);
	*point++ = (struct deciding_point){.kind = POINT_SENDING, .begins_rest = true};
	for (size_t i = e->slice.count; i-- > 0 && e->slice.left_out == 0 && !e->is_whole;)
		point = add_row(point, t, e->slice.rows[i].number);
	*count = (size_t)(point - first);
	return first;
}

struct episode
deciding_episode(const struct episodes *all, struct deciding_point point)
{
	if (point.kind == POINT_MOMENT)
		return episode_of_moment(all, point.node, point.time_ns);
	return (point.kind == POINT_ARRIVAL ? episode_of_arrival : episode_of_sending)(all, point.message);
}

/* ---- where strands wait ------------------------------------------------------------- */

/* Returns "node.go:32 in learn, from node.go:61 in handle". */
static const char *
wait_words(struct execution *x, const struct strand *strand)
{
	const struct code_stack *stack = &strand->wait;
	const struct code_file *file = stack->frames[0]->function->file;
	const char *words = NULL;
	size_t i = 0;

	while (stack->frames[i] != execution_wait(strand))
		i++;
	for (size_t j = 0; j < MIN(stack->count, MAX(i, 1) + 1); j++)
		if (j == 0 || j >= i)
			words = words_join(&x->arena, words, ", from ",
			    arena_printf(&x->arena, "%s in %s",
				execution_place(x, stack->frames[j]) +
				    (j > 0 && stack->frames[j]->function->file == file ? strlen(file->name) : 0),
				stack->frames[j]->function->name));
	return words;
}

/* Returns how many lines it has written. */
static int
write_waits(struct buffer *to, struct execution *x)
{
	struct value_table places = {0};
	struct number_map counts = {0};
	int node = -1;

	for (const struct strand *s = x->strands; s != NULL; s = s->next) {
		if (execution_wait(s) != NULL) {
			++*number_map_add(
			    &counts, value_table_add(&places, value_string(&x->arena, wait_words(x, s))), 0);
			node = s->node;
		}
	}
	for (size_t i = 0; i < MIN(places.count, WAITS_MAX); i++) { /* the oldest first */
		const size_t place = places.count - 1 - i, count = (size_t)*number_map_add(&counts, place, 0);

		buffer_printf(to, "At %s, %s of %s wait%s at %s.", words_time(&x->arena, x->waits_ns),
		    words_count(&x->arena, count, x->strand_word), trace_name(x->trace, node), count == 1 ? "s" : "",
		    places.values[place]->text);
		if (i + 1 == WAITS_MAX && place > 0)
			buffer_printf(to, " Others wait at %s.", words_count(&x->arena, place, "more place"));
		buffer_append_char(to, '\n');
	}
	return (int)MIN(places.count, WAITS_MAX);
}

/* ---- all of it -------------------------------------------------------------------- */

/* Leaves out an empty episode, and one that repeats the step or the lines of an earlier one. */
static bool
is_new(const struct episode *episodes, size_t i)
{
	const struct episode *e = &episodes[i];

	for (const struct episode *earlier = episodes; earlier < e; earlier++)
		if (earlier->step == e->step || (earlier->anchor == e->anchor && earlier->count == e->count))
			return false;
	return e->anchor != NULL;
}

static void
write_rests(struct buffer *to, struct execution *x, const struct episode *episodes, size_t count)
{
	for (size_t i = 0, written = 0; i < count && written < RESTS_MAX; i++) {
		const char *rest = code_listing_rest(x, &episodes[i]);

		if (rest != NULL) {
			buffer_printf(to, "%s also ran %s %s.\n", trace_name(x->trace, episodes[i].node), rest,
			    episodes[i].occasion);
			written++;
		}
	}
}

/* Returns how many lines it has written. */
static int
write_listing(struct buffer *to, struct execution *x, const struct episode *e, int room)
{
	buffer_printf(
	    to, "%s ran the line%s with * %s:\n", trace_name(x->trace, e->node), e->count > 0 ? "s" : "", e->occasion);
	return 1 + code_listing_write(to, x, e, MAX(room - 1, CODE_LISTING_LINES_MIN));
}

const struct deciding_point *
deciding_write(
    struct buffer *to, const struct episodes *all, const struct deciding_point *points, size_t count, int room)
{
	struct execution *x = all->execution;
	struct episode *episodes = arena_alloc(&x->arena, count * sizeof(*episodes));
	const struct deciding_point *first = NULL;
	struct buffer waits = {0};
	size_t found = 0, second = 1;

	for (size_t i = 0; i < count && (found > 0 || !points[i].begins_rest); i++) {
		episodes[found] = deciding_episode(all, points[i]);
		if (points[i].kind == POINT_SENDING && episodes[found].anchor != NULL) /* its row names it */
			episodes[found].anchor->function->is_named = true;
		if (is_new(episodes, found) && found++ == 0)
			first = &points[i];
	}
	while (second < found && episodes[second].anchor == episodes[0].anchor &&
	       episodes[second].count <= episodes[0].count)
		second++;
	room -= write_waits(&waits, x) + 1; /* and a line of other functions */
	if (found > 0)
		room -= write_listing(
		    to, x, &episodes[0], second < found ? MAX(MIN(room, FIRST_ROOM), room - LISTING_ROOM) : room);
	buffer_append_string(to, words_take(&x->arena, &waits));
	if (second < found && room >= LISTING_ROOM)
		write_listing(to, x, &episodes[second], room);
	write_rests(to, x, episodes, found);
	return first;
}
