/* Requests that are answered later, and the deadlines of clients. */
#include "fake_host.h"

#include <stdlib.h>

#define READ 10000 /* the time at which requests are read */

struct state {
	struct request *kept[8];
	int count;
};

static void
defer(struct node *node, const struct message *message)
{
	struct state *state = node_state(node);

	state->kept[state->count++] = node_defer(node, message);
}

static void
ignore(struct node *node, const struct message *message)
{
	(void)node;
	(void)message;
}

/* Defers a request, with the deadline that the message asks for. */
static void
hurry(struct node *node, const struct message *message)
{
	struct state *state = node_state(node);
	int64_t ms = json_integer_value(json_object_get(message->body, "ms"));

	defer(node, message);
	request_deadline(state->kept[state->count - 1], ms, ERROR_TXN_CONFLICT);
}

static void
defer_and_reply(struct node *node, const struct message *message)
{
	defer(node, message);
	node_reply_type(node, message, "hasty");
}

static void
reply_and_defer(struct node *node, const struct message *message)
{
	node_reply_type(node, message, "hasty");
	defer(node, message);
}

static void
answer(struct node *node, const struct message *message)
{
	node_reply_type(node, message, "answer_ok");
}

static void
bare(struct node *node, const struct message *message)
{
	(void)node;
	assert_int_equal(json_object_size(message->body), 1);
}

static const struct route routes[] = {{"bare", bare}, {"defer", defer}, {"ignore", ignore}, {"hurry", hurry},
    {"answer", answer}, {"defer_and_reply", defer_and_reply}, {"reply_and_defer", reply_and_defer}, {NULL, NULL}};
static const struct program program = {.name = "late", .state_size = sizeof(struct state), .routes = routes};

#define TIMED_OUT(id) "{'type':'error','code':0,'text':'no answer within 4000 ms','in_reply_to':" #id "}"
#define FORGOTTEN_AFTER(ms, id) \
	"{'type':'error','code':0,'text':'no answer within " ms " ms: its handler did not reply','in_reply_to':" #id "}"
#define FORGOTTEN(id) FORGOTTEN_AFTER("4000", id)

static void
begin(struct fake *fake)
{
	fake_init(fake, &program);
	node_turn(fake->node, READ);
}

static struct request *
kept(struct fake *fake, int i)
{
	return ((struct state *)node_state(fake->node))->kept[i];
}

/* ---- in time ---------------------------------------------------------------- */

static void
answers_later(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_from(&fake, "n1", "{'type':'defer','msg_id':1}");
	fake_from(&fake, "c2", "{'type':'defer','msg_id':8}");
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + 3999);
	request_reply(kept(&fake, 1), json_pack("{s:s, s:i}", "type", "ok", "x", 1));
	fake_expect_to(&fake, "n1", "{'type':'ok','x':1,'in_reply_to':1}");
	request_error(kept(&fake, 2), ERROR_ABORT, "no %s", "luck");
	fake_expect_to(&fake, "c2", "{'type':'error','code':14,'text':'no luck','in_reply_to':8}");
	assert_false(request_closed(kept(&fake, 0)));
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_to(&fake, "c1", "{'type':'ok','in_reply_to':1}");
	fake_until(&fake, READ + 60000);
	fake_expect_nothing(&fake);
	assert_int_equal(fake.node->request_count, 0);
	fake_close(&fake);
}

static void
answers_nothing_without_msg_id(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'defer'}");
	fake_from(&fake, "c1", "{'type':'hurry','ms':1}");
	fake_from(&fake, "c1", "{'type':'ignore'}");
	assert_int_equal(node_due(fake.node), INT64_MAX);
	fake_until(&fake, READ + 5000);
	assert_false(request_closed(kept(&fake, 0)));
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

static void
takes_one_answer_from_a_handler(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'defer_and_reply','msg_id':1}");
	fake_expect_nothing(&fake);
	assert_true(fake_logged(&fake, "dropped a second answer"));
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_to(&fake, "c1", "{'type':'ok','in_reply_to':1}");
	fake_from(&fake, "c1", "{'type':'reply_and_defer','msg_id':2}");
	fake_expect_to(&fake, "c1", "{'type':'hasty','in_reply_to':2}");
	assert_true(request_closed(kept(&fake, 1)));
	request_reply_type(kept(&fake, 1), "ok");
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

