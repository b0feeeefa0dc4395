/* Parses the command line of `eddy lab`. */
#include "lab_command.h"

#include <ctype.h>
#include <err.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "harness/cluster/process/program_file.h"
#include "harness/exit.h"
#include "harness/lab/class/grade.h"
#include "harness/lab/class/platform_fill.h"
#include "harness/lab/folder.h"
#include "harness/lab/glomers/glomers.h"
#include "harness/lab/glomers/launcher.h"
#include "harness/lab/student/confinement.h"
#include "harness/lab/student/submission.h"
#include "harness/options/flag_parser.h"
#include "harness/options/options.h"
#include "harness/options/start_date.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/present/present.h"
#include "harness/report/junit.h"
#include "harness/run/workload/registry.h"
#include "harness/value/decimal.h"

#define MARKS             "marks" /* the folder for the grades of a class */
#define STAGE_LIMIT_S     1800
#define MINIMISE_S        15
#define STAGE_LIMIT_S_MAX 86400
#define SEARCH_S          20

static const char usage[] =
    "usage: eddy lab list                   lists the labs in a suggested order\n"
    "       eddy lab start LAB              makes a folder with the page, a skeleton and a helper\n"
    "       eddy lab                        in that folder: runs the stages, and gives points\n"
    "       eddy lab hint                   gives a hint for the stage that failed\n"
    "       eddy lab grade CLASS --lab LAB  grades a class: a folder or an archive, as platforms export it\n"
    "       eddy lab gradebook FILE         enters those grades in a gradebook from Canvas, Moodle or Blackboard\n"
    "\n"
    "  --lang NAME            start: python (the default), c, go or javascript\n"
    "  --stage N              only this stage, even if it is locked\n"
    "  --all                  all stages, as a grader runs them: a failure does not lock later ones\n"
    "  -v, --verbose          all details of a failure, instead of one screen\n"
    "  --pay                  hint: also show the last hint, which costs a fifth of the stage's points\n"
    "  --in DIR               the student's folder, instead of the current one; gradebook: instead of marks\n"
    "  --out DIR              the folder to create, instead of LAB, " SUBMISSION_RESULTS " or marks\n"
    "  --lab LAB              the lab, by its name or the path of its folder\n"
    "  --secret TEXT          draws the seeds from this text, instead of using 1, 2, 3, ... ($" CONFINEMENT_SECRET ")\n"
    "  --date DATE            the date at which the simulated clocks start, such as 2031-05-17 (the next midnight)\n"
    "  --jobs N               runs at a time; grade: submissions at a time (one per processor)\n"
    "  --junit FILE           also writes the outcome as JUnit XML\n"
    "\n"
    "--help-all adds the flags for teachers and for the authors of labs.\n";

static const char more_usage[] =
    "\n"
    "  --node PROGRAM         runs the build stages with a built-in program, such as the reference lab:LAB\n"
    "  --bug N                with a reference: plants the bug of stage N\n"
    "  --deadline TIME        grade: takes the last attempt up to this time, such as '2031-05-17 23:59'\n"
    "  --student NAME         grade: grades only this student, and updates the table\n"
    "  --column TEXT          gradebook: the column to fill in; give whole words from its title\n"
    "  --confine HOW          sandbox (the default of grade); user, for root in a container; or only limits\n"
    "  --stage-limit SECONDS  limit on the real time of a stage (1800)\n"
    "  --minimise-budget S    seconds for finding the cause of the first failure (15); 0 turns shrinking off\n"
    "  --rates N              with --stage: runs each `run` line N times, and counts the failures\n"
    "  --run N                with --rates or --with-seed: only the stage's Nth `run` line\n"
    "  --with-seed N          with --stage and --run: runs only this seed, for example one from a grader's report\n"
    "\n"
    "`eddy lab --lab glomers --stage 3c --bin FILE` is another way to write `eddy glomers 3c FILE`.\n";

