/* The functions of swim.h: a node's membership list, and the way of a request to its handler. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "swim_internal.h"

struct swim *
swim_new(struct node *n)
{
	struct swim *swim = memory_alloc(sizeof(*swim));
	size_t nodes = (size_t)node_count(n);

	*swim = (struct swim){
	    .node = n,
	    .started_ms = node_now_ms(n),
	    .members = memory_zero(nodes * sizeof(*swim->members)), /* all ALIVE, in incarnation 0 */
	    .targets = memory_zero(nodes * sizeof(*swim->targets)),
	};
	swim_start_probing(swim);
	return swim;
}

void
swim_free(struct swim *swim)
{
	if (swim == NULL)
		return;
	free(swim->targets);
	free(swim->members);
	free(swim);
}

/* A node that is asked to ping itself just answers. */
void
swim_receive(struct swim *swim, const struct message *m)
{
	struct node *n = swim->node;
	json_t *about = json_object_get(m->body, "about");
	const char *id;
	int target;

	if (!node_unpack(n, m, "{s:[s]}", "about", &id))
		return;
	target = node_find(n, id);
	if (target == node_index(n))
		swim_handle_ping(swim, m, about);
	else if (target != -1 && strcmp(m->type, "ping_req") == 0)
		swim_handle_ping_req(swim, m, target, about);
	else
		node_error(n, m, ERROR_MALFORMED_REQUEST, "cannot answer for %s", id);
}

bool
swim_is_alive(const struct swim *swim, int i)
{
	assert(i >= 0 && i < node_count(swim->node));
	return swim->members[i].status != DEAD;
}

json_t *
swim_describe(const struct swim *swim)
{
	json_t *statuses = json_object(), *incarnations = json_object();

	for (int i = 0; i < node_count(swim->node); i++) {
		json_auto_t *member = swim_encode_member(swim, i);
		json_t *status, *incarnation;
		const char *id;

		json_unpack(member, "[s, o, o]", &id, &status, &incarnation);
		json_object_set(statuses, id, status);
		json_object_set(incarnations, id, incarnation);
	}
	return json_pack("{s:{s:o, s:o}}", "members", "status", statuses, "incarnation", incarnations);
}
