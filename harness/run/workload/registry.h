/* The node programs that are linked into eddy. The table is generated from nodes/ and tests/broken/. */
#ifndef REGISTRY_H
#define REGISTRY_H

struct node_about;
struct program;

#define REGISTRY_BROKEN "broken:"

struct registered {
	const char *name; /* the file's name; programs of tests/broken/ begin with REGISTRY_BROKEN */
	const struct program *program;
};

/* Ends with a NULL name. */
extern const struct registered registry[];
/* The same for the references of labs, in tests/programs/labs/. Their names begin with "lab:". */
extern const struct registered registry_of_labs[];
/* The tables of nodes/catalogue.h and its like. Ends with NULL, and each table with a NULL row. */
extern const struct node_about *const registry_catalogues[];
/* The names of those that the user has added or changed, each with a space on both sides. */
extern const char registry_edited[];
/* Returns the program of that name in either table, or NULL. */
const struct program *registry_find(const char *name);
/* Returns the rest of a name that begins with REGISTRY_BROKEN, or else NULL. */
const char *registry_broken_name(const char *name);

#endif
