/* The adversary: it strikes at rare steps, only with faults that are allowed, and a scenario repeats its runs exactly.
 */
#include "runs.h"

#include "harness/run/adversary/message_shape.h"
#include "node.h"

#define RAFT "-w lin-kv --node lin-kv --concurrency 4n --rate 20 --time-limit 4 --nemesis-interval 0.5 --liveness 60"
#define ALL  "partition,kill,pause,loss,duplicate,slow"

static void
simulate_seed(struct run *run, const char *flags, const char *tactic, int seed)
{
	char text[512];

	snprintf(text, sizeof(text), "%s --adversary %s --seed %d -q -- --data-dir any", flags, tactic, seed);
	simulate(run, text);
}

/* ---- shapes -------------------------------------------------------------- */

static uint64_t
form(const char *body)
{
	return message_shape(body, strlen(body), true).form;
}

static uint64_t
type(const char *body)
{
	return message_shape(body, strlen(body), false).form;
}

static void
test_shapes(void **state)
{
	(void)state;
	assert_true(form("{\"type\":\"vote\",\"term\":1,\"ok\":true}") ==
		    form("{ \"ok\" : true, \"term\": 77, \"_at\": 5, \"n1\": 3, \"type\": \"vote\" }"));
	assert_true(form("{\"type\":\"vote\",\"ok\":true}") != form("{\"type\":\"vote\",\"ok\":false}"));
	assert_true(type("{\"ok\":true,\"type\":\"vote\"}") == type("{\"type\":\"vote\",\"ok\":false}"));
	assert_true(form("{\"type\":\"a\",\"log\":[ ]}") != form("{\"type\":\"a\",\"log\":[1]}"));
	assert_true(form("{\"type\":\"a\",\"log\":[{\"x\":1}]}") == form("{\"type\":\"a\",\"log\":[{\"y\":null},2]}"));
	assert_true(form("{\"type\":\"a\",\"m\":{\"type\":\"b\"}}") != form("{\"type\":\"a\",\"m\":{\"type\":\"c\"}}"));
	assert_true(type("{\"m\":{\"type\":\"b\"},\"type\":\"a\"}") == type("{\"type\":\"a\"}"));
	assert_true(type("{\"text\":\"\\\"type\\\":\\\"b\\\" {\",\"type\":\"a\"}") == type("{\"type\":\"a\"}"));
	assert_true(type("{\"type\":\"a\"}") != type("{\"type\":\"b\"}"));
}

/* ---- when it strikes ------------------------------------------------------- */

/* Chatters every 10 ms, and says something else once a second. */
static void
chatter(struct node *n, void *arg)
{
	int *ticks = node_state(n);

	(void)arg;
	node_send(n, node_peer(n, (node_index(n) + 1) % node_count(n)),
	    json_pack("{s:s}", "type", ++*ticks % 100 == 0 ? "rare" : "common"));
}

static void
start_chatter(struct node *n)
{
	node_every(n, 10, chatter, NULL, NULL);
}

static void
ignore(struct node *n, const struct message *m)
{
	(void)n;
	(void)m;
}

static const struct route chatter_routes[] = {{"common", ignore}, {"rare", ignore}, {NULL, NULL}};
static const struct program chatter_program = {
    .name = "chatter", .state_size = sizeof(int), .start = start_chatter, .routes = chatter_routes};

/* Counts the rare messages in a log that a partition follows within a nanosecond. */
static int
count_strikes(FILE *log, const struct run *run)
{
	char line[512];
	int count = 0;

	rewind(log);
	while (fgets(line, sizeof(line), log) != NULL) {
		json_auto_t *entry = json_loads(line, 0, NULL);
		int64_t time = json_integer_value(json_object_get(entry, "time"));

		if (strstr(line, "\"rare\"") == NULL || strstr(line, "\"send\"") == NULL)
			continue;
		for (size_t i = 0; i < run->fault_count; i++)
			count += run->faults[i].kind == FAULT_PARTITION && run->faults[i].start &&
				 run->faults[i].time == time + 1;
	}
	return count;
}

static int
strikes_at_rare_steps(const char *tactic)
{
	int count = 0;

	for (int seed = 1; seed <= 12; seed++) {
		FILE *log = tmpfile();
		struct line line;
		struct run run;
		char text[256];

		snprintf(text, sizeof(text),
		    "-w echo --node echo --node-count 3 --rate 0 --time-limit 6 --nemesis partition "
		    "--nemesis-interval 0.2 --adversary %s --seed %d -q",
		    tactic, seed);
		parse(&line, COMMAND_SIM, text);
		line.options.test.cluster.node.program = &chatter_program;
		line.options.test.messages = log;
		run_test(&run, &line.options.test);
		count += count_strikes(log, &run);
		run_free(&run);
		options_free(&line.options);
		fclose(log);
	}
	return count;
}

