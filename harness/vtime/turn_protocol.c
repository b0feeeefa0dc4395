/* Writes the line that begins a turn, and does what the lines of the program say. */
#include "turn_protocol.h"

#include <inttypes.h>

#include "harness/value/excerpt.h"
#include "turn_line.h"

#define SHOWN_MAX  200                 /* bytes of a wrong line in its error message */
#define STORED_MAX ((size_t)256 << 20) /* bytes in all records of a node */

uint32_t
turn_protocol_seed(struct guest *guest)
{
	return (uint32_t)random_next(&guest->random);
}

void
turn_protocol_free(struct turn_protocol *p)
{
	buffer_free(&p->input);
}

/* ---- lines to the program ------------------------------------------------ */

/* The disk has the records of one write on each line. A last line that a crash has torn is removed. */
static void
put_records(struct turn_protocol *p, struct disk *disk)
{
	struct storing whole = {.replace = true, .sync = true};
	struct buffer *records = &whole.bytes;

	disk_load(disk, records);
	while (records->length > 0 && records->bytes[records->length - 1] != '\n')
		records->length--;
	disk_store(disk, &whole);
	p->stored = records->length;
	buffer_append_string(&p->input, ",\"stored\":[");
	for (size_t i = 0; i + 1 < records->length; i++)
		buffer_append(&p->input, records->bytes[i] == '\n' ? "," : &records->bytes[i], 1);
	buffer_append_char(&p->input, ']');
	buffer_free(records);
}

void
turn_protocol_begin(struct guest *guest, const struct buffer *message)
{
	struct turn_protocol *p = guest->process;

	p->input.length = 0;
	buffer_printf(&p->input, "{\"now\":%" PRId64 ",\"wall\":%" PRId64, guest_monotonic(guest) / MS_NS,
	    guest_wall(guest) / MS_NS);
	if (guest->resumed)
		buffer_printf(&p->input, ",\"paused\":[%" PRId64 ",%" PRId64 "]", guest->paused_at / MS_NS,
		    guest->resumed_at / MS_NS);
	guest->resumed = false;
	if (!p->greeted && guest->server.events.state != NULL)
		buffer_append_string(&p->input, ",\"watched\":true");
	if (!p->greeted && guest->server.incarnation > 0)
		buffer_append_string(&p->input, ",\"restarted\":true");
	if (!p->greeted)
		put_records(p, guest->node.disk);
	if (message != NULL) {
		buffer_append_char(&p->input, ',');
		buffer_append(&p->input, message->bytes + 1, message->length - 2);
	}
	buffer_append_string(&p->input, "}\n");
	p->greeted = p->working = true;
}

/* ---- lines from the program ---------------------------------------------- */

static void
store(struct guest *guest, const struct turn_line *line)
{
	struct turn_protocol *p = guest->process;
	struct storing *storing = &guest->storing;

	storing->replace = line->kind == TURN_REPLACE;
	storing->bytes.length = 0;
	buffer_append(&storing->bytes, line->json, line->length);
	if (line->length > 0)
		buffer_append_char(&storing->bytes, '\n');
	p->stored = (storing->replace ? 0 : p->stored) + storing->bytes.length;
	if (p->stored > STORED_MAX)
		guest_fail(guest, ENDING_AT_LIMIT, "it-stored-more-than-mib",
		    "it stored more than %zu MiB; drop old records with \"replace\"", STORED_MAX >> 20);
	else
		guest_store(guest);
}

static void
refuse(
    struct guest *guest, const char *text, size_t length, const char *signature, const char *rule, const char *expected)
{
	struct buffer shown = {0};

	excerpt_text(&shown, text, length, SHOWN_MAX);
	guest_fail(guest, ENDING_STOPPED, signature, "%s%s\nthe line was: %s", rule, expected, buffer_string(&shown));
	buffer_free(&shown);
}

bool
turn_protocol_intercept(struct guest *guest, const char *text, size_t length)
{
	const struct server_events *events = &guest->server.events;
	struct turn_protocol *p = guest->process;
	const struct turn_line line = turn_line_parse(text, length);
	int64_t next_ms = (guest_monotonic(guest) / MS_NS + 1) * MS_NS;

	if (!p->working) {
		refuse(guest, text, length, "it-printed-a-line-after",
		    "it printed a line after \"done\", which must be the last of a turn", "");
		return true;
	}
	switch (line.kind) {
	case TURN_MESSAGE:
		return false;
	case TURN_DONE:
		p->working = false;
		guest->due = line.due > next_ms || guest->node.options->as_linked ? line.due : next_ms;
		break;
	case TURN_STORE:
	case TURN_REPLACE:
		store(guest, &line);
		break;
	case TURN_STATE:
		if (events->state != NULL)
			events->state(events->arg, &guest->server, line.json, line.length);
		break;
	case TURN_BAD:
		refuse(guest, text, length, "it-printed-a-line-whose-first-word-must",
		    "it printed a line whose first word must be followed by ", line.expected);
	}
	return true;
}
