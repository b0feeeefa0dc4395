/* Finds runs as <store>/<workload>/<time>/, and reads what each one's test.json says. */
#include "store_index.h"

#include <errno.h>
#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/check/check.h"
#include "harness/explain/words.h"
#include "harness/maelstrom/maelstrom_run.h"
#include "harness/os/file_read.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/variables.h"
#include "harness/value/value_file.h"
#include "markup.h"
#include "record.h"
#include "stored_run.h"

#define LOG_HEAD    16384 /* bytes at the beginning of a jepsen.log, which have its command line */
#define RESULTS_MAX 65536 /* bytes of a results.edn that is read for its warnings */
#define ENDING_MAX  24    /* bytes at the end of a results.edn, which have only one verdict */

#define RUN  "/[0-9]*T*[0-9Z]" /* the zone is Z, or like +0100 */
#define RUNS "/*" RUN

static const char head[] =
    "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
    "content=\"width=device-width, initial-scale=1\"><link rel=\"icon\" href=\"data:,\">\n"
    "<style>:root{color-scheme:light dark}"
    "body{font:16px/1.5 system-ui,sans-serif;max-width:70rem;margin:0 auto;padding:0 "
    "1rem}div{overflow-x:auto}td:first-child{white-space:nowrap}"
    ".shrunk td:first-child{padding-left:1.5rem}td,th{text-align:left;"
    "padding:.15rem .8rem .15rem 0;vertical-align:top}.valid{color:#2878b8}.invalid{color:#d04050}.unknown{color:"
    "#c08000}</style>";

/* ---- test.json ----------------------------------------------------------------------- */

static void
put_text(struct arena *arena, struct value *map, const char *key, const char *text)
{
	value_put(arena, map, value_string(arena, key), text != NULL ? value_string(arena, text) : &value_nil);
}

void
index_entry_write(const struct recording *r, FILE *out)
{
	struct arena arena = {0};
	struct value *map = value_collection(&arena, VALUE_MAP);
	struct buffer json = {0};

	put_text(&arena, map, "workload", r->workload->name);
	put_text(&arena, map, "node", r->program);
	/* A simulation is repeated from STORED_REPLAY, but a real run from this command. */
	put_text(&arena, map, "command",
	    r->simulated && r->command != NULL ? variables_hide(&arena, r->command) : r->command);
	put_text(&arena, map, "verdict", verdict_name(recording_verdict(r)));
	put_text(&arena, map, "failure", r->explanation != NULL ? r->explanation->finding.title : NULL);
	if (r->explanation != NULL && r->explanation->failure != NULL)
		put_text(&arena, map, "signature", r->explanation->failure);
	if (results_overlooked(&arena, r->results) != NULL)
		put_text(&arena, map, "overlooked", results_overlooked(&arena, r->results));
	if (r->is_slow)
		value_put_string(&arena, map, STORED_SLOW_KEY, &value_true);
	if (r->seed != NULL)
		put_text(&arena, map, "seed", arena_printf(&arena, "%" PRIu64, *r->seed));
	if (r->original_seed != NULL)
		put_text(&arena, map, "original-seed", arena_printf(&arena, "%" PRIu64, *r->original_seed));
	if (recording_verdict(r) == VERDICT_VALID)
		put_text(&arena, map, "warnings", record_warnings_of(&arena, r->results));
	json_write(&json, map);
	fprintf(out, "%s\n", buffer_string(&json));
	buffer_free(&json);
	arena_free(&arena);
}

const struct value *
index_entry_read(struct arena *arena, const char *run)
{
	return value_file_map(arena, run, "test.json");
}

const char *
index_verdict(struct arena *arena, const char *run)
{
	const struct value *verdict = value_get(index_entry_read(arena, run), "verdict");

	for (enum verdict known = VERDICT_VALID; known <= VERDICT_INVALID; known++)
		if (value_is_string(verdict, verdict_name(known)))
			return verdict_name(known);
	return NULL;
}

/* ---- Maelstrom's runs ------------------------------------------------------------------- */

