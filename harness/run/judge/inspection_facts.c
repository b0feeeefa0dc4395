/* Reads the outcome of the inspection, and applies the rule on answers to the whole history. */
#include "inspection_facts.h"

#include "harness/explain/words.h"
#include "harness/network/loop.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"
#include "judge.h"
#include "refusals.h"

/* ---- rules ------------------------------------------------------------------------------- */

/* Where a workload has no final phase, its checker may find an anomaly in the reads of the inspection. */
static void
check_again(struct run *run, const struct inspection *in)
{
	const struct workload_checker *checker = &run->workload->checker;
	struct check_options options = in->options;
	struct arena *arena = &run->history.arena;
	const struct value *result, *names;
	struct ranked gravest;

	if (judging_is_strict(&options) && run->store_path.length > 0)
		options.directory = buffer_string(&run->store_path);
	result = value_get(
	    check_one(arena, in->review.history, &options, checker->check, checker->explain.meanings), "workload");
	names = value_get(result, "anomaly-types");
	gravest = ranks_gravest(result);
	if (ranks_checker_fails(result))
		facts_add(&run->facts, (struct fact){.kind = FACT_FINAL_ANOMALY,
					   .signature = "final-anomaly",
					   .text = arena_printf(arena, "the reads after the test show an anomaly%s%s",
					       names != NULL ? " " : "", names != NULL ? check_text(arena, names) : ""),
					   .evidence = result});
	else if (gravest.severity < ranks_gravest(facts_workload(&run->facts)).severity)
		facts_add(&run->facts,
		    (struct fact){.kind = FACT_BROKEN_RULE, .signature = gravest.kind, .text = gravest.title});
}

/* Begins a review with nothing but the rule on answers. */
static void
review_answers(
    struct review *review, const struct history *history, const struct run *run, const struct check_options *options)
{
	review_begin(review, history, options, history->count);
	if (run->workload->rules.answers.apply != NULL)
		run->workload->rules.answers.apply(review);
}

static void
apply_rules(struct run *run, const struct check_options *options, struct inspection *in)
{
	const struct history *history = in->review.history != NULL ? in->review.history : &run->history;
	struct review *review = &in->review;

	run->kept_end = in->outcome == INSPECTION_FINISHED && review->error_count == 0;
	if (in->outcome != INSPECTION_FINISHED) {
		review_free(review);
		review_answers(review, history, run, options);
	} else if (run->workload->rules.answers.apply != NULL) {
		run->workload->rules.answers.apply(review);
	}
	run->kept_answers = review->error_count == 0;
	review_add_facts(review, &run->facts, false);
}

/* ---- lateness ---------------------------------------------------------------------------- */

/* All nodes have caught up, but only during the inspection. No delay explains an answer that was never true. */
static void
note_lateness(struct run *run, const struct check_options *options, const struct inspection *in)
{
	struct arena *arena = &run->history.arena;
	struct review review;

	review_answers(&review, &run->history, run, options);
	if (review_gravest(&review) == NULL || ranks_severity(review_gravest(&review)->kind->name) != SEVERITY_WRONG) {
		facts_add(&run->facts, (struct fact){.kind = FACT_WARNING,
					   .evidence = facts_entry(&run->facts, INSPECTION_CAUGHT_UP_KEY,
					       value_int(arena, in->caught_up))});
		if (in->late != NULL)
			facts_add(&run->facts,
			    (struct fact){.kind = FACT_LATE,
				.signature = RANKS_LATE,
				.text = arena_printf(arena,
				    SENTENCE("late-after-recovery difference time",
					"late, not lost: after the recovery %s, but the nodes catch up by %s"),
				    value_get(in->late, "title")->text, words_time(arena, in->caught_up)),
				.witnesses = value_copy(arena, value_get(in->late, "witnesses"))});
	}
	review_free(&review);
}

