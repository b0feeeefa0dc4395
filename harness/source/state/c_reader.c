/* Goes through the types depth first, with a limit on the depth and on the work. */
#include "c_reader.h"

#include <sys/param.h>

#include <stdlib.h>

#include "c_json.h"
#include "c_links.h"
#include "c_reach.h"
#include "c_runtime.h"
#include "c_scalar.h"
#include "datum_words.h"
#include "harness/value/digest.h"

#define SLOTS_MET 200 /* so many empty structs of an array can be named by a pointer */

/* Where a struct is shown. */
struct met {
	const struct datum_path *path;
	const struct datum *record; /* NULL: it has not been read */
};

struct reader {
	struct state_reading *reading;
	struct arena *arena;
	struct c_memory *memory;
	struct c_reach reach;
	uint64_t node;
	struct number_map met;    /* the structs that were, by their addresses and sizes */
	struct number_map starts; /* their addresses */
	bool follows;             /* pointers. In a union it does not, since the member that is in use is unknown */
};

/* A struct in memory. The globals are one at the address 0. */
struct scope {
	const struct c_type *type;
	uint64_t address;
	const struct c_type *linked; /* pointers to this struct only hold a list together; NULL: none do */
};

static const struct datum *read_value(
    struct reader *, const struct c_type *, uint64_t address, const struct datum_path *);
static void add_members(struct reader *, struct datum *, struct scope, const struct datum_path *);

static void
free_reader(struct reader *r)
{
	c_reach_free(&r->reach);
	number_map_free(&r->met);
	number_map_free(&r->starts);
}

static bool
is_full(struct reader *r)
{
	r->reading->is_too_large |= r->reading->work >= r->reading->limit;
	return r->reading->work >= r->reading->limit;
}

static uint64_t
key_of(const struct c_type *type, uint64_t address)
{
	return digest_number(digest_number(1, address), type->size);
}

/* Returns NULL for a struct that has not been met, and for any other type. */
static struct met *
find_met(struct reader *r, const struct c_type *type, uint64_t address)
{
	if (type->kind != C_STRUCT || !number_map_has(&r->met, key_of(type, address)))
		return NULL;
	return (struct met *)(intptr_t)*number_map_add(&r->met, key_of(type, address), 0);
}

static void
meet(struct reader *r, const struct c_type *type, uint64_t address, const struct datum_path *path)
{
	struct met *met;

	if (type->kind != C_STRUCT || find_met(r, type, address) != NULL)
		return;
	met = arena_alloc(r->arena, sizeof(*met));
	*met = (struct met){.path = path};
	number_map_add(&r->met, key_of(type, address), (int64_t)(intptr_t)met);
	number_map_add(&r->starts, address, 0);
}

/* Notes that all of a variable or a block is shown. */
static void
account_for_all(struct reader *r, uint64_t address, uint64_t size)
{
	c_reach_name(&r->reach, address, size);
	c_reach_close(&r->reach, address, size);
}

/* ---- arrays ------------------------------------------------------------------------- */

static bool
read_zeros(const void *arg, uint64_t address, void *page)
{
	(void)arg;
	memset(page, 0, C_MEMORY_PAGE);
	return address < C_MEMORY_BYTES_MAX;
}

/* Returns what a value of this type is if all its bytes are 0. */
static const struct datum *
zero_of(const struct reader *r, const struct c_type *type, const struct datum_path *path)
{
	struct c_memory zeros = {.read_page = read_zeros};
	struct reader own = {.reading = r->reading, .arena = r->arena, .memory = &zeros, .follows = r->follows};
	const struct datum *d = read_value(&own, type, 0, path);

	free_reader(&own);
	c_memory_free(&zeros);
	return d;
}

