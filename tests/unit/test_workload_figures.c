/* The figures that workloads measure for labs, on runs that are written by hand: each with a right twin. */
#include "events.h"
#include "harness/explain/finding.h"
#include "harness/explain/trace.h"
#include "runs.h"

static int64_t
measure(const char *workload, const char *name, struct run *run, const struct trace *trace)
{
	const struct workload_figure *figure = workload_find(workload)->checker.figures;
	struct finding finding = {.arena = &run->history.arena};
	int64_t number;

	while (strcmp(figure->name, name) != 0)
		figure++;
	number = figure->measure(&finding, run, trace);
	assert_int_equal(finding.seen != NULL, number != 0);
	history_free(&run->history);
	return number;
}

static int64_t
of_history(const char *workload, const char *name, const struct event *events)
{
	struct run run = {0};

	run.final_from = events_append(&run.history, events);
	return measure(workload, name, &run, &(struct trace){0});
}

#define COUNTER(name, ...) of_history("g-counter", name, (struct event[EVENTS_MAX]){__VA_ARGS__})
#define WRONG_COMMITS(...) of_history("kafka", "wrong-commits", (struct event[EVENTS_MAX]){__VA_ARGS__})
#define TXNS(name, ...)    of_history("txn-rw-register", name, (struct event[EVENTS_MAX]){__VA_ARGS__})

static struct event
total(int from_ms, int to_ms, const char *value)
{
	return event("n1", from_ms, to_ms, "read", value);
}

static void
test_counter(void **state)
{
	(void)state;
	assert_int_equal(COUNTER("stale-ms", add(1, 10, "3"), add(20, 30, "4"), total(50, 60, "7")), 0);
	assert_int_equal(COUNTER("stale-ms", add(1, 10, "3"), add(20, 55, "4"), total(50, 60, "3")), 0);
	assert_int_equal(COUNTER("stale-ms", add(1, 10, "3"), add(20, 30, "4"), total(50, 60, "3")), 21);
	assert_int_equal(COUNTER("stale-ms", add(1, 10, "3"), add(20, 30, "4"), total(50, 60, "0")), 41);
	assert_int_equal(COUNTER("excess-reads", add(55, 70, "3"), total(50, 60, "3")), 0);
	assert_int_equal(COUNTER("excess-reads", add(65, 70, "3"), total(50, 60, "3")), 1);
}

static void
test_order_of_values(void **state)
{
	const struct event one = txn("n0", 10, "[[:w 1 1]]"), two = txn("n0", 20, "[[:w 1 2]]");

	(void)state;
	assert_int_equal(TXNS("reverted-reads", one, two, txn("n0", 30, "[[:r 1 1]]")), 1);
	assert_int_equal(TXNS("reverted-reads", one, txn("n0", 30, "[[:r 1 nil]]")), 1);
	assert_int_equal(TXNS("reverted-reads", one, two, txn("n0", 22, "[[:r 1 1]]")), 0);
	assert_int_equal(TXNS("reverted-reads", one, two, txn("n1", 30, "[[:r 1 1]]")), 0);
	assert_int_equal(TXNS("reverted-reads", one, txn("n0", 12, "[[:w 1 2]]"), txn("n0", 30, "[[:r 1 1]]")), 0);
	assert_int_equal(TXNS("stale-ms", one, two, txn("n1", 100, "[[:r 1 1]]")), 76);
	assert_int_equal(TXNS("stale-ms", one, txn("n1", 20, "[[:w 1 2]]"), txn("n1", 100, "[[:r 1 2]]")), 0);
	assert_int_equal(
	    TXNS("diverged-keys", one, two, txn("n0", 1100, "[[:r 1 2]]"), txn("n1", 1101, "[[:r 1 1]]")), 1);
	assert_int_equal(
	    TXNS("diverged-keys", one, two, txn("n0", 1100, "[[:r 1 2]]"), txn("n1", 1101, "[[:r 1 2]]")), 0);
}

