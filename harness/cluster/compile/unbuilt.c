/* The usual commands of other languages and of build tools. */
#include "unbuilt.h"

#include <fnmatch.h>
#include <libgen.h>

#include "c_program.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/shell/shell_words.h"
#include "harness/value/listing.h"

#define AFTER_MAKE "name the program. With -g among its compiler's flags, eddy can show the lines"

struct builder {
	const char *files;
	const char *command; /* the path of the source or of the project's folder follows it */
	const char *then;    /* NULL: name the program */
};

static const struct builder sources[] = {
    {"*.zig", "zig build-exe", NULL},
    {"*.ts", "tsc --sourceMap --target es2020 --module commonjs", "name the .js file"},
    {"*.java", "javac -d classes", "name `java -cp classes MAIN_CLASS`"},
    {"*.kt", "kotlinc -include-runtime -d node.jar", "name node.jar"},
    {"*.hs", "ghc", NULL},
    {"*.ml", "ocamlopt -o node", NULL},
    {"*.swift", "swiftc -g", NULL},
    {"*.nim", "nim compile", NULL},
    {0},
};

static const struct builder projects[] = {
    {"[Mm]akefile", "make -C", AFTER_MAKE},
    {"GNUmakefile", "make -C", AFTER_MAKE},
    {"CMakeLists.txt", "cmake -DCMAKE_BUILD_TYPE=Debug -B build -S", "run `cmake --build build`, and name the program"},
    {0},
};

static bool
advise(const struct builder *b, const char *path, struct buffer *text)
{
	buffer_printf(text, "eddy does not build that. Run `%s ", b->command);
	shell_words_quote(text, path);
	buffer_printf(text, "`, and then %s", b->then != NULL ? b->then : "name the program");
	return true;
}

bool
unbuilt_advise(const char *path, struct buffer *text)
{
	struct arena arena = {0};
	const char *name = basename(arena_printf(&arena, "%s", path));
	const bool is_text = file_is_regular(path) && !(os_is_program(path) && c_program_is_script(path));
	bool is_known = false;

	for (const struct builder *b = sources; is_text && !is_known && b->files != NULL; b++)
		is_known = fnmatch(b->files, name, 0) == 0 && advise(b, path, text);
	for (const struct builder *b = projects; !is_known && b->files != NULL; b++) {
		if (is_text && fnmatch(b->files, name, 0) == 0)
			is_known = advise(b, dirname(arena_printf(&arena, "%s", path)), text);
		else if (*listing_paths(&arena, path, arena_printf(&arena, "/%s", b->files)) != NULL)
			is_known = advise(b, path, text);
	}
	arena_free(&arena);
	return is_known;
}

bool
unbuilt_is_project(const char *folder)
{
	struct buffer ignored = {0};
	const bool is_project = unbuilt_advise(folder, &ignored);

	buffer_free(&ignored);
	return is_project;
}
