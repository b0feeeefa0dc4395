/* What a replica says to a peer, and takes from it, whatever the network does: the test is the peer of a g-set. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/replication.h"
#include "harness/run/workload/registry.h"
#include "world.h"

/* The node is n0, the hub. n1 and n2 are gone, and the test speaks for n1. */
struct peer {
	struct world world;
	json_int_t ours; /* the node's incarnation */
};

/* ---- talking to the node -------------------------------------------------------- */

/* What the node has said to n1 since the last call: the last message, as a new reference; NULL: nothing. */
static json_t *
heard(struct peer *p)
{
	json_t *body = NULL;

	for (size_t place = 0; place < p->world.arrival_count;) {
		struct envelope message = net_held_at(p->world.net, place);

		if (strcmp(message.dest, "n1") != 0) {
			place++;
			continue;
		}
		json_decref(body);
		body = json_loadb(message.body, message.length, 0, NULL);
		world_lose(&p->world, place);
	}
	return body;
}

/*
 * The peer says this: its incarnation, and which part of its log it tells; our incarnation, and how much of our log it
 * has; entries and their places, if any; and whether it asks.
 */
static void
say_to(
    struct peer *p, const char *part, json_int_t ours, int received, const char *places, const char *entries, bool ask)
{
	char line[512], told[256] = "";

	if (places[0] != '\0')
		snprintf(told, sizeof(told), ",\"places\":%s,\"entries\":%s", places, entries);
	snprintf(line, sizeof(line),
	    "{\"src\":\"n1\",\"dest\":\"n0\",\"body\":{\"type\":\"log\",\"log\":[%s,0,0,%lld,%d]%s%s}}", part,
	    (long long)ours, received, told, ask ? ",\"ask\":true" : "");
	world_feed(&p->world, 0, line);
}

static void
say(struct peer *p, const char *part, int received, const char *places, const char *entries, bool ask)
{
	say_to(p, part, p->ours, received, places, entries, ask);
}

static void
add(struct peer *p, json_t *element)
{
	world_ask(&p->world, 0, json_pack("{s:s, s:o}", "type", "add", "element", element));
}

/* The member has this text; "": there is none. */
static void
assert_member(const json_t *body, const char *name, const char *expected)
{
	const json_t *member = json_object_get(body, name);
	char *text = member != NULL ? json_dumps(member, JSON_COMPACT) : strdup("");

	assert_string_equal(text, expected);
	free(text);
}

static void
assert_elements(struct peer *p, const char *expected)
{
	int64_t id = world_ask(&p->world, 0, json_pack("{s:s}", "type", "read"));

	assert_member(world_reply(&p->world, id), "value", expected);
}

/*
 * The node has told the peer its log from one place to another, of which these are places and entries, and has all of
 * the peer's log before `received`.
 */
static void
assert_told(struct peer *p, int from, int to, const char *places, const char *entries, int received)
{
	json_t *body = heard(p);
	json_int_t first, end, acked, safe, incarnation, place;

	assert_non_null(body);
	assert_int_equal(json_unpack(body, "{s:[I, I, I, I, I, I, I!]}", "log", &p->ours, &first, &end, &acked, &safe,
			     &incarnation, &place),
	    0);
	assert_member(body, "places", places);
	assert_member(body, "entries", entries);
	assert_int_equal(first, from);
	assert_int_equal(end, to);
	assert_int_equal(place, received);
	json_decref(body);
}

static void
begin_with(struct peer *p, char *const args[])
{
	const struct program *program = registry_find("g-set");

	memset(p, 0, sizeof(*p));
	world_new(&p->world, program, 3, 1, args);
	p->world.latency_min_ms = p->world.latency_max_ms = 1000000; /* nothing arrives but what the test brings */
	world_kill(&p->world, 1);
	world_kill(&p->world, 2);
	say_to(p, "7,0,0", 0, 0, "", "", true);
	assert_told(p, 0, 0, "", "", 0);
}

static void
begin(struct peer *p)
{
	begin_with(p, NULL);
}

/* ---- tests ------------------------------------------------------------------------ */

