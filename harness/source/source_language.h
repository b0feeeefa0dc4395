/*
 * All that eddy knows of a programming language. Each has a file in languages/. A compiled program gets a breakpoint on
 * each line of the user's code (native.h). An interpreter loads a probe, which tells eddy the same (probe.h).
 */
#ifndef SOURCE_LANGUAGE_H
#define SOURCE_LANGUAGE_H

#include "debugger.h"
#include "image.h"

struct source_language {
	/* Of a compiled language. Only the first function is required. */
	bool (*owns_unit)(struct image *, const struct image_unit *); /* is it the user's code, in this language? */
	bool (*owns_file)(const struct image *, const char *path);    /* a unit also has inlined code of others */
	bool (*is_library)(const struct image *, const char *path);   /* is it the source of other people? */
	const char *(*name)(const char *function);                    /* returns it as people write it */
	enum debugger_kind debugger;

	/* For a runtime with threads of its own, in place of the system's. The thread has its registers loaded. */
	const char *strand_word;
	uint64_t (*strand)(struct image *, const struct thread *);           /* returns the key of the running one */
	struct code_stack (*stack)(struct image *, const struct thread *);   /* returns its stack */
	void (*note_waits)(struct image *, const struct thread *, int node); /* sets `wait` for each in the process */

	/* Of an interpreted language. */
	const char *interpreter; /* a pattern for its path, as in the shell */
	const char *hindrance;   /* a flag that would keep it from loading the probe, and is left out; may be NULL */
	struct probe_file {
		const char *name, *text;
	} probe[4]; /* up to one without a name */
	/* Returns the value of `variable` that loads the probe from a folder. `old` is its value so far, or NULL. */
	const char *(*load_probe)(struct arena *, const char *folder, const char *old);
	const char *variable;
};

extern const struct source_language c_language, go_language, javascript_language, python_language, rust_language;
extern const struct source_language *const source_languages[]; /* all of them, up to NULL */

#endif
