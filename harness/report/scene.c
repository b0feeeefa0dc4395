/* Chooses as much of a long run as a browser can show without delay. */
#include "scene.h"

#include <stdlib.h>
#include <string.h>

#include "bands.h"
#include "harness/explain/finding.h"
#include "harness/run/store/remarks.h"
#include "harness/run/workload/workload.h"

#define EVENTS_MIN   200
#define REMARKS_COST ((size_t)3 << 20) /* about the bytes that remarks may add to a page */

/* The browser puts each state together again, so what a change keeps of the last one is not quite free. */
static size_t
cost_of_remarks(const struct remarks *remarks, size_t first, size_t end)
{
	size_t cost = 0;

	for (size_t i = 0; i < remarks->count && remarks->items[i].at.place <= end; i++) {
		const struct remark *remark = &remarks->items[i];

		if (remark->at.place >= first)
			cost += 30 + strlen(remark->text) + (remark->head + remark->tail) / 16;
	}
	return cost;
}

/*
 * What happens in an interval comes after the focus; what leads to any other failure comes before it. If the decisive
 * message is too long before the failure, the window is around that message.
 */
static void
place_window(struct scene *s, size_t events)
{
	size_t count = s->recording->trace->event_count;
	size_t before = s->focus.from_ns < s->focus.to_ns ? events / 2 : events / 10 * 9;
	const struct trace_message *decisive = s->focus.decisive;

	s->first = s->focus.place > before ? s->focus.place - before : 0;
	if (decisive != NULL && decisive->sent < s->first)
		s->first = decisive->sent > events / 10 ? decisive->sent - events / 10 : 0;
	s->end = s->first + events < count ? s->first + events : count;
	s->first = s->end > events ? s->end - events : 0;
}

static void
find_flow(struct scene *s)
{
	const struct trace_event *events = s->recording->trace->events;
	size_t first = s->first, end = s->end;

	while (first < end && events[first].what != TRACE_SEND)
		first++;
	while (first < end && events[end - 1].what != TRACE_SEND)
		end--;
	s->flow = first < end ? flow_find(s->recording, events[first].message, (size_t)events[end - 1].message + 1)
			      : flow_find(s->recording, 0, 0);
}

void
scene_make(struct scene *s, const struct recording *r)
{
	size_t events = 2 * SCENE_MESSAGES;

	*s = (struct scene){.recording = r, .focus = focus_find(r)};
	do {
		place_window(s, events);
		events /= 2;
	} while (events >= EVENTS_MIN && cost_of_remarks(r->remarks, s->first, s->end) > REMARKS_COST);
	find_flow(s);
	s->spells = spells_find(r, &s->arena, &s->spell_count);
	s->gallery = (struct gallery){.arena = &s->arena, .end_ns = history_end(r->history)};
	if (r->workload != NULL && r->workload->checker.explain.pictures != NULL)
		r->workload->checker.explain.pictures(
		    &s->gallery, &(struct evidence){.history = r->history, .results = r->results});
}

void
scene_free(struct scene *s)
{
	flow_free(&s->flow);
	free(s->spells);
	arena_free(&s->arena);
}

int
scene_compare_servers(const struct trace_endpoint *one, const struct trace_endpoint *other)
{
	size_t length = strlen(one->name), other_length = strlen(other->name);

	if (one->kind != other->kind)
		return one->kind < other->kind ? -1 : 1;
	return length != other_length ? (length > other_length) - (length < other_length)
				      : strcmp(one->name, other->name);
}
