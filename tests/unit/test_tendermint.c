/*
 * Lies that take knowledge of Tendermint, which the fault `lie` does not have. In most tests the network loses
 * everything: the test speaks for all nodes but n2, and looks at what n2 believes. Each lie is followed by the truth,
 * which must be believed. In the last tests it speaks for n0 alone, and the other three must get on.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/run/workload/registry.h"
#include "nodes/byzantine/tendermint/tendermint_internal.h"
#include "world.h"

#define NO_VOTE (-1)

static struct world w;
static struct tendermint *t; /* of n2 */
static json_t *made;         /* all values that the test has made */

/* As in nodes/byzantine/lin-kv-tendermint.c, where the engine comes first. */
static struct tendermint *
engine_of(int i)
{
	return *(struct tendermint **)node_state(w.nodes[i].node);
}

static void
restart(void)
{
	char name[] = "node", flag[] = "--data-dir", *args[] = {name, flag, name, NULL};

	world_restart(&w, w.options.program, 2, args);
	t = engine_of(2);
}

static int
begin(void **state)
{
	(void)state;
	made = json_array();
	world_new(&w, registry_find("lin-kv-tendermint"), 4, 1, NULL);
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

/* A value of NULL takes the member out. */
static json_t *
with(json_t *object, const char *key, json_t *value)
{
	json_t *copy = keep(json_copy(object));

	json_object_del(copy, key);
	json_object_set(copy, key, value);
	return copy;
}

static json_t *
by(int signer, json_t *message)
{
	return node_sign(w.nodes[signer].node, keep(json_copy(message)));
}

/* A write in the first session of n0. */
static json_t *
request(int value)
{
	return by(0, MAKE("{s:s, s:i, s:i, s:{s:i, s:i}}", "type", "request", "lane", 0, "stamp", value, "command",
			 "key", 0, "value", value));
}

static json_t *
block_of(json_t *one_request)
{
	return MAKE("{s:[O]}", "requests", one_request);
}

static json_t *
block(int value)
{
	return block_of(request(value));
}

static json_t *
in_round(const char *type, json_int_t height, json_int_t round)
{
	return MAKE("{s:s, s:I, s:I}", "type", type, "height", height, "round", round);
}

/* NULL stands for nil. */
static json_t *
vote(const char *type, json_int_t height, json_int_t round, json_t *b)
{
	return with(in_round(type, height, round), "id", keep(json_integer(b != NULL ? fingerprint(b) : 0)));
}

/* The votes of n0, n1 and n3, as far as `keys` has digits: these name the nodes that have signed them. */
static json_t *
certificate(const char *keys, const char *type, json_int_t height, json_int_t round, json_t *b)
{
	json_t *signatures = MAKE("{}"), *one = vote(type, height, round, b);

	for (int i = 0; keys[i] != '\0'; i++)
		json_object_set(signatures, w.ids[i + i / 2], json_object_get(by(keys[i] - '0', one), "signature"));
	return MAKE("{s:I, s:I, s:O, s:O}", "height", height, "round", round, "block", b, "signatures", signatures);
}

static json_t *
polka(int round, json_t *b)
{
	return certificate("013", "prevote", t->at.height, round, b);
}

static json_t *
decision(int height, json_t *b)
{
	return certificate("013", "precommit", height, 0, b);
}

static json_t *
polka_message(json_t *c)
{
	return MAKE("{s:s, s:O}", "type", "polka", "polka", c);
}

static json_t *
decisions(json_t *c, json_t *snapshot)
{
	return MAKE("{s:s, s:[O], s:O*}", "type", "decisions", "decisions", c, "snapshot", snapshot);
}

/* ---- messages ------------------------------------------------------------ */

static void
tell_node(int signer, int to, json_t *message)
{
	world_tell(&w, w.ids[signer], to, json_incref(by(signer, message)));
}

static void
tell(int signer, json_t *message)
{
	tell_node(signer, 2, message);
}

/* As the proposer of n2's round. The member is "block" or "polka". */
static void
propose(const char *member, json_t *value)
{
	tell(tendermint_proposer(t, t->at.height, t->at.round),
	    with(in_round("proposal", t->at.height, t->at.round), member, value));
}

/* n0 and n1 vote in n2's round. */
static void
two_vote(const char *type, json_t *b)
{
	json_t *message = vote(type, t->at.height, t->at.round, b);

	tell(0, message);
	tell(1, message);
}

static void
begin_round(int round)
{
	tell(0, vote("precommit", t->at.height, round, NULL));
	tell(3, vote("precommit", t->at.height, round, NULL));
	assert_int_equal(t->at.round, round);
}

static int64_t
ask_write(int node)
{
	return world_ask(&w, node, json_pack("{s:s, s:i, s:i}", "type", "write", "key", 1, "value", 1));
}

static void
assert_written(int64_t asked)
{
	assert_non_null(world_reply(&w, asked));
	assert_null(json_object_get(world_reply(&w, asked), "code"));
}

/* ---- one node among liars ------------------------------------------------ */

static void
prevotes_once_for_the_proposer(void **state)
{
	json_t *proposal = with(in_round("proposal", 0, 0), "block", block(1));

	(void)state;
	tell(1, proposal);
	world_tell(&w, "n1", 2, json_incref(by(0, proposal)));
	world_tell(&w, "n0", 2, json_incref(by(1, proposal)));
	tell(0, in_round("proposal", 0, 0));
	assert_int_equal(t->at.prevote, NO_VOTE);
	tell(0, proposal);
	propose("block", block(2));
	restart();
	propose("block", block(2));
	assert_int_equal(t->at.prevote, fingerprint(block(1)));
}

static void
prevotes_nil_for_an_invalid_block(void **state)
{
	json_t *padding = keep(json_sprintf("%*s", (int)TENDERMINT_BLOCK_BYTES, "")), *deep = MAKE("[]"), *invalid, *b;
	int round = 0;
	size_t i;

	(void)state;
	for (int depth = 0; depth < NODE_DEPTH_MAX; depth++)
		deep = MAKE("[O]", deep);
	invalid = MAKE("[{}, {s:[]}, {s:{}}, O, O, O, O, O, O]", "requests", "requests", block_of(json_null()),
	    block_of(by(1, request(1))), block_of(by(0, with(request(1), "more", padding))),
	    block_of(by(0, with(request(1), "more", deep))), with(block(1), "more", json_true()),
	    with(block(1), "state", MAKE("i", 0)));
	json_array_foreach (invalid, i, b) {
		propose("block", b);
		assert_int_equal(t->at.prevote, TENDERMINT_NIL);
		begin_round(round += 4);
	}
	propose("block", block(1));
	assert_int_equal(t->at.prevote, fingerprint(block(1)));
}

/* A signature that covers a further member would be worthless in a certificate. */
static void
counts_one_plain_vote_of_each_node(void **state)
{
	json_t *b = block(1), *prevote = vote("prevote", 0, 0, b);

	(void)state;
	propose("block", b);
	tell(0, prevote);
	tell(0, prevote);
	tell(1, vote("prevote", 0, 0, block(2)));
	tell(1, prevote);
	tell(3, with(prevote, "more", json_true()));
	tell(3, vote("prevote", 1, 0, b));
	assert_int_equal(t->at.precommit, NO_VOTE);
	tell(3, prevote);
	assert_int_equal(t->at.precommit, fingerprint(b));
	assert_true(tendermint_is_certified(t, PREVOTE, &t->valid));
	tell(0, vote("precommit", 0, 0, b));
	tell(1, vote("precommit", 0, 0, NULL));
	assert_int_equal(t->at.height, 0);
	tell(3, vote("precommit", 0, 0, b));
	restart();
	assert_int_equal(t->at.height, 1);
}

static void
keeps_its_lock_until_a_later_polka(void **state)
{
	json_t *locked = block(1), *other = block(2);

	(void)state;
	begin_round(1);
	propose("block", locked);
	two_vote("prevote", locked);
	restart();
	begin_round(3);
	propose("block", other);
	assert_int_equal(t->at.prevote, TENDERMINT_NIL);
	begin_round(4);
	propose("polka", polka(0, other));
	assert_int_equal(t->at.prevote, TENDERMINT_NIL);
	begin_round(5);
	propose("block", locked);
	assert_int_equal(t->at.prevote, fingerprint(locked));

	begin_round(7);
	propose("polka", certificate("01", "prevote", 0, 2, other));
	propose("polka", certificate("000", "prevote", 0, 2, other));
	propose("polka", certificate("013", "prevote", 1, 2, other));
	propose("polka", with(polka(0, other), "round", MAKE("i", 2)));
	propose("polka", with(polka(2, locked), "block", other));
	propose("polka", with(polka(2, other), "more", json_true()));
	propose("polka", polka(7, other));
	assert_int_equal(t->at.prevote, NO_VOTE);
	tell(3, with(with(in_round("proposal", 0, 7), "polka", polka(2, other)), "block", block(3)));
	assert_int_equal(t->at.prevote, fingerprint(other));
}

static void
proposes_the_latest_polka_once(void **state)
{
	(void)state;
	begin_round(4);
	tell(0, polka_message(polka(1, block(1))));
	tell(0, polka_message(polka(0, block(2))));
	tell(0, polka_message(polka(6, block(2))));
	tell(0, polka_message(certificate("000", "prevote", 0, 3, block(2))));
	tell(0, polka_message(certificate("013", "prevote", 1, 3, block(2))));
	restart();
	tell(0, request(3));
	begin_round(6);
	assert_int_equal(t->at.prevote, fingerprint(block(1)));
	restart();
	tell(0, request(3));
	assert_null(t->peers[2].now[PROPOSAL].json);
}

/* The polka is complete only after the time-out. */
static void
does_not_lock_after_precommitting_nil(void **state)
{
	(void)state;
	propose("block", block(1));
	tell(0, vote("prevote", 0, 0, block(1)));
	tell(1, vote("prevote", 0, 0, NULL));
	world_run(&w, 1000);
	tell(3, vote("prevote", 0, 0, block(1)));
	assert_int_equal(t->at.precommit, TENDERMINT_NIL);
	assert_int_equal(t->at.locked_round, -1);
	assert_int_equal(t->valid.round, 0);
}

static void
follows_two_and_does_not_run_ahead(void **state)
{
	(void)state;
	tell(0, request(1));
	tell(0, vote("prevote", 0, TENDERMINT_ROUND_MAX, NULL));
	tell(0, vote("precommit", ORDINAL_MAX, TENDERMINT_ROUND_MAX, NULL));
	tell(0, with(in_round("proposal", ORDINAL_MAX, TENDERMINT_ROUND_MAX), "block", block(1)));
	tell(0, in_round("status", ORDINAL_MAX, TENDERMINT_ROUND_MAX));
	world_run(&w, 20000);
	assert_int_equal(t->at.round, 0);
	tell(1, vote("prevote", 0, 5, NULL));
	world_run(&w, 20000);
	assert_int_equal(t->at.round, 5);
}

/* Round 0 waits 0.3 s for its proposal, and round 1 waits 0.4 s. */
static void
a_time_out_ends_with_its_round(void **state)
{
	(void)state;
	tell(0, request(1));
	world_run(&w, 250);
	begin_round(1);
	world_run(&w, 350);
	assert_int_equal(t->at.prevote, NO_VOTE);
	world_run(&w, 100);
	assert_int_equal(t->at.prevote, TENDERMINT_NIL);
}

static json_t *
snapshot(int value)
{
	return MAKE("{s:{s:i}, s:[]}", "machine", "0", value, "lanes");
}

static void
catches_up_on_proof_only(void **state)
{
	json_t *checkpoint = with(block(2), "state", keep(json_integer(fingerprint(snapshot(1)))));
	json_t *truth = decision(TENDERMINT_CHECKPOINT, checkpoint);

	(void)state;
	tell(0, decisions(certificate("01", "precommit", 0, 0, block(1)), NULL));
	tell(0, decisions(certificate("000", "precommit", 0, 0, block(1)), NULL));
	tell(0, decisions(polka(0, block(1)), NULL));
	tell(0, decisions(with(decision(0, block(1)), "block", block(2)), NULL));
	tell(0, decisions(with(decision(1, block(1)), "height", MAKE("i", 0)), NULL));
	tell(0, decisions(decision(1, block(1)), snapshot(1)));
	tell(0, decisions(truth, NULL));
	tell(0, decisions(truth, snapshot(2)));
	tell(0, decisions(certificate("000", "precommit", TENDERMINT_CHECKPOINT, 0, checkpoint), snapshot(1)));
	assert_int_equal(t->at.height, 0);
	tell(0, decisions(truth, snapshot(1)));
	tell(0, decisions(decision(TENDERMINT_CHECKPOINT + 1, block(3)), NULL));
	tell(0, decisions(truth, snapshot(1)));
	restart();
	assert_int_equal(t->at.height, TENDERMINT_CHECKPOINT + 2);
	assert_true(sessions_done(&t->sessions, (struct request_id){0, 3}));
}

static void
prevotes_for_the_true_state_only(void **state)
{
	json_t *truth;

	(void)state;
	for (int height = 0; height < TENDERMINT_CHECKPOINT; height++)
		tell(0, decisions(decision(height, block(1)), NULL));
	restart();
	truth = with(block(2), "state", keep(json_integer(fingerprint(keep(sessions_snapshot(&t->sessions))))));
	propose("block", block(2));
	assert_int_equal(t->at.prevote, TENDERMINT_NIL);
	begin_round(1);
	propose("block", with(truth, "state", keep(json_integer(fingerprint(snapshot(1))))));
	assert_int_equal(t->at.prevote, TENDERMINT_NIL);
	begin_round(3);
	propose("block", truth);
	assert_int_equal(t->at.prevote, fingerprint(truth));
}

static void
limits_what_a_liar_can_ask_for(void **state)
{
	uint64_t before;

	(void)state;
	tell(0, decisions(decision(0, block(1)), NULL));
	world_run(&w, NODE_STARTUP_MS);
	before = w.server_messages;
	for (int i = 0; i < 100; i++)
		tell(0, in_round("status", 0, 0));
	assert_int_equal(w.server_messages, before + 1);
	for (int i = 0; i <= TENDERMINT_PENDING_MAX; i++)
		tell(0, request(2 + i));
	assert_int_equal(t->pending.count, TENDERMINT_PENDING_MAX);
}

/* Each member of each message is missing, or of another kind. */
static void
drops_malformed_messages(void **state)
{
	json_t *wrong = MAKE("[n, i, s, [], {}, I]", -1, "x", (json_int_t)INT64_MAX), *message, *value;
	json_t *messages = MAKE("[O, O, O, O, O, O]", with(in_round("proposal", 0, 1), "polka", polka(0, block(1))),
	    vote("prevote", 0, 1, NULL), vote("precommit", 0, 1, NULL), in_round("status", 0, 0),
	    polka_message(polka(0, block(1))), decisions(decision(0, block(1)), NULL));
	const char *key;
	int64_t asked;
	size_t i;

	(void)state;
	for (size_t k = 0; k <= json_array_size(wrong); k++) {
		json_array_foreach (messages, i, message) {
			json_object_foreach (message, key, value) {
				if (strcmp(key, "type") == 0)
					continue;
				tell(0, with(message, key, json_array_get(wrong, k)));
				tell(1, with(message, key, json_array_get(wrong, k)));
			}
		}
		message = decision(0, block(1));
		json_object_foreach (message, key, value)
			tell(0, decisions(with(message, key, json_array_get(wrong, k)), json_array_get(wrong, k)));
	}
	assert_int_equal(t->at.height, 0);
	assert_int_equal(t->at.round, 0);
	assert_null(t->valid.json);
	asked = world_ask(&w, 2, json_copy(by(0, vote("prevote", 0, 0, NULL))));
	world_run(&w, 10);
	assert_int_equal(json_integer_value(json_object_get(world_reply(&w, asked), "code")), ERROR_NOT_SUPPORTED);
}

/* ---- one liar among honest nodes ------------------------------------------- */

/* The network works, but the true n0 is cut off. */
static void
connect_the_others(void)
{
	w.loss = 0;
	w.latency_min_ms = w.latency_max_ms = 5;
	world_partition(&w, 1);
	world_run(&w, NODE_STARTUP_MS);
}

/* Only n1 can decide the block that two have got. n3 has got another. */
static void
agrees_although_the_proposer_equivocates(void **state)
{
	int64_t asked;

	(void)state;
	connect_the_others();
	for (int i = 1; i < 4; i++) {
		json_t *b = block(i < 3 ? 1 : 2);

		tell_node(0, i, with(in_round("proposal", 0, 0), "block", b));
		tell_node(0, i, vote("prevote", 0, 0, b));
		tell_node(0, i, vote("precommit", 0, 0, i != 2 ? b : NULL));
	}
	world_run(&w, 1000);
	assert_int_equal(engine_of(1)->at.height, 1);
	asked = ask_write(3);
	world_run(&w, 1000);
	assert_written(asked);
	for (int i = 1; i < 4; i++)
		assert_int_equal(engine_of(i)->sessions.last[0].sequence, 1);
}

/* If two nodes have prevoted for the proposal, the liar completes the polka at its proposer, or else at n2. */
static bool
shows_a_polka_to_one(int round)
{
	int target = round % 4 != 0 ? round % 4 : 2;
	const struct tendermint *e = engine_of(target);
	const struct tendermint_message *proposal = &e->peers[round % 4].now[PROPOSAL];

	if (e->at.round != round || proposal->json == NULL || tendermint_count(e, PREVOTE, proposal->id) != 2 ||
	    tendermint_count_any(e, PREVOTE) != 3)
		return false;
	tell_node(0, target, vote("prevote", 0, round, proposal->block));
	assert_int_equal(e->at.locked_round, round);
	return true;
}

/* In each round one node locks, and then refuses the next block unless its proposer has heard of that polka. */
static void
decides_although_polkas_are_shown_to_one_node(void **state)
{
	int round = 0;

	(void)state;
	connect_the_others();
	ask_write(1);
	tell_node(0, 2, with(in_round("proposal", 0, 0), "block", block(1)));
	tell_node(0, 3, with(in_round("proposal", 0, 0), "block", block(1)));
	for (int ms = 0; ms < 10000 && t->at.height == 0; ms++) {
		round += shows_a_polka_to_one(round);
		world_run(&w, 1);
	}
	assert_true(t->at.height > 0);
	assert_int_equal(ordinal(json_array_get(t->decisions, 0), "round"), 2);
}

/* The liar hands n2 one true decision at a time, so that its height never stands still for long. */
static void
is_not_held_back_by_a_trickle_of_decisions(void **state)
{
	int64_t asked;

	(void)state;
	for (int height = 0; height < 40; height++)
		for (int i = 1; i < 4; i += 2)
			tell_node(0, i, decisions(decision(height, block(1)), NULL));
	connect_the_others();
	asked = ask_write(2);
	for (int height = 0; height < 20; height++) {
		world_run(&w, 100);
		tell(0, decisions(decision(height, block(1)), NULL));
	}
	assert_written(asked);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(prevotes_once_for_the_proposer),
	    TEST(prevotes_nil_for_an_invalid_block),
	    TEST(counts_one_plain_vote_of_each_node),
	    TEST(keeps_its_lock_until_a_later_polka),
	    TEST(proposes_the_latest_polka_once),
	    TEST(does_not_lock_after_precommitting_nil),
	    TEST(follows_two_and_does_not_run_ahead),
	    TEST(a_time_out_ends_with_its_round),
	    TEST(catches_up_on_proof_only),
	    TEST(prevotes_for_the_true_state_only),
	    TEST(limits_what_a_liar_can_ask_for),
	    TEST(drops_malformed_messages),
	    TEST(agrees_although_the_proposer_equivocates),
	    TEST(decides_although_polkas_are_shown_to_one_node),
	    TEST(is_not_held_back_by_a_trickle_of_decisions),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
