/*
 * Reads the variables' own bytes first, and leaves a leaf for each pointer. Then it goes through these pointers breadth
 * first, and turns each leaf into the block that it leads to, unless another pointer has got that block before.
 */
#include "c_reader.h"

#include <sys/param.h>

#include <stdlib.h>

#include "array.h"
#include "c_json.h"
#include "c_links.h"
#include "c_runtime.h"
#include "c_scalar.h"
#include "common/checked/checked_journal.h"
#include "datum_words.h"
#include "harness/value/digest.h"

#define WORD           8
#define FILLED_WORD    (UINT64_MAX / UINT8_MAX * JOURNAL_FILLING)
#define CHARS_PER_ITEM 16 /* in the count of work */
#define ATTEMPTS       4  /* at a reading that finds arrays to be shorter than their blocks */

/* A value in memory. */
struct object {
	const struct c_type *type;
	uint64_t address;
	const struct datum_path *path;
	const struct c_block *block;
	int subscripts;              /* as in a struct c_member, but without those in the path */
	bool is_last;                /* nothing follows it in its block, so an array without a length fills the rest */
	const struct c_type *linked; /* pointers to this struct only hold a list together; NULL: none do */
};

struct pointers {
	struct pointer {
		struct datum *datum;
		struct object target; /* without its block */
		uint64_t place;       /* the address of the pointer itself */
	} * items;
	size_t count, capacity, next;
};

/* How a block is shown. */
struct shown {
	struct object object;
	const struct datum *datum;
};

struct reader {
	struct state_reading *reading;
	struct arena *arena;
	struct c_memory *memory;
	struct c_heap *heap;
	uint64_t node;
	struct c_reach reach;
	struct number_map shown; /* by the starts of blocks */
	struct pointers first, later,
	    rest; /* `later` ones give way to a better name, and the `rest` has got no block */
	struct datum *chars[UINT8_MAX + 1]; /* the items of all arrays of char */
	uint64_t links;                     /* a digest of those that were read so far */
	bool is_outdated;                   /* it has shown too much of a block as an array */
};

static void read_into(struct reader *, struct datum *, struct object);

static bool
is_full(struct reader *r)
{
	r->reading->is_too_large |= r->reading->work >= r->reading->limit;
	return r->reading->work >= r->reading->limit;
}

/* A large part must leave something for the later ones. Returns the limit as it was. */
static size_t
share_work(struct reader *r, bool is_last)
{
	const size_t limit = r->reading->limit;

	if (!is_last)
		r->reading->limit -= (limit - MIN(r->reading->work, limit)) / 4;
	return limit;
}

static struct datum *
read_value(struct reader *r, struct object o)
{
	struct datum *d = datum_new(r->arena, DATUM_UNREAD);

	read_into(r, d, o);
	return d;
}

static void
push(struct pointers *all, struct pointer pointer)
{
	ARRAY_GROW(all->items, all->count, all->capacity);
	all->items[all->count++] = pointer;
}

/* Returns NULL if the block is not shown. */
static const struct shown *
find_shown(struct reader *r, const struct c_block *block)
{
	if (block == NULL || !number_map_has(&r->shown, block->start))
		return NULL;
	return (const struct shown *)(intptr_t)*number_map_add(&r->shown, block->start, 0);
}

static void
note_shown(struct reader *r, const struct datum *d, struct object o)
{
	struct shown *shown = arena_alloc(r->arena, sizeof(*shown));

	*shown = (struct shown){o, d};
	number_map_add(&r->shown, o.address, (int64_t)(intptr_t)shown);
	c_reach_close(&r->reach, o.address);
}

/* ---- leaves ------------------------------------------------------------------------- */

/* Makes a leaf that changes with an address, but does not show it. */
static void
set_address(struct datum *d, const char *text, uint64_t address)
{
	*d = (struct datum){.kind = DATUM_LEAF, .text = text, .address = address, .own = address, .is_reference = true};
}

static void
read_bytes(struct reader *r, struct datum *d, struct object o)
{
	*d = (struct datum){.kind = DATUM_LEAF, .text = o.type->kind == C_UNION ? "<union>" : "<value>"};
	d->own = c_reach_scan(&r->reach, d, o.address, o.type->size);
	d->is_unset = o.block->is_filled && c_memory_is_all(r->memory, JOURNAL_FILLING, o.address, o.type->size);
	d->is_partial |= o.type->kind == C_UNKNOWN && r->heap->extent != HEAP_ALL; /* it may have pointers */
}

