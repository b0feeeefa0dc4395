/* What a program's describe() shows of its links and its log. */
#include "entry_log.h"
#include "replication.h"
#include "shapes.h"

json_t *
replication_describe(struct node *n, json_t *description)
{
	const struct replication *r = node_state(n);
	json_t *silent = json_array();

	if (r->hub != -1) {
		json_object_set_new(description, "role", json_string(r->hub == node_index(n) ? "hub" : "spoke"));
		shape_add_star(description, n, r->hub);
	}
	if (replication_is_retired(n))
		json_object_set_new(description, "role", json_string("retired"));
	for (int peer = 0; peer < node_count(n); peer++)
		if (replication_is_silent(n, peer))
			json_array_append_new(silent, shape_node(n, peer));
	json_object_set_new(description, "silent", silent);
	return description;
}

json_t *
replication_entries(struct node *n)
{
	const struct replication *r = node_state(n);
	json_t *entries = json_array();

	for (size_t i = 0; i < r->log->count; i++)
		if (r->log->entries[i].json != NULL)
			json_array_append_new(entries, entry_log_value(&r->log->entries[i]));
	return entries;
}
