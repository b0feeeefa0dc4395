/* A reading after each line tells which one has made a change. That has a budget, but the result of a step has none. */
#include "c_watch.h"

#if TRACER
#include <sys/syscall.h>
#include <sys/uio.h>

#include <stdlib.h>

#include "c_reader.h"
#include "c_runtime.h"
#include "c_symbols.h"
#include "fnv.h"
#include "harness/source/calls.h"
#include "harness/value/bisect.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "state_steps.h"

/* In the items of struct state_reading. */
#define STEP_WORK   40000   /* after so many, the lines of a step get no more readings */
#define LINES_WORK  2000000 /* nor those of any step */
#define REPLAY_WORK 6000000 /* after so many there are no readings at all */
#define PAGE_WORK   8

/* What eddy knows of a compiled program. */
struct layout {
	struct c_type *globals;  /* NULL: it has not asked yet */
	struct c_variable state; /* without a type as long as it has not asked */
	uint64_t state_pointer;  /* as c_symbols_own_runtime() returns it */
	size_t work;
};

struct watched {
	struct image *image; /* NULL: none of the node's code has run */
	pid_t pid;
	uint64_t node;   /* the address of its struct node; 0: unknown */
	size_t work;     /* in this step */
	uint64_t digest; /* of its last reading */
	bool is_behind;  /* more than one line has run since then */
};

static struct watched *
watched_of(struct execution *x, int node)
{
	return execution_object(x, fnv_text((uint64_t)node, "watched in C"), sizeof(struct watched));
}

static struct layout *
layout_of(struct image *image)
{
	return execution_object(image->execution, fnv_text((uintptr_t)image, "layout"), sizeof(struct layout));
}

/* The thread that has last run may have ended since, so this asks for its process. */
static bool
read_page(const void *pid, uint64_t address, void *page)
{
	const struct iovec local = {page, C_MEMORY_PAGE}, remote = {(void *)(uintptr_t)address, C_MEMORY_PAGE};

	return syscall(SYS_process_vm_readv, *(const pid_t *)pid, &local, 1, &remote, 1, 0) == C_MEMORY_PAGE;
}

/* Asks what it does not know yet, and returns the state with its address. Its type is NULL if the node has none. */
static struct c_variable
find_state(struct layout *layout, const struct watched *w, struct c_memory *memory)
{
	const struct c_runtime runtime = c_runtime_find(memory, w->node);
	struct c_variable state;

	if (layout->globals == NULL) {
		layout->globals = c_symbols_globals(w->image);
		if (w->node == 0)
			layout->state_pointer = c_symbols_own_runtime(w->image, layout->globals, &layout->state);
	}
	if (runtime.size != 0 && layout->state.type == NULL)
		layout->state = c_symbols_state(w->image, runtime.program, runtime.size);
	state = layout->state;
	state.address = layout->state_pointer != 0 ? c_memory_word(memory, layout->state_pointer) : runtime.state;
	return state;
}

/* Returns NULL if the process is gone, or eddy has read too much. */
static struct state_reading *
read_variables(struct watched *w)
{
	struct layout *layout = layout_of(w->image);
	struct c_memory memory = {.read_page = read_page, .arg = &w->pid};
	struct state_reading *reading = NULL;

	if (layout->work < REPLAY_WORK && c_memory_read(&memory, w->image->addresses[0], &(char){0}, 1) &&
	    (w->node == 0 || c_runtime_find(&memory, w->node).program != 0)) {
		const struct c_variable state = find_state(layout, w, &memory);

		reading = c_reader_read(&memory, state.type != NULL ? &state : NULL, layout->globals, w->node);
		reading->extent = w->node != 0 || layout->state_pointer != 0 ? READING_RUNTIME : READING_GLOBALS;
		reading->work += PAGE_WORK * memory.pages.count;
		w->work += reading->work;
		layout->work += reading->work;
	}
	c_memory_free(&memory);
	return reading;
}

/* Returns the stack of the node's line that has just run, or an empty one if that is not certain. */
static struct code_stack
last_stack(struct execution *x, const struct watched *w, int node)
{
	const struct code_step *last = x->step_count > 0 ? &x->steps[x->step_count] : NULL;

	if (w->is_behind || w->image->is_optimised || last == NULL || last->strand->node != node ||
	    last->turn.number != x->nodes[node].turn.number || last->end == last->first || !last->turn.is_watched)
		return (struct code_stack){0};
	return calls_at_last_visit(x);
}

