/*
 * Recovers the flags of a stored run. Each flag is tried by itself, so that one that eddy refuses does not cost the
 * others.
 */
#include "maelstrom_flags.h"

#include "harness/explain/finding.h"
#include "harness/options/flags.h"
#include "harness/run/workload/workload.h"

#define WORDS_MAX (SHELL_WORDS_MAX / 4) /* this leaves room for the words that are added */

/* A word is plain, or in double quotes with backslashes (jepsen.control/escape). "  # " begins a comment. */
static bool
split(struct shell_words *words, const char *at)
{
	struct buffer word = {0};

	while (*at != '\0' && *at != '\n' && strncmp(at, "  # ", 4) != 0 && words->count < WORDS_MAX) {
		const char *start = at += strspn(at, " ");
		bool is_quoted = false;

		for (word.length = 0; *at != '\0' && (is_quoted || (*at != ' ' && *at != '\n')); at++) {
			if (*at == '"')
				is_quoted = !is_quoted;
			else if (*at == '\\' && at[1] != '\0')
				buffer_append_char(&word, *++at);
			else
				buffer_append_char(&word, *at);
		}
		if (at > start)
			shell_words_add(words, buffer_string(&word));
	}
	buffer_free(&word);
	return words->count < WORDS_MAX;
}

/* The parser warns of a test without -w. */
static void
name_workload(struct shell_words *words)
{
	if (!flag_is_among("workload", (const char *const *)words->items, IN_TEST))
		shell_words_add_flag(words, "-w", workload_default()->name);
}

bool
maelstrom_flags_parse(const struct maelstrom_flags *f, struct options *options, struct buffer *error)
{
	struct shell_words line = f->words;

	name_workload(&line);
	shell_words_add_flag(&line, "--bin", f->bin != NULL && *f->bin != '\0' ? f->bin : "./the program");
	return options_parse_stored(options, COMMAND_TEST, line.count, line.items, error) == PARSE_OK;
}

static void
add_if_accepted(struct maelstrom_flags *f, const char *name, const char *value)
{
	struct options options;
	struct buffer error = {0};

	shell_words_add(&f->words, name);
	shell_words_add(&f->words, value);
	if (!maelstrom_flags_parse(f, &options, &error)) {
		f->refusal = arena_printf(f->words.arena, "%s", buffer_string(&error));
		f->words.items[--f->words.count] = NULL;
		f->words.items[--f->words.count] = NULL;
	}
	options_free(&options);
	buffer_free(&error);
}

/* A workload that eddy does not know might name a folder, whose program the parser would run. */
static void
add(struct maelstrom_flags *f, const char *name, const char *value)
{
	const bool is_workload = strcmp(name, "workload") == 0;

	if (value == NULL)
		return;
	if (strcmp(name, "bin") == 0)
		f->bin = value;
	else if (is_workload && (workload_find(value) == NULL || workload_find(value)->maelstrom_lacks))
		f->refusal = arena_printf(f->words.arena, "eddy knows no workload %s of Maelstrom", value);
	else
		add_if_accepted(f, is_workload ? "-w" : arena_printf(f->words.arena, "--%s", name), value);
}

/* Returns an option of the log as one would type it, or NULL. */
static const char *
typed(struct arena *arena, const struct value *option)
{
	const char *text = NULL;

	if (option == NULL || option->type == VALUE_NIL)
		return NULL;
	if (!value_is_sequence(option))
		return *evidence_name(option) != '\0' ? evidence_name(option) : words_value(arena, option);
	for (size_t i = 0; i < option->count && i <= NODES_MAX; i++)
		text = words_join(arena, text, ",", evidence_name(option->items[i]));
	return text;
}

static void
add_from_log(struct maelstrom_flags *f, const struct maelstrom_log *log, const char *name)
{
	add(f, name, typed(f->words.arena, maelstrom_log_option(f->words.arena, log, name)));
}

/* `maelstrom demo` sets these itself, for each of its tests. Only the printed generator shows its faults. */
static void
add_demo(struct maelstrom_flags *f, const struct maelstrom_log *log)
{
	static const char *const names[] = {
	    "workload", "bin", "concurrency", "rate", "availability", "consistency-models"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		add_from_log(f, log, names[i]);
	if (log->test != NULL && strstr(log->test, ":f :stop-partition") != NULL)
		add(f, "nemesis", "partition");
}

static bool
is_subcommand(const char *word)
{
	return strcmp(word, "test") == 0 || strcmp(word, "demo") == 0;
}

void
maelstrom_flags_read(
    struct maelstrom_flags *f, struct arena *arena, const char *command, const struct maelstrom_log *log)
{
	struct shell_words line = {.arena = arena};
	const char *subcommand = "";
	bool names_nodes = false;
	int i = 0;

	*f = (struct maelstrom_flags){.words.arena = arena, .args.arena = arena};
	if (!split(&line, command))
		f->refusal = arena_printf(arena, "eddy reads only %d words of a command line", WORDS_MAX);
	while (i < line.count && line.items[i][0] != '-' && !is_subcommand(subcommand))
		subcommand = line.items[i++];
	for (int taken; i < line.count && strcmp(line.items[i], "--") != 0; i += taken) {
		const char *word = line.items[i];
		const struct flag *flag = flag_of_word(word, IN_TEST);

		taken = flag_word_count(flag, word);
		if (word[0] != '-')
			shell_words_add(&f->args, word);
		else if (flag == NULL || flag->maelstrom != MAELSTROM_HAS)
			f->refusal = arena_printf(arena, "eddy knows no flag %s of Maelstrom", word);
		else if (strcmp(flag->name, "node") == 0 || strcmp(flag->name, "nodes-file") == 0)
			names_nodes = true;
		else if (flag_defines_run(flag))
			add(f, flag->name, flag_word_value(flag, (const char *const *)line.items + i));
	}
	while (++i < line.count)
		shell_words_add(&f->args, line.items[i]);
	if (names_nodes)
		add_from_log(f, log, "nodes");
	if (strcmp(subcommand, "demo") == 0)
		add_demo(f, log);
	if (f->words.count > 0 || f->bin != NULL)
		name_workload(&f->words);
}
