/* Messages as text: in the message log, on stderr, and as a node reads them. */
#include "message_log.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "encode.h"
#include "harness/value/excerpt.h"
#include "net_retry.h"
#include "step_line.h"
#include "utf8.h"

#define TYPE_LENGTH 4 /* of "send", "recv" and "drop" */

void
envelope_write(struct buffer *buffer, const struct envelope *envelope)
{
	buffer_append(buffer, "{\"id\":", 6);
	encode_integer(buffer, envelope->id);
	if (envelope->session != 0) {
		buffer_append_string(buffer, ",\"session\":");
		encode_integer(buffer, envelope->session);
	}
	buffer_append_char(buffer, ',');
	buffer_append(buffer, envelope->text, envelope->text_length);
}

/* What a line says, but for the body of its message. In `early`, the body's text follows. */
struct line {
	const char *type, *why; /* why: only of "drop", of a lie, a segment and an old answer */
	int64_t time_ns;
	int64_t id;
	size_t length;
	struct net_trigger trigger;
	int64_t queued_ns;
};

static void
write_line(struct message_log *log, const struct line *line, const char *text)
{
	struct buffer *out = &log->line;

	out->length = 0;
	buffer_append(out, "{\"type\":\"", 9);
	buffer_append(out, line->type, TYPE_LENGTH);
	buffer_append(out, "\",\"time\":", 9);
	encode_integer(out, line->time_ns - log->origin);
	buffer_append(out, ",\"id\":", 6);
	encode_integer(out, line->id);
	if (line->queued_ns > 0) {
		buffer_append_string(out, ",\"queued\":");
		encode_integer(out, line->queued_ns);
	}
	if (log->bytes < MESSAGE_LOG_FULL_BYTES || memcmp(line->type, "recv", TYPE_LENGTH) != 0) {
		buffer_append(out, ",\"message\":{", 12);
		buffer_append(out, text, line->length);
	}
	if (line->trigger.kind == TRIGGER_TIMER) {
		buffer_append_string(out, ",\"cause\":\"timer\"");
	} else if (line->trigger.kind == TRIGGER_DELIVERY) {
		buffer_append_string(out, ",\"cause\":");
		encode_integer(out, line->trigger.delivered);
	}
	if (line->why != NULL)
		buffer_printf(out, ",\"why\":\"%s\"}\n", line->why);
	else
		buffer_append(out, "}\n", 2);
	log->bytes += out->length;
	fwrite_unlocked(out->bytes, 1, out->length, log->file);
}

/* Returns whether the file takes a further line. */
static bool
goes_on(struct message_log *log, int64_t time_ns, const struct envelope *envelope)
{
	if (log->ends_at_flood && !log->is_ended && log->begun && log->bytes + log->beside >= MESSAGE_LOG_FLOOD_BYTES &&
	    (log->sent > MESSAGE_LOG_FLOOD_FACTOR * log->requests ||
		log->node_bytes - log->longest > MESSAGE_LOG_FLOOD_FACTOR * log->client_bytes)) {
		fprintf(log->file, "{\"type\":\"gap\",\"time\":%" PRId64 ",\"id\":%" PRId64 "}\n",
		    time_ns - log->origin, envelope->id);
		log->is_ended = true;
	}
	return !log->is_ended;
}

static void
record(struct message_log *log, const char *type, const char *why, int64_t time_ns, const struct envelope *envelope)
{
	const struct line line = {.type = type,
	    .why = why,
	    .time_ns = time_ns,
	    .id = envelope->id,
	    .length = envelope->text_length,
	    .trigger = strcmp(type, "send") == 0 && !envelope->untrue ? log->trigger : (struct net_trigger){0},
	    .queued_ns = strcmp(type, "recv") == 0 ? log->queued_ns : 0};

	if (!goes_on(log, time_ns, envelope))
		return;
	log->lines++;
	if (log->begun) {
		write_line(log, &line, envelope->text);
		return;
	}
	buffer_append(&log->early, &line, sizeof(line));
	buffer_append(&log->early, envelope->text, line.length);
}

