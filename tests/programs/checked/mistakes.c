/*
 * An echo node with the mistake that --mistake names. The comment before a function has what eddy must say of it, and
 * the report must name each line of that function which ends with the comment "named".
 */
#include <assert.h>
#include <string.h>
#include <unistd.h>

#include "kv.h"
#include "memory.h"
#include "node.h"
#include "task.h"

struct state {
	const char *mistake, *text;
	const struct message *message;
	json_t *values, *value;
	int counts[4], requests;
};

#define MISTAKE(name) static void name(struct node *n, const struct message *m, struct state *s, json_t *echo)

static void
count_up(struct node *n, void *counter)
{
	++*(int *)counter;
}

static void
read_reply(struct node *n, const struct message *reply, void *arg)
{
	node_log(n, LOG_LEVEL_INFO, "%s", reply->type);
}

static void
keep_reply(struct node *n, const struct message *reply, void *state)
{
	((struct state *)state)->message = reply;
}

static void
write_value(struct node *n, void *value)
{
	task_kv_write(n, LIN_KV, json_true(), value, 100);
}

static json_t *
answer_nothing(struct node *n, json_t *arg)
{
	return json_pack("{s:s}", "type", "echo_ok");
}

/* error: given up twice */
MISTAKE(gives_task_borrowed)
{
	node_answer_by_task(n, m, answer_nothing, json_object_get(m->body, "msg_id")); /* named */
}

/* error: given up twice */
MISTAKE(hands_over_borrowed)
{
	json_decref(json_pack("[o]", json_object_get(m->body, "msg_id"))); /* named */
}

/* error: used after it was freed */
MISTAKE(stores_borrowed)
{
	free(json_dumps(s->values, 0));         /* named */
	json_array_append_new(s->values, echo); /* named */
}

/* error: json_incref() keeps it longer */
MISTAKE(keeps_borrowed)
{
	s->requests += json_is_integer(s->value);      /* named */
	s->value = json_object_get(m->body, "msg_id"); /* named */
}

/* error: the text or a key of a JSON value */
MISTAKE(keeps_text)
{
	if (s->text != NULL && strcmp(s->text, "") == 0) /* named */
		return;
	/* cppcheck-suppress ignoredReturnValue ; eddy must find the mistake all the same */
	node_unpack(n, m, "{s:s}", "echo", &s->text); /* named */
}

/* error: a message was used after */
MISTAKE(keeps_src)
{
	if (s->text != NULL)
		node_log(n, LOG_LEVEL_INFO, "the last one was %s", s->text); /* named */
	s->text = m->src;
}

/* error: a message was used after */
MISTAKE(keeps_message)
{
	if (s->message != NULL)
		node_reply_type(n, s->message, "echo_ok"); /* named */
	s->message = m;
}

/* error: a message was used after */
MISTAKE(keeps_reply)
{
	if (s->message != NULL)
		s->value = s->message->body; /* named */
	node_rpc(n, LIN_TSO, json_pack("{s:s}", "type", "ts"), 100, keep_reply, s, NULL);
}

/* error: json_auto_t gave up a reference */
MISTAKE(sends_automatic)
{
	json_auto_t *body = json_pack("{s:s}", "type", "note"); /* named */

	node_send(n, node_id(n), body); /* named */
}

/* error: this body was sent already */
MISTAKE(sends_twice)
{
	json_t *body = json_pack("{s:s}", "type", "note"); /* named */

	for (int i = 0; i < 2; i++)
		node_send(n, node_id(n), body); /* named */
}

/* error: m->body is borrowed */
MISTAKE(forwards_body)
{
	node_send(n, LIN_KV, m->body); /* named */
}

/* error: json_array_clear() freed it */
MISTAKE(clears_first)
{
	json_t *first;

	json_array_append_new(s->values, json_integer(1));
	first = json_array_get(s->values, 0);
	json_array_clear(s->values); /* named */
	json_integer_set(first, 2);  /* named */
}

/* error: used after it was freed */
MISTAKE(gives_library_freed)
{
	json_t *value = json_integer(1); /* named */

	json_decref(value); /* named */
	node_task(n, write_value, value);
}

