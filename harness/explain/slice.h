/*
 * The rows of a transcript that a reader gets. A small run is shown up to its last witness, with its repetitions
 * folded. A large one gives the witnesses, the faults that hit their nodes meanwhile, and the rows that are nearest to
 * them (distance.h).
 */
#ifndef SLICE_H
#define SLICE_H

#include "needs.h"
#include "trail.h"

#define SLICE_WHOLE_ROWS 40 /* a run with no more different rows up to its last witness is small */
#define SLICE_ROWS       14 /* of a large run, beside those that the finding and the cause name */
#define SLICE_TRAIL_ROWS 6  /* in place of these if a value got lost on its way, and all of them have it */
#define SLICE_CYCLE_ROWS 2  /* a stall that repeats no more different rows shows those instead, */
#define SLICE_STALL_ROWS 2  /* and so many others */
#define SLICE_ROW_STEPS  12 /* of one request */
#define SLICE_STEPS      48 /* if the rows have more steps, only the witnesses show theirs */

struct slice_row {
	size_t number;
	bool is_witness;
	int64_t distance;
	size_t gap;         /* how many rows are left out between it and the one before */
	size_t times, last; /* how many rows it stands for, with itself, and the number of the last */
	/* The fields in which these differ from it, as maps to the last values. NULL: there are none. */
	struct value *changes, *reply_changes;
	bool has_other_clients;
};

struct slice {
	struct slice_row *rows; /* by ascending numbers */
	size_t count;
	size_t *shown_as; /* by the number of a row: that of the row which stands for it; 0: it is left out */
	size_t *next;     /* the same for the next row that is folded into that one; 0: there is none */
	size_t left_out, faults_left_out;
	size_t last_gap; /* how many of those follow the last row */
	size_t later;    /* the rows after the last witness, if no others are left out. Not in `left_out` */
	/* The rows that only a whole slice has (transcript_is_background()), and their messages. Not in `left_out`. */
	size_t background_rows, segments_left_out;
	struct trace_step *steps; /* of the rows that are shown, in their order */
	size_t step_count, steps_left_out;
};

/*
 * Makes a slice in the finding's arena. It has the rows that the trail, the cause and the needs name. The cause may be
 * NULL. `whole` leaves nothing out.
 */
struct slice slice_make(const struct transcript *, const struct finding *, const struct trail *, const struct cause *,
    const struct needs *, bool whole);
/* Returns whether the row with this number is shown as a witness. */
bool slice_is_witness(const struct slice *, size_t number);
/* slice_steps.c: the part of that which adds the steps to the rows. */
void slice_add_steps(struct arena *, struct slice *, const struct transcript *, bool whole);

#endif
