/*
 * Turns the lines that nodes print into messages, or into violations of the
 * protocol. The same for processes and simulated nodes.
 */
#include "server_shared.h"

#include <assert.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "bad_line.h"
#include "claims.h"
#include "encode.h"
#include "harness/explain/traceback.h"
#include "memory.h"
#include "node.h"

/* ---- tails --------------------------------------------------------------- */

static size_t
kept(size_t length)
{
	return length < TAIL_LINE_MAX ? length : TAIL_LINE_MAX;
}

static void
tail_add(struct tail *tail, const char *line, size_t length)
{
	struct buffer *stretch = &tail->stretches[tail->lines / SERVER_TAIL % 2];
	char *to;

	if (tail->lines++ % SERVER_TAIL == 0)
		stretch->length = 0;
	to = buffer_reserve(stretch, sizeof(length) + kept(length));
	memcpy(to, &length, sizeof(length));
	memmove(to + sizeof(length), line, kept(length)); /* for memcpy() gcc emits a slow string instruction here */
	stretch->length += sizeof(length) + kept(length);
}

static void
line_write(const char *indent, const char *line, size_t length, struct buffer *text)
{
	buffer_append_string(text, indent);
	buffer_append(text, line, kept(length));
	if (kept(length) < length)
		buffer_printf(text, "... (%zu bytes)", length);
	buffer_append_char(text, '\n');
}

/* Returns one of the last SERVER_TAIL lines by its number, and sets its whole length. */
static const char *
tail_line(const struct tail *tail, size_t number, size_t *length)
{
	const char *at = tail->stretches[number / SERVER_TAIL % 2].bytes;

	*length = 0;
	for (size_t i = 0; i <= number % SERVER_TAIL; i++) {
		at += kept(*length);
		memcpy(length, at, sizeof(*length));
		at += sizeof(*length);
	}
	return at;
}

static void
tail_lines(const struct tail *tail, const char *indent, struct buffer *text)
{
	for (size_t i = tail->lines > SERVER_TAIL ? tail->lines - SERVER_TAIL : 0; i < tail->lines; i++) {
		size_t length;
		const char *line = tail_line(tail, i, &length);

		line_write(indent, line, length, text);
	}
}

static void
tail_write(const struct tail *tail, const char *name, struct buffer *text)
{
	buffer_printf(text, tail->lines > 0 ? "last lines of %s:\n" : "it wrote nothing to %s\n", name);
	tail_lines(tail, "  ", text);
}

static void
tail_free(struct tail *tail)
{
	for (int i = 0; i < 2; i++)
		buffer_free(&tail->stretches[i]);
}

/* Shows an unfinished last line, so that a missing newline or flush is noticed. */
static void
unfinished_write(const struct server *server, struct buffer *text)
{
	const char *line = NULL;
	size_t length = server->kind->unfinished != NULL ? server->kind->unfinished(server, &line) : 0;

	if (length == 0)
		return;
	buffer_printf(text, "and %zu bytes without a newline", length);
	if (line != NULL) {
		buffer_append_string(text, ": ");
		buffer_append(text, line, kept(length));
	}
	buffer_append_char(text, '\n');
}

void
server_tail(const struct server *server, struct buffer *text)
{
	tail_write(&server->out, "stdout", text);
	unfinished_write(server, text);
	if (!crash_report_write(&server->report, text))
		tail_write(&server->err, "stderr", text);
	if (server->kind->advise != NULL && !server->report.whole)
		server->kind->advise(server, text);
}

/* Appends the lines of stderr that may explain its end. */
static void
errors_write(const struct server *server, struct buffer *text)
{
	if (crash_report_is_recent(&server->report)) {
		buffer_append(text, server->report.text.bytes, server->report.text.length);
		return;
	}
	crash_report_write_panic(&server->report, SERVER_TAIL, text);
	tail_lines(&server->err, "", text);
}