/* Maelstrom would have ended the final phase earlier. */
static void
note_overtime(struct run *run)
{
	const int limit_s = run->workload->generator.final.limit_s;
	const struct history *h = &run->history;
	struct arena *arena = &run->history.arena;
	int64_t took = 0, last = 0;

	for (size_t i = run->final_from; limit_s > 0 && i < h->count && !review_is_question(&h->ops[i]); i++)
		if (h->ops[i].type == OP_INVOKE && op_is_client(&h->ops[i])) {
			took = h->ops[i].time - h->ops[run->final_from].time;
			last = h->ops[i].index;
		}
	if (took > limit_s * S_NS)
		facts_add(&run->facts,
		    (struct fact){.kind = FACT_LATE,
			.signature = RANKS_LATE,
			.text = arena_printf(arena,
			    SENTENCE("late-final-reads",
				"late, not lost: the final reads went on for %s, but Maelstrom ends them after %d s"),
			    words_duration(arena, took), limit_s),
			.witnesses = ranks_witness(arena, last, "The last of them is marked"),
			.is_minor = true});
}

void
inspection_check_answers(struct run *run, const struct test_options *test, struct inspection *in)
{
	const bool was_behind =
	    in->doubt != DOUBT_NONE || (in->has_failed && in->rounds > 0 && run->workload->generator.final.limit_s > 0);
	const bool has_caught_up = in->outcome == INSPECTION_FINISHED && was_behind && in->review.error_count == 0;
	struct check_options options = judge_options(test);

	options.nodes = test->cluster.nodes;
	if (has_caught_up && (in->late != NULL || judge_has_failure(run)))
		note_lateness(run, &options, in);
	if (in->rounds > 0 && !workload_has_final(run->workload))
		check_again(run, in);
	if (test_has_rules(test) && !judge_has_failure(run)) {
		apply_rules(run, &options, in);
	} else if (test_has_rules(test) && !rules_are_moot(facts_workload(&run->facts))) {
		review_free(&in->review); /* a stall may yet excuse that failure, but never a wrong answer */
		review_answers(&in->review, &run->history, run, &options);
		review_add_facts(&in->review, &run->facts, true);
	}
	review_free(&in->review);
}

/* ---- an inspection without an answer ----------------------------------------------------- */

/* If the checker is blind, the inspection has taken the place of the final reads. */
static void
note_unanswered(struct run *run, const struct test_options *test, const struct inspection *in)
{
	refusals_add_unchecked(&run->facts, test_checker_is_blind(test) ? FACT_NO_FINAL_READ : FACT_UNINSPECTED,
	    arena_printf(&run->history.arena,
		"%s failed to answer its last read, %lld s after the test, so its final state could not be checked",
		in->silent, (long long)(in->patience_ns / S_NS)),
	    in->unanswered, true);
}

/* With --fail-on, an error that the user has set aside may have kept it going. */
static void
note_unfinished(struct run *run, const struct test_options *test, const struct inspection *in)
{
	facts_add(&run->facts,
	    (struct fact){.kind = test->check.choice.fail_on == NULL ? FACT_INCOMPLETE : FACT_WARNING,
		.signature = RANKS_UNCHECKED,
		.text =
		    in->rounds == INSPECTION_ROUNDS_MAX
			? "the final state is unknown, since the nodes were still catching up when eddy stopped asking"
			: "the final state was not checked, since eddy's queries after the test never finished",
		.witnesses =
		    ranks_witness(&run->history.arena, (int64_t)run->history.count - 1, "The last operation is marked"),
		.is_minor = true});
}

void
inspection_check_end(struct run *run, const struct test_options *test, const struct inspection *in, bool has_followers)
{
	if (in->outcome == INSPECTION_UNANSWERED && !(in->has_asked_follower && has_followers) &&
	    (judging_is_strict(&test->check) || !judge_ignores_a_node(run)))
		note_unanswered(run, test, in);
	if (in->outcome == INSPECTION_UNFINISHED)
		note_unfinished(run, test, in);
	if (!judge_has_failure(run))
		note_overtime(run);
}
