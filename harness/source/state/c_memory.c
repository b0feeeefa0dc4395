/* Knows the heaps of glibc and of AddressSanitizer, on processors with 64 bits. */
#include "c_memory.h"

#include <sys/param.h>

#include <string.h>

#include "harness/value/digest.h"

/* glibc keeps the size of a chunk in the word before its block, with flags in the lowest bits. */
#define WORD              8
#define CHUNK_ALIGNMENT   16
#define MEMBER_OFFSET_MAX 512 /* so far eddy looks for the beginning of a block that a pointer leads into */
#define CHUNK_MIN         32
#define CHUNK_MAX         ((uint64_t)1 << 36)
#define FOLLOWS_USED      1
#define IS_MAPPED         2
#define FLAGS             7

/* The sanitizer has one byte for each word. It says how much of that is in use, or why nothing is. */
#ifdef __aarch64__
#define SHADOW_OFFSET ((uint64_t)1 << 36)
#else
#define SHADOW_OFFSET 0x7fff8000
#endif
#define SHADOW_STACK_LEFT   0xf1
#define SHADOW_STACK_MIDDLE 0xf2
#define SHADOW_BEFORE_BLOCK 0xfa
#define SHADOW_FREED        0xfd

#define UNSET_MIN 4 /* fewer bytes in a row could look unset by chance */

/* Returns NULL if it cannot be read. */
static char *
page_at(struct c_memory *m, uint64_t address)
{
	if (m->last_page != NULL && m->last_address == address)
		return m->last_page;
	if (!number_map_has(&m->pages, address)) {
		char *page;

		if (m->page_count == C_MEMORY_PAGES_MAX) {
			m->is_exhausted = true;
			return NULL;
		}
		page = m->spare_page != NULL ? m->spare_page : arena_alloc(&m->arena, C_MEMORY_PAGE);
		m->spare_page = m->read_page(m->arg, address, page) ? NULL : page;
		m->page_count += m->spare_page == NULL;
		number_map_add(&m->pages, address, m->spare_page == NULL ? (int64_t)(intptr_t)page : 0);
	}
	m->last_address = address;
	return m->last_page = (char *)(intptr_t)*number_map_add(&m->pages, address, 0);
}

bool
c_memory_read(struct c_memory *m, uint64_t address, void *bytes, size_t length)
{
	for (size_t done = 0; done < length;) {
		const size_t offset = (address + done) % C_MEMORY_PAGE,
			     part = MIN(C_MEMORY_PAGE - offset, length - done);
		const char *page = page_at(m, address + done - offset);

		if (page == NULL) {
			memset(bytes, 0, length);
			return false;
		}
		memcpy((char *)bytes + done, page + offset, part);
		done += part;
	}
	return true;
}

uint64_t
c_memory_word(struct c_memory *m, uint64_t address)
{
	uint64_t word;

	c_memory_read(m, address, &word, sizeof(word));
	return word;
}

uint64_t
c_memory_without(struct c_memory *m, unsigned char filling, uint64_t address, uint64_t length)
{
	unsigned char page[C_MEMORY_PAGE];

	for (size_t part; length > 0; length -= part) {
		part = MIN((address + length - 1) % sizeof(page) + 1, length);
		if (!c_memory_read(m, address + length - part, page, part))
			break;
		if (page[0] == filling && memcmp(page, page + 1, part - 1) == 0)
			continue;
		while (page[--part] == filling)
			length--;
		break;
	}
	return length;
}

uint64_t
c_memory_digest(struct c_memory *m, uint64_t address, uint64_t length)
{
	char page[C_MEMORY_PAGE];
	uint64_t digest = 1;

	for (size_t part; length > 0; address += part, length -= part) {
		part = MIN(sizeof(page) - address % sizeof(page), length);
		c_memory_read(m, address, page, part);
		digest = digest_bytes(digest, page, part);
	}
	return digest;
}

void
c_memory_ignore(struct c_memory *m, uint64_t address, uint64_t length)
{
	for (size_t part; length > 0; address += part, length -= part) {
		const size_t offset = address % C_MEMORY_PAGE;
		char *page = page_at(m, address - offset);

		part = MIN(C_MEMORY_PAGE - offset, length);
		if (page != NULL)
			memset(page + offset, 0, part);
	}
}

/* ---- AddressSanitizer ---------------------------------------------------------------- */

/* Returns -1 if there is no such byte. */
static int
shadow_of(struct c_memory *m, uint64_t address)
{
	unsigned char shadow;

	return c_memory_read(m, address / WORD + SHADOW_OFFSET, &shadow, 1) ? shadow : -1;
}

