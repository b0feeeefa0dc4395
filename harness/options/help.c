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

/* A flag that no group names is listed in the last one. */
static const struct {
	const char *heading, *names;
} groups[] = {
    {"What to test", "workload model bin node cooperative env"},
    {"Nodes", "node-count nodes nodes-file date init-timeout turn-limit races node-files no-files strict-start"},
    {"Clients", "rate time-limit concurrency clients recovery topology key-count live-keys max-txn-length "
		"max-writes-per-key"},
    {"Network and faults", "latency latency-dist transit ordered-links nemesis nemesis-interval partitions "
			   "adversary liars keep-unsynced writeback fresh-reads"},
    {"Reading the history", "key independent value ignore order initial"},
    {"Checks", "consistency-models anomalies availability liveness core strict as-maelstrom sequential-keys "
	       "linearizable-keys ordered-ids elle allow-negative-balances total-amount group-size"},
    {"Seeds and repeated runs", "seed seeds swarm jobs failures test-count"},
    {"Minimising and replaying a failure", "minimise minimise-work minimise-budget scenario replay"},
    {"Systematic search", "explore ops depth states timers drops duplicates crashes"},
    {"Limits", "time-budget message-budget message-limit search-budget memory-limit workload-limit"},
    {"Output", "verbose quiet edn json store trace log-stderr log-net-send log-net-recv junit summary help"},
    {"Other flags", ""},
};

#define GROUPS (sizeof(groups) / sizeof(groups[0]))

/* Returns where a list of names has this one, or NULL. */
static const char *
find_name(const char *names, const char *name)
{
	size_t length = strlen(name);

	for (const char *at = names; (at = strstr(at, name)) != NULL; at += length)
		if ((at == names || at[-1] == ' ') && (at[length] == ' ' || at[length] == '\0'))
			return at;
	return NULL;
}

static bool
has_group(const struct flag *flag)
{
	for (size_t i = 0; i < GROUPS; i++)
		if (find_name(groups[i].names, flag->name) != NULL)
			return true;
	return false;
}

static void
put_flag(const struct flag *flag, struct buffer *text)
{
	size_t start = text->length;

	buffer_printf(text, "  %c%c%c --%s%s%s", flag->letter ? '-' : ' ', flag->letter ? flag->letter : ' ',
	    flag->letter ? ',' : ' ', flag->name, flag->metavar != NULL ? " " : "",
	    flag->metavar != NULL ? flag->metavar : "");
	for (const char *word = flag->help; *word != '\0'; word += strspn(word, " ")) {
		size_t length = strcspn(word, " "), column = text->length - start;

		if (word == flag->help ? column + 2 > MARGIN : column + 1 + length > WIDTH) {
			buffer_append_char(text, '\n');
			start = text->length;
			column = 0;
		}
		buffer_printf(text, "%*s%.*s", column < MARGIN ? MARGIN - (int)column : 1, "", (int)length, word);
		word += length;
	}
	buffer_append_char(text, '\n');
}

static bool
is_shown(const struct flag *flag, enum command command)
{
	return (flag->commands & 1 << command) != 0 && flag->help != NULL;
}

/* Appends the flags of a group, in the order of its names. */
static void
put_group(size_t group, enum command command, struct buffer *text)
{
	const char *names = groups[group].names;

	for (const char *at = names; *at != '\0'; at += strcspn(at, " "), at += *at == ' ')
		for (const struct flag *f = flags; f->name != NULL; f++)
			if (is_shown(f, command) && find_name(names, f->name) == at)
				put_flag(f, text);
	for (const struct flag *f = flags; group == GROUPS - 1 && f->name != NULL; f++)
		if (is_shown(f, command) && !has_group(f))
			put_flag(f, text);
}

void
flags_help(enum command command, struct buffer *text)
{
	struct buffer group = {0};

	buffer_printf(text, "usage: %s\n\n%s", commands[command].usage, commands[command].examples);
	for (size_t i = 0; i < GROUPS; i++) {
		group.length = 0;
		put_group(i, command, &group);
		if (group.length > 0)
			buffer_printf(text, "\n%s:\n%s", groups[i].heading, buffer_string(&group));
	}
	buffer_free(&group);
	buffer_append_string(text, "\nDefaults are in [brackets].\n"
				   "Exit status: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, 255 crash.\n");
	if (command == COMMAND_TEST)
		buffer_append_string(text, "Jepsen's flags for ssh and --logging-json are accepted and ignored.\n");
}
