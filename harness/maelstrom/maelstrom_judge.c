/* Judges a run of Maelstrom as `eddy test --as-maelstrom` would, but without asking the nodes anything more. */
#include <sys/param.h>

#include "harness/check/results.h"
#include "harness/explain/silence.h"
#include "harness/explain/words.h"
#include "harness/run/judge/judge.h"
#include "harness/run/judge/no_reply.h"
#include "harness/run/judge/proof.h"
#include "harness/run/judge/refusals.h"
#include "harness/run/questions/reminders.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"
#include "maelstrom_run.h"

static const struct value *
lenient_result(const struct protocol *protocol)
{
	struct protocol lenient = *protocol;

	for (size_t i = 0; i < lenient.entry_count; i++)
		lenient.entries[i].warning = true;
	lenient.warnings += lenient.errors;
	lenient.errors = 0;
	return protocol_result(&lenient);
}

static bool
is_alike(const struct protocol_entry *a, const struct protocol_entry *b)
{
	return strcmp(a->rule, b->rule) == 0 && strcmp(a->signature, b->signature) == 0 && a->warning == b->warning;
}

/* The first entry of a kind stands for those of the other nodes, too. */
static void
warn_of_violation(struct facts *facts, const struct protocol *all, const struct protocol_entry *entry)
{
	struct arena *arena = facts->arena;
	const char *what = arena_printf(arena, "%s %s", entry->node, entry->cause), *others[PROTOCOL_ENTRIES_MAX];
	size_t count = 0;

	for (const struct protocol_entry *other = all->entries; other < all->entries + all->entry_count; other++) {
		if (other < entry && is_alike(other, entry))
			return;
		if (other > entry && is_alike(other, entry))
			others[count++] = other->node;
	}
	if (strcmp(entry->rule, "stdout") == 0 && entry->line->length > 0)
		what = arena_printf(
		    arena, "%s printed a line that is not a message: %s", entry->node, check_text(arena, entry->line));
	else if (entry->line->length > 0)
		what = arena_printf(arena, "%s (%s)", what, entry->line->text);
	if (count > 0)
		what = arena_printf(arena, "%s. %s broke this rule, too", what, words_list(arena, others, count));
	if (entry->warning)
		facts_warn(facts, what);
	else
		facts_add(facts, (struct fact){.kind = FACT_WARNING,
				     .text = arena_printf(arena, "%s. Jepsen ignores that", what),
				     .overlooked = what});
}

/* A crash, or a node that Maelstrom has ignored, explains any time-out. */
static void
warn_of_silence(struct maelstrom_run *m, const struct check_options *check)
{
	struct arena *arena = &m->run.history.arena;
	const struct op *unanswered;
	const char *text = silence_warning(arena, &m->run.history, check, m->options.test.cluster.nodes, &unanswered);

	if (text != NULL && m->log.cutoff_count == 0)
		text = words_join(arena, text, ", and ", first_error_words(arena, &m->run.first_error));
	else if (m->hidden_error != NULL)
		text = arena_printf(arena,
		    SENTENCE("hidden-by-kill error", "%s. If it crashed there, a kill hid that from Maelstrom"),
		    m->hidden_error);
	else
		return;
	if (!m->run.crashed)
		facts_add(&m->run.facts, (struct fact){.kind = FACT_WARNING, .text = text, .is_minor = true});
}

/* Adds what only the folder knows: the counts of messages, violations of the protocol, and time-outs without a cause.
 */
static void
check_folder(struct maelstrom_run *m, struct check_options check)
{
	const struct protocol *protocol = &m->run.protocol;
	struct facts *facts = &m->run.facts;

	check.net = &m->run.net;
	if (protocol_has_diverged(protocol))
		facts_add(facts, (struct fact){.kind = FACT_DIVERGED});
	if (m->survey.has_journal && m->survey.damage == NULL)
		facts_put_part(facts, "net", check_net(facts->arena, &m->run.history, &check));
	for (size_t i = 0; i < protocol->entry_count; i++)
		warn_of_violation(facts, protocol, &protocol->entries[i]);
	warn_of_silence(m, &check);
	if (protocol->entry_count > 0)
		facts_put_part(facts, "protocol",
		    m->run.judging.way == WAY_EDDY ? protocol_result(protocol) : lenient_result(protocol));
	if (protocol->errors > 0)
		facts_add(facts, (struct fact){.kind = FACT_VIOLATION});
}

/* Only a whole journal can tell a missing reply from a late one. */
static void
check_replies(struct maelstrom_run *m, const struct check_options *check)
{
	const struct history *history = &m->run.history;

	if (!m->survey.has_journal || m->survey.damage != NULL || !silence_has_timeouts(history) ||
	    !m->has_all_answers || m->run.crashed || m->log.cutoff_count > 0)
		return;
	no_reply_check(&m->run, &m->options.test, check, &(struct reminders){0});
}

/* The folder does not say what the faults really did, so no refusal is a proof. */
static void
judge(struct maelstrom_run *m, enum way way)
{
	struct check_options check = judge_options(&m->options.test);
	const struct workload *workload = m->run.workload;
	const struct history *history = &m->run.history;
	struct facts *facts = &m->run.facts;

	check.strict = way == WAY_EDDY;
	m->run.judging = (struct judging){.way = way};
	*facts = (struct facts){.arena = &m->run.history.arena};
	facts_add_checkers(facts,
	    check_all(facts->arena, history, &check, workload->checker.check, workload->checker.explain.meanings),
	    false);
	rules_check_file(facts, history, &workload->rules, &check);
	proof_check_successes(facts, history, workload, &check);
	refusals_check_errors(facts, history, workload, &check, FACT_SOME_REFUSALS);
	refusals_check_finals(facts, history, workload, SIZE_MAX, false);
	check_folder(m, check);
	if (judging_verdict(&m->run.judging, facts) != VERDICT_INVALID)
		check_replies(m, &check);
	facts_add_unfinished(facts, &m->run.judging, history);
	m->run.verdict = judging_verdict(&m->run.judging, facts);
	m->run.results = results_write(&m->run.judging, facts);
}

void
maelstrom_run_judge(struct maelstrom_run *m)
{
	const struct value *workload;

	judge(m, judging_is_strict(&m->options.test.check) ? WAY_EDDY : WAY_MAELSTROM);
	m->ours = m->run.results;
	m->our_facts = m->run.facts;
	m->our_judging = m->run.judging;
	workload = value_get(m->ours, "workload");
	if (!m->run.crashed && !result_is_failure(workload) && value_get(workload, CHECK_OVERLOOKED) != NULL)
		judge(m, WAY_EDDY);
	if (m->run.verdict < verdict_of(m->ours)) { /* for eddy it is only too short */
		m->run.results = m->ours;
		m->run.verdict = verdict_of(m->ours);
	}
}
