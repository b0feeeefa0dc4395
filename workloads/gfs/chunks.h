/*
 * What the files of the workload gfs share. The values of its operations are maps, and an :ok adds the answer:
 *
 *	append {:file "f1", :record "<7abc>"}		ok {..., :chunk 0, :offset 24}
 *	read {:file "f1", :chunk 0, :replica 2}		ok {..., :server "n3", :data "<5ab>..."}
 */
#ifndef WORKLOADS_CHUNKS_H
#define WORKLOADS_CHUNKS_H

#include "harness/run/workload/workload.h"

#define FAR_CHUNK 1000000000 /* no file gets so far, unless an append is acknowledged there */

/* Returns a member of a map if it is an integer from 0 to 2^62, and otherwise -1. */
int64_t chunks_number(const struct value *map, const char *name);
/* Returns a member of a map if it is a string, and otherwise NULL. */
const struct value *chunks_text(const struct value *map, const char *name);
/* Returns whether the value of an operation has the arguments that its function needs. */
bool chunks_has_arguments(const struct op *);

check_fn check_gfs;

extern const struct meaning gfs_meanings[];
extern const struct meaning gfs_promises[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects gfs_effects;

#endif
