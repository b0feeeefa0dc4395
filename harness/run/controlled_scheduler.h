/*
 * A controlled scheduler decides what happens next in a simulation, one choice
 * at a time, in place of latencies and random draws. The search (explore.h)
 * and replayed scenarios use it.
 *
 * Only events between nodes are choices. Messages between clients and their
 * nodes are delivered at once. That is safe: an operation that takes longer
 * allows a checker to accept more histories, never fewer.
 */
#ifndef CONTROLLED_SCHEDULER_H
#define CONTROLLED_SCHEDULER_H

#include <stdint.h>

#include "buffer.h"

struct arena;

/* A running simulation. All pointers are borrowed. */
struct world {
	struct loop *loop;
	struct net *net;
	struct cluster *cluster;
	struct generator *generator;
	const struct history *history;
	const struct test_options *options;
	const bool *ended; /* by a crash or a broken claim */
};

struct controlled_scheduler {
	/*
	 * Called once, when the nodes are set up and the generator waits. Makes its choices. Then returns true to let
	 * the run continue by itself to its verdict, or false to abandon it.
	 */
	bool (*schedule)(void *arg, const struct world *);
	void *arg;
};

enum choice_kind {
	CHOICE_DELIVER,   /* deliver a waiting message from src to dest; `number` counts those, 0 was sent first */
	CHOICE_DROP,      /* lose it instead */
	CHOICE_DUPLICATE, /* deliver it, and keep a copy waiting */
	CHOICE_OP,        /* worker `number` begins its next operation */
	CHOICE_TIME,      /* let time pass until the next timer is due; all timers due then fire */
	CHOICE_WAIT,      /* the same, again and again, until a message is sent or CHOICE_WAIT_MS have passed */
	CHOICE_CRASH,     /* kill node src and start it again */
};
#define CHOICE_KINDS   7
#define CHOICE_WAIT_MS 10000

struct choice {
	enum choice_kind kind;
	int number;
	const char *src, *dest; /* NULL where the kind needs none */
};

/*
 * Makes a choice, and lets everything happen that follows from it without time passing. Returns false, with nothing
 * done, if it is impossible now.
 */
bool choice_do(const struct world *, const struct choice *);
/* Returns the `number` by which a choice names the waiting message at index `place` (net_held_at()). */
int choice_number(const struct world *, size_t place);

/*
 * Choices as text: "deliver n0 n1 0". Reading copies names into the arena, and returns false, with one line in `error`,
 * if the words are no choice.
 */
#define CHOICE_WORDS_MAX 4
void choice_write(const struct choice *, struct buffer *);
bool choice_read(struct choice *, struct arena *, char *const words[], int count, struct buffer *error);

/*
 * A list of choices. Zero-initialise it before use. It owns its array, which is freed with free(3), but not the names
 * of nodes.
 */
struct choice_list {
	struct choice *items;
	size_t count, capacity;
	size_t missed; /* how many were impossible when the list was last followed */
};
void choice_list_add(struct choice_list *, const struct choice *);

/* A `schedule` of struct controlled_scheduler: makes the choices of a list, and skips those that are impossible. */
bool choices_follow(void *list, const struct world *);

#endif
