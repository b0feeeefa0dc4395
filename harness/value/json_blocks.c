/* A stack of free blocks for each of glibc's sizes, which are 24, 40, 56, ... bytes. */
#include "json_blocks.h"

#include <jansson.h>
#include <stdlib.h>

#include "memory.h"

#if defined(__GLIBC__) && !MEMORY_WATCHED
#include <malloc.h>

#define SMALLEST 24
#define STEP     16
#define SIZES    10
#define KEPT_MAX 65536 /* blocks of one size */

static struct stack {
	size_t count;
	void *blocks[KEPT_MAX];
} stacks[SIZES];

static void *
take(size_t size)
{
	size_t index = size <= SMALLEST ? 0 : (size - SMALLEST + STEP - 1) / STEP;

	if (index >= SIZES || stacks[index].count == 0)
		return memory_alloc(size);
	return stacks[index].blocks[--stacks[index].count];
}

static void
give_back(void *block)
{
	size_t size = malloc_usable_size(block), index = size < SMALLEST ? SIZES : (size - SMALLEST) / STEP;

	if (index >= SIZES || stacks[index].count == KEPT_MAX)
		free(block);
	else
		stacks[index].blocks[stacks[index].count++] = block;
}

void
json_blocks_serve(void)
{
	json_set_alloc_funcs(take, give_back);
}
#else
void
json_blocks_serve(void)
{
	memory_serve_json();
}
#endif
