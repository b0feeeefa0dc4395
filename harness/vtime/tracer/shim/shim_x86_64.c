/* The ways into the shim and out of it on x86-64 (shim.h), and the patches that lead there. */
#include "handover.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "shim_host.h"

#if TRACER && defined(__x86_64__)
#include <elf.h>
#include <sys/auxv.h>
#include <sys/uio.h>

#define IN_PAGES(offset) "__start_" SHIM_SECTION " - " CPU_TEXT(PAGES_SHIM) " + " CPU_TEXT(offset) "(%rip)"

#define SAVE_TO   IN_PAGES(PAGES_SHARED + 16)
#define LOAD_FROM IN_PAGES(PAGES_SHARED + 24)
static_assert(offsetof(struct shim_memory, save_to) == 16 && offsetof(struct shim_memory, load_from) == 24);

/* One of the `registers` of the struct shim_context at rdi. */
#define REGISTER(index) CPU_TEXT(SHIM_VECTOR_BYTES) " + 8 * " #index "(%rdi)"
#define FLAGS           "72(%rsp)"
/* What xsave keeps: x87, SSE, AVX, AVX-512, protection keys and APX. */
#define VECTOR_PARTS 0x802e7

/*
 * A system call may change rcx and r11, and no other register but rax. A trampoline comes with the address of its own
 * `syscall` in rcx, and a jump back to the program follows that. The pushes make a struct shim_call.
 */
/* clang-format off */
#define FRAME \
	"	mov %rsp, " IN_PAGES(PAGES_SAVED_STACK) "\n" \
	"	lea " IN_PAGES(PAGES_STACK) ", %rsp\n" \
	"	pushfq\n" \
	"	push %rcx; push %r9; push %r8; push %r10; push %rdx; push %rsi; push %rdi; push %rax; push %rax\n"
#define CALL(function) \
	"	mov %rsp, %rdi\n" \
	"	lea " IN_PAGES(PAGES_SHARED) ", %rsi\n" \
	"	call " #function "\n"
#define RESTORE \
	"	pop %r11; pop %rax; pop %rdi; pop %rsi; pop %rdx; pop %r10; pop %r8; pop %r9; pop %rcx\n" \
	"	popfq\n" \
	"	mov " IN_PAGES(PAGES_SAVED_STACK) ", %rsp\n"
#define SAVE_CONTEXT \
	"	mov $" CPU_TEXT(VECTOR_PARTS) ", %eax; xor %edx, %edx; xsave64 (%rdi)\n" \
	"	mov %rbx, " REGISTER(0) "; mov %rbp, " REGISTER(1) "; mov %r12, " REGISTER(2) "\n" \
	"	mov %r13, " REGISTER(3) "; mov %r14, " REGISTER(4) "; mov %r15, " REGISTER(5) "\n" \
	"	mov " IN_PAGES(PAGES_SAVED_STACK) ", %rax; mov %rax, " REGISTER(6) "\n" \
	"	mov " FLAGS ", %rax; mov %rax, " REGISTER(7) "\n" \
	"	rdfsbase %rax; mov %rax, " REGISTER(8) "; rdgsbase %rax; mov %rax, " REGISTER(9) "\n"
#define LOAD_CONTEXT \
	"	mov $" CPU_TEXT(VECTOR_PARTS) ", %eax; xor %edx, %edx; xrstor64 (%rdi)\n" \
	"	mov " REGISTER(0) ", %rbx; mov " REGISTER(1) ", %rbp; mov " REGISTER(2) ", %r12\n" \
	"	mov " REGISTER(3) ", %r13; mov " REGISTER(4) ", %r14; mov " REGISTER(5) ", %r15\n" \
	"	mov " REGISTER(6) ", %rax; mov %rax, " IN_PAGES(PAGES_SAVED_STACK) "\n" \
	"	mov " REGISTER(7) ", %rax; mov %rax, " FLAGS "\n" \
	"	mov " REGISTER(8) ", %rax; wrfsbase %rax; mov " REGISTER(9) ", %rax; wrgsbase %rax\n"

