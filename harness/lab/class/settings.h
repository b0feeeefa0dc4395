/*
 * What a grading remembers, so that a student who is graded later is treated like the others: its deadline, and a
 * digest of its secret. The file lies in the folder `out`, and never in a student's folder.
 */
#ifndef SETTINGS_H
#define SETTINGS_H

#include "harness/lab/student/submission.h"

#define SETTINGS_FILE "grading.json"

struct settings {
	bool is_known;        /* false: there is no file, as in the gradings of earlier releases */
	const char *deadline; /* as deadline_parse() returns it; NULL: there is none */
	const char *digest;   /* NULL: the grading has no secret */
};

/* Reads the settings of `out`. Exits with a message if the file is damaged. */
struct settings settings_read(const struct submission *);
/* Stores the deadline, which may be NULL, and the digest of the submission's secret. Exits if it cannot. */
void settings_write(const struct submission *, const char *deadline);
/* Exits with a message if the submission has another secret, or has one where the grading had none. */
void settings_check_secret(const struct settings *, const struct submission *);

#endif