static const char glomers_usage[] =
    "usage: eddy glomers [CHALLENGE] PROGRAM [flags] [-- arguments of the program]\n"
    "\n"
    "Tests a program in any language on Fly.io's Gossip Glomers, " GLOMERS_PAGES "\n"
    "  $ eddy glomers 3c ./my-node         one challenge and further tests; also takes source in Go, Rust, C or C++\n"
    "  $ eddy glomers 3 python3 node.py    3a to 3e, a line for each\n"
    "  $ eddy glomers .                    all challenges that a program or a repository answers\n"
    "Challenges: 1 (echo), 2 (unique ids), 3a to 3e (broadcast), 4 (a counter), 5a to 5c (a log), 6a to 6c "
    "(transactions).\n"
    "Exit status: 0 passed, 1 not passed, 254 bad arguments, 255 eddy could not continue.\n"
    "\n"
    "  -v, --verbose          all commands, and all details of a failure\n"
    "  --real                 runs the program in real time, even if it could be simulated\n"
    "  --topology NAME        for 3b to 3e: line, grid (the default), tree2, tree3, tree4 or total\n"
    "  --search SECONDS       real time for each further test (20); 0 skips them\n"
    "  --secret TEXT          draws the seed from this text, instead of using 1\n"
    "  --date DATE            the date at which the simulated clocks start, such as 2031-05-17 (the next midnight)\n"
    "  --env NAME[=VALUE]     sets an environment variable for the program, or passes one on; may be repeated\n"
    "  --out DIR              the folder to create, instead of " SUBMISSION_RESULTS "/" GLOMERS_NAME "\n"
    "  --stage-limit SECONDS  limit on the real time of one simulation (1800)\n"
    "  --message-limit N      ends a simulation without a verdict after N messages (grows with the run)\n"
    "  --init-timeout SECONDS  how long a node may take to start and answer init (10, as in Maelstrom)\n"
    "  --turn-limit SECONDS   how much real time a simulated node may spend on one message\n"
    "  --jobs N               runs at a time (one per processor)\n"
    "  --junit FILE           also writes the outcome as JUnit XML\n";

/* The values of the flags, as they were typed; NULL: the flag was not given. */
struct arguments {
	const char *lang, *stage, *in, *out, *lab, *secret, *node, *bug, *confine, *stage_limit;
	const char *jobs, *junit, *minimise_budget, *rates, *run, *bin, *search, *date, *message_limit;
	const char *init_timeout, *turn_limit, *topology, *with_seed, *deadline, *student, *column;
	struct shell_words variables; /* of --env */
	bool pay, all, real, verbose;
	const char *operand;
	char *const *program; /* the arguments of the program of --bin */
};

/* The subcommands, as bits of a set. */
enum { MARK = 1 << 0, LIST = 1 << 1, START = 1 << 2, HINT = 1 << 3, GRADE = 1 << 4, GLOMERS = 1 << 5, FILL = 1 << 6 };

static bool
take_variable(struct parsing *p, const struct flag *flag, const char *variable)
{
	static struct arena arena; /* the command may end with exit(3) */
	struct shell_words *variables = &((struct arguments *)p->target)->variables;

	if (*variable == '=' || (strchr(variable, '=') == NULL && getenv(variable) == NULL))
		return flag_bad(
		    p, "--%s takes NAME=VALUE, or the name of a variable that is set, not '%s'", flag->name, variable);
	variables->arena = &arena;
	shell_words_add(variables, variable);
	return true;
}

#define AT(member) offsetof(struct arguments, member)

