/* ZooKeeper: the checker, and what swarms do not reach in the node: sessions that move, limits, and bad input. */
#include "check_help.h"
#include "harness/run/workload/registry.h"
#include "nodes/systems/zab/zab_internal.h"
#include "nodes/systems/zookeeper/zookeeper_internal.h"
#include "workloads/zookeeper/znodes.h"
#include "world.h"

/* ---- the checker ------------------------------------------------------------------------ */

/* An operation at that millisecond. Each process has the session with its own number. */
#define AT(ms, process, f, arguments, zxid, answer)   \
	OP(ms, process, invoke, f, "{" arguments "}") \
	OP(ms, process, ok, f, "{" arguments " :session " #process " :zxid " #zxid " " answer "}")
#define DO(...) AT(0, __VA_ARGS__)
#define UNANSWERED(process, f, arguments) \
	OP(0, process, invoke, f, "{" arguments "}") OP(0, process, info, f, "{" arguments "}")

#define K         ":path \"/k\""
#define NUMBERED  ":path \"/n\" :data 1 :sequential true"
#define ABSENT    ":refused :no-node"
#define FIRST     ":data 1 :version 0"
#define EVENT     ":events [[\"data\" \"/k\"]]"
#define CREATED   DO(1, create, K " :data 1", 5, "")
#define EPHEMERAL DO(1, create, K " :data 1 :ephemeral true", 5, "")
#define LASTING   DO(1, create, K " :data 1 :ephemeral true", 5, ":session-timeout 40000")
#define STILLBORN(ms) \
	OP(0, 1, invoke, wait, "{:ms 1}") OP(ms, 1, fail, wait, "{:ms 1}, :error [:new-session-expired nil]")
#define CHANGED                           DO(1, set, K " :data 2", 6, ":version 1")
#define WATCHED                           DO(2, get, K " :watch true", 5, FIRST)
#define WAITED(ms, process, zxid, answer) AT(ms, process, wait, ":ms 1", zxid, answer)
#define NEW_SESSION(ms, answer) \
	OP(ms, 1, invoke, wait, "{:ms 1}") OP(ms, 1, ok, wait, "{:zxid 7 :session 9 " answer "}")

static void
examples(void **state)
{
	static const char *const histories[][2] = {
	    {"", "()"},
	    {WAITED(0, 9, 1, "") NEW_SESSION(0, ""), "(:shared-session)"},
	    {OP(0, 2, invoke, create, "{:path \"/j\" :data 2}") CREATED OP(0, 2, ok, create, "{:session 2 :zxid 5}"),
		"(:same-zxid)"},
	    {CREATED DO(2, create, K " :data 2", 5, ":refused :node-exists"), "()"},
	    {CREATED DO(2, delete, K, 4, ABSENT), "(:write-order)"},
	    {CREATED DO(2, get, K, 4, ABSENT), "()"},
	    {CREATED DO(1, get, K, 4, ABSENT), "(:went-back)"},
	    {CREATED DO(2, get, K " :sync true", 4, ABSENT), "(:stale-read)"},
	    {CREATED AT(20000, 2, get, K, 4, ABSENT), "(:unseen-write)"},

	    {DO(1, create, ":path \"/.\" :data 1", 5, ""), "(:accepted-path)"},
	    {DO(1, get, ":path \"/.\"", 5, ABSENT), "()"},
	    {UNANSWERED(1, create, ":path \"/.\" :data 1") DO(2, children, ":path \"/\"", 5, ":children [\".\"]"),
		"(:wrong-state)"},
	    {CREATED DO(2, get, K, 5, ABSENT), "(:wrong-state)"},
	    {CREATED UNANSWERED(3, delete, K) DO(2, get, K, 6, ABSENT), "()"},
	    {CREATED DO(2, get, K, 6, ":data 2 :version 1"), "(:wrong-state)"},
	    {CREATED UNANSWERED(3, set, K " :data 2") DO(2, get, K, 6, ":data 2 :version 1"), "()"},
	    {CREATED DO(2, children, ":path \"/\"", 5, ":children [\"k\"]"), "()"},
	    {CREATED DO(2, children, ":path \"/\"", 5, ":children [\"k\" \"k\"]"), "(:wrong-state)"},
	    {CREATED CHANGED DO(2, set, K " :data 3", 7, ":expected 0 :refused :bad-version"), "()"},
	    {CREATED CHANGED DO(2, set, K " :data 3", 7, ":expected 1 :refused :bad-version"), "(:wrong-version)"},
	    {CREATED CHANGED DO(2, set, K " :data 3", 7, ":expected 0 :version 2"), "(:wrong-version)"},
	    {DO(1, create, NUMBERED, 5, ":created \"/n0000000003\"")
		    DO(1, create, NUMBERED, 6, ":created \"/n0000000009\""),
		"()"},
	    {DO(1, create, NUMBERED, 5, ":created \"/n0000000003\"")
		    DO(1, create, NUMBERED, 6, ":created \"/n0000000002\""),
		"(:sequence-order)"},

	    {EPHEMERAL AT(4000, 2, get, K, 6, ABSENT), "()"},
	    {EPHEMERAL AT(3000, 2, get, K, 6, ABSENT), "(:early-expiry)"},
	    {EPHEMERAL UNANSWERED(1, close, "") DO(2, get, K, 6, ABSENT), "()"},
	    {EPHEMERAL AT(4000, 2, get, K, 6, ABSENT) WAITED(4000, 1, 6, ""), "(:lost-ephemeral)"},
	    {EPHEMERAL DO(1, close, "", 6, "") DO(2, get, K, 5, FIRST), "()"},
	    {EPHEMERAL DO(1, close, "", 6, "") DO(2, get, K, 6, FIRST) DO(2, get, K, 7, ABSENT), "(:left-ephemeral)"},
	    {EPHEMERAL AT(20000, 2, get, K, 5, FIRST), "(:late-expiry)"},
	    {LASTING AT(35000, 2, get, K, 6, ABSENT), "(:early-expiry)"},
	    {LASTING AT(37000, 2, get, K, 6, ABSENT), "()"},
	    {LASTING AT(45000, 2, get, K, 5, FIRST), "()"},
	    {LASTING AT(47000, 2, get, K, 5, FIRST), "(:late-expiry)"},
	    {UNANSWERED(1, create, K " :data 1 :ephemeral true") AT(20000, 2, get, K, 5, FIRST), "(:late-expiry)"},
	    {UNANSWERED(1, create, K " :data 1 :ephemeral true :timeout 40000") AT(20000, 2, get, K, 5, FIRST), "()"},
	    {STILLBORN(3000), "(:early-expiry)"},
	    {STILLBORN(4000), "()"},
	    {CREATED NEW_SESSION(4000, ":expired 1"), "()"},
	    {CREATED NEW_SESSION(3000, ":expired 1"), "(:early-expiry)"},

	    {CREATED WATCHED CHANGED WAITED(0, 2, 5, "") WAITED(0, 2, 6, EVENT), "()"},
	    {CREATED WATCHED CHANGED WAITED(0, 2, 6, ""), "(:missed-event)"},
	    {CREATED WATCHED WAITED(0, 2, 6, EVENT), "(:unasked-event)"},
	    {CREATED WATCHED CHANGED WAITED(0, 2, 6, EVENT) WAITED(0, 2, 6, EVENT), "(:unasked-event)"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(histories) / sizeof(histories[0]); i++)
		assert_result(check_zookeeper, histories[i][0], "bad-error-types", histories[i][1]);
	assert_fails(check_zookeeper, DO(1, get, ":path 7", 1, ABSENT));
	assert_fails(check_zookeeper, DO(1, get, K, -1, ABSENT));
	assert_fails(check_zookeeper, DO(1, create, NUMBERED, 1, ":created \"/n1\""));
	assert_fails(check_zookeeper, WAITED(0, 1, 1, ":events [1]"));
	assert_fails(check_zookeeper, OP(0, 0, ok, close, "nil"));
}

/* Every second the operation fails, while one of its kind without the flag succeeds. */
static void
assert_refusals(const char *f, const char *flag, int seconds, const char *errors)
{
	struct buffer text = {0};

	for (int s = 0; s < seconds; s++)
		for (int i = 0; i < 4; i++)
			buffer_printf(&text,
			    "{:time %d000000000, :process 1, :type :%s, :f :%s, :value {:path \"/a/b\" :data 1 %s}}\n",
			    s + 1,
			    i % 2 == 0 ? "invoke"
			    : i == 1   ? "fail"
				       : "ok",
			    f, i < 2 ? flag : ABSENT " :session 1 :zxid 1");
	assert_result(check_zookeeper, buffer_string(&text), "bad-error-types", errors);
	buffer_free(&text);
}

static void
no_feature_may_keep_failing(void **state)
{
	(void)state;
	assert_refusals("get", "", 30, "()");
	assert_refusals("get", ":sync true", 10, "()");
	assert_refusals("get", ":sync true", 30, "(:always-refused)");
	assert_refusals("create", ":ephemeral true", 30, "(:always-refused)");
	assert_refusals("create", ":sequential true", 30, "(:always-refused)");
}

/* ---- a cluster and its clients ------------------------------------------------------------ */

#define NODES   3
#define SUCCESS (-1) /* in place of an error's code */

static char name[] = "zookeeper", data_flag[] = "--data-dir=d", state_flag[] = "--state-bytes=1000";
static char *const durable[] = {name, data_flag, NULL};

/* A session, and the server that it talks to. */
struct user {
	struct world *world;
	int node;
	json_int_t session;
};

static const struct program *
program(void)
{
	return registry_find("zookeeper");
}

/* n0 leads, since all histories are equal. */
static void
begin(struct world *w, int count, char *const args[])
{
	world_new(w, program(), count, 1, args);
	w->latency_min_ms = w->latency_max_ms = 5;
	world_run(w, NODE_STARTUP_MS + 1000);
}

/* Reads JSON with single quotes, after formatting it. */
static __attribute__((format(printf, 1, 2))) json_t *
parse(const char *format, ...)
{
	char text[4096];
	json_t *json;
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	for (char *quote = text; (quote = strchr(quote, '\'')) != NULL;)
		*quote = '"';
	json = json_loads(text, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL);
	assert_non_null(json);
	return json;
}

static json_t *
with(json_t *object, const char *key, json_t *value)
{
	json_object_set_new(object, key, value);
	return object;
}

static json_int_t
number(const json_t *object, const char *key)
{
	return json_object_get(object, key) != NULL ? json_integer_value(json_object_get(object, key)) : -1;
}

static void
assert_member(const json_t *object, const char *key, const char *text)
{
	json_auto_t *expected = parse("%s", text);

	if (!json_equal(json_object_get(object, key), expected))
		fail_msg("%s is not %s in %s", key, text, json_dumps(object, 0));
}

static json_int_t
described(const struct world *w, int i, const char *key)
{
	json_auto_t *description = program()->describe(w->nodes[i].node);

	return number(description, key);
}

/* Waits for a reply, checks its code, and returns it. */
static json_t *
await(struct world *w, int64_t request, int code)
{
	for (int ms = 0; world_reply(w, request) == NULL && ms <= NODE_DEADLINE_MS; ms += 5)
		world_run(w, 5);
	assert_non_null(world_reply(w, request));
	if (number(world_reply(w, request), "code") != code)
		fail_msg("expected code %d, but got %s", code, json_dumps(world_reply(w, request), 0));
	return world_reply(w, request);
}

static int64_t
ask(const struct user *user, json_t *body)
{
	return world_ask(user->world, user->node, with(body, "session", json_integer(user->session)));
}

#define CALL(user, code, ...) await((user)->world, ask(user, parse(__VA_ARGS__)), code)
#define CONNECT               "{'type': 'connect', 'timeout': 600000"

static struct user
open_session(struct world *w, int node)
{
	return (struct user){w, node, number(await(w, world_ask(w, node, parse(CONNECT "}")), SUCCESS), "session")};
}

/* Returns a string that takes so many bytes as JSON. */
static json_t *
data_of(size_t bytes)
{
	static char text[ZOOKEEPER_DATA_BYTES];

	return json_stringn(memset(text, 'a', bytes - 2), bytes - 2);
}

/* ---- sessions that move -------------------------------------------------------------------- */

static void
a_session_moves_with_its_watches(void **state)
{
	struct world w;
	struct user user, other;
	json_int_t seen;

	(void)state;
	begin(&w, NODES, NULL);
	user = open_session(&w, 1);
	other = open_session(&w, 0);
	w.blocked[0][2] = true; /* n2 lags, and gets all that follows at once */
	for (const char *key = "abcd"; *key != '\0'; key++)
		CALL(&user, SUCCESS, "{'type': 'create', 'path': '/%c', 'data': 0, 'ephemeral': true}", *key);
	seen = number(CALL(&user, SUCCESS, "{'type': 'set', 'path': '/a', 'data': 1}"), "zxid");
	CALL(&other, SUCCESS, "{'type': 'set', 'path': '/b', 'data': 1}");
	CALL(&other, SUCCESS, "{'type': 'delete', 'path': '/c'}");
	CALL(&other, SUCCESS, "{'type': 'delete', 'path': '/d'}");
	CALL(&other, SUCCESS, "{'type': 'create', 'path': '/d', 'data': 0}");
	w.blocked[0][2] = false;
	user.node = 2;
	assert_member(CALL(&user, SUCCESS,
			  CONNECT ", 'zxid': %lld, 'watches': [['data', '/a'], ['data', '/b'], ['data', '/c'], "
				  "['data', '/d'], ['children', '/'], ['children', '/b']]}",
			  seen),
	    "events", "[['data', '/b'], ['data', '/c'], ['data', '/d'], ['children', '/']]");
	assert_member(CALL(&user, SUCCESS, "{'type': 'get', 'path': '/a'}"), "data", "1");
	CALL(&other, SUCCESS, "{'type': 'set', 'path': '/a', 'data': 2}");
	CALL(&other, SUCCESS, "{'type': 'set', 'path': '/b', 'data': 2}");
	assert_member(CALL(&user, SUCCESS, "{'type': 'sync'}"), "events", "[['data', '/a']]");
	CALL(&((struct user){&w, 1, user.session}), ERROR_TEMPORARILY_UNAVAILABLE, "{'type': 'get', 'path': '/a'}");
	CALL(&user, SUCCESS, "{'type': 'close'}");
	assert_member(CALL(&other, SUCCESS, "{'type': 'children', 'path': '/'}"), "children", "['d']");
	CALL(&user, ZOOKEEPER_SESSION_EXPIRED, CONNECT "}");
	world_free(&w);
}

static void
a_late_write_of_an_old_connection_is_refused(void **state)
{
	struct world w;
	struct user user;
	int64_t late;
	json_int_t last;

	(void)state;
	begin(&w, NODES, NULL);
	user = open_session(&w, 1);
	CALL(&user, SUCCESS, "{'type': 'create', 'path': '/k', 'data': 'first'}");
	w.blocked[1][0] = true;
	late = ask(&user, parse("{'type': 'set', 'path': '/k', 'data': 'late'}"));
	CALL(&user, ERROR_TEMPORARILY_UNAVAILABLE, "{'type': 'sync'}"); /* one request at a time */
	user.node = 2;
	CALL(&user, SUCCESS, CONNECT "}");
	last = number(CALL(&user, SUCCESS, "{'type': 'set', 'path': '/k', 'data': 'last'}"), "zxid");
	await(&w, late, ERROR_TEMPORARILY_UNAVAILABLE);
	w.blocked[1][0] = false;
	world_run(&w, 1000);
	assert_int_equal(described(&w, 2, "delivered"), last + 1); /* the write has reached the leader */
	assert_member(CALL(&user, SUCCESS, "{'type': 'get', 'path': '/k'}"), "data", "'last'");
	world_free(&w);
}

/* ---- epochs and restarts --------------------------------------------------------------------- */

/* A million requests would take too long. So all histories get an empty transaction with a high zxid. */
static void
skip_to(struct world *w, json_int_t zxid)
{
	for (int i = 0; i < w->count; i++) {
		const struct zookeeper *server = *(struct zookeeper **)node_state(w->nodes[i].node);

		json_array_append_new(server->zab->history.entries, json_pack("[I, n]", zxid));
	}
}

static void
an_epoch_runs_out_of_zxids(void **state)
{
	(void)state;
	for (int count = 1; count <= NODES; count += 2) {
		struct world w;
		struct user user;

		begin(&w, count, NULL);
		user = open_session(&w, count - 1);
		skip_to(&w, 2 * ZAB_EPOCH_SIZE - 2);
		assert_member(CALL(&user, SUCCESS, "{'type': 'create', 'path': '/a', 'data': 0}"), "zxid", "1999999");
		CALL(&user, ERROR_TIMEOUT, "{'type': 'create', 'path': '/b', 'data': 0}");
		assert_member(CALL(&user, SUCCESS, CONNECT "}"), "zxid", "2000001");
		assert_member(CALL(&user, SUCCESS, "{'type': 'children', 'path': '/'}"), "children", "['a']");
		world_free(&w);
	}
}

static void
restart_all(struct world *w)
{
	for (int i = 0; i < w->count; i++)
		world_kill(w, i);
	for (int i = 0; i < w->count; i++)
		world_restart(w, program(), i, durable);
}

/* The data is nested almost as deeply as Maelstrom allows, and is deeper still in messages and records. */
static void
all_survives_a_restart(void **state)
{
	json_auto_t *deep = json_stringn("\0", 1);
	struct world w;
	struct user user;

	(void)state;
	for (int depth = 0; depth < 980; depth++)
		deep = json_pack("[o]", deep);
	begin(&w, NODES, durable);
	user = open_session(&w, 1);
	CALL(&user, SUCCESS, "{'type': 'create', 'path': '/e', 'data': 0, 'ephemeral': true, 'sequential': true}");
	for (int i = 0; i < 20; i++) /* that is enough for a snapshot on the disk */
		await(&w, ask(&user, with(parse("{'type': 'set', 'path': '/'}"), "data", json_incref(deep))), SUCCESS);
	restart_all(&w);
	CALL(&user, SUCCESS, CONNECT "}");
	assert_true(json_equal(json_object_get(CALL(&user, SUCCESS, "{'type': 'get', 'path': '/'}"), "data"), deep));
	assert_member(CALL(&user, SUCCESS, "{'type': 'create', 'path': '/', 'data': 0, 'sequential': true}"), "path",
	    "'/0000000001'");
	CALL(&user, SUCCESS, "{'type': 'close'}");
	user = open_session(&w, 2);
	assert_member(CALL(&user, SUCCESS, "{'type': 'children', 'path': '/'}"), "children", "['0000000001']");
	world_free(&w);
}

/* The records may be four times as large as the tree. A leader could not send them all in one message. */
static void
a_restart_leaves_few_transactions_in_doubt(void **state)
{
	struct world w;
	struct user user;

	(void)state;
	begin(&w, NODES, durable);
	user = open_session(&w, 0);
	for (int i = 0; i < 6; i++) /* so that no snapshot follows */
		await(&w,
		    ask(&user,
			with(parse("{'type': 'create', 'path': '/%d'}", i), "data", data_of(ZOOKEEPER_DATA_BYTES))),
		    SUCCESS);
	for (int i = 0; i < 1000; i++)
		CALL(&user, SUCCESS, "{'type': 'sync'}");
	restart_all(&w);
	for (int i = 0; i < NODES; i++)
		assert_in_range(described(&w, i, "last_zxid") - described(&w, i, "delivered"), 0, 512);
	CALL(&user, SUCCESS, CONNECT "}");
	world_free(&w);
}

/* ---- limits and bad input ---------------------------------------------------------------------- */

/* Those must fit into one message, too. */
static void
uncommitted_writes_have_a_limit(void **state)
{
	static struct user users[ZOOKEEPER_PENDING_BYTES / ZOOKEEPER_DATA_BYTES + 1];
	const size_t count = sizeof(users) / sizeof(users[0]);
	struct world w;
	int64_t last = 0;

	(void)state;
	begin(&w, 2, NULL);
	for (size_t i = 0; i < count; i++)
		users[i] = open_session(&w, 0);
	for (size_t i = 0; i < count; i++)
		last =
		    ask(&users[i], with(parse("{'type': 'set', 'path': '/'}"), "data", data_of(ZOOKEEPER_DATA_BYTES)));
	await(&w, last, ERROR_TEMPORARILY_UNAVAILABLE);
	await(&w, ask(&users[0], with(parse("{'type': 'set', 'path': '/'}"), "data", data_of(ZOOKEEPER_DATA_BYTES))),
	    SUCCESS);
	world_free(&w);
}

static void
the_last_session_can_connect_again(void **state)
{
	struct world w;
	struct user user;

	(void)state;
	begin(&w, 1, NULL);
	for (int i = 0; i < ZOOKEEPER_SESSIONS_MAX; i++)
		user = open_session(&w, 0);
	assert_member(await(&w, world_ask(&w, 0, parse(CONNECT "}")), ERROR_TEMPORARILY_UNAVAILABLE), "text",
	    "'there are too many sessions'");
	CALL(&user, SUCCESS, CONNECT "}");
	world_free(&w);
}

static void
watches_and_the_tree_have_limits(void **state)
{
	char *const small[] = {name, state_flag, NULL};
	json_auto_t *watches = json_array();
	struct world w;
	struct user user;

	(void)state;
	begin(&w, 1, NULL);
	user = open_session(&w, 0);
	for (int i = 0; i <= ZOOKEEPER_WATCHES_MAX; i++) {
		CALL(&user, SUCCESS, "{'type': 'create', 'path': '/%d', 'data': 0}", i);
		CALL(&user, i < ZOOKEEPER_WATCHES_MAX ? SUCCESS : ERROR_ABORT,
		    "{'type': 'get', 'path': '/%d', 'watch': true}", i);
		json_array_append_new(watches, parse("['data', '/%d']", i));
	}
	CALL(&user, SUCCESS, "{'type': 'get', 'path': '/0', 'watch': true}");
	await(&w, ask(&user, with(parse(CONNECT "}"), "watches", json_incref(watches))), ERROR_MALFORMED_REQUEST);
	json_array_set_new(watches, 0, parse("['children', '/']"));
	await(&w, ask(&user, with(parse(CONNECT "}"), "watches", json_incref(watches))), SUCCESS);
	await(&w, ask(&user, with(parse("{'type': 'set', 'path': '/'}"), "data", data_of(ZOOKEEPER_DATA_BYTES + 1))),
	    ERROR_ABORT);
	world_free(&w);

	begin(&w, 1, small);
	user = open_session(&w, 0);
	CALL(&user, SUCCESS, "{'type': 'create', 'path': '/a', 'data': '%500d'}", 0);
	CALL(&user, ERROR_ABORT, "{'type': 'create', 'path': '/b', 'data': 0}");
	CALL(&user, ERROR_ABORT, "{'type': 'set', 'path': '/a', 'data': '%700d'}", 0);
	CALL(&user, SUCCESS, "{'type': 'set', 'path': '/a', 'data': 0}");
	CALL(&user, SUCCESS, "{'type': 'create', 'path': '/b', 'data': 0}");
	world_free(&w);
}

static void
bad_requests_are_refused(void **state)
{
	static const struct {
		int code;
		const char *request;
	} cases[] = {
	    {ERROR_MALFORMED_REQUEST, "{'type': 'get'}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'get', 'path': 1}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'get', 'path': ''}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'get', 'path': '/a/'}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'get', 'path': '//a'}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'get', 'path': '/a\\u0000'}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'create', 'path': '/x'}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'delete', 'path': '/a', 'version': -2}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'wait', 'ms': 2001}"},
	    {ERROR_MALFORMED_REQUEST, "{'type': 'connect', 'timeout': 999}"},
	    {ERROR_MALFORMED_REQUEST, CONNECT ", 'watches': [['exists', '/a']]}"},
	    {ERROR_MALFORMED_REQUEST, CONNECT ", 'watches': [['data']]}"},
	    {ERROR_NOT_SUPPORTED, "{'type': 'leading'}"},
	    {SUCCESS, "{'type': 'create', 'path': '/a', 'data': 0}"},
	    {SUCCESS, "{'type': 'create', 'path': '/a/e', 'data': 0, 'ephemeral': true}"},
	    {ERROR_PRECONDITION_FAILED, "{'type': 'create', 'path': '/a/e/x', 'data': 0}"},
	    {ERROR_KEY_DOES_NOT_EXIST, "{'type': 'create', 'path': '/b/x', 'data': 0, 'sequential': true}"},
	    {ERROR_KEY_ALREADY_EXISTS, "{'type': 'create', 'path': '/', 'data': 0}"},
	    {ERROR_PRECONDITION_FAILED, "{'type': 'delete', 'path': '/a'}"},
	    {ERROR_PRECONDITION_FAILED, "{'type': 'delete', 'path': '/a/e', 'version': 1}"},
	    {SUCCESS, "{'type': 'delete', 'path': '/a/e', 'version': 0}"},
	    {SUCCESS, "{'type': 'delete', 'path': '/a'}"},
	    {ERROR_PRECONDITION_FAILED, "{'type': 'delete', 'path': '/'}"},
	};
	struct world w;
	struct user user;
	json_t *longest;

	(void)state;
	begin(&w, NODES, NULL);
	user = open_session(&w, 1);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		CALL(&user, cases[i].code, "%s", cases[i].request);
	CALL(&user, ERROR_MALFORMED_REQUEST, "{'type': 'create', 'path': '/%*d', 'data': 0}", ZOOKEEPER_PATH_MAX, 0);
	longest = CALL(&user, SUCCESS, "{'type': 'create', 'path': '/%*d', 'data': 0, 'sequential': true}",
	    ZOOKEEPER_PATH_MAX - 1, 0);
	CALL(&user, SUCCESS, "{'type': 'delete', 'path': '%s'}", json_string_value(json_object_get(longest, "path")));
	world_free(&w);
}

/* The node and the workload have the rules of Apache's PathUtils.validatePath, each in its own code. */
static void
paths_are_those_of_apache(void **state)
{
	static const struct {
		const char *path;
		bool is_valid, is_valid_sequential;
	} cases[] = {
	    {"/", true, true},
	    {"/a/...", true, true},
	    {"/.a/..b/c./ ~", true, true},
	    {"/\\u00a0\\ud7ff\\uf900\\uffef", true, true},
	    {"/a/", false, true},
	    {"/.", false, true},
	    {"/a/..", false, true},
	    {"", false, false},
	    {"a", false, false},
	    {"//", false, false},
	    {"/a//b", false, false},
	    {"/./a", false, false},
	    {"/a/../", false, false},
	    {"/\\u0000", false, false},
	    {"/\\u001f", false, false},
	    {"/\\u007f", false, false},
	    {"/\\u009f/a", false, false},
	    {"/\\ue000", false, false},
	    {"/\\uf8ff", false, false},
	    {"/\\ufff0", false, false},
	    {"/\\uffff", false, false},
	    {"/\\ud800\\udc00", false, false},
	    {"/\\udbff\\udfff", false, false},
	};
	struct arena arena = {0};
	struct world w;
	struct user user;

	(void)state;
	begin(&w, NODES, NULL);
	user = open_session(&w, 1);
	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
		bool is_sequential = i % 2 == 1;
		bool is_valid = is_sequential ? cases[i / 2].is_valid_sequential : cases[i / 2].is_valid;
		json_auto_t *path = parse("'%s'", cases[i / 2].path);
		int64_t request = ask(&user, json_pack("{s:s, s:O, s:i, s:b}", "type", "create", "path", path, "data",
						 0, "sequential", is_sequential));

		world_run(&w, 100);
		assert_non_null(world_reply(&w, request));
		assert_int_equal(number(world_reply(&w, request), "code") != ERROR_MALFORMED_REQUEST, is_valid);
		assert_int_equal(
		    zookeeper_is_valid_path(
			value_string_n(&arena, json_string_value(path), json_string_length(path)), is_sequential),
		    is_valid);
	}
	CALL(&user, ERROR_MALFORMED_REQUEST, "{'type': 'get', 'path': '/.'}");
	CALL(&user, SUCCESS, "{'type': 'create', 'path': '/q', 'data': 0}");
	assert_member(CALL(&user, SUCCESS, "{'type': 'create', 'path': '/q/', 'data': 0, 'sequential': true}"), "path",
	    "'/q/0000000000'");
	arena_free(&arena);
	world_free(&w);
}

/* The test gives the leader the requests that an earlier release would have passed on. */
static void
stored_znodes_keep_their_invalid_paths(void **state)
{
	static const char *const paths[] = {"/..", "/\\u001b", "/\\ud83d\\ude00"};

	(void)state;
	for (int sets = 0; sets <= 20; sets += 20) { /* 20 are enough for a snapshot on the disk */
		struct world w;
		struct user user;

		begin(&w, NODES, durable);
		user = open_session(&w, 0);
		for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++)
			zab_submit((*(struct zookeeper **)node_state(w.nodes[0].node))->zab,
			    parse("{'type': 'create', 'path': '%s', 'data': 7, 'session': %lld, 'connection': %lld, "
				  "'ticket': 0}",
				paths[i], user.session, user.session));
		CALL(&user, SUCCESS, "{'type': 'sync'}");
		for (int i = 0; i < sets; i++)
			await(&w,
			    ask(&user,
				with(parse("{'type': 'set', 'path': '/'}"), "data", data_of(ZOOKEEPER_DATA_BYTES))),
			    SUCCESS);
		restart_all(&w);
		user.node = 2;
		CALL(&user, SUCCESS, CONNECT "}");
		for (size_t i = 0; i < sizeof(paths) / sizeof(paths[0]); i++) {
			assert_member(CALL(&user, SUCCESS, "{'type': 'get', 'path': '%s'}", paths[i]), "data", "7");
			CALL(&user, SUCCESS, "{'type': 'delete', 'path': '%s'}", paths[i]);
			CALL(&user, ERROR_MALFORMED_REQUEST, "{'type': 'create', 'path': '%s', 'data': 0}", paths[i]);
		}
		world_free(&w);
	}
}

