/*
 * A cache in front of the service lin-kv. Each key has an owner on the ring, so it takes memory on one node only.
 *
 *	get	the owner answers from its memory (LRU) if the value is young enough, or from its Bloom filter if there
 *		is no such key; otherwise it reads the service
 *	put	the owner admits the key to its filter; then the node that the client asked writes to the service
 *
 * A value's age counts from when it was asked for, since an answer may be late. The filter is kept in the service and
 * learns a key before its first value is written. Only the owner changes it, so the owner needs to read it only once
 * after it starts. A put is not passed on to the owner: the network could repeat it, and bring an old value back.
 *
 * Messages between nodes, always to the key's owner:
 *
 *	get	{"key"}		as from a client; "get_ok" has the "value"
 *	admit	{"key"}		add this key to your filter; "admit_ok" comes once the service has stored that
 *
 * Promises: a get returns a value that was current within the last --max-age, if clock rates are within 5 % and all
 * writes go through the cache. A circuit breaker stops requests to a silent service.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "bloom.h"
#include "breaker.h"
#include "canonical.h"
#include "kv.h"
#include "lru.h"
#include "ring.h"
#include "shapes.h"

constexpr int SERVICE_MS = 1200;    /* how long to wait for the service ... */
constexpr int OWNER_MS = 3500;      /* ... and for an owner */
constexpr int ADMIT_TRIES = 4;      /* to change the stored filter */
constexpr int FILTER_DIGITS = 2048; /* enough for 800 keys a node; with more, it spares the service fewer reads */

/* A node's Bloom filter: it has every key of that node that may have a value. */
struct filter {
	bool is_loaded;                 /* it has been read from the service since the start */
	char stored[FILTER_DIGITS + 1]; /* the latest one that the service is known to have */
	char wanted[FILTER_DIGITS + 1]; /* also has the keys that wait to be admitted: one write stores them all */
};

struct cache {
	int64_t max_age_ms, bytes; /* options */
	struct ring ring;
	struct lru *entries; /* by the text of their keys */
	struct filter filter;
	struct breaker breaker; /* of the service */
};

/*
 * All that waits for the service or for an owner runs in a task (task.h). A key's `name` is its canonical text. A key
 * that does not exist has the value JSON null; a function returns C's NULL if it could not find a value out.
 */

/* ---- the service ----------------------------------------------------------- */

/* Sends a request (stolen) through the breaker. Returns the outcome, as task_call() does. */
static int
change_at_service(struct node *n, json_t *request)
{
	struct cache *s = node_state(n);
	json_auto_t *reply = NULL;

	return breaker_call(n, &s->breaker, LIN_KV, request, SERVICE_MS, &reply);
}

/* Returns a key's value as a new reference, or NULL. */
static json_t *
read_from_service(struct node *n, json_t *key)
{
	struct cache *s = node_state(n);
	json_t *request = json_pack("{s:s, s:O}", "type", "read", "key", key);
	json_auto_t *reply = NULL;
	int outcome = breaker_call(n, &s->breaker, LIN_KV, request, SERVICE_MS, &reply);

	if (outcome == ERROR_KEY_DOES_NOT_EXIST)
		return json_null();
	if (outcome != TASK_OK)
		return NULL;
	return json_incref(json_object_get(reply, "value"));
}

/* ---- the owner's filter ---------------------------------------------------- */

/* Returns the key of this node's filter in the service, a new object. Clients' keys are never objects. */
static json_t *
filter_key(struct node *n)
{
	return json_pack("{s:s}", "filter", node_id(n));
}

/* Reads the filter from the service, and adds its keys to the known ones. */
static void
load_filter(struct node *n, struct filter *filter)
{
	json_auto_t *key = filter_key(n);
	json_auto_t *value = read_from_service(n, key);

	if (json_is_null(value) || bloom_merge(filter->stored, json_string_value(value)))
		filter->is_loaded = true;
}

/*
 * Tries to replace the stored filter by the wanted one, and returns the outcome. It compares and sets: with a plain
 * write, a late request could remove other keys.
 */
static int
store_filter(struct node *n, struct filter *filter)
{
	json_auto_t *sent = NULL; /* other tasks may want more keys while this one waits */
	int outcome;

	bloom_merge(filter->wanted, filter->stored);
	sent = json_string(filter->wanted);
	outcome = change_at_service(n, json_pack("{s:s, s:o, s:s, s:O, s:b}", "type", "cas", "key", filter_key(n),
					   "from", filter->stored, "to", sent, "create_if_not_exists", true));
	if (outcome == TASK_OK)
		bloom_merge(filter->stored, json_string_value(sent));
	return outcome;
}

