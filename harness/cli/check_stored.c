/* The checkers run again, so a changed history gets the verdict that it deserves. */
#include "check_stored.h"

#include "harness/check/results.h"
#include "harness/explain/trace.h"
#include "harness/run/judge/failure.h"
#include "harness/run/store/stored_facts.h"
#include "harness/run/workload/workload.h"

/* Returns whether there is a whole log of the run's messages. */
static bool
read_messages(struct trace *trace, struct arena *arena, const char *folder)
{
	FILE *file = fopen(arena_printf(arena, "%s/messages.jsonl", folder), "re");
	struct buffer error = {};
	bool is_read;

	if (file == NULL)
		return false;
	trace->limit = TRACE_MESSAGES_MAX;
	is_read = trace_read(trace, file, &error) && trace->message_count < trace->limit;
	buffer_free(&error);
	fclose(file);
	return is_read;
}

/* The checkers have not seen the inspection. Returns false if they need messages that the folder lacks. */
static bool
check_history(struct facts *facts, struct stored_facts *stored, const struct check_run *run)
{
	const bool needs_messages = stored->terms.workload->checker.needs_messages;
	const struct history *history = run->history;
	struct trace trace = {};
	bool has_all = !needs_messages || read_messages(&trace, facts->arena, run->folder);

	if ((size_t)stored->operations < history->count)
		history = history_derive(
		    facts->arena, history, history_copy_ops(facts->arena, history), (size_t)stored->operations);
	stored->terms.check.messages = needs_messages ? &trace : NULL;
	if (has_all)
		judge_history(facts, history, &stored->terms);
	stored->terms.check.messages = NULL;
	trace_free(&trace);
	return has_all;
}

static void
add_stored(struct facts *facts, const struct facts *kept, const struct value *results)
{
	for (size_t i = 0; i < kept->count; i++)
		facts_add(facts, kept->items[i]);
	for (size_t i = 0; i < results->count; i += 2) {
		const struct value *name = results->items[i];

		if (name->type == VALUE_KEYWORD && value_get(facts->parts, name->text) == NULL &&
		    !recognition_lists(FUNCTIONS("valid?", RESULTS_UNDECIDED), name->text))
			facts_put_part(facts, name->text, results->items[i + 1]);
	}
}

static void
mark_slow(struct judgement *judgement, const struct judge_terms *terms)
{
	struct run run = {.history = *judgement->history,
	    .facts = judgement->facts,
	    .workload = terms->workload,
	    .final_from = (size_t)terms->final_from};

	failure_mark_slow(&run);
}

bool
check_stored(struct judgement *judgement, const struct check_run *run, const struct options *user)
{
	const struct workload *workload = run->options.test.workload;
	struct stored_facts stored = {.terms = {.workload = workload, .check = run->options.test.check}};
	struct arena *arena = &run->history->arena;

	if (!check_run_is_as_it_ran(run, user) || run->stored == NULL || run->flags == NULL || workload == NULL ||
	    run->history->unfinished != NULL || run->history->fault != NULL ||
	    !stored_facts_read(&stored, arena, run->folder))
		return false;
	stored.terms.judging.maelstrom_lacks = workload->maelstrom_lacks;
	*judgement = (struct judgement){.facts = {.arena = arena},
	    .judging = stored.terms.judging,
	    .name = workload->name,
	    .histories = workload->folder == NULL ? &workload->checker.histories : NULL,
	    .history = run->history,
	    .is_workload = workload->folder == NULL,
	    .has_run_facts = true};
	if (stored.operations >= 0 && !check_history(&judgement->facts, &stored, run)) {
		*judgement =
		    check_unjudged(arena, run->history, "the checker needs the run's messages, which were not stored");
		return true;
	}
	for (size_t i = 0; run->history->warnings != NULL && i < run->history->warnings->count; i++)
		facts_warn(&judgement->facts, run->history->warnings->items[i]->text);
	add_stored(&judgement->facts, &stored.facts, run->stored);
	if (stored.operations < 0)
		facts_put_part(
		    &judgement->facts, "workload", check_failed(arena, "nothing was judged: the run ended early"));
	if (judgement->judging.is_stalled)
		mark_slow(judgement, &stored.terms);
	return true;
}
