/*
 * The last lines of a command that has shown a failure: the verdict, the finding in one sentence, and the next command.
 * They wait until the command ends, so that no warning or table pushes them out of the window.
 *
 * On a terminal the code waits, too, since only then it is known how much of the window is left for it.
 */
#ifndef CLOSING_H
#define CLOSING_H

#include "screen.h"

/* Lets this process keep lines for closing_print(). Its children, and programs that never call it, print at once. */
void closing_open(void);
bool closing_is_open(void);

/* Prints a screen, and keeps any finding and next command of it. A terminal gets only as much code as has room. */
void closing_show(const struct screen *);
/* The same with all of its code. */
void closing_show_whole(const struct screen *);
/* Prints the code that waits. Call it before another screen, or much else. The finding still comes last. */
void closing_go_on(void);
/* Gives the next screen the whole window. Otherwise it shares that with all that the command has printed. */
void closing_begin_window(void);

/* Sets the verdict. Without one there are no last lines. It copies the texts, as all these functions do. */
void closing_set_verdict(const struct screen_verdict *);
/* The same, and it also prints the verdict now. */
void closing_print_verdict(const struct screen_verdict *);
/* Sets the finding, which is a title, and the next command. Each replaces that of the last screen, unless it is NULL.
 */
void closing_set_finding(const char *title, const char *next);
/* Returns whether there is a next command. */
bool closing_has_next(void);

/* These print on stderr, but not into the middle of a screen: while code waits, so does their text. */
void closing_warn(const char *sentences); /* as warnx(3) does */
void closing_put_warnings(const char *lines);

/* Prints lines that scripts expect at the very end. After a verdict they wait, and follow the next command. */
void closing_printf(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Prints all that has waited. */
void closing_print(void);

/* Appends a verdict and a screen's finding as one line, for a report that has its own last lines. */
void closing_write_gist(struct buffer *, const struct screen_verdict *, const struct screen *);

#endif
