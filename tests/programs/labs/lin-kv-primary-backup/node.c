/*
 * The reference of the lab lin-kv-primary-backup. Views name servers as "n1/4711", with a number that each start draws
 * anew. The primary performs a request at once, and holds the reply back until the backup has confirmed a batch with
 * that request. One batch is in flight at a time, and batch 0 of a view is the whole store.
 */
#include "../once.h"

#define MISTAKE "" /* the name of one to plant, besides that of --bug */

constexpr int HEARTBEAT_MS = 100;
constexpr int DEAD_MS = 500;

enum {
	BUG_NO_TRANSFER = 2,
	BUG_READS_ALONE = 3,
	BUG_RELAYS_AS_ITS_OWN = 4,
	BUG_SAME_NAME = 5,
	BUG_TRANSFER_WITHOUT_TABLE = 6,
};

struct name {
	char text[48]; /* "": nobody */
};

struct view {
	json_int_t number;
	struct name primary;
	struct name backup;
};

struct server {
	int64_t bug;
	struct view view;

	/* The view service. */
	json_t *heard; /* by name: the time of the last heartbeat */
	bool is_acknowledged;

	/* A server. */
	struct name name;
	json_t *store;
	json_int_t batch;   /* at the primary, the one in flight; at the backup, the next one */
	json_t *in_flight;  /* a call is a relay, with "via" and "reply" */
	json_t *waiting;    /* the calls for the next batch */
	json_t *message;    /* that has the batch in flight; empty: there is none */
	json_int_t relayed; /* a count of requests */
};

static bool
mistake(const char *name)
{
	return strcmp(MISTAKE, name) == 0;
}

static struct name
name_of(const char *text)
{
	struct name name;

	snprintf(name.text, sizeof(name.text), "%s", text != NULL ? text : "");
	return name;
}

static const char *
text_in(const json_t *object, const char *key)
{
	return json_string_value(json_object_get(object, key));
}

static bool
is_same(struct name a, struct name b)
{
	return strcmp(a.text, b.text) == 0;
}

static struct name
node_of(struct name server)
{
	server.text[strcspn(server.text, "/")] = '\0';
	return server;
}

/* ---- the view service ---------------------------------------------------- */

static bool
is_alive(struct node *n, struct name server)
{
	const struct server *s = node_state(n);

	return json_object_get(s->heard, server.text) != NULL &&
	       node_now_ms(n) - member(s->heard, server.text) < DEAD_MS;
}

static struct name
idle_server(struct node *n)
{
	const struct server *s = node_state(n);

	for (void *i = json_object_iter(s->heard); i != NULL; i = json_object_iter_next(s->heard, i)) {
		const struct name name = name_of(json_object_iter_key(i));

		if (is_alive(n, name) && !is_same(name, s->view.primary) && !is_same(name, s->view.backup))
			return name;
	}
	return name_of("");
}

static void
change_view(struct server *s, struct name primary, struct name backup)
{
	s->view = (struct view){.number = s->view.number + 1, .primary = primary, .backup = backup};
	s->is_acknowledged = false;
}

static void
handle_heartbeat(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	const struct name sender = name_of(text_in(m->body, "name"));
	const bool is_primary = is_same(sender, s->view.primary);

	json_object_set_new(s->heard, sender.text, json_integer(node_now_ms(n)));
	if (is_primary && member(m->body, "ready") == s->view.number)
		s->is_acknowledged = true;
	if (s->view.number == 0)
		change_view(s, sender, name_of(""));
	else if ((is_same(sender, s->view.backup) && s->is_acknowledged && !is_alive(n, s->view.primary)) ||
		 (is_primary && !is_alive(n, s->view.backup) && !is_same(idle_server(n), s->view.backup)))
		change_view(s, sender, idle_server(n));
	node_send(n, m->src,
	    json_pack("{s:s, s:I, s:s, s:s}", "type", "view", "number", s->view.number, "primary", s->view.primary.text,
		"backup", s->view.backup.text));
}

/* ---- the primary --------------------------------------------------------- */

static void
answer(struct node *n, const json_t *call)
{
	json_t *reply = json_copy(json_object_get(call, "reply"));

	json_object_set(reply, "in_reply_to", json_object_get(call, "msg_id"));
	node_send(n, text_in(call, "via"), reply);
}

static void
answer_all(struct node *n, json_t *calls)
{
	for (size_t i = 0; i < json_array_size(calls); i++)
		answer(n, json_array_get(calls, i));
	json_array_clear(calls);
}

/* Steals what the batch has. */
static void
send_batch(struct node *n, const char *key, json_t *contents)
{
	const struct server *s = node_state(n);

	json_array_extend(s->in_flight, s->waiting);
	json_array_clear(s->waiting);
	json_object_clear(s->message);
	json_object_update_new(s->message, json_pack("{s:s, s:I, s:I, s:o}", "type", "batch", "view", s->view.number,
					       "batch", s->batch, key, contents));
	node_send(n, node_of(s->view.backup).text, json_copy(s->message));
}

static void
advance(struct node *n)
{
	const struct server *s = node_state(n);

	if (s->view.backup.text[0] == '\0') {
		answer_all(n, s->in_flight);
		answer_all(n, s->waiting);
	} else if (json_object_size(s->message) == 0 && json_array_size(s->waiting) > 0) {
		send_batch(n, "calls", json_copy(s->waiting));
	}
}

