/* The replicated state: znodes and sessions, how a transaction changes them, and their snapshot (section 4.3). */
#include <stdlib.h>
#include <string.h>

#include "encode.h"
#include "memory.h"
#include "zookeeper_internal.h"

constexpr int ZNODE_OVERHEAD = 192; /* bytes of a znode in a snapshot, besides its path and its data */

static int
by_path(const struct zk_znode *a, const struct zk_znode *b)
{
	return strcmp(a->path, b->path);
}

static int
by_id(const struct zk_session *a, const struct zk_session *b)
{
	return (a->id > b->id) - (a->id < b->id);
}

RB_GENERATE_INTERNAL(zk_znodes, zk_znode, by_path, by_path, static __attribute__((unused)))
RB_GENERATE_INTERNAL(zk_sessions, zk_session, by_id, by_id, static __attribute__((unused)))

/* ---- looking up ---------------------------------------------------------------- */

struct zk_znode *
zk_find(struct zk_tree *tree, const char *path)
{
	struct zk_znode probe = {.path = path};

	return RB_FIND(zk_znodes, &tree->znodes, &probe);
}

struct zk_znode *
zk_find_parent(struct zk_tree *tree, const char *path)
{
	size_t slash = (size_t)(strrchr(path, '/') - path);
	char *directory = memory_copy(path, slash > 0 ? slash : 1);
	struct zk_znode *parent = zk_find(tree, directory);

	free(directory);
	return parent;
}

struct zk_session *
zk_find_session(struct zk_tree *tree, int64_t id)
{
	struct zk_session probe = {.id = id};

	return RB_FIND(zk_sessions, &tree->sessions, &probe);
}

struct zk_session *
zk_next_session(struct zk_tree *tree, struct zk_session *session)
{
	return session == NULL ? RB_MIN(zk_sessions, &tree->sessions) : RB_NEXT(zk_sessions, &tree->sessions, session);
}

size_t
zk_znode_bytes(const char *path, json_t *data)
{
	return ZNODE_OVERHEAD + encode_member_length(path, data);
}

size_t
zk_transaction_bytes(const struct zk_operation *txn)
{
	return txn->path != NULL ? zk_znode_bytes(txn->path, txn->data != NULL ? txn->data : json_null()) : 0;
}

/* ---- adding and removing --------------------------------------------------------- */

/* Adds a copy of a znode. Returns NULL if its path is taken, or if its name, its parent or its owner is missing. */
static struct zk_znode *
add_znode(struct zk_tree *tree, const struct zk_znode *from)
{
	struct zk_znode *znode, *parent = zk_find_parent(tree, from->path);
	struct zk_session *owner = zk_find_session(tree, from->owner);
	size_t size = strlen(from->path) + 1;

	if (zk_find(tree, from->path) != NULL || (owner == NULL && from->owner != -1))
		return NULL;
	if (parent != NULL && from->path[size - 2] == '/') /* only the root has no name */
		return NULL;
	if (parent != NULL ? parent->owner != -1 : strcmp(from->path, "/") != 0 || owner != NULL)
		return NULL;
	znode = memory_alloc(sizeof(*znode) + size);
	*znode = *from;
	znode->path = memcpy(znode + 1, from->path, size);
	znode->parent = parent;
	json_incref(znode->data);
	TAILQ_INIT(&znode->children);
	RB_INSERT(zk_znodes, &tree->znodes, znode);
	if (parent != NULL)
		TAILQ_INSERT_TAIL(&parent->children, znode, of_parent);
	if (owner != NULL)
		TAILQ_INSERT_TAIL(&owner->ephemerals, znode, of_owner);
	tree->bytes += zk_znode_bytes(znode->path, znode->data);
	return znode;
}

