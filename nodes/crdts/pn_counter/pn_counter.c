/*
 * The PN-Counter of Shapiro et al. (INRIA RR-7506, specification 7). The paper's replicas
 * send their whole vectors. Here each element of the vectors is an entry of the replicated
 * log, so only the elements that have changed travel.
 */
#include "pn_counter.h"

#include <assert.h>
#include <stdlib.h>

#include "encode.h"
#include "memory.h"

constexpr int ACK_MS = 1000;
constexpr int PROBE_MS = 2000;

/* A sum holds 2^31 times the largest add. That leaves room for 2^33 entries in the counter's value. */
constexpr unsigned __int128 SUM_MAX = ((unsigned __int128)1 << 94) - 1;
constexpr int HALF_BITS = 62;
constexpr json_int_t HALF_MAX = ((json_int_t)1 << HALF_BITS) - 1;

/* ---- entries ------------------------------------------------------------------------ */

/* In JSON: [node, incarnation, the two halves of the increments, the two halves of the decrements]. */
struct entry {
	const char *node;
	json_int_t incarnation;
	struct pn_counter_sums sums;
};

constexpr int ENTRY_KEY = 2; /* an entry replaces older ones of the same node and incarnation */

/* A sum is too wide for one JSON integer. */
struct halves {
	json_int_t high, low;
};

static struct halves
sum_split(unsigned __int128 sum)
{
	assert(sum <= SUM_MAX);
	return (struct halves){.high = (json_int_t)(sum >> HALF_BITS), .low = (json_int_t)(sum & HALF_MAX)};
}

/* Returns false if these are not the halves of any sum. */
static bool
sum_join(struct halves halves, unsigned __int128 *sum)
{
	if (halves.high < 0 || halves.low < 0 || halves.low > HALF_MAX)
		return false;
	*sum = (unsigned __int128)halves.high << HALF_BITS | (unsigned __int128)halves.low;
	return *sum <= SUM_MAX;
}

static json_t *
entry_pack(const struct entry *entry)
{
	struct halves up = sum_split(entry->sums.increments);
	struct halves down = sum_split(entry->sums.decrements);

	return json_pack("[s, I, I, I, I, I]", entry->node, entry->incarnation, up.high, up.low, down.high, down.low);
}

/* Returns false if `json` is no entry of a node of this cluster. */
static bool
entry_unpack(struct node *n, json_t *json, struct entry *entry)
{
	struct halves up, down;

	if (json_unpack(json, "[s, I, I, I, I, I!]", &entry->node, &entry->incarnation, &up.high, &up.low, &down.high,
		&down.low) == -1)
		return false;
	if (node_find(n, entry->node) == -1 || entry->incarnation <= 0)
		return false;
	return sum_join(up, &entry->sums.increments) && sum_join(down, &entry->sums.decrements);
}

/* ---- merging ------------------------------------------------------------------------ */

static __int128
balance(struct pn_counter_sums sums)
{
	return (__int128)sums.increments - (__int128)sums.decrements;
}

/* Returns the sums that this node has counted so far for the node and incarnation of an entry. */
static struct pn_counter_sums
counted_sums(struct node *n, json_t *json)
{
	json_t *newest = replication_newest(n, json);
	struct entry counted;

	if (newest != NULL && entry_unpack(n, newest, &counted))
		return counted.sums;
	return (struct pn_counter_sums){.increments = 0, .decrements = 0};
}

static bool
is_own(struct node *n, const struct entry *entry)
{
	return entry->incarnation == replication_incarnation(n) && node_find(n, entry->node) == node_index(n);
}

/*
 * The paper's merge takes the maximum of each element. Only one incarnation writes an entry, and its sums only grow.
 * So of two versions the newer one is the maximum of both sums, and it takes the place of the older one.
 */
static enum replication_outcome
merge(struct node *n, const struct replication_entry *received)
{
	struct pn_counter *c = node_state(n);
	struct pn_counter_sums old;
	struct entry entry;

	if (!entry_unpack(n, received->json, &entry))
		return REPLICATION_INVALID;
	old = counted_sums(n, received->json);
	if (entry.sums.increments <= old.increments && entry.sums.decrements <= old.decrements)
		return REPLICATION_KNOWN;
	c->value += balance(entry.sums) - balance(old);
	if (is_own(n, &entry))
		c->own = entry.sums;
	return REPLICATION_NEW;
}

