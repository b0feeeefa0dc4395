/*
 * How two spokes find out what they both have. They first talk when the hub is gone, so neither has acknowledged
 * anything of the other's log. Yet they have nearly the same entries, from the hub.
 *
 * Logs arrive in order and without gaps, so a prefix of a log stands for all entries in it. A spoke therefore notes for
 * each entry one prefix that contains it:
 *
 *	an entry that the hub has told us		the hub's log up to that entry
 *	any entry that the hub has acknowledged		the hub's log up to its end at that time
 *	an entry that another spoke has told us		the prefix that this spoke had noted
 *	our own entry, until the hub has it		our log up to that entry
 *
 * A spoke says which prefixes it has, and the answer leaves out all entries within them. This is a version vector
 * (Parker et al., Detection of Mutual Inconsistency in Distributed Systems, TSE 1983), with an element for the hub and
 * one for each node that has told its own entries to other spokes. Messages to and from the hub carry none of it.
 *
 *	"has"		[[log, end], ...]: the sender's prefixes, sorted. A log is named by its writer's incarnation
 *	"within"	[[log, end], ...]: a prefix for each of the "entries"; only its end if the log is as before
 */
#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "replication_internal.h"

struct prefixes {
	struct prefix *ours; /* the longest prefix that we have of each log, sorted by log */
	size_t count, capacity;
	int64_t hub_log;   /* the hub's incarnation; 0: unknown */
	int64_t hub_acked; /* our entries before this place have a prefix of that log */
	int64_t hub_end;   /* the end of that log when the hub had acknowledged them */
};

struct prefixes *
prefixes_new(void)
{
	return memory_zero(sizeof(struct prefixes));
}

void
prefixes_free(struct prefixes *p)
{
	free(p->ours);
	free(p);
}

/* A prefix stands for its entries only if every node passes on every entry. */
static bool
is_spoke(struct node *n)
{
	const struct replication *r = replication_of(n);

	return r->hub != -1 && r->hub != node_index(n) && r->program->wait == NULL && !r->program->copies;
}

bool
prefixes_are_told(struct node *n, int peer)
{
	return is_spoke(n) && peer != replication_of(n)->hub;
}

/* Returns the prefixes of the message that we are answering, or NULL. */
static const json_t *
theirs(struct node *n)
{
	const struct log_message *m = replication_of(n)->answering;

	return m != NULL ? m->has : NULL;
}

static json_t *
prefix_pack(struct prefix prefix)
{
	return json_pack("[I, I]", (json_int_t)prefix.log, (json_int_t)prefix.end);
}

/* Returns a prefix with the log 0 if `json` is none. */
static struct prefix
prefix_unpack(const json_t *json)
{
	struct prefix prefix = {
	    .log = json_integer_value(json_array_get(json, 0)), .end = json_integer_value(json_array_get(json, 1))};

	return prefix.log > 0 && prefix.end > 0 ? prefix : (struct prefix){.log = 0};
}

/* ---- what we have ------------------------------------------------------------------- */

/* Returns the index at which a log's prefix stands, or belongs. */
static size_t
find_ours(const struct prefixes *p, int64_t log)
{
	size_t from = 0, to = p->count;

	while (from < to) {
		size_t middle = from + (to - from) / 2;

		if (p->ours[middle].log < log)
			from = middle + 1;
		else
			to = middle;
	}
	return from;
}

/* Notes that we have a prefix. */
static void
extend(struct prefixes *p, struct prefix prefix)
{
	size_t i = find_ours(p, prefix.log);

	if (prefix.log == 0 || prefix.end == 0)
		return;
	if (i < p->count && p->ours[i].log == prefix.log) {
		p->ours[i].end = MAX(p->ours[i].end, prefix.end);
		return;
	}
	ARRAY_GROW(p->ours, p->count, p->capacity);
	memmove(&p->ours[i + 1], &p->ours[i], (p->count - i) * sizeof(*p->ours));
	p->ours[i] = prefix;
	p->count++;
}

/* A part without an "end" has brought us all that its sender has, so we have the sender's prefixes, too. */
void
prefixes_merge(struct node *n, int writer, json_t *body)
{
	const struct replication *r = replication_of(n);
	const struct replication_link *link = link_of(n, writer);
	json_t *prefix;
	size_t i;

	if (!is_spoke(n))
		return;
	if (writer == r->hub)
		extend(r->prefixes, (struct prefix){.log = link->incarnation, .end = link->received});
	else if (json_object_get(body, "end") == NULL)
		json_array_foreach (json_object_get(body, "has"), i, prefix)
			extend(r->prefixes, prefix_unpack(prefix));
}

