/* A key sets four bits: bit i of the digit that its hash i picks. Filters are stored, so this must not change. */
#include "bloom.h"

#include <assert.h>
#include <string.h>

#include "fnv.h"

constexpr int HASHES = 4; /* one for each bit of a hexadecimal digit */

static const char digits[] = "0123456789abcdef";

/* Returns the four bits that a digit stands for. */
static unsigned
bits_of(char digit)
{
	return (unsigned)(strchr(digits, digit) - digits);
}

/* Returns the place of the digit that hash function i picks for a key. */
static size_t
place_of(const char *key, unsigned i, size_t length)
{
	uint64_t hash = fnv_text(fnv_add(FNV_BASIS, i), key);

	assert(length > 0);
	return fnv_mix(hash) % length;
}

void
bloom_add(char *filter, const char *key)
{
	size_t length = strlen(filter);

	for (unsigned i = 0; i < HASHES; i++) {
		size_t place = place_of(key, i, length);

		filter[place] = digits[bits_of(filter[place]) | (1U << i)];
	}
}

bool
bloom_may_have(const char *filter, const char *key)
{
	size_t length = strlen(filter);

	for (unsigned i = 0; i < HASHES; i++) {
		size_t place = place_of(key, i, length);

		if ((bits_of(filter[place]) & (1U << i)) == 0)
			return false;
	}
	return true;
}

bool
bloom_merge(char *filter, const char *other)
{
	size_t length = strlen(filter);

	if (other == NULL || strlen(other) != length || strspn(other, digits) != length)
		return false;
	for (size_t place = 0; place < length; place++)
		filter[place] = digits[bits_of(filter[place]) | bits_of(other[place])];
	return true;
}
