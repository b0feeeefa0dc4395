/*
 * Lies that take knowledge of PBFT, which the fault `lie` does not have. The test speaks for all nodes but n2, and
 * looks at what n2 believes. Each lie is followed by the truth, which must be believed.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "harness/network/liar.h"
#include "harness/run/workload/registry.h"
#include "nodes/byzantine/pbft/pbft_internal.h"
#include "world.h"

static struct world w;
static struct pbft *p; /* of n2 */

static void
restart(void)
{
	char name[] = "node", flag[] = "--data-dir", *args[] = {name, flag, name, NULL};

	world_restart(&w, w.options.program, 2, args);
	p = *(struct pbft **)node_state(w.nodes[2].node);
}

static int
begin(void **state)
{
	(void)state;
	world_new(&w, registry_find("lin-kv-pbft"), 4, 1, NULL);
	w.loss = 1000;
	restart();
	return 0;
}

static int
end(void **state)
{
	(void)state;
	world_free(&w);
	return 0;
}

/* ---- messages: all of these steal their arguments ------------------------- */

static json_t *
by(int signer, json_t *m)
{
	return node_sign(w.nodes[signer].node, m);
}

static json_t *
with(json_t *m, const char *key, json_t *value)
{
	json_object_set_new(m, key, value);
	return m;
}

static void
tell(json_t *m)
{
	world_tell(&w, "n0", 2, m);
}

/* A write in the first session of n3. */
static json_t *
request(int value)
{
	return by(3, json_pack("{s:s, s:i, s:i, s:{s:i, s:i}}", "type", "pbft_request", "lane",
			 3 * MACHINE_REQUESTS_MAX, "stamp", value, "command", "key", 0, "value", value));
}

static json_t *
batch(int value)
{
	return json_pack("[o]", request(value));
}

static json_int_t
digest(json_t *value)
{
	json_auto_t *stolen = value;

	return fingerprint(stolen);
}

static json_t *
pre_prepare(int signer, int view, int slot, json_t *requests)
{
	return by(signer, json_pack("{s:s, s:i, s:i, s:o}", "type", "pbft_pre_prepare", "view", view, "slot", slot,
			      "batch", requests));
}

static json_t *
vote(int signer, const char *type, int view, int slot, json_t *value)
{
	return by(signer,
	    json_pack("{s:s, s:i, s:i, s:I}", "type", type, "view", view, "slot", slot, "digest", digest(value)));
}

/* The votes of n0, n1 and n3, as far as `keys` has digits: these name the nodes that have signed them. */
static json_t *
certificate(const char *keys, const char *type, int view, int slot, json_t *value)
{
	json_t *votes = json_object(), *shown = strcmp(type, "pbft_checkpoint") != 0 ? json_incref(value) : NULL;

	for (int i = 0; keys[i] != '\0'; i++) {
		json_auto_t *one = vote(keys[i] - '0', type, view, slot, json_incref(value));

		json_object_set(votes, w.ids[i + i / 2], json_object_get(one, "signature"));
	}
	return json_pack("{s:i, s:i, s:I, s:o, s:o*}", "view", view, "slot", slot, "digest", digest(value), "votes",
	    votes, "batch", shown);
}

static json_t *
change(int signer, int view, json_t *prepared)
{
	return by(signer, json_pack("{s:s, s:i, s:n, s:[o*]}", "type", "pbft_view_change", "view", view, "checkpoint",
			      "prepared", prepared));
}

/* View 5, with the view changes of n0 and n1, and a third one. In view 1, batch 1 has prepared in slot 2 at n0. */
static json_t *
new_view(int signer, json_t *third)
{
	return by(
	    signer, json_pack("{s:s, s:i, s:[o, o, o*]}", "type", "pbft_new_view", "view", 5, "changes",
			change(0, 5, certificate("013", "pbft_prepare", 1, 2, batch(1))), change(1, 5, NULL), third));
}

static json_t *
missed(json_t *checkpoint, json_t *state, json_t *committed)
{
	return by(0, json_pack("{s:s, s:o*, s:o*, s:[o*]}", "type", "pbft_missed", "checkpoint", checkpoint, "state",
			 state, "committed", committed));
}

static json_t *
snapshot(int value)
{
	return json_pack("{s:{s:i}, s:[]}", "machine", "0", value, "lanes");
}

/* ---- tests --------------------------------------------------------------- */

