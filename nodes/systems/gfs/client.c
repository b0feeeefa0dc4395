/*
 * GFS's client library: the steps of the paper's Figure 2 for an append, and of its Figure 1 for a read. After any
 * failure it asks the master and begins again, until the request's deadline.
 */
#include <stdlib.h>
#include <string.h>

#include "gfs_internal.h"
#include "memory.h"

constexpr int PAUSE_MS = 100;                  /* after the master has had no answer */
constexpr uint64_t ID_MAX = (uint64_t)1 << 52; /* every JSON library keeps it exactly */

struct operation {
	struct gfs *gfs;
	struct request *client;
	char *record; /* NULL: it is a read */
	struct gfs_lease
	    lease;    /* of its last attempt; the handle is -1 before the first. A read has only `file` and `chunk` */
	bool is_full; /* the chunk of that lease is */
	bool may_be_written; /* so the client must not get a definite error */
	int64_t id;          /* of the record in this attempt */
	int64_t replica;     /* that a read tries next */
};

static void
drop(void *arg)
{
	struct operation *op = arg;

	free(op->record);
	free(op);
}

static void
finish(struct operation *op, json_t *body)
{
	request_reply(op->client, body);
	drop(op);
}

static void
ask(struct operation *op, int server, enum gfs_type type, const struct gfs_message *m, int round_trips, reply_fn *then)
{
	struct node *n = op->gfs->node;

	node_rpc(
	    n, node_peer(n, server), gfs_request(op->gfs, type, m), (int64_t)round_trips * GFS_RPC_MS, then, op, drop);
}

static reply_fn on_primary, on_located;

static void
ask_master(struct node *, void *arg)
{
	struct operation *op = arg;
	const struct gfs_lease *lease = &op->lease;
	const struct gfs_message m = {.file = lease->file,
	    .chunk = lease->chunk,
	    .handle = lease->handle,
	    .version = lease->version,
	    .is_full = op->is_full};

	if (request_closed(op->client))
		finish(op, node_error_body(ERROR_TIMEOUT, "there was no time left"));
	else if (op->record != NULL)
		ask(op, GFS_MASTER, GFS_FIND_PRIMARY, &m, 3, on_primary);
	else
		ask(op, GFS_MASTER, GFS_LOCATE, &m, 1, on_located);
}

/* The master has not helped. Passes its error on if that is final, and otherwise asks again. */
static void
take_refusal(struct operation *op, const struct message *reply)
{
	int code = message_error(reply);
	const char *text = reply != NULL ? json_string_value(json_object_get(reply->body, "text")) : NULL;

	if (code == ERROR_ABORT || code == ERROR_KEY_DOES_NOT_EXIST)
		finish(op, node_error_body(
			       op->may_be_written ? ERROR_TIMEOUT : (enum error)code, "%s", text != NULL ? text : ""));
	else
		node_after(op->gfs->node, PAUSE_MS, ask_master, op, drop);
}

static struct operation *
new_operation(struct gfs *gfs, const struct gfs_message *m)
{
	struct operation *op = memory_alloc(sizeof(*op));

	*op = (struct operation){.gfs = gfs,
	    .client = node_defer(gfs->node, m->raw),
	    .lease = {.chunk = m->chunk, .handle = -1, .version = -1},
	    .replica = m->replica};
	strlcpy(op->lease.file, m->file, sizeof(op->lease.file));
	request_deadline(op->client, NODE_DEADLINE_MS, ERROR_TIMEOUT); /* allows for a long wait before it was read */
	return op;
}

/* ---- record append (3.1, 3.3) -------------------------------------------------------- */

/* Returns the file's entry in the cache, or else the one that was not used for the longest time. */
static struct gfs_lease *
cache_entry(struct gfs *gfs, const char *file)
{
	struct gfs_lease *oldest = gfs->cache;

	for (struct gfs_lease *entry = gfs->cache; entry < gfs->cache + GFS_CACHED; entry++) {
		if (strcmp(entry->file, file) == 0)
			return entry;
		oldest = entry->used_ms < oldest->used_ms ? entry : oldest;
	}
	return oldest;
}

