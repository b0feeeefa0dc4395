/* Chooses the failure to explain, and words those that the results describe themselves. */
#include "finding_run.h"

#include <inttypes.h>

#include "harness/value/sentence.h"
#include "transcript.h"

/* ---- too many messages ------------------------------------------------------------------- */

static bool
is_set(const struct value *map, const char *key)
{
	return value_get(map, key) != NULL && value_equal(value_get(map, key), &value_true);
}

/* See harness/run/judge/flood_result.h. */
static void
tell_growth(struct finding *finding, const struct value *flood)
{
	const struct value *first = value_get(flood, "first"), *last = value_get(flood, "last");
	const struct trace *trace = finding->transcript->trace;
	struct arena *arena = finding->arena;

	finding_printf(finding, title,
	    SENTENCE("message-grows message",
		"The message %s kept growing, so eddy ended the run early and could not check it"),
	    words_value(arena, evidence_field(flood, "type")));
	finding_printf(finding, seen,
	    SENTENCE("message-grew bytes time node last-bytes last-time requested",
		"The longest message had %" PRId64 " bytes at %s. Then %s sent one of %" PRId64
		" bytes at %s. All client requests together had only %" PRId64 " bytes."),
	    evidence_number(first, "bytes"), words_time(arena, evidence_number(first, "time")),
	    evidence_text(flood, "sender"), evidence_number(last, "bytes"),
	    words_time(arena, evidence_number(last, "time")), evidence_number(flood, "requested-bytes"));
	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (m->id >= evidence_number(first, "id") && !trace_is_client(trace, m->src) &&
		    value_equal(evidence_field(m->body, "type"), evidence_field(flood, "type"))) {
			finding_message(finding, m);
			finding->is_of_traffic = true;
			return;
		}
}

static bool
find_message_limit(struct finding *finding, const struct evidence *evidence)
{
	const struct value *budget = value_get(evidence->results, "budget"), *flood = value_get(budget, "flood");

	if (!is_set(budget, "too-many-messages?"))
		return false;
	if (value_get(flood, "last") != NULL) {
		tell_growth(finding, flood);
		return true;
	}
	finding->title = SENTENCE(
	    "too-many-messages", "The run had too many messages, so eddy ended it early and could not check it");
	finding_of_traffic(finding);
	if (flood != NULL)
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena,
			SENTENCE("messages-pile-up count",
			    "They were sent faster than they were delivered, and in the end %" PRId64 " were waiting."),
			evidence_number(flood, "waiting")));
	if (value_get(budget, "limit") != NULL)
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena,
			SENTENCE(
			    "message-limit limit", "The limit was %" PRId64 " delivered messages (--message-limit)."),
			evidence_number(budget, "limit")));
	return true;
}

/* Returns the message that a storm's result describes by its link and its time, or NULL. */
static const struct trace_message *
storm_message(const struct trace *trace, const struct value *shown)
{
	const int src = trace_endpoint(trace, evidence_text(shown, "src")),
		  dest = trace_endpoint(trace, evidence_text(shown, "dest"));
	const int64_t time = evidence_number(shown, "time");

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (m->src == src && m->dest == dest && m->ended_ns == time)
			return m;
	return NULL;
}

/* See harness/run/judge/storm_result.h. */
static bool
find_storm(struct finding *finding, const struct evidence *evidence)
{
	const struct value *storm = value_get(evidence->results, "storm"), *servers = value_get(storm, "servers");
	const struct value *root = value_get(storm, "root"), *latest = value_get(storm, "latest");

	if (!value_is_sequence(servers))
		return false;
	finding_printf(finding, title, SENTENCE("storm body place nodes", "Message storm: %s keeps circling %s %s"),
	    evidence_text(latest, "body"), servers->count == 1 ? "at" : "between",
	    words_names(finding->arena, servers));
	finding->promised = "A request or a timer causes only a finite chain of messages.";
	finding_message(finding, storm_message(finding->transcript->trace, root));
	finding->from_ns = evidence_number(root, "time");
	finding->to_ns = evidence_number(latest, "time");
	finding_printf(finding, seen,
	    "It began at %s, when %s got %s from %s. %" PRId64 " messages between servers followed, %s.",
	    words_time(finding->arena, finding->from_ns), evidence_text(root, "dest"), evidence_text(root, "body"),
	    evidence_text(root, "src"), evidence_number(storm, "sent"),
	    is_set(storm, "multiplies?") ? SENTENCE("storm-multiplied", "and they multiplied until eddy ended the run")
					 : "until eddy ended the run");
	return true;
}

/* ---- the workload's checker ---------------------------------------------------------------- */

/* An error that its checker has put into words (named_error_tell()). */
static bool
find_told(struct finding *finding, const struct evidence *evidence)
{
	const char *name = "";
	const struct value *error = evidence_error(evidence, &name), *ops = value_get(error, "ops");

	if (*evidence_text(error, "seen") == '\0' || !value_is_sequence(ops) ||
	    evidence_meaning(evidence, name) == NULL)
		return false;
	finding_title_of_error(finding, evidence, name);
	finding->seen = evidence_text(error, "seen");
	finding->promised = evidence_promise(evidence, name);
	for (size_t i = 0; i < ops->count; i++)
		finding_op(finding, evidence_op(evidence, ops->items[i]));
	return true;
}

