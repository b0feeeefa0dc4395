/* A long path gets a row for each link and type, or only for each type. A hop that takes a large share keeps its own.
 */
#include <sys/param.h>

#include <assert.h>

#include "cost_internal.h"
#include "harness/explain/downtimes.h"
#include "harness/value/digest.h"

#define SHARE_OF_OWN_ROW 5     /* a hop that takes more than a fifth of its path */
#define VISIBLE_NS       50000 /* less is printed as 0.0 ms */
#define NEGLIGIBLE       100   /* a hundredth of a path */
#define SIMILAR          20    /* times that differ by a twentieth at most */

enum folding { FOLD_NOTHING, FOLD_LINKS, FOLD_TYPES };

const char *const cost_phase_names[COST_PHASES] = {
    [COST_KEPT] = "waiting", [COST_RESENDING] = "resending", [COST_UNDER_WAY] = "in flight", [COST_QUEUED] = "queued"};

static int64_t
duration_of(const struct cost_hop *hop)
{
	int64_t ns = 0;

	for (int phase = 0; phase < COST_PHASES; phase++)
		ns += hop->ns[phase];
	return ns;
}

/* Returns whether a hop is the reply of a server to the hop before it. */
static bool
ends_round_trip(const struct transcript *t, const struct cost_hop *hop)
{
	return hop->before != NULL && hop->before == transcript_entry(t, hop->message)->request &&
	       trace_is_inside(t->trace, hop->message);
}

/* ---- folding ----------------------------------------------------------------------------- */

static uint64_t
row_key(const struct cost_path *path, const struct transcript *t, const struct cost_hop *hop, enum folding folding)
{
	const struct trace_message *m = hop->message;

	if (folding == FOLD_NOTHING || duration_of(hop) > path->whole_ns / SHARE_OF_OWN_ROW ||
	    !trace_is_inside(t->trace, m))
		return digest_number(1, (uint64_t)(hop - path->hops));
	return digest_number(trace_type(m), folding == FOLD_LINKS ? trace_link(t->trace, m) : 0);
}

/* Returns whether the rows fit. If not, the last one takes all that is left. */
static bool
choose_rows(struct cost_path *path, const struct transcript *t, enum folding folding)
{
	struct number_map rows = {0};
	bool fits;

	for (struct cost_hop *hop = path->hops; hop < path->hops + path->hop_count; hop++) {
		if (folding != FOLD_NOTHING && hop > path->hops && ends_round_trip(t, hop))
			hop->row = hop[-1].row;
		else
			hop->row = (size_t)*number_map_add(&rows, row_key(path, t, hop, folding), (int64_t)rows.count);
		hop->row = MIN(hop->row, COST_ROWS_MAX - 1);
	}
	path->row_count = MIN(rows.count, COST_ROWS_MAX);
	fits = rows.count <= COST_ROWS_MAX;
	number_map_free(&rows);
	return fits;
}

/* ---- the words of a row ------------------------------------------------------------------ */

/* What the hops of a row have in common. Replies that have joined their requests only add their times and losses. */
struct gathered {
	const struct cost_hop *first, *last, *longest, *kept_longest;
	size_t count, replies, lost, lost_by_others;
	const char *why_lost;
	bool has_links, has_types; /* several */
};

static void
gather(struct gathered *g, const struct transcript *t, const struct cost_hop *hop)
{
	if (g->kept_longest == NULL || hop->ns[COST_KEPT] > g->kept_longest->ns[COST_KEPT])
		g->kept_longest = hop;
	g->lost += hop->lost;
	g->lost_by_others += hop->lost_by_others;
	g->why_lost = hop->lost > 0 ? hop->why_lost : g->why_lost;
	if (g->last != NULL && g->last + 1 == hop && ends_round_trip(t, hop)) {
		g->replies++;
		return;
	}
	if (g->count++ == 0)
		g->first = g->longest = hop;
	if (duration_of(hop) > duration_of(g->longest))
		g->longest = hop;
	g->has_links |= hop->message->src != g->first->message->src || hop->message->dest != g->first->message->dest;
	g->has_types |= strcmp(hop->message->type, g->first->message->type) != 0;
	g->last = hop;
}

