/* Parses the flags of `eddy cases`, and finds the programs that come with eddy. */
#include "cases_options.h"
#include "harness/exit.h"

#include <err.h>
#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/options/flag_parser.h"
#include "harness/options/options.h"
#include "harness/os/home.h"
#include "harness/os/os.h"

static const char usage[] =
    "usage: eddy cases [option]... [-- flag...]\n"
    "Runs the test cases in workloads/*/cases, and checks their expected verdicts, anomalies and figures.\n"
    "  --harness test|sim|maelstrom  real processes, simulation, or the real Maelstrom (default test)\n"
    "  --compare                     run each case under eddy test and Maelstrom, and compare the verdicts\n"
    "  --workload W, --node NAME     run only these cases\n"
    "  --no-broken                   leave out the nodes with planted bugs\n"
    "  --brief                       one case for each node, and one planted bug for each workload\n"
    "  --list                        only print the cases\n"
    "  --recovery S                  pause before the final reads in eddy test, unless the case has its own\n"
    "  --seeds N                     seeds per sweep (default 10; up to 1000 if one must fail)\n"
    "  --time-budget S               time for extra seeds, shared among all sweeps (default 0)\n"
    "  --jobs N                      run about this many processes at a time; with Maelstrom, this many runs\n"
    "  --maelstrom PATH              the path of the maelstrom command\n"
    "  --workloads-dir DIR           the folder with the cases (default: workloads, or else eddy's own)\n"
    "  --bin-dir DIR                 the folder with the nodes' programs (default: the built-in ones)\n"
    "  --broken-dir DIR              the programs with planted bugs (default: broken/ beside that folder)\n"
    "  --store DIR                   keep the results of all runs there\n"
    "  --prune                       remove the runs that passed in earlier calls with --prune and this store\n"
    "  --junit FILE                  write the outcome as JUnit XML, for CI\n"
    "  -- flag...                    instead of the cases, do one run of --workload with these flags\n";

void
cases_bad(const char *fmt, ...)
{
	va_list args;

	fputs("eddy cases: ", stderr);
	va_start(args, fmt);
	vfprintf(stderr, fmt, args);
	va_end(args);
	fputc('\n', stderr);
	exit(EXIT_ARGUMENTS);
}

/* ---- flags ------------------------------------------------------------------ */

static double
number(const struct flag *flag, const char *text, double min, double max)
{
	char *end;
	double number = strtod(text, &end);

	if (*text == '\0' || *end != '\0' || !(number >= min && number <= max))
		cases_bad("--%s: not a number from %g to %g: %s", flag->name, min, max, text);
	return number;
}

/* The text is passed on to `eddy test` unchanged. */
static bool
take_recovery(struct parsing *p, const struct flag *flag, const char *text)
{
	struct cases_options *o = p->target;

	number(flag, text, 0, 3600);
	o->run.recovery = text;
	return true;
}

static bool
take_seeds(struct parsing *p, const struct flag *flag, const char *text)
{
	struct cases_options *o = p->target;

	o->run.seeds = (uint64_t)number(flag, text, 1, 1e9);
	return true;
}

static bool
take_time_budget(struct parsing *p, const struct flag *flag, const char *text)
{
	struct cases_options *o = p->target;

	o->sweep_s = number(flag, text, 0, 86400);
	return true;
}

static bool
take_jobs(struct parsing *p, const struct flag *flag, const char *text)
{
	struct cases_options *o = p->target;

	o->capacity = (int)number(flag, text, 1, 100000);
	return true;
}

static bool
take_harness(struct parsing *p, const struct flag *flag, const char *text)
{
	static const char *const names[] = {"test", "sim", "maelstrom"};
	struct cases_options *o = p->target;

	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++) {
		if (strcmp(text, names[i]) == 0) {
			o->harness = (enum harness)i;
			return true;
		}
	}
	return flag_bad(p, "--%s: not test, sim or maelstrom: %s", flag->name, text);
}

static bool
take_compare(struct parsing *p, const struct flag *flag, const char *text)
{
	struct cases_options *o = p->target;

	(void)flag, (void)text;
	o->harness = HARNESS_COMPARE;
	return true;
}

#define AT(member) offsetof(struct cases_options, member)

