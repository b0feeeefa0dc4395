/*
 * Finds the member that holds the length of an array on the heap. A name alone proves little, so the block must also
 * fit the length, or a capacity beside it.
 */
#include "c_length.h"

#include <sys/param.h>

#include <string.h>

#define NEAR  3  /* members, for a name that does not say which array it means */
#define SLACK 24 /* bytes, by which malloc(3) may round a block up */

static const char *const lengths[] = {"count", "length", "len", "n", "num", "used", "size", NULL};

uint64_t
c_length_integer(struct c_memory *m, const struct c_type *type, uint64_t address, uint64_t offset, unsigned width)
{
	const unsigned bits = width > 0 ? MIN(width, 64) : 8 * (unsigned)MIN(type->size, 8);
	unsigned char bytes[9] = {0};
	uint64_t value = 0;

	c_memory_read(m, address + offset / 8, bytes, (offset % 8 + bits + 7) / 8);
	for (unsigned i = 0; i < 8; i++)
		value |= (uint64_t)bytes[i] << 8 * i;
	if (offset % 8 != 0)
		value = value >> offset % 8 | (uint64_t)bytes[8] << (64 - offset % 8);
	if (bits < 64)
		value &= ~(UINT64_MAX << bits);
	if ((type->kind == C_SIGNED || type->kind == C_CHAR) && bits > 0 && bits < 64 && value >> (bits - 1) != 0)
		value |= UINT64_MAX << bits;
	return value;
}

/* Returns whether the words of a name are about an array: "entry" and "entries" both are about `entries`. */
static bool
is_about(const char *words, size_t length, const char *array)
{
	while (length > 0 && *words == '_')
		words++, length--;
	while (length > 0 && words[length - 1] == '_')
		length--;
	return length > 1 && strncmp(words, array, length - 1) == 0 && strlen(array) <= length + 2;
}

/* Returns 2 for a name like "entry_count" or "nentries", 1 for one like "count", and otherwise 0. */
static int
rank_of(const char *name, const char *array)
{
	for (const char *const *word = lengths; *word != NULL; word++) {
		const size_t length = strlen(*word), rest = strlen(name) - MIN(length, strlen(name));

		if (strcmp(name, *word) == 0)
			return 1;
		if ((strncmp(name, *word, length) == 0 && is_about(name + length, rest, array)) ||
		    (strcmp(name + rest, *word) == 0 && is_about(name, rest, array)))
			return 2;
	}
	return 0;
}

/* Returns UINT64_MAX for a member that is no integer. */
static uint64_t
value_of(struct c_memory *m, struct c_scope scope, size_t index)
{
	const struct c_member *member = &scope.type->members[index];

	if (member->type->kind != C_SIGNED && member->type->kind != C_UNSIGNED)
		return UINT64_MAX;
	return c_length_integer(m, member->type, scope.address, member->offset, member->width);
}

static bool
fills(uint64_t count, uint64_t room, uint64_t size)
{
	return count <= room && (room - count) * size < SLACK;
}

static bool
has_capacity(struct c_memory *m, struct c_scope scope, size_t length, uint64_t room, uint64_t size)
{
	for (size_t i = length - MIN(length, NEAR); i < MIN(scope.type->count, length + NEAR + 1); i++)
		if (i != length && fills(value_of(m, scope, i), room, size) &&
		    value_of(m, scope, i) >= value_of(m, scope, length))
			return true;
	return false;
}

uint64_t
c_length_find(struct c_memory *m, struct c_scope scope, size_t index, uint64_t room)
{
	const struct c_member *array = &scope.type->members[index];
	const uint64_t size = array->type->target->size;
	uint64_t best = UINT64_MAX;
	int best_rank = 0;

	for (size_t i = 0; i < scope.type->count; i++) {
		const uint64_t length = value_of(m, scope, i);
		const int rank = length <= room ? rank_of(scope.type->members[i].name, array->name) : 0;

		if (rank == 1 && (MAX(i, index) - MIN(i, index) > NEAR ||
				     !(fills(length, room, size) || has_capacity(m, scope, i, room, size))))
			continue;
		if (rank > best_rank || (rank == best_rank && rank > 0 && length < best)) {
			best = length;
			best_rank = rank;
		}
	}
	return best;
}