/* `offset` and `count` are in bits. An integer may hold a pointer, or a handle of the runtime. */
static void
read_number(struct reader *r, struct datum *d, struct object o, uint64_t offset, unsigned count)
{
	const uint64_t bits = c_scalar_bits(r->memory, o.address, offset, count);
	const uint64_t filling = FILLED_WORD >> offset % 8 | FILLED_WORD << (8 - offset % 8);
	const bool is_word = count == 8 * WORD && o.type->kind != C_REAL;

	if (is_word && c_reach_target(&r->reach, bits) != NULL) {
		set_address(d, DATUM_POINTER, bits);
		c_reach_follow(&r->reach, d, bits);
		return;
	}
	*d = (struct datum){.kind = DATUM_LEAF, .text = c_scalar_words(r->arena, o.type, bits, count), .own = bits};
	d->is_unset = o.block->is_filled && (bits ^ filling) << (64 - count) == 0;
	d->is_handle = is_word && c_runtime_is_handle(r->memory, r->node, bits);
}

static void
read_pointer(struct reader *r, struct datum *d, struct object o)
{
	const struct c_type *type = o.type->target;
	const uint64_t address = c_memory_word(r->memory, o.address);
	const struct datum *json;

	r->reading->digest = digest_number(r->reading->digest, address);
	set_address(d, DATUM_POINTER, address);
	if (address == 0) {
		*d = (struct datum){.kind = DATUM_LEAF, .text = "NULL"};
	} else if (address == FILLED_WORD) {
		d->is_unset = true;
	} else if (type->kind == C_FUNCTION || address == r->node) {
		d->text = address == r->node ? "<node>" : "<function>";
	} else if (type->kind == C_MACHINE) {
		r->reading->has_library |= type->is_library;
		d->text = arena_printf(r->arena, "<%s>", type->name);
		c_reach_close(&r->reach, address);
	} else if (type->kind == C_JSON && (json = c_json_read(&r->reach, address, o.path->depth)) != NULL) {
		*d = *json;
		d->address = address;
	} else {
		push(&r->first, (struct pointer){d, {type, address, o.path, .subscripts = o.subscripts}, o.address});
	}
}

/* ---- arrays ------------------------------------------------------------------------- */

/* Equal chars share one datum, and so do the empty slots of a table. So they cost next to nothing. */
static struct datum *
read_slot(struct reader *r, struct datum *slots, struct object o, size_t index)
{
	struct datum **shared = NULL, *d;

	o.address += index * o.type->size;
	if (c_memory_is_all(r->memory, 0, o.address, o.type->size))
		shared = &slots->zero;
	else if (o.type->kind == C_CHAR && !c_memory_is_all(r->memory, JOURNAL_FILLING, o.address, 1))
		shared = &r->chars[c_scalar_bits(r->memory, o.address, 0, 8)];
	r->reading->work += index % CHARS_PER_ITEM == 0;
	if (shared != NULL && *shared != NULL)
		return *shared;
	o.path = datum_path_to(r->arena, o.path, slots, NULL, index);
	d = read_value(r, o);
	return shared != NULL && !d->is_partial ? *shared = d : d;
}

static void
read_array(struct reader *r, struct datum *d, struct object o)
{
	const struct c_type *item = o.type->target;
	const uint64_t size = o.type->size > 0 ? o.type->size : o.block->start + o.block->size - o.address;
	const uint64_t known = MIN(size, C_MEMORY_BYTES_MAX) / item->size;
	unsigned char filling;
	uint64_t used = c_memory_used(r->memory, o.address, known * item->size, &filling);
	const struct datum *text;

	if (filling != 0 && (filling != JOURNAL_FILLING || !o.block->is_filled))
		used = known * item->size;
	*d = (struct datum){.kind = DATUM_SLOTS, .known = known, .own = size};
	o = (struct object){item, o.address, o.path, o.block, .subscripts = o.subscripts - 1};
	r->reading->work += known * item->size / C_BYTES_PER_ITEM;
	if (howmany(used, item->size) < known)
		d->rest = read_slot(r, d, o, known - 1);
	while (d->count < howmany(used, item->size) && !is_full(r))
		datum_add(r->arena, d, NULL, read_slot(r, d, o, d->count));
	if (d->count < howmany(used, item->size))
		d->known = d->count;
	r->reading->is_too_large |= d->is_cut = d->known < size / item->size;
	if (item->kind == C_CHAR && d->known > 0 &&
	    (text = c_scalar_text(r->reading, r->memory, o.address, c_scalar_length(r->memory, o.address, used), true)))
		d->text = text->text;
}

