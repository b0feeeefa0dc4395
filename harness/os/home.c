/* eddy is BASE/bin/eddy. BASE is the prefix of an installation if it has share/eddy, and else a build directory. */
#include "home.h"

#include <stdlib.h>
#include <unistd.h>

#include "buffer.h"
#include "memory.h"
#include "os.h"

static const struct {
	const char *installed;      /* below the prefix */
	const char *source, *built; /* below the checkout, or else below its build directory */
} places[HOME_PARTS] = {
    [HOME_DATA] = {"/share/eddy", "", NULL},
    [HOME_WORKLOADS] = {"/share/eddy/workloads", "/workloads", NULL},
    [HOME_DOCS] = {"/share/eddy/docs", "/docs", NULL},
    [HOME_PROGRAMS] = {"/lib/eddy/bin", NULL, "/bin"},
    [HOME_HEADERS] = {"/include/eddy", "", NULL},
    [HOME_NODE_LIBRARY] = {"/lib/libeddy-common.a", NULL, "/libcommon.a"},
    [HOME_LEAN_LIBRARY] = {"/lib/libeddy-common.a", NULL, "/libeddy-common.a"},
    [HOME_HARNESS_LIBRARY] = {"/lib/libeddy.a", NULL, "/libeddy.a"},
    [HOME_CHECKED_MAIN] = {"/lib/eddy/checked-main.o", NULL, "/checked-main.o"},
    [HOME_SYMBOLS] = {"/lib/eddy/eddy-symbols", NULL, "/eddy-symbols"},
};

static bool
has_file(const char *directory, const char *name)
{
	struct buffer path = {0};
	bool has;

	buffer_printf(&path, "%s/%s", directory, name);
	has = access(buffer_string(&path), F_OK) == 0;
	buffer_free(&path);
	return has;
}

/* Cuts off the last name of a path. Returns false if there is none left. */
static bool
go_up(char *path)
{
	char *slash = strrchr(path, '/');

	if (slash != NULL)
		*slash = '\0';
	return slash != NULL;
}

char *
home_checkout(const char *path)
{
	char *root = memory_copy(path, strlen(path));

	while (go_up(root))
		if (has_file(root, "Makefile") && has_file(root, "common/node.h"))
			return root;
	free(root);
	return NULL;
}

const char *
home_called(void)
{
	const char *slash = strrchr(os_arguments[0], '/');

	return slash != NULL ? slash + 1 : os_arguments[0];
}

bool
home_is_maelstrom(void)
{
	return strcmp(home_called(), "maelstrom") == 0;
}

static const char *other_program;

void
home_set_program(const char *path)
{
	other_program = path;
}

static char *
program_path(void)
{
	return other_program != NULL ? memory_copy(other_program, strlen(other_program)) : os_self();
}

bool
home_is_installed(void)
{
	char *base = program_path();
	bool installed = base != NULL && go_up(base) && go_up(base) && has_file(base, "share/eddy/workloads");

	free(base);
	return installed;
}

const char *
home_path(enum home_part part)
{
	static struct buffer paths[HOME_PARTS];
	struct buffer *path = &paths[part];
	char *self, *checkout;
	const char *base;

	if (part == HOME_SYMBOLS && getenv(HOME_SYMBOLS_VARIABLE) != NULL)
		return getenv(HOME_SYMBOLS_VARIABLE);
	if (path->length > 0)
		return buffer_string(path);
	self = program_path();
	checkout = self != NULL ? home_checkout(self) : NULL;
	base = self != NULL && go_up(self) && go_up(self) ? self : "build";
	if (home_is_installed())
		buffer_printf(path, "%s%s", base, places[part].installed);
	else if (places[part].built != NULL)
		buffer_printf(path, "%s%s", base, places[part].built);
	else
		buffer_printf(path, "%s%s", checkout != NULL ? checkout : ".", places[part].source);
	free(checkout);
	free(self);
	return buffer_string(path);
}
