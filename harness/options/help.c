/*
 * The help of `eddy test`, `eddy sim` and `eddy check`. --help fits a screen of 24 lines and 80 columns. --help-all has
 * examples, then all flags under headings. harness/package/generate.awk reads it for the manual page and completion.
 */
#include <string.h>

#include "flag_types.h"
#include "flags.h"

#define WIDTH  100
#define MARGIN 35 /* the column in which the texts of flags begin */

static const struct {
	const char *usage; /* it begins both kinds of help */
	const char *examples;
} commands[] = {
    [COMMAND_TEST] = {"usage: eddy test NODE [flags]              a built-in node and its guarantees\n"
		      "       eddy test WORKLOAD PROGRAM [flags]  any program or source\n"
		      "       eddy test -w WORKLOAD --bin FILE    as in Maelstrom\n"
		      "Tests a program with real processes in real time. Words after -- go to the node.\n"
		      "Example: eddy test broadcast ./my-node --time-limit 20 --nemesis partition\n",
	"  # One node must answer echo requests for 5 s.\n"
	"  eddy test echo ./my-node --node-count 1 --time-limit 5\n"
	"  # Five nodes must spread broadcasts while the network is partitioned.\n"
	"  eddy test broadcast ./my-node --time-limit 20 --rate 10 --nemesis partition\n"
	"  # Show what the nodes write to stderr, and every message.\n"
	"  eddy test broadcast ./my-node --time-limit 5 --log-stderr --log-net-send\n"},
    [COMMAND_SIM] = {"usage: eddy sim NODE [flags]              a built-in node and its guarantees\n"
		     "       eddy sim WORKLOAD PROGRAM [flags]  any program or source\n"
		     "       eddy sim FILE|RUN [flags]          a scenario, or a stored real run\n"
		     "Tests a program in simulated time, so the same seed always gives the same run.\n"
		     "Words after -- go to the node.\n"
		     "Example: eddy sim broadcast ./my-node --swarm --seeds 100\n",
	"  # One run of your program while the network is partitioned.\n"
	"  eddy sim broadcast ./my-node --nemesis partition\n"
	"  # Search for bugs: each seed draws its own faults, and the first failure is shrunk.\n"
	"  eddy sim broadcast ./my-node --swarm --seeds 100\n"
	"  # Watch every event in a short run of a built-in node.\n"
	"  eddy sim broadcast --node-count 3 --time-limit 2 --trace\n"},
    [COMMAND_CHECK] = {"usage: eddy check [-w WORKLOAD] [flags] HISTORY...\n"
		       "Checks histories that eddy, Maelstrom, Jepsen or your own tools have recorded.\n"
		       "Example: eddy check store/latest\n",
	"  # Let eddy pick the checker from the operations.\n"
	"  eddy check history.edn\n"
	"  # Check transactions against a weaker consistency model.\n"
	"  eddy check -w txn-list-append --consistency-models snapshot-isolation history.edn\n"
	"  # Check the last stored run again, with its own flags.\n"
	"  eddy check store/latest\n"},
};

static const char *const headings[GROUP_HIDDEN] = {
    [GROUP_SUBJECT] = "What to test",
    [GROUP_NODES] = "Nodes",
    [GROUP_CLIENTS] = "Clients",
    [GROUP_NETWORK] = "Network and faults",
    [GROUP_HISTORY] = "Reading the history",
    [GROUP_CHECKS] = "Checks",
    [GROUP_SEEDS] = "Seeds and repeated runs",
    [GROUP_SCENARIOS] = "Shrinking and replaying a failure",
    [GROUP_SEARCH] = "Systematic search",
    [GROUP_LIMITS] = "Limits",
    [GROUP_OUTPUT] = "Output",
};

