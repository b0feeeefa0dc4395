/* The file of a screen: any bytes are printed without a crash, and none of them controls a terminal. */
#include <assert.h>
#include <ctype.h>
#include <stdint.h>
#include <stdlib.h>

#include "harness/screen/screen.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct screen screen = {0};
	char *text;
	size_t length;
	FILE *out = open_memstream(&text, &length);

	if (size > 0)
		buffer_append(&screen.lines, (const char *)data, size);
	screen_print(&screen, out);
	fclose(out);
	for (size_t i = 0; i < length; i++)
		assert(text[i] == '\n' || !iscntrl((unsigned char)text[i]));
	free(text);
	screen_free(&screen);
	return 0;
}
