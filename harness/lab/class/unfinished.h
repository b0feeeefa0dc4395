/*
 * Lets the grading of a class go on after an interruption. Until it has ended, the folder `out` has a subfolder with
 * the simulated date, and with a digest for each submission that has its mark. The digest covers the submission, the
 * lab, its kit, eddy itself, and the flags that can change a mark. These functions exit with a message if they fail.
 */
#ifndef UNFINISHED_H
#define UNFINISHED_H

#include "harness/lab/student/submission.h"

struct unfinished {
	struct arena *arena;
	const char *folder;
	bool is_resumed, is_update;
	uint64_t settings; /* the digest of all but the submissions */
	int lock;
};

/*
 * Creates `out`, unless it has an unfinished grading. In that case its date replaces one that eddy has chosen. If this
 * grading `is_update` of one row, `out` exists, and it stays as finished or unfinished as it was.
 */
void unfinished_open(struct unfinished *, struct submission *, bool is_update);
/* Returns the digest of an arranged submission. */
const char *unfinished_digest(const struct unfinished *, const char *arranged);
/* Returns whether the student has got a mark with this digest. If not, any other mark is forgotten. */
bool unfinished_recall(const struct unfinished *, const char *student, const char *digest);
/* Notes that all files of the student's mark are written. */
void unfinished_note(const struct unfinished *, const char *student, const char *digest);
/* After a grading that `has_ended`, `out` can only be updated. */
void unfinished_close(const struct unfinished *, bool has_ended);

#endif