static void
take_reading(struct execution *x, struct watched *w, int node)
{
	struct state_reading *reading = read_variables(w);
	struct code_stack stack = {0};

	if (reading == NULL) {
		state_steps_abandon(x, node);
		return;
	}
	if (reading->variables->digest != w->digest)
		stack = last_stack(x, w, node);
	w->digest = reading->variables->digest;
	w->is_behind = false;
	state_steps_see(x, node, reading, &stack);
}

/* A step needs a first reading of its own, unless the last one `is_fresh`. */
static void
begin_step(struct execution *x, struct watched *w, int node, const struct trace_message *after, bool is_fresh)
{
	state_steps_abandon(x, node);
	if (!is_fresh)
		state_steps_lose(x, node);
	state_steps_begin(x, node, after);
	w->work = 0;
	w->is_behind = false;
	if (!is_fresh)
		take_reading(x, w, node);
}

void
c_watch_begin(struct execution *x, int node)
{
	struct watched *w = watched_of(x, node);

	if (w->image != NULL && w->image->uses_runtime)
		state_steps_abandon(x, node); /* the runtime will begin its own */
	else if (w->image != NULL)
		begin_step(x, w, node, x->nodes[node].turn.after, false);
}

/* A node that is slow may read several messages in one turn. So the line tells which one it is. */
static const struct trace_message *
message_at(struct execution *x, const struct thread *t, int node)
{
	const struct trace *trace = x->trace;
	char text[32] = "";
	int64_t id;
	size_t i;

	if (t->args[2] < sizeof(text) || !thread_read(t, t->args[1], text, sizeof(text) - 1) ||
	    !image_begins(text, "{\"id\":"))
		return x->nodes[node].turn.after;
	id = strtoll(text + strlen("{\"id\":"), NULL, 10);
	BISECT(i, 0, trace->message_count, trace->messages[i].id >= id);
	return i < trace->message_count && trace->messages[i].id == id ? &trace->messages[i] : NULL;
}

void
c_watch_runtime(struct image *image, const struct thread *t, int node, bool receives)
{
	struct execution *x = image->execution;
	struct watched *w = watched_of(x, node);
	bool is_fresh;

	if (!c_symbols_is_c(image))
		return;
	c_watch_settle(x, node);
	is_fresh = state_steps_is_open(x, node) && w->node == t->args[0] && !x->nodes[node].turn.is_start;
	state_steps_end(x, node);
	*w = (struct watched){.image = image, .pid = t->tracee->pid, .node = t->args[0], .digest = w->digest};
	begin_step(x, w, node, receives ? message_at(x, t, node) : NULL, is_fresh);
}

void
c_watch_line(struct image *image, const struct thread *t, int node, bool has_seen_all)
{
	struct execution *x = image->execution;
	struct watched *w = watched_of(x, node);

	if (!image->uses_runtime && (w->image != image || w->pid != t->tracee->pid) && c_symbols_is_c(image)) {
		*w = (struct watched){.image = image, .pid = t->tracee->pid};
		begin_step(x, w, node, x->nodes[node].turn.after, false);
	}
	w->is_behind |= !has_seen_all;
	if (w->image != image || !state_steps_is_open(x, node))
		return;
	if (image->is_optimised || x->nodes[node].turn.is_start || w->work > STEP_WORK ||
	    layout_of(image)->work > LINES_WORK)
		w->is_behind = true;
	else
		take_reading(x, w, node);
}

void
c_watch_settle(struct execution *x, int node)
{
	struct watched *w = watched_of(x, node);

	if (w->image != NULL && state_steps_is_open(x, node))
		take_reading(x, w, node);
}

void
c_watch_end(struct execution *x, int node)
{
	if (watched_of(x, node)->image == NULL)
		return;
	c_watch_settle(x, node);
	state_steps_end(x, node);
}

void
c_watch_forget(struct execution *x, int node)
{
	*watched_of(x, node) = (struct watched){0};
}
#endif
