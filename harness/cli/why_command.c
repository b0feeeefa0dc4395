/* Reads the run that the arguments name, and prints its explanation. */
#include "why_command.h"

#include <sys/stat.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "check_command.h"
#include "check_run.h"
#include "harness/cli/sim/real_run.h"
#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/words.h"
#include "harness/options/flag_parser.h"
#include "harness/options/options.h"
#include "harness/os/file_read.h"
#include "harness/report/maelstrom_report.h"
#include "harness/report/stored_run.h"
#include "harness/run/store/store.h"
#include "harness/scenario/stored_test.h"
#include "harness/screen/closing.h"
#include "harness/screen/next_command.h"
#include "harness/source/source.h"
#include "harness/value/value_file.h"
#include "why_costs.h"
#include "why_rows.h"

#define ROWS_NAMED 30

static const char usage[] =
    "usage: eddy why [--store DIR] [-w WORKLOAD] [--transcript] [--zipkin FILE] [RUN] [VALUE]\n"
    "       eddy why [--store DIR] --code [RUN] [ROW]\n"
    "Explains why a run is invalid, or where the messages and the time of a valid one go. Given a value, an id or a "
    "key,\n"
    "it shows what happened to it.\n"
    "  RUN            the folder of a run (default: the last failure, or a newer run in the store)\n"
    "  VALUE          as in history.edn: 17, or \"k\" for text\n"
    "  ROW            the number of a row on the screen\n"
    "  --store DIR    the folder with all runs (default store)\n"
    "  --transcript   print all rows of the run, even if it is valid\n"
    "  --code         print the functions that the nodes ran for ROW, or else for all rows\n"
    "  --zipkin FILE  write the run's requests as traces, for Zipkin or Jaeger\n"
    "  -w WORKLOAD    the run's workload, if the folder's name does not show it\n";

struct request {
	const char *store, *run, *value, *zipkin;
	bool transcript, code;
	bool is_whole;        /* it gets all rows, as with --transcript, but no replay */
	int64_t row;          /* of --code; 0: all */
	const char *workload; /* or a model; NULL: as the folder is called */
};

static int
bad(const char *what, const char *which)
{
	fprintf(stderr, "eddy why: %s%s\n", what, which);
	return EXIT_ARGUMENTS;
}

/* Values are given as in history.edn; a word that is none stands for text. */
static const struct value *
read_value(struct arena *arena, const char *text)
{
	const char *at = text, *end = text + strlen(text), *why = NULL;
	const struct value *value = edn_read(arena, &at, end, &why);

	return value != NULL && at == end && value->type != VALUE_SYMBOL ? value : value_string(arena, text);
}

/* A number may also be the name of a key, which is text. */
static bool
find(struct finding *finding, const struct stored_run *run, const char *text)
{
	const struct evidence evidence = stored_run_evidence(run);

	if (text == NULL && run->maelstrom != NULL)
		return maelstrom_report_find(finding, run->maelstrom);
	if (text == NULL)
		return finding_of_run(finding, &evidence);
	return finding_of_subject(finding, read_value(finding->arena, text)) ||
	       finding_of_subject(finding, value_string(finding->arena, text));
}

static bool
is_latest(struct arena *arena, const char *directory)
{
	struct stat run, latest;

	return stat(directory, &run) == 0 && stat(arena_printf(arena, "%s/../../latest", directory), &latest) == 0 &&
	       run.st_dev == latest.st_dev && run.st_ino == latest.st_ino;
}

/* The saved commands name the store's latest run and its scenario, which a later run may have replaced. */
static void
name_own_run(struct screen *screen, struct arena *arena, const char *directory)
{
	const char *scenario = arena_printf(arena, "%s/" STORED_SCENARIO, directory);
	struct buffer replay = {0};

	if (screen_has(screen, SCREEN_DEBUG)) {
		screen_remove(screen, SCREEN_DEBUG);
		screen_add(screen, SCREEN_DEBUG, next_command(arena, "debug", directory, NULL));
	}
	if (file_is_regular(scenario)) {
		options_scenario_command(scenario, NULL, &replay);
		buffer_append_string(&replay, " --transcript");
		screen_remove(screen, SCREEN_REPLAY);
		screen_remove(screen, SCREEN_SHRINK);
		screen_add(screen, SCREEN_REPLAY, words_take(arena, &replay));
	}
}

