/* A reading after each line tells which one has made a change. That has a budget, but the result of a step has none. */
#include "c_watch.h"

#if TRACER
#include <sys/syscall.h>
#include <sys/uio.h>

#include <inttypes.h>
#include <stdlib.h>

#include "array.h"
#include "c_reader.h"
#include "c_runtime.h"
#include "c_symbols.h"
#include "common/checked/checked_journal.h"
#include "fnv.h"
#include "harness/value/bisect.h"
#include "harness/value/digest.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "state_limits.h"
#include "state_steps.h"

/* In the items of struct state_reading. */
#define STEP_WORK   40000   /* after so many, the lines of a step get no more readings */
#define LINES_WORK  2000000 /* nor those of any step */
#define REPLAY_WORK 6000000 /* after so many there are no readings at all */
#define PAGE_WORK   8

#define CALLS_BYTES 65536 /* a line that lies deeper below a frame is taken to be on the stack of another task */

#define EARLY_MAX                                                                                           \
	(EXECUTION_REPEATS - 1) /* the steps of more are not shown, since eddy would not see them all begin \
				 */

/* What eddy knows of a compiled program. */
struct layout {
	struct c_type *globals;  /* NULL: it has not asked yet */
	struct c_variable state; /* without a type as long as it has not asked */
	uint64_t state_pointer;  /* as c_symbols_own_runtime() returns it */
	bool is_optimised;
	size_t work;
};

