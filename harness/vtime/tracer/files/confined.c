/* Only the attributes of files depend on this code for their safety. Everything else is up to the kernel. */
#include "confined.h"

#include "harness/os/confine.h"
#include "harness/vtime/vtime.h"

static struct {
	int64_t first_ns, last_ns; /* both are 0 without a real run */
} real_run;

bool
vtime_can_confine(void)
{
	struct buffer ignored = {};
	const bool can = confine_is_possible() && vtime_can_trace(&ignored);

	buffer_free(&ignored);
	return can;
}

void
vtime_set_real_run(int64_t first_ns, int64_t last_ns)
{
	real_run.first_ns = first_ns;
	real_run.last_ns = last_ns;
}

#if TRACER
#include "files_internal.h"
#include "harness/os/trouble.h"
#include "harness/vtime/tracer/processes/processes.h"

constexpr size_t STAND_INS_MAX = 1024; /* in one run; the kernel refuses further files */

static struct {
	char *folder;               /* each stand-in is named by its index */
	char *paths[STAND_INS_MAX]; /* absolute, as the nodes have spelt them */
	size_t count;
} stand_ins;

static bool
is_scratch(const char *path)
{
	return paths_is_below(path, workdir_root()) || paths_is_below(path, workdir_memory_root());
}

static bool
is_of_kernel(const char *path)
{
	return paths_is_below(path, "/proc") || paths_is_below(path, "/sys") ||
	       (paths_is_below(path, "/dev") && !paths_is_below(path, "/dev/shm"));
}

/* Returns the flags of a call that opens a file, or else -1. */
static int
open_flags(const struct thread *t)
{
	if (t->call == SYS_creat)
		return O_WRONLY | O_CREAT | O_TRUNC;
	return t->call == SYS_open || t->call == SYS_openat ? (int)t->args[t->call == SYS_open ? 1 : 2] : -1;
}

/* ---- stand-ins ------------------------------------------------------------ */

static bool
creates(const struct thread *t, bool is_last_path)
{
	if (open_flags(t) != -1)
		return (open_flags(t) & O_CREAT) != 0;
	return t->call == SYS_mkdir || t->call == SYS_mkdirat ||
	       (is_last_path && (t->call == SYS_rename || t->call == SYS_renameat || t->call == SYS_renameat2));
}

/* A candidate may write over its log from an earlier test. To the program of a stored run, that log is data. */
static bool
deserves_stand_in(const struct thread *t, const char *path, bool is_last_path)
{
	char real[PATH_MAX];
	struct stat file;

	if (!creates(t, is_last_path) || !paths_resolve(t, AT_FDCWD, path, real) || is_scratch(real) ||
	    is_of_kernel(real))
		return false;
	if (lstat(real, &file) == -1)
		return errno == ENOENT;
	return confine_mode() == CONFINE_CANDIDATES && S_ISREG(file.st_mode);
}

static void
add_stand_in(const char *path)
{
	struct buffer error = {};

	if (stand_ins.folder == NULL && (stand_ins.folder = workdir_new(&error)) == NULL)
		trouble_errx("%s", buffer_string(&error));
	stand_ins.paths[stand_ins.count++] = memory_copy(path, strlen(path));
}

bool
confined_divert(const struct thread *t, int from, const char *name, bool is_last_path, char to[PATH_MAX])
{
	char path[PATH_MAX];
	size_t i = 0;

	if (confine_mode() == CONFINE_NOTHING || (stand_ins.count == 0 && !creates(t, is_last_path)) ||
	    !paths_complete(t, from, name, path))
		return false;
	for (size_t length = strlen(path); length > 1 && path[length - 1] == '/';)
		path[--length] = '\0';
	while (i < stand_ins.count && !paths_is_below(path, stand_ins.paths[i]))
		i++;
	if (i == stand_ins.count) {
		if (i == STAND_INS_MAX || !deserves_stand_in(t, path, is_last_path))
			return false;
		add_stand_in(path);
	}
	return snprintf(to, PATH_MAX, "%s/%zu%s", stand_ins.folder, i, path + strlen(stand_ins.paths[i])) < PATH_MAX;
}

