/* The reference of the lab or-set. In the log of spread.h an add is [element, tag], and its removal is the tag alone.
 */
#include "../spread.h"

#define BATCH 5

enum { BUG_SENDS_ONCE = 2, BUG_NO_DISK = 3, BUG_COUNTS_ANEW = 5, BUG_ALL_AT_ONCE = 6 };

struct basket {
	struct spread spread;
	json_int_t count; /* above those of all earlier tags of this node */
};

/* Returns the element of an add that was not removed, or NULL. */
static json_t *
element_at(const struct json_set *log, size_t i)
{
	json_t *entry = json_set_item(log, i);

	return json_is_array(entry) && !json_set_has(log, json_array_get(entry, 1)) ? json_array_get(entry, 0) : NULL;
}

static void
handle_add(struct node *n, const struct message *m)
{
	struct basket *b = node_state(n);
	json_auto_t *add =
	    json_pack("[O?, I]", json_object_get(m->body, "element"), b->count++ * node_count(n) + node_index(n));

	spread_add(n, add);
	node_reply_type(n, m, "add_ok");
}

static void
handle_remove(struct node *n, const struct message *m)
{
	struct spread *s = node_state(n);

	for (size_t i = 0; i < json_set_size(&s->log); i++)
		if (json_equal(element_at(&s->log, i), json_object_get(m->body, "element")))
			spread_add(n, json_array_get(json_set_item(&s->log, i), 1));
	node_reply_type(n, m, "remove_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	struct spread *s = node_state(n);
	struct json_set elements;

	json_set_init(&elements);
	for (size_t i = 0; i < json_set_size(&s->log); i++)
		if (element_at(&s->log, i) != NULL)
			json_set_add(&elements, element_at(&s->log, i));
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "read_ok", "value", elements.items));
	json_set_free(&elements);
}

static void
start(struct node *n)
{
	struct basket *b = node_state(n);

	b->spread.patience = bug(n, BUG_SENDS_ONCE) ? 1 : 0;
	b->spread.diskless = bug(n, BUG_NO_DISK);
	spread_start(n, bug(n, BUG_ALL_AT_ONCE) ? SIZE_MAX : BATCH);
	b->count = bug(n, BUG_COUNTS_ANEW) ? 0 : (json_int_t)json_set_size(&b->spread.log);
}

static const struct route routes[] = {
    {"add", handle_add}, {"remove", handle_remove}, {"read", handle_read}, {"news", spread_handle}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct basket), .start = start, .stop = spread_stop};
