/*
 * The messages as JSON: how they are signed and sent, and how they are decoded and reach their handlers. Each has a
 * "type", a "signer" and a "signature", and these members:
 *
 *	pbft_request					lane, stamp, command
 *	pbft_pre_prepare				view, slot, batch: [request]
 *	pbft_prepare, pbft_commit, pbft_checkpoint	view, slot, digest
 *	pbft_reply					lane, stamp, result
 *	pbft_view_change				view, checkpoint: certificate or null, prepared: [certificate]
 *	pbft_new_view					view, changes: [view change]
 *	pbft_status					view, wanted: {node: view}, stable, executed
 *	pbft_missed					committed: [certificate]; perhaps checkpoint and state
 *
 * Decoding checks the form of a message. Its handler checks the proofs in it, unless it has no use for the message.
 */
#include <stdlib.h>

#include "memory.h"
#include "ordinal.h"
#include "pbft_internal.h"

/*
 * These messages are passed on, so they must have no further members. In a vote one would spoil the certificate, which
 * keeps the signature but not that member. In the others a liar could make the message too long to pass on.
 */
#define VOTE_MEMBERS        6
#define VIEW_CHANGE_MEMBERS 6
#define NEW_VIEW_MEMBERS    5

/* ---- sending ------------------------------------------------------------- */

void
pbft_send(struct pbft *p, int peer, json_t *message)
{
	if (peer != node_index(p->node) && !p->records.loading)
		node_send(p->node, node_peer(p->node, peer), message);
	else
		json_decref(message);
}

void
pbft_broadcast(struct pbft *p, json_t *message)
{
	for (int peer = 0; peer < node_count(p->node); peer++)
		pbft_send(p, peer, json_incref(message));
	json_decref(message);
}

/* ---- encoding ------------------------------------------------------------ */

void
pbft_sign_request(const struct pbft *p, json_t *request)
{
	json_object_set_new(request, "type", json_string("pbft_request"));
	node_sign(p->node, request);
}

json_t *
pbft_sign_pre_prepare(const struct pbft *p, const struct pbft_pre_prepare *m)
{
	json_t *message = json_pack("{s:s, s:I, s:I, s:O}", "type", "pbft_pre_prepare", "view", (json_int_t)m->view,
	    "slot", (json_int_t)m->slot, "batch", m->batch);

	return node_sign(p->node, message);
}

json_t *
pbft_encode_vote(const struct pbft_vote *vote)
{
	static const char *const types[VOTE_PHASES] = {
	    [VOTE_PREPARE] = "pbft_prepare",
	    [VOTE_COMMIT] = "pbft_commit",
	    [VOTE_CHECKPOINT] = "pbft_checkpoint",
	};

	return json_pack("{s:s, s:I, s:I, s:I}", "type", types[vote->phase], "view", (json_int_t)vote->view, "slot",
	    (json_int_t)vote->slot, "digest", (json_int_t)vote->digest);
}

json_t *
pbft_sign_vote(const struct pbft *p, struct pbft_vote *vote)
{
	json_t *message = node_sign(p->node, pbft_encode_vote(vote));

	vote->signature = ordinal(message, "signature");
	return message;
}

json_t *
pbft_sign_reply(const struct pbft *p, const struct pbft_reply *m)
{
	json_t *message = json_pack("{s:s, s:I, s:I, s:O}", "type", "pbft_reply", "lane", m->id.lane, "stamp",
	    m->id.stamp, "result", m->result);

	return node_sign(p->node, message);
}

json_t *
pbft_sign_view_change(const struct pbft *p, const struct pbft_view_change *m)
{
	json_t *prepared = json_array();
	json_t *message;

	for (int i = 0; i < m->prepared_count; i++)
		json_array_append(prepared, m->prepared[i].json);
	message = json_pack("{s:s, s:I, s:O?, s:o}", "type", "pbft_view_change", "view", (json_int_t)m->view,
	    "checkpoint", m->checkpoint.json, "prepared", prepared);
	return node_sign(p->node, message);
}

json_t *
pbft_sign_new_view(const struct pbft *p, const struct pbft_new_view *m)
{
	json_t *changes = json_array();
	json_t *message;

	for (int i = 0; i < m->change_count; i++)
		json_array_append(changes, m->changes[i].json);
	message =
	    json_pack("{s:s, s:I, s:o}", "type", "pbft_new_view", "view", (json_int_t)m->view, "changes", changes);
	return node_sign(p->node, message);
}

