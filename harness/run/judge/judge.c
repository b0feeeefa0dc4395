/* Calls the checks after a run, in the order in which the results show their facts. */
#include "judge.h"

#include "followers.h"
#include "harness/check/fault_free.h"
#include "harness/check/results.h"
#include "harness/explain/silence.h"
#include "harness/explain/words.h"
#include "harness/network/loop.h"
#include "harness/run/faults/fault.h"
#include "harness/run/workload/workload.h"
#include "inspection_facts.h"
#include "no_reply.h"
#include "proof.h"
#include "refusals.h"
#include "refusing.h"

/* ---- the terms ---------------------------------------------------------------------------- */

static bool
may_stall(const struct test_options *options)
{
	return faults_stall(options->nemesis.faults) || options->cluster.node.races != RACES_NONE;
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

struct judge_terms
judge_terms(const struct run *run, const struct test_options *test)
{
	struct judge_terms terms = {.workload = test->workload,
	    .check = options_of_run(test),
	    .judging = {.way = test_way(test),
		.choice = test->check.choice,
		.maelstrom_lacks = test->workload->maelstrom_lacks,
		.is_short = test->is_short},
	    .final_from =
		workload_has_final(test->workload) && run->final_from != SIZE_MAX ? (int64_t)run->final_from : -1,
	    .is_drawn = test->schedule.operations == NULL && test->scheduler == NULL};

	if (server_is_simulated(&test->cluster.node) && !terms.check.keeps_result)
		terms.check.date_ns = server_epoch_ms(&test->cluster.node) * MS_NS + run->remarks.origin;
	return terms;
}

/* ---- the history -------------------------------------------------------------------------- */

static bool
was_asked(const struct history *history, const char *f)
{
	for (size_t i = 0; i < history->count; i++)
		if (op_is_client(&history->ops[i]) && strcmp(history->ops[i].f, f) == 0)
			return true;
	return false;
}

/* Returns whether a kind of operation is missing. No client has happened to draw it, or nodes were down too much. */
static bool
lacks_operations(const struct history *history, const struct judge_terms *terms)
{
	for (const char *const *f = terms->workload->liveness.kinds; f != NULL && *f != NULL; f++)
		if ((terms->is_drawn && !was_asked(history, *f)) ||
		    (!history_has_success(history, *f) && history_excuses(history, EXCUSE_LATE_REPLY)))
			return true;
	return false;
}

/* A scenario or a search chooses its operations, so it may well choose only those that fail. */
void
judge_history(struct facts *facts, const struct history *history, const struct judge_terms *terms)
{
	const struct workload *workload = terms->workload;
	const struct history *seen = judging_conduct(terms->judging.way)->needs_final_reads
					 ? proof_history(facts->arena, history, (size_t)terms->final_from)
					 : history;

	facts_add_checkers(facts,
	    check_all(facts->arena, seen, &terms->check, workload->checker.check, workload->checker.explain.meanings),
	    lacks_operations(history, terms));
	if (workload->maelstrom_lacks) /* there is no second verdict */
		facts_put_part(
		    facts, "workload", check_with(facts->arena, facts_workload(facts), CHECK_OVERLOOKED, NULL));
	if (terms->is_drawn || !terms->judging.is_short)
		proof_check_successes(facts, history, workload, &terms->check);
	if (!terms->check.is_never_fault_free)
		refusals_check_errors(facts, history, workload, &terms->check, FACT_REFUSALS);
}

void
judge_run(struct run *run, const struct test_options *test, const struct value *liveness, const struct trace *messages)
{
	struct judge_terms terms = judge_terms(run, test);

	terms.check.net = &run->net;
	terms.check.messages = messages;
	terms.check.directory = run->store_path.length > 0 ? buffer_string(&run->store_path) : NULL;
	run->workload = test->workload;
	run->judging = terms.judging;
	judge_history(&run->facts, &run->history, &terms);
	run->checked_ops = run->history.count;
	run->checked_facts = run->facts.count;
	if (liveness != NULL)
		facts_put_part(&run->facts, "liveness", liveness);
}

/* ---- the protocol ------------------------------------------------------------------------- */

static struct fact
violation_of(const struct protocol_entry *entry)
{
	return (struct fact){
	    .kind = FACT_VIOLATION, .signature = entry->kind, .is_slow = strcmp(entry->rule, "late-reply") == 0};
}

void
judge_protocol(struct run *run, const struct test_options *test)
{
	const size_t before = run->facts.count;
	struct value *part = protocol_result(&run->protocol);

	if (run->workload != NULL && (run->late > 0 || (may_stall(test) && test_conduct(test)->excuses_late)))
		value_put_int(&run->history.arena, part, "late-replies", (int64_t)run->late);
	facts_put_part(&run->facts, "protocol", part);
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if (!run->protocol.entries[i].warning)
			facts_add(&run->facts, violation_of(&run->protocol.entries[i]));
	if (run->protocol.errors > 0 && run->facts.count == before) /* no entry describes them */
		facts_add(&run->facts, (struct fact){.kind = FACT_VIOLATION, .signature = test->check.choice.fail_on});
}

/* A violation that Maelstrom's way excuses would fail the run in eddy's. */
static void
note_excused(struct run *run)
{
	if (protocol_has_diverged(&run->protocol))
		facts_add(&run->facts, (struct fact){.kind = FACT_DIVERGED});
	for (size_t i = 0; run->protocol.lenient && i < run->protocol.entry_count; i++) {
		const struct protocol_entry *entry = &run->protocol.entries[i];
		struct fact fact = violation_of(entry);

		fact.overlooked = arena_printf(
		    &run->history.arena, "%s %.*s", entry->node, (int)strcspn(entry->cause, ":"), entry->cause);
		if (entry->excused && !entry->follows_stall)
			facts_add(&run->facts, fact);
	}
}

/* ---- recovery and silence ----------------------------------------------------------------- */

/* Returns whether the program has followers. Finding out takes another run, so it only does if that matters. */
static bool
check_recovery(struct run *run, const struct test_options *test, const struct inspection *in)
{
	const size_t final_from = workload_has_final(run->workload) ? run->final_from : SIZE_MAX;
	const struct value *liveness = value_get(run->facts.parts, "liveness");
	const bool only_followers =
	    value_get(liveness, "only-followers?") != NULL && value_get(liveness, "errors") == NULL;
	struct facts alone = {.arena = &run->history.arena}, helped = alone;
	bool has_followers;

	refusals_check_finals(&alone, &run->history, run->workload, final_from, false);
	refusals_check_finals(&helped, &run->history, run->workload, final_from, true);
	has_followers = (only_followers || (in->outcome == INSPECTION_UNANSWERED && in->has_asked_follower) ||
			    (helped.count < alone.count && facts_find(&run->facts, FACT_ANOMALY) == NULL)) &&
			followers_exist(run, test);
	if (has_followers)
		facts_add(&run->facts, (struct fact){.kind = FACT_WARNING,
					   .evidence = facts_entry(&run->facts, FOLLOWERS_KEY, &value_true)});
	refusals_check_finals(&run->facts, &run->history, run->workload, final_from, has_followers);
	if (has_followers && only_followers)
		facts_put_part(&run->facts, "liveness", check_with(run->facts.arena, liveness, "valid?", &value_true));
	else if (liveness != NULL && verdict_of(liveness) != VERDICT_VALID)
		facts_add(&run->facts, (struct fact){.kind = FACT_LIVENESS});
	return has_followers;
}

static void
note_silence(struct run *run, const struct test_options *test, const struct check_options *options)
{
	struct arena *arena = &run->history.arena;
	const struct op *first;
	const char *silence = silence_warning(arena, &run->history, options, test->cluster.nodes, &first);

	if (silence != NULL)
		facts_add(&run->facts,
		    (struct fact){.kind = FACT_SILENCE,
			.signature = RANKS_UNANSWERED,
			.text = words_join(arena, silence, ", and ", first_error_words(arena, &run->first_error)),
			.witnesses = ranks_witness(arena, first->index, "The first such time-out is marked"),
			.evidence = facts_entry(&run->facts, SILENCE_KEY, value_int(arena, first->index)),
			.is_minor = true});
}

/* ---- the whole ---------------------------------------------------------------------------- */

/* Nobody has waited for the missing replies of a run that had failed anyway. Being too short is no such failure. */
static bool
may_prove_silence(const struct run *run)
{
	struct judging judging = run->judging;

	judging.is_short = true;
	return !judging_has_proof(&judging, &run->facts) && !judge_ignores_a_node(run);
}

void
judge_further(struct run *run, const struct test_options *test, struct inspection *in,
    const struct reminders *reminders, const struct refusal_series *refused)
{
	const struct check_options options = options_of_run(test);
	const bool has_followers = check_recovery(run, test, in);

	judge_protocol(run, test);
	inspection_check_answers(run, test, in);
	if (!judge_ignores_a_node(run) && !judging_has_proof(&run->judging, &run->facts))
		note_silence(run, test, &options);
	inspection_check_end(run, test, in, has_followers);
	no_reply_check(run, test, &options, may_prove_silence(run) ? reminders : NULL);
	if (!test_conduct(test)->rechecks_refusals) /* then only a long series counts */
		refused = refusing_lasting(judge_refusal_series(run, test), &run->history, &options);
	refusing_add_fact(&run->facts, &run->history, refused);
	note_excused(run);
	proof_check_subkinds(&run->facts, &run->history, run->workload);
}

void
judge_conclude(struct run *run)
{
	run->verdict = judging_verdict(&run->judging, &run->facts);
	run->undecided = run->leak == NULL || !run->crashed ? judging_reason(&run->judging, &run->facts) : NULL;
	run->never_succeeds = judge_never_succeeds(run);
	run->results = results_write(&run->judging, &run->facts);
}

/* ---- shortcuts ---------------------------------------------------------------------------- */

static bool
is_grave(const struct run *run, const struct fact *fact)
{
	if (fact->kind == FACT_BROKEN_RULE || fact->kind == FACT_FINAL_ANOMALY)
		return !fact->yields && ranks_severity(fact->signature) <= SEVERITY_MISSING;
	return (fact->kind == FACT_REFUSALS || fact->kind == FACT_UNAVAILABLE) && !fact->yields &&
	       judging_weigh(&run->judging, fact) == WEIGHT_PROOF;
}

bool
judge_has_failure(const struct run *run)
{
	const struct value *liveness = value_get(run->facts.parts, "liveness");

	for (size_t i = 0; i < run->facts.count; i++)
		if (is_grave(run, &run->facts.items[i]))
			return true;
	for (size_t i = 0; i < run->protocol.entry_count; i++)
		if (!run->protocol.entries[i].warning &&
		    ranks_severity(run->protocol.entries[i].kind) < SEVERITY_SLIGHT)
			return true;
	return run->crashed || run->claims.broken != NULL || verdict_of(liveness) == VERDICT_INVALID ||
	       rules_are_moot(facts_workload(&run->facts));
}

bool
judge_never_succeeds(const struct run *run)
{
	const struct fact *fact = facts_find(&run->facts, FACT_NEVER_SUCCEEDS);

	return fact != NULL && judging_weigh(&run->judging, fact) != WEIGHT_NONE;
}

bool
judge_ignores_a_node(const struct run *run)
{
	for (size_t i = 0; run->protocol.lenient && i < run->protocol.entry_count; i++)
		if (run->protocol.entries[i].cuts_off)
			return true;
	return false;
}

struct refusal_series *
judge_refusal_series(struct run *run, const struct test_options *test)
{
	const struct check_options options = options_of_run(test);

	return refusing_find(&run->history.arena, &run->history, test->workload, &options, run->final_from);
}