/* ---- structs ------------------------------------------------------------------------ */

/* The members of an anonymous struct count as those of the record. Locks, files and links are left out. */
static void
add_members(struct reader *r, struct datum *d, struct object o)
{
	for (const struct c_member *m = o.type->members; o.type->count > 0 && m < o.type->members + o.type->count;
	     m++) {
		const bool is_last = m + 1 == o.type->members + o.type->count;
		struct object part = {
		    m->type, o.address + m->offset / 8, o.path, o.block, m->subscripts, o.is_last && is_last, o.linked};
		const uint64_t size =
		    m->type->size == 0 && part.is_last ? o.block->start + o.block->size - part.address : m->type->size;
		const size_t limit = share_work(r, is_last);

		r->reading->has_library |= m->type->is_library;
		if (c_links_is_link(m->type, o.linked)) {
			const uint64_t offset = c_links_offset(m->type);

			r->links += c_reach_scan(&r->reach, d, part.address + offset, size - offset);
		} else if (*m->name == '\0' && m->type->kind == C_STRUCT) {
			add_members(r, d, part);
		} else if (m->type->kind != C_MACHINE && size > 0) {
			struct datum *value = datum_new(r->arena, DATUM_UNREAD);

			part.path = datum_path_to(r->arena, o.path, d, m->name, 0);
			if (m->width > 0 && m->width <= 8 * WORD)
				read_number(r, value, part, m->offset % 8, m->width);
			else
				read_into(r, value, part);
			datum_add(r->arena, d, m->name, value);
		}
		r->reading->limit = limit;
	}
}

/* Shows a block as an object at its start. Any bytes behind that have no known type. */
static void
read_block(struct reader *r, struct datum *d, struct object o)
{
	const uint64_t size = c_type_ends_open(o.type) ? o.block->size : o.type->size;

	o.is_last = true;
	note_shown(r, d, o);
	read_into(r, d, o);
	d->address = o.address;
	d->hidden += c_reach_scan(&r->reach, d, o.address + size, o.block->size - size);
}

typedef bool walk_fn(struct c_walk *, const struct c_type *, uint64_t address);

/* Returns false if the function finds no linked structs there. `owner` is as in a block. */
static bool
read_linked(struct reader *r, struct datum *d, walk_fn *walk_at, struct object o, uint64_t owner)
{
	struct c_walk walk = {r->memory, r->heap, .limit = (r->reading->limit - r->reading->work) / 2};
	const uint64_t links = r->links;

	if (!walk_at(&walk, o.type, o.address)) {
		free(walk.items);
		return false;
	}
	*d = (struct datum){.kind = DATUM_LINKED, .is_graph = walk.is_graph};
	r->reading->work += walk.count;
	while (d->count < walk.count && !is_full(r)) {
		struct c_block *block = c_links_item(r->heap, walk.type, walk.items[d->count]);
		const struct object at = {walk.type, walk.items[d->count],
		    datum_path_to(r->arena, o.path, d, NULL, d->count), block,
		    .linked = walk.has_own_links ? walk.type : NULL};
		struct datum *item = datum_new(r->arena, DATUM_UNREAD);

		if (block != NULL && find_shown(r, block) == NULL) {
			block->owner = owner;
			read_block(r, item, at);
		} else {
			set_address(item, DATUM_POINTER, at.address);
			push(&r->rest, (struct pointer){item, at, 0});
		}
		d->own = digest_number(d->own, at.address);
		datum_add(r->arena, d, NULL, item);
	}
	d->own += r->links - links;
	d->is_cut = d->count < walk.count || walk.is_cut;
	free(walk.items);
	return true;
}

