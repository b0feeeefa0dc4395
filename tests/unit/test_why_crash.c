/* The explanation of a crash: the message that the node died of, the lines that matter, and the advice. */
#include "scripted.h"

#include "harness/explain/traceback.h"
#include "harness/report/report.h"

static const struct {
	const char *text, *lines;
} tracebacks[] = {
    {"Received {\"a\":1}\nTraceback (most recent call last):\n  File \"n.py\", line 9, in <module>\n    main()\n"
     "  File \"n.py\", line 5, in main\n    go(m)\n  File \"n.py\", line 2, in go\n    json.loads(m)\n    ^^^^\n"
     "  File \"/usr/lib/python3.11/json/decoder.py\", line 3, in decode\n    raise X\nValueError: bad",
	"  File \"n.py\", line 5, in main\n    go(m)\n  File \"n.py\", line 2, in go\n    json.loads(m)\nValueError: "
	"bad"},
    {"fatal error: concurrent map writes\n\ngoroutine 7 [running]:\nruntime.throw({0x1})\n\t/go/src/runtime/panic.go:1 "
     "+0x5\n"
     "main.add(...)\n\t/n/main.go:4\ncreated by main.main\n\t/n/main.go:9 +0x1\n\ngoroutine 1 [IO wait]:\nmain.main()\n"
     "\t/n/main.go:12 +0x2",
	"fatal error: concurrent map writes\nmain.add(...)\n    /n/main.go:4"},
    {"2020/01/01 00:00:00 Node n0 initialized\n2020/01/01 00:00:00 Sent {\"a\":1}\n2020/01/01 00:00:00 Received {n1 n0 "
     "{}}\n"
     "2020/01/01 00:00:00 No handler for {\"a\":1}\n2020/01/01 00:00:00 Sent {\"a\":1}",
	"2020/01/01 00:00:00 No handler for {\"a\":1}"},
    {"/n.js:3\n  a.b()\n    ^\n\nTypeError: no b\n    at f (/n.js:3:4)\n    at emit (node:events:5:1)\n\nNode.js "
     "v18.0.0",
	"TypeError: no b\n    at f (/n.js:3:4)"},
    {"\nthread 'main' panicked at src/main.rs:1:3:\nno value\nnote: run with `RUST_BACKTRACE=1` to see more",
	"thread 'main' panicked at src/main.rs:1:3:\nno value"},
    {"Exception in thread \"main\" java.lang.Error: x\n\tat java.base/A.b(A.java:1)\n\tat N.f(N.java:2)\n\tat "
     "N.g(N.java:3)\n"
     "\tat N.main(N.java:4)\nCaused by: java.io.IOException\n\tat N.h(N.java:5)\n\t... 3 more",
	"Exception in thread \"main\" java.lang.Error: x\n    at N.f(N.java:2)\n    at N.g(N.java:3)\n"
	"Caused by: java.io.IOException\n    at N.h(N.java:5)"},
    {"n.rb:3:in `f': no key (KeyError)\n\tfrom n.rb:7:in `<main>'",
	"n.rb:3:in `f': no key (KeyError)\n    from n.rb:7:in `<main>'"},
    {"WARNING: DATA RACE\nRead at 0x1 by goroutine 7:\n  sort.Ints()\n      /usr/lib/go/src/sort/sort.go:1 +0x5\n"
     "  main.read()\n      /go/src/n/main.go:4 +0x5\n\nPrevious write at 0x1 by goroutine 8:\n  a.org/set.Add()\n"
     "      /go/pkg/mod/a.org/set/set.go:2 +0x1\n\nGoroutine 7 (running) created at:\n  main.main()\n      "
     "/n/main.go:9",
	"WARNING: DATA RACE\nRead at 0x1 by goroutine 7:\n  main.read()  /go/src/n/main.go:4\n"
	"Previous write at 0x1 by goroutine 8:\n  a.org/set.Add()"},
    {"WARNING: ThreadSanitizer: data race\n  Write by T1:\n    #0 add /n/n.c:4:2 (n+0x5) (BuildId: 1)\n\n"
     "  Previous read by T2:\n    #0 <null> <null> (libc.so.6+0x1)\n    #1 get n.c:9 (n+0x7)\n:",
	"WARNING: ThreadSanitizer: data race\nWrite by T1:\n  #0 add  /n/n.c:4\nPrevious read by T2:\n  #1 get  n.c:9"},
    {"1\n2\n3\n4", "2\n3\n4"},
    {"Sent {}\n{\"a\":1}", NULL},
    {"", NULL},
};