static const char *
name_of(struct arena *arena, const struct transcript *t, int endpoint)
{
	return cost_word(arena, trace_name(t->trace, endpoint));
}

static const char *
meanwhile_words(struct arena *arena, const struct transcript *t, const struct cost_hop *hop)
{
	const int sender = hop->message->src;
	const struct cost_item sent = cost_count_sent(arena, t, sender, hop->before->ended, hop->first_attempt->sent);
	const char **parts = arena_alloc(arena, sent.part_count * sizeof(*parts));

	for (size_t i = 0; i < sent.part_count; i++)
		parts[i] = arena_printf(arena, "%zu %s", sent.parts[i]->count, sent.parts[i]->name);
	if (sent.part_count == 0)
		return NULL;
	return arena_printf(
	    arena, "meanwhile %s sent %s", name_of(arena, t, sender), words_list(arena, parts, sent.part_count));
}

/* Returns that the sender was paused or down, if that covers most of the time for which it kept a hop; or NULL. */
static const char *
downtime_words(struct arena *arena, const struct transcript *t, const struct cost_hop *hop)
{
	const int64_t to = hop->first_attempt->sent_ns, from = to - hop->ns[COST_KEPT];
	const struct downtime *downtime =
	    downtimes_find(downtimes_of(arena, t->history), trace_name(t->trace, hop->first_attempt->src), from, to);

	return downtime != NULL && downtimes_overlap(downtime, from, to) > (to - from) / 2
		   ? downtimes_words(arena, downtime)
		   : NULL;
}

/*
 * Says what has ended the time for which a hop was kept. The node before it may have waited for a message that its own
 * did not lead to.
 */
static const char *
kept_words(struct arena *arena, const struct transcript *t, const struct cost_hop *hop, const char *how_long)
{
	const struct trace_message *m = hop->first_attempt, *cause = trace_cause(t->trace, m);
	const char *sender = name_of(arena, t, m->src), *kept;

	if (hop->ns[COST_KEPT] < VISIBLE_NS)
		return NULL;
	if (t->trace->endpoints[m->src].kind == ENDPOINT_SERVICE)
		cause = cost_parent(t, m);
	if (cause == hop->before)
		return NULL;
	kept = hop->before->dest == m->src
		   ? arena_printf(arena, "waited %s", how_long)
		   : arena_printf(arena, "%s waited %s", name_of(arena, t, hop->before->dest), how_long);
	if (m->cause == TRACE_TIMER)
		return arena_printf(arena, "%suntil a timer%s", kept,
		    hop->before->dest != m->src ? arena_printf(arena, " of %s", sender) : "");
	if (cause == NULL && downtime_words(arena, t, hop) != NULL)
		return arena_printf(arena, "%swhile %s", kept, downtime_words(arena, t, hop));
	if (cause == NULL)
		return words_join(
		    arena, arena_printf(arena, "%sfor an unknown reason", kept), "; ", meanwhile_words(arena, t, hop));
	return arena_printf(
	    arena, "%suntil %s got %s from %s", kept, sender, cost_type(arena, cause), name_of(arena, t, cause->src));
}

static const char *
notes_of(struct arena *arena, const struct transcript *t, const struct gathered *g, bool has_waited)
{
	const char *kept = has_waited ? kept_words(arena, t, g->kept_longest, g->count > 1 ? "longest " : "") : NULL;
	const char *notes = NULL;

	if (g->replies == g->count)
		notes = words_count(arena, g->count, "round trip");
	else if (g->count > 1)
		notes = words_count(arena, g->count + g->replies, "hop");
	notes = words_join(arena, notes, "; ", kept);
	if (g->lost > 0)
		notes = words_join(arena, notes, "; ",
		    arena_printf(
			arena, "%s lost: %s", words_count(arena, g->lost, "attempt"), cost_word(arena, g->why_lost)));
	if (g->lost_by_others > 0)
		notes = words_join(arena, notes, "; ",
		    arena_printf(arena, "%s of other senders lost", words_count(arena, g->lost_by_others, "attempt")));
	return notes;
}

