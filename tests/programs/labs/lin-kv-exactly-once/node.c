/* The reference of the lab lin-kv-exactly-once. After each request, the whole store replaces the one record on disk. */
#include "../once.h"

#define MISTAKE "" /* the name of one to plant, besides that of --bug */

enum { BUG_NO_TABLE = 2, BUG_PERFORMS_STALE = 3, BUG_TABLE_NOT_STORED = 4, BUG_FORGETS_ERRORS = 5, BUG_HOARDS = 6 };

struct server {
	int64_t bug;
	json_t *store;
};

static bool
mistake(const char *name)
{
	return strcmp(MISTAKE, name) == 0;
}

static void
save(struct node *n)
{
	const struct server *s = node_state(n);

	if (bug(n, BUG_HOARDS)) {
		node_append(n, json_deep_copy(s->store));
		node_sync(n);
	} else if (mistake("does-not-sync")) {
		node_append(n, json_deep_copy(s->store));
	} else {
		node_rewrite(n, json_pack("[O]", s->store));
	}
}

static void
handle_operation(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	json_auto_t *last = json_incref(once_last(s->store, m->src));
	json_t *reply;

	if (bug(n, BUG_NO_TABLE) || (bug(n, BUG_PERFORMS_STALE) && m->msg_id != item(last, 0)))
		once_forget(s->store, m->src);
	if ((reply = once_perform(s->store, m->src, m->body)) == NULL)
		return;
	if (bug(n, BUG_FORGETS_ERRORS) && member(reply, "code") != 0)
		json_object_set_new(
		    json_object_get(s->store, "last"), m->src, last != NULL ? json_incref(last) : json_pack("[i]", 0));
	save(n);
	node_reply(n, m, reply);
}

static void
start(struct node *n)
{
	struct server *s = node_state(n);

	s->store = node_keep(n, once_new());
	for (json_t *record; (record = node_next_record(n)) != NULL;)
		json_object_update(s->store, record);
	if (bug(n, BUG_TABLE_NOT_STORED))
		json_object_clear(json_object_get(s->store, "last"));
}

static const struct route routes[] = {
    {"read", handle_operation}, {"write", handle_operation}, {"cas", handle_operation}, {}};

const struct program node_program = {REFERENCE(struct server), .start = start};
