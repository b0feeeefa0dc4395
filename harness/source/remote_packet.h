/* The syntax of gdb's remote protocol (the gdb manual, "Remote Serial Protocol"). A packet is $text#checksum. */
#ifndef REMOTE_PACKET_H
#define REMOTE_PACKET_H

#include <stdint.h>

#include "buffer.h"

#define REMOTE_PACKET_MAX 16384 /* bytes of text */

enum remote_packet { PACKET_INCOMPLETE, PACKET_TEXT, PACKET_INTERRUPT, PACKET_DAMAGED };

/* How a debugger wants the process to go on. */
struct remote_order {
	uint64_t thread; /* the thread that it names; 0: none */
	bool step;       /* that thread stops after one instruction */
	int signal;      /* that thread gets this signal; 0: none */
	bool all;        /* the other threads go on, too */
};

/* Removes the first packet or Ctrl-C from `input`, with all bytes before it. For PACKET_TEXT it replaces `text`. */
enum remote_packet remote_packet_take(struct buffer *input, struct buffer *text);
/* Appends a packet with this text, which may be binary. */
void remote_packet_wrap(struct buffer *, const char *text, size_t length);
/* Appends bytes as pairs of hexadecimal digits. */
void remote_packet_hex(struct buffer *, const void *bytes, size_t length);
/* Returns the protocol's number for a signal. */
int remote_packet_signal(int signal);

/* These read from a string and advance it. They return false if something else stands there. */
bool remote_packet_word(const char **, const char *word);
bool remote_packet_number(const char **, uint64_t *);
bool remote_packet_range(const char **, uint64_t *start, uint64_t *length);
bool remote_packet_bytes(const char **, uint8_t *, size_t length);
bool remote_packet_thread(const char **, uint64_t *);           /* "any thread" and "all threads" give 0 */
bool remote_packet_order(const char **, struct remote_order *); /* the actions of vCont */

#endif