/* ---- deadlines -------------------------------------------------------------- */

static void
a_client_gets_an_error_at_its_deadline(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_until(&fake, READ + NODE_DEADLINE_MS - 1);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + NODE_DEADLINE_MS);
	fake_expect_to(&fake, "c1", TIMED_OUT(1));
	assert_true(request_closed(kept(&fake, 0)));
	request_reply_type(kept(&fake, 0), "ok"); /* too late: it is not sent */
	fake_expect_nothing(&fake);
	assert_true(fake_logged(&fake, "dropped a late reply to c1's 1"));
	assert_int_equal(fake.node->request_count, 0);
	fake_close(&fake);
}

static void
a_forgotten_request_gets_an_error_too(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'ignore','msg_id':1}");
	fake_from(&fake, "n1", "{'type':'ignore','msg_id':2}");
	assert_int_equal(fake.node->request_count, 1);
	fake_until(&fake, READ + NODE_DEADLINE_MS - 1);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + NODE_DEADLINE_MS);
	fake_expect_to(&fake, "c1", FORGOTTEN(1));
	assert_int_equal(fake.node->request_count, 0);
	fake_until(&fake, READ + 60000);
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

static void
a_peer_has_no_deadline(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "n1", "{'type':'defer','msg_id':1}");
	assert_int_equal(node_due(fake.node), INT64_MAX);
	fake_until(&fake, READ + 60000);
	assert_false(request_closed(kept(&fake, 0)));
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_to(&fake, "n1", "{'type':'ok','in_reply_to':1}");
	fake_close(&fake);
}

static void
a_node_may_set_a_shorter_deadline(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'hurry','msg_id':1,'ms':300}");
	fake_from(&fake, "n1", "{'type':'hurry','msg_id':2,'ms':9000}");
	fake_from(&fake, "c3", "{'type':'hurry','msg_id':3,'ms':9000}");
	fake_from(&fake, "c4", "{'type':'hurry','msg_id':4,'ms':-5}");
	fake_expect_nothing(&fake);
	fake_until(&fake, READ);
	fake_expect_to(&fake, "c4", "{'type':'error','code':30,'text':'no answer within 0 ms','in_reply_to':4}");
	fake_until(&fake, READ + 299);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + 300);
	fake_expect_to(&fake, "c1", "{'type':'error','code':30,'text':'no answer within 300 ms','in_reply_to':1}");
	fake_until(&fake, READ + NODE_DEADLINE_MS); /* not later than the deadline of every client's request */
	fake_expect_to(&fake, "c3", "{'type':'error','code':30,'text':'no answer within 4000 ms','in_reply_to':3}");
	fake_until(&fake, READ + 8999);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + 9000);
	fake_expect_to(&fake, "n1", "{'type':'error','code':30,'text':'no answer within 9000 ms','in_reply_to':2}");
	request_deadline(kept(&fake, 0), 100, ERROR_ABORT); /* it has passed already */
	fake_until(&fake, READ + 20000);
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

/* Even if a turn is as late as it may be without counting as a stall, the error is sent early enough. */
static void
a_late_turn_still_answers(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'ignore','msg_id':1}");
	fake_until(&fake, READ + NODE_DEADLINE_MS - 1);
	node_turn(fake.node, READ + NODE_DEADLINE_MS - 1 + NODE_STALL_MS);
	fake_expect_to(&fake, "c1", FORGOTTEN(1));
	assert_true(node_now_ms(fake.node) < READ + NODE_SILENCE_MS);
	fake_close(&fake);
}

/* ---- what waited before it was read ------------------------------------------- */

/* A client's message comes at READ, and then nothing until a peer's message comes `ms` later. */
static void
silence(struct fake *fake, int64_t ms)
{
	begin(fake);
	fake_from(fake, "c1", "{'type':'ignore'}");
	node_turn(fake->node, READ + ms);
	fake_from(fake, "n1", "{'type':'ignore'}");
}

