/*
 * Hides the processor quota of a container. Rust, Java, .NET and Go size their pools of threads by it, so it would
 * override --processors. Some of them read it with pread(2), which eddy does not see. So they open another file.
 */
#include "paths.h"

#if TRACER
#include <libgen.h>

#define CGROUPS "/sys/fs/cgroup"

/* The files of a control group in both versions, and their texts if it has no limit. */
static const struct setting {
	const char *name, *text;
} settings[] = {
    {"cpu.max", "max 100000\n"},
    {"cpu.weight", "100\n"},
    {"cpu.cfs_quota_us", "-1\n"},
    {"cpu.cfs_period_us", "100000\n"},
    {"cpu.shares", "1024\n"},
};

static const struct setting *
find_setting(const char *name)
{
	const char *slash = strrchr(name, '/');

	for (size_t i = 0; i < sizeof(settings) / sizeof(settings[0]); i++)
		if (strcmp(slash != NULL ? slash + 1 : name, settings[i].name) == 0)
			return &settings[i];
	return NULL;
}

/* Control groups may be mounted anywhere. Each of them has a list of its processes. */
static bool
is_in_group(const char *path)
{
	char folder[PATH_MAX], list[PATH_MAX];

	strlcpy(folder, path, sizeof(folder));
	return paths_is_below(path, CGROUPS) ||
	       (snprintf(list, sizeof(list), "%s/cgroup.procs", dirname(folder)) < PATH_MAX && access(list, F_OK) == 0);
}

static bool
only_reads(const struct thread *t)
{
	return (t->call == SYS_open || t->call == SYS_openat) &&
	       (t->args[t->call == SYS_open ? 1 : 2] & (OPEN_WRITING | O_TRUNC)) == 0;
}

bool
quota_divert(const struct thread *t, int from, const char *name, char to[PATH_MAX])
{
	const struct setting *setting = only_reads(t) ? find_setting(name) : NULL;
	char path[PATH_MAX];

	if (setting == NULL || !paths_resolve(t, from, name, path) || access(path, F_OK) == -1 || !is_in_group(path))
		return false;
	workdir_constant(setting->name, setting->text, to);
	return true;
}
#endif
