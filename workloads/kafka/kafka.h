/* What kafka's generator and client share, and what workload.c names. The checker's files share kafka_check.h. */
#ifndef WORKLOADS_KAFKA_H
#define WORKLOADS_KAFKA_H

#include "harness/run/workload/key_pool.h"
#include "harness/run/workload/workload.h"

/* What is known of a key from completed operations. */
struct kafka_tracked {
	const struct value *key;
	int64_t number;  /* that the key is, or INT64_MAX */
	int64_t highest; /* offset that was sent or polled; -1: only polled, and nothing was there */
	/* Highest offsets since the two were last level; -1: none. A message is unseen while `polled` is behind. */
	int64_t sent, polled;
};

/* What a worker does in the end: it crashes, starts from the beginning, and polls until it has caught up. */
struct kafka_final {
	enum { FINAL_CRASH, FINAL_ASSIGN, FINAL_POLL } next;
	int64_t due;     /* since the start */
	bool *reached;   /* by place in `tracked`; NULL: it has not begun */
	size_t missing;  /* those that are not */
	int64_t *polled; /* by the same place: the highest offset that it has got; -1: none */
};

struct kafka_state {
	struct key_pool keys;
	struct key_draw next; /* the send or poll that comes next */
	bool drawn;
	int64_t crash_due;              /* since the start */
	struct kafka_tracked *tracked;  /* in the order of their numbers */
	size_t tracked_count, capacity; /* of it */
	struct kafka_final *finals;     /* by worker */
	int64_t progressed;             /* when a final poll has last got further than its worker had been */
	bool audits; /* the final polls commit nothing, so that the inspection finds what the test has left */
};

/* What a client has seen of an operation beyond its value. The maps are from keys to offsets, and may be NULL. */
struct kafka_notes {
	const struct value *asked, *committed; /* of a poll that has returned messages */
	const struct value *listed;            /* of an assign */
	int64_t time;                          /* call_now() when it sent the commit, or got the list */
};

/* Returns them. An operation from a file has none. */
static inline struct kafka_notes
kafka_notes_of(const struct op *op)
{
	return op->notes != NULL ? *(const struct kafka_notes *)op->notes : (struct kafka_notes){0};
}

/* ---- workload.c --------------------------------------------------------------- */

/* Returns the map under a poll's :from, or NULL. It asks for these offsets, whatever its client was assigned. */
const struct value *kafka_poll_from(const struct op *);
/* Returns whether a poll commits its messages. It does, unless it has :commit? false. */
bool kafka_poll_commits(const struct op *);

/* ---- generate.c --------------------------------------------------------------- */

/* The functions of the generator (struct workload_generator). */
void kafka_begin(void *state, struct arena *, const struct test_options *);
bool kafka_generate(void *state, struct random *, struct arena *, const struct test_options *, struct op_template *);
void kafka_skip(void *state, struct arena *, const struct test_options *, const char *f, const struct value *);
/* Returns the value of a send if the draw writes, and otherwise that of a poll. */
const struct value *kafka_operation(struct arena *, const struct key_draw *);

/* ---- final.c ------------------------------------------------------------------- */

int64_t kafka_final_due(const void *state, int worker);
void kafka_final_generate(void *state, struct random *, struct arena *, int worker, struct op_template *);
/* An operation of the final phase succeeded. */
int64_t kafka_final_progressed(const void *state);
void kafka_final_update(struct kafka_state *, int worker, const struct op *);

/* ---- offsets.c: the offsets in completed operations ------------------------------ */

/* The number that a key is. Only a scenario has other keys. */
bool kafka_read_key(const struct value *key, int64_t *number);
/* Those that sends or polls have to do with, one at a time. A key that is no string is left out. */
typedef void kafka_offset_fn(void *arg, const struct value *key, int64_t offset);
void kafka_sent_offsets(const struct op *, kafka_offset_fn *, void *arg);
void kafka_polled_offsets(const struct op *, kafka_offset_fn *, void *arg); /* -1: the key, but no messages */
/* Learns from a success of the main phase. */
void kafka_track(struct kafka_state *, struct arena *, const struct op *);
/* Returns whether a key is in `tracked`, and sets `place` to where it is or would be. */
bool kafka_find_tracked(const struct kafka_state *, const struct value *key, size_t *place);
bool kafka_is_unseen(const struct kafka_tracked *);

/* ---- check.c ------------------------------------------------------------------- */

check_fn check_kafka;

/* ---- rules.c ------------------------------------------------------------------- */

rule_fn kafka_judge_answers, kafka_judge_end;

/* ---- figures.c ----------------------------------------------------------------- */

extern const struct workload_figure kafka_figures[];

/* ---- explain.c ----------------------------------------------------------------- */

finding_fn kafka_finding;
signature_fn signature_of_kafka;
extern const struct meaning kafka_meanings[];

/* ---- pictures.c ---------------------------------------------------------------- */

pictures_fn kafka_pictures;

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects kafka_effects;

#endif