/* There are 180 rare steps among 40,000. */
static void
test_rare_steps_are_struck(void **state)
{
	(void)state;
	assert_int_equal(strikes_at_rare_steps("none"), 0);
	assert_true(strikes_at_rare_steps("isolate") >= 10);
}

/* Returns how many terms clients were told of in 100 s. */
static int64_t
terms_under(const char *tactic)
{
	struct run run;
	int64_t terms;

	simulate_seed(&run,
	    "-w election --node election-raft --node-count 3 --rate 5 --time-limit 100 --nemesis partition,slow "
	    "--nemesis-interval 30",
	    tactic, 1);
	assert_int_equal(run_exit_status(&run), 0);
	terms = value_get(value_get(run.results, "workload"), "term-count")->integer;
	run_free(&run);
	return terms;
}

/* Faults last so long here that only an adversary that follows the leader gets one election after another. */
static void
test_leaders_are_deposed(void **state)
{
	(void)state;
	assert_true(terms_under("none") <= 5);
	assert_true(terms_under("depose") >= 12);
}

/* ---- what it does ---------------------------------------------------------- */

static unsigned
kinds_used(const char *allowed)
{
	unsigned kinds = 0;
	char flags[256];

	snprintf(flags, sizeof(flags), RAFT " --node-count 3 --nemesis %s", allowed);
	for (int tactic = TACTIC_NONE + 1; tactic < TACTICS; tactic++) {
		struct run run;

		simulate_seed(&run, flags, tactic_names[tactic], tactic);
		assert_int_equal(run_exit_status(&run), 0);
		for (size_t i = 0; i < run.fault_count; i++)
			kinds |= FAULT_BIT(run.faults[i].kind);
		run_free(&run);
	}
	return kinds;
}

static void
test_only_allowed_faults(void **state)
{
	const unsigned kill = FAULT_BIT(FAULT_KILL), release = FAULT_BIT(FAULT_RELEASE);

	(void)state;
	assert_int_equal(kinds_used("kill"), kill);
	assert_int_equal(kinds_used("pause"), FAULT_BIT(FAULT_PAUSE));
	assert_int_equal(kinds_used("partition"), FAULT_BIT(FAULT_PARTITION) | FAULT_BIT(FAULT_DROP));
	assert_int_equal(kinds_used("kill,slow") & ~FAULT_BIT(FAULT_SLOW), kill | FAULT_BIT(FAULT_HOLD) | release);
	assert_int_equal(
	    kinds_used("kill,duplicate") & ~FAULT_BIT(FAULT_DUPLICATE), kill | FAULT_BIT(FAULT_COPY) | release);
}

static void
test_crashes_cut_turns(void **state)
{
	int cut = 0;

	(void)state;
	for (int seed = 1; seed <= 6; seed++) {
		struct run run;

		simulate_seed(&run, RAFT " --node-count 5 --nemesis kill", "crash", seed);
		assert_int_equal(run_exit_status(&run), 0);
		for (size_t i = 0; i < run.fault_count; i++)
			for (int k = 0; k < run.faults[i].target_count; k++)
				cut += run.faults[i].targets[k].values[0] > 1;
		run_free(&run);
	}
	assert_true(cut >= 3);
}

/* Runs with a recorder, and then what that has written. */
static void
assert_replays(const char *text)
{
	struct buffer written = {0}, error = {0};
	struct scenario scenario = {0};
	struct recorder recorder;
	struct run first, again;
	FILE *lines = tmpfile();
	struct line line;
	size_t got;

	parse(&line, COMMAND_SIM, text);
	recorder = scenario_recorder(lines);
	line.options.test.schedule.recorder = &recorder;
	run_test(&first, &line.options.test);
	scenario_write_run(&written, &line.options);
	rewind(lines);
	while ((got = fread(buffer_reserve(&written, 4096), 1, 4096, lines)) > 0)
		written.length += got;
	if (!scenario_parse(&scenario, written.bytes, written.length, NULL, &error))
		fail_msg("%s: %s", text, buffer_string(&error));
	scenario.options.test.quiet = true;
	run_test(&again, &scenario.options.test);
	assert_true(first.fault_count > 0);
	if (first.hash != again.hash)
		fail_msg("the scenario of %s runs otherwise", text);
	run_free(&first);
	run_free(&again);
	scenario_free(&scenario);
	options_free(&line.options);
	buffer_free(&written);
	fclose(lines);
}

