/* Says whose each entry of a class is, from the names that Moodle, Canvas, Blackboard and Gradescope give them. */
#ifndef ROSTER_H
#define ROSTER_H

#include <stdio.h>
#include <sys/types.h>

#include "export_name.h"
#include "harness/lab/student/kit.h"

#define ROSTER_ENTRIES_MAX 20000

/* An entry of the class: a folder or a file. */
struct roster_entry {
	const char *name;  /* in the class */
	const char *place; /* its path in the submission, without the platform's prefix; "." for the student's folder */
	const char *attempt; /* when it was handed in, as YYYY-MM-DD-hh-mm-ss; NULL: its name does not say */
	struct roster_entry *next;
};

struct student {
	const char *key;       /* entries with the same key are one submission */
	const char *label;     /* unique, and the name of a file */
	const char *name, *id; /* as far as the platform tells them; else empty */
	bool late;
	const char *unclaimed; /* NULL, or why this entry is nobody's submission */
	struct roster_entry *entries;
};

/* All that it points to is in the arena. */
struct roster {
	struct arena *arena;
	const struct language *languages;
	const char *folder; /* that has the entries */
	struct student *students;
	size_t count;
	const char *left_out; /* the entries that no student has made, with commas between them; may be empty */
	const char *refusal;  /* NULL, or why the folder is no class, in words that can follow its name */
};

/*
 * Reads a class. If all of it is in one subfolder, as exports have it, that is read in its place; `packed` says that
 * the class came as an archive, where this is usual. `out`, the folder for the marks, may lie in the class. Both paths
 * are absolute.
 */
void roster_read(struct roster *, struct arena *, const char *folder, const char *out, bool packed);
/* Adds one entry of this type, such as S_IFDIR. `students` needs room for one more. See export_name_read(). */
void roster_add(struct roster *, const char *name, mode_t type, const char *const neighbours[2]);
/* Takes the names and ids from Gradescope's submission_metadata.yml. */
void roster_read_submitters(struct roster *, FILE *);

#endif
