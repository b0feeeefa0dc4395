/* Finds a student in a class and in its table. */
#include "regrade.h"

#include <err.h>
#include <string.h>

#include "deadline.h"
#include "gradebook.h"
#include "harness/exit.h"
#include "harness/lab/name_form.h"
#include "harness/lab/names.h"
#include "harness/options/start_date.h"

static bool
has_stages(const json_t *stages, const struct lab *lab)
{
	for (int i = 0; i < lab->stage_count; i++) {
		const json_t *stage = json_array_get(stages, (size_t)i);

		if (strcmp(gradebook_text(stage, "title"), lab->stages[i].title) != 0 ||
		    json_integer_value(json_object_get(stage, "possible")) != lab->stages[i].points)
			return false;
	}
	return json_array_size(stages) == (size_t)lab->stage_count;
}

void
regrade_read_table(json_t *all, struct submission *s)
{
	json_auto_t *rows = gradebook_read(s->arena, s->out);
	const json_t *row;
	int64_t seconds;
	size_t i;

	json_array_foreach (rows, i, row) {
		if (gradebook_has_mark(row) && !has_stages(json_object_get(row, "stages"), s->lab))
			errx(EXIT_ARGUMENTS,
			    "%s has the grades of a lab with other stages: name another folder with --out", s->out);
		if (!s->date_given && start_date_parse(gradebook_text(row, "date"), &seconds))
			s->date = arena_printf(s->arena, "%s", gradebook_text(row, "date"));
	}
	json_array_extend(all, rows);
}

/* Returns the row that has a student's label, or NULL. */
static const json_t *
row_of(struct arena *arena, const json_t *all, const struct student *student)
{
	const char *label = name_shown(arena, student->label);
	const json_t *row;
	size_t i;

	json_array_foreach (all, i, row)
		if (strcmp(gradebook_text(row, "student"), label) == 0)
			return row;
	return NULL;
}

/* Returns the platform and the id of a row as one text, or NULL if the id is not certain. */
static const char *
identity_of(struct arena *arena, const json_t *row)
{
	const struct export_name origin = gradebook_origin(arena, row);
	const bool has_receipt = origin.platform == PLATFORM_BLACKBOARD && *gradebook_text(row, "name") != '\0';
	const char *id = has_receipt ? gradebook_text(row, "id") : origin.is_ambiguous ? "" : origin.id;

	return *id != '\0' ? arena_printf(arena, "%d %s", (int)origin.platform, id) : NULL;
}

/* A platform may name the same student's entries in another way the next time, but keeps the id. */
static void
keep_label(struct arena *arena, struct student *student, const json_t *all)
{
	json_auto_t *own = gradebook_new_row(arena, student);
	const char *identity = identity_of(arena, own), *other;
	const json_t *row;
	size_t i;

	if (identity == NULL || row_of(arena, all, student) != NULL)
		return;
	json_array_foreach (all, i, row)
		if ((other = identity_of(arena, row)) != NULL && strcmp(other, identity) == 0 &&
		    strchr(gradebook_text(row, "student"), '/') == NULL)
			student->label = arena_printf(arena, "%s", gradebook_text(row, "student"));
}

const char *
regrade_keep_only(struct roster *roster, const char *wanted, const json_t *all)
{
	struct arena *arena = roster->arena;
	const char *name = name_form(arena, wanted, NAME_FOLD_CASE);
	struct student *found = NULL;
	size_t count = 0;

	for (struct student *student = roster->students; student < roster->students + roster->count; student++) {
		if (strcmp(name_shown(arena, student->label), wanted) == 0) {
			found = student;
			count = 1;
			break;
		}
		if (strcmp(name_form(arena, student->label, NAME_FOLD_CASE), name) == 0 ||
		    strcmp(name_form(arena, student->name, NAME_FOLD_CASE), name) == 0 ||
		    strcmp(student->id, wanted) == 0) {
			found = student;
			count++;
		}
	}
	if (count != 1)
		return arena_printf(arena,
		    "has %s '%s': --student takes the first column of " GRADEBOOK_CSV ", a name or an id",
		    count == 0 ? "no student" : "several students called", wanted);
	keep_label(arena, found, all);
	roster->students = found;
	roster->count = 1;
	return NULL;
}

bool
regrade_needs_deadline(struct arena *arena, const struct student *student, const json_t *all)
{
	json_auto_t *own = gradebook_new_row(arena, student);
	const json_t *row = row_of(arena, all, student);

	return *gradebook_origin(arena, own).attempt != '\0' &&
	       (!json_equal(json_object_get(row, "entries"), json_object_get(own, "entries")) ||
		   json_is_true(json_object_get(row, "late")) ||
		   strstr(gradebook_text(row, "notes"), DEADLINE_NOTE) != NULL);
}

void
regrade_put_row(json_t *all, json_t *row)
{
	const json_t *other;
	size_t i;

	json_array_foreach (all, i, other)
		if (json_equal(json_object_get(other, "student"), json_object_get(row, "student"))) {
			json_array_set_new(all, i, row);
			return;
		}
	json_array_append_new(all, row);
}