/* Expects that a request which comes now, and which the node ignores, gets its error after so many ms. */
static void
expect_deadline(struct fake *fake, int64_t ms)
{
	const int64_t now = node_now_ms(fake->node);
	char error[200];

	fake_from(fake, "c9", "{'type':'ignore','msg_id':9}");
	fake_until(fake, now + ms - 1);
	fake_expect_nothing(fake);
	fake_until(fake, now + ms);
	snprintf(error, sizeof(error), FORGOTTEN_AFTER("%d", 9), (int)ms);
	fake_expect_to(fake, "c9", error);
}

static void
the_deadline_counts_from_the_earliest_sending(void **unused)
{
	struct fake fake;

	(void)unused;
	silence(&fake, 700);
	fake_from(&fake, "c2", "{'type':'hurry','msg_id':2,'ms':300}");
	fake_from(&fake, "c3", "{'type':'hurry','msg_id':3,'ms':3900}");
	fake_until(&fake, READ + 1000);
	fake_expect_to(&fake, "c2", "{'type':'error','code':30,'text':'no answer within 300 ms','in_reply_to':2}");
	fake_until(&fake, READ + NODE_LATEST_MS - 1);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + NODE_LATEST_MS);
	fake_expect_to(&fake, "c3", "{'type':'error','code':30,'text':'no answer within 3550 ms','in_reply_to':3}");
	fake_close(&fake);
}

/* After a short silence, the deadline still counts from the time of reading. */
static void
a_short_wait_changes_nothing(void **unused)
{
	struct fake fake;

	(void)unused;
	silence(&fake, 250);
	fake_from(&fake, "c1", "{'type':'ignore','msg_id':1}");
	fake_until(&fake, READ + 250 + NODE_DEADLINE_MS - 1);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + 250 + NODE_DEADLINE_MS);
	fake_expect_to(&fake, "c1", FORGOTTEN(1));
	fake_close(&fake);
}

/* However long the network was quiet, a request is served, and has most of its time. */
static void
a_silence_drops_nothing(void **unused)
{
	(void)unused;
	for (int64_t ms = 1000; ms < 100000; ms *= 2) {
		struct fake fake;

		silence(&fake, ms);
		fake_from(&fake, "c1", "{'type':'answer','msg_id':1}");
		fake_expect_to(&fake, "c1", "{'type':'answer_ok','in_reply_to':1}");
		expect_deadline(&fake, 3250);
		fake_close(&fake);
	}
}

/* A program that sets a deadline would rather give up early than answer a client that is gone. */
static void
a_programs_deadline_allows_for_a_longer_wait(void **unused)
{
	struct fake fake;

	(void)unused;
	silence(&fake, 60000);
	fake_from(&fake, "c1", "{'type':'hurry','msg_id':1,'ms':3000}");
	fake_until(&fake, READ + 60000 + 1249);
	fake_expect_nothing(&fake);
	fake_until(&fake, READ + 60000 + 1250);
	fake_expect_to(&fake, "c1", "{'type':'error','code':30,'text':'no answer within 1250 ms','in_reply_to':1}");
	fake_close(&fake);
}

/* Only requests that come right after a message of a peer or service may have waited. */
static void
a_request_without_a_peers_message_did_not_wait(void **unused)
{
	struct fake fake;

	(void)unused;
	silence(&fake, 60000);
	node_turn(fake.node, READ + 60021);
	expect_deadline(&fake, NODE_DEADLINE_MS);
	node_turn(fake.node, READ + 120000);
	fake_from(&fake, "c1", "{'type':'ignore'}");
	expect_deadline(&fake, NODE_DEADLINE_MS);
	fake_close(&fake);
}

/* Maelstrom writes a long queue line by line. All its lines may have waited. */
static void
all_lines_of_a_burst_have_waited(void **unused)
{
	struct fake fake;

	(void)unused;
	silence(&fake, 5000);
	for (int ms = 0; ms <= 20; ms += 2) {
		node_turn(fake.node, READ + 5000 + ms);
		fake_from(&fake, "n1", "{'type':'ignore'}");
	}
	expect_deadline(&fake, 3230);
	fake_close(&fake);
}

