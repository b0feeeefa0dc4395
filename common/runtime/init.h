/* What the modules of common/ need of a node's answer to init. */
#ifndef INIT_H
#define INIT_H

struct node;

/*
 * Call it in start(). Holds init_ok back, so that a node can meet its peers before a test and its faults begin. The
 * node handles all messages meanwhile. Maelstrom waits 10 s for the answer.
 */
void init_hold_answer(struct node *);
/* Sends init_ok, if it is held back. */
void init_release_answer(struct node *);

#endif
