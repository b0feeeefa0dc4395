/* eddy reads no node's files. It only looks at their names, and at the arguments and the runtime of the program. */
#include "node_data.h"

#include <ctype.h>
#include <dirent.h>
#include <stdlib.h>
#include <string.h>

#include "common/runtime/stored_records.h"
#include "harness/cluster/process/program_file.h"
#include "harness/explain/words.h"
#include "harness/network/fault_kinds.h"
#include "harness/os/workdir.h"
#include "harness/run/workload/promise.h"
#include "harness/value/sentence.h"

static void
warn(struct run *run, const char *text)
{
	const char *before = run->warnings.lines;

	run->warnings.lines = before != NULL ? arena_printf(&run->history.arena, "%s\n%s", before, text) : text;
}

/* ---- old data ----------------------------------------------------------------------- */

static bool
is_named_after(const char *name, const char *id)
{
	return strncmp(name, id, strlen(id)) == 0 && !isalnum((unsigned char)name[strlen(id)]);
}

static bool
has_files_of_nodes(const char *path, const struct cluster_options *o)
{
	DIR *folder = opendir(path);
	const struct dirent *entry;
	bool has = false;

	if (folder == NULL)
		return false;
	while (!has && (entry = readdir(folder)) != NULL)
		for (int i = 0; i < o->node_count && !has; i++)
			has = is_named_after(entry->d_name, o->nodes[i]);
	closedir(folder);
	return has;
}

const char *
node_data_begin(struct run *run, const struct cluster_options *o)
{
	struct arena *arena = &run->history.arena;
	struct buffer error = {0};
	char *made = workdir_new(&error);
	const char *directory = made != NULL ? arena_copy(arena, made, strlen(made)) : NULL;
	const char *data = server_data_dir(&o->node);

	if (data != NULL && data[0] != '/')
		data = arena_printf(arena, "%s/%s", directory != NULL ? directory : NODE_DIRECTORY, data);
	if (data != NULL && has_files_of_nodes(data, o))
		warn(run, arena_printf(arena,
			      SENTENCE("old-data directory",
				  "The nodes began with old data: %s held their files before this run. The checkers "
				  "assume an empty start, so give each run a new --data-dir, or a relative one."),
			      data));
	free(made);
	buffer_free(&error);
	return directory;
}

const char *
node_data_may_be_old(struct arena *arena, const struct node_options *node, bool is_maelstroms)
{
	const char *data = server_data_dir(node);

	if (data == NULL || (data[0] != '/' && !is_maelstroms) || node_data_is_refused(node->bin))
		return NULL;
	return arena_printf(arena,
	    SENTENCE("maybe-old-data directory", "The directory %s may have held the data of an earlier test. The "
						 "checkers assume an empty start, so give each test a new --data-dir."),
	    data);
}

/* ---- no disk ------------------------------------------------------------------------ */

/* Returns the name of the node in eddy that a program is, or NULL. It has that name, and its row or its promise. */
static const char *
node_of(const char *bin)
{
	const char *node = strrchr(bin, '/') != NULL ? strrchr(bin, '/') + 1 : bin;
	const struct node_about *about = promise_of_node(node);
	const char *text = about == NULL ? NULL : about->row != NULL ? about->row : about->promise;

	return text != NULL && program_has_text(bin, text) ? node : NULL;
}

bool
node_data_is_refused(const char *bin)
{
	const char *node = bin != NULL ? node_of(bin) : NULL;

	return node != NULL && promise_in_program(node)->durable_sibling != NULL;
}

/* A linked program shows whether it reads any records. Of another one, only the file can tell. */
static bool
takes_disk(const struct cluster *cluster, const struct cluster_options *o)
{
	if (o->node.program == NULL)
		return program_has_text(o->node.bin, STORED_RECORDS_NO_JSON);
	for (int i = 0; cluster != NULL && i < o->node_count; i++) {
		const struct server *server = cluster_server(cluster, i);

		if (server != NULL && server_wants_disk(server))
			return true;
	}
	return false;
}

/* Maelstrom restarts all that it has killed. The value of :kill is a map with these nodes as its keys. */
static bool
was_restarted(const struct history *history, const struct cluster *cluster, int node, const char *id)
{
	if (cluster != NULL)
		return cluster_server(cluster, node) != NULL && server_incarnation(cluster_server(cluster, node)) > 0;
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].process == PROCESS_NEMESIS && strcmp(history->ops[i].f, "kill") == 0 &&
		    value_get(history->ops[i].value, id) != NULL)
			return true;
	return false;
}

/* `node` is the built-in node that the program's file is, or NULL. */
static const char *
tell_kills(struct arena *arena, const struct history *history, const struct cluster_options *o,
    const struct cluster *cluster, const char *node)
{
	const struct node_about *about = node != NULL ? promise_of_node(node) : NULL;
	const bool has_no_disk = about != NULL && promise_in_program(node)->durable_sibling != NULL;
	const char *ids = NULL;

	for (int i = 0; i < o->node_count; i++)
		if (was_restarted(history, cluster, i, o->nodes[i]))
			ids = ids != NULL ? arena_printf(arena, "%s, %s", ids, o->nodes[i]) : o->nodes[i];
	if (ids == NULL)
		return NULL;
	if (has_no_disk && promise_includes(about, "kill"))
		return arena_printf(arena,
		    SENTENCE("some-kills nodes why",
			"Some nodes were killed and restarted: %s. This program stores nothing, and survives only some "
			"kills: %s."),
		    ids, about->after_kill);
	if (has_no_disk)
		return arena_printf(arena,
		    SENTENCE("no-survival nodes why",
			"Some nodes were killed and restarted: %s. This program does not survive a kill: %s."),
		    ids, about->after_kill);
	if (server_data_dir(&o->node) != NULL || (about != NULL && about->without_disk == NULL) ||
	    !takes_disk(cluster, o))
		return NULL;
	return arena_printf(arena,
	    SENTENCE("no-disk nodes", "Some nodes were killed and restarted without a disk: %s. A node keeps what it "
				      "stores only if it gets the option --data-dir."),
	    ids);
}

/* ---- other faults ------------------------------------------------------------------- */

static bool
has_fault(const struct history *history, enum fault_kind kind)
{
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].process == PROCESS_NEMESIS && strcmp(history->ops[i].f, faults[kind].start_f) == 0)
			return true;
	return false;
}

/* These are Maelstrom's faults, but for kills. */
static const char *
tell_faults(struct arena *arena, const struct history *history, const char *node)
{
	static const enum fault_kind kinds[] = {FAULT_PARTITION, FAULT_PAUSE};
	const char *beyond = NULL;

	for (size_t i = 0; node != NULL && i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (has_fault(history, kinds[i]) && !promise_includes(promise_of_node(node), faults[kinds[i]].name))
			beyond = words_join(arena, beyond, " and ", faults[kinds[i]].name);
	return beyond != NULL ? promise_unclaimed(arena, node, beyond) : NULL;
}

const char *
node_data_lost(
    struct arena *arena, const struct history *history, const struct cluster_options *o, const struct cluster *cluster)
{
	const char *node = o->node.program == NULL && o->node.bin != NULL ? node_of(o->node.bin) : NULL;

	return words_join(arena, tell_kills(arena, history, o, cluster, node), "\n", tell_faults(arena, history, node));
}

void
node_data_note_kills(struct run *run, const struct cluster *cluster, const struct cluster_options *o)
{
	const char *text = node_data_lost(&run->history.arena, &run->history, o, cluster);

	if (text != NULL)
		warn(run, text);
}
