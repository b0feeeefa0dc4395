/* The rows of small logs that are written by hand: what is paired, what is folded, and what a slice keeps. */
#include "check_help.h"

#include <inttypes.h>

#include "harness/explain/explanation.h"
#include "harness/network/loop.h"

static struct {
	struct buffer log, rows;
	int count; /* of messages. The one with id N is sent at N ms */
	struct trace trace;
	struct history history;
	struct arena arena;
} run;
static struct explanation e;

#define text(...) arena_printf(&run.arena, __VA_ARGS__)

static int
tear_down(void **state)
{
	(void)state;
	explanation_free(&e);
	buffer_free(&run.log);
	buffer_free(&run.rows);
	trace_free(&run.trace);
	history_free(&run.history);
	arena_free(&run.arena);
	memset(&run, 0, sizeof(run));
	return 0;
}

/* ---- writing a log ------------------------------------------------------------------------ */

/* Sends a message, and returns its id. The body is in EDN, and begins with its type: "read :key 1". */
static int
post(int cause, const char *src, const char *dest, const char *body)
{
	const char *why = cause == TRACE_TIMER ? "\"timer\"" : text("%d", cause);

	json_write(&run.log,
	    edn(&run.arena,
		text("{:type :send :time %" PRId64 " :id %d :cause %s :message {:src :%s :dest :%s :body {:type :%s}}}",
		    run.count * MS_NS, run.count, cause == TRACE_UNKNOWN ? "nil" : why, src, dest, body)));
	buffer_append_char(&run.log, '\n');
	return run.count++;
}

/* `how` is "recv" or "drop". */
static int
end(const char *how, int id)
{
	buffer_printf(&run.log, "{\"type\":\"%s\",\"time\":%" PRId64 ",\"id\":%d}\n", how, (run.count - 1) * MS_NS, id);
	return id;
}

static int
deliver(int cause, const char *src, const char *dest, const char *body)
{
	return end("recv", post(cause, src, dest, body));
}

static int
tell(const char *src, const char *dest, const char *body)
{
	return deliver(TRACE_UNKNOWN, src, dest, body);
}

/* Delivers a request and its reply. Returns the id of the reply. */
static int
call(int cause, const char *caller, const char *callee, const char *request, const char *reply)
{
	const int id = deliver(cause, caller, callee, text("%s :msg_id %d", request, run.count));

	return deliver(id, callee, caller, text("%s :in_reply_to %d", reply, id));
}

static void
start_nodes(void)
{
	call(TRACE_UNKNOWN, "c0", "n0", "init", "init_ok");
	call(TRACE_UNKNOWN, "c0", "n1", "init", "init_ok");
}

/* ---- reading its rows ---------------------------------------------------------------------- */

static void
begin(const char *history)
{
	struct buffer error = {0};

	if (run.count > 0) {
		FILE *file = fmemopen(run.log.bytes, run.log.length, "r");

		assert_true(trace_read(&run.trace, file, &error));
		fclose(file);
	}
	history_from(&run.history, history);
	explanation_begin(&e, &run.history, &run.trace);
}

static const char *
rows(void)
{
	e.row_count = 0;
	explanation_finish(&e);
	run.rows.length = 0;
	for (const struct explanation_row *row = e.rows; row < e.rows + e.row_count; row++)
		buffer_printf(&run.rows, "%s%zu|%s|%s|%s|%s\n", row->shown->is_witness ? ">" : "", row->shown->number,
		    row->who, row->what, row->outcome, row->notes);
	return buffer_string(&run.rows);
}

static void
assert_rows_have(const char *part)
{
	if (strstr(rows(), part) == NULL)
		fail_msg("no %s in:\n%s", part, buffer_string(&run.rows));
}

/* ---- pairing ------------------------------------------------------------------------------ */

static void
an_id_is_used_again_after_a_restart(void **state)
{
	(void)state;
	start_nodes();
	tell("n0", "n1", "ask :msg_id 1 :life 1");
	call(TRACE_UNKNOWN, "c0", "n0", "init", "init_ok");
	tell("n0", "n1", "ask :msg_id 1 :life 2");
	tell("n1", "n0", "ask_ok :in_reply_to 1");
	begin(NEMESIS(4, kill, "{\"n0\" :killed}"));
	assert_string_equal(rows(), "1|n0 -> n1|ask {life: 1}|no reply|\n"
				    "2||n0 is killed||\n"
				    "3||n0 restarts||\n"
				    "4|n0 -> n1|ask {life: 2}|ask_ok|\n");
}

