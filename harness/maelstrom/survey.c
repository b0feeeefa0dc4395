/* Counts as maelstrom.net.checker does. A message is in the journal twice, so damage to one copy shows. */
#include "survey.h"

#include <sys/param.h>

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>

#include "array.h"
#include "harness/cluster/bad_line.h"
#include "harness/value/digest.h"

static bool
involves_client(const struct net_event *event)
{
	return event->src->text[0] == 'c' || event->dest->text[0] == 'c';
}

/* Returns 7 for "c7", and -1 for what is no client. */
static int
client_number_of(const struct value *name)
{
	const char *error = "";
	const int number = name->text[0] == 'c' ? (int)strtonum(name->text + 1, 0, INT_MAX, &error) : 0;

	return error == NULL ? number : -1;
}

static size_t
add_endpoint(struct survey *t, const struct value *name)
{
	size_t number = value_table_find(&t->names, name);

	if (number != VALUE_TABLE_NONE)
		return number;
	number = value_table_add(&t->names, value_copy(&t->arena, name));
	ARRAY_GROW(t->endpoints, number, t->endpoint_capacity);
	t->endpoints[number] = (struct survey_endpoint){.newest_id = -1};
	return number;
}

static void
count_event(struct survey *t, const struct net_event *event)
{
	struct net_count *part = involves_client(event) ? &t->net.clients : &t->net.servers;
	const size_t number = add_endpoint(t, event->is_send ? event->src : event->dest);
	struct survey_endpoint *endpoint = &t->endpoints[number];

	t->last_time = event->time;
	if (event->is_send) {
		t->net.all.sent++;
		part->sent++;
		endpoint->sent++;
	} else {
		t->net.all.received++;
		part->received++;
		endpoint->newest_id = MAX(endpoint->newest_id, event->message_id);
		endpoint->last_time = event->time;
	}
}

static int64_t
digest_of(const struct net_event *event)
{
	const uint64_t link = digest_number(digest_number(1, value_hash(event->src)), value_hash(event->dest));

	return (int64_t)(digest_number(link, value_hash(event->body)) | 1);
}

/* Returns false if a message arrives that the journal does not have as sent. */
static bool
follow_message(struct survey *t, const struct net_event *event)
{
	const bool is_followed = involves_client(event) || t->net.all.sent <= TRACE_MESSAGES_MAX;
	const bool was_sent = !event->is_send && number_map_has(&t->under_way, (uint64_t)event->message_id);
	int64_t *digest;
	bool is_same;

	if (!is_followed && !was_sent)
		return true;
	digest = number_map_add(&t->under_way, (uint64_t)event->message_id, digest_of(event));
	if (event->is_send)
		return true;
	is_same = was_sent && *digest == digest_of(event);
	*digest = 0;
	if (t->damage == NULL && !is_same)
		t->damage = arena_printf(
		    &t->arena, "message %" PRId64 " differs between its sending and its arrival", event->message_id);
	return is_same;
}

bool
survey_is_self_sent(const struct survey *t, const struct net_event *event)
{
	const char *server = event->stripe < t->thread_count ? t->threads[event->stripe].server : NULL;

	return event->is_send && server != NULL && value_is_string(event->dest, server) &&
	       client_number_of(event->src) >= 0;
}

static void
keep_for_server(struct survey *t, const struct net_event *event)
{
	struct client_thread *thread = &t->threads[event->stripe];
	const struct value *owner = event->is_send ? event->src : event->dest;
	struct value *message;

	if (thread->server == NULL && client_number_of(owner) < 0)
		thread->server = arena_printf(&t->arena, "%s", owner->text);
	if (!survey_is_self_sent(t, event) || !bad_line_is_reply(event->body) || thread->unswapped_count++ > 0)
		return;
	thread->first_unswapped = message = value_collection(&t->arena, VALUE_MAP);
	thread->unswapped_time = event->time;
	value_put_keyword(&t->arena, message, "src", value_copy(&t->arena, event->src));
	value_put_keyword(&t->arena, message, "dest", value_copy(&t->arena, event->dest));
	value_put_keyword(&t->arena, message, "body", value_copy(&t->arena, event->body));
}

static void
keep_for_client(struct survey *t, const struct net_event *event, bool is_doubtful, struct buffer *text)
{
	struct client_thread *thread = &t->threads[event->stripe];
	const int client = client_number_of(event->is_send ? event->src : event->dest);
	size_t node;

	if (thread->server != NULL)
		return;
	node = add_endpoint(t, event->is_send ? event->dest : event->src);
	text->length = 0;
	json_write(text, event->body);
	ARRAY_GROW(thread->events, thread->count, thread->capacity);
	thread->events[thread->count++] = (struct client_event){
	    .client = client,
	    .is_request = event->is_send,
	    .is_doubtful = is_doubtful,
	    .time = event->time,
	    .node = t->names.values[node]->text,
	    .body = arena_copy(&t->arena, text->bytes, text->length),
	};
}

void
survey_read(struct survey *t, const char *run)
{
	struct net_journal journal;
	struct buffer text = {0};

	t->has_journal = net_journal_open(&journal, run);
	t->thread_count = journal.stripe_count;
	t->threads = arena_zero(&t->arena, t->thread_count * sizeof(*t->threads));
	for (const struct net_event *event; (event = net_journal_next(&journal)) != NULL;) {
		count_event(t, event);
		keep_for_server(t, event);
		keep_for_client(t, event, !follow_message(t, event), &text);
	}
	if (journal.damage != NULL)
		t->damage = arena_printf(&t->arena, "%s", journal.damage);
	net_journal_close(&journal);
	buffer_free(&text);
}

const struct survey_endpoint *
survey_endpoint(const struct survey *t, const char *name)
{
	const struct value text = {.type = VALUE_STRING, .text = name, .length = strlen(name)};
	const size_t number = value_table_find(&t->names, &text);

	return number != VALUE_TABLE_NONE ? &t->endpoints[number] : NULL;
}

void
survey_free(struct survey *t)
{
	for (size_t i = 0; i < t->thread_count; i++)
		free(t->threads[i].events);
	free(t->endpoints);
	number_map_free(&t->under_way);
	value_table_free(&t->names);
	arena_free(&t->arena);
	*t = (struct survey){0};
}
