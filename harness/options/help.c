/*
 * The help of `eddy test`, `eddy sim` and `eddy check`: examples, then the flags under headings.
 * harness/package/generate.awk reads it for the manual page and for completion.
 */
#include <string.h>

#include "flags.h"

#define WIDTH  100
#define MARGIN 32 /* the column in which the texts of flags begin */

static const struct {
	const char *usage, *examples;
} commands[] = {
    [COMMAND_TEST] = {"eddy test -w WORKLOAD --bin FILE [flags] [--] [arguments of the node]",
	"Tests a program with real processes in real time, as Maelstrom does. Examples:\n"
	"\n"
	"  # One node must answer echo requests for 5 s.\n"
	"  eddy test -w echo --bin ./my-node --node-count 1 --time-limit 5\n"
	"  # Five nodes must spread broadcasts while the network is partitioned.\n"
	"  eddy test -w broadcast --bin ./my-node --time-limit 20 --rate 10 --nemesis partition\n"
	"  # Show what the nodes write to stderr, and every message.\n"
	"  eddy test -w broadcast --bin ./my-node --time-limit 5 --log-stderr --log-net-send\n"},
    [COMMAND_SIM] = {"eddy sim -w WORKLOAD --node PROGRAM|--bin FILE [flags] [--] [arguments of the node]",
	"Tests a program in simulated time, so that a seed gives the same run again. Examples:\n"
	"\n"
	"  # One run of your program while the network is partitioned.\n"
	"  eddy sim -w broadcast --bin ./my-node --nemesis partition\n"
	"  # Search for bugs: each seed draws its own faults, and the first failure is minimised.\n"
	"  eddy sim -w broadcast --bin ./my-node --swarm --seeds 1..100\n"
	"  # Watch every event in a short run of a node that comes with eddy.\n"
	"  eddy sim -w broadcast --node broadcast --node-count 3 --time-limit 2 --trace\n"},
    [COMMAND_CHECK] = {"eddy check [-w WORKLOAD] [flags] HISTORY...",
	"Checks histories that eddy, Maelstrom, Jepsen or your own tools have recorded. Examples:\n"
	"\n"
	"  # The operations tell which checker fits.\n"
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
    [GROUP_SCENARIOS] = "Minimising and replaying a failure",
    [GROUP_SEARCH] = "Systematic search",
    [GROUP_LIMITS] = "Limits",
    [GROUP_OUTPUT] = "Output",
};

/* Appends the default in brackets, if the flag has one. */
static void
put_default(const struct flag *flag, struct buffer *text)
{
	if (flag->initial != NULL && flag->otherwise != NULL)
		buffer_printf(text, " [%s; %s]", flag->initial, flag->otherwise);
	else if (flag->initial != NULL || flag->otherwise != NULL)
		buffer_printf(text, " [%s]", flag->initial != NULL ? flag->initial : flag->otherwise);
}

static void
put_flag(const struct flag *flag, struct buffer *text)
{
	size_t start = text->length;
	struct buffer help = {0};

	buffer_append_string(&help, flag->help);
	put_default(flag, &help);
	buffer_printf(text, "  %c%c%c --%s%s%s", flag->letter ? '-' : ' ', flag->letter ? flag->letter : ' ',
	    flag->letter ? ',' : ' ', flag->name, flag->metavar != NULL ? " " : "",
	    flag->metavar != NULL ? flag->metavar : "");
	for (const char *word = buffer_string(&help); *word != '\0'; word += strspn(word, " ")) {
		size_t length = strcspn(word, " "), column = text->length - start;

		if (word == help.bytes ? column + 2 > MARGIN : column + 1 + length > WIDTH) {
			buffer_append_char(text, '\n');
			start = text->length;
			column = 0;
		}
		buffer_printf(text, "%*s%.*s", column < MARGIN ? MARGIN - (int)column : 1, "", (int)length, word);
		word += length;
	}
	buffer_append_char(text, '\n');
	buffer_free(&help);
}

static void
put_group(enum flag_group group, enum command command, struct buffer *text)
{
	int count = 0;

	for (const struct flag *flag = flags; flag->name != NULL; flag++) {
		if (flag->group != group || (flag->commands & 1 << command) == 0)
			continue;
		if (count++ == 0)
			buffer_printf(text, "\n%s:\n", headings[group]);
		put_flag(flag, text);
	}
}

void
flags_help(enum command command, struct buffer *text)
{
	buffer_printf(text, "usage: %s\n\n%s", commands[command].usage, commands[command].examples);
	for (enum flag_group group = 0; group < GROUP_HIDDEN; group++)
		put_group(group, command, text);
	buffer_append_string(text, "\nDefaults are in [brackets].\n"
				   "Exit status: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, 255 crash.\n");
	if (command == COMMAND_TEST)
		buffer_append_string(text, "Jepsen's flags for ssh and --logging-json are accepted and ignored.\n");
}
