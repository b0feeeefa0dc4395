/* Each type of flag has its parser, and beside it the writer that reverses it. */
#include "flag_types.h"

#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "bare_word.h"
#include "checked_options.h"
#include "harness/check/elle/consistency.h"
#include "harness/check/figure_bound.h"
#include "harness/cluster/compile/bin_source.h"
#include "harness/run/faults/fault.h"
#include "harness/run/faults/lasting.h"
#include "harness/run/outside/outside.h"
#include "harness/run/workload/registry.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "harness/value/decimal.h"
#include "start_date.h"

/* ---- for all types -------------------------------------------------------- */

bool
flag_bad(struct parsing *p, const char *fmt, ...)
{
	va_list ap;

	p->text->length = 0;
	va_start(ap, fmt);
	buffer_vprintf(p->text, fmt, ap);
	va_end(ap);
	return false;
}

static bool
bad_value(struct parsing *p, const struct flag *flag, const char *expected, const char *value)
{
	return flag_bad(p, "--%s: expected %s, not '%s'", flag->name, expected, value);
}

static void *
target(struct parsing *p, const struct flag *flag)
{
	return (char *)p->target + flag->offset;
}

static const void *
member(const struct options *o, const struct flag *flag)
{
	return (const char *)o + flag->offset;
}

/* Appends the flag with this value, quoted for a shell. The default is left out, unless the row's `given` is set. */
static void
put(const struct options *o, const struct flag *flag, const char *value, struct buffer *line)
{
	const bool was_given = flag->given != 0 && *(const bool *)((const char *)o + flag->given);

	if (!was_given && flag->initial != NULL && strcmp(value, flag->initial) == 0)
		return;
	buffer_printf(line, " --%s ", flag->name);
	shell_words_quote(line, value);
}

void
flag_put_list(const struct options *o, const struct flag *flag, const char *const *items, struct buffer *line)
{
	struct buffer list = {0};

	for (size_t i = 0; items != NULL && items[i] != NULL; i++)
		buffer_printf(&list, "%s%s", i > 0 ? "," : "", items[i]);
	if (list.length > 0)
		put(o, flag, buffer_string(&list), line);
	buffer_free(&list);
}

/* Writes a number with as few digits as give it back exactly, but at least six: 20, not 2e+01. */
static void
put_number(const struct options *o, const struct flag *flag, double number, struct buffer *line)
{
	char text[40];

	for (int digits = 6; digits <= 17; digits++) {
		snprintf(text, sizeof(text), "%.*g", digits, number);
		if (fabs(strtod(text, NULL) - number) <= 0)
			break;
	}
	put(o, flag, text, line);
}

/* ---- single values -------------------------------------------------------- */

static bool
parse_text(struct parsing *p, const struct flag *flag, const char *value)
{
	*(const char **)target(p, flag) = value;
	return true;
}

static void
write_text(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const char *text = *(const char *const *)member(o, flag);

	if (text != NULL)
		put(o, flag, text, line);
}

const struct flag_type flag_text = {.parse = parse_text, .write = write_text};

static bool
parse_switch(struct parsing *p, const struct flag *flag, const char *value)
{
	/* As in Maelstrom a value may follow, as in --log-stderr=true. But there "false" would also mean yes. */
	*(bool *)target(p, flag) = value == NULL || strcmp(value, "false") != 0;
	return true;
}

static void
write_switch(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (*(const bool *)member(o, flag))
		buffer_printf(line, " --%s", flag->name);
}

const struct flag_type flag_switch = {.parse = parse_switch, .write = write_switch};

static bool
parse_integer(struct parsing *p, const struct flag *flag, const char *value)
{
	char expected[64];

	if (decimal_integer(value, (int64_t)flag->min, (int64_t)flag->max, target(p, flag)))
		return true;
	snprintf(expected, sizeof(expected), "an integer from %.0f to %.0f", flag->min, flag->max);
	return bad_value(p, flag, expected, value);
}

