/* Only the keys of the map matter: it serves as a set of hashes. */
#include "written.h"

#include "harness/value/digest.h"

static uint64_t
hash_of(const struct value *key, const struct value *value)
{
	uint64_t under =
	    key != NULL ? digest_number(1, value_hash(key)) : 0; /* mixed, since hashes of small numbers are small */

	return digest_number(under, value_hash(value));
}

void
written_add(struct written *written, const struct value *key, const struct value *value)
{
	number_map_add(&written->hashes, hash_of(key, value), 0);
}

bool
written_has(const struct written *written, const struct value *key, const struct value *value)
{
	return number_map_has(&written->hashes, hash_of(key, value));
}

void
written_free(struct written *written)
{
	number_map_free(&written->hashes);
}
