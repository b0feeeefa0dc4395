/* Unpacks text that gzip(1) has compressed. */
#ifndef TEXT_GZIP_H
#define TEXT_GZIP_H

#include "buffer.h"

enum gunzip {
	GUNZIP_WHOLE,    /* also if the text was not compressed */
	GUNZIP_CUT,      /* the data end too early; the text is what they had until then */
	GUNZIP_DAMAGED,  /* also if something else follows them */
	GUNZIP_TOO_LONG, /* they have more than `max` bytes */
};

/* Replaces the text by what it holds, if it is compressed. Files that were joined give their texts in a row. */
enum gunzip text_gunzip(struct buffer *, size_t max);

#endif