static void
show(struct message_log *log, const char *type, const struct envelope *envelope)
{
	struct buffer *line = &log->line;

	line->length = 0;
	buffer_append_char(line, ':');
	buffer_append_string(line, type);
	buffer_append_char(line, ' ');
	envelope_write(line, envelope);
	if (log->show != NULL) {
		log->show(log->show_arg, line->bytes, line->length);
		return;
	}
	buffer_append_char(line, '\n');
	fwrite(line->bytes, 1, line->length, stderr);
}

static const char *
remark_on(const struct message_log *log, const struct envelope *envelope)
{
	if (envelope->cargo != NULL)
		return "socket";
	if (log->request != REQUEST_FIRST)
		return log->request == REQUEST_SEQUEL ? "sequel" : NET_RETRY;
	return envelope->untrue ? "lie" : log->old ? "old" : NULL;
}

static void
tell(struct message_log *log, bool showing, const char *type, int64_t time_ns, const struct envelope *envelope)
{
	if (showing)
		show(log, type, envelope);
	if (log->file != NULL)
		record(log, type, remark_on(log, envelope), time_ns, envelope);
}

void
message_log_sent(struct message_log *log, int64_t time_ns, const struct envelope *envelope)
{
	log->sent++;
	log->requests += envelope->src[0] == 'c';
	if (envelope->src[0] == 'c' || envelope->dest[0] == 'c') {
		log->client_bytes += envelope->length;
	} else if (envelope->src[0] == 'n' && envelope->dest[0] == 'n') {
		log->node_bytes += envelope->length;
		log->longest = MAX(log->longest, envelope->length);
	}
	tell(log, log->show_sent, "send", time_ns, envelope);
}

void
message_log_received(struct message_log *log, int64_t time_ns, const struct envelope *envelope)
{
	log->delivered = envelope->id;
	tell(log, log->show_received, "recv", time_ns, envelope);
}

void
message_log_dropped(struct message_log *log, int64_t time_ns, const struct envelope *envelope, const char *why)
{
	if (log->file != NULL)
		record(log, "drop", why, time_ns, envelope);
}

/* Appends the text of a step as a string of JSON, which must be UTF-8. */
static void
write_step_text(struct buffer *out, const struct step_line *step)
{
	struct buffer valid = {0}, kept = {0};
	char bytes[4];

	for (const char *at = step->text, *end = at + step->length; at < end;)
		buffer_append(&valid, bytes, utf8_put(bytes, utf8_next(&at, end)));
	excerpt_items(&kept, valid.bytes, valid.length, STEP_TEXT_MAX);
	encode_string(out, kept.bytes, kept.length);
	buffer_free(&valid);
	buffer_free(&kept);
}

void
message_log_printed(struct message_log *log, int64_t time_ns, const char *node, const char *line, size_t length)
{
	struct buffer *out = &log->line;
	struct step_line step;

	log->beside += length + 1;
	if (log->file == NULL || !log->begun || log->is_ended || log->steps == STEPS_MAX ||
	    !step_line_parse(&step, line, length))
		return;
	log->steps++;
	out->length = 0;
	buffer_printf(out, "{\"type\":\"step\",\"time\":%" PRId64 ",\"node\":", time_ns - log->origin);
	encode_string(out, node, strlen(node));
	buffer_printf(out, ",\"client\":\"c%" PRId64 "\",\"msg_id\":%" PRId64 ",\"text\":", step.client, step.msg_id);
	write_step_text(out, &step);
	buffer_append_string(out, "}\n");
	fwrite_unlocked(out->bytes, 1, out->length, log->file);
}

void
message_log_begin(struct message_log *log, int64_t time_ns)
{
	struct line line;

	if (log->begun)
		return;
	log->begun = true;
	log->origin = time_ns;
	for (size_t at = 0; at < log->early.length; at += line.length) {
		memcpy(&line, log->early.bytes + at, sizeof(line));
		at += sizeof(line);
		write_line(log, &line, log->early.bytes + at);
	}
	buffer_free(&log->early);
}

void
message_log_free(struct message_log *log)
{
	buffer_free(&log->line);
	buffer_free(&log->early);
}
