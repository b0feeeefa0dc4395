/* Goes through the types depth first, with a limit on the depth and on the work. */
#include "c_reader.h"

#include <sys/param.h>

#include <inttypes.h>
#include <stdlib.h>

#include "c_json.h"
#include "c_length.h"
#include "common/toolkit/array.h"
#include "harness/value/digest.h"

#define ARRAY_BYTES_MAX ((uint64_t)2 << 20) /* the rest of a larger array is not read */
#define BYTES_PER_ITEM  512                 /* of memory that is only scanned, in the count of work */
#define UNSET           0xbe                /* AddressSanitizer fills a new block with it */
#define LINKS_MAX       8                   /* of a struct to its own kind */
#define NESTING_MAX     4                   /* of structs around such a link */

/* Memory that the reading covers. */
struct region {
	uint64_t start, end;
};

/* The way to a datum. */
struct way {
	const struct way *before; /* NULL: it is the record of all variables */
	const struct datum *in;
	const char *key;
	size_t index;
	int depth;
};

/* The pointers of a struct to its own kind, as offsets in bytes. A left child comes first. */
struct links {
	uint64_t offsets[LINKS_MAX];
	size_t count;
	bool has_left;
	uint64_t back; /* one more than the offset of a link to the previous struct or the parent; 0: it has none */
};

struct reader {
	struct state_reading *reading;
	struct arena *arena;
	struct c_memory *memory;
	uint64_t node;
	struct number_map ways; /* to the structs that were met, by their addresses and sizes */
	struct region *regions;
	size_t region_count, region_capacity;
	bool follows; /* pointers. In a union it does not, since the member that is in use is unknown */
};

static const struct datum *read_value(struct reader *, const struct c_type *, uint64_t address, const struct way *);

/* ---- what is known of the memory ---------------------------------------------------- */

static void
cover(struct reader *r, uint64_t address, uint64_t size)
{
	ARRAY_GROW(r->regions, r->region_count, r->region_capacity);
	r->regions[r->region_count++] = (struct region){address, address + size};
}

static bool
is_covered(struct reader *r, uint64_t address)
{
	r->reading->work += r->region_count / BYTES_PER_ITEM;
	for (size_t i = 0; i < r->region_count; i++)
		if (r->regions[i].start <= address && address < r->regions[i].end)
			return true;
	return address == r->node;
}

static void
hide_number(struct reader *r, uint64_t number)
{
	r->reading->hidden = digest_number(r->reading->hidden + 1, number);
}

/* Takes in bytes that are not shown. Returns whether it has read them all. */
static bool
hide_bytes(struct reader *r, uint64_t address, uint64_t length)
{
	char page[C_MEMORY_PAGE];

	for (uint64_t done = 0; done < MIN(length, ARRAY_BYTES_MAX); done += sizeof(page)) {
		const size_t part = MIN(sizeof(page), length - done);

		if (!c_memory_read(r->memory, address + done, page, part))
			return false;
		hide_number(r, digest_bytes(0, page, part));
		r->reading->work += part / BYTES_PER_ITEM;
	}
	return length <= ARRAY_BYTES_MAX;
}

/* Returns the length of some memory without the bytes at its end that have this value. */
static uint64_t
without(struct reader *r, unsigned char filling, uint64_t address, uint64_t length)
{
	unsigned char page[C_MEMORY_PAGE];

	for (size_t part; length > 0; length -= part) {
		part = MIN(sizeof(page), length);
		r->reading->work += part / BYTES_PER_ITEM;
		if (!c_memory_read(r->memory, address + length - part, page, part))
			break;
		if (page[0] == filling && memcmp(page, page + 1, part - 1) == 0)
			continue;
		while (page[--part] == filling)
			length--;
		break;
	}
	return length;
}

/* Fewer bytes could have that value by chance. */
static bool
is_unset(struct reader *r, uint64_t address, uint64_t size)
{
	return size >= sizeof(uint32_t) &&
	       c_length_integer(r->memory, &(struct c_type){.size = 1}, address, 0, 0) == UNSET &&
	       without(r, UNSET, address, MIN(size, ARRAY_BYTES_MAX)) == 0;
}

static const struct way *
way_to(struct reader *r, const struct way *before, const struct datum *in, const char *key, size_t index)
{
	struct way *way = arena_alloc(r->arena, sizeof(*way));

	*way = (struct way){before, in, key, index, before->depth + 1};
	return way;
}

