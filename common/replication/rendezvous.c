/* Weights by FNV-1a and a finalizer, and the highest of them. */
#include "rendezvous.h"

#include "fnv.h"

/* The zeros say where a text ends. */
static uint64_t
weight(const char *id, const char *key)
{
	return fnv_mix(fnv_add(fnv_text(fnv_add(fnv_text(FNV_BASIS, id), 0), key), 0));
}

int
rendezvous(const struct node *n, const char *key)
{
	uint64_t best = 0;
	int owner = 0;

	for (int i = 0; i < node_count(n); i++)
		if (weight(node_peer(n, i), key) > best) {
			best = weight(node_peer(n, i), key);
			owner = i;
		}
	return owner;
}
