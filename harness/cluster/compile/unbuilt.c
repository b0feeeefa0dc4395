/* The usual commands of other languages and of build tools. */
#include "unbuilt.h"

#include <fnmatch.h>
#include <libgen.h>

#include "c_program.h"
#include "harness/os/file_read.h"
#include "harness/os/os.h"
#include "harness/value/listing.h"
#include "tool.h"

#define JVM_FILES "*.java *.kt *.scala"

static const struct compiler {
	const char *files;
	const char *command; /* the path of the source follows it */
	const char *then;    /* NULL: name the program */
} compilers[] = {
    {"*.zig", "zig build-exe", NULL},
    {"*.ts", "tsc --sourceMap --target es2020 --module commonjs", "name the .js file"},
    {"*.java", "javac -d classes", "name `java -cp classes MAIN_CLASS`"},
    {"*.kt", "kotlinc -include-runtime -d node.jar", "name node.jar"},
    {"*.hs", "ghc", NULL},
    {"*.ml", "ocamlopt -o node", NULL},
    {"*.swift", "swiftc -g", NULL},
    {"*.nim", "nim compile", NULL},
    {},
};

/* If a folder has the files of two tools, the first one counts. */
const struct unbuilt_tool unbuilt_tools[] = {
    {.name = "Make",
	.files = "[Mm]akefile GNUmakefile",
	.sources = UNBUILT_C_FILES,
	.command = "make -C @",
	.note = "With -g among its compiler's flags, eddy can show the lines"},
    {.name = "CMake",
	.files = "CMakeLists.txt",
	.sources = UNBUILT_C_FILES,
	.command = "cmake -DCMAKE_BUILD_TYPE=Debug -S @ -B @/build && cmake --build @/build"},
    {.name = "Bazel",
	.files = "MODULE.bazel WORKSPACE WORKSPACE.bazel",
	.sources = UNBUILT_C_FILES " " JVM_FILES,
	.command = "(cd @ && bazel build -c dbg //...)",
	.output = "bazel-bin"},
    {.name = "Maven", .files = "pom.xml", .sources = JVM_FILES, .products = "*.jar", .command = "mvn -f @ package"},
    {.name = "Gradle",
	.files = "build.gradle build.gradle.kts settings.gradle settings.gradle.kts",
	.sources = JVM_FILES,
	.products = "*.jar",
	.command = "gradle -p @ assemble"},
    {.name = "Leiningen",
	.files = "project.clj",
	.sources = "*.clj",
	.products = "*.jar",
	.command = "(cd @ && lein uberjar)"},
    {.name = ".NET", .files = "*.sln *.slnx *.[cf]sproj", .sources = "*.cs *.fs", .command = "dotnet build @"},
    {},
};

bool
unbuilt_matches(const char *patterns, const char *path)
{
	const char *name = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
	char copy[256], *rest = copy;

	strlcpy(copy, patterns, sizeof(copy));
	while (rest != NULL)
		if (fnmatch(strsep(&rest, " "), name, 0) == 0)
			return true;
	return false;
}

bool
unbuilt_is_project_of(const struct unbuilt_tool *tool, const char *folder)
{
	struct arena arena = {};
	char **name = listing_names(&arena, folder);
	bool is_project = false;

	for (; name != NULL && *name != NULL && !is_project; name++)
		is_project = unbuilt_matches(tool->files, *name) &&
			     file_is_regular(arena_printf(&arena, "%s/%s", folder, *name));
	arena_free(&arena);
	return is_project;
}

static const struct unbuilt_tool *
tool_of(const char *folder)
{
	for (const struct unbuilt_tool *tool = unbuilt_tools; tool->name != NULL; tool++)
		if (unbuilt_is_project_of(tool, folder))
			return tool;
	return NULL;
}

bool
unbuilt_is_project(const char *folder)
{
	return tool_of(folder) != NULL;
}

const char *
unbuilt_command(struct arena *arena, const struct unbuilt_tool *tool, const char *folder)
{
	char *rest = arena_printf(arena, "%s", tool->command);
	const char *command = strsep(&rest, "@");

	while (rest != NULL)
		command = arena_printf(arena, "%s%s%s", command, tool_quote(arena, folder), strsep(&rest, "@"));
	return command;
}

static void
advise_project(struct arena *arena, const struct unbuilt_tool *tool, const char *folder, struct buffer *text)
{
	buffer_printf(text, "eddy does not build %s projects. Run `%s`, and then name the program", tool->name,
	    unbuilt_command(arena, tool, folder));
	if (tool->note != NULL)
		buffer_printf(text, ". %s", tool->note);
}

bool
unbuilt_advise(const char *path, struct buffer *text)
{
	const bool is_text = file_is_regular(path) && !(os_is_program(path) && c_program_is_script(path));
	const size_t before = text->length;
	struct arena arena = {};

	for (const struct compiler *c = compilers; is_text && text->length == before && c->files != NULL; c++)
		if (unbuilt_matches(c->files, path))
			buffer_printf(text, "eddy does not build that. Run `%s %s`, and then %s", c->command,
			    tool_quote(&arena, path), c->then != NULL ? c->then : "name the program");
	for (const struct unbuilt_tool *tool = unbuilt_tools; text->length == before && tool->name != NULL; tool++) {
		if (is_text && unbuilt_matches(tool->files, path))
			advise_project(&arena, tool, dirname(arena_printf(&arena, "%s", path)), text);
		else if (unbuilt_is_project_of(tool, path))
			advise_project(&arena, tool, path, text);
	}
	arena_free(&arena);
	return text->length > before;
}
