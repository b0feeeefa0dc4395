/* --node-files: checks a prepared folder, and copies it into the directory of a node. */
#include "files.h"
#include "harness/vtime/vtime.h"

#if TRACER
#include <limits.h>

#include "harness/os/trouble.h"

#define BYTES_MAX   ((off_t)1 << 30)
#define ENTRIES_MAX 10000
#define LIMITS      "1 GiB or 10000 files"

/* ---- checking ------------------------------------------------------------ */

struct survey {
	char folder[PATH_MAX]; /* without symbolic links */
	off_t bytes;
	int entries;
	const char *given; /* the folder as the user has named it */
	struct buffer *error;
};

/* Returns whether an absolute path leads to the folder, or below it. Its last parts need not exist. */
static bool
leads_into(const char *path, const char *folder)
{
	const size_t length = strcmp(folder, "/") == 0 ? 0 : strlen(folder);
	char head[PATH_MAX], real[PATH_MAX];

	strlcpy(head, path, sizeof(head));
	while (realpath(head, real) == NULL) {
		char *slash = strrchr(head, '/');

		if (slash == NULL)
			return false;
		*slash = '\0';
	}
	return strncmp(real, folder, length) == 0 && (real[length] == '/' || real[length] == '\0');
}

static bool
read_link(const char *path, char target[PATH_MAX])
{
	const ssize_t length = readlink(path, target, PATH_MAX - 1);

	target[length > 0 ? length : 0] = '\0';
	return length > 0;
}

/* Returns why an entry cannot be copied, or NULL. */
static const char *
objection(const FTSENT *entry, const char *folder)
{
	static const char unreadable[] = "cannot be read: change its mode, or run eddy as its owner";
	char target[PATH_MAX];

	switch (entry->fts_info) {
	case FTS_D:
	case FTS_DP:
		return NULL;
	case FTS_F:
		return access(entry->fts_path, R_OK) == 0 ? NULL : unreadable;
	case FTS_SL:
		if (read_link(entry->fts_path, target) && target[0] == '/' && leads_into(target, folder))
			return "is an absolute link into the folder, so nodes would change the original: make it "
			       "relative";
		return NULL;
	case FTS_DEFAULT:
		return "is a socket, pipe or device, which cannot be copied: remove it";
	default:
		return unreadable;
	}
}

static bool
check_entry(void *arg, const FTSENT *entry)
{
	struct survey *s = arg;
	const char *why = objection(entry, s->folder);

	if (why != NULL) {
		buffer_printf(s->error, "--node-files: %s %s", entry->fts_path, why);
		return false;
	}
	s->entries += entry->fts_level > 0 && entry->fts_info != FTS_DP;
	s->bytes += entry->fts_info == FTS_F ? entry->fts_statp->st_size : 0;
	if (s->entries <= ENTRIES_MAX && s->bytes <= BYTES_MAX)
		return true;
	buffer_printf(s->error,
	    "--node-files: %s has more than " LIMITS ", too much to copy for each node and run: "
	    "move out what the nodes only read",
	    s->given);
	return false;
}

static bool
check_folder(struct survey *s)
{
	struct stat status;

	if (realpath(s->given, s->folder) == NULL || stat(s->folder, &status) == -1)
		buffer_printf(s->error,
		    "--node-files: %s: %s; expected a folder with the files that each node starts from", s->given,
		    strerror(errno));
	else if (!S_ISDIR(status.st_mode))
		buffer_printf(s->error, "--node-files: %s is not a folder: put it into one, and name that", s->given);
	else if (leads_into(workdir_parent(), s->folder))
		buffer_printf(s->error,
		    "--node-files: %s contains %s, where its copies go: name another folder, or set TMPDIR", s->given,
		    workdir_parent());
	else
		return workdir_walk(s->folder, check_entry, s);
	return false;
}

bool
vtime_can_copy(const char *folder, struct buffer *error)
{
	return check_folder(&(struct survey){.given = folder, .error = error});
}

/* ---- copying ------------------------------------------------------------- */

struct copying {
	const char *from, *to;
};

static bool
copy_contents(const char *original, const char *copy)
{
	const int from = open(original, O_RDONLY | O_CLOEXEC);
	const int to = from != -1 ? open(copy, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600) : -1;
	const bool done = to != -1 && workdir_pour(from, to);

	if (from != -1)
		close(from);
	return to != -1 && close(to) == 0 && done;
}

/*
 * The time of the last access is not copied, since copying changes it. Root in a container may be unable to give files
 * away, and keeps them then.
 */
static bool
copy_attributes(const struct stat *original, const char *copy)
{
	const struct timespec times[] = {original->st_mtim, original->st_mtim};

	if (geteuid() == 0 && lchown(copy, original->st_uid, original->st_gid) == -1 && errno != EPERM &&
	    errno != EINVAL)
		return false;
	if (!S_ISLNK(original->st_mode) && chmod(copy, original->st_mode & ALLPERMS) == -1)
		return false;
	return utimensat(AT_FDCWD, copy, times, AT_SYMLINK_NOFOLLOW) == 0;
}

/* A folder gets its attributes when it is full. */
static bool
make_copy(const FTSENT *entry, const char *copy)
{
	char target[PATH_MAX];

	switch (entry->fts_info) {
	case FTS_D:
		return mkdir(copy, 0700) == 0;
	case FTS_DP:
		return copy_attributes(entry->fts_statp, copy);
	case FTS_SL:
		return read_link(entry->fts_path, target) && symlink(target, copy) == 0 &&
		       copy_attributes(entry->fts_statp, copy);
	default:
		return copy_contents(entry->fts_path, copy) && copy_attributes(entry->fts_statp, copy);
	}
}

static bool
copy_entry(void *arg, const FTSENT *entry)
{
	const struct copying *copying = arg;
	struct buffer copy = {0};

	buffer_printf(&copy, "%s%s", copying->to, entry->fts_path + strlen(copying->from));
	if (entry->fts_level > 0 && !make_copy(entry, buffer_string(&copy)))
		trouble_err("cannot copy %s to %s", entry->fts_path, workdir_parent());
	buffer_free(&copy);
	return true;
}

bool
node_files_copy(const char *folder, const char *directory, struct buffer *error)
{
	struct survey s = {.given = folder, .error = error};

	return check_folder(&s) &&
	       workdir_walk(s.folder, copy_entry, &(struct copying){.from = s.folder, .to = directory});
}

#else

bool
vtime_can_copy(const char *, struct buffer *error)
{
	return vtime_can_trace(error);
}

#endif