static bool
find_anomaly(struct finding *finding, const struct evidence *evidence)
{
	finding_fn *find = evidence->explainer->find;

	return finding_of_review(finding, evidence) || find_told(finding, evidence) ||
	       (find != NULL && evidence_is_invalid(evidence, "workload") && find(finding, evidence));
}

/* Repeats what the checkers say. */
static bool
find_verdict(struct finding *finding, const struct evidence *evidence)
{
	const struct value *lines = value_get(value_get(evidence->results, "workload"), "eddy/explanation");

	if (evidence_is_invalid(evidence, "workload"))
		finding->title = "The checker rejects the history";
	else if (results_unknown_reason(evidence->results) != NULL)
		finding_printf(
		    finding, title, "The run cannot be judged: %s", results_unknown_reason(evidence->results));
	else
		return false;
	for (size_t i = 0; value_is_sequence(lines) && i < lines->count && lines->items[i]->type == VALUE_STRING; i++)
		finding->seen = words_join(finding->arena, finding->seen, "\n", lines->items[i]->text);
	if (results_warning(evidence->results) != NULL)
		finding->seen = words_join(finding->arena, finding->seen, "\n",
		    arena_printf(finding->arena, "The checker warns: %s.", results_warning(evidence->results)));
	return true;
}

static bool
find_complaint(struct finding *finding, const struct evidence *evidence)
{
	if ((evidence->check == NULL || evidence->check->choice.fail_on == NULL) &&
	    findings_yield_to_stall(evidence->results) && finding_of_stall(finding, evidence))
		return true;
	if (find_storm(finding, evidence) || find_message_limit(finding, evidence) ||
	    finding_of_violation(finding, evidence) ||
	    (!evidence->ignores_stats && finding_of_never(finding, evidence, evidence_is_unhandled)) ||
	    finding_of_short_run(finding, evidence))
		return true;
	/* A checker that finds no dependency between transactions has found no anomaly either. */
	if (evidence_is_invalid(evidence, "workload") && !results_lack_transactions(evidence->results))
		return find_anomaly(finding, evidence) || find_verdict(finding, evidence);
	return finding_of_stall(finding, evidence) || finding_of_rule(finding, evidence, "late-reply", NULL) ||
	       find_anomaly(finding, evidence) || find_verdict(finding, evidence);
}

bool
finding_of_run(struct finding *finding, const struct evidence *evidence)
{
	const struct value *chosen = ranks_warning(value_get(evidence->results, "workload"), RANKS_NO_REPLY);

	if (evidence->results->type != VALUE_MAP || verdict_of(evidence->results) == VERDICT_VALID)
		return false;
	if (finding_of_budget(finding, evidence) ||
	    finding_of_unanswered(finding, evidence_op(evidence, evidence_item(value_get(chosen, "witnesses"), 0))))
		return true;
	if (!find_complaint(finding, evidence))
		return false;
	finding_prefer_unanswered(finding, evidence);
	finding->is_slow = evidence->is_slow;
	return true;
}

/* ---- any value ----------------------------------------------------------------------------- */

/* Marks the first and the last operation with this key, or with the subject anywhere in its value. Returns the count.
 */
static size_t
mark_operations(struct finding *finding, const struct value *subject, bool as_key)
{
	const struct transcript *t = finding->transcript;
	const char *name = words_value(finding->arena, subject); /* users type 9 for the key "9" */
	bool *has_key = arena_zero(finding->arena, t->history->count * sizeof(*has_key));
	const struct op *last = NULL;
	size_t count = 0;

	for (const struct transcript_row *row = t->rows + 1; row <= t->rows + t->count; row++) {
		const struct value *key = row->message != NULL ? value_get(row->message->body, "key") : NULL;

		if (row->op != NULL && key != NULL && (value_equal(key, subject) || value_is_string(key, name)))
			has_key[row->op - t->history->ops] = true;
	}
	for (size_t i = 0; i < t->history->count; i++) {
		const struct op *op = &t->history->ops[i];

		if (!op_is_client(op) || op->type == OP_INVOKE || op->pair < 0 ||
		    !(as_key ? has_key[op->pair] : evidence_contains(op->value, subject)))
			continue;
		finding_op(finding, count++ == 0 ? op : NULL);
		last = op;
	}
	finding_op(finding, last);
	return count;
}

bool
finding_of_subject(struct finding *finding, const struct value *subject)
{
	const size_t keys = mark_operations(finding, subject, true);
	const size_t count = keys > 0 ? keys : mark_operations(finding, subject, false);

	if (count == 0)
		return false;
	finding_subject(finding, subject);
	finding_printf(finding, title, SENTENCE("subject-found subject place operations", "%s is %s of %s"),
	    words_value(finding->arena, subject),
	    keys > 0 ? SENTENCE("subject-is-key", "the key") : SENTENCE("subject-in-value", "in the value"),
	    words_count(finding->arena, count, "operation"));
	finding->seen = count > 1 ? "The first and the last of them are marked." : NULL;
	return true;
}