/* A screen without EXPLANATION_FILE beside it is of an earlier release, and has no transcript. */
static bool
load_saved(struct screen *screen, const char *directory)
{
	struct arena arena = {0};
	const bool is_saved = access(arena_printf(&arena, "%s/" EXPLANATION_FILE, directory), F_OK) == 0 &&
			      screen_load(screen, directory);

	if (is_saved && !is_latest(&arena, directory))
		name_own_run(screen, &arena, directory);
	arena_free(&arena);
	return is_saved;
}

/* Only the saved screen knows of crashes, claims and the test's flags. So it gives all lines but the rows. */
static void
merge_saved(struct screen *screen, const char *directory)
{
	struct screen saved = {0};

	if (load_saved(&saved, directory))
		for (enum screen_kind kind = 0; kind < SCREEN_KINDS; kind++)
			screen_remove(kind == SCREEN_EXTENT || screen_is_row(kind) ? &saved : screen, kind);
	screen_add_all(screen, &saved);
	screen_free(&saved);
}

/* The saved screen of a run in real time has no lines of code. A simulation may have. */
static void
propose_simulation(struct screen *screen, const char *directory)
{
	struct arena arena = {0};
	struct buffer error = {0};
	struct real_run real;

	if (real_run_read(&real, &arena, directory, &error) && real.bin != NULL)
		screen_add(screen, SCREEN_NEXT, next_command_simulate(&arena, directory, real.bin));
	buffer_free(&error);
	arena_free(&arena);
}

/* A valid run has a screen if it misses a bound. */
static struct screen_verdict
stored_verdict(struct arena *arena, const char *directory, const struct value *results)
{
	const struct value *crash = value_file_map(arena, directory, STORE_CRASH);

	if (value_get(crash, STORE_UNDECIDED) != NULL || value_get(crash, "spins") != NULL)
		return (struct screen_verdict){directory, SCREEN_DOUBTFUL, "UNKNOWN", ""};
	if (crash != NULL)
		return (struct screen_verdict){directory, SCREEN_BAD, "CRASHED", ""};
	if (results == NULL)
		results = value_file_map(arena, directory, "results.edn");
	if (results != NULL && verdict_of(results) == VERDICT_INVALID)
		return (struct screen_verdict){directory, SCREEN_BAD, "INVALID", ""};
	return (struct screen_verdict){directory, SCREEN_DOUBTFUL,
	    results != NULL && verdict_of(results) == VERDICT_VALID ? "VALID" : "UNKNOWN", ""};
}

static const struct value *
deciding_results(const struct stored_run *run)
{
	return run->maelstrom != NULL ? run->maelstrom->ours : run->results;
}

/* Prints the screen of a run's own failure, and ends with its finding. NULL: the run has not been read. */
static void
print_failure(const struct screen *screen, const char *directory, const struct stored_run *run)
{
	struct arena arena = {0};
	struct screen_verdict verdict = stored_verdict(&arena, directory, run != NULL ? deciding_results(run) : NULL);

	if (run != NULL && run->maelstrom != NULL)
		verdict.rest = maelstrom_report_own_verdict(run->maelstrom);
	closing_set_verdict(&verdict);
	closing_show(screen);
	if (screen_has(screen, SCREEN_DEBUG) && !screen_has(screen, SCREEN_NEXT))
		closing_set_finding(NULL, next_command(&arena, "debug", directory, "a debugger there"));
	else if (!closing_has_next() && screen_has(screen, SCREEN_EXTENT))
		closing_set_finding(NULL, next_command(&arena, "why --transcript", directory, "all rows"));
	arena_free(&arena);
}

