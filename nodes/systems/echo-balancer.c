/*
 * A load balancer with two random choices, hedged requests, and a bulkhead for each tenant.
 *
 * Each node is a proxy for its clients, and a backend for all proxies. A backend serves one
 * request at a time, which takes --work-ms. The proxy applies three techniques to each request:
 *
 * - The bulkhead. Each tenant has its own pool of --slots requests that may be in flight, and its
 *   other requests wait at the proxy. So a flood fills the tenant's own queue, and not the
 *   backends' queues. A value {"tenant": NAME, ...} names its tenant; otherwise each client is
 *   its own tenant.
 * - Two choices. The proxy draws two backends, and takes the one that owes it fewer answers.
 *   Requests pile up at a slow backend, so it loses most comparisons, and its queue stays short.
 * - Hedging. If no answer has come after --hedge-ms, another backend gets a copy, and the first
 *   answer counts. It is rare for both to be slow. If the delay is above the usual latency, few
 *   copies are sent.
 *
 * Both copies may be lost in a partition. After FALLBACK_MS the proxy therefore uses the backend of
 * its own node, which it reaches without the network.
 *
 * Messages:
 *	echo {echo}  client to proxy; the reply is echo_ok {echo}
 *	work {echo}  proxy to backend; the reply is work_ok {echo}, or error 11 if its queue is full
 *
 * Promises: a value comes back unchanged. Every running node answers, unless a tenant or a
 * backend is overloaded. By default work takes no time, so no backend is overloaded.
 *
 * Assumes: requests are idempotent, since up to three backends execute them. Backends are slow
 * independently of each other. If all are overloaded, hedging only adds to their load.
 *
 * The first lesson: four backends need 2 ms for a request, and one needs 40 ms. The median hides
 * it. Two choices shorten its queue, but only hedging helps a request that is already there. This
 * script runs `eddy sim` with and without each technique, and prints the latencies in ms and the
 * messages per 100 requests:
 *
 *	$ tests/scripts/more/nodes/balancer.sh --table
 *	technique    median   p99  messages
 *	neither           2   166       161
 *	two-choices       2   109       163
 *	hedging           2    12       193
 *	both              2    12       192
 *
 * The second lesson: a noisy tenant sends more than the backend can handle before clients give
 * up. A quiet tenant's request comes just after that. It is served, but it starves if both
 * tenants share a pool.
 *
 *	$ build/bin/eddy sim --replay tests/scenarios/echo/noisy-tenant --transcript | grep quiet
 *	  11   0.100 s  c12 -> n0  echo {echo: {tenant: "quiet"}}  echo_ok ...
 *	$ build/bin/eddy sim --replay tests/scenarios/echo/noisy-tenant --transcript -- \
 *	      --work-ms 450 --slots 1 --no-bulkhead | grep quiet
 *	  11   0.100 s  c12 -> n0  echo {echo: {tenant: "quiet"}}  error {code: 0, ...
 *
 * Differences from the papers: Mitzenmacher's customers see the true queues, but a proxy counts
 * only its own requests. Dean and Barroso suggest the 95th percentile of the latency as the
 * delay, and cancel the copy that loses. Here you choose the delay, and all copies run to
 * completion.
 *
 * Sources: Mitzenmacher, The Power of Two Choices in Randomized Load Balancing (IEEE TPDS 12(10),
 * 2001); Dean and Barroso, The Tail at Scale (CACM 56(2), 2013); Nygard, Release It! (2007).
 */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/queue.h>
#include <sys/tree.h>

#include "assertions.h"
#include "memory.h"
#include "node.h"
#include "shapes.h"

constexpr int FALLBACK_MS = 1000;
constexpr int BACKLOG_MS = 4000; /* a backend refuses what it cannot finish in this time, and a proxy waits no longer */
constexpr int WAITING_MAX = 1024; /* requests in the queue of a pool; further ones get error 11 */
constexpr int SLOW_FACTOR = 20;   /* the backend of --slow needs so many times as long */
constexpr int NOBODY = -1;

/* A request at its proxy. The slower copies outlive the answer, so it counts its references. */
struct job {
	TAILQ_ENTRY(job) entry;
	int references;          /* one from its pool until it is answered, and one from each copy */
	struct request *request; /* NULL: it is answered, and has left its pool */
	struct pool *pool;
	json_t *value;
	int first_backend;
	uint64_t hedge_timer, fallback_timer;
};

/* A copy of a job that a backend has not answered yet. */
struct copy {
	struct job *job;
	int backend;
};