static void
prepares_one_batch_of_the_primary(void **state)
{
	json_t *deep = json_array();

	(void)state;
	for (int i = 0; i < NODE_DEPTH_MAX; i++)
		deep = json_pack("[o]", deep);
	tell(pre_prepare(1, 0, 1, batch(1)));
	tell(pre_prepare(0, 4, 1, batch(1)));
	tell(pre_prepare(0, 0, 1 + PBFT_WINDOW, batch(1)));
	tell(with(pre_prepare(1, 0, 1, batch(1)), "signer", json_string("n0")));
	tell(pre_prepare(0, 0, 1, json_pack("[o]", by(0, request(1)))));
	tell(pre_prepare(0, 0, 1, json_pack("[o]", by(3, with(request(1), "more", deep)))));
	tell(pre_prepare(0, 0, 1,
	    json_pack("[o]", by(3, with(request(1), "more", json_sprintf("%*s", (int)PBFT_BATCH_BYTES, ""))))));
	assert_null(pbft_slot(p, 1)->batch);
	tell(pre_prepare(0, 0, 1, batch(1)));
	restart();
	tell(pre_prepare(0, 0, 1, batch(2)));
	assert_int_equal(pbft_slot(p, 1)->digest, digest(batch(1)));
}

static void
counts_equal_votes_of_different_nodes(void **state)
{
	(void)state;
	tell(pre_prepare(0, 0, 1, batch(1)));
	tell(vote(0, "pbft_prepare", 0, 1, batch(1)));
	tell(vote(0, "pbft_prepare", 0, 1, batch(1)));
	tell(vote(1, "pbft_prepare", 0, 1, batch(2)));
	tell(vote(1, "pbft_prepare", 1, 1, batch(1)));
	tell(by(3, with(vote(3, "pbft_prepare", 0, 1, batch(1)), "more", json_true())));
	assert_null(pbft_slot(p, 1)->prepared.json);
	tell(vote(3, "pbft_prepare", 0, 1, batch(1)));
	restart();
	assert_true(pbft_certificate_is_valid(p, &pbft_slot(p, 1)->prepared));
	tell(vote(0, "pbft_commit", 0, 1, batch(1)));
	assert_int_equal(p->executed, 0);
	tell(vote(1, "pbft_commit", 0, 1, batch(1)));
	assert_int_equal(p->executed, 1);
}

static void
follows_two_and_votes_no_more(void **state)
{
	(void)state;
	tell(pre_prepare(0, 0, 1, batch(1)));
	tell(change(0, 1000, NULL));
	assert_int_equal(p->wanted, 0);
	tell(change(1, 1, NULL));
	restart();
	assert_int_equal(p->wanted, 1);
	tell(vote(0, "pbft_prepare", 0, 1, batch(1)));
	tell(vote(1, "pbft_prepare", 0, 1, batch(1)));
	tell(pre_prepare(0, 0, 2, batch(2)));
	assert_int_equal(pbft_own_vote(p, VOTE_COMMIT, 1)->digest, 0);
	assert_int_equal(pbft_own_vote(p, VOTE_PREPARE, 2)->digest, 0);
	world_run(&w, 5 * LEADER_TIMEOUT_MAX_MS);
	assert_int_equal(p->wanted, 1);
}

static void
checks_a_new_view(void **state)
{
	(void)state;
	tell(new_view(0, change(3, 5, NULL)));
	tell(new_view(1, NULL));
	tell(new_view(1, change(1, 5, NULL)));
	tell(new_view(1, change(3, 4, NULL)));
	tell(new_view(1, with(change(1, 5, NULL), "signer", json_string("n3"))));
	tell(new_view(1, change(3, 5, certificate("01", "pbft_prepare", 3, 2, batch(2)))));
	tell(new_view(1, change(3, 5, certificate("333", "pbft_prepare", 3, 2, batch(2)))));
	tell(new_view(1, change(3, 5, certificate("013", "pbft_prepare", 3, PBFT_WINDOW + 1, batch(2)))));
	tell(new_view(1, change(3, 5, with(certificate("013", "pbft_prepare", 3, 2, batch(2)), "batch", batch(3)))));
	tell(new_view(1,
	    by(3, with(change(3, 5, NULL), "checkpoint", certificate("333", "pbft_checkpoint", 0, 8, snapshot(1))))));
	assert_int_equal(p->view, 0);
	tell(new_view(1, change(3, 5, certificate("013", "pbft_prepare", 3, 2, batch(2)))));
	restart();
	assert_int_equal(p->view, 5);
	assert_int_equal(pbft_slot(p, 1)->digest, digest(json_array()));
	assert_int_equal(pbft_slot(p, 2)->digest, digest(batch(2)));
}

