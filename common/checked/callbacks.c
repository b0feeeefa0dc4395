/* Remembers which line has given a callback its argument, and gives each reply memory of its own. */
#include "checked_internal.h"

constexpr int ARGUMENTS_KEPT = 256;

static struct argument {
	uintptr_t inverted; /* the address itself would keep leaks.c from seeing a leak */
	const char *site;
} arguments[ARGUMENTS_KEPT]; /* a ring */
static size_t argument_count;

void
checked_callback_note(const void *arg)
{
	if (arg == NULL)
		return;
	if (arg == checked_process.message) {
		checked_error("a message is gone when its handler returns, so a callback cannot get it",
		    "To answer later, keep the request with node_defer(), and its values with json_incref().");
		checked_error_end();
	}
	arguments[argument_count++ % ARGUMENTS_KEPT] = (struct argument){~(uintptr_t)arg, checked_process.call};
}

const char *
checked_callback_site(const void *arg)
{
	for (size_t i = 1; i <= ARGUMENTS_KEPT; i++)
		if (arguments[(argument_count - i) % ARGUMENTS_KEPT].inverted == ~(uintptr_t)arg)
			return arguments[(argument_count - i) % ARGUMENTS_KEPT].site;
	return NULL;
}

/* ---- replies ------------------------------------------------------------------ */

struct callback {
	reply_fn *fn;
	void *arg;
	drop_fn *drop;
};

static void
pass_reply(struct node *node, const struct message *reply, void *arg)
{
	struct callback *callback = arg;
	struct message *copy = NULL;

	if (reply != NULL) {
		copy = memory_alloc(sizeof(*copy));
		*copy = *reply;
	}
	callback->fn(node, copy, callback->arg);
	checked_blocks_retire(copy, sizeof(*copy));
	free(callback);
}

static void
pass_drop(void *arg)
{
	struct callback *callback = arg;

	if (callback->drop != NULL)
		callback->drop(callback->arg);
	free(callback);
}

void
checked_callback_wrap(reply_fn **fn, void **arg, drop_fn **drop)
{
	struct callback *callback;

	checked_callback_note(*arg);
	if (*fn == NULL)
		return;
	callback = memory_alloc(sizeof(*callback));
	*callback = (struct callback){.fn = *fn, .arg = *arg, .drop = *drop};
	*fn = pass_reply;
	*arg = callback;
	*drop = pass_drop;
}
