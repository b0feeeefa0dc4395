/* Only Linux has namespaces. */
#include "harness/lab/sandbox_server.h"

#include <err.h>

_Noreturn void
sandbox_server_main(int count, char *arguments[])
{
	(void)count;
	(void)arguments;
	errx(1, "this build has no server for the sandbox");
}
