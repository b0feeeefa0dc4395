/* Puts a pass into words, paragraph by paragraph. It claims only what a checker or a rule has really judged. */
#include "summary.h"

#include <inttypes.h>
#include <stdarg.h>

#include "bands.h"
#include "harness/explain/finding.h"
#include "harness/explain/words.h"
#include "harness/run/judge/followers.h"
#include "report.h"

#define PROMISE_WIDTH 56
#define UNTESTED      "not tested"

/* Prints a sentence, broken to the terminal's width. */
static void __attribute__((format(printf, 2, 3))) say(enum screen_kind kind, const char *fmt, ...)
{
	struct screen screen = {0};
	struct arena arena = {0};
	va_list arguments;

	va_start(arguments, fmt);
	screen_add(&screen, kind, arena_vprintf(&arena, fmt, arguments));
	va_end(arguments);
	screen_print(&screen, stdout);
	screen_free(&screen);
	arena_free(&arena);
}

/* ---- what was checked ------------------------------------------------------------------------ */

static void
print_promise(const char *text, const char *evidence)
{
	if (evidence != NULL)
		printf("  %-*s  %s\n", PROMISE_WIDTH, text, evidence);
	else
		printf("  %s\n", text);
}

static bool
was_judged(const struct summary *s, const struct checked_promise *promise)
{
	if (promise->applies != NULL && (s->check == NULL || !promise->applies(s->check)))
		return false;
	if (promise->judge == JUDGE_CHECKER)
		return true;
	return s->run != NULL && (promise->judge == JUDGE_ANSWERS ? s->run->kept_answers : s->run->kept_end);
}

/* A scenario may pass with too few operations for its checker. */
static bool
is_unjudged(const struct summary *s)
{
	return s->results != NULL && verdict_of(value_get(s->results, "workload")) != VERDICT_VALID;
}

/* Returns how much has put a promise to the test, or NULL. */
static const char *
evidence_for(struct arena *arena, const struct summary *s, const struct checked_promise *promise)
{
	if (s->tried.successes == 0 || (promise->judge == JUDGE_CHECKER && is_unjudged(s)))
		return UNTESTED;
	if (promise->judge == JUDGE_END)
		return words_count(arena, (size_t)s->test->cluster.node_count, "node");
	for (int i = 0; promise->f != NULL && tried_kind_name(s->workload, i) != NULL; i++)
		if (strcmp(tried_kind_name(s->workload, i), promise->f) == 0)
			return s->tried.kinds[i].successes == 0
				   ? UNTESTED
				   : words_count(arena, s->tried.kinds[i].successes,
					 promise->noun != NULL ? promise->noun : promise->f);
	return NULL;
}

/* Returns the consistency models and the further anomalies that were asked for. */
static const char *
models_of(struct arena *arena, const struct check_options *check)
{
	const char *models = NULL;

	if (check == NULL)
		return "the model of each run";
	if (check->consistency_models == NULL)
		models = "strict-serializable";
	for (const char *const *model = check->consistency_models; model != NULL && *model != NULL; model++)
		models = words_join(arena, models, ", ", *model);
	for (const char *const *anomaly = check->anomalies; anomaly != NULL && *anomaly != NULL; anomaly++)
		models = words_join(arena, models, ", ", arena_printf(arena, "\"no %s\"", *anomaly));
	return models;
}

static void
print_promises(struct arena *arena, const struct summary *s)
{
	const struct checked_promise *promise = s->workload != NULL ? s->workload->checker.promises : NULL;
	const char *whole = s->workload != NULL ? s->workload->summary : s->promise;

	if (promise == NULL)
		print_promise(whole != NULL && *whole != '\0' ? whole : "the checker found no broken promise",
		    s->tried.successes == 0 || is_unjudged(s) ? UNTESTED : NULL);
	for (; promise != NULL && promise->text != NULL; promise++)
		if (was_judged(s, promise))
			print_promise(words_join(arena, promise->text, " ",
					  promise->names_models ? models_of(arena, s->check) : NULL),
			    evidence_for(arena, s, promise));
}

static void
print_survivors(struct arena *arena, const struct value *survivors)
{
	const size_t nodes = evidence_length(value_get(survivors, "nodes"));
	const size_t keys = (size_t)evidence_number(survivors, "key-count");

	if (nodes == 0)
		printf("  the survivors were not checked: there was no lasting fault that --core covers\n");
	else if (keys == 0)
		print_promise("the survivors of a lasting fault answer", words_count(arena, nodes, "node"));
	else
		print_promise(
		    "the survivors of a lasting fault agree", words_join(arena, words_count(arena, nodes, "node"), ", ",
								  keys > 1 ? words_count(arena, keys, "key") : NULL));
}