struct remains
server_remains(const struct server *server, struct arena *arena)
{
	const struct buffer *handling = server->handling;
	struct remains remains = {.lines = server->out.lines, .handling = ""};
	struct buffer text = {0};
	const char *ignored;

	errors_write(server, &text);
	text.length -= text.length > 0; /* the last newline */
	remains.errors = arena_printf(arena, "%s", buffer_string(&text));
	remains.last_error = strrchr(remains.errors, '\n') != NULL ? strrchr(remains.errors, '\n') + 1 : remains.errors;
	text.length = 0;
	if (server->kind->advise != NULL && !server->report.whole)
		server->kind->advise(server, &text);
	remains.advice = arena_printf(arena, "%s", buffer_string(&text));
	buffer_free(&text);
	if (handling != NULL)
		remains.handling = arena_copy(arena, handling->bytes, handling->length);
	if (server->kind->unfinished != NULL)
		remains.unfinished = server->kind->unfinished(server, &ignored);
	if (server->kind->unread != NULL)
		remains.unread = server->kind->unread(server);
	return remains;
}

/* A stack trace shows another reason for its silence. */
bool
server_may_buffer(const struct server *server)
{
	struct arena arena = {0};
	struct buffer errors = {0};
	bool may = server->out.lines <= 1 && server->out.lines < server->delivered;

	if (may && server->out.lines == 1) { /* any other message shows that it flushes while init is open */
		size_t length;
		const char *line = tail_line(&server->out, 0, &length);

		may = line == NULL || memmem(line, length, "init_ok", strlen("init_ok")) != NULL;
	}
	errors_write(server, &errors);
	may = may && !traceback_find(&arena, buffer_string(&errors)).recognised;
	buffer_free(&errors);
	arena_free(&arena);
	return may;
}

struct ending
server_ending(const struct server *server)
{
	return server->ending;
}

/* ---- what it prints ------------------------------------------------------ */

/* Shows the text in --trace, whatever a terminal would do with it. */
static void
trace_text(const struct server *server, const char *what, const char *text, size_t length)
{
	struct buffer shown = {0};

	if (!loop_is_traced(server->loop))
		return;
	for (size_t i = 0; i < length; i++)
		buffer_append_char(&shown, iscntrl((unsigned char)text[i]) && text[i] != '\t' ? '?' : text[i]);
	loop_trace(server->loop, "%-7s %s  %s", what, server->id, buffer_string(&shown));
	buffer_free(&shown);
}

static void
convict(void *arg)
{
	struct server *server = arg;

	server->convicting = 0;
	server_enter(server);
	server->kind->kill(server);
	server_died(server,
	    (struct ending){.kind = ENDING_RACE, .signature = "its-race-detector-has-found-a-data-race"},
	    "its race detector has found a data race");
	server_leave(server);
}

/* A race detector only reports, and lets the program go on. */
static void
look_for_report(struct server *server, const char *line, size_t length)
{
	crash_report_take(&server->report, line, length);
	if (server->report.whole && server->events.tolerates_races)
		server->report.whole = false;
	else if (server->report.whole && server->convicting == 0 && !server_stopped(server))
		server->convicting = loop_after(server->loop, 0, convict, server);
}

void
server_log(struct server *server, const char *line, size_t length)
{
	const struct server_events *events = &server->events;
	const char *end = line + length, *claim = events->claim != NULL ? claims_find(line, length) : NULL;
	const char *state = claim != NULL ? claims_state(claim, (size_t)(end - claim)) : NULL;

	if (state != NULL) {
		if (events->state != NULL)
			events->state(events->arg, server, state, (size_t)(end - state));
		trace_text(server, "state", state, (size_t)(end - state));
	} else if (claim != NULL) {
		buffer_append(&server->claims, claim, (size_t)(end - claim));
		buffer_append_char(&server->claims, '\n');
	} else {
		tail_add(&server->err, line, length);
		look_for_report(server, line, length);
		trace_text(server, "print", line, length);
		net_message_log_printed(server->net, server->id, line, length);
		if (events->print != NULL)
			events->print(events->arg, server, line, length);
	}
	if (!server->log_stderr)
		return;
	fprintf(stderr, "%s: ", server->id);
	fwrite(line, 1, length, stderr);
	fputc('\n', stderr);
}

