/* Writes the command line of a simulation from its options. Flags with their default values are left out. */
#include <inttypes.h>

#include "flag_types.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"
#include "short_form.h"

/* A swarm needs only the flags that were given: the seed draws the others again. */
static void
put_swarm(const struct options *o, uint64_t seed, struct buffer *line)
{
	buffer_append_string(line, "sim");
	shell_words_quote_all(line, o->given);
	buffer_printf(line, " --swarm --seed %" PRIu64, seed);
}

static bool
is_written(const struct options *o, const struct flag *flag)
{
	return (flag->commands & IN_SIM) != 0 && flag_defines_run(flag) && flag->type->write != NULL &&
	       (!flag->is_for_bin || o->test.cluster.node.simulator != NULL);
}

static void
put_all(const struct options *o, uint64_t seed, struct buffer *line)
{
	struct options run = *o;

	run.test.seed = seed;
	buffer_append_string(line, "sim");
	for (const struct flag *flag = flags; flag->name != NULL; flag++)
		if (is_written(&run, flag))
			flag->type->write(&run, flag, line);
}

static void
put_arguments(const struct options *o, struct buffer *line)
{
	if (o->test.cluster.node.args != NULL && o->test.cluster.node.args[0] != NULL)
		buffer_append_string(line, " --");
	shell_words_quote_all(line, (const char *const *)o->test.cluster.node.args);
}

void
options_replay(const struct options *o, uint64_t seed, struct buffer *line)
{
	(o->swarm ? put_swarm : put_all)(o, seed, line);
	if (o->test.transcript)
		buffer_append_string(line, " --transcript");
	put_arguments(o, line);
}

/* Appends a flag as often as it was given, with its values as they were typed. */
static void
put_given(const struct options *o, const struct flag *wanted, struct buffer *line)
{
	for (const char *const *word = o->given; *word != NULL; word++) {
		const struct flag *flag = flag_of_word(*word, IN_SIM);
		const char *value = *word + ((*word)[1] == '-' ? strcspn(*word, "=") : strlen("-w"));

		value = flag_word_count(flag, *word) == 2 && word[1] != NULL ? *++word : value + (*value == '=');
		if (flag != wanted)
			continue;
		buffer_printf(line, " --%s", flag->name);
		shell_words_quote_all(line, (const char *const[]){*value != '\0' ? value : NULL, NULL});
	}
}

static bool
identifies(const struct flag *flag)
{
	return flag->role == ROLE_RUN && flag->type != &flag_date;
}

/* A swarm draws the flags that were not given, so there even a flag with its default counts. */
void
options_identity(const struct options *o, struct buffer *line)
{
	for (const struct flag *flag = flags; flag->name != NULL; flag++)
		if (identifies(flag) && is_written(o, flag))
			flag->type->write(o, flag, line);
	if (o->swarm) {
		buffer_append_string(line, " --swarm");
		for (const struct flag *flag = flags; flag->name != NULL; flag++)
			if (identifies(flag))
				put_given(o, flag, line);
	}
	put_arguments(o, line);
}

void
options_command(const struct options *o, uint64_t seed, struct buffer *line)
{
	struct buffer long_form = {0};

	options_replay(o, seed, &long_form);
	own_command_begin(line);
	buffer_append_char(line, ' ');
	short_form_write(o, buffer_string(&long_form), line);
	buffer_free(&long_form);
}

void
options_scenario_command(const char *path, char *const *extra, struct buffer *line)
{
	own_command_begin(line);
	buffer_append_string(line, short_form_fits_scenario(path, extra) ? " sim " : " sim --replay ");
	shell_words_quote(line, path);
}
