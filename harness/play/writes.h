/* The state of a service, as the page shows it: the keys that were written last, with their values. */
#ifndef WRITES_H
#define WRITES_H

#include "buffer.h"

#define WRITES_KEYS 6

/* Zero-initialise before use. */
struct writes {
	struct written_key {
		struct buffer key, value; /* JSON */
		unsigned long turn;       /* of its last write; 0: this place is free */
	} keys[WRITES_KEYS];
	unsigned long turns;
};

/* Notes a write. A new key replaces the one that was written longest ago. */
void writes_note(struct writes *, const char *key, const char *value);
/* Appends the state as JSON. */
void writes_describe(struct writes *, struct buffer *);
void writes_free(struct writes *);

#endif
