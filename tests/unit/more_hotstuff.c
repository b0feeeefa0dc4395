/*
 * Lies that take knowledge of HotStuff, which the fault `lie` does not have. The test speaks for all nodes but n2, and
 * looks at what n2 believes. Each lie is followed by the truth, which must be believed.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "nodes/byzantine/hotstuff/hotstuff_internal.h"
#include "world.h"

#define TERM(t) ((t)*HOTSTUFF_TERM) /* its first height */

static struct world w;
static struct hotstuff *h; /* of n2 */
static json_t *made;       /* all values that the test has made */

static struct hotstuff *
engine_of(int i)
{
	return *(struct hotstuff **)node_state(w.nodes[i].node);
}

static void
restart(void)
{
	char name[] = "node", flag[] = "--data-dir", *args[] = {name, flag, name, NULL};

	world_restart(&w, w.options.program, 2, args);
	h = engine_of(2);
}

static int
begin(void **state)
{
	(void)state;
	made = json_array();
	world_new(&w, registry_find("lin-kv-hotstuff"), 4, 1, NULL);
	w.loss = 1000;
	restart();
	return 0;
}

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	json_decref(made);
	return 0;
}

/* ---- values: all are borrowed, and last until the test ends ---------------- */

static json_t *
keep(json_t *value)
{
	assert_non_null(value);
	json_array_append_new(made, value);
	return value;
}

#define MAKE(...) keep(json_pack(__VA_ARGS__))

static json_t *
with(json_t *object, const char *key, json_t *value)
{
	json_t *copy = keep(json_copy(object));

	json_object_set(copy, key, value);
	return copy;
}

static json_t *
by(int signer, json_t *message)
{
	return node_sign(w.nodes[signer].node, keep(json_copy(message)));
}

/* A write in the first session of n3. */
static json_t *
request(int value)
{
	return by(3, MAKE("{s:s, s:i, s:i, s:{s:i, s:i}}", "type", "hotstuff_request", "lane", 3 * MACHINE_REQUESTS_MAX,
			 "stamp", value, "command", "key", 0, "value", value));
}

static struct hotstuff_id
id_of(json_t *block)
{
	return (struct hotstuff_id){.height = ordinal(block, "height"), .digest = fingerprint(block)};
}

/* The votes of n0, n1 and n3, as far as `keys` has digits: these name the nodes that have signed them. */
static json_t *
certificate(const char *keys, enum hotstuff_subject subject, struct hotstuff_id id)
{
	json_t *votes = MAKE("{}"), *vote = keep(hotstuff_encode_vote(h->node, subject, id));

	for (int i = 0; keys[i] != '\0'; i++)
		json_object_set(votes, w.ids[i + i / 2], json_object_get(by(keys[i] - '0', vote), "signature"));
	return MAKE(
	    "{s:I, s:I, s:O}", "height", (json_int_t)id.height, "digest", (json_int_t)id.digest, "votes", votes);
}

/* NULL stands for b0. */
static json_t *
qc_of(json_t *block)
{
	return block != NULL ? certificate("013", SUBJECT_BLOCK, id_of(block))
			     : keep(hotstuff_genesis_qc(h->node).json);
}

/* With one request, or none. */
static json_t *
block(int height, json_t *parent, json_t *cmd)
{
	return MAKE("{s:i, s:O, s:[O*]}", "height", height, "justify", qc_of(parent), "cmd", cmd);
}

/* ---- messages ------------------------------------------------------------ */

static void
tell(int signer, json_t *message)
{
	world_tell(&w, w.ids[signer], 2, json_incref(by(signer, message)));
}

static json_t *
proposal(json_t *b)
{
	return MAKE("{s:s, s:O}", "type", "hotstuff_proposal", "block", b);
}

/* As its leader. Returns the block. */
static json_t *
propose(json_t *b)
{
	tell(hotstuff_leader_at(h, id_of(b).height), proposal(b));
	return b;
}

static json_t *
timeout(int wanted)
{
	return MAKE("{s:s, s:i}", "type", "hotstuff_timeout", "wanted", wanted);
}

