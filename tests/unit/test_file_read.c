/* The beginning and the end of a file are read exactly, and errors are told. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include <cmocka.h>

#include "harness/os/file_read.h"
#include "harness/value/random.h"

#define PIECE  65536 /* as in file_read.c */
#define PIECES 3
#define ROUNDS 100

/* A length at a multiple of PIECE, or next to one. */
static size_t
draw_length(struct random *random)
{
	size_t length = random_below(random, PIECES) * PIECE + random_below(random, 3);

	return length > 0 ? length - 1 : 0;
}

static void
test_both_ends_are_appended(void **state)
{
	static char bytes[PIECES * PIECE];
	char path[] = "/tmp/eddy-file-read-XXXXXX";
	int fd = mkstemp(path);
	struct random random;

	(void)state;
	random_seed(&random, 1, "file read", 0);
	for (size_t i = 0; i < sizeof(bytes); i++)
		bytes[i] = (char)random_next(&random);
	for (int round = 0; round < ROUNDS; round++) {
		size_t size = draw_length(&random), max = round % 4 == 0 ? FILE_READ_ALL : draw_length(&random);
		size_t expected = MIN(size, max);
		struct buffer text = {0};

		assert_int_equal(ftruncate(fd, 0), 0);
		assert_int_equal(pwrite(fd, bytes, size, 0), size);
		assert_true(file_read(&text, path, max));
		assert_true(file_read_end(&text, path, max));
		assert_int_equal(text.length, 2 * expected);
		assert_memory_equal(text.bytes, bytes, expected);
		assert_memory_equal(text.bytes + expected, bytes + size - expected, expected);
		buffer_free(&text);
	}
	close(fd);
	unlink(path);
}

static void
test_errors_set_errno(void **state)
{
	struct buffer text = {0};

	(void)state;
	assert_false(file_read(&text, "no such file", FILE_READ_ALL));
	assert_int_equal(errno, ENOENT);
	assert_false(file_read(&text, ".", FILE_READ_ALL));
	assert_int_equal(errno, EISDIR);
	assert_int_equal(text.length, 0);
	buffer_free(&text);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_both_ends_are_appended),
	    cmocka_unit_test(test_errors_set_errno),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