static void
write_integer(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const int64_t number = *(const int64_t *)member(o, flag);
	char text[24];

	if (number == 0 && flag->initial == NULL)
		return;
	snprintf(text, sizeof(text), "%" PRId64, number);
	put(o, flag, text, line);
}

const struct flag_type flag_integer = {.parse = parse_integer, .write = write_integer};

static bool
parse_number(struct parsing *p, const struct flag *flag, const char *value)
{
	char expected[64];
	double *number = target(p, flag);

	if (decimal_real(value, number) && *number >= flag->min && *number <= flag->max)
		return true;
	snprintf(expected, sizeof(expected), "a number from %g to %g", flag->min, flag->max);
	return bad_value(p, flag, expected, value);
}

static void
write_number(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const double number = *(const double *)member(o, flag);

	if (number > 0 || flag->initial != NULL)
		put_number(o, flag, number, line);
}

const struct flag_type flag_number = {.parse = parse_number, .write = write_number};

static bool
parse_ignored(struct parsing *p, const struct flag *flag, const char *value)
{
	(void)p, (void)flag, (void)value;
	return true;
}

const struct flag_type flag_ignored = {.parse = parse_ignored};

/* Results and histories show names with a colon in front. Such a name can be copied to the command line. */
static const char *
without_colon(const char *name)
{
	return name + (name[0] == ':');
}

/* Returns the index of a word in a list, or -1 with an error that lists all words. */
static int
parse_one_of(struct parsing *p, const struct flag *flag, const char *value, const char *const *words, int count)
{
	value = without_colon(value);
	for (int i = 0; i < count; i++)
		if (strcmp(words[i], value) == 0)
			return i;
	flag_bad(p, "--%s: '%s' is not one of ", flag->name, value);
	for (int i = 0; i < count; i++)
		buffer_printf(p->text, "%s%s", i > 0 ? ", " : "", words[i]);
	return -1;
}

static bool
parse_choice(struct parsing *p, const struct flag *flag, const char *value)
{
	int i = parse_one_of(p, flag, value, flag->choices, flag->choice_count);

	if (i >= 0)
		*(unsigned *)target(p, flag) = (unsigned)i;
	return i >= 0;
}

static void
write_choice(const struct options *o, const struct flag *flag, struct buffer *line)
{
	put(o, flag, flag->choices[*(const unsigned *)member(o, flag)], line);
}

const struct flag_type flag_choice = {.parse = parse_choice, .write = write_choice};

/* ---- lists ---------------------------------------------------------------- */

static bool
is_model_of_a_workload(const char *name)
{
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		if (recognition_lists((*w)->checker.models, name))
			return true;
	return false;
}

/* Refuses unknown models at once. Maelstrom accepts any name, and ends with the verdict :unknown. */
static bool
parse_models(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names models = {0};
	uint64_t known = 0;

	if (!names_split(p, flag, &models, value, ','))
		return false;
	for (int i = 0; i < models.count; i++) {
		models.items[i] = without_colon(models.items[i]);
		if (model_find(models.items[i], &known) ||
		    (models.count == 1 && is_model_of_a_workload(models.items[i])))
			continue;
		flag_bad(p, "--%s: '%s' is not one of ", flag->name, models.items[i]);
		for (const struct model_name *m = model_names; m->name != NULL; m++)
			buffer_printf(p->text, "%s%s", m > model_names ? ", " : "", m->name);
		buffer_append_string(
		    p->text, ". A workload's page may list its own models, which cannot be combined with others");
		return false;
	}
	p->options->test.check.consistency_models = models.items;
	return true;
}

static void
write_models(const struct options *o, const struct flag *flag, struct buffer *line)
{
	flag_put_list(o, flag, o->test.check.consistency_models, line);
}

const struct flag_type flag_models = {.parse = parse_models, .write = write_models};

