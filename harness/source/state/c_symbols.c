/* Each type is asked for once, with all that it leads to. */
#include "c_symbols.h"

#if TRACER
#include <sys/param.h>

#include <ctype.h>
#include <fnmatch.h>
#include <glob.h>
#include <inttypes.h>
#include <stdlib.h>

#include "array.h"
#include "fnv.h"
#include "harness/os/file_read.h"
#include "harness/os/home.h"
#include "harness/value/digest.h"

#define DIMENSIONS_MAX 16

static const int c_languages[] = {0x01, 0x02, 0x0c, 0x1d, 0x2c, 0x3e}; /* DW_LANG_C89, _C, and _C99 to _C23 */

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
/* The files whose structs are the private state of a library, unless they are a part of the program under test. */
static const char *const library_files[] = {"*nodes/*/*/*", "*common/channel.h", "*common/replication.h", NULL};

static uint64_t
number(const char *field)
{
	return strtoull(field, NULL, 10);
}

/* ---- what only the source tells ----------------------------------------------------- */

/* Returns all of the user's files that have code, as one text. */
static const char *
source_of(struct image *image)
{
	struct buffer *code = execution_object(image->execution, fnv_text((uintptr_t)image, "source"), sizeof(*code));
	struct number_map files = {0};
	const char *fields[IMAGE_FIELDS];

	for (size_t i = 0, count = code->length == 0 ? image->unit_count : 0; i < count; i++)
		for (char *answer = image_ask(image, "lines %" PRIu64, image->units[i].number);
		     image_next(&answer, fields);)
			if (strcmp(fields[0], "0") == 0 && image_owns_file(image, fields[1]) &&
			    (*number_map_add(&files, fnv_text(FNV_BASIS, fields[1]), 0))++ == 0)
				file_read(code, fields[1], EXECUTION_FILE_BYTES);
	number_map_free(&files);
	return buffer_string(code);
}

/* Adding a variable to a pointer counts as a subscript, too. */
static int
subscripts_of(struct image *image, const char *name)
{
	int most = 0;

	for (const char *at = source_of(image); (at = code_find_name(at, name)) != NULL;) {
		const char *code = at;
		int count = 0;

		for (int depth = 0; *code == '[' || (depth > 0 && *code != '\0'); code++) {
			count += depth == 0;
			depth += (*code == '[') - (*code == ']');
		}
		if (*(code = code_unindented(code)) == '+')
			count +=
			    isalpha((unsigned char)*code_unindented(code + 1)) || *code_unindented(code + 1) == '(';
		most = MAX(most, count);
	}
	return most;
}

/* ---- types ------------------------------------------------------------------------ */

static bool
matches_any(const char *const *patterns, const char *name)
{
	while (*patterns != NULL && fnmatch(*patterns, name, 0) != 0)
		patterns++;
	return *patterns != NULL;
}

/* An installed library may lack debugging information. Then a struct is only declared, by the header of its name. */
static bool
is_library_state(const struct image *image, const char *word, const char *name, const char *path)
{
	glob_t found;
	bool is_found;

	if (image->is_built_in || !image->uses_runtime)
		return false;
	if (strcmp(word, "unknown") != 0)
		return strcmp(word, "struct") == 0 && matches_any(library_files, path) && !image_owns_file(image, path);
	is_found = glob(arena_printf(&image->execution->arena, "%s/nodes/*/*/%s.h", home_path(HOME_HEADERS), name), 0,
		       NULL, &found) == 0;
	globfree(&found);
	return is_found;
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
	if (strcmp(name, "max_align_t") == 0) /* it only reserves room for a value of any type */
		return C_UNKNOWN;
	for (enum c_kind kind = C_SIGNED; kind <= C_FUNCTION; kind++)
		if (strcmp(word, kinds[kind]) == 0)
			return kind;
	return C_UNKNOWN;
}

static const struct c_type *type_of(struct image *, uint64_t id);

/* An anonymous union is called by its members, as "(number|text)". */
static const char *
union_name(struct arena *arena, const struct c_type *type)
{
	const char *names = "";

	for (size_t i = 0; i < type->count; i++)
		names = arena_printf(arena, "%s%s%s", names, i > 0 ? "|" : "", type->members[i].name);
	return arena_printf(arena, "(%s)", names);
}

static void
add_members(struct image *image, struct c_type *type, char *answer)
{
	const char *fields[IMAGE_FIELDS];
	size_t capacity = 0;

	while (image_next(&answer, fields)) {
		struct c_member member = {.name = fields[1], .offset = number(fields[0])};

		if (type->kind != C_ENUM)
			member = (struct c_member){fields[3], type_of(image, number(fields[0])), number(fields[1]),
			    (unsigned)number(fields[2]), 0};
		if (member.type != NULL && (member.type->kind == C_POINTER || member.type->kind == C_ARRAY))
			member.subscripts = subscripts_of(image, member.name);
		if (*member.name == '\0' && type->kind == C_STRUCT && member.type != NULL &&
		    member.type->kind == C_UNION)
			member.name = union_name(&image->execution->arena, member.type);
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
	if ((type->is_library = is_library_state(image, fields[0], fields[3], fields[4])))
		type->kind = C_MACHINE;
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
			    .offset = 8 * number(fields[1]),
			    .subscripts = subscripts_of(image, fields[3])};
			ARRAY_GROW(globals->members, globals->count, capacity);
			globals->members[globals->count++] = member;
		}
	}
	return globals;
}

