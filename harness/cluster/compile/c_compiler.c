/* Runs the script with which the build finds its own compiler, and pkg-config. Each runs once in a process. */
#include "c_compiler.h"

#include <string.h>
#include <toolchain.h>

#include "tool.h"

static const char script[] = {
#embed "../../make/compiler.sh" suffix(, )
    '\0'};

static struct arena arena; /* of the answers */

const char *
c_compiler_default(const char *source)
{
	static char *found;
	int status;

	if (found != NULL)
		return found;
	if (tool_begin() == NULL)
		return "cc";
	status = tool_ask(&(struct tool){.source = source, .missing = TOOL_CC_MISSING},
	    arena_printf(&arena, "set -- --for-nodes '%s'\n%s", TOOLCHAIN_CC, script),
	    "needs a C compiler, and the search for one failed", &arena, &found);
	tool_end();
	if (status != 0) {
		found = NULL;
		return "cc";
	}
	found[strcspn(found, "\n")] = '\0';
	return found;
}

struct c_jansson
c_compiler_jansson(const char *source)
{
	static struct c_jansson found;
	char *flags;

	if (found.headers != NULL)
		return found;
	tool_ask(&(struct tool){.source = source, .quiet = true}, "pkg-config --cflags-only-I --libs-only-L jansson",
	    NULL, &arena, &flags);
	found = (struct c_jansson){.headers = "", .folders = ""};
	for (const char *flag; (flag = strsep(&flags, " \n")) != NULL;)
		if (strncmp(flag, "-I", strlen("-I")) == 0)
			found.headers = arena_printf(&arena, "%s -isystem %s", found.headers, flag + strlen("-I"));
		else if (*flag != '\0')
			found.folders = arena_printf(&arena, "%s %s", found.folders, flag);
	return found;
}