static const struct flag own_flags[] = {
    {FLAG_TEXT("lang", AT(lang)), .commands = START},
    {FLAG_TEXT("stage", AT(stage)), .commands = MARK | HINT | GLOMERS},
    {FLAG_SWITCH("pay", AT(pay)), .commands = HINT},
    {FLAG_TEXT("in", AT(in)), .commands = MARK | HINT | FILL},
    {FLAG_TEXT("out", AT(out)), .commands = MARK | START | GRADE | GLOMERS},
    {FLAG_TEXT("lab", AT(lab)), .commands = MARK | GRADE | GLOMERS},
    {FLAG_TEXT("secret", AT(secret)), .commands = MARK | GRADE | GLOMERS},
    {FLAG_TEXT("date", AT(date)), .commands = MARK | GRADE | GLOMERS},
    {FLAG_TEXT("node", AT(node)), .commands = MARK},
    {FLAG_TEXT("bug", AT(bug)), .commands = MARK},
    {FLAG_TEXT("confine", AT(confine)), .commands = MARK | GRADE},
    {FLAG_TEXT("stage-limit", AT(stage_limit)), .commands = MARK | GRADE | GLOMERS},
    {FLAG_TEXT("jobs", AT(jobs)), .commands = MARK | GRADE | GLOMERS},
    {FLAG_TEXT("junit", AT(junit)), .commands = MARK | GRADE | GLOMERS},
    {FLAG_TEXT("minimise-budget", AT(minimise_budget)), .alias = "minimize-budget", .commands = MARK | GRADE},
    {FLAG_TEXT("rates", AT(rates)), .commands = MARK},
    {FLAG_TEXT("run", AT(run)), .commands = MARK},
    {FLAG_TEXT("with-seed", AT(with_seed)), .commands = MARK},
    {FLAG_SWITCH("all", AT(all)), .commands = MARK},
    {FLAG_TEXT("deadline", AT(deadline)), .commands = GRADE},
    {FLAG_TEXT("student", AT(student)), .commands = GRADE},
    {FLAG_TEXT("column", AT(column)), .commands = FILL},
    {FLAG_TEXT("bin", AT(bin)), .commands = GLOMERS},
    {FLAG_SWITCH("real", AT(real)), .commands = GLOMERS},
    {FLAG_TEXT("topology", AT(topology)), .commands = GLOMERS},
    {FLAG_TEXT("search", AT(search)), .commands = GLOMERS},
    {FLAG_TEXT("message-limit", AT(message_limit)), .commands = GLOMERS},
    {FLAG_TEXT("init-timeout", AT(init_timeout)), .commands = GLOMERS},
    {FLAG_TEXT("turn-limit", AT(turn_limit)), .commands = GLOMERS},
    {FLAG_PARSED("env", take_variable), .commands = GLOMERS},
    {FLAG_SWITCH("verbose", AT(verbose)), .letter = 'v', .commands = MARK | GLOMERS},
    {FLAG_HELP},
    {0},
};

static int
number_of(const char *flag, const char *text, int max, int otherwise)
{
	int number = text != NULL ? (int)strtonum(text, 1, max, NULL) : otherwise;

	if (text != NULL && number == 0)
		errx(EXIT_ARGUMENTS, "%s takes a number from 1 to %d, not '%s'", flag, max, text);
	return number;
}

/* All runs of a command get the same date, also if midnight passes. */
static const char *
date_of(const struct arguments *a)
{
	const char *date = a->date != NULL ? a->date : start_date_default();
	int64_t seconds;

	if (!start_date_parse(date, &seconds))
		errx(EXIT_ARGUMENTS, "%s takes " START_DATE_FORM ", not '%s'",
		    a->date != NULL ? "--date" : START_DATE_VARIABLE, date);
	return date;
}

static void
open_folder(struct submission *s, const struct arguments *a)
{
	s->folder = a->in != NULL ? a->in : ".";
	folder_absolute(s->arena, s->folder);
	if (folder_is_feedback(s->arena, s->folder))
		s->folder = folder_path(s->arena, s->folder, FOLDER_GRADED);
	submission_read_notes(s);
	s->only = number_of("--stage", a->stage, s->lab->stage_count, 0);
}

