/* Reads a stored real run. eddy has stored the signature of its own run. That of Maelstrom's comes from judging it. */
#include "real_run.h"

#include <ctype.h>
#include <libgen.h>
#include <sys/param.h>
#include <time.h>

#include "harness/maelstrom/maelstrom_run.h"
#include "harness/options/flags.h"
#include "harness/os/file_read.h"
#include "harness/report/store_index.h"
#include "harness/run/node_data.h"
#include "harness/run/store/store.h"
#include "harness/scenario/scenario.h"
#include "harness/value/listing.h"
#include "harness/value/sentence.h"

#define VARIABLES_BYTES 65536
#define LOG_TAIL_BYTES  (4 << 20) /* the results follow the last line with a time */

bool
real_run_is_in(const char *folder)
{
	struct arena arena = {0};
	const bool is_ours = index_verdict(&arena, folder) != NULL;

	arena_free(&arena);
	return is_ours || maelstrom_run_is_in(folder);
}

/* ---- Maelstrom's ------------------------------------------------------------------------- */

/* If Maelstrom has cut a node off, all else may follow from that. eddy goes on listening to such a node. */
static void
find_failure(struct real_run *real, struct maelstrom_run *m)
{
	struct arena *arena = &m->run.history.arena;
	struct run run = m->run;

	for (size_t i = 0; i < run.protocol.entry_count; i++)
		if (run.protocol.entries[i].cuts_off && !run.protocol.entries[i].warning)
			run.results = check_with(
			    arena, value_collection(arena, VALUE_MAP), "protocol", protocol_result(&run.protocol));
	failure_of_run(real->failure, &run);
	real->has_failed = real->failure[0] != '\0' || run.verdict == VERDICT_INVALID;
}

/*
 * A kill or a pause needs Maelstrom's queue. If a late reply from that queue has made Maelstrom ignore a node, only
 * Maelstrom's way of judging does the same.
 */
static void
follow_queue(struct real_run *real, const struct maelstrom_run *m)
{
	const struct protocol *protocol = &m->run.protocol;

	for (size_t i = 0; i < protocol->entry_count && m->run.results == m->ours; i++)
		if (protocol->entries[i].follows_stall) {
			shell_words_add(&real->flags, "--as-maelstrom");
			real->is_only_ignored = !real->has_failed;
			if (real->is_only_ignored)
				snprintf(real->failure, sizeof(real->failure), "protocol:%s",
				    protocol->entries[i].signature);
			real->has_failed = true;
			return;
		}
	if (faults_stall(m->options.test.nemesis.faults))
		shell_words_add(&real->flags, "--maelstrom-queue");
}

static bool
read_of_maelstrom(struct real_run *real, const char *folder, struct buffer *error)
{
	struct maelstrom_run m;
	const bool is_read = maelstrom_run_read(&m, folder, NULL, error), has_flags = is_read && m.has_flags;

	if (has_flags) {
		if (m.flags.refusal != NULL)
			fprintf(stderr, "eddy: warning: a flag of the run was left out: %s\n", m.flags.refusal);
		shell_words_add_list(&real->flags, m.flags.words.items);
		shell_words_add_list(&real->args, m.flags.args.items);
		real->bin = m.flags.bin != NULL ? arena_printf(real->flags.arena, "%s", m.flags.bin) : NULL;
		maelstrom_run_judge(&m);
		find_failure(real, &m);
		follow_queue(real, &m);
	} else if (is_read) {
		buffer_printf(
		    error, "%s has no jepsen.log with its flags. Give them to `eddy sim WORKLOAD PROGRAM`", folder);
	}
	maelstrom_run_free(&m);
	return has_flags;
}

/* ---- eddy's ------------------------------------------------------------------------------ */

/* In a test, --node gives the name of one node. In a simulation it would give the program. */
static void
take_test_flags(struct real_run *real, char *const *words)
{
	const char *nodes = NULL;

	for (int taken; *words != NULL && strcmp(*words, "--") != 0; words += taken) {
		const struct flag *flag = flag_of_word(*words, IN_TEST);
		const char *value = flag != NULL ? flag_word_value(flag, (const char *const *)words) : NULL;

		taken = value != NULL ? flag_word_count(flag, *words) : 1;
		if (value == NULL || flag->role != ROLE_RUN)
			continue;
		if (strcmp(flag->name, "bin") == 0)
			real->bin = value;
		else if (strcmp(flag->name, "node") == 0 || strcmp(flag->name, "nodes") == 0)
			nodes = words_join(real->flags.arena, nodes, ",", value);
		else
			for (int i = 0; i < taken && (flag->commands & IN_SIM) != 0; i++)
				shell_words_add(&real->flags, words[i]);
	}
	if (nodes != NULL)
		shell_words_add_flag(&real->flags, "--nodes", nodes);
	if (*words != NULL)
		shell_words_add_list(&real->args, words + 1);
}

/* Returns whether a run of eddy's was one of `eddy test`. */
static bool
read_test_command(struct shell_words *line, const struct value *entry)
{
	const char *command = evidence_text(entry, "command");

	if (shell_words_split(line->arena, command, strlen(command), line->items, SHELL_WORDS_MAX / 2) < 2)
		return false;
	scenario_upgrade_words(line->arena, line->items, &line->count);
	return line->count >= 2 && strcmp(line->items[1], "test") == 0;
}

