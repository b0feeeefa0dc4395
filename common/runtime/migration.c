/*
 * Brings the records of earlier releases up to date, before node_next_record() returns them.
 *
 * Nodes keep a client's key under its canonical text. Earlier releases left that text to jansson, so their records may
 * spell a floating-point key otherwise (canonical.h). A key cannot be told from any other string, so the table below
 * says where the records of each built-in program have their keys. The file keeps its lines until the node compacts it,
 * so a record may be migrated at many starts.
 *
 * The engines that store whole state machines need no row: kv_map_restore() takes snapshots in either spelling.
 */
#include <stdlib.h>
#include <string.h>

#include "canonical.h"
#include "core.h"

/* Returns a new string with today's spelling of a stored key, or NULL if the key needs no change or is no string. */
static json_t *
respelled(const json_t *key)
{
	char *text = json_is_string(key) ? canonical_respell(json_string_value(key)) : NULL;
	json_t *string = text != NULL ? json_string(text) : NULL;

	free(text);
	return string;
}

/* Respells the key at this index of an array. Returns whether it has changed. */
static bool
respell_item(json_t *array, size_t index)
{
	json_t *key = respelled(json_array_get(array, index));

	return key != NULL && json_array_set_new(array, index, key) == 0;
}

/*
 * Returns whether a record of tables.h sets a key of this table. A removal keeps its spelling, and so removes nothing:
 * some releases have moved the value to today's key themselves, and then removed the old one.
 */
static bool
sets_key_of(const json_t *record, const char *table)
{
	const char *name = json_string_value(json_array_get(record, 0));

	return json_array_size(record) > 2 && name != NULL && strcmp(name, table) == 0;
}

/* ---- the programs ----------------------------------------------------------- */

static json_t *
migrate_abd(json_t *record)
{
	if (sets_key_of(record, "versions"))
		respell_item(record, 1);
	return NULL;
}

/* With its new spelling a key has other homes on the ring, so its versions need a hint. */
static json_t *
migrate_dynamo(json_t *record)
{
	if (sets_key_of(record, "hints"))
		respell_item(record, 1);
	if (sets_key_of(record, "versions") && respell_item(record, 1))
		return json_pack("[s, O, b]", "hints", json_array_get(record, 1), true);
	return NULL;
}

/* A record is an array of versions, each of which begins with its key. */
static json_t *
migrate_hat(json_t *record)
{
	for (size_t i = 0; i < json_array_size(record); i++)
		respell_item(json_array_get(record, i), 0);
	return NULL;
}

static void
respell_update(json_t *update)
{
	json_t *key = respelled(json_object_get(update, "key"));

	if (key != NULL)
		json_object_set_new(update, "key", key);
}

/* A record has one update, or a copy of the registers with the updates that are not committed. */
static json_t *
migrate_chain(json_t *record)
{
	const json_t *pending = json_object_get(json_object_get(record, "copy"), "pending");

	respell_update(json_object_get(record, "update"));
	for (size_t i = 0; i < json_array_size(pending); i++)
		respell_update(json_array_get(pending, i));
	return NULL;
}

static const struct {
	const char *program;
	json_t *(*migrate)(json_t *record);
} migrations[] = {
    {"lin-kv-chain", migrate_chain},
    {"register-abd", migrate_abd},
    {"register-dynamo", migrate_dynamo},
    {"txn-rw-register-hat", migrate_hat},
};

json_t *
migration_apply(const struct program *program, json_t *record)
{
	for (size_t i = 0; program->name != NULL && i < sizeof(migrations) / sizeof(*migrations); i++)
		if (strcmp(migrations[i].program, program->name) == 0)
			return migrations[i].migrate(record);
	return NULL;
}
