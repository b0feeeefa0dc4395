/* native.c has noted in the request's step which function the runtime called, and which line called node_defer(). */
#include "open_request.h"

/* Returns the number of the step in which our runtime has called the handler of a message, or 0. */
static size_t
handling_step(const struct execution *x, const struct trace_message *m)
{
	for (size_t i = 1; i <= x->step_count; i++)
		if (x->steps[i].turn.after == m && x->steps[i].handler != NULL)
			return i;
	return 0;
}

static const struct code_line *
last_line_of_handler(const struct execution *x, const struct code_step *step)
{
	size_t i = step->end - 1;

	while (x->visits[i].line->function != step->handler)
		i--;
	return x->visits[i].line;
}

struct episode
open_request_episode(const struct episodes *all, const struct trace_message *request, const char *printed)
{
	const struct execution *x = all->execution;
	const enum unanswered_way way = unanswered_way_of_reply(transcript_entry(all->transcript, request)->reply);
	const size_t number = handling_step(x, request);
	struct episode e = episode_of_open_arrival(all, request);

	if (number == 0 && printed != NULL)
		episode_point_at_error(x, &e, printed);
	if (number == 0 || e.is_stuck)
		return e;
	if (way == UNANSWERED_FORGOTTEN) {
		e.anchor = last_line_of_handler(x, &x->steps[number]);
		e.label =
		    execution_is_bare(e.anchor) ? "returns without a reply" : "is its last line"; /* if optimised */
	} else if (x->steps[number].deferral != NULL) {
		e.anchor = x->steps[number].deferral;
		e.label = "defers the request";
	} else {
		return e;
	}
	e.step = number;
	e.stack = NULL;
	return e;
}

void
open_request_put(struct value *map, struct execution *x, const struct finding *finding)
{
	const size_t number = finding->unanswered.request != NULL ? handling_step(x, finding->unanswered.request) : 0;
	struct arena *arena = &x->arena;

	if (number == 0)
		return;
	value_put_string(arena, map, "handler", value_string(arena, x->steps[number].handler->name));
	if (x->steps[number].deferral != NULL)
		value_put_string(
		    arena, map, "deferred-at", value_string(arena, execution_place(x, x->steps[number].deferral)));
}
