/* Any line of a cooperative program: a time is a whole millisecond, and a record lies within its line. */
#include <stdlib.h>

#include "harness/vtime/turn_line.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	const char *text = (const char *)data;
	const struct turn_line line = turn_line_parse(text, size);

	if (line.kind == TURN_DONE && line.due != INT64_MAX && (line.due < 0 || line.due % 1000000 != 0))
		abort();
	if ((line.kind == TURN_STORE || line.kind == TURN_STATE) &&
	    (line.length == 0 || line.json <= text || line.json + line.length > text + size))
		abort();
	if (size > 0 && text[0] == '{' && line.kind != TURN_MESSAGE)
		abort();
	return 0;
}
