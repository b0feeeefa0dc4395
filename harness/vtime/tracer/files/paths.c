/*
 * Where the paths of a program lead. Most lead where they do on the host. But a machine has its own temporary folder,
 * /dev/shm and Unix sockets. It has no processor quota, and /proc knows its processes by the ids that they were told.
 *
 * Containers and many distributions refuse namespaces. So eddy stops each call that takes a path, and hands the kernel
 * another path where that is needed.
 */
#include "paths.h"

#if TRACER
#include <ctype.h>
#include <inttypes.h>

#include "confined.h"
#include "harness/os/trouble.h"
#include "harness/value/digest.h"
#include "harness/vtime/tracer/processes/processes.h"

#define SHM  "/dev/shm"
#define PROC "/proc/"
#define SELF PROC "self"
#define TASK "/task/"

/*
 * The first arguments of the calls. `p` is a path, and `d` the directory from which the next one starts. `f` is a path
 * that is of no use if it leads to a socket.
 */
static const char *const signatures[] = {
    [SYS_access] = "p",
    [SYS_chdir] = "f",
    [SYS_chmod] = "p",
    [SYS_chown] = "p",
    [SYS_creat] = "f",
    [SYS_execve] = "f",
    [SYS_faccessat] = "dp",
    [CALL_FACCESSAT2] = "dp",
    [SYS_fchmodat] = "dp",
    [CALL_FCHMODAT2] = "dp",
    [SYS_fchownat] = "dp",
    [SYS_getxattr] = "p",
    [SYS_inotify_add_watch] = "-p",
    [SYS_lchown] = "p",
    [SYS_lgetxattr] = "p",
    [SYS_link] = "pp",
    [SYS_linkat] = "dpdp",
    [SYS_listxattr] = "p",
    [SYS_llistxattr] = "p",
    [SYS_lstat] = "p",
    [SYS_mkdir] = "f",
    [SYS_mkdirat] = "df",
    [SYS_mknod] = "f",
    [SYS_mknodat] = "df",
    [SYS_newfstatat] = "dp",
    [SYS_open] = "f",
    [SYS_openat] = "df",
    [SYS_readlink] = "p",
    [SYS_readlinkat] = "dp",
    [SYS_rename] = "pp",
    [SYS_renameat] = "dpdp",
    [SYS_renameat2] = "dpdp",
    [SYS_rmdir] = "f",
    [SYS_setxattr] = "p",
    [SYS_stat] = "p",
    [SYS_statfs] = "p",
    [SYS_statx] = "dp",
    [SYS_symlink] = "ff",
    [SYS_symlinkat] = "fdf",
    [SYS_truncate] = "f",
    [SYS_unlink] = "p",
    [SYS_unlinkat] = "dp",
    [SYS_utimensat] = "dp",
};

bool
paths_are_taken_by(long call)
{
	return (size_t)call < sizeof(signatures) / sizeof(signatures[0]) && signatures[call] != NULL;
}

/* ---- on the host --------------------------------------------------------- */

bool
paths_is_below(const char *path, const char *directory)
{
	const size_t length = strlen(directory);

	return strncmp(path, directory, length) == 0 && (path[length] == '/' || path[length] == '\0');
}

void
paths_read(const struct thread *t, uint64_t address, char name[PATH_MAX])
{
	thread_read(t, address, name, PATH_MAX - 1); /* it may end before an unmapped page */
	name[PATH_MAX - 1] = '\0';
}

bool
paths_reach(const struct thread *t, int from, const char *name, char path[PATH_MAX])
{
	if (paths_is_below(name, SELF))
		return snprintf(path, PATH_MAX, PROC "%d%s", t->tid, name + strlen(SELF)) < PATH_MAX;
	if (name[0] == '/')
		strlcpy(path, "/", PATH_MAX);
	else if (from == AT_FDCWD)
		snprintf(path, PATH_MAX, "/proc/%d/cwd/", t->tid);
	else
		snprintf(path, PATH_MAX, "/proc/%d/fd/%d/", t->tid, from);
	return strlcat(path, name, PATH_MAX) < PATH_MAX;
}

bool
paths_complete(const struct thread *t, int from, const char *name, char path[PATH_MAX])
{
	char origin[64], folder[PATH_MAX] = "";

	if (name[0] == '/')
		return strlcpy(path, name, PATH_MAX) < PATH_MAX;
	if (from == AT_FDCWD)
		snprintf(origin, sizeof(origin), "/proc/%d/cwd", t->tid);
	else
		snprintf(origin, sizeof(origin), "/proc/%d/fd/%d", t->tid, from);
	return readlink(origin, folder, sizeof(folder) - 1) != -1 && folder[0] == '/' &&
	       snprintf(path, PATH_MAX, "%s/%s", folder, name) < PATH_MAX;
}

