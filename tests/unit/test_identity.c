/* A store names its program, node and cluster, and others leave it alone. Real nodes start on real files. */
#include <sys/resource.h>
#include <sys/stat.h>

#include <limits.h>
#include <signal.h>
#include <unistd.h>

#include "common/runtime/record_file.h"
#include "common/runtime/record_line.h"
#include "fake_host.h"
#include "harness/run/workload/promise.h"
#include "harness/run/workload/registry.h"

#define NAMED   "tests/recorded/data/4/txn-list-append/n0.records" /* both end in an unfinished write */
#define UNNAMED "tests/recorded/data/3/txn-list-append/n0.records"
#define OWNER   "txn-list-append"
#define THREE   "['n0','n1','n2']"

#define IDENTITY(program) \
	"\"eddy-store\":{\"program\":\"" program "\",\"node\":\"n0\",\"cluster\":[\"n0\",\"n1\",\"n2\"]}}\n"

/* One start of the node n0. */
struct start {
	const char *program;
	const char *cluster; /* NULL: THREE */
	bool adopts;
};

static char dir[32], path[64];
static struct record_file *file;
static struct buffer content; /* of the file, as last read or written by the test */

/* ---- the file ---------------------------------------------------------------- */

static void
read_file(const char *name)
{
	FILE *in = fopen(name, "r");

	assert_non_null(in);
	content.length = 0;
	for (int c; (c = getc(in)) != EOF;)
		buffer_append_char(&content, (char)c);
	fclose(in);
}

static void
write_content(void)
{
	FILE *out = fopen(path, "w");

	assert_non_null(out);
	fwrite(buffer_string(&content), 1, content.length, out);
	assert_int_equal(fclose(out), 0);
}

static void
copy_store(const char *name)
{
	read_file(name);
	write_content();
}

/* Asserts that the file has this identity in its first line, and no other. */
static void
expect_identity(const char *identity)
{
	struct record_line line;
	size_t at = 0;

	read_file(path);
	line = record_line_next(&content, &at);
	assert_non_null(memmem(line.json, line.json_length + 1, identity, strlen(identity)));
	assert_null(strstr(buffer_string(&content) + at, "eddy-store"));
}

static int
make_dir(void **state)
{
	(void)state;
	strlcpy(dir, "/tmp/test_identity.XXXXXX", sizeof(dir));
	assert_non_null(mkdtemp(dir));
	snprintf(path, sizeof(path), "%s/n0.records", dir);
	return 0;
}

static bool
remove_beside(const char *suffix)
{
	char name[PATH_MAX];

	snprintf(name, sizeof(name), "%s%s", path, suffix);
	return remove(name) == 0;
}

static int
remove_dir(void **state)
{
	(void)state;
	remove_beside("");
	remove_beside(".cut");
	buffer_free(&content);
	return rmdir(dir);
}

/* ---- the node ---------------------------------------------------------------- */

static bool
open_records(void *arg, const char *directory, const char *id, struct buffer *bytes)
{
	struct buffer why = {0};

	(void)arg;
	file = record_file_open(directory, id, bytes, &why);
	assert_true(file != NULL || strstr(buffer_string(&why), "is damaged") != NULL);
	buffer_free(&why);
	return file != NULL;
}

static void
begin(struct fake *fake, struct start start)
{
	static const struct host host = {fake_wall_ms, fake_random, fake_log, NULL, open_records};
	char *argv[] = {(char[]){"node"}, (char[]){"--data-dir"}, dir, (char[]){"--adopt-data"}, NULL};
	struct buffer text = {0};

	*fake = (struct fake){0};
	fake->node = node_new(registry_find(start.program), &host, fake);
	assert_int_equal(node_configure(fake->node, start.adopts ? 4 : 3, argv, &text), CONFIGURE_OK);
	node_turn(fake->node, 1000);
	buffer_printf(&text, "{'type':'init','msg_id':1,'node_id':'n0','node_ids':%s}",
	    start.cluster != NULL ? start.cluster : THREE);
	fake_from(fake, "c0", buffer_string(&text));
	buffer_free(&text);
}

/* Ends a turn as a process does. Returns whether the node goes on. */
static bool
store(struct fake *fake)
{
	const struct storing *storing = node_storing(fake->node);
	struct buffer why = {0};
	bool stored = !node_has_failed(fake->node) && (storing == NULL || record_file_store(file, storing, &why));

	if (stored)
		node_has_stored(fake->node);
	buffer_free(&why);
	return stored;
}

static void
end(struct fake *fake)
{
	record_file_close(file);
	fake_close(fake);
}

