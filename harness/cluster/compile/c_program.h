/*
 * Decides what a program in C is: its sources, its flags, and how it may run. One word names it. That is a C file,
 * several C files with commas between them, or a binary that leads back to its sources (c_origin.h).
 */
#ifndef C_PROGRAM_H
#define C_PROGRAM_H

#include "harness/value/arena.h"

/* A list of words in an arena. It is empty if it is zeroed. */
struct c_list {
	const char **items;
	size_t count, capacity;
};

/* Adds a word, which is borrowed, unless the list has it. */
void c_list_add(struct arena *, struct c_list *, const char *word);
bool c_list_has(const struct c_list *, const char *word);
/* Returns the words, each behind the separator. */
const char *c_list_join(struct arena *, const struct c_list *, const char *separator);

/* What the user has asked the compiler for. Relative paths begin in the directory. */
struct c_request {
	const char *directory, *sources, *cc, *cflags, *ldflags;
};

struct c_program {
	struct arena *arena;
	const char *name; /* the word */
	struct c_request request;
	struct c_list sources; /* those of the request, and then the C files in LDFLAGS */
	const char *objects;   /* the object files in LDFLAGS, quoted for the shell */
	const char *libraries; /* the rest of LDFLAGS, likewise */
	struct c_list files;   /* its own, by their real paths: sources, objects, and the headers of compiled sources */
	bool uses_runtime;     /* it includes eddy's node.h */
	bool uses_algorithms;  /* it has a file from eddy's folder nodes/, such as raft.h */
	bool has_own_node_h;   /* its node.h is a copy among its own files */
	bool is_cxx;           /* a source is in C++, and so the request has that compiler and its flags */
};

/* Returns whether a word has the form of one C file or of several. */
bool c_program_is_source(const char *word);
/* Returns whether such a file is a script in spite of its name: it begins with "#!". */
bool c_program_is_script(const char *file);
/* Returns whether a file is in C++. All else here takes that for C. */
bool c_program_is_cxx(const char *file);
/* Returns the files in such a word. */
struct c_list c_program_split(struct arena *, const char *word);
/* Returns the first of `*count` words, or one for all C files with which they begin. `*count` becomes their number. */
const char *c_program_join(struct arena *, char *const *words, int *count);
/* Returns the real path of any word, or those of its C files with commas between them. NULL: one is missing. */
const char *c_program_real_name(struct arena *, const char *word);
/* Returns whether one of the C files in a word has this text. */
bool c_program_mentions(const char *word, const char *text);
/* Returns whether their text has a record (node_about.h), or names a row of the catalogue. */
bool c_program_has_record(const char *word);
/* Returns whether its text mentions main() or a struct program. */
bool c_program_has_entry(const char *word);

/*
 * Finds out what a word names, and adds its files to watched.h. The sources need not compile. Returns an exit status:
 * 0, or EXIT_ARGUMENTS after a message.
 */
int c_program_open(struct c_program *, struct arena *, const char *word);
/* Adds the headers that a compilation has read, from the file of its flag -MF. */
void c_program_add_headers(struct c_program *, const char *rules);
/* Returns the real path of a file that the compiler has named, or NULL if that is missing or is eddy's. */
const char *c_program_own_file(const struct c_program *, const char *name);
/*
 * Returns a command that runs in the program's directory, with its $CC and $CFLAGS. It has eddy's headers in $home, and
 * the flags of c_compiler_jansson() in $jansson_headers and $jansson_folders.
 */
const char *c_program_command(const struct c_program *, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Returns the last words of such a command that compiles a source. */
const char *c_program_input(const struct c_program *, const char *source);
/* Returns the absolute form of a path of the program. */
const char *c_program_path(const struct c_program *, const char *path);

/* What eddy has learnt from the compiled program. */
enum c_fact {
	C_IS_COMPILED = 1 << 0,
	C_IS_STALE = 1 << 1,      /* it is a binary whose sources are gone or have changed */
	C_NEEDS_PROCESS = 1 << 2, /* its nodes cannot share one */
	C_NEEDS_TRACER = 1 << 3,  /* it may depend on the system */
	C_HAS_MAIN = 1 << 4,      /* of its own */
	C_HAS_THREADS = 1 << 5,
	C_READS_CLOCK = 1 << 6, /* that of the system */
	C_LACKS_BUILD = 1 << 7, /* it is a binary whose sources do not compile here */
};

/* Keeps the facts for the rest of this command, and for the eddys that it starts. */
void c_program_set_facts(const char *word, unsigned facts);
/* Returns them, or 0 for any other program. */
unsigned c_program_facts(const char *word);

#endif