/* Appends what the help says about a flag. It ends with the default in brackets, if there is one. */
static void
describe(const struct flag *flag, enum help help, struct buffer *text)
{
	buffer_append_string(text, help == HELP_SHORT ? flag->summary.text : flag->help);
	if (help != HELP_SHORT && flag->type->list != NULL)
		flag->type->list(text);
	if (help == HELP_ALL && flag->alias != NULL)
		buffer_printf(text, "; also spelled --%s", flag->alias);
	if (flag->initial != NULL && flag->otherwise != NULL)
		buffer_printf(text, " [%s; %s]", flag->initial, flag->otherwise);
	else if (flag->initial != NULL || (flag->otherwise != NULL && help == HELP_ALL))
		buffer_printf(text, " [%s]", flag->initial != NULL ? flag->initial : flag->otherwise);
}

static void
put_flag(const struct flag *flag, enum help help, struct buffer *text)
{
	size_t start = text->length;
	struct buffer words = {0};

	describe(flag, help, &words);
	buffer_printf(text, "  %c%c%c --%s%s%s", flag->letter ? '-' : ' ', flag->letter ? flag->letter : ' ',
	    flag->letter ? ',' : ' ', flag->name, flag->metavar != NULL ? " " : "",
	    flag->metavar != NULL ? flag->metavar : "");
	for (const char *word = buffer_string(&words); *word != '\0'; word += strspn(word, " ")) {
		size_t length = strcspn(word, " "), column = text->length - start;

		if (word == words.bytes ? column + 2 > MARGIN : column + 1 + length > WIDTH) {
			buffer_append_char(text, '\n');
			start = text->length;
			column = 0;
		}
		buffer_printf(text, "%*s%.*s", column < MARGIN ? MARGIN - (int)column : 1, "", (int)length, word);
		word += length;
	}
	buffer_append_char(text, '\n');
	buffer_free(&words);
}

/* The flags that a help shows. */
struct selection {
	enum command command;
	enum help help;
	bool only_of_run; /* only the flags that define a run */
};

static bool
is_shown(const struct flag *flag, struct selection selection)
{
	const int shown_in = selection.help == HELP_SHORT ? flag->summary.commands : flag->commands;

	return (shown_in & 1 << selection.command) != 0 && (!selection.only_of_run || flag_defines_run(flag));
}

static void
put_flags(struct selection selection, struct buffer *text)
{
	for (enum flag_group group = 0; group < GROUP_HIDDEN; group++) {
		bool needs_heading = selection.help == HELP_ALL;

		for (const struct flag *flag = flags; flag->name != NULL; flag++) {
			if (flag->group != group || !is_shown(flag, selection))
				continue;
			if (needs_heading)
				buffer_printf(text, "\n%s:\n", headings[group]);
			needs_heading = false;
			put_flag(flag, selection.help, text);
		}
	}
	if (selection.help == HELP_SHORT)
		buffer_append_string(
		    text, "\n--help-all lists all flags. `eddy list [NAME]` shows the nodes and workloads.\n");
	else
		buffer_append_string(text, "\nDefaults are in [brackets].\n");
}

enum help
help_of_word(const char *word)
{
	const struct flag *flag = flag_of_word(word, IN_ALL);

	if (flag != NULL && strcmp(flag->name, "help-all") == 0)
		return HELP_ALL;
	return flag != NULL && flag->letter == 'h' ? HELP_SHORT : HELP_NONE;
}

void
flags_help(enum command command, enum help help, struct buffer *text)
{
	buffer_printf(text, "%s\n", commands[command].usage);
	if (help == HELP_ALL)
		buffer_printf(text, "More examples:\n%s", commands[command].examples);
	put_flags((struct selection){.command = command, .help = help}, text);
	if (help == HELP_SHORT)
		return;
	buffer_append_string(text, "Exit status: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, 255 crash.\n");
	if (command == COMMAND_TEST)
		buffer_append_string(text, "Jepsen's flags for ssh and --logging-json are accepted and ignored.\n");
}

void
flags_help_of_run(enum help help, struct buffer *text)
{
	put_flags((struct selection){.command = COMMAND_SIM, .help = help, .only_of_run = true}, text);
}
