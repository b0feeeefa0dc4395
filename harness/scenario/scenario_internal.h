/*
 * What the modules that read scenarios share. scenario_read.c reads the file,
 * scenario_line.c the words of a line, scenario_fault.c the lines with faults, and
 * scenario_single.c those of a single node, link or message.
 */
#ifndef SCENARIO_INTERNAL_H
#define SCENARIO_INTERNAL_H

#include "harness/run/faults/single_fault.h"
#include "harness/run/workload/typed_ops.h"
#include "scenario.h"

struct scenario_reader {
	struct scenario *scenario;
	struct buffer *error;
	char *const *extra;
	int64_t format;              /* 0: the file does not say, which stands for the first format */
	int64_t op_time, fault_time; /* of the last operation and the last fault */
	const char *cursor, *end;    /* the rest of the current line */
	struct typed_ops typed;
	struct value *refusals; /* see struct op_list */
	int line;               /* its number */
};

/* ---- scenario_line.c ---------------------------------------------------------- */

/* Sets the error message, and returns false. The other functions below do the same if the line is malformed. */
bool line_bad(struct scenario_reader *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));

void line_skip_blanks(struct scenario_reader *);
/* Returns the next word in the scenario's arena; NULL at the end of the line. */
const char *line_word(struct scenario_reader *);
/* Returns the next EDN value; NULL at the end of the line, or, with *malformed set, if it is no EDN. */
const struct value *line_value(struct scenario_reader *, bool *malformed);
/* Reads an integer from 0 to `max`. `what` names it in error messages. */
bool line_integer(struct scenario_reader *, const char *what, int64_t max, int64_t *number);
/* Reads a time in seconds, with at most nine digits after the point. */
bool line_time(struct scenario_reader *, int64_t *ns);
/* The same, but refuses a time before *last, and sets *last to it. */
bool line_later_time(struct scenario_reader *, int64_t *last, int64_t *ns);
/* Refuses further words. */
bool line_is_at_end(struct scenario_reader *);

/* ---- scenario_upgrade.c -------------------------------------------------------- */

/*
 * Call it for format 1 or 2, once the `run` line is parsed. It gives the defaults of these formats to all that the
 * flags leave open. If --bin replaces a linked node, the scenario has no machine that it could keep for that program.
 */
void scenario_upgrade(struct scenario *, bool replaces_linked_node);

/* ---- scenario_fault.c ---------------------------------------------------------- */

/* Reads the rest of a `fault` line, and adds the fault to the scenario. */
bool scenario_read_fault(struct scenario_reader *);

/* ---- scenario_single.c --------------------------------------------------------- */

/* Reads what follows the verb of a single fault into an event. */
bool scenario_read_single(struct scenario_reader *, const struct single_verb *, struct fault_event *);

#endif
