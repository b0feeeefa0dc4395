/* What a server does for its clients: it answers reads at once, and writes when their transactions come back. */
#include <string.h>

#include "zookeeper_internal.h"

constexpr int HOLD_MS = 2500;                      /* a connect waits so long for the server to serve */
constexpr uint64_t TICKET_MAX = (uint64_t)1 << 52; /* every JSON library keeps it exactly */
/* A session that connects again keeps its old connection until the new one is established. */
constexpr int CONNECTIONS_MAX = 2 * ZOOKEEPER_SESSIONS_MAX;

/* ---- reads ---------------------------------------------------------------------- */

static json_t *
children_of(const struct zk_znode *znode)
{
	json_t *names = json_array();
	const struct zk_znode *child;

	TAILQ_FOREACH (child, &znode->children, of_parent)
		json_array_append_new(names, json_string(strrchr(child->path, '/') + 1));
	return names;
}

/* Returns the body of the reply. */
static json_t *
read_znode(struct zk_connection *c, const struct zk_operation *op)
{
	const struct zk_znode *znode = zk_find(c->server->tree, op->path);
	json_t *body;

	if (znode == NULL)
		return node_error_body(ERROR_KEY_DOES_NOT_EXIST, "the znode does not exist");
	if (op->watch && !zk_watch(c, op->type == ZK_GET ? ZK_WATCH_DATA : ZK_WATCH_CHILDREN, op->path))
		return node_error_body(
		    ERROR_ABORT, "a session has at most %d watches of a kind", ZOOKEEPER_WATCHES_MAX);
	body = zk_success(op->type);
	if (op->type == ZK_GET)
		json_object_update_new(
		    body, json_pack("{s:O, s:I}", "data", znode->data, "version", (json_int_t)znode->version));
	else
		json_object_set_new(body, "children", children_of(znode));
	return body;
}

static void
end_wait(struct node *, void *arg)
{
	zk_reply(arg, zk_success(ZK_WAIT));
}

/* ---- to the leader ---------------------------------------------------------------- */

/* In a cluster of one node the transaction comes back at once, and may end the connection. */
static void
submit(struct zk_connection *c, struct zk_operation *op)
{
	struct zookeeper *server = c->server;

	op->ticket = c->ticket = 1 + (int64_t)node_random(server->node, TICKET_MAX);
	op->connection = c->id;
	zab_submit(server->zab, zk_encode(server->node, op));
}

static void
send_connect(struct zk_connection *c)
{
	submit(c, &(struct zk_operation){.type = ZK_CONNECT, .session = c->session, .timeout = c->timeout});
}

static struct zk_connection *
first_unsent(struct zookeeper *server)
{
	struct zk_connection *c;

	TAILQ_FOREACH (c, &server->connections, entry)
		if (c->id == 0 && c->ticket == 0)
			return c;
	return NULL;
}

void
zk_send_connects(struct zookeeper *server)
{
	struct zk_connection *c;

	while ((c = first_unsent(server)) != NULL) {
		if (server->service != ZAB_NOT_SERVING && !request_closed(c->client)) {
			send_connect(c);
		} else if (request_closed(c->client) || node_now_ms(server->node) - c->asked_ms >= HOLD_MS) {
			request_error(c->client, ERROR_TEMPORARILY_UNAVAILABLE, "this server has no leader");
			zk_disconnect(c, NULL);
		} else {
			return;
		}
	}
}

void
zk_send_touches(struct zookeeper *server)
{
	json_auto_t *sessions = json_array();
	struct zk_connection *c;

	TAILQ_FOREACH (c, &server->connections, entry) {
		if (c->is_touched)
			json_array_append_new(sessions, json_integer(c->session));
		c->is_touched = false;
	}
	if (json_array_size(sessions) > 0)
		zab_submit(server->zab,
		    zk_encode(server->node, &(struct zk_operation){.type = ZK_TOUCH, .sessions = sessions}));
}

static void
serve_connect(struct zookeeper *server, const struct message *m, const struct zk_operation *op)
{
	if (server->connection_count >= CONNECTIONS_MAX) {
		node_error(server->node, m, ERROR_TEMPORARILY_UNAVAILABLE, "this server has too many connections");
		return;
	}
	zk_open(server, node_defer(server->node, m), op);
	zk_send_connects(server);
}

