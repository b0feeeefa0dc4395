/*
 * Explanations of failures: what is observed of each planted bug. Each line of the table is a run of `eddy sim`, and
 * the words that must be in what it prints. tests/more/causes.py tests the causes that experiments find.
 */
#include "runs.h"

#include <getopt.h>
#include <stdio.h>

#include "harness/cli/why_command.h"
#include "harness/report/report.h"

#define SEEDS 20 /* one of these fails */

static const struct {
	const char *run, *words;
} planted[] = {
    {"-w broadcast --node broken:broadcast-forgetful --node-count 3 --rate 30 --time-limit 3",
	"no message of n0 carried 7 to another node."},
    {"-w broadcast --node broken:broadcast-once --node-count 5 --rate 40 --time-limit 8 --nemesis partition "
     "--nemesis-interval 1",
	"was lost (partition). At 17.999 s n0 answered a read without 0. No later message of n3 carried"},
    {"-w g-set --node broken:g-set-once --node-count 5 --rate 20 --time-limit 6 --nemesis partition "
     "--nemesis-interval 1",
	"in delta {element: 1}. At 0.113 s the message to n3 was lost (partition)."},
    {"-w g-set --node broken:g-set-overwrites --node-count 3 --rate 30 --time-limit 3",
	"n2 answered a read without 0, although it had received it."},
    {"-w causal --node broken:causal-arrival --node-count 3 --rate 50 --time-limit 3 --latency 50 "
     "--latency-dist exponential",
	"46 reached n2, from n0. At 1.406 s 43 reached n2"},
    {"-w causal --node causal-vector --node-count 3 --rate 50 --time-limit 3 --latency 50 "
     "--consistency-models prefix",
	"n2 got 3, before it had 2."},
    {"-w or-set --node broken:or-set-revives --node-count 3 --rate 30 --time-limit 4", "n1 last got a message with 6"},
    {"-w or-set --node broken:g-set-once --time-limit 10 --nemesis partition --nemesis-interval 2",
	"delta of n5, was lost (partition)."},
    {"-w or-set --node broken:or-set-last-writer --nemesis clock --rate 10 --time-limit 30",
	"the last remove had ended at"},
    {"-w g-counter --node broken:counter-island --node-count 2 --rate 20 --time-limit 3",
	"had no message from any other node."},
    {"-w g-counter --node broken:counter-stale --node-count 15 --rate 60 --time-limit 3",
	"with 86, from an old state."},
    {"-w g-counter --node broken:counter-maximum --node-count 3 --rate 30 --time-limit 4", "The final reads: 47 at n1"},
    {"-w pn-counter --node broken:counter-twice --node-count 3 --rate 20 --time-limit 4 --latency 100",
	"The acknowledged adds sum to 5."},
    {"-w lin-kv --node broken:lin-kv-stale --node-count 2 --concurrency 4n --rate 100 --time-limit 5 --latency 10",
	"without a round trip to any other node."},
    {"-w lin-kv --node broken:lin-kv-torn --node-count 3 --concurrency 4n --rate 200 --time-limit 6 --latency 20",
	"and so replaced a write that it had not read."},
    {"-w lin-kv --node broken:lin-kv-denies --node-count 2 --concurrency 4n --rate 150 --time-limit 6",
	"refused (error 22) a cas that would have written 1"},
    {"-w lin-kv --node broken:lin-kv-caspaxos-half --node-count 3 --concurrency 4n --rate 300 --time-limit 1 "
     "--latency 10",
	"without a round trip to any other node."},
    {"-w lin-kv --node broken:lin-kv-caspaxos-again --node-count 3 --concurrency 8n --rate 600 --time-limit 1 "
     "--latency 5 --latency-dist exponential",
	"explains its answer. observed At 0.375 s n2 acknowledged a write that set the key to 2. "
	"At 0.409 s a client of n0 read 4. clients"},
    {"-w lin-kv --node broken:lin-kv-frozen --node-count 3 --concurrency 2n --rate 30 --time-limit 6 "
     "--nemesis partition --nemesis-interval 2 --liveness 10",
	"the first node is dead"},
    {"-w kafka --node broken:kafka-loses --node-count 1 --rate 100 --time-limit 5", "left out offset"},
    {"-w kafka --node broken:kafka-reuses --node-count 2 --rate 100 --time-limit 5",
	"n1 acknowledged message 7 with offset 0."},
    {"-w kafka --node broken:kafka-twice --node-count 3 --concurrency 4n --rate 300 --time-limit 5 --latency 20",
	"value 11, offsets [10,11]."},
    {"-w kafka --node broken:kafka-denies --node-count 2 --rate 100 --time-limit 5", "n0 refused message 6."},
    {"-w kafka --node broken:kafka-gaps --node-count 1 --concurrency 4n --rate 200 --time-limit 1", "left out offset"},
    {"-w kafka --node broken:kafka-skips --node-count 1 --concurrency 4n --rate 200 --time-limit 1", "left out offset"},
    {"-w kafka --node broken:kafka-rewinds --node-count 1 --rate 100 --time-limit 2",
	"although it was asked to begin at"},
    {"-w kafka --node broken:kafka-reorders --node-count 1 --rate 100 --time-limit 2",
	"although an earlier send had got"},
    {"-w txn-list-append --node broken:txn-stale --node-count 3 --concurrency 4n --rate 100 --time-limit 4 "
     "--latency 20",
	"stale read"},
    {"-w txn-list-append --node broken:txn-twice --node-count 3 --concurrency 2n --rate 50 --time-limit 4 "
     "--latency 50 --latency-dist uniform --consistency-models read-uncommitted",
	"is there more than once, though it was appended once."},
    {"-w txn-rw-register --node broken:txn-lost-update --node-count 3 --concurrency 8n --rate 200 --time-limit 4 "
     "--latency 50 --consistency-models snapshot-isolation",
	"Each read"},
    {"-w unique-ids --node broken:unique-ids-counter --node-count 2 --rate 50 --time-limit 3",
	"n0 and n1 each gave it out."},
    {"-w unique-ids --node unique-ids --node-count 2 --rate 20 --time-limit 3 --ordered-ids 100",
	"no chain of messages had led from"},
    {"-w echo --node broken:echo-swapped --node-count 1 --concurrency 4n --rate 50 --time-limit 3",
	"had asked the same node for that text."},
    {"-w lock --node broken:lock-island --node-count 2 --rate 20 --time-limit 3",
	"no chain of messages had led from n1 to n0 since n1 received its acquire."},
    {"-w election --node broken:election-island --node-count 2 --time-limit 3",
	"n0 named n0 at 0.000 s, and n1 named n1"},
    {"-w election --node election-raft --node-count 3 --time-limit 20 --nemesis kill,partition --nemesis-interval 2 "
     "--seed 15",
	"At 5.924 s n0, n1 and n2 were killed."},
    {"-w election --node election-raft --node-count 3 --time-limit 3 --latency 3000", "answered with error {code: 11"},
    {"-w limit --node broken:limit-island --node-count 3 --rate 20 --key-count 1 --time-limit 8",
	"tokens of key 0, and the limit allows"},
    {"-w limit --node broken:limit-island --node-count 5 --rate 20 --time-limit 5",
	"without a round trip to any other node."},
    {"-w mapreduce --node broken:mapreduce-adds-answers --time-limit 8 --latency 100 --latency-dist exponential",
	"a map_ok with \"p"},
    {"-w zookeeper --node broken:zookeeper-ignores-versions --rate 100 --time-limit 20", "But the set succeeded"},
    {"-w gfs --node broken:gfs-own-offsets --rate 50 --time-limit 10 --latency 30 --latency-dist exponential",
	"It has the record at offset"},
    {"-w text --node broken:text-sends-indexes --rate 20 --time-limit 10 --latency 100", "was before"},
    {"-w cache --node broken:cache-island --node-count 2 --rate 20 --time-limit 5",
	"had never read the key from the service."},
    {"-w members --node broken:members-all --node-count 3 --time-limit 60 --nemesis kill",
	"n2 had never heard from n1 itself."},
    {"-w members --node members-heartbeat --node-count 2 --time-limit 3 --latency 4000",
	"n0 last heard from n1 itself: alive {silence: {\"n1\":0}}."},
};

