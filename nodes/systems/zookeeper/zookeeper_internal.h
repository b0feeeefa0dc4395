/*
 * The state of a ZooKeeper server, and what its files call of each other. Sections are those of the paper.
 *
 * The way of a write (4.1 to 4.3):
 *
 *	client --> server --------> leader ---------------> all servers -----------> client
 *	           clients.c        prepare.c               tree.c, connections.c
 *	           "create /q/n-,   "create /q/n-0000000007"  applies it, fires the
 *	           sequential"      or "error 20"             watches, and answers
 *
 * The leader has a second tree, which is ahead of the first by all that it has proposed. It checks each request against
 * that tree. So the transaction has no conditions left, and a refusal is a transaction, too.
 *
 * Why a session never goes back: each connection begins with a transaction, so the server has applied all that the
 * client can have seen elsewhere. The connection ends when the server stops serving.
 *
 * Why no event is missed: applying a transaction queues its events, and the next reply takes all of them along. If a
 * reply is lost, the client connects again with its watches and its last zxid. The znodes know when they last changed.
 */
#ifndef ZOOKEEPER_INTERNAL_H
#define ZOOKEEPER_INTERNAL_H

#include <assert.h>
#include <sys/queue.h>
#include <sys/tree.h>

#include "wire.h"
#include "zookeeper.h"

constexpr int ZK_TICK_MS = 250;

/* ---- requests and transactions ---------------------------------------------- */

/* Up to ZK_CLOSE they go from a client to the leader, and come back as transactions. */
enum zk_type {
	ZK_CONNECT,
	ZK_CREATE,
	ZK_DELETE,
	ZK_SET,
	ZK_SYNC,
	ZK_CLOSE,
	ZK_ERROR, /* only a transaction */
	ZK_TOUCH, /* only from a server to the leader: these sessions are in use */
	ZK_GET,   /* only from a client to its server */
	ZK_CHILDREN,
	ZK_WAIT,
	ZK_TYPES,
};

/* A client's request, a request to the leader, or a transaction. operations.c says which members each type has. */
struct zk_operation {
	enum zk_type type;
	int64_t ticket;  /* a random number by which the client's server knows the transaction; 0: it has no client */
	int64_t session; /* the zxid that has created it; -1: a connect that asks for a new one */
	int64_t connection; /* the zxid of the connect that this request has followed */

	const char *path;
	json_t *data;
	bool ephemeral, sequential, watch;
	int64_t version; /* in a request the expected one, or -1. In a transaction the new one */
	int64_t timeout, ms;
	int64_t zxid;     /* the last one that the client has seen; -1: none */
	json_t *watches;  /* [[kind, path], ...] */
	json_t *sessions; /* [id, ...] */

	int code;
	const char *text;
};

/* ---- the replicated state ----------------------------------------------------- */

enum zk_watch_kind { ZK_WATCH_DATA, ZK_WATCH_CHILDREN, ZK_WATCH_KINDS };

TAILQ_HEAD(zk_znode_list, zk_znode);

struct zk_znode {
	RB_ENTRY(zk_znode) by_path;
	TAILQ_ENTRY(zk_znode) of_parent, of_owner;
	struct zk_znode_list children;
	struct zk_znode *parent; /* NULL for the root */

	const char *path; /* stands behind the struct */
	json_t *data;
	int64_t owner;                   /* the session of an ephemeral znode; -1: it is regular */
	int64_t version;                 /* how often its data was set */
	int64_t sequence;                /* how many children it has ever had */
	int64_t changed[ZK_WATCH_KINDS]; /* the zxid of the last change of its data, and of its children */
};

struct zk_session {
	RB_ENTRY(zk_session) by_id;
	struct zk_znode_list ephemerals;
	int64_t id, timeout;
	int64_t connection; /* the zxid of its last connect. Writes of earlier connections are refused */
	int64_t heard_ms;   /* only in the leader's second tree, and not replicated */
};

RB_HEAD(zk_znodes, zk_znode);
RB_HEAD(zk_sessions, zk_session);

struct zk_tree {
	struct zk_znodes znodes;
	struct zk_sessions sessions;
	size_t session_count;
	size_t bytes; /* that the znodes take in a snapshot, at most */
};

/* ---- one server ----------------------------------------------------------------- */

/* A session at this server. It has one request at a time. */
struct zk_connection {
	TAILQ_ENTRY(zk_connection) entry;
	struct zookeeper *server;
	int64_t session; /* -1: it waits for a new one */
	int64_t id;      /* the zxid of its connect; 0: that is not delivered yet */
	bool is_touched; /* the client has been here since the last tick */

	json_t *watches[ZK_WATCH_KINDS]; /* {path: true, ...} */
	json_t *events;                  /* for the next reply */

	struct request *client; /* NULL: it has no request under way */
	int64_t ticket;         /* of the transaction that the client waits for; 0: none */
	uint64_t timer;         /* of a wait; 0: none */

	/* Of its connect. */
	int64_t asked_ms, timeout, seen_zxid;
};

