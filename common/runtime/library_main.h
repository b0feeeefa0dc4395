/*
 * With the flags of `pkg-config --cflags eddy-node`, node.h includes this. The library's main() cannot know what the
 * node's struct program is called, which is usually named after its file. So each file tells its name when the process
 * starts. The flag -include would not do: clang's __BASE_FILE__ is then "<built-in>".
 */
#ifndef LIBRARY_MAIN_H
#define LIBRARY_MAIN_H

struct program;

/* Takes the program that is named after this file, if there is one. */
void library_main_offer(const char *path);
/* Returns that program, or else, with glibc, the only one whose name ends with _program. Exits if there is none. */
const struct program *library_main_find(void);

static void library_main_tell(void) __attribute__((constructor));

static void
library_main_tell(void)
{
	library_main_offer(__BASE_FILE__);
}

#ifdef CHECKED_CALLER /* one of the flags of eddy-node-checked */
#include "common/checked/checked.h"
#endif

#endif
