/* Notices requests that get two answers, or none. A node cannot tell a lost reply from a missing one, so the receiver
 * warns. */
#include <string.h>

#include "checked.h"
#include "checked_internal.h"

constexpr int TYPES_MAX = 64;  /* further types of request are not watched */
constexpr int IGNORED_MIN = 5; /* requests of one type, before a warning */
constexpr int COPIES_MIN = 5;  /* of one request; the network alone makes fewer */
constexpr int ANSWERS_KEPT = 256;

static struct request_type {
	char *name;
	const char *asked_at;   /* a site at which this node sends one and waits; or NULL */
	const char *handled_at; /* a site that its handler has reached; or NULL */
	size_t ignored;
	char *first_src; /* of the first one that was ignored */
	int64_t first_id;
	size_t copies; /* of that one */
} types[TYPES_MAX];

static bool has_own_way; /* the program writes replies by hand, or cancels RPCs */

static struct {
	const char *site; /* of the first */
	size_t count;
} deferred;

/* Returns NULL if there are too many. */
static struct request_type *
type_called(const char *name)
{
	for (struct request_type *type = types; name != NULL && type < types + TYPES_MAX; type++) {
		if (type->name == NULL)
			type->name = memory_copy(name, strlen(name));
		if (strcmp(type->name, name) == 0)
			return type;
	}
	return NULL;
}

void
checked_requests_sent(const json_t *body)
{
	has_own_way |= json_object_get(body, "in_reply_to") != NULL;
}

void
checked_requests_ask(const json_t *body)
{
	struct request_type *type = type_called(json_string_value(json_object_get(body, "type")));

	if (type != NULL)
		type->asked_at = checked_process.call;
}

void
checked_node_cancel(struct node *node, uint64_t handle)
{
	const size_t before = node->rpc_count;

	node_cancel(node, handle);
	has_own_way |= node->rpc_count < before;
}

void
checked_requests_defer(void)
{
	if (deferred.count++ == 0)
		deferred.site = checked_process.call;
}

void
checked_requests_answer(const struct request *request)
{
	static struct answer {
		const struct request *request;
		const char *site;
	} answers[ANSWERS_KEPT]; /* a ring */
	static size_t count;

	for (size_t i = 1; i <= ANSWERS_KEPT && checked_is_poisoned(request); i++) {
		const struct answer *earlier = &answers[(count - i) % ANSWERS_KEPT];

		if (earlier->request != request)
			continue;
		checked_error("a request was answered twice", "The first answer frees a struct request.");
		checked_error_at(earlier->site, "answered it");
		checked_error_end();
	}
	checked_read(request);
	checked_withdraw("deferred", "");
	answers[count++ % ANSWERS_KEPT] = (struct answer){request, checked_process.call};
}

/* eddy itself reports clients that get no answer. */
void
checked_requests_handled(const struct message *m, bool is_answered)
{
	struct request_type *type;

	if (m->msg_id == -1 || is_client(m->src) || (type = type_called(m->type)) == NULL)
		return;
	if (is_answered) {
		checked_withdraw("ignored", type->name);
		return;
	}
	if (type->ignored++ == 0) {
		type->first_src = memory_copy(m->src, strlen(m->src));
		type->first_id = m->msg_id;
		type->handled_at = checked_process.last_call;
	}
	type->copies += m->msg_id == type->first_id && strcmp(m->src, type->first_src) == 0;
}

/* A copy of a client's body has a msg_id, although nobody waits for a reply. So a warning needs a sign that somebody
 * does. */
void
checked_requests_review(void)
{
	for (const struct request_type *type = types; type < types + TYPES_MAX && type->name != NULL; type++) {
		const bool is_repeated = type->copies >= COPIES_MIN;

		if (has_own_way)
			checked_withdraw("ignored", type->name);
		else if (type->ignored >= IGNORED_MIN && (type->asked_at != NULL || is_repeated))
			checked_warn("ignored", type->name, type->asked_at != NULL ? type->asked_at : type->handled_at,
			    "no %s between nodes was ever answered%s; their handler sends no reply", type->name,
			    is_repeated ? ", and they are repeated again and again" : "");
	}
	if (checked_process.node->request_count < deferred.count)
		checked_withdraw("deferred", "");
	else if (deferred.count >= IGNORED_MIN)
		checked_warn("deferred", "", deferred.site,
		    "no request that node_defer() has kept was ever answered with request_reply()");
}
