/* Calls the checkers after a run, and puts their results together. */
#include <string.h>

#include "failure.h"
#include "followers.h"
#include "harness/check/fault_free.h"
#include "harness/explain/silence.h"
#include "harness/explain/words.h"
#include "harness/network/loop.h"
#include "harness/run/faults/fault.h"
#include "harness/run/questions/inspection.h"
#include "harness/run/run.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"
#include "judge.h"
#include "no_reply.h"
#include "proof.h"
#include "refusals.h"
#include "refusing.h"
#include "storm_result.h"

static bool
may_stall(const struct test_options *options)
{
	return faults_stall(options->nemesis.faults) || options->cluster.node.races != RACES_NONE;
}

static const struct value *
protocol_part(struct run *run, const struct test_options *options)
{
	struct value *map = protocol_result(&run->protocol);

	if (run->late > 0 || (may_stall(options) && !options->as_maelstrom))
		value_put_int(&run->history.arena, map, "late-replies", (int64_t)run->late);
	return map;
}

static enum verdict
verdict_under(const struct value *results, const char *key)
{
	const struct value *part = value_get(results, key);

	return part != NULL ? verdict_of(part) : VERDICT_VALID;
}

static bool
was_asked(const struct history *history, const char *f)
{
	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]) && strcmp(history->ops[i].f, f) == 0)
			return true;
	return false;
}

/*
 * Returns whether a kind of operation is missing, and the checker cannot judge without. Either no client has happened
 * to draw it, or nodes were down too much.
 */
static bool
lacks_operations(const struct run *run, const struct test_options *test, const struct value *results)
{
	const bool is_drawn = test->schedule.operations == NULL && test->scheduler == NULL;

	if (verdict_under(results, "workload") != VERDICT_UNKNOWN ||
	    value_get(value_get(results, "workload"), "error") != NULL)
		return false;
	for (const char *const *f = test->workload->liveness.kinds; f != NULL && *f != NULL; f++)
		if ((is_drawn && !was_asked(&run->history, *f)) ||
		    (!history_has_success(&run->history, *f) && history_excuses(&run->history, EXCUSE_LATE_REPLY)))
			return true;
	return false;
}

/*
 * Returns the verdict. Runs of a sweep are short. There an operation that never succeeded says little, so :stats is
 * left out; and operations that were too few to judge are no fault. The sweep asks for successes in all its runs.
 */
static enum verdict
judge(const struct run *run, const struct test_options *test, const struct value *results)
{
	enum verdict verdict = run->protocol.errors > 0 ? VERDICT_INVALID : VERDICT_VALID;

	if (!test->is_short)
		return verdict_worse(verdict, verdict_of(results));
	if (!results_lack_transactions(results) && !lacks_operations(run, test, results))
		verdict = verdict_worse(verdict, verdict_under(results, "workload"));
	return verdict_worse(verdict, verdict_under(results, "availability"));
}

struct check_options
judge_options(const struct test_options *test)
{
	struct check_options options = test->check;

	options.latency_ms = test->latency.mean_ms + test->transit_us / 1000;
	if (test->cluster.node.races != RACES_NONE)
		options.latency_ms += RACES_DELAY_MS;
	options.max_txn_length = test->max_txn_length;
	options.keeps_result = test->schedule.inspects != INSPECTS_ALL;
	options.node_count = test->cluster.node_count;
	options.recovery_s = test->schedule.recovery_s;
	options.is_never_fault_free = test->scheduler != NULL;
	return options;
}

/* The same, with the names of the nodes. */
static struct check_options
options_of_run(const struct test_options *test)
{
	struct check_options options = judge_options(test);

	options.nodes = test->cluster.nodes;
	return options;
}

