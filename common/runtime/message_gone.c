/* A message ends with its handler. This file stops a program that uses one later, and says what to do instead. */
#include <err.h>
#include <stdlib.h>

#include "core.h"

static _Noreturn void
refuse(const char *mistake)
{
	warnx("%s", mistake);
	warnx("to answer later, keep the request with node_defer(), and its values with json_incref()");
	abort();
}

void
message_gone_mark(struct node *node)
{
	static const char gone[] = "(this message is gone: see node_defer)";

	node->current = NULL;
	node->handled = (struct message){.src = gone, .dest = gone, .type = gone, .msg_id = -1, .in_reply_to = -1};
}

void
message_gone_check(const struct node *node, const struct message *message)
{
	if (message == &node->handled && node->current == NULL)
		refuse("a message is gone when its handler returns, but this one was used later");
}

void
message_gone_check_arg(const struct node *node, const void *arg)
{
	if (arg == &node->handled)
		refuse("a message is gone when its handler returns, so a callback cannot get it");
}
