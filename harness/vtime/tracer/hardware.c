/*
 * What a program can find out about its computer, by system calls and in /proc and /sys: the processors, the time since
 * the boot, the load, the free memory and disk space, its name and those of the others. The computer is always idle,
 * and half of its memory and of each disk is free.
 */
#include "harness/vtime/tracer/cpu/cpu_features.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "harness/vtime/tracer/sockets/sockets.h"
#include "harness/vtime/tracer/time/virtual_time.h"

#if TRACER
#include <fnmatch.h>
#include <sys/statfs.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>
#include <time.h>

#include "harness/network/ip/ip.h"

#define HOSTS             "/etc/hosts"
#define STAT_FIELDS       52 /* of /proc/PID/stat */
#define STAT_FIELDS_SHOWN 24 /* up to the resident size */
#define DISK_BYTES        (UINT64_C(128) << 30)
#define DISK_BLOCK        4096
#define DISK_FILES        (1 << 23)

static uint64_t
total_memory(void)
{
	struct sysinfo real = {0};

	sysinfo(&real);
	return (uint64_t)real.totalram * real.mem_unit;
}

/* Since the boot, in the hundredths of a second that /proc counts. */
static long long
ticks(const struct machine *m)
{
	return vclock_shown(m, CLOCK_MONOTONIC) / (S_NS / 100);
}

/* ---- system calls -------------------------------------------------------- */

bool
sys_affinity(struct thread *t)
{
	uint64_t set;

	if (t->call == SYS_sched_setaffinity)
		return thread_answer(t, 0);
	set = (UINT64_C(1) << machine_processors(t->machine)) - 1;
	return t->args[1] < sizeof(set) || thread_answer_with(t, sizeof(set), t->args[2], &set, sizeof(set));
}

/* Threads always run on the processor with the number 0. */
bool
sys_getcpu(struct thread *t)
{
	const unsigned zero = 0;

	thread_write(t, t->args[1], &zero, sizeof(zero));
	return thread_answer_with(t, 0, t->args[0], &zero, sizeof(zero));
}

bool
sys_sysinfo(struct thread *t)
{
	struct sysinfo shown;

	memset(&shown, 0, sizeof(shown));
	shown.uptime = vclock_shown(t->machine, CLOCK_MONOTONIC) / S_NS;
	shown.totalram = total_memory();
	shown.freeram = shown.totalram / 2;
	shown.procs = (unsigned short)t->machine->thread_count;
	shown.mem_unit = 1;
	return t->args[0] == 0 || thread_answer_with(t, 0, t->args[0], &shown, sizeof(shown));
}

/* The name of the host is the node's id. */
bool
sys_uname(struct thread *t)
{
	struct utsname names;

	uname(&names);
	memset(names.nodename, 0, sizeof(names.nodename));
	strlcpy(names.nodename, t->machine->guest->server.id, sizeof(names.nodename));
	return t->args[0] == 0 || thread_answer_with(t, 0, t->args[0], &names, sizeof(names));
}

/* A file system without blocks, such as /proc, stays as it is. */
bool
sys_statfs(struct thread *t)
{
	const int64_t result = thread_execute(t, t->call, t->args);
	struct statfs disk;

	if (result == 0 && thread_read(t, t->args[1], &disk, sizeof(disk)) && disk.f_blocks > 0) {
		disk.f_bsize = disk.f_frsize = DISK_BLOCK;
		disk.f_blocks = DISK_BYTES / DISK_BLOCK;
		disk.f_bfree = disk.f_bavail = disk.f_blocks / 2;
		disk.f_files = DISK_FILES;
		disk.f_ffree = DISK_FILES / 2;
		thread_write(t, t->args[1], &disk, sizeof(disk));
	}
	return thread_answer(t, result);
}

/* ---- files --------------------------------------------------------------- */

static void
write_range(struct machine *m, struct buffer *text)
{
	int last = machine_processors(m) - 1;

	if (last > 0)
		buffer_append_string(text, "0-");
	buffer_printf(text, "%d\n", last);
}

/* Returns whether a line of /proc/cpuinfo tells the kind of a processor, and not its place or present speed. */
static bool
tells_kind(const char *line)
{
	static const char *const names[] = {
	    "vendor_id", "cpu family", "model", "stepping", "flags", "Features", "CPU "};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strncmp(line, names[i], strlen(names[i])) == 0)
			return true;
	return false;
}

static void
write_cpuinfo(struct machine *m, struct buffer *text)
{
	FILE *real = fopen("/proc/cpuinfo", "re");
	struct buffer kind = {0};
	size_t capacity = 0;
	char *line = NULL;

	while (real != NULL && getline(&line, &capacity, real) > 1)
		if (tells_kind(line))
			features_list(line, &kind);
	for (int i = 0; i < machine_processors(m); i++)
		buffer_printf(text, "processor\t: %d\n%s\n", i, buffer_string(&kind));
	if (real != NULL)
		fclose(real);
	free(line);
	buffer_free(&kind);
}