static json_t *
perform(const struct server *s, const json_t *call)
{
	return once_perform(s->store, text_in(call, "client"), json_object_get(call, "request"));
}

static void
handle_relay(struct node *n, const struct message *m)
{
	const struct server *s = node_state(n);
	const json_t *request = json_object_get(m->body, "request");
	const bool is_copy = item(once_last(s->store, text_in(m->body, "client")), 0) == member(request, "msg_id");
	json_auto_t *call = json_copy(m->body);
	json_t *reply;

	if (!is_same(s->view.primary, s->name) || (reply = perform(s, call)) == NULL)
		return;
	json_object_set_new(call, "reply", reply);
	json_object_set_new(call, "via", json_string(m->src));
	if ((bug(n, BUG_READS_ALONE) && strcmp(text_in(request, "type"), "read") == 0) ||
	    (mistake("answers-copies-at-once") && is_copy))
		answer(n, call);
	else
		json_array_append(s->waiting, call);
	advance(n);
}

static void
handle_confirm(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);

	if (json_object_size(s->message) == 0 || member(m->body, "view") != s->view.number ||
	    (member(m->body, "batch") != s->batch && !mistake("counts-old-confirmations")))
		return;
	s->batch++;
	json_object_clear(s->message);
	answer_all(n, s->in_flight);
	advance(n);
}

/* ---- the backup ---------------------------------------------------------- */

static void
handle_batch(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	const json_t *calls = json_object_get(m->body, "calls");
	const json_int_t batch = member(m->body, "batch");

	if (member(m->body, "view") != s->view.number || !is_same(s->view.backup, s->name) || batch > s->batch)
		return;
	if (batch == s->batch) {
		if (batch == 0 && !bug(n, BUG_NO_TRANSFER))
			json_object_update(s->store, json_object_get(m->body, "store"));
		for (size_t i = 0; i < json_array_size(calls); i++)
			json_decref(perform(s, json_array_get(calls, i)));
		s->batch++;
	}
	node_send(n, m->src, json_pack("{s:s, s:I, s:I}", "type", "confirm", "view", s->view.number, "batch", batch));
}

/* ---- every node ---------------------------------------------------------- */

static void
handle_view(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	json_t *store;

	if (member(m->body, "number") <= s->view.number)
		return;
	s->view = (struct view){.number = member(m->body, "number"),
	    .primary = name_of(text_in(m->body, "primary")),
	    .backup = name_of(text_in(m->body, "backup"))};
	s->batch = 0;
	json_object_clear(s->message);
	if (!is_same(s->view.primary, s->name)) {
		json_array_clear(s->in_flight);
		json_array_clear(s->waiting);
	} else if (s->view.backup.text[0] == '\0') {
		advance(n);
	} else {
		store = json_deep_copy(s->store);
		if (bug(n, BUG_TRANSFER_WITHOUT_TABLE))
			json_object_clear(json_object_get(store, "last"));
		send_batch(n, "store", store);
	}
}

static void
tick(struct node *n, void *)
{
	const struct server *s = node_state(n);
	const bool is_ready = s->batch > 0 || s->view.backup.text[0] == '\0';

	node_send(n, node_peer(n, 0),
	    json_pack(
		"{s:s, s:s, s:I}", "type", "heartbeat", "name", s->name.text, "ready", is_ready ? s->view.number : 0));
	if (json_object_size(s->message) > 0)
		node_send(n, node_of(s->view.backup).text, json_copy(s->message));
}

static void
handle_operation(struct node *n, const struct message *m)
{
	struct server *s = node_state(n);
	const bool as_own = bug(n, BUG_RELAYS_AS_ITS_OWN);
	json_t *request;

	if (s->view.number == 0) {
		node_error(n, m, ERROR_TEMPORARILY_UNAVAILABLE, "there is no primary yet");
		return;
	}
	request = json_copy(m->body);
	if (as_own)
		json_object_set_new(request, "msg_id", json_integer(++s->relayed));
	node_rpc(n, node_of(s->view.primary).text,
	    json_pack("{s:s, s:s, s:o}", "type", "relay", "client", as_own ? s->name.text : m->src, "request", request),
	    PASS_ON_MS, pass_back, node_defer(n, m), NULL);
}

static void
start(struct node *n)
{
	struct server *s = node_state(n);

	snprintf(s->name.text, sizeof(s->name.text), "%s/%d", node_id(n),
	    bug(n, BUG_SAME_NAME) ? 0 : (int)node_random(n, 1000000000));
	s->heard = node_keep(n, json_object());
	s->store = node_keep(n, once_new());
	s->in_flight = node_keep(n, json_array());
	s->waiting = node_keep(n, json_array());
	s->message = node_keep(n, json_object());
	if (node_index(n) > 0)
		node_every(n, HEARTBEAT_MS, tick, NULL, NULL);
}

static const struct route routes[] = {{"read", handle_operation}, {"write", handle_operation},
    {"cas", handle_operation}, {"heartbeat", handle_heartbeat}, {"view", handle_view}, {"relay", handle_relay},
    {"batch", handle_batch}, {"confirm", handle_confirm}, {}};

const struct program node_program = {REFERENCE(struct server), .start = start};