/* A large table is mostly empty, so its empty slots share one datum and cost next to nothing. */
static struct datum *
read_slots(struct reader *r, const struct c_type *item, uint64_t address, uint64_t size, const struct datum_path *path)
{
	const uint64_t taken = MIN(size, C_MEMORY_BYTES_MAX) / item->size * item->size;
	const uint64_t end = roundup(c_memory_without(r->memory, 0, address, taken), item->size);
	const uint64_t set = roundup(c_memory_without(r->memory, C_MEMORY_UNSET, address, end), item->size);
	const bool ends_unset = end == taken && c_memory_is_unset(r->memory, address + set, end - set);
	const uint64_t count = (ends_unset ? set : end) / item->size;
	const uint64_t met = MIN(MIN(MAX(count, SLOTS_MET), DATUM_ITEMS_MAX), taken / item->size);
	struct datum *d = datum_new(r->arena, DATUM_SLOTS);
	const struct datum_path *first = datum_path_to(r->arena, path, d, NULL, 0);

	r->reading->work += taken / C_BYTES_PER_ITEM;
	for (size_t i = 0; item->kind == C_STRUCT && i < met; i++)
		meet(r, item, address + i * item->size, datum_path_to(r->arena, path, d, NULL, i));
	d->zero = zero_of(r, item, first);
	d->rest = ends_unset ? read_value(r, item, address + set, first) : d->zero;
	d->digest += ends_unset;
	while (d->count < count && !is_full(r)) {
		const uint64_t at = address + d->count * item->size;

		r->reading->work += d->count % 16 == 0;
		datum_add(r->arena, d, NULL,
		    c_memory_without(r->memory, 0, at, item->size) == 0
			? d->zero
			: read_value(r, item, at, datum_path_to(r->arena, path, d, NULL, d->count)));
	}
	d->known = d->count < count ? d->count : taken / item->size;
	if (d->known < size / item->size)
		datum_cut(d);
	r->reading->is_too_large |= d->is_cut;
	return d;
}

static struct datum *
read_array(struct reader *r, const struct c_type *item, struct c_block block, const struct datum_path *path)
{
	struct datum *d;

	if (item->size == 0)
		return datum_opaque(r->arena, "<array>");
	if (item->kind == C_CHAR)
		return c_scalar_chars(r->reading, r->memory, block.start, block.size, block.kind == BLOCK_ROUNDED);
	d = read_slots(r, item, block.start, block.size, path);
	d->is_rounded = block.kind == BLOCK_ROUNDED;
	return d;
}

/* ---- what a pointer leads to --------------------------------------------------------- */

/* Returns a leaf that changes with the address, but does not show it. */
static struct datum *
address_leaf(struct reader *r, const char *text, uint64_t address)
{
	struct datum *d = datum_leaf(r->arena, "%s", text);

	d->digest = digest_number(DATUM_LEAF, address);
	d->address = address;
	return d;
}

/* The same for a pointer to memory that is only compared as bytes. */
static struct datum *
loose_leaf(struct reader *r, uint64_t address, const struct datum_path *path)
{
	c_reach_follow(&r->reach, address, path);
	return address_leaf(r, "<pointer>", address);
}

static struct datum *
reference_to(struct reader *r, const struct met *met, uint64_t address)
{
	const char *name = datum_name(r->arena, met->path);
	struct datum *d = address_leaf(r, arena_printf(r->arena, "&%s", *name != '\0' ? name : "state"), address);

	d->is_reference = true;
	d->target = &met->record;
	return d;
}

/* Returns a leaf if the program cannot use what is at an address, and otherwise NULL. */
static struct datum *
find_obstacle(struct reader *r, uint64_t address, const struct datum_path *path)
{
	const struct c_block block = c_memory_block(r->memory, address);

	if (block.kind == BLOCK_FREED)
		return datum_leaf(r->arena, "<freed>");
	if (!c_memory_read(r->memory, address, &(char){0}, 1))
		return c_scalar_unreadable(r->reading, r->memory);
	return block.kind == BLOCK_OUTSIDE ? loose_leaf(r, address, path) : NULL;
}

/* Returns whether the last member of a struct is an array that may fill the rest of its block. */
static bool
ends_open(const struct c_type *type)
{
	const struct c_type *last = type->count > 0 ? type->members[type->count - 1].type : type;

	return last->kind == C_ARRAY && last->size <= last->target->size;
}

/* Returns whether a block may be a larger struct that begins with this one. */
static bool
may_be_holder(const struct c_type *type, struct c_block block)
{
	const uint64_t slack = block.kind == BLOCK_ROUNDED ? C_MEMORY_SLACK : 1;

	for (size_t i = 0; i < type->holder_count; i++)
		if (type->holders[i] > type->size && block.size - type->holders[i] < slack)
			return true;
	return false;
}

/* Returns whether a block that begins with a value of this type can only be an array of them. */
static bool
is_array(struct reader *r, const struct c_type *type, struct c_block block)
{
	if (type->kind != C_STRUCT)
		return block.size >= type->size && !number_map_has(&r->starts, block.start);
	if (block.size < 2 * type->size || ends_open(type) || may_be_holder(type, block))
		return false;
	if (block.kind == BLOCK_ROUNDED)
		return block.size - type->size >= C_MEMORY_SLACK || !c_links_has_own(type);
	return block.size % type->size == 0;
}

