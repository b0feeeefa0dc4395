/*
 * Broadcast with the shortest latency: a value goes straight from the node that
 * was given it to all others, and can be read there at once.
 *
 * Why it works: a push is neither repeated nor acknowledged, so it may be lost. But
 * the star of broadcast.c carries every value as well, only more slowly, and loses
 * none. If the pushing node dies before the hub has the value, the nodes that got
 * the push put it into their own logs a few seconds later.
 *
 *	push	between nodes: one value. The other messages are as in broadcast.c
 *
 * Promises and assumptions are the same as for broadcast.c, except that without
 * faults a value is everywhere after one hop. Each value costs one message to
 * every node. A value that survives only as a push takes four seconds longer to
 * spread.
 *
 * Source: Demers et al., Epidemic Algorithms for Replicated Database Maintenance
 * (PODC 1987), call this direct mail, with anti-entropy to repair it.
 */
#include <sys/param.h>

#include "broadcast_star.h"

constexpr int REPAIR_MS = 1600; /* the least --batch-ms, since the star only repairs */
constexpr int PUSHED_MS = 4000; /* a pushed value has this much time to arrive through the star, too */

struct direct {
	struct broadcast_star star; /* first */
	struct json_set logged;     /* the values in this node's log; the others in the star's set were only pushed */
};

/* ---- direct mail -------------------------------------------------------------------- */

/*
 * Sends a value that is in our log to all other nodes now. Along the links of the star the log itself does that. The
 * remaining nodes get a push, which is neither repeated nor acknowledged.
 */
static void
mail(struct node *n, json_t *value)
{
	const struct direct *d = node_state(n);

	replication_hurry(n);
	if (d->star.hub == node_index(n))
		return;
	for (int i = 0; i < node_count(n); i++)
		if (i != node_index(n) && i != d->star.hub)
			node_send(n, node_peer(n, i), json_pack("{s:s, s:O}", "type", "push", "value", value));
}

static void
handle_broadcast(struct node *n, const struct message *m)
{
	const struct direct *d = node_state(n);
	json_t *value;
	bool is_new;

	if (!node_unpack(n, m, "{s:o}", "message", &value))
		return;
	is_new = !json_set_has(&d->star.values, value);
	if (!replication_admit(n, m, json_pack("[O]", value)))
		return;
	if (is_new)
		mail(n, value);
	node_reply_type(n, m, "broadcast_ok");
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

static void
handle_push(struct node *n, const struct message *m)
{
	struct direct *d = node_state(n);
	json_t *value;

	if (node_unpack(n, m, "{s:o}", "value", &value) && json_set_add(&d->star.values, value))
		node_after(n, PUSHED_MS, adopt, json_incref(value), drop_value);
}

static void
answer_read(struct node *n, void *request)
{
	const struct direct *d = node_state(n);

	request_reply(request, json_pack("{s:s, s:O}", "type", "read_ok", "messages", d->star.values.items));
}

/* Pushes often arrive together with a read. A timer of 0 ms lets the node take them first. */
static void
handle_read(struct node *n, const struct message *m)
{
	node_after(n, 0, answer_read, node_defer(n, m), NULL);
}

/* ---- the star that repairs ---------------------------------------------------------- */

/* A value comes from a client, a linked node, the disk or adopt(). It is new to our log even if we have its push. */
static enum replication_outcome
learn(struct node *n, const struct replication_entry *entry)
{
	struct direct *d = node_state(n);

	json_set_add(&d->star.values, entry->json);
	return json_set_add(&d->logged, entry->json) ? REPLICATION_NEW : REPLICATION_KNOWN;
}

static void
start(struct node *n)
{
	static const struct replication_program replicated = {.apply = learn};
	struct direct *d = node_state(n);

	json_set_init(&d->logged);
	d->star.batch_ms = MAX(d->star.batch_ms, REPAIR_MS);
	broadcast_star_form(n, &replicated);
}

static void
stop(struct node *n)
{
	struct direct *d = node_state(n);

	broadcast_star_stop(n);
	json_set_free(&d->logged);
}

static const struct route routes[] = {
    {"broadcast", handle_broadcast},
    {"read", handle_read},
    {"topology", broadcast_star_topology},
    {"push", handle_push},
    REPLICATION_ROUTE,
    {},
};

const struct program broadcast_direct_program = {
    .name = "broadcast-direct",
    .summary = "broadcast with the shortest latency: straight to everybody, and a star that repairs",
    .state_size = sizeof(struct direct),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = broadcast_star_options,
    .describe = broadcast_star_describe,
    .about = NODE_CATALOGUE("broadcast-direct"),
    .repairs_short_file = durable_has_peers,
};
