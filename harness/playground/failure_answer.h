/* Explains a failed run of the editor's node to page/failure.js. */
#ifndef FAILURE_ANSWER_H
#define FAILURE_ANSWER_H

#include "harness/play/answer.h"
#include "harness/report/report.h"

/*
 * Adds the texts of the run's short screen (screen.h) to the answer's line, and these members:
 *
 * - "rows", as struct explanation_row has them. "line" and "replyLine" are the lines of code that have sent the
 *   request and the reply. A client's request without one has a "handlerLine". "role" is "wrong"
 *   (explanation_is_wrong()), or else "witness", or missing.
 * - "cycle": the picture of cycle_figure.h, if the finding is a cycle.
 * - "log": what the nodes have printed, each line with its "time", "node" and "text". It is missing if unknown.
 * - "logExtent" says which part of the log that is, unless it is all.
 */
void failure_answer(struct answer_writer *, const struct run *, const struct test_options *, struct report_context);

#endif
