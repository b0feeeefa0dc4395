/*
 * Performs each request of a session at most once, however often it is repeated, and at whichever node (Ongaro,
 * Consensus: Bridging Theory and Practice, 2014, §6.3). A request without a session is simply performed: neither its
 * "src" nor its "msg_id" says that it is a copy, since the next test or script may use both again.
 *
 * A client asks for a session by putting an identifier next to the "src" of its requests:
 *
 *	{"src": "c1", "dest": "n0", "session": 1799558139000001, "body": {"type": "write", "msg_id": 1, ...}}
 *
 * No other client may ever have had that identifier, and later sessions must have higher ones. The microseconds since
 * 1970 will do. A session has one request in flight, and each has a higher msg_id than the one before. So it is enough
 * to remember each session's last request and its result.
 *
 * The table is a part of the replicated state: all replicas perform the same requests on it in the same order, and
 * snapshots hold it. (sessions.h is for engines whose only clients are the nodes themselves.)
 *
 * The table is bounded. It drops the oldest results, and the sessions with the lowest identifiers. So one number says
 * which sessions have expired, and a new session is never refused. A request that may have been performed, but whose
 * result is gone, gets error 0 and is not performed. After error 0, a client should open a new session.
 */
#ifndef CLIENT_SESSIONS_H
#define CLIENT_SESSIONS_H

#include "node.h"

#define CLIENT_SESSIONS_MAX          4096                /* sessions of clients in a table */
#define CLIENT_SESSIONS_RESULT_BYTES ((size_t)256 << 10) /* of all their results, as JSON */
#define CLIENT_SESSIONS_RELAYED_MAX  16384               /* results of one relay in a table */

struct client_sessions;

/* Returns an empty table. --small-limits makes it small (node_limit()). */
struct client_sessions *client_sessions_new(const struct node *);
/* NULL is ignored. */
void client_sessions_free(struct client_sessions *);

/*
 * Returns the tag of a request, as a new reference: its session, its msg_id and a fingerprint of its body. Send it
 * along with the command. Returns NULL if the message has no session or no msg_id.
 */
json_t *client_sessions_tag(const struct message *);
/*
 * Returns whether a tag is from a stored log that knew clients by their names. The table decides on such entries as it
 * did when they were written, so an old log still gives the same state.
 */
bool client_sessions_is_named(const json_t *tag);

/*
 * Call it before you perform a command. Returns NULL if the request is new, or if `tag` is none. Otherwise do not
 * perform it: the result is the body of its reply (a new reference). That is the stored result, or error 12 if the
 * session has used this msg_id for another request, or else error 0.
 */
json_t *client_sessions_recall(struct client_sessions *, const json_t *tag);
/*
 * Call it after you have performed a new request, with its result. The table keeps a reference to that, so it must not
 * change any more. Error 11 is not a result: nothing has happened, and a later copy may succeed.
 */
void client_sessions_record(struct client_sessions *, const json_t *tag, json_t *result);

/* Returns the table as a JSON object (a new reference), or NULL if it is empty. */
json_t *client_sessions_snapshot(const struct client_sessions *);
/* Returns a new table from such a snapshot (borrowed, or NULL). Returns NULL if the value is not a snapshot. */
struct client_sessions *client_sessions_restore(const struct node *, const json_t *snapshot);

/* ---- a node that relays requests ----------------------------------------- */

/*
 * A request that a node passes on may be copied on the way, by the network or by that node's own retries. If the client
 * has no session, the node uses its own. That session has many requests in flight, and never expires.
 */
struct client_relay;

struct client_relay *client_relay_new(struct node *);
/* NULL is ignored. */
void client_relay_free(struct client_relay *);
/* Returns the tag for all copies of a further request, as a new reference. */
json_t *client_relay_begin(struct client_relay *);
/*
 * Call it when you stop waiting for that request, so that the tables can forget it. The reply may be NULL. If it has a
 * member that is meant for the relay, this removes it. Any other tag, and NULL, is ignored.
 */
void client_relay_end(struct client_relay *, const json_t *tag, json_t *reply);

#endif
