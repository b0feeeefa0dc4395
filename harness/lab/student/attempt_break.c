/*
 * Break: the right program must pass the student's scenario, and the mystery program must fail it. The student lists
 * operations and faults. The flags come from the stage, so a scenario can neither name a program nor change the
 * checker.
 */
#include <err.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "attempt.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/os/os.h"
#include "harness/run/faults/single_fault.h"
#include "harness/scenario/scenario.h"

#define HEAD_LINES 4   /* that eddy puts before the student's */
#define LATEST_S   120 /* no event may be later */

/* ---- the two programs ------------------------------------------------------------ */

static const char *
built_name(struct arena *arena, const char *name)
{
	return arena_printf(arena, "%s" ATTEMPT_BUILT, name);
}

bool
attempt_lab_has(const struct lab *lab, struct arena *arena, const char *name)
{
	return folder_has(arena, lab->folder, name) || folder_has(arena, lab->folder, built_name(arena, name));
}

/* Returns the name of a teacher's program if it is a file in the lab's folder, and NULL if it is linked into eddy. */
static const char *
own_program(const struct submission *s, const struct stage *stage, bool mystery)
{
	const char *name = mystery ? stage->wrong : stage->right;

	return name != NULL && attempt_lab_has(s->lab, s->arena, name) ? name : NULL;
}

/* Copies the source as `source`. If it lies in a subfolder, the rest of that comes along. */
static void
copy_own(const struct submission *s, const char *name, const char *folder, const char *source)
{
	const char *from = folder_path(s->arena, s->lab->folder, folder_parent(s->arena, name));
	const char *why, *text = folder_text(s->arena, s->lab->folder, name, &why);

	if (text == NULL || (strchr(name, '/') != NULL && (why = folder_copy_tree(s->arena, from, folder)) != NULL))
		errx(EXIT_ARGUMENTS, "%s", why);
	folder_remove(folder_path(s->arena, folder, folder_base(name)));
	folder_write(s->arena, folder, source, text);
}

/* Archives and platforms often drop the right to execute. */
static const char *
runnable(const char *path)
{
	if (!os_is_program(path))
		errx(EXIT_ARGUMENTS, "%s is not executable: chmod +x", path);
	return path;
}

/* It is built as a student's node, but unconfined. */
const char *
attempt_build_own(const struct submission *s, const struct language *language, const char *name, const char *folder)
{
	const char *source = arena_printf(s->arena, "node%s", language->suffix), *said;
	struct submission trusted = *s;

	if (!folder_has(s->arena, s->lab->folder, name))
		return runnable(folder_path(s->arena, s->lab->folder, built_name(s->arena, name)));
	trusted.confine = NULL;
	if (folder_type(folder) == 0) {
		folder_create(folder, 0700);
		kit_copy_helper(s->arena, language, folder);
		copy_own(s, name, folder, source);
		if (!kit_build(&trusted, language, KIT_BUILD, folder, source, folder, &said))
			errx(EXIT_ARGUMENTS, "%s does not build (as %s):\n%s", name, source, said);
	}
	return folder_path(s->arena, folder, "program");
}

/* Adds the flags that name the program. Returns whether it is on eddy's library or a helper, and so takes --data-dir.
 */
static bool
add_program(struct shell_words *words, const struct submission *s, const struct stage *stage, bool mystery)
{
	const char *own = own_program(s, stage, mystery), *linked = mystery ? stage->wrong : stage->right, *path;
	const struct language *language;

	if (own == NULL) {
		shell_words_add_flag(
		    words, "--node", linked != NULL ? linked : arena_printf(s->arena, "lab:%s", s->lab->name));
		return true;
	}
	if ((language = kit_language_of(kit_languages(s->arena), own)) == NULL) {
		if (!os_is_program(path = folder_path(s->arena, s->lab->folder, own)))
			errx(EXIT_ARGUMENTS,
			    "%s is neither a source file in a language of the labs nor executable: chmod +x", own);
		shell_words_add_flag(words, "--bin", path);
		return false;
	}
	path = folder_absolute(s->arena, folder_path(s->arena, s->out, ATTEMPT_BUILDS));
	path = arena_printf(s->arena, "%s/%s-%d", path, mystery ? "mystery" : "right", stage->number);
	shell_words_add_flag(words, "--bin", attempt_build_own(s, language, own, path));
	shell_words_add(words, "--cooperative");
	return true;
}

