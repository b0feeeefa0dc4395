/* Parses the command line of `eddy lab`. */
#include "lab_command.h"

#include <ctype.h>
#include <err.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "confinement.h"
#include "folder.h"
#include "harness/exit.h"
#include "harness/options/options.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/report/junit.h"
#include "harness/run/registry.h"
#include "submission.h"
#include "track.h"

#define STAGE_LIMIT_S     1800
#define MINIMISE_S        15
#define STAGE_LIMIT_S_MAX 86400
#define SEARCH_S          20

static const char usage[] =
    "usage: eddy lab list                   the labs, week by week\n"
    "       eddy lab start LAB              makes a folder with the page, a skeleton and a helper\n"
    "       eddy lab                        in that folder: runs the stages, and gives points\n"
    "       eddy lab hint                   a hint for the stage that has failed\n"
    "       eddy lab grade CLASS --lab LAB  grades a class: a folder or an archive, as platforms export it\n"
    "\n"
    "  --lang NAME            start: python (the default), c, go or javascript\n"
    "  --stage N              only this stage, even if it is locked\n"
    "  -v, --verbose          all details of a failure, in place of one screen\n"
    "  --pay                  hint: also the last one, which costs a fifth of the stage's points\n"
    "  --in DIR               the student's folder, in place of the current one\n"
    "  --out DIR              the folder to create, in place of LAB, " SUBMISSION_RESULTS " or marks\n"
    "  --lab LAB              the lab, by its name or the path of its folder\n"
    "  --seeds SECRET         draws the seeds from this text, in place of 1, 2, 3, ... ($" CONFINEMENT_SECRET ")\n"
    "  --node PROGRAM         runs the build stages with a program of eddy's, such as the reference lab:LAB\n"
    "  --bug N                with a reference: plants the bug of stage N\n"
    "  --confine HOW          sandbox (the default of grade); user, for root in a container; or only limits\n"
    "  --stage-limit SECONDS  real time for a stage (1800)\n"
    "  --minimise-budget S    seconds for finding the cause of the first failure (15; with --confine 0: none)\n"
    "  --jobs N               runs at a time, or for grade submissions (one for each processor)\n"
    "  --rates N              with --stage: does N runs of each line `run`, and counts those that fail\n"
    "  --run N                with --rates: only the Nth line `run` of the stage\n"
    "  --junit FILE           also writes the outcome as JUnit's XML\n"
    "\n"
    "`eddy lab --lab glomers --stage 3c --bin FILE` is another way to write `eddy glomers 3c FILE`.\n";

static const char glomers_usage[] =
    "usage: eddy glomers [CHALLENGE] PROGRAM [flags] [-- arguments of the program]\n"
    "\n"
    "Tests a program in any language on Fly.io's Gossip Glomers, " TRACK_PAGES "\n"
    "\n"
    "  $ eddy glomers 3c ./my-node         one challenge, and further tests if it is passed\n"
    "  $ eddy glomers 3 python3 node.py    3a to 3e, a line for each\n"
    "  $ eddy glomers ./my-node            all challenges whose requests the program answers\n"
    "\n"
    "The challenges: 1 (echo), 2 (unique ids), 3a to 3e (broadcast), 4 (a counter), 5a to 5c (a log),\n"
    "6a to 6c (transactions).\n"
    "\n"
    "  -v, --verbose          all commands, and all details of a failure\n"
    "  --real                 runs the program in real time, even if it could be simulated\n"
    "  --search SECONDS       real time for each further test (20); 0: there are none\n"
    "  --seeds SECRET         draws the seed from this text, in place of 1\n"
    "  --out DIR              the folder to create, in place of " SUBMISSION_RESULTS "/" TRACK_NAME "\n"
    "  --stage-limit SECONDS  real time for one simulation (1800)\n"
    "  --jobs N               runs at a time (one for each processor)\n"
    "  --junit FILE           also writes the outcome as JUnit's XML\n"
    "\n"
    "Exit status: 0 passed, 1 failed, 254 bad arguments.\n";