void
server_commit_claims(struct server *server)
{
	for (size_t at = 0; at < server->claims.length && !server_stopped(server);) {
		const char *text = server->claims.bytes + at;
		size_t length = (size_t)((const char *)memchr(text, '\n', server->claims.length - at) - text);

		server->events.claim(server->events.arg, server, text, length);
		at += length + 1;
	}
	server_discard_claims(server);
}

void
server_discard_claims(struct server *server)
{
	server->claims.length = 0;
}

void
server_mark(struct server *server, enum server_mark mark)
{
	if (mark == MARK_WAKE)
		net_show_turn(server->net, SIGHT_WOKEN, server->id);
	if (server->events.mark != NULL)
		server->events.mark(server->events.arg, server, mark);
}

void
server_died(struct server *server, struct ending ending, const char *how)
{
	if (server->died || server_stopped(server))
		return;
	server->died = true;
	server->ending = ending;
	server->events.died(server->events.arg, server, how);
}

void
server_exited(struct server *server, int status, int signal)
{
	const struct ending ending = {
	    .kind = signal != 0 ? ENDING_SIGNALLED : ENDING_EXITED, .number = signal != 0 ? signal : status};
	char how[64];

	snprintf(how, sizeof(how), "%s %d", signal != 0 ? "killed by signal" : "exited with status", ending.number);
	server_died(server, ending, how);
}

/* Reports a message that is refused, or delayed, because of one of its addresses. */
static void
refuse_address(struct server *server, const char *line, size_t length, enum bad_address kind)
{
	const struct buffer *id =
	    kind == BAD_SRC || kind == BAD_GONE || kind == BAD_SELF ? &server->parsed.src : &server->parsed.dest;
	struct breach bad = bad_line_address(&server->cause, kind, id->bytes, id->length);

	bad.line = line;
	bad.length = length;
	bad.follows_stall = (kind == BAD_LATE || kind == BAD_GONE) && server->events.late != NULL &&
			    server->events.late(server->events.arg);
	if (!bad.follows_stall || server->events.reports_all_late)
		server->events.breach(server->events.arg, server, &bad);
}

static void
flooded(struct server *server)
{
	server->cause.length = 0;
	buffer_printf(&server->cause, "flooded the network (%zu MB wait for delivery, this message was for ",
	    net_queued_bytes(server->net) >> 20);
	encode_string(&server->cause, server->parsed.dest.bytes, server->parsed.dest.length);
	buffer_append_string(&server->cause, ") and was killed");
	server->kind->kill(server);
	server_died(server, (struct ending){.kind = ENDING_AT_LIMIT, .signature = "flooded-the-network"},
	    buffer_string(&server->cause));
}

/* Reports a line that is not a message. An empty line shows nothing, so then this quotes the one before it. */
static void
refuse_line(struct server *server, const char *line, size_t length, const char *why)
{
	const char *before = NULL;
	size_t before_length = 0;
	struct breach bad;

	if (server->out.lines > 1)
		before = tail_line(&server->out, server->out.lines - 2, &before_length);
	bad = bad_line_is_empty(line, length) ? bad_line_empty(&server->cause, before, kept(before_length))
					      : bad_line_unreadable(&server->cause, line, length, why);
	server->events.breach(server->events.arg, server, &bad);
}

/* Returns whether the message is a reply that has the src and dest of its request. */
static bool
is_unswapped(const struct server *server)
{
	const struct parsed_envelope *parsed = &server->parsed;
	const char *cursor = parsed->body, *error;
	struct arena arena = {};
	bool is_reply;

	if (!is_client(parsed->src.bytes) || strcmp(parsed->dest.bytes, server->id) != 0)
		return false;
	is_reply = bad_line_is_reply(json_read(&arena, &cursor, parsed->body + parsed->length, &error));
	arena_free(&arena);
	return is_reply;
}