/* Notes that one value is shown. Its block may have more than glibc's slack behind it, or something before it. */
static void
account_for(struct reader *r, const struct c_type *type, uint64_t address, const struct datum_path *path)
{
	const struct c_block block = c_memory_block(r->memory, address);

	if (block.kind == BLOCK_ROUNDED
		? block.size - type->size < MIN(type->size, C_MEMORY_SLACK) && !may_be_holder(type, block)
		: block.size == type->size) {
		account_for_all(r, address, block.size);
	} else {
		c_reach_name(&r->reach, address, type->size);
		c_reach_follow(&r->reach, address, path);
	}
}

static struct datum *
read_linked(struct reader *r, const struct c_walk *walk, const struct datum_path *path)
{
	struct datum *list = datum_new(r->arena, DATUM_LINKED);

	for (size_t i = 0; i < walk->count; i++)
		meet(r, walk->type, walk->items[i], datum_path_to(r->arena, path, list, NULL, i));
	r->reading->work += walk->count;
	while (list->count < walk->count && !is_full(r)) {
		const struct datum_path *own = datum_path_to(r->arena, path, list, NULL, list->count);
		const struct scope at = {walk->type, walk->items[list->count], walk->has_own_links ? walk->type : NULL};
		struct datum *item = find_obstacle(r, at.address, own);
		struct met *met = find_met(r, at.type, at.address);

		if (item == NULL && met->path->in != list) {
			item = reference_to(r, met, at.address);
		} else if (item == NULL) {
			met->record = item = datum_new(r->arena, DATUM_RECORD);
			account_for(r, at.type, at.address, path);
			add_members(r, item, at, own);
		}
		item->address = at.address;
		datum_add(r->arena, list, NULL, item);
	}
	if (list->count < walk->count || walk->is_cut)
		datum_cut(list);
	list->is_graph = walk->is_graph;
	return list;
}

typedef bool walk_fn(struct c_walk *, struct c_memory *, const struct c_type *, uint64_t address);

/* Returns NULL if the function finds no linked structs there. */
static struct datum *
read_if_linked(struct reader *r, walk_fn *walk_at, struct scope at, const struct datum_path *path)
{
	struct c_walk walk = {.limit = (r->reading->limit - MIN(r->reading->work, r->reading->limit)) / 2};
	struct datum *d = NULL;

	if (r->follows && path->depth <= DATUM_DEPTH_MAX && walk_at(&walk, r->memory, at.type, at.address))
		d = read_linked(r, &walk, path);
	free(walk.items);
	return d;
}

/* The head of a container stands for its items. */
static struct datum *
read_struct(struct reader *r, struct scope at, const struct datum_path *path)
{
	struct datum *d = read_if_linked(r, c_links_walk_head, at, path);
	struct met *met = find_met(r, at.type, at.address);

	if (d != NULL)
		return d;
	d = datum_new(r->arena, DATUM_RECORD);
	if (met != NULL && met->record == NULL)
		met->record = d;
	d->is_behind_pointer = path->before != NULL && path->in->is_single;
	add_members(r, d, at, path);
	return d;
}

/* Reads the one value that a pointer is known to lead to. */
static struct datum *
read_single(struct reader *r, const struct c_type *type, uint64_t address, const struct datum_path *path)
{
	struct datum *d = datum_new(r->arena, DATUM_SLOTS);

	d->is_single = type->kind == C_STRUCT || type->kind == C_UNION;
	d->is_rounded = !d->is_single; /* so it is written with its index */
	d->known = 1;
	account_for(r, type, address, path);
	meet(r, type, address, path);
	datum_add(r->arena, d, NULL, read_value(r, type, address, datum_path_to(r->arena, path, d, NULL, 0)));
	return d;
}

static struct datum *
read_string(struct reader *r, uint64_t address, const struct datum_path *path)
{
	const uint64_t length = c_scalar_length(r->memory, address);

	c_reach_name(&r->reach, address, length + 1);
	c_reach_follow(&r->reach, address, path);
	return c_scalar_text(r->reading, r->memory, address, length);
}

static struct datum *
read_target(struct reader *r, const struct c_type *type, uint64_t address, const struct datum_path *path)
{
	const struct c_block block = c_memory_block(r->memory, address);
	struct datum *d = find_obstacle(r, address, path);

	if (d != NULL)
		return d;
	if (find_met(r, type, address) != NULL)
		return reference_to(r, find_met(r, type, address), address);
	if (c_links_is_bare(type))
		return loose_leaf(r, address, path);
	if (is_array(r, type, block)) {
		account_for_all(r, address, block.size);
		return read_array(r, type, block, path);
	}
	if (type->kind == C_CHAR)
		return read_string(r, address, path);
	if (type->kind == C_STRUCT)
		d = read_if_linked(r, c_links_walk_from, (struct scope){type, address, NULL}, path);
	return d != NULL ? d : read_single(r, type, address, path);
}