static void
read_into(struct reader *r, struct datum *d, struct object o)
{
	const enum c_kind kind = o.type->kind;
	uint64_t first;

	r->reading->work++;
	r->reading->is_too_large |= o.path->depth > DATUM_DEPTH_MAX;
	if (is_full(r) || o.path->depth > DATUM_DEPTH_MAX || o.address == 0 ||
	    !c_memory_read(r->memory, o.address, &first, MIN(o.type->size, WORD))) {
		*d = (struct datum){.kind = DATUM_UNREAD, .is_partial = true};
	} else if (kind >= C_SIGNED && kind <= C_ENUM && o.type->size > 0 && o.type->size <= WORD) {
		read_number(r, d, o, 0, 8 * (unsigned)o.type->size);
	} else if (kind == C_POINTER) {
		read_pointer(r, d, o);
	} else if (kind == C_ARRAY && o.type->target->size > 0) {
		read_array(r, d, o);
	} else if (kind == C_MACHINE) {
		r->reading->has_library |= o.type->is_library;
		*d = (struct datum){.kind = DATUM_LEAF, .text = arena_printf(r->arena, "<%s>", o.type->name)};
	} else if (kind != C_STRUCT) {
		read_bytes(r, d, o);
	} else if (!read_linked(r, d, c_links_walk_head, o, o.address)) {
		*d = (struct datum){.kind = DATUM_RECORD};
		add_members(r, d, o);
	}
}

/* ---- pointers that get a block ------------------------------------------------------- */

/*
 * A block with room for several structs may also be a larger struct, or one with other data behind it. So it counts as
 * an array only if the program takes the pointer for one.
 */
static bool
is_array(const struct object *o)
{
	return o->type->kind != C_STRUCT ||
	       (o->subscripts > 0 && !c_type_ends_open(o->type) && o->block->array_size % o->type->size == 0);
}

/* A cursor or a second pointer must not take a block's name from the pointer that has had it so far. */
static void
follow(struct reader *r, struct pointer p, bool may_wait)
{
	struct c_block *block = r->heap->extent == HEAP_ALL ? c_heap_live(r->heap, p.target.address) : NULL;
	struct object o = p.target;
	const bool is_typed = o.type->kind != C_UNKNOWN && o.type->kind != C_JSON && o.type->size > 0;
	bool is_item, is_all;

	if ((o.block = block) == NULL || !is_typed || block->array_size < o.type->size ||
	    find_shown(r, block) != NULL) {
		push(&r->rest, p);
		return;
	}
	is_item = o.type->kind == C_STRUCT && c_links_item(r->heap, o.type, o.address) != NULL;
	is_all = is_item || is_array(&o);
	if (may_wait && (!is_all || (block->owner != 0 && block->owner != p.place))) {
		push(&r->later, p);
		return;
	}
	block->owner = is_all ? p.place : 0;
	if (is_item && !is_full(r) && read_linked(r, p.datum, c_links_walk_from, o, p.place)) {
		p.datum->address = o.address;
		return;
	}
	if (is_array(&o))
		o.type = c_type_array(r->arena, o.type, block->array_size / o.type->size);
	read_block(r, p.datum, o);
	p.datum->is_behind_pointer = o.type->kind == C_STRUCT;
}

static void
follow_all(struct reader *r)
{
	while (r->first.next < r->first.count || r->later.next < r->later.count) {
		struct pointers *from = r->first.next < r->first.count ? &r->first : &r->later;
		const size_t limit = share_work(r, from->next + 1 == from->count);

		follow(r, from->items[from->next++], from == &r->first);
		r->reading->limit = limit;
	}
}

/* ---- all other pointers -------------------------------------------------------------- */

/* Returns whether an address is that of an object with the pointer's type, in a block that is shown. */
static bool
name_place(struct reader *r, struct pointer p, struct c_block *block)
{
	const struct shown *shown = find_shown(r, block);
	const uint64_t offset = shown != NULL ? p.target.address - block->start : 0;
	const char *name, *place;

	if (shown == NULL ||
	    (place = c_type_place(r->arena, shown->object.type, block->size, offset, p.target.type)) == NULL)
		return false;
	name = datum_name(r->arena, shown->object.path);
	if (shown->datum != NULL && shown->datum->is_behind_pointer)
		place = *place == '.' ? arena_printf(r->arena, "->%s", place + 1) : "[0]";
	if (*name == '\0')
		place = *place == '.' ? place + 1 : "state";
	p.datum->text = arena_printf(r->arena, "&%s%s", name, place);
	p.datum->target = offset == 0 ? &shown->datum : NULL;
	return true;
}

