/*
 * Which entries a majority of the nodes has. The node that wrote them knows it
 * from the acknowledgements, and tells the others with its next message.
 */
#include <stdlib.h>

#include "memory.h"
#include "replication_internal.h"

static int
compare_descending(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x < y) - (x > y);
}

/* Returns the place in our log before which a majority has everything. */
static int64_t
at_majority(struct node *n)
{
	const struct replication *r = replication_of(n);
	int count = node_count(n);
	int64_t *places = memory_resize(NULL, (size_t)count, sizeof(*places)), place;

	for (int i = 0; i < count; i++)
		places[i] = i == node_index(n) ? r->log->end : link_of(n, i)->acked;
	qsort(places, (size_t)count, sizeof(*places), compare_descending);
	place = places[count / 2];
	free(places);
	return place;
}

void
replication_count(struct node *n)
{
	struct replication *r = replication_of(n);

	if (!r->majority)
		return;
	r->safe = at_majority(n);
	for (int i = 0; i < node_count(n); i++) {
		struct replication_link *link = r->links[i];

		if (link != NULL && r->safe > link->majority.told_safe && r->safe > link->majority.first_await &&
		    link->majority.end_await > link->majority.told_safe)
			link->time.ack_due = node_now_ms(n);
	}
}

bool
replication_is_safe(struct node *n, int writer, int64_t place)
{
	const struct replication *r = replication_of(n);

	return place < (writer == node_index(n) ? r->safe : link_of(n, writer)->majority.safe);
}

bool
replication_has_majority(struct node *n)
{
	int heard = 0;

	for (int i = 0; i < node_count(n); i++)
		heard += !replication_is_silent(n, i);
	return heard > node_count(n) / 2;
}
