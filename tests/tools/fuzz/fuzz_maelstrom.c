/*
 * Reads any bytes as the files of one of Maelstrom's runs, with SEPARATOR between them: the log, the history, the
 * results, and the stripes of the journal. The run is refused with a reason, or else judged, compared and drawn.
 */
#include <assert.h>
#include <stdlib.h>

#include "harness/lab/folder.h"
#include "harness/maelstrom/net_journal.h"
#include "harness/report/maelstrom_report.h"
#include "harness/report/side_by_side.h"

#define SEPARATOR "\f\f\f\f"
#define FILES_MAX 24

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

/* An empty part leaves its file out. */
static void
write_files(struct arena *arena, const char *folder, const char *at, const char *end)
{
	static const char *const names[] = {"jepsen.log", "history.edn", "results.edn"};

	folder_create(folder_path(arena, folder, NET_JOURNAL), S_IRWXU);
	for (size_t i = 0; i < FILES_MAX && at < end; i++) {
		const char *name = i < sizeof(names) / sizeof(names[0])
				       ? names[i]
				       : arena_printf(arena, NET_JOURNAL "/%zu.fressian", i);
		const char *next = memmem(at, (size_t)(end - at), SEPARATOR, strlen(SEPARATOR));
		FILE *file = next != at ? fopen(folder_path(arena, folder, name), "w") : NULL;

		if (file != NULL) {
			fwrite(at, 1, (size_t)((next != NULL ? next : end) - at), file);
			fclose(file);
		}
		at = next != NULL ? next + strlen(SEPARATOR) : end;
	}
}

static void
use(struct maelstrom_run *m, struct buffer *text)
{
	FILE *out = fopen("/dev/null", "w");

	m->options.test.check.search_budget = 1;
	maelstrom_run_judge(m);
	assert(m->run.history.unfinished == NULL || m->run.verdict != VERDICT_VALID);
	if (m->theirs != NULL) {
		struct comparison comparison = comparison_of(m);

		assert(comparison.count <= comparison.field_count);
		side_by_side_table(text, &comparison);
		side_by_side_differences(text, &comparison, false);
		comparison_free(&comparison);
	}
	maelstrom_report_page(m, out);
	fclose(out);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char folder[] = "/tmp/eddy-fuzz.XXXXXX";
	struct arena arena = {0};
	const char *bytes = arena_copy(&arena, data, size);
	struct buffer text = {0};
	struct maelstrom_run m;

	if (mkdtemp(folder) == NULL)
		abort();
	write_files(&arena, folder, bytes, bytes + size);
	if (maelstrom_run_read(&m, folder, NULL, &text))
		use(&m, &text);
	else
		assert(text.length > 0);
	maelstrom_run_free(&m);
	folder_remove(folder);
	buffer_free(&text);
	arena_free(&arena);
	return 0;
}
