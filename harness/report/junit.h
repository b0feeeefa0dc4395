/* Writes results as JUnit's XML, which GitLab, Jenkins and most other CI systems show. */
#ifndef JUNIT_H
#define JUNIT_H

#include "buffer.h"

#define JUNIT_TEXT_MAX 16384 /* bytes of one text; the middle of a longer one is left out */

/* FAILED: the verdict is not the wanted one. ERROR: there is no verdict. */
enum junit_outcome { JUNIT_PASSED, JUNIT_FAILED, JUNIT_ERROR, JUNIT_SKIPPED, JUNIT_OUTCOMES };

/* Texts may hold any bytes. What XML cannot express becomes U+FFFD. The details of a pass are its warnings. */
struct junit_case {
	const char *group, *name; /* CI systems tell tests apart by these two */
	enum junit_outcome outcome;
	const char *message, *details; /* why it has not passed, in one line and in full; either may be NULL */
};

/* A report that is being collected. Zero-initialise it. */
struct junit {
	struct buffer cases;
	size_t counts[JUNIT_OUTCOMES];
};

/* Adds a test. Its texts are copied. */
void junit_add(struct junit *, const struct junit_case *);
/* Adds a run of eddy, whose exit status gives the outcome and the message. */
void junit_add_run(struct junit *, const char *group, const char *name, int status, const char *details);

/*
 * Writes the report as one suite of this name, and frees it. With a NULL path it only frees it. Returns false, after
 * one line on stderr, if the file cannot be written.
 */
bool junit_save(struct junit *, const char *suite, const char *path);

/*
 * Call it before the tests: saves a report which says that they did not end. So a bad path shows at once, and a crash
 * does not leave the report of an earlier run. Pipes and devices are left alone. Otherwise like junit_save().
 */
bool junit_begin(const char *suite, const char *path);

#endif