static void
choose_runs(struct submission *s, const struct arguments *a)
{
	const struct stage *stage = s->only > 0 ? &s->lab->stages[s->only - 1] : NULL;

	s->rates = number_of("--rates", a->rates, LAB_SEEDS_MAX, 0);
	s->has_seed = a->with_seed != NULL;
	if (s->has_seed && !decimal_unsigned(a->with_seed, strchr(a->with_seed, '\0'), &s->seed))
		errx(EXIT_ARGUMENTS, "--with-seed takes a number, not '%s'", a->with_seed);
	if (s->has_seed && (a->run == NULL || s->rates > 0))
		errx(EXIT_ARGUMENTS, "--with-seed needs --run N, and cannot be combined with --rates");
	if (s->rates == 0 && !s->has_seed && a->run != NULL)
		errx(EXIT_ARGUMENTS, "--run needs --rates N or --with-seed N");
	if (s->rates == 0 && !s->has_seed)
		return;
	if (stage == NULL || (stage->task != TASK_BUILD && stage->task != TASK_REPAIR))
		errx(EXIT_ARGUMENTS, "%s needs --stage N, where N is a build or repair stage",
		    s->has_seed ? "--with-seed" : "--rates");
	s->series = number_of("--run", a->run, stage->line_count, 0);
}

static void
choose_shrinking(struct submission *s, const struct arguments *a)
{
	s->minimise_by_clock = a->minimise_budget != NULL;
	if (a->minimise_budget == NULL || strcmp(a->minimise_budget, "0") != 0)
		s->minimise_s = number_of("--minimise-budget", a->minimise_budget, STAGE_LIMIT_S_MAX, MINIMISE_S);
}

/* ---- the commands ----------------------------------------------------------------- */

static int
mark(struct submission *s, const struct arguments *a)
{
	bool passed;

	open_folder(s, a);
	if (s->node != NULL && registry_find(s->node) == NULL)
		errx(EXIT_ARGUMENTS, "there is no program '%s': --node takes lab:LAB, or a name from `eddy list`",
		    s->node);
	if (number_of("--bug", s->bug, LAB_STAGES_MAX, 0) > 0 && s->node == NULL)
		errx(EXIT_ARGUMENTS, "--bug needs --node lab:%s", s->lab->name);
	if (s->node != NULL && s->only > 0 && s->lab->stages[s->only - 1].task != TASK_BUILD)
		errx(EXIT_ARGUMENTS, "--node is for build stages, and stage %d is not one", s->only);
	if (s->node != NULL && a->date == NULL)
		s->date = START_DATE_FIXED; /* as in `eddy sim --node` */
	choose_runs(s, a);
	choose_shrinking(s, a);
	s->runs_all = a->all || s->confine != NULL;
	if (s->out == NULL) {
		s->out = folder_path(s->arena, s->folder, SUBMISSION_RESULTS);
		folder_remove(s->out);
	}
	if (a->lab == NULL && s->confine == NULL)
		submission_settle(s);
	if (s->rates > 0)
		return submission_rates(s) ? 0 : 1;
	passed = submission_mark(s);
	if (a->lab == NULL && s->node == NULL && !(passed && s->has_seed))
		submission_write_notes(s);
	return passed ? 0 : 1;
}

static int
list(struct submission *s, const struct arguments *)
{
	lab_list(s->arena);
	return 0;
}

static int
start(struct submission *s, const struct arguments *a)
{
	const char *slash;

	s->lab = lab_load(s->arena, a->operand);
	slash = strrchr(s->lab->name, '/');
	if (s->out == NULL)
		s->out = slash != NULL ? slash + 1 : s->lab->name;
	submission_start(s, a->lang != NULL ? a->lang : "python");
	return 0;
}

static int
hint(struct submission *s, const struct arguments *a)
{
	open_folder(s, a);
	submission_hint(s, a->pay);
	return 0;
}

