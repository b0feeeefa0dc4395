/*
 * As much of ucontext(3) as the tasks of nodes need (common/runtime/task.c).
 *
 * WebAssembly cannot switch stacks. Binaryen's pass Asyncify rewrites functions so that they can unwind, which is to
 * save their variables and return, and later rewind to where they were. A task only ever switches back to the code
 * that resumed it. So resuming is a plain call, only the task unwinds, and the simulator needs no rewriting (link.sh).
 * Variables whose address is taken are on a second stack in memory, which can be switched.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <ucontext.h>

#define STACK_ALIGNMENT 16

/* The memory for the saved variables, in the form that Asyncify expects. */
struct saved {
	char *next, *end;
};

/* It lies at the low end of its stack. The saved variables follow it, and the stack grows towards them. */
struct coroutine {
	const ucontext_t *context;
	void (*entry)(unsigned, unsigned);
	unsigned arguments[2];
	char *stack_pointer;
	struct saved saved;
	bool suspended;
};

/* Asyncify puts its own functions in place of these imports. */
#define ASYNCIFY(name) __attribute__((import_module("asyncify"), import_name(name)))
ASYNCIFY("start_unwind") void start_unwind(struct saved *);
ASYNCIFY("stop_unwind") void stop_unwind(void);
ASYNCIFY("start_rewind") void start_rewind(struct saved *);
ASYNCIFY("stop_rewind") void stop_rewind(void);

static struct coroutine *running; /* NULL: the simulator runs */

/*
 * The pointer of the second stack is a global variable of WebAssembly, with the same name in every version of LLVM.
 * emscripten's functions for it differ between versions. These two must have no frames of their own.
 */
#define STACK_POINTER ".globaltype __stack_pointer, i32\n"

static inline __attribute__((always_inline)) char *
stack_pointer_get(void)
{
	char *pointer;

	__asm__ volatile(STACK_POINTER "global.get __stack_pointer\nlocal.set %0" : "=r"(pointer));
	return pointer;
}

static inline __attribute__((always_inline)) void
stack_pointer_set(const char *pointer)
{
	__asm__ volatile(STACK_POINTER "local.get %0\nglobal.set __stack_pointer" : : "r"(pointer) : "memory");
}

int
getcontext(ucontext_t *)
{
	return 0;
}

/* The function must take two arguments, and must not return. */
void
makecontext(ucontext_t *context, void (*entry)(void), int count, ...)
{
	struct coroutine *c = context->uc_stack.ss_sp;
	char *top = (char *)c + context->uc_stack.ss_size;
	va_list ap;

	*c = (struct coroutine){.context = context,
	    .entry = (void (*)(unsigned, unsigned))entry,
	    .stack_pointer = top - (uintptr_t)top % STACK_ALIGNMENT};
	va_start(ap, count);
	c->arguments[0] = va_arg(ap, unsigned);
	c->arguments[1] = va_arg(ap, unsigned);
	va_end(ap);
}

/* Asyncify leaves this function and the next as they are, so they must not become parts of their caller. */
static __attribute__((noinline)) void
coroutine_enter(struct coroutine *c)
{
	struct coroutine *outer = running;
	char *outer_stack = stack_pointer_get();

	running = c;
	stack_pointer_set(c->stack_pointer);
	if (c->suspended)
		start_rewind(&c->saved);
	c->entry(c->arguments[0], c->arguments[1]);
	stop_unwind();
	stack_pointer_set(outer_stack);
	running = outer;
}

/* It is called twice for each wait: to unwind, and again as the last step of rewinding. */
static __attribute__((noinline)) void
coroutine_leave(struct coroutine *c)
{
	if (c->suspended) {
		c->suspended = false;
		stop_rewind();
		return;
	}
	c->suspended = true;
	c->stack_pointer = stack_pointer_get();
	c->saved = (struct saved){(char *)(c + 1), c->stack_pointer};
	start_unwind(&c->saved);
}

int
swapcontext(ucontext_t *from, const ucontext_t *to)
{
	if (running != NULL && running->context == from)
		coroutine_leave(running);
	else
		coroutine_enter(to->uc_stack.ss_sp);
	return 0;
}
