/* Keeps track of the breakpoints that are out in each process. */
#include "native.h"

#if TRACER
#include "array.h"
#include "fnv.h"
#include "harness/cluster/claims.h"
#include "harness/source/state/c_watch.h"
#include "harness/value/bisect.h"
#include "harness/vtime/tracer/cpu/breakpoints.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "node_limits.h"

#define NONE SIZE_MAX

/* Breakpoints are known by their indices among the image's addresses. */
struct native {
	bool is_known;
	struct image *image;
	size_t last;            /* the one that was met last; NONE: it is back */
	struct number_map hits; /* in this epoch */
	size_t epoch, turn;
	bool is_checking; /* a stand-in is calling describe() or stop(), which the run itself did not */
	size_t *out, out_count, out_capacity; /* until the next epoch that is watched */
	size_t *met, met_count, met_capacity; /* those that are needed once, until the next turn with `has_lines` */
};

/* A forked process has the breakpoints of its parent. */
static struct native *
native_of(struct execution *x, const struct thread *t, bool is_new)
{
	struct native *n = execution_object(x, fnv_text((uint64_t)t->tracee->id << 32, "native"), sizeof(*n));

	if (is_new || !n->is_known)
		*n = (struct native){.is_known = true, .image = image_of(x, t), .last = NONE};
	return n;
}

struct image *
native_image(struct execution *x, const struct thread *t)
{
	struct image *image = native_of(x, t, false)->image;

	return image != NULL && image->code != NULL ? image : NULL;
}

/* Returns the first breakpoint at this address or behind it. */
static size_t
find(const struct image *image, uint64_t address)
{
	size_t i;

	BISECT(i, 0, image->count, image->addresses[i] >= address);
	return i;
}

/* ---- all breakpoints -------------------------------------------------------------- */

static void
patch_all(struct image *image, const struct thread *t, bool with_traps)
{
	const uint64_t first = image->addresses[0];
	const size_t length = image->addresses[image->count - 1] - first + cpu.trap.length;
	char *text = memory_alloc(length);

	if (thread_read(t, first, text, length)) {
		if (image->code == NULL) {
			image->code = memory_zero(image->count * sizeof(*image->code));
			for (size_t i = 0; i < image->count; i++)
				memcpy(&image->code[i], text + (image->addresses[i] - first), cpu.trap.length);
		}
		for (size_t i = 0; i < image->count; i++)
			memcpy(text + (image->addresses[i] - first), with_traps ? &cpu.trap.bytes : &image->code[i],
			    cpu.trap.length);
		thread_patch(t, first, text, length);
	}
	free(text);
}

struct image *
native_begin(struct execution *x, const struct thread *t)
{
	struct image *image = native_of(x, t, true)->image;

	if (image != NULL && image->count > 0)
		patch_all(image, t, true);
	return image;
}

void
native_end(struct execution *x, const struct thread *t)
{
	patch_all(native_image(x, t), t, false);
	native_of(x, t, false)->image = NULL;
}

void
native_hide(struct execution *x, const struct thread *t, uint64_t address, void *code, size_t length)
{
	const struct image *image = native_image(x, t);

	if (image == NULL)
		return;
	for (size_t i = find(image, address);
	     i < image->count && image->addresses[i] + cpu.trap.length <= address + length; i++)
		memcpy((char *)code + (image->addresses[i] - address), &image->code[i], cpu.trap.length);
}

/* ---- one of them ------------------------------------------------------------------ */

static void
put_back(const struct native *n, const struct thread *t, size_t i)
{
	thread_patch(t, n->image->addresses[i], &cpu.trap.bytes, cpu.trap.length);
}

static void
leave_last(struct native *n, const struct thread *t, bool is_watched)
{
	if (n->last == NONE)
		return;
	if (is_watched && ++*number_map_add(&n->hits, n->last, 0) < EXECUTION_REPEATS) {
		put_back(n, t, n->last);
	} else {
		ARRAY_GROW(n->out, n->out_count, n->out_capacity);
		n->out[n->out_count++] = n->last;
	}
	n->last = NONE;
}

void
native_prepare(struct execution *x, const struct thread *t, int node)
{
	const struct code_turn *turn = &x->nodes[node].turn;
	struct native *n = native_of(x, t, false);

	if (n->image == NULL || !turn->is_watched || n->epoch == x->epoch)
		return;
	if (n->turn != turn->number)
		leave_last(n, t, false);
	while (n->out_count > 0)
		put_back(n, t, n->out[--n->out_count]);
	while (turn->has_lines && n->met_count > 0)
		put_back(n, t, n->met[--n->met_count]);
	number_map_free(&n->hits);
	n->epoch = x->epoch;
	n->turn = turn->number;
}

static struct strand *
strand_of(struct image *image, const struct thread *t, int node)
{
	return execution_strand(image->execution, node,
	    image->language->strand != NULL ? image->language->strand(image, t) : (uint64_t)t->id);
}

void
native_print(struct image *image, const struct thread *t, int node, const char *bytes, size_t length)
{
	const struct code_stack stack =
	    image->language->stack != NULL ? image->language->stack(image, t) : image_unwind(image, t, false);

	execution_print(image->execution, strand_of(image, t, node), &stack, bytes, length);
}

