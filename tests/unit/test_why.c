/*
 * The finding and the rows of each planted bug, in a run that is not minimised. Each line of the table is a run of
 * `eddy sim`, and the texts that its explanation must have. tests/scripts/more/verdicts/causes.py tests the causes that
 * experiments find.
 */
#include "runs.h"

#include <getopt.h>
#include <stdio.h>

#include "harness/cli/why_command.h"
#include "harness/report/report.h"

#define SEEDS 20 /* one of these fails */

static const struct {
	const char *run;
	const char *words; /* texts in their order, with a | between two */
} planted[] = {
    {"-w broadcast --node broken:broadcast-forgetful --node-count 3 --rate 30 --time-limit 3",
	"<<missing-value value=7 how=acknowledged node=n2>>|n0 broadcast {message: 7} broadcast_ok|places: [7], "
	"entries: "
	"[8], log: ["},
    {"-w broadcast --node broken:broadcast-once --node-count 5 --rate 40 --time-limit 8 --nemesis partition "
     "--nemesis-interval 1",
	"<<missing-value node=n0>>|n3 -> n0,n4 pass {message: 0} lost (partition)|17.999 s c14 -> n0 read read_ok "
	"{messages: [1,"},
    {"-w g-set --node broken:g-set-once --node-count 5 --rate 20 --time-limit 6 --nemesis partition --nemesis-interval "
     "1",
	"<<missing-value node=n3>>|0.113 s n4 -> n2,n3 delta {element: 1} lost (partition)"},
    {"-w g-set --node broken:g-set-overwrites --node-count 3 --rate 30 --time-limit 3",
	"<<missing-value-seen read=final node=n2>>|n2 add {element: 0} add_ok|n0 -> n2 merge {elements: [1]}"},
    {"-w causal --node broken:causal-arrival --node-count 3 --rate 50 --time-limit 3 --latency 50 --latency-dist "
     "exponential",
	"<<causal-early-answer node=n2 first=46 relation=before second=43>>|share {post: 43}|reaches n2 at 1.406 "
	"s|share {post: 46}|reaches n2 at "
	"1.396 s"},
    {"-w causal --node causal-vector --node-count 3 --rate 50 --time-limit 3 --latency 50 --consistency-models prefix",
	"<<causal-other-order-seen other-node=n2 other-post=3...>>|n2 post {post: 3,|entries: [[2,[2,0,1]]], log: [|]} "
	"(caused by "
	"row 7; arrives at"},
    {"-w or-set --node broken:or-set-revives --node-count 3 --rate 30 --time-limit 4",
	"<<or-set-revived-seen reader=n1>>|n0 remove {element: 6} remove_ok|n2 -> n0,n1 elements {|\"6\": 6"},
    {"-w or-set --node broken:g-set-once --time-limit 10 --nemesis partition --nemesis-interval 2",
	"<<or-set-lost>>|n5 -> |delta {element: |lost (partition)"},
    {"-w or-set --node broken:or-set-last-writer --nemesis clock --rate 10 --time-limit 30",
	"<<or-set-last-remove row= (row 1950)>>.|the clocks of"},
    {"-w g-counter --node broken:counter-island --node-count 2 --rate 20 --time-limit 3",
	"<<counter-wrong actual=<<counter-read-returned read=<<counter-final-read>> at n1 value=8>> "
	"expected=32>>|<<counter-other-reads plural= values=24 at n0>>."},
    {"-w g-counter --node broken:counter-stale --node-count 15 --rate 60 --time-limit 3",
	"n2 -> seq-kv read {key: \"counter\"} read_ok {value: 86} (caused by row 490; from an old state)"},
    {"-w g-counter --node broken:counter-maximum --node-count 3 --rate 30 --time-limit 4",
	"<<counter-read-returned read=<<counter-final-read>> at n1 value=47...>>|47 at n2 and 47 at n0"},
    {"-w pn-counter --node broken:counter-twice --node-count 3 --rate 20 --time-limit 4 --latency 100",
	"<<counter-sum sum=5 read=<<counter-read-returned read=<<counter-final-read>> at n0 value=10...>>>>"},
    {"-w lin-kv --node broken:lin-kv-stale --node-count 2 --concurrency 4n --rate 100 --time-limit 5 --latency 10",
	"<<register-no-order>>|n0 read {key: 0} read_ok {value: 2}|n1 read {key: 0} read_ok {value: 3}"},
    {"-w lin-kv --node broken:lin-kv-torn --node-count 3 --concurrency 4n --rate 200 --time-limit 6 --latency 20",
	"n2 cas {key: 0, from: 2, to: 3} cas_ok|n2 -> lin-kv read {key: 0} read_ok {value: 2}|n2 -> lin-kv write {key: "
	"0, value: 3} write_ok (|replaces 1, which n0 "
	"wrote"},
    {"-w lin-kv --node broken:lin-kv-denies --node-count 2 --concurrency 4n --rate 150 --time-limit 6",
	"<<register-refused-writer before=<<register-read value=1>> kind=cas>>|cas {key: 0, from: 2, to: 1} "
	"error {code: 22"},
    {"-w lin-kv --node broken:lin-kv-caspaxos-half --node-count 3 --concurrency 4n --rate 300 --time-limit 1 --latency "
     "10",
	"<<register-should-hold value=2>>|n2 cas {key: 0, from: 3, to: 2} cas_ok|n0 cas {key: 0, from: 3, to: 0} "
	"cas_ok"},
    {"-w lin-kv --node broken:lin-kv-caspaxos-again --node-count 3 --concurrency 8n --rate 600 --time-limit 1 "
     "--latency 5 --latency-dist exponential",
	"<<register-after-that before=<<register-operation node=n2 kind=write outcome=of 2 succeeded (row 492)>>. "
	"node=n0 kind=read outcome=<<register-returned value=4...>>>>|write {key: 0, value: 4}"},
    {"-w lin-kv --node broken:lin-kv-frozen --node-count 3 --concurrency 2n --rate 30 --time-limit 6 --nemesis "
     "partition --nemesis-interval 2 --liveness 10",
	"<<not-live>>|the first node is dead"},
    {"-w kafka --node broken:kafka-loses --node-count 1 --rate 100 --time-limit 5",
	"<<kafka-passed-over>>|<<kafka-got-offset offset=5 message=6>>|[4,5],[6,7]"},
    {"-w kafka --node broken:kafka-reuses --node-count 2 --rate 100 --time-limit 5",
	"<<kafka-same-offset offset=0...>>|<<kafka-operation kind=send node=n1 outcome=<<kafka-got-offset offset=0 "
	"message=7>>>>"},
    {"-w kafka --node broken:kafka-twice --node-count 3 --concurrency 4n --rate 300 --time-limit 5 --latency 20",
	"<<kafka-poll-returned message=11 offset=10>>|<<kafka-got-offset offset=11 message=11>>"},
    {"-w kafka --node broken:kafka-denies --node-count 2 --rate 100 --time-limit 5",
	"<<kafka-refused>>|n0 send {key: \"8\", msg: 6} error {code: 11"},
    {"-w kafka --node broken:kafka-gaps --node-count 1 --concurrency 4n --rate 200 --time-limit 1",
	"<<kafka-passed-over>>|<<kafka-got-offset offset=5 message=6>>|[4,5],[6,7]"},
    {"-w kafka --node broken:kafka-skips --node-count 1 --concurrency 4n --rate 200 --time-limit 1",
	"<<kafka-passed-over>>|<<kafka-got-offset offset=0 message=1>>|<<kafka-returned messages=[[1,2],...>>"},
    {"-w kafka --node broken:kafka-rewinds --node-count 1 --rate 100 --time-limit 2",
	"<<kafka/nonmonotonic-poll>>|poll {offsets: {\"4\": 1, \"5\": 2,|\"5\": [[0,1],[1,2]]"},
    {"-w kafka --node broken:kafka-reorders --node-count 1 --rate 100 --time-limit 2",
	"<<kafka/nonmonotonic-send>>|msg: 1} send_ok {offset: 3}|msg: 2} send_ok {offset: 2}"},
    {"-w txn-list-append --node broken:txn-stale --node-count 3 --concurrency 4n --rate 100 --time-limit 4 --latency "
     "20",
	"<<check/G-single-item-realtime>>|<<txn-read-without reader=1 key=32 value=6 writer=2>>."},
    {"-w txn-list-append --node broken:txn-twice --node-count 3 --concurrency 2n --rate 50 --time-limit 4 --latency 50 "
     "--latency-dist uniform --consistency-models read-uncommitted",
	"<<check/duplicate-elements>>|<<txn-repeated value=...3>>."},
    {"-w txn-rw-register --node broken:txn-lost-update --node-count 3 --concurrency 8n --rate 200 --time-limit 4 "
     "--latency 50 --consistency-models snapshot-isolation",
	"<<txn-lost-update value=4 key=16 row= (row 239)>>"},
    {"-w unique-ids --node broken:unique-ids-counter --node-count 2 --rate 50 --time-limit 3",
	"<<id-repeated-seen node=n0 id=1 (row 1) other-node=n1 (row 2)>>."},
    {"-w unique-ids --node unique-ids --node-count 2 --rate 20 --time-limit 3 --ordered-ids 100",
	"<<unique-ids/unordered-ids>>|<<pair-succeeded kind=generate node=n1 second-kind=a generate second-node=n0>>"},
    {"-w echo --node broken:echo-swapped --node-count 1 --concurrency 4n --rate 50 --time-limit 3",
	"<<echo-changed got=\"Please echo 88\">>|n0 echo {echo: \"Please echo 88\"}"},
    {"-w lock --node broken:lock-island --node-count 2 --rate 20 --time-limit 3",
	"<<lock/overlap>>|n1 acquire {ttl: 659} acquire_ok {token: 1}|n0 acquire {ttl: 1829} acquire_ok "
	"{token: 1}"},
    {"-w election --node broken:election-island --node-count 2 --time-limit 3",
	"0.000 s c4 -> n0 leader leader_ok {node: \"n0\", term: 1}|n1 leader leader_ok {node: \"n1\", term: 1}"},
    {"-w election --node election-raft --node-count 3 --time-limit 20 --nemesis kill,partition --nemesis-interval 2 "
     "--seed 15",
	"<<election/two-leaders>>|s n0, n1 and n2 are killed"},
    {"-w election --node election-raft --node-count 3 --time-limit 3 --latency 3000",
	"<<election/no-leader>>|n0 leader error {code: 11"},
    {"-w limit --node broken:limit-island --node-count 3 --rate 20 --key-count 1 --time-limit 8",
	"<<limit-exceeded key=0>>"},
    {"-w limit --node broken:limit-island --node-count 5 --rate 20 --time-limit 5",
	"<<limit-starved outcome=<<limit-refused>>>>|n1 take {key: 1, tokens: 3, rate: 33, burst: 66} error {code: 11"},
    {"-w mapreduce --node broken:mapreduce-adds-answers --time-limit 8 --latency 100 --latency-dist exponential",
	"<<mapreduce-count word=\"p9\" actual=2 expected=1>>|n3 -> n5 map {text: \"p9 ran\"} map_ok|n3 -> n2 map "
	"{text: \"p9 "
	"ran\"} map_ok"},
    {"-w clock --node broken:clock-lazy --time-limit 5 -- --mistake stopped", "ms too early"},
    {"-w clock --node broken:clock-lazy --time-limit 5 -- --mistake zoned", "<<clock-wrong-date>>"},
    {"-w clock --node broken:clock-lazy --time-limit 10 -- --mistake vague", "<<clock-imprecise width=500>>"},
    {"-w consensus --node broken:consensus-lazy --time-limit 5", "<<consensus-two-decisions>>"},
    {"-w consensus --node broken:consensus-lazy --time-limit 5 -- --mistake zero", "<<consensus-unproposed>>"},
    {"-w consensus --node broken:consensus-lazy --time-limit 5 -- --mistake deny", "<<consensus-refused-proposal>>"},
    {"-w consensus --node broken:consensus-lazy --time-limit 5 -- --mistake leader",
	"<<consensus-undecided node=n...>>"},
    {"-w zookeeper --node broken:zookeeper-ignores-versions --rate 100 --time-limit 20",
	"<<zookeeper-set-ignores-version>>"},
    {"-w gfs --node broken:gfs-own-offsets --rate 50 --time-limit 10 --latency 30 --latency-dist exponential",
	"<<gfs-record-elsewhere>>"},
    {"-w text --node broken:text-sends-indexes --rate 20 --time-limit 10 --latency 100", "was before"},
    {"-w cache --node broken:cache-island --node-count 2 --rate 20 --time-limit 5",
	"<<cache-get kind=get key=3 node=n1 value=3027>>|n0 put {key: 3, value: 5045} put_ok"},
    {"-w members --node broken:members-all --node-count 3 --time-limit 60 --nemesis kill",
	"<<members-request node=n2 answer=[\"n0\",\"n1\",\"n2\"]>>|This is the whole run|10.210 s n1 is killed"},
    {"-w members --node members-heartbeat --node-count 2 --time-limit 3 --latency 4000",
	"<<members-left-out node=n1>>.|n0 -> n1 ask alive {silence: {n1: 0}}"},
};

