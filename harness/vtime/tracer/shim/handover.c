/* eddy's side of handovers. */
#include "handover.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "shim_host.h"

#if TRACER
#include <sys/param.h>

constexpr pid_t CONTEXTS = (PAGES_SHARED - PAGES_CONTEXTS) / sizeof(struct shim_context);

/* For prctl(2), from Linux 5.11 on. Older headers lack them. */
constexpr uint64_t SET_SYSCALL_USER_DISPATCH = 59;
constexpr uint64_t DISPATCH_ON = 1;

/* ---- before a thread runs ------------------------------------------------ */

void
handover_prepare(struct thread *t)
{
	const uint64_t pages = t->tracee->pages;
	const uint64_t args[6] = {SET_SYSCALL_USER_DISPATCH, DISPATCH_ON, pages + PAGES_SHIM,
	    PAGES_CONTEXTS - PAGES_SHIM, pages + PAGES_BORROWED};
	const pid_t number = t->id - t->tracee->id;

	if (t->asked.was_prepared || t->machine->thread_count == 1 || t->machine->tracee_count > 1)
		return;
	t->asked.was_prepared = true;
	if (number < CONTEXTS && handover_stop_address(t) != 0 && thread_inject(t, SYS_prctl, args) == 0)
		t->asked.context = pages + PAGES_CONTEXTS + (uint64_t)number * sizeof(struct shim_context);
}

uint64_t
handover_context(const struct thread *t)
{
	return t->asked.waits && t->spins == 0 && !calibration_watches(t) ? t->asked.context : 0;
}

/*
 * Nothing but a wake-up in the shim may make a thread due. So no alarm must fire, the input must be known, and the
 * output must not grow so long that the scheduler polls.
 */
void
handover_offer(const struct thread *t, struct shim_memory *memory)
{
	const struct streams *streams = &t->machine->streams;
	const bool is_foreseeable = t->asked.context != 0 && t->machine->tracee_count == 1 && machine_is_alone(t) &&
				    !t->tracee->has_alarms && t->tracee->standard[STDIN_FILENO] == STANDARD_PIPE &&
				    !streams->miscounted && streams->untaken <= GUEST_CHUNK;

	memory->save_to = t->asked.context;
	memory->load_from = t->asked.waits && t->asked.is_displaced ? t->asked.context : 0;
	memory->handover_calls = is_foreseeable ? SLICE_CALLS - 1 : 0;
	memory->handover_room = (uint32_t)(GUEST_CHUNK - streams->untaken);
	memory->handovers = 0;
}

/* ---- when it has stopped ------------------------------------------------- */

/* Returns whether the borrower will meet this signal again by itself. */
static bool
recurs(int signal)
{
	return signal == SIGSYS || signal == SIGSEGV || signal == SIGBUS || signal == SIGILL || signal == SIGFPE;
}

/* Moves a borrower that has met a signal to its own thread, and lets the lender stop in the shim. */
static void
give_back(const struct thread *lender, const struct thread *borrower, int signal)
{
	struct thread moved = *lender;

	thread_write(&moved, lender->tracee->pages + PAGES_BORROWED, &(bool){false}, sizeof(bool));
	thread_load(&moved);
	if (signal == SIGSYS)
		thread_set(&moved, CPU_PC, thread_get(&moved, CPU_PC) - cpu.call.length);
	cpu_store(borrower->tid, &moved.regs, -1);
	handover_move_vectors(lender->tid, borrower->tid, NULL);

	thread_set(&moved, CPU_PC, handover_stop_address(lender));
	thread_set(&moved, CPU_NUMBER, SYS_getppid);
	cpu_store(lender->tid, &moved.regs, -1);
	for (; signal < NSIG; signal = thread_resume(lender, PTRACE_CONT, 0))
		if (!recurs(signal))
			syscall(SYS_tkill, borrower->tid, signal);
}

/* A process that was killed has only the output of its slices. One with a wild pointer has no handovers. */
int
handover_collect(struct thread *t, const struct shim_memory *memory, struct shim_offer *offer, int stop)
{
	const uint32_t count =
	    stop != STOP_EXIT && memory->handovers <= SHIM_HANDOVERS_MAX && memory->handover_calls == SLICE_CALLS - 1
		? memory->handovers
		: 0;
	const int offered = offer->waiter_count;

	offer->threads[offer->count++] = t;
	for (uint32_t i = 0; i < count && offered > 0; i++) {
		offer->slices[i] = memory->slices[i];
		offer->waiters[offer->waiter_count++] = offer->threads[i];
		offer->threads[offer->count++] = offer->waiters[offer->slices[i].next % (uint32_t)offered];
	}
	if (offer->count == 1)
		return stop;
	if (stop < NSIG)
		give_back(t, offer->threads[offer->count - 1], stop);
	return STOP_CALL;
}

void
handover_restore(struct thread *t)
{
	struct shim_context context;

	thread_read(t, t->asked.context, &context, sizeof(context));
	handover_move_vectors(t->tid, t->tid, &context);
	handover_take_registers(&t->regs, &context);
	for (int i = 0; i < 6; i++)
		thread_set(t, CPU_ARGUMENT + i, context.call.args[i]);
}
#endif
