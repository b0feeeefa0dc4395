/* The calls of ENTERED() have no argument that leads to a run, so the present turn is the state of this file. */
#include "handlers.h"

#include "entered.h"

#define FUNCTIONS_MAX 200 /* of one turn; later ones are left out */
#define NO_MESSAGE    (-1)

int entered_turn;

static int turn_count, numbered_count;
static int64_t message_id; /* of the message that has begun the turn */
static struct entered_function *functions[FUNCTIONS_MAX];
static int function_count;

void
entered_note(struct entered_function *f)
{
	if (f->turn == entered_turn || function_count == FUNCTIONS_MAX)
		return;
	f->turn = entered_turn;
	functions[function_count++] = f;
}

static void
tell_function(struct answer_writer *a, struct entered_function *f)
{
	f->number = ++numbered_count;
	answer_begin(a, "function");
	answer_text(a, "file", f->file);
	answer_number(a, "line", f->line);
	answer_end(a);
}

static void
tell_turn(struct answer_writer *a, const char *node, int64_t now, int64_t message)
{
	struct value *numbers;

	if (function_count == 0)
		return;
	for (int i = 0; i < function_count; i++)
		if (functions[i]->number == 0)
			tell_function(a, functions[i]);
	answer_begin(a, "turn");
	numbers = value_collection(&a->arena, VALUE_VECTOR);
	for (int i = 0; i < function_count; i++)
		value_push(&a->arena, numbers, value_int(&a->arena, functions[i]->number));
	answer_number(a, "at", now);
	answer_text(a, "node", node);
	answer_number(a, "message", message);
	answer_value(a, "functions", numbers);
	answer_end(a);
	function_count = 0;
}

void
handlers_note(struct answer_writer *a, enum net_sight sight, const char *node, int64_t now, const struct envelope *e)
{
	switch (sight) {
	case SIGHT_SENT:
		break;
	case SIGHT_RECEIVED:
	case SIGHT_WOKEN:
		message_id = e != NULL ? e->id : NO_MESSAGE;
		entered_turn = ++turn_count;
		function_count = 0;
		break;
	case SIGHT_TIMERS_DONE: /* for the page they are a turn of their own */
		tell_turn(a, node, now, NO_MESSAGE);
		entered_turn = ++turn_count;
		break;
	case SIGHT_DONE:
		tell_turn(a, node, now, message_id);
		entered_turn = 0;
		break;
	}
}
