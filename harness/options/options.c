/* Makes the options of `eddy test`, `eddy sim` and `eddy check` from their command lines. */
#include "options.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "checked_options.h"
#include "flag_parser.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/run/adversary/injector.h"
#include "harness/run/faults/fault.h"
#include "harness/run/faults/lasting.h"
#include "harness/run/outside/outside.h"
#include "harness/run/workload/workload.h"
#include "harness/vtime/vtime.h"
#include "short_form.h"
#include "start_date.h"
#include "stray_words.h"

#define ADDED_MAX (SHELL_WORDS_MAX + 6) /* the words of a promise, and of -w, the program and --date */

static const char *const command_names[] = {[COMMAND_TEST] = "test", [COMMAND_SIM] = "sim", [COMMAND_CHECK] = "check"};

/* ---- the line ------------------------------------------------------------------ */

static bool
unknown_flag(struct parsing *p, const char *word)
{
	int length = (int)strcspn(word, "=");

	for (enum command c = COMMAND_TEST; c <= COMMAND_CHECK; c++)
		if (word[1] == '-' && flag_of_word(word, 1 << c) != NULL)
			return flag_bad(p, "%.*s is a flag of `eddy %s` (see `eddy %s --help-all`)", length, word,
			    command_names[c], command_names[p->options->command]);
	if (p->options->command != COMMAND_CHECK && word[1] == '-' && fault_bit(word + 2) != 0)
		return flag_bad(p, "unknown flag %s: for that fault, type --nemesis %s", word, word + 2);
	return flag_bad(p, "unknown flag %.*s (see `eddy %s --help-all`; the node's flags go after --)", length, word,
	    command_names[p->options->command]);
}

/* A command also gets the defaults of flags that it does not accept, since it shares code with the others. */
static void
take_defaults(struct parsing *p)
{
	const int command = 1 << p->options->command;

	for (const struct flag *flag = flags; flag->name != NULL; flag++)
		if (flag->initial != NULL && (flag->initial_in == 0 || (flag->initial_in & command) != 0))
			flag->type->parse(p, flag, flag->initial);
}

/* Sorts the words of the line into those of the options. */
static bool
visit_word(struct parsing *p, const struct flag *flag, char **words, int count)
{
	if (flag == NULL && words[0][0] == '-' && words[0][1] != '\0' &&
	    !(words > p->options->typed && program_is_module_flag(words[-1], words[0])))
		return unknown_flag(p, words[0]);
	if (flag == NULL)
		p->args[p->bare_count++] = words[0];
	else if (help_of_word(words[0]) > p->help)
		p->help = help_of_word(words[0]);
	for (int k = 0; k < count; k++) {
		if (flag != NULL && (flag->role == ROLE_RUN || flag->role == ROLE_HANDLING))
			p->given[p->given_count++] = words[k];
		if (flag == NULL || flag->type != &flag_replay)
			*p->beside++ = words[k];
	}
	return true;
}

static bool
take_words(struct parsing *p, int argc, char *argv[])
{
	struct options *o = p->options;
	const size_t size = sizeof(*argv) * (size_t)(argc + 1);
	char **dashes;

	o->test.cluster.node.args = p->args = arena_zero(&o->arena, size);
	o->given = p->given = arena_zero(&o->arena, size + sizeof(*p->given) * ADDED_MAX);
	o->beside = p->beside = arena_zero(&o->arena, size);
	o->typed = arena_zero(&o->arena, size);
	for (int i = 0; i < argc; i++)
		o->typed[i] = argv[i];
	if ((dashes = flags_parse(p, o->typed, visit_word)) == NULL)
		return false;
	for (int i = 0; dashes[i] != NULL; i++) {
		p->beside[i] = dashes[i];
		p->args[p->bare_count + i] = dashes[i + 1];
	}
	return true;
}

