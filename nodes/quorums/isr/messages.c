/* The messages as JSON, and their handlers. isr_internal.h says what they mean. */
#include <stdlib.h>

#include "isr_internal.h"
#include "memory.h"
#include "partition_log.h"

/* ---- entries ------------------------------------------------------------- */

#define E struct isr_entry

static const struct wire_member name[] = {{WIRE_NUMBER(E, producer)}, {WIRE_NUMBER(E, sequence)}, {}};
static const struct wire_member content[] = {
    {WIRE_TEXT(E, key), .optional = true},
    {WIRE_JSON(E, msg), .optional = true},
    {WIRE_OBJECT(E, offsets), .optional = true, .check = partition_logs_are_offsets},
    {WIRE_ALSO(name)},
    {},
};
static const struct wire_member query[] = {
    {WIRE_OBJECT(E, offsets), .check = partition_logs_are_offsets},
    {WIRE_ALSO(name)},
    {},
};
static const struct wire_member entry_members[] = {
    {WIRE_NUMBER(E, epoch), .min = 1},
    {WIRE_ALSO(content)},
    {WIRE_NODE(E, node)},
    {},
};

static bool
is_message_or_commit(const struct isr_entry *entry)
{
	return entry->key != NULL ? entry->msg != NULL : entry->offsets != NULL;
}

json_t *
isr_entry_encode(const struct node *n, const struct isr_entry *entry)
{
	return wire_encode(n, entry_members, entry);
}

bool
isr_entry_decode(const struct node *n, json_t *json, struct isr_entry *entry)
{
	return wire_decode(n, entry_members, json, entry) && is_message_or_commit(entry);
}

/* ---- messages ------------------------------------------------------------ */

#define M struct isr_message

static const struct wire_member header[] = {{WIRE_NUMBER(M, partition)}, {WIRE_NUMBER(M, leader_epoch)}, {}};
static const struct wire_member position[] = {{WIRE_NUMBER(M, fetch_offset)}, {WIRE_NUMBER(M, last_fetched_epoch)}, {}};
static const struct wire_member epoch_end[] = {
    {WIRE_NUMBER(struct isr_epoch_end, epoch)},
    {WIRE_NUMBER(struct isr_epoch_end, end_offset)},
    {},
};

static const struct wire_member produce[] = {{WIRE_INLINE(M, entry, content)}, {}};
static const struct wire_member consume[] = {{WIRE_INLINE(M, entry, query)}, {}};
static const struct wire_member response[] = {{WIRE_OBJECT(M, result)}, {WIRE_INLINE(M, entry, name)}, {}};
static const struct wire_member fetch[] = {
    {WIRE_ALSO(position)},
    {WIRE_NUMBER(M, incarnation), .min = 1},
    {WIRE_NUMBER(M, process), .min = 1},
    {WIRE_NUMBER(M, answered_ms), .optional = true},
    {},
};
static const struct wire_member fetched[] = {
    {WIRE_NUMBER(M, high_watermark)},
    {WIRE_ARRAY(M, entries)},
    {WIRE_ALSO(position)},
    {WIRE_NUMBER(M, verified)},
    {WIRE_NUMBER(M, answered_ms), .optional = true},
    {WIRE_NUMBER(M, network_lag_ms), .optional = true},
    {},
};
static const struct wire_member diverging[] = {{WIRE_INLINE(M, diverging, epoch_end)}, {WIRE_ALSO(position)}, {}};

/* Which node a message is for, and which it comes from. */
enum direction {
	TO_LEADER,
	TO_ELECTED,
	LEADER_TO_REPLICA,
	TO_ANY,
};

