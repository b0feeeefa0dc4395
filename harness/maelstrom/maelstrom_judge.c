/* Judges a run of Maelstrom as `eddy test --as-maelstrom` would, but without asking the nodes anything more. */
#include <sys/param.h>

#include "harness/check/fault_free.h"
#include "harness/check/unfinished_run.h"
#include "harness/explain/silence.h"
#include "harness/explain/words.h"
#include "harness/run/judge/judge.h"
#include "harness/run/judge/no_reply.h"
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
static const struct value *
with_violation(
    struct arena *arena, const struct value *result, const struct protocol *all, const struct protocol_entry *entry)
{
	const char *what = arena_printf(arena, "%s %s", entry->node, entry->cause), *others[PROTOCOL_ENTRIES_MAX];
	size_t count = 0;

	for (const struct protocol_entry *other = all->entries; other < all->entries + all->entry_count; other++) {
		if (other < entry && is_alike(other, entry))
			return result;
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
		return check_warn(arena, result, what);
	return check_beside_jepsen(arena, check_warn_overlooked(arena, result, NULL, what), result, what);
}

/* Adds what only the folder knows: the counts of messages, violations of the protocol, and time-outs without a cause.
 */
static const struct value *
complete(struct maelstrom_run *m, const struct value *results, bool strict)
{
	struct check_options check = judge_options(&m->options.test);
	const struct value *workload = value_get(results, "workload");
	const struct protocol *protocol = &m->run.protocol;
	struct arena *arena = &m->run.history.arena;
	const struct op *unanswered;
	const char *silence;

	check.net = &m->run.net;
	if (protocol_has_diverged(protocol))
		workload = check_with(arena, workload, CHECK_OVERLOOKED, NULL);
	if (m->survey.has_journal && m->survey.damage == NULL)
		results = check_with(arena, results, "net", check_net(arena, &m->run.history, &check));
	for (size_t i = 0; i < protocol->entry_count; i++)
		workload = with_violation(arena, workload, protocol, &protocol->entries[i]);
	silence = silence_warning(arena, &m->run.history, &check, m->options.test.cluster.nodes, &unanswered);
	if (silence != NULL && verdict_of(results) == VERDICT_VALID && !m->run.crashed && m->log.cutoff_count == 0)
		workload = check_warn(arena, workload,
		    words_join(arena, silence, ", and ", first_error_words(arena, &m->run.first_error)));
	else if (m->hidden_error != NULL && verdict_of(results) == VERDICT_VALID && !m->run.crashed)
		workload = check_warn(arena, workload,
		    arena_printf(arena,
			SENTENCE("hidden-by-kill error", "%s. If it crashed there, a kill hid that from Maelstrom"),
			m->hidden_error));
	results = check_with(arena, results, "workload", workload);
	if (protocol->entry_count > 0)
		results = check_with(
		    arena, results, "protocol", strict ? protocol_result(protocol) : lenient_result(protocol));
	return strict && protocol->errors > 0 ? check_with(arena, results, "valid?", &value_false) : results;
}

/* Only a whole journal can tell a missing reply from a late one. */
static const struct value *
with_silence(struct maelstrom_run *m, const struct value *results, const struct check_options *check)
{
	struct history *history = &m->run.history;

	if (verdict_of(results) != VERDICT_VALID || !m->survey.has_journal || m->survey.damage != NULL ||
	    !silence_has_timeouts(history) || !m->has_all_answers || m->run.crashed || m->log.cutoff_count > 0)
		return results;
	m->run.results = results;
	m->run.verdict = VERDICT_VALID;
	return check_with_workload(
	    &history->arena, results, no_reply_judge(&m->run, &m->options.test, check, &(struct reminders){0}));
}

static const struct value *
judge(struct maelstrom_run *m, bool strict)
{
	struct check_options check = judge_options(&m->options.test);
	const struct workload *workload = m->run.workload;
	const struct history *history = &m->run.history;
	struct arena *arena = &m->run.history.arena;
	const struct value *results, *result;

	check.strict = strict;
	results = check_all(arena, history, &check, workload->checker.check, workload->checker.explain.meanings);
	result = rules_judge_file(arena, value_get(results, "workload"), history, &workload->rules, &check);
	results = check_with_workload(arena, results, result);
	results = refusals_judge_errors(arena, results, history, workload, &check, false);
	results = refusals_judge_finals(arena, results, history, workload, SIZE_MAX, strict);
	return check_unfinished(arena, with_silence(m, complete(m, results, strict), &check), history);
}

void
maelstrom_run_judge(struct maelstrom_run *m)
{
	const struct value *workload;

	m->ours = m->run.results = judge(m, judging_is_strict(&m->options.test.check));
	workload = value_get(m->ours, "workload");
	if (!m->run.crashed && !result_is_failure(workload) && value_get(workload, CHECK_OVERLOOKED) != NULL)
		m->run.results = judge(m, true);
	m->run.verdict = verdict_of(m->run.results);
}
