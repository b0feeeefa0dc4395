/*
 * Scenarios: one simulation written down as lines of text, which people can read
 * and change, and `eddy sim --replay` runs again:
 *
 *	# a comment
 *	format 3
 *	run -w broadcast --node broken:broadcast-once --node-count 3 --seed 7
 *	end 2.100000000
 *	op 0.150000000 0 broadcast 5
 *	final 12.100000000 2 read nil
 *	conclude
 *	fault 1.000000000 start partition majority {"n0" #{"n1" "n2"}}
 *	fault 1.500000000 stop partition
 *	fault 1.600000000 drop n0 n1 0
 *	choice deliver n0 n1 0
 *
 * Times are seconds since the generator started. Operations and faults are
 * listed by ascending time.
 *
 * format	the number of the file's format. A file without this line has the first
 *	format. Formats 1 and 2 have other defaults (scenario_upgrade.c).
 * run	the flags of `eddy sim`, 'quoted' as for a shell, with the same defaults. Only
 *	`format` may come before it. With --explore among them the operations are those
 *	of a search.
 * op	an operation: its time, the number of its worker, its f, its value, and a
 *	map of its further keys, if any (EDN).
 * final	the same, in the final phase after recovery.
 * end	the earliest end of the main phase, which includes the events of that time.
 *	Without this line the main phase ends with its last operation, or at --time-limit.
 *	If later operations are listed, for the liveness phase, it also ends with its
 *	last event, unless the word `exactly` follows the time. That word also puts
 *	faults before the operations of the same time, as in a run that draws them.
 * conclude	after the main phase the run continues like any other: with
 *	--liveness every node must do every kind of operation, also if some are
 *	listed for that phase, and if no `final` is listed the workload does its own
 *	final operations. Without this line only what is listed happens.
 * inspect	with the word `all`, which is the default: the rules of the workload apply
 *	(harness/run/workload/rules.h), and the run ends with their inspection. With
 *	`none` they do not.
 * demand	with the word `successes`: each kind of operation must succeed, as in a single run
 *	that draws them. Otherwise the scenario is judged like a run of a sweep.
 * fault	an event of the nemesis. A start has its kind, how its nodes were
 *	chosen (- if unknown), and a map: from each node to a vector of the fault's
 *	parameters, or, for a partition, to the set of nodes that it does not hear.
 *	With --core, a partition, kill or pause without a stop lasts (healthy_core.h).
 *	Interceptions (hold, copy, drop, release) have the map of a partition.
 *	Other events act on a single thing (single_fault.h), whose names are quoted as
 *	for a shell: kill, restart, pause, resume or timer on a node; cut or heal on
 *	the link between two nodes; drop, hold, copy or release on a message, given by
 *	its sender, its receiver and its number among theirs.
 * choice	a decision of --explore: see controlled_scheduler.h.
 */
#ifndef SCENARIO_H
#define SCENARIO_H

#include "harness/options/options.h"
#include "harness/run/controlled_scheduler.h"
#include "harness/run/faults/nemesis.h"
#include "harness/run/generator/op_list.h"

struct screen;

#define SCENARIO_FORMAT 3 /* the number that is written */
#define SCENARIO_DEMAND "demand successes\n"

/* Larger scenarios are refused. */
#define SCENARIO_SIZE_MAX   ((size_t)64 << 20) /* bytes */
#define SCENARIO_EVENTS_MAX 100000             /* faults, and choices */

/* Zero-initialise it before use. Once read, it has pointers into itself: do not copy or move it. */
struct scenario {
	struct options options; /* with pointers to the operations, faults and choices below */
	struct op_list operations;
	struct fault_list faults;
	struct choice_list choices;
	struct controlled_scheduler scheduler;
	enum inspects inspects;
	struct arena arena;
	char **words;
	const char *comment; /* on the first line, where the minimiser records the failure; NULL: there is none */
	int format;          /* 0: it does not say */
	bool demands_successes;
	bool had_other_disk; /* it may have been recorded with the disk of an early release, which is gone */
};

/*
 * Reads a scenario from text or from a file. The flags in `extra`
 * (NULL-terminated; may be NULL) override those of its `run` line: with another
 * --node it shows whether that node does better. Returns false, with one line in
 * `error`, if the scenario is malformed. Call scenario_free() in either case.
 */
bool scenario_parse(struct scenario *, const char *text, size_t length, char *const *extra, struct buffer *error);
bool scenario_read(struct scenario *, const char *path, char *const *extra, struct buffer *error);
void scenario_free(struct scenario *);

/*
 * Upgrades a stored command line, or the flags of a scenario, in place: it leaves out the flags that are gone, and
 * renews the paths of the project's files. The words end with NULL. Returns whether they named the model of a disk.
 */
bool scenario_upgrade_words(struct arena *, char **words, int *count);

/* Appends the text of a scenario. */
void scenario_write(struct buffer *, const struct scenario *);
/* Returns it in the arena. */
const char *scenario_text(struct arena *, const struct scenario *);
/*
 * Call it before you overwrite a file. If that has any text, this copies it to PATH.1, or the next free number, and
 * puts that name into `copy`. Returns false, with one line in `error`, if it cannot make the copy.
 */
bool scenario_copy_old(const char *path, struct buffer *copy, struct buffer *error);
/* Call it afterwards. It removes the copy if the text is the same, and otherwise names it on stderr. Frees `copy`. */
void scenario_settle_copy(const char *path, struct buffer *copy);
/* Call it between the two. Writes the scenario to the file, below a comment of one line. It reports failure alike. */
bool scenario_save(const char *path, const struct scenario *, const char *comment, struct buffer *error);
/* Appends only the first lines of a scenario, `format` and `run`. */
void scenario_write_run(struct buffer *, const struct options *);
/* These append one line. */
void scenario_write_op(struct buffer *, const struct listed_op *);
void scenario_write_fault(struct buffer *, const struct fault_event *, const char *const *nodes);
void scenario_write_end(struct buffer *, int64_t ns, bool exactly);
void scenario_write_choice(struct buffer *, const struct choice *);

/* Returns a recorder that writes each event of a run as a line at once, so that the lines survive a crash. */
struct recorder scenario_recorder(FILE *);

/* Returns the command that replays a file with --transcript, in the arena. `extra` is as above. */
const char *scenario_command(struct arena *, const char *path, char *const *extra);

/* `eddy sim --record FILE`. If the file cannot be written, eddy ends with a message. */

/*
 * Creates the file for a run with these options, and returns it for scenario_recorder(). From then on it is a whole
 * scenario at any time, since a linked node that crashes ends eddy.
 */
FILE *scenario_record_open(const char *path, const struct options *);
/* Closes it after the run, and puts its lines into the usual order. */
void scenario_record_close(const char *path, FILE *);

/* Appends the `end` line that counts if a recorded run breaks off. Otherwise the true end follows, and replaces it. */
void scenario_record_first_end(struct buffer *, const struct test_options *);

#endif
