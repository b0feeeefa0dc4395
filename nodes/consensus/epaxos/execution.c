/*
 * The execution algorithm. An edge leads from a committed command to each interfering one within its dependencies.
 * Commands that ran at the same time may depend on each other, so the graph has cycles. Its strongly connected
 * components are executed in inverse topological order, and the commands of a component in the order of their ids.
 * Tarjan's algorithm (1972) finds the components in just that order. Its two stacks are lists through the instances, so
 * a long chain needs no recursion.
 *
 * The paper orders a component by `seq`, which keeps a command behind those that were committed before it began. Here
 * every answer waits for the execution, and by then all that the command can reach exists. An interfering command that
 * begins later is not among that: it depends on the answered one, and is in a later component.
 */
#include <sys/param.h>

#include "epaxos_internal.h"

struct search {
	int64_t earlier;                 /* instances up to this number were visited by earlier searches */
	struct epaxos_instance *current; /* the end of the path */
	struct epaxos_instance *stack;   /* visited, and in no component yet */
};

/* ---- edges --------------------------------------------------------------- */

enum edge {
	EDGE_FOUND,
	EDGE_NONE,    /* there are no more */
	EDGE_UNKNOWN, /* an instance that may interfere is not committed here */
};

/* An instance commits its owner's command or a no-op. So one whose command does not interfere need not be committed. */
static enum edge
next_edge(const struct epaxos *e, struct epaxos_instance *from, struct epaxos_instance **to)
{
	struct epaxos_id *id = &from->visit.last;

	for (; id->replica < e->count; *id = (struct epaxos_id){.replica = id->replica + 1}) {
		id->index = MAX(id->index, e->executed.at[id->replica]);
		while (id->index < from->deps.at[id->replica]) {
			struct epaxos_instance *other;

			id->index++;
			other = epaxos_find(e, *id);
			if (other == NULL || (other->status < EPAXOS_COMMITTED && other->command.json == NULL))
				return EDGE_UNKNOWN;
			if (other->status == EPAXOS_EXECUTED || !epaxos_conflicts(other, &from->command))
				continue;
			*to = other;
			return other->status == EPAXOS_COMMITTED ? EDGE_FOUND : EDGE_UNKNOWN;
		}
	}
	return EDGE_NONE;
}

/* ---- components ---------------------------------------------------------- */

static void
execute_instance(struct epaxos *e, struct epaxos_instance *instance)
{
	json_t *result = NULL;

	assert(instance->status == EPAXOS_COMMITTED);
	if (!instance->is_noop) {
		epaxos_claim_order(e, instance);
		result = epaxos_perform(e, &instance->command);
	}
	instance->status = EPAXOS_EXECUTED;
	epaxos_finish_request(e, instance, result);
}

static bool
precedes(struct epaxos_id a, struct epaxos_id b)
{
	return a.replica != b.replica ? a.replica < b.replica : a.index < b.index;
}

/* Takes the component of `root` off the stack, sorts it, and executes it. */
static void
execute_component(struct epaxos *e, struct search *search, const struct epaxos_instance *root)
{
	struct epaxos_instance *sorted = NULL, *member;

	do {
		struct epaxos_instance **at = &sorted;

		member = search->stack;
		search->stack = member->visit.below;
		while (*at != NULL && precedes((*at)->id, member->id))
			at = &(*at)->visit.below;
		member->visit.below = *at;
		*at = member;
	} while (member != root);
	for (member = sorted; member != NULL; member = member->visit.below)
		execute_instance(e, member);
}

/* ---- Tarjan's algorithm -------------------------------------------------- */

static void
enter(struct epaxos *e, struct search *search, struct epaxos_instance *instance)
{
	e->visits++;
	instance->visit = (struct epaxos_visit){
	    .number = e->visits, .lowlink = e->visits, .caller = search->current, .below = search->stack};
	search->current = instance;
	search->stack = instance;
}

static void
leave(struct epaxos *e, struct search *search)
{
	const struct epaxos_instance *instance = search->current;
	struct epaxos_instance *caller = instance->visit.caller;

	if (instance->visit.lowlink == instance->visit.number)
		execute_component(e, search, instance);
	if (caller != NULL)
		caller->visit.lowlink = MIN(caller->visit.lowlink, instance->visit.lowlink);
	search->current = caller;
}

/*
 * Executes an instance, after all that it can reach. Gives up at an unknown edge: all instances on the stack can reach
 * that, and must wait. They keep a number above `stale`, so that the next searches give up as soon as they meet one.
 */
static void
search_from(struct epaxos *e, struct epaxos_instance *start, int64_t stale)
{
	struct search search = {.earlier = e->visits};

	enter(e, &search, start);
	while (search.current != NULL) {
		struct epaxos_instance *next = NULL;
		enum edge edge = next_edge(e, search.current, &next);

		if (edge == EDGE_UNKNOWN)
			return;
		if (edge == EDGE_NONE)
			leave(e, &search);
		else if (next->visit.number <= stale)
			enter(e, &search, next);
		else if (next->visit.number <= search.earlier)
			return;
		else
			search.current->visit.lowlink = MIN(search.current->visit.lowlink, next->visit.number);
	}
}

void
epaxos_execute(struct epaxos *e)
{
	int64_t stale = e->visits;
	struct epaxos_id id = {};
	struct epaxos_instance *instance;

	while ((instance = epaxos_next_open(e, &id)) != NULL) {
		if (instance->status != EPAXOS_COMMITTED)
			continue;
		if (instance->is_noop)
			execute_instance(e, instance);
		else if (instance->visit.number <= stale)
			search_from(e, instance, stale);
	}
	epaxos_truncate(e);
}