static void
test_tracebacks(void **state)
{
	struct arena arena = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(tracebacks) / sizeof(tracebacks[0]); i++) {
		const char *lines = traceback_find(&arena, tracebacks[i].text).lines;

		assert_string_equal(
		    lines != NULL ? lines : "none", tracebacks[i].lines != NULL ? tracebacks[i].lines : "none");
	}
	arena_free(&arena);
}

#define TWO              "-w echo --node-count 2"
#define ASK(fields)      "echo) [ $dest = n1 ] || send n1 '\"type\":\"ping\"" fields "' ;; "
#define DIE(type, error) type ") echo \"" error "\" >&2; exit 1"

static const struct {
	const char *flags, *cases;
	const char *title, *row; /* a part of the rows */
	const char *hint;        /* a part of the hint; NULL: there must be none */
} crashes[] = {
    {TWO, ASK("") DIE("ping_ok", "No handler for $line"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> a ping_ok from n1", "ping_ok",
	"That includes the reply to a message that had no msg_id"},
    {TWO, ASK("") DIE("ping_ok", "division by zero"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> a ping_ok from n1", "ping_ok", NULL},
    {TWO, ASK(",\"msg_id\":5") DIE("ping_ok", "KeyError: 'ping_ok'"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> a ping_ok from n1", "ping_ok", NULL},
    {TWO, ASK("") DIE("ping", "KeyError: 'msg_id'"),
	"n1 <<crash-exited status=1>> <<crash-while-handling>> a ping from n0", "n0 -> n1  ping", NULL},
    {"-w echo", DIE("echo", "unknown variant 'echo'"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> an echo from c2", "c2 -> n0  echo", NULL},
    {"-w echo", DIE("echo", "KeyError: 'value'"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> an echo from c2", "c2 -> n0  echo", NULL},
    {"-w echo", "echo) send lin-kv '\"type\":\"read\",\"key\":1,\"msg_id\":1' ;; " DIE("error", "no value"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> an error from lin-kv", "error {code: 20", NULL},
    {"-w echo", DIE("echo", "fatal error: concurrent map writes"),
	"n0 <<crash-exited status=1>> <<crash-while-handling>> an echo from c2", "c2 -> n0  echo", "sync.Mutex"},
    {"-w echo", "init) exit 0", "<<crash-before-init before=n0 <<crash-exited status=0>>>>",
	"n0 <<crash-exited status=0>>", "must not exit on its own"},
    {"-w echo", "init) :", "n0 did not answer init within 10 s (--init-timeout)", "n0  init", "flush stdout"},
    {"-w echo", "init) send $src '\"type\":\"init_ok\"'", "n0 did not answer init within 10 s (--init-timeout)",
	"init_ok", NULL},
    {"-w echo", "init) reply '\"type\":\"ok\"'", "<<wrong-set-up-answer node=n0 request=init>>", "  ok", NULL},
    {"-w broadcast", "topology) :", "n0 did not answer topology within 5000 ms", "no reply", NULL},
    {"-w echo --turn-limit 0.2", "init) read -r line", "<<crash-before-init before=n0 hung>>", "n0 hung", "in a loop"},
    {"-w echo --bin /", "x) :", "<<not-started node=n0>>", "", NULL},
};

static const char *
rows_of(struct arena *arena, const struct screen *screen)
{
	const char *rows = words_join(
	    arena, screen_text(arena, screen, SCREEN_WITNESS), "\n", screen_text(arena, screen, SCREEN_MESSAGE));

	return rows != NULL ? rows : "";
}

static void
test_crashes(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(crashes) / sizeof(crashes[0]); i++) {
		struct screen screen = {0};
		struct line line;
		struct run run;
		struct arena *arena = &run.history.arena;
		const char *hint;
		char flags[256];

		snprintf(flags, sizeof(flags), "%s --store %s/store", crashes[i].flags, directory);
		parse_scripted(&line, flags, crashes[i].cases);
		run_test(&run, &line.options.test);
		report_explain(&run, &line.options.test, &(struct report_context){0}, &screen);
		assert_worded(screen_text(arena, &screen, SCREEN_TITLE), crashes[i].title);
		assert_shows(rows_of(arena, &screen), crashes[i].row);
		hint = screen_text(arena, &screen, SCREEN_HINT);
		if (crashes[i].hint != NULL)
			assert_shows(hint != NULL ? hint : crashes[i].cases, crashes[i].hint);
		else if (hint != NULL)
			fail_msg("%s: %s", crashes[i].cases, hint);
		screen_free(&screen);
		run_free(&run);
		options_free(&line.options);
	}
}

/* Piped output has the report and the hint, and the store has a page and the crash as data. */
static void
test_output(void **state)
{
	char flags[128], path[128], output[8192];
	struct line line;
	int saved;

	(void)state;
	snprintf(flags, sizeof(flags), TWO " --minimise-budget 0 --store %s/store", directory);
	parse_scripted(&line, flags, crashes[0].cases);
	saved = keep(stdout);
	assert_int_equal(run_wanted(&line.options, NULL), 255);
	kept(stdout, saved, output, sizeof(output));
	options_free(&line.options);
	assert_shows(output, "node n0 ended before the test did: exited with status 1\n");
	assert_shows(output, "Hint: Each type of message needs a handler.");
	snprintf(path, sizeof(path), "%s/store/latest/report.html", directory);
	assert_int_equal(access(path, R_OK), 0);
	snprintf(path, sizeof(path), "%s/store/latest/crash.json", directory);
	assert_int_equal(access(path, R_OK), 0);
}

static void
test_headlines(void **state)
{
	struct arena arena = {0};

	(void)state;
	assert_string_equal(traceback_find(&arena, tracebacks[0].text).headline, "ValueError: bad");
	assert_string_equal(traceback_find(&arena, tracebacks[1].text).headline, "fatal error: concurrent map writes");
	assert_null(traceback_find(&arena, "1\n2").headline);
	arena_free(&arena);
}

static void
test_warnings(void **state)
{
	static const char *const warnings[] = {"/n.py:2: RuntimeWarning: never awaited\n  tell()",
	    "(node:7) TimeoutOverflowWarning: too long", "n.rb:3: warning: already initialized constant A"};
	static const char *const others[] = {"/n.py:2: DeprecationWarning: old\n  old()",
	    "(node:7) ExperimentalWarning: new", "Warning: my own", "got {\"echo\": \"n.py:1: RuntimeWarning: x\"}"};
	struct arena arena = {0};

	(void)state;
	for (size_t i = 0; i < sizeof(warnings) / sizeof(warnings[0]); i++)
		assert_string_equal(
		    traceback_find_warning(&arena, arena_printf(&arena, "before\n%s\nafter", warnings[i])).lines,
		    warnings[i]);
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		assert_false(traceback_find_warning(&arena, others[i]).recognised);
	arena_free(&arena);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_tracebacks),
	    cmocka_unit_test(test_headlines),
	    cmocka_unit_test(test_warnings),
	    cmocka_unit_test(test_crashes),
	    cmocka_unit_test(test_output),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
