/*
 * The event loop: a queue of events over a clock. The clock is either the wall clock, and the loop
 * then also waits for file descriptors, or a virtual one that jumps from event to event. Everything
 * else in eddy runs from here, which is why the same code serves real tests and simulations. Events
 * due at the same time run in the order in which they were set.
 */
#ifndef LOOP_H
#define LOOP_H

#include <stdint.h>
#include <stdio.h>

#define MS_NS ((int64_t)1000000)
#define S_NS  ((int64_t)1000000000)

enum clock_kind { CLOCK_WALL, CLOCK_VIRTUAL };

struct loop;
typedef void loop_fn(void *arg);
typedef void loop_fd_fn(void *arg, short revents);

struct loop *loop_new(enum clock_kind);
void loop_free(struct loop *); /* Pending events are dropped without being run. */
bool loop_is_virtual(const struct loop *);

/*
 * Nanoseconds since loop_new(). A virtual clock stands still while an event runs; the other reads
 * CLOCK_MONOTONIC each time.
 */
int64_t loop_now(const struct loop *);

/*
 * Calls fn(arg) at that time, or as soon as possible if the time has passed. Returns a handle for
 * loop_cancel(), which is never 0 and never reused. eddy exits with a message if more than 4
 * million events are pending.
 */
uint64_t loop_at(struct loop *, int64_t time_ns, loop_fn *, void *arg);
/* The same, `delay_ns` from now. */
uint64_t loop_after(struct loop *, int64_t delay_ns, loop_fn *, void *arg);
void loop_cancel(struct loop *, uint64_t handle); /* does nothing for 0, or if the event has run */

/*
 * Wall clock only: calls fn(arg, revents) whenever one of `events` (as in poll(2)) has occurred on
 * the descriptor. A descriptor has at most one watch.
 */
void loop_watch(struct loop *, int fd, short events, loop_fd_fn *, void *arg);
/* Changes which events a watch waits for; 0 pauses it. */
void loop_events(struct loop *, int fd, short events);
/* Ends a watch. Call it before closing the descriptor. */
void loop_unwatch(struct loop *, int fd);

/*
 * Runs events until loop_stop() is called, or until nothing can happen any more: no event is
 * pending, and every watch is paused.
 */
void loop_run(struct loop *);
void loop_stop(struct loop *);
/*
 * Virtual clock only: calls fn(arg) after every few events. That is no event, so it changes nothing in a simulation,
 * unless it stops the loop.
 */
void loop_poll(struct loop *, loop_fn *, void *arg);
/* Virtual clock only: runs all events that are due up to and including that time, unless loop_stop() is called. */
void loop_run_until(struct loop *, int64_t time_ns);
/* When the first pending event is due; INT64_MAX if there is none. */
int64_t loop_due(const struct loop *);
/* How many events have been set so far. */
uint64_t loop_events_set(const struct loop *);

/*
 * A trace for people: loop_trace() writes a line to the given file, with the time in front. NULL
 * turns it off. The file is borrowed.
 */
void loop_trace_to(struct loop *, FILE *);
bool loop_is_traced(const struct loop *);
void loop_trace(struct loop *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

/*
 * A rolling hash of everything that happened in a simulation. Each module mixes in what it does, so
 * two runs from the same seed must end with the same hash.
 */
void loop_mix(struct loop *, const void *bytes, unsigned long length);
void loop_mix_number(struct loop *, uint64_t);
uint64_t loop_hash(const struct loop *);

#endif