static bool
parse_anomalies(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names anomalies = {0};
	uint64_t known = 0;

	if (!names_split(p, flag, &anomalies, value, ','))
		return false;
	for (int i = 0; i < anomalies.count; i++) {
		anomalies.items[i] = without_colon(anomalies.items[i]);
		if (anomaly_find(anomalies.items[i], &known))
			continue;
		flag_bad(p, "--%s: '%s' is not one of ", flag->name, anomalies.items[i]);
		for (int a = 0; a < ANOMALY_COUNT; a++)
			buffer_printf(p->text, "%s%s", a > 0 ? ", " : "", anomaly_name((enum anomaly)a));
		return false;
	}
	p->options->test.check.anomalies = anomalies.items;
	return true;
}

const struct flag_type flag_anomalies = {.parse = parse_anomalies};

static bool
parse_elle(struct parsing *p, const struct flag *flag, const char *value)
{
	static const char *const versions[] = {"maelstrom", "latest"};
	int version = parse_one_of(p, flag, value, versions, 2);

	p->options->test.check.latest_elle = version == 1;
	return version >= 0;
}

const struct flag_type flag_elle = {.parse = parse_elle};

/* Parses names of fields or functions of a history. */
static bool
parse_fields(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names fields = {0};

	if (!names_split(p, flag, &fields, value, ','))
		return false;
	for (int i = 0; i < fields.count; i++)
		fields.items[i] = without_colon(fields.items[i]);
	*(const char ***)target(p, flag) = fields.items;
	return true;
}

const struct flag_type flag_fields = {.parse = parse_fields};

static bool
parse_order(struct parsing *p, const struct flag *flag, const char *value)
{
	static const char *const orders[] = {"file", "time", "index"};
	int order = parse_one_of(p, flag, value, orders, 3);

	p->options->test.check.reading.order = (enum reading_order)(ORDER_FILE + order);
	return order >= 0;
}

const struct flag_type flag_order = {.parse = parse_order};

static bool
parse_independent(struct parsing *p, const struct flag *, const char *value)
{
	p->options->test.check.reading.pairs = value == NULL || strcmp(value, "false") != 0 ? PAIRS_KEYED : PAIRS_PLAIN;
	return true;
}

const struct flag_type flag_independent = {.parse = parse_independent};

/* The shell takes the quotes from "text", so a bare word is a string, and so is no text at all. */
static bool
parse_initial(struct parsing *p, const struct flag *flag, const char *value)
{
	struct arena *arena = &p->options->arena;
	const char *cursor = value, *end = value + strlen(value), *error;
	const struct value *initial = edn_read(arena, &cursor, end, &error);

	if (value == end || (initial != NULL && initial->type == VALUE_SYMBOL))
		initial = strcmp(value, "null") == 0 ? &value_nil : value_string(arena, value);
	else if (initial == NULL || cursor != end)
		return bad_value(p, flag, "one value in EDN, such as 0 or '\"text\"'", value);
	p->options->test.check.initial = initial;
	return true;
}

const struct flag_type flag_initial = {.parse = parse_initial};

/* Parses a list of words from a table into a set of bits. */
static bool
parse_set(struct parsing *p, const struct flag *flag, const char *value, const char *const *words, int count)
{
	struct names names = {0};
	unsigned set = 0;

	if (!names_split(p, flag, &names, value, ','))
		return false;
	for (int i = 0, bit; i < names.count; i++, set |= 1u << bit)
		if ((bit = parse_one_of(p, flag, names.items[i], words, count)) < 0)
			return false;
	*(unsigned *)target(p, flag) = set;
	return true;
}

static bool
parse_faults(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *words[FAULT_KINDS];
	unsigned set;

	for (int i = 0; i < FAULT_KINDS; i++)
		words[i] = faults[i].name;
	if (!parse_set(p, flag, value, words, FAULT_KINDS))
		return false;
	set = *(unsigned *)target(p, flag);
	for (int i = 0; i < FAULT_KINDS; i++)
		if ((set & FAULT_BIT(i)) != 0 && faults[i].simulated && p->options->command != COMMAND_SIM)
			return flag_bad(p, "--%s: '%s' is a fault of `eddy sim` only", flag->name, faults[i].name);
	return true;
}

