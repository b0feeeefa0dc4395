/*
 * A Bloom filter is a set of keys in a fixed number of bits. It never misses a key that was
 * added. But it may report a key that was never added: with 10 bits per added key, that
 * happens for about 1 key in 100.
 *
 * A filter is a string of hexadecimal digits, so it can go into a message or a record as it
 * is. An empty filter is one or more '0' digits. A key sets the same bits on every machine.
 *
 *	char filter[] = "0000000000000000";	64 bits, enough for 6 keys
 *	bloom_add(filter, "apple");
 *	bloom_may_have(filter, "apple")		true
 *	bloom_may_have(filter, "pear")		almost certainly false
 *
 * Source: Bloom, Space/Time Trade-offs in Hash Coding with Allowable Errors (CACM 1970).
 */
#ifndef BLOOM_H
#define BLOOM_H

#include <stdbool.h>

/* Adds a key, by changing digits in place. Keys cannot be removed. */
void bloom_add(char *filter, const char *key);
/* Returns false if the key was certainly never added. */
bool bloom_may_have(const char *filter, const char *key);
/* Adds all keys of `other`. Returns false, and adds none, if `other` is NULL or not a filter of the same length. */
bool bloom_merge(char *filter, const char *other);

#endif
