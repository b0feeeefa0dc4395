/* Compiles all sources of a program in C into one object file, reads its symbols, and links it. */
#ifndef C_OBJECT_H
#define C_OBJECT_H

#include "c_program.h"
#include "harness/os/home.h"
#include "tool.h"

struct c_object {
	struct c_program *program;
	struct tool tool;
	const char *folder; /* temporary, and absolute */

	/* c_object_compile() sets the rest. */
	const char *path;
	const char *flags, *macro; /* the further flags with which it was compiled */
	struct c_list exports, imports;
	size_t exported_data; /* the number of exports that are not functions, without the compiler's own */
	bool has_main;
	const char *entry; /* "main", or the name of its struct program */
};

/* All that return an int give an exit status, as tool_run() does. With `quiet`, none says why a compiler fails. */
int c_object_begin(struct c_object *, struct c_program *, bool quiet);
/* Removes its folder. It does nothing for a zeroed object, or after c_object_begin() has failed. */
void c_object_end(struct c_object *);

/* Returns the compiler with the flags that each build of the program has, for c_program_command(). */
const char *c_object_compiler(const struct c_program *);
/*
 * Compiles, perhaps once more, and adds the headers to the program's files. `flags` come behind the user's. Files get
 * their absolute paths if there are any.
 */
int c_object_compile(struct c_object *, const char *flags);
/* Returns the first of these functions that the object imports, or NULL. The list ends with NULL. */
const char *c_object_calls(const struct c_object *, const char *const *functions);
/* Lists the variables that are not const. All compound literals have the one name "(literals)". */
int c_object_variables(const struct c_object *, struct c_list *names);

/* Hides all names but the entry, since eddy or libc might have them, too. The entry may get another name. */
void c_object_hide(struct c_object *);

/* Makes the object call PREFIX + name in place of each of these functions, if objcopy(1) is there. NULL ends them. */
void c_object_redirect(const struct c_object *, const char *const *functions, const char *prefix);

/* What is linked with an object. */
struct c_linking {
	struct buffer glue;    /* generated C */
	const char *flags;     /* for the compiler */
	const char *libraries; /* behind the user's, quoted for the shell */
	const char *output;
	bool is_temporary; /* so the fastest linker will do */
	bool has_harness;
	struct buffer constants, assembly; /* private: the same constants in C and for the assembler */
};

/* Adds a constant with a text or NULL. The glue may use it. */
void c_linking_define(struct c_linking *, const char *name, const char *text);
/* Adds a constant that points to the object's struct program. */
void c_linking_define_program(struct c_linking *, const char *name, const struct c_object *);
/* Adds the main() that the object may lack. */
void c_linking_add_main(struct c_linking *, const struct c_object *);
/*
 * Returns the runtime's library for a build that only serves a test. Its debug information takes a third of the link,
 * and is only of use to a node that is built on one of the algorithms.
 */
enum home_part c_object_test_library(const struct c_object *);
/* Returns the libraries of a node on eddy's runtime, beginning with this one. */
const char *c_linking_runtime(struct arena *, enum home_part library);
/* Links, and frees the glue. The name of the folder stays out of the program, so each build gives the same bytes. */
int c_object_link(const struct c_object *, struct c_linking *);

#endif
