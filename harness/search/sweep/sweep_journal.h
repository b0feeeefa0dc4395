/*
 * Keeps the results of a running sweep in a part (sweep_part.h), and gives back those of an earlier attempt. The part
 * is the file of --part. Without that flag it is in the user's cache, and only until the sweep has ended.
 */
#ifndef SWEEP_JOURNAL_H
#define SWEEP_JOURNAL_H

#include "sweep_inputs.h"
#include "sweep_part.h"

#define JOURNAL_SAVE_S       1           /* results are written so often */
#define JOURNAL_CACHED_BYTES (256 << 20) /* for a part in the cache, and for all earlier ones together */

struct journal {
	const struct options *options;
	struct arena arena;
	struct part_head head;
	bool keeps;       /* it takes further results */
	FILE *file;       /* locked; NULL: there is none yet */
	struct part part; /* what the file held at first, with the inputs and the length that it has now */
	struct input_watch watch;
	struct buffer unsaved;
	double saved_at;
};

/*
 * Call it before any run of a command. It names the part in the cache, if the options need one. And unless the user has
 * chosen a date, a sweep that goes on gets the date with which it began.
 */
void journal_choose(struct options *);

/*
 * Opens options->part, if there is one, before the workers start. Stale results are dropped, with a note. Returns
 * false, after a message, if the file of --part cannot be used. Call journal_close() in either case.
 */
bool journal_open(struct journal *, const struct options *);
/*
 * Gets an earlier result, which the caller frees. A failure is not believed: its cause may be the interruption, a busy
 * machine, or a module that was missing.
 */
bool journal_get(struct journal *, uint64_t seed, struct record *);

/* Adds a result, unless real time has cut its run short. */
void journal_put(struct journal *, const struct record *);
void journal_put_screen(struct journal *, uint64_t seed, const struct buffer *screen);
/* Writes what was added. If the file of --part cannot take it, it notes trouble (trouble.h). */
void journal_save(struct journal *);
/* Does the same if it is time. Call it often. */
void journal_tick(struct journal *);
/* Empties the part, and takes no further results. */
void journal_discard(struct journal *);

/* Saves the part, or removes it from the cache if the sweep `has_ended`. */
void journal_close(struct journal *, bool has_ended);

#endif
