/*
 * Judges histories and prints the answers: for people on a terminal, and otherwise as the map that
 * results.edn has. Several histories get one line each.
 */
#include "check_command.h"

#include <dirent.h>
#include <err.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "check_doubts.h"
#include "check_isolation.h"
#include "check_review.h"
#include "check_screen.h"
#include "check_stored.h"
#include "check_words.h"
#include "harness/check/results.h"
#include "harness/exit.h"
#include "harness/explain/finding.h"
#include "harness/os/status_line.h"
#include "harness/report/page.h"
#include "harness/run/child/in_child.h"
#include "harness/run/store/output_file.h"
#include "harness/run/workload/workload.h"
#include "memory.h"

#define MIB_BITS 20

/* ---- answers ---------------------------------------------------------------------------- */

static enum check_answer
answer_of(const struct options *options)
{
	if (options->answer != ANSWER_USUAL)
		return options->answer;
	if (options->histories[1] != NULL || options->test.quiet)
		return ANSWER_LINE;
	return isatty(STDOUT_FILENO) ? ANSWER_WORDS : ANSWER_EDN;
}

/* With several histories, the map also says which one it is about. */
static const struct value *
named(struct arena *arena, const struct options *options, const char *path, const struct value *results)
{
	struct value *map;

	if (options->histories[1] == NULL)
		return results;
	map = value_collection(arena, VALUE_MAP);
	value_put_keyword(arena, map, "eddy/file", value_string(arena, path));
	for (size_t i = 0; i < results->count; i++)
		value_push(arena, map, results->items[i]);
	return map;
}

static void
answer(struct arena *arena, const struct options *options, const char *path, const struct judgement *judgement,
    const struct check_run *run, const char *page)
{
	const struct value *results = judgement->results;
	struct buffer text = {0}, warnings = {0};

	if (run->flags != NULL)
		results = check_with(arena, results, "eddy/flags", value_string(arena, run->flags));
	switch (answer_of(options)) {
	case ANSWER_WORDS:
		check_screen(path, judgement, run, page);
		break;
	case ANSWER_LINE:
		check_line(&text, path, results);
		check_warnings(&warnings, arena_printf(arena, "eddy: %s: ", path), results);
		break;
	case ANSWER_JSON:
		json_write(&text, named(arena, options, path, results));
		buffer_append_char(&text, '\n');
		break;
	default:
		edn_write_pretty(&text, named(arena, options, path, results));
		buffer_append_char(&text, '\n');
	}
	fputs(buffer_string(&warnings), stderr);
	fwrite(buffer_string(&text), 1, text.length, stdout);
	fflush(stdout);
	buffer_free(&text);
	buffer_free(&warnings);
}

/* ---- one history after the other -------------------------------------------------------- */

struct job {
	const struct options *options;
	const char *path;
	int number;              /* among the histories, from 1 */
	check_judged_fn *judged; /* may be NULL */
	void *arg;
};

/* The limit that this process has inherited, in MiB. */
static int64_t
inherited_mib(int resource)
{
	struct rlimit limit;

	return getrlimit(resource, &limit) == -1 || limit.rlim_cur == RLIM_INFINITY
		   ? INT64_MAX
		   : (int64_t)(limit.rlim_cur >> MIB_BITS);
}

static void
limit_memory(int64_t mib)
{
	struct rlimit limit;

	if (MEMORY_WATCHED || mib > INT64_MAX >> MIB_BITS || mib >= inherited_mib(RLIMIT_AS) ||
	    getrlimit(RLIMIT_AS, &limit) == -1)
		return;
	limit.rlim_cur = (rlim_t)mib << MIB_BITS;
	setrlimit(RLIMIT_AS, &limit);
}

/* The user's flags for the checkers have joined those of the run. */
static struct judgement
judge_maelstrom_run(struct maelstrom_run *m, const struct options *options)
{
	const struct workload *workload = m->run.workload;
	struct history *history = &m->run.history;

	m->options.test.check = options->test.check;
	maelstrom_run_judge(m);
	for (size_t i = 0; i < evidence_length(history->warnings); i++)
		facts_warn(&m->our_facts, history->warnings->items[i]->text);
	return (struct judgement){.facts = m->our_facts,
	    .judging = m->our_judging,
	    .name = workload->name,
	    .histories = &workload->checker.histories,
	    .history = history,
	    .is_workload = true};
}

/* Returns the path of the page, or NULL if there is none. It does not replace that of one of eddy's runs. */
static const char *
write_page(struct arena *arena, const struct job *job, const struct judgement *judgement, const struct check_run *run)
{
	const char *folder = job->options->test.check.directory, *name = "report.html";
	struct buffer error = {0};
	bool is_written;
	FILE *out;

	if (folder == NULL || verdict_of(judgement->results) != VERDICT_INVALID)
		return NULL;
	if (job->options->histories[1] != NULL || check_run_is_own(folder))
		name = arena_printf(arena, "report-%d.html", job->number);
	if ((out = output_open(folder, name)) != NULL)
		check_page(job->path, judgement, run, check_isolation(arena, judgement, &run->options).words, out);
	if (!(is_written = output_close(out, folder, name, &error)))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	return is_written ? arena_printf(arena, "%s/%s", folder, name) : NULL;
}

