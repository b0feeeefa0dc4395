/*
 * What the planted bugs of kafka-isr share. A file defines the macro kafka_isr_program as a name of its own, includes
 * this header, and defines plant() and its program.
 */
#ifndef KAFKA_ISR_PLANTED_H
#define KAFKA_ISR_PLANTED_H

#include "../../nodes/quorums/kafka-isr.c"
#include "nodes/quorums/isr/isr_internal.h"

/* Breaks a broker that has just started. */
static void plant(struct isr_broker *);

/* The nodes claim no invariants, so that it is the clients who see the bug. */
static void
start_and_plant(struct node *n)
{
	start(n);
	broker_of(n)->claims = false;
	plant(broker_of(n));
}

/* The members of a struct program, except its name and summary. */
#define KAFKA_ISR_PLANTED                                                                             \
	.state_size = sizeof(struct kafka), .start = start_and_plant, .stop = stop, .routes = routes, \
	.options = options, .describe = describe, .repairs_short_file = repairs_short_file

#endif