bool
paths_resolve(const struct thread *t, int from, const char *name, char path[PATH_MAX])
{
	char whole[PATH_MAX], *slash;

	if (!paths_reach(t, from, name, whole))
		return false;
	slash = strrchr(whole, '/');
	*slash = '\0';
	return slash[1] != '\0' && realpath(whole, path) != NULL && strlcat(path, "/", PATH_MAX) < PATH_MAX &&
	       strlcat(path, slash + 1, PATH_MAX) < PATH_MAX;
}

/* ---- in the machine's own folder ----------------------------------------- */

/* It must not lie on the disk of the node's directory. A database does not sync what it finds to be in memory. */
const char *
paths_transient(struct machine *m)
{
	struct buffer text = {0};

	if (m->transient != NULL)
		return m->transient;
	m->transient = workdir_in_memory(files_directory(m->guest));
	buffer_printf(&text, "%s/shm", m->transient);
	if (mkdir(buffer_string(&text), 0) == -1 || chmod(text.bytes, S_ISVTX | ACCESSPERMS) == -1)
		trouble_err("%s", text.bytes);
	buffer_free(&text);
	return m->transient;
}

void
paths_end(struct machine *m)
{
	if (m->transient == NULL)
		return;
	workdir_clear(m->transient);
	rmdir(m->transient);
	free(m->transient);
}

static bool
leads_to(const char *path, const struct stat *file)
{
	struct stat found;

	return stat(path, &found) == 0 && found.st_dev == file->st_dev && found.st_ino == file->st_ino;
}

/* People keep programs and TMPDIR in the host's /dev/shm. So its folders stay, and the files in the node's command. */
static bool
stays_on_host(const struct machine *m, const char *name)
{
	const struct node_options *options = m->guest->node.options;
	char path[PATH_MAX];
	struct stat entry;

	snprintf(path, sizeof(path), SHM "/%.*s", (int)strcspn(name, "/"), name);
	if (name[0] == '\0' || stat(path, &entry) == -1)
		return false;
	for (char *const *arg = options->args; arg != NULL && *arg != NULL; arg++)
		if (leads_to(*arg, &entry))
			return true;
	return S_ISDIR(entry.st_mode) || leads_to(options->bin, &entry);
}

static bool
divert_to_shm(const struct thread *t, int from, const char *name, char to[PATH_MAX])
{
	char path[PATH_MAX];

	if (!paths_is_below(name, SHM) && strstr(name, "shm") != NULL && paths_resolve(t, from, name, path))
		name = path;
	if (!paths_is_below(name, SHM))
		return false;
	for (name += strlen(SHM); name[0] == '/' || paths_is_below(name, ".");)
		name++;
	return !stays_on_host(t->machine, name) &&
	       snprintf(to, PATH_MAX, "%s/shm/%s", paths_transient(t->machine), name) < PATH_MAX;
}

bool
paths_have_temporary(const struct node_options *options)
{
	return options->machine_model != MACHINE_LEGACY && !options->cooperative;
}

static bool
divert_to_temporary(const struct thread *t, int from, const char *name, char to[PATH_MAX])
{
	const struct guest *guest = t->machine->guest;
	const char *last = strrchr(PATHS_TEMPORARY, '/') + 1, *at = strstr(name, last);
	char head[PATH_MAX], path[PATH_MAX];

	if (at == NULL || !paths_is_below(at, last) || !paths_have_temporary(guest->node.options))
		return false;
	snprintf(head, sizeof(head), "%.*s%s", (int)(at - name), name, last);
	if (strcmp(head, PATHS_TEMPORARY) != 0 &&
	    (!paths_resolve(t, from, head, path) || strcmp(path, PATHS_TEMPORARY) != 0))
		return false;
	return snprintf(to, PATH_MAX, "%s%s", files_directory(guest), at + strlen(last)) < PATH_MAX;
}

static bool
divert_to_own(const struct thread *t, int from, const char *name, char to[PATH_MAX])
{
	return divert_to_temporary(t, from, name, to) || divert_to_shm(t, from, name, to);
}

bool
paths_is_private(const struct machine *m, const char *path)
{
	return paths_is_below(path, files_directory(m->guest)) ||
	       (m->transient != NULL && paths_is_below(path, m->transient));
}

