/*
 * The lasting faults that a program survives, as the words of --core name them. The *survivors* of such a fault are the
 * largest connected group of nodes that are in cores (healthy_core.h). effects.h says what they must do.
 *
 * Each kind but `mixed` hits a cluster that has had LASTING_REPAIR_S to recover from all earlier faults. So it is fair
 * to an algorithm that must replace a lost replica before it can lose the next one.
 *
 * As with cores, drawing and judging are independent, so a scenario stays fair when faults are left out of it.
 */
#ifndef LASTING_H
#define LASTING_H

#include "healthy_core.h"

#define LASTING_REPAIR_S 15
/* The events of one fault lie within this time: a dying node may lose its last messages. */
#define LASTING_ONSET_MS 500

enum lasting_kind {
	LASTING_DEATH,        /* one node is killed or paused */
	LASTING_SECOND_DEATH, /* another one follows after the repair */
	LASTING_ISOLATION,    /* one node runs on, but is cut off from all others */
	LASTING_CUT_LINK,     /* two nodes cannot talk, in one direction or both */
	LASTING_DEAF_NODE,    /* one node sends, but hears nobody */
	LASTING_MIXED,        /* any partitions, kills and pauses, at any times */
};
#define LASTING_KINDS     6
#define LASTING_BIT(kind) (1u << (kind))
#define LASTING_ALL       (LASTING_BIT(LASTING_KINDS) - 1)

/* ---- lasting_words.c ------------------------------------------------------- */

/* Reads the value of --core. Returns NULL, or else a clause in the arena that says what is wrong with it. */
const char *lasting_parse(struct core_promise *, const char *text, struct arena *);
/* Appends a promise as --core takes it. */
void lasting_write(struct core_promise, struct buffer *);
/* Appends the kinds that a promise covers, and its conditions, for people to read. */
void lasting_describe(struct core_promise, struct buffer *);

/* ---- lasting.c ------------------------------------------------------------- */

/* Returns the kinds that a promise names, without those that its word `clean` excludes (LASTING_BIT). */
unsigned lasting_promised(struct core_promise);
/*
 * Returns the survivors of a run's faults as flags by node, in the arena. `outage` is what these events have left in
 * force. Returns NULL if no fault lasts, or if the promise does not cover the faults.
 */
const bool *lasting_survivors(const struct fault_list *, const struct outage *, struct core_promise, struct arena *);

/* ---- lasting_draw.c -------------------------------------------------------- */

/* What a run draws its lasting faults from. */
struct lasting_draw {
	struct core_promise promise;
	unsigned allowed;   /* the kinds of --nemesis (FAULT_BIT) */
	const bool *spared; /* by node: it is the victim only if all running nodes are spared. May be NULL */
	int64_t onset_ns;   /* the time for which a node may lose messages before it dies */
	struct random *random;
	struct arena *arena; /* for what the events point to */
};

/* Returns the promised kinds that these faults can cause. */
unsigned lasting_allowed(struct core_promise, unsigned allowed);
/* The same among so many nodes, some of which lie. */
unsigned lasting_possible(struct core_promise, unsigned allowed, int node_count, int liar_count);
/* Draws one of a set of kinds, which must not be empty. Deaths are twice as likely as the others. */
enum lasting_kind lasting_draw_kind(unsigned kinds, struct random *);
/*
 * Appends the events of a fault of a possible kind. The last one happens at this time, and none more than
 * `onset_ns` earlier. A second death takes two calls.
 */
void lasting_draw(
    struct fault_list *, const struct lasting_draw *, const struct outage *, enum lasting_kind, int64_t time);

#endif