/* An older data directory may have a znode with an invalid path. Clients can still read, set and delete it. */
static bool
has_invalid_path(struct zookeeper *server, const struct zk_operation *op)
{
	if (op->path == NULL || zk_is_valid_path(op->path, op->type == ZK_CREATE && op->sequential))
		return false;
	return op->type == ZK_CREATE || zk_find(server->tree, op->path) == NULL;
}

void
zk_serve(struct zookeeper *server, const struct message *m, struct zk_operation *op)
{
	struct zk_connection *c = zk_find_connection(server, op->session);

	if (op->type == ZK_CONNECT) {
		serve_connect(server, m, op);
		return;
	}
	if (c == NULL || c->client != NULL) {
		node_error(server->node, m, ERROR_TEMPORARILY_UNAVAILABLE, "the session %s: connect again",
		    c == NULL ? "has no connection here" : "still waits for an answer");
		return;
	}
	if (has_invalid_path(server, op)) {
		c->is_touched = true;
		node_error(server->node, m, ERROR_MALFORMED_REQUEST,
		    "a name is not empty, \".\" or \"..\", and has no control character, "
		    "and none from U+D800 to U+F8FF or above U+FFEF");
		return;
	}
	c->client = node_defer(server->node, m);
	c->is_touched |= op->type > ZK_CLOSE; /* the leader hears of a write anyway */
	if (op->type <= ZK_CLOSE)
		submit(c, op);
	else if (op->type != ZK_WAIT)
		zk_reply(c, read_znode(c, op));
	else if (json_array_size(c->events) > 0)
		end_wait(server->node, c);
	else
		c->timer = node_after(server->node, op->ms, end_wait, c, NULL);
}

/* ---- from the leader ---------------------------------------------------------------- */

/* Answers the client that has asked for a transaction. */
static void
answer(struct zk_connection *c, const struct zk_operation *txn)
{
	json_t *body =
	    txn->type == ZK_ERROR ? node_error_body((enum error)txn->code, "%s", txn->text) : zk_success(txn->type);

	if (txn->type == ZK_CONNECT) {
		c->session = txn->session;
		c->id = c->server->zxid;
		zk_trigger_missed(c);
		json_object_set_new(body, "session", json_integer(c->session));
	} else if (txn->type == ZK_CREATE) {
		json_object_set_new(body, "path", json_string(txn->path));
	} else if (txn->type == ZK_SET) {
		json_object_set_new(body, "version", json_integer(txn->version));
	}
	zk_reply(c, body);
	if (c->id == 0)
		zk_disconnect(c, NULL);
}

/* The session has ended, or has a new connection. A write that it waits for comes later, and will be refused. */
static void
end_connection(struct zk_connection *c)
{
	if (c->client != NULL)
		request_error(c->client, ERROR_TEMPORARILY_UNAVAILABLE, "the connection has ended: connect again");
	zk_disconnect(c, NULL);
}

void
zk_deliver(void *arg, int64_t zxid, json_t *transaction)
{
	struct zookeeper *server = arg;
	struct zk_connection *c, *next;
	struct zk_operation txn;

	server->zxid = zxid;
	if (!zk_decode(server->node, transaction, &txn))
		return;
	if (server->service == ZAB_SERVING_AS_LEADER)
		server->pending_bytes -= zk_transaction_bytes(&txn);
	zk_apply(server->tree, zxid, &txn, zk_trigger, server);
	TAILQ_FOREACH_SAFE (c, &server->connections, entry, next) {
		bool ends = (txn.type == ZK_CONNECT || txn.type == ZK_CLOSE) && c->id != 0 && c->session == txn.session;

		if (c->ticket != 0 && c->ticket == txn.ticket) {
			ends &= txn.type == ZK_CLOSE;
			answer(c, &txn);
		} else if (c->timer != 0 && json_array_size(c->events) > 0 && !ends) {
			end_wait(server->node, c);
		}
		if (ends)
			end_connection(c);
	}
}
