/* A run in memory and a run in a store differ only in where their results come from. */
#include "record.h"

#include "harness/explain/explanation.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/silence.h"
#include "harness/explain/words.h"
#include "harness/os/file_read.h"
#include "harness/run/budget.h"
#include "harness/run/judge/failure.h"
#include "harness/run/store/store.h"
#include "harness/shell/variables.h"
#include "harness/value/value_file.h"
#include "report.h"

#define OUTPUT_MAX ((size_t)1 << 20)
#define WARNING    "\neddy: warning: "

static const char *
copy(struct arena *arena, const char *text)
{
	return text != NULL && *text != '\0' ? arena_copy(arena, text, strlen(text)) : NULL;
}

static struct ranked
copy_finding(struct arena *arena, struct ranked finding)
{
	finding.kind = copy(arena, finding.kind);
	finding.title = arena_printf(arena, "%s", finding.title);
	return finding;
}

/* Sorts what the results have into the failure and the other findings. */
static void
take_findings(struct record *record, struct arena *arena, const char *rule)
{
	const struct value *results = record->results, *result = value_get(results, "workload");
	struct ranked_list *list = &record->findings;

	record->silent = value_get(result, SILENCE_KEY) != NULL;
	record->failure = (struct ranked){.severity = SEVERITY_FAILURE};
	ranks_collect(list, arena, results);
	if (record->status != 0) {
		const bool has_kind = !ranks_checker_fails(result) && !findings_yield_to_stall(results);

		for (size_t i = 0; has_kind && i < list->count && record->failure.kind == NULL; i++)
			if (list->items[i].fails)
				record->failure = copy_finding(arena, list->items[i]);
		*list = findings_beside_failure(arena, results, rule);
	}
	for (size_t i = 0; i < list->count; i++)
		list->items[i] = copy_finding(arena, list->items[i]);
}

void
record_of_run(struct record *record, const struct run *run, const struct test_options *test)
{
	char signature[FAILURE_MAX] = "";

	record_free(record);
	record->seed = test->seed;
	record->status = run_exit_status(run);
	record->results = run->results;
	record->late = run->late > 0;
	record->is_unchecked = run->undecided != NULL && run->undecided == test->unchecked;
	record->messages = run->net.all.received;
	record->tried = tried_of_run(run, test);
	take_findings(record, &record->arena, record->status != 0 ? report_rule(&record->arena, run, test) : NULL);
	if (record->status != 0)
		failure_of_run(signature, run);
	record->signature = copy(&record->arena, signature);
	if (run->store_path.length > 0)
		record->stored =
		    strrchr(arena_copy(&record->arena, run->store_path.bytes, run->store_path.length), '/') + 1;
	if ((record->workload_failed = run->workload_failed)) {
		record->reason = copy(&record->arena, workload_failure(test->workload));
	} else if (run->cut != CUT_NONE && record_is_unknown(record)) {
		record->cut = run->cut;
		record->flood_cost = run->flood != NULL ? budget_flood_cost(&run->net) : 0;
		record->reason = copy(&record->arena, results_unknown_reason(run->results));
	}
}

static const char *
read_output(struct arena *arena, const char *path)
{
	struct buffer text = {0};
	const char *printed, *hidden;
	FILE *file;

	file_read_end(&text, path, OUTPUT_MAX);
	printed = words_take(arena, &text);
	hidden = variables_hide(arena, printed);
	if (strcmp(hidden, printed) != 0 && (file = fopen(path, "we")) != NULL) {
		fputs(hidden, file);
		fclose(file);
	}
	return printed;
}

/* Screens indent whatever a node has printed, so only eddy begins a line in this way. */
static void
take_warnings(struct record *record, struct arena *arena)
{
	for (const char *at = arena_printf(arena, "\n%s", record->output); (at = strstr(at, WARNING)) != NULL;) {
		size_t length = strcspn(at += strlen(WARNING), "\n");

		length -= at[length - 1] == '.';
		ranks_insert(&record->findings,
		    (struct ranked){
			.title = arena_copy(arena, at, length), .severity = SEVERITY_NOTE, .is_warning = true});
	}
}

/* If the job's time limit has only ended the shrinking of a failure, the verdict stands. */
struct record
record_of_job(struct arena *arena, const struct job *job, const char *store)
{
	const char *run = arena_printf(arena, "%s/latest", store);
	struct record record = {.status = job->status, .results = value_file_map(arena, run, "results.edn")};

	pool_check_job(job);
	if (job->timed_out && record.results != NULL && verdict_of(record.results) == VERDICT_INVALID) {
		record.status = verdict_exit_status(VERDICT_INVALID);
	} else if (job->timed_out) {
		record.timed_out = true;
		record.results = NULL;
	} else {
		record.crash = value_file_map(arena, run, STORE_CRASH);
		record.summary = value_file_map(arena, store, RECORD_SUMMARY);
	}
	record.output = read_output(arena, job->output);
	take_findings(
	    &record, arena, evidence_text(value_get(value_file_map(arena, run, EXPLANATION_FILE), "finding"), "rule"));
	take_warnings(&record, arena);
	return record;
}

bool
record_is_unknown(const struct record *record)
{
	return record->status == verdict_exit_status(VERDICT_UNKNOWN);
}

bool
record_crash_is(const struct record *record, const char *key)
{
	return value_equal(evidence_field(record->crash, key), &value_true);
}

void
record_free(struct record *record)
{
	arena_free(&record->arena);
	buffer_free(&record->report);
	buffer_free(&record->explanation);
	*record = (struct record){0};
}

bool
record_warns_of(const struct ranked *finding)
{
	return !finding->is_violation || finding->severity != SEVERITY_NOTE;
}

const char *
record_warnings(struct arena *arena, const struct ranked_list *list)
{
	const char *lines = NULL;

	for (const struct ranked *finding = list->items; finding < list->items + list->count; finding++)
		if (record_warns_of(finding))
			lines = words_join(arena, lines, "\n", arena_printf(arena, "Warning: %s.", finding->title));
	return lines;
}

const char *
record_warnings_of(struct arena *arena, const struct value *results)
{
	struct record record = {.results = results};

	take_findings(&record, arena, NULL);
	return record_warnings(arena, &record.findings);
}
