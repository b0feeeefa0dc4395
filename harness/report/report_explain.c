/* Explains a run that has just ended, and writes its pages. */
#include <ctype.h>
#include <limits.h>
#include <signal.h>
#include <sys/param.h>
#include <unistd.h>

#include "finding_crash.h"
#include "harness/cluster/interrupt.h"
#include "harness/explain/finding_run.h"
#include "harness/explain/single_words.h"
#include "harness/explain/traceback.h"
#include "harness/network/step_line.h"
#include "harness/os/os.h"
#include "harness/run/budget.h"
#include "harness/run/judge/failure.h"
#include "harness/run/judge/no_reply.h"
#include "harness/run/store/output_file.h"
#include "harness/run/workload/workload.h"
#include "harness/shell/shell_words.h"
#include "harness/source/source.h"
#include "harness/value/sentence.h"
#include "page.h"
#include "pages.h"
#include "report.h"
#include "scene.h"
#include "store_index.h"
#include "stored_run.h"
#include "summary.h"

/* After Ctrl-C the user waits, so eddy looks only at the beginning of a long run. */
#define INTERRUPTED_MESSAGES 100000
#define INTERRUPTED_REPLAY_S 3 /* to learn these messages */
#define INTERRUPTED_SOURCE_S 10

/* The page of a valid run has the costs of at most so many messages, and so many bytes of their bodies. */
#define COSTED_MESSAGES 200000
#define COSTED_BYTES    100000000

#define SPIN_LIMIT_S 1 /* in place of --turn-limit, for a run that is known to spin */

/* ---- the messages ------------------------------------------------------------------------ */

/* Returns whether the run has ended at a point that depends on the machine. */
static bool
has_hung(const struct run *run)
{
	return ending_is_endless_turn(run->mishap.ending.kind) || run->cut == CUT_TIME || run->signal != 0;
}

bool
report_explains_interrupt(const struct run *run, const struct test_options *options)
{
	return run->signal == SIGINT && !run->crashed && server_is_simulated(&options->cluster.node) &&
	       run->net.servers.sent > 0;
}

/* Returns whether a run that is not stored is explained with its messages, and not only with its history. */
static bool
gets_messages(const struct run *run, const struct test_options *options)
{
	const enum ending_kind ending = run->mishap.ending.kind;

	if (run->cut == CUT_MESSAGES || report_explains_interrupt(run, options) || ending_is_flood(&run->mishap.ending))
		return true;
	if (!server_is_simulated(&options->cluster.node) || run->cut != CUT_NONE)
		return false;
	/* A flood, or a node that hung or was stopped, would take as long again. checked_run.c has cut that time. */
	return options->transcript || (options->cluster.node.as_linked && ending == ENDING_HUNG) ||
	       (run->net.all.sent <= TRACE_MESSAGES_MAX &&
		   (!run->crashed || ending == ENDING_EXITED || ending == ENDING_SIGNALLED || ending == ENDING_SPINS ||
		       (ending == ENDING_NO_ANSWER && run->protocol.entry_count > 0)));
}

/*
 * A simulation without a store has kept no messages. It is done once more to get them: it is the same again. If it had
 * no end of its own, the first `wanted` messages are enough.
 */
static FILE *
run_again(struct run *again, const struct run *run, const struct test_options *options, size_t wanted)
{
	const bool is_partial = run->signal != 0 || (run->cut == CUT_MESSAGES && run->net.all.received > wanted);
	struct test_options test = *options;

	if (budget_time_left() <= 0 || (test.messages = tmpfile()) == NULL)
		return NULL;
	test_silence(&test, TEST_NEEDS_VERDICT);
	if (is_partial)
		test.schedule.message_limit = MIN(run->net.all.received, wanted);
	if (run->mishap.ending.kind == ENDING_SPINS && !ending_is_flood(&run->mishap.ending) && !options->transcript)
		test.cluster.node.turn_limit_s = MIN(test.cluster.node.turn_limit_s, SPIN_LIMIT_S);
	run_test(again, &test);
	/* How far a node gets in its last turn before it counts as hung depends on the machine. */
	if (again->hash == run->hash || (is_partial && !again->crashed) ||
	    (ending_is_endless_turn(again->mishap.ending.kind) && ending_is_endless_turn(run->mishap.ending.kind) &&
		again->duration_ns == run->duration_ns))
		return test.messages;
	fclose(test.messages);
	run_free(again);
	return NULL;
}

