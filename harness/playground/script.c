/* The driver of the node of script.h. It speaks the protocol of cooperating programs, with calls in place of pipes. */
#include "script.h"

#include <stdlib.h>
#include <string.h>

#include "harness/os/status_line.h"
#include "harness/os/zeroed_array.h"
#include "harness/vtime/turn_protocol.h"
#include "harness/vtime/vtime.h"
#include "memory.h"

#define THROWN_STATUS (1 << 8)   /* as of waitpid(2): Node.js exits with 1 after an exception */
#define SENDER_WORD   "line "    /* with a number, before each message, while senders are noted */
#define HANDLER_WORD  "handler " /* with a number and a type, likewise, for each request of a client */

enum stream { STREAM_OUT, STREAM_ERR };

/* script_imports.js passes these to the methods of ScriptHost, which describes them. */
int script_start(double seed, bool notes_senders);
bool script_turn(int node, const char *line, size_t length);
size_t script_read(enum stream, char *room, size_t size);
void script_end(int node);
void script_rest(void);
void script_tell(enum status_level, const char *text, size_t length);

struct script {
	struct turn_protocol turns; /* first */
	int node;
	int sender; /* of its next message; 0: unknown */
};

static struct {
	bool are_noted;
	int *lines; /* by the ids of messages */
	size_t length;
	struct arena arena;
	struct value *handlers; /* their lines, by the types of requests; NULL: there are none */
} senders;

void
script_note_senders(bool on)
{
	senders.are_noted = on;
	if (on)
		senders.length = 0;
}

int
script_sender(int64_t id)
{
	return id >= 0 && (uint64_t)id < senders.length ? senders.lines[id] : 0;
}

int
script_handler(const char *type)
{
	const struct value *line = value_get(senders.handlers, type);

	return line != NULL ? (int)line->integer : 0;
}

static void
note_handler(const char *text, size_t length)
{
	char copy[80], *type;
	long line;

	snprintf(copy, sizeof(copy), "%.*s", (int)length, text);
	line = strtol(copy, &type, 10);
	if (senders.handlers == NULL)
		senders.handlers = value_collection(&senders.arena, VALUE_MAP);
	if (*type++ == ' ' && script_handler(type) == 0)
		value_put_int(&senders.arena, senders.handlers, arena_printf(&senders.arena, "%s", type), line);
}

/* The network numbers the messages that it accepts. It may refuse this one. */
static void
send_and_note(struct guest *guest, const char *line, size_t length, int sender)
{
	const uint64_t id = net_stats(guest->server.net)->all.sent;

	server_output(&guest->server, line, length);
	if (net_stats(guest->server.net)->all.sent > id) {
		ZEROED_ARRAY_EXTEND(senders.lines, senders.length, id);
		senders.lines[id] = sender;
	}
}

static bool
intercept(struct guest *guest, const char *line, size_t length)
{
	struct script *script = guest->process;

	if (!senders.are_noted)
		return turn_protocol_intercept(guest, line, length);
	if (length > strlen(SENDER_WORD) && memcmp(line, SENDER_WORD, strlen(SENDER_WORD)) == 0) {
		script->sender = (int)strtol(line + strlen(SENDER_WORD), NULL, 10);
	} else if (length > strlen(HANDLER_WORD) && memcmp(line, HANDLER_WORD, strlen(HANDLER_WORD)) == 0) {
		note_handler(line + strlen(HANDLER_WORD), length - strlen(HANDLER_WORD));
	} else if (!turn_protocol_intercept(guest, line, length)) {
		guest->has_sent = true;
		send_and_note(guest, line, length, script->sender);
	}
	return true;
}

static void *
start(struct guest *guest, struct buffer *)
{
	struct script *script = memory_zero(sizeof(*script));

	script->node = script_start(turn_protocol_seed(guest), senders.are_noted);
	return script;
}

static void
drain(enum stream stream, struct framing *lines)
{
	size_t length;

	while ((length = script_read(stream, framing_room(lines, GUEST_CHUNK), GUEST_CHUNK)) > 0)
		framing_fed(lines, length);
}

static void
turn(struct guest *guest, const struct buffer *message)
{
	struct script *script = guest->process;
	bool lives = true;

	if (!script->turns.working) {
		turn_protocol_begin(guest, message);
		lives = script_turn(script->node, script->turns.input.bytes, script->turns.input.length);
		drain(STREAM_OUT, &guest->out);
		drain(STREAM_ERR, &guest->err);
	}
	guest_take_lines(guest);
	if (!lives)
		guest_exited(guest, THROWN_STATUS);
}

static void
end(struct guest *guest)
{
	struct script *script = guest->process;

	script_end(script->node);
	turn_protocol_free(&script->turns);
	free(script);
}

struct server *
vtime_cooperative(const struct simulated_node *node, struct buffer *error)
{
	static const struct guest_driver driver = {.start = start, .turn = turn, .end = end, .intercept = intercept};

	return guest_new(&driver, node, error);
}

/* ---- The page is the watchdog and the status line. editor.mk has the linker divert these calls. ---- */

void real_watchdog_end(void) __asm__("__real_watchdog_end");
void page_watchdog_end(void) __asm__("__wrap_watchdog_end");
void page_status_set(enum status_level, const char *fmt, ...) __asm__("__wrap_status_set")
    __attribute__((format(printf, 2, 3)));

void
page_watchdog_end(void)
{
	real_watchdog_end();
	script_rest();
}

void
page_status_set(enum status_level level, const char *fmt, ...)
{
	struct buffer text = {0};
	va_list ap;

	va_start(ap, fmt);
	buffer_vprintf(&text, fmt, ap);
	va_end(ap);
	script_tell(level, text.bytes, text.length);
	buffer_free(&text);
}
