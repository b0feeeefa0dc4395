/* The ways into the shim and out of it on arm64 (shim.h), and the patches that lead there. */
#include "handover.h"

#if TRACER && defined(__aarch64__)

#define IN_PAGES(offset) "__start_" SHIM_SECTION " - " CPU_TEXT(PAGES_SHIM) " + " CPU_TEXT(offset)

#define LENGTH      4 /* of each instruction */
#define BRANCH      0x14000000
#define BRANCH_BITS 0x03ffffff /* its distance, in instructions */

/*
 * A system call changes no register but x0. So a trampoline saves two on the thread's stack, clear of the word just
 * below it, where Go keeps a frame pointer. The shim returns to one of three places, by the numbers in shim.h. Only a
 * direct branch can lead back to the program without a register.
 */
/* clang-format off */
__asm__(".pushsection .rodata\n"
	".balign 8\n"
	".globl trampoline_code, trampoline_passed, trampoline_returned, trampoline_entry\n"
	"trampoline_code:\n"
	"	stp x16, x30, [sp, -32]!\n"
	"	ldr x16, 1f\n"
	"0:	blr x16\n"
	"	ldp x16, x30, [sp], 32\n" /* SHIM_RETURN */
	"trampoline_returned: nop\n"
	"	nop\n"
	"	ldp x16, x30, [sp], 32\n" /* SHIM_PASS */
	"	svc 0\n"
	"trampoline_passed: nop\n"
	"	ldp x16, x30, [sp], 32\n" /* SHIM_STOP */
	"	svc 0\n"
	"	stp x16, x30, [sp, -32]!\n"
	"	ldr x16, 1f\n"
	"	add x16, x16, 8\n" /* the second entry */
	"	b 0b\n"
	".balign 8\n"
	"1: trampoline_entry: .quad 0\n"
	".popsection\n"

	".pushsection " SHIM_SECTION ", \"ax\"\n"
	".balign 4\n"
	".globl shim_entry, shim_copy, shim_copy_failed, shim_kernel\n"
	".hidden shim_entry, shim_copy, shim_copy_failed, shim_kernel, __start_" SHIM_SECTION "\n"
	"shim_entry:\n"
	"	adr x16, shim_handle\n"
	"	b 1f\n"
	"	adr x16, shim_take_answer\n"
	"1:	stp x16, x17, [sp, -16]!\n"
	"	adr x16, " IN_PAGES(PAGES_STACK) " - 176\n"
	"	stp x8, x0, [x16, 8]\n" /* a struct shim_call */
	"	stp x1, x2, [x16, 24]\n"
	"	stp x3, x4, [x16, 40]\n"
	"	stp x5, x30, [x16, 56]\n"
	"	stp x6, x7, [x16, 72]\n" /* what else a function may change */
	"	stp x9, x10, [x16, 88]\n"
	"	stp x11, x12, [x16, 104]\n"
	"	stp x13, x14, [x16, 120]\n"
	"	stp x15, x17, [x16, 136]\n"
	"	ldr x9, [sp], 16\n"
	"	mrs x10, nzcv\n"
	"	mov x11, sp\n"
	"	stp x10, x11, [x16, 152]\n"
	"	str x18, [x16, 168]\n"
	"	mov sp, x16\n"
	"	mov x0, x16\n"
	"	adr x1, " IN_PAGES(PAGES_SHARED) "\n"
	"	blr x9\n"
	"	mov w9, 12\n" /* from one of the three places to the next */
	"	ldp x5, x30, [sp, 56]\n"
	"	umaddl x30, w0, w9, x30\n"
	"	cmp w0, " CPU_TEXT(SHIM_RETURN) "\n"
	"	ldp x8, x0, [sp, 8]\n"
	"	ldr x9, [sp]\n"
	"	csel x0, x9, x0, eq\n"
	"	ldp x10, x16, [sp, 152]\n"
	"	msr nzcv, x10\n"
	"	ldp x1, x2, [sp, 24]\n"
	"	ldp x3, x4, [sp, 40]\n"
	"	ldp x6, x7, [sp, 72]\n"
	"	ldp x9, x10, [sp, 88]\n"
	"	ldp x11, x12, [sp, 104]\n"
	"	ldp x13, x14, [sp, 120]\n"
	"	ldp x15, x17, [sp, 136]\n"
	"	ldr x18, [sp, 168]\n"
	"	mov sp, x16\n"
	"	ret\n"

	"shim_copy:\n"
	"	cmp x2, 8\n"
	"	b.lo 2f\n"
	"	ldr x3, [x1], 8\n"
	"	str x3, [x0], 8\n"
	"	sub x2, x2, 8\n"
	"	b shim_copy\n"
	"1:	ldrb w3, [x1], 1\n"
	"	strb w3, [x0], 1\n"
	"	sub x2, x2, 1\n"
	"2:	cbnz x2, 1b\n"
	"	mov w0, 1\n"
	"	ret\n"
	"shim_copy_failed:\n"
	"	mov w0, 0\n"
	"	ret\n"

	"shim_kernel:\n"
	"	mov x8, x4\n"
	"	mov x4, 0\n"
	"	ldr x5, 1f\n"
	"	svc 0\n"
	"	ret\n"
	"1:	.quad " CPU_TEXT(SHIM_PASSWORD) "\n"
	".popsection");
/* clang-format on */
extern const char trampoline_code[], trampoline_passed[], trampoline_returned[], trampoline_entry[];

static uint32_t
branch(uint64_t from, uint64_t to)
{
	return BRANCH | ((to - from) / LENGTH & BRANCH_BITS);
}

static size_t
offset_of(const char *label)
{
	return (uintptr_t)label - (uintptr_t)trampoline_code;
}

/* Puts a branch to the instruction behind the site at a label of the trampoline. */
static void
lead_back(const struct cpu_site *site, struct cpu_patch *patch, const char *label)
{
	const uint32_t code = branch(site->trampoline + offset_of(label), site->address + LENGTH);

	memcpy(patch->trampoline + offset_of(label), &code, sizeof(code));
}

bool
cpu_plan_patch(const struct cpu_site *site, struct cpu_patch *patch)
{
	if (memcmp(site->code + CPU_SITE_REACH, &cpu.call.bytes, cpu.call.length) != 0)
		return false;
	memcpy(patch->trampoline, trampoline_code, offset_of(trampoline_entry));
	memcpy(patch->trampoline + offset_of(trampoline_entry), &site->entry, sizeof(site->entry));
	lead_back(site, patch, trampoline_returned);
	lead_back(site, patch, trampoline_passed);
	patch->changes[patch->count++] =
	    (struct cpu_change){site->address, {branch(site->address, site->trampoline), LENGTH}};
	return true;
}

/* ---- this processor has no handovers --------------------------------------- */

uint64_t
handover_stop_address(const struct thread *)
{
	return 0;
}

void
handover_move_vectors(pid_t, pid_t, const struct shim_context *)
{
}

void
handover_take_registers(struct user_regs_struct *, const struct shim_context *)
{
}
#endif
