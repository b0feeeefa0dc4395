/* What the files that read histories share. */
#ifndef HISTORY_READER_H
#define HISTORY_READER_H

#include "history.h"
#include "value_pool.h"

#define SECOND_NS         1000000000
#define HISTORY_IS_RESULT "this is the result of a run, and not its history"

/* Begin with history_reader_start(). */
struct history_reader {
	struct history *history;
	struct buffer *error;
	const char *text, *cursor, *end; /* the text that is still in memory, and where the reader is in it */
	size_t lines;                    /* before `text` */
	bool owned;                      /* the text is not needed afterwards, so its memory can go piece by piece */
	struct value_pool pool;          /* for what the history keeps */
	struct arena scratch;            /* for the operation that is being read */
	struct value_pool fleeting;      /* the same, as a pool */
	bool shares_reads;               /* the values of operations that succeeded may come in pieces */
	bool loose;                      /* operations may lack :f and :process, as for Elle */
	bool anonymous;                  /* they have no process */
	int64_t time_unit;               /* once a :time had a fraction, all are multiplied by this; 0: none had */
	bool recovered;                  /* a log has announced the final reads */
	struct history_log_state {
		bool is_maelstrom, awaits_command;
		bool is_complete, is_analysed, has_crashed;
		const char *command;
	} log; /* what else a log has said so far */
};

/* The keys of an operation that have a member in struct op, in the order in which Jepsen writes them. */
enum history_member {
	HISTORY_INDEX,
	HISTORY_TIME,
	HISTORY_TYPE,
	HISTORY_PROCESS,
	HISTORY_F,
	HISTORY_VALUE,
	HISTORY_ERROR,
	HISTORY_EXCEPTION,
	HISTORY_FINAL,
	HISTORY_NODE,
	HISTORY_CLIENT,
	HISTORY_OTHER,                   /* all other keys */
	HISTORY_FLEETING = HISTORY_TYPE, /* up to here, the values themselves are not kept */
};

/* An operation that is being read. */
struct history_pending {
	struct op op;
	const struct value *node, *client; /* NULL: none */
	struct value *extra;
	bool has_type, has_process;
};

void history_reader_start(
    struct history_reader *, struct history *, const char *text, size_t length, struct buffer *error);
/* Frees what is only needed for reading. Returns `good`. */
bool history_reader_end(struct history_reader *, bool good);
/* Appends an error with the line of the cursor, and with the value if it is not NULL. Always returns false. */
bool history_refuse(struct history_reader *, const char *what, const struct value *shown);
/* Adds to the history's warnings, with the line of the cursor in front. */
void history_warn(struct history_reader *, const char *what);
/*
 * For an operation that begins at `start` and cannot be read. If the text ends in the middle of it, and the reader is
 * loose, it warns, moves to the end and returns true. Otherwise it is history_refuse().
 */
bool history_refuse_unless_cut(struct history_reader *, const char *start, const char *error);

/*
 * Appends an operation, which is a map with keywords as keys, and copies what it keeps of it. Frees `scratch`, where
 * the map may be.
 */
bool history_take(struct history_reader *, const struct value *map);
/*
 * The same, step by step, with values that are in the pool, unless they are fleeting. The key can be NULL if it is that
 * of a member.
 */
struct history_pending history_op_begin(struct history_reader *);
bool history_op_take(struct history_reader *, struct history_pending *, enum history_member, const struct value *key,
    const struct value *);
bool history_op_end(struct history_reader *, struct history_pending *); /* false without an error: it lacks something */
const char *history_member_name(enum history_member);
enum history_member history_member_of(const struct value *key);
/* Frees the scratch memory and, if `owned`, the text up to the cursor. */
void history_reader_advance(struct history_reader *);
/* Reads everything from the cursor on as EDN. */
bool history_read_edn(struct history_reader *);

/* The same as history_import() for text in UTF-8, whose pages may be given back to the system as they are read. */
bool history_import_text(struct history *, const char *text, size_t length, struct buffer *error);

/* Appends the error for a text beyond HISTORY_SIZE_MAX. Always returns false. */
bool history_refuse_size(struct buffer *error);
/* Appends all that is in a file to `text`. Returns false with an error if it cannot be read, or is too long. */
bool history_read_text(struct buffer *text, FILE *, struct buffer *error);

/* ---- history_lines.c: an operation a line, as people read it ---------------------------------------- */

/* Whether the text from the cursor on is a log of Jepsen, or its history.txt. */
bool history_is_log(const struct history_reader *);
bool history_is_table(const struct history_reader *);
/* Read all of it. */
bool history_read_log(struct history_reader *);
bool history_read_table(struct history_reader *);
/* At the end of any text: if it was a log of Maelstrom, this tells the history what became of its run. */
void history_end_log(struct history_reader *);
/* Takes an entry of a log in JSON: an object with logger_name and message. */
bool history_take_log_entry(struct history_reader *, const struct value *entry);

/*
 * Reads an operation: its process, type, function, value and perhaps an error, with white space between. Returns a map,
 * or NULL if the text has another form.
 */
struct value *history_read_line(struct arena *, const char *line, const char *end);

#endif