/* A tenant's compartment. It exists while it has jobs. */
struct pool {
	RB_ENTRY(pool) entry;
	const char *tenant;
	TAILQ_HEAD(jobs, job)
	active, waiting;
	int active_count, waiting_count;
	char text[]; /* of `tenant` */
};

/* A request of another node's proxy, in the backend's queue. */
struct work {
	struct request *request;
	json_t *value;
};

struct balancer {
	int64_t choices, hedge_ms, slots, work_ms;
	bool no_bulkhead;
	const char *slow;

	RB_HEAD(pools, pool)
	pools;
	int64_t *outstanding;  /* for each backend, the copies that it has not answered */
	json_int_t hedged;     /* how many jobs got a second copy */
	int64_t busy_until_ms; /* when this node's backend will have emptied its queue */
};

static int
by_tenant(const struct pool *a, const struct pool *b)
{
	return strcmp(a->tenant, b->tenant);
}

RB_GENERATE_INTERNAL(pools, pool, entry, by_tenant, __attribute__((unused)) static)

static void finish(struct node *, struct job *, json_t *reply);

/* ---- the backend ------------------------------------------------------------ */

/* Queues work, and calls done(arg) when it has had its turn. Returns false, and calls nothing, if the queue is full. */
static bool
enqueue_work(struct node *n, timer_fn *done, void *arg, drop_fn *drop)
{
	struct balancer *b = node_state(n);
	int64_t delay_ms = MAX(b->busy_until_ms - node_now_ms(n), 0) + b->work_ms;

	if (delay_ms > BACKLOG_MS)
		return false;
	b->busy_until_ms = node_now_ms(n) + delay_ms;
	node_after(n, delay_ms, done, arg, drop);
	return true;
}

static void
free_work(void *arg)
{
	struct work *work = arg;

	json_decref(work->value);
	free(work);
}

/* Answers the proxy. */
static void
work_done(struct node *, void *arg)
{
	struct work *work = arg;

	request_reply(work->request, json_pack("{s:s, s:O}", "type", "work_ok", "echo", work->value));
	free_work(work);
}

/* Takes a request from the proxy of another node. */
static void
handle_work(struct node *n, const struct message *m)
{
	struct work *work;
	json_t *value;

	if (node_sender(n, m) == -1 || !node_unpack(n, m, "{s:o}", "echo", &value))
		return;
	work = memory_alloc(sizeof(*work));
	work->request = node_defer(n, m);
	work->value = json_incref(value);
	if (!enqueue_work(n, work_done, work, free_work)) {
		request_error(work->request, ERROR_TEMPORARILY_UNAVAILABLE, "the backend's queue is full");
		free_work(work);
	}
}

/* ---- copies ----------------------------------------------------------------- */

/* Gives up a reference, and frees the job with the last one. */
static void
release_job(struct job *job)
{
	if (--job->references > 0)
		return;
	json_decref(job->value);
	free(job);
}

static void
free_copy(void *arg)
{
	struct copy *copy = arg;

	release_job(copy->job);
	free(copy);
}

