/* Asks the flag's own type whether it would take the word, so no flag is named here. */
#include "stray_words.h"

#include <string.h>
#include <unistd.h>

#include "harness/run/workload/registry.h"
#include "options.h"

#define NO_VALUE "\001" /* only a flag for free text takes this */
#define ADVICE   "The node's arguments go after --, as in: -- %s"

static bool
accepts(const struct parsing *p, const struct flag *flag, const char *value)
{
	struct options scratch = {.command = p->options->command};
	struct buffer ignored = {0};
	struct parsing trial = {
	    .flags = p->flags, .commands = p->commands, .target = &scratch, .text = &ignored, .options = &scratch};
	const bool is_accepted = flag->type->parse(&trial, flag, value);

	options_free(&scratch);
	buffer_free(&ignored);
	return is_accepted;
}

/*
 * The short form takes its first bare word for the program. If no file here and no built-in node has that name, only
 * PATH could have it, as it has kill(1).
 */
static bool
may_be_stray(const struct parsing *p, const char *word)
{
	const char *bin = p->options->test.cluster.node.bin;

	for (char *const *argument = p->options->test.cluster.node.args; *argument != NULL; argument++)
		if (*argument == word)
			return true;
	return bin != NULL && strcmp(word, bin) == 0 && access(word, F_OK) == -1 && registry_find(word) == NULL;
}

/* `words` are those of the flag. */
static bool
refuse(struct parsing *p, const struct flag *flag, char *const *words, const char *word)
{
	struct arena *arena = &p->options->arena;
	const char *value = flag->metavar != NULL ? flag_word_value(flag, (const char *const *)words) : NULL;

	if (flag->metavar == NULL && (strcmp(word, "true") == 0 || strcmp(word, "false") == 0))
		return flag_bad(p, "--%s takes no argument: %s. " ADVICE, flag->name,
		    *word == 't' ? "leave out 'true'" : "leave out both words", word);
	if (value != NULL && accepts(p, flag, arena_printf(arena, "%s,%s", value, word)) &&
	    !accepts(p, flag, arena_printf(arena, "%s," NO_VALUE, value)))
		return flag_bad(
		    p, "--%s takes one word: type --%s %s,%s. " ADVICE, flag->name, flag->name, value, word, word);
	return true;
}

bool
stray_words_refuse(struct parsing *p)
{
	char *const *word = p->options->typed;

	for (int count; p->options->command != COMMAND_CHECK && *word != NULL && strcmp(*word, "--") != 0;
	     word += count) {
		const struct flag *flag = flag_of_word(*word, p->commands);

		count = flag_word_count(flag, *word);
		if (flag != NULL && word[count] != NULL && may_be_stray(p, word[count]) &&
		    !refuse(p, flag, word, word[count]))
			return false;
	}
	return true;
}
