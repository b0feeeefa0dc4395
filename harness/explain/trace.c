/* Reads messages.jsonl, and follows messages from endpoint to endpoint. */
#include "trace.h"

#include <sys/param.h>

#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "common/json/plain.h"
#include "harness/network/net_retry.h"
#include "harness/value/bisect.h"
#include "harness/value/digest.h"
#include "harness/value/excerpt.h"
#include "harness/value/json_lines.h"
#include "harness/value/text/json_read.h"

#define TIME_MAX_NS (INT64_C(1) << 56) /* two years. A damaged log may have any time, and sums must not overflow */

/* ---- endpoints --------------------------------------------------------------------- */

/* Clients are called c0, c1, ... in Maelstrom as well. Who is sent an init is a node, all others are services. */
static enum endpoint_kind
kind_of(const char *name)
{
	return name[0] == 'c' && name[1] != '\0' && strspn(name + 1, "0123456789") == strlen(name + 1)
		   ? ENDPOINT_CLIENT
		   : ENDPOINT_SERVICE;
}

static int
add_endpoint(struct trace *trace, const struct value *name)
{
	size_t index = value_table_find(&trace->names, name);

	if (index != VALUE_TABLE_NONE)
		return (int)index;
	name = value_string_n(&trace->arena, name->text, name->length);
	index = value_table_add(&trace->names, name);
	ARRAY_GROW(trace->endpoints, trace->endpoint_count, trace->endpoint_capacity);
	trace->endpoints[trace->endpoint_count++] =
	    (struct trace_endpoint){.name = name->text, .kind = kind_of(name->text), .hash = value_hash(name)};
	return (int)index;
}

int
trace_endpoint(const struct trace *trace, const char *name)
{
	const struct value value = {.type = VALUE_STRING, .text = name, .length = strlen(name)};
	size_t index = value_table_find(&trace->names, &value);

	return index == VALUE_TABLE_NONE ? -1 : (int)index;
}

const char *
trace_name(const struct trace *trace, int endpoint)
{
	return trace->endpoints[endpoint].name;
}

bool
trace_is_client(const struct trace *trace, int endpoint)
{
	return trace->endpoints[endpoint].kind == ENDPOINT_CLIENT;
}

bool
trace_is_inside(const struct trace *trace, const struct trace_message *m)
{
	return !trace_is_client(trace, m->src) && !trace_is_client(trace, m->dest);
}

int
trace_client_of(const struct trace *trace, const struct op *op)
{
	char name[16];

	snprintf(name, sizeof(name), "c%d", op->client);
	return op->node != NULL ? trace_endpoint(trace, name) : -1;
}

uint64_t
trace_link(const struct trace *trace, const struct trace_message *m)
{
	const uint64_t src = trace_is_client(trace, m->src) ? 0 : trace->endpoints[m->src].hash;
	const uint64_t dest = trace_is_client(trace, m->dest) ? 0 : trace->endpoints[m->dest].hash;

	return digest_number(digest_number(1, src), dest);
}

/* ---- bodies ---------------------------------------------------------------------------- */

bool
trace_is_envelope(const char *key)
{
	return strcmp(key, "type") == 0 || strcmp(key, "msg_id") == 0 || strcmp(key, "in_reply_to") == 0;
}

uint64_t
trace_type(const struct trace_message *m)
{
	return digest_bytes(0, m->type, strlen(m->type));
}

size_t
trace_field_count(const struct trace_message *m)
{
	return m != NULL && m->body->type == VALUE_MAP ? m->body->count / 2 : 0;
}

uint64_t
trace_content(const struct trace_message *m)
{
	return m != NULL ? m->content : 0;
}

/* The order of the fields does not count. */
static uint64_t
hash_content(const struct trace_message *m)
{
	uint64_t fields = 0;

	for (size_t i = 0; i < trace_field_count(m); i++) {
		const struct value *key = trace_field_name(m, i);

		if (!trace_is_envelope(key->text) || strcmp(key->text, "type") == 0)
			fields += digest_number(digest_number(1, value_hash(key)), value_hash(trace_field(m, i)));
	}
	return fields;
}

/* ---- reading --------------------------------------------------------------------------- */

