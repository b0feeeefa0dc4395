/*
 * A rate limit for a whole cluster. Each limit has a home on the ring. The home lends shares of the rate to the nodes
 * where clients ask, and each node fills a token bucket from the shares that it has.
 *
 *	a client takes	use this node's bucket; if it has too few, ask the home; under high demand, borrow
 *	asked to lend	renew the borrower's shares and add free ones, but only with tokens for 0.9 s in reserve
 *
 * A loan expires by itself, first for the borrower and then for the home. So no share counts twice, and lost shares
 * come back. A home that has just started knows nothing of its earlier loans, so it has no shares until those must
 * have expired.
 *
 * Messages between nodes, always to the limit's home:
 *
 *	borrow	{"limit": [key, rate, burst], "shares"}	lend me this many; "borrow_ok" has how many "shares" I now have
 *	take	a client's request			my bucket has too few tokens, so take them from yours
 *
 * Promises: the limit holds if clock rates are within 5 %. workloads/limit/README.md shows why steady demand is
 * served.
 *
 * Source: Raghavan and others, Cloud Control with Distributed Rate Limiting (SIGCOMM 2007). In that paper, nodes
 * gossip about demand and may exceed the limit. Here loans are leases (Gray and Cheriton, SOSP 1989).
 */
#include <stdlib.h>
#include <sys/param.h>

#include "breaker.h"
#include "bucket.h"
#include "canonical.h"
#include "lru.h"
#include "memory.h"
#include "ring.h"
#include "shapes.h"

constexpr int SHARES = 32;                      /* of a limit; buckets count in such parts of a token */
constexpr int BORROW_MS = 300;                  /* how often a node borrows, if it had ... */
constexpr int HOT_TAKES = 4;                    /* ... so many takes since the last time */
constexpr int USE_MS = 900;                     /* a borrower uses shares for so long after it asked ... */
constexpr int LOAN_MS = 1000;                   /* ... and the home does without them for so long after it answered */
constexpr int ANSWER_MS = 3000;                 /* how long a take waits for the home */
constexpr size_t TAKES_BYTES = (size_t)1 << 20; /* for recognising takes that the network repeats: about 10,000 */
constexpr int NUMBER_MAX = 1000000000;          /* of tokens, a rate and a burst */
constexpr int RESERVE_MS = 900;     /* the home lends only while it has the whole rate's tokens for so long */
constexpr int WANTED_PERCENT = 125; /* a node asks for so much of its recent demand */
constexpr int UNKNOWN = -1;         /* the borrower of a share that may have been lent before the home knew the limit */

/* What the home knows of each share. */
struct lender {
	int64_t returns_ms[SHARES]; /* when it comes back; 0: it is here */
	int borrower[SHARES];       /* who has it until then, or UNKNOWN */
};

/* What clients have asked of this node lately. */
struct demand {
	int64_t takes, tokens;
	int64_t since_ms;
};

struct limit {
	json_int_t rate, burst; /* for the whole cluster */
	int home;
	int shares;           /* how many this node has */
	struct bucket bucket; /* fills at the rate of these shares */
	int64_t used_ms;      /* when it was last looked up */
	struct demand demand;
	int64_t loan_ends_ms; /* at other nodes than the home: until when they may use their shares */
	struct lender lender; /* at the home */
};

struct limiter {
	int64_t bytes; /* option */
	struct ring ring;
	struct lru *limits;       /* by the text of their names */
	int64_t forgot_ms;        /* a limit that is not in memory may have been used until then */
	struct lru *takes;        /* by peer and msg_id: until when the same again is a copy */
	struct breaker *breakers; /* by node */
};

/* ---- shares ---------------------------------------------------------------- */

static bool
is_home(struct node *n, const struct limit *l)
{
	return l->home == node_index(n);
}

/*
 * Gives this node so many shares, from that time on. A share is 1/SHARES of the rate, and the bucket counts in 1/SHARES
 * of a token. The part of the burst that holds one second's tokens always stays at home; the rest goes with the shares.
 */
static void
set_shares(struct node *n, struct limit *l, int shares, int64_t since_ms)
{
	int64_t kept_at_home = MIN(l->rate, l->burst);
	int64_t burst = shares * (l->burst - kept_at_home);

	assert(shares >= 0);
	if (is_home(n, l))
		burst += SHARES * kept_at_home;
	l->shares = shares;
	bucket_set(&l->bucket, since_ms, shares * l->rate, burst);
}

