/* Binds eddy and its nodes to one processor. Errors are ignored, as no result depends on where a process runs. */
#ifndef AFFINITY_H
#define AFFINITY_H

#include <stdint.h>
#include <sys/types.h>

/* Notes the processors that eddy may use. Returns false if the system cannot bind, or if somebody chose a policy. */
bool affinity_begin(void);

/*
 * Says that this process and its children are one of several jobs, numbered from 0. If the jobs need all processors,
 * each gets its own: two that happened to bind to the same one would stay there. One job of one undoes that.
 */
void affinity_assign(int job, int jobs);

/* Binds this process to the processor of its job, or else to the one that it runs on. */
void affinity_bind(void);
/* Gives this process all noted processors again, if it is bound or was forked from a bound one. */
void affinity_release(void);
/* Binds a process with one thread beside this one, if this one is bound. Otherwise releases what it once bound. */
void affinity_follow(pid_t);

/* Returns the processor time that a process has taken, in nanoseconds; 0 if it is not known. */
int64_t affinity_time_used(pid_t);

#endif
