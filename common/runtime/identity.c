/*
 * The identity of a store: the first line of a node's file says who has written it.
 *
 *	{"eddy-store":{"program":"lin-kv","node":"n1","cluster":["n0","n1","n2"]}}
 *
 * The cluster is node_ids of init. Their order counts, because records name nodes by their index.
 */
#include "core.h"
#include "decode.h"
#include "encode.h"
#include "record_line.h"

json_t *
identity_new(const struct node *node)
{
	json_t *cluster = json_array();

	for (int i = 0; i < node->count; i++)
		json_array_append_new(cluster, json_string(node->ids[i]));
	return json_pack("{s:{s:o?, s:s, s:o}}", STORING_IDENTITY_KEY, "program", json_string(node->program->name),
	    "node", node->id, "cluster", cluster);
}

json_t *
identity_read(const struct buffer *file, size_t *at)
{
	struct record_line line;
	json_auto_t *record = NULL;
	size_t next = *at;

	if (next >= file->length)
		return NULL;
	line = record_line_next(file, &next);
	record = decode_json(line.json, line.json_length);
	if (json_object_get(record, STORING_IDENTITY_KEY) == NULL)
		return NULL;
	*at = next;
	return json_incref(record);
}

/* ---- another one's store ------------------------------------------------------ */

static json_t *
member(const json_t *identity, const char *name)
{
	return json_object_get(json_object_get(identity, STORING_IDENTITY_KEY), name);
}

static void
contrast(struct buffer *why, const char *what, json_t *found, json_t *own)
{
	buffer_printf(why, "%s ", what);
	encode_value(why, found);
	buffer_append_string(why, ", not ");
	encode_value(why, own);
}

/* A cluster may be too large for a line of the log, so this names only the first difference. */
static void
contrast_clusters(struct buffer *why, const json_t *found, const json_t *own)
{
	size_t i = 0;

	if (json_array_size(found) != json_array_size(own)) {
		buffer_printf(
		    why, "belongs to a cluster of size %zu, not %zu", json_array_size(found), json_array_size(own));
		return;
	}
	while (json_equal(json_array_get(found, i), json_array_get(own, i)))
		i++;
	buffer_printf(why, "belongs to a cluster whose node_ids[%zu] ", i);
	contrast(why, "is", json_array_get(found, i), json_array_get(own, i));
}

static bool
differs(const json_t *found, const json_t *own, const char *name)
{
	return !json_equal(member(found, name), member(own, name));
}

bool
identity_matches(const json_t *found, const json_t *own, struct buffer *why)
{
	if (member(found, "program") == NULL || member(found, "node") == NULL ||
	    !json_is_array(member(found, "cluster")))
		buffer_append_string(why, "has a first line that lacks its program, node or cluster");
	else if (differs(found, own, "program"))
		contrast(why, "belongs to the program", member(found, "program"), member(own, "program"));
	else if (differs(found, own, "node"))
		contrast(why, "belongs to the node", member(found, "node"), member(own, "node"));
	else if (differs(found, own, "cluster"))
		contrast_clusters(why, member(found, "cluster"), member(own, "cluster"));
	else
		return true;
	return false;
}
