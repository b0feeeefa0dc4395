/*
 * Flips bits in the files of every durable node, in every format, cuts them and lets the power fail. Damage must stop
 * the node, a power failure must not, and whatever the node does not keep it must save.
 */
#include <glob.h>

#include "common/runtime/record_line.h"
#include "fake_host.h"
#include "harness/run/workload/registry.h"
#include "harness/value/random.h"

#define STORES_MAX 1000
#define TRIALS     40
#define SECTOR     512

static const struct program *program;
static char option[64];           /* that the store needs; may be empty */
static struct buffer whole, file; /* as the node has written it, and as it finds it */
static struct random chance;
static char node_ids[128] = "[\"n0\",\"n1\",\"n2\"]";

static bool
load(void *arg, const char *dir, const char *id, struct buffer *bytes)
{
	(void)arg, (void)dir, (void)id;
	buffer_append(bytes, file.bytes, file.length);
	return true;
}

/* Starts a node on the file. */
static void
start_node(struct fake *fake)
{
	static const struct host host = {fake_wall_ms, fake_random, fake_log, NULL, load};
	char *argv[] = {(char[]){"node"}, (char[]){"--data-dir=data"}, option, NULL};
	struct buffer text = {0};

	fake->node = node_new(program, &host, fake);
	assert_int_equal(node_configure(fake->node, option[0] != '\0' ? 3 : 2, argv, &text), CONFIGURE_OK);
	node_turn(fake->node, 1000);
	buffer_printf(&text,
	    "{\"src\":\"c0\",\"dest\":\"n1\",\"body\":{\"type\":\"init\",\"msg_id\":1,\"node_id\":\"n1\","
	    "\"node_ids\":%s}}",
	    node_ids);
	fake_say(fake, buffer_string(&text));
	buffer_free(&text);
}

/* Returns how many bytes of the file a node keeps, or -1 if it reports damage. */
static int64_t
kept_bytes(void)
{
	struct fake fake = {0};
	int64_t kept = -1;

	start_node(&fake);
	if (node_has_failed(fake.node)) {
		assert_true(fake_logged(&fake, "is damaged"));
		assert_null(node_storing(fake.node));
	} else {
		const struct buffer *cut = &node_storing(fake.node)->cut;

		kept = (int64_t)(file.length - cut->length);
		assert_true(cut->length == 0 || memcmp(cut->bytes, file.bytes + kept, cut->length) == 0);
	}
	fake_close(&fake);
	return kept;
}

static size_t
between(size_t from, size_t to)
{
	return from + (size_t)random_below(&chance, to - from);
}

/* Lets the node find the first bytes of what it has written. */
static void
cut_at(size_t length)
{
	file.length = 0;
	buffer_append(&file, whole.bytes, length);
}

static size_t
line_start(size_t at)
{
	while (at > 0 && whole.bytes[at - 1] != '\n')
		at--;
	return at;
}

/* Zeros the sector around a byte, from `from` on. Returns where the zeros begin. */
static size_t
lose_sector(size_t at, size_t from)
{
	size_t start = at - at % SECTOR, end = start + SECTOR < file.length ? start + SECTOR : file.length;

	start = start > from ? start : from;
	memset(file.bytes + start, 0, end - start);
	return start;
}

/* Mostly in the last line, and often with an unfinished write behind it. */
static void
flip_a_bit(void)
{
	size_t last = line_start(whole.length - 1);
	size_t places[] = {
	    between(0, whole.length), between(last, whole.length), between(last, last + 10), whole.length - 1};

	cut_at(whole.length);
	file.bytes[places[between(0, 4)]] ^= (char)(1 << between(0, 8));
	buffer_append(&file, "1234abcd  {\"app\0\0\0\0", between(0, 2) * between(0, 20));
	assert_int_equal(kept_bytes(), -1);
}

static void
overwrite(void)
{
	size_t from = line_start(between(0, whole.length)) + 10;

	cut_at(whole.length);
	memset(file.bytes + from, 0xff, file.length - from);
	assert_int_equal(kept_bytes(), -1);
	memset(file.bytes, file.length > SECTOR ? 0 : 'x', file.length);
	assert_int_equal(kept_bytes(), -1);
}

/* Of the bytes from `synced` on, the end and some sectors never reach the disk. */
static void
fail_the_power(size_t synced, size_t sectors)
{
	size_t first_lost = between(synced, whole.length + 1);

	cut_at(first_lost);
	while (sectors-- > 0 && file.length > synced) {
		size_t start = lose_sector(between(synced, file.length), synced);

		first_lost = start < first_lost ? start : first_lost;
	}
	assert_int_equal(kept_bytes(), line_start(first_lost));
}

