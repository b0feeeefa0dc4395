/* Finds the line that sent each message, by comparing the stacks of all messages. */
#include "senders.h"

#include <sys/param.h>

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

/* The quotes may be escaped, as in JSON that is written by hand. */
static bool
names_type(const struct code_line *line, const char *type)
{
	const char *text = execution_text(line);

	for (const char *at = text; *type != '\0' && (at = strstr(at, type)) != NULL; at++)
		if (at > text && strchr("\"'", at[-1]) != NULL &&
		    at[strlen(type) + (at[strlen(type)] == '\\')] == at[-1])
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

/*
 * Returns the last line of a step that is no routine, before a message was printed. It sets `names` if one of them has
 * the message's type. For a batch of messages it prefers such a line.
 */
static struct sender
last_line_in(const struct execution *x, size_t step, const struct code_sending *sending, const char *type, bool *names)
{
	struct sender last = {.is_before = true, .step = step};

	for (size_t i = x->steps[step].first; i < MIN(x->steps[step].end, sending->visits); i++) {
		if (!x->visits[i].line->is_routine && x->visits[i].values == NULL &&
		    !execution_is_bare(x->visits[i].line)) {
			if (!sending->is_batched || !*names || names_type(x->visits[i].line, type))
				last.line = x->visits[i].line;
			*names |= names_type(last.line, type);
		}
	}
	return last;
}

/*
 * A strand that only writes has no such line, and has got the message from another one in this turn. If there are
 * several, that must be the only one that has spelled out the message's type.
 */
static struct sender
last_line_before(struct execution *x, const struct code_sending *sending, const char *type)
{
	const struct code_step *own = &x->steps[sending->step];
	const bool has_helper = sending->stack.count > 1 && is_in_helper(x, sending->stack.frames[0]);
	struct sender found[2] = {0}; /* of all strands, and of those that name the type */
	bool is_ambiguous[2] = {false};

	for (size_t step = sending->step; step > 0 && x->steps[step].turn.number == own->turn.number; step--) {
		bool names = false;
		const struct sender last = last_line_in(x, step, sending, type, &names);

		if (last.line != NULL && x->steps[step].strand == own->strand)
			return last;
		for (int i = 0; last.line != NULL && i < (names ? 2 : 1); i++) {
			if (found[i].line == NULL)
				found[i] = last;
			is_ambiguous[i] |= x->steps[found[i].step].strand != x->steps[step].strand;
		}
	}
	if (found[0].line == NULL) /* init has run the same lines */
		return (struct sender){.line = sending->stack.frames[has_helper ? 1 : 0], .step = sending->step};
	return !is_ambiguous[0] ? found[0] : !is_ambiguous[1] ? found[1] : (struct sender){0};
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
	} else if (x->detail == WATCH_SENDS && x->visit_count > 0 && !x->steps[sending->step].turn.has_lines) {
		sender.needs_lines = true;
	} else {
		sender = last_line_before(x, sending, type);
	}
	return sender;
}

/*
 * People copy a library for nodes into their folder. It is the file that writes the replies to clients, if only other
 * files spell out their types. All its lines then count as routine.
 */
static void
find_library(struct execution *x)
{
	const struct code_file *writer = NULL;
	struct number_map seen = {0};
	bool is_named = false, is_named_there = false;

	for (size_t i = 0; i < x->trace->message_count; i++) {
		const struct trace_message *m = &x->trace->messages[i];

		if (x->sendings[i] == NULL || x->sendings[i]->stack.count == 0 || !trace_is_client(x->trace, m->dest) ||
		    strcmp(m->type, "error") == 0 || ++*number_map_add(&seen, trace_type(m), 0) > 1)
			continue;
		if (writer == NULL && strcmp(m->type, "init_ok") == 0)
			writer = x->sendings[i]->stack.frames[0]->function->file;
		if (writer == NULL || strcmp(m->type, "init_ok") == 0)
			continue;
		for (size_t j = 0; j < x->visit_count; j++)
			if (!x->visits[j].line->is_routine && names_type(x->visits[j].line, m->type))
				*(x->visits[j].line->function->file == writer ? &is_named_there : &is_named) = true;
	}
	for (size_t j = 0; is_named && !is_named_there && j < x->visit_count; j++)
		if (x->visits[j].line->function->file == writer)
			x->visits[j].line->is_routine = x->visits[j].line->function->is_copied = true;
	number_map_free(&seen);
}

const struct sender *
senders_find(struct execution *x)
{
	const struct trace *trace = x->trace;
	struct sender *senders = arena_zero(&x->arena, trace->message_count * sizeof(*senders));
	struct number_map types = {0};

	find_library(x);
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
