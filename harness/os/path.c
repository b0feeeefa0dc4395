/* Finds programs as a shell does. */
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "buffer.h"
#include "memory.h"
#include "os_internal.h"

bool
os_is_program(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && !S_ISDIR(status.st_mode) && access(path, X_OK) == 0;
}

char *
os_find_in_path(const char *name)
{
	const char *path = getenv("PATH");
	struct buffer found = {0};

	if (path == NULL || name[0] == '\0' || strchr(name, '/') != NULL)
		return NULL;
	for (const char *end; path != NULL; path = *end == '\0' ? NULL : end + 1) {
		char *directory;

		end = path + strcspn(path, ":");
		directory = memory_copy(path, (size_t)(end - path));
		found.length = 0;
		if (directory[0] != '/') {
			char *whole = realpath(directory[0] != '\0' ? directory : ".", NULL);

			free(directory);
			directory = whole;
		}
		buffer_printf(&found, "%s/%s", directory != NULL ? directory : "", name);
		free(directory);
		if (os_is_program(buffer_string(&found)))
			return found.bytes;
	}
	buffer_free(&found);
	return NULL;
}

char *
os_self_by_name(void)
{
	char *found = os_find_in_path(os_arguments[0]), *path = realpath(found != NULL ? found : os_arguments[0], NULL);

	free(found);
	return path;
}