__asm__(".pushsection " SHIM_SECTION ", \"ax\"\n"
	".globl shim_entry, shim_stop, shim_copy, shim_copy_failed, shim_kernel\n"
	".hidden shim_entry, shim_stop, shim_copy, shim_copy_failed, shim_kernel, __start_" SHIM_SECTION "\n"
	"shim_entry:\n"
	FRAME
	CALL(shim_handle)
	"	cmp $" CPU_TEXT(SHIM_PASS) ", %eax\n"
	"	jb 1f\n"
	"	je 2f\n"
	"	mov %eax, %esi\n"
	"	mov " SAVE_TO ", %rdi; test %rdi, %rdi; jz 3f\n"
	SAVE_CONTEXT
	"3:	cmp $" CPU_TEXT(SHIM_SWITCH) ", %esi; je 4f\n"
	RESTORE
	"shim_stop: syscall\n"
	FRAME
	"4:	mov " LOAD_FROM ", %rdi; test %rdi, %rdi; jz 5f\n"
	LOAD_CONTEXT
	"5:\n"
	CALL(shim_take_answer)
	"1:\n"
	RESTORE
	"	mov %r11, %rax\n"
	"	lea 2(%rcx), %rcx\n"
	"	jmp *%rcx\n"
	"2:\n"
	RESTORE
	"	jmp *%rcx\n"

	"shim_copy:\n"
	"	mov %rdx, %rcx\n"
	"	rep movsb\n"
	"	mov $1, %eax\n"
	"	ret\n"
	"shim_copy_failed:\n"
	"	xor %eax, %eax\n"
	"	ret\n"

	"shim_kernel:\n"
	"	mov %r8, %rax\n"
	"	mov %rcx, %r10\n"
	"	xor %r8d, %r8d\n"
	"	movabs $" CPU_TEXT(SHIM_PASSWORD) ", %r9\n"
	"	syscall\n"
	"	ret\n"
	".popsection");
/* clang-format on */

extern const char shim_stop[];

/* ---- contexts ------------------------------------------------------------ */

constexpr unsigned long HAS_BASE_INSTRUCTIONS = 2; /* HWCAP2_FSGSBASE */
constexpr size_t XSTATE_MAX = 16384;               /* bytes */

uint64_t
handover_stop_address(const struct thread *t)
{
	return (getauxval(AT_HWCAP2) & HAS_BASE_INSTRUCTIONS) != 0 ? shim_address(t, (uintptr_t)shim_stop) : 0;
}

/* The kernel takes only a whole set, and says how long that is. */
void
handover_move_vectors(pid_t from, pid_t to, const struct shim_context *context)
{
	char bytes[XSTATE_MAX];
	struct iovec set = {bytes, sizeof(bytes)};

	thread_ptrace(PTRACE_GETREGSET, from, NT_X86_XSTATE, (uintptr_t)&set);
	if (context != NULL)
		memcpy(bytes, context->vectors, sizeof(context->vectors));
	thread_ptrace(PTRACE_SETREGSET, to, NT_X86_XSTATE, (uintptr_t)&set);
}

void
handover_take_registers(struct user_regs_struct *regs, const struct shim_context *context)
{
	unsigned long long *const places[] = {&regs->rbx, &regs->rbp, &regs->r12, &regs->r13, &regs->r14, &regs->r15,
	    &regs->rsp, &regs->eflags, &regs->fs_base, &regs->gs_base};

	for (size_t i = 0; i < sizeof(places) / sizeof(*places); i++)
		*places[i] = context->registers[i];
}

/* ---- patches ------------------------------------------------------------- */

/*
 * `syscall` has two bytes, and a jump to a trampoline needs five. The jump replaces the instruction that loads the
 * number of the call, if only loads from the stack follow that. Otherwise it is hidden in padding nearby, and `syscall`
 * becomes a short jump to it.
 */
#define LOAD_NUMBER   0xb8 /* mov $NUMBER, %eax */
#define SHORT_JUMP    0xeb /* and one byte of distance from its end */
#define RETURN        0xc3
#define TRAP          0xcc
#define PREFIX_REX    0x40 /* to 0x4f */
#define JUMP_LENGTH   5
#define ALIGNMENT     16 /* of functions */
#define RELOAD_LENGTH 4  /* mov OFFSET(%rsp), REGISTER */
#define RELOADS_MAX   2

/* Instructions that do nothing. The first one does nothing with any last five bytes. */
static const uint8_t long_nop[] = {0x0f, 0x1f, 0x84, 0, 0, 0, 0, 0}, nop[] = {0x0f, 0x1f, 0x80, 0, 0, 0, 0};

/* Returns the address of a byte in the site's `code`. */
static uint64_t
address_of(const struct cpu_site *site, size_t at)
{
	return site->address - CPU_SITE_REACH + at;
}

static struct cpu_change
jump(uint64_t from, uint64_t to)
{
	return (struct cpu_change){from, cpu_jump((int64_t)(to - from))};
}

