/* Turns the exceptions of maelstrom.process, maelstrom.net and maelstrom.db into what eddy would have recorded. */
#include <sys/param.h>

#include <stdlib.h>
#include <sys/stat.h>

#include "harness/cluster/bad_line.h"
#include "harness/cluster/client.h"
#include "harness/cluster/process/crash.h"
#include "harness/cluster/server_shared.h"
#include "harness/cluster/service.h"
#include "harness/explain/downtimes.h"
#include "harness/explain/finding.h"
#include "harness/network/envelope.h"
#include "harness/os/file_read.h"
#include "harness/run/workload/workload.h"
#include "harness/value/sentence.h"
#include "maelstrom_run.h"

#define LOG_END_MAX (1 << 18) /* bytes at the end of a node's log that are read */
#define SIGNAL_BASE 128       /* Java adds the number of a fatal signal to this, as a shell does */
#define SIGNALS     32
#define KEPT_NS     S_NS /* a node that is back answers the requests in its queue within this time */

#define INVALID_DEST "Assert failed: Invalid dest for message "

/* Returns what follows some words in the first line of a text, or NULL. */
static const char *
after(const char *text, const char *words)
{
	const char *at = strstr(text, words);

	return at != NULL && at <= text + strcspn(text, "\n") ? at + strlen(words) : NULL;
}

static const char *
first_line(struct arena *arena, const char *text)
{
	return arena_copy(arena, text, strcspn(text, "\n"));
}

/* ---- lines that Maelstrom could not take ------------------------------------------------- */

/* Returns the message that Clojure has printed at the beginning of a text, or nil. */
static const struct value *
printed_message(struct arena *arena, const char *text)
{
	const char *error;
	const struct value *message = edn_read(arena, &text, text + strlen(text), &error);

	if (message != NULL && message->type == VALUE_TAGGED && message->items[0]->type == VALUE_MAP)
		return check_with(arena, message->items[0], "id", NULL);
	return message != NULL ? message : &value_nil;
}

static const char *
json_of(struct arena *arena, const struct value *message)
{
	struct buffer text = {0};

	json_write(&text, message);
	return words_take(arena, &text);
}

static struct breach
unreadable_line(struct buffer *cause, const char *line)
{
	struct parsed_envelope parsed = {0};
	const char *why = envelope_parse(&parsed, line, strlen(line));
	const struct breach breach =
	    bad_line_unreadable(cause, line, strlen(line), why != NULL ? why : "Maelstrom has refused it");

	envelope_free(&parsed);
	return breach;
}

/* Maelstrom prints what it has made of the line. That is the same for an empty line and an empty object. */
static struct breach
malformed_message(struct arena *arena, struct buffer *cause, const struct value *message)
{
	const char *line = json_of(arena, message);
	struct breach breach = bad_line_empty(cause, NULL, 0);

	if (strcmp(line, "{\"body\":{}}") != 0)
		return unreadable_line(cause, line);
	breach.cause = "printed an empty line, or empty JSON: each line of stdout must be exactly one message";
	return breach;
}

static bool
is_node(const struct maelstrom_run *m, const char *id)
{
	for (int i = 0; i < m->options.test.cluster.node_count; i++)
		if (strcmp(m->options.test.cluster.nodes[i], id) == 0)
			return true;
	return false;
}

static enum bad_address
kind_of_dest(const struct maelstrom_run *m, const char *dest)
{
	const bool is_known = survey_endpoint(&m->survey, dest) != NULL;

	if (is_node(m, dest))
		return BAD_EARLY;
	if (dest[0] == 'c' && (is_known || !m->survey.has_journal || m->survey.damage != NULL))
		return BAD_LATE;
	return services_include(dest) ? BAD_EARLY : BAD_DEST;
}

