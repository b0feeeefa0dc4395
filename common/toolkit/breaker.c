/* A circuit breaker around task_call(). */
#include "breaker.h"

#include "clocks.h"

constexpr int TOKENS_PER_SECOND = 1000; /* so a token is a millisecond */

/* Returns what a probe costs: the tokens of a whole pause, however fast this node's clock runs. */
static int64_t
probe_cost(void)
{
	return clocks_outlast(BREAKER_PAUSE_MS);
}

/* Returns whether a request may pass. If the breaker is open, that request is the probe, and a new pause begins. */
static bool
let_pass(struct breaker *b, int64_t now_ms)
{
	if (b->timeouts < BREAKER_TIMEOUTS)
		return true;
	return bucket_take(&b->probes, now_ms, probe_cost());
}

/* Counts time-outs in a row. Each outcome also empties the bucket, so a pause counts from the last one. */
static void
note_outcome(struct breaker *b, int64_t now_ms, int outcome)
{
	if (outcome != ERROR_TIMEOUT)
		b->timeouts = 0;
	else if (b->timeouts < BREAKER_TIMEOUTS)
		b->timeouts++;
	b->probes = (struct bucket){};
	bucket_set(&b->probes, now_ms, TOKENS_PER_SECOND, probe_cost());
}

int
breaker_call(struct node *n, struct breaker *b, const char *dest, json_t *body, int64_t timeout_ms, json_t **reply)
{
	int outcome;

	if (!let_pass(b, node_now_ms(n))) {
		json_decref(body);
		*reply = NULL;
		return ERROR_TEMPORARILY_UNAVAILABLE;
	}
	outcome = task_call(n, dest, body, timeout_ms, reply);
	note_outcome(b, node_now_ms(n), outcome);
	return outcome;
}

bool
breaker_is_open(const struct breaker *b)
{
	return b->timeouts >= BREAKER_TIMEOUTS;
}
