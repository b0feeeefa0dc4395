/* The command line of a node: the program's own options, and those that every node has. */
#include <assert.h>
#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "core.h"
#include "fnv.h"

constexpr int HELP_COLUMN = 26; /* where the explanations begin */

/* What getopt_long(3) returns for the runtime's options. The program's own follow from FIRST_OPTION on. */
enum { OWN_HELP = 256, OWN_LOG_LEVEL, OWN_DATA_DIR, OWN_ADOPT_DATA, OWN_STATE_BYTES, OWN_SMALL_LIMITS, FIRST_OPTION };

static const char *const levels[] = {"error", "warn", "info", "debug", "trace"};
constexpr size_t LEVELS = sizeof(levels) / sizeof(levels[0]);

static size_t
option_count(const struct program *program)
{
	size_t count = 0;

	while (program->options != NULL && program->options[count].name != NULL)
		count++;
	return count;
}

static void *
place(struct node *node, const struct option_spec *option)
{
	return (char *)node->state + option->offset;
}

/* ---- values ---------------------------------------------------------------- */

void
node_options_defaults(struct node *node)
{
	for (size_t i = 0; i < option_count(node->program); i++) {
		const struct option_spec *option = &node->program->options[i];

		if (option->type == OPTION_INT)
			*(int64_t *)place(node, option) = option->initial;
		else if (option->type == OPTION_TEXT)
			*(const char **)place(node, option) = option->text;
	}
}

static const char *
keep_text(struct node *node, const char *text)
{
	node->texts = memory_resize(node->texts, node->text_count + 1, sizeof(*node->texts));
	return node->texts[node->text_count++] = memory_copy(text, strlen(text));
}

static enum configure
set_option(struct node *node, const struct option_spec *option, const char *value, struct buffer *text)
{
	const char *wrong;
	long long number;

	switch (option->type) {
	case OPTION_FLAG:
		*(bool *)place(node, option) = true;
		return CONFIGURE_OK;
	case OPTION_TEXT:
		*(const char **)place(node, option) = keep_text(node, value);
		return CONFIGURE_OK;
	case OPTION_INT:
		break;
	}
	number = strtonum(value, option->min, option->max, &wrong);
	if (wrong != NULL) {
		buffer_printf(text, "--%s %s: %s (%lld to %lld)", option->name, value, wrong, (long long)option->min,
		    (long long)option->max);
		return CONFIGURE_BAD;
	}
	*(int64_t *)place(node, option) = number;
	return CONFIGURE_OK;
}

static enum configure
set_log_level(struct node *node, const char *value, struct buffer *text)
{
	for (size_t i = 0; i < LEVELS; i++) {
		if (strcmp(levels[i], value) == 0) {
			node->log_level = (enum log_level)i;
			return CONFIGURE_OK;
		}
	}
	buffer_printf(text, "--log-level %s: not one of error, warn, info, debug, trace", value);
	return CONFIGURE_BAD;
}

static enum configure
set_data_dir(struct node *node, const char *value, struct buffer *text)
{
	if (value[0] == '\0' || node->host->load == NULL) {
		buffer_printf(text, "--data-dir %s: %s", value, value[0] == '\0' ? "no directory" : "no disk here");
		return CONFIGURE_BAD;
	}
	node->storage.dir = keep_text(node, value);
	return CONFIGURE_OK;
}

static bool
takes_disk(const struct program *program)
{
	return program->about == NULL || program->about->durable_sibling == NULL;
}

bool
node_refuses_disk(const struct program *program, struct buffer *why)
{
	if (takes_disk(program))
		return false;
	buffer_printf(why, "--data-dir: %s cannot restore its state after a kill", program->name);
	if (program->about->durable_sibling[0] != '\0')
		buffer_printf(why, ". The node %s can, and has this option", program->about->durable_sibling);
	return true;
}

static enum configure
set_state_bytes(struct node *node, const char *value, struct buffer *text)
{
	const char *error;

	node->limits.state = (size_t)strtonum(value, 1, NODE_RECORD_MAX, &error);
	if (error == NULL)
		return CONFIGURE_OK;
	buffer_printf(text, "--state-bytes %s: not a number from 1 to %zu", value, NODE_RECORD_MAX);
	return CONFIGURE_BAD;
}

size_t
node_state_limit(const struct node *node, size_t usual)
{
	return node->limits.state > 0 ? node->limits.state : usual;
}

static enum configure
set_small_limits(struct node *node, const char *value, struct buffer *text)
{
	const char *error;

	node->limits.seed = (uint64_t)strtonum(value, 0, INT64_MAX, &error);
	if (error == NULL)
		return CONFIGURE_OK;
	buffer_printf(text, "--small-limits %s: not a number from 0 to %lld", value, (long long)INT64_MAX);
	return CONFIGURE_BAD;
}

size_t
node_limit(const struct node *node, const char *name, size_t usual, size_t least)
{
	uint64_t hash;
	size_t small;

	if (node->limits.seed == 0 || usual <= least)
		return usual;
	hash = fnv_mix(fnv_text(fnv_mix(node->limits.seed), name));
	if (hash % 3 == 0)
		return usual;
	small = hash % 3 == 1 ? least : least + 1 + (size_t)(hash / 3 % (4 * least + 4));
	return small < usual ? small : usual;
}

