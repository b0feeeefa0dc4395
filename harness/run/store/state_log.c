/* Writes states.jsonl. Each line goes to the file at once, so a run that crashes leaves its states, too. */
#include "state_log.h"

#include "encode.h"
#include "harness/value/digest.h"

static const char *const mark_names[] = {
    [MARK_WAKE] = "wake", [MARK_INTERRUPT] = "interrupt", [MARK_RESTART] = "restart", [MARK_GAP] = "gap"};

/* Returns where the hash of the node's last state is kept; it is 0 if this incarnation has reported none. */
static int64_t *
last_state(struct state_log *log, const char *node)
{
	return number_map_add(&log->last, digest_bytes(0, node, strlen(node)), 0);
}

static void
begin_line(struct state_log *log, const char *type, struct remark_origin at)
{
	const struct value node = {.type = VALUE_STRING, .text = at.node, .length = strlen(at.node)};

	log->line.length = 0;
	if (log->bytes == 0 && !log->simulated)
		buffer_append_string(&log->line, "{\"type\":\"real-time\"}\n");
	buffer_append_string(&log->line, "{\"type\":\"");
	buffer_append_string(&log->line, type);
	buffer_append_char(&log->line, '"');
	if (log->begun) {
		buffer_append_string(&log->line, ",\"time\":");
		encode_integer(&log->line, at.time - log->origin);
	}
	buffer_append_string(&log->line, ",\"place\":");
	encode_integer(&log->line, (int64_t)at.place);
	buffer_append_string(&log->line, ",\"node\":");
	json_write(&log->line, &node);
}

static void
end_line(struct state_log *log)
{
	buffer_append_string(&log->line, "}\n");
	fwrite_unlocked(log->line.bytes, 1, log->line.length, log->file);
	log->bytes += log->line.length;
}

/* Ends the file with a gap if it is full. Returns whether a line may be written. */
static bool
has_room(struct state_log *log, struct remark_origin at)
{
	if (log->file != NULL && (log->is_cut || log->bytes >= STATE_LOG_BYTES_MAX)) {
		begin_line(log, mark_names[MARK_GAP], at);
		end_line(log);
		log->file = NULL;
	}
	return log->file != NULL;
}

void
state_log_state(struct state_log *log, struct remark_origin at, const struct state_text *state)
{
	int64_t hash = (int64_t)(digest_bytes(0, state->text, state->length) >> 1 | 1);

	if (*last_state(log, at.node) == hash || !has_room(log, at))
		return;
	*last_state(log, at.node) = hash;
	begin_line(log, "state", at);
	buffer_append_string(&log->line, ",\"state\":");
	if (state->is_usual)
		buffer_append(&log->line, state->text, state->length);
	else
		json_write(&log->line, remarks_read_state(&log->scratch, state->text, state->length));
	end_line(log);
	arena_clear(&log->scratch);
}

void
state_log_mark(struct state_log *log, struct remark_origin at, enum server_mark mark)
{
	if (log->bytes == 0 || !has_room(log, at))
		return;
	if (mark == MARK_RESTART)
		*last_state(log, at.node) = 0;
	begin_line(log, mark_names[mark], at);
	end_line(log);
}

void
state_log_free(struct state_log *log)
{
	number_map_free(&log->last);
	arena_free(&log->scratch);
	buffer_free(&log->line);
}
