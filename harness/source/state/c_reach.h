/*
 * Accounts for all bytes that the variables of a program in C lead to, also for those that have no known type.
 *
 * The reader tells which memory it shows by name, and which pointers may lead to more. The rest of their blocks are the
 * reading's unnamed bytes. Any word in these may be a further pointer.
 */
#ifndef C_REACH_H
#define C_REACH_H

#include "c_memory.h"
#include "datum.h"

#define C_BYTES_PER_ITEM 512 /* of memory that is only scanned, in the count of work */

struct c_regions {
	struct c_region {
		uint64_t start, end;
	} * items;
	size_t count, capacity;
};

/* Zero-initialise it, and set the first group. */
struct c_reach {
	struct state_reading *reading;
	struct c_memory *memory;

	struct c_regions named, closed; /* a pointer into closed memory leads to nothing more */
	struct c_pointers {
		struct c_loose {
			uint64_t address, size; /* 0: its block has to be found */
			const struct datum_path *path;
		} * items;
		size_t count, capacity;
	} loose, doubtful;        /* the second ones lead into no block that is known so far */
	struct number_map blocks; /* that were scanned, by their beginnings */
	struct c_regions scanned; /* the same */
};

/* Notes that these bytes are shown by name. */
void c_reach_name(struct c_reach *, uint64_t address, uint64_t size);
/* Notes that a whole variable or block needs no scan: it is shown, or it is no part of the state. */
void c_reach_close(struct c_reach *, uint64_t address, uint64_t size);
/* Notes a pointer that may lead to more than is shown. It borrows the path. */
void c_reach_follow(struct c_reach *, uint64_t address, const struct datum_path *);
/* The same for one to zeroed memory of a known size, which need be no block. */
void c_reach_follow_to(struct c_reach *, uint64_t address, uint64_t size, const struct datum_path *);
/* Sets the unnamed bytes of the reading, and adds all bytes to its digest. */
void c_reach_finish(struct c_reach *);
/* Frees what it has noted. */
void c_reach_free(struct c_reach *);

#endif
