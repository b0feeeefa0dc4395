/* Stands in for what other folders use of harness/run/outside/ and harness/vtime/. */
#include "absent.h"

#include <string.h>

#include "harness/run/outside/outside.h"
#include "harness/vtime/fork_server.h"
#include "harness/vtime/vtime.h"
#include "harness/vtime/withheld.h"

bool
outside_is_folder(const char *name)
{
	return strchr(name, '/') != NULL;
}

const struct workload *
outside_load(const char *folder, double, struct buffer *error)
{
	buffer_printf(error, "the workload %s is a program, but " ABSENT_REMEDY, folder);
	return NULL;
}

struct server *
vtime_traced(const struct simulated_node *, struct buffer *error)
{
	buffer_append_string(error, ABSENT_REMEDY);
	return NULL;
}

bool
vtime_can_trace(struct buffer *why)
{
	buffer_append_string(why, ABSENT_REMEDY);
	return false;
}

bool
vtime_can_copy(const char *, struct buffer *error)
{
	buffer_append_string(error, ABSENT_REMEDY);
	return false;
}

bool
vtime_shows_random(void)
{
	return false;
}

void
withheld_list(struct buffer *)
{
}

void
outside_end(void)
{
}

void
fork_server_end(void)
{
}
