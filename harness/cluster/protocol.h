/*
 * Collects the nodes' violations of Maelstrom's protocol during a run. An error
 * makes the verdict invalid. A warning is shown and counted, but does not change
 * the verdict. Violations of the same kind by the same node share one entry,
 * which keeps the first of them as an example.
 */
#ifndef PROTOCOL_H
#define PROTOCOL_H

#include <stddef.h>
#include <stdint.h>

#include "harness/check/ranks.h"
#include "harness/value/value.h"

#define PROTOCOL_ENTRIES_MAX 20  /* entries that are kept; further violations are only counted */
#define PROTOCOL_LINE_MAX    200 /* bytes of the node's line that are kept */

/* One violation. All pointers are borrowed for the length of a call. */
struct breach {
	const char *rule;      /* a short name for programs: "json", "dest", "in-reply-to" */
	const char *kind;      /* see ranks.h; NULL: the rule's name */
	const char *signature; /* of an error: its words in a failure signature, which never change (see ending.h) */
	const char *cause;     /* one line for people: what is wrong, then what to do about it */
	const char *line;      /* what the node printed, `length` bytes; may be empty */
	size_t length;
	bool warning;
	bool cuts_off;      /* Maelstrom ignores all that the node prints from here on */
	bool follows_stall; /* it is a late reply after a kill or a pause, which eddy's way of judging allows */
};

struct protocol_entry {
	const char *node, *rule, *kind, *signature, *cause;
	const struct value *line; /* a string */
	bool warning;
	bool excused;                 /* it is a warning only because of `lenient` or `choice` */
	bool cuts_off, follows_stall; /* as in the first violation */
	uint64_t count;
	int64_t time; /* of the first one, on the history's clock; -1: in the set-up */
};

/* Zero-initialise it, then set `arena`, which keeps all texts, and `notice`, `lenient` and `choice` if wanted. */
struct protocol {
	struct arena *arena;
	/* Called with each new entry, whose time it sets; may be NULL. */
	void (*notice)(void *arg, struct protocol_entry *);
	void *arg;
	bool lenient; /* errors count as warnings */
	struct rank_choice choice;
	struct protocol_entry entries[PROTOCOL_ENTRIES_MAX];
	size_t entry_count;
	uint64_t errors, warnings;
};

/* Adds a violation by `node`. Does nothing if `protocol` is NULL. */
void protocol_add(struct protocol *, const char *node, const struct breach *);

/*
 * Returns the earliest entry of a node (NULL: of any), or NULL. A message to a node that had not started is no mistake,
 * and does not count.
 */
const struct protocol_entry *protocol_first(const struct protocol *, const char *node);

/*
 * Returns whether a node was ignored after a late reply that eddy's way allows. In that way the run would have gone on
 * differently, so its further findings say nothing about that way's verdict.
 */
bool protocol_has_diverged(const struct protocol *);

/*
 * Returns {:valid? :count :errors [{:node :rule :cause :line :count :time} ...]},
 * where :count is the number of errors. If there are warnings, :warning-count
 * and :warnings follow in the same form. An entry has a :kind if that is not its rule.
 */
struct value *protocol_result(const struct protocol *);

#endif
