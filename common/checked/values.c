/*
 * Remembers what the program has done with each JSON value, since the use that meets a freed one is often innocent. It
 * does not count who owns a reference: only a real use of a freed value is an error.
 */
#include <string.h>

#include "checked_internal.h"

constexpr int EVENTS_MAX = 6;
constexpr int FREE_FRAMES = 10;
constexpr int NESTING_MAX = 4096; /* twice as deep as jansson parses */

struct event {
	const void *where;
	enum event_kind kind;
	unsigned times;
};

struct history {
	struct event events[EVENTS_MAX]; /* in the order in which they first happened */
	int count;
	bool is_body;                  /* of a message that the node has got */
	const char *freed_by;          /* the site of that wrapper, or else ... */
	void *freed_from[FREE_FRAMES]; /* ... the stack, if the program has made the value */
};

/* ---- histories ---------------------------------------------------------------- */

static const struct event *
find_event(const struct history *history, enum event_kind kind)
{
	for (int i = 0; history != NULL && i < history->count; i++)
		if (history->events[i].kind == kind)
			return &history->events[i];
	return NULL;
}

/* Keeps the first event, and if possible those that give up a reference. */
static void
drop_event(struct history *history)
{
	int dropped = 1;

	for (int i = history->count - 1; i > 0; i--)
		if (history->events[i].kind < EVENT_KEPT)
			dropped = i;
	history->count--;
	for (int i = dropped; i < history->count; i++)
		history->events[i] = history->events[i + 1];
}

/* Borrowing and using change nothing, so they count only as the way in which the program first met a value. */
void
checked_history_add(struct block *block, enum event_kind kind, const void *where)
{
	struct history *history;

	if (block == NULL || ((kind == EVENT_BORROWED || kind == EVENT_USED) && block->history != NULL))
		return;
	if (block->history == NULL)
		block->history = checked_own_memory(sizeof(*block->history));
	history = block->history;
	history->is_body |= checked_process.node != NULL && (void *)block->start == checked_process.node->decoded.body;
	for (int i = 0; i < history->count; i++) {
		if (history->events[i].where == where && history->events[i].kind == kind) {
			history->events[i].times++;
			return;
		}
	}
	if (history->count == EVENTS_MAX)
		drop_event(history);
	history->events[history->count++] = (struct event){.where = where, .kind = kind, .times = 1};
}

void
checked_history_end(struct block *block)
{
	struct history *history = block->history;

	if (block->is_freed)
		checked_freed_error(block, EVENT_DECREF);
	if (history == NULL)
		return;
	if (checked_process.call != NULL && history->is_body &&
	    (void *)block->start == checked_process.node->decoded.body)
		checked_freed_error(block, EVENT_DECREF); /* the runtime still has its reference */
	history->freed_by = checked_process.call;
	if (history->freed_by == NULL && history->events[0].kind == EVENT_MADE &&
	    history->events[history->count - 1].kind < EVENT_KEPT)
		checked_frames(history->freed_from, FREE_FRAMES);
}

struct origin
checked_history_origin(const struct block *block)
{
	struct origin origin = {};

	for (int i = 0; block->history != NULL && i < block->history->count; i++) {
		const struct event *event = &block->history->events[i];

		if (event->kind == EVENT_MADE || event->kind == EVENT_INCREF)
			origin = (struct origin){.owned_at = event->where};
		else if (event->kind == EVENT_STORED)
			origin.stored_at = event->where;
		if (i == 0 && block->kind == BLOCK_VALUE && event->kind < EVENT_KEPT)
			origin.met_at = event->where;
	}
	return origin;
}

/* ---- errors ------------------------------------------------------------------- */

static void
tell_history(const struct history *history)
{
	static const char *const words[] = {
	    [EVENT_MADE] = "made it",
	    [EVENT_BORROWED] = "only borrowed it",
	    [EVENT_USED] = "used it",
	    [EVENT_STORED] = "stored it, with a new reference",
	    [EVENT_INCREF] = "added a reference",
	    [EVENT_KEPT] = "took over a reference, until the node ends",
	    [EVENT_HANDED_OVER] = "took over a reference",
	    [EVENT_SENT] = "sent it, and took over a reference",
	    [EVENT_DECREF] = "gave up a reference",
	    [EVENT_SCOPE_ENDED] = "json_auto_t gave up a reference",
	};

	for (const struct event *event = history->events; event < history->events + history->count; event++) {
		void *frame = (void *)(uintptr_t)event->where;
		const char *site = event->kind == EVENT_SCOPE_ENDED ? checked_site_of(&frame, 1) : event->where;

		if (event->times > 1)
			checked_error_at(site, "%s (%u times)", words[event->kind], event->times);
		else
			checked_error_at(site, "%s", words[event->kind]);
	}
	if (history->freed_by != history->events[history->count - 1].where)
		checked_error_at(history->freed_by, "freed it");
	checked_error_at(checked_site_of(history->freed_from, FREE_FRAMES), "a call here freed it");
}

