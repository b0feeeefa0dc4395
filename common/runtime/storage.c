/*
 * The durable state of a node. Records become lines (record_line.h), and the host
 * stores them at the end of the turn, before it sends the turn's messages.
 *
 * A record that can be read is not always on the disk. The node may have been
 * killed before its sync, or have ended because its sync failed. In that case the
 * system may have given up writing some pages, but still show them to readers,
 * and report that the next sync succeeded (Rebello et al., Can Applications
 * Recover from fsync Failures?, 2020). So at each start all records are written
 * anew, and synced, before the node promises anything that depends on them.
 */
#include "core.h"
#include "record_line.h"

constexpr size_t KEPT_BYTES = (size_t)1 << 20; /* a larger buffer is freed after its turn */

/* The kind of line number i among `count` that replace the file. */
static enum record_kind
replaced_kind(size_t i, size_t count)
{
	return i + 1 < count ? RECORD_REPLACED : RECORD_REPLACED_LAST;
}

/* ---- loading ---------------------------------------------------------------- */

/*
 * Takes the file's identity off its intact lines. Returns false, and fails the node, if the file is another one's.
 * Files of earlier formats have no identity, and anybody may open them.
 */
static bool
check_identity(struct node *node, struct record_survey *intact)
{
	struct storage *storage = &node->storage;
	json_auto_t *found = intact->lines > 0 ? identity_read(&storage->loaded, &storage->at) : NULL;
	struct buffer why = {};

	storage->storing.identity = identity_new(node);
	storage->is_named = found != NULL;
	if (found == NULL)
		return true;
	intact->lines--;
	if (identity_matches(found, storage->storing.identity, &why))
		return true;
	if (storage->adopts)
		node_log(node, LOG_LEVEL_WARN, "adopts %s/%s.records, which %s", storage->dir, node->id,
		    buffer_string(&why));
	else
		node_fail(node,
		    "%s/%s.records %s. The file is left alone: use another --data-dir, or start once with --adopt-data "
		    "if these records are meant for this node",
		    storage->dir, node->id, buffer_string(&why));
	buffer_free(&why);
	return storage->adopts;
}

/* Has the host replace the file by its intact records, and save the rest. */
static void
write_anew(struct storage *storage, struct record_survey intact)
{
	struct storing *storing = &storage->storing;
	struct buffer *loaded = &storage->loaded;

	storing->replace = storing->sync = true;
	buffer_append(&storing->cut, loaded->bytes + intact.bytes, loaded->length - intact.bytes);
	loaded->length = intact.bytes;
	for (size_t i = 0, at = storage->at; i < intact.lines; i++) {
		struct record_line line = record_line_next(loaded, &at);
		enum record_kind kind = replaced_kind(i, intact.lines);

		if (line.kind == kind) /* its checksum stays, too */
			buffer_append(&storing->bytes, line.start, line.length + 1);
		else
			record_line_copy(&storing->bytes, kind, &line);
	}
	storage->stored = storing->bytes.length;
}

static bool
can_repair(struct node *node, const struct record_survey *survey)
{
	const struct program *program = node->program;

	return survey->is_shortened && program->repairs_short_file != NULL && program->repairs_short_file(node);
}

bool
storage_load(struct node *node)
{
	struct storage *storage = &node->storage;
	struct record_survey survey;

	if (storage->dir == NULL)
		return true;
	if (!node->host->load(node->host_arg, storage->dir, node->id, &storage->loaded)) {
		node->failed = true;
		return false;
	}
	survey = record_line_survey(&storage->loaded);
	if (survey.damage != NULL && !can_repair(node, &survey)) {
		node_fail(node,
		    "%s/%s.records: line %zu is damaged: %s. The file is left alone: mend it as "
		    "docs/reference/nodes.md says",
		    storage->dir, node->id, survey.lines + 1, survey.damage);
		return false;
	}
	if (!check_identity(node, &survey))
		return false;
	if (survey.is_shortened) {
		storage->end = NODE_FILE_SHORTENED;
		node_log(node, LOG_LEVEL_WARN, "%s/%s.records has lost its end, from byte %zu on", storage->dir,
		    node->id, survey.bytes);
	} else if (survey.bytes < storage->loaded.length) {
		storage->end = NODE_FILE_TORN;
		node_log(node, LOG_LEVEL_WARN,
		    "cut off %zu bytes of records: their write was not finished. They are kept in %s/%s.records.cut",
		    storage->loaded.length - survey.bytes, storage->dir, node->id);
	}
	if (storage->loaded.length > 0)
		write_anew(storage, survey);
	return true;
}

