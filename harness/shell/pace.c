/* Each start is a debt, and each tick pays off some of it: the later the timers are, the less. */
#include "pace.h"

#include <sys/param.h>

#define MEMORY_MS   500.0 /* the average covers about this time */
#define LATE_MAX_MS 100.0 /* so that one long stall, such as a suspended laptop, is soon forgotten */
#define USUAL_MS    1.0   /* timers are this late even on an idle machine */

/* The pause for each unit of weight: the least one, and what each millisecond of lateness adds. */
#define PAUSE_MS          2.0
#define PAUSE_PER_LATE_MS 30.0

void
pace_waited(struct pace *pace, double ms)
{
	const double late_ms = MIN(ms - PACE_TICK_MS, LATE_MAX_MS);

	if (late_ms < 0)
		return;
	pace->late_ms += (late_ms - pace->late_ms) * (PACE_TICK_MS + late_ms) / MEMORY_MS;
	pace->owed -= PACE_TICK_MS / (PAUSE_MS + PAUSE_PER_LATE_MS * MAX(pace->late_ms - USUAL_MS, 0));
}

bool
pace_allows(const struct pace *pace)
{
	return pace->owed <= 0;
}

void
pace_started(struct pace *pace, int weight)
{
	pace->owed = weight;
}