static void
expect_start(struct start start)
{
	struct fake fake;

	begin(&fake, start);
	assert_true(store(&fake));
	assert_int_equal(fake_logged(&fake, "adopts"), start.adopts);
	end(&fake);
}

/* The node must end with these words, and neither change the file nor cut it. */
static void
expect_refusal(struct start start, const char *words)
{
	struct fake fake;
	char *before;

	remove_beside(".cut");
	read_file(path);
	before = strdup(buffer_string(&content));
	begin(&fake, start);
	assert_false(store(&fake));
	if (!fake_logged(&fake, words))
		fail_msg("%s does not say: %s", start.program, words);
	end(&fake);
	read_file(path);
	assert_string_equal(buffer_string(&content), before);
	assert_false(remove_beside(".cut"));
	free(before);
}

/* ---- tests ------------------------------------------------------------------- */

static void
every_other_program_is_refused(void **state)
{
	(void)state;
	copy_store(NAMED);
	for (const struct registered *other = registry; other->name != NULL; other++)
		if (strcmp(other->name, OWNER) != 0)
			expect_refusal((struct start){.program = other->name}, "belongs to the program");
	expect_refusal((struct start){.program = "lin-kv"},
	    "n0.records belongs to the program \"txn-list-append\", not \"lin-kv\". The file is left alone: "
	    "use another --data-dir, or start once with --adopt-data");
	expect_start((struct start){.program = OWNER});
	expect_identity(IDENTITY(OWNER));
}

static void
another_cluster_or_node_is_refused(void **state)
{
	(void)state;
	copy_store(NAMED);
	expect_refusal((struct start){.program = OWNER, .cluster = "['n0']"}, "a cluster of size 3, not 1");
	expect_refusal((struct start){.program = OWNER, .cluster = "['n0','n1','n2','n3']"}, "of size 3, not 4");
	expect_refusal(
	    (struct start){.program = OWNER, .cluster = "['n0','n1','x']"}, "node_ids[2] is \"n2\", not \"x\"");
	expect_refusal(
	    (struct start){.program = OWNER, .cluster = "['n1','n0','n2']"}, "node_ids[0] is \"n0\", not \"n1\"");
	copy_store("tests/recorded/data/4/txn-list-append/n1.records");
	expect_refusal((struct start){.program = OWNER}, "belongs to the node \"n1\", not \"n0\"");
}

static void
adopting_changes_the_owner_and_keeps_the_records(void **state)
{
	char *records;

	(void)state;
	copy_store(NAMED);
	expect_refusal((struct start){.program = "lin-kv-paxos", .adopts = true}, "cannot go on");
	expect_start((struct start){.program = OWNER});
	expect_start((struct start){.program = "lin-kv-proxy", .adopts = true}); /* it adds no records */
	expect_identity(IDENTITY("lin-kv-proxy"));
	records = strdup(strchr(buffer_string(&content), '\n'));
	expect_start((struct start){.program = "lin-kv-proxy"});
	expect_refusal((struct start){.program = OWNER}, "belongs to the program \"lin-kv-proxy\"");
	expect_start((struct start){.program = "echo", .adopts = true});
	expect_identity(IDENTITY("echo"));
	assert_non_null(strstr(records, "\"append\""));
	assert_string_equal(strchr(buffer_string(&content), '\n'), records);
	free(records);
}

static void
a_new_file_is_named_with_its_first_records(void **state)
{
	(void)state;
	expect_start((struct start){.program = "echo"});
	read_file(path);
	assert_int_equal(content.length, 0);
	expect_start((struct start){.program = "lin-kv"});
	expect_identity(IDENTITY("lin-kv"));
	expect_refusal((struct start){.program = OWNER}, "belongs to the program \"lin-kv\"");
}

static void
a_file_keeps_its_name_without_records(void **state)
{
	struct fake fake;

	(void)state;
	begin(&fake, (struct start){.program = "echo"});
	node_rewrite(fake.node, json_array());
	assert_true(store(&fake));
	node_append(fake.node, json_integer(1));
	assert_true(store(&fake));
	expect_identity(IDENTITY("echo"));
	node_rewrite(fake.node, json_array());
	assert_true(store(&fake));
	end(&fake);
	expect_refusal((struct start){.program = OWNER}, "belongs to the program \"echo\"");
	expect_start((struct start){.program = "echo"});
}

static void
an_older_file_is_named_by_who_takes_its_records(void **state)
{
	(void)state;
	copy_store(UNNAMED);
	expect_refusal((struct start){.program = "lin-kv-paxos"}, "cannot go on");
	expect_start((struct start){.program = "echo"});
	expect_start((struct start){.program = OWNER});
	expect_identity(IDENTITY(OWNER));
}

