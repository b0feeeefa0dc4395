/*
 * `eddy lab grade`: arranges each submission of a class, runs `eddy lab` on it, and collects the marks. Only the
 * compiler and the nodes are confined. The eddy that judges them and writes the marks stays outside.
 */
#include <err.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "archive.h"
#include "deadline.h"
#include "feedback.h"
#include "grade.h"
#include "gradebook.h"
#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/names.h"
#include "harness/lab/student/confinement.h"
#include "harness/os/status_line.h"
#include "harness/shell/process_pool.h"
#include "harness/shell/shell_words.h"
#include "intake.h"
#include "regrade.h"
#include "settings.h"
#include "unfinished.h"

#define SLACK_S 60 /* for a submission, beyond the limits of its stages, the checked build and shrinking */

/* For a class that is an archive. */
#define EXPORT_BYTES_MAX   (INT64_C(4) << 30) /* unpacked */
#define EXPORT_ENTRIES_MAX 500000

#define STUDENTS "students" /* in the folder `out` */

/* In the folder `out`, while submissions are read. */
#define EXPORT   "export"
#define UNPACKED "unpacked"

struct marking {
	const char *student, *out;
	const char *digest;  /* see unfinished.h */
	const char *doubt;   /* as in struct intake */
	const char *attempt; /* says which one is graded; NULL: there was no choice */
	json_t *marks;       /* borrowed from the class */
	struct shell_words command;
	struct job job;
};

struct grading {
	const struct submission *s;
	const char *deadline; /* as deadline_parse() returns it; NULL: there is none */
	bool lacks_settings;  /* it updates a table whose deadline was not stored, and none was given */
	size_t undated;       /* submissions to which no deadline can apply */
	json_t *all;
	json_t *languages; /* for those that were tried: why nothing in it works, or an empty text */
	struct pool pool;
	struct unfinished unfinished;
	bool broke; /* eddy itself could not go on with some submission */
};

/* ---- a student's marks ----------------------------------------------------------------- */

static void
set_text(struct arena *arena, json_t *marks, const char *key, const char *text)
{
	json_object_set_new(marks, key, json_string(name_shown(arena, text)));
}

/* With a refusal the student gets no mark. */
static void
conclude(const struct submission *s, const struct marking *marking, const char *refusal)
{
	const char *notes = json_string_value(json_object_get(marking->marks, "notes"));
	const char *path = folder_path(s->arena, marking->out, FOLDER_REPORT);
	FILE *report = fopen(path, "a");

	if (report == NULL)
		err(EXIT_CRASH, "%s", path);
	if (*notes != '\0')
		fprintf(report, "Notes: %s.\n", notes);
	if (refusal != NULL) {
		set_text(s->arena, marking->marks, "reason", arena_printf(s->arena, "not marked: %s", refusal));
		fprintf(report, "Not marked: %s.\n", name_shown(s->arena, refusal));
	}
	if (fclose(report) == EOF)
		err(EXIT_CRASH, "%s", path);
	gradebook_write_results(s, marking->marks, marking->out);
	feedback_finish(s, marking->out);
}

/* Returns NULL, or why the points may be lost through no fault of the student's. */
static const char *
unfair(const struct grading *g, const struct marking *marking, const json_t *stages)
{
	struct arena *arena = g->s->arena;
	bool first_build = true;

	for (int i = 0; i < g->s->lab->stage_count; i++) {
		const char *reason = json_string_value(json_object_get(json_array_get(stages, (size_t)i), "reason"));
		bool doubtful = marking->doubt != NULL && first_build && g->s->lab->stages[i].task == TASK_BUILD;

		first_build &= g->s->lab->stages[i].task != TASK_BUILD;
		if (reason == NULL || *reason == '\0')
			continue;
		if (json_is_true(json_object_get(json_array_get(stages, (size_t)i), "timed_out")))
			return arena_printf(arena, "stage %d had %s; the machine may be too slow", i + 1, reason);
		if (doubtful && !json_is_true(json_object_get(json_array_get(stages, (size_t)i), "uses_library")))
			return arena_printf(arena, "%s, and stage %d fails: %s", marking->doubt, i + 1, reason);
	}
	return NULL;
}

