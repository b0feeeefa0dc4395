/* Finds clients among the processes that have names. */
#include <string.h>

#include "audit.h"

#define NO_NUMBER (-1)

static size_t
place_of(const struct op *op)
{
	return (size_t)(PROCESS_OTHER - 1 - op->process);
}

static bool
acts_as_client(const struct op *op, bool (*is_known)(const char *f))
{
	return !op_is_client(op) && op->type != OP_INFO && is_known(op->f);
}

/* NULL: it is the nemesis, under whatever name. */
static const char *
name_of(struct arena *arena, const struct history *history, const struct op *op)
{
	const char *name;

	if (op->process >= PROCESS_OTHER || history->others == NULL)
		return NULL;
	name = check_text(arena, history->others->items[place_of(op)]);
	return strstr(name, "nemesis") == NULL ? name : NULL;
}

static int64_t
highest_process(const struct history *history)
{
	int64_t highest = -1;

	for (size_t i = 0; i < history->count; i++)
		highest = history->ops[i].process > highest ? history->ops[i].process : highest;
	return highest;
}

/* Returns a number for each of history->others, or NULL if none is a client. */
static int64_t *
choose_numbers(
    struct arena *arena, const struct history *history, bool (*is_known)(const char *f), struct value *warnings)
{
	int64_t *numbers = arena_alloc(arena, history->others->count * sizeof(*numbers)),
		last = highest_process(history);
	struct buffer shown = {0};

	for (size_t i = 0; i < history->others->count; i++)
		numbers[i] = NO_NUMBER;
	for (size_t i = 0; i < history->count && last < INT64_MAX; i++) {
		const struct op *op = &history->ops[i];
		const char *name;

		if (op->process >= PROCESS_OTHER || numbers[place_of(op)] != NO_NUMBER ||
		    !acts_as_client(op, is_known) || (name = name_of(arena, history, op)) == NULL)
			continue;
		numbers[place_of(op)] = ++last;
		buffer_printf(&shown, "%s%s is process %lld", shown.length > 0 ? ", " : "", name, (long long)last);
	}
	if (shown.length == 0)
		return NULL;
	value_push(arena, warnings,
	    value_printf(
		arena, "Jepsen ignores named processes, but eddy treats them as clients: %s", buffer_string(&shown)));
	buffer_free(&shown);
	return numbers;
}

static void
warn_of_others(
    struct arena *arena, const struct history *history, bool (*is_known)(const char *f), struct value *warnings)
{
	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		if (op->type != OP_OK || op_is_client(op) || (!is_known(op->f) && name_of(arena, history, op) == NULL))
			continue;
		value_push(arena, warnings,
		    value_printf(arena,
			"operation %lld (:%s) and others of its process were not judged: that process is not a client",
			(long long)op->index, op->f));
		return;
	}
}

const struct history *
audit_number_clients(
    struct arena *arena, const struct history *history, bool (*is_known)(const char *f), struct value *warnings)
{
	const int64_t *numbers = history->others != NULL ? choose_numbers(arena, history, is_known, warnings) : NULL;

	if (numbers != NULL) {
		struct op *ops = history_copy_ops(arena, history);

		for (struct op *op = ops; op < ops + history->count; op++)
			if (op->process < PROCESS_OTHER && numbers[place_of(op)] != NO_NUMBER)
				op->process = numbers[place_of(op)];
		history = history_derive(arena, history, ops, history->count);
	}
	warn_of_others(arena, history, is_known, warnings);
	return history;
}
