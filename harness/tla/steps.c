/* Merges the lines of states.jsonl into the events of messages.jsonl, by their places. */
#include "steps.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>

#include "array.h"
#include "harness/run/store/state_log.h"
#include "harness/value/json_lines.h"
#include "memory.h"

#define NO_STEP SIZE_MAX

/* How far a node has come. */
struct progress {
	size_t step; /* the index of its current one, or NO_STEP */
	const struct value *last_state;
	bool restarted; /* and has reported no state since */
};

struct reader {
	struct steps *steps;
	struct progress *nodes; /* by endpoint */
	int *deliveries;        /* so far, by message */
	struct moment now;      /* the place is that of the next event */
	bool has_states;
};

/* ---- steps ---------------------------------------------------------------- */

static struct step *
begin_step(struct reader *r, int node)
{
	struct steps *steps = r->steps;
	struct progress *progress = &r->nodes[node];

	ARRAY_GROW(steps->items, steps->count, steps->capacity);
	progress->step = steps->count++;
	steps->items[progress->step] = (struct step){.node = node,
	    .began = r->now,
	    .state = progress->restarted ? NULL : progress->last_state,
	    .before = progress->last_state,
	    .restarted = progress->restarted};
	return &steps->items[progress->step];
}

static struct step *
current_step(struct reader *r, int node)
{
	size_t index = r->nodes[node].step;

	return index != NO_STEP ? &r->steps->items[index] : begin_step(r, node);
}

/* Returns whether a kill has kept a step from showing any effect to others. */
static bool
is_hidden(const struct step *step)
{
	return step->interrupted && step->sent_count == 0;
}

/* A node that wakes up and is killed may have stored something that only its next incarnation shows. */
static bool
is_idle(const struct step *step)
{
	return step->received == NULL && step->sent_count == 0 && !step->has_reported &&
	       !(step->interrupted && step->state != NULL);
}

static void
drop_idle_steps(struct steps *steps)
{
	size_t kept = 0;

	for (size_t i = 0; i < steps->count; i++)
		if (!is_idle(&steps->items[i]))
			steps->items[kept++] = steps->items[i];
	steps->count = kept;
}

/* A node reports its state at the end of a step. Without a report, the trace may be cut in the middle of it. */
static void
end_run(struct reader *r)
{
	for (int node = 0; (size_t)node < r->steps->trace.endpoint_count; node++) {
		struct step *step;

		if (r->nodes[node].step == NO_STEP)
			continue;
		step = current_step(r, node);
		if (!step->has_reported && r->steps->is_cut)
			step->interrupted = true;
		if (is_hidden(step))
			*step = (struct step){0};
	}
	drop_idle_steps(r->steps);
}

/* ---- messages -------------------------------------------------------------- */

static bool
is_node(const struct trace *trace, int endpoint)
{
	return endpoint != -1 && trace->endpoints[endpoint].kind == ENDPOINT_NODE;
}

static void
take_event(struct reader *r, const struct trace_event *event)
{
	const struct trace *trace = &r->steps->trace;
	const struct trace_message *m = &trace->messages[event->message];
	struct step *step;

	r->now.time = event->time_ns;
	if (event->what == TRACE_RECEIVE && is_node(trace, m->dest)) {
		step = begin_step(r, m->dest);
		step->received = m;
		step->copies_left = m->copies - ++r->deliveries[event->message];
	} else if (event->what == TRACE_SEND && is_node(trace, m->src)) {
		step = current_step(r, m->src);
		ARRAY_GROW(step->sent, step->sent_count, step->sent_capacity);
		step->sent[step->sent_count++] = m;
	}
}

static void
take_events_before(struct reader *r, size_t place)
{
	const struct trace *trace = &r->steps->trace;

	for (; r->now.place < place && r->now.place < trace->event_count; r->now.place++)
		take_event(r, &trace->events[r->now.place]);
}

/* ---- states ---------------------------------------------------------------- */

static void
take_state(struct reader *r, int node, const struct value *state)
{
	struct step *step = current_step(r, node);

	step->state = value_copy(&r->steps->trace.arena, state);
	step->has_reported = true;
	step->reported = r->now;
	r->nodes[node].last_state = step->state;
	r->nodes[node].restarted = false;
	r->has_states = true;
}

static void
take_restart(struct reader *r, int node)
{
	if (r->nodes[node].step != NO_STEP && is_hidden(current_step(r, node))) {
		const struct step moved = *current_step(r, node);

		*current_step(r, node) = (struct step){0};
		*begin_step(r, node) = moved;
	}
	r->nodes[node].step = NO_STEP;
	r->nodes[node].restarted = true;
}

