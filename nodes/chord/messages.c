/* The JSON of the messages that chord_internal.h lists. */
#include <string.h>

#include "chord_internal.h"

static const char *const lookup_types[LOOKUP_KINDS] = {
    [FIND_PREDECESSOR] = "find_predecessor", [GET] = "get", [PUT] = "put"};

/* ---- encoding --------------------------------------------------------------------------- */

json_t *
chord_encode_list(const struct chord *c, const struct node_list *list)
{
	json_t *names = json_array();

	for (int i = 0; i < list->count; i++)
		json_array_append_new(names, json_string(node_peer(c->node, list->nodes[i])));
	return names;
}

json_t *
chord_encode_state(const struct chord *c)
{
	return json_pack("{s:s, s:o, s:s, s:I}", "type", "query_ok", "successors", chord_encode_list(c, &c->successors),
	    "predecessor", node_peer(c->node, chord_predecessor(c)), "epoch", (json_int_t)c->epoch);
}

json_t *
chord_encode_notify(const struct chord *c)
{
	return json_pack("{s:s, s:o, s:I}", "type", "notify", "predecessors", chord_encode_list(c, &c->predecessors),
	    "epoch", (json_int_t)c->epoch);
}

json_t *
chord_encode_lookup(const struct chord *c, const struct lookup *lookup, bool last)
{
	json_t *body = json_pack("{s:s, s:s, s:I, s:I, s:O*, s:O*}", "type", lookup_types[lookup->kind], "origin",
	    node_peer(c->node, lookup->origin), "serial", (json_int_t)lookup->serial, "attempt",
	    (json_int_t)lookup->attempt, "key", lookup->key, "version", lookup->version);

	if (lookup->kind == FIND_PREDECESSOR)
		json_object_set_new(body, "id", json_integer((json_int_t)lookup->id));
	else
		json_object_set_new(body, "last", json_boolean(last));
	return body;
}

json_t *
chord_encode_found(const struct chord *c, enum lookup_kind kind, const struct answer *answer)
{
	json_t *successors = kind == FIND_PREDECESSOR ? chord_encode_list(c, &answer->successors) : NULL;

	return json_pack("{s:s, s:I, s:o*, s:O*}", "type", "found", "serial", (json_int_t)answer->serial, "successors",
	    successors, "version", answer->version);
}

/* ---- decoding --------------------------------------------------------------------------- */

static bool
decode_node(const struct chord *c, json_t *name, int *node)
{
	*node = json_is_string(name) ? node_find(c->node, json_string_value(name)) : -1;
	return *node != -1;
}

static bool
decode_list(const struct chord *c, json_t *names, struct node_list *list)
{
	bool is_valid = json_is_array(names) && json_array_size(names) <= SUCCESSORS;

	for (list->count = 0; is_valid && list->count < (int)json_array_size(names); list->count++)
		is_valid = decode_node(c, json_array_get(names, (size_t)list->count), &list->nodes[list->count]);
	return is_valid;
}

/* Identifiers, serials, attempts and epochs are all below 2^m. */
static bool
decode_number(json_t *body, const char *name, int64_t *number)
{
	json_t *member = json_object_get(body, name);

	*number = json_integer_value(member);
	return json_is_integer(member) && *number >= 0 && (uint64_t)*number < ID_SPACE;
}

bool
chord_is_version(json_t *version)
{
	return json_array_size(version) == 2 && chord_version_time(version) > 0;
}

bool
chord_decode_state(const struct chord *c, const struct message *m, struct member_state *state)
{
	return decode_list(c, json_object_get(m->body, "successors"), &state->successors) &&
	       decode_node(c, json_object_get(m->body, "predecessor"), &state->predecessor) &&
	       decode_number(m->body, "epoch", &state->epoch);
}

bool
chord_decode_notify(const struct chord *c, const struct message *m, struct notification *notification)
{
	notification->from = node_find(c->node, m->src);
	return decode_list(c, json_object_get(m->body, "predecessors"), &notification->predecessors) &&
	       decode_number(m->body, "epoch", &notification->epoch);
}

/* Decodes what is looked up. */
static bool
decode_target(json_t *body, struct lookup *lookup)
{
	int64_t id;

	if (lookup->kind == FIND_PREDECESSOR) {
		bool is_valid = decode_number(body, "id", &id);

		lookup->id = (uint64_t)id;
		return is_valid;
	}
	if (json_unpack(body, "{s:o}", "key", &lookup->key) == -1 || !json_is_string(lookup->key))
		return false;
	lookup->id = chord_hash(json_string_value(lookup->key));
	lookup->last = json_is_true(json_object_get(body, "last"));
	lookup->version = lookup->kind == PUT ? json_object_get(body, "version") : NULL;
	return lookup->kind == GET || chord_is_version(lookup->version);
}

bool
chord_decode_lookup(const struct chord *c, const struct message *m, struct lookup *lookup)
{
	*lookup = (struct lookup){0};
	for (int kind = 0; kind < LOOKUP_KINDS; kind++)
		if (strcmp(m->type, lookup_types[kind]) == 0)
			lookup->kind = (enum lookup_kind)kind;
	return decode_node(c, json_object_get(m->body, "origin"), &lookup->origin) &&
	       decode_number(m->body, "serial", &lookup->serial) &&
	       decode_number(m->body, "attempt", &lookup->attempt) && decode_target(m->body, lookup);
}

bool
chord_decode_found(const struct chord *c, const struct message *m, struct answer *answer)
{
	json_t *successors = json_object_get(m->body, "successors");

	*answer = (struct answer){.from = node_find(c->node, m->src), .version = json_object_get(m->body, "version")};
	return decode_number(m->body, "serial", &answer->serial) &&
	       (successors == NULL || decode_list(c, successors, &answer->successors)) &&
	       (answer->version == NULL || chord_is_version(answer->version));
}

bool
chord_decode_transfer(const struct message *m, json_t **versions)
{
	bool is_valid;
	const char *key;
	json_t *version;

	*versions = json_object_get(m->body, "versions");
	is_valid = json_is_object(*versions);
	json_object_foreach (*versions, key, version)
		is_valid = is_valid && chord_is_version(version);
	return is_valid;
}