/* `brief` may be NULL. What was read before an error still counts. */
static void
read_stored_messages(struct trace *trace, struct trace *brief, const struct run *run)
{
	struct buffer path = {}, error = {};
	FILE *file;

	buffer_printf(&path, "%.*s/messages.jsonl", (int)run->store_path.length, run->store_path.bytes);
	if ((file = fopen(buffer_string(&path), "re")) != NULL) {
		trace_read_both(trace, brief, file, &error);
		fclose(file);
	}
	buffer_free(&path);
	buffer_free(&error);
}

/* `again` gets the run that was made for the purpose, if any. What was read before an error still counts. */
static void
read_messages(struct trace *trace, struct run *again, const struct run *run, const struct test_options *options)
{
	struct buffer error = {0};
	FILE *file = NULL;

	if (run->store_path.length > 0)
		read_stored_messages(trace, NULL, run);
	else if (gets_messages(run, options))
		file = options->messages != NULL ? options->messages : run_again(again, run, options, trace->limit);
	if (file != NULL) {
		rewind(file);
		trace_read(trace, file, &error);
		if (file != options->messages)
			fclose(file);
	}
	if (again->cut != CUT_NONE && trace->message_count < run->net.all.sent)
		trace->limit = trace->message_count; /* it is not whole */
	buffer_free(&error);
}

/* ---- the explanation ---------------------------------------------------------------------- */

static struct evidence
evidence_of(const struct run *run, const struct workload *workload)
{
	return (struct evidence){
	    .explainer = &workload->checker.explain,
	    .history = &run->history,
	    .results = run->results,
	    .refusals = workload->liveness.answers,
	};
}

bool
report_is_too_short(const struct run *run)
{
	struct evidence evidence;

	if (run->results == NULL || run->workload == NULL)
		return false;
	evidence = evidence_of(run, run->workload);
	return evidence_is_too_short(&evidence);
}

/* A step has a line of its own, and may be about another request. */
static bool
is_plain_log(const struct trace *trace, const struct remark *r)
{
	struct step_line step;

	return r->kind == REMARK_PRINT && (trace->step_count == 0 || !step_line_parse(&step, r->text, strlen(r->text)));
}

/* Gives each message the first line of the last entry that its receiver logged before the next message. */
static void
add_logs(struct explanation *e, const struct remarks *remarks)
{
	const struct trace *trace = e->transcript.trace;
	const struct trace_event **last = arena_zero(&e->arena, trace->endpoint_count * sizeof(struct trace_event *));
	size_t place = 0;

	for (size_t i = 0; i < remarks->count && remarks->items[i].at.place <= trace->event_count; i++) {
		const struct remark *r = &remarks->items[i];
		const int node = is_plain_log(trace, r) ? trace_endpoint(trace, r->at.node) : -1;

		for (; place < r->at.place; place++)
			if (trace->events[place].what == TRACE_RECEIVE)
				last[trace->messages[trace->events[place].message].dest] = &trace->events[place];
		if (node >= 0 && last[node] != NULL &&
		    r->at.time - remarks->origin - last[node]->time_ns <= EXPLANATION_SOON_NS &&
		    isgraph((unsigned char)r->text[0]) && strchr("}])", r->text[0]) == NULL &&
		    !traceback_logs_message(&e->arena, r->text))
			e->transcript.entries[last[node]->message].logged = r->text;
	}
}

/* Returns whether the node has sent messages for a request that it has not answered, and so may wait for others. */
static bool
may_be_slow(const struct finding_unanswered *u)
{
	return u->request != NULL && u->end_ns > u->request->ended_ns;
}

