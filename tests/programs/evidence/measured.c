/*
 * A node whose costs are known in advance, for tests/scripts/more/evidence/figures.sh. Each node has registers and a
 * set of its own.
 *
 *	write	stores 1000 characters, sends a note to each peer, and answers after 100 ms. 4 s later it sends one more
 *	read	gives error 20 after 300 ms if the key has no value. Otherwise the next node answers, after 40 ms
 *	cas	asks seq-kv once, lin-kv twice and lww-kv three times, and answers after 60 ms
 *	add	answers at once, and tells the peers 250 ms later unless the element is negative
 */
#include <stdio.h>

#include "node.h"

constexpr int RECORD_LENGTH = 1000;

struct state {
	json_t *registers, *elements;
};

/* A message that waits for its timer. */
static void
send_now(struct node *n, void *message)
{
	node_send(n, json_string_value(json_array_get(message, 0)), json_incref(json_array_get(message, 1)));
	json_decref(message);
}

static void
drop_message(void *message)
{
	json_decref(message);
}

static void
send_after(struct node *n, int64_t ms, const char *dest, json_t *body)
{
	node_after(n, ms, send_now, json_pack("[s, o]", dest, body), drop_message);
}

static json_t *
reply_to(const struct message *m, const char *type)
{
	return json_pack("{s:s, s:I}", "type", type, "in_reply_to", (json_int_t)m->msg_id);
}

static const char *
next_node(const struct node *n, int distance)
{
	return node_peer(n, (node_index(n) + distance) % node_count(n));
}

/* Without --data-dir it writes a file itself, as a program in another language would. */
static void
store(struct node *n)
{
	FILE *file;

	if (node_is_durable(n)) {
		node_append(n, json_sprintf("%0*d", RECORD_LENGTH, 0));
		node_sync(n);
	} else if ((file = fopen("data", "a")) != NULL) {
		fprintf(file, "%0*d", RECORD_LENGTH, 0);
		fclose(file);
	}
}

static void
handle_write(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);

	json_object_set(s->registers, "value", json_object_get(m->body, "value"));
	store(n);
	for (int i = 1; i < node_count(n); i++)
		node_send(n, next_node(n, i), json_pack("{s:s}", "type", "note"));
	send_after(n, 100, m->src, reply_to(m, "write_ok"));
	send_after(n, 4000, next_node(n, 1), json_pack("{s:s}", "type", "note"));
}

static void
handle_read(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	json_t *value = json_object_get(s->registers, "value");
	const bool is_of_set = json_object_get(m->body, "key") == NULL;
	json_t *reply = reply_to(m, is_of_set || value != NULL ? "read_ok" : "error");

	if (is_of_set) {
		json_object_set(reply, "value", s->elements);
		node_send(n, m->src, reply);
	} else if (value == NULL) {
		json_object_set_new(reply, "code", json_integer(ERROR_KEY_DOES_NOT_EXIST));
		send_after(n, 300, m->src, reply);
	} else {
		json_object_set(reply, "value", value);
		send_after(
		    n, 40, next_node(n, 1), json_pack("{s:s, s:s, s:o}", "type", "pass", "to", m->src, "reply", reply));
	}
}

static void
handle_pass(struct node *n, const struct message *m)
{
	node_send(n, json_string_value(json_object_get(m->body, "to")), json_incref(json_object_get(m->body, "reply")));
}

static void
handle_cas(struct node *n, const struct message *m)
{
	static const char *const services[] = {"seq-kv", "lin-kv", "lin-kv", "lww-kv", "lww-kv", "lww-kv", NULL};
	const struct state *s = node_state(n);

	json_object_set(s->registers, "value", json_object_get(m->body, "to"));
	for (const char *const *service = services; *service != NULL; service++)
		node_rpc(n, *service, json_pack("{s:s, s:i}", "type", "read", "key", 0), 1000, NULL, NULL, NULL);
	send_after(n, 60, m->src, reply_to(m, "cas_ok"));
}

static void
handle_add(struct node *n, const struct message *m)
{
	const struct state *s = node_state(n);
	json_t *element = json_object_get(m->body, "element");

	json_array_append(s->elements, element);
	node_reply_type(n, m, "add_ok");
	for (int i = 1; is_client(m->src) && json_integer_value(element) >= 0 && i < node_count(n); i++)
		send_after(n, 250, next_node(n, i), json_pack("{s:s, s:O}", "type", "add", "element", element));
}

static void
handle_note(struct node *, const struct message *)
{
}

static void
start(struct node *n)
{
	struct state *s = node_state(n);

	s->registers = node_keep(n, json_object());
	s->elements = node_keep(n, json_array());
}

static const struct route routes[] = {{"write", handle_write}, {"read", handle_read}, {"cas", handle_cas},
    {"add", handle_add}, {"pass", handle_pass}, {"note", handle_note}, {}};

const struct program measured_program = {
    .name = "measured",
    .summary = "has costs that are known in advance",
    .state_size = sizeof(struct state),
    .start = start,
    .routes = routes,
};
