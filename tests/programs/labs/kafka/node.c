/*
 * The reference of the lab kafka. A key's owner has its log and its committed offset, and nobody else has a copy. The
 * node that a client asks splits the request by owners, and repeats each part until it is answered. A part has "keys",
 * an object whose values depend on the request, and so has its answer.
 */
#include "../perform.h"

#define RETRY_MS     300
#define GIVE_UP_MS   3000
#define TAKE_OVER_MS 1000

enum {
	BUG_NO_COMMITS = 2,
	BUG_OWNS_ALL = 3,
	BUG_ONE_OWNER = 5,
	BUG_APPENDS_AGAIN = 6,
	BUG_NO_DISK = 7,
	BUG_TAKES_OVER = 8,
};

struct broker {
	int64_t bug;
	json_t *logs;      /* by key: an array of messages */
	json_t *committed; /* by key */
	json_t *offsets;   /* by the id of a send */
};

/* ---- as an owner ---- */

/* A record is {key, id, msg} or {key, offset}. */
static void
apply(struct broker *b, json_t *record)
{
	const char *key = json_string_value(json_object_get(record, "key"));
	const char *id = json_string_value(json_object_get(record, "id"));

	if (id == NULL) {
		json_object_set(b->committed, key, json_object_get(record, "offset"));
		return;
	}
	if (json_object_get(b->logs, key) == NULL)
		json_object_set_new(b->logs, key, json_array());
	json_object_set_new(b->offsets, id, json_integer((json_int_t)json_array_size(json_object_get(b->logs, key))));
	json_array_append(json_object_get(b->logs, key), json_object_get(record, "msg"));
}

/* Steals the record. */
static void
change(struct node *n, json_t *record)
{
	apply(node_state(n), record);
	if (bug(n, BUG_NO_DISK)) {
		json_decref(record);
		return;
	}
	node_append(n, record);
	node_sync(n);
}

/* What an owner does for one key of a request. Returns the key's part of the answer, or NULL if it has none. */
typedef json_t *serve_fn(struct node *, const char *key, json_t *argument);

static json_t *
serve_send(struct node *n, const char *key, json_t *send)
{
	struct broker *b = node_state(n);
	const char *id = json_string_value(json_object_get(send, "id"));

	if (json_object_get(b->offsets, id) == NULL || bug(n, BUG_APPENDS_AGAIN))
		change(n, json_pack("{s:s, s:s, s:O}", "key", key, "id", id, "msg", json_object_get(send, "msg")));
	return json_incref(json_object_get(b->offsets, id));
}

static json_t *
serve_poll(struct node *n, const char *key, json_t *from)
{
	struct broker *b = node_state(n);
	json_t *log = json_object_get(b->logs, key), *pairs = json_array();

	for (size_t i = (size_t)json_integer_value(from); i < json_array_size(log); i++)
		json_array_append_new(pairs, json_pack("[I, O]", (json_int_t)i, json_array_get(log, i)));
	return pairs;
}

static json_t *
serve_commit(struct node *n, const char *key, json_t *offset)
{
	struct broker *b = node_state(n);
	bool is_higher =
	    json_object_get(b->committed, key) == NULL || member(b->committed, key) < json_integer_value(offset);

	if (is_higher && !bug(n, BUG_NO_COMMITS))
		change(n, json_pack("{s:s, s:O}", "key", key, "offset", offset));
	return NULL;
}

static json_t *
serve_list(struct node *n, const char *key, json_t *nothing)
{
	struct broker *b = node_state(n);

	(void)nothing;
	return json_incref(json_object_get(b->committed, key));
}

static json_t *
serve(struct node *n, const char *type, json_t *keys)
{
	serve_fn *serve_key = strcmp(type, "send") == 0             ? serve_send
			      : strcmp(type, "poll") == 0           ? serve_poll
			      : strcmp(type, "commit_offsets") == 0 ? serve_commit
								    : serve_list;
	json_t *answers = json_object(), *argument, *answer;
	const char *key;

	json_object_foreach (keys, key, argument)
		if ((answer = serve_key(n, key, argument)) != NULL)
			json_object_set_new(answers, key, answer);
	return answers;
}

static void
handle_part(struct node *n, const struct message *m)
{
	const char *of;
	json_t *keys;

	if (node_unpack(n, m, "{s:s, s:o}", "of", &of, "keys", &keys))
		node_reply(n, m, json_pack("{s:s, s:o}", "type", "part_ok", "keys", serve(n, of, keys)));
}

