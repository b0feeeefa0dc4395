/*
 * The story of one failure, in the order in which people ask: what was promised, what was seen instead, what it takes,
 * what else was observed, and which operations and messages show it. It is data: the terminal and report.html show the
 * same one.
 */
#ifndef STORY_H
#define STORY_H

#include "trace.h"

#define STORY_MESSAGES 16
#define STORY_OPS      8
#define STORY_FACTS    16
#define STORY_UNTIMED  INT64_MAX

/* Texts live as long as the history. NULL: there is nothing to say. */
struct story {
	struct arena *arena;
	const char *title;    /* "32 was lost" */
	const char *promised; /* all are whole sentences */
	const char *seen;
	const char *cause;      /* what experiments have shown that the failure needs; nothing else is called a cause */
	const char *observed;   /* facts from the history and the messages, which blame nobody: see story_at() */
	const char *printed;    /* a few lines that a node wrote, such as a traceback: shown as they are */
	const char *hint;       /* the usual mistake behind exactly this evidence, and its remedy */
	const char *usual;      /* the usual mistake behind this kind of error; the hint, if there is no other */
	int64_t from_ns, to_ns; /* a failure that lasts, such as a stall, on the history's clock; equal: it does not */
	const struct op *ops[STORY_OPS]; /* the operations concerned: completions, or invocations without one */
	size_t op_count;
	const char *numbered; /* "T": the texts call these operations T1, T2 and so on; NULL: they do not */
	const struct trace_message *messages[STORY_MESSAGES]; /* in the order in which they were sent */
	size_t message_count;
	const char *culprit;                 /* the node that the story is mostly about; the mistake may be another's */
	const struct trace_message *in_vain; /* the last of some retries that a node has ignored or refused, or NULL */
	struct story_fact {
		int64_t time;     /* STORY_UNTIMED: it has none */
		const char *text; /* without its time */
		/* The event that it tells, if it is one of these; otherwise both are NULL. */
		const struct trace_message *message;
		const struct op *op;
		size_t place; /* of that event in the trace; TRACE_NEVER: it has none */
	} facts[STORY_FACTS]; /* the sentences of `observed`, by time */
	size_t fact_count;
	const struct story *before_examples; /* see story_begin_examples(); NULL: it was not called */
};

/* Each sets a text. */
#define story_printf(story, member, ...) ((story)->member = arena_printf((story)->arena, __VA_ARGS__))

/* Both ignore NULL, what the story has already, and what is beyond its limits: add the most important ones first. */
void story_op(struct story *, const struct op *);
void story_message(struct story *, const struct trace_message *);

/* Returns whether a sentence of the story tells of the message. */
bool story_tells(const struct story *, const struct trace_message *);

/* Says that further operations and messages are only examples of what else happened. A picture shows that anyway. */
void story_begin_examples(struct story *);
/* Returns a copy with the operations and messages that the story had then. */
struct story story_without_examples(const struct story *);

/* Puts the operations into the order of the history, unless the texts call them by number. */
void story_order_ops(struct story *);

/*
 * Both add a sentence to `observed`, unless it is there already or the story is full. story_at() puts "At 3.512 s "
 * before it, and keeps such sentences in the order of their times. So each must make sense alone, and name no other
 * time. Those of story_add() have no time, and come last.
 */
void story_at(struct story *, int64_t ns, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
void story_add(struct story *, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/*
 * The same as story_at() for a sentence that tells an event: a message is sent, it arrives or is lost, or an operation
 * ends. They also add that message or operation, and a screen shows the sentence in place of it.
 */
void story_sent(struct story *, const struct trace_message *, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
void story_ended(struct story *, const struct trace_message *, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
void story_done(struct story *, const struct op *, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* The same as story_at() for any other event of the trace, such as the arrival of a duplicate. */
void story_at_place(struct story *, const struct trace *, size_t place, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));
/* The same as story_ended() for the message that is received at a place. It says if that is a duplicate, or late. */
void story_arrived(struct story *, const struct trace *, size_t place, const char *fmt, ...)
    __attribute__((format(printf, 4, 5)));

/* Text for a time in nanoseconds: "3.512 s". */
const char *story_time(struct arena *, int64_t ns);
/* The same for a short time, in the unit that fits: "0.8 ms". */
const char *story_duration(struct arena *, int64_t ns);
/* A short value as JSON. */
const char *story_value(struct arena *, const struct value *);
/* A message without its ids: "read_ok {value: 3}". Fields that `other` has, too, are left out; it may be NULL. */
const char *story_body(struct arena *, const struct trace_message *, const struct trace_message *other);
/* What became of a message that was dropped: "lost (partition)", or just "lost" if the fault is loss itself. */
const char *story_lost(struct arena *, const struct trace_message *);
/* A word with its indefinite article: "an echo". */
const char *story_article(struct arena *, const char *word);
/* Names joined as in a sentence: "n1, n2 and n3". Of many only the first are named: "n1, n2, n3 and 20 others". */
const char *story_list(struct arena *, const char *const *names, size_t count);

/* Prints text that a node may have written, with '?' for whatever a terminal would not just show. */
void story_print_plain(FILE *, const char *text, size_t length);
/*
 * The same, broken between words and at newlines into lines of `width` columns. The first line has `column` characters
 * already, and the others are indented by `margin`.
 */
void story_print_wrapped(FILE *, const char *text, int column, int margin, int width);
/* Prints the whole story, with a label for each part. The trace is needed only if the story has messages. */
void story_print(const struct story *, const struct trace *, FILE *);

#endif
