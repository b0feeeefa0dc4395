/*
 * Elections, and changes of the ISR. The service lin-kv has each partition's {leader, leader_epoch, isr}, as ZooKeeper
 * had. Every change is a compare-and-set of all three, so it fails if it rests on an old state. There are two kinds:
 *
 * - A replica whose leader is silent makes itself the leader of the next epoch. The ISR stays as it is. A leader does
 *   the same after it or a follower has restarted.
 * - The leader replaces the ISR by the replicas that keep up, if these are at least min_insync_replicas.
 *
 * Kafka elects one broker as the controller, which chooses all leaders. Here each replica does that work for itself.
 * A node reads the service only when something is wrong, and takes the state from nobody else. So its epoch never goes
 * back, even in a restart.
 */
#include <string.h>

#include "isr_internal.h"
#include "task.h"

/* In units of isr_lag_ms(). A leader removes a follower that is cut off before this one can depose it. */
constexpr int ELECTION_LAGS = 2;
constexpr int UNCLEAN_ELECTION_LAGS = 4;

/* ---- the state as JSON --------------------------------------------------- */

/* Returns a new reference. */
static json_t *
encode_state(const struct isr_partition *p, const struct isr_leader_and_isr *state)
{
	const struct node *n = p->broker->node;
	json_t *isr = json_object();

	for (int r = 0; r < ISR_REPLICAS_MAX; r++)
		if (state->isr[r] != 0)
			json_object_set_new(isr, node_peer(n, isr_replica_node(p, r)), json_integer(state->isr[r]));
	return json_pack("{s:s, s:I, s:o}", "leader", node_peer(n, state->leader), "leader_epoch",
	    (json_int_t)state->leader_epoch, "isr", isr);
}

/* Until the service has a state, the epoch is 0. Nobody leads that one, but the first replica stands at once. */
static bool
decode_state(const struct isr_partition *p, struct isr_leader_and_isr *state)
{
	const struct node *n = p->broker->node;
	json_t *value = kv_cell_value(&p->cell), *isr;
	const char *leader;

	*state = (struct isr_leader_and_isr){.leader = isr_replica_node(p, 0)};
	if (p->cell.state == NULL)
		return true;
	if (json_unpack(value, "{s:s, s:o}", "leader", &leader, "isr", &isr) == -1)
		return false;
	state->leader = node_find(n, leader);
	state->leader_epoch = ordinal(value, "leader_epoch");
	for (int r = 0; r < p->broker->options.replication_factor; r++)
		state->isr[r] = json_integer_value(json_object_get(isr, node_peer(n, isr_replica_node(p, r))));
	return state->leader != -1 && state->leader_epoch > 0;
}

/* ---- learning the state -------------------------------------------------- */

static void
begin_epoch(struct isr_partition *p, int previous_leader)
{
	/* At first the leader may be unable to speak: see node_send(). */
	p->heard_ms = node_now_ms(p->broker->node) + (p->state.leader_epoch == 0 ? NODE_STARTUP_MS : 0);
	if (p->is_elected)
		isr_on_elected(p, previous_leader);
	else if (isr_follows(p))
		p->broker->steps.become_follower(p);
	isr_producer_resend(p);
}

/* Takes the state from the cell. `won_epoch` is one that this process has just won, or -1. Returns false if it fails.
 */
static bool
adopt(struct isr_partition *p, int64_t won_epoch)
{
	struct isr_leader_and_isr previous = p->state, next;

	if (!decode_state(p, &next) || next.leader_epoch < isr_log_epoch_before(&p->log, p->log.end_offset)) {
		node_fail(p->broker->node,
		    "the state of partition %d in lin-kv does not belong to its log: a new service needs a new "
		    "--data-dir",
		    p->index);
		return false;
	}
	p->state = next;
	if (next.leader_epoch != previous.leader_epoch) {
		p->is_elected = next.leader_epoch == won_epoch;
		p->leads = false;
		begin_epoch(p, previous.leader);
	}
	if (p->leads)
		isr_advance_high_watermark(p);
	return true;
}

/* ---- changing it --------------------------------------------------------- */

static bool
is_leader_silent(const struct isr_partition *p, int lags)
{
	return node_now_ms(p->broker->node) - p->heard_ms >= lags * isr_lag_ms(p);
}

static bool
isr_equals(const int64_t a[ISR_REPLICAS_MAX], const int64_t b[ISR_REPLICAS_MAX])
{
	return memcmp(a, b, ISR_REPLICAS_MAX * sizeof(*a)) == 0;
}

/*
 * Only a member of the ISR is sure to have all committed entries. Before the first ISR there are none. A leader that
 * was restarted has forgotten how far it had committed, so it needs a new epoch, too. It need not wait for itself.
 */
static bool
should_stand(const struct isr_partition *p)
{
	static const int64_t empty[ISR_REPLICAS_MAX];

	if (p->own_replica == -1 || p->is_elected)
		return false;
	if (isr_is_in_sync(p) || isr_equals(p->state.isr, empty))
		return p->state.leader == node_index(p->broker->node) || is_leader_silent(p, ELECTION_LAGS);
	return p->broker->options.unclean_leader_election && is_leader_silent(p, UNCLEAN_ELECTION_LAGS);
}

/* Returns whether this node wants to change the state, and fills in to what. */
static bool
propose(const struct isr_partition *p, struct isr_leader_and_isr *next)
{
	*next = p->state;
	if (p->leads)
		return isr_wanted(p, next->isr) >= p->broker->options.min_insync_replicas &&
		       !isr_equals(next->isr, p->state.isr);
	next->leader = node_index(p->broker->node);
	next->leader_epoch++;
	return should_stand(p);
}

/* kv_cell_change() returns only when it knows the outcome, even if answers are lost. Returns false if the node ends. */
static bool
change(struct isr_partition *p, const struct isr_leader_and_isr *next)
{
	int outcome;

	memcpy(p->proposed_isr, next->isr, sizeof(p->proposed_isr));
	outcome = kv_cell_change(p->broker->node, &p->cell, encode_state(p, next));
	if (outcome == TASK_CANCELLED)
		return false;
	memset(p->proposed_isr, 0, sizeof(p->proposed_isr));
	return adopt(p, outcome == TASK_OK ? next->leader_epoch : -1);
}

/* A task. Each partition has at most one. */
static void
consult(struct node *n, void *arg)
{
	struct isr_partition *p = arg;
	struct isr_leader_and_isr next;

	while (p->is_doubted) {
		p->is_doubted = false;
		if (kv_cell_read(n, &p->cell) != TASK_OK || !adopt(p, -1))
			return;
		while (propose(p, &next))
			if (!change(p, &next))
				return;
	}
	p->is_consulting = false;
}

void
isr_doubt(struct isr_partition *p)
{
	p->is_doubted = true;
	if (p->is_consulting)
		return;
	p->is_consulting = true;
	node_task(p->broker->node, consult, p);
}

void
isr_resign(struct isr_partition *p)
{
	p->is_elected = p->leads = false;
	isr_doubt(p);
}

/* Silence may also mean that the others are in a new epoch. So a node reads the state even if it cannot change it. */
void
isr_controller_tick(struct isr_partition *p)
{
	int64_t wanted[ISR_REPLICAS_MAX];

	if (p->leads)
		isr_wanted(p, wanted);
	if (p->leads ? !isr_equals(wanted, p->state.isr) : is_leader_silent(p, 1))
		isr_doubt(p);
}
