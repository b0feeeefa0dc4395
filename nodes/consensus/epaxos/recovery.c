/*
 * Explicit prepare: a replica finishes an instance whose leader seems to be gone, since later commands may depend on
 * it. It asks a majority to join a higher ballot, and finds in their answers the only value that can have been
 * committed. epaxos_internal.h has the argument. The owner does the same with its open instances after a restart.
 */
#include <sys/param.h>

#include "epaxos_internal.h"
#include "ordinal.h"

constexpr int RECOVERIES_MAX = 16; /* instances of one row that are recovered at a time */
constexpr int PATIENCE = 3;        /* time-outs without progress, after which the next replica takes over */
constexpr int DOUBLINGS_MAX = 3;
constexpr int PATIENCE_MAX_MS = 8000;

/* ---- choosing the value -------------------------------------------------- */

/* Takes one replica's report into account. A replica that has committed the instance sends the commit instead. */
static void
note_report(struct epaxos_round *round, const struct epaxos_message *report)
{
	if (report->status == EPAXOS_ACCEPTED && report->accepted_ballot > round->accepted_ballot) {
		round->accepted_ballot = report->accepted_ballot;
	} else if (report->unchanged && round->accepted_ballot == -1) {
		if (report->peer != report->id.replica) /* the owner counts from the beginning */
			round->unchanged++;
	} else {
		return;
	}
	epaxos_keep_command(&round->value.command, &report->value.command);
	round->value.deps = report->value.deps;
}

static void
try_to_end_prepare(struct epaxos *e, struct epaxos_instance *instance)
{
	static const struct epaxos_value noop = {};
	const struct epaxos_round *round = instance->round;
	bool was_accepted = round->accepted_ballot != -1;
	bool may_be_fast = round->unchanged >= epaxos_majority(e);

	if (round->answers >= epaxos_majority(e))
		epaxos_begin_accept(e, instance, was_accepted || may_be_fast ? &round->value : &noop);
}

void
epaxos_on_prepare_ok(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_instance *instance = epaxos_count_answer(e, m, EPAXOS_PREPARE);

	if (instance == NULL)
		return;
	note_report(instance->round, m);
	try_to_end_prepare(e, instance);
}

/* ---- taking over --------------------------------------------------------- */

static void
begin_prepare(struct epaxos *e, struct epaxos_instance *instance)
{
	struct epaxos_message own_report = epaxos_report(instance);
	int64_t ballot = (instance->ballot / e->count + 1) * e->count + e->self;

	if (ballot > ORDINAL_MAX)
		return; /* only a faulty peer counts so far, and the record could not be loaded */
	own_report.peer = e->self;
	epaxos_join(e, instance, ballot);
	epaxos_begin_round(e, instance, EPAXOS_PREPARE);
	note_report(instance->round, &own_report);
	try_to_end_prepare(e, instance);
}

/*
 * Returns how long this replica leaves an instance to the leader of its ballot. The replicas after that leader take
 * their turns a time-out apart, and the time doubles with each takeover. So they do not stop each other for ever.
 */
static int64_t
patience(const struct epaxos *e, const struct epaxos_instance *instance)
{
	int leader = instance->ballot == 0 ? instance->id.replica : (int)(instance->ballot % e->count);
	int turn = (e->self - leader + e->count) % e->count;
	int64_t takeovers = instance->ballot / e->count, timeout = epaxos_timeout(e, 0);

	return MIN((PATIENCE * timeout) << MIN(takeovers, DOUBLINGS_MAX), PATIENCE_MAX_MS) + (turn - 1) * timeout;
}

static void
recover_row(struct epaxos *e, int replica)
{
	int uncommitted = 0;

	for (int64_t i = e->executed.at[replica] + 1; i <= epaxos_top(e, replica); i++) {
		struct epaxos_instance *instance = epaxos_instance(e, (struct epaxos_id){replica, i});

		if (instance->status >= EPAXOS_COMMITTED || ++uncommitted > RECOVERIES_MAX)
			continue;
		if (instance->round == NULL && node_now_ms(e->node) - instance->changed_ms >= patience(e, instance))
			begin_prepare(e, instance);
	}
}

void
epaxos_recovery_tick(struct epaxos *e)
{
	for (int r = 0; r < e->count; r++)
		recover_row(e, r);
}
