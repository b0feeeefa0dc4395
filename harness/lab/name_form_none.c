/* The linker takes this file from the library for simulators and tests, which are linked without utf8proc. */
#include <err.h>

#include "harness/exit.h"
#include "name_form.h"

const char *
name_form(struct arena *, const char *, enum name_case)
{
	errx(EXIT_CRASH, "this copy of eddy only simulates, and cannot compare the names of students");
}
