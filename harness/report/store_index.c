/* Finds runs as <store>/<workload>/<time>/, and reads what each one's test.json says. */
#include "store_index.h"

#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/check/check.h"
#include "harness/maelstrom/maelstrom_run.h"
#include "harness/os/file_read.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/variables.h"
#include "harness/value/value_file.h"
#include "markup.h"

#define LOG_HEAD   16384 /* bytes at the beginning of a jepsen.log, which have its command line */
#define ENDING_MAX 24    /* bytes at the end of a results.edn, which have only one verdict */

#define RUNS "/*/[0-9]*T*[0-9Z]" /* the zone is Z, or like +0100 */

static const char head[] =
    "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><meta name=\"viewport\" "
    "content=\"width=device-width, initial-scale=1\"><link rel=\"icon\" href=\"data:,\"><title>eddy: "
    "runs</title>\n<style>:root{color-scheme:light dark}"
    "body{font:16px/1.5 system-ui,sans-serif;max-width:70rem;margin:0 auto;padding:0 1rem}td,th{text-align:left;"
    "padding:.15rem .8rem .15rem 0;vertical-align:top}.valid{color:#2878b8}.invalid{color:#d04050}.unknown{color:"
    "#c08000}</style></head>\n<body><h1>Runs</h1>\n";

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

/* The log begins with the command line. NULL: it names no program. */
static const char *
program_in_log(struct arena *arena, const char *run)
{
	static const char flag[] = " --bin ";
	struct buffer text = {0};
	const char *path;

	file_read(&text, arena_printf(arena, "%s/jepsen.log", run), LOG_HEAD);
	if ((path = strstr(buffer_string(&text), flag)) != NULL)
		path = arena_copy(arena, path + strlen(flag), strcspn(path + strlen(flag), " \r\n"));
	buffer_free(&text);
	return path != NULL && strchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
}

/* Returns the run's test.json, or what its other files have of that. */
static const struct value *
find_entry(struct arena *arena, const char *run)
{
	const struct value *entry = index_entry_read(arena, run);
	struct value *map = value_collection(arena, VALUE_MAP);

	if (entry != NULL)
		return entry;
	put_text(arena, map, "node", program_in_log(arena, run));
	put_text(arena, map, "verdict", verdict_in_results(arena, run));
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

static void
find_runs(const char *store, bool with_shrunk, glob_t *runs)
{
	struct buffer pattern = {0};
	size_t length;

	for (const char *c = store; *c != '\0'; c++)
		buffer_printf(&pattern, "%s%c", strchr("*?[\\", *c) != NULL ? "\\" : "", *c);
	length = pattern.length;
	buffer_append_string(&pattern, RUNS);
	*runs = (glob_t){0};
	glob(buffer_string(&pattern), GLOB_NOSORT, NULL, runs);
	if (with_shrunk) {
		pattern.length = length;
		buffer_append_string(&pattern, "/" INDEX_SHRUNK RUNS);
		glob(buffer_string(&pattern), GLOB_NOSORT | GLOB_APPEND, NULL, runs);
	}
	if (runs->gl_pathc > 0)
		qsort(runs->gl_pathv, runs->gl_pathc, sizeof(*runs->gl_pathv), by_time);
	buffer_free(&pattern);
}

void
index_find_runs(const char *store, glob_t *runs)
{
	find_runs(store, false, runs);
}

static void
write_cell(FILE *out, const struct value *entry, const char *key)
{
	const struct value *value = value_get(entry, key);

	fputs("<td>", out);
	if (value != NULL && value->type == VALUE_STRING)
		markup_text(out, value->text);
	fputs("</td>", out);
}

/* `run` is relative to the store: <workload>/<time>, after INDEX_SHRUNK for a shrunk one. */
static void
write_run(FILE *out, const char *directory, const char *run, bool is_served)
{
	struct arena arena = {0};
	const struct value *entry = find_entry(&arena, directory);
	const struct value *verdict = value_get(entry, "verdict");
	const char *name = verdict != NULL && verdict->type == VALUE_STRING ? verdict->text : "";
	const bool is_shrunk = strchr(run, '/') != strrchr(run, '/');
	const char *workload = is_shrunk ? strchr(run, '/') + 1 : run;
	bool has_page = access(arena_printf(&arena, "%s/report.html", directory), R_OK) == 0;

	has_page |= is_served && maelstrom_run_is_in(directory);
	fputs("<tr><td><a href=\"", out);
	markup_text(out, run);
	fprintf(out, "/%s\">", has_page ? "report.html" : "");
	markup_text(out, strrchr(run, '/') + 1);
	fprintf(out, "%s</a></td><td>", is_shrunk ? " (shrunk)" : "");
	markup_text(out, arena_copy(&arena, workload, strcspn(workload, "/")));
	fputs("</td>", out);
	write_cell(out, entry, "node");
	fputs("<td class=\"", out);
	markup_text(out, name);
	fputs("\">", out);
	markup_text(out, name);
	fputs("</td>", out);
	write_cell(out, entry, value_get(entry, "overlooked") != NULL ? "overlooked" : "failure");
	fputs("<td><a href=\"", out);
	markup_text(out, run);
	fputs("/\">files</a></td></tr>\n", out);
	arena_free(&arena);
}

static void
write_runs(FILE *out, const char *store, const glob_t *runs, bool is_served)
{
	size_t skip = strlen(store) + 1;

	fputs(head, out);
	if (runs->gl_pathc > INDEX_RUNS)
		fprintf(out, "<p>The newest %d of %zu.</p>\n", INDEX_RUNS, (size_t)runs->gl_pathc);
	fputs("<table><tr><th>Time</th><th>Workload</th><th>Node</th><th>Verdict</th><th>Failure</th><th>Folder</th>"
	      "</tr>\n",
	    out);
	for (size_t i = 0; i < runs->gl_pathc && i < INDEX_RUNS; i++)
		write_run(out, runs->gl_pathv[i], runs->gl_pathv[i] + skip, is_served);
	fputs("</table></body></html>\n", out);
}

void
index_serve(const char *store, FILE *out)
{
	glob_t runs;

	find_runs(store, true, &runs);
	write_runs(out, store, &runs, true);
	globfree(&runs);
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
	find_runs(store, true, &runs);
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
