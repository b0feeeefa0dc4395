/* Lists what the runs of a challenge have found beside its result, and ranks the failure of a further test. */
#include <stdio.h>
#include <string.h>

#include "glomers.h"
#include "harness/check/check.h"
#include "harness/cli/cases/case_run.h"
#include "harness/explain/finding_run.h"
#include "harness/lab/folder.h"
#include "harness/run/store/store.h"
#include "harness/scenario/stored_test.h"

static bool
has_kind(struct arena *arena, const struct glomers_run *run, const char *kind)
{
	struct ranked_list list = {0};

	ranks_collect(&list, arena, run->results);
	return ranks_has(&list, kind);
}

const struct glomers_run *
glomers_run_with(struct arena *arena, const struct ranked *finding, const struct glomers_run *runs, int count)
{
	for (const struct glomers_run *run = runs; ranks_can_choose(finding->kind) && run < runs + count; run++)
		if (has_kind(arena, run, finding->kind))
			return run;
	return NULL;
}

const char *
glomers_explain_command(struct arena *arena, const struct ranked *finding, const struct glomers_run *runs, int count)
{
	const struct glomers_run *run = glomers_run_with(arena, finding, runs, count);
	const char *flags = run != NULL ? strstr(run->command, " -") : NULL;

	if (run == NULL)
		return NULL;
	return arena_printf(
	    arena, "%.*s --fail-on %s%s", (int)(flags - run->command), run->command, finding->kind, flags);
}

void
glomers_print_explain(struct arena *arena, const struct ranked *finding, const struct glomers_run *runs, int count)
{
	const char *command = glomers_explain_command(arena, finding, runs, count);

	if (command != NULL)
		printf("  Explain it: %s\n", command);
}

void
glomers_print_finding(const struct ranked *finding, const char *indent)
{
	printf("%s%s: %s.\n", indent, finding->gravity == GRAVITY_NOTE ? "Note" : "Warning", finding->title);
}

static const struct value *
read_results(struct arena *arena, const struct glomers_run *search, const char *path)
{
	return case_read_map(arena, folder_path(arena, search->folder, path), edn_read);
}

bool
glomers_has_found_race(struct arena *arena, const struct glomers_run *search)
{
	const struct value *crash =
	    case_read_map(arena, folder_path(arena, search->folder, "latest/" STORE_CRASH), json_read);

	return value_get(crash, "race") != NULL;
}

struct ranked
glomers_failure_of_search(struct arena *arena, const struct glomers_run *search)
{
	const struct value *results = read_results(arena, search, STORED_TEST_SHRUNK "/" GLOMERS_RESULTS);
	struct ranked_list list = {0};

	if (results == NULL)
		results = read_results(arena, search, GLOMERS_RESULTS);
	if (!ranks_checker_fails(value_get(results, "workload")) && !findings_yield_to_stall(results))
		ranks_collect(&list, arena, results);
	for (size_t i = 0; i < list.count; i++)
		if (list.items[i].fails)
			return list.items[i];
	return (struct ranked){.gravity = GRAVITY_FAILURE};
}
