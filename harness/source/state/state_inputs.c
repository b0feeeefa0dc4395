/* The inputs add up until the machine has nothing left to do but wait. */
#include "state_inputs.h"

#include "harness/vtime/tracer/machine.h"

#if TRACER
#include "fnv.h"

struct node_inputs {
	struct state_inputs inputs;
	size_t turn;        /* its number. A turn that a sync has interrupted goes on under the same one */
	size_t incarnation; /* of the node */
	bool has_awaited_input;
};

/*
 * The message that has just arrived does not count. A program that usually waits for input, but does not now, is in the
 * middle of its work: it sleeps, or waits for a lock.
 */
static bool
is_busy(struct node_inputs *n, struct machine *m, bool is_arrival)
{
	const struct buffer *input = &m->streams.input;
	const char *end = input->length > 0 ? memchr(input->bytes, '\n', input->length) : NULL;
	const size_t arriving = is_arrival && end != NULL ? (size_t)(end + 1 - input->bytes) : 0;
	bool awaits_input = false, has_work = input->length > arriving || streams_unread(m) > 0;
	const struct thread *t;

	TAILQ_FOREACH (t, &m->threads, link) {
		has_work |= t->state == THREAD_READY || t->state == THREAD_PREEMPTED ||
			    (t->state == THREAD_HELD && t->hold.yields);
		awaits_input |= t->state == THREAD_HELD && t->hold.awaits_input;
	}
	n->has_awaited_input |= awaits_input;
	return has_work || (n->has_awaited_input && !awaits_input);
}

/* A cooperative program keeps its timers itself, and has told when the next one is due. */
static bool
has_due_timer(const struct machine *m)
{
	const struct thread *t;

	if (m->guest->node.options->cooperative)
		return m->guest->due <= guest_monotonic(m->guest);
	TAILQ_FOREACH (t, &m->threads, link)
		if (t->state == THREAD_HELD && t->hold.timed && !t->hold.yields && t->hold.deadline <= m->now)
			return true;
	return false;
}

static void
add_message(struct state_inputs *inputs, const struct trace_message *m)
{
	if (inputs->count == STATE_INPUTS_MAX) {
		memmove(inputs->messages, inputs->messages + 1, --inputs->count * sizeof(struct trace_message *));
		inputs->more++;
	}
	inputs->messages[inputs->count++] = m;
}

struct state_inputs
state_inputs_of_turn(struct execution *x, int node, struct machine *m)
{
	struct node_inputs *n = execution_object(x, fnv_text((uint64_t)node, "inputs"), sizeof(*n));
	const struct code_turn *turn = &x->nodes[node].turn;
	const size_t incarnation = (size_t)m->guest->server.incarnation;
	bool had_timer;

	if (n->turn == turn->number) {
		n->inputs.goes_on = true;
		return n->inputs;
	}
	n->inputs.goes_on = n->incarnation == incarnation && is_busy(n, m, turn->is_arrival);
	if (!n->inputs.goes_on)
		n->inputs = (struct state_inputs){0};
	n->turn = turn->number;
	n->incarnation = incarnation;
	had_timer = n->inputs.has_timer;
	if (turn->is_arrival)
		add_message(&n->inputs, turn->after);
	n->inputs.has_timer |= has_due_timer(m) || n->inputs.count == 0;
	n->inputs.goes_on &= !turn->is_arrival && n->inputs.has_timer == had_timer;
	return n->inputs;
}
#endif
