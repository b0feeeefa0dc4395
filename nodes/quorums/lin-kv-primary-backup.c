/*
 * A linearizable key-value store on two servers, a primary and a backup. The first node is the view service, and
 * decides which two they are. The other servers are idle until one of the two fails. Any node passes a client's request
 * on to the primary. With one or two nodes, the first node is a server as well.
 *
 * A view is a number, a primary, and a backup or none. Every message carries the sender's view, and a node adopts any
 * later one. There are three requests:
 *
 *	ping	the view service asks each server whether it is alive
 *	relay	a node hands a client's command to the primary
 *	batch	the primary sends the backup its latest commands. Batch 0 of a view has its whole state instead
 *
 * Why it works:
 *
 * 1. The primary answers only when the backup has confirmed a batch that was sent after the command was performed. So
 *    the backup has everything that a client has seen.
 * 2. The backup confirms only batches of its own view. Once it has been promoted, the old primary can therefore answer
 *    nothing, although it may not know why. That is why a read waits for a batch, too.
 * 3. The view service promotes only the backup, and only after the primary has reported that the backup has batch 0.
 *    So each primary has the state of the one before. A primary without a backup cannot be replaced, and answers alone.
 * 4. A server keeps nothing on disk. It draws a new incarnation at each start, and views name incarnations. So a
 *    server that restarts is a new, idle server, however quickly it is back.
 * 5. The table of client sessions is a part of the state. So a new primary recognises the requests that the old one
 *    has performed.
 *
 * The view service may be wrong about who is dead. That costs a state transfer, and never a wrong answer.
 *
 * Promises: linearizability, even if the network loses, delays or repeats messages. A client with a session
 * (client_sessions.h) may repeat a request: it is performed at most once. The store works while the primary reaches its
 *backup, even without the view service. If a server dies or is cut off, it works again after about DEAD_MS. After error
 *11 this copy of the request has not happened and never will. After error 0 or 13 its outcome is unknown.
 *
 * Assumes: the first node is never killed, and servers fail one at a time, with a few seconds in between. If the last
 * server with the state is killed, the store stops for good. A cut link between the primary and the backup stops it
 * until the link heals, because the view service still hears both.
 *
 * Source: Alsberg and Day, A Principle for Resilient Sharing of Distributed Resources (ICSE 1976); Lamport, Malkhi and
 * Zhou, Vertical Paxos and Primary-Backup Replication (PODC 2009).
 */
#include <stdlib.h>
#include <sys/queue.h>

#include "client_sessions.h"
#include "encode.h"
#include "kv_machine.h"
#include "kv_register.h"
#include "memory.h"
#include "shapes.h"
#include "wire.h"

constexpr int VIEW_SERVICE = 0; /* its index among the nodes */
constexpr int PING_MS = 100;
constexpr int DEAD_MS = 1000;                   /* a server that falls this far behind in answering pings has failed */
constexpr size_t BATCH_BYTES = (size_t)4 << 20; /* a batch takes no further command once it is this large */

/* ---- views and messages -------------------------------------------------- */

/* One incarnation of a node. */
struct server {
	int node; /* -1: nobody */
	int64_t incarnation;
};

static const struct server nobody = {.node = -1};

struct view {
	int64_t number; /* 0: there is no view yet */
	struct server primary;
	struct server backup;
};

/* All messages and their replies. */
struct packet {
	struct view view;
	int64_t asked_ms;    /* ping, pong: when the view service asked, on its own clock */
	int64_t incarnation; /* pong */
	bool is_ready;       /* pong: the sender is the primary, and its backup has batch 0 */
	json_t *call;        /* relay: {"command", "tag"} */
	int64_t batch;       /* batch: its number in this view */
	json_t *calls;       /* any batch but 0 */
	json_t *values;      /* batch 0 */
	json_t *sessions;    /* batch 0, unless the table is empty */
};

static const struct wire_member server_members[] = {
    {WIRE_NODE(struct server, node)},
    {WIRE_NUMBER(struct server, incarnation)},
    {},
};

static const struct wire_member view_members[] = {
    {WIRE_NUMBER(struct view, number), .as = "view"},
    {WIRE_TUPLE(struct view, primary, server_members), .optional = true},
    {WIRE_TUPLE(struct view, backup, server_members), .optional = true},
    {},
};