/* error: json_object_foreach_safe */
MISTAKE(deletes_in_loop)
{
	json_auto_t *copy = json_copy(m->body);
	const char *key;

	json_object_foreach (copy, key, echo) /* named */
		json_object_del(copy, key);
}

/* error: while it freed its state at the end */
MISTAKE(keeps_twice)
{
	node_keep(n, s->values); /* named */
}

/* error: free() was called on a JSON value */
MISTAKE(frees_value)
{
	free(json_object()); /* named */
}

/* error: points to none */
MISTAKE(stores_text)
{
	json_array_append(s->values, (void *)node_id(n)); /* named */
}

/* error: contains itself */
MISTAKE(makes_cycle)
{
	json_array_append_new(s->values, json_pack("[O]", s->values)); /* named */
	node_send(n, node_id(n), json_pack("{s:O}", "values", s->values));
}

/* error: Unexpected format character 'd' */
MISTAKE(wrong_letter)
{
	s->value = json_pack("{s:d, s:o}", "a", 1, "b", json_null()); /* named */
}

/* error: Expected format 's' */
MISTAKE(number_as_key)
{
	s->value = json_pack("{i:i}", 1, 2); /* named */
}

/* error: Unexpected end of format string */
MISTAKE(open_bracket)
{
	/* cppcheck-suppress ignoredReturnValue ; eddy must find the mistake all the same */
	node_unpack(n, m, "{s:o", "echo", &echo); /* named */
}

/* error: argument 2 after the format is missing */
MISTAKE(too_few)
{
	s->value = json_pack("{s:s}", "type"); /* named */
}

/* error: I needs a json_int_t by its address */
MISTAKE(narrow_target)
{
	/* cppcheck-suppress ignoredReturnValue ; eddy must find the mistake all the same */
	node_unpack(n, m, "{s:I}", "msg_id", &s->requests); /* named */
}

/* error: is the address of a bool */
MISTAKE(bool_target)
{
	bool flag;

	json_unpack(json_true(), "b", &flag); /* named */
}

/* error: returned NULL: NULL object */
MISTAKE(packs_missing)
{
	json_t *body = json_pack("{s:O}", "echo", json_object_get(m->body, "ecko")); /* named */

	node_reply(n, m, body); /* named */
}

/* error: ndex 4 out of bounds */
MISTAKE(beyond_member)
{
	s->counts[node_count(n) + 3] = 1; /* named */
}

/* error: beyond the end of the state */
MISTAKE(beyond_state)
{
	s[100].requests = 1; /* named */
}

/* error: `id`, which has 4 bytes */
MISTAKE(short_buffer)
{
	char id[4];

	sprintf(id, "%s-%s", node_id(n), m->src); /* named */
}

/* error: memory was used after it was freed */
MISTAKE(uses_freed)
{
	int *counter = memory_zero(sizeof(*counter)); /* named */

	node_after(n, 1, count_up, counter, NULL);
	free(counter); /* named */
}

/* error: after its function had returned */
MISTAKE(passes_local)
{
	int counter = 0;

	node_after(n, 1, count_up, &counter, NULL); /* named */
}

/* error: a NULL pointer was used */
MISTAKE(ignores_time_out)
{
	node_rpc(n, node_id(n), json_pack("{s:s}", "type", "note"), 1, read_reply, NULL, NULL);
}

/* error: ivision by zero */
MISTAKE(divides)
{
	s->requests %= node_count(n) - 1; /* named */
}

/* error: the stack is full */
MISTAKE(recurses)
{
	if (s->value == NULL)
		recurses(n, m, s, echo);
}

/* error: This is false: s->value != NULL */
MISTAKE(asserts)
{
	assert(s->value != NULL); /* named */
}

/* error: node_peer() got the index -1 */
MISTAKE(no_peer)
{
	fputs("no newline", stderr);
	s->text = node_peer(n, node_find(n, m->src)); /* named */
}

/* error: cap_ms is 0 */
MISTAKE(no_cap)
{
	node_rpc_retry(n, LIN_KV, json_object(), &(struct retry){10, 0, 0}, NULL, NULL, NULL); /* named */
}

