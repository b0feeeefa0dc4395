/*
 * Remembers which calls have taken over a reference to a JSON value, in a build without hooks. If the value is later
 * used after it was freed, one of them may have got a reference that the program had only borrowed.
 */
#include <stdatomic.h>

#include "checked_internal.h"

constexpr int VALUES = 16384;
constexpr int TAKERS_MAX = 6; /* per value; the inline functions of jansson.h take some of these places */

struct taker {
	void *caller; /* a return address; NULL: this place is free */
	const char *function;
};

/* A later value replaces one with the same slot. Addresses are inverted, or the search for leaks would follow them. */
static struct taken {
	uintptr_t inverted;
	struct taker takers[TAKERS_MAX]; /* the latest is the last */
} * values;
/* A thread must not spin while the simulator has stopped another one. So it rather leaves a call unknown. */
static atomic_flag lock = ATOMIC_FLAG_INIT;

/* Returns the slot for a value, with the lock, or else NULL. */
static struct taken *
lock_slot(const volatile void *value)
{
	if (values == NULL || atomic_flag_test_and_set(&lock))
		return NULL;
	return &values[checked_slot_of(value, VALUES)];
}

void
checked_takers_begin(void)
{
	values = checked_own_memory(VALUES * sizeof(*values));
}

void
checked_takers_add(const json_t *value, const char *function, void *caller)
{
	struct taken *slot = value != NULL ? lock_slot(value) : NULL;
	int gone = 0;

	if (slot == NULL)
		return;
	if (slot->inverted != ~(uintptr_t)value)
		*slot = (struct taken){.inverted = ~(uintptr_t)value};
	for (int i = 0; i < TAKERS_MAX; i++)
		if (slot->takers[i].caller == caller)
			gone = i;
	for (int i = gone; i < TAKERS_MAX - 1; i++)
		slot->takers[i] = slot->takers[i + 1];
	slot->takers[TAKERS_MAX - 1] = (struct taker){caller, function};
	atomic_flag_clear(&lock);
}

void
checked_takers_forget(const volatile void *start)
{
	struct taken *slot = lock_slot(start);

	if (slot == NULL)
		return;
	if (slot->inverted == ~(uintptr_t)start)
		slot->inverted = 0;
	atomic_flag_clear(&lock);
}

void
checked_takers_tell(const void *start)
{
	const struct taken *slot = lock_slot(start);
	struct taken taken;

	if (slot == NULL)
		return;
	taken = *slot;
	atomic_flag_clear(&lock);
	for (int i = 0; taken.inverted == ~(uintptr_t)start && i < TAKERS_MAX; i++)
		checked_error_at(checked_site_of(&taken.takers[i].caller, 1), "%s() took over a reference",
		    taken.takers[i].function);
}
