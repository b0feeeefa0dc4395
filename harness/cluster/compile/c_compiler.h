/* Finds the compiler for a user's program in C, on the machine where eddy runs. */
#ifndef C_COMPILER_H
#define C_COMPILER_H

/*
 * Returns the command for a user who has not set CC. That is the first compiler that can build our own nodes, or else
 * the first that exists, or else "cc". The search begins with the compiler that built eddy.
 * Messages name the source. The result is never freed.
 */
const char *c_compiler_default(const char *source);

/*
 * The flags that find jansson now, since an upgrade may have moved it after eddy was built. Its headers count as the
 * system's, so that no error is blamed on their lines.
 */
struct c_jansson {
	const char *headers; /* for the compiler */
	const char *folders; /* for the linker */
};

/* Returns those flags, which are empty if pkg-config does not know jansson. */
struct c_jansson c_compiler_jansson(const char *source);

#endif
