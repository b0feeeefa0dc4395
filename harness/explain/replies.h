/* Finds the answers to messages, and tells their kinds apart, without any knowledge of the nodes' protocol. */
#ifndef REPLIES_H
#define REPLIES_H

#include "trace.h"

#define REACTION_NS 2000000 /* a node that sends this soon after a message has reacted to it */

/*
 * Returns an array in the arena that has, for the index of each message, the first reply that names its msg_id, or
 * NULL. Messages that were sent after `until` do not count.
 */
const struct trace_message **replies_find(struct arena *, const struct trace *, int64_t until);
/* Many protocols do without msg_id. This adds to such an array what a receiver has promptly sent back. */
void replies_add_reactions(const struct trace_message **answers, const struct trace *);
/*
 * Returns whether a node has sent a message so promptly after it `heard` another one that it must be a reaction: in the
 * same instant, or within REACTION_NS if the two have a member or the beginning of their type in common.
 */
bool reply_is_prompt(const struct trace_message *, const struct trace_message *heard);

/* Returns the code of an error, or -1 for any other message and for NULL. */
int64_t reply_code(const struct trace_message *);
/* An answer often says no with a member that is false, such as "success". Returns the first one's name, or "". */
const char *reply_denial(const struct trace_message *);
/*
 * Returns words for what sets an answer apart: "error 11", "vote {granted: false}", "forward_ok {error 11}" if a member
 * holds an error, or just its type.
 */
const char *reply_kind(struct arena *, const struct trace_message *);
/* Returns whether two answers are of the same kind. NULL is only like NULL. */
bool replies_are_alike(const struct trace_message *, const struct trace_message *);

#endif