static void
a_reply_answers_the_copy_that_arrived_last(void **state)
{
	int first;

	(void)state;
	start_nodes();
	first = tell("n0", "n1", "ask :msg_id 1 :life 1");
	tell("n0", "n1", "ask :msg_id 1 :life 2");
	deliver(end("recv", first), "n1", "n0", "ask_ok :in_reply_to 1");
	begin("");
	assert_rows_have("ask {life: 1}|ask_ok|arrives 2 times");
	assert_rows_have("ask {life: 2}|msg_id reused|");
}

static void
two_open_requests_with_one_id_get_no_reply_by_guess(void **state)
{
	(void)state;
	start_nodes();
	tell("n0", "n1", "ask :msg_id 1 :key 1");
	tell("n0", "n1", "ask :msg_id 1 :key 2");
	tell("n1", "n0", "ask_ok :in_reply_to 1 :key 1");
	begin("");
	assert_string_equal(rows(), "1|n0 -> n1|ask {key: 1}|msg_id reused|\n"
				    "2|n0 -> n1|ask {key: 2}|msg_id reused|\n"
				    "3|n1 -> n0|ask_ok {key: 1}||\n");
}

static void
a_reply_that_lacks_its_id_says_so(void **state)
{
	(void)state;
	deliver(tell("n0", "n1", "ask :msg_id 1"), "n1", "n0", "ask_ok");
	begin("");
	assert_string_equal(rows(), "1|n0 -> n1|ask|ask_ok|without in_reply_to\n");
}

static void
a_lost_request_has_no_reply(void **state)
{
	(void)state;
	tell("n0", "n1", "ask :msg_id 1");
	end("drop", post(TRACE_TIMER, "n0", "n1", "ask :msg_id 1"));
	end("drop", post(TRACE_UNKNOWN, "n1", "n0", "ask_ok :in_reply_to 1"));
	post(TRACE_TIMER, "n0", "n1", "ask :msg_id 1");
	begin("");
	assert_string_equal(rows(), "1|n0 -> n1|ask|ask_ok|reply lost (loss)\n"
				    "2|n0 -> n1|ask|lost (loss)|timer\n"
				    "3|n0 -> n1|ask|still in flight|timer\n");
}

static void
only_a_client_is_answered_by_another_node(void **state)
{
	(void)state;
	tell("c1", "n0", "read :msg_id 1");
	tell("n0", "n1", "forward :msg_id 1");
	tell("n2", "n0", "forward_ok :in_reply_to 1");
	tell("n1", "c1", "read_ok :in_reply_to 1 :value 3");
	begin("");
	assert_rows_have("1|c1 -> n0|read|read_ok {value: 3}|answered by n1");
	assert_rows_have("2|n0 -> n1|forward|no reply from n1|\n3|n2 -> n0|forward_ok||\n");
}

static void
a_reply_without_an_id_needs_a_recorded_cause(void **state)
{
	(void)state;
	deliver(deliver(TRACE_TIMER, "n0", "n1", "elect"), "n1", "n0", "vote");
	tell("n0", "n2", "elect");
	tell("n2", "n0", "vote");
	/* A timer sends this type, too. So it is no answer. */
	deliver(deliver(TRACE_TIMER, "n0", "n1", "gossip"), "n1", "n0", "gossip");
	begin("");
	assert_string_equal(rows(), "1|n0 -> n1|elect|vote|timer\n"
				    "2|n0 -> n2|elect||\n"
				    "3|n2 -> n0|vote||\n"
				    "4|n0 -> n1|gossip||timer\n"
				    "5|n1 -> n0|gossip||\n");
}

/* ---- folding ------------------------------------------------------------------------------ */

