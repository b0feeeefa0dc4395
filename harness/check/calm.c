/* The names are those that the nemesis writes into a history. */
#include "calm.h"

#include <string.h>

#define SETTLE_S     10
#define SETTLE_S_MAX 1e9
#define ROUNDS       4

#define INSTANT (CALM_FOREIGN << 7) /* the bit of what does not last */

static const struct {
	const char *begin, *end;
	unsigned bit;
} kinds[] = {
    {"start-partition", "stop-partition", CALM_PARTITION},
    {"kill", "start", CALM_KILL},
    {"pause", "resume", CALM_PAUSE},
    {"start-duplicate", "stop-duplicate", CALM_DUPLICATE},
    {"start-loss", "stop-loss", CALM_FOREIGN << 1},
    {"start-slow", "stop-slow", CALM_FOREIGN << 2},
    {"disturb-service", "restore-service", CALM_FOREIGN << 3},
    {"start-disk", "stop-disk", CALM_FOREIGN << 4},
    {"bump-clock", "reset-clock", CALM_FOREIGN << 5},
    {"hold", "release-all", CALM_FOREIGN << 6},
    {"start-lag", "stop-lag", CALM_FOREIGN << 8},
    /* These act once, and nothing lasts. */
    {"drop", "drop", INSTANT},
    {"release", "release", INSTANT},
    {"copy", "copy", CALM_DUPLICATE},
    {"fire-timer", "fire-timer", INSTANT},
    /* These end a part of a fault. Its usual end follows the last part. */
    {"restart-one", "restart-one", INSTANT},
    {"resume-one", "resume-one", INSTANT},
    {"heal-link", "heal-link", INSTANT},
};

struct calm
calm_begin(const struct check_options *options)
{
	double seconds = options->recovery_s > SETTLE_S ? options->recovery_s : SETTLE_S;

	seconds += ROUNDS * (double)options->node_count * (double)options->latency_ms / 1000;
	seconds = seconds < SETTLE_S_MAX ? seconds : SETTLE_S_MAX;
	return (struct calm){
	    .ignored = CALM_DUPLICATE,
	    .lasting = options->is_never_calm ? CALM_FOREIGN : 0,
	    .disturbed = options->is_never_calm,
	    .settle_ns = (int64_t)(seconds * (double)S_NS),
	};
}

bool
calm_is_disturbed_by(const struct op *op)
{
	if (op->process != PROCESS_NEMESIS)
		return false;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (strcmp(op->f, kinds[i].begin) == 0)
			return true;
	return strncmp(op->f, "start-", strlen("start-")) == 0;
}

void
calm_note(struct calm *calm, const struct op *op)
{
	unsigned bit = CALM_FOREIGN;
	bool ends = false;

	if (op_is_client(op) || strcmp(op->f, "no-effect") == 0 || strcmp(op->f, "aftermath") == 0)
		return;
	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (strcmp(op->f, kinds[i].begin) == 0 || strcmp(op->f, kinds[i].end) == 0) {
			bit = kinds[i].bit;
			ends = strcmp(op->f, kinds[i].end) == 0;
			break;
		}
	if ((calm->ignored & bit) != 0)
		return;
	calm->lasting = ends ? calm->lasting & ~bit : calm->lasting | bit;
	calm->disturbed = true;
	calm->changed = op->time;
}

bool
calm_has_recovered(const struct calm *calm, int64_t time)
{
	return !calm->disturbed || (calm->lasting == 0 && time >= 0 && time - calm->settle_ns >= calm->changed);
}

bool
calm_has_spread(const struct calm *calm, const struct op *first, const struct op *second)
{
	return first->time >= 0 && second->time >= 0 && second->time - first->time >= calm->settle_ns &&
	       calm_has_recovered(calm, second->time);
}
