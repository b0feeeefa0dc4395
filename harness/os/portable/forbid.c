/* POSIX has no way to forbid a system call, or to close a folder to its owner. */
#include <errno.h>

#include "harness/os/confine.h"
#include "harness/os/os_internal.h"

static bool
fail(void)
{
	errno = ENOSYS;
	return false;
}

bool
confine_is_possible(void)
{
	return false;
}

void
os_freeze_folders(void)
{
}

bool
os_limit_changes(const char *const[])
{
	return fail();
}

bool
os_forbid_sockets(void)
{
	return fail();
}

bool
os_forbid_new_groups(void)
{
	return fail();
}

bool
os_guard_attributes(void)
{
	return fail();
}
