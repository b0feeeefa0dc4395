/* Makes operations of maps: takes what has a member in struct op, and keeps the rest as it is. */
#include <math.h>
#include <string.h>

#include "history_reader.h"

#define OTHERS_MAX 100 /* processes that are not numbers */

/* ---- members ------------------------------------------------------------------------- */

static const char *const names[HISTORY_OTHER] = {
    [HISTORY_INDEX] = "index",
    [HISTORY_TIME] = "time",
    [HISTORY_TYPE] = "type",
    [HISTORY_PROCESS] = "process",
    [HISTORY_F] = "f",
    [HISTORY_VALUE] = "value",
    [HISTORY_ERROR] = "error",
    [HISTORY_EXCEPTION] = "exception",
    [HISTORY_FINAL] = "final?",
    [HISTORY_NODE] = "node",
    [HISTORY_CLIENT] = "client",
};

const char *
history_member_name(enum history_member member)
{
	return names[member];
}

enum history_member
history_member_of(const struct value *key)
{
	int member = 0;

	while (member < HISTORY_OTHER && !value_is_keyword(key, names[member]))
		member++;
	return (enum history_member)member;
}

/* A loose history may have nil for a number that is not known, and programs in other languages write 5.0 or "5" for 5.
 */
static const struct value *
loose_number(struct history_reader *reader, const struct value *value)
{
	if (reader->loose && value->type == VALUE_STRING && value->length > 0 &&
	    strspn(value->text, "0123456789") == value->length)
		return value_integer_text(&reader->scratch, value->text, value->length);
	if (!reader->loose || value->type != VALUE_REAL || !(value->real >= 0 && value->real < (double)INT64_MAX))
		return value;
	return value_int(&reader->scratch, (int64_t)value->real);
}

static bool
take_integer(struct history_reader *reader, const struct value *value, const char *what, int64_t *number)
{
	value = loose_number(reader, value);
	if (value->type == VALUE_NIL && reader->loose)
		return true;
	if (value->type != VALUE_INT)
		return history_refuse(reader, what, value);
	*number = value->integer;
	return true;
}

/* Seconds become nanoseconds. A time too large for that counts milliseconds or microseconds since 1970. */
static void
scale_times(struct history_reader *reader, double time)
{
	struct history *history = reader->history;

	reader->time_unit = SECOND_NS;
	while (reader->time_unit > 1 && time * (double)reader->time_unit > (double)INT64_MAX / 2)
		reader->time_unit /= 1000;
	for (size_t i = 0; i < history->count; i++)
		if (history->ops[i].time > 0 &&
		    __builtin_mul_overflow(history->ops[i].time, reader->time_unit, &history->ops[i].time))
			history->ops[i].time = INT64_MAX;
}

/* A time such as 1.25 keeps its fraction, since the order of operations may depend on it. */
static bool
take_time(struct history_reader *reader, const struct value *value, int64_t *time)
{
	bool is_real = value->type == VALUE_REAL;

	if (!is_real)
		value = loose_number(reader, value);
	if (reader->loose && reader->time_unit == 0 && is_real && value->real > floor(value->real))
		scale_times(reader, value->real);
	if (reader->time_unit != 0 && (is_real || (value->type == VALUE_INT && value->integer >= 0)))
		value = value_real(
		    &reader->scratch, (is_real ? value->real : (double)value->integer) * (double)reader->time_unit);
	return take_integer(reader, value, ":time must be an integer of 63 bits", time);
}

static bool
take_type(struct history_reader *reader, const struct value *value, struct history_pending *pending)
{
	int type;

	for (type = OP_INVOKE; type <= OP_INFO; type++)
		if (value_is_keyword(value, op_type_name((enum op_type)type))) {
			pending->op.type = (enum op_type)type;
			pending->has_type = true;
			return true;
		}
	return history_refuse(reader, ":type must be :invoke, :ok, :fail or :info", value);
}

/* Gives a number to a process that has a name instead. Equal names get the same number. */
static int64_t
other_process(struct history_reader *reader, const struct value *name)
{
	struct history *history = reader->history;
	size_t i;

	if (history->others == NULL)
		history->others = value_collection(&history->arena, VALUE_VECTOR);
	for (i = 0; i < history->others->count; i++)
		if (value_equal(history->others->items[i], name))
			return PROCESS_OTHER - 1 - (int64_t)i;
	value_push(&history->arena, history->others, value_pool_copy(&reader->pool, name));
	return PROCESS_OTHER - (int64_t)history->others->count;
}

static bool
take_process(struct history_reader *reader, const struct value *value, struct history_pending *pending)
{
	struct history *history = reader->history;

	value = loose_number(reader, value);
	if (value->type == VALUE_NIL && reader->loose)
		return true;
	pending->has_process = true;
	if (value_is_keyword(value, "nemesis")) {
		pending->op.process = PROCESS_NEMESIS;
		return true;
	}
	if (value->type == VALUE_INT && value->integer >= 0) {
		pending->op.process = value->integer;
		return true;
	}
	if (value_is_integer(value))
		return history_refuse(reader, ":process must not be negative, nor beyond 63 bits", value);
	pending->op.process = other_process(reader, value);
	value_put_keyword(&reader->scratch, pending->extra, "process", value);
	if (history->others->count > OTHERS_MAX)
		return history_refuse(reader, "too many processes that are not integers", NULL);
	return true;
}

static bool
take_f(struct history_reader *reader, const struct value *value, struct history_pending *pending)
{
	if (value->type == VALUE_NIL && reader->loose)
		return true;
	if (value->type != VALUE_KEYWORD || memchr(value->text, '\0', value->length) != NULL)
		return history_refuse(reader, ":f must be a keyword", value);
	pending->op.f = value->text;
	return true;
}

