/* Looks at the file that a word names. */
#include "bare_word.h"

#include <sys/stat.h>

#include <fnmatch.h>
#include <string.h>
#include <unistd.h>

#include "harness/cluster/compile/bin_source.h"
#include "harness/cluster/compile/c_program.h"
#include "harness/os/file_read.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/run/workload/registry.h"

#define READ_MAX        (1 << 20) /* the bytes of a file that decide what it is */
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* The programs that run a script which cannot start by itself. */
static const struct interpreter {
	const char *files, *name, *arguments;
} interpreters[] = {
    {"*.py", "python3", ""},
    {"*.js", "node", ""},
    {"*.[cm]js", "node", ""},
    {"*.rb", "ruby", ""},
    {"*.pl", "perl", ""},
    {"*.sh", "sh", ""},
    {"*.jar", "java", "-jar"},
    {0},
};

/* Returns the beginning of a regular file, or else "". */
static const char *
text_of(struct arena *arena, const char *path, size_t max)
{
	struct buffer text = {0};
	const char *copy = "";

	if (file_is_regular(path) && file_read(&text, path, max))
		copy = arena_copy(arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return copy;
}

/* The system takes a carriage return for a part of the interpreter's name. */
static bool
starts_by_itself(struct arena *arena, const char *script)
{
	const char *text = text_of(arena, script, READ_MAX);

	return os_is_program(script) && strncmp(text, "#!", 2) == 0 && text[strcspn(text, "\r\n")] != '\r';
}

static const char *
path_of_node(struct arena *arena, const char *name)
{
	const char *broken = registry_broken_name(name);

	if (broken != NULL)
		return arena_printf(arena, "%s/../broken/%s", home_path(HOME_PROGRAMS), broken);
	return arena_printf(arena, "%s/%s", home_path(HOME_PROGRAMS), name);
}

struct bare_program
bare_word_node(struct arena *arena, const char *name)
{
	return (struct bare_program){.node = name, .bin = path_of_node(arena, name)};
}

struct bare_program
bare_word_program(struct arena *arena, const char *word)
{
	const bool is_ours = registry_find(word) != NULL && !c_program_is_source(word);
	const char *files = bin_source_expand(arena, word);
	const bool is_in_c = c_program_is_source(files) && !c_program_is_script(files);

	if (is_ours && access(word, F_OK) == -1)
		return bare_word_node(arena, word);
	if (is_ours) /* PATH may have our node, too */
		return (struct bare_program){.bin = arena_printf(arena, "./%s", word)};
	for (const struct interpreter *i = interpreters; i->name != NULL; i++)
		if (fnmatch(i->files, word, 0) == 0 && file_is_regular(word) && !starts_by_itself(arena, word))
			return (struct bare_program){.bin = i->name, .arguments = i->arguments};
	return (struct bare_program){.node = is_in_c ? files : NULL, .bin = files};
}

const char *
bare_word_in_c(struct arena *arena, const char *node)
{
	if (c_program_is_source(node))
		return node;
	return strstr(registry_edited, arena_printf(arena, " %s ", node)) != NULL ? path_of_node(arena, node) : NULL;
}

const char *
bare_word_script_pattern(const char *word)
{
	for (const struct interpreter *i = interpreters; i->name != NULL; i++)
		if (fnmatch(i->files, word, 0) == 0)
			return i->files;
	return NULL;
}

bool
bare_word_is_interpreter(const char *name, const char *script)
{
	for (const struct interpreter *i = interpreters; i->name != NULL; i++)
		if (strcmp(i->name, name) == 0 && fnmatch(i->files, script, 0) == 0)
			return script[0] != '-' && file_is_regular(script);
	return false;
}

bool
bare_word_is_scenario(const char *word)
{
	struct arena arena = {0};
	struct stat status;
	const char *text;
	bool is_scenario;

	if (stat(word, &status) == 0 && S_ISFIFO(status.st_mode))
		return true;
	text = text_of(&arena, word, READ_MAX);
	while (*(text += strspn(text, BYTE_ORDER_MARK " \t\r\n")) == '#')
		text += strcspn(text, "\r\n");
	text = arena_copy(&arena, text, strcspn(text, " \t\r\n"));
	is_scenario = strcmp(text, "format") == 0 || strcmp(text, "run") == 0;
	arena_free(&arena);
	return is_scenario;
}

bool
bare_word_is_data(const char *word)
{
	const char *slash = strrchr(word, '/'), *suffix = strrchr(slash != NULL ? slash : word, '.');

	return file_is_regular(word) && !os_is_program(word) &&
	       (suffix == NULL || strcmp(suffix, ".scenario") == 0 || strcmp(suffix, ".txt") == 0);
}
