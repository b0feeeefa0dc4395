/* Explains a message storm from its part of the results (harness/run/storm_result.h). It needs no log of messages. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "node.h"
#include "why.h"

struct shown {
	int64_t time;
	const char *src, *dest, *body;
};

/* Results may come from a file, so anything may be missing. */
static const char *
text_of(const struct value *value)
{
	return value != NULL && value->type == VALUE_STRING ? value->text : "?";
}

static int64_t
number_of(const struct value *map, const char *key)
{
	const struct value *value = value_get(map, key);

	return value != NULL && value->type == VALUE_INT ? value->integer : 0;
}

static bool
is_set(const struct value *map, const char *key)
{
	const struct value *value = value_get(map, key);

	return value != NULL && value->type == VALUE_BOOL && value->boolean;
}

static struct shown
message_of(const struct value *storm, const char *key)
{
	const struct value *m = value_get(storm, key);

	return (struct shown){number_of(m, "time"), text_of(value_get(m, "src")), text_of(value_get(m, "dest")),
	    text_of(value_get(m, "body"))};
}

static const char *
servers_of(struct arena *arena, const struct value *storm)
{
	const struct value *all = value_get(storm, "servers");
	const size_t count = value_is_sequence(all) ? all->count : 0;
	const char **names = arena_alloc(arena, (count + 1) * sizeof(*names));

	for (size_t i = 0; i < count; i++)
		names[i] = text_of(all->items[i]);
	return arena_printf(arena, "%s %s", count == 1 ? "at" : "between", story_list(arena, names, count));
}

/* Returns the code of an error, or -1 for any other body. The body may be cut, so it is not parsed. */
static long
code_of(const char *body)
{
	const char *code = strstr(body, "\"code\":");

	return code != NULL && strstr(body, "\"error\"") != NULL ? strtol(code + strlen("\"code\":"), NULL, 10) : -1;
}

/* `code` is that of the error which a cas keeps getting, or -1. */
static const char *
hint_of(const char *kind, long code)
{
	if (code == ERROR_KEY_DOES_NOT_EXIST)
		return "Error 20 says that the key does not exist. A cas creates it only with create_if_not_exists.";
	if (code == ERROR_PRECONDITION_FAILED)
		return "The cas is repeated with the same old value. Read the key again before each attempt, and "
		       "check that `from` is exactly what the read returned.";
	if (strcmp(kind, "answers") == 0)
		return "Replies are answered with replies. Never answer a message that has in_reply_to, not even with "
		       "an "
		       "error, and only answer those that have a msg_id.";
	if (strcmp(kind, "retries") == 0)
		return "The same request is sent again as soon as its answer comes, and gets the same answer. Handle "
		       "that "
		       "answer, or wait before the next try.";
	return "Nodes pass on a message that they have had before. Remember what a node has seen, and forward only "
	       "what "
	       "is new to it. Leaving out the sender is not enough where the topology has a cycle. A copy that is only "
	       "to be applied needs a type of its own.";
}

static void
tell_size(struct story *story, const struct value *storm, const struct shown *root)
{
	const int64_t others = number_of(storm, "cascades") - 1;
	const char *origin = is_set(storm, "from-client?") ? "request" : "message";

	story_printf(story, seen, "One %s at %s has caused %" PRId64 " messages between servers", origin,
	    story_time(story->arena, root->time), number_of(storm, "sent"));
	if (is_set(storm, "multiplies?"))
		story_printf(story, seen, "%s.\nThey multiply: %" PRId64 " were under way when eddy ended the run.",
		    story->seen, number_of(storm, "under-way"));
	else if (others > 0)
		story_printf(story, seen, "%s.\nThe same goes for %" PRId64 " other %s%s, so eddy ended the run.",
		    story->seen, others, origin, others == 1 ? "" : "s");
	else
		story_printf(story, seen, "%s.\nThey only repeat themselves, so eddy ended the run.", story->seen);
}

/* Many messages may follow at the same time, so the sentence needs its place among them. */
static void
tell_root(struct story *story, const struct trace *trace, const struct shown *root)
{
	const char *text = arena_printf(story->arena, "%s gets %s from %s.", root->dest, root->body, root->src);
	const int src = trace_endpoint(trace, root->src), dest = trace_endpoint(trace, root->dest);

	for (const struct trace_message *m = trace->messages; m < trace->messages + trace->message_count; m++)
		if (m->src == src && m->dest == dest && m->copies > 0 && m->ended_ns == root->time) {
			story_ended(story, m, "%s", text);
			return;
		}
	story_at(story, root->time, "%s", text);
}

bool
why_storm(struct story *story, const struct evidence *evidence)
{
	const struct value *storm = value_get(evidence->results, "storm");
	struct shown root, first, cause, latest;

	if (storm == NULL)
		return false;
	root = message_of(storm, "root");
	first = message_of(storm, "first");
	cause = message_of(storm, "cause");
	latest = message_of(storm, "latest");
	story_printf(story, title, "Message storm: %s keeps circling %s", latest.body, servers_of(story->arena, storm));
	story->promised = "The messages that one request or one timer causes come to an end.";
	tell_size(story, storm, &root);
	tell_root(story, evidence->trace, &root);
	story_at(
	    story, first.time, "the messages repeat already: %s sends %s to %s.", first.src, first.body, first.dest);
	story_at(story, cause.time, "%s gets %s from %s once more.", cause.dest, cause.body, cause.src);
	story_at(story, latest.time, "%s at once sends %s to %s.", latest.src, latest.body, latest.dest);
	if (is_set(storm, "from-client?") && !is_set(storm, "answered?"))
		story_add(story, "%s never answered the request of %s.", root.dest, root.src);
	if (code_of(cause.body) >= 0)
		story_add(story, "%s got error %ld again and again.", cause.dest, code_of(cause.body));
	story->hint = hint_of(
	    text_of(value_get(storm, "kind")), strstr(latest.body, "\"cas\"") != NULL ? code_of(cause.body) : -1);
	story->culprit = latest.src;
	return true;
}