static void
a_fold_names_the_fields_that_change(void **state)
{
	(void)state;
	for (int i = 0; i < 10; i++)
		call(TRACE_TIMER, "n0", "n1", text("beat :term 1 :seq %d", i),
		    text("beat_ok :ok %s :got %d", i < 9 ? "true" : "false", 10 * i));
	call(TRACE_TIMER, "n0", "n1", "beat :term 2 :seq 10", "beat_ok :ok true :got 100");
	begin("");
	assert_string_equal(rows(),
	    "1|n0 -> n1|beat {term: 1, seq: 0}|beat_ok {ok: true, got: 0}|timer; "
	    "9 times until 0.016 s, the same but for seq (last: 8), the reply's got (last: 80)\n"
	    "10|n0 -> n1|beat {term: 1, seq: 9}|beat_ok {ok: false, got: 90}|timer\n"
	    "11|n0 -> n1|beat {term: 2, seq: 10}|beat_ok {ok: true, got: 100}|timer\n");
	assert_int_equal(e.slice.left_out, 0);
}

static void
a_stall_folds_into_its_cycle(void **state)
{
	(void)state;
	for (int i = 0; i < 120; i++) {
		call(TRACE_TIMER, "n0", "n1", text("append :prev 2 :length %d", i / 4), "append_ok :success false");
		call(TRACE_TIMER, "n2", "n0", text("forward :value %d", i / 4), "error :code 11");
	}
	begin("");
	e.finding.to_ns = S_NS;
	assert_string_equal(rows(), "1|n0 -> n1|append {prev: 2, length: 0}|append_ok {success: false}|timer; "
				    "120 times until 0.476 s, the same but for length (last: 29)\n"
				    "2|n2 -> n0|forward {value: 0}|error {code: 11}|timer; "
				    "120 times until 0.478 s, the same but for value (last: 29)\n");
}

/* ---- slices ------------------------------------------------------------------------------- */

/* A client of n0 adds 1 to a counter in lin-kv. */
static void
add(struct buffer *history, int sum, bool is_refused)
{
	const int request = tell("c1", "n0", text("add :number %d :msg_id %d", sum, sum));
	int last = request;

	if (is_refused)
		last = call(last, "n0", "lin-kv", "cas :key :sum :from 0 :to 1", "error :code 22");
	last = call(last, "n0", "lin-kv", "read :key :sum", text("read_ok :value %d", sum));
	last = call(last, "n0", "lin-kv", text("cas :key :sum :from %d :to %d", sum, sum + 1), "cas_ok");
	last = deliver(last, "n0", "c1", text("add_ok :in_reply_to %d", sum));
	for (int i = 0; i < 2; i++)
		buffer_printf(history,
		    "{:time %" PRId64 " :process 0 :type :%s :f :add :value 1 :node \"n0\" :client \"c1\"}\n",
		    (i == 0 ? request : last) * MS_NS, i == 0 ? "invoke" : "ok");
}

/* Writes 100 adds, one of which is retried. */
static void
begin_adds(int retried, int witness)
{
	struct buffer history = {0};

	for (int i = 0; i < 100; i++)
		add(&history, i, i == retried);
	begin(words_take(&run.arena, &history));
	finding_op(&e.finding, &run.history.ops[2 * witness + 1]);
}

static void
a_slice_keeps_the_retry_of_a_witness(void **state)
{
	static const char *const retry = ">151|c1 -> n0|add {number: 50}|add_ok|reply after row 154\n"
					 "152|n0 -> lin-kv|cas {key: \"sum\", from: 0, to: 1}|error {code: 22}|\n"
					 "153|n0 -> lin-kv|read {key: \"sum\"}|read_ok {value: 50}|\n"
					 "154|n0 -> lin-kv|cas {key: \"sum\", from: 50, to: 51}|cas_ok|\n";
	size_t shown = 0;

	(void)state;
	begin_adds(50, 50);
	assert_rows_have(retry);
	assert_int_equal(e.row_count, 1 + SLICE_ROWS);
	for (size_t i = 0; i < e.slice.count; i++)
		shown += e.slice.rows[i].times;
	assert_int_equal(shown + e.slice.left_out, 301);
	e.is_whole = true;
	assert_rows_have(retry);
	assert_int_equal(e.slice.left_out, 0);
}

static void
a_slice_keeps_a_refusal_although_later_calls_are_nearer(void **state)
{
	(void)state;
	begin_adds(50, 60);
	assert_rows_have("152|n0 -> lin-kv|cas {key: \"sum\", from: 0, to: 1}|error {code: 22}|");
	assert_rows_have("154|n0 -> lin-kv|cas {key: \"sum\", from: 50, to: 51}|cas_ok|");
}

