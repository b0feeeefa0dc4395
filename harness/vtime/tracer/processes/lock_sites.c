/* Follows the calls and returns of a stretch, to know how deep it is. */
#include "lock_sites.h"

#include <sys/param.h>

#include "harness/vtime/tracer/cpu/breakpoints.h"
#include "harness/vtime/tracer/machine.h"

#if TRACER

/*
 * Steps are granted message by message. The first messages load classes and fill caches, and later ones may run code
 * that has been compiled meanwhile.
 */
#define FIRST_MESSAGE 20
#define LAST_MESSAGE  1000
#define STEPS_FIRST   6000
#define STEPS_EACH    3
#define STEPS_NEW     4    /* for 16 bytes of new code */
#define STEPS_TYPE    1500 /* at least, for the first message of a type */
#define OVERDRAFT     2000
#define STRETCH_MAX   25000
#define SKIP_STEPS    3 /* what running over a function costs */

static const int depths[] = {0, 0, 0, 0, 0, 0, 0, 1, 1, 2, 2, 3};

void
lock_sites_grant(struct lock_sites *sites, uint64_t type)
{
	bool *is_followed = &sites->is_followed[type % MESSAGE_TYPES];

	if (sites->messages == LAST_MESSAGE || ++sites->messages < FIRST_MESSAGE)
		return;
	sites->steps_left += sites->messages == FIRST_MESSAGE ? STEPS_FIRST : STEPS_EACH;
	if (!*is_followed)
		sites->steps_left = MAX(sites->steps_left, STEPS_TYPE);
	*is_followed = true;
}

/* Functions begin at multiples of 16. */
static size_t
bit_of(uint64_t function)
{
	return (function / 16 + function / 16 / FUNCTION_BITS) % FUNCTION_BITS;
}

static bool
has(const struct function_set *set, uint64_t function)
{
	return (set->bits[bit_of(function) / 8] >> bit_of(function) % 8 & 1) != 0;
}

static void
add(struct function_set *set, uint64_t function)
{
	set->bits[bit_of(function) / 8] |= (uint8_t)(1 << bit_of(function) % 8);
}

void
lock_sites_end_stretch(struct lock_sites *sites, struct stretch *stretch)
{
	if (stretch->return_to != 0) {
		add(&sites->leading, stretch->skipped);
		stretch->in_vain = 0;
	}
	*stretch = (struct stretch){.in_vain = stretch->in_vain};
}

/* A thread that only looks around, like Go's monitor, gets ever fewer stretches. */
void
lock_sites_draw_stretch(struct lock_sites *sites, struct stretch *stretch, struct random *random)
{
	if (sites->steps_left <= 0 || random_below(random, 1 + stretch->in_vain / 2) > 0)
		return;
	stretch->on = true;
	stretch->deepest = depths[random_below(random, sizeof(depths) / sizeof(depths[0]))];
	stretch->in_vain++;
}

static void
note_site(struct lock_sites *sites, uint64_t address)
{
	for (size_t i = 0; i < sites->count; i++)
		if (sites->items[i].address == address)
			return;
	if (sites->count < LOCK_SITES_MAX)
		sites->items[sites->count++].address = address;
}

/* For a thread at the first instruction of a function. Returns whether it steps through that. */
static bool
enter(struct lock_sites *sites, struct stretch *stretch, const struct thread *t, uint64_t address)
{
	if (has(&sites->leading, address)) {
		stretch->depth = 0;
		return true;
	}
	if (!has(&sites->entered, address)) {
		add(&sites->entered, address);
		stretch->in_vain = 0;
	} else if (stretch->depth >= stretch->deepest) {
		stretch->skipped = address;
		stretch->return_to = breakpoints_return_address(t);
		sites->steps_left -= SKIP_STEPS;
		return false;
	}
	stretch->depth++;
	return true;
}

void
lock_sites_step(struct lock_sites *sites, struct stretch *stretch, const struct thread *t)
{
	const struct instruction next = breakpoints_next_instruction(t);
	const bool called = stretch->calling;

	stretch->calling = false;
	stretch->return_to = 0;
	sites->steps_left--;
	if (!has(&sites->stepped, next.address))
		sites->steps_left += STEPS_NEW;
	add(&sites->stepped, next.address);
	stretch->on = ++stretch->steps < STRETCH_MAX && sites->steps_left > -OVERDRAFT;
	if (!stretch->on || (called && !enter(sites, stretch, t, next.address)))
		return;
	if (next.kind == INSTRUCTION_ATOMIC)
		note_site(sites, next.address);
	else if (next.kind == INSTRUCTION_CALL)
		stretch->calling = true;
	else if (next.kind == INSTRUCTION_RETURN && stretch->depth > 0)
		stretch->depth--;
}
#endif
