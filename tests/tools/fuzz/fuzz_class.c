/*
 * Reads any bytes as an export: as a stream of tar, as the names of its entries, and as Gradescope's list of
 * submitters. Nothing is written outside the folder, every name is accounted for, and each student's label can name a
 * folder.
 */
#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "harness/lab/class/archive.h"
#include "harness/lab/class/roster.h"
#include "harness/lab/folder.h"
#include "harness/lab/names.h"

#define NAMES_MAX 8

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
read_stream(struct arena *arena, FILE *stream)
{
	struct archive_room room = {.bytes_max = 1 << 20, .entries_max = 20};
	char outer[] = "/tmp/eddy-fuzz.XXXXXX";
	const char *inner;

	if (mkdtemp(outer) == NULL)
		abort();
	folder_create(inner = folder_path(arena, outer, "inner"), 0700);
	archive_read(arena, stream, inner, &room);
	folder_remove(inner);
	if (rmdir(outer) == -1)
		abort();
}

static void
read_names(struct arena *arena, char *text, FILE *submitters)
{
	static const struct language languages[] = {{.name = "python", .suffix = ".py"}, {0}};
	struct student students[NAMES_MAX];
	struct roster roster = {.arena = arena, .languages = languages, .students = students, .left_out = ""};
	int unaccounted = 0;
	const char *name, *neighbours[2] = {};

	for (int i = 0; i < NAMES_MAX && (name = strsep(&text, "\n/")) != NULL; i++) {
		if (*name == '\0' || *name == '.' || strlen(name) > 255)
			continue;
		roster_add(&roster, name, i % 2 == 0 ? S_IFDIR : S_IFREG, neighbours);
		neighbours[0] = name;
		unaccounted += strstr(roster.left_out, name) == NULL;
	}
	roster_read_submitters(&roster, submitters);
	for (size_t i = 0; i < roster.count; i++) {
		assert(*students[i].label != '\0' && *students[i].label != '.');
		assert(name_is_utf8(name_shown(arena, students[i].name)));
		for (size_t j = 0; j < i; j++)
			assert(strcmp(students[i].label, students[j].label) != 0);
		for (const struct roster_entry *entry = students[i].entries; entry != NULL; entry = entry->next) {
			assert(*entry->place != '\0' && strstr(entry->place, "/..") == NULL &&
			       strcmp(entry->place, "..") != 0);
			unaccounted--;
		}
	}
	assert(unaccounted <= 0);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct arena arena = {0};
	FILE *stream = size > 0 ? fmemopen(arena_copy(&arena, data, size), size, "r") : NULL;

	if (stream != NULL) {
		read_stream(&arena, stream);
		rewind(stream);
		read_names(&arena, arena_copy(&arena, data, size), stream);
		fclose(stream);
	}
	arena_free(&arena);
	return 0;
}
