/* The marks of a class as a table, as CSV, as JSON, as JUnit's XML, and in Gradescope's format. */
#include "gradebook.h"

#include <err.h>
#include <stdio.h>
#include <stdlib.h>

#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/names.h"
#include "harness/report/junit.h"

#define NOT_YET "not marked: the grading has not finished"

json_t *
gradebook_new_row(struct arena *arena, const struct student *student)
{
	json_t *marks = json_pack("{s:s, s:n, s:n, s:s, s:[], s:s, s:s, s:b, s:s, s:[]}", "student",
	    name_shown(arena, student->label), "points", "possible", "reason", NOT_YET, "stages", "name",
	    name_shown(arena, student->name), "id", name_shown(arena, student->id), "late", student->late, "notes", "",
	    "entries");

	for (const struct roster_entry *entry = student->entries; entry != NULL; entry = entry->next)
		json_array_append_new(json_object_get(marks, "entries"), json_string(name_shown(arena, entry->name)));
	return marks;
}

const char *
gradebook_text(const json_t *marks, const char *key)
{
	const char *text = json_string_value(json_object_get(marks, key));

	return text != NULL ? text : "";
}

/* Returns a number as text, which is empty if there is none. */
static const char *
number_in(struct arena *arena, const json_t *marks, const char *key)
{
	const json_t *number = json_object_get(marks, key);

	return json_is_integer(number) ? arena_printf(arena, "%d", (int)json_integer_value(number)) : "";
}

/* A row without a name and an id has only plain entries, even if a folder is named like one of Canvas' files. */
struct export_name
gradebook_origin(struct arena *arena, const json_t *marks)
{
	const json_t *entries = json_object_get(marks, "entries");
	struct export_name origin = export_name_read(arena, "", false, NULL);

	if (*gradebook_text(marks, "name") == '\0' && *gradebook_text(marks, "id") == '\0')
		return origin;
	for (size_t i = 0; i < json_array_size(entries); i++) {
		const char *name = json_string_value(json_array_get(entries, i));
		const char *const neighbours[] = {i > 0 ? json_string_value(json_array_get(entries, i - 1)) : NULL,
		    json_string_value(json_array_get(entries, i + 1))};
		const struct export_name entry = export_name_read(arena, name != NULL ? name : "", false, neighbours);

		if (origin.platform == PLATFORM_NONE)
			origin = entry;
		origin.is_ambiguous |= entry.is_ambiguous;
	}
	return origin;
}

bool
gradebook_has_mark(const json_t *marks)
{
	return json_is_integer(json_object_get(marks, "points"));
}

void
gradebook_print(struct arena *arena, const json_t *marks)
{
	const char *reason = gradebook_text(marks, "reason"), *notes = gradebook_text(marks, "notes");

	printf("%-24s %3s/%-3s  %s", gradebook_text(marks, "student"), number_in(arena, marks, "points"),
	    number_in(arena, marks, "possible"), reason);
	if (*notes != '\0' && gradebook_has_mark(marks))
		printf("%s[%s]", *reason != '\0' ? " " : "", notes);
	putchar('\n');
	fflush(stdout);
}

static void
write_json(const struct submission *s, const char *folder, const char *name, const json_t *json)
{
	char *text = json_dumps(json, JSON_INDENT(1));

	folder_write(s->arena, folder, name, arena_printf(s->arena, "%s\n", text));
	free(text);
}

/* ---- Gradescope -------------------------------------------------------------------- */

static json_t *
test_of(struct arena *arena, const json_t *stage)
{
	const char *outcome = gradebook_text(stage, "outcome"), *output = gradebook_text(stage, "reason");
	json_t *points = json_object_get(stage, "points"), *possible = json_object_get(stage, "possible");
	bool passed = strcmp(outcome, "passed") == 0;

	if (passed && !json_equal(points, possible))
		output = "Passed with the last hint.";
	return json_pack("{s:s, s:s, s:O, s:O, s:s, s:s}", "number", number_in(arena, stage, "stage"), "name",
	    gradebook_text(stage, "title"), "score", points, "max_score", possible, "status",
	    passed ? "passed" : "failed", "output", output);
}