static void
begin_term(int term)
{
	tell(0, timeout(term));
	tell(1, timeout(term));
	assert_int_equal(h->pacemaker.term, term);
}

static json_t *
new_view(int term, json_t *qc)
{
	return MAKE("{s:s, s:i, s:O}", "type", "hotstuff_new_view", "term", term, "qc", qc);
}

static json_t *
blocks(json_t *qc, json_t *branch)
{
	return MAKE("{s:s, s:O, s:O}", "type", "hotstuff_blocks", "qc", qc, "blocks", branch);
}

/* ---- tests --------------------------------------------------------------- */

static void
votes_for_one_valid_block_of_the_leader(void **state)
{
	json_t *b1 = block(1, NULL, request(1)), *b2 = block(2, b1, NULL);
	json_t *padding = keep(json_sprintf("%*s", (int)HOTSTUFF_BATCH_BYTES, ""));

	(void)state;
	tell(1, proposal(b1));
	world_tell(&w, "n1", 2, json_incref(by(0, proposal(b1))));
	propose(block(2, NULL, request(1)));
	propose(block(TERM(1), NULL, request(1)));
	propose(block(1, NULL, by(0, request(1))));
	propose(block(1, NULL, by(3, with(request(1), "more", padding))));
	propose(with(b1, "more", padding));
	propose(with(b1, "justify", with(qc_of(NULL), "more", padding)));
	assert_int_equal(h->voted.height, 0);
	propose(b1);
	restart();
	propose(block(1, NULL, request(2)));
	propose(with(b2, "justify", certificate("01", SUBJECT_BLOCK, id_of(b1))));
	propose(with(b2, "justify", certificate("000", SUBJECT_BLOCK, id_of(b1))));
	propose(with(b2, "justify", certificate("013", SUBJECT_SNAPSHOT, id_of(b1))));
	assert_true(hotstuff_is_same(h->voted, id_of(b1)));
	propose(b2);
	assert_true(hotstuff_is_same(h->voted, id_of(b2)));
}

static void
keeps_its_lock_until_a_higher_qc(void **state)
{
	json_t *b1 = propose(block(1, NULL, request(1))), *b2 = propose(block(2, b1, NULL));
	json_t *fork = block(TERM(1), NULL, request(2));

	(void)state;
	assert_int_equal(h->b_lock.height, 0);
	propose(block(3, b2, NULL));
	restart();
	assert_true(hotstuff_is_same(h->b_lock, id_of(b1)));
	begin_term(1);
	propose(fork);
	assert_int_equal(h->voted.height, 3);
	begin_term(3);
	propose(block(TERM(3), b1, NULL)); /* the safety rule */
	assert_int_equal(h->voted.height, TERM(3));
	begin_term(4);
	propose(block(TERM(4), fork, NULL)); /* the liveness rule */
	assert_int_equal(h->voted.height, TERM(4));
	assert_int_equal(h->b_exec.height, 0);
}

/* The gap passes through both links of the Three-Chain (HotStuff §B.1). */
static void
commits_with_direct_parents_only(void **state)
{
	json_t *b = propose(block(2, propose(block(1, NULL, request(1))), NULL));

	(void)state;
	begin_term(1);
	for (int height = TERM(1); height < TERM(1) + 3; height++)
		b = propose(block(height, b, NULL));
	assert_int_equal(h->b_lock.height, TERM(1));
	assert_int_equal(h->b_exec.height, 0);
	propose(block(TERM(1) + 3, b, NULL));
	assert_int_equal(h->b_exec.height, TERM(1));
	assert_true(sessions_done(&h->sessions, (struct request_id){(json_int_t)3 * MACHINE_REQUESTS_MAX, 1}));
}

