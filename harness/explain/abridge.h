/*
 * Writes values and bodies for a row: JSON, without quotes around plain keys. In a long one "..." replaces the middle
 * of the collections and strings, but never a whole field, and never what the finding is about.
 */
#ifndef ABRIDGE_H
#define ABRIDGE_H

#include "finding.h"
#include "trace.h"

/* Returns a value in about `max` bytes, in the finding's arena. */
const char *abridge_value(const struct finding *, const struct value *, size_t max);
/* The same for a message without its ids: "read_ok {value: 3}". */
const char *abridge_message(const struct finding *, const struct trace_message *, size_t max);

#endif
