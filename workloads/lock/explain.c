/* What the errors of a lock mean. why_pair() tells the rest: each shows two operations that contradict each other. */
#include "lock.h"

const struct meaning lock_meanings[] = {
    /* Errors. */
    {"free-lock-refused", "A free lock was not granted."},
    {"holder-refused", "The holder of the lock could not write, or not release it."},
    {"lock-stuck", "Nobody got the lock for a long time, without any fault."},
    {"old-token", "A later acquire did not get a greater token than an earlier one."},
    {"overlap", "Two clients held the lock at the same time."},
    {"release-ignored", "Releases do not free the lock."},
    {"stale-write", "A write was acknowledged, although one with a greater token had been acknowledged before."},

    /* Other keys of the result. */
    {"claim-count", "How often a client got the lock."},
    {"write-count", "How many writes were acknowledged."},
    {0},
};