static void
remove_znode(struct zk_tree *tree, struct zk_znode *znode)
{
	struct zk_session *owner = zk_find_session(tree, znode->owner);

	assert(TAILQ_EMPTY(&znode->children));
	RB_REMOVE(zk_znodes, &tree->znodes, znode);
	if (znode->parent != NULL)
		TAILQ_REMOVE(&znode->parent->children, znode, of_parent);
	if (owner != NULL)
		TAILQ_REMOVE(&owner->ephemerals, znode, of_owner);
	tree->bytes -= zk_znode_bytes(znode->path, znode->data);
	json_decref(znode->data);
	free(znode);
}

static struct zk_session *
add_session(struct zk_tree *tree, const struct zk_session *from)
{
	struct zk_session *session = memory_alloc(sizeof(*session));

	assert(zk_find_session(tree, from->id) == NULL);
	*session = *from;
	TAILQ_INIT(&session->ephemerals);
	RB_INSERT(zk_sessions, &tree->sessions, session);
	tree->session_count++;
	return session;
}

static void
remove_session(struct zk_tree *tree, struct zk_session *session)
{
	RB_REMOVE(zk_sessions, &tree->sessions, session);
	tree->session_count--;
	free(session);
}

struct zk_tree *
zk_tree_new(void)
{
	struct zk_tree *tree = memory_zero(sizeof(*tree));

	add_znode(tree, &(struct zk_znode){.path = "/", .data = json_null(), .owner = -1});
	return tree;
}

/* A path comes after that of its parent. */
void
zk_tree_free(struct zk_tree *tree)
{
	if (tree == NULL)
		return;
	while (!RB_EMPTY(&tree->znodes))
		remove_znode(tree, RB_MAX(zk_znodes, &tree->znodes));
	while (!RB_EMPTY(&tree->sessions))
		remove_session(tree, zk_next_session(tree, NULL));
	free(tree);
}

/* ---- transactions ------------------------------------------------------------------ */

/* A transaction that is being applied. The leader has checked it, so the tests below only fail for a forged one. */
struct change {
	struct zk_tree *tree;
	int64_t zxid;
	zk_change_fn *tell;
	struct zookeeper *server;
};

static void
note_change(const struct change *change, struct zk_znode *znode, enum zk_watch_kind kind)
{
	znode->changed[kind] = change->zxid;
	if (change->tell != NULL)
		change->tell(change->server, kind, znode->path);
}

static void
apply_connect(const struct change *change, const struct zk_operation *txn)
{
	struct zk_session *session = zk_find_session(change->tree, txn->session);

	if (session == NULL && txn->session != -1)
		session = add_session(change->tree, &(struct zk_session){.id = txn->session});
	if (session != NULL) {
		session->timeout = txn->timeout;
		session->connection = change->zxid;
	}
}

static void
apply_create(const struct change *change, const struct zk_operation *txn)
{
	const struct zk_znode created = {.path = txn->path,
	    .data = txn->data,
	    .owner = txn->ephemeral ? txn->session : -1,
	    .changed = {change->zxid, change->zxid}};
	struct zk_znode *znode = add_znode(change->tree, &created);

	if (znode != NULL && znode->parent != NULL) {
		znode->parent->sequence++;
		note_change(change, znode->parent, ZK_WATCH_CHILDREN);
	}
}

static void
apply_delete(const struct change *change, struct zk_znode *znode)
{
	if (znode == NULL || znode->parent == NULL || !TAILQ_EMPTY(&znode->children))
		return;
	note_change(change, znode, ZK_WATCH_DATA);
	note_change(change, znode, ZK_WATCH_CHILDREN);
	note_change(change, znode->parent, ZK_WATCH_CHILDREN);
	remove_znode(change->tree, znode);
}

static void
apply_set(const struct change *change, const struct zk_operation *txn)
{
	struct zk_znode *znode = zk_find(change->tree, txn->path);

	if (znode == NULL || txn->version == -1)
		return;
	change->tree->bytes -= zk_znode_bytes(znode->path, znode->data);
	change->tree->bytes += zk_znode_bytes(znode->path, txn->data);
	json_decref(znode->data);
	znode->data = json_incref(txn->data);
	znode->version = txn->version;
	note_change(change, znode, ZK_WATCH_DATA);
}