static bool
is_lent(const struct lender *lender, int share)
{
	return lender->returns_ms[share] != 0;
}

/* Returns the share that comes back first. At least one must be lent. */
static int
first_to_return(const struct lender *lender)
{
	int first = -1;

	for (int i = 0; i < SHARES; i++)
		if (is_lent(lender, i) && (first == -1 || lender->returns_ms[i] < lender->returns_ms[first]))
			first = i;
	assert(first != -1);
	return first;
}

/* At the home: ends the loans whose time is over. Each share fills the bucket from the moment when it came back. */
static void
reclaim_shares(struct node *n, struct limit *l)
{
	while (l->shares < SHARES) {
		int share = first_to_return(&l->lender);
		int64_t returns_ms = l->lender.returns_ms[share];

		if (returns_ms > node_now_ms(n))
			break;
		set_shares(n, l, l->shares + 1, returns_ms);
		l->lender.returns_ms[share] = 0;
	}
}

/* Loans need no timers: whoever looks at a limit first ends those that are over. */
static void
end_expired_loans(struct node *n, struct limit *l)
{
	if (is_home(n, l))
		reclaim_shares(n, l);
	else if (node_now_ms(n) >= l->loan_ends_ms)
		set_shares(n, l, 0, l->loan_ends_ms);
}

/* ---- limits ---------------------------------------------------------------- */

static bool
is_number(json_int_t number)
{
	return number >= 1 && number <= NUMBER_MAX;
}

/* Called when a limit has to make room for another one. */
static void
forget_limit(void *value, void *arg)
{
	const struct limit *l = value;
	struct limiter *s = arg;

	s->forgot_ms = l->used_ms;
}

/* This node may have known the limit before, and lent all its shares just before it forgot it. */
static struct limit *
add_limit(struct limiter *s, const char *text, json_int_t rate, json_int_t burst)
{
	struct limit *l = lru_put(s->limits, text, sizeof(*l));

	*l = (struct limit){.rate = rate, .burst = burst, .home = ring_owner(&s->ring, text)};
	for (int i = 0; i < SHARES; i++) {
		l->lender.returns_ms[i] = s->forgot_ms + LOAN_MS;
		l->lender.borrower[i] = UNKNOWN;
	}
	return l;
}

/*
 * Returns the limit named [key, rate, burst], brought up to date; or NULL if this is no such name. The next call may
 * evict it, so look it up again after a wait.
 */
static struct limit *
look_up(struct node *n, json_t *name)
{
	struct limiter *s = node_state(n);
	json_int_t rate, burst;
	struct limit *l;
	json_t *key;
	char *text;

	if (name == NULL || json_unpack(name, "[o, I, I]", &key, &rate, &burst) == -1)
		return NULL;
	if (!is_number(rate) || !is_number(burst))
		return NULL;
	text = canonical_text(name);
	l = lru_get(s->limits, text);
	if (l == NULL)
		l = add_limit(s, text, rate, burst);
	free(text);
	l->used_ms = node_now_ms(n);
	end_expired_loans(n, l);
	return l;
}

/* ---- the home lends -------------------------------------------------------- */

/* With this reserve the home can serve steady demand by itself until its shares are back. */
static bool
has_reserve(struct node *n, struct limit *l)
{
	int64_t tokens = bucket_tokens(&l->bucket, node_now_ms(n));

	return tokens * 1000 >= SHARES * l->rate * RESERVE_MS;
}

/* Renews the borrower's shares, then adds free ones, up to `wanted` in all. Returns how many that are. */
static int
lend(struct node *n, struct limit *l, int borrower, int64_t wanted)
{
	struct lender *lender = &l->lender;
	int64_t now_ms = node_now_ms(n);
	int lent = 0;

	assert(is_home(n, l));
	for (int i = 0; i < SHARES && lent < wanted; i++)
		if (is_lent(lender, i) && lender->borrower[i] == borrower) {
			lender->returns_ms[i] = now_ms + LOAN_MS;
			lent++;
		}
	for (int i = 0; i < SHARES && lent < wanted; i++)
		if (!is_lent(lender, i)) {
			set_shares(n, l, l->shares - 1, now_ms);
			lender->returns_ms[i] = now_ms + LOAN_MS;
			lender->borrower[i] = borrower;
			lent++;
		}
	return lent;
}