/* The thread has called send_observed(). */
static void
note_hook(struct image *image, const struct thread *t, int node)
{
	const size_t length = t->args[1] <= NODE_LINE_MAX ? t->args[1] : 0;
	char *line = memory_alloc(length + 1);

	if (thread_read(t, t->args[0], line, length))
		native_print(image, t, node, line, length);
	free(line);
}

void
native_claim(struct image *image, const struct thread *t, int node, const char *text)
{
	const struct code_stack stack =
	    image->language->stack != NULL ? image->language->stack(image, t) : image_unwind(image, t, false);

	execution_claim(image->execution, strand_of(image, t, node), &stack, text);
}

/* A linked node writes nothing to stderr. So the format of node_log() stands for the claim. */
static void
note_log(struct image *image, const struct thread *t, int node)
{
	char format[32] = "";

	if (thread_read(t, t->args[2], format, sizeof(format) - 1) && claims_find_claim(format, strlen(format)) != NULL)
		native_claim(image, t, node, format);
}

static void
note_address(struct native *n, const struct thread *t, int node, uint64_t address)
{
	struct image *image = n->image;
	struct code_line *line;

	if (address == image->hook) {
		note_hook(image, t, node);
	} else if (address == image->queue_hook) {
		execution_queue(image->execution, node);
	} else if (address == image->defer_hook) {
		const struct code_stack stack = image_unwind(image, t, false);

		execution_defer(image->execution, strand_of(image, t, node), &stack);
	} else if (address == image->turn_hook || address == image->receive_hook) {
		image->execution->nodes[node].is_dispatching = address == image->receive_hook;
		image->uses_runtime = true;
		n->is_checking = false;
		if (image->execution->detail == WATCH_ALL)
			c_watch_runtime(image, t, node, address == image->receive_hook);
	} else if (address == image->early_hook) {
		c_watch_early(image, node);
	} else if (address == image->log_hook) {
		note_log(image, t, node);
	} else if (address == image->free_hook || address == image->describe_hook) {
		c_watch_end(image->execution, node);
		n->is_checking = image->execution->is_stand_in;
	} else if (!n->is_checking && (line = image_line(image, address)) != NULL) {
		if (image->execution->detail == WATCH_ALL)
			c_watch_line(image, t, node, line, n->out_count == 0);
		execution_visit(image->execution, strand_of(image, t, node), line, NULL);
	}
}

/* Returns whether a breakpoint stays out once it has been met. Linked nodes share theirs, and each has its start. */
static bool
is_needed_once(struct image *image, const struct code_turn *turn, uint64_t address)
{
	if (image->execution->detail != WATCH_SENDS || address == image->hook || address == image->send_hook)
		return false;
	if (turn->has_lines && turn->is_watched)
		return false;
	return turn->time_ns > 0 || (turn->is_start && turn->is_watched);
}

bool
native_trapped(struct execution *x, const struct thread *stopped, int node)
{
	const bool is_watched = x->nodes[node].turn.is_watched;
	struct native *n = native_of(x, stopped, false);
	struct image *image = native_image(x, stopped);
	struct thread t = *stopped; /* the scheduler's copy of the registers must stay */
	uint64_t address;
	size_t i;

	if (image == NULL || breakpoints_cause(&t) != CAUSE_PROGRAM || !thread_load(&t))
		return false;
	cpu_rewind_trap(&t.regs);
	address = thread_get(&t, CPU_PC);
	if ((i = find(image, address)) == image->count || image->addresses[i] != address ||
	    image->code[i] == cpu.trap.bytes)
		return false;
	cpu_store(t.tid, &t.regs, -1);
	leave_last(n, &t, is_watched);
	thread_patch(&t, address, &image->code[i], cpu.trap.length);
	if (is_needed_once(image, &x->nodes[node].turn, address)) {
		ARRAY_GROW(n->met, n->met_count, n->met_capacity);
		n->met[n->met_count++] = i;
	} else {
		n->last = i;
	}
	if (is_watched || n->last == NONE)
		note_address(n, &t, node, address);
	return true;
}

/* A runtime with stacks of its own turns the signal into a panic, and prints those itself. */
void
native_note_end(struct execution *x, const struct thread *stopped, int node, bool is_exit)
{
	struct image *image = native_image(x, stopped);
	struct thread t = *stopped;
	struct code_stack stack;

	if (image == NULL || image->language->stack != NULL || !thread_load(&t))
		return;
	c_watch_end(x, node);
	stack = image_unwind(image, &t, !is_exit);
	(is_exit ? execution_exit : execution_crash)(x, strand_of(image, &t, node), &stack);
}

void
native_note_waits(struct execution *x, const struct thread *stopped, int node)
{
	struct image *image = native_image(x, stopped);
	struct thread t = *stopped;

	if (image == NULL || !thread_load(&t))
		return;
	if (image->language->note_waits == NULL)
		strand_of(image, &t, node)->wait = image_unwind(image, &t, false);
	else if (t.tid == t.tracee->pid)
		image->language->note_waits(image, &t, node);
}
#endif
