/* Opens and closes files, and words what went wrong. */
#include "output_file.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

bool
output_complain(struct buffer *error, const char *folder, const char *name)
{
	const int code = errno;

	buffer_printf(error, "%s%s%s: %s", folder, *name != '\0' ? "/" : "", name, strerror(code));
	errno = code;
	return false;
}

FILE *
output_open(const char *folder, const char *name)
{
	struct buffer path = {0};
	FILE *out;

	buffer_printf(&path, "%s/%s", folder, name);
	out = fopen(buffer_string(&path), "we");
	buffer_free(&path);
	return out;
}

/* If a write failed long ago, errno no longer says why. One more byte meets the same error. */
bool
output_close(FILE *out, const char *folder, const char *name, struct buffer *error)
{
	int reason = 0;

	if (out == NULL)
		return output_complain(error, folder, name);
	if (ferror(out))
		reason = fputc('\n', out) == EOF || fflush(out) == EOF ? errno : EIO;
	if (fclose(out) == EOF && reason == 0)
		reason = errno;
	errno = reason;
	return reason == 0 || output_complain(error, folder, name);
}

static bool
make_folder(const char *path, struct buffer *error)
{
	return mkdir(path, 0777) == 0 || errno == EEXIST || output_complain(error, path, "");
}

bool
output_folder(const char *path, struct buffer *error)
{
	struct arena arena = {0};
	bool is_there = true;

	for (const char *slash = path; is_there && *slash != '\0' && (slash = strchr(slash + 1, '/')) != NULL;)
		is_there = make_folder(arena_copy(&arena, path, (size_t)(slash - path)), error);
	arena_free(&arena);
	return is_there && make_folder(path, error);
}

bool
output_link(const char *path, const char *target, struct buffer *error)
{
	return symlink(target, path) == 0 || errno == EEXIST || output_complain(error, path, "");
}

bool
output_text(const char *folder, const char *name, const char *text, struct buffer *error)
{
	FILE *file = output_open(folder, name);

	if (file != NULL)
		fputs(text, file);
	return output_close(file, folder, name, error);
}

bool
output_json(const char *folder, const char *name, const struct value *value, struct buffer *error)
{
	struct buffer json = {0};
	bool written;

	if (value == NULL)
		return true;
	json_write(&json, value);
	buffer_append_char(&json, '\n');
	written = output_text(folder, name, buffer_string(&json), error);
	buffer_free(&json);
	return written;
}