static void
leads_from_the_highest_qc_of_a_quorum(void **state)
{
	json_t *b1 = block(1, NULL, request(1)), *vote;

	(void)state;
	tell(3, request(2));
	begin_term(2);
	tell(0, new_view(2, qc_of(NULL)));
	tell(0, new_view(2, qc_of(NULL)));
	tell(1, new_view(1, qc_of(NULL)));
	tell(1, new_view(2, certificate("111", SUBJECT_BLOCK, id_of(b1))));
	tell(3, new_view(2, qc_of(b1)));
	assert_int_equal(h->voted.height, 0);
	tell(3, blocks(qc_of(b1), MAKE("[O]", b1)));
	assert_true(hotstuff_is_same(h->voted, id_of(block(TERM(2), b1, request(2)))));

	restart();
	vote = keep(hotstuff_encode_vote(h->node, SUBJECT_BLOCK, h->voted));
	tell(0, vote);
	tell(0, vote);
	tell(1, with(vote, "digest", MAKE("i", 1)));
	tell(3, with(vote, "more", json_true()));
	assert_int_equal(h->qc_high.id.height, 1);
	tell(3, vote);
	assert_int_equal(h->voted.height, TERM(2) + 1);
	assert_true(hotstuff_qc_is_valid(h, SUBJECT_BLOCK, &h->qc_high));
}

static void
follows_two_and_does_not_run_ahead(void **state)
{
	(void)state;
	tell(0, timeout(1000));
	assert_int_equal(h->peers[2].wanted, 0);
	tell(1, timeout(5));
	restart();
	assert_int_equal(h->pacemaker.term, 5);
	tell(3, request(1));
	world_run(&w, 5 * LEADER_TIMEOUT_MAX_MS);
	assert_int_equal(h->pacemaker.term, 5);
	assert_int_equal(h->peers[2].wanted, 6);
}

static void
leaves_a_leader_that_starves_a_request(void **state)
{
	json_t *b = NULL;

	(void)state;
	for (int i = 1; i <= HOTSTUFF_PENDING_MAX + 1; i++)
		tell(3, request(i));
	assert_int_equal(h->pending.count, HOTSTUFF_PENDING_MAX);
	for (int height = 1; height <= 15; height++) {
		b = propose(block(height, b, NULL));
		world_run(&w, LEADER_TIMEOUT_FIRST_MS / 4);
	}
	assert_int_equal(h->b_exec.height, 12);
	assert_int_equal(h->peers[2].wanted, 1);
}

static json_t *
snapshot(json_t *root, int value)
{
	return MAKE("{s:O, s:{s:{s:i}, s:[]}}", "block", root, "state", "machine", "0", value, "lanes");
}

static void
catches_up_on_proof_only(void **state)
{
	json_t *root = block(64, block(63, NULL, NULL), NULL), *child = block(65, root, request(1));
	const struct hotstuff_id id = {.height = 64, .digest = fingerprint(snapshot(root, 1))};
	json_t *truth = blocks(qc_of(child), MAKE("[O]", child));

	(void)state;
	truth = with(with(truth, "snapshot", snapshot(root, 1)), "stable", certificate("013", SUBJECT_SNAPSHOT, id));
	tell(0, with(truth, "snapshot", snapshot(root, 2)));
	tell(0, with(truth, "stable", certificate("000", SUBJECT_SNAPSHOT, id)));
	tell(0, with(truth, "stable", certificate("013", SUBJECT_BLOCK, id)));
	assert_int_equal(h->b_exec.height, 0);
	tell(0, with(truth, "blocks", MAKE("[O]", block(65, root, request(2)))));
	tell(0, with(truth, "qc", certificate("000", SUBJECT_BLOCK, id_of(child))));
	assert_int_equal(h->block_count, 1);
	tell(0, truth);
	restart();
	assert_int_equal(h->b_exec.height, 64);
	assert_non_null(hotstuff_find(h, id_of(child)));
}

