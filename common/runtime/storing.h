/* What a host must store for its node at the end of a turn (host.h). */
#ifndef STORING_H
#define STORING_H

#include <jansson.h>

#include "buffer.h"

#define STORING_IDENTITY_KEY "eddy-store" /* eddy also knows a program on this runtime by this text in its file */

struct storing {
	struct buffer bytes;
	bool replace; /* false: append the bytes; true: replace all that is stored by them, completely or not at all */
	bool sync;    /* the bytes, and all before them, must be durable before the output is sent */
	struct buffer cut; /* with `replace`: an unfinished write at the old end, to be saved beside the file first */
	/*
	 * The record that says whose store this is; may be NULL. A new or replaced file begins with it. A simulated
	 * disk leaves it out, since no other node can ever get that disk.
	 */
	json_t *identity;
};

#endif
