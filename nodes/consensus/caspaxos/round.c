/*
 * A round: one question to a majority of the acceptors (CASPaxos §2.2, "Waits for the F + 1 confirmations").
 *
 * A round asks as few peers as can make a majority with this node. It asks the others if these refuse, or are silent
 * for longer than a round trip takes. A question may be asked twice, because acceptors answer with what they have.
 *
 * proposer.c starts rounds and judges their answers.
 */
#include <assert.h>

#include "caspaxos_internal.h"
#include "memory.h"

constexpr int WAIT_UNKNOWN_MS = 50; /* for an answer, before any round trip was measured */
constexpr int THRIFTY_MS = 50;      /* up to such a wait, only as many peers are asked as are needed */
constexpr int WAIT_MIN_MS = 4;
constexpr int WAIT_MAX_MS = 1000;

/* ---- time ---------------------------------------------------------------- */

int64_t
round_trip_ms(const struct caspaxos *paxos)
{
	return paxos->trips.known ? rtt_bound(&paxos->trips) : WAIT_UNKNOWN_MS;
}

/* Most answers come within this time. For the few others, asking again costs only messages. */
static int64_t
first_wait_ms(const struct caspaxos *paxos)
{
	int64_t mean = rtt_mean(&paxos->trips);

	if (!paxos->trips.known)
		return WAIT_UNKNOWN_MS;
	return WAIT_MIN_MS + mean + mean / 4 + rtt_deviation(&paxos->trips);
}

/* On a fast network a silent peer costs little time. On a slow one all are asked, and the first answers count. */
static bool
is_thrifty(const struct caspaxos *paxos)
{
	return paxos->trips.known && first_wait_ms(paxos) <= THRIFTY_MS;
}

static void
timed_out(struct node *, void *arg)
{
	struct reg *reg = arg;
	struct caspaxos *paxos = reg->paxos;

	reg->timer = 0;
	proposer_timeout(reg);
	acceptor_sync(paxos);
}

static void
set_timer(struct reg *reg)
{
	node_cancel(reg->paxos->node, reg->timer);
	reg->timer = node_after(reg->paxos->node, reg->wait_ms, timed_out, reg, NULL);
}

/* ---- questions ----------------------------------------------------------- */

static json_t *
question(struct reg *reg, const struct view *view)
{
	json_auto_t *round = json_integer(reg->round), *sent = json_integer(node_now_ms(reg->paxos->node));
	struct caspaxos_message m = {.key = reg->key, .round = round, .sent = sent};

	switch (reg->phase) {
	case PHASE_READING:
		m.ballot = reg->best;
		m.state = view->accepted < reg->best ? reg->best_state : NULL;
		return caspaxos_encode(reg->paxos, CASPAXOS_READ, m);
	case PHASE_PREPARING:
		m.ballot = reg->ballot;
		m.known = reg->best;
		return caspaxos_encode(reg->paxos, CASPAXOS_PREPARE, m);
	default:
		m.ballot = reg->ballot;
		m.next = reg->next;
		m.state = reg->best_state;
		return caspaxos_encode(reg->paxos, CASPAXOS_ACCEPT, m);
	}
}

static void
ask(struct reg *reg, int node)
{
	struct node *n = reg->paxos->node;
	struct view *view = &reg->views[node];

	view->asked++;
	view->offered = reg->phase == PHASE_READING ? reg->best : 0;
	node_send(n, node_peer(n, node), question(reg, view));
}

void
round_offer(struct reg *reg, int node)
{
	if (reg->views[node].offered < reg->best)
		ask(reg, node);
}

/* ---- who is asked -------------------------------------------------------- */

/*
 * The best choice is a peer that answers; then one that has promised the ballot; then the one that has proposed last,
 * so that it learns of a rival.
 */
static int
merit(const struct reg *reg, int node)
{
	const struct caspaxos *paxos = reg->paxos;
	int64_t last = reg->acceptor.accepted;

	return (paxos->peers[node].silent ? 0 : 4) + (reg->views[node].promised == reg->ballot ? 2 : 0) +
	       (last != 0 && last % paxos->count == node ? 1 : 0);
}

