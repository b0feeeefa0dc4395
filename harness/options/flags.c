/* The table of flags, with the parsers of their values. */
#include "flags.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/check/elle/consistency.h"
#include "harness/compile/node_source.h"
#include "harness/outside/outside.h"
#include "harness/run/fault.h"
#include "harness/run/registry.h"
#include "harness/run/workload.h"
#include "harness/value/decimal.h"
#include "start_date.h"

static const char *const topologies[] = {"line", "grid", "tree2", "tree3", "tree4", "total"};
static const char *const latency_dists[] = {"constant", "uniform", "exponential"};
static const char *const race_points[] = {"none", "calls", "locks"};

const char *
topology_name(enum topology topology)
{
	return topologies[topology];
}

const char *
latency_dist_name(enum latency_dist dist)
{
	return latency_dists[dist];
}

const char *
race_points_name(enum race_points points)
{
	return race_points[points];
}

/* ---- values --------------------------------------------------------------- */

bool
flag_bad(struct parsing *p, const char *fmt, ...)
{
	va_list ap;

	p->text->length = 0;
	va_start(ap, fmt);
	buffer_vprintf(p->text, fmt, ap);
	va_end(ap);
	return false;
}

static bool
bad_value(struct parsing *p, const struct flag *flag, const char *expected, const char *value)
{
	return flag_bad(p, "--%s: expected %s, not '%s'", flag->name, expected, value);
}

static void *
target(struct parsing *p, const struct flag *flag)
{
	return (char *)p->options + flag->offset;
}

static bool
parse_text(struct parsing *p, const struct flag *flag, const char *value)
{
	*(const char **)target(p, flag) = value;
	return true;
}

static bool
parse_bool(struct parsing *p, const struct flag *flag, const char *value)
{
	/* As in Maelstrom a value may follow, as in --log-stderr=true. But there "false" would also mean yes. */
	*(bool *)target(p, flag) = value == NULL || strcmp(value, "false") != 0;
	return true;
}

static bool
parse_integer(struct parsing *p, const struct flag *flag, const char *value)
{
	char expected[64];

	if (decimal_integer(value, (int64_t)flag->min, (int64_t)flag->max, target(p, flag)))
		return true;
	snprintf(expected, sizeof(expected), "an integer from %.0f to %.0f", flag->min, flag->max);
	return bad_value(p, flag, expected, value);
}

static bool
parse_number(struct parsing *p, const struct flag *flag, const char *value)
{
	char expected[64];
	double *number = target(p, flag);

	if (decimal_real(value, number) && *number >= flag->min && *number <= flag->max)
		return true;
	snprintf(expected, sizeof(expected), "a number from %g to %g", flag->min, flag->max);
	return bad_value(p, flag, expected, value);
}

static bool
parse_ignored(struct parsing *p, const struct flag *flag, const char *value)
{
	(void)p, (void)flag, (void)value;
	return true;
}

/* Results and histories show names with a colon in front. Such a name can be copied to the command line. */
static const char *
without_colon(const char *name)
{
	return name + (name[0] == ':');
}

/* Returns the index of a word in a list, or -1 with an error that lists all words. */
static int
parse_one_of(struct parsing *p, const struct flag *flag, const char *value, const char *const *words, int count)
{
	value = without_colon(value);
	for (int i = 0; i < count; i++)
		if (strcmp(words[i], value) == 0)
			return i;
	flag_bad(p, "--%s: '%s' is not one of ", flag->name, value);
	for (int i = 0; i < count; i++)
		buffer_printf(p->text, "%s%s", i > 0 ? ", " : "", words[i]);
	return -1;
}

/* ---- lists ---------------------------------------------------------------- */

/* Refuses unknown models at once. Maelstrom accepts any name, and ends with the verdict :unknown. */
static bool
parse_models(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names models = {0};
	uint64_t known = 0;

	if (!names_split(p, flag, &models, value, ','))
		return false;
	for (int i = 0; i < models.count; i++) {
		models.items[i] = without_colon(models.items[i]);
		if (model_find(models.items[i], &known) ||
		    (models.count == 1 && strcmp(models.items[i], "eventual") == 0))
			continue;
		flag_bad(p, "--%s: '%s' is not one of ", flag->name, models.items[i]);
		for (const struct model_name *m = model_names; m->name != NULL; m++)
			buffer_printf(p->text, "%s%s", m > model_names ? ", " : "", m->name);
		return false;
	}
	p->options->test.check.consistency_models = models.items;
	return true;
}

