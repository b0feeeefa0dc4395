/*
 * Chooses what the shrinker is to keep. Faults may hide that a node never replies, and the run of another process is
 * only known by its seed. So what is left of a run gets a second look.
 */
#include "present_internal.h"

#include <err.h>
#include <string.h>

#include "harness/exit.h"
#include "harness/os/trouble.h"
#include "harness/run/budget.h"
#include "harness/run/child/in_child.h"
#include "harness/run/judge/no_reply.h"

/* A look at a run in a child, in memory that it shares with its parent. */
struct look {
	struct test_options test;
	struct unanswered_focus focus;
	int status;
};

static int
look_in_child(void *arg)
{
	struct look *look = arg;
	struct run run;

	test_silence(&look->test, TEST_NEEDS_VERDICT);
	look->test.messages = trouble_tmpfile();
	run_test(&run, &look->test);
	look->focus = unanswered_focus_of(&run, &look->test);
	look->status = run_exit_status(&run);
	run_free(&run);
	return 0;
}

/* Sets `focus` for a run of this test, and returns its exit status. */
static int
look_at(struct shown_run *shown, const struct test_options *test)
{
	struct look *look = in_child_memory(sizeof(*look));
	int status;

	*look = (struct look){.test = *test};
	in_child_run(look_in_child, look, true);
	shown->focus = look->focus;
	status = look->status;
	in_child_free(look, sizeof(*look));
	return status;
}

/* A scenario points into itself, so it is copied as text. The sizes and the attempts of an earlier shrinking count. */
static void
replace_shrunk(struct shown_run *shown, const struct shrunk *smaller)
{
	const char *text = scenario_text(&shown->arena, &smaller->scenario);
	const struct shrunk_size before = shown->shrunk.before;
	const size_t runs = shown->shrunk.runs;
	struct buffer error = {0};

	shrunk_free(&shown->shrunk);
	shown->shrunk = *smaller;
	shown->shrunk.before = before.nodes > 0 ? before : smaller->before;
	shown->shrunk.runs += runs;
	shown->shrunk.scenario = (struct scenario){0};
	if (!scenario_parse(&shown->shrunk.scenario, text, strlen(text), NULL, &error))
		errx(EXIT_CRASH, "a shrunk run cannot be read back: %s", buffer_string(&error));
}

/* Shrinks the run of these options for its request without a reply. Only a success replaces `shrunk`. */
static bool
shrink_focused(struct shown_run *shown, const struct options *options, struct shrink_limits limits, int status)
{
	struct options focused = *options;
	struct buffer ignored = {0};
	struct shrunk shrunk;
	bool is_shrunk;

	if (!unanswered_focus_apply(&shown->focus, &focused))
		return false;
	is_shrunk = shrink(&shrunk, &focused, NULL, NULL, limits, &ignored) && no_reply_is_signature(shrunk.failure);
	if (is_shrunk) {
		replace_shrunk(shown, &shrunk);
		shown->focused = *shown->options;
		unanswered_focus_apply(&shown->focus, &shown->focused);
		shown->focused_status = status;
	}
	shrunk_free(&shrunk);
	buffer_free(&ignored);
	return is_shrunk;
}

/* Returns whether the failure of a shrunk run may be a mere consequence of requests without a reply. */
static bool
deserves_look(const struct shrunk *shrunk)
{
	const char *failure = shrunk->failure;

	if (shrunk->gave_up || no_reply_is_signature(failure) || budget_time_left() <= 0)
		return false;
	return failure[0] == '\0' || (shrunk->after.faults + shrunk->after.choices == 0 &&
					 (failure_has(failure, "workload") || failure_has(failure, "liveness") ||
					     failure_has(failure, "availability")));
}

bool
present_call_shrinker(struct shown_run *shown, struct shrink_limits limits, struct buffer *error)
{
	const struct recorded_run recorded = {.run = &shown->run, .lines = shown->recording};
	const bool may_focus = shown->choices == NULL && !limits.only_records;
	int status = shown->has_run ? run_exit_status(&shown->run) : 0;

	if (may_focus && shrink_focused(shown, shown->options, limits, status))
		return true;
	if (!shrink(&shown->shrunk, shown->options, shown->choices, recorded.lines != NULL ? &recorded : NULL, limits,
		error))
		return false;
	if (may_focus && deserves_look(&shown->shrunk) && (!shown->has_run || shown->shrunk.before.faults > 0)) {
		const struct options *left = &shown->shrunk.scenario.options;
		const int status_left = look_at(shown, &left->test);

		shrink_focused(shown, left, limits, status != 0 ? status : status_left);
	}
	return true;
}
