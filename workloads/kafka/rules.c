/*
 * Kafka's rules (harness/run/rules.h). In the end each node is asked for all messages, and then for all commits.
 *
 * Maelstrom's final polls commit every log at every node. So nodes agree even if no commit ever leaves its node. The
 * inspection therefore begins a new log at each of the first nodes, and commits that one only there.
 */
#include <sys/param.h>

#include <inttypes.h>

#include "kafka.h"
#include "logs.h"

#define NEW_LOGS_MAX 5 /* each costs a few questions to every node */

void
kafka_judge_answers(struct review *r)
{
	struct known_logs logs;

	if (!r->can_ask) /* a file has neither the commits nor the offsets that polls have asked for */
		return;
	logs = logs_of(r->history);
	messages_judge_answers(r, &logs);
	commits_judge_answers(r, &logs);
	logs_free(&logs);
}

static bool
is_question(const struct op *op, const char *f)
{
	return strcmp(op->f, f) == 0 && value_get(op->extra, RULES_QUESTION_KEY) != NULL;
}

static void
begin_new_logs(struct review *r, const struct known_logs *logs)
{
	struct key_draw draw = {.writes = true, .value = 1};

	for (size_t node = 0; node < MIN(r->nodes.count, NEW_LOGS_MAX); node++, draw.key++) {
		while (logs_find(logs, value_printf(&r->arena, "%" PRId64, draw.key)) != NULL)
			draw.key++;
		review_ask(
		    r, (struct question){
			   .node = node, .f = "send", .value = kafka_operation(&r->arena, &draw), .writes = true});
	}
}

/* Each step is tried once, since a node may refuse a send, or be full. */
static void
try_new_logs(struct review *r, const struct known_logs *logs)
{
	bool has_sent = false;

	for (size_t i = r->from; i < r->history->count; i++) {
		if (is_question(&r->history->ops[i], "poll") && kafka_poll_commits(&r->history->ops[i]))
			return;
		has_sent |= is_question(&r->history->ops[i], "send");
	}
	if (!has_sent)
		begin_new_logs(r, logs);
	for (size_t i = 0; i < logs->keys.count; i++) {
		const struct known_log *log = &logs->items[i];

		if (log->message_count > 0 && is_question(log->messages->op, "send"))
			messages_ask(r, review_node(r, log->messages->op), log, 0, true);
	}
}

void
kafka_judge_end(struct review *r)
{
	struct known_logs logs = logs_of(r->history);

	messages_judge_end(r, &logs);
	if (r->can_ask && !r->only_missing && r->question_count == 0) {
		commits_judge_end(r, &logs);
		if (r->question_count == 0 && history_has_success(r->history, "send"))
			try_new_logs(r, &logs);
	}
	logs_free(&logs);
}