static bool
parse_anomalies(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names anomalies = {0};
	uint64_t known = 0;

	if (!names_split(p, flag, &anomalies, value, ','))
		return false;
	for (int i = 0; i < anomalies.count; i++) {
		anomalies.items[i] = without_colon(anomalies.items[i]);
		if (anomaly_find(anomalies.items[i], &known))
			continue;
		flag_bad(p, "--%s: '%s' is not one of ", flag->name, anomalies.items[i]);
		for (int a = 0; a < ANOMALY_COUNT; a++)
			buffer_printf(p->text, "%s%s", a > 0 ? ", " : "", anomaly_name((enum anomaly)a));
		return false;
	}
	p->options->test.check.anomalies = anomalies.items;
	return true;
}

static bool
parse_elle(struct parsing *p, const struct flag *flag, const char *value)
{
	static const char *const versions[] = {"maelstrom", "latest"};
	int version = parse_one_of(p, flag, value, versions, 2);

	p->options->test.check.latest_elle = version == 1;
	return version >= 0;
}

/* Parses names of fields or functions of a history. */
static bool
parse_fields(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names fields = {0};

	if (!names_split(p, flag, &fields, value, ','))
		return false;
	for (int i = 0; i < fields.count; i++)
		fields.items[i] = without_colon(fields.items[i]);
	*(const char ***)target(p, flag) = fields.items;
	return true;
}

static bool
parse_order(struct parsing *p, const struct flag *flag, const char *value)
{
	static const char *const orders[] = {"file", "time", "index"};
	int order = parse_one_of(p, flag, value, orders, 3);

	p->options->test.check.reading.order = (enum reading_order)(ORDER_FILE + order);
	return order >= 0;
}

static bool
parse_independent(struct parsing *p, const struct flag *flag, const char *value)
{
	(void)flag;
	p->options->test.check.reading.pairs = value == NULL || strcmp(value, "false") != 0 ? PAIRS_KEYED : PAIRS_PLAIN;
	return true;
}

/* The shell takes the quotes from "text", so a bare word is a string, and so is no text at all. */
static bool
parse_initial(struct parsing *p, const struct flag *flag, const char *value)
{
	struct arena *arena = &p->options->arena;
	const char *cursor = value, *end = value + strlen(value), *error;
	const struct value *initial = edn_read(arena, &cursor, end, &error);

	if (value == end || (initial != NULL && initial->type == VALUE_SYMBOL))
		initial = strcmp(value, "null") == 0 ? &value_nil : value_string(arena, value);
	else if (initial == NULL || cursor != end)
		return bad_value(p, flag, "one value in EDN, such as 0 or '\"text\"'", value);
	p->options->test.check.initial = initial;
	return true;
}

/* Parses a list of words from a table into a set of bits. */
static bool
parse_set(struct parsing *p, const struct flag *flag, const char *value, const char *const *words, int count)
{
	struct names names = {0};
	unsigned set = 0;

	if (!names_split(p, flag, &names, value, ','))
		return false;
	for (int i = 0, bit; i < names.count; i++, set |= 1u << bit)
		if ((bit = parse_one_of(p, flag, names.items[i], words, count)) < 0)
			return false;
	*(unsigned *)target(p, flag) = set;
	return true;
}

static bool
parse_faults(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *words[FAULT_KINDS];
	unsigned set;

	for (int i = 0; i < FAULT_KINDS; i++)
		words[i] = faults[i].name;
	if (!parse_set(p, flag, value, words, FAULT_KINDS))
		return false;
	set = *(unsigned *)target(p, flag);
	for (int i = 0; i < FAULT_KINDS; i++)
		if ((set & FAULT_BIT(i)) != 0 && faults[i].simulated && p->options->command != COMMAND_SIM)
			return flag_bad(p, "--%s: '%s' is a fault of `eddy sim` only", flag->name, faults[i].name);
	return true;
}

static bool
parse_partitions(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *words[PARTITION_KINDS];

	for (int i = 0; i < PARTITION_KINDS; i++)
		words[i] = partition_name((enum partition_kind)i);
	return parse_set(p, flag, value, words, PARTITION_KINDS);
}

static bool
parse_habits(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *words[HABITS + 1] = {[HABITS] = "plain"};
	bool parsed;

	memcpy(words, habit_names, sizeof(habit_names));
	parsed = parse_set(p, flag, value, words, HABITS + 1);
	p->options->test.schedule.habits &= ~HABIT_BIT(HABITS);
	return parsed;
}

/* ---- flags with rules of their own ----------------------------------------- */

static bool
parse_workload(struct parsing *p, const struct flag *flag, const char *value)
{
	p->workload = outside_is_folder(value) ? value : NULL;
	p->options->test.workload = workload_find(without_colon(value));
	if (p->options->test.workload != NULL || p->workload != NULL)
		return true;
	flag_bad(p, "--%s: ", flag->name);
	if (access(value, F_OK) == 0)
		buffer_printf(p->text, "a folder needs a slash, as in ./%s; ", value);
	buffer_printf(p->text, "'%s' is not one of ", value);
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		buffer_printf(p->text, "%s%s", w > workloads ? ", " : "", (*w)->name);
	return false;
}