static void
replied(struct node *node, const struct message *reply, void *arg)
{
	(void)arg;
	ignore(node, reply);
}

/* After a minute without input comes a reply that has taken some time, and behind it a request. */
static void
a_round_trip_tells_how_slow_the_network_is(void **unused)
{
	static const struct {
		int64_t round_trip_ms, deadline_ms;
	} cases[] = {{30, NODE_DEADLINE_MS}, {2000, 2250}, {3000, 1250}, {50000, 1250}};

	(void)unused;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct fake fake;

		begin(&fake);
		fake.node->next_msg_id = 7;
		node_turn(fake.node, READ + 60000 - cases[i].round_trip_ms);
		node_rpc(fake.node, "lin-kv", type_body("read"), 60000, replied, NULL, NULL);
		fake_expect_to(&fake, "lin-kv", "{'type':'read','msg_id':7}");
		node_turn(fake.node, READ + 60000);
		fake_from(&fake, "lin-kv", "{'type':'read_ok','in_reply_to':7}");
		expect_deadline(&fake, cases[i].deadline_ms);
		fake_close(&fake);
	}
}

/* ---- stalls ----------------------------------------------------------------- */

static void
a_short_stall_drops_nothing(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_from(&fake, "c2", "{'type':'ignore','msg_id':2}");
	node_turn(fake.node, READ + NODE_DEADLINE_MS - NODE_STALL_MS);
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_to(&fake, "c1", "{'type':'ok','in_reply_to':1}");
	node_turn(fake.node, READ + NODE_SILENCE_MS - 1);
	fake_expect_to(&fake, "c2", FORGOTTEN(2));
	assert_false(fake_logged(&fake, "stood still"));
	fake_close(&fake);
}

