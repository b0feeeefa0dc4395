/*
 * A handle holds the number of a slot and how many times the slot was used. So a
 * handle that has ended never finds the alarm that uses its slot next.
 */
#include <assert.h>

#include "array.h"
#include "core.h"

constexpr size_t SLOTS_MAX = (size_t)1 << HANDLE_SLOT_BITS;

static size_t
slot_of(uint64_t handle)
{
	return (size_t)(handle & (SLOTS_MAX - 1));
}

static size_t
take_slot(struct handles *handles)
{
	size_t slot = handles->free;

	if (slot > 0) {
		handles->free = handles->slots[slot - 1].next;
		return slot - 1;
	}
	assert(handles->count < SLOTS_MAX);
	ARRAY_GROW(handles->slots, handles->count, handles->capacity);
	handles->slots[handles->count] = (struct handle_slot){};
	return handles->count++;
}

uint64_t
handle_new(struct handles *handles, struct alarm *alarm)
{
	size_t slot = take_slot(handles);

	handles->slots[slot].alarm = alarm;
	return ++handles->slots[slot].generation << HANDLE_SLOT_BITS | slot;
}

void
handle_end(struct handles *handles, uint64_t handle)
{
	struct handle_slot *slot = &handles->slots[slot_of(handle)];

	assert(slot->generation == handle >> HANDLE_SLOT_BITS && slot->alarm != NULL);
	slot->alarm = NULL;
	slot->next = handles->free;
	handles->free = slot_of(handle) + 1;
}

struct alarm *
handle_find(const struct handles *handles, uint64_t handle)
{
	size_t slot = slot_of(handle);

	if (slot >= handles->count || handles->slots[slot].generation != handle >> HANDLE_SLOT_BITS)
		return NULL;
	return handles->slots[slot].alarm;
}