/* `eddy check` also knows models that no workload tests. The last of several names counts. */
static bool
parse_model(struct parsing *p, const struct flag *flag, const char *value)
{
	p->workload = NULL;
	p->options->test.workload = NULL;
	p->options->model = check_model_find(without_colon(value));
	if (p->options->model != NULL)
		return true;
	if (parse_workload(p, flag, value))
		return true;
	for (const struct check_model *model = check_models; model->name != NULL; model++)
		if (workload_find(model->name) == NULL)
			buffer_printf(p->text, ", %s", model->name);
	return false;
}

static bool
parse_answer(struct parsing *p, const struct flag *flag, const char *value)
{
	(void)value;
	p->options->answer = strcmp(flag->name, "edn") == 0 ? ANSWER_EDN : ANSWER_JSON;
	return true;
}

static bool
parse_program(struct parsing *p, const struct flag *flag, const char *value)
{
	struct node_options *node = &p->options->test.cluster.node;

	if (node->bin != NULL) { /* these flags were for the program that this one replaces */
		node->races = RACES_NONE;
		node->env = NULL;
		node->node_files = NULL;
	}
	node->program = registry_find(value);
	p->options->test.program_name = value;
	p->options->source = node->program == NULL ? value : NULL;
	if (p->options->source != NULL && !node_source_is(value))
		return flag_bad(p, "--%s: no program '%s' is linked in; `eddy list` shows them", flag->name, value);
	return true;
}

/* Of --bin and --node the last one counts, so that a scenario can be tried on another node. */
static bool
parse_bin(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->test.cluster.node.program = NULL;
	p->options->source = NULL;
	return parse_text(p, flag, value);
}

static bool
parse_concurrency(struct parsing *p, const struct flag *flag, const char *value)
{
	size_t digits = strspn(value, "0123456789");

	if (digits == 0 || digits > 9 || (strcmp(value + digits, "n") != 0 && value[digits] != '\0'))
		return bad_value(p, flag, "an integer, optionally followed by n", value);
	p->concurrency = value;
	return true;
}

static bool
parse_minimise(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->minimise_given = true;
	return parse_bool(p, flag, value);
}

static bool
parse_minimise_budget(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->minimise_s_given = true;
	p->options->minimise_by_clock = strcmp(flag->name, "minimise-budget") == 0;
	return parse_number(p, flag, value);
}

static bool
parse_writeback(struct parsing *p, const struct flag *flag, const char *value)
{
	int64_t *seconds = target(p, flag);

	p->options->writeback_given = true;
	*seconds = WRITEBACK_NEVER;
	return strcmp(value, "never") == 0 || decimal_integer(value, (int64_t)flag->min, (int64_t)flag->max, seconds) ||
	       bad_value(p, flag, "whole seconds from 1 to 86400, or never", value);
}

static bool
parse_transit(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->transit_given = true;
	return parse_integer(p, flag, value);
}

static bool
parse_date(struct parsing *p, const struct flag *flag, const char *value)
{
	return start_date_parse(value, target(p, flag)) || bad_value(p, flag, START_DATE_FORM, value);
}

static bool
parse_latency_dist(struct parsing *p, const struct flag *flag, const char *value)
{
	int i = parse_one_of(p, flag, value, latency_dists, 3);

	if (i >= 0)
		p->options->test.latency.dist = (enum latency_dist)i;
	return i >= 0;
}

static bool
parse_races(struct parsing *p, const struct flag *flag, const char *value)
{
	int i = parse_one_of(p, flag, value, race_points, 3);

	if (i >= 0)
		p->options->test.cluster.node.races = (enum race_points)i;
	return i >= 0;
}

static bool
parse_variable(struct parsing *p, const struct flag *flag, const char *value)
{
	if (value[0] == '\0' || value[0] == '=')
		return bad_value(p, flag, "NAME or NAME=VALUE", value);
	if (strchr(value, '=') == NULL && getenv(value) == NULL)
		return flag_bad(
		    p, "--%s: %s is not set: export it, or write --%s %s=VALUE", flag->name, value, flag->name, value);
	names_add(p, &p->env, value);
	p->options->test.cluster.node.env = p->env.items;
	return true;
}

static bool
parse_tactic(struct parsing *p, const struct flag *flag, const char *value)
{
	int i = parse_one_of(p, flag, value, tactic_names, TACTICS);

	if (i >= 0)
		p->options->test.nemesis.adversary = (enum tactic)i;
	return i >= 0;
}

