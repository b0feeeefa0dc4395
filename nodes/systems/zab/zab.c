/* A node's part as a whole: its beginning and end, its timer, and its description. */
#include <stdlib.h>

#include "memory.h"
#include "shapes.h"
#include "zab_internal.h"

constexpr int LINKS_PER_START = 1000000000; /* the numbers of links must grow across restarts, too */

static void
tick(struct node *, void *arg)
{
	struct zab *z = arg;

	if (z->role == ROLE_LOOKING)
		zab_looking_tick(z);
	else if (z->role == ROLE_FOLLOWING)
		zab_following_tick(z);
	else
		zab_leading_tick(z);
}

struct zab *
zab_new(struct node *n, const struct zab_program *program)
{
	struct zab *z = memory_zero(sizeof(*z));

	z->node = n;
	z->program = *program;
	z->history.entries = json_array();
	z->candidates = memory_zero((size_t)node_count(n) * sizeof(*z->candidates));
	z->followers = memory_zero((size_t)node_count(n) * sizeof(*z->followers));
	z->links = zab_load(z) * LINKS_PER_START;
	z->timer = node_every(n, ZAB_TICK_MS, tick, z, NULL);
	zab_look(z, "it has started");
	return z;
}

void
zab_free(struct zab *z)
{
	if (z == NULL)
		return;
	node_cancel(z->node, z->timer);
	zab_close_link(&z->link);
	for (int i = 0; i < node_count(z->node); i++)
		zab_drop_follower(&z->followers[i]);
	json_decref(z->history.entries);
	free(z->followers);
	free(z->candidates);
	free(z);
}

void
zab_submit(struct zab *z, json_t *request)
{
	assert(z->phase == PHASE_BROADCAST);
	if (z->role == ROLE_FOLLOWING) {
		zab_forward(z, request);
		return;
	}
	zab_broadcast(z, request);
	json_decref(request);
}

json_t *
zab_describe(const struct zab *z)
{
	static const char *const roles[] = {"looking", "following", "leading"};
	static const char *const phases[] = {"discovery", "discovery", "synchronization", "broadcast"};

	return json_pack("{s:s, s:s*, s:s*, s:I, s:I, s:I, s:I}", "role", roles[z->role], "phase",
	    z->role != ROLE_LOOKING ? phases[z->phase] : NULL, "leader",
	    z->role == ROLE_FOLLOWING ? node_peer(z->node, z->link.leader) : NULL, "accepted_epoch",
	    (json_int_t)z->accepted_epoch, "current_epoch", (json_int_t)z->current_epoch, "last_zxid",
	    (json_int_t)zab_last_zxid(z), "delivered", (json_int_t)z->history.delivered);
}

/* Adds a transaction to the log of its epoch, where the counter of its zxid is its index. Steals the text. */
static void
describe_entry(const struct zab *z, json_t *logs, int64_t zxid, json_t *text)
{
	json_int_t epoch = zxid / ZAB_EPOCH_SIZE, counter = zxid % ZAB_EPOCH_SIZE;
	json_auto_t *name = json_sprintf("epoch %lld", epoch);
	json_t *log = json_object_get(logs, json_string_value(name));

	if (log == NULL) {
		int64_t delivered = z->history.delivered - epoch * ZAB_EPOCH_SIZE;

		log = shape_log(json_array(), counter, delivered > 0 ? delivered : 0);
		json_object_set_new(logs, json_string_value(name), log);
	}
	json_array_append_new(json_object_get(log, "entries"), json_pack("{s:I, s:o}", "epoch", epoch, "txn", text));
	if (zxid <= z->history.delivered)
		json_object_set_new(log, "committed", json_integer(counter));
}

json_t *
zab_describe_history(const struct zab *z, json_t *(*text_of)(json_t *transaction))
{
	int64_t last = (int64_t)json_array_size(z->history.entries) - 1;
	json_t *logs = json_object();

	for (int64_t i = shape_log_first(0, last); i <= last; i++) {
		json_t *entry = json_array_get(z->history.entries, (size_t)i);

		describe_entry(z, logs, zab_zxid_of(entry), text_of(json_array_get(entry, 1)));
	}
	return logs;
}
