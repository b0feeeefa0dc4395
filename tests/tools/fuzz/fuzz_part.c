/* The file of a part of a sweep: whatever is accepted can be judged, and is accepted again after it was written. */
#include <assert.h>
#include <stdint.h>
#include <stdlib.h>

#include "harness/search/sweep/sweep_part.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static FILE *
file_with(const void *bytes, size_t size)
{
	FILE *file = tmpfile();

	if (file == NULL || (size > 0 && fwrite(bytes, 1, size, file) != size))
		abort();
	rewind(file);
	return file;
}

static void
judge_and_copy(const struct part *part, FILE *file, struct buffer *copy)
{
	struct totals totals = {.subject = &part->head.subject};
	struct record result;

	part_put_head(copy, &part->head);
	for (size_t i = 0; i < part->results.count; i++) {
		if (!part_get_result(fileno(file), &part->results.entries[i], &result))
			abort();
		record_json_put(copy, &result);
		totals_add(&totals, &result);
	}
	for (size_t i = 0; i < part->screens.count; i++)
		part_get_screen(fileno(file), &part->screens.entries[i], &totals.screen);
	totals_judge(&totals, file);
	totals_save(&totals, NULL, NULL);
	totals_free(&totals);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	FILE *file = file_with(data, size);
	struct part part, again = {0};
	struct buffer copy = {0};

	if (part_read(&part, file) == NULL && part.length > 0) {
		judge_and_copy(&part, file, &copy);
		fclose(file);
		file = file_with(copy.bytes, copy.length);
		if (part_read(&again, file) != NULL)
			abort();
		assert(again.results.count == part.results.count);
	}
	fclose(file);
	part_free(&part);
	part_free(&again);
	buffer_free(&copy);
	return 0;
}