static const struct wire_member ping_members[] = {
    {WIRE_INLINE(struct packet, view, view_members)},
    {WIRE_INTEGER(struct packet, asked_ms)},
    {},
};

static const struct wire_member pong_members[] = {
    {WIRE_ALSO(ping_members)},
    {WIRE_NUMBER(struct packet, incarnation)},
    {WIRE_FLAG(struct packet, is_ready), .optional = true},
    {},
};

static const struct wire_member relay_members[] = {
    {WIRE_INLINE(struct packet, view, view_members)},
    {WIRE_OBJECT(struct packet, call)},
    {},
};

static const struct wire_member batch_members[] = {
    {WIRE_INLINE(struct packet, view, view_members)},
    {WIRE_NUMBER(struct packet, batch)},
    {WIRE_ARRAY(struct packet, calls), .optional = true},
    {WIRE_OBJECT(struct packet, values), .optional = true},
    {WIRE_JSON(struct packet, sessions), .optional = true},
    {},
};

static const struct wire_type ping_type = {"ping", ping_members};
static const struct wire_type pong_type = {"pong", pong_members};
static const struct wire_type relay_type = {"relay", relay_members};
static const struct wire_type batch_type = {"batch", batch_members};

/* ---- state --------------------------------------------------------------- */

/* What the view service knows of a node, from its answer to the latest ping. */
struct sign_of_life {
	struct server server; /* nobody: it has never answered */
	int64_t asked_ms;
};

/* A reply that waits for the backup. */
struct held_reply {
	STAILQ_ENTRY(held_reply) entry;
	struct request *request;
	json_t *body;
};

STAILQ_HEAD(held_replies, held_reply);

struct store {
	struct view view;
	struct client_relay *relay; /* the session for requests that have none */

	/* The view service. */
	struct sign_of_life *signs; /* by node */
	int64_t ready_view;         /* the last view whose backup is known to have the state */

	/* A server. */
	struct server self;
	struct kv_map map;
	struct client_sessions *sessions;
	int64_t batch; /* the first batch of this view that the backup has not confirmed */

	/* The primary. */
	uint64_t batch_rpc;            /* 0: no batch is in flight */
	struct held_replies in_flight; /* those that wait for that batch */
	struct held_replies waiting;   /* those that wait for the next one */
	json_t *calls;                 /* the next batch */
	size_t bytes;                  /* of all calls that wait for it */
};

static bool
is_same(struct server a, struct server b)
{
	return a.node == b.node && (a.node == -1 || a.incarnation == b.incarnation);
}

static bool
is_primary(const struct store *s)
{
	return is_same(s->view.primary, s->self);
}

static bool
has_backup(const struct store *s)
{
	return s->view.backup.node != -1;
}

/* Performs a call, unless the table knows it. Returns the reply. A read may be repeated, so it needs no session. */
static json_t *
perform(struct store *s, const json_t *call)
{
	const json_t *tag = json_object_get(call, "tag");
	json_t *reply = client_sessions_recall(s->sessions, tag);

	if (reply == NULL) {
		reply = kv_machine_apply(&s->map, json_object_get(call, "command"));
		client_sessions_record(s->sessions, tag, reply);
	}
	return reply;
}

/* ---- the primary --------------------------------------------------------- */

static void
release(struct held_replies *replies, bool is_confirmed)
{
	for (struct held_reply *held; (held = STAILQ_FIRST(replies)) != NULL;) {
		STAILQ_REMOVE_HEAD(replies, entry);
		if (is_confirmed)
			request_reply(held->request, json_copy(held->body));
		else
			request_error(held->request, ERROR_CRASH, "the primary was replaced");
		json_decref(held->body);
		free(held);
	}
}

/* The replies that have waited so far depend on the batch that is about to leave. */
static void
close_batch(struct store *s)
{
	STAILQ_CONCAT(&s->in_flight, &s->waiting);
	json_decref(s->calls);
	s->calls = json_array();
	s->bytes = 0;
}

static void on_confirmed(struct node *, const struct message *, void *);