static int
tell(const struct stored_run *run, const char *directory, const struct request *request)
{
	const bool is_valid = verdict_of(run->results) == VERDICT_VALID, is_general = request->value == NULL;
	struct screen screen = {0};
	struct explanation e;
	bool told;

	explanation_begin(&e, &run->history, &run->trace);
	e.is_whole = request->transcript || request->is_whole;
	if (run->maelstrom != NULL)
		maelstrom_report_add_caveats(&screen, run->maelstrom);
	if (!(told = find(&e.finding, run, request->value)) && is_general && e.is_whole) {
		why_rows_mark(&e, directory);
		told = true;
	}
	if (told) {
		explanation_finish(&e);
		source_attach(&e, request->transcript ? why_rows_watch(&e, run, directory,
							    (const char *const[]){"--transcript", request->value, NULL})
						      : run->source);
		screen_add_explanation(&screen, &e, is_general && !is_valid ? run->workload : NULL);
		screen_add(&screen, SCREEN_CAUSE, is_general ? run->cause : NULL);
		if (is_general)
			merge_saved(&screen, directory);
		else
			screen_remove(&screen, SCREEN_SOURCE);
		if (run->maelstrom != NULL && !is_valid)
			maelstrom_report_add_next(&screen, run->maelstrom);
	}
	if (!told && is_general && is_valid)
		why_add_costs(&screen, &e, run, directory);
	if (is_general && screen_has(&screen, SCREEN_TITLE))
		print_failure(&screen, directory, run);
	else
		screen_print(&screen, stdout);
	if (!told && !is_general) {
		printf("%s: nothing to tell about %s. No operation has it in its value.\n", directory, request->value);
	} else if (!told) {
		const char *crash = evidence_text(value_file_map(&e.arena, directory, STORE_CRASH), "how");

		fputs(screen_has(&screen, SCREEN_COST) ? "\n" : "", stdout);
		results_print_warnings(run->results, "warning: ", "\n", stdout);
		if (is_valid)
			printf("%s: the run is valid. Name a value or a key to see what happened to it: %s VALUE\n",
			    directory, next_command(&e.arena, "why", directory, NULL));
		else
			printf("%s: %s\n", directory,
			    *crash != '\0' ? crash : "results.edn names nothing that could be explained");
	}
	screen_free(&screen);
	explanation_free(&e);
	return told || (is_general && is_valid) ? 0 : 1;
}

/* Returns the code of a row in a map of source.json, or NULL. */
static const char *
listing_of(const struct value *source, int64_t row)
{
	const struct value *rows = value_get(source, "rows");

	for (size_t i = 0; i < evidence_length(rows); i++)
		if (evidence_number(evidence_item(rows, i), "row") == row)
			return evidence_text(evidence_item(rows, i), "listing");
	return NULL;
}

static void
refuse_row(const struct value *source, int64_t row)
{
	const struct value *rows = value_get(source, "rows");
	struct buffer known = {0};

	for (size_t i = 0; i < evidence_length(rows) && i < ROWS_NAMED; i++)
		buffer_printf(&known, "%s%" PRId64,
		    i > 0 ? ", " : "Rows with code: ", evidence_number(evidence_item(rows, i), "row"));
	fprintf(stderr, "eddy why: no code is stored for row %" PRId64 ". %s%s\n", row,
	    known.length > 0 ? buffer_string(&known) : "Without a row, --code prints all functions",
	    evidence_length(rows) > ROWS_NAMED ? ", ..." : "");
	buffer_free(&known);
}

/* The row 0 stands for all. */
static int
tell_code(const struct stored_run *run, const char *directory, int64_t row)
{
	const char *code = evidence_text(run->source, "code");
	struct screen screen = {0};
	struct explanation e = {0};

	if (*code == '\0') {
		fprintf(stderr,
		    "eddy why: %s has no source lines. They are stored only when a simulation's screen shows code\n",
		    directory);
		return 1;
	}
	if (row != 0 && (code = listing_of(run->source, row)) == NULL &&
	    (code = listing_of(why_rows_watch_one(&e, run, directory, (size_t)row), row)) == NULL) {
		refuse_row(run->source, row);
		explanation_free(&e);
		return 1;
	}
	screen_add(&screen, SCREEN_SOURCE, code);
	screen_print(&screen, stdout);
	screen_free(&screen);
	explanation_free(&e);
	return 0;
}

static bool
is_of_jepsen(const char *directory)
{
	return file_is_folder(directory) && !check_run_is_own(directory) && !maelstrom_run_is_in(directory);
}

