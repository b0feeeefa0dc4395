/* Collaborative text: the checker, the data structure Fugue by itself, and the node. */
#include "check_help.h"
#include "fugue.h"
#include "harness/run/workload/registry.h"
#include "sentence_help.h"
#include "workloads/text/documents.h"
#include "world.h"

/* ---- the checker ------------------------------------------------------------------------ */

#define IN(members)      "{:doc \"d\", " members "}"
#define TYPING(at, text) ":index " #at ", :text \"" text "\""
#define RESULT(text)     ", :result \"" text "\""

#define TRY(p, f, members, type) OP(0, p, invoke, f, IN(members)) OP(0, p, type, f, IN(members))
#define INSERT(p, at, text, result) \
	OP(0, p, invoke, insert, IN(TYPING(at, text))) OP(0, p, ok, insert, IN(TYPING(at, text) RESULT(result)))
#define DELETE(p, at, deleted, result)              \
	OP(0, p, invoke, delete, IN(":index " #at)) \
	OP(0, p, ok, delete, IN(":index " #at ", :deleted \"" deleted "\"" RESULT(result)))
#define READ_AT(ms, p, result) OP(ms, p, invoke, read, IN("")) OP(ms, p, ok, read, IN(RESULT(result)))
#define READ(p, result)        READ_AT(0, p, result)
#define FINAL_OP(p, type, members) \
	"{:time 0, :process " #p ", :type :" #type ", :f :read, :final? true, :value " IN(members) "}\n"
#define FINAL(p, result) FINAL_OP(p, invoke, "") FINAL_OP(p, ok, RESULT(result))
#define ABC              INSERT(0, 0, "abc", "abc")

static void
examples(void **state)
{
	static const char *const histories[][2] = {
	    {"", "()"},
	    {ABC INSERT(0, 1, "x", "axbc") INSERT(0, 9, "y", "axbcy") DELETE(0, 9, "y", "axbc"), "()"},
	    {DELETE(0, 3, "", ""), "()"},

	    {TRY(0, insert, TYPING(0, "a"), info) READ(1, "a"), "()"},
	    {TRY(0, insert, TYPING(0, "a"), fail) READ(1, "a"), "(:invented-character)"},
	    {TRY(0, insert, TYPING(0, "a"), fail) ABC, "()"},
	    {READ(1, "a") ABC, "(:invented-character)"},
	    {READ(0, "é"), "(:invented-character)"},

	    {ABC INSERT(0, 3, "a", "abca"), "()"},
	    {ABC READ(1, "abca"), "(:repeated-character)"},

	    {ABC INSERT(0, 1, "x", "abxc"), "(:misplaced-edit)"},
	    {INSERT(0, 0, "ab", "a"), "(:misplaced-edit)"},
	    {ABC DELETE(0, 5, "", "abc"), "(:misplaced-edit)"},
	    {ABC DELETE(0, 0, "ab", "c"), "(:misplaced-edit)"},
	    {ABC DELETE(0, 0, "a", "abc"), "(:misplaced-edit)"},

	    {INSERT(0, 0, "a", "a") INSERT(1, 0, "b", "b") READ(0, "ab") READ(1, "ab"), "()"},
	    {INSERT(0, 0, "a", "a") INSERT(1, 0, "b", "b") READ(0, "ab") READ(1, "ba"), "(:reordered)"},
	    {ABC DELETE(0, 0, "b", "ac"), "(:reordered)"},
	    /* Operational transformation may do this: a < x < b while x is there, and b < a afterwards. */
	    {INSERT(0, 0, "x", "x") INSERT(1, 0, "a", "ax") INSERT(2, 1, "b", "xb") DELETE(0, 0, "x", "") READ(0, "ba"),
		"()"},

	    {ABC READ(1, ""), "()"},
	    {ABC READ(0, "ac"), "(:lost-character)"},
	    {ABC FINAL(1, "ac"), "(:lost-character)"},
	    {ABC READ_AT(11000, 1, "ac"), "(:lost-character)"},
	    {ABC NEMESIS(1, pause, "nil") READ_AT(11000, 1, "ac"), "()"},
	    {ABC TRY(1, delete, ":index 1", info) READ(0, "ac"), "()"},
	    {ABC TRY(1, delete, ":index 1", info) READ(0, "a"), "(:lost-character)"},
	    {ABC TRY(1, delete, ":index 1", fail) READ(0, "ac"), "(:lost-character)"},
	    {ABC READ(0, "ac") DELETE(1, 1, "b", "ac"), "(:lost-character)"},

	    {ABC DELETE(0, 1, "b", "ac") READ(1, "abc") DELETE(1, 1, "b", "ac"), "()"},
	    {ABC DELETE(0, 1, "b", "ac") READ(0, "abc"), "(:revived-character)"},
	    {ABC DELETE(1, 1, "b", "ac") READ(0, "ac") READ(0, "abc"), "(:revived-character)"},
	    {ABC DELETE(0, 1, "b", "ac") FINAL(1, "abc"), "(:revived-character)"},
	    {ABC TRY(2, delete, ":index 1", info) READ(0, "ac") READ(1, "abc"), "()"},
	    {ABC TRY(2, delete, ":index 1", info) READ(0, "ac") FINAL(1, "abc"), "(:revived-character)"},

	    {TRY(2, insert, TYPING(0, "a"), info) FINAL(0, "a") FINAL(1, "a"), "()"},
	    {TRY(2, insert, TYPING(0, "a"), info) FINAL(0, "a") FINAL(1, ""), "(:diverged)"},

	    /* Only a delete deletes. */
	    {ABC OP(0, 1, invoke, read, IN("")) OP(0, 1, ok, read, IN(":deleted \"a\"" RESULT("bac"))), "(:reordered)"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(histories) / sizeof(histories[0]); i++)
		assert_result(check_text_editing, histories[i][0], "bad-error-types", histories[i][1]);
	assert_fails(check_text_editing, OP(0, 0, invoke, read, "7"));
	assert_fails(check_text_editing, OP(0, 0, ok, read, IN(RESULT(""))));
	assert_fails(check_text_editing, TRY(0, read, "", ok));
	assert_fails(check_text_editing, TRY(0, delete, ":index 0" RESULT(""), ok));
	assert_fails(check_text_editing, INSERT(0, -1, "a", "a"));
	assert_fails(check_text_editing, INSERT(0, 0, "é", "é"));
}

static void
endless_refusals_are_found(void **state)
{
	struct buffer history = {0};

	(void)state;
	for (int s = 10; s < 40; s++)
		for (int i = 0; i < 2; i++)
			buffer_printf(&history, "{:time %d000000000, :process 0, :type :%s, :f :read, :value %s}\n", s,
			    i == 0 ? "invoke" : "fail", IN(""));
	assert_result(check_text_editing, buffer_string(&history), "bad-error-types", "(:always-refused)");
	buffer_free(&history);
}

static void
sentences(void **state)
{
	static const char *const histories[][3] = {
	    {TRY(0, insert, TYPING(0, "a"), fail) READ(1, "a"), "invented-character", "<<text-refused-insert text=a>>"},
	    {READ(1, "a") ABC, "invented-character", "<<text-untyped text=a>>."},
	    {ABC DELETE(0, 0, "b", "ac"), "reordered", "<<text-wrong-delete>>."},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(histories) / sizeof(histories[0]); i++) {
		struct history history;
		const struct value *result, *errors;

		history_from(&history, histories[i][0]);
		result = check_text_editing(&history.arena, &history, &(struct check_options){0});
		errors = value_get(value_get(result, histories[i][1]), "errs");
		assert_shows(value_get(errors->items[0], "seen")->text, histories[i][2]);
		history_free(&history);
	}
}

/* ---- the data structure ------------------------------------------------------------------- */

#define REPLICAS 4
#define SEEDS    150

struct replica {
	struct fugue *fugue;
	json_t *log; /* the changes that it has applied, in that order */
};

static void
learn(struct replica *r, json_t *changes, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		enum fugue_outcome outcome = fugue_apply(r->fugue, json_array_get(changes, i));

		assert_int_not_equal(outcome, FUGUE_INVALID);
		if (outcome == FUGUE_NEW)
			json_array_append(r->log, json_array_get(changes, i));
	}
}

static void
assert_text(const struct replica *r, const char *expected)
{
	json_auto_t *text = fugue_text(r->fugue, "d");

	assert_string_equal(json_string_value(text), expected);
}

/* Returns where the character at an index begins, or else the end. */
static const char *
skip_characters(const char *text, int64_t index)
{
	while (*text != '\0' && index-- > 0)
		for (text++; (*text & 0xc0) == 0x80;)
			text++;
	return text;
}

static int64_t
count_characters(const char *text)
{
	int64_t count = 0;

	for (; *text != '\0'; text = skip_characters(text, 1))
		count++;
	return count;
}

/* Does an edit at one replica, and compares that with the same edit of a plain string. A NULL text deletes. */
static void
edit(struct replica *replicas, int i, int64_t index, const char *text)
{
	struct replica *r = &replicas[i];
	json_auto_t *before = fugue_text(r->fugue, "d"), *changes = NULL, *after = NULL;
	const char *old = json_string_value(before), *at = skip_characters(old, index), *rest = at, *deleted;

	if (text != NULL) {
		changes = fugue_insert(r->fugue, i, "d", index, text);
	} else {
		changes = fugue_delete(r->fugue, "d", index, &deleted);
		at = *at != '\0' ? at : skip_characters(old, count_characters(old) - 1);
		rest = skip_characters(at, 1);
		assert_int_equal(strlen(deleted), rest - at);
		assert_memory_equal(deleted, at, strlen(deleted));
	}
	learn(r, changes, json_array_size(changes));
	after = json_sprintf("%.*s%s%s", (int)(at - old), old, text != NULL ? text : "", rest);
	assert_text(r, json_string_value(after));
}

/* Every beginning of a log is in causal order, so each replica gets the changes in a causal order of its own. */
static void
edit_at_random(struct replica *replicas, struct random *random, int steps)
{
	static const char *const texts[] = {"a", "b", "cd", "é", "世界", "🌊", "e🌊ß", "", NULL, NULL, NULL};

	while (steps-- > 0) {
		int i = (int)random_below(random, REPLICAS);
		json_t *log = replicas[random_below(random, REPLICAS)].log;

		if (random_below(random, 3) == 0)
			learn(&replicas[i], log, random_below(random, json_array_size(log) + 1));
		else
			edit(replicas, i, (int64_t)random_below(random, 8),
			    texts[random_below(random, sizeof(texts) / sizeof(texts[0]))]);
	}
}

/* Returns the text that all have then, as a new string. */
static json_t *
converge(struct replica *replicas)
{
	json_t *text;

	for (int i = 0; i < REPLICAS; i++)
		for (int k = 0; k < REPLICAS; k++)
			learn(&replicas[i], replicas[k].log, json_array_size(replicas[k].log));
	text = fugue_text(replicas[0].fugue, "d");
	for (int i = 1; i < REPLICAS; i++)
		assert_text(&replicas[i], json_string_value(text));
	return text;
}

/* The bits of `rga` say which replicas are of that kind. */
static void
replicas_new(struct replica *replicas, uint64_t rga)
{
	for (int i = 0; i < REPLICAS; i++)
		replicas[i] = (struct replica){fugue_new(NULL, (rga >> i & 1) != 0), json_array()};
}

static void
replicas_free(struct replica *replicas)
{
	for (int i = 0; i < REPLICAS; i++) {
		fugue_free(replicas[i].fugue);
		json_decref(replicas[i].log);
	}
}

static void
replicas_converge(void **state)
{
	(void)state;
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		struct replica replicas[REPLICAS];
		struct random random;

		random_seed(&random, seed, "text", 0);
		replicas_new(replicas, seed % 2 == 0 ? 0 : seed / 2);
		edit_at_random(replicas, &random, 100);
		json_decref(converge(replicas));
		replicas_free(replicas);
	}
}

/* All replicas type a word at one place of a text with a past, each forwards or backwards. */
static bool
keeps_words_whole(uint64_t seed, uint64_t rga, uint64_t backwards)
{
	static const char *const words[REPLICAS] = {"ABCD", "EFG", "HIJKL", "MN"};
	struct replica replicas[REPLICAS];
	struct random random;
	json_t *text;
	int64_t index;
	bool are_whole = true;

	random_seed(&random, seed, "text", 0);
	replicas_new(replicas, rga);
	edit_at_random(replicas, &random, (int)(seed % 30));
	text = converge(replicas);
	index = (int64_t)random_below(&random, (uint64_t)count_characters(json_string_value(text)) + 1);
	json_decref(text);
	for (int i = 0; i < REPLICAS; i++)
		for (int k = 0, length = (int)strlen(words[i]); k < length; k++)
			if ((backwards >> i & 1) != 0)
				edit(replicas, i, index, (char[]){words[i][length - 1 - k], '\0'});
			else
				edit(replicas, i, index + k, (char[]){words[i][k], '\0'});
	text = converge(replicas);
	for (int i = 0; i < REPLICAS; i++)
		are_whole = are_whole && strstr(json_string_value(text), words[i]) != NULL;
	json_decref(text);
	replicas_free(replicas);
	return are_whole;
}

static void
words_are_not_mixed(void **state)
{
	(void)state;
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		assert_true(keeps_words_whole(seed, 0, seed));
		assert_true(keeps_words_whole(seed, UINT64_MAX, 0));
	}
	assert_false(keeps_words_whole(0, UINT64_MAX, UINT64_MAX));
}

/* ---- the node ---------------------------------------------------------------------------- */

#define NODES     3
#define SPREAD_MS 8000

static char name[] = "text-fugue", data_flag[] = "--data-dir=disk", small_flag[] = "--state-bytes=1000";

static void
begin(struct world *w, char *const args[])
{
	world_new(w, registry_find(name), NODES, 1, args);
	w->latency_min_ms = w->latency_max_ms = 5;
	world_run(w, NODE_STARTUP_MS);
}

/* Steals the body, and returns the reply (borrowed). */
static json_t *
ask(struct world *w, int i, json_t *body)
{
	int64_t msg_id = world_ask(w, i, body);

	world_run(w, 1);
	assert_non_null(world_reply(w, msg_id));
	return world_reply(w, msg_id);
}

static json_t *
insert(struct world *w, int i, json_int_t index, const char *text)
{
	return ask(w, i, json_pack("{s:s, s:s, s:I, s:s}", "type", "insert", "doc", "d", "index", index, "text", text));
}

static json_t *
erase(struct world *w, int i, json_int_t index)
{
	return ask(w, i, json_pack("{s:s, s:s, s:I}", "type", "delete", "doc", "d", "index", index));
}

static const char *
string_in(const json_t *reply, const char *member)
{
	assert_true(json_is_string(json_object_get(reply, member)));
	return json_string_value(json_object_get(reply, member));
}

static const char *
text_at(struct world *w, int i)
{
	return string_in(ask(w, i, json_pack("{s:s, s:s}", "type", "read", "doc", "d")), "result");
}

static void
assert_spreads(struct world *w, const char *text)
{
	world_run(w, SPREAD_MS);
	for (int i = 0; i < NODES; i++)
		assert_string_equal(text_at(w, i), text);
}

static void
assert_refused(const json_t *reply, enum error code, const char *words)
{
	assert_int_equal(json_integer_value(json_object_get(reply, "code")), code);
	assert_non_null(strstr(string_in(reply, "text"), words));
}

/* The new incarnation edits before it has heard of the old one's characters, so its ids have the same times. */
static void
a_restart_without_a_disk(void **state)
{
	(void)state;
	for (int i = 0; i < NODES; i++) {
		struct world w;

		begin(&w, NULL);
		insert(&w, i, 0, "abc");
		erase(&w, i, 1);
		assert_spreads(&w, "ac");
		world_partition(&w, 1U << i);
		insert(&w, i, 0, "lost");
		world_restart(&w, registry_find(name), i, NULL);
		world_run(&w, 1000);
		assert_string_equal(string_in(insert(&w, i, 0, "xy"), "result"), "xy");
		world_partition(&w, 0);
		world_run(&w, SPREAD_MS);
		assert_spreads(&w, text_at(&w, i)[0] == 'a' ? "acxy" : "xyac");
		world_free(&w);
	}
}

static void
a_restart_with_a_disk(void **state)
{
	char *const args[] = {name, data_flag, NULL};
	struct world w;

	(void)state;
	begin(&w, args);
	world_partition(&w, 0x02);
	insert(&w, 1, 0, "a🌊é");
	assert_string_equal(string_in(erase(&w, 1, INT32_MAX), "deleted"), "é");
	for (int i = 0; i < NODES; i++)
		world_restart(&w, registry_find(name), i, args);
	world_run(&w, 1000);
	assert_string_equal(string_in(insert(&w, 1, 1, "世"), "result"), "a世🌊");
	world_partition(&w, 0);
	assert_spreads(&w, "a世🌊");
	world_free(&w);
}

/* The node may lose any of its edits, and edits again before it hears of them. */
static void
a_shortened_file(void **state)
{
	char *const args[] = {name, data_flag, NULL};
	bool fits = true;

	(void)state;
	for (size_t lost = 1; fits; lost += 11) {
		struct world w;

		begin(&w, args);
		insert(&w, 1, 0, "a");
		insert(&w, 1, 1, "b");
		assert_spreads(&w, "ab");
		world_kill(&w, 1);
		fits = world_shorten(&w, 1, lost);
		world_partition(&w, 0x02);
		world_restart(&w, registry_find(name), 1, args);
		insert(&w, 1, 0, "x");
		world_partition(&w, 0);
		world_run(&w, SPREAD_MS);
		assert_spreads(&w, text_at(&w, 1)[0] == 'a' ? "abx" : "xab");
		world_free(&w);
	}
}

static void
bad_requests_are_refused(void **state)
{
	static const char *const requests[][2] = {
	    {"{\"type\": \"read\"}", "doc"},
	    {"{\"type\": \"read\", \"doc\": 1}", "doc"},
	    {"{\"type\": \"read\", \"doc\": \"d\\u0000\"}", "NUL"},
	    {"{\"type\": \"delete\", \"doc\": \"d\"}", "index"},
	    {"{\"type\": \"delete\", \"doc\": \"d\", \"index\": -1}", "index"},
	    {"{\"type\": \"insert\", \"doc\": \"d\", \"index\": 0.5, \"text\": \"a\"}", "index"},
	    {"{\"type\": \"insert\", \"doc\": \"d\", \"index\": 0}", "text"},
	    {"{\"type\": \"insert\", \"doc\": \"d\", \"index\": 0, \"text\": \"a\\u0000b\"}", "NUL"},
	};
	struct world w;

	(void)state;
	begin(&w, NULL);
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++)
		assert_refused(ask(&w, 0, json_loads(requests[i][0], JSON_ALLOW_NUL, NULL)), ERROR_MALFORMED_REQUEST,
		    requests[i][1]);
	assert_string_equal(string_in(erase(&w, 0, 0), "deleted"), "");
	assert_spreads(&w, "");
	world_free(&w);
}

static void
edits_at_the_limits(void **state)
{
	char *const args[] = {name, small_flag, NULL};
	char text[16384 + 2] = "";
	struct world w;

	(void)state;
	begin(&w, NULL);
	memset(text, 'a', sizeof(text) - 1);
	assert_refused(insert(&w, 0, 0, text), ERROR_MALFORMED_REQUEST, "16384");
	assert_refused(
	    ask(&w, 0, json_pack("{s:s, s:s#}", "type", "read", "doc", text, 256)), ERROR_MALFORMED_REQUEST, "255");
	string_in(ask(&w, 0, json_pack("{s:s, s:s#}", "type", "read", "doc", text, 255)), "result");
	insert(&w, 1, 0, text + 1);
	assert_spreads(&w, text + 1);
	world_free(&w);

	begin(&w, args);
	insert(&w, 0, 0, "abcde");
	assert_refused(insert(&w, 0, 0, "fghijklmnop"), ERROR_ABORT, "1000");
	insert(&w, 0, INT64_MAX, "z");
	assert_string_equal(string_in(erase(&w, 0, INT64_MAX), "deleted"), "z");
	assert_spreads(&w, "abcde");
	world_free(&w);
}

static void
malformed_changes_are_ignored(void **state)
{
	static const char *const changes[] = {
	    "7",
	    "{}",
	    "{\"id\": [2]}",
	    "{\"id\": [2, 7]}",
	    "{\"id\": [-1, 0]}",
	    "{\"id\": [2, 7], \"side\": \"right\", \"text\": \"x\"}",
	    "{\"id\": [2, 7], \"parent\": [1, 7], \"text\": \"x\"}",
	    "{\"id\": [2, 7], \"parent\": [2, 7], \"side\": \"left\", \"text\": \"x\"}",
	    "{\"id\": [2, 7], \"doc\": \"d\", \"side\": \"left\", \"text\": \"x\"}",
	    "{\"id\": [2, 7], \"doc\": \"d\", \"side\": \"up\", \"text\": \"x\"}",
	    "{\"id\": [2, 7], \"doc\": \"d\", \"side\": \"right\", \"text\": \"\"}",
	    "{\"id\": [2, 7], \"doc\": \"d\", \"side\": \"right\", \"text\": \"\\u0000\"}",
	    "{\"id\": [2, 7], \"doc\": \"d\", \"side\": \"right\", \"text\": \"too long\"}",
	    "{\"id\": [1, 7], \"doc\": \"d\", \"side\": \"right\", \"text\": \"x\"}",
	    /* Such a time would leave none for the next character. */
	    "{\"id\": [4503599627370496, 7], \"doc\": \"other\", \"side\": \"right\", \"text\": \"x\"}",
	    "{\"id\": [9223372036854775807, 7], \"doc\": \"other\", \"side\": \"right\", \"text\": \"x\"}",
	};
	json_t *entries =
	    json_pack("[{s:[i, i], s:s, s:s, s:s}]", "id", 1, 7, "doc", "d", "side", "right", "text", "a");
	json_t *places = json_pack("[i]", 0);
	struct world w;

	(void)state;
	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
		json_array_append_new(entries, json_loads(changes[i], JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL));
		json_array_append_new(places, json_integer((json_int_t)i + 1));
	}
	begin(&w, NULL);
	world_tell(&w, "n1", 0,
	    json_pack("{s:s, s:[i, i, i, i, i, i, i], s:o, s:o}", "type", "log", "log", 7, 0,
		(int)json_array_size(places), 0, 0, 0, 0, "places", places, "entries", entries));
	assert_string_equal(text_at(&w, 0), "a");
	assert_string_equal(string_in(insert(&w, 0, 1, "b"), "result"), "ab");
	world_free(&w);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replicas_converge),
	    cmocka_unit_test(words_are_not_mixed),
	    cmocka_unit_test(a_restart_without_a_disk),
	    cmocka_unit_test(a_restart_with_a_disk),
	    cmocka_unit_test(a_shortened_file),
	    cmocka_unit_test(bad_requests_are_refused),
	    cmocka_unit_test(edits_at_the_limits),
	    cmocka_unit_test(malformed_changes_are_ignored),
	    cmocka_unit_test(examples),
	    cmocka_unit_test(endless_refusals_are_found),
	    cmocka_unit_test(sentences),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