/* ---- clients ------------------------------------------------------------------------ */

/* Returns whether an add leads out of 64 bits, or farther away from them. */
static bool
overflows(__int128 value, int64_t delta)
{
	return (delta > 0 && value + delta > INT64_MAX) || (delta < 0 && value + delta < INT64_MIN);
}

/* The new entry takes the same way as those of other nodes: replication_append() hands it to merge(). */
void
pn_counter_add(struct node *n, const struct message *m, int64_t delta)
{
	const struct pn_counter *c = node_state(n);
	struct entry entry = {.node = node_id(n), .incarnation = replication_incarnation(n), .sums = c->own};

	if (delta >= 0)
		entry.sums.increments += delta;
	else
		entry.sums.decrements += -(__int128)delta;
	if (overflows(c->value, delta) || entry.sums.increments > SUM_MAX || entry.sums.decrements > SUM_MAX) {
		node_error(n, m, ERROR_PRECONDITION_FAILED, "the counter would overflow");
		return;
	}
	replication_append(n, json_pack("[o]", entry_pack(&entry)));
	node_reply_type(n, m, "add_ok");
}

void
pn_counter_read(struct node *n, const struct message *m)
{
	const struct pn_counter *c = node_state(n);

	node_reply(n, m, json_pack("{s:s, s:o}", "type", "read_ok", "value", encode_wide_integer(c->value)));
}

/* ---- the start ---------------------------------------------------------------------- */

/* In an older store a record is one entry, not an array of them. */
static json_t *
load_old_record(struct node *, json_t *record)
{
	bool is_entry = json_is_string(json_array_get(record, 0));

	return is_entry ? json_pack("[O]", record) : NULL;
}

static const struct replication_program replicated = {.apply = merge, .load = load_old_record, .key = ENTRY_KEY};

void
pn_counter_start(struct node *n)
{
	struct pn_counter *c = node_state(n);

	c->replication.pause_ms = c->gossip_ms;
	c->replication.ack_ms = ACK_MS;
	c->replication.probe_ms = PROBE_MS;
	replication_start(n, &replicated);
	replication_star(n);
}

/* A number beyond 64 bits is rounded. */
static json_t *
describe_number(__int128 number)
{
	return number >= INT64_MIN && number <= INT64_MAX ? json_integer((json_int_t)number)
							  : json_real((double)number);
}

/* Adds the entries of all incarnations to the sums of their nodes. */
static void
sum_by_node(struct node *n, struct pn_counter_sums *sums)
{
	json_auto_t *entries = replication_entries(n);
	struct entry entry;

	for (size_t i = 0; i < json_array_size(entries); i++) {
		if (entry_unpack(n, json_array_get(entries, i), &entry)) {
			struct pn_counter_sums *sum = &sums[node_find(n, entry.node)];

			sum->increments += entry.sums.increments;
			sum->decrements += entry.sums.decrements;
		}
	}
}

json_t *
pn_counter_describe(struct node *n)
{
	const struct pn_counter *c = node_state(n);
	struct pn_counter_sums *sums = memory_zero((size_t)node_count(n) * sizeof(*sums));
	json_auto_t *up = json_object(), *down = json_object();
	bool has_decrements = false;

	sum_by_node(n, sums);
	for (int i = 0; i < node_count(n); i++) {
		json_object_set_new(up, node_peer(n, i), describe_number((__int128)sums[i].increments));
		json_object_set_new(down, node_peer(n, i), describe_number((__int128)sums[i].decrements));
		has_decrements = has_decrements || sums[i].decrements > 0;
	}
	free(sums);
	return replication_describe(n, json_pack("{s:o, s:O, s:O*}", "value", describe_number(c->value), "increments",
					   up, "decrements", has_decrements ? down : NULL));
}

const struct option_spec pn_counter_options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with news to the same node: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct pn_counter, gossip_ms),
	.initial = 350,
	.min = 1,
	.max = 2000},
    {},
};
