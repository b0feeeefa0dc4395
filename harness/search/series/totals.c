/* Counts, judges, and words the outcome. */
#include "totals.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/options/checked_options.h"
#include "harness/run/judge/failure.h"
#include "harness/screen/closing.h"

/* A series ends if eddy had to stop a node in each of this many first seeds, since that takes long. */
constexpr uint64_t STOPPED_MAX = 3;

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
report_failure(struct junit *report, const struct totals *totals, struct record *record, const char *explanation)
{
	const size_t most = JUNIT_TEXT_MAX / 2;
	struct buffer name = {0}, text = {0};

	buffer_printf(&text, "%s%s", buffer_string(&record->report), explanation);
	if (text.length > most)
		buffer_consume(&text, text.length - most);
	buffer_append_string(&text, "again with: ");
	put_command(&text, totals, record->seed);
	buffer_printf(&name, "%s seed %" PRIu64, totals->subject->program, record->seed);
	junit_add_run(report, totals->subject->workload, buffer_string(&name), record->status, buffer_string(&text));
	buffer_free(&name);
	buffer_free(&text);
}

static void
count_if(bool condition, struct seed_count *seeds, uint64_t seed)
{
	if (condition && seeds->count++ == 0)
		seeds->first = seed;
}

static void
add_warning(struct totals *totals, const struct ranked *finding, uint64_t seed)
{
	struct ranked_list *list = &totals->warnings;
	const struct ranked *known = ranks_find(list, finding);

	if (known == NULL && list->count < RANKED_MAX) {
		known = &list->items[list->count];
		list->items[list->count++] =
		    (struct ranked){.title = arena_printf(&totals->arena, "%s", finding->title),
			.kind = finding->kind != NULL ? arena_printf(&totals->arena, "%s", finding->kind) : NULL};
	}
	if (known != NULL)
		count_if(true, &totals->warned_of[known - list->items], seed);
}

static void
add_valid(struct totals *totals, const struct record *record)
{
	const struct ranked_list *list = &record->findings;
	bool is_warned = false;

	for (const struct ranked *finding = list->items; finding < list->items + list->count; finding++) {
		if (!record_warns_of(finding))
			continue;
		add_warning(totals, finding, record->seed);
		is_warned = true;
	}
	count_if(is_warned, &totals->warned, record->seed);
	count_if(record->late, &totals->late, record->seed);
	count_if(record->silent, &totals->silent, record->seed);
}

/* An unknown seed is only reported if it is the first one, and no seed fails. */
static void
add_failure(struct totals *totals, struct record *record)
{
	const bool is_unknown = record_is_unknown(record);
	const bool is_first = is_unknown ? totals->failed.count == 0 : totals_failures(totals) == 0;

	if ((totals->workload_failed = record->workload_failed) && record->reason != NULL)
		totals->reason = arena_printf(&totals->arena, "%s", record->reason);
	totals->failed.count++;
	count_if(is_unknown, &totals->unknown, record->seed);
	totals->stopped += is_unknown && record->signature != NULL && failure_has(record->signature, "crash");
	if (is_first) {
		const struct record lesser = totals->first_failure;

		totals->status = record->status == RECORD_DIED ? EXIT_CRASH : record->status;
		totals->failed.first = record->seed;
		totals->first_failure = *record;
		*record = lesser;
	} else if (!is_unknown && totals->subject != NULL) {
		report_failure(&totals->later_failures, totals, record, buffer_string(&record->explanation));
	}
}

void
totals_add(struct totals *totals, struct record *record)
{
	totals->taken++;
	totals->messages += record->messages;
	if (totals->most < record->messages)
		totals->most = record->messages;
	if (record->cut == CUT_NONE) {
		totals->runs++;
		tried_add(&totals->tried, &record->tried);
	} else if (totals->cut.count == 0) {
		totals->cut_reason = arena_printf(&totals->arena, "%s", record->reason != NULL ? record->reason : "");
	}
	count_if(record->cut != CUT_NONE, &totals->cut, record->seed);
	count_if(record->cut == CUT_MESSAGES, &totals->outgrown, record->seed);
	totals->outgrown_messages += record->cut == CUT_MESSAGES ? record->messages + record->flood_cost : 0;
	totals->unchecked += record->is_unchecked;
	if (record->status != 0)
		add_failure(totals, record);
	else if (record->cut == CUT_NONE)
		add_valid(totals, record);
	record_free(record);
}

/* ---- judging ------------------------------------------------------------------------ */

uint64_t
totals_failures(const struct totals *totals)
{
	return totals->failed.count - totals->unknown.count;
}

