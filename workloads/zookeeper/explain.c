/* What the errors mean, which promise each breaks, and the usual mistake behind it. The checker has the particulars. */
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
    [SEQUENCE_ORDER] = {"sequence-order", "The numbers of sequential znodes do not grow."},
    [LOST_EPHEMERAL] = {"lost-ephemeral", "An ephemeral znode vanished while its session lived."},
    [LEFT_EPHEMERAL] = {"left-ephemeral", "An ephemeral znode outlived its session."},
    [MISSED_EVENT] = {"missed-event", "A client saw past a change before its watch fired."},
    [UNASKED_EVENT] = {"unasked-event", "A client got an event without a watch, or without a change."},
    [EARLY_EXPIRY] = {"early-expiry", "A session expired before its time-out."},
    [LATE_EXPIRY] = {"late-expiry", "The session of a dead client did not expire."},

    /* Other keys of the result. */
    {"event-count", "How many events of watches the clients got."},
    {"expired-count", "How many times a client was told that its session had expired."},
    {"stale-read-count", "How many reads had a lower zxid than an answer before their start. ZooKeeper allows that."},
    {0},
};

const struct advice zookeeper_advice[] = {
    {.error = "shared-session",
	.promised = "Each session has an id of its own.",
	.hint = "An id must be new across all nodes and restarts. The zxid of the session's creation is."},
    {.error = "same-zxid",
	.promised = "All changes are in one order, in which each has a zxid of its own.",
	.hint = "Probably two nodes led at once, or a leader forgot what it had answered. A write may be answered only "
		"when a majority has stored it.",
	.is_ignorance = true},
    {.error = "write-order",
	.promised = "Writes are linearizable, also those that are refused.",
	.hint =
	    "A write must go through the present leader, also to be refused. And a client may see only changes that "
	    "a majority has stored.",
	.is_ignorance = true},
    {.error = "went-back",
	.promised = "A session never sees an older state than it has seen before.",
	.hint = "A node must have applied a write before it answers it.",
	.after_kill = "After a restart, a node must catch up before it accepts a connect."},
    {.error = "stale-read",
	.promised = "A read sees all that ended before it, if it follows a sync, or if the model is linearizable.",
	.hint = "A node answers reads from its own copy, which may lag. A sync must wait for all that the leader has "
		"committed, and make sure that it still is the leader.",
	.is_ignorance = true},
    {.error = "accepted-path", .promised = "A request with an invalid path gets error 12."},
    {.error = "wrong-state",
	.promised = "Each answer shows the result of exactly the changes up to its zxid.",
	.hint = "A leader must check a write against all changes that it has proposed, also those that are not "
		"committed yet.",
	.after_fault = "The fault may also have led to the loss of a committed change."},
    {.error = "wrong-version",
	.promised = "A version begins at 0 and counts the sets. A set with a version happens only at that version.",
	.hint = "The leader must compare versions, and count the sets that it has proposed but not committed yet."},
    {.error = "sequence-order",
	.promised = "Each sequential znode has a greater number than all earlier ones of its parent.",
	.hint = "The parent needs a counter that never goes down, and that is part of the replicated state."},
    {.error = "lost-ephemeral",
	.promised = "An ephemeral znode exists until it is deleted, or until its session ends.",
	.hint =
	    "Ending a session is one change, which removes the znodes that the session owns at that time. A node that "
	    "has applied it must refuse the session."},
    {.error = "left-ephemeral",
	.promised = "The end of a session removes all its ephemeral znodes at once.",
	.hint =
	    "Owners are part of the replicated state, also in snapshots. And a session that has ended must not create "
	    "anything."},
    {.error = "missed-event",
	.promised = "A watch fires before its client sees the change, or anything later.",
	.hint = "A reply must have the events of all changes up to its zxid, also of the deletions at the end of a "
		"session. If the client has connected again, the watches that have changed since its zxid must fire "
		"at once."},
    {.error = "unasked-event",
	.promised = "A watch fires once, and only for a change.",
	.hint = "Remove a watch when it fires. A connect replaces all watches and waiting events of its session."},
    {.error = "early-expiry",
	.promised = "A session lives until its client has been silent for the time-out that it has asked for.",
	.hint = "Every request counts as a sign of life, so the leader must hear of reads, too. A new leader must give "
		"each session its whole time-out."},
    {.error = "late-expiry",
	.promised =
	    "A session ends when its client has been silent for the time-out, and its ephemeral znodes with it.",
	.hint = "The leader must end such sessions by itself, also those from before it led."},
    {.error = "unseen-write", .promised = "Without faults, every node soon has every change.", .is_ignorance = true},
    {0},
};