/* The format demands a score, also where there is no mark. Its default for `output` is HTML. */
void
gradebook_write_results(const struct submission *s, const json_t *marks, const char *folder)
{
	const char *notes = gradebook_text(marks, "notes"), *output = gradebook_text(marks, "reason");
	json_auto_t *results = NULL;
	json_t *tests = json_array();
	const json_t *stage;
	size_t i;

	json_array_foreach (json_object_get(marks, "stages"), i, stage)
		json_array_append_new(tests, test_of(s->arena, stage));
	if (!gradebook_has_mark(marks))
		output = arena_printf(
		    s->arena, "%s\nThis score of 0 is not a grade. Hand in again, or tell your teacher.", output);
	else if (*output != '\0' && s->secret != NULL)
		output = "These runs used different seeds from yours. `eddy lab --secret WORD` draws new ones from any "
			 "word.";
	if (*notes != '\0')
		output = arena_printf(s->arena, "%s%sNotes: %s.", output, *output != '\0' ? "\n" : "", notes);
	results = json_pack("{s:I, s:s, s:s, s:s, s:o}", "score", json_integer_value(json_object_get(marks, "points")),
	    "output", output, "output_format", "text", "stdout_visibility", "after_published", "tests", tests);
	write_json(s, folder, FOLDER_RESULTS, results);
}

/* ---- the class ----------------------------------------------------------------------- */

/* RFC 4180. An apostrophe keeps spreadsheets from taking the text for a formula. */
static void
add_cell(struct buffer *csv, const char *text)
{
	buffer_append_string(csv, strspn(text, "=+-@") > 0 ? "\"'" : "\"");
	for (; *text != '\0'; text++)
		buffer_append(csv, *text == '"' ? "\"\"" : text, *text == '"' ? 2 : 1);
	buffer_append_char(csv, '"');
}

static void
write_csv(const struct submission *s, const json_t *all)
{
	struct buffer csv = {0};
	const json_t *marks;
	size_t i;

	buffer_append_string(&csv, "student,points,possible,");
	for (int stage = 1; stage <= s->lab->stage_count; stage++)
		buffer_printf(&csv, "stage %d,", stage);
	buffer_append_string(&csv, "reason,name,id,late,notes\n");
	json_array_foreach (all, i, marks) {
		const json_t *stages = json_object_get(marks, "stages");

		add_cell(&csv, gradebook_text(marks, "student"));
		buffer_printf(
		    &csv, ",%s,%s,", number_in(s->arena, marks, "points"), number_in(s->arena, marks, "possible"));
		for (int stage = 0; stage < s->lab->stage_count; stage++)
			buffer_printf(
			    &csv, "%s,", number_in(s->arena, json_array_get(stages, (size_t)stage), "points"));
		add_cell(&csv, gradebook_text(marks, "reason"));
		buffer_append_char(&csv, ',');
		add_cell(&csv, gradebook_text(marks, "name"));
		buffer_append_char(&csv, ',');
		add_cell(&csv, gradebook_text(marks, "id"));
		buffer_append_string(&csv, json_is_true(json_object_get(marks, "late")) ? ",late," : ",,");
		add_cell(&csv, gradebook_text(marks, "notes"));
		buffer_append_char(&csv, '\n');
	}
	folder_write(s->arena, s->out, GRADEBOOK_CSV, buffer_string(&csv));
	buffer_free(&csv);
}

static void
write_junit(const struct submission *s, const json_t *all)
{
	struct junit junit = {0};
	const json_t *marks;
	size_t i;

	json_array_foreach (all, i, marks)
		junit_add(&junit, &(struct junit_case){.group = s->lab->name,
				      .name = gradebook_text(marks, "student"),
				      .outcome = !gradebook_has_mark(marks)                 ? JUNIT_ERROR
						 : *gradebook_text(marks, "reason") == '\0' ? JUNIT_PASSED
											    : JUNIT_FAILED,
				      .message = gradebook_text(marks, "reason")});
	if (!junit_save(&junit, "eddy lab", s->junit))
		exit(EXIT_CRASH);
}

void
gradebook_write(const struct submission *s, const json_t *all)
{
	write_csv(s, all);
	write_json(s, s->out, SUBMISSION_MARKS, all);
	write_junit(s, all);
}

json_t *
gradebook_read(struct arena *arena, const char *folder)
{
	const char *path = folder_path(arena, folder, SUBMISSION_MARKS);
	json_error_t error;
	json_t *all = json_load_file(path, 0, &error);

	if (!json_is_array(all))
		errx(EXIT_ARGUMENTS, "%s has no grades of `eddy lab grade`: %s", folder,
		    all == NULL ? error.text : SUBMISSION_MARKS " is not an array");
	return all;
}
