/*
 * Follows the start of a node that was killed, through all its system calls, up to the first one whose result may be
 * another in the next incarnation. A copy that is made there can stand in for every restart.
 *
 * Most runtimes draw random numbers or read the clock at once, and eddy cannot tell what they do with them. It knows
 * that of CPython: before any script runs, it seeds malloc(3) and the hashes of strings, and notes its thread's id.
 * Compiling the script and importing modules, up to `random`, then take most of the start.
 *
 * Python 3.11 also reads the monotonic clock for each lock that it takes, and makes no use of the time. The scout tells
 * these readings from the script's by letting them all fail. A lock does not mind. For the script Python makes an
 * exception, and glibc keeps the text of its error number on the heap. If the scout finds that text, the node starts
 * anew.
 */
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/files/paths.h"
#include "harness/vtime/tracer/time/virtual_time.h"
#include "processes.h"

#if TRACER
#include <fnmatch.h>
#include <limits.h>
#include <linux/futex.h>
#include <sys/ioctl.h>
#include <sys/random.h>
#include <time.h>

#include "array.h"

#define ERROR_TEXT          "Unknown error " CPU_TEXT(SCOUT_ERROR)
#define MALLOC_SEED_BYTES   8
#define MIMALLOC_SEED_BYTES 32    /* Python has this second allocator from 3.13 on */
#define READINGS_MAX        20000 /* a script that ignores the exceptions may be waiting for the clock */
#define HASH_SEED_BYTES     24

/* PTRACE_GET_SYSCALL_INFO, and the first byte of its answer at the beginning of a call. */
#define GET_CALL_INFO 0x420e
#define CALL_ENTRY    1

/* A file that the process has looked at. */
struct sighting {
	char *path;
	struct stat link, file; /* of lstat(2) and stat(2); zero: there was none */
};

struct scout {
	const char *directory;
	struct sighting *sightings;
	size_t count, capacity;
	int64_t readings;   /* of the clock; those of the monotonic one have failed */
	bool seeded_malloc; /* in the present program */
	bool imports;       /* it has turned to its first module, `encodings` */
};

struct scout *
scout_new(const char *directory)
{
	struct scout *scout = memory_zero(sizeof(*scout));

	scout->directory = directory;
	return scout;
}

void
scout_free(struct scout *scout)
{
	if (scout == NULL)
		return;
	for (size_t i = 0; i < scout->count; i++)
		free(scout->sightings[i].path);
	free(scout->sightings);
	free(scout);
}

/* ---- Python -------------------------------------------------------------- */

bool
scout_knows(const struct thread *t)
{
	char link[32], path[PATH_MAX] = "/";

	snprintf(link, sizeof(link), "/proc/%d/exe", t->tid);
	return readlink(link, path, sizeof(path) - 1) > 0 &&
	       strncmp(strrchr(path, '/'), "/python", strlen("/python")) == 0;
}

/* os.urandom() has no flag, and the module `random` asks for more. */
bool
scout_is_hash_seed(const struct thread *t)
{
	return t->args[1] == HASH_SEED_BYTES && t->args[2] == GRND_NONBLOCK && !t->tracee->hashes && scout_knows(t);
}

/* ---- files --------------------------------------------------------------- */

static struct sighting
look_at(char *path)
{
	struct sighting seen = {.path = path};

	if (lstat(path, &seen.link) == -1)
		seen.link = (struct stat){0};
	if (!S_ISLNK(seen.link.st_mode) || stat(path, &seen.file) == -1)
		seen.file = seen.link;
	return seen;
}

/* Any change of a file's contents, or of a directory's names, sets that time. */
static bool
is_unchanged(const struct stat *then, const struct stat *now)
{
	return now->st_ino == then->st_ino && now->st_size == then->st_size &&
	       now->st_ctim.tv_sec == then->st_ctim.tv_sec && now->st_ctim.tv_nsec == then->st_ctim.tv_nsec;
}

bool
scout_is_current(const struct scout *scout)
{
	for (size_t i = 0; i < scout->count; i++) {
		const struct sighting *then = &scout->sightings[i], now = look_at(then->path);

		if (!is_unchanged(&then->link, &now.link) || !is_unchanged(&then->file, &now.file))
			return false;
	}
	return true;
}

