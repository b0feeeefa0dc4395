/* Reads and writes the packets of gdb's remote protocol. It makes no system calls. */
#include "remote_packet.h"

#include <ctype.h>
#include <signal.h>

#define CTRL_C         3
#define ESCAPE         '}'
#define ESCAPED_BIT    0x20
#define FRAME_BYTES    4 /* $, # and two digits */
#define UNKNOWN_SIGNAL 143
#define SIGNALS        32

static const char digits[] = "0123456789abcdef";

/* Indexed by the protocol's numbers. */
static const int signals[SIGNALS] = {0, SIGHUP, SIGINT, SIGQUIT, SIGILL, SIGTRAP, SIGABRT, 0, SIGFPE, SIGKILL, SIGBUS,
    SIGSEGV, SIGSYS, SIGPIPE, SIGALRM, SIGTERM, [30] = SIGUSR1, SIGUSR2};

static uint8_t
checksum(const char *text, size_t length)
{
	uint8_t sum = 0;

	for (size_t i = 0; i < length; i++)
		sum += (uint8_t)text[i];
	return sum;
}

/* The input begins with $. */
static enum remote_packet
take_text(struct buffer *input, struct buffer *text)
{
	const char *start = input->bytes + 1, *end = memchr(start, '#', input->length - 1);
	const size_t length = end != NULL ? (size_t)(end - start) : input->length - 1;
	uint8_t sum;
	bool intact;

	if (length > REMOTE_PACKET_MAX) {
		buffer_consume(input, length);
		return PACKET_DAMAGED;
	}
	if (end == NULL || input->length < length + FRAME_BYTES)
		return PACKET_INCOMPLETE;
	end++;
	intact = remote_packet_bytes(&end, &sum, 1) && sum == checksum(start, length);
	text->length = 0;
	buffer_append(text, start, length);
	buffer_consume(input, length + FRAME_BYTES);
	return intact ? PACKET_TEXT : PACKET_DAMAGED;
}

enum remote_packet
remote_packet_take(struct buffer *input, struct buffer *text)
{
	for (size_t i = 0; i < input->length; i++) {
		if (input->bytes[i] == CTRL_C) {
			buffer_consume(input, i + 1);
			return PACKET_INTERRUPT;
		}
		if (input->bytes[i] == '$') {
			buffer_consume(input, i);
			return take_text(input, text);
		}
	}
	input->length = 0;
	return PACKET_INCOMPLETE;
}

void
remote_packet_wrap(struct buffer *out, const char *text, size_t length)
{
	const size_t start = out->length + 1;

	buffer_append_char(out, '$');
	for (size_t i = 0; i < length; i++) {
		if (text[i] == '$' || text[i] == '#' || text[i] == '*' || text[i] == ESCAPE)
			buffer_printf(out, "%c%c", ESCAPE, text[i] ^ ESCAPED_BIT);
		else
			buffer_append_char(out, text[i]);
	}
	buffer_printf(out, "#%02x", checksum(out->bytes + start, out->length - start));
}

void
remote_packet_hex(struct buffer *out, const void *bytes, size_t length)
{
	for (const uint8_t *byte = bytes; length > 0; byte++, length--) {
		buffer_append_char(out, digits[*byte / 16]);
		buffer_append_char(out, digits[*byte % 16]);
	}
}

int
remote_packet_signal(int signal)
{
	for (int i = 0; i < SIGNALS; i++)
		if (signals[i] == signal)
			return i;
	return UNKNOWN_SIGNAL;
}

/* ---- the parts of a request ---------------------------------------------- */

bool
remote_packet_word(const char **at, const char *word)
{
	if (strncmp(*at, word, strlen(word)) != 0)
		return false;
	*at += strlen(word);
	return true;
}

/* Reads up to `max` hexadecimal digits, and returns how many there were. */
static int
read_digits(const char **at, int max, uint64_t *value)
{
	int count = 0;

	for (*value = 0; count < max && isxdigit((uint8_t)(*at)[count]); count++)
		*value = *value * 16 + (uint64_t)(strchr(digits, tolower((*at)[count])) - digits);
	*at += count;
	return count;
}

bool
remote_packet_number(const char **at, uint64_t *number)
{
	return read_digits(at, 16, number) > 0;
}

bool
remote_packet_range(const char **at, uint64_t *start, uint64_t *length)
{
	return remote_packet_number(at, start) && remote_packet_word(at, ",") && remote_packet_number(at, length);
}

bool
remote_packet_bytes(const char **at, uint8_t *bytes, size_t length)
{
	for (size_t i = 0; i < length; i++) {
		uint64_t value;

		if (read_digits(at, 2, &value) != 2)
			return false;
		bytes[i] = (uint8_t)value;
	}
	return true;
}

bool
remote_packet_thread(const char **at, uint64_t *thread)
{
	*thread = 0;
	return remote_packet_word(at, "-1") || remote_packet_number(at, thread);
}

/* An action is s or c, or S or C with a signal. A thread may follow. */
static bool
read_action(const char **at, struct remote_order *action)
{
	const char letter = **at;
	uint8_t signal = 0;

	if (letter == '\0' || strchr("scSC", letter) == NULL)
		return false;
	(*at)++;
	if (isupper(letter) && (!remote_packet_bytes(at, &signal, 1) || signal >= SIGNALS))
		return false;
	*action = (struct remote_order){.step = tolower(letter) == 's', .signal = signals[signal]};
	return !remote_packet_word(at, ":") || remote_packet_thread(at, &action->thread);
}

/* Debuggers step or signal one thread at most, and name it first. */
bool
remote_packet_order(const char **at, struct remote_order *order)
{
	struct remote_order other;

	if (!read_action(at, order))
		return false;
	order->all = order->thread == 0 || **at == ';';
	while (remote_packet_word(at, ";"))
		if (!read_action(at, &other))
			return false;
	return **at == '\0';
}