/* Returns what `eddy lab` has written for a submission, or NULL. */
static json_t *
load_marks(struct arena *arena, const struct marking *marking)
{
	return json_load_file(folder_path(arena, marking->out, SUBMISSION_RESULTS "/" SUBMISSION_MARKS), 0, NULL);
}

/* The tables are up to date however eddy ends. JUnit's report may go to a pipe, so it is written only once. */
static void
write_tables(const struct grading *g)
{
	struct arena arena = {0};
	struct submission brief = *g->s;

	brief.arena = &arena;
	brief.junit = NULL;
	gradebook_write(&brief, g->all);
	arena_free(&arena);
}

static bool
collect(void *arg, struct job *job)
{
	struct grading *g = arg;
	const struct marking *marking = job->arg;
	json_auto_t *marks = job->status <= 1 ? load_marks(g->s->arena, marking) : NULL;
	const char *refusal =
	    marks != NULL ? unfair(g, marking, json_object_get(marks, "stages")) : "see " FOLDER_REPORT;

	g->broke |= marks == NULL;
	if (refusal == NULL)
		json_object_update(marking->marks, marks);
	status_erase();
	conclude(g->s, marking, refusal);
	if (refusal == NULL)
		unfinished_note(&g->unfinished, marking->student, marking->digest);
	write_tables(g);
	gradebook_print(g->s->arena, marking->marks);
	return false;
}

static void
show_progress(void *arg)
{
	const struct grading *g = arg;
	size_t done = 0;

	for (size_t i = 0; i < g->pool.count; i++)
		done += g->pool.jobs[i]->state == JOB_DONE;
	status_set(STATUS_TASK, "%zu of %zu submissions marked", done, g->pool.count);
}

/* ---- before the marking ------------------------------------------------------------------ */

/* Returns NULL, or why the submission cannot be marked. Its files are in memory only for this time. */
static const char *
arrange(const struct submission *s, const struct roster *roster, const struct student *student, struct marking *marking)
{
	struct arena arena = {0};
	struct submission brief = *s;
	struct upload *upload = arena_alloc(&arena, sizeof(*upload));
	const char *scratch = folder_path(&arena, folder_absolute(&arena, s->out), UNPACKED);
	struct intake intake = {.refusal = student->unclaimed, .notes = ""};

	brief.arena = &arena;
	if (intake.refusal == NULL && (intake.refusal = upload_read(upload, &arena, roster, student, scratch)) == NULL)
		intake = intake_arrange(&brief, upload, folder_path(&arena, marking->out, FOLDER_GRADED));
	if (intake.doubt != NULL)
		marking->doubt = arena_printf(s->arena, "%s", intake.doubt);
	if (intake.refusal != NULL) {
		intake.refusal = arena_printf(s->arena, "%s", intake.refusal);
		folder_remove(folder_path(&arena, marking->out, FOLDER_GRADED));
		intake.notes = "";
	}
	if (marking->attempt != NULL)
		intake.notes =
		    arena_printf(&arena, "%s%s%s", marking->attempt, *intake.notes != '\0' ? "; " : "", intake.notes);
	set_text(&arena, marking->marks, "notes", intake.notes);
	arena_free(&arena);
	return intake.refusal;
}

/* Returns NULL, or why no program in this language works here. It tries each language once. */
static const char *
try_language(struct grading *g, const struct language *language)
{
	const char *why, *said;

	if (json_object_get(g->languages, language->name) == NULL) {
		if ((why = confinement_try_language(g->s, language, &said)) != NULL)
			printf(
			    "The language %s does not work here. Its skeleton fails with:\n%s\n", language->name, said);
		set_text(g->s->arena, g->languages, language->name, why != NULL ? why : "");
	}
	why = json_string_value(json_object_get(g->languages, language->name));
	return *why != '\0' ? why : NULL;
}

