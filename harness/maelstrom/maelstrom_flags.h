/* Turns the command line of one of Maelstrom's runs into flags that `eddy test` and `eddy sim` both accept. */
#ifndef MAELSTROM_FLAGS_H
#define MAELSTROM_FLAGS_H

#include "harness/options/options.h"
#include "harness/shell/shell_words.h"
#include "maelstrom_log.h"

struct maelstrom_flags {
	struct shell_words words; /* the flags that define the run, but for --bin; none: they are not known */
	const char *bin;          /* NULL: it is not known */
	struct shell_words args;  /* of the program */
	const char *refusal;      /* why a flag was left out, in a clause; NULL: none was */
};

/*
 * Reads the first line of `command`, which is quoted as Jepsen does it. The log, which may be zeroed, supplies what
 * that line leaves open. No file that the flags name is opened. All results are in the arena.
 */
void maelstrom_flags_read(struct maelstrom_flags *, struct arena *, const char *command, const struct maelstrom_log *);
/* Makes the options of such a test. Returns false, with one line in `error`. Call options_free() in either case. */
bool maelstrom_flags_parse(const struct maelstrom_flags *, struct options *, struct buffer *error);

#endif
