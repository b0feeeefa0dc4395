/* A right echo node in unusual styles. Its checked build must report nothing. */
#include <setjmp.h>
#include <string.h>

#include "kv.h"
#include "node.h"
#include "task.h"

#define FOUR(x) x, x, x, x

enum colour { RED, GREEN };

/* The list points into the middle of its items, and the value is not aligned. */
struct __attribute__((packed)) item {
	char tag;
	json_t *value;
	void *next;
};

struct state {
	json_t *all; /* it grows, and nothing frees it */
	void *items;
	uint64_t rpc;
	unsigned bits : 3;
};

static void
references(struct state *s, const struct message *m)
{
	void (*release)(json_t *) = json_decref;
	json_t *echo = json_object_get(m->body, "echo"), *made = json_object(), *value;
	struct item *item = malloc(sizeof(*item));
	const char *key;
	void *next;

	json_array_append_new(s->all, echo); /* handed over first, and paid for later */
	json_incref(echo);
	json_array_append_new(s->all, made); /* the array keeps it alive */
	json_object_update(made, m->body);
	json_object_foreach_safe (made, next, key, value)
		json_object_del(made, key);
	release(json_loadb("[1]", 3, 0, NULL));
	release(json_incref(m->body));
	json_decref(json_null());
	json_decref(NULL);
	free(realloc(json_dumps(m->body, 0), 1000));
	if (item != NULL) {
		*item = (struct item){.value = json_deep_copy(echo), .next = s->items};
		s->items = (char *)item + offsetof(struct item, next);
	}
}

static void
formats(const struct state *s, const struct message *m)
{
	const unsigned char bytes[] = {'a', 'b'};
	json_t *absent, *owned;
	enum colour colour;
	uint64_t id;
	size_t length;
	char *text;

	json_decref(json_pack("[i,i,b,f,I,I,n]", GREEN, s->bits, m != NULL, 1.0F, sizeof(id), m->msg_id));
	json_decref(
	    /* cppcheck-suppress varFuncNullUB ; the test is that eddy accepts this usual style */
	    json_pack("{s+:s#+%, s:s?, s:o*}", "a", "b", bytes, 2, bytes + 2, (size_t)0, "c", NULL, "d", (void *)0));
	json_decref(json_pack("[iiiiiiiiiiiiiiii iiiiiiiiiiiiiiii o]", FOUR(FOUR(1)), FOUR(FOUR('a')), json_array()));
	json_decref(json_pack(s->bits == 0 ? "[i]" : "[i,i]", 1, 2));
	json_decref(json_pack("[O]", json_object_get(m->body, "absent"))); /* NULL, as expected */
	json_unpack(m->body, "{s:s%, s:I, s:i, s?o *}", "echo", &text, &length, "msg_id", &id, "msg_id", &colour, "no",
	    &absent);
	if (json_unpack(m->body, "{s:I}", "echo", &id) != 0 && json_unpack(m->body, "{sO}", "echo", &owned) == 0)
		json_decref(owned);
}

static void
jump(void)
{
	jmp_buf back;

	if (setjmp(back) == 0)
		longjmp(back, 1);
}

/* Only its stack points to the value, for longer than the run. */
static void
linger(struct node *n, void *arg)
{
	json_auto_t *value = json_integer((json_int_t)node_random(n, 100));

	task_kv_write(n, LIN_KV, value, value, 100);
	task_sleep(n, 1000000);
}

static void
messages(struct node *n, struct state *s, const struct message *m)
{
	json_t *copy = json_copy(m->body); /* it has a msg_id, but wants no reply */

	json_object_set_new(copy, "type", json_string("note"));
	node_send(n, node_id(n), json_incref(copy));
	node_send(n, node_id(n), copy);
	node_cancel(n, s->rpc);
	s->rpc = node_rpc_retry(
	    n, node_id(n), json_pack("{ss}", "type", "ping"), &(struct retry){5, 5, 0}, NULL, NULL, NULL);
}

static void
handle_echo(struct node *n, const struct message *m)
{
	struct state *s = node_state(n);
	const struct message copy = *m;

	if (s->all == NULL)
		s->all = json_array();
	references(s, m);
	formats(s, m);
	jump();
	messages(n, s, m);
	node_task(n, linger, NULL);
	json_object_set_new(m->body, "type", json_string("echo_ok"));
	node_reply(n, &copy, json_incref(m->body));
}

static void
handle_ping(struct node *n, const struct message *m)
{
	node_send(n, m->src, json_pack("{sssI}", "type", "pong", "in_reply_to", m->msg_id));
}

static void
handle_note(struct node *n, const struct message *m)
{
}

const struct program unusual_program = {.name = "unusual",
    .state_size = sizeof(struct state),
    .routes = (const struct route[]){{"echo", handle_echo}, {"ping", handle_ping}, {"note", handle_note}, {0}}};