static size_t
put(uint8_t *code, size_t at, uint64_t bytes, size_t length)
{
	memcpy(code + at, &bytes, length);
	return at + length;
}

/* The trampoline begins with the last `moved` bytes before `syscall`. */
static void
write_trampoline(const struct cpu_site *site, size_t moved, uint8_t *code)
{
	size_t at;

	memcpy(code, site->code + CPU_SITE_REACH - moved, moved);
	at = put(code, moved, 0x0d0d8d48, 7); /* lea 13(%rip), %rcx */
	at = put(code, at, 0xbb49, 2);        /* movabs $ENTRY, %r11 */
	at = put(code, at, site->entry, 8);
	at = put(code, at, 0xe3ff41, 3); /* jmp *%r11 */
	at = put(code, at, cpu.call.bytes, cpu.call.length);
	put(code, at, jump(site->trampoline + at, site->address + cpu.call.length).code.bytes, JUMP_LENGTH);
}

static bool
is_reload(const uint8_t *code)
{
	return code[0] == 0x8b && (code[1] & 0xc7) == 0x44 && code[2] == 0x24;
}

/*
 * Returns how many bytes before `syscall` the number is loaded, or 0 if these bytes cannot move to a trampoline. With a
 * prefix the same bytes would load another register.
 */
static size_t
movable_length(const struct cpu_site *site)
{
	const uint8_t *call = site->code + CPU_SITE_REACH, *load = call;
	const uint64_t expected = (uint64_t)site->call << 8 | LOAD_NUMBER;

	for (int i = 0; i < RELOADS_MAX && is_reload(load - RELOAD_LENGTH); i++)
		load -= RELOAD_LENGTH;
	load -= JUMP_LENGTH;
	return memcmp(load, &expected, JUMP_LENGTH) == 0 && (load[-1] & 0xf0) != PREFIX_REX ? (size_t)(call - load) : 0;
}

/* Returns whether five traps begin here that fill the room between a function's last `ret` and the next function. */
static bool
is_between_functions(const struct cpu_site *site, size_t at)
{
	size_t begin = at + JUMP_LENGTH;

	while (begin > 1 && site->code[begin - 1] == TRAP)
		begin--;
	return address_of(site, at + JUMP_LENGTH) % ALIGNMENT == 0 && begin <= at && site->code[begin - 1] == RETURN;
}

/* If padding begins at this byte, plans the change that hides a jump in its last five bytes. A nop may be executed. */
static bool
hide_jump(const struct cpu_site *site, size_t at, struct cpu_change *change)
{
	const uint64_t address = address_of(site, at), target = site->trampoline;
	const uint64_t skip = JUMP_LENGTH << 8 | SHORT_JUMP;

	if (is_between_functions(site, at))
		*change = jump(address, target);
	else if (memcmp(site->code + at, long_nop, sizeof(long_nop)) == 0)
		*change = jump(address + sizeof(long_nop) - JUMP_LENGTH, target);
	else if (memcmp(site->code + at, nop, sizeof(nop)) == 0)
		*change =
		    (struct cpu_change){address, {jump(address + 2, target).code.bytes << 16 | skip, sizeof(nop)}};
	else
		return false;
	return true;
}

static bool
hide_jump_near(const struct cpu_site *site, struct cpu_change *change)
{
	for (size_t distance = 0; distance < CPU_SITE_REACH - sizeof(long_nop); distance++)
		if (hide_jump(site, CPU_SITE_REACH + distance, change) ||
		    hide_jump(site, CPU_SITE_REACH - distance, change))
			return true;
	return false;
}

bool
cpu_plan_patch(const struct cpu_site *site, struct cpu_patch *patch)
{
	const struct cpu_change *hidden = &patch->changes[0];
	const size_t moved = movable_length(site);
	uint8_t distance;

	if (memcmp(site->code + CPU_SITE_REACH, &cpu.call.bytes, cpu.call.length) != 0)
		return false;
	write_trampoline(site, moved, patch->trampoline);
	if (moved > 0) {
		patch->changes[patch->count++] = jump(site->address - moved, site->trampoline);
		return true;
	}
	if (!hide_jump_near(site, &patch->changes[patch->count++]))
		return false;
	distance = (uint8_t)(hidden->address + hidden->code.length - JUMP_LENGTH - (site->address + 2));
	patch->changes[patch->count++] = (struct cpu_change){site->address, {(uint64_t)distance << 8 | SHORT_JUMP, 2}};
	return true;
}
#endif
