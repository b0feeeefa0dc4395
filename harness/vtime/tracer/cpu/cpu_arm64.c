/* cpu.h for arm64. */
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER && defined(__aarch64__)
#include <elf.h>
#include <linux/audit.h>
#include <sys/uio.h>

/* Instructions. All have four bytes. */
#define LENGTH        4
#define SVC           0xd4000001
#define BTI_C         0xd503245f /* marks where a call through a pointer may arrive */
#define BRANCH        0x14000000
#define BRANCH_BITS   0x03ffffff /* its distance, in instructions */
#define MRS_CNTFRQ    0xd53be000 /* these three have the number of their register in five more bits */
#define MRS_CNTVCT    0xd53be040
#define MRS_CNTVCTSS  0xd53be0c0
#define ZERO_REGISTER 31

#define HAS_RNDR (UINT64_C(1) << 16) /* HWCAP2_RNG, which older headers lack */

#define AT(member) offsetof(struct user_regs_struct, member)
#define X(number)  (AT(regs) + sizeof(uint64_t) * (number))

/* clang-format off */
__asm__(".pushsection .rodata\n"
	".balign 4\n"
	".globl vdso_code, vdso_gettimeofday, vdso_getrandom, vdso_end\n"
	"vdso_code:\n" /* clock_gettime(w0, x1) */
	"0:	adr x9, 0b + " CPU_TEXT(PAGES_READINGS) "\n"
	"	ldr x10, [x9]\n"
	"	add x10, x10, 1\n"
	"	tst x10, " CPU_TEXT(VCLOCK_READINGS) " - 1\n"
	"	b.eq 2f\n"
	"	str x10, [x9]\n"
	"	adr x9, 0b + " CPU_TEXT(PAGES_SHARED) "\n"
	"	mov w11, 0\n" /* 0: monotonic, 1: wall */
	"	cmp w0, 16\n"
	"	b.hs 1f\n"
	"	mov w11, " CPU_TEXT(VCLOCK_WALL_CLOCKS) "\n"
	"	lsr w11, w11, w0\n"
	"	and w11, w11, 1\n"
	"1:	ldr x11, [x9, x11, lsl 3]\n"
	"	add x10, x10, x11\n"
	"	mov x11, 1000000000 & 0xffff\n"
	"	movk x11, 1000000000 >> 16, lsl 16\n"
	"	udiv x12, x10, x11\n"
	"	msub x10, x12, x11, x10\n"
	"	stp x12, x10, [x1]\n"
	"	mov x0, 0\n"
	"	ret\n"
	"2:	mov x8, " CPU_TEXT(SYS_clock_gettime) "; svc 0; ret\n"
	"vdso_gettimeofday: mov x8, " CPU_TEXT(SYS_gettimeofday) "; svc 0; ret\n"
	"vdso_getrandom: mov x0, -" CPU_TEXT(ENOSYS) "; ret\n"
	"vdso_end:\n"
	".popsection");
/* clang-format on */
extern const char vdso_code[], vdso_gettimeofday[], vdso_getrandom[], vdso_end[];

static const struct cpu_function functions[] = {
    {"__kernel_clock_gettime", vdso_code},
    {"__kernel_gettimeofday", vdso_gettimeofday},
    {"__kernel_getrandom", vdso_getrandom},
    {NULL, NULL},
};

/* Linux can hide the counter since 6.12. Go asks the clock here, like the other runtimes. */
const struct cpu cpu = {
    .name = "aarch64",
    .audit_arch = AUDIT_ARCH_AARCH64,
    .offsets = {AT(pc), AT(sp), X(29), X(30), X(8), X(0), X(0), X(1), X(2), X(3), X(4), X(5)},
    .call = {SVC, LENGTH},
    .trap = {0xd4200000, LENGTH}, /* brk #0 */
    .clear_tid_argument = 4,
    .jump_reach = (1 << 27) - 2 * LENGTH,
    .code = vdso_code,
    .code_end = vdso_end,
    .functions = functions,
    .counter_readers = NULL,
};

/* Reads or writes a set of registers. Returns whether it has this size. */
static bool
transfer(int request, pid_t tid, int set, void *bytes, size_t size)
{
	struct iovec room = {bytes, size};

	return thread_ptrace(request, tid, (uint64_t)set, (uintptr_t)&room) == 0 && room.iov_len == size;
}

bool
cpu_load(pid_t tid, struct user_regs_struct *regs, long *call)
{
	int number = -1;

	transfer(PTRACE_GETREGSET, tid, NT_ARM_SYSTEM_CALL, &number, sizeof(number));
	*call = number;
	return transfer(PTRACE_GETREGSET, tid, NT_PRSTATUS, regs, sizeof(*regs));
}

void
cpu_store(pid_t tid, const struct user_regs_struct *regs, long call)
{
	struct user_regs_struct copy = *regs;
	int number = (int)call;

	transfer(PTRACE_SETREGSET, tid, NT_PRSTATUS, &copy, sizeof(copy));
	transfer(PTRACE_SETREGSET, tid, NT_ARM_SYSTEM_CALL, &number, sizeof(number));
}

void
cpu_rewind_trap(struct user_regs_struct *)
{
}

struct cpu_instruction
cpu_jump(int64_t distance)
{
	uint64_t branch = BRANCH | ((uint64_t)(distance - LENGTH) / LENGTH & BRANCH_BITS);

	return (struct cpu_instruction){branch << 32 | BTI_C, sizeof(uint64_t)};
}

void
cpu_read_counter(void)
{
	__asm__ volatile("mrs x9, cntvct_el0" : : : "x9");
}

/* The counter's frequency is hidden with it. A tick is a nanosecond. */
bool
cpu_emulate_counter(struct user_regs_struct *regs, uint32_t code, uint64_t ticks)
{
	uint32_t target = code & ZERO_REGISTER, instruction = code - target;

	if (instruction != MRS_CNTVCT && instruction != MRS_CNTVCTSS && instruction != MRS_CNTFRQ)
		return false;
	if (target != ZERO_REGISTER)
		regs->regs[target] = instruction == MRS_CNTFRQ ? S_NS : ticks;
	regs->pc += LENGTH;
	return true;
}

/* Programs learn the features from getauxval(3) here, so no instruction needs to be trapped. */
void
cpu_hide_random(struct thread *t, struct start *start)
{
	for (uint64_t *pair = start->auxiliary; pair[0] != AT_NULL; pair += 2)
		if (pair[0] == AT_HWCAP2)
			pair[1] &= ~HAS_RNDR;
	thread_write(t, start->stack, start->words, start->length * sizeof(uint64_t));
}

bool
cpu_shows_random(void)
{
	return false;
}

bool
cpu_emulate_features(struct user_regs_struct *, uint32_t)
{
	return false;
}

void
cpu_match_programs(bool)
{
}
#endif