static void
apply_close(const struct change *change, struct zk_session *session)
{
	struct zk_znode *znode, *next;

	if (session == NULL)
		return;
	TAILQ_FOREACH_SAFE (znode, &session->ephemerals, of_owner, next)
		apply_delete(change, znode);
	remove_session(change->tree, session);
}

void
zk_apply(
    struct zk_tree *tree, int64_t zxid, const struct zk_operation *txn, zk_change_fn *tell, struct zookeeper *server)
{
	const struct change change = {.tree = tree, .zxid = zxid, .tell = tell, .server = server};

	if (txn->type == ZK_CONNECT)
		apply_connect(&change, txn);
	else if (txn->type == ZK_CREATE)
		apply_create(&change, txn);
	else if (txn->type == ZK_DELETE)
		apply_delete(&change, zk_find(tree, txn->path));
	else if (txn->type == ZK_SET)
		apply_set(&change, txn);
	else if (txn->type == ZK_CLOSE)
		apply_close(&change, zk_find_session(tree, txn->session));
}

/* ---- snapshots ----------------------------------------------------------------------- */

static const struct wire_member session_members[] = {
    {WIRE_NUMBER(struct zk_session, id)},
    {WIRE_NUMBER(struct zk_session, timeout), .max = ZOOKEEPER_TIMEOUT_MAX_MS},
    {WIRE_NUMBER(struct zk_session, connection)},
    {},
};
static const struct wire_member znode_members[] = {
    {WIRE_TEXT(struct zk_znode, path), .check = zk_is_path},
    {WIRE_JSON(struct zk_znode, data)},
    {WIRE_NUMBER(struct zk_znode, owner), .optional = true},
    {WIRE_NUMBER(struct zk_znode, version)},
    {WIRE_NUMBER(struct zk_znode, sequence)},
    {WIRE_NUMBER(struct zk_znode, changed[ZK_WATCH_DATA]), .as = "mzxid"},
    {WIRE_NUMBER(struct zk_znode, changed[ZK_WATCH_CHILDREN]), .as = "pzxid"},
    {},
};

json_t *
zk_snapshot(const struct node *n, struct zk_tree *tree)
{
	json_t *sessions = json_array(), *znodes = json_array();
	struct zk_session *session;
	struct zk_znode *znode;

	RB_FOREACH (session, zk_sessions, &tree->sessions)
		json_array_append_new(sessions, wire_encode(n, session_members, session));
	RB_FOREACH (znode, zk_znodes, &tree->znodes)
		json_array_append_new(znodes, wire_encode(n, znode_members, znode));
	return json_pack("{s:o, s:o}", "sessions", sessions, "znodes", znodes);
}

static bool
fill(const struct node *n, struct zk_tree *tree, json_t *snapshot)
{
	struct zk_session session = {};
	struct zk_znode znode = {};
	json_t *item;
	size_t i;

	json_array_foreach (json_object_get(snapshot, "sessions"), i, item) {
		if (!wire_decode(n, session_members, item, &session) || zk_find_session(tree, session.id) != NULL)
			return false;
		add_session(tree, &session);
	}
	json_array_foreach (json_object_get(snapshot, "znodes"), i, item)
		if (!wire_decode(n, znode_members, item, &znode) || add_znode(tree, &znode) == NULL)
			return false;
	return !RB_EMPTY(&tree->znodes);
}

struct zk_tree *
zk_restore(const struct node *n, json_t *snapshot)
{
	struct zk_tree *tree = memory_zero(sizeof(*tree));

	if (fill(n, tree, snapshot))
		return tree;
	zk_tree_free(tree);
	return NULL;
}

json_t *
zk_describe_tree(struct zk_tree *tree)
{
	json_t *described = json_object();
	struct zk_znode *znode;

	RB_FOREACH (znode, zk_znodes, &tree->znodes)
		json_object_set(described, znode->path, znode->data);
	return described;
}
