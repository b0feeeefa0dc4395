/* The 64-bit FNV-1a hash (Fowler, Noll, Vo). It gives the same results on every machine. */
#ifndef FNV_H
#define FNV_H

#include <stdint.h>

#define FNV_BASIS UINT64_C(0xcbf29ce484222325) /* the initial value: the hash of no data */

/* Adds one piece to a hash, and returns the new hash. In the original algorithm a piece is a byte. */
static inline uint64_t
fnv_add(uint64_t hash, uint64_t piece)
{
	return (hash ^ piece) * UINT64_C(0x100000001b3);
}

/* Adds the bytes of a text, without its NUL. */
static inline uint64_t
fnv_text(uint64_t hash, const char *text)
{
	for (; *text != '\0'; text++)
		hash = fnv_add(hash, (unsigned char)*text);
	return hash;
}

/* MurmurHash3's finalizer: a permutation after which every bit depends on every bit of the hash. */
static inline uint64_t
fnv_mix(uint64_t hash)
{
	hash = (hash ^ hash >> 33) * UINT64_C(0xff51afd7ed558ccd);
	hash = (hash ^ hash >> 33) * UINT64_C(0xc4ceb9fe1a85ec53);
	return hash ^ hash >> 33;
}

#endif