static void
a_failed_adoption_leaves_the_owner(void **state)
{
	char temporary[PATH_MAX];
	struct fake fake;

	(void)state;
	copy_store(NAMED);
	snprintf(temporary, sizeof(temporary), "%s.new", path);
	assert_int_equal(mkdir(temporary, 0777), 0);
	begin(&fake, (struct start){.program = "lin-kv", .adopts = true});
	assert_false(store(&fake));
	end(&fake);
	assert_true(remove_beside(".new"));
	expect_start((struct start){.program = OWNER});
}

/* A limit on the size of files stands in for a full disk. */
static void
a_start_without_room_leaves_no_copy(void **)
{
	struct rlimit usual;
	struct fake fake;
	bool stored;

	copy_store(NAMED);
	begin(&fake, (struct start){.program = OWNER});
	assert_int_equal(getrlimit(RLIMIT_FSIZE, &usual), 0);
	signal(SIGXFSZ, SIG_IGN);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &(struct rlimit){content.length / 2, usual.rlim_max}), 0);
	stored = store(&fake);
	assert_int_equal(setrlimit(RLIMIT_FSIZE, &usual), 0);
	end(&fake);
	assert_false(stored);
	assert_true(remove_beside(".cut")); /* so it has come as far as the copy */
	assert_false(remove_beside(".new"));
	expect_start((struct start){.program = OWNER});
}

static void
a_start_removes_the_copy_of_a_killed_node(void **)
{
	char temporary[PATH_MAX];
	struct fake fake;

	copy_store(NAMED);
	snprintf(temporary, sizeof(temporary), "%s.new", path);
	assert_int_equal(link(path, temporary), 0);
	begin(&fake, (struct start){.program = OWNER});
	end(&fake);
	assert_false(remove_beside(".new"));
}

/* Adopting does not hide damage. Deleting the line, as docs/reference/nodes.md says, repairs it. */
static void
a_damaged_identity_is_damage(void **state)
{
	size_t second;

	(void)state;
	read_file(NAMED);
	second = strcspn(buffer_string(&content), "\n") + 1;
	for (size_t at = 0; at < second; at++) {
		read_file(NAMED);
		content.bytes[at] ^= 1;
		write_content();
		expect_refusal((struct start){.program = OWNER, .adopts = true}, "line 1 is damaged");
	}
	buffer_consume(&content, second);
	write_content();
	expect_start((struct start){.program = OWNER});
	expect_identity(IDENTITY(OWNER));
	content.length = strcspn(buffer_string(&content), "\n") + 1;
	write_content();
	expect_refusal((struct start){.program = OWNER}, "line 2 is damaged");
}

static void
an_incomplete_identity_is_refused(void **state)
{
	static const char *const records[] = {"{\"eddy-store\":{}}", "{\"eddy-store\":null}",
	    "{\"eddy-store\":{\"program\":\"lin-kv\",\"node\":\"n0\",\"cluster\":3}}"};

	(void)state;
	for (size_t i = 0; i < sizeof(records) / sizeof(records[0]); i++) {
		json_auto_t *record = json_loads(records[i], 0, NULL);

		content.length = 0;
		record_line_write(&content, RECORD_REPLACED_LAST, record);
		write_content();
		expect_refusal((struct start){.program = "lin-kv"}, "lacks its program, node or cluster");
		expect_start((struct start){.program = "lin-kv", .adopts = true});
		expect_identity(IDENTITY("lin-kv"));
	}
}

/* ---- how much was synced ------------------------------------------------------- */

/* Lets `broadcast` store so many values, each with a sync of its own. */
static void
store_values(int count)
{
	struct fake fake;

	begin(&fake, (struct start){.program = "broadcast", .cluster = "['n0']"});
	assert_true(store(&fake));
	for (int i = 0; i < count; i++) {
		char request[64];

		snprintf(request, sizeof(request), "{'type':'broadcast','message':%d,'msg_id':1}", 1000 + i);
		fake_from(&fake, "c1", request);
		assert_true(store(&fake));
	}
	end(&fake);
	read_file(path);
}

static void
a_file_that_lost_synced_records_is_refused(void **state)
{
	const struct start start = {.program = "broadcast", .cluster = "['n0']"};
	size_t whole, second = 0;

	(void)state;
	store_values(200);
	whole = content.length;
	record_line_next(&content, &second);
	for (struct buffer cut = content; cut.length > second; cut.length--)
		assert_int_equal(record_line_survey(&cut).is_shortened, cut.length < whole);
	content.length = whole / 2;
	write_content();
	expect_refusal(start, "more of it has been synced");
}

