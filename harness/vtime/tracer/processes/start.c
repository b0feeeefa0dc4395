/* Prepares a program that has just been loaded, before its first instruction. */
#include "harness/vtime/tracer/time/virtual_time.h"
#include "processes.h"

#if TRACER
#include <elf.h>
#include <sys/prctl.h>

#include "array.h"

#define RANDOM_BYTES 16 /* at AT_RANDOM */

/* Reads one more word of the new stack, and returns it. */
static uint64_t
next_word(const struct thread *t, struct start *start)
{
	uint64_t word;

	thread_read(t, start->stack + start->length * sizeof(word), &word, sizeof(word));
	ARRAY_GROW(start->words, start->length, start->capacity);
	return start->words[start->length++] = word;
}

/* A new stack has argc, the arguments and the environment, each up to a NULL, and then the pairs of getauxval(3). */
struct start
start_read(const struct thread *t)
{
	struct start start = {.entry = thread_get(t, CPU_PC), .stack = thread_get(t, CPU_STACK)};
	size_t auxiliary;

	next_word(t, &start);
	for (int list = 0; list < 2; list++)
		while (next_word(t, &start) != 0)
			continue;
	auxiliary = start.length;
	while (next_word(t, &start) != AT_NULL)
		next_word(t, &start);
	next_word(t, &start);
	start.auxiliary = start.words + auxiliary;
	return start;
}

uint64_t
start_value(const struct start *start, uint64_t key)
{
	const uint64_t *pair = start->auxiliary;

	while (pair[0] != AT_NULL && pair[0] != key)
		pair += 2;
	return pair[0] == key ? pair[1] : 0;
}

/* Brings the thread to a system call, whose instruction is put at this address. Any that the filter stops will do. */
static bool
call_at(struct thread *t, uint64_t address)
{
	if (!thread_patch(t, address, &cpu.call.bytes, cpu.call.length))
		return false;
	thread_set(t, CPU_PC, address);
	thread_set(t, CPU_NUMBER, SYS_getpid);
	cpu_store(t->tid, &t->regs, -1);
	if (thread_resume(t, PTRACE_CONT, 0) != STOP_CALL)
		return false;
	thread_load(t);
	return true;
}

/* The first call borrows the place of the program's first instruction. That may move, so the others are elsewhere. */
static bool
prepare(struct thread *t, struct start *start)
{
	const uint64_t library = start_value(start, AT_SYSINFO_EHDR);
	uint64_t first;

	entropy_fill(t, start_value(start, AT_RANDOM), RANDOM_BYTES);
	if (!thread_read(t, start->entry, &first, cpu.call.length) || !call_at(t, start->entry))
		return false;
	thread_inject(t, SYS_prctl, (uint64_t[6]){PR_SET_TSC, PR_TSC_SIGSEGV}); /* on arm64 each exec forgets it */
	cpu_hide_random(t, start);
	if (!vdso_install(t, library) || !thread_patch(t, start->entry, &first, cpu.call.length))
		return false;
	return launch_has_personality() || (call_at(t, t->tracee->pages + PAGES_SPARE_CODE) && layout_fix(t, start));
}

bool
start_program(struct thread *t)
{
	struct start start = start_read(t);
	const struct user_regs_struct regs = t->regs;
	bool done;

	done = prepare(t, &start);
	t->regs = regs;
	thread_set(t, CPU_PC, start.entry);
	thread_set(t, CPU_STACK, start.stack);
	thread_answer(t, 0);
	free(start.words);
	return done;
}
#endif
