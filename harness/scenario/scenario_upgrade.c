/* Formats 1 and 2 had defaults of their own. An upgraded scenario names them as flags when it is written again. */
#include "harness/options/flags.h"
#include "scenario_internal.h"

static bool
names(char *const *words, const char *flag)
{
	return words != NULL && flag_is_among(flag, (const char *const *)words, IN_SIM);
}

void
scenario_upgrade(struct scenario *scenario, bool replaces_linked_node)
{
	struct test_options *test = &scenario->options.test;
	struct node_options *node = &test->cluster.node;
	char *const *words = scenario->words;

	scenario->inspects = INSPECTS_NOTHING;
	test->check.strict &= scenario->options.strict_given;
	if (!names(words, "date"))
		node->date_s = SERVER_EPOCH_MS / 1000;
	if (!names(words, "transit"))
		test->transit_us = 0;
	if (!names(words, "writeback"))
		node->writeback_s = WRITEBACK_NEVER;
	if (!names(words, "processors") && !replaces_linked_node)
		node->processors = PROCESSORS_LEGACY;
	if (!names(words, "machine-model") && !replaces_linked_node)
		node->machine_model = MACHINE_LEGACY;
	if (scenario->format < 2) /* its choices rely on the order in which its nodes started */
		test->cluster.strict_start = true;
	scenario->had_other_disk = !names(words, "disk-model");
}
