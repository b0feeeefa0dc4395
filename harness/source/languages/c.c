/* C and C++, and any other language that a debugger understands. eddy's runtime and algorithms count as libraries. */
#include "harness/run/workload/registry.h"
#include "harness/source/source_language.h"

#if TRACER
#include <fnmatch.h>
#include <limits.h>
#include <stdlib.h>

#include "copied_header.h"
#include "harness/cluster/compile/node_source.h"
#include "harness/os/home.h"

/* Students must not see the solutions of the labs. */
static const char *const own_folders[] = {
    "common/", "harness/", "workloads/", "build/gen/", "tests/programs/labs/", "tests/unit/"};

/* The folders in which projects and package managers keep other people's code, and the files that people copy. */
static const char *const library_folders[] = {"/vendor/", "/third_party/", "/third-party/", "/thirdparty/",
    "/3rdparty/", "/external/", "/extern/", "/deps/", "/_deps/", "/subprojects/", "/.conan/", "/.conan2/", "/vcpkg/",
    "/vcpkg_installed/", "/lib/std/", "/lib/zig/", "/lib/compiler_rt/", "/zig/p/", "/usr/include/",
    "/usr/local/include/", "/boost/", "/asio/", "/fmt/", "/nlohmann/", "/rapidjson/", NULL};
static const char *const library_files[] = {"*/cJSON*", "*/yyjson.[ch]", "*/jsmn.[ch]", "*/parson.[ch]", "*/simdjson.*",
    "*/picojson.h", "*/jsoncpp.cpp", "*/uthash.h", "*/utarray.h", "*/khash.h", "*/stb_*.h", "*/sds.[ch]", NULL};

struct c {
	const char *checkout;
	const char *program; /* the source of its main() if that is its own, or else the working directory */
};

/* Returns the checkout in which the program's runtime was built, with a slash at its end, or else "". */
static char *
find_checkout(struct image *image)
{
	const char *path = image_source_of(image, "send_observed"), *end = strstr(path, "common/runtime/send.c");

	return arena_copy(&image->execution->arena, path, end != NULL ? (size_t)(end - path) : 0);
}

/* The program itself may lie in a folder with such a name. So only the part counts in which the two paths differ. */
static bool
is_library(const struct image *image, const char *path)
{
	const struct c *c = image->of_language;
	const char *rest = path;

	for (size_t i = 0; path[i] != '\0' && path[i] == c->program[i]; i++)
		if (path[i] == '/')
			rest = path + i;
	for (const char *const *folder = library_folders; *folder != NULL; folder++)
		if (strstr(rest, *folder) != NULL)
			return true;
	for (const char *const *file = library_files; *file != NULL; file++)
		if (fnmatch(*file, rest, 0) == 0)
			return true;
	return copied_header_is_library(image->execution, path, c->program);
}

/* Returns the part of a path below a checkout, or NULL. The checkout may be NULL or empty. */
static const char *
below(const char *checkout, const char *path)
{
	if (checkout == NULL || *checkout == '\0' || !image_begins(path, checkout))
		return NULL;
	path += strlen(checkout);
	path += strspn(path, "/");
	return path + (image_begins(path, "./") ? strlen("./") : 0);
}

/*
 * Returns the name of a file in eddy's sources, or NULL. The objects of a checkout that was copied name their old place
 * until they are built again, so any checkout counts.
 */
static const char *
name_in_checkout(const struct image *image, const char *path)
{
	char *checkout = home_checkout(path);
	const char *name = below(checkout, path);

	if (name == NULL ||
	    access(arena_printf(&image->execution->arena, "%s/harness/source/source.h", checkout), F_OK) == -1)
		name = below(((const struct c *)image->of_language)->checkout, path);
	free(checkout);
	return name;
}

static bool
owns_file(const struct image *image, const char *path)
{
	const char *name = name_in_checkout(image, path);

	for (size_t i = 0; name != NULL && i < sizeof(own_folders) / sizeof(own_folders[0]); i++)
		if (image_begins(name, own_folders[i]))
			return false;
	if (name != NULL && fnmatch("nodes/*/*/*", name, FNM_PATHNAME) == 0) /* an algorithm */
		return image->is_built_in;
	return strstr(path, "/include/eddy/") == NULL;
}

static bool
is_registered(const char *file)
{
	char name[NAME_MAX + 1];

	snprintf(name, sizeof(name), "%.*s", (int)(strlen(file) - strlen(".c")), file);
	return registry_find(name) != NULL;
}

/* Returns whether a path of the checkout is a program's file. A folder of nodes/ may also be an algorithm. */
static bool
is_node(const char *name)
{
	return fnmatch("nodes/*.c", name, FNM_PATHNAME) == 0 || fnmatch("tests/broken/*.c", name, FNM_PATHNAME) == 0 ||
	       (fnmatch("nodes/*/*.c", name, FNM_PATHNAME) == 0 && is_registered(strrchr(name, '/') + 1));
}

/* Returns whether a file is one of the sources that the user has had linked into eddy. */
static bool
is_linked_source(const struct image *image, const char *path)
{
	struct arena *arena = &image->execution->arena;
	const struct c_list files = c_program_split(arena, image->execution->linked);
	const char *wanted = c_program_real_name(arena, path);

	for (size_t i = 0; wanted != NULL && i < files.count; i++) {
		const char *file = c_program_real_name(arena, files.items[i]);

		if (file != NULL && strcmp(file, wanted) == 0)
			return true;
	}
	return false;
}

/* eddy has all nodes in it, and reading their lines would take longer than the replay. */
static bool
is_other_node(const struct image *image, const struct image_unit *unit)
{
	const char *linked = image->execution->linked, *name = unit->name;
	const char *checkout = ((const struct c *)image->of_language)->checkout;

	if (linked == NULL || !is_node(name))
		return false;
	if (c_program_is_source(linked))
		return *checkout != '\0' && image_begins(unit->path, checkout) && !is_linked_source(image, unit->path);
	return strstr(name, strchr(linked, ':') != NULL ? strchr(linked, ':') + 1 : linked) == NULL;
}

static bool
is_built_in(struct image *image)
{
	const char *linked = image->execution->linked, *fields[IMAGE_FIELDS];

	if (linked != NULL && !c_program_is_source(linked))
		return true;
	for (char *answer = image_ask(image, "units"); image_next(&answer, fields);) {
		const struct image_unit unit = image_unit_of(image, fields);
		const bool may_be_node = strstr(unit.path, "/nodes/") != NULL || strstr(unit.path, "/broken/") != NULL;
		const char *name = may_be_node ? name_in_checkout(image, unit.path) : NULL;

		if (name != NULL && is_node(name) && (linked == NULL || is_linked_source(image, unit.path)))
			return true;
	}
	return false;
}

static void
begin(struct image *image)
{
	struct arena *arena = &image->execution->arena;
	struct c *c = image->of_language = arena_alloc(arena, sizeof(*c));
	const char *here = c_program_real_name(arena, ".");

	c->checkout = find_checkout(image);
	c->program = image_source_of(image, "main");
	if (here != NULL && (*c->checkout != '\0' || !c_program_is_source(c->program)))
		c->program = arena_printf(arena, "%s/", here);
	image->is_built_in = is_built_in(image);
}

static bool
owns_unit(struct image *image, const struct image_unit *unit)
{
	if (image->of_language == NULL)
		begin(image);
	return !is_other_node(image, unit) && owns_file(image, unit->path) && access(unit->path, R_OK) == 0;
}

const struct source_language c_language = {
    .owns_unit = owns_unit, .owns_file = owns_file, .is_library = is_library, .debugger = DEBUGGER_GDB};
#endif