static void
print_finding(const struct screen *screen, FILE *out)
{
	struct screen finding = {0};

	screen_add_all(&finding, screen);
	for (enum screen_kind kind = 0; kind < SCREEN_KINDS; kind++)
		if (kind != SCREEN_TITLE && kind != SCREEN_SEEN)
			screen_remove(&finding, kind);
	screen_print(&finding, out);
	screen_free(&finding);
}

/* The finding of the first seed that fails, and then its whole explanation. */
static char *
explain(const char *command)
{
	const char *arguments = strstr(command, " -- "); /* of the node */
	int flags = arguments != NULL ? (int)(arguments - command) : (int)strlen(command);
	char *text = NULL;
	size_t length = 0;

	for (int seed = 1; seed <= SEEDS && text == NULL; seed++) {
		char words[1024];
		struct line line;
		struct run run;
		struct screen screen = {0};
		FILE *out;

		snprintf(words, sizeof(words), "--transit 0 %.*s --seed %d%s", flags, command, seed, command + flags);
		parse(&line, COMMAND_SIM, words);
		line.options.test.is_short = true; /* a kind of operation that never succeeds is not the bug here */
		run_test(&run, &line.options.test);
		run.never_succeeds = false;
		if (run_exit_status(&run) != 0) {
			out = open_memstream(&text, &length);
			report_explain(&run, &line.options.test, &(struct report_context){0}, &screen);
			print_finding(&screen, out);
			screen_print(&screen, out);
			screen_free(&screen);
			fclose(out);
		}
		run_free(&run);
		options_free(&line.options);
	}
	return text;
}

