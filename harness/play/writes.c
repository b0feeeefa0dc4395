/* A key keeps its place, so that its row does not move on the page. */
#include "writes.h"

#include <string.h>

void
writes_note(struct writes *w, const char *key, const char *value)
{
	struct written_key *place = w->keys;

	for (int i = 0; i < WRITES_KEYS; i++) {
		if (strcmp(buffer_string(&w->keys[i].key), key) == 0) {
			place = &w->keys[i];
			break;
		}
		if (w->keys[i].turn < place->turn)
			place = &w->keys[i];
	}
	place->turn = ++w->turns;
	place->key.length = place->value.length = 0;
	buffer_append_string(&place->key, key);
	buffer_append_string(&place->value, value);
}

void
writes_describe(struct writes *w, struct buffer *json)
{
	buffer_append_string(json, "{\"last written\":[");
	for (int i = 0; i < WRITES_KEYS && w->keys[i].turn > 0; i++)
		buffer_printf(json, "%s{\"key\":%s,\"value\":%s}", i > 0 ? "," : "", buffer_string(&w->keys[i].key),
		    buffer_string(&w->keys[i].value));
	buffer_append_string(json, "]}");
}

void
writes_free(struct writes *w)
{
	for (int i = 0; i < WRITES_KEYS; i++) {
		buffer_free(&w->keys[i].key);
		buffer_free(&w->keys[i].value);
	}
}
