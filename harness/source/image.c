/* Asks eddy-symbols, and lets the languages say which of its answers are about the user's code. */
#include "harness/vtime/tracer/processes/processes.h"
#include "source_language.h"

#if TRACER
#include <fnmatch.h>
#include <inttypes.h>
#include <limits.h>

#include "array.h"
#include "fnv.h"
#include "harness/cluster/compile/c_program.h"
#include "harness/os/home.h"
#include "harness/os/os.h"
#include "harness/value/digest.h"

#define STACK_BYTES (256 << 10) /* that are unwound */
#define PAGE_BYTES  4096

const struct source_language *const source_languages[] = {
    &go_language, &rust_language, &c_language, &python_language, &javascript_language, NULL};

/* ---- questions -------------------------------------------------------------------- */

static void
start_symbols(struct image *image, pid_t pid)
{
	const char *path = home_path(HOME_SYMBOLS);
	int in[2], out[2];

	if (!os_pipe(in) || !os_pipe(out))
		return;
	if (os_fork(SIGKILL) == 0) {
		dup2(in[0], STDIN_FILENO);
		dup2(out[1], STDOUT_FILENO);
		setsid();
		execl(path, path, arena_printf(&image->execution->arena, "%d", pid), (char *)NULL);
		_exit(127);
	}
	close(in[0]);
	close(out[1]);
	image->questions = fdopen(in[1], "w");
	image->answers = fdopen(out[0], "r");
}

/* Returns the answer, which is empty if there is none. `stack` follows the question, and may be NULL. */
static char *
ask_with(struct image *image, const char *question, const struct buffer *stack)
{
	struct buffer text = {0};
	char line[PATH_MAX] = "", *answer;

	if (image->answers != NULL) {
		fprintf(image->questions, "%s\n", question);
		if (stack != NULL)
			fwrite(stack->bytes, 1, stack->length, image->questions);
		fflush(image->questions);
		while (fgets(line, sizeof(line), image->answers) != NULL &&
		       (line[0] != '\n' || (text.length > 0 && text.bytes[text.length - 1] != '\n')))
			buffer_append_string(&text, line);
		if (feof(image->answers))
			image->answers = NULL;
	}
	answer = arena_copy(&image->execution->arena, buffer_string(&text), text.length);
	buffer_free(&text);
	return answer;
}

char *
image_ask(struct image *image, const char *format, ...)
{
	const char *question;
	va_list arguments;

	va_start(arguments, format);
	question = arena_vprintf(&image->execution->arena, format, arguments);
	va_end(arguments);
	return ask_with(image, question, NULL);
}

bool
image_next(char **answer, const char *fields[IMAGE_FIELDS])
{
	char *line = strsep(answer, "\n");

	for (int i = 0; i < IMAGE_FIELDS; i++)
		fields[i] = line != NULL ? strsep(&line, "\t") : "";
	return *fields[0] != '\0';
}

struct image_unit
image_unit_of(const struct image *image, const char *fields[IMAGE_FIELDS])
{
	const char *name = fields[3];

	return (struct image_unit){.number = strtoull(fields[0], NULL, 10),
	    .language = atoi(fields[1]),
	    .name = name,
	    .path = *name == '/' ? name : arena_printf(&image->execution->arena, "%s/%s", fields[2], name)};
}

uint64_t
image_number(struct image *image, const char *question)
{
	return strtoull(ask_with(image, question, NULL), NULL, 10);
}

const char *
image_source_of(struct image *image, const char *function)
{
	char *answer = image_ask(image, "where %llu", strtoull(image_ask(image, "symbol %s", function), NULL, 10));
	const char *fields[IMAGE_FIELDS], *path = "";

	while (image_next(&answer, fields))
		path = fields[3];
	return path;
}

/* ---- the user's lines --------------------------------------------------------------- */

/* A compiler with its headers may be installed anywhere. */
static bool
is_installed(const char *path)
{
	return image_begins(path, "/usr/bin/") || image_begins(path, "/bin/") || image_begins(path, "/usr/lib") ||
	       image_begins(path, "/usr/include/") || image_begins(path, "/usr/share/") ||
	       strstr(path, "/lib/gcc/") != NULL || strstr(path, "/include/c++/") != NULL;
}

static bool
is_library(const struct image *image, const struct source_language *language, const char *path)
{
	return !is_installed(path) && language->is_library != NULL && language->is_library(image, path);
}

static bool
owns_file(const struct image *image, const struct source_language *language, const char *path)
{
	return !is_installed(path) && !is_library(image, language, path) &&
	       (language->owns_file == NULL || language->owns_file(image, path));
}