/* Reads the path at an address. Returns false if it leads to files that change, or may lead there. */
static bool
read_path(const struct scout *scout, const struct thread *t, uint64_t address, char path[PATH_MAX])
{
	paths_read(t, address, path);
	return path[0] == '/' && !paths_is_below(path, scout->directory) && !paths_is_below(path, PATHS_TEMPORARY) &&
	       !paths_is_below(path, "/proc") && !paths_is_below(path, "/sys") && !paths_is_below(path, "/dev");
}

/* Code in C that does not come with Python, or that ctypes calls, might overlook that a reading has failed. */
static bool
is_foreign_module(const char *path)
{
	return (fnmatch("*.cpython-*.so", path, 0) == 0 || fnmatch("*.abi3.so", path, 0) == 0) &&
	       (strstr(path, "/lib-dynload/") == NULL || strstr(path, "/_ctypes.") != NULL) && access(path, F_OK) == 0;
}

/* The loader, the allocators and the check of the stack's size read these before any code in Python runs. */
static bool
describes_process(const struct scout *scout, const char *path)
{
	return !scout->imports &&
	       (strcmp(path, "/proc/self/exe") == 0 || strcmp(path, "/proc/self/maps") == 0 ||
		   paths_is_below(path, "/proc/sys/vm") || paths_is_below(path, "/sys/devices/system/node"));
}

/* Returns whether the path at an address names a file that is likely to stay as it is, and notes that file. */
static bool
stays(struct scout *scout, const struct thread *t, uint64_t address)
{
	char path[PATH_MAX];

	if (!read_path(scout, t, address, path))
		return path[0] == '\0' || describes_process(scout, path); /* without one, it is about a descriptor */
	if (is_foreign_module(path))
		return false;
	for (size_t i = 0; i < scout->count; i++)
		if (strcmp(scout->sightings[i].path, path) == 0)
			return true;
	ARRAY_GROW(scout->sightings, scout->count, scout->capacity);
	scout->sightings[scout->count++] = look_at(memory_copy(path, strlen(path)));
	scout->imports |= strstr(path, "/encodings") != NULL;
	return true;
}

/* The same for readlink(2). realpath(3) tries each folder on the way, and what is in those does not matter. */
static bool
link_stays(struct scout *scout, const struct thread *t, uint64_t address)
{
	char path[PATH_MAX];

	return (read_path(scout, t, address, path) && S_ISDIR(look_at(path).link.st_mode)) || stays(scout, t, address);
}

/* ---- calls --------------------------------------------------------------- */

static bool
is_own_draw(struct scout *scout, const struct thread *t)
{
	if (!scout->imports && t->args[1] == MIMALLOC_SEED_BYTES && t->args[2] == GRND_NONBLOCK && scout_knows(t))
		return true;
	if (scout->seeded_malloc || t->args[1] != MALLOC_SEED_BYTES || t->args[2] != GRND_NONBLOCK)
		return scout_is_hash_seed(t);
	return scout->seeded_malloc = true;
}

/* The module `time` asks for the date when it is loaded, to find the time zone of this year. */
static bool
is_own_reading(struct scout *scout, const struct thread *t)
{
	const int clock = t->call == SYS_time ? CLOCK_REALTIME_COARSE : (int)t->args[0];

	if (scout->readings == READINGS_MAX || !scout_knows(t) ||
	    (clock != CLOCK_MONOTONIC && (clock != CLOCK_REALTIME_COARSE || scout->imports)))
		return false;
	scout->readings++;
	return true;
}

