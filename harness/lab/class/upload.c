/* Collects the files of a submission. */
#include "upload.h"

#include <string.h>

#include "archive.h"
#include "harness/lab/names.h"

#define PLACE_MAX 700 /* bytes of a path: macOS has room for 1024 */

struct reader {
	struct upload *upload;
	struct arena *arena;
	const char *scratch;
	struct archive_room room;
	int archives;
};

/* Where a file or a folder stands in the submission. */
struct position {
	const char *shown, *place, *archive;
	int nesting;
};

static const char *add(struct reader *, const char *path, struct position);

/* A source that names its encoding, as Python's can, stays as it is. */
static bool
is_latin1(struct arena *arena, const char *text)
{
	return !name_is_utf8(text) && name_match(arena, "^([^\n]*\n)?[ \t]*#[^\n]*coding[:=]", text) == NULL;
}

/* Some editors end lines with a carriage return alone. Returns its argument, which may be NULL. */
static const char *
with_newlines(char *text)
{
	if (text != NULL && strchr(text, '\n') == NULL)
		for (char *end = text; (end = strchr(end, '\r')) != NULL;)
			*end = '\n';
	return text;
}

static const char *
add_file(struct reader *r, const char *path, struct position at)
{
	struct upload_file file = {
	    .shown = at.shown, .place = at.place, .archive = at.archive, .link = folder_type(path) == S_IFLNK};

	if (r->upload->count == FOLDER_FILES_MAX)
		return arena_printf(r->arena, "there are more than %d files", FOLDER_FILES_MAX);
	if (strlen(at.place) > PLACE_MAX)
		return arena_printf(r->arena, "a path is longer than %d bytes", PLACE_MAX);
	file.text = with_newlines(folder_text(r->arena, ".", path, &file.why));
	if (file.text == NULL)
		file.why = arena_printf(r->arena, "%s%s", at.shown, file.why + strlen(path));
	else if ((file.latin1 = is_latin1(r->arena, file.text)))
		file.text = name_from_latin1(r->arena, file.text);
	r->upload->files[r->upload->count++] = file;
	return NULL;
}

static const char *
add_folder(struct reader *r, const char *folder, struct position at)
{
	const char *why;

	for (char **name = folder_tree(r->arena, folder, &why); why == NULL && *name != NULL; name++)
		why = add(r, folder_path(r->arena, folder, *name),
		    (struct position){.shown = folder_path(r->arena, at.shown, *name),
			.place = folder_path(r->arena, at.place, *name),
			.archive = at.archive,
			.nesting = at.nesting});
	return why;
}

static const char *
add_archive(struct reader *r, const char *path, struct position at)
{
	const char *folder = arena_printf(r->arena, "%s/%d", r->scratch, r->archives++), *why;

	if (++at.nesting > UPLOAD_NESTING_MAX)
		return arena_printf(
		    r->arena, "archives are nested more than %d deep: %s", UPLOAD_NESTING_MAX, at.shown);
	if (r->archives > UPLOAD_ARCHIVES_MAX)
		return arena_printf(r->arena, "there are more than %d archives", UPLOAD_ARCHIVES_MAX);
	folder_create(folder, 0700);
	if ((why = archive_unpack(r->arena, path, folder, &r->room)) != NULL)
		return arena_printf(r->arena, "%s %s", at.shown, why);
	at.archive = at.shown;
	at.place = folder_parent(r->arena, at.place);
	return add_folder(r, folder, at);
}

static const char *
add(struct reader *r, const char *path, struct position at)
{
	if (folder_type(path) == S_IFDIR)
		return add_folder(r, path, at);
	if (folder_type(path) == S_IFREG && archive_stem(at.place) > 0)
		return add_archive(r, path, at);
	return add_file(r, path, at);
}

const char *
upload_read(struct upload *upload, struct arena *arena, const struct roster *roster, const struct student *student,
    const char *scratch)
{
	struct reader r = {.upload = upload,
	    .arena = arena,
	    .scratch = scratch,
	    .room = {.bytes_max = UPLOAD_BYTES_MAX, .entries_max = UPLOAD_ENTRIES_MAX}};
	const char *why = NULL;

	upload->count = 0;
	folder_create(scratch, 0700);
	for (const struct roster_entry *entry = student->entries; why == NULL && entry != NULL; entry = entry->next)
		why = add(&r, folder_path(arena, roster->folder, entry->name),
		    (struct position){.shown = entry->place, .place = entry->place, .archive = ""});
	folder_remove(scratch);
	return why;
}
