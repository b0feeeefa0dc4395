/* Checks that the parts belong together, and gives their results to the totals in the order of the seeds. */
#include "sweep.h"

#include <err.h>
#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "array.h"
#include "harness/exit.h"
#include "harness/options/flag_parser.h"
#include "harness/os/version.h"
#include "harness/value/listing.h"
#include "sweep_inputs.h"
#include "sweep_part.h"

static const char usage[] = "usage: eddy merge --seeds N|A..B [flags] PART...\n"
			    "\n"
			    "Judges the files of `eddy sim --seeds ... --part FILE` as one sweep.\n"
			    "A folder stands for the files *.part in it.\n"
			    "\n"
			    "  --seeds N|A..B   the seeds of the whole sweep, so that eddy notices missing ones\n"
			    "  --summary FILE   write the result as JSON\n"
			    "  --junit FILE     write the outcome as JUnit XML, for CI\n"
			    "  -q, --quiet      print only one line for each failing seed, and the verdict\n"
			    "\n"
			    "The exit status is the same as for a single sweep. It is 2 if seeds are missing and\n"
			    "none has failed, and 254 if the parts do not belong together.\n";

struct arguments {
	const char *seeds, *summary, *junit;
	bool quiet;
};

static const struct flag merge_flags[] = {
    {FLAG_TEXT("seeds", offsetof(struct arguments, seeds))},
    {FLAG_TEXT("summary", offsetof(struct arguments, summary))},
    {FLAG_TEXT("junit", offsetof(struct arguments, junit))},
    {FLAG_SWITCH("quiet", offsetof(struct arguments, quiet)), .letter = 'q'},
    {FLAG_HELP},
    {0},
};

/* A line of one of the parts. */
struct line {
	const char *path;
	struct part_entry entry;
};

struct lines {
	struct line *items;
	size_t count, capacity;
};

struct merge {
	struct arguments given;
	uint64_t last_seed;
	struct arena arena;
	const char **paths;
	size_t path_count, path_capacity;

	struct part model; /* the first part, which all others must agree with */
	const char *model_path;
	json_t *shared; /* the inputs that all machines have in common, each as [digest, path of a part] */
	json_t *places; /* for each machine and directory, all its inputs in that form */
	struct lines results, screens;

	FILE *file; /* only one part is open at a time */
	const char *file_path;
	struct totals totals;
};

static bool __attribute__((format(printf, 1, 2))) refuse(const char *fmt, ...)
{
	va_list ap;

	fflush(stdout);
	va_start(ap, fmt);
	vwarnx(fmt, ap);
	va_end(ap);
	return false;
}

static bool
open_part(struct merge *m, const char *path)
{
	struct stat file;

	if (path == m->file_path && m->file != NULL)
		return true;
	if (stat(path, &file) == 0 && !S_ISREG(file.st_mode))
		return refuse("%s is not a regular file", path);
	if (m->file != NULL)
		fclose(m->file);
	m->file_path = path;
	m->file = fopen(path, "re");
	return m->file != NULL || refuse("%s: %s", path, strerror(errno));
}

/* ---- finding the parts -------------------------------------------------------------- */

static void
add_path(struct merge *m, const char *path)
{
	ARRAY_GROW(m->paths, m->path_count, m->path_capacity);
	m->paths[m->path_count++] = path;
}

/* A job that never started has left no file. Its seeds are then missing. */
static void
find_parts(struct merge *m, const char *path)
{
	char **names = listing_names(&m->arena, path);

	if (names == NULL && errno == ENOENT)
		warn("warning: %s", path);
	else if (names == NULL)
		add_path(m, path);
	for (; names != NULL && *names != NULL; names++)
		if (fnmatch("*.part", *names, FNM_PERIOD) == 0)
			add_path(m, arena_printf(&m->arena, "%s/%s", path, *names));
}

