/*
 * What a node keeps in its --data-dir. A record is stored before the message that rests on it leaves, so that a node
 * does not become a liar by a restart.
 *
 *	{"block"}			before a vote for it or for a descendant
 *	{"voted": {height, digest}}	before that vote
 *	{"term", "wanted"}		before any message that names them
 *	{"stable": QC, "snapshot"}	when the node has jumped to it, and when the records are replaced
 *
 * The lock needs no record. Loading calls update() for each block again, and so finds b_lock, b_exec and qc_high at
 * least as high as the node's votes demand, unless the root is higher than these.
 */
#include "hotstuff_internal.h"
#include "ordinal.h"

/* ---- encoding ------------------------------------------------------------ */

static json_t *
block_record(const struct hotstuff_block *b)
{
	return json_pack("{s:O}", "block", b->json);
}

static json_t *
vote_record(const struct hotstuff *h)
{
	return json_pack("{s:o}", "voted", wire_encode(h->node, hotstuff_id_members, &h->voted));
}

static json_t *
term_record(const struct hotstuff *h)
{
	json_int_t wanted = h->peers[node_index(h->node)].wanted;

	return json_pack("{s:I, s:I}", "term", (json_int_t)h->pacemaker.term, "wanted", wanted);
}

static json_t *
snapshot_record(const struct hotstuff *h)
{
	return json_pack("{s:O, s:O}", "stable", h->stable_qc.json, "snapshot", h->stable);
}

/* Returns the records that replace all earlier ones. */
static json_t *
all_records(void *arg)
{
	const struct hotstuff *h = arg;
	json_t *records = json_array();

	json_array_append_new(records, term_record(h));
	json_array_append_new(records, vote_record(h));
	if (h->stable != NULL)
		json_array_append_new(records, snapshot_record(h));
	for (size_t i = 1; i < h->block_count; i++)
		json_array_append_new(records, block_record(&h->blocks[i]));
	return records;
}

/* ---- storing ------------------------------------------------------------- */

void
hotstuff_store_block(struct hotstuff *h, const struct hotstuff_block *b)
{
	record_log_append(&h->records, block_record(b));
}

void
hotstuff_store_vote(struct hotstuff *h)
{
	record_log_append(&h->records, vote_record(h));
}

void
hotstuff_store_term(struct hotstuff *h)
{
	record_log_append(&h->records, term_record(h));
}

void
hotstuff_store_snapshot(struct hotstuff *h)
{
	record_log_append(&h->records, snapshot_record(h));
}

/* ---- loading ------------------------------------------------------------- */

/* The QC of another cluster is not valid here. */
static bool
load_block(struct hotstuff *h, const struct hotstuff_block *b)
{
	if (hotstuff_parent(h, b) == NULL || !hotstuff_qc_is_valid(h, SUBJECT_BLOCK, &b->justify))
		return false;
	hotstuff_add(h, b);
	hotstuff_update(h, &b->justify);
	return true;
}

static bool
load_term(struct hotstuff *h, int64_t term, int64_t wanted)
{
	if (term < h->pacemaker.term || wanted < term || wanted > hotstuff_term_of(h, ORDINAL_MAX))
		return false;
	h->pacemaker.term = term;
	h->peers[node_index(h->node)].wanted = wanted;
	return true;
}

/* Takes the step that a record stands for. Returns false if it is no record of this node, or does not fit. */
static bool
load(void *arg, json_t *record)
{
	struct hotstuff *h = arg;
	struct hotstuff_id voted;
	struct hotstuff_block b;

	if (hotstuff_decode_block(h, json_object_get(record, "block"), &b))
		return load_block(h, &b);
	if (wire_decode(h->node, hotstuff_id_members, json_object_get(record, "voted"), &voted) &&
	    voted.height >= h->voted.height && voted.digest != -1) {
		h->voted = voted;
		return true;
	}
	if (json_object_get(record, "snapshot") != NULL)
		return hotstuff_install(h, json_object_get(record, "stable"), json_object_get(record, "snapshot"));
	return load_term(h, ordinal(record, "term"), ordinal(record, "wanted"));
}

void
hotstuff_load(struct hotstuff *h)
{
	int64_t earlier_starts = record_log_start(&h->records, h->node, "hotstuff", load, all_records, h);

	sessions_start(&h->sessions, earlier_starts);
	hotstuff_check_lock(h);
	if (h->voted.height > h->qc_high.id.height)
		hotstuff_send_vote(h); /* a leader counts its own vote, too */
}