static int64_t
bounded(int64_t time)
{
	return MAX(-TIME_MAX_NS, MIN(time, TIME_MAX_NS));
}

static size_t
add_event(struct trace *trace, size_t message, int what, int64_t time)
{
	ARRAY_GROW(trace->events, trace->event_count, trace->event_capacity);
	trace->events[trace->event_count] =
	    (struct trace_event){.message = (uint32_t)message, .what = what, .time_ns = bounded(time)};
	return trace->event_count++;
}

/* Ids ascend, and mostly by one. */
static struct trace_message *
find_message(const struct trace *trace, int64_t id)
{
	size_t i = trace->message_count > 0 ? (size_t)((uint64_t)id - (uint64_t)trace->messages[0].id) : 0;

	if (i >= trace->message_count || trace->messages[i].id != id)
		BISECT(i, 0, trace->message_count, trace->messages[i].id >= id);
	return i < trace->message_count && trace->messages[i].id == id ? &trace->messages[i] : NULL;
}

static const char *
keep_text(struct trace *trace, const struct value *value, const char *otherwise)
{
	return value != NULL && value->type == VALUE_STRING ? arena_copy(&trace->arena, value->text, value->length)
							    : otherwise;
}

/* Replies that grow with the run would otherwise take memory that grows with its square. */
static const struct value *
share_body(struct trace *trace, const struct value *body)
{
	struct value_pool *pool = &trace->pool;

	pool->arena = &trace->arena;
	if (body->type != VALUE_MAP)
		return value_pool_copy(pool, body);
	for (size_t i = 0; i < body->count; i++)
		value_pool_push(pool, value_pool_share(pool, body->items[i]));
	return value_pool_collect(pool, VALUE_MAP, 0);
}

/* The members of a line of the type "send". Any may be NULL. */
struct sending {
	const struct value *src, *dest, *body, *why, *cause;
	size_t bytes;     /* of the body's text; 0: unknown */
	const char *text; /* only if json_write() would give the same */
};

static void
keep_body(struct trace *trace, struct trace_message *message, const struct sending *sending)
{
	struct buffer text = {0};

	if (trace->brief) {
		if (sending->text != NULL)
			excerpt_text(&text, sending->text, sending->bytes, TRACE_EXCERPT_MAX);
		else
			excerpt_json(&text, sending->body, TRACE_EXCERPT_MAX);
		message->excerpt = arena_copy(&trace->arena, text.bytes, text.length);
	} else {
		message->content = hash_content(&(struct trace_message){.body = sending->body});
		message->body = share_body(trace, sending->body);
		if (sending->bytes == 0)
			json_write(&text, sending->body);
		message->bytes = (uint32_t)(sending->bytes + text.length);
	}
	buffer_free(&text);
}

void
trace_excerpt(struct buffer *to, const struct trace_message *message, size_t max)
{
	if (message->body != NULL)
		excerpt_json(to, message->body, max);
	else
		excerpt_text(to, message->excerpt, strlen(message->excerpt), max);
}

void
trace_describe_segment(struct buffer *to, const struct trace_message *m, const struct value *body, size_t max)
{
	const struct value *connection = value_get(body, "connection"), *text = value_get(body, "text");
	struct value beginning;

	buffer_append_string(to, m->type);
	if (connection != NULL && connection->type == VALUE_STRING && strchr(connection->text, ':') != NULL)
		buffer_printf(to, " %s", strrchr(connection->text, ':'));
	if (text == NULL || text->type != VALUE_STRING)
		return;
	beginning = (struct value){.type = VALUE_STRING, .text = text->text, .length = MIN(text->length, max)};
	buffer_append_char(to, ' ');
	json_write(to, &beginning);
	buffer_append_string(to, text->length > max ? "..." : "");
}

/* A cause must have arrived, whatever the file says. */
static int
read_cause(const struct trace *trace, const struct value *cause)
{
	const struct trace_message *m =
	    cause != NULL && cause->type == VALUE_INT ? find_message(trace, cause->integer) : NULL;

	if (m != NULL && m->copies > 0)
		return (int)(m - trace->messages);
	return value_is_string(cause, "timer") ? TRACE_TIMER : TRACE_UNKNOWN;
}

