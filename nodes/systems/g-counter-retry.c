/*
 * A counter at one server, to show what a remote procedure call can promise.
 *
 * The first node has the counter. Any other node acknowledges an add at once, and then calls the
 * server's procedure `increment`. If no result comes, the caller cannot tell whether the call or
 * the result was lost. --semantics says what happens then:
 *
 *	                the caller retransmits   the server filters duplicates
 *	at-most-once    no                       yes
 *	at-least-once   yes                      no
 *	exactly-once    yes                      yes      (the default)
 *
 * Why it works: a caller numbers its calls, and begins one only when the one before has ended. So
 * the server needs just one number per caller: the number of the last call that it executed. Any
 * call without a greater number is a duplicate. The server still answers it, because the first
 * result may have been lost. The procedure `get` needs none of this, since it is idempotent.
 *
 * Messages:
 *	add {delta}                  client to node; the reply is add_ok
 *	read                         client to node; the reply is read_ok {value}
 *	increment {sequence, delta}  caller to server; the reply is increment_ok
 *	get                          caller to server, every POLL_MS; the reply is get_ok {value}
 *
 * Promises: every node answers at any time. A read may lack recent adds, even those of its own
 * node. With exactly-once, every node has the exact sum soon after the network works again.
 *
 * Assumes: no node is killed. The server would forget the counter and its numbers. A caller would
 * number its calls from 1 again, and the server would mistake them for duplicates. Round trips
 * usually take less than TIMEOUT_MS.
 *
 * The lesson: a client adds 1, and the call is lost. It adds 10, and the result is lost.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/g-counter/two-losses -- --semantics at-most-once
 *	...
 *	The counter is wrong: the final read at n1 returned 10 instead of 11
 *	$ build/bin/eddy sim --replay tests/scenarios/g-counter/two-losses -- --semantics at-least-once
 *	...
 *	The counter is wrong: the final read at n1 returned 21 instead of 11
 *	$ build/bin/eddy sim --replay tests/scenarios/g-counter/two-losses --transcript | grep -o 'read_ok.*'
 *	read_ok {value: 11}
 *
 * Differences from the paper: its caller reports an exception if the server stays silent, and the
 * call has then run once or not at all. Many books therefore call that protocol "at most once".
 * This caller never gives up. The paper also tells the incarnations of a machine apart.
 *
 * Source: Birrell and Nelson, Implementing Remote Procedure Calls (ACM TOCS 2(1), 1984).
 */
#include <stdckdint.h>
#include <string.h>

#include "node.h"
#include "shapes.h"

constexpr int SERVER = 0;        /* the index of the node that has the counter */
constexpr int POLL_MS = 1000;    /* how often a caller fetches the counter */
constexpr int TIMEOUT_MS = 2000; /* for a call that is not retransmitted */

static const struct retry until_answered = {.initial_ms = 500, .cap_ms = 1000};

static const struct semantics {
	const char *name;
	bool retransmits, filters;
} all_semantics[] = {
    {.name = "at-most-once", .filters = true},
    {.name = "at-least-once", .retransmits = true},
    {.name = "exactly-once", .retransmits = true, .filters = true},
};

struct counter {
	const char *semantics_name;
	struct semantics semantics;
	json_int_t value;    /* the counter; at a caller, the greatest value that it has fetched */
	json_int_t accepted; /* the sum of all adds of this node's clients */

	/* At the server. */
	int64_t *executed; /* for each caller, the sequence number of the last call that was executed */

	/* At a caller. */
	json_int_t sequence; /* of its latest call */
	json_int_t calling;  /* the delta of that call; 0: the call has ended */
	json_int_t waiting;  /* the sum of the adds that wait for the next call */
};

/* ---- the server ------------------------------------------------------------- */

/* The procedure. It is not idempotent. Duplicates could make it overflow, so it stops at the greatest value. */
static void
increment(struct counter *counter, json_int_t delta)
{
	if (ckd_add(&counter->value, counter->value, delta))
		counter->value = INT64_MAX;
}

/* Executes a call unless it is filtered as a duplicate, and answers in either case. */
static void
handle_increment(struct node *n, const struct message *m)
{
	struct counter *counter = node_state(n);
	int caller = node_sender(n, m);
	json_int_t sequence, delta;

	if (caller == -1 || !node_unpack(n, m, "{s:I, s:I}", "sequence", &sequence, "delta", &delta))
		return;
	if (delta < 0) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "delta is negative");
		return;
	}
	if (!counter->semantics.filters || sequence > counter->executed[caller]) {
		increment(counter, delta);
		counter->executed[caller] = sequence;
	}
	node_reply_type(n, m, "increment_ok");
}

