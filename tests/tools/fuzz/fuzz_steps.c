/*
 * Reads any bytes as the files of a stored run and as the log of TLC, which are separated by form feeds. The steps are
 * exported, and a failure of TLC is told without a character that controls a terminal.
 */
#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "harness/lab/folder.h"
#include "harness/run/store/state_log.h"
#include "harness/tla/rejection.h"
#include "harness/tla/tlc_output.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

static void
tell(struct tlc *tlc, const char *folder, const struct steps *steps)
{
	struct tlc_search search = {
	    .folder = folder, .lines = steps->count, .log = folder_path(&tlc->arena, folder, "log")};
	char *text;
	size_t length;
	FILE *out = open_memstream(&text, &length);

	for (search.job.status = 0; search.job.status <= 1; search.job.status++) {
		tlc_output_read(&tlc->arena, &search);
		search.rules = NULL; /* or TLC would be started for each */
		if (search.outcome == TLC_REJECTED)
			rejection_print(tlc, &search, steps, out);
		else if (search.outcome != TLC_ACCEPTED)
			rejection_print_trouble(tlc, &search, steps, out);
	}
	fflush(out);
	for (size_t i = 0; i < length; i++)
		assert(text[i] == '\n' || !iscntrl((unsigned char)text[i]));
	steps_export(steps, out);
	fclose(out);
	free(text);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static const char *const names[] = {"messages.jsonl", STATE_LOG_FILE, "log"};
	char folder[] = "/tmp/eddy-fuzz.XXXXXX";
	struct tlc tlc = {0};
	struct steps steps = {0};
	struct buffer error = {0};
	char *rest = arena_copy(&tlc.arena, data, size);

	if (mkdtemp(folder) == NULL)
		abort();
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		folder_write(&tlc.arena, folder, names[i], rest != NULL ? strsep(&rest, "\f") : "");
	if (steps_read(&steps, folder, &error))
		tell(&tlc, folder, &steps);
	else
		assert(error.length > 0);
	folder_remove(folder);
	steps_free(&steps);
	buffer_free(&error);
	arena_free(&tlc.arena);
	return 0;
}