static void
try_again(struct operation *op)
{
	struct gfs_lease *entry = cache_entry(op->gfs, op->lease.file);

	if (entry->handle == op->lease.handle && entry->version == op->lease.version)
		*entry = (struct gfs_lease){};
	ask_master(op->gfs->node, op);
}

static void
on_appended(struct node *n, const struct message *reply, void *arg)
{
	struct operation *op = arg;
	struct gfs_message m;
	bool is_answered = gfs_read_answer(op->gfs, GFS_RECORD_APPEND, reply, &m);

	op->is_full = is_answered && m.is_full;
	if (!is_answered || m.is_full) {
		/* A copy of the request may have been appended before this one found the chunk full. */
		op->may_be_written = true;
		try_again(op);
		return;
	}
	op->lease.used_ms = node_now_ms(n);
	*cache_entry(op->gfs, op->lease.file) = op->lease;
	m.chunk = op->lease.chunk;
	finish(op, gfs_answer(op->gfs, GFS_APPEND, &m));
}

static void
on_pushed(void *arg, const struct gfs_servers *failed)
{
	struct operation *op = arg;
	const struct gfs_message m = {.handle = op->lease.handle, .version = op->lease.version, .id = op->id};

	if (failed->count > 0)
		try_again(op);
	else
		ask(op, op->lease.servers.nodes[0], GFS_RECORD_APPEND, &m, 2, on_appended);
}

static void
push(struct operation *op)
{
	op->is_full = false;
	op->id = (int64_t)node_random(op->gfs->node, ID_MAX);
	gfs_ask_all(op->gfs, &op->lease.servers,
	    gfs_request(op->gfs, GFS_PUSH, &(struct gfs_message){.id = op->id, .data = op->record}), GFS_RPC_MS,
	    on_pushed, op, drop);
}

static void
on_primary(struct node *, const struct message *reply, void *arg)
{
	struct operation *op = arg;
	struct gfs_message m;

	if (!gfs_read_answer(op->gfs, GFS_FIND_PRIMARY, reply, &m)) {
		take_refusal(op, reply);
		return;
	}
	op->lease.chunk = m.chunk;
	op->lease.handle = m.handle;
	op->lease.version = m.version;
	op->lease.servers = m.servers;
	push(op);
}

/* A lease that was used a moment ago has probably been extended. */
void
gfs_on_append(struct gfs *gfs, const struct gfs_message *m)
{
	struct operation *op = new_operation(gfs, m);
	const struct gfs_lease *cached = cache_entry(gfs, m->file);

	op->record = memory_copy(m->data, strlen(m->data));
	if (strcmp(cached->file, m->file) != 0 || node_now_ms(gfs->node) - cached->used_ms > GFS_LEASE_MS / 2) {
		ask_master(gfs->node, op);
		return;
	}
	op->lease = *cached;
	push(op);
}

/* ---- reads (2.4) ----------------------------------------------------------------------- */

static void
on_data(struct node *n, const struct message *reply, void *arg)
{
	struct operation *op = arg;
	struct gfs_message m;

	if (gfs_read_answer(op->gfs, GFS_READ_CHUNK, reply, &m)) {
		m.server = node_find(n, reply->src);
		finish(op, gfs_answer(op->gfs, GFS_READ, &m));
		return;
	}
	op->replica++;
	node_after(n, PAUSE_MS, ask_master, op, drop);
}

/* The paper's clients cache locations, and so they may read a replica that has become stale since (2.7.1). */
static void
on_located(struct node *, const struct message *reply, void *arg)
{
	struct operation *op = arg;
	struct gfs_message m;

	if (gfs_read_answer(op->gfs, GFS_LOCATE, reply, &m))
		ask(op, m.servers.nodes[op->replica % m.servers.count], GFS_READ_CHUNK, &m, 1, on_data);
	else
		take_refusal(op, reply);
}

void
gfs_on_read(struct gfs *gfs, const struct gfs_message *m)
{
	ask_master(gfs->node, new_operation(gfs, m));
}
