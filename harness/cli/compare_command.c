/* One run gets the table. Of several, each gets a line, and the fields that really differ. */
#include "compare_command.h"

#include <errno.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/options/flag_parser.h"
#include "harness/os/status_line.h"
#include "harness/report/maelstrom_report.h"
#include "harness/report/side_by_side.h"
#include "harness/report/summary.h"
#include "harness/scenario/stored_test.h"
#include "harness/screen/next_command.h"

enum { AGREED = 0, DISAGREED = 1, NOT_COMPARED = 2 }; /* exit statuses */

static const char usage[] = "usage: eddy compare [--store DIR] [-v] [RUN...]\n"
			    "Compares the results of `maelstrom test` with eddy's results for the same history.\n"
			    "  RUN            a folder that Maelstrom has stored (default: its newest run)\n"
			    "  --store DIR    the folder with all runs (default store)\n"
			    "  -v, --verbose  print the table of every run, and all differences in full\n"
			    "Exit status: 0 if they agree, 1 if not, 2 if Maelstrom has no results.\n";

struct arguments {
	const char *store;
	bool verbose, has_several;
};

static const struct flag own_flags[] = {
    {FLAG_TEXT("store", offsetof(struct arguments, store))},
    {FLAG_SWITCH("verbose", offsetof(struct arguments, verbose)), .letter = 'v'},
    {FLAG_HELP},
    {0},
};

/* ---- one run ----------------------------------------------------------------------------- */

/* A pipe gets one line, however long it is. */
static void
print_line(struct maelstrom_run *m, enum screen_mood mood, const char *word, const char *reason)
{
	const char *rest = arena_printf(&m->run.history.arena, " (%s)", reason);

	if (isatty(STDOUT_FILENO) == 1) {
		screen_print_verdict(m->folder, mood, word, rest, stdout);
		return;
	}
	printf("%s: %s", m->folder, word);
	screen_print_plain(stdout, rest, strlen(rest));
	putchar('\n');
}

static const char *
verdict_words(struct maelstrom_run *m)
{
	const enum verdict theirs = verdict_of(m->theirs), ours = verdict_of(m->ours);
	const char *own = maelstrom_report_own_verdict(m);
	struct arena *arena = &m->run.history.arena;

	if (m->theirs == NULL)
		return words_join(arena,
		    arena_printf(arena, "%s%s", verdict_name(ours), *own != '\0' ? own : " for eddy"), "; ",
		    m->run.history.unfinished);
	if (theirs == ours)
		return arena_printf(arena, "%s for both", verdict_name(ours));
	return arena_printf(arena, "%s for Maelstrom%s, %s for eddy", verdict_name(theirs),
	    value_is_keyword(value_get(value_get(m->theirs, "perf"), "valid?"), "unknown")
		? ", which could not draw its plots"
		: "",
	    verdict_name(ours));
}

static void
print_outcome(struct maelstrom_run *m, const struct comparison *c)
{
	const struct value *workload = value_get(m->ours, "workload");
	const char *more = evidence_text(value_get(workload, CHECK_OVERLOOKED), "but"), *verdicts = verdict_words(m);

	if (m->theirs == NULL)
		print_line(m, SCREEN_DOUBTFUL, "NO RESULTS", verdicts);
	else if (c->disagrees)
		print_line(m, SCREEN_BAD, "DISAGREE", verdicts);
	else if (verdict_of(value_get(m->theirs, "workload")) != verdict_of(workload) ||
		 (c->gave_up != NULL && c->further_cycles == NULL))
		print_line(m, SCREEN_DOUBTFUL, "MAELSTROM GAVE UP",
		    c->gave_up != NULL ? words_join(&m->run.history.arena, verdicts, "; ", c->gave_up) : verdicts);
	else if (c->further_cycles != NULL)
		print_line(m, SCREEN_DOUBTFUL, "EDDY FINDS MORE",
		    words_join(&m->run.history.arena, verdicts, "; Elle has not confirmed ", c->further_cycles));
	else if (c->worst == DIFFERENCE_REAL)
		print_line(m, SCREEN_DOUBTFUL, "AGREE, BUT FIELDS DIFFER", verdicts);
	else if (*more == '\0')
		print_line(m, SCREEN_GOOD, "AGREE", verdicts);
	else
		print_line(m, SCREEN_DOUBTFUL, "AGREE, AND EDDY FINDS MORE",
		    verdict_of(m->theirs) == VERDICT_VALID
			? results_overlooked(&m->run.history.arena, m->ours)
			: words_join(&m->run.history.arena, verdicts, "; also, ", more));
}

