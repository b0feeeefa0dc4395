/*
 * What the user's code did in a replay: the lines that it ran, and its stack at each message. It is the same for all
 * languages. A replay has a process of its own, so nothing here is ever freed.
 */
#ifndef EXECUTION_H
#define EXECUTION_H

#include "harness/explain/trace.h"
#include "harness/value/number_map.h"

#define EXECUTION_FRAMES      12        /* of a stack; the outer ones are left out */
#define EXECUTION_REPEATS     32        /* how often a line is noted before the next turn or message */
#define EXECUTION_TURN_VISITS 5000      /* the rest of a longer turn is not watched */
#define EXECUTION_VISITS      1000000   /* a replay with more is given up */
#define EXECUTION_FILE_BYTES  (1 << 20) /* a longer file is not taken for the user's */

struct code_file {
	const char *path, *name;
	const char **lines; /* by their numbers, from 1 */
	int count;
	int64_t changed; /* in seconds since 1970 */
	size_t number;   /* in the order in which files were met */
	struct code_file *next;
};

struct code_function {
	const struct code_file *file;
	const char *name;
	int first;       /* the line of its head; 0: unknown */
	bool is_routine; /* one of its lines is */
	bool is_helper;  /* it sends messages for others (senders.h) */
	bool is_common;  /* the reply to init was sent through it */
	bool is_copied;  /* it is a part of a library for nodes, in the user's folder */
};

/* A line of a function. There is only one struct for each, and likewise for functions and files. */
struct code_line {
	struct code_function *function;
	int number;
	bool is_routine;    /* init has run it too, as it does the main loop and the helpers that send */
	size_t first_visit; /* counted from 1; 0: it has had none */
};

/* The user's frames, the innermost first. */
struct code_stack {
	struct code_line *frames[EXECUTION_FRAMES];
	size_t count;
	size_t in_callback; /* this many are inside the innermost call from a library; 0: none has called any */
};

/* A thread, a goroutine or a coroutine. */
struct strand {
	int node;                          /* an endpoint of the trace */
	size_t first_step, last_step;      /* 0: it has taken none */
	size_t replies;                    /* that it has sent */
	const struct trace_message *reply; /* the last of them */
	bool is_lasting;                   /* it has begun before its node answered init */
	struct code_stack stack;           /* as a probe has last told it */
	struct code_stack wait;            /* where it stood at `waits_ns` */
	struct strand *next;
};

struct code_visit {
	struct code_line *line;
	const char *values; /* NULL: the line begins. Otherwise it has ended, and has changed these: "term = 2" */
};

/* A node's work on a message or a timer, until all its threads wait. */
struct code_turn {
	int64_t time_ns;
	const struct trace_message *after; /* the message that has just arrived; NULL: none has */
	bool is_arrival;                   /* that message has begun this very turn */
	bool is_watched, is_start;         /* `is_start`: the node has not answered init before */
	bool has_lines;                    /* all of them are noted in spite of WATCH_SENDS */
	size_t number, visits;
	size_t gaps; /* how many earlier turns of its node were not watched to their end */
};

/* The stack with which a step has changed its node's variables. */
struct code_change {
	struct code_stack stack;
	const struct code_change *earlier;
};

/* What one strand does in a turn without a break. */
struct code_step {
	struct strand *strand;
	struct code_turn turn;
	size_t first, end;                /* among the visits */
	const struct code_change *change; /* its latest one; NULL: none is known */

	/* Only on eddy's runtime; NULL: there is none. */
	const struct code_function *handler; /* the first function that ran after the runtime had read a message */
	const struct code_line *deferral;    /* the first line that called node_defer() */
};

struct code_sending {
	size_t step, visits; /* the number of its step, and how many visits came before it */
	size_t state_step;   /* as in its node */
	struct code_stack stack;
	bool is_batched;  /* it was written together with other lines */
	bool is_queued;   /* it has waited in the startup queue of eddy's runtime */
	bool is_void;     /* its node has ended before it was sent */
	uint64_t content; /* 0: the line is no message. Then the step and the stack are those of its first byte */
	char text[64];    /* its beginning */
	struct code_sending *next;
};

struct code_claim {
	size_t step;
	struct code_stack stack;
	const char *text; /* all that the node wrote at once */
	const struct code_claim *earlier;
};

struct code_node {
	struct code_turn turn;
	struct code_sending *unsent;    /* what it has printed, and the network has not seen yet */
	struct buffer printing;         /* the beginning of a line */
	struct code_sending begun;      /* who wrote that */
	size_t gaps;                    /* as in a turn, with the present one */
	size_t state_step;              /* the number of its latest one (state_steps.h); 0: it has had none */
	bool is_dispatching;            /* eddy's runtime has read a message in this turn */
	size_t strays;                  /* its lines that were no messages */
	const struct code_claim *claim; /* its latest one; NULL: it has made none */
	struct code_crash {
		struct code_stack stack; /* empty: it has no frame of the user's */
		size_t step, visits;     /* as in a sending; the step is 0 if the node has not crashed */
		bool is_exit;            /* the program has ended itself */
	} crash;
};

/* How closely a replay watches. */
enum watch_detail {
	WATCH_ALL,
	WATCH_LINES, /* but no variables */
	WATCH_SENDS, /* their stacks. Each line is only noted when it first runs, in whatever turn */
};

