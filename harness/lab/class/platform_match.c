/* Indexes the rows by their identifiers, and chooses the kind of identifier that a submission has. */
#include "platform_match.h"

#include <string.h>

#include "harness/lab/name_form.h"
#include "harness/lab/names.h"

enum kind { KIND_ID, KIND_LOGIN, KIND_NUMBER, KIND_NAME, KIND_MOODLE_NAME, KIND_GROUP, KIND_LABEL };

static const struct {
	const char *words;
	enum name_case letters;
} kinds[] = {
    [KIND_ID] = {"the id", NAME_FOLD_CASE},
    [KIND_LOGIN] = {"the login", NAME_FOLD_CASE},
    [KIND_NUMBER] = {"the student number", NAME_FOLD_CASE},
    [KIND_NAME] = {"the name", NAME_KEEP_CASE},
    [KIND_MOODLE_NAME] = {"the name", NAME_KEEP_CASE},
    [KIND_GROUP] = {"the group", NAME_KEEP_CASE},
    [KIND_LABEL] = {"the login, number or address", NAME_FOLD_CASE},
};

/* ---- the index ---------------------------------------------------------------------- */

/* Spreadsheets leave one blank between words, and may save a table as Latin-1. */
static const char *
normal_name(struct arena *arena, const char *name, enum name_case letters)
{
	return name_form(
	    arena, spreadsheet_words(arena, name_is_utf8(name) ? name : name_from_latin1(arena, name)), letters);
}

static const char *
moodle_name(struct arena *arena, const char *name)
{
	return normal_name(arena, export_name_as_moodle(arena, name), NAME_KEEP_CASE);
}

static const char *
canvas_name(struct arena *arena, const char *name)
{
	return export_name_as_canvas(arena, normal_name(arena, name, NAME_FOLD_CASE));
}

static const char *
key_of(struct arena *arena, enum kind kind, const char *text)
{
	return arena_printf(arena, "%d %s", (int)kind, normal_name(arena, text, kinds[kind].letters));
}

static size_t
row_at(const json_t *rows, size_t i)
{
	return (size_t)json_integer_value(json_array_get(rows, i));
}

static void
add(const struct platform_index *index, json_t *table, enum kind kind, const char *text, size_t row)
{
	const char *key;
	json_t *rows;

	if (*text == '\0')
		return;
	key = key_of(index->arena, kind, text);
	if ((rows = json_object_get(table, key)) == NULL)
		json_object_set_new_nocheck(table, key, rows = json_array());
	if (json_array_size(rows) == 0 || row_at(rows, json_array_size(rows) - 1) != row)
		json_array_append_new(rows, json_integer((json_int_t)row));
}

static void
add_name(const struct platform_index *index, json_t *table, const char *name, size_t row)
{
	add(index, table, KIND_NAME, name, row);
	add(index, table, KIND_MOODLE_NAME, export_name_as_moodle(index->arena, name), row);
}

static void
add_student(const struct platform_index *index, const struct book_student *student, size_t row)
{
	struct arena *arena = index->arena;

	add(index, index->rows, KIND_ID, student->id, row);
	add(index, index->rows, KIND_LOGIN, student->login, row);
	add(index, index->rows, KIND_NUMBER, student->number, row);
	add(index, index->rows, KIND_GROUP, export_name_as_moodle(arena, student->group), row);
	add_name(index, index->rows, student->name, row);
	if (*student->last_name != '\0') {
		add_name(
		    index, index->rows, arena_printf(arena, "%s, %s", student->last_name, student->first_name), row);
		add_name(
		    index, index->rivals, arena_printf(arena, "%s %s", student->last_name, student->first_name), row);
	}
	add(index, index->rows, KIND_LABEL, student->login, row);
	add(index, index->rows, KIND_LABEL, student->number, row);
	add(index, index->rows, KIND_LABEL, student->address, row);
	add(index, index->rivals, KIND_LABEL, student->id, row);
	add(index, index->rivals, KIND_LABEL, arena_copy(arena, student->address, strcspn(student->address, "@")), row);
}

