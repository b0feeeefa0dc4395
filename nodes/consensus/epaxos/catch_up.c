/*
 * How a replica gets the commits that it has missed. Nobody keeps anything for a peer. A
 * replica that waits too long for a commit asks a peer, and gets the commits, or a snapshot if they are forgotten.
 *
 * There is no common log, so each of two replicas may have executed and forgotten what the other has not. Therefore a
 * snapshot does not replace the state: it is merged into it. Each key gets the higher version, and an instance counts
 * as executed if either has executed it. One replica could have come to that state by itself.
 */
#include <sys/param.h>

#include "epaxos_internal.h"

/* ---- asking -------------------------------------------------------------- */

/* Returns how far each row is committed without a gap. */
static struct epaxos_vector
committed_so_far(const struct epaxos *e)
{
	struct epaxos_vector committed = e->executed;

	for (int r = 0; r < e->count; r++) {
		const struct epaxos_instance *next;

		while ((next = epaxos_find(e, (struct epaxos_id){r, committed.at[r] + 1})) != NULL &&
		       next->status >= EPAXOS_COMMITTED)
			committed.at[r]++;
	}
	return committed;
}

/* Returns whether a commit is overdue, or an instance did not fit into its ring. */
static bool
lags(const struct epaxos *e)
{
	int64_t overdue_ms = node_now_ms(e->node) - epaxos_timeout(e, 0) * 3 / 2;
	struct epaxos_id id = {};
	const struct epaxos_instance *instance;

	for (int r = 0; r < e->count; r++)
		if (e->known.at[r] > epaxos_top(e, r))
			return true;
	while ((instance = epaxos_next_open(e, &id)) != NULL)
		if (instance->status < EPAXOS_COMMITTED && instance->changed_ms <= overdue_ms)
			return true;
	return false;
}

/* It asks a peer that is likely to be there, and then each in turn: it may be that only one can help. */
static int
next_peer(const struct epaxos *e)
{
	int peer = (e->fetch_peer + 1) % e->count;

	if (e->fetches == 0)
		return e->last_heard;
	return peer != e->self ? peer : (peer + 1) % e->count;
}

void
epaxos_catch_up_tick(struct epaxos *e)
{
	if (e->count == 1 || !lags(e)) {
		e->fetches = 0;
		return;
	}
	if (node_now_ms(e->node) - e->fetched_ms < epaxos_timeout(e, MAX(e->fetches - 1, 0)))
		return;
	e->fetch_peer = next_peer(e);
	e->fetched_ms = node_now_ms(e->node);
	e->fetches++;
	epaxos_send(e, e->fetch_peer, EPAXOS_FETCH,
	    &(struct epaxos_message){.committed = committed_so_far(e), .sent_ms = e->fetched_ms});
}

/* ---- answering ----------------------------------------------------------- */

/* Returns the commits that this replica has among the next `window` instances of each row. */
static json_t *
commits_after(const struct epaxos *e, const struct epaxos_vector *committed)
{
	json_t *commits = json_array();

	for (int r = 0; r < e->count; r++) {
		int64_t last = MIN(committed->at[r] + e->window, epaxos_top(e, r));

		for (int64_t i = committed->at[r] + 1; i <= last; i++) {
			const struct epaxos_instance *instance = epaxos_find(e, (struct epaxos_id){r, i});

			if (instance != NULL && instance->status >= EPAXOS_COMMITTED)
				json_array_append_new(commits, epaxos_encode(e, epaxos_value_members, instance));
		}
	}
	return commits;
}

void
epaxos_on_fetch(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_message missed = {.sent_ms = m->sent_ms};

	if (epaxos_covers(e, &m->committed, &e->forgotten))
		missed.commits = commits_after(e, &m->committed);
	else
		missed.snapshot = epaxos_encode_snapshot(e);
	epaxos_send(e, m->peer, EPAXOS_MISSED, &missed);
	json_decref(missed.commits);
	json_decref(missed.snapshot);
}

/* ---- taking the answer --------------------------------------------------- */

static void
take_commits(struct epaxos *e, json_t *commits)
{
	struct epaxos_message commit;

	for (size_t i = 0; i < json_array_size(commits); i++)
		if (epaxos_decode(e, epaxos_value_members, json_array_get(commits, i), &commit))
			epaxos_on_commit(e, &commit);
	if (e->learned)
		e->fetches = 0;
}

/* Counts an instance as executed, whose effect has come with a snapshot's registers. */
static void
skip(struct epaxos *e, const struct epaxos_message *commit)
{
	struct epaxos_instance *instance = epaxos_instance(e, commit->id);

	if (instance == NULL)
		return;
	epaxos_put(e, instance, EPAXOS_EXECUTED, &commit->value);
	epaxos_end_round(instance);
	epaxos_finish_request(e, instance, NULL);
}

/* What this replica has pre-accepted or accepted in other instances stays: a leader may have counted it. */
void
epaxos_merge_snapshot(struct epaxos *e, const struct epaxos_snapshot *snapshot)
{
	struct epaxos_message commit;

	epaxos_merge_registers(e, snapshot->registers);
	for (int r = 0; r < e->count; r++)
		if (snapshot->executed.at[r] > e->executed.at[r])
			epaxos_forget(e, r, snapshot->executed.at[r]);
	for (size_t i = 0; i < json_array_size(snapshot->beyond); i++)
		if (epaxos_decode(e, epaxos_value_members, json_array_get(snapshot->beyond, i), &commit))
			skip(e, &commit);
	e->learned = true;
}

void
epaxos_on_missed(struct epaxos *e, const struct epaxos_message *m)
{
	struct epaxos_snapshot snapshot;

	if (!epaxos_decode_snapshot(e, m->snapshot, &snapshot)) {
		take_commits(e, m->commits);
	} else if (!epaxos_covers(e, &e->executed, &snapshot.executed)) {
		epaxos_merge_snapshot(e, &snapshot);
		epaxos_store_snapshot(e);
		e->fetches = 0;
	}
}
