/* Validates runs in batches, so that few traces are on the disk at a time, and stops at the first that fails. */
#include "tla_command.h"

#include <stdlib.h>

#include "harness/exit.h"
#include "harness/explain/words.h"
#include "harness/lab/folder.h"
#include "harness/options/flag_parser.h"
#include "harness/os/os.h"
#include "harness/os/status_line.h"
#include "harness/report/store_index.h"
#include "rejection.h"

#define BATCH_PER_PROCESSOR 8

enum { EXIT_ACCEPTED, EXIT_REJECTED, EXIT_PARTLY_ACCEPTED };

static const char usage[] =
    "usage: eddy tla export [--store DIR] [RUN]\n"
    "       eddy tla validate [--store DIR] SPEC [RUN...]\n"
    "export prints the steps of a stored run as ndjson, for TLC. validate has TLC check that each run is a behaviour\n"
    "of a TLA+ specification. It needs Java, and the path of tla2tools.jar in " TLC_VARIABLE ".\n"
    "  SPEC          a module that extends Steps: your own file, PlainRaftTrace or TwoPhaseCommitTrace\n"
    "  RUN           the folder of a run (default: the latest one in the store)\n"
    "  --store DIR   the folder with all runs (default store)\n";

struct request {
	const char *store;
};

static const struct flag own_flags[] = {
    {FLAG_TEXT("store", offsetof(struct request, store))},
    {FLAG_HELP},
    {0},
};

/* Prints the error, frees it, and returns the status. */
static int
complain(struct buffer *error, int status)
{
	status_clear(STATUS_TASK);
	fflush(stdout);
	fprintf(stderr, "eddy tla: %s\n", buffer_string(error));
	buffer_free(error);
	return status;
}

static const char *
cut_text(struct arena *arena, const struct steps *steps)
{
	return arena_printf(arena, "the trace ends at %s, since later states or messages were not stored",
	    words_time(arena, steps->items[steps->count - 1].began.time));
}

/* ---- export ------------------------------------------------------------------ */

static int export(const char *folder)
{
	struct steps steps = {0};
	struct buffer error = {0};
	bool is_read = steps_read(&steps, folder, &error);

	if (is_read)
		steps_export(&steps, stdout);
	if (is_read && steps.is_cut)
		fprintf(stderr, "eddy tla: warning: %s\n", cut_text(&steps.trace.arena, &steps));
	steps_free(&steps);
	return is_read ? 0 : complain(&error, EXIT_ARGUMENTS);
}

/* ---- validate ---------------------------------------------------------------- */

struct validation {
	struct tlc tlc;
	size_t total, accepted, cut; /* runs; the cut ones are among the accepted */
	size_t steps;                /* of the accepted runs */
};

/* Writes the trace of a run, and sets up its search. `cut` gets a text if the trace is not the whole run. */
static bool
prepare(struct validation *v, const char *folder, struct tlc_search *search, const char **cut, struct buffer *error)
{
	struct steps steps = {0};

	*search = (struct tlc_search){.folder = folder};
	if (!steps_read(&steps, folder, error)) {
		steps_free(&steps);
		return false;
	}
	if (steps.is_real_time)
		buffer_printf(error,
		    "%s ran in real time, where the order of states and messages is not exact. Use eddy sim instead of "
		    "eddy test",
		    folder);
	else
		search->nodes = tlc_prepare(&v->tlc, folder, &steps, error);
	search->lines = steps.count;
	*cut = steps.is_cut ? cut_text(&v->tlc.arena, &steps) : NULL;
	steps_free(&steps);
	return search->nodes != NULL;
}

static void
print_accepted(struct validation *v, const struct tlc_search *search, const char *cut)
{
	printf("%s: accepted, %zu steps%s%s\n", search->folder, search->lines, cut != NULL ? "; " : "",
	    cut != NULL ? cut : "");
	tlc_clean(&v->tlc, search->folder);
	v->accepted++;
	v->cut += cut != NULL;
	v->steps += search->lines;
}