/* Returns NULL, or why a program of the arranged submission would fail, whatever the student wrote. */
static const char *
lacking_tools(struct grading *g, const struct roster *roster, const struct marking *marking)
{
	const struct submission *s = g->s;
	const char *folder = folder_path(s->arena, marking->out, FOLDER_GRADED), *why = NULL;

	for (int i = 0; why == NULL && i < s->lab->stage_count; i++) {
		enum task task = s->lab->stages[i].task;
		const struct language *language;

		if (task != TASK_BUILD && task != TASK_REPAIR)
			continue;
		language = kit_language_in(s->arena, roster->languages, folder, task == TASK_BUILD ? "node" : "repair");
		if (language != NULL)
			why = try_language(g, language);
	}
	return why;
}

/* Processors that no other submission needs do this one's runs. */
static void
add_job(struct grading *g, struct marking *marking, size_t students)
{
	const struct submission *s = g->s;
	struct shell_words *command = &marking->command;
	int jobs = s->jobs / (int)MIN(students, (size_t)g->pool.capacity);

	shell_words_add_flag(command, s->eddy, "lab");
	shell_words_add_flag(command, "--in", FOLDER_GRADED);
	shell_words_add_flag(command, "--out", SUBMISSION_RESULTS);
	shell_words_add_flag(command, "--lab", s->lab->name);
	shell_words_add_flag(command, "--confine", s->confine);
	shell_words_add_flag(command, "--date", s->date);
	shell_words_add_flag(command, "--stage-limit", arena_printf(s->arena, "%d", s->limit_s));
	shell_words_add_flag(command, "--jobs", arena_printf(s->arena, "%d", jobs));
	if (s->minimise_by_clock)
		shell_words_add_flag(command, "--minimise-budget", arena_printf(s->arena, "%d", s->minimise_s));
	marking->job = (struct job){.argv = command->items,
	    .directory = marking->out,
	    .output = folder_path(s->arena, folder_absolute(s->arena, marking->out), FOLDER_REPORT),
	    .weight = 1,
	    .limit_ms = ((int64_t)s->limit_s * (s->lab->stage_count + 2) + SLACK_S) * 1000,
	    .arg = marking};
	g->pool.jobs[g->pool.count++] = &marking->job;
}

static void
remove_all(struct arena *arena, const char *folder, const char *const *names)
{
	for (; *names != NULL; names++)
		folder_remove(folder_path(arena, folder, *names));
}

/* Takes the mark that an interrupted grading has given to the same files, or else removes what that has left. */
static bool
recall(const struct grading *g, struct marking *marking)
{
	struct arena *arena = g->s->arena;
	json_auto_t *marks = NULL;

	marking->digest = unfinished_digest(&g->unfinished, folder_path(arena, marking->out, FOLDER_GRADED));
	if (unfinished_recall(&g->unfinished, marking->student, marking->digest))
		marks = load_marks(arena, marking);
	if (marks != NULL)
		json_object_update(marking->marks, marks);
	else
		remove_all(arena, marking->out,
		    (const char *const[]){SUBMISSION_RESULTS, FOLDER_REPORT, FOLDER_RESULTS, NULL});
	return marks != NULL;
}