/* Sends the next batch, unless one is in flight. It is repeated until the backup confirms it, or the view changes. */
static void
replicate(struct node *n)
{
	static const struct retry retry = {.initial_ms = 500, .cap_ms = 500};
	struct store *s = node_state(n);
	json_auto_t *values = NULL;
	json_auto_t *sessions = NULL;
	struct packet packet = {.view = s->view, .batch = s->batch};

	if (!has_backup(s)) {
		close_batch(s);
		release(&s->in_flight, true);
		return;
	}
	if (s->batch_rpc != 0 || (s->batch > 0 && STAILQ_EMPTY(&s->waiting)))
		return;
	if (s->batch == 0) {
		values = json_copy(s->map.values);
		sessions = client_sessions_snapshot(s->sessions);
		packet.values = values;
		packet.sessions = sessions;
	} else {
		packet.calls = s->calls;
	}
	s->batch_rpc = node_rpc_retry(n, node_peer(n, s->view.backup.node), wire_message(n, &batch_type, &packet),
	    &retry, on_confirmed, NULL, NULL);
	close_batch(s);
}

static void
on_confirmed(struct node *n, const struct message *reply, void *)
{
	struct store *s = node_state(n);

	if (message_error(reply) != -1)
		return;
	s->batch_rpc = 0;
	s->batch++;
	release(&s->in_flight, true);
	replicate(n);
}

/* The network may have doubled a relay, and the other copy may be performed. So no refusal here is definite. */
static void
serve(struct node *n, const struct message *m, json_t *call)
{
	struct store *s = node_state(n);
	const size_t bytes = encode_length(call);
	struct held_reply *held;

	if (!is_primary(s)) {
		node_error(n, m, ERROR_CRASH, "%s is not the primary", node_id(n));
		return;
	}
	if (s->bytes > 0 && s->bytes + bytes > BATCH_BYTES) {
		node_error(n, m, ERROR_CRASH, "too many requests wait for the backup");
		return;
	}
	held = memory_alloc(sizeof(*held));
	*held = (struct held_reply){.request = node_defer(n, m), .body = perform(s, call)};
	STAILQ_INSERT_TAIL(&s->waiting, held, entry);
	if (!register_reads(json_object_get(call, "command")))
		json_array_append(s->calls, call);
	s->bytes += bytes;
	replicate(n);
}

/* ---- learning a view ----------------------------------------------------- */

/* A primary that stays in office keeps its held replies: batch 0 of the new view covers them. */
static void
adopt(struct node *n, const struct view *view)
{
	struct store *s = node_state(n);

	if (view->number <= s->view.number)
		return;
	s->view = *view;
	s->batch = 0;
	node_cancel(n, s->batch_rpc);
	s->batch_rpc = 0;
	if (is_primary(s)) {
		replicate(n);
	} else {
		close_batch(s);
		release(&s->in_flight, false);
	}
}

/* Decodes a node's message, and learns its view. In a small cluster the view service also pings itself. */
static bool
receive(struct node *n, const struct message *m, const struct wire_type *type, struct packet *packet)
{
	if ((node_find(n, m->src) == -1 && node_sender(n, m) == -1) || !wire_unpack(n, m, type->members, packet))
		return false;
	if (packet->view.primary.node != -1)
		adopt(n, &packet->view);
	return true;
}

/* ---- the backup ---------------------------------------------------------- */

static bool
install(struct node *n, const struct packet *packet)
{
	struct store *s = node_state(n);
	struct client_sessions *sessions = client_sessions_restore(n, packet->sessions);

	if (sessions == NULL || !kv_map_restore(&s->map, packet->values)) {
		client_sessions_free(sessions);
		return false;
	}
	client_sessions_free(s->sessions);
	s->sessions = sessions;
	return true;
}

/* A batch that comes again is only confirmed again. A late copy of batch 0 would undo all later ones. */
static void
handle_batch(struct node *n, const struct message *m)
{
	struct store *s = node_state(n);
	struct packet packet = {};

	if (!receive(n, m, &batch_type, &packet))
		return;
	if (packet.view.number != s->view.number || !is_same(s->view.backup, s->self) || packet.batch > s->batch)
		return;
	if (packet.batch == s->batch) {
		if (packet.batch == 0 && !install(n, &packet))
			return;
		for (size_t i = 0; i < json_array_size(packet.calls); i++)
			json_decref(perform(s, json_array_get(packet.calls, i)));
		s->batch++;
	}
	node_reply_type(n, m, "batch_ok");
}