/* `logged` is the same run, with what its nodes have printed. */
static void
find_failure(struct explanation *e, const struct run *run, const struct run *logged, const struct test_options *options)
{
	struct evidence evidence = evidence_of(run, options->workload);
	struct finding *finding = &e->finding;

	evidence.check = &options->check;
	evidence.is_slow = no_reply_is_slow_test(options);
	evidence.is_real = !server_is_simulated(&options->cluster.node);
	evidence.ignores_stats = options->is_short && !run->never_succeeds;
	if (run->crashed) {
		if (finding_of_crash(finding, run) &&
		    (finding->fact == NULL || run->mishap.ending.kind != ENDING_NO_ANSWER))
			e->advice = finding_crash_advice(&e->arena, run);
		finding_add_race_source(finding, run, &options->cluster.node);
		if (options->cluster.node.no_files && finding->printed != NULL &&
		    (strcasestr(finding->printed, "permission denied") != NULL ||
			strcasestr(finding->printed, "file too large") != NULL))
			finding->fact = "no-files";
		return;
	}
	if (run->signal != 0) {
		finding->title = "The run was interrupted, so eddy could not check it";
		finding_of_traffic(finding);
		return;
	}
	add_logs(e, &logged->remarks);
	if (run->claims.broken != NULL)
		finding_of_claim(finding, &run->claims);
	else if (run->results != NULL && !finding_of_run(finding, &evidence))
		finding_of_crash(finding, run);
	explanation_add_costs(e, &evidence);
	/* Shrinking itself may set 1 ms, in place of the time in transit. */
	if ((finding->from_ns < finding->to_ns || may_be_slow(&finding->unanswered)) && finding->op_count > 0 &&
	    options->latency.mean_ms > 1)
		finding->seen = words_join(&e->arena, finding->seen, " ",
		    arena_printf(&e->arena,
			SENTENCE("test-adds-latency latency", "The test adds latency (--latency %lld)."),
			(long long)options->latency.mean_ms));
	finding_add_exception(finding, logged, &options->cluster);
}

void
report_find(struct explanation *e, struct trace *trace, const struct run *run, const struct test_options *options)
{
	struct run again = {0};

	if (trace != NULL) {
		trace->limit = TRACE_MESSAGES_MAX;
		read_messages(trace, &again, run, options);
	}
	explanation_begin(e, &run->history, trace != NULL ? trace : &(struct trace){0});
	find_failure(e, run, run, options);
	run_free(&again);
}

const char *
report_title(struct arena *arena, const struct run *run, const struct test_options *options)
{
	struct explanation e;
	const char *title;

	report_find(&e, NULL, run, options);
	title = e.finding.title != NULL ? arena_printf(arena, "%s", e.finding.title) : report_verdict(arena, run);
	explanation_free(&e);
	return title;
}

const char *
report_rule(struct arena *arena, const struct run *run, const struct test_options *options)
{
	struct explanation e;
	const char *rule;

	if (run->protocol.entry_count == 0)
		return NULL;
	report_find(&e, NULL, run, options);
	rule = e.finding.rule != NULL ? arena_printf(arena, "%s", e.finding.rule) : NULL;
	explanation_free(&e);
	return rule;
}

/* No node claims to tolerate a timer that fires early: the fault `clock` never makes a monotonic clock jump. */
static bool
has_unclaimed_fault(const struct transcript *t, enum fault_kind kind, unsigned claimed)
{
	for (size_t i = 1; i <= t->count; i++) {
		const struct transcript_row *row = &t->rows[i];

		if (row->kind != TRANSCRIPT_FAULT || strcmp(row->op->f, faults[kind].start_f) != 0)
			continue;
		if (!(single_is_at_service(row->op) ? faults_allow_at_service : faults_allow)(claimed, kind))
			return true;
	}
	return false;
}

/* Of other models than the default, eddy does not know whether the node's own implies them. */
static const char *
weaker_model(struct arena *arena, const struct node_about *promise, const struct test_options *options)
{
	const char *const *asked = options->check.consistency_models;

	if (promise->model == NULL || asked == NULL || asked[0] == NULL || strcmp(asked[0], "strict-serializable") != 0)
		return NULL;
	return arena_printf(arena, "%s promises only --consistency-models %s.", options->program_name, promise->model);
}

/* Only a linked node is certainly the one that a record of its name means. */
static const char *
find_caveat(struct explanation *e, const struct test_options *options)
{
	const struct node_about *promise = promise_find(options->workload, options->program_name);
	const char *beyond[FAULT_ROWS];
	unsigned claimed = 0;
	size_t count = 0;

	if (promise == &promise_unlisted || options->cluster.node.program == NULL)
		return NULL;
	for (int kind = 0; kind < FAULT_KINDS; kind++)
		claimed |= promise_includes(promise, faults[kind].name) ? FAULT_BIT(kind) : 0;
	for (enum fault_kind kind = 0; kind < FAULT_ROWS; kind++)
		if (has_unclaimed_fault(&e->transcript, kind, claimed))
			beyond[count++] = faults[kind].name;
	return count == 0 ? weaker_model(&e->arena, promise, options)
			  : promise_unclaimed(&e->arena, options->program_name, words_list(&e->arena, beyond, count));
}