static int
grade(struct submission *s, const struct arguments *a)
{
	if (s->lab == NULL)
		errx(EXIT_ARGUMENTS, "lab grade needs --lab LAB: `eddy lab list` shows the labs");
	s->folder = a->operand;
	s->date_given = a->date != NULL || s->date == getenv(START_DATE_VARIABLE);
	s->out = s->out != NULL ? s->out : MARKS;
	s->confine = s->confine != NULL ? s->confine : "sandbox";
	choose_shrinking(s, a);
	return grade_class(s, &(struct grade_choice){.deadline = a->deadline, .student = a->student});
}

static int
fill(struct submission *s, const struct arguments *a)
{
	return platform_fill(s->arena, a->in != NULL ? a->in : MARKS, a->operand, a->column);
}

/* Returns the value that a flag was given, or the name of a switch that is on; otherwise NULL. */
static const char *
value_of(const struct arguments *a, const struct flag *flag)
{
	const void *member = (const char *)a + flag->offset;

	if (flag->type == &flag_switch)
		return *(const bool *)member ? flag->name : NULL;
	if (flag->type == &flag_text)
		return *(const char *const *)member;
	return flag->type->parse == take_variable ? a->variables.items[0] : NULL;
}

/* Returns the flags that a later command for one challenge needs for the same result. */
static char *const *
deciding_flags(struct arena *arena, const struct arguments *a)
{
	static const char *const names[] = {
	    "real", "secret", "date", "stage-limit", "message-limit", "init-timeout", "turn-limit", NULL};
	struct shell_words *words = shell_words_new(arena);

	for (const char *const *name = names; *name != NULL; name++) {
		const struct flag *flag = flag_named_in(own_flags, GLOMERS, *name, strlen(*name));

		if (value_of(a, flag) != NULL)
			shell_words_add(words, arena_printf(arena, "--%s", *name));
		if (value_of(a, flag) != NULL && flag->type != &flag_switch)
			shell_words_add(words, value_of(a, flag));
	}
	for (char *const *variable = a->variables.items; *variable != NULL; variable++)
		shell_words_add_flag(words, "--env", *variable);
	return words->items;
}

/* It takes the values of `eddy sim`. */
static const char *
topology_of(const struct arguments *a)
{
	const struct flag *flag = flag_of_word("--topology", IN_SIM);
	struct options options = {0};
	struct buffer error = {0};

	if (a->topology != NULL &&
	    !flag->type->parse(
		&(struct parsing){.target = &options, .options = &options, .text = &error}, flag, a->topology))
		errx(EXIT_ARGUMENTS, "%s", buffer_string(&error));
	return a->topology;
}

static int
glomers(struct submission *s, const struct arguments *a)
{
	struct entrant entrant = {.submission = s,
	    .bin = a->bin,
	    .arguments = a->program,
	    .variables = a->variables.items,
	    .flags = deciding_flags(s->arena, a),
	    .topology = topology_of(a),
	    .real = a->real,
	    .init_timeout_s = number_of("--init-timeout", a->init_timeout, SECONDS_MAX, 0),
	    .turn_limit_s = number_of("--turn-limit", a->turn_limit, SECONDS_MAX, 0),
	    .message_limit = number_of("--message-limit", a->message_limit, INT_MAX, 0),
	    .search_s = a->search != NULL && strcmp(a->search, "0") == 0
			    ? 0
			    : number_of("--search", a->search, STAGE_LIMIT_S_MAX, SEARCH_S)};
	struct repository repository;

	if (entrant.bin == NULL)
		errx(EXIT_ARGUMENTS, "this needs your program: " GLOMERS_USAGE);
	if (!home_is_maelstrom())
		s->eddy = os_arguments[0]; /* the commands that runs print begin as the user's did */
	if (launcher_names_repository(&entrant, a->stage, &repository))
		return glomers_board(&entrant, &repository, a->stage);
	launcher_prepare(&entrant, a->stage);
	return glomers_mark(&entrant, a->stage);
}

