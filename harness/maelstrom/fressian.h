/*
 * Reads as much of Fressian (github.com/Datomic/fressian) as Maelstrom writes: what JSON has, keywords, and structs.
 * Values come out as json_read() would return them, so a keyword becomes a string. A struct becomes a tagged vector.
 */
#ifndef FRESSIAN_H
#define FRESSIAN_H

#include <stdio.h>

#include "harness/value/value.h"

#define FRESSIAN_OBJECT_MAX ((size_t)64 << 20)   /* bytes of one object, with all that it takes from the cache */
#define FRESSIAN_DEPTH_MAX  (JSON_DEPTH_MAX + 8) /* any message, in its event */
#define FRESSIAN_BIGINT_MAX 1024                 /* bytes */
#define FRESSIAN_STRUCTS    16                   /* kinds of structs in a stream */

/* One stream. Zero-initialise it, and set `file`, which it borrows. */
struct fressian {
	FILE *file;
	const char *error; /* why the rest cannot be read, in a clause; NULL: nothing is wrong */

	/* A writer gives numbers to the values and structs that it expects to repeat. */
	struct arena kept;
	struct fressian_cached *cache;
	size_t cache_count, cache_capacity;
	struct fressian_struct {
		const char *tag;
		size_t field_count;
	} structs[FRESSIAN_STRUCTS];
	size_t struct_count;

	/* Of the object that is being read. */
	size_t size;
	int depth, deepest;
	struct buffer bytes;
};

/*
 * Returns the next object. It is in the arena, but for parts that live until fressian_free(). Returns NULL at the end
 * of the stream, and after any error.
 */
const struct value *fressian_read(struct fressian *, struct arena *);
void fressian_free(struct fressian *);

#endif
