/*
 * Walks through the events once forwards and once backwards. Each node has a distance as well. A near message lowers
 * it, each further event at the node raises it, and each message there takes it on. A recorded cause, the request of
 * a reply, and the lost message that a retry repeats are one step away, however much lies between.
 */
#include "distance.h"

#include <sys/param.h>

#include "harness/value/digest.h"

#define NODE_STEP     2  /* from one event at a node to the next */
#define ORIGIN        4  /* the distance of an origin that is no witness */
#define UNLINKED_STEP 32 /* from one operation to the next, where no messages link them */

struct walk {
	const struct transcript *t;
	const struct fold *folds;
	int64_t *messages;       /* their distances */
	struct number_map nodes; /* theirs, at the present event */
	struct number_map lost;  /* those of the lost messages so far, by their links and contents */
	int64_t elsewhere;       /* that of the nodes that are not in the map yet */
};

static void
lower(int64_t *distance, int64_t to)
{
	*distance = MIN(*distance, to);
}

static int64_t *
distance_of(const struct walk *w, const struct trace_message *m)
{
	return &w->messages[m - w->t->trace->messages];
}

/* Each key of a service counts as a node of its own. */
static int64_t *
node_distance(struct walk *w, int endpoint, const struct trace_message *m)
{
	const struct trace_message *request = transcript_entry(w->t, m)->request;
	const struct value *key = value_get((request != NULL ? request : m)->body, "key");
	const bool has_keys = key != NULL && w->t->trace->endpoints[endpoint].kind == ENDPOINT_SERVICE;

	return number_map_add(&w->nodes,
	    has_keys ? digest_number(value_hash(key), (uint64_t)endpoint) : (uint64_t)endpoint, w->elsewhere);
}

static void
follow(const struct walk *w, const struct trace_message *earlier, const struct trace_message *later, bool forwards)
{
	if (earlier != NULL)
		lower(distance_of(w, forwards ? later : earlier), *distance_of(w, forwards ? earlier : later) + 1);
}

static void
follow_retry(struct walk *w, const struct trace_message *m)
{
	const uint64_t key = digest_number(trace_link(w->t->trace, m), trace_content(m));
	int64_t *lost;

	if (m->dropped == NULL && !number_map_has(&w->lost, key))
		return;
	lost = number_map_add(&w->lost, key, DISTANCE_FAR);
	lower(distance_of(w, m), *lost + 1);
	*lost = m->dropped != NULL ? MIN(*lost, *distance_of(w, m)) : DISTANCE_FAR;
}

static void
visit(struct walk *w, const struct trace_event *event, bool forwards)
{
	const struct trace_message *m = &w->t->trace->messages[event->message];
	const struct transcript_entry *entry = transcript_entry(w->t, m);
	const int endpoint = event->what == TRACE_SEND ? m->src : m->dest;
	int64_t *node;

	if (trace_is_client(w->t->trace, endpoint))
		return;
	node = node_distance(w, endpoint, m);
	if (w->folds[entry->row].repeats == 0 && entry->request == NULL)
		*node += NODE_STEP;
	lower(distance_of(w, m), *node + 1);
	if (event->what == TRACE_SEND) {
		follow(w, trace_cause(w->t->trace, m), m, forwards);
		follow(w, entry->request, m, forwards);
		if (forwards && entry->request == NULL)
			follow_retry(w, m);
	}
	/* A message passes its distance on where the walk leaves it. A request without a reply has a past, too. */
	if (event->what == (forwards ? TRACE_RECEIVE : TRACE_SEND) ||
	    (event->what == TRACE_RECEIVE && *distance_of(w, m) == 0))
		lower(node, *distance_of(w, m));
}

static void
walk_back(struct walk *w, const struct finding *finding, size_t end)
{
	const struct trace *trace = w->t->trace;
	size_t moments = finding->moment_count;

	while (end-- > 0) {
		for (; moments > 0 && finding->moments[moments - 1].time_ns >= trace->events[end].time_ns; moments--) {
			const int node = trace_endpoint(trace, finding->moments[moments - 1].node);

			*number_map_add(&w->nodes, (uint64_t)node, 0) = 0;
		}
		visit(w, &trace->events[end], false);
	}
}

/*
 * The history has no causes, so there the distance is the number of such rows up to the next origin. An operation that
 * no chain of messages links to a witness may be the very one that it should have heard of.
 */
static void
measure_history(const struct transcript *t, const bool *is_origin, int64_t end_ns, int64_t *rows)
{
	int64_t events = 0, requests = 0;

	for (size_t i = t->count; i > 0; i--) {
		if (is_origin[i])
			rows[i] = events = requests = 0;
		else if (t->rows[i].time_ns > end_ns)
			continue;
		else if (t->rows[i].message == NULL)
			rows[i] = ++events;
		else if (t->rows[i].op != NULL && rows[i] == DISTANCE_FAR)
			rows[i] = UNLINKED_STEP * ++requests;
	}
}

int64_t *
distance_of_rows(struct arena *arena, const struct transcript *t, const struct finding *finding,
    const struct fold *folds, const bool *is_witness, const bool *is_origin)
{
	const struct trace *trace = t->trace;
	const int64_t end_ns = finding_end(finding);
	int64_t *rows = arena_alloc(arena, (t->count + 1) * sizeof(*rows));
	struct walk w = {.t = t,
	    .folds = folds,
	    .messages = arena_alloc(arena, trace->message_count * sizeof(*w.messages)),
	    .elsewhere = DISTANCE_FAR};
	size_t end;

	for (size_t i = 0; i < trace->message_count; i++) {
		w.messages[i] = is_origin[t->entries[i].row] ? ORIGIN : DISTANCE_FAR;
		if (is_witness[t->entries[i].row])
			w.messages[i] = 0;
	}
	for (end = 0; end < trace->event_count && trace->events[end].time_ns <= end_ns; end++)
		visit(&w, &trace->events[end], true);
	number_map_free(&w.lost);
	number_map_free(&w.nodes);
	/* Any node may keep a stall going, also one that the witnesses never hear of. */
	if (finding->from_ns < finding->to_ns || end_ns == INT64_MAX)
		w.elsewhere = NODE_STEP;
	walk_back(&w, finding, end);
	number_map_free(&w.nodes);
	for (size_t i = 0; i <= t->count; i++)
		rows[i] = DISTANCE_FAR;
	for (size_t i = 0; i < trace->message_count; i++)
		lower(&rows[t->entries[i].row], w.messages[i]);
	measure_history(t, is_origin, end_ns, rows);
	return rows;
}
