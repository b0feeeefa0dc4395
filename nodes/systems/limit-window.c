/*
 * A rate limit by windows: at most `burst` tokens in a window of burst / rate seconds.
 *
 * Each limit has a home node, and the other nodes forward takes to it. The home keeps a log of its
 * grants, and removes each one when it is a window old. It grants a take if the take and the
 * grants in the log together fit into the burst. This is the sliding window.
 *
 * Why it works: no span of one window's length has more than a burst. A longer span consists of
 * whole windows, whose bursts are just what the rate allows, plus a remainder with at most one
 * more burst.
 *
 * With --fixed, windows follow each other like the minutes of a clock, and a grant counts as made
 * when its window began. The log then shrinks to one counter, which makes fixed windows popular.
 * But all grants of a window expire together, however recent they are.
 *
 * Messages:
 *	take {key, tokens, rate, burst}  client to node, and node to home; the reply is take_ok or error 11
 *
 * Promises: all nodes together stay within the rate and the burst. A take that fits into the
 * window is granted if the home can be reached. The exception is a home's first window after its
 * start, in which it refuses all takes: an earlier incarnation may have granted a burst. The home
 * is just as cautious with any limit that it may have forgotten, once its limits no longer all fit
 * into LIMITS_BYTES.
 *
 * Assumes: monotonic clocks are less than 5 % fast, and a window is much longer than their tick of
 * 1 ms. The network makes no duplicates, which would use up tokens that no client gets;
 * g-counter-retry.c shows how to filter them.
 *
 * The lesson: the limit is 20 tokens in 2 s. A client takes 20 just before the edge of a fixed
 * window, and 20 just after it. The sliding window refuses until the first take is 2 s old.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/limit/edge -- --fixed
 *	...
 *	In the 200 ms from a request (row 1) to an answer (row 2), clients got 40 tokens ...
 *	$ build/bin/eddy sim --replay tests/scenarios/limit/edge --transcript | grep -Eo 'take_ok|the window is full'
 *	take_ok
 *	the window is full
 *	the window is full
 *	take_ok
 *
 * The token bucket of limit-bucket.c needs no log, and gives tokens back gradually. After a burst,
 * a window gives nothing for its whole length. The workload tolerates that for up to 2 s.
 *
 * Source: both methods are folklore. Desgats compares them in How we built rate limiting capable of
 * scaling to millions of domains (Cloudflare, 2017). He then estimates the sliding window from two
 * fixed ones, which saves the log but may grant too much.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/queue.h>

#include "canonical.h"
#include "lru.h"
#include "memory.h"
#include "node.h"
#include "rendezvous.h"
#include "shapes.h"

constexpr int NUMBER_MAX = 1000000000; /* of tokens, rate and burst */
constexpr int GRANTS_MAX = 2048;       /* entries in a log; beyond that, the newest grants share one, and expire late */
constexpr int LIMITS_BYTES = 256 << 10; /* without the logs; beyond that, the least recently used limit is forgotten */
constexpr int LIMIT_SIZE = 48;          /* what a limit counts for there, the same on every machine */

struct take {
	json_t *key;
	json_int_t tokens, rate, burst;
};

struct grant {
	TAILQ_ENTRY(grant) entry;
	int64_t at_ms;
	json_int_t tokens;
};

struct limit {
	TAILQ_HEAD(grants, grant)
	log;             /* the oldest grant first */
	int length;      /* of the log */
	json_int_t used; /* the sum of its tokens */
	int64_t last_ms; /* the time of the latest grant, even if that has expired */
};

static_assert(sizeof(struct limit) <= LIMIT_SIZE, "a limit fits into its place");

/* All times but the first count from the node's start. */
struct limiter {
	bool fixed;
	int64_t started_ms;
	struct lru *limits;   /* those whose home this node is, by the text of [key, rate, burst] */
	int64_t forgotten_ms; /* the latest time of a grant that this node may have forgotten */
};

/* ---- the log ---------------------------------------------------------------- */

/* Removes the grants that were made up to a time. */
static void
expire(struct limit *limit, int64_t until_ms)
{
	struct grant *grant, *next;

	TAILQ_FOREACH_SAFE (grant, &limit->log, entry, next) {
		if (grant->at_ms > until_ms)
			break;
		TAILQ_REMOVE(&limit->log, grant, entry);
		limit->length--;
		limit->used -= grant->tokens;
		free(grant);
	}
}

/* Appends a grant. Grants of the same time share an entry. */
static void
record(struct limit *limit, int64_t at_ms, json_int_t tokens)
{
	struct grant *grant = TAILQ_LAST(&limit->log, grants);

	if (grant == NULL || (grant->at_ms < at_ms && limit->length < GRANTS_MAX)) {
		grant = memory_zero(sizeof(*grant));
		TAILQ_INSERT_TAIL(&limit->log, grant, entry);
		limit->length++;
	}
	grant->at_ms = at_ms;
	grant->tokens += tokens;
	limit->used += tokens;
	limit->last_ms = at_ms;
}

/* ---- the home --------------------------------------------------------------- */

/* Frees the log of a limit that is evicted. */
static void
forget_limit(void *value, void *arg)
{
	struct limiter *limiter = arg;
	struct limit *limit = value;

	limiter->forgotten_ms = MAX(limiter->forgotten_ms, limit->last_ms);
	expire(limit, INT64_MAX);
}