static void
write_way(struct buffer *name, const struct way *way)
{
	if (way->before == NULL)
		return;
	write_way(name, way->before);
	datum_write_step(name, way->in, way->key, way->index);
}

/* Returns where the way to a struct is kept. It holds 0 until that is met. */
static int64_t *
way_of(struct reader *r, const struct c_type *type, uint64_t address)
{
	return number_map_add(&r->ways, digest_number(digest_number(1, address), type->size), 0);
}

static void
meet(struct reader *r, const struct c_type *type, uint64_t address, const struct way *way)
{
	if (type->kind == C_STRUCT && *way_of(r, type, address) == 0)
		*way_of(r, type, address) = (int64_t)(intptr_t)way;
}

static bool
is_full(const struct reader *r)
{
	return r->reading->work >= r->reading->limit;
}

/* ---- numbers and text --------------------------------------------------------------- */

static const struct datum *
read_integer(struct reader *r, const struct c_type *type, uint64_t address, uint64_t offset, unsigned width)
{
	const uint64_t value = c_length_integer(r->memory, type, address, offset, width);

	if (type->size > sizeof(value))
		return datum_opaque(r->arena, "<number>");
	for (size_t i = 0; i < type->count; i++)
		if ((uint32_t)type->members[i].offset == (uint32_t)value)
			return datum_leaf(r->arena, "%s", type->members[i].name);
	if (type->kind == C_BOOL && value <= 1)
		return datum_leaf(r->arena, "%s", value != 0 ? "true" : "false");
	if (type->kind == C_CHAR && value > ' ' && value <= '~')
		return datum_leaf(r->arena, "'%c'", (char)value);
	if (type->kind == C_SIGNED || type->kind == C_CHAR)
		return datum_leaf(r->arena, "%" PRId64, (int64_t)value);
	return datum_leaf(r->arena, "%" PRIu64, value);
}

static const struct datum *
read_real(struct reader *r, const struct c_type *type, uint64_t address)
{
	const struct datum *d;
	double wide;
	float narrow;

	if (type->size == sizeof(narrow) && c_memory_read(r->memory, address, &narrow, sizeof(narrow))) {
		d = datum_leaf(r->arena, "%.7g", (double)narrow);
		return strtof(d->text, NULL) == narrow ? d : datum_leaf(r->arena, "%.9g", (double)narrow);
	}
	if (type->size != sizeof(wide) || !c_memory_read(r->memory, address, &wide, sizeof(wide)))
		return datum_opaque(r->arena, "<number>");
	d = datum_leaf(r->arena, "%.15g", wide);
	return strtod(d->text, NULL) == wide ? d : datum_leaf(r->arena, "%.17g", wide);
}

/* Reads a string in a buffer with this size. */
static const struct datum *
read_text(struct reader *r, uint64_t address, uint64_t length, uint64_t size)
{
	struct datum *d = c_json_text(r->reading, r->memory, address, MIN(length, size));

	d->is_partial |= length < size && !hide_bytes(r, address + length, size - length);
	return d;
}

/* ---- arrays ------------------------------------------------------------------------- */

static void
read_items(struct reader *r, struct datum *d, const struct c_type *item, uint64_t address, uint64_t count,
    const struct way *way)
{
	for (size_t i = 0; item->kind == C_STRUCT && i < MIN(count, DATUM_ITEMS_MAX) && !is_full(r); i++)
		meet(r, item, address + i * item->size, way_to(r, way, d, NULL, i));
	while (d->count < count && !is_full(r))
		datum_add(r->arena, d, NULL,
		    read_value(r, item, address + d->count * item->size, way_to(r, way, d, NULL, d->count)));
	if (d->count < count)
		datum_cut(d);
}

static bool
read_zeros(const void *arg, uint64_t address, void *page)
{
	(void)arg, (void)address;
	memset(page, 0, C_MEMORY_PAGE);
	return true;
}

/* Returns what a value of this type is if all its bytes are 0. */
static const struct datum *
zero_of(const struct reader *r, const struct c_type *type, const struct way *way)
{
	struct c_memory zeros = {.read_page = read_zeros};
	struct reader own = {.reading = r->reading, .arena = r->arena, .memory = &zeros};
	const struct datum *d = read_value(&own, type, 0, way);

	number_map_free(&own.ways);
	free(own.regions);
	c_memory_free(&zeros);
	return d;
}