void
report_finish(struct explanation *e, const struct test_options *options)
{
	e->caveat = find_caveat(e, options);
	e->is_whole = options->transcript;
	explanation_finish(e);
}

/* ---- its views ---------------------------------------------------------------------------- */

static bool
store_replay(const struct run *run, const struct test_options *options, const char *scenario, const struct recording *r,
    const char *directory, struct buffer *error)
{
	struct arena arena = {0};
	struct value *map = value_collection(&arena, VALUE_MAP);
	char folder[PATH_MAX];
	bool stored;

	if (getcwd(folder, sizeof(folder)) != NULL)
		value_put_string(&arena, map, "folder", value_string(&arena, folder));
	if (scenario != NULL)
		value_put_string(&arena, map, "scenario", value_string(&arena, scenario));
	else if (r->command != NULL && options->schedule.operations == NULL)
		value_put_string(&arena, map, "command", value_string(&arena, r->command));
	if (test_has_power_failures(options))
		value_put_string(&arena, map, "writeback", value_int(&arena, options->cluster.node.writeback_s));
	if (options->cluster.node.processors != PROCESSORS_LEGACY)
		value_put_int(&arena, map, "processors", options->cluster.node.processors);
	if (options->cluster.node.machine_model == MACHINE_STANDARD)
		value_put_string(&arena, map, "machine-model", value_string(&arena, "standard"));
	value_put_string(&arena, map, "hung", value_bool(has_hung(run)));
	stored_run_note_own(map, directory);
	stored =
	    output_json(directory, STORED_REPLAY, map, error) && output_json(directory, SOURCE_FILE, r->source, error);
	arena_free(&arena);
	return stored;
}

static bool
store_explanation(const struct recording *r, const char *directory, struct buffer *error)
{
	struct arena *arena = r->explanation->finding.arena;
	const char *cause = r->explanation->cause != NULL ? screen_cause_text(arena, r->screen) : NULL;
	struct buffer json = {0};

	explanation_write(&json, r->explanation);
	return output_text(directory, EXPLANATION_FILE, words_take(arena, &json), error) &&
	       (cause == NULL || output_text(directory, STORED_CAUSE, cause, error)) &&
	       screen_save(r->screen, directory, error);
}

static struct recording
recording_of(const struct run *run, const struct test_options *options, const struct trace *trace, const char *verdict)
{
	return (struct recording){
	    .workload = options->workload,
	    .program = options->program_name,
	    .verdict = verdict,
	    .history = &run->history,
	    .results = run->results,
	    .trace = trace,
	    .sent = run->net.all.sent,
	    .simulated = server_is_simulated(&options->cluster.node),
	    .is_slow = no_reply_is_slow_test(options),
	    .seed = &options->seed,
	    .remarks = &run->remarks,
	    .claims = &run->claims,
	};
}

/* Returns whether the run's folder has got its pages and its explanation. */
static bool
write_pages(
    const struct run *run, const struct test_options *options, const char *scenario, struct recording *recording)
{
	struct arena arena = {0};
	struct buffer command = {0}, error = {0};
	const char *directory;
	bool written;

	if (run->store_path.length == 0)
		return false;
	recording->folder = directory = arena_copy(&arena, run->store_path.bytes, run->store_path.length);
	if (scenario != NULL)
		recording->scenario = arena_printf(&arena, "%s/" STORED_SCENARIO, directory);
	if (test_repeat(options, REPEAT_STORED, &command))
		recording->command = buffer_string(&command);
	written = (scenario == NULL || output_text(directory, STORED_SCENARIO, scenario, &error)) &&
		  pages_write(recording, directory, &error) &&
		  (!options->called_maelstrom || pages_write_as_maelstrom(recording, directory, &error)) &&
		  (recording->explanation == NULL || store_explanation(recording, directory, &error));
	if (!written || (recording->simulated && !store_replay(run, options, scenario, recording, directory, &error)) ||
	    !index_write(options->store, &error))
		printf("%s\n", buffer_string(&error));
	buffer_free(&command);
	buffer_free(&error);
	arena_free(&arena);
	return written;
}