static void
write_head(struct buffer *text, const struct submission *s, const struct stage *stage, bool mystery)
{
	struct shell_words words = {.arena = s->arena};
	struct options options;
	bool takes_disk;

	shell_words_add_flag(&words, "--transit", "0"); /* students work out the times themselves */
	if (own_program(s, stage, mystery) != NULL)
		shell_words_add_flag(&words, "--date", s->date);
	attempt_add_flags(&words, stage->lines[0].run);
	takes_disk = add_program(&words, s, stage, mystery);
	shell_words_add(&words, "--");
	shell_words_add_list(&words, stage->lines[0].run->node_args);
	if (takes_disk)
		shell_words_add_flag(&words, "--data-dir", "disk");
	if (mystery && stage->wrong == NULL)
		shell_words_add_flag(&words, "--bug", arena_printf(s->arena, "%d", stage->number));
	attempt_options(&options, COMMAND_SIM, &words);
	options.test.schedule.inspects = INSPECTS_NOTHING; /* the student's own operations must show the bug */
	scenario_write_run(text, &options);
	buffer_append_string(text, "conclude\n");
}

/* A teacher's program that dies in a run without any event is the lab's mistake, and must cost no points. */
static void
check_own(const struct submission *s, const struct stage *stage, bool mystery)
{
	struct buffer text = {0}, error = {0};
	struct scenario scenario = {0};
	struct run run;

	if (own_program(s, stage, mystery) == NULL)
		return;
	write_head(&text, s, stage, mystery);
	if (!scenario_parse(&scenario, text.bytes, text.length, NULL, &error))
		errx(EXIT_ARGUMENTS, "the flags of this stage: %s", buffer_string(&error));
	test_silence(&scenario.options.test, TEST_NEEDS_VERDICT);
	run_test(&run, &scenario.options.test);
	if (run.crashed)
		errx(EXIT_ARGUMENTS, "%s does not run: %s", own_program(s, stage, mystery), buffer_string(&run.report));
	run_free(&run);
}

/* ---- the student's scenario -------------------------------------------------------- */

/* What the student has written. */
struct break_file {
	const char *name, *lines;
	bool is_whole; /* it is a file as eddy writes them, which begins with `format` */
};

/* Turns the first line that is neither blank nor a comment into a comment, if it begins with this word. */
static bool
comment_out(char *text, const char *word)
{
	text += strspn(text, " \t\r\n");
	while (*text == '#') {
		text += strcspn(text, "\n");
		text += strspn(text, " \t\r\n");
	}
	if (strcspn(text, " \t\r\n") != strlen(word) || strncmp(text, word, strlen(word)) != 0)
		return false;
	*text = '#';
	return true;
}

/* The head of a whole file is never read. Its lines keep their places, for the numbers in error messages. */
static struct break_file
answer_of(struct arena *arena, const char *name, const char *text)
{
	char *lines = arena_copy(arena, text, strlen(text));
	const bool is_whole = comment_out(lines, "format");

	if (is_whole)
		comment_out(lines, "run");
	return (struct break_file){.name = name, .lines = lines, .is_whole = is_whole};
}

/* Counts the line of "line 7: ..." as the student's editor does. */
static const char *
renumber(struct arena *arena, const char *name, const char *error)
{
	char *rest;
	long line = strtol(error + strcspn(error, " "), &rest, 10);

	return arena_printf(arena, "%s:%ld%s", name, line - HEAD_LINES, rest);
}

static int64_t
last_event(const struct scenario *scenario)
{
	int64_t last = 0;

	for (size_t i = 0; i < scenario->operations.count; i++)
		last = MAX(last, scenario->operations.ops[i].time);
	for (size_t i = 0; i < scenario->faults.count; i++)
		last = MAX(last, scenario->faults.events[i].time);
	return last;
}

/* A whole file keeps the end that it was played with. Else a second is added, or faults would end with the last event.
 */
static int64_t
end_of(const struct scenario *scenario, const struct break_file *answer)
{
	const int64_t end = scenario->operations.end, last = last_event(scenario);

	return answer->is_whole && end >= last ? end : MAX(end, last) + S_NS;
}

static bool
is_too_long(const struct scenario *scenario)
{
	return last_event(scenario) > LATEST_S * S_NS || scenario->operations.end > (LATEST_S + 1) * S_NS;
}

