/* Finds the message that a node died of, and tells what led to it. */
#include "why_crash.h"

#include <ctype.h>
#include <string.h>

#include "harness/value/excerpt.h"

#define BODY_MAX 160 /* bytes of the message that are shown */
#define SEARCHED 20  /* messages before a reply that may be its request */
#define CAUSES   3   /* messages that are shown before it */

/* How long a process may take from a message to its end, in a simulation and in real time. */
#define DYING_NS      (10 * MS_NS)
#define DYING_REAL_NS (500 * MS_NS)

/* ---- the message ------------------------------------------------------------------------- */

/* Returns the last message that an endpoint received before `*place`, and sets that to its place; NULL: none. */
static const struct trace_message *
received_before(const struct trace *trace, int endpoint, size_t *place)
{
	while (*place > 0) {
		const struct trace_event *event = &trace->events[--*place];

		if (event->what == TRACE_RECEIVE && trace->messages[event->message].dest == endpoint)
			return &trace->messages[event->message];
	}
	return NULL;
}

static bool
is_named_by_error(const struct crash_scene *s, const struct trace_message *m)
{
	return traceback_says(&s->traceback, m->type) ||
	       (traceback_says(&s->traceback, "msg_id") && value_get(m->body, "msg_id") == NULL);
}

/* Whether a request has got no reply, and either caused no message at all or is of the same type as a later one. */
static bool
is_left_open(const struct trace *trace, const struct trace_message *request, const struct trace_message *later)
{
	if (value_get(request->body, "msg_id") == NULL || value_get(request->body, "in_reply_to") != NULL ||
	    trace_reply(trace, request) != NULL)
		return false;
	for (size_t at = request->ended + 1; at < trace->event_count && trace->events[at].time_ns == request->ended_ns;
	     at++)
		if (trace->events[at].what == TRACE_SEND &&
		    trace->messages[trace->events[at].message].src == request->dest)
			return strcmp(request->type, later->type) == 0;
	return true;
}

/*
 * A process in real time gets messages before it reads them, and Go sleeps a little before it ends with a panic. So
 * the first recent message that the error names is the suspect, or else the first request that was left open, or else
 * the last message.
 */
static const struct trace_message *
find_suspect(const struct crash_scene *s, int node)
{
	const struct mishap *mishap = &s->run->mishap;
	int64_t recent_ns = server_is_simulated(&s->options->cluster.node) ? DYING_NS : DYING_REAL_NS;
	const struct trace_message *suspect = NULL, *m;
	size_t place = s->trace->event_count;

	while ((m = received_before(s->trace, node, &place)) != NULL) {
		if (mishap->at_work && s->trace->events[place].time_ns < mishap->time - recent_ns)
			break;
		if (suspect == NULL || is_named_by_error(s, m) ||
		    (!is_named_by_error(s, suspect) && is_left_open(s->trace, m, suspect)))
			suspect = m;
	}
	return suspect;
}

/* A reply to a message without msg_id names no request, but "gossip_ok" follows a "gossip". */
static const struct trace_message *
find_request(const struct trace *trace, const struct trace_message *reply)
{
	const struct trace_message *m = trace_request(trace, reply);
	size_t place = reply->sent;

	if (m != NULL)
		return m;
	for (int i = 0; i < SEARCHED && (m = received_before(trace, reply->src, &place)) != NULL; i++) {
		size_t length = strlen(m->type);

		if (m->src == reply->dest && value_get(m->body, "msg_id") == NULL &&
		    strncmp(reply->type, m->type, length) == 0 && strcmp(reply->type + length, "_ok") == 0)
			return m;
	}
	return NULL;
}

static const char *
text_of(const struct value *value, const char *otherwise)
{
	return value != NULL && value->type == VALUE_STRING ? value->text : otherwise;
}

static void
find_message(struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;
	const char *at = mishap->remains.handling, *error;
	int node = trace_endpoint(s->trace, mishap->node);
	size_t end = s->trace->event_count;
	bool whole = s->trace->message_count >= s->run->net.all.sent;

	if (*at != '\0') {
		const struct value *envelope = json_read(s->arena, &at, at + strlen(at), &error);

		s->certain = true;
		s->body = value_get(envelope, "body");
		s->src = text_of(value_get(envelope, "src"), "?");
		s->message = whole ? received_before(s->trace, node, &end) : NULL;
	} else if (whole && (s->message = find_suspect(s, node)) != NULL) {
		s->body = s->message->body;
		s->src = trace_name(s->trace, s->message->src);
	}
	s->type = text_of(value_get(s->body, "type"), "message");
	if (s->message != NULL)
		s->request = find_request(s->trace, s->message);
}

/* ---- words ------------------------------------------------------------------------------- */

