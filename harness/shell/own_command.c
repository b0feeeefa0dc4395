/* Keeps the assignments in the environment, as text for a shell. */
#include "own_command.h"

#include <stdlib.h>

#include "harness/os/os.h"
#include "harness/os/trouble.h"
#include "shell_words.h"

#define ASSIGNMENTS_VARIABLE "EDDY_BUILD_SETTINGS"

void
own_command_needs(const char *const *variables)
{
	struct buffer assignments = {};

	for (; *variables != NULL; variables++) {
		const char *value = getenv(*variables);

		if (value == NULL || *value == '\0')
			continue;
		buffer_printf(&assignments, "%s=", *variables);
		shell_words_quote(&assignments, value);
		buffer_append_char(&assignments, ' ');
	}
	if (assignments.length > 0 && setenv(ASSIGNMENTS_VARIABLE, buffer_string(&assignments), 1) == -1)
		trouble_err("setenv");
	buffer_free(&assignments);
}

void
own_command_begin(struct buffer *line)
{
	const char *assignments = getenv(ASSIGNMENTS_VARIABLE);

	if (assignments != NULL)
		buffer_append_string(line, assignments);
	shell_words_quote(line, os_arguments[0]);
}
