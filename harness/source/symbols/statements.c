/* Counts the semicolons outside of parentheses and quotes. It keeps what it knows of the last file and unit. */
#include "statements.h"

#include <sys/stat.h>

#include <err.h>
#include <stdlib.h>

#include "attributes.h"

#define FILE_BYTES_MAX (1 << 20) /* EXECUTION_FILE_BYTES */

static const char *loaded; /* the path of that file */
static char **lines;
static int line_count;

enum { LANGUAGE_C17 = 0x2c, LANGUAGE_C23 = 0x3e }; /* Debian's <dwarf.h> lacks these */

static bool
is_c(Dwarf_Die *unit)
{
	const int language = dwarf_srclang(unit);

	return language == DW_LANG_C89 || language == DW_LANG_C || language == DW_LANG_C99 || language == DW_LANG_C11 ||
	       language == LANGUAGE_C17 || language == LANGUAGE_C23;
}

static void *
grown(void *items, size_t count, size_t size)
{
	void *larger = reallocarray(items, count + 1, size);

	if (larger == NULL)
		err(1, NULL);
	return larger;
}

static FILE *
open_source(Dwarf_Die *unit, const char *path)
{
	struct stat status;
	FILE *file = NULL;
	char *whole;

	if (asprintf(&whole, "%s/%s", *path != '/' ? text_of(unit, DW_AT_comp_dir) : "", path) == -1)
		err(1, NULL);
	if (stat(whole, &status) == 0 && S_ISREG(status.st_mode) && status.st_size <= FILE_BYTES_MAX)
		file = fopen(whole, "r");
	free(whole);
	return file;
}

static void
load(Dwarf_Die *unit, const char *path)
{
	FILE *file = open_source(unit, path);
	char *line = NULL;

	while (line_count > 0)
		free(lines[--line_count]);
	for (; file != NULL && getline(&line, &(size_t){0}, file) != -1; line = NULL) {
		lines = grown(lines, (size_t)line_count, sizeof(*lines));
		lines[line_count++] = line;
	}
	free(line);
	if (file != NULL)
		fclose(file);
	loaded = path;
}

/* Returns the last character of the string or the character constant that begins here. */
static const char *
end_of_quote(const char *start)
{
	const char *c = start;

	while (c[1] != '\0' && *++c != *start)
		c += *c == '\\' && c[1] != '\0';
	return c;
}

int
statements_before(Dwarf_Die *unit, const char *path, int line, int column)
{
	int count = 0, depth = 0;

	if (path == NULL || !is_c(unit))
		return 0;
	if (path != loaded)
		load(unit, path);
	if (line < 1 || line > line_count)
		return 0;
	for (const char *c = lines[line - 1]; *c != '\0' && c - lines[line - 1] + 1 < column; c++) {
		if (*c == '"' || *c == '\'')
			c = end_of_quote(c);
		depth += (*c == '(') - (*c == ')');
		count += *c == ';' && depth <= 0 && c[1 + strspn(c + 1, " \t}\r\n")] != '\0';
	}
	return count;
}

bool
statements_begin_function(Dwarf_Die *unit, Dwarf_Addr address)
{
	static Dwarf_Addr *starts;
	static Dwarf_Off known; /* no unit has the offset 0 */
	static size_t count;
	Dwarf_Die child;

	if (!is_c(unit))
		return false;
	if (known != dwarf_dieoffset(unit)) {
		known = dwarf_dieoffset(unit);
		count = 0;
		EACH_CHILD (&child, unit) {
			starts = grown(starts, count, sizeof(*starts));
			count += dwarf_tag(&child) == DW_TAG_subprogram && dwarf_lowpc(&child, &starts[count]) == 0;
		}
	}
	for (size_t i = 0; i < count; i++)
		if (starts[i] == address)
			return true;
	return false;
}
