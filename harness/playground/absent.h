/* A browser has no processes, so the playground lacks the parts of eddy that start programs. */
#ifndef ABSENT_H
#define ABSENT_H

/* Ends each refusal of such a program. */
#define ABSENT_REMEDY "the playground runs only eddy's own nodes; use `eddy play`"

#endif
