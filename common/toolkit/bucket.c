/* A token bucket needs no timer: each call first adds the tokens of the time that has passed. */
#include "bucket.h"

#include <assert.h>

constexpr int MILLI = 1000; /* the level counts thousandths of tokens, so it rises by `rate` each millisecond */

/* Brings the level up to date. A time before level_ms adds nothing. */
static void
refill(struct bucket *b, int64_t now_ms)
{
	int64_t full = b->burst * MILLI;
	int64_t room = full - b->level; /* negative if the burst was lowered */
	int64_t passed_ms = now_ms > b->level_ms ? now_ms - b->level_ms : 0;

	/* This divides, because passed_ms * rate could overflow. */
	if (room < 0 || (b->rate > 0 && passed_ms > room / b->rate))
		b->level = full;
	else
		b->level += passed_ms * b->rate;
	b->level_ms += passed_ms;
}

int64_t
bucket_tokens(struct bucket *b, int64_t now_ms)
{
	refill(b, now_ms);
	return b->level / MILLI;
}

void
bucket_set(struct bucket *b, int64_t now_ms, int64_t rate, int64_t burst)
{
	assert(rate >= 0 && rate <= BUCKET_MAX);
	assert(burst >= 0 && burst <= BUCKET_MAX);
	refill(b, now_ms);
	b->rate = rate;
	b->burst = burst;
}

bool
bucket_take(struct bucket *b, int64_t now_ms, int64_t tokens)
{
	assert(tokens >= 0);
	if (bucket_tokens(b, now_ms) < tokens)
		return false;
	/* This millisecond may be nearly over. If it fills the bucket, its tokens may have spilled already. */
	if (b->level + b->rate > b->burst * MILLI)
		b->level_ms = now_ms + 1;
	b->level -= tokens * MILLI;
	return true;
}
