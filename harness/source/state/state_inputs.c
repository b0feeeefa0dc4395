/* The inputs add up until the machine has nothing left to do but wait. */
#include "state_inputs.h"

#include "harness/vtime/tracer/machine.h"

#if TRACER
#include <sys/syscall.h>

#include "fnv.h"

struct node_inputs {
	struct state_inputs inputs;
	size_t turn;        /* its number. A turn that a sync has interrupted goes on under the same one */
	size_t incarnation; /* of the node */
};

/* The message that has just arrived does not count. If no thread waits for more, a lock may hold up the reader. */
static bool
is_busy(struct machine *m, bool is_arrival)
{
	const char *end =
	    m->streams.input.length > 0 ? memchr(m->streams.input.bytes, '\n', m->streams.input.length) : NULL;
	const size_t first = end != NULL ? (size_t)(end + 1 - m->streams.input.bytes) : 0;
	bool awaits_input = false, is_locked = false;
	const struct thread *t;

	if (m->streams.input.length > (is_arrival ? first : 0) || streams_unread(m) > 0)
		return true;
	TAILQ_FOREACH (t, &m->threads, link) {
		if (t->state == THREAD_READY || t->state == THREAD_PREEMPTED)
			return true;
		if (t->state == THREAD_HELD && t->hold.yields)
			return true;
		awaits_input |= t->state == THREAD_HELD && t->hold.awaits_input;
		is_locked |= t->state == THREAD_HELD && t->call == SYS_futex && !t->hold.timed;
	}
	return is_locked && !awaits_input;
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
	n->inputs.goes_on = n->incarnation == incarnation && is_busy(m, turn->is_arrival);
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