/* The verdict is the last entry of results.edn, which may be large. NULL: the run has none. */
static const char *
verdict_in_results(struct arena *arena, const char *run)
{
	static const char *const endings[] = {[VERDICT_VALID] = ":valid? true}",
	    [VERDICT_UNKNOWN] = ":valid? :unknown}",
	    [VERDICT_INVALID] = ":valid? false}"};
	struct buffer text = {0};
	const char *name = NULL;

	file_read_end(&text, arena_printf(arena, "%s/results.edn", run), ENDING_MAX);
	for (enum verdict verdict = VERDICT_VALID; verdict <= VERDICT_INVALID; verdict++)
		if (strstr(buffer_string(&text), endings[verdict]) != NULL)
			name = verdict_name(verdict);
	buffer_free(&text);
	return name;
}

static const char *
warnings_in_results(struct arena *arena, const char *run)
{
	struct buffer text = {0};
	const char *at, *error, *warnings = NULL;

	if (file_read(&text, arena_printf(arena, "%s/results.edn", run), RESULTS_MAX) && text.length < RESULTS_MAX) {
		at = buffer_string(&text);
		warnings = record_warnings_of(arena, edn_read(arena, &at, at + text.length, &error));
	}
	buffer_free(&text);
	return warnings;
}

/* Returns the word behind a flag in the command line with which a log begins, or NULL. */
static const char *
flag_in_log(struct arena *arena, const char *log, const char *flag)
{
	const char *at = strstr(log, arena_printf(arena, " %s ", flag));

	return at != NULL ? arena_copy(arena, at + strlen(flag) + 2, strcspn(at + strlen(flag) + 2, " \r\n")) : NULL;
}

/* Returns what the other files of a run have of its test.json. */
static struct value *
guess_entry(struct arena *arena, const char *run)
{
	struct value *map = value_collection(arena, VALUE_MAP);
	const char *verdict = verdict_in_results(arena, run), *program;
	struct buffer log = {0};

	file_read(&log, arena_printf(arena, "%s/jepsen.log", run), LOG_HEAD);
	if ((program = flag_in_log(arena, buffer_string(&log), "--node")) == NULL || maelstrom_run_is_in(run))
		program = flag_in_log(arena, buffer_string(&log), "--bin");
	put_text(arena, map, "node", program);
	put_text(arena, map, "seed", flag_in_log(arena, buffer_string(&log), "--seed"));
	put_text(arena, map, "verdict", verdict);
	if (verdict != NULL && strcmp(verdict, verdict_name(VERDICT_VALID)) == 0)
		put_text(arena, map, "warnings", warnings_in_results(arena, run));
	buffer_free(&log);
	return map;
}

/* ---- the list --------------------------------------------------------------------------- */

/* By the name of the folder, which is the time, from the newest to the oldest. */
static int
by_time(const void *a, const void *b)
{
	const char *one = strrchr(*(char *const *)a, '/'), *other = strrchr(*(char *const *)b, '/');

	return strcmp(other, one);
}

/* The patterns are relative to the store, and end with NULL. */
static void
find_runs(const char *store, const char *const *patterns, glob_t *runs)
{
	struct buffer pattern = {0};
	size_t length;

	for (const char *c = store; *c != '\0'; c++)
		buffer_printf(&pattern, "%s%c", strchr("*?[\\", *c) != NULL ? "\\" : "", *c);
	length = pattern.length;
	*runs = (glob_t){0};
	for (size_t i = 0; patterns[i] != NULL; i++) {
		pattern.length = length;
		buffer_append_string(&pattern, patterns[i]);
		glob(buffer_string(&pattern), GLOB_NOSORT | (i > 0 ? GLOB_APPEND : 0), NULL, runs);
	}
	if (runs->gl_pathc > 0)
		qsort(runs->gl_pathv, runs->gl_pathc, sizeof(*runs->gl_pathv), by_time);
	buffer_free(&pattern);
}

void
index_find_runs(const char *store, glob_t *runs)
{
	find_runs(store, (const char *const[]){RUNS, NULL}, runs);
}

