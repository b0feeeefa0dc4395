/* Measures what a run has cost, from its messages: so budgets mean the same in every language. */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "attempt.h"
#include "harness/cli/cases/case_judge.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"

enum measure {
	FASTEST,
	SLOWEST,
	STALL,
	MISSING,
	VANISHED,
	ANSWER_BYTES,
	MESSAGE_BYTES, /* from here to SERVICES: measured from messages */
	PEERS,
	BUSIEST,
	HUB,
	STRAY,
	IDLE,
	SEQ_KV,
	LIN_KV,
	SERVICES,
	DISK_BYTES,
	BUSIEST_DISK,
	MEASURES
};

/* Those behind MEASURES come from the checkers. */
static const struct {
	const char *name, *meaning;
	enum finding_miss misses; /* if it is above its bound */
} figures[] = {
    [FASTEST] = {"fastest-ms", "simulated milliseconds until the fastest answer (a sleep takes none)", MISSES_NO_COST},
    [SLOWEST] = {"slowest-ms", "milliseconds until the slowest answer or time-out", MISSES_TIME},
    [STALL] = {"stall-ms", SENTENCE("budget-stall", "milliseconds in which no operation succeeded at most nodes"),
	MISSES_NO_COST},
    [MISSING] = {"missing-values", "values missing from one node's last read, compared with another's", MISSES_NO_COST},
    [VANISHED] = {"vanished-keys", "answers with error 20 for a key that had been written", MISSES_NO_COST},
    [ANSWER_BYTES] = {"answer-bytes", "bytes in the longest result, as JSON", MISSES_NO_COST},
    [MESSAGE_BYTES] = {"message-bytes", "bytes in the longest body between nodes", MISSES_NO_COST},
    [PEERS] = {"peers", "other nodes that one node sent to", MISSES_NO_COST},
    [BUSIEST] = {"busiest-percent", "% of the messages between nodes came from one node", MISSES_NO_COST},
    [HUB] = {"hub-percent", "% of the successful operations had a message from one and the same node", MISSES_NO_COST},
    [STRAY] = {"stray-replies", "replies came from another node than the client had asked", MISSES_NO_COST},
    [IDLE] = {"idle-messages", "messages after 3 s without any client request", MISSES_MESSAGES},
    [SEQ_KV] = {"seq-kv-messages", "messages to seq-kv", MISSES_MESSAGES},
    [LIN_KV] = {"lin-kv-messages", "messages to lin-kv", MISSES_MESSAGES},
    [SERVICES] = {"service-messages", "messages to services", MISSES_MESSAGES},
    [DISK_BYTES] = {"disk-bytes", "bytes on the fullest disk in the end", MISSES_NO_COST},
    [BUSIEST_DISK] = {"busiest-disk-percent", "% of all that was stored went to the disk of one node", MISSES_NO_COST},
    {"servers.msgs-per-op", SENTENCE("budget-messages-per-op", "messages between nodes for each operation"),
	MISSES_MESSAGES},
    {"servers.send-count", "messages between nodes", MISSES_MESSAGES},
    {"stable.max", "milliseconds until the slowest value was everywhere", MISSES_TIME},
    {"claim-count", "claims were granted", MISSES_NO_COST},
    {"term-count", "terms were named, although leaders were cut off", MISSES_NO_COST},
    {"ok-fraction", "of the operations succeeded", MISSES_NO_COST},
};

static const char *const limits[] = {[RELATION_LT] = "less than",
    [RELATION_LE] = "at most",
    [RELATION_GT] = "more than",
    [RELATION_GE] = "at least",
    [RELATION_EQ] = "exactly"};

/* A figure of a run, and the place in the run that decided it, if there is one. */
struct measured {
	int64_t number;
	int64_t from_ns, to_ns;
	const struct op *op;
	const struct trace_message *message;
};

static void
keep_greatest(struct measured *kept, struct measured other)
{
	if (other.number > kept->number)
		*kept = other;
}

static int64_t
json_bytes(const struct value *value)
{
	struct buffer text = {0};
	int64_t bytes;

	json_write(&text, value);
	bytes = (int64_t)text.length;
	buffer_free(&text);
	return bytes;
}

static void
measure_answers(struct measured measured[MEASURES], const struct history *history)
{
	measured[FASTEST].number = INT64_MAX;
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		struct measured wait = {.to_ns = op->time, .op = op};

		if ((op->type != OP_OK && !op->timed_out) || op->pair < 0)
			continue;
		wait.from_ns = history->ops[op->pair].time;
		wait.number = (wait.to_ns - wait.from_ns + MS_NS - 1) / MS_NS;
		keep_greatest(&measured[SLOWEST], wait);
		if (op->timed_out)
			continue;
		if (wait.number < measured[FASTEST].number)
			measured[FASTEST] = wait;
		keep_greatest(&measured[ANSWER_BYTES], (struct measured){.number = json_bytes(op->value), .op = op});
	}
}

