/* The reason and the place of a crash, from the reports of several runtimes. */
#include "value_help.h"

#include "harness/run/judge/crash_origin.h"

static const struct {
	const char *errors, *reason, *place; /* the reason is given up to its first newline; "": there is none */
} reports[] = {
    {"log\nthread 'main' (7) panicked at src/raft.rs:18:13:\nno leader\nnote: run with `RUST_BACKTRACE=1`", "no leader",
	"raft.rs:18"},
    {"thread 'main' panicked at 'see a.rs:1', src/b.rs:4:5\nnote: run with `RUST_BACKTRACE=1`", "see a.rs:1", "b.rs:4"},
    {"panic: dial n1.local:80\n\ngoroutine 1 [running]:\nmain.vote()\n\t/s/raft.go:12 +0x1d\nmain.main()\n\t/s/m.go:3",
	"panic: dial n1.local:80", "raft.go:12"},
    {"Error: full\n    at add (/s/node.js:7:9)\n    at main (/s/node.js:20:1)\n\nNode.js v18.0.0", "Error: full",
	"node.js:7"},
    {"Exception in thread \"main\" java.lang.Error: full\n\tat Log.add(Log.java:5)\n\tat Main.main(Main.java:9)",
	"Exception in thread \"main\" java.lang.Error: full", "Log.java:5"},
    {"Traceback (most recent call last):\n  File \"/s/n.py\", line 9, in <module>\n    f()\n"
     "  File \"/s/log.py\", line 2, in f\n    1 / 0\nZeroDivisionError: division by zero",
	"", "log.py:2"},
    {"node: node.c:12: main: Assertion `n < 3' failed.", "", "node.c:12"},
    {"2020/01/01 main.go:12: no peers", "", ""},
    {"", "", ""},
};

static const char *
first_line(struct arena *arena, const char *text)
{
	return text != NULL ? arena_copy(arena, text, strcspn(text, "\n")) : "";
}

static void
reports_have_origins(void **state)
{
	struct arena arena = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(reports) / sizeof(reports[0]); i++) {
		const struct crash_origin origin = crash_origin_find(&arena, reports[i].errors);

		assert_string_equal(first_line(&arena, origin.reason), reports[i].reason);
		assert_string_equal(first_line(&arena, origin.place), reports[i].place);
	}
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(reports_have_origins),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
