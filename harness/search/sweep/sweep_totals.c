/* Counts, judges, and words the outcome. */
#include "sweep_totals.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/run/run.h"
#include "harness/screen/closing.h"

static void
put_command(struct buffer *text, const struct totals *totals, uint64_t seed)
{
	buffer_printf(text, "%s%" PRIu64 "%s", totals->subject->before_seed, seed, totals->subject->after_seed);
}

static uint64_t
last_seed(const struct totals *totals)
{
	if (totals->taken == 0 && totals->missing == 0)
		return totals->first_seed;
	return totals->first_seed + totals->taken + totals->missing - 1;
}

/* ---- counting ----------------------------------------------------------------------- */

/* Adds a failing seed to a report, with the end of its output and the command that repeats it. */
static void
report_failure(struct junit *report, const struct totals *totals, struct seed_result *result, const char *explanation)
{
	const size_t most = JUNIT_TEXT_MAX / 2;
	struct buffer name = {0}, text = {0};

	buffer_printf(&text, "%s%s", buffer_string(&result->report), explanation);
	if (text.length > most)
		buffer_consume(&text, text.length - most);
	buffer_append_string(&text, "again with: ");
	put_command(&text, totals, result->seed);
	buffer_printf(&name, "%s seed %" PRIu64, totals->subject->program, result->seed);
	junit_add_run(report, totals->subject->workload, buffer_string(&name), result->status, buffer_string(&text));
	buffer_free(&name);
	buffer_free(&text);
}

static void
count_if(bool condition, struct seed_count *seeds, const struct seed_result *result)
{
	if (!condition || seeds->count++ > 0)
		return;
	seeds->first = result->seed;
	buffer_append_string(&seeds->remark, result->figures.warning);
}

static void
add_failure(struct totals *totals, struct seed_result *result)
{
	totals->workload_failed = result->figures.workload_failed;
	if (totals->failed.count > 1) {
		report_failure(&totals->later_failures, totals, result, buffer_string(&result->explanation));
		return;
	}
	totals->status = result->status == WORKERS_CRASHED ? EXIT_CRASH : result->status;
	totals->first_failure = *result;
	result->report = result->explanation = (struct buffer){0};
}

void
totals_add(struct totals *totals, struct seed_result *result)
{
	const struct workers_figures *figures = &result->figures;
	const bool is_whole = figures->cut == CUT_NONE, is_valid = is_whole && result->status == 0;

	totals->taken++;
	totals->runs += is_whole;
	totals->messages += figures->messages;
	if (totals->most < figures->messages)
		totals->most = figures->messages;
	if (is_whole)
		tried_add(&totals->tried, &figures->tried);
	count_if(!is_whole, &totals->cut, result);
	count_if(figures->cut == CUT_MESSAGES, &totals->outgrown, result);
	count_if(is_valid && figures->warning[0] != '\0', &totals->warned, result);
	count_if(is_valid && figures->late, &totals->late, result);
	count_if(is_valid && figures->silent, &totals->silent, result);
	count_if(is_valid && figures->in_flight, &totals->in_flight, result);
	count_if(result->status != 0, &totals->failed, result);
	if (result->status != 0)
		add_failure(totals, result);
	seed_result_free(result);
}

/* ---- judging ------------------------------------------------------------------------ */

bool
totals_are_final(const struct totals *totals)
{
	return totals->signal != 0 || totals->workload_failed || totals->failed.count >= totals->failures_max;
}

static void
print_warning(const struct totals *totals, const struct seed_count *seeds, const char *text, FILE *out)
{
	fprintf(out, "warning in %" PRIu64 " of %" PRIu64 " runs, first in seed %" PRIu64 ": %s\n", seeds->count,
	    totals->runs, seeds->first, text);
}