/* A large table is mostly empty, so its empty slots share one datum and cost next to nothing. */
static const struct datum *
read_slots(struct reader *r, const struct c_type *item, uint64_t address, uint64_t size, const struct way *way)
{
	const uint64_t taken = MIN(size, ARRAY_BYTES_MAX) / item->size * item->size;
	const uint64_t end = without(r, 0, address, taken), set = without(r, UNSET, address, end);
	const bool ends_unset = end - set >= MAX(item->size, sizeof(uint32_t));
	const uint64_t count = ((ends_unset ? set : end) + item->size - 1) / item->size;
	struct datum *d = datum_new(r->arena, DATUM_SLOTS);
	const struct datum *zero = zero_of(r, item, way_to(r, way, d, NULL, 0));

	d->zero = ends_unset ? &datum_unset : zero;
	for (size_t i = 0; item->kind == C_STRUCT && i < MIN(size / item->size, DATUM_ITEMS_MAX / 100); i++)
		meet(r, item, address + i * item->size, way_to(r, way, d, NULL, i));
	while (d->count < count && !is_full(r)) {
		const uint64_t at = address + d->count * item->size;

		r->reading->work += d->count % 16 == 0;
		datum_add(r->arena, d, NULL,
		    without(r, 0, at, item->size) == 0 ? zero
						       : read_value(r, item, at, way_to(r, way, d, NULL, d->count)));
	}
	d->known = d->count < count ? d->count : taken / item->size;
	if (d->known < size / item->size)
		datum_cut(d);
	return d;
}

/* An array of char may also hold small numbers or flags. */
static const struct datum *
read_array(struct reader *r, const struct c_type *item, uint64_t address, uint64_t size, const struct way *way)
{
	char first = 0;

	if (item->size == 0)
		return datum_opaque(r->arena, "<array>");
	if (item->kind != C_CHAR)
		return read_slots(r, item, address, size, way);
	c_memory_read(r->memory, address, &first, 1);
	if ((unsigned char)first < '\t' && without(r, 0, address, MIN(size, ARRAY_BYTES_MAX)) > 0) {
		const uint64_t last = without(r, 0, address, MIN(size, ARRAY_BYTES_MAX)) - 1;

		if (c_length_integer(r->memory, item, address + last, 0, 0) < '\t')
			return read_slots(r, item, address, size, way);
	}
	return read_text(r, address, c_json_length(r->memory, address), size);
}

/* ---- lists and trees ---------------------------------------------------------------- */

static bool
is_same_struct(const struct c_type *a, const struct c_type *b)
{
	return a == b || (a->kind == C_STRUCT && b->kind == C_STRUCT && a->size == b->size && *a->name != '\0' &&
			     strcmp(a->name, b->name) == 0);
}

/* The macros of <sys/queue.h> and <sys/tree.h> put the links into a struct of their own. */
static void
find_links(struct links *links, const struct c_type *own, const struct c_type *part, uint64_t offset, int depth)
{
	for (size_t i = 0; i < part->count; i++) {
		const struct c_member *m = &part->members[i];

		if (m->type->kind == C_STRUCT && depth < NESTING_MAX)
			find_links(links, own, m->type, offset + m->offset / 8, depth + 1);
		if (m->type->kind != C_POINTER || !is_same_struct(m->type->target, own) || links->count == LINKS_MAX)
			continue;
		if (strstr(m->name, "prev") != NULL || strstr(m->name, "parent") != NULL) {
			links->back = offset + m->offset / 8 + 1;
			continue;
		}
		links->has_left |= links->count == 0 && strstr(m->name, "left") != NULL;
		links->offsets[links->count++] = offset + m->offset / 8;
	}
}

static void add_members(struct reader *, struct datum *, struct c_scope, const struct c_type *own, const struct way *);

