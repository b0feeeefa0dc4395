/*
 * What labs share, in workloads/lab-kit: the scripts that confine a submission and try a node, and a folder for each
 * language. That folder has `build.sh`, the helper, and an empty node, whose name gives the language's suffix: node.py.
 */
#ifndef KIT_H
#define KIT_H

#include "harness/shell/shell_words.h"
#include "submission.h"

#define KIT_BUILD   "build.sh"
#define KIT_CHECK   "check.sh" /* makes a checked build in the same way; only C has one */
#define KIT_CHECKED "-checked" /* ends the name of the folder of such a build, which confine.sh treats differently */
#define KIT_CONFINE "confine.sh"
#define KIT_TRY     "try.sh"

#define KIT_CONFINE_ARGUMENTS 3 /* so many of the arguments of kit_add_program() are for that script */

/* Begins each line of a build that names something which the helper cannot run. */
#define KIT_WARNING "Warning: "

struct language {
	const char *name, *folder;
	const char *suffix; /* with its dot */
};

/* Returns the absolute path of a file in the kit. */
char *kit_path(struct arena *, const char *name);
/* Returns all languages. The list ends with a NULL name. */
const struct language *kit_languages(struct arena *);
/* Returns the language of a source, by its name, or NULL for any other file. */
const struct language *kit_language_of(const struct language *all, const char *name);
/* Returns the first language, from `first` on, in which the folder has a source called `stem`, or NULL. */
const struct language *kit_language_in(
    struct arena *, const struct language *first, const char *folder, const char *stem);
/* Copies a language's helper into a folder, and leaves the files that it has already. */
void kit_copy_helper(struct arena *, const struct language *, const char *folder);

/*
 * Runs a script of the kit in a directory, for at most `limit_s`, with its output in a file. It finds eddy's files in
 * $EDDY, $EDDY_HEADERS and $EDDY_LIBRARY. `words` ends with NULL. Returns whether it succeeded.
 */
bool kit_run(const struct submission *, const char *directory, const char *output, const char *const words[]);
/*
 * Builds a source that is in the folder `from`, and makes the file `program` in `folder`, an absolute path. If the
 * submission is confined, so is the compiler, and both folders must be the same. *said gets the compiler's output.
 * The script is KIT_BUILD or KIT_CHECK.
 */
bool kit_build(const struct submission *, const struct language *, const char *script, const char *from,
    const char *source, const char *folder, const char **said);
/*
 * Adds the flags of eddy sim that run the program which kit_build() made in `folder`, confined as the submission is.
 * They end with "--" and the program's first arguments. If the submission is confined, `folder` must be absolute.
 */
void kit_add_program(const struct submission *, const char *folder, struct shell_words *);

#endif