static bool
is_unset_byte(struct c_memory *m, uint64_t address)
{
	unsigned char byte;

	return c_memory_read(m, address, &byte, 1) && byte == C_MEMORY_UNSET;
}

bool
c_memory_looks_unset(struct c_memory *m, uint64_t address, uint64_t length)
{
	return length > 0 && is_unset_byte(m, address) && shadow_of(m, address) != -1 &&
	       c_memory_without(m, C_MEMORY_UNSET, address, MIN(length, C_MEMORY_BYTES_MAX)) == 0;
}

bool
c_memory_is_unset(struct c_memory *m, uint64_t address, uint64_t length)
{
	uint64_t start = address, end = address + length;

	if (!c_memory_looks_unset(m, address, length))
		return false;
	while (end - start < UNSET_MIN && is_unset_byte(m, end))
		end++;
	while (end - start < UNSET_MIN && is_unset_byte(m, start - 1))
		start--;
	return end - start >= UNSET_MIN;
}

static bool
begins_block(struct c_memory *m, uint64_t address)
{
	const int before = shadow_of(m, address - WORD);

	return address % WORD == 0 &&
	       (before == SHADOW_BEFORE_BLOCK || before == SHADOW_STACK_LEFT || before == SHADOW_STACK_MIDDLE);
}

static struct c_block
sanitized_block(struct c_memory *m, uint64_t address)
{
	uint64_t size = 0, shadows;
	int shadow;

	while (c_memory_read(m, (address + size) / WORD + SHADOW_OFFSET, &shadows, sizeof(shadows)) && shadows == 0)
		size += WORD * sizeof(shadows);
	while ((shadow = shadow_of(m, address + size)) == 0)
		size += WORD;
	return (struct c_block){BLOCK_EXACT, address, shadow > 0 && shadow < WORD ? size + (uint64_t)shadow : size};
}

/* ---- blocks -------------------------------------------------------------------------- */

/* Returns 0 if no block of glibc begins there. */
static uint64_t
rounded_size(struct c_memory *m, uint64_t address)
{
	const uint64_t head = c_memory_word(m, address - WORD), size = head & ~(uint64_t)FLAGS;
	uint64_t next;

	if (address % CHUNK_ALIGNMENT != 0 || size < CHUNK_MIN || size > CHUNK_MAX || size % CHUNK_ALIGNMENT != 0)
		return 0;
	if ((head & IS_MAPPED) != 0)
		return address % C_MEMORY_PAGE == 2 * WORD && size % C_MEMORY_PAGE == 0 ? size - 2 * WORD : 0;
	next = c_memory_word(m, address - WORD + size);
	return (next & FOLLOWS_USED) != 0 && (next & WORD) == 0 && next > CHUNK_ALIGNMENT && next < CHUNK_MAX
		   ? size - WORD
		   : 0;
}

struct c_block
c_memory_block(struct c_memory *m, uint64_t address)
{
	const int shadow = shadow_of(m, address);
	const uint64_t size = shadow == -1 ? rounded_size(m, address) : 0;

	if (shadow == -1)
		return (struct c_block){size > 0 ? BLOCK_ROUNDED : BLOCK_UNKNOWN, address, size};
	if (shadow >= WORD || (shadow > 0 && address % WORD >= (uint64_t)shadow))
		return (struct c_block){.kind = shadow == SHADOW_FREED ? BLOCK_FREED : BLOCK_OUTSIDE};
	return begins_block(m, address) ? sanitized_block(m, address) : (struct c_block){.kind = BLOCK_UNKNOWN};
}

/* The program's own number may look like the size of a chunk. Then the real block begins before it. */
static bool
may_be_inside(struct c_memory *m, uint64_t address)
{
	for (uint64_t back = CHUNK_ALIGNMENT; back <= MEMBER_OFFSET_MAX; back += CHUNK_ALIGNMENT)
		if (rounded_size(m, address - back) > back)
			return true;
	return false;
}

struct c_block
c_memory_block_around(struct c_memory *m, uint64_t address)
{
	const struct c_block block = c_memory_block(m, address);
	const uint64_t word = address / WORD, reach = MIN(word, C_MEMORY_BYTES_MAX / WORD);
	uint64_t start;

	if (block.kind == BLOCK_ROUNDED && may_be_inside(m, address))
		return (struct c_block){.kind = BLOCK_UNKNOWN};
	if (block.kind != BLOCK_UNKNOWN || shadow_of(m, address) == -1)
		return block;
	start = WORD * (word - reach + c_memory_without(m, 0, word - reach + SHADOW_OFFSET, reach));
	return begins_block(m, start) ? sanitized_block(m, start) : block;
}

void
c_memory_free(struct c_memory *m)
{
	number_map_free(&m->pages);
	arena_free(&m->arena);
}
