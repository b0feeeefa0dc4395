/*
 * Says on stderr what eddy is doing, once that has taken two seconds: in one live line on a terminal, and otherwise in
 * a line now and then. Forked children share the line, also if their stderr is redirected. Until status_open() nothing
 * is shown.
 *
 * Whoever sets a text must call status_erase() before anything is printed to eddy's stdout or stderr. Clearing the last
 * text does that.
 */
#ifndef STATUS_LINE_H
#define STATUS_LINE_H

/* If this variable is "off", no progress is shown. A number is set by status_before_exec(). */
#define STATUS_VARIABLE "EDDY_PROGRESS"

/* The line has a text of each level, in this order. */
enum status_level {
	STATUS_TASK, /* a stage of a lab, a challenge, a class, a file */
	STATUS_STEP, /* a sweep, a search, a minimisation, a build */
	STATUS_RUN,  /* one run */
};
#define STATUS_LEVELS 3

/* Begins, on the present stderr. */
void status_open(void);
/* From now on this process and its children show nothing. Their texts still count for the others. */
void status_mute(void);
/*
 * Call it in a child before it executes a program. An eddy that starts there shows nothing. If `shares`, its texts
 * appear on this line.
 */
void status_before_exec(bool shares);

/* Sets the text of a level, and calls status_tick(). */
void status_set(enum status_level, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Removes the text of this level and of those after it. */
void status_clear(enum status_level);
/* Shows the line if that is due. Call it a few times a second while waiting. It is safe in a signal handler. */
void status_tick(void);
/* Lets a timer call status_tick() while this process computes, or ends that. */
void status_tick_while_computing(bool);
/* Erases the live line until the next tick. It is safe in a signal handler. */
void status_erase(void);
/* Sets the results so far, which an interruption prints on stdout. The text is borrowed, and may be NULL. */
void status_set_remains(const char *);
/*
 * Prints those results, and then "Interrupted: " and the texts, in the process that called status_open(). It is safe in
 * a signal handler.
 */
void status_interrupted(void);

#endif