static void
takes_parts_in_order(void **state)
{
	struct peer p;

	(void)state;
	begin(&p);
	say(&p, "7,2,3", 0, "[2]", "[\"c\"]", false);
	assert_elements(&p, "[]");
	world_run(&p.world, 700); /* it may only be late; then the node asks */
	assert_told(&p, 0, 0, "", "", 0);
	say(&p, "7,0,2", 0, "[0,1]", "[\"a\",\"b\"]", false);
	assert_elements(&p, "[\"a\",\"b\",\"c\"]");
	say(&p, "7,1,4", 0, "[1,2,3]", "[\"b\",\"c\",\"d\"]", true);
	assert_elements(&p, "[\"a\",\"b\",\"c\",\"d\"]");
	assert_told(&p, 0, 4, "", "", 4); /* nobody is told what came from it */
	world_free(&p.world);
}

/* Parts from far ahead, and copies, must not take the room of the parts that are needed next. */
static void
keeps_the_parts_that_are_needed_first(void **state)
{
	struct peer p;
	char part[32];

	(void)state;
	begin(&p);
	for (int i = 0; i < REPLICATION_EARLY_MAX; i++) {
		snprintf(part, sizeof(part), "7,%d,%d", 100 + i, 101 + i);
		say(&p, part, 0, "", "", false);
	}
	for (int i = 0; i < REPLICATION_EARLY_MAX; i++)
		say(&p, "7,1,2", 0, "[1]", "[\"b\"]", false);
	say(&p, "7,2,3", 0, "[2]", "[\"c\"]", false);
	say(&p, "7,0,1", 0, "[0]", "[\"a\"]", false);
	assert_elements(&p, "[\"a\",\"b\",\"c\"]");
	world_free(&p.world);
}

static void
repeats_what_is_not_acknowledged(void **state)
{
	struct peer p;

	(void)state;
	begin(&p);
	add(&p, json_integer(1));
	world_run(&p.world, 0);
	assert_told(&p, 0, 1, "[0]", "[1]", 0);
	add(&p, json_integer(2));
	world_run(&p.world, 400);
	assert_told(&p, 1, 2, "[1]", "[2]", 0);
	say(&p, "7,0,0", 1, "", "", false);
	world_run(&p.world, 4000);
	assert_told(&p, 1, 2, "[1]", "[2]", 0);
	say(&p, "7,0,0", 2, "", "", false);
	say(&p, "7,0,0", 1, "", "", false); /* late */
	world_run(&p.world, 10000);
	assert_told(&p, 2, 2, "", "", 0); /* a heartbeat */
	world_free(&p.world);
}

/* It has forgotten what it had acknowledged, and what it had told. A late message of its former self changes nothing.
 */
static void
tells_a_new_incarnation_everything(void **state)
{
	struct peer p;

	(void)state;
	begin(&p);
	add(&p, json_integer(1));
	say(&p, "7,0,1", 1, "[0]", "[2]", true);
	assert_told(&p, 1, 2, "", "", 1);
	say_to(&p, "8,0,0", 0, 0, "", "", true);
	assert_told(&p, 0, 2, "[0,1]", "[1,2]", 0);
	say(&p, "7,1,1", 2, "", "", false);
	say(&p, "8,0,0", 0, "", "", true);
	assert_told(&p, 0, 2, "[0,1]", "[1,2]", 0);
	world_free(&p.world);
}

/* What a peer tells our former incarnation lacks what that one had told. */
static void
ignores_what_its_former_incarnation_was_told(void **state)
{
	struct peer p;

	(void)state;
	begin(&p);
	say_to(&p, "7,3,4", 1, 5, "[3]", "[\"d\"]", false);
	assert_elements(&p, "[]");
	world_run(&p.world, 700);
	assert_told(&p, 0, 0, "", "", 0); /* so that the peer notices */
	world_free(&p.world);
}

static void
splits_what_is_long(void **state)
{
	const size_t length = REPLICATION_BYTES_MAX / 3;
	char *text = calloc(1, length + 1);
	json_t *body;
	struct peer p;

	(void)state;
	begin(&p);
	for (int i = 0; i < 5; i++) {
		memset(text, 'a' + i, length);
		add(&p, json_string(text));
	}
	say(&p, "7,0,0", 0, "", "", true);
	body = heard(&p);
	assert_int_equal(json_array_size(json_object_get(body, "entries")), 2);
	json_decref(body);
	world_run(&p.world, 400);
	say(&p, "7,0,0", 0, "", "", true); /* a question that has crossed the part */
	assert_told(&p, 0, 0, "", "", 0);
	say(&p, "7,0,0", 2, "", "", false);
	body = heard(&p);
	assert_int_equal(json_array_size(json_object_get(body, "entries")), 3);
	json_decref(body);
	free(text);
	world_free(&p.world);
}

