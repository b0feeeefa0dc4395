/* Measures what a run has cost, from its history and its messages. So figures mean the same in every language. */
#include "measures.h"

#include <stdlib.h>
#include <sys/param.h>

#include "harness/explain/cost/cost.h"
#include "harness/explain/finding.h"
#include "harness/run/workload/workload.h"

#define NO_SUCCESS "no operation succeeded"

static void
keep_greatest(struct measured *kept, struct measured other)
{
	if (kept->absence != NULL || other.number > kept->number)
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

static struct measured
absent(const char *why)
{
	return (struct measured){.absence = why};
}

/* Returns one node's share in percent, rounded down. If all nodes together have done nothing, none has a share. */
static int64_t
share(uint64_t part, uint64_t whole)
{
	return whole > 0 ? (int64_t)(100 * part / whole) : 0;
}

/* An error is an answer, too. The crash of a client is none. */
static void
measure_answers(struct measured measured[MEASURES], const struct history *history)
{
	struct measured *fastest = &measured[MEASURE_FASTEST], *slowest = &measured[MEASURE_SLOWEST];
	struct measured *longest = &measured[MEASURE_ANSWER_BYTES];

	*fastest = absent("no request was answered");
	*slowest = absent("no request was answered, or timed out");
	*longest = absent(NO_SUCCESS);
	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		struct measured wait = {.to_ns = op->time, .op = op};

		if (!op_is_client(op) || op->type == OP_INVOKE || op->pair < 0 || stats_may_fail(op->f))
			continue;
		wait.from_ns = history->ops[op->pair].time;
		wait.number = (wait.to_ns - wait.from_ns + MS_NS - 1) / MS_NS;
		keep_greatest(slowest, wait);
		if (!op->timed_out && (fastest->absence != NULL || wait.number < fastest->number))
			*fastest = wait;
		if (op->type == OP_OK)
			keep_greatest(longest, (struct measured){.number = json_bytes(op->value), .op = op});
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
longest_stall(struct arena *arena, const struct run *run, const struct test_options *test)
{
	const size_t count = (size_t)test->cluster.node_count;
	int64_t *succeeded = arena_zero(arena, count * sizeof(*succeeded)),
		*sorted = arena_zero(arena, count * sizeof(*sorted));
	struct measured longest = absent("the run had no operation");

	for (size_t i = 0; i < run->history.count && i < run->final_from; i++) {
		const struct op *op = &run->history.ops[i];
		struct measured stall = {.from_ns = sorted[(count - 1) / 2], .to_ns = op->time};

		stall.number = (stall.to_ns - stall.from_ns) / MS_NS;
		if (op->type == OP_INVOKE && op_is_client(op))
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

		if (op->type == OP_OK && (value_is_sequence(op->value) || op->value->type == VALUE_NIL)) {
			most = MAX(most, evidence_length(op->value));
			if (shortest == NULL || evidence_length(op->value) < evidence_length(shortest->value))
				shortest = op;
		}
	}
	if (shortest == NULL)
		return absent("no final read returned a list");
	return (struct measured){.number = (int64_t)(most - evidence_length(shortest->value)), .op = shortest};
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

bool
measures_is_between_nodes(const struct trace *trace, const struct trace_message *m)
{
	return trace->endpoints[m->src].kind == ENDPOINT_NODE && trace->endpoints[m->dest].kind == ENDPOINT_NODE &&
	       m->src != m->dest;
}

static void
count_service(struct measured measured[MEASURES], const struct trace *trace, const struct trace_message *m)
{
	const char *service = trace_name(trace, m->dest);
	struct measured *own = &measured[strcmp(service, "seq-kv") == 0   ? MEASURE_SEQ_KV
					 : strcmp(service, "lin-kv") == 0 ? MEASURE_LIN_KV
									  : MEASURE_OTHER_SERVICES];

	if (own->number++ == 0)
		own->message = m;
	if (measured[MEASURE_SERVICES].number++ == 0)
		measured[MEASURE_SERVICES].message = m;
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
		if (!measures_is_between_nodes(trace, m))
			continue;
		if (m->sent_ns - asked > COST_QUIET_NS)
			measured[MEASURE_IDLE].number++;
		keep_greatest(
		    &measured[MEASURE_MESSAGE_BYTES], (struct measured){.number = json_bytes(m->body), .message = m});
		if (sender->has_sent_to == NULL)
			sender->has_sent_to = arena_zero(arena, trace->endpoint_count * sizeof(bool));
		sender->peers += !sender->has_sent_to[m->dest];
		sender->has_sent_to[m->dest] = true;
		keep_greatest(&measured[MEASURE_PEERS], (struct measured){.number = sender->peers, .message = m});
		sent++;
		if (++sender->sent > busiest)
			busiest = sender->sent;
	}
	measured[MEASURE_BUSIEST].number = share((uint64_t)busiest, (uint64_t)sent);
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
		if (exchange.reply->src != exchange.request->dest && !exchange.request->is_repeated &&
		    measured[MEASURE_STRAY].number++ == 0)
			measured[MEASURE_STRAY].message = exchange.reply;
		for (const struct trace_message *m = exchange.request; m <= exchange.reply; m++) {
			struct part *part = &parts[m->src];

			if (trace->endpoints[m->src].kind != ENDPOINT_NODE || part->last == op)
				continue;
			part->last = op;
			part->operations++;
			most = MAX(most, part->operations);
		}
	}
	measured[MEASURE_HUB] = (struct measured){
	    .number = share((uint64_t)most, (uint64_t)operations), .absence = operations == 0 ? NO_SUCCESS : NULL};
}

static struct measured
unknown_outcomes(const struct history *history)
{
	struct measured count = {};

	for (const struct op *op = history->ops; op < history->ops + history->count; op++)
		if (op_is_client(op) && op->type == OP_INFO && count.number++ == 0)
			count.op = op;
	return count;
}

void
measures_take(struct measured measured[MEASURES], struct arena *arena, const struct test_options *test,
    const struct run *run, const struct trace *trace)
{
	measured[MEASURE_MISSING] = missing_values(run);
	measured[MEASURE_STALL] = longest_stall(arena, run, test);
	measured[MEASURE_VANISHED] = vanished_keys(arena, &run->history);
	measured[MEASURE_DISK_BYTES] =
	    (struct measured){.number = (int64_t)run->disks.fullest, .absence = run->disks.why_no_fullest};
	measured[MEASURE_BUSIEST_DISK] = (struct measured){
	    .number = share(run->disks.most_stored, run->disks.stored), .absence = run->disks.why_no_stored};
	measured[MEASURE_CHANGES].number = (int64_t)run->administration.changes;
	measured[MEASURE_WIPED].number = run->administration.wiped;
	measured[MEASURE_UNKNOWN] = unknown_outcomes(&run->history);
	measure_answers(measured, &run->history);
	measure_messages(measured, arena, trace);
	measure_exchanges(measured, arena, &run->history, trace);
}

struct measured
measures_of_type(const struct trace *trace, const char *type)
{
	struct measured count = {0};

	for (size_t i = 0; i < trace->message_count; i++) {
		const struct trace_message *m = &trace->messages[i];

		if (measures_is_between_nodes(trace, m) && strcmp(m->type, type) == 0 && count.number++ == 0)
			count.message = m;
	}
	return count;
}
