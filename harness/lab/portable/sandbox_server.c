/* Only Linux has namespaces. */
#include "harness/lab/sandbox_server.h"

#include <err.h>

_Noreturn void
sandbox_server_main(int, char *[])
{
	errx(1, "this build has no server for the sandbox");
}