void
judge_run(struct run *run, const struct test_options *test, const struct value *liveness, const struct trace *messages)
{
	struct arena *arena = &run->history.arena;
	struct check_options options = options_of_run(test);
	struct value *all = value_collection(arena, VALUE_MAP);
	const struct value *results;

	options.net = &run->net;
	options.messages = messages;
	if (server_is_simulated(&test->cluster.node) && !options.keeps_result)
		options.date_ns = server_epoch_ms(&test->cluster.node) * MS_NS + run->remarks.origin;
	options.directory = run->store_path.length > 0 ? buffer_string(&run->store_path) : NULL;
	run->workload = test->workload;
	results = check_all(arena,
	    test->as_maelstrom
		? &run->history
		: proof_history(arena, &run->history, workload_has_final(run->workload) ? run->final_from : SIZE_MAX),
	    &options, run->workload->checker.check, run->workload->checker.explain.meanings);
	if (run->workload->maelstrom_lacks) /* there is no second verdict */
		results = check_with_workload(
		    arena, results, check_with(arena, value_get(results, "workload"), CHECK_OVERLOOKED, NULL));
	if (!options.is_never_fault_free)
		results = refusals_judge_errors(
		    arena, results, &run->history, run->workload, &options, test_forbids_refusals(test));
	run->verdict = judge(run, test, results);
	for (size_t i = 0; i + 1 < results->count; i += 2)
		if (!value_is_keyword(results->items[i], "valid?"))
			value_put(arena, all, results->items[i], results->items[i + 1]);
	if (liveness != NULL)
		value_put_keyword(arena, all, "liveness", liveness);
	value_put_keyword(arena, all, "protocol", protocol_part(run, test));
	value_put_keyword(arena, all, "valid?", verdict_value(run->verdict));
	run->results = all;
}

void
judge_ended(struct run *run, const char *key, const struct value *part)
{
	struct arena *arena = &run->history.arena;
	struct value *all = value_collection(arena, VALUE_MAP);

	run->verdict = run->protocol.errors > 0 ? VERDICT_INVALID : verdict_of(part);
	if (key != NULL)
		value_put_keyword(arena, all, key, part);
	value_put_keyword(arena, all, "protocol", protocol_result(&run->protocol));
	value_put_keyword(arena, all, "valid?", verdict_value(run->verdict));
	run->results = all;
}

static void
replace_workload_result(struct run *run, const struct value *result)
{
	struct arena *arena = &run->history.arena;

	if (result == value_get(run->results, "workload"))
		return;
	run->results = check_with(arena, run->results, "workload", result);
	if (verdict_of(result) == VERDICT_INVALID && !results_lack_transactions(run->results))
		run->verdict = VERDICT_INVALID;
	run->results = check_with(arena, run->results, "valid?", verdict_value(run->verdict));
}

bool
judge_has_failure(const struct run *run)
{
	static const char *const sections[] = {
	    "crash", "claim", "storm", "availability", "liveness", "membership", NULL};
	char failure[FAILURE_MAX];

	failure_of_run(failure, run);
	for (const char *const *section = sections; *section != NULL; section++)
		if (failure_has(failure, *section))
			return true;
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if (!run->protocol.entries[i].warning &&
		    ranks_severity(run->protocol.entries[i].kind) < SEVERITY_SLIGHT)
			return true;
	return rules_are_moot(value_get(run->results, "workload"));
}

/* ---- beyond Jepsen --------------------------------------------------------------------------- */

/* Where a workload has no final phase, its checker may find an anomaly in the reads of the inspection. */
static void
check_again(struct run *run, const struct inspection *in)
{
	const struct workload_checker *checker = &run->workload->checker;
	const struct value *before = value_get(run->results, "workload"), *result, *names;
	struct check_options options = in->options;
	struct arena *arena = &run->history.arena;
	const bool fails = judging_fails(&options, "final-anomaly");
	struct ranked overlooked;
	const char *what;

	if (judging_is_strict(&options) && run->store_path.length > 0)
		options.directory = buffer_string(&run->store_path);
	result = value_get(
	    check_one(arena, in->review.history, &options, checker->check, checker->explain.meanings), "workload");
	if (!ranks_checker_fails(result)) {
		overlooked = ranks_gravest(result);
		if (overlooked.severity < ranks_gravest(before).severity)
			replace_workload_result(
			    run, check_overlooked(arena, before, &options, overlooked.kind, overlooked.title));
		return;
	}
	names = value_get(result, "anomaly-types");
	what = arena_printf(arena, "the reads after the test show an anomaly%s%s", names != NULL ? " " : "",
	    names != NULL ? check_text(arena, names) : "");
	result = fails ? result : check_warn_overlooked(arena, before, "final-anomaly", what);
	result = ranks_record(arena, result, "final-anomaly", what, fails);
	replace_workload_result(run, check_beside_jepsen(arena, result, before, what));
}

