/*
 * Changes of membership by joint consensus (Raft §6, thesis §4.2 and §4.3): how a leader gets from C_old to C_new.
 *
 * Nodes learn of a new configuration at different times. If they switched directly, a majority of C_old and a majority
 * of C_new could each elect a leader for the same term (Raft Figure 10). So the way leads through C_old,new, in which
 * every decision takes a majority of both (Raft Figure 11):
 *
 *	1. The new voters catch up, still as learners.			catch_up()
 *	2. The leader appends C_old,new.				enter_joint()
 *	3. Once that is committed, it appends C_new.			leave_joint()
 *	4. Once that is committed, it steps down unless it is in C_new.	hand_over()
 *
 * C_old can decide alone only until C_old,new is committed, and C_new only afterwards. So "there is no time when C_old
 * and C_new can both make unilateral decisions" (Raft §6).
 *
 * Step 1 is in the leader's memory and ends with its term. The others follow from the log, so the next leader finishes
 * a change whose C_old,new it has. configuration.c has the entries, and prevote.c the learner that must stand.
 */
#include <stdlib.h>
#include <string.h>

#include "raft_internal.h"

/* ---- the two entries ----------------------------------------------------- */

/* The leader uses the configuration at once, also to decide whether this very entry is committed. */
static void
append(struct raft *r, json_t *configuration)
{
	(void)replication_propose(r, configuration);
	r->urgent_index = log_last(&r->log);
	configuration_update(r);
}

static void
enter_joint(struct raft *r)
{
	append(r, configuration_entry(r, &r->membership.c_new, &r->membership.change.voters));
	membership_forget(r);
}

/*
 * "Once C_old,new has been committed, neither C_old nor C_new can make decisions without approval of the other [...].
 * It is now safe for the leader to create a log entry describing C_new" (Raft §6)
 */
static void
leave_joint(struct raft *r)
{
	append(r, configuration_entry(r, NULL, &r->membership.c_new));
}

/* ---- catching up --------------------------------------------------------- */

static void
begin_round(struct raft *r)
{
	r->membership.change.round++;
	r->membership.change.round_ms = raft_now(r);
	r->membership.change.round_index = log_last(&r->log);
}

/*
 * Whether the nodes that C_new will depend on have answered in this round, and have the log up to `index`. These are
 * all its new voters, and a majority of it.
 */
static bool
have_reached(const struct raft *r, int64_t index)
{
	int reached = 0;

	for (int i = 0; i < r->count; i++) {
		const struct raft_peer *p = &r->peers[i];

		if (!r->membership.change.voters.has[i] || (raft_is_voter(r, i) && !identity_is_current(r, i)))
			continue;
		if (i == r->self || (p->heard_ms >= r->membership.change.round_ms && p->match_index >= index))
			reached++;
		else if (!raft_is_voter(r, i))
			return false;
	}
	return reached >= raft_quorum(&r->membership.change.voters);
}

/*
 * "Each round replicates all the log entries present in the leader's log at the start of the round to the new server's
 * log." If that takes less than an election time-out, the new voters will not hold up commitment for longer. "The
 * leader should also abort the change if the new server is unavailable or is so slow that it will never catch up."
 * (Raft thesis §4.2.1)
 *
 * Learners get entries all the time (replication.c), so there is only to watch them.
 */
static void
catch_up(struct raft *r)
{
	if (raft_now(r) < r->membership.change.round_ms + raft_timeout_ms(r)) {
		if (have_reached(r, r->membership.change.round_index))
			enter_joint(r);
	} else if (r->membership.change.round < RAFT_CATCH_UP_ROUNDS && have_reached(r, 0)) {
		begin_round(r);
	} else {
		raft_trace(r, "gives up the change of voters in round %d", r->membership.change.round);
		membership_forget(r);
	}
}

/* ---- a leader that is no voter ------------------------------------------- */

bool
membership_must_step_down(const struct raft *r)
{
	return !raft_is_voter(r, r->self) && configuration_is_committed(r);
}

/*
 * "the leader steps down (returns to follower state) once it has committed the C_new log entry" (Raft §6)
 *
 * The voters would miss it only after an election time-out. So it takes no more requests, and asks the voter with the
 * longest log to stand (transfer.c). It steps down when it hears of that election, or when the transfer fails.
 */
static void
hand_over(struct raft *r)
{
	int best = -1;

	for (int i = 0; i < r->count; i++)
		if (raft_is_voter(r, i) && identity_is_current(r, i) &&
		    (best == -1 || r->peers[i].match_index > r->peers[best].match_index))
			best = i;
	raft_transfer(r, best);
	raft_wake(r);
}

/* ---- a change as a whole ------------------------------------------------- */

/*
 * Each step waits until the latest configuration is committed. A new leader first commits an entry of its own term:
 * that rules out the configurations that earlier leaders have left in other logs.
 */
void
membership_advance(struct raft *r)
{
	if (r->role != ROLE_LEADER || r->handover.to != -1)
		return;
	if (!configuration_is_committed(r) || log_term(&r->log, r->commit_index) != r->term)
		return;
	if (configuration_is_joint(r))
		leave_joint(r);
	else if (membership_must_step_down(r))
		hand_over(r);
	else if (r->membership.change.round > 0)
		catch_up(r);
}

void
membership_forget(struct raft *r)
{
	free(r->membership.change.voters.has);
	r->membership.change = (struct raft_change){};
}

bool
raft_is_reconfiguring(const struct raft *r)
{
	return r->membership.change.round > 0 || configuration_is_joint(r) || !configuration_is_committed(r);
}

/*
 * "a leader rejects additional configuration changes when a configuration change is already in progress (when its
 * latest configuration is not committed or is not a simple majority)" (Raft thesis §4.3)
 */
bool
membership_begin(struct raft *r, const struct raft_voters *voters)
{
	const size_t bytes = (size_t)r->count * sizeof(*voters->has);

	if (!forwarding_is_leader(r) || raft_is_reconfiguring(r) || !raft_is_voter(r, r->self))
		return false;
	if (memcmp(voters->has, r->membership.c_new.has, bytes) == 0)
		return true;
	configuration_clear(r, &r->membership.change.voters);
	memcpy(r->membership.change.voters.has, voters->has, bytes);
	r->membership.change.voters.count = voters->count;
	raft_trace(r, "begins a change of voters");
	begin_round(r);
	return true;
}

bool
raft_reconfigure(struct raft *r, const int *voters, int count)
{
	struct raft_voters set = {};
	bool valid = count > 0;

	configuration_clear(r, &set);
	for (int i = 0; valid && i < count; i++)
		valid = configuration_add(r, &set, voters[i]);
	valid = valid && membership_begin(r, &set);
	free(set.has);
	if (valid)
		raft_finish(r);
	return valid;
}