/* Returns whether a call does the same in each incarnation, and changes nothing outside the process. */
static bool
is_constant(struct scout *scout, const struct thread *t)
{
	switch (t->call) {
	case SYS_execve:
		scout->seeded_malloc = false;
		return !scout->imports && stays(scout, t, t->args[0]);
	case SYS_access:
	case SYS_lstat:
	case SYS_stat:
		return stays(scout, t, t->args[0]);
	case SYS_faccessat:
	case SYS_newfstatat:
		return stays(scout, t, t->args[1]);
	case SYS_readlink:
	case SYS_readlinkat:
		return link_stays(scout, t, t->args[t->call == SYS_readlinkat]);
	case SYS_open:
		return (t->args[1] & OPEN_WRITING) == 0 && stays(scout, t, t->args[0]);
	case SYS_openat:
		return (t->args[2] & OPEN_WRITING) == 0 && stays(scout, t, t->args[1]);
	case SYS_close:
	case SYS_pread64:
	case SYS_read:
		return t->args[0] > STDERR_FILENO;
	case SYS_fcntl:
		return t->args[1] == F_GETFD || t->args[1] == F_SETFD || t->args[1] == F_GETFL;
	case SYS_ioctl:
		return _IOC_TYPE(t->args[1]) == _IOC_TYPE(TCGETS) && t->args[1] != FIONREAD && t->args[1] != FIONBIO;
	case SYS_futex:
		return t->args[1] == FUTEX_WAKE_PRIVATE;
	case SYS_clock_gettime:
	case SYS_time:
		return is_own_reading(scout, t);
	case SYS_getrandom:
		return is_own_draw(scout, t);
	case SYS_gettid:
	case SYS_sched_getaffinity:
	case SYS_sysinfo: /* qsort(3) asks for the size of the memory */
		return !scout->imports;
	case SYS_prlimit64:
		return t->args[0] == 0;
	case SYS_arch_prctl:
	case SYS_brk:
	case SYS_fstat:
	case SYS_getcwd:
	case SYS_getdents64:
	case SYS_getegid:
	case SYS_geteuid:
	case SYS_getgid:
	case SYS_getuid:
	case SYS_lseek:
	case SYS_madvise:
	case SYS_mmap:
	case SYS_mprotect:
	case SYS_mremap:
	case SYS_munmap:
	case SYS_rseq:
	case SYS_rt_sigaction:
	case SYS_rt_sigprocmask:
	case SYS_set_robust_list:
	case SYS_set_tid_address:
	case SYS_uname:
		return true;
	default:
		return false;
	}
}

/* The kernel stops a thread at both ends of a call. A snapshot must stand where the filter has stopped it. */
bool
scout_has_arrived(struct scout *scout, struct thread *t, long *call)
{
	uint8_t stage = 0;

	thread_ptrace(GET_CALL_INFO, t->tid, sizeof(stage), (uintptr_t)&stage);
	if (stage != CALL_ENTRY)
		return false;
	vclock_trap_reading(t);
	if (is_constant(scout, t))
		return false;
	vclock_set_readings(t, scout->readings);
	*call = t->call;
	cpu_store(t->tid, &t->regs, SYS_getppid);
	thread_resume(t, PTRACE_CONT, 0);
	thread_load(t);
	return true;
}

/* ---- readings of the clock that have failed ------------------------------- */

/* Returns false if the text is there, or if that cannot be told. A line of the map is "7f00-7f10 rw-p ... [heap]". */
static bool
heap_lacks(const struct thread *t, const char *text)
{
	char *map = thread_proc(t, "maps"), *line = strstr(map, "[heap]");
	bool lacks = line != NULL && strstr(map, "/libc.so.6") != NULL;

	if (lacks) {
		uint64_t begin, size;
		char *heap;

		while (line > map && line[-1] != '\n')
			line--;
		begin = strtoull(line, &line, 16);
		size = strtoull(line + 1, NULL, 16) - begin;
		heap = memory_alloc(size);
		lacks = thread_read(t, begin, heap, size) && memmem(heap, size, text, strlen(text)) == NULL;
		free(heap);
	}
	free(map);
	return lacks;
}

/* A call that waits may have got its deadline from a reading. */
bool
scout_went_unnoticed(const struct scout *scout, const struct thread *t, long call)
{
	const bool timeless = call == SYS_getrandom || call == SYS_clock_gettime || call == SYS_getpid ||
			      call == SYS_gettid || call == SYS_read || call == SYS_openat || call == SYS_newfstatat;

	return scout->readings == 0 || (timeless && heap_lacks(t, ERROR_TEXT));
}
#endif
