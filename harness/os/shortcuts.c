/* The tracer asks at each system call, so the variable is read only once. */
#include "shortcuts.h"

#include <stdlib.h>
#include <string.h>

bool
shortcuts_are_allowed(void)
{
	static int allowed = -1;
	const char *setting;

	if (allowed == -1)
		allowed = (setting = getenv("EDDY_SHORTCUTS")) == NULL || strcmp(setting, "off") != 0;
	return allowed == 1;
}
