/* The table of client sessions, with its real limits. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <limits.h>

#include "client_sessions.h"
#include "encode.h"
#include "fake_host.h"

enum outcome { PERFORMED, RECALLED, REFUSED };

static const struct program program = {.name = "none", .summary = "lends its limits"};
static struct fake fake;
static struct client_sessions *table;

static int
set_up(void **)
{
	fake_init(&fake, &program);
	table = client_sessions_new(fake.node);
	return 0;
}

static int
tear_down(void **)
{
	client_sessions_free(table);
	fake_close(&fake);
	return 0;
}

/* A request in session `number`, whose result would be that. Steals the result. */
static enum outcome
request_with(int number, int msg_id, json_t *stolen)
{
	json_auto_t *result = stolen;
	json_auto_t *tag = client_sessions_tag(&(struct message){.session = number, .msg_id = msg_id, .body = result});
	json_auto_t *recalled = client_sessions_recall(table, tag);

	if (recalled == NULL) {
		client_sessions_record(table, tag, result);
		return PERFORMED;
	}
	if (json_equal(recalled, result))
		return RECALLED;
	assert_true(json_is_integer(json_object_get(recalled, "code")));
	assert_int_equal(json_integer_value(json_object_get(recalled, "code")), ERROR_TIMEOUT);
	return REFUSED;
}

static enum outcome
request(int number, int msg_id)
{
	return request_with(number, msg_id, json_pack("{s:i, s:i}", "client", number, "msg_id", msg_id));
}

/* As many new clients as make all sessions expire. */
static void
crowd(int first)
{
	for (int number = first; number < first + CLIENT_SESSIONS_MAX; number++)
		assert_int_equal(request(number, 1), PERFORMED);
}

static size_t
snapshot_bytes(void)
{
	json_auto_t *snapshot = client_sessions_snapshot(table);

	return encode_length(snapshot);
}

static void
go_through_a_snapshot(void)
{
	json_auto_t *snapshot = client_sessions_snapshot(table);

	client_sessions_free(table);
	table = client_sessions_restore(fake.node, snapshot);
	assert_non_null(table);
}

static void
a_copy_gets_the_result_and_a_stale_request_none(void **)
{
	assert_int_equal(request(1, 5), PERFORMED);
	assert_int_equal(request(2, 5), PERFORMED);
	assert_int_equal(request(1, 5), RECALLED);
	assert_int_equal(request(1, 7), PERFORMED);
	assert_int_equal(request(1, 5), REFUSED);
	assert_int_equal(request(1, 6), REFUSED);
	assert_int_equal(request(1, 7), RECALLED);
}

static void
errors_are_results_except_11(void **)
{
	assert_int_equal(request_with(1, 1, node_error_body(ERROR_TEMPORARILY_UNAVAILABLE, "later")), PERFORMED);
	assert_int_equal(request_with(1, 1, node_error_body(ERROR_PRECONDITION_FAILED, "no")), PERFORMED);
	assert_int_equal(request_with(1, 1, node_error_body(ERROR_PRECONDITION_FAILED, "no")), RECALLED);
}

static void
only_requests_with_a_session_have_tags(void **)
{
	assert_null(client_sessions_tag(&(struct message){.src = "c7", .msg_id = 3}));
	assert_null(client_sessions_tag(&(struct message){.src = "c7", .session = 1, .msg_id = -1}));
}

static void
another_request_with_a_known_msg_id_gets_a_definite_error(void **)
{
	json_auto_t *other = json_pack("{s:i}", "other", 1);
	json_auto_t *tag = client_sessions_tag(&(struct message){.session = 1, .msg_id = 5, .body = other});
	json_auto_t *reply = NULL;

	assert_int_equal(request(1, 5), PERFORMED);
	go_through_a_snapshot();
	reply = client_sessions_recall(table, tag);
	assert_int_equal(json_integer_value(json_object_get(reply, "code")), ERROR_MALFORMED_REQUEST);
	assert_int_equal(request(1, 5), RECALLED);
}

/* However many clients have come and gone, a new one is served, and no old request is performed again. */
static void
the_table_is_bounded_and_forgets_nothing_that_matters(void **)
{
	json_auto_t *snapshot = NULL;

	for (int first = 10000; first < 70000; first += 10000)
		crowd(first);
	snapshot = client_sessions_snapshot(table);
	assert_int_equal(json_array_size(json_object_get(snapshot, "clients")), CLIENT_SESSIONS_MAX);
	assert_int_equal(json_object_size(snapshot), 2); /* and the one number */
	go_through_a_snapshot();
	for (int first = 10000; first < 70000; first += 10000)
		for (int number = first; number < first + CLIENT_SESSIONS_MAX; number += 7)
			assert_int_not_equal(request(number, 1), PERFORMED);
}

/* Neither a session that opens late, nor one with a far too high identifier, locks out others. */
static void
only_the_lowest_sessions_expire(void **)
{
	assert_int_equal(request(INT_MAX, 1), PERFORMED);
	assert_int_equal(request(1, 1), PERFORMED);
	crowd(10000);
	go_through_a_snapshot();
	assert_int_equal(request(1, 2), REFUSED);
	assert_int_equal(request(10000, 2), REFUSED);
	assert_int_equal(request(10001, 1), RECALLED);
	assert_int_equal(request(20001, 1), PERFORMED);
	assert_int_equal(request(20000, 1), PERFORMED);
}

static json_t *
result_of(int bytes)
{
	return json_pack("{s:o}", "text", json_sprintf("%*s", bytes, ""));
}

