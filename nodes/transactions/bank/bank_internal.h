/* What a branch (branch.c) needs of its snapshots (chandy_lamport.c), beside what branch.h declares. */
#ifndef BANK_INTERNAL_H
#define BANK_INTERNAL_H

#include "branch.h"

/* Decodes the snapshots' parts of the state, after channel_start(). The node fails if they name a stranger. */
void branch_snapshots_start(struct node *);
void branch_snapshots_stop(struct node *);
/* Puts those parts into `state`, an object that is about to be stored. */
void branch_snapshots_save(struct node *, json_t *state);

#endif
