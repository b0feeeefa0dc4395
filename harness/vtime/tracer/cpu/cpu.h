/* What the tracer must know of the processor. The files *_x86_64.c define all of it, and so do *_arm64.c. */
#ifndef CPU_H
#define CPU_H

#include <stddef.h>
#include <stdint.h>
#include <sys/syscall.h>
#include <sys/types.h>
#include <sys/user.h>

struct start;
struct thread;

/* Old system calls that newer processors never had get numbers there that no call has. */
#ifndef SYS_poll
enum {
	SYS_access = 300,
	SYS_alarm,
	SYS_arch_prctl,
	SYS_chmod,
	SYS_chown,
	SYS_creat,
	SYS_dup2,
	SYS_epoll_create,
	SYS_epoll_wait,
	SYS_getpgrp,
	SYS_lchown,
	SYS_link,
	SYS_lstat,
	SYS_mkdir,
	SYS_mknod,
	SYS_open,
	SYS_pause,
	SYS_poll,
	SYS_readlink,
	SYS_rename,
	SYS_rmdir,
	SYS_select,
	SYS_signalfd,
	SYS_stat,
	SYS_symlink,
	SYS_time,
	SYS_unlink,
};
#endif

/* The value of a macro as a string, for assembly code. */
#define CPU_QUOTE(x) #x
#define CPU_TEXT(x)  CPU_QUOTE(x)

/* Registers by their use. Two of them may be the same one. */
enum cpu_register {
	CPU_PC,
	CPU_STACK,
	CPU_FRAME,
	CPU_LINK,   /* the return address of a function that calls none, or else the same as CPU_PC */
	CPU_NUMBER, /* of the system call that the next instruction makes */
	CPU_RESULT,
	CPU_ARGUMENT, /* the first of six */
	CPU_REGISTERS = CPU_ARGUMENT + 6,
};

/* A few bytes of code, in the low end of a word. */
struct cpu_instruction {
	uint64_t bytes;
	size_t length;
};

/* A function of vdso(7), and where in `code` its replacement begins. */
struct cpu_function {
	const char *name, *code;
};

#define CPU_SITE_REACH     128 /* bytes on either side of an instruction that its patch may change */
#define CPU_TRAMPOLINE_MAX 96  /* bytes */

/* An instruction that is to jump to the shim instead of making system calls. */
struct cpu_site {
	uint64_t address;
	long call;                        /* that a thread has just made there */
	uint8_t code[2 * CPU_SITE_REACH]; /* the instruction is at CPU_SITE_REACH */
	uint64_t trampoline, entry;       /* the addresses of its trampoline and of shim_entry in the process */
};

struct cpu_change {
	uint64_t address;
	struct cpu_instruction code;
};

/* Only the last change has any effect on a thread. */
struct cpu_patch {
	uint8_t trampoline[CPU_TRAMPOLINE_MAX];
	struct cpu_change changes[2];
	size_t count;
};

extern const struct cpu {
	const char *name;                     /* as uname(1) has it */
	uint32_t audit_arch;                  /* as a seccomp filter sees it */
	size_t offsets[CPU_REGISTERS];        /* in struct user_regs_struct */
	struct cpu_instruction call;          /* makes a system call */
	struct cpu_instruction trap;          /* a breakpoint */
	int clear_tid_argument;               /* of clone(2) */
	uint64_t jump_reach;                  /* of cpu_jump(), in bytes */
	const char *code, *code_end;          /* works at PAGES_VDSO (shim.h) */
	const struct cpu_function *functions; /* up to one without a name */
	const char *counter_readers;          /* the common programs that read its cycle counter, or NULL */
} cpu;

/* Reads the registers of a stopped thread, and the system call that it is in, or -1. Returns false for 32-bit code. */
bool cpu_load(pid_t, struct user_regs_struct *, long *call);
/* Writes them. With the call -1 the kernel skips the one that the thread is in, and never restarts it. */
void cpu_store(pid_t, const struct user_regs_struct *, long call);
/* Puts a thread back on the instruction at which it has met `trap`. A debug register does not stop it there again. */
void cpu_rewind_trap(struct user_regs_struct *);
/* Returns code for the beginning of a function that jumps so many bytes from there. */
struct cpu_instruction cpu_jump(int64_t distance);
/*
 * Fills in a zeroed patch, or returns false if there is no room for one. A thread can still go on at every instruction
 * of the program: at the site it makes the call, and behind the site it has made it.
 */
bool cpu_plan_patch(const struct cpu_site *, struct cpu_patch *);
/* Reads the cycle counter in this process. */
void cpu_read_counter(void);
/* If the next instruction, which begins with `code`, reads that counter, does it with this value and returns true. */
bool cpu_emulate_counter(struct user_regs_struct *, uint32_t code, uint64_t ticks);

/* Hides the instructions for random numbers from a new program, which stands at a system call, if that is possible. */
void cpu_hide_random(struct thread *, struct start *);
/* Returns whether programs can find such instructions on this machine nevertheless. */
bool cpu_shows_random(void);
/* If the next instruction asks for the processor's features, does it without those and returns true. */
bool cpu_emulate_features(struct user_regs_struct *, uint32_t code);
/*
 * Forbids that instruction to eddy, too, or allows it again. Otherwise the kernel would change the processor's setting
 * at each switch between eddy and a program, which in a virtual machine takes several times as long as the switch.
 */
void cpu_match_programs(bool on);

#endif
