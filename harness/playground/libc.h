/* The functions of the BSDs that eddy uses and emscripten lacks. The build puts this in front of every file. */
#ifndef LIBC_H
#define LIBC_H

#include <stddef.h>

/* As mergesort(3): a sort that keeps equal items in their order. */
int mergesort(void *items, size_t count, size_t size, int (*compare)(const void *, const void *));
/* As strtonum(3). */
long long strtonum(const char *text, long long min, long long max, const char **error);
/* It is only declared. No simulation calls it, and the linker drops the code that does. */
void arc4random_buf(void *bytes, size_t length);

#endif