static void
write_faults(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const char *names[FAULT_KINDS + 1] = {NULL};
	int count = 0;

	for (int i = 0; i < FAULT_KINDS; i++)
		if ((o->test.nemesis.faults & FAULT_BIT(i)) != 0)
			names[count++] = faults[i].name;
	flag_put_list(o, flag, names, line);
}

/* Appends the names of the faults that only a simulation has, or those of the others. */
static void
list_some_faults(struct buffer *help, const char *separator, bool simulated)
{
	for (int i = 0; i < FAULT_KINDS; i++)
		if (faults[i].simulated == simulated) {
			buffer_printf(help, "%s%s", separator, faults[i].name);
			separator = ", ";
		}
}

static void
list_faults(struct buffer *help)
{
	list_some_faults(help, ": ", false);
	list_some_faults(help, "; in `eddy sim` also ", true);
}

const struct flag_type flag_faults = {.parse = parse_faults, .write = write_faults, .list = list_faults};

static bool
parse_partitions(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *words[PARTITION_KINDS];

	for (int i = 0; i < PARTITION_KINDS; i++)
		words[i] = partition_name((enum partition_kind)i);
	return parse_set(p, flag, value, words, PARTITION_KINDS);
}

static void
write_partitions(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const char *names[PARTITION_KINDS + 1] = {NULL};
	int count = 0;

	for (int i = 0; i < PARTITION_KINDS; i++)
		if ((o->test.nemesis.partitions & PARTITION_BIT(i)) != 0)
			names[count++] = partition_name((enum partition_kind)i);
	flag_put_list(o, flag, names, line);
}

const struct flag_type flag_partitions = {.parse = parse_partitions, .write = write_partitions};

static bool
parse_clients(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *words[CLIENT_PATTERNS + 1] = {[CLIENT_PATTERNS] = "plain"};
	bool parsed;

	memcpy(words, client_pattern_names, sizeof(client_pattern_names));
	parsed = parse_set(p, flag, value, words, CLIENT_PATTERNS + 1);
	p->options->test.schedule.patterns &= ~CLIENT_PATTERN_BIT(CLIENT_PATTERNS);
	return parsed;
}

static void
write_clients(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const char *names[CLIENT_PATTERNS + 1] = {NULL};
	int count = 0;

	for (int i = 0; i < CLIENT_PATTERNS; i++)
		if ((o->test.schedule.patterns & CLIENT_PATTERN_BIT(i)) != 0)
			names[count++] = client_pattern_names[i];
	flag_put_list(o, flag, names, line);
}

const struct flag_type flag_clients = {.parse = parse_clients, .write = write_clients};

/* ---- flags with rules of their own ----------------------------------------- */

static bool
parse_workload(struct parsing *p, const struct flag *flag, const char *value)
{
	p->workload = outside_is_folder(value) ? value : NULL;
	p->options->test.workload = workload_find(without_colon(value));
	if (p->options->test.workload != NULL || p->workload != NULL)
		return true;
	flag_bad(p, "--%s: ", flag->name);
	if (access(value, F_OK) == 0)
		buffer_printf(p->text, "a folder needs a slash, as in ./%s; ", value);
	buffer_printf(p->text, "'%s' is not one of ", value);
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		buffer_printf(p->text, "%s%s", w > workloads ? ", " : "", (*w)->name);
	return false;
}

static void
write_workload(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const struct workload *workload = o->test.workload;

	buffer_printf(line, " -%c ", flag->letter);
	shell_words_quote(line, workload->folder != NULL ? workload->folder : workload->name);
}

const struct flag_type flag_workload = {.parse = parse_workload, .write = write_workload};

/* `eddy check` also knows models that no workload tests. The last of several names counts. */
static bool
parse_model(struct parsing *p, const struct flag *flag, const char *value)
{
	p->workload = NULL;
	p->options->test.workload = NULL;
	p->options->model = check_model_find(without_colon(value));
	if (p->options->model != NULL)
		return true;
	if (parse_workload(p, flag, value))
		return true;
	for (const struct check_model *model = check_models; model->name != NULL; model++)
		if (workload_find(model->name) == NULL)
			buffer_printf(p->text, ", %s", model->name);
	return false;
}

