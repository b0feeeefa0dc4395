/* Saves a scenario, and keeps a copy of any other text that its file had. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "harness/explain/words.h"
#include "harness/os/file_read.h"
#include "harness/shell/own_command.h"
#include "harness/shell/shell_words.h"
#include "scenario.h"

/* /dev/stdout does not count, even if it leads to a file. */
static bool
is_regular(const char *path, struct stat *status)
{
	return strcmp(path, "/dev/stdout") != 0 && stat(path, status) == 0 && S_ISREG(status->st_mode);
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

	own_command_begin(&command);
	shell_words_quote_all(&command, (const char *const[]){"sim", copy, NULL});
	fprintf(stderr, "eddy: %s had different contents, which are now in %s.\nTo replay that: %s\n", path, copy,
	    buffer_string(&command));
	buffer_free(&command);
}

/* Writes the text to the first free one of PATH.1, PATH.2, ... Returns false, and sets errno, if that fails. */
static bool
write_copy(const char *path, const struct buffer *text, struct buffer *copy)
{
	bool is_written;
	int number = 0;

	do {
		copy->length = 0;
		buffer_printf(copy, "%s.%d", path, ++number);
		is_written = write_file(buffer_string(copy), "wx", text);
	} while (!is_written && errno == EEXIST);
	return is_written;
}

bool
scenario_copy_old(const char *path, struct buffer *copy, struct buffer *error)
{
	struct buffer text = {0};
	struct stat status;
	bool is_safe;

	if (!is_regular(path, &status) || status.st_size == 0 || access(path, W_OK) == -1)
		return true;
	is_safe = file_read(&text, path, FILE_READ_ALL) && write_copy(path, &text, copy);
	if (!is_safe) {
		buffer_printf(
		    error, "%s exists, and no copy can be made (%s): name another file", path, strerror(errno));
		buffer_free(copy);
	}
	buffer_free(&text);
	return is_safe;
}

void
scenario_settle_copy(const char *path, struct buffer *copy)
{
	struct buffer before = {0}, after = {0};

	if (copy->length == 0)
		return;
	if (file_read(&before, buffer_string(copy), FILE_READ_ALL) && file_read(&after, path, FILE_READ_ALL) &&
	    before.length == after.length && memcmp(buffer_string(&before), buffer_string(&after), after.length) == 0)
		unlink(buffer_string(copy));
	else
		warn_of_copy(path, buffer_string(copy));
	buffer_free(&before);
	buffer_free(&after);
	buffer_free(copy);
}

bool
scenario_save(const char *path, const struct scenario *scenario, const char *comment, struct buffer *error)
{
	struct buffer text = {0};
	bool is_saved;

	buffer_printf(&text, "# %s\n", comment);
	scenario_write(&text, scenario);
	is_saved = write_file(path, "w", &text);
	if (!is_saved)
		buffer_printf(error, "%s: %s", path, strerror(errno));
	buffer_free(&text);
	return is_saved;
}

const char *
scenario_command(struct arena *arena, const char *path, char *const *extra)
{
	struct buffer command = {0};

	options_scenario_command(path, extra, &command);
	buffer_append_string(&command, " --transcript");
	for (; extra != NULL && *extra != NULL; extra++) {
		if (strcmp(*extra, "--transcript") == 0)
			continue;
		buffer_append_char(&command, ' ');
		shell_words_quote(&command, *extra);
	}
	return words_take(arena, &command);
}
