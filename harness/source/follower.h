/*
 * Follows a replay along the trace of the first run. It says which turns to watch, and where the two runs part.
 *
 * The replay departs if it has other messages, or another order. A message that has only other values, such as a time
 * in nanoseconds or an address, is a mere difference. But then the replay must go on to its end, and fail in the same
 * way.
 */
#ifndef FOLLOWER_H
#define FOLLOWER_H

#include "execution.h"
#include "harness/network/net.h"

#define FOLLOWER_TEXT_MAX 400

/* It points only into the trace, so a forked process can tell it to its parent. */
struct news {
	enum { NEWS_TURN, NEWS_DONE, NEWS_SENT, NEWS_DIFFERENCE, NEWS_DEPARTURE, NEWS_END } kind;
	int node;
	struct code_turn turn;               /* NEWS_TURN */
	const struct trace_message *message; /* NEWS_SENT */
	uint64_t content;                    /* its execution_content() in the replay */
	char text[FOLLOWER_TEXT_MAX];        /* NEWS_DIFFERENCE, NEWS_DEPARTURE: "at 1.200 s n1 sends ..." */
};

/* The turns of a node between two times of the trace. */
struct follower_window {
	int node;
	int64_t from_ns, to_ns;
	bool has_lines; /* as in a turn */
};

/* Zero-initialise it, and set the first group. */
struct follower {
	const struct trace *trace;
	bool watches_all;    /* otherwise it watches init and the windows */
	int64_t slack_ns;    /* how long a node may take to begin with a message, or to send what it has printed */
	bool reacts_late;    /* otherwise a turn without a message has nothing to do with the last one */
	int64_t end_ns;      /* it tells NEWS_END at the first turn after this time */
	bool may_be_longer;  /* more messages than those of the trace are no departure */
	const char *failure; /* the signature of the run (failure.h); NULL: any will do */
	void (*tell)(const struct news *);

	struct follower_window *windows;
	size_t window_count, window_capacity;
	struct followed_node *nodes;
	size_t sent;       /* messages so far */
	int64_t origin_ns; /* the time 0 of the trace, on the loop's clock */
	bool has_differed;
	bool has_departed; /* then it tells nothing more */
};

/* Watches a node around these times, and moves `end_ns` behind them. It ignores clients and services. */
void follower_watch(struct follower *, int endpoint, int64_t from_ns, int64_t to_ns);
/* The same for the turn in which a message is sent, with `has_lines`. Of two windows, the earlier one decides that. */
void follower_watch_lines(struct follower *, const struct trace_message *);
/* The same for the sending of a message and for its first and last arrival. The message may be NULL. */
void follower_watch_message(struct follower *, const struct trace_message *);
/* To be given to the run, with the follower as its argument. */
net_onlooker_fn follower_see;
/* To be called when the run is over. Tells a departure if there is one, and then the end. */
void follower_end(struct follower *, const char *failure);

#endif