/* The promises that flags add to any workload. */
static void
print_progress(struct arena *arena, const struct summary *s)
{
	const struct value *liveness = value_get(s->results, "liveness");
	const struct value *members = value_get(s->results, "membership");

	if (value_get(s->results, "availability") != NULL && s->check != NULL) {
		if (s->check->availability == AVAILABILITY_TOTAL)
			print_promise("every operation succeeds", NULL);
		else if (s->check->availability == AVAILABILITY_FRACTION)
			printf("  at least %g %% of the operations succeed\n", 100 * s->check->availability_fraction);
	}
	if (value_get(liveness, "milliseconds") != NULL)
		print_promise(value_get(value_get(s->results, "workload"), FOLLOWERS_KEY) != NULL
				  ? "some node makes progress in the end"
				  : "the healthy nodes make progress in the end",
		    arena_printf(arena, "within %" PRId64 " ms", evidence_number(liveness, "milliseconds")));
	if (value_get(liveness, "survivors") != NULL)
		print_survivors(arena, value_get(liveness, "survivors"));
	if (evidence_number(members, "changes") > 0)
		print_promise("nodes can leave and join",
		    arena_printf(arena, "%s, %s wiped",
			words_count(arena, (size_t)evidence_number(members, "changes"), "change"),
			words_count(arena, (size_t)evidence_number(members, "wiped-nodes"), "node")));
}

/* ---- the figures ------------------------------------------------------------------------------- */

/* Returns NULL for a value that is no number. */
static const char *
number_words(struct arena *arena, const struct value *value)
{
	if (value != NULL && (value->type == VALUE_REAL || value->type == VALUE_FLOAT))
		return arena_printf(arena, value->real < 100 ? "%.3g" : "%.0f", value->real);
	return value != NULL && value->type == VALUE_INT ? words_value(arena, value) : NULL;
}

/* Returns a remark on the operations that cannot succeed, or "". */
static const char *
crash_words(struct arena *arena, const struct history *history)
{
	size_t count = 0;

	for (size_t i = 0; history != NULL && i < history->count && !review_is_question(&history->ops[i]); i++)
		count += op_is_client(&history->ops[i]) && history->ops[i].type == OP_INFO &&
			 stats_may_fail(history->ops[i].f);
	return count > 0 ? arena_printf(arena, " (%zu only crashed a client)", count) : "";
}

static const char *
answer_words(struct arena *arena, const struct tried *tried)
{
	const char *operations = words_count(arena, tried->operations, "operation");

	if (tried->refusals == 0)
		return arena_printf(arena, "%" PRIu64 " of %s succeeded", tried->successes, operations);
	return arena_printf(arena,
	    "%" PRIu64 " of %s were answered (%" PRIu64 " succeeded, %" PRIu64 " correctly refused)",
	    tried->successes + tried->refusals, operations, tried->successes, tried->refusals);
}

static const char *
operation_words(struct arena *arena, const struct summary *s)
{
	const char *messages =
	    number_words(arena, value_get(value_get(value_get(s->results, "net"), "servers"), "msgs-per-op"));

	return arena_printf(arena, "%s%s%s.", answer_words(arena, &s->tried), crash_words(arena, s->history),
	    messages != NULL ? arena_printf(arena, ", with %s messages between servers per operation", messages) : "");
}

/* A workload without words for its figures gets the numbers of its result, by their names. */
const char *
summary_measures(struct arena *arena, const struct summary *s)
{
	const struct value *result = value_get(s->results, "workload");
	const char *text = NULL;

	if (s->workload != NULL && s->workload->checker.explain.measures != NULL)
		return s->workload->checker.explain.measures(arena, result);
	for (size_t i = 0; result != NULL && i < result->count; i += 2) {
		const char *name = evidence_name(result->items[i]), *number = number_words(arena, result->items[i + 1]);

		if (number != NULL && strchr(name, '/') == NULL)
			text = words_join(arena, text, ", ", words_join(arena, name, " ", number));
	}
	return text != NULL ? arena_printf(arena, "The checker's figures: %s.", text) : NULL;
}

const char *
summary_figures(struct arena *arena, const struct summary *s)
{
	return words_join(arena, operation_words(arena, s), "\n", summary_measures(arena, s));
}

/* ---- what was tried ------------------------------------------------------------------------------ */

/* Only faults that have touched something count. */
static const char *
touching_words(struct arena *arena, const struct summary *s)
{
	const char *names = NULL;

	if (s->tried.faults == 0)
		return (s->run != NULL ? s->run->fault_count > 0 : s->test->nemesis.faults != 0)
			   ? "no fault that touched anything"
			   : "no faults";
	for (int kind = 0; s->run != NULL && kind < FAULT_ROWS; kind++)
		if (s->run->touching[kind] > 0)
			names = words_join(arena, names, ", ", faults[kind].name);
	return words_join(arena, words_count(arena, s->tried.faults, "fault"), " ",
	    names != NULL ? arena_printf(arena, "(%s)", names) : NULL);
}

