/*
 * What a node keeps in its --data-dir. A record is stored before the message that rests on it leaves, so that a node
 * does not become a liar by a restart. Loading takes the same steps again, without messages.
 *
 *	{"accepted": slot, "batch"}		before its prepare
 *	{"prepared": certificate}		before its commit
 *	{"committed": certificate}		before replies and checkpoints
 *	{"stable": certificate, "state"}	without the state if that follows from earlier records
 *	{"wanted": view}			before its view change
 *	{"type": "pbft_new_view", ...}		before all votes of that view
 */
#include "ordinal.h"
#include "pbft_internal.h"

/* ---- encoding ------------------------------------------------------------ */

static json_t *
accepted_record(struct pbft *p, int64_t slot)
{
	return json_pack("{s:I, s:O}", "accepted", (json_int_t)slot, "batch", pbft_slot(p, slot)->batch);
}

static json_t *
prepared_record(struct pbft *p, int64_t slot)
{
	return json_pack("{s:O}", "prepared", pbft_slot(p, slot)->prepared.json);
}

static json_t *
committed_record(struct pbft *p, int64_t slot)
{
	return json_pack("{s:O}", "committed", pbft_slot(p, slot)->committed.json);
}

static json_t *
state_record(const struct pbft *p)
{
	return json_pack("{s:O, s:O}", "stable", p->checkpoint.json, "state", p->state);
}

static json_t *
wanted_record(const struct pbft *p)
{
	return json_pack("{s:I}", "wanted", (json_int_t)p->wanted);
}

/* Returns the records that replace all earlier ones. */
static json_t *
all_records(void *arg)
{
	struct pbft *p = arg;
	json_t *records = json_array();

	json_array_append_new(records, wanted_record(p));
	if (p->stable > 0)
		json_array_append_new(records, state_record(p));
	if (p->view > 0)
		json_array_append(records, p->new_view.json);
	for (int64_t slot = p->stable + 1; pbft_in_window(p, slot); slot++) {
		const struct pbft_slot *s = pbft_slot(p, slot);

		if (s->batch != NULL)
			json_array_append_new(records, accepted_record(p, slot));
		if (s->prepared.json != NULL)
			json_array_append_new(records, prepared_record(p, slot));
		if (s->committed.json != NULL)
			json_array_append_new(records, committed_record(p, slot));
	}
	return records;
}

/* ---- storing ------------------------------------------------------------- */

void
pbft_store_accepted(struct pbft *p, int64_t slot)
{
	record_log_append(&p->records, accepted_record(p, slot));
}

void
pbft_store_prepared(struct pbft *p, int64_t slot)
{
	record_log_append(&p->records, prepared_record(p, slot));
}

void
pbft_store_committed(struct pbft *p, int64_t slot)
{
	record_log_append(&p->records, committed_record(p, slot));
}

void
pbft_store_stable(struct pbft *p)
{
	record_log_append(&p->records, json_pack("{s:O}", "stable", p->checkpoint.json));
}

void
pbft_store_stable_with_state(struct pbft *p)
{
	record_log_append(&p->records, state_record(p));
}

void
pbft_store_wanted(struct pbft *p)
{
	record_log_append(&p->records, wanted_record(p));
}

void
pbft_store_new_view(struct pbft *p)
{
	record_log_append(&p->records, json_incref(p->new_view.json));
}

/* ---- loading ------------------------------------------------------------- */

/*
 * Takes the step that a record stands for. Returns false if it is no record of this node, or does not fit. The
 * certificate of another cluster is not valid here.
 */
static bool
replay(struct pbft *p, json_t *record)
{
	json_t *batch = json_object_get(record, "batch");
	int64_t wanted = ordinal(record, "wanted");
	struct pbft_message new_view;
	struct pbft_certificate certificate;

	if (json_is_array(batch)) {
		pbft_accept(p, ordinal(record, "accepted"), batch);
		return true;
	}
	if (pbft_read_certificate(p, json_object_get(record, "prepared"), VOTE_PREPARE, &certificate)) {
		pbft_prepared(p, &certificate);
		return true;
	}
	if (pbft_read_certificate(p, json_object_get(record, "committed"), VOTE_COMMIT, &certificate)) {
		pbft_committed(p, &certificate);
		return true;
	}
	if (pbft_read_certificate(p, json_object_get(record, "stable"), VOTE_CHECKPOINT, &certificate)) {
		pbft_catch_up(p, &certificate, json_object_get(record, "state"));
		return p->stable >= certificate.slot;
	}
	if (wanted >= p->wanted) {
		p->wanted = wanted;
		return true;
	}
	if (pbft_decode(p, MESSAGE_NEW_VIEW, record, &new_view) && new_view.view > 0) {
		pbft_on_new_view(p, &new_view);
		return p->view >= new_view.view;
	}
	return false;
}

static bool
load(void *arg, json_t *record)
{
	struct pbft *p = arg;

	if (!replay(p, record))
		return false;
	pbft_advance(p);
	return true;
}

void
pbft_load(struct pbft *p)
{
	int64_t earlier_starts = record_log_start(&p->records, p->node, "pbft", load, all_records, p);

	sessions_start(&p->sessions, earlier_starts);
	if (pbft_has_left(p))
		pbft_leave(p, p->wanted); /* makes its view change anew: that is not stored */
}
