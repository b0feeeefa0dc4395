/* Reads whole pages, each at most once. */
#include "c_memory.h"

#include <sys/param.h>

#include <string.h>

#include "harness/value/digest.h"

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

/* Returns the length of some memory without the bytes at its end that have this value. */
static uint64_t
length_without(struct c_memory *m, unsigned char filling, uint64_t address, uint64_t length)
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

bool
c_memory_is_all(struct c_memory *m, unsigned char value, uint64_t address, uint64_t length)
{
	return length_without(m, value, address, length) == 0;
}

uint64_t
c_memory_used(struct c_memory *m, uint64_t address, uint64_t length, unsigned char *filling)
{
	unsigned char last = 0;

	if (length > 0)
		c_memory_read(m, address + length - 1, &last, 1);
	if (filling != NULL)
		*filling = last;
	return length_without(m, last, address, length);
}

uint64_t
c_memory_digest(struct c_memory *m, uint64_t address, uint64_t length)
{
	char page[C_MEMORY_PAGE];
	uint64_t digest = 0;

	for (size_t part; length > 0; address += part, length -= part) {
		part = MIN(sizeof(page), length);
		c_memory_read(m, address, page, part);
		digest = digest_bytes(digest + 1, page, part);
	}
	return digest;
}

void
c_memory_free(struct c_memory *m)
{
	number_map_free(&m->pages);
	arena_free(&m->arena);
}
