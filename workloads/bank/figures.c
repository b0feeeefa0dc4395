/* Measures for labs whether accounts are kept where they belong: account a at node a mod n. */
#include "accounts.h"

#include <stdio.h>
#include <string.h>

#include "harness/explain/finding.h"
#include "harness/explain/trace.h"
#include "harness/run/run.h"
#include "harness/run/workload/workload.h"

static int
count_nodes(const struct trace *trace)
{
	int count = 0;

	for (size_t i = 0; i < trace->endpoint_count; i++)
		count += trace->endpoints[i].kind == ENDPOINT_NODE;
	return count;
}

/* Returns the endpoint of the node that keeps the payer's account, or -1 if it is unknown. */
static int
payers_home(const struct trace *trace, const struct op *op)
{
	struct accounts_transfer transfer;
	int nodes = count_nodes(trace);
	char name[32];

	if (nodes == 0 || !accounts_transfer(op->value, &transfer))
		return -1;
	snprintf(name, sizeof(name), "n%d", (int)(transfer.from % nodes));
	return trace_endpoint(trace, name);
}

static void
tell_unasked(
    struct finding *finding, const struct trace *trace, const struct op *op, struct exchange exchange, int home)
{
	finding->promised = "Account a is kept at node number a mod n, and nowhere else.";
	finding_printf(finding, seen,
	    "%s acknowledged a transfer at %s. Since the request, no chain of messages had reached it from %s, which "
	    "keeps the payer's account.",
	    op->node, words_time(finding->arena, op->time), trace_name(trace, home));
	finding_op(finding, op);
	finding_message(finding, exchange.request);
	finding_message(finding, exchange.reply);
}

/* Only the payer's node knows whether there is enough money. So in any design it has a say before the reply. */
static int64_t
unasked_payers(struct finding *finding, const struct run *run, const struct trace *trace)
{
	size_t *reached = arena_alloc(finding->arena, (trace->endpoint_count + 1) * sizeof(*reached));
	int64_t count = 0;

	for (size_t i = 0; i < run->history.count; i++) {
		const struct op *op = &run->history.ops[i];
		struct exchange exchange;
		int home;

		if (op->type != OP_OK || strcmp(op->f, "transfer") != 0 || (home = payers_home(trace, op)) == -1)
			continue;
		exchange = trace_exchange(trace, &run->history, op);
		if (exchange.reply == NULL || exchange.request == NULL)
			continue;
		trace_reach(trace, home, exchange.request->ended, exchange.reply->sent, reached);
		if (reached[exchange.reply->src] == TRACE_NEVER && count++ == 0)
			tell_unasked(finding, trace, op, exchange, home);
	}
	return count;
}

const struct workload_figure bank_figures[] = {
    {.name = "unasked-payers",
	.meaning = "transfers succeeded without any message from the node that holds the payer's account",
	.measure = unasked_payers,
	.needs_messages = true},
    {0},
};