/* The best peer that was not asked yet; -1: none is left. Of equal ones the next after this node in the list. */
static int
choose(const struct reg *reg)
{
	const struct caspaxos *paxos = reg->paxos;
	int best = -1;

	for (int k = 1; k < paxos->count; k++) {
		int i = (paxos->self + k) % paxos->count;

		if (reg->views[i].asked == 0 && (best == -1 || merit(reg, i) > merit(reg, best)))
			best = i;
	}
	return best;
}

static int
count_asked(const struct reg *reg)
{
	int count = 0;

	for (int i = 0; i < reg->paxos->count; i++)
		count += reg->views[i].asked > 0;
	return count;
}

bool
round_ask_more(struct reg *reg, int refused)
{
	while (count_asked(reg) - refused < reg->paxos->quorum) {
		int node = choose(reg);

		if (node == -1)
			return false;
		ask(reg, node);
	}
	return true;
}

/* This node's own acceptor is asked without a message. */
static void
ask_own(struct reg *reg)
{
	if (reg->phase == PHASE_PREPARING)
		acceptor_prepare(reg, reg->ballot);
	else if (reg->phase == PHASE_ACCEPTING)
		acceptor_accept(reg, reg->ballot, reg->best_state, reg->next);
	reg->views[reg->paxos->self].asked = 1;
}

/* ---- beginning and end --------------------------------------------------- */

void
round_begin(struct reg *reg, enum phase phase)
{
	struct caspaxos *paxos = reg->paxos;

	assert(reg->phase == PHASE_IDLE && phase > PHASE_WAITING);
	reg->phase = phase;
	reg->round = ++paxos->rounds;
	if (reg->views == NULL)
		reg->views = memory_zero((size_t)paxos->count * sizeof(*reg->views));
	for (int i = 0; i < paxos->count; i++) {
		reg->views[i].asked = 0;
		reg->views[i].offered = 0;
	}
	ask_own(reg);
	round_ask_more(reg, is_thrifty(paxos) ? 0 : paxos->count);
	reg->repeated = false;
	reg->wait_ms = first_wait_ms(paxos);
	set_timer(reg);
}

void
round_end(struct reg *reg)
{
	node_cancel(reg->paxos->node, reg->timer);
	reg->timer = 0;
	reg->phase = PHASE_IDLE;
}

void
round_pause(struct reg *reg, int64_t ms)
{
	round_end(reg);
	reg->phase = PHASE_WAITING;
	reg->wait_ms = ms;
	set_timer(reg);
}

/* ---- answers ------------------------------------------------------------- */

bool
round_has(const struct reg *reg, int node)
{
	return node == reg->paxos->self || reg->views[node].round == reg->round;
}

/* The proposer "picks the value of the tuple with the highest ballot number" (CASPaxos §2.2). */
static bool
learn(struct reg *reg, int64_t accepted, json_t *state)
{
	if (reg->phase == PHASE_ACCEPTING || accepted <= reg->best)
		return true;
	if (!json_is_object(state))
		return false;
	reg->best = accepted;
	reg_set_state(&reg->best_state, state);
	return true;
}

bool
round_answer(struct reg *reg, int node, int64_t round, int64_t promised, int64_t accepted, json_t *state)
{
	struct view *view;

	if (reg->phase <= PHASE_WAITING || round != reg->round || !learn(reg, accepted, state))
		return false;
	view = &reg->views[node];
	view->round = round;
	view->promised = promised;
	view->accepted = accepted;
	if (promised > reg->seen)
		reg->seen = promised;
	return true;
}

/* ---- silence ------------------------------------------------------------- */

/* The next wait is twice as long. */
void
round_again(struct reg *reg)
{
	struct caspaxos *paxos = reg->paxos;

	for (int i = 0; i < paxos->count; i++) {
		if (round_has(reg, i))
			continue;
		if (reg->views[i].asked > 0)
			paxos->peers[i].silent = true;
		ask(reg, i);
	}
	reg->repeated = true;
	reg->wait_ms = reg->wait_ms < WAIT_MAX_MS / 2 ? 2 * reg->wait_ms : WAIT_MAX_MS;
	set_timer(reg);
}
