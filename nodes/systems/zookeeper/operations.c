/* The requests of clients, the requests to the leader and the transactions, as JSON. */
#include <string.h>

#include "encode.h"
#include "zookeeper_internal.h"

const char *const zk_watch_kinds[ZK_WATCH_KINDS] = {"data", "children"};

static bool
are_watches(json_t *watches)
{
	size_t of_data = 0;
	const char *kind;
	json_t *watch, *path;
	size_t i;

	json_array_foreach (watches, i, watch) {
		if (json_unpack(watch, "[s, o!]", &kind, &path) == -1 || !zk_is_path(path) ||
		    (strcmp(kind, zk_watch_kinds[ZK_WATCH_DATA]) != 0 &&
			strcmp(kind, zk_watch_kinds[ZK_WATCH_CHILDREN]) != 0))
			return false;
		of_data += strcmp(kind, zk_watch_kinds[ZK_WATCH_DATA]) == 0;
	}
	return of_data <= ZOOKEEPER_WATCHES_MAX && json_array_size(watches) - of_data <= ZOOKEEPER_WATCHES_MAX;
}

#define O struct zk_operation

/* ---- from clients ------------------------------------------------------------ */

static const struct wire_member in_session[] = {{WIRE_NUMBER(O, session)}, {}};
static const struct wire_member any_session[] = {
    {WIRE_NUMBER(O, session), .optional = true},
    {WIRE_NUMBER(O, timeout), .min = ZOOKEEPER_TIMEOUT_MIN_MS, .max = ZOOKEEPER_TIMEOUT_MAX_MS},
    {},
};
static const struct wire_member at_path[] = {{WIRE_TEXT(O, path), .check = zk_is_path}, {WIRE_ALSO(in_session)}, {}};
static const struct wire_member connect_members[] = {
    {WIRE_ALSO(any_session)},
    {WIRE_NUMBER(O, zxid), .optional = true},
    {WIRE_ARRAY(O, watches), .optional = true, .check = are_watches},
    {},
};
static const struct wire_member create_members[] = {
    {WIRE_TEXT(O, path), .check = zk_is_path_prefix},
    {WIRE_ALSO(in_session)},
    {WIRE_JSON(O, data)},
    {WIRE_FLAG(O, ephemeral), .optional = true},
    {WIRE_FLAG(O, sequential), .optional = true},
    {},
};
static const struct wire_member delete_members[] = {
    {WIRE_ALSO(at_path)},
    {WIRE_NUMBER(O, version), .min = -1, .optional = true},
    {},
};
static const struct wire_member set_members[] = {{WIRE_ALSO(delete_members)}, {WIRE_JSON(O, data)}, {}};
static const struct wire_member read_members[] = {{WIRE_ALSO(at_path)}, {WIRE_FLAG(O, watch), .optional = true}, {}};
static const struct wire_member wait_members[] = {
    {WIRE_ALSO(in_session)},
    {WIRE_NUMBER(O, ms), .max = ZOOKEEPER_WAIT_MAX_MS},
    {},
};

/* ---- between servers ----------------------------------------------------------- */

static const struct wire_member error_members[] = {
    {WIRE_NUMBER(O, code), .max = ZOOKEEPER_SESSION_EXPIRED},
    {WIRE_TEXT(O, text)},
    {},
};
static const struct wire_member touch_members[] = {{WIRE_ARRAY(O, sessions)}, {}};
/* All types have these, too. */
static const struct wire_member envelope[] = {{WIRE_NUMBER(O, connection)}, {WIRE_NUMBER(O, ticket)}, {}};

static const struct type {
	struct wire_type wire;               /* between servers */
	const struct wire_member *of_client; /* NULL: no client sends it */
} types[ZK_TYPES] = {
    [ZK_CONNECT] = {{"connect", any_session}, connect_members},
    [ZK_CREATE] = {{"create", create_members}, create_members},
    [ZK_DELETE] = {{"delete", delete_members}, delete_members},
    [ZK_SET] = {{"set", set_members}, set_members},
    [ZK_SYNC] = {{"sync", in_session}, in_session},
    [ZK_CLOSE] = {{"close", in_session}, in_session},
    [ZK_ERROR] = {{"error", error_members}, NULL},
    [ZK_TOUCH] = {{"touch", touch_members}, NULL},
    [ZK_GET] = {{"get", NULL}, read_members},
    [ZK_CHILDREN] = {{"children", NULL}, read_members},
    [ZK_WAIT] = {{"wait", NULL}, wait_members},
};

enum zk_type
zk_client_type(const char *name)
{
	enum zk_type type = 0;

	while (type < ZK_TYPES && (types[type].of_client == NULL || strcmp(types[type].wire.name, name) != 0))
		type++;
	return type;
}

/* The tables check the same, but could only name the member. */
static bool
is_within_limits(struct node *n, const struct message *m, enum zk_type type)
{
	json_t *path = json_object_get(m->body, "path"), *data = json_object_get(m->body, "data");
	bool is_path = type == ZK_CREATE ? zk_is_path_prefix(path) && json_string_length(path) <= ZOOKEEPER_PATH_MAX
					 : zk_is_path(path);

	if (path != NULL && !is_path)
		node_error(n, m, ERROR_MALFORMED_REQUEST,
		    "a path is like \"/a/b\": it has no empty name, and at most %d bytes", ZOOKEEPER_PATH_MAX);
	else if (data != NULL && encode_length(data) > ZOOKEEPER_DATA_BYTES)
		node_error(n, m, ERROR_ABORT, "a znode holds at most %zu bytes: keep larger data elsewhere",
		    ZOOKEEPER_DATA_BYTES);
	else
		return true;
	return false;
}

bool
zk_unpack(struct node *n, const struct message *m, struct zk_operation *op)
{
	assert(op->type < ZK_TYPES && types[op->type].of_client != NULL);
	return is_within_limits(n, m, op->type) && wire_unpack(n, m, types[op->type].of_client, op);
}

json_t *
zk_success(enum zk_type type)
{
	return json_pack("{s:s+}", "type", types[type].wire.name, "_ok");
}

json_t *
zk_encode(const struct node *n, const struct zk_operation *op)
{
	assert(op->type <= ZK_TOUCH);
	return wire_add(n, wire_message(n, &types[op->type].wire, op), envelope, op);
}

bool
zk_decode(const struct node *n, json_t *json, struct zk_operation *op)
{
	const struct type *type;

	*op = (struct zk_operation){};
	if ((type = WIRE_READ(n, types, json, op)) == NULL)
		return false;
	op->type = (enum zk_type)(type - types);
	return op->type <= ZK_TOUCH && wire_decode(n, envelope, json, op);
}
