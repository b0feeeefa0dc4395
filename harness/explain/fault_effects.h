/* Tells from the log what a fault has done to a message. It goes by the fault's kind, its targets and its times. */
#ifndef FAULT_EFFECTS_H
#define FAULT_EFFECTS_H

#include "needs.h"

/*
 * Returns NEED_LOST, NEED_HELD, NEED_DELAYED, NEED_DOUBLED, NEED_RELEASED or NEED_FORGED. Returns NEED_FAULT if the log
 * shows no effect of this row of the transcript, which must be the start of a fault.
 */
enum need_kind fault_effect(
    const struct transcript *, const struct transcript_row *fault, const struct trace_message *);
/* Returns when such a row's fault ends, or INT64_MAX. One that nothing can stop, such as a drop, is over at once. */
int64_t fault_end_ns(const struct transcript_row *fault);
/* Returns whether a fault's targets include an endpoint. */
bool fault_hits(const struct trace *, const struct transcript_row *fault, int endpoint);
/*
 * Returns whether the operation that starts a fault involves a node: as a target, or at either end of a link. If the
 * history does not name the fault's targets, or the node is NULL, it may well do so, and the result is true.
 */
bool fault_involves(const struct op *start, const char *node);

#endif
