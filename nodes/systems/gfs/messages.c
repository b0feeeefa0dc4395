/* The requests and their answers as JSON, their handlers, and a request to several servers at once. */
#include <stdlib.h>
#include <string.h>

#include "gfs_internal.h"
#include "memory.h"

/* ---- members ------------------------------------------------------------------ */

bool
gfs_has(const struct gfs_servers *servers, int node)
{
	for (int i = 0; i < servers->count; i++)
		if (servers->nodes[i] == node)
			return true;
	return false;
}

void
gfs_add(struct gfs_servers *servers, int node)
{
	if (servers->count < GFS_REPLICAS_MAX && !gfs_has(servers, node))
		servers->nodes[servers->count++] = node;
}

static json_t *
encode_servers(const struct node *n, const void *member)
{
	const struct gfs_servers *servers = member;
	json_t *ids = json_array();

	for (int i = 0; i < servers->count; i++)
		json_array_append_new(ids, json_string(node_peer(n, servers->nodes[i])));
	return ids;
}

static bool
decode_servers(const struct node *n, json_t *ids, void *member)
{
	struct gfs_servers *servers = member;
	json_t *id;
	size_t i;

	servers->count = 0;
	json_array_foreach (ids, i, id) {
		if (!json_is_string(id) || node_find(n, json_string_value(id)) == -1)
			return false;
		gfs_add(servers, node_find(n, json_string_value(id)));
	}
	return servers->count > 0;
}

static const struct wire_codec servers_codec = {encode_servers, decode_servers};

/* Any byte may be overwritten by itself, which would break a character of several. */
bool
gfs_is_data(json_t *data)
{
	const char *text = json_string_value(data);

	for (size_t i = 0; i < json_string_length(data); i++)
		if (text[i] < ' ' || text[i] > '~')
			return false;
	return json_string_length(data) <= GFS_CHUNK_BYTES_MAX;
}

static bool
is_name(json_t *name)
{
	size_t length = json_string_length(name);

	return length > 0 && length <= GFS_NAME_MAX && strlen(json_string_value(name)) == length;
}

/* ---- tables --------------------------------------------------------------------- */

#define M struct gfs_message

static const struct wire_member file[] = {{WIRE_TEXT(M, file), .check = is_name}, {}};
static const struct wire_member place[] = {{WIRE_ALSO(file)}, {WIRE_NUMBER(M, chunk)}, {}};
static const struct wire_member replica[] = {
    {WIRE_NUMBER(M, handle), .max = GFS_CHUNKS_MAX - 1},
    {WIRE_NUMBER(M, version)},
    {},
};
static const struct wire_member replicas[] = {{WIRE_ALSO(replica)}, {WIRE_CUSTOM(M, servers, &servers_codec)}, {}};
static const struct wire_member data[] = {{WIRE_TEXT(M, data), .check = gfs_is_data}, {}};

static const struct wire_member append[] = {
    {WIRE_ALSO(file)}, {WIRE_TEXT(M, data), .as = "record", .check = gfs_is_data}, {}};
static const struct wire_member append_ok[] = {{WIRE_NUMBER(M, chunk)}, {WIRE_NUMBER(M, offset)}, {}};
static const struct wire_member read_request[] = {{WIRE_ALSO(place)}, {WIRE_NUMBER(M, replica)}, {}};
static const struct wire_member read_ok[] = {{WIRE_NODE(M, server)}, {WIRE_ALSO(data)}, {}};

/* The handle and the version are those of a lease that the client could not use. */
static const struct wire_member find_primary[] = {
    {WIRE_ALSO(file)},
    {WIRE_NUMBER(M, handle), .optional = true},
    {WIRE_NUMBER(M, version), .optional = true},
    {WIRE_FLAG(M, is_full), .optional = true},
    {},
};
static const struct wire_member find_primary_ok[] = {{WIRE_NUMBER(M, chunk)}, {WIRE_ALSO(replicas)}, {}};
static const struct wire_member heartbeat[] = {
    {WIRE_ARRAY(M, leases), .optional = true},
    {WIRE_ARRAY(M, replicas), .optional = true},
    {WIRE_NUMBER(M, incarnation)},
    {},
};
static const struct wire_member set_version[] = {{WIRE_ALSO(replicas)}, {WIRE_NUMBER(M, least)}, {}};
static const struct wire_member push[] = {{WIRE_ALSO(data)}, {WIRE_NUMBER(M, id)}, {}};
static const struct wire_member record_append[] = {{WIRE_ALSO(replica)}, {WIRE_NUMBER(M, id)}, {}};
static const struct wire_member record_append_ok[] = {
    {WIRE_NUMBER(M, offset), .max = GFS_CHUNK_BYTES_MAX},
    {WIRE_FLAG(M, is_full), .optional = true},
    {},
};
static const struct wire_member write_request[] = {
    {WIRE_ALSO(record_append)},
    {WIRE_NUMBER(M, offset), .max = GFS_CHUNK_BYTES_MAX},
    {},
};
static const struct wire_member nothing[] = {{}};

