/* Compares the stacks of all messages. */
#include "senders.h"

#include "fnv.h"

#define TYPE_BITS 64

/* What has been sent through a line, from one of its callers. */
struct path {
	const struct code_line *caller;
	uint64_t types; /* a bit for each */
	struct path *next;
};

struct paths {
	struct path *first;
};

static struct paths *
paths_through(struct execution *x, const struct code_line *line)
{
	return execution_object(x, fnv_text((uintptr_t)line, "paths"), sizeof(struct paths));
}

static void
note_stack(struct execution *x, const struct code_stack *stack, uint64_t type)
{
	for (size_t i = 0; i + 1 < stack->count; i++) {
		struct path **path = &paths_through(x, stack->frames[i])->first;

		while (*path != NULL && (*path)->caller != stack->frames[i + 1])
			path = &(*path)->next;
		if (*path == NULL)
			*path = arena_zero(&x->arena, sizeof(**path));
		(*path)->caller = stack->frames[i + 1];
		(*path)->types |= type;
	}
}

static bool
is_in_helper(struct execution *x, const struct code_line *line)
{
	for (const struct path *a = paths_through(x, line)->first; a != NULL; a = a->next)
		for (const struct path *b = a->next; b != NULL; b = b->next)
			if ((a->types & b->types) == 0)
				return true;
	return false;
}

static bool
names_type(const struct code_line *line, const char *type)
{
	const char *text = execution_text(line);

	for (const char *at = text; *type != '\0' && (at = strstr(at, type)) != NULL; at++)
		if (at > text && strchr("\"'", at[-1]) != NULL && at[strlen(type)] == at[-1])
			return true;
	return false;
}

/*
 * A line that spells out the message's type is its sender in any case. Beyond routine, only one helper is skipped: in a
 * short run, callers may differ in their types by chance.
 */
static size_t
count_helpers(struct execution *x, const struct code_stack *stack, const char *type)
{
	size_t count = 0;

	for (size_t i = 0; i < stack->count; i++)
		if (names_type(stack->frames[i], type))
			return i;
	while (count < stack->count && stack->frames[count]->is_routine)
		count++;
	if (count + 1 < stack->count && !stack->frames[count + 1]->is_routine && is_in_helper(x, stack->frames[count]))
		count++;
	return count;
}

/* A strand that only writes has no such line. It has then been given the message by another one in this turn. */
static struct sender
last_line_before(const struct execution *x, const struct code_sending *sending)
{
	const struct code_step *own = &x->steps[sending->step];

	for (const struct code_step *step = own; step > x->steps && step->turn.number == own->turn.number; step--) {
		if (step->strand != own->strand && !own->strand->is_lasting)
			continue;
		for (size_t i = step == own ? sending->visits : step->end; i > step->first; i--)
			if (!x->visits[i - 1].line->is_routine && x->visits[i - 1].values == NULL)
				return (struct sender){x->visits[i - 1].line, true, (size_t)(step - x->steps)};
	}
	return (struct sender){0};
}

static struct sender
sender_of(struct execution *x, const struct code_sending *sending, const char *type)
{
	const struct code_stack *stack = &sending->stack;
	const size_t helpers = count_helpers(x, stack, type);
	struct sender sender = {.step = sending->step};

	if (helpers < stack->count) {
		for (size_t i = 0; i < helpers; i++)
			stack->frames[i]->function->is_helper |= !stack->frames[i]->is_routine;
		sender.line = stack->frames[helpers];
	} else if (last_line_before(x, sending).line != NULL) {
		sender = last_line_before(x, sending);
	} else if (stack->count > 0) {
		sender.line = stack->frames[0];
	}
	return sender;
}

const struct sender *
senders_find(struct execution *x)
{
	const struct trace *trace = x->trace;
	struct sender *senders = arena_zero(&x->arena, trace->message_count * sizeof(*senders));
	struct number_map types = {0};

	for (size_t i = 0; i < trace->message_count; i++) {
		if (x->sendings[i] != NULL) {
			const int64_t type =
			    *number_map_add(&types, trace_type(&trace->messages[i]), (int64_t)types.count);

			note_stack(x, &x->sendings[i]->stack, UINT64_C(1) << type % TYPE_BITS);
		}
	}
	for (size_t i = 0; i < trace->message_count; i++)
		if (x->sendings[i] != NULL)
			senders[i] = sender_of(x, x->sendings[i], trace->messages[i].type);
	number_map_free(&types);
	return senders;
}