static struct breach
misaddressed(
    struct maelstrom_run *m, struct buffer *cause, const char *node, const struct value *message, const char *field)
{
	struct arena *arena = &m->run.history.arena;
	const char *id = evidence_text(message, field);
	const bool is_unswapped =
	    value_is_string(value_get(message, "dest"), node) && bad_line_is_reply(value_get(message, "body"));
	const enum bad_address kind = strcmp(field, "src") != 0 ? kind_of_dest(m, id)
				      : id[0] != 'c'            ? BAD_SRC
				      : is_unswapped            ? BAD_SELF
								: BAD_GONE;
	struct breach breach = bad_line_address(cause, kind == BAD_EARLY ? BAD_DEST : kind, id, strlen(id));

	if (kind == BAD_EARLY) { /* a right node may do that, but it has been cut off all the same */
		breach.kind = breach.rule;
		breach.rule = "early";
		breach.cause = arena_printf(arena, "wrote to %s before that node had started: run the test again", id);
		breach.warning = true;
	} else if (kind == BAD_LATE && !history_has_clients(&m->run.history)) { /* the set-up has other time-outs */
		breach.cause = arena_printf(arena, "wrote to %s, a client that Maelstrom had already closed", id);
	}
	breach.cuts_off = true;
	breach.line = value_get(message, "body") != NULL ? json_of(arena, message) : "";
	breach.length = strlen(breach.line);
	return breach;
}

static struct breach
breach_of(struct maelstrom_run *m, struct buffer *cause, const char *node, const char *exception)
{
	struct arena *arena = &m->run.history.arena;
	struct value *message = value_collection(arena, VALUE_MAP);
	struct breach other;
	const char *rest;

	if ((rest = after(exception, "which was not well-formed JSON:\n")) != NULL)
		return unreadable_line(cause, first_line(arena, rest));
	if ((rest = after(exception, "the following message via STDOUT:\n")) != NULL)
		return malformed_message(arena, cause, printed_message(arena, rest));
	if ((rest = after(exception, "Assert failed: Invalid source for message ")) != NULL)
		return misaddressed(m, cause, node, printed_message(arena, rest), "src");
	if ((rest = after(exception, INVALID_DEST)) != NULL)
		return misaddressed(m, cause, node, printed_message(arena, rest), "dest");
	if ((rest = after(exception, "No such node in network: ")) != NULL) {
		value_put_keyword(arena, message, "dest", printed_message(arena, rest));
		return misaddressed(m, cause, node, message, "dest");
	}
	other = bad_line_unreadable(cause, "", 0, "");
	other.cause = arena_printf(
	    arena, "printed a line that is not a message: Maelstrom logged only %.200s", first_line(arena, exception));
	return other;
}

/* An entry has the time of its earliest violation. */
static void
add_breach(struct maelstrom_run *m, const char *node, const struct breach *breach, int64_t time)
{
	struct protocol *protocol = &m->run.protocol;

	protocol_add(protocol, node, breach);
	for (struct protocol_entry *e = protocol->entries; e < protocol->entries + protocol->entry_count; e++)
		if (strcmp(e->node, node) == 0 && strcmp(e->rule, breach->rule) == 0 &&
		    (e->count == 1 || time < e->time))
			e->time = time;
}

/*
 * eddy's way allows any late reply once a node has been killed or paused. A client waits for 5 s. So if its node was
 * down until shortly before the reply, the request has waited in Maelstrom's queue.
 */
static void
excuse_late_reply(struct maelstrom_run *m, struct breach *breach, const char *node, int64_t time)
{
	struct arena *arena = &m->run.history.arena;
	const struct downtimes downtimes = downtimes_of(arena, &m->run.history);
	const struct downtime *own = downtimes_find(downtimes, node, time - KEPT_NS, time);

	breach->warning = breach->follows_stall = downtimes.count > 0 && downtimes.items[0].from <= time;
	if (own != NULL)
		breach->cause = arena_printf(arena,
		    SENTENCE("kept-request downtime",
			"answered a client that had timed out: Maelstrom kept the request while %s"),
		    downtimes_words(arena, own));
}

