/* Maps the registers of the remote protocol to the register sets of ptrace(2). */
#include "remote_registers.h"

#include "harness/vtime/tracer/processes/processes.h"
#include "remote_packet.h"

#if TRACER
#include <elf.h>
#include <sys/uio.h>

#define VALUE_MAX 16   /* bytes of a register */
#define SET_MAX   1024 /* bytes of a register set */

/* One register, or several whose names end in 0, 1, 2 and so on. */
struct bank {
	const char *name;
	size_t count, size; /* in the protocol */
	int set;
	size_t offset, stride; /* in the set */
};

#define GENERAL(member) NT_PRSTATUS, offsetof(struct user_regs_struct, member), 8

/* clang-format off */
#ifdef __x86_64__
#define FLOAT(member)     NT_FPREGSET, offsetof(struct user_fpregs_struct, member)
#define PLAIN(name, size) {#name, 1, size, GENERAL(name)}

static const struct bank banks[] = {
    PLAIN(rax, 8), PLAIN(rbx, 8), PLAIN(rcx, 8), PLAIN(rdx, 8), PLAIN(rsi, 8), PLAIN(rdi, 8), PLAIN(rbp, 8),
    PLAIN(rsp, 8), PLAIN(r8, 8), PLAIN(r9, 8), PLAIN(r10, 8), PLAIN(r11, 8), PLAIN(r12, 8), PLAIN(r13, 8),
    PLAIN(r14, 8), PLAIN(r15, 8), PLAIN(rip, 8), PLAIN(eflags, 4),
    PLAIN(cs, 4), PLAIN(ss, 4), PLAIN(ds, 4), PLAIN(es, 4), PLAIN(fs, 4), PLAIN(gs, 4),
    {"st", 8, 10, FLOAT(st_space), 16},
    {"fctrl", 1, 4, FLOAT(cwd), 2},
    {"fstat", 1, 4, FLOAT(swd), 2},
    {"ftag", 1, 4, FLOAT(ftw), 2},
    {"fiseg", 1, 4, FLOAT(rip) + 4, 4},
    {"fioff", 1, 4, FLOAT(rip), 4},
    {"foseg", 1, 4, FLOAT(rdp) + 4, 4},
    {"fooff", 1, 4, FLOAT(rdp), 4},
    {"fop", 1, 4, FLOAT(fop), 2},
    {"xmm", 16, 16, FLOAT(xmm_space), 16},
    {"mxcsr", 1, 4, FLOAT(mxcsr), 4},
    PLAIN(orig_rax, 8), PLAIN(fs_base, 8), PLAIN(gs_base, 8),
};
#else
#define FLOAT(member) NT_FPREGSET, offsetof(struct user_fpsimd_struct, member)

static const struct bank banks[] = {
    {"x", 29, 8, GENERAL(regs)},
    {"fp", 1, 8, GENERAL(regs[29])},
    {"lr", 1, 8, GENERAL(regs[30])},
    {"sp", 1, 8, GENERAL(sp)},
    {"pc", 1, 8, GENERAL(pc)},
    {"cpsr", 1, 4, GENERAL(pstate)},
    {"v", 32, 16, FLOAT(vregs), 16},
    {"fpsr", 1, 4, FLOAT(fpsr), 4},
    {"fpcr", 1, 4, FLOAT(fpcr), 4},
};
#endif
/* clang-format on */

struct location {
	const struct bank *bank;
	size_t index;          /* in the bank */
	size_t position;       /* the bytes of all earlier registers in the protocol */
	size_t offset, length; /* in the set */
};

static bool
locate(uint64_t number, struct location *at)
{
	size_t position = 0;

	for (const struct bank *bank = banks; bank < banks + sizeof(banks) / sizeof(banks[0]); bank++) {
		if (number < bank->count) {
			*at = (struct location){.bank = bank,
			    .index = number,
			    .position = position + number * bank->size,
			    .offset = bank->offset + number * bank->stride,
			    .length = bank->size < bank->stride ? bank->size : bank->stride};
			return true;
		}
		number -= bank->count;
		position += bank->count * bank->size;
	}
	return false;
}

/* The kernel copies no more than the set has. */
static bool
copy_set(int request, pid_t tid, const struct bank *bank, void *set)
{
	struct iovec room = {set, SET_MAX};

	return thread_ptrace(request, tid, (uint64_t)bank->set, (uintptr_t)&room) == 0;
}

bool
remote_registers_read(pid_t tid, uint64_t number, struct buffer *value)
{
	uint8_t set[SET_MAX] = {0}, bytes[VALUE_MAX] = {0};
	struct location at;

	if (!locate(number, &at) || !copy_set(PTRACE_GETREGSET, tid, at.bank, set))
		return false;
	memcpy(bytes, set + at.offset, at.length);
	remote_packet_hex(value, bytes, at.bank->size);
	return true;
}

bool
remote_registers_write(pid_t tid, uint64_t number, const char *value)
{
	uint8_t set[SET_MAX] = {0};
	struct location at;

	return locate(number, &at) && copy_set(PTRACE_GETREGSET, tid, at.bank, set) &&
	       remote_packet_bytes(&value, set + at.offset, at.length) && copy_set(PTRACE_SETREGSET, tid, at.bank, set);
}

bool
remote_registers_describe(uint64_t number, struct buffer *out)
{
	struct location at;

	if (!locate(number, &at))
		return false;
	buffer_printf(out, "name:%s", at.bank->name);
	if (at.bank->count > 1)
		buffer_printf(out, "%zu", at.index);
	buffer_printf(out, ";bitsize:%zu;offset:%zu;", 8 * at.bank->size, at.position);
	return true;
}
#endif
