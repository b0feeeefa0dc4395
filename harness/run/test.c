/* Prepares a test for another run: by eddy itself, or by the user. */
#include "test.h"

void
test_silence(struct test_options *test, enum test_need need)
{
	test->quiet = true;
	test->trace = false;
	test->log_net_send = false;
	test->log_net_recv = false;
	test->cluster.node.log_stderr = false;
	test->store = NULL;
	test->results_only = false;
	test->repeat = (struct test_command){0};
	test->only_decides = need == TEST_NEEDS_VERDICT;
}

bool
test_repeat(const struct test_options *test, enum repeat_form form, struct buffer *command)
{
	return test->repeat.write != NULL && test->repeat.write(test->repeat.options, test, form, command);
}
