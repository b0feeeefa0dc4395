/* Gives each request a task of its own. The file that includes it defines perform(). */
#ifndef PERFORM_H
#define PERFORM_H

#include "planted.h"
#include "task.h"

/* Returns the body of the reply to a request (borrowed). It may wait. */
static json_t *perform(struct node *, json_t *request);

/* A task runs up to its first wait at once, so the message is still there. */
static void
perform_and_reply(struct node *n, void *arg)
{
	const struct message *m = arg;
	json_auto_t *body = json_incref(m->body);
	struct request *request = node_defer(n, m);

	request_reply(request, perform(n, body));
}

static void
handle_in_task(struct node *n, const struct message *m)
{
	struct message copy = *m;

	node_task(n, perform_and_reply, &copy);
}

#endif
