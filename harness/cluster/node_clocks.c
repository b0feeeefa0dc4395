/* Clocks that drift: integers only, so that they are the same on every machine. */
#include "node_clocks.h"

#include <assert.h>

#include "harness/network/fault_kinds.h"
#include "harness/network/loop.h"

#define MILLION 1000000

static int64_t
drifted(const struct node_clocks *clocks, int64_t now)
{
	if (clocks->drift_ppm == 0) /* the usual case, without the cost of a division */
		return 0;
	return (int64_t)((__int128)(now - clocks->since) * clocks->drift_ppm / MILLION);
}

int64_t
node_clocks_monotonic(const struct node_clocks *clocks, int64_t now)
{
	return now + clocks->ahead + drifted(clocks, now);
}

int64_t
node_clocks_when(const struct node_clocks *clocks, int64_t monotonic)
{
	int64_t shown = monotonic - clocks->ahead - clocks->since, when;

	if (shown <= 0 || clocks->drift_ppm == 0)
		return monotonic - clocks->ahead;
	when = clocks->since + (int64_t)((__int128)shown * MILLION / (MILLION + clocks->drift_ppm));
	while (node_clocks_monotonic(clocks, when) <
	       monotonic) /* corrects the rounding: at most one step in either direction */
		when++;
	while (when > clocks->since && node_clocks_monotonic(clocks, when - 1) >= monotonic)
		when--;
	return when;
}

int64_t
node_clocks_wall_offset(const struct node_clocks *clocks, int64_t now)
{
	return clocks->jump_ms * MS_NS + clocks->skipped + drifted(clocks, now);
}

void
node_clocks_disturb(struct node_clocks *clocks, int64_t now, int64_t jump_ms, int64_t drift_ppm)
{
	assert(drift_ppm >= -DRIFT_PPM_MAX && drift_ppm <= DRIFT_PPM_MAX);
	clocks->ahead = node_clocks_monotonic(clocks, now) - now;
	clocks->since = now;
	clocks->drift_ppm = drift_ppm;
	clocks->jump_ms = jump_ms;
}

void
node_clocks_skip(struct node_clocks *clocks, int64_t ns)
{
	clocks->ahead += ns;
	clocks->skipped += ns;
}
