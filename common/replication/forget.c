/*
 * Logs that forget (struct replication_forgetting). A program with `copies` keeps its state beside the logs, and its
 * nodes never lose their memory. So a log needs an entry only until the last peer has it.
 *
 * While all peers answer, that takes a moment: the writer drops what all have acknowledged, and tells the others to
 * drop it from their copies. A lost peer keeps entries in the logs. Each of them is then reviewed: it is dropped if
 * that peer does not need it, and otherwise kept in its smallest form. Each review also looks at a few older entries,
 * because they may be outdated by now. So the work per entry is constant, and an idle node does none.
 *
 * The entry that has outdated another one may stand in a later part or in another log, and its holders may die before
 * they have told it. So a part that lacks outdated entries carries a summary, for which its receiver takes over the
 * responsibility.
 *
 *	"all"		all nodes have the sender's log before this place
 *	"summary"	what the program's summarise() has returned
 */
#include <sys/param.h>

#include "replication_internal.h"

constexpr int RECENT_MAX = 4096;    /* entries that wait for their acknowledgement as they are */
constexpr int URGENT_PLACES = 1024; /* so many are acknowledged at once, so that their writer can drop them */
constexpr int OLDER_REVIEWS = 3;    /* per new entry */
/* A larger entry stays a JSON value, which shares its members with the program's state. */
constexpr int TEXT_BYTES_MAX = 400;

static const struct replication_forgetting *
forgetting_of(struct node *n)
{
	const struct replication_program *p = replication_of(n)->program;

	return p->copies ? p->forgetting : NULL;
}

static size_t
recent_limit(const struct node *n)
{
	return node_limit(n, "replication recent", RECENT_MAX, 2);
}

/* ---- reviews ------------------------------------------------------------------------ */

/* Only the writer knows which peers have an entry. */
static bool
is_needed(struct node *n, const struct entry *e, json_t *json)
{
	const struct replication_program *p = replication_of(n)->program;

	for (int peer = 0; peer < node_count(n); peer++) {
		if (peer == node_index(n) || peer == e->source)
			continue;
		if (e->source == node_index(n) && link_of(n, peer)->acked > e->place)
			continue;
		if (p->wait == NULL || p->wait(n, json, peer) != REPLICATION_NEVER)
			return true;
	}
	return false;
}

static void
review(struct node *n, struct entry_log *log, struct entry *e)
{
	json_auto_t *json = e->json != NULL ? entry_log_value(e) : NULL;

	if (json == NULL)
		return;
	if (!is_needed(n, e, json)) {
		entry_log_drop(log, e);
	} else if (forgetting_of(n)->is_outdated(n, json)) {
		log->outdated_end = MAX(log->outdated_end, e->place + 1);
		entry_log_drop(log, e);
	} else if (e->bytes <= TEXT_BYTES_MAX) {
		entry_log_make_text(e);
	}
}

/* Reviews the next few of the entries that were reviewed before. After the last one it begins again. */
static void
review_older(struct node *n, struct entry_log *log)
{
	size_t i = entry_log_find(log, MAX(log->revisited, log->start));

	for (int done = 0; done < OLDER_REVIEWS; done++, i++) {
		if (i == log->count || log->entries[i].place >= log->reviewed) {
			log->revisited = log->start;
			return;
		}
		review(n, log, &log->entries[i]);
		log->revisited = log->entries[i].place + 1;
	}
}

/* Reviews the entries before a place that have not been reviewed yet. */
static void
review_before(struct node *n, struct entry_log *log, int64_t end)
{
	for (size_t i = entry_log_find(log, MAX(log->reviewed, log->start)); i < log->count; i++) {
		if (log->entries[i].place >= end)
			break;
		review(n, log, &log->entries[i]);
		log->reviewed = log->entries[i].place + 1;
		if (log->count - log->replaced > recent_limit(n))
			review_older(n, log);
	}
}

void
forget_own(struct node *n)
{
	struct entry_log *log = replication_of(n)->log;
	int64_t everywhere = log->end; /* all peers have our log before this place ... */
	int64_t settled = INT64_MAX;   /* ... and all that are not lost, before this one */

	if (forgetting_of(n) == NULL)
		return;
	for (int peer = 0; peer < node_count(n); peer++) {
		const struct replication_link *link = replication_of(n)->links[peer];

		if (peer == node_index(n))
			continue;
		everywhere = MIN(everywhere, link != NULL ? link->acked : 0);
		if (link != NULL && !link_is_lost(link))
			settled = MIN(settled, link->acked);
	}
	entry_log_drop_before(log, everywhere);
	review_before(n, log, MAX(settled, log->end - (int64_t)recent_limit(n)));
}

bool
forget_keeps_copy(struct node *n, struct entry_log *copy, const struct replication_entry *entry)
{
	if (forgetting_of(n) == NULL)
		return false;
	entry_log_append(copy, entry->json, entry->writer);
	review_before(n, copy, copy->end);
	return true;
}

/* ---- in messages -------------------------------------------------------------------- */

void
forget_add_everywhere(struct node *n, json_t *body)
{
	if (forgetting_of(n) != NULL && node_count(n) > 2) /* two nodes keep no copies */
		json_object_set_new_nocheck(body, "all", json_integer(replication_of(n)->log->start));
}

void
forget_take_everywhere(struct node *n, int peer, const json_t *body)
{
	struct entry_log *copy = link_of(n, peer)->copy;

	if (forgetting_of(n) != NULL && copy != NULL)
		entry_log_drop_before(copy, json_integer_value(json_object_get(body, "all")));
}

bool
forget_is_urgent(struct node *n, const struct log_message *m)
{
	return forgetting_of(n) != NULL && m->to - m->acked >= URGENT_PLACES;
}

void
forget_add_summary(struct node *n, const struct entry_log *log, int64_t from, json_t *body)
{
	if (forget_needs_summary(log, from))
		json_object_set_new(body, "summary", forgetting_of(n)->summarise(n));
}

void
forget_assume_gaps(struct node *n, int writer, int64_t end)
{
	struct entry_log *copy = forgetting_of(n) != NULL ? relay_copy_of(n, writer) : NULL;

	if (copy == NULL)
		return;
	copy->end = MAX(copy->end, end);
	copy->outdated_end = MAX(copy->outdated_end, end);
}

void
forget_take_summary(struct node *n, int writer, int64_t to, const json_t *body)
{
	json_t *summary = forgetting_of(n) != NULL ? json_object_get(body, "summary") : NULL;

	if (summary == NULL)
		return;
	forget_assume_gaps(n, writer, to);
	forgetting_of(n)->adopt(n, summary);
}
