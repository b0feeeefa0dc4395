/*
 * What a run found, for people. Everything shown is in results.edn as well;
 * here each checker has a line with its verdict and the figures that are
 * looked at first, and long values are cut.
 */
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/words.h"
#include "harness/run/faults/fault.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/workload/workload.h"
#include "harness/value/excerpt.h"
#include "report.h"
#include "tried.h"

#define COLUMN    14
#define VALUE_MAX 100

/* ---- values -------------------------------------------------------------------- */

/* On one line; a long one without its middle. */
static void
print_value(const struct value *value)
{
	struct buffer text = {0};

	excerpt_edn(&text, value, VALUE_MAX);
	printf("%s", buffer_string(&text));
	buffer_free(&text);
}

/* What is under one key, or two; operations are maps with a tag. */
static const struct value *
get_path(const struct value *map, const char *outer, const char *inner)
{
	const struct value *value = outer != NULL ? value_get(map, outer) : map;

	if (value != NULL && value->type == VALUE_TAGGED)
		value = value->items[0];
	return value != NULL && value->type == VALUE_MAP ? value_get(value, inner) : NULL;
}

/* ---- one line a checker ------------------------------------------------------------ */

static const struct {
	const char *checker, *outer, *inner, *label;
} figures[] = {
    {"stats", NULL, "count", "operations"},
    {"stats", NULL, "ok-count", "ok"},
    {"stats", NULL, "fail-count", "fail"},
    {"stats", NULL, "info-count", "info"},
    {"availability", NULL, "ok-fraction", "ok-fraction"},
    {"net", "all", "msgs-per-op", "messages per operation"},
    {"net", "servers", "msgs-per-op", "between servers"},
    {"membership", NULL, "changes", "changes"},
    {"membership", NULL, "wiped-nodes", "nodes wiped"},
    {"liveness", NULL, "milliseconds", "milliseconds"},
    {"liveness", NULL, "probes", "operations"},
    {"liveness", NULL, "failures", "failures"},
    {FINDING_BUDGETS_KEY, NULL, "figure", "missed"},
    {"protocol", NULL, "count", "errors"},
    {"protocol", NULL, "warning-count", "warnings"},
    {"protocol", NULL, "late-replies", "replies to clients that had given up"},
};

void
report_figures(struct buffer *text, const char *checker, const struct value *result)
{
	const char *separator = "";

	for (size_t i = 0; i < sizeof(figures) / sizeof(figures[0]); i++) {
		const struct value *value;

		if (strcmp(figures[i].checker, checker) != 0)
			continue;
		value = get_path(result, figures[i].outer, figures[i].inner);
		if (value == NULL || value->type == VALUE_NIL)
			continue;
		buffer_printf(text, "%s%s ", separator, figures[i].label);
		if (value->type == VALUE_REAL || value->type == VALUE_FLOAT)
			buffer_printf(text, "%.4g", value->real);
		else
			excerpt_edn(text, value, VALUE_MAX);
		separator = ", ";
	}
}

static bool
is_empty(const struct value *value)
{
	switch (value->type) {
	case VALUE_NIL:
		return true;
	case VALUE_LIST:
	case VALUE_VECTOR:
	case VALUE_SET:
	case VALUE_MAP:
		return value->count == 0;
	default:
		return false;
	}
}

/* Text of a checker's own, which it has kept short. */
static void
print_explanation(const struct value *lines)
{
	for (size_t i = 0; i < lines->count; i++)
		printf("  %*s%s\n", COLUMN + 2, "", lines->items[i]->text);
}

/* The workload's own result, key by key. */
static void
print_details(const struct explainer *explainer, const struct value *result)
{
	bool explained = value_get(result, "eddy/explanation") != NULL;

	for (size_t i = 0; i + 1 < result->count; i += 2) {
		const struct value *key = result->items[i], *value = result->items[i + 1];

		if (value_is_keyword(key, "eddy/explanation")) {
			print_explanation(value);
			continue;
		}
		if (is_empty(value) || (explainer->says_nothing != NULL && explainer->says_nothing(value)) ||
		    value_is_keyword(key, "valid?") || value_is_keyword(key, "worst-stale") ||
		    value_is_keyword(key, "eddy/warning") || value_is_keyword(key, "results") ||
		    value_is_keyword(key, CHECK_OVERLOOKED) || value_is_keyword(key, RANKS_KEY) ||
		    value_is_keyword(key, RANKS_WARNED_KEY) || value_is_keyword(key, RANKS_KINDS_KEY) ||
		    (explained && value_is_keyword(key, "anomalies")))
			continue;
		printf("  %*s", COLUMN + 2, "");
		print_value(key);
		putchar(' ');
		print_value(value);
		putchar('\n');
	}
}

