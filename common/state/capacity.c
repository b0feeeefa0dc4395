/* A write that does not make the state larger always passes, so clients can make room in a full one. */
#include "capacity.h"

#include "encode.h"

json_t *
capacity_refusal(size_t limit)
{
	return node_error_body(
	    ERROR_ABORT, "this would cross the limit of %zu bytes: write less, or make other values smaller", limit);
}

bool
capacity_admits(struct node *n, const struct message *m, size_t limit)
{
	if (encode_length(m->body) <= limit)
		return true;
	node_error(n, m, ERROR_ABORT, "this request is beyond the limit of %zu bytes: split its data", limit);
	return false;
}

void
capacity_bound(struct node *n, json_t *command, size_t usual)
{
	json_object_set_new(command, "limit", json_integer((json_int_t)node_state_limit(n, usual)));
}

int64_t
capacity_used(json_t *values)
{
	return json_object_size(values) > 0 ? (int64_t)encode_length(values) - 1 : 0;
}

int64_t
capacity_growth(json_t *values, const char *key, json_t *value)
{
	json_t *old = json_object_get(values, key);

	if (old == NULL)
		return (int64_t)encode_member_length(key, value);
	return (int64_t)encode_length(value) - (int64_t)encode_length(old);
}

json_t *
capacity_take(const json_t *command, int64_t *used, int64_t growth)
{
	int64_t limit = json_integer_value(json_object_get(command, "limit"));

	if (limit > 0 && growth > 0 && *used + growth > limit)
		return capacity_refusal((size_t)limit);
	*used += growth;
	return NULL;
}
