/* cpu.h for x86-64. */
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER && defined(__x86_64__)
#include <asm/prctl.h>
#include <cpuid.h>
#include <linux/audit.h>

#define CODE_SEGMENT_64 0x33
#define JUMP            0xe9 /* and four bytes of distance from its end */
#define JUMP_LENGTH     5
#define RESUME_FLAG     0x10000
#define RDTSC           0x310f
#define RDTSCP          0xf9010f
#define CPUID           0xa20f

/* What `cpuid` can be asked for. */
#define LEAF_FEATURES      1
#define LEAF_MORE_FEATURES 7
#define LEAF_TOPOLOGY      0xb
#define LEAF_NEW_TOPOLOGY  0x1f
#define APIC_ID            0xff000000
#define LEAVES_KEPT        128

#define AT(member) offsetof(struct user_regs_struct, member)

/* clang-format off */
__asm__(".pushsection .rodata\n"
	".globl vdso_code, vdso_gettimeofday, vdso_time, vdso_getcpu, vdso_getrandom, vdso_end\n"
	"vdso_code:\n" /* clock_gettime(edi, rsi) */
	"0:	lea 0b(%rip), %r8\n"
	"	mov " CPU_TEXT(PAGES_READINGS) "(%r8), %rax\n"
	"	inc %rax\n"
	"	test $" CPU_TEXT(VCLOCK_READINGS) " - 1, %eax\n"
	"	jz 2f\n"
	"	mov %rax, " CPU_TEXT(PAGES_READINGS) "(%r8)\n"
	"	xor %edx, %edx\n" /* 0: monotonic, 1: wall */
	"	cmp $16, %edi\n"
	"	jae 1f\n"
	"	mov $" CPU_TEXT(VCLOCK_WALL_CLOCKS) ", %ecx\n"
	"	bt %edi, %ecx\n"
	"	setc %dl\n"
	"1:	add " CPU_TEXT(PAGES_SHARED) "(%r8, %rdx, 8), %rax\n"
	"	xor %edx, %edx\n"
	"	mov $1000000000, %ecx\n"
	"	div %rcx\n"
	"	mov %rax, (%rsi)\n"
	"	mov %rdx, 8(%rsi)\n"
	"	xor %eax, %eax\n"
	"	ret\n"
	"2:	mov $" CPU_TEXT(SYS_clock_gettime) ", %eax; syscall; ret\n"
	"vdso_gettimeofday: mov $" CPU_TEXT(SYS_gettimeofday) ", %eax; syscall; ret\n"
	"vdso_time:	mov $" CPU_TEXT(SYS_time) ", %eax; syscall; ret\n"
	"vdso_getcpu:	mov $" CPU_TEXT(SYS_getcpu) ", %eax; syscall; ret\n"
	"vdso_getrandom: mov $-" CPU_TEXT(ENOSYS) ", %rax; ret\n"
	"vdso_end:\n"
	".popsection");
/* clang-format on */
extern const char vdso_code[], vdso_gettimeofday[], vdso_time[], vdso_getcpu[], vdso_getrandom[], vdso_end[];

static const struct cpu_function functions[] = {
    {"__vdso_clock_gettime", vdso_code},
    {"__vdso_gettimeofday", vdso_gettimeofday},
    {"__vdso_time", vdso_time},
    {"__vdso_getcpu", vdso_getcpu},
    {"__vdso_getrandom", vdso_getrandom},
    {NULL, NULL},
};

const struct cpu cpu = {
    .name = "x86_64",
    .audit_arch = AUDIT_ARCH_X86_64,
    .offsets = {AT(rip), AT(rsp), AT(rbp), AT(rip), AT(rax), AT(rax), AT(rdi), AT(rsi), AT(rdx), AT(r10), AT(r8),
	AT(r9)},
    .call = {0x050f, 2}, /* syscall */
    .trap = {0xcc, 1},   /* int3 */
    .clear_tid_argument = 3,
    .jump_reach = INT32_MAX - JUMP_LENGTH,
    .code = vdso_code,
    .code_end = vdso_end,
    .functions = functions,
    .counter_readers = "programs in Go",
};