static int
judge_history(const struct check_run *run, const struct job *job)
{
	struct arena *arena = &run->history->arena;
	struct judgement judgement;
	const char *page;

	status_set(STATUS_RUN, "checking %s", job->path);
	if (check_run_is_judged_whole(run))
		judgement = judge_maelstrom_run(run->maelstrom, &run->options);
	else if (!check_stored(&judgement, run, job->options))
		judgement = check_with_doubts(arena, run->history, &run->options);
	check_review(arena, &judgement, job->options, run);
	page = write_page(arena, job, &judgement, run);
	status_clear(STATUS_RUN);
	answer(arena, job->options, job->path, &judgement, run, page);
	if (job->judged != NULL)
		job->judged(job->arg, job->path, &judgement, run);
	return verdict_exit_status(verdict_of(judgement.results));
}

/* Judges one history, in a process of its own. Returns the exit status. */
static int
judge_file(void *arg)
{
	const struct job *job = arg;
	struct check_run run;
	struct buffer error = {0};
	int status = EXIT_ARGUMENTS;
	bool loaded;

	limit_memory(job->options->memory_mib);
	status_set(STATUS_RUN, "reading %s", job->path);
	status_tick_while_computing(true);
	loaded = check_run_read(&run, job->path, job->options, &error);
	status_clear(STATUS_RUN);
	if (loaded)
		status = judge_history(&run, job);
	else
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	buffer_free(&error);
	check_run_free(&run);
	return status;
}

int
check_file(const struct options *options, const char *path, check_judged_fn *judged, void *arg)
{
	return judge_file(&(struct job){options, path, 1, judged, arg});
}

/* Names the lowest of all limits on memory, since that is the one that was reached. */
static const char *
memory_limit(struct arena *arena, const struct options *options)
{
	const struct {
		int64_t mib;
		const char *name;
	} limits[] = {
	    {options->memory_mib, "see --memory-limit"},
	    {inherited_mib(RLIMIT_AS), "the limit of ulimit -v"},
	    {inherited_mib(RLIMIT_DATA), "the limit of ulimit -d"},
	    {(int64_t)sysconf(_SC_PHYS_PAGES) * sysconf(_SC_PAGESIZE) >> MIB_BITS, "all that this machine has"},
	};
	size_t lowest = 0;

	for (size_t i = 1; i < sizeof(limits) / sizeof(limits[0]); i++)
		if (limits[i].mib > 0 && limits[i].mib <= limits[lowest].mib)
			lowest = i;
	return arena_printf(
	    arena, "it takes more than %lld MiB of memory (%s)", (long long)limits[lowest].mib, limits[lowest].name);
}

static void
tell_crash(const struct options *options, const char *path, int status)
{
	struct history none = {0};
	struct judgement judgement;
	const char *why;

	if (status == MEMORY_EXHAUSTED)
		why = memory_limit(&none.arena, options);
	else if (status == 128 + SIGKILL)
		why = "eddy was killed, most likely because the machine or its container has less memory than "
		      "--memory-limit allows";
	else
		why = arena_printf(&none.arena, "eddy crashed with status %d", status);
	judgement = check_unjudged(&none.arena, &none, why);
	judgement.results = results_write(&judgement.judging, &judgement.facts);
	answer(&none.arena, options, path, &judgement, &(struct check_run){0}, NULL);
	history_free(&none);
}

static bool
is_numbered_page(const char *name)
{
	const size_t start = strlen("report-");

	return strncmp(name, "report-", start) == 0 &&
	       strcmp(name + start + strspn(name + start, "0123456789"), ".html") == 0;
}

/* Removes the pages of earlier checks, since only an invalid history replaces one. The page of a run stays. */
static void
remove_pages(const char *folder)
{
	struct arena arena = {0};
	DIR *entries = opendir(folder);

	for (const struct dirent *entry; entries != NULL && (entry = readdir(entries)) != NULL;) {
		const char *path = arena_printf(&arena, "%s/%s", folder, entry->d_name);
		const bool has_name = is_numbered_page(entry->d_name) ||
				      (strcmp(entry->d_name, "report.html") == 0 && !check_run_is_own(folder));

		if (has_name && page_is_in(path) && unlink(path) == -1)
			warn("%s", path);
	}
	if (entries != NULL)
		closedir(entries);
	arena_free(&arena);
}

int
check_command(const struct options *options)
{
	int worst = verdict_exit_status(VERDICT_VALID);
	struct buffer error = {0};
	bool complete = true;

	if (options->test.check.directory != NULL && !output_folder(options->test.check.directory, &error))
		fprintf(stderr, "eddy: %s\n", buffer_string(&error));
	else if (options->test.check.directory != NULL)
		remove_pages(options->test.check.directory);
	buffer_free(&error);
	for (const char *const *path = options->histories; *path != NULL; path++) {
		struct job job = {.options = options, .path = *path, .number = (int)(path - options->histories) + 1};
		int status = in_child_run(judge_file, &job, false);

		status_clear(STATUS_RUN);
		if (status == EXIT_ARGUMENTS) {
			complete = false;
			continue;
		}
		if (status > verdict_exit_status(VERDICT_UNKNOWN)) {
			tell_crash(options, *path, status);
			status = verdict_exit_status(VERDICT_UNKNOWN);
		}
		if (worst != verdict_exit_status(VERDICT_INVALID) && status != verdict_exit_status(VERDICT_VALID))
			worst = status;
	}
	return complete ? worst : EXIT_ARGUMENTS;
}