/* All clients are closed after the last operation. An answer that comes then does no harm. */
void
incidents_add_cutoffs(struct maelstrom_run *m)
{
	const struct history *history = &m->run.history;
	struct buffer cause = {0};

	for (const struct maelstrom_cutoff *c = m->log.cutoffs; c < m->log.cutoffs + m->log.cutoff_count; c++) {
		const int64_t time = m->log.origin >= 0 && c->time >= m->log.origin ? c->time - m->log.origin : -1;
		const bool is_over =
		    history->count > 0 && !history->lacks_end && time > history->ops[history->count - 1].time;
		struct breach breach = breach_of(m, &cause, c->node, c->exception);
		const bool is_late = strcmp(breach.rule, "late-reply") == 0;

		if (is_late)
			excuse_late_reply(m, &breach, c->node, time);
		if (!is_over || !is_late)
			add_breach(m, c->node, &breach, time);
	}
	buffer_free(&cause);
}

void
incidents_add_unswapped(struct maelstrom_run *m)
{
	struct buffer cause = {0};

	for (const struct client_thread *t = m->survey.threads; t < m->survey.threads + m->survey.thread_count; t++) {
		const char *client = evidence_text(t->first_unswapped, "src");
		struct breach breach = bad_line_address(&cause, BAD_SELF, client, strlen(client));

		if (t->unswapped_count == 0)
			continue;
		breach.line = json_of(&m->run.history.arena, t->first_unswapped);
		breach.length = strlen(breach.line);
		for (size_t i = 0; i < t->unswapped_count; i++)
			add_breach(m, t->server, &breach, t->unswapped_time - m->origin);
	}
	buffer_free(&cause);
}

/* ---- exceptions of clients --------------------------------------------------------------- */

/* Returns the :data that history.edn would have for an exception, as far as its text tells. */
static const struct value *
data_of(struct arena *arena, const char *text)
{
	static const char received[] = "... but instead received";
	struct value *data = value_collection(arena, VALUE_MAP);
	const char *rest;

	if ((rest = after(text, "throw+: ")) != NULL)
		return printed_message(arena, rest);
	if (after(text, CALL_TIMEOUT_TEXT) != NULL) {
		value_put_keyword(arena, data, "type", value_keyword(arena, "maelstrom.client/timeout"));
	} else if (after(text, "Malformed RPC response") != NULL && (rest = strstr(text, received)) != NULL) {
		value_put_keyword(arena, data, "type", value_keyword(arena, "malformed-rpc-response"));
		value_put_keyword(arena, data, "body", printed_message(arena, rest + strlen(received)));
	}
	return data;
}

static const char *
first_sentence(struct arena *arena, const char *text)
{
	const char *next = after(text, ". ");

	return next != NULL ? arena_copy(arena, text, (size_t)(next - text) - strlen(". ")) : first_line(arena, text);
}

/* A process ends with its exception, so only its last operation can have one. */
void
incidents_add_thrown(struct maelstrom_run *m)
{
	const struct value *thrown = m->log.thrown;
	struct history *history = &m->run.history;
	struct arena *arena = &history->arena;
	struct number_map places = {0};

	for (size_t i = 0; i < thrown->count; i += 2)
		number_map_add(&places, (uint64_t)thrown->items[i]->integer, (int64_t)i + 1);
	for (struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct value *text;
		struct value *exception;
		const char *message;

		if (op->type != OP_INFO || op->exception != NULL || !number_map_has(&places, (uint64_t)op->process))
			continue;
		text = thrown->items[*number_map_add(&places, (uint64_t)op->process, 0)];
		message = after(text->text, ": ") != NULL ? after(text->text, ": ") : text->text;
		op->exception = exception = value_collection(arena, VALUE_MAP);
		op->error = value_printf(arena, "indeterminate: %s", first_sentence(arena, message));
		value_put_keyword(arena, exception, "cause", text);
		value_put_keyword(arena, exception, "data", data_of(arena, text->text));
	}
	number_map_free(&places);
}

/* ---- crashes ----------------------------------------------------------------------------- */

