/*
 * The file with a part of a sweep (docs/reference/ci.md). It has a JSON object on each line, and only grows:
 *
 *	{"part":1,...}		first: what is swept, by which eddy, and where
 *	{"failures":N}		the sweep stops after so many
 *	{"input":NAME,...}	the digest of something that the results after it depend on (sweep_inputs.h)
 *	{"seed":"7",...}	a record (record_json.h); they come in any order
 *	{"shown":"7",...}	the screen of a seed (struct totals)
 *
 * So every beginning of a part is a part, once its torn last line is ignored. A later result replaces an earlier one.
 */
#ifndef SWEEP_PART_H
#define SWEEP_PART_H

#include "harness/report/record_json.h"
#include "harness/search/series/totals.h"

#define PART_FORMAT 1

struct part_head {
	const char *version; /* of eddy */
	const char *flags;   /* all that define the runs, but for the date, in one spelling and order */
	const char *date;
	const char *place; /* the machine and the working directory */
	struct sweep_subject subject;
};

/* Where a file has the line for a seed. */
struct part_entry {
	uint64_t seed;
	off_t at;
	size_t length;
};

/* Sorted by seeds, and each comes once. */
struct part_index {
	struct part_entry *entries;
	size_t count, capacity;
};

/* What a file holds. The results stay on the disk. */
struct part {
	struct arena arena;
	off_t length; /* of its whole lines; 0: it has not even a head */
	struct part_head head;
	uint64_t failures_max; /* UINT64_MAX: it does not say */
	json_t *inputs;        /* names with their digests */
	struct part_index results, screens;
};

/* Each appends one line. */
void part_put_head(struct buffer *, const struct part_head *);
void part_put_failures(struct buffer *, uint64_t failures_max);
void part_put_input(struct buffer *, const char *name, const char *digest);
void part_put_screen(struct buffer *, uint64_t seed, const struct buffer *screen);

/* Reads and checks a whole file. Returns NULL, or words that can follow its name. Call part_free() in either case. */
const char *part_read(struct part *, FILE *);
void part_free(struct part *);

/* Returns NULL if the seed is not there. */
const struct part_entry *part_find(const struct part_index *, uint64_t seed);
/* Both read an entry of that file, and the caller frees what they give. They fail if the file has changed. */
bool part_get_result(int fd, const struct part_entry *, struct record *);
bool part_get_screen(int fd, const struct part_entry *, struct buffer *screen);

#endif
