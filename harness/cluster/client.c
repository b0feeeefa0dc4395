/*
 * An endpoint of the network that waits for one reply at a time. Like
 * Maelstrom's client it takes messages from its queue only while it waits, so
 * that messages which arrive between two requests are examined, and discarded,
 * during the next one.
 */
#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client.h"
#include "client_retry.h"
#include "encode.h"
#include "harness/os/zeroed_array.h"
#include "harness/value/sentence.h"
#include "memory.h"
#include "node_errors.h"

struct client {
	struct clients *all;
	int number;
	struct endpoint *endpoint;
	int64_t next_msg_id;
	int64_t answered_id; /* the msg_id of the last request that was sent once, and got its reply in time; 0: none */
	bool may_retry;      /* see client_allow_retries() */
	bool is_insistent;   /* see client_keep_session() */
	int64_t session;     /* 0: it has none yet, or has given it up */
	struct random random;

	/* The request under way. */
	bool waiting;
	bool continues; /* see client_continue() */
	bool is_repeated;
	struct retry_plan plan;
	const char *dest;
	const char *asked[RETRY_ATTEMPTS]; /* by the attempts that were left then; NULL: there was no such attempt */
	int64_t msg_id, sent, timeout_ms;
	uint64_t timeout;
	struct arena *arena;
	answer_fn *answer;
	void *arg;

	void *memory; /* of the workload */
	struct buffer line;
};

static bool receive(void *, const struct envelope *);

void
clients_free(struct clients *clients)
{
	written_free(&clients->written);
	value_pool_free(&clients->replies);
	arena_free(&clients->scratch);
	free(clients->overdue);
}

struct client *
client_open(struct clients *clients)
{
	struct client *client = memory_zero(sizeof(*client));
	char id[16];

	client->all = clients;
	client->number = clients->next++;
	if (clients->net == NULL)
		return client;
	snprintf(id, sizeof(id), "c%d", client->number);
	client->endpoint = net_add(clients->net, id, receive, client);
	endpoint_pause(client->endpoint);
	return client;
}

void
client_close(struct client *client)
{
	if (client == NULL)
		return;
	if (client->endpoint != NULL) {
		loop_cancel(client->all->loop, client->timeout);
		net_remove(client->all->net, client->endpoint);
	}
	buffer_free(&client->line);
	free(client);
}

const char *
client_id(const struct client *client)
{
	return endpoint_id(client->endpoint);
}

int
client_number(const struct client *client)
{
	return client->number;
}

void *
client_memory(struct client *client, struct arena *arena, size_t size)
{
	if (client->memory == NULL)
		client->memory = arena_zero(arena, size);
	return client->memory;
}

int64_t
client_now(const struct client *client)
{
	return client->all->loop != NULL ? loop_now(client->all->loop) : client->all->now;
}

int64_t
client_latency_ms(const struct client *client)
{
	return client->all->net != NULL ? net_latency_mean_ms(client->all->net) : 0;
}

bool
client_knows_node(const struct client *client, const char *id)
{
	return client->all->net != NULL && net_has_node(client->all->net, id);
}

struct written *
client_written(struct client *client)
{
	return &client->all->written;
}

void
client_report(struct client *client, const char *node, const struct value *reply, struct breach breach)
{
	struct buffer line = {0};

	json_write(&line, reply);
	breach.line = line.bytes;
	breach.length = line.length;
	protocol_add(client->all->protocol, node, &breach);
	buffer_free(&line);
}

/* ---- answers ----------------------------------------------------------------- */

/* Ends the wait before the callback, which may send the next request or close the client. */
static void
finish(struct client *client, enum answer answer, const struct value *body)
{
	client->waiting = false;
	if (client->endpoint != NULL) {
		endpoint_pause(client->endpoint);
		net_hit_next(client->endpoint, RETRY_MIXED, 0);
		loop_cancel(client->all->loop, client->timeout);
	}
	client->timeout = 0;
	client->answer(client->arg, answer, body);
}

const struct overdue *
client_overdue(const struct client *client)
{
	return (size_t)client->number < client->all->overdue_length ? client->all->overdue[client->number] : NULL;
}

