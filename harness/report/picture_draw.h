/* Draws a workload's own pictures. */
#ifndef PICTURE_DRAW_H
#define PICTURE_DRAW_H

#include <stdio.h>

#include "harness/explain/picture.h"

/* Writes a picture of this history as SVG, with its title and its note. Ask ferror(3) whether that worked. */
void picture_draw(const struct picture *, const struct history *, FILE *);

#endif
