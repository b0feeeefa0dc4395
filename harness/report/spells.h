/* The faults of a run as diagrams of messages show them: node by node, and in their order among the messages. */
#ifndef SPELLS_H
#define SPELLS_H

#include "harness/run/faults/fault.h"
#include "recording.h"

/* The time that one node, or for a partition the network, spends under a fault. */
struct spell {
	enum fault_kind kind;
	const char *node;              /* NULL: a partition */
	const char *begins, *ends;     /* for people: "killed" and "restarted"; "partition n0 | n1 n2" and "healed" */
	const struct value *deaf;      /* of a partition: a map from nodes to those that they do not hear */
	bool is_cut;                   /* it is a partition of one link, which lasts beside others */
	const struct op *start, *stop; /* what the nemesis did to begin and to end it; NULL: it has no end */
	int64_t from_ns, to_ns;
	size_t from,
	    to; /* the places of the events that follow its beginning and its end; TRACE_NEVER: it has no end */
};

/* Returns the spells by ascending beginning, and sets their count. Texts are in the arena; free(3) the array. */
struct spell *spells_find(const struct recording *, struct arena *, size_t *count);
/* Returns whether a row of the transcript is the beginning of a spell, or else its end. */
bool spell_has_row(const struct spell *, bool is_end, const struct transcript *, const struct transcript_row *);
/* Returns the place at which a picture shows a row without a message. */
size_t spell_place_of_row(const struct transcript *, const struct transcript_row *);

#endif