#define ROOT(more)       "{'path': '/', 'data': 0, 'version': 0, 'sequence': 0, 'mzxid': 0, 'pzxid': 0" more "}"
#define NEW_LEADER(rest) "{'type': 'new_leader', 'link': 1, 'epoch': 1, " rest "}"

/* The test plays n0, the leader of n1. */
static void
malformed_messages_of_a_leader_are_ignored(void **state)
{
	static const char *const ignored[] = {
	    "{'type': 'new_leader'}",
	    NEW_LEADER("'after': 7, 'entries': []"),
	    NEW_LEADER("'after': 0, 'entries': [[2, 0], [1, 0]]"),
	    NEW_LEADER("'after': 0, 'entries': [7]"),
	    NEW_LEADER("'after': 1, 'entries': [], 'snapshot': 7"),
	    NEW_LEADER("'after': 1, 'entries': [], 'snapshot': {'sessions': [7], 'znodes': [" ROOT("") "]}"),
	    NEW_LEADER("'after': 1, 'entries': [], 'snapshot': {'znodes': [" ROOT("") ", " ROOT("") "]}"),
	    NEW_LEADER("'after': 1, 'entries': [], 'snapshot': {'znodes': [" ROOT(", 'owner': 1") "]}"),
	    NEW_LEADER("'after': 1, 'entries': [], 'snapshot': {'znodes': [" ROOT(", 'path': '/a/b'") "]}"),
	};
	static const char *const transactions[] = {
	    "{}",
	    "{'type': 'get'}",
	    "{'type': 'connect', 'timeout': 1000}",
	    "{'type': 'create', 'path': '/a/b', 'data': 0}",
	    "{'type': 'create', 'path': '/a', 'data': 0, 'ephemeral': true}",
	    "{'type': 'set', 'path': '/a', 'data': 0, 'version': 1}",
	    "{'type': 'delete', 'path': '/'}",
	    "{'type': 'close'}",
	};
	struct world w;
	int zxid = 0;

	(void)state;
	world_new(&w, program(), 2, 1, NULL);
	world_kill(&w, 0);
	world_tell(&w, "n0", 1, parse("{'type': 'leading'}"));
	world_tell(&w, "n0", 1, parse("{'type': 'new_epoch', 'link': 1, 'epoch': 1}"));
	for (size_t i = 0; i < sizeof(ignored) / sizeof(ignored[0]); i++)
		world_tell(&w, "n0", 1, parse("%s", ignored[i]));
	assert_int_equal(described(&w, 1, "current_epoch"), 0);
	world_tell(&w, "n0", 1, parse(NEW_LEADER("'after': 0, 'entries': []")));
	world_tell(&w, "n0", 1, parse("{'type': 'propose', 'link': 1, 'after': 0, 'entries': [[1]]}"));
	for (; zxid < (int)(sizeof(transactions) / sizeof(transactions[0])); zxid++) {
		json_t *transaction = parse("{'session': 1, 'connection': 0, 'ticket': 0}");

		json_object_update_new(transaction, parse("%s", transactions[zxid]));
		world_tell(&w, "n0", 1,
		    with(parse("{'type': 'propose', 'link': 1, 'after': %d}", zxid), "entries",
			json_pack("[[i, o]]", zxid + 1, transaction)));
	}
	world_tell(&w, "n0", 1, parse("{'type': 'commit', 'link': 1, 'zxid': 99, 'taken': 99}"));
	assert_int_equal(described(&w, 1, "delivered"), zxid);
	world_free(&w);
}

