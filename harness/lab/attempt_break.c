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
#include "folder.h"
#include "harness/exit.h"
#include "harness/os/os.h"
#include "harness/search/scenario.h"
#include "kit.h"

#define HEAD_LINES 3   /* that eddy puts before the student's */
#define LATEST_S   120 /* no event may be later */

/* ---- the two programs ------------------------------------------------------------ */

/* Returns the name of a teacher's program if it is a file in the lab's folder, and NULL if it is linked into eddy. */
static const char *
own_program(const struct submission *s, const struct stage *stage, bool mystery)
{
	const char *name = mystery ? stage->wrong : stage->right;

	return name != NULL && folder_has(s->arena, s->lab->folder, name) ? name : NULL;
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

/* Builds a source as a student's node, but unconfined. Returns the path of the program. */
static const char *
build_own(const struct submission *s, const struct language *language, const char *name, const char *folder)
{
	const char *source = arena_printf(s->arena, "node%s", language->suffix), *said;
	struct submission trusted = *s;

	trusted.confine = NULL;
	if (folder_type(folder) == 0) {
		folder_create(folder, 0700);
		kit_copy_helper(s->arena, language, folder);
		copy_own(s, name, folder, source);
		if (!kit_build(&trusted, language, folder, source, folder, &said))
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
	shell_words_add_flag(words, "--bin", build_own(s, language, own, path));
	shell_words_add(words, "--cooperative");
	return true;
}

static void
write_head(struct buffer *text, const struct submission *s, const struct stage *stage, bool mystery)
{
	struct shell_words words = {.arena = s->arena};
	struct options options;
	bool takes_disk;

	shell_words_add(&words, "--strict");
	shell_words_add_flag(&words, "--transit", "0"); /* students work out the times themselves */
	if (own_program(s, stage, mystery) != NULL)
		shell_words_add_flag(&words, "--date", s->date);
	attempt_add(&words, stage->series[0].run->flags);
	takes_disk = add_program(&words, s, stage, mystery);
	shell_words_add(&words, "--");
	attempt_add(&words, stage->series[0].run->node_args);
	if (takes_disk)
		shell_words_add_flag(&words, "--data-dir", "disk");
	if (mystery && stage->wrong == NULL)
		shell_words_add_flag(&words, "--bug", arena_printf(s->arena, "%d", stage->number));
	attempt_options(&options, COMMAND_SIM, &words);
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
	scenario.options.test.quiet = true;
	scenario.options.test.store = NULL;
	run_test(&run, &scenario.options.test);
	if (run.crashed)
		errx(EXIT_ARGUMENTS, "%s does not run: %s", own_program(s, stage, mystery), buffer_string(&run.report));
	run_free(&run);
}

/* ---- the student's scenario -------------------------------------------------------- */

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
	int64_t last = scenario->operations.end;

	for (size_t i = 0; i < scenario->operations.count; i++)
		last = MAX(last, scenario->operations.ops[i].time);
	for (size_t i = 0; i < scenario->faults.count; i++)
		last = MAX(last, scenario->faults.events[i].time);
	return last;
}

static const char *
check_rules(struct arena *arena, const struct stage *stage, const struct scenario *scenario, const char *name)
{
	const struct op_list *ops = &scenario->operations;
	size_t events = ops->count + scenario->faults.count;

	if (scenario->choices.count > 0 || ops->lists_finals)
		return arena_printf(arena, "%s: a lab allows no lines 'choice' or 'final'", name);
	if (ops->count == 0)
		return arena_printf(arena, "%s has no operation yet", name);
	if (events > (size_t)stage->most)
		return arena_printf(
		    arena, "%s has %zu operations and faults; the limit is %d", name, events, stage->most);
	for (size_t i = 0; i < scenario->faults.count; i++) {
		const struct fault_event *event = &scenario->faults.events[i];

		if (!faults_allow(scenario->options.test.nemesis.faults, event->kind))
			return arena_printf(
			    arena, "%s: this stage does not allow the fault '%s'", name, faults[event->kind].name);
	}
	return last_event(scenario) > LATEST_S * S_NS
		   ? arena_printf(arena, "%s: times are seconds, and the limit is %d", name, LATEST_S)
		   : NULL;
}

static const char *
try_program(const struct submission *s, const struct stage *stage, const char *name, const char *lines, bool mystery)
{
	struct buffer text = {0}, error = {0}, path = {0};
	struct scenario scenario = {0};
	enum verdict verdict;
	const char *why;

	write_head(&text, s, stage, mystery);
	buffer_append_string(&text, lines);
	if (!scenario_parse(&scenario, text.bytes, text.length, NULL, &error))
		return renumber(s->arena, name, buffer_string(&error));
	if ((why = check_rules(s->arena, stage, &scenario, name)) != NULL)
		return why;
	scenario.operations.end = last_event(&scenario) + S_NS; /* or faults would end with the last operation */
	text.length = 0;
	scenario_write(&text, &scenario);
	folder_write(s->arena, s->out, "scenario", buffer_string(&text));
	why = attempt_run(s, stage, stage->series[0].run, &scenario.options, &verdict);
	if (mystery ? why != NULL && verdict != VERDICT_UNKNOWN : why == NULL)
		return NULL;
	shell_words_quote(&path, folder_path(s->arena, s->out, "scenario"));
	printf("To see every message, until you run eddy lab again: eddy sim --replay %s --transcript\n",
	    buffer_string(&path));
	if (mystery && why != NULL)
		return arena_printf(s->arena, "%s must lead to a wrong answer, but gives no verdict: %s", name, why);
	return mystery ? arena_printf(s->arena, "the mystery program survives %s", name)
		       : arena_printf(s->arena, "even the right program does not pass %s: %s", name, why);
}

const char *
attempt_break(const struct submission *s, const struct stage *stage)
{
	const char *name = arena_printf(s->arena, "break-%d.txt", stage->number), *why;
	const char *lines = folder_text(s->arena, s->folder, name, &why);

	check_own(s, stage, false);
	check_own(s, stage, true);
	if (lines == NULL || (why = try_program(s, stage, name, lines, false)) != NULL)
		return why;
	return try_program(s, stage, name, lines, true);
}