/* A run that ends with a request in flight has often timed out, too, and that warning comes first. */
static void
print_warnings(struct totals *totals, FILE *out)
{
	struct seed_count *warned = &totals->warned, *cut = &totals->cut;

	if (warned->count > 0)
		print_warning(totals, warned, buffer_string(&warned->remark), out);
	if (totals->in_flight.count > 0 && strstr(buffer_string(&warned->remark), RUN_IN_FLIGHT) == NULL)
		print_warning(totals, &totals->in_flight, "a request to a service " RUN_IN_FLIGHT, out);
	if (cut->count > 0)
		fprintf(out, "%" PRIu64 " %s seed %" PRIu64 ": %s\n", cut->count,
		    cut->count == 1 ? "run has no verdict;" : "runs have no verdict; the first is", cut->first,
		    buffer_string(&cut->remark));
}

void
totals_judge(struct totals *totals, FILE *warnings)
{
	const struct workload kinds = {.liveness.kinds = totals->subject->kinds};
	const bool is_undecided = totals->status == verdict_exit_status(VERDICT_UNKNOWN); /* by a seed */

	print_warnings(totals, warnings);
	if (totals->status == 0 && (totals->runs == 0 || totals->outgrown.count > 0 || totals->missing > 0))
		totals->status = verdict_exit_status(VERDICT_UNKNOWN);
	if ((totals->status != 0 && !is_undecided) || totals->signal != 0 || totals->missing > 0)
		return;
	if (tried_in_vain(&totals->tried, &kinds, "any seed", &totals->in_vain)) {
		totals->status = verdict_exit_status(VERDICT_INVALID);
		buffer_append_string(&totals->in_vain, "to see one run: ");
		put_command(&totals->in_vain, totals, totals->first_seed);
	}
}

uint64_t
totals_shown_seed(const struct totals *totals)
{
	if (totals->failed.count > 0)
		return totals->failed.first;
	return totals->outgrown.count > 0 ? totals->outgrown.first : totals->first_seed;
}

/* ---- lines -------------------------------------------------------------------------- */

void
totals_print_failing(const struct totals *totals, uint64_t seed)
{
	const bool is_first = totals->failed.count == 0 || seed == totals->failed.first;
	struct buffer command = {0};

	put_command(&command, totals, seed);
	printf("%sfailing seed %" PRIu64 "; again with: %s\n", is_first ? "first " : "", seed, buffer_string(&command));
	fflush(stdout);
	buffer_free(&command);
}

void
totals_print(const struct totals *totals, const char *speed)
{
	closing_printf("seeds %" PRIu64 "..%" PRIu64 ": %" PRIu64 " runs, %" PRIu64 " messages (at most %" PRIu64
		       " a run)%s: ",
	    totals->first_seed, last_seed(totals), totals->runs, totals->messages, totals->most, speed);
	if (totals->signal != 0)
		closing_printf("interrupted\n");
	else if (totals->workload_failed)
		closing_printf("the workload failed\n");
	else if (totals->status == EXIT_ARGUMENTS)
		closing_printf("the last one could not be drawn\n");
	else if (totals->failed.count == 0 && totals->missing > 0)
		closing_printf("unknown, since seeds are missing\n");
	else if (totals->runs == 0)
		closing_printf("unknown, since no run has finished\n");
	else if (totals->failed.count == 0 && totals->outgrown.count > 0)
		closing_printf("unknown, since runs had too many messages to finish\n");
	else if (totals->failed.count > 1)
		closing_printf("%" PRIu64 " not valid\n", totals->failed.count);
	else
		closing_printf("%s\n", totals->status == 0 ? "all valid" : "not valid");
	fflush(stdout);
}

/* ---- files -------------------------------------------------------------------------- */

/* A file behind a link, or in a folder that is not ours, can only be emptied. A bad path shows in the end. */
void
totals_remove_summary(const char *path)
{
	struct stat file;

	if (path != NULL && truncate(path, 0) == 0 && lstat(path, &file) == 0 && S_ISREG(file.st_mode))
		unlink(path);
}

