/* What the files of this folder, which are the same everywhere, share with linux/ and portable/. */
#ifndef OS_INTERNAL_H
#define OS_INTERNAL_H

#include "os.h"

/* Whether the kernel can signal a process when its parent ends, and the call that asks for it. */
extern const bool os_has_death_signal;
void os_set_death_signal(int signal);

/* Sets the name that ps(1) shows, where the system can. */
void os_set_name(const char *);

/* os_close_from() in one system call. Returns false if there is none. */
bool os_close_range(int first, bool at_exec);

/* os_self() from the first word of the command line. */
char *os_self_by_name(void);

/* The part of os_forbid_files() that POSIX does not offer. It does nothing where the system cannot. */
void os_freeze_folders(void);

/* ---- the parts of confine.h. Each is for this process and its children, and returns false with errno on failure ----
 */

/*
 * Allows changes to the names and contents of files only in these folders, whose list ends with NULL. It also takes
 * root's power over the machine away, and from Linux 6.12 on it forbids signals to other processes.
 */
bool os_limit_changes(const char *const folders[]);
/* Keeps all processes in their group, so that one signal ends them. */
bool os_forbid_new_groups(void);
/* Hands the usual calls that set a file's mode, owner, times or length to the tracer, and refuses the rare ones. */
bool os_guard_attributes(void);

#endif