static const struct option flags[] = {{"lang", required_argument, NULL, 'g'}, {"stage", required_argument, NULL, 's'},
    {"pay", no_argument, NULL, 'p'}, {"in", required_argument, NULL, 'i'}, {"out", required_argument, NULL, 'o'},
    {"lab", required_argument, NULL, 'l'}, {"seeds", required_argument, NULL, 'e'},
    {"node", required_argument, NULL, 'n'}, {"bug", required_argument, NULL, 'b'},
    {"confine", required_argument, NULL, 'c'}, {"stage-limit", required_argument, NULL, 't'},
    {"jobs", required_argument, NULL, 'j'}, {"junit", required_argument, NULL, 'x'},
    {"minimise-budget", required_argument, NULL, 'm'}, {"rates", required_argument, NULL, 'r'},
    {"run", required_argument, NULL, 'u'}, {"bin", required_argument, NULL, 'B'}, {"real", no_argument, NULL, 'R'},
    {"search", required_argument, NULL, 'S'}, {"verbose", no_argument, NULL, 'v'}, {"help", no_argument, NULL, 'h'},
    {0}};

struct arguments {
	const char *given[128]; /* the value of each flag, by its letter above; NULL: it was not given */
	const char *operand;
	char *const *program; /* the arguments of the program of --bin */
};

static int
number_of(const char *flag, const char *text, int max, int otherwise)
{
	int number = text != NULL ? (int)strtonum(text, 1, max, NULL) : otherwise;

	if (text != NULL && number == 0)
		errx(EXIT_ARGUMENTS, "%s takes a number from 1 to %d, not '%s'", flag, max, text);
	return number;
}

static void
open_folder(struct submission *s, const struct arguments *a)
{
	s->folder = a->given['i'] != NULL ? a->given['i'] : ".";
	folder_absolute(s->arena, s->folder);
	submission_read_notes(s);
	s->only = number_of("--stage", a->given['s'], s->lab->stage_count, 0);
}

static void
choose_rates(struct submission *s, const struct arguments *a)
{
	const struct stage *stage = s->only > 0 ? &s->lab->stages[s->only - 1] : NULL;

	s->rates = number_of("--rates", a->given['r'], LAB_SEEDS_MAX, 0);
	if (s->rates == 0 && a->given['u'] != NULL)
		errx(EXIT_ARGUMENTS, "--run needs --rates N");
	if (s->rates == 0)
		return;
	if (stage == NULL || (stage->task != TASK_BUILD && stage->task != TASK_REPAIR))
		errx(EXIT_ARGUMENTS, "--rates needs --stage N, with a stage of the kind build or repair");
	s->series = number_of("--run", a->given['u'], stage->series_count, 0);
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
		errx(EXIT_ARGUMENTS, "--node is for build stages, and stage %d is none", s->only);
	choose_rates(s, a);
	s->minimise_by_clock = a->given['m'] != NULL;
	if (a->given['m'] == NULL || strcmp(a->given['m'], "0") != 0)
		s->minimise_s = number_of(
		    "--minimise-budget", a->given['m'], STAGE_LIMIT_S_MAX, s->confine != NULL ? 0 : MINIMISE_S);
	if (s->out == NULL) {
		s->out = folder_path(s->arena, s->folder, SUBMISSION_RESULTS);
		folder_remove(s->out);
	}
	if (s->rates > 0)
		return submission_rates(s) ? 0 : 1;
	passed = submission_mark(s);
	if (a->given['l'] == NULL && s->node == NULL)
		submission_write_notes(s);
	return passed ? 0 : 1;
}

static int
list(struct submission *s, const struct arguments *a)
{
	(void)a;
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
	submission_start(s, a->given['g'] != NULL ? a->given['g'] : "python");
	return 0;
}

static int
hint(struct submission *s, const struct arguments *a)
{
	open_folder(s, a);
	submission_hint(s, a->given['p'] != NULL);
	return 0;
}

static int
grade(struct submission *s, const struct arguments *a)
{
	if (s->lab == NULL)
		errx(EXIT_ARGUMENTS, "lab grade needs --lab LAB: `eddy lab list` shows the labs");
	s->folder = a->operand;
	s->out = s->out != NULL ? s->out : "marks";
	s->confine = s->confine != NULL ? s->confine : "sandbox";
	return submission_grade(s);
}

static int
glomers(struct submission *s, const struct arguments *a)
{
	const char *search = a->given['S'];
	const struct entrant entrant = {.submission = s,
	    .bin = a->given['B'],
	    .arguments = a->program,
	    .real = a->given['R'] != NULL,
	    .search_s = search != NULL && strcmp(search, "0") == 0
			    ? 0
			    : number_of("--search", search, STAGE_LIMIT_S_MAX, SEARCH_S)};

	if (entrant.bin == NULL)
		errx(EXIT_ARGUMENTS, "this needs your program: " TRACK_USAGE);
	if (!home_is_maelstrom())
		s->eddy = os_arguments[0]; /* the commands that runs print begin as the user's did */
	return track_mark(&entrant, a->given['s']);
}