/* Lets a node begin its file, and adds three synced records. Returns false if the program reads no records. */
static bool
store_records(struct start start)
{
	struct fake fake;
	bool wants_disk;

	remove_beside("");
	begin(&fake, start);
	wants_disk = node_wants_disk(fake.node);
	for (int i = 0; i < 3 && wants_disk; i++) {
		assert_true(store(&fake));
		node_append(fake.node, json_pack("[s, i]", "a record", i));
		node_sync(fake.node);
	}
	assert_true(store(&fake));
	end(&fake);
	read_file(path);
	return wants_disk;
}

/* The programs that accept such a file have tests in a cluster, which show that they keep their promises. */
static void
every_program_notices_any_cut(void **state)
{
	size_t programs = 0;

	(void)state;
	for (const struct registered *r = registry; r->name != NULL; r++) {
		const struct start start = {.program = r->name, .cluster = "['n0','n1','n2','n3']"};

		if (registry_broken_name(r->name) != NULL || !store_records(start))
			continue;
		programs++;
		while (--content.length > 0) {
			struct fake fake;

			assert_int_equal(truncate(path, (off_t)content.length), 0);
			begin(&fake, start);
			if (file == NULL || r->program->repairs_short_file == NULL)
				assert_true(
				    node_has_failed(fake.node) && (file == NULL || fake_logged(&fake, "is damaged")));
			else
				assert_int_equal(node_file_end(fake.node), NODE_FILE_SHORTENED);
			end(&fake);
		}
	}
	assert_true(programs > 40);
}

/* A node that takes --data-dir either reads its records, or survives a kill without any. */
static void
no_program_ignores_its_disk(void **state)
{
	(void)state;
	for (const struct registered *r = registry; r->name != NULL; r++) {
		const struct node_about *about = promise_of_node(r->name), *own = r->program->about, *sibling;

		if (about == NULL || promise_includes(about, "kill"))
			continue;
		if (own->durable_sibling == NULL) {
			assert_true(
			    store_records((struct start){.program = r->name, .cluster = "['n0','n1','n2','n3']"}));
		} else if (own->durable_sibling[0] != '\0') {
			sibling = promise_of_node(own->durable_sibling);
			assert_true(promise_includes(sibling, "kill"));
			assert_string_equal(sibling->workload, about->workload);
		}
	}
}

static void
an_unfinished_write_behind_them_is_cut_off(void **state)
{
	(void)state;
	for (int count = 0; count < 40; count++) {
		remove_beside("");
		store_values(count);
		buffer_append_string(&content, "0123abcd  [12");
		write_content();
		expect_start((struct start){.program = "broadcast", .cluster = "['n0']"});
		assert_true(remove_beside(".cut"));
	}
}

/* The manual's repair computes all checksums anew, and removes the indentation. */
static void
a_repaired_file_may_be_shorter(void **state)
{
	struct buffer repaired = {0};

	(void)state;
	store_values(200);
	for (size_t at = 0; at < content.length / 2;) {
		struct record_line line = record_line_next(&content, &at);

		record_line_copy(&repaired, RECORD_UNMARKED, &line);
	}
	buffer_free(&content);
	content = repaired;
	write_content();
	expect_start((struct start){.program = "broadcast", .cluster = "['n0']"});
}

#define IN_A_DIRECTORY(test) cmocka_unit_test_setup_teardown(test, make_dir, remove_dir)

int
main(void)
{
	static const struct CMUnitTest tests[] = {
	    IN_A_DIRECTORY(every_other_program_is_refused),
	    IN_A_DIRECTORY(another_cluster_or_node_is_refused),
	    IN_A_DIRECTORY(adopting_changes_the_owner_and_keeps_the_records),
	    IN_A_DIRECTORY(a_new_file_is_named_with_its_first_records),
	    IN_A_DIRECTORY(a_file_keeps_its_name_without_records),
	    IN_A_DIRECTORY(an_older_file_is_named_by_who_takes_its_records),
	    IN_A_DIRECTORY(a_failed_adoption_leaves_the_owner),
	    IN_A_DIRECTORY(a_start_without_room_leaves_no_copy),
	    IN_A_DIRECTORY(a_start_removes_the_copy_of_a_killed_node),
	    IN_A_DIRECTORY(a_damaged_identity_is_damage),
	    IN_A_DIRECTORY(an_incomplete_identity_is_refused),
	    IN_A_DIRECTORY(a_file_that_lost_synced_records_is_refused),
	    IN_A_DIRECTORY(every_program_notices_any_cut),
	    IN_A_DIRECTORY(no_program_ignores_its_disk),
	    IN_A_DIRECTORY(an_unfinished_write_behind_them_is_cut_off),
	    IN_A_DIRECTORY(a_repaired_file_may_be_shorter),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
