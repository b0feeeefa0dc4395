/*
 * The shim is a little code that eddy copies into a traced process, to answer frequent system calls there. A stop costs
 * two context switches, and each look at the thread's registers or memory another system call. Shadow's shim and rr's
 * syscall buffer are the models.
 *
 * The instruction of a frequent call is patched to jump to the shim (shim_sites.c). Before a thread runs, eddy writes
 * what it knows to memory that both share (shim_host.c). With that the shim (shim.c) does one of four things:
 *
 * - It answers the call, and notes the effect for eddy: it prints a message, say, or wakes a thread.
 * - It asks eddy. It describes the call in the shared memory, and stops with a call that does nothing. eddy's answer
 *   comes back the same way. If eddy needs more than that, it puts the thread back at its own instruction.
 * - It hands over to the thread that eddy would run next, if the call is sure to wait (handover.h).
 * - It passes the call to the kernel, if eddy does not trace it.
 *
 * The shim only saves time. It answers as eddy would, so a run is the same with and without it.
 */
#ifndef SHIM_H
#define SHIM_H

#include <stdint.h>

/* The pages that each process gets from eddy, as offsets. The shared memory begins a page on every system. */
#define PAGES_VDSO        0     /* the code that replaces vdso(7) */
#define PAGES_SPARE_CODE  4088  /* one instruction */
#define PAGES_TRAMPOLINES 4096  /* one for each patched instruction that can jump so far */
#define PAGES_READINGS    8192  /* how often it has read a clock; each reading adds a nanosecond */
#define PAGES_SAVED_STACK 8200  /* the thread's stack pointer, while it is in the shim */
#define PAGES_BORROWED    8208  /* a byte: a handover has taken place; the selector of PR_SET_SYSCALL_USER_DISPATCH */
#define PAGES_ROOM        8256  /* the arguments of a call that eddy has it make */
#define PAGES_STACK       12288 /* the end of the shim's stack; a goroutine's has no room to spare */
#define PAGES_PATHS       12288 /* two paths that take the place of those in a call */
#define PAGES_SHIM        24576 /* the section SHIM_SECTION of eddy */
#define PAGES_CONTEXTS    32768 /* a struct shim_context for each of the first threads */
#define PAGES_SHARED      65536 /* struct shim_memory; only its clock until the first patch */
#define PAGES_SIZE        131072

/* All of the shim's code is in this section, and refers to nothing outside it. See harness/make/eddy.mk. */
#define SHIM_SECTION "eddy_shim"

/* With this as its sixth argument, read(2) or epoll_wait(2) passes the filter. */
#define SHIM_PASSWORD 0x5be1c0de8d27f4a9

#define SHIM_CALLS         512 /* all numbers of traced calls are below this */
#define SHIM_WAITERS_MAX   64
#define SHIM_HANDOVERS_MAX 6 /* between two stops */
#define SHIM_COPIES_MAX    4
#define SHIM_COPY_BYTES    32
#define SHIM_WRITE_MAX     32768 /* bytes; a longer write goes through the pipe */
#define SHIM_RECORDS_MAX   53248 /* bytes */
#define SHIM_INPUT_MAX     4096  /* bytes, which an empty pipe is sure to take */

/* What a process reads its clocks from. */
struct vdso_clock {
	int64_t monotonic, wall;
};

/* A system call, as the thread has made it. The code in shim_*64.c saves the registers in this order. */
struct shim_call {
	int64_t result;
	uint64_t number, args[6];
	uint64_t origin; /* an address in the trampoline that it came through */
};

/* Some bytes that an argument points to. */
struct shim_copy {
	uint64_t address, length;
	char bytes[SHIM_COPY_BYTES];
};

/* A call for eddy to handle. */
struct shim_question {
	struct shim_call call;
	uint64_t copy_count;
	struct shim_copy copies[SHIM_COPIES_MAX];
};

#define SHIM_VECTOR_BYTES 2816

/* All registers of a thread that has asked. shim_x86_64.c saves the first two members. */
struct shim_context {
	_Alignas(64) char vectors[SHIM_VECTOR_BYTES];
	uint64_t registers[10];
	struct shim_call call;
};