/* ---- the state -------------------------------------------------------------------- */

/* Returns whether a line gives a variable the result of node_state(), perhaps with a cast. */
static bool
gets_state(const char *line, const char *variable)
{
	for (const char *value = line; (value = code_find_name(value, variable)) != NULL;) {
		if (*value != '=')
			continue;
		if (*(value = code_unindented(value + 1)) == '(' && strchr(value, ')') != NULL)
			value = code_unindented(strchr(value, ')') + 1);
		if (image_begins(value, "node_state("))
			return true;
	}
	return false;
}

/*
 * Looks for `struct kafka *k = node_state(n)`. With `is_array` the state may hold several such items. With the size 0
 * any struct will do.
 */
static struct c_variable
find_pointer(struct image *image, const struct image_unit *unit, uint64_t size, bool is_array)
{
	const char *fields[IMAGE_FIELDS];

	for (char *answer = image_ask(image, "pointers %" PRIu64, unit->number); image_next(&answer, fields);) {
		const struct code_file *file = execution_file(image->execution, fields[3]);
		const uint64_t line = number(fields[1]);
		const struct c_type *type;

		if (line == 0 || line > (uint64_t)file->count || !gets_state(file->lines[line], fields[2]))
			continue;
		type = type_of(image, number(fields[0]));
		if (size != 0 ? type->size == size : type->kind == C_STRUCT)
			return (struct c_variable){.name = type->kind == C_STRUCT ? "" : fields[2], .type = type};
		if (is_array && type->size > 0 && size % type->size == 0)
			return (struct c_variable){
			    .name = fields[2], .type = c_type_array(&image->execution->arena, type, size / type->size)};
	}
	return (struct c_variable){0};
}

/* Returns whether a source has `.state_size = sizeof(struct kafka)` with this name, which may be a typedef's. */
static bool
sets_state_size(struct image *image, const char *source, const char *type)
{
	for (const char *at = source; (at = code_find_name(at, "state_size")) != NULL;) {
		const char *end = code_find_name(arena_copy(&image->execution->arena, at, strcspn(at, ",;}")), type);

		if (end != NULL && *end == ')')
			return true;
	}
	return false;
}

static struct c_variable
find_named_type(struct image *image, const struct image_unit *unit, const char *source, uint64_t size)
{
	const char *fields[IMAGE_FIELDS];

	for (char *answer = image_ask(image, "types %" PRIu64, unit->number); image_next(&answer, fields);) {
		if (number(fields[1]) == size && sets_state_size(image, source, fields[2])) {
			const struct c_type *type = type_of(image, number(fields[0]));

			return (struct c_variable){.name = type->kind == C_STRUCT ? "" : "state", .type = type};
		}
	}
	return (struct c_variable){0};
}

/* Returns the unit that defines the variable at an address, or NULL. */
static const struct image_unit *
unit_with(struct image *image, uint64_t address)
{
	const char *fields[IMAGE_FIELDS];

	for (const struct image_unit *unit = image->units; unit < image->units + image->unit_count; unit++)
		for (char *answer = image_ask(image, "variables %" PRIu64, unit->number); image_next(&answer, fields);)
			if (number(fields[1]) == address)
				return unit;
	return NULL;
}

/* Returns the type that the source names in .state_size, or else one that any of these units gets from node_state(). */
static struct c_variable
find_state(struct image *image, const struct image_unit *units, size_t count, const char *source, uint64_t size)
{
	struct c_variable named = {0}, pointer = {0};

	for (size_t i = 0; i < count && named.type == NULL; i++)
		named = find_named_type(image, &units[i], source, size);
	if (named.type != NULL && named.type->kind == C_STRUCT)
		return named;
	for (size_t i = 0; i < 2 * count && pointer.type == NULL; i++)
		pointer = find_pointer(image, &units[i % count], size, i >= count);
	return pointer.type != NULL ? pointer : named;
}

/*
 * What is no struct has the name of its pointer. The image of a linked node also has other programs, whose structs may
 * have the same name and size. So there only the unit of its struct program counts.
 */
struct c_variable
c_symbols_state(struct image *image, uint64_t program, uint64_t size)
{
	struct c_type *bytes = arena_alloc(&image->execution->arena, sizeof(*bytes));
	const struct image_unit *own = image->execution->linked != NULL ? unit_with(image, program) : NULL;
	struct c_variable state = {0};
	struct buffer source = {0};

	if (image->execution->linked == NULL)
		state = find_state(image, image->units, image->unit_count, source_of(image), size);
	else if (own != NULL && file_read(&source, own->path, EXECUTION_FILE_BYTES))
		state = find_state(image, own, 1, buffer_string(&source), size);
	buffer_free(&source);
	*bytes = (struct c_type){.kind = C_UNKNOWN, .name = "", .size = size};
	return state.type != NULL ? state : (struct c_variable){.name = "node_state()", .type = bytes};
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
