/*
 * Failure signatures are a file format: scenario files record them. So they stay as they are here, however eddy words
 * its messages.
 */
#include "scripted.h"

#include <err.h>

#include "harness/run/judge/failure.h"
#include "harness/shrink/rerun.h"
#include "node.h"

static void
assert_signature(struct line *line, const char *name, const char *expected)
{
	struct buffer error = {0};
	struct rerun *rerun = rerun_new(&error);

	assert_non_null(rerun);
	rerun_test(rerun, &line->options.test);
	if (strcmp(rerun->failure, expected) != 0)
		fail_msg("%s: '%s', not '%s'", name, rerun->failure, expected);
	rerun_free(rerun);
	options_free(&line->options);
}

#define TXN "-w txn-rw-register --max-txn-length 1 --key-count 1"

static const struct {
	const char *flags, *cases, *failure;
} scripts[] = {
    /* A node ends. */
    {"-w echo", "echo) exit 3", "crash:exited-with-status-3"},
    {"-w echo", "init) exit 0", "crash:exited-with-status-0"},
    {"-w echo", "echo) echo first >&2; echo \"KeyError: 'n2' at 17, twice\" >&2; exit 1",
	"crash:exited-with-status-1:keyerror-at"},
    {"-w echo", "echo) printf 'panic: oh\\n\\nmain.main()\\n\\t/src/main.go:3\\n' >&2; exit 2",
	"crash:exited-with-status-2:panic-oh crash:at:main.go:3"},
    {"-w echo", "echo) echo so long >&2; kill -TERM $$", "crash:killed-by-signal-15:so-long"},
    {"-w echo", "echo) echo so long >&2; kill -KILL $$", "crash:killed-by-signal-9"},
    {"-w echo", "echo) printf 'WARNING: DATA RACE\\nWrite\\n==================\\n' >&2",
	"crash:its-race-detector-has-found-a-data-race"},
    /* It does not keep to its turns. */
    {"-w echo --turn-limit 0.2", "init) read -r line", "crash:it-did-not-say-within-s"},
    {"-w echo", "echo) echo done soon", "crash:it-printed-a-line-whose-first-word-must"},
    {"-w echo", "echo) printf 'done\\ndone\\n'", "crash:it-printed-a-line-after"},
    /* It is not set up. */
    {"-w echo --bin /", "x) :", "crash:is-a-directory"},
    {"-w echo", "init) :", "crash:node-did-not-answer-init-within-s"},
    {"-w echo", "init) echo waiting here >&2", "crash:node-did-not-answer-init-within-s:waiting-here"},
    {"-w echo", "init) reply '\"type\":\"ok\"'", "crash:last-lines-of-stdout"},
    {"-w broadcast", "topology) :", "crash:node-did-not-answer-topology-within-ms"},
    {"-w broadcast", "topology) reply '\"type\":\"ok\"'", "crash:its-type-is-not-topology_ok"},
    {"-w broadcast", "topology) reply '\"type\":\"error\",\"code\":10'", "crash:last-lines-of-stdout"},
    /* It violates the protocol. */
    {"-w echo", "echo) echo hello", "protocol:printed-other-text"},
    {"-w echo", "echo) echo", "protocol:printed-an-empty-line"},
    {"-w echo", "echo) echo '{1}'", "protocol:printed-a-message-that-cannot-be-read"},
    {"-w echo", "echo) printf '\\357\\273\\277{}\\n'", "protocol:printed-a-line-that-begins-with-a-byte"},
    {"-w echo", "echo) send nobody '\"type\":\"x\"'", "protocol:sent-a-message-whose-dest-is-not-there"},
    {"-w echo", "echo) dest=nobody; send $src '\"type\":\"x\"'", "protocol:sent-a-message-whose-src-is-not-there"},
    {"-w echo", "echo) me=$dest dest=$src; send $me '\"type\":\"x_ok\"'", "protocol:speaks-as"},
    {"-w echo", "echo) reply '\"type\":\"error\",\"code\":0' | sed 's/.*/&&/'",
	"protocol:printed-two-messages-on-a-line"},
    {"-w echo", "echo) send c0 '\"type\":\"x\"'", "protocol:answered-too-late"},
    {"-w echo", "echo) send $src '\"type\":\"echo_ok\"'", "protocol:sent-echo_ok-without-in_reply_to"},
    {"-w echo", "echo) id='\"1\"'; reply '\"type\":\"echo_ok\"'",
	"protocol:sent-echo_ok-whose-in_reply_to-is-a-string"},
    {"-w echo", "echo) id=1.5; reply '\"type\":\"echo_ok\"'",
	"protocol:sent-echo_ok-whose-in_reply_to-is-not-an-integer"},
    {"-w echo", "echo) id=99; reply '\"type\":\"echo_ok\"'", "protocol:sent-echo_ok"},
    {"-w echo", "echo) id=99; reply '\"x\":1'", "protocol:sent-a-message"},
    {"-w lin-kv --concurrency 2", "read) reply '\"type\":\"read_ok\",\"value\":77'",
	"workload:read-of-nothing-written protocol:answered-a-read-of-key-with"},
    {"-w g-set", "read) reply '\"type\":\"read_ok\",\"value\":[-1]'",
	"workload:lost-at-all protocol:answered-a-read-with"},
    {TXN, "txn) reply '\"type\":\"txn_ok\",\"txn\":[]'", "protocol:was-asked-operations"},
    {TXN, "txn) reply '\"type\":\"txn_ok\",\"txn\":[[\"r\",-1,null]]'", "protocol:was-asked-for"},
    {TXN " --seed 2", "txn) reply '\"type\":\"txn_ok\",\"txn\":[[\"r\",-1,null]]'", "protocol:was-asked-for-key"},
    {TXN, "txn) reply '\"type\":\"txn_ok\",\"txn\":[[\"w\",0,-1]]'", "protocol:was-asked-to-write-to-key"},
    {TXN " --seed 2", "txn) reply '\"type\":\"txn_ok\",\"txn\":[[\"w\",0,-1]]'", "protocol:was-asked-for"},
    {"-w kafka",
	"send) reply '\"type\":\"error\",\"code\":11' ;; poll) reply '\"type\":\"poll_ok\",\"msgs\":{\"x\":[]}'",
	"protocol:answered-for-key"},
    /* Checkers and claims. */
    {"-w echo", "echo) echo \"@claim leader of term 3 = $id\" >&2; reply '\"type\":\"error\",\"code\":11'",
	"claim:leader-of-term"},
    {"-w echo --availability total", "echo) reply '\"type\":\"error\",\"code\":11'", "workload:no-echo availability"},
    {"-w g-set --liveness 1", "add) : ;; read) reply '\"type\":\"read_ok\",\"value\":[]'",
	"liveness:add liveness:read"},
};