const struct flag_type flag_model = {.parse = parse_model};

static bool
parse_answer(struct parsing *p, const struct flag *flag, const char *)
{
	p->options->answer = strcmp(flag->name, "edn") == 0 ? ANSWER_EDN : ANSWER_JSON;
	return true;
}

const struct flag_type flag_answer = {.parse = parse_answer};

/* These flags were for the program that another one replaces. */
static void
forget_checks(struct node_options *node)
{
	if (node->bin == NULL)
		return;
	node->cooperative &= !node->as_linked;
	node->checked = node->as_linked = false;
}

static bool
parse_program(struct parsing *p, const struct flag *flag, const char *value)
{
	struct node_options *node = &p->options->test.cluster.node;

	forget_checks(node);
	if (node->bin != NULL) { /* these flags were for the program that this one replaces */
		node->races = RACES_NONE;
		node->env = NULL;
		node->node_files = NULL;
	}
	if (registry_find(value) == NULL)
		value = bin_source_expand(&p->options->arena, value);
	p->options->node = value;
	p->options->in_c = bare_word_in_c(&p->options->arena, value);
	if (checked_options_unlink(p->options))
		return true;
	node->program = registry_find(value);
	p->options->test.program_name = value;
	p->options->source = node->program == NULL ? value : NULL;
	if (p->options->source != NULL && !c_program_is_source(value))
		return flag_bad(p, "--%s: no program '%s' is linked in; `eddy list` shows them", flag->name, value);
	return true;
}

static void
write_program(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (o->test.cluster.node.simulator == NULL)
		put(o, flag, o->test.program_name, line);
}

const struct flag_type flag_program = {.parse = parse_program, .write = write_program};

/* Of --bin and --node the last one counts, so that a scenario can be tried on another node. */
static bool
parse_bin(struct parsing *p, const struct flag *flag, const char *value)
{
	forget_checks(&p->options->test.cluster.node);
	p->options->test.cluster.node.program = NULL;
	p->options->source = p->options->node = NULL;
	p->options->in_c = bin_source_expand(&p->options->arena, value);
	return parse_text(p, flag, p->options->in_c);
}

static void
write_bin(const struct options *o, const struct flag *flag, struct buffer *line)
{
	put(o, flag, options_bin(o), line);
}

const struct flag_type flag_bin = {.parse = parse_bin, .write = write_bin};

static bool
parse_concurrency(struct parsing *p, const struct flag *flag, const char *value)
{
	size_t digits = strspn(value, "0123456789");

	if (digits == 0 || digits > 9 || (strcmp(value + digits, "n") != 0 && value[digits] != '\0'))
		return bad_value(p, flag, "an integer, optionally followed by n", value);
	p->concurrency = value;
	return true;
}

static void
write_concurrency(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (o->test.concurrency != o->test.cluster.node_count)
		buffer_printf(line, " --%s %d", flag->name, o->test.concurrency);
}

const struct flag_type flag_concurrency = {.parse = parse_concurrency, .write = write_concurrency};

static bool
parse_minimise_budget(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->minimise_by_clock = strcmp(flag->name, "minimise-budget") == 0;
	return parse_number(p, flag, value);
}

const struct flag_type flag_minimise_budget = {.parse = parse_minimise_budget};

static bool
parse_writeback(struct parsing *p, const struct flag *flag, const char *value)
{
	int64_t *seconds = target(p, flag);

	*seconds = WRITEBACK_NEVER;
	return strcmp(value, "never") == 0 || decimal_integer(value, (int64_t)flag->min, (int64_t)flag->max, seconds) ||
	       bad_value(p, flag, "whole seconds from 1 to 86400, or never", value);
}