/* error: only inside a task */
MISTAKE(waits_outside_task)
{
	task_sleep(n, 1); /* named */
}

/* error: a request was answered twice */
MISTAKE(answers_twice)
{
	struct request *request = node_defer(n, m);

	request_error(request, ERROR_ABORT, "no"); /* named */
	request_reply_type(request, "echo_ok");    /* named */
}

/* error: Use node_after() */
MISTAKE(sleeps)
{
	usleep(1000); /* named */
}

/* error: Use node_log() */
MISTAKE(prints)
{
	json_dumpf(m->body, stdout, 0); /* named */
}

/* warning: values leak again and again */
MISTAKE(leaks_value)
{
	json_t *number = json_integer(1); /* named */

	json_decref(json_pack("[O]", number)); /* named */
}

/* warning: memory leaks again and again */
MISTAKE(leaks_text)
{
	s->text = json_dumps(m->body, 0); /* named */
}

/* warning: memory leaks again and again */
MISTAKE(leaks_argument)
{
	node_after(n, 1, count_up, calloc(1, sizeof(int)), free); /* named */
}

/* warning: values leak again and again */
MISTAKE(leaks_from_library)
{
	fputs("no newline", stderr);
	json_object_size(node_error_body(ERROR_ABORT, "no")); /* named */
}

/* warning: got NULL in place of an array */
MISTAKE(stores_into_null)
{
	json_array_append(s->value, echo); /* named */
}

/* warning: more arguments than */
MISTAKE(too_many)
{
	json_decref(json_pack("{s:s}", "type", "note", "echo", echo)); /* named */
}

/* warning: no note between nodes was ever answered, and they are repeated */
MISTAKE(never_answers)
{
	const struct retry retry = {.initial_ms = 50, .cap_ms = 50};

	node_rpc_retry(n, node_id(n), json_pack("{s:s}", "type", "note"), &retry, NULL, NULL, NULL); /* named */
}

static void
handle_echo(struct node *n, const struct message *m)
{
	json_t *echo = json_object_get(m->body, "echo");
	struct state *s = node_state(n);

#define TRY(name) (strcmp(s->mistake, #name) == 0 ? name(n, m, s, echo) : (void)0)
	TRY(gives_task_borrowed);
	TRY(hands_over_borrowed);
	TRY(stores_borrowed);
	TRY(keeps_borrowed);
	TRY(keeps_text);
	TRY(keeps_src);
	TRY(keeps_message);
	TRY(keeps_reply);
	TRY(sends_automatic);
	TRY(sends_twice);
	TRY(forwards_body);
	TRY(clears_first);
	TRY(gives_library_freed);
	TRY(deletes_in_loop);
	TRY(keeps_twice);
	TRY(frees_value);
	TRY(stores_text);
	TRY(makes_cycle);
	TRY(wrong_letter);
	TRY(number_as_key);
	TRY(open_bracket);
	TRY(too_few);
	TRY(narrow_target);
	TRY(bool_target);
	TRY(packs_missing);
	TRY(beyond_member);
	TRY(beyond_state);
	TRY(short_buffer);
	TRY(uses_freed);
	TRY(passes_local);
	TRY(ignores_time_out);
	TRY(divides);
	TRY(recurses);
	TRY(asserts);
	TRY(no_peer);
	TRY(no_cap);
	TRY(waits_outside_task);
	TRY(answers_twice);
	TRY(sleeps);
	TRY(prints);
	TRY(leaks_value);
	TRY(leaks_text);
	TRY(leaks_argument);
	TRY(leaks_from_library);
	TRY(stores_into_null);
	TRY(too_many);
	TRY(never_answers);
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", echo));
}

static void
handle_note(struct node *n, const struct message *m)
{
}

static void
start(struct node *n)
{
	struct state *s = node_state(n);

	s->values = node_keep(n, json_array());
}

static const struct route routes[] = {{"echo", handle_echo}, {"note", handle_note}, {NULL, NULL}};
static const struct option_spec options[] = {{.name = "mistake", .help = "", .type = OPTION_TEXT, .text = ""}, {0}};

const struct program mistakes_program = {
    .name = "mistakes", .state_size = sizeof(struct state), .start = start, .routes = routes, .options = options};
