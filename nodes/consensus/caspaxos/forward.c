/*
 * Contended keys: several nodes propose for one register, and refuse each other.
 *
 * Instead, a node that was refused forwards its operations on that key to one node for some seconds. That one performs
 * all that come together with a single ballot. It is the key's home: the first node that answers, counted from a place
 * in the list that follows from the key.
 *
 * Nodes need not agree on the home. If two of them propose all the same, that is slower, but just as safe. If no
 * majority sees the home, other nodes propose again.
 */
#include <stdlib.h>

#include "caspaxos_internal.h"

constexpr int CONTENDED_MS = 10000; /* how long operations are forwarded after a refusal */
constexpr int AVOIDED_MS = 2000;    /* how long nothing is forwarded to a node that has not performed an operation */
constexpr int ANSWER_MS = 50;       /* a node that is there is heard within this time ... */
constexpr int ANSWER_TRIPS = 4;     /* ... and so many round trips */

void
forward_contended(struct reg *reg)
{
	reg->contended_until = reg->paxos->contended_until = node_now_ms(reg->paxos->node) + CONTENDED_MS;
}

void
forward_heard(struct caspaxos *paxos, int i)
{
	paxos->peers[i].silent = false;
	paxos->peers[i].waiting_since = -1;
}

/* ---- the home of a key --------------------------------------------------- */

static int64_t
answer_ms(const struct caspaxos *paxos)
{
	int64_t ms = ANSWER_MS + ANSWER_TRIPS * round_trip_ms(paxos);

	return ms < NODE_DEADLINE_MS ? ms : NODE_DEADLINE_MS;
}

static bool
answers(const struct caspaxos *paxos, int i)
{
	const struct peer_state *peer = &paxos->peers[i];
	int64_t now = node_now_ms(paxos->node);

	return peer->incarnation != 0 && !peer->silent && now >= peer->avoided_until &&
	       (peer->waiting_since == -1 || now - peer->waiting_since <= answer_ms(paxos));
}

static int
home_of(const struct reg *reg)
{
	const struct caspaxos *paxos = reg->paxos;
	int home = (int)(reg->hash % (uint64_t)paxos->count);

	while (home != paxos->self && !answers(paxos, home))
		home = (home + 1) % paxos->count;
	return home;
}

/* Operations of peers stay here: otherwise they could go round in circles. */
static bool
has_own(const struct reg *reg)
{
	const struct operation *op;

	STAILQ_FOREACH (op, &reg->batch, entry)
		if (!op->from_peer)
			return true;
	return false;
}

bool
forward_wanted(const struct reg *reg)
{
	return reg->attempt_count == 0 && has_own(reg) && node_now_ms(reg->paxos->node) < reg->contended_until &&
	       home_of(reg) != reg->paxos->self;
}

/* ---- at the node that has the client ------------------------------------- */

static void
avoid(struct caspaxos *paxos, int i)
{
	paxos->peers[i].avoided_until = node_now_ms(paxos->node) + AVOIDED_MS;
}

static void
dropped(void *arg)
{
	operation_free(arg);
}

/*
 * The answer of the home, or its silence. An operation is tried again if it was certainly not performed, or if it only
 * reads. Error 0 may mean that the home was started again, so its incarnation must be learned anew.
 */
static void
answered(struct node *, const struct message *reply, void *arg)
{
	struct operation *op = arg;
	struct caspaxos *paxos = op->paxos;
	int code = message_error(reply);

	if (reply == NULL)
		avoid(paxos, op->home);
	else
		forward_heard(paxos, op->home);
	if (code == ERROR_TIMEOUT)
		paxos->peers[op->home].incarnation = 0;
	if (code == ERROR_TEMPORARILY_UNAVAILABLE || (code == ERROR_TIMEOUT && op->reads)) {
		avoid(paxos, op->home);
		operation_queue(op);
		return;
	}
	if (reply != NULL)
		request_reply(op->request, json_incref(reply->body));
	else
		request_error(op->request, ERROR_TIMEOUT, "nobody knows whether it has happened");
	operation_free(op);
}

static void
forward(struct caspaxos *paxos, struct operation *op, int home)
{
	struct peer_state *peer = &paxos->peers[home];
	const struct caspaxos_message m = {
	    .to = peer->incarnation, .key = op->key, .command = op->command, .id = ++peer->last_forward};

	if (peer->waiting_since == -1)
		peer->waiting_since = node_now_ms(paxos->node);
	op->home = home;
	request_deadline(op->request, NODE_DEADLINE_MS, ERROR_TIMEOUT);
	node_rpc(paxos->node, node_peer(paxos->node, home), caspaxos_encode(paxos, CASPAXOS_FORWARD, m),
	    op->reads ? answer_ms(paxos) : NODE_DEADLINE_MS, answered, op, dropped);
}

void
forward_batch(struct reg *reg)
{
	struct operations left = STAILQ_HEAD_INITIALIZER(left);
	int home = home_of(reg);
	struct operation *op;

	while ((op = STAILQ_FIRST(&reg->batch)) != NULL) {
		STAILQ_REMOVE_HEAD(&reg->batch, entry);
		if (op->from_peer)
			STAILQ_INSERT_TAIL(&left, op, entry);
		else
			forward(reg->paxos, op, home);
	}
	STAILQ_CONCAT(&reg->batch, &left);
}

/* ---- at the home --------------------------------------------------------- */

/*
 * An earlier incarnation of this node may have performed the operations that were forwarded to it. So nobody can tell
 * what has become of them: error 0. Of this incarnation each operation is performed once, however often it comes.
 */
void
forward_receive(struct caspaxos *paxos, const struct caspaxos_message *m)
{
	if (m->to != paxos->incarnation)
		node_error(paxos->node, m->request, ERROR_TIMEOUT, "that was for an earlier incarnation");
	else if (dedup_first(&paxos->peers[m->from].forwards, m->incarnation, m->id))
		operation_take(
		    paxos, node_defer(paxos->node, m->request), m->key, json_incref(m->command), false, true);
}
