/*
 * Random writes, truncations, syncs and pauses on one real file. A power failure must leave only bytes and a length
 * that the file has had since they were last saved, or zeros in place of an append.
 * tests/scripts/more/servers/disk.sh tests names, through the system calls.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/files/power.h"

#if TRACER
#include <limits.h>
#include <sys/param.h>

#define SEEDS     600
#define STEPS     12
#define PAGES     4
#define BYTES     (PAGES * FILE_PAGE)
#define WRITEBACK 30

struct version {
	int64_t time;
	size_t length;
	char bytes[BYTES];
};

static struct {
	char *directory, *attic, path[PATH_MAX];
	struct power_target target;
	struct power *power;
	struct random random;
	int fd;
	int64_t now;
	struct version versions[STEPS + 1];
	int count;
	int saved[PAGES]; /* the oldest version that each page may have */
} s;

static struct version
look(void)
{
	struct version version = {.time = s.now};

	version.length = (size_t)pread(s.fd, version.bytes, BYTES, 0);
	return version;
}

static void
begin(uint64_t seed)
{
	workdir_clear(s.directory);
	s.fd = open(s.path, O_RDWR | O_CREAT, 0600);
	s.power = power_new(s.directory, s.attic, seed, 0);
	power_follow(s.power, s.target);
	random_seed(&s.random, seed, "steps", 0);
	memset(s.saved, 0, sizeof(s.saved));
	s.now = 0;
	s.versions[0] = look();
	s.count = 1;
}

static struct version
fail_power(void)
{
	const struct version before = look();
	struct buffer losses = {0};
	struct version left;

	power_fail(s.power, &losses);
	left = look();
	assert_int_equal(memmem(buffer_string(&losses), losses.length, "file loses", strlen("file loses")) != NULL,
	    memcmp(&left, &before, sizeof(left)) != 0);
	power_free(s.power);
	buffer_free(&losses);
	close(s.fd);
	return left;
}

static void
put(size_t from, size_t to, char letter)
{
	const size_t before = look().length;
	char bytes[BYTES];

	memset(bytes, letter, sizeof(bytes));
	assert_int_equal(pwrite(s.fd, bytes, to - from, (off_t)from), to - from);
	power_written(s.power, s.target, before);
}

static void
resize(size_t length)
{
	const size_t before = look().length;

	assert_int_equal(ftruncate(s.fd, (off_t)length), 0);
	power_resized(s.power, s.target, before);
}

static void
pass_time(int64_t span)
{
	s.now += span;
	power_advance(s.power, s.now, WRITEBACK);
	for (int v = 0; v < s.count && s.versions[v].time <= s.now - WRITEBACK; v++)
		for (int page = 0; page < PAGES; page++)
			s.saved[page] = MAX(s.saved[page], v);
}

static void
take_step(void)
{
	enum { WRITE, RESIZE, SYNC, COMMIT, PAUSE };
	const size_t from = random_below(&s.random, BYTES), to = from + 1 + random_below(&s.random, BYTES - from);

	switch (ONE_OF(&s.random, WRITE, WRITE, WRITE, RESIZE, RESIZE, SYNC, COMMIT, PAUSE, PAUSE)) {
	case WRITE:
		put(from, to, (char)('a' + s.count));
		break;
	case RESIZE:
		resize(from);
		break;
	case SYNC:
		power_sync(s.power, s.target, (struct file_range){from, to}, false);
		for (size_t page = from / FILE_PAGE; page * FILE_PAGE < to; page++)
			s.saved[page] = s.count;
		break;
	case COMMIT:
		power_sync(s.power, (struct power_target){.path = s.directory, .is_inside = true}, FILE_WHOLE, true);
		break;
	default:
		pass_time((int64_t)random_below(&s.random, WRITEBACK));
	}
	s.versions[s.count++] = look();
}

/* Returns -1 behind the end. */
static int
byte_at(const struct version *version, size_t at)
{
	return at < version->length ? version->bytes[at] : -1;
}