bool
options_imply(struct parsing *p, char *const *words)
{
	const int command = 1 << p->options->command;

	for (int taken; *words != NULL; words += taken) {
		const struct flag *flag = flag_of_word(*words, command);

		taken = flag_word_count(flag, *words);
		if (flag == NULL || words[taken - 1] == NULL)
			return flag_bad(p, "the node's record has '%s' where it needs a flag with its value", *words);
		if (flag_is_among(flag->name, p->given, command))
			continue;
		if (flag_take(p, flag, words) == 0)
			return false;
		for (int k = 0; k < taken; k++)
			p->given[p->given_count++] = words[k];
	}
	return true;
}

/* ---- combining the flags -------------------------------------------------------- */

static bool
finish_concurrency(struct parsing *p)
{
	const char *text = p->concurrency;
	long long count = strtoll(text, NULL, 10);

	if (strchr(text, 'n') != NULL)
		count *= p->options->test.cluster.node_count;
	if (count < 1 || count > CONCURRENCY_MAX)
		return flag_bad(p, "--concurrency: expected 1 to %d workers, not %lld", CONCURRENCY_MAX, count);
	p->options->test.concurrency = (int)count;
	return true;
}

/* --liveness needs a worker for every node. */
static bool
finish_liveness(struct parsing *p)
{
	const struct options *o = p->options;

	return o->test.schedule.liveness_s <= 0 || o->test.concurrency >= o->test.cluster.node_count ||
	       flag_bad(p, "--liveness asks every node: it needs at least %d clients (--concurrency 1n), not %d",
		   o->test.cluster.node_count, o->test.concurrency);
}

static bool
finish_core(struct parsing *p)
{
	const struct test_options *o = &p->options->test;

	if (test_has_survivors(o) && !p->options->swarm && lasting_allowed(o->nemesis.core, o->nemesis.faults) == 0)
		return flag_bad(p, "--core names faults that --nemesis lacks: a death needs kill or pause, and the "
				   "others need partition");
	if (o->nemesis.core.size == CORE_ALL || p->options->swarm || test_has_core(o))
		return true;
	if (o->schedule.liveness_s <= 0)
		return flag_bad(p, "--core needs a deadline for the nodes to make progress: add --liveness 30");
	return flag_bad(p, "--core needs faults that can last: add partition, kill or pause to --nemesis");
}

/* It follows nodes in sets of bits, and leaves the order of messages to the network. */
static bool
finish_adversary(struct parsing *p)
{
	const struct options *o = p->options;

	if (o->test.nemesis.adversary == TACTIC_NONE)
		return true;
	if (o->explore.wanted)
		return flag_bad(p, "--explore chooses its faults itself: leave out --adversary");
	if (o->test.nemesis.faults == 0 && !o->swarm)
		return flag_bad(p, "--adversary needs faults to inject: add --nemesis partition,kill or others");
	return o->test.cluster.node_count <= NODE_SET_MAX ||
	       flag_bad(p, "--adversary follows at most %d nodes: give it a lower --node-count", NODE_SET_MAX);
}

/* Clients need an honest node. A swarm has not drawn its nodes yet. */
static bool
finish_liars(struct parsing *p)
{
	const struct test_options *o = &p->options->test;

	return p->options->swarm || o->nemesis.liars < o->cluster.node_count ||
	       flag_bad(p, "--liars: clients need an honest node: expected fewer than %d, or a higher --node-count",
		   o->cluster.node_count);
}

static bool
has_node(const struct cluster_options *cluster, const char *name)
{
	for (int i = 0; i < cluster->node_count; i++)
		if (strcmp(cluster->nodes[i], name) == 0)
			return true;
	return false;
}

/* A misspelt name would spare nothing. A swarm has not drawn its nodes yet. */
static bool
finish_spare(struct parsing *p)
{
	const struct test_options *o = &p->options->test;

	for (const char *const *name = o->nemesis.limits.spared; !p->options->swarm && name != NULL && *name != NULL;
	     name++)
		if (!has_node(&o->cluster, *name))
			return flag_bad(p, "--spare: there is no node '%s'. The nodes are %s to %s", *name,
			    o->cluster.nodes[0], o->cluster.nodes[o->cluster.node_count - 1]);
	return true;
}

/*
 * For `--bin python3 -- node.py`: an interpreter by its name alone, which Maelstrom would not find. Nodes run in
 * another directory, so the script's path is made absolute.
 */