/* Adds a key to the stored filter. Returns whether that has the key now. */
static bool
admit_here(struct node *n, const char *name)
{
	struct cache *s = node_state(n);
	struct filter *filter = &s->filter;

	for (int i = 0; i < ADMIT_TRIES && !bloom_may_have(filter->stored, name); i++) {
		bloom_add(filter->wanted, name);
		if (store_filter(n, filter) != ERROR_PRECONDITION_FAILED)
			break;
		load_filter(n, filter); /* the service has another filter than this node knew of */
		if (!filter->is_loaded)
			break;
	}
	return bloom_may_have(filter->stored, name);
}

static bool
is_certainly_missing(struct node *n, const char *name)
{
	struct cache *s = node_state(n);

	if (!s->filter.is_loaded)
		load_filter(n, &s->filter);
	return s->filter.is_loaded && !bloom_may_have(s->filter.stored, name);
}

/* ---- the owner's memory ---------------------------------------------------- */

/* An entry is the text of [when the value was asked for, the value]. So --bytes counts all that it takes. */
static void
remember(struct cache *s, const char *name, json_int_t asked_ms, json_t *value)
{
	json_auto_t *entry = json_pack("[I, O]", asked_ms, value);
	char *text = canonical_text(entry);
	size_t size = strlen(text) + 1;

	memcpy(lru_put(s->entries, name, size), text, size);
	free(text);
}

/* Returns a key's value as a new reference if it is in memory and young enough, otherwise NULL. */
static json_t *
recall(struct cache *s, const char *name, int64_t now_ms)
{
	const char *text = lru_get(s->entries, name);
	int64_t max_age_ms = s->max_age_ms * 95 / 100; /* the clock may be slow */
	json_auto_t *entry = NULL;
	json_int_t asked_ms;
	json_t *value;

	if (text == NULL)
		return NULL;
	entry = json_loads(text, JSON_ALLOW_NUL, NULL);
	if (json_unpack(entry, "[I, o]", &asked_ms, &value) == -1 || now_ms - asked_ms >= max_age_ms)
		return NULL;
	return json_incref(value);
}

/* Returns the value of a key of this node as a new reference, or NULL. Asks the service only if it must. */
static json_t *
get_here(struct node *n, json_t *key, const char *name)
{
	struct cache *s = node_state(n);
	int64_t asked_ms = node_now_ms(n);
	json_t *value = recall(s, name, asked_ms);

	if (value != NULL)
		return value;
	if (is_certainly_missing(n, name))
		return json_null();
	value = read_from_service(n, key);
	if (value != NULL)
		remember(s, name, asked_ms, value);
	return value;
}

/* ---- any node: the way to the owner ---------------------------------------- */

/* Returns the body of the owner's reply as a new reference, or NULL after an error or a time-out. */
static json_t *
ask_owner(struct node *n, int owner, const char *type, json_t *key)
{
	json_t *reply;

	assert(owner != node_index(n));
	task_call(n, node_peer(n, owner), json_pack("{s:s, s:O}", "type", type, "key", key), OWNER_MS, &reply);
	return reply;
}

/* Returns the body of a "get_ok" as a new reference, or NULL. */
static json_t *
get(struct node *n, json_t *key)
{
	struct cache *s = node_state(n);
	char *name = canonical_text(key);
	int owner = ring_owner(&s->ring, name);
	json_t *reply = NULL;

	if (owner == node_index(n)) {
		json_t *value = get_here(n, key, name);

		if (value != NULL)
			reply = json_pack("{s:s, s:o}", "type", "get_ok", "value", value);
	} else {
		reply = ask_owner(n, owner, "get", key);
	}
	free(name);
	return reply;
}

/* Returns whether the stored filter of the key's owner has the key now. */
static bool
admit(struct node *n, json_t *key)
{
	struct cache *s = node_state(n);
	char *name = canonical_text(key);
	int owner = ring_owner(&s->ring, name);
	bool is_admitted;

	if (owner == node_index(n)) {
		is_admitted = admit_here(n, name);
	} else {
		json_auto_t *reply = ask_owner(n, owner, "admit", key);

		is_admitted = reply != NULL;
	}
	free(name);
	return is_admitted;
}

/* ---- requests: each is answered in a task ---------------------------------- */

static json_t *
unavailable(void)
{
	return node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "lin-kv or the key's owner is not available");
}

