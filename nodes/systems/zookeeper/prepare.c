/*
 * What only the leader does. It turns requests into transactions (section 4.1), and decides when a session has expired
 * (section 4.4). Both look at the tree as it will be when all proposed transactions are applied.
 */
#include <inttypes.h>
#include <stdio.h>

#include "capacity.h"
#include "clocks.h"
#include "zookeeper_internal.h"

constexpr int64_t SEQUENCE_END = 10000000000; /* the first number with more than ten digits */

/* A request on its way to a transaction. */
struct draft {
	struct zookeeper *server;
	struct zk_operation op;
	char path[ZOOKEEPER_PATH_MAX + 32]; /* of a sequential znode */
};

void
zk_begin_leading(struct zookeeper *server)
{
	json_auto_t *snapshot = zk_snapshot(server->node, server->tree);
	struct zk_session *session = NULL;

	server->future = zk_restore(server->node, snapshot);
	assert(server->future != NULL);
	server->pending_bytes = 0;
	while ((session = zk_next_session(server->future, session)) != NULL)
		session->heard_ms = node_now_ms(server->node);
}

/* ---- from a request to a transaction ------------------------------------------- */

static void
refuse(struct draft *draft, int code, const char *text)
{
	draft->op = (struct zk_operation){.type = ZK_ERROR, .ticket = draft->op.ticket, .code = code, .text = text};
}

/* Refuses the request if the tree would get too large for a snapshot. */
static bool
has_room(struct draft *draft, size_t added, size_t removed)
{
	size_t limit = node_state_limit(draft->server->node, CAPACITY_MESSAGE_BYTES);

	if (added <= removed || draft->server->future->bytes + (added - removed) <= limit)
		return true;
	refuse(draft, ERROR_ABORT, "the tree is full: delete znodes, or raise --state-bytes");
	return false;
}

static void
prepare_create(struct draft *draft)
{
	struct zk_tree *future = draft->server->future;
	struct zk_operation *op = &draft->op;
	const struct zk_znode *parent = zk_find_parent(future, op->path);

	if (parent != NULL && op->sequential) {
		snprintf(draft->path, sizeof(draft->path), "%s%010" PRId64, op->path, parent->sequence % SEQUENCE_END);
		op->path = draft->path;
		op->sequential = false;
	}
	if (parent == NULL)
		refuse(draft, ERROR_KEY_DOES_NOT_EXIST, "the parent does not exist");
	else if (zk_find(future, op->path) != NULL)
		refuse(draft, ERROR_KEY_ALREADY_EXISTS, "the znode exists");
	else if (parent->owner != -1)
		refuse(draft, ERROR_PRECONDITION_FAILED, "an ephemeral znode cannot have children");
	else
		(void)has_room(draft, zk_znode_bytes(op->path, op->data), 0);
}

static void
prepare_set_or_delete(struct draft *draft)
{
	struct zk_operation *op = &draft->op;
	const struct zk_znode *znode = zk_find(draft->server->future, op->path);

	if (znode == NULL)
		refuse(draft, ERROR_KEY_DOES_NOT_EXIST, "the znode does not exist");
	else if (op->version != -1 && op->version != znode->version)
		refuse(draft, ERROR_PRECONDITION_FAILED, "the znode has another version");
	else if (op->type == ZK_DELETE && (znode->parent == NULL || !TAILQ_EMPTY(&znode->children)))
		refuse(draft, ERROR_PRECONDITION_FAILED, "the znode has children, or is the root");
	else if (op->type == ZK_SET && has_room(draft, zk_znode_bytes("", op->data), zk_znode_bytes("", znode->data)))
		op->version = znode->version + 1;
}

/*
 * A write of an old connection may come late. It must not overtake what the client has done since. Uncommitted writes
 * have a limit, because a new leader sends them all in one message.
 */
static void
check(struct draft *draft, int64_t zxid)
{
	struct zk_tree *future = draft->server->future;
	struct zk_operation *op = &draft->op;
	const struct zk_session *session = zk_find_session(future, op->session);
	bool is_new = op->type == ZK_CONNECT && op->session == -1;

	if (is_new && future->session_count >= ZOOKEEPER_SESSIONS_MAX)
		refuse(draft, ERROR_TEMPORARILY_UNAVAILABLE, "there are too many sessions");
	else if (is_new)
		op->session = zxid;
	else if (session == NULL)
		refuse(draft, ZOOKEEPER_SESSION_EXPIRED, "the session has expired: connect without one");
	else if (op->type != ZK_CONNECT && op->connection != session->connection)
		refuse(draft, ERROR_TEMPORARILY_UNAVAILABLE, "the session has a newer connection");
	else if (op->path != NULL && draft->server->pending_bytes >= ZOOKEEPER_PENDING_BYTES)
		refuse(draft, ERROR_TEMPORARILY_UNAVAILABLE, "too many writes are under way: try again");
	else if (op->type == ZK_CREATE)
		prepare_create(draft);
	else if (op->type == ZK_SET || op->type == ZK_DELETE)
		prepare_set_or_delete(draft);
}

static void
touch(struct zookeeper *server, int64_t id)
{
	struct zk_session *session = zk_find_session(server->future, id);

	if (session != NULL)
		session->heard_ms = node_now_ms(server->node);
}

/* A sync changes nothing. It is broadcast all the same, since only a majority can tell that this node still leads. */
json_t *
zk_prepare(void *arg, int64_t zxid, json_t *request)
{
	struct draft draft = {.server = arg};
	struct zookeeper *server = arg;
	json_t *id;
	size_t i;

	if (!zk_decode(server->node, request, &draft.op) || draft.op.type == ZK_ERROR)
		return NULL;
	if (draft.op.type == ZK_TOUCH) {
		json_array_foreach (draft.op.sessions, i, id)
			touch(server, json_integer_value(id));
		return NULL;
	}
	touch(server, draft.op.session); /* also if the request is refused */
	check(&draft, zxid);
	server->pending_bytes += zk_transaction_bytes(&draft.op);
	zk_apply(server->future, zxid, &draft.op, NULL, NULL);
	if (draft.op.type == ZK_CONNECT)
		touch(server, draft.op.session);
	return zk_encode(server->node, &draft.op);
}

/* ---- sessions --------------------------------------------------------------------- */

void
zk_expire_sessions(struct zookeeper *server)
{
	struct zk_session *next = zk_next_session(server->future, NULL), *session;

	while ((session = next) != NULL) {
		const struct zk_operation close = {
		    .type = ZK_CLOSE, .session = session->id, .connection = session->connection};

		next = zk_next_session(server->future, session);
		if (node_now_ms(server->node) - session->heard_ms >= clocks_outlast(session->timeout))
			zab_submit(server->zab, zk_encode(server->node, &close));
	}
}
