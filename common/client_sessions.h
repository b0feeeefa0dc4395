/*
 * Performs each request of a client at most once, however often the client repeats it, and at whichever node (Ongaro,
 * Consensus: Bridging Theory and Practice, 2014, §6.3).
 *
 * A client has one request in flight, each has a higher msg_id than the one before, and no other client ever uses its
 * name. So it is enough to remember the last msg_id that was performed for each client, and its result. The table is a
 * part of the replicated state: all replicas perform the same requests on it in the same order, and snapshots hold it.
 * (sessions.h is for engines whose nodes are the clients, and repeat their own requests.)
 *
 * The table is bounded. The oldest results are dropped first, and then the sessions that were idle longest. A request
 * that may have been performed, but whose result is gone, gets error 0 and is not performed.
 *
 * The thesis lets clients register, so that an unknown client is one whose session has expired. Here they do not. So
 * the table keeps a summary of the expired sessions: it sorts names into CLIENT_SESSIONS_BUCKETS buckets, and keeps the
 * highest name and the highest msg_id of each. A request with a higher name or a higher msg_id is certainly new.
 * Clients that are numbered in the order of their arrival, as Maelstrom's are, are therefore never refused when they
 * begin. A client that returns after its session has expired is refused only if its bucket also had a client with a
 * higher msg_id, and only until its own msg_id has passed that one.
 */
#ifndef CLIENT_SESSIONS_H
#define CLIENT_SESSIONS_H

#include "node.h"

#define CLIENT_SESSIONS_MAX          4096                /* sessions in a table */
#define CLIENT_SESSIONS_RESULT_BYTES ((size_t)256 << 10) /* of all its results, as JSON */
#define CLIENT_SESSIONS_BUCKETS      4096                /* names whose numbers are closer than this never share one */
#define CLIENT_SESSIONS_NAME_BYTES   256                 /* a client with a longer name gets no session */

struct client_sessions;

/* Returns an empty table. --small-limits makes it small (node_limit()). */
struct client_sessions *client_sessions_new(const struct node *);
/* NULL is ignored. */
void client_sessions_free(struct client_sessions *);

/*
 * Returns the tag of a client's request, [src, msg_id], as a new reference. Send it along with the command. Returns
 * NULL if the message has no msg_id, or does not come from a client.
 */
json_t *client_sessions_tag(const struct message *);

/*
 * Call it before you perform a command. Returns NULL if the request is new, or if `tag` is none. Otherwise do not
 * perform it: the result is the body of its reply (a new reference). That is the stored result, or else error 0.
 */
json_t *client_sessions_recall(struct client_sessions *, const json_t *tag);
/*
 * Call it after you have performed a new request, with its result. The table keeps a reference to that, so it must not
 * change any more. Error 11 is not a result: nothing has happened, and a later copy may succeed.
 */
void client_sessions_record(struct client_sessions *, const json_t *tag, json_t *result);

/* Returns the table as JSON (a new reference), or NULL if it is empty. */
json_t *client_sessions_snapshot(const struct client_sessions *);
/* Returns a new table from such a snapshot (borrowed, or NULL). Returns NULL if the value is not a snapshot. */
struct client_sessions *client_sessions_restore(const struct node *, const json_t *snapshot);

#endif