/* A history does not tell what its faults have touched. Another tool's may have faults that eddy has no name for. */
static const char *
fault_words(struct arena *arena, const struct summary *s)
{
	struct band bands[BANDS_MAX];
	const char *names = NULL;
	bool has_nemesis = false;

	if (s->test != NULL)
		return touching_words(arena, s);
	for (size_t i = 0, count = s->history != NULL ? bands_find(s->history, bands) : 0; i < count; i++)
		if (names == NULL || strstr(names, bands[i].name) == NULL)
			names = words_join(arena, names, ", ", bands[i].name);
	if (names != NULL)
		names = arena_printf(arena, "(%s)", names);
	for (size_t i = 0; s->history != NULL && i < s->history->count; i++)
		has_nemesis |= !op_is_client(&s->history->ops[i]);
	return has_nemesis ? words_join(arena, "a nemesis", " ", names) : "no faults in its history";
}

static void
print_hardship(struct arena *arena, const struct summary *s)
{
	struct buffer flags = {0};

	say(SCREEN_SEEN, "%s had %s, and %s overlapped.", s->history != NULL ? "The run" : "The runs",
	    fault_words(arena, s), words_count(arena, s->tried.overlapping, "successful operation"));
	tried_suggest(&s->tried, s->test, &flags);
	if (flags.length > 0)
		printf("Not tried: a harder run, as with%s\n", buffer_string(&flags));
	buffer_free(&flags);
	tried_print_gaps(&s->tried, s->test);
}

static void
print_origin(const struct run *run, const struct test_options *test)
{
	if (server_is_simulated(&test->cluster.node))
		say(SCREEN_EXTENT, "It was simulated for %.1f s, with seed %" PRIu64 " and hash %016" PRIx64 ".",
		    (double)run->duration_ns / S_NS, test->seed, run->hash);
	if (run->store_path.length > 0)
		printf("It is stored in %.*s\n", (int)run->store_path.length, run->store_path.bytes);
}

/* ---- the whole ------------------------------------------------------------------------------------- */

static void
print_warnings(const char *lines)
{
	while (lines != NULL && *lines != '\0') {
		const size_t length = strcspn(lines, "\n");

		say(SCREEN_CAVEAT, "warning: %.*s", (int)length, lines);
		lines += length + (lines[length] != '\0');
	}
}

static void
print_all_warnings(const struct summary *s)
{
	struct buffer in_vain = {0};

	if (s->results == NULL)
		return;
	print_warnings(results_warning(s->results));
	if (s->workload != NULL && tried_in_vain(&s->tried, s->workload, "this run", &in_vain))
		print_warnings(buffer_string(&in_vain));
	buffer_free(&in_vain);
	if (s->run != NULL)
		report_print_incidents(s->run);
}

struct summary
summary_of_history(const struct history *history, const struct value *results, const struct workload *workload,
    const struct check_options *check)
{
	struct summary summary = {
	    .workload = workload,
	    .check = check,
	    .has_doubts = value_get(value_get(results, "workload"), CHECK_OVERLOOKED) != NULL,
	    .history = history,
	    .results = results,
	};

	tried_count_test(&summary.tried, history, workload, SIZE_MAX);
	return summary;
}

struct summary
summary_of_run(const struct run *run, const struct test_options *test)
{
	struct summary summary = summary_of_history(&run->history, run->results, test->workload, &test->check);

	summary.run = run;
	summary.test = test;
	summary.tried = tried_of_run(run, test);
	tried_count_test(&summary.tried, &run->history, test->workload, run->final_from);
	return summary;
}

const char *
summary_subject(struct arena *arena, const struct test_options *test)
{
	return arena_printf(arena, "%s on the workload %s", test->program_name, test->workload->name);
}

const char *
summary_remark(struct arena *arena, const struct summary *s)
{
	if (s->results != NULL && results_overlooked(arena, s->results) != NULL)
		return " for Maelstrom, but not for eddy";
	return s->has_doubts ? ", with warnings" : "";
}

void
summary_print(const struct summary *s)
{
	struct arena arena = {0};

	screen_print_verdict(
	    s->subject, s->has_doubts ? SCREEN_DOUBTFUL : SCREEN_GOOD, "VALID", summary_remark(&arena, s), stdout);
	putchar('\n');
	if (!s->has_doubts) {
		print_promises(&arena, s);
		print_progress(&arena, s);
		putchar('\n');
	}
	print_all_warnings(s);
	if (s->explain != NULL)
		say(SCREEN_HINT, "%s", s->explain);
	say(SCREEN_SEEN, "%s", summary_figures(&arena, s));
	print_hardship(&arena, s);
	if (s->run != NULL)
		print_origin(s->run, s->test);
	if (s->origin != NULL)
		say(SCREEN_EXTENT, "%s", s->origin);
	if (s->next != NULL) {
		putchar('\n');
		say(SCREEN_NEXT, "%s", s->next);
	}
	fflush(stdout);
	arena_free(&arena);
}