/* A thread that waits in futex(2). */
struct shim_waiter {
	uint64_t address;
	uint64_t context; /* the address of its struct shim_context; 0: the shim must not hand over to it */
	uint32_t bitset;  /* 0: it no longer waits */
	int32_t tid;
	uint32_t woken_in; /* the number of the slice in which the shim has woken it, from 1; 0: none */
	bool has_run;
};

/* How far a thread had come when it handed over or stopped. The members are as in struct shim_memory. */
struct shim_slice {
	struct shim_question question;
	int32_t calls_left, spins;
	uint32_t records_length;
	uint32_t next; /* the index of the waiter that has taken over */
};

/*
 * Some bytes follow this, up to the next multiple of eight. On the way to eddy the place is the descriptor that they
 * were written to. In an answer it is the address where they belong.
 */
struct shim_record {
	uint64_t place, length;
};
#define SHIM_RECORD_SIZE(length) (sizeof(struct shim_record) + ((length) + 7) / 8 * 8)

enum shim_state { SHIM_IDLE, SHIM_ASKING, SHIM_ANSWERED };

/* A program with a wild pointer can write to this, too. So eddy checks all that it reads here. */
struct shim_memory {
	struct vdso_clock clock;     /* first */
	uint64_t save_to, load_from; /* second and third: where a thread's context goes, and comes from; 0: nowhere */
	uint32_t state;              /* enum shim_state */
	int32_t calls_left;          /* that the shim may answer before the thread has to stop */
	int32_t spins;               /* as in struct thread */
	int32_t pid, tid;            /* as getpid(2) and gettid(2) tell them */
	int32_t waiter_count;        /* -1: there are too many */
	uint32_t unread;             /* bytes that a read of descriptor 0 is sure to find */
	uint32_t parked;    /* 0, or those bytes are not in the pipe: they are the last of so many in `input` */
	uint32_t printable; /* a bit for each descriptor whose output may go to `records` */
	uint32_t alone;     /* 1: machine_is_alone() */
	uint32_t records_length;
	int32_t handover_calls;         /* `calls_left` of a thread that takes over; 0: none may */
	uint32_t handover_room;         /* no thread takes over once `records_length` is above this */
	uint32_t handovers;             /* so far; each has filled one of `slices` */
	uint8_t traced[SHIM_CALLS / 8]; /* a bit for each call */
	struct shim_question question;  /* with SHIM_ANSWERED, `call` has the result */
	struct shim_waiter waiters[SHIM_WAITERS_MAX];
	struct shim_slice slices[SHIM_HANDOVERS_MAX];
	char input[SHIM_INPUT_MAX];
	_Alignas(struct shim_record) char records[SHIM_RECORDS_MAX];
};
_Static_assert(sizeof(struct shim_memory) <= PAGES_SIZE - PAGES_SHARED, "the shared memory is too small");

/* What the code in shim_*64.c does next. */
#define SHIM_RETURN 0 /* returns `result` to the program */
#define SHIM_PASS   1 /* makes the call, and returns to the program */
#define SHIM_STOP   2 /* makes the call, and then calls shim_take_answer() */
#define SHIM_SWITCH 3 /* saves and loads a context, and then calls shim_take_answer() */

#pragma GCC visibility push(hidden)

/* ---- shim.c: these run in the traced process, and return one of the numbers above */

/* Handles a call that a thread makes at a patched instruction. It may change the call. */
int shim_handle(struct shim_call *, struct shim_memory *);
/* Fills in the call as it was, with eddy's result. After a handover it is the call of the thread that was woken. */
int shim_take_answer(struct shim_call *, struct shim_memory *);

/* ---- shim_*64.c: the same */

/* Copies bytes. Returns false for a bad address: eddy catches the fault, and goes on at shim_copy_failed. */
bool shim_copy(uint64_t to, uint64_t from, uint64_t length);
extern const char shim_copy_failed[];
/* Makes a system call with SHIM_PASSWORD. The fifth argument is 0. */
int64_t shim_kernel(uint64_t first, uint64_t second, uint64_t third, uint64_t fourth, uint64_t number);

/* Where a trampoline enters the shim. */
extern const char shim_entry[];
/* The bounds of SHIM_SECTION, from the linker. */
extern const char shim_begin[] __asm__("__start_" SHIM_SECTION), shim_end[] __asm__("__stop_" SHIM_SECTION);

#pragma GCC visibility pop

#endif
