/* The checker of the workload consensus, on small histories. */
#include "check_help.h"
#include "workloads/consensus/consensus.h"

/* At TIME ms, the client of node n<NODE> begins or ends a proposal. */
#define AT(time, node, type, value)                                                                       \
	"{:time " #time "000000, :process " #node ", :client \"c1\", :node \"n" #node "\", :type :" #type \
	", :f :propose, :value " value "}\n"
#define DECIDES(time, node, proposal, decision) AT(time, node, invoke, proposal) AT(time, node, ok, decision)
#define ENDS(time, node, type, proposal)        AT(time, node, invoke, proposal) AT(time, node, type, proposal)
#define REFUSES(time)                           ENDS(time, 0, fail, "[0 1]")
#define STALL                                   REFUSES(1000) REFUSES(6000) REFUSES(11000)
#define TEN_TIMES(text)                         text text text text text text text text text text

#define FAULT(time, f) "{:time " #time "000000, :process :nemesis, :type :info, :f :" f "}\n"
#define CUT(time)      FAULT(time, "start-partition")
#define HEAL(time)     FAULT(time, "stop-partition")

static void
finds(const char *errors, const char *history)
{
	assert_result(check_consensus, history, "bad-error-types", errors);
}

static void
agreement(void **state)
{
	(void)state;
	finds("()", DECIDES(1, 0, "[0 1]", "[0 1]") DECIDES(2, 1, "[0 0]", "[0 1]"));
	finds("()", DECIDES(1, 0, "[0 1]", "[0 1]") DECIDES(2, 1, "[1 0]", "[1 0]"));
	finds("(:disagreement)", DECIDES(1, 0, "[0 1]", "[0 1]") DECIDES(2, 1, "[0 0]", "[0 0]"));
	finds("(:disagreement)", DECIDES(1, 0, "[0 1]", "[0 1]") CUT(2) DECIDES(3, 0, "[0 0]", "[0 0]"));
}

static void
a_proposal_that_may_take_effect_is_valid(void **state)
{
	(void)state;
	finds("()", ENDS(1, 0, info, "[0 1]") DECIDES(2, 1, "[0 0]", "[0 1]"));
	finds("()", AT(1, 0, invoke, "[0 0]") AT(2, 1, invoke, "[0 1]") AT(3, 0, ok, "[0 1]"));
	finds("()", ENDS(1, 2, info, "[0 1]") REFUSES(2) DECIDES(3, 1, "[0 0]", "[0 1]"));
}

static void
other_values_are_not(void **state)
{
	const char *error = "(:unproposed-value)";

	(void)state;
	finds(error, DECIDES(1, 0, "[0 1]", "[0 7]"));
	finds(error, DECIDES(1, 0, "[1 1]", "[1 1]") DECIDES(2, 0, "[0 0]", "[0 1]"));
	finds(error, DECIDES(1, 0, "[0 0]", "[0 1]") DECIDES(2, 1, "[0 1]", "[0 1]"));
	finds(error, REFUSES(1) DECIDES(2, 1, "[0 0]", "[0 1]"));
	finds(error, AT(1, 0, invoke, "[0 1]") DECIDES(2, 1, "[0 0]", "[0 1]") AT(3, 0, fail, "[0 1]"));
}

static void
termination_is_for_each_node_and_instance(void **state)
{
	(void)state;
	finds("(:undecided)", STALL);
	finds("(:undecided)", REFUSES(1000) REFUSES(6000) ENDS(11000, 0, info, "[0 0]"));
	finds("(:undecided)", DECIDES(1, 0, "[0 0]", "[0 0]") STALL);
	finds("(:undecided)", STALL DECIDES(12000, 1, "[0 0]", "[0 0]") DECIDES(12000, 0, "[1 0]", "[1 0]"));
	finds("()", STALL DECIDES(12000, 0, "[0 0]", "[0 0]"));
	finds("()", REFUSES(1000) REFUSES(6000) ENDS(11000, 1, fail, "[0 1]") ENDS(11000, 0, fail, "[1 1]"));
}

static void
termination_needs_time_and_tries(void **state)
{
	const struct check_options patient = {.recovery_s = 11}, search = {.is_never_fault_free = true};

	(void)state;
	finds("()", REFUSES(1000) REFUSES(6000) REFUSES(10999));
	finds("()", REFUSES(1000) REFUSES(60000));
	finds("(:always-refused)", TEN_TIMES(REFUSES(1000)) TEN_TIMES(ENDS(11000, 0, fail, "[1 1]")));
	assert_result_of(check_consensus, &patient, STALL, "bad-error-types", "()");
	assert_result_of(check_consensus, &search, STALL, "bad-error-types", "()");
}

static void
faults_excuse_only_their_own_time(void **state)
{
	(void)state;
	finds("()", CUT(1) STALL);
	finds("()", REFUSES(1) REFUSES(2) CUT(3) HEAL(4) REFUSES(20000));
	finds("(:undecided)", REFUSES(1) CUT(2) HEAL(3) STALL);
	finds("(:undecided)", STALL CUT(12000) HEAL(13000) REFUSES(14000));
}

static void
some_histories_cannot_be_judged(void **state)
{
	(void)state;
	assert_fails(check_consensus, "");
	assert_fails(check_consensus, REFUSES(1));
	assert_fails(check_consensus, AT(1, 0, info, "[0 1]"));
	assert_fails(check_consensus, DECIDES(1, 0, "1", "[0 1]"));
	assert_fails(check_consensus, DECIDES(1, 0, "[0 1]", "nil"));
	assert_fails(check_consensus, DECIDES(1, 0, "[0 1]", "[1 1]"));
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(agreement),
	    cmocka_unit_test(a_proposal_that_may_take_effect_is_valid),
	    cmocka_unit_test(other_values_are_not),
	    cmocka_unit_test(termination_is_for_each_node_and_instance),
	    cmocka_unit_test(termination_needs_time_and_tries),
	    cmocka_unit_test(faults_excuse_only_their_own_time),
	    cmocka_unit_test(some_histories_cannot_be_judged),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
