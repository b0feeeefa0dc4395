/* Tidies the folder of a student's results. */
#include "feedback.h"

#include <string.h>

#include "harness/lab/folder.h"
#include "harness/lab/student/kit.h"
#include "harness/os/file_read.h"
#include "harness/os/home.h"

void
feedback_complete_submission(const struct submission *s, const char *folder)
{
	const struct language *language;
	struct submission graded = *s;

	graded.folder = folder_path(s->arena, folder, FOLDER_GRADED);
	graded.noted_lab = s->lab->name;
	if (folder_type(graded.folder) != S_IFDIR)
		return;
	folder_remove(folder_path(s->arena, graded.folder, SUBMISSION_EDITOR_FLAGS));
	if ((language = kit_language_in(s->arena, kit_languages(s->arena), graded.folder, "node")) != NULL)
		kit_copy_helper(s->arena, language, graded.folder);
	if (strchr(s->lab->name, '/') == NULL && !folder_has(s->arena, graded.folder, SUBMISSION_NOTES))
		submission_write_notes(&graded);
}

/* Makes the paths that begin in a folder relative to it. Without a sandbox, compilers and interpreters print them. */
static void
remove_prefix(struct arena *arena, const char *folder, const char *name, const char *above)
{
	const char *prefix = arena_printf(arena, "%s/", above), *rest, *found;
	struct buffer old = {0}, new = {0};

	file_read(&old, folder_path(arena, folder, name), FILE_READ_ALL);
	for (rest = buffer_string(&old); (found = strstr(rest, prefix)) != NULL; rest = found + strlen(prefix))
		buffer_append(&new, rest, (size_t)(found - rest));
	if (rest != buffer_string(&old)) {
		buffer_append_string(&new, rest);
		folder_write(arena, folder, name, buffer_string(&new));
	}
	buffer_free(&old);
	buffer_free(&new);
}

void
feedback_finish(const struct submission *s, const char *folder)
{
	static const char *const kept[] = {SUBMISSION_MARKS, SUBMISSION_PAGE, SUBMISSION_SCENARIO, NULL};
	static const char *const texts[] = {FOLDER_REPORT, FOLDER_RESULTS, SUBMISSION_RESULTS "/" SUBMISSION_MARKS,
	    SUBMISSION_RESULTS "/" SUBMISSION_PAGE, NULL};
	const char *results = folder_path(s->arena, folder, SUBMISSION_RESULTS);

	feedback_complete_submission(s, folder);
	for (char **name = listing_names(s->arena, results); name != NULL && *name != NULL; name++) {
		const char *const *keep = kept;

		while (*keep != NULL && strcmp(*keep, *name) != 0)
			keep++;
		if (*keep == NULL)
			folder_remove(folder_path(s->arena, results, *name));
	}
	for (const char *const *name = texts; *name != NULL; name++) {
		remove_prefix(s->arena, folder, *name, folder_absolute(s->arena, folder));
		remove_prefix(s->arena, folder, *name, home_path(HOME_HEADERS));
	}
}