/* Returns whether the message that is being sent is a further init_ok to the client of init. */
static bool
answers_init_again(struct server *server)
{
	const struct parsed_envelope *parsed = &server->parsed;
	const bool has_answered = server->greeted.length > 0 && server->greeted_in == server->incarnation;

	if (!is_client(parsed->dest.bytes) ||
	    (has_answered && strcmp(parsed->dest.bytes, server->greeted.bytes) != 0) ||
	    memmem(parsed->body, parsed->length, "\"init_ok\"", strlen("\"init_ok\"")) == NULL)
		return false;
	server->greeted.length = 0;
	buffer_append(&server->greeted, parsed->dest.bytes, parsed->dest.length + 1);
	server->greeted_in = server->incarnation;
	return has_answered;
}

/* Whether the client is closed by then is a race, so the mistake is the same in both cases. */
static void
refuse_second_init(struct server *server, const char *line, size_t length, bool is_closed)
{
	struct breach bad =
	    bad_line_address(&server->cause, BAD_TWICE, server->parsed.dest.bytes, server->parsed.dest.length);

	bad.line = line;
	bad.length = length;
	bad.cuts_off = is_closed;
	server->events.breach(server->events.arg, server, &bad);
}

/* Sends the message of a line that envelope_parse() has just accepted. */
static void
send_parsed(struct server *server, const char *line, size_t length)
{
	struct parsed_envelope *parsed = &server->parsed;
	enum net_fault fault;

	if (parsed->used < length && !bad_line_is_empty(line + parsed->used, length - parsed->used)) {
		const struct breach bad = bad_line_rest(&server->cause, line, length, parsed->used);

		server->events.breach(server->events.arg, server, &bad);
	}
	if (is_unswapped(server)) {
		refuse_address(server, line, length, BAD_SELF);
		if (!server->events.delivers_unswapped)
			return;
	}
	if (server->events.keeps_surrogates && is_client(parsed->dest.bytes))
		envelope_restore_surrogates(parsed, line);
	if (server->events.reply != NULL && is_client(parsed->dest.bytes))
		server->events.reply(server->events.arg, parsed->dest.bytes, parsed->body, parsed->length);
	net_mark_session(server->net, parsed->session);
	fault = net_send(server->net, parsed->src.bytes, parsed->dest.bytes, parsed->body, parsed->length);
	net_mark_session(server->net, 0);
	if ((fault == NET_OK || fault == NET_CLOSED_CLIENT) && answers_init_again(server)) {
		refuse_second_init(server, line, length, fault == NET_CLOSED_CLIENT);
		return;
	}
	switch (fault) {
	case NET_OK:
		return;
	case NET_UNKNOWN_SRC:
		refuse_address(server, line, length, BAD_SRC);
		return;
	case NET_CLOSED_SRC:
		refuse_address(server, line, length, BAD_GONE);
		return;
	case NET_EARLY:
		refuse_address(server, line, length, BAD_EARLY);
		return;
	case NET_UNKNOWN_DEST:
		refuse_address(server, line, length, BAD_DEST);
		return;
	case NET_CLOSED_CLIENT:
		refuse_address(server, line, length, BAD_LATE);
		return;
	case NET_FLOODED:
		flooded(server);
	}
}

/* Returns whether the text is a message, which it sends. */
static bool
send_if_message(struct server *server, const char *text, size_t length)
{
	struct buffer folded = {};
	bool is_message = envelope_parse(&server->parsed, text, length) == NULL;

	if (is_message)
		send_parsed(server, text, length);
	else if ((is_message = envelope_fold_pairs(&folded, text, length) &&
			       envelope_parse(&server->parsed, folded.bytes, folded.length) == NULL))
		send_parsed(server, folded.bytes, folded.length);
	buffer_free(&folded);
	return is_message;
}

