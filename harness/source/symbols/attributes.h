/* Reads the entries of debugging information, for the answers of eddy-symbols. */
#ifndef ATTRIBUTES_H
#define ATTRIBUTES_H

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#define EACH_CHILD(child, parent) \
	for (int end = dwarf_child(parent, child); end == 0; end = dwarf_siblingof(child, child))

/* Returns "" for NULL, and for a name that would break the lines of an answer. */
static inline const char *
plain(const char *text)
{
	return text != NULL && strpbrk(text, "\t\n") == NULL ? text : "";
}

/* Returns an attribute, or "" if the entry lacks it. */
static inline const char *
text_of(Dwarf_Die *die, unsigned name)
{
	return plain(dwarf_formstring(dwarf_attr_integrate(die, name, &(Dwarf_Attribute){0})));
}

/* The same for a number, or 0. */
static inline uint64_t
number_of(Dwarf_Die *die, unsigned name)
{
	Dwarf_Word number = 0;

	dwarf_formudata(dwarf_attr_integrate(die, name, &(Dwarf_Attribute){0}), &number);
	return number;
}

/* Ends a line with the absolute path of a file in a unit. */
static inline void
print_path(Dwarf_Die *unit, const char *path)
{
	if (*plain(path) != '/')
		printf("%s/", text_of(unit, DW_AT_comp_dir));
	puts(plain(path));
}

/* Moves to the next unit, and returns whether there is one. `cursor` begins as NULL. */
static inline bool
next_unit(Dwarf *dwarf, Dwarf_CU **cursor, Dwarf_Die *unit)
{
	return dwarf_get_units(dwarf, *cursor, cursor, NULL, NULL, unit, NULL) == 0;
}

#endif