static bool
is_hopeless(const struct totals *totals)
{
	return totals->stopped >= STOPPED_MAX && totals->stopped == totals->taken;
}

bool
totals_are_final(const struct totals *totals)
{
	return totals->signal != 0 || totals->workload_failed || is_hopeless(totals) ||
	       (totals->unknown_fails ? totals->failed.count : totals_failures(totals)) >= totals->failures_max ||
	       (totals->outgrown_messages_max > 0 && totals->outgrown_messages >= totals->outgrown_messages_max);
}

const char *
totals_warnings(struct totals *totals, bool names_seed)
{
	struct buffer lines = {0};

	for (size_t i = 0; i < totals->warnings.count; i++) {
		buffer_printf(
		    &lines, "warning in %" PRIu64 " of %" PRIu64 " runs", totals->warned_of[i].count, totals->runs);
		if (names_seed)
			buffer_printf(&lines, ", first in seed %" PRIu64, totals->warned_of[i].first);
		buffer_printf(&lines, ": %s\n", totals->warnings.items[i].title);
	}
	return words_take(&totals->arena, &lines);
}

bool
totals_fail_together(const struct totals *totals)
{
	return totals_failures(totals) == 0 && totals->signal == 0 && totals->missing == 0 &&
	       (totals->status == 0 || totals->status == verdict_exit_status(VERDICT_UNKNOWN)) &&
	       tried_proves_failure(&totals->tried);
}

static const char *
untested_line(struct totals *totals)
{
	return arena_printf(&totals->arena,
	    "no seed has tested --nemesis %s, since no such fault began at any node: raise --seeds or --time-limit, or "
	    "leave more nodes open to faults\n",
	    totals->untested);
}

/* A named fault that began in no seed was not tested. But a single node has no partition that could be tested. */
static void
judge_faults(struct totals *totals, FILE *warnings)
{
	const uint64_t tested = totals->tried.begun | (totals->tried.has_links ? 0 : FAULT_BIT(FAULT_PARTITION));

	for (int kind = 0; kind < FAULT_KINDS; kind++)
		if ((totals->subject->faults & ~tested & FAULT_BIT(kind)) != 0)
			totals->untested = words_join(&totals->arena, totals->untested, ",", faults[kind].name);
	if (totals->untested == NULL)
		return;
	totals->status = verdict_exit_status(VERDICT_UNKNOWN);
	fputs(untested_line(totals), warnings);
}

void
totals_judge(struct totals *totals, FILE *warnings)
{
	const struct workload kinds = {.liveness.kinds = totals->subject->kinds};
	const bool is_proved = totals_fail_together(totals);

	fputs(totals_warnings(totals, true), warnings);
	if (totals->cut.count > 0)
		fprintf(warnings, "%" PRIu64 " %s seed %" PRIu64 ": %s\n", totals->cut.count,
		    totals->cut.count == 1 ? "run has no verdict;" : "runs have no verdict; the first is",
		    totals->cut.first, totals->cut_reason);
	if (totals->unknown.count > 0 && (totals->failed.count > 1 || is_proved))
		fprintf(warnings, "%" PRIu64 " %s seed %" PRIu64 "\n", totals->unknown.count,
		    totals->unknown.count == 1 ? "run is unknown:" : "runs are unknown; the first is",
		    totals->unknown.first);
	if (is_hopeless(totals))
		fputs("eddy had to stop a node in every seed so far, so it will not try any more\n", warnings);
	if (totals->unchecked > 0)
		fputs(CHECKED_OPTIONS_CANNOT "\n", warnings);
	if (totals->status == 0 &&
	    (totals->runs == 0 || totals->outgrown.count > 0 || totals->missing > 0 || totals->unchecked > 0))
		totals->status = verdict_exit_status(VERDICT_UNKNOWN);
	if (!is_proved &&
	    (totals->failed.count > 0 || totals->signal != 0 || totals->missing > 0 || totals->status == EXIT_CRASH))
		return;
	if (!tried_in_vain(&totals->tried, &kinds, "any seed", &totals->in_vain) && totals->runs > 0 &&
	    totals->tried.unjudged == totals->runs)
		buffer_append_string(&totals->in_vain, "no seed had enough operations for the checker\n");
	if (totals->in_vain.length == 0 && totals->status == 0)
		judge_faults(totals, warnings);
	if (totals->in_vain.length == 0)
		return;
	totals->status = verdict_exit_status(is_proved ? VERDICT_INVALID : VERDICT_UNKNOWN);
	if (!is_proved)
		buffer_append_string(
		    &totals->in_vain, "the runs are too short to prove a bug: raise --time-limit, --rate or --seeds\n");
	buffer_append_string(&totals->in_vain, "to see one run: ");
	put_command(&totals->in_vain, totals, totals->first_seed);
}

