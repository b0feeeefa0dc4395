/* The finding for a protocol violation: the rule, and the reply or the line that broke it. */
#include "finding_run.h"
#include "harness/value/sentence.h"
#include "transcript.h"

static bool
has_rule(const struct value *entry, const char *rule)
{
	return strcmp(evidence_text(entry, "rule"), rule) == 0;
}

/* Returns "errors" or "warnings" of the results. The list may be empty. */
static const struct value *
entries(const struct evidence *evidence, const char *list)
{
	static const struct value none = {.type = VALUE_VECTOR};
	const struct value *all = value_get(value_get(evidence->results, "protocol"), list);

	return value_is_sequence(all) ? all : &none;
}

/* Returns the reply that a client has reported, or NULL. The entry has the beginning of its body. */
static const struct trace_message *
find_reply(const struct trace *trace, const struct value *entry)
{
	const char *line = evidence_text(entry, "line");
	const int node = trace_endpoint(trace, evidence_text(entry, "node"));
	const struct trace_message *found = NULL;
	struct buffer text = {0};

	for (size_t i = 0; line[0] != '\0' && i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];

		if (found != NULL && m->sent_ns > evidence_number(entry, "time"))
			break;
		if (m->src != node || !trace_is_client(trace, m->dest))
			continue;
		text.length = 0;
		json_write(&text, m->body);
		if (strncmp(buffer_string(&text), line, strlen(line)) == 0)
			found = m;
	}
	buffer_free(&text);
	return found;
}

static const char *
promise_of(const struct evidence *evidence, const struct value *entry)
{
	const char *own = evidence_promise(evidence, ranks_kind_of_violation(entry));

	if (has_rule(entry, "reply") && own != NULL)
		return own;
	if (has_rule(entry, "error"))
		return "A node has a handler for each of the workload's requests, and the handler does not fail.";
	if (has_rule(entry, "early"))
		return "A node writes only to nodes that have started.";
	if (has_rule(entry, "schema"))
		return "A reply has exactly the type, the keys and the kinds of values that the workload's protocol "
		       "names.";
	if (has_rule(entry, "reply"))
		return "A reply answers what its request asked, and returns only values that clients wrote.";
	if (has_rule(entry, "in-reply-to") || has_rule(entry, "reply-twice"))
		return "A node answers each request once, with the request's msg_id as in_reply_to.";
	if (has_rule(entry, "late-reply"))
		return "A node answers before the client times out, or not at all.";
	return "A node prints one JSON message per line on stdout, from itself to a node, a service or a client.";
}

/* The first operation at a node that timed out, or NULL. */
static const struct op *
first_time_out(const struct history *h, const char *node)
{
	for (const struct op *op = h->ops; op < h->ops + h->count; op++)
		if (evidence_timed_out(op) && op->node != NULL && strcmp(op->node, node) == 0)
			return op;
	return NULL;
}

/* Returns whether no request before that of a reply has named its key, except for others of the same type. */
static bool
is_first_use(const struct transcript *t, const struct trace_message *reply)
{
	const struct trace_message *request = reply != NULL ? transcript_entry(t, reply)->request : NULL;

	for (size_t i = 1; request != NULL && i <= t->count && t->rows[i].place < reply->sent; i++) {
		const struct trace_message *m = t->rows[i].message;

		if (m != NULL && t->rows[i].op != NULL && strcmp(m->type, request->type) != 0 &&
		    value_equal(evidence_field(m->body, "key"), evidence_field(request->body, "key")))
			return false;
	}
	return request != NULL && trace_is_whole(t->trace);
}

static void
tell_entry(struct finding *finding, const struct evidence *evidence, const struct value *entry)
{
	const char *node = evidence_text(entry, "node"), *line = evidence_text(entry, "line");
	const struct trace_message *reply = find_reply(finding->transcript->trace, entry);
	const int64_t count = evidence_number(entry, "count");

	finding_printf(finding, title, "%s %s", node, evidence_text(entry, "cause"));
	finding->promised = promise_of(evidence, entry);
	finding_printf(finding, seen, SENTENCE("broke-rule node times", "%s broke this rule %s%s."), node,
	    evidence->lacks_output ? "at least " : "",
	    count > 1 ? words_count(finding->arena, (size_t)count, "time") : "once");
	finding->printed = line;
	finding->rule = ranks_kind_of_violation(entry);
	finding_message(finding, reply);
	if (reply == NULL && value_get(entry, "time") != NULL)
		finding_moment(
		    finding, evidence_number(entry, "time"), node, SENTENCE("breaks-the-rule", "breaks the rule"));
	/* A simulation gives nodes empty folders and no way out, and reports any other file that outlives a run. */
	if (evidence->is_real && strcmp(finding->rule, RANKS_UNWRITTEN) == 0 &&
	    is_first_use(finding->transcript, reply))
		finding->fact = "first-read";
	if (has_rule(entry, "late-reply"))
		finding_op(finding, first_time_out(evidence->history, node));
}

static bool
has_stalled(const struct evidence *evidence)
{
	return evidence_is_invalid(evidence, "availability") || evidence_is_invalid(evidence, "liveness");
}

static enum severity
severity_of(const struct value *entry)
{
	return ranks_severity(ranks_kind_of_violation(entry));
}

/*
 * Returns whether the workload has failed for something graver, which does not follow from a violation of this
 * severity: an error of its rules, or an anomaly of transactions, whose checker passes over values that nobody wrote.
 */