static bool
has_error(const struct op *op, const char *name)
{
	return value_is_sequence(op->error) && op->error->count > 0 && value_is_keyword(op->error->items[0], name);
}

/* An error that the state demands, such as "no such key", counts as a success. */
static bool
is_served(const struct op *op, const struct workload *workload)
{
	for (const char *const *name = workload->liveness.answers; name != NULL && *name != NULL; name++)
		if (has_error(op, *name))
			return true;
	return op->type == OP_OK;
}

static int
by_time(const void *a, const void *b)
{
	return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

/* Successes at any node would not do: a single server that is cut off still answers its own clients. */
static struct measured
longest_stall(const struct run *run, const struct test_options *test)
{
	int64_t succeeded[NODES_MAX] = {0}, sorted[NODES_MAX] = {0};
	size_t count = (size_t)test->cluster.node_count;
	struct measured longest = {0};

	for (size_t i = 0; i < run->history.count && i < run->final_from; i++) {
		const struct op *op = &run->history.ops[i];
		struct measured stall = {.from_ns = sorted[(count - 1) / 2], .to_ns = op->time};

		stall.number = (stall.to_ns - stall.from_ns) / MS_NS;
		if (op->type == OP_INVOKE)
			keep_greatest(&longest, stall);
		if (!is_served(op, test->workload) || op->node == NULL)
			continue;
		for (size_t node = 0; node < count; node++)
			if (strcmp(op->node, test->cluster.nodes[node]) == 0)
				succeeded[node] = op->time;
		qsort(memcpy(sorted, succeeded, count * sizeof(*sorted)), count, sizeof(*sorted), by_time);
	}
	return longest;
}

/* Jepsen's checker of sets only calls a value lost if the very last read lacks it, whatever other nodes have. */
static struct measured
missing_values(const struct run *run)
{
	const struct op *shortest = NULL;
	size_t most = 0;

	for (size_t i = run->final_from; i < run->history.count; i++) {
		const struct op *op = &run->history.ops[i];

		if (op->type == OP_OK && value_is_sequence(op->value)) {
			most = MAX(most, op->value->count);
			if (shortest == NULL || op->value->count < shortest->value->count)
				shortest = op;
		}
	}
	return (struct measured){
	    .number = shortest != NULL ? (int64_t)(most - shortest->value->count) : 0, .op = shortest};
}

/* Jepsen's checker of lin-kv ignores operations that fail, so a store that has lost all keys would pass. */
static struct measured
vanished_keys(struct arena *arena, const struct history *history)
{
	struct value *first = value_collection(arena, VALUE_MAP); /* where the first write of each key ended */
	struct measured vanished = {0};

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];
		const struct value *written;

		if (!value_is_sequence(op->value) || op->value->count != 2)
			continue;
		written = value_find(first, op->value->items[0]);
		if (written == NULL && op->type == OP_OK && strcmp(op->f, "write") == 0)
			value_put(arena, first, op->value->items[0], value_int(arena, (int64_t)i));
		if (written != NULL && written->integer < op->pair && has_error(op, "key-does-not-exist") &&
		    vanished.number++ == 0)
			vanished.op = op;
	}
	return vanished;
}

static void
count_service(struct measured measured[MEASURES], const struct trace *trace, const struct trace_message *m)
{
	measured[SEQ_KV].number += strcmp(trace_name(trace, m->dest), "seq-kv") == 0;
	measured[LIN_KV].number += strcmp(trace_name(trace, m->dest), "lin-kv") == 0;
	if (measured[SERVICES].number++ == 0)
		measured[SERVICES].message = m;
}

static void
measure_messages(struct measured measured[MEASURES], struct arena *arena, const struct trace *trace)
{
	struct sender {
		bool *has_sent_to;
		int64_t peers, sent;
	} *senders = arena_zero(arena, (trace->endpoint_count + 1) * sizeof(*senders));
	int64_t asked = 0, sent = 0, busiest = 0;

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];
		enum endpoint_kind from = trace->endpoints[m->src].kind, to = trace->endpoints[m->dest].kind;
		struct sender *sender = &senders[m->src];

		if (from == ENDPOINT_CLIENT)
			asked = m->sent_ns;
		if (to == ENDPOINT_SERVICE)
			count_service(measured, trace, m);
		if (from != ENDPOINT_NODE || to != ENDPOINT_NODE || m->src == m->dest)
			continue;
		if (m->sent_ns - asked > COST_QUIET_NS)
			measured[IDLE].number++;
		keep_greatest(&measured[MESSAGE_BYTES], (struct measured){.number = json_bytes(m->body), .message = m});
		if (sender->has_sent_to == NULL)
			sender->has_sent_to = arena_zero(arena, trace->endpoint_count * sizeof(bool));
		sender->peers += !sender->has_sent_to[m->dest];
		sender->has_sent_to[m->dest] = true;
		keep_greatest(&measured[PEERS], (struct measured){.number = sender->peers, .message = m});
		sent++;
		if (++sender->sent > busiest)
			busiest = sender->sent;
	}
	measured[BUSIEST].number = sent > 0 ? 100 * busiest / sent : 0;
}