bool
cpu_load(pid_t tid, struct user_regs_struct *regs, long *call)
{
	thread_ptrace(PTRACE_GETREGS, tid, 0, (uintptr_t)regs);
	*call = (long)regs->orig_rax;
	return regs->cs == CODE_SEGMENT_64;
}

void
cpu_store(pid_t tid, const struct user_regs_struct *regs, long call)
{
	struct user_regs_struct changed = *regs;

	changed.orig_rax = (uint64_t)call;
	thread_ptrace(PTRACE_SETREGS, tid, 0, (uintptr_t)&changed);
}

void
cpu_rewind_trap(struct user_regs_struct *regs)
{
	regs->rip -= cpu.trap.length;
	regs->eflags |= RESUME_FLAG;
}

struct cpu_instruction
cpu_jump(int64_t distance)
{
	return (struct cpu_instruction){(uint64_t)(distance - JUMP_LENGTH) << 8 | JUMP, JUMP_LENGTH};
}

void
cpu_read_counter(void)
{
	__asm__ volatile("rdtsc" : : : "rax", "rdx");
}

bool
cpu_emulate_counter(struct user_regs_struct *regs, uint32_t code, uint64_t ticks)
{
	if ((code & 0xffff) == RDTSC) {
		regs->rip += 2;
	} else if ((code & 0xffffff) == RDTSCP) {
		regs->rip += 3;
		regs->rcx = 0; /* the processor's number */
	} else {
		return false;
	}
	regs->rax = (uint32_t)ticks;
	regs->rdx = ticks >> 32;
	return true;
}

/* ---- cpuid --------------------------------------------------------------- */

struct leaf {
	uint32_t number, part;
	uint32_t eax, ebx, ecx, edx;
};

static bool forbidden; /* to eddy itself */

static bool
allow_cpuid(bool allowed)
{
	return syscall(SYS_arch_prctl, (long)ARCH_SET_CPUID, (long)allowed) == 0;
}

/* The answers are kept, since the instruction is slow in a virtual machine, and each program asks the same. */
static struct leaf
real_leaf(uint32_t number, uint32_t part)
{
	static struct leaf kept[LEAVES_KEPT];
	static size_t count;
	struct leaf leaf = {.number = number, .part = part};

	for (size_t i = 0; i < count && i < LEAVES_KEPT; i++)
		if (kept[i].number == number && kept[i].part == part)
			return kept[i];
	allow_cpuid(true);
	__asm__ volatile("cpuid"
			 : "=a"(leaf.eax), "=b"(leaf.ebx), "=c"(leaf.ecx), "=d"(leaf.edx)
			 : "a"(number), "c"(part)
			 : "memory");
	allow_cpuid(!forbidden);
	return kept[count++ % LEAVES_KEPT] = leaf;
}

void
cpu_match_programs(bool on)
{
	forbidden = on;
	allow_cpuid(!on);
}

/* Forks and threads inherit the setting, and each exec forgets it. */
void
cpu_hide_random(struct thread *t, struct start *)
{
	thread_inject(t, SYS_arch_prctl, (uint64_t[6]){ARCH_SET_CPUID, false});
}

bool
cpu_shows_random(void)
{
	return !allow_cpuid(!forbidden) && (real_leaf(LEAF_FEATURES, 0).ecx & bit_RDRND) != 0;
}

/* The number of the processor is 0 here, too. */
bool
cpu_emulate_features(struct user_regs_struct *regs, uint32_t code)
{
	struct leaf leaf;

	if ((code & 0xffff) != CPUID)
		return false;
	leaf = real_leaf((uint32_t)regs->rax, (uint32_t)regs->rcx);
	if (leaf.number == LEAF_FEATURES) {
		leaf.ebx &= ~APIC_ID;
		leaf.ecx &= ~(uint32_t)bit_RDRND;
	} else if (leaf.number == LEAF_MORE_FEATURES && leaf.part == 0) {
		leaf.ebx &= ~(uint32_t)bit_RDSEED;
	} else if (leaf.number == LEAF_TOPOLOGY || leaf.number == LEAF_NEW_TOPOLOGY) {
		leaf.edx = 0;
	}
	regs->rax = leaf.eax;
	regs->rbx = leaf.ebx;
	regs->rcx = leaf.ecx;
	regs->rdx = leaf.edx;
	regs->rip += 2;
	return true;
}
#endif