/* A message that is on its way to the client may be the reply, which clients_note_reply() has missed then. */
static void
timed_out(void *arg)
{
	static const struct value unread = {.type = VALUE_MAP};
	struct client *client = arg;
	struct clients *all = client->all;
	struct overdue *overdue = arena_alloc(client->arena, sizeof(*overdue));

	ZEROED_ARRAY_EXTEND(all->overdue, all->overdue_length, client->number);
	*overdue = (struct overdue){.msg_id = client->msg_id,
	    .sent = client->sent,
	    .replied = client_now(client),
	    .reply = client->endpoint != NULL && endpoint_has_mail(client->endpoint) ? &unread : NULL,
	    .earlier = all->overdue[client->number]};
	all->overdue[client->number] = overdue;
	for (int i = 0; i < RETRY_ATTEMPTS; i++) /* this ends with the first attempt */
		if (client->asked[i] != NULL)
			client->dest = client->asked[i];
	finish(client, ANSWER_TIMEOUT, NULL);
}

static void
note_reply(struct clients *all, size_t number, const char *body, size_t length, int64_t now)
{
	struct overdue *overdue = number < all->overdue_length ? all->overdue[number] : NULL;
	const struct value *reply, *in_reply_to;
	struct arena arena = {0};
	const char *error;

	if (overdue == NULL || all->late == NULL)
		return;
	reply = json_read(&arena, &body, body + length, &error);
	in_reply_to = value_get(reply, "in_reply_to");
	if (in_reply_to != NULL && in_reply_to->type == VALUE_INT) {
		while (overdue->msg_id > in_reply_to->integer && overdue->earlier != NULL)
			overdue = overdue->earlier;
		if (overdue->msg_id == in_reply_to->integer && overdue->reply == NULL) {
			overdue->reply = value_copy(all->late, reply);
			overdue->replied = now;
		}
	}
	arena_free(&arena);
}

void
clients_note_reply(struct clients *all, const char *client, const char *body, size_t length)
{
	if (all->overdue_length > 0)
		note_reply(all, strtoul(client + 1, NULL, 10), body, length, loop_now(all->loop));
}

/* Returns a keyword that shares the text of a string. */
static const struct value *
keyword_of(struct arena *arena, const struct value *string)
{
	struct value *keyword = arena_alloc(arena, sizeof(*keyword));

	*keyword = *string;
	keyword->type = VALUE_KEYWORD;
	keyword->length = strlen(string->text);
	return keyword;
}

/* Returns the body with keywords for its string keys. Nested maps stay as they are. */
static const struct value *
keywordize(struct arena *arena, const struct value *body)
{
	struct value *map = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; i + 1 < body->count; i += 2) {
		const struct value *key = body->items[i];

		if (key->type == VALUE_STRING)
			key = keyword_of(arena, key);
		value_put(arena, map, key, body->items[i + 1]);
	}
	return map;
}

/*
 * Explains what is wrong with a reply whose in_reply_to is not the open request's. Returns false if it is right: the
 * reply answers an earlier request that has timed out.
 */
static bool
explain_stray(const struct client *client, const struct value *body, struct buffer *cause, struct buffer *signature)
{
	const struct value *type = value_get(body, "type"), *in_reply_to = value_get(body, "in_reply_to");
	const char *name = type != NULL && type->type == VALUE_STRING ? type->text : "a message";
	const char *wanted = "in_reply_to must be the request's msg_id,";

	buffer_printf(signature, "sent-%s", name);
	if (in_reply_to == NULL || in_reply_to->type == VALUE_NIL) {
		buffer_append_string(signature, "-without-in_reply_to");
		buffer_printf(cause, "sent %s without in_reply_to: %s %" PRId64, name, wanted, client->msg_id);
	} else if (in_reply_to->type == VALUE_STRING) {
		buffer_append_string(signature, "-whose-in_reply_to-is-a-string");
		buffer_printf(cause, "sent %s whose in_reply_to is a string: %s %" PRId64 ", a number", name, wanted,
		    client->msg_id);
	} else if (in_reply_to->type != VALUE_INT) {
		buffer_append_string(signature, "-whose-in_reply_to-is-not-an-integer");
		buffer_printf(
		    cause, "sent %s whose in_reply_to is not an integer: %s %" PRId64, name, wanted, client->msg_id);
	} else if (in_reply_to->integer < 1 || in_reply_to->integer > client->msg_id) {
		buffer_printf(cause, "sent %s, but no request %" PRId64 " is open: %s %" PRId64, name,
		    in_reply_to->integer, wanted, client->msg_id);
	}
	return cause->length > 0;
}