/* Tells a caller the counter. */
static void
handle_get(struct node *n, const struct message *m)
{
	const struct counter *counter = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:I}", "type", "get_ok", "value", counter->value));
}

/* ---- a caller --------------------------------------------------------------- */

static reply_fn call_ended;

/* Begins one call for all adds that wait, unless a call is under way. */
static void
call_next(struct node *n)
{
	struct counter *counter = node_state(n);
	json_t *call;

	if (counter->calling > 0 || counter->waiting == 0)
		return;
	counter->sequence++;
	counter->calling = counter->waiting;
	counter->waiting = 0;
	call =
	    json_pack("{s:s, s:I, s:I}", "type", "increment", "sequence", counter->sequence, "delta", counter->calling);
	if (counter->semantics.retransmits)
		node_rpc_retry(n, node_peer(n, SERVER), call, &until_answered, call_ended, NULL, NULL);
	else
		node_rpc(n, node_peer(n, SERVER), call, TIMEOUT_MS, call_ended, NULL, NULL);
}

/* Goes on after a result. Without retransmissions it also goes on after a time-out, and the delta may be lost. */
static void
call_ended(struct node *n, const struct message *, void *)
{
	struct counter *counter = node_state(n);

	counter->calling = 0;
	call_next(n);
}

/* Keeps the server's value, unless a newer one has overtaken it. */
static void
fetched(struct node *n, const struct message *result, void *)
{
	struct counter *counter = node_state(n);
	json_int_t value;

	if (result != NULL && json_unpack(result->body, "{s:I}", "value", &value) == 0 && value > counter->value)
		counter->value = value;
}

/* Asks for the counter ahead of time, so that reads need not wait for the server. */
static void
fetch(struct node *n, void *)
{
	node_rpc(n, node_peer(n, SERVER), json_pack("{s:s}", "type", "get"), TIMEOUT_MS, fetched, NULL, NULL);
}

/* ---- clients ---------------------------------------------------------------- */

/* Accepts an add. Each node may fill an equal part of the counter's 63 bits. */
static void
handle_add(struct node *n, const struct message *m)
{
	struct counter *counter = node_state(n);
	json_int_t delta, room = INT64_MAX / node_count(n) - counter->accepted;

	if (!node_unpack(n, m, "{s:I}", "delta", &delta))
		return;
	if (delta < 0) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "delta is negative");
		return;
	}
	if (delta > room) {
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the counter could overflow");
		return;
	}
	counter->accepted += delta;
	if (node_index(n) == SERVER) {
		increment(counter, delta);
	} else {
		counter->waiting += delta;
		call_next(n);
	}
	node_reply_type(n, m, "add_ok");
}

/* Answers with what this node knows. */
static void
handle_read(struct node *n, const struct message *m)
{
	const struct counter *counter = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:I}", "type", "read_ok", "value", counter->value));
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct counter *counter = node_state(n);

	for (size_t i = 0; i < sizeof(all_semantics) / sizeof(all_semantics[0]); i++)
		if (strcmp(counter->semantics_name, all_semantics[i].name) == 0)
			counter->semantics = all_semantics[i];
	if (counter->semantics.name == NULL)
		node_fail(n, "--semantics takes at-most-once, at-least-once or exactly-once");
	counter->executed = node_array(n, sizeof(*counter->executed));
	if (node_index(n) != SERVER)
		node_every(n, POLL_MS, fetch, NULL, NULL);
}

static json_t *
describe(struct node *n)
{
	const struct counter *counter = node_state(n);

	if (node_index(n) == SERVER)
		return json_pack("{s:s, s:I, s:o}", "role", "server", "value", counter->value, "executed",
		    shape_vector(n, counter->executed));
	return json_pack("{s:s, s:I, s:I, s:{s:I, s:I}, s:[s]}", "role", "caller", "value", counter->value, "sequence",
	    counter->sequence, "deltas", "calling", counter->calling, "waiting", counter->waiting, "neighbours",
	    node_peer(n, SERVER));
}

static const struct route routes[] = {
    {"add", handle_add},
    {"read", handle_read},
    {"increment", handle_increment},
    {"get", handle_get},
    {},
};

static const struct option_spec options[] = {
    {.name = "semantics",
	.help = "how often a call is executed: at-most-once, at-least-once or exactly-once",
	.type = OPTION_TEXT,
	.offset = offsetof(struct counter, semantics_name),
	.text = "exactly-once"},
    {},
};

const struct program g_counter_retry_program = {
    .name = "g-counter-retry",
    .summary = "grow-only counter at one server, which is called at most, at least or exactly once",
    .state_size = sizeof(struct counter),
    .start = start,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("g-counter-retry", .durable_sibling = "g-counter"),
};
