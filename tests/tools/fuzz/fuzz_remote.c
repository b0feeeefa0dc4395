/* Any bytes from a debugger: packets have a limit, parsers stay within them, and any reply is one intact packet. */
#include <stdlib.h>

#include "harness/source/remote_packet.h"
#include "memory.h"

int LLVMFuzzerTestOneInput(const uint8_t *, size_t);

/* The copy has no spare room, so the sanitizer sees a read behind its end. */
static void
parse(const char *text, size_t length)
{
	char *copy = memory_copy(text, length);
	const char *at = copy;
	struct remote_order order;
	uint64_t number, count;
	uint8_t bytes[64];

	if (remote_packet_word(&at, "vCont;")) {
		if (remote_packet_order(&at, &order) && order.thread == 0 && !order.all)
			abort();
	} else if (remote_packet_word(&at, "Hg")) {
		remote_packet_thread(&at, &number);
	} else if (remote_packet_word(&at, "M") && remote_packet_range(&at, &number, &count) &&
		   remote_packet_word(&at, ":") && count <= sizeof(bytes)) {
		remote_packet_bytes(&at, bytes, count);
	}
	if (at > copy + length)
		abort();
	free(copy);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct buffer input = {0}, text = {0};
	enum remote_packet packet;

	buffer_append(&input, data, size);
	parse(input.bytes, size);
	while ((packet = remote_packet_take(&input, &text)) != PACKET_INCOMPLETE)
		if (packet == PACKET_TEXT)
			parse(text.bytes, text.length);
	if (text.length > REMOTE_PACKET_MAX || input.length >= REMOTE_PACKET_MAX + strlen("$#00"))
		abort();

	input.length = 0;
	remote_packet_wrap(&input, (const char *)data, size);
	if (size <= REMOTE_PACKET_MAX / 2 && (remote_packet_take(&input, &text) != PACKET_TEXT || input.length > 0))
		abort();
	buffer_free(&input);
	buffer_free(&text);
	return 0;
}