/* "an echo", "a read_ok" */
static const char *
one(struct arena *arena, const char *type)
{
	if (type[0] == '\0')
		return "a message";
	return arena_printf(arena, "%s %.60s", strchr("aeiou", type[0]) != NULL ? "an" : "a", type);
}

/* Makes a sentence of the first line of a message. One that ends with a command gets no full stop. */
static const char *
sentence(struct arena *arena, const char *text, bool full_stop)
{
	char *copy = arena_printf(arena, "%.*s%s", (int)strcspn(text, "\n"), text, full_stop ? "." : "");

	copy[0] = (char)toupper((unsigned char)copy[0]);
	return copy;
}

static const char *
what_it_did(const struct crash_scene *s)
{
	const struct ending *ending = &s->run->mishap.ending;

	switch (ending->kind) {
	case ENDING_EXITED:
		return arena_printf(s->arena, "exited with status %d", ending->number);
	case ENDING_SIGNALLED:
		return arena_printf(
		    s->arena, "was killed by signal %d (%s)", ending->number, strsignal(ending->number));
	case ENDING_RACE:
		return "reported a data race";
	case ENDING_HUNG:
		return "hung";
	case ENDING_UNSUPPORTED:
		return "did something that eddy cannot simulate";
	default:
		return "had to be stopped";
	}
}

static const char *
when(const struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;

	if (!mishap->at_work && mishap->remains.lines == 0)
		return " before it answered init";
	if (mishap->ending.kind == ENDING_RACE)
		return "";
	if (s->body != NULL)
		return arena_printf(s->arena, " %s %s from %s", s->certain ? "while it handled" : "just after it got",
		    one(s->arena, s->type), s->src);
	/* Without all messages there is no telling that none came just before. */
	return server_is_simulated(&s->options->cluster.node) && s->trace->message_count >= s->run->net.all.sent
		   ? " when it woke from a timer or a sleep"
		   : "";
}

/* ---- what led to it ---------------------------------------------------------------------- */

/* Returns the message on which a node sent `m`, if that is certain or was at the same instant. */
static const struct trace_message *
cause_of(const struct trace *trace, const struct trace_message *m)
{
	const struct trace_message *cause = find_request(trace, m);
	size_t place = m->sent;

	if (cause != NULL || trace->endpoints[m->src].kind == ENDPOINT_CLIENT)
		return cause;
	cause = received_before(trace, m->src, &place);
	return cause != NULL && trace->events[place].time_ns == m->sent_ns ? cause : NULL;
}

static void
tell_message(struct story *story, const struct crash_scene *s, const struct trace_message *m)
{
	const struct trace_message *request = find_request(s->trace, m);
	const char *src = trace_name(s->trace, m->src), *dest = trace_name(s->trace, m->dest);
	bool unasked = m == s->request && value_get(m->body, "msg_id") == NULL;

	story_message(story, m);
	if (m->sent_ns < 0)
		return; /* a part of the set-up */
	if (request != NULL)
		story_sent(story, m, "%s replied to %s with %s.", src, dest, one(s->arena, m->type));
	else
		story_sent(story, m, "%s sent %s to %s%s.", src, one(s->arena, m->type), dest,
		    unasked ? ", without a msg_id" : "");
}

static void
tell_restart(struct story *story, const struct crash_scene *s, int node)
{
	size_t place = s->trace->event_count;
	const struct trace_message *m;

	while ((m = received_before(s->trace, node, &place)) != NULL && m->sent_ns > 0) {
		if (strcmp(m->type, "init") == 0 && s->trace->endpoints[m->src].kind == ENDPOINT_CLIENT) {
			story_at(story, m->sent_ns, "%s was restarted.", s->run->mishap.node);
			return;
		}
	}
}

static void
tell_timeline(struct story *story, const struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;
	const struct trace_message *chain[CAUSES + 1] = {s->message};
	int node = trace_endpoint(s->trace, mishap->node), count = 0;
	size_t end = s->trace->event_count;

	if (chain[0] == NULL && s->trace->message_count >= s->run->net.all.sent)
		chain[0] = received_before(s->trace, node, &end);
	if (chain[0] == NULL)
		return;
	while (count < CAUSES && (chain[count + 1] = cause_of(s->trace, chain[count])) != NULL)
		count++;
	if (!mishap->at_work) {
		story_message(story, chain[0]);
		return;
	}
	tell_restart(story, s, node);
	for (; count >= 0; count--)
		tell_message(story, s, chain[count]);
	if (s->message == NULL || !s->certain)
		story_at(story, mishap->time, "%s %s.", mishap->node, what_it_did(s));
	else
		story_at(story, mishap->time, "%s got %sthe %s, and %s.", mishap->node,
		    s->message->copies > 1 ? "a second copy of " : "", s->type, what_it_did(s));
}

/* ---- the kinds of mishap ----------------------------------------------------------------- */