static void
a_subject_is_never_elided(void **state)
{
	const char *numbers = "";

	(void)state;
	for (int i = 100; i < 300; i++)
		numbers = text("%s %d", numbers, i);
	tell("n0", "n1", text("gossip :sets {:added [%s]}", numbers));
	begin("");
	assert_null(strstr(rows(), "177"));
	finding_subject(&e.finding, edn(&run.arena, "177"));
	assert_rows_have(",177,");
	e.finding.expected = edn(&run.arena, "[100 101]");
	e.finding.actual = edn(&run.arena, "[100 222]");
	assert_rows_have(",222,");
	assert_rows_have(",...,");
}

static void
a_subject_is_never_folded_away(void **state)
{
	(void)state;
	for (int i = 0; i < 50; i++)
		tell("n0", "n1", text("news :value %d", i));
	begin("");
	assert_null(strstr(rows(), "value: 27"));
	finding_subject(&e.finding, edn(&run.arena, "27"));
	assert_rows_have("28|n0 -> n1|news {value: 27}||\n");
}

static void
the_history_alone_gives_rows(void **state)
{
	static const char history[] = OP(1, 0, invoke, write, "7") OP(2, 0, ok, write, "7")
	    NEMESIS(3, kill, "{\"n0\" :killed}") OP(4, 0, invoke, write, "8") NEMESIS(5, start, "nil")
		OP(6, 1, invoke, read, "nil") OP(7, 1, ok, read, "0");

	(void)state;
	begin(history);
	assert_string_equal(finding_cite(&e.finding, &run.history.ops[6]), " (row 5)");
	assert_string_equal(rows(), "1|process 0|write 7|ok 7|ends at 0.002 s\n"
				    "2||n0 is killed||\n"
				    "3|process 0|write 8|no reply|\n"
				    "4||the killed nodes restart||\n"
				    ">5|process 1|read null|ok 0|ends at 0.007 s\n");
}

/* ---- the trail of a value -------------------------------------------------------------------- */

/* A client adds 7 at n0. Returns the id of the reply. */
static int
add_seven(void)
{
	start_nodes();
	return call(TRACE_UNKNOWN, "c1", "n0", "add :element 7", "add_ok");
}

/* Ends the log with a read at n1 that is wrong about 7, and one more message. Returns the words of the trail. */
static const char *
trail_after(int added, bool is_invented)
{
	const int read = call(TRACE_UNKNOWN, "c2", "n1", "read", "read_ok");
	struct buffer history = {0};

	tell("n0", "n1", "late :values [7]");
	for (int i = 0; i < 4; i++)
		buffer_printf(&history,
		    "{:time %" PRId64 " :process %d :type :%s :f :%s :node \"n%d\" :client \"c%d\"}\n",
		    ((i < 2 ? added : read) - 1 + i % 2) * MS_NS, i / 2, i % 2 == 0 ? "invoke" : "ok",
		    i < 2 ? "add" : "read", i / 2, 1 + i / 2);
	begin(words_take(&run.arena, &history));
	e.finding.followed = (struct finding_followed){.value = value_int(&run.arena, 7),
	    .write = is_invented ? NULL : &run.history.ops[1],
	    .read = &run.history.ops[3]};
	finding_op(&e.finding, e.finding.followed.write);
	finding_op(&e.finding, e.finding.followed.read);
	finding_subject(&e.finding, e.finding.followed.value);
	rows();
	return e.trail.words != NULL ? e.trail.words : "";
}

static void
a_value_is_found_in_any_form(void **state)
{
	static const char *const forms[] = {"7", "7.0", "[[1 7]]", "{\"7\" true}", "\"6,7\""};

	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
		const int added = add_seven();

		tell("n0", "n1", text("news :values %s", forms[i]));
		assert_string_equal(trail_after(added, false), "Row 2 brought n1 a message with 7 in \"values\".");
		tear_down(state);
	}
}

