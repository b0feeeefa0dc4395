/*
 * What the files of the checked build share. A process has one node, so their state is global. Only a build without
 * hooks in the runtime may have threads.
 */
#ifndef CHECKED_INTERNAL_H
#define CHECKED_INTERNAL_H

#include "checked_lines.h"
#include "checked_main.h"
#include "common/runtime/core.h"

#define PRINTS(format_at) __attribute__((format(printf, format_at, format_at + 1)))

/* ---- the process (process.c) ------------------------------------------------ */

constexpr size_t STATE_GUARD = (size_t)64 << 20; /* so many bytes behind the node's state cannot be accessed */

extern struct checked_process {
	const char *files;                         /* see CHECKED_FILES */
	const struct checked_sanitizer *sanitizer; /* NULL: the build has none */
	const char *stack_top;                     /* of the first thread */
	struct node *node;                         /* NULL in a build without hooks */
	const struct message *message;             /* that of the running handler, or NULL */
	const char *call;                          /* the site of the wrapper that is running, or NULL */
	const char *last_call;                     /* the last such site in this turn, or NULL */
} checked_process;

/* The hosts call these in place of the functions in host.h. */
struct node *checked_node_new(const struct program *, const struct host *, void *arg);
void checked_node_free(struct node *);
void checked_node_turn(struct node *, int64_t now_ms);
void checked_node_receive(struct node *, const char *line, size_t length);
json_t *checked_node_describe(struct node *);
/* The hosts themselves (host_stdio.c, host_turns.c). */
int checked_turns_main(const struct program *, int argc, char *argv[], const char *seed);

/* A wrapper begins and ends with these. */
static inline void
checked_enter(const char *site)
{
	checked_process.call = checked_process.last_call = site;
}

static inline void
checked_leave(void)
{
	checked_process.call = NULL;
}

static inline bool
checked_is_poisoned(const void *address)
{
	return checked_process.sanitizer != NULL && checked_process.sanitizer->is_poisoned(address);
}

/* ---- lines of the source (places.c) ------------------------------------------- */

/* Returns the function that is called at a site. */
const char *checked_site_function(const char *site);
/* Returns a site without a function, which is never freed. */
const char *checked_site_new(const char *file, unsigned line);
/* Returns such a site for the first of these return addresses that is in the user's code, or NULL. It is slow. */
const char *checked_site_of(void *const frames[], size_t count);
/* Returns the site of the running wrapper, or else that of the user's innermost frame, or NULL. */
const char *checked_site_here(void);
/* Returns the return addresses of the calls that have allocated or freed a block. It needs the sanitizer. */
constexpr int HEAP_CALLERS = 3;
struct heap_callers {
	void *frames[HEAP_CALLERS];
};
struct heap_callers checked_heap_callers(void *block, bool of_free);
/* Fills in the return addresses of the stack, the innermost first. The rest of the array stays as it is. */
void checked_frames(void *frames[], size_t count);
bool checked_is_users_file(const char *path);
/* Appends "NAME.c:LINE". */
void checked_site_write(struct buffer *, const char *site);
/* Appends the statement at a site, as indented lines. */
void checked_site_quote(struct buffer *, const char *site);

/* ---- errors and warnings (report.c) ------------------------------------------- */

/* Begins the report of an error. The title must not depend on the run. */
void checked_error(const char *title, const char *explanation, ...) PRINTS(2);
/* Adds what has happened at a site, unless that is NULL. The text follows the name of the site's function. */
void checked_error_at(const char *site, const char *what, ...) PRINTS(2);
/* Adds the line at which the program stands, prints the report, and aborts. */
_Noreturn void checked_error_end(void);
/* The same with a given line. */
_Noreturn void checked_error_end_at(const char *site);

/* Prints a warning, once for each kind and subject. The site may be NULL. */
void checked_warn(const char *kind, const char *subject, const char *site, const char *text, ...) PRINTS(4);
/* Prints a doubt, once for each site. */
void checked_doubt(const char *site, const char *text, ...) PRINTS(2);
/* Makes a warning void, whenever any node prints it. */
void checked_withdraw(const char *kind, const char *subject);

/* ---- the blocks of the heap (blocks.c) ----------------------------------------- */

enum block_kind {
	BLOCK_OTHER,   /* from malloc(3); only a build with the sanitizer knows these */
	BLOCK_JANSSON, /* a value that the program has not touched, or a part of any value */
	BLOCK_VALUE,
	BLOCK_DUMP,    /* the text from json_dumps() */
	BLOCK_MESSAGE, /* a struct message, or its src or dest */
};

struct block {
	char *start; /* NULL: this slot is empty */
	struct history *history;
	size_t size : 48;
	unsigned kind : 8;
	bool is_freed : 1;
	bool is_reached : 1; /* for leaks.c */
};