static void
finish_script(struct options *o)
{
	int script = program_is_in_path(o->test.cluster.node.bin) ? program_script(o->test.cluster.node.args) : -1;
	char **args, *path;
	int count = 0;

	if (script == -1 || (path = realpath(o->test.cluster.node.args[script], NULL)) == NULL)
		return;
	while (o->test.cluster.node.args[count] != NULL)
		count++;
	args = arena_zero(&o->arena, sizeof(*args) * (size_t)(count + 1));
	memcpy(args, o->test.cluster.node.args, sizeof(*args) * (size_t)count);
	args[script] = arena_copy(&o->arena, path, strlen(path));
	o->test.cluster.node.args = args;
	free(path);
}

/*
 * For `python3 -m module`: Python looks for the module in its working directory, and nodes run in another one. So this
 * directory joins PYTHONPATH, unless --env gives that a value. Scenarios then have the flag, and work from anywhere.
 */
static void
finish_module(struct parsing *p)
{
	struct node_options *node = &p->options->test.cluster.node;
	const char *inherited = getenv("PYTHONPATH");
	char here[PATH_MAX];

	if (!program_runs_local_module(node->bin, node->args) || realpath(".", here) == NULL)
		return;
	for (int i = 0; i < p->env.count; i++)
		if (strncmp(p->env.items[i], "PYTHONPATH=", strlen("PYTHONPATH=")) == 0)
			return;
	if (inherited != NULL && inherited[0] != '\0')
		names_add(p, &p->env, arena_printf(&p->options->arena, "PYTHONPATH=%s:%s", inherited, here));
	else
		names_add(p, &p->env, arena_printf(&p->options->arena, "PYTHONPATH=%s", here));
	node->env = p->env.items;
}

/* A flag that would silently do nothing could make a test look harder than it is. */
static bool
finish_tracing(struct parsing *p)
{
	const struct node_options *node = &p->options->test.cluster.node;

	if (node->checked && p->options->race_detector)
		return flag_bad(p, "--checked and --race-detector make different builds: give one of them");
	if (node->races != RACES_NONE && node->simulator != vtime_traced)
		return flag_bad(p, "--races is for a traced program: use --bin without --cooperative, or leave it out");
	if (node->node_files != NULL && node->simulator != vtime_traced)
		return flag_bad(p, "--node-files is for a traced program, since only traced nodes have their own "
				   "directory: use `eddy sim --bin` without --cooperative, or leave it out");
	if (node->env != NULL && (node->program != NULL || p->options->source != NULL))
		return flag_bad(p, "--env is for the program of --bin: give the node arguments instead, after --");
	return true;
}

static enum bin_variant
variant_of(const struct options *o)
{
	if (o->test.cluster.node.checked && bin_source_program(options_bin(o), BIN_CHECKED) != NULL)
		return BIN_CHECKED;
	return o->race_detector && bin_source_has_race_detector(options_bin(o)) ? BIN_RACE_DETECTOR : BIN_PLAIN;
}

/* Puts the program in place of its source, if it has been built. It is named after the source, even if that is ".". */
static void
use_built_program(struct options *o)
{
	const char *source = options_bin(o), *program = bin_source_program(source, variant_of(o)), *path;

	if (program == NULL ||
	    (path = c_program_real_name(&o->arena, c_program_split(&o->arena, source).items[0])) == NULL)
		return;
	o->bin_source = source;
	o->test.cluster.node.bin = program;
	o->test.program_name = strrchr(path, '/') + 1;
}

