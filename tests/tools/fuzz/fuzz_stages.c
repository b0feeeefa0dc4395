/* Reads any bytes as the stages of a lab. They are refused with one line, or each stage has all that marking needs. */
#include <assert.h>

#include "harness/lab/lab.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct arena arena = {0};
	struct buffer error = {0};
	struct lab lab;
	bool read = lab_parse(&lab, &arena, arena_copy(&arena, data, size), &error);

	assert(read == (error.length == 0) && strchr(buffer_string(&error), '\n') == NULL);
	for (int i = 0; read && i < lab.stage_count; i++) {
		const struct stage *stage = &lab.stages[i];

		assert(stage->points > 0 && stage->hint_count <= LAB_HINTS);
		assert(stage->task == TASK_JUDGE ? stage->allows != NULL && stage->forbids != NULL
						 : stage->line_count > 0);
		for (int k = 0; k < stage->line_count; k++)
			assert(stage->lines[k].run != NULL && stage->lines[k].seeds > 0);
	}
	buffer_free(&error);
	arena_free(&arena);
	return 0;
}
