/*
 * Reals as text. Stored keys and hashes are made of it, so it must not depend on a library's version: jansson wrote
 * 0.10000000000000001 up to 2.14, and has written 0.1 since.
 */
#ifndef REAL_H
#define REAL_H

#include <stddef.h>

constexpr int REAL_TEXT_MAX = 32; /* bytes with the NUL */

/* Writes a finite number so that it is read as the same real, and returns the length. */
typedef size_t real_text_fn(char text[REAL_TEXT_MAX], double);

real_text_fn real_text;          /* our spelling: 17 digits, without zeros at the end */
real_text_fn real_text_shortest; /* that of jansson from 2.14.1 on, which older stores may have */

#endif
