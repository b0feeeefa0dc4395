/* Finds flags that were given, but have no effect together with the others. They only get a warning. */
#include <stdio.h>
#include <string.h>

#include "harness/compile/bin_source.h"
#include "harness/run/fault.h"
#include "options.h"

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
	return o->bin_source != NULL && bin_source_has_race_detector(o->bin_source);
}

/* A flag has an effect only if all its rules hold. */
static const struct rule {
	const char *flags; /* with a blank before and behind each */
	bool (*holds)(const struct options *);
	const char *otherwise;
} rules[] = {
    {" summary failures ", is_sweep, "without --seeds"},
    {" ops depth states timers drops duplicates crashes ", is_search, "without --explore"},
    {" swarm rate partitions nemesis-interval liars ", is_drawn,
	"on a scenario, which lists its operations and faults"},
    {" partitions ", has_partitions, "without --nemesis partition"},
    {" liars ", has_lies, "without --nemesis lie"},
    {" keep-unsynced writeback ", is_traced, "unless the program is traced"},
    {" writeback ", has_power_failures, "without --nemesis disk, or with --keep-unsynced"},
    {" cooperative no-files ", is_process, "without --bin"},
    {" race-detector ", has_race_detector, "unless --bin names Go source"},
};

static void
check_flag(const struct options *o, const char *word)
{
	const int length = (int)strcspn(word + 2, "=");
	char name[32];

	snprintf(name, sizeof(name), " %.*s ", length, word + 2);
	for (const struct rule *rule = rules; rule < rules + sizeof(rules) / sizeof(*rules); rule++) {
		if (strstr(rule->flags, name) != NULL && !rule->holds(o)) {
			fprintf(stderr, "eddy: warning: --%.*s has no effect %s\n", length, word + 2, rule->otherwise);
			return;
		}
	}
}

void
options_warn_of_unused(const struct options *o, char *const *words)
{
	for (; words != NULL && *words != NULL && strcmp(*words, "--") != 0; words++)
		if (strncmp(*words, "--", 2) == 0)
			check_flag(o, *words);
}
