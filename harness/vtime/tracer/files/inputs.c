/* Notes which of the host's files a program uses: its modules, in any language, and its data. */
#include "paths.h"

#if TRACER
#include "harness/cluster/compile/watched.h"
#include "harness/vtime/withheld.h"

static bool
is_open(const struct thread *t)
{
	return t->call == SYS_open || t->call == SYS_openat;
}

/* A look counts as a read: an interpreter that has compiled a module before only looks at its source. */
static enum file_use
use_of(const struct thread *t, bool is_last_path)
{
	static const long reads[] = {SYS_access, SYS_execve, SYS_faccessat, CALL_FACCESSAT2, SYS_getxattr,
	    SYS_inotify_add_watch, SYS_lgetxattr, SYS_listxattr, SYS_llistxattr, SYS_lstat, SYS_newfstatat,
	    SYS_readlink, SYS_readlinkat, SYS_stat, SYS_statfs, SYS_statx};
	const long call = t->call;

	if (is_open(t))
		return (t->args[call == SYS_open ? 1 : 2] & OPEN_WRITING) != 0 ? USE_WRITTEN : USE_READ;
	if (call == SYS_link || call == SYS_linkat || call == SYS_symlink || call == SYS_symlinkat)
		return is_last_path ? USE_WRITTEN : USE_TOUCHED;
	if (call == SYS_creat || call == SYS_truncate || call == SYS_unlink || call == SYS_unlinkat ||
	    call == SYS_rename || call == SYS_renameat || call == SYS_renameat2)
		return USE_WRITTEN;
	for (size_t i = 0; i < sizeof(reads) / sizeof(*reads); i++)
		if (call == reads[i])
			return USE_READ;
	return USE_TOUCHED;
}

/* A path in the node's own folders only counts if it leads out of them. */
static void
note(const struct thread *t, const char *path, enum file_use use)
{
	const char *listed = path;
	char real[PATH_MAX];

	if (use == USE_READ && watched_is_of_system(path))
		use = USE_PASSING;
	if (!watched_is_new(path, use))
		return;
	if (paths_is_private(t->machine, path)) {
		const bool is_found = realpath(path, real) != NULL || paths_resolve(t, AT_FDCWD, path, real);

		listed = is_found && !paths_is_private(t->machine, real) ? real : NULL;
	}
	watched_add(path, use, listed);
}

/* Programs read a folder's entries without a stop, so each folder that they open counts as listed. */
static bool
lists(const struct thread *t, const char *path)
{
	struct stat file;

	return is_open(t) && ((t->args[t->call == SYS_open ? 1 : 2] & O_DIRECTORY) != 0 ||
				 (stat(path, &file) == 0 && S_ISDIR(file.st_mode)));
}

void
inputs_note(const struct thread *t, int from, const char *name, bool is_last_path)
{
	const bool is_searched =
	    withheld_is_looking() && (t->call == SYS_execve || (is_open(t) && use_of(t, is_last_path) == USE_READ));
	char path[PATH_MAX];

	if ((!watched_is_used() && !is_searched) || !paths_complete(t, from, name, path))
		return;
	if (is_searched && !paths_is_private(t->machine, path))
		withheld_search(path);
	if (!watched_is_used())
		return;
	note(t, path, use_of(t, is_last_path));
	if (lists(t, path) && strlcat(path, "/*", sizeof(path)) < sizeof(path))
		note(t, path, USE_PASSING);
}
#endif
