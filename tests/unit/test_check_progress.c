/* What checkers ask of nodes that do too little, and what they must not ask. Each rule has a history on either side. */
#include "check_help.h"

#define DO(time, process, f, asked, got) OP(time, process, invoke, f, asked) OP(time, process, ok, f, got)
#define REFUSED(time, process, f, value, error)                                                                     \
	OP(time, process, invoke, f, value)                                                                         \
	"{:time " #time "000000, :process " #process ", :type :fail, :f :" #f ", :value " value ", :error [:" error \
	"]}\n"
#define EVENT(time, f) "{:time " #time "000000, :process :nemesis, :type :info, :f :" f "}\n"
#define FAULT(time)    EVENT(time, "start-loss")
#define HEAL(time)     EVENT(time, "stop-loss")

#define finds(check, history, errors) assert_result(check, history, "bad-error-types", errors)
#define finds_with(model, check, history, errors)                                                               \
	assert_result_of(check, (&(struct check_options){.consistency_models = (const char *[]){model, NULL}}), \
	    history, "bad-error-types", errors)

#define LEADS(time, process, node, term) DO(time, process, leader, "nil", "[\"" node "\" " #term "]")

#define KILL(nodes) NEMESIS(1, start, "{\"a\" :up, \"b\" :up, \"c\" :up}") NEMESIS(1000, kill, nodes)

static void
election(void **state)
{
	(void)state;
	finds(check_election, KILL("{\"a\" :killed}") LEADS(11000, 1, "a", 1), "(:dead-leader)");
	finds(check_election, KILL("{\"a\" :killed}") LEADS(10999, 1, "a", 1) LEADS(11000, 1, "b", 2), "()");
	finds(check_election, KILL("{\"a\" :killed, \"b\" :killed}") LEADS(20000, 2, "a", 1), "()");
	finds(check_election, KILL("{\"a\" :killed}") FAULT(1000) LEADS(20000, 1, "a", 1), "()");
	finds(check_election, LEADS(10000, 0, "a", 2) LEADS(10001, 0, "a", 1), "(:falling-term)");
	finds(check_election, LEADS(1, 0, "a", 2) LEADS(2, 0, "a", 1), "()");
	finds_with("monotonic-reads", check_election, LEADS(1, 0, "a", 2) LEADS(2, 0, "a", 1), "(:falling-term)");
	finds(check_election, REFUSED(10000, 0, leader, "nil", "x") REFUSED(15000, 0, leader, "nil", "x"),
	    "(:leaderless)");
	finds(check_election, REFUSED(10000, 0, leader, "nil", "x") REFUSED(14000, 0, leader, "nil", "x"), "()");
}

#define GRANT(time, process, token) DO(time, process, acquire, "1000", #token)
#define DENY(time, process)         REFUSED(time, process, acquire, "1000", "temporarily-unavailable")

static void
lock(void **state)
{
	(void)state;
	finds(check_lock, GRANT(1, 0, 1) DENY(500, 1) DENY(1400, 1), "()");
	finds(check_lock, GRANT(1, 0, 1) DENY(1700, 1), "(:free-lock-refused)");
	finds(check_lock, GRANT(1, 0, 1) DO(2, 0, release, "nil", "1") DENY(500, 1), "(:free-lock-refused)");
	finds(check_lock, GRANT(1, 0, 1) FAULT(2) HEAL(3) DENY(9000, 1), "()");
	finds(check_lock, GRANT(1, 0, 1) FAULT(2) HEAL(3) DENY(11000, 1), "(:free-lock-refused)");
	finds(check_lock, GRANT(1, 0, 1) REFUSED(999, 0, write, "nil", "precondition-failed"), "(:holder-refused)");
	finds(check_lock, GRANT(1, 0, 1) REFUSED(1002, 0, write, "nil", "precondition-failed"), "()");
}

#define ADD(time, process)         DO(time, process, add, "5", "5")
#define REMOVE(time, process)      DO(time, process, remove, "5", "5")
#define READ(time, process, value) DO(time, process, read, "nil", value)
#define POST                       DO(1, 0, post, "[1 0]", "[1 0]")