static bool
has_had(size_t at, int byte)
{
	for (int v = s.saved[at / FILE_PAGE]; v < s.count; v++)
		if (byte_at(&s.versions[v], at) == byte)
			return true;
	return false;
}

static void
nothing_saved_is_lost_and_nothing_is_invented(void **state)
{
	int losing = 0;

	(void)state;
	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		struct version left;

		begin(seed);
		while (s.count <= STEPS)
			take_step();
		left = fail_power();
		for (size_t at = 0; at < BYTES; at++)
			if (!has_had(at, byte_at(&left, at)) && !(byte_at(&left, at) == 0 && has_had(at, -1)))
				fail_msg("seed %d: byte %zu is %d", (int)seed, at, byte_at(&left, at));
		losing += memcmp(&left, &s.versions[STEPS], sizeof(left)) != 0;
	}
	assert_in_range(losing, SEEDS / 4, SEEDS - SEEDS / 8);
}

static void
a_truncation_parts_old_bytes_from_new_ones(void **state)
{
	int old = 0, empty = 0, torn = 0, zeros = 0;

	(void)state;
	for (uint64_t seed = 0; seed < SEEDS / 3; seed++) {
		struct version left;

		begin(seed);
		put(0, 3000, 'a');
		power_sync_all(s.power);
		pass_time(WRITEBACK - 1);
		resize(0);
		put(0, 3000, 'b');
		pass_time(WRITEBACK / 2);
		left = fail_power();
		for (size_t at = 0; at < left.length; at++)
			assert_int_equal(left.bytes[at], left.bytes[0]);
		zeros += left.length == 3000 && left.bytes[0] == 0;
		old += left.bytes[0] == 'a';
		empty += left.length == 0;
		torn += left.length > 0 && left.length < 3000;
	}
	assert_true(old > 0 && empty > 0 && torn > 0 && zeros > 0);
}

static void
a_sync_saves_a_truncation_that_was_not_seen(void **state)
{
	(void)state;
	for (off_t length = 0; length < 2; length++) {
		begin(0);
		put(0, 3000, 'a');
		power_sync_all(s.power);
		assert_int_equal(ftruncate(s.fd, length), 0);
		power_sync(s.power, s.target, FILE_WHOLE, true);
		assert_int_equal(fail_power().length, length);
	}
}

static void
an_append_does_not_outlast_an_earlier_name(void **state)
{
	char folder[PATH_MAX];
	int lengths[PAGES + 1] = {0};

	(void)state;
	snprintf(folder, sizeof(folder), "%s/folder", s.directory);
	for (uint64_t seed = 0; seed < SEEDS / 3; seed++) {
		struct name_change *change;
		size_t length;

		begin(seed);
		put(0, 2 * FILE_PAGE, 'a');
		change = power_begin_change(s.power, NAME_CREATE, folder, "");
		power_end_change(s.power, change, mkdir(folder, 0700) == 0);
		put(2 * FILE_PAGE, BYTES, 'b');
		length = fail_power().length;
		assert_true(length <= 2 * FILE_PAGE || access(folder, F_OK) == 0);
		assert_int_equal(length % FILE_PAGE, 0);
		lengths[length / FILE_PAGE]++;
	}
	for (int pages = 0; pages <= PAGES; pages++)
		assert_true(lengths[pages] > 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(nothing_saved_is_lost_and_nothing_is_invented),
	    cmocka_unit_test(a_truncation_parts_old_bytes_from_new_ones),
	    cmocka_unit_test(a_sync_saves_a_truncation_that_was_not_seen),
	    cmocka_unit_test(an_append_does_not_outlast_an_earlier_name),
	};
	struct buffer error = {0};

	if ((s.directory = workdir_new(&error)) == NULL || (s.attic = workdir_new(&error)) == NULL)
		return 1;
	snprintf(s.path, sizeof(s.path), "%s/file", s.directory);
	s.target = (struct power_target){.path = s.path, .is_inside = true};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
#else
int
main(void)
{
	return 0;
}
#endif
