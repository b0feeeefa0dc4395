/* Sorts the messages and commits of a history by their keys. */
#include "logs.h"

#include <stdlib.h>

#include "array.h"
#include "harness/os/zeroed_array.h"
#include "harness/value/bisect.h"
#include "kafka.h"

/* Returns the items of an operation's only part, such as [:send key message], if it has so many. Otherwise NULL. */
static const struct value *const *
part_of(const struct op *op, const char *f, size_t count)
{
	if (strcmp(op->f, f) != 0 || !value_is_sequence(op->value) || op->value->count != 1)
		return NULL;
	if (!value_is_sequence(op->value->items[0]) || op->value->items[0]->count != count)
		return NULL;
	return op->value->items[0]->items;
}

const struct value *
logs_polled(const struct op *op)
{
	const struct value *const *poll = review_is_ok(op, "poll") ? part_of(op, "poll", 2) : NULL;

	return poll != NULL && poll[1]->type == VALUE_MAP ? poll[1] : NULL;
}

int64_t
logs_offset_of(const struct value *pair)
{
	return value_is_pair(pair) && pair->items[0]->type == VALUE_INT ? pair->items[0]->integer : NO_OFFSET;
}

size_t
logs_place(const struct known_log *log, int64_t offset)
{
	size_t place;

	BISECT(place, 0, log->message_count, log->messages[place].offset >= offset);
	return place;
}

const struct known_log *
logs_find(const struct known_logs *logs, const struct value *key)
{
	const size_t number = value_table_find(&logs->keys, key);

	return number != VALUE_TABLE_NONE ? &logs->items[number] : NULL;
}

static struct known_log *
add_log(struct known_logs *logs, const struct value *key)
{
	const size_t number = value_table_add(&logs->keys, key);

	ZEROED_ARRAY_EXTEND(logs->items, logs->capacity, number);
	logs->items[number].key = key;
	return &logs->items[number];
}

/* If an offset has two messages, the checker has found that. */
static void
add_message(struct known_log *log, const struct value *pair, const struct op *op)
{
	const int64_t offset = logs_offset_of(pair);
	const size_t place = logs_place(log, offset);

	if (offset == NO_OFFSET || (place < log->message_count && log->messages[place].offset == offset))
		return;
	ARRAY_GROW(log->messages, log->message_count, log->message_capacity);
	memmove(
	    log->messages + place + 1, log->messages + place, (log->message_count++ - place) * sizeof(*log->messages));
	log->messages[place] = (struct known_message){.offset = offset, .value = pair->items[1], .op = op};
}

static void
add_completion(struct known_logs *logs, const struct op *op)
{
	const struct value *const *send = part_of(op, "send", 3);
	const struct value *polled = logs_polled(op), *committed = kafka_notes_of(op).committed;

	if (send != NULL)
		add_message(add_log(logs, send[1]), op->type == OP_OK ? send[2] : NULL, op);
	for (size_t i = 0; polled != NULL && i < polled->count; i += 2) {
		struct known_log *log = add_log(logs, polled->items[i]);

		for (size_t k = 0; value_is_sequence(polled->items[i + 1]) && k < polled->items[i + 1]->count; k++)
			add_message(log, polled->items[i + 1]->items[k], op);
	}
	for (size_t i = 0; committed != NULL && i < committed->count; i += 2) {
		struct known_log *log = add_log(logs, committed->items[i]);

		ARRAY_GROW(log->commits, log->commit_count, log->commit_capacity);
		log->commits[log->commit_count++] =
		    (struct known_commit){.offset = committed->items[i + 1]->integer, .poll = op};
	}
	for (size_t i = 0; i < commits_listed(op); i++)
		add_log(logs, op->value->items[i]);
}

struct known_logs
logs_of(const struct history *history)
{
	struct known_logs logs = {0};

	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].type != OP_INVOKE && op_is_client(&history->ops[i]))
			add_completion(&logs, &history->ops[i]);
	return logs;
}

void
logs_free(struct known_logs *logs)
{
	for (size_t i = 0; i < logs->keys.count; i++) {
		free(logs->items[i].messages);
		free(logs->items[i].commits);
	}
	free(logs->items);
	value_table_free(&logs->keys);
}
