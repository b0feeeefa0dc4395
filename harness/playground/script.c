/* The driver of the node of script.h. It speaks the protocol of cooperating programs, with calls in place of pipes. */
#include <stdlib.h>

#include "harness/os/status_line.h"
#include "harness/vtime/turn_protocol.h"
#include "harness/vtime/vtime.h"
#include "memory.h"

#define THROWN_STATUS (1 << 8) /* as of waitpid(2): Node.js exits with 1 after an exception */

enum stream { STREAM_OUT, STREAM_ERR };

/* script_imports.js passes these to the methods of ScriptHost, which describes them. */
int script_start(double seed);
bool script_turn(int node, const char *line, size_t length);
size_t script_read(enum stream, char *room, size_t size);
void script_end(int node);
void script_rest(void);
void script_tell(enum status_level, const char *text, size_t length);

struct script {
	struct turn_protocol turns; /* first */
	int node;
};

static void *
start(struct guest *guest, struct buffer *error)
{
	struct script *script = memory_zero(sizeof(*script));

	(void)error;
	script->node = script_start(turn_protocol_seed(guest));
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
	static const struct guest_driver driver = {
	    .start = start, .turn = turn, .end = end, .intercept = turn_protocol_intercept};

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