/* For Maelstrom a carriage return ends a line, too. The one before a newline is gone already. */
static void
take_unusual_line(struct server *server, const char *line, size_t length)
{
	do {
		const char *stop = memchr(line, '\r', length);
		const size_t first = stop != NULL ? (size_t)(stop - line) : length;

		if (!send_if_message(server, line, first)) {
			refuse_line(server, line, length, envelope_parse(&server->parsed, line, length));
			return;
		}
		if (stop == NULL)
			return;
		line += first + 1;
		length -= first + 1;
	} while (!server->cut_off && !server->died && !server_stopped(server));
}

void
server_output(struct server *server, const char *line, size_t length)
{
	tail_add(&server->out, line, length);
	if (server->cut_off)
		return;
	server->parsed.allows_session = net_has_sessions(server->net);
	if (envelope_parse(&server->parsed, line, length) == NULL && line[length - 1] != '\r')
		send_parsed(server, line, length);
	else
		take_unusual_line(server, line, length);
}

void
server_cut_off(struct server *server)
{
	server->cut_off = true;
}

void
server_output_oversized(struct server *server, size_t length)
{
	tail_add(&server->out, "(a line that was too long)", strlen("(a line that was too long)"));
	server->cause.length = 0;
	buffer_printf(
	    &server->cause, "printed a line of %zu bytes, which is over the limit of %zu", length, NODE_LINE_MAX);
	server->events.breach(server->events.arg, server,
	    &(struct breach){.rule = "line-length",
		.signature = "printed-a-line-of-bytes",
		.cause = buffer_string(&server->cause),
		.line = ""});
}

/* ---- beginning and end --------------------------------------------------- */

void
server_begin(struct server *server, const struct server_kind *kind, struct loop *loop, struct net *net, const char *id,
    const struct server_events *events, deliver_fn *deliver)
{
	server->kind = kind;
	server->loop = loop;
	server->net = net;
	server->id = memory_copy(id, strlen(id));
	server->events = *events;
	server->endpoint = net_add(net, id, deliver, server);
}

void
server_end(struct server *server)
{
	assert(server->entered == 0 && server_stopped(server));
	envelope_free(&server->parsed);
	buffer_free(&server->cause);
	buffer_free(&server->greeted);
	buffer_free(&server->claims);
	buffer_free(&server->report.text);
	buffer_free(&server->report.panic);
	tail_free(&server->out);
	tail_free(&server->err);
	free(server->id);
}

const char *
server_id(const struct server *server)
{
	return server->id;
}

int
server_incarnation(const struct server *server)
{
	return server->incarnation;
}

bool
server_is_threaded(const struct server *server)
{
	return server->threaded;
}

int64_t
server_file_bytes(const struct server *server)
{
	return server->kind->file_bytes != NULL ? server->kind->file_bytes(server) : 0;
}

int64_t
server_most_changes(const struct server *server)
{
	return server->changes.most;
}

bool
server_stop_before_change(struct server *server, int64_t count, loop_fn *reached, void *arg)
{
	if (!server->changes.are_seen)
		return false;
	server->changes.left = count;
	server->changes.reached = reached;
	server->changes.arg = arg;
	return true;
}

bool
server_stopped(const struct server *server)
{
	return server->endpoint == NULL;
}

struct net_trigger
server_begin_turn(struct server *server, int woken_by, int64_t now_ns)
{
	if (woken_by == WOKEN_BY_MESSAGE)
		server->trigger = net_delivery_trigger(server->net);
	else if (woken_by != WOKEN_BY_TIMER)
		server->trigger.kind = TRIGGER_UNKNOWN;
	else if (now_ns != server->turn_ns)
		server->trigger.kind = TRIGGER_TIMER;
	server->turn_ns = now_ns;
	return server->trigger;
}

void
server_enter(struct server *server)
{
	server->entered++;
}

