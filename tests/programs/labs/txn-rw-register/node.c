/*
 * The reference of the lab txn-rw-register. Each write is an entry in the log of spread.h: [stamp, writes of its
 * transaction, key, value]. A transaction takes effect when the log has all its writes, and the greatest stamp wins.
 */
#include "../spread.h"

#define BATCH 5 /* writes in a message: they fit into the 160 bytes of the last stage */

enum { BUG_ALONE = 2, BUG_SENDS_ONCE = 3, BUG_WRITE_BY_WRITE = 5, BUG_NO_DISK = 6, BUG_ALL_AT_ONCE = 8 };
enum { STAMP, WRITES, KEY, VALUE };

struct store {
	struct spread spread;
	size_t seen;       /* entries of the log */
	json_int_t newest; /* stamp among them */
	json_t *partial;   /* by stamp: the entries of a transaction that is not complete */
	json_t *winners;   /* by key: the entry with its value */
};

static struct key
name_of(json_int_t number)
{
	struct key name;

	snprintf(name.text, sizeof(name.text), "%" JSON_INTEGER_FORMAT, number);
	return name;
}

static void
apply(struct store *s, json_t *entry)
{
	struct key key = name_of(item(entry, KEY));

	if (item(entry, STAMP) > item(json_object_get(s->winners, key.text), STAMP))
		json_object_set(s->winners, key.text, entry);
}

static void
take(struct node *n, json_t *entry)
{
	struct store *s = node_state(n);
	struct key stamp = name_of(item(entry, STAMP));
	json_t *entries;

	s->newest = MAX(s->newest, item(entry, STAMP));
	if ((entries = json_object_get(s->partial, stamp.text)) == NULL)
		json_object_set_new(s->partial, stamp.text, entries = json_array());
	json_array_append(entries, entry);
	if ((json_int_t)json_array_size(entries) < item(entry, WRITES) && !bug(n, BUG_WRITE_BY_WRITE))
		return;
	for (size_t i = 0; i < json_array_size(entries); i++)
		apply(s, json_array_get(entries, i));
	json_object_del(s->partial, stamp.text);
}

/* Fills in the reads. Returns the last write to each key, by key. */
static json_t *
execute(const struct store *s, json_t *txn)
{
	json_t *writes = json_object(), *operation, *value;
	size_t i;

	json_array_foreach (txn, i, operation) {
		struct key key = name_of(item(operation, 1));

		if (!json_is_null(json_array_get(operation, 2)))
			json_object_set(writes, key.text, operation);
		else if ((value = json_array_get(json_object_get(writes, key.text), 2)) != NULL ||
			 (value = json_array_get(json_object_get(s->winners, key.text), VALUE)) != NULL)
			json_array_set(operation, 2, value);
	}
	return writes;
}

static void
handle_txn(struct node *n, const struct message *m)
{
	struct store *s = node_state(n);
	json_auto_t *txn = json_deep_copy(json_object_get(m->body, "txn")), *writes = NULL;
	json_int_t stamp;
	json_t *write;
	const char *key;

	while (s->seen < json_set_size(&s->spread.log))
		take(n, json_set_item(&s->spread.log, s->seen++));
	writes = execute(s, txn);
	stamp = (s->newest / node_count(n) + 1) * node_count(n) + node_index(n);
	json_object_foreach (writes, key, write) {
		json_auto_t *entry = json_pack(
		    "[I, I, I, I]", stamp, (json_int_t)json_object_size(writes), item(write, 1), item(write, 2));

		spread_add(n, entry);
	}
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "txn_ok", "txn", txn));
}

static void
start(struct node *n)
{
	struct store *s = node_state(n);

	s->partial = json_object();
	s->winners = json_object();
	s->spread.alone = bug(n, BUG_ALONE);
	s->spread.patience = bug(n, BUG_SENDS_ONCE) ? 2 : 0;
	s->spread.diskless = bug(n, BUG_NO_DISK);
	spread_start(n, bug(n, BUG_ALL_AT_ONCE) ? SIZE_MAX : BATCH);
}

static void
stop(struct node *n)
{
	struct store *s = node_state(n);

	json_decref(s->partial);
	json_decref(s->winners);
	spread_stop(n);
}

static const struct route routes[] = {{"txn", handle_txn}, {"news", spread_handle}, {NULL, NULL}};

const struct program node_program = {REFERENCE(struct store), .start = start, .stop = stop};
