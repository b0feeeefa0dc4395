/* Finds flags that were given, but have no effect together with the others. They only get a warning. */
#include <stdio.h>
#include <string.h>

#include "flags.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/run/faults/fault.h"

static bool
is_sweep(const struct options *o)
{
	return o->sweep && o->test.schedule.operations == NULL;
}

static bool
is_search(const struct options *o)
{
	return o->explore.wanted;
}

static bool
is_drawn(const struct options *o)
{
	return o->test.schedule.operations == NULL;
}

static bool
may_inject(const struct options *o, enum fault_kind kind)
{
	return o->swarm || (o->test.nemesis.faults & FAULT_BIT(kind)) != 0;
}

static bool
has_partitions(const struct options *o)
{
	return may_inject(o, FAULT_PARTITION);
}

static bool
has_lies(const struct options *o)
{
	return may_inject(o, FAULT_LIE);
}

static bool
has_max_down(const struct options *o)
{
	return o->swarm || o->test.nemesis.limits.max_down > 0;
}

static bool
has_power_failures(const struct options *o)
{
	return may_inject(o, FAULT_DISK) && !o->test.cluster.node.keep_unsynced;
}

static bool
is_traced(const struct options *o)
{
	return server_is_traced(&o->test.cluster.node);
}

static bool
is_process(const struct options *o)
{
	return o->test.cluster.node.simulator != NULL;
}

static bool
has_race_detector(const struct options *o)
{
	return options_bin(o) != NULL && bin_source_has_race_detector(options_bin(o));
}

/* A flag has an effect only if all its rules hold. */
static const struct rule {
	enum flag_need need;
	bool (*holds)(const struct options *);
	const char *otherwise;
} rules[] = {
    {NEEDS_SWEEP, is_sweep, "without --seeds"},
    {NEEDS_SEARCH, is_search, "without --explore"},
    {NEEDS_DRAWN_RUN, is_drawn, "on a scenario, which lists its operations and faults"},
    {NEEDS_PARTITIONS, has_partitions, "without --nemesis partition"},
    {NEEDS_LIES, has_lies, "without --nemesis lie"},
    {NEEDS_MAX_DOWN, has_max_down, "without --max-down"},
    {NEEDS_TRACER, is_traced, "unless the program is traced"},
    {NEEDS_POWER_FAILURES, has_power_failures, "without --nemesis disk, or with --keep-unsynced"},
    {NEEDS_PROCESS, is_process, "without --bin"},
    {NEEDS_RACE_DETECTOR, has_race_detector, "unless --bin names Go source, or C source with threads"},
};

static void
check_flag(const struct options *o, const struct flag *flag)
{
	for (const struct rule *rule = rules; rule < rules + sizeof(rules) / sizeof(*rules); rule++) {
		if ((flag->needs & rule->need) != 0 && !rule->holds(o)) {
			fprintf(stderr, "eddy: warning: --%s has no effect %s\n", flag->name, rule->otherwise);
			return;
		}
	}
}

void
options_warn_of_unused(const struct options *o, char *const *words)
{
	for (; words != NULL && *words != NULL && strcmp(*words, "--") != 0; words++) {
		const struct flag *flag = flag_of_word(*words, 1 << o->command);

		if (flag != NULL)
			check_flag(o, flag);
	}
}