static void
apply_rules(struct run *run, const struct test_options *test, struct inspection *in)
{
	struct check_options options = judge_options(test);
	struct review *review = &in->review;

	options.nodes = test->cluster.nodes;
	if (in->outcome != INSPECTION_FINISHED) {
		const struct history *history = review->history != NULL ? review->history : &run->history;

		review_free(review);
		review_begin(review, history, &options, history->count);
	}
	run->kept_end = in->outcome == INSPECTION_FINISHED && review->error_count == 0;
	if (run->workload->rules.answers.apply != NULL)
		run->workload->rules.answers.apply(review);
	run->kept_answers = review->error_count == 0;
	replace_workload_result(run, review_result(review, &run->history.arena, value_get(run->results, "workload")));
	review_free(review);
}

/* Returns the severity of the gravest answer that breaks a rule, or -1 if none does. */
static int
gravest_answer(const struct run *run, const struct test_options *test)
{
	struct check_options options = judge_options(test);
	struct review review = {0};
	int gravest = -1;

	if (run->workload->rules.answers.apply == NULL)
		return gravest;
	options.nodes = test->cluster.nodes;
	review_begin(&review, &run->history, &options, run->history.count);
	run->workload->rules.answers.apply(&review);
	for (size_t i = 0; i < review.error_count; i++)
		if (gravest == -1 || (int)ranks_severity(review.errors[i].kind->name) < gravest)
			gravest = (int)ranks_severity(review.errors[i].kind->name);
	review_free(&review);
	return gravest;
}

bool
judge_has_wrong_answer(const struct run *run, const struct test_options *test)
{
	const struct value *result = value_get(run->results, "workload");

	return result != NULL && !rules_are_moot(result) && gravest_answer(run, test) != -1;
}

static void
name_warning(struct run *run, const char *kind, const char *warning, const struct value *witnesses)
{
	replace_workload_result(run,
	    ranks_name_warning(&run->history.arena, value_get(run->results, "workload"), kind, warning, witnesses));
}

static void
note_late(struct run *run, const struct value *witnesses, const char *what)
{
	replace_workload_result(
	    run, check_note(&run->history.arena, value_get(run->results, "workload"), RANKS_LATE, what));
	name_warning(run, RANKS_LATE, what, witnesses);
}

/* Maelstrom would have ended the final phase earlier. */
static void
note_overtime(struct run *run)
{
	const int limit_s = run->workload->generator.final.limit_s;
	const struct history *h = &run->history;
	int64_t took = 0, last = 0;

	for (size_t i = run->final_from; limit_s > 0 && i < h->count && !review_is_question(&h->ops[i]); i++)
		if (h->ops[i].type == OP_INVOKE && op_is_client(&h->ops[i])) {
			took = h->ops[i].time - h->ops[run->final_from].time;
			last = h->ops[i].index;
		}
	if (took > limit_s * S_NS)
		note_late(run, ranks_witness(&run->history.arena, last, "The last of them is marked"),
		    arena_printf(&run->history.arena,
			SENTENCE("late-final-reads",
			    "late, not lost: the final reads went on for %s, but Maelstrom ends them after %d s"),
			words_duration(&run->history.arena, took), limit_s));
}