static bool
finish_program(struct parsing *p)
{
	struct options *o = p->options;
	const char *slash;

	if (o->command == COMMAND_CHECK) {
		if (o->test.cluster.node.args[0] == NULL)
			return flag_bad(p, "expected a history to check, such as a run's history.edn");
		o->histories = (const char *const *)o->test.cluster.node.args;
		return true;
	}
	if (o->test.cluster.node.program != NULL || o->source != NULL)
		return true;
	if (o->test.cluster.node.bin == NULL || o->test.cluster.node.bin[0] == '\0')
		return flag_bad(p,
		    "expected %s--bin FILE, the program to run as a node. Shorter: `eddy %s WORKLOAD ./my-node`, or "
		    "`eddy %s NODE` with one from `eddy list`",
		    o->command == COMMAND_SIM ? "--node PROGRAM or " : "", command_names[o->command],
		    command_names[o->command]);
	if (o->test.cluster.node.no_files && !o->test.cluster.node.cooperative)
		return flag_bad(p, "--no-files is for programs that cooperate: add --cooperative, or leave it out");
	if (o->command == COMMAND_SIM)
		o->test.cluster.node.simulator = o->test.cluster.node.cooperative ? vtime_cooperative : vtime_traced;
	slash = strrchr(o->test.cluster.node.bin, '/');
	o->test.program_name = slash != NULL ? slash + 1 : o->test.cluster.node.bin;
	finish_module(p);
	finish_script(o);
	use_built_program(o);
	return true;
}

bool
options_has_own_program(const struct options *o)
{
	const struct node_options *node = &o->test.cluster.node;

	return node->program == NULL || (o->test.program_name != NULL && c_program_is_source(o->test.program_name));
}

/*
 * A user's program may rely on today's date. That date joins the flags that were given, so that every command which is
 * made from them repeats the run on a later day.
 */
static bool
finish_date(struct parsing *p)
{
	struct options *o = p->options;
	const char *date;

	if (o->command != COMMAND_SIM || o->test.cluster.node.date_s != 0 || !options_has_own_program(o))
		return true;
	date = start_date_default();
	p->given[p->given_count++] = "--date";
	if (date != getenv(START_DATE_VARIABLE))
		o->default_date = &p->given[p->given_count];
	p->given[p->given_count++] = date;
	return start_date_parse(date, &o->test.cluster.node.date_s) ||
	       flag_bad(p, START_DATE_VARIABLE ": expected " START_DATE_FORM ", not '%s'", date);
}

/* Refuses a model that only other workloads have, and names these. A C file yet to be compiled may name one of them. */
static bool
finish_model(struct parsing *p)
{
	const struct options *o = p->options;
	const char *const *models = o->test.check.consistency_models;
	struct buffer others = {0};
	int count = 0;

	if (o->test.workload == NULL || o->source != NULL || models == NULL || models[0] == NULL ||
	    recognition_lists(o->test.workload->checker.models, models[0]))
		return true;
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		if (recognition_lists((*w)->checker.models, models[0]))
			buffer_printf(&others, "%s%s", count++ > 0 ? " and " : "", (*w)->name);
	if (count > 0)
		flag_bad(p, "--consistency-models: %s has no model '%s'; %s %s", o->test.workload->name, models[0],
		    buffer_string(&others), count > 1 ? "have" : "has");
	buffer_free(&others);
	return count == 0;
}

/* Loads a workload outside the tree, if -w has named one. */
static bool
finish_workload(struct parsing *p)
{
	struct options *o = p->options;

	if (p->workload == NULL)
		return true;
	if (p->starts_nothing)
		return flag_bad(p, "the workload %s is a program: name it yourself with -w", p->workload);
	p->text->length = 0;
	o->test.workload = outside_load(p->workload, o->workload_limit_s, p->text);
	o->test.check.context = o->test.workload;
	return o->test.workload != NULL;
}

/* --fail-on may go with either way, since it only chooses what is explained. */
static bool
finish_way(struct parsing *p)
{
	const struct options *o = p->options;

	if (!o->test.as_maelstrom || (!o->strict_given && o->test.check.choice.graver_than == NULL))
		return true;
	return flag_bad(p,
	    "%s applies when judging by eddy's rules, but --as-maelstrom chooses Maelstrom's: leave out one of them",
	    o->strict_given ? "--strict" : "--graver-than");
}

