/* The program is kept as an open file, which outlasts the folder of the build, and exec(3). */
#include "checked_ahead.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "checked_build.h"
#include "harness/os/file_read.h"
#include "harness/os/trouble.h"

#define PASSED_VARIABLE "EDDY_CHECKED_AHEAD" /* the descriptor, a space, and the word */

static const char *started; /* the path of the program that the helper makes, in the arena of its c_program */

static struct {
	FILE *file; /* NULL: none is kept */
	struct buffer word;
} kept;

static bool
is_kept(const char *word)
{
	return kept.file != NULL && strcmp(buffer_string(&kept.word), word) == 0;
}

static void
keep(FILE *file, const char *word)
{
	if (kept.file != NULL)
		fclose(kept.file);
	kept.file = file;
	buffer_free(&kept.word);
	buffer_append_string(&kept.word, word);
}

static int
build(void *program)
{
	struct c_object object;
	const int status = c_object_begin(&object, program, true);

	return status != 0 ? status : checked_build(&object, started);
}

void
checked_ahead_start(struct c_program *p)
{
	started = NULL;
	if (is_kept(p->name))
		return;
	started = arena_printf(p->arena, "%s/output", tool_begin());
	tool_start_helper(build, p);
	tool_end();
}

void
checked_ahead_await(const struct c_program *p)
{
	if (started != NULL && tool_await_helper(p->name))
		keep(fopen(started, "re"), p->name);
	started = NULL;
}

bool
checked_ahead_take(const char *word, const char *output)
{
	struct buffer bytes = {};
	int file;

	if (!is_kept(word))
		return false;
	if (!file_read_stream(&bytes, kept.file, FILE_READ_ALL) ||
	    (file = open(output, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0755)) == -1 ||
	    write(file, bytes.bytes, bytes.length) != (ssize_t)bytes.length || close(file) == -1)
		trouble_err("%s", output);
	buffer_free(&bytes);
	keep(NULL, "");
	return true;
}

void
checked_ahead_pass_on(void)
{
	struct buffer value = {};

	if (kept.file == NULL)
		return;
	buffer_printf(&value, "%d %s", fileno(kept.file), buffer_string(&kept.word));
	if (fcntl(fileno(kept.file), F_SETFD, 0) == -1 || setenv(PASSED_VARIABLE, buffer_string(&value), 1) == -1)
		trouble_err("passing on the checked build");
	buffer_free(&value);
}

void
checked_ahead_receive(void)
{
	const char *value = getenv(PASSED_VARIABLE);
	char *word;
	int file;

	if (value == NULL)
		return;
	file = (int)strtol(value, &word, 10);
	if (*word == ' ' && fcntl(file, F_SETFD, FD_CLOEXEC) != -1)
		keep(fdopen(file, "r"), word + 1);
	unsetenv(PASSED_VARIABLE);
}