static void
prepare(struct grading *g, const struct roster *roster, struct student *student)
{
	const struct submission *s = g->s;
	struct marking *marking = arena_alloc(s->arena, sizeof(*marking));
	json_t *marks = gradebook_new_row(s->arena, student); /* it lists the entries of all attempts */
	const struct chosen_attempt attempt = deadline_choose(s->arena, student, g->deadline);
	const char *refusal = attempt.refusal;

	*marking = (struct marking){.student = student->label,
	    .attempt = attempt.note,
	    .out = arena_printf(s->arena, "%s/" STUDENTS "/%s", s->out, student->label),
	    .marks = marks,
	    .command.arena = s->arena};
	json_object_set_new(marks, "late", json_boolean(student->late));
	if (g->unfinished.is_update)
		regrade_put_row(g->all, marks);
	else
		json_array_append_new(g->all, marks);
	g->undated += !attempt.is_dated;
	if (folder_type(marking->out) == 0)
		folder_create(marking->out, 0777);
	folder_remove(folder_path(s->arena, marking->out, FOLDER_GRADED));
	if (refusal == NULL)
		refusal = arrange(s, roster, student, marking);
	if (recall(g, marking)) {
		feedback_complete_submission(s, marking->out);
		gradebook_print(s->arena, marking->marks);
	} else if (refusal != NULL || (refusal = lacking_tools(g, roster, marking)) != NULL) {
		conclude(s, marking, refusal);
		gradebook_print(s->arena, marking->marks);
	} else {
		add_job(g, marking, roster->count);
	}
}

/* ---- the class ------------------------------------------------------------------------------ */

/* Returns NULL, or what is wrong with the class, in words that can follow its name. */
static const char *
read_class(struct roster *roster, const struct submission *s)
{
	struct archive_room room = {.bytes_max = EXPORT_BYTES_MAX, .entries_max = EXPORT_ENTRIES_MAX};
	const char *out = folder_absolute(s->arena, s->out), *folder = s->folder, *why;
	bool packed = folder_type(s->folder) != S_IFDIR;

	if (packed) {
		folder_create(folder = folder_path(s->arena, out, EXPORT), 0700);
		if ((why = archive_unpack(s->arena, s->folder, folder, &room)) != NULL)
			return why;
	}
	roster_read(roster, s->arena, folder, out, packed);
	return roster->refusal;
}

/* Removes the folders of students who have left the class since the grading began. */
static void
remove_former(const struct roster *roster, const char *students)
{
	for (char **name = listing_names(roster->arena, students); name != NULL && *name != NULL; name++) {
		size_t i = 0;

		while (i < roster->count && strcmp(roster->students[i].label, *name) != 0)
			i++;
		if (i == roster->count)
			folder_remove(folder_path(roster->arena, students, *name));
	}
}

/* Nobody can be marked, so a new folder `out` does not stay. */
static _Noreturn void
refuse(const struct grading *g, int status, const char *why)
{
	folder_remove(folder_path(g->s->arena, g->s->out, EXPORT));
	if (!g->unfinished.is_resumed && !g->unfinished.is_update)
		folder_remove(g->s->out);
	errx(status, "%s", why);
}

/* A deadline that was typed comes first. For one student it is an extension, and does not replace that of the class. */
static void
recall_settings(struct grading *g)
{
	const struct settings settings = settings_read(g->s);

	if (g->unfinished.is_update)
		settings_check_secret(&settings, g->s);
	if (g->deadline != NULL)
		return;
	g->lacks_settings = g->unfinished.is_update && !settings.is_known;
	if ((g->deadline = settings.deadline) != NULL)
		printf("The deadline of this grading is %s.\n", deadline_in_words(g->s->arena, g->deadline));
}

static void
begin(struct roster *roster, const struct grading *g, const char *class, const char *student)
{
	const struct submission *s = g->s;
	const char *students = folder_path(s->arena, s->out, STUDENTS), *why;

	remove_all(s->arena, s->out, (const char *const[]){EXPORT, UNPACKED, NULL});
	if (!g->unfinished.is_update)
		remove_all(s->arena, s->out, (const char *const[]){GRADEBOOK_CSV, SUBMISSION_MARKS, NULL});
	if ((why = read_class(roster, s)) != NULL ||
	    (student != NULL && (why = regrade_keep_only(roster, student, g->all)) != NULL))
		refuse(g, EXIT_ARGUMENTS, arena_printf(s->arena, "%s %s", class, name_shown(s->arena, why)));
	if (g->lacks_settings && regrade_needs_deadline(s->arena, roster->students, g->all))
		refuse(g, EXIT_ARGUMENTS,
		    arena_printf(s->arena,
			"%s is from an earlier release, which did not store the deadline: "
			"give it with --deadline, or give today's date if there was none",
			s->out));
	if ((why = confinement_try(s)) != NULL)
		refuse(g, EXIT_CRASH, why);
	if (folder_type(students) == 0)
		folder_create(students, 0777);
	if (g->unfinished.is_update)
		return;
	settings_write(s, g->deadline);
	remove_former(roster, students);
	if (g->unfinished.is_resumed)
		printf("Resuming the unfinished grading in %s.\n", s->out);
	if (*roster->left_out != '\0')
		printf("Left out, since they belong to no student: %s\n", name_shown(s->arena, roster->left_out));
}