static void
print_by_f(const struct value *stats)
{
	const struct value *by_f = value_get(stats, "by-f");

	for (size_t i = 0; by_f != NULL && by_f->type == VALUE_MAP && i + 1 < by_f->count; i += 2) {
		if (verdict_of(by_f->items[i + 1]) == VERDICT_VALID || value_is_keyword(by_f->items[i], "crash"))
			continue; /* kafka's :crash never succeeds by design */
		printf("  %*s", COLUMN + 2, "");
		print_value(by_f->items[i]);
		printf(" never succeeded\n");
	}
}

static void
print_exceptions(const struct value *result)
{
	const struct value *all = value_get(result, "exceptions");

	for (size_t i = 0; all != NULL && !is_empty(all) && i < all->count; i++) {
		const struct value *count = get_path(all->items[i], NULL, "count");
		const struct value *error = get_path(all->items[i], "example", "error");

		if (count == NULL)
			continue;
		printf("  %*s", COLUMN + 2, "");
		print_value(count);
		printf(" like ");
		print_value(error != NULL ? error : &value_nil);
		putchar('\n');
	}
}

/* What a node printed: as text, whatever a terminal would do with it. */
static void
print_line(const struct value *line)
{
	struct buffer text = {0};

	excerpt_text(&text, line->text, line->length, VALUE_MAX);
	printf("\n      ");
	for (size_t i = 0; i < text.length; i++)
		putchar(iscntrl((unsigned char)text.bytes[i]) ? '?' : text.bytes[i]);
	buffer_free(&text);
}

/* What nodes did against the protocol: the reason, then the first line that showed it. */
static void
print_protocol(const struct run *run)
{
	uint64_t described = 0;

	for (size_t i = 0; i < run->protocol.entry_count; i++) {
		const struct protocol_entry *entry = &run->protocol.entries[i];

		described += entry->count;
		printf("    %s%s %s", entry->warning ? "warning: " : "", entry->node, entry->cause);
		if (entry->count > 1)
			printf(" (%" PRIu64 " times)", entry->count);
		if (entry->line->length > 0)
			print_line(entry->line);
		putchar('\n');
	}
	if (run->protocol.errors + run->protocol.warnings > described)
		printf("    and %" PRIu64 " more\n", run->protocol.errors + run->protocol.warnings - described);
}

static void
print_unproven(const struct value *result)
{
	const struct value *all = value_get(result, "unproven"), *errors = value_get(result, "errors");

	for (size_t i = 0; errors != NULL && i < errors->count; i++)
		printf("  %*s%s: %s\n", COLUMN + 2, "", value_get(errors->items[i], "kind")->text,
		    value_get(errors->items[i], "title")->text);
	for (size_t i = 0; all != NULL && i < all->count; i++) {
		const struct value *answered = value_get(all->items[i], "answered");

		printf("  %*snode %s, :%s: ", COLUMN + 2, "", value_get(all->items[i], "node")->text,
		    value_get(all->items[i], "f")->text);
		if (answered == NULL)
			printf("never answered\n");
		else
			printf("last %s, of %" PRId64 "\n", answered->text, value_get(all->items[i], "tries")->integer);
	}
}

static void
print_checker(const struct run *run, const char *name, const struct value *result)
{
	struct buffer text = {0};

	report_figures(&text, name, result);
	printf("  %-*s %-8s %s\n", COLUMN, name, verdict_name(verdict_of(result)), buffer_string(&text));
	buffer_free(&text);
	if (strcmp(name, "workload") == 0)
		print_details(&run->workload->checker.explain, result);
	else if (strcmp(name, "stats") == 0)
		print_by_f(result);
	else if (strcmp(name, "exceptions") == 0)
		print_exceptions(result);
	else if (strcmp(name, "liveness") == 0 || strcmp(name, "membership") == 0)
		print_unproven(result);
	else if (strcmp(name, "protocol") == 0)
		print_protocol(run);
}