/* All nodes have caught up, but only during the inspection. */
static void
note_lateness(struct run *run, const struct inspection *in)
{
	struct arena *arena = &run->history.arena;
	const struct value *late = value_int(arena, in->caught_up);

	replace_workload_result(run, check_with(arena, value_get(run->results, "workload"), "eddy/late", late));
	if (in->late != NULL)
		note_late(run, value_copy(arena, value_get(in->late, "witnesses")),
		    arena_printf(arena,
			SENTENCE("late-after-recovery difference time",
			    "late, not lost: after the recovery %s, but the nodes catch up by %s"),
			value_get(in->late, "title")->text, words_time(arena, in->caught_up)));
}

static void
note_unchecked(struct run *run, const struct test_options *test, const struct inspection *in)
{
	struct arena *arena = &run->history.arena;
	const char *why = arena_printf(arena,
	    "%s failed to answer its last read, %lld s after the test, so its final state could not be checked",
	    in->silent, (long long)(in->patience_ns / S_NS));
	const struct value *results = refusals_unchecked(arena, run->results, why, in->unanswered,
	    judging_is_strict(&test->check) || (test_forbids_refusals(test) && test_checker_is_blind(test)));

	run->verdict = verdict_of(results);
	run->results = results;
}

/* A node may have violated the protocol since judge_run(). */
static void
update_protocol(struct run *run, const struct test_options *test)
{
	struct arena *arena = &run->history.arena;

	if (run->protocol.errors > 0)
		run->verdict = VERDICT_INVALID;
	run->results = check_with(arena, run->results, "protocol", protocol_part(run, test));
	run->results = check_with(arena, run->results, "valid?", verdict_value(run->verdict));
}

bool
judge_ignores_a_node(const struct run *run)
{
	for (size_t i = 0; run->protocol.lenient && i < run->protocol.entry_count; i++)
		if (run->protocol.entries[i].cuts_off)
			return true;
	return false;
}

/* A violation that Maelstrom's way excuses would fail the run in eddy's. */
static void
note_excused(struct run *run)
{
	struct arena *arena = &run->history.arena;

	if (protocol_has_diverged(&run->protocol))
		replace_workload_result(
		    run, check_with(arena, value_get(run->results, "workload"), CHECK_OVERLOOKED, NULL));
	for (size_t i = 0; run->protocol.lenient && i < run->protocol.entry_count; i++) {
		const struct protocol_entry *entry = &run->protocol.entries[i];
		const struct value *result = value_get(run->results, "workload");

		if (entry->excused && !entry->follows_stall)
			replace_workload_result(run, check_beside_jepsen(arena, result, result,
							 arena_printf(arena, "%s %.*s", entry->node,
							     (int)strcspn(entry->cause, ":"), entry->cause)));
	}
}

static void
note_silence(struct run *run, const struct test_options *test)
{
	const struct check_options options = options_of_run(test);
	struct arena *arena = &run->history.arena;
	const struct op *first;
	const char *silence = silence_warning(arena, &run->history, &options, test->cluster.nodes, &first);

	if (silence == NULL)
		return;
	silence = words_join(arena, silence, ", and ", first_error_words(arena, &run->first_error));
	replace_workload_result(run,
	    check_with(arena, check_warn_first(arena, value_get(run->results, "workload"), RANKS_UNANSWERED, silence),
		SILENCE_KEY, value_int(arena, first->index)));
	name_warning(
	    run, RANKS_UNANSWERED, silence, ranks_witness(arena, first->index, "The first such time-out is marked"));
}

static void
note_unfinished(struct run *run, const struct test_options *test, const struct inspection *in)
{
	const char *warning =
	    in->rounds == INSPECTION_ROUNDS_MAX
		? "the final state is unknown, since the nodes were still catching up when eddy stopped asking"
		: "the final state was not checked, since eddy's queries after the test never finished";

	replace_workload_result(
	    run, check_warn_of(&run->history.arena, value_get(run->results, "workload"), RANKS_UNCHECKED, warning));
	name_warning(run, RANKS_UNCHECKED, warning,
	    ranks_witness(&run->history.arena, (int64_t)run->history.count - 1, "The last operation is marked"));
	if (!test->as_maelstrom && test->check.choice.fail_on == NULL)
		judge_doubt(run, warning);
}

