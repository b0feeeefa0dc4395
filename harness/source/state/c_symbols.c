/* Each type is asked for once, with all that it leads to. */
#include "c_symbols.h"

#if TRACER
#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>

#include "common/toolkit/array.h"
#include "fnv.h"
#include "harness/value/digest.h"

#define DIMENSIONS_MAX 16

static const int c_languages[] = {0x01, 0x02, 0x0c, 0x1d, 0x2c}; /* DW_LANG_C89, _C, _C99, _C11 and _C17 */

static const char *const kinds[] = {[C_SIGNED] = "signed",
    [C_UNSIGNED] = "unsigned",
    [C_CHAR] = "char",
    [C_BOOL] = "bool",
    [C_REAL] = "real",
    [C_ENUM] = "enum",
    [C_POINTER] = "pointer",
    [C_ARRAY] = "array",
    [C_STRUCT] = "struct",
    [C_UNION] = "union",
    [C_FUNCTION] = "function"};

/* The types of the system that hold nothing of an algorithm, as patterns for their names. */
static const char *const machine_types[] = {
    "pthread_*", "mtx_t", "cnd_t", "sem_t", "_IO_FILE", "__dirstream", "__jmp_buf_tag", "ucontext_t", NULL};
/* The structs that the headers of eddy's runtime only declare. */
static const char *const runtime_types[] = {"node", "request", "task", NULL};

static uint64_t
number(const char *field)
{
	return strtoull(field, NULL, 10);
}

/* ---- types ------------------------------------------------------------------------ */

static bool
matches_any(const char *const *patterns, const char *name)
{
	while (*patterns != NULL && fnmatch(*patterns, name, 0) != 0)
		patterns++;
	return *patterns != NULL;
}

/* A type of the user's may have any name. So it also counts where a type is declared. */
static enum c_kind
kind_of(const struct image *image, const char *word, const char *name, const char *path)
{
	const bool is_declared = strcmp(word, "unknown") == 0;

	if (strcmp(name, "json_t") == 0 && fnmatch("*/jansson.h", path, 0) == 0)
		return C_JSON;
	if (matches_any(machine_types, name) &&
	    (is_declared || strstr(path, "/bits/") != NULL || image_begins(path, "/usr/")))
		return C_MACHINE;
	if (image->uses_runtime && (is_declared || strstr(path, "common/runtime/") != NULL) &&
	    matches_any(runtime_types, name))
		return C_MACHINE;
	for (enum c_kind kind = C_SIGNED; kind <= C_FUNCTION; kind++)
		if (strcmp(word, kinds[kind]) == 0)
			return kind;
	return C_UNKNOWN;
}

static const struct c_type *type_of(struct image *, uint64_t id);

static void
add_members(struct image *image, struct c_type *type, char *answer)
{
	const char *fields[IMAGE_FIELDS];
	size_t capacity = 0;

	while (image_next(&answer, fields)) {
		struct c_member member = {.name = fields[1], .offset = number(fields[0])};

		if (type->kind != C_ENUM)
			member = (struct c_member){fields[3], type_of(image, number(fields[0])), number(fields[1]),
			    (unsigned)number(fields[2])};
		ARRAY_GROW(type->members, type->count, capacity);
		type->members[type->count++] = member;
	}
}

/* An array with several lengths is one of arrays. */
static void
add_dimensions(struct image *image, struct c_type *type, char *answer)
{
	const char *fields[IMAGE_FIELDS];
	uint64_t count = image_next(&answer, fields) ? number(fields[0]) : 0;

	for (int i = 0; i < DIMENSIONS_MAX && count > 0 && image_next(&answer, fields); i++) {
		struct c_type *row = arena_alloc(&image->execution->arena, sizeof(*row));

		*row = *type;
		row->size /= count;
		count = number(fields[0]);
		type->target = row;
		type = row;
	}
}

static void
add_holders(struct image *image, struct c_type *type, uint64_t id)
{
	const char *fields[IMAGE_FIELDS];
	size_t capacity = 0;

	for (char *answer = image_ask(image, "holders %" PRIu64, id); image_next(&answer, fields);) {
		ARRAY_GROW(type->holders, type->holder_count, capacity);
		type->holders[type->holder_count++] = number(fields[0]);
	}
}

static const struct c_type *
type_of(struct image *image, uint64_t id)
{
	struct c_type *type =
	    execution_object(image->execution, digest_number(fnv_text((uintptr_t)image, "type"), id), sizeof(*type));
	const char *fields[IMAGE_FIELDS];
	char *answer;

	if (type->name != NULL)
		return type;
	type->name = "";
	answer = id != 0 ? image_ask(image, "type %" PRIu64, id) : NULL;
	if (answer == NULL || !image_next(&answer, fields))
		return type;
	*type = (struct c_type){
	    .kind = kind_of(image, fields[0], fields[3], fields[4]), .name = fields[3], .size = number(fields[1])};
	if (type->kind == C_STRUCT)
		add_holders(image, type, id);
	if (type->kind == C_POINTER || type->kind == C_ARRAY || type->kind == C_ENUM)
		type->target = type_of(image, number(fields[2]));
	if (type->kind == C_ARRAY)
		add_dimensions(image, type, answer);
	if (type->kind == C_STRUCT || type->kind == C_UNION || type->kind == C_ENUM)
		add_members(image, type, answer);
	if (strcmp(type->name, "json_set") == 0 && strstr(fields[4], "common/json_set.h") != NULL)
		type->count = 1; /* its index only repeats its items */
	return type;
}