bool
confined_has_stand_ins(void)
{
	return stand_ins.count > 0;
}

void
confined_forget(void)
{
	if (stand_ins.folder == NULL)
		return;
	workdir_remove(stand_ins.folder);
	free(stand_ins.folder);
	stand_ins.folder = NULL;
	while (stand_ins.count > 0)
		free(stand_ins.paths[--stand_ins.count]);
}

/* ---- refusals ------------------------------------------------------------- */

static void
stop_rerun(const struct thread *t, const char *path)
{
	if (confine_mode() == CONFINE_RERUNS && !is_scratch(path) && !is_of_kernel(path))
		trouble_errx("%s would change %s, which may be data of the real run. Give the nodes a relative path "
			     "after --, or move that file away",
		    t->machine->guest->node.id, path);
}

/* These are the calls that os_guard_attributes() hands to the tracer. */
static bool
sets_attributes(long call)
{
	return call == SYS_chmod || call == SYS_fchmod || call == SYS_fchmodat || call == CALL_FCHMODAT2 ||
	       call == SYS_chown || call == SYS_fchown || call == SYS_fchownat || call == SYS_lchown ||
	       call == SYS_utimensat || call == SYS_truncate;
}

/* Finds the file of a call's first or second path, through all links. An empty path stands for the descriptor. */
static bool
find_target(const struct thread *t, int which, char real[PATH_MAX])
{
	char name[PATH_MAX] = "", path[PATH_MAX];
	const int from = paths_are_taken_by(t->call) ? paths_argument(t, which, name) : (int)t->args[0];
	struct file_place place;

	if (name[0] == '\0' && from != AT_FDCWD)
		return files_find(t, from, &place) && strlcpy(real, place.name, PATH_MAX) < PATH_MAX;
	return paths_reach(t, from, name, path) && realpath(path, real) != NULL;
}

/* No other thread of any node runs meanwhile, so the path cannot change before the kernel follows it. */
bool
confined_refuses(struct thread *t)
{
	char real[PATH_MAX];

	if (!sets_attributes(t->call) || confine_mode() == CONFINE_NOTHING)
		return false;
	if (!find_target(t, 0, real))
		return thread_answer(t, -ENOENT);
	if (is_scratch(real))
		return false;
	if (real[0] == '/') /* it is no pipe */
		stop_rerun(t, real);
	return thread_answer(t, -EPERM);
}

bool
confined_wants_result(const struct thread *t)
{
	return paths_are_taken_by(t->call) && (open_flags(t) == -1 || (open_flags(t) & OPEN_WRITING) != 0) &&
	       confine_mode() == CONFINE_RERUNS;
}

void
confined_note_result(const struct thread *t, int64_t result)
{
	char real[PATH_MAX];

	for (int which = 0; result == -EACCES && which < 2 && confined_wants_result(t); which++)
		if (find_target(t, which, real))
			stop_rerun(t, real);
}

/* ---- the files of the real run -------------------------------------------- */

/* Python checks its compiled modules against their sources, so they carry nothing from one run to the next. */
void
confined_note_read(const struct thread *t, int from, const char *name)
{
	char path[PATH_MAX], real[PATH_MAX];
	struct stat file;
	int64_t written;

	if (real_run.last_ns == 0 || open_flags(t) == -1 || (open_flags(t) & O_ACCMODE) != O_RDONLY ||
	    !paths_reach(t, from, name, path) || stat(path, &file) == -1 || !S_ISREG(file.st_mode))
		return;
	written = file.st_mtim.tv_sec * S_NS + file.st_mtim.tv_nsec;
	if (written >= real_run.first_ns && written <= real_run.last_ns && realpath(path, real) != NULL &&
	    !is_scratch(real) && !is_of_kernel(real) && strstr(real, "/__pycache__/") == NULL)
		files_report_leak(t, LEAK_FROM_REAL_RUN, real);
}
#endif