static struct sending
sending_of(const struct value *line)
{
	const struct value *message = value_get(line, "message");

	return (struct sending){.src = value_get(message, "src"),
	    .dest = value_get(message, "dest"),
	    .body = value_get(message, "body"),
	    .why = value_get(line, "why"),
	    .cause = value_get(line, "cause")};
}

static const char *
add_sent(struct trace *trace, int64_t id, int64_t time, struct sending sending)
{
	const struct value *src = sending.src, *dest = sending.dest, *body = sending.body, *why = sending.why;
	const struct value *type = value_get(body, "type");
	struct trace_message *added;

	if (src == NULL || src->type != VALUE_STRING || dest == NULL || dest->type != VALUE_STRING || body == NULL)
		return "a message needs src, dest and body";
	if (trace->message_count > 0 && id <= trace->messages[trace->message_count - 1].id)
		return "ids of sent messages must ascend";
	ARRAY_GROW(trace->messages, trace->message_count, trace->message_capacity);
	added = &trace->messages[trace->message_count];
	*added = (struct trace_message){.id = id,
	    .src = add_endpoint(trace, src),
	    .dest = add_endpoint(trace, dest),
	    .type = keep_text(trace, type, ""),
	    .untrue = why != NULL && value_is_string(why, "lie"),
	    .is_segment = why != NULL && value_is_string(why, "socket"),
	    .old = why != NULL && value_is_string(why, "old"),
	    .is_sequel = why != NULL && value_is_string(why, "sequel"),
	    .is_repeated = why != NULL && value_is_string(why, NET_RETRY),
	    .cause = read_cause(trace, sending.cause),
	    .sent_ns = bounded(time),
	    .ended_ns = bounded(time),
	    .ended = TRACE_NEVER};
	keep_body(trace, added, &sending);
	added->sent = add_event(trace, trace->message_count++, TRACE_SEND, time);
	if (strcmp(added->type, "init") == 0)
		trace->endpoints[added->dest].kind = ENDPOINT_NODE;
	return NULL;
}

int64_t
trace_add_message(
    struct trace *trace, int64_t time, const struct value *src, const struct value *dest, const struct value *body)
{
	const int64_t id = (int64_t)trace->message_count;

	add_sent(trace, id, time, (struct sending){.src = src, .dest = dest, .body = body});
	return id;
}

void
trace_add_end(struct trace *trace, int64_t id, int64_t time, const char *dropped)
{
	struct trace_message *message = find_message(trace, id);
	size_t place;

	if (message == NULL)
		return; /* it was left out */
	place =
	    add_event(trace, (size_t)(message - trace->messages), dropped != NULL ? TRACE_DROP : TRACE_RECEIVE, time);
	if (dropped == NULL) {
		message->copies++;
		message->last_copy = place;
	}
	if (message->ended != TRACE_NEVER && (dropped != NULL || message->copies > 1))
		return; /* another copy of it */
	message->ended = place;
	message->ended_ns = bounded(time);
	message->dropped = dropped;
}

/* Adds that a message was received, after it had been due for so long. */
static void
add_received(struct trace *trace, int64_t id, int64_t time, int64_t queued_ns)
{
	struct trace_message *message = queued_ns > 0 ? find_message(trace, id) : NULL;

	if (message != NULL && message->copies == 0) {
		message->queued_ns = queued_ns;
		trace->has_queues = true;
	}
	trace_add_end(trace, id, time, NULL);
}

static const char *
add_line(struct trace *trace, const struct value *line)
{
	const struct value *type = value_get(line, "type"), *time = value_get(line, "time"),
			   *id = value_get(line, "id"), *why = value_get(line, "why"),
			   *queued = value_get(line, "queued");

	if (value_is_string(type, "step")) {
		trace_add_step(trace, line);
		return NULL;
	}
	if (type == NULL || time == NULL || time->type != VALUE_INT || id == NULL || id->type != VALUE_INT)
		return "a line needs type, time and id";
	if (value_is_string(type, "send"))
		return add_sent(trace, id->integer, time->integer, sending_of(line));
	if (value_is_string(type, "recv"))
		add_received(trace, id->integer, time->integer,
		    queued != NULL && queued->type == VALUE_INT ? queued->integer : 0);
	else if (value_is_string(type, "drop"))
		trace_add_end(trace, id->integer, time->integer, keep_text(trace, why, "loss"));
	else if (value_is_string(type, "gap"))
		trace->has_gaps = true;
	return NULL;
}