static const struct subcommand {
	const char *name;
	const char *operand; /* NULL: it takes none */
	int bit;
	int (*run)(struct submission *, const struct arguments *);
} subcommands[] = {
    {"", NULL, MARK, mark},
    {"list", NULL, LIST, list},
    {"start", "the name of a lab from `eddy lab list`", START, start},
    {"hint", NULL, HINT, hint},
    {"grade", "the folder with the submissions", GRADE, grade},
    {"gradebook", "the file that Canvas, Moodle or Blackboard has exported", FILL, fill},
    {0},
};

static const struct subcommand glomers_command = {"", NULL, GLOMERS, glomers};

/* ---- the command line --------------------------------------------------------------- */

static void
check_flags(const struct arguments *a, const struct subcommand *c)
{
	for (const struct flag *flag = own_flags; flag->name != NULL; flag++) {
		const char *value = value_of(a, flag);

		if (value != NULL && (flag->commands & c->bit) == 0)
			errx(EXIT_ARGUMENTS, "--%s does not apply to this command: see `eddy %s --help-all`",
			    flag->name, c == &glomers_command ? GLOMERS_NAME : "lab");
		if (value != NULL && value[0] == '\0')
			errx(EXIT_ARGUMENTS, "--%s needs a value that is not empty", flag->name);
	}
}

static const struct subcommand *
choose(struct arguments *a, char *const words[], char *const *end)
{
	const char *name = words < end ? *words++ : "";
	const struct subcommand *c = subcommands;

	while (c->name != NULL && strcmp(c->name, name) != 0)
		c++;
	if (c->name == NULL)
		errx(EXIT_ARGUMENTS, "lab has no command '%s': see `eddy lab --help`", name);
	if (*name == '\0' && a->lab != NULL && strcmp(a->lab, GLOMERS_NAME) == 0)
		c = &glomers_command;
	else if (a->bin != NULL)
		errx(EXIT_ARGUMENTS, "--bin is for `eddy " GLOMERS_NAME "`; labs build the node in your folder");
	if (c->operand != NULL && (a->operand = *words++) == NULL)
		errx(EXIT_ARGUMENTS, "lab %s needs %s", name, c->operand);
	if (words < end)
		errx(EXIT_ARGUMENTS, "'%s' is one word too many: see `eddy lab --help`", *words);
	check_flags(a, c);
	return c;
}

static int
run(const struct subcommand *command, const struct arguments *a)
{
	struct arena arena = {0};
	char *self = os_self();
	struct submission s = {.arena = &arena,
	    .eddy = self != NULL ? self : os_arguments[0],
	    .out = a->out,
	    .secret = a->secret,
	    .confine = a->confine,
	    .node = a->node,
	    .bug = a->bug,
	    .date = date_of(a),
	    .junit = a->junit,
	    .verbose = a->verbose,
	    .jobs = number_of("--jobs", a->jobs, JOBS_MAX, os_processors()),
	    .limit_s = number_of("--stage-limit", a->stage_limit, STAGE_LIMIT_S_MAX, STAGE_LIMIT_S)};
	int status;

	confinement_begin(&s);
	present_is_awaited();
	if (a->lab != NULL && command != &glomers_command)
		s.lab = lab_load(&arena, a->lab);
	status = junit_begin("eddy lab", s.junit) ? command->run(&s, a) : EXIT_ARGUMENTS;
	arena_free(&arena);
	free(self);
	return status;
}

/* Reads the flags, and returns the other words. Exits after --help, or at an unknown flag. */
static char **
read_flags(struct arguments *a, int argc, char *argv[], const char *help, const char *more_help)
{
	const struct command_syntax syntax = {.usage = help, .more_usage = more_help, .flags = own_flags};
	int status;
	char **words = command_flags_parse(&syntax, a, argc, argv, &status);

	if (words == NULL)
		exit(status);
	return words;
}

