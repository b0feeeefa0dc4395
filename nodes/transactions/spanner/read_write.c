/*
 * A read-write transaction at its client (Spanner §4.2.1): prepare at all participants, commit at the coordinator, and
 * commit wait. outcome.c then tells the participants.
 *
 * An attempt proposes each prepare and its commit at most once with effect, and nobody else proposes them. So until the
 * client asks for the commit, it may give up and promise that the transaction never happens.
 */
#include <sys/param.h>

#include "ordinal.h"
#include "spanner_internal.h"

constexpr uint64_t ID_BOUND = (uint64_t)1 << 53; /* any reader of JSON keeps such numbers exact */

/* On the stack of the client's task. */
struct attempt {
	TAILQ_ENTRY(attempt) entry;
	struct transaction txn;
	unsigned queued, prepared; /* the groups that have taken its prepare, and those that have voted yes */
	unsigned gone;             /* the groups that are known to have no record of it, now or later */
	int error;                 /* why it cannot commit; -1: no reason so far */
	int64_t least;             /* for s: its start, and all prepare timestamps */
	json_t *values;            /* read under its locks */
	struct task *task;
};

/* A prepare on its way. Its task may outlive the attempt. */
struct errand {
	struct group *group;
	struct command command;
};

/* ---- the first phase ------------------------------------------------------ */

static struct attempt *
find_attempt(const struct spanner *sp, int64_t id)
{
	struct attempt *attempt;

	TAILQ_FOREACH (attempt, &sp->attempts, entry)
		if (attempt->txn.id == id)
			break;
	return attempt;
}

static void
give_up(struct attempt *attempt, int error)
{
	if (attempt->error == -1)
		attempt->error = error;
	task_wake(attempt->task);
}

void
spanner_count_vote(struct spanner *sp, const struct vote *vote)
{
	struct attempt *attempt = find_attempt(sp, vote->id);

	if (attempt == NULL)
		return;
	if (vote->timestamp == -1) {
		attempt->gone |= GROUP_BIT(vote->group);
		give_up(attempt, ERROR_TXN_CONFLICT);
		return;
	}
	attempt->prepared |= GROUP_BIT(vote->group);
	attempt->least = MAX(attempt->least, vote->timestamp);
	json_object_update(attempt->values, vote->values);
	if (attempt->prepared == attempt->txn.groups)
		task_wake(attempt->task);
}

static void
wound(struct spanner *sp, const json_t *victims)
{
	struct transaction victim;

	for (size_t i = 0; i < json_array_size(victims); i++)
		if (wire_decode(sp->node, spanner_transaction_members, json_array_get(victims, i), &victim))
			spanner_resolve(sp, &victim);
}

/* The vote comes by spanner_count_vote(), now or later. */
static void
ask_to_prepare(struct node *, void *arg)
{
	const struct errand errand = *(struct errand *)arg; /* the original ends at the first wait */
	struct spanner *sp = errand.group->spanner;
	json_auto_t *reply = NULL;
	int error = spanner_propose(errand.group, &errand.command, &reply);
	struct attempt *attempt = find_attempt(sp, errand.command.txn.id);

	if (attempt == NULL)
		return;
	if (error == -1) {
		attempt->queued |= GROUP_BIT(errand.group->number);
		wound(sp, json_object_get(reply, "wound"));
	} else if (error_is_definite(error)) {
		attempt->gone |= GROUP_BIT(errand.group->number);
		give_up(attempt, error);
	} else {
		give_up(attempt, ERROR_TEMPORARILY_UNAVAILABLE);
	}
}

/* Returns -1 when all participants have voted yes, or else a definite error. */
static int
prepare(struct spanner *sp, const struct parts *parts, struct attempt *attempt)
{
	const unsigned all = parts->groups;
	struct errand errands[SPANNER_GROUPS];

	for (int g = 0; g < SPANNER_GROUPS; g++)
		errands[g] = (struct errand){
		    .group = &sp->groups[g],
		    .command = {.kind = COMMAND_PREPARE,
			.txn = attempt->txn,
			.reads = parts->reads[g],
			.appends = parts->appends[g],
			.aborts = spanner_group_aborts(&sp->groups[g])},
		};
	TAILQ_INSERT_TAIL(&sp->attempts, attempt, entry);
	for (int g = 0; g < SPANNER_GROUPS; g++)
		if ((all & GROUP_BIT(g)) != 0 && !node_task(sp->node, ask_to_prepare, &errands[g]))
			give_up(attempt, ERROR_TEMPORARILY_UNAVAILABLE);
	while (attempt->error == -1 && attempt->prepared != all)
		if (!spanner_wait(sp, &attempt->task, parts->deadline_ms))
			give_up(attempt, attempt->queued == all ? ERROR_TXN_CONFLICT : ERROR_TEMPORARILY_UNAVAILABLE);
	TAILQ_REMOVE(&sp->attempts, attempt, entry);
	return attempt->error;
}

/* ---- the decision --------------------------------------------------------- */

/* Returns -1 when the transaction has committed and its timestamp is in the past, or else an error. */
static int
commit(struct spanner *sp, const struct attempt *attempt)
{
	const struct command command = {.kind = COMMAND_COMMIT, .txn = attempt->txn, .timestamp = attempt->least};
	json_auto_t *reply = NULL;
	int error = spanner_propose(&sp->groups[attempt->txn.coordinator], &command, &reply);
	int64_t s = ordinal(reply, "timestamp");

	if (s == -1)
		return error_is_definite(error) ? error : ERROR_TIMEOUT;
	spanner_apply(sp, &attempt->txn, s);
	return truetime_wait_after(&sp->truetime, s) ? -1 : ERROR_TIMEOUT;
}

static int
try_once(struct spanner *sp, const struct parts *parts, int64_t start, json_t *values)
{
	struct attempt attempt = {
	    .txn = {.id = (int64_t)node_random(sp->node, ID_BOUND),
		.start = start,
		.client = node_index(sp->node),
		.coordinator = parts->first_writer,
		.groups = parts->groups},
	    .error = -1,
	    .least = start,
	    .values = values,
	};
	int error;

	json_object_clear(values);
	error = prepare(sp, parts, &attempt);
	if (error == -1)
		error = commit(sp, &attempt);
	if (error_is_definite(error))
		spanner_abort(sp, &attempt.txn, attempt.txn.groups & ~attempt.gone);
	return error;
}

/*
 * The Start rule (Spanner §4.1.2): s is no less than TT.now().latest at some time after the request has come. All
 * attempts share that reading, so a wounded transaction keeps its age.
 */
int
spanner_read_write(struct spanner *sp, const struct parts *parts, json_t *values)
{
	const int64_t start = truetime_now(&sp->truetime).latest;
	int attempts = 0, error;

	do
		error = try_once(sp, parts, start, values);
	while (error == ERROR_TXN_CONFLICT && ++attempts < SPANNER_ATTEMPTS_MAX &&
	       node_now_ms(sp->node) < parts->deadline_ms);
	return error;
}