/* Follows the last link in a loop, so that a list may be long. */
static void
add_linked(struct reader *r, struct datum *list, struct c_scope at, const struct links *links, const struct way *way,
    int depth)
{
	while (at.address != 0 && *way_of(r, at.type, at.address) == 0) {
		const uint64_t block = c_memory_block(r->memory, at.address);
		struct datum *item = datum_new(r->arena, DATUM_RECORD);
		struct way *own = arena_alloc(r->arena, sizeof(*own));

		if (is_full(r) || depth > 4 * DATUM_DEPTH_MAX || block == C_MEMORY_FREED ||
		    !c_memory_read(r->memory, at.address, &(char){0}, 1)) {
			datum_cut(list);
			return;
		}
		r->reading->work++;
		*own = (struct way){way, list, NULL, list->count, way->depth + 1};
		meet(r, at.type, at.address, own);
		if (links->has_left)
			add_linked(r, list,
			    (struct c_scope){at.type, c_memory_word(r->memory, at.address + links->offsets[0])}, links,
			    way, depth + 1);
		own->index = list->count;
		cover(r, at.address, MAX(block, at.type->size));
		add_members(r, item, at, at.type, own);
		datum_add(r->arena, list, NULL, item);
		for (size_t i = links->has_left; i + 1 < links->count; i++)
			add_linked(r, list,
			    (struct c_scope){at.type, c_memory_word(r->memory, at.address + links->offsets[i])}, links,
			    way, depth + 1);
		at.address = c_memory_word(r->memory, at.address + links->offsets[links->count - 1]);
	}
}

/* The first struct may lie in the middle of its list. */
static const struct datum *
read_linked(struct reader *r, struct c_scope first, const struct links *links, const struct way *way)
{
	const uint64_t back = links->back > 0 ? c_memory_word(r->memory, first.address + links->back - 1) : 0;
	struct datum *list = datum_new(r->arena, DATUM_LIST);

	add_linked(r, list, first, links, way, 0);
	list->is_partial |= (back != 0 && *way_of(r, first.type, back) == 0) || links->count == LINKS_MAX;
	return list;
}

/* ---- pointers ----------------------------------------------------------------------- */

/* Returns a leaf that changes with the address, but does not show it. */
static struct datum *
address_leaf(struct reader *r, const char *text, uint64_t address)
{
	hide_number(r, address);
	return datum_leaf(r->arena, "%s", text);
}

static const struct datum *
reference_to(struct reader *r, const struct way *way, uint64_t address)
{
	struct buffer name = {0};
	struct datum *d;

	write_way(&name, way);
	d = datum_leaf(r->arena, "&%s", name.length > 0 ? buffer_string(&name) : "state");
	d->digest = digest_number(DATUM_LEAF, address);
	buffer_free(&name);
	return d;
}

/* Reads the one value that a pointer leads to. More may follow it, unless its memory is known. */
static const struct datum *
read_single(struct reader *r, const struct c_type *type, uint64_t address, bool is_all, const struct way *way)
{
	struct datum *d = datum_new(r->arena, DATUM_RECORD);

	if (type->kind == C_STRUCT) {
		d->is_behind_pointer = true;
		meet(r, type, address, way);
		add_members(r, d, (struct c_scope){type, address}, NULL, way);
	} else {
		d = datum_new(r->arena, DATUM_LIST);
		read_items(r, d, type, address, 1, way);
	}
	d->is_partial |= !is_all;
	return d;
}

static bool
ends_open(const struct c_type *type)
{
	return type->kind == C_STRUCT && type->count > 0 && type->members[type->count - 1].type->kind == C_ARRAY &&
	       type->members[type->count - 1].type->size == 0;
}

/* `length` is UINT64_MAX if it is unknown. */
static const struct datum *
read_block(struct reader *r, const struct c_type *item, uint64_t address, uint64_t size, uint64_t length,
    const struct way *way)
{
	struct datum *d = datum_new(r->arena, DATUM_LIST);

	if (item->kind == C_CHAR && length != UINT64_MAX)
		return read_text(r, address, length, size);
	if (item->kind == C_STRUCT && length == UINT64_MAX && (size < 2 * item->size || ends_open(item)))
		return read_single(r, item, address, true, way);
	if (length == UINT64_MAX)
		return read_array(r, item, address, size, way);
	read_items(r, d, item, address, length, way);
	d->is_partial |= !hide_bytes(r, address + length * item->size, size - length * item->size);
	return d;
}