static bool
parse_core(struct parsing *p, const struct flag *flag, const char *value)
{
	size_t length = strcspn(value, ",");
	int i = parse_one_of(p, flag, arena_copy(&p->options->arena, value, length), core_size_names, CORE_SIZES);

	if (i < 0)
		return false;
	p->options->test.nemesis.core =
	    (struct core_promise){.size = (enum core_size)i, .clean = value[length] != '\0'};
	return value[length] == '\0' || strcmp(value + length, ",clean") == 0 ||
	       bad_value(p, flag, "a size alone, or followed by ',clean'", value);
}

static bool
parse_topology(struct parsing *p, const struct flag *flag, const char *value)
{
	int i =
	    strcmp(without_colon(value), "tree") == 0 ? TOPOLOGY_TREE2 : parse_one_of(p, flag, value, topologies, 6);

	if (i >= 0)
		p->options->test.topology = (enum topology)i;
	return i >= 0;
}

static bool
parse_availability(struct parsing *p, const struct flag *flag, const char *value)
{
	struct check_options *check = &p->options->test.check;

	check->availability = strcmp(without_colon(value), "total") == 0 ? AVAILABILITY_TOTAL : AVAILABILITY_FRACTION;
	if (check->availability == AVAILABILITY_TOTAL)
		return true;
	if (decimal_real(value, &check->availability_fraction) && check->availability_fraction >= 0 &&
	    check->availability_fraction <= 1)
		return true;
	return bad_value(p, flag, "'total' or a number from 0 to 1", value);
}

static bool
parse_seed(struct parsing *p, const struct flag *flag, const char *value)
{
	if (!decimal_unsigned(value, value + strlen(value), &p->options->test.seed))
		return bad_value(p, flag, "an integer from 0 to 2^64 - 1", value);
	p->options->last_seed = p->options->test.seed;
	p->options->seed_given = true;
	p->options->sweep = false;
	return true;
}

static bool
parse_replay(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->replay = value;
	return value[0] != '\0' || flag_bad(p, "--%s: expected a file", flag->name);
}

static bool
parse_seeds(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *dots = strstr(value, "..");

	if (dots == NULL || !decimal_unsigned(value, dots, &p->options->test.seed) ||
	    !decimal_unsigned(dots + 2, value + strlen(value), &p->options->last_seed) ||
	    p->options->test.seed > p->options->last_seed)
		return bad_value(p, flag, "a range of seeds, FIRST..LAST", value);
	p->options->seed_given = true;
	p->options->sweep = true;
	return true;
}

/* ---- the table --------------------------------------------------------------- */

#define AT(member) offsetof(struct options, member)
#define NUMBERS    9e15 /* integers that a double holds exactly */