static const char *
check_rules(struct arena *arena, const struct stage *stage, const struct scenario *scenario, const char *name)
{
	const struct op_list *ops = &scenario->operations;
	size_t events = ops->count + scenario->faults.count;

	if (scenario->choices.count > 0 || ops->lists_finals)
		return arena_printf(arena, "%s: a lab does not allow 'choice' or 'final' lines", name);
	if (ops->count == 0)
		return arena_printf(arena, "%s has no operation yet", name);
	if (events > (size_t)stage->most)
		return arena_printf(
		    arena, "%s has %zu operations and faults; the limit is %d", name, events, stage->most);
	for (size_t i = 0; i < scenario->faults.count; i++) {
		const struct fault_event *event = &scenario->faults.events[i];
		const bool at_service = single_fault_is_at_service(event->single);

		if (!(at_service ? faults_allow_at_service : faults_allow)(
			scenario->options.test.nemesis.faults, event->kind))
			return arena_printf(arena, "%s: this stage does not allow the fault '%s'%s", name,
			    faults[event->kind].name, at_service ? " between a node and a service" : "");
	}
	return is_too_long(scenario) ? arena_printf(arena, "%s: times are seconds, and the limit is %d", name, LATEST_S)
				     : NULL;
}

/* Returns NULL, or why the answer is no scenario. */
static const char *
read_answer(struct scenario *scenario, const struct submission *s, const struct stage *stage,
    const struct break_file *answer, bool mystery)
{
	struct buffer text = {0}, error = {0};

	write_head(&text, s, stage, mystery);
	buffer_append_string(&text, answer->lines);
	if (!scenario_parse(scenario, text.bytes, text.length, NULL, &error))
		return renumber(s->arena, answer->name, buffer_string(&error));
	if (test_refusal(&scenario->options.test) != NULL)
		return renumber(s->arena, answer->name, test_refusal(&scenario->options.test));
	scenario->operations.end = end_of(scenario, answer);
	scenario->options.test.schedule.inspects = INSPECTS_NOTHING; /* whatever the answer says */
	return NULL;
}

static const char *
quoted_path(struct arena *arena, const char *folder, const char *name)
{
	struct buffer path = {0};

	shell_words_quote(&path, folder_path(arena, folder, name));
	return words_take(arena, &path);
}

/* Leaves a scenario of the mystery program to play with, even if nothing is run. It has the answer, if that can run. */
static void
write_playable(const struct submission *s, const struct stage *stage, const struct break_file *answer)
{
	struct scenario scenario = {0};

	if (read_answer(&scenario, s, stage, answer, true) != NULL || is_too_long(&scenario)) {
		scenario_free(&scenario);
		if (read_answer(&scenario, s, stage, &(struct break_file){.name = answer->name, .lines = ""}, true) !=
		    NULL)
			return;
	}
	folder_write(s->arena, s->out, "scenario", scenario_text(s->arena, &scenario));
	scenario_free(&scenario);
}

static const char *
try_program(const struct submission *s, const struct stage *stage, const struct break_file *answer, bool mystery)
{
	const char *name = answer->name, *why;
	struct scenario scenario = {0};
	enum verdict verdict;

	if ((why = read_answer(&scenario, s, stage, answer, mystery)) != NULL ||
	    (why = check_rules(s->arena, stage, &scenario, name)) != NULL)
		return why;
	folder_write(s->arena, s->out, "scenario", scenario_text(s->arena, &scenario));
	why = attempt_run(s, stage, &scenario.options, &verdict);
	if (mystery ? why != NULL && verdict != VERDICT_UNKNOWN : why == NULL)
		return NULL;
	if (s->confine == NULL)
		printf("To see every message, until you run eddy lab again: eddy sim %s --transcript\n",
		    quoted_path(s->arena, s->out, "scenario"));
	if (mystery && why != NULL)
		return arena_printf(s->arena, "%s must lead to a wrong answer, but gives no verdict: %s", name, why);
	return mystery ? arena_printf(s->arena, "the mystery program survives %s", name)
		       : arena_printf(s->arena, "even the correct program does not pass %s: %s", name, why);
}

const char *
attempt_break(const struct submission *s, const struct stage *stage)
{
	const char *name = arena_printf(s->arena, "break-%d.txt", stage->number), *why;
	const char *lines = folder_text(s->arena, s->folder, name, &why);
	const struct break_file answer = answer_of(s->arena, name, lines != NULL ? lines : "");

	check_own(s, stage, false);
	check_own(s, stage, true);
	write_playable(s, stage, &answer);
	if (lines != NULL && (why = try_program(s, stage, &answer, false)) == NULL)
		why = try_program(s, stage, &answer, true);
	if (why != NULL && s->confine == NULL) /* a class gets no files */
		printf("To build %s by clicking in a browser: eddy play %s\n", name,
		    quoted_path(s->arena, s->out, "scenario"));
	return why;
}