/* A run of the list. All texts may be empty. */
struct listed {
	const char *path; /* relative to the folder that is listed */
	const char *workload, *node, *seed, *original_seed, *verdict, *outcome, *findings;
	bool is_shrunk, has_page;
	const struct listed *original;
};

static const char *
last_part(const char *path)
{
	return strchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
}

static struct listed
read_run(struct arena *arena, const char *directory, const char *path, bool is_served)
{
	struct arena scratch = {0};
	const struct value *entry = index_entry_read(&scratch, directory);
	struct listed run = {.path = path, .is_shrunk = strchr(path, '/') != strrchr(path, '/')};
	const char *parent = arena_copy(arena, directory, (size_t)(strrchr(directory, '/') - directory));
	const char *warnings, *seed;

	if (entry == NULL)
		entry = guess_entry(&scratch, directory);
	seed = value_get(entry, "seed") != NULL ? evidence_text(entry, "seed")
						: flag_in_log(&scratch, evidence_text(entry, "command"), "--seed");
	warnings = evidence_text(entry, value_get(entry, "overlooked") != NULL ? "overlooked" : "warnings");
	run.workload = last_part(parent);
	run.node = arena_printf(arena, "%s", last_part(evidence_text(entry, "node")));
	run.seed = arena_printf(arena, "%s", seed != NULL ? seed : "");
	run.original_seed = arena_printf(arena, "%s", evidence_text(entry, "original-seed"));
	run.outcome = run.verdict = arena_printf(arena, "%s", evidence_text(entry, "verdict"));
	run.findings = arena_printf(arena, "%s", *warnings != '\0' ? warnings : evidence_text(entry, "failure"));
	if (access(arena_printf(&scratch, "%s/" STORE_CRASH, directory), F_OK) == 0)
		run.outcome = value_get(value_file_map(&scratch, directory, STORE_CRASH), STORE_UNDECIDED) != NULL
				  ? "unknown"
				  : "crashed";
	else if (*run.verdict == '\0') /* a linked node may take eddy's process with it */
		run.outcome = "crashed, or not finished";
	else if (*warnings != '\0' && strcmp(run.verdict, verdict_name(VERDICT_VALID)) == 0)
		run.outcome = "valid, with warnings";
	if (access(arena_printf(&scratch, "%s/" STORE_CANCELLED, directory), F_OK) == 0) {
		run.outcome = "cancelled";
		run.verdict = run.findings = "";
	}
	run.has_page = access(arena_printf(&scratch, "%s/report.html", directory), R_OK) == 0 ||
		       (is_served && maelstrom_run_is_in(directory));
	arena_free(&scratch);
	return run;
}

/* Returns the last run before a shrunk one that has the seed of its original, or NULL. */
static const struct listed *
find_original(const struct listed *shrunk, const struct listed *end)
{
	for (const struct listed *run = shrunk + 1; run < end && shrunk->is_shrunk; run++)
		if (!run->is_shrunk && strcmp(run->workload, shrunk->workload) == 0 &&
		    strcmp(run->outcome, verdict_name(VERDICT_VALID)) != 0 &&
		    (*shrunk->original_seed == '\0' || strcmp(run->seed, shrunk->original_seed) == 0))
			return run;
	return NULL;
}

/* Writes the text between two pieces of HTML. */
static void
write_between(FILE *out, const char *before, const char *text, const char *after)
{
	fputs(before, out);
	markup_lines(out, text);
	fputs(after, out);
}

static void
write_run(FILE *out, const struct listed *run)
{
	write_between(out, run->original != NULL ? "<tr class=\"shrunk\"><td><a href=\"" : "<tr><td><a href=\"",
	    run->path, run->has_page ? "/report.html\">" : "/\">");
	write_between(out, "", last_part(run->path), run->is_shrunk ? " (shrunk)</a></td>" : "</a></td>");
	write_between(out, "<td>", run->workload, "</td>");
	write_between(out, "<td>", run->seed, "</td>");
	write_between(out, "<td>", run->node, "</td>");
	write_between(out, "<td class=\"", run->verdict, "\">");
	write_between(out, "", run->outcome, "</td>");
	write_between(out, "<td>", run->findings, "</td>");
	write_between(out, "<td><a href=\"", run->path, "/\">files</a></td></tr>\n");
}

