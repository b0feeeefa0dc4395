/* Records a run as a scenario, and makes that fair. */
#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "harness/os/file_read.h"
#include "harness/os/trouble.h"
#include "harness/run/workload/workload.h"
#include "memory.h"
#include "shrink_steps.h"

#define RECOVERY_S 10 /* the seconds that Maelstrom gives nodes before the final operations */
#define HURRIED_S  1  /* the same before an audit */

/* ---- making it fair -------------------------------------------------------------- */

/* An audit is only checked for safety, so a node that has not recovered yet may leave it unanswered. */
static bool
may_hurry(const struct test_options *test)
{
	return has_client_pattern(test, CLIENT_PATTERN_AUDIT) && test->schedule.liveness_s == 0 &&
	       test->check.availability == AVAILABILITY_ANY;
}

static void
drop_liveness(struct test_options *test, bool hurried)
{
	if (test->schedule.liveness_s > 0 && test->schedule.recovery_s < RECOVERY_S)
		test->schedule.recovery_s = RECOVERY_S;
	test->schedule.liveness_s = 0;
	if (hurried && may_hurry(test) && test->schedule.recovery_s > HURRIED_S)
		test->schedule.recovery_s = HURRIED_S;
}

struct options
shrinker_fair_options(const struct shrinker *m)
{
	struct options options = m->now.parts.options;

	if (!failure_has(m->attempts.wanted, "availability"))
		options.test.check.availability = AVAILABILITY_ANY;
	if (!failure_is_stall(m->attempts.wanted))
		drop_liveness(&options.test, true);
	return options;
}

/* Returns whether a correct node would get other final operations than the recorded ones. */
static bool
has_own_finals(const struct shrinker *m)
{
	const struct test_options *test = &m->now.parts.options.test;

	return test->workload->generator.final.due != NULL ||
	       (test->workload->generator.final.f != NULL && failure_ends_run(m->attempts.wanted)) ||
	       has_client_pattern(test, CLIENT_PATTERN_AUDIT);
}

struct parts
shrinker_fair_parts(const struct shrinker *m)
{
	struct parts parts = parts_continuing(&m->now.parts, true, has_own_finals(m));

	parts.options = shrinker_fair_options(m);
	parts.operations.continues = has_own_finals(m) || parts.options.test.schedule.liveness_s > 0;
	return parts;
}

static bool
take_without_liveness(struct shrinker *m, const struct parts *from, bool finals)
{
	const bool audited = has_client_pattern(&from->options.test, CLIENT_PATTERN_AUDIT);

	for (int hurried = audited; hurried >= 0; hurried--) {
		struct parts parts = parts_continuing(from, true, finals);

		parts.operations.continues = finals;
		drop_liveness(&parts.options.test, hurried);
		if (shrinker_take(m, parts))
			return true;
	}
	return false;
}

/*
 * Removes a liveness phase that the run has passed, so that only listed operations can fail. If it takes the
 * operations of that phase, they join the main phase. Returns whether the phase is gone.
 */
static bool
leave_liveness_out(struct shrinker *m, bool finals)
{
	struct parts joined;
	bool gone = take_without_liveness(m, &m->now.parts, finals);

	if (gone || !parts_list_probes(&m->now.parts))
		return gone;
	joined = parts_joining_probes(&m->now.parts);
	gone = take_without_liveness(m, &joined, finals);
	parts_free(&joined);
	return gone;
}

/*
 * Replaces the recorded operations after the main phase by the workload's own where a correct node would get others:
 * where they depend on answers, or where the run crashed.
 */
bool
shrinker_make_fair(struct shrinker *m)
{
	const char *failure = m->attempts.wanted;
	struct test_options *test = &m->now.parts.options.test;
	bool finals = has_own_finals(m);
	bool liveness = test->schedule.liveness_s > 0;

	if (!failure_has(failure, "availability"))
		test->check.availability = AVAILABILITY_ANY;
	if (liveness && !failure_is_stall(failure) && leave_liveness_out(m, finals))
		return true;
	return (liveness || finals) && (shrinker_take(m, parts_continuing(&m->now.parts, true, finals)) ||
					   shrinker_take(m, parts_continuing(&m->now.parts, false, finals)));
}

static bool
fails_again(struct shrinker *m)
{
	struct rerun *rerun = m->attempts.rerun;

	rerun_parts(rerun, &m->now.parts);
	if ((m->now.is_confirmed = !rerun->is_cut && failure_is_same(m->attempts.wanted, rerun->failure)))
		strlcpy(m->now.failure, rerun->failure, sizeof(m->now.failure));
	return m->now.is_confirmed;
}

