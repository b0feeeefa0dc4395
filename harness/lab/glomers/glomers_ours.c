/* Our node is a part of eddy, and its simulation is the same each time. So its figures last until eddy changes. */
#include <sys/stat.h>

#include <stdlib.h>

#include "glomers.h"
#include "harness/os/os.h"
#include "harness/os/shortcuts.h"
#include "harness/os/trouble.h"
#include "harness/run/store/output_file.h"
#include "harness/value/value_file.h"

/* Returns all that the figures depend on, or NULL if eddy cannot find its own file. */
static const char *
origin_of(const struct submission *s, const struct challenge *challenge)
{
	char *self = os_self();
	struct stat file;
	const bool found = self != NULL && stat(self, &file) == 0;

	free(self);
	if (!found)
		return NULL;
	return arena_printf(s->arena, "%s (inode %ju, %jd bytes, changed at %jd)",
	    glomers_command_of_ours(s, challenge), (uintmax_t)file.st_ino, (intmax_t)file.st_size,
	    (intmax_t)file.st_ctime);
}

const struct value *
glomers_ours_keep(const struct submission *s, const struct challenge *challenge, const struct glomers_run *run)
{
	const struct value *figures = run->record.results != NULL ? glomers_figures_of(s->arena, run) : NULL;
	const char *origin = origin_of(s, challenge);
	struct value *by_origin = value_collection(s->arena, VALUE_MAP);
	struct buffer text = {0}, error = {0};

	if (figures == NULL || origin == NULL)
		return figures;
	value_put_string(s->arena, by_origin, origin, figures);
	edn_write(&text, by_origin);
	if (!output_text(run->folder, GLOMERS_FIGURES, buffer_string(&text), &error))
		trouble_errx("%s", buffer_string(&error));
	buffer_free(&text);
	return figures;
}

const struct value *
glomers_ours_recall(const struct submission *s, const struct challenge *challenge, const char *folder)
{
	const char *origin = origin_of(s, challenge);

	return origin != NULL && shortcuts_are_allowed()
		   ? value_get(value_file_map(s->arena, folder, GLOMERS_FIGURES), origin)
		   : NULL;
}