static void
a_stall_drops_old_requests(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_from(&fake, "c2", "{'type':'ignore','msg_id':2}");
	fake_from(&fake, "n1", "{'type':'defer','msg_id':3}");
	fake_until(&fake, READ + 1000);
	fake_from(&fake, "c3", "{'type':'ignore','msg_id':4}");
	node_turn(fake.node, READ + NODE_SILENCE_MS);
	assert_true(request_closed(kept(&fake, 0)));
	assert_false(request_closed(kept(&fake, 1)));
	assert_true(fake_logged(&fake, "stood still for 3500 ms: dropped 2 clients' requests"));
	request_reply_type(kept(&fake, 0), "ok");
	request_reply_type(kept(&fake, 1), "ok");
	fake_expect_to(&fake, "n1", "{'type':'ok','in_reply_to':3}");
	fake_until(&fake, READ + 20000);
	fake_expect_to(&fake, "c3", FORGOTTEN(4));
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

/* The request came behind a peer's message, after a silence. So it may have been 3 s old when it was read. */
static void
a_stall_counts_the_wait_before_reading(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_until(&fake, READ + 5000);
	fake_from(&fake, "n1", "{'type':'ignore'}");
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	node_turn(fake.node, READ + 5700);
	assert_false(request_closed(kept(&fake, 0)));
	node_turn(fake.node, READ + 2000 + NODE_SILENCE_MS);
	assert_true(request_closed(kept(&fake, 0)));
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

static void
sends_nothing_after_a_long_stall(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'ignore','msg_id':1}");
	node_turn(fake.node, READ + 5000);
	fake_expect_nothing(&fake);
	assert_int_equal(node_due(fake.node), INT64_MAX);
	fake_close(&fake);
}

/* While clients wait there must be turns all the time: otherwise each pause would look like a stall. */
static void
asks_for_turns_while_clients_wait(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	assert_int_equal(node_due(fake.node), INT64_MAX);
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	assert_in_range(node_due(fake.node), READ, READ + NODE_STALL_MS / 2);
	node_turn(fake.node, READ + 200);
	assert_in_range(node_due(fake.node), READ + 200, READ + 200 + NODE_STALL_MS / 2);
	request_reply_type(kept(&fake, 0), "ok");
	assert_int_equal(node_due(fake.node), INT64_MAX);
	node_turn(fake.node, READ + 10000);
	assert_false(fake_logged(&fake, "stood still"));
	fake_close(&fake);
}

/* The node stands still from READ on, and then gets a turn. */
static void
stall(struct fake *fake, int64_t ms)
{
	begin(fake);
	node_stood_still(fake->node, READ, READ + ms);
	node_turn(fake->node, READ + ms);
}

/* Does a request that comes at this time get its answer? */
static bool
is_answered_at(struct fake *fake, int64_t ms)
{
	node_turn(fake->node, ms);
	fake_from(fake, "c1", "{'type':'answer','msg_id':1}");
	return fake_next(fake) != NULL;
}

static void
drops_what_comes_right_after_a_long_stall(void **unused)
{
	struct fake fake;

	(void)unused;
	stall(&fake, 9000);
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_from(&fake, "c2", "{'type':'unheard of','msg_id':1}");
	fake_from(&fake, "c3", "{'type':'answer','msg_id':1,'x':123456789012345678901234567890}");
	assert_true(fake_logged(&fake, "dropped c3's 1: it may have waited for 9000 ms"));
	fake_from(&fake, "n1", "{'type':'answer','msg_id':1}");
	fake_expect_to(&fake, "n1", "{'type':'answer_ok','in_reply_to':1}");
	assert_false(is_answered_at(&fake, READ + 9000));
	assert_false(is_answered_at(&fake, READ + 9000 + NODE_RESUME_MS));
	assert_true(is_answered_at(&fake, READ + 9001 + NODE_RESUME_MS));
	assert_int_equal(fake.node->request_count, 0);
	fake_close(&fake);
}

/* A request that is read after its deadline can be answered only at once. If a handler defers it, it gets error 0. */
static void
answers_at_once_after_the_deadline(void **unused)
{
	struct fake fake;

	(void)unused;
	stall(&fake, NODE_SILENCE_MS - 1);
	assert_true(is_answered_at(&fake, READ + NODE_SILENCE_MS - 1));
	fake_from(&fake, "c1", "{'type':'defer','msg_id':2}");
	fake_expect_to(
	    &fake, "c1", "{'type':'error','code':0,'text':'it came too late to be answered in time','in_reply_to':2}");
	assert_true(request_closed(kept(&fake, 0)));
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

static void
a_short_stall_only_shortens_deadlines(void **unused)
{
	struct fake fake;

	(void)unused;
	stall(&fake, 4000);
	assert_true(is_answered_at(&fake, READ + 4000));
	fake_from(&fake, "c2", "{'type':'ignore','msg_id':2}");
	fake_until(&fake, READ + NODE_LATEST_MS);
	fake_expect_to(&fake, "c2", FORGOTTEN_AFTER("250", 2));
	fake_close(&fake);
}

static void
stalls_add_up_only_if_one_follows_at_once(void **unused)
{
	(void)unused;
	for (int gap = NODE_RESUME_MS; gap <= NODE_RESUME_MS + 1; gap++) {
		struct fake fake;

		stall(&fake, 3000);
		node_stood_still(fake.node, READ + 3000 + gap, READ + 6000);
		assert_int_equal(is_answered_at(&fake, READ + 6000), gap > NODE_RESUME_MS);
		fake_close(&fake);
	}
}

/* Maelstrom's writer may have fallen asleep on a peer's message during the stall. */
static void
a_silence_after_a_stall_may_have_begun_in_it(void **unused)
{
	struct fake fake;

	(void)unused;
	stall(&fake, 4000);
	fake_from(&fake, "n1", "{'type':'ignore'}");
	node_turn(fake.node, READ + 5000);
	fake_from(&fake, "n1", "{'type':'ignore'}");
	assert_false(is_answered_at(&fake, READ + 5000));
	node_turn(fake.node, READ + 6000);
	fake_from(&fake, "n1", "{'type':'ignore'}");
	assert_true(is_answered_at(&fake, READ + 6000));
	fake_close(&fake);
}

static void
a_long_silence_after_a_stall_drops_nothing(void **unused)
{
	struct fake fake;

	(void)unused;
	stall(&fake, 9000);
	fake_from(&fake, "n1", "{'type':'ignore'}");
	node_turn(fake.node, READ + 11000);
	fake_from(&fake, "n1", "{'type':'ignore'}");
	assert_true(is_answered_at(&fake, READ + 11000));
	fake_close(&fake);
}

static void
a_stall_before_init_counts_too(void **unused)
{
	struct fake fake;

	(void)unused;
	fake_open(&fake, &program);
	node_stood_still(fake.node, 1000, READ);
	assert_false(is_answered_at(&fake, READ));
	fake_from(&fake, "c0", "{'type':'init','msg_id':1,'node_id':'n0','node_ids':['n0']}");
	fake_expect_to(&fake, "c0", "{'type':'init_ok','in_reply_to':1}");
	assert_false(is_answered_at(&fake, READ));
	fake_close(&fake);
}

static void
withdraws_replies_that_have_become_late(void **unused)
{
	struct fake fake;
	size_t written;

	(void)unused;
	begin(&fake);
	fake_from(&fake, "c1", "{'type':'answer','msg_id':1}");
	written = node_output(fake.node)->length;
	fake_from(&fake, "c2", "{'type':'answer','msg_id':2}");
	fake_from(&fake, "n1", "{'type':'answer','msg_id':3}");
	fake_from(&fake, "c4", "{'type':'defer','msg_id':4}");
	request_reply_type(kept(&fake, 0), "ok");
	fake_from(&fake, "c5", "{'type':'init','msg_id':5}");
	node_withdraw_replies(fake.node, READ + NODE_SILENCE_MS - 1, written);
	assert_false(fake_logged(&fake, "before it could write"));
	node_withdraw_replies(fake.node, READ + NODE_SILENCE_MS, written);
	fake_expect_to(&fake, "c1", "{'type':'answer_ok','in_reply_to':1}");
	fake_expect_to(&fake, "n1", "{'type':'answer_ok','in_reply_to':3}");
	fake_expect_to(&fake, "c5", "{'type':'init_ok','in_reply_to':5}");
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

/* A reply that was written long ago does not count against the next one. */
static void
withdraws_no_young_reply(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	assert_true(is_answered_at(&fake, READ));
	node_turn(fake.node, READ + 60000);
	fake_from(&fake, "c2", "{'type':'answer','msg_id':2}");
	node_withdraw_replies(fake.node, READ + 61000, 0);
	fake_expect_to(&fake, "c2", "{'type':'answer_ok','in_reply_to':2}");
	fake_close(&fake);
}

static void
drops_what_was_sent_before_init(void **unused)
{
	struct fake fake;

	(void)unused;
	fake_open(&fake, &program);
	fake_say(&fake, "{\"id\":50,\"src\":\"c9\",\"dest\":\"n0\",\"body\":"
			"{\"type\":\"init\",\"msg_id\":1,\"node_id\":\"n0\",\"node_ids\":[\"n0\",\"n1\"]}}");
	fake_expect_to(&fake, "c9", "{'type':'init_ok','in_reply_to':1}");
	fake_say(&fake, "{\"id\":51,\"src\":\"c1\",\"dest\":\"n0\",\"body\":{\"type\":\"answer\",\"msg_id\":1}}");
	fake_say(&fake, "{\"id\":49,\"src\":\"c2\",\"dest\":\"n0\",\"body\":{\"type\":\"answer\",\"msg_id\":2}}");
	fake_say(&fake, "{\"id\":48,\"src\":\"n1\",\"dest\":\"n0\",\"body\":{\"type\":\"answer\",\"msg_id\":3}}");
	fake_expect_to(&fake, "c1", "{'type':'answer_ok','in_reply_to':1}");
	fake_expect_to(&fake, "n1", "{'type':'answer_ok','in_reply_to':3}");
	assert_true(is_answered_at(&fake, 1000)); /* it has no id */
	assert_true(fake_logged(&fake, "dropped c2's 2: it was sent before this node started"));
	fake_close(&fake);
}

/* ---- limit and end ----------------------------------------------------------- */

static void
limits_deferred_requests(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	assert_int_equal(fake.node->limits.requests, NODE_REQUESTS_MAX);
	fake.node->limits.requests = 1;
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_expect_nothing(&fake);
	fake_from(&fake, "c2", "{'type':'defer','msg_id':2}");
	fake_expect_to(&fake, "c2", "{'type':'error','code':0,'text':'1 requests are waiting','in_reply_to':2}");
	assert_true(request_closed(kept(&fake, 1)));
	fake_from(&fake, "c3", "{'type':'ignore','msg_id':3}");
	fake_expect_to(&fake, "c3", "{'type':'error','code':0,'text':'1 requests are waiting','in_reply_to':3}");
	request_reply_type(kept(&fake, 1), "ok");
	fake_expect_nothing(&fake);
	request_reply_type(kept(&fake, 0), "ok");
	fake_expect_to(&fake, "c1", "{'type':'ok','in_reply_to':1}");
	fake_from(&fake, "c4", "{'type':'defer','msg_id':4}");
	fake_expect_nothing(&fake);
	fake_close(&fake);
}

static void
frees_what_is_left_at_the_end(void **unused)
{
	struct fake fake;

	(void)unused;
	begin(&fake);
	fake.node->limits.requests = 3;
	fake_from(&fake, "c1", "{'type':'defer','msg_id':1}");
	fake_from(&fake, "c2", "{'type':'ignore','msg_id':2}");
	fake_from(&fake, "n1", "{'type':'defer','msg_id':3}");
	fake_from(&fake, "n1", "{'type':'defer','msg_id':4}");
	fake_close(&fake);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(answers_later),
	    cmocka_unit_test(answers_nothing_without_msg_id),
	    cmocka_unit_test(takes_one_answer_from_a_handler),
	    cmocka_unit_test(a_client_gets_an_error_at_its_deadline),
	    cmocka_unit_test(a_forgotten_request_gets_an_error_too),
	    cmocka_unit_test(a_peer_has_no_deadline),
	    cmocka_unit_test(a_node_may_set_a_shorter_deadline),
	    cmocka_unit_test(a_late_turn_still_answers),
	    cmocka_unit_test(the_deadline_counts_from_the_earliest_sending),
	    cmocka_unit_test(a_short_wait_changes_nothing),
	    cmocka_unit_test(a_silence_drops_nothing),
	    cmocka_unit_test(a_programs_deadline_allows_for_a_longer_wait),
	    cmocka_unit_test(a_request_without_a_peers_message_did_not_wait),
	    cmocka_unit_test(all_lines_of_a_burst_have_waited),
	    cmocka_unit_test(a_round_trip_tells_how_slow_the_network_is),
	    cmocka_unit_test(a_short_stall_drops_nothing),
	    cmocka_unit_test(a_stall_drops_old_requests),
	    cmocka_unit_test(a_stall_counts_the_wait_before_reading),
	    cmocka_unit_test(sends_nothing_after_a_long_stall),
	    cmocka_unit_test(asks_for_turns_while_clients_wait),
	    cmocka_unit_test(drops_what_comes_right_after_a_long_stall),
	    cmocka_unit_test(answers_at_once_after_the_deadline),
	    cmocka_unit_test(a_short_stall_only_shortens_deadlines),
	    cmocka_unit_test(stalls_add_up_only_if_one_follows_at_once),
	    cmocka_unit_test(a_silence_after_a_stall_may_have_begun_in_it),
	    cmocka_unit_test(a_long_silence_after_a_stall_drops_nothing),
	    cmocka_unit_test(a_stall_before_init_counts_too),
	    cmocka_unit_test(withdraws_replies_that_have_become_late),
	    cmocka_unit_test(withdraws_no_young_reply),
	    cmocka_unit_test(drops_what_was_sent_before_init),
	    cmocka_unit_test(limits_deferred_requests),
	    cmocka_unit_test(frees_what_is_left_at_the_end),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