static int
finish(const struct grading *g, int interrupt)
{
	size_t i, marked = 0, count = json_array_size(g->all);
	const json_t *marks;

	json_array_foreach (g->all, i, marks)
		marked += gradebook_has_mark(marks);
	gradebook_write(g->s, g->all);
	unfinished_close(&g->unfinished, interrupt == 0 && !g->broke);
	if (interrupt != 0) {
		printf("Interrupted: %zu of %zu submissions marked, in %s/" GRADEBOOK_CSV
		       ". Run the same command to continue.\n",
		    marked, count, g->s->out);
		return 128 + interrupt;
	}
	if (g->deadline != NULL && g->undated > 0)
		printf("The deadline does not apply to %s whose names have no date.\n",
		    words_count(g->s->arena, g->undated, "submission"));
	if (g->s->secret == NULL)
		puts("No secret was given, so this grading used the public seeds, which students can try themselves. "
		     "For other seeds, set $" CONFINEMENT_SECRET ".");
	printf("%zu of %zu submissions graded: %s has marks.csv, marks.json and students/NAME/" FOLDER_REPORT "\n",
	    marked, count, g->s->out);
	if (marked < count)
		printf("%zu %s no grade: see the rows that say \"not marked\".\n", count - marked,
		    count - marked == 1 ? "has" : "have");
	return g->broke ? EXIT_CRASH : marked < count ? GRADEBOOK_EXIT_UNMARKED : 0;
}

int
grade_class(const struct submission *given, const struct grade_choice *choice)
{
	struct submission s = *given;
	const bool is_update = choice->student != NULL && folder_has(s.arena, s.out, SUBMISSION_MARKS);
	json_auto_t *all = json_array(), *languages = json_object();
	struct grading g = {.s = &s, .all = all, .languages = languages};
	struct roster roster;
	char class[PATH_MAX];
	int interrupt;

	if ((s.folder = realpath(given->folder, class)) == NULL)
		err(EXIT_ARGUMENTS, "%s", given->folder);
	if (choice->deadline != NULL && (g.deadline = deadline_parse(s.arena, choice->deadline)) == NULL)
		errx(EXIT_ARGUMENTS, "--deadline takes " DEADLINE_FORM ", not '%s'", choice->deadline);
	unfinished_open(&g.unfinished, &s, is_update);
	if (is_update)
		regrade_read_table(all, &s);
	recall_settings(&g);
	begin(&roster, &g, given->folder, choice->student);
	/* A mere user can find the programs of other submissions that are being marked. */
	g.pool = (struct pool){
	    .capacity = confinement_is(&s, "user") ? 1 : s.jobs, .ended = collect, .tick = show_progress, .arg = &g};
	g.pool.jobs = arena_alloc(s.arena, roster.count * sizeof(struct job *));
	for (size_t i = 0; i < roster.count; i++)
		prepare(&g, &roster, &roster.students[i]);
	folder_remove(folder_path(s.arena, s.out, EXPORT));
	if (s.secret != NULL)
		setenv(CONFINEMENT_SECRET, s.secret, 1);
	write_tables(&g);
	interrupt = pool_run(&g.pool);
	status_clear(STATUS_TASK);
	return finish(&g, interrupt);
}
