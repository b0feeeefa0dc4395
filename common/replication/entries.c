/* What a node learns: applied once, stored before anybody hears of it, and kept in the log for its peers. */
#include <stdlib.h>

#include "capacity.h"
#include "encode.h"
#include "memory.h"
#include "replication_internal.h"

/* ---- learning ----------------------------------------------------------------- */

static enum replication_outcome
apply(struct node *n, const struct replication_entry *entry)
{
	struct replication *r = replication_of(n);
	bool outer = !r->applying;
	enum replication_outcome outcome;

	r->applying = true;
	outcome = r->program->apply(n, entry);
	r->applying = !outer;
	return outcome;
}

void
replication_take(struct node *n, const struct replication_entry *entry, struct prefix within)
{
	struct replication *r = replication_of(n);
	enum replication_outcome outcome = apply(n, entry);
	bool is_copy = r->program->copies && entry->writer != node_index(n);

	/* A copy also has the entries that change nothing here, because another node may need them. */
	if (outcome == REPLICATION_INVALID || (outcome == REPLICATION_KNOWN && !is_copy))
		return;
	if (node_is_durable(n))
		json_array_append_new(
		    r->unwritten, r->program->copies ? replication_copy(n, entry) : json_incref(entry->json));
	if (is_copy) {
		relay_keep(n, entry);
		return;
	}
	entry_log_append(r->log, entry->json, entry->writer);
	r->log->entries[r->log->count - 1].within = within;
	schedule_entry(n, entry->json);
	r->fruitless = 0;
}

void
replication_write(struct node *n)
{
	struct replication *r = replication_of(n);
	json_t *record = r->unwritten;

	if (json_array_size(record) == 0)
		return;
	r->unwritten = json_array();
	durable_append(&r->durable, n, record);
}

void
replication_progress(struct node *n)
{
	const struct replication_program *p = replication_of(n)->program;

	replication_count(n);
	forget_own(n);
	if (p->progress != NULL)
		p->progress(n);
}

void
replication_append(struct node *n, json_t *entries)
{
	const struct replication *r = replication_of(n);
	json_t *json;
	size_t i;

	memory_made(entries);
	json_array_foreach (entries, i, json) {
		struct replication_entry entry = {.json = json, .writer = node_index(n), .place = r->log->end};

		replication_take(n, &entry, (struct prefix){.log = 0});
	}
	json_decref(entries);
	if (r->applying)
		return; /* the rest is done after the entry that led to these */
	replication_write(n);
	replication_progress(n);
	schedule_all(n);
}

json_t *
replication_try(struct node *n, json_t *entries)
{
	const struct replication *r = replication_of(n);
	size_t limit = node_state_limit(n, CAPACITY_MESSAGE_BYTES), added = 0, replaced = 0, i;
	json_t *entry;

	if (r->program->copies)
		limit /= (size_t)node_count(n);
	json_array_foreach (entries, i, entry) {
		const struct entry *old = r->log->key > 0 ? entry_log_newest(r->log, entry) : NULL;

		added += encode_length(entry) + 1;
		replaced += old != NULL ? old->bytes + 1 : 0;
	}
	if (added > replaced && r->log->bytes + (added - replaced) > limit) {
		json_decref(entries);
		return capacity_refusal(limit);
	}
	replication_append(n, entries);
	return NULL;
}

bool
replication_admit(struct node *n, const struct message *m, json_t *entries)
{
	json_t *refusal = replication_try(n, entries);

	if (refusal != NULL)
		node_reply(n, m, refusal);
	return refusal == NULL;
}

void
replication_store(struct node *n, json_t *record)
{
	durable_append(&replication_of(n)->durable, n, record);
}

json_t *
replication_newest(struct node *n, json_t *entry)
{
	const struct entry *newest = entry_log_newest(replication_of(n)->log, entry);

	return newest != NULL ? newest->json : NULL;
}

int64_t
replication_incarnation(struct node *n)
{
	return replication_of(n)->durable.incarnation;
}

/* ---- what is stored -------------------------------------------------------------- */

/*
 * An entry gets the place that it had when it was learned, or a later one. So a peer that had acknowledged all before
 * some place still has all before it.
 */
static bool
load_entry(struct node *n, json_t *json)
{
	struct replication *r = replication_of(n);
	struct replication_entry entry = {.json = json, .writer = node_index(n), .place = r->log->end};
	enum replication_outcome outcome = r->program->apply(n, &entry);

	if (outcome != REPLICATION_NEW)
		r->log->end++;
	else if (r->program->key == 0 && r->program->wait == NULL) /* only a peer that lacks it needs it */
		entry_log_append_text(r->log, json, node_index(n));
	else
		entry_log_append(r->log, json, node_index(n));
	return outcome != REPLICATION_INVALID;
}

