/* What must hold for every row of the table of flags. A new row is tested without being named here. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

#include "harness/cli/cases/casefile.h"
#include "harness/options/flag_types.h"
#include "harness/shell/shell_words.h"

/* A run in which every flag has an effect. */
#define BASE "-w echo --bin ./node --date 2030-01-01 --nemesis partition,disk --liveness 20"

static struct arena arena;
static char names_file[] = "/tmp/test_flag_table.XXXXXX";

/* Values for the types with rules of their own. None is the default, or that of BASE. */
static const struct {
	const struct flag_type *type;
	const char *value;
} samples[] = {
    {&flag_ignored, "legacy"},
    {&flag_text, "'two words'"},
    {&flag_workload, "g-set"},
    {&flag_program, "echo"},
    {&flag_bin, "./other"},
    {&flag_variable, "A=1 --env 'B=2 3'"},
    {&flag_writeback, "never"},
    {&flag_processors, "2"},
    {&flag_processors, "legacy"},
    {&flag_seed, "18446744073709551615"},
    {&flag_seeds, "1..9"},
    {&flag_date, "2031-05-17T09:30"},
    {&flag_node_count, "3"},
    {&flag_nodes, "a,b"},
    {&flag_nodes_file, names_file},
    {&flag_spare, "n1"},
    {&flag_concurrency, "3n"},
    {&flag_core, "majority"},
    {&flag_core, "one,clean"},
    {&flag_core, "one,clean,survivors"},
    {&flag_core, "majority,death,second-death,deaf-node,spare-first,read-only"},
    {&flag_clients, "bursts,chain"},
    {&flag_faults, "kill,loss"},
    {&flag_partitions, "flaky,one"},
    {&flag_availability, "0"},
    {&flag_availability, "total"},
    {&flag_budgets, "'peers<=3,stable.max<2000'"},
    {&flag_models, "strict-serializable,causal"},
    {&flag_finding, "missing-commit"},
    {&flag_replay, "file"},
};

static void
split(struct shell_words *words, const char *line)
{
	words->count = shell_words_split(&arena, line, strlen(line), words->items, SHELL_WORDS_MAX);
	assert_true(words->count > 0);
}

/* ---- comparing options --------------------------------------------------------------- */

/* Options in a form that can be compared without the code that writes them. */
struct parsed {
	struct options plain; /* the options without their strings, and without notes of what was typed */
	const char *strings;
	const char *written; /* the flags that eddy writes for them */
};

static void
move_string(struct parsed *p, const char **string)
{
	p->strings = arena_printf(&arena, "%s|%s", p->strings, *string != NULL ? *string : "");
	*string = NULL;
}

static void
move_list(struct parsed *p, const char *const **list)
{
	for (const char *const *item = *list; item != NULL && *item != NULL; item++)
		p->strings = arena_printf(&arena, "%s,%s", p->strings, *item);
	p->strings = arena_printf(&arena, "%s|", p->strings);
	*list = NULL;
}

static void
make_plain(struct parsed *p)
{
	struct options *o = &p->plain;
	struct node_options *node = &o->test.cluster.node;

	p->strings = "";
	if (node->program != NULL)
		node->bin = NULL; /* --node has replaced it */
	move_string(p, &node->bin);
	move_string(p, &o->node);
	move_string(p, &o->in_c);
	move_string(p, &o->source);
	move_string(p, &o->test.program_name);
	move_list(p, &node->env);
	move_list(p, &o->test.cluster.nodes);
	move_list(p, &o->test.nemesis.limits.spared);
	move_list(p, &o->test.budgets);
	move_list(p, &o->test.check.consistency_models);
	for (const struct flag *flag = flags; flag->name != NULL; flag++) {
		if (flag->type == &flag_text || flag->type == &flag_finding)
			move_string(p, (const char **)((char *)o + flag->offset));
		if (flag->given != 0)
			*((bool *)o + flag->given) = false;
	}
	node->args = NULL;
	o->given = NULL;
	o->typed = NULL;
	o->beside = NULL;
	memset(&o->arena, 0, sizeof(o->arena));
}