/* Adds an element that is too long to be sent in vain. */
static void
add_long(struct peer *p)
{
	add(p, json_sprintf("%*d", REPLICATION_PROBE_BYTES, 1));
}

static void
probe(struct peer *p)
{
	char line[256];

	snprintf(line, sizeof(line),
	    "{\"src\":\"n1\",\"dest\":\"n0\",\"body\":"
	    "{\"type\":\"log\",\"log\":[7,0,0,0,0,%lld,0],\"ask\":true,\"probe\":true}}",
	    (long long)p->ours);
	world_feed(&p->world, 0, line);
}

static void
assert_entry_count(struct peer *p, size_t count)
{
	json_auto_t *body = heard(p);

	assert_non_null(body);
	assert_int_equal(json_array_size(json_object_get(body, "entries")), count);
}

/* The peer's probes show that it is alive, but not that it hears the node. */
static void
holds_much_back_until_the_peer_answers(void **state)
{
	struct peer p;

	(void)state;
	begin(&p);
	add_long(&p);
	world_run(&p.world, 0);
	assert_entry_count(&p, 1);
	for (int i = 0; i < 3; i++) {
		world_run(&p.world, 4000);
		assert_told(&p, 0, 0, "", "", 0);
		probe(&p);
		world_run(&p.world, 500);
		assert_told(&p, 0, 0, "", "", 0);
	}
	say(&p, "7,0,0", 0, "", "", false);
	assert_entry_count(&p, 1);
	world_free(&p.world);
}

/* Then the peer has lost its memory, and gets the entries that were loaded. */
static void
remembers_what_a_peer_has(void **state)
{
	char *disk[] = {(char[]){"node"}, (char[]){"--data-dir"}, (char[]){"disk"}, NULL};
	const int count = REPLICATION_UNSTORED_MAX;
	struct peer p;

	(void)state;
	begin_with(&p, disk);
	for (int i = 0; i < count; i++)
		add(&p, json_integer(i));
	say(&p, "7,0,0", count, "", "", false);
	add(&p, json_pack("{s:[i]}", "last", 1));
	world_run(&p.world, 500);
	json_decref(heard(&p));
	world_restart(&p.world, p.world.options.program, 0, disk);
	world_run(&p.world, 4000);
	assert_told(&p, count, count + 1, "[32]", "[{\"last\":[1]}]", 0);
	say_to(&p, "8,0,0", 0, 0, "", "", true);
	assert_entry_count(&p, (size_t)count + 1);
	world_free(&p.world);
}

static void
ignores_nonsense(void **state)
{
	static const char *const parts[] = {
	    "null", "7,0", "7,0,1,2", "0,0,1", "7,-1,3", "7,4,3", "{\"a\": 1},0,1", "\"7\",0,1", "7,0,0.5"};
	struct peer p;

	(void)state;
	begin(&p);
	for (size_t i = 0; i < sizeof(parts) / sizeof(*parts); i++)
		say(&p, parts[i], 0, "[0]", "[1]", true);
	say(&p, "7,0,1", -1, "[0]", "[1]", true);
	say(&p, "7,0,1", 1, "[0]", "[1]", true); /* our log is empty */
	say(&p, "7,0,1", 0, "{}", "{}", true);
	say(&p, "7,0,2", 0, "[0]", "[1,2]", true);
	assert_null(heard(&p));
	assert_elements(&p, "[]");
	say(&p, "7,0,1", 0, "[0,5,null,3]", "[1,2,3,4]", true);
	assert_elements(&p, "[1]");
	world_free(&p.world);
}

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    cmocka_unit_test(takes_parts_in_order),
	    cmocka_unit_test(keeps_the_parts_that_are_needed_first),
	    cmocka_unit_test(repeats_what_is_not_acknowledged),
	    cmocka_unit_test(tells_a_new_incarnation_everything),
	    cmocka_unit_test(ignores_what_its_former_incarnation_was_told),
	    cmocka_unit_test(splits_what_is_long),
	    cmocka_unit_test(holds_much_back_until_the_peer_answers),
	    cmocka_unit_test(remembers_what_a_peer_has),
	    cmocka_unit_test(ignores_nonsense),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