static bool
has_in_order(const char *text, const char *words)
{
	char copy[512], *rest = copy, regex[SENTENCE_REGEX_MAX] = "";

	strlcpy(copy, words, sizeof(copy));
	for (const char *word; (word = strsep(&rest, "|")) != NULL;) {
		strlcat(regex, ".*", sizeof(regex));
		append_regex_of(regex, word);
	}
	return matches_regex(text, regex);
}

static void
test_planted(void **state)
{
	int wrong = 0;

	(void)state;
	for (size_t i = 0; i < sizeof(planted) / sizeof(planted[0]); i++) {
		char *text = explain(planted[i].run);

		if (text == NULL)
			fail_msg("%s: nothing is wrong", planted[i].run);
		unfold(text);
		if (!has_in_order(text, planted[i].words)) {
			fprintf(stderr, "%s: no \"%s\" in: %s\n", planted[i].run, planted[i].words, text);
			wrong++;
		}
		free(text);
	}
	assert_int_equal(wrong, 0);
}

/* `eddy why` with these words, on the run that was stored last. */
static int
why(const char *value, char *output, size_t size)
{
	char name[] = "why", flag[] = "--store", store[128], copy[64], *argv[] = {name, flag, store, copy, NULL};
	int saved, status;

	snprintf(store, sizeof(store), "%s/store", directory);
	strlcpy(copy, value != NULL ? value : "", sizeof(copy));
	argv[3] = value != NULL ? copy : NULL;
	saved = keep(stdout);
	optind = 0;
	status = why_main(value != NULL ? 4 : 3, argv);
	kept(stdout, saved, output, size);
	unfold(output);
	return status;
}

