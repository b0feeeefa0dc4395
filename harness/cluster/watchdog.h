/*
 * Explains how a simulated node ended eddy. Such a node is linked into eddy, so
 * its mistakes end the whole process: it never returns from a message, answers
 * another node without end while virtual time stands still, crashes, or calls
 * exit(). The watchdog then prints the node, what it was handling, and the
 * virtual time.
 */
#ifndef WATCHDOG_H
#define WATCHDOG_H

#include <stddef.h>
#include <stdint.h>

#include "harness/network/loop.h"

/* Virtual time must pass within this many seconds of processor time. */
#define WATCHDOG_S 10

/* The last lines that are printed: whole lines, or "". */
struct watchdog_advice {
	const char *again;     /* how to reproduce it */
	const char *sanitized; /* after a crash: how to find the place in the code */
};

/* What the watchdog has ended the process for, with status 255. */
enum watchdog_finding { WATCHDOG_NOTHING, WATCHDOG_NEVER_RETURNS, WATCHDOG_TIME_STANDS_STILL, WATCHDOG_EXIT };

/*
 * From now on the watchdog prints nothing, so the last lines on stderr are the node's own. It sets `*finding` instead
 * if a node is to blame, which is of use in memory that is shared with a parent process.
 */
void watchdog_report_to(volatile enum watchdog_finding *finding);

/*
 * Starts to watch. Eddy exits with status 255 when the loop's time has not changed for `limit_ms` of processor time, or
 * when a node calls exit(). A signal still ends it as usual, after the explanation. The advice is copied.
 */
void watchdog_begin(const struct loop *, int64_t limit_ms, const struct watchdog_advice *);
void watchdog_end(void);
/* Has this function called from the handler of a crash, also after watchdog_end(). */
void watchdog_on_crash(void (*)(void));

/*
 * To be called when a node begins to handle a message, or, if `message` is NULL, to do what `doing` says ("a timer").
 * The strings are borrowed until watchdog_leave().
 */
void watchdog_enter(const char *node, const char *doing, const char *message, size_t length);
void watchdog_leave(void);
/* Notes that this turn has contradicted a cross-node invariant. An abort() in it is then no mistake with memory. */
void watchdog_note_contradiction(void);
/* Returns whether the watchdog is about to end eddy for this turn. A node that can be ended alone should be, now. */
bool watchdog_is_impatient(void);

#endif