/* Ends a copy with its backend's answer, or with NULL if there is none. The first answer goes to the client. */
static void
end_copy(struct node *n, struct copy *copy, json_t *answer)
{
	struct balancer *b = node_state(n);
	struct job *job = copy->job;

	b->outstanding[copy->backend]--;
	free(copy);
	if (answer != NULL && job->request != NULL) {
		job->references--; /* its pool still has one */
		finish(n, job, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", answer));
	} else {
		release_job(job);
	}
}

/* Gets the reply of another node's backend, or the time-out. */
static void
remote_copy_done(struct node *n, const struct message *reply, void *copy)
{
	end_copy(n, copy, message_error(reply) == -1 ? json_object_get(reply->body, "echo") : NULL);
}

/* Runs when this node's backend has served a copy. */
static void
local_copy_done(struct node *n, void *arg)
{
	struct copy *copy = arg;

	end_copy(n, copy, copy->job->value);
}

/* Gives a backend a copy of a job. Returns false if that is this node's backend, and its queue is full. */
static bool
send_copy(struct node *n, struct job *job, int backend)
{
	struct balancer *b = node_state(n);
	struct copy *copy = memory_alloc(sizeof(*copy));

	*copy = (struct copy){.job = job, .backend = backend};
	if (backend != node_index(n)) {
		json_t *body = json_pack("{s:s, s:O}", "type", "work", "echo", job->value);

		node_rpc(n, node_peer(n, backend), body, BACKLOG_MS, remote_copy_done, copy, free_copy);
	} else if (!enqueue_work(n, local_copy_done, copy, free_copy)) {
		free(copy);
		return false;
	}
	job->references++;
	b->outstanding[backend]++;
	return true;
}

/* ---- two choices, and hedging ----------------------------------------------- */

/* Draws any backend but `except`, which may be NOBODY. */
static int
draw_backend(struct node *n, int except)
{
	int candidates = except == NOBODY ? node_count(n) : node_count(n) - 1;

	return (except + 1 + (int)node_random(n, (uint64_t)candidates)) % node_count(n);
}

/* Returns the least loaded of --choices backends, which are drawn independently. */
static int
choose_backend(struct node *n, int except)
{
	const struct balancer *b = node_state(n);
	int best = draw_backend(n, except);

	for (int i = 1; i < b->choices; i++) {
		int other = draw_backend(n, except);

		if (b->outstanding[other] < b->outstanding[best])
			best = other;
	}
	return best;
}

/* Sends a second copy, since the first one is late. */
static void
hedge(struct node *n, void *arg)
{
	struct balancer *b = node_state(n);
	struct job *job = arg;
	int backend = choose_backend(n, job->first_backend);

	node_assert(n, backend != job->first_backend, "a hedged request goes to another backend");
	b->hedged++;
	send_copy(n, job, backend);
}

/* Sends a last copy, which cannot be lost. So every job ends, and gives its slot back. */
static void
fall_back(struct node *n, void *job)
{
	if (!send_copy(n, job, node_index(n)))
		finish(n, job, node_error_body(ERROR_TIMEOUT, "no backend has answered"));
}

/* Sends the first copy of a job, and sets the timers for the others. */
static void
dispatch(struct node *n, struct job *job)
{
	const struct balancer *b = node_state(n);

	job->first_backend = choose_backend(n, NOBODY);
	send_copy(n, job, job->first_backend);
	if (b->hedge_ms > 0 && node_count(n) > 1)
		job->hedge_timer = node_after(n, b->hedge_ms, hedge, job, NULL);
	job->fallback_timer = node_after(n, FALLBACK_MS, fall_back, job, NULL);
}

/* ---- bulkheads -------------------------------------------------------------- */

/* Returns a tenant's pool, and makes it if need be. */
static struct pool *
find_pool(struct balancer *b, const char *tenant)
{
	struct pool *pool = RB_FIND(pools, &b->pools, &(struct pool){.tenant = tenant});
	size_t size = strlen(tenant) + 1;

	if (pool == NULL) {
		pool = memory_zero(sizeof(*pool) + size);
		pool->tenant = memcpy(pool->text, tenant, size);
		TAILQ_INIT(&pool->active);
		TAILQ_INIT(&pool->waiting);
		RB_INSERT(pools, &b->pools, pool);
	}
	return pool;
}

/* Removes a pool, with any jobs that it still has. */
static void
remove_pool(struct balancer *b, struct pool *pool)
{
	struct job *job, *next;

	TAILQ_FOREACH_SAFE (job, &pool->active, entry, next)
		release_job(job);
	TAILQ_FOREACH_SAFE (job, &pool->waiting, entry, next)
		release_job(job);
	RB_REMOVE(pools, &b->pools, pool);
	free(pool);
}

/* Gives a pool's free slots to the oldest jobs whose clients still wait. Removes the pool if it is empty then. */
static void
fill_slots(struct node *n, struct pool *pool)
{
	struct balancer *b = node_state(n);
	struct job *job, *next;

	TAILQ_FOREACH_SAFE (job, &pool->waiting, entry, next) {
		if (pool->active_count == b->slots)
			break;
		TAILQ_REMOVE(&pool->waiting, job, entry);
		pool->waiting_count--;
		if (request_closed(job->request)) {
			request_error(job->request, ERROR_TIMEOUT, "no slot was free in time");
			release_job(job);
		} else {
			TAILQ_INSERT_TAIL(&pool->active, job, entry);
			pool->active_count++;
			dispatch(n, job);
		}
	}
	node_assert(n, pool->active_count <= b->slots, "a tenant stays within its slots");
	if (pool->active_count == 0)
		remove_pool(b, pool);
}

/* Sends the client a reply (stolen), and passes the job's slot on. */
static void
finish(struct node *n, struct job *job, json_t *reply)
{
	struct pool *pool = job->pool;

	request_reply(job->request, reply);
	job->request = NULL;
	node_cancel(n, job->hedge_timer);
	node_cancel(n, job->fallback_timer);
	TAILQ_REMOVE(&pool->active, job, entry);
	pool->active_count--;
	release_job(job);
	fill_slots(n, pool);
}

/* Returns the name of the tenant that a request counts for. */
static const char *
tenant_of(const struct balancer *b, const char *client, json_t *value)
{
	const char *named = json_string_value(json_object_get(value, "tenant"));

	if (b->no_bulkhead)
		return "all";
	return named != NULL ? named : client;
}

/* Puts a client's request into its tenant's queue. */
static void
handle_echo(struct node *n, const struct message *m)
{
	struct balancer *b = node_state(n);
	struct pool *pool;
	struct job *job;
	json_t *value;

	if (!node_unpack(n, m, "{s:o}", "echo", &value))
		return;
	pool = find_pool(b, tenant_of(b, m->src, value));
	if (pool->waiting_count == WAITING_MAX) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "the tenant's queue is full");
		return;
	}
	job = memory_alloc(sizeof(*job));
	*job = (struct job){.references = 1, .pool = pool, .value = json_incref(value)};
	job->request = node_defer(n, m);
	TAILQ_INSERT_TAIL(&pool->waiting, job, entry);
	pool->waiting_count++;
	fill_slots(n, pool);
}