/* ---- the view service ---------------------------------------------------- */

static int
first_server(const struct node *n)
{
	return node_count(n) > 2 ? VIEW_SERVICE + 1 : VIEW_SERVICE;
}

/*
 * Returns whether a server has restarted, or has missed the pings that a witness has answered. Silence alone proves
 * too little: if the primary has just died, dropping a silent backup would give up the only copy of the state.
 */
static bool
has_failed(const struct store *s, struct server server, struct server witness)
{
	const struct sign_of_life *sign = &s->signs[server.node];

	return !is_same(sign->server, server) || s->signs[witness.node].asked_ms - sign->asked_ms > DEAD_MS;
}

/* Returns the server that is the best backup for this primary, or nobody. */
static struct server
choose_backup(struct node *n, struct server primary)
{
	const struct store *s = node_state(n);
	struct server best = nobody;

	for (int i = first_server(n); i < node_count(n); i++) {
		const struct sign_of_life *sign = &s->signs[i];

		if (i == primary.node || sign->server.node == -1 || has_failed(s, sign->server, primary))
			continue;
		if (best.node == -1 || sign->asked_ms > s->signs[best.node].asked_ms)
			best = sign->server;
	}
	return best;
}

static void
ping_all(struct node *n)
{
	const struct store *s = node_state(n);
	const struct packet packet = {.view = s->view, .asked_ms = node_now_ms(n)};

	for (int i = first_server(n); i < node_count(n); i++)
		node_send(n, node_peer(n, i), wire_message(n, &ping_type, &packet));
}

static void
change_view(struct node *n, struct server primary)
{
	const struct store *s = node_state(n);
	const struct view view = {
	    .number = s->view.number + 1, .primary = primary, .backup = choose_backup(n, primary)};

	adopt(n, &view);
}

static void
review(struct node *n)
{
	const struct store *s = node_state(n);
	const struct server primary = s->view.primary;
	const struct server backup = s->view.backup;

	if (!has_backup(s)) {
		if (choose_backup(n, primary).node != -1)
			change_view(n, primary);
	} else if (has_failed(s, primary, backup)) {
		if (s->ready_view == s->view.number && !has_failed(s, backup, backup))
			change_view(n, backup);
	} else if (has_failed(s, backup, primary)) {
		change_view(n, primary);
	}
}

static void
tick(struct node *n, void *)
{
	const struct store *s = node_state(n);

	if (s->view.number > 0)
		review(n);
	ping_all(n);
}

/* A pong counts for the time of its ping. So a late or doubled one cannot make a dead server seem alive. */
static void
handle_pong(struct node *n, const struct message *m)
{
	struct store *s = node_state(n);
	struct packet packet = {};
	struct server sender;

	if (!receive(n, m, &pong_type, &packet) || node_index(n) != VIEW_SERVICE)
		return;
	sender = (struct server){.node = node_find(n, m->src), .incarnation = packet.incarnation};
	if (packet.asked_ms > s->signs[sender.node].asked_ms)
		s->signs[sender.node] = (struct sign_of_life){.server = sender, .asked_ms = packet.asked_ms};
	if (packet.is_ready && packet.view.number == s->view.number)
		s->ready_view = s->view.number;
	if (s->view.number == 0) {
		change_view(n, sender);
		ping_all(n);
	}
}

/* ---- every node ---------------------------------------------------------- */

static void
handle_ping(struct node *n, const struct message *m)
{
	const struct store *s = node_state(n);
	struct packet packet = {};

	if (!receive(n, m, &ping_type, &packet))
		return;
	packet.view = s->view;
	packet.incarnation = s->self.incarnation;
	packet.is_ready = is_primary(s) && s->batch > 0;
	node_send(n, m->src, wire_message(n, &pong_type, &packet));
}

static void
handle_relay(struct node *n, const struct message *m)
{
	struct packet packet = {};

	if (receive(n, m, &relay_type, &packet))
		serve(n, m, packet.call);
}

/* A client's request that this node has handed to the primary. */
struct relayed {
	struct request *request;
	json_t *tag; /* owned; NULL for a read */
};

static void
free_relayed(void *arg)
{
	json_decref(((struct relayed *)arg)->tag);
	free(arg);
}