static bool
has_given_up(const struct history *history)
{
	for (int i = 0; history != NULL && i < history->count; i++)
		if (history->events[i].kind >= EVENT_KEPT)
			return true;
	return false;
}

void
checked_freed_error(const struct block *block, enum event_kind use)
{
	const struct history *history = block->history;
	const char *rule = use >= EVENT_DECREF || has_given_up(history)
			       ? "Each reference may be given up only once, and a borrowed one not at all. Sending, "
				 "\"o\" in json_pack() and the functions with _new take one over."
			       : "A borrowed value lasts only as long as the message or the value that contains it. "
				 "json_incref() keeps it longer.";

	if (block->kind == BLOCK_MESSAGE)
		checked_error("a message was used after its handler had returned",
		    "To answer later, keep the request with node_defer(). Keep a value with json_incref(), and copy a "
		    "text such as m->src.");
	else if (block->kind != BLOCK_VALUE)
		checked_error("the text or a key of a JSON value was used after it was freed",
		    "Such a text lasts only as long as its value. To keep it, copy it.");
	else if (has_given_up(history) && history->is_body && find_event(history, EVENT_INCREF) == NULL)
		checked_error("the body of an incoming message was given away",
		    "m->body is borrowed, so send or store a copy: json_copy(m->body).");
	else if (use == EVENT_SENT && find_event(history, EVENT_SENT) != NULL)
		checked_error("this body was sent already",
		    "Sending takes over the reference, and so frees the body. Make a new "
		    "one for each message, or send json_incref(body).");
	else if (use >= EVENT_DECREF)
		checked_error("a reference to a JSON value was given up twice", "%s", rule);
	else
		checked_error("a JSON value was used after it was freed", "%s", rule);
	if (history != NULL)
		tell_history(history);
	checked_error_end();
}

/* ---- uses --------------------------------------------------------------------- */

/* Returns NULL for NULL and for jansson's constants. */
static struct block *
live_block(const json_t *value, enum event_kind use)
{
	struct block *block = checked_block(value);

	if (block == NULL && (value == NULL || value == json_true() || value == json_false() || value == json_null()))
		return NULL;
	if (block != NULL && block->is_freed)
		checked_freed_error(block, use);
	if (block == NULL || (block->kind != BLOCK_JANSSON && block->kind != BLOCK_VALUE) ||
	    block->size < sizeof(*value) || (unsigned)value->type > JSON_REAL) {
		checked_error("a pointer was used as a JSON value, but points to none",
		    "It was never set, has another type, or its value was freed long ago.");
		checked_error_end();
	}
	block->kind = BLOCK_VALUE;
	return block;
}

void
checked_value_use(const json_t *value)
{
	struct block *block = live_block(value, EVENT_USED);

	if (checked_process.call != NULL)
		checked_history_add(block, EVENT_USED, checked_process.call);
}

static void
use_nested(json_t *value, int depth)
{
	const char *key;
	json_t *item;
	size_t i;

	if (live_block(value, EVENT_USED) == NULL)
		return;
	if (depth == NESTING_MAX) {
		checked_error(
		    "a JSON value contains itself, or is nested too deeply", "It has more than %d levels.", depth);
		if (checked_block(value)->history != NULL)
			tell_history(checked_block(value)->history);
		checked_error_end();
	}
	if (json_is_array(value)) {
		json_array_foreach (value, i, item)
			use_nested(item, depth + 1);
	} else if (json_is_object(value)) {
		json_object_foreach (value, key, item)
			use_nested(item, depth + 1);
	}
}

void
checked_value_use_all(const json_t *value)
{
	use_nested((json_t *)(uintptr_t)value, 0);
}

void
checked_value_note(const json_t *value, enum event_kind kind)
{
	checked_history_add(live_block(value, kind), kind, checked_process.call);
}

void
checked_value_lend_text(const json_t *value)
{
	checked_value_use(value);
	checked_history_add(checked_block(json_string_value(value)), EVENT_BORROWED, checked_process.call);
}
