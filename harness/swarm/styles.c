/*
 * Lists the styles. The numbers were tuned on planted bugs; `make bench PARTS=search` shows what a change does to them.
 */
#include "styles.h"

#include <assert.h>

#include "harness/run/faults/fault.h"

#define PARTITION FAULT_BIT(FAULT_PARTITION)
#define KILL      FAULT_BIT(FAULT_KILL)
#define PAUSE     FAULT_BIT(FAULT_PAUSE)
#define OLD       (FAULT_BIT(FAULT_SLOW) | FAULT_BIT(FAULT_DUPLICATE)) /* messages can come back later */

/* Most consensus bugs show best among three nodes. Some need a minority of two. */
static const struct style styles[] = {
    /* Short runs, which go to the ends of what a node serves. */
    {.share = 5},
    /* Long runs, with faults in quick succession. */
    {.share = 1,
	.faults = PARTITION | KILL | FAULT_BIT(FAULT_LOSS),
	.settings = {{"--node-count", {"3", "4", "5"}}, {"--concurrency", {"4n"}}, {"--latency", {"2", "10"}}},
	.intervals = {0.7},
	.rates = {20, 40},
	.operations = 1500,
	.seconds = 60,
	.messages = 10000},
    {.share = 7,
	.tactic = TACTIC_ISOLATE,
	.needs = PARTITION,
	.faults = PARTITION | OLD,
	.settings = {{"--node-count", {"3", "3", "3", "4", "5", "5", "5", "5", "5", "5"}}, {"--concurrency", {"4n"}},
	    {"--latency", {"0", "1", "2", "5", "20"}}},
	.intervals = {0.5, 0.5, 1, 1, 3},
	.rates = {1, 2, 3, 10, 20},
	.operations = 600,
	.seconds = 60,
	.messages = 6000},
    {.share = 4,
	.tactic = TACTIC_RESTART,
	.faults = PARTITION | KILL,
	.settings = {{"--node-count", {"3", "3", "3", "3", "3", "4", "5"}}, {"--concurrency", {"2n", "4n"}},
	    {"--latency", {"0", "1", "2", "5", "20"}}},
	.intervals = {0.5, 1, 1, 3},
	.rates = {3, 5, 10},
	.operations = 600,
	.seconds = 60,
	.messages = 5000},
    {.share = 3,
	.tactic = TACTIC_ECHO,
	.faults = PARTITION | KILL | PAUSE | OLD,
	.settings = {{"--node-count", {"3", "3", "3", "3", "3", "4", "5"}}, {"--concurrency", {"4n"}},
	    {"--latency", {"0", "1", "2", "5"}}},
	.intervals = {0.3, 0.5, 0.5, 1, 3},
	.rates = {50, 100, 200},
	.operations = 1500,
	.seconds = 30,
	.messages = 10000},
    {.share = 4,
	.tactic = TACTIC_MIXED,
	.settings = {{"--node-count", {"2", "3", "3", "3", "4", "5", "5", "7"}}, {"--concurrency", {"2n", "4n"}},
	    {"--latency", {"0", "1", "5", "10", "20", "50"}}},
	.intervals = {0.3, 0.7, 1.5, 4},
	.rates = {3, 10, 30, 60},
	.operations = 600,
	.seconds = 40,
	.messages = 5000},
    {.share = 3,
	.tactic = TACTIC_STALL,
	.needs = FAULT_BIT(FAULT_SLOW),
	.faults = PARTITION | KILL | FAULT_BIT(FAULT_SLOW),
	.settings = {{"--node-count", {"3", "3", "3", "3", "4", "5"}}, {"--concurrency", {"2n", "4n"}},
	    {"--latency", {"0", "1", "2", "5", "20"}}},
	.intervals = {0.5, 1, 1, 3},
	.rates = {3, 10, 30},
	.operations = 600,
	.seconds = 60,
	.messages = 5000},
    {.share = 3,
	.tactic = TACTIC_CRASH,
	.needs = KILL,
	.faults = KILL,
	.settings = {{"--node-count", {"3", "3", "4", "5", "5"}}, {"--concurrency", {"2n", "4n"}},
	    {"--latency", {"0", "1", "5", "20"}}},
	.intervals = {1, 3, 5, 5},
	.rates = {3, 10, 20},
	.operations = 1000,
	.seconds = 150,
	.messages = 5000},
    /* Many programs have no leader, so this gets few runs. */
    {.share = 2,
	.tactic = TACTIC_DEPOSE,
	.needs = PARTITION,
	.faults = PARTITION | FAULT_BIT(FAULT_SLOW),
	.settings = {{"--node-count", {"3", "3", "5"}}, {"--concurrency", {"2n"}}, {"--latency", {"2", "5", "10"}}},
	.intervals = {1.5, 3},
	.rates = {2, 3, 5, 10, 40},
	.operations = 600,
	.seconds = 60,
	.messages = 4000},
    /* It has no share: swarm.c draws it, for workloads whose nodes usually have a leader. */
    {.tactic = TACTIC_COMEBACK,
	.needs = PARTITION | FAULT_BIT(FAULT_SLOW),
	.faults = PARTITION | FAULT_BIT(FAULT_SLOW),
	.settings = {{"--node-count", {"3", "5", "5", "5", "5"}}, {"--concurrency", {"4n"}}, {"--latency", {"2", "5"}}},
	.intervals = {1.5, 2},
	.rates = {10, 20},
	.operations = 1000,
	.seconds = 60,
	.messages = 8000},
};
#define STYLES (sizeof(styles) / sizeof(styles[0]))

const struct style style_of_locks = {
    .settings = {{"--node-count", {"1", "1", "1", "2", "3"}}, {"--concurrency", {"4n"}}, {"--latency", {"0", "1", "5"}},
	{"--races", {"locks"}}},
    .intervals = {4},
    .rates = {60, 100},
    .operations = 1500,
    .seconds = 20,
    .messages = 8000};

const struct style style_of_quiet = {.faults = PARTITION,
    .settings = {{"--node-count", {"2", "3", "5", "5", "7"}}, {"--latency", {"100"}},
	{"--latency-dist", {"constant", "constant", "uniform", "exponential"}}},
    .intervals = {5, 10},
    .rates = {0.2, 0.5, 1, 2},
    .operations = 200,
    .seconds = 400,
    .messages = 10000};

const struct style style_of_outages = {.needs = PARTITION,
    .faults = PARTITION,
    .settings = {{"--node-count", {"3", "5"}}, {"--partitions", {"majority"}}},
    .intervals = {20},
    .rates = {2},
    .operations = 400,
    .seconds = 200,
    .messages = 20000};

static int
share_of(const struct style *style, unsigned allowed)
{
	return style->tactic == TACTIC_NONE || (allowed != 0 && (style->needs & ~allowed) == 0) ? style->share : 0;
}

const struct style *
style_of(uint64_t seed, unsigned allowed)
{
	const struct style *style = styles;
	struct random random;
	int sum = 0, left;

	for (size_t i = 0; i < STYLES; i++)
		sum += share_of(&styles[i], allowed);
	random_seed(&random, seed, "swarm style", 0);
	for (left = (int)random_below(&random, (uint64_t)sum); left >= share_of(style, allowed); style++)
		left -= share_of(style, allowed);
	return style;
}

const struct style *
style_for(enum tactic tactic)
{
	const struct style *style = styles;

	assert(tactic != TACTIC_NONE);
	while (style->tactic != tactic)
		style++;
	return style;
}
