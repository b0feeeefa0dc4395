/*
 * The working directories of nodes. They lie in one temporary directory, which eddy's own children share. A janitor
 * process removes it when the last of them has closed its pipe, so even SIGKILL leaves nothing.
 */
#include "files.h"
#include "harness/vtime/tracer/processes/processes.h"

#if TRACER
#include <limits.h>
#include <sys/prctl.h>

#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/value/digest.h"

#define COPY_MAX ((size_t)256 << 20) /* bytes of one node that go to the store */
#define SWEEPS   50                  /* attempts to remove it, 20 ms apart: a dying node may still make a file */

static char *root;
static char memory_root[32]; /* its namesake in /dev/shm, which is made when it is first needed */
static pid_t owner, janitor;
static int to_janitor;

/* ---- walking ------------------------------------------------------------- */

static int
by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

bool
workdir_walk(const char *directory, bool (*fn)(void *arg, const FTSENT *), void *arg)
{
	char *roots[] = {memory_copy(directory, strlen(directory)), NULL};
	FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
	const FTSENT *entry;
	bool goes_on = true;

	if (walk == NULL)
		memory_exhausted();
	while (goes_on && (entry = fts_read(walk)) != NULL)
		goes_on = fn(arg, entry);
	fts_close(walk);
	free(roots[0]);
	return goes_on;
}

struct visitor {
	void (*fn)(void *arg, const char *path);
	void *arg;
};

static bool
visit_file(void *arg, const FTSENT *entry)
{
	const struct visitor *visitor = arg;

	if (entry->fts_info == FTS_F)
		visitor->fn(visitor->arg, entry->fts_path);
	return true;
}

void
workdir_each_file(const char *directory, void (*fn)(void *arg, const char *path), void *arg)
{
	workdir_walk(directory, visit_file, &(struct visitor){.fn = fn, .arg = arg});
}

/* Only root can empty a folder that is read-only. */
static bool
remove_entry(void *arg, const FTSENT *entry)
{
	(void)arg;
	if (entry->fts_info == FTS_D && (entry->fts_statp->st_mode & S_IRWXU) != S_IRWXU)
		chmod(entry->fts_path, S_IRWXU);
	else if (entry->fts_info != FTS_D && entry->fts_level > 0)
		remove(entry->fts_path);
	return true;
}

void
workdir_clear(const char *path)
{
	workdir_walk(path, remove_entry, NULL);
}

static bool
digest_entry(void *arg, const FTSENT *entry)
{
	const struct stat *status = entry->fts_statp;
	uint64_t *digest = arg;

	if (entry->fts_level == 0)
		return true;
	*digest = digest_bytes(*digest, entry->fts_path, entry->fts_pathlen);
	*digest = digest_bytes(*digest, (const char *)&status->st_mtim, sizeof(status->st_mtim));
	*digest = digest_bytes(*digest, (const char *)&status->st_ctim, sizeof(status->st_ctim));
	*digest = digest_number(*digest, (uint64_t)status->st_size);
	*digest = digest_number(*digest, status->st_mode);
	*digest = digest_number(*digest, (uint64_t)status->st_uid << 32 | status->st_gid);
	return true;
}

uint64_t
workdir_digest(const char *path)
{
	uint64_t digest = 0;

	workdir_walk(path, digest_entry, &digest);
	return digest;
}

/* ---- copying ------------------------------------------------------------- */

struct copying {
	const char *from, *to;
	size_t bytes;
	struct buffer *error; /* the first one */
};

/* Creates a file, and the directories above it. */
static int
create_deep(char *path)
{
	for (char *slash = strchr(path + 1, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		mkdir(path, 0777);
		*slash = '/';
	}
	return open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0666);
}

/* Databases make their logs large in advance: etcd has two of 64 MB. */
bool
workdir_pour(int from, int to)
{
	static const char zeros[GUEST_CHUNK];
	char chunk[GUEST_CHUNK];
	off_t size = 0;
	ssize_t got;

	errno = ENOSPC; /* a short write sets none */
	for (; (got = read(from, chunk, sizeof(chunk))) > 0; size += got)
		if (memcmp(chunk, zeros, (size_t)got) != 0 && pwrite(to, chunk, (size_t)got, size) != got)
			return false;
	return got == 0 && ftruncate(to, size) == 0;
}

static void
copy_file(void *arg, const char *path)
{
	struct copying *c = arg;
	const char *name = path + strlen(c->from) + 1;
	struct buffer target = {0};
	struct stat file;
	int from, to;

	if (stat(path, &file) == 0 && c->bytes + (size_t)file.st_size > COPY_MAX) {
		if (c->error->length == 0)
			buffer_printf(c->error, "%s: a node's files may have %zu MiB", name, COPY_MAX >> 20);
		return;
	}
	buffer_printf(&target, "%s/%s", c->to, name);
	buffer_string(&target);
	from = open(path, O_RDONLY | O_CLOEXEC);
	to = from != -1 ? create_deep(target.bytes) : -1;
	if (to != -1 && workdir_pour(from, to))
		c->bytes += (size_t)file.st_size;
	else if (c->error->length == 0)
		buffer_printf(c->error, "%s: %s", name, strerror(errno));
	close(from);
	close(to);
	buffer_free(&target);
}

bool
workdir_copy(const char *directory, const char *to, struct buffer *error)
{
	workdir_each_file(directory, copy_file, &(struct copying){.from = directory, .to = to, .error = error});
	return error->length == 0;
}

/* ---- making and removing them -------------------------------------------- */

/* Anybody could have made a folder with the name of `memory_root`. */
static bool
is_own_folder(const char *path)
{
	struct stat folder;

	return lstat(path, &folder) == 0 && S_ISDIR(folder.st_mode) && folder.st_uid == geteuid();
}

static void
sweep(const char *folder)
{
	for (int i = 0; i < SWEEPS; i++) {
		workdir_clear(folder);
		if (rmdir(folder) == 0)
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
	prctl(PR_SET_NAME, "eddy-janitor");
	dup2(fd, STDIN_FILENO);
	os_close_from(STDIN_FILENO + 1, false);
	while (read(STDIN_FILENO, &byte, 1) == -1 && errno == EINTR)
		continue;
	sweep(root);
	if (is_own_folder(memory_root))
		sweep(memory_root);
	_exit(0);
}

static void
dismiss_janitor(void)
{
	if (owner == getpid() && write(to_janitor, "", 1) == 1)
		thread_wait(janitor);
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

	mkdir(memory_root, S_IRWXU);
	snprintf(
	    path, sizeof(path), "%s%s.m", is_own_folder(memory_root) ? memory_root : root, strrchr(directory, '/'));
	if (mkdir(path, S_IRWXU) == -1 || (real = realpath(path, NULL)) == NULL)
		trouble_err("%s", path);
	return real;
}
#endif
