/* Keeps the text of each full piece. The last piece of a vector seldom comes again. */
#include "edn_pieces.h"

#include "encode.h"

/* Each integer gets a space after it. */
static void
write_items(struct buffer *out, const struct value *piece)
{
	for (size_t i = 0; i < piece->count; i++) {
		encode_integer(out, piece->items[i]->integer);
		buffer_append_char(out, ' ');
	}
}

static const char *
text_of(struct edn_pieces *known, const struct value *piece)
{
	const size_t end = known->texts.length;
	const size_t place = (size_t)*number_map_add(&known->places, (uintptr_t)piece, (int64_t)end);

	if (place == end) {
		write_items(&known->texts, piece);
		buffer_append_char(&known->texts, '\0');
	}
	return known->texts.bytes + place;
}

void
edn_pieces_write(struct edn_pieces *known, struct buffer *out, const struct value *value)
{
	const struct value *pieces;

	if (value->type != VALUE_VECTOR || value->items != NULL || value->count == 0) {
		edn_write(out, value);
		return;
	}
	pieces = ((const struct value_in_pieces *)value)->pieces;
	buffer_append_char(out, '[');
	for (size_t i = 0; i + 1 < pieces->count; i++)
		buffer_append_string(out, text_of(known, value_at(pieces, i)));
	write_items(out, value_at(pieces, pieces->count - 1));
	out->bytes[out->length - 1] = ']';
}

void
edn_pieces_free(struct edn_pieces *known)
{
	number_map_free(&known->places);
	buffer_free(&known->texts);
}
