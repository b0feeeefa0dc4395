/* Reads the run and its test, and checks the row. */
#include "debug_command.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/explain/finding_run.h"
#include "harness/options/flag_parser.h"
#include "harness/os/os.h"
#include "harness/report/stored_run.h"
#include "harness/scenario/stored_test.h"
#include "harness/screen/next_command.h"
#include "harness/shell/shell_words.h"
#include "harness/source/source.h"

static const char usage[] =
    "usage: eddy debug [--store DIR] [--reply] [--sender | --timer] [--port N] [RUN] [ROW]\n"
    "Repeats a simulation, and opens gdb, Delve or pdb in the node that is about to handle a row.\n"
    "  RUN           the folder of a run (default: the last failure, or a newer run in the store)\n"
    "  ROW           the row's number in the transcript (default: the step that the failure points at)\n"
    "  --store DIR   the folder with all runs (default store)\n"
    "  --sender      stop in the node that sends the row\n"
    "  --reply       use the row's reply instead of its request\n"
    "  --timer       stop at the receiver's next step that is not triggered by a message\n"
    "  --port N      wait for an editor on this port of 127.0.0.1\n";

struct request {
	const char *all_rows; /* the command that lists the run's rows */
	struct arena arena;
	const char *store, *run, *row, *port;
	struct source_target target;
};

static const struct flag own_flags[] = {
    {FLAG_TEXT("store", offsetof(struct request, store))},
    {FLAG_SWITCH("sender", offsetof(struct request, target.at_sender))},
    {FLAG_SWITCH("reply", offsetof(struct request, target.at_reply))},
    {FLAG_SWITCH("timer", offsetof(struct request, target.at_timer))},
    {FLAG_TEXT("port", offsetof(struct request, port))},
    {FLAG_HELP},
    {0},
};

#define REFUSE(...) (fprintf(stderr, "eddy debug: " __VA_ARGS__), fputc('\n', stderr), EXIT_ARGUMENTS)

static int
take_arguments(struct request *r, char *const words[])
{
	if (*words != NULL && (words[1] != NULL || strspn(*words, "0123456789") < strlen(*words)))
		r->run = *words++;
	if (*words != NULL)
		r->row = *words++;
	if (*words != NULL)
		return REFUSE("only one row at a time: %s", *words);
	if (r->row != NULL && (r->target.row = (size_t)strtonum(r->row, 1, INT_MAX, NULL)) == 0)
		return REFUSE("a row is a positive number, not '%s'", r->row);
	if (r->port != NULL && (r->target.port = (int)strtonum(r->port, 1, UINT16_MAX, NULL)) == 0)
		return REFUSE("--port takes a number from 1 to 65535, not '%s'", r->port);
	if ((r->target.at_sender || r->target.at_reply || r->target.at_timer) && r->row == NULL)
		return REFUSE("--sender, --reply and --timer need a row");
	if (r->target.at_sender && r->target.at_timer)
		return REFUSE("--timer applies to the receiver. For a row that a timer sent, --sender is enough");
	r->run = r->run != NULL ? stored_test_folder(&r->arena, r->run) : stored_test_meant(&r->arena, r->store);
	r->all_rows = next_command(&r->arena, "why --transcript", r->run, NULL);
	return 0;
}

static int
check_row(const struct request *r, const struct transcript *t)
{
	const size_t row = r->target.row;

	if (t->trace->message_count == 0)
		return REFUSE("%s has no messages: simulate it again with --store", r->run);
	if (row > t->count)
		return REFUSE("the run has only %zu rows: `%s` lists them", t->count, r->all_rows);
	if (row != 0 && t->rows[row].message == NULL)
		return REFUSE("row %zu is not a message, so no node handles it: choose another row", row);
	if (r->target.at_reply && transcript_entry(t, t->rows[row].message)->reply == NULL)
		return REFUSE("row %zu has no reply: leave out --reply", row);
	return 0;
}

static int
debug(const struct request *r, const struct stored_run *run, const struct test_options *test)
{
	const struct evidence evidence = stored_run_evidence(run);
	struct explanation e;
	int status;

	explanation_begin(&e, &run->history, &run->trace);
	e.has_hung = value_equal(evidence_field(run->replay, "hung"), &value_true);
	if ((status = check_row(r, &e.transcript)) == 0) {
		if (r->target.row == 0 && value_get(run->source, "deciding") == NULL &&
		    !finding_of_run(&e.finding, &evidence)) {
			status = REFUSE("this run has no deciding step. Name a row: `%s` lists them", r->all_rows);
		} else {
			explanation_finish(&e);
			status = source_debug(&e, test, run->source, r->target);
		}
	}
	explanation_free(&e);
	return status;
}

/* Another eddy may take over the command. It does so in the run's directory. */
static int
build(struct request *r, const char *run, struct options *options)
{
	struct shell_words *words = shell_words_new(&r->arena);
	char *const *const typed = os_arguments;
	int status;

	shell_words_add_flag(words, os_arguments[0], "debug");
	if (r->port != NULL)
		shell_words_add_flag(words, "--port", r->port);
	if (r->target.at_sender)
		shell_words_add(words, "--sender");
	if (r->target.at_reply)
		shell_words_add(words, "--reply");
	if (r->target.at_timer)
		shell_words_add(words, "--timer");
	shell_words_add(words, run);
	if (r->row != NULL)
		shell_words_add(words, r->row);
	os_arguments = words->items;
	status = options_build(options);
	os_arguments = typed;
	return status;
}

int
debug_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = own_flags};
	struct request r = {0};
	struct stored_run run = {0};
	struct scenario test = {0};
	struct buffer error = {0};
	char path[PATH_MAX];
	int status;
	char **words = command_flags_parse(&syntax, &r, argc, argv, &status);

	if (words == NULL || (status = take_arguments(&r, words)) != 0)
		return status;
	if (realpath(r.run, path) == NULL)
		status = REFUSE("there is no run in %s: eddy sim stores its runs with --store DIR", r.run);
	else if (!stored_run_read(&run, r.run, NULL, &error))
		status = REFUSE("%s", buffer_string(&error));
	else if (!stored_test_read(&test, run.replay, &error))
		status = REFUSE("%s/" STORED_REPLAY ": %s", r.run, buffer_string(&error));
	else if ((status = build(&r, path, &test.options)) == 0)
		status = debug(&r, &run, &test.options.test);
	scenario_free(&test);
	stored_run_free(&run);
	buffer_free(&error);
	arena_free(&r.arena);
	return status;
}