bool
server_leave(struct server *server)
{
	if (--server->entered > 0 || !server_stopped(server))
		return true;
	server->kind->free(server);
	return false;
}

void
server_kill(struct server *server)
{
	server->kind->kill(server);
}

bool
server_revive(struct server *server, struct buffer *error)
{
	assert(!server_stopped(server));
	endpoint_revive(server->endpoint);
	server->cut_off = false;
	server_mark(server, MARK_RESTART);
	return server->kind->revive(server, error);
}

bool
server_wipe(struct server *server, struct buffer *error)
{
	return server->kind->wipe == NULL || server->kind->wipe(server, error);
}

void
server_ready(struct server *server)
{
	endpoint_ready(server->endpoint);
}

void
server_pause(struct server *server)
{
	endpoint_suspend(server->endpoint, true);
	server->kind->pause(server);
}

void
server_resume(struct server *server)
{
	server->kind->resume(server);
	endpoint_suspend(server->endpoint, false);
}

void
server_disturb_clocks(struct server *server, int64_t jump_ms, int64_t drift_ppm)
{
	assert(server->kind->clocks != NULL);
	server->kind->clocks(server, jump_ms, drift_ppm);
}

int64_t
server_fire_timer(struct server *server)
{
	const struct net_stats *stats = net_stats(server->net);
	const uint64_t sent = stats->all.sent;
	int64_t skipped = 0;
	int fired = 0;

	assert(server->kind->skip != NULL);
	server_enter(server);
	for (; fired < SERVER_SKIPS_MAX && stats->all.sent == sent && !server_stopped(server); fired++) {
		const int64_t until = server->kind->until_timer(server), ns = until > 0 ? until : 0;

		if (ns > (fired == 0 ? SERVER_FIRST_SKIP_NS : SERVER_SKIP_NS - skipped))
			break;
		server->kind->skip(server, ns);
		skipped += ns;
	}
	server_leave(server);
	return fired > 0 ? skipped : -1;
}

void
server_note(struct server *server, uint64_t number)
{
	if (!server_stopped(server))
		endpoint_note(server->endpoint, number);
}

void
server_stop(struct server *server)
{
	if (server == NULL || server_stopped(server))
		return;
	loop_cancel(server->loop, server->convicting);
	net_remove(server->net, server->endpoint);
	server->endpoint = NULL;
	server->kind->stop(server);
	if (server->entered == 0)
		server->kind->free(server);
}

/* Returns the directory if an argument is --data-dir, with it or before it. Otherwise it returns NULL. */
static const char *
data_dir_at(char *const *arg)
{
	static const char flag[] = "--data-dir";
	const char *rest = strncmp(*arg, flag, strlen(flag)) == 0 ? *arg + strlen(flag) : NULL;

	if (rest != NULL && rest[0] == '=')
		return rest + 1;
	return rest != NULL && rest[0] == '\0' ? arg[1] : NULL;
}

const char *
server_data_dir(const struct node_options *options)
{
	const char *dir = NULL;

	for (char *const *arg = options->args; arg != NULL && *arg != NULL; arg++)
		if (data_dir_at(arg) != NULL)
			dir = data_dir_at(arg);
	return dir;
}

void
server_confine_data_dir(struct arena *arena, char **args)
{
	for (char **arg = args; arg != NULL && *arg != NULL; arg++) {
		const char *dir = data_dir_at(arg);

		if (dir == NULL || (dir[0] != '/' && strstr(dir, "..") == NULL))
			continue;
		if (dir == arg[1])
			arg[1] = arena_printf(arena, ".");
		else
			arg[0] = arena_printf(arena, "--data-dir=.");
	}
}

int
server_drop_data_dir(char **args)
{
	char **kept = args, **arg = args;

	while (*arg != NULL) {
		if (data_dir_at(arg) == NULL)
			*kept++ = *arg++;
		else
			arg += data_dir_at(arg) == arg[1] ? 2 : 1;
	}
	*kept = NULL;
	return (int)(arg - kept);
}