json_t *
pbft_sign_status(const struct pbft *p)
{
	json_t *wanted = json_object();
	json_t *message;

	for (int i = 0; i < node_count(p->node); i++) {
		int64_t view = p->peers[i].view_change.view;

		if (view > p->view)
			json_object_set_new(wanted, node_peer(p->node, i), json_integer(view));
	}
	message = json_pack("{s:s, s:I, s:o, s:I, s:I}", "type", "pbft_status", "view", (json_int_t)p->view, "wanted",
	    wanted, "stable", (json_int_t)p->stable, "executed", (json_int_t)p->executed);
	return node_sign(p->node, message);
}

json_t *
pbft_sign_missed(const struct pbft *p, const struct pbft_status *of_peer, json_t *committed)
{
	json_t *message = json_pack("{s:s}", "type", "pbft_missed");

	if (of_peer->stable < p->stable)
		json_object_set(message, "checkpoint", p->stable > 0 ? p->checkpoint.json : json_null());
	if (of_peer->executed < p->stable && p->stable > 0)
		json_object_set(message, "state", p->state);
	json_object_set(message, "committed", committed);
	return node_sign(p->node, message);
}

/* ---- decoding ------------------------------------------------------------ */

bool
pbft_decode_request(const struct pbft *p, json_t *message, struct pbft_request *request)
{
	request->json = message;
	return signed_read_request(&p->lanes, message, "pbft_request", &request->id);
}

static bool
decode_vote(json_t *message, enum pbft_phase phase, struct pbft_vote *vote)
{
	*vote = (struct pbft_vote){
	    .phase = phase,
	    .view = ordinal(message, "view"),
	    .slot = ordinal(message, "slot"),
	    .digest = ordinal(message, "digest"),
	    .signature = ordinal(message, "signature"),
	};
	return json_object_size(message) == VOTE_MEMBERS;
}

static bool
decode_view_change(json_t *message, struct pbft_view_change *m)
{
	json_t *checkpoint = json_object_get(message, "checkpoint");
	json_t *prepared = json_object_get(message, "prepared");

	if (!signed_has_type(message, "pbft_view_change") || json_object_size(message) != VIEW_CHANGE_MEMBERS)
		return false;
	if (!json_is_array(prepared) || json_array_size(prepared) > PBFT_WINDOW)
		return false;
	*m = (struct pbft_view_change){
	    .view = ordinal(message, "view"),
	    .prepared_count = (int)json_array_size(prepared),
	    .json = message,
	};
	for (int i = 0; i < m->prepared_count; i++)
		if (!pbft_decode_certificate(json_array_get(prepared, (size_t)i), VOTE_PREPARE, &m->prepared[i]))
			return false;
	return json_is_null(checkpoint) || pbft_decode_certificate(checkpoint, VOTE_CHECKPOINT, &m->checkpoint);
}

/* The caller frees m->changes, whatever the result. */
static bool
decode_new_view(const struct pbft *p, json_t *message, struct pbft_new_view *m)
{
	json_t *changes = json_object_get(message, "changes");
	size_t count = json_array_size(changes);

	*m = (struct pbft_new_view){.view = ordinal(message, "view"), .json = message};
	if (!signed_has_type(message, "pbft_new_view") || json_object_size(message) != NEW_VIEW_MEMBERS)
		return false;
	if (count > (size_t)node_count(p->node))
		return false;
	m->changes = memory_alloc(count * sizeof(*m->changes));
	m->change_count = (int)count;
	for (size_t i = 0; i < count; i++)
		if (!decode_view_change(json_array_get(changes, i), &m->changes[i]))
			return false;
	return true;
}

/* ---- receiving ----------------------------------------------------------- */

static void
receive_request(struct pbft *p, int signer, json_t *message)
{
	struct pbft_request request;

	(void)signer;
	if (pbft_decode_request(p, message, &request))
		pbft_on_request(p, &request);
}