static const struct flag own_flags[] = {
    {FLAG_PARSED("harness", take_harness)},
    {.name = "compare", .type = &(const struct flag_type){.parse = take_compare}},
    {FLAG_TEXT("workload", AT(workload))},
    {FLAG_TEXT("node", AT(node))},
    {FLAG_SWITCH("no-broken", AT(no_broken))},
    {FLAG_SWITCH("brief", AT(brief))},
    {FLAG_SWITCH("list", AT(list))},
    {FLAG_PARSED("recovery", take_recovery)},
    {FLAG_PARSED("seeds", take_seeds)},
    {FLAG_PARSED("time-budget", take_time_budget)},
    {FLAG_PARSED("jobs", take_jobs)},
    {FLAG_TEXT("maelstrom", AT(run.maelstrom))},
    {FLAG_TEXT("workloads-dir", AT(workloads_dir))},
    {FLAG_TEXT("bin-dir", AT(run.bin_dir))},
    {FLAG_TEXT("broken-dir", AT(run.broken_dir))},
    {FLAG_TEXT("store", AT(store))},
    {FLAG_SWITCH("prune", AT(prunes))},
    {FLAG_TEXT("junit", AT(junit))},
    {FLAG_HELP},
    {0},
};

/* A project's own cases come before eddy's. */
static const char *
find_workloads(void)
{
	glob_t found;

	if (glob("workloads/*/cases", 0, NULL, &found) != 0)
		return home_path(HOME_WORKLOADS);
	globfree(&found);
	return "workloads";
}

void
cases_parse(struct cases_options *o, int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = own_flags, .has_only_flags = true};
	char **words;
	int status;

	*o = (struct cases_options){.workloads_dir = find_workloads()};
	if ((words = command_flags_parse(&syntax, o, argc, argv, &status)) == NULL)
		exit(status);
	o->flags = *words != NULL ? words : NULL;
	if (o->flags != NULL && o->workload == NULL)
		cases_bad("flags after -- need a --workload");
	if (o->prunes && o->store == NULL)
		cases_bad("--prune needs a --store");
	o->run.compares = o->harness == HARNESS_COMPARE;
	o->counts_runs = o->capacity > 0 && (o->harness == HARNESS_MAELSTROM || o->harness == HARNESS_COMPARE);
	if (o->capacity == 0)
		o->capacity = o->harness == HARNESS_SIM ? (int)sysconf(_SC_NPROCESSORS_ONLN) : REAL_TIME_CAPACITY;
}

/* ---- finding programs ------------------------------------------------------ */

/* Returns the path of this program, relative to the current directory if it is below it. */
static const char *
find_self(struct arena *arena)
{
	char *self = os_self(), here[PATH_MAX];
	const char *path = self;
	size_t prefix;

	if (self == NULL)
		errx(EXIT_CRASH, "cannot find this program: start it by its path");
	if (getcwd(here, sizeof(here)) == NULL)
		err(EXIT_CRASH, "current directory");
	prefix = strlen(here);
	if (strncmp(self, here, prefix) == 0 && self[prefix] == '/' && strchr(self + prefix + 1, '/') != NULL)
		path += prefix + 1;
	path = arena_copy(arena, path, strlen(path));
	free(self);
	return path;
}

static const char *
absolute(struct arena *arena, const char *path)
{
	char resolved[PATH_MAX];

	if (realpath(path, resolved) == NULL)
		cases_bad("%s: %s", path, strerror(errno));
	return arena_copy(arena, resolved, strlen(resolved));
}

void
cases_find_binaries(struct cases_options *options, struct arena *arena)
{
	struct case_run_options *o = &options->run;
	const char *slash;

	o->eddy = find_self(arena);
	slash = strrchr(o->eddy, '/');
	if (o->bin_dir == NULL && home_is_installed())
		o->bin_dir = home_path(HOME_PROGRAMS);
	if (o->bin_dir == NULL)
		o->bin_dir = arena_copy(arena, o->eddy, (size_t)(slash - o->eddy));
	if (o->broken_dir == NULL)
		o->broken_dir = arena_printf(arena, "%s/../broken", o->bin_dir);
	if (options->harness != HARNESS_MAELSTROM && options->harness != HARNESS_COMPARE)
		return;
	if (o->maelstrom == NULL)
		cases_bad("no maelstrom given: --maelstrom PATH");
	if (strchr(o->maelstrom, '/') != NULL)
		o->maelstrom = absolute(arena, o->maelstrom);
	o->bin_dir = absolute(arena, o->bin_dir);
	o->broken_dir = access(o->broken_dir, F_OK) == 0 ? absolute(arena, o->broken_dir) : o->broken_dir;
}
