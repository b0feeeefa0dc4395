/*
 * The pool of keys that transactions use at a time, drawn like elle.txn/wr-
 * txns does: each key is twice as likely as the one before it, and is replaced
 * by a new key after a number of writes. The values written to a key are 1, 2,
 * 3, ...
 */
#ifndef KEY_POOL_H
#define KEY_POOL_H

#include <stdint.h>

#include "harness/value/arena.h"
#include "harness/value/random.h"

#define KEY_POOL_COUNT     10   /* the default number of keys */
#define KEY_POOL_COUNT_MAX 1022 /* with more keys Elle's draw overflows a double, and it throws */

struct key_pool {
	struct pooled_key {
		int64_t key, written;
	} * keys; /* in the arena */
	int count;
	int64_t next, writes_max;
	bool scrambles; /* values are still unique, but in no order; may be set after key_pool_init() */
};

/* Fills the pool with `count` keys (0: KEY_POOL_COUNT), each to be replaced after `writes_max` writes. */
void key_pool_init(struct key_pool *, struct arena *, int64_t count, int64_t writes_max);

/* One operation of a transaction: a read or, as often, a write of a key. */
struct key_draw {
	bool writes;
	int64_t key, value; /* value: what a write writes */
};
struct key_draw key_pool_draw(struct key_pool *, struct random *);
/*
 * Notes that a listed operation writes this value, so that it is never drawn. The key comes into use. Negative keys are
 * ignored.
 */
void key_pool_skip(struct key_pool *, int64_t key, int64_t value);

#endif
