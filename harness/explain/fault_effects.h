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
/* Returns whether a fault's targets include an endpoint. */
bool fault_hits(const struct trace *, const struct transcript_row *fault, int endpoint);

#endif