/* On the host, a symbolic link to a socket of the machine leads nowhere. Any other path is its own target. */
static void
follow_dangling(const struct thread *t, const char *path, char target[PATH_MAX])
{
	char link[PATH_MAX] = "";

	if (readlink(path, link, sizeof(link) - 1) == -1 || link[0] != '/' || !paths_resolve(t, AT_FDCWD, link, target))
		strlcpy(target, path, PATH_MAX);
}

bool
paths_of_socket(const struct thread *t, int from, const char *name, char to[PATH_MAX])
{
	char path[PATH_MAX], target[PATH_MAX];
	struct stat file;

	if (!divert_to_own(t, from, name, to))
		strlcpy(to, name, PATH_MAX);
	if (!paths_resolve(t, from, to, path))
		return false;
	if (realpath(path, target) == NULL)
		follow_dangling(t, path, target);
	else if (stat(target, &file) == 0 && !S_ISSOCK(file.st_mode))
		return true; /* the kernel refuses it */
	if (!paths_is_private(t->machine, target))
		snprintf(to, PATH_MAX, "%s/%016" PRIx64, paths_transient(t->machine),
		    digest_bytes(0, target, strlen(target)));
	return true;
}

/* Servers remove a socket that they find in their way. So the sockets of the host are not there for them. */
static bool
divert_to_socket(const struct thread *t, int from, const char *name, char to[PATH_MAX])
{
	struct stat file;

	if (paths_reach(t, from, name, to) && lstat(to, &file) == 0)
		return S_ISSOCK(file.st_mode) && paths_of_socket(t, from, name, to);
	return t->machine->aliases != NULL && paths_of_socket(t, from, name, to) && to[0] == '/' &&
	       lstat(to, &file) == 0;
}

static bool
divert_to_process(const struct thread *t, const char *name, char to[PATH_MAX])
{
	pid_t id, real;
	char *rest;

	if (strncmp(name, PROC, strlen(PROC)) != 0)
		return false;
	id = (pid_t)strtol(name + strlen(PROC), &rest, 10);
	real = ids_real(t->machine, id);
	if (real == id)
		return false;
	if (strncmp(rest, TASK, strlen(TASK)) != 0 || !isdigit((unsigned char)rest[strlen(TASK)]))
		return snprintf(to, PATH_MAX, PROC "%d%s", real, rest) < PATH_MAX;
	id = (pid_t)strtol(rest + strlen(TASK), &rest, 10);
	return snprintf(to, PATH_MAX, PROC "%d" TASK "%d%s", real, ids_real(t->machine, id), rest) < PATH_MAX;
}

/* ---- system calls -------------------------------------------------------- */

static int
origin_of(const struct thread *t, int argument)
{
	return argument > 0 && signatures[t->call][argument - 1] == 'd' ? (int)t->args[argument - 1] : AT_FDCWD;
}

int
paths_argument(const struct thread *t, int which, char name[PATH_MAX])
{
	const char *kinds = signatures[t->call];
	const int argument = (int)(which == 0 ? strcspn(kinds, "pf") : strlen(kinds) - 1);

	paths_read(t, t->args[argument], name);
	return origin_of(t, argument);
}

bool
paths_divert(struct thread *t)
{
	const char *kinds = signatures[t->call];
	uint64_t room = t->tracee->pages + PAGES_PATHS;
	bool is_socket = false; /* the first path; the second one of link(2) and rename(2) then becomes a socket */

	for (int i = 0; kinds[i] != '\0'; i++) {
		const int from = origin_of(t, i);
		char name[PATH_MAX], to[PATH_MAX];
		bool diverted;

		if (kinds[i] != 'p' && kinds[i] != 'f')
			continue;
		paths_read(t, t->args[i], name);
		diverted = divert_to_own(t, from, name, to) || divert_to_process(t, name, to) ||
			   quota_divert(t, from, name, to);
		if (!diverted && kinds[i] == 'p' && name[0] != '\0')
			diverted = is_socket = (is_socket ? paths_of_socket : divert_to_socket)(t, from, name, to);
		if (!diverted && name[0] != '\0')
			diverted = confined_divert(t, from, name, kinds[i + 1] == '\0', to);
		if (!diverted && name[0] != '\0') {
			confined_note_read(t, from, name);
			inputs_note(t, from, name, kinds[i + 1] == '\0');
		}
		if (diverted && thread_write(t, room, to, strlen(to) + 1)) {
			t->args[i] = room;
			room += PATH_MAX;
		}
	}
	return room != t->tracee->pages + PAGES_PATHS;
}
#endif
