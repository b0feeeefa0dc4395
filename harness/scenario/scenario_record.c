/* Writes a scenario while its run goes on. */
#include "scenario.h"

#include <err.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/os/trouble.h"

#define OVERTIME_S  30 /* operations under way at the time limit prolong the main phase, and so does --core */
#define SURVIVORS_S 50 /* two deaths with their repairs add less than this (generator_lasting.c) */

/* With --max-down, the three kinds that take nodes down each wait for their turn, and the last one needs its time. */
constexpr int BOUNDED_TURNS = 4;

static struct buffer old_copy; /* of the one file that is being recorded */

void
scenario_record_first_end(struct buffer *text, const struct test_options *test)
{
	const struct nemesis_plan *plan = &test->nemesis;
	const double turn_s = plan->limits.max_down > 0 ? plan->limits.gap_s + 2 * plan->interval_s : 0;
	const int64_t overtime_s =
	    OVERTIME_S + (test_has_survivors(test) ? SURVIVORS_S : 0) + (int64_t)(BOUNDED_TURNS * turn_s);

	scenario_write_end(text, MIN(test->schedule.time_limit_s + overtime_s, SECONDS_MAX) * S_NS, true);
}

FILE *
scenario_record_open(const char *path, const struct options *options)
{
	struct buffer head = {0}, error = {0};
	struct stat status;
	FILE *file;

	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		errx(EXIT_ARGUMENTS, "--record: %s is not a regular file: name one", path);
	if (!scenario_copy_old(path, &old_copy, &error))
		errx(EXIT_ARGUMENTS, "--record: %s", buffer_string(&error));
	if ((file = fopen(path, "we")) == NULL)
		err(EXIT_ARGUMENTS, "--record: %s", path);
	scenario_write_run(&head, options);
	if (!options->test.is_short)
		buffer_append_string(&head, SCENARIO_DEMAND);
	scenario_record_first_end(&head, &options->test);
	fputs(buffer_string(&head), file);
	buffer_free(&head);
	fflush(file);
	return file;
}

void
scenario_record_close(const char *path, FILE *file)
{
	struct scenario scenario = {0};
	struct buffer error = {0};

	/* If a write failed long ago, one more byte meets the same error. */
	if (fputc('\n', file) == EOF || fflush(file) == EOF || ferror(file) || fclose(file) == EOF)
		trouble_err("%s", path);
	if (!scenario_read(&scenario, path, NULL, &error))
		warnx("warning: --replay will refuse %s; record a shorter run", buffer_string(&error));
	else if (!scenario_save(path, &scenario, "A whole run, written by eddy sim --record.", &error))
		trouble_errx("%s", buffer_string(&error));
	scenario_settle_copy(path, &old_copy);
	scenario_free(&scenario);
	buffer_free(&error);
}
