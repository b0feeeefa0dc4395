/*
 * The text of the error that the runtime sends at a request's deadline: "no answer within 4000 ms". eddy recognises it,
 * since that error is not the program's answer.
 */
#ifndef DEADLINE_TEXT_H
#define DEADLINE_TEXT_H

#define DEADLINE_TEXT_BEFORE "no answer within "
#define DEADLINE_TEXT_AFTER  " ms"
/* This follows if the handler has neither answered nor deferred the request. */
#define DEADLINE_TEXT_FORGOTTEN ": its handler did not reply"

#endif
