/*
 * What a node keeps in its --data-dir. A record is stored before the message that rests on it leaves, so that a node
 *does not become a liar by a restart. Loading takes the same steps again, without messages.
 *
 *	{"accepted": slot, "batch"}		before its prepare
 *	{"prepared": certificate}		before its commit
 *	{"committed": certificate}		before replies and checkpoints
 *	{"stable": certificate, "state"}	without the state if that follows from earlier records
 *	{"wanted": view}			before its view change
 *	{"type": "pbft_new_view", ...}		before all votes of that view
 */
#include "pbft_internal.h"

static bool
load(void *arg, json_t *record)
{
	json_t *prepared = json_object_get(record, "prepared"), *committed = json_object_get(record, "committed");
	json_t *stable = json_object_get(record, "stable"), *batch = json_object_get(record, "batch");
	struct pbft *p = arg;

	if (json_is_array(batch))
		pbft_accept(p, ordinal(record, "accepted"), batch);
	else if (pbft_is_certificate(p, VOTE_PREPARE, prepared))
		pbft_prepared(p, prepared);
	else if (pbft_is_certificate(p, VOTE_COMMIT, committed))
		pbft_committed(p, committed);
	else if (pbft_is_certificate(p, VOTE_CHECKPOINT, stable))
		pbft_stabilize(p, stable, json_object_get(record, "state"));
	else if (ordinal(record, "wanted") >= p->wanted)
		p->wanted = ordinal(record, "wanted");
	else if (pbft_is(record, "pbft_new_view"))
		pbft_on_new_view(p, node_verify(p->node, record), record);
	else
		return false;
	pbft_advance(p);
	return p->stable >= ordinal(stable, "slot") && p->view >= ordinal(record, "view");
}

static json_t *
all_records(void *arg)
{
	struct pbft *p = arg;
	json_t *records = json_pack("[{s:I}]", "wanted", (json_int_t)p->wanted);

	if (p->stable > 0)
		json_array_append_new(records, json_pack("{s:O, s:O}", "stable", p->checkpoint, "state", p->state));
	if (p->view > 0)
		json_array_append(records, p->new_view);
	for (json_int_t slot = p->stable + 1; slot <= p->stable + p->window; slot++) {
		const struct pbft_slot *s = pbft_slot(p, slot);

		if (s->batch != NULL)
			json_array_append_new(records, json_pack("{s:I, s:O}", "accepted", slot, "batch", s->batch));
		if (s->prepared != NULL)
			json_array_append_new(records, json_pack("{s:O}", "prepared", s->prepared));
		if (s->committed != NULL)
			json_array_append_new(records, json_pack("{s:O}", "committed", s->committed));
	}
	return records;
}

void
pbft_load(struct pbft *p)
{
	lanes_start(&p->lanes, record_log_start(&p->records, p->node, "pbft", load, all_records, p));
	if (p->wanted > p->view)
		pbft_leave(p, p->wanted);
}
