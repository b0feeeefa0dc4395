/*
 * Marks all blocks to which any word in a variable or in a marked block points, as a conservative collector does (Boehm
 * and Weiser 1988). The rest has leaked. So a state that grows is no leak, and a node needs no stop().
 */
#include <string.h>

#include "checked_internal.h"

#ifdef __linux__
#include <link.h>

constexpr int LEAKS_MIN = 5; /* blocks from one line, before a warning */
constexpr int LINES_MAX = 64;

struct search {
	struct block *blocks; /* copies of those that are not freed, by their addresses */
	size_t count;
	size_t *pending, pending_count; /* marked, but not scanned */
};

/* The blocks that have leaked from one line. */
struct leak {
	struct origin origin;
	const char *site; /* the best one of these */
	void *frame;      /* of malloc(), if there is no site */
	bool is_value;
	size_t count;
};

static int
by_start(const void *a, const void *b)
{
	const uintptr_t first = (uintptr_t)((const struct block *)a)->start,
			second = (uintptr_t)((const struct block *)b)->start;

	return (first > second) - (first < second);
}

/* A pointer just behind a block keeps it, too. */
static int
by_extent(const void *address, const void *item)
{
	const struct block *block = item;

	if ((uintptr_t)address < (uintptr_t)block->start)
		return -1;
	return (uintptr_t)address - (uintptr_t)block->start > block->size;
}

static void
mark(struct search *s, const void *address)
{
	struct block *block = address != NULL ? bsearch(address, s->blocks, s->count, sizeof(*block), by_extent) : NULL;

	if (block != NULL && !block->is_reached) {
		block->is_reached = true;
		s->pending[s->pending_count++] = (size_t)(block - s->blocks);
	}
}

/* A packed struct may have a pointer at any byte, so `step` is 1 for the program's own memory. */
__attribute__((no_sanitize("address"))) static void
scan(struct search *s, const char *start, size_t size, size_t step)
{
	const uintptr_t lowest = (uintptr_t)s->blocks[0].start;
	struct __attribute__((packed, may_alias)) word {
		const void *address;
	};

	for (size_t at = 0; at + sizeof(struct word) <= size; at += step) {
		const void *address = ((const struct word *)(start + at))->address;

		if ((uintptr_t)address >= lowest)
			mark(s, address);
	}
}

static int
scan_variables(struct dl_phdr_info *module, size_t, void *search)
{
	if (strstr(module->dlpi_name, "san.so") != NULL) /* the sanitizers have megabytes of them */
		return 0;
	for (int i = 0; i < module->dlpi_phnum; i++) {
		const ElfW(Phdr) *segment = &module->dlpi_phdr[i];
		const size_t skew = segment->p_vaddr % sizeof(void *);

		if (segment->p_type == PT_LOAD && (segment->p_flags & PF_W) != 0)
			scan(search, (const char *)(module->dlpi_addr + segment->p_vaddr - skew),
			    segment->p_memsz + skew, sizeof(void *));
		else if (segment->p_type == PT_TLS && module->dlpi_tls_data != NULL)
			scan(search, module->dlpi_tls_data, segment->p_memsz, 1);
	}
	return 0;
}

/* The sanitizer keeps many local variables in frames of its own, to which the stack points. */
__attribute__((noinline, no_sanitize("address"))) static void
scan_stack(struct search *s)
{
	const struct checked_sanitizer *sanitizer = checked_process.sanitizer;
	void *start, *end;

	for (void *const *word = __builtin_frame_address(0); (const char *)word < checked_process.stack_top; word++) {
		mark(s, *word);
		if (sanitizer->fake_frame(sanitizer->fake_stack(), *word, &start, &end) != NULL)
			scan(s, start, (size_t)((char *)end - (char *)start), 1);
	}
}

static void
mark_reachable(struct search *s)
{
	__builtin_unwind_init(); /* puts the callers' registers on the stack */
	dl_iterate_phdr(scan_variables, s);
	if (checked_process.node != NULL)
		scan(s, checked_process.node->state, checked_process.node->program->state_size, 1);
	else
		scan_stack(s);
	while (s->pending_count > 0) {
		const struct block *block = &s->blocks[s->pending[--s->pending_count]];

		scan(s, block->start, block->size, block->kind == BLOCK_OTHER ? 1 : sizeof(void *));
	}
}

/* What a leaked value contains is no leak of its own. */
static void
mark_contents(struct search *s, json_t *value)
{
	const char *key;
	json_t *item;
	size_t i;

	json_array_foreach (value, i, item)
		mark(s, item);
	json_object_foreach (value, key, item)
		mark(s, item);
}

static void
warn(const struct leak *leak)
{
	const char *site = leak->site != NULL ? leak->site : checked_site_of(&leak->frame, 1);
	struct buffer stored = {};

	if (site == NULL)
		return;
	if (leak->origin.stored_at != NULL) {
		buffer_printf(&stored, ", and %s() at ", checked_site_function(leak->origin.stored_at));
		checked_site_write(&stored, leak->origin.stored_at);
		buffer_append_string(&stored, " only adds another");
	}
	if (leak->is_value && leak->origin.owned_at == NULL)
		checked_warn("leak", site, site,
		    "values leak again and again: nothing frees a value that %s() handles here",
		    checked_site_function(site));
	else if (leak->is_value)
		checked_warn("leak", site, site,
		    "values leak again and again: nothing gives up the reference from %s()%s",
		    checked_site_function(site), buffer_string(&stored));
	else
		checked_warn("leak", site, site,
		    "memory leaks again and again: nothing calls free() on what this line allocates");
	buffer_free(&stored);
}

static void
count_leak(struct leak leaks[LINES_MAX], const struct block *block)
{
	struct leak found = {.origin = checked_history_origin(block), .is_value = block->kind == BLOCK_VALUE};

	found.site = found.origin.owned_at != NULL ? found.origin.owned_at : found.origin.met_at;
	if (block->kind == BLOCK_OTHER)
		found.frame = checked_heap_callers(block->start, false).frames[0];
	else if (found.site == NULL)
		return;
	for (struct leak *leak = leaks; leak < leaks + LINES_MAX; leak++) {
		if (leak->count == 0)
			*leak = found;
		if (leak->site != found.site || leak->frame != found.frame)
			continue;
		if (++leak->count == LEAKS_MIN)
			warn(leak);
		return;
	}
}

void
checked_leaks_find(void)
{
	struct leak leaks[LINES_MAX] = {};
	size_t slot_count;
	const struct block *slots = checked_blocks(&slot_count);
	struct search s = {.blocks = checked_own_memory(slot_count * sizeof(*s.blocks)),
	    .pending = checked_own_memory(slot_count * sizeof(*s.pending))};

	for (size_t i = 0; i < slot_count; i++)
		if (slots[i].start != NULL && !slots[i].is_freed)
			s.blocks[s.count++] = slots[i];
	qsort(s.blocks, s.count, sizeof(*s.blocks), by_start);
	mark_reachable(&s);
	for (size_t i = 0; i < s.count; i++)
		if (s.blocks[i].kind == BLOCK_VALUE)
			mark_contents(&s, (void *)s.blocks[i].start);
	for (size_t i = 0; i < s.count; i++)
		if (!s.blocks[i].is_reached)
			count_leak(leaks, &s.blocks[i]);
	free(s.blocks);
	free(s.pending);
}
#else
/* Only on Linux can it find the program's variables. */
void
checked_leaks_find(void)
{
}
#endif
