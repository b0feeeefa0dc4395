/*
 * Documents that clients edit at all nodes at once, with the sequence CRDT Fugue (fugue.h). A node applies each edit
 * to its own copy, and tells the others which character it has put beside which. replication.h delivers these
 * changes in causal order.
 *
 *	insert, delete, read	from a client
 *	log			between nodes: changes, and acknowledgements
 *
 * Promises: total availability; strong eventual consistency; no two characters ever change their order. Words that
 * are typed concurrently at the same place, at different nodes, are not interleaved. That holds whether they are
 * typed forwards or backwards.
 *
 * Kills: with --data-dir, the promises hold whichever nodes are killed. Without it, a killed node forgets its
 * documents, but gets back what the others have within seconds.
 *
 * Differences from the paper: ids have Lamport times, so that --rga can share the code. There is no FugueMax.
 *
 * Source: Weidner and Kleppmann, The Art of the Fugue: Minimizing Interleaving in Collaborative Text Editing
 * (arXiv:2305.00583).
 */
#include <string.h>

#include "fugue.h"
#include "replication.h"
#include "wire.h"

constexpr int ACK_MS = 1000;
constexpr int NAME_BYTES = 255;
constexpr int TEXT_BYTES = 16384; /* of one insert */

struct editor {
	struct replication replication; /* first */
	int64_t gossip_ms;              /* option */
	bool rga;                       /* option */
	struct fugue *fugue;
};

/* ---- requests ---------------------------------------------------------------------- */

struct edit {
	const char *doc;
	int64_t index;
	const char *text;
};

static const struct wire_member read_members[] = {{WIRE_TEXT(struct edit, doc)}, {}};
static const struct wire_member delete_members[] = {
    {WIRE_ALSO(read_members)}, {WIRE_NUMBER(struct edit, index), .max = INT64_MAX}, {}};
static const struct wire_member insert_members[] = {{WIRE_ALSO(delete_members)}, {WIRE_TEXT(struct edit, text)}, {}};

static bool
fits(const struct message *m, const char *member, size_t bytes)
{
	const json_t *text = json_object_get(m->body, member);

	return !json_is_string(text) ||
	       (json_string_length(text) <= bytes && strlen(json_string_value(text)) == json_string_length(text));
}

/* If it returns false, the client has got an error. */
static bool
unpack(struct node *n, const struct message *m, const struct wire_member *members, struct edit *edit)
{
	if (fits(m, "doc", NAME_BYTES) && fits(m, "text", TEXT_BYTES))
		return wire_unpack(n, m, members, edit);
	node_error(n, m, ERROR_MALFORMED_REQUEST,
	    "a document's name has at most %d bytes, a text at most %d, and neither has a NUL", NAME_BYTES, TEXT_BYTES);
	return false;
}

/* `deleted` may be NULL. */
static void
reply(struct node *n, const struct message *m, const char *doc, const char *deleted)
{
	const struct editor *editor = node_state(n);

	node_reply(n, m,
	    json_pack("{s:s+, s:s*, s:o}", "type", m->type, "_ok", "deleted", deleted, "result",
		fugue_text(editor->fugue, doc)));
}

static void
handle_insert(struct node *n, const struct message *m)
{
	const struct editor *editor = node_state(n);
	struct edit edit;

	if (unpack(n, m, insert_members, &edit) &&
	    replication_admit(
		n, m, fugue_insert(editor->fugue, replication_incarnation(n), edit.doc, edit.index, edit.text)))
		reply(n, m, edit.doc, NULL);
}

static void
handle_delete(struct node *n, const struct message *m)
{
	const struct editor *editor = node_state(n);
	const char *deleted;
	struct edit edit;

	if (!unpack(n, m, delete_members, &edit))
		return;
	replication_append(n, fugue_delete(editor->fugue, edit.doc, edit.index, &deleted));
	reply(n, m, edit.doc, deleted);
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct edit edit;

	if (unpack(n, m, read_members, &edit))
		reply(n, m, edit.doc, NULL);
}

/* ---- the program --------------------------------------------------------------------- */

static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	static const enum replication_outcome outcomes[] = {
	    [FUGUE_NEW] = REPLICATION_NEW, [FUGUE_KNOWN] = REPLICATION_KNOWN, [FUGUE_INVALID] = REPLICATION_INVALID};
	const struct editor *editor = node_state(n);

	return outcomes[fugue_apply(editor->fugue, entry->json)];
}

static const struct replication_program replicated = {.apply = apply};

static void
start(struct node *n)
{
	struct editor *editor = node_state(n);

	editor->fugue = fugue_new(n, editor->rga);
	editor->replication.pause_ms = editor->gossip_ms;
	editor->replication.ack_ms = ACK_MS;
	replication_start(n, &replicated);
	replication_star(n);
}

static void
stop(struct node *n)
{
	const struct editor *editor = node_state(n);

	replication_stop(n);
	fugue_free(editor->fugue);
}

static json_t *
describe(struct node *n)
{
	const struct editor *editor = node_state(n);

	return replication_describe(n, fugue_describe(editor->fugue));
}

static const struct route routes[] = {
    {"insert", handle_insert},
    {"delete", handle_delete},
    {"read", handle_read},
    REPLICATION_ROUTE,
    {},
};

static const struct option_spec options[] = {
    {.name = "gossip-ms",
	.help = "least time between two messages with edits to the same node",
	.type = OPTION_INT,
	.offset = offsetof(struct editor, gossip_ms),
	.initial = 100,
	.min = 1,
	.max = 2000},
    {.name = "rga",
	.help = "place characters as RGA does, which mixes words that are typed backwards",
	.type = OPTION_FLAG,
	.offset = offsetof(struct editor, rga)},
    {},
};

const struct program text_fugue_program = {
    .name = "text-fugue",
    .summary = "collaborative text with the sequence CRDT Fugue: concurrent words are not mixed",
    .state_size = sizeof(struct editor),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("text-fugue"),
    .repairs_short_file = durable_has_peers,
};
