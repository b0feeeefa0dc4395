/*
 * The codes of error replies.
 *
 * node.h includes this header.
 */
#ifndef NODE_ERRORS_H
#define NODE_ERRORS_H

#include <stdbool.h>

/* Maelstrom's error codes. A definite error promises that the operation has not happened and never will. */
enum error {
	ERROR_TIMEOUT = 0,                  /* indefinite: the operation may have happened, or may still happen */
	ERROR_NODE_NOT_FOUND = 1,           /* definite */
	ERROR_NOT_SUPPORTED = 10,           /* definite */
	ERROR_TEMPORARILY_UNAVAILABLE = 11, /* definite */
	ERROR_MALFORMED_REQUEST = 12,       /* definite */
	ERROR_CRASH = 13,                   /* indefinite */
	ERROR_ABORT = 14,                   /* definite */
	ERROR_KEY_DOES_NOT_EXIST = 20,      /* definite */
	ERROR_KEY_ALREADY_EXISTS = 21,      /* definite */
	ERROR_PRECONDITION_FAILED = 22,     /* definite */
	ERROR_TXN_CONFLICT = 30,            /* definite */
	ERROR_NOT_A_MEMBER = 40,            /* definite, but only eddy's fault `membership` knows it */
};

/* Returns whether a code is marked definite above; other codes are indefinite. */
bool error_is_definite(int code);

#endif
