/* Removes the bulk of the runs of a passed challenge: messages, histories, logs and pages. A run can be repeated. */
#include <string.h>
#include <unistd.h>

#include "glomers.h"
#include "harness/lab/folder.h"

#define KEPT_BYTES_MAX 8000000 /* in the files of a challenge; with its folders that is below 10 MB */
#define DEPTH_MAX      2       /* of a run's own files in a store: WORKLOAD/TIME/ */

static bool
is_summary(const char *name)
{
	static const char *const names[] = {
	    GLOMERS_OUTPUT, RECORD_SUMMARY, GLOMERS_FIGURES, "results.edn", "results.json", "test.json"};

	for (size_t i = 0; i < sizeof(names) / sizeof(*names); i++)
		if (strcmp(name, names[i]) == 0)
			return true;
	return false;
}

/* *left is the number of bytes that may still be kept. The links to the latest run stay. */
static void
trim_folder(struct arena *arena, const char *folder, int depth, off_t *left)
{
	for (char **name = listing_names(arena, folder); name != NULL && *name != NULL; name++) {
		const char *path = folder_path(arena, folder, *name);
		struct stat status;

		if (lstat(path, &status) == -1 || S_ISLNK(status.st_mode))
			continue;
		if (S_ISDIR(status.st_mode) && depth < DEPTH_MAX)
			trim_folder(arena, path, depth + 1, left);
		else if (S_ISREG(status.st_mode) && is_summary(*name) && status.st_size <= *left)
			*left -= status.st_size;
		else
			folder_remove(path);
	}
}

void
glomers_trim(struct arena *arena, const char *out, const char *prefix, const char *spared)
{
	off_t left = KEPT_BYTES_MAX;

	for (char **name = folder_names(arena, out, S_IFDIR); *name != NULL; name++)
		if (strncmp(*name, prefix, strlen(prefix)) == 0 &&
		    (spared == NULL || strcmp(*name, folder_base(spared)) != 0))
			trim_folder(arena, folder_path(arena, out, *name), 0, &left);
}