static void
receive_pre_prepare(struct pbft *p, int signer, json_t *message)
{
	const struct pbft_pre_prepare m = {
	    .view = ordinal(message, "view"),
	    .slot = ordinal(message, "slot"),
	    .batch = json_object_get(message, "batch"),
	};

	if (json_is_array(m.batch))
		pbft_on_pre_prepare(p, signer, &m);
}

static void
receive_prepare(struct pbft *p, int signer, json_t *message)
{
	struct pbft_vote vote;

	if (decode_vote(message, VOTE_PREPARE, &vote))
		pbft_on_prepare(p, signer, &vote);
}

static void
receive_commit(struct pbft *p, int signer, json_t *message)
{
	struct pbft_vote vote;

	if (decode_vote(message, VOTE_COMMIT, &vote))
		pbft_on_commit(p, signer, &vote);
}

static void
receive_checkpoint(struct pbft *p, int signer, json_t *message)
{
	struct pbft_vote vote;

	if (decode_vote(message, VOTE_CHECKPOINT, &vote))
		pbft_on_checkpoint(p, signer, &vote);
}

static void
receive_reply(struct pbft *p, int signer, json_t *message)
{
	const struct pbft_reply m = {
	    .id = {.lane = ordinal(message, "lane"), .stamp = ordinal(message, "stamp")},
	    .result = json_object_get(message, "result"),
	};

	if (json_is_object(m.result))
		pbft_on_reply(p, signer, &m);
}

static void
receive_view_change(struct pbft *p, int signer, json_t *message)
{
	struct pbft_view_change m;

	if (decode_view_change(message, &m))
		pbft_on_view_change(p, signer, &m);
}

void
pbft_receive_new_view(struct pbft *p, int signer, json_t *message)
{
	struct pbft_new_view m;

	if (decode_new_view(p, message, &m))
		pbft_on_new_view(p, signer, &m);
	free(m.changes);
}

static void
receive_status(struct pbft *p, int signer, json_t *message)
{
	const json_t *wanted = json_object_get(message, "wanted");
	const struct pbft_status m = {
	    .view = ordinal(message, "view"),
	    .stable = ordinal(message, "stable"),
	    .executed = ordinal(message, "executed"),
	    .sender_wants = ordinal(wanted, node_peer(p->node, signer)),
	    .receiver_wants = ordinal(wanted, node_id(p->node)),
	};

	if (m.view != -1)
		pbft_on_status(p, signer, &m);
}

/* Each part has its own proof, so it does not matter who has signed the whole. */
static void
receive_missed(struct pbft *p, int signer, json_t *message)
{
	json_t *committed = json_object_get(message, "committed");
	struct pbft_certificate certificate;

	(void)signer;
	if (pbft_decode_certificate(json_object_get(message, "checkpoint"), VOTE_CHECKPOINT, &certificate))
		pbft_on_missed_checkpoint(p, &certificate, json_object_get(message, "state"));
	for (size_t i = 0; i < json_array_size(committed); i++)
		if (pbft_decode_certificate(json_array_get(committed, i), VOTE_COMMIT, &certificate))
			pbft_on_missed_batch(p, &certificate);
}

/* The most frequent types come first. */
static const struct {
	const char *type;
	void (*receive)(struct pbft *, int signer, json_t *message);
} receivers[] = {
    {"pbft_prepare", receive_prepare},
    {"pbft_commit", receive_commit},
    {"pbft_request", receive_request},
    {"pbft_pre_prepare", receive_pre_prepare},
    {"pbft_reply", receive_reply},
    {"pbft_checkpoint", receive_checkpoint},
    {"pbft_status", receive_status},
    {"pbft_missed", receive_missed},
    {"pbft_view_change", receive_view_change},
    {"pbft_new_view", pbft_receive_new_view},
};

void
pbft_receive(struct pbft *p, const struct message *m)
{
	int signer = node_verify(p->node, m->body);

	if (node_sender(p->node, m) == -1)
		return;
	if (signer == -1) {
		node_log(p->node, LOG_LEVEL_DEBUG, "dropped a forged %s from %s", m->type, m->src);
		return;
	}
	for (size_t i = 0; i < sizeof(receivers) / sizeof(receivers[0]); i++) {
		if (signed_has_type(m->body, receivers[i].type)) {
			receivers[i].receive(p, signer, m->body);
			break;
		}
	}
	pbft_advance(p);
}