/* A run of Jepsen has only a history, so `eddy check` tells all that is known of it. */
static int
tell_as_check(const char *directory, const char *workload)
{
	struct arena arena = {0};
	struct shell_words line = {.arena = &arena};
	struct buffer error = {0};
	struct options options;
	int status;

	if (workload != NULL)
		shell_words_add_flag(&line, "-w", workload);
	shell_words_add(&line, directory);
	if (options_parse(&options, COMMAND_CHECK, line.count, line.items, &error) == PARSE_OK) {
		options.answer = ANSWER_WORDS;
		status = check_command(&options);
		status = status <= verdict_exit_status(VERDICT_UNKNOWN) ? 0 : status; /* any verdict is an answer */
	} else {
		status = bad(buffer_string(&error), "");
	}
	options_free(&options);
	buffer_free(&error);
	arena_free(&arena);
	return status;
}

static const struct flag own_flags[] = {
    {FLAG_TEXT("store", offsetof(struct request, store))},
    {FLAG_TEXT("workload", offsetof(struct request, workload)), .letter = 'w'},
    {FLAG_SWITCH("transcript", offsetof(struct request, transcript))},
    {FLAG_SWITCH("code", offsetof(struct request, code))},
    {FLAG_TEXT("zipkin", offsetof(struct request, zipkin))},
    {FLAG_HELP},
    {0},
};

/* The first argument is a run if there is such a folder. The number of a row may come before it. */
static int
take_arguments(struct request *request, char *const words[])
{
	if (*words != NULL && file_is_folder(*words))
		request->run = *words++;
	if (*words != NULL && request->code && (request->row = strtonum(*words, 1, INT32_MAX, NULL)) != 0)
		words++;
	if (*words != NULL && request->row != 0 && request->run == NULL && file_is_folder(*words))
		request->run = *words++;
	if (*words != NULL)
		request->value = *words++;
	if (request->code && (request->value != NULL || request->transcript))
		return bad("--code takes only the folder of a run and the number of a row, not ",
		    request->transcript ? "--transcript" : request->value);
	if (request->zipkin != NULL && (request->value != NULL || request->transcript || request->code))
		return bad("--zipkin takes only the folder of a run, not ", request->value != NULL ? request->value
									    : request->code        ? "--code"
												   : "--transcript");
	if (*words != NULL && request->run == NULL)
		return bad("there is no run folder called ", request->value);
	return *words != NULL ? bad("only one value at a time: ", *words) : 0;
}

int
why_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = own_flags};
	struct request request = {0};
	struct stored_run run = {0};
	struct screen saved = {0};
	struct buffer path = {0}, error = {0};
	const struct workload *workload = NULL;
	bool is_plain;
	int status;
	char **words = command_flags_parse(&syntax, &request, argc, argv, &status);

	if (words == NULL || (status = take_arguments(&request, words)) != 0)
		return status;
	if (request.run != NULL)
		buffer_append_string(&path, request.run);
	else if (request.value == NULL)
		buffer_append_string(&path, stored_test_meant(&run.history.arena, request.store));
	else
		buffer_printf(&path, "%s/latest",
		    request.store != NULL ? request.store : stored_test_default(&run.history.arena));
	is_plain = request.value == NULL && !request.transcript && !request.code && request.zipkin == NULL;
	request.is_whole = is_plain && why_rows_are_left_out(buffer_string(&path));
	if (is_plain && !request.is_whole && load_saved(&saved, buffer_string(&path))) {
		propose_simulation(&saved, buffer_string(&path));
		print_failure(&saved, buffer_string(&path), NULL);
	} else if (is_plain && is_of_jepsen(buffer_string(&path))) {
		status = tell_as_check(buffer_string(&path), request.workload);
	} else if (request.workload != NULL && (workload = stored_run_workload(request.workload)) == NULL) {
		status = bad("no such workload: ", request.workload);
	} else if (stored_run_read(&run, buffer_string(&path), workload, &error)) {
		if (run.trace.message_count == 0 && request.zipkin == NULL && run.maelstrom == NULL)
			fputs(
			    "eddy why: there is no messages.jsonl, so the explanation uses only the history\n", stderr);
		if (request.zipkin != NULL)
			status = why_export(&run, buffer_string(&path), request.zipkin);
		else if (request.code)
			status = tell_code(&run, buffer_string(&path), request.row);
		else
			status = tell(&run, buffer_string(&path), &request);
	} else {
		status =
		    bad(buffer_string(&error), file_is_folder(buffer_string(&path))
						   ? ""
						   : ": eddy test stores its runs, eddy sim does with --store DIR");
	}
	screen_free(&saved);
	stored_run_free(&run);
	buffer_free(&path);
	buffer_free(&error);
	return status;
}