static void
catches_up_on_proof_only(void **state)
{
	json_t *checkpoint = certificate("013", "pbft_checkpoint", 0, 80, snapshot(1));

	(void)state;
	tell(new_view(1, by(3, with(change(3, 5, NULL), "checkpoint", json_incref(checkpoint)))));
	tell(pre_prepare(1, 5, 1, batch(1)));
	assert_null(pbft_slot(p, 1)->batch);
	tell(missed(NULL, NULL, certificate("013", "pbft_prepare", 0, 1, batch(1))));
	tell(missed(certificate("000", "pbft_checkpoint", 0, 80, snapshot(2)), snapshot(2), NULL));
	tell(missed(json_incref(checkpoint), snapshot(2), NULL));
	assert_int_equal(p->executed, 0);
	tell(missed(checkpoint, snapshot(1), certificate("013", "pbft_commit", 0, 81, batch(1))));
	restart();
	assert_int_equal(p->executed, 81);
}

static void
leaves_a_primary_that_starves_a_request(void **state)
{
	(void)state;
	for (int i = 1; i <= PBFT_PENDING_MAX + 1; i++)
		tell(request(i));
	assert_int_equal(p->pending.count, PBFT_PENDING_MAX);
	for (int slot = 1; slot <= 6; slot++) {
		world_run(&w, LEADER_TIMEOUT_FIRST_MS / 4);
		tell(missed(NULL, NULL, certificate("013", "pbft_commit", 0, slot, json_array())));
	}
	assert_int_equal(p->executed, 6);
	assert_int_equal(p->wanted, 1);
}

/* No lie of eddy's carries an honest node's signature that this node has not made. */
static void
eddy_signs_for_the_liar_only(void **state)
{
	json_auto_t *truth = pre_prepare(0, 0, 1, batch(1)), *honest = request(1);
	char *text = json_dumps(truth, 0);
	const struct envelope envelope = {.src = "n0", .dest = "n2", .body = text, .length = strlen(text)};
	struct liar *liar = liar_new(1);
	int kinds[LIE_FORGE + 1] = {0}, signed_again = 0, spoilt = 0;

	(void)state;
	for (int i = 0; i < 500; i++) {
		struct buffer body = {0};
		json_auto_t *lie = NULL;
		json_t *inner;

		kinds[liar_lie(liar, i * LIAR_STORY_NS, 1000, &envelope, &body)]++;
		lie = json_loads(buffer_string(&body), 0, NULL);
		inner = json_array_get(json_object_get(lie, "batch"), 0);
		assert_false(json_equal(lie, truth));
		assert_true(node_verify(p->node, lie) <= 0);
		assert_int_equal(node_verify(p->node, inner), json_equal(inner, honest) ? 3 : -1);
		signed_again += node_verify(p->node, lie) == 0;
		spoilt += inner != NULL && !json_equal(inner, honest);
		buffer_free(&body);
	}
	assert_true(kinds[LIE_WITHHOLD] > 0 && kinds[LIE_ALTER] > 0 && kinds[LIE_FORGE] > 0);
	assert_true(signed_again > 100 && spoilt > 50);
	liar_free(liar);
	free(text);
}

/* Returns the bodies that the liar n0 sends to n2 in this story, beside or in place of a true one (stolen). */
static json_t *
lies_about(struct liar *liar, int story, json_t *truth)
{
	char *text = json_dumps(truth, 0);
	const struct envelope envelope = {.src = "n0", .dest = "n2", .body = text, .length = strlen(text)};
	struct buffer bodies = {0};
	json_t *lies = json_array();

	liar_lie(liar, story * LIAR_TWIN_STORIES * LIAR_STORY_NS, 1000, &envelope, &bodies);
	for (size_t at = 0, length; at < bodies.length; at += length + 1) {
		length = strcspn(buffer_string(&bodies) + at, "\n");
		json_array_append_new(lies, json_loadb(bodies.bytes + at, length, 0, NULL));
	}
	buffer_free(&bodies);
	json_decref(truth);
	free(text);
	return lies;
}

static json_t *
vote_of_liar(const char *type, json_t *for_batch)
{
	return by(0, json_pack("{s:s, s:i, s:i, s:I}", "type", type, "view", 0, "slot", 1, "digest",
			 (json_int_t)digest(for_batch)));
}

