/* A record is [table, key, value], or [table, key] for a key that was removed. */
#include "tables.h"

static bool
apply(struct node *n, json_t *record)
{
	struct tables *t = node_state(n);
	const char *table, *key;

	if (json_unpack(record, "[s, s]", &table, &key) == -1)
		return false;
	if (json_object_get(t->all, table) == NULL)
		json_object_set_new(t->all, table, json_object());
	if (json_array_size(record) > 2)
		json_object_set(json_object_get(t->all, table), key, json_array_get(record, 2));
	else
		json_object_del(json_object_get(t->all, table), key);
	return true;
}

static json_t *
records(struct node *n)
{
	struct tables *t = node_state(n);
	json_t *all = json_array(), *values, *value;
	const char *table, *key;

	json_object_foreach (t->all, table, values)
		json_object_foreach (values, key, value)
			json_array_append_new(all, json_pack("[s, s, O]", table, key, value));
	return all;
}

void
tables_start(struct node *n)
{
	struct tables *t = node_state(n);

	t->all = json_object();
	durable_start(&t->durable, n, apply, records);
}

void
tables_stop(struct node *n)
{
	json_decref(((struct tables *)node_state(n))->all);
}

json_t *
tables_describe(struct node *n)
{
	return json_deep_copy(((struct tables *)node_state(n))->all);
}

json_t *
tables_get(struct node *n, const char *table, const char *key)
{
	return json_object_get(json_object_get(((struct tables *)node_state(n))->all, table), key);
}

void
tables_set(struct node *n, const char *table, const char *key, json_t *value)
{
	json_auto_t *record = json_pack("[s, s, o*]", table, key, value);

	if (!json_equal(value, tables_get(n, table, key)) && apply(n, record))
		durable_append(&((struct tables *)node_state(n))->durable, n, json_incref(record));
}