const struct flag flags[] = {
    {"workload", 'w', IN_RUN, "NAME", parse_workload, 0, 0, 0,
	"what clients do and how it is checked: a name from `eddy list`, or ./FOLDER with your own [lin-kv]"},
    {"workload", 'w', IN_CHECK, "NAME", parse_model, 0, 0, 0,
	"the workload or model to check against: a name from `eddy list`, or ./FOLDER [guessed from the operations]"},
    {"model", 'm', IN_CHECK, "NAME", parse_model, 0, 0, 0, "the same, under elle-cli's name"},
    {"workload-limit", 0, IN_ALL, "SECONDS", parse_number, AT(workload_limit_s), 0.001, SECONDS_MAX,
	"how long the program of -w ./FOLDER may take for one answer [30]"},
    {"edn", 0, IN_CHECK, NULL, parse_answer, 0, 0, 0, "print everything that was found, as EDN [if not on a terminal]"},
    {"json", 0, IN_CHECK, NULL, parse_answer, 0, 0, 0, "the same as JSON"},
    {"quiet", 'q', IN_CHECK, NULL, parse_bool, AT(test.quiet), 0, 0,
	"print one line for each history: its name, and true, false or unknown [if there are several]"},
    {"bin", 0, IN_RUN, "FILE", parse_bin, AT(test.cluster.node.bin), 0, 0,
	"your program, in any language, or its source in Go, Rust or C; each node is one process of it"},
    {"race-detector", 0, IN_RUN, NULL, parse_bool, AT(race_detector), 0, 0, "build the Go source of --bin with -race"},
    {"node", 'n', IN_SIM, "PROGRAM", parse_program, 0, 0, 0,
	"in place of --bin: a node that comes with eddy (`eddy list`), or a C file"},
    {"cooperative", 0, IN_SIM, NULL, parse_bool, AT(test.cluster.node.cooperative), 0, 0,
	"do not trace the program of --bin: it reads the time from eddy, and prints \"done\" after each message"},
    {"no-files", 0, IN_SIM, NULL, parse_bool, AT(test.cluster.node.no_files), 0, 0,
	"forbid a cooperative program to write files, so that nodes cannot share any [on in labs]"},
    {"node-files", 0, IN_RUN, "FOLDER", parse_text, AT(test.cluster.node.node_files), 0, 0,
	"the directory of each node that `eddy sim` traces starts as a copy of this folder [empty]"},
    {"env", 0, IN_RUN, "NAME[=VALUE]", parse_variable, 0, 0, 0,
	"set an environment variable for the program of --bin, or pass on eddy's own; may be repeated"},
    {"races", 0, IN_SIM, "WHERE", parse_races, 0, 0, 0,
	"look for races in the program of --bin, by switching its threads at random: none, calls (at system calls) or "
	"locks (also at locks) [none]"},
    {"keep-unsynced", 0, IN_SIM, NULL, parse_bool, AT(test.cluster.node.keep_unsynced), 0, 0,
	"the fault `disk` keeps writes that were not synced; shows whether a failure depends on their loss"},
    {"writeback", 0, IN_SIM, "SECONDS", parse_writeback, AT(test.cluster.node.writeback_s), 1, 86400,
	"the fault `disk` loses no write that is so old; with `never`, only a sync saves it [30; never in a scenario]"},
    {"turn-limit", 0, IN_SIM, "SECONDS", parse_number, AT(test.cluster.node.turn_limit_s), 0.001, SECONDS_MAX,
	"how long the program of --bin may work on one message or timer [10]"},
    {"date", 0, IN_SIM, "DATE", parse_date, AT(test.cluster.node.date_s), 0, 0,
	"the date in UTC at which the clocks of the nodes start, such as 2031-05-17 [the next "
	"midnight; " START_DATE_FIXED " for eddy's own nodes and in a scenario]"},
    {"node-count", 0, IN_ALL, "NUM", names_parse_count, 0, 0, 0,
	"number of nodes, named n0, n1, ...; overrides --nodes"},
    {"nodes", 0, IN_ALL, "LIST", names_parse_list, 0, 0, 0, "names of the nodes, separated by commas [n1,n2,n3,n4,n5]"},
    {"node", 'n', IN_TEST, "HOSTNAME", names_parse_host, 0, 0, 0, "name of one node; may be repeated"},
    {"nodes-file", 0, IN_RUN, "FILE", names_parse_file, 0, 0, 0, "a file with the names of nodes, one per line"},
    {"concurrency", 0, IN_RUN, "NUMBER", parse_concurrency, 0, 0, 0,
	"number of concurrent clients; 4n means four for each node [1n]"},
    {"rate", 0, IN_RUN, "RATE", parse_number, AT(test.schedule.rate), 0, 1e9, "operations per second, on average [5]"},
    {"time-limit", 0, IN_RUN, "SECONDS", parse_integer, AT(test.schedule.time_limit_s), 1, SECONDS_MAX,
	"how long clients send requests [60]"},
    {"init-timeout", 0, IN_RUN, "SECONDS", parse_number, AT(test.cluster.init_timeout_s), 0.001, SECONDS_MAX,
	"how long a node may take to start and answer init [10]"},
    {"recovery", 0, IN_ALL, "SECONDS", parse_number, AT(test.schedule.recovery_s), 0, SECONDS_MAX,
	"time without faults before the final reads [10]"},
    {"liveness", 0, IN_RUN, "SECONDS", parse_number, AT(test.schedule.liveness_s), 0, SECONDS_MAX,
	"after the faults end, every node must complete every kind of operation within this time; 0 turns the check "
	"off [0]"},
    {"core", 0, IN_RUN, "SIZE[,clean]", parse_core, 0, 0, 0,
	"also check --liveness while faults last, at the nodes that can all talk to each other, if they are so many: "
	"one, majority, two-thirds or all-but-one; with clean, only if they are cut off from all other nodes [all]"},
    {"latency", 0, IN_ALL, "MILLIS", parse_integer, AT(test.latency.mean_ms), 0, LATENCY_MS_MAX,
	"mean latency of messages between nodes [0]"},
    {"latency-dist", 0, IN_RUN, "TYPE", parse_latency_dist, 0, 0, 0,
	"distribution of the latency: constant, uniform or exponential [constant]"},
    {"transit", 0, IN_SIM, "MICROS", parse_transit, AT(test.transit_us), 0, 1e6,
	"mean delay of every message on top of --latency, as between real processes [200; 0 in a scenario]"},
    {"ordered-links", 0, IN_RUN, NULL, parse_bool, AT(test.ordered_links), 0, 0,
	"messages from one node to another arrive in order and only once, as over TCP; a loss resets the link, and "
	"loses the later ones that are under way"},
    {"nemesis", 0, IN_RUN, "FAULTS", parse_faults, AT(test.nemesis.faults), 0, 0,
	"faults to inject, separated by commas: partition, loss, duplicate, slow, service, lag, pause, kill, lie; "
	"in `eddy sim` also "
	"clock, disk"},
    {"partitions", 0, IN_RUN, "KINDS", parse_partitions, AT(test.nemesis.partitions), 0, 0,
	"kinds of partitions; also one-way, flaky [one,minority-third,majority,majorities-ring]"},
    {"adversary", 0, IN_SIM, "TACTIC", parse_tactic, 0, 0, 0,
	"inject the faults of --nemesis when a node takes a rare step, not at random times: isolate, restart, echo, "
	"stall, crash, mixed, depose, comeback [none]"},
    {"clients", 0, IN_RUN, "PATTERNS", parse_habits, AT(test.schedule.habits), 0, 0,
	"client patterns that Maelstrom lacks, separated by commas: unique, chain, recall, chase, crowd, "
	"bursts, audit, scramble [plain]"},
    {"liars", 0, IN_RUN, "N", parse_integer, AT(test.nemesis.liars), 1, 999,
	"number of Byzantine nodes under the fault `lie` [the most that are under a third]"},
    {"nemesis-interval", 0, IN_RUN, "SECONDS", parse_number, AT(test.nemesis.interval_s), 0.001, SECONDS_MAX,
	"mean duration of a fault, and of the pause before the next one [10]"},
    {"topology", 0, IN_RUN, "SPEC", parse_topology, 0, 0, 0,
	"for broadcast: line, grid, tree, tree2, tree3, tree4 or total [grid]"},
    {"availability", 0, IN_ALL, "EXPECTED", parse_availability, 0, 0, 0,
	"the fraction of operations that must succeed, or total for all"},
    {"consistency-models", 'c', IN_ALL, "MODELS", parse_models, 0, 0, 0,
	"consistency models for transactions; also eventual, or monotonic-reads [strict-serializable]"},
    {"strict", 0, IN_ALL, NULL, parse_bool, AT(test.check.strict), 0, 0,
	"fail on wrong answers that Jepsen's checker overlooks, instead of a warning [on in swarms and labs]"},
    {"anomalies", 'a', IN_CHECK, "NAMES", parse_anomalies, 0, 0, 0,
	"anomalies of transactions that must not occur; without --consistency-models, only these are looked for"},
    {"elle", 0, IN_CHECK, "VERSION", parse_elle, 0, 0, 0,
	"the version of Elle whose verdicts on transactions to follow: maelstrom, latest "
	"[maelstrom]"},
    {"allow-negative-balances", 0, IN_CHECK, NULL, parse_bool, AT(test.check.negative_balances), 0, 0,
	"accounts of a bank may be overdrawn"},
    {"total-amount", 0, IN_CHECK, "INT", parse_integer, AT(test.check.total_amount), 0, NUMBERS,
	"the sum of all accounts of a bank [what the first read shows]"},
    {"group-size", 0, IN_CHECK, "INT", parse_integer, AT(test.check.group_size), 0, NUMBERS,
	"the number of keys in each read of long-fork [any]"},
    {"initial", 0, IN_CHECK, "VALUE", parse_initial, 0, 0, 0,
	"what each register, key or counter holds at first, in EDN [nothing]"},
    {"key", 0, IN_CHECK, "FIELDS", parse_fields, AT(test.check.reading.keys), 0, 0,
	"the fields that name an operation's object; each object is checked separately [key, if there is one]"},
    {"independent", 0, IN_CHECK, NULL, parse_independent, 0, 0, 0,
	"values are pairs of key and value; with =false a pair is one value [guessed from the operations]"},
    {"value", 0, IN_CHECK, "FIELDS", parse_fields, AT(test.check.reading.values), 0, 0,
	"the fields that hold an operation's value if it has no :value"},
    {"ignore", 0, IN_CHECK, "NAMES", parse_fields, AT(test.check.reading.ignored), 0, 0,
	"fields and functions of the history that do not matter"},
    {"order", 0, IN_CHECK, "ORDER", parse_order, 0, 0, 0,
	"what orders the operations if lines and times disagree: file, time, index"},
    {"search-budget", 0, IN_ALL, "MILLIONS", parse_integer, AT(test.check.search_budget), 1, SEARCH_BUDGET_MAX,
	"the steps that each search for a linearization may take [100]"},
    {"memory-limit", 0, IN_CHECK, "MIB", parse_integer, AT(memory_mib), 1, NUMBERS,
	"the memory that each history may take [4096]"},
    {"sequential-keys", 0, IN_ALL, NULL, parse_bool, AT(test.check.sequential_keys), 0, 0,
	"assume that each single register is sequentially consistent, to find more anomalies"},
    {"linearizable-keys", 0, IN_ALL, NULL, parse_bool, AT(test.check.linearizable_keys), 0, 0,
	"assume that each single register is linearizable, to find more anomalies"},
    {"ordered-ids", 0, IN_ALL, "MS", parse_integer, AT(test.check.ordered_ids_ms), 1, LATENCY_MS_MAX,
	"for unique-ids: an id must be greater than all that were returned more than MS before its request"},
    {"live-keys", 0, IN_RUN, "INT", parse_integer, AT(test.live_keys), 1, 1e6,
	"number of keys that each group of clients uses at a time, for lin-kv [1]"},
    {"key-count", 0, IN_RUN, "INT", parse_integer, AT(test.key_count), 1, NUMBERS,
	"number of keys in use at a time, for transactions and kafka [10], limit [2] and cache [4]"},
    {"max-txn-length", 0, IN_RUN, "INT", parse_integer, AT(test.max_txn_length), 1, NUMBERS,
	"the most operations in a transaction [4]"},
    {"max-writes-per-key", 0, IN_RUN, "INT", parse_integer, AT(test.max_writes_per_key), 1, NUMBERS,
	"the most writes to one key [16]"},
    {"fresh-reads", 0, IN_RUN, NULL, parse_bool, AT(test.cluster.fresh_reads), 0, 0,
	"seq-kv and lww-kv never return stale values; shows whether a failure depends on stale reads"},
    {"as-maelstrom", 0, IN_ALL, NULL, parse_bool, AT(test.as_maelstrom), 0, 0,
	"behave like Maelstrom: protocol errors, claims and refused requests do not fail a run, a node that prints a "
	"bad line is ignored from then on, and messages wait for nodes that are down"},
    {"strict-start", 0, IN_RUN, NULL, parse_bool, AT(test.cluster.strict_start), 0, 0,
	"start the last node late; a message to a node that has not started is a protocol error"},
    {"log-stderr", 0, IN_RUN, NULL, parse_bool, AT(test.cluster.node.log_stderr), 0, 0,
	"show what nodes write to stderr"},
    {"log-net-send", 0, IN_RUN, NULL, parse_bool, AT(test.log_net_send), 0, 0, "show messages as they are sent"},
    {"log-net-recv", 0, IN_RUN, NULL, parse_bool, AT(test.log_net_recv), 0, 0, "show messages as they are received"},
    {"test-count", 0, IN_TEST, "NUMBER", parse_integer, AT(test_count), 1, TEST_COUNT_MAX,
	"repeat the test this many times, or until it is not valid [1]"},
    {"seed", 0, IN_RUN, "N", parse_seed, 0, 0, 0, "the seed of all randomness [1 in sim, random in test]"},
    {"seeds", 0, IN_SIM, "A..B", parse_seeds, 0, 0, 0, "a sweep: run all these seeds, and stop at the first failure"},
    {"time-budget", 0, IN_SIM, "SECONDS", parse_number, AT(time_budget_s), 0, SECONDS_MAX,
	"the command ends after this much real time, unless --minimise-work or --minimise-budget gives minimising its "
	"own"},
    {"swarm", 0, IN_SIM, NULL, parse_bool, AT(swarm), 0, 0,
	"each seed picks the flags that you leave out: cluster size, latency, rate, and faults that the node must "
	"tolerate"},
    {"jobs", 0, IN_SIM, "N", parse_integer, AT(jobs), 1, JOBS_MAX,
	"number of runs at a time, in a sweep and while minimising [one per processor]"},
    {"failures", 0, IN_SIM, "N", parse_integer, AT(failures), 1, NUMBERS, "stop a sweep after N failing seeds [1]"},
    {"summary", 0, IN_SIM, "FILE", parse_text, AT(summary), 0, 0,
	"write the result of a sweep as JSON: seeds, runs, messages, failures, first failing seed"},
    {"junit", 0, IN_RUN, "FILE", parse_text, AT(junit), 0, 0, "write the outcome as JUnit's XML, for CI"},
    {"message-budget", 0, IN_SIM, "N", parse_integer, AT(test.schedule.message_budget), 1, NUMBERS,
	"end the main phase after N delivered messages"},
    {"message-limit", 0, IN_SIM, "N", parse_integer, AT(test.schedule.message_limit), 1, NUMBERS,
	"cut a run short after N delivered messages, without a verdict (100 times --message-budget, at least 100000)"},
    {"minimise", 0, IN_SIM, NULL, parse_minimise, AT(minimise), 0, 0,
	"shrink a failing run as far as possible, and write it to a scenario file; =false: never do that"},
    {"minimise-work", 0, IN_SIM, "SECONDS", parse_minimise_budget, AT(minimise_s), 0, SECONDS_MAX,
	"minimise for as many runs as two processors do in about this time; the result is the same on any machine "
	"[30; 8 unasked after one seed]"},
    {"minimise-budget", 0, IN_SIM, "SECONDS", parse_minimise_budget, AT(minimise_s), 0, SECONDS_MAX,
	"limit minimising by the clock instead; 0: only minimise with --minimise"},
    {"scenario", 0, IN_SIM, "FILE", parse_text, AT(scenario), 0, 0,
	"the scenario file to write [scenario-WORKLOAD-SEED, in the directory of --store if given]"},
    {"record", 0, IN_SIM, "FILE", parse_text, AT(record), 0, 0,
	"write the whole run to this file as a scenario, whatever its verdict"},
    {"replay", 0, IN_SIM, "FILE", parse_replay, 0, 0, 0,
	"run the scenario in this file; other flags override those in it"},
    {"trace", 0, IN_SIM, NULL, parse_bool, AT(test.trace), 0, 0,
	"print every delivery, timer, fault, operation and line of stderr with its time"},
    {"transcript", 0, IN_RUN, NULL, parse_bool, AT(test.transcript), 0, 0,
	"print all rows of the run, also of a valid one, and do not shrink it"},
    {"explore", 0, IN_SIM, NULL, parse_bool, AT(explore.wanted), 0, 0,
	"search systematically through the orders of messages, operations and timers"},
    {"ops", 0, IN_SIM, "N", parse_integer, AT(explore.ops), 1, EXPLORE_OPS_MAX, "number of operations in a search [6]"},
    {"depth", 0, IN_SIM, "N", parse_integer, AT(explore.depth), 1, EXPLORE_DEPTH_MAX,
	"the most choices in one path of a search [40]"},
    {"states", 0, IN_SIM, "N", parse_integer, AT(explore.states), 1, EXPLORE_STATES_MAX,
	"a search ends after N states [100000]"},
    {"timers", 0, IN_SIM, "N", parse_integer, AT(explore.timers), 0, EXPLORE_DEPTH_MAX,
	"how often time may pass in one path of a search [6]"},
    {"drops", 0, IN_SIM, "N", parse_integer, AT(explore.drops), 0, EXPLORE_DEPTH_MAX,
	"the most messages lost in one path of a search [0]"},
    {"duplicates", 0, IN_SIM, "N", parse_integer, AT(explore.duplicates), 0, EXPLORE_DEPTH_MAX,
	"the most messages delivered twice in one path of a search [0]"},
    {"crashes", 0, IN_SIM, "N", parse_integer, AT(explore.crashes), 0, EXPLORE_DEPTH_MAX,
	"the most restarts of nodes in one path of a search [0]"},
    {"store", 0, IN_RUN, "DIR", parse_text, AT(test.store), 0, 0,
	"store results in DIR/<workload>/<time> [store in test, nowhere in sim]"},
    {"quiet", 'q', IN_RUN, NULL, parse_bool, AT(test.quiet), 0, 0,
	"print no progress, and only the verdict at the end"},
    {"verbose", 'v', IN_RUN, NULL, parse_bool, AT(test.verbose), 0, 0,
	"print all details of a failure, also on a terminal"},
    {"help", 'h', IN_ALL, NULL, parse_ignored, 0, 0, 0, "print this help"},
    /* elle-cli's flags for forms that eddy recognises by itself, and for plots and time-outs that it does not have. */
    {"format", 'f', IN_CHECK, "FORMAT", parse_ignored, 0, 0, 0, NULL},
    {"verbose", 'v', IN_CHECK, NULL, parse_answer, 0, 0, 0, NULL},
    {"directory", 'd', IN_CHECK, "DIR", parse_text, AT(test.check.directory), 0, 0, NULL},
    {"max-transfer", 0, IN_CHECK, "INT", parse_ignored, 0, 0, 0, NULL},
    {"cycle-search-timeout", 's', IN_CHECK, "MILLIS", parse_ignored, 0, 0, 0, NULL},
    {"plot-format", 'p', IN_CHECK, "FORMAT", parse_ignored, 0, 0, 0, NULL},
    {"plot-timeout", 't', IN_CHECK, "MILLIS", parse_ignored, 0, 0, 0, NULL},
    {"max-plot-bytes", 'b', IN_CHECK, "BYTES", parse_ignored, 0, 0, 0, NULL},
    /* Jepsen's flags for databases on machines behind ssh. */
    {"username", 0, IN_TEST, "USER", parse_ignored, 0, 0, 0, NULL},
    {"password", 0, IN_TEST, "PASS", parse_ignored, 0, 0, 0, NULL},
    {"ssh-private-key", 0, IN_TEST, "FILE", parse_ignored, 0, 0, 0, NULL},
    {"strict-host-key-checking", 0, IN_TEST, NULL, parse_ignored, 0, 0, 0, NULL},
    {"no-ssh", 0, IN_TEST, NULL, parse_ignored, 0, 0, 0, NULL},
    {"logging-json", 0, IN_TEST, NULL, parse_ignored, 0, 0, 0, NULL},
    {"leave-db-running", 0, IN_TEST, NULL, parse_ignored, 0, 0, 0, NULL},
    {0},
};