static void
parse(struct parsed *p, const char *line)
{
	static struct options options;
	struct shell_words words = {0};
	struct buffer text = {0};

	split(&words, line);
	if (options_parse(&options, COMMAND_SIM, words.count, words.items, &text) == PARSE_BAD)
		fail_msg("%s: %s", line, buffer_string(&text));
	text.length = 0;
	if (options.test.concurrency > 0) /* --help and --replay leave the options unfinished */
		options_replay(&options, options.test.seed, &text);
	p->written = arena_printf(&arena, "%s", text.length > 0 ? buffer_string(&text) + strlen("sim") : "");
	memcpy(&p->plain, &options, sizeof(options));
	make_plain(p);
	options_free(&options);
	buffer_free(&text);
}

/* Parsing begins with zeroed options, so their padding is equal, too. */
static bool
same_bytes(const void *a, const void *b, size_t size)
{
	return memcmp(a, b, size) == 0;
}

static bool
same_options(const struct parsed *a, const struct parsed *b)
{
	return same_bytes(&a->plain, &b->plain, sizeof(a->plain)) && strcmp(a->strings, b->strings) == 0;
}

/* ---- the round trip ------------------------------------------------------------------ */

/* Adds the values to try for a flag. */
static void
add_values(struct shell_words *values, const struct flag *flag)
{
	if (flag->metavar == NULL)
		shell_words_add(values, "");
	if (flag->max > 0) {
		shell_words_add(values, arena_printf(&arena, "%g", flag->min));
		shell_words_add(values, flag->type == &flag_number ? "1/3" : arena_printf(&arena, "%g", flag->min + 1));
	}
	for (int i = 0; i < flag->choice_count; i++)
		shell_words_add(values, flag->choices[i]);
	for (size_t i = 0; i < sizeof(samples) / sizeof(*samples); i++)
		if (samples[i].type == flag->type)
			shell_words_add(values, samples[i].value);
	if (values->count == 0)
		fail_msg("--%s has a new type: add a value for it to `samples`", flag->name);
}

static void
assert_round_trip(const struct flag *flag)
{
	const char *base = strcmp(flag->name, "no-files") == 0 ? BASE " --cooperative" : BASE;
	struct shell_words values = {.arena = &arena};
	struct parsed without, with, again;
	bool has_effect = false;

	add_values(&values, flag);
	parse(&without, base);
	for (int i = 0; i < values.count; i++) {
		parse(&with, arena_printf(&arena, "%s --%s %s", base, flag->name, values.items[i]));
		parse(&again, with.written);
		if (!same_options(&with, &again))
			fail_msg("--%s %s does not come back from%s", flag->name, values.items[i], with.written);
		assert_string_equal(again.written, with.written);
		has_effect = has_effect || !same_options(&with, &without);
	}
	if (!has_effect)
		fail_msg("no value of --%s changes the options", flag->name);
}

static void
flags_of_a_run_come_back(void **state)
{
	(void)state;
	for (const struct flag *flag = flags; flag->name != NULL; flag++)
		if ((flag->commands & IN_SIM) != 0 && flag_defines_run(flag))
			assert_round_trip(flag);
}

/* A row must not escape the round trip by claiming that it does not define the run. */
static void
other_flags_leave_the_run_alone(void **state)
{
	struct parsed without, with;
	const struct test_options *a = &without.plain.test, *b = &with.plain.test;

	(void)state;
	parse(&without, BASE);
	for (const struct flag *flag = flags; flag->name != NULL; flag++) {
		struct shell_words values = {.arena = &arena};

		if ((flag->commands & IN_SIM) == 0 || flag_defines_run(flag))
			continue;
		if (flag->group < GROUP_SEEDS && strcmp(flag->name, "strict") != 0) /* it names the default */
			fail_msg("--%s is in a group of flags that define the run", flag->name);
		add_values(&values, flag);
		parse(&with, arena_printf(&arena, BASE " --%s %s", flag->name, values.items[values.count - 1]));
		if (!same_bytes(&a->schedule, &b->schedule, sizeof(a->schedule)) ||
		    !same_bytes(&a->nemesis, &b->nemesis, sizeof(a->nemesis)) ||
		    !same_bytes(&a->check, &b->check, sizeof(a->check)))
			fail_msg("--%s changes the run, so it needs ROLE_RUN", flag->name);
	}
}