/* The traces that have not reached their limits yet. The second one is brief. */
struct reading {
	struct trace *traces[2];
	size_t count;
};

static void
leave_out_full(struct reading *r)
{
	for (size_t i = r->count; i-- > 0;)
		if (r->traces[i]->message_count >= r->traces[i]->limit)
			r->traces[i] = r->traces[--r->count];
}

static const char *
take_line(void *arg, const struct value *line, bool *stop)
{
	struct reading *r = arg;
	const char *why = NULL;

	for (size_t i = 0; i < r->count && why == NULL; i++)
		why = add_line(r->traces[i], line);
	leave_out_full(r);
	*stop = r->count == 0;
	return why;
}

/* ---- the usual lines, as eddy writes them, need no maps ---------------------------------- */

/* Reads the value behind a word, and moves `at` behind it. Returns NULL, and leaves `at`, if there is none. */
static const struct value *
read_after(struct json_reader *reader, struct arena *arena, const char **at, const char *word)
{
	const char *next = plain_word(*at, reader->end, word);
	const struct value *value = next != NULL ? json_make(reader, arena, &next) : NULL;

	if (value != NULL)
		*at = next;
	return value;
}

/* The message that reaches the first trace's limit is left to take_line(), as are all errors. */
static bool
skim_sent(struct reading *r, int64_t id, int64_t time, const char *at, const char *end)
{
	struct trace *trace = r->traces[0];
	struct arena *scratch = &trace->scratch;
	struct json_reader reader = {.end = end};
	struct sending sending = {0};
	const char *body;

	arena_clear(scratch);
	sending.src = read_after(&reader, scratch, &at, ",\"message\":{\"src\":");
	sending.dest = read_after(&reader, scratch, &at, ",\"dest\":");
	body = plain_word(at, end, ",\"body\":");
	sending.body = read_after(&reader, scratch, &at, ",\"body\":");
	sending.bytes = sending.body != NULL ? (size_t)(at - body) : 0;
	sending.text = reader.is_unusual ? NULL : body;
	sending.cause = read_after(&reader, scratch, &at, "},\"cause\":");
	if (plain_word(at, end, sending.cause != NULL ? "}\n" : "}}\n") == NULL ||
	    trace->message_count + 1 >= trace->limit || add_sent(trace, id, time, sending) != NULL)
		return false;
	if (r->count > 1)
		add_sent(r->traces[1], id, time, sending);
	leave_out_full(r);
	return true;
}

/* A line that says that a message has arrived may repeat the message, but its beginning is enough. */
static bool
skim_line(void *arg, const char *line, const char *end)
{
	struct reading *r = arg;
	const char *sent = plain_word(line, end, "{\"type\":\"send\",\"time\":");
	const char *at = sent != NULL ? sent : plain_word(line, end, "{\"type\":\"recv\",\"time\":");
	int64_t time, id, queued_ns = 0;

	if (at == NULL || (at = plain_word(plain_integer(at, end, &time), end, ",\"id\":")) == NULL ||
	    (at = plain_integer(at, end, &id)) == NULL || plain_word(end - 2, end, "}\n") == NULL)
		return false;
	if (sent != NULL)
		return skim_sent(r, id, time, at, end);
	if ((at = plain_word(at, end, ",\"queued\":")) != NULL && plain_integer(at, end, &queued_ns) == NULL)
		return false;
	for (size_t i = 0; i < r->count; i++)
		add_received(r->traces[i], id, time, queued_ns);
	return true;
}

bool
trace_read_both(struct trace *trace, struct trace *brief, FILE *file, struct buffer *error)
{
	struct reading reading = {.traces = {trace, brief}, .count = brief != NULL ? 2 : 1};

	for (size_t i = 0; i < reading.count; i++)
		if (reading.traces[i]->limit == 0)
			reading.traces[i]->limit = TRACE_MESSAGES_MAX;
	return json_lines_read(file, skim_line, take_line, &reading, error);
}