/* Reports a discarded reply (Maelstrom's clients discard it silently) unless it is merely late. */
static void
report_stray(struct client *client, const char *node, const struct value *body)
{
	struct buffer cause = {0}, signature = {0};

	if (explain_stray(client, body, &cause, &signature))
		client_report(client, node, body,
		    (struct breach){
			.rule = "in-reply-to", .signature = buffer_string(&signature), .cause = buffer_string(&cause)});
	else if (value_get(body, "in_reply_to")->integer == client->answered_id)
		client_report(client, node, body,
		    (struct breach){.rule = "reply-twice",
			.cause = SENTENCE("reply-twice", "answered a request that already had its reply"),
			.warning = true});
	buffer_free(&signature);
	buffer_free(&cause);
}

/* Returns NULL if the body is not a JSON object. */
static const struct value *
read_body(struct client *client, const struct envelope *envelope)
{
	struct value_pool *pool = &client->all->replies;
	struct arena *arena = pool->arena != NULL ? &client->all->scratch : client->arena;
	const char *cursor = envelope->body, *error = NULL;
	const struct value *body;
	struct value *shared;

	arena_clear(&client->all->scratch);
	body = json_read(arena, &cursor, envelope->body + envelope->length, &error);
	if (body == NULL || body->type != VALUE_MAP)
		return NULL;
	if (pool->arena == NULL)
		return body;
	shared = value_collection(arena, VALUE_MAP);
	for (size_t i = 0; i < body->count; i++)
		value_push(arena, shared, value_pool_share(pool, body->items[i]));
	return shared;
}

static bool
has_code(const struct value *body, enum error wanted)
{
	const struct value *code = value_get(body, "code");

	return code != NULL && code->type == VALUE_INT && code->integer == wanted;
}

/* Error 0 may mean that the session has expired, so the next request opens another one. */
void
client_answer(struct client *client, const struct value *body)
{
	body = keywordize(client->arena, body);
	if (client->session != 0 && !client->is_insistent && has_code(body, ERROR_TIMEOUT))
		client->session = 0;
	finish(client, value_is_string(value_get(body, "type"), "error") ? ANSWER_ERROR : ANSWER_REPLY, body);
}

static bool
receive(void *arg, const struct envelope *envelope)
{
	struct client *client = arg;
	const struct value *body, *in_reply_to;

	assert(client->waiting);
	if ((body = read_body(client, envelope)) == NULL)
		return true;
	in_reply_to = value_get(body, "in_reply_to");
	if (in_reply_to == NULL || in_reply_to->type != VALUE_INT || in_reply_to->integer != client->msg_id) {
		report_stray(client, envelope->src, body);
		return true;
	}
	for (int i = 0; i < RETRY_ATTEMPTS && client->is_repeated; i++)
		if (client->asked[i] != NULL && strcmp(client->asked[i], envelope->src) == 0)
			client->dest = client->asked[i];
	client->answered_id = client->is_repeated ? 0 : client->msg_id;
	client_answer(client, body);
	return true;
}

static bool
is_from_outsider(const struct client *client, const struct value *body)
{
	return client->all->knows_members && has_code(body, ERROR_NOT_A_MEMBER);
}

bool
client_refuses_attempt(const struct client *client, const struct value *body)
{
	return client->is_repeated && (has_code(body, ERROR_TEMPORARILY_UNAVAILABLE) || is_from_outsider(client, body));
}

const char *
client_error_name(const struct client *client, const struct value *body, bool *definite)
{
	const char *name = error_body_name(body, definite);

	*definite = (*definite || is_from_outsider(client, body)) && !client_refuses_attempt(client, body);
	return is_from_outsider(client, body) ? ERROR_NAME_NOT_A_MEMBER : name;
}

/* ---- requests ------------------------------------------------------------------ */

void
client_continue(struct client *client)
{
	client->continues = true;
}

