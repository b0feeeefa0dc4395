/* One run yields the verdict, the messages and the lines that have sent them. */
#include "costs_answer.h"

#include "harness/os/trouble.h"
#include "harness/report/waterfall.h"
#include "harness/run/workload/workload.h"
#include "harness/screen/screen.h"
#include "script.h"

static void
add_costs(struct answer_writer *a, const struct run *run, const struct workload *workload, const struct trace *trace)
{
	const struct evidence evidence = {.explainer = &workload->checker.explain, .history = &run->history};
	struct arena arena = {0};
	struct screen screen = {0};
	struct buffer text = {0};
	const struct transcript transcript = transcript_make(&arena, &run->history, trace);
	struct costs *costs = costs_make(&arena, &transcript, &evidence);

	for (size_t i = 0; i < trace->message_count; i++)
		if (script_sender(trace->messages[i].id) > 0)
			costs->places[i] = arena_printf(&arena, "line %d", script_sender(trace->messages[i].id));
	costs->has_all_places = true;
	screen_add_costs(&screen, costs, COSTS_MESSAGES_FIRST);
	screen_write(&text, &screen);
	answer_text(a, "costs", words_take(&a->arena, &text));
	if (waterfall_has_paths(costs)) {
		waterfall_write(costs, answer_open_text(a));
		answer_close_text(a, "waterfall");
	}
	screen_free(&screen);
	arena_free(&arena);
}

void
costs_answer_run(struct answer_writer *a, struct run *run, const struct test_options *test)
{
	struct test_options logged = *test;
	struct trace trace = {0};
	struct buffer error = {0};

	if ((logged.messages = tmpfile()) == NULL)
		trouble_err("a temporary file");
	script_note_senders(true);
	run_test(run, &logged);
	script_note_senders(false);
	rewind(logged.messages);
	if (run_exit_status(run) == 0 && trace_read(&trace, logged.messages, &error))
		add_costs(a, run, test->workload, &trace);
	fclose(logged.messages);
	buffer_free(&error);
	trace_free(&trace);
}