/* Returns what a screen says of the machine's stalls, or NULL. Beside a wrong answer they only concern a late reply. */
static const char *
stalls_beside(struct arena *arena, const struct run *run, const struct test_options *options)
{
	const char *words = machine_stalls_words(arena, run->stalls);

	if (words == NULL || run->stalls.only_progress)
		return words;
	if (test_conduct(options)->cuts_nodes_off && !run->crashed && failure_has_late_reply(run))
		return arena_printf(arena, "A node answered too late, and was ignored from then on. %s", words);
	return NULL;
}

/* Finishes the explanation, and lays it out. A run in real time cannot be replayed, so its rows come from the store. */
static void
fill_screen(struct screen *screen, struct explanation *e, const struct run *run, const struct test_options *options,
    const struct report_context *context, bool failed)
{
	char *failure = arena_alloc(&e->arena, FAILURE_MAX);
	struct buffer command = {0};

	if (failed && e->finding.title == NULL)
		e->finding.title = report_verdict(&e->arena, run);
	report_finish(e, options);
	e->caveat = words_join(&e->arena, e->caveat, "\n", stalls_beside(&e->arena, run, options));
	if (failed)
		e->caveat = words_join(&e->arena, e->caveat, "\n", run->warnings.lines);
	screen_add_all(screen, context->footer);
	failure_of_run(failure, run);
	e->failure = failure;
	e->has_hung = has_hung(run);
	if (context->source != NULL)
		source_attach(e, context->source);
	if (context->shows_source && (e->is_whole || !report_is_too_short(run)))
		screen_observe(screen, e, options,
		    run->store_path.length > 0 && run->signal == 0
			? arena_printf(&e->arena, "%s/latest", options->store)
			: NULL);
	screen_add_explanation(screen, e, failed ? options->workload : NULL);
	if (server_is_simulated(&options->cluster.node) || run->store_path.length == 0)
		return;
	shell_words_quote(&command, os_arguments[0]);
	buffer_append_string(&command, " why --transcript ");
	shell_words_quote(&command, arena_copy(&e->arena, run->store_path.bytes, run->store_path.length));
	screen_add(screen, SCREEN_REPLAY, words_take(&e->arena, &command));
}

void
report_explain_unsuccessful(const struct run *run, const struct test_options *options,
    const struct report_context *context, struct screen *screen)
{
	struct evidence evidence = evidence_of(run, options->workload);
	struct trace trace = {.limit = TRACE_MESSAGES_MAX};
	struct run again = {0};
	struct explanation e;

	evidence.is_slow = no_reply_is_slow_test(options);
	read_messages(&trace, &again, run, options);
	explanation_begin(&e, &run->history, &trace);
	if (run->cut != CUT_NONE || run->signal != 0)
		find_failure(&e, run, run, options);
	else if (!finding_of_silence(&e.finding, &evidence) &&
		 !finding_of_never(&e.finding, &evidence, evidence_has_failed))
		finding_of_failed(
		    &e.finding, &evidence, evidence_first_failure(&evidence, evidence_has_failed), "The first failure");
	finding_prefer_unanswered(&e.finding, &evidence);
	e.finding.is_slow = evidence.is_slow;
	fill_screen(screen, &e, run, options, context, true);
	explanation_free(&e);
	trace_free(&trace);
	run_free(&again);
}

/* The replays for this explanation must not stop at the signal. A second one ends eddy. It writes no pages. */
static void
explain_interrupted(const struct run *run, const struct test_options *options, const struct report_context *context,
    struct screen *screen)
{
	const double deadline = budget_deadline();
	struct trace trace = {.limit = INTERRUPTED_MESSAGES};
	struct run again = {0};
	struct explanation e;

	interrupt_spare_runs(true);
	budget_set_time(INTERRUPTED_REPLAY_S);
	read_messages(&trace, &again, run, options);
	budget_set_time(INTERRUPTED_SOURCE_S);
	explanation_begin(&e, &run->history, &trace);
	find_failure(&e, run, run, options);
	fill_screen(screen, &e, run, options, context, false);
	budget_set_deadline(deadline);
	interrupt_spare_runs(false);
	explanation_free(&e);
	trace_free(&trace);
	run_free(&again);
}

