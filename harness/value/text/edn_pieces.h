/*
 * Writes the values of a history as EDN. Reads that grow with the run share most of their pieces (value_pool.h), and
 * each piece is printed only once.
 */
#ifndef EDN_PIECES_H
#define EDN_PIECES_H

#include "harness/value/number_map.h"
#include "harness/value/value.h"

/* Zero-initialise before use. */
struct edn_pieces {
	struct number_map places; /* by the address of a piece: where its text begins */
	struct buffer texts;      /* each ends with a NUL */
};

/* The same as edn_write(). The value must not be freed before the last call. */
void edn_pieces_write(struct edn_pieces *, struct buffer *, const struct value *);
void edn_pieces_free(struct edn_pieces *);

#endif