static bool
load_entries(struct node *n, json_t *entries)
{
	json_t *entry;
	size_t i;

	json_array_foreach (entries, i, entry)
		if (!load_entry(n, entry))
			return false;
	return json_is_array(entries);
}

void
replication_store_acked(struct node *n, int peer, bool is_idle)
{
	struct replication_link *link = link_of(n, peer);
	size_t unstored = (size_t)(link->acked - link->stored);
	json_t *record;

	if (replication_of(n)->program->copies || !node_is_durable(n) || unstored == 0)
		return;
	if (!is_idle && unstored < node_limit(n, "replication unstored", REPLICATION_UNSTORED_MAX, 1))
		return;
	link->stored = link->acked;
	record = json_pack("{s:s, s:I, s:I}", "peer", node_peer(n, peer), "incarnation", (json_int_t)link->incarnation,
	    "acked", (json_int_t)link->acked);
	prefixes_store(n, peer, record);
	replication_store(n, record);
}

/* The link stays new, because the peer may be in another incarnation by now. */
static bool
load_acked(struct node *n, json_t *record)
{
	json_int_t incarnation, acked;
	struct replication_link *link;
	json_t *hub = NULL;
	const char *id;
	int peer;

	if (json_unpack(record, "{s:s, s:I, s:I, s?o!}", "peer", &id, "incarnation", &incarnation, "acked", &acked,
		"hub", &hub) == -1 ||
	    incarnation <= 0 || acked < 0 || acked > replication_of(n)->log->end)
		return false;
	peer = node_find(n, id);
	if (peer == -1 || peer == node_index(n)) /* with --adopt-data */
		return true;
	link = link_of(n, peer);
	link->incarnation = incarnation;
	link->acked = link->sent = link->next = link->stored = acked;
	return hub == NULL || prefixes_load(n, incarnation, acked, hub);
}

/* Loads a record: an array of entries, {"place": of the first entry that follows}, or what a peer has acknowledged. */
static bool
load(struct node *n, json_t *record)
{
	struct replication *r = replication_of(n);
	json_t *converted;
	json_int_t place;
	bool valid;

	if (json_is_object(record) && load_acked(n, record))
		return true;
	if (json_is_object(record) && json_unpack(record, "{s:I!}", "place", &place) == 0 && place >= r->log->end) {
		r->log->end = place;
		return true;
	}
	converted = r->program->load != NULL ? r->program->load(n, record) : NULL;
	valid = load_entries(n, converted != NULL ? converted : record);
	json_decref(converted);
	return valid;
}

/* Makes records of all that is in the log: without gaps, and up to the same end. */
static json_t *
records(struct node *n)
{
	const struct entry_log *log = replication_of(n)->log;
	json_t *entries = json_array();

	for (size_t i = 0; i < log->count; i++)
		if (log->entries[i].json != NULL)
			json_array_append(entries, log->entries[i].json);
	return json_pack("[{s:I}, o]", "place", (json_int_t)log->end - (json_int_t)json_array_size(entries), entries);
}

/* ---- beginning and end -------------------------------------------------------------- */

void
replication_start(struct node *n, const struct replication_program *program)
{
	struct replication *r = replication_of(n);

	r->program = program;
	r->log = entry_log_new(program->key, node_limit(n, "replaced entries", ENTRY_LOG_REPLACED_MIN, 1));
	r->unwritten = json_array();
	r->prefixes = prefixes_new();
	r->hub = -1;
	r->asked = node_index(n);
	r->next_beat = node_now_ms(n);
	STAILQ_INIT(&r->held);
	r->links = memory_zero((size_t)node_count(n) * sizeof(struct replication_link *));
	for (int i = 0; i < node_count(n); i++)
		replication_link(n, i, true);
	if (program->copies)
		replication_load_copies(n);
	else
		durable_recover(&r->durable, n, load, program->key > 0 ? records : NULL);
	empty_start_begin(n);
	schedule_all(n);
}

void
replication_stop(struct node *n)
{
	struct replication *r = replication_of(n);

	for (int i = 0; i < node_count(n); i++)
		link_free(r->links[i]);
	free(r->links);
	empty_start_free(n);
	prefixes_free(r->prefixes);
	entry_log_free(r->log);
	json_decref(r->unwritten);
}