void
prefixes_add(struct node *n, int peer, json_t *body)
{
	const struct replication *r = replication_of(n);
	json_t *has;

	/* If neither log has grown since the last exchange, there is nothing to leave out. */
	if (!prefixes_are_told(n, peer) || (link_of(n, peer)->acked == r->log->end && theirs(n) == NULL))
		return;
	has = json_array();
	for (size_t i = 0; i < r->prefixes->count; i++)
		json_array_append_new(has, prefix_pack(r->prefixes->ours[i]));
	json_object_set_new(body, "has", has);
}

/* ---- the prefix of an entry --------------------------------------------------------- */

/* The hub had our log before `acked` when its own log was `hub`. */
static void
place_in_hub(struct node *n, int64_t acked, struct prefix hub)
{
	const struct entry_log *log = replication_of(n)->log;
	struct prefixes *p = replication_of(n)->prefixes;

	if (hub.log != p->hub_log) {
		p->hub_log = hub.log;
		p->hub_acked = 0;
	}
	if (acked <= p->hub_acked)
		return;
	for (size_t i = entry_log_find(log, p->hub_acked); i < log->count && log->entries[i].place < acked; i++)
		if (log->entries[i].within.log != hub.log)
			log->entries[i].within = hub;
	p->hub_acked = acked;
	p->hub_end = hub.end;
}

void
prefixes_note_hub(struct node *n, int peer, const struct log_message *m)
{
	if (is_spoke(n) && peer == replication_of(n)->hub && m->end > 0)
		place_in_hub(n, m->received, (struct prefix){.log = m->incarnation, .end = m->end});
}

static struct prefix
prefix_of(struct node *n, const struct entry *e)
{
	return e->within.log != 0 ? e->within : (struct prefix){.log = replication_incarnation(n), .end = e->place + 1};
}

void
prefixes_pack_entry(struct node *n, const struct entry *e, json_t *within, struct prefix *last)
{
	const struct replication *r = replication_of(n);
	struct prefix prefix = prefix_of(n, e);

	if (prefix.log == replication_incarnation(n)) /* from now on others need to know who has our log */
		extend(r->prefixes, prefix);
	json_array_append_new(within, prefix.log == last->log ? json_integer(prefix.end) : prefix_pack(prefix));
	*last = prefix;
}

struct prefix
prefixes_unpack_entry(struct node *n, const struct replication_entry *entry, const json_t *element, struct prefix last)
{
	if (!is_spoke(n))
		return (struct prefix){.log = 0};
	if (entry->writer == replication_of(n)->hub)
		return (struct prefix){.log = link_of(n, entry->writer)->incarnation, .end = entry->place + 1};
	if (json_integer_value(element) > 0)
		return (struct prefix){.log = last.log, .end = json_integer_value(element)};
	return prefix_unpack(element);
}

/* ---- what the peer has -------------------------------------------------------------- */

bool
prefixes_peer_has(struct node *n, const struct entry *e)
{
	const json_t *has = theirs(n);
	size_t from = 0, to = has != NULL ? json_array_size(has) : 0;

	while (from < to) {
		size_t middle = from + (to - from) / 2;
		struct prefix needed = prefix_of(n, e), had = prefix_unpack(json_array_get(has, middle));

		if (had.log == needed.log)
			return had.end >= needed.end;
		if (had.log < needed.log)
			from = middle + 1;
		else
			to = middle;
	}
	return false;
}

/* ---- on disk ------------------------------------------------------------------------ */

void
prefixes_store(struct node *n, int peer, json_t *record)
{
	const struct replication *r = replication_of(n);
	const struct replication_link *link = link_of(n, peer);

	if (is_spoke(n) && peer == r->hub && r->prefixes->hub_log == link->incarnation &&
	    r->prefixes->hub_acked == link->acked)
		json_object_set_new(record, "hub",
		    json_pack(
			"{s:I, s:I}", "end", (json_int_t)r->prefixes->hub_end, "received", (json_int_t)link->received));
}

bool
prefixes_load(struct node *n, int64_t incarnation, int64_t acked, json_t *hub)
{
	json_int_t end, received;

	if (json_unpack(hub, "{s:I, s:I!}", "end", &end, "received", &received) == -1 || end <= 0 || received < 0)
		return false;
	place_in_hub(n, acked, (struct prefix){.log = incarnation, .end = end});
	extend(replication_of(n)->prefixes, (struct prefix){.log = incarnation, .end = received});
	return true;
}