static void
test_scenarios_repeat_it(void **state)
{
	char text[512];

	(void)state;
	for (int seed = 1; seed <= 12; seed++) {
		snprintf(text, sizeof(text),
		    RAFT " --node-count %d --latency %d --nemesis " ALL " --adversary %s --clients %s --seed %d -q -- "
			 "--data-dir any",
		    3 + seed % 3, seed % 2 * 5, tactic_names[1 + seed % (TACTICS - 1)],
		    seed % 2 == 0 ? "chain,chase,crowd,audit" : "unique,recall,bursts,audit", seed);
		assert_replays(text);
	}
}

/* The lasting faults, and the two phases of liveness that follow, are in the scenario like all else. */
static void
test_scenarios_repeat_a_core(void **state)
{
	char text[512];

	(void)state;
	for (int seed = 1; seed <= 6; seed++) {
		snprintf(text, sizeof(text),
		    RAFT " --node-count %d --nemesis " ALL
			 " --adversary %s --core majority --seed %d -q -- --data-dir any",
		    3 + seed % 3, seed % 2 == 0 ? "none" : "mixed", seed);
		assert_replays(text);
	}
}

/* A replay makes the questions to the survivors anew, at the same times. */
static void
test_scenarios_repeat_the_survivors(void **state)
{
	char text[512];

	(void)state;
	for (int seed = 1; seed <= 12; seed++) {
		snprintf(text, sizeof(text),
		    "-w g-set --node g-set --time-limit 2 --liveness 30 --nemesis %s --core one,%s --seed %d -q -- "
		    "--data-dir any",
		    seed % 2 == 0 ? "kill" : ALL, seed % 3 == 0 ? "second-death" : "survivors", seed);
		assert_replays(text);
	}
}

/* ---- interceptions in a scenario ------------------------------------------- */

/* n0 passes a value on to n1 once, which takes 100 ms. Returns when n1 got it, in tenths of a second, as bits. */
static unsigned
arrivals(const char *events)
{
	char text[1024], output[16384];
	unsigned tenths = 0;

	snprintf(text, sizeof(text),
	    "format 2\nrun -w broadcast --node broken:broadcast-once --node-count 2 --latency 100 --trace\n"
	    "end 2\nop 0 1 read nil\nop 0.1 0 broadcast 5\n%s",
	    events);
	run_text(text, NULL, stdout, output, sizeof(output));
	for (const char *at = output; (at = strstr(at, "deliver n0 -> n1")) != NULL; at++)
		tenths |= 1u << (int)(10 * strtod(at - strlen("   0.000000  "), NULL));
	return tenths;
}

static void
test_interceptions(void **state)
{
#define LINK " - {\"n1\" #{\"n0\"}}\n"
	(void)state;
	assert_int_equal(arrivals(""), 1 << 2);
	assert_int_equal(arrivals("fault 0.15 start drop" LINK), 0);
	assert_int_equal(arrivals("fault 0.05 start drop" LINK), 1 << 2);
	assert_int_equal(arrivals("fault 0.15 start drop - {\"n0\" #{\"n1\"}}\n"), 1 << 2);
	assert_int_equal(arrivals("fault 0.15 start hold" LINK "fault 0.7 start release" LINK), 1 << 7);
	assert_int_equal(arrivals("fault 0.15 start hold" LINK "fault 0.16 start release" LINK), 1 << 2);
	assert_int_equal(arrivals("fault 0.15 start copy" LINK "fault 0.9 stop copy\n"), 1 << 2 | 1 << 9);
}

static void
test_refusals(void **state)
{
	char output[1024];

	(void)state;
	assert_int_equal(run_text("run -w echo --node echo\nfault 1 stop drop\n", NULL, stderr, output, 1024), 254);
	assert_shows(output, "'drop' acts once, and has no stop");
	assert_int_equal(run_text("run -w echo --node echo --adversary mixed\n", NULL, stderr, output, 1024), 254);
	assert_shows(output, "add --nemesis");
	assert_int_equal(run_text("run -w echo --node echo --adversary mixed --nemesis kill --node-count 65\n", NULL,
			     stderr, output, 1024),
	    254);
	assert_shows(output, "at most 64 nodes");
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_shapes),
	    cmocka_unit_test(test_rare_steps_are_struck),
	    cmocka_unit_test(test_leaders_are_deposed),
	    cmocka_unit_test(test_only_allowed_faults),
	    cmocka_unit_test(test_crashes_cut_turns),
	    cmocka_unit_test(test_scenarios_repeat_it),
	    cmocka_unit_test(test_scenarios_repeat_a_core),
	    cmocka_unit_test(test_scenarios_repeat_the_survivors),
	    cmocka_unit_test(test_interceptions),
	    cmocka_unit_test(test_refusals),
	};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
