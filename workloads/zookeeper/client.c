/*
 * ZooKeeper's client library in small. It opens a session when it needs one, connects again after any failure, and
 * then tells the node which watches it still has. So one operation may take several requests.
 */
#include <string.h>

#include "harness/value/sentence.h"
#include "utf8.h"
#include "znodes.h"

#define SESSION_EXPIRED 1000 /* the error code */
#define PATH_BYTES_MAX  1000
#define RETRIES_MAX     2 /* in one operation: for a lost connection, and then for an expired session */

static bool
is_path(const struct value *path)
{
	return path != NULL && path->type == VALUE_STRING && path->text[0] == '/' && strlen(path->text) == path->length;
}

static const char *
is_no_path(const struct value *path)
{
	return is_path(path) ? NULL : ":path must begin with a slash";
}

#define PATH           OP_STRING(":path"), .max = PATH_BYTES_MAX, .broken_rule = is_no_path
#define FLAG(name)     OP_BOOL(name), .is_optional = true
#define TIMEOUT        OP_INTEGER(":timeout", SESSION_TIMEOUT_MS, TIMEOUT_MAX_MS), .is_optional = true
#define ARGUMENTS(...) OP_RECORD(__VA_ARGS__, {FLAG(":reconnect")}, {TIMEOUT})

const struct op_kind zookeeper_ops[KINDS + 1] = {
    [CREATE] = {"create", "{:path \"/k1\", :data 7}",
	{ARGUMENTS({PATH}, {OP_JSON(":data")}, {FLAG(":ephemeral")}, {FLAG(":sequential")})}},
    [DELETE] = {"delete", "{:path \"/k1\"}", {ARGUMENTS({PATH})}},
    [SET] = {"set", "{:path \"/k1\", :data 8}", {ARGUMENTS({PATH}, {OP_JSON(":data")}, {FLAG(":if-unchanged")})}},
    [GET] = {"get", "{:path \"/k1\"}", {ARGUMENTS({PATH}, {FLAG(":watch")}, {FLAG(":sync")})}},
    [CHILDREN] = {"children", "{:path \"/\"}",
	{ARGUMENTS({PATH}, {FLAG(":watch")}, {FLAG(":sync")}), .is_optional = true}},
    [WAIT] = {"wait", "{:ms 200}", {ARGUMENTS({OP_INTEGER(":ms", 0, INT32_MAX)})}},
    [CLOSE] = {"close", "nil", {OP_NIL}},
    [CRASH] = {"crash", "nil", {OP_NIL}},
};
const char *const zookeeper_refusals[REFUSALS] = {"", "no-node", "node-exists", "bad-version"};
const char *const zookeeper_watch_kinds[WATCH_KINDS] = {"data", "children"};

#define EVERY_REPLY                    \
	{"zxid", SCHEMA_INT},          \
	{                              \
		"events", SCHEMA_ARRAY \
	}

static const struct rpc connect_rpc = {"connect", "connect_ok", {EVERY_REPLY, {"session", SCHEMA_INT}}};
static const struct rpc sync_rpc = {"sync", "sync_ok", {EVERY_REPLY}};
static const struct rpc rpcs[KINDS] = {
    [CREATE] = {"create", "create_ok", {EVERY_REPLY, {"path", SCHEMA_ANY}}},
    [DELETE] = {"delete", "delete_ok", {EVERY_REPLY}},
    [SET] = {"set", "set_ok", {EVERY_REPLY, {"version", SCHEMA_INT}}},
    [GET] = {"get", "get_ok", {EVERY_REPLY, {"data", SCHEMA_ANY}, {"version", SCHEMA_INT}}},
    [CHILDREN] = {"children", "children_ok", {EVERY_REPLY, {"children", SCHEMA_ARRAY}}},
    [WAIT] = {"wait", "wait_ok", {EVERY_REPLY}},
    [CLOSE] = {"close", "close_ok", {EVERY_REPLY}},
};

/* What a client remembers. */
struct handle {
	const struct value *session;                /* NULL: it has none */
	const struct value *expired;                /* a session that has ended, until an :ok has said so */
	int64_t timeout_ms;                         /* of the session */
	int64_t zxid;                               /* the last one that it has seen */
	bool is_connected;                          /* the last request was answered */
	struct value *watches;                      /* that have not fired, in the form of their events */
	struct value *events;                       /* that no :ok has listed yet */
	const struct value *got_path, *got_version; /* of its last get */