static void
print_fields(const struct comparison *c, bool has_table, bool verbose)
{
	struct buffer text = {0};

	if (has_table) {
		buffer_append_char(&text, '\n');
		side_by_side_table(&text, c);
		buffer_printf(&text, "\n%zu of %zu fields are the same.\n", c->field_count - c->count, c->field_count);
		if (c->net_caveat != NULL)
			buffer_printf(
			    &text, "In :net, only the sums and ratios were checked, since %s.\n", c->net_caveat);
	}
	if (has_table || c->worst == DIFFERENCE_REAL)
		side_by_side_differences(&text, c, verbose);
	fputs(buffer_string(&text), stdout);
	buffer_free(&text);
}

static void
print_pass(struct maelstrom_run *m)
{
	struct summary summary = summary_of_history(&m->run.history, m->ours, m->run.workload, &m->options.test.check);
	struct arena *arena = &m->run.history.arena;

	summary.subject = summary_subject(arena, &m->options.test);
	summary.next = maelstrom_report_after_pass(arena, m, m->ours);
	putchar('\n');
	summary_print(&summary);
}

/* A terminal also learns what a pass has shown, or where to go on. */
static void
print_end(struct maelstrom_run *m, bool is_for_people, bool agrees)
{
	struct screen screen = {0};

	if (is_for_people && agrees && m->run.verdict == VERDICT_VALID) {
		print_pass(m);
		return;
	}
	results_print_warnings(m->ours, "warning: ", "\n", stdout);
	if (!is_for_people || m->run.verdict == VERDICT_VALID)
		return;
	screen_add(&screen, SCREEN_NEXT, next_command(&m->run.history.arena, "why", m->folder, "what happened"));
	putchar('\n');
	screen_print(&screen, stdout);
	screen_free(&screen);
}

static int
compare_run(struct maelstrom_run *m, const struct arguments *a)
{
	const struct value *warnings = m->run.history.warnings;
	const bool has_table = !a->has_several || a->verbose;
	struct comparison c = m->theirs != NULL ? comparison_of(m) : (struct comparison){0};
	const int status = m->theirs == NULL ? NOT_COMPARED : c.disagrees ? DISAGREED : AGREED;

	print_outcome(m, &c);
	if (m->theirs != NULL)
		print_fields(&c, has_table, a->verbose);
	fflush(stdout);
	for (size_t i = 0; i < evidence_length(warnings); i++)
		fprintf(stderr, "eddy: %s: warning: %s\n", m->folder, warnings->items[i]->text);
	if (has_table)
		print_end(m, !a->verbose && isatty(STDOUT_FILENO) == 1, status == AGREED);
	comparison_free(&c);
	return status;
}

/* ---- finding runs ------------------------------------------------------------------------ */

/* A store stands for the newest of Maelstrom's runs in it. Returns NULL after a message. */
static const char *
find_run(struct arena *arena, const char *folder)
{
	const char *found = NULL, *latest = arena_printf(arena, "%s/latest", folder);
	glob_t runs;

	if (maelstrom_run_is_in(folder))
		return folder;
	index_find_runs(folder, &runs);
	for (size_t i = 0; i < runs.gl_pathc && found == NULL; i++)
		if (maelstrom_run_is_in(runs.gl_pathv[i]))
			found = arena_printf(arena, "%s", runs.gl_pathv[i]);
	globfree(&runs);
	if (found != NULL || maelstrom_run_is_in(latest))
		return found != NULL ? found : latest;
	fprintf(stderr, "eddy compare: %s: %s. Give the folder of a run that `maelstrom test` has stored\n", folder,
	    access(folder, R_OK) == -1 ? strerror(errno) : "it has no run of the real Maelstrom");
	return NULL;
}

static int
compare_folder(const char *folder, const struct arguments *a)
{
	struct arena arena = {0};
	struct buffer error = {0};
	struct maelstrom_run m = {0};
	const char *run = find_run(&arena, folder);
	int status = EXIT_ARGUMENTS;

	status_set(STATUS_RUN, "checking %s", folder);
	status_tick_while_computing(true);
	if (run != NULL && maelstrom_run_read(&m, run, NULL, &error))
		maelstrom_run_judge(&m);
	status_tick_while_computing(false);
	status_clear(STATUS_RUN);
	if (m.ours != NULL)
		status = compare_run(&m, a);
	else if (run != NULL)
		fprintf(stderr, "eddy compare: %s\n", buffer_string(&error));
	maelstrom_run_free(&m);
	buffer_free(&error);
	arena_free(&arena);
	return status;
}

int
compare_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = own_flags};
	struct arguments a = {.store = STORED_TEST_DEFAULT};
	int status, worst = AGREED;
	char **words = command_flags_parse(&syntax, &a, argc, argv, &status);

	if (words == NULL)
		return status;
	if (*words == NULL)
		return compare_folder(a.store, &a);
	for (a.has_several = words[1] != NULL; *words != NULL; words++) {
		status = compare_folder(*words, &a);
		if (status == EXIT_ARGUMENTS || worst == AGREED || (status == DISAGREED && worst == NOT_COMPARED))
			worst = status;
	}
	return worst;
}