static const struct type {
	struct wire_type request, answer;
	gfs_handler_fn *handle;
	bool is_for_master;
} types[GFS_TYPES] = {
    [GFS_PUSH] = {{"push", push}, {"push_ok", nothing}, gfs_on_push, false},
    [GFS_WRITE] = {{"write", write_request}, {"write_ok", nothing}, gfs_on_write, false},
    [GFS_RECORD_APPEND] = {{"record_append", record_append}, {"record_append_ok", record_append_ok},
	gfs_on_record_append, false},
    [GFS_HEARTBEAT] = {{"heartbeat", heartbeat}, {"heartbeat_ok", heartbeat}, gfs_on_heartbeat, true},
    [GFS_LOCATE] = {{"locate", place}, {"locate_ok", replicas}, gfs_on_locate, true},
    [GFS_READ_CHUNK] = {{"read_chunk", replica}, {"read_chunk_ok", data}, gfs_on_read_chunk, false},
    [GFS_FIND_PRIMARY] = {{"find_primary", find_primary}, {"find_primary_ok", find_primary_ok}, gfs_on_find_primary,
	true},
    [GFS_SET_VERSION] = {{"set_version", set_version}, {"set_version_ok", nothing}, gfs_on_set_version, false},
    [GFS_PAD] = {{"pad", replica}, {}, gfs_on_pad, false},
    [GFS_CLONE] = {{"clone", replicas}, {"clone_ok", nothing}, gfs_on_clone, false},
    [GFS_APPEND] = {{"append", append}, {"append_ok", append_ok}, gfs_on_append, false},
    [GFS_READ] = {{"read", read_request}, {"read_ok", read_ok}, gfs_on_read, false},
};

json_t *
gfs_request(const struct gfs *gfs, enum gfs_type type, const struct gfs_message *m)
{
	return wire_message(gfs->node, &types[type].request, m);
}

json_t *
gfs_answer(const struct gfs *gfs, enum gfs_type type, const struct gfs_message *m)
{
	return wire_message(gfs->node, &types[type].answer, m);
}

bool
gfs_read_answer(const struct gfs *gfs, enum gfs_type type, const struct message *reply, struct gfs_message *m)
{
	*m = (struct gfs_message){};
	return message_error(reply) == -1 && wire_decode(gfs->node, types[type].answer.members, reply->body, m);
}

/* The tables check the same, but could only name the member. */
static bool
is_within_limits(const struct gfs *gfs, const struct message *m)
{
	json_t *name = json_object_get(m->body, "file"), *record = json_object_get(m->body, "record");
	size_t length = json_string_length(record), most = gfs->config.chunk_bytes / 4;

	if (json_is_string(name) && !is_name(name))
		node_error(
		    gfs->node, m, ERROR_MALFORMED_REQUEST, "a file's name has 1 to %d bytes, and no NUL", GFS_NAME_MAX);
	else if (json_is_string(record) && (length == 0 || length > most || !gfs_is_data(record)))
		node_error(gfs->node, m, ERROR_MALFORMED_REQUEST,
		    "a record has 1 to %zu bytes of printable ASCII, a quarter of --chunk-bytes", most);
	else
		return true;
	return false;
}

void
gfs_receive(struct gfs *gfs, const struct message *m)
{
	struct gfs_message message = {.raw = m, .from = node_find(gfs->node, m->src)};
	const struct type *type = types;

	while (type < &types[GFS_READ] && strcmp(type->request.name, m->type) != 0)
		type++;
	if (type < &types[GFS_APPEND] && message.from == -1)
		node_error(gfs->node, m, ERROR_NOT_SUPPORTED, "only nodes may send %s", m->type);
	else if (type->is_for_master && node_index(gfs->node) != GFS_MASTER)
		node_error(gfs->node, m, ERROR_NOT_SUPPORTED, "only the first node is the master");
	else if (is_within_limits(gfs, m) && wire_unpack(gfs->node, m, type->request.members, &message))
		type->handle(gfs, &message);
}

/* ---- one request to several servers ------------------------------------------------ */

struct round {
	struct gfs_servers asked, succeeded;
	int waiting;
	gfs_round_fn *done;
	void *arg;
	drop_fn *drop;
};

static void
drop_one(void *arg)
{
	struct round *round = arg;

	if (--round->waiting > 0)
		return;
	if (round->drop != NULL)
		round->drop(round->arg);
	free(round);
}

static void
take_one(struct node *n, const struct message *reply, void *arg)
{
	struct round *round = arg;
	struct gfs_servers failed = {};

	if (message_error(reply) == -1)
		gfs_add(&round->succeeded, node_find(n, reply->src));
	if (--round->waiting > 0)
		return;
	for (int i = 0; i < round->asked.count; i++)
		if (!gfs_has(&round->succeeded, round->asked.nodes[i]))
			gfs_add(&failed, round->asked.nodes[i]);
	round->done(round->arg, &failed);
	free(round);
}

void
gfs_ask_all(struct gfs *gfs, const struct gfs_servers *servers, json_t *body, int64_t ms, gfs_round_fn *done, void *arg,
    drop_fn *drop)
{
	json_auto_t *request = body;
	struct round *round;

	if (servers->count == 0) {
		done(arg, &(struct gfs_servers){});
		return;
	}
	round = memory_alloc(sizeof(*round));
	*round = (struct round){.asked = *servers, .waiting = servers->count, .done = done, .arg = arg, .drop = drop};
	for (int i = 0; i < servers->count; i++)
		node_rpc(gfs->node, node_peer(gfs->node, servers->nodes[i]), json_copy(request), ms, take_one, round,
		    drop_one);
}