/* Call it before the parser, which moves all other words that are no flags in front of those behind "--". */
static char **
behind_dashes(char **word)
{
	while (*word != NULL && strcmp(*word++, "--") != 0)
		continue;
	return word;
}

int
lab_main(int argc, char *argv[])
{
	struct arguments a = {0};
	char **last = behind_dashes(argv), **words = read_flags(&a, argc, argv, usage, more_usage);

	a.program = MAX(words, last);
	return run(choose(&a, words, a.bin != NULL ? a.program : argv + argc), &a);
}

/* A challenge is "3" or "3c". A program with such a name has a path. */
static bool
names_challenge(const char *word)
{
	return isdigit((unsigned char)word[0]) && strpbrk(word, "/.") == NULL;
}

/* Returns the flag of `eddy glomers` that a word gives or abbreviates, or NULL. */
static const struct flag *
glomers_flag(const char *word)
{
	const size_t length = strcspn(word, "=");

	for (const struct flag *flag = own_flags; word[0] == '-' && length >= 2 && flag->name != NULL; flag++)
		if ((flag->letter == 'h' || (flag->commands & GLOMERS) != 0) &&
		    (word[1] == '-' ? strncmp(flag->name, word + 2, length - 2) == 0
				    : length == 2 && word[1] == flag->letter))
			return flag;
	return NULL;
}

/*
 * Hides the flags of a launcher (launcher.h) from the parser: they get a + in place of their first dash. They stand
 * between it and its script or module, and are unknown to eddy, or a second --bin. Returns them.
 */
static struct shell_words
hide_launcher_flags(char **word)
{
	struct shell_words hidden = {0};
	const char *program = NULL;

	for (; *word != NULL && strcmp(*word, "--") != 0 && hidden.count < SHELL_WORDS_MAX; word++) {
		const struct flag *flag = glomers_flag(*word);
		const bool is_bin = flag != NULL && strcmp(flag->name, "bin") == 0;

		if (flag != NULL && !is_bin)
			word += flag_word_count(flag, *word) == 2 && word[1] != NULL;
		else if (program == NULL)
			program = **word != '-' && !names_challenge(*word) ? *word : NULL;
		else if (folder_type(*word) == S_IFREG || program_is_module_flag(program, word[-1]))
			break;
		else if (**word == '-' && (program_is_in_path(program) || program_is_module_flag(program, *word)))
			hidden.items[hidden.count++] = *word;
	}
	for (int i = 0; i < hidden.count; i++)
		hidden.items[i][0] = '+';
	return hidden;
}

/* As read_flags(), but the flags of a launcher stay among the other words. */
static char **
read_glomers_flags(struct arguments *a, int argc, char *argv[])
{
	const struct shell_words hidden = hide_launcher_flags(argv + 1);
	char **words = read_flags(a, argc, argv, glomers_usage, NULL);

	for (int i = 0; i < hidden.count; i++)
		hidden.items[i][0] = '-';
	return words;
}

int
glomers_main(int argc, char *argv[])
{
	static struct arena arena; /* the command may end with exit(3) */
	char *const *last = behind_dashes(argv);
	struct arguments a = {0};
	char *const *words = read_glomers_flags(&a, argc, argv);

	if (a.stage == NULL && *words != NULL && names_challenge(*words))
		a.stage = *words++;
	if (a.bin == NULL && *words == NULL && a.stage == NULL) {
		fputs(glomers_usage, stderr);
		return EXIT_ARGUMENTS;
	}
	if (a.bin == NULL && *words != NULL) {
		int count = (int)(last - words);

		a.bin = c_program_join(&arena, words, &count);
		words += count;
	}
	a.program = words;
	check_flags(&a, &glomers_command);
	return run(&glomers_command, &a);
}