/* The test plays n1, a follower of n0. */
static void
malformed_messages_of_a_follower_are_ignored(void **state)
{
	struct world w;
	struct user user;

	(void)state;
	begin(&w, NODES, NULL);
	world_kill(&w, 1);
	world_tell(&w, "n1", 0, parse("{'type': 'ack', 'link': 1, 'zxid': 1000001}"));
	world_tell(&w, "n1", 0, parse("{'type': 'ack', 'link': 1, 'zxid': -1}"));
	world_tell(&w, "n1", 0,
	    parse(
		"{'type': 'request', 'link': 1, 'number': 0, 'requests': [7, {}, {'type': 'create'}, {'type': 'wait'}, "
		"{'type': 'touch', 'sessions': [null], 'connection': 0, 'ticket': 0}]}"));
	assert_int_equal(described(&w, 0, "last_zxid"), 0);
	user = open_session(&w, 2);
	assert_int_equal(user.session, ZAB_EPOCH_SIZE + 1);
	world_free(&w);
}

/* The follower's history has grown since the election, in the same epoch. */
static void
a_leader_yields_to_a_longer_history(void **state)
{
	(void)state;
	for (int longer = 0; longer <= 1; longer++) {
		struct world w;

		world_new(&w, program(), 2, 1, NULL);
		world_kill(&w, 1);
		world_tell(&w, "n1", 0,
		    parse("{'type': 'follower_info', 'link': 1, 'accepted_epoch': 0, 'current_epoch': 0, 'last_zxid': "
			  "0}"));
		world_tell(&w, "n1", 0,
		    parse("{'type': 'ack_epoch', 'link': 1, 'epoch': 1, 'is_promise': true, 'current_epoch': 0, "
			  "'last_zxid': %d, 'delivered': 0}",
			longer));
		assert_int_equal(described(&w, 0, "current_epoch"), !longer);
		world_free(&w);
	}
}

