/*
 * The acceptor of a register (CASPaxos §2.2): what it has promised, and the state that it has accepted.
 *
 * What proposers may rely on: an acceptor takes part in no ballot below the one that it has promised, not even after a
 * restart. Everything it says is durable before it leaves. The records, oldest first, are of two kinds:
 *
 *	{"life": N}					this node was started for the Nth time
 *	{"key", "promised", "accepted", "state"}	a register; the last record of each key counts
 *
 * Begin to read here; then proposer.c has the other side of each message.
 */
#include <assert.h>
#include <stdlib.h>

#include "caspaxos_internal.h"

constexpr int64_t INCARNATIONS_MAX = (int64_t)1 << 30;
constexpr int RESERVED_MIN_MS = 3;
constexpr int RESERVED_MAX_MS = 1000;

static void save(struct reg *);

/* ---- promises ------------------------------------------------------------ */

static int
proposer_of(const struct reg *reg, int64_t ballot)
{
	return (int)(ballot % reg->paxos->count);
}

/*
 * Two proposers with ever higher ballots could keep each other from finishing. So a promise also excludes other
 * proposers for about a round trip, whatever their ballots are. This only ever refuses, so it cannot do harm.
 */
bool
acceptor_is_reserved(const struct reg *reg, int64_t ballot)
{
	const struct acceptor *acceptor = &reg->acceptor;

	return node_now_ms(reg->paxos->node) < acceptor->reserved_until &&
	       proposer_of(reg, ballot) != proposer_of(reg, acceptor->promised);
}

static int64_t
reservation_ms(const struct caspaxos *paxos)
{
	int64_t ms = RESERVED_MIN_MS + round_trip_ms(paxos);

	return ms < RESERVED_MAX_MS ? ms : RESERVED_MAX_MS;
}

/*
 * "Returns a conflict if it already saw a greater ballot number." Otherwise it "Persists the ballot number as a
 * promise" (CASPaxos §2.2).
 *
 * The answer tells what is promised and accepted now (caspaxos.c), so the proposer sees a conflict by itself.
 */
void
acceptor_prepare(struct reg *reg, int64_t ballot)
{
	struct acceptor *acceptor = &reg->acceptor;

	assert(ballot > 0);
	if (ballot <= acceptor->promised || acceptor_is_reserved(reg, ballot))
		return;
	acceptor->promised = ballot;
	acceptor->reserved_until = node_now_ms(reg->paxos->node) + reservation_ms(reg->paxos);
	save(reg);
}

/*
 * "Returns a conflict if it already saw a greater ballot number." Otherwise it "Erases the promise, marks the received
 * tuple (ballot number, value) as the accepted value and returns a confirmation" (CASPaxos §2.2).
 *
 * Here the promise is not erased but replaced by the next one: "the next prepare message can piggyback on the current
 * accept message" (CASPaxos §2.2.1).
 */
void
acceptor_accept(struct reg *reg, int64_t ballot, json_t *state, int64_t next)
{
	struct acceptor *acceptor = &reg->acceptor;

	assert(ballot > 0 && json_is_object(state));
	if (ballot < acceptor->promised || ballot <= acceptor->accepted)
		return;
	acceptor->accepted = ballot;
	acceptor->promised = next > ballot ? next : ballot;
	acceptor->reserved_until = 0;
	reg_set_state(&acceptor->state, state);
	save(reg);
}

/* ---- records ------------------------------------------------------------- */

static const struct wire_member register_members[] = {
    {WIRE_JSON(struct reg, key)},
    {WIRE_NUMBER(struct reg, acceptor.promised), .as = "promised", .min = 1, .max = CASPAXOS_BALLOT_MAX - 1},
    {WIRE_NUMBER(struct reg, acceptor.accepted), .as = "accepted"},
    {WIRE_JSON(struct reg, acceptor.state), .as = "state", .optional = true},
    {},
};

static json_t *
incarnation_record(const struct caspaxos *paxos)
{
	return json_pack("{s:I}", "life", (json_int_t)paxos->incarnation);
}

static void
save(struct reg *reg)
{
	if (!node_is_durable(reg->paxos->node))
		return;
	reg->paxos->dirty = true;
	node_append(reg->paxos->node, wire_encode(reg->paxos->node, register_members, reg));
}

/* Replaces all records by those that are up to date. */
static void
rewrite(struct caspaxos *paxos)
{
	json_t *records = json_array();
	struct reg *reg;

	json_array_append_new(records, incarnation_record(paxos));
	RB_FOREACH (reg, reg_tree, &paxos->registers)
		if (reg->acceptor.promised != 0)
			json_array_append_new(records, wire_encode(paxos->node, register_members, reg));
	node_rewrite(paxos->node, records);
}

/* The runtime syncs the records before the messages of this turn leave. */
void
acceptor_sync(struct caspaxos *paxos)
{
	if (!paxos->dirty)
		return;
	paxos->dirty = false;
	if (node_is_overgrown(paxos->node, 2, node_limit(paxos->node, "caspaxos garbage", CASPAXOS_GARBAGE, 256)))
		rewrite(paxos);
	else
		node_sync(paxos->node);
}

/* ---- loading ------------------------------------------------------------- */

/* Each of these takes one record into the state. False if it is none that this program can have written. */

static bool
take_incarnation(struct caspaxos *paxos, json_t *record)
{
	json_int_t incarnation;

	if (json_unpack(record, "{s:I}", "life", &incarnation) == -1 || incarnation <= paxos->incarnation ||
	    incarnation >= INCARNATIONS_MAX)
		return false;
	paxos->incarnation = incarnation;
	return true;
}

static bool
take_register(struct caspaxos *paxos, json_t *record)
{
	struct reg stored, *reg;
	const struct acceptor *acceptor = &stored.acceptor;

	if (!wire_decode(paxos->node, register_members, record, &stored) || acceptor->accepted > acceptor->promised ||
	    json_is_object(acceptor->state) != (acceptor->accepted > 0))
		return false;
	reg = reg_get(paxos, stored.key);
	reg->acceptor.promised = acceptor->promised;
	reg->acceptor.accepted = acceptor->accepted;
	reg_set_state(&reg->acceptor.state, acceptor->state);
	return true;
}

static void
load(struct caspaxos *paxos)
{
	json_t *record;

	while ((record = node_next_record(paxos->node)) != NULL) {
		bool is_incarnation = json_object_get(record, "life") != NULL;
		char *text;

		if (is_incarnation ? take_incarnation(paxos, record) : take_register(paxos, record))
			continue;
		text = json_dumps(record, JSON_COMPACT | JSON_ENCODE_ANY);
		node_fail(paxos->node, "this record is not one that CASPaxos has written: %.200s", text);
		free(text);
		return;
	}
}

void
acceptor_begin(struct caspaxos *paxos)
{
	if (!node_is_durable(paxos->node))
		return;
	paxos->incarnation = 0;
	load(paxos);
	paxos->incarnation++;
	node_append(paxos->node, incarnation_record(paxos));
	node_sync(paxos->node);
}
