/* Grades a class: finds whose each entry is (roster.h), arranges it (intake.h), marks it, and writes the gradebook. */
#ifndef GRADE_H
#define GRADE_H

#include "harness/lab/student/submission.h"

/* What the teacher has typed. Each may be NULL. */
struct grade_choice {
	const char *deadline; /* see deadline.h */
	const char *student;  /* the only one to grade, by the first column of the table, a name or an id */
};

/*
 * Marks the class in `folder`, which may be an archive, and writes the marks of all to `out`. It goes on with a grading
 * that was interrupted there (unfinished.h). With one student, it keeps the other rows that `out` has, and
 * uses their settings (settings.h). Returns an exit status.
 */
int grade_class(const struct submission *, const struct grade_choice *);

#endif
