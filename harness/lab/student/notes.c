/* The notes in a student's folder, and the hints that they count. */
#include <err.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "submission.h"

#define HINT_SHARE 5 /* the last hint costs one point in so many, rounded up */

static int
number_up_to(const json_t *json, int max)
{
	json_int_t number = json_integer_value(json);

	return number < 0 ? 0 : number > max ? max : (int)number;
}

/* Earlier releases noted the absolute path of a teacher's lab. */
static const struct lab *
load_noted(const struct submission *s, const char *name)
{
	const bool is_relative = strchr(name, '/') != NULL && *name != '/';
	const char *path = is_relative ? folder_path(s->arena, s->folder, name) : name;

	if (strchr(name, '/') != NULL && access(path, F_OK) == -1)
		errx(EXIT_ARGUMENTS,
		    SUBMISSION_NOTES
		    " names the lab %s, which is not there: copy that folder, too, or use --lab FOLDER",
		    name);
	return lab_load(s->arena, path);
}

void
submission_read_notes(struct submission *s)
{
	const char *why, *text = folder_text(s->arena, s->folder, SUBMISSION_NOTES, &why);
	json_auto_t *notes = text != NULL ? json_loads(text, 0, NULL) : NULL;
	const char *name = json_string_value(json_object_get(notes, "lab"));

	if (s->lab == NULL && text == NULL)
		errx(EXIT_ARGUMENTS,
		    "this is not the folder of a lab (%s): go there, or begin with `eddy lab start echo`", why);
	if (s->lab == NULL && name == NULL)
		errx(EXIT_ARGUMENTS,
		    SUBMISSION_NOTES " names no lab: write {\"lab\": \"NAME\"} into it, or use --lab NAME");
	if (s->lab == NULL)
		s->lab = load_noted(s, s->noted_lab = arena_printf(s->arena, "%s", name));
	s->stuck = number_up_to(json_object_get(notes, "stage"), s->lab->stage_count);
	for (int i = 0; i < s->lab->stage_count; i++)
		s->hints[i] = number_up_to(
		    json_array_get(json_object_get(notes, "hints"), (size_t)i), s->lab->stages[i].hint_count);
}

void
submission_write_notes(const struct submission *s)
{
	struct buffer text = {0};

	buffer_append_string(&text, "{\"lab\": ");
	json_write(&text, value_string(s->arena, s->noted_lab));
	buffer_printf(&text, ", \"stage\": %d, \"hints\": [", s->stuck);
	for (int i = 0; i < s->lab->stage_count; i++)
		buffer_printf(&text, "%s%d", i > 0 ? ", " : "", s->hints[i]);
	buffer_append_string(&text, "]}\n");
	folder_write(s->arena, s->folder, SUBMISSION_NOTES, buffer_string(&text));
	buffer_free(&text);
}

static int
price(const struct stage *stage)
{
	return (stage->points + HINT_SHARE - 1) / HINT_SHARE;
}

int
submission_points(const struct submission *s, const struct stage *stage)
{
	return stage->points - (s->hints[stage->number - 1] == LAB_HINTS ? price(stage) : 0);
}

void
submission_hint(struct submission *s, bool pay)
{
	int number = s->only > 0 ? s->only : s->stuck, *taken, free_count;
	const struct stage *stage;

	if (number == 0) {
		puts("No stage failed in the last run. `eddy lab hint --stage N` gives hints for any stage.");
		return;
	}
	stage = &s->lab->stages[number - 1];
	taken = &s->hints[number - 1];
	free_count = MIN(stage->hint_count, LAB_HINTS - 1);
	if (stage->hint_count == 0) {
		printf("Stage %d, %s, has no hints.\n", number, stage->title);
		return;
	}
	if (pay)
		*taken = stage->hint_count;
	else if (*taken < free_count)
		++*taken;
	submission_write_notes(s);
	printf("Stage %d, %s:\n", number, stage->title);
	for (int i = 0; i < *taken; i++)
		printf("  %d. %s\n", i + 1, stage->hints[i]);
	if (*taken < free_count)
		puts("Ask again for the next hint. It is free.");
	else if (*taken < stage->hint_count)
		printf("The last hint costs %d of %d points: eddy lab hint --stage %d --pay\n", price(stage),
		    stage->points, number);
}