void
platform_index_open(struct platform_index *index, struct arena *arena, const struct platform_book *book)
{
	*index = (struct platform_index){.arena = arena, .book = book, .rows = json_object(), .rivals = json_object()};
	for (size_t i = 0; i < book->count; i++)
		add_student(index, &book->students[i], i);
}

void
platform_index_close(struct platform_index *index)
{
	json_decref(index->rows);
	json_decref(index->rivals);
}

/* ---- looking up ----------------------------------------------------------------------- */

static struct platform_match
refuse(const char *why)
{
	return (struct platform_match){.refusal = why};
}

static const json_t *
rows_with(const struct platform_index *index, enum kind kind, const char *text)
{
	return json_object_get(index->rows, key_of(index->arena, kind, text));
}

static const struct book_student *
first_student(const struct platform_index *index, const json_t *rows)
{
	return &index->book->students[row_at(rows, 0)];
}

/* Returns whether an identifier may also mean a row other than the first of `rows`. */
static bool
has_rival(const struct platform_index *index, enum kind kind, const char *text, const json_t *rows)
{
	const char *key = key_of(index->arena, kind, text);
	const json_t *const others[] = {json_object_get(index->rows, key), json_object_get(index->rivals, key)};

	for (int i = 0; i < 2; i++)
		if (json_array_size(others[i]) > 1 || (others[i] != NULL && row_at(others[i], 0) != row_at(rows, 0)))
			return true;
	return false;
}

static struct platform_match
only_row(const struct platform_index *index, enum kind kind, const char *text)
{
	const json_t *rows = rows_with(index, kind, text);

	if (rows == NULL)
		return refuse(arena_printf(index->arena, "no row has %s '%s'", kinds[kind].words, text));
	if (has_rival(index, kind, text, rows))
		return refuse(arena_printf(index->arena, "several rows fit %s '%s'", kinds[kind].words, text));
	return (struct platform_match){.rows = rows};
}

/* For a person who has a login or a student number. The name counts only if the author or the row lacks that. */
static struct platform_match
match_account(const struct platform_index *index, enum kind kind, const char *account, const char *name)
{
	const struct book_student *student;
	struct platform_match named;

	if (*account == '\0')
		return only_row(index, KIND_NAME, name);
	if (rows_with(index, kind, account) != NULL || *name == '\0')
		return only_row(index, kind, account);
	if ((named = only_row(index, KIND_NAME, name)).refusal != NULL)
		return refuse(
		    arena_printf(index->arena, "%s, and %s", only_row(index, kind, account).refusal, named.refusal));
	student = first_student(index, named.rows);
	return *(kind == KIND_LOGIN ? student->login : student->number) == '\0' ? named
										: only_row(index, kind, account);
}

/* The teacher has chosen the label, so it may be of any kind. All kinds must then agree. */
static struct platform_match
match_label(const struct platform_index *index, const char *label)
{
	const json_t *rows = rows_with(index, KIND_LABEL, label);

	if (rows == NULL && (rows = rows_with(index, KIND_NAME, label)) == NULL)
		return refuse("no row has this login, student number, e-mail address or full name");
	if (has_rival(index, KIND_LABEL, label, rows) || has_rival(index, KIND_NAME, label, rows))
		return refuse("several rows fit it");
	return (struct platform_match){.rows = rows};
}

/* ---- the platforms -------------------------------------------------------------------- */