static const struct datum *
read_pointer(struct reader *r, const struct c_type *type, uint64_t address, const struct datum_path *path)
{
	struct datum *d;

	if (address == 0)
		return datum_leaf(r->arena, "NULL");
	if (type->kind == C_FUNCTION)
		return address_leaf(r, "<function>", address);
	if (type->kind == C_MACHINE || address == r->node)
		return address_leaf(
		    r, arena_printf(r->arena, "<%s>", *type->name != '\0' ? type->name : "node"), address);
	if (r->follows && type->kind == C_JSON)
		return c_json_read(r->reading, r->memory, address, path->depth);
	if (!r->follows || type->kind == C_UNKNOWN || type->size == 0)
		return loose_leaf(r, address, path);
	d = read_target(r, type, address, path);
	d->address = address;
	return d;
}

/* ---- structs ------------------------------------------------------------------------ */

/* Reads an array without a length, at the end of a struct. */
static const struct datum *
read_open_end(struct reader *r, struct scope scope, const struct c_member *m, const struct datum_path *path)
{
	const uint64_t offset = m->offset / 8;
	struct c_block rest = c_memory_block(r->memory, scope.address);

	if (rest.size < MAX(offset, 1))
		return m->type->target->kind == C_CHAR ? read_string(r, scope.address + offset, path)
						       : datum_opaque(r->arena, "<array>");
	rest.start += offset;
	rest.size -= offset;
	c_reach_name(&r->reach, rest.start, rest.size);
	return read_array(r, m->type->target, rest, path);
}

static const struct datum *
read_member(struct reader *r, struct scope scope, const struct c_member *m, const struct datum_path *path)
{
	const uint64_t address = scope.address + m->offset / 8;

	if (m->width > 0) {
		r->reading->work++;
		return c_scalar_integer(r->reading, r->memory, m->type, scope.address, m->offset, m->width);
	}
	if (m->type->kind == C_ARRAY && m->type->size == 0)
		return read_open_end(r, scope, m, path);
	if (m->type->kind == C_STRUCT && scope.linked != NULL)
		return read_struct(r, (struct scope){m->type, address, scope.linked}, path);
	return read_value(r, m->type, address, path);
}

/* Returns whether a member is left out. The items that an entry links may be shown nowhere, so their bytes count. */
static bool
is_left_out(struct reader *r, struct scope scope, const struct c_member *m, const struct datum_path *path)
{
	const uint64_t address = scope.address + m->offset / 8;

	if (m->type->kind == C_MACHINE && scope.type->kind == C_STRUCT)
		c_memory_ignore(r->memory, address, m->type->size);
	if (!c_links_is_entry(m->type))
		return m->type->kind == C_MACHINE || (scope.linked != NULL && c_links_points_to(m->type, scope.linked));
	for (size_t i = 0; i < m->type->count; i++)
		if (c_links_leads_to_item(m->type, i))
			c_reach_follow(
			    &r->reach, c_memory_word(r->memory, address + m->type->members[i].offset / 8), path);
	return true;
}

/* Returns whether all members of a union are pointers to one type, so that it does not matter which is in use. */
static bool
has_one_type(const struct c_type *type)
{
	for (size_t i = 0; i < type->count; i++)
		if (type->members[i].type->kind != C_POINTER ||
		    type->members[i].type->target != type->members[0].type->target)
			return false;
	return true;
}

/* The members of an anonymous part count as its own. */
static void
add_members(struct reader *r, struct datum *d, struct scope scope, const struct datum_path *path)
{
	const bool follows = r->follows;
	const size_t limit = r->reading->limit;

	r->follows &= scope.type->kind != C_UNION || has_one_type(scope.type);
	for (size_t i = 0; i < scope.type->count; i++) {
		const struct c_member *m = &scope.type->members[i];
		const struct datum_path *own = *m->name != '\0' ? datum_path_to(r->arena, path, d, m->name, 0) : path;
		const struct datum *value;

		if (is_left_out(r, scope, m, own))
			continue;
		if (i + 1 < scope.type->count) /* a large member must leave something for the later ones */
			r->reading->limit = limit - (limit - MIN(r->reading->work, limit)) / 4;
		value = read_member(r, scope, m, own);
		r->reading->limit = limit;
		if (*m->name == '\0' && value->kind == DATUM_RECORD) {
			for (size_t k = 0; k < value->count; k++)
				datum_add(r->arena, d, value->items[k].key, value->items[k].value);
		} else if (value->kind != DATUM_RECORD || value->count > 0 || value->is_partial) {
			datum_add(r->arena, d, m->name, value);
		}
	}
	r->follows = follows;
}

