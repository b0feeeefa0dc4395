/* The clocks and timers of a machine, and the limit on the real time of its turns. */
#ifndef VIRTUAL_TIME_H
#define VIRTUAL_TIME_H

#include "harness/vtime/tracer/machine.h"

#if TRACER

/* ---- vclock.c, calibration.c: time; vdso.c: its fast path; alarms.c: timers ------- */

/* The clocks that show the date, as bits: CLOCK_REALTIME, its _COARSE and _ALARM kinds, and CLOCK_TAI. */
#define VCLOCK_WALL_CLOCKS 0x921
/* After so many readings, a power of two, a thread gives way: it may be waiting for the clock in a loop. */
#define VCLOCK_READINGS 256

/* Sets the machine's clocks to the guest's, unless it is starting, and shows them to its processes. */
void vclock_update(struct machine *);
/* Returns what a clock of clock_gettime(2) shows. */
int64_t vclock_shown(const struct machine *, int clock);
/*
 * Read and write a struct timespec (`unit` 1) or timeval (1000). The address 0 reads as GUEST_NEVER, and is not
 * written. vclock_read() returns -1 for what the kernel would refuse.
 */
int64_t vclock_read(const struct thread *, uint64_t address, int unit);
void vclock_write(struct thread *, uint64_t address, int unit, int64_t time);
/*
 * Returns whether a call has waited for `span`, which may be GUEST_NEVER. The first time it sets the deadline and
 * returns false, so that even a span of 0 lets other threads run.
 */
bool vclock_waited(struct thread *, int64_t span);
/* Returns how much of that span is left. */
int64_t vclock_left(const struct thread *);
/* To be called when a thread has run. Those that doze wake up within a millisecond, to see what it has done. */
void vclock_rouse(const struct thread *);
/* For a wait that is over before it began. Returns true, unless the thread does little else: then time passes first. */
bool vclock_spin(struct thread *);
/* Makes the next reading of the clock in its process a system call. */
void vclock_trap_reading(struct thread *);
/* Return and set how often its process has read the clock. Each reading adds a nanosecond. */
int64_t vclock_readings(const struct thread *);
void vclock_set_readings(struct thread *, int64_t);
/* If the thread got SIGSEGV for reading the cycle counter, does that for it and returns true. */
bool vclock_read_counter(struct thread *);
sys_fn sys_time, sys_sleep, sys_yield;

/* To be called once at each system call. Sets `slow_readings` if the thread is going to time a loop. */
void calibration_consider(struct thread *);
/* Returns whether that function needs to see the thread's next call. */
bool calibration_watches(const struct thread *);
/* To be called when a thread has given way at a reading. Returns by how many readings the next such one comes early. */
int64_t calibration_skip(struct thread *, bool spins);

/* Gives a new program eddy's pages. `library` is the address of vdso(7), or 0. Returns false if that fails. */
bool vdso_install(struct thread *, uint64_t library);

/* Fires the timers of a process that are due, and returns when the next one is. */
int64_t alarms_fire(struct machine *, struct tracee *);
/* Deletes its timers from this index on. */
void alarms_delete(struct tracee *, int first);
sys_fn sys_itimer, sys_timer_create, sys_timerfd_create, sys_timer;

/* ---- overtime.c: --turn-limit ---------------------------------------------------- */

/* Starts or stops to watch. It takes SIGALRM. */
void overtime_watch(bool on);
/* Begins a turn that may take so long. */
void overtime_begin(double limit_s);
/*
 * Names the thread that is about to run, or NULL. Its process is killed when the time is up. With several
 * processors a thread gets SIGSTOP when it has computed for long: it may be spinning on a lock that another one holds.
 */
void overtime_running(const struct thread *);
/* Notes that time passes for such a thread. If that does not help, it soon gets no further stops. */
void overtime_spun(struct machine *);
/* To be called at the end of each thread. */
void overtime_exiting(const struct thread *);
/* Ends the run if that has happened in this turn. */
void overtime_report(struct guest *);

#endif
#endif