/* Takes over jansson's memory, and watches the rest of the heap. */
void checked_blocks_begin(void);
/* In its place for a build without hooks: looks for leaks whenever the heap has doubled, until a thread starts. */
void checked_blocks_begin_alone(void);
/* Returns the block that begins at an address, or NULL. The result is valid until the heap changes. */
struct block *checked_block(const void *start);
/* The same for any address in a block. It is slow. */
struct block *checked_block_around(const void *address);
/* Returns all slots of the table. */
struct block *checked_blocks(size_t *count);
/* Frees a part of a message, which comes from malloc(3), in such a way that a later use is noticed. */
void checked_blocks_retire(void *start, size_t size);
/* Returns a freed value that the encoder has written into this text, or NULL. */
struct block *checked_blocks_find_freed(const char *text, size_t length);
/* Returns zeroed memory that is in no block. Free it with free(3). */
void *checked_own_memory(size_t);

/* ---- the history of a value (values.c) ------------------------------------------ */

enum event_kind {
	EVENT_MADE,
	EVENT_BORROWED,
	EVENT_USED,
	EVENT_STORED,
	EVENT_INCREF,
	EVENT_KEPT, /* with this one and all that follow, the program gives up a reference */
	EVENT_HANDED_OVER,
	EVENT_SENT,
	EVENT_DECREF,
	EVENT_SCOPE_ENDED,
};

/* Ends with an error if a value is freed, or is none. It ignores NULL, as the next three do. */
void checked_value_use(const json_t *);
/* The same for all that it contains. */
void checked_value_use_all(const json_t *);
/* Uses a value, and notes what the running wrapper does with it. */
void checked_value_note(const json_t *, enum event_kind);
/* Uses a value, and notes that the program borrows its text. */
void checked_value_lend_text(const json_t *);
/* Adds an event to any block. It ignores NULL. `where` is a site, or a return address for EVENT_SCOPE_ENDED. */
void checked_history_add(struct block *, enum event_kind, const void *where);
/* Notes where a block is freed, or ends with an error if it must not be. */
void checked_history_end(struct block *);
/* What is known of a block that has leaked. Each member is a site, or NULL. */
struct origin {
	const char *owned_at;  /* the program has got a reference of its own */
	const char *stored_at; /* it has stored the value later, with another reference */
	const char *met_at;    /* it has first had the value, which a library may have made */
};
struct origin checked_history_origin(const struct block *);
/* Reports that a freed block is used, or freed again. */
_Noreturn void checked_freed_error(const struct block *, enum event_kind use);

/* ---- the others ------------------------------------------------------------------ */

/* formats.c: the json_pack() that has returned NULL in this turn. A later one that only passes NULL on does not count.
 */
extern struct checked_failed_pack {
	const char *site; /* NULL: there is none */
	json_error_t error;
} checked_failed_pack;

/* Calls visit() for each JSON value among the arguments of json_pack(), up to any mistake in the format. */
void checked_format_values(const char *format, va_list, void (*visit)(void *arg, json_t *, bool is_taken), void *arg);

/* callbacks.c: the running wrapper gets the argument of a callback. Ends with an error if that is a message. */
void checked_callback_note(const void *arg);
/* Does the same for an RPC, and replaces all three, so that a reply is retired when its callback returns. */
void checked_callback_wrap(reply_fn **, void **arg, drop_fn **);
/* Returns the site that has last given a callback this address, or NULL. */
const char *checked_callback_site(const void *arg);

/* forking.c: if eddy has invited this process to be a fork server, it returns only in each new node. */
void checked_forking_begin(void);

/* crashes.c: catches fatal signals. */
void checked_crashes_begin(void);
/* Ends with an error if the first byte at an address must not be read. It ignores NULL. */
void checked_read(const void *);

/* guards.c: from now on, the guards remember what they free. It needs the sanitizer. */
void checked_guards_begin(void);
/* Returns the site of the call of jansson that has freed a block, or NULL. */
const char *checked_guards_freed_at(const void *start);

/* Returns the place of a block in a table with so many. */
static inline size_t
checked_slot_of(const volatile void *start, size_t count)
{
	return (size_t)((uintptr_t)start * UINT64_C(0x9e3779b97f4a7c15) >> 32) % count;
}

/* takers.c: from now on, it remembers the calls that take over references. */
void checked_takers_begin(void);
/* A function takes over a reference to a value, which may be NULL. `caller` is its return address. */
void checked_takers_add(const json_t *, const char *function, void *caller);
/* A new block has this address. */
void checked_takers_forget(const volatile void *start);
/* Adds the calls that have taken over a block to the report of an error. */
void checked_takers_tell(const void *start);

/* leaks.c: warns of blocks to which nothing points. With a node, call it between turns, while no task exists. */
void checked_leaks_find(void);

/* output.c: between these two calls, stdout takes nothing but messages. */
void checked_output_begin(void);
void checked_output_end(void);
/* Makes a stream the stdout, where the system allows that. */
void checked_output_to(FILE *);

/* requests.c: the program sends a one-way message, waits for a reply, or defers a request. */
void checked_requests_sent(const json_t *body);
void checked_requests_ask(const json_t *body);
void checked_requests_defer(void);
/* It answers a deferred request. Ends with an error if it has done so before. */
void checked_requests_answer(const struct request *);
/* A handler has returned. */
void checked_requests_handled(const struct message *, bool is_answered);
/* Warns of requests that were never answered. */
void checked_requests_review(void);

#endif