static void
ids_and_later_messages_are_no_trail(void **state)
{
	const int added = add_seven();

	(void)state;
	tell("n0", "n1", "news :msg_id 7 :values [77 \"n7\" \"1.7\" \"n1-7\"]");
	assert_string_equal(
	    trail_after(added, false), "Before the reply in row 3, no message between nodes contains 7.");
	assert_int_equal(e.slice.later, 1);
	assert_int_equal(e.row_count, 3);
}

static void
a_field_that_had_the_number_before_is_no_trail(void **state)
{
	int added;

	(void)state;
	tell("n0", "n1", "beat :term 7");
	added = add_seven();
	tell("n0", "n1", "beat :term 7");
	assert_string_equal(trail_after(added, false), "");
	assert_int_equal(e.trail.end, TRAIL_STRANDED);
}

static void
a_trail_ends_at_the_last_node_that_it_reaches(void **state)
{
	const int added = add_seven();

	(void)state;
	tell("n0", "n2", "news :value 7");
	tell("n2", "n0", "news :value 7");
	assert_string_equal(trail_after(added, false),
	    "Before the reply in row 4, no message to n1 contains 7. It got as far as n2, in row 2.");
}

static void
an_invented_value_is_followed_to_its_first_message(void **state)
{
	const int added = call(TRACE_UNKNOWN, "c1", "n0", "add :element 6", "add_ok");

	(void)state;
	tell("n0", "n2", "news :value 6");
	tell("n2", "n1", "news :value 7");
	assert_string_equal(trail_after(added, true), "The first message between nodes with 7 is in row 3.");
}

static void
a_slice_of_a_lost_value_has_no_other_rows(void **state)
{
	const int added = add_seven();

	(void)state;
	end("drop", post(TRACE_UNKNOWN, "n0", "n1", "news :value 7"));
	for (int i = 0; i < 2 * SLICE_WHOLE_ROWS; i++)
		tell("n0", "n1", text("other%d", i));
	end("drop", post(TRACE_UNKNOWN, "n0", "n1", "again :value 7"));
	end("drop", post(TRACE_UNKNOWN, "n0", "n2", "again :value 7"));
	assert_string_equal(
	    trail_after(added, false), "Before the reply in row 85, the last attempt to send 7 to n1 is row 83.");
	assert_rows_have("2|n0 -> n1|news");
	assert_null(strstr(rows(), "other"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_teardown(an_id_is_used_again_after_a_restart, tear_down),
	    cmocka_unit_test_teardown(a_reply_answers_the_copy_that_arrived_last, tear_down),
	    cmocka_unit_test_teardown(two_open_requests_with_one_id_get_no_reply_by_guess, tear_down),
	    cmocka_unit_test_teardown(a_reply_that_lacks_its_id_says_so, tear_down),
	    cmocka_unit_test_teardown(a_lost_request_has_no_reply, tear_down),
	    cmocka_unit_test_teardown(only_a_client_is_answered_by_another_node, tear_down),
	    cmocka_unit_test_teardown(a_reply_without_an_id_needs_a_recorded_cause, tear_down),
	    cmocka_unit_test_teardown(a_fold_names_the_fields_that_change, tear_down),
	    cmocka_unit_test_teardown(a_stall_folds_into_its_cycle, tear_down),
	    cmocka_unit_test_teardown(a_slice_keeps_the_retry_of_a_witness, tear_down),
	    cmocka_unit_test_teardown(a_slice_keeps_a_refusal_although_later_calls_are_nearer, tear_down),
	    cmocka_unit_test_teardown(a_subject_is_never_elided, tear_down),
	    cmocka_unit_test_teardown(a_subject_is_never_folded_away, tear_down),
	    cmocka_unit_test_teardown(the_history_alone_gives_rows, tear_down),
	    cmocka_unit_test_teardown(a_value_is_found_in_any_form, tear_down),
	    cmocka_unit_test_teardown(ids_and_later_messages_are_no_trail, tear_down),
	    cmocka_unit_test_teardown(a_field_that_had_the_number_before_is_no_trail, tear_down),
	    cmocka_unit_test_teardown(a_trail_ends_at_the_last_node_that_it_reaches, tear_down),
	    cmocka_unit_test_teardown(an_invented_value_is_followed_to_its_first_message, tear_down),
	    cmocka_unit_test_teardown(a_slice_of_a_lost_value_has_no_other_rows, tear_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