static int
print_failure(struct validation *v, const struct tlc_search *search)
{
	const char *verdict = index_verdict(&v->tlc.arena, search->folder);
	struct steps steps = {0};
	struct buffer error = {0};
	int status = search->outcome == TLC_FAILED ? EXIT_CRASH : EXIT_REJECTED;

	if (!steps_read(&steps, search->folder, &error)) {
		status = complain(&error, EXIT_CRASH);
	} else if (steps.count != search->lines) {
		buffer_printf(&error, "%s changed while eddy was reading it. Name the folder of a run that has ended",
		    search->folder);
		status = complain(&error, EXIT_CRASH);
	} else if (search->outcome == TLC_REJECTED) {
		printf("%s: rejected at step %zu of %zu%s%s\n", search->folder, search->line, search->lines,
		    verdict != NULL ? "; the checkers' verdict on this run is " : "", verdict != NULL ? verdict : "");
		fflush(stdout);
		rejection_print(&v->tlc, search, &steps, stdout);
	} else {
		printf("%s: %s\n", search->folder,
		    search->outcome == TLC_VIOLATED ? "rejected, since an invariant is violated"
						    : "no result, since TLC has failed");
		rejection_print_trouble(&v->tlc, search, &steps, stdout);
	}
	steps_free(&steps);
	return status;
}

static int
validate_batch(struct validation *v, char *const folders[], size_t count)
{
	struct tlc_search *searches = arena_alloc(&v->tlc.arena, count * sizeof(*searches));
	const char **cuts = arena_zero(&v->tlc.arena, count * sizeof(*cuts));
	struct buffer error = {0};
	int status = EXIT_ACCEPTED;

	status_set(STATUS_TASK, "TLC has accepted %zu of %zu runs", v->accepted, v->total);
	for (size_t i = 0; i < count; i++)
		if (!prepare(v, folders[i], &searches[i], &cuts[i], &error))
			return complain(&error, EXIT_ARGUMENTS);
	tlc_run(&v->tlc, searches, count);
	status_clear(STATUS_TASK);
	for (size_t i = 0; i < count; i++) {
		if (status != EXIT_ACCEPTED)
			tlc_clean(&v->tlc, searches[i].folder);
		else if (searches[i].outcome == TLC_ACCEPTED)
			print_accepted(v, &searches[i], cuts[i]);
		else
			status = print_failure(v, &searches[i]);
	}
	fflush(stdout);
	return status;
}

/* A shell's pattern matches the link "latest" beside the run itself. Returns how many folders are left. */
static size_t
drop_repeats(char *folders[])
{
	struct arena arena = {0};
	struct value_table seen = {0};
	size_t kept = 0;

	for (char **folder = folders; *folder != NULL; folder++) {
		char *resolved = realpath(*folder, NULL);
		const struct value *path = value_string(&arena, resolved != NULL ? resolved : *folder);

		if (value_table_add(&seen, path) == kept)
			folders[kept++] = *folder;
		free(resolved);
	}
	value_table_free(&seen);
	arena_free(&arena);
	return kept;
}

static int
validate(const char *specification, char *folders[])
{
	size_t total = drop_repeats(folders), batch = (size_t)os_processors() * BATCH_PER_PROCESSOR;
	struct validation v = {.total = total};
	struct buffer error = {0};
	int status = tlc_find(&v.tlc, specification, &error) ? EXIT_ACCEPTED : complain(&error, EXIT_ARGUMENTS);

	for (size_t first = 0; first < total && status == EXIT_ACCEPTED; first += batch)
		status = validate_batch(&v, folders + first, total - first < batch ? total - first : batch);
	if (status == EXIT_ACCEPTED && v.total > 1)
		printf("TLC has accepted %zu runs with %zu steps%s.\n", v.accepted, v.steps,
		    v.cut > 0 ? arena_printf(&v.tlc.arena, ", but only the beginning of %zu", v.cut) : "");
	arena_free(&v.tlc.arena);
	return status == EXIT_ACCEPTED && v.cut > 0 ? EXIT_PARTLY_ACCEPTED : status;
}

/* ---- the command -------------------------------------------------------------- */

static int
dispatch(char *words[], char *latest)
{
	char *only_latest[] = {latest, NULL};
	size_t count = 0;

	while (words[count] != NULL)
		count++;
	if (count >= 1 && count <= 2 && strcmp(words[0], "export") == 0)
		return export(count == 2 ? words[1] : latest);
	if (count >= 2 && strcmp(words[0], "validate") == 0)
		return validate(words[1], count > 2 ? words + 2 : only_latest);
	fputs(usage, stderr);
	return EXIT_ARGUMENTS;
}

int
tla_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = own_flags};
	struct request request = {.store = "store"};
	struct arena arena = {0};
	int status;
	char **words = command_flags_parse(&syntax, &request, argc, argv, &status);

	if (words != NULL)
		status = dispatch(words, folder_path(&arena, request.store, "latest"));
	arena_free(&arena);
	return status;
}