/* Returns whether the exception says that a node has ended by itself. */
static bool
find_death(struct arena *arena, struct mishap *mishap, const char *exception)
{
	static const char words[] = " crashed with exit status ";
	const char *node = after(exception, ": Node "), *number = node != NULL ? after(node, words) : NULL;
	int status;

	if (number == NULL)
		return false;
	status = (int)strtol(number, NULL, 10);
	mishap->node = arena_copy(arena, node, (size_t)(number - node) - strlen(words));
	mishap->how = arena_printf(arena, "crashed with exit status %d", status);
	if (status > SIGNAL_BASE && status < SIGNAL_BASE + SIGNALS)
		mishap->ending = (struct ending){.kind = ENDING_SIGNALLED, .number = status - SIGNAL_BASE};
	else
		mishap->ending = (struct ending){.kind = ENDING_EXITED, .number = status};
	return true;
}

/* A node leaves Maelstrom's network in the teardown. A service that answers it then throws, and that ends the test. */
static const struct value *
find_late_reply(struct maelstrom_run *m)
{
	const char *rest = m->log.crash != NULL && m->log.is_tearing_down ? after(m->log.crash, INVALID_DEST) : NULL;
	const struct value *reply = rest != NULL ? printed_message(&m->run.history.arena, rest) : NULL;

	return services_include(evidence_text(reply, "src")) && is_node(m, evidence_text(reply, "dest")) ? reply : NULL;
}

static void
keep_answer(void *arg, enum answer, const struct value *body)
{
	*(const struct value **)arg = body;
}

/* Returns the answer that a thread of the set-up got to its one request, or NULL. The client reports other messages. */
static const struct value *
setup_answer(struct maelstrom_run *m, const struct client_thread *thread)
{
	struct arena *arena = &m->run.history.arena;
	struct clients clients = {.protocol = &m->run.protocol};
	struct client *client = client_open(&clients);
	const struct value *answer = NULL;

	client_request(
	    client, thread->events->node, arena, value_collection(arena, VALUE_MAP), 0, keep_answer, &answer);
	for (size_t i = 1; i < thread->count && !thread->events[i].is_request && answer == NULL; i++)
		if (!thread->events[i].is_doubtful)
			client_deliver(client, thread->events[i].node, thread->events[i].body);
	client_close(client);
	clients_free(&clients);
	return answer;
}

/* Returns NULL if the answer is right, and otherwise how it misses its schema, which may be empty. */
static const char *
setup_mistake(struct maelstrom_run *m, const char *request, const struct value *answer)
{
	struct arena *arena = &m->run.history.arena;
	struct buffer misfit = {0};
	const struct rpc *rpc;

	if (strcmp(request, "init") == 0)
		return value_is_string(value_get(answer, "type"), "init_ok") ? NULL : "";
	if (m->run.workload->client.setup == NULL)
		return NULL;
	if (value_is_string(value_get(answer, "type"), "error"))
		return "";
	m->run.workload->client.setup(arena, &m->options.test, &rpc);
	return rpc_fits(rpc, answer, &misfit) ? NULL : words_take(arena, &misfit);
}

/* The first thread to fail interrupts the others. So only the log tells whether a node has had its time. */
static bool
has_timed_out(struct maelstrom_run *m, const char *node)
{
	return after(m->log.crash, arena_printf(&m->run.history.arena, "Expected node %s to respond", node)) != NULL ||
	       (after(m->log.crash, CALL_TIMEOUT_TEXT) != NULL && m->survey.damage == NULL);
}

static void
judge_setup(struct maelstrom_run *m, const struct client_thread *thread)
{
	struct arena *arena = &m->run.history.arena;
	const char *body = thread->events->body, *error;
	const char *request = evidence_text(json_read(arena, &body, body + strlen(body), &error), "type");
	const struct value *answer = setup_answer(m, thread);
	const char *mistake = answer != NULL ? setup_mistake(m, request, answer) : NULL;
	struct mishap *mishap = &m->run.mishap;

	if (answer != NULL ? mistake == NULL : !has_timed_out(m, thread->events->node))
		return;
	mishap->node = thread->events->node;
	mishap->ending = cluster_setup_ending(arena, request, answer != NULL);
	if (mistake == NULL) {
		mishap->how = arena_printf(arena, "did not answer %s", request);
		return;
	}
	mishap->how = words_join(
	    arena, arena_printf(arena, "answered %s with %.200s", request, json_of(arena, answer)), ": ", mistake);
	if (*mistake != '\0')
		mishap->ending.signature = mistake;
}

