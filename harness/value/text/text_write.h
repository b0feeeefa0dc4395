/* Writes text between quotation marks, escaped as EDN or JSON needs it. */
#ifndef TEXT_WRITE_H
#define TEXT_WRITE_H

#include "buffer.h"

/*
 * The two differ in two points. A surrogate without its other half cannot be written in UTF-8, and
 * becomes an escape: JSON has capital letters in it, EDN small ones. Other control characters are
 * escaped in JSON only.
 */
enum text_form { TEXT_EDN, TEXT_JSON };

/* Appends the text with its quotation marks. */
void text_write(struct buffer *, const char *text, size_t length, enum text_form);

#endif
