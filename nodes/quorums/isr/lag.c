/*
 * How long a follower may lag. Under load, a healthy follower seems up to three round trips behind (note_progress() in
 * leader.c), so no constant suits both fast and slow networks. The leader measures the time from its answer to the next
 * fetch, and announces the lag that follows from it. The fastest follower counts, so a slow one still leaves the ISR.
 */
#include <sys/param.h>

#include "isr_internal.h"

constexpr int NETWORK_LAG_MS_MAX = 8000;

int64_t
isr_lag_ms(const struct isr_partition *p)
{
	return MAX(p->broker->options.replica_lag_ms, MIN(p->network_lag_ms, NETWORK_LAG_MS_MAX));
}

void
isr_lag_measure(struct isr_partition *p, int replica, const struct isr_message *fetch)
{
	if (fetch->answered_ms <= 0)
		return;
	/* A pause is no round trip, so one sample has a limited weight. */
	rtt_sample(&p->round_trips[replica], MIN(node_now_ms(p->broker->node) - fetch->answered_ms, isr_lag_ms(p)));
	p->network_lag_ms = NETWORK_LAG_MS_MAX;
	for (const struct rtt *trips = p->round_trips; trips < p->round_trips + ISR_REPLICAS_MAX; trips++)
		if (trips->known) /* two usual round trips, and two slow ones */
			p->network_lag_ms = MIN(p->network_lag_ms, 2 * (rtt_mean(trips) + rtt_bound(trips)));
}
