/* Tests the escapes of stdout and stderr. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "harness/os/safe_output.h"

#define LONG_TEXT 5000 /* characters, whose escapes take several writes */

static const struct {
	const char *text, *shown;
} examples[] = {
    {"a\tb \\u001b ~\n", "a\tb \\u001b ~\n"},
    {"\033[1m\a\b\r\177", "\\u001b[1m\\u0007\\u0008\\u000d\\u007f"},
    {"\xc2\x80\xc2\x9b\xc2\x9f", "\\u0080\\u009b\\u009f"},
    {"\xc2\xa0 \xc4\x9b \xef\xbf\xbd \xf0\x9f\x98\x9b", "\xc2\xa0 \xc4\x9b \xef\xbf\xbd \xf0\x9f\x98\x9b"},
    {"\x9b\xff\xc0\x9b", "\\x9b\\xff\\xc0\\x9b"},
    {"\xe0\x82\x9b \xed\xa0\x80 ", "\\xe0\\x82\\x9b \\xed\\xa0\\x80 "},
    {"\xf0\x9f\x98\033 \xe2\xc2\x9b", "\\xf0\\x9f\\x98\\u001b \\xe2\\u009b"},
};

/* Calls `print` in a child whose stdout and stderr are the same file, and checks what that file gets. */
static void
assert_prints(void (*print)(const char *), const char *text, const char *expected)
{
	FILE *file = tmpfile();
	char *shown = calloc(strlen(expected) + 2, 1);
	int status;

	assert_non_null(file);
	assert_non_null(shown);
	fflush(NULL);
	if (fork() == 0) {
		dup2(fileno(file), STDOUT_FILENO);
		dup2(fileno(file), STDERR_FILENO);
		safe_output_open();
		print(text);
		fflush(stdout);
		_exit(0);
	}
	assert_true(wait(&status) > 0);
	assert_int_equal(status, 0);
	assert_true(pread(fileno(file), shown, strlen(expected) + 1, 0) >= 0);
	assert_string_equal(shown, expected);
	free(shown);
	fclose(file);
}

static void
to_stdout(const char *text)
{
	fputs(text, stdout);
}

static void
byte_by_byte(const char *text)
{
	while (*text != '\0')
		putc(*text++, stderr);
}

static void
without_a_stream(const char *text)
{
	safe_output_write(STDERR_FILENO, text, strlen(text));
}

static void
escapes_all_but_text(void **unused)
{
	(void)unused;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		assert_prints(to_stdout, examples[i].text, examples[i].shown);
		assert_prints(byte_by_byte, examples[i].text, examples[i].shown);
		assert_prints(without_a_stream, examples[i].text, examples[i].shown);
	}
}

static void
loses_nothing_of_a_long_text(void **unused)
{
	static char text[LONG_TEXT * sizeof("\033\xe2\x82\xac")], shown[LONG_TEXT * sizeof("\\u001b\xe2\x82\xac")];
	char *text_end = text, *shown_end = shown;

	(void)unused;
	for (int i = 0; i < LONG_TEXT; i++) {
		text_end = stpcpy(text_end, "\033\xe2\x82\xac");
		shown_end = stpcpy(shown_end, "\\u001b\xe2\x82\xac");
	}
	assert_prints(to_stdout, text, shown);
}

static void
in_colour(const char *text)
{
	fputs(text, stdout);
	safe_output_control(stdout, "\033[1m");
	fputs(text, stdout);
}

static void
passes_own_colours_in_order(void **unused)
{
	(void)unused;
	assert_prints(in_colour, "\033[1m", "\\u001b[1m\033[1m\\u001b[1m");
}

static void
to_a_bad_descriptor(const char *text)
{
	dup2(open("/dev/null", O_RDONLY), STDOUT_FILENO);
	fputs(text, stdout);
	if (fflush(stdout) == EOF && errno == EBADF && ferror(stdout))
		fputs("failed", stderr);
}

static void
reports_errors(void **unused)
{
	(void)unused;
	assert_prints(to_a_bad_descriptor, "lost", "failed");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(escapes_all_but_text),
	    cmocka_unit_test(loses_nothing_of_a_long_text),
	    cmocka_unit_test(passes_own_colours_in_order),
	    cmocka_unit_test(reports_errors),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