/* ---- recovery and final reads ------------------------------------------------------------------ */

static const struct value *
with_finals(struct run *run, const struct test_options *test)
{
	return refusals_judge_finals(&run->history.arena, run->results, &run->history, run->workload,
	    workload_has_final(run->workload) ? run->final_from : SIZE_MAX,
	    test_forbids_refusals(test) || judging_is_strict(&test->check));
}

/* Asks whether the program has followers only if that would change the verdict. */
static void
note_followers(struct run *run, const struct test_options *test, const struct inspection *in)
{
	struct arena *arena = &run->history.arena;
	const struct value *before = run->results, *liveness = value_get(before, "liveness");
	const bool lacks_finals = with_finals(run, test) != before;
	const bool has_asked_follower = in->outcome == INSPECTION_UNANSWERED && in->has_asked_follower;
	const bool only_followers =
	    value_get(liveness, "only-followers?") != NULL && value_get(liveness, "errors") == NULL;

	replace_workload_result(run, check_with(arena, value_get(before, "workload"), FOLLOWERS_KEY, &value_true));
	if (!(only_followers || has_asked_follower || (lacks_finals && with_finals(run, test) == run->results)) ||
	    !followers_exist(run, test))
		run->results = before;
	else if (only_followers)
		run->results =
		    check_with(arena, run->results, "liveness", check_with(arena, liveness, "valid?", &value_true));
}

static void
judge_recovery(struct run *run, const struct test_options *test, const struct inspection *in)
{
	const struct value *results;

	note_followers(run, test, in);
	results = with_finals(run, test);
	if (results != run->results)
		run->verdict = verdict_worse(run->verdict, verdict_under(results, "workload"));
	run->verdict = verdict_worse(run->verdict, verdict_under(results, "liveness"));
	run->results = check_with(&run->history.arena, results, "valid?", verdict_value(run->verdict));
}

/* ---- the whole --------------------------------------------------------------------------------- */

bool
judge_never_succeeds(const struct run *run, const struct test_options *test)
{
	const struct check_options options = options_of_run(test);

	return !test->as_maelstrom &&
	       (!test->is_short || (test->schedule.operations == NULL && test->scheduler == NULL)) &&
	       proof_blames_program(run->results, &run->history, run->workload, &options);
}

struct refusal_series *
judge_refusal_series(struct run *run, const struct test_options *test)
{
	const struct check_options options = options_of_run(test);

	return refusing_find(&run->history.arena, &run->history, test->workload, &options, run->final_from);
}

/* Maelstrom's way has no retries, so there only a long series gets a warning. */
static void
note_refusing(struct run *run, const struct test_options *test, const struct refusal_series *proof)
{
	const struct check_options options = options_of_run(test);
	const struct value *result = value_get(run->results, "workload");
	const struct refusal_series *series = proof;

	if (test->as_maelstrom && proof == NULL && run->verdict == VERDICT_VALID)
		series = refusing_lasting(judge_refusal_series(run, test), &run->history, &options);
	if (series == NULL || (result_is_failure(result) && !result_lacks_transactions(result)))
		return;
	run->results =
	    refusing_judge(&run->history.arena, run->results, &run->history, run->workload, series, proof != NULL);
	if (proof != NULL)
		run->verdict = VERDICT_INVALID;
}

/* A seed of a sweep need not have a success of each kind. But if it is invalid alone, then it is there, too. */
static void
demand_proof(struct run *run, const struct test_options *test)
{
	const struct check_options options = options_of_run(test);
	struct arena *arena = &run->history.arena;

	run->results = proof_judge(arena, run->results, &run->history, run->workload, &options);
	run->never_succeeds = judge_never_succeeds(run, test);
	if (run->never_succeeds)
		run->results = check_with(arena, run->results, "valid?", verdict_value(VERDICT_INVALID));
	else if (!test->is_short)
		run->results = proof_judge_subkinds(arena, run->results, &run->history, run->workload);
	run->verdict = verdict_of(run->results);
}