/*
 * What has no member in the struct goes to `extra`: unknown keys, and also :error nil and a :final?
 * other than true.
 */
bool
history_op_take(struct history_reader *reader, struct history_pending *pending, enum history_member member,
    const struct value *key, const struct value *value)
{
	struct op *op = &pending->op;

	switch (member) {
	case HISTORY_INDEX:
		return take_integer(reader, value, ":index must be an integer of 63 bits", &op->index);
	case HISTORY_TIME:
		return take_time(reader, value, &op->time);
	case HISTORY_TYPE:
		return take_type(reader, value, pending);
	case HISTORY_PROCESS:
		return take_process(reader, value, pending);
	case HISTORY_F:
		return take_f(reader, value, pending);
	case HISTORY_VALUE:
		op->value = value;
		return true;
	case HISTORY_NODE:
		pending->node = value;
		return true;
	case HISTORY_CLIENT:
		pending->client = value;
		return true;
	case HISTORY_ERROR:
		op->error = value->type != VALUE_NIL ? value : NULL;
		break;
	case HISTORY_EXCEPTION:
		op->exception = value->type != VALUE_NIL ? value : NULL;
		break;
	case HISTORY_FINAL:
		op->final = value->type == VALUE_BOOL && value->boolean;
		break;
	default:
		break;
	}
	if ((member == HISTORY_ERROR && op->error != NULL) || (member == HISTORY_EXCEPTION && op->exception != NULL) ||
	    (member == HISTORY_FINAL && op->final))
		return true;
	value_put(&reader->scratch, pending->extra, key != NULL ? key : value_keyword(&reader->scratch, names[member]),
	    value);
	return true;
}

/* ---- whole operations ------------------------------------------------------------------- */

/* Clients are called c0, c1, ... Elsewhere these two keys may have another meaning, and are kept as they are. */
static void
take_client(struct arena *arena, struct history_pending *pending)
{
	const struct value *node = pending->node, *client = pending->client;
	int end = 0;

	if (node != NULL && node->type == VALUE_STRING && client != NULL && client->type == VALUE_STRING &&
	    sscanf(client->text, "c%9d%n", &pending->op.client, &end) == 1 && (size_t)end == client->length) {
		pending->op.node = node->text;
		return;
	}
	pending->op.client = 0;
	if (node != NULL)
		value_put_keyword(arena, pending->extra, "node", node);
	if (client != NULL)
		value_put_keyword(arena, pending->extra, "client", client);
}

/* Other tools have other names for :time. Where there is one, too, these are a database's own. */
static bool
take_other_time(struct history_reader *reader, struct history_pending *pending)
{
	static const char *const others[] = {"timestamp", "ts", "time-ns", "time_ns", "time-ms", "time_ms"};

	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]) && pending->op.time < 0; i++) {
		const struct value *time = value_get(pending->extra, others[i]);

		if (time != NULL && (time->type == VALUE_INT || time->type == VALUE_REAL))
			return take_time(reader, time, &pending->op.time);
	}
	return true;
}

/*
 * Elle needs neither :f nor :process. An operation without :f is a transaction. Those without a process all belong to
 * the same one, so a history must not have them among others.
 */
static bool
complete(struct history_reader *reader, struct history_pending *pending)
{
	if (!reader->loose)
		return true;
	if (pending->extra->count > 0 && !take_other_time(reader, pending))
		return false;
	if (pending->op.f == NULL && value_is_sequence(pending->op.value))
		pending->op.f = "txn";
	if (reader->history->count > 0 && pending->has_process == reader->anonymous)
		return history_refuse(reader, "some operations have a :process, and some have none", NULL);
	reader->anonymous = !pending->has_process;
	pending->has_process = true;
	return true;
}

struct history_pending
history_op_begin(struct history_reader *reader)
{
	return (struct history_pending){
	    .op = {.index = (int64_t)reader->history->count, .time = -1, .value = &value_nil},
	    .extra = value_collection(&reader->scratch, VALUE_MAP),
	};
}

bool
history_op_end(struct history_reader *reader, struct history_pending *pending)
{
	if (!complete(reader, pending) || !pending->has_type || !pending->has_process || pending->op.f == NULL)
		return false;
	take_client(&reader->scratch, pending);
	if (pending->extra->count > 0)
		pending->op.extra = value_pool_copy(&reader->pool, pending->extra);
	history_append_indexed(reader->history, &pending->op);
	history_reader_advance(reader);
	return true;
}

bool
history_take(struct history_reader *reader, const struct value *map)
{
	struct history_pending pending = history_op_begin(reader);
	const struct value *kept;

	if (map->type == VALUE_TAGGED && strcmp(value_tag(map), "jepsen.history.Op") == 0)
		map = map->items[0];
	if (map->type != VALUE_MAP)
		return history_refuse(reader, "an operation must be a map", map);
	for (size_t i = 0; i < map->count; i += 2) {
		enum history_member member = history_member_of(map->items[i]);

		kept =
		    member <= HISTORY_FLEETING ? map->items[i + 1] : value_pool_copy(&reader->pool, map->items[i + 1]);
		if (!history_op_take(reader, &pending, member, map->items[i], kept))
			return false;
	}
	if (history_op_end(reader, &pending))
		return true;
	if (reader->error->length == 0 && value_get(map, "valid?") != NULL)
		buffer_append_string(reader->error, HISTORY_IS_RESULT);
	else if (reader->error->length == 0)
		history_refuse(reader, "an operation must have :type, :process and :f", map);
	return false;
}

bool
op_error_is(const struct op *op, const char *name)
{
	const struct value *error = op->error;

	return value_is_keyword(value_is_sequence(error) && error->count > 0 ? error->items[0] : error, name);
}
