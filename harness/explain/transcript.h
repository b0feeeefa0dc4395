/*
 * A run as numbered rows: each request with its reply, and the faults in between. It knows no workload and no failure,
 * so a row has the same number in every view of a run.
 */
#ifndef TRANSCRIPT_H
#define TRANSCRIPT_H

#include "trace.h"

enum transcript_kind {
	TRANSCRIPT_MESSAGE,
	TRANSCRIPT_OPERATION, /* of a client, where the trace lacks its messages */
	TRANSCRIPT_FAULT,
	TRANSCRIPT_AFTERMATH, /* what a kill has done to files */
	TRANSCRIPT_HEALING,
	TRANSCRIPT_RESTART, /* its message is the init */
};

struct transcript_row {
	enum transcript_kind kind;
	int64_t time_ns;
	size_t place; /* in the trace; of a row without a message: that of the next event */
	/* A node may send one body to several others, with the same outcome. These messages follow each other. */
	const struct trace_message *message;
	size_t message_count;
	const struct op *op;  /* the invocation of a client's request, or what the nemesis did; NULL: neither */
	const struct op *end; /* of a fault: what the nemesis did to end it; NULL: nothing */
};

/* What the transcript knows of a message. */
struct transcript_entry {
	size_t row; /* 0: it is the first init of a node, or the reply to that */
	/* A reply names the request's msg_id, or else goes back to the sender of its recorded cause. */
	const struct trace_message *request, *reply;
	/* Of a request that a client repeats: the attempts before and after this one, or NULL. */
	const struct trace_message *previous, *next;
	/* Of a write to a service: the write or cas of another node whose value it has replaced by a different one. */
	const struct trace_message *replaced;
	bool changes_nothing; /* of a write or cas to lin-kv or seq-kv: the key already had that value */
	bool is_asking;       /* some message of its type has got a reply */
	bool shares_id;       /* with another open request on its link, so that only a cause tells whose a reply is */
	bool has_stranger;    /* a third node has sent its sender a reply with its id */
	int64_t back_ns;      /* when its receiver next sent anything back but a reply; INT64_MAX: never */
	const char *logged;   /* what its receiver wrote to stderr right after it; the owner may set that */
};

struct transcript {
	const struct history *history;
	const struct trace *trace;
	struct transcript_row *rows; /* by their numbers, from 1 to `count`. The number 0 means no row */
	size_t count;
	struct transcript_entry *entries; /* by the indices of the messages */
	bool shows_indices; /* the owner may set it if the rows are all from the history: see transcript_number() */
};

/* Makes a transcript in the arena. It borrows the history and the trace, which may be empty but not brief. */
struct transcript transcript_make(struct arena *, const struct history *, const struct trace *);

/* transcript_pairs.c: the part of that which fills in the entries, but for their rows. */
void transcript_pair(struct arena *, const struct transcript *);

/* Returns what it knows of a message of its trace. */
struct transcript_entry *transcript_entry(const struct transcript *, const struct trace_message *);
/*
 * Returns the number that people see for a row. That is the row itself, unless it `shows_indices`. Then it is the index
 * by which checkers name the row's operation: that of its completion, or of its invocation if the outcome is unknown.
 */
size_t transcript_number(const struct transcript *, size_t row);
/*
 * Returns the row of an operation, or 0. Of several requests the last one counts, unless the operation has succeeded
 * and a request is called as it.
 */
size_t transcript_row_of(const struct transcript *, const struct op *);
/* Returns the completion of a row's operation if its client gave up before the row's reply came, or else NULL. */
const struct op *transcript_time_out(const struct transcript *, const struct transcript_row *);
/* Returns whether a row is one of segments in a run with steps. The steps say better what the nodes did. */
bool transcript_is_background(const struct transcript *, size_t row);
/* Returns the value that a write or a cas asks a service to store, or NULL. */
const struct value *transcript_written(const struct trace_message *);
/* Returns a hash of what became of a message and its reply, which may be NULL: lost, doubled, forged and so on. */
uint64_t transcript_fate(const struct trace_message *, const struct trace_message *reply);

#endif