struct execution {
	struct arena arena;
	const struct trace *trace;
	struct code_node *nodes;              /* by endpoints */
	const struct code_sending **sendings; /* by the indices of messages; NULL: unknown */
	bool *is_watched;                     /* the same: whether eddy has watched its arrival to the end */
	struct code_step *steps;              /* by their numbers, from 1 */
	struct code_visit *visits;
	size_t step_count, step_capacity, visit_count, visit_capacity;
	struct code_file *files; /* the newest first, like the strands */
	struct strand *strands;
	const char *strand_word; /* "thread" */
	enum watch_detail detail;
	const char *linked;                  /* the name of the node, if it is a part of eddy; otherwise NULL */
	bool is_stand_in;                    /* the program is the checked build of the one that has run */
	bool needs_lines;                    /* the step that matters may send nothing, so stacks alone would miss it */
	bool lacks_debugger;                 /* none for the program's language is installed */
	size_t epoch;                        /* counts turns and messages: see EXECUTION_REPEATS */
	int64_t waits_ns;                    /* when eddy has looked where strands wait */
	const struct trace_message *awaited; /* the request that was open then; NULL: it has not looked */
	bool awaits_input;                   /* a thread of its receiver waited for stdin then */
	struct number_map coded;             /* see execution_note_code() */
	struct number_map numbers;
	void **objects;
	size_t object_capacity;
};

/* Begins an empty execution for a replay of this trace, which it borrows. */
void execution_begin(struct execution *, const struct trace *);
/* Returns the object that has this key, which is a digest. For a new key it makes a zeroed one of this size. */
void *execution_object(struct execution *, uint64_t key, size_t size);

/* Returns a file. It has no lines if it cannot be read. */
struct code_file *execution_file(struct execution *, const char *path);
/* Returns a line, or NULL if its file cannot be read or is too short, or if a macro has derived its function. */
struct code_line *execution_line(struct execution *, const char *path, int64_t number, const char *function, int first);
/* Notes that a line has code of its own, so that eddy would see it run. Tell all such lines of a file, or none. */
void execution_note_code(struct execution *, const char *path, int64_t number);
/* Notes that a part of a line shares its code with another line, so that eddy would not see it run. */
void execution_note_shared(struct execution *, const char *path, int64_t number);
/* Returns whether a line looks like a statement, but has no code of its own. It may then have run unseen. */
bool execution_is_codeless(const struct execution *, const struct code_file *, int number);
/* Returns the strand of a node that has this key. */
struct strand *execution_strand(struct execution *, int node, uint64_t key);
/* Adds an outer frame. NULL stands for a library's frame, which is left out. */
void execution_push(struct code_stack *, struct code_line *);

/* Begins a turn, and sets its number. */
void execution_turn(struct execution *, int node, struct code_turn);
/* Notes that a strand runs a line. It copies `values`. The arguments are as in struct code_visit. */
void execution_visit(struct execution *, struct strand *, struct code_line *, const char *values);
/* Notes that code with this stack has just changed the variables of a node. */
void execution_change(struct execution *, int node, const struct code_stack *);
/* Notes that a strand with this stack calls node_defer(). */
void execution_defer(struct execution *, struct strand *, const struct code_stack *);
/* Notes that a strand with this stack gets a fatal signal. A handler may turn it into another one, or survive it. */
void execution_crash(struct execution *, struct strand *, const struct code_stack *);
/* Notes that a strand with this stack ends its process. That is no news after a crash, or when main() has returned. */
void execution_exit(struct execution *, struct strand *, const struct code_stack *);
/* Notes that a strand with this stack writes to stdout. Several messages in one write get no stack. */
void execution_print(struct execution *, struct strand *, const struct code_stack *, const char *bytes, size_t length);
/* Notes that a strand with this stack makes a claim. It copies the text. */
void execution_claim(struct execution *, struct strand *, const struct code_stack *, const char *text);
/* Notes that the last line of a node waits in the startup queue. */
void execution_queue(struct execution *, int node);
/* Returns a digest by which a printed line is matched with its message. */
uint64_t execution_content(const char *dest, const struct value *body);
/* Notes that a message with this digest has reached the network. */
void execution_sent(struct execution *, const struct trace_message *, uint64_t content);
/* Notes that a node has ended, and forgets where its strands stood. */
void execution_kill(struct execution *, int node);

/* Returns how a message was sent, or NULL. The message may be NULL. */
const struct code_sending *execution_sending(const struct execution *, const struct trace_message *);
/* Returns the text of a line. */
const char *execution_text(const struct code_line *);
/* Return such a text without its indentation, and the width of that. */
const char *code_unindented(const char *);
int code_indentation(const char *);
/* Returns the length of the name with which a text begins, or 0. */
size_t code_name_length(const char *);
/* Returns what follows the first use of a whole name in a text, without blanks, or NULL. */
const char *code_find_name(const char *text, const char *name);
/*
 * Return the numbers of the first and the last line of a line's function. Symbols lack the end, so indentation tells.
 * If the head is unknown, the outermost statement around the line stands for its function.
 */
int execution_head(const struct code_line *);
int execution_end(const struct code_line *);
/* Returns whether a line is routine, or a part of a helper. */
bool execution_is_plumbing(const struct code_line *);
/* Returns whether it has only brackets, or the head of its function. */
bool execution_is_bare(const struct code_line *);
/*
 * Returns the line at which a strand waits, outside of plumbing if it can. Returns NULL if it does not wait, or only
 * where it has since init, as the one that reads stdin does.
 */
const struct code_line *execution_wait(const struct strand *);
/*
 * Returns the last step of the strand that has read the node's input from the start, if that strand has ended before
 * the awaited request came, and no other one waits for input. Otherwise it returns 0.
 */
size_t execution_ended_reader(const struct execution *);
/* Returns whether a strand waits at a line that seems to take a lock. That decides only what is shown first. */
bool execution_waits_for_lock(const struct strand *);
/* Returns "node.py:31". */
const char *execution_place(struct execution *, const struct code_line *);

#endif
