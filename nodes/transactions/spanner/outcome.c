/*
 * The second phase of two-phase commit (Spanner §4.2.1): bringing the outcome to the participants.
 *
 * Usually the client does it. But the outcome is in the coordinator's log, so any node can: one that wounds the
 * transaction, or the leader of a group in which it has stayed for too long. Several may do it at once, and any may die
 * on the way. That is why no dead node leaves a lock for ever.
 *
 * The coordinator forgets a commit only when all participants have applied it. After that it answers "aborted", which
 * does no harm: no group has a record that could be aborted.
 */
#include <sys/param.h>

#include "ordinal.h"
#include "spanner_internal.h"

constexpr int STALE_TIMEOUTS = 4; /* of Raft's: a transaction that has been in a group for so long is resolved */

struct outcome {
	struct spanner *spanner;
	struct transaction txn;
	int64_t s;       /* if it has committed */
	unsigned groups; /* for spanner_abort() */
};

struct delivery {
	struct group *group;
	const struct command *command;
	int error;
};

static void
deliver(struct node *, void *arg)
{
	struct delivery *delivery = arg;
	json_auto_t *reply = NULL;

	delivery->error = spanner_propose(delivery->group, delivery->command, &reply);
}

/* Proposes a command to these groups at the same time. Returns whether all have performed it. */
static bool
tell(const struct outcome *outcome, unsigned groups, enum command_kind kind)
{
	const struct command command = {.kind = kind, .txn = outcome->txn, .timestamp = outcome->s};
	struct delivery deliveries[SPANNER_GROUPS];
	size_t count = 0;

	for (int g = 0; g < SPANNER_GROUPS; g++)
		if ((groups & GROUP_BIT(g)) != 0)
			deliveries[count++] =
			    (struct delivery){.group = &outcome->spanner->groups[g], .command = &command};
	task_each(outcome->spanner->node, deliver, deliveries, count, sizeof(*deliveries));
	for (size_t i = 0; i < count; i++)
		if (deliveries[i].error != -1)
			return false;
	return true;
}

/* ---- tasks: each copies its argument, which ends at the first wait --------- */

/* The Commit Wait rule (Spanner §4.1.2): nobody sees the writes until TT.after(s). */
static void
apply_everywhere(struct node *, void *arg)
{
	const struct outcome outcome = *(struct outcome *)arg;
	const unsigned coordinator = GROUP_BIT(outcome.txn.coordinator);

	if (!truetime_wait_after(&outcome.spanner->truetime, outcome.s))
		return;
	if (tell(&outcome, outcome.txn.groups, COMMAND_APPLY) && outcome.txn.groups != coordinator)
		tell(&outcome, coordinator, COMMAND_FORGET);
}

static void
abort_at_groups(struct node *, void *arg)
{
	const struct outcome outcome = *(struct outcome *)arg;

	tell(&outcome, outcome.groups, COMMAND_ABORT);
}

static void
ask_coordinator(struct node *node, void *arg)
{
	struct outcome outcome = *(struct outcome *)arg;
	const struct command command = {.kind = COMMAND_ABORT, .txn = outcome.txn};
	json_auto_t *reply = NULL;

	if (spanner_propose(&outcome.spanner->groups[outcome.txn.coordinator], &command, &reply) != -1)
		return;
	outcome.s = ordinal(reply, "timestamp");
	if (outcome.s != -1)
		apply_everywhere(node, &outcome);
	else
		tell(&outcome, outcome.txn.groups & ~GROUP_BIT(outcome.txn.coordinator), COMMAND_ABORT);
}

void
spanner_apply(struct spanner *sp, const struct transaction *txn, int64_t s)
{
	node_task(sp->node, apply_everywhere, &(struct outcome){.spanner = sp, .txn = *txn, .s = s});
}

void
spanner_abort(struct spanner *sp, const struct transaction *txn, unsigned groups)
{
	node_task(sp->node, abort_at_groups, &(struct outcome){.spanner = sp, .txn = *txn, .groups = groups});
}

void
spanner_resolve(struct spanner *sp, const struct transaction *txn)
{
	node_task(sp->node, ask_coordinator, &(struct outcome){.spanner = sp, .txn = *txn});
}

/* ---- recovery -------------------------------------------------------------- */

/*
 * Returns a record whose client is probably gone, or NULL. If the client is only slow, it has to try again. After a
 * pause, Raft's time-out may stay at several seconds. But no request is worth more waiting than its deadline.
 */
static struct record *
find_stale(const struct group *group, int64_t now_ms)
{
	const struct lock_table *locks = &group->state.locks;
	const int64_t stale_ms = MIN(STALE_TIMEOUTS * raft_timeout_ms(group->raft), NODE_DEADLINE_MS);

	for (size_t i = 0; i < locks->count; i++)
		if (now_ms - locks->records[i].since_ms >= stale_ms)
			return &locks->records[i];
	return NULL;
}

/* Resolving may change the table at once, so each search begins anew. */
void
spanner_recover(struct node *node, void *arg)
{
	struct spanner *sp = arg;
	struct record *record;

	for (int g = 0; g < SPANNER_GROUPS; g++)
		while (raft_leads(sp->groups[g].raft) &&
		       (record = find_stale(&sp->groups[g], node_now_ms(node))) != NULL) {
			record->since_ms = node_now_ms(node);
			spanner_resolve(sp, &record->txn);
		}
}
