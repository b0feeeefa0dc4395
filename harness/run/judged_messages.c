/* Reads the log of messages while the network may still add to it. */
#include "judged_messages.h"

#include <errno.h>

#include "harness/os/trouble.h"
#include "harness/run/judge/budgets.h"
#include "harness/run/store/store.h"
#include "harness/run/workload/workload.h"

static bool
are_judged(const struct test_options *test)
{
	return test->workload->checker.needs_messages || budgets_need_messages(test);
}

FILE *
judged_messages_unstored(struct judged_messages *m, const struct test_options *test)
{
	m->log = test->messages;
	if (m->log == NULL && are_judged(test))
		m->log = m->owned = trouble_tmpfile();
	return m->log;
}

bool
judged_messages_stored(struct judged_messages *m, const struct test_options *test, struct store *store)
{
	struct buffer path = {0};

	if (!are_judged(test))
		return false;
	m->log = store_messages(store);
	buffer_printf(&path, "%s/messages.jsonl", store_path(store));
	if ((m->owned = fopen(buffer_string(&path), "re")) == NULL)
		trouble_err("%s", buffer_string(&path));
	buffer_free(&path);
	return true;
}

bool
judged_messages_read(const struct judged_messages *m, struct trace *trace)
{
	FILE *file = m->owned != NULL ? m->owned : m->log;
	struct buffer error = {0};
	bool is_read;

	if (ferror(m->log)) /* errno no longer says why, but one more byte meets the same error */
		fputc('\n', m->log);
	if (fflush(m->log) == EOF || ferror(m->log)) {
		trouble_note(errno, "the log of messages");
		return false;
	}
	rewind(file);
	trace->limit = TRACE_MESSAGES_MAX;
	is_read = trace_read(trace, file, &error);
	fseek(file, 0, SEEK_END);
	buffer_free(&error);
	return is_read && trace->message_count < trace->limit;
}

void
judged_messages_free(struct judged_messages *m)
{
	if (m->owned != NULL)
		fclose(m->owned);
	*m = (struct judged_messages){0};
}
