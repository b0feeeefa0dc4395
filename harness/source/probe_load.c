/*
 * Changes the environment of an interpreter that has just been loaded. No other program may get a further variable: in
 * Go even that moves the garbage collections, and so changes the run.
 */
#include "harness/vtime/tracer/files/files.h"
#include "harness/vtime/tracer/processes/processes.h"
#include "probe.h"

#if TRACER
#include "harness/explain/words.h"
#include "harness/os/trouble.h"
#include "source_language.h"

#define PAGE_BYTES      4096
#define STACK_ALIGNMENT 16

static const char *
write_probe(struct arena *arena, const struct source_language *language)
{
	static const char *folder;
	struct buffer error = {0};

	if (folder == NULL && (folder = workdir_new(&error)) == NULL)
		trouble_errx("%s", buffer_string(&error));
	for (const struct probe_file *probe = language->probe; probe->name != NULL; probe++) {
		const char *path = arena_printf(arena, "%s/%s", folder, probe->name);
		FILE *file = fopen(path, "wxe");

		if (file == NULL ? errno != EEXIST : fputs(probe->text, file) == EOF || fclose(file) == EOF)
			trouble_err("%s", path);
	}
	return folder;
}

static const char *
read_text(struct arena *arena, const struct thread *t, uint64_t address)
{
	struct buffer text = {0};
	char page[PAGE_BYTES];
	size_t length = PAGE_BYTES - address % PAGE_BYTES;

	for (; thread_read(t, address + text.length, page, length); length = PAGE_BYTES) {
		buffer_append(&text, page, strnlen(page, length));
		if (strnlen(page, length) < length)
			break;
	}
	return words_take(arena, &text);
}

/* Copies argc and argv, but for the language's `hindrance`. Returns how many words it has written. */
static size_t
copy_arguments(struct arena *arena, const struct thread *t, const char *hindrance, const uint64_t *old, uint64_t *new)
{
	size_t count = 0;
	bool is_flag = true;

	for (uint64_t i = 1; i <= old[0]; i++) {
		const char *word = read_text(arena, t, old[i]);

		is_flag &= i == 1 || *word == '-';
		if (!is_flag || hindrance == NULL || strcmp(word, hindrance) != 0)
			new[++count] = old[i];
	}
	new[0] = count;
	new[count + 1] = 0;
	return count + 2;
}

/* The new stack lies below the old one, whose strings it shares. */
void
probe_load(struct thread *t, const struct source_language *language)
{
	struct arena arena = {0};
	struct start start = start_read(t);
	const char *name = arena_printf(&arena, "%s=", language->variable), *old = NULL, *variable;
	uint64_t *words = arena_alloc(&arena, (start.length + 1) * sizeof(*words)), *from, stack;
	size_t count = copy_arguments(&arena, t, language->hindrance, start.words, words);

	for (from = start.words + start.words[0] + 2; *from != 0; from++) {
		if (image_begins(variable = read_text(&arena, t, *from), name))
			old = variable + strlen(name);
		else
			words[count++] = *from;
	}
	variable = arena_printf(&arena, "%s%s", name, language->load_probe(&arena, write_probe(&arena, language), old));
	stack = words[count++] = start.stack - strlen(variable) - 1;
	thread_write(t, stack, variable, strlen(variable) + 1);
	while (from < start.words + start.length)
		words[count++] = *from++;
	stack = (stack - count * sizeof(*words)) / STACK_ALIGNMENT * STACK_ALIGNMENT;
	if (thread_write(t, stack, words, count * sizeof(*words))) {
		thread_set(t, CPU_STACK, stack);
		thread_answer(t, 0);
	}
	free(start.words);
	arena_free(&arena);
}
#endif