/* ---- globals ---------------------------------------------------------------------- */

bool
c_symbols_is_c(const struct image *image)
{
	size_t in_c = 0;

	for (size_t i = 0; i < image->unit_count; i++)
		for (size_t k = 0; k < sizeof(c_languages) / sizeof(c_languages[0]); k++)
			in_c += image->units[i].language == c_languages[k];
	return in_c > 0 && in_c == image->unit_count;
}

bool
c_symbols_is_optimised(struct image *image)
{
	for (size_t i = 0; i < image->unit_count && !image->is_optimised; i++)
		if (*image_ask(image, "optimised %" PRIu64, image->units[i].number) != '\0')
			return true;
	return image->is_optimised;
}

/* Returns a variable's name. If another one has it already, it gets its function or its file, as in gdb. */
static const char *
unique_name(struct arena *arena, const struct c_type *globals, const char *name, const char *scope)
{
	for (size_t i = 0; i < globals->count; i++)
		if (strcmp(globals->members[i].name, name) == 0)
			return unique_name(arena, globals, arena_printf(arena, "%s::%s", scope, name), scope);
	return name;
}

/* A linked node has none: it would share them with the other nodes. */
struct c_type *
c_symbols_globals(struct image *image)
{
	struct arena *arena = &image->execution->arena;
	struct c_type *globals = arena_zero(arena, sizeof(*globals));
	const char *fields[IMAGE_FIELDS];
	size_t capacity = 0;

	globals->kind = C_STRUCT;
	for (size_t i = 0; i < image->unit_count && image->execution->linked == NULL; i++) {
		const char *file = strrchr(image->units[i].path, '/') + 1;

		for (char *answer = image_ask(image, "variables %" PRIu64, image->units[i].number);
		     image_next(&answer, fields);) {
			struct c_member member;

			if (number(fields[2]) != 0)
				continue;
			member = (struct c_member){
			    .name = unique_name(arena, globals, fields[3], *fields[4] != '\0' ? fields[4] : file),
			    .type = type_of(image, number(fields[0])),
			    .offset = 8 * number(fields[1])};
			ARRAY_GROW(globals->members, globals->count, capacity);
			globals->members[globals->count++] = member;
		}
	}
	return globals;
}

/* ---- the state -------------------------------------------------------------------- */

static bool
defines(struct image *image, const struct image_unit *unit, uint64_t address)
{
	const char *fields[IMAGE_FIELDS];

	for (char *answer = image_ask(image, "variables %" PRIu64, unit->number); image_next(&answer, fields);)
		if (number(fields[1]) == address)
			return true;
	return false;
}

static bool
is_in_name(char c)
{
	return isalnum((unsigned char)c) || c == '_';
}

/* Returns whether a line has a type's name, and then ")" for its size or "*" for a pointer to it. */
static bool
names_state(const char *line, const char *type)
{
	const char next = strstr(line, "state_size") != NULL ? ')' : strstr(line, "node_state(") != NULL ? '*' : '\0';

	for (const char *at = line; next != '\0' && (at = strstr(at, type)) != NULL; at++)
		if ((at == line || !is_in_name(at[-1])) && *code_unindented(at + strlen(type)) == next)
			return true;
	return false;
}

/* Returns whether a line gives a variable the result of node_state(), perhaps with a cast. */
static bool
gets_state(const char *line, const char *variable)
{
	for (const char *at = line; (at = strstr(at, variable)) != NULL; at++) {
		const char *value = code_unindented(at + strlen(variable));

		if ((at > line && is_in_name(at[-1])) || *value != '=')
			continue;
		if (*(value = code_unindented(value + 1)) == '(' && strchr(value, ')') != NULL)
			value = code_unindented(strchr(value, ')') + 1);
		if (image_begins(value, "node_state("))
			return true;
	}
	return false;
}

/* Looks for `struct kafka *k = node_state(n)`. With `is_array` the state may hold several such items. With the size 0
 * any struct will do. */
