/*
 * Watches a compiled program, with a breakpoint on each line of the user's code. A breakpoint is taken out when a
 * thread meets it, and put back at the next one. So no instruction is ever stepped, and a hot loop can be left alone.
 * With WATCH_SENDS only those in eddy's runtime are put back.
 */
#ifndef NATIVE_H
#define NATIVE_H

#include "source_language.h"

/* Puts the breakpoints into a new program, and returns its image as image_of() does. */
struct image *native_begin(struct execution *, const struct thread *);
/* Takes them out for good. */
void native_end(struct execution *, const struct thread *);
/* Returns the image of the thread's process if that has breakpoints, or else NULL. */
struct image *native_image(struct execution *, const struct thread *);

/* To be called before a thread runs. */
void native_prepare(struct execution *, const struct thread *, int node);
/* For a thread that has got SIGTRAP. If that was for a breakpoint, notes its line and returns true. */
bool native_trapped(struct execution *, const struct thread *, int node);
/* The `hide` of observer.h. */
void native_hide(struct execution *, const struct thread *, uint64_t address, void *code, size_t length);

/* Notes that a thread whose registers are loaded writes these bytes to stdout. */
void native_print(struct image *, const struct thread *, int node, const char *bytes, size_t length);
/* The same for a claim that it writes to stderr. */
void native_claim(struct image *, const struct thread *, int node, const char *text);
/* Notes the stack of a thread that has stopped with a fatal signal, or at the call that ends its process. */
void native_note_end(struct execution *, const struct thread *, int node, bool is_exit);
/* Sets `wait` for the strands of a stopped thread. */
void native_note_waits(struct execution *, const struct thread *, int node);

#endif