static bool
has_type(const struct value *value, enum value_type type)
{
	return value != NULL && value->type == type;
}

/* Returns what is wrong with a line, or NULL. */
static const char *
take_line(struct reader *r, const struct value *line)
{
	const struct trace *trace = &r->steps->trace;
	const struct value *type = value_get(line, "type"), *name = value_get(line, "node"),
			   *place = value_get(line, "place"), *time = value_get(line, "time"),
			   *state = value_get(line, "state");
	int node;

	if (value_is_string(type, "real-time")) {
		r->steps->is_real_time = true;
		return NULL;
	}
	if (!has_type(name, VALUE_STRING) || !has_type(place, VALUE_INT) || place->integer < 0)
		return "a line needs a node and a place";
	take_events_before(r, (size_t)place->integer);
	if (has_type(time, VALUE_INT))
		r->now.time = time->integer;
	node = trace_endpoint(trace, name->text);
	if (value_is_string(type, "gap") || (size_t)place->integer > trace->event_count)
		r->steps->is_cut = true;
	else if (!is_node(trace, node))
		return NULL; /* the run has ended before its init */
	else if (value_is_string(type, "state") && state != NULL)
		take_state(r, node, state);
	else if (value_is_string(type, "interrupt"))
		current_step(r, node)->interrupted = true;
	else if (value_is_string(type, "restart"))
		take_restart(r, node);
	else if (value_is_string(type, "wake"))
		begin_step(r, node);
	else
		return "its type is unknown";
	return NULL;
}

static const char *
take_line_until_cut(void *arg, const struct value *line, bool *stop)
{
	struct reader *r = arg;
	const char *why = take_line(r, line);

	*stop = r->steps->is_cut;
	return why;
}

static bool
read_states(struct steps *steps, FILE *file, struct buffer *error)
{
	const struct trace *trace = &steps->trace;
	struct reader r = {.steps = steps,
	    .nodes = memory_zero((trace->endpoint_count + 1) * sizeof(*r.nodes)),
	    .deliveries = memory_zero((trace->message_count + 1) * sizeof(*r.deliveries))};
	bool good;

	for (size_t e = 0; e < trace->endpoint_count; e++)
		r.nodes[e].step = NO_STEP;
	good = json_lines_read(file, NULL, take_line_until_cut, &r, error);
	if (!steps->is_cut)
		take_events_before(&r, trace->event_count);
	steps->is_cut |= trace->message_count == trace->limit;
	end_run(&r);
	r.has_states &= steps->count > 0;
	if (good && !r.has_states)
		buffer_append_string(error,
		    "no node has reported its state. Print \"@state JSON\" on stderr at the end of each handler and "
		    "timer. In a lab, call helper.show. A node in C needs .describe, and --node or --cooperative");
	free(r.nodes);
	free(r.deliveries);
	return good && r.has_states;
}

/* ---- the whole run ---------------------------------------------------------- */

static bool
read_messages(struct steps *steps, FILE *file, struct buffer *error)
{
	return trace_read(&steps->trace, file, error);
}

static bool
read_file(struct steps *steps, const char *folder, const char *name,
    bool (*read)(struct steps *, FILE *, struct buffer *), struct buffer *error)
{
	const char *path = arena_printf(&steps->trace.arena, "%s/%s", folder, name);
	FILE *file = fopen(path, "re");
	struct buffer why = {0};
	bool good = file != NULL && read(steps, file, &why);

	if (file == NULL)
		buffer_printf(
		    &why, "%s. `eddy sim --store DIR` stores a run with this file in DIR/latest", strerror(errno));
	else
		fclose(file);
	if (!good)
		buffer_printf(error, "%s: %s", path, buffer_string(&why));
	buffer_free(&why);
	return good;
}

bool
steps_read(struct steps *steps, const char *folder, struct buffer *error)
{
	return read_file(steps, folder, "messages.jsonl", read_messages, error) &&
	       read_file(steps, folder, STATE_LOG_FILE, read_states, error);
}

void
steps_free(struct steps *steps)
{
	for (size_t i = 0; i < steps->count; i++)
		free(steps->items[i].sent);
	free(steps->items);
	trace_free(&steps->trace);
	*steps = (struct steps){0};
}

void
steps_link(struct buffer *link, const struct steps *steps, int node, struct moment at)
{
	buffer_printf(
	    link, "report.html#at=%s,%" PRId64 ",%zu", trace_name(&steps->trace, node), at.time / 1000, at.place);
}