TAILQ_HEAD(zk_connections, zk_connection);

struct zookeeper {
	struct node *node;
	struct zab *zab;
	enum zab_service service;
	struct zk_tree *tree;
	int64_t zxid;           /* of the last transaction that was delivered */
	struct zk_tree *future; /* at the leader: the tree after all that it has proposed */
	size_t pending_bytes;   /* at the leader: of the transactions that it has proposed, but not delivered */
	struct zk_connections connections;
	size_t connection_count;
};

/* ---- tree.c ---------------------------------------------------------------------- */

/* Hears of each change that a watch can be about. */
typedef void zk_change_fn(struct zookeeper *, enum zk_watch_kind, const char *path);

/* Returns a tree with only the root. */
struct zk_tree *zk_tree_new(void);
/* Does nothing with NULL. */
void zk_tree_free(struct zk_tree *);

/* These return NULL if there is none. */
struct zk_znode *zk_find(struct zk_tree *, const char *path);
struct zk_znode *zk_find_parent(struct zk_tree *, const char *path);
struct zk_session *zk_find_session(struct zk_tree *, int64_t id);
/* Returns the session after this one, or the first one after NULL. */
struct zk_session *zk_next_session(struct zk_tree *, struct zk_session *);

/* Returns how much a znode adds to the tree's `bytes`. */
size_t zk_znode_bytes(const char *path, json_t *data);
/* Returns about how large a transaction is, or 0 if it has no path. */
size_t zk_transaction_bytes(const struct zk_operation *);
/* Applies a transaction, and tells the function of its changes, unless that is NULL. */
void zk_apply(struct zk_tree *, int64_t zxid, const struct zk_operation *, zk_change_fn *, struct zookeeper *);

json_t *zk_snapshot(const struct node *, struct zk_tree *);
/* Returns a new tree, or NULL if the value is no snapshot. */
struct zk_tree *zk_restore(const struct node *, json_t *snapshot);
/* Returns a new object with the data of each path. */
json_t *zk_describe_tree(struct zk_tree *);

/* ---- prepare.c --------------------------------------------------------------------- */

/* Makes the second tree, and gives each session its whole time-out. */
void zk_begin_leading(struct zookeeper *);
/* As in struct zab_program. */
json_t *zk_prepare(void *server, int64_t zxid, json_t *request);
/* Closes the sessions whose time-out has passed. */
void zk_expire_sessions(struct zookeeper *);

/* ---- clients.c ---------------------------------------------------------------------- */

/* Handles a client's request, which is well-formed. */
void zk_serve(struct zookeeper *, const struct message *, struct zk_operation *);
/* As in struct zab_program. */
void zk_deliver(void *server, int64_t zxid, json_t *transaction);
/* Sends the connects that wait, or refuses them if the server has not served for too long. */
void zk_send_connects(struct zookeeper *);
/* Tells the leader which sessions were in use here. */
void zk_send_touches(struct zookeeper *);

/* ---- connections.c ------------------------------------------------------------------- */

/* Returns a connection for a client's connect. */
struct zk_connection *zk_open(struct zookeeper *, struct request *, const struct zk_operation *connect);
/* Frees a connection. A client that still waits gets error 0 with this text, or no answer if that is NULL. */
void zk_disconnect(struct zk_connection *, const char *why);
/* Returns the established connection of a session, or NULL. */
struct zk_connection *zk_find_connection(struct zookeeper *, int64_t session);

/* Adds the zxid and the events to a body (stolen), and sends it to the client. */
void zk_reply(struct zk_connection *, json_t *body);
/* Sets a watch. Returns false if the connection has too many. */
bool zk_watch(struct zk_connection *, enum zk_watch_kind, const char *path);
zk_change_fn zk_trigger;
/* Fires the watches of a new connection whose znodes have changed since the client's last zxid. */
void zk_trigger_missed(struct zk_connection *);

/* ---- paths.c -------------------------------------------------------------------------- */

/* Returns whether a value has the form of a path: it is "/", or like "/a/b" with no empty name. */
bool zk_is_path(json_t *);
/* The same, but the last name may be empty: the number of a sequential znode may follow. */
bool zk_is_path_prefix(json_t *);
/* Returns whether Apache ZooKeeper accepts such a prefix as a path, with a number behind it if `is_sequential`. */
bool zk_is_valid_path(const char *prefix, bool is_sequential);

/* ---- operations.c --------------------------------------------------------------------- */

extern const char *const zk_watch_kinds[ZK_WATCH_KINDS];

/* Returns the type of a client's request with this name, or ZK_TYPES. */
enum zk_type zk_client_type(const char *name);
/* Reads a client's request of the operation's type. If it returns false, the client has got an error. */
bool zk_unpack(struct node *, const struct message *, struct zk_operation *);
/* Returns the body of a successful reply, without its zxid and events. */
json_t *zk_success(enum zk_type);

/* Requests to the leader and transactions have the same form. */
json_t *zk_encode(const struct node *, const struct zk_operation *);
bool zk_decode(const struct node *, json_t *, struct zk_operation *);

#endif