static void
old_results_make_room(void **)
{
	const int tenth = CLIENT_SESSIONS_RESULT_BYTES / 10;

	for (int number = 1; number <= 100; number++)
		assert_int_equal(request_with(number, 1, result_of(tenth)), PERFORMED);
	assert_int_equal(request_with(101, 1, result_of(11 * tenth)), PERFORMED);
	assert_in_range(snapshot_bytes(), 1, CLIENT_SESSIONS_RESULT_BYTES);
	go_through_a_snapshot();
	assert_int_equal(request_with(1, 1, result_of(tenth)), REFUSED);
	assert_int_equal(request_with(100, 1, result_of(tenth)), RECALLED);
	assert_int_equal(request_with(101, 1, result_of(11 * tenth)), REFUSED);
	assert_int_equal(request(1, 2), PERFORMED);
}

/* Replicas that were restored must drop the same results as the others. */
static void
a_snapshot_keeps_the_order_of_results(void **)
{
	const int third = CLIENT_SESSIONS_RESULT_BYTES / 3;

	assert_int_equal(request_with(2, 1, result_of(third)), PERFORMED);
	assert_int_equal(request_with(1, 1, result_of(third)), PERFORMED);
	go_through_a_snapshot();
	assert_int_equal(request_with(3, 1, result_of(third)), PERFORMED);
	assert_int_equal(request_with(1, 1, result_of(third)), RECALLED);
	assert_int_equal(request_with(2, 1, result_of(third)), REFUSED);
}

/* ---- relays -------------------------------------------------------------- */

/* A copy of a relayed request. The relay is told of a refusal, unless it is NULL. */
static enum outcome
relayed(struct client_relay *relay, const json_t *tag)
{
	json_auto_t *result = json_object();
	json_auto_t *recalled = client_sessions_recall(table, tag);

	if (recalled == NULL) {
		client_sessions_record(table, tag, result);
		return PERFORMED;
	}
	if (json_equal(recalled, result))
		return RECALLED;
	if (relay != NULL) {
		client_relay_end(relay, tag, recalled);
		assert_int_equal(json_object_size(recalled), 3); /* type, code and text */
	}
	return REFUSED;
}

static void
a_relay_has_many_requests_in_flight(void **)
{
	struct client_relay *relay = client_relay_new(fake.node);
	json_auto_t *first = client_relay_begin(relay), *second = client_relay_begin(relay), *third = NULL;

	assert_int_equal(relayed(NULL, second), PERFORMED);
	assert_int_equal(relayed(NULL, first), PERFORMED);
	go_through_a_snapshot();
	assert_int_equal(relayed(NULL, first), RECALLED);
	client_relay_end(relay, first, NULL);
	third = client_relay_begin(relay);
	assert_int_equal(relayed(NULL, third), PERFORMED);
	go_through_a_snapshot();
	assert_int_equal(relayed(NULL, first), REFUSED);
	assert_int_equal(relayed(NULL, second), RECALLED);
	client_relay_free(relay);
}

static void
a_relay_is_never_refused_and_takes_little_room(void **)
{
	struct client_relay *relay = client_relay_new(fake.node);

	for (int i = 0; i < 3 * CLIENT_SESSIONS_RELAYED_MAX; i++) {
		json_auto_t *tag = client_relay_begin(relay);

		assert_int_equal(relayed(NULL, tag), PERFORMED);
		client_relay_end(relay, tag, NULL);
	}
	assert_in_range(snapshot_bytes(), 1, 200);
	client_relay_free(relay);
}

/* The clock stands still, so the next incarnation uses the same numbers again. */
static void
a_restarted_relay_gets_no_result_of_the_earlier_one(void **)
{
	for (int requests = 1; requests < 4; requests++) {
		struct client_relay *relay = client_relay_new(fake.node);

		for (int i = 0; i <= requests; i++) {
			json_auto_t *tag = client_relay_begin(relay);

			assert_int_equal(relayed(relay, tag), i == 0 && requests > 1 ? REFUSED : PERFORMED);
			if (requests > 1) /* the first incarnation dies with its requests in flight */
				client_relay_end(relay, tag, NULL);
		}
		client_relay_free(relay);
	}
}

static void
refuses_what_is_no_snapshot(void **)
{
	static const char *const texts[] = {"[]", "{\"live\":[]}", "{\"live\":[[1,1]],\"expired\":{}}",
	    "{\"clients\":[[1,1,1,7]]}", "{\"clients\":[[1,1,1]],\"expired_up_to\":1}", "{\"relayed\":[{}]}"};

	assert_null(client_sessions_snapshot(table));
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		json_auto_t *json = json_loads(texts[i], 0, NULL);

		assert_non_null(json);
		assert_null(client_sessions_restore(fake.node, json));
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST(a_copy_gets_the_result_and_a_stale_request_none),
	    TEST(errors_are_results_except_11),
	    TEST(only_requests_with_a_session_have_tags),
	    TEST(another_request_with_a_known_msg_id_gets_a_definite_error),
	    TEST(the_table_is_bounded_and_forgets_nothing_that_matters),
	    TEST(only_the_lowest_sessions_expire),
	    TEST(old_results_make_room),
	    TEST(a_snapshot_keeps_the_order_of_results),
	    TEST(a_relay_has_many_requests_in_flight),
	    TEST(a_relay_is_never_refused_and_takes_little_room),
	    TEST(a_restarted_relay_gets_no_result_of_the_earlier_one),
	    TEST(refuses_what_is_no_snapshot),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
