/*
 * The messages as JSON, and their handlers. struct raft_message says what the members mean. Each message also names its
 * "group", unless that has no name. Without a disk it has the sender's incarnation as "life" (incarnation.h). A node
 * that was wiped sends its "identity" instead (identity.c).
 */
#include <assert.h>

#include "raft_internal.h"
#include "wire_direct.h"

#define M struct raft_message

static bool
is_string(json_t *json)
{
	return json_is_string(json);
}

/* ---- RequestVote --------------------------------------------------------- */

static const struct wire_member vote[] = {
    {WIRE_FLAG(M, prevote), .as = "pre"},
    {WIRE_NUMBER(M, term), .min = 1},
    {WIRE_NUMBER(M, last_index), .as = "last"},
    {WIRE_NUMBER(M, last_term)},
    {WIRE_INTEGER(M, at)},
    {WIRE_FLAG(M, transfer)},
    {},
};

static const struct wire_member vote_ok[] = {
    {WIRE_FLAG(M, prevote), .as = "pre"},
    {WIRE_FLAG(M, granted)},
    {WIRE_NUMBER(M, term)},
    {WIRE_INTEGER(M, at)},
    {WIRE_NUMBER(M, last_index), .as = "last"},
    {WIRE_NUMBER(M, last_term)},
    {},
};

/* ---- what a leader adds to its messages, and what comes back -------------- */

static const struct wire_member stamp[] = {
    {WIRE_NUMBER(M, term)},
    {WIRE_INTEGER(M, at)},
    {WIRE_INTEGER(M, round)},
    {WIRE_INTEGER(M, timeout)},
    {WIRE_INTEGER(M, promise)},
    {},
};

static const struct wire_member echo[] = {
    {WIRE_NUMBER(M, term)},
    {WIRE_INTEGER(M, at)},
    {WIRE_INTEGER(M, round)},
    {WIRE_INTEGER(M, promise), .optional = true},
    {},
};

/* ---- AppendEntries ------------------------------------------------------- */

const struct wire_member raft_append_members[] = {
    {WIRE_NUMBER(M, prev), .max = RAFT_TERM_MAX - 1},
    {WIRE_NUMBER(M, prev_term)},
    {WIRE_INTEGER(M, commit)},
    {WIRE_FLAG(M, probe), .lenient = true},
    {WIRE_FLAG(M, answer)},
    {WIRE_ARRAY(M, entries)},
    {WIRE_ARRAY(M, reads), .lenient = true},
    {WIRE_INTEGER(M, last_index), .as = "last", .optional = true},
    {WIRE_ALSO(stamp)},
    {},
};

static const struct wire_member place[] = {
    {WIRE_INTEGER(struct raft_place, index)},
    {WIRE_INTEGER(struct raft_place, term)},
    {},
};

static const struct wire_member append_ok[] = {
    {WIRE_INTEGER(M, match), .optional = true},
    {WIRE_INTEGER(M, prev), .optional = true},
    {WIRE_TUPLE(M, conflict, place), .optional = true},
    {WIRE_ALSO(echo)},
    {},
};

/* ---- InstallSnapshot ----------------------------------------------------- */

static const struct wire_member snapshot[] = {
    {WIRE_NUMBER(M, index), .max = RAFT_TERM_MAX - 1},
    {WIRE_NUMBER(M, index_term)},
    {WIRE_JSON(M, configuration), .optional = true},
    {WIRE_INTEGER(M, offset)},
    {WIRE_FLAG(M, done)},
    {WIRE_INTEGER(M, sessions), .optional = true},
    {WIRE_JSON(M, data), .check = is_string},
    {WIRE_ALSO(stamp)},
    {},
};

static const struct wire_member chunk_ok[] = {
    {WIRE_INTEGER(M, index)},
    {WIRE_INTEGER(M, offset)},
    {WIRE_ALSO(echo)},
    {},
};

/* ---- TimeoutNow, and client requests -------------------------------------- */

static const struct wire_member timeout_now[] = {{WIRE_NUMBER(M, term)}, {}};