static const struct type {
	struct wire_type wire;
	enum direction direction;
	void (*handle)(struct isr_partition *, const struct isr_message *); /* NULL: only its epoch matters */
} types[] = {
    [ISR_PRODUCE] = {{"produce", produce}, TO_LEADER, isr_on_produce},
    [ISR_CONSUME] = {{"consume", consume}, TO_LEADER, isr_on_consume},
    [ISR_OFFSET_FETCH] = {{"offset_fetch", consume}, TO_LEADER, isr_on_offset_fetch},
    [ISR_RESPONSE] = {{"response", response}, TO_ANY, isr_on_response},
    [ISR_FETCH] = {{"fetch", fetch}, TO_ELECTED, isr_on_fetch},
    [ISR_FETCHED] = {{"fetched", fetched}, LEADER_TO_REPLICA, isr_on_fetched},
    [ISR_DIVERGING] = {{"diverging", diverging}, LEADER_TO_REPLICA, isr_on_diverging},
    [ISR_NEW_EPOCH] = {{"new_epoch", NULL}, TO_ANY, NULL},
};

/* ---- receiving ----------------------------------------------------------- */

/* Returns the type's row, or NULL if the body is malformed. */
static const struct type *
decode(const struct isr_broker *b, json_t *body, struct isr_message *m)
{
	const struct type *type = WIRE_READ(b->node, types, body, m);

	if (type == NULL || !wire_decode(b->node, header, body, m) || m->partition >= b->options.partitions)
		return NULL;
	m->type = (enum isr_type)(type - types);
	return m->type != ISR_PRODUCE || is_message_or_commit(&m->entry) ? type : NULL;
}

static bool
is_for_this_node(const struct isr_partition *p, enum direction direction, int sender)
{
	if (direction == LEADER_TO_REPLICA)
		return isr_follows(p) && sender == p->state.leader;
	if (direction == TO_ELECTED)
		return p->is_elected;
	return direction == TO_ANY || p->leads;
}

/* A message counts only in its own epoch. That fences old leaders. Whoever is behind asks the service. */
static void
dispatch(struct isr_broker *b, int sender, json_t *body)
{
	struct isr_message m = {.sender = sender};
	const struct type *type = decode(b, body, &m);
	struct isr_partition *p;

	if (type == NULL)
		return;
	p = &b->partitions[m.partition];
	if (m.leader_epoch > p->state.leader_epoch)
		isr_doubt(p);
	else if (m.leader_epoch < p->state.leader_epoch)
		isr_message_send(p, sender, &(struct isr_message){.type = ISR_NEW_EPOCH});
	else if (type->handle != NULL && is_for_this_node(p, type->direction, sender))
		type->handle(p, &m);
}

void
isr_receive(struct isr_broker *b, const struct message *m)
{
	int sender = node_sender(b->node, m);

	if (sender != -1)
		dispatch(b, sender, m->body);
}

/* ---- sending ------------------------------------------------------------- */

/* A message to this node itself. */
struct loopback {
	struct isr_broker *broker;
	json_t *body;
};

static void
loopback_free(void *arg)
{
	struct loopback *loopback = arg;

	json_decref(loopback->body);
	free(loopback);
}

static void
loopback_arrive(struct node *n, void *arg)
{
	struct loopback *loopback = arg;

	dispatch(loopback->broker, node_index(n), loopback->body);
	loopback_free(loopback);
}

void
isr_message_send(struct isr_partition *p, int node, const struct isr_message *m)
{
	const struct wire_type *type = &types[m->type].wire;
	struct node *n = p->broker->node;
	json_t *body = json_pack("{s:s, s:i, s:I}", "type", type->name, "partition", p->index, "leader_epoch",
	    (json_int_t)p->state.leader_epoch);
	struct loopback *loopback;

	if (type->members != NULL)
		wire_add(n, body, type->members, m);
	if (node != node_index(n)) {
		node_send(n, node_peer(n, node), body);
		return;
	}
	loopback = memory_alloc(sizeof(*loopback));
	*loopback = (struct loopback){.broker = p->broker, .body = body};
	node_after(n, 0, loopback_arrive, loopback, loopback_free);
}
