/*
 * Lets the kernel confine a program that the user has not named. Such a program can read what the user can. It can
 * change files only in eddy's scratch folder (workdir.h), reaches neither the network nor other processes, and leaves
 * no process behind. This guards against a script that does its ordinary job at the wrong moment. Code that may be
 * hostile belongs in the sandbox of the labs.
 *
 * Landlock protects the names and contents of files, but not their modes, owners and times. A seccomp filter hands the
 * calls that change those to the tracer, which allows them in the scratch folder. Without a tracer they fail.
 */
#ifndef CONFINE_H
#define CONFINE_H

#define CONFINE_NEEDS "Linux 5.19 or later with Landlock, and the right to trace programs"

enum confine_mode {
	CONFINE_NOTHING,
	/* For the files that eddy finds in a repository. A file that they open for writing gets a stand-in. */
	CONFINE_CANDIDATES,
	/* For the program of a stored run. Only new files get one, and a change that is refused ends the command. */
	CONFINE_RERUNS,
};

/* Returns whether this system can confine programs. */
bool confine_is_possible(void);
/* From now on, this process confines each node that it starts, and so does each eddy that it starts. */
void confine_set_mode(enum confine_mode);
enum confine_mode confine_mode(void);

/*
 * Confines this process, which is about to become a node, if the mode asks for that. workdir_prepare() must have been
 * called. A traced node keeps its sockets, which the tracer simulates. Returns false, and sets errno, on failure.
 */
bool confine_node(bool is_traced);
/*
 * Confines this process, which is about to become a build. It may change files in these folders, and it may set the
 * modes and times of any file, since linkers must. The list ends with NULL. Returns false, and sets errno, on failure.
 */
bool confine_build(const char *const folders[]);

#endif
