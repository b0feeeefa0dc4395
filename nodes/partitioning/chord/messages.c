/* The messages as JSON, and their handlers. chord_internal.h says what they mean. */
#include <string.h>

#include "chord_internal.h"

/* ---- members with a form of their own ------------------------------------------------------ */

json_t *
chord_encode_list(const struct node *n, const void *node_list)
{
	const struct node_list *list = node_list;
	json_t *names = list->count != -1 ? json_array() : NULL;

	for (int i = 0; i < list->count; i++)
		json_array_append_new(names, json_string(node_peer(n, list->nodes[i])));
	return names;
}

static bool
decode_list(const struct node *n, json_t *names, void *node_list)
{
	struct node_list *list = node_list;

	if (!json_is_array(names) || json_array_size(names) > SUCCESSORS)
		return false;
	list->count = (int)json_array_size(names);
	for (int i = 0; i < list->count; i++) {
		const char *name = json_string_value(json_array_get(names, (size_t)i));

		list->nodes[i] = name != NULL ? node_find(n, name) : -1;
		if (list->nodes[i] == -1)
			return false;
	}
	return true;
}

static const struct wire_codec list_codec = {chord_encode_list, decode_list};

static bool
is_key(json_t *key)
{
	return json_is_string(key);
}

bool
chord_is_version(json_t *version)
{
	return json_array_size(version) == 2 && chord_version_time(version) > 0;
}

static bool
are_versions(json_t *versions)
{
	const char *key;
	json_t *version;

	json_object_foreach (versions, key, version)
		if (!chord_is_version(version))
			return false;
	return true;
}

/* ---- messages ------------------------------------------------------------------------------ */

#define M struct chord_message
constexpr int64_t NUMBER_MAX = (int64_t)ID_SPACE - 1; /* identifiers, serials, attempts and epochs are all below 2^m */

static const struct wire_member lookup[] = {
    {WIRE_NODE(struct lookup, origin)},
    {WIRE_NUMBER(struct lookup, serial), .max = NUMBER_MAX},
    {WIRE_NUMBER(struct lookup, attempt), .max = NUMBER_MAX},
    {},
};
static const struct wire_member get[] = {
    {WIRE_INLINE(M, lookup, lookup)},
    {WIRE_JSON(M, lookup.key), .as = "key", .check = is_key},
    {WIRE_FLAG(M, lookup.last), .as = "last", .lenient = true},
    {},
};
static const struct wire_member put[] = {
    {WIRE_INLINE(M, lookup, lookup)},
    {WIRE_JSON(M, lookup.key), .as = "key", .check = is_key},
    {WIRE_JSON(M, lookup.version), .as = "version", .check = chord_is_version},
    {WIRE_FLAG(M, lookup.last), .as = "last", .lenient = true},
    {},
};
static const struct wire_member find_predecessor[] = {
    {WIRE_INLINE(M, lookup, lookup)},
    {WIRE_NUMBER(M, lookup.id), .as = "id", .max = NUMBER_MAX},
    {},
};
static const struct wire_member found[] = {
    {WIRE_NUMBER(M, serial), .max = NUMBER_MAX},
    {WIRE_CUSTOM(M, successors, &list_codec), .optional = true},
    {WIRE_JSON(M, version), .check = chord_is_version, .optional = true},
    {},
};
static const struct wire_member query_ok[] = {
    {WIRE_CUSTOM(M, successors, &list_codec)},
    {WIRE_NODE(M, predecessor)},
    {WIRE_NUMBER(M, epoch), .max = NUMBER_MAX},
    {},
};
static const struct wire_member notify[] = {
    {WIRE_CUSTOM(M, predecessors, &list_codec)},
    {WIRE_NUMBER(M, epoch), .max = NUMBER_MAX},
    {},
};
static const struct wire_member transfer[] = {{WIRE_OBJECT(M, versions), .check = are_versions}, {}};

static const struct type {
	struct wire_type wire;
	chord_handler_fn *handle;
} types[] = {
    [GET] = {{"get", get}, chord_on_lookup},
    [PUT] = {{"put", put}, chord_on_lookup},
    [COPY] = {{"copy", put}, chord_on_lookup},
    [FIND_PREDECESSOR] = {{"find_predecessor", find_predecessor}, chord_on_lookup},
    [FOUND] = {{"found", found}, chord_on_found},
    [QUERY] = {{"query", NULL}, chord_on_query},
    [NOTIFY] = {{"notify", notify}, chord_rectify},
    [TRANSFER] = {{"transfer", transfer}, chord_on_transfer},
};

const struct wire_type chord_query_ok = {"query_ok", query_ok};

json_t *
chord_encode(const struct chord *c, enum chord_type type, const struct chord_message *message)
{
	return wire_message(c->node, &types[type].wire, message);
}

/* A node that is joining waits for a found, and takes nothing else. */
void
chord_receive(struct chord *c, const struct message *m)
{
	struct chord_message message = {.request = m, .from = node_find(c->node, m->src)};
	const struct type *type = WIRE_READ(c->node, types, m->body, &message);
	bool is_from_peer = message.from != -1 && message.from != c->self;

	if (is_from_peer && !c->member && strcmp(m->type, types[FOUND].wire.name) != 0) {
		node_error(c->node, m, ERROR_TEMPORARILY_UNAVAILABLE, "this node is still joining the ring");
	} else if (!is_from_peer || type == NULL) {
		node_error(c->node, m, ERROR_MALFORMED_REQUEST, "this is no well-formed %s from a peer", m->type);
	} else {
		message.lookup.kind = (enum chord_type)(type - types);
		type->handle(c, &message);
	}
}
