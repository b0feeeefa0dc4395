/* A janitor process removes the common folder when the last process of eddy has closed its pipe. */
#include "workdir.h"

#ifndef OS_PORTABLE
#include <sys/prctl.h>
#endif
#include <sys/stat.h>
#include <sys/wait.h>

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "memory.h"
#include "os.h"
#include "trouble.h"

#define SWEEPS       50 /* attempts to remove a folder, 20 ms apart: a dying node may still make a file */
#define FOLDER_FLAGS (O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC)

static char *root;
static char memory_root[32]; /* its namesake in /dev/shm, which is made when it is first needed */
static pid_t owner, janitor;
static int to_janitor;

/* Closes the descriptor. Only root can empty a folder that is read-only. */
static void
empty(int folder)
{
	DIR *entries = folder != -1 ? fdopendir(folder) : NULL;
	const struct dirent *entry;
	struct stat status;

	while (entries != NULL && (entry = readdir(entries)) != NULL) {
		const char *name = entry->d_name;

		if (strcmp(name, ".") == 0 || strcmp(name, "..") == 0 ||
		    fstatat(folder, name, &status, AT_SYMLINK_NOFOLLOW) == -1)
			continue;
		if (S_ISDIR(status.st_mode)) {
			if ((status.st_mode & S_IRWXU) != S_IRWXU)
				fchmodat(folder, name, S_IRWXU, 0);
			empty(openat(folder, name, FOLDER_FLAGS));
		}
		unlinkat(folder, name, S_ISDIR(status.st_mode) ? AT_REMOVEDIR : 0);
	}
	if (entries != NULL)
		closedir(entries);
	else if (folder != -1)
		close(folder);
}

void
workdir_clear(const char *path)
{
	struct stat status;

	if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode) && (status.st_mode & S_IRWXU) != S_IRWXU)
		chmod(path, S_IRWXU);
	empty(open(path, FOLDER_FLAGS));
}

/* Anybody could have made a folder with the name of `memory_root`. */
static bool
is_own_folder(const char *path)
{
	struct stat folder;

	return lstat(path, &folder) == 0 && S_ISDIR(folder.st_mode) && folder.st_uid == geteuid();
}

void
workdir_remove(const char *folder)
{
	for (int i = 0; i < SWEEPS; i++) {
		workdir_clear(folder);
		if (rmdir(folder) == 0 || errno == ENOENT)
			break;
		poll(NULL, 0, 20);
	}
}

static _Noreturn void
be_janitor(int fd)
{
	sigset_t all;
	char byte;

	sigfillset(&all);
	sigprocmask(SIG_SETMASK, &all, NULL);
	setsid();
#ifndef OS_PORTABLE
	prctl(PR_SET_NAME, "eddy-janitor");
#endif
	dup2(fd, STDIN_FILENO);
	os_close_from(STDIN_FILENO + 1, false);
	while (read(STDIN_FILENO, &byte, 1) == -1 && errno == EINTR)
		continue;
	workdir_remove(root);
	if (is_own_folder(memory_root))
		workdir_remove(memory_root);
	_exit(0);
}

static void
dismiss_janitor(void)
{
	if (owner == getpid() && write(to_janitor, "", 1) == 1)
		while (waitpid(janitor, NULL, 0) == -1 && errno == EINTR)
			continue;
}

/* The path has no symbolic links, so that it can be compared with those of files. */
static char *
make_below(const char *parent, struct buffer *error)
{
	char *path, *real = NULL;

	if (asprintf(&path, "%s/eddy-XXXXXX", parent) == -1)
		memory_exhausted();
	if (mkdtemp(path) == NULL || (real = realpath(path, NULL)) == NULL) {
		trouble_note_shortage(errno, parent);
		buffer_printf(
		    error, "cannot make a directory in %s: %s; set TMPDIR to another place", parent, strerror(errno));
	}
	free(path);
	return real;
}

const char *
workdir_parent(void)
{
	const char *parent = getenv("TMPDIR");

	return parent != NULL && parent[0] != '\0' ? parent : "/tmp";
}

bool
workdir_prepare(struct buffer *error)
{
	int ends[2];

	if (root != NULL)
		return true;
	if ((root = make_below(workdir_parent(), error)) == NULL)
		return false;
	snprintf(memory_root, sizeof(memory_root), "/dev/shm%s", strrchr(root, '/'));
	if (!os_pipe(ends) || (janitor = fork()) == -1) {
		trouble_note_shortage(errno, "cannot start a process");
		buffer_printf(error, "cannot start a process: %s", strerror(errno));
		rmdir(root);
		return false;
	}
	if (janitor == 0)
		be_janitor(ends[0]);
	close(ends[0]);
	to_janitor = ends[1];
	owner = getpid();
	atexit(dismiss_janitor);
	return true;
}

const char *
workdir_root(void)
{
	return root;
}

const char *
workdir_memory_root(void)
{
	mkdir(memory_root, S_IRWXU);
	return is_own_folder(memory_root) ? memory_root : root;
}

char *
workdir_new(struct buffer *error)
{
	return workdir_prepare(error) ? make_below(root, error) : NULL;
}

/* Other processes of eddy may want the file at the same time, so it gets its name when it is whole. */
void
workdir_constant(const char *name, const char *text, char path[PATH_MAX])
{
	char draft[PATH_MAX];
	int fd;

	snprintf(path, PATH_MAX, "%s/%s", root, name);
	if (access(path, F_OK) == 0)
		return;
	snprintf(draft, sizeof(draft), "%s/%s.%d", root, name, getpid());
	if ((fd = open(draft, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0444)) == -1 ||
	    write(fd, text, strlen(text)) != (ssize_t)strlen(text) || close(fd) == -1 || rename(draft, path) == -1)
		trouble_err("%s", path);
}

char *
workdir_in_memory(const char *directory)
{
	char path[PATH_MAX], *real;

	snprintf(path, sizeof(path), "%s%s.m", workdir_memory_root(), strrchr(directory, '/'));
	if (mkdir(path, S_IRWXU) == -1 || (real = realpath(path, NULL)) == NULL)
		trouble_err("%s", path);
	return real;
}