static void
test_stored(void **state)
{
	static const struct {
		const char *run, *value, *words;
	} valid[] = {
	    {"-w echo --node echo --node-count 1", NULL, "the run is valid."},
	    {"-w broadcast --node broadcast --node-count 3", "7",
		"broadcast {message: 7}|entries: [6,7,|<<subject-found subject=7 place=<<subject-in-value>>>>"},
	    {"-w g-set --node g-set --node-count 3", "7",
		"add {element: 7} add_ok|<<subject-found subject=7 place=<<subject-in-value>>>>"},
	    {"-w causal --node causal-vector --node-count 3", "7",
		"post {post: 7,|<<subject-found subject=7 place=<<subject-in-value>>>>"},
	    {"-w or-set --node or-set --node-count 3", "3",
		"{element: 3}|<<subject-found subject=3 place=<<subject-in-value>>>>"},
	    {"-w g-counter --node g-counter --node-count 3", NULL, "the run is valid."},
	    {"-w pn-counter --node pn-counter --node-count 3", NULL, "the run is valid."},
	    {"-w lin-kv --node lin-kv --node-count 3 --concurrency 2n", "0",
		"{key: 0|<<subject-found subject=0 place=<<subject-is-key>>>>"},
	    {"-w kafka --node kafka --node-count 3", "9",
		"send {key: \"9\"|<<subject-found subject=9 place=<<subject-is-key>>>>"},
	    {"-w txn-list-append --node txn-list-append --node-count 3", "9",
		"txn {txn: |\",9,|<<subject-found subject=9 place=<<subject-in-value>>>>"},
	    {"-w txn-rw-register --node txn-rw-register --node-count 3", "9",
		"txn {txn: |\",9,|<<subject-found subject=9 place=<<subject-in-value>>>>"},
	    {"-w unique-ids --node unique-ids --node-count 3", NULL, "the run is valid."},
	};
	char command[512], output[8192];
	struct run run;

	(void)state;
	for (size_t i = 0; i < sizeof(valid) / sizeof(valid[0]); i++) {
		snprintf(
		    command, sizeof(command), "%s --rate 20 --time-limit 3 --store %s/store", valid[i].run, directory);
		simulate(&run, command);
		assert_int_equal(run_exit_status(&run), 0);
		run_free(&run);
		assert_int_equal(why(valid[i].value, output, sizeof(output)), 0);
		if (!has_in_order(output, valid[i].words))
			fail_msg("%s: no \"%s\" in: %s", valid[i].run, valid[i].words, output);
	}
	assert_int_equal(why("nobody", output, sizeof(output)), 1);
	assert_non_null(strstr(output, "nothing to tell about nobody"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_planted), cmocka_unit_test(test_stored)};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