static void
test_whole_transactions(void **state)
{
	const struct event old = txn("n0", 1, "[[:w 2 5]]"), ours = txn("n0", 10, "[[:w 1 1] [:w 2 1]]");
	const struct event theirs = txn("n1", 11, "[[:w 1 2] [:w 2 2]]");

	(void)state;
	assert_int_equal(TXNS("fractured-reads", ours, txn("n1", 30, "[[:r 2 nil] [:r 1 1]]")), 1);
	assert_int_equal(TXNS("fractured-reads", old, ours, txn("n1", 30, "[[:r 1 1] [:r 2 5]]")), 1);
	assert_int_equal(TXNS("fractured-reads", old, ours, txn("n1", 30, "[[:r 1 nil] [:r 2 5]]")), 0);
	assert_int_equal(TXNS("fractured-reads", ours, txn("n1", 30, "[[:w 2 9] [:r 1 1] [:r 2 9]]")), 0);
	assert_int_equal(
	    TXNS("fractured-reads", ours, txn("n0", 20, "[[:w 2 5]]"), txn("n1", 30, "[[:r 1 1] [:r 2 5]]")), 0);
	assert_int_equal(
	    TXNS("dirty-writes", ours, theirs, txn("n0", 30, "[[:r 1 2]]"), txn("n1", 31, "[[:r 2 1]]")), 1);
	assert_int_equal(
	    TXNS("dirty-writes", ours, theirs, txn("n0", 30, "[[:r 1 2]]"), txn("n1", 31, "[[:r 2 2]]")), 0);
}

/* A client's request and its reply, each at the moment when it is sent and received. */
struct call_at {
	int from_ms, to_ms;
	const char *request, *reply; /* members of the bodies */
};

static void
write_message(FILE *file, int ms, int client, bool is_reply, const char *members)
{
	static const char *const events[] = {"send", "recv"};
	char name[16];

	snprintf(name, sizeof(name), "c%d", client + 1);
	for (int i = 0; i < 2; i++)
		fprintf(file,
		    "{\"type\":\"%s\",\"time\":%lld,\"id\":%d,"
		    "\"message\":{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{%s,\"%s\":1}}}\n",
		    events[i], (long long)ms * MS_NS, ms, is_reply ? "n0" : name, is_reply ? name : "n0", members,
		    is_reply ? "in_reply_to" : "msg_id");
}

static int64_t
of_calls(const char *name, const struct call_at *calls)
{
	struct buffer error = {0};
	struct trace trace = {0};
	FILE *file = tmpfile();
	int64_t number;

	assert_non_null(file);
	for (int ms = 0; ms < 100; ms++)
		for (int i = 0; calls[i].request != NULL; i++)
			if (ms == calls[i].from_ms || ms == calls[i].to_ms)
				write_message(file, ms, i, ms == calls[i].to_ms,
				    ms == calls[i].to_ms ? calls[i].reply : calls[i].request);
	rewind(file);
	if (!trace_read(&trace, file, &error))
		fail_msg("%s", buffer_string(&error));
	fclose(file);
	number = measure("kafka", name, &(struct run){0}, &trace);
	trace_free(&trace);
	return number;
}

#define LOG(name, ...) of_calls(name, (struct call_at[EVENTS_MAX]){__VA_ARGS__})
#define SEND(from, to)                                                                                      \
	{                                                                                                   \
		from, to, "\"type\":\"send\",\"key\":\"7\",\"msg\":41", "\"type\":\"send_ok\",\"offset\":3" \
	}
#define POLL(from, to, offset, msgs)                                           \
	{                                                                      \
		from, to, "\"type\":\"poll\",\"offsets\":{\"7\":" #offset "}", \
		    "\"type\":\"poll_ok\",\"msgs\":{" msgs "}"                 \
	}

static void
test_log(void **state)
{
	(void)state;
	assert_int_equal(WRONG_COMMITS(commit("n0", 1, 2, "8"), commit("n0", 3, 4, "5"), list("n0", 5, "8")), 0);
	assert_int_equal(WRONG_COMMITS(commit("n0", 1, 2, "8"), commit("n0", 3, 4, "5"), list("n0", 5, "5")), 1);
	assert_int_equal(WRONG_COMMITS(commit("n0", 1, 2, "0"), list("n0", 5, "")), 1);
	assert_int_equal(WRONG_COMMITS(commit("n0", 1, 9, "8"), list("n0", 5, ""), list("n0", 7, "8")), 0);
	assert_int_equal(WRONG_COMMITS(list("n0", 5, "0"), commit("n0", 7, 8, "0")), 1);
	assert_int_equal(LOG("stale-ms", SEND(1, 10), POLL(30, 31, 3, "\"7\":[]")), 21);
	assert_int_equal(LOG("stale-ms", SEND(1, 10), POLL(30, 31, 3, "\"7\":[[3,41]]"), POLL(40, 41, 4, "")), 0);
	assert_int_equal(LOG("stale-ms", SEND(1, 35), POLL(30, 40, 0, "")), 0);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_counter),
	    cmocka_unit_test(test_order_of_values),
	    cmocka_unit_test(test_whole_transactions),
	    cmocka_unit_test(test_log),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
