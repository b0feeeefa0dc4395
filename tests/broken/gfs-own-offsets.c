/*
 * The first node is the primary of files with one chunk each, and all nodes are replicas. A secondary appends each
 * record at its own end, and not at the primary's offset. So two records change places if one overtakes the other.
 */
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "node.h"

#define TIMEOUT_MS 3000

struct append {
	struct request *client;
	size_t offset;
	int missing, waiting; /* acknowledgements; RPCs */
};

static const char *
data_of(struct node *n, const char *file)
{
	json_t **files = node_state(n), *data = json_object_get(*files, file);

	return data != NULL ? json_string_value(data) : "";
}

/* Returns the record's offset, or -1 if the request is malformed. */
static json_int_t
add(struct node *n, const struct message *m)
{
	json_t **files = node_state(n);
	const char *file, *record;
	size_t offset;

	if (!node_unpack(n, m, "{s:s, s:s}", "file", &file, "record", &record))
		return -1;
	offset = strlen(data_of(n, file));
	json_object_set_new(*files, file, json_sprintf("%s%s", data_of(n, file), record));
	return (json_int_t)offset;
}

static void
release(void *arg)
{
	struct append *append = arg;

	if (--append->waiting == 0)
		free(append);
}

static void
written(struct node *n, const struct message *reply, void *arg)
{
	struct append *append = arg;

	(void)n;
	if (message_error(reply) == -1 && --append->missing == 0)
		request_reply(append->client, json_pack("{s:s, s:i, s:I}", "type", "append_ok", "chunk", 0, "offset",
						  (json_int_t)append->offset));
	release(append);
}

static void
pass_on(struct node *n, const struct message *reply, void *client)
{
	(void)n;
	request_reply(client, reply != NULL ? json_copy(reply->body) : node_error_body(ERROR_TIMEOUT, "no answer"));
}

static void
handle_append(struct node *n, const struct message *m)
{
	json_auto_t *write = json_copy(m->body);
	struct append *append;
	json_int_t offset;

	if (node_index(n) != 0) {
		node_rpc(n, node_peer(n, 0), json_incref(write), TIMEOUT_MS, pass_on, node_defer(n, m), NULL);
		return;
	}
	if ((offset = add(n, m)) == -1)
		return;
	append = memory_alloc(sizeof(*append));
	*append = (struct append){node_defer(n, m), (size_t)offset, node_count(n), node_count(n)};
	json_object_set_new(write, "type", json_string("write"));
	for (int i = 0; i < node_count(n); i++)
		node_rpc(n, node_peer(n, i), json_copy(write), TIMEOUT_MS, written, append, release);
}

static void
handle_write(struct node *n, const struct message *m)
{
	if (node_index(n) == 0 || add(n, m) != -1)
		node_reply_type(n, m, "write_ok");
}

static void
handle_read(struct node *n, const struct message *m)
{
	const char *file;

	if (node_unpack(n, m, "{s:s}", "file", &file))
		node_reply(n, m,
		    json_pack("{s:s, s:s, s:s}", "type", "read_ok", "server", node_id(n), "data", data_of(n, file)));
}

static void
start(struct node *n)
{
	json_t **files = node_state(n);

	*files = json_object();
}

static void
stop(struct node *n)
{
	json_t **files = node_state(n);

	json_decref(*files);
}

static const struct route routes[] = {
    {"append", handle_append}, {"write", handle_write}, {"read", handle_read}, {NULL, NULL}};

const struct program gfs_own_offsets_program = {
    .name = "gfs-own-offsets",
    .summary = "secondaries append records at their own end",
    .state_size = sizeof(json_t *),
    .start = start,
    .stop = stop,
    .routes = routes,
};