/* The pointer is the member `index` of a scope, unless that has no type. */
static const struct datum *
read_target(struct reader *r, const struct c_type *pointer, uint64_t address, struct c_scope scope, size_t index,
    const struct way *way)
{
	const struct c_type *type = pointer->target;
	const uint64_t block = c_memory_block(r->memory, address);
	uint64_t length = UINT64_MAX;
	struct links links = {0};

	if (block == C_MEMORY_FREED)
		return datum_opaque(r->arena, "<freed>");
	if (!c_memory_read(r->memory, address, &(char){0}, 1))
		return c_json_unreadable(r->reading, r->memory);
	if (type->kind == C_CHAR && (block == 0 || pointer->has_const_target))
		return c_json_text(r->reading, r->memory, address, c_json_length(r->memory, address));
	if (type->kind == C_STRUCT && *way_of(r, type, address) != 0)
		return reference_to(r, (const struct way *)(intptr_t)*way_of(r, type, address), address);
	if (block >= type->size && scope.type != NULL && !ends_open(type))
		length = c_length_find(r->memory, scope, index, block / type->size);
	if (type->kind == C_STRUCT)
		find_links(&links, type, type, 0, 0);
	if (links.count > 0 && (block < 2 * type->size || ends_open(type)))
		return read_linked(r, (struct c_scope){type, address}, &links, way);
	if (block < type->size)
		return read_single(r, type, address, pointer->has_const_target || is_covered(r, address), way);
	cover(r, address, block);
	return read_block(r, type, address, block, length, way);
}

static const struct datum *
read_pointer(struct reader *r, const struct c_type *pointer, uint64_t at, struct c_scope scope, size_t index,
    const struct way *way)
{
	const uint64_t address = c_memory_word(r->memory, at);
	const struct c_type *type = pointer->target;
	struct datum *d;

	if (address == 0)
		return datum_leaf(r->arena, "NULL");
	if (type->kind == C_FUNCTION)
		return address_leaf(r, "<function>", address);
	if (type->kind == C_MACHINE || address == r->node)
		return address_leaf(
		    r, arena_printf(r->arena, "<%s>", *type->name != '\0' ? type->name : "node"), address);
	if (r->follows && type->kind == C_JSON)
		return c_json_read(r->reading, r->memory, address, way->depth);
	if (r->follows && type->kind != C_UNKNOWN && type->size > 0)
		return read_target(r, pointer, address, scope, index, way);
	d = address_leaf(r, "<pointer>", address);
	d->is_partial = !is_covered(r, address);
	return d;
}

/* ---- structs ------------------------------------------------------------------------ */

/* Returns whether a member only holds a list of such structs together. `own` may be NULL. */
static bool
is_link(const struct c_member *m, const struct c_type *own)
{
	const struct c_type *target = m->type->kind == C_POINTER ? m->type->target : NULL;

	if (target != NULL && target->kind == C_POINTER && target->target->kind == C_STRUCT)
		return strstr(m->name, "prev") != NULL || strstr(m->name, "last") != NULL;
	return target != NULL && own != NULL && is_same_struct(target, own);
}

/* The last member of a struct may fill the rest of its block. */
static const struct datum *
read_open_end(struct reader *r, struct c_scope scope, size_t index, const struct way *way)
{
	const struct c_member *m = &scope.type->members[index];
	const uint64_t block = c_memory_block(r->memory, scope.address), offset = m->offset / 8;
	const struct c_type *item = m->type->target;

	if (item->kind == C_CHAR && (block == 0 || block == C_MEMORY_FREED))
		return c_json_text(
		    r->reading, r->memory, scope.address + offset, c_json_length(r->memory, scope.address + offset));
	if (block < offset || block == C_MEMORY_FREED || item->size == 0)
		return datum_opaque(r->arena, "<array>");
	return read_block(r, item, scope.address + offset, block - offset,
	    c_length_find(r->memory, scope, index, (block - offset) / item->size), way);
}

static const struct datum *
read_member(struct reader *r, struct c_scope scope, size_t index, const struct c_type *own, const struct way *way)
{
	const struct c_member *m = &scope.type->members[index];
	const uint64_t address = scope.address + m->offset / 8;
	struct datum *d;

	if (++r->reading->work > r->reading->limit || way->depth > DATUM_DEPTH_MAX)
		return &datum_unread;
	if (m->width == 0 && is_unset(r, address, m->type->size))
		return &datum_unset;
	if (m->width > 0)
		return read_integer(r, m->type, scope.address, m->offset, m->width);
	if (m->type->kind == C_POINTER && c_memory_read(r->memory, address, &(uint64_t){0}, sizeof(uint64_t)))
		return read_pointer(r, m->type, address, scope, index, way);
	if (m->type->kind == C_ARRAY && m->type->size == 0)
		return read_open_end(r, scope, index, way);
	if (m->type->kind != C_STRUCT || own == NULL)
		return read_value(r, m->type, address, way);
	d = datum_new(r->arena, DATUM_RECORD);
	add_members(r, d, (struct c_scope){m->type, address}, own, way);
	return d;
}

