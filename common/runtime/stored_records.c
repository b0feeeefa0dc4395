/* Gives a program the records that storage.c has loaded. The linker leaves this file out if it never asks for them. */
#include "stored_records.h"

#include "core.h"
#include "record_line.h"
#include "wire_direct.h"

struct decoded *
wire_direct_next_record(struct node *node)
{
	struct storage *storage = &node->storage;
	struct record_line line;

	storage->is_wanted = true;
	if (storage->at >= storage->loaded.length || node->failed)
		return NULL;
	line = record_line_next(&storage->loaded, &storage->at);
	if (decode_body_lazily(&storage->record, line.json, line.json_length))
		return &storage->record;
	node_fail(node, STORED_RECORDS_NO_JSON, line.length < 200 ? (int)line.length : 200, line.start);
	return NULL;
}

json_t *
node_next_record(struct node *node)
{
	struct storage *storage = &node->storage;
	struct decoded *decoded;
	json_t *record, *added;

	if (storage->added_at < json_array_size(storage->added))
		return json_array_get(storage->added, storage->added_at++);
	if ((decoded = wire_direct_next_record(node)) == NULL)
		return NULL;
	record = decoded_body(decoded);
	if ((added = migration_apply(node->program, record)) != NULL) {
		if (storage->added == NULL)
			storage->added = json_array();
		json_array_append_new(storage->added, added);
	}
	return record;
}