static bool
is_real(struct arena *arena, const char *folder)
{
	return maelstrom_run_is_in(folder) ||
	       read_test_command(&(struct shell_words){.arena = arena}, index_entry_read(arena, folder));
}

/* The link is STORE/latest or STORE/WORKLOAD/latest. */
const char *
real_run_meant(struct arena *arena, const char *folder)
{
	const char *parent = dirname(arena_printf(arena, "%s", folder)), *found = NULL;
	char **runs = listing_paths(arena, parent, "/[0-9]*");
	glob_t all;

	if (strcmp(basename(arena_printf(arena, "%s", folder)), "latest") != 0 || is_real(arena, folder))
		return folder;
	for (; *runs != NULL; runs++)
		if (is_real(arena, *runs))
			found = *runs;
	index_find_runs(parent, &all);
	for (size_t i = 0; i < all.gl_pathc && found == NULL; i++)
		if (is_real(arena, all.gl_pathv[i]))
			found = arena_printf(arena, "%s", all.gl_pathv[i]);
	globfree(&all);
	return found != NULL ? found : folder;
}

static const char *
read_variables(struct arena *arena, const char *folder)
{
	const char *path = arena_printf(arena, "%s/" STORE_VARIABLES, folder);
	struct buffer text = {0};

	if (file_is_regular(path))
		file_read(&text, path, VARIABLES_BYTES);
	return words_take(arena, &text);
}

static bool
read_run(struct real_run *real, struct arena *arena, const char *folder, struct buffer *error)
{
	const struct value *entry = index_entry_read(arena, folder);
	struct shell_words line = {.arena = arena};

	*real = (struct real_run){.flags.arena = arena, .args.arena = arena, .typed.arena = arena};
	if (maelstrom_run_is_in(folder))
		return read_of_maelstrom(real, folder, error);
	if (!read_test_command(&line, entry)) {
		buffer_printf(error,
		    "%s is not a run of `eddy test` or Maelstrom. Name the folder of such a run, or let `eddy why` "
		    "show how to repeat a simulation",
		    folder);
		return false;
	}
	take_test_flags(real, line.items + 2);
	real->variables = read_variables(arena, folder);
	real->has_failed = value_get(entry, "signature") != NULL;
	strlcpy(real->failure, evidence_text(entry, "signature"), sizeof(real->failure));
	return true;
}

/* ---- both ---------------------------------------------------------------------------------- */

/* Returns the time of a line in jepsen.log, which is local time, or -1 if the line has none. */
static int64_t
time_of_line(const char *line)
{
	const int64_t as_utc =
	    isdigit((unsigned char)*line) || *line == '{' ? history_logged_time(line, strchr(line, '\0')) : -1;
	const time_t seconds = (time_t)(as_utc / S_NS);
	struct tm local;

	if (as_utc == -1 || gmtime_r(&seconds, &local) == NULL)
		return -1;
	local.tm_isdst = -1;
	return (int64_t)mktime(&local) * S_NS + as_utc % S_NS;
}

/* The log's times are in its text, so they stay right in a copy of the run. */
static void
read_times(struct real_run *real, struct arena *arena, const char *folder)
{
	FILE *log = fopen(arena_printf(arena, "%s/jepsen.log", folder), "re");
	char *line = NULL;
	size_t size = 0;

	if (log == NULL)
		return;
	if (getline(&line, &size, log) > 0 && time_of_line(line) != -1)
		real->first_ns = time_of_line(line);
	fseeko(log, -LOG_TAIL_BYTES, SEEK_END);
	while (real->first_ns != 0 && getline(&line, &size, log) > 0)
		real->last_ns = MAX(real->last_ns, time_of_line(line) + MS_NS);
	free(line);
	fclose(log);
}

/* The directory of the real run has that run's data. A simulated node starts in an empty one of its own. */
bool
real_run_read(struct real_run *real, struct arena *arena, const char *folder, struct buffer *error)
{
	if (!read_run(real, arena, folder, error))
		return false;
	read_times(real, arena, folder);
	shell_words_add_list(&real->typed, real->args.items);
	server_confine_data_dir(arena, real->args.items);
	if (node_data_is_refused(real->bin))
		real->args.count -= server_drop_data_dir(real->args.items);
	return true;
}

const char *
real_run_caveats(struct real_run *real, struct arena *arena, const char *folder, const struct cluster_options *o)
{
	struct cluster_options was = {.nodes = o->nodes, .node_count = o->node_count};
	struct history history = {};
	struct buffer error = {};
	const char *lost = NULL, *old;

	was.node.bin = real->bin;
	was.node.args = real->typed.items;
	if (real->bin != NULL && history_load(&history, arena_printf(arena, "%s/history.edn", folder), &error))
		lost = node_data_lost(arena, &history, &was, NULL);
	history_free(&history);
	buffer_free(&error);
	old = node_data_may_be_old(arena, &was.node, maelstrom_run_is_in(folder));
	if (old == NULL)
		return lost;
	return words_join(arena, lost, "\n",
	    words_join(
		arena, old, " ", SENTENCE("empty-directory", "Each simulation starts with an empty directory.")));
}
