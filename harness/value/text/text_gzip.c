/* Calls zlib for each member of a gzip file (RFC 1952). */
#include "text_gzip.h"

#include <limits.h>
#include <string.h>
#include <zlib.h>

#include "memory.h"

#define PIECE       65536
#define GZIP_WINDOW (MAX_WBITS + 16) /* zlib's way to ask for gzip's header and checksum */

static enum gunzip
inflate_all(z_stream *stream, struct buffer *out, size_t max)
{
	while (out->length <= max) {
		int status;

		stream->next_out = (Bytef *)buffer_reserve(out, PIECE);
		stream->avail_out = PIECE;
		status = inflate(stream, Z_NO_FLUSH);
		out->length += PIECE - stream->avail_out;
		if (status == Z_MEM_ERROR)
			memory_exhausted();
		if (status == Z_BUF_ERROR)
			return GUNZIP_CUT;
		if (status != Z_OK && status != Z_STREAM_END)
			return GUNZIP_DAMAGED;
		if (status == Z_STREAM_END && stream->avail_in == 0 && out->length <= max)
			return GUNZIP_WHOLE;
		if (status == Z_STREAM_END)
			inflateReset(stream);
	}
	return GUNZIP_TOO_LONG;
}

enum gunzip
text_gunzip(struct buffer *text, size_t max)
{
	z_stream stream = {.next_in = (Bytef *)text->bytes, .avail_in = (uInt)text->length};
	struct buffer out = {0};
	enum gunzip result;

	if (text->length < 2 || memcmp(text->bytes, "\x1f\x8b", 2) != 0)
		return GUNZIP_WHOLE;
	if (text->length > UINT_MAX)
		return GUNZIP_TOO_LONG;
	if (inflateInit2(&stream, GZIP_WINDOW) != Z_OK)
		memory_exhausted();
	result = inflate_all(&stream, &out, max);
	inflateEnd(&stream);
	buffer_free(text);
	*text = out;
	return result;
}
