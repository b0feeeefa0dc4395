/* Runs the script with which the build finds its own compiler. */
#include "c_compiler.h"

#include <string.h>
#include <toolchain.h>

#include "tool.h"

static const char script[] = {
#embed "../../make/compiler.sh" suffix(, )
    '\0'};

const char *
c_compiler_default(const char *source)
{
	static struct arena arena;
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
