/* Power failures on real files: random writes, syncs and renames, and what may be left of them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/vtime/tracer/machine.h"
#include "harness/vtime/tracer/power.h"

#if TRACER
#include <limits.h>

#define SEEDS     400
#define BYTES_MAX ((size_t)8 * POWER_SECTOR)

struct contents {
	size_t length;
	char bytes[BYTES_MAX];
};

struct scene {
	char *directory, *attic;
	char path[PATH_MAX], other[PATH_MAX];
	struct power *power;
	struct buffer losses;
};

static int
set_up(void **state)
{
	static struct scene scene;
	struct buffer error = {0};

	scene = (struct scene){.directory = workdir_new(&error), .attic = workdir_new(&error)};
	if (scene.directory == NULL || scene.attic == NULL)
		return 1;
	snprintf(scene.path, sizeof(scene.path), "%s/file", scene.directory);
	snprintf(scene.other, sizeof(scene.other), "%s/other", scene.directory);
	*state = &scene;
	return 0;
}

static int
tear_down(void **state)
{
	struct scene *scene = *state;

	power_free(scene->power);
	buffer_free(&scene->losses);
	free(scene->directory);
	free(scene->attic);
	return 0;
}

static void
begin(struct scene *scene, uint64_t seed)
{
	power_free(scene->power);
	assert_int_equal(workdir_digest(scene->attic), 0);
	workdir_clear(scene->directory);
	scene->power = power_new(scene->directory, scene->attic, seed, 0);
	scene->losses.length = 0;
}

static void
put(const char *path, size_t at, size_t length, char letter)
{
	char bytes[BYTES_MAX];
	int fd = open(path, O_WRONLY | O_CREAT, 0666);

	memset(bytes, letter, length);
	assert_int_equal(pwrite(fd, bytes, length, (off_t)at), length);
	close(fd);
}

/* A file that is missing is empty. */
static struct contents
get(const char *path)
{
	struct contents contents = {0};
	int fd = open(path, O_RDONLY);

	if (fd != -1) {
		contents.length = (size_t)read(fd, contents.bytes, sizeof(contents.bytes));
		close(fd);
	}
	return contents;
}

static bool
has_sector(const struct contents *of, const struct contents *left, size_t at)
{
	size_t length = left->length - at < POWER_SECTOR ? left->length - at : POWER_SECTOR;

	return at + length <= of->length && memcmp(of->bytes + at, left->bytes + at, length) == 0;
}

static void
sectors_are_old_or_new(void **state)
{
	struct scene *scene = *state;
	int torn = 0, lost = 0, kept = 0;

	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		struct contents old, written, left;
		struct random random;

		random_seed(&random, seed, "writes", 0);
		begin(scene, seed);
		put(scene->path, 0, random_below(&random, BYTES_MAX / 2), 'a');
		power_sync(scene->power, scene->path);
		old = get(scene->path);
		put(scene->path, random_below(&random, old.length + 1), 1 + random_below(&random, BYTES_MAX / 2), 'b');
		written = get(scene->path);
		power_fail(scene->power, &scene->losses);
		left = get(scene->path);

		assert_in_range(left.length, old.length, written.length);
		assert_true(
		    left.length == old.length || left.length == written.length || left.length % POWER_SECTOR == 0);
		for (size_t at = 0; at < left.length; at += POWER_SECTOR)
			assert_true(has_sector(&old, &left, at) || has_sector(&written, &left, at));
		assert_int_equal(scene->losses.length > 0, memcmp(&left, &written, sizeof(left)) != 0);
		kept += scene->losses.length == 0;
		lost += memcmp(&left, &old, sizeof(left)) == 0;
		torn += scene->losses.length > 0 && memcmp(&left, &old, sizeof(left)) != 0;

		scene->losses.length = 0;
		power_fail(scene->power, &scene->losses);
		assert_int_equal(scene->losses.length, 0); /* what has survived is on the disk */
	}
	assert_true(torn > SEEDS / 10 && lost > SEEDS / 10 && kept > SEEDS / 10);
}

static void
a_rename_needs_a_sync(void **state)
{
	struct scene *scene = *state;
	int undone = 0;

	for (uint64_t seed = 0; seed < SEEDS; seed++) {
		bool synced = seed % 2 == 0;

		begin(scene, seed);
		put(scene->path, 0, 10, 'a');
		put(scene->other, 0, 20, 'b');
		power_sync(scene->power, NULL);
		assert_int_equal(power_rename(scene->power, scene->other, scene->path), 0);
		assert_int_equal(power_rename(scene->power, scene->other, scene->path), -ENOENT);
		if (synced)
			power_sync(scene->power, scene->directory);
		power_fail(scene->power, &scene->losses);

		if (scene->losses.length > 0) {
			assert_false(synced);
			undone++;
		}
		assert_int_equal(get(scene->path).length, scene->losses.length > 0 ? 10 : 20);
		assert_int_equal(get(scene->other).length, scene->losses.length > 0 ? 20 : 0);
	}
	assert_in_range(undone, SEEDS / 8, SEEDS / 2 - SEEDS / 8);
}

/* A deleted file's inode is often given to the next one, as with the journal of SQLite. */
static void
a_deleted_file_does_not_return(void **state)
{
	struct scene *scene = *state;

	for (uint64_t seed = 0; seed < SEEDS / 10; seed++) {
		begin(scene, seed);
		put(scene->path, 0, 10, 'a');
		power_sync(scene->power, scene->path);
		unlink(scene->path);
		put(scene->path, 0, 20, 'b');
		power_fail(scene->power, &scene->losses);
		assert_int_not_equal(get(scene->path).bytes[0], 'a');
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(sectors_are_old_or_new, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_rename_needs_a_sync, set_up, tear_down),
	    cmocka_unit_test_setup_teardown(a_deleted_file_does_not_return, set_up, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
#else
int
main(void)
{
	return 0;
}
#endif
