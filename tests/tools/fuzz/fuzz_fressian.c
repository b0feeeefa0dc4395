/* Reads any bytes as Fressian. Each object can be written as JSON, within a bound on its size. */
#include <assert.h>

#include "harness/maelstrom/fressian.h"

#define JSON_PER_BYTE 8 /* "false" as a key, or an escaped control character */

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct arena arena = {0};
	struct fressian reader = {0};
	struct buffer text = {0};

	if (size == 0)
		return 0;
	reader.file = fmemopen(arena_copy(&arena, data, size), size, "r");
	for (const struct value *value; (value = fressian_read(&reader, &arena)) != NULL; text.length = 0) {
		json_write(&text, value);
		assert(reader.size <= FRESSIAN_OBJECT_MAX && text.length <= JSON_PER_BYTE * (reader.size + 1));
	}
	assert(reader.error != NULL || feof(reader.file));
	fclose(reader.file);
	fressian_free(&reader);
	buffer_free(&text);
	arena_free(&arena);
	return 0;
}