bool
trace_read(struct trace *trace, FILE *file, struct buffer *error)
{
	return trace_read_both(trace, NULL, file, error);
}

bool
trace_is_whole(const struct trace *trace)
{
	return trace->message_count > 0 && trace->message_count < trace->limit && !trace->has_gaps;
}

void
trace_free(struct trace *trace)
{
	free(trace->messages);
	free(trace->events);
	free(trace->endpoints);
	free(trace->steps);
	number_map_free(&trace->requests);
	value_table_free(&trace->names);
	value_pool_free(&trace->pool);
	arena_free(&trace->arena);
	arena_free(&trace->scratch);
	*trace = (struct trace){0};
}

/* ---- following ------------------------------------------------------------------------------ */

/* The first message that was sent at that time or later. */
static size_t
first_since(const struct trace *trace, int64_t time)
{
	size_t i;

	BISECT(i, 0, trace->message_count, trace->messages[i].sent_ns >= time);
	return i;
}

static bool
answers(const struct trace_message *reply, const struct trace_message *request)
{
	const struct value *asked = value_get(request->body, "msg_id"),
			   *answered = value_get(reply->body, "in_reply_to");

	return asked != NULL && answered != NULL && value_equal(asked, answered);
}

struct exchange
trace_exchange(const struct trace *trace, const struct history *history, const struct op *op)
{
	struct exchange found = {0};
	const struct op *other = op->pair >= 0 ? &history->ops[op->pair] : NULL;
	const struct op *invocation = op->type == OP_INVOKE ? op : other, *end = op->type == OP_INVOKE ? other : op;
	int client;

	if (invocation == NULL || invocation->node == NULL)
		return found;
	client = trace_client_of(trace, invocation);
	for (size_t i = first_since(trace, invocation->time); i < trace->message_count && client >= 0; i++) {
		const struct trace_message *m = &trace->messages[i];

		if (end != NULL && m->sent_ns > end->time)
			break;
		/* What a client sends at the moment of a completion belongs to its next operation. */
		if (end != NULL && m->src == client && found.request != NULL && m->sent_ns == end->time &&
		    end->time > invocation->time)
			break;
		if (m->src == client && found.reply != NULL && strcmp(found.request->type, op->f) == 0 &&
		    strcmp(m->type, op->f) != 0)
			break;
		if (m->src == client)
			found = (struct exchange){.request = m};
		else if (m->dest == client && found.request != NULL && m->copies > 0 && answers(m, found.request))
			found.reply = m;
	}
	return found;
}

const struct trace_message *
trace_last_received(const struct trace *trace, const char *name)
{
	for (size_t i = trace->event_count; trace_is_whole(trace) && i-- > 0;) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_RECEIVE && trace->endpoints[m->dest].kind == ENDPOINT_NODE &&
		    (name == NULL || strcmp(trace_name(trace, m->dest), name) == 0))
			return m;
	}
	return NULL;
}

int64_t
trace_last_arrival(const struct trace *trace, const struct trace_message *m)
{
	return trace->events[m->last_copy].time_ns;
}

const struct trace_message *
trace_cause(const struct trace *trace, const struct trace_message *m)
{
	return m->cause >= 0 ? &trace->messages[m->cause] : NULL;
}

const struct trace_message *
trace_request(const struct trace *trace, const struct trace_message *reply)
{
	for (size_t i = (size_t)(reply - trace->messages); i-- > 0;) {
		const struct trace_message *m = &trace->messages[i];

		if (m->src == reply->dest && m->dest == reply->src && answers(reply, m))
			return m;
	}
	return NULL;
}

void
trace_reach(const struct trace *trace, int from, size_t place, size_t end, size_t *reached)
{
	for (size_t i = 0; i < trace->endpoint_count; i++)
		reached[i] = TRACE_NEVER;
	reached[from] = place;
	for (size_t i = place; i < end && i < trace->event_count; i++) {
		const struct trace_message *m = &trace->messages[trace->events[i].message];

		if (trace->events[i].what == TRACE_RECEIVE && reached[m->dest] == TRACE_NEVER &&
		    reached[m->src] <= m->sent && trace->endpoints[m->src].kind != ENDPOINT_CLIENT)
			reached[m->dest] = i;
	}
}