void
judge_further(struct run *run, const struct test_options *test, struct inspection *in,
    const struct reminders *reminders, const struct refusal_series *refused)
{
	const char *chosen = test->check.choice.fail_on;
	const struct check_options options = options_of_run(test);
	const bool was_behind =
	    in->doubt != DOUBT_NONE || (in->has_failed && in->rounds > 0 && run->workload->generator.final.limit_s > 0);
	const bool has_caught_up = in->outcome == INSPECTION_FINISHED && was_behind && in->review.error_count == 0;

	judge_recovery(run, test, in);
	/* No delay explains an answer that was never true. */
	if (has_caught_up && (in->late != NULL || judge_has_failure(run)) &&
	    gravest_answer(run, test) != SEVERITY_WRONG)
		note_lateness(run, in);
	update_protocol(run, test);
	if (in->rounds > 0 && !workload_has_final(run->workload))
		check_again(run, in);
	if (test_has_rules(test) && !judge_has_failure(run))
		apply_rules(run, test, in);
	if ((run->verdict == VERDICT_VALID || (run->verdict == VERDICT_UNKNOWN && chosen != NULL)) &&
	    !judge_ignores_a_node(run))
		note_silence(run, test);
	if (run->verdict == VERDICT_VALID && in->outcome == INSPECTION_UNANSWERED &&
	    (judging_is_strict(&options) || !judge_ignores_a_node(run)) &&
	    !(in->has_asked_follower && value_get(value_get(run->results, "workload"), FOLLOWERS_KEY) != NULL))
		note_unchecked(run, test, in);
	if (run->verdict == VERDICT_VALID && in->outcome == INSPECTION_UNFINISHED)
		note_unfinished(run, test, in);
	if (run->verdict == VERDICT_VALID && !judge_has_failure(run))
		note_overtime(run);
	if (run->verdict != VERDICT_INVALID)
		replace_workload_result(
		    run, rules_fail_on_warning(&run->history.arena, value_get(run->results, "workload"), chosen));
	replace_workload_result(run, no_reply_judge(run, test, &options, reminders));
	note_refusing(run, test, refused);
	note_excused(run);
	if (!test->as_maelstrom)
		demand_proof(run, test);
}

void
judge_doubt(struct run *run, const char *reason)
{
	run->undecided = reason;
	run->verdict = VERDICT_UNKNOWN;
	if (run->results != NULL)
		run->results = proof_doubt(&run->history.arena, run->results, reason);
}

void
judge_refused(struct run *run, const char *refusal)
{
	struct arena *arena = &run->history.arena;
	const char *reason = arena_printf(arena,
	    SENTENCE("cannot-judge-operation refusal", "no checker can judge this scenario, because of %s"), refusal);

	run->claims.broken = NULL;
	run->storm = NULL;
	run->results = value_collection(arena, VALUE_MAP);
	judge_doubt(run, reason);
}

void
judge_note_storm(struct run *run)
{
	struct arena *arena = &run->history.arena;
	const struct value *result = value_get(run->results, "workload");
	const char *title = run->storm != NULL ? storm_title(arena, run->storm) : NULL;

	if (title == NULL)
		return;
	if (result == NULL) {
		run->results = check_with(arena,
		    check_with(arena, check_with(arena, run->results, "valid?", NULL), "storm",
			check_with(arena, run->storm, "valid?", verdict_value(VERDICT_UNKNOWN))),
		    "valid?", verdict_value(run->verdict));
		return;
	}
	result = check_warn_first(arena, check_beside_jepsen(arena, result, result, title), "storm", title);
	run->results = check_with(arena, run->results, "workload", ranks_record(arena, result, "storm", title, false));
}

void
judge_claims(struct run *run)
{
	claims_describe(&run->claims, &run->report);
	judge_ended(run, "claims", claims_result(&run->claims, &run->history.arena));
}

void
judge_warn(struct run *run, const char *warning)
{
	struct arena *arena = &run->history.arena;

	run->results = check_with(
	    arena, run->results, "workload", check_warn(arena, value_get(run->results, "workload"), warning));
}