/* No power failure cuts what was synced before the file got its name. The first 12 bytes do not say that yet. */
static void
damage_the_replacement(size_t replaced)
{
	size_t at = between(12, replaced);

	cut_at(between(0, 2) == 0 && line_start(at) > 0 ? line_start(at) : at);
	assert_int_equal(kept_bytes(), program->repairs_short_file != NULL ? (int64_t)line_start(at) : -1);
	cut_at(whole.length);
	lose_sector(at, 0);
	if (file.length > SECTOR + 1)
		assert_int_equal(kept_bytes(), -1);
}

/* Takes the option and the cluster from the expected.json beside a node's file. */
static void
find_option(const char *records)
{
	json_auto_t *expected = NULL;
	const char *text;
	char path[256];

	snprintf(path, sizeof(path), "%.*s/expected.json", (int)(strrchr(records, '/') - records), records);
	expected = json_load_file(path, JSON_ALLOW_NUL, NULL);
	text = json_string_value(json_object_get(expected, "option"));
	strlcpy(option, text != NULL ? text : "", sizeof(option));
	node_ids[json_dumpb(json_object_get(expected, "node_ids"), node_ids, sizeof(node_ids) - 1, 0)] = '\0';
}

/* Raft keeps the records of groups that it does not know. These programs have no such groups. */
static void
offer_to_other_programs(const char *owner)
{
	static const char *const names[] = {"lin-kv-sharded", "txn-list-append-calvin", "txn-list-append-spanner"};

	option[0] = '\0';
	cut_at(whole.length);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		struct fake fake = {0};

		if (strcmp(names[i], owner) == 0)
			continue;
		program = registry_find(names[i]);
		start_node(&fake);
		assert_true(node_has_failed(fake.node));
		fake_close(&fake);
	}
}

static void
test_store(void **state)
{
	FILE *in = fopen(*state, "r");
	size_t replaced = 0, synced = 0, noted, got;
	char name[64];

	assert_int_equal(sscanf(*state, "tests/recorded/data/%*[^/]/%63[^/]", name), 1);
	program = registry_find(name);
	find_option(*state);
	random_seed(&chance, 1, *state, 0);
	whole.length = 0;
	while ((got = fread(buffer_reserve(&whole, BUFSIZ), 1, BUFSIZ, in)) > 0)
		whole.length += got;
	fclose(in);
	for (size_t at = 0; at < whole.length;) {
		size_t start = at;
		enum record_kind kind = record_line_next(&whole, &at).kind;

		if (kind >= RECORD_REPLACED)
			replaced = synced = at;
		else if (kind != RECORD_OVERTAKING) /* the last write begins here */
			synced = start > 0 ? start : at;
	}
	if (sscanf(buffer_string(&whole), "%*8x {\"synced\":\"%zu", &noted) == 1 && noted > synced)
		synced = noted;
	for (int i = 0; i < TRIALS; i++) {
		flip_a_bit();
		overwrite();
		fail_the_power(synced, replaced > 0 ? between(0, 3) : 0);
		if (replaced > 0)
			damage_the_replacement(replaced);
	}
	offer_to_other_programs(name);
	buffer_free(&whole);
	buffer_free(&file);
}

/* A hole is a power failure's only until a later line shows that the sync was over. */
static void
holes_in_a_long_write(void **state)
{
	json_auto_t *record = json_sprintf("%300s", "");
	size_t synced;

	(void)state;
	program = registry_find("echo");
	random_seed(&chance, 1, "holes", 0);
	record_line_write(&whole, RECORD_APPENDED, record);
	synced = whole.length;
	for (int i = 0; i < 20; i++)
		record_line_write(&whole, i == 0 ? RECORD_APPENDED : RECORD_OVERTAKING, record);
	for (int i = 0; i < 10 * TRIALS; i++) {
		fail_the_power(synced, between(0, 4));
		cut_at(whole.length);
		lose_sector(between(synced, whole.length - SECTOR), synced);
		record_line_write(&file, RECORD_APPENDED, record);
		assert_int_equal(kept_bytes(), -1);
	}
	buffer_free(&whole);
	buffer_free(&file);
}

int
main(void)
{
	static struct CMUnitTest tests[STORES_MAX] = {cmocka_unit_test(holes_in_a_long_write)};
	size_t count = 1;
	glob_t found;
	int failed;

	if (glob("tests/recorded/data/*/*/n1.records", 0, NULL, &found) != 0)
		return 1;
	for (char **path = found.gl_pathv; *path != NULL && count < STORES_MAX; path++)
		tests[count++] = (struct CMUnitTest){.name = *path, .test_func = test_store, .initial_state = *path};
	failed = _cmocka_run_group_tests("damaged data", tests, count, NULL, NULL);
	globfree(&found);
	return failed;
}