static bool
is_outranked(const struct evidence *evidence, enum severity severity)
{
	const struct value *result = value_get(evidence->results, "workload");
	const struct ranked gravest = ranks_gravest(result);

	if (ranks_checker_fails(result))
		return severity == SEVERITY_SLIGHT && value_get(result, "anomaly-types") != NULL;
	return gravest.fails && gravest.severity < severity;
}

/*
 * Where only the checkers decide, as in Maelstrom, all violations are warnings. A wrong reply that enters the history
 * may still make the workload's checker fail. It never makes a node stall.
 */
static bool
may_upset_checker(const struct evidence *evidence, enum severity severity)
{
	const struct value *result = value_get(evidence->results, "workload");

	if (result == NULL || verdict_of(result) == VERDICT_VALID || is_outranked(evidence, severity))
		return false;
	return result_is_failure(result) || !has_stalled(evidence);
}

static bool
has_consequences(const struct transcript *t, const struct evidence *evidence, const struct value *warning)
{
	const struct trace_message *request, *reply;

	if (!has_rule(warning, "reply") || !may_upset_checker(evidence, severity_of(warning)))
		return false;
	reply = find_reply(t->trace, warning);
	request = reply != NULL ? transcript_entry(t, reply)->request : NULL;
	return request == NULL || history_has_success(evidence->history, request->type);
}

static bool
is_failed_by_finding(const struct evidence *evidence)
{
	const struct value *result = value_get(evidence->results, "workload");

	return result != NULL && result_is_failure(result) && !ranks_checker_fails(result);
}

static const struct value *
leading_entry(const struct transcript *t, const struct evidence *evidence)
{
	const struct value *errors = entries(evidence, "errors"), *warnings = entries(evidence, "warnings");
	const struct value *gravest = NULL;

	/* A late reply is the result of a stall, which has an explanation of its own. */
	for (size_t i = 0; i < errors->count; i++)
		if (!has_rule(errors->items[i], "late-reply") &&
		    (gravest == NULL || severity_of(errors->items[i]) < severity_of(gravest)))
			gravest = errors->items[i];
	if (evidence->check != NULL && evidence->check->choice.fail_on != NULL &&
	    (gravest != NULL || is_failed_by_finding(evidence)))
		return gravest;
	if (gravest != NULL && !is_outranked(evidence, severity_of(gravest)))
		return gravest;
	for (size_t i = 0; i < warnings->count; i++)
		if (severity_of(warnings->items[i]) == SEVERITY_CUT_OFF)
			return warnings->items[i];
	for (size_t i = 0; i < warnings->count; i++)
		if (has_consequences(t, evidence, warnings->items[i]))
			return warnings->items[i];
	return NULL;
}

bool
finding_of_violation(struct finding *finding, const struct evidence *evidence)
{
	const struct value *entry = leading_entry(finding->transcript, evidence);

	if (entry == NULL)
		return false;
	tell_entry(finding, evidence, entry);
	return true;
}

bool
finding_of_rule(struct finding *finding, const struct evidence *evidence, const char *rule, const char *node)
{
	const struct value *lists[] = {entries(evidence, "errors"), entries(evidence, "warnings")};

	for (size_t k = 0; k < sizeof(lists) / sizeof(lists[0]); k++)
		for (size_t i = 0; i < lists[k]->count; i++) {
			const struct value *entry = lists[k]->items[i];

			if (has_rule(entry, rule) &&
			    (node == NULL || strcmp(evidence_text(entry, "node"), node) == 0)) {
				tell_entry(finding, evidence, entry);
				return true;
			}
		}
	return false;
}

/* A reply with a wrong in_reply_to may well be the one that a client waits for. */
bool
findings_yield_to_stall(const struct value *results)
{
	struct ranked_list all = {0};
	struct arena arena = {0};
	bool has_slight = false, has_other = false;

	if (!has_stalled(&(struct evidence){.results = results}) || ranks_checker_fails(value_get(results, "workload")))
		return false;
	ranks_collect(&all, &arena, results);
	for (const struct ranked *f = all.items; f < all.items + all.count; f++) {
		if (f->fails && f->severity == SEVERITY_SLIGHT && strcmp(f->kind, "in-reply-to") != 0)
			has_slight = true;
		else if (f->fails || f->severity == SEVERITY_CUT_OFF)
			has_other = true;
	}
	arena_free(&arena);
	return has_slight && !has_other;
}

struct ranked_list
findings_beside_failure(struct arena *arena, const struct value *results, const char *rule)
{
	const struct evidence evidence = {.results = results};
	const bool checker_fails = ranks_checker_fails(value_get(results, "workload"));
	struct ranked_list all = {0}, others = {0};
	bool is_told = findings_yield_to_stall(results); /* the failure has been passed */

	ranks_collect(&all, arena, results);
	for (const struct ranked *f = all.items; f < all.items + all.count; f++) {
		if (f->is_warning || !ranks_can_choose(f->kind) || f->severity == SEVERITY_NOTE ||
		    (checker_fails && !f->is_violation))
			continue;
		if (f->severity <= SEVERITY_FAILURE && f->fails)
			break; /* no flag would get a lesser one explained */
		if (f->severity <= SEVERITY_FAILURE || (rule != NULL && strcmp(f->kind, rule) == 0) ||
		    (!is_told &&
			(f->fails ? !is_outranked(&evidence, f->severity) : may_upset_checker(&evidence, f->severity))))
			is_told = true;
		else
			others.items[others.count++] = *f;
	}
	return others;
}