static void
on_result(struct node *n, const struct message *reply, void *arg)
{
	const struct store *s = node_state(n);
	const struct relayed *relayed = arg;
	json_t *body =
	    reply != NULL ? json_copy(reply->body) : node_error_body(ERROR_TIMEOUT, "the primary did not answer");

	client_relay_end(s->relay, relayed->tag, body);
	request_reply(relayed->request, body);
	free_relayed(arg);
}

/* The network may double a relay. So a write whose client has no session gets this node's. */
static void
relay_to_primary(struct node *n, const struct message *m, json_t *call)
{
	const struct store *s = node_state(n);
	struct relayed *relayed = memory_alloc(sizeof(*relayed));

	if (!register_reads(json_object_get(call, "command")) && json_object_get(call, "tag") == NULL)
		json_object_set_new(call, "tag", client_relay_begin(s->relay));
	*relayed = (struct relayed){.request = node_defer(n, m), .tag = json_incref(json_object_get(call, "tag"))};
	node_rpc(n, node_peer(n, s->view.primary.node),
	    wire_message(n, &relay_type, &(struct packet){.view = s->view, .call = call}), NODE_DEADLINE_MS, on_result,
	    relayed, free_relayed);
}

/* The tag names the client's session and its msg_id, so a request is recognised whichever node relays it. */
static void
handle_client(struct node *n, const struct message *m)
{
	const struct store *s = node_state(n);
	json_t *command = kv_machine_command(n, m);
	json_auto_t *call = NULL;

	if (command == NULL)
		return;
	call = json_pack(
	    "{s:o, s:o*}", "command", command, "tag", register_reads(command) ? NULL : client_sessions_tag(m));
	if (s->view.number == 0)
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "there is no primary yet");
	else if (s->view.primary.node == node_index(n))
		serve(n, m, call);
	else
		relay_to_primary(n, m, call);
}

static void
start(struct node *n)
{
	struct store *s = node_state(n);

	s->view = (struct view){.primary = nobody, .backup = nobody};
	s->self = (struct server){.node = node_index(n), .incarnation = (int64_t)node_random(n, (uint64_t)1 << 48)};
	s->map.values = json_object();
	s->sessions = client_sessions_new(n);
	s->relay = client_relay_new(n);
	s->calls = json_array();
	STAILQ_INIT(&s->in_flight);
	STAILQ_INIT(&s->waiting);
	if (node_index(n) != VIEW_SERVICE)
		return;
	s->signs = node_array(n, sizeof(*s->signs));
	for (int i = 0; i < node_count(n); i++)
		s->signs[i] = (struct sign_of_life){.server = nobody, .asked_ms = node_now_ms(n) - 1};
	ping_all(n);
	node_every(n, PING_MS, tick, NULL, NULL);
}

static void
stop(struct node *n)
{
	struct store *s = node_state(n);

	close_batch(s);
	release(&s->in_flight, false);
	json_decref(s->calls);
	json_decref(s->map.values);
	client_sessions_free(s->sessions);
	client_relay_free(s->relay);
}

static json_t *
describe(struct node *n)
{
	const struct store *s = node_state(n);
	const char *role = is_primary(s)                      ? "primary"
			   : is_same(s->view.backup, s->self) ? "backup"
			   : node_index(n) == VIEW_SERVICE    ? "view service"
							      : "idle";
	json_t *description = json_pack("{s:s, s:I, s:o, s:o}", "role", role, "view", (json_int_t)s->view.number,
	    "primary", shape_node(n, s->view.primary.node), "backup", shape_node(n, s->view.backup.node));

	return shape_add_values(description, "values", s->map.values);
}

static const struct route routes[] = {
    {"read", handle_client},
    {"write", handle_client},
    {"cas", handle_client},
    {"ping", handle_ping},
    {"pong", handle_pong},
    {"relay", handle_relay},
    {"batch", handle_batch},
    {},
};

const struct program lin_kv_primary_backup_program = {
    .name = "lin-kv-primary-backup",
    .summary = "linearizable key-value store on a primary and a backup, which a view service chooses",
    .state_size = sizeof(struct store),
    .start = start,
    .stop = stop,
    .routes = routes,
    .describe = describe,
    .about = NODE_CATALOGUE("lin-kv-primary-backup", .durable_sibling = "lin-kv"),
};
