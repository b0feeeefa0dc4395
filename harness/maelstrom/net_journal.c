/* Merges the stripes with a binary heap. */
#include "net_journal.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "fressian.h"

enum { EVENT_ID, EVENT_TIME, EVENT_TYPE, EVENT_MESSAGE };
enum { MESSAGE_ID, MESSAGE_SRC, MESSAGE_DEST, MESSAGE_BODY };
#define FIELDS 4

struct net_stripe {
	const char *name;
	struct fressian reader;
	struct arena arena; /* for the event */
	struct net_event event;
};

/* ---- one stripe -------------------------------------------------------------------------- */

/* Returns the fields of a struct if it has this tag and these types, and otherwise NULL. */
static const struct value *const *
fields_of(const struct value *object, const char *tag, const enum value_type types[FIELDS])
{
	if (object->type != VALUE_TAGGED || strcmp(value_tag(object), tag) != 0 || object->items[0]->count != FIELDS)
		return NULL;
	for (size_t i = 0; i < FIELDS; i++)
		if (object->items[0]->items[i]->type != types[i])
			return NULL;
	return object->items[0]->items;
}

/* Replaces an event by the next one of its stripe. Returns false if the object cannot be that. */
static bool
take_event(struct net_event *event, const struct value *object)
{
	static const enum value_type of_event[] = {VALUE_INT, VALUE_INT, VALUE_STRING, VALUE_TAGGED},
				     of_message[] = {VALUE_INT, VALUE_STRING, VALUE_STRING, VALUE_MAP};
	const struct value *const *fields = fields_of(object, "ev", of_event);
	const struct value *const *message =
	    fields != NULL ? fields_of(fields[EVENT_MESSAGE], "msg", of_message) : NULL;

	if (message == NULL || fields[EVENT_ID]->integer <= event->id || fields[EVENT_TIME]->integer < event->time ||
	    fields[EVENT_TIME]->integer > NET_JOURNAL_TIME_MAX)
		return false;
	*event = (struct net_event){
	    .id = fields[EVENT_ID]->integer,
	    .time = fields[EVENT_TIME]->integer,
	    .is_send = value_is_string(fields[EVENT_TYPE], "send"),
	    .stripe = event->stripe,
	    .message_id = message[MESSAGE_ID]->integer,
	    .src = message[MESSAGE_SRC],
	    .dest = message[MESSAGE_DEST],
	    .body = message[MESSAGE_BODY],
	};
	return event->is_send || value_is_string(fields[EVENT_TYPE], "recv");
}

/* Always returns false. */
static bool
give_up(struct net_journal *journal, const struct net_stripe *stripe, const char *why)
{
	if (journal->damage == NULL)
		journal->damage = arena_printf(&journal->arena, "%s: %s", stripe->name, why);
	return false;
}

/* Returns whether the stripe has another event. Maelstrom makes a stripe only when it has an event for it. */
static bool
advance(struct net_journal *journal, struct net_stripe *stripe)
{
	const struct value *object;

	arena_clear(&stripe->arena);
	if ((object = fressian_read(&stripe->reader, &stripe->arena)) != NULL)
		return take_event(&stripe->event, object) || give_up(journal, stripe, "an event is malformed");
	if (stripe->reader.error != NULL)
		return give_up(journal, stripe, stripe->reader.error);
	return stripe->event.id < 0 && give_up(journal, stripe, "it is empty");
}

static void
open_stripe(struct net_journal *journal, const char *folder, const char *name)
{
	const char *path = arena_printf(&journal->arena, "%s/%s", folder, name);
	struct net_stripe *stripe = &journal->stripes[journal->stripe_count];
	struct stat status;

	stripe->name = path + strlen(folder) + 1;
	stripe->event = (struct net_event){.id = -1, .time = -NET_JOURNAL_TIME_MAX, .stripe = journal->stripe_count++};
	if (stat(path, &status) == 0 && !S_ISREG(status.st_mode))
		give_up(journal, stripe, "it is not a regular file");
	else if ((stripe->reader.file = fopen(path, "re")) == NULL)
		give_up(journal, stripe, strerror(errno));
	else if (advance(journal, stripe))
		journal->heap[journal->heap_count++] = stripe;
}

/* ---- all stripes ------------------------------------------------------------------------- */

static void
sift_down(struct net_journal *journal, size_t parent)
{
	struct net_stripe **heap = journal->heap, *sinking = heap[parent];

	for (size_t child; (child = 2 * parent + 1) < journal->heap_count; parent = child) {
		if (child + 1 < journal->heap_count && heap[child + 1]->event.id < heap[child]->event.id)
			child++;
		if (sinking->event.id <= heap[child]->event.id)
			break;
		heap[parent] = heap[child];
	}
	heap[parent] = sinking;
}

static int
is_stripe(const struct dirent *entry)
{
	return strcmp(entry->d_name + strspn(entry->d_name, "0123456789"), ".fressian") == 0;
}

bool
net_journal_open(struct net_journal *journal, const char *run)
{
	struct dirent **entries;
	const char *folder;
	int count;

	*journal = (struct net_journal){.last_id = -1};
	folder = arena_printf(&journal->arena, "%s/" NET_JOURNAL, run);
	if ((count = scandir(folder, &entries, is_stripe, alphasort)) == -1)
		return false;
	journal->stripes = arena_zero(&journal->arena, (size_t)count * sizeof(struct net_stripe));
	journal->heap = arena_zero(&journal->arena, (size_t)count * sizeof(struct net_stripe *));
	for (int i = 0; i < count; i++) {
		open_stripe(journal, folder, entries[i]->d_name);
		free(entries[i]);
	}
	free(entries);
	for (size_t i = journal->heap_count; i-- > 0;)
		sift_down(journal, i);
	return count > 0;
}

const struct net_event *
net_journal_next(struct net_journal *journal)
{
	const struct net_event *event;

	if (journal->last_id >= 0 && journal->heap_count > 0) {
		if (!advance(journal, journal->heap[0]))
			journal->heap[0] = journal->heap[--journal->heap_count];
		sift_down(journal, 0);
	}
	if (journal->heap_count == 0)
		return NULL;
	event = &journal->heap[0]->event;
	if (event->id - 1 != journal->last_id && journal->damage == NULL)
		journal->damage = arena_printf(&journal->arena, "event %" PRId64 " is %s",
		    event->id == journal->last_id ? event->id : journal->last_id + 1,
		    event->id == journal->last_id ? "there twice" : "missing");
	journal->last_id = event->id;
	return event;
}

void
net_journal_close(struct net_journal *journal)
{
	for (size_t i = 0; i < journal->stripe_count; i++) {
		struct net_stripe *stripe = &journal->stripes[i];

		if (stripe->reader.file != NULL)
			fclose(stripe->reader.file);
		fressian_free(&stripe->reader);
		arena_free(&stripe->arena);
	}
	arena_free(&journal->arena);
	*journal = (struct net_journal){0};
}