/* Scenario files have their flags in this order. */
static void
the_order_stays(void **state)
{
	static const char line[] =
	    " -w echo --workload-limit 1 --bin x --race-detector --node-files f --env A=1 --races calls --writeback 9"
	    " --turn-limit 1 --seed 1 --date 2030-01-01 --node-count 3 --concurrency 6 --rate 1 --time-limit 1"
	    " --init-timeout 10 --recovery 1 --liveness 1 --core one --latency 1 --latency-dist uniform --transit 1"
	    " --ordered-links --clients chain --opening 1"
	    " --nemesis partition,disk --partitions one --liars 1 --adversary echo"
	    " --nemesis-interval 1 --topology line --as-maelstrom --maelstrom-queue --strict-start --fresh-reads"
	    " --availability total --consistency-models causal --fail-on G0"
	    " --sequential-keys --linearizable-keys --ordered-ids 1"
	    " --search-budget 100 --key-count 1 --live-keys 1 --max-txn-length 1 --max-writes-per-key 1"
	    " --message-budget 1 --message-limit 1 --transcript -- word";
	struct parsed parsed;

	(void)state;
	parse(&parsed, line);
	assert_string_equal(parsed.written, line);
}

/* ---- the other columns --------------------------------------------------------------- */

static void
rows_are_complete(void **state)
{
	struct options options = {0};
	struct buffer error = {0};
	struct parsing parsing = {.target = &options, .options = &options, .text = &error};

	(void)state;
	for (const struct flag *flag = flags; flag->name != NULL; flag++) {
		assert_ptr_equal(flag_named_in(flags, flag->commands, flag->name, strlen(flag->name)), flag);
		assert_int_equal(flag->summary.commands & ~flag->commands, 0);
		assert_int_equal(flag->help == NULL, flag->group == GROUP_HIDDEN);
		if (flag->initial != NULL && !flag->type->parse(&parsing, flag, flag->initial))
			fail_msg("a bad default: %s", buffer_string(&error));
	}
	assert_int_equal(options.test.nemesis.partitions, PARTITIONS_USUAL);
	options_free(&options);
}

static void
maelstrom_gets_only_its_own_flags(void **state)
{
	struct shell_words words = {0};
	struct buffer text = {0};
	struct test_case *c;

	(void)state;
	split(&words, "echo valid --seed 3 --recovery=2 -q --clients bursts --rate 7 --ordered-links --transit 9 "
		      "--node a --log-stderr");
	c = case_parse(&arena, "echo", words.items, &text);
	assert_string_equal(case_fit_to_maelstrom(&arena, c), "--clients");
	shell_words_quote_all(&text, (const char *const *)c->flags);
	assert_string_equal(buffer_string(&text), " --rate 7 --node a --log-stderr");
	buffer_free(&text);
}

static int
set_up(void **state)
{
	const int fd = mkstemp(names_file);

	(void)state;
	return fd == -1 || write(fd, "x\ny\n", 4) != 4 || close(fd) == -1;
}

static int
tear_down(void **state)
{
	(void)state;
	arena_free(&arena);
	return unlink(names_file);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(flags_of_a_run_come_back),
	    cmocka_unit_test(other_flags_leave_the_run_alone),
	    cmocka_unit_test(the_order_stays),
	    cmocka_unit_test(rows_are_complete),
	    cmocka_unit_test(maelstrom_gets_only_its_own_flags),
	};

	return cmocka_run_group_tests(tests, set_up, tear_down);
}
