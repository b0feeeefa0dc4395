/* The debug registers and the trap flag of x86-64 (Intel's manual, volume 3, chapter "Debug, Branch Profile, ..."). */
#include "breakpoints.h"

#include "harness/vtime/tracer/processes/processes.h"

#if TRACER && defined(__x86_64__)
#include <sys/user.h>

#define CONTROL_REGISTER 7
#define ENABLE_FIRST     1 /* in that register: stop at the instruction that register 0 names */
#define TRAP_FLAG        0x100

#define PREFIX_LOCK   0xf0
#define PREFIX_WORD   0x66
#define PREFIX_REX    0x40 /* to 0x4f */
#define CALL_NEAR     0xe8
#define CALL_INDIRECT 0xff
#define RETURN        0xc3
#define EXCHANGE      0x86 /* and 0x87: with memory it is atomic without the prefix */

static uint64_t
peek(const struct thread *t, size_t offset)
{
	uint64_t word = 0;

	thread_ptrace(PTRACE_PEEKUSER, t->tid, offset, (uintptr_t)&word);
	return word;
}

bool
breakpoints_work(void)
{
	return true;
}

void
breakpoints_set(const struct thread *t, uint64_t address)
{
	if (address != 0)
		thread_ptrace(PTRACE_POKEUSER, t->tid, offsetof(struct user, u_debugreg[0]), address);
	thread_ptrace(PTRACE_POKEUSER, t->tid, offsetof(struct user, u_debugreg[CONTROL_REGISTER]),
	    address != 0 ? ENABLE_FIRST : 0);
}

/* Steps over a system call or into a signal handler have codes of their own, but all below that of int3. */
enum trap_cause
breakpoints_cause(const struct thread *t)
{
	siginfo_t info = {0};

	thread_ptrace(PTRACE_GETSIGINFO, t->tid, 0, (uintptr_t)&info);
	if (info.si_code <= SI_USER || info.si_code >= SI_KERNEL)
		return CAUSE_PROGRAM;
	return info.si_code == TRAP_HWBKPT ? CAUSE_BREAKPOINT : CAUSE_STEP;
}

/* The byte behind an opcode has the mode in its upper two bits, where 3 names a register, and three more of the opcode.
 */
struct instruction
breakpoints_next_instruction(const struct thread *t)
{
	struct instruction next = {.address = peek(t, offsetof(struct user, regs.rip))};
	uint8_t code[4];
	const uint8_t *at = code;

	thread_read(t, next.address, code, sizeof(code));
	if (observer != NULL)
		observer->hide(t, next.address, code, sizeof(code));
	at += *at == PREFIX_WORD;
	at += (*at & 0xf0) == PREFIX_REX;
	if (at[0] == PREFIX_LOCK || ((at[0] & ~1) == EXCHANGE && at[1] >> 6 != 3))
		next.kind = INSTRUCTION_ATOMIC;
	else if (at[0] == CALL_NEAR || (at[0] == CALL_INDIRECT && (at[1] >> 3 & 7) == 2))
		next.kind = INSTRUCTION_CALL;
	else if (at[0] == RETURN)
		next.kind = INSTRUCTION_RETURN;
	return next;
}

uint64_t
breakpoints_return_address(const struct thread *t)
{
	uint64_t address;

	thread_read(t, peek(t, offsetof(struct user, regs.rsp)), &address, sizeof(address));
	return address;
}

void
breakpoints_end_steps(const struct thread *t)
{
	const size_t flags = offsetof(struct user, regs.eflags);

	thread_ptrace(PTRACE_POKEUSER, t->tid, flags, peek(t, flags) & ~(uint64_t)TRAP_FLAG);
}

#elif TRACER

bool
breakpoints_work(void)
{
	return false;
}

void
breakpoints_set(const struct thread *t, uint64_t address)
{
	(void)t, (void)address;
}

enum trap_cause
breakpoints_cause(const struct thread *)
{
	return CAUSE_PROGRAM;
}

struct instruction
breakpoints_next_instruction(const struct thread *)
{
	return (struct instruction){0};
}

uint64_t
breakpoints_return_address(const struct thread *)
{
	return 0;
}

void
breakpoints_end_steps(const struct thread *)
{
}
#endif
