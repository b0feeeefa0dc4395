/* What the errors mean, and which promise each breaks. The checker has the particulars. */
#include "znodes.h"

const struct meaning zookeeper_meanings[] = {
    [SHARED_SESSION] = {"shared-session", "Two sessions got the same id."},
    [SAME_ZXID] = {"same-zxid", "Two changes got the same zxid."},
    [WRITE_ORDER] = {"write-order", "A write was ordered before an operation that had already ended."},
    [WENT_BACK] = {"went-back", "A session went back in time."},
    [STALE_READ] = {"stale-read", "A read was stale."},
    [ACCEPTED_PATH] = {"accepted-path", "An operation with an invalid path succeeded."},
    [WRONG_STATE] = {"wrong-state", "An answer contradicts the changes up to its zxid."},
    [WRONG_VERSION] = {"wrong-version", "A znode's version is wrong, or was not checked."},
    [SEQUENCE_ORDER] = {"sequence-order", "The numbers of sequential znodes do not increase."},
    [LOST_EPHEMERAL] = {"lost-ephemeral", "An ephemeral znode vanished while its session was alive."},
    [LEFT_EPHEMERAL] = {"left-ephemeral", "An ephemeral znode outlived its session."},
    [MISSED_EVENT] = {"missed-event", "A client saw a change, or a later state, before its watch fired."},
    [UNASKED_EVENT] = {"unasked-event", "A client got an event without a watch, or without a change."},
    [EARLY_EXPIRY] = {"early-expiry", "A session expired before its time-out."},
    [LATE_EXPIRY] = {"late-expiry", "The session of a dead client did not expire."},

    /* Other keys of the result. */
    {"event-count", "How many watch events the clients got."},
    {"expired-count", "How many times a client was told that its session had expired."},
    {"stale-read-count",
	"How many reads had a lower zxid than an answer given before they started. ZooKeeper allows that."},
    {0},
};

const struct meaning zookeeper_promises[] = {
    {"shared-session", "Each session has an id of its own."},
    {"same-zxid", "All changes are totally ordered, and each has its own zxid."},
    {"write-order", "Writes are linearizable, including refused ones."},
    {"went-back", "A session never sees an older state than it has seen before."},
    {"stale-read",
	"A read sees every operation that ended before it, if it follows a sync or if the model is linearizable."},
    {"accepted-path", "A request with an invalid path gets error 12."},
    {"wrong-state", "Each answer shows the result of exactly the changes up to its zxid."},
    {"wrong-version",
	"A version begins at 0 and counts the sets. A set that names a version succeeds only at that version."},
    {"sequence-order", "Each sequential znode has a greater number than all earlier ones under the same parent."},
    {"lost-ephemeral", "An ephemeral znode exists until it is deleted, or until its session ends."},
    {"left-ephemeral", "The end of a session removes all its ephemeral znodes at once."},
    {"missed-event", "A watch fires before its client sees the change, or anything later."},
    {"unasked-event", "A watch fires once, and only for a change."},
    {"early-expiry", "A session lives until its client has been silent for the time-out that it has asked for."},
    {"late-expiry",
	"A session ends when its client has been silent for the time-out, and its ephemeral znodes are then removed."},
    {"unseen-write", "Without faults, every node soon has every change."},
    {0},
};
