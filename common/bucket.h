/*
 * A token bucket limits how often something happens. It gains `rate` tokens a second
 * and holds at most `burst`. So at most burst + rate * t tokens leave it in any t seconds.
 * Pass node_now_ms() as the time. A bucket needs no timer, and owns no memory.
 *
 *	bucket_set(&s->bucket, node_now_ms(n), 10, 50);		in start(): 10 a second, in bursts of up to 50
 *	if (bucket_take(&s->bucket, node_now_ms(n), 1))		in a handler: may it happen now?
 *
 * Source: Turner, New Directions in Communications (IEEE Communications Magazine, 1986).
 */
#ifndef BUCKET_H
#define BUCKET_H

#include <stdbool.h>
#include <stdint.h>

#define BUCKET_MAX ((int64_t)1 << 50) /* the largest rate, burst or number of tokens; the smallest is 0 */

/* A zeroed bucket is empty, and stays empty until you call bucket_set(). */
struct bucket {
	int64_t rate, burst;
	int64_t level, level_ms; /* the level in thousandths of a token, and when it was computed */
};

/* Changes rate and burst from that time on. Tokens beyond the new burst are lost. */
void bucket_set(struct bucket *, int64_t now_ms, int64_t rate, int64_t burst);
/* Returns how many whole tokens it holds. */
int64_t bucket_tokens(struct bucket *, int64_t now_ms);
/* Takes this many tokens. If the bucket holds fewer, takes none and returns false. */
bool bucket_take(struct bucket *, int64_t now_ms, int64_t tokens);

#endif
