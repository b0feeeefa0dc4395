/*
 * Saves scenarios without losing what somebody has written by hand. To recognise its own files, eddy puts a checksum of
 * the text into the last six digits of the file's modification time, in nanoseconds. Any other file counts as edited,
 * so a copied file, or a file system with coarser times, at worst costs a needless copy.
 */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "fnv.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/shell/shell_words.h"
#include "scenario.h"

#define CHECKSUMS 1000000

/* It is never 0, which is what coarse times end with. */
static long
checksum(const struct buffer *text)
{
	uint64_t hash = FNV_BASIS;

	for (size_t i = 0; i < text->length; i++)
		hash = fnv_add(hash, (unsigned char)text->bytes[i]);
	return 1 + (long)(hash % (CHECKSUMS - 1));
}

/* /dev/stdout does not count, even if it leads to a file. */
static bool
is_regular(const char *path, struct stat *status)
{
	return strcmp(path, "/dev/stdout") != 0 && stat(path, status) == 0 && S_ISREG(status->st_mode);
}

static void
mark_as_unedited(const char *path, const struct buffer *text)
{
	struct stat status;
	struct timespec modified;

	if (!is_regular(path, &status))
		return;
	modified = status.st_mtim;
	modified.tv_nsec += checksum(text) - modified.tv_nsec % CHECKSUMS;
	utimensat(AT_FDCWD, path, (const struct timespec[]){modified, modified}, 0);
}

static bool
write_file(const char *path, const char *mode, const struct buffer *text)
{
	FILE *file = fopen(path, mode);
	bool is_written;

	if (file == NULL)
		return false;
	is_written = fwrite(text->bytes, 1, text->length, file) == text->length;
	return fclose(file) == 0 && is_written;
}

static void
warn_of_copy(const char *path, const char *copy)
{
	struct buffer command = {0};

	shell_words_quote(&command, os_arguments[0]);
	shell_words_quote_all(&command, (const char *const[]){"sim", copy, NULL});
	fprintf(stderr,
	    "eddy: warning: this command overwrites %s, which may have been edited. Its text is now in %s.\n"
	    "To replay that: %s\n",
	    path, copy, buffer_string(&command));
	buffer_free(&command);
}

/* Writes the text to the first free one of PATH.1, PATH.2, ... Returns false, and sets errno, if that fails. */
static bool
write_copy(const char *path, const struct buffer *text)
{
	struct buffer copy = {0};
	bool is_written;
	int number = 0;

	do {
		copy.length = 0;
		buffer_printf(&copy, "%s.%d", path, ++number);
		is_written = write_file(buffer_string(&copy), "wx", text);
	} while (!is_written && errno == EEXIST);
	if (is_written)
		warn_of_copy(path, buffer_string(&copy));
	buffer_free(&copy);
	return is_written;
}

bool
scenario_keep_edited(const char *path, struct buffer *error)
{
	struct buffer text = {0};
	struct stat status;
	bool is_safe;

	if (!is_regular(path, &status) || status.st_size == 0 || access(path, W_OK) == -1)
		return true;
	is_safe = file_read(&text, path, FILE_READ_ALL) &&
		  (status.st_mtim.tv_nsec % CHECKSUMS == checksum(&text) || write_copy(path, &text));
	if (!is_safe)
		buffer_printf(error, "%s may have been edited, and no copy can be made (%s): name another file", path,
		    strerror(errno));
	buffer_free(&text);
	return is_safe;
}

bool
scenario_save(const char *path, const struct scenario *scenario, const char *comment, struct buffer *error)
{
	struct buffer text = {0};
	bool is_saved;

	if (!scenario_keep_edited(path, error))
		return false;
	buffer_printf(&text, "# %s\n", comment);
	scenario_write(&text, scenario);
	is_saved = write_file(path, "w", &text);
	if (is_saved)
		mark_as_unedited(path, &text);
	else
		buffer_printf(error, "%s: %s", path, strerror(errno));
	buffer_free(&text);
	return is_saved;
}
