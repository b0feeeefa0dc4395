/* The table of client sessions, with its real limits. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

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
	fake_open(&fake, &program);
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

/* A request of client c<number>, whose result would be that. Steals the result. */
static enum outcome
request_with(int number, int msg_id, json_t *stolen)
{
	json_auto_t *result = stolen;
	json_auto_t *tag = json_pack("[o, i]", json_sprintf("c%d", number), msg_id);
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
only_requests_of_clients_have_tags(void **)
{
	json_auto_t *tag = client_sessions_tag(&(struct message){.src = "c7", .msg_id = 3});
	json_auto_t *expected = json_pack("[s, i]", "c7", 3);

	assert_true(json_equal(tag, expected));
	assert_null(client_sessions_tag(&(struct message){.src = "n7", .msg_id = 3}));
	assert_null(client_sessions_tag(&(struct message){.src = "c7", .msg_id = -1}));
}

/* However many clients have come and gone, a new one is served, and no old request is performed again. */
static void
the_table_is_bounded_and_forgets_nothing_that_matters(void **)
{
	size_t bytes;

	crowd(10000);
	crowd(20000);
	bytes = snapshot_bytes();
	for (int first = 30000; first < 70000; first += 10000)
		crowd(first);
	assert_in_range(snapshot_bytes(), 1, bytes);
	go_through_a_snapshot();
	for (int first = 10000; first < 70000; first += 10000)
		for (int number = first; number < first + CLIENT_SESSIONS_MAX; number += 7)
			assert_int_not_equal(request(number, 1), PERFORMED);
}

static void
a_client_returns_after_its_session_has_expired(void **)
{
	assert_int_equal(request(1, 40), PERFORMED);
	assert_int_equal(request(2, 40), PERFORMED);
	crowd(3);
	assert_int_equal(request(1, 41), PERFORMED);
	assert_int_equal(request(1, 40), REFUSED);
	assert_int_equal(request(2, 39), REFUSED);
	assert_int_equal(request(2, 40), REFUSED);
	assert_int_equal(request(2, 41), PERFORMED);
}

/* Busier clients of its bucket keep expiring. The quiet one has to pass only those that had expired when it returned.
 */
static void
a_quiet_client_is_not_locked_out(void **)
{
	int next = 2;

	assert_int_equal(request(1, 1), PERFORMED);
	assert_int_equal(request(1 + CLIENT_SESSIONS_BUCKETS, 3), PERFORMED);
	crowd(10000);
	assert_int_equal(request(1 + 10 * CLIENT_SESSIONS_BUCKETS, 1000), PERFORMED);
	for (int number = 50000; number < 50000 + CLIENT_SESSIONS_MAX; number++) {
		assert_int_equal(request(number, 1), PERFORMED);
		if (number == 51000 || number == 52000)
			assert_int_equal(request(1, next++), REFUSED);
	}
	assert_int_equal(request(1, next), PERFORMED);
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

/* Replicas that were restored must expire the same sessions as the others. */
static void
a_snapshot_keeps_the_order_of_use(void **)
{
	crowd(1);
	assert_int_equal(request(1, 2), PERFORMED);
	go_through_a_snapshot();
	assert_int_equal(request(9000, 1), PERFORMED);
	assert_int_equal(request(1, 2), RECALLED);
	assert_int_equal(request(3, 1), RECALLED);
	assert_int_equal(request(2, 1), REFUSED);
}

static void
refuses_what_is_no_snapshot(void **)
{
	static const char *const texts[] = {
	    "[]", "{\"live\":[]}", "{\"live\":[[1,1]],\"expired\":{}}", "{\"live\":[[\"c1\",1,7]],\"expired\":{}}"};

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
	    TEST(only_requests_of_clients_have_tags),
	    TEST(the_table_is_bounded_and_forgets_nothing_that_matters),
	    TEST(a_client_returns_after_its_session_has_expired),
	    TEST(a_quiet_client_is_not_locked_out),
	    TEST(old_results_make_room),
	    TEST(a_snapshot_keeps_the_order_of_use),
	    TEST(refuses_what_is_no_snapshot),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