	/* Of the operation under way. */
	int retries;
	bool has_synced;
	bool has_new_session; /* it has asked for one */
};

/* ---- forms of values -------------------------------------------------------------- */

enum kind
zookeeper_kind(const char *f)
{
	const struct op_kind *kind = op_kind_find(zookeeper_ops, f);

	return kind != NULL ? (enum kind)(kind - zookeeper_ops) : KINDS;
}

/* Apache reads a path as UTF-16, so its rule against surrogates also forbids every character above U+FFFF. */
static bool
is_forbidden(int32_t character)
{
	bool is_control = character <= 0x1f || (character >= 0x7f && character <= 0x9f);

	return is_control || (character >= 0xd800 && character <= 0xf8ff) || character >= 0xfff0;
}

bool
zookeeper_is_valid_path(const struct value *path, bool is_sequential)
{
	const char *at = path->text, *end = at + path->length;

	if (!is_path(path) || path->length == 1)
		return is_path(path);
	while (at < end) {
		const char *name = ++at;
		size_t length = strcspn(name, "/");
		bool gets_number = is_sequential && name + length == end;

		if (length <= 2 && strspn(name, ".") == length && !gets_number) /* "", "." or ".." */
			return false;
		while (at < name + length)
			if (is_forbidden(utf8_next(&at, name + length)))
				return false;
	}
	return true;
}

static bool
is_natural(const struct value *number)
{
	return number != NULL && number->type == VALUE_INT && number->integer >= 0;
}

static bool
is_timeout(const struct value *ms)
{
	return is_natural(ms) && ms->integer >= SESSION_TIMEOUT_MS && ms->integer <= TIMEOUT_MAX_MS;
}

int64_t
zookeeper_timeout_ms(const struct value *map, const char *name)
{
	return is_timeout(value_get(map, name)) ? value_get(map, name)->integer : SESSION_TIMEOUT_MS;
}

bool
zookeeper_has_arguments(enum kind kind, const struct value *value)
{
	if (value_get(value, "timeout") != NULL && !is_timeout(value_get(value, "timeout")))
		return false;
	if (kind == CLOSE || kind == CRASH || (kind == CHILDREN && value->type == VALUE_NIL))
		return true;
	if (kind == WAIT)
		return is_natural(value_get(value, "ms"));
	return is_path(value_get(value, "path")) &&
	       ((kind != CREATE && kind != SET) || value_get(value, "data") != NULL);
}

bool
zookeeper_has_flag(const struct value *map, const char *name)
{
	return value_get(map, name) != NULL && value_equal(value_get(map, name), &value_true);
}

bool
zookeeper_are_events(const struct value *events)
{
	if (!value_is_sequence(events))
		return false;
	for (size_t i = 0; i < events->count; i++) {
		const struct value *event = events->items[i];

		if (!value_is_pair(event) || !is_path(event->items[1]))
			return false;
		if (!value_is_string(event->items[0], "data") && !value_is_string(event->items[0], "children"))
			return false;
	}
	return true;
}

bool
zookeeper_are_names(const struct value *names)
{
	if (!value_is_sequence(names))
		return false;
	for (size_t i = 0; i < names->count; i++) {
		const struct value *name = names->items[i];

		if (name->type != VALUE_STRING || name->length == 0 || strcspn(name->text, "/") != name->length)
			return false;
	}
	return true;
}

int64_t
zookeeper_sequence(const struct value *path)
{
	int64_t number = 0;

	if (path->length <= SEQUENCE_DIGITS)
		return -1;
	for (const char *digit = path->text + path->length - SEQUENCE_DIGITS; *digit != '\0'; digit++) {
		if (*digit < '0' || *digit > '9')
			return -1;
		number = 10 * number + (*digit - '0');
	}
	return number;
}

/* ---- the operation and the handle ---------------------------------------------------- */

static struct handle *
handle_of(struct call *call)
{
	return call_memory(call, sizeof(struct handle));
}

static enum kind
kind_of(const struct call *call)
{
	return zookeeper_kind(call_op(call)->f);
}

static const struct value *
argument(const struct call *call, const char *name)
{
	return value_get(call_op(call)->value, name);
}

