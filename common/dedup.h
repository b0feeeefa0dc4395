/*
 * Remembers which of a peer's numbered messages have already arrived. The
 * network may deliver a message twice, and some must be acted on only once.
 */
#ifndef DEDUP_H
#define DEDUP_H

#include <stdbool.h>
#include <stdint.h>

#define DEDUP_WINDOW 4096 /* how many numbers are remembered; older ones count as seen */

/* The messages of one peer. Zero-initialise before use. */
struct dedup {
	int64_t incarnation, newest;
	uint64_t seen[DEDUP_WINDOW / 64];
};

/*
 * Returns whether message `id` of that incarnation is arriving for the first
 * time, and remembers it. A peer numbers its messages 1, 2, ... After a restart
 * it is a new incarnation with a higher number, and counts from 1 again.
 * Messages from any incarnation before the newest count as seen.
 */
bool dedup_first(struct dedup *, int64_t incarnation, int64_t id);

#endif