/* Keeps the last lines of a node's stderr as remarks. Returns those that tell most of a crash, as eddy keeps them. */
static const char *
read_stderr(struct maelstrom_run *m, struct arena *arena, const char *node)
{
	const char *path = arena_printf(arena, "%s/node-logs/%s.log", m->folder, node), *lines;
	struct crash_report report = {0};
	struct first_error own = {};
	struct buffer text = {0}, *chosen;
	struct stat status;

	if (strchr(node, '/') == NULL && stat(path, &status) == 0 && S_ISREG(status.st_mode))
		file_read_end(&text, path, LOG_END_MAX);
	for (size_t start = 0, i = 0; i < text.length; i++) {
		if (text.bytes[i] == '\0')
			text.bytes[i] = '?';
		if (text.bytes[i] != '\n')
			continue;
		crash_report_take(&report, text.bytes + start, i - start);
		first_error_take(&m->run.first_error, node, text.bytes + start, i - start);
		first_error_take(&own, node, text.bytes + start, i - start);
		remarks_add(
		    &m->run.remarks, REMARK_PRINT, (struct remark_origin){.node = node}, text.bytes + start, i - start);
		start = i + 1;
	}
	if (m->hidden_error == NULL &&
	    evidence_kill(&(struct evidence){.history = &m->run.history}, node, 0, INT64_MAX) != NULL)
		m->hidden_error = first_error_words(arena, &own);
	first_error_free(&own);
	chosen = crash_report_is_recent(&report) ? &report.text : &text;
	chosen->length -= chosen->length > 0 && chosen->bytes[chosen->length - 1] == '\n';
	lines = buffer_string(chosen) + chosen->length;
	for (int count = 0; lines > chosen->bytes && (lines[-1] != '\n' || chosen != &text || ++count < SERVER_TAIL);)
		lines--;
	lines = arena_printf(arena, "%s", lines);
	buffer_free(&report.text);
	buffer_free(&text);
	return lines;
}

static struct remains
remains_of(const struct maelstrom_run *m, const char *node, const char *errors)
{
	const struct survey_endpoint *endpoint = survey_endpoint(&m->survey, node);
	const bool is_mute =
	    endpoint != NULL && endpoint->sent == 0 && m->survey.damage == NULL && m->run.protocol.entry_count == 0;

	return (struct remains){
	    .errors = errors,
	    .last_error = strrchr(errors, '\n') != NULL ? strrchr(errors, '\n') + 1 : errors,
	    .advice = "",
	    .handling = "",
	    .lines = !is_mute, /* it only matters whether there were any */
	};
}

void
incidents_add_crash(struct maelstrom_run *m)
{
	const struct cluster_options *cluster = &m->options.test.cluster;
	struct arena *arena = &m->run.history.arena;
	struct mishap *mishap = &m->run.mishap;

	mishap->at_work = history_has_clients(&m->run.history);
	if (m->log.crash != NULL && !find_death(arena, mishap, m->log.crash) && !mishap->at_work)
		for (size_t i = 0; i < m->survey.thread_count && mishap->node == NULL; i++)
			if (m->survey.threads[i].count > 0)
				judge_setup(m, &m->survey.threads[i]);
	m->late_reply = find_late_reply(m);
	m->run.crashed = mishap->node != NULL;
	if (mishap->node != NULL)
		mishap->remains = remains_of(m, mishap->node, read_stderr(m, arena, mishap->node));
	for (int i = 0; !m->run.crashed && i < cluster->node_count; i++)
		read_stderr(m, arena, cluster->nodes[i]);
}