static void
test_scripts(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(scripts) / sizeof(scripts[0]); i++) {
		struct line line;

		parse_scripted(&line, scripts[i].flags, scripts[i].cases);
		assert_signature(&line, scripts[i].cases, scripts[i].failure);
	}
}

/* ---- linked-in nodes ------------------------------------------------------------------ */

static void
break_invariant(struct node *n, const struct message *m)
{
	(void)m;
	warnx("raft: invariant broken: leader of term (5, 0) is 3 at %s and 2 elsewhere", node_id(n));
	abort();
}

static void
give_up(struct node *n, const struct message *m)
{
	(void)n;
	(void)m;
	warnx("the log has a gap, at 7");
	abort();
}

static void
segfault(struct node *n, const struct message *m)
{
	(void)n;
	(void)m;
	signal(SIGSEGV, SIG_DFL);
	raise(SIGSEGV);
}

static void
fail_node(struct node *n, const struct message *m)
{
	(void)m;
	node_fail(n, "the log has a gap, at 7");
}

static void
call_exit(struct node *n, const struct message *m)
{
	(void)n;
	(void)m;
	exit(0);
}

static void
test_linked(void **state)
{
	static const struct {
		void (*handler)(struct node *, const struct message *);
		const char *failure;
	} nodes[] = {
	    {break_invariant, "signal:6:leader-of-term"},
	    {give_up, "signal:6:the-log-has-a-gap"},
	    {segfault, "signal:11"},
	    {fail_node, "crash:exited-with-status-1:error-cannot-go-on-the-log-has-a"},
	    {call_exit, "crash:has-called-exit"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(nodes) / sizeof(nodes[0]); i++) {
		const struct route routes[] = {{"echo", nodes[i].handler}, {NULL, NULL}};
		const struct program program = {.name = "ends", .summary = "ends", .state_size = 1, .routes = routes};
		struct line line;

		parse(&line, COMMAND_SIM, "-w echo --node echo --node-count 1 --time-limit 1");
		line.options.test.cluster.node.program = &program;
		assert_signature(&line, "a linked-in node", nodes[i].failure);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_scripts),
	    cmocka_unit_test(test_linked),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