/* ---- help ------------------------------------------------------------------ */

static void
help_line(struct buffer *text, const char *name, const char *argument, const char *help)
{
	size_t start = text->length;

	buffer_printf(text, "  --%s %s", name, argument);
	do
		buffer_append_char(text, ' ');
	while (text->length - start < HELP_COLUMN);
	buffer_append_string(text, help);
}

static void
help_option(struct buffer *text, const struct option_spec *option)
{
	static const char *const arguments[] = {[OPTION_INT] = "N", [OPTION_FLAG] = "", [OPTION_TEXT] = "TEXT"};

	help_line(text, option->name, arguments[option->type], option->help != NULL ? option->help : "");
	if (option->type == OPTION_INT)
		buffer_printf(text, " (%lld to %lld, default %lld)", (long long)option->min, (long long)option->max,
		    (long long)option->initial);
	else if (option->type == OPTION_TEXT && option->text != NULL)
		buffer_printf(text, " (default %s)", option->text);
	buffer_append_char(text, '\n');
}

static enum configure
help(const struct program *program, struct buffer *text)
{
	buffer_printf(text, "usage: %s [options]\n", program->name);
	if (program->summary != NULL)
		buffer_printf(text, "%s\n", program->summary);
	buffer_append_string(text, "\nA node for Maelstrom or eddy: messages on stdin and stdout, logs on stderr.\n\n");
	for (size_t i = 0; i < option_count(program); i++)
		help_option(text, &program->options[i]);
	if (takes_disk(program)) {
		help_line(text, "data-dir", "DIR",
		    "keep what must outlive this process in a file there (default: nowhere)\n");
		help_line(text, "adopt-data", "", "take over that file from another program, node or cluster\n");
	}
	help_line(text, "state-bytes", "N", "refuse writes beyond so much data, if the node has such a limit\n");
	help_line(text, "small-limits", "SEED", "for tests: shrink windows, batches and caches (default 0: none)\n");
	help_line(text, "log-level", "LEVEL", "error, warn, info, debug or trace (default info)\n");
	help_line(text, "help", "", "show this\n");
	return CONFIGURE_HELP;
}

/* ---- parsing --------------------------------------------------------------- */

static struct option *
make_table(const struct program *program)
{
	size_t count = option_count(program);
	struct option *table = memory_zero((count + 7) * sizeof(*table));

	table[0] = (struct option){"help", no_argument, NULL, OWN_HELP};
	table[1] = (struct option){"log-level", required_argument, NULL, OWN_LOG_LEVEL};
	table[2] = (struct option){"data-dir", required_argument, NULL, OWN_DATA_DIR};
	for (size_t i = 0; i < count; i++) {
		const struct option_spec *option = &program->options[i];
		int argument = option->type == OPTION_FLAG ? no_argument : required_argument;

		table[3 + i] = (struct option){option->name, argument, NULL, FIRST_OPTION + (int)i};
	}
	table[3 + count] = (struct option){"state-bytes", required_argument, NULL, OWN_STATE_BYTES};
	table[4 + count] = (struct option){"small-limits", required_argument, NULL, OWN_SMALL_LIMITS};
	table[5 + count] = (struct option){"adopt-data", no_argument, NULL, OWN_ADOPT_DATA};
	return table;
}

static enum configure
apply(struct node *node, int found, const char *word, struct buffer *text)
{
	switch (found) {
	case OWN_HELP:
		return help(node->program, text);
	case OWN_LOG_LEVEL:
		return set_log_level(node, optarg, text);
	case OWN_DATA_DIR:
		return set_data_dir(node, optarg, text);
	case OWN_ADOPT_DATA:
		node->storage.adopts = true;
		return CONFIGURE_OK;
	case OWN_STATE_BYTES:
		return set_state_bytes(node, optarg, text);
	case OWN_SMALL_LIMITS:
		return set_small_limits(node, optarg, text);
	case ':':
		buffer_printf(text, "%s: needs a value", word);
		return CONFIGURE_BAD;
	case '?':
		buffer_printf(text, "%s: %s", word, optopt >= OWN_HELP ? "takes no value" : "unknown option");
		return CONFIGURE_BAD;
	default:
		return set_option(node, &node->program->options[found - FIRST_OPTION], optarg, text);
	}
}

static enum configure
parse(struct node *node, int argc, char *const argv[], const struct option *table, struct buffer *text)
{
	enum configure result = CONFIGURE_OK;
	int found, at = 1;

	optind = 0; /* makes glibc's getopt_long() begin anew */
	opterr = 0;
	while (result == CONFIGURE_OK && (found = getopt_long(argc, argv, "+:", table, NULL)) != -1) {
		result = apply(node, found, argv[at], text);
		at = optind;
	}
	if (result == CONFIGURE_OK && optind < argc) {
		buffer_printf(text, "%s: not an option", argv[optind]);
		result = CONFIGURE_BAD;
	}
	return result;
}

enum configure
node_configure(struct node *node, int argc, char *const argv[], struct buffer *text)
{
	struct option *table = make_table(node->program);
	enum configure result = parse(node, argc, argv, table, text);

	free(table);
	return result;
}

void
node_options_free(struct node *node)
{
	for (size_t i = 0; i < node->text_count; i++)
		free(node->texts[i]);
	free(node->texts);
}
