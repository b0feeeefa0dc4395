/* Hashes values as they are in memory: writing their canonical text would cost more than the rest of a handler. */
#include "fingerprint.h"

#include <string.h>

#include "fnv.h"

static uint64_t
join(uint64_t hash, uint64_t piece)
{
	return fnv_mix(fnv_add(fnv_add(FNV_BASIS, hash), piece));
}

static uint64_t hash_value(json_t *);

/* A sum does not depend on the order. Leaves out the member named `skip`, which may be NULL. */
static uint64_t
hash_object(json_t *object, const char *skip)
{
	uint64_t sum = 0;
	const char *key;
	json_t *value;

	json_object_foreach (object, key, value)
		if (skip == NULL || strcmp(key, skip) != 0)
			sum += join(fnv_text(FNV_BASIS, key), hash_value(value));
	return join('o', sum);
}

static uint64_t
hash_value(json_t *value)
{
	uint64_t hash = FNV_BASIS;
	const char *text;
	double real;

	switch (json_typeof(value)) {
	case JSON_OBJECT:
		return hash_object(value, NULL);
	case JSON_ARRAY:
		for (size_t i = 0; i < json_array_size(value); i++)
			hash = join(hash, hash_value(json_array_get(value, i)));
		return join('a', hash);
	case JSON_STRING:
		text = json_string_value(value);
		for (size_t left = json_string_length(value); left > 0; left--)
			hash = fnv_add(hash, (unsigned char)*text++);
		return join('s', hash);
	case JSON_INTEGER:
		return join('i', fnv_mix((uint64_t)json_integer_value(value)));
	case JSON_REAL:
		real = json_real_value(value);
		memcpy(&hash, &real, sizeof(hash));
		return join('r', fnv_mix(hash));
	default:
		return join(json_is_null(value) ? 'n' : 'b', json_is_true(value));
	}
}

static int64_t
shorten(uint64_t hash)
{
	return (int64_t)(hash >> 12) + 1;
}

int64_t
fingerprint(json_t *value)
{
	return shorten(hash_value(value));
}

static int64_t
signature(json_t *object, const char *id)
{
	return shorten(join(fnv_text(FNV_BASIS, id), hash_object(object, "signature")));
}

void
fingerprint_sign(json_t *object, const char *id)
{
	json_object_set_new(object, "signature", json_integer(signature(object, id)));
}

const char *
fingerprint_signer(json_t *value)
{
	const json_t *signer = json_object_get(value, "signer");
	const char *id = json_string_value(signer);

	if (id == NULL || strlen(id) != json_string_length(signer))
		return NULL;
	return json_integer_value(json_object_get(value, "signature")) == signature(value, id) ? id : NULL;
}
