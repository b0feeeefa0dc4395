/* Turns segments into messages of the network, and back. docs/reference/tracing.md describes their bodies. */
#include <inttypes.h>
#include <sys/param.h>

#include "encode.h"
#include "harness/value/digest.h"
#include "ip_internal.h"

#define TEXT_MAX 200 /* bytes that a body shows */

static const char *const types[] = {
    [SEGMENT_SYN] = "tcp_syn",
    [SEGMENT_SYN_ACK] = "tcp_syn_ack",
    [SEGMENT_DATA] = "tcp",
    [SEGMENT_FIN] = "tcp_fin",
    [SEGMENT_KEEPALIVE] = "tcp_keepalive",
    [SEGMENT_RST] = "tcp_rst",
    [SEGMENT_DATAGRAM] = "udp",
    [SEGMENT_UNREACHABLE] = "udp_unreachable",
};

/* ---- the body ------------------------------------------------------------ */

/* Names the client first, so that both directions have one name. */
static void
write_connection(struct buffer *body, const struct segment *segment)
{
	const struct ip_host *hosts[] = {segment->sender, segment->receiver};
	const uint16_t ports[] = {segment->from.port, segment->to.port};
	const int client = segment->from_server, server = !client;
	struct buffer name = {0};

	buffer_printf(&name, "%s:%d to %s:%d", hosts[client]->endpoint->id, ports[client], hosts[server]->endpoint->id,
	    ports[server]);
	buffer_append_string(body, ",\"connection\":");
	encode_string(body, name.bytes, name.length);
	buffer_free(&name);
}

/* Shows other bytes than those of ASCII as dots. */
static void
write_bytes(struct buffer *body, const char *bytes, size_t size)
{
	const size_t length = MIN(size, TEXT_MAX);
	char text[TEXT_MAX];

	for (size_t i = 0; i < length; i++) {
		const char c = bytes[i];

		text[i] = (char)((c >= ' ' && c <= '~') || c == '\n' || c == '\r' || c == '\t' ? c : '.');
	}
	buffer_append_string(body, ",\"text\":");
	encode_string(body, text, length);
	buffer_printf(body, ",\"size\":%zu", size);
}

static void
write_body(struct buffer *body, const struct segment *segment, const char *bytes)
{
	buffer_printf(body, "{\"type\":\"%s\"", types[segment->kind]);
	write_connection(body, segment);
	if (segment->kind == SEGMENT_DATA)
		buffer_printf(body, ",\"seq\":%" PRIu64, segment->position);
	if (segment->again)
		buffer_append_string(body, ",\"again\":true");
	if (segment->kind == SEGMENT_DATA || segment->kind == SEGMENT_DATAGRAM)
		write_bytes(body, bytes, segment->size);
	buffer_append_char(body, '}');
}

/* Sizes are alike if they have the same number of bits. */
static uint64_t
shape_of(const struct segment *segment)
{
	const struct ip_host *sender = segment->sender;
	const uint64_t service = segment->from_server ? segment->from.port : segment->to.port;
	const uint64_t synced = sender->synced_at == loop_now(sender->net->loop);
	uint64_t bits = 0;

	while (segment->size >> bits != 0)
		bits++;
	return digest_number(digest_number(segment->kind, service), bits << 2 | synced << 1 | segment->from_server);
}

/* ---- sending and receiving ----------------------------------------------- */

static void
lose(const struct segment *segment)
{
	if (segment->end != NULL)
		tcp_lost(segment);
}

static void
arrive(const struct segment *segment, const char *bytes)
{
	if (segment->receiver->silent)
		lose(segment);
	else if (segment->end != NULL)
		tcp_receive(segment);
	else
		udp_receive(segment, bytes);
}

void
segment_send(struct segment segment, const char *bytes)
{
	struct buffer body = {0}, cargo = {0};

	if (segment.sender == segment.receiver) {
		arrive(&segment, bytes);
		return;
	}
	segment.shape = shape_of(&segment);
	write_body(&body, &segment, bytes);
	buffer_append(&cargo, &segment, sizeof(segment));
	if (segment.kind == SEGMENT_DATAGRAM)
		buffer_append(&cargo, bytes, segment.size);
	if (!net_send_cargo(segment.sender->endpoint, segment.receiver->endpoint, &body, &cargo))
		lose(&segment);
	buffer_free(&body);
	buffer_free(&cargo);
}

static struct segment
unpack(const struct envelope *envelope)
{
	struct segment segment;

	memcpy(&segment, envelope->cargo, sizeof(segment));
	return segment;
}

void
ip_receive(const struct envelope *envelope)
{
	const struct segment segment = unpack(envelope);

	arrive(&segment, envelope->cargo + sizeof(segment));
}

void
ip_lost(const struct envelope *envelope)
{
	const struct segment segment = unpack(envelope);

	lose(&segment);
}

uint64_t
ip_shape(const struct envelope *envelope)
{
	return unpack(envelope).shape;
}

uint64_t
ip_digest(const struct envelope *envelope)
{
	const struct segment segment = unpack(envelope);
	const uint64_t ports = (uint64_t)segment.from.port << 16 | segment.to.port;

	return digest_number(digest_number(digest_number(segment.kind, ports), segment.position), segment.size);
}