void
client_allow_retries(struct client *client, uint64_t seed, uint64_t key)
{
	client->may_retry = true;
	random_seed(&client->random, seed, "retry", key);
}

void
client_forbid_retries(struct client *client)
{
	client->may_retry = false;
	client->session = 0;
}

void
client_keep_session(struct client *client)
{
	client->is_insistent = true;
}

static void retry(void *arg);

static void
send_attempt(struct client *client, enum net_request request)
{
	const struct clients *all = client->all;

	if (client->plan.attempts_left > 0)
		client->timeout = loop_after(all->loop, client->plan.wait_ms * MS_NS, retry, client);
	else
		client->timeout = loop_after(all->loop, client->timeout_ms * MS_NS, timed_out, client);
	client->asked[client->plan.attempts_left] = client->dest;
	net_hit_next(client->endpoint, client->plan.way, client->plan.delay_ms);
	net_mark_request(all->net, request);
	net_mark_session(all->net, client->session);
	net_send(all->net, client_id(client), client->dest, client->line.bytes, client->line.length);
	net_mark_session(all->net, 0);
	net_mark_request(all->net, REQUEST_FIRST);
	endpoint_resume(client->endpoint);
}

void
client_repeat(struct client *client, const char *dest)
{
	client->waiting = client->is_repeated = true;
	client->dest = dest;
	client->sent = client_now(client);
	send_attempt(client, REQUEST_REPEATED);
}

const char *
client_last_node(const struct client *client)
{
	return client->dest;
}

static const char *
next_node(const struct client *client)
{
	const struct clients *all = client->all;

	for (int i = 0; all->nodes != NULL && i < all->node_count; i++)
		if (strcmp(all->nodes[i], client->dest) == 0)
			return all->nodes[(i + client->plan.next) % all->node_count];
	return client->dest;
}

static void
retry(void *arg)
{
	struct client *client = arg;

	client->plan = (struct retry_plan){.attempts_left = client->plan.attempts_left - 1,
	    .wait_ms = client->timeout_ms / 2,
	    .next = client->plan.next};
	net_count_retry(client->all->net);
	client_repeat(client, next_node(client));
}

void
client_request(struct client *client, const char *dest, struct arena *arena, const struct value *body,
    int64_t timeout_ms, answer_fn *answer, void *arg)
{
	const bool continues = client->continues;

	assert(!client->waiting && body->type == VALUE_MAP);
	client->continues = client->is_repeated = false;
	client->waiting = true;
	client->msg_id = ++client->next_msg_id;
	client->sent = client_now(client);
	client->arena = arena;
	client->answer = answer;
	client->arg = arg;

	client->line.length = 0;
	json_write(&client->line, body);
	client->line.length--; /* the closing brace */
	buffer_append_string(&client->line, body->count > 0 ? ",\"msg_id\":" : "\"msg_id\":");
	encode_integer(&client->line, client->msg_id);
	buffer_append_char(&client->line, '}');
	client->dest = dest;
	if (client->endpoint == NULL)
		return;
	client->timeout_ms = timeout_ms;
	client->plan = (struct retry_plan){};
	memset(client->asked, 0, sizeof(client->asked));
	if (client->session == 0 && (client->may_retry || client->is_insistent))
		client->session = net_open_session(client->all->net);
	if (client->may_retry)
		client->plan = retry_plan_draw(
		    net_get_retry(client->all->net, dest), timeout_ms, client->all->node_count, &client->random);
	send_attempt(client, continues ? REQUEST_SEQUEL : REQUEST_FIRST);
}

/* ---- without a network ---------------------------------------------------------- */

const char *
client_pending(struct client *client)
{
	return client->waiting ? buffer_string(&client->line) : NULL;
}

bool
client_deliver(struct client *client, const char *node, const char *body)
{
	const int64_t msg_id = client->msg_id;

	note_reply(client->all, (size_t)client->number, body, strlen(body), client_now(client));
	receive(client, &(struct envelope){.src = node, .body = body, .length = strlen(body)});
	return !client->waiting || client->msg_id != msg_id;
}

void
client_time_out(struct client *client)
{
	assert(client->waiting);
	timed_out(client);
}