static bool
has_flag(const struct call *call, const char *name)
{
	return zookeeper_has_flag(call_op(call)->value, name);
}

static const struct value *
path_of(struct call *call)
{
	return argument(call, "path") != NULL ? argument(call, "path") : value_string(call_arena(call), SERVICES);
}

/* Returns the version that a set expects, or NULL if any will do. */
static const struct value *
expected_version(struct call *call)
{
	const struct handle *handle = handle_of(call);
	bool has_read = handle->got_path != NULL && value_equal(handle->got_path, path_of(call));

	return kind_of(call) == SET && has_flag(call, "if-unchanged") && has_read ? handle->got_version : NULL;
}

static void
forget_session(struct call *call)
{
	struct handle *handle = handle_of(call);

	handle->session = NULL;
	handle->is_connected = false;
	handle->watches = value_collection(call_arena(call), VALUE_VECTOR);
	handle->events = value_collection(call_arena(call), VALUE_VECTOR);
}

static void
remove_watch(struct handle *handle, const struct value *watch)
{
	size_t kept = 0;

	for (size_t i = 0; i < handle->watches->count; i++)
		if (!value_equal(handle->watches->items[i], watch))
			handle->watches->items[kept++] = handle->watches->items[i];
	handle->watches->count = kept;
}

/* ---- errors ------------------------------------------------------------------------ */

static enum refusal
refusal_of(enum kind kind, int64_t code)
{
	if (code == ERROR_KEY_DOES_NOT_EXIST && kind <= CHILDREN)
		return NO_NODE;
	if (code == ERROR_KEY_ALREADY_EXISTS && kind == CREATE)
		return NODE_EXISTS;
	return code == ERROR_PRECONDITION_FAILED && kind == SET ? BAD_VERSION : NOT_REFUSED;
}

static bool
refuses_invalid_path(const struct call *call, int64_t code)
{
	return code == ERROR_MALFORMED_REQUEST && kind_of(call) <= CHILDREN && argument(call, "path") != NULL &&
	       !zookeeper_is_valid_path(
		   argument(call, "path"), kind_of(call) == CREATE && has_flag(call, "sequential"));
}

bool
zookeeper_expects_error(const struct call *call, int64_t code)
{
	return code == ERROR_TEMPORARILY_UNAVAILABLE || code == SESSION_EXPIRED || refuses_invalid_path(call, code) ||
	       refusal_of(kind_of(call), code) != NOT_REFUSED;
}

/* Returns the code of an error, or -1 for any other reply. */
static int64_t
code_of(const struct value *reply)
{
	return value_is_string(value_get(reply, "type"), "error") ? value_get(reply, "code")->integer : -1;
}

static const char *
failure_name(struct call *call, const struct value *reply)
{
	bool definite;

	if (code_of(reply) == SESSION_EXPIRED)
		return handle_of(call)->has_new_session ? NEW_SESSION_EXPIRED : "session-expired";
	return refuses_invalid_path(call, code_of(reply)) ? INVALID_PATH : error_body_name(reply, &definite);
}

static void
fail(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	const struct value *text = value_get(reply, "text");

	call_fail(
	    call, value_pair(arena, value_keyword(arena, failure_name(call, reply)), text != NULL ? text : &value_nil));
}

static void go_on(struct call *);

/* Connects again after an error, in a new session if the old one has ended. */
static void
recover(struct call *call, const struct value *reply)
{
	struct handle *handle = handle_of(call);

	if (code_of(reply) == SESSION_EXPIRED) {
		handle->expired = handle->expired != NULL ? handle->expired : handle->session;
		forget_session(call);
	}
	handle->has_synced = false;
	if (handle->retries++ < RETRIES_MAX && code_of(reply) != ERROR_MALFORMED_REQUEST)
		go_on(call);
	else
		fail(call, reply);
}

/* ---- replies ------------------------------------------------------------------------- */

#define IN_ERRORS SENTENCE("zookeeper-reply-fields", ". Every reply has zxid and events, and so do the errors 20 to 22")