/* ---- the program ------------------------------------------------------------ */

static void
start(struct node *n)
{
	struct balancer *b = node_state(n);

	RB_INIT(&b->pools);
	b->outstanding = node_array(n, sizeof(*b->outstanding));
	if (b->slow != NULL && node_find(n, b->slow) == -1)
		node_fail(n, "--slow: the cluster has no node %s", b->slow);
	if (b->slow != NULL && node_find(n, b->slow) == node_index(n))
		b->work_ms *= SLOW_FACTOR;
}

static void
stop(struct node *n)
{
	struct balancer *b = node_state(n);
	struct pool *pool, *next;

	RB_FOREACH_SAFE (pool, pools, &b->pools, next)
		remove_pool(b, pool);
}

/* Returns a row of the table of pools. */
static json_t *
describe_pool(const struct pool *pool)
{
	json_auto_t *tenant = json_string(pool->tenant);

	return json_pack("{s:o, s:i, s:i}", "tenant", shape_brief(tenant), "active", pool->active_count, "waiting",
	    pool->waiting_count);
}

static json_t *
describe(struct node *n)
{
	struct balancer *b = node_state(n);
	json_int_t backlog_ms = MAX(b->busy_until_ms - node_now_ms(n), 0);
	json_t *state = json_pack("{s:o, s:I, s:I}", "outstanding", shape_vector(n, b->outstanding), "hedged",
	    b->hedged, "backlog_ms", backlog_ms);
	json_t *rows = json_array();
	struct pool *pool;
	size_t total = 0;

	RB_FOREACH (pool, pools, &b->pools)
		if (total++ < SHAPE_ROWS)
			json_array_append_new(rows, describe_pool(pool));
	return shape_add_some(state, "pools", rows, total);
}

static const struct route routes[] = {{"echo", handle_echo}, {"work", handle_work}, {}};

static const struct option_spec options[] = {
    {.name = "choices",
	.help = "how many random backends to compare",
	.type = OPTION_INT,
	.offset = offsetof(struct balancer, choices),
	.initial = 2,
	.min = 1,
	.max = 100},
    {.name = "hedge-ms",
	.help = "when to send a second copy of a request; 0: never",
	.type = OPTION_INT,
	.offset = offsetof(struct balancer, hedge_ms),
	.initial = 250,
	.max = FALLBACK_MS},
    {.name = "slots",
	.help = "how many requests of a pool may be under way",
	.type = OPTION_INT,
	.offset = offsetof(struct balancer, slots),
	.initial = 4,
	.min = 1,
	.max = 1000},
    {.name = "no-bulkhead",
	.help = "let all tenants share one pool",
	.type = OPTION_FLAG,
	.offset = offsetof(struct balancer, no_bulkhead)},
    {.name = "work-ms",
	.help = "how long a backend needs for a request",
	.type = OPTION_INT,
	.offset = offsetof(struct balancer, work_ms),
	.max = FALLBACK_MS},
    {.name = "slow",
	.help = "the id of a node whose backend needs 20 times as long",
	.type = OPTION_TEXT,
	.offset = offsetof(struct balancer, slow)},
    {},
};

const struct program echo_balancer_program = {
    .name = "echo-balancer",
    .summary = "load balancer: two random choices, hedged requests, and a bulkhead for each tenant",
    .state_size = sizeof(struct balancer),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("echo-balancer"),
};
