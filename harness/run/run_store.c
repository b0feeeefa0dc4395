/* Opens the store before a run, and completes it afterwards. */
#include "run_internal.h"

#include <errno.h>

#include "harness/os/trouble.h"
#include "harness/run/store/jepsen_log.h"
#include "harness/run/store/store.h"

static void
on_message_shown(void *arg, const char *line, size_t length)
{
	jepsen_log_message(((struct test *)arg)->log, line, length);
}

/* The store's functions leave errno as it was at their failure. */
static void
lose_store(struct test *test, const char *why)
{
	if (!test->options->store_is_optional && !trouble_is_excused(errno))
		trouble_note(0, "%s", why);
	run_give_up(test, why);
}

bool
run_open_store(struct test *test)
{
	struct buffer error = {0};

	if (test->options->store == NULL || test->options->results_only) {
		net_message_log(test->net, judged_messages_unstored(&test->messages, test->options));
		return true;
	}
	test->store = store_open(test->options, &error);
	if (test->store == NULL) {
		lose_store(test, buffer_string(&error));
	} else {
		buffer_append_string(&test->run->store_path, store_path(test->store));
		net_message_log(test->net, store_messages(test->store));
		if (!judged_messages_stored(&test->messages, test->options, test->store))
			net_end_log_at_flood(test->net);
		test->states.file = store_states(test->store);
		test->states.simulated = loop_is_virtual(test->loop);
		test->log = jepsen_log_start(test->loop, test->options, &test->run->history,
		    store_jepsen_log(test->store), store_history_txt(test->store));
		if (jepsen_log_is_shown(test->options))
			net_log_to(test->net, on_message_shown, test);
	}
	buffer_free(&error);
	return test->store != NULL;
}

void
run_finish_store(struct test *test)
{
	struct buffer error = {0};

	net_message_log(test->net, NULL);
	judged_messages_free(&test->messages);
	state_log_free(&test->states);
	if (test->options->store == NULL)
		return;
	if (test->options->results_only)
		test->store = store_open(test->options, &error);
	if (test->store == NULL || !store_facts(test->store, test->run, test->options, &error) ||
	    !store_finish(test->store, test->run, &error))
		lose_store(test, buffer_string(&error));
	else if (test->options->cluster.node.program != NULL && run_exit_status(test->run) == 0)
		store_distrust(test->store);
	buffer_free(&error);
	store_close(test->store);
}