/* The leader withholds the QCs of checkpoints, so n2 has more blocks than fit into a message. */
static void
sends_a_long_branch_in_parts(void **state)
{
	json_t *b = NULL;

	(void)state;
	for (int height = 1; height <= 2 * HOTSTUFF_FETCH_MAX + 10; height++)
		b = propose(block(height, b, NULL));
	world_partition(&w, 1 << 1 | 1 << 2);
	w.loss = 0;
	world_ask(&w, 1, json_pack("{s:s, s:i}", "type", "read", "key", 0));
	world_run(&w, 3 * NODE_DEADLINE_MS);
	assert_int_equal(engine_of(1)->b_exec.height, 2 * HOTSTUFF_FETCH_MAX + 7);
}

/* Each member of each message is missing, or of another kind. */
static void
drops_malformed_messages(void **state)
{
	json_t *b1 = block(1, NULL, request(1)), *vote = keep(hotstuff_encode_vote(h->node, SUBJECT_BLOCK, id_of(b1)));
	json_t *wrong = MAKE("[n, i, s, [], {}, I]", -1, "x", (json_int_t)INT64_MAX), *message, *value;
	json_t *messages = MAKE("[O, O, O, O, O, {s:s, s:O}, {s:s, s:i, s:i, s:O}]", proposal(b1), vote, timeout(1),
	    new_view(2, qc_of(b1)), blocks(qc_of(b1), MAKE("[O]", b1)), "type", "hotstuff_stable", "qc", qc_of(b1),
	    "type", "hotstuff_status", "term", 0, "executed", 0, "leaf", vote);
	const char *key;
	int64_t asked;
	size_t i;

	(void)state;
	json_array_foreach (messages, i, message) {
		json_object_foreach (message, key, value) {
			for (size_t k = 0; k < json_array_size(wrong) && strcmp(key, "type") != 0; k++) {
				tell(0, with(message, key, json_array_get(wrong, k)));
				tell(1, with(message, key, json_array_get(wrong, k)));
				world_run(&w, LEADER_TIMEOUT_TICK_MS);
			}
		}
	}
	assert_int_equal(h->block_count, 1);
	assert_int_equal(h->pacemaker.term, 0);
	asked = world_ask(&w, 2, json_copy(by(0, proposal(b1))));
	world_run(&w, 10);
	assert_int_equal(json_integer_value(json_object_get(world_reply(&w, asked), "code")), ERROR_NOT_SUPPORTED);
}

/* More than a whole round of terms passes, so the dead node is also given its turn. */
static void
goes_on_with_a_dead_node_of_four(void **state)
{
	(void)state;
	w.loss = 0;
	w.latency_min_ms = w.latency_max_ms = 1;
	world_kill(&w, 1);
	world_run(&w, NODE_STARTUP_MS);
	while (h->pacemaker.term < 3) {
		int64_t asked = world_ask(&w, 2, json_pack("{s:s, s:i, s:i}", "type", "write", "key", 1, "value", 1));

		while (world_reply(&w, asked) == NULL)
			world_run(&w, 10);
		assert_null(json_object_get(world_reply(&w, asked), "code"));
	}
	assert_int_equal(h->b_exec.height / HOTSTUFF_TERM, 2);
}

/* A step takes two latencies or more. No fixed time-out of a few seconds would ever let a leader commit. */
static void
time_outs_grow_until_a_term_works(void **state)
{
	(void)state;
	w.loss = 0;
	w.latency_min_ms = w.latency_max_ms = 10000;
	world_ask(&w, 2, json_pack("{s:s, s:i, s:i}", "type", "write", "key", 1, "value", 1));
	world_run(&w, 900000);
	assert_true(h->b_exec.height > 0);
	assert_int_equal(h->pending.count, 0);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(votes_for_one_valid_block_of_the_leader),
	    TEST(keeps_its_lock_until_a_higher_qc),
	    TEST(commits_with_direct_parents_only),
	    TEST(leads_from_the_highest_qc_of_a_quorum),
	    TEST(follows_two_and_does_not_run_ahead),
	    TEST(leaves_a_leader_that_starves_a_request),
	    TEST(catches_up_on_proof_only),
	    TEST(sends_a_long_branch_in_parts),
	    TEST(drops_malformed_messages),
	    TEST(goes_on_with_a_dead_node_of_four),
	    TEST(time_outs_grow_until_a_term_works),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