static void
write_stat(struct machine *m, struct buffer *text)
{
	int64_t boot = vclock_shown(m, CLOCK_REALTIME) - vclock_shown(m, CLOCK_MONOTONIC);

	buffer_printf(text, "cpu  0 0 0 %lld 0 0 0 0 0 0\n", ticks(m) * machine_processors(m));
	for (int i = 0; i < machine_processors(m); i++)
		buffer_printf(text, "cpu%d 0 0 0 %lld 0 0 0 0 0 0\n", i, ticks(m));
	buffer_printf(text, "intr 0\nctxt 0\nbtime %lld\nprocesses %d\nprocs_running 1\nprocs_blocked 0\n",
	    (long long)(boot / S_NS), m->thread_count);
}

static void
write_uptime(struct machine *m, struct buffer *text)
{
	long long idle = ticks(m) * machine_processors(m);

	buffer_printf(text, "%lld.%02lld %lld.%02lld\n", ticks(m) / 100, ticks(m) % 100, idle / 100, idle % 100);
}

static void
write_loadavg(struct machine *m, struct buffer *text)
{
	buffer_printf(text, "0.00 0.00 0.00 1/%d %d\n", m->thread_count, m->state.next_id - 1);
}

static void
write_meminfo(struct machine *, struct buffer *text)
{
	static const char *const unused[] = {
	    "Buffers", "Cached", "Active", "Inactive", "SwapTotal", "SwapFree", "Shmem", "SReclaimable"};
	unsigned long long total = total_memory() / 1024;

	buffer_printf(
	    text, "MemTotal: %llu kB\nMemFree: %llu kB\nMemAvailable: %llu kB\n", total, total / 2, total / 2);
	for (size_t i = 0; i < sizeof(unused) / sizeof(unused[0]); i++)
		buffer_printf(text, "%s: 0 kB\n", unused[i]);
}

/*
 * Servers tell each other how much time and memory they have used, as Redis does. So once a machine has sockets, each
 * of its processes has used no time, has a mebibyte, and has copied no page since its fork.
 */
static bool
write_usage(const struct machine *m, const char *path, struct buffer *text)
{
	if (m->bells == NULL || strncmp(path, "/proc/", strlen("/proc/")) != 0)
		return false;
	if (fnmatch("/proc/[0-9]*/statm", path, FNM_PATHNAME) == 0) {
		buffer_append_string(text, "256 256 0 0 0 0 0\n");
	} else if (fnmatch("/proc/[0-9]*/stat", path, FNM_PATHNAME) == 0) {
		buffer_append_string(text, "1 (node) R 0 1 1 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 0 1048576 256");
		for (int field = STAT_FIELDS_SHOWN; field < STAT_FIELDS; field++)
			buffer_append_string(text, " 0");
		buffer_append_char(text, '\n');
	}
	return text->length > 0 || fnmatch("/proc/[0-9]*/smaps", path, FNM_PATHNAME) == 0;
}

/* The tables in /proc/net would show the real network. They are empty, but for interfaces that have counted nothing. */
static bool
write_network(const struct machine *m, const char *path, struct buffer *text)
{
	if (fnmatch("/proc/[0-9]*/net/dev", path, 0) == 0) {
		buffer_append_string(text, "Inter-| Receive | Transmit\n"
					   " face |bytes packets errs drop fifo frame compressed multicast"
					   "|bytes packets errs drop fifo colls carrier compressed\n");
		for (int i = 0; i < INTERFACES; i++)
			buffer_printf(text, "%6s: 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0 0\n", interfaces_get(m, i).name);
	}
	return fnmatch("/proc/[0-9]*/net/*", path, 0) == 0;
}

bool
hardware_is_hosts(const struct stat *file)
{
	static struct stat hosts;

	if (hosts.st_ino == 0)
		stat(HOSTS, &hosts);
	return file->st_ino == hosts.st_ino && file->st_dev == hosts.st_dev;
}

bool
hardware_text(struct machine *m, int fd, const struct stat *file, struct buffer *text)
{
	static const struct {
		const char *path;
		void (*write)(struct machine *, struct buffer *);
	} files[] = {
	    {"/proc/cpuinfo", write_cpuinfo},
	    {"/proc/loadavg", write_loadavg},
	    {"/proc/meminfo", write_meminfo},
	    {"/proc/stat", write_stat},
	    {"/proc/uptime", write_uptime},
	    {"/sys/devices/system/cpu/online", write_range},
	    {"/sys/devices/system/cpu/possible", write_range},
	    {"/sys/devices/system/cpu/present", write_range},
	};
	char link[32], path[64] = "";

	if (hardware_is_hosts(file)) {
		ip_names(m->host, text);
		return m->knows_peers = true;
	}
	snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
	if (readlink(link, path, sizeof(path) - 1) == -1)
		return false;
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		if (strcmp(path, files[i].path) == 0) {
			files[i].write(m, text);
			return true;
		}
	}
	return write_network(m, path, text) || write_usage(m, path, text);
}
#endif
