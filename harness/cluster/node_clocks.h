/*
 * The clocks of a simulated node. Both follow the loop's clock until a fault
 * disturbs them. Then the monotonic clock runs faster or slower, within a bound,
 * but never jumps. The wall clock runs at the same wrong rate, and has also
 * jumped forwards or backwards. After the fault the wall clock is right again.
 * The monotonic clock keeps the offset it has by then, and runs at the right rate.
 * Only a timer that is fired early makes both clocks skip time, for good.
 */
#ifndef NODE_CLOCKS_H
#define NODE_CLOCKS_H

#include <stdint.h>

/* Zero-initialise it before use. Times are nanoseconds unless their name says otherwise. */
struct node_clocks {
	int64_t since;     /* when the current drift began, on the loop's clock */
	int64_t ahead;     /* how far the monotonic clock was ahead of the loop's then */
	int64_t drift_ppm; /* how much faster than the loop's clock both clocks run */
	int64_t jump_ms;   /* how far the wall clock has jumped */
	int64_t skipped;   /* by node_clocks_skip(), in all */
};

/* `now` is the time of the loop's clock in all of these functions. */

/* Starts a disturbance at `now`, and ends the previous one. 0 and 0 only end it. */
void node_clocks_disturb(struct node_clocks *, int64_t now, int64_t jump_ms, int64_t drift_ppm);
/* Puts both clocks forward. */
void node_clocks_skip(struct node_clocks *, int64_t ns);

/* Returns what the monotonic clock shows at `now`, which must not be before the last disturbance. */
int64_t node_clocks_monotonic(const struct node_clocks *, int64_t now);
/* Returns the first time of the loop's clock at which the monotonic clock shows `monotonic` or more. */
int64_t node_clocks_when(const struct node_clocks *, int64_t monotonic);
/* Returns how far the wall clock is ahead of the right time at `now`. */
int64_t node_clocks_wall_offset(const struct node_clocks *, int64_t now);

#endif