static void
sets_and_posts(void **state)
{
	(void)state;
	finds(check_or_set, ADD(1, 0) READ(2, 0, "[]"), "(:own-write-unseen)");
	finds(check_or_set, ADD(1, 0) REMOVE(2, 1) READ(3, 0, "[]"), "()");
	finds(check_or_set, ADD(1, 0) REMOVE(2, 0) READ(3, 0, "[5]"), "(:own-write-unseen)");
	finds(check_or_set, ADD(1, 0) REMOVE(2, 1) READ(3, 1, "[5]"), "()");
	finds(check_or_set, ADD(1, 0) READ(2, 1, "[5]") REMOVE(3, 1) READ(4, 1, "[5]"), "(:kept-element)");
	finds(check_or_set, ADD(1, 0) READ(10000, 1, "[]"), "()");
	finds(check_or_set, ADD(1, 0) READ(10001, 1, "[]"), "(:unseen-write)");
	finds(check_or_set, ADD(1, 0) FAULT(2) READ(20000, 1, "[]"), "()");
	finds(check_causal, POST READ(2, 0, "[]"), "(:own-write-unseen)");
	finds_with("prefix", check_causal, POST READ(2, 0, "[]"), "()");
	finds_with("prefix", check_causal, POST READ(10001, 0, "[]"), "(:unseen-write)");
}

#define WRITE         DO(1, 0, write, "[0 1]", "[0 1]")
#define GET(time, v)  DO(time, 1, read, "[0 nil]", "[0 " v "]")
#define PUT(time, v)  DO(time, 0, put, "[0 " v "]", "[0 " v "]")
#define NO_TAKE(time) REFUSED(time, 0, take, "[0 1 10 20]", "temporarily-unavailable")

static void
registers_caches_and_limits(void **state)
{
	(void)state;
	finds_with("eventual", check_registers, WRITE GET(2, "7"), "(:invented-read)");
	finds_with("eventual", check_registers, WRITE GET(2, "1") GET(3, "nil"), "()");
	finds_with("eventual", check_registers, WRITE GET(10001, "nil"), "(:unseen-write)");
	finds(check_cache, PUT(1, "7") PUT(2, "8") NEMESIS(3, stored, "[7]"), "(:unstored-value)");
	finds(check_cache, PUT(1, "7") PUT(2, "8") NEMESIS(3, stored, "[8]"), "()");
	finds(check_limit, EVENT(1, "start-duplicate") NO_TAKE(3000), "(:needless-refusal)");
	finds(check_limit, FAULT(1) HEAL(2) NO_TAKE(3000), "()");
	finds(check_limit, FAULT(1) HEAL(2) NO_TAKE(13000), "(:needless-refusal)");
}

/* Jepsen's verdict stands, with a warning, unless the check is strict. */
static void
beyond_jepsen(void **state)
{
	static const struct {
		check_fn *check;
		const char *text;
		bool is_wrong;
	} histories[] = {
	    {check_linearizable, WRITE GET(2, "nil"), true},
	    {check_linearizable, GET(1, "nil") WRITE, false},
	    {check_linearizable, WRITE REFUSED(2, 1, read, "[0 nil]", "key-does-not-exist"), true},
	    {check_linearizable, WRITE REFUSED(2, 1, read, "[0 nil]", "temporarily-unavailable"), false},
	    {check_linearizable, WRITE REFUSED(2, 1, cas, "[0 [2 3]]", "key-does-not-exist"), true},
	    {check_linearizable, WRITE REFUSED(2, 1, cas, "[0 [1 3]]", "precondition-failed"), true},
	    {check_linearizable, WRITE REFUSED(2, 1, cas, "[0 [2 3]]", "precondition-failed"), false},
	    {check_linearizable, REFUSED(2, 1, cas, "[0 [2 3]]", "precondition-failed"), false},
	    {check_linearizable,
		WRITE OP(2, 2, invoke, write, "[0 4]") REFUSED(3, 1, cas, "[0 [1 3]]", "precondition-failed"), false},
	    {check_set_full, ADD(1, 0) READ(2, 0, "[5 5]"), true},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(histories) / sizeof(histories[0]); i++) {
		const struct value *results;
		struct history h;

		history_from(&h, histories[i].text);
		results = check_one(&h.arena, &h, &(struct check_options){0}, histories[i].check);
		assert_int_equal(verdict_of(results), VERDICT_VALID);
		assert_int_equal(results_warning(results) != NULL, histories[i].is_wrong);
		results = check_one(&h.arena, &h, &(struct check_options){.strict = true}, histories[i].check);
		assert_int_equal(verdict_of(results), histories[i].is_wrong ? VERDICT_INVALID : VERDICT_VALID);
		history_free(&h);
	}
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(election),
	    cmocka_unit_test(lock),
	    cmocka_unit_test(sets_and_posts),
	    cmocka_unit_test(registers_caches_and_limits),
	    cmocka_unit_test(beyond_jepsen),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
