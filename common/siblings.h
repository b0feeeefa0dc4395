/*
 * Siblings are concurrent versions of one value: none of them knows of the others (DeCandia et al., Dynamo, SOSP
 * 2007, section 4.4).
 *
 * A version is [vector, time, value]. For each writer, the vector holds the time of that writer's latest write that
 * this version knows of, counting the version itself. A writer must know of all its own earlier writes, and must
 * give each write a later time than any that it knows of. So a node cannot be the writer for two clients: the
 * second would seem to know the first one's value.
 *
 * When one of the two limits below is exceeded, the oldest item is dropped. That never changes which version is the
 * latest.
 */
#ifndef SIBLINGS_H
#define SIBLINGS_H

#include <jansson.h>
#include <stdint.h>

#define SIBLINGS_MAX         32 /* versions of one value */
#define SIBLINGS_WRITERS_MAX 32 /* writers in a vector */

/* Adds the versions in `others` (may be NULL) to `siblings`, and drops every version that another one knows of. */
void siblings_merge(json_t *siblings, json_t *others);
/* Return the value (borrowed) and the time of the latest version; NULL and 0 if there is none. */
json_t *siblings_value(json_t *siblings);
int64_t siblings_time(json_t *siblings);

/* Adds to a writer's vector all writes that these versions know of. */
void siblings_observe(json_t *vector, json_t *siblings);
/* Counts a write in the writer's vector. Returns a new array with its version. Borrows the value. */
json_t *siblings_write(json_t *vector, const char *writer, int64_t time, json_t *value);

#endif
