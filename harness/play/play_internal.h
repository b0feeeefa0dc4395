/* The commands of play.h. */
#ifndef PLAY_INTERNAL_H
#define PLAY_INTERNAL_H

#include "answer.h"
#include "harness/scenario/scenario.h"

#define PLAY_NUMBERS_MAX 2

struct play_request {
	int64_t numbers[PLAY_NUMBERS_MAX]; /* behind the command's name */
	struct scenario scenario;
	struct test_options *test; /* the scenario's */
	struct answer_writer *answer;
};

typedef void play_fn(struct play_request *);

play_fn play_view;                             /* play_view.c */
play_fn play_record, play_offer, play_draw;    /* play_events.c */
play_fn play_judge, play_explain, play_report; /* play_verdict.c */

/* Returns whether the nodes are linked ones without --data-dir, which lose all their state when they are killed. */
bool play_lacks_disks(const struct test_options *);

#endif