static json_t *
answer_get(struct node *n, json_t *key)
{
	json_t *reply = get(n, key);

	return reply != NULL ? reply : unavailable();
}

static json_t *
answer_admit(struct node *n, json_t *key)
{
	return admit(n, key) ? json_pack("{s:s}", "type", "admit_ok") : unavailable();
}

/* A put has the same members as the service's write. */
static json_t *
answer_put(struct node *n, json_t *put)
{
	json_t *write;
	int outcome;

	if (!admit(n, json_object_get(put, "key")))
		return unavailable();
	write = json_copy(put);
	json_object_set_new(write, "type", json_string("write"));
	outcome = change_at_service(n, write);
	if (outcome == TASK_OK)
		return json_pack("{s:s}", "type", "put_ok");
	if (error_is_definite(outcome))
		return unavailable();
	return node_error_body(ERROR_TIMEOUT, "lin-kv did not answer: the value may have been written");
}

/* Returns false, after error 12, if a client may not use this key. */
static bool
check_key(struct node *n, const struct message *m, json_t *key)
{
	if (json_is_integer(key) || json_is_string(key))
		return true;
	node_error(n, m, ERROR_MALFORMED_REQUEST, "a key is an integer or a string");
	return false;
}

static void
handle_get(struct node *n, const struct message *m)
{
	json_t *key;

	if (node_unpack(n, m, "{s:o}", "key", &key) && check_key(n, m, key))
		node_answer_by_task(n, m, answer_get, json_incref(key));
}

static void
handle_put(struct node *n, const struct message *m)
{
	json_t *key, *value;

	if (node_unpack(n, m, "{s:o, s:o}", "key", &key, "value", &value) && check_key(n, m, key))
		node_answer_by_task(n, m, answer_put, json_incref(m->body));
}

static void
handle_admit(struct node *n, const struct message *m)
{
	json_t *key;

	if (node_unpack(n, m, "{s:o}", "key", &key) && check_key(n, m, key))
		node_answer_by_task(n, m, answer_admit, json_incref(key));
}

/* ---- the program ----------------------------------------------------------- */

static void
start(struct node *n)
{
	struct cache *s = node_state(n);
	size_t digits = node_limit(n, "filter digits", FILTER_DIGITS, 2);

	ring_init(&s->ring, node_count(n));
	s->entries = lru_new(node_limit(n, "cache bytes", (size_t)s->bytes, 200), NULL, NULL);
	memset(s->filter.stored, '0', digits);
	memset(s->filter.wanted, '0', digits);
}

static void
stop(struct node *n)
{
	struct cache *s = node_state(n);

	ring_free(&s->ring);
	lru_free(s->entries);
}

/* Entries are items of a list, because their order matters. */
static void
describe_entry(const char *name, const void *text, void *used)
{
	json_auto_t *entry = json_loads(text, JSON_ALLOW_NUL, NULL);
	json_auto_t *value = shape_brief(json_array_get(entry, 1));
	char *value_text = canonical_text(value);

	json_array_append_new(used, json_sprintf("%s = %s", name, value_text));
	free(value_text);
}

static json_t *
describe(struct node *n)
{
	const struct cache *s = node_state(n);
	json_t *description = json_pack("{s:s, s:i, s:b}", "breaker", breaker_is_open(&s->breaker) ? "open" : "closed",
	    "timeouts", s->breaker.timeouts, "filter_loaded", s->filter.is_loaded);
	json_t *used = json_array();

	return shape_add_some(description, "last_used", used, lru_visit(s->entries, SHAPE_CELLS, describe_entry, used));
}

static const struct route routes[] = {
    {"get", handle_get},
    {"put", handle_put},
    {"admit", handle_admit},
    {},
};

static const struct option_spec options[] = {
    {.name = "max-age",
	.help = "of a value, in ms",
	.type = OPTION_INT,
	.offset = offsetof(struct cache, max_age_ms),
	.initial = 2000,
	.min = 0,
	.max = 86400000},
    {.name = "bytes",
	.help = "memory for keys and values",
	.type = OPTION_INT,
	.offset = offsetof(struct cache, bytes),
	.initial = 1 << 20,
	.min = 0,
	.max = 1 << 30},
    {},
};

const struct program cache_program = {
    .name = "cache",
    .summary = "answers from memory in front of the service lin-kv, and spares it when it fails",
    .state_size = sizeof(struct cache),
    .start = start,
    .stop = stop,
    .routes = routes,
    .options = options,
    .describe = describe,
    .about = NODE_CATALOGUE("cache"),
};
