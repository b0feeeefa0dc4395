/* Rectangles, a small font, and PNG (RFC 2083) with a byte for each pixel. */
#include "raster.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#include "buffer.h"
#include "memory.h"

static const struct {
	const char *letters;
	const char *rows[RASTER_LETTER_HEIGHT];
} font[] = {
    {"ABCDEFGHIJKLMN",
	{
	    " ###  ####   ###  ####  ##### #####  ###  #   #  ###      # #   # #     #   # #   #",
	    "#   # #   # #   # #   # #     #     #   # #   #   #       # #  #  #     ## ## ##  #",
	    "#   # #   # #     #   # #     #     #     #   #   #       # # #   #     # # # ##  #",
	    "##### ####  #     #   # ####  ####  # ### #####   #       # ##    #     # # # # # #",
	    "#   # #   # #     #   # #     #     #   # #   #   #       # # #   #     #   # #  ##",
	    "#   # #   # #   # #   # #     #     #   # #   #   #   #   # #  #  #     #   # #  ##",
	    "#   # ####   ###  ####  ##### #      ###  #   #  ###   ###  #   # ##### #   # #   #",
	}},
    {"OPQRSTUVWXYZ01",
	{
	    " ###  ####   ###  ####   #### ##### #   # #   # #   # #   # #   # #####  ###    #  ",
	    "#   # #   # #   # #   # #       #   #   # #   # #   # #   # #   #     # #   #  ##  ",
	    "#   # #   # #   # #   # #       #   #   # #   # #   #  # #   # #     #  #   #   #  ",
	    "#   # ####  #   # ####   ###    #   #   # #   # # # #   #     #     #   # # #   #  ",
	    "#   # #     # # # # #       #   #   #   #  # #  # # #  # #    #    #    #   #   #  ",
	    "#   # #     #  #  #  #      #   #   #   #  # #  ## ## #   #   #   #     #   #   #  ",
	    " ###  #      ## # #   # ####    #    ###    #   #   # #   #   #   #####  ###   ### ",
	}},
    {"23456789.,%-+_",
	{
	    " ###  ####     #  #####  ###  #####  ###   ###              ##  #                  ",
	    "#   #     #   ##  #     #         # #   # #   #             ##  #         #        ",
	    "    #     #  # #  ####  #        #  #   # #   #                #          #        ",
	    "   #   ###  #  #      # ####     #   ###   ####               #    ###  #####      ",
	    "  #       # #####     # #   #   #   #   #     #        ##    #            #        ",
	    " #        #    #  #   # #   #   #   #   #     #  ##     #   #  ##         #        ",
	    "##### ####     #   ###   ###    #    ###   ###   ##    #    #  ##             #####",
	}},
};

void
raster_init(struct raster *raster, int width, int height)
{
	*raster = (struct raster){width, height, memory_zero((size_t)width * (size_t)height)};
}

void
raster_free(struct raster *raster)
{
	free(raster->pixels);
}

/* ---- drawing ---------------------------------------------------------------------------- */

void
raster_fill(struct raster *raster, int x, int y, int width, int height, uint8_t colour)
{
	for (int row = y < 0 ? 0 : y; row < y + height && row < raster->height; row++)
		for (int column = x < 0 ? 0 : x; column < x + width && column < raster->width; column++)
			raster->pixels[row * raster->width + column] = colour;
}

static void
draw_letter(struct raster *raster, int x, int y, int dot, char letter, uint8_t colour)
{
	for (size_t i = 0; i < sizeof(font) / sizeof(font[0]); i++) {
		const char *found = strchr(font[i].letters, toupper((unsigned char)letter));

		for (int row = 0; found != NULL && row < RASTER_LETTER_HEIGHT; row++) {
			const char *dots = font[i].rows[row] + (found - font[i].letters) * RASTER_LETTER_WIDTH;

			for (int column = 0; column < RASTER_LETTER_WIDTH; column++)
				if (dots[column] == '#')
					raster_fill(raster, x + column * dot, y + row * dot, dot, dot, colour);
		}
	}
}

void
raster_text(struct raster *raster, int x, int y, int dot, const char *text, uint8_t colour)
{
	for (; *text != '\0' && x < raster->width; text++, x += RASTER_LETTER_WIDTH * dot)
		draw_letter(raster, x, y, dot, *text, colour);
}

/* ---- PNG -------------------------------------------------------------------------------- */

/* Appends the lowest bytes of a number, the most significant first. */
static void
append_number(struct buffer *to, uint32_t number, int bytes)
{
	while (bytes-- > 0)
		buffer_append_char(to, (char)(number >> 8 * bytes));
}

/* Writes a chunk (section 3.2), and empties `data`. */
static void
write_chunk(const char *type, struct buffer *data, FILE *out)
{
	struct buffer chunk = {0};

	append_number(&chunk, (uint32_t)data->length, 4);
	buffer_append_string(&chunk, type);
	buffer_append(&chunk, data->bytes, data->length);
	append_number(&chunk, (uint32_t)crc32(0, (const Bytef *)chunk.bytes + 4, (uInt)chunk.length - 4), 4);
	fwrite(chunk.bytes, 1, chunk.length, out);
	buffer_free(&chunk);
	data->length = 0;
}

/* Each row begins with the number of its filter, and 0 is none (section 6). */
static void
append_pixels(struct buffer *to, const struct raster *raster)
{
	struct buffer rows = {0};
	uLongf length;

	for (size_t y = 0; y < (size_t)raster->height; y++) {
		buffer_append_char(&rows, 0);
		buffer_append(&rows, raster->pixels + y * (size_t)raster->width, (size_t)raster->width);
	}
	length = compressBound(rows.length);
	if (compress((Bytef *)buffer_reserve(to, length), &length, (const Bytef *)rows.bytes, rows.length) != Z_OK)
		memory_exhausted();
	to->length += length;
	buffer_free(&rows);
}

void
raster_write_png(const struct raster *raster, const uint32_t *palette, size_t colours, FILE *out)
{
	/* 8 bits a pixel; a palette; deflate; the usual filters; not interlaced. */
	static const char format[] = {8, 3, 0, 0, 0};
	struct buffer data = {0};

	fputs("\211PNG\r\n\032\n", out);
	append_number(&data, (uint32_t)raster->width, 4);
	append_number(&data, (uint32_t)raster->height, 4);
	buffer_append(&data, format, sizeof(format));
	write_chunk("IHDR", &data, out);
	for (size_t i = 0; i < colours; i++)
		append_number(&data, palette[i], 3);
	write_chunk("PLTE", &data, out);
	append_pixels(&data, raster);
	write_chunk("IDAT", &data, out);
	write_chunk("IEND", &data, out);
	buffer_free(&data);
}