/* Takes what every reply has. Returns false if it was malformed, which has ended the operation. */
static bool
take_reply(struct call *call, const struct value *reply)
{
	struct handle *handle = handle_of(call);
	const struct value *zxid = value_get(reply, "zxid"), *events = value_get(reply, "events");

	if (!is_natural(zxid)) {
		call_malformed(call, reply, "it needs a zxid, which is an integer from 0 to 2^63 - 1" IN_ERRORS);
		return false;
	}
	if (!zookeeper_are_events(events)) {
		call_malformed(
		    call, reply, "it needs events, an array of [\"data\", path] and [\"children\", path]" IN_ERRORS);
		return false;
	}
	handle->is_connected = true;
	handle->zxid = zxid->integer;
	for (size_t i = 0; i < events->count; i++) {
		remove_watch(handle, events->items[i]);
		value_push(call_arena(call), handle->events, events->items[i]);
	}
	return true;
}

static void
connected(struct call *call, const struct value *reply)
{
	struct handle *handle = handle_of(call);
	const struct value *session = value_get(reply, "session");

	if (code_of(reply) == SESSION_EXPIRED)
		recover(call, reply);
	else if (code_of(reply) != -1)
		fail(call, reply);
	else if (!is_natural(session))
		call_malformed(call, reply, "a session is an integer from 0 to 2^63 - 1");
	else if (handle->session != NULL && !value_equal(session, handle->session))
		call_malformed(call, reply, "its session differs from the request's session");
	else if (take_reply(call, reply)) {
		handle->session = session;
		go_on(call);
	}
}

static void
synced(struct call *call, const struct value *reply)
{
	if (code_of(reply) != -1) {
		recover(call, reply);
	} else if (take_reply(call, reply)) {
		handle_of(call)->has_synced = true;
		go_on(call);
	}
}

/* Returns what is wrong with the members that only this kind of reply has, or NULL. */
static const char *
flaw_of(struct call *call, const struct value *reply)
{
	const struct value *asked = path_of(call), *path = value_get(reply, "path");

	switch (kind_of(call)) {
	case CREATE:
		if (!has_flag(call, "sequential"))
			return value_equal(path, asked) ? NULL : "its path differs from the request's path";
		if (!is_path(path) || path->length != asked->length + SEQUENCE_DIGITS ||
		    memcmp(path->text, asked->text, asked->length) != 0 || zookeeper_sequence(path) == -1)
			return "a sequential znode's path is the requested path, followed by 10 digits";
		return NULL;
	case SET:
	case GET:
		return is_natural(value_get(reply, "version")) ? NULL : "a version is an integer from 0 to 2^63 - 1";
	case CHILDREN:
		return zookeeper_are_names(value_get(reply, "children")) ? NULL : "children are names without a slash";
	default:
		return NULL;
	}
}

static void
put_if_any(struct arena *arena, struct value *map, const char *key, const struct value *value)
{
	if (value != NULL)
		value_put_keyword(arena, map, key, value);
}

/* Returns the value of the :ok. */
static const struct value *
outcome(struct call *call, const struct value *reply, enum refusal refusal)
{
	struct arena *arena = call_arena(call);
	const struct handle *handle = handle_of(call);
	const struct value *asked = call_op(call)->value, *answer = refusal == NOT_REFUSED ? reply : NULL;
	struct value *map = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; asked->type == VALUE_MAP && i < asked->count; i += 2)
		value_put(arena, map, asked->items[i], asked->items[i + 1]);
	put_if_any(arena, map, "expected", expected_version(call));
	put_if_any(arena, map, "refused", answer == NULL ? value_keyword(arena, zookeeper_refusals[refusal]) : NULL);
	put_if_any(arena, map, "created", has_flag(call, "sequential") ? value_get(answer, "path") : NULL);
	put_if_any(arena, map, "data", value_get(answer, "data"));
	put_if_any(arena, map, "version", value_get(answer, "version"));
	put_if_any(arena, map, "children", value_get(answer, "children"));
	put_if_any(arena, map, "events", handle->events->count > 0 ? handle->events : NULL);
	value_put_int(arena, map, "zxid", handle->zxid);
	value_put_keyword(arena, map, "session", handle->session);
	if (handle->timeout_ms != SESSION_TIMEOUT_MS)
		value_put_int(arena, map, "session-timeout", handle->timeout_ms);
	put_if_any(arena, map, "expired", handle->expired);
	return map;
}