/* The explanation of the first seed that fails, in one line. */
static char *
explain(const char *command)
{
	char *text = NULL;
	size_t length = 0;

	for (int seed = 1; seed <= SEEDS && text == NULL; seed++) {
		char words[1024];
		struct line line;
		struct run run;
		FILE *out;

		snprintf(words, sizeof(words), "--transit 0 %s --seed %d", command, seed);
		parse(&line, COMMAND_SIM, words);
		line.options.test.brief = true; /* a kind of operation that never succeeds is not the bug here */
		run_test(&run, &line.options.test);
		if (run_exit_status(&run) != 0) {
			out = open_memstream(&text, &length);
			report_story(&run, &line.options.test, out);
			fclose(out);
		}
		run_free(&run);
		options_free(&line.options);
	}
	return text;
}

/* Texts are broken into lines: what is looked for may be on two of them. */
static void
unfold(char *text)
{
	char *to = text;

	for (const char *at = text; *at != '\0'; at++) {
		char c = *at == '\n' ? ' ' : *at;

		if (c != ' ' || to == text || to[-1] != ' ')
			*to++ = c;
	}
	*to = '\0';
}

static void
test_planted(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(planted) / sizeof(planted[0]); i++) {
		char *text = explain(planted[i].run);

		if (text == NULL)
			fail_msg("%s: nothing is wrong", planted[i].run);
		unfold(text);
		if (strstr(text, planted[i].words) == NULL)
			fail_msg("%s: no \"%s\" in: %s", planted[i].run, planted[i].words, text);
		free(text);
	}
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
	    {"-w broadcast --node broadcast --node-count 3", "7", "n0 knew it"},
	    {"-w g-set --node g-set --node-count 3", "7", "n0 knew it"},
	    {"-w causal --node causal-vector --node-count 3", "7", "n0 knew it"},
	    {"-w or-set --node or-set --node-count 3", "3", "What became of 3"},
	    {"-w g-counter --node g-counter --node-count 3", NULL, "the run is valid."},
	    {"-w pn-counter --node pn-counter --node-count 3", NULL, "the run is valid."},
	    {"-w lin-kv --node lin-kv --node-count 3 --concurrency 2n", "0", "Key 0: the last of"},
	    {"-w kafka --node kafka --node-count 3", "9", "Key \"9\": the first of"},
	    {"-w txn-list-append --node txn-list-append --node-count 3", "9", "Key 9: the last of"},
	    {"-w txn-rw-register --node txn-rw-register --node-count 3", "9", "Key 9: the last of"},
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
		if (strstr(output, valid[i].words) == NULL)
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