enum node_file_end
node_file_end(const struct node *node)
{
	return node->storage.end;
}

/* A program that has not read the records of an earlier format has no claim to them, so their file stays unnamed. */
void
storage_loaded(struct node *node)
{
	struct storage *storage = &node->storage;

	if (!storage->is_named && storage->at < storage->loaded.length) {
		json_decref(storage->storing.identity);
		storage->storing.identity = NULL;
	}
	json_decref(storage->added);
	storage->added = NULL;
	decoded_free(&storage->record);
	buffer_free(&storage->loaded);
}

/* ---- storing ---------------------------------------------------------------- */

bool
node_is_durable(const struct node *node)
{
	return node->storage.dir != NULL;
}

static void
append_line(struct node *node, enum record_kind kind, json_t *record)
{
	struct storage *storage = &node->storage;
	size_t before = storage->storing.bytes.length;
	size_t length = record_line_write(&storage->storing.bytes, kind, record);

	if (length > node->limits.record)
		node_fail(node, "a record of %zu bytes is longer than %zu", length, node->limits.record);
	storage->stored += storage->storing.bytes.length - before;
	storage->unsynced = !storage->storing.replace;
}

void
node_append(struct node *node, json_t *record)
{
	if (node_is_durable(node))
		append_line(node, node->storage.unsynced ? RECORD_OVERTAKING : RECORD_APPENDED, record);
	json_decref(record);
}

void
node_sync(struct node *node)
{
	node->storage.storing.sync = node_is_durable(node);
}

void
node_rewrite(struct node *node, json_t *records)
{
	struct storage *storage = &node->storage;
	json_t *record;
	size_t i;

	if (node_is_durable(node)) {
		storage->storing.replace = storage->storing.sync = true;
		storage->storing.bytes.length = storage->stored = 0;
		json_array_foreach (records, i, record)
			append_line(node, replaced_kind(i, json_array_size(records)), record);
		storage->rewritten = storage->stored;
	}
	json_decref(records);
}

size_t
node_stored(const struct node *node)
{
	return node->storage.stored;
}

bool
node_is_overgrown(const struct node *node, size_t factor, size_t slack)
{
	return node->storage.stored > factor * node->storage.rewritten + slack;
}

uint64_t
node_syncs(const struct node *node)
{
	return node->storage.syncs;
}

/* ---- for the host ------------------------------------------------------------- */

const struct storing *
node_storing(const struct node *node)
{
	const struct storing *storing = &node->storage.storing;

	return storing->bytes.length > 0 || storing->replace || storing->sync ? storing : NULL;
}

bool
node_wants_disk(const struct node *node)
{
	return node->storage.is_wanted;
}

void
node_has_stored(struct node *node)
{
	struct storing *storing = &node->storage.storing;

	node->storage.syncs += storing->sync;
	node->storage.unsynced &= !storing->sync;
	storing->replace = storing->sync = false;
	buffer_free(&storing->cut);
	storing->bytes.length = 0;
	if (storing->bytes.capacity > KEPT_BYTES)
		buffer_free(&storing->bytes);
}

void
storage_free(struct node *node)
{
	storage_loaded(node);
	json_decref(node->storage.storing.identity);
	buffer_free(&node->storage.storing.bytes);
	buffer_free(&node->storage.storing.cut);
}