/* Returns a limit. An unknown one may have been forgotten, so its log begins with the worst case: a whole burst. */
static struct limit *
find_limit(struct limiter *limiter, const char *name, json_int_t burst)
{
	struct limit *limit = lru_get(limiter->limits, name);

	if (limit == NULL) {
		limit = lru_put(limiter->limits, name, LIMIT_SIZE);
		TAILQ_INIT(&limit->log);
		record(limit, limiter->forgotten_ms, burst);
	}
	return limit;
}

/* Grants a take if it fits into the window, and returns whether it did. */
static bool
try_take(struct node *n, const char *name, const struct take *take)
{
	struct limiter *limiter = node_state(n);
	struct limit *limit = find_limit(limiter, name, take->burst);
	int64_t window_ms = (1000 * take->burst + take->rate - 1) / take->rate; /* rounded up */
	int64_t now_ms = node_now_ms(n) - limiter->started_ms;

	if (limiter->fixed)
		now_ms -= now_ms % window_ms;
	expire(limit, now_ms - window_ms);
	if (limit->used + take->tokens > take->burst)
		return false;
	record(limit, now_ms, take->tokens);
	return true;
}

/* ---- any node --------------------------------------------------------------- */

/* Gives the client the home's decision. */
static void
home_answered(struct node *, const struct message *reply, void *request)
{
	if (message_error(reply) == -1)
		request_reply_type(request, "take_ok");
	else if (message_error(reply) == ERROR_TEMPORARILY_UNAVAILABLE)
		request_error(request, ERROR_TEMPORARILY_UNAVAILABLE, "the window is full");
	else
		request_error(request, ERROR_TIMEOUT, "no decision came from the limit's home");
}

/* Reads a take. Returns false if it is malformed; the sender has then been told. */
static bool
decode_take(struct node *n, const struct message *m, struct take *take)
{
	if (!node_unpack(n, m, "{s:o, s:I, s:I, s:I}", "key", &take->key, "tokens", &take->tokens, "rate", &take->rate,
		"burst", &take->burst))
		return false;
	if (MIN(take->tokens, MIN(take->rate, take->burst)) < 1 ||
	    MAX(take->tokens, MAX(take->rate, take->burst)) > NUMBER_MAX) {
		node_error(n, m, ERROR_MALFORMED_REQUEST, "tokens, rate and burst must be from 1 to 10^9");
		return false;
	}
	return true;
}

/* Returns the name of a take's limit, which the caller frees. */
static char *
limit_name(const struct take *take)
{
	json_auto_t *name = json_pack("[O, I, I]", take->key, take->rate, take->burst);

	return canonical_text(name);
}

/* Decides a take at its home, and passes it on anywhere else. */
static void
handle_take(struct node *n, const struct message *m)
{
	struct take take;
	char *name;
	int home;

	if (!decode_take(n, m, &take))
		return;
	name = limit_name(&take);
	home = rendezvous(n, name);
	if (home != node_index(n))
		node_rpc(
		    n, node_peer(n, home), json_copy(m->body), NODE_DEADLINE_MS, home_answered, node_defer(n, m), NULL);
	else if (try_take(n, name, &take))
		node_reply_type(n, m, "take_ok");
	else
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "the window is full");
	free(name);
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct limiter *limiter = node_state(n);

	limiter->started_ms = node_now_ms(n);
	limiter->limits = lru_new(LIMITS_BYTES, forget_limit, limiter);
}

static void
stop(struct node *n)
{
	struct limiter *limiter = node_state(n);

	lru_free(limiter->limits);
}

/* Adds a row for a limit as its last take left it, with the grants that expire next: their tokens by their times. */
static void
describe_limit(const char *name, const void *value, void *rows)
{
	const struct limit *limit = value;
	const struct grant *grant;
	json_auto_t *label = json_string(name);
	json_t *oldest = json_object();
	char at[32];

	TAILQ_FOREACH (grant, &limit->log, entry) {
		if (json_object_size(oldest) == SHAPE_ROWS)
			break;
		snprintf(at, sizeof(at), "%lld ms", (long long)grant->at_ms);
		json_object_set_new(oldest, at, json_integer(grant->tokens));
	}
	json_array_append_new(
	    rows, json_pack("{s:o, s:I, s:o}", "limit", shape_brief(label), "used", limit->used, "oldest", oldest));
}

static json_t *
describe(struct node *n)
{
	const struct limiter *limiter = node_state(n);
	json_t *rows = json_array();
	size_t total = lru_visit(limiter->limits, SHAPE_ROWS, describe_limit, rows);

	return shape_add_some(
	    json_pack("{s:s}", "window", limiter->fixed ? "fixed" : "sliding"), "limits", rows, total);
}

static const struct route routes[] = {{"take", handle_take}, {}};

static const struct option_spec options[] = {
    {.name = "fixed",
	.help = "use fixed windows, which let two bursts pass at an edge",
	.type = OPTION_FLAG,
	.offset = offsetof(struct limiter, fixed)},
    {},
};

const struct program limit_window_program = {
    .name = "limit-window",
    .summary = "rate limit: a home node counts the grants in a sliding or a fixed window",
    .state_size = sizeof(struct limiter),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("limit-window"),
};