static struct c_variable
find_pointer(struct image *image, const struct image_unit *unit, uint64_t size, bool is_array)
{
	const char *fields[IMAGE_FIELDS];

	for (char *answer = image_ask(image, "pointers %" PRIu64, unit->number); image_next(&answer, fields);) {
		const struct code_file *file = execution_file(image->execution, fields[3]);
		const uint64_t line = number(fields[1]);
		const struct c_type *type;
		struct c_type *array;

		if (line == 0 || line > (uint64_t)file->count || !gets_state(file->lines[line], fields[2]))
			continue;
		type = type_of(image, number(fields[0]));
		if (size != 0 ? type->size == size : type->kind == C_STRUCT)
			return (struct c_variable){.name = type->kind == C_STRUCT ? "" : fields[2], .type = type};
		if (!is_array || type->size == 0 || size % type->size != 0)
			continue;
		array = arena_alloc(&image->execution->arena, sizeof(*array));
		*array = (struct c_type){.kind = C_ARRAY, .name = "", .size = size, .target = type};
		return (struct c_variable){.name = fields[2], .type = array};
	}
	return (struct c_variable){0};
}

/* Looks in a file for `.state_size = sizeof(struct kafka)`, or for a cast of node_state(), with a type of this unit. */
static struct c_variable
find_named_type(struct image *image, const struct code_file *file, const struct image_unit *unit, uint64_t size)
{
	const char *fields[IMAGE_FIELDS];

	for (char *answer = image_ask(image, "types %" PRIu64, unit->number); image_next(&answer, fields);) {
		for (int i = 1; number(fields[1]) == size && i <= file->count; i++) {
			const struct c_type *type;

			if (!names_state(file->lines[i], fields[2]))
				continue;
			type = type_of(image, number(fields[0]));
			return (struct c_variable){.name = type->kind == C_STRUCT ? "" : "state", .type = type};
		}
	}
	return (struct c_variable){0};
}

static bool
sets_state_size(const struct code_file *file)
{
	for (int i = 1; i <= file->count; i++)
		if (strstr(file->lines[i], ".state_size") != NULL)
			return true;
	return false;
}

/* Returns the unit's source if it sets .state_size, or else an included file with code that does; or NULL. */
static const struct code_file *
file_with_state_size(struct image *image, const struct image_unit *unit)
{
	const struct code_file *file = execution_file(image->execution, unit->path);
	const char *fields[IMAGE_FIELDS];

	if (sets_state_size(file))
		return file;
	for (char *answer = image_ask(image, "lines %" PRIu64, unit->number); image_next(&answer, fields);)
		if (strcmp(fields[0], "0") == 0 && image_owns_file(image, fields[1]) &&
		    sets_state_size(file = execution_file(image->execution, fields[1])))
			return file;
	return NULL;
}

/* Returns the index of the program's unit, or the count of units. A checked build runs a copy of the struct program. */
static size_t
find_program(struct image *image, uint64_t program)
{
	for (size_t i = 0; i < image->unit_count; i++)
		if (defines(image, &image->units[i], program))
			return i;
	for (size_t i = 0; i < image->unit_count && image->execution->linked == NULL; i++)
		if (file_with_state_size(image, &image->units[i]) != NULL)
			return i;
	return image->unit_count;
}

/* Only the program's own file counts, since the algorithms of other nodes may be linked in, too. */
struct c_variable
c_symbols_state(struct image *image, uint64_t program, uint64_t size)
{
	struct c_type *bytes = arena_alloc(&image->execution->arena, sizeof(*bytes));
	const struct c_variable unknown = {.name = "node_state()", .type = bytes};
	const size_t own = find_program(image, program);
	const struct code_file *file = NULL;
	struct c_variable state;

	*bytes = (struct c_type){.kind = C_UNKNOWN, .name = "", .size = size};
	if (own == image->unit_count)
		return unknown;
	state = find_pointer(image, &image->units[own], size, false);
	if (state.type == NULL && (file = file_with_state_size(image, &image->units[own])) == NULL)
		file = execution_file(image->execution, image->units[own].path);
	for (size_t i = 0; i < image->unit_count && state.type == NULL; i++)
		state = find_named_type(image, file, &image->units[(own + i) % image->unit_count], size);
	if (state.type == NULL)
		state = find_pointer(image, &image->units[own], size, true);
	return state.type != NULL ? state : unknown;
}

/* Returns NULL if a type has no such member. */
static const struct c_member *
state_member(const struct c_type *type)
{
	for (size_t i = 0; type->kind == C_STRUCT && i < type->count; i++)
		if (strcmp(type->members[i].name, "state") == 0 && type->members[i].type->kind == C_POINTER &&
		    type->members[i].type->target->kind == C_UNKNOWN)
			return &type->members[i];
	return NULL;
}

uint64_t
c_symbols_own_runtime(struct image *image, struct c_type *globals, struct c_variable *state)
{
	struct c_member *runtime = globals->members;
	uint64_t address;
	size_t index = 0;

	while (index < globals->count && state_member(runtime[index].type) == NULL)
		index++;
	for (size_t i = 0; index < globals->count && i < image->unit_count && state->type == NULL; i++)
		*state = find_pointer(image, &image->units[i], 0, false);
	if (state->type == NULL)
		return 0;
	runtime += index;
	address = (runtime->offset + state_member(runtime->type)->offset) / 8;
	memmove(runtime, runtime + 1, (--globals->count - index) * sizeof(*runtime));
	return address;
}
#endif
