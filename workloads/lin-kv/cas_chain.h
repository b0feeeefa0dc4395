/*
 * The operations of --clients chain: one write begins a key, and from then on each compare-and-set leads from the last
 * value that was seen to a new one. A replica that misses one of them, or applies one too many, never catches up. So
 * whatever it answers later gives it away, where another write would have mended it.
 */
#ifndef CAS_CHAIN_H
#define CAS_CHAIN_H

#include <stdint.h>

#include "harness/value/history.h"
#include "harness/value/random.h"

/* Zero-initialise it before use. Values are from 1 on. */
struct cas_chain {
	int64_t key, last_key, last_value;
	int64_t seen; /* the value of the key in the last answer; 0: the next write that succeeds begins a chain */
	bool behind;  /* a compare-and-set from it has failed since */
	int doubts;   /* operations on the key that may or may not have happened */
};

/* A read has neither value, and a write only `to`. */
struct cas_link {
	int64_t key, from, to;
};

struct cas_link cas_chain_draw(struct cas_chain *, struct random *);
/* Learns of a completed operation. */
void cas_chain_update(struct cas_chain *, const struct op *);
/* Goes on with keys and values beyond these. */
void cas_chain_skip(struct cas_chain *, int64_t key, int64_t value);

#endif