void
cost_fold(struct arena *arena, struct cost_path *path, const struct transcript *t)
{
	struct gathered gathered[COST_ROWS_MAX] = {0};

	if (!choose_rows(path, t, FOLD_NOTHING) && !choose_rows(path, t, FOLD_LINKS))
		choose_rows(path, t, FOLD_TYPES);
	for (const struct cost_hop *hop = path->hops; hop < path->hops + path->hop_count; hop++) {
		gather(&gathered[hop->row], t, hop);
		for (int phase = 0; phase < COST_PHASES; phase++)
			path->rows[hop->row].ns[phase] += hop->ns[phase];
	}
	for (size_t i = 0; i < path->row_count; i++) {
		const struct gathered *g = &gathered[i];
		struct cost_row *row = &path->rows[i];

		assert(g->first != NULL);
		row->who = arena_printf(arena, "%s %s %s", name_of(arena, t, g->first->message->src),
		    g->has_links ? "..." : "->", name_of(arena, t, g->last->message->dest));
		row->what = g->has_types ? "others" : cost_type(arena, g->first->message);
		row->notes = notes_of(arena, t, g, row->ns[COST_KEPT] >= path->whole_ns / NEGLIGIBLE);
		row->example = g->longest->first_attempt;
	}
}

/* ---- the words of a path ----------------------------------------------------------------- */

/* Returns "8 hops of 100 ms" or "3 round trips", for those between servers, or NULL. */
static const char *
length_words(struct arena *arena, const struct cost_path *path, const struct transcript *t)
{
	int64_t least = INT64_MAX, most = 0, sum = 0;
	size_t hops = 0, round_trips = 0;

	for (const struct cost_hop *hop = path->hops; hop < path->hops + path->hop_count; hop++) {
		if (!trace_is_inside(t->trace, hop->message))
			continue;
		hops++;
		round_trips += ends_round_trip(t, hop);
		least = MIN(least, hop->ns[COST_UNDER_WAY]);
		most = MAX(most, hop->ns[COST_UNDER_WAY]);
		sum += hop->ns[COST_UNDER_WAY];
	}
	if (hops == 0)
		return NULL;
	if (2 * round_trips == hops)
		return words_count(arena, round_trips, "round trip");
	if (hops == 1 || most - least > most / SIMILAR)
		return words_count(arena, hops, "hop");
	return arena_printf(arena, "%zu hops of %s", hops, words_duration(arena, sum / (int64_t)hops));
}

const char *
cost_path_words(struct arena *arena, const struct cost_path *path, const struct transcript *t)
{
	const char *length = length_words(arena, path, t), *parts[COST_PHASES];
	const char *whole = words_join(arena, words_duration(arena, path->whole_ns), " and ", length);
	const char *nowhere = t->trace->has_queues ? "waited nowhere" : "no node delayed it";
	int64_t ns[COST_PHASES] = {0}, waited_ns;
	size_t count = 0;

	for (int phase = 0; phase < COST_PHASES; phase++) {
		for (size_t i = 0; i < path->row_count; i++)
			ns[phase] += path->rows[i].ns[phase];
		if (ns[phase] >= VISIBLE_NS)
			parts[count++] =
			    arena_printf(arena, "%s %s%s", words_duration(arena, ns[phase]), cost_phase_names[phase],
				phase == COST_UNDER_WAY && !t->trace->has_queues ? " or queued" : "");
	}
	waited_ns = path->whole_ns - ns[COST_UNDER_WAY];
	if (waited_ns < VISIBLE_NS)
		return arena_printf(arena, "%s, and %s.", whole, nowhere);
	if (waited_ns < path->whole_ns / NEGLIGIBLE)
		return arena_printf(
		    arena, "%s, and %s for more than %s.", whole, nowhere, words_duration(arena, waited_ns));
	return arena_printf(arena, "%s: %s.", whole, words_list(arena, parts, count));
}