/* How many faults of each kind have touched something, and what they did to messages. */
static void
print_faults(const struct run *run)
{
	const char *separator = "";
	bool began[FAULT_ROWS] = {}, has_liar = false;

	for (size_t i = 0; i < run->fault_count; i++) {
		began[run->faults[i].kind] |= run->faults[i].start;
		has_liar |= run->faults[i].kind == FAULT_LIE && fault_event_hits(&run->faults[i]);
	}
	if (run->fault_count == 0)
		return;
	printf("  %-*s %-8s ", COLUMN, "faults", "");
	for (int kind = 0; kind < FAULT_ROWS; kind++) {
		if (!began[kind])
			continue;
		printf("%s%s %" PRIu64, separator, faults[kind].name, run->touching[kind]);
		separator = ", ";
	}
	printf("; messages dropped %" PRIu64 ", doubled %" PRIu64, run->net.dropped, run->net.duplicated);
	if (began[FAULT_LIE])
		printf(", false %" PRIu64 "%s", run->net.untrue,
		    has_liar ? "" : " (nobody lies: give it 4 nodes, or --liars)");
	putchar('\n');
}

/* A short run is valid even if a kind of operation never succeeded in it. */
static void
print_tried(const struct run *run, const struct test_options *options)
{
	const struct tried tried = tried_of_run(run, options);
	struct buffer in_vain = {0};

	tried_in_vain(&tried, options->workload, "this run", &in_vain);
	for (const char *line = buffer_string(&in_vain); *line != '\0'; line = strchr(line, '\n') + 1)
		printf("warning: %.*s\n", (int)strcspn(line, "\n"), line);
	buffer_free(&in_vain);
	tried_print(&tried, options);
}

/* ---- the whole ----------------------------------------------------------------------- */

const char *
report_verdict(struct arena *arena, const struct run *run)
{
	const char *both = results_overlooked(arena, run->results);

	if (both != NULL)
		both = arena_printf(arena, "%c%s.", toupper((unsigned char)both[0]), both + 1);
	if (run->signal != 0)
		return "Interrupted: there is no verdict.";
	if (run->workload_failed)
		return "The workload failed, not a node: there is no verdict.";
	if (run->crashed && run_exit_status(run) == EXIT_CRASH)
		return "Crashed: there is no verdict.";
	if (run->crashed)
		return arena_printf(arena, "Unknown: %s.", run->undecided);
	switch (run->verdict) {
	case VERDICT_VALID:
		if (both != NULL)
			return arena_printf(arena, "%s%s By eddy's own rules, it does not pass.",
			    strncmp(both, "Valid", strlen("Valid")) == 0 ? "" : "Valid. ", both);
		return "Valid: the checkers found no broken promise.";
	case VERDICT_UNKNOWN:
		return arena_printf(arena, "Unknown: %s.", results_unknown_reason(run->results));
	case VERDICT_INVALID:
		break;
	}
	if (report_is_too_short(run))
		return "Invalid: the run was too short, but showed no bug. Raise --time-limit or --rate.";
	if (value_get(run->results, FINDING_BUDGETS_KEY) != NULL)
		return "Invalid: a budget was missed.";
	return words_join(arena, "Invalid: a promise was broken.", " ", both);
}

void
report_print_results(const struct run *run, const struct test_options *options)
{
	const struct value *results = run->results;

	if (options->called_maelstrom && !options->quiet) { /* the results follow as EDN, and scripts look for keys */
		report_print_incidents(run);
		return;
	}
	for (size_t i = 0; results != NULL && !options->quiet && i + 1 < results->count; i += 2) {
		const char *name = results->items[i]->text;

		if (results->items[i + 1]->type == VALUE_MAP && strcmp(name, "perf") != 0 &&
		    strcmp(name, "timeline") != 0)
			print_checker(run, name, results->items[i + 1]);
	}
	if (results == NULL)
		print_protocol(run);
	if (!options->quiet)
		print_faults(run);
	if (run->report.length > 0)
		printf("%.*s", (int)run->report.length, run->report.bytes);
}

void
report_print_incidents(const struct run *run)
{
	print_protocol(run);
	if (run->report.length > 0)
		printf("%.*s", (int)run->report.length, run->report.bytes);
}

void
report_print_verdict(const struct run *run, const struct test_options *options)
{
	struct arena arena = {0};

	if (run->results != NULL)
		results_print_warnings(run->results, "warning: ", "\n", options->quiet ? stderr : stdout);
	if (run_exit_status(run) == 0 && !options->quiet)
		print_tried(run, options);
	printf("%s\n", report_verdict(&arena, run));
	arena_free(&arena);
	if (run->store_path.length > 0)
		printf("%.*s\n", (int)run->store_path.length, run->store_path.bytes);
	if (server_is_simulated(&options->cluster.node))
		printf("hash %016" PRIx64 "  seed %" PRIu64 "  %" PRIu64 " messages  %.1f s simulated\n", run->hash,
		    options->seed, run->net.all.received, (double)run->duration_ns / (double)S_NS);
	if (options->called_maelstrom)
		jepsen_log_print_outcome(run, options->quiet);
	fflush(stdout);
}
