/*
 * Answers the questions about the variables of a program in C. A TYPE is the number of its entry, and 0 for void.
 *
 *	variables UNIT   for each global or static one: TYPE, address or 0, 1 if it is const, name, function
 *	pointers UNIT    for each local pointer: the TYPE that it points to, line, name, path
 *	types UNIT       for each type with a name: TYPE, size, name
 *	type TYPE        kind, size, the TYPE of its items, its target or its enum's integer, name, path. Then its parts
 *
 * A kind is "signed", "unsigned", "char", "bool", "real", "enum", "pointer", "array", "struct", "union", "function", or
 * "unknown". The parts of an array are its lengths, and those of an enum have a value and a name. A member has a TYPE,
 * its offset in bits, its width if it is a bit-field, and a name. A type has the name of its outermost typedef, unless
 * it has one of its own.
 */
#ifndef TYPES_H
#define TYPES_H

#include <elfutils/libdw.h>

/* Any other question gets no answer. `bias` is what the loader has added to the program's addresses. */
void types_answer(Dwarf *, Dwarf_Addr bias, const char *question);

#endif