static int
by_text(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

/* ---- whether they belong together --------------------------------------------------- */

static bool
check_head(const struct merge *m, const char *path, const struct part_head *head)
{
	const struct part_head *model = m->model_path != NULL ? &m->model.head : head;

	if (strcmp(head->version, model->version) != 0)
		return refuse("%s is from eddy %s, but %s is from %s: use one version for all parts", path,
		    head->version, m->model_path, model->version);
	if (strcmp(head->flags, model->flags) != 0)
		return refuse("%s and %s do not belong together: their flags differ\n %s\n %s", m->model_path, path,
		    model->flags, head->flags);
	if (strcmp(head->date, model->date) != 0)
		return refuse("%s and %s do not belong together: they simulate %s and %s. Give all parts one --date",
		    m->model_path, path, model->date, head->date);
	return true;
}

/* The machine that merges need not have the program. But if it has, the verdict must be about that one. */
static bool
check_here(struct merge *m, const char *path, const char *name, const char *digest)
{
	const char *now = inputs_is_shared(name, digest) ? inputs_digest(&m->arena, name) : NULL;

	return now == NULL || strcmp(now, INPUT_ABSENT) == 0 || strcmp(now, digest) == 0 ||
	       refuse("%s is stale: it tested a different %s from the one here. Run its seeds again", path, name);
}

static bool
check_input(struct merge *m, json_t *inputs, const char *path, const char *name, const char *digest)
{
	const json_t *known = json_object_get(inputs, name);

	if (known == NULL) {
		json_object_set_new_nocheck(inputs, name, json_pack("[s,o]", digest, json_string_nocheck(path)));
		return check_here(m, path, name, digest);
	}
	return strcmp(json_string_value(json_array_get(known, 0)), digest) == 0 ||
	       refuse("%s and %s do not belong together: %s differs. Run the seeds of the outdated one again",
		   json_string_value(json_array_get(known, 1)), path, name);
}

static bool
check_inputs(struct merge *m, const char *path, const struct part *part)
{
	const json_t *value;
	const char *name;

	if (json_object_get(m->places, part->head.place) == NULL)
		json_object_set_new_nocheck(m->places, part->head.place, json_object());
	json_object_foreach (part->inputs, name, value) {
		const char *digest = json_string_value(value);

		if (strcmp(digest, INPUT_WRITTEN) == 0)
			continue;
		if (strcmp(digest, INPUT_CHANGED) == 0)
			return refuse("%s is stale: %s changed while it ran. Run its seeds again", path, name);
		if (inputs_is_shared(name, digest) && !check_input(m, m->shared, path, name, digest))
			return false;
		if (!check_input(m, json_object_get(m->places, part->head.place), path, name, digest))
			return false;
	}
	return true;
}

static void
add_lines(const struct merge *m, struct lines *lines, const struct part_index *index)
{
	for (size_t i = 0; i < index->count; i++) {
		if (index->entries[i].seed < m->totals.first_seed || index->entries[i].seed > m->last_seed)
			continue;
		ARRAY_GROW(lines->items, lines->count, lines->capacity);
		lines->items[lines->count++] = (struct line){.path = m->file_path, .entry = index->entries[i]};
	}
}

/* Moves the first part into `model`. */
static bool
take_part(struct merge *m, const char *path, struct part *part)
{
	if (!check_head(m, path, &part->head) || !check_inputs(m, path, part))
		return false;
	add_lines(m, &m->results, &part->results);
	add_lines(m, &m->screens, &part->screens);
	if (m->totals.failures_max > part->failures_max)
		m->totals.failures_max = part->failures_max;
	if (m->model_path == NULL) {
		m->model_path = path;
		m->model = *part;
		*part = (struct part){0};
	}
	return true;
}

static bool
read_part(struct merge *m, const char *path)
{
	struct part part;
	const char *why;
	bool fits;

	if (!open_part(m, path))
		return false;
	if ((why = part_read(&part, m->file)) != NULL)
		fits = refuse("%s %s", path, why);
	else
		fits = part.length == 0 || take_part(m, path, &part);
	part_free(&part);
	return fits;
}

static bool
read_parts(struct merge *m, char *const *paths)
{
	for (; *paths != NULL; paths++)
		find_parts(m, *paths);
	if (m->path_count > 0)
		qsort(m->paths, m->path_count, sizeof(*m->paths), by_text);
	for (size_t i = 0; i < m->path_count; i++)
		if (!read_part(m, m->paths[i]))
			return false;
	return true;
}

/* ---- the seeds in their order ------------------------------------------------------- */

static int
by_seed_and_path(const void *a, const void *b)
{
	const struct line *x = a, *y = b;

	if (x->entry.seed != y->entry.seed)
		return x->entry.seed < y->entry.seed ? -1 : 1;
	return strcmp(x->path, y->path);
}

static bool
get_result(struct merge *m, const struct line *line, struct record *result)
{
	if (!open_part(m, line->path))
		return false;
	if (part_get_result(fileno(m->file), &line->entry, result))
		return true;
	record_free(result);
	return refuse("%s has changed during the merge", line->path);
}

static bool
check_twins(struct merge *m, const struct line twins[2])
{
	struct record records[2] = {0};
	const bool are_read = get_result(m, &twins[0], &records[0]) && get_result(m, &twins[1], &records[1]);
	const bool agree = records[0].status == records[1].status && records[0].messages == records[1].messages;

	record_free(&records[0]);
	record_free(&records[1]);
	if (!are_read || agree)
		return are_read;
	return refuse("%s and %s do not belong together: they have different results for seed %" PRIu64
		      ". The program has changed, or its runs do not repeat",
	    twins[0].path, twins[1].path, twins[0].entry.seed);
}

/* Parts may overlap. This leaves one result for each seed. */
static bool
sort_results(struct merge *m)
{
	struct line *lines = m->results.items;
	size_t kept = 0;

	if (m->results.count > 0)
		qsort(lines, m->results.count, sizeof(*lines), by_seed_and_path);
	for (size_t i = 0; i < m->results.count; i++) {
		if (i + 1 == m->results.count || lines[i].entry.seed != lines[i + 1].entry.seed)
			lines[kept++] = lines[i];
		else if (!check_twins(m, &lines[i]))
			return false;
	}
	m->results.count = kept;
	return true;
}

static void
load_screen(struct merge *m, uint64_t seed)
{
	for (size_t i = 0; i < m->screens.count && m->totals.screen.length == 0; i++)
		if (m->screens.items[i].entry.seed == seed && open_part(m, m->screens.items[i].path))
			part_get_screen(fileno(m->file), &m->screens.items[i].entry, &m->totals.screen);
}

static void
print_failure(struct merge *m, struct record *result)
{
	struct buffer *explanation = &result->explanation;

	if (totals_failures(&m->totals) == 0) {
		load_screen(m, result->seed);
		if (m->totals.screen.length > 0)
			explanation = &m->totals.screen;
	}
	if (!m->given.quiet)
		printf("%s%s", buffer_string(&result->report), buffer_string(explanation));
	totals_print_failing(&m->totals, result->seed);
}

/* All 2^64 seeds are one too many to count. */
static void
add_missing(struct merge *m, uint64_t first, uint64_t last)
{
	printf("missing seeds %" PRIu64 "..%" PRIu64 "\n", first, last);
	m->totals.missing += last - first + (last - first < UINT64_MAX);
}

static bool
add_results(struct merge *m)
{
	uint64_t next = m->totals.first_seed;

	for (size_t i = 0; i < m->results.count; i++) {
		const uint64_t seed = m->results.items[i].entry.seed;
		struct record result;

		if (!get_result(m, &m->results.items[i], &result))
			return false;
		if (seed > next)
			add_missing(m, next, seed - 1);
		if (result.cut != CUT_NONE)
			printf("no verdict for seed %" PRIu64 "\n", seed);
		if (result.status != 0 && !record_is_unknown(&result))
			print_failure(m, &result);
		totals_add(&m->totals, &result);
		if (totals_are_final(&m->totals) || seed == m->last_seed)
			return true;
		next = seed + 1;
	}
	add_missing(m, next, m->last_seed);
	return true;
}

static int
conclude(struct merge *m)
{
	struct totals *totals = &m->totals;

	if (m->model_path != NULL && strcmp(m->model.head.version, version_of_eddy) != 0)
		warnx("warning: these are the results of eddy %s. This version may give different runs for the same "
		      "seeds",
		    m->model.head.version);
	if (record_is_unknown(&totals->first_failure) && !totals_fail_together(totals))
		print_failure(m, &totals->first_failure);
	totals_judge(totals, stdout);
	if (totals->in_vain.length > 0 || (totals->failed.count == 0 && totals->outgrown.count > 0)) {
		load_screen(m, totals_shown_seed(totals));
		if (!m->given.quiet)
			fputs(buffer_string(&totals->screen), stdout);
	}
	if (totals->in_vain.length > 0)
		puts(buffer_string(&totals->in_vain));
	else if (totals->status == 0 && !m->given.quiet)
		tried_print(&totals->tried, NULL);
	totals_print(totals, "");
	return totals_save(totals, m->given.summary, m->given.junit);
}

/* ---- the command -------------------------------------------------------------------- */

static bool
check_arguments(struct merge *m, char *const *paths)
{
	if (m->given.seeds == NULL || !options_read_seeds(m->given.seeds, &m->totals.first_seed, &m->last_seed))
		return refuse("merge needs the seeds of the whole sweep, as --seeds N or --seeds FIRST..LAST");
	return *paths != NULL ||
	       refuse("merge needs the files that `eddy sim --part FILE` has written, or their folder");
}

static void
merge_free(struct merge *m)
{
	if (m->file != NULL)
		fclose(m->file);
	totals_free(&m->totals);
	part_free(&m->model);
	json_decref(m->shared);
	json_decref(m->places);
	free(m->results.items);
	free(m->screens.items);
	free(m->paths);
	arena_free(&m->arena);
}

int
merge_main(int argc, char *argv[])
{
	const struct command_syntax syntax = {.usage = usage, .flags = merge_flags};
	struct merge m = {
	    .model.head.subject = {.program = "all", .workload = "eddy"}, .totals.failures_max = UINT64_MAX};
	int status = EXIT_ARGUMENTS;
	char **paths = command_flags_parse(&syntax, &m.given, argc, argv, &status);

	if (paths == NULL)
		return status;
	if (!check_arguments(&m, paths) || !junit_begin("eddy", m.given.junit))
		return EXIT_ARGUMENTS;
	totals_remove_summary(m.given.summary);
	m.totals.subject = &m.model.head.subject;
	m.shared = json_object();
	m.places = json_object();
	status = read_parts(&m, paths) && sort_results(&m) && add_results(&m) ? conclude(&m) : EXIT_ARGUMENTS;
	merge_free(&m);
	return status;
}