/* The answer counts all shares of the borrower, not just the new ones. So a repeated request does no harm. */
static void
handle_borrow(struct node *n, const struct message *m)
{
	struct limit *l = look_up(n, json_object_get(m->body, "limit"));
	int64_t wanted = json_integer_value(json_object_get(m->body, "shares"));
	int borrower = node_find(n, m->src);
	int lent = 0;

	if (l != NULL && borrower != -1 && is_home(n, l) && has_reserve(n, l))
		lent = lend(n, l, borrower, wanted);
	node_reply(n, m, json_pack("{s:s, s:i}", "type", "borrow_ok", "shares", lent));
}

/* ---- other nodes borrow ---------------------------------------------------- */

/* Returns the shares that serve a little more than the recent demand; at least one. */
static json_int_t
shares_wanted(const struct limit *l, int64_t now_ms)
{
	int64_t span_ms = now_ms - l->demand.since_ms;
	int64_t rate_wanted;

	assert(span_ms >= BORROW_MS);
	rate_wanted = l->demand.tokens * (1000 * WANTED_PERCENT / 100) / span_ms;
	return rate_wanted * SHARES / l->rate + 1;
}

/* A task, with the name of a limit. The loan counts from the question, so it ends here before it ends at the home. */
static void
borrow(struct node *n, void *arg)
{
	json_auto_t *name = json_incref(arg);
	json_auto_t *reply = NULL;
	struct limit *l = look_up(n, name);
	int64_t ends_ms = node_now_ms(n) + USE_MS;
	json_int_t wanted = shares_wanted(l, node_now_ms(n));
	json_t *request = json_pack("{s:s, s:O, s:I}", "type", "borrow", "limit", name, "shares", wanted);
	json_int_t shares;

	if (task_call(n, node_peer(n, l->home), request, USE_MS, &reply) != TASK_OK)
		return;
	shares = json_integer_value(json_object_get(reply, "shares"));
	if (shares < 1 || shares > SHARES)
		return;
	l = look_up(n, name);
	if (ends_ms <= l->loan_ends_ms) /* a later question was answered earlier */
		return;
	l->loan_ends_ms = ends_ms;
	set_shares(n, l, (int)shares, node_now_ms(n));
}

/* Counts a take. Every BORROW_MS it borrows if this node was busy, and begins to count anew. */
static void
note_demand(struct node *n, struct limit *l, json_t *name, int64_t tokens)
{
	int64_t span_ms = node_now_ms(n) - l->demand.since_ms;
	bool shares_hold_tokens = l->burst > l->rate; /* otherwise the whole burst stays at home */
	bool is_busy;

	l->demand.takes++;
	l->demand.tokens += tokens;
	if (span_ms < BORROW_MS)
		return;
	is_busy = l->demand.takes >= HOT_TAKES && span_ms < USE_MS;
	if (is_busy && shares_hold_tokens && !is_home(n, l))
		node_task(n, borrow, name); /* it reads the demand before its first wait */
	l->demand = (struct demand){.since_ms = node_now_ms(n)};
}

/* ---- takes ----------------------------------------------------------------- */

/* Returns the name of the limit that a take is about, as a new array; or NULL if a part of it is missing. */
static json_t *
name_of(json_t *take)
{
	json_t *key, *rate, *burst;

	if (json_unpack(take, "{s:o, s:o, s:o}", "key", &key, "rate", &rate, "burst", &burst) == -1)
		return NULL;
	return json_pack("[O, O, O]", key, rate, burst);
}

/* Passes a take on, and waits. Returns whether the home has granted it. */
static bool
take_at_home(struct node *n, int home, json_t *take)
{
	struct limiter *s = node_state(n);
	json_auto_t *reply = NULL;

	return breaker_call(n, &s->breakers[home], node_peer(n, home), json_copy(take), ANSWER_MS, &reply) == TASK_OK;
}

