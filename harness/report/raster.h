/* A picture of pixels with a palette, which can be written as PNG. What is drawn beyond its edges is lost. */
#ifndef RASTER_H
#define RASTER_H

#include <stdint.h>
#include <stdio.h>

#define RASTER_LETTER_WIDTH  6 /* in dots, with the gap to the next letter */
#define RASTER_LETTER_HEIGHT 7

struct raster {
	int width, height;
	uint8_t *pixels; /* row by row from the top; each is an index into the palette */
};

/* Makes a picture that has colour 0 everywhere. */
void raster_init(struct raster *, int width, int height);
void raster_free(struct raster *);

/* Fills the rectangle whose top left corner is at x, y. */
void raster_fill(struct raster *, int x, int y, int width, int height, uint8_t colour);
/*
 * Writes text in capitals from x, y, its top left corner. Letters are made of square dots, `dot` pixels wide. There are
 * letters, digits and some punctuation; other characters leave a gap.
 */
void raster_text(struct raster *, int x, int y, int dot, const char *text, uint8_t colour);

/* Writes it as PNG. The palette has at most 256 colours like 0xRRGGBB. Ask ferror(3) whether it worked. */
void raster_write_png(const struct raster *, const uint32_t *palette, size_t colours, FILE *);

#endif