struct watched {
	struct image *image; /* NULL: none of the node's code has run */
	pid_t pid, thread;   /* the thread that has last run */
	uint64_t node;       /* the address of its struct node; 0: unknown */
	struct constant {
		uint64_t start, end;
	} * constants; /* the parts of files that its process has mapped, and cannot write */
	size_t constant_count, constant_capacity;
	struct number_map lines; /* the latest one that each call has begun, by its function and its frame pointer */
	uint64_t stack_pointer;  /* at the latest line */
	uint64_t digest;         /* of the latest reading */
	bool has_started;        /* the runtime was past init at the last reading */
	bool is_starting;        /* the present step is that of init */
	const struct trace_message *early[EARLY_MAX]; /* those of peers that the runtime keeps until after init */
	size_t early_count, early_next;
	size_t gaps;    /* as in its last turn that was watched */
	size_t work;    /* in this step */
	bool is_behind; /* more than one line has run since its last reading */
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

/* Linked nodes share one. */
static struct c_heap *
heap_of(struct execution *x, pid_t pid)
{
	return execution_object(x, fnv_text((uint64_t)pid << 32, "heap"), sizeof(struct c_heap));
}

/* The thread that has last run may have ended since, so this asks for its process. */
static bool
read_page(const void *watched, uint64_t address, void *page)
{
	const struct watched *w = watched;
	const struct iovec local = {page, C_MEMORY_PAGE}, remote = {(void *)(uintptr_t)address, C_MEMORY_PAGE};

	return syscall(SYS_process_vm_readv, w->pid, &local, 1, &remote, 1, 0) == C_MEMORY_PAGE;
}

static bool
is_constant(const void *watched, uint64_t address)
{
	const struct watched *w = watched;
	size_t i;

	BISECT(i, 0, w->constant_count, w->constants[i].end > address);
	return i < w->constant_count && w->constants[i].start <= address;
}

static void
forget(struct watched *w)
{
	free(w->constants);
	number_map_free(&w->lines);
	*w = (struct watched){0};
}

/* Begins to watch the process of a thread. */
static void
adopt(struct watched *w, struct image *image, const struct thread *t)
{
	char *maps = thread_proc(t, "maps"), *rest = maps;
	struct layout *layout = layout_of(image);

	forget(w);
	w->image = image;
	w->pid = t->tracee->pid;
	if (layout->globals == NULL)
		layout->is_optimised = c_symbols_is_optimised(image);
	for (char *line; (line = strsep(&rest, "\n")) != NULL;) {
		struct constant range = {.start = strtoull(line, &line, 16)};

		range.end = *line == '-' ? strtoull(line + 1, &line, 16) : 0;
		if (!image_begins(line, " r-") || strchr(line, '/') == NULL)
			continue;
		ARRAY_GROW(w->constants, w->constant_count, w->constant_capacity);
		w->constants[w->constant_count++] = range;
	}
	free(maps);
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

static void
note_limits(const struct watched *w, const struct layout *layout)
{
	struct execution *x = w->image->execution;

	if (layout->state.type != NULL && layout->state.type->kind == C_UNKNOWN)
		state_limits_note(x, LIMIT_STATE_TYPE, NULL);
	if (layout->work >= REPLAY_WORK)
		state_limits_note(x, LIMIT_WORK, NULL);
	if (layout->is_optimised)
		state_limits_note(x, LIMIT_OPTIMISED, NULL);
}

/* Returns NULL if the process is gone, or eddy has read too much. */
static struct state_reading *
read_variables(struct watched *w)
{
	struct layout *layout = layout_of(w->image);
	struct c_memory memory = {.read_page = read_page, .is_constant = is_constant, .arg = w};
	struct state_reading *reading = NULL;

	if (layout->work < REPLAY_WORK && c_memory_read(&memory, w->image->addresses[0], &(char){0}, 1) &&
	    (w->node == 0 || c_runtime_find(&memory, w->node).program != 0)) {
		const struct c_variable state = find_state(layout, w, &memory);

		reading = c_reader_read(&(struct c_program_state){
		    &memory, heap_of(w->image->execution, w->pid), state, layout->globals, w->node});
		w->has_started = w->node != 0 && !c_runtime_find(&memory, w->node).awaits_init;
		reading->extent = w->node != 0 || layout->state_pointer != 0 ? READING_RUNTIME : READING_GLOBALS;
		reading->work += PAGE_WORK * memory.pages.count;
		w->work += reading->work;
		layout->work += reading->work;
		note_limits(w, layout);
	}
	c_memory_free(&memory);
	return reading;
}

/*
 * Returns the lines that have been running since the last breakpoint, or none. In `total = sum(log)` the write follows
 * the last line of sum(), so the innermost one is the `earlier` line of the thread's present call. That may be NULL.
 */
static struct code_stack
running_lines(const struct watched *w, const struct thread *t, struct code_line *earlier)
{
	const bool enters = *image_ask(w->image, "entry %" PRIu64, thread_get(t, CPU_PC)) != '\0';
	const struct code_stack now = image_unwind(w->image, t, false);
	struct code_stack stack = {0};

	if (thread_get(t, CPU_FRAME) - w->stack_pointer > CALLS_BYTES || (!enters && earlier == NULL))
		return stack;
	for (size_t i = enters; i < now.count; i++)
		execution_push(&stack, i == 0 ? earlier : now.frames[i]);
	stack.in_callback = now.in_callback > 0 ? now.in_callback - enters : 0;
	return stack;
}

/* The thread stands at a line, or is NULL. */
static void
take_reading(struct execution *x, struct watched *w, int node, const struct thread *t, struct code_line *earlier)
{
	struct code_stack stack = {0};
	struct state_reading *reading = read_variables(w);

	if (reading == NULL) {
		state_steps_abandon(x, node);
		state_steps_lose(x, node);
		return;
	}
	if (t != NULL && !w->is_behind && reading->digest != w->digest)
		stack = running_lines(w, t, earlier);
	w->digest = reading->digest;
	state_steps_see(x, node, reading, &stack);
	w->is_behind = false;
}

/* A step needs a first reading of its own, unless the last one `is_fresh`. */
static void
begin_step(struct execution *x, struct watched *w, int node, bool is_fresh)
{
	if (!is_fresh)
		state_steps_lose(x, node);
	state_steps_reopen(x, node);
	w->work = 0;
	w->is_behind = false;
	w->is_starting = x->nodes[node].turn.is_start;
	if (!is_fresh)
		take_reading(x, w, node, NULL, NULL);
}

void
c_watch_executed(struct image *image, struct thread *t)
{
	struct c_heap *heap = heap_of(image->execution, t->tracee->pid);

	c_heap_free(heap);
	if ((heap->journal = image->journal) != 0)
		thread_write(
		    t, heap->journal + offsetof(struct checked_journal, is_wanted), &(bool){true}, sizeof(bool));
}

void
c_watch_begin(struct execution *x, int node)
{
	struct watched *w = watched_of(x, node);

	if (x->nodes[node].turn.gaps != w->gaps)
		number_map_free(&w->lines);
	w->gaps = x->nodes[node].turn.gaps;
	if (w->image != NULL && w->image->uses_runtime)
		state_steps_abandon(x, node); /* the runtime will begin its own */
	else if (w->image != NULL)
		begin_step(x, w, node, false);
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

/*
 * Only the runtime tells that a linked node is a new incarnation. Returns whether the node waits for init, and this is
 * no message of a client. So it runs none of the user's code now.
 */
static bool
note_early(struct execution *x, struct watched *w, int node, const struct trace_message *m)
{
	struct c_memory memory = {.read_page = read_page, .arg = w};
	const struct c_runtime runtime = c_runtime_find(&memory, w->node);
	const bool is_client = m != NULL && trace_is_client(x->trace, m->src);

	c_memory_free(&memory);
	if (!runtime.awaits_init)
		return false;
	if (w->has_started)
		state_steps_kill(x, node);
	if (w->has_started || runtime.early_count != w->early_count)
		w->early_count = w->early_next = 0;
	w->has_started = false;
	if (m != NULL && !is_client && w->early_count < EARLY_MAX && runtime.early_count == w->early_count)
		w->early[w->early_count++] = m;
	return !is_client;
}

void
c_watch_early(struct image *image, int node)
{
	struct execution *x = image->execution;
	struct watched *w = watched_of(x, node);

	if (w->image != image)
		return;
	c_watch_settle(x, node);
	state_steps_end(x, node);
	if (w->early_next == w->early_count) {
		state_steps_lose(x, node);
		return;
	}
	state_steps_begin(
	    x, node, &(struct state_inputs){.messages = {w->early[w->early_next++]}, .count = 1, .has_waited = true});
	begin_step(x, w, node, true);
	w->is_starting = false;
}

void
c_watch_runtime(struct image *image, const struct thread *t, int node, bool receives)
{
	struct execution *x = image->execution;
	struct watched *w = watched_of(x, node);
	struct state_inputs inputs = {.has_timer = !receives};
	bool is_fresh;

	if (!c_symbols_is_c(image))
		return;
	c_watch_settle(x, node);
	is_fresh = state_steps_is_open(x, node) && w->node == t->args[0] && !x->nodes[node].turn.is_start;
	state_steps_end(x, node);
	if (w->image != image || w->pid != t->tracee->pid)
		adopt(w, image, t);
	w->node = t->args[0];
	if (receives && (inputs.messages[0] = message_at(x, t, node)) != NULL)
		inputs.count = 1;
	if (note_early(x, w, node, inputs.messages[0]))
		return;
	state_steps_begin(x, node, &inputs);
	begin_step(x, w, node, is_fresh);
}

void
c_watch_resume(struct execution *x, const struct thread *t, int node)
{
	struct watched *w = watched_of(x, node);

	w->is_behind |= w->thread != t->tid && w->thread != 0;
	w->thread = t->tid;
}

void
c_watch_line(struct image *image, const struct thread *t, int node, struct code_line *line, bool has_seen_all)
{
	struct execution *x = image->execution;
	struct watched *w = watched_of(x, node);
	const struct layout *layout = layout_of(image);
	struct code_line *earlier;
	int64_t *latest;

	if (w->image == NULL && !c_symbols_is_c(image))
		state_limits_note(x, LIMIT_LANGUAGE, NULL);
	if (!image->uses_runtime && (w->image != image || w->pid != t->tracee->pid) && c_symbols_is_c(image)) {
		adopt(w, image, t);
		w->thread = t->tid;
		begin_step(x, w, node, false);
	}
	if (w->image != image)
		return;
	if (!has_seen_all)
		number_map_free(&w->lines);
	latest =
	    number_map_add(&w->lines, digest_number(fnv_mix((uintptr_t)line->function), thread_get(t, CPU_FRAME)), 0);
	earlier = (struct code_line *)(intptr_t)*latest;
	*latest = (int64_t)(intptr_t)line;
	if (!state_steps_is_open(x, node) || layout->is_optimised || !has_seen_all || w->is_starting ||
	    w->work > STEP_WORK || layout->work > LINES_WORK)
		w->is_behind = true;
	else
		take_reading(x, w, node, t, earlier);
	w->stack_pointer = thread_get(t, CPU_STACK);
}

void
c_watch_settle(struct execution *x, int node)
{
	struct watched *w = watched_of(x, node);

	if (w->image != NULL && state_steps_is_open(x, node))
		take_reading(x, w, node, NULL, NULL);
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
	struct watched *w = watched_of(x, node);

	c_heap_free(heap_of(x, w->pid));
	forget(w);
}
#endif
