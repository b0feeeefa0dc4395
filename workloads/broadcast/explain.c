/* Why a message is missing or late: why_set() follows it through the fields that clients use. */
#include "broadcast.h"
#include "harness/explain/why.h"

static const struct element_protocol protocol = {
    .request = "broadcast", .element = "message", .elements = "messages", .topology = "topology"};

bool
why_broadcast(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	return why_set(story, evidence, subject, &protocol);
}

bool
why_broadcast_is_slow(struct story *story, const struct evidence *evidence, const struct value *subject)
{
	(void)subject;
	return why_set_slow(story, evidence, &protocol);
}