/* Remembers what a read that has succeeded leaves behind. */
static void
remember_read(struct call *call, const struct value *reply)
{
	struct arena *arena = call_arena(call);
	struct handle *handle = handle_of(call);
	const char *kind = zookeeper_watch_kinds[kind_of(call) == GET ? WATCH_DATA : WATCH_CHILDREN];
	const struct value *watch = value_pair(arena, value_string(arena, kind), path_of(call));

	if (has_flag(call, "watch")) {
		remove_watch(handle, watch);
		value_push(arena, handle->watches, watch);
	}
	if (kind_of(call) == GET) {
		handle->got_path = path_of(call);
		handle->got_version = value_get(reply, "version");
	}
}

static void
answered(struct call *call, const struct value *reply)
{
	struct handle *handle = handle_of(call);
	enum kind kind = kind_of(call);
	enum refusal refusal = refusal_of(kind, code_of(reply));
	const struct value *value;

	if (code_of(reply) != -1 && refusal == NOT_REFUSED) {
		recover(call, reply);
		return;
	}
	if (refusal == NOT_REFUSED && flaw_of(call, reply) != NULL) {
		call_malformed(call, reply, flaw_of(call, reply));
		return;
	}
	if (!take_reply(call, reply))
		return;
	value = outcome(call, reply, refusal);
	handle->events = value_collection(call_arena(call), VALUE_VECTOR);
	handle->expired = NULL;
	if (refusal == NOT_REFUSED && (kind == GET || kind == CHILDREN))
		remember_read(call, reply);
	if (kind == CLOSE)
		forget_session(call);
	call_ok(call, value);
}

/* ---- requests ------------------------------------------------------------------------ */

static void
add_connect_fields(struct call *call, struct value *fields)
{
	struct arena *arena = call_arena(call);
	struct handle *handle = handle_of(call);

	if (handle->session == NULL) {
		handle->timeout_ms = zookeeper_timeout_ms(call_op(call)->value, "timeout");
		handle->has_new_session = true;
	}
	value_put_string(arena, fields, "timeout", value_int(arena, handle->timeout_ms));
	if (handle->session == NULL)
		return;
	value_put_string(arena, fields, "zxid", value_int(arena, handle->zxid));
	value_put_string(arena, fields, "watches", handle->watches);
}

static void
add_operation_fields(struct call *call, struct value *fields)
{
	struct arena *arena = call_arena(call);
	enum kind kind = kind_of(call);

	if (kind <= CHILDREN)
		value_put_string(arena, fields, "path", path_of(call));
	if (kind == CREATE || kind == SET)
		value_put_string(arena, fields, "data", argument(call, "data"));
	if (kind == CREATE) {
		value_put_string(arena, fields, "ephemeral", value_bool(has_flag(call, "ephemeral")));
		value_put_string(arena, fields, "sequential", value_bool(has_flag(call, "sequential")));
	}
	if (expected_version(call) != NULL)
		value_put_string(arena, fields, "version", expected_version(call));
	if (kind == GET || kind == CHILDREN)
		value_put_string(arena, fields, "watch", value_bool(has_flag(call, "watch")));
	if (kind == WAIT)
		value_put_string(arena, fields, "ms", argument(call, "ms"));
}

/* Sends the next request of the operation. Unless it is answered, the connection counts as lost, with its events. */
static void
go_on(struct call *call)
{
	struct handle *handle = handle_of(call);
	struct value *fields = value_collection(call_arena(call), VALUE_MAP);
	bool was_connected = handle->is_connected;

	handle->is_connected = false;
	if (handle->session != NULL)
		value_put_string(call_arena(call), fields, "session", handle->session);
	if (!was_connected) {
		add_connect_fields(call, fields);
		call_rpc(call, &connect_rpc, fields, 0, connected);
	} else if (has_flag(call, "sync") && !handle->has_synced) {
		call_rpc(call, &sync_rpc, fields, 0, synced);
	} else {
		add_operation_fields(call, fields);
		call_rpc(call, &rpcs[kind_of(call)], fields, 0, answered);
	}
}

void
zookeeper_invoke(struct call *call)
{
	struct handle *handle = handle_of(call);

	if (handle->watches == NULL || kind_of(call) == CRASH)
		forget_session(call);
	if (has_flag(call, "reconnect"))
		handle->is_connected = false;
	handle->retries = 0;
	handle->has_synced = false;
	handle->has_new_session = false;
	if (kind_of(call) == CRASH)
		call_ok(call, &value_nil);
	else
		go_on(call);
}
