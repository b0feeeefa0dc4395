/* The part of source.json that report.html holds. page/source.js describes its form. */
#ifndef PAGE_SOURCE_H
#define PAGE_SOURCE_H

#include "scene.h"

/*
 * Appends the member "source" to an open JSON object, unless the run has no source lines. `numbers` has the number on
 * the page of each message of the trace, or SIZE_MAX.
 */
void page_source_write(struct buffer *json, const struct scene *, const size_t *numbers);

#endif