static const struct subcommand {
	const char *name;
	const char *operand; /* NULL: it takes none */
	const char *flags;   /* their letters */
	int (*run)(struct submission *, const struct arguments *);
} subcommands[] = {
    {"", NULL, "siolenbctxjrumv", mark},
    {"list", NULL, "", list},
    {"start", "the name of a lab from `eddy lab list`", "go", start},
    {"hint", NULL, "spi", hint},
    {"grade", "the folder with the submissions", "olectjx", grade},
    {0},
};

static const struct subcommand track_command = {"", NULL, "soletxjBRSv", glomers};

/* ---- the command line --------------------------------------------------------------- */

static void
check_flags(const struct arguments *a, const struct subcommand *c)
{
	for (const struct option *flag = flags; flag->name != NULL; flag++) {
		if (a->given[flag->val] != NULL && strchr(c->flags, flag->val) == NULL)
			errx(EXIT_ARGUMENTS, "--%s is not for this command: see `eddy %s --help`", flag->name,
			    c == &track_command ? TRACK_NAME : "lab");
		if (a->given[flag->val] != NULL && a->given[flag->val][0] == '\0')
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
	if (*name == '\0' && a->given['l'] != NULL && strcmp(a->given['l'], TRACK_NAME) == 0)
		c = &track_command;
	else if (a->given['B'] != NULL)
		errx(EXIT_ARGUMENTS, "--bin is for `eddy " TRACK_NAME "`; labs build the node in your folder");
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
	    .out = a->given['o'],
	    .secret = a->given['e'],
	    .confine = a->given['c'],
	    .node = a->given['n'],
	    .bug = a->given['b'],
	    .junit = a->given['x'],
	    .verbose = a->given['v'] != NULL,
	    .jobs = number_of("--jobs", a->given['j'], JOBS_MAX, os_processors()),
	    .limit_s = number_of("--stage-limit", a->given['t'], STAGE_LIMIT_S_MAX, STAGE_LIMIT_S)};
	int status;

	confinement_begin(&s);
	if (a->given['l'] != NULL && command != &track_command)
		s.lab = lab_load(&arena, a->given['l']);
	status = junit_begin("eddy lab", s.junit) ? command->run(&s, a) : EXIT_ARGUMENTS;
	arena_free(&arena);
	free(self);
	return status;
}

/* Reads the flags, and moves all other words to argv[optind] and on. Exits after --help, or at an unknown flag. */
static void
read_flags(struct arguments *a, int argc, char *argv[], const char *help)
{
	int letter;

	while ((letter = getopt_long(argc, argv, "hv", flags, NULL)) != -1) {
		if (letter == 'h' || letter == '?') {
			fputs(help, letter == 'h' ? stdout : stderr);
			exit(letter == 'h' ? 0 : EXIT_ARGUMENTS);
		}
		a->given[letter] = optarg != NULL ? optarg : "yes";
	}
}

int
lab_main(int argc, char *argv[])
{
	struct arguments a = {0};
	int dashes = 1;

	while (dashes < argc && strcmp(argv[dashes], "--") != 0)
		dashes++;
	read_flags(&a, argc, argv, usage);
	/* getopt_long() has moved all other words in front of those behind "--". */
	a.program = argv + MAX(optind, MIN(dashes + 1, argc));
	return run(choose(&a, argv + optind, a.given['B'] != NULL ? a.program : argv + argc), &a);
}

/* A challenge is "3" or "3c". A program with such a name has a path. */
static bool
names_challenge(const char *word)
{
	return isdigit((unsigned char)word[0]) && strpbrk(word, "/.") == NULL;
}

int
glomers_main(int argc, char *argv[])
{
	struct arguments a = {0};
	char *const *words;

	read_flags(&a, argc, argv, glomers_usage);
	words = argv + optind;
	if (a.given['s'] == NULL && *words != NULL && names_challenge(*words))
		a.given['s'] = *words++;
	if (a.given['B'] == NULL && *words == NULL && a.given['s'] == NULL) {
		fputs(glomers_usage, stderr);
		return EXIT_ARGUMENTS;
	}
	if (a.given['B'] == NULL && *words != NULL)
		a.given['B'] = *words++;
	a.program = words;
	check_flags(&a, &track_command);
	return run(&track_command, &a);
}
