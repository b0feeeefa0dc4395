/*
 * eddy in WebAssembly. worker.js starts a new instance for each request, with files that exist only in its memory:
 *
 *	play HEAD REQUEST ANSWER	reads two files, and writes the third (harness/play/play.h)
 *	check ANSWER FLAG... HISTORY	prints what `eddy check` says on a terminal, and writes a line for page/files.js
 *	exercise ANSWER [TEST]		lists the challenges, or runs one of their tests (exercise.h)
 */
#include <signal.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "absent.h"
#include "exercise.h"
#include "harness/cli/check_command.h"
#include "harness/cli/check_isolation.h"
#include "harness/cli/check_screen.h"
#include "harness/exit.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "harness/play/answer.h"
#include "harness/play/play.h"
#include "harness/report/summary.h"
#include "harness/run/workload/workload.h"
#include "harness/scenario/scenario.h"
#include "harness/value/json_blocks.h"
#include "script.h"

static const char *
read_whole(struct buffer *text, const char *path)
{
	if (!file_read(text, path, SIZE_MAX))
		trouble_err("%s", path);
	return buffer_string(text);
}

static struct answer_writer
open_answer(const char *path)
{
	const struct answer_writer answer = {.out = fopen(path, "w")};

	if (answer.out == NULL)
		trouble_err("%s", path);
	return answer;
}

static bool
can_run(const struct node_options *node)
{
	return node->program != NULL || (node->cooperative && strcmp(node->bin, SCRIPT_BIN) == 0);
}

/* Other mistakes in the head are left to play_answer(). */
static bool
names_own_program(const char *head)
{
	struct scenario scenario = {0};
	const struct options *o = &scenario.options;
	struct buffer error = {0};
	bool is_own;

	scenario_parse(&scenario, head, strlen(head), NULL, &error);
	is_own = o->source != NULL || (options_bin(o) != NULL && !can_run(&o->test.cluster.node));
	scenario_free(&scenario);
	buffer_free(&error);
	return is_own;
}

static int
play(const char *head_path, const char *request_path, const char *answer_path)
{
	struct buffer head = {0}, request = {0};
	struct answer_writer answer = open_answer(answer_path);

	if (names_own_program(read_whole(&head, head_path)))
		answer_say(&answer, "error", "the scenario names a program or a C file, but " ABSENT_REMEDY);
	else
		play_answer(buffer_string(&head), read_whole(&request, request_path), answer.out);
	fclose(answer.out);
	trouble_check();
	return 0;
}

static int
exercise(const char *answer_path, const char *test)
{
	struct answer_writer answer = open_answer(answer_path);

	if (test == NULL)
		exercise_list(&answer);
	else
		exercise_test(&answer, (int)strtol(test, NULL, 10));
	fclose(answer.out);
	trouble_check();
	return 0;
}

/* Returns the workload of Maelstrom that has the transactions of the judging model, or NULL. It has further rules. */
static const char *
workload_for_model(struct arena *arena, const struct judgement *judgement)
{
	const struct workload *workload;

	if (judgement->name == NULL || judgement->is_workload)
		return NULL;
	workload = workload_find(arena_printf(arena, "txn-%s", judgement->name));
	return workload != NULL ? workload->name : NULL;
}

static void
tell_history(void *arg, const char *path, const struct judgement *judgement, const struct check_run *run)
{
	struct answer_writer *a = arg;
	const struct isolation models = check_isolation(&a->arena, judgement, &run->options);
	struct value *usual = value_collection(&a->arena, VALUE_MAP);

	answer_begin(a, "history");
	for (size_t i = 0; models.judged != NULL && i < ISOLATION_MODELS; i++)
		value_put_string(&a->arena, usual, models.usual[i].name,
		    value_string(&a->arena, verdict_name(models.usual[i].verdict)));
	answer_text(a, "verdict", verdict_name(verdict_of(judgement->results)));
	if (verdict_of(judgement->results) == VERDICT_VALID) {
		const struct summary summary = summary_of_history(judgement->history, judgement->results, NULL, NULL);

		answer_text(a, "remark", summary_remark(&a->arena, &summary));
	}
	answer_text(a, "workload", workload_for_model(&a->arena, judgement));
	answer_text(a, "model", models.judged);
	answer_value(
	    a, "isAssumed", value_bool(run->flags == NULL && !check_has_flag(&run->options, "consistency-models")));
	answer_text(a, "words", models.words);
	answer_value(a, "usual", usual);
	if (verdict_of(judgement->results) == VERDICT_INVALID) {
		check_page(path, judgement, run, NULL, answer_open_text(a));
		answer_close_text(a, "page");
	}
	answer_end(a);
}

static int
check(const char *answer_path, int count, char *words[])
{
	struct answer_writer answer = open_answer(answer_path);
	struct options options;
	struct buffer text = {0};

	switch (options_parse(&options, COMMAND_CHECK, count, words, &text)) {
	case PARSE_OK:
		break;
	case PARSE_HELP:
		fputs(buffer_string(&text), stdout);
		return 0;
	case PARSE_BAD:
		fprintf(stderr, "eddy: %s\n", buffer_string(&text));
		return EXIT_ARGUMENTS;
	}
	if (options.answer == ANSWER_USUAL)
		options.answer = ANSWER_WORDS;
	return check_file(&options, options.histories[0], tell_history, &answer);
}

/* The handler of trouble_open() asks who has raised the signal, which emscripten does not tell. */
static void
on_no_memory(int)
{
	trouble_errx("out of memory");
}

/* The instance is thrown away afterwards, so nothing needs to be freed. */
int
main(int argc, char *argv[])
{
	os_arguments = argv;
	json_blocks_serve();
	trouble_before_exec(); /* as for a job of another eddy, trouble gets an exit status of its own */
	trouble_open();
	sigaction(SIGURG, &(struct sigaction){.sa_handler = on_no_memory}, NULL);
	if (argc == 5 && strcmp(argv[1], "play") == 0)
		return play(argv[2], argv[3], argv[4]);
	if (argc > 2 && strcmp(argv[1], "exercise") == 0)
		return exercise(argv[2], argv[3]);
	if (argc > 2 && strcmp(argv[1], "check") == 0)
		return check(argv[2], argc - 3, argv + 3);
	return EXIT_ARGUMENTS;
}