static const struct wire_member forward[] = {
    {WIRE_NUMBER(M, id), .min = 1, .max = INT64_MAX / 2},
    {WIRE_INTEGER(M, incarnation)},
    {WIRE_FLAG(M, is_query), .as = "query"},
    {WIRE_JSON(M, command)},
    {WIRE_ARRAY(M, tag), .optional = true},
    {WIRE_NUMBER(M, term)},
    {WIRE_INTEGER(M, match)},
    {},
};

static const struct wire_member forward_ok[] = {
    {WIRE_INTEGER(M, id)},
    {WIRE_NUMBER(M, term)},
    {WIRE_OBJECT(M, reply), .as = "body", .optional = true},
    {},
};

/* ---- detours -------------------------------------------------------------- */

static const struct wire_member way[] = {{WIRE_NODE(M, from)}, {WIRE_NODE(M, to)}, {}};

static const struct wire_member detour[] = {{WIRE_ALSO(way)}, {WIRE_OBJECT(M, json), .as = "body"}, {}};

/* ---- all of them ---------------------------------------------------------- */

static const struct type {
	struct wire_type wire;
	raft_handler_fn *handle;
} types[] = {
    [RAFT_APPEND] = {{"raft_append", raft_append_members}, follower_append},
    [RAFT_APPEND_OK] = {{"raft_append_ok", append_ok}, progress_append_ok},
    [RAFT_FORWARD] = {{"raft_forward", forward}, forwarding_receive},
    [RAFT_FORWARD_OK] = {{"raft_forward_ok", forward_ok}, forwarding_ok},
    [RAFT_SNAPSHOT] = {{"raft_snapshot", snapshot}, snapshot_receive},
    [RAFT_SNAPSHOT_OK] = {{"raft_snapshot_ok", chunk_ok}, snapshot_ok},
    [RAFT_TIMEOUT_NOW] = {{"raft_timeout_now", timeout_now}, transfer_timeout_now},
    [RAFT_VOTE] = {{"raft_vote", vote}, election_vote},
    [RAFT_VOTE_OK] = {{"raft_vote_ok", vote_ok}, election_vote_ok},
    [RAFT_DETOUR] = {{"raft_detour", detour}, detour_receive},
    [RAFT_PROBE] = {{"raft_probe", way}, detour_probe},
    [RAFT_PROBE_OK] = {{"raft_probe_ok", way}, detour_probe_ok},
};

/* What follows the members of every type. */
struct sender {
	const char *group;
	int64_t life, identity;
};

static const struct wire_member sender_members[] = {
    {WIRE_TEXT(struct sender, group), .optional = true},
    {WIRE_INTEGER(struct sender, life), .optional = true},
    {WIRE_INTEGER(struct sender, identity), .optional = true},
    {},
};

void
raft_send(struct raft *r, int peer, enum raft_type type, const struct raft_message *m)
{
	const int64_t life = incarnations_named(r->incarnations);
	const int64_t identity = r->peers[r->self].identity;
	const struct sender sender = {
	    .group = r->name[0] != '\0' ? r->name : NULL,
	    .life = life != 0 ? life : -1,
	    .identity = identity != 0 ? identity : -1,
	};
	const struct wire_type *wire = &types[type].wire;

	assert(raft_is_peer(r, peer));
	if (type < RAFT_VOTE && detour_is_taken(r, peer))
		detour_send(r, peer, wire_add(r->node, wire_message(r->node, wire, m), sender_members, &sender));
	else
		wire_direct_send(r->node, node_peer(r->node, peer), wire, m, sender_members, &sender);
}

void
raft_take(struct raft *r, int peer, const struct message *m)
{
	struct raft_message message = {.peer = peer};
	const struct type *type = WIRE_DIRECT_READ(r->node, types, m, &message);

	if (type == NULL)
		return;
	identity_heard(r, peer, json_integer_value(wire_direct_get(r->node, m, "identity")));
	election_timer_wake(r, false);
	type->handle(r, &message);
	raft_finish(r);
}