static void
tell_death(struct story *story, struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;
	enum ending_kind kind = mishap->ending.kind;
	struct buffer seen = {0};

	find_message(s);
	story_printf(story, title, "%s %s%s", mishap->node, what_it_did(s), when(s));
	if (kind == ENDING_EXITED || kind == ENDING_SIGNALLED)
		story->promised = "A node runs until the test ends.";
	else if (kind != ENDING_RACE)
		buffer_append_string(&seen, sentence(s->arena, mishap->how, true));
	if (s->body != NULL && kind != ENDING_RACE && (mishap->at_work || mishap->remains.lines > 0)) {
		buffer_printf(&seen, "%sThe message was ", seen.length > 0 ? "\n" : "");
		excerpt_json(&seen, s->body, BODY_MAX);
	}
	if (seen.length > 0)
		story->seen = arena_copy(s->arena, seen.bytes, seen.length);
	buffer_free(&seen);
	if (kind != ENDING_RACE)
		tell_timeline(story, s);
}

static void
tell_silence(struct story *story, const struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;
	const struct protocol_entry *violation = why_crash_violation(s->run);

	if (mishap->ending.kind == ENDING_NO_ANSWER) {
		story_printf(story, title, "%s %s", mishap->node, mishap->how);
		story_printf(
		    story, promised, "A node answers %s with %s_ok.", mishap->ending.request, mishap->ending.request);
	} else if (mishap->ending.number == 1) {
		story_printf(story, title, "%s did not answer its only request", mishap->node);
	} else {
		story_printf(story, title, "%s answered none of its %d requests", mishap->node, mishap->ending.number);
	}
	if (violation != NULL)
		story_printf(story, seen, "It %s.%s%s", violation->cause,
		    violation->line->length > 0 ? "\nThe line was " : "", violation->line->text);
	else if (mishap->remains.unfinished > 0)
		story_printf(
		    story, seen, "Its stdout ends with %zu bytes without a newline.", mishap->remains.unfinished);
	else if (mishap->remains.lines == 0)
		story->seen = "It wrote nothing to stdout.";
}

static void
tell_mishap(struct story *story, struct crash_scene *s)
{
	const struct mishap *mishap = &s->run->mishap;

	switch (mishap->ending.kind) {
	case ENDING_NO_NODE:
		story->title = s->run->workload_failed ? "the workload failed, not a node" : "the test could not run";
		story->seen = mishap->how;
		break;
	case ENDING_NOT_STARTED:
		story_printf(story, title, "%s could not be started", mishap->node);
		story->seen = sentence(s->arena, mishap->how, false);
		break;
	case ENDING_WRONG_ANSWER:
		story_printf(story, title, "%s gave a wrong answer to %s", mishap->node, mishap->ending.request);
		story_printf(
		    story, promised, "A node answers %s with %s_ok.", mishap->ending.request, mishap->ending.request);
		story_printf(story, seen, "It %s.", mishap->how);
		break;
	case ENDING_NO_ANSWER:
	case ENDING_SILENT:
		tell_silence(story, s);
		break;
	default:
		tell_death(story, s);
	}
}

bool
why_crash(struct story *story, const struct run *run, const struct test_options *options, const struct trace *trace)
{
	struct crash_scene s = {.arena = story->arena, .run = run, .options = options, .trace = trace};

	if (run->crashed && run->leak != NULL) {
		story->title = "the run failed, but perhaps only because of data from an earlier run";
		story->seen = sentence(s.arena, run->leak, true);
		return true;
	}
	if (run->mishap.ending.kind == ENDING_NONE)
		return false;
	s.traceback = traceback_find(s.arena, run->mishap.remains.errors);
	tell_mishap(story, &s);
	story->culprit = run->mishap.node;
	if (s.traceback.recognised || run->mishap.ending.kind != ENDING_SILENT)
		story->printed = s.traceback.lines;
	story->hint = why_crash_hint(&s);
	return true;
}

const char *
why_crash_advice(struct arena *arena, const struct run *run)
{
	const struct mishap *mishap = &run->mishap;
	enum ending_kind kind = mishap->ending.kind;
	const char *more;
	size_t length;
	char *text;

	/* A node that has answered, if wrongly, needs no advice on flushing. */
	if (mishap->node == NULL || kind == ENDING_WRONG_ANSWER || kind == ENDING_SILENT ||
	    (kind == ENDING_NO_ANSWER && why_crash_violation(run) != NULL))
		return NULL;
	more = strchr(mishap->how, '\n');
	text = arena_printf(arena, "%s%s%s", more != NULL ? more + 1 : "", more != NULL && more[1] != '\0' ? "\n" : "",
	    mishap->remains.advice);
	length = strlen(text);
	while (length > 0 && text[length - 1] == '\n')
		text[--length] = '\0';
	text[0] = (char)toupper((unsigned char)text[0]);
	return length > 0 ? text : NULL;
}