/* Returns the costs of a stored run, in the arena. They borrow `trace`. It also fills `brief`, unless that is NULL. */
static const struct costs *
read_costs(struct arena *arena, struct trace *trace, struct trace *brief, const struct run *run,
    const struct test_options *options)
{
	const uint64_t mean_bytes = (run->net.server_bytes + run->net.client_bytes) / (run->net.all.sent + 1);
	const struct evidence evidence = evidence_of(run, options->workload);
	struct transcript *transcript = arena_alloc(arena, sizeof(*transcript));

	trace->limit = MIN(COSTED_MESSAGES, 1 + COSTED_BYTES / (mean_bytes + 1));
	read_stored_messages(trace, brief, run);
	*transcript = transcript_make(arena, &run->history, trace);
	return costs_make(arena, transcript, &evidence);
}

bool
report_explain(const struct run *run, const struct test_options *options, const struct report_context *context,
    struct screen *screen)
{
	const bool stored = run->store_path.length > 0, failed = run->crashed || run->verdict != VERDICT_VALID;
	const bool has_rows = failed || options->transcript;
	struct trace trace = {.limit = has_rows ? TRACE_MESSAGES_MAX : SCENE_MESSAGES, .brief = !has_rows};
	struct trace costed = {0};
	struct explanation e = {0};
	struct screen lines = {0};
	struct run again = {0};
	struct recording recording;
	const struct costs *costs;
	bool has_pages;

	if (screen != NULL && report_explains_interrupt(run, options)) {
		explain_interrupted(run, options, context, screen);
		return false;
	}
	if (!stored && (screen == NULL || !has_rows))
		return false;
	if (has_rows) {
		read_messages(&trace, &again, run, options);
		explanation_begin(&e, &run->history, &trace);
		find_failure(&e, run, stored ? run : &again, options);
		/* The rows of the cause are those of another run if the program does not repeat itself. */
		if (context->cause != NULL && context->cause->hash == run->hash && trace.message_count > 0)
			e.cause = context->cause;
		fill_screen(&lines, &e, run, options, context, failed);
		if (context->explained != NULL)
			context->explained(context->arg, &e, stored ? &run->remarks : &again.remarks);
	}
	costs = stored && !failed ? read_costs(&e.arena, &costed, has_rows ? NULL : &trace, run, options) : e.costs;
	recording = recording_of(run, options, &trace, report_verdict(&e.arena, run));
	recording.explanation = failed ? &e : NULL;
	recording.source = e.source;
	recording.original_seed = context->original_seed;
	if (stored && !failed) {
		const struct summary summary = summary_of_run(run, options);

		recording.figures = summary_figures(&e.arena, &summary);
	}
	recording.costs = costs;
	recording.screen = &lines;
	has_pages = write_pages(run, options, context->scenario, &recording);
	if (screen != NULL)
		screen_add_all(screen, &lines);
	screen_free(&lines);
	explanation_free(&e);
	trace_free(&trace);
	trace_free(&costed);
	run_free(&again);
	return has_pages && failed;
}

void
report_page(const struct run *run, const struct test_options *options, const struct report_context *context,
    const char *verdict, FILE *out)
{
	const bool failed = verdict == NULL;
	struct trace trace = {0};
	struct buffer error = {0};
	struct screen lines = {0};
	struct explanation e;
	struct recording recording;
	struct scene scene;

	rewind(options->messages);
	trace_read(&trace, options->messages, &error);
	explanation_begin(&e, &run->history, &trace);
	if (failed)
		find_failure(&e, run, run, options);
	if (context->cause != NULL && context->cause->hash == run->hash)
		e.cause = context->cause;
	fill_screen(&lines, &e, run, options, context, failed);
	recording = recording_of(run, options, &trace, failed ? report_verdict(&e.arena, run) : verdict);
	recording.explanation = failed ? &e : NULL;
	recording.listing = &e;
	recording.costs = e.costs;
	recording.screen = &lines;
	scene_make(&scene, &recording);
	page_write(&scene, out);
	scene_free(&scene);
	screen_free(&lines);
	explanation_free(&e);
	buffer_free(&error);
	trace_free(&trace);
}
