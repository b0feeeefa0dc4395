/* Only one line is in memory at a time. */
#include "json_lines.h"

#include <stdlib.h>

bool
json_lines_read(FILE *file, json_skim_fn *skim, json_line_fn *take, void *arg, struct buffer *error)
{
	struct arena scratch = {0};
	const char *why = NULL;
	char *line = NULL;
	size_t capacity = 0, number = 0;
	ssize_t length;
	bool stop = false;

	while (why == NULL && !stop && (length = getline(&line, &capacity, file)) != -1) {
		const char *at = line;
		const struct value *value;

		number++;
		if (skim != NULL && skim(arg, line, line + length))
			continue;
		if ((value = json_read(&scratch, &at, line + length, &why)) != NULL)
			why = take(arg, value, &stop);
		arena_clear(&scratch);
	}
	arena_free(&scratch);
	free(line);
	if (why == NULL && ferror(file) != 0)
		why = "it cannot be read";
	if (why != NULL)
		buffer_printf(error, "line %zu: %s", number, why);
	return why == NULL;
}
