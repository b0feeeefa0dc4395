/*
 * A Raft node as a whole: its terms and roles (Raft §5.1), and how requests and time reach the modules.
 * (groups.c creates it, and messages.c brings the messages.)
 *
 * Everything happens in turns. A turn begins with a message, a client request or the timer; the module concerned
 * changes the state; raft_finish() then stores what must be durable and sets the timer for whatever is due next. The
 * runtime sends a turn's messages only after its records are synced, so no module has to think of the disk.
 *
 * Read on in election_timer.c and election.c; nodes/consensus/raft/README.md is a tour through all files.
 */
#include "raft.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "memory.h"
#include "raft_internal.h"

/* ---- helpers of all modules ---------------------------------------------- */

/* Any two majorities share a node. Elections, commitment and reads all rest on that. */
int
raft_quorum(const struct raft_voters *voters)
{
	return voters->count / 2 + 1;
}

/* Returns the highest value that a majority has reached. Each count narrows the range in which it can lie. */
static int64_t
majority_value(
    const struct raft *r, const struct raft_voters *voters, int64_t own, int64_t (*of)(const struct raft_peer *))
{
	int64_t best = INT64_MIN, at_most = INT64_MAX;

	for (int i = 0; i < r->count; i++) {
		int64_t value = i == r->self ? own : of(&r->peers[i]);
		int reached = 0;

		if (value <= best || value > at_most)
			continue;
		for (int k = 0; k < r->count; k++)
			reached += voters->has[k] && (k == r->self ? own : of(&r->peers[k])) >= value &&
				   identity_is_current(r, k);
		if (reached >= raft_quorum(voters))
			best = value;
		else
			at_most = value - 1;
	}
	return best;
}

/*
 * "Agreement (for elections and entry commitment) requires separate majorities from both the old and new
 * configurations." (Raft §6)
 *
 * Votes, prevotes, commitment, reads, leases and a leader's patience are all counted here.
 */
int64_t
raft_quorum_value(const struct raft *r, int64_t own, int64_t (*of)(const struct raft_peer *))
{
	int64_t in_new = majority_value(r, &r->membership.c_new, own, of);
	int64_t in_old = configuration_is_joint(r) ? majority_value(r, &r->membership.c_old, own, of) : in_new;

	return in_old < in_new ? in_old : in_new;
}

void
raft_trace(struct raft *r, const char *fmt, ...)
{
	char text[256];
	va_list ap;

	if (!node_logs(r->node, LOG_LEVEL_DEBUG))
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	node_log(r->node, LOG_LEVEL_DEBUG, "raft%s%s: %s", r->name[0] != '\0' ? " " : "", r->name, text);
}

/* ---- terms and roles ----------------------------------------------------- */

bool
raft_leads(const struct raft *r)
{
	return r->role == ROLE_LEADER;
}

/* A new term begins without a vote, without a leader, and with nothing known of that leader's log. */
static void
set_term(struct raft *r, int64_t term)
{
	if (term <= r->term)
		return;
	r->term = term;
	r->voted_for = -1;
	r->follower.match_index = 0;
	election_forget(r);
}

/*
 * "If RPC request or response contains term T > currentTerm: set currentTerm = T, convert to follower." (Raft Figure 2)
 *
 * Also called within a term: when its leader becomes known or is lost, and when a leader steps down. Terms never fall.
 */
void
raft_follow(struct raft *r, int64_t term, int leader)
{
	bool led = r->role == ROLE_LEADER;

	assert(term >= r->term && leader != r->self);
	if (leader != -1 && (leader != r->leader || term != r->term))
		raft_trace(r, "follows %s in term %" PRId64, node_peer(r->node, leader), term);
	else if (r->role != ROLE_FOLLOWER)
		raft_trace(r, "steps down in term %" PRId64, term);
	set_term(r, term);
	r->role = ROLE_FOLLOWER;
	r->leader = leader;
	if (led) {
		progress_end(r);
		election_timer_reset(r);
	}
	raft_requests_reroute(r);
}

/* ---- turns --------------------------------------------------------------- */

static void tick(struct node *, void *arg);

void
raft_arm(struct raft *r, int64_t due)
{
	if (due >= r->turn.timer_due || due == INT64_MAX)
		return;
	node_cancel(r->node, r->turn.timer);
	r->turn.timer = node_after(r->node, due - raft_now(r), tick, r, NULL);
	r->turn.timer_due = due;
}

/* The timer is only ever moved forward in time: one that runs too early does no harm, and saves resetting it often. */
void
raft_finish(struct raft *r)
{
	membership_advance(r);
	safety_check_committed(r);
	storage_save(r);
	raft_arm(r, election_timer_next(r));
	raft_arm(r, replication_next(r));
	raft_arm(r, raft_requests_next(r));
}

