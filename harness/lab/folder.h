/*
 * The files of labs and submissions. A submission is not trusted: only plain files of a limited size are read from it,
 * and symbolic links are never followed. Results are in the arena. Functions that write exit with a message if they
 * fail.
 */
#ifndef FOLDER_H
#define FOLDER_H

#include <sys/stat.h>

#include "harness/value/listing.h"

#define FOLDER_FILE_MAX  (256 << 10) /* bytes */
#define FOLDER_FILES_MAX 1000        /* files and folders in a tree */
#define FOLDER_DEPTH_MAX 16          /* folders within each other */

/* In the folder of a student's results. */
#define FOLDER_GRADED  "submission"   /* the files that were graded */
#define FOLDER_REPORT  "report.txt"   /* what `eddy lab` has printed */
#define FOLDER_RESULTS "results.json" /* the grade, in Gradescope's format */

/* Returns "folder/name", or only the name if the folder is ".". */
char *folder_path(struct arena *, const char *folder, const char *name);
/* Returns the absolute path of a folder. Exits with a message if there is no such folder. */
char *folder_absolute(struct arena *, const char *folder);
/* Returns whether the folder has an entry of this name, of any type. */
bool folder_has(struct arena *, const char *folder, const char *name);
/* Returns the type of an entry, such as S_IFDIR or S_IFLNK, or 0 if there is none. */
mode_t folder_type(const char *path);
/* Returns the last part of a path. */
const char *folder_base(const char *path);
/* Returns a relative path without its last part, or "." if it has only one. */
const char *folder_parent(struct arena *, const char *path);
/* Returns the sorted names of one type, S_IFREG or S_IFDIR, without hidden ones. The list ends with NULL. */
char **folder_names(struct arena *, const char *folder, mode_t type);

/* Returns whether systems and tools leave files or folders of this name behind, as .git and __pycache__. */
bool folder_is_litter(const char *name);
/* Returns whether a folder has the results of a student whom `eddy lab grade` has graded. */
bool folder_is_feedback(struct arena *, const char *folder);
/* Returns whether it is that, a virtual environment, a cache or a stored run. */
bool folder_is_generated(struct arena *, const char *folder);
/*
 * Returns the relative paths of all files and links in a folder and its subfolders, without litter, hidden names,
 * virtual environments and stored runs. The list ends with NULL. Past a limit it returns NULL, with a reason in *why.
 */
char **folder_tree(struct arena *, const char *folder, const char **why);

/*
 * Returns a text file, or NULL with a reason in *why that begins with the name. A byte order mark is removed, and
 * UTF-16 becomes UTF-8.
 */
char *folder_text(struct arena *, const char *folder, const char *name, const char **why);
/* Creates the subfolders that a relative path names before its last slash. Returns false if something is in the way. */
bool folder_make_way(struct arena *, const char *folder, const char *name);
/* Creates or overwrites a file. Its name may be a relative path. */
void folder_write(struct arena *, const char *folder, const char *name, const char *text);
/* Copies a text file. Returns NULL, or the reason why folder_text() refuses it. */
const char *folder_copy(struct arena *, const char *from, const char *to, const char *name);
/* Copies the text files of folder_tree(). Returns NULL, or the limit that the folder exceeds. */
const char *folder_copy_tree(struct arena *, const char *from, const char *to);

/* Creates a folder that does not exist yet. */
void folder_create(const char *path, mode_t);
/* Removes a folder with all that is in it, if it exists. */
void folder_remove(const char *path);

#endif
