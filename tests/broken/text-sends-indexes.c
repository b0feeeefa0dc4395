/* Sends each edit to the other nodes as it came. But an index means another place in a text that has changed. */
#include <string.h>
#include <sys/param.h>

#include "node.h"

static void
handle(struct node *n, const struct message *m)
{
	json_t **docs = node_state(n), *reply;
	json_auto_t *old = NULL;
	const char *doc, *text = "", *was;
	json_int_t index = 0;
	int length, place, cut;

	if (!node_unpack(n, m, "{s:s, s?I, s?s}", "doc", &doc, "index", &index, "text", &text))
		return;
	old = json_object_get(*docs, doc) != NULL ? json_incref(json_object_get(*docs, doc)) : json_string("");
	was = json_string_value(old);
	length = (int)strlen(was);
	cut = strcmp(m->type, "delete") == 0 && length > 0;
	place = (int)MAX(0, MIN(index, length - cut));
	json_object_set_new(*docs, doc, json_sprintf("%.*s%s%s", place, was, text, was + place + cut));
	if (!is_client(m->src))
		return;
	reply = json_pack("{s:s+, s:O?}", "type", m->type, "_ok", "result", json_object_get(*docs, doc));
	if (strcmp(m->type, "delete") == 0)
		json_object_set_new(reply, "deleted", json_stringn(was + place, (size_t)cut));
	node_reply(n, m, reply);
	json_object_del(m->body, "msg_id");
	for (int i = 0; i < node_count(n) && strcmp(m->type, "read") != 0; i++)
		if (i != node_index(n))
			node_send(n, node_peer(n, i), json_copy(m->body));
}

static void
start(struct node *n)
{
	json_t **docs = node_state(n);

	*docs = json_object();
}

static void
stop(struct node *n)
{
	json_t **docs = node_state(n);

	json_decref(*docs);
}

static const struct route routes[] = {{"insert", handle}, {"delete", handle}, {"read", handle}, {NULL, NULL}};

const struct program text_sends_indexes_program = {
    .name = "text-sends-indexes",
    .summary = "tells its peers the index of each edit",
    .state_size = sizeof(json_t *),
    .start = start,
    .stop = stop,
    .routes = routes,
};
