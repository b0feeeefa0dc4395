/*
 * Go. The user's code is the module of main(). Go keeps frame pointers, and the runtime's `struct g` has the id and the
 * saved registers of each goroutine.
 */
#include "harness/source/source_language.h"
#include "harness/vtime/tracer/processes/processes.h"

#if TRACER
#include <sys/param.h>

#include "harness/os/file_read.h"
#include "harness/value/digest.h"

#define DW_LANG_GO     0x16
#define FRAMES_MAX     128
#define GOROUTINES_MAX 100000

enum { G_RUNNABLE = 1, G_WAITING = 4 };

struct go {
	const char *folder, *module; /* the folder ends with a slash; without a go.mod the module is NULL */
	uint64_t id;                 /* its offset in a `struct g` */
};

/* ---- the user's code ---------------------------------------------------------------- */

static int
folder_length(const char *path, int length)
{
	while (length > 0 && path[length - 1] != '/')
		length--;
	return length;
}

/* Returns the length of the nearest folder in the path that has a go.mod, or else 0. */
static int
find_module(struct arena *arena, const char *path)
{
	int length = folder_length(path, (int)strlen(path));

	while (length > 0 && access(arena_printf(arena, "%.*sgo.mod", length, path), F_OK) == -1)
		length = folder_length(path, length - 1);
	return length;
}

static const char *
read_module(struct arena *arena, const char *folder)
{
	struct buffer text = {0};
	const char *name;

	buffer_append_char(&text, '\n');
	file_read(&text, arena_printf(arena, "%sgo.mod", folder), EXECUTION_FILE_BYTES);
	if ((name = strstr(buffer_string(&text), "\nmodule")) != NULL) {
		name += strlen("\nmodule");
		name += strspn(name, " \t\"");
		name = arena_copy(arena, name, strcspn(name, " \t\"\r\n"));
	}
	buffer_free(&text);
	return name;
}

static struct go *
go_new(struct image *image)
{
	struct arena *arena = &image->execution->arena;
	struct go *go = arena_alloc(arena, sizeof(*go));
	const char *path = image_source_of(image, "main.main");
	const int length = find_module(arena, path);

	go->folder = arena_copy(arena, path, (size_t)(length > 0 ? length : folder_length(path, (int)strlen(path))));
	go->module = read_module(arena, go->folder);
	go->id = image_number(image, "member runtime.g goid");
	return go;
}

/* A unit is named after its package. */
static bool
owns_unit(struct image *image, const struct image_unit *unit)
{
	const struct go *go;

	if (unit->language != DW_LANG_GO)
		return false;
	if (image->of_language == NULL)
		image->of_language = go_new(image);
	go = image->of_language;
	return strcmp(unit->name, "main") == 0 || (go->module != NULL && image_begins(unit->name, go->module));
}

static bool
owns_file(const struct image *image, const char *path)
{
	const struct go *go = image->of_language;

	return image_begins(path, go->folder) && !image_begins(path + strlen(go->folder), "vendor/") &&
	       find_module(&image->execution->arena, path) <= (int)strlen(go->folder);
}

/* "example.com/kafka/store.(*Log).Append" becomes "(*Log).Append". */
static const char *
name(const char *function)
{
	const char *dot = strchr(function + folder_length(function, (int)strlen(function)), '.');

	if (strstr(function, "-fm.") != NULL) /* the wrapper of a method value, into which it was inlined */
		return strstr(function, "-fm.") + strlen("-fm.");
	return dot != NULL ? dot + 1 : function;
}

/* ---- goroutines ------------------------------------------------------------------- */

static uint64_t
word_at(const struct thread *t, uint64_t address)
{
	uint64_t word;

	thread_read(t, address, &word, sizeof(word));
	return word;
}

static uint64_t
running_g(const struct thread *t)
{
#ifdef __aarch64__
	return t->regs.regs[28];
#else
	return t->regs.r14;
#endif
}

static uint64_t
key_of(const struct go *go, const struct thread *t, uint64_t g)
{
	return digest_number(word_at(t, g + go->id) << 32, (uint64_t)t->tracee->id);
}

/* A frame begins with the caller's frame and the return address. */
static struct code_stack
stack_from(struct image *image, const struct thread *t, uint64_t frame)
{
	struct code_stack stack = {0};

	for (int i = 0; i < FRAMES_MAX && frame != 0; i++, frame = word_at(t, frame))
		image_push(image, &stack, word_at(t, frame + sizeof(frame)) - 1);
	return stack;
}

static uint64_t
strand(struct image *image, const struct thread *t)
{
	return key_of(image->of_language, t, running_g(t));
}

static struct code_stack
stack(struct image *image, const struct thread *t)
{
	return stack_from(image, t, thread_get(t, CPU_FRAME));
}

static void
note_waits(struct image *image, const struct thread *t, int node)
{
	const uint64_t slice = image_number(image, "symbol runtime.allgs");
	const uint64_t all = word_at(t, slice), count = word_at(t, slice + sizeof(all));
	const uint64_t status = image_number(image, "member runtime.g atomicstatus");
	const uint64_t frame =
	    image_number(image, "member runtime.g sched") + image_number(image, "member runtime.gobuf bp");

	for (uint64_t i = 0; i < MIN(count, GOROUTINES_MAX); i++) {
		const uint64_t g = word_at(t, all + i * sizeof(g));
		const uint8_t state = (uint8_t)word_at(t, g + status);

		if (state == G_WAITING || state == G_RUNNABLE)
			execution_strand(image->execution, node, key_of(image->of_language, t, g))->wait =
			    stack_from(image, t, word_at(t, g + frame));
	}
}

const struct source_language go_language = {.strand_word = "goroutine",
    .owns_unit = owns_unit,
    .owns_file = owns_file,
    .name = name,
    .debugger = DEBUGGER_DELVE,
    .strand = strand,
    .stack = stack,
    .note_waits = note_waits};
#endif