/* `own` is the type of the list whose links are left out, or NULL. The members of an anonymous part count as its own.
 */
static void
add_members(struct reader *r, struct datum *d, struct c_scope scope, const struct c_type *own, const struct way *way)
{
	const bool follows = r->follows;
	const size_t limit = r->reading->limit;

	r->follows &= scope.type->kind != C_UNION;
	for (size_t i = 0; i < scope.type->count; i++) {
		const struct c_member *m = &scope.type->members[i];
		const struct datum *value;

		if (m->type->kind == C_MACHINE)
			continue;
		if (is_link(m, own)) {
			hide_number(r, c_memory_word(r->memory, scope.address + m->offset / 8));
			continue;
		}
		if (i + 1 < scope.type->count) /* a large member must leave something for the later ones */
			r->reading->limit = limit - (limit - MIN(r->reading->work, limit)) / 4;
		value = read_member(r, scope, i, own, *m->name != '\0' ? way_to(r, way, d, m->name, 0) : way);
		r->reading->limit = limit;
		if (*m->name == '\0' && value->kind != DATUM_RECORD) {
			datum_cut(d);
		} else if (*m->name == '\0') {
			for (size_t k = 0; k < value->count; k++)
				datum_add(r->arena, d, value->items[k].key, value->items[k].value);
		} else if (value->kind != DATUM_RECORD || value->count > 0 || value->is_partial) {
			datum_add(r->arena, d, m->name, value);
		}
	}
	r->follows = follows;
}

static const struct datum *
read_value(struct reader *r, const struct c_type *type, uint64_t address, const struct way *way)
{
	struct datum *d;
	uint64_t word;

	if (++r->reading->work > r->reading->limit || way->depth > DATUM_DEPTH_MAX)
		return &datum_unread;
	if (!c_memory_read(r->memory, address, &word, MIN(type->size, sizeof(word))))
		return c_json_unreadable(r->reading, r->memory);
	if (is_unset(r, address, type->size))
		return &datum_unset;
	switch (type->kind) {
	case C_SIGNED:
	case C_UNSIGNED:
	case C_CHAR:
	case C_BOOL:
	case C_ENUM:
		return read_integer(r, type, address, 0, 0);
	case C_REAL:
		return read_real(r, type, address);
	case C_POINTER:
		return read_pointer(r, type, address, (struct c_scope){0}, 0, way);
	case C_ARRAY:
		return read_array(r, type->target, address, type->size, way);
	case C_STRUCT:
	case C_UNION:
		d = datum_new(r->arena, DATUM_RECORD);
		meet(r, type, address, way);
		add_members(r, d, (struct c_scope){type, address}, NULL, way);
		return d;
	case C_MACHINE:
		return datum_leaf(r->arena, "<%s>", type->name);
	default:
		return datum_opaque(r->arena, "<unknown>");
	}
}

struct state_reading *
c_reader_read(struct c_memory *memory, const struct c_variable *state, const struct c_type *globals, uint64_t node)
{
	struct state_reading *reading = state_reading_new();
	struct reader r = {
	    .reading = reading, .arena = &reading->arena, .memory = memory, .node = node, .follows = true};
	struct datum *variables = datum_new(r.arena, DATUM_RECORD);
	const struct way *top = arena_zero(r.arena, sizeof(*top));

	for (size_t i = 0; i < globals->count; i++)
		cover(&r, globals->members[i].offset / 8, globals->members[i].type->size);
	if (state != NULL) {
		struct c_member member = {.name = state->name, .type = state->type};

		cover(&r, state->address, state->type->size);
		add_members(&r, variables,
		    (struct c_scope){
			&(struct c_type){.kind = C_STRUCT, .members = &member, .count = 1}, state->address},
		    NULL, top);
	}
	add_members(&r, variables, (struct c_scope){globals, 0}, NULL, top);
	if (memory->is_exhausted)
		variables->is_partial = true;
	reading->variables = variables;
	number_map_free(&r.ways);
	free(r.regions);
	return reading;
}