static void
tick(struct node *, void *arg)
{
	struct raft *r = arg;

	r->turn.timer_due = INT64_MAX;
	election_timer_tick(r);
	raft_requests_tick(r);
	if (r->role == ROLE_LEADER)
		replication_flush(r);
	raft_finish(r);
}

static void
flush(struct node *, void *arg)
{
	struct raft *r = arg;

	r->turn.flush = 0;
	if (r->role == ROLE_LEADER)
		replication_flush(r);
	raft_finish(r);
}

void
raft_wake(struct raft *r)
{
	if (r->turn.flush == 0)
		r->turn.flush = node_after(r->node, 0, flush, r, NULL);
}

/* ---- requests ------------------------------------------------------------ */

void
raft_propose(struct raft *r, struct request *request, json_t *command)
{
	raft_request_submit(r, false, (struct raft_client){.request = request}, command, NULL);
	raft_finish(r);
}

void
raft_query(struct raft *r, struct request *request, json_t *query)
{
	raft_request_submit(r, true, (struct raft_client){.request = request}, query, NULL);
	raft_finish(r);
}

/* ---- beginning and end --------------------------------------------------- */

static struct raft_limits
limits_of(const struct node *n)
{
	return (struct raft_limits){
	    .requests = node_limit(n, "raft requests", RAFT_REQUESTS_MAX, 8),
	    .log_entries = node_limit(n, "raft log entries", RAFT_LOG_ENTRIES, 2),
	    .log_bytes = node_limit(n, "raft log bytes", RAFT_LOG_BYTES, 1024),
	    .unapplied_bytes = RAFT_UNAPPLIED_BYTES,
	    .chunk_bytes = node_limit(n, "raft chunk bytes", RAFT_CHUNK_BYTES, 48),
	    .batch_entries = node_limit(n, "raft batch entries", RAFT_BATCH_ENTRIES, 1),
	    .batch_bytes = node_limit(n, "raft batch bytes", RAFT_BATCH_BYTES, 256),
	    .window = (int64_t)node_limit(n, "raft window", RAFT_WINDOW, 8),
	    .stash = node_limit(n, "raft stash", RAFT_STASH_MAX, 16), /* single entries overtake each other */
	    .stored_bytes = node_limit(n, "raft stored bytes", RAFT_STORED_BYTES, 256),
	};
}

struct raft *
raft_create(struct node *node, const int *members, int count, const struct raft_options *options)
{
	struct raft *r = memory_zero(sizeof(*r));

	*r = (struct raft){.node = node, .options = *options};
	r->limits = limits_of(node);
	r->count = node_count(node);
	r->self = node_index(node);
	r->peers = memory_zero((size_t)r->count * sizeof(*r->peers));
	r->members.has = memory_zero((size_t)r->count * sizeof(*r->members.has));
	r->members.count = members != NULL ? count : r->count;
	for (int i = 0; i < r->members.count; i++) {
		const int member = members != NULL ? members[i] : i;

		assert(member >= 0 && member < r->count && !r->members.has[member] && "members are distinct nodes");
		r->members.has[member] = true;
	}
	assert(r->members.has[r->self] && "only its members add a group");
	configuration_begin(r);
	detour_forget(r);
	r->sessions = client_sessions_new(node);
	r->administrators = client_sessions_new(node);
	r->voted_for = r->leader = r->handover.to = -1;
	r->turn.timer_due = INT64_MAX;
	for (int i = 0; i < REQUEST_STAGES; i++)
		TAILQ_INIT(&r->clients.requests[i]);
	if (r->options.patience_ms <= 0 || r->options.patience_ms > NODE_DEADLINE_MS)
		r->options.patience_ms = NODE_DEADLINE_MS;
	return r;
}

/* "When servers start up, they begin as followers." (Raft §5.2) */
void
raft_begin(struct raft *r)
{
	assert(r->role == ROLE_FOLLOWER);
	storage_begin(r);
	configuration_update(r);
	election_timer_begin(r);
	raft_finish(r);
}

void
raft_end(struct raft *r)
{
	node_cancel(r->node, r->turn.timer);
	node_cancel(r->node, r->turn.flush);
	progress_end(r);
	raft_requests_free(r);
	follower_forget(r);
	log_reset(&r->log, 0, 0, NULL);
	configuration_end(r);
	client_sessions_free(r->sessions);
	client_sessions_free(r->administrators);
	buffer_free(&r->incoming.text);
	if (r->incarnations == &r->own_incarnations)
		incarnations_free(r->incarnations);
	free(r->members.has);
	free(r->peers);
	free(r->name);
	free(r);
}