bool
shrinker_confirm(struct shrinker *m)
{
	struct parts *parts = &m->now.parts;
	const struct op_list recorded = parts->operations;

	if (m->now.is_confirmed || fails_again(m))
		return true;
	if (m->attempts.rerun->is_cut || parts->choices.count > 0)
		return false;
	if (recorded.end < 0) { /* the failure may come after the last operation, as from a timer */
		parts->operations.end = MAX(parts->options.test.schedule.time_limit_s * S_NS, parts_last_event(parts));
		if (fails_again(m))
			return true;
	}
	parts->operations.is_exact = true;
	if (fails_again(m))
		return true;
	parts->operations = recorded;
	return false;
}

void
shrinker_unhurry(struct shrinker *m)
{
	const struct test_options *test = &m->now.parts.options.test;
	struct parts parts;

	if (!failure_ends_run(m->attempts.wanted) || !may_hurry(test) || test->schedule.recovery_s != HURRIED_S)
		return;
	parts = parts_copy(&m->now.parts);
	parts.options.test.schedule.recovery_s = RECOVERY_S;
	shrinker_take(m, parts);
}

/* ---- recording ------------------------------------------------------------------- */

/* Writes the scenario of a recorded run: its flags, the lines that were written while it ran, and its choices. */
static void
write_recording(struct buffer *text, const struct options *options, const struct choice_list *choices, FILE *lines)
{
	/* A child may have written the lines. If the disk was full, one more byte meets the same error. */
	if (fseek(lines, 0, SEEK_END) == -1 || fputc('\n', lines) == EOF || fflush(lines) == EOF || ferror(lines))
		trouble_err("a temporary file");
	scenario_write_run(text, options);
	rewind(lines);
	file_read_stream(text, lines, FILE_READ_ALL);
	for (size_t i = 0; choices != NULL && i < choices->count; i++)
		scenario_write_choice(text, &choices->items[i]);
}

/* A run that broke off has recorded no end of its main phase. That must last until the failure, with its faults. */
static void
outlast_events(struct parts *parts)
{
	if (parts->operations.end < 0 && parts->faults.count > 0)
		parts->operations.end = parts_last_event(parts) + RECOVERY_S * S_NS;
}

/* Sets `now` to the recorded lines, and to the outcome that the attempts have noted last. */
static bool
take_recording(struct shrinker *m, const struct options *options, const struct choice_list *choices, FILE *lines,
    struct buffer *error)
{
	const struct test_options *test = &options->test;
	struct recording *recording = memory_zero(sizeof(*recording));
	struct buffer text = {0};
	bool parsed;

	write_recording(&text, options, choices, lines);
	SLIST_INSERT_HEAD(&m->recordings, recording, entry);
	parsed = scenario_parse(&recording->scenario, text.bytes, text.length, NULL, error);
	buffer_free(&text);
	if (!parsed)
		return false;
	m->now = (struct failing){
	    .parts = parts_of(&recording->scenario, &recording->scenario.arena),
	    .hash = m->attempts.hash,
	    .work = m->attempts.last_work,
	    .witnesses = m->attempts.rerun->witnesses,
	    .plans_seed = test->nemesis.plans_seed != 0 ? test->nemesis.plans_seed : test->seed,
	};
	outlast_events(&m->now.parts);
	strlcpy(m->now.failure, m->attempts.failure, sizeof(m->now.failure));
	return true;
}

bool
shrinker_record(
    struct shrinker *m, const struct options *options, const struct choice_list *choices, struct buffer *error)
{
	struct choice_list list = choices != NULL ? *choices : (struct choice_list){0};
	const struct controlled_scheduler scheduler = {choices_follow, &list};
	struct test_options test = options->test;
	FILE *lines = tmpfile();
	struct recorder recorder;
	bool taken;

	if (lines == NULL) {
		buffer_printf(error, "tmpfile: %s", strerror(errno));
		return false;
	}
	recorder = scenario_recorder(lines);
	test.is_short = true;
	test.schedule.recorder = &recorder;
	if (choices != NULL)
		test.scheduler = &scheduler;
	attempts_run(&m->attempts, &test);
	taken = take_recording(m, options, choices, lines, error);
	fclose(lines);
	return taken;
}

bool
shrinker_adopt(
    struct shrinker *m, const struct options *options, const struct recorded_run *recorded, struct buffer *error)
{
	failure_of_run(m->attempts.failure, recorded->run);
	m->attempts.hash = recorded->run->hash;
	m->attempts.last_work = recorded->run->work;
	m->attempts.rerun->witnesses = witnesses_of(recorded->run, &options->test);
	return take_recording(m, options, NULL, recorded->lines, error);
}