/* Late copies of its messages would bring its requests a second time. */
static void
a_closed_link_stays_closed(void **state)
{
	static const char *const copies[] = {
	    "'follower_info', 'accepted_epoch': 0",
	    "'ack_epoch', 'epoch': 1, 'is_promise': true, 'delivered': 0",
	    "'ack', 'zxid': 0",
	    "'request', 'number': 0, 'requests': [" CONNECT ", 'connection': 0, 'ticket': 1}]",
	};
	struct world w;

	(void)state;
	begin(&w, NODES, NULL);
	world_kill(&w, 1);
	world_run(&w, 2 * ZAB_SILENCE_MS);
	for (int link = 1; link <= 2; link++) {
		for (size_t i = 0; i < sizeof(copies) / sizeof(copies[0]); i++)
			world_tell(&w, "n1", 0,
			    parse("{'type': %s, 'link': %d, 'current_epoch': 0, 'last_zxid': 0}", copies[i], link));
		assert_int_equal(described(&w, 0, "last_zxid"), link == 1 ? 0 : ZAB_EPOCH_SIZE + 1);
	}
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(examples),
	    cmocka_unit_test(no_feature_may_keep_failing),
	    cmocka_unit_test(a_session_moves_with_its_watches),
	    cmocka_unit_test(a_late_write_of_an_old_connection_is_refused),
	    cmocka_unit_test(an_epoch_runs_out_of_zxids),
	    cmocka_unit_test(all_survives_a_restart),
	    cmocka_unit_test(a_restart_leaves_few_transactions_in_doubt),
	    cmocka_unit_test(uncommitted_writes_have_a_limit),
	    cmocka_unit_test(the_last_session_can_connect_again),
	    cmocka_unit_test(watches_and_the_tree_have_limits),
	    cmocka_unit_test(bad_requests_are_refused),
	    cmocka_unit_test(paths_are_those_of_apache),
	    cmocka_unit_test(stored_znodes_keep_their_invalid_paths),
	    cmocka_unit_test(malformed_messages_of_a_leader_are_ignored),
	    cmocka_unit_test(malformed_messages_of_a_follower_are_ignored),
	    cmocka_unit_test(a_leader_yields_to_a_longer_history),
	    cmocka_unit_test(a_closed_link_stays_closed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
