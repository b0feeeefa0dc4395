/*
 * Tests the node of script.h on the Gossip Glomers (harness/lab/glomers/glomers.h). The answers are lines of JSON,
 * whose forms are in page/exam.js.
 */
#ifndef EXERCISE_H
#define EXERCISE_H

#include "harness/play/answer.h"

/*
 * Writes a line "challenge" for each challenge. A line "test" follows for each of its tests: a short run of the first
 * mark, the marks, and the searches.
 */
void exercise_list(struct answer_writer *);
/*
 * Runs the test with this id, and writes a line "outcome". A run that fails is shrunk and explained. That takes time,
 * so script_preview() first gets the line as it is then, with the result and the title of the finding.
 */
void exercise_test(struct answer_writer *, int id);

#endif
