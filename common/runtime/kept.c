/* Memory and JSON values that the runtime frees for a node when the node ends. */
#include <assert.h>
#include <stdlib.h>

#include "core.h"

/* One of the two pointers is NULL. */
struct kept {
	SLIST_ENTRY(kept) entry;
	void *memory;
	json_t *value;
};

static void
keep(struct node *node, void *memory, json_t *value)
{
	struct kept *kept = memory_alloc(sizeof(*kept));

	*kept = (struct kept){.memory = memory, .value = value};
	SLIST_INSERT_HEAD(&node->kept, kept, entry);
}

void *
node_array(struct node *node, size_t size)
{
	void *array;

	assert(size <= SIZE_MAX / (size_t)node->count);
	array = memory_zero(size * (size_t)node->count);
	keep(node, array, NULL);
	return array;
}

json_t *
node_keep(struct node *node, json_t *value)
{
	keep(node, NULL, memory_made(value));
	return value;
}

void
kept_free(struct node *node)
{
	struct kept *kept;

	while ((kept = SLIST_FIRST(&node->kept)) != NULL) {
		SLIST_REMOVE_HEAD(&node->kept, entry);
		free(kept->memory);
		json_decref(kept->value);
		free(kept);
	}
}
