/* Tells the statements in one line of C apart, which debugging information does not. */
#ifndef STATEMENTS_H
#define STATEMENTS_H

#include <elfutils/libdw.h>

/*
 * Returns how many statements of a line have ended before a column, where more code follows in that line. Returns 0 if
 * the unit is not in C, or the file cannot be read. The path is that of the unit's table of lines.
 */
int statements_before(Dwarf_Die *unit, const char *path, int line, int column);
/* Returns whether a function of a unit in C begins at an address. A macro may write several into one line. */
bool statements_begin_function(Dwarf_Die *unit, Dwarf_Addr address);

#endif