/* A block may hold several arrays. The first one ends where a pointer of another type leads. */
static void
end_array(struct reader *r, struct pointer p, struct c_block *block)
{
	const struct c_type *type = find_shown(r, block)->object.type;
	const uint64_t offset = p.target.address - block->start;

	if (block->is_variable || type->kind != C_ARRAY || type->target->size == 1 || offset == 0 ||
	    offset >= type->size || offset % type->target->size != 0)
		return;
	block->array_size = offset;
	r->is_outdated = true;
}

/* Nothing can write to a string literal, so that needs no record. */
static void
describe(struct reader *r, struct pointer p)
{
	const uint64_t address = p.target.address;
	struct c_block *block = c_heap_find(r->heap, address);
	struct c_memory *m = r->memory;

	if (name_place(r, p, block) || name_place(r, p, c_heap_find(r->heap, address - 1)))
		return;
	if (block != NULL && block->is_freed) {
		p.datum->text = DATUM_FREED;
		p.datum->is_reference = false;
	} else if (find_shown(r, block) != NULL) {
		end_array(r, p, block);
	} else if (c_reach_target(&r->reach, address) != NULL) {
		c_reach_follow(&r->reach, p.datum, address);
	} else if (!c_memory_read(m, address, &(char){0}, 1)) {
		p.datum->text = m->is_exhausted ? DATUM_POINTER : "<unreadable>";
		p.datum->is_partial = true;
	} else if (m->is_constant == NULL || !m->is_constant(m->arg, address)) {
		p.datum->is_partial = true;
		r->reading->unfollowed = r->reading->unfollowed != NULL ? r->reading->unfollowed : p.target.path;
	} else if (p.target.type->kind == C_CHAR) {
		*p.datum = *c_scalar_text(r->reading, m, address, c_scalar_length(m, address, UINT64_MAX), false);
	}
}

/* ---- all variables ------------------------------------------------------------------- */

/* It is read as the only member of a struct, so that one without a name adds its own members. */
static void
add_variable(struct reader *r, struct datum *all, struct c_member variable)
{
	const struct c_type around = {.kind = C_STRUCT, .members = &variable, .count = 1};
	const struct datum_path *top = arena_zero(r->arena, sizeof(*top));
	struct object o = {
	    variable.type, variable.offset / 8, .path = datum_path_to(r->arena, top, all, variable.name, 0)};
	size_t limit;

	if (variable.type->size == 0)
		return;
	limit = share_work(r, false);
	o.block = c_heap_variable(r->heap, o.address, o.type->size);
	if (o.address != 0)
		note_shown(r, NULL, o);
	add_members(r, all, (struct object){&around, 0, top, .block = o.block});
	r->reading->limit = limit;
}

/* Returns false if it has to be done again. */
static bool
read_all(struct state_reading *reading, const struct c_program_state *p)
{
	struct reader r = {
	    reading, &reading->arena, p->memory, p->heap, p->node, .reach = {reading, p->memory, .heap = p->heap}};
	struct datum *all = datum_new(r.arena, DATUM_RECORD);

	c_reach_close(&r.reach, p->node);
	if (p->state.type != NULL)
		add_variable(&r, all, (struct c_member){p->state.name, p->state.type, .offset = 8 * p->state.address});
	for (size_t i = 0; i < p->globals->count; i++)
		add_variable(&r, all, p->globals->members[i]);
	follow_all(&r);
	for (size_t i = 0; i < r.rest.count; i++)
		describe(&r, r.rest.items[i]);
	c_reach_finish(&r.reach);
	reading->is_too_large |= p->memory->is_exhausted;
	reading->has_record = p->heap->extent == HEAP_ALL || p->heap->has_ended;
	reading->digest += r.links;
	state_reading_finish(reading, all);
	number_map_free(&r.shown);
	free(r.first.items);
	free(r.later.items);
	free(r.rest.items);
	return !r.is_outdated;
}

struct state_reading *
c_reader_read(const struct c_program_state *p)
{
	c_heap_update(p->heap, p->memory);
	for (int i = 0; i < ATTEMPTS; i++) {
		struct state_reading *reading = state_reading_new();

		if (read_all(reading, p))
			return reading;
		state_reading_drop(reading);
	}
	return state_reading_new();
}
