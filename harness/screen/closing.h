/*
 * The last lines of a command that has shown a failure: the verdict, the finding in one sentence, and the next command.
 * They wait until the command ends, so that no warning or table pushes them out of the window.
 */
#ifndef CLOSING_H
#define CLOSING_H

#include "screen.h"

/* Lets this process keep lines for closing_print(). Its children, and programs that never call it, print at once. */
void closing_open(void);
bool closing_is_open(void);

/* Prints a screen, and keeps any finding and next command of it. */
void closing_show(const struct screen *);

/* Sets the verdict. Without one there are no last lines. It copies the texts, as all these functions do. */
void closing_set_verdict(const struct screen_verdict *);
/* The same, and it also prints the verdict now. */
void closing_print_verdict(const struct screen_verdict *);
/* Sets the finding, which is a title, and the next command. Each replaces that of the last screen, unless it is NULL.
 */
void closing_set_finding(const char *title, const char *next);
/* Returns whether there is a next command. */
bool closing_has_next(void);

/* Prints lines that scripts expect at the very end. After a verdict they wait, and follow the next command. */
void closing_printf(const char *format, ...) __attribute__((format(printf, 1, 2)));
/* Prints all that has waited. */
void closing_print(void);

/* Appends a verdict and a screen's finding as one line, for a report that has its own last lines. */
void closing_write_sentence(struct buffer *, const struct screen_verdict *, const struct screen *);

#endif