/*
 * Sees who takes part in the successful operations. A node that decides all of them can keep its share of the messages
 * small, if they take long ways or others chatter. But it must send something between each request and its reply.
 */
static void
measure_exchanges(
    struct measured measured[MEASURES], struct arena *arena, const struct history *history, const struct trace *trace)
{
	struct part {
		const struct op *last;
		int64_t operations;
	} *parts = arena_zero(arena, (trace->endpoint_count + 1) * sizeof(*parts));
	int64_t operations = 0, most = 0;

	for (size_t i = 0; i < history->count && trace->message_count > 0; i++) {
		const struct op *op = &history->ops[i];
		struct exchange exchange;

		if (op->type != OP_OK || (exchange = trace_exchange(trace, history, op)).reply == NULL)
			continue;
		operations++;
		if (exchange.reply->src != exchange.request->dest && measured[STRAY].number++ == 0)
			measured[STRAY].message = exchange.reply;
		for (const struct trace_message *m = exchange.request; m <= exchange.reply; m++) {
			struct part *part = &parts[m->src];

			if (trace->endpoints[m->src].kind != ENDPOINT_NODE || part->last == op)
				continue;
			part->last = op;
			part->operations++;
			most = MAX(most, part->operations);
		}
	}
	measured[HUB].number = operations > 0 ? 100 * most / operations : 0;
}

static void
measure_all(struct measured measured[MEASURES], struct arena *arena, const struct test_options *test,
    const struct run *run, const struct trace *trace)
{
	measured[MISSING] = missing_values(run);
	measured[STALL] = longest_stall(run, test);
	measured[VANISHED] = vanished_keys(arena, &run->history);
	measured[DISK_BYTES].number = (int64_t)run->disks.fullest;
	if (run->disks.stored > 0)
		measured[BUSIEST_DISK].number = (int64_t)(100 * run->disks.most_stored / run->disks.stored);
	measure_answers(measured, &run->history);
	measure_messages(measured, arena, trace);
	measure_exchanges(measured, arena, &run->history, trace);
}

/* ---- comparing figures with budgets ------------------------------------------------- */

/* Returns the place of a name in `figures`, or -1. */
static int
find_figure(const char *name)
{
	for (size_t i = 0; i < sizeof(figures) / sizeof(*figures); i++)
		if (strcmp(figures[i].name, name) == 0)
			return (int)i;
	return -1;
}

/* Returns the workload's own figure of this name, or NULL. */
static const struct workload_figure *
find_own(const struct workload *workload, const char *name)
{
	for (const struct workload_figure *own = workload->checker.figures; own != NULL && own->name != NULL; own++)
		if (strcmp(own->name, name) == 0)
			return own;
	return NULL;
}

static bool
has_budget(const struct test_case *line, int measure)
{
	for (size_t i = 0; i < line->figure_count; i++)
		if (find_figure(line->figures[i].name) == measure)
			return true;
	return false;
}

bool
attempt_measures(const struct workload *workload, const char *name)
{
	return (find_figure(name) >= 0 && find_figure(name) < MEASURES) || find_own(workload, name) != NULL;
}

const char *
attempt_measured(struct arena *arena, const struct workload *workload)
{
	const char *names = figures[0].name;

	for (int i = 1; i < MEASURES; i++)
		names = arena_printf(arena, "%s, %s", names, figures[i].name);
	for (const struct workload_figure *own = workload->checker.figures; own != NULL && own->name != NULL; own++)
		names = arena_printf(arena, "%s, %s", names, own->name);
	return names;
}

bool
attempt_needs_messages(const struct test_case *line, const struct workload *workload)
{
	for (size_t i = 0; i < line->figure_count; i++) {
		const struct workload_figure *own = find_own(workload, line->figures[i].name);
		int place = find_figure(line->figures[i].name);

		if ((place >= MESSAGE_BYTES && place <= SERVICES) || (own != NULL && own->needs_messages))
			return true;
	}
	return false;
}

/* Returns NULL if the budget is kept, and otherwise the figure and its bound in words. */
static const char *
compare(
    struct arena *arena, const struct figure *budget, const struct workload_figure *own, const struct value *results)
{
	int place = find_figure(budget->name);
	const char *meaning = place >= 0 ? figures[place].meaning : budget->name;
	double number;