/* Returns the datum. */
static const struct datum *
note_if_unset(struct reader *r, struct datum *d, uint64_t address, uint64_t size)
{
	d->may_be_unset = c_memory_looks_unset(r->memory, address, size);
	return d;
}

static const struct datum *
read_unset(struct reader *r, const struct c_type *type, uint64_t address)
{
	struct datum *d = type->kind == C_SIGNED || type->kind == C_UNSIGNED || type->kind == C_CHAR
			      ? c_scalar_integer(r->reading, r->memory, type, address, 0, 0)
			      : datum_leaf(r->arena, "0x%x%x...", C_MEMORY_UNSET, C_MEMORY_UNSET);

	d->is_unset = true;
	return d;
}

static const struct datum *
read_value(struct reader *r, const struct c_type *type, uint64_t address, const struct datum_path *path)
{
	const bool is_chars = type->kind == C_ARRAY && type->target->kind == C_CHAR;
	uint64_t word = 0;

	r->reading->work++;
	r->reading->is_too_large |= path->depth > DATUM_DEPTH_MAX;
	if (is_full(r) || path->depth > DATUM_DEPTH_MAX)
		return &datum_unread;
	if (!c_memory_read(r->memory, address, &word, MIN(type->size, sizeof(word))))
		return c_scalar_unreadable(r->reading, r->memory);
	if (!is_chars && c_memory_is_unset(r->memory, address, type->size))
		return read_unset(r, type, address);
	switch (type->kind) {
	case C_SIGNED:
	case C_UNSIGNED:
	case C_CHAR:
	case C_BOOL:
	case C_ENUM:
		return note_if_unset(
		    r, c_scalar_integer(r->reading, r->memory, type, address, 0, 0), address, type->size);
	case C_REAL:
		return c_scalar_real(r->reading, r->memory, type, address);
	case C_POINTER:
		return read_pointer(r, type->target, word, path);
	case C_ARRAY:
		return read_array(r, type->target, (struct c_block){BLOCK_EXACT, address, type->size}, path);
	case C_STRUCT:
	case C_UNION:
		meet(r, type, address, path);
		return note_if_unset(r, read_struct(r, (struct scope){type, address, NULL}, path), address, type->size);
	case C_MACHINE:
		c_memory_ignore(r->memory, address, type->size);
		return datum_leaf(r->arena, "<%s>", type->name);
	default:
		return c_scalar_bytes(r->reading, r->memory, "<value>", address, type->size);
	}
}

/* ---- all variables ------------------------------------------------------------------- */

static void
add_state(struct reader *r, struct datum *variables, const struct c_variable *state, const struct datum_path *top)
{
	struct c_member member = {.name = state->name, .type = state->type};
	const struct c_type around = {.kind = C_STRUCT, .members = &member, .count = 1};

	if (state->type->kind == C_UNKNOWN) {
		c_reach_follow_to(&r->reach, state->address, state->type->size,
		    datum_path_to(r->arena, top, variables, state->name, 0));
		return;
	}
	account_for_all(r, state->address, state->type->size);
	add_members(r, variables, (struct scope){&around, state->address, NULL}, top);
}

struct state_reading *
c_reader_read(struct c_memory *memory, const struct c_variable *state, const struct c_type *globals, uint64_t node)
{
	struct state_reading *reading = state_reading_new();
	struct reader r = {.reading = reading,
	    .arena = &reading->arena,
	    .memory = memory,
	    .reach = {.reading = reading, .memory = memory},
	    .node = node,
	    .follows = true};
	struct datum *variables = datum_new(r.arena, DATUM_RECORD);
	const struct datum_path *top = arena_zero(r.arena, sizeof(*top));

	if (node != 0)
		c_reach_close(&r.reach, node, c_runtime_size);
	for (size_t i = 0; i < globals->count; i++)
		account_for_all(&r, globals->members[i].offset / 8, globals->members[i].type->size);
	if (state != NULL)
		add_state(&r, variables, state, top);
	add_members(&r, variables, (struct scope){globals, 0, NULL}, top);
	c_reach_finish(&r.reach);
	reading->variables = variables;
	reading->digest = digest_number(reading->digest, variables->digest);
	free_reader(&r);
	return reading;
}
