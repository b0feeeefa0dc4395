/*
 * The loop for all requests after the main phase. It goes in rounds: it asks what is due, waits for the answers, and
 * pauses until the next round. A source supplies the questions, and says when there are no more. One source is at work
 * at a time, in this order:
 *
 *	survivors.c	every key, while a fault lasts (--core)
 *	probes.c	each kind of operation at each node (--liveness)
 *	finals.c	the workload's final reads
 *	inspection.c	everything, at every node
 *	reminders.c	requests that got no reply, outside the history
 *	rechecks.c	requests that were refused, outside the history
 *
 * All times are on the clock of the history.
 */
#ifndef ASKING_H
#define ASKING_H

#include "harness/value/history.h"

constexpr int64_t NEVER = INT64_MAX;

struct client;
struct generator;
struct worker;

/* Each function gets the argument of asking_begin(). */
struct question_source {
	/* Asks all that is due. Returns when more is due in this round; NEVER: nothing is, unless an answer changes
	 * that. */
	int64_t (*ask)(void *);
	/* Learns that a worker has completed an operation. NULL if the source uses no workers. */
	void (*learn)(void *, struct worker *, const struct op *);
	/* Returns when the next round begins, or NEVER. NULL: there is only one round. */
	int64_t (*end_round)(void *);
	bool is_listed; /* a scenario lists its operations */
};

/* The loop's state. Zero-initialise it. */
struct asking {
	const struct question_source *source; /* NULL: none is at work */
	void *arg;
	int64_t due;     /* nothing is asked before this time */
	bool is_waiting; /* the round also waits for a request that no worker has sent */
	struct client **clients;
	size_t client_count, client_capacity;
};

/* Lets a source take over, with its first round at this time. It asks when the generator next advances. */
void asking_begin(struct generator *, const struct question_source *, void *arg, int64_t time);
/* Does all that is due. Returns whether the source has finished, and otherwise has the generator woken in time. */
bool asking_is_over(struct generator *);
/* Has the generator advance at this time, or at once if that has passed. */
void asking_wake_at(struct generator *, int64_t time);
/* Opens a client for requests outside the history. It stays open, so that a late reply to it breaks no rule. */
struct client *asking_open_client(struct generator *);
/* Closes those clients. */
void asking_free(struct asking *);

/* The pace of tries that get no further: the pause between them doubles, until one begins at the deadline or later. */
struct pace {
	int64_t due;      /* when the present try begins */
	int64_t pause_ns; /* before it; set it to 0 after progress */
	int64_t least_ns, most_ns;
	int64_t deadline;
};

/* Plans another try, a pause after `now`. Returns false if the present one was the last. */
bool pace_repeat(struct pace *, int64_t now);

#endif
