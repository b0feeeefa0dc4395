/*
 * What two nodes tell each other. A message of type "log" has these members, of which only the first is required:
 *
 *	"log"		seven numbers: the first seven members of the struct below, in that order
 *	"entries"	what the receiver lacks in this part of the log
 *	"places"	where these entries stand
 *	"end"		the end of the sender's log, if this part stops before it
 *	"ask"		true: the sender wants an answer at once
 *	"probe"		true: the sender has got no answer to its last question
 *	"heartbeat"	true: the link was idle
 *	"has", "within"			between two spokes: see prefixes.c
 *	"feed"				between two spokes: see catch_up.c
 *	"all", "summary"		from a log that forgets: see forget.c
 *
 * Places mean something in one incarnation only. Of several acknowledgements the farthest counts, in whatever order
 * they arrive.
 */
#ifndef LOG_MESSAGE_INTERNAL_H
#define LOG_MESSAGE_INTERNAL_H

#include <jansson.h>
#include <stdint.h>

struct log_message {
	int64_t incarnation; /* of the sender */
	int64_t from, to;    /* the message tells the sender's log from the first place to before the second */
	int64_t acked;       /* the receiver has acknowledged all before this place of it */
	int64_t safe;        /* a majority of all nodes has all before this place of it */
	int64_t receiver;    /* the receiver's incarnation, as far as the sender knows; 0: it does not */
	int64_t received;    /* the sender has all before this place of the receiver's log */

	int64_t end; /* of the sender's log */
	bool has_entries, asks, is_probe, is_heartbeat;
	const json_t *has; /* the sender's prefixes, or NULL */
	json_t *body;      /* the whole message, with the entries; borrowed */
};

/* Returns a new body that has only its type. */
json_t *log_message_body(void);
/* Adds the numbers and flags of a message to its body. */
void log_message_pack(const struct log_message *);
/* Reads a body. Returns false if it lacks the seven numbers, or contradicts itself. */
bool log_message_unpack(json_t *body, struct log_message *);

/* Returns whether a peer that hears nobody would send such messages for ever. */
static inline bool
log_message_is_periodic(const struct log_message *m)
{
	return m->is_probe || m->is_heartbeat;
}

#endif