uint64_t
totals_shown_seed(const struct totals *totals)
{
	if (totals->failed.count > 0 && !totals_fail_together(totals) && totals->in_vain.length == 0)
		return totals->failed.first;
	return totals->outgrown.count > 0 ? totals->outgrown.first : totals->first_seed;
}

/* ---- lines -------------------------------------------------------------------------- */

void
totals_print_failing(const struct totals *totals, uint64_t seed)
{
	const bool is_first = totals_failures(totals) == 0 || seed == totals->failed.first;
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
	else if (totals->untested != NULL)
		closing_printf("unknown, since a fault never began\n");
	else if (totals->failed.count == 0 && totals->status == verdict_exit_status(VERDICT_UNKNOWN))
		closing_printf("unknown, since %s\n",
		    totals->in_vain.length > 0 ? "too little has succeeded" : "a check could not run");
	else if (totals_failures(totals) > 1)
		closing_printf("%" PRIu64 " not valid\n", totals_failures(totals));
	else if (totals->status == verdict_exit_status(VERDICT_UNKNOWN))
		closing_printf("unknown\n");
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
put_summary(FILE *file, struct totals *totals)
{
	const char *signature = totals->first_failure.signature;

	fprintf(file,
	    "{\"first_seed\": %" PRIu64 ", \"runs\": %" PRIu64 ", \"messages\": %" PRIu64 ", \"failures\": %" PRIu64,
	    totals->first_seed, totals->runs, totals->messages, totals->failed.count);
	if (totals->unknown.count > 0)
		fprintf(file, ", \"unknown\": %" PRIu64, totals->unknown.count);
	if (totals->cut.count > 0)
		fprintf(file, ", \"cut_short\": %" PRIu64, totals->cut.count);
	if (totals->outgrown.count > 0)
		fprintf(file, ", \"too_many_messages\": %" PRIu64, totals->outgrown.count);
	if (totals->failed.count > 0)
		fprintf(file, ", \"first_failing_seed\": %" PRIu64, totals->failed.first);
	if (signature != NULL) {
		struct buffer text = {0};

		json_write(&text, value_string(&totals->arena, signature));
		fprintf(file, ", \"signature\": %s", words_take(&totals->arena, &text));
	}
	if (totals->late.count > 0)
		fprintf(file, ", \"first_late_seed\": %" PRIu64, totals->late.first);
	if (totals->warned.count > 0)
		fprintf(file, ", \"warnings\": %" PRIu64, totals->warned.count);
	if (totals->in_vain.length > 0)
		fputs(", \"never_succeeded\": true", file);
	if (totals->untested != NULL)
		fprintf(file, ", \"untested_faults\": \"%s\"", totals->untested);
	if (totals->missing > 0)
		fprintf(file, ", \"missing\": %" PRIu64, totals->missing);
	if (totals->signal != 0)
		fputs(", \"interrupted\": true", file);
	fputs("}\n", file);
}

/* Returns false, after one line on stderr, if that fails. */
static bool
write_summary(struct totals *totals, const char *path)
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
		buffer_printf(&text, "%s%s%s", totals_warnings(totals, true),
		    status != 0 ? buffer_string(&totals->screen) : "",
		    totals->untested != NULL ? untested_line(totals) : buffer_string(&totals->in_vain));
	junit_add_run(report, totals->subject->workload, buffer_string(&name),
	    totals->missing > 0 ? EXIT_CRASH : status, buffer_string(&text));
	buffer_free(&name);
	buffer_free(&text);
}

/* Each failing seed is a test. Without any, or if seeds are missing, so is the whole sweep. */
static bool
write_junit(struct totals *totals, int status, const char *path)
{
	struct record *first = &totals->first_failure;
	struct junit report = totals->later_failures;

	report.cases = (struct buffer){0};
	if (totals->failed.count > 0 && totals->in_vain.length == 0)
		report_failure(&report, totals, first,
		    buffer_string(totals->screen.length > 0 ? &totals->screen : &first->explanation));
	buffer_append_string(&report.cases, buffer_string(&totals->later_failures.cases));
	if (totals->failed.count == 0 || totals->missing > 0 || totals->in_vain.length > 0)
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
	buffer_free(&totals->screen);
	buffer_free(&totals->in_vain);
	buffer_free(&totals->later_failures.cases);
	record_free(&totals->first_failure);
	arena_free(&totals->arena);
}