/* Runs in a task. Gets the body of a take, and returns that of its reply. */
static json_t *
answer_take(struct node *n, json_t *take)
{
	json_auto_t *name = name_of(take);
	json_int_t tokens = json_integer_value(json_object_get(take, "tokens"));
	struct limit *l = look_up(n, name);
	bool is_granted;

	if (l == NULL || !is_number(tokens))
		return node_error_body(
		    ERROR_MALFORMED_REQUEST, "give a key, and tokens, rate and burst from 1 to 10^9");
	note_demand(n, l, name, tokens);
	is_granted = bucket_take(&l->bucket, node_now_ms(n), SHARES * tokens);
	if (!is_granted && !is_home(n, l))
		is_granted = take_at_home(n, l->home, take);
	if (!is_granted)
		return node_error_body(
		    ERROR_TEMPORARILY_UNAVAILABLE, "too few tokens are within reach: ask again later");
	return json_pack("{s:s}", "type", "take_ok");
}

/* Remembers a peer's take. Returns false if it is a copy of an earlier one. */
static bool
note_peers_take(struct node *n, const struct message *m)
{
	struct limiter *s = node_state(n);
	json_auto_t *name = json_sprintf("%s %lld", m->src, (long long)m->msg_id);
	int64_t *until_ms = lru_get(s->takes, json_string_value(name));

	if (until_ms != NULL && node_now_ms(n) < *until_ms)
		return false;
	until_ms = lru_put(s->takes, json_string_value(name), sizeof(*until_ms));
	*until_ms = node_now_ms(n) + 2 * ANSWER_MS;
	return true;
}

static void
handle_take(struct node *n, const struct message *m)
{
	if (!is_client(m->src) && !note_peers_take(n, m))
		return; /* the network has repeated it: it would use up tokens that no client gets */
	node_answer_by_task(n, m, answer_take, json_incref(m->body));
}

/* ---- the program ----------------------------------------------------------- */

static void
start(struct node *n)
{
	struct limiter *s = node_state(n);

	ring_init(&s->ring, node_count(n));
	s->limits = lru_new((size_t)s->bytes, forget_limit, s);
	s->takes = lru_new(node_limit(n, "takes bytes", TAKES_BYTES, 1024), NULL, NULL);
	s->forgot_ms = node_now_ms(n);
	s->breakers = memory_zero((size_t)node_count(n) * sizeof(*s->breakers));
}

static void
stop(struct node *n)
{
	struct limiter *s = node_state(n);

	ring_free(&s->ring);
	lru_free(s->limits);
	lru_free(s->takes);
	free(s->breakers);
}

struct limit_table {
	const struct node *node;
	json_t *rows;
};

/* Shows a limit as it was at its last use: only a use fills its bucket and ends its loans. */
static void
describe_limit(const char *text, const void *limit, void *arg)
{
	const struct limit_table *table = arg;
	const struct limit *l = limit;
	json_auto_t *name = json_loads(text, JSON_ALLOW_NUL, NULL);
	json_t *row = json_pack(
	    "{s:o, s:I, s:I}", "key", shape_brief(json_array_get(name, 0)), "rate", l->rate, "burst", l->burst);

	json_object_set_new(row, "home", shape_node(table->node, l->home));
	json_object_set_new(row, "shares", json_sprintf("%d/%d", l->shares, SHARES));
	json_object_set_new(row, "tokens", json_integer(l->bucket.level / 1000 / SHARES));
	json_array_append_new(table->rows, row);
}

static json_t *
describe(struct node *n)
{
	const struct limiter *s = node_state(n);
	struct limit_table table = {.node = n, .rows = json_array()};
	size_t count = lru_visit(s->limits, SHAPE_ROWS, describe_limit, &table);
	json_t *open = json_array();

	for (int i = 0; i < node_count(n); i++)
		if (breaker_is_open(&s->breakers[i]))
			json_array_append_new(open, shape_node(n, i));
	return shape_add_some(json_pack("{s:o}", "open_breakers", open), "limits", table.rows, count);
}

static const struct route routes[] = {{"take", handle_take}, {"borrow", handle_borrow}, {}};

static const struct option_spec options[] = {
    {.name = "bytes",
	.help = "memory for limits",
	.type = OPTION_INT,
	.offset = offsetof(struct limiter, bytes),
	.initial = 16 << 20,
	.min = 0,
	.max = 1 << 30},
    {},
};

const struct program limit_bucket_program = {
    .name = "limit-bucket",
    .summary = "token buckets, whose shares of the rate move to where clients ask",
    .state_size = sizeof(struct limiter),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("limit-bucket"),
};