static void
write_writeback(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (!test_has_power_failures(&o->test))
		return;
	if (o->test.cluster.node.writeback_s == WRITEBACK_NEVER)
		put(o, flag, "never", line);
	else
		write_integer(o, flag, line);
}

const struct flag_type flag_writeback = {.parse = parse_writeback, .write = write_writeback};

static bool
parse_strict(struct parsing *p, const struct flag *flag, const char *value)
{
	if (value != NULL && strcmp(value, "false") == 0)
		return flag_bad(
		    p, "--strict=false: there are only two ways to judge. For Maelstrom's, give --as-maelstrom");
	return parse_switch(p, flag, value);
}

const struct flag_type flag_strict = {.parse = parse_strict};

static void
write_machine_model(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (server_is_traced(&o->test.cluster.node))
		write_choice(o, flag, line);
}

const struct flag_type flag_machine_model = {.parse = parse_choice, .write = write_machine_model};

static bool
parse_processors(struct parsing *p, const struct flag *flag, const char *value)
{
	int64_t *count = target(p, flag);

	*count = PROCESSORS_LEGACY;
	return strcmp(value, "legacy") == 0 || decimal_integer(value, (int64_t)flag->min, (int64_t)flag->max, count) ||
	       bad_value(p, flag, "a number from 1 to 32, or legacy", value);
}

static void
write_processors(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (!server_is_traced(&o->test.cluster.node))
		return;
	if (o->test.cluster.node.processors == PROCESSORS_LEGACY)
		put(o, flag, "legacy", line);
	else
		write_integer(o, flag, line);
}

const struct flag_type flag_processors = {.parse = parse_processors, .write = write_processors};

static bool
parse_date(struct parsing *p, const struct flag *flag, const char *value)
{
	return start_date_parse(value, target(p, flag)) || bad_value(p, flag, START_DATE_FORM, value);
}

/* The default for a user's program changes from day to day, so its date is always written. */
static void
write_date(const struct options *o, const struct flag *flag, struct buffer *line)
{
	const int64_t epoch_ms = server_epoch_ms(&o->test.cluster.node);

	if (options_has_own_program(o) || epoch_ms != SERVER_EPOCH_MS)
		put(o, flag, start_date_text(epoch_ms / 1000).text, line);
}

const struct flag_type flag_date = {.parse = parse_date, .write = write_date};

static bool
parse_variable(struct parsing *p, const struct flag *flag, const char *value)
{
	if (value[0] == '\0' || value[0] == '=')
		return bad_value(p, flag, "NAME or NAME=VALUE", value);
	if (strchr(value, '=') == NULL && getenv(value) == NULL && !p->starts_nothing)
		return flag_bad(
		    p, "--%s: %s is not set: export it, or write --%s %s=VALUE", flag->name, value, flag->name, value);
	names_add(p, &p->env, value);
	p->options->test.cluster.node.env = p->env.items;
	return true;
}

static void
write_variable(const struct options *o, const struct flag *flag, struct buffer *line)
{
	for (const char *const *variable = o->test.cluster.node.env; variable != NULL && *variable != NULL; variable++)
		put(o, flag, *variable, line);
}

const struct flag_type flag_variable = {.parse = parse_variable, .write = write_variable};

static bool
parse_budgets(struct parsing *p, const struct flag *flag, const char *value)
{
	struct names budgets = {0};
	struct figure figure;

	if (!names_split(p, flag, &budgets, value, ','))
		return false;
	for (int i = 0; i < budgets.count; i++)
		if (!figure_parse(&p->options->arena, budgets.items[i], &figure))
			return bad_value(p, flag, "bounds such as 'peers<=3', separated by commas", budgets.items[i]);
	p->options->test.budgets = budgets.items;
	return true;
}

static void
write_budgets(const struct options *o, const struct flag *flag, struct buffer *line)
{
	flag_put_list(o, flag, o->test.budgets, line);
}

const struct flag_type flag_budgets = {.parse = parse_budgets, .write = write_budgets};

