/* What the errors of a lock mean, and which promise each breaks. finding_of_pair() or the checker tells the rest. */
#include "lock.h"

const struct meaning lock_meanings[] = {
    /* Errors. */
    {"free-lock-refused", "A free lock was not granted."},
    {"holder-refused", "The lock's holder could not write, or could not release the lock."},
    {"lock-stuck", "Nobody got the lock for a long time, and no fault explains it."},
    {"old-token", "A later acquire did not get a greater token than an earlier one."},
    {"overlap", "Two clients held the lock at the same time."},
    {"release-ignored", "Releases do not free the lock."},
    {"stale-write", "A write was acknowledged, although one with a greater token had been acknowledged before."},

    /* Other keys of the result. */
    {"claim-count", "How often a client got the lock."},
    {"write-count", "How many writes were acknowledged."},
    {0},
};

const struct meaning lock_promises[] = {
    {"old-token", "An acquire that is sent after another one was answered gets a greater token."},
    {"overlap",
	"Claims never overlap. A claim lasts until it is released, or until its ttl has passed since the request."},
    {"stale-write", "Once a write is acknowledged, later writes with smaller tokens get error 22."},
    {0},
};
