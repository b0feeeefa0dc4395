/*
 * Reads the names that learning platforms give to the entries of an export:
 *
 * - Moodle: Ada King_123_assignsubmission_file_ is a folder, or else the prefix of each file. The name and the number
 *   may also be those of a group. The default group has no number.
 * - Blackboard: Lab 1_aking_attempt_2030-01-31-23-59-00_node.py, and a receipt that has .txt after the time. The word
 *   "attempt" may be translated.
 * - Canvas: kingada_LATE_123_4567_node.py, with the numbers of the student and of the file; or kingada_123_text.html.
 *   A group has its own name and the number of one member. An anonymous file is called anon_Kq7Zw_4567_node.py.
 *
 * The end of a name is the student's own choice, and may look like any of these. So only the first prefix counts.
 */
#ifndef EXPORT_NAME_H
#define EXPORT_NAME_H

#include "harness/value/arena.h"

enum platform { PLATFORM_NONE, PLATFORM_CANVAS, PLATFORM_MOODLE, PLATFORM_BLACKBOARD };

/* Its texts are in the arena, and are empty if the name lacks them. */
struct export_name {
	enum platform platform;
	const char *key; /* entries with the same key are one submission */
	const char *name, *id;
	const char *rest;    /* the student's own name for the file */
	const char *attempt; /* the time of submission, as YYYY-MM-DD-hh-mm-ss */
	bool is_late, is_anonymous;
	bool has_files; /* Moodle: it is for uploaded files, and not for typed text */
	/*
	 * The id may be another part of the name. team_7_102_9001_node.py is from student 7 or from the group team_7,
	 * and Lab_a_king is from king or from a_king.
	 */
	bool is_ambiguous;
};

/*
 * Reads a name. If it is from no platform, all texts are empty. `neighbours` are the entries before and after it in
 * sorted order, or NULL. They can show which number in one of Canvas' names belongs to the file.
 */
struct export_name export_name_read(struct arena *, const char *name, bool is_folder, const char *const neighbours[2]);

/* Returns the name of a student or a group as Moodle writes it into the name of an entry. */
const char *export_name_as_moodle(struct arena *, const char *name);
/* The same for Canvas, but the case of the letters is kept. */
const char *export_name_as_canvas(struct arena *, const char *name);

#endif