static bool
parse_core(struct parsing *p, const struct flag *flag, const char *value)
{
	const char *mistake = lasting_parse(&p->options->test.nemesis.core, without_colon(value), &p->options->arena);

	return mistake == NULL || flag_bad(p, "--%s: %s", flag->name, mistake);
}

static void
write_core(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (!test_has_core(&o->test))
		return;
	buffer_printf(line, " --%s ", flag->name);
	lasting_write(o->test.nemesis.core, line);
}

const struct flag_type flag_core = {.parse = parse_core, .write = write_core};

static bool
parse_topology(struct parsing *p, const struct flag *flag, const char *value)
{
	return parse_choice(p, flag, strcmp(without_colon(value), "tree") == 0 ? "tree2" : value);
}

const struct flag_type flag_topology = {.parse = parse_topology, .write = write_choice};

static bool
parse_availability(struct parsing *p, const struct flag *flag, const char *value)
{
	struct check_options *check = &p->options->test.check;

	check->availability = strcmp(without_colon(value), "total") == 0 ? AVAILABILITY_TOTAL : AVAILABILITY_FRACTION;
	if (check->availability == AVAILABILITY_TOTAL)
		return true;
	if (decimal_real(value, &check->availability_fraction) && check->availability_fraction >= 0 &&
	    check->availability_fraction <= 1)
		return true;
	return bad_value(p, flag, "'total' or a number from 0 to 1", value);
}

static void
write_availability(const struct options *o, const struct flag *flag, struct buffer *line)
{
	if (o->test.check.availability == AVAILABILITY_TOTAL)
		put(o, flag, "total", line);
	else if (o->test.check.availability == AVAILABILITY_FRACTION)
		put_number(o, flag, o->test.check.availability_fraction, line);
}

const struct flag_type flag_availability = {.parse = parse_availability, .write = write_availability};

static bool
parse_seed(struct parsing *p, const struct flag *flag, const char *value)
{
	if (!decimal_unsigned(value, value + strlen(value), &p->options->test.seed))
		return bad_value(p, flag, "an integer from 0 to 2^64 - 1", value);
	p->options->last_seed = p->options->test.seed;
	p->options->sweep = false;
	return true;
}

static void
write_seed(const struct options *o, const struct flag *flag, struct buffer *line)
{
	buffer_printf(line, " --%s %" PRIu64, flag->name, o->test.seed);
}

const struct flag_type flag_seed = {.parse = parse_seed, .write = write_seed};

static bool
parse_replay(struct parsing *p, const struct flag *flag, const char *value)
{
	p->options->replay = value;
	return value[0] != '\0' || flag_bad(p, "--%s: expected a file", flag->name);
}

const struct flag_type flag_replay = {.parse = parse_replay};

static bool
parse_finding(struct parsing *p, const struct flag *flag, const char *value)
{
	struct buffer expected = {0};

	if (ranks_can_choose(value))
		return parse_text(p, flag, value);
	buffer_append_string(&expected, "one of ");
	ranks_write_kinds(&expected);
	bad_value(p, flag, buffer_string(&expected), value);
	buffer_free(&expected);
	return false;
}

const struct flag_type flag_finding = {.parse = parse_finding, .write = write_text};

/* Reads "A..B", or "N" for 1..N. */
bool
options_read_seeds(const char *text, uint64_t *first, uint64_t *last)
{
	const char *dots = strstr(text, ".."), *end = text + strlen(text);

	*first = 1;
	if (dots != NULL && !decimal_unsigned(text, dots, first))
		return false;
	return decimal_unsigned(dots != NULL ? dots + 2 : text, end, last) && *first <= *last;
}

static bool
parse_seeds(struct parsing *p, const struct flag *flag, const char *value)
{
	struct options *o = p->options;

	if (!options_read_seeds(value, &o->test.seed, &o->last_seed))
		return bad_value(p, flag, "a number of seeds, or a range FIRST..LAST", value);
	o->sweep = true;
	return true;
}

const struct flag_type flag_seeds = {.parse = parse_seeds};
