/* Writes the command that a passed test proposes. It keeps the user's own words, so a short form stays short. */
#include <inttypes.h>

#include "flag_types.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"

static bool
defines_run(const struct flag *flag)
{
	return flag->role == ROLE_RUN;
}

/* A swarm draws other faults and latencies, under which a right node may miss the bounds on its progress. */
static bool
suits_swarm(const struct flag *flag)
{
	return defines_run(flag) && (flag->commands & IN_SIM) != 0 && strcmp(flag->name, "availability") != 0 &&
	       strcmp(flag->name, "liveness") != 0 && strcmp(flag->name, "recovery") != 0 &&
	       strcmp(flag->name, "budgets") != 0;
}

/* Appends the command with the bare words and the flags that are kept. Returns the words from "--" on. */
static char *const *
put_typed(const struct options *o, enum command command, bool (*is_kept)(const struct flag *), struct buffer *line)
{
	char *const *word = o->typed;

	own_command_begin(line);
	buffer_append_string(line, command == COMMAND_SIM ? " sim" : " test");
	for (int count; *word != NULL && strcmp(*word, "--") != 0; word += count) {
		const struct flag *flag = flag_of_word(*word, 1 << o->command);

		count = flag_word_count(flag, *word);
		if (flag == NULL || is_kept(flag))
			shell_words_quote_all(line, (const char *const[]){word[0], count > 1 ? word[1] : NULL, NULL});
	}
	return word;
}

void
options_swarm_command(const struct options *o, struct buffer *line)
{
	char *const *rest = put_typed(o, COMMAND_SIM, suits_swarm, line);

	buffer_append_string(line, " --swarm --seeds 100");
	shell_words_quote_all(line, (const char *const *)rest);
}

static bool
suits_eddys_way(const struct flag *flag)
{
	return defines_run(flag) && strcmp(flag->name, "as-maelstrom") != 0;
}

void
options_strict_command(const struct options *o, const char *kind, struct buffer *line)
{
	char *const *rest = put_typed(o, o->command, suits_eddys_way, line);

	buffer_printf(line, "%s --seed %" PRIu64, o->swarm ? " --swarm" : "", o->test.seed);
	if (kind != NULL)
		buffer_printf(line, " --fail-on %s", kind);
	shell_words_quote_all(line, (const char *const *)rest);
}
