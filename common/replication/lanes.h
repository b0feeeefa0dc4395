/*
 * Performs each command once, however often it is sent and ordered (Castro and Liskov 1999, §4.1).
 *
 * A node has MACHINE_REQUESTS_MAX lanes. Each is what the papers call a client: it has one request in flight, and gives
 * each request a higher stamp than the one before. Every replica keeps the last stamp and result of all lanes of all
 * nodes as a part of the replicated state, and skips requests that are not newer. So the memory for this is bounded.
 *
 * A request is {"lane", "stamp", "command"}. Lanes are numbered across the cluster.
 */
#ifndef LANES_H
#define LANES_H

#include "node.h"
#include "state_machine.h"

/* Names a request. */
struct request_id {
	json_int_t lane, stamp;
};

/* One of this node's lanes. */
struct lane {
	struct request *client; /* NULL: the lane is free */
	struct request_id id;
	json_t *request;
	int64_t opened_ms, sent_ms;
	int64_t *results; /* by node: the fingerprint of the result that it has reported; 0: none */
};

/* The last request that was performed in a lane. */
struct lane_result {
	int64_t stamp;
	json_t *result; /* NULL: there was none */
};

struct lanes {
	struct node *node;
	struct state_machine machine;
	struct lane_result *last; /* by lane */
	struct lane own[MACHINE_REQUESTS_MAX];
	int busy;      /* how many of them are not free */
	int64_t stamp; /* the last one given out */
};

/* The machine is copied. Freeing leaves requests unanswered. */
void lanes_init(struct lanes *, struct node *, const struct state_machine *);
void lanes_free(struct lanes *);

/* Stamps must grow across restarts, too. Each earlier start had 2^40; without a disk they begin at the wall clock. */
void lanes_start(struct lanes *, int64_t earlier_starts);

/* ---- as a client --------------------------------------------------------- */

/* Makes a request in a free lane. Steals the command. Beyond a limit it answers, and returns NULL. */
struct lane *lanes_open(struct lanes *, struct request *client, json_t *command);
/* Returns the lane of this node that waits for that request, or NULL. */
struct lane *lanes_find(struct lanes *, struct request_id);
/* Sends a result (borrowed) to the lane's client, and frees the lane. */
void lanes_answer(struct lanes *, struct lane *, json_t *result);
/* Frees lanes whose clients have given up, and calls send() with requests that were sent `ms` ago or earlier. */
void lanes_resend(struct lanes *, int64_t ms, void (*send)(void *arg, json_t *request), void *arg);

/* ---- as a replica -------------------------------------------------------- */

/* Reads the id of a request. Returns false if the value is no request. */
bool lanes_read(const struct lanes *, json_t *request, struct request_id *);
/* Returns the index of the node that a request's lane belongs to. */
int lanes_owner(struct request_id);
/* Returns whether that request, or a later one of its lane, was performed. */
bool lanes_done(const struct lanes *, struct request_id);
/* Returns the result of a request (borrowed), or NULL unless it is the last one that was performed in its lane. */
json_t *lanes_result(const struct lanes *, struct request_id);
/* Performs a request, and sets its id. Returns false, and does nothing, if it is done already or is no request. */
bool lanes_perform(struct lanes *, json_t *request, struct request_id *);

/* As in struct state_machine, for the machine together with the last results. */
json_t *lanes_snapshot(const struct lanes *);
bool lanes_restore(struct lanes *, json_t *snapshot);

/* In a simulation: ends the run if another node has performed something else at this place of the order. */
void lanes_claim(const struct lanes *, int64_t slot, json_t *value);

/* Adds the machine's state to a description (shapes.h) as "state", and returns that same description. */
json_t *lanes_add_state(const struct lanes *, json_t *description);

#endif
