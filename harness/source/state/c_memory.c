/* Knows the heaps of glibc and of AddressSanitizer, on processors with 64 bits. */
#include "c_memory.h"

#include <sys/param.h>

#include <string.h>

/* glibc keeps the size of a chunk in the word before its block, with flags in the lowest bits. */
#define WORD            8
#define CHUNK_ALIGNMENT 16
#define CHUNK_MIN       32
#define CHUNK_MAX       ((uint64_t)1 << 36)
#define FOLLOWS_USED    1
#define IS_MAPPED       2
#define FLAGS           7

/* The sanitizer has one byte for each word. It says how much of that is in use, or why nothing is. */
#ifdef __aarch64__
#define SHADOW_OFFSET ((uint64_t)1 << 36)
#else
#define SHADOW_OFFSET 0x7fff8000
#endif
#define SHADOW_BEFORE_BLOCK 0xfa
#define SHADOW_FREED        0xfd

/* Returns NULL if it cannot be read. */
static const char *
page_at(struct c_memory *m, uint64_t address)
{
	char *page;

	if (m->last_page != NULL && m->last_address == address)
		return m->last_page;
	if (!number_map_has(&m->pages, address)) {
		if (m->pages.count == C_MEMORY_PAGES_MAX) {
			m->is_exhausted = true;
			return NULL;
		}
		page = arena_alloc(&m->arena, C_MEMORY_PAGE);
		number_map_add(&m->pages, address, m->read_page(m->arg, address, page) ? (int64_t)(intptr_t)page : 0);
	}
	m->last_address = address;
	return m->last_page = (const char *)(intptr_t)*number_map_add(&m->pages, address, 0);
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

/* Returns -1 if there is no such byte. */
static int
shadow_of(struct c_memory *m, uint64_t address)
{
	unsigned char shadow;

	return c_memory_read(m, address / WORD + SHADOW_OFFSET, &shadow, 1) ? shadow : -1;
}

static uint64_t
sanitized_block(struct c_memory *m, uint64_t address)
{
	uint64_t size = 0, shadows;
	int shadow;

	while (c_memory_read(m, (address + size) / WORD + SHADOW_OFFSET, &shadows, sizeof(shadows)) && shadows == 0)
		size += WORD * sizeof(shadows);
	while ((shadow = shadow_of(m, address + size)) == 0)
		size += WORD;
	return shadow > 0 && shadow < WORD ? size + (uint64_t)shadow : size;
}

uint64_t
c_memory_block(struct c_memory *m, uint64_t address)
{
	uint64_t head, size, next;

	if (shadow_of(m, address) == SHADOW_FREED)
		return C_MEMORY_FREED;
	if (address % CHUNK_ALIGNMENT != 0)
		return 0;
	if (shadow_of(m, address - WORD) == SHADOW_BEFORE_BLOCK)
		return sanitized_block(m, address);
	head = c_memory_word(m, address - WORD);
	size = head & ~(uint64_t)FLAGS;
	if (size < CHUNK_MIN || size > CHUNK_MAX || size % CHUNK_ALIGNMENT != 0)
		return 0;
	if ((head & IS_MAPPED) != 0)
		return address % C_MEMORY_PAGE == 2 * WORD && size % C_MEMORY_PAGE == 0 ? size - 2 * WORD : 0;
	next = c_memory_word(m, address - WORD + size);
	return (next & FOLLOWS_USED) != 0 && (next & WORD) == 0 && next > CHUNK_ALIGNMENT && next < CHUNK_MAX
		   ? size - WORD
		   : 0;
}

void
c_memory_free(struct c_memory *m)
{
	number_map_free(&m->pages);
	arena_free(&m->arena);
}
