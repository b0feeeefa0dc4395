/*
 * Each value is an entry of the replicated log, and replication.h carries the logs to the
 * hub and back. This file keeps the set of values, says how long they wait for a batch, and
 * adds direct mail (Demers et al., PODC 1987).
 */
#include "broadcast_star.h"

#include "shapes.h"

constexpr int SPACING_MS = 50;  /* least time between two messages with news to the hub */
constexpr int ACK_MS = 1600;    /* an acknowledgement waits at least so long for news to travel with */
constexpr int REPAIR_MS = 1600; /* --batch-ms is at least this if values are pushed: the star only repairs then */
constexpr int PUSHED_MS = 4000; /* a pushed value has so much time to arrive through the star, too */

/* ---- the star ----------------------------------------------------------------------- */

static bool
is_hub(struct node *n)
{
	const struct broadcast_star *b = node_state(n);

	return b->hub == node_index(n);
}

/* A value comes from a client, from a peer's log or from the disk. It goes into our log, unless it is there already. */
static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct broadcast_star *b = node_state(n);
	bool is_new = json_set_add(&b->values, entry->json);

	if (b->direct) /* a pushed value is in our set, but not in our log yet */
		is_new = json_set_add(&b->logged, entry->json);
	return is_new ? REPLICATION_NEW : REPLICATION_KNOWN;
}

/* ---- direct mail -------------------------------------------------------------------- */

/*
 * Sends a value that is in our log to all other nodes now. Along the links of the star the log itself does that. The
 * remaining nodes get a push, which is neither repeated nor acknowledged.
 */
static void
mail(struct node *n, json_t *value)
{
	const struct broadcast_star *b = node_state(n);

	replication_hurry(n);
	if (is_hub(n))
		return;
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && i != b->hub)
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "push", "value", value));
}

/*
 * Puts a pushed value into our log. That changes nothing if it has come through the star by now. If it has not, the
 * node that pushed it may be gone, and so we pass it on ourselves.
 */
static void
adopt(struct node *n, void *value)
{
	replication_append(n, json_pack("[o]", value));
}

static void
drop_value(void *value)
{
	json_decref(value);
}

void
broadcast_star_push(struct node *n, const struct message *m)
{
	struct broadcast_star *b = node_state(n);
	json_t *value;
	bool is_new;

	if (!node_unpack(n, m, "{s:o}", "value", &value))
		return;
	is_new = json_set_add(&b->values, value);
	if (is_new)
		node_after(n, PUSHED_MS, adopt, json_incref(value), drop_value);
}

/* ---- clients ------------------------------------------------------------------------ */

void
broadcast_star_broadcast(struct node *n, const struct message *m)
{
	struct broadcast_star *b = node_state(n);
	json_t *value;
	bool is_new;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return;
	is_new = !json_set_has(&b->values, value);
	if (!replication_admit(n, m, json_pack("[O]", value)))
		return;
	if (b->direct && is_new)
		mail(n, value);
	node_reply_type(n, m, "broadcast_ok");
}

static void
answer_read(struct node *n, void *request)
{
	struct broadcast_star *b = node_state(n);

	request_reply(request, json_pack("{s:s, s:O}", "type", "read_ok", "messages", b->values.items));
}

/* Pushes often arrive together with a read. A timer of 0 ms lets the node take them first. */
void
broadcast_star_read(struct node *n, const struct message *m)
{
	const struct broadcast_star *b = node_state(n);
	struct request *request = node_defer(n, m);

	if (b->direct)
		node_after(n, 0, answer_read, request, NULL);
	else
		answer_read(n, request);
}

/* The star takes the place of the topology that the client proposes. */
void
broadcast_star_topology(struct node *n, const struct message *m)
{
	node_reply_type(n, m, "topology_ok");
}

/* ---- the program -------------------------------------------------------------------- */

static const struct replication_program replicated = {.apply = apply};

void
broadcast_star_start(struct node *n)
{
	struct broadcast_star *b = node_state(n);
	struct replication *r = &b->replication;

	if (b->direct && b->batch_ms < REPAIR_MS)
		b->batch_ms = REPAIR_MS;
	json_set_init(&b->values);
	json_set_init(&b->logged);
	r->ack_ms = b->batch_ms > ACK_MS ? b->batch_ms : ACK_MS;
	replication_start(n, &replicated);
	b->hub = replication_star(n);
	if (is_hub(n)) {
		r->pause_ms = b->batch_ms;
		r->in_step = true; /* a value is everywhere only when the last spoke has it */
	} else {
		r->wait_ms = b->collect_ms;
		r->pause_ms = SPACING_MS;
	}
}

void
broadcast_star_stop(struct node *n)
{
	struct broadcast_star *b = node_state(n);

	replication_stop(n);
	json_set_free(&b->values);
	json_set_free(&b->logged);
}

json_t *
broadcast_star_describe(struct node *n)
{
	const struct broadcast_star *b = node_state(n);

	return replication_describe(n, shape_add_set(json_object(), "values", b->values.items));
}

const struct route broadcast_star_routes[] = {
    {"broadcast", broadcast_star_broadcast},
    {"read", broadcast_star_read},
    {"topology", broadcast_star_topology},
    {"push", broadcast_star_push},
    REPLICATION_ROUTE,
    {},
};

const struct option_spec broadcast_star_options[] = {
    {.name = "batch-ms",
	.help = "how long values wait at the hub for others: the longer, the fewer messages",
	.type = OPTION_INT,
	.offset = offsetof(struct broadcast_star, batch_ms),
	.initial = 400,
	.min = 0,
	.max = 2000},
    {.name = "collect-ms",
	.help = "how long values wait for others elsewhere, before they are brought to the hub",
	.type = OPTION_INT,
	.offset = offsetof(struct broadcast_star, collect_ms),
	.initial = 0,
	.min = 0,
	.max = 2000},
    {.name = "direct",
	.help =
	    "tell every value at once to everybody, as broadcast-direct does: the shortest latency, for many messages",
	.type = OPTION_FLAG,
	.offset = offsetof(struct broadcast_star, direct)},
    {},
};