bool
image_owns_file(const struct image *image, const char *path)
{
	return image->language != NULL && owns_file(image, image->language, path);
}

static void
add_address(struct image *image, uint64_t address)
{
	ARRAY_GROW(image->addresses, image->count, image->capacity);
	image->addresses[image->count++] = address;
}

/* A line may have no code but that of a library's function, which was inlined. So the first address of that counts. */
static void
add_lines(struct image *image, const struct source_language *language, const char *unit)
{
	char *answer = image_ask(image, "lines %s", unit);
	const char *fields[IMAGE_FIELDS], *path = "";
	struct stat source;
	bool is_own = false, was_own = false;

	while (image_next(&answer, fields)) {
		if (strcmp(fields[0], "0") == 0) {
			path = fields[1];
			is_own = owns_file(image, language, path) && stat(path, &source) == 0;
		} else if (is_own || was_own) {
			add_address(image, strtoull(fields[0], NULL, 10));
			(*fields[1] == '-' ? execution_note_shared : execution_note_code)(
			    image->execution, path, abs(atoi(fields[1])));
			image->language = language;
			image->is_optimised |= is_own && *fields[1] == '-';
			was_own = is_own;
		}
	}
}

/* A program has one language: the first in the list that owns any of its units. */
static void
add_units(struct image *image, const struct source_language *language, const char *units)
{
	struct arena *arena = &image->execution->arena;
	char *answer = arena_printf(arena, "%s", units);
	const char *fields[IMAGE_FIELDS];

	image->of_language = NULL;
	image->unit_count = 0;
	while (image_next(&answer, fields)) {
		const struct image_unit unit = image_unit_of(image, fields);

		if (!language->owns_unit(image, &unit))
			continue;
		add_lines(image, language, fields[0]);
		ARRAY_GROW(image->units, image->unit_count, image->unit_capacity);
		image->units[image->unit_count++] = unit;
	}
}

static int
by_address(const void *a, const void *b)
{
	return (*(const uint64_t *)a > *(const uint64_t *)b) - (*(const uint64_t *)a < *(const uint64_t *)b);
}

/* Returns the address of a name in eddy's runtime, or 0. The library of pkg-config has renamed them all. */
static uint64_t
find_symbol(struct image *image, const char *name)
{
	const uint64_t address = strtoull(image_ask(image, "symbol eddy.%s", name), NULL, 10);

	return address != 0 ? address : strtoull(image_ask(image, "symbol %s", name), NULL, 10);
}

static uint64_t
add_hook(struct image *image, const char *function)
{
	const uint64_t address = find_symbol(image, function);

	if (address != 0)
		add_address(image, address);
	return address;
}

static void
load(struct image *image, pid_t pid)
{
	const char *units;

	start_symbols(image, pid);
	units = image_ask(image, "units");
	for (size_t i = 0; image->count == 0 && source_languages[i] != NULL; i++)
		if (source_languages[i]->owns_unit != NULL)
			add_units(image, source_languages[i], units);
	if (image->count == 0)
		return;
	if ((image->hook = add_hook(image, "send_observed")) != 0) {
		image->send_hook = add_hook(image, "send_line");
		image->queue_hook = add_hook(image, "startup_queue_take");
		image->defer_hook = add_hook(image, "node_defer");
		image->turn_hook = add_hook(image, "node_turn");
		image->receive_hook = add_hook(image, "node_receive");
		image->free_hook = add_hook(image, "node_free");
		image->describe_hook = add_hook(image, "node_describe");
		image->early_hook = add_hook(image, "node_dispatch");
		add_hook(image, "startup_queue_heard"); /* a stop between two of that */
		image->log_hook = image->execution->linked != NULL ? add_hook(image, "node_log") : 0;
	}
	image->journal = find_symbol(image, "checked_journal");
	qsort(image->addresses, image->count, sizeof(*image->addresses), by_address);
}

static const struct source_language *
interpreted_by(const char *path)
{
	const struct source_language *const *l = source_languages;

	while (*l != NULL && ((*l)->interpreter == NULL || fnmatch((*l)->interpreter, path, 0) != 0))
		l++;
	return *l;
}

/* Processes share an image if they have the same file at the same address. */
static uint64_t
key_of(const struct thread *t, const char *path)
{
	char *maps = thread_proc(t, "maps");
	const char *line = strstr(maps, path);
	uint64_t key;

	while (line != NULL && line > maps && line[-1] != '\n')
		line--;
	key = fnv_text(line != NULL ? strtoull(line, NULL, 16) : 0, path);
	free(maps);
	return key;
}