static void
write_runs(FILE *out, const char *store, const glob_t *found, bool is_served)
{
	const size_t count = found->gl_pathc < INDEX_RUNS ? found->gl_pathc : INDEX_RUNS;
	struct arena arena = {0};
	struct listed *runs = arena_zero(&arena, (count + 1) * sizeof(*runs)), *end = runs + count;

	for (size_t i = 0; i < count; i++)
		runs[i] = read_run(&arena, found->gl_pathv[i], found->gl_pathv[i] + strlen(store) + 1, is_served);
	for (struct listed *run = runs; run < end; run++)
		run->original = find_original(run, end);
	fprintf(out, "%s<title>eddy: runs</title></head>\n<body><h1>Runs</h1>\n", head);
	if (found->gl_pathc > INDEX_RUNS)
		fprintf(out, "<p>The newest %d of %zu.</p>\n", INDEX_RUNS, (size_t)found->gl_pathc);
	fputs("<div><table><tr><th>Time</th><th>Workload</th><th>Seed</th><th>Node</th><th>Verdict</th>"
	      "<th>Failure or warnings</th><th>Folder</th></tr>\n",
	    out);
	for (const struct listed *run = runs; run < end; run++) {
		if (run->original == NULL)
			write_run(out, run);
		for (const struct listed *shrunk = runs; shrunk < run; shrunk++)
			if (shrunk->original == run)
				write_run(out, shrunk);
	}
	fputs("</table></div></body></html>\n", out);
	arena_free(&arena);
}

void
index_serve(const char *store, FILE *out)
{
	glob_t runs;

	find_runs(store, (const char *const[]){RUN, RUNS, "/" INDEX_SHRUNK RUNS, NULL}, &runs);
	write_runs(out, store, &runs, true);
	globfree(&runs);
}

void
index_write_cancelled(const char *folder, FILE *out)
{
	struct arena arena = {};
	const struct listed run = read_run(&arena, folder, "", false);

	fputs(head, out);
	write_between(out, "<title>", run.workload, ": cancelled</title></head>\n");
	write_between(out, "<body><h1>", words_join(&arena, run.workload, ": ", run.node), "</h1>\n");
	fputs("<p class=\"verdict\"><b>Cancelled:</b> the sweep ended without counting this run, so it has no verdict. "
	      "Its files may be incomplete.</p>\n",
	    out);
	if (*run.seed != '\0')
		write_between(out, "<p id=\"repeat\">To judge it, repeat the command with <code>--seed ", run.seed,
		    "</code> instead of <code>--seeds</code>.</p>\n");
	fputs("<p><a id=\"list\" href=\"../../index.html\">All runs</a></p></body></html>\n", out);
	arena_free(&arena);
}

/* Several runs may end at once: each writes a file of its own, which then takes the place of the list. */
bool
index_write(const char *store, struct buffer *error)
{
	struct buffer path = {0}, fresh = {0};
	glob_t runs;
	FILE *out;
	bool good;

	buffer_printf(&path, "%s/index.html", store);
	buffer_printf(&fresh, "%s.%ld", buffer_string(&path), (long)getpid());
	find_runs(store, (const char *const[]){RUNS, "/" INDEX_SHRUNK RUNS, NULL}, &runs);
	out = fopen(buffer_string(&fresh), "we");
	if (out != NULL)
		write_runs(out, store, &runs, false);
	good = out != NULL && ferror(out) == 0;
	good = (out == NULL || fclose(out) == 0) && good && rename(buffer_string(&fresh), buffer_string(&path)) == 0;
	if (!good) {
		buffer_printf(error, "%s: %s", buffer_string(&path), strerror(errno));
		unlink(buffer_string(&fresh));
	}
	globfree(&runs);
	buffer_free(&path);
	buffer_free(&fresh);
	return good;
}
