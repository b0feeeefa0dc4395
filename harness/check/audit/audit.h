/*
 * Prepares a history that another tool wrote for the checkers, and finds what they would misread. A checker knows
 * one form: numbered processes, lines in the order of events, and everything about an operation in :f and :value. It
 * passes over all else in silence. The rule here is that everything in a file is used, or named.
 *
 * No function changes a history. Those that return one return their argument if there is nothing to do, and otherwise
 * a new one in the arena (history_derive()). Texts are in the arena, too. `warnings` is a vector of strings.
 * harness/cli/check_judge.c and check_doubts.c put the steps together.
 */
#ifndef AUDIT_H
#define AUDIT_H

#include "harness/check/check.h"

/* ---- audit_processes.c: who did it --------------------------------------------------------- */

/*
 * Jepsen ignores every process that is not a number. This gives numbers to those that act as clients: they invoke or
 * complete a function that `is_known`.
 */
const struct history *audit_number_clients(
    struct arena *, const struct history *, bool (*is_known)(const char *f), struct value *warnings);

/* ---- audit_order.c: when it happened ------------------------------------------------------- */

/* What speaks against the order of the lines. */
struct disorder {
	const char *evidence;     /* NULL: nothing does */
	enum reading_order order; /* the order that it speaks for; ORDER_UNSAID: it gives none */
	bool is_certain;          /* :time and :index agree on that order */
};

/* Times that differ from the order of the lines only as Jepsen's own do, by a moment, are no disorder. */
struct disorder audit_disorder(struct arena *, const struct history *);
/* Sorts the operations. If their indexes do not rise then, they get new ones. NULL: some of them have no time. */
const struct history *audit_sort(struct arena *, const struct history *, enum reading_order, struct value *warnings);

/* ---- audit_clocks.c: times under another name ------------------------------------------------ */

/* In a history without times, the field that behaves as the clock of joined logs does; NULL: none does. */
const char *audit_joined_clock(struct arena *, const struct history *, const struct reading *);
/* Gives the operations times that are in the order of this field, but have no unit. */
const struct history *audit_time_by(struct arena *, const struct history *, const char *field);

/* ---- audit_values.c: what was asked, and what was answered ----------------------------------- */

/* Does what `ignored` and `values` of the reading say. */
const struct history *audit_apply(struct arena *, const struct history *, const struct reading *);
/* The value of a write, an add and the like is its argument. If only one of its two lines has it, both get it. */
const struct history *audit_share_arguments(struct arena *, const struct history *);
/* Names an operation whose two lines have different arguments; NULL: there is none. */
const char *audit_changed_argument(struct arena *, const struct history *);
/* Names an operation whose two lines have different functions; NULL: there is none. */
const char *audit_changed_function(struct arena *, const struct history *);
/* Says that the values of some function are missing, and where they may be instead; NULL: none are. */
const char *audit_missing_values(struct arena *, const struct history *, const struct reading *);
/* Names a read that asks for something, such as a key, in a history whose writes have several parts; or NULL. */
const char *audit_asking_read(struct arena *, const struct history *);
/* The field in which an operation of the type :ok denies its success, as :success false does; NULL: none does. */
const char *audit_denying_field(const struct history *, const struct reading *);
/* An operation that may have taken effect and whose function is not listed, if possible one with a value; or NULL. */
const struct op *audit_unlisted_function(const struct history *, const char *const *functions);
/* Of the reads at the end of the history, marks the last one of each process as final, as Maelstrom does. */
const struct history *audit_mark_finals(struct arena *, const struct history *);

/* ---- audit_fields.c: the other keys of an operation ------------------------------------------- */

/* The value of a field that has no member in struct op; NULL: there is none, or it is nil. */
const struct value *audit_field(const struct op *, const char *name);
/* Whether this key of an operation tells something that may matter, and the reading does not mention it. */
bool audit_field_is_open(const struct value *key, const struct reading *);
/* A vector with all such keys of the clients' operations. */
const struct value *audit_open_fields(struct arena *, const struct history *, const struct reading *);
/* The fields that name the objects: those of the reading, or one with a name such as :key. NULL: there are none. */
const char *const *audit_key_fields(struct arena *, const struct history *, const struct reading *);
/* Such a list, which may be NULL, with one more field. */
const char *const *audit_add_field(struct arena *, const char *const *fields, const char *field);
/*
 * Whether a field, or "value", could name objects: every operation has it, and it puts them into several groups. One
 * that is different in all operations is more likely their id.
 */
bool audit_may_be_key(const struct history *, const char *name, bool may_be_unique);

/* ---- audit_keys.c: which object it was ---------------------------------------------------------- */

/* Whether values are pairs [key value]: certainly, if all are; possibly, if some invocations have nil instead. */
enum pairs { PAIRS_NONE, PAIRS_POSSIBLE, PAIRS_CERTAIN };
enum pairs audit_pairs(const struct history *);

/* A history of several objects. */
struct keyed_history {
	const struct history *pairs; /* every value of a client is [key value] */
	const struct history *plain; /* the same operations without their keys */
	const char *error;           /* why there are no such histories; NULL: there are */
};

/* Takes the keys from these fields, or from the values if they are NULL. Reads and failures without a key are left out.
 */
struct keyed_history audit_keys(struct arena *, const struct history *, const char *const *fields);
/* Puts all operations under the key nil. */
const struct history *audit_one_key(struct arena *, const struct history *);

#endif
