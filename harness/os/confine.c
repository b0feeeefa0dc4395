/* The mode is in the environment, since `eddy glomers` starts another eddy for each test. */
#include "confine.h"

#include <stdlib.h>

#include "os_internal.h"
#include "trouble.h"
#include "workdir.h"

#define MODE_VARIABLE "EDDY_CONFINE_MODE"

void
confine_set_mode(enum confine_mode mode)
{
	if (setenv(MODE_VARIABLE, (char[]){(char)('0' + mode), '\0'}, 1) == -1)
		trouble_err("setenv");
}

enum confine_mode
confine_mode(void)
{
	const char *mode = getenv(MODE_VARIABLE);

	return mode != NULL ? (enum confine_mode)strtol(mode, NULL, 10) : CONFINE_NOTHING;
}

static bool
isolate(void)
{
	return os_forbid_sockets() && os_forbid_new_groups();
}

bool
confine_node(bool is_traced)
{
	if (confine_mode() == CONFINE_NOTHING)
		return true;
	return os_limit_changes((const char *const[]){workdir_root(), workdir_memory_root(), NULL}) &&
	       os_guard_attributes() && (is_traced || isolate());
}

bool
confine_build(const char *const folders[])
{
	return os_limit_changes(folders) && isolate();
}
