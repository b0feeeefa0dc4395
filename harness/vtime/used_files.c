/* The list is a file without a name. Each entry is one write: a struct used_file up to the end of its path. */
#include "used_files.h"

#include <fcntl.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/value/digest.h"
#include "harness/value/path_digest.h"

#define WHAT        "the list of the files that nodes use"
#define KNOWN_SLOTS 65536
#define PATH_AT     offsetof(struct used_file, path)

static int list = -1;
static off_t taken;     /* bytes of it */
static uint64_t *known; /* digests of uses, shared by all processes; a new one replaces what its slot held */
static bool traces_all;

void
used_files_open(void)
{
	known = mmap(NULL, KNOWN_SLOTS * sizeof(*known), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	if (known == MAP_FAILED || (list = os_unnamed_file()) == -1 || fcntl(list, F_SETFL, O_APPEND) == -1)
		trouble_err(WHAT);
	taken = 0;
}

void
used_files_close(void)
{
	munmap(known, KNOWN_SLOTS * sizeof(*known));
	close(list);
	list = -1;
}

bool
used_files_are_wanted(void)
{
	return list != -1;
}

bool
used_files_is_new(const char *path, bool is_written)
{
	const uint64_t use = digest_bytes(is_written, path, strlen(path));

	return known[use % KNOWN_SLOTS] != use;
}

static void
append(const char *path, bool is_written)
{
	struct used_file file = {.stamp = path_stamp(path), .is_written = is_written};
	const size_t size = PATH_AT + strlcpy(file.path, path, PATH_MAX) + 1;

	if (size <= PATH_AT + PATH_MAX && write(list, &file, size) != (ssize_t)size)
		trouble_err(WHAT);
}

void
used_files_add(const char *path, bool is_written, const char *listed)
{
	const uint64_t use = digest_bytes(is_written, path, strlen(path));
	struct stat file;

	if (listed != NULL && (stat(listed, &file) == -1 || S_ISREG(file.st_mode)))
		append(listed, is_written);
	known[use % KNOWN_SLOTS] = use;
}

bool
used_files_next(struct used_file *file)
{
	const ssize_t size = pread(list, file, PATH_AT + PATH_MAX, taken);

	if (size <= (ssize_t)PATH_AT || memchr(file->path, '\0', (size_t)size - PATH_AT) == NULL)
		return false;
	taken += (off_t)(PATH_AT + strlen(file->path) + 1);
	return true;
}

void
used_files_trace_all(void)
{
	traces_all = true;
}

bool
used_files_traces_all(void)
{
	return traces_all;
}