/* ---- as the node that a client asks ---- */

static int
owner_of(struct node *n, const char *key)
{
	struct broker *b = node_state(n);

	if (bug(n, BUG_OWNS_ALL) || (bug(n, BUG_TAKES_OVER) && json_object_get(b->logs, key) != NULL))
		return node_index(n);
	return bug(n, BUG_ONE_OWNER) ? 0 : (int)(strtoul(key, NULL, 10) % (unsigned long)node_count(n));
}

/* Returns the owner's answers, or NULL if none came in time. */
static json_t *
ask_owner(struct node *n, int owner, const char *type, json_t *keys, int64_t began)
{
	json_auto_t *reply = NULL;
	int result = ERROR_TIMEOUT;

	while (result == ERROR_TIMEOUT && node_now_ms(n) - began < GIVE_UP_MS) {
		if (owner == node_index(n) || (bug(n, BUG_TAKES_OVER) && node_now_ms(n) - began > TAKE_OVER_MS))
			return serve(n, type, keys);
		result = task_call(n, node_peer(n, owner),
		    json_pack("{s:s, s:s, s:O}", "type", "part", "of", type, "keys", keys), RETRY_MS, &reply);
	}
	return json_incref(json_object_get(reply, "keys"));
}

static json_t *
ask_owners(struct node *n, const char *type, json_t *keys)
{
	json_auto_t *answers = json_object();
	int64_t began = node_now_ms(n);

	for (int owner = 0; owner < node_count(n); owner++) {
		json_auto_t *part = json_object(), *answer = NULL;
		json_t *argument;
		const char *key;

		json_object_foreach (keys, key, argument)
			if (owner_of(n, key) == owner)
				json_object_set(part, key, argument);
		if (json_object_size(part) > 0 && (answer = ask_owner(n, owner, type, part, began)) == NULL)
			return NULL;
		json_object_update(answers, answer);
	}
	return json_incref(answers);
}

/* Returns the keys of a client's request, each with its argument. */
static json_t *
keys_of(struct node *n, json_t *request)
{
	const char *sent_to = json_string_value(json_object_get(request, "key"));
	json_t *keys = json_object(), *key;
	size_t i;

	if (sent_to != NULL)
		json_object_set_new(keys, sent_to,
		    json_pack("{s:o, s:O}", "id", json_sprintf("%llx", (unsigned long long)node_random(n, 0)), "msg",
			json_object_get(request, "msg")));
	json_object_update(keys, json_object_get(request, "offsets"));
	json_array_foreach (json_object_get(request, "keys"), i, key)
		json_object_set(keys, json_string_value(key), json_null());
	return keys;
}

static json_t *
perform(struct node *n, json_t *request)
{
	const char *type = json_string_value(json_object_get(request, "type"));
	json_auto_t *keys = keys_of(n, request), *answers = ask_owners(n, type, keys);

	if (answers == NULL)
		return error_body(ERROR_CRASH);
	if (strcmp(type, "send") == 0)
		return json_pack(
		    "{s:s, s:O}", "type", "send_ok", "offset", json_object_iter_value(json_object_iter(answers)));
	if (strcmp(type, "poll") == 0)
		return json_pack("{s:s, s:O}", "type", "poll_ok", "msgs", answers);
	if (strcmp(type, "commit_offsets") == 0)
		return json_pack("{s:s}", "type", "commit_offsets_ok");
	return json_pack("{s:s, s:O}", "type", "list_committed_offsets_ok", "offsets", answers);
}

static void
start(struct node *n)
{
	struct broker *b = node_state(n);
	json_t *record;

	b->logs = json_object();
	b->committed = json_object();
	b->offsets = json_object();
	while ((record = node_next_record(n)) != NULL)
		apply(b, record);
}

static void
stop(struct node *n)
{
	struct broker *b = node_state(n);

	json_decref(b->logs);
	json_decref(b->committed);
	json_decref(b->offsets);
}

static const struct route routes[] = {{"send", handle_in_task}, {"poll", handle_in_task},
    {"commit_offsets", handle_in_task}, {"list_committed_offsets", handle_in_task}, {"part", handle_part},
    {NULL, NULL}};

const struct program node_program = {REFERENCE(struct broker), .start = start, .stop = stop};