static void
put_summary(FILE *file, const struct totals *totals)
{
	fprintf(file,
	    "{\"first_seed\": %" PRIu64 ", \"runs\": %" PRIu64 ", \"messages\": %" PRIu64 ", \"failures\": %" PRIu64,
	    totals->first_seed, totals->runs, totals->messages, totals->failed.count);
	if (totals->cut.count > 0)
		fprintf(file, ", \"cut_short\": %" PRIu64, totals->cut.count);
	if (totals->outgrown.count > 0)
		fprintf(file, ", \"too_many_messages\": %" PRIu64, totals->outgrown.count);
	if (totals->failed.count > 0)
		fprintf(file, ", \"first_failing_seed\": %" PRIu64, totals->failed.first);
	if (totals->late.count > 0)
		fprintf(file, ", \"first_late_seed\": %" PRIu64, totals->late.first);
	if (totals->warned.count > 0)
		fprintf(file, ", \"warnings\": %" PRIu64, totals->warned.count);
	if (totals->in_vain.length > 0)
		fputs(", \"never_succeeded\": true", file);
	if (totals->missing > 0)
		fprintf(file, ", \"missing\": %" PRIu64, totals->missing);
	if (totals->signal != 0)
		fputs(", \"interrupted\": true", file);
	fputs("}\n", file);
}

/* Returns false, after one line on stderr, if that fails. */
static bool
write_summary(const struct totals *totals, const char *path)
{
	FILE *file = fopen(path, "w");

	if (file != NULL) {
		put_summary(file, totals);
		if (fclose(file) == 0)
			return true;
	}
	fprintf(stderr, "eddy: %s: %s\n", path, strerror(errno));
	return false;
}

static void
report_whole(struct junit *report, struct totals *totals, int status)
{
	struct buffer name = {0}, text = {0};

	buffer_printf(
	    &name, "%s seeds %" PRIu64 "..%" PRIu64, totals->subject->program, totals->first_seed, last_seed(totals));
	if (totals->missing > 0)
		buffer_printf(&text, "no part has %" PRIu64 " of these seeds", totals->missing);
	else
		buffer_printf(&text, "%s%s", buffer_string(&totals->screen), buffer_string(&totals->in_vain));
	junit_add_run(report, totals->subject->workload, buffer_string(&name),
	    totals->missing > 0 ? EXIT_CRASH : status, buffer_string(&text));
	buffer_free(&name);
	buffer_free(&text);
}

/* Each failing seed is a test. Without any, or if seeds are missing, so is the whole sweep. */
static bool
write_junit(struct totals *totals, int status, const char *path)
{
	struct seed_result *first = &totals->first_failure;
	struct junit report = totals->later_failures;

	report.cases = (struct buffer){0};
	if (totals->failed.count > 0)
		report_failure(&report, totals, first,
		    buffer_string(totals->screen.length > 0 ? &totals->screen : &first->explanation));
	buffer_append_string(&report.cases, buffer_string(&totals->later_failures.cases));
	if (totals->failed.count == 0 || totals->missing > 0)
		report_whole(&report, totals, status);
	return junit_save(&report, "eddy", path);
}

int
totals_save(struct totals *totals, const char *summary, const char *junit)
{
	int status = totals->signal != 0 ? 128 + totals->signal : totals->status;

	if (summary != NULL && !write_summary(totals, summary) && status == 0)
		status = EXIT_CRASH;
	return write_junit(totals, status, junit) || status != 0 ? status : EXIT_CRASH;
}

void
totals_free(struct totals *totals)
{
	struct buffer *const texts[] = {&totals->screen, &totals->in_vain, &totals->later_failures.cases,
	    &totals->late.remark, &totals->silent.remark, &totals->in_flight.remark, &totals->warned.remark,
	    &totals->cut.remark, &totals->outgrown.remark, &totals->failed.remark, NULL};

	for (struct buffer *const *text = texts; *text != NULL; text++)
		buffer_free(*text);
	seed_result_free(&totals->first_failure);
}
