/*
 * The working directories of nodes. They lie in one temporary directory, which eddy's own children share. A janitor
 * process removes it when the last of them has closed its pipe, so even SIGKILL leaves nothing.
 */
#include "machine.h"

#if TRACER
#include <fts.h>
#include <ftw.h>
#include <sys/prctl.h>

#include "harness/os/os.h"
#include "harness/os/trouble.h"

#define OPEN_FOLDERS 16                  /* for nftw(3) */
#define COPY_MAX     ((size_t)256 << 20) /* bytes of one node that go to the store */
#define SWEEPS       50                  /* attempts to remove it, 20 ms apart: a dying node may still make a file */

static char *root;
static pid_t owner, janitor;
static int to_janitor;

static int
remove_entry(const char *path, const struct stat *file, int type, struct FTW *place)
{
	(void)file, (void)type;
	if (place->level > 0)
		remove(path);
	return 0;
}

void
workdir_clear(const char *path)
{
	nftw(path, remove_entry, OPEN_FOLDERS, FTW_DEPTH | FTW_PHYS);
}

static int
is_entry(const char *path, const struct stat *file, int type, struct FTW *place)
{
	(void)path, (void)file, (void)type;
	return place->level > 0;
}

bool
workdir_is_empty(const char *path)
{
	return nftw(path, is_entry, OPEN_FOLDERS, FTW_PHYS) == 0;
}

static int
by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

void
workdir_each_file(const char *directory, void (*fn)(void *arg, const char *path), void *arg)
{
	char *roots[] = {memory_copy(directory, strlen(directory)), NULL};
	FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR, by_name);
	const FTSENT *entry;

	if (walk == NULL)
		memory_exhausted();
	while ((entry = fts_read(walk)) != NULL)
		if (entry->fts_info == FTS_F)
			fn(arg, entry->fts_path);
	fts_close(walk);
	free(roots[0]);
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

/* Zeros become holes. Databases make their logs large in advance: etcd has two of 64 MB. */
static bool
pour(int from, int to)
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
	if (to != -1 && pour(from, to))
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
	for (int i = 0; i < SWEEPS; i++) {
		workdir_clear(root);
		if (rmdir(root) == 0)
			break;
		poll(NULL, 0, 20);
	}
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

bool
workdir_prepare(struct buffer *error)
{
	const char *parent = getenv("TMPDIR");
	int ends[2];

	if (root != NULL)
		return true;
	if ((root = make_below(parent != NULL && parent[0] != '\0' ? parent : "/tmp", error)) == NULL)
		return false;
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
#endif
