/* Code that is not optimised has a frame pointer, which tells the calls of one function apart. */
#include "c_frames.h"

#if TRACER
#include <inttypes.h>
#include <stdlib.h>

#include "fnv.h"
#include "harness/value/digest.h"
#include "harness/vtime/tracer/processes/processes.h"

struct c_call {
	struct code_line *line;      /* the latest one that it has begun */
	struct code_line *call_line; /* NULL: a library has called it, or eddy has not seen that */
	struct c_call *caller;       /* NULL: unknown */
	bool is_entering;            /* the frame pointer is still that of its caller */
};

/* Returns whether a function begins at an address. */
static bool
is_entry(struct image *image, uint64_t address)
{
	char *answer =
	    execution_object(image->execution, digest_number(fnv_text((uintptr_t)image, "entry"), address), 1);

	if (*answer == '\0')
		*answer = *image_ask(image, "entry %" PRIu64, address) != '\0' ? 'y' : 'n';
	return *answer == 'y';
}

/* For a thread at the first instruction of a function. */
static uint64_t
return_address(const struct thread *t)
{
	uint64_t address = thread_get(t, CPU_LINK);

	if (address == thread_get(t, CPU_PC) && !thread_read(t, thread_get(t, CPU_STACK), &address, sizeof(address)))
		return 0;
	return address;
}

/* Returns where the call of a line's function with the thread's frame pointer is kept. */
static struct c_call **
call_of(struct c_frames *f, const struct code_line *line, const struct thread *t)
{
	const uint64_t key = digest_number(fnv_mix((uintptr_t)line->function), thread_get(t, CPU_FRAME));
	int64_t *place = number_map_add(&f->calls, key, 0);

	if (*place == 0)
		*place = (int64_t)(intptr_t)arena_zero(&f->arena, sizeof(struct c_call *));
	return (struct c_call **)(intptr_t)*place;
}

static struct c_call *
enter(struct c_frames *f, struct image *image, const struct thread *t)
{
	struct c_call *call = arena_alloc(&f->arena, sizeof(*call));

	*call = (struct c_call){.call_line = image_line(image, return_address(t) - 1), .is_entering = true};
	if (call->call_line == NULL)
		f->roots++;
	else if (f->last != NULL && f->last->is_entering && f->last->line->function == call->call_line->function)
		call->caller = *call_of(f, call->call_line, t) = f->last;
	else
		call->caller = *call_of(f, call->call_line, t);
	if (call->caller != NULL)
		call->caller->is_entering = false;
	return call;
}

static struct c_call *
go_on(struct c_frames *f, const struct code_line *line, const struct thread *t)
{
	struct c_call **call = call_of(f, line, t);

	if (f->last != NULL && f->last->is_entering && f->last->line->function == line->function)
		*call = f->last;
	if (*call == NULL)
		*call = arena_zero(&f->arena, sizeof(**call));
	(*call)->is_entering = false;
	return *call;
}

/* Returns the lines of a call and of its callers, if the last breakpoint was in it, or in what it has called. */
static struct code_stack
stack_of(const struct c_frames *f, const struct c_call *call)
{
	struct code_stack stack = {0};
	const struct c_call *inner = f->last;
	struct code_line *line = inner != NULL ? inner->line : NULL;

	for (; inner != NULL && inner != call; inner = inner->caller)
		line = inner->call_line;
	for (; inner != NULL; inner = inner->caller) {
		execution_push(&stack, line);
		line = inner->call_line;
	}
	return stack;
}

struct code_stack
c_frames_advance(struct c_frames *f, struct image *image, const struct thread *t, struct code_line *line)
{
	const bool enters = is_entry(image, thread_get(t, CPU_PC));
	struct c_call *call = enters ? enter(f, image, t) : go_on(f, line, t);
	const struct code_stack stack = stack_of(f, enters ? call->caller : call);

	call->line = line;
	f->last = call;
	return stack;
}

/* After several calls from a library, the last one may have been a callback within the line of an earlier one. */
struct code_stack
c_frames_leave(const struct c_frames *f)
{
	const struct c_call *root = f->last;

	while (root != NULL && root->caller != NULL)
		root = root->caller;
	return stack_of(f, root != NULL && root->call_line == NULL && f->roots <= 1 ? root : NULL);
}

void
c_frames_break(struct c_frames *f)
{
	f->last = NULL;
	f->roots = 0;
}

void
c_frames_forget(struct c_frames *f)
{
	arena_free(&f->arena);
	number_map_free(&f->calls);
	*f = (struct c_frames){0};
}
#endif