/* The prepare leaves before the batch that it is for, so the twin must correct it. */
static void
a_twin_votes_for_what_it_proposes(void **state)
{
	struct liar *liar = liar_new(1);
	int empty = 0, forged = 0;

	(void)state;
	liar_set_tactic(liar, LIAR_TWIN);
	for (int story = 0; story < 30; story++) {
		json_auto_t *before = lies_about(liar, story, vote_of_liar("pbft_prepare", batch(1)));
		json_auto_t *proposal = lies_about(liar, story, pre_prepare(0, 0, 1, batch(1)));
		json_auto_t *after = lies_about(liar, story, vote_of_liar("pbft_commit", batch(1)));
		json_t *other = json_object_get(json_array_get(proposal, 0), "batch");
		json_auto_t *coherent = NULL;

		if (other == NULL)
			continue;
		coherent = json_pack("[o, o, o]", pre_prepare(0, 0, 1, json_incref(other)),
		    vote_of_liar("pbft_prepare", json_incref(other)), vote_of_liar("pbft_commit", json_incref(other)));
		assert_int_equal(json_array_size(before), 0);
		json_array_extend(proposal, after);
		assert_true(json_equal(proposal, coherent));
		empty += json_array_size(other) == 0;
		forged += json_array_size(other) == 1;
	}
	assert_true(empty > 0 && forged > 0);
	liar_free(liar);
}

static void
hear(struct liar *liar, json_t *body)
{
	char *text = json_dumps(body, 0);

	liar_hear(liar, &(struct envelope){.src = "n3", .dest = "n0", .body = text, .length = strlen(text)});
	free(text);
}

static void
a_liar_replays_its_own_and_what_others_signed(void **state)
{
	json_auto_t *own = pre_prepare(0, 0, 1, batch(1)), *honest = request(1);
	json_auto_t *not_signed = json_pack("{s:s}", "type", "hello");
	struct liar *liar = liar_new(1);
	int own_count = 0, honest_count = 0;

	(void)state;
	liar_set_tactic(liar, LIAR_REPLAY);
	hear(liar, honest);
	hear(liar, not_signed);
	json_decref(lies_about(liar, 0, json_incref(own)));
	for (int story = 1; story < 30; story++) {
		json_auto_t *lies = lies_about(liar, story, vote_of_liar("pbft_commit", batch(1)));
		json_t *lie = json_array_get(lies, 0);

		own_count += json_equal(lie, own);
		honest_count += json_equal(lie, honest);
		assert_true(lie == NULL || json_equal(lie, own) || json_equal(lie, honest));
	}
	assert_true(own_count > 0 && honest_count > 0);
	liar_free(liar);
}

static void
a_liar_may_alter_only_rare_messages(void **state)
{
	json_auto_t *rare = pre_prepare(0, 0, 1, batch(1)), *lies = NULL;
	struct liar *liar = liar_new(1);
	int altered = 0;

	(void)state;
	liar_set_tactic(liar, LIAR_RARE);
	json_decref(lies_about(liar, 0, vote_of_liar("pbft_commit", batch(1)))); /* any type is rare at first */
	for (int story = 1; story < 30; story++) {
		json_auto_t *common = lies_about(liar, story, vote_of_liar("pbft_commit", batch(1)));

		assert_int_equal(json_array_size(common), 0);
	}
	lies = lies_about(liar, 30, json_incref(rare));
	for (size_t i = 0; i < json_array_size(lies); i++)
		altered += !json_equal(json_array_get(lies, i), rare);
	assert_in_range(altered, 2, LIAR_VARIANTS);
	assert_int_equal(altered, json_array_size(lies));
	liar_free(liar);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

/* A view needs three latencies to execute a request. No fixed time-out of a few seconds would ever let it. */
static void
time_outs_double_until_a_view_works(void **state)
{
	(void)state;
	w.loss = 0;
	w.latency_min_ms = w.latency_max_ms = 10000;
	world_ask(&w, 2, json_pack("{s:s, s:i, s:i}", "type", "write", "key", 1, "value", 1));
	world_run(&w, 600000);
	assert_true(p->executed > 0);
	assert_in_range(p->wanted, 1, 8);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup_teardown(time_outs_double_until_a_view_works, begin, end),
	    TEST(prepares_one_batch_of_the_primary),
	    TEST(counts_equal_votes_of_different_nodes),
	    TEST(follows_two_and_votes_no_more),
	    TEST(checks_a_new_view),
	    TEST(catches_up_on_proof_only),
	    TEST(leaves_a_primary_that_starves_a_request),
	    TEST(eddy_signs_for_the_liar_only),
	    TEST(a_twin_votes_for_what_it_proposes),
	    TEST(a_liar_replays_its_own_and_what_others_signed),
	    TEST(a_liar_may_alter_only_rare_messages),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
