/* Finds the command that was meant: by another word for it, or by an argument that has come without it. */
#include "unknown_command.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#include "harness/options/flags.h"
#include "harness/os/os.h"
#include "harness/run/workload/registry.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"

static const struct synonym {
	const char *words[4];
	const char *command;
	const char *operand; /* what the advice shows if the user has given no further words; NULL: nothing */
} synonyms[] = {
    {{"run", "simulate"}, "sim", "NODE"},
    {{"replay"}, "sim", "FILE"},
    {{"swarm", "sweep", "fuzz"}, "sim --swarm --seeds 100", "NODE"},
    {{"minimise", "minimize", "shrink"}, "sim --minimise", "FILE"},
    {{"explain"}, "why", NULL},
    {{"ls", "nodes", "workloads"}, "list", NULL},
    {{"labs"}, "lab list", NULL},
};

static const struct synonym *
find_synonym(const char *word)
{
	for (size_t i = 0; i < sizeof(synonyms) / sizeof(*synonyms); i++)
		for (const char *const *known = synonyms[i].words; *known != NULL; known++)
			if (strcmp(*known, word) == 0)
				return &synonyms[i];
	return NULL;
}

/* Prints the command with the user's words. `missing` names what the user must add, or is NULL. */
static void
advise(const char *command, char *const words[], const char *missing)
{
	struct buffer line = {0};

	shell_words_quote(&line, os_arguments[0]);
	buffer_printf(&line, " %s", command);
	shell_words_quote_all(&line, (const char *const *)words);
	if (missing != NULL)
		buffer_printf(&line, " %s", missing);
	fprintf(stderr, "Type: %s\n`eddy help` lists the commands, and `eddy list` the built-in nodes and workloads.\n",
	    buffer_string(&line));
	buffer_free(&line);
}

bool
unknown_command_advise(char *const words[])
{
	const char *word = words[0];
	const struct synonym *synonym = find_synonym(word);
	const bool is_alone = words[1] == NULL;

	fprintf(stderr, "eddy: unknown command '%s'\n", word);
	if (synonym != NULL)
		advise(synonym->command, words + 1, is_alone ? synonym->operand : NULL);
	else if (registry_find(word) != NULL || (flag_of_word(word, IN_SIM) != NULL && !is_alone))
		advise("sim", words, NULL);
	else if (workload_find(word) != NULL)
		advise("sim", words, is_alone ? "PROGRAM" : NULL);
	else if (os_is_program(word))
		advise("sim WORKLOAD", words, NULL);
	else if (isdigit((unsigned char)word[0]))
		advise("glomers", words, is_alone ? "PROGRAM" : NULL);
	else
		return false;
	return true;
}
