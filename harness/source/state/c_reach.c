/* Scans blocks as a conservative garbage collector does. */
#include "c_reach.h"

#include <sys/param.h>

#include <stdlib.h>

#include "common/toolkit/array.h"
#include "harness/value/bisect.h"
#include "harness/value/digest.h"

#define WORD        8
#define ADDRESS_MAX ((uint64_t)1 << 48)

/* ---- regions -------------------------------------------------------------------------- */

static void
add_region(struct c_regions *regions, uint64_t address, uint64_t size)
{
	if (size == 0 || address >= ADDRESS_MAX)
		return;
	ARRAY_GROW(regions->items, regions->count, regions->capacity);
	regions->items[regions->count++] = (struct c_region){address, address + MIN(size, ADDRESS_MAX)};
}

static int
by_start(const void *a, const void *b)
{
	const struct c_region *one = a, *other = b;

	return (one->start > other->start) - (one->start < other->start);
}

/* Sorts them, and joins those that overlap. */
static void
merge(struct c_regions *regions)
{
	size_t count = 0;

	if (regions->count > 0)
		qsort(regions->items, regions->count, sizeof(*regions->items), by_start);
	for (size_t i = 0; i < regions->count; i++) {
		if (count > 0 && regions->items[i].start <= regions->items[count - 1].end)
			regions->items[count - 1].end = MAX(regions->items[count - 1].end, regions->items[i].end);
		else
			regions->items[count++] = regions->items[i];
	}
	regions->count = count;
}

/* Returns the first merged region that ends behind an address, or an empty one behind all addresses. */
static struct c_region
region_from(const struct c_regions *regions, uint64_t address)
{
	size_t i;

	BISECT(i, 0, regions->count, regions->items[i].end > address);
	return i < regions->count ? regions->items[i] : (struct c_region){UINT64_MAX, UINT64_MAX};
}

void
c_reach_name(struct c_reach *r, uint64_t address, uint64_t size)
{
	add_region(&r->named, address, MIN(size, C_MEMORY_BYTES_MAX));
}

void
c_reach_close(struct c_reach *r, uint64_t address, uint64_t size)
{
	add_region(&r->closed, address, size);
}

static void
add_pointer(struct c_pointers *pointers, uint64_t address, const struct datum_path *path)
{
	ARRAY_GROW(pointers->items, pointers->count, pointers->capacity);
	pointers->items[pointers->count++] = (struct c_loose){.address = address, .path = path};
}

void
c_reach_follow(struct c_reach *r, uint64_t address, const struct datum_path *path)
{
	add_pointer(&r->loose, address, path);
}

void
c_reach_follow_to(struct c_reach *r, uint64_t address, uint64_t size, const struct datum_path *path)
{
	add_pointer(&r->loose, address, path);
	r->loose.items[r->loose.count - 1].size = size;
}

/* ---- unnamed bytes -------------------------------------------------------------------- */

/* Returns whether an address has memory that may change, and that is not accounted for yet. */
static bool
is_open(struct c_reach *r, uint64_t address)
{
	struct c_memory *m = r->memory;

	if (address < C_MEMORY_PAGE || address >= ADDRESS_MAX || region_from(&r->closed, address).start <= address)
		return false;
	r->reading->work++;
	return (m->is_constant == NULL || !m->is_constant(m->arg, address)) && c_memory_read(m, address, &(char){0}, 1);
}

static uint64_t
take_in(struct c_reach *r, uint64_t address, uint64_t size)
{
	const uint64_t digest = c_memory_digest(r->memory, address, size);

	r->reading->digest += digest_number(digest, address);
	r->reading->work += size / C_BYTES_PER_ITEM;
	return digest;
}

/* In a block of glibc, a word may be left over from its last owner. So eddy only notes that it may lead further. */
static void
scan_gap(struct c_reach *r, struct c_region gap, bool is_exact, const struct datum_path *path)
{
	struct state_reading *reading = r->reading;
	const uint64_t size = gap.end - gap.start, digest = take_in(r, gap.start, size);

	ARRAY_GROW(reading->unnamed, reading->unnamed_count, reading->unnamed_capacity);
	reading->unnamed[reading->unnamed_count++] = (struct unnamed_bytes){gap.start, size, digest, path};
	reading->work += size / WORD / WORD;
	for (uint64_t at = roundup(gap.start, WORD); at + WORD <= gap.end && reading->work < reading->limit;
	     at += WORD) {
		const uint64_t word = c_memory_word(r->memory, at);

		if (is_open(r, word))
			add_pointer(is_exact ? &r->loose : &r->doubtful, word, path);
	}
}

static void
scan_block(struct c_reach *r, struct c_block block, const struct datum_path *path)
{
	const uint64_t end = block.start + MIN(block.size, C_MEMORY_BYTES_MAX);

	add_region(&r->scanned, block.start, block.size);
	r->reading->is_too_large |= block.size > C_MEMORY_BYTES_MAX;
	for (uint64_t at = block.start; at < end;) {
		const struct c_region named = region_from(&r->named, at);

		if (named.start > at)
			scan_gap(r, (struct c_region){at, MIN(named.start, end)}, block.kind == BLOCK_EXACT, path);
		at = named.end;
	}
}

/* A pointer just behind an array leads to that array. */
static void
visit(struct c_reach *r, struct c_loose loose)
{
	struct c_block block = {BLOCK_EXACT, loose.address, loose.size};

	if (!is_open(r, loose.address))
		return;
	if (loose.size == 0)
		block = c_memory_block_around(r->memory, loose.address);
	if (block.kind == BLOCK_OUTSIDE && is_open(r, loose.address - 1))
		block = c_memory_block_around(r->memory, loose.address - 1);
	if (block.kind == BLOCK_UNKNOWN)
		add_pointer(&r->doubtful, loose.address, loose.path);
	if (block.size > 0 && (*number_map_add(&r->blocks, block.start, 0))++ == 0)
		scan_block(r, block, loose.path);
}

void
c_reach_finish(struct c_reach *r)
{
	struct state_reading *reading = r->reading;

	merge(&r->named);
	merge(&r->closed);
	for (size_t i = 0; i < r->named.count; i++)
		take_in(r, r->named.items[i].start, r->named.items[i].end - r->named.items[i].start);
	reading->limit = reading->work + DATUM_ITEMS_MAX;
	for (size_t i = 0; i < r->loose.count && reading->work < reading->limit; i++)
		visit(r, r->loose.items[i]);
	merge(&r->scanned);
	for (size_t i = 0; i < r->doubtful.count && reading->unbounded == NULL; i++)
		if (region_from(&r->scanned, r->doubtful.items[i].address).start > r->doubtful.items[i].address)
			reading->unbounded = r->doubtful.items[i].path;
	reading->is_too_large |= reading->work >= reading->limit || r->memory->is_exhausted;
}

void
c_reach_free(struct c_reach *r)
{
	free(r->named.items);
	free(r->closed.items);
	free(r->scanned.items);
	free(r->loose.items);
	free(r->doubtful.items);
	number_map_free(&r->blocks);
}