struct image *
image_of(struct execution *x, const struct thread *t)
{
	const char *link = arena_printf(&x->arena, "/proc/%d/exe", t->tid);
	char path[PATH_MAX] = "";
	struct image *image;
	struct stat status;

	if (readlink(link, path, sizeof(path) - 1) == -1 || stat(link, &status) == -1 ||
	    (is_installed(path) && interpreted_by(path) == NULL))
		return NULL;
	image = execution_object(x, key_of(t, path), sizeof(*image));
	if (image->path == NULL) {
		*image = (struct image){
		    .execution = x, .path = arena_printf(&x->arena, "%s", path), .built = status.st_mtime};
		if ((c_program_facts(path) & C_IS_STALE) != 0) /* a copy has a new time, but the old checksums */
			image->newer = "a source file";
		if (!is_installed(path)) /* a user's own program may be called bin/node, too */
			load(image, t->tid);
		if (image->count == 0)
			image->language = interpreted_by(path);
	}
	return image;
}

/* ---- addresses -------------------------------------------------------------------- */

struct address {
	bool is_known;
	struct code_stack stack, libraries; /* the frames of the user, and those of other people */
};

/* Leaves out the arguments of generics and templates, which may be pages long. */
static const char *
plain_name(struct arena *arena, const char *function)
{
	char *name = arena_zero(arena, strlen(function) + 1), *end = name;
	int depth = 0;

	for (const char *c = function; *c != '\0'; c++) {
		depth += *c == '[' || *c == '<';
		if (depth == 0)
			*end++ = *c;
		depth -= depth > 0 && (*c == ']' || *c == '>');
	}
	return name;
}

static const struct address *
look_up(struct image *image, uint64_t at)
{
	const struct source_language *language = image->language;
	struct address *address =
	    execution_object(image->execution, digest_number(fnv_mix((uintptr_t)image), at), sizeof(*address));
	const char *fields[IMAGE_FIELDS];

	if (address->is_known)
		return address;
	address->is_known = true;
	for (char *answer = image_ask(image, "where %" PRIu64, at); image_next(&answer, fields);) {
		const char *name = plain_name(&image->execution->arena, fields[2]);
		const bool is_foreign = is_library(image, language, fields[3]);
		struct code_line *line = NULL;

		if (language->name != NULL)
			name = language->name(name);
		if (is_foreign || owns_file(image, language, fields[3]))
			line = execution_line(image->execution, fields[3], atoi(fields[0]), name, atoi(fields[1]));
		if (line != NULL && line->function->file->changed > image->built)
			image->newer = line->function->file->path;
		execution_push(is_foreign ? &address->libraries : &address->stack, line);
	}
	return address;
}

struct code_line *
image_line(struct image *image, uint64_t address)
{
	return look_up(image, address)->stack.frames[0];
}

static void
push_all(struct code_stack *stack, const struct code_stack *inlined)
{
	for (size_t i = 0; i < inlined->count; i++)
		execution_push(stack, inlined->frames[i]);
}

void
image_push(struct image *image, struct code_stack *stack, uint64_t address)
{
	push_all(stack, &look_up(image, address)->stack);
}

struct code_stack
image_unwind(struct image *image, const struct thread *t, bool takes_libraries)
{
	const uint64_t top = thread_get(t, CPU_STACK);
	struct code_stack stack = {0}, libraries = {0};
	struct buffer copy = {0};
	const char *fields[IMAGE_FIELDS];
	char page[PAGE_BYTES] = "", *answer;

	for (size_t length = PAGE_BYTES - top % PAGE_BYTES; copy.length < STACK_BYTES; length = PAGE_BYTES) {
		if (!thread_read(t, top + copy.length, page, length) && copy.length > 0)
			break; /* only the first page may be missing, if the stack has overflowed */
		buffer_append(&copy, page, length);
	}
	answer = ask_with(image,
	    arena_printf(&image->execution->arena, "frames %d %" PRIu64 " %" PRIu64 " %" PRIu64 " %" PRIu64 " %zu",
		t->tid, thread_get(t, CPU_PC), top, thread_get(t, CPU_FRAME), thread_get(t, CPU_LINK), copy.length),
	    copy.length > 0 ? &copy : NULL);
	while (image_next(&answer, fields)) {
		const struct address *frame = look_up(image, strtoull(fields[0], NULL, 10));

		if (frame->stack.count == 0)
			execution_push(&stack, NULL);
		push_all(&stack, &frame->stack);
		push_all(&libraries, &frame->libraries);
	}
	buffer_free(&copy);
	return stack.count == 0 && takes_libraries ? libraries : stack;
}
#endif