static struct platform_match
match_canvas(const struct platform_index *index, const struct export_name *origin)
{
	struct arena *arena = index->arena;
	const struct book_student *student;
	struct platform_match match;

	if (origin->is_anonymous)
		return refuse("it is anonymous: export the submissions again once the names are visible");
	if (index->book->platform != PLATFORM_CANVAS)
		return refuse("it has an id from Canvas, which only Canvas' gradebook has");
	match = only_row(index, KIND_ID, origin->id);
	if (!origin->is_ambiguous)
		return match;
	student = match.refusal == NULL ? first_student(index, match.rows) : NULL;
	if (student != NULL &&
	    strcmp(canvas_name(arena, origin->name),
		canvas_name(arena, arena_printf(arena, "%s%s", student->last_name, student->first_name))) == 0)
		return match;
	return refuse(arena_printf(arena, "%s may be a student's id, or the end of a group's name", origin->id));
}

/*
 * Groups have numbers, too, so the name must confirm that the number is a participant's. Before version 4.1, Moodle
 * exports a group's files once for each member, as in "Team Otter-Ada King_123".
 */
static struct platform_match
match_participant(const struct platform_index *index, const struct export_name *origin)
{
	struct arena *arena = index->arena;
	const struct platform_match match = only_row(index, KIND_ID, origin->id);
	const char *name = normal_name(arena, origin->name, NAME_KEEP_CASE);
	const struct book_student *student;

	if (match.refusal != NULL)
		return match;
	student = first_student(index, match.rows);
	for (const char *const *own = (const char *const[]){student->name, "Participant", NULL}; *own != NULL; own++)
		if (strcmp(name, moodle_name(arena, *own)) == 0 ||
		    strcmp(name, moodle_name(arena, arena_printf(arena, "%s-%s", student->group, *own))) == 0)
			return match;
	return refuse(
	    arena_printf(arena, "participant %s has another name, so that number may be a group's", origin->id));
}

static struct platform_match
match_worksheet(const struct platform_index *index, const struct export_name *origin)
{
	const struct platform_match participant = match_participant(index, origin);
	const json_t *members = rows_with(index, KIND_GROUP, origin->name);

	if (members == NULL && participant.refusal != NULL && index->book->has_groups)
		return only_row(index, KIND_GROUP, origin->name);
	if (members == NULL)
		return participant;
	if (participant.refusal == NULL)
		return refuse("it fits both a participant and a group");
	for (size_t i = 1; i < json_array_size(members); i++)
		if (strcmp(index->book->students[row_at(members, i)].group, first_student(index, members)->group) != 0)
			return refuse(
			    "several groups fit it, since Moodle removes punctuation from the names of files");
	return (struct platform_match){.rows = members};
}

/* Without the receipt, only the column's title can show where the assignment's title ends and the username begins. */
static struct platform_match
match_blackboard(const struct platform_index *index, const struct author *author)
{
	const char *title = index->book->assignment, *key = author->origin.key;

	if (*author->name != '\0' && *author->id == '\0')
		return refuse("its receipt has no username, as is the case for a group");
	if (*author->name != '\0')
		return match_account(index, KIND_LOGIN, author->id, author->name);
	if (!author->origin.is_ambiguous)
		return only_row(index, KIND_LOGIN, author->origin.id);
	if (strncmp(key, title, strlen(title)) == 0 && key[strlen(title)] == '_')
		return only_row(index, KIND_LOGIN, key + strlen(title) + 1);
	return refuse("it lacks Blackboard's receipt, so it is not clear where its username begins");
}

struct platform_match
platform_match(const struct platform_index *index, const struct author *author)
{
	switch (author->origin.platform) {
	case PLATFORM_CANVAS:
		return match_canvas(index, &author->origin);
	case PLATFORM_MOODLE:
		if (index->book->platform == PLATFORM_MOODLE && index->book->has_ids)
			return match_worksheet(index, &author->origin);
		return only_row(index, KIND_MOODLE_NAME, author->origin.name);
	case PLATFORM_BLACKBOARD:
		return match_blackboard(index, author);
	case PLATFORM_NONE:
		break;
	}
	if (*author->name == '\0' && *author->id == '\0')
		return match_label(index, author->label);
	return match_account(index, KIND_NUMBER, author->id, author->name);
}