	if (figure_is_met(budget, results))
		return NULL;
	if (!results_number(results, budget->name, &number))
		return arena_printf(arena, "the results have no %s", budget->name);
	return arena_printf(arena, "%.*f %s; it must be %s %g", number == (double)(int64_t)number ? 0 : 2, number,
	    own != NULL ? own->meaning : meaning, limits[budget->relation], budget->bound);
}

static void
tell_place(struct finding *finding, const struct measured *measured)
{
	finding->from_ns = measured->from_ns;
	finding->to_ns = measured->to_ns;
	if (measured->from_ns != measured->to_ns)
		finding_printf(finding, seen,
		    SENTENCE("budget-stall-times before from to", "%s That was from %s to %s."), finding->seen,
		    words_time(finding->arena, measured->from_ns), words_time(finding->arena, measured->to_ns));
	finding_op(finding, measured->op);
	finding_message(finding, measured->message);
}

/* The first budget that is missed gives the title and the place. `example` is what a workload's own figure has told. */
static void
tell_missed(struct finding *finding, const struct figure *budget, const char *why,
    const struct measured measured[MEASURES], const struct finding *example)
{
	int place = find_figure(budget->name);

	if (finding->title != NULL) {
		finding_printf(finding, seen, "%s It also missed %s: %s.", finding->seen, budget->text, why);
		return;
	}
	*finding = *example;
	finding->title = why;
	if (finding->promised == NULL || budget->bound != 0)
		finding_printf(finding, promised, "Each run of this stage stays within the budget %s.", budget->text);
	if (finding->seen == NULL)
		finding_printf(finding, seen, "The run was valid, but it did not meet the budget.");
	if (place >= 0 && (budget->relation == RELATION_LT || budget->relation == RELATION_LE))
		finding->misses = figures[place].misses;
	if (place >= 0 && place < MEASURES)
		tell_place(finding, &measured[place]);
}

/* A budget for one service allows only that one. Without any there may be no trace, so `all` is the network's count. */
static void
check_services(
    struct finding *finding, const struct test_case *line, const struct measured measured[MEASURES], int64_t all)
{
	bool seq_kv = has_budget(line, SEQ_KV), lin_kv = has_budget(line, LIN_KV);
	int64_t others = (seq_kv || lin_kv ? measured[SERVICES].number : all) - seq_kv * measured[SEQ_KV].number -
			 lin_kv * measured[LIN_KV].number;

	if (others <= 0 || has_budget(line, SERVICES))
		return;
	if (seq_kv || lin_kv) {
		finding->title = "a node used a service that this stage does not allow";
		finding_printf(finding, promised, "In this stage nodes use no service but %s.",
		    seq_kv && lin_kv ? "seq-kv and lin-kv" : (seq_kv ? "seq-kv" : "lin-kv"));
		finding_printf(finding, seen, "Messages to other services: %lld.", (long long)others);
		return;
	}
	finding->title = SENTENCE("budget-no-service", "a node used a service, but this stage allows none");
	finding->promised = "In this stage nodes send messages only to each other and to clients.";
	finding_printf(finding, seen, "Messages to services: %lld.", (long long)others);
	tell_place(finding, &measured[SERVICES]);
}

/* Budgets are for the test itself. So copies of a run and its trace lose the inspection, as the results have. */
static void
keep_test(struct run *run, struct trace *trace)
{
	size_t count = 0;
	double sent;

	while (count < run->history.count && !review_is_question(&run->history.ops[count]))
		count++;
	run->history.count = count;
	if (results_number(run->results, "all.send-count", &sent))
		trace->message_count = MIN(trace->message_count, (size_t)sent);
}

bool
attempt_budgets(struct finding *finding, const struct test_case *line, const struct test_options *test,
    const struct run *whole_run, const struct trace *whole_trace)
{
	struct value *results = value_collection(finding->arena, VALUE_MAP);
	struct measured measured[MEASURES] = {0};
	struct run run = *whole_run;
	struct trace trace = *whole_trace;

	keep_test(&run, &trace);
	measure_all(measured, finding->arena, test, &run, &trace);
	for (size_t i = 0; i < run.results->count; i++)
		value_push(finding->arena, results, run.results->items[i]);
	for (int i = 0; i < MEASURES; i++)
		value_put_int(finding->arena, results, figures[i].name, measured[i].number);
	check_services(finding, line, measured, (int64_t)run.net.to_services);
	for (size_t i = 0; i < line->figure_count; i++) {
		const struct workload_figure *own = find_own(test->workload, line->figures[i].name);
		struct finding example = {.arena = finding->arena};
		const char *why;

		if (own != NULL && value_get(results, own->name) == NULL)
			value_put_int(finding->arena, results, own->name, own->measure(&example, &run, &trace));
		if ((why = compare(finding->arena, &line->figures[i], own, results)) != NULL)
			tell_missed(finding, &line->figures[i], why, measured, &example);
	}
	return finding->title == NULL;
}
