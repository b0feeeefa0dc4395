/*
 * A linearizable key-value store that keeps nothing itself. It passes each read, write and cas on to Maelstrom's
 * service lin-kv, and passes the answer back. The service performs the request between these two steps, while the
 * client is waiting. That is all that linearizability requires.
 *
 * Promises: linearizability, and availability wherever the service can be reached. If no answer comes, the client gets
 * error 0: the operation may have happened, or may still happen. A kill loses only the answers that were on their way.
 *
 * Assumes: the service is linearizable (Maelstrom, doc/services.md, "lin-kv").
 */
#include "kv.h"
#include "node.h"

constexpr int TIMEOUT_MS = 3000; /* beyond this no client waits */

struct proxy {
	int waiting; /* requests that the service has not answered; only describe() reads it */
};

/* Gives the client what the service has said, errors included. The runtime replaces in_reply_to. */
static void
pass_back(struct node *n, const struct message *reply, void *request)
{
	struct proxy *proxy = node_state(n);

	proxy->waiting--;
	if (reply == NULL)
		request_error(request, ERROR_TIMEOUT, "no answer from " LIN_KV);
	else
		request_reply(request, json_incref(reply->body));
}

static void
pass_on(struct node *n, const struct message *m)
{
	struct proxy *proxy = node_state(n);

	proxy->waiting++;
	node_rpc(n, LIN_KV, json_incref(m->body), TIMEOUT_MS, pass_back, node_defer(n, m), NULL);
}

/* The service does not answer a malformed request. So these handlers check each one, and answer with error 12. */
static void
handle_read(struct node *n, const struct message *m)
{
	json_t *key;

	if (node_unpack(n, m, "{s:o}", "key", &key))
		pass_on(n, m);
}

static void
handle_write(struct node *n, const struct message *m)
{
	json_t *key, *value;

	if (node_unpack(n, m, "{s:o, s:o}", "key", &key, "value", &value))
		pass_on(n, m);
}

static void
handle_cas(struct node *n, const struct message *m)
{
	json_t *key, *from, *to;

	if (node_unpack(n, m, "{s:o, s:o, s:o}", "key", &key, "from", &from, "to", &to))
		pass_on(n, m);
}

static json_t *
describe(struct node *n)
{
	const struct proxy *proxy = node_state(n);

	return json_pack("{s:i}", "waiting_for_service", proxy->waiting);
}

static const struct route routes[] = {
    {"read", handle_read},
    {"write", handle_write},
    {"cas", handle_cas},
    {},
};

const struct program lin_kv_proxy_program = {
    .name = "lin-kv-proxy",
    .summary = "registers that are kept by the lin-kv service",
    .state_size = sizeof(struct proxy),
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-proxy"),
};
