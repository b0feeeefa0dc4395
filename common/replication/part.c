/* A part is a stretch of a log in one message. The sender leaves out the entries that are no news to the receiver. */
#include <sys/param.h>

#include "replication_internal.h"

constexpr int ENTRY_OVERHEAD = 32;   /* bytes that travel beside an entry, at most about */
constexpr int FEW_ENTRIES_MAX = 256; /* a question looks no farther into the log, so that its cost is constant */

/* ---- sending ------------------------------------------------------------------------ */

static bool
is_wanted(struct node *n, const struct entry *e, int peer)
{
	const struct replication_program *p = replication_of(n)->program;
	json_auto_t *json = p->wait != NULL ? entry_log_value(e) : NULL;

	return json == NULL || p->wait(n, json, peer) != REPLICATION_NEVER;
}

/* A peer is not told what came from it, unless it may have forgotten that. Nor is it told what it says it has. */
static bool
is_news(struct node *n, const struct entry *e, int peer)
{
	if (e->json == NULL || (e->source == peer && e->place >= link_of(n, peer)->base))
		return false;
	return !prefixes_peer_has(n, e) && is_wanted(n, e, peer);
}

int64_t
part_first_news(struct node *n, int peer, int64_t from)
{
	const struct entry_log *log = replication_of(n)->log;

	for (size_t i = entry_log_find(log, from); i < log->count; i++)
		if (is_news(n, &log->entries[i], peer))
			return log->entries[i].place;
	return log->end;
}

bool
part_is_much(struct node *n, int peer, int64_t from)
{
	const struct entry_log *log = replication_of(n)->log;
	size_t bytes = 0, most = node_limit(n, "replication probe bytes", REPLICATION_PROBE_BYTES, 16);
	size_t first = entry_log_find(log, from);

	if (log->count - first > FEW_ENTRIES_MAX || forget_needs_summary(log, from))
		return true;
	for (size_t i = first; i < log->count && bytes <= most; i++)
		if (is_news(n, &log->entries[i], peer))
			bytes += log->entries[i].bytes;
	return bytes > most;
}

/*
 * Entries with keys are told together, however many they are: one that was stored together with others may have been
 * replaced by a later one.
 */
struct part
part_collect(struct node *n, int peer, const struct entry_log *log, int64_t from, size_t most, json_t *body)
{
	json_auto_t *places = json_array(), *entries = json_array();
	json_auto_t *within = prefixes_are_told(n, peer) ? json_array() : NULL;
	struct part part = {.to = log->end, .bytes = 0};
	struct prefix last = {.log = 0};

	for (size_t i = entry_log_find(log, from); i < log->count; i++) {
		const struct entry *e = &log->entries[i];

		if (!is_news(n, e, peer))
			continue;
		if (part.bytes > 0 && part.bytes + e->bytes > most && log->key == 0) {
			part.to = e->place;
			break;
		}
		part.bytes += e->bytes + ENTRY_OVERHEAD;
		json_array_append_new(places, json_integer(e->place));
		json_array_append_new(entries, entry_log_value(e));
		if (within != NULL)
			prefixes_pack_entry(n, e, within, &last);
	}
	json_object_set_nocheck(body, "places", places);
	json_object_set_nocheck(body, "entries", entries);
	if (within != NULL)
		json_object_set_nocheck(body, "within", within);
	return part;
}

size_t
part_grow(size_t bytes)
{
	return MIN(2 * bytes, REPLICATION_PART_BYTES_MAX);
}

/* ---- receiving ---------------------------------------------------------------------- */

static void
take_entries(struct node *n, int writer, int64_t to, json_t *body)
{
	struct replication_link *link = link_of(n, writer);
	json_t *entries = json_object_get(body, "entries"), *number;
	const json_t *within = prefixes_are_told(n, writer) ? json_object_get(body, "within") : NULL;
	struct prefix prefix = {.log = 0};
	int64_t from = link->received;
	size_t i;

	if (empty_start_forbids_appends(n) && json_object_get(body, "summary") != NULL)
		return; /* we could not adopt it, so the part must come again */
	json_array_foreach (json_object_get(body, "places"), i, number) {
		struct replication_entry entry = {
		    .json = json_array_get(entries, i), .writer = writer, .place = json_integer_value(number)};

		prefix = prefixes_unpack_entry(n, &entry, json_array_get(within, i), prefix);
		if (json_is_integer(number) && entry.place >= from && entry.place < to)
			replication_take(n, &entry, prefix);
	}
	link->received = MAX(link->received, to);
	prefixes_merge(n, writer, body);
	forget_take_summary(n, writer, to, body);
}

void
part_take(struct node *n, int writer, int64_t to, json_t *body)
{
	struct replication_link *link = link_of(n, writer);
	struct log_message early;

	take_entries(n, writer, to, body);
	while ((body = reorder_take(&link->early, link->received)) != NULL) {
		if (log_message_unpack(body, &early))
			take_entries(n, writer, early.to, body);
		json_decref(body);
	}
}
