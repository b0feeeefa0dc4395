/* What the modules of common/ need of the startup queue (see node_send()). */
#ifndef STARTUP_QUEUE_H
#define STARTUP_QUEUE_H

struct node;

/* Sends all messages that wait. Call it only with proof that all nodes exist, such as a client's request at a peer. */
void startup_queue_end(struct node *);

#endif
