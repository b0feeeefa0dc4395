/* Reads piece by piece, so that pipes work too, and a high limit costs no memory. */
#include "file_read.h"

#include <errno.h>
#include <sys/param.h>
#include <sys/stat.h>

#define PIECE ((size_t)65536) /* bytes */

bool
file_read_stream(struct buffer *text, FILE *file, size_t max)
{
	size_t wanted, got;

	do {
		wanted = MIN(max, PIECE);
		got = fread(buffer_reserve(text, wanted), 1, wanted, file);
		text->length += got;
		max -= got;
	} while (got == wanted && max > 0);
	return ferror(file) == 0;
}

bool
file_read_stream_end(struct buffer *text, FILE *file, size_t max)
{
	long size = fseek(file, 0, SEEK_END) == 0 ? ftell(file) : 0;

	fseek(file, size > 0 && (size_t)size > max ? size - (long)max : 0, SEEK_SET);
	return file_read_stream(text, file, max);
}

static bool
open_and_read(struct buffer *text, const char *path, size_t max, bool (*reader)(struct buffer *, FILE *, size_t))
{
	FILE *file = fopen(path, "re");
	bool good;
	int error;

	if (file == NULL)
		return false;
	good = reader(text, file, max);
	error = errno;
	fclose(file);
	errno = error;
	return good;
}

bool
file_read(struct buffer *text, const char *path, size_t max)
{
	return open_and_read(text, path, max, file_read_stream);
}

bool
file_read_end(struct buffer *text, const char *path, size_t max)
{
	return open_and_read(text, path, max, file_read_stream_end);
}

bool
file_is_regular(const char *path)
{
	struct stat file;

	return path != NULL && stat(path, &file) == 0 && S_ISREG(file.st_mode);
}

bool
file_is_folder(const char *path)
{
	struct stat file;

	return path != NULL && stat(path, &file) == 0 && S_ISDIR(file.st_mode);
}