static bool
finish(struct parsing *p)
{
	struct options *o = p->options;

	if (!short_form_take(p) || !stray_words_refuse(p) || !finish_way(p))
		return false;
	if (o->replay != NULL)
		return true; /* the scenario has all other options */
	if (!finish_workload(p))
		return false;
	if (o->test.workload == NULL && o->command != COMMAND_CHECK)
		o->test.workload = workload_default();
	if (o->test.store != NULL && o->test.store[0] == '\0')
		return flag_bad(p, "--store: expected a directory");
	if (o->explore.wanted && (o->swarm || o->sweep))
		return flag_bad(p, "--explore searches one test: leave out --swarm and --seeds");
	if (o->record != NULL && (o->sweep || o->explore.wanted))
		return flag_bad(p, "--record writes one run: leave out --seeds and --explore, and give a --seed");
	if (o->explore.wanted) /* it chooses the order of messages itself */
		o->test.transit_us = 0;
	if (!finish_program(p) || !finish_date(p) || !finish_tracing(p) || !names_finish(p) || !finish_concurrency(p))
		return false;
	/* A short form may add clients. */
	return short_form_finish(p) && finish_concurrency(p) && finish_model(p) && finish_liveness(p) &&
	       finish_core(p) && finish_adversary(p) && finish_liars(p) && finish_spare(p);
}

static enum parse
parse(struct options *o, enum command command, int argc, char *argv[], struct buffer *text, bool starts_nothing)
{
	const char *const *models;
	struct parsing p = {.flags = flags,
	    .commands = 1 << command,
	    .target = o,
	    .text = text,
	    .options = o,
	    .starts_nothing = starts_nothing};

	*o = (struct options){.command = command, .test.repeat = {.options = o, .write = options_repeat}};
	take_defaults(&p);
	models = o->test.check.consistency_models;
	if (!take_words(&p, argc, argv) && p.help == HELP_NONE)
		return PARSE_BAD;
	o->test.check.strict = command == COMMAND_CHECK ? o->strict_given : !o->test.as_maelstrom;
	if (p.help != HELP_NONE) {
		text->length = 0;
		flags_help(command, p.help, text);
		return PARSE_HELP;
	}
	if (o->test.check.anomalies != NULL && o->test.check.consistency_models == models)
		o->test.check.consistency_models = models + 1; /* none */
	return finish(&p) ? PARSE_OK : PARSE_BAD;
}

enum parse
options_parse(struct options *o, enum command command, int argc, char *argv[], struct buffer *text)
{
	return parse(o, command, argc, argv, text, false);
}

enum parse
options_parse_stored(struct options *o, enum command command, int argc, char *argv[], struct buffer *text)
{
	return parse(o, command, argc, argv, text, true);
}

/* Parsing does not look at the folder, since a stored run can be checked without it. */
static bool
check_node_files(const char *folder)
{
	struct buffer error = {0};
	const bool is_fit = folder == NULL || vtime_can_copy(folder, &error);

	if (!is_fit)
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	return is_fit;
}

/* Only the plain build shows whether a program in C has threads. */
static int
build_processes(struct options *o)
{
	int status;

	if (!check_node_files(o->test.cluster.node.node_files))
		return EXIT_ARGUMENTS;
	status = bin_source_build(options_bin(o), variant_of(o), false);
	if (status == 0 && variant_of(o) == BIN_RACE_DETECTOR)
		status = bin_source_build(options_bin(o), BIN_RACE_DETECTOR, false);
	else if (status == 0)
		status = checked_options_build(o);
	use_built_program(o);
	return status;
}

int
options_build(struct options *o)
{
	int status = 0;

	if (o->in_c == NULL || o->replay != NULL)
		return 0;
	if (o->test.cluster.node.program == NULL && o->source == NULL)
		return build_processes(o);
	if (o->source != NULL || !c_program_is_source(o->in_c))
		status = node_source_simulate(o->in_c);
	return status != 0 ? status : checked_options_build(o);
}

const char *
options_bin(const struct options *o)
{
	return o->bin_source != NULL ? o->bin_source : o->test.cluster.node.bin;
}

bool
options_forbid_minimising(const struct options *o)
{
	return !o->minimise && (o->minimise_given || o->minimise_s <= 0);
}

void
options_free(struct options *o)
{
	arena_free(&o->arena);
	*o = (struct options){0};
}
